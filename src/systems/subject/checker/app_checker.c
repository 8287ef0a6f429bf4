/* Checks the application's outages against the recovery deadline and --max-downtime.  Each outage
 * is reported at most once per limit. */
#include "systems/subject/checker/app_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/state.h"
#include "systems/subject/checker/shared_checker.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_state.h"

#define EVENTS_LAG_US                                                                              \
    (5 * US_PER_S) /* maximum delay of the events that reveal a missed deadline                    \
                    */

static const struct app *app_of(const struct monitor *monitor) {
    return &system_state(&monitor->state)->app;
}

void app_checker_handle_event(struct monitor *monitor, const struct event *event,
                              enum property property) {
    const struct app *app = app_of(monitor);
    const int64_t max_us = monitor->header.max_downtime_us;
    struct system_monitor *checker = system_monitor(monitor);
    (void)event;

    if (max_us > 0 && app->last.length_us - app->last.quiet_us > max_us &&
        checker->reported_long_outage < app->outage_count) {
        checker->reported_long_outage = app->outage_count;
        violations_add_overdue(&monitor->found, app->last.from_us + max_us, property,
                               "it did not recover within %s", summary_time(max_us).data);
    }

    if (app->last.is_overdue && checker->reported_overdue_outage < app->outage_count) {
        checker->reported_overdue_outage = app->outage_count;
        violations_add(&monitor->found, property,
                       "it did not recover, although the cluster was available for %s",
                       summary_time(app->recovery_limit_us).data);
    }
}

struct timed_failure app_checker_timed_failure(const struct monitor *monitor) {
    const struct app *app = app_of(monitor);
    const struct app_outage *last = &app->last;
    /* Machine load causes delays but no errors, and would slow down the built-in clients too. */
    if (last->evidence.error[0] != '\0' &&
        (last->is_overdue || last->lag_us >= HEALTH_PERSISTENT_US))
        return TIMED_FAILURE_CERTAIN;

    struct timed_failure failure =
        timed_failure_from_limit(last->length_us, last->until_us, OVERDUE_UNTRACKED);
    failure.needs_leader = true;
    if (last->symptom != APP_SYMPTOM_SLOW)
        return failure;

    /* To explain low throughput, scheduling delays only need to cover the shortfall. */
    const struct app_window before = app_baseline_total(&app->baseline);
    const double share = app_window_throughput(&last->totals) / app_window_throughput(&before);
    const double missing = 1 - share * 100 / APP_MIN_PERCENT;
    if (missing < 0.5) {
        failure.missed_limit.overrun_until_us = last->until_us;
        failure.missed_limit.until_us -= time_max((int64_t)(missing * (double)last->length_us), 0);
        failure.missed_limit.has_ended = true;
    }

    return failure;
}

int64_t app_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct app *app = app_of(monitor);
    if (!app_is_checked(app) || app_has_failed(app) || monitor->gave_up_reason[0] != '\0' ||
        set_is_empty(state_running(&monitor->state)))
        return TIME_DISTANT_PAST;

    /* Each role change and each completion of an awaited job restarts the wait for jobs. */
    const int64_t latest_us = time_plus(time_plus(planned_end_us, app->recovery_limit_us),
                                        JOB_TIMEOUTS_MAX * app->jobs.timeout_us);
    const int64_t jobs_us = time_min(app->jobs.deadline_us, latest_us);
    if (app->condition == APP_RECOVERED && app->jobs.stage == APP_JOBS_AWAITED)
        return time_plus(jobs_us, EVENTS_LAG_US);
    if (app->condition == APP_RECOVERED && app->served_us > planned_end_us)
        return TIME_DISTANT_PAST;

    /* A flapping cluster must not extend the run indefinitely. */
    const int64_t from_us = time_max(planned_end_us, app->has_jobs ? jobs_us : 0);
    const int64_t last_us =
        app_deadline_us(app, time_plus(from_us, monitor->state.wait_timeout_us));
    const int64_t wait_us =
        time_max(app->recovery_limit_us, app_baseline_max_gap_us(&app->baseline)) + EVENTS_LAG_US;
    return time_plus(time_max(planned_end_us, time_min(app->cluster_served_us, last_us)), wait_us);
}

const struct custom_unchecked_reason *app_checker_unchecked_reason(const struct app *app,
                                                                   int64_t now_us) {
    static const struct custom_unchecked_reason too_sparse = {
        .text = "too few samples in its baseline",
        .forbids_pass = true,
        .inconclusive_text = "your application had too few samples for a baseline",
    };
    static const struct custom_unchecked_reason unsteady = {
        .text = "its load was not steady",
        .forbids_pass = true,
        .inconclusive_text =
            "your application slowed down before any fault, but its load must be steady",
    };
    static const struct custom_unchecked_reason crashed = {
        .text = "it exited with an error in its baseline",
        .forbids_pass = true,
        .inconclusive_text = "your application exited with an error before any fault",
    };
    static const struct custom_unchecked_reason no_replies = {
        .text = "no node replied to it",
        .forbids_pass = true,
        .inconclusive_text =
            "your application reported successes without exchanging packets with any serving node",
    };
    static const struct custom_unchecked_reason no_control = {
        .text = "there was no control without the fault",
        .forbids_pass = true,
        .inconclusive_text = "your application did less work without errors, and no control "
                             "shows whether the fault is to blame",
    };
    static const struct custom_unchecked_reason not_recovered = {
        .text = "the run ended before its recovery deadline",
        .forbids_pass = true,
        .inconclusive_text = "the run ended before your application recovered",
    };
    static const struct custom_unchecked_reason jobs_pending = {
        .text = "its jobs were still pending",
        .forbids_pass = true,
        .inconclusive_text =
            "jobs of your application were still pending when the run ended (--set job-timeout)",
    };
    static const struct custom_unchecked_reason jobs_stuck = {
        .text = "no later job ended",
        .forbids_pass = true,
        .inconclusive_text = "jobs of your application were still pending, and no later job ended "
                             "either; to wait longer, use --set job-timeout",
    };

    if (!app_is_checked(app))
        return app->condition == APP_NO_BASELINE ? &too_sparse
               : app->condition == APP_UNSTEADY  ? &unsteady
               : app->condition == APP_CRASHED   ? &crashed
                                                 : NULL;
    if (app->lacks_replies || app->unanswered_us > 0)
        return &no_replies;
    if (app->lacks_control)
        return &no_control;
    if (app->condition != APP_RECOVERED)
        return !app_outage_fails(app, &app->last) && app_cluster_is_available(app, now_us)
                   ? &not_recovered
                   : NULL;
    return app->jobs.stage == APP_JOBS_AWAITED ? &jobs_pending
           : app->jobs.stage == APP_JOBS_STUCK ? &jobs_stuck
                                               : NULL;
}

static struct short_text format_rate(double per_s) {
    return short_format("%.*f", per_s < 1 ? 2 : per_s < 100 ? 1 : 0, per_s);
}

void app_checker_describe_symptom(const struct app_summary *summary, struct text *out) {
    const struct app_metrics *before = &summary->before, *after = &summary->after;
    switch (summary->symptom) {
    case APP_SYMPTOM_STOPPED:
        text_appendf(out, "it was not served for %s%s", summary->is_ongoing ? "at least " : "",
                     summary_time(summary->worst_outage_us).data);
        return;
    case APP_SYMPTOM_SILENT:
        if (summary->silent_source < APP_SOURCES)
            text_appendf(out, "%s stopped working%s",
                         app_source_name(APP_PROCESSES_MAX, summary->silent_source).data,
                         summary->silent_pattern[0] != '\0' ? ", and " : "");
        if (summary->silent_pattern[0] != '\0')
            text_appendf(out, "--works `%s` stopped matching", summary->silent_pattern);
        return;
    case APP_SYMPTOM_ERRORS:
        text_appendf(out, "its error rate rose from %.0f%% to %.0f%%, and ",
                     before->error_rate * 100, after->error_rate * 100);
        break;
    case APP_SYMPTOM_GAPS:
        text_appendf(out, "its longest gap grew from %s to %s, and ",
                     summary_time(before->longest_gap_us).data,
                     summary_time(after->longest_gap_us).data);
        break;
    case APP_SYMPTOM_SLOW:
        break;
    }

    text_appendf(out, "its throughput %s from %s/s to %s/s",
                 after->throughput < before->throughput ? "fell" : "went",
                 format_rate(before->throughput).data, format_rate(after->throughput).data);
    if (summary->control_throughput > 0)
        text_appendf(out, ", against %s/s in a control without the fault",
                     format_rate(summary->control_throughput).data);
}

void app_checker_describe(const struct app_summary *summary, struct text *out) {
    if (summary->missed_limit_us == 0)
        text_append(out, "your application did not recover within --max-downtime: ");
    else
        text_appendf(
            out, "your application did not recover, although the cluster was available for %s: ",
            summary_time(summary->missed_limit_us).data);
    app_checker_describe_symptom(summary, out);
}
