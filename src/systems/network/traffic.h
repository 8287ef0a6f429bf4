/* Naming packets, and choosing those that become events.
 *
 * Each directed link reports election messages and messages not seen lately, both rate-limited; one
 * heartbeat a second; and one other packet every few seconds.  The rest are only counted.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"

/* What the names of later packets on a link depend on. */
struct link_memory {
    uint16_t atoms[12]; /* Erlang: the places, plus 1, in its cache of the atoms that we know */
    bool dry_run;       /* MongoDB: the last vote request was for a pre-vote */
};

struct payload {
    const uint8_t *data;
    size_t length;
    bool to_server;
    struct link_memory *memory;
    const struct link_memory *back; /* of the opposite link */
};

/* Returns the big-endian number of so many bytes at `offset`, or 0 if it reaches beyond the end. */
uint64_t payload_number(struct payload self, size_t offset, size_t bytes);

/* Returns the bytes from `offset` on; beyond the end there are none. */
struct payload payload_from(struct payload self, size_t offset);

enum { TRAFFIC_PORTS_MAX = 16, TRAFFIC_RECENT_MAX = 24 };

/* An entry of a small cache; the least recently seen one is replaced. */
struct traffic_recent {
    uint32_t key; /* 0: free */
    uint32_t value;
    int64_t seen_us;
};

struct traffic_link {
    struct traffic_recent names[TRAFFIC_RECENT_MAX];
    struct traffic_recent sizes[TRAFFIC_RECENT_MAX];       /* value: the last interval, in ms */
    struct traffic_recent connections[TRAFFIC_RECENT_MAX]; /* value: the next sequence number */
    struct link_memory memory;
    int64_t election_us, news_us, heartbeat_us, data_us; /* when each token bucket is full again */
    uint32_t packets;
    uint64_t bytes;
};

struct traffic_port {
    uint16_t number;
    uint8_t protocol;
    char word[EVENT_WORD_BYTES];
};

struct traffic_namer {
    struct traffic_port ports[TRAFFIC_PORTS_MAX];
    size_t port_count;
    bool knows_heartbeats; /* one was recognised, so there is no need to guess */
    struct traffic_link links[NODES_MAX][NODES_MAX];
};

struct packet_summary {
    char name[EVENT_WORD_BYTES];
    char detail[64];  /* "tcp 2380, 84 B" */
    uint32_t term;    /* or TERM_NONE */
    bool routine;     /* a heartbeat or steady data */
    uint32_t packets; /* on this link since the last reported one, this one included */
    uint64_t bytes;   /* of those packets */
};

/* Clears *self and reads a list of ports such as "6379=redis 7000=gossip".  A word that names no
 * known protocol is only a label.  Returns false if the list is malformed. */
bool traffic_init(struct traffic_namer *self, const char *ports);

/* Counts an Ethernet frame on its link, a broadcast once for each receiver.  now_us >= 0 never
 * falls.  Returns true if it is to become an event; *out then describes it, with the counts since
 * the link's last event. */
bool traffic_packet(struct traffic_namer *self, int64_t now_us, uint8_t from, uint8_t to,
                    const uint8_t *frame, size_t length, struct packet_summary *out);
