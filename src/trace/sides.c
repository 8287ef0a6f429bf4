#include "trace.h"

/* Other sides than before have other clients. */
static void on_links(struct side_clients *self, const struct state *before,
                     const struct command *command) {
    struct cuts cuts = before->cuts;
    struct node_set side[NODES_MAX];
    if (!cuts_command(&cuts, command)) return;
    const bool was_cut = self->cut;
    self->cut = cuts_sides(&cuts, side) > 1;
    if (!self->cut) return;
    if (was_cut && set_equal(side[0], self->client[0].side) &&
        set_equal(side[1], self->client[1].side))
        return;
    for (int i = 0; i < SIDE_CLIENTS; i++)
        self->client[i] = (struct side_client){ side[i], SIDE_UNCONFIRMED, NODE_NONE };
}

/* The leader that commits on this side with this event, or NODE_NONE. */
static uint8_t committer(const struct state *before, const struct event *event,
                         struct node_set side) {
    if (event->kind == EVENT_LEASE && event->until_us != TIME_NEVER) {
        if (event->node >= before->elect.nodes || !set_has(side, event->node)) return NODE_NONE;
        const bool enough =
            before->elect.programs || state_is_quorum(before, set_and(event->signatures, side));
        return enough ? event->node : NODE_NONE;
    }
    const struct node_set able = set_and(before->availability.able, side);
    if (set_is_empty(able) || before->node[set_first(able)].lease_us != TIME_NEVER)
        return NODE_NONE;
    return set_first(able);
}

/* Once all follow one leader, its data is everybody's. */
static void settle(struct side_clients *self, const struct state *state) {
    const bool both =
        self->client[0].write == SIDE_CONFIRMED && self->client[1].write == SIDE_CONFIRMED;
    if (self->client[0].write != SIDE_CONFIRMED && self->client[1].write != SIDE_CONFIRMED) return;
    const uint8_t leader = state_agreed(state, set_all(state->elect.nodes), state->now_us);
    if (leader == NODE_NONE) return;
    for (int i = 0; i < SIDE_CLIENTS; i++) {
        struct side_client *client = &self->client[i];
        if (client->write != SIDE_CONFIRMED) continue;
        client->write = both && !set_has(client->side, leader) ? SIDE_GONE : SIDE_KEPT;
    }
}

void side_clients_event(struct side_clients *self, const struct state *before,
                        const struct event *event) {
    if (before->elect.system || before->elect.logs) return;
    if (!self->cut) settle(self, before);
    for (int i = 0; self->cut && i < SIDE_CLIENTS; i++) {
        struct side_client *client = &self->client[i];
        if (client->write != SIDE_UNCONFIRMED) continue;
        client->leader = committer(before, event, client->side);
        if (client->leader != NODE_NONE) client->write = SIDE_CONFIRMED;
    }
    if (event->kind == EVENT_COMMAND) on_links(self, before, &event->command);
}
