/* app/beside.h - a second world: the same run with other settings or nodes, beside the first.
 *
 * It has the seed and the accidents of the first: every command that the first one's history tells
 * is carried out at the same cluster time.  It is always simulated, as fast as it can be, from the
 * beginning; so it can be opened at any moment of a run, and of a recording, and is built anew when
 * another history (a branch) takes the place of the one it has followed.
 *
 * A command is meant for a node's place in the election more than for its name: where the worlds
 * have different leaders, these two are partners, and what is done to one is done to the other.
 *
 * Only beside a real system it is another real one, which begins now and gets commands as they
 * come.
 *
 * It has no expectations and no reader.  Times are cluster time in microseconds.  Threads: one.
 */
#ifndef APP_BESIDE_H
#define APP_BESIDE_H

#include "app/history.h"
#include "app/session.h"

/* Which node of the second world gets what is done to a node of the first: each just once. */
struct partners {
    uint8_t of[NODES_MAX];
};

struct beside {
    struct event_sink sink;     /* the session tells here */
    struct settings over;       /* what is set otherwise than in the first */
    struct trace_header header; /* of this world */
    struct trace_header first;
    struct session session; /* it has been simulated up to session.now_us */
    struct history history;
    struct moment moment;
    uint64_t run;             /* the history that it follows; 0: none yet */
    int64_t behind_us;        /* a real one began so much later than the first */
    size_t followed;          /* events of that history whose commands are carried out */
    struct partners partners; /* as of the last command */
    int64_t paired_us;        /* its time in the first world; TIME_PAST: there was none */
    struct node_set
        impaired; /* a disk, clock or link of theirs has a fault: they keep their partner */
    struct moment of_first; /* the first world at that command */
};

/* The words behind --beside: settings (`quorum none`), `built-in` with or without settings after a
 * comma, or the command of a program or a real system.  False: *error says what is wrong. */
bool beside_parse(struct settings *over, const char *words, struct statement_error *error);

/* NULL: *why_not says in words why there can be none.  Whoever opens it closes it. */
struct beside *beside_open(const struct trace_header *first, const struct settings *over,
                           struct text *why_not);
/* The same question about its settings alone: nothing is started. */
bool beside_can_be(const struct trace_header *first, const struct settings *over,
                   struct text *why_not);
/* NULL is allowed. */
void beside_close(struct beside *self);

enum beside_answer {
    BESIDE_THERE,  /* it has come as far as the first */
    BESIDE_BEHIND, /* it has further to go: ask again */
    BESIDE_FAILED, /* it cannot go on; *why_not says why; close it */
};
/* Go on to to_us, but no longer than some milliseconds.
 *   first  what happened in the first world; everything up to to_us is in it */
enum beside_answer beside_follow(struct beside *self, const struct history *first, int64_t to_us,
                                 struct text *why_not);

/* A simulated one stands still by itself. */
void beside_pause(struct beside *self, bool paused);
/* Its own time at that time of the first. */
int64_t beside_us(const struct beside *self, int64_t now_us);

/* How this world stood at that time, or where it is if that is earlier; valid until the next
 * question.  Who led how long, and whether two did: state_spent(&view->state, now_us). */
const struct view *beside_view(struct beside *self, int64_t now_us);

/* The partners for a command given now.
 *   first, second  how the worlds stand, at the first one's now_us */
struct partners beside_partners(const struct beside *self, const struct state *first,
                                const struct state *second, int64_t now_us);
/* Turns a command for the first world into that for the second. */
void partners_apply(const struct partners *self, struct command *command);

/* What was judged of this world. */
const struct ledger *beside_ledger(const struct beside *self);

/* What tells the worlds apart, in few words: "quorum none" and "quorum active", "raft" and
 * "built-in". second  of this world; else of the first */
void beside_say(const struct beside *self, bool second, struct text *out);
/* Is this world to stand left of the first?  Left is the one without a quorum. */
bool beside_is_left(const struct beside *self);

#endif
