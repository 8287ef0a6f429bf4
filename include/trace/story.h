/* trace/story.h - what a person would tell of the last incident: five to ten beats, not a log.
 *
 * One fold of events.  An incident begins with what disturbed the ring (a command, a node that
 * falls silent, the common start) and is over when somebody leads steadily again.  "cut: AB | CDE,
 * a heartbeat is lost, A's lease is over, promises are over, C stands, C asks for votes, C leads."
 * Of nodes that are other people's programs it tells what they say: who is a candidate, who leads,
 * who follows; they need no votes (`need`, `votes` and `voters` are 0), and a term may be
 * TERM_NONE.
 *
 * Pure; no pointers, copy with `=`.  All times are cluster time in microseconds.
 */
#ifndef TRACE_STORY_H
#define TRACE_STORY_H

#include "trace/state.h"

/* Symbol, sign (one column), is it a cause? */
#define BEATS(X)                                                                                   \
    X(START, "▸", true)                                                                            \
    X(KILL, "✖", true)                                                                             \
    X(REVIVE, "●", true)                                                                           \
    X(STALL, "‖", true)                                                                            \
    X(WAKE, "▸", true)                                                                             \
    X(RESIGN, "○", true)                                                                           \
    X(CUT, "✂", true)                                                                              \
    X(HEAL, "·", true)                                                                             \
    X(FAULT, "·", true)      /* of messages, clocks or disks */                                    \
    X(HEARTBEAT, "✗", false) /* a leader's token has not reached a majority */                     \
    X(LAPSE, "☆", false)     /* a lease is over */                                                 \
    X(FREE, "·", false)      /* promises to a leader are over: somebody may be elected */          \
    X(STUCK, "✗", false)     /* nobody reaches a majority */                                       \
    X(STAND, "◇", false)     /* may it ask for votes? */                                           \
    X(ASK, "◉", false)       /* the first time in a term */                                        \
    X(GIVE_UP, "✗", false)   /* no majority has signed it in time */                               \
    X(IGNORED, "✗", false)   /* some did not answer a program that wants to lead */                \
    X(LEAD, "★", false)                                                                            \
    X(STILL_LEAD, "★", false) /* the incident has changed nothing */                               \
    X(FOLLOW, "●", false)     /* somebody finds the leader */                                      \
    X(TWO_LEADERS, "!", false)                                                                     \
    X(REFUSED, "✗", false)   /* a write of a leader that leads no more */                          \
    X(STEP_DOWN, "☆", false) /* a program says that it leads no more */                            \
    X(ENDED, "✖", true)      /* a program, by itself */                                            \
    X(ERROR, "✗", true)      /* it breaks the protocol that it speaks with ringleader */           \
    X(LOST, "✗", false)      /* `amount` confirmed writes are gone */                              \
    X(VIOLATION, "!", false)                                                                       \
    X(LOGGED, "·", false) /* of log files: its words are those of the event `first` */

enum beat_kind {
#define X(symbol, sign, is_cause) BEAT_##symbol,
    BEATS(X)
#undef X
    BEAT_COUNT
};

enum { STORY_BEATS_MAX = 24 };

struct beat {
    int64_t t_us, last_us; /* when it happened; when it last happened again */
    /* The events it tells of: numbers in the history, from 0, first <= last.  What time alone has
     * brought is told with the next event, which may still be to come. */
    uint64_t first, last;
    int64_t amount; /* FAULT: delay in us, parts per million; 1: a disk hangs; LOGGED: weight */
    enum beat_kind kind;
    uint32_t term;  /* of the lease or candidacy; KILL, STALL: that it led, or 0 */
    uint32_t times; /* 1, or how often it was repeated */
    struct node_set who;
    uint8_t node;        /* the first of them, or NODE_NONE; FREE: to whom they were bound; FOLLOW:
                            the leader */
    uint8_t votes, need; /* LEAD, STILL_LEAD: signatures; STUCK: of the largest side; and what a
                            quorum takes */
    uint8_t nodes;       /* of the ring */
    uint8_t voters;      /* those whose votes count under the policy */
    uint8_t command;     /* FAULT: enum command_kind; LOGGED: enum happening */
    uint8_t property;    /* VIOLATION */
    uint8_t x, y;        /* CUT between two, FAULT: of messages from x to y; NODE_NONE: of all */
    uint8_t side_count;  /* CUT: groups of nodes that still reach each other, directly or not */
    struct node_set side[NODES_MAX];
};

struct story {
    int64_t began_us; /* of the incident's cause */
    bool over;        /* somebody leads steadily again; the next disturbance begins a new one */
    int count;
    struct beat omen; /* while all is well: a heartbeat that was lost; times 0: none */
    struct beat beat[STORY_BEATS_MAX]; /* [0, count), oldest first; the cause is never dropped */
};

void story_init(struct story *self);
/* The next event, in the order of the trace.  before: the ring before it. */
void story_event(struct story *self, const struct state *before, const struct event *event);
/* What has come about by now without a further event: a lease ran out, somebody leads steadily.
 * For a screen, on a copy: the next event finds it out, too. */
void story_time(struct story *self, const struct state *state, int64_t now_us);

bool beat_is_cause(const struct beat *beat);
/* One column wide. */
const char *beat_sign(const struct beat *beat);
/* At most 18 columns: "C asks for votes". */
void beat_say_short(const struct beat *beat, struct text *out);
/* A sentence of at most 35 columns: "C asks for votes: it needs 3 of 5". */
void beat_say(const struct beat *beat, struct text *out);

#endif
