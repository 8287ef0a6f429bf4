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
#define WHY_KINDS(X)                                                                               \
    X(SAYS, 0, "")           /* what happened, or the answer in one sentence */                    \
    X(RULE, 1, "rule")       /* the rule that fired */                                             \
    X(WHEN, 2, "when")       /* what triggers that rule */                                         \
    X(HELD, 4, "yes")        /* a guard that held: the condition, then the facts */                \
    X(FAILED, 4, "no")       /* a guard that did not */                                            \
    X(BROKEN, 4, "but")      /* a rule, switched off by --break, that mattered here */             \
    X(SO, 5, "so")           /* a consequence */                                                   \
    X(WHAT_IF, 6, "what if") /* what would have changed the outcome */                             \
    X(NOTE, 3, "note")       /* what is special about this run */                                  \
    X(SOURCE, 7, "see")      /* where to read more */

enum why_kind {
#define X(symbol, place, label) WHY_IS_##symbol,
    WHY_KINDS(X)
#undef X
    WHY_IS_COUNT
};

extern const struct why_kind_info {
    int order;
    const char *label;
} why_kind_info[WHY_IS_COUNT];

enum { WHY_LINES_MAX = 32, WHY_TEXT_BYTES = 400 };

struct why_line {
    enum why_kind kind;
    bool minor;      /* a guard that did not decide, or that nearly always holds */
    bool on_request; /* it is left out of the first answer: see why_make_plain() */
    char label[16];  /* "": that of its kind */
    char text[WHY_TEXT_BYTES];
};

/* The first line is the answer in one sentence. */
struct why {
    int count;
    int rule;               /* enum protocol_rule; -1: none */
    struct rule_set broken; /* those that have a BROKEN line */
    struct why_line line[WHY_LINES_MAX];
};

/* Turns an answer about the built-in election into the one that a user gets first: whole
 * sentences about this run, without labels, and without the lines that come on request. */
void why_make_plain(struct why *self);

/* Appends the facts of the guards that decided, and the rules that are broken on purpose. */
void why_add_short(const struct why *why, struct text *out);
