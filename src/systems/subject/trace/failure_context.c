/* Tracks the nodes that faults have hit, and examines the cluster whenever a check fails. */
#include "systems/subject/trace/failure_context.h"

#include "core/base/time.h"
#include "core/trace/cuts.h"
#include "core/trace/kinds.h"
#include "core/trace/property.h"
#include "core/trace/state_faults.h"
#include "core/trace/term.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"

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

/* ---- the majority ---- */

struct node_set failure_context_main_group(const struct state *state) {
    struct cuts cuts = state_effective_cuts(state);
    for (uint8_t node = 0; node < cuts.node_count && !set_is_empty(state->obstructed); node++)
        cuts.blocked[node] = set_union(
            cuts.blocked[node],
            set_without(packet_rules_blocking_all(&system_state(state)->packet_rules, set_of(node)),
                        node));
    return state_largest_group(state, &cuts, health_surviving_nodes(state));
}

static struct node_set running_leaders(const struct state *state) {
    return set_intersect(state_system_availability(state)->leaders, state_running(state));
}

bool failure_context_lacks_majority(const struct state *state) {
    const struct system_state *system = system_state(state);
    const struct node_set group = failure_context_main_group(state);
    if (state_is_majority(state, group) || state->minority_elects)
        return false;

    const int64_t lost_us = system->failure.majority_lost_us;
    const bool has_served =
        !system->has_clients ||
        (lost_us > 0 && system->writes.last_us > time_plus(lost_us, WRITES_GAP_US));
    return !has_served || set_is_empty(running_leaders(state)) ||
           state_count_votes(state, group) <
               state_count_votes(state, health_surviving_nodes(state));
}

/* `state` does not include the current event yet, so a change dates from the previous one. */
static void track_majority(struct failure_context *self, const struct state *state) {
    const struct node_set group = failure_context_main_group(state);
    if (state_is_majority(state, group))
        self->majority_lost_us = 0;
    else if (self->majority_lost_us == 0)
        self->majority_lost_us = self->previous_us;
    self->previous_us = state->now_us;

    self->had_no_majority |= self->majority_lost_us > 0;
    self->was_all_down |= set_is_empty(group);
}

/* A lost majority stops a system.  It does not explain why the system did something unsafe, or was
 * slow at something that needs no leader. */
static bool may_need_majority(const struct event *failure) {
    if (failure->kind != EVENT_VIOLATION)
        return failure->kind != EVENT_EXPECT || failure->is_leaderless ||
               failure->span_from_us >= failure->span_until_us;

    const enum property property = (enum property)failure->property;
    return !property_is_safety(property) &&
           (property == PROPERTY_DOWNTIME_LIMIT ||
            (property_info(property)->traits & (IS_LIVENESS | GUARDS_DATA)) != 0);
}

void failure_context_handle_event(struct state *state, const struct event *event, bool is_failure) {
    struct system_state *system = system_state(state);
    struct failure_context *self = &system->failure;
    if (!state_is_ready(state))
        return;

    const struct node_set leaders = running_leaders(state);
    track_faults(self, state);
    track_majority(self, state);
    self->had_restart |= (event->kind == EVENT_START && event->revived) ||
                         system_event_kind(event) == SYSTEM_EVENT_SERVER ||
                         system_event_kind(event) == SYSTEM_EVENT_SERVER_EXIT;
    if (event->kind == EVENT_COMMAND && event->command.kind == COMMAND_SHUTDOWN)
        self->faulty = set_union(self->faulty, event->command.nodes);
    if (state->link_faults != 0)
        self->successor = SET_EMPTY; /* a slow or lossy link may cost it the lead */
    else if (!system->writes.is_multi_primary)
        track_leaders(self, leaders, event->t_us);
    if (set_count(leaders) == 1)
        track_term(self, state->node[set_first(leaders)].term);
    if (!self->has_failed)
        track_disks(self, state, event, leaders);
    if (!is_failure)
        return;

    if (!self->has_failed && may_need_majority(event) && failure_context_lacks_majority(state)) {
        self->voters = state_voters(state);
        self->voters_left = set_intersect(failure_context_main_group(state), self->voters);
    }
    self->has_failed = true;
    self->had_stuck_client |= health_client_is_stuck(state);
    self->was_leaderless |= set_is_empty(leaders) || state_store_is_unavailable(state);
}
