/* From whom a statement says to whom it means: words become names, and links commands. */
#include "scenario.h"

/* These mean the same nodes from the first line on that needs a leader. */
enum {
    FIXED = 1u << WHO_NEXT | 1u << WHO_OTHERS | 1u << WHO_MINORITY | 1u << WHO_MAJORITY,
};

static bool says(uint8_t words, enum who who) {
    return (words >> who & 1u) != 0;
}

/* Does each of these words mean somebody yet?  Without a leader most do not. */
static bool knows(const struct whom *self, uint8_t words) {
    if (says(words, WHO_LEADER) && self->leader == NODE_NONE) return false;
    return (words & FIXED) == 0 || self->first != NODE_NONE;
}

/* Is the node at this place behind the leader one of the word's? */
static bool is_meant(uint8_t words, int place, uint8_t nodes) {
    const int fewer = (nodes - 1) / 2; /* the most that are fewer than half */
    return (says(words, WHO_NEXT) && place == 1) || (says(words, WHO_OTHERS) && place > 0) ||
           (says(words, WHO_MINORITY) && place < fewer) ||
           (says(words, WHO_MAJORITY) && place >= fewer);
}

struct node_set whom_nodes(const struct whom *self, uint8_t words) {
    const uint8_t nodes = self->elect->nodes;
    struct node_set found = says(words, WHO_ALL) ? set_all(nodes) : SET_EMPTY;
    if (says(words, WHO_LEADER) && self->leader != NODE_NONE) found = set_with(found, self->leader);
    uint8_t node = self->first;
    for (int place = 0; place < nodes && node != NODE_NONE; place++) {
        if (is_meant(words, place, nodes)) found = set_with(found, node);
        node = self->elect->next[node];
    }
    return found;
}

/* ---- commands ------------------------------------------------------------------------- */

/* A node is in the group that names it, else in the first whose word means it. */
static int part(const struct statement *self, const struct whom *whom, struct command *out) {
    struct node_set taken = SET_EMPTY;
    for (uint8_t i = 0; i < out->group_count; i++) taken = set_or(taken, out->group[i]);
    for (uint8_t i = 0; i < out->group_count; i++) {
        const struct node_set meant = set_minus(whom_nodes(whom, self->said.who[i]), taken);
        out->group[i] = set_or(out->group[i], meant);
        taken = set_or(taken, meant);
        if (set_is_empty(out->group[i])) return 0;
    }
    return 1;
}

static struct node_set end_of(const struct statement *self, const struct whom *whom, int i) {
    const uint8_t node = i == 0 ? self->command.x : self->command.y;
    return node != NODE_NONE ? set_of(node) : whom_nodes(whom, self->said.who[i]);
}

/* One command for each link, and for each pair where both ways are meant. */
static int link_by_link(const struct statement *self, const struct whom *whom,
                        const struct command *each, struct command *out) {
    const struct node_set from = end_of(self, whom, 0), to = end_of(self, whom, 1);
    const bool both_ways =
        each->kind == COMMAND_HEAL || (each->kind == COMMAND_CUT && !each->one_way);
    int count = 0;
    for (uint8_t x = 0; x < NODES_MAX; x++) {
        for (uint8_t y = 0; y < NODES_MAX; y++) {
            if (x == y || !set_has(from, x) || !set_has(to, y)) continue;
            if (both_ways && y < x && set_has(from, y) && set_has(to, x)) continue; /* had it */
            out[count] = *each;
            out[count].x = x;
            out[count++].y = y;
        }
    }
    return count;
}

int statement_commands(const struct statement *self, const struct whom *whom,
                       struct command out[STATEMENT_COMMANDS_MAX]) {
    const struct unresolved *said = &self->said;
    struct command each = self->command;
    REQUIRE(self->kind == STATEMENT_COMMAND || self->kind == STATEMENT_ASK);
    for (int i = 0; i < NODES_MAX; i++) {
        if (!knows(whom, said->who[i])) return 0;
    }
    if (said->delay.unit != DURATION_US) {
        each.delay_us = timers_duration_us(&whom->elect->timers, said->delay);
    }
    if (command_affects_links(each.kind) && said->who[0] + said->who[1] != 0) {
        return link_by_link(self, whom, &each, out);
    }
    *out = each;
    if (each.kind == COMMAND_PARTITION) return part(self, whom, out);
    out->who = set_or(each.who, whom_nodes(whom, said->who[0]));
    return 1;
}

/* ---- held against the number of nodes --------------------------------------------------- */

static bool check_names(const struct statement *self, uint8_t nodes,
                        struct statement_error *error) {
    uint8_t leftmost = NODE_NONE;
    for (uint8_t node = nodes; node < NODES_MAX; node++) {
        const uint16_t column = self->name_column[node];
        if (column == 0) continue;
        if (leftmost == NODE_NONE || column < self->name_column[leftmost]) leftmost = node;
    }
    if (leftmost == NODE_NONE) return true;
    error->column = self->name_column[leftmost];
    struct text message = text_in(error->message, sizeof error->message);
    text_addf(&message, "there is no node `%s`: the nodes are A to %s", node_name(leftmost),
              node_name((uint8_t)(nodes - 1)));
    return false;
}

static const struct unresolved *said_of(const struct statement *self) {
    return self->condition.kind != CONDITION_NONE ? &self->condition.said : &self->said;
}

static bool has_names(const struct statement *self, int i) {
    if (self->condition.kind != CONDITION_NONE)
        return !set_is_empty(i == 0 ? self->condition.who : self->condition.among);
    return !set_is_empty(self->command.who) || !set_is_empty(self->command.group[i]);
}

static bool refuse_nobody(const struct statement *self, int i, bool taken, uint8_t nodes,
                          struct statement_error *error) {
    error->column = said_of(self)->column[i];
    struct text message = text_in(error->message, sizeof error->message);
    if (taken) {
        text_add(&message, "nobody is left for this group: all are in the groups before it");
        return false;
    }
    text_addf(&message, "`minority` is nobody in a ring of %u nodes", nodes);
    return false;
}

/* Whoever leads: which nodes the words mean depends on that, how many does not. */
bool statement_check(const struct statement *self, uint8_t nodes, struct statement_error *error) {
    struct elect_config ring = { .nodes = nodes };
    struct node_set taken = SET_EMPTY;
    if (!check_names(self, nodes, error)) return false;
    for (uint8_t i = 0; i < nodes; i++) ring.next[i] = (uint8_t)((i + 1) % nodes);
    const struct whom whom = { .elect = &ring, .leader = NODE_NONE, .first = 0 };
    for (int i = 0; i < NODES_MAX; i++) {
        const uint8_t words = said_of(self)->who[i];
        const struct node_set meant = whom_nodes(&whom, words);
        const bool open = words == 0 || says(words, WHO_LEADER) || has_names(self, i);
        if (!open && set_is_empty(set_minus(meant, taken))) {
            return refuse_nobody(self, i, !set_is_empty(meant), nodes, error);
        }
        if (self->command.kind == COMMAND_PARTITION) taken = set_or(taken, meant);
    }
    return true;
}
