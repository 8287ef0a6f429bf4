/* Keeps the leader from which the words for groups of nodes count.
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

/* Do `leader`, `follower` and `store leader` mean whom an earlier fault has struck?  They do in a
 * repair, in a command that completes a `revive`, and in the `wipe` of `kill leader`, `wipe
 * leader`, `revive leader`. */
static bool refers_back(const struct anchor *self, const struct command *command,
                        const struct unresolved *words) {
    const struct command_info *info = command_info_of(command);
    if (info->completes_revive != NULL)
        return self->has_revived && info->completes_revive(command);
    if (command->kind != COMMAND_WIPE)
        return command_is_repair(command) && words->delay.amount == 0;

    struct node_set struck = SET_EMPTY;
    if (who_uses(words, 1u << WHO_LEADER))
        struck = set_or(struck, self->struck_leader);
    if (who_uses(words, 1u << WHO_FOLLOWER))
        struck = set_or(struck, self->struck_follower);
    if (who_uses(words, 1u << WHO_STORE_LEADER))
        struck = set_or(struck, self->struck_store_leader);

    return !set_is_empty(struck) && set_is_empty(set_minus(struck, self->down));
}

/* Does the command single out the leader by its name, or part it from other nodes? */
static bool names_leader(const struct command *command, uint8_t leader, uint8_t nodes) {
    if (command_affects_links(command))
        return command->from == leader || command->to == leader;
    return command->kind == COMMAND_PARTITION ||
           (set_has(command->who, leader) && !set_equal(command->who, set_all(nodes)));
}

struct parts parts_now(const struct state *state) {
    const struct node_set all = set_all(state->elect.nodes);
    const struct node_set stores = state->voters.with[STANDING_STORE];
    const struct node_set electable = set_minus(state_electable(state), stores);
    const struct node_set voters = set_minus(voters_now(&state->voters), stores);
    return (struct parts){ .non_voters = set_minus(all, set_is_empty(voters) ? electable : voters),
                           .non_leaders = set_minus(all, electable) };
}

static void move_to(struct anchor *self, const struct state *state, uint8_t leader) {
    self->node = set_of(leader);
    self->term = state->node[leader].lease_term;
    self->is_deposed = false;
    self->parts = parts_now(state);
    self->apart = SET_EMPTY;
    self->stale = state->has_many_leaders
                      ? SET_EMPTY
                      : set_without(state_leaders(state, state->now_us), leader);
}

uint8_t anchor_leader(const struct anchor *self, const struct state *state, int64_t now_us) {
    const uint8_t leader = state_leader(state, now_us);
    if (state->has_many_leaders)
        return leader;

    const struct node_set spared =
        set_minus(state_leaders(state, now_us), set_or(self->node, self->stale));
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(spared, node) && state->node[node].lease_term == state->node[leader].lease_term)
            return node;
    }

    /* The anchor has been struck too, but it is the successor of those that are stale. */
    const uint8_t anchor = set_first(set_and(self->node, state_leaders(state, now_us)));
    const bool is_rival = anchor != NODE_NONE && set_has(self->stale, leader) &&
                          state->node[anchor].lease_term == state->node[leader].lease_term;
    return is_rival ? anchor : leader;
}

void anchor_aim(struct anchor *self, const struct command *command, const struct unresolved *words,
                const struct state *state, const struct who_context *now) {
    const uint8_t leader = now->leader;
    const bool is_sequel = refers_back(self, command, words);
    if (command_disturbs(command) && command_info_of(command)->completes_revive == NULL)
        self->has_revived = command->kind == COMMAND_REVIVE;
    if (who_uses(words, 1u << WHO_STORE_LEADER) && !is_sequel)
        self->struck_store_leader = now->store_leader;
    if (leader == NODE_NONE || !command_disturbs(command))
        return;

    if (set_is_empty(self->node) && who_uses(words, WHO_LEADER_WORDS))
        move_to(self, state, leader);
    if (is_sequel)
        return;

    /* The target of a command is not struck. */
    struct unresolved struck = *words;
    if (who_of_target(command, words) != 0)
        struck.who[WHO_INDEX_TARGET] = 0;

    /* While the anchor is cut off from the leader, the words go on meaning those two sides. */
    const bool says_leader = who_uses(&struck, 1u << WHO_LEADER);
    if (says_leader || names_leader(command, leader, state->elect.nodes) ||
        (who_uses(&struck, WHO_GROUP_WORDS) && !set_has(self->apart, leader)))
        move_to(self, state, leader);

    if (says_leader)
        self->struck_leader = set_of(leader);
    if (who_uses(&struck, 1u << WHO_FOLLOWER))
        self->struck_follower = who_nodes(now, 1u << WHO_FOLLOWER);
}

void anchor_apply(const struct anchor *self, const struct command *command,
                  const struct unresolved *words, struct who_context *context) {
    context->first = set_first(self->node);
    context->parts = self->parts;
    if (!refers_back(self, command, words))
        return;

    /* A target is who has the role now. */
    const uint16_t target = who_of_target(command, words);
    if (!set_is_empty(self->struck_leader) && target != 1u << WHO_LEADER)
        context->leader = set_first(self->struck_leader);
    if (!set_is_empty(self->struck_follower) && target != 1u << WHO_FOLLOWER)
        context->followers = self->struck_follower;
    if (!set_is_empty(self->struck_store_leader))
        context->store_leader = self->struck_store_leader;
}

void anchor_settle(struct anchor *self, const struct unresolved *words, const struct state *state,
                   int64_t now_us) {
    if (!set_is_empty(self->node) || !who_uses(words, WHO_LEADER_WORDS))
        return;

    const uint8_t leader = state_leader(state, now_us);
    if (leader != NODE_NONE)
        move_to(self, state, leader);
}

void anchor_event(struct anchor *self, const struct state *state) {
    const uint8_t anchor = set_first(self->node);
    const struct node_set all = set_all(state->elect.nodes);
    self->down = state_down(state);
    if (anchor == NODE_NONE)
        return;

    const struct node_set idle = set_and(self->parts.non_voters, self->parts.non_leaders);
    if (!set_is_empty(idle))
        self->parts.admitted =
            set_or(self->parts.admitted, set_and(idle, state_participants(state)));

    self->is_deposed |= !state_leads(state, anchor, state->now_us);
    self->apart = SET_EMPTY;
    if (state->node[anchor].live && cuts_any(&state->cuts))
        self->apart = set_minus(all, cuts_group(&state->cuts, all, anchor));

    for (uint8_t node = 0; node < state->elect.nodes && !set_is_empty(self->stale); node++) {
        if (!state_leads(state, node, state->now_us) || state->node[node].lease_term > self->term)
            self->stale = set_without(self->stale, node);
    }
}
