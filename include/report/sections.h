/* The parts that the reports of all commands are made of.  Each function adds blocks to a
 * document, without a heading unless it says so.  A record is borrowed until the document is
 * freed, and must have ended. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/election/rules.h"
#include "core/judge/unjudged.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/run_record.h"

/* The title, and below it a sentence about the report, which may be "", and when it was written. */
void sections_add_title(struct document *document, const char *title, const char *about);
/* A paragraph for each rule of the built-in election that was switched off.  It belongs before the
 * verdict, which a reader would otherwise take for a defect of the election. */
void sections_add_broken_rules(struct document *document, struct rule_set broken);
/* The title of a report on one run, and the rules that were switched off in it. */
void sections_add_run_title(struct document *document, const struct trace_header *header);
/* The word of the verdict for this exit code, and its reason. */
void sections_add_verdict(struct document *document, int exit, const char *reason);
/* The properties that could not be checked, if there are any. */
void sections_add_unjudged(struct document *document, const struct unjudged *unjudged);

/* Returns the name of a number as a heading has it: "Failover time". */
const char *sections_number_title(enum summary_number number);
/* Is the number above 0, or still growing? */
bool sections_is_above_zero(const struct summary *summary, enum summary_number number);
/* The four numbers with their definitions. */
void sections_add_numbers(struct document *document, const struct summary *summary,
                          const struct trace_header *header);
/* The four numbers in one line, for one of several runs. */
void sections_add_numbers_line(struct document *document, const struct summary *summary,
                               const struct trace_header *header);
/* That two nodes claimed to lead, where the numbers alone would not let a reader guess it. */
void sections_add_claims(struct document *document, const struct summary *summary,
                         const struct trace_header *header);
/* The head and a row of a table with a column for each number, between two other columns.
 * If `last` is NULL, there is no last one. */
void sections_add_numbers_head(struct document *document, const char *first, const char *last);
void sections_add_numbers_row(struct document *document, enum tone tone, const char *first,
                              const struct summary *summary, const char *last);
/* The legend of the table that was just added: the definitions, and the words that it has in place
 * of a number. */
void sections_add_definitions(struct document *document, const struct trace_header *header);

/* The timeline up to until_us, which may lie beyond its end, and close-ups where it needs them. */
void sections_add_timeline(struct document *document, const struct run_record *record,
                           int64_t until_us);
/* A table of the commands, the expectations and the violations. */
void sections_add_actions(struct document *document, const struct run_record *record);
/* With their headings: what was done, and the story. */
void sections_add_events(struct document *document, const struct run_record *record);
/* With their headings: the timeline, and then the same as sections_add_events(). */
void sections_add_course(struct document *document, const struct run_record *record);
/* For one of several runs: what was done and the story, folded. */
void sections_add_folded_course(struct document *document, const struct run_record *record);
/* The story alone. */
void sections_add_story(struct document *document, const struct run_record *record);

/* A row for each setting that mattered, with its name, its value and its meaning. */
void sections_add_setting_rows(struct document *document, const struct trace_header *header);
/* The versions, and the settings of a run. */
void sections_add_settings_table(struct document *document, const struct trace_header *header);
/* The same with a heading. */
void sections_add_settings(struct document *document, const struct trace_header *header);
/* With a heading: the settings in which `count` configurations differ, if there are any. */
void sections_add_differences(struct document *document, const char *const labels[],
                              const struct trace_header *const headers[], int count);
