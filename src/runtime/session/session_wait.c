/* Puts into words what a session waits for.  In the order of a run, that is the start of its nodes,
 * the current line of its scenario, the effect of the last fault, the time of --time, and at its
 * end the last command and the properties that are still open.  The kind of node adds what only it
 * knows, such as which node is still starting. */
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

struct unfinished session_unfinished(const struct session *self) {
    const struct state *state = &self->monitor.state;
    const struct subject_session *session = subject_session_of(state->subject);
    struct unfinished unfinished = { .asked_us = TIME_NEVER };

    if (session->find_unfinished != NULL)
        session->find_unfinished(state, &unfinished);
    return unfinished;
}

int64_t session_unsettled_us(const struct session *self) {
    const struct state *state = &self->monitor.state;
    if (!state->subject->has_start_up || !state_is_ready(state))
        return TIME_NEVER;

    const struct availability now = state_availability(state, self->now_us);
    if (!set_is_empty(now.leaders) && !now.are_rivals)
        return TIME_NEVER;
    return time_max(now.since_us, self->faulted_us);
}

/* An action may take the run's whole timeout, and a graceful stop 90 s.  The margin lets these
 * limits expire first, because their messages are more precise. */
static int64_t command_timeout_us(const struct session *self) {
    enum { MARGIN_S = 100 };
    return time_plus(self->monitor.state.patience_us, MARGIN_S * US_PER_S);
}

int64_t session_command_deadline_us(const struct session *self) {
    const struct player *player = &self->player;
    if (player->stage == STAGE_EFFECT)
        return time_plus(player->start_us, command_timeout_us(self));
    if (player->index == player->count && !set_is_empty(session_unfinished(self).busy))
        return time_plus(time_max(player->done_us, self->faulted_us), command_timeout_us(self));
    return TIME_NEVER;
}

static void describe_unsettled(const struct session *self, struct text *out) {
    const struct node_set leaders = state_leaders(&self->monitor.state, self->now_us);
    /* It is rounded down, or the sentence would claim more than was seen. */
    const int64_t waited_us = self->now_us - session_unsettled_us(self);
    const struct short_text waited =
        waited_us < US_PER_S ? short_time(waited_us)
                             : short_format("%lld s", (long long)(waited_us / US_PER_S));

    if (set_is_empty(leaders))
        text_addf(out, "no leader within %s", waited.data);
    else if (self->monitor.state.has_many_leaders)
        text_addf(out, "the primaries %s were not all connected within %s",
                  short_names(leaders).data, waited.data);
    else
        text_addf(out, "no single leader within %s: %s claim to lead", waited.data,
                  short_names(leaders).data);
}

/* Describes the wait at the end of a run, when its scenario is over. */
static void describe_end(const struct session *self, struct session_wait *out, struct text *what) {
    const struct state *state = &self->monitor.state;
    out->since_us = self->over_us;
    out->until_us = session_end_us(self);

    const char *result = session_unfinished(self).result;
    if (result != NULL)
        text_add(what, result);
    else if (session_unsettled_us(self) != TIME_NEVER)
        text_add(what,
                 state->has_many_leaders ? "primaries that reach each other" : "a single leader");
    else
        text_add(what, "the cluster to settle, so that the run can be checked");
}

/* Describes the wait as far as the events show it.  Returns false if there is none. */
static bool describe(const struct session *self, struct session_wait *out, struct text *what) {
    const struct state *state = &self->monitor.state;
    if (!state_is_ready(state)) {
        text_add(what, "the cluster to start");
        /* The dashboard never ends a run by itself. */
        out->until_us = self->interactive ? TIME_NEVER : header_start_us(&self->header);
        return true;
    }

    if (state->events == 0) {
        text_add(what, "the programs to answer \"init\"");
        return true;
    }

    if (self->over_us != TIME_NEVER) {
        describe_end(self, out, what);
        return true;
    }

    if (player_wait(&self->player, self->now_us, &out->since_us, &out->until_us, what)) {
        out->is_planned = self->player.stage == STAGE_NEXT;
        out->until_us = time_min(out->until_us, session_give_up_us(self));
        return true;
    }

    const struct unfinished unfinished = session_unfinished(self);
    if (self->interactive) {
        if (unfinished.result == NULL || unfinished.asked_us == TIME_NEVER)
            return false;

        out->since_us = unfinished.asked_us;
        text_add(what, unfinished.result);
        return true;
    }

    out->since_us = self->player.done_us;
    if (!set_is_empty(unfinished.busy)) {
        text_addf(what, "%s on %s", unfinished.busy_until, short_names(unfinished.busy).data);
        out->until_us = out->since_us + state->patience_us;
        return true;
    }

    if (session_observed_us(self) > time_max(self->now_us, self->for_us)) {
        text_add(what, "the effect of the last fault");
        out->until_us = session_observed_us(self);
        return true;
    }

    if (self->now_us >= self->for_us) {
        text_add(what, "the end of an `expect never leader`");
        return true;
    }

    if (self->caller_wait.what != NULL) {
        text_add(what, self->caller_wait.what);
        out->since_us = self->caller_wait.since_us;
        out->until_us = self->caller_wait.until_us;
        return true;
    }

    text_add(what, "the end of the time that --time gives");
    out->until_us = self->for_us;
    return true;
}

void session_describe_timeout(const struct session *self, struct text *out) {
    if (self->now_us < session_command_deadline_us(self)) {
        describe_unsettled(self, out);
        return;
    }

    struct session_wait unused;
    text_addf(out, "timed out after %s waiting for ", short_seconds(command_timeout_us(self)).data);
    (void)describe(self, &unused, out);
}

bool session_wait(const struct session *self, struct session_wait *out) {
    *out = (struct session_wait){ .until_us = TIME_NEVER };
    struct text what = text_in(out->what, sizeof out->what);
    if (self->engine.cluster == NULL || self->engine.stopped || !describe(self, out, &what))
        return false;

    const struct unfinished unfinished = session_unfinished(self);
    out->is_urgent = engine_describe_delay(&self->engine, &what) || unfinished.is_urgent;
    text_add(&what, unfinished.trouble);
    return true;
}
