/* All follows from events, and nothing from the passing of time: while the application is not
 * served, an event says so twice a second. */
#include "systems/subject/trace/app.h"

#include "core/base/node.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

#define USUAL_LIMIT_US (120 * US_PER_S)
#define IDLE_MARGIN_US (400 * US_PER_MS)
#define UNDER_WAY_US (300 * US_PER_MS) /* from the cluster's answer to the application's line */

/* A cluster that serves shows that at least so often. */
#define CLUSTER_GAP_US (2 * WRITES_LAG_US)

/* ---- the rhythm ---- */

void app_rhythm_add(struct app_rhythm *self, int64_t served_us) {
    if (self->count++ == 0)
        self->first_us = served_us;
    else
        self->longest_gap_us = time_max(self->longest_gap_us, served_us - self->last_us);
    self->last_us = served_us;
}

int64_t app_rhythm_idle_us(const struct app_rhythm *self, int64_t given_us) {
    /* It is less than two gaps of a slow application, so that one missed turn shows. */
    return given_us > 0 ? given_us : self->longest_gap_us * 3 / 2 + IDLE_MARGIN_US;
}

static int64_t mean_gap_us(const struct app_rhythm *self) {
    return self->count > 1 ? (self->last_us - self->first_us) / (int64_t)(self->count - 1) : 0;
}

/* ---- the fold ---- */

static int64_t limit_us(const struct trace_header *header) {
    if (header->programs.recover_us > 0)
        return header->programs.recover_us;
    if (system_setup(header)->given_patience_us > 0)
        return system_setup(header)->given_patience_us;
    return time_max(header_patience_us(header), USUAL_LIMIT_US);
}

void app_begin(struct state *state, const struct trace_header *header) {
    if (!system_setup(header)->has_app)
        return;

    system_state(state)->app = (struct app){ .exists = true,
                                             .limit_us = limit_us(header),
                                             .given_idle_us = system_setup(header)->idle_us };
    /* Otherwise `wait app settled` would end before the application's time is up. */
    state->patience_us = time_max(state->patience_us, limit_us(header));
}

/* Returns the last time at which the cluster is known to have served. */
static int64_t cluster_served_us(const struct state *state, int64_t now_us) {
    const struct system_state *own = system_state(state);
    if (own->writes.has_outside)
        return own->writes.client[CLIENT_OUTSIDE].last_us;
    if (own->has_clients)
        return own->writes.last_us;
    return set_is_empty(state->availability.able) ? own->app.cluster_served_us : now_us;
}

static void follow_cluster(struct app *self, const struct state *state, int64_t now_us) {
    const int64_t step_us = time_max(cluster_served_us(state, now_us) - self->cluster_served_us, 0);
    if (self->is_down && step_us <= CLUSTER_GAP_US)
        self->last.behind_us += step_us;

    self->cluster_served_us += step_us;
    self->have_led = set_or(self->have_led, state->availability.leaders);
}

/* Returns the longest outage of our clients since from_us, with any part that lies before.  It can
 * have begun much sooner than the application's, since writes that are lost do not count. */
static struct outage whole_write_outage(const struct state *state, int64_t from_us,
                                        int64_t now_us) {
    struct outage outage = state_write_outage(state, from_us, now_us);
    while (from_us > 0 && outage.length_us > 0 && outage.from_us == from_us) {
        from_us = time_max(from_us - outage.length_us, 0);
        outage = state_write_outage(state, from_us, now_us);
    }

    return outage;
}

/* Returns the length of the cluster's outage that has ended after from_us, or 0. */
static int64_t cluster_down_us(const struct state *state, int64_t from_us, int64_t now_us) {
    const struct outage outage = system_state(state)->has_clients
                                     ? whole_write_outage(state, from_us - US_PER_S, now_us)
                                     : state->availability.last_down;
    return outage.from_us + outage.length_us > from_us ? outage.length_us : 0;
}

/* Notes that it was not served until then.  An outage begins when its next turn was due. */
static void extend_outage(struct app *self, int64_t until_us) {
    struct app_outage *last = &self->last;
    if (!self->is_down) {
        const int64_t due_us = self->served_us + mean_gap_us(&self->rhythm);
        *last = (struct app_outage){ time_min(due_us, until_us), .evidence.awaited = NODE_NONE };
        self->outage_count++;
        self->is_down = true;
    }

    const int64_t more_us = time_max(until_us - last->from_us - last->length_us, 0);
    last->length_us += more_us;
    self->downtime_us = time_plus(self->downtime_us, more_us);
    self->recent[self->outage_count % APP_OUTAGES_MAX] =
        (struct app_span){ last->from_us, until_us };
}

/* Returns when the event has happened.  That is never before what is counted already. */
static int64_t happened_us(const struct app *self, const struct event *event) {
    const int64_t counted_us = time_max(self->served_us, self->last.from_us + self->last.length_us);
    return time_max(time_min(system_event(event)->printed_us, event->t_us), counted_us);
}

static void keep_worst(struct app *self) {
    const bool is_worse = self->last.is_overdue || self->last.length_us >= self->worst.length_us;
    if (is_worse && !self->worst.is_overdue)
        self->worst = self->last;
}

static void on_served(struct app *self, const struct state *state, int64_t served_us) {
    const int64_t idle_us = app_rhythm_idle_us(&self->rhythm, self->given_idle_us);
    if (!state_is_ready(state)) {
        app_rhythm_add(&self->rhythm, served_us);
    } else if (self->is_down || served_us - self->served_us > idle_us) {
        extend_outage(self, served_us);
        self->last.cluster_down_us = cluster_down_us(state, self->served_us, served_us);
        keep_worst(self);
    }

    self->is_down = false;
    self->served_us = served_us;
}

static struct app_evidence evidence_of(const struct state *state, const struct event *event) {
    const uint8_t awaited = system_event(event)->server;
    const uint8_t leader = state->availability.failovers.leader;
    struct app_evidence evidence = {
        .awaited = awaited,
        .awaits_old_leader = set_has(system_state(state)->app.have_led, awaited) &&
                             awaited != leader && !state->has_many_leaders,
        .is_of_request = system_event(event)->is_of_request,
    };

    text_copy(evidence.error, sizeof evidence.error, event->own_text);
    return evidence;
}

static void on_unserved(struct app *self, const struct state *state, const struct event *event) {
    struct app_outage *last = &self->last;
    extend_outage(self, happened_us(self, event));
    if (last->is_overdue)
        return;

    last->is_overdue = last->behind_us >= self->limit_us && app_cluster_serves(self, event->t_us);
    last->cluster_down_us = cluster_down_us(state, self->served_us, event->t_us);

    /* Just before an outage ends, its cause is gone already. */
    const struct app_evidence seen = evidence_of(state, event);
    if (last->is_overdue || seen.awaited != NODE_NONE || seen.error[0] != '\0')
        last->evidence = seen;
    keep_worst(self);
}

void app_fold(struct state *state, const struct event *event) {
    struct app *self = &system_state(state)->app;
    const enum system_event_kind kind = system_event_kind(event);
    if (!self->exists)
        return;

    follow_cluster(self, state, event->t_us);
    if (kind == SYSTEM_EVENT_APP_SERVED) {
        on_served(self, state, happened_us(self, event));
    } else if (kind == SYSTEM_EVENT_APP_UNSERVED && state_is_ready(state)) {
        on_unserved(self, state, event);
    } else if (kind == SYSTEM_EVENT_APP_EXIT) {
        self->exits++;
        self->exit_status = system_event(event)->exit_status;
        text_copy(self->last_words, sizeof self->last_words, event->own_text);
    }
}

/* ---- questions ---- */

struct app_summary app_measure(const struct state *state) {
    const struct app *self = &system_state(state)->app;
    if (!self->exists || !state_is_ready(state))
        return (struct app_summary){ .is_measured = false };

    int64_t waited_us = 0;
    for (const struct app_span *span = self->recent; span < self->recent + APP_OUTAGES_MAX; span++)
        waited_us =
            time_plus(waited_us, busy_waited_us(&state->busy, span->from_us, span->until_us));

    return (struct app_summary){
        .is_measured = true,
        .goes_on = self->is_down,
        .is_busy = self->downtime_us > 0 && busy_changes_time(waited_us, self->downtime_us),
        .downtime_us = self->downtime_us,
        .worst_us = self->worst.length_us,
        .cluster_down_us = self->worst.cluster_down_us,
        .missed_limit_us = self->worst.is_overdue ? self->limit_us : 0,
    };
}

bool app_is_served_since(const struct app *self, int64_t t_us) {
    return !self->is_down && self->served_us > time_plus(t_us, UNDER_WAY_US);
}

bool app_is_overdue(const struct app *self) {
    return self->is_down && self->worst.is_overdue;
}

bool app_cluster_serves(const struct app *self, int64_t now_us) {
    return now_us - self->cluster_served_us <= CLUSTER_GAP_US;
}

bool app_has_settled(const struct app *self, int64_t since_us, int64_t now_us) {
    /* Once the cluster is back, a stall of a few seconds must not end the application's trial. */
    const bool is_left_behind = self->is_down && self->last.behind_us > CLUSTER_GAP_US;
    const int64_t stall_us = CLUSTER_GAP_US + (is_left_behind ? self->limit_us / 10 : 0);

    return app_is_served_since(self, since_us) || app_is_overdue(self) ||
           now_us - self->cluster_served_us > stall_us;
}

bool app_was_down(const struct app *self, int64_t from_us, int64_t until_us) {
    for (int i = 0; i < APP_OUTAGES_MAX; i++) {
        if (self->recent[i].from_us < until_us && self->recent[i].until_us > from_us)
            return true;
    }

    return false;
}

/* ---- words ---- */

void app_describe_event(const struct event *event, struct text *out) {
    const struct system_event *own = system_event(event);
    const char *before_line = "its last words";

    if (system_event_kind(event) == SYSTEM_EVENT_APP_SERVED) {
        text_add(out, "your application is served");
    } else if (system_event_kind(event) == SYSTEM_EVENT_APP_EXIT) {
        text_addf(out, "your application has exited with status %u, and is started again",
                  (unsigned)own->exit_status);
    } else {
        text_add(out, "your application is not served");
        if (own->server != NODE_NONE)
            text_addf(out, "; it waits on %s", node_name(own->server));
        before_line = own->is_of_request ? "the request keeps failing" : "it keeps printing";
    }

    if (event->own_text[0] != '\0')
        text_addf(out, "; %s: %s", before_line, event->own_text);
}
