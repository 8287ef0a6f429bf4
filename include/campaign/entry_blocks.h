/* Renders a results entry as document blocks, for a terminal or a report. */
#pragma once

#include "campaign/results.h"
#include "report/document.h"

/* Adds "FAIL  name: reason", followed by the metrics, notes, incident summary and repeat command.
 * The legend for the busy-machine marker is left to the caller. */
void entry_blocks_add(struct document *document, const struct entry *entry, enum audience audience);

/* Adds results->setup as a list. */
void entry_blocks_add_setup(struct document *document, const struct results *results);

/* Add an entry as one section of a multi-run report, or as a complete single-run report.  An entry
 * without a record gets no timeline and no settings. */
void entry_blocks_add_section(struct document *document, const struct results *results,
                              const struct entry *entry);
void entry_blocks_add_report(struct document *document, const struct results *results,
                             const struct entry *entry);
