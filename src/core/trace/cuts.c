/* Which links between nodes are cut. */
#include "core/trace/cuts.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/trace/command.h"

/* Is the link from `from` to `to` severed after the command?  was_cut says whether it is now.
 * `heal` without names heals all links, and `partition` replaces all earlier cuts. */
static bool is_cut_after(const struct command *command, uint8_t from, uint8_t to, bool was_cut) {
    const bool forth = command->from == from && command->to == to;
    const bool back = command->from == to && command->to == from && !command->one_way;
    switch (command->kind) {
    case COMMAND_HEAL:
        return was_cut && command->from != NODE_NONE && !forth && !back;
    case COMMAND_CUT:
    case COMMAND_HOLD:
        return was_cut || forth || back;
    case COMMAND_UNPLUG:
    case COMMAND_PLUG:
        return was_cut;
    case COMMAND_ISOLATE:
        return was_cut || set_has(command->who, from) || set_has(command->who, to);
    case COMMAND_PARTITION: /* the first group that has either end must have both */
        for (uint8_t i = 0; i < command->group_count; i++) {
            const bool has_from = set_has(command->group[i], from),
                       has_to = set_has(command->group[i], to);
            if (has_from || has_to)
                return has_from != has_to;
        }
        return false;
    default:
        UNREACHABLE();
    }
}

bool cuts_command(struct cuts *self, const struct command *command) {
    if (!command_changes_cuts(command))
        return false;

    if (command->kind == COMMAND_UNPLUG)
        self->unplugged = set_or(self->unplugged, command->who);
    if (command->kind == COMMAND_PLUG)
        self->unplugged = set_minus(self->unplugged, command->who);
    if (command_heals_all(command))
        self->unplugged = SET_EMPTY;

    for (uint8_t from = 0; from < self->nodes; from++) {
        struct node_set severed = SET_EMPTY, blocked = SET_EMPTY, held = SET_EMPTY;
        for (uint8_t to = 0; to < self->nodes; to++) {
            if (from == to)
                continue;

            if (is_cut_after(command, from, to, set_has(self->severed[from], to)))
                severed = set_with(severed, to);

            const bool worked = cuts_reach(self, from, to);
            if (set_has(severed, to) &&
                (worked ? command->kind == COMMAND_HOLD : cuts_hold(self, from, to)))
                held = set_with(held, to);

            if (set_has(set_or(severed, self->unplugged), to) || set_has(self->unplugged, from)) {
                blocked = set_with(blocked, to);
                self->generation[from][to] +=
                    (worked || cuts_hold(self, from, to)) && !set_has(held, to);
            }
        }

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

struct node_set cuts_mutual(const struct cuts *self, uint8_t node) {
    struct node_set set = set_minus(set_all(self->nodes), self->blocked[node]);
    for (uint8_t other = 0; other < self->nodes; other++) {
        if (!cuts_reach(self, other, node))
            set = set_without(set, other);
    }
    return set;
}

struct node_set cuts_group(const struct cuts *self, struct node_set among, uint8_t node) {
    struct node_set group = set_of(node), done = SET_EMPTY;
    /* The search ends early once the group has all of `among`. */
    for (uint8_t next = node; next != NODE_NONE; next = set_first(set_minus(group, done))) {
        if (set_is_empty(set_minus(among, group)))
            break;
        group = set_or(group, set_and(among, cuts_mutual(self, next)));
        done = set_with(done, next);
    }

    return group;
}

uint8_t cuts_sides(const struct cuts *self, struct node_set side[NODES_MAX]) {
    const struct node_set all = set_all(self->nodes);
    struct node_set left = all;
    uint8_t count = 0;

    while (!set_is_empty(left)) {
        side[count] = cuts_group(self, all, set_first(left));
        left = set_minus(left, side[count++]);
    }

    return count;
}

bool cuts_any(const struct cuts *self) {
    for (uint8_t from = 0; from < self->nodes; from++) {
        if (!set_is_empty(self->blocked[from]))
            return true;
    }
    return false;
}

bool cuts_any_held(const struct cuts *self) {
    for (uint8_t from = 0; from < self->nodes; from++) {
        if (!set_is_empty(self->held[from]))
            return true;
    }
    return false;
}

struct cuts cuts_without_held(const struct cuts *self) {
    struct cuts rest = *self;
    for (uint8_t from = 0; from < self->nodes; from++) {
        rest.severed[from] = set_minus(self->severed[from], self->held[from]);
        rest.held[from] = SET_EMPTY;
        if (!set_has(self->unplugged, from))
            rest.blocked[from] = set_or(rest.severed[from], self->unplugged);
    }

    return rest;
}

bool cuts_are_clean(const struct cuts *self) {
    /* Cuts are clean if no link works only one way, and neighbours have the same neighbours. */
    if (!cuts_any(self))
        return true;

    for (uint8_t a = 0; a < self->nodes; a++) {
        const struct node_set group = cuts_mutual(self, a);
        for (uint8_t b = 0; b < self->nodes; b++) {
            if (cuts_reach(self, a, b) != set_has(group, b))
                return false;
            if (set_has(group, b) && !set_equal(cuts_mutual(self, b), group))
                return false;
        }
    }

    return true;
}
