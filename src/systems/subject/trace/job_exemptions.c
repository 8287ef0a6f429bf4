/* Decides when a skipped job is exempt.  The owner of a job that never begins is unknown, so the
 * holder is the instance that ran the last job, or any instance if they alternate. */
#include "systems/subject/trace/job_exemptions.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_state.h"

enum { HOLDER_JOBS = 3 }; /* consecutive jobs that make an instance the holder */

/* ---- faults ---- */

/* It is unknown which store node an instance uses, so it must reach all of them. */
static bool is_partitioned(const struct state *state, uint8_t node) {
    const struct node_set reached =
        set_intersect(cuts_two_way_peers(&state->cuts, node), state_running(state));
    if (set_has(state->obstructed, node) ||
        system_state(state)->work.instance[node].store_wait_since_us != TIME_NEVER)
        return true;

    return set_is_empty(state_store_nodes(state))
               ? !state_is_majority(state, reached)
               : !set_is_empty(set_minus(state_store_nodes(state), reached));
}

static bool is_faulted(const struct state *state, uint8_t node) {
    const struct state_node *status = &state->node[node];
    if (!status->live)
        return status->stop_cause != STOP_SHUTDOWN && status->stop_cause != STOP_EXIT;
    return status->paused || is_partitioned(state, node);
}

/* A job claimed under a wrong clock is missed only when the true time catches up. */
static void on_clock(struct job_faults *self, const struct state *state) {
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const int64_t offset_us = state->clock_offset_us[i];
        self->max_clock_offset_us =
            time_max(self->max_clock_offset_us, time_max(offset_us, time_minus(0, offset_us)));
    }

    self->clock = (struct job_exemption){ EXEMPTION_CLOCK,
                                          time_plus(state->now_us, self->max_clock_offset_us) };
}

struct node_set job_faults_update(struct job_faults *self, const struct state *state,
                                  const struct command *command) {
    const struct node_set store = state_store_nodes(state), before = self->faulted;
    struct node_set faulted = SET_EMPTY;
    for (uint8_t i = 0; i < state->cluster.node_count; i++)
        faulted = is_faulted(state, i) ? set_with(faulted, i) : faulted;

    const struct node_set impaired =
        set_union(set_union(faulted, state_stuck_disks(state)),
                  set_union(state_revivable(state), state_resumable(state)));
    self->is_store_unavailable =
        state_store_is_unavailable(state) || !set_is_empty(set_intersect(store, impaired));
    self->faulted = set_minus(faulted, store);
    self->healthy = set_minus(state_live(state), set_union(faulted, store));

    if (command != NULL && command->kind == COMMAND_CLOCK)
        on_clock(self, state);

    struct node_set newly_faulted = set_minus(self->faulted, before);
    if (command != NULL && system_command_kind(command) == SYSTEM_COMMAND_RESET)
        newly_faulted = set_minus(set_with(set_of(command->from), command->to), store);

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (set_has(set_union(newly_faulted, before), i))
            self->of_instance[i] = (struct job_exemption){ EXEMPTION_HOLDER, state->now_us };
    }

    return newly_faulted;
}

/* ---- one schedule ---- */

void job_holder_begin_job(struct job_holder *self, uint8_t node) {
    self->consecutive_jobs = node == self->node ? self->consecutive_jobs + 1 : 1;
    self->node = node;
}

void job_holder_update(struct job_holder *self, const struct job_faults *faults,
                       struct node_set newly_faulted, int64_t now_us) {
    const bool is_none_left = set_is_empty(faults->healthy) && !set_is_empty(faults->faulted);
    if (!set_is_empty(newly_faulted))
        self->any_instance = (struct job_exemption){ EXEMPTION_HOLDER, now_us };

    /* An instance may keep waiting after the store has recovered. */
    const bool is_blocked = set_has(faults->faulted, self->node) || is_none_left;
    const bool was_store_unavailable =
        self->current.kind == EXEMPTION_STORE && self->current.until_us == TIME_NEVER;
    if (faults->is_store_unavailable || (was_store_unavailable && is_blocked))
        self->current = (struct job_exemption){ EXEMPTION_STORE, TIME_NEVER };
    else if (is_blocked)
        self->current = (struct job_exemption){ EXEMPTION_HOLDER, TIME_NEVER };
    else if (set_has(newly_faulted, self->node))
        self->current = self->any_instance;
    else
        self->current.until_us = time_min(self->current.until_us, now_us);
}

void job_holder_handle_shutdown(struct job_holder *self, struct node_set instances,
                                int64_t last_job_us) {
    if (self->current.until_us <= last_job_us)
        self->current = (struct job_exemption){ .kind = EXEMPTION_NONE };
    if (self->any_instance.until_us <= last_job_us)
        self->any_instance = (struct job_exemption){ .kind = EXEMPTION_NONE };
    if (set_has(instances, self->node))
        self->consecutive_jobs = 0;
}

static struct job_exemption latest_of(struct job_exemption one, struct job_exemption other) {
    return other.until_us > one.until_us ? other : one;
}

struct job_exemption job_holder_exemption(const struct job_holder *self,
                                          const struct job_faults *faults) {
    const struct job_exemption exemption = latest_of(self->current, faults->clock);
    return self->consecutive_jobs < HOLDER_JOBS ? latest_of(exemption, self->any_instance)
                                                : exemption;
}

struct job_exemption job_holder_exemption_for_node(const struct job_holder *self,
                                                   const struct job_faults *faults, uint8_t node) {
    const struct job_exemption exemption = latest_of(faults->of_instance[node], faults->clock);
    return self->current.kind == EXEMPTION_STORE ? latest_of(self->current, exemption) : exemption;
}
