/* Availability accounting: outages, split brain time and failovers. */
#pragma once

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
    OUTAGE_SILENT, /* a polled leader reports no role */
    OUTAGE_LEASE,
    OUTAGE_MAJORITY,
    OUTAGE_MINORITY, /* the first leader never had a majority */
    OUTAGE_CUSTOM    /* measured by the subject */
};

/* An interval in which no leader could act. */
struct outage {
    int64_t from_us, length_us;
    enum outage_cause cause;
    uint8_t node;            /* the affected node; unused for OUTAGE_START and OUTAGE_CUSTOM */
    const char *description; /* the cause of OUTAGE_CUSTOM; static */
};
/* Appends the start and cause of an outage: " from 2.010 s on: A was paused". */
void outage_describe(const struct outage *self, struct text *out);

/* A leader is "acting" while it holds a lease and is not paused, and "serving" if it can also
 * commit. */
struct availability {
    int64_t overlap_us; /* total time with conflicting acting leaders */
    struct {
        int64_t from_us, length_us;
    } longest_leaderless;    /* including the first election; length 0: none */
    struct node_set leaders; /* the acting leaders */
    bool has_conflict;       /* see state_leaders_conflict() */
    int64_t since_us;        /* last change of `leaders` or `has_conflict` */
    int64_t until_us;        /* earliest lease expiry among `leaders`, or TIME_NEVER */
    struct node_set serving; /* the serving leaders; see state_can_commit() */
    int64_t split_brain_us;  /* total time with conflicting serving leaders */
    int64_t counted_until_us;
    /* Inputs of the metrics in trace/summary.h.  Downtime is the time after the first election
     * without a serving leader. */
    int64_t downtime_us;
    struct outage longest_outage, last_outage; /* last_outage may be ongoing */
    struct node_set split_brain_nodes;         /* the leaders involved in a split brain */
    int64_t last_split_brain_from_us, last_split_brain_until_us;
    struct failovers failovers;
};

/* Returns the totals up to now_us, which must not precede the last event.  Unlike
 * state->availability, the result includes the subject's own measurements. */
struct availability state_availability(const struct state *self, int64_t now_us);
/* Returns true if an outage is ongoing; it is then `last_outage`. */
static inline bool availability_is_down(const struct availability *self) {
    return set_is_empty(self->serving) && self->failovers.leader != NODE_NONE;
}
/* Returns the deadline for the first leader under the downtime limit limit_us, or TIME_NEVER if
 * there has been a leader.  The first election is not an outage, but a cluster that never elects a
 * leader must still violate the limit. */
int64_t state_first_leader_due_us(const struct state *self, int64_t limit_us);

/* Accounts for the time up to t_us, then recomputes the acting and serving leaders.  `cause` and
 * `node` are recorded if an outage begins. */
void availability_update(const struct state *self, int64_t t_us, enum outage_cause cause,
                         uint8_t node, struct availability *out);
/* Processes, in order, the leases that expire by now_us.  Expiry has no event. */
void availability_expire_leases(const struct state *self, int64_t now_us, struct availability *out);

/* Sets the acting leaders from t_us on. */
void availability_set_leaders(const struct state *self, int64_t t_us, struct node_set leaders,
                              bool has_conflict, struct availability *out);

/* Adds the time from since_us to until_us to overlap_us or longest_leaderless.  Overlap after
 * separated_us (see struct state) is not counted. */
void availability_accumulate(struct availability *self, int64_t separated_us, int64_t until_us);
