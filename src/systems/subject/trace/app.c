/* Updates the application's state.  No timer is needed, because a status event arrives twice a
 * second. */
#include "systems/subject/trace/app.h"

#include <string.h>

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
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"

/* Maximum delay from the cluster's reply to the application's output line. */
#define IN_FLIGHT_US (300 * US_PER_MS)

/* The longest gap between reported writes of a cluster that is serving. */
#define CLUSTER_GAP_US (2 * WRITES_LAG_US)

#define NOTABLE_QUIET_US US_PER_S /* less is not worth a control */
#define PATTERN_SIGNALS ((1U << APP_REPLIES) - (1U << APP_FIRST_PATTERN))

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

    struct app *self = &system_state(state)->app;
    *self = (struct app){
        .is_present = true,
        .has_jobs = setup->groups.has_job,
        .process_count = setup->app_count,
        .duplicate_processes = setup->app_duplicates,
        .recovery_limit_us = recovery_limit_us(header),
        .max_downtime_us = header->max_downtime_us,
        .control = setup->control,
        .ended_signals = (uint32_t)setup->control.ended_works << APP_FIRST_PATTERN,
        .pace = 1,
        .jobs.timeout_us = setup->job_timeout_us > 0 ? setup->job_timeout_us : JOB_TIMEOUT_US,
    };
    app_baseline_init(&self->baseline, setup);
    memcpy(self->works, setup->works, sizeof self->works);

    /* Otherwise `wait app settled` would time out before the application's deadline. */
    state->wait_timeout_us = time_max(state->wait_timeout_us, recovery_limit_us(header));
}

/* ---- the cluster ---- */

static int64_t cluster_served_us(const struct state *state, int64_t now_us) {
    const struct system_state *system = system_state(state);
    if (system->writes.has_external_client && !health_client_is_stuck(state))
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
    self->window = (struct app_window){};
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
    const bool has_changed =
        is_command || has_moved || (event->kind == EVENT_ROLE && !has_fault(state));
    const bool was_pausing =
        event->t_us - self->served_us > app_baseline_max_gap_us(&self->baseline);
    if (!app_cluster_is_available(self, event->t_us))
        self->disturbed_us = self->unavailable_us = event->t_us;
    if (((is_command || has_moved) && !was_pausing) || state->link_faults != 0)
        self->disturbed_us = event->t_us;
    if (!has_changed)
        return;

    restart_observation(self, event->t_us);
    self->jobs.stage = APP_JOBS_NEED_RECOVERY;
    if (self->condition == APP_RECOVERING && !app_outage_fails(self, &self->last))
        self->has_outage = false; /* further downtime has another cause */
}

/* ---- downtime ---- */

/* Returns the length beyond which an outage fails in any case. */
static int64_t outage_limit_us(const struct app *self) {
    return self->max_downtime_us > 0 ? time_min(self->max_downtime_us, self->recovery_limit_us)
                                     : self->recovery_limit_us;
}

static bool has_control(const struct app *self) {
    return self->control.window_us > 0;
}

static double control_throughput(const struct app *self) {
    return app_window_throughput(&(struct app_window){
        .until_us = self->control.window_us, .successes = (uint64_t)self->control.successes });
}

/* Returns true if there were errors since the last success, or in the last two windows. */
static bool has_errors(const struct app *self, int64_t now_us) {
    return self->error_us > 0 &&
           self->error_us >
               time_min(self->served_us, now_us - 2 * app_baseline_window_us(&self->baseline));
}

static bool is_quiet_gap(const struct app *self, int64_t until_us) {
    return self->served_us > time_plus(self->disturbed_us, IN_FLIGHT_US) &&
           !has_errors(self, until_us) && until_us - self->served_us <= self->recovery_limit_us;
}

static int64_t blamed_us(const struct app_outage *outage) {
    return outage->length_us - outage->quiet_us;
}

static void add_downtime(struct app *self, int64_t from_us, int64_t until_us, bool is_quiet) {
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
    self->last.is_quiet = is_quiet && !has_control(self);
    if (self->last.is_quiet) {
        self->last.quiet_us += until_us - from_us;
        self->quiet_us += until_us - from_us;
        self->longest_quiet_us = time_max(self->longest_quiet_us, self->last.quiet_us);
    }

    restart_observation(self, until_us);
    if (self->jobs.stage != APP_JOBS_AWAITED)
        self->jobs.stage = APP_JOBS_NEED_RECOVERY;
}

/* Call when a period of quiet downtime has ended. */
static void check_quiet_downtime(struct app *self) {
    const struct app_outage *last = &self->last;
    if (last->quiet_us == 0 || app_outage_fails(self, last) ||
        (last->lag_us < self->recovery_limit_us && last->length_us <= outage_limit_us(self)))
        return;

    self->lacks_control = self->is_still_slow = true;
    self->ended_signals |= last->silent_signals & PATTERN_SIGNALS;
}

/* Updates the other members of the outage after its downtime has grown. */
static void update_outage(struct app *self, const struct state *state, enum app_symptom symptom) {
    struct app_outage *last = &self->last;
    last->symptom = symptom;
    last->totals = self->totals;
    last->totals.until_us = last->until_us;
    last->lag_us = self->lag_us;
    last->is_overdue |= !last->is_quiet &&
                        last->lag_us - last->quiet_us >= self->recovery_limit_us &&
                        app_cluster_is_available(self, state->now_us);
    last->cluster_down_us = cluster_down_us(state, last->from_us, state->now_us);
    last->evidence = self->evidence;

    /* Quiet downtime must not replace the description of a failure. */
    const struct app_outage *worst = &self->worst;
    const bool is_worse =
        app_outage_fails(self, worst)
            ? blamed_us(last) > blamed_us(worst) || last->is_overdue > worst->is_overdue
            : app_outage_fails(self, last) || last->length_us >= worst->length_us;
    if (is_worse && (last->from_us == worst->from_us || !worst->is_overdue))
        self->worst = *last;
}

/* Returns true for a pattern that has matched, but too seldom to tell when it is due again. */
static bool is_rare(const struct app *self, uint8_t signal) {
    return (PATTERN_SIGNALS >> signal & 1) != 0 && self->baseline.signal[signal].count > 0 &&
           !app_baseline_has_signal(&self->baseline, signal);
}

bool app_expects_signal(const struct app *self, uint8_t signal) {
    return (self->ended_signals >> signal & 1) == 0 &&
           (app_baseline_has_signal(&self->baseline, signal) || is_rare(self, signal));
}

/* Returns the bit set of the baseline's signals that have not occurred since since_us. */
static uint32_t signals_missing_since(const struct app *self, int64_t since_us) {
    uint32_t missing = 0;
    for (uint8_t signal = 0; signal < (self->lacks_replies ? APP_REPLIES : APP_SIGNALS); signal++)
        missing |=
            (uint32_t)(app_expects_signal(self, signal) && self->signal_us[signal] < since_us)
            << signal;
    return missing;
}

/* Once a signal has occurred again, it may slow down along with the whole application. */
static bool is_overdue(const struct app *self, uint8_t signal) {
    if (!app_expects_signal(self, signal))
        return false;
    if (is_rare(self, signal))
        return self->served_us - time_max(self->signal_us[signal], self->disturbed_us) >
               self->recovery_limit_us;

    const int64_t silence_us =
        self->served_us - time_max(self->signal_us[signal], self->resumed_us);
    const double pace = self->signal_us[signal] > self->disturbed_us ? self->pace : 1;
    return (double)silence_us * pace > (double)app_baseline_max_silence_us(&self->baseline, signal);
}

/* Returns the bit set of the sources and patterns that have gone silent. */
static uint32_t silent_signals(const struct app *self) {
    uint32_t silent = 0;
    for (uint8_t signal = 0; signal < APP_REPLIES; signal++)
        silent |= (uint32_t)is_overdue(self, signal) << signal;
    return silent;
}

/* Records a gap up to until_us.  Downtime counts from when the next success was due. */
static void extend_gap(struct app *self, const struct state *state, int64_t until_us) {
    const int64_t due_us = self->served_us + app_baseline_mean_gap_us(&self->baseline);
    const int64_t gap_us = until_us - self->served_us;
    const bool is_quiet =
        is_quiet_gap(self, until_us) && (silent_signals(self) & ~PATTERN_SIGNALS) == 0;
    struct app_outage *last = &self->last;

    add_downtime(self, time_min(due_us, until_us), until_us, is_quiet);
    if (gap_us > self->recovery_limit_us) { /* it has not paused, but stopped */
        self->quiet_us -= last->quiet_us;
        last->quiet_us = 0;
    }
    last->gap_count += self->condition != APP_STOPPED;
    self->condition = APP_STOPPED;

    if (last->gap_count > 1 || last->symptom != APP_SYMPTOM_STOPPED)
        last->longest_gap_us = time_max(last->longest_gap_us, gap_us);

    /* Prefer a silent process or failed requests over a gap that covers only part of the outage. */
    enum app_symptom symptom = APP_SYMPTOM_GAPS;
    if (gap_us > last->length_us * 3 / 4)
        symptom = APP_SYMPTOM_STOPPED;
    else if (last->symptom == APP_SYMPTOM_SILENT &&
             (silent_signals(self) & last->silent_signals) != 0)
        symptom = APP_SYMPTOM_SILENT;
    else if (app_baseline_compare(&self->baseline, &self->totals) == APP_TOO_MANY_ERRORS)
        symptom = APP_SYMPTOM_ERRORS;
    update_outage(self, state, symptom);
}

/* ---- windows ---- */

static void set_recovered(struct app *self) {
    self->condition = APP_RECOVERED;
    self->has_outage = false;
    self->unanswered_us = 0;
    self->bad_count = 0;
    self->bad_windows = (struct app_window){};
}

static void on_good_window(struct app *self, int points) {
    self->bad_count = 0;
    self->bad_windows = (struct app_window){};
    if (self->good_points < RECOVERED_POINTS)
        self->good_points += points;

    if (self->good_points >= RECOVERED_POINTS &&
        signals_missing_since(self, self->observed_since_us) == 0)
        set_recovered(self);
    else if (self->condition == APP_DEGRADED)
        self->condition = APP_RECOVERING;
}

static void on_bad_window(struct app *self, const struct state *state, enum app_symptom symptom) {
    app_window_merge(&self->bad_windows, &self->window);
    self->good_points = 0;
    if (++self->bad_count < APP_WINDOWS)
        return;

    if (self->last_fault_us == 0 && symptom == APP_SYMPTOM_SLOW) {
        self->condition = APP_UNSTEADY;
        return;
    }

    struct app_window bad = self->bad_windows;
    const uint32_t silent = silent_signals(self);
    for (uint8_t signal = 0; signal < APP_REPLIES; signal++) {
        if ((silent >> signal & 1) != 0 && is_rare(self, signal))
            bad.from_us = time_min(bad.from_us, bad.until_us - self->recovery_limit_us);
    }

    const bool is_new = !self->has_outage;
    const bool is_quiet = symptom != APP_SYMPTOM_ERRORS && (silent & ~PATTERN_SIGNALS) == 0 &&
                          !has_errors(self, bad.until_us);
    add_downtime(self, bad.from_us, bad.until_us, is_quiet);
    if (is_new && app_cluster_is_available(self, state->now_us))
        self->lag_us = self->last.length_us;
    if (self->bad_count == APP_WINDOWS)
        self->totals = bad;

    self->bad_windows = (struct app_window){};
    self->condition = APP_DEGRADED;
    self->last.silent_signals = silent;
    update_outage(self, state, symptom);
    if (is_quiet)
        check_quiet_downtime(self);
}

static void close_window(struct app *self, const struct state *state) {
    const enum app_comparison comparison = app_baseline_compare(&self->baseline, &self->window);
    const bool is_slow = comparison == APP_TOO_SLOW &&
                         (!has_control(self) || app_window_throughput(&self->window) * 100 <
                                                    control_throughput(self) * APP_MIN_PERCENT);
    const struct app_window before = app_baseline_total(&self->baseline);
    self->pace = comparison == APP_TOO_SLOW
                     ? app_window_throughput(&self->window) / app_window_throughput(&before)
                     : 1;
    self->is_still_slow = self->lacks_control &&
                          (is_slow || self->window.has_skipped_pause || self->ended_signals != 0);

    if (silent_signals(self) != 0)
        on_bad_window(self, state, APP_SYMPTOM_SILENT);
    else if (comparison == APP_TOO_MANY_ERRORS)
        on_bad_window(self, state, APP_SYMPTOM_ERRORS);
    else if (is_slow && (!self->lacks_control || has_errors(self, self->served_us)))
        on_bad_window(self, state, APP_SYMPTOM_SLOW);
    else
        on_good_window(self, comparison == APP_CATCHING_UP ? CATCHING_UP_POINTS : NEAR_POINTS);
}

/* ---- events ---- */

/* Returns true if the time since the last success is downtime. */
static bool is_gap(const struct app *self, int64_t until_us) {
    const int64_t gap_us = until_us - self->served_us;
    const int64_t own_us = self->control.longest_gap_us;
    if (gap_us <= app_baseline_max_gap_us(&self->baseline))
        return false;
    if (is_quiet_gap(self, until_us))
        return !self->lacks_control && gap_us > 2 * own_us;

    /* One of its own pauses may also coincide with a change that leaves the cluster available. */
    return gap_us > time_min(own_us + own_us / 4, self->recovery_limit_us) ||
           has_errors(self, until_us) || self->unavailable_us > self->served_us;
}

/* Returns false if the latest success is no evidence, because no node is replying. */
static bool check_replies(struct app *self, int64_t gap_us) {
    if (self->lacks_replies || !is_overdue(self, APP_REPLIES))
        return true;

    if (app_cluster_is_available(self, self->served_us))
        self->unanswered_us += gap_us;
    self->lacks_replies = self->unanswered_us > outage_limit_us(self);
    self->good_points = 0;
    if (self->condition == APP_RECOVERED)
        self->condition = APP_RECOVERING;
    return false;
}

static void on_served(struct app *self, const struct state *state, int64_t served_us) {
    const int64_t gap_us = served_us - self->served_us;
    if (is_gap(self, served_us)) {
        extend_gap(self, state, served_us);
        if (is_quiet_gap(self, served_us))
            check_quiet_downtime(self);
    } else if (self->window.from_us > 0) {
        app_window_skip_pause(&self->window, &self->baseline, gap_us);
    }
    self->served_us = served_us;
    self->longest_gap_us = time_max(self->longest_gap_us, gap_us);

    if (self->condition == APP_STOPPED) {
        self->condition = self->bad_count >= APP_WINDOWS ? APP_DEGRADED : APP_RECOVERING;
        if (self->last.gap_count == 1 && self->condition == APP_RECOVERING) {
            self->totals = (struct app_window){ .from_us = served_us };
            self->resumed_us = served_us;
        }
    }

    const bool has_replies = check_replies(self, gap_us);
    self->window.until_us = served_us;
    if (may_be_degraded(self, state)) {
        if (has_replies && served_us > time_plus(self->last_fault_us, IN_FLIGHT_US))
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
        *history = (struct app_connection_history){};
    app_connections_add_snapshot(history, snapshot, cluster, event->t_us);
    text_copy(history->intermediary, sizeof history->intermediary, event->custom_name);
    app_connections_note_close(&self->last.evidence.connections, snapshot, event->t_us);
    app_connections_note_close(&self->worst.evidence.connections, snapshot, event->t_us);

    self->evidence.is_from_request = system_event(event)->is_from_request;
    text_copy(self->evidence.error, sizeof self->evidence.error, app_status(event)->error);
}

static void on_ready(struct app *self) {
    self->condition = self->baseline.has_failed_exit              ? APP_CRASHED
                      : app_baseline_is_complete(&self->baseline) ? APP_RECOVERED
                                                                  : APP_NO_BASELINE;
    self->lacks_replies = !app_baseline_has_signal(&self->baseline, APP_REPLIES);
}

static void on_process_exit(struct app *self, const struct event *event) {
    self->exit_count++;
    self->exit_status = system_event(event)->exit_status;
    self->exit_source = system_event(event)->app_source;
    text_copy(self->exit_line, sizeof self->exit_line, event->custom_text);
    if (self->exit_status == 0)
        return;

    self->error_us = event->t_us;
    if (self->last_fault_us == 0 && app_is_checked(self) && !app_outage_fails(self, &self->worst))
        self->condition = APP_CRASHED;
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
    for (uint8_t signal = 0; signal < APP_SIGNALS; signal++) {
        if (app_event_has_signal(event, signal))
            self->signal_us[signal] = t_us;
    }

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
    } else if (kind == SYSTEM_EVENT_APP_ERROR) {
        /* A new line such as "throttled" must not spare the fault its control. */
        if (payload->app_source == APP_REQUESTS || payload->names_error)
            self->error_us = event->t_us;
    } else if (kind == SYSTEM_EVENT_APP_EXIT) {
        on_process_exit(self, event);
    }

    app_jobs_handle_event(&self->jobs, event, self->condition == APP_RECOVERED);
}

/* ---- queries ---- */

/* Returns the first signal of a bit set from `signal` on, or APP_REPLIES. */
static uint8_t first_signal(uint32_t signals, uint8_t signal) {
    while (signal < APP_REPLIES && (signals >> signal & 1) == 0)
        signal++;
    return signal;
}

struct app_summary app_measure(const struct state *state) {
    const struct system_state *system = system_state(state);
    const struct app *self = &system->app;
    if (!app_is_checked(self) || (self->lacks_replies && !app_outage_fails(self, &self->worst)))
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
    const int64_t gap_us = time_max(self->longest_gap_us, self->baseline.all.longest_gap_us);
    const bool is_unresolved = self->downtime_us == 0 && gap_us > WRITES_GAP_US;
    struct app_summary summary = {
        .is_measured = true,
        .is_ongoing = self->has_outage || self->is_still_slow,
        .is_busy = self->downtime_us > 0 && busy_is_significant(waited_us, self->downtime_us),
        .waited_us = waited_us,
        .is_upper_bound = is_unresolved,
        .downtime_us = is_unresolved ? gap_us : self->downtime_us,

        .has_jobs = self->has_jobs,
        .lost_jobs = is_lost_known ? self->jobs.lost : SUMMARY_UNMEASURED,
        .duplicate_jobs = system->jobs.repeated,

        .worst_outage_us = worst->length_us,
        .missed_limit_us = worst->is_overdue ? self->recovery_limit_us : 0,
        .symptom = worst->symptom,
        .control_throughput = control_throughput(self),
        .before = { app_window_throughput(&before), app_window_error_rate(&before),
                    self->baseline.all.longest_gap_us },
        .after = { app_window_throughput(&worst->totals), app_window_error_rate(&worst->totals),
                   worst->longest_gap_us },
    };

    char pattern[PATTERN_BYTES];
    summary.silent_source = first_signal(worst->silent_signals, 0);
    if (setup_get_pattern(
            self->works, first_signal(worst->silent_signals, APP_FIRST_PATTERN) - APP_FIRST_PATTERN,
            pattern))
        text_copy(summary.silent_pattern, sizeof summary.silent_pattern, pattern);
    return summary;
}

bool app_needs_control(const struct app *self) {
    return app_is_checked(self) && !self->lacks_replies &&
           (self->lacks_control || self->quiet_us >= NOTABLE_QUIET_US);
}

uint32_t app_ended_works(const struct app *self) {
    return (self->ended_signals | silent_signals(self)) >> APP_FIRST_PATTERN;
}

bool app_outage_fails(const struct app *self, const struct app_outage *outage) {
    return outage->is_overdue ||
           (self->max_downtime_us > 0 && blamed_us(outage) > self->max_downtime_us);
}

bool app_has_failed(const struct app *self) {
    return app_is_down(self) && blamed_us(&self->last) > 0 &&
           app_outage_fails(self, &self->worst) &&
           (self->last.is_overdue ||
            self->lag_us > CLUSTER_GAP_US + self->baseline.all.longest_gap_us);
}

int64_t app_max_wait_us(const struct app *self) {
    /* This limit is reached only if the windows keep alternating around the tolerance. */
    const int64_t evidence_us = RECOVERED_POINTS * app_baseline_window_us(&self->baseline);
    return time_plus(self->recovery_limit_us, time_max(evidence_us, APP_DEFAULT_LIMIT_US));
}

int64_t app_deadline_us(const struct app *self, int64_t from_us) {
    if (!app_is_checked(self) || self->condition == APP_RECOVERED || app_has_failed(self))
        return TIME_DISTANT_PAST;

    return time_plus(from_us, app_max_wait_us(self));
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

void app_append_signal_name(const struct app *self, uint8_t signal, struct text *out) {
    char pattern[PATTERN_BYTES];
    if (signal < APP_SOURCES)
        text_append(out, app_source_name(self->process_count, signal).data);
    else if (setup_get_pattern(self->works, signal - APP_FIRST_PATTERN, pattern))
        text_appendf(out, "--works `%s`", text_excerpt(pattern, 50));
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
