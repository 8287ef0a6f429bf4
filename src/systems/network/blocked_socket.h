/* Finds out whether a service or an application waits for a node, from the TCP sockets of its
 * sandbox.
 *
 * A socket waits if the service keeps it open while the kernel sends the same data again and again.
 * A client with a timeout closes it, and so does not wait for long. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* It begins all zero. */
struct blocked_socket {
    int64_t polled_us;
    uint64_t socket; /* the inode of the one that waits; 0: none does */
    int64_t since_us;
    char peer[16]; /* its other end, such as "10.77.0.1" */
    bool is_reported;
};

enum blocked_socket_change {
    BLOCKED_SOCKET_UNCHANGED,
    BLOCKED_SOCKET_DETECTED, /* a socket has waited from since_us on, for long enough to tell of it
                              */
    BLOCKED_SOCKET_CLEARED,
};

/* Looks at the sockets, at most a few times a second.  One also waits if nothing has come back for
 * data that it has sent since sent_after_us, which may be TIME_NEVER.  Times are real.  Only for
 * Linux. */
enum blocked_socket_change blocked_socket_poll(struct blocked_socket *self, int64_t now_us,
                                               int64_t sent_after_us);
