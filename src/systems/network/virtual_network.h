/* The virtual Ethernet between the sandboxes (network namespaces) of a cluster.
 *
 * Frames are forwarded over the simulated links, so every network fault applies to real packets.
 * All calls need the cluster's lock unless noted otherwise.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/network/frame.h"
#include "core/trace/command.h"
#include "runtime/program/host.h"
#include "systems/network/app_flows.h"
#include "systems/network/connections.h"
#include "systems/network/firewall.h"
#include "systems/network/external_client.h"
#include "systems/network/traffic.h"
#include "systems/node/impact_counter.h"
#include "systems/subject/trace/writes.h"

struct virtual_interface {
    int packet_fd;        /* the sandbox's packet socket, owned; -1: none */
    bool is_carrier_down; /* its carrier was removed since the node started */
};

struct virtual_network {
    struct host *host;              /* borrowed */
    struct impact_counter *impacts; /* borrowed */
    uint8_t node_count;
    struct virtual_interface interfaces[SANDBOXES_MAX];
    struct traffic_sampler traffic;
    struct connections connections;
    struct app_flows app_flows;
    struct firewall firewall;
    struct external_client external;
};

/* Initializes a zeroed network with no sandboxes attached. */
void virtual_network_init(struct virtual_network *self, struct host *host,
                          struct impact_counter *impacts);

/* Sets the port labels (see traffic_init()).  Call before the first frame.  The user's application
 * is assumed to connect to the first port.  Returns ERR_USAGE if `ports` is malformed. */
enum err virtual_network_label_ports(struct virtual_network *self, const char *ports,
                                     struct err_info *info);

/* Closes all sockets.  Call only after all other threads have exited. */
void virtual_network_close(struct virtual_network *self);

/* Takes ownership of the packet socket of a node that has not started yet, or of CLIENT_EXTERNAL.
 * Passing -1 returns ownership to the caller.  Needs no lock. */
void virtual_network_attach(struct virtual_network *self, uint8_t id, int packet_fd);

/* Closes the socket of a node that goes down, and forgets its connections. */
void virtual_network_detach(struct virtual_network *self, uint8_t id);

/* Returns the packet socket of a node or of CLIENT_EXTERNAL, or -1. */
int virtual_network_socket(const struct virtual_network *self, uint8_t id);

/* Reads one frame from the node `from` and sends it over the link to its receiver, or over all
 * links if it is not unicast.  No frame passes between two nodes in `separated`.  Returns false if
 * there was no frame. */
bool virtual_network_forward(struct virtual_network *self, uint8_t from, struct node_set separated);

/* Forwards one frame from CLIENT_EXTERNAL or EXTERNAL_APP to the nodes.  Returns false if there was
 * none. */
bool virtual_network_forward_external(struct virtual_network *self, uint8_t from);

/* Writes a frame that has arrived over a link to the sandbox of node `id`. */
void virtual_network_deliver(struct virtual_network *self, uint8_t id, const struct frame *frame);

/* Removes the carrier from unplugged nodes, and restores it for the others. */
void virtual_network_sync_carriers(struct virtual_network *self);

/* Updates the firewall, the interfaces and the nodes that the external client can reach.  Call
 * after applying a command that changes links or blocks ports. */
void virtual_network_sync_links(struct virtual_network *self, const struct command *command);

bool virtual_network_needs_heal(const struct virtual_network *self);

/* Resets the TCP connections between two nodes. */
void virtual_network_reset_connections(struct virtual_network *self, uint8_t one, uint8_t other);

/* Emits a note on the connections reset since the last call.  The `reset` commands of one scenario
 * statement are applied together, and so share one note. */
void virtual_network_report_resets(struct virtual_network *self);
