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
/* Adds a guard (a condition that a rule tests).  The text has the form "CONDITION: FACTS", with
 * CONDITION phrased as if it held.  FACTS must be a complete sentence, since explanation_simplify()
 * drops CONDITION. */
#define explanation_add_guard(out, held, ...)                                                      \
    explanation_add(out, (held) ? EXPLANATION_HELD : EXPLANATION_FAILED, __VA_ARGS__)

/* Adds the protocol rule that fired, and where it is documented. */
void explanation_add_rule(enum protocol_rule rule, struct explanation *out);

/* If --break has disabled `rule`, adds a line saying so (at most once) and returns true.  Call
 * wherever `rule` makes a difference. */
bool explanation_add_if_broken(const struct state *state, enum rule rule, struct explanation *out);

/* Sorts the lines by kind; the sort is stable. */
void explanation_sort(struct explanation *out);
