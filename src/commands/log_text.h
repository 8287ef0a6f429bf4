/* commands/log_text.h - what the general commands print differently for log files. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "base/text.h"
#include "io/writer.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/names.h"
#include "view/view.h"

/* ==== export */

void logs_add_title(const struct logs_header *logs, struct text *out);
/* What Mermaid shows of an event: the label of an arrow, and a note.  Either may stay empty. */
void logs_chart_words(const struct trace_header *header, const struct names *names,
                      const struct event *event, struct text *arrow, struct text *note);
/* The time of day; with the date, unless that is the first day. */
void logs_add_note_time(const struct logs_header *logs, int64_t t_us, struct text *out);
/* As --from takes it. */
void logs_add_exact_time(const struct logs_header *logs, int64_t t_us, struct text *out);
/* The outer and the inner slice of a Perfetto track: 0 for all members, then one for each. */
void logs_name_slices(const struct view *view, const struct names *names, int track, int64_t now_us,
                      struct text out[2]);
/* Members of a JSON object: which system and since when; from which line an event comes. */
void logs_put_origin(struct writer *out, const struct logs_header *logs);
void logs_put_source(struct writer *out, const struct logs_header *logs, const struct event *event);
