/* why.h - explains an event or a state: the rule, its conditions and their numbers. */
#ifndef WHY_H
#define WHY_H

#include "trace.h"

/* ==== One voice for "why?": words from facts.
 *
 * The protocol says itself why it decided as it did (election.h), and the event keeps
 * it.  Here one table turns the reason into the rule, the guards that decided with their
 * numbers, and what would have changed it (src/why/decided.c).  Nothing is judged anew: the
 * state before the event gives the numbers, no more.  Where a reason is unknown the guards are
 * marked as events tell the facts.
 *
 * Pure but for the short texts of why/parts.c, which live in a ring of buffers: one thread.
 */

/* What a line of an answer is: symbol, place in the answer, name in JSON, label for people. */
#define WHY_KINDS(X)                                                                               \
    X(SAYS, 0, "says", "")              /* what happened, or the answer in one sentence */         \
    X(RULE, 1, "rule", "rule")          /* the rule that fired */                                  \
    X(WHEN, 2, "when", "when")          /* what it waits for, in the protocol's words */           \
    X(HELD, 4, "held", "yes")           /* a guard that held: what is asked, then the facts */     \
    X(FAILED, 4, "failed", "no")        /* a guard that did not */                                 \
    X(BROKEN, 4, "broken", "but")       /* what a rule that is broken on purpose changed here */   \
    X(SO, 5, "so", "so")                /* what follows from it */                                 \
    X(WHAT_IF, 6, "what_if", "what if") /* what would have changed it */                           \
    X(NOTE, 3, "note", "note")          /* what is special about this run */                       \
    X(SOURCE, 7, "source", "see")       /* where the rule stands */

enum why_kind {
#define X(symbol, place, name, label) WHY_IS_##symbol,
    WHY_KINDS(X)
#undef X
    WHY_IS_COUNT
};

enum { WHY_LINES_MAX = 32, WHY_TEXT_BYTES = 208 };

struct why_line {
    enum why_kind kind;
    bool aside;                /* a guard that did not decide, or that goes without saying */
    const char *label;         /* of its own; NULL: that of its kind */
    char text[WHY_TEXT_BYTES]; /* ASCII, but for what a statement or a program says */
};

struct why {
    int count;
    int rule; /* number of the protocol's rule, enum protocol_rule; -1: none */
    struct why_line line[WHY_LINES_MAX];
};

/* An event, and what else its step tells of it (run/why_look.c finds them); each may be NULL:
 * there is none, or it is not known. */
struct why_case {
    const struct event *event;
    const struct event *cause;  /* the DELIVER, SKIP or STAND it is the answer to */
    const struct event *sent;   /* the SEND of the token in question */
    const struct event *answer; /* of a DELIVER, or of a ROLE that follows from a signature: what
                                   tells the reason */
};

const char *why_kind_name(enum why_kind kind);
const char *why_kind_label(enum why_kind kind);

/* `before` is the fold of the events before the cause, or before the event where
 * there is none.  Overwrites *out; total: every event has an answer. */
void why_event(const struct state *before, const struct why_case *about, struct why *out);

/* Why does the node lead, or why not?  The first line is the answer. */
void why_node(const struct state *state, uint8_t node, int64_t now_us, struct why *out);

/* The answer in one clause, "rule 3: free: B has promised nobody anything; a higher term: …";
 * nothing where no guard decided. */
void why_add_short(const struct why *why, struct text *out);

/* ==== What the nodes' beliefs amount to, in words.
 *
 * Pure: a fold of events and a time in, sentences out.  Three situations look alike
 * and are told apart: an older leader whose lease is over (legal), two leaders in one
 * term (S1 is broken), two valid leases at once (S2 is broken: split brain).
 */

enum beliefs_case {
    BELIEFS_TWO_LEASES, /* split brain */
    BELIEFS_ONE_TERM,   /* two call themselves leader of the same term */
    BELIEFS_OLD_LEADER, /* one still calls itself leader, its lease over: legal */
    BELIEFS_AGREED,     /* one leader, and all who run acknowledge it */
    BELIEFS_DIVIDED,    /* one leader, and some do not acknowledge it */
    BELIEFS_NOBODY,     /* no leader */
    BELIEFS_CASES
};

enum { BELIEFS_TEXT_BYTES = 200 };

struct beliefs {
    enum beliefs_case is;
    char says[BELIEFS_TEXT_BYTES];   /* what the situation is */
    char means[BELIEFS_TEXT_BYTES];  /* why it is legal, broken, or what comes next */
    char groups[BELIEFS_TEXT_BYTES]; /* who can talk to whom, and whether that is a quorum */
};

/* Those awake that do not acknowledge the leader. */
struct node_set beliefs_unaware(const struct state *state, uint8_t leader, int64_t now_us);

/* What would bring a leader back, or keep the one there is. */
enum remedy {
    REMEDY_NONE,
    REMEDY_HEAL,
    REMEDY_FREE,   /* a disk */
    REMEDY_WAKE,   /* the leader, or some other */
    REMEDY_REVIVE, /* some node that counts */
    REMEDY_ASK_WHY,
};
enum tone { TONE_CALM, TONE_WARN, TONE_BAD };

struct summary {
    enum tone tone;
    enum remedy way;
    char says[BELIEFS_TEXT_BYTES];
};

/* One sentence beside who leads, if anybody: why it is so, or what comes next. */
void beliefs_summary(const struct state *state, int64_t now_us, struct summary *out);

void beliefs_explain(const struct state *state, int64_t now_us, struct beliefs *out);

/* The three that look alike, in plain words: what it is, and what it means. */
const char *beliefs_case_words(enum beliefs_case is); /* "" for the others */

/* "A > C: cut, C > A: open (one way)" */
void beliefs_link(const struct state *state, uint8_t from, uint8_t to, struct text *out);

/* ==== The same answers where only log files tell (trace/logged.c): how all stands, and
 * from which line that is known.  Pure.
 */

/* Who leads, in few words, and two remarks on that; "" where there is none. */
struct situation {
    enum tone tone;
    char says[3][BELIEFS_TEXT_BYTES];
};
void logs_situation(const struct view *view, const struct names *names, int64_t now_us,
                    struct situation *out);

/* What there is to say of a member beside the word for how it stands: "follows b"; may be nothing.
 */
void logs_remark(const struct view *view, const struct names *names, uint8_t node,
                 struct text *out);
#define LOGS_CUT_OFF "probably cut off" /* is said beside that */
/* The member's term; TERM_NONE also where the last that it has logged is probably over. */
uint32_t logs_term(const struct state *state, uint8_t node);
/* When it wrote, or another wrote of hearing it: "last in logs 3 s ago", "in logs just now", "not
 * in logs yet".  live: the logs are followed, and it is "heard of". */
void logs_add_heard(const struct view *view, uint8_t node, int64_t now_us, bool live,
                    struct text *out);
/* "Times are by the clock of a; in the end b's is 2.3 s fast." */
void logs_add_clocks(const struct trace_header *header, const struct names *names,
                     struct text *out);

/* How the member stands.  The first line is the answer. */
void why_member(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
/* What happened, when, from which line that is known, and how. */
void why_logged(const struct trace_header *header, const struct event *event, struct why *out);

/* ==== What the answers of why/why.c are made of. */

/* A token as far as it is known. */
struct why_token {
    enum message_kind kind;
    uint8_t origin;
    uint32_t term, need;
    int64_t sent_us;            /* LEADER: TIME_PAST: not known */
    struct node_set signatures; /* only if known */
    bool known;
};

/* What guards speak of. */
struct about {
    const struct state *state; /* before the step */
    uint8_t node;              /* who decides */
    int64_t t_us;
    struct why_token token; /* on which, if any */
};

/* One more line; formatted as by text_addf(), and cut if it does not fit. */
void why_say(struct why *out, enum why_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
#define why_so(out, ...) why_say(out, WHY_IS_SO, __VA_ARGS__)
#define why_if(out, ...) why_say(out, WHY_IS_WHAT_IF, __VA_ARGS__)
/* A guard: what is asked for, as if it held, then a colon and the fact: "free: C is bound by
 * its promise to A for another 12 ms".  Whether it held is said by the mark before it. */
#define why_guard(out, held, ...) why_say(out, (held) ? WHY_IS_HELD : WHY_IS_FAILED, __VA_ARGS__)
/* Only if the run breaks the rule on purpose: what that changed here. */
void why_breach(const struct state *state, enum rule rule, const char *what, struct why *out);

/* What happened, rule, notes, guards, consequences, what-ifs, sources: the order of an answer. */
void why_order(struct why *out);

/* Short texts to be put into a sentence at once: each is good for 16 more calls. */
const char *why_time(int64_t us);           /* "120 ms" */
const char *why_lasting(int64_t us);        /* the same in six columns: it changes all the time */
const char *why_term(uint32_t term);        /* in five */
const char *why_ago(int64_t us);            /* "120 ms ago", "just now" */
const char *why_clock(int64_t us);          /* a moment: "0.390 s" */
const char *why_names(struct node_set set); /* "A, B and C" */

/* The rule line, rules of this kind that the run breaks, and the place to read it. */
void why_rule(const struct state *state, enum protocol_rule rule, struct why *out);
/* The same for what is no rule of the protocol: "a statement", and where. */
void why_no_rule(const char *name, struct why *out);
void why_source(struct why *out, const char *where);

static inline bool why_broken(const struct state *state, enum rule rule) {
    return rule_broken(state->elect.broken, rule);
}

/* ---- the parts of why_event() --------------------------------------------------------- */

/* STAND ROLE SIGN LEASE FOLLOW RELEASE, tokens that are sent or arrive, and those that come to
 * nothing by a decision: what the protocol decided (decided.c). */
void why_decided(const struct state *before, const struct why_case *about, struct why *out);
/* The token it was about, and what follows from it (follows.c). */
struct why_token why_token(const struct state *before, const struct why_case *about);
void why_follows(const struct about *a, const struct why_case *about, struct why *out);
/* Hops and the channel (hops.c). */
void why_hopack(const struct state *before, const struct event *event, struct why *out);
void why_copy(struct why *out);
void why_retry(const struct state *before, const struct why_case *about, struct why *out);
void why_skip(const struct state *before, const struct why_case *about, struct why *out);
void why_lost(const struct state *before, const struct why_case *about, struct why *out);
void why_command(const struct state *before, const struct event *event, struct why *out);

/* ---- the protocol's guards, each with its numbers (guard.c) ----------------------------- */

/* Whether a guard held is the reason's to say.  The facts, as events tell them, speak only where no
 * reason does, and where the run breaks the rule, so that nobody asked. */
enum held { BY_FACTS, HELD, FAILED };

typedef void guard_fn(const struct about *about, enum held held, struct why *out);

guard_fn guard_follower, guard_free, guard_quorum, guard_candidate, guard_better;  /* rules 1, 2 */
guard_fn guard_waited, guard_turn, guard_ring;                                     /* rules 1, 8 */
guard_fn guard_voted, guard_not_lower, guard_higher;                               /* rule 3 */
guard_fn guard_leading, guard_in_term, guard_unspent, guard_in_time, guard_newest; /* rule 4 */
guard_fn guard_needed, guard_spent;                                                /* rule 4 */
guard_fn guard_due, guard_home;                                                    /* rules 5, 8 */
guard_fn guard_over, guard_renewed, guard_timeout;                                 /* rule 6 */
guard_fn guard_reign, guard_stands_last;                                           /* rule 9 */

/* ==== The same answers where the nodes are other people's programs.
 *
 * Nobody knows their rules, so nothing is explained by one: what a program says of itself is
 * repeated in its words, and beside that stands what it answered to.  Pure.
 */

/* Who leads, as people see it: of a program without a lease nobody knows when it leads no more, so
 * one that is stalled does not count beside one that is not. */
struct node_set told_leaders(const struct state *state, int64_t now_us);
/* Several lead, and each but the last in a term that is over: an old leader has not heard of the
 * new one, which is no mistake.  Not where leases are told. */
bool told_is_late(const struct state *state, struct node_set leaders);

void told_summary(const struct state *state, int64_t now_us, struct summary *out);
void told_beliefs(const struct state *state, int64_t now_us, struct beliefs *out);
/* told: the node's words; NULL: they are not known. */
void told_node(const struct state *state, const struct view_report *told, uint8_t node,
               int64_t now_us, struct why *out);
void told_event(const struct state *before, const struct why_case *about, struct why *out);

/* why_node() of either kind of node. */
void why_stands(const struct view *view, uint8_t node, int64_t now_us, struct why *out);

/* ==== Times, terms and nodes as people say them. */

/* At most six columns: "85 ms", "230 ms" (steps of 10 ms), "1.2 s", "73 s", "12 min". */
void words_add_duration(struct text *out, int64_t us);
/* A clock: "12.3 s", "1:23.4", "1:02:03.4". */
void words_add_clock(struct text *out, int64_t us);
/* "1:02:03" */
void words_add_hours(struct text *out, int64_t us);
/* At most five columns: "12345", "123k", "42M", "4294M". */
void words_add_term(struct text *out, uint32_t term);
/* "A (term 1) and B (term 2)": whose leases they are. */
void words_add_terms(struct text *out, const struct state *state, struct node_set set);
/* "A", "A and B", "A, B and C"; "nobody" for the empty set, "7 nodes" for many. */
void words_add_names(struct text *out, struct node_set set);

#endif
