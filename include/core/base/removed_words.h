/* Names the replacement of a word that an earlier version accepted.  Each parser has a table of its
 * own, as does the Python package in adapters/ringleader/removed.py. */
#pragma once

#include <stddef.h>

#include "core/base/reader.h"
#include "core/base/text.h"

struct removed_word {
    const char *phrase;   /* one or more words; NULL ends a table */
    const char *new_name; /* if it was only renamed */
    const char *instead;  /* otherwise what to do, or NULL if nothing replaces it */
};

/* Returns the row with whose phrase text[0, length) begins, or NULL. */
const struct removed_word *removed_word_find(const struct removed_word *table, const char *text,
                                             size_t length);

/* Appends "`says` was renamed to `message`", or "`links` was removed: use ...". */
void removed_word_describe(const struct removed_word *self, struct text *out);

/* Unless `removed` is NULL, records it as the error of `in` and returns true. */
bool removed_word_report(struct reader *in, const struct removed_word *removed);
/* Like removed_word_report(), for the row of `table` that comes next in `in`, if any. */
bool removed_word_reject(struct reader *in, const struct removed_word *table);
