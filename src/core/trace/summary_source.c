/* The default source of the metrics: the nodes' roles. */
#include "core/trace/summary_source.h"

#include "core/base/node.h"
#include "core/trace/availability.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "core/trace/summary.h"

/* Polling does not show whether a node that claims to lead can also commit. */
static bool can_observe_commits(const struct state *state) {
    return !state->subject->is_polled;
}

void summary_set_availability(struct summary *self, const struct availability *availability) {
    self->downtime_us = availability->downtime_us;
    self->is_ongoing[SUMMARY_DOWNTIME] = set_is_empty(availability->serving);
    self->longest_outage = availability->longest_outage;
    self->is_longest_outage_ongoing =
        self->is_ongoing[SUMMARY_DOWNTIME] &&
        self->longest_outage.from_us == availability->last_outage.from_us;
    self->split_brain_us = availability->split_brain_us;
    self->split_brain_nodes = availability->split_brain_nodes;
}

static void measure_roles(struct summary *self, const struct state *state, int64_t now_us) {
    if (self->leadership == LEADERSHIP_NEVER)
        return;

    const struct availability now = state_availability(state, now_us);
    summary_set_availability(self, &now);
    if (can_observe_commits(state))
        return;

    self->split_brain_nodes = SET_EMPTY;
    if (self->split_brain_us > 0)
        self->split_brain_us = SUMMARY_UNMEASURED;
}

static struct node_set conflicting_leaders(const struct state *state, int64_t now_us) {
    const struct availability now = state_availability(state, now_us);
    const bool is_split =
        now.has_conflict && can_observe_commits(state) && leaders_are_several(now.serving);
    return is_split ? now.serving : SET_EMPTY;
}

/* Derives intervals from the growth of the totals.  Between two events leases can only expire, so a
 * split brain lies at the start of that period and downtime at its end. */
static void intervals_from_totals(struct summary_intervals *self, const struct state *state,
                                  int64_t now_us, bool is_end) {
    if (is_end)
        return;

    const struct availability now = state_availability(state, now_us);
    summary_intervals_add(self, SUMMARY_DOWNTIME, now_us - (now.downtime_us - self->downtime_us),
                          now_us);
    if (can_observe_commits(state))
        summary_intervals_add(self, SUMMARY_SPLIT_BRAIN, self->now_us,
                              self->now_us + now.split_brain_us - self->split_brain_us);

    self->downtime_us = now.downtime_us;
    self->split_brain_us = now.split_brain_us;
}

static const struct summary_source by_roles = {
    .measure = measure_roles,
    .split_brain_at = conflicting_leaders,
    .collect_intervals = intervals_from_totals,
};

const struct summary_source *summary_source_of(const struct state *state) {
    const struct subject_trace *trace = subject_trace_of(state->subject);
    const struct summary_source *custom =
        trace->summary_source != NULL ? trace->summary_source(state) : NULL;
    return custom != NULL ? custom : &by_roles;
}
