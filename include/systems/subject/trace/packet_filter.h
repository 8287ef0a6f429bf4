/* Which packets a firewall rule is about, and how `block` and `unblock` say that. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* symbol, word, name in a sentence */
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

/* With a direction, a port is the packet's destination.  Without, it may be its source, too. */
enum block_direction { BLOCK_INBOUND, BLOCK_OUTBOUND, BLOCK_BOTH_WAYS };

struct packet_filter {
    uint16_t port;      /* of MATCH_PORT, else 0 */
    uint8_t match;      /* enum packet_match */
    uint8_t direction;  /* enum block_direction */
    bool rejects;       /* a TCP packet is answered with RST */
    bool with_external; /* the outside client is among the peers */
};

struct command;
struct reader;
struct text;
struct unresolved;

/* Read and write what follows the nodes of `block` and `unblock`. */
bool packet_filter_read(struct reader *in, struct command *out, struct unresolved *unresolved);
void packet_filter_print(const struct command *command, const struct unresolved *unresolved,
                         struct text *out);
/* Writes it as the subject of a sentence: "port 2380", "inbound VRRP with B". */
void packet_filter_describe(const struct command *command, struct text *out);
