/* The network between the sandboxes of a cluster.
 *
 * It carries their Ethernet frames over the ring's links, so every fault happens to real packets.
 * All calls need the cluster's lock, unless they say otherwise. */
#pragma once

#include <stdbool.h>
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
    int packet_fd;        /* the packet socket of its sandbox, owned; -1: none */
    bool is_ifdown;       /* it has been taken down in this life */
    bool is_carrier_down; /* its carrier has been taken away in this life */
};

struct virtual_network {
    struct host *host;              /* borrowed */
    struct impact_counter *impacts; /* borrowed */
    uint8_t nodes;
    struct virtual_interface interface[SANDBOXES_MAX];
    struct traffic_sampler traffic;
    struct connections connections;
    struct app_flows app_flows;
    struct firewall firewall;
    struct external_client external;
};

/* Sets up a zeroed network without any sandbox. */
void virtual_network_init(struct virtual_network *self, struct host *host,
                          struct impact_counter *impacts);

/* Takes the names of ports, as traffic_init() does, before the first frame.  An application is
 * taken to use the first of them.  ERR_USAGE. */
enum err virtual_network_label_ports(struct virtual_network *self, const char *ports,
                                     struct err_info *info);

/* Closes all sockets, once no other thread is left. */
void virtual_network_close(struct virtual_network *self);

/* Takes over the packet socket of a node that is not alive yet, or of CLIENT_EXTERNAL.  With -1 the
 * caller takes it back.  It needs no lock. */
void virtual_network_attach(struct virtual_network *self, uint8_t id, int packet_fd);

/* Closes the socket of a member whose life ends, and forgets its connections. */
void virtual_network_detach(struct virtual_network *self, uint8_t id);

/* Returns the packet socket of a member or of CLIENT_EXTERNAL, or -1. */
int virtual_network_socket(const struct virtual_network *self, uint8_t id);

/* Takes a frame that a member has sent, and puts it on the link to its receiver, or on all links if
 * it is not for one node.  None passes between two nodes of `separated`.  Returns false if there
 * was no frame. */
bool virtual_network_forward(struct virtual_network *self, uint8_t from, struct node_set separated);

/* Hands the members a frame of CLIENT_EXTERNAL or EXTERNAL_APP.  Returns false if there was none.
 */
bool virtual_network_forward_external(struct virtual_network *self, uint8_t from);

/* Hands a frame that has arrived to a member. */
void virtual_network_deliver(struct virtual_network *self, uint8_t id, const struct frame *frame);

/* Takes the carrier from the members that are unplugged, and gives it back to the others. */
void virtual_network_sync_carriers(struct virtual_network *self);

/* Call it after the ring has carried out a command about links or ports. */
void virtual_network_sync_links(struct virtual_network *self, const struct command *command);

/* Is a link cut, or a port blocked? */
bool virtual_network_needs_heal(const struct virtual_network *self);

/* Resets the TCP connections between two members. */
void virtual_network_reset(struct virtual_network *self, uint8_t one, uint8_t other);

/* Notes what the `reset` commands since the last round have found.  Those of one statement come
 * in one step, so they share a note. */
void virtual_network_report_resets(struct virtual_network *self);
