/* Matches frames against the rules.  The sandboxes have no IPv6. */
#include "systems/network/firewall.h"

#include "systems/network/traffic.h"
#include "systems/node/sandbox.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/packet_rules.h"

/* Offsets into an Ethernet frame and into an IPv4 header, and the values that matter there. */
enum { ETHERNET_TYPE_AT = 12, ETHERNET_PAYLOAD_AT = 14, TYPE_IPV4 = 0x0800, TYPE_ARP = 0x0806 };
enum { IP_ID_AT = 4, IP_FRAGMENT_AT = 6, IP_PROTOCOL_AT = 9, IP_DESTINATION_AT = 16 };
enum { MORE_FRAGMENTS = 0x2000, FRAGMENT_OFFSET = 0x1fff, MULTICAST_PREFIX = 0xe };
enum { PROTOCOL_ICMP = 1, PROTOCOL_TCP = 6, PROTOCOL_UDP = 17, PROTOCOL_VRRP = 112 };

/* Fields that are not in the frame are 0. */
struct headers {
    bool is_arp, is_multicast;
    uint64_t protocol, id, fragment, source_port, destination_port;
};

static struct headers read_headers(struct ethernet_frame frame) {
    const struct payload ethernet = { .data = frame.data, .length = frame.length };
    const uint64_t type = payload_read_number(ethernet, ETHERNET_TYPE_AT, 2);
    if (type != TYPE_IPV4)
        return (struct headers){ .is_arp = type == TYPE_ARP };

    const struct payload ip = payload_from(ethernet, ETHERNET_PAYLOAD_AT);
    struct headers headers = {
        .is_multicast = payload_read_number(ip, IP_DESTINATION_AT, 1) >> 4 == MULTICAST_PREFIX,
        .protocol = payload_read_number(ip, IP_PROTOCOL_AT, 1),
        .id = payload_read_number(ip, IP_ID_AT, 2),
        .fragment = payload_read_number(ip, IP_FRAGMENT_AT, 2),
    };
    if ((headers.protocol != PROTOCOL_TCP && headers.protocol != PROTOCOL_UDP) ||
        (headers.fragment & FRAGMENT_OFFSET) != 0)
        return headers;

    /* The IP header gives its length in words of 4 bytes.  TCP and UDP begin with the two ports. */
    const struct payload ports =
        payload_from(ip, 4 * (size_t)(payload_read_number(ip, 0, 1) & 0x0f));
    headers.source_port = payload_read_number(ports, 0, 2);
    headers.destination_port = payload_read_number(ports, 2, 2);
    return headers;
}

static bool matches(const struct packet_filter *filter, const struct headers *headers) {
    switch (filter->match) {
    case MATCH_PORT:
        return headers->destination_port == filter->port ||
               (headers->source_port == filter->port && filter->direction == BLOCK_BOTH_WAYS);
    case MATCH_VRRP:
        return headers->protocol == PROTOCOL_VRRP;
    case MATCH_ARP:
        return headers->is_arp;
    case MATCH_ICMP:
        return headers->protocol == PROTOCOL_ICMP;
    case MATCH_MULTICAST:
        return headers->is_multicast;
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
    const struct headers headers = read_headers(frame);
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
    if ((headers.fragment & FRAGMENT_OFFSET) != 0)
        return datagram == *dropped ? FIREWALL_DROP : verdict;
    if ((headers.fragment & MORE_FRAGMENTS) != 0)
        *dropped = verdict != FIREWALL_ACCEPT ? datagram : 0;

    return verdict;
}
