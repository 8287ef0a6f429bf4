/* The parts that the reports of all commands are made of.  Each function adds blocks to a
 * document, without a heading unless it says so.  A record is borrowed until the document is
 * freed, and must have ended. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/election/rules.h"
#include "core/checker/unchecked.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/run_record.h"

/* The title, and below it a sentence about the report, which may be "", and when it was written. */
void sections_add_title(struct document *document, const char *title, const char *description);
/* A paragraph for each rule of the built-in election that was switched off.  It belongs before the
 * verdict, which a reader would otherwise take for a defect of the election. */
void sections_add_broken_rules(struct document *document, struct rule_set broken);
/* The title of a report on one run, and the rules that were switched off in it. */
void sections_add_run_title(struct document *document, const struct trace_header *header);
/* Returns how a verdict with this exit code stands out. */
enum tone sections_verdict_tone(int exit_code);
/* The word of the verdict for this exit code, and its reason. */
void sections_add_verdict(struct document *document, int exit_code, const char *reason);
/* The properties that could not be checked, if there are any. */
void sections_add_unchecked(struct document *document, const struct unchecked *unchecked);

/* The four numbers with their definitions. */
void sections_add_metrics(struct document *document, const struct summary *summary,
                          const struct trace_header *header);
/* Likewise for summary_of_store(), under a heading. */
void sections_add_store_metrics(struct document *document, const struct summary *store,
                                const struct trace_header *header);
/* The four numbers in one line, for one of several runs. */
void sections_add_metrics_line(struct document *document, const struct summary *summary,
                               const struct trace_header *header);
/* How busy the machine was, if that can have changed the numbers and has not been said. */
void sections_add_busy_note(struct document *document, enum block_kind kind,
                            const struct summary *summary);
/* That two nodes claimed to lead, where the numbers alone would not let a reader guess it. */
void sections_add_overlap_note(struct document *document, const struct summary *summary,
                               const struct trace_header *header);
/* The definitions of the four numbers. */
void sections_define_metrics(struct document *document, const struct trace_header *header);

/* The timeline up to until_us, which may lie beyond its end, and close-ups where it needs them. */
void sections_add_timeline(struct document *document, const struct run_record *record,
                           int64_t until_us);
/* A table of the commands, the expectations and the violations. */
void sections_add_actions(struct document *document, const struct run_record *record);
/* With their headings: the timeline, what was done, and the story. */
void sections_add_history(struct document *document, const struct run_record *record);
/* For one of several runs: what was done and the story, folded. */
void sections_add_folded_history(struct document *document, const struct run_record *record);

/* A row for each setting that mattered, with its name, its value and its meaning. */
void sections_add_setting_rows(struct document *document, const struct trace_header *header);
/* The versions, and the settings of a run. */
void sections_add_settings_table(struct document *document, const struct run_record *record);
