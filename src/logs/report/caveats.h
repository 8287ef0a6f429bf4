/* Adds caveats about the input logs to the report. */
#pragma once

#include "logs/report/log_format.h"
#include "report/document.h"

/* Returns a heading such as "etcd: the logs of A, B and C, 2026-12-23, times in UTC". */
struct log_phrase caveats_describe_source(const struct log_formatter *formatter);

/* Adds the warnings that affect the whole report: logs that mix several nodes, and logs whose
 * relative order is unknown. */
void caveats_add_warnings(struct document *out, const struct log_formatter *formatter);

/* Adds the `limit` most important caveats about missing log files, clocks, other elections and
 * unread lines.  Returns the total number of caveats, including those not added. */
size_t caveats_add(struct document *out, const struct log_formatter *formatter, size_t limit);

typedef void caveat_sink(void *context, const char *sentence);

/* Calls `add` for each assumption about a zone or a date that an option can replace. */
void caveats_describe_times(const struct log_formatter *formatter, caveat_sink *add, void *context);
