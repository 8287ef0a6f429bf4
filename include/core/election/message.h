/* Messages between nodes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"

/* Symbol, name. */
#define MESSAGE_KINDS(X)                                                                           \
    X(PRE_VOTE, "pre-vote")   /* chooses a candidate; carries no vote */                           \
    X(HEARTBEAT, "heartbeat") /* asks for votes; they make or renew a lease */                     \
    X(ACKNOWLEDGEMENT, "acknowledgement")                                                          \
    X(RESIGNATION, "resignation") /* votes given for that term are over */

enum message_kind {
#define X(symbol, name) MESSAGE_##symbol,
    MESSAGE_KINDS(X)
#undef X
    MESSAGE_COUNT
};

extern const char *const message_names[MESSAGE_COUNT];

struct message {
    enum message_kind kind;
    uint8_t from;          /* who sends this hop */
    uint8_t origin;        /* candidate or leader; ACKNOWLEDGEMENT: the acknowledged message's */
    struct node_set votes; /* who has agreed so far; empty for ACKNOWLEDGEMENT */
    bool direct;           /* not round the ring: the receiver answers its origin */
    uint8_t reason;        /* enum reason of this hop: for events; no node reads it */
    uint32_t term;         /* HEARTBEAT, RESIGNATION; else 0 */
    uint32_t needed_term;  /* HEARTBEAT only: the lowest term that would get a refused vote, or 0 */
    uint32_t hop;    /* from's counter, new for each attempt; ACKNOWLEDGEMENT: the one it answers;
                        direct: 0 */
    int64_t sent_us; /* HEARTBEAT only: when its origin sent it, on that node's clock */
    int64_t hop_sent_us; /* when this attempt was made, on from's clock; ACKNOWLEDGEMENT: the one it
                         answers */
};
