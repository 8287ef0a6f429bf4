/* Tracks the leader to which group selectors are relative.
 *
 * A repair is a command that ends a fault: `revive`, `resume`, `heal`, `disk ... works`, `clock ...
 * resync`, or a delay, loss or drift of 0.
 */
#include "core/scenario/anchor.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/voters.h"

/* Returns true if `leader`, `follower` and `store leader` refer to the target of an earlier fault.
 * They do in a repair, in a command that completes a `revive`, and in the `wipe` of the sequence
 * `kill leader`, `wipe leader`, `revive leader`. */
static bool refers_to_earlier_target(const struct anchor *self, const struct command *command,
                                     const struct unresolved_args *selectors) {
    const struct command_info *info = command_info_of(command);
    if (info->completes_revive != NULL)
        return self->has_revived && info->completes_revive(command);
    if (!command_has_trait(command, FOLLOWS_STOP))
        return command_is_repair(command) && selectors->delay.amount == 0;

    struct node_set targeted = SET_EMPTY;
    if (selectors_in_use(selectors, 1u << SELECTOR_LEADER))
        targeted = set_union(targeted, self->targeted_leader);
    if (selectors_in_use(selectors, 1u << SELECTOR_FOLLOWER))
        targeted = set_union(targeted, self->targeted_follower);
    if (selectors_in_use(selectors, 1u << SELECTOR_STORE_LEADER))
        targeted = set_union(targeted, self->targeted_store_leader);

    return !set_is_empty(targeted) && set_is_empty(set_minus(targeted, self->down));
}

/* Returns true if the command names the leader explicitly or partitions the cluster. */
static bool targets_leader(const struct command *command, uint8_t leader, uint8_t nodes) {
    if (command_affects_links(command))
        return command->from == leader || command->to == leader;
    return command->kind == COMMAND_PARTITION ||
           (set_has(command->nodes, leader) && !set_equal(command->nodes, set_all(nodes)));
}

struct participation participation_current(const struct state *state) {
    const struct node_set all = set_all(state->cluster.node_count);
    const struct node_set stores = state->voters.by_status[VOTER_STATUS_STORE];
    const struct node_set electable = set_minus(state_electable(state), stores);
    const struct node_set voters = set_minus(voters_current(&state->voters), stores);
    return (struct participation){ .non_voters =
                                       set_minus(all, set_is_empty(voters) ? electable : voters),
                                   .non_leaders = set_minus(all, electable) };
}

static void move_to(struct anchor *self, const struct state *state, uint8_t leader) {
    self->node = set_of(leader);
    self->term = state->node[leader].lease_term;
    self->is_deposed = false;
    self->participation = participation_current(state);
    self->partitioned = SET_EMPTY;
    self->stale = state->is_multi_primary
                      ? SET_EMPTY
                      : set_without(state_leaders(state, state->now_us), leader);
}

uint8_t anchor_leader(const struct anchor *self, const struct state *state, int64_t now_us) {
    const uint8_t leader = state_leader(state, now_us);
    if (state->is_multi_primary)
        return leader;

    const struct node_set untargeted =
        set_minus(state_leaders(state, now_us), set_union(self->node, self->stale));
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(untargeted, node) &&
            state->node[node].lease_term == state->node[leader].lease_term)
            return node;
    }

    /* The anchor was targeted too, but it is newer than the stale leaders. */
    const uint8_t anchor = set_first(set_intersect(self->node, state_leaders(state, now_us)));
    const bool is_competing = anchor != NODE_NONE && set_has(self->stale, leader) &&
                              state->node[anchor].lease_term == state->node[leader].lease_term;
    return is_competing ? anchor : leader;
}

void anchor_handle_command(struct anchor *self, const struct command *command,
                           const struct unresolved_args *selectors, const struct state *state,
                           const struct selector_context *current) {
    const uint8_t leader = current->leader;
    const bool is_follow_up = refers_to_earlier_target(self, command, selectors);
    if (command_disturbs(command) && command_info_of(command)->completes_revive == NULL)
        self->has_revived = command->kind == COMMAND_REVIVE;
    if (selectors_in_use(selectors, 1u << SELECTOR_STORE_LEADER) && !is_follow_up)
        self->targeted_store_leader = current->store_leader;
    if (leader == NODE_NONE || !command_disturbs(command))
        return;

    if (set_is_empty(self->node) && selectors_in_use(selectors, SELECTORS_NEED_LEADER))
        move_to(self, state, leader);
    if (is_follow_up)
        return;

    /* The command's target argument is not affected by the fault. */
    struct unresolved_args targeted = *selectors;
    if (command_target_selector(command, selectors) != 0)
        targeted.selectors[NODE_LIST_TARGET] = 0;

    /* While the anchor is partitioned from the leader, group selectors keep referring to the two
     * sides of that partition. */
    const bool uses_leader =
        selectors_in_use(&targeted, 1u << SELECTOR_LEADER) ||
        (state->is_store && selectors_in_use(&targeted, 1u << SELECTOR_STORE_LEADER));
    if (uses_leader || targets_leader(command, leader, state->cluster.node_count) ||
        (selectors_in_use(&targeted, SELECTORS_GROUP) && !set_has(self->partitioned, leader)))
        move_to(self, state, leader);

    if (uses_leader)
        self->targeted_leader = set_of(leader);
    if (selectors_in_use(&targeted, 1u << SELECTOR_FOLLOWER))
        self->targeted_follower = selectors_resolve(current, 1u << SELECTOR_FOLLOWER);
}

void anchor_adjust_context(const struct anchor *self, const struct command *command,
                           const struct unresolved_args *selectors,
                           struct selector_context *context) {
    context->anchor = set_first(self->node);
    context->participation = self->participation;
    if (!refers_to_earlier_target(self, command, selectors))
        return;

    /* A target argument always resolves to the current holder of the role. */
    const uint16_t target = command_target_selector(command, selectors);
    if (!set_is_empty(self->targeted_leader) && target != 1u << SELECTOR_LEADER)
        context->leader = set_first(self->targeted_leader);
    if (!set_is_empty(self->targeted_follower) && target != 1u << SELECTOR_FOLLOWER)
        context->followers = self->targeted_follower;
    if (!set_is_empty(self->targeted_store_leader))
        context->store_leader = self->targeted_store_leader;
}

void anchor_handle_condition(struct anchor *self, const struct unresolved_args *selectors,
                             const struct state *state, int64_t now_us) {
    if (!set_is_empty(self->node) || !selectors_in_use(selectors, SELECTORS_NEED_LEADER))
        return;

    const uint8_t leader = state_leader(state, now_us);
    if (leader != NODE_NONE)
        move_to(self, state, leader);
}

void anchor_handle_event(struct anchor *self, const struct state *state) {
    const uint8_t anchor = set_first(self->node);
    const struct node_set all = set_all(state->cluster.node_count);
    self->down = state_down(state);
    if (anchor == NODE_NONE)
        return;

    const struct node_set passive =
        set_intersect(self->participation.non_voters, self->participation.non_leaders);
    if (!set_is_empty(passive))
        self->participation.admitted = set_union(self->participation.admitted,
                                                 set_intersect(passive, state_participants(state)));

    self->is_deposed |= !state_is_leader(state, anchor, state->now_us);
    self->partitioned = SET_EMPTY;
    if (state->node[anchor].live && cuts_any(&state->cuts))
        self->partitioned = set_minus(all, cuts_group(&state->cuts, all, anchor));

    for (uint8_t node = 0; node < state->cluster.node_count && !set_is_empty(self->stale); node++) {
        if (!state_is_leader(state, node, state->now_us) ||
            state->node[node].lease_term > self->term)
            self->stale = set_without(self->stale, node);
    }
}
