/* Measures a service by its work, which state_availability() has already taken in. */
#include "systems/subject/trace/work_summary.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/availability.h"
#include "core/trace/failovers.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/client_summary.h"

/* Copies of a service may take turns.  That is no failover, and nobody is missed between two jobs.
 */
static void ignore_handovers(struct summary *self, const struct availability *availability,
                             bool is_scheduled) {
    const struct failovers *failovers = &availability->failovers;
    if (failovers->count > 0 && !failovers->longest.is_by_fault &&
        (is_scheduled || availability->downtime_us == 0)) {
        self->failovers = 0;
        self->failover_us = SUMMARY_UNMEASURED;
    }

    const bool is_between_jobs = self->leadership == LEADERSHIP_VACANT &&
                                 !set_is_empty(availability->serving) &&
                                 failovers->fault_start_us == TIME_PAST;
    if (is_between_jobs)
        self->failover_due_us = 0;
    if (is_between_jobs || self->leadership == LEADERSHIP_MOVED)
        self->leadership = self->failovers > 0 ? LEADERSHIP_MOVED : LEADERSHIP_STAYED;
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
        if (job_skip_counts(&jobs.skip[i]))
            examples->skip = jobs.skip[i];
    }
}

static void measure(struct summary *self, const struct state *state, int64_t now_us) {
    count_jobs(self, state, now_us);
    if (self->leadership == LEADERSHIP_NEVER)
        return;

    const struct availability now = state_availability(state, now_us);
    summary_set_availability(self, &now);
    ignore_handovers(self, &now, work_is_scheduled(&system_state(state)->work));

    /* Roles that follow from the work claim nothing: they only lag behind it. */
    if (system_state(state)->has_roles_by_work)
        self->claim_overlap_us = 0;
}

static struct node_set split_brain_at(const struct state *state, int64_t now_us) {
    return work_split_at(&system_state(state)->work, now_us);
}

/* A service's intervals are known in hindsight.  Of an outage that goes on, `is_end` takes what
 * there is.  downtime_us and split_brain_us are the times up to which all has been added. */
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

    /* A line that matches --ends was printed before its event, and takes some of this back. */
    if (!is_end && work->uses_begin_end &&
        !set_is_empty(work_split_at(work, now.last_split_brain_until_us)))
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
