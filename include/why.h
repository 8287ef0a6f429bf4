/* why.h - puts a run into words: why an event happened, why a node leads or does not, and how the
 * ring is doing.
 *
 * The protocol records the reason for each decision in its event.  This room looks the reason up
 * and fills in the numbers from the state before the event; it never decides anything again.  The
 * rules of other people's programs are unknown, so for them it repeats what they report.
 *
 * For one thread only: short strings are kept in a ring of static buffers.
 */
#pragma once

#include "view.h"

/* ==== Answers to "why?" */

/* The kinds of line in an answer: symbol, sort order, name in JSON, label for people. */
#define WHY_KINDS(X)                                                                               \
    X(SAYS, 0, "says", "")              /* what happened, or the answer in one sentence */         \
    X(RULE, 1, "rule", "rule")          /* the rule that fired */                                  \
    X(WHEN, 2, "when", "when")          /* what triggers that rule */                              \
    X(HELD, 4, "held", "yes")           /* a guard that held: the condition, then the facts */     \
    X(FAILED, 4, "failed", "no")        /* a guard that did not */                                 \
    X(BROKEN, 4, "broken", "but")       /* a rule, switched off by --break, that mattered here */  \
    X(SO, 5, "so", "so")                /* a consequence */                                        \
    X(WHAT_IF, 6, "what_if", "what if") /* what would have changed the outcome */                  \
    X(NOTE, 3, "note", "note")          /* what is special about this run */                       \
    X(SOURCE, 7, "source", "see")       /* where to read more */

enum why_kind {
#define X(symbol, place, name, label) WHY_IS_##symbol,
    WHY_KINDS(X)
#undef X
    WHY_IS_COUNT
};

extern const struct why_kind_info {
    int order;
    const char *name, *label;
} why_kind_info[WHY_IS_COUNT];

enum { WHY_LINES_MAX = 32, WHY_TEXT_BYTES = 208 };

struct why_line {
    enum why_kind kind;
    bool minor;        /* a guard that did not decide, or that nearly always holds */
    const char *label; /* NULL: that of its kind */
    char text[WHY_TEXT_BYTES];
};

/* The first line is the answer in one sentence. */
struct why {
    int count;
    int rule;               /* enum protocol_rule; -1: none */
    struct rule_set broken; /* those that have a BROKEN line */
    struct why_line line[WHY_LINES_MAX];
};

/* An event, and related events of the same step; these are NULL if absent or unknown. */
struct why_case {
    const struct event *event;
    const struct event *cause;  /* the DELIVER, SKIP, STAND or ALARM that it responds to */
    const struct event *sent;   /* the SEND of the message in question */
    const struct event *answer; /* for a DELIVER, or a ROLE caused by a vote: the later event that
                                   carries the reason */
};

/* Every event has an answer.  `before` is the state before the cause, if there is one, or else
 * before the event. */
void why_event(const struct state *before, const struct why_case *about, struct why *out);
/* Why does the node lead, or why not? */
void why_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
/* The guards that decided, on one line: "rule 3: free to vote: …; a higher term: …". */
void why_add_short(const struct why *why, struct text *out);

/* ==== How the ring is doing */

enum { BELIEFS_TEXT_BYTES = 200 };

enum tone { TONE_CALM, TONE_WARN, TONE_BAD };

/* What would bring a leader back, or keep the current one. */
enum remedy { REMEDY_NONE, REMEDY_HEAL, REMEDY_FREE, REMEDY_WAKE, REMEDY_REVIVE, REMEDY_ASK_WHY };

struct summary {
    enum tone tone;
    enum remedy remedy;
    char says[BELIEFS_TEXT_BYTES];
};

/* One sentence for the status line: why things are as they are, or what comes next. */
void beliefs_summary(const struct state *state, int64_t now_us, struct summary *out);

enum beliefs_case {
    BELIEFS_VIOLATED,   /* split brain (S2), or two leaders of the same term (S1) */
    BELIEFS_OLD_LEADER, /* one still calls itself leader after its lease has ended: legal */
    BELIEFS_AGREED,     /* one leader, and every running node acknowledges it */
    BELIEFS_DIVIDED,    /* one leader, and some do not */
    BELIEFS_NOBODY,
    BELIEFS_CASES
};

struct beliefs {
    enum beliefs_case is;
    char says[BELIEFS_TEXT_BYTES];   /* the situation */
    char means[BELIEFS_TEXT_BYTES];  /* why it is legal or not; may be "" */
    char groups[BELIEFS_TEXT_BYTES]; /* who can reach whom, and whether that is a quorum */
};

void beliefs_explain(const struct state *state, int64_t now_us, struct beliefs *out);
/* "A > C cut, C > A open: one way only, …" */
void beliefs_link(const struct state *state, uint8_t from, uint8_t to, struct text *out);

/* The nodes to show as leaders.  A program without a lease never stops leading while it is stalled,
 * so it counts only if no running node leads. */
struct node_set beliefs_leaders(const struct state *state, int64_t now_us);
/* Do these programs lead in different terms, without leases?  Then the older ones have just not
 * heard of the newest yet, which is legal. */
bool beliefs_old_leaders_linger(const struct state *state, struct node_set leaders);

/* ==== The same for a run that is known from log files only */

/* Who leads, and two remarks, which may be "". */
struct situation {
    enum tone tone;
    char says[3][BELIEFS_TEXT_BYTES];
};
void logs_situation(const struct view *view, const struct names *names, int64_t now_us,
                    struct situation *out);

/* A remark on a member's status, such as "follows b"; may add nothing. */
void logs_remark(const struct view *view, const struct names *names, uint8_t node,
                 struct text *out);
#define LOGS_CUT_OFF "probably cut off"
/* The member's term; TERM_NONE also if the last one that it logged is probably over. */
uint32_t logs_term(const struct state *state, uint8_t node);
/* "last in logs 3 s ago"; with `live` (the logs are being followed) "last heard of 3 s ago". */
void logs_add_heard(const struct view *view, uint8_t node, int64_t now_us, bool live,
                    struct text *out);
/* "Times are by the clock of a; in the end b's is 2.3 s fast." */
void logs_add_clocks(const struct trace_header *header, const struct names *names,
                     struct text *out);

void why_member(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
/* What happened, and from which line of which log that is known. */
void why_logged(const struct trace_header *header, const struct event *event, struct why *out);

/* ==== Times, terms and names for narrow places */

/* At most six columns: "85 ms", "230 ms" (steps of 10 ms), "1.2 s", "73 s", "12 min". */
struct short_text words_duration(int64_t us);
struct short_text words_clock(int64_t us);   /* "12.3 s", "1:23.4", "1:02:03.4" */
struct short_text words_hours(int64_t us);   /* "1:02:03" */
struct short_text words_term(uint32_t term); /* at most five columns: "12345", "123k" */

/* For use as arguments of a format; each result is valid for 16 more calls. */
const char *why_names(struct node_set set); /* "A, B and C", "nobody"; "7 nodes" for many */
const char *why_clock(int64_t us);          /* "0.390 s" */
