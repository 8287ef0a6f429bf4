/* Accumulates downtime and split brain time at each change of leaders. */
#include "core/trace/availability.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/failovers.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject_trace.h"

void availability_accumulate(struct availability *self, int64_t separated_us, int64_t until_us) {
    const int64_t length_us = until_us - self->since_us;
    if (self->has_conflict)
        self->overlap_us +=
            time_min(separated_us, until_us) - time_min(separated_us, self->since_us);

    if (set_is_empty(self->leaders) && length_us > self->longest_leaderless.length_us) {
        self->longest_leaderless.from_us = self->since_us;
        self->longest_leaderless.length_us = length_us;
    }
}

/* Accounts for the time up to until_us: as split brain if several leaders serve, and as downtime if
 * none does. */
static void accumulate_serving(struct availability *self, int64_t until_us) {
    const int64_t length_us = until_us - self->counted_until_us;
    self->counted_until_us = until_us;
    if (self->has_conflict && leaders_are_several(self->serving) && length_us > 0) {
        if (self->last_split_brain_until_us != until_us - length_us)
            self->last_split_brain_from_us = until_us - length_us;
        self->last_split_brain_until_us = until_us;
        self->split_brain_us += length_us;
    }

    /* The first election is not downtime. */
    if (!set_is_empty(self->serving) || self->failovers.leader == NODE_NONE)
        return;

    self->downtime_us += length_us;
    self->last_outage.length_us += length_us;
    if (self->last_outage.length_us > self->longest_outage.length_us)
        self->longest_outage = self->last_outage;
}

/* Updates the outage and the failovers after out->serving has been recomputed.  `leaders` are the
 * acting leaders. */
static void update_downtime(const struct state *self, int64_t t_us, enum outage_cause cause,
                            uint8_t node, struct node_set leaders, struct node_set was_serving,
                            struct availability *out) {
    /* Fast path: a lease renewal changes nothing. */
    if (cause == OUTAGE_LEASE && set_equal(leaders, out->leaders) &&
        set_equal(was_serving, out->serving))
        return;

    if (set_is_empty(out->serving) && !set_is_empty(was_serving)) {
        /* A leader that can still act has lost the majority that it needs to commit. */
        const struct node_set stale = set_intersect(was_serving, leaders);
        out->last_outage = set_is_empty(stale) ? (struct outage){ t_us, 0, cause, node, NULL }
                                               : (struct outage){ t_us, 0, OUTAGE_MAJORITY,
                                                                  set_first(stale), NULL };
    }

    if (out->failovers.leader == NODE_NONE && set_is_empty(out->serving) && !set_is_empty(leaders))
        out->last_outage = (struct outage){ t_us, 0, OUTAGE_MINORITY, set_first(leaders), NULL };

    /* If the leader is lost at the same instant, as with `kill all`, that is the better
     * explanation. */
    struct outage *down = &out->last_outage;
    if (down->cause == OUTAGE_MAJORITY && down->from_us == t_us && !set_has(leaders, down->node))
        down->cause = cause;

    /* A leader that resumes after a pause acts again, but was not elected. */
    const bool is_elected = cause == OUTAGE_LEASE && node < self->cluster.node_count &&
                            set_has(set_minus(leaders, out->leaders), node) &&
                            self->node[node].lease_granted_us == t_us;
    failovers_update(&out->failovers, self, t_us, leaders, out->serving,
                     is_elected ? node : NODE_NONE);
}

/* Records the nodes of one split brain, however short.  Until single leader is violated, each split
 * brain replaces the previous one.  Afterwards the set can only grow. */
static void record_split_brain(const struct state *self, struct availability *out) {
    if (state_leaders_conflict(self, out->serving) &&
        (self->violation_counts[PROPERTY_SINGLE_LEADER] == 0 ||
         set_is_empty(set_minus(out->split_brain_nodes, out->serving))))
        out->split_brain_nodes = out->serving;
}

void availability_set_leaders(const struct state *self, int64_t t_us, struct node_set leaders,
                              bool has_conflict, struct availability *out) {
    if (set_equal(leaders, out->leaders) && has_conflict == out->has_conflict)
        return;

    availability_accumulate(out, self->separated_us, t_us);
    out->has_conflict = has_conflict;
    out->leaders = leaders;
    out->since_us = t_us;
}

void availability_update(const struct state *self, int64_t t_us, enum outage_cause cause,
                         uint8_t node, struct availability *out) {
    const struct node_set was_serving = out->serving;
    struct node_set leaders = SET_EMPTY;
    accumulate_serving(out, t_us);
    out->until_us = TIME_NEVER;
    out->serving = SET_EMPTY;

    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (!state_is_leader(self, i, t_us) || self->node[i].paused)
            continue;

        leaders = set_with(leaders, i);
        out->until_us = time_min(out->until_us, self->node[i].lease_until_us);
        if (state_can_commit(self, i))
            out->serving = set_with(out->serving, i);
    }

    record_split_brain(self, out);
    update_downtime(self, t_us, cause, node, leaders, was_serving, out);
    availability_set_leaders(self, t_us, leaders, state_leaders_conflict(self, leaders), out);
}

void availability_expire_leases(const struct state *self, int64_t now_us,
                                struct availability *out) {
    while (now_us >= out->until_us) {
        /* This terminates: until_us is the lease expiry of one of out->leaders. */
        uint8_t node = 0;
        while (!set_has(out->leaders, node) || self->node[node].lease_until_us != out->until_us)
            node++;
        availability_update(self, out->until_us, OUTAGE_LEASE, node, out);
    }
}

struct availability state_availability(const struct state *self, int64_t now_us) {
    struct availability out = self->availability;
    availability_expire_leases(self, now_us, &out);
    availability_accumulate(&out, self->separated_us, now_us);
    accumulate_serving(&out, now_us);

    const struct subject_trace *hooks = subject_trace_of(self->subject);
    if (hooks->adjust_availability != NULL)
        hooks->adjust_availability(self, now_us, &out);

    return out;
}

int64_t state_first_leader_due_us(const struct state *self, int64_t limit_us) {
    /* The first election may take the limit plus the time of twenty elections. */
    enum { ELECTIONS = 20 };
    if (self->availability.failovers.leader != NODE_NONE)
        return TIME_NEVER;

    const int64_t allowed_us =
        time_plus(limit_us, ELECTIONS * self->cluster.timers.vote_timeout_us);
    return time_plus(self->ready_us, allowed_us);
}

void outage_describe(const struct outage *self, struct text *out) {
    static const char *const causes[] = {
        [OUTAGE_START] = "the run began",
        [OUTAGE_STOP] = " went down",
        [OUTAGE_PAUSE] = " was paused",
        [OUTAGE_DISK] = " waited for its disk",
        [OUTAGE_ROLE] = " stepped down",
        [OUTAGE_SILENT] = " stopped answering",
        [OUTAGE_LEASE] = "'s lease expired",
        [OUTAGE_MAJORITY] = " lost its majority",
        [OUTAGE_MINORITY] = " became leader without a majority",
    };
    const bool named = self->cause != OUTAGE_START && self->cause != OUTAGE_CUSTOM;
    text_appendf(out, " from %ld.%03ld s on: %s%s", (long)(self->from_us / US_PER_S),
                 (long)(self->from_us % US_PER_S / US_PER_MS), named ? node_name(self->node) : "",
                 self->cause == OUTAGE_CUSTOM ? self->description : causes[self->cause]);
}
