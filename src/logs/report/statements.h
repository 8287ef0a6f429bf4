/* Each finding as blocks of a document. */
#pragma once

#include "logs/report/wording.h"
#include "report/document.h"

/* Adds a headline of this kind, and an item for each line that the incident rests on. */
void statements_add_incident(struct document *out, const struct wording *words,
                             const struct incident *incident, enum block_kind headline);

/* Adds a trouble with its line and its advice. */
void statements_add_trouble(struct document *out, const struct wording *words,
                            const struct trouble *trouble);
/* Adds it as one item. */
void statements_add_brief_trouble(struct document *out, const struct wording *words,
                                  const struct trouble *trouble);

/* Adds a table of `count` leads, with its heading. */
void statements_add_leads(struct document *out, const struct wording *words,
                          const struct lead *leads, size_t count);

/* Is the entry a row of the merged timeline? */
bool statements_in_timeline(const struct wording *words, const struct log_entry *entry);
/* Adds that timeline, with its heading. */
void statements_add_timeline(struct document *out, const struct wording *words);
