/* Builds an explanation line by line. */
#pragma once

#include <stddef.h>

#include "core/election/protocol.h"
#include "core/election/rules.h"
#include "core/describe/explanation.h"
#include "core/trace/state.h"

/* Adds a line, formatted as by text_appendf(), unless the explanation is full.  A NULL `label`
 * selects the label of `kind`. */
void explanation_add_labeled(struct explanation *out, enum explanation_kind kind, const char *label,
                             const char *format, ...) __attribute__((format(printf, 4, 5)));
#define explanation_add(out, kind, ...) explanation_add_labeled(out, kind, NULL, __VA_ARGS__)
#define explanation_add_summary(out, ...) explanation_add(out, EXPLANATION_SUMMARY, __VA_ARGS__)
#define explanation_add_effect(out, ...) explanation_add(out, EXPLANATION_EFFECT, __VA_ARGS__)
#define explanation_add_what_if(out, ...) explanation_add(out, EXPLANATION_WHAT_IF, __VA_ARGS__)
#define explanation_add_reference(out, ...) explanation_add(out, EXPLANATION_REFERENCE, __VA_ARGS__)
#define explanation_add_fact(out, label, ...)                                                      \
    explanation_add_labeled(out, EXPLANATION_NOTE, label, __VA_ARGS__)

/* The text of a guard, which is a condition that a rule tests. */
struct guard_text {
    char condition[64]; /* phrased as if it held: "a valid lease" */
    /* A complete sentence, since explanation_simplify() drops the condition. */
    char facts[EXPLANATION_TEXT_BYTES];
};
#define NO_GUARD_TEXT ((struct guard_text){})

/* Formats the facts like text_appendf(). */
struct guard_text guard_format(const char *condition, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Adds the line "CONDITION: FACTS", unless the explanation is full. */
void explanation_add_guard_text(struct explanation *out, bool held, struct guard_text guard);
#define explanation_add_guard(out, held, condition, ...)                                           \
    explanation_add_guard_text(out, held, guard_format(condition, __VA_ARGS__))

/* Adds the protocol rule that fired, and where it is documented. */
void explanation_add_rule(enum protocol_rule rule, struct explanation *out);

/* If --break has disabled `rule`, adds a line saying so (at most once) and returns true.  Call
 * wherever `rule` makes a difference. */
bool explanation_add_if_broken(const struct state *state, enum rule rule, struct explanation *out);

/* Sorts the lines by kind; the sort is stable. */
void explanation_sort(struct explanation *out);
