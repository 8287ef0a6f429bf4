/* Describes a session's current wait.  In order, a run waits for its nodes to start, the current
 * scenario line, the effect of the last fault, --time, and finally the last command and the
 * undecided properties.  The node kind adds details, such as which node is still starting. */
#include "runtime/session/session_wait.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/scenario/runner.h"
#include "core/trace/availability.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/engine.h"
#include "runtime/session/session.h"
#include "runtime/session/subject_session.h"

struct pending_work session_pending_work(const struct session *self) {
    const struct state *state = &self->monitor.state;
    const struct subject_session *session = subject_session_of(state->subject);
    struct pending_work pending = { .submitted_us = TIME_NEVER };

    if (session->find_pending_work != NULL)
        session->find_pending_work(state, &pending);
    return pending;
}

int64_t session_unstable_since_us(const struct session *self) {
    const struct state *state = &self->monitor.state;
    if (!state->subject->has_startup || !state_is_ready(state))
        return TIME_NEVER;

    const struct availability now = state_availability(state, self->now_us);
    if (!set_is_empty(now.leaders) && !now.has_conflict)
        return TIME_NEVER;
    return time_max(now.since_us, self->last_fault_us);
}

int64_t session_command_timeout_us(const struct state *state) {
    /* An action may take the whole wait timeout, and a graceful stop 90 s.  The margin lets those
     * limits expire first, because their messages are more precise. */
    enum { MARGIN_S = 100 };
    return time_plus(state->wait_timeout_us, MARGIN_S * US_PER_S);
}

int64_t session_command_deadline_us(const struct session *self) {
    const struct runner *runner = &self->runner;
    if (runner->stage == STAGE_EFFECT)
        return time_plus(runner->start_us, session_command_timeout_us(&self->monitor.state));
    if (runner->line_index == runner->line_count &&
        !set_is_empty(session_pending_work(self).busy_nodes))
        return time_plus(time_max(runner->done_us, self->last_fault_us),
                         session_command_timeout_us(&self->monitor.state));
    return TIME_NEVER;
}

static void describe_unstable(const struct session *self, struct text *out) {
    const struct node_set leaders = state_leaders(&self->monitor.state, self->now_us);
    /* Round down, so as not to claim more than was observed. */
    const int64_t waited_us = self->now_us - session_unstable_since_us(self);
    const struct short_text waited =
        waited_us < US_PER_S ? short_time(waited_us)
                             : short_format("%lld s", (long long)(waited_us / US_PER_S));

    if (set_is_empty(leaders))
        text_appendf(out, "no leader within %s", waited.data);
    else if (self->monitor.state.is_multi_primary)
        text_appendf(out, "the primaries %s were not all connected within %s",
                     short_names(leaders).data, waited.data);
    else
        text_appendf(out, "no single leader within %s: %s claim to be leader", waited.data,
                     short_names(leaders).data);
}

/* Describes the wait after the scenario has ended. */
static void describe_end(const struct session *self, struct session_wait *out,
                         struct text *description) {
    const struct state *state = &self->monitor.state;
    out->since_us = self->scenario_end_us;
    out->until_us = session_latest_end_us(self);

    const char *result = session_pending_work(self).result_description;
    if (result != NULL)
        text_append(description, result);
    else if (session_unstable_since_us(self) != TIME_NEVER)
        text_append(description, state->is_multi_primary ? "the primaries to connect to each other"
                                                         : "a single leader");
    else
        text_append(description, "the cluster to settle, so that the run can be checked");
}

/* Describes the wait as far as the events show it.  Returns false if there is none. */
static bool describe(const struct session *self, struct session_wait *out,
                     struct text *description) {
    const struct state *state = &self->monitor.state;
    if (!state_is_ready(state)) {
        text_append(description, "the cluster to start");
        /* The dashboard never ends a run by itself. */
        out->until_us = self->interactive ? TIME_NEVER : header_startup_timeout_us(&self->header);
        return true;
    }

    if (state->event_count == 0) {
        text_append(description, "the programs to respond to \"init\"");
        return true;
    }

    if (self->scenario_end_us != TIME_NEVER) {
        describe_end(self, out, description);
        return true;
    }

    if (runner_describe_wait(&self->runner, self->now_us, &out->since_us, &out->until_us,
                             description)) {
        out->is_scheduled = self->runner.stage == STAGE_NEXT;
        out->until_us = time_min(out->until_us, session_deadline_us(self));
        return true;
    }

    const struct pending_work pending = session_pending_work(self);
    if (self->interactive) {
        if (pending.result_description == NULL || pending.submitted_us == TIME_NEVER)
            return false;

        out->since_us = pending.submitted_us;
        text_append(description, pending.result_description);
        return true;
    }

    out->since_us = self->runner.done_us;
    if (!set_is_empty(pending.busy_nodes)) {
        text_appendf(description, "%s on %s", pending.busy_description,
                     short_names(pending.busy_nodes).data);
        out->until_us = out->since_us + state->wait_timeout_us;
        return true;
    }

    if (session_observation_end_us(self) > time_max(self->now_us, self->min_duration_us)) {
        text_append(description, "the effect of the last fault");
        out->until_us = session_observation_end_us(self);
        return true;
    }

    if (self->now_us >= self->min_duration_us) {
        text_append(description, "the end of an `expect never leader`");
        return true;
    }

    if (self->caller_wait.description != NULL) {
        text_append(description, self->caller_wait.description);
        out->since_us = self->caller_wait.since_us;
        out->until_us = self->caller_wait.until_us;
        return true;
    }

    text_append(description, "the time set by --time to pass");
    out->until_us = self->min_duration_us;
    return true;
}

void session_describe_timeout(const struct session *self, struct text *out) {
    if (self->now_us < session_command_deadline_us(self)) {
        describe_unstable(self, out);
        return;
    }

    struct session_wait unused;
    text_appendf(out, "timed out after %s waiting for ",
                 short_seconds(session_command_timeout_us(&self->monitor.state)).data);
    (void)describe(self, &unused, out);
}

bool session_current_wait(const struct session *self, struct session_wait *out) {
    *out = (struct session_wait){ .until_us = TIME_NEVER };
    struct text description = text_init(out->description, sizeof out->description);
    if (self->engine.cluster == NULL || self->engine.stopped || !describe(self, out, &description))
        return false;

    const struct pending_work pending = session_pending_work(self);
    out->is_urgent = engine_describe_delay(&self->engine, &description) || pending.is_urgent;
    text_append(&description, pending.problem);
    return true;
}
