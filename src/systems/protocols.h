/* systems/protocols.h - what a packet of a public protocol is called.
 *
 * Each packet is read alone: a message that is cut in two may go unnamed.  Names are for people,
 * no verdict rests on them.  They are our own constants, never text from a packet.
 */
#ifndef SYSTEMS_PROTOCOLS_H
#define SYSTEMS_PROTOCOLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The later, the more telling. */
enum packet_kind {
    PACKET_UNNAMED,
    PACKET_BACKGROUND, /* never news, however rare */
    PACKET_DATA,       /* news when it begins */
    PACKET_HEARTBEAT,
    PACKET_ELECTION,
};

struct packet_name {
    enum packet_kind kind;
    const char *word;
    uint32_t term;  /* or TERM_NONE */
    uint8_t number; /* stands behind the word, unless it is 0 */
};

/* What the names of later packets on a link depend on. */
struct link_memory {
    uint16_t atoms[12]; /* Erlang: the places, plus 1, in its cache of the atoms that we know */
    bool dry_run;       /* MongoDB: the last vote request was for a pre-vote */
};

struct payload {
    const uint8_t *at;
    size_t length;
    bool to_server;
    struct link_memory *memory;
    const struct link_memory *back; /* of the opposite link */
};

/* The number of the protocol of this name; 0 if it has no reader. */
uint8_t protocols_find(const char *word);
/* The most telling message in it. */
struct packet_name protocols_name(uint8_t protocol, struct payload payload);

/* A big-endian number, and the bytes from `offset` on.  Beyond the end: 0, and none. */
uint64_t payload_number(struct payload self, size_t offset, size_t bytes);
struct payload payload_from(struct payload self, size_t offset);

#endif
