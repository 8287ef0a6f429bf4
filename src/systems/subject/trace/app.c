/* Updates the application's state.  No timer is needed, because a status event arrives twice a
 * second. */
#include "systems/subject/trace/app.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

/* Maximum delay from the cluster's reply to the application's output line. */
#define IN_FLIGHT_US (300 * US_PER_MS)

/* The longest gap between reported writes of a cluster that is serving. */
#define CLUSTER_GAP_US (2 * WRITES_LAG_US)

/* Points that a good window adds toward a recovery.  A window with unusually high throughput scores
 * less, because an application may drain a backlog and then stop again. */
enum { NEAR_POINTS = 4, CATCHING_UP_POINTS = 1, RECOVERED_POINTS = APP_WINDOWS * NEAR_POINTS };

static int64_t recovery_limit_us(const struct trace_header *header) {
    if (header->programs.recover_us > 0)
        return header->programs.recover_us;
    if (system_setup(header)->configured_wait_timeout_us > 0)
        return system_setup(header)->configured_wait_timeout_us;
    return time_max(header_wait_timeout_us(header), APP_DEFAULT_LIMIT_US);
}

void app_init(struct state *state, const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    if (!setup->has_app)
        return;

    system_state(state)->app = (struct app){
        .is_present = true,
        .has_jobs = setup->groups.has_job,
        .process_count = setup->app_count,
        .recovery_limit_us = recovery_limit_us(header),
        .max_downtime_us = header->max_downtime_us,
        .baseline.idle_timeout_us = setup->idle_timeout_us,
        .jobs.timeout_us = setup->job_timeout_us > 0 ? setup->job_timeout_us : JOB_TIMEOUT_US,
    };
    /* Otherwise `wait app settled` would time out before the application's deadline. */
    state->wait_timeout_us = time_max(state->wait_timeout_us, recovery_limit_us(header));
}

/* ---- the cluster ---- */

static int64_t cluster_served_us(const struct state *state, int64_t now_us) {
    const struct system_state *system = system_state(state);
    if (system->writes.has_external_client)
        return system->writes.client[CLIENT_EXTERNAL].last_us;
    if (system->has_clients)
        return system->writes.last_us;
    return set_is_empty(state->availability.serving) ? system->app.cluster_served_us : now_us;
}

/* Returns the clients' longest outage since from_us, including any part before from_us.  It can
 * start much earlier than the application's outage, because lost writes count as failed. */
static struct outage full_write_outage(const struct state *state, int64_t from_us, int64_t now_us) {
    struct outage outage = state_longest_write_outage(state, from_us, now_us);
    while (from_us > 0 && outage.length_us > 0 && outage.from_us == from_us) {
        from_us = time_max(from_us - outage.length_us, 0);
        outage = state_longest_write_outage(state, from_us, now_us);
    }

    return outage;
}

/* Returns the length of the cluster's outage that has ended after from_us, or 0. */
static int64_t cluster_down_us(const struct state *state, int64_t from_us, int64_t now_us) {
    const struct outage outage = system_state(state)->has_clients
                                     ? full_write_outage(state, from_us - US_PER_S, now_us)
                                     : state->availability.last_outage;
    return outage.from_us + outage.length_us > from_us ? outage.length_us : 0;
}

static bool has_fault(const struct state *state) {
    const struct node_set impaired = set_union(
        set_union(state_revivable(state), state_resumable(state)), state_stuck_disks(state));
    return !set_is_empty(impaired) || state_needs_heal(state) || state->link_faults != 0;
}

/* During a fault that needs no failover or that slows a link, any level of service is
 * acceptable. */
static bool may_be_degraded(const struct app *self, const struct state *state) {
    return state->link_faults != 0 ||
           (has_fault(state) && set_equal(self->leaders, self->leaders_before_fault));
}

static void restart_observation(struct app *self, int64_t from_us) {
    self->window = (struct app_window){ 0 };
    self->good_points = 0;
    self->observed_since_us = from_us;
    if (self->condition == APP_RECOVERED)
        self->condition = APP_RECOVERING;
}

/* `state` does not include the event yet. */
static void track_cluster(struct app *self, const struct state *state, const struct event *event) {
    const int64_t step_us =
        time_max(cluster_served_us(state, event->t_us) - self->cluster_served_us, 0);
    self->lag_us += step_us <= CLUSTER_GAP_US ? step_us : 0;
    self->cluster_served_us += step_us;

    const bool has_moved = !set_equal(self->leaders, state->availability.leaders);
    self->leaders = state->availability.leaders;
    self->past_leaders = set_union(self->past_leaders, self->leaders);

    const bool is_command = event->kind == EVENT_COMMAND && command_disturbs(&event->command);
    if (is_command && !has_fault(state))
        self->leaders_before_fault = self->leaders;
    if (is_command)
        self->last_fault_us = event->t_us;

    /* A rejoining node can also disrupt service.  Role changes during a fault are ignored, because
     * a partitioned node may change roles forever. */
    if (!is_command && !has_moved && (event->kind != EVENT_ROLE || has_fault(state)))
        return;

    restart_observation(self, event->t_us);
    self->jobs.stage = APP_JOBS_NEED_RECOVERY;
    if (self->condition == APP_RECOVERING && !app_outage_fails(self, &self->last))
        self->has_outage = false; /* further downtime has another cause */
}

/* ---- downtime ---- */

static void add_downtime(struct app *self, int64_t from_us, int64_t until_us) {
    const int64_t counted_us = app_last_span(self).until_us;
    from_us = time_max(from_us, counted_us);
    until_us = time_max(until_us, from_us);

    if (!self->has_outage) {
        self->last = (struct app_outage){ .from_us = from_us };
        self->totals = (struct app_window){ .from_us = from_us };
        self->lag_us = 0;
        self->has_outage = true;
        self->outage_count++;
    }
    if (from_us > counted_us || self->span_count == 0)
        self->recent_downtime[++self->span_count % APP_SPANS_MAX].from_us = from_us;

    self->recent_downtime[self->span_count % APP_SPANS_MAX].until_us = self->last.until_us =
        until_us;
    self->last.length_us += until_us - from_us;
    self->downtime_us = time_plus(self->downtime_us, until_us - from_us);

    restart_observation(self, until_us);
    if (self->jobs.stage != APP_JOBS_AWAITED)
        self->jobs.stage = APP_JOBS_NEED_RECOVERY;
}

/* Updates the other members of the outage after its downtime has grown. */
static void update_outage(struct app *self, const struct state *state, enum app_symptom symptom) {
    struct app_outage *last = &self->last;
    last->symptom = symptom;
    last->totals = self->totals;
    last->totals.until_us = last->until_us;
    last->lag_us = self->lag_us;
    last->is_overdue |=
        last->lag_us >= self->recovery_limit_us && app_cluster_is_available(self, state->now_us);
    last->cluster_down_us = cluster_down_us(state, last->from_us, state->now_us);

    /* Keep the last error seen, because it disappears just before the outage ends. */
    if (self->evidence.error[0] != '\0')
        last->evidence = self->evidence;
    last->evidence.connections = self->evidence.connections;

    const bool is_worse = last->is_overdue || last->length_us >= self->worst.length_us;
    if (last->from_us == self->worst.from_us || (is_worse && !self->worst.is_overdue))
        self->worst = *last;
}

/* Returns a source that was active in the baseline but has gone silent, or APP_SOURCES. */
static uint8_t find_silent_source(const struct app *self, bool is_overdue) {
    for (uint8_t source = 0; source < APP_SOURCES; source++) {
        const int64_t since_us =
            is_overdue ? self->served_us - app_baseline_max_silence_us(&self->baseline, source)
                       : self->observed_since_us;
        if (self->baseline.source[source].count > 0 && self->source_served_us[source] < since_us)
            return source;
    }

    return APP_SOURCES;
}

/* Records a gap up to until_us.  Downtime counts from when the next success was due. */
static void extend_gap(struct app *self, const struct state *state, int64_t until_us) {
    const int64_t due_us = self->served_us + app_baseline_mean_gap_us(&self->baseline);
    const int64_t gap_us = until_us - self->served_us;
    struct app_outage *last = &self->last;

    add_downtime(self, time_min(due_us, until_us), until_us);
    last->gap_count += self->condition != APP_STOPPED;
    self->condition = APP_STOPPED;

    if (last->gap_count > 1 || last->symptom != APP_SYMPTOM_STOPPED)
        last->longest_gap_us = time_max(last->longest_gap_us, gap_us);

    /* Prefer a silent process or failed requests over a gap that covers only part of the outage. */
    enum app_symptom symptom = APP_SYMPTOM_GAPS;
    if (gap_us > last->length_us * 3 / 4)
        symptom = APP_SYMPTOM_STOPPED;
    else if (last->symptom == APP_SYMPTOM_SILENT &&
             find_silent_source(self, true) == last->silent_source)
        symptom = APP_SYMPTOM_SILENT;
    else if (app_baseline_compare(&self->baseline, &self->totals) == APP_TOO_MANY_ERRORS)
        symptom = APP_SYMPTOM_ERRORS;
    update_outage(self, state, symptom);
}

/* ---- windows ---- */

static void set_recovered(struct app *self) {
    self->condition = APP_RECOVERED;
    self->has_outage = false;
    self->bad_count = 0;
    self->bad_windows = (struct app_window){ 0 };
}

static void on_good_window(struct app *self, int points) {
    self->bad_count = 0;
    self->bad_windows = (struct app_window){ 0 };
    if (self->good_points < RECOVERED_POINTS)
        self->good_points += points;

    if (self->good_points >= RECOVERED_POINTS && find_silent_source(self, false) == APP_SOURCES)
        set_recovered(self);
    else if (self->condition == APP_DEGRADED)
        self->condition = APP_RECOVERING;
}

static void on_bad_window(struct app *self, const struct state *state, enum app_symptom symptom,
                          uint8_t silent_source) {
    app_window_merge(&self->bad_windows, &self->window);
    self->good_points = 0;
    if (++self->bad_count < APP_WINDOWS)
        return;

    if (self->last_fault_us == 0 && symptom == APP_SYMPTOM_SLOW) {
        self->condition = APP_UNSTEADY;
        return;
    }

    const struct app_window bad = self->bad_windows;
    const bool is_new = !self->has_outage;
    add_downtime(self, bad.from_us, bad.until_us);
    if (is_new && app_cluster_is_available(self, state->now_us))
        self->lag_us = self->last.length_us;
    if (self->bad_count == APP_WINDOWS)
        self->totals = bad;

    self->bad_windows = (struct app_window){ 0 };
    self->condition = APP_DEGRADED;
    self->last.silent_source = silent_source;
    update_outage(self, state, symptom);
}

static void close_window(struct app *self, const struct state *state) {
    const enum app_comparison comparison = app_baseline_compare(&self->baseline, &self->window);
    const uint8_t silent = find_silent_source(self, true);

    if (silent != APP_SOURCES)
        on_bad_window(self, state, APP_SYMPTOM_SILENT, silent);
    else if (comparison == APP_TOO_MANY_ERRORS)
        on_bad_window(self, state, APP_SYMPTOM_ERRORS, silent);
    else if (comparison == APP_TOO_SLOW)
        on_bad_window(self, state, APP_SYMPTOM_SLOW, silent);
    else
        on_good_window(self, comparison == APP_CATCHING_UP ? CATCHING_UP_POINTS : NEAR_POINTS);
}

/* ---- events ---- */

static bool is_gap(const struct app *self, int64_t until_us) {
    return until_us - self->served_us > app_baseline_max_gap_us(&self->baseline);
}

static void on_served(struct app *self, const struct state *state, int64_t served_us) {
    if (is_gap(self, served_us))
        extend_gap(self, state, served_us);
    self->served_us = served_us;

    if (self->condition == APP_STOPPED) {
        self->condition = self->bad_count >= APP_WINDOWS ? APP_DEGRADED : APP_RECOVERING;
        if (self->last.gap_count == 1 && self->condition == APP_RECOVERING)
            self->totals = (struct app_window){ .from_us = served_us };
    }

    self->window.until_us = served_us;
    if (may_be_degraded(self, state)) {
        if (served_us > time_plus(self->last_fault_us, IN_FLIGHT_US))
            set_recovered(self);
    } else if (self->window.from_us > 0) {
        if (served_us - self->window.from_us < app_baseline_window_us(&self->baseline))
            return;
        close_window(self, state);
    }

    self->window = (struct app_window){ .from_us = served_us };
}

/* Returns the leaders that have been replaced.  A failed primary may return and briefly claim its
 * old role, which does not replace its successor. */
static struct node_set old_primaries(const struct app *self, const struct state *state) {
    const uint8_t latest = state->availability.failovers.leader;
    if (state->is_multi_primary || latest == NODE_NONE)
        return SET_EMPTY;

    const struct node_set successors = set_minus(self->leaders, self->leaders_before_fault);
    return set_minus(self->past_leaders, set_with(successors, latest));
}

static void on_status(struct app *self, const struct state *state, const struct event *event) {
    const struct app_connections *snapshot = &app_status(event)->connections;
    struct app_connection_history *history = &self->evidence.connections;
    const struct app_cluster_view cluster = { old_primaries(self, state),
                                              app_cluster_is_available(self, event->t_us) };

    /* Keep the history during bad windows, which become an outage only once there are several. */
    if (!self->has_outage && self->bad_count == 0)
        *history = (struct app_connection_history){ 0 };
    app_connections_add_snapshot(history, snapshot, cluster, event->t_us);
    text_copy(history->intermediary, sizeof history->intermediary, event->custom_name);
    app_connections_note_close(&self->last.evidence.connections, snapshot, event->t_us);
    app_connections_note_close(&self->worst.evidence.connections, snapshot, event->t_us);

    self->evidence.is_from_request = system_event(event)->is_from_request;
    text_copy(self->evidence.error, sizeof self->evidence.error, app_status(event)->error);
}

static void on_ready(struct app *self) {
    self->condition = app_baseline_is_complete(&self->baseline) ? APP_RECOVERED : APP_NO_BASELINE;
}

void app_handle_event(struct state *state, const struct event *event) {
    struct app *self = &system_state(state)->app;
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    if (!self->is_present)
        return;

    track_cluster(self, state, event);
    app_window_count_event(&self->window, event);
    app_window_count_event(&self->totals, event);
    if (self->condition == APP_STARTING)
        app_baseline_handle_event(&self->baseline, event);

    /* Never go back before time that is already counted. */
    const int64_t t_us = time_max(time_min(payload->printed_us, event->t_us),
                                  time_max(self->served_us, self->last.until_us));
    if (kind == SYSTEM_EVENT_APP_SERVED || kind == SYSTEM_EVENT_APP_JOB)
        self->source_served_us[payload->app_source] = t_us;

    if (event->kind == EVENT_READY && self->condition == APP_STARTING) {
        on_ready(self);
    } else if (kind == SYSTEM_EVENT_APP_SERVED && app_is_checked(self)) {
        on_served(self, state, t_us);
    } else if (kind == SYSTEM_EVENT_APP_SERVED) {
        self->served_us = t_us;
    } else if (kind == SYSTEM_EVENT_APP_STATUS) {
        on_status(self, state, event);
        if (app_is_checked(self) && is_gap(self, t_us))
            extend_gap(self, state, t_us);
    } else if (kind == SYSTEM_EVENT_APP_EXIT) {
        self->exit_count++;
        self->exit_status = payload->exit_status;
        self->exit_source = payload->app_source;
        text_copy(self->exit_line, sizeof self->exit_line, event->custom_text);
    }

    app_jobs_handle_event(&self->jobs, event, self->condition == APP_RECOVERED);
}

/* ---- queries ---- */

struct app_summary app_measure(const struct state *state) {
    const struct system_state *system = system_state(state);
    const struct app *self = &system->app;
    if (!app_is_checked(self))
        return (struct app_summary){ .is_measured = false };

    int64_t waited_us = 0;
    for (const struct app_span *span = self->recent_downtime;
         span < self->recent_downtime + APP_SPANS_MAX; span++)
        waited_us =
            time_plus(waited_us, busy_waited_us(&state->busy, span->from_us, span->until_us));

    const struct app_outage *worst = &self->worst;
    const struct app_window before = app_baseline_total(&self->baseline);
    const bool is_lost_known =
        self->jobs.begun > 0 && (self->jobs.stage == APP_JOBS_CHECKED || self->jobs.lost > 0);
    return (struct app_summary){
        .is_measured = true,
        .is_ongoing = self->has_outage,
        .is_busy = self->downtime_us > 0 && busy_is_significant(waited_us, self->downtime_us),
        .downtime_us = self->downtime_us,

        .has_jobs = self->has_jobs,
        .lost_jobs = is_lost_known ? self->jobs.lost : SUMMARY_UNMEASURED,
        .duplicate_jobs = system->jobs.repeated,

        .worst_outage_us = worst->length_us,
        .missed_limit_us = worst->is_overdue ? self->recovery_limit_us : 0,
        .symptom = worst->symptom,
        .silent_source = worst->silent_source,
        .before = { app_window_throughput(&before), app_window_error_rate(&before),
                    self->baseline.all.longest_gap_us },
        .after = { app_window_throughput(&worst->totals), app_window_error_rate(&worst->totals),
                   worst->longest_gap_us },
    };
}

bool app_outage_fails(const struct app *self, const struct app_outage *outage) {
    return outage->is_overdue ||
           (self->max_downtime_us > 0 && outage->length_us > self->max_downtime_us);
}

bool app_has_failed(const struct app *self) {
    return app_is_down(self) && app_outage_fails(self, &self->worst) &&
           (self->last.is_overdue ||
            self->lag_us > CLUSTER_GAP_US + self->baseline.all.longest_gap_us);
}

int64_t app_deadline_us(const struct app *self, int64_t from_us) {
    if (!app_is_checked(self) || self->condition == APP_RECOVERED || app_has_failed(self))
        return TIME_DISTANT_PAST;

    /* This deadline is reached only if the windows keep alternating around the tolerance. */
    const int64_t evidence_us = RECOVERED_POINTS * app_baseline_window_us(&self->baseline);
    return time_plus(time_plus(from_us, self->recovery_limit_us),
                     time_max(evidence_us, APP_DEFAULT_LIMIT_US));
}

bool app_cluster_is_available(const struct app *self, int64_t now_us) {
    return now_us - self->cluster_served_us <= CLUSTER_GAP_US;
}

bool app_has_settled(const struct app *self, int64_t from_us, int64_t now_us) {
    /* Once the cluster has recovered, a gap of a few seconds must not end the wait for the
     * application. */
    const bool is_lagging = self->has_outage && self->lag_us > CLUSTER_GAP_US;
    const int64_t max_gap_us = CLUSTER_GAP_US + (is_lagging ? self->recovery_limit_us / 10 : 0);

    return now_us >= app_deadline_us(self, from_us) ||
           now_us - self->cluster_served_us > max_gap_us;
}

struct app_span app_last_span(const struct app *self) {
    return self->recent_downtime[self->span_count % APP_SPANS_MAX];
}

bool app_was_down(const struct app *self, int64_t from_us, int64_t until_us) {
    for (int i = 0; i < APP_SPANS_MAX; i++) {
        if (self->recent_downtime[i].from_us < until_us &&
            self->recent_downtime[i].until_us > from_us)
            return true;
    }

    return false;
}

/* ---- formatting ---- */

struct short_text app_source_name(uint8_t process_count, uint8_t source) {
    static const char *const ordinals[APP_PROCESSES_MAX] = {
        "first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth"
    };
    if (source >= APP_REQUESTS)
        return short_format("--request");
    return process_count == 1 ? short_format("your application")
                              : short_format("the %s --app", ordinals[source]);
}

static void describe_status(const struct event *event, struct text *out) {
    const struct system_event *payload = system_event(event);
    const char *error = app_status(event)->error;
    text_append(out, "your application is monitored");
    if (!set_is_empty(app_status(event)->connections.blocked))
        text_appendf(out, "; it is waiting on %s",
                     short_names(app_status(event)->connections.blocked).data);
    if (error[0] != '\0')
        text_appendf(out, "; %s: %s",
                     payload->is_from_request ? "the request keeps failing" : "it keeps printing",
                     error);
}

void app_describe_event(const struct event *event, struct text *out) {
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    if (kind == SYSTEM_EVENT_APP_STATUS) {
        describe_status(event, out);
        return;
    }

    text_append(out, payload->app_source == 0
                         ? "your application"
                         : app_source_name(APP_PROCESSES_MAX, payload->app_source).data);
    if (kind == SYSTEM_EVENT_APP_JOB)
        text_appendf(out, " %s the job `%s`%s",
                     payload->work_kind == WORK_BEGINS ? "begins" : "ends", work_line(event)->job,
                     payload->job_status > (payload->work_kind == WORK_BEGINS ? JOB_NEW : JOB_BEGUN)
                         ? " again"
                         : "");
    else if (kind == SYSTEM_EVENT_APP_EXIT)
        text_appendf(out, " exited with status %u and is being restarted%s%s",
                     (unsigned)payload->exit_status, event->custom_text[0] != '\0' ? ": " : "",
                     event->custom_text);
    else
        text_appendf(out, " %s %s time%s", kind == SYSTEM_EVENT_APP_SERVED ? "succeeded" : "failed",
                     short_count(payload->app_count).data, plural(payload->app_count));
}
