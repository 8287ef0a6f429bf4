/* A trace as JSON Lines: a header, the events and a verdict, one object a line. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

/* Writes the header's line without its newline.  No line is longer than TRACE_LINE_BYTES. */
void jsonl_write_header(const struct trace_header *header, struct text *out);
/* Writes an event's line without its newline.  The header's subject selects the fields. */
void jsonl_write_event(const struct event *event, const struct trace_header *header,
                       struct text *out);
/* Writes the verdict's line without its newline. */
void jsonl_write_verdict(const struct trace_verdict *verdict, const struct trace_header *header,
                         struct text *out);

struct trace_line {
    enum trace_line_kind { LINE_HEADER, LINE_EVENT, LINE_VERDICT } kind;
    struct trace_header header;
    struct event event;
    struct trace_verdict verdict;
};

/* Reads a line without its newline; `header` is that of the trace, or zeroes until it is read.
 * Unknown fields are ignored.  On ERR_TRACE, `info` names the field and what was expected, and
 * *column is where the JSON is broken, or 1. */
enum err jsonl_read_line(const char *line, size_t length, const struct trace_header *header,
                         struct trace_line *out, int *column, struct err_info *info);

/* The JSON name of field i of a kind of event, after t_us, seq and event; NULL after the last. */
const char *event_field_name(const struct event_info *kind, int i);
