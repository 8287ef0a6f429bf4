/* Nobody sees which copy has claimed a job that never begins.  So the holder is the copy that ran
 * the last one, and where copies take turns it may be any. */
#include "systems/subject/trace/job_exemptions.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/commands.h"
#include "systems/subject/trace/state.h"

enum { HOLDER_JOBS = 3 }; /* a copy that has run so many in a row holds the schedule */

/* ---- the faults ---- */

/* It is not known which node of the store a copy uses, so it needs them all. */
static bool is_cut_off(const struct state *state, uint8_t node) {
    const struct node_set reached = set_and(cuts_mutual(&state->cuts, node), state_awake(state));
    if (set_has(state->obstructed, node) ||
        system_state(state)->work.copy[node].unanswered_us != TIME_NEVER)
        return true;

    return set_is_empty(state_store(state)) ? !state_is_majority(state, reached)
                                            : !set_is_empty(set_minus(state_store(state), reached));
}

static bool is_struck(const struct state *state, uint8_t node) {
    const struct state_node *own = &state->node[node];
    if (!own->live)
        return own->stop_cause != STOP_SHUTDOWN && own->stop_cause != STOP_EXIT;
    return own->paused || is_cut_off(state, node);
}

/* A job that was claimed by a wrong clock is missed only when the true time gets there. */
static void on_clock(struct job_faults *self, const struct state *state) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const int64_t offset_us = state->clock_offset_us[i];
        self->step_us = time_max(self->step_us, time_max(offset_us, time_minus(0, offset_us)));
    }

    self->clock = (struct job_excuse){ EXCUSE_CLOCK, time_plus(state->now_us, self->step_us) };
}

struct node_set job_faults_follow(struct job_faults *self, const struct state *state,
                                  const struct command *command) {
    const struct node_set store = state_store(state), before = self->struck;
    struct node_set struck = SET_EMPTY;
    for (uint8_t i = 0; i < state->elect.nodes; i++)
        struck = is_struck(state, i) ? set_with(struck, i) : struck;

    const struct node_set ailing = set_or(set_or(struck, state_stuck_disks(state)),
                                          set_or(state_revivable(state), state_resumable(state)));
    self->lacks_store = state_store_is_away(state) || !set_is_empty(set_and(store, ailing));
    self->struck = set_minus(struck, store);
    self->able = set_minus(state_live(state), set_or(struck, store));

    if (command != NULL && command->kind == COMMAND_CLOCK)
        on_clock(self, state);

    struct node_set hit = set_minus(self->struck, before);
    if (command != NULL && system_command_kind(command) == SYSTEM_COMMAND_RESET)
        hit = set_minus(set_with(set_of(command->from), command->to), store);

    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (set_has(set_or(hit, before), i))
            self->of_copy[i] = (struct job_excuse){ EXCUSE_HOLDER, state->now_us };
    }

    return hit;
}

/* ---- one schedule ---- */

void job_holder_set(struct job_holder *self, uint8_t node) {
    self->streak = node == self->node ? self->streak + 1 : 1;
    self->node = node;
}

void job_holder_follow(struct job_holder *self, const struct job_faults *faults,
                       struct node_set hit, int64_t now_us) {
    const bool is_none_left = set_is_empty(faults->able) && !set_is_empty(faults->struck);
    if (!set_is_empty(hit))
        self->others = (struct job_excuse){ EXCUSE_HOLDER, now_us };

    /* A copy may go on waiting for a store that is back. */
    const bool is_hindered = set_has(faults->struck, self->node) || is_none_left;
    const bool lacked_store = self->own.kind == EXCUSE_STORE && self->own.until_us == TIME_NEVER;
    if (faults->lacks_store || (lacked_store && is_hindered))
        self->own = (struct job_excuse){ EXCUSE_STORE, TIME_NEVER };
    else if (is_hindered)
        self->own = (struct job_excuse){ EXCUSE_HOLDER, TIME_NEVER };
    else if (set_has(hit, self->node))
        self->own = self->others;
    else
        self->own.until_us = time_min(self->own.until_us, now_us);
}

void job_holder_shut_down(struct job_holder *self, struct node_set copies, int64_t worked_us) {
    if (self->own.until_us <= worked_us)
        self->own = (struct job_excuse){ .kind = EXCUSE_NONE };
    if (self->others.until_us <= worked_us)
        self->others = (struct job_excuse){ .kind = EXCUSE_NONE };
    if (set_has(copies, self->node))
        self->streak = 0;
}

static struct job_excuse later(struct job_excuse one, struct job_excuse other) {
    return other.until_us > one.until_us ? other : one;
}

struct job_excuse job_holder_excuse(const struct job_holder *self,
                                    const struct job_faults *faults) {
    const struct job_excuse excuse = later(self->own, faults->clock);
    return self->streak < HOLDER_JOBS ? later(excuse, self->others) : excuse;
}

struct job_excuse job_holder_excuse_of(const struct job_holder *self,
                                       const struct job_faults *faults, uint8_t node) {
    const struct job_excuse excuse = later(faults->of_copy[node], faults->clock);
    return self->own.kind == EXCUSE_STORE ? later(self->own, excuse) : excuse;
}
