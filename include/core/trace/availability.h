/* For how long a cluster had no leader that could act, and for how long it had several. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/failovers.h"

struct state;

enum outage_cause {
    OUTAGE_START,
    OUTAGE_STOP,
    OUTAGE_PAUSE,
    OUTAGE_DISK,
    OUTAGE_ROLE,
    OUTAGE_LEASE,
    OUTAGE_MAJORITY,
    OUTAGE_MINORITY, /* the first leader has no majority from the start */
    OUTAGE_CUSTOM    /* the subject has measured it */
};

/* A time in which no leader could act. */
struct outage {
    int64_t from_us, length_us;
    enum outage_cause cause;
    uint8_t node;            /* to which it happened; not for START and OWN */
    const char *description; /* the cause of OUTAGE_CUSTOM; static */
};
/* Writes when and why it began: " from 2.010 s on: A was paused". */
void outage_describe(const struct outage *self, struct text *out);

/* A leader can act while its lease runs and it is awake. */
struct availability {
    int64_t overlap_us; /* in all, how long two or more could */
    struct {
        int64_t from_us, length_us;
    } longest_leaderless; /* in which none could, even the first election; length 0: there was none
                           */
    struct node_set leaders;  /* those that can act now */
    bool has_conflict;        /* state_leaders_conflict() holds for them */
    int64_t since_us;         /* when one of these two last changed */
    int64_t until_us;         /* when the first of their leases ends, or TIME_NEVER */
    struct node_set serving;  /* the leaders that can also commit: see state_can_commit() */
    int64_t split_brain_us;   /* in all, how long two or more could */
    int64_t counted_until_us; /* counted up to here */
    /* What trace/summary.h makes the four numbers of.  Downtime is the time after the first
     * election in which `serving` is empty. */
    int64_t downtime_us;
    struct outage longest_outage, last_outage; /* its stretches; the last may still go on */
    struct node_set split_brain_nodes;         /* the leaders that split_brain_us has counted */
    int64_t last_split_brain_from_us, last_split_brain_until_us; /* its last stretch */
    struct failovers failovers;
};

/* Summed up to now_us, which must not be before the last event.  Unlike state->availability it
 * has what the subject itself has measured. */
struct availability state_availability(const struct state *self, int64_t now_us);
/* Is there an outage at the time up to which this is summed?  It is then `last_outage`. */
static inline bool availability_is_down(const struct availability *self) {
    return set_is_empty(self->serving) && self->failovers.leader != NODE_NONE;
}
/* The first election is no outage, but a limit on outages must not pass a cluster that never elects
 * anybody.  Returns by when the first leader is due under this limit, or TIME_NEVER if there has
 * been one. */
int64_t state_first_leader_due_us(const struct state *self, int64_t limit_us);

/* Finds out which leaders can act and commit from t_us on, and updates `out` after accounting
 * for the time until then.  `cause` and `node` tell what has happened to whom; they are kept if
 * an outage begins, to explain it. */
void availability_update(const struct state *self, int64_t t_us, enum outage_cause cause,
                         uint8_t node, struct availability *out);
/* Brings `out` up to now_us by ending, in order, each lease that has run out; no event tells of
 * that.  out->until_us is when the first lease of an acting leader ends. */
void availability_expire(const struct state *self, int64_t now_us, struct availability *out);

/* From t_us on these leaders can act. */
void availability_set_leaders(const struct state *self, int64_t t_us, struct node_set leaders,
                              bool has_conflict, struct availability *out);

/* Accounts for the time from the last change of the acting leaders up to until_us: as a split
 * brain if there were several, and as an outage if there was none. */
void availability_count_leaders(struct availability *self, int64_t separated_us, int64_t until_us);
