/* Builds the summary of a service.  state_availability() already reflects the work. */
#include "systems/subject/trace/work_summary.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/availability.h"
#include "core/trace/failovers.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"
#include "systems/subject/trace/client_summary.h"

/* Instances may alternate between jobs.  Such a handover is no failover, and the time between two
 * jobs is no outage. */
static void ignore_handovers(struct summary *self, const struct availability *availability,
                             bool is_scheduled) {
    const struct failovers *failovers = &availability->failovers;
    if (failovers->count > 0 && !failovers->longest.is_caused_by_fault &&
        (is_scheduled || availability->downtime_us == 0)) {
        self->failover_count = 0;
        self->failover_us = SUMMARY_UNMEASURED;
    }

    const bool is_between_jobs = self->leadership == LEADERSHIP_VACANT &&
                                 !set_is_empty(availability->serving) &&
                                 failovers->fault_start_us == TIME_DISTANT_PAST;
    if (is_between_jobs)
        self->failover_pending_us = 0;
    if (is_between_jobs || self->leadership == LEADERSHIP_FAILED_OVER)
        self->leadership = self->failover_count > 0 ? LEADERSHIP_FAILED_OVER : LEADERSHIP_UNCHANGED;
}

static void count_jobs(struct summary *self, const struct state *state, int64_t now_us) {
    self->jobs = (struct job_summary){ true, SUMMARY_UNMEASURED, SUMMARY_UNMEASURED };
    if (!system_state(state)->work.groups.has_job)
        return;

    const struct jobs jobs = jobs_at(&system_state(state)->jobs, now_us);
    self->jobs.repeated = jobs.repeated;
    if (jobs.every_us > 0)
        self->jobs.skipped = jobs.skipped;

    struct job_examples *examples = summary_job_examples(self);
    *examples = (struct job_examples){ jobs.repeat[0], jobs.first_failure };
    for (int i = 0; i < jobs.skip_count && examples->skip.count == 0; i++) {
        if (job_skip_is_decided(&jobs.skip[i]))
            examples->skip = jobs.skip[i];
    }
}

static void measure(struct summary *self, const struct state *state, int64_t now_us) {
    count_jobs(self, state, now_us);
    if (self->leadership == LEADERSHIP_NEVER)
        return;

    const struct work *work = &system_state(state)->work;
    const struct availability now = state_availability(state, now_us);
    summary_set_availability(self, &now);
    ignore_handovers(self, &now, work_is_scheduled(work));

    /* Clients resolve an outage of WRITES_GAP_US, so a 0 means the same for a service. */
    const int64_t gap_us = work_metrics(work, now_us).longest_gap_us;
    self->is_upper_bound = self->downtime_us == 0 && gap_us > WRITES_GAP_US;
    if (self->is_upper_bound)
        self->downtime_us = gap_us;

    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        if (work->overlap_count == 0 && work_lock_is_undecided(work, lock))
            self->split_brain_us = SUMMARY_UNMEASURED;
    }

    /* Roles derived from work are not leadership claims; they only lag behind the work. */
    if (system_state(state)->has_roles_by_work)
        self->claim_overlap_us = 0;
}

static struct node_set split_brain_at(const struct state *state, int64_t now_us) {
    return work_split_brain_nodes(&system_state(state)->work, now_us);
}

/* Adds the intervals that are final by now_us; with is_end, also an ongoing outage.  downtime_us
 * and split_brain_us in *self mark how far intervals have been added. */
static void update_intervals(struct summary_intervals *self, const struct state *state,
                             int64_t now_us, bool is_end) {
    const struct work *work = &system_state(state)->work;
    const struct availability now = state_availability(state, now_us);
    const struct outage *down = &now.last_outage;
    if (is_end || !set_is_empty(now.serving)) {
        summary_intervals_add(self, SUMMARY_DOWNTIME, time_max(down->from_us, self->downtime_us),
                              down->from_us + down->length_us);
        self->downtime_us = time_max(self->downtime_us, down->from_us + down->length_us);
    }

    /* An --ends line may still arrive with an earlier time and shorten the overlap. */
    if (!is_end && work->uses_begin_end &&
        !set_is_empty(work_split_brain_nodes(work, now.last_split_brain_until_us)))
        return;

    summary_intervals_add(self, SUMMARY_SPLIT_BRAIN,
                          time_max(now.last_split_brain_from_us, self->split_brain_us),
                          now.last_split_brain_until_us);
    self->split_brain_us = time_max(self->split_brain_us, now.last_split_brain_until_us);
}

static const struct summary_source by_work = {
    .measure = measure,
    .split_brain_at = split_brain_at,
    .collect_intervals = update_intervals,
    .measure_store = client_summary_of_store,
};

const struct summary_source *work_summary_source(const struct state *state) {
    (void)state;
    return &by_work;
}
