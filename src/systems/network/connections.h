/* Tracks the TCP connections between nodes from the forwarded Ethernet frames, like a stateful
 * firewall on each link, and can reset them at both ends. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "systems/network/frame_headers.h"

struct tcp_endpoint {
    uint8_t node; /* a node, SANDBOX_EXTERNAL or SANDBOX_APP */
    uint32_t address;
    uint16_t port;
    uint32_t expected_sequence;
    bool has_sent_fin;
    bool is_node_down;
};

struct segment {
    struct tcp_endpoint from, to;
    uint32_t sequence;
    uint8_t flags;
    bool has_data;
};

/* Parses a frame sent by `from`.  Returns false unless it is a TCP segment for another sandbox. */
bool segment_parse(uint8_t from, const uint8_t *frame, size_t length, struct segment *out);

struct connection;

/* Initialize to zero, then set `inject_frame`. */
struct connections {
    /* Delivers a frame to a node immediately, bypassing link faults. */
    void (*inject_frame)(struct connections *self, uint8_t to, const uint8_t *frame, size_t length);
    bool has_unreported_resets;

    /* Indexed by [lower node][higher node]. */
    struct link_connections {
        struct connection *connections; /* owned */
        size_t count, capacity;
        bool was_reset;     /* since the last report */
        size_t reset_count; /* open connections reset since the last report */
    } links[NODES_MAX][NODES_MAX];
};

/* Tracks a frame sent by the node `from`.  Returns false if the frame belongs to a reset connection
 * and must be dropped. */
bool connections_track(struct connections *self, uint8_t from, const uint8_t *frame, size_t length);

/* Responds to a TCP frame like a closed port: refuses a new connection, or resets the sender's end
 * of an open one. */
void connections_reject(struct connections *self, uint8_t from, const uint8_t *frame,
                        size_t length);

/* Resets all connections between two different nodes, without blocking new ones.  Returns how many
 * were open. */
size_t connections_reset(struct connections *self, uint8_t one, uint8_t other);

/* Returns a `note` command that states how many open connections were reset since the last call.
 * If there were none, the note is a warning. */
struct command connections_consume_reset_note(struct connections *self);

/* Marks the endpoints of `node` as down.  A connection stays in the table while the peer's end is
 * open. */
void connections_handle_node_down(struct connections *self, uint8_t node);

void connections_free(struct connections *self);
