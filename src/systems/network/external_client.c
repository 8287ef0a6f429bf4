/* Decides which members the outside client reaches. */
#include "systems/network/external_client.h"

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

/* Returns the side on which the client is, or no node if every node is shut out. */
static struct node_set home_of(const struct cuts *cuts, struct outside_place place) {
    struct node_set side[NODES_MAX], home = SET_EMPTY;
    const struct node_set shut_out = set_or(place.isolated, cuts->unplugged);
    const uint8_t count = cuts_sides(cuts, side);

    for (uint8_t i = 0; i < count; i++) {
        if (set_count(side[i]) == 1 && set_has(shut_out, set_first(side[i])))
            continue;

        const int more = set_count(side[i]) - set_count(home);
        if (more > 0 || (more == 0 && set_has(home, place.leader)))
            home = side[i];
    }

    return home;
}

/* Returns which members the client reaches.  It is on the largest side that is not a single node
 * which was isolated or unplugged.  Of equal sides it takes one without the leader, and then the
 * first.  It reaches whom any node of its side reaches, and hears whom any of them hears. */
static struct outside_reach outside_reach_of(const struct cuts *cuts, struct outside_place place) {
    const struct node_set home = home_of(cuts, place);
    struct outside_reach reach = { SET_EMPTY, SET_EMPTY };

    for (uint8_t node = 0; node < cuts->nodes; node++) {
        for (uint8_t near = 0; near < cuts->nodes; near++) {
            if (set_has(home, near) && cuts_reach(cuts, near, node))
                reach.to = set_with(reach.to, node);
            if (set_has(home, near) && cuts_reach(cuts, node, near))
                reach.from = set_with(reach.from, node);
        }
    }

    return reach;
}

void outside_init(struct outside *self, uint8_t nodes) {
    *self =
        (struct outside){ .place.leader = NODE_NONE, .reach = { set_all(nodes), set_all(nodes) } };
}

void outside_follow(struct outside *self, const struct cuts *cuts, const struct command *command,
                    uint8_t leader) {
    /* The leader is not noted anew at each cut, or the client would change sides after a
     * failover. */
    if (!self->were_cuts || command->kind == COMMAND_PARTITION)
        self->place = (struct outside_place){ SET_EMPTY, leader };
    if (command->kind == COMMAND_ISOLATE)
        self->place.isolated = set_or(self->place.isolated, command->who);

    self->were_cuts = cuts_any(cuts);
    self->reach = outside_reach_of(cuts, self->place);
}
