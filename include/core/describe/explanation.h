/* Puts a run into words: why an event happened, why a node leads or does not, and how the
 * ring is doing.
 *
 * The protocol records the reason for each decision in its event.  This folder looks the reason up
 * and fills in the numbers from the state before the event; it never decides anything again.  The
 * rules of other people's programs are unknown, so for them it repeats what they report.
 */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/election/rules.h"

/* The kinds of line in an answer: symbol, sort order, label for people. */
#define EXPLANATION_KINDS(X)                                                                       \
    X(SUMMARY, 0, "")        /* what happened, or the answer in one sentence */                    \
    X(RULE, 1, "rule")       /* the rule that fired */                                             \
    X(WHEN, 2, "when")       /* what triggers that rule */                                         \
    X(HELD, 4, "yes")        /* a guard that held: the condition, then the facts */                \
    X(FAILED, 4, "no")       /* a guard that did not */                                            \
    X(BROKEN, 4, "but")      /* a rule, switched off by --break, that mattered here */             \
    X(EFFECT, 5, "so")       /* a consequence */                                                   \
    X(WHAT_IF, 6, "what if") /* what would have changed the outcome */                             \
    X(NOTE, 3, "note")       /* what is special about this run */                                  \
    X(SOURCE, 7, "see")      /* where to read more */

enum explanation_kind {
#define X(symbol, place, label) EXPLANATION_##symbol,
    EXPLANATION_KINDS(X)
#undef X
    EXPLANATION_KIND_COUNT
};

extern const struct explanation_kind_info {
    int order;
    const char *label;
} explanation_kind_info[EXPLANATION_KIND_COUNT];

enum { EXPLANATION_LINES_MAX = 32, EXPLANATION_TEXT_BYTES = 400 };

struct explanation_line {
    enum explanation_kind kind;
    bool is_minor;  /* a guard that did not decide, or that nearly always holds */
    bool is_detail; /* it is left out of the first answer: see explanation_simplify() */
    char label[16]; /* "": that of its kind */
    char text[EXPLANATION_TEXT_BYTES];
};

/* The first line is the answer in one sentence. */
struct explanation {
    int count;
    int rule;                     /* enum protocol_rule; -1: none */
    struct rule_set broken_rules; /* those that have a BROKEN line */
    struct explanation_line line[EXPLANATION_LINES_MAX];
};

/* Turns an answer about the built-in election into the one that a user gets first: whole
 * sentences about this run, without labels, and without the lines that come on request. */
void explanation_simplify(struct explanation *self);

/* Appends the facts of the guards that decided, and the rules that are broken on purpose. */
void explanation_add_short(const struct explanation *explanation, struct text *out);
