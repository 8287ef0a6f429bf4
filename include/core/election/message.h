/* Messages between the nodes of the built-in election.  A hop is one transmission to a
 * neighbour. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

/* Columns: symbol, name. */
#define MESSAGE_KINDS(X)                                                                           \
    X(PRE_VOTE, "pre-vote")   /* chooses a candidate; carries no vote */                           \
    X(HEARTBEAT, "heartbeat") /* requests votes to acquire or renew a lease */                     \
    X(ACKNOWLEDGEMENT, "acknowledgement")                                                          \
    X(RESIGNATION, "resignation") /* releases the votes of its term */

enum message_kind {
#define X(symbol, name) MESSAGE_##symbol,
    MESSAGE_KINDS(X)
#undef X
    MESSAGE_COUNT
};

extern const char *const message_names[MESSAGE_COUNT];

struct message {
    enum message_kind kind;
    uint8_t from;          /* sender of this hop */
    uint8_t origin;        /* the node that created the message; ACKNOWLEDGEMENT echoes it */
    struct node_set votes; /* supporters so far; empty for ACKNOWLEDGEMENT */
    bool direct;           /* bypasses the ring; the receiver replies to the origin */
    uint8_t reason;        /* enum reason for this hop; only for events, no node reads it */
    bool of_candidate;     /* HEARTBEAT: its origin did not lead yet; also only for events */
    uint32_t term;         /* 0 except for HEARTBEAT and RESIGNATION */
    /* HEARTBEAT: the lowest term for which the nodes that rejected it would vote, or 0. */
    uint32_t needed_term;
    /* Sender's sequence number, new for each attempt; 0 if direct.  ACKNOWLEDGEMENT echoes it. */
    uint32_t hop;
    int64_t sent_us; /* HEARTBEAT: original send time, on the origin's clock */
    /* Send time of this hop, on the sender's clock.  ACKNOWLEDGEMENT echoes it. */
    int64_t hop_sent_us;
};
