/* Queries the last reported state of the nodes of a running cluster.  All calls need the cluster's
 * lock. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "runtime/program/host.h"

/* Returns true if text[0..length) is an address of `node`, of any generation. */
bool query_is_address_of(const char *text, size_t length, uint8_t node);

/* Returns the node whose name or address is `word`, or NODE_NONE.  Strips a port from `word` in
 * place. */
uint8_t query_find_node(const struct host *host, char *word);

/* Returns the nodes that are up and not paused.  This and the following functions exclude service
 * instances. */
struct node_set query_running(const struct host *host);

struct node_set query_with_role(const struct host *host, const char *role);

/* Returns the running nodes that claim to be the leader. */
struct node_set query_leaders(const struct host *host);
/* Returns the one of query_leaders() that a client should use, or NODE_NONE: one of `preferred` if
 * possible, with the highest term, and then with the most followers. */
uint8_t query_current_leader(const struct host *host, struct node_set preferred);

/* Returns the running nodes that are starting, or whose role is unknown. */
struct node_set query_without_role(const struct host *host);

/* Returns the running leaders.  In a multi-primary system, primaries that can reach each other
 * count as one, and only one of them is returned. */
struct node_set query_distinct_leaders(const struct host *host);

/* Returns the running voters, according to the leader's view and the reported roles. */
struct node_set query_running_voters(const struct host *host, uint8_t leader);

/* Appends `prefix` and "A is STATE" or "A and B are STATE".  Returns false and appends nothing if
 * `nodes` is empty. */
bool query_describe_nodes(const char *prefix, struct node_set nodes, const char *state,
                          struct text *out);

/* Appends that there is no leader, or several.  Returns false and appends nothing if there is
 * exactly one. */
bool query_describe_leader_problem(const struct host *host, struct text *out);

/* Appends the last line of the log of node `id`, if any. */
void query_append_log_tail(const struct host *host, uint8_t id, struct text *out);
