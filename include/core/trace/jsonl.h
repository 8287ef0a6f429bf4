/* The JSON Lines format of a trace: a header, the events and a verdict, one object per line. */
#pragma once

#include <stddef.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

/* Writes the header's line without its newline.  No other line is longer than TRACE_LINE_BYTES. */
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

/* Parses one line, without its newline, ignoring unknown fields.  `header` is the trace's header,
 * and must be zeroed until the header line has been read.  On ERR_TRACE, `info` names the field and
 * the expected value, and *column is the position of a JSON syntax error, or 1. */
enum err jsonl_read_line(const char *line, size_t length, const struct trace_header *header,
                         struct trace_line *out, int *column, struct err_info *info);

/* Returns the JSON name of field i of an event kind, not counting t_us, seq and event; NULL after
 * the last. */
const char *event_field_name(const struct event_info *kind, int i);
