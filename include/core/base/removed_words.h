/* The words that earlier versions accepted, so that an error can name their replacement.  Those of
 * the Python package are in adapters/ringleader/removed.py. */
#pragma once

#include <stddef.h>

#include "core/base/reader.h"
#include "core/base/text.h"

/* Where the word stood. */
enum word_place {
    PLACE_OPTION,
    PLACE_SETTING,
    PLACE_ELECTION_RULE,
    PLACE_CONDITION,
    PLACE_AFTER_UNPLUG,
    PLACE_PEER, /* of `block ... with` */
    PLACE_ACTION,
    PLACE_LOG_RULE,
    PLACE_LOG_SETTING,
    PLACE_ADAPTER_METADATA,
};

struct removed_word {
    enum word_place place;
    const char *phrase;   /* one or more words */
    const char *new_name; /* NULL unless it was only renamed */
    const char *instead;  /* otherwise: what to do */
};

/* Returns the removed word or phrase with which text[0, length) begins, or NULL. */
const struct removed_word *removed_word_find(enum word_place place, const char *text,
                                             size_t length);

/* Appends "`says` was renamed to `message`", or "`links` was removed: use ...". */
void removed_word_describe(const struct removed_word *self, struct text *out);

/* If a removed word of `place` comes next in `in`, records that as its error and returns true. */
bool removed_word_reject(struct reader *in, enum word_place place);
