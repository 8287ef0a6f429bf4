/* Matches frames against the rules. */
#include "systems/network/firewall.h"

#include "systems/network/frame_headers.h"
#include "systems/node/sandbox.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/packet_rules.h"

enum { MULTICAST_PREFIX = 0xe }; /* the first four bits of an address */

static bool matches(const struct packet_filter *filter, const struct frame_headers *headers) {
    switch (filter->match) {
    case MATCH_PORT:
        return headers->destination_port == filter->port ||
               (headers->source_port == filter->port && filter->direction == BLOCK_BOTH_WAYS);
    case MATCH_VRRP:
        return headers->protocol == PROTOCOL_VRRP;
    case MATCH_ARP:
        return headers->type == TYPE_ARP;
    case MATCH_ICMP:
        return headers->protocol == PROTOCOL_ICMP;
    case MATCH_MULTICAST:
        return headers->destination_address >> 28 == MULTICAST_PREFIX;
    default:
        return true;
    }
}

static bool is_on_path(const struct packet_rule *rule, uint8_t from, uint8_t to) {
    const struct packet_filter *filter = &rule->filter;
    return (filter->direction != BLOCK_INBOUND && packet_rule_covers(rule, from, to)) ||
           (filter->direction != BLOCK_OUTBOUND && packet_rule_covers(rule, to, from));
}

enum firewall_verdict firewall_filter(struct firewall *self, uint8_t from, uint8_t to,
                                      struct ethernet_frame frame) {
    const struct frame_headers headers = frame_headers_parse(frame.data, frame.length);
    enum firewall_verdict verdict = FIREWALL_ACCEPT;
    for (int i = 0; i < self->rules.count && verdict != FIREWALL_REJECT; i++) {
        const struct packet_rule *rule = &self->rules.rule[i];
        if (is_on_path(rule, from, to) && matches(&rule->filter, &headers))
            verdict = rule->filter.sends_reset ? FIREWALL_REJECT : FIREWALL_DROP;
    }

    /* If the fragments of two datagrams interleave, some may pass.  That is harmless: they are
     * useless without the first fragment, and are dropped only to save the receiver's memory. */
    const uint32_t datagram = (uint32_t)(headers.protocol << 16 | headers.id);
    uint32_t *dropped = &self->dropped_datagram[from][to];
    if (headers.is_later_fragment)
        return datagram == *dropped ? FIREWALL_DROP : verdict;
    if (headers.has_more_fragments)
        *dropped = verdict != FIREWALL_ACCEPT ? datagram : 0;

    return verdict;
}
