/* Frames: messages in flight between nodes. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/election/message.h"
#include "core/trace/event.h"

/* The payload of a program's message or a network packet.  Borrowed; a transport must copy it. */
struct frame_body {
    bool unreported; /* no events are emitted for it (ringleader's error replies, most packets) */
    char type[EVENT_WORD_BYTES];
    size_t length; /* in bytes, of `json` or `ethernet_frame` */
    union {
        const char *json;           /* of a program */
        const void *ethernet_frame; /* of a packet */
    };
    /* The sender is relaying a message from `src` (NODE_NONE: from ringleader). */
    bool is_forwarded;
    uint8_t src;
    /* The message shows that `leader` is the leader; it need not be the sender. */
    bool implies_leader;
    uint8_t leader;
    /* Packets only.  `routine`, `packets` and `bytes` are copied to struct event. */
    const char *detail; /* displayed instead of the frame; may be NULL */
    bool routine;
    uint32_t packets, bytes;
};

/* A message on its way to node `to`. */
struct frame {
    struct message message;
    uint8_t to;
    uint64_t id;                   /* unique in a run; increases in send order */
    int64_t due_us;                /* earliest delivery time, in cluster time */
    uint32_t generation;           /* link generation at send time; a later cut drops the frame */
    bool reordered;                /* may overtake and be overtaken */
    const struct frame_body *body; /* NULL in the built-in election */
};
