/* Places the external client on one side of a partition. */
#include "systems/network/external_client.h"

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

static struct node_set client_side(const struct cuts *cuts,
                                   struct external_client_placement placement) {
    struct node_set side[NODES_MAX], chosen = SET_EMPTY;
    const struct node_set excluded = set_union(placement.isolated, cuts->unplugged);
    const uint8_t count = cuts_split_into_groups(cuts, side);

    for (uint8_t i = 0; i < count; i++) {
        if (set_count(side[i]) == 1 && set_has(excluded, set_first(side[i])))
            continue;

        const int size_difference = set_count(side[i]) - set_count(chosen);
        if (size_difference > 0 || (size_difference == 0 && set_has(chosen, placement.leader)))
            chosen = side[i];
    }

    return chosen;
}

/* Returns the nodes that the client can reach.  The client is on the largest side, ignoring single
 * nodes that were isolated or unplugged.  Ties go to a side without the leader, then to the first.
 * In each direction, it reaches whatever any node on its side reaches. */
static struct external_client_reachability
compute_reachability(const struct cuts *cuts, struct external_client_placement placement) {
    const struct node_set chosen = client_side(cuts, placement);
    struct external_client_reachability reach = { SET_EMPTY, SET_EMPTY };

    for (uint8_t node = 0; node < cuts->node_count; node++) {
        for (uint8_t local = 0; local < cuts->node_count; local++) {
            if (set_has(chosen, local) && cuts_can_reach(cuts, local, node))
                reach.to = set_with(reach.to, node);
            if (set_has(chosen, local) && cuts_can_reach(cuts, node, local))
                reach.from = set_with(reach.from, node);
        }
    }

    return reach;
}

void external_client_init(struct external_client *self, uint8_t nodes) {
    *self = (struct external_client){ .placement.leader = NODE_NONE,
                                      .reach = { set_all(nodes), set_all(nodes) } };
}

void external_client_update(struct external_client *self, const struct cuts *cuts,
                            const struct command *command, uint8_t leader) {
    /* Do not update the leader at each cut, or the client would change sides after a failover. */
    if (!self->had_cuts || command->kind == COMMAND_PARTITION)
        self->placement = (struct external_client_placement){ SET_EMPTY, leader };
    if (command->kind == COMMAND_ISOLATE)
        self->placement.isolated = set_union(self->placement.isolated, command->nodes);

    self->had_cuts = cuts_any(cuts);
    self->reach = compute_reachability(cuts, self->placement);
}
