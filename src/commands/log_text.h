/* commands/log_text.h - what the general commands print differently for log files. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "base/error.h"
#include "base/text.h"
#include "commands/report.h"
#include "io/writer.h"
#include "run/options.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "view/view.h"

/* ==== Command lines that make no sense */

/* ERR_USAGE: one operand is a trace and another is a log.  ERR_NO_MEMORY. */
enum err logs_refuse_mixed(const struct options *line, struct err_info *info);
/* If the operands of the dashboard look like logs, says how to open them.  Returns an exit code. */
int logs_refuse_as_scenario(const struct options *line);
/* Refuses what does not go with `replay --follow`.  Returns an exit code. */
int logs_check_follow(const struct options *line);
/* ERR_USAGE: `why --node` names no member. */
enum err logs_refuse_member(const struct trace_header *header, const char *word,
                            struct err_info *info);

/* ==== replay --headless and verify */

void narrate_logs_header(FILE *out, const struct trace_header *header);
/* An event with the line that it comes from, and with the date where that changes. */
void narrate_logged(struct narrator *self, const struct event *event);
/* Logs give only a range, and may not show every outage. */
void report_logged_outage(struct writer *out, const struct logs_state *logs);
/* "FILE:LINE:1: violated at MOMENT", for the event that caused a violation. */
void logs_add_violated(const struct logs_header *logs, const struct event *cause, struct text *out);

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
