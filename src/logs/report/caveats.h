/* What a reader has to know about the logs themselves. */
#pragma once

#include "logs/report/log_format.h"
#include "report/document.h"

/* "etcd: the logs of A, B and C, 2026-12-23, times in UTC" */
struct log_phrase caveats_describe_source(const struct log_formatter *formatter);

/* Adds what a reader must know before trusting the answer: a log of several nodes, and logs whose
 * order is unknown. */
void caveats_add_warnings(struct document *out, const struct log_formatter *formatter);

/* Adds the `limit` weightiest remarks: on missing parts, clocks, other elections and lines that
 * were not read.  Returns how many there are. */
size_t caveats_add(struct document *out, const struct log_formatter *formatter, size_t limit);
