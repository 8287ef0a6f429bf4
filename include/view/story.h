/* The story of the last incident, in five to ten steps.
 *
 * An incident begins with a cause and is over when a node leads steadily again: "partition: AB |
 * CDE, heartbeat lost, A's lease expires, the votes for A expire, C starts a pre-vote, C requests
 * votes, C leads term 2".  Each sentence is true at the time of its step.
 * Copy a story with `=`.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "trace/event.h"
#include "trace/state.h"

/* symbol, glyph, its style, is it a cause?, short sentence, full sentence ("": the same).  In a
 * sentence @ is `who`, {a|b} the singular or plural to go with it, $ is `node` and * " term 3".
 * Sentences that need more are put together in view/story.c. */
#define STORY_KINDS(X)                                                                             \
    X(START, "▸", FOLLOWER, true, "@ {starts|start}", "")                                          \
    X(KILL, "✖", WARN, true, "@ {is|are} killed", "")                                              \
    X(REVIVE, "●", FOLLOWER, true, "@ {is|are} back", "")                                          \
    X(STALL, "‖", STALLED, true, "@ {is|are} paused", "")                                          \
    X(WAKE, "▸", FOLLOWER, true, "@ {resumes|resume}", "")                                         \
    X(RESIGN, "○", FOLLOWER, true, "@ {resigns|resign}", "")                                       \
    X(CUT, "✂", CUT, true, "", "")                                                                 \
    X(HEAL, "·", FOLLOWER, true, "links are healed", "")                                           \
    X(FAULT, "·", FOLLOWER, true, "", "") /* of messages, clocks or disks */                       \
    X(JOIN, "·", WARN, true, "@ {joins|join}", "@ joins, so the quorum is larger")                 \
    X(HEARTBEAT, "✗", BAD, false, "heartbeat lost", "$'s heartbeat")                               \
    X(LAPSE, "☆", WARN, false, "$'s lease expires", "")                                            \
    X(FREE, "·", FOLLOWER, false, "votes for $ expire", "the first vote for $ expires")            \
    X(STUCK, "✗", BAD, false, "no quorum", "no ")                                                  \
    X(ADJUST, "·", WARN, false, "the quorum adjusts", "the quorum adjusts to live nodes")          \
    X(PRE_VOTE, "◇", PRE_VOTE, false, "pre-vote by @", "@ ")                                       \
    X(ASK, "◉", HEARTBEAT, false, "", "") /* for votes */                                          \
    X(GIVE_UP, "✗", BAD, false, "$ gets no majority", "$ gives up: no majority in time")           \
    X(LEAD, "★", LEADER, false, "$ leads*", "")                                                    \
    X(STILL_LEAD, "★", LEADER, false, "$ still leads", "")                                         \
    X(FOLLOW, "●", FOLLOWER, false, "@ {follows|follow} $", "")                                    \
    X(TWO_LEADERS, "!", WARN, false, "@ claim to lead", "") /* but may not be able to commit */    \
    X(SPLIT_BRAIN, "!", BAD, false, "split brain", "split brain: @ lead")                          \
    X(RIVAL, "!", BAD, false, "$ leads: split brain", "") /* only from story_fit() */              \
    X(REFUSED, "✗", WARN, false, "resource refuses $", "the resource refuses $'s old term")        \
    X(STEP_DOWN, "☆", WARN, false, "$ steps down", "")                                             \
    X(SILENT, "☆", WARN, false, "$ stops answering", "") /* a leader that is polled */             \
    X(ENDED, "✖", BAD, true, "@ {has|have} ended", "@ ended by {itself|themselves}")               \
    X(ERROR, "✗", BAD, true, "@ {makes a mistake|make mistakes}", "@ {breaks|break} the protocol") \
    X(LOST, "✗", BAD, false, "", "") /* of acknowledged writes */                                  \
    X(VIOLATION, "!", BAD, false, "", "")                                                          \
    X(LOGGED, "·", FOLLOWER, false, "", "") /* use logged_describe() on the event `first` */

enum story_kind {
#define X(symbol, ...) STORY_##symbol,
    STORY_KINDS(X)
#undef X
    STORY_COUNT
};

/* A comment that begins with kinds (STORY_...) says which steps have the member. */
struct story_step {
    int64_t t_us;              /* the time at which its sentence is true */
    int64_t first_us, last_us; /* when it happened first and last, to any of its nodes */
    uint64_t first, last; /* its events, numbered from 0; for what time alone did, the next event */
    union {
        int64_t delay_us;     /* FAULT `delay`; 0: the fault ends */
        int64_t ppm;          /* FAULT of a rate, or `drift`; 0: the fault ends */
        bool disk_hangs;      /* FAULT `disk`; false: it works again */
        uint64_t lost_writes; /* LOST */
        uint8_t weight;       /* LOGGED: enum logged_weight */
    };
    enum story_kind kind;
    uint32_t term;       /* of the lease, election or vote that the step is about, or 0 */
    uint32_t times;      /* how often it happened */
    struct node_set who; /* the nodes that its sentence calls @ */
    uint8_t node;        /* the one node that it is about, $ in its sentence; or NODE_NONE */
    union {
        uint8_t votes;        /* LEAD STILL_LEAD: those of the leader */
        uint8_t largest_side; /* STUCK: how many nodes it has */
    };
    uint8_t nodes, voters, need; /* the size of the ring, of those who vote and of a quorum; the
                                    last two are 0 for programs */
    union {
        uint8_t command;     /* CUT HEAL FAULT: enum command_kind */
        uint8_t logged_kind; /* LOGGED: enum logged_kind */
    };
    bool hits_leader;     /* a cause: it happened to a leader, or left one without a majority */
    bool has_rival;       /* LEAD: another node was leading at that time */
    uint8_t property;     /* VIOLATION */
    uint8_t from, to;     /* CUT HEAL FAULT: the link; NODE_NONE: all */
    uint8_t other_member; /* LOGGED: as in its event */
    uint8_t side_count;   /* CUT: see cuts_sides() */
    struct node_set side[NODES_MAX];
};

enum { STORY_STEPS_MAX = 24 };

struct story {
    int64_t began_us;
    bool over; /* the next disturbance begins a new incident */
    int count;
    struct story_step early_loss; /* a heartbeat lost while all was well; times 0: none */
    struct story_step step[STORY_STEPS_MAX]; /* oldest first; the first is never dropped */
};

/* Starts a story without steps. */
void story_init(struct story *self);
/* The next event, with the state before it. */
void story_event(struct story *self, const struct state *before, const struct event *event);
/* Adds what time alone has done by now.  Use it on a copy: the next event does the same. */
void story_time(struct story *self, const struct state *state, int64_t now_us);
/* Returns the story cut down to at most `rows` steps.  It keeps the step `picked` (-1: none), the
 * fault, the first new leader and the damage, then the last cause, and then the newest steps.
 * index[i] is set to the place in `self` of step i of the result. */
struct story story_fit(const struct story *self, int rows, int picked,
                       int index[static STORY_STEPS_MAX]);
/* Are two steps the same in all their fields? */
bool story_step_equal(const struct story_step *one, const struct story_step *other);
/* Is the step something that was done to the cluster, such as a kill, rather than an effect? */
bool story_step_is_cause(const struct story_step *step);
/* Returns the step's symbol, which is one column wide. */
const char *story_step_glyph(const struct story_step *step);
/* Writes the step's sentence, in at most 35 columns, or if `brief` in 18 (RIVAL: 20). */
void story_step_describe(const struct story_step *step, bool brief, struct text *out);

/* Adds the step for an event of log files, if it is important enough to have one. */
void story_logged(struct story *self, const struct state *before, const struct event *event);
/* Adds a step and returns it.  It begins a new incident if the last one is over. */
struct story_step *story_add(struct story *self, const struct state *state, enum story_kind kind,
                             int64_t t_us, uint8_t node);
/* Counts that the step has happened again at t_us, and returns it. */
struct story_step *story_repeat(struct story_step *step, const struct state *state, int64_t t_us);
