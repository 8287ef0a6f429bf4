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

struct network_interface {
    int packets;        /* the packet socket of its sandbox, owned; -1: none */
    bool is_ifdown;     /* it has been taken down in this life */
    bool lacks_carrier; /* its carrier has been taken away in this life */
};

struct network {
    struct host *host;              /* borrowed */
    struct impact_counter *impacts; /* borrowed */
    uint8_t nodes;
    struct network_interface interface[SANDBOXES_MAX];
    struct traffic_namer traffic;
    struct connections connections;
    struct app_flows app_flows;
    struct firewall firewall;
    struct outside outside;
};

/* Sets up a zeroed network without any sandbox. */
void network_init(struct network *self, struct host *host, struct impact_counter *impacts);

/* Takes the names of ports, as traffic_init() does, before the first frame.  An application is
 * taken to use the first of them.  ERR_USAGE. */
enum err network_name_ports(struct network *self, const char *ports, struct err_info *info);

/* Closes all sockets, once no other thread is left. */
void network_close(struct network *self);

/* Takes over the packet socket of a node that is not alive yet, or of CLIENT_OUTSIDE.  With -1 the
 * caller takes it back.  It needs no lock. */
void network_attach(struct network *self, uint8_t id, int packets);

/* Closes the socket of a member whose life ends, and forgets its connections. */
void network_detach(struct network *self, uint8_t id);

/* Returns the packet socket of a member or of CLIENT_OUTSIDE, or -1. */
int network_socket(const struct network *self, uint8_t id);

/* Takes a frame that a member has sent, and puts it on the link to its receiver, or on all links if
 * it is not for one node.  None passes between two nodes of `apart`.  Returns false if there was no
 * frame. */
bool network_forward(struct network *self, uint8_t from, struct node_set apart);

/* Hands the members a frame of CLIENT_OUTSIDE or OUTSIDE_APP.  Returns false if there was none. */
bool network_forward_outside(struct network *self, uint8_t from);

/* Hands a frame that has arrived to a member. */
void network_deliver(struct network *self, uint8_t id, const struct frame *frame);

/* Takes the carrier from the members that are unplugged, and gives it back to the others. */
void network_follow_cables(struct network *self);

/* Call it after the ring has carried out a command about links or ports. */
void network_follow_links(struct network *self, const struct command *command);

/* Is a link cut, or a port blocked? */
bool network_needs_heal(const struct network *self);

/* Resets the TCP connections between two members. */
void network_reset(struct network *self, uint8_t one, uint8_t other);

/* Notes what the `reset` commands since the last round have found.  Those of one statement come
 * in one step, so they share a note. */
void network_note_resets(struct network *self);
