/* An entry as blocks of a document. */
#pragma once

#include "campaign/results.h"
#include "report/document.h"

/* Adds "FAIL  name: reason", and below it the numbers, the remarks, the story and how to repeat
 * it.  It does not explain the mark of a busy machine, since that is done once for all entries. */
void entry_blocks_add(struct document *document, const struct entry *entry, enum audience audience);

/* Adds the lines on how the runs were set up, as a list. */
void entry_blocks_add_setup(struct document *document, const struct results *results);

/* Add the section of a report on several runs, and the whole report on a single one.  An entry
 * without a record has no timeline and no settings. */
void entry_blocks_add_section(struct document *document, const struct results *results,
                              const struct entry *entry);
void entry_blocks_add_report(struct document *document, const struct results *results,
                             const struct entry *entry);
