/* The rules that `block` has put in force.  Unlike a cut (core/trace/cuts.h), a rule
 * leaves it open whether two nodes can still work together. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "systems/subject/trace/packet_filter.h"

enum { PACKET_RULES_MAX = 32 };

struct packet_rule {
    struct node_set nodes; /* those that have it; never empty */
    struct node_set peers; /* as named after `with` */
    struct packet_filter filter;
};

/* All zero: there are none. */
struct packet_rules {
    struct packet_rule rule[PACKET_RULES_MAX];
    uint16_t count;
};

enum rules_change { RULES_UNCHANGED, RULES_CHANGED, RULES_FULL };

/* Adds or removes the rule of a command, or removes all for a `heal` without names. */
enum rules_change packet_rules_command(struct packet_rules *self, const struct command *command);

/* Has `node` this rule for its packets from or to `peer`?  Either may be CLIENT_EXTERNAL. */
bool packet_rule_covers(const struct packet_rule *self, uint8_t node, uint8_t peer);
/* Has either of the two any rule about the other? */
bool packet_rules_exist_between(const struct packet_rules *self, uint8_t one, uint8_t other);
/* Returns the nodes that have a rule. */
struct node_set packet_rules_nodes(const struct packet_rules *self);
/* Returns those with a rule against all packets of all these peers. */
struct node_set packet_rules_blocking_all(const struct packet_rules *self, struct node_set peers);
