/* A short string that is passed by value, for composing the lines of an explanation. */
#pragma once

#include "core/describe/explanation.h"

/* In `phrase_format(...).data` the string lives only until the end of the statement; store the
 * struct to use it later. */
struct phrase {
    char data[EXPLANATION_TEXT_BYTES];
};
#define NO_PHRASE ((struct phrase){ "" })

/* Formats like text_appendf(), truncating if necessary. */
struct phrase phrase_format(const char *format, ...) __attribute__((format(printf, 1, 2)));

static inline bool phrase_is_empty(const struct phrase *phrase) {
    return phrase->data[0] == '\0';
}
