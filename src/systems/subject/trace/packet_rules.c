/* Keeps the list of rules.  Nodes that have the same rule share an entry. */
#include "systems/subject/trace/packet_rules.h"

#include "core/base/node.h"
#include "core/trace/command.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/writes.h"

static bool is_rule_of(const struct packet_rule *rule, const struct command *command) {
    const struct packet_filter *a = &rule->filter, *b = &system_command(command)->filter;
    return set_equal(rule->peers, command->target) && a->port == b->port && a->match == b->match &&
           a->direction == b->direction && a->sends_reset == b->sends_reset &&
           a->with_external == b->with_external;
}

enum rules_change packet_rules_apply_command(struct packet_rules *self,
                                             const struct command *command) {
    if (command_heals_all(command) && self->count > 0) {
        self->count = 0;
        return RULES_CHANGED;
    }

    if (!command_changes_firewall(command))
        return RULES_UNCHANGED;

    const bool adds = system_command_kind(command) == SYSTEM_COMMAND_BLOCK;
    for (struct packet_rule *rule = self->rule; rule < self->rule + self->count; rule++) {
        if (!is_rule_of(rule, command))
            continue;

        const struct node_set before = rule->nodes;
        rule->nodes = adds ? set_union(before, command->nodes) : set_minus(before, command->nodes);
        if (set_equal(rule->nodes, before))
            return RULES_UNCHANGED;
        if (set_is_empty(rule->nodes))
            *rule = self->rule[--self->count];
        return RULES_CHANGED;
    }

    if (!adds)
        return RULES_UNCHANGED;
    if (self->count == PACKET_RULES_MAX)
        return RULES_FULL;

    self->rule[self->count++] =
        (struct packet_rule){ command->nodes, command->target, system_command(command)->filter };
    return RULES_CHANGED;
}

static bool names_peers(const struct packet_rule *self) {
    return self->filter.with_external || !set_is_empty(self->peers);
}

bool packet_rule_covers(const struct packet_rule *self, uint8_t node, uint8_t peer) {
    if (node == CLIENT_EXTERNAL || node == peer || !set_has(self->nodes, node))
        return false;
    if (peer == CLIENT_EXTERNAL)
        return self->filter.with_external;

    return !names_peers(self) || set_has(self->peers, peer);
}

bool packet_rules_exist_between(const struct packet_rules *self, uint8_t one, uint8_t other) {
    for (const struct packet_rule *rule = self->rule; rule < self->rule + self->count; rule++) {
        if (packet_rule_covers(rule, one, other) || packet_rule_covers(rule, other, one))
            return true;
    }

    return false;
}

struct node_set packet_rules_nodes(const struct packet_rules *self) {
    struct node_set nodes = SET_EMPTY;
    for (int i = 0; i < self->count; i++)
        nodes = set_union(nodes, self->rule[i].nodes);
    return nodes;
}

struct node_set packet_rules_blocking_all(const struct packet_rules *self, struct node_set peers) {
    struct node_set nodes = SET_EMPTY;
    for (const struct packet_rule *rule = self->rule; rule < self->rule + self->count; rule++) {
        if (rule->filter.match == MATCH_ALL &&
            (!names_peers(rule) || set_is_empty(set_minus(peers, rule->peers))))
            nodes = set_union(nodes, rule->nodes);
    }

    return nodes;
}
