/* A plain search of the built-in election: a second opinion on `ringleader test --only model`.
 *
 * It was written from the manual and from include/core/election alone, without a look at
 * src/bench/explore. It shares no code with that search or with src/core/judge: it needs
 * src/core/election and nothing else.  It is slow on purpose.  Every order is tried, time passes
 * tick by tick, and whole states are compared. Where the descriptions had left a choice it has
 * since been told ours: README.md lists these.
 *
 * The model.  Links are FIFO, and a message arrives within `hop` ticks.  All that is due in a tick
 * (arrivals, timers, changes of the active list) happens in any order, and time passes only when
 * nothing more must happen.  Faults strike between any two steps, and are counted.  Their ends are
 * free, and come at any time or never: a revival, a resumption, the healing of all links, the
 * arrival of a late message.  A leader writes to the fence whenever it is granted a lease.
 *
 * With `between_ticks`, nodes and links fail and recover, and leaders resign, only where time could
 * pass.  Messages are still lost, doubled and held back at any step.  And at the start a node that
 * has not voted waits one unit before it stands, so that a fault can come before any election.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "core/election/config.h"
#include "core/election/elect.h"

enum plain_fault {
    PLAIN_KILL,      /* messages to a dead node are dropped */
    PLAIN_PAUSE,     /* also between a leader's test of its lease and its write */
    PLAIN_LOSS,      /* of any message */
    PLAIN_DUPLICATE, /* the copy comes right behind it */
    PLAIN_LATE,      /* a message leaves its link's order and time limit */
    PLAIN_PARTITION, /* into two groups; messages on a cut link are dropped */
    PLAIN_CUT,       /* of one direction of one link */
    PLAIN_RESIGN,
    PLAIN_FAULT_COUNT
};

enum { PLAIN_NODES_MAX = 5, PLAIN_TERM_MAX = 7, PLAIN_NEVER = 250 };

struct plain_question {
    struct elect_config config; /* no stagger; the timers in any unit */
    int tick;                   /* in that unit */
    int hop_ticks;
    bool drift;  /* each clock is a fifth fast or a fifth slow */
    int channel; /* messages that wait for a paused node; more are lost */
    int faults[PLAIN_FAULT_COUNT];
    bool between_ticks;
    unsigned judged; /* bit i: the property Si, of S1-S6 and S8 */
    bool liveness;
    size_t states_max;
    /* Optional: for each of `starts` numbers, changes the nodes that have just started. */
    void (*begin_with)(uint64_t start, struct elect nodes[]);
    uint64_t starts;
};

/* What the nodes have decided, in a state in which time may pass, and what it took to get there.
 * Times are on the node's clock, from now.  It has nothing that a reduction may forget. */
struct decision {
    struct {
        char status;     /* ' ' up, '~' paused, 'x' down */
        char stands;     /* '*' holds a lease, '?' asks for votes, 'A' acknowledges A, '-' nobody */
        uint8_t lasts;   /* how long that lease or vote still runs */
        uint8_t blocked; /* whom it does not reach, one bit each */
        bool is_member;  /* of the active list */
        struct plan {    /* of a node that is up */
            uint8_t acts_in;  /* it stands, sends a heartbeat or gives up */
            bool is_direct;   /* and then it asks all at once (rule 8) */
            uint8_t skips_in; /* it gives up a hop; 0: there is none, or hops take time */
            uint8_t behind;   /* the nodes that have a lower term, one bit each */
        } plan;
    } node[PLAIN_NODES_MAX];
    uint8_t left[PLAIN_FAULT_COUNT];
};

/* Sets `stands`, `lasts` and `plan` of node i, whose `status` is set already. */
void decision_describe(struct decision *self, uint8_t i, const struct elect *const all[],
                       const struct elect_config *config, int64_t now, int64_t unit);

/* Sorted, each once.  Starts as { 0 }; free `v` at the end. */
struct decisions {
    size_t count;
    struct decision *v;
};

void decisions_add(struct decisions *self, struct decision decision);
bool decisions_have(const struct decisions *self, struct decision decision);
void decision_print(struct decision decision, FILE *out);

struct plain_answer {
    int violated; /* i of the first Si that was found violated, which ends the search; or 0 */
    size_t states;
    bool is_stopped; /* at states_max */
    size_t beyond;   /* moves that were not followed, for they lead above PLAIN_TERM_MAX */
    /* With `liveness`: the most ticks that can pass without a further fault, and without the end of
     * one, before an agreement on a leader lasts.  PLAIN_NEVER: that many, or for ever. */
    int recovery_ticks;
    struct decisions decisions; /* the caller's */
};

struct plain_answer plain_search(const struct plain_question *asked);

enum { PLAIN_WALK_TICKS_MAX = 30 };

/* One behaviour, chosen at random. */
struct plain_walk {
    int ticks;
    struct decision decision[PLAIN_WALK_TICKS_MAX]; /* when each tick passed */
    int violated;                                   /* after these ticks; as in plain_answer */
    /* Hints for whoever follows it: what was so at some moment of each tick. */
    struct plain_hint {
        uint8_t up, paused, down, blocked[PLAIN_NODES_MAX]; /* a bit for each node */
    } hint[PLAIN_WALK_TICKS_MAX + 1];
};

void plain_walk(const struct plain_question *asked, uint64_t seed, struct plain_walk *out);
