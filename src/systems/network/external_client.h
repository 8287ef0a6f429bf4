/* The outside client: a sandbox on the members' network in which only a client runs.
 *
 * It is no node of the ring, so no fault hits it, and its frames are neither delayed nor events.
 * Where links are cut, it stays with the majority.  A rule of `block` applies only if it names it.
 * The user's application has a second sandbox in the same place.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "systems/subject/trace/writes.h"

/* The ids of sandboxes are those of the nodes, CLIENT_EXTERNAL, and this one. */
enum { EXTERNAL_APP = CLIENTS_MAX, SANDBOXES_MAX };

/* What decides where the client is, besides the cuts themselves. */
struct external_client_placement {
    struct node_set isolated; /* named by `isolate` since the last `partition` or plain `heal` */
    uint8_t leader;           /* who led when the present cuts began, or NODE_NONE */
};

struct external_client_reach {
    struct node_set to, from; /* the members that get its frames, and those whose frames it gets */
};

struct external_client {
    bool had_cuts; /* before the latest command */
    struct external_client_placement placement;
    struct external_client_reach reach;
};

/* Begins with all of so many members in reach. */
void external_client_init(struct external_client *self, uint8_t nodes);
/* Is called after each command about links, with the cuts as it has left them. */
void external_client_update(struct external_client *self, const struct cuts *cuts,
                            const struct command *command, uint8_t leader);
