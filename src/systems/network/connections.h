/* The TCP connections between the members of a real system, as a firewall on each link knows them
 * from the Ethernet frames that pass.  It can reset them at both ends. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"

enum { FLAG_FIN = 1, FLAG_SYN = 2, FLAG_RST = 4, FLAG_ACK = 16 };

struct tcp_endpoint {
    uint8_t node; /* or SANDBOX_EXTERNAL, or SANDBOX_APP */
    uint32_t address;
    uint16_t port;
    uint32_t expected_sequence; /* the sequence number */
    bool has_closed;            /* it has sent FIN */
    bool is_gone;               /* with its node's life */
};

struct segment {
    struct tcp_endpoint from, to;
    uint32_t sequence;
    uint8_t flags;
    bool has_data;
};

/* Parses a frame that `from` has sent.  Returns false if it is no TCP segment for another sandbox.
 */
bool segment_read(uint8_t from, const uint8_t *frame, size_t length, struct segment *out);

struct connection;

/* It begins all zero, but for `inject_frame`. */
struct connections {
    /* Gives a frame to a member at once, whatever the faults of its links. */
    void (*inject_frame)(struct connections *self, uint8_t to, const uint8_t *frame, size_t length);
    bool has_unreported_resets; /* for connections_report_resets() */
    bool out_of_memory;

    /* [one][other], with one < other. */
    struct link_connections {
        struct connection *connection; /* owned */
        size_t count, capacity;
        bool was_reset;     /* since the last news … */
        size_t reset_count; /* … which has ended so many open connections */
    } link[NODES_MAX][NODES_MAX];
};

/* Takes in a frame that a member has sent.  Returns false if it belongs to a connection that has
 * been reset, and must be dropped. */
bool connections_track(struct connections *self, uint8_t from, const uint8_t *frame, size_t length);

/* Answers a frame as a closed port would, if it has TCP: a new connection is refused, and the
 * sender's end of an open one is reset. */
void connections_reject(struct connections *self, uint8_t from, const uint8_t *frame,
                        size_t length);

/* Resets all connections between two different nodes.  New ones are not hindered.  Returns how many
 * were open. */
size_t connections_reset(struct connections *self, uint8_t one, uint8_t other);

/* Returns a note of how many open connections have been reset since the last call.  If there were
 * none, it is a warning. */
struct command connections_report_resets(struct connections *self);

/* The node is down, and has lost its ends.  Its peers may still have theirs. */
void connections_forget(struct connections *self, uint8_t node);

void connections_free(struct connections *self);
