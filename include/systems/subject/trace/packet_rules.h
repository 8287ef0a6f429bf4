/* Tracks the firewall rules added by the `block` scenario command.  Unlike a cut link
 * (core/trace/cuts.h), a rule may leave two nodes able to communicate, for example on other
 * ports. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "systems/subject/trace/packet_filter.h"

enum { PACKET_RULES_MAX = 32 };

struct packet_rule {
    struct node_set nodes; /* nodes that have the rule; never empty */
    struct node_set peers; /* the nodes named after `with`, if any */
    struct packet_filter filter;
};

/* A zeroed struct has no rules. */
struct packet_rules {
    struct packet_rule rule[PACKET_RULES_MAX];
    uint16_t count;
};

enum rules_change { RULES_UNCHANGED, RULES_CHANGED, RULES_FULL };

/* Applies a `block` or `unblock` command.  A `heal` without arguments removes all rules. */
enum rules_change packet_rules_apply_command(struct packet_rules *self,
                                             const struct command *command);

/* Returns true if `node` applies this rule to packets from or to `peer`.  Both `node` and `peer`
 * may be CLIENT_EXTERNAL, but the external client has no rules of its own. */
bool packet_rule_covers(const struct packet_rule *self, uint8_t node, uint8_t peer);
/* Returns true if either node has a rule that covers the other. */
bool packet_rules_exist_between(const struct packet_rules *self, uint8_t one, uint8_t other);
struct node_set packet_rules_nodes(const struct packet_rules *self);
/* Returns the nodes that have a single rule blocking every packet of every node in `peers`. */
struct node_set packet_rules_blocking_all(const struct packet_rules *self, struct node_set peers);
