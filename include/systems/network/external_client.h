/* Decides which nodes the external client can reach.  The external client is a sandbox on the
 * nodes' network that runs only ringleader's client.
 *
 * It is not a node, so faults do not target it, and its frames are neither delayed nor reported as
 * events.  In a partition it stays on the majority side.  A rule of the `block` command applies to
 * it only if the rule names it.  The user's application has a second sandbox, which reaches the
 * same nodes.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "systems/subject/trace/writes.h"

/* A sandbox id is a node, CLIENT_EXTERNAL or EXTERNAL_APP. */
enum { EXTERNAL_APP = CLIENTS_MAX, SANDBOXES_MAX };

/* Together with the cut links, these determine the client's side of a partition. */
struct external_client_placement {
    /* Nodes named by an `isolate` command since the last `partition` or plain `heal`. */
    struct node_set isolated;
    uint8_t leader; /* the leader when the first of the current links was cut, or NODE_NONE */
};

struct external_client_reachability {
    struct node_set to, from; /* nodes that the client can send to, and receive from */
};

struct external_client {
    bool had_cuts; /* some link was cut before the latest command */
    struct external_client_placement placement;
    struct external_client_reachability reach;
};

/* Initializes the client of a cluster of `nodes` nodes, all of which are reachable. */
void external_client_init(struct external_client *self, uint8_t nodes);
/* Recomputes the reachable nodes.  Call after each command that changes links, with the resulting
 * `cuts`. */
void external_client_update(struct external_client *self, const struct cuts *cuts,
                            const struct command *command, uint8_t leader);
