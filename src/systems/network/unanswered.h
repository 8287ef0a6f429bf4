/* Finds out whether a copy of a service waits for its store, from the TCP sockets of its sandbox.
 *
 * A socket waits if the service keeps it open while the kernel sends the same data again and again.
 * A client with a timeout closes it, and so does not wait for long. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* It begins all zero. */
struct unanswered {
    int64_t looked_us;
    uint64_t retransmitted; /* by the kernel's count, when we last looked */
    uint64_t socket;        /* the inode of the one that waits; 0: none does */
    int64_t since_us;
    bool is_reported;
};

enum unanswered_news {
    UNANSWERED_NOTHING,
    UNANSWERED_BEGUN, /* a socket has waited from since_us on, for long enough to tell of it */
    UNANSWERED_OVER,
};

/* Looks at the sockets, at most a few times a second.  now_us is real time. */
enum unanswered_news unanswered_look(struct unanswered *self, int64_t now_us);
