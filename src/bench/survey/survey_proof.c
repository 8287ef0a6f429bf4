/* Follows the impacts of a fault, and the node that led before it. */
#include "bench/survey/survey_proof.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/recovery.h"
#include "core/tell/event_words.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/work.h"

void survey_proof_begin(struct survey_proof *self, const struct state *state, uint8_t leader) {
    *self = (struct survey_proof){ .old = leader,
                                   .fate = leader != NODE_NONE ? FATE_STAYED : FATE_UNKNOWN,
                                   .fate_us = state->now_us };
}

/* Is a node that does not lead really back?  A copy of a service is as soon as it waits its turn.
 */
static bool takes_part(const struct state *state, uint8_t node) {
    int64_t again_us = TIME_NEVER;
    if (state->subject == &subject_service)
        return !state->node[node].paused &&
               text_equal(state->node[node].role_name, ROLE_NAME_STANDBY);

    return recovery_is_ready(state, set_of(node), state->now_us, &again_us);
}

static enum survey_fate fate_now(const struct survey_proof *self, const struct state *state) {
    const struct state_node *old = &state->node[self->old];
    const struct node_set leaders = state_leaders(state, state->now_us);
    if (!old->live)
        return FATE_DOWN;
    if (!set_has(leaders, self->old))
        return takes_part(state, self->old) ? FATE_BACK : FATE_NOT_BACK;
    if (state_leaders_conflict(state, leaders))
        return FATE_LEADS_TOO;

    return self->was_deposed ? FATE_LEADS_AGAIN : FATE_STAYED;
}

void survey_proof_event(struct survey_proof *self, const struct state *state,
                        const struct event *event) {
    const bool has_node = event->node < state->elect.nodes;
    const bool is_fenced = has_node && state->node[event->node].stop_cause == STOP_BY_PEER;
    if (event->kind != EVENT_STOP || !is_fenced)
        impacts_event(&self->impacts, event, has_node && state->node[event->node].began_empty);
    if (self->old == NODE_NONE)
        return;

    const enum survey_fate fate = fate_now(self, state);
    if (fate != self->fate)
        self->fate_us = event->t_us;
    self->fate = fate;
    self->was_deposed |= fate != FATE_STAYED && fate != FATE_LEADS_TOO;
    text_copy(self->role, sizeof self->role, state->node[self->old].role_name);
}

const char *survey_fate_key(enum survey_fate fate) {
    static const char *const keys[] = {
        [FATE_UNKNOWN] = "unknown",
        [FATE_STAYED] = "stayed",
        [FATE_LEADS_AGAIN] = "leads-again",
        [FATE_LEADS_TOO] = "leads-too",
        [FATE_BACK] = "back",
        [FATE_NOT_BACK] = "not-back",
        [FATE_DOWN] = "down",
    };

    return keys[fate];
}

/* Appends when the present fate began. */
static void add_since(const struct survey_proof *self, const char *origin, int64_t origin_us,
                      struct text *out) {
    if (self->fate_us < origin_us)
        text_addf(out, " before %s", origin);
    else
        text_addf(out, " %s after %s", short_seconds(self->fate_us - origin_us).data, origin);
}

void survey_proof_describe_fate(const struct survey_proof *self, const char *noun,
                                const char *origin, int64_t origin_us, struct text *out) {
    if (self->fate == FATE_UNKNOWN)
        return;

    text_addf(out, "The %s%s %s ", self->fate == FATE_STAYED ? "" : "old ", noun,
              node_name(self->old));
    switch (self->fate) {
    case FATE_STAYED:
        text_add(out, "kept its role");
        break;
    case FATE_LEADS_AGAIN:
        text_addf(out, "had that role again");
        add_since(self, origin, origin_us, out);
        break;
    case FATE_LEADS_TOO:
        text_addf(out, "ended with that role, beside a rival");
        break;
    case FATE_BACK:
        text_addf(out, "was back as %s%s", role_article(self->role), self->role);
        add_since(self, origin, origin_us, out);
        break;
    case FATE_NOT_BACK:
        text_addf(out, "had not rejoined at the end (its role: `%s`)", self->role);
        break;
    case FATE_DOWN:
        text_add(out, "was down at the end");
        break;
    case FATE_UNKNOWN:
        UNREACHABLE();
    }

    text_add_char(out, '.');
}
