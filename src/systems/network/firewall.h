/* Applies the rules of `block` to the frames of a real system. */
#pragma once

#include <stdint.h>

#include "systems/node/sandbox.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/writes.h"

/* It begins all zero, without rules. */
struct firewall {
    struct packet_rules rules;
    /* [from][to]: the datagram whose first fragment was the last to be dropped, or 0. */
    uint32_t dropped_datagram[CLIENTS_MAX][CLIENTS_MAX];
};

enum firewall_verdict { FIREWALL_PASSES, FIREWALL_DROPS, FIREWALL_REJECTS };

/* What happens to this frame on its way from one member to another?  Either may be CLIENT_EXTERNAL.
 * A rule that rejects comes before one that drops.  The later fragments of a datagram, which name
 * no ports, are dropped unless the first has passed. */
enum firewall_verdict firewall_filter(struct firewall *self, uint8_t from, uint8_t to,
                                      struct ethernet_frame frame);
