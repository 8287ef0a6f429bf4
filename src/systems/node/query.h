/* Questions about the nodes of a running cluster, answered from what they have last reported.  All
 * calls need the cluster's lock. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "runtime/program/host.h"

/* Returns the node that a word names, by name or address, or NODE_NONE.  A port is cut off the
 * word. */
uint8_t query_node_named(const struct host *host, char *word);

/* Returns the nodes that are alive and not paused.  Here and below, the copies of a service are
 * left out. */
struct node_set query_running(const struct host *host);

/* Returns the running nodes that have this role. */
struct node_set query_with_role(const struct host *host, const char *role);

/* Returns the running nodes that claim to lead. */
struct node_set query_leaders(const struct host *host);

/* Returns the running members that are starting, or whose role is unknown. */
struct node_set query_without_role(const struct host *host);

/* Returns the running nodes that lead.  Of many primaries, one stands for those that it reaches. */
struct node_set query_distinct_leaders(const struct host *host);

/* Returns the running nodes that have a vote, as far as the leader and the roles tell. */
struct node_set query_running_voters(const struct host *host, uint8_t leader);

/* Adds "A is WORDS" or "A and B are WORDS" after `prefix`.  Returns false, and adds nothing, if the
 * set is empty. */
bool query_describe_nodes(const char *prefix, struct node_set nodes, const char *state,
                          struct text *out);

/* Adds that no node leads, or that several do.  Returns false, and adds nothing, if one leads. */
bool query_describe_leader_problem(const struct host *host, struct text *out);

/* Adds the last line of a member's log to a message, if there is one. */
void query_append_log_tail(const struct host *host, uint8_t id, struct text *out);
