/* systems/traffic.h - names the packets of a real system, and chooses those that become events.
 *
 * On each directed link: every message of an election and what was not seen lately, each up to a
 * rate; a heartbeat a second; of the rest one in some seconds.  All others are only counted.
 */
#ifndef SYSTEMS_TRAFFIC_H
#define SYSTEMS_TRAFFIC_H

#include "systems/protocols.h"
#include "trace.h"

enum { TRAFFIC_PORTS_MAX = 16, TRAFFIC_RECENT_MAX = 24 };

/* Something that a link has carried.  The one that was not seen for longest makes room. */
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

struct traffic {
    struct traffic_port ports[TRAFFIC_PORTS_MAX];
    size_t port_count;
    bool knows_heartbeats; /* one was named: what is only regular is not taken for one */
    struct traffic_link links[NODES_MAX][NODES_MAX];
};

struct packet_summary {
    char name[EVENT_WORD_BYTES];
    char detail[64];  /* "tcp 2380, 84 B" */
    uint32_t term;    /* or TERM_NONE */
    bool routine;     /* a heartbeat or steady data */
    uint32_t packets; /* on this link since the last reported one, this one included */
    uint64_t bytes;   /* the same */
};

/* `ports` is like "6379=redis 7000=gossip", or empty.  False: it is malformed. */
bool traffic_init(struct traffic *self, const char *ports);
/* For every Ethernet frame, a broadcast once for each receiver; now_us >= 0 never falls.  True: it
 * is to be reported, as *out says. */
bool traffic_packet(struct traffic *self, int64_t now_us, uint8_t from, uint8_t to,
                    const uint8_t *frame, size_t length, struct packet_summary *out);

#endif
