/* Filters the Ethernet frames of a real system by the rules of the `block` scenario command. */
#pragma once

#include <stdint.h>

#include "systems/node/sandbox.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/writes.h"

/* A zeroed firewall has no rules. */
struct firewall {
    struct packet_rules rules;
    /* [from][to]: id of the last datagram whose first fragment was dropped, or 0. */
    uint32_t dropped_datagram[CLIENTS_MAX][CLIENTS_MAX];
};

enum firewall_verdict { FIREWALL_ACCEPT, FIREWALL_DROP, FIREWALL_REJECT };

/* Returns the verdict for a frame.  `from` and `to` are each a node or CLIENT_EXTERNAL.  A reject
 * rule takes precedence over a drop rule.  Later fragments of a datagram carry no ports, and are
 * dropped if the first fragment was. */
enum firewall_verdict firewall_filter(struct firewall *self, uint8_t from, uint8_t to,
                                      struct ethernet_frame frame);
