/* Renders an entry (the result of one run, see results.h) as blocks of a document, for a terminal
 * or a report. */
#pragma once

#include "campaign/results.h"
#include "report/document.h"

/* Adds "FAIL  name: reason", followed by the metrics, notes, incident summary and repeat command.
 * If the metrics are marked as measured on a busy machine, the caller must add the legend for that
 * mark. */
void entry_blocks_add(struct document *document, const struct entry *entry, enum audience audience);

/* Adds the log excerpts of `entry`, with their advice. */
void entry_blocks_add_quotes(struct document *document, const struct entry *entry);

/* Adds results->setup as a list. */
void entry_blocks_add_setup(struct document *document, const struct results *results);

/* These add `entry` as one section of a multi-run report, and as a complete single-run report.  If
 * entry->record is NULL, they omit the timeline and the settings.  A brief section is for a run
 * whose settings another section shows; if it passed, its history is omitted too. */
void entry_blocks_add_section(struct document *document, const struct results *results,
                              const struct entry *entry, bool is_brief);
void entry_blocks_add_report(struct document *document, const struct results *results,
                             const struct entry *entry);
