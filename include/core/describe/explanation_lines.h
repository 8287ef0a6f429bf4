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
void explanation_add_labeled(struct explanation *out, enum explanation_kind kind, const char *label,
                             const char *format, ...) __attribute__((format(printf, 4, 5)));
#define explanation_add(out, kind, ...) explanation_add_labeled(out, kind, NULL, __VA_ARGS__)
#define explanation_add_summary(out, ...) explanation_add(out, EXPLANATION_SUMMARY, __VA_ARGS__)
#define explanation_add_effect(out, ...) explanation_add(out, EXPLANATION_EFFECT, __VA_ARGS__)
#define explanation_add_what_if(out, ...) explanation_add(out, EXPLANATION_WHAT_IF, __VA_ARGS__)
#define explanation_add_source(out, ...) explanation_add(out, EXPLANATION_SOURCE, __VA_ARGS__)
#define explanation_add_fact(out, label, ...)                                                      \
    explanation_add_labeled(out, EXPLANATION_NOTE, label, __VA_ARGS__)
/* A guard is the condition, worded as if it held, then a colon and the facts.  The facts are a
 * sentence that can stand alone, for the first answer shows nothing else. */
#define explanation_add_guard(out, held, ...)                                                      \
    explanation_add(out, (held) ? EXPLANATION_HELD : EXPLANATION_FAILED, __VA_ARGS__)

/* Names the rule of the protocol that fired, and where to read it. */
void explanation_add_rule(enum protocol_rule rule, struct explanation *out);

/* Call where `rule` makes a difference.  If the run breaks it, says so (once) and returns true. */
bool explanation_add_if_broken(const struct state *state, enum rule rule, struct explanation *out);

/* Sorts the lines by kind.  Those of one kind keep their order. */
void explanation_sort(struct explanation *out);

/* A line or a part of one, passed by value.  In `phrase_format(...).data` the string lasts only to
 * the end of the statement: to use it later, keep the struct. */
struct phrase {
    char data[EXPLANATION_TEXT_BYTES];
};
#define NO_PHRASE ((struct phrase){ "" })

/* Formats as text_addf() does; what does not fit is cut. */
struct phrase phrase_format(const char *format, ...) __attribute__((format(printf, 1, 2)));

static inline bool phrase_is_empty(const struct phrase *phrase) {
    return phrase->data[0] == '\0';
}
