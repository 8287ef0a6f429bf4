/* Tracks the nodes that faults have hit, and examines the cluster whenever a check fails. */
#include "systems/subject/trace/failure_context.h"

#include "core/trace/cuts.h"
#include "core/trace/kinds.h"
#include "core/trace/property.h"
#include "core/trace/term.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_state.h"

static void track_faults(struct failure_context *self, const struct state *state) {
    struct node_set faulty = set_minus(set_all(state->cluster.node_count), state_running(state));
    faulty = set_union(faulty, set_union(state->partly_down, state->partly_paused));
    faulty = set_union(faulty, set_union(state->obstructed, state->faulty_disks));
    faulty = set_union(faulty, state_nodes_with_action(state));

    for (uint8_t node = 0; node < state->cluster.node_count && cuts_any(&state->cuts); node++) {
        if (!state_is_majority(state, set_with(cuts_two_way_peers(&state->cuts, node), node)))
            faulty = set_with(faulty, node);
    }

    self->faulty = set_union(self->faulty, faulty);
}

static void track_leaders(struct failure_context *self, struct node_set leaders, int64_t now_us) {
    if (set_count(leaders) != 1)
        return;

    const uint8_t leader = set_first(leaders);
    if (!set_has(self->faulty, leader)) {
        self->successor = leaders;
        self->returned_leader = SET_EMPTY;
    } else if (set_is_empty(self->returned_leader) && set_has(self->past_leaders, leader) &&
               !set_is_empty(set_minus(self->successor, self->faulty))) {
        self->returned_leader = leaders;
        self->returned_us = now_us;
    }

    self->past_leaders = set_with(self->past_leaders, leader);
}

static void track_term(struct failure_context *self, uint32_t term) {
    if (term == TERM_NONE)
        return;

    self->latest_term = term;
    self->highest_term = term > self->highest_term ? term : self->highest_term;
}

static void track_disks(struct failure_context *self, const struct state *state,
                        const struct event *event, struct node_set leaders) {
    struct node_set intact =
        set_minus(system_state(state)->system_nodes, kinds_non_members(&state->voters.kinds));
    for (uint8_t id = 0; id < state->cluster.node_count; id++) {
        const struct state_node *node = &state->node[id];
        self->had_empty_leader |= set_has(leaders, id) && node->started_with_empty_disk;
        self->had_restored_leader |= set_has(leaders, id) && node->started_from_backup;
        intact = node->started_with_empty_disk ? set_without(intact, id) : intact;
    }

    self->was_all_wiped |= set_is_empty(intact);
    self->was_rolled_back |= system_event_kind(event) == SYSTEM_EVENT_RESTORED;
}

/* If all running voters are connected and have a leader, the system has done without the others:
 * Galera, for example, no longer counts a member that was shut down. */
static void count_voters(struct failure_context *self, const struct state *state, bool has_leader) {
    const struct node_set voters = state_voters(state);
    const struct node_set left = set_intersect(state_main_component(state), voters);
    if (state_is_majority(state, left) ||
        (has_leader && set_equal(left, set_intersect(state_running(state), voters))))
        return;

    self->voters = voters;
    self->voters_left = left;
}

void failure_context_handle_event(struct state *state, const struct event *event, bool is_failure) {
    struct system_state *system = system_state(state);
    struct failure_context *self = &system->failure;
    if (!state_is_ready(state))
        return;

    const struct node_set leaders =
        set_intersect(state_system_availability(state)->leaders, state_running(state));
    track_faults(self, state);
    if (event->kind == EVENT_COMMAND && event->command.kind == COMMAND_SHUTDOWN)
        self->faulty = set_union(self->faulty, event->command.nodes);
    if (!system->writes.is_multi_primary)
        track_leaders(self, leaders, event->t_us);
    if (set_count(leaders) == 1)
        track_term(self, state->node[set_first(leaders)].term);
    if (!self->has_failed)
        track_disks(self, state, event, leaders);
    if (!is_failure)
        return;

    /* A lost majority stops a system, but does not explain why it did something unsafe. */
    if (!self->has_failed &&
        !(event->kind == EVENT_VIOLATION && property_is_safety(event->property)))
        count_voters(self, state, !set_is_empty(leaders));
    self->has_failed = true;
    self->had_stuck_client |= health_client_is_stuck(state);
    self->was_leaderless |= set_is_empty(leaders) || state_store_is_unavailable(state);
}
