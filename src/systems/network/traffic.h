/* Classifies the packets between nodes by their headers, and samples the few that become trace
 * events.
 *
 * Each directed link reports the kinds of packet that it has not carried recently, up to a rate
 * limit.  It also reports one routine packet per second.  The rest are only counted.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"

enum { TRAFFIC_PORTS_MAX = 64, TRAFFIC_RECENT_MAX = 24 };

/* An entry of a small LRU cache. */
struct traffic_recent {
    uint32_t key; /* 0: free */
    uint32_t value;
    int64_t seen_us;
};

struct traffic_link {
    struct traffic_recent recent_kinds[TRAFFIC_RECENT_MAX];
    struct traffic_recent connections[TRAFFIC_RECENT_MAX]; /* value: the next sequence number */
    /* Rate limits for new kinds of packet and for routine packets: when each token bucket is full
     * again. */
    int64_t new_bucket_full_us, routine_bucket_full_us;
    uint32_t packets;
    uint64_t bytes;
};

struct traffic_port {
    uint16_t number;
    char label[EVENT_WORD_BYTES];
};

struct traffic_sampler {
    struct traffic_port ports[TRAFFIC_PORTS_MAX];
    size_t port_count;
    struct traffic_link links[NODES_MAX][NODES_MAX];
};

struct packet_summary {
    char name[EVENT_WORD_BYTES]; /* "sentinel data", "udp 7000", "connect", "ARP" */
    char detail[64];             /* "tcp 2380, 84 B" */
    bool is_routine;             /* a sample of the steady traffic */
    uint32_t packets;            /* on this link since the last reported one, this one included */
    uint64_t bytes;              /* total size of those packets */
};

/* Clears *self and reads a list of ports with their labels, such as "6379=redis 7000=gossip".
 * Returns false if the list is malformed. */
bool traffic_init(struct traffic_sampler *self, const char *ports);

/* Counts an Ethernet frame on its link.  Call once per receiver for a broadcast.  now_us must be
 * non-negative and monotonic.  Returns true if the frame should become an event, and describes it
 * in *out with the counts since the link's last event. */
bool traffic_sample_packet(struct traffic_sampler *self, int64_t now_us, uint8_t from, uint8_t to,
                           const uint8_t *frame, size_t length, struct packet_summary *out);
