/* Completion of statements, conditions and settings at the prompt. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/reader.h"

enum { COMPLETION_WORDS_MAX = 32 };

struct completion_words {
    size_t start; /* offset of the word to replace; it ends at the cursor */
    int count;
    const char *word[COMPLETION_WORDS_MAX]; /* static storage */
    char hint[STATEMENT_MESSAGE_BYTES];     /* what is expected there; may be "" */
};

/* Adds the word if it begins with text[start..cursor). */
void completion_offer(struct completion_words *self, const char *word, const char *text,
                      size_t cursor);
enum syntax { SYNTAX_STATEMENT, SYNTAX_CONDITION, SYNTAX_SETTINGS };
/* Looks at the text before the cursor only. */
void completion_find(enum syntax syntax, const char *text, size_t cursor, uint8_t nodes,
                     struct completion_words *out);
