/* Turns the findings of systems/subject/trace/jobs.c into violations. */
#include "systems/subject/checker/job_checker.h"

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "systems/subject/checker/shared_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work_summary.h"

enum { REPORTED_MAX = 20 }; /* further repeated jobs are only counted */

void job_checker_check_repeated(struct monitor *monitor, const struct event *event,
                                enum property property) {
    const int64_t excess = system_state(&monitor->state)->jobs.repeated -
                           system_setup(&monitor->header)->max_duplicate_jobs;
    struct job_repeat repeat;
    if (!job_detect_repeat(event, &repeat) || excess <= 0 || excess > REPORTED_MAX)
        return;

    struct text detail = violations_add(&monitor->found, property, "%s", "");
    job_repeat_describe(&repeat, &detail);
}

void job_checker_check_deadlines(struct monitor *monitor, int64_t now_us) {
    if (system_state(&monitor->state)->jobs.every_us == 0)
        return;

    const struct jobs jobs = jobs_at(&system_state(&monitor->state)->jobs, now_us);
    uint32_t *reported = &system_monitor(monitor)->reported_skips;
    for (const struct job_skip *skip = jobs.skip; skip < jobs.skip + jobs.skip_count; skip++) {
        if (skip->failure_number <= *reported)
            continue;

        struct text detail = violations_add_overdue(&monitor->found, skip->from_us,
                                                    PROPERTY_AT_LEAST_ONCE, "%s", "");
        job_skip_describe(skip, &detail);
    }

    *reported = jobs.failure_count > *reported ? jobs.failure_count : *reported;
    (void)violations_check_deadline(&monitor->found, jobs_next_change_us(&jobs));
}

void job_checker_check_skipped(struct monitor *monitor, const struct event *event,
                               enum property property) {
    const struct app_jobs *jobs = &system_state(&monitor->state)->app.jobs;
    int64_t *reported = &system_monitor(monitor)->reported_lost_jobs;
    job_checker_check_deadlines(monitor, event->t_us);
    if (jobs->lost <= time_max(*reported, system_setup(&monitor->header)->max_lost_jobs))
        return;

    *reported = jobs->lost;
    violations_add(&monitor->found, property, "%s job%s began but never ended, such as `%s`",
                   short_count((uint64_t)jobs->lost).data, plural((uint64_t)jobs->lost),
                   jobs->first_lost_name);
}

static bool has_finished_none(const struct monitor *monitor) {
    const struct system_state *state = system_state(&monitor->state);
    return state->work.groups.has_job && state->jobs.finished == 0;
}

int64_t job_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct jobs *jobs = &system_state(&monitor->state)->jobs;
    return time_max(jobs_pending_until_us(jobs, planned_end_us),
                    has_finished_none(monitor) ? time_plus(planned_end_us, jobs->grace_us)
                                               : TIME_DISTANT_PAST);
}

void job_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out) {
    static const struct custom_unchecked_reason none_finished = {
        .text = "no job was finished",
        .forbids_pass = true,
        .inconclusive_text =
            "no output line reported a finished job, so repeated jobs could not be detected",
    };

    if (has_finished_none(monitor)) {
        out->reason[PROPERTY_AT_MOST_ONCE] = UNCHECKED_CUSTOM;
        out->custom = &none_finished;
    }
}

bool job_checker_describe_violation(enum property property, const struct summary *summary,
                                    struct text *out) {
    const struct job_examples *examples = summary_job_examples(summary);
    const uint64_t count =
        (uint64_t)(property == PROPERTY_AT_MOST_ONCE ? summary->app.duplicate_jobs
                                                     : summary->app.lost_jobs);

    if (summary->app.has_jobs &&
        (property == PROPERTY_AT_MOST_ONCE || property == PROPERTY_AT_LEAST_ONCE))
        text_appendf(out, "your application %s %s job%s%s",
                     property == PROPERTY_AT_MOST_ONCE ? "ended" : "lost", short_count(count).data,
                     plural(count), property == PROPERTY_AT_MOST_ONCE ? " twice" : "");
    else if (!summary->jobs.applies)
        return false;
    else if (property == PROPERTY_AT_MOST_ONCE && examples->repeat.times > 0)
        job_repeat_describe(&examples->repeat, out);
    else if (property == PROPERTY_AT_LEAST_ONCE && examples->skip.count > 0)
        job_skip_describe(&examples->skip, out);
    else
        return false;

    return true;
}
