/* Explanations of why an event happened, or why a node leads or does not.
 *
 * The built-in election records the reason for each decision in its event.  An explanation looks
 * the reason up and fills in the numbers from the state before the event.  It never re-evaluates
 * the decision.  For external programs, whose rules are unknown, it repeats what they report.
 */
#pragma once

#include "core/base/text.h"
#include "core/election/rules.h"

/* The kinds of line in an explanation: X(symbol, sort order, label).  A guard is a condition that a
 * protocol rule tests. */
#define EXPLANATION_KINDS(X)                                                                       \
    X(SUMMARY, 0, "")        /* what happened, in one sentence */                                  \
    X(RULE, 1, "rule")       /* the rule that fired */                                             \
    X(WHEN, 2, "when")       /* what triggers that rule */                                         \
    X(HELD, 4, "yes")        /* a guard that held: the condition, then the facts */                \
    X(FAILED, 4, "no")       /* a guard that failed */                                             \
    X(BROKEN, 4, "but")      /* a relevant rule that --break disabled */                           \
    X(EFFECT, 5, "so")       /* a consequence */                                                   \
    X(WHAT_IF, 6, "what if") /* what would have changed the outcome */                             \
    X(NOTE, 3, "note")       /* what is special about this run */                                  \
    X(REFERENCE, 7, "see")   /* where to read more */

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
    bool is_minor;  /* a guard that did not decide, or nearly always holds */
    bool is_detail; /* omitted by explanation_simplify() */
    char label[16]; /* "" selects the label of the kind */
    char text[EXPLANATION_TEXT_BYTES];
    size_t facts_offset; /* in `text`, after the condition of a guard; otherwise 0 */
};

/* The first line is the summary. */
struct explanation {
    int count;
    int rule;                     /* enum protocol_rule, or -1 */
    struct rule_set broken_rules; /* the rules that have an EXPLANATION_BROKEN line */
    struct explanation_line line[EXPLANATION_LINES_MAX];
};

/* Reduces an explanation of the built-in election to its default display form: whole sentences,
 * without the is_detail lines. */
void explanation_simplify(struct explanation *self);

/* Appends a one-line form: the facts of each guard that is not is_minor, and the rules disabled by
 * --break. */
void explanation_append_short(const struct explanation *explanation, struct text *out);
