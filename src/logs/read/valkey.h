/* Valkey's `log-format json` and `log-format logfmt`.  They have the same fields as its default
 * format, so one set of rules reads all three:
 *
 *     7:M 05 Mar 2024 07:08:09.250 * Ready
 *     pid=7 role=primary timestamp="05 Mar 2024 07:08:09.250" level=notice message="Ready"
 */
#pragma once

#include "core/base/text.h"
#include "logs/read/record.h"
#include "logs/read/slice.h"

enum { VALKEY_HEADER_BYTES = 24 };

/* Returns true if a line in the `logfmt` format begins at `at`. */
static inline bool valkey_is_logfmt(const char *at) {
    return *at == 'p' && text_starts_with(at, "pid=") &&
           text_starts_with(skip_digits(at + strlen("pid=")), " role=");
}

/* Like record_parse(), for a line of which valkey_is_logfmt() is true. */
void valkey_parse_logfmt(const char *at, struct record_buffers *buffers, struct record *out);

/* If the record is Valkey's, writes what precedes the message in the default format, "7:M | * ",
 * without a NUL, and returns its length.  Otherwise returns 0. */
size_t valkey_write_header(const struct record *record, char out[VALKEY_HEADER_BYTES]);
