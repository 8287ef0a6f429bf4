/* Messages on their way. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/election/message.h"
#include "core/trace/event.h"

/* The message of a program, or a network packet.  Borrowed: a transport keeps a copy. */
struct body {
    bool unreported; /* causes no events: our error replies, most packets */
    char type[EVENT_WORD_BYTES];
    size_t length; /* in bytes, of `json` or `ethernet_frame` */
    union {
        const char *json;           /* of a program */
        const void *ethernet_frame; /* of a packet */
    };
    bool is_forwarded; /* its sender says that it is from `src`; NODE_NONE: from ringleader */
    uint8_t src;
    bool implies_leader; /* it shows that `leader` leads, which need not be its sender */
    uint8_t leader;
    /* Only a packet has the rest; `routine`, `packets` and `bytes` go into struct event. */
    const char *detail; /* shown in place of the frame; may be NULL */
    bool routine;
    uint32_t packets, bytes;
};

struct frame {
    struct message message;
    uint8_t to;
    uint64_t id;             /* unique in a run, rising in the order of sending */
    int64_t due_us;          /* not delivered before */
    uint32_t generation;     /* of its link when it was sent: a cut since then loses it */
    bool reordered;          /* may overtake and be overtaken */
    const struct body *body; /* NULL in the built-in election */
};
