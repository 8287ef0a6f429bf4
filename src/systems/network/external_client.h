/* Decides which members the external client can reach.  The external client is a sandbox on the
 * members' network that runs only a client.
 *
 * It is not a node, so faults do not target it, and its frames are neither delayed nor reported as
 * events.  In a partition it stays on the majority side.  A `block` rule applies to it only if the
 * rule names it.  The user's application has a second sandbox at the same position.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "systems/subject/trace/writes.h"

/* A sandbox id is a node, CLIENT_EXTERNAL or EXTERNAL_APP. */
enum { EXTERNAL_APP = CLIENTS_MAX, SANDBOXES_MAX };

/* The inputs, other than the cuts, that determine the client's side of a partition. */
struct external_client_placement {
    struct node_set isolated; /* named by `isolate` since the last `partition` or plain `heal` */
    uint8_t leader;           /* the leader when the current cuts began, or NODE_NONE */
};

struct external_client_reachability {
    struct node_set to, from; /* members that the client can send to, and receive from */
};

struct external_client {
    bool had_cuts; /* before the latest command */
    struct external_client_placement placement;
    struct external_client_reachability reach;
};

/* Initializes the client with all `nodes` members reachable. */
void external_client_init(struct external_client *self, uint8_t nodes);
/* Recomputes the reachable members.  Call after each link command, with the resulting `cuts`. */
void external_client_update(struct external_client *self, const struct cuts *cuts,
                            const struct command *command, uint8_t leader);
