/* Each outage of the application is reported at most once for each of its two limits. */
#include "systems/subject/judge/judge_app.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/judge/violations.h"
#include "core/trace/state.h"
#include "systems/subject/judge/judges.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/state.h"

#define EVENTS_LAG_US (5 * US_PER_S) /* the events that show a missed limit have come by then */

static const struct app *app_of(const struct monitor *monitor) {
    return &system_state(&monitor->state)->app;
}

static struct short_text limit_words(int64_t limit_us) {
    return short_format("%s s", short_decimal(limit_us, US_PER_S).data);
}

void judge_app(struct monitor *monitor, const struct event *event, enum property property) {
    const struct app *app = app_of(monitor);
    const int64_t max_us = monitor->header.max_downtime_us;
    struct system_monitor *own = system_monitor(monitor);
    (void)event;

    if (max_us > 0 && app->last.length_us > max_us && own->long_app_outage < app->outage_count) {
        own->long_app_outage = app->outage_count;
        violations_add_overdue(&monitor->found, app->last.from_us + max_us, property,
                               "it was not served for more than %s", limit_words(max_us).data);
    }

    if (app->last.is_overdue && own->overdue_app_outage < app->outage_count) {
        own->overdue_app_outage = app->outage_count;
        violations_add(&monitor->found, property,
                       "it is not served, while the cluster has served for %s",
                       limit_words(app->limit_us).data);
    }
}

struct timed_failure judge_app_span(const struct monitor *monitor) {
    const struct app_outage *last = &app_of(monitor)->last;
    /* A slow machine makes an application wait, and would slow down our own clients as well. */
    if (last->evidence.error[0] != '\0' &&
        (last->is_overdue || last->behind_us >= HEALTH_PERSISTENT_US))
        return TIMED_FAILURE_CERTAIN;

    return judge_busy_missed(last->length_us, last->from_us + last->length_us, OVERDUE_UNSEEN);
}

int64_t judge_app_open_us(const struct monitor *monitor, int64_t asked_us) {
    const struct app *app = app_of(monitor);
    const struct state *state = &monitor->state;
    if (!app->exists || !state_is_ready(state) || app_is_served_since(app, asked_us) ||
        app_is_overdue(app) || monitor->gave_up[0] != '\0' || set_is_empty(state_awake(state)))
        return TIME_PAST;

    const int64_t idle_us = app_rhythm_idle_us(&app->rhythm, app->given_idle_us);
    const int64_t left_us = app->limit_us + (app->is_down ? -app->last.behind_us : idle_us);

    /* A cluster that comes and goes must not keep the run going. */
    const int64_t last_us = time_plus(asked_us, state->patience_us + app->limit_us);
    const int64_t from_us = time_min(time_max(asked_us, app->cluster_served_us), last_us);
    return time_plus(from_us, left_us + EVENTS_LAG_US);
}

bool judge_app_is_undecided(const struct monitor *monitor, int64_t now_us) {
    const struct app *app = app_of(monitor);
    return app->is_down && !app->worst.is_overdue && app_cluster_serves(app, now_us);
}

void judge_app_describe(const struct app_summary *summary, struct text *out) {
    if (summary->missed_limit_us == 0)
        text_addf(out, "your application was not served for %s, which is beyond --max-downtime",
                  summary_time(summary->worst_us).data);
    else if (summary->cluster_down_us == 0)
        text_addf(out, "the cluster went on serving, but your application was not back within %s",
                  limit_words(summary->missed_limit_us).data);
    else
        text_addf(out, "the cluster served again after %s, your application not within %s",
                  summary_time(summary->cluster_down_us).data,
                  limit_words(summary->missed_limit_us).data);
}
