/* Completion of statements, conditions and settings at the prompt. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/reader.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

enum { COMPLETIONS_MAX = 64 };

struct completions {
    size_t start; /* offset of the word to replace; it ends at the cursor */
    int count;
    const char *word[COMPLETIONS_MAX];  /* in static storage, or in `hooks` */
    char hint[STATEMENT_MESSAGE_BYTES]; /* what is expected there; may be "" */
    bool accepts_value;                 /* a number or a text would fit there, too */
    PRIVATE_STORAGE(2048);              /* for the words of completion_offer_custom() */
};

/* Adds the word if it begins with text[start..cursor).  A full list stays as it is. */
void completion_offer(struct completions *self, const char *word, const char *text, size_t cursor);
/* Adds the words for a statement that only the subject of this run knows. */
void completion_offer_custom(struct completions *self, const struct trace_header *header,
                             const char *text, size_t cursor);

enum syntax { SYNTAX_STATEMENT, SYNTAX_CONDITION, SYNTAX_SETTINGS };

/* Finds the completions for text of this syntax, in a run of `nodes` nodes.  It looks only at
 * the text before the offset `cursor`. */
void completion_find(enum syntax syntax, const char *text, size_t cursor, uint8_t nodes,
                     struct completions *out);
