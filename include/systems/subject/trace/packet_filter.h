/* Parses and formats the packet filter of a firewall rule, as given to the scenario commands
 * `block` and `unblock`. */
#pragma once

#include <stdint.h>

/* X(symbol, keyword, display name) */
#define PACKET_MATCHES(X)                                                                          \
    X(PORT, "port", "port")                                                                        \
    X(VRRP, "vrrp", "VRRP")                                                                        \
    X(ARP, "arp", "ARP")                                                                           \
    X(ICMP, "icmp", "ICMP")                                                                        \
    X(MULTICAST, "multicast", "multicast")

enum packet_match {
#define X(symbol, word, name) MATCH_##symbol,
    PACKET_MATCHES(X)
#undef X
    MATCH_ALL,
};

/* For BLOCK_INBOUND and BLOCK_OUTBOUND, packet_filter.port is the destination port.  For
 * BLOCK_BOTH_WAYS, it matches the source or destination port. */
enum block_direction { BLOCK_INBOUND, BLOCK_OUTBOUND, BLOCK_BOTH_WAYS };

struct packet_filter {
    uint16_t port;      /* only for MATCH_PORT, otherwise 0 */
    uint8_t match;      /* enum packet_match */
    uint8_t direction;  /* enum block_direction */
    bool sends_reset;   /* `reject`: answer TCP packets with RST instead of just dropping them */
    bool with_external; /* the rule also covers the external client's packets */
};

struct command;
struct reader;
struct text;
struct unresolved_args;

/* These parse and print the arguments that follow the node list of `block` and `unblock`. */
bool packet_filter_read(struct reader *in, struct command *out, struct unresolved_args *unresolved);
void packet_filter_print(const struct command *command, const struct unresolved_args *unresolved,
                         struct text *out);
/* Appends the filter as a noun phrase: "port 2380", "inbound VRRP with B". */
void packet_filter_describe(const struct command *command, struct text *out);
