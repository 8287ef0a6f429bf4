/* Tracks the address of each node, and whether its host name resolves, through the commands
 * `readdress`, `unresolve` and `resolve`. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"

/* A host name that resolves to the leader's address.  RFC 6761 reserves .test. */
#define LEADER_HOST_NAME "leader.ringleader.test"

/* All zero at the start of a run. */
struct addresses {
    uint8_t generation[NODES_MAX]; /* see node_address() */
    struct node_set moving;        /* these get a new address at their next start */
    struct node_set unresolved;    /* their names resolve only on themselves */
};

/* Applies any command.  Returns true if it has changed anything. */
bool addresses_apply_command(struct addresses *self, const struct command *command);
/* Call when `node` starts.  Returns true if it has a new address. */
bool addresses_handle_start(struct addresses *self, uint8_t node);
