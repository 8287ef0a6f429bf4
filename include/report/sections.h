/* The sections shared by the reports of all subcommands.  Each function adds blocks to a document,
 * without a heading unless noted.  A `record` must have been passed to run_record_finish(), and is
 * borrowed until the document is freed. */
#pragma once

#include <stdint.h>

#include "core/election/rules.h"
#include "core/checker/unchecked.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/run_record.h"

/* Adds the title, followed by `description` (which may be "") and the date. */
void sections_add_title(struct document *document, const char *title, const char *description);
/* Adds a paragraph for each rule of the built-in election that --break disabled.  Call before
 * adding the verdict, so that readers do not mistake a failure for a defect of the election. */
void sections_add_broken_rules(struct document *document, struct rule_set broken);
/* Adds the title of a report on one run, and the run's broken rules. */
void sections_add_run_title(struct document *document, const struct trace_header *header);
enum tone sections_verdict_tone(int exit_code);
void sections_add_verdict(struct document *document, int exit_code, const char *reason);
/* Adds a note for each property that could not be checked. */
void sections_add_unchecked(struct document *document, const struct unchecked *unchecked);

/* Adds the metrics with their definitions. */
void sections_add_metrics(struct document *document, const struct summary *summary,
                          const struct trace_header *header);
/* Adds the lock store's metrics, from summary_of_store(), under a heading. */
void sections_add_store_metrics(struct document *document, const struct summary *store,
                                const struct trace_header *header);
/* Adds the metrics in one line, for one of several runs. */
void sections_add_metrics_line(struct document *document, const struct summary *summary,
                               const struct trace_header *header);
/* Adds a note if machine load may have affected the metrics; at most once per document. */
void sections_add_busy_note(struct document *document, enum block_kind kind,
                            const struct summary *summary);
/* Adds a note if two nodes claimed to lead for longer than the split brain metric shows. */
void sections_add_overlap_note(struct document *document, const struct summary *summary,
                               const struct trace_header *header);
void sections_add_metric_definitions(struct document *document, const struct trace_header *header);

/* Adds the timeline up to `until_us`, which may be after the end of the run, and any close-ups. */
void sections_add_timeline(struct document *document, const struct run_record *record,
                           int64_t until_us);
/* Adds a table of the commands, expectations and violations. */
void sections_add_actions(struct document *document, const struct run_record *record);
/* Adds the timeline, the actions and the incident summary, with headings. */
void sections_add_history(struct document *document, const struct run_record *record);
/* Adds the actions and the incident summary in a collapsed section, for one of several runs. */
void sections_add_collapsed_history(struct document *document, const struct run_record *record);

/* Adds a row for each relevant setting: name, value and meaning. */
void sections_add_setting_rows(struct document *document, const struct trace_header *header);
/* Adds a table of the versions and settings of a run. */
void sections_add_settings_table(struct document *document, const struct run_record *record);
