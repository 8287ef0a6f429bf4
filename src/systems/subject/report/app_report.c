/* Formats the application's results.  Only observed causes are reported. */
#include "systems/subject/report/app_report.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "report/timeline.h"
#include "systems/subject/checker/app_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/app_advice.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

#define NOTABLE_US (3 * US_PER_S) /* lag behind the cluster that is worth explaining */
#define SLOW_GAP_US US_PER_S

/* ---- the worst outage ---- */

static bool is_worst_outage_ongoing(const struct app *app) {
    return app->has_outage && app->last.from_us == app->worst.from_us;
}

static void append_reason(const struct app *app, const struct trace_header *header,
                          struct text *out) {
    const struct app_evidence *evidence = &app->worst.evidence;
    const bool has_symptom = app_connections_have_symptom(&evidence->connections);
    if (!has_symptom && evidence->error[0] == '\0') {
        text_append(out, "The cause is unknown.");
        return;
    }

    app_advice_append_observation(&evidence->connections, header,
                                  is_worst_outage_ongoing(app) ? TIME_NEVER : app->worst.until_us,
                                  out);
    if (evidence->error[0] != '\0')
        text_appendf(out,
                     evidence->is_from_request ? "%sThe request %s failing with %s."
                                               : "%sIt %s printing `%s`.",
                     has_symptom ? " " : "", is_worst_outage_ongoing(app) ? "keeps" : "kept",
                     evidence->error);
}

static bool is_far_behind(const struct app *app) {
    return app->worst.is_overdue ||
           app->worst.lag_us >= NOTABLE_US + app->baseline.all.longest_gap_us;
}

static void describe_outage(const struct app *app, const struct finished_run *run, struct text *out,
                            struct text *advice) {
    const struct app_summary *summary = &run->summary->app;
    const bool fails = app_outage_fails(app, &app->worst);
    if (!summary->is_measured || (!fails && !is_far_behind(app)))
        return;

    if (app->lacks_control && !fails) {
        text_append(out, "Your application slowed down: ");
        app_checker_describe_symptom(summary, out);
        text_append(out, ". `survey` runs a control without the fault, to compare.\n");
        return;
    }

    /* If this property was violated, the verdict already includes the metrics. */
    if (run->violated != PROPERTY_APPLICATION) {
        text_append(out, is_worst_outage_ongoing(app) ? "Your application did not recover: "
                         : fails                      ? "Your application recovered too late: "
                                                      : "Your application was slow to recover: ");
        app_checker_describe_symptom(summary, out);
        text_append(out, ". ");
    }

    /* Advice is useless if the cluster itself was down for nearly the whole outage. */
    if (app->worst.cluster_down_us > 0 && !is_far_behind(app)) {
        text_appendf(out, "The cluster itself was unavailable for %s.\n",
                     summary_time(app->worst.cluster_down_us).data);
        return;
    }

    append_reason(app, run->header, out);
    text_append_char(out, '\n');

    /* We cannot see which names it looks up, but a late name can only keep it at the old leader. */
    const struct app_connection_history *connections = &app->worst.evidence.connections;
    const enum connection_symptom symptom = app_connections_main_symptom(connections);
    const int64_t delay_us = system_setup(run->header)->leader_name_delay_us;
    if (delay_us > LIMIT_ZERO_US && !is_worst_outage_ongoing(app) && symptom != CONNECTION_NONE &&
        connections->finding[symptom].is_old_primary)
        text_appendf(out,
                     "It may use $LEADER_HOST, which followed each new leader after %s "
                     "(leader-name-delay).\n",
                     summary_time(delay_us).data);

    app_advice_append(connections, run->header, advice);
}

/* ---- jobs, baseline and exits ---- */

static void describe_jobs(const struct system_state *state, const struct trace_header *header,
                          struct text *out, struct text *advice) {
    const struct app_jobs *jobs = &state->app.jobs;
    const struct system_setup *setup = system_setup(header);

    if (jobs->rolled_back > 0)
        text_appendf(out, "The restore rolled back %s unfinished job%s from after the backup.\n",
                     short_count((uint64_t)jobs->rolled_back).data,
                     plural((uint64_t)jobs->rolled_back));

    if (jobs->lost > 0) {
        text_appendf(out, "The job `%s` began, but was still unfinished %s after the recovery.",
                     jobs->first_lost_name, short_duration(jobs->timeout_us).data);
        if (jobs->late > 0)
            text_appendf(out, " Of the lost jobs, %s ended later.",
                         short_count((uint64_t)jobs->late).data);
        text_append_char(out, '\n');
        text_append(advice,
                    "If your queue redelivers late, wait longer with --set job-timeout=DUR.");
        text_append(advice, jobs->lost > setup->max_lost_jobs
                                ? " To allow lost jobs, use --set max-lost-jobs=N.\n"
                                : "\n");
    }

    if (state->jobs.repeated > setup->max_duplicate_jobs) {
        text_append(out, "Among the duplicates, ");
        job_repeat_describe(&state->jobs.repeat[0], out);
        text_append(out, ".\n");
        text_append(advice, "If your queue delivers at least once, allow duplicates with --set "
                            "max-duplicate-jobs=N.\n");
    }
}

static void describe_missing_baseline(const struct app *app, struct text *out,
                                      struct text *advice) {
    const struct app_baseline *baseline = &app->baseline;
    const uint8_t sparse = app_baseline_find_sparse_signal(baseline);
    const uint64_t count =
        sparse < APP_REPLIES ? baseline->signal[sparse].count : baseline->all.count;

    text_append(out, "Before any fault, ");
    if (sparse < APP_REPLIES)
        app_append_signal_name(app, sparse, out);
    else
        text_append(out, "your application");
    text_appendf(out, " succeeded %s time%s", short_count(count).data, plural(count));
    if (baseline->all.longest_gap_us >= SLOW_GAP_US)
        text_appendf(out, ", with gaps of up to %s",
                     summary_time(baseline->all.longest_gap_us).data);
    text_append(out, ".\n");
    if (count > 0)
        text_append(advice, "Give it more load, or more time with --set wait-timeout=DUR.\n");
}

void app_report_describe(const struct finished_run *run, struct text *out, struct text *advice) {
    const struct system_state *state = run->private_state;
    const struct app *app = &state->app;
    if (!app->is_present)
        return;

    describe_outage(app, run, out, advice);
    describe_jobs(state, run->header, out, advice);
    if (app->condition == APP_NO_BASELINE)
        describe_missing_baseline(app, out, advice);
    else if (app->baseline.all.longest_gap_us >= SLOW_GAP_US && app->downtime_us > 0)
        text_appendf(out,
                     "Your application had gaps of %s even without faults, so its measured "
                     "downtime may be off by that much.\n",
                     summary_time(app->baseline.all.longest_gap_us).data);

    if (app->control.window_us > 0 && run->violated != PROPERTY_APPLICATION)
        text_appendf(
            out,
            "In a control without the fault, your application's lowest throughput was %.1f/s and "
            "its longest gap %s. The fault is blamed only for the difference.\n",
            run->summary->app.control_throughput, summary_time(app->control.longest_gap_us).data);

    if (app->exit_count > 0) {
        text_appendf(out, "Your application was restarted after %s exit%s",
                     short_count(app->exit_count).data, app->exit_count > 1 ? "s, the last" : "");
        if (app->process_count > 1)
            text_appendf(out, " of %s", app_source_name(app->process_count, app->exit_source).data);
        text_appendf(out, " with status %u", (unsigned)app->exit_status);
        if (app->exit_line[0] != '\0')
            text_appendf(out, " and `%s`", app->exit_line);
        text_append(out, ".\n");
    }
}

void app_report_describe_caveats(const struct app *app, struct text *out) {
    if (app->condition != APP_RECOVERED)
        return;

    /* The error must have outlasted the first window of the recovery. */
    const struct app_evidence *evidence = &app->evidence;
    if (app->last_fault_us > 0 && evidence->error[0] != '\0' &&
        app->error_us - app->observed_since_us > app_baseline_window_us(&app->baseline))
        text_appendf(
            out,
            evidence->is_from_request
                ? "Your application is within the tolerance, but requests were still failing with "
                  "%s.\n"
                : "Your application is within the tolerance, but was still printing `%s`.\n",
            evidence->error);

    const bool has_lines = app->baseline.signal[APP_REQUESTS].count == 0 || app->has_jobs;
    for (uint8_t i = 0; i < APP_FIRST_PATTERN + app->baseline.pattern_count; i++) {
        const bool is_expected =
            i >= APP_FIRST_PATTERN ||
            (i < app->process_count && has_lines && (app->duplicate_processes >> i & 1) == 0);
        if (is_expected && !app_expects_signal(app, i) && !app->lacks_control) {
            text_appendf(out, "The %s had no recurring line of ",
                         app->ended_signals >> i & 1 ? "control" : "baseline");
            app_append_signal_name(app, i, out);
            text_append(out, ", so its recovery was not checked.\n");
        }
    }
}

/* ---- JSON and the timeline ---- */

static void write_metrics(struct writer *out, const char *key, const struct app_metrics *metrics) {
    writer_begin(out, key, '{');
    writer_literal(out, "throughput_per_s", text_temp("%.3f", metrics->throughput));
    writer_literal(out, "error_rate", text_temp("%.3f", metrics->error_rate));
    writer_put(out, "longest_gap_us", metrics->longest_gap_us);
    writer_end(out);
}

static void write_connections(struct writer *out, const struct app_connection_history *history) {
    static const char *const symptoms[CONNECTION_NONE] = {
        [CONNECTION_PROXY_KEEPS] = "kept_by_proxy",
        [CONNECTION_BLOCKED] = "blocked",
        [CONNECTION_IN_USE] = "in_use",
        [CONNECTION_RETRIES] = "reconnecting",
        [CONNECTION_IDLE] = "idle",
        [CONNECTION_ALSO_RETRIES] = "also_connecting",
    };
    const enum connection_symptom symptom = app_connections_main_symptom(history);
    if (symptom == CONNECTION_NONE)
        return;

    writer_begin(out, "connection", '{');
    writer_put(out, "symptom", symptoms[symptom]);
    writer_put(out, "node", node_name(history->finding[symptom].node));
    writer_bool(out, "old_primary", history->finding[symptom].is_old_primary);
    writer_put(out, "intermediary",
               history->intermediary[0] != '\0' ? history->intermediary : NULL);
    writer_end(out);
}

void app_report_write(const struct finished_run *run, struct writer *out) {
    static const char *const symptoms[] = {
        [APP_SYMPTOM_STOPPED] = "stopped", [APP_SYMPTOM_GAPS] = "gaps",
        [APP_SYMPTOM_SLOW] = "slow",       [APP_SYMPTOM_ERRORS] = "errors",
        [APP_SYMPTOM_SILENT] = "silent",
    };
    const struct app *app = &((const struct system_state *)run->private_state)->app;
    const struct app_summary *summary = &run->summary->app;
    const struct app_evidence *evidence = &app->worst.evidence;
    if (!app->is_present)
        return;

    writer_begin(out, "app", '{');
    writer_bool(out, "recovered",
                app->condition == APP_RECOVERED && summary->is_measured && !summary->is_ongoing);
    writer_put(out, "outages", app->outage_count);
    writer_put(out, "exits", app->exit_count);
    if (summary->is_measured)
        write_metrics(out, "baseline", &summary->before);
    if (summary->control_throughput > 0)
        write_metrics(out, "control",
                      &(struct app_metrics){ summary->control_throughput,
                                             .longest_gap_us = app->control.longest_gap_us });
    if (summary->is_measured && app->outage_count > 0) {
        writer_put(out, "symptom", symptoms[summary->symptom]);
        write_metrics(out, "outage", &summary->after);
    }

    write_connections(out, &evidence->connections);
    writer_put(out, "error", evidence->error[0] != '\0' ? evidence->error : NULL);
    writer_end(out);
}

static void update_lane(struct run_record *record) {
    const struct app *app = &system_state(&record->state)->app;
    const struct app_span span = app_last_span(app);
    const struct lane_interval outage = { span.from_us, .state = LANE_UNSERVED };
    const struct lane_interval served = { app->span_count > 0 ? span.until_us : app->served_us,
                                          .state = LANE_SERVED };

    /* A short gap is detected only after it ends, and low throughput several windows later. */
    if (app->span_count > 0 && span.until_us >= app->served_us)
        timeline_begin_interval(&record->timeline, TIMELINE_APP, outage);
    if (app->served_us > 0 && !app_is_down(app))
        timeline_begin_interval(&record->timeline, TIMELINE_APP, served);
}

void app_report_record_event(struct run_record *record, const struct event *event) {
    const struct app *app = &system_state(&record->state)->app;
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);

    if (kind == SYSTEM_EVENT_APP_SERVED || kind == SYSTEM_EVENT_APP_ERROR)
        timeline_add_app_count(&record->timeline,
                               kind == SYSTEM_EVENT_APP_SERVED ? SERIES_SUCCESSES : SERIES_ERRORS,
                               time_min(payload->printed_us, event->t_us), payload->app_count);
    if (kind == SYSTEM_EVENT_APP_SERVED || kind == SYSTEM_EVENT_APP_STATUS)
        update_lane(record);

    if (kind == SYSTEM_EVENT_APP_STATUS && app_is_checked(app)) {
        const struct app_window baseline = app_baseline_total(&app->baseline);
        record->timeline.app_baseline_per_s = app_window_throughput(&baseline);
    }
}
