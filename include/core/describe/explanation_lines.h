/* Building an answer line by line. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/election/protocol.h"
#include "core/election/rules.h"
#include "core/describe/explanation.h"
#include "core/trace/state.h"

/* Adds a line, formatted as by text_addf().  label: NULL for that of its kind.  If the answer is
 * full, the line is left out. */
void why_add(struct why *out, enum why_kind kind, const char *label, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
#define why_add_plain(out, kind, ...) why_add(out, kind, NULL, __VA_ARGS__)
#define why_answer(out, ...) why_add_plain(out, WHY_IS_SAYS, __VA_ARGS__)
#define why_so(out, ...) why_add_plain(out, WHY_IS_SO, __VA_ARGS__)
#define why_if(out, ...) why_add_plain(out, WHY_IS_WHAT_IF, __VA_ARGS__)
#define why_see(out, ...) why_add_plain(out, WHY_IS_SOURCE, __VA_ARGS__)
#define why_fact(out, label, ...) why_add(out, WHY_IS_NOTE, label, __VA_ARGS__)
/* A guard is the condition, worded as if it held, then a colon and the facts.  The facts are a
 * sentence that can stand alone, for the first answer shows nothing else. */
#define why_guard(out, held, ...)                                                                  \
    why_add_plain(out, (held) ? WHY_IS_HELD : WHY_IS_FAILED, __VA_ARGS__)

/* Names the rule of the protocol that fired, and where to read it. */
void why_rule(enum protocol_rule rule, struct why *out);

/* Call where `rule` makes a difference.  If the run breaks it, says so (once) and returns true. */
bool why_broken(const struct state *state, enum rule rule, struct why *out);

/* Sorts the lines by kind.  Those of one kind keep their order. */
void why_sort(struct why *out);

/* A line or a part of one, passed by value.  In `why_phrase(...).data` the string lasts only to the
 * end of the statement: to use it later, keep the struct. */
struct phrase {
    char data[WHY_TEXT_BYTES];
};
#define NO_PHRASE ((struct phrase){ "" })

/* Formats as text_addf() does; what does not fit is cut. */
struct phrase why_phrase(const char *format, ...) __attribute__((format(printf, 1, 2)));

static inline bool why_phrase_is_empty(const struct phrase *phrase) {
    return phrase->data[0] == '\0';
}
