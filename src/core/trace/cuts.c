/* Applies commands to the set of cut links, and computes connectivity. */
#include "core/trace/cuts.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/trace/command.h"

/* Returns the nodes that a partition separates from `node`.  A link survives only if the first
 * group that contains either end contains both. */
static struct node_set partitioned_from(const struct command *command, uint8_t node) {
    struct node_set earlier = SET_EMPTY;
    for (uint8_t i = 0; i < command->group_count; i++) {
        if (set_has(command->group[i], node))
            return set_union(earlier, set_minus(set_all(NODES_MAX), command->group[i]));
        earlier = set_union(earlier, command->group[i]);
    }

    return earlier;
}

/* Returns the new severed[from], given its value `now`.  `partition` replaces all earlier cuts. */
static struct node_set severed_after(const struct command *command, uint8_t from,
                                     struct node_set now) {
    struct node_set named = SET_EMPTY;
    if (command->from == from && command->to < NODES_MAX)
        named = set_of(command->to);
    if (command->to == from && command->from < NODES_MAX && !command->one_way)
        named = set_of(command->from);

    switch (command->kind) {
    case COMMAND_HEAL:
        return command->from == NODE_NONE ? SET_EMPTY : set_minus(now, named);
    case COMMAND_CUT:
    case COMMAND_HOLD:
        return set_union(now, named);
    case COMMAND_UNPLUG:
    case COMMAND_PLUG:
        return now;
    case COMMAND_ISOLATE:
        return set_has(command->nodes, from) ? set_all(NODES_MAX) : set_union(now, command->nodes);
    case COMMAND_PARTITION:
        return partitioned_from(command, from);
    default:
        UNREACHABLE();
    }
}

bool cuts_apply(struct cuts *self, const struct command *command) {
    if (!command_changes_cuts(command))
        return false;

    if (command->kind == COMMAND_UNPLUG ||
        (command->kind == COMMAND_ISOLATE && self->node_count == 1))
        self->unplugged = set_union(self->unplugged, command->nodes);
    if (command->kind == COMMAND_PLUG)
        self->unplugged = set_minus(self->unplugged, command->nodes);
    if (command_heals_all(command))
        self->unplugged = SET_EMPTY;

    for (uint8_t from = 0; from < self->node_count; from++) {
        const struct node_set others = set_without(set_all(self->node_count), from);
        const struct node_set was_working = set_minus(others, self->blocked[from]);
        const struct node_set unplugged = set_has(self->unplugged, from) ? others : self->unplugged;

        const struct node_set severed =
            set_intersect(others, severed_after(command, from, self->severed[from]));
        const struct node_set blocked = set_intersect(others, set_union(severed, unplugged));
        const struct node_set carried = set_union(was_working, self->held[from]);
        const struct node_set held =
            set_intersect(severed, command->kind == COMMAND_HOLD ? carried : self->held[from]);

        /* These links lose their messages in flight. */
        struct node_set lost = set_intersect(carried, set_minus(blocked, held));
        while (!set_is_empty(lost))
            self->generation[from][set_pop(&lost)]++;

        self->severed[from] = severed;
        self->blocked[from] = blocked;
        self->held[from] = held;
    }

    return true;
}

bool cuts_equal(const struct cuts *self, const struct cuts *other) {
    return set_equal(self->unplugged, other->unplugged) &&
           memcmp(self->severed, other->severed, sizeof self->severed) == 0 &&
           memcmp(self->held, other->held, sizeof self->held) == 0;
}

struct cuts cuts_if_plugged(const struct cuts *self) {
    struct cuts plugged = *self;
    plugged.unplugged = SET_EMPTY;
    memcpy(plugged.blocked, self->severed, sizeof plugged.blocked);
    return plugged;
}

struct node_set cuts_two_way_peers(const struct cuts *self, uint8_t node) {
    struct node_set set = set_minus(set_all(self->node_count), self->blocked[node]);
    for (uint8_t other = 0; other < self->node_count; other++) {
        if (!cuts_can_reach(self, other, node))
            set = set_without(set, other);
    }
    return set;
}

struct node_set cuts_group(const struct cuts *self, struct node_set among, uint8_t node) {
    struct node_set group = set_of(node), done = SET_EMPTY;
    for (uint8_t next = node; next != NODE_NONE; next = set_first(set_minus(group, done))) {
        if (set_is_empty(set_minus(among, group)))
            break;
        group = set_union(group, set_intersect(among, cuts_two_way_peers(self, next)));
        done = set_with(done, next);
    }

    return group;
}

uint8_t cuts_split_into_groups(const struct cuts *self, struct node_set groups[NODES_MAX]) {
    const struct node_set all = set_all(self->node_count);
    struct node_set left = all;
    uint8_t count = 0;

    while (!set_is_empty(left)) {
        groups[count] = cuts_group(self, all, set_first(left));
        left = set_minus(left, groups[count++]);
    }

    return count;
}

bool cuts_any(const struct cuts *self) {
    for (uint8_t from = 0; from < self->node_count; from++) {
        if (!set_is_empty(self->blocked[from]))
            return true;
    }
    return false;
}

bool cuts_any_held(const struct cuts *self) {
    for (uint8_t from = 0; from < self->node_count; from++) {
        if (!set_is_empty(self->held[from]))
            return true;
    }
    return false;
}

struct cuts cuts_without_held(const struct cuts *self) {
    struct cuts rest = *self;
    for (uint8_t from = 0; from < self->node_count; from++) {
        rest.severed[from] = set_minus(self->severed[from], self->held[from]);
        rest.held[from] = SET_EMPTY;
        if (!set_has(self->unplugged, from))
            rest.blocked[from] = set_union(rest.severed[from], self->unplugged);
    }

    return rest;
}

bool cuts_are_clean(const struct cuts *self) {
    /* Cuts are clean if no link works only one way, and neighbours have the same neighbours. */
    if (!cuts_any(self))
        return true;

    struct node_set mutual[NODES_MAX];
    for (uint8_t node = 0; node < self->node_count; node++)
        mutual[node] = cuts_two_way_peers(self, node);

    for (uint8_t a = 0; a < self->node_count; a++) {
        const struct node_set group = mutual[a];
        for (uint8_t b = 0; b < self->node_count; b++) {
            if (cuts_can_reach(self, a, b) != set_has(group, b))
                return false;
            if (set_has(group, b) && !set_equal(mutual[b], group))
                return false;
        }
    }

    return true;
}
