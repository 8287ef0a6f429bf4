/* No reason is given that was not seen. */
#include "systems/subject/report/app_report.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/kinds.h"
#include "core/trace/summary.h"
#include "report/timeline.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"

#define NOTABLE_US (3 * US_PER_S) /* so much longer than the cluster's outage needs a reason */
#define SLOW_GAP_US US_PER_S

/* Has the worst outage passed the limit, and not ended since? */
static bool is_stuck(const struct app *app) {
    return app_is_overdue(app) && app->last.from_us == app->worst.from_us;
}

static void add_wait(const struct app *app, const struct trace_header *header, struct text *out) {
    const struct app_evidence *seen = &app->worst.evidence;
    text_addf(out, "%s on its connection to %s", is_stuck(app) ? "It still waits" : "It waited",
              node_name(seen->awaited));

    if (seen->awaits_old_leader)
        text_add(out, ", the old primary");
    else if (set_has(header->programs.kinds.declared[KIND_PROXY], seen->awaited))
        text_add(out, ", the proxy");
    text_add_char(out, '.');
}

static void add_reason(const struct app *app, const struct trace_header *header, struct text *out) {
    const struct app_evidence *seen = &app->worst.evidence;
    const bool waits = seen->awaited != NODE_NONE;
    if (!waits && seen->error[0] == '\0') {
        text_add(out,
                 "Why is not known: no connection was seen to wait, and no error kept coming.");
        return;
    }

    if (waits)
        add_wait(app, header, out);
    if (seen->error[0] != '\0')
        text_addf(out,
                  seen->is_of_request ? "%sThe request %s failing with %s."
                                      : "%sIt %s printing `%s`.",
                  waits ? " " : "", is_stuck(app) ? "keeps" : "kept", seen->error);

    const char *remedy = system_setup(header)->remedy[waits ? REMEDY_APP_WAITS : REMEDY_APP_ERRORS];
    if (remedy[0] != '\0')
        text_addf(out, " %s", remedy);

    const char *proxy = system_setup(header)->remedy[REMEDY_NO_PROXY];
    if (proxy[0] != '\0' && set_is_empty(header->programs.kinds.declared[KIND_PROXY]))
        text_addf(out, " %s", proxy);
}

static bool is_far_behind(const struct app *app) {
    return app->worst.is_overdue || app->worst.behind_us >= NOTABLE_US + app->rhythm.longest_gap_us;
}

/* Was the cluster down, too, for nearly all of the worst outage?  Then no advice would help. */
static bool has_kept_up(const struct app *app) {
    return app->worst.cluster_down_us > 0 && !is_far_behind(app);
}

void app_report_describe(const struct app *app, const struct trace_header *header, bool is_reason,
                         struct text *out) {
    const struct app_outage *worst = &app->worst;
    const bool is_too_long =
        header->max_downtime_us > 0 && worst->length_us > header->max_downtime_us;
    if (is_too_long || is_far_behind(app)) {
        if (!is_reason)
            text_addf(out, "Your application was not served for %s%s. ",
                      worst->is_overdue ? "at least " : "", summary_time(worst->length_us).data);

        if (has_kept_up(app))
            text_addf(out, "The cluster itself did not serve for %s.",
                      summary_time(worst->cluster_down_us).data);
        else
            add_reason(app, header, out);
        text_add_char(out, '\n');
    }

    if (app->exits > 0) {
        text_addf(out, "Your application was started again after %s exit%s with status %u",
                  short_count(app->exits).data, app->exits > 1 ? "s, the last" : "",
                  (unsigned)app->exit_status);
        if (app->last_words[0] != '\0')
            text_addf(out, " and `%s`", app->last_words);
        text_add(out, ".\n");
    }

    if (app->rhythm.longest_gap_us >= SLOW_GAP_US)
        text_addf(out,
                  "Your application had gaps of %s without any fault, so its downtime can be off "
                  "by that much.\n",
                  summary_time(app->rhythm.longest_gap_us).data);
}

void app_report_write(const struct app *app, struct writer *out) {
    const struct app_evidence *seen = &app->worst.evidence;
    if (!app->exists)
        return;

    const bool waits = app->outage_count > 0 && seen->awaited != NODE_NONE;
    writer_begin(out, "app", '{');
    writer_put(out, "outages", app->outage_count);
    writer_put(out, "exits", app->exits);
    writer_put(out, "usual_gap_us", app->rhythm.longest_gap_us);
    writer_put(out, "waits_on", waits ? node_name(seen->awaited) : NULL);
    writer_put(out, "error", seen->error[0] != '\0' ? seen->error : NULL);
    writer_end(out);
}

void app_report_update_lane(struct run_record *record) {
    const struct app *app = &system_state(&record->state)->app;
    const struct lane_stretch outage = { app->last.from_us, .state = LANE_UNSERVED };
    const struct lane_stretch served = { app->served_us, .state = LANE_SERVED };

    /* A short outage is known only once it has ended. */
    if (app->outage_count > 0 && app->last.from_us + app->last.length_us >= app->served_us)
        timeline_set(&record->timeline, TIMELINE_APP, outage);
    if (app->served_us > 0 && !app->is_down)
        timeline_set(&record->timeline, TIMELINE_APP, served);
}
