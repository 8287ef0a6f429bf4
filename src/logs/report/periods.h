/* The inside of a chronicle: the periods with one leader, with none and with two, and the faults.
 *
 * Logs and traces are both reduced to this, so that one piece of code words them.  With a wall
 * clock, times are microseconds since 1970; otherwise they count from the start of the run.  A time
 * is a span that contains it, which has no width in a run.  All lists are oldest first. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/summary.h"

enum { PERIOD_WORDS_BYTES = 160 };

/* An unbroken period in which one node could act as the leader. */
struct lead {
    uint8_t node;
    uint32_t term;      /* or TERM_NONE */
    struct span from;   /* it became the leader; with `led_before`, it is first seen as such */
    struct span ready;  /* it could act from then on */
    struct span until;  /* it could no longer act; meaningless with ENDING_NONE */
    int64_t seen_us;    /* of logs, with ENDING_NONE: the last evidence that it led */
    enum ending ending; /* in a run NONE or STOPPED, and `how` says the rest */
    uint8_t successor;  /* to whom it gave way or resigned, or NODE_NONE */
    bool led_before;    /* its election is not in the logs */
    bool start_unknown; /* `from` tells nothing */
    bool hearsay;       /* only other nodes say that it led */
    bool resumed;       /* it continues after an interruption, without an election */
    bool partitioned;   /* it led on although it was partitioned, … */
    struct span since;  /* … since then */
    bool asked_to_stop; /* it logged that it begins to shut down, … */
    struct span asked;  /* … at this time */
    char how[PERIOD_WORDS_BYTES]; /* in a run, how it ended: "was killed" */
};

/* Did the leader of logs go on for a while without contact, and then step down for that reason? */
static inline bool lead_gave_up(const struct lead *lead) {
    return lead->partitioned && lead->ending == ENDING_PARTITIONED;
}

/* A period in which no leader could act, or in which clients could make no durable write. */
struct vacancy {
    struct span from;
    struct duration_range length; /* of logs, unbounded if it lacks `before` or `after` */
    uint8_t before, after;        /* the leaders around it; NODE_NONE: it is open at that end */
    size_t lead;                  /* the index of the lead of `before`, if there is one */
    bool one_side;                /* `before` may have served those who could still reach it */
    bool unsure;                  /* a node whose log is missing may have led */
};

/* A period in which two nodes claimed to lead. */
struct rivalry {
    struct node_set nodes; /* in a run there may be more than two */
    uint8_t older, newer;  /* only of logs */
    struct span from;
    struct duration_range length; /* from 0: it may not have happened */
    bool both_acted;              /* both could act, which is a split brain */
};

/* Something that was done to the cluster in a run, or was undone. */
struct injected_fault {
    int64_t t_us;
    char statement[PERIOD_WORDS_BYTES]; /* as in a scenario: "kill A" */
};

/* How one node's clock differs from that of the node `reference`. */
struct clock_offset {
    int64_t ahead_us, within_us; /* within_us TIME_NEVER: ahead_us is only a lower bound */
    int64_t jump_us, jumped_us;  /* its largest jump (0: none), and about when */
};

struct chronicle {
    const struct analysis *analysis; /* borrowed; NULL for a trace.  Its tenures are the leads. */
    bool no_memory;                  /* a list is incomplete */
    bool cut_short;                  /* the trace has no verdict */
    char title[2 * PROGRAM_BYTES];   /* what was observed: "etcd" */
    char term[EVENT_WORD_BYTES];     /* its word for a term */
    char name[NODES_MAX][NAME_BYTES];
    uint8_t nodes;
    struct span covered; /* from the first line or event to the last */
    uint64_t events;     /* of a trace */
    struct summary summary;
    int64_t incident_us; /* when the first thing went wrong, or TIME_NEVER */
    LIST(struct lead) leads;
    LIST(struct vacancy) vacancies;
    LIST(struct rivalry) rivalries;
    LIST(struct vacancy) failovers; /* each from the fault until the next leader */

    /* Only for a run. */
    LIST(struct injected_fault) faults;

    /* Only for a service, whose leads are stretches of work. */
    bool of_service;
    bool has_several_locks; /* then its leads do not tell whose work an outage lies between */
    char measure[2 * PERIOD_WORDS_BYTES]; /* whether work or belief was judged */
    char late_batch[PERIOD_WORDS_BYTES];  /* its overlap, if none had a length; else "" */

    /* Only for logs. */
    struct node_set with_log; /* the nodes whose logs, or whose Sentinels' logs, were read */
    struct node_set unheard;  /* those that wrote no line themselves */
    bool needs_majority;      /* a leader cannot act without one */
    bool together;            /* a lead is a stay in a Primary component: see components.c */
    bool assumes_clocks;      /* some finding holds only if the clocks agree */
    bool zoned, dated;        /* the time stamps have a zone; a year */
    int64_t zone_us;          /* east of UTC; 0 without a zone */
    uint8_t reference;        /* the node on whose clock all times are */
    struct clock_offset clock[NODES_MAX];
};
