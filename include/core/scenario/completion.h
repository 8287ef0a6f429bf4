/* Tab completion of statements, conditions and settings at the dashboard's command prompt. */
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
    const char *word[COMPLETIONS_MAX];  /* static strings, or pointers into private_data */
    char hint[STATEMENT_MESSAGE_BYTES]; /* describes the expected input; may be "" */
    bool accepts_value;                 /* a number or free text is also valid here */
    PRIVATE_STORAGE(2048);              /* for the candidates of completion_offer_custom() */
};

/* Adds `word` as a candidate if it starts with text[start..cursor) and the list is not full. */
void completion_offer(struct completions *self, const char *word, const char *text, size_t cursor);
/* Adds the candidates for statements that are specific to the system under test
 * (header->subject). */
void completion_offer_custom(struct completions *self, const struct trace_header *header,
                             const char *text, size_t cursor);

enum syntax { SYNTAX_STATEMENT, SYNTAX_CONDITION, SYNTAX_SETTINGS };

/* Finds the completions for the first `cursor` bytes of `text`, in a cluster of `nodes` nodes. */
void completion_find(enum syntax syntax, const char *text, size_t cursor, uint8_t nodes,
                     struct completions *out);
