/* Detects that the user's service or application is blocked on a connection to a node, by
 * inspecting the TCP sockets of the program's sandbox.
 *
 * A socket is blocked if the program keeps it open while the kernel retransmits the same data.  A
 * client with a timeout closes the socket, and so is not blocked for long.
 */
#pragma once

#include <stdint.h>

/* Initialize to zero. */
struct blocked_socket {
    int64_t polled_us;
    uint64_t inode; /* inode of the blocked socket; 0: none */
    int64_t since_us;
    char peer[16]; /* the remote address, such as "10.77.0.1" */
    bool is_reported;
};

enum blocked_socket_change {
    BLOCKED_SOCKET_UNCHANGED,
    BLOCKED_SOCKET_DETECTED, /* blocked since since_us, long enough to report */
    BLOCKED_SOCKET_CLEARED,
};

/* Polls the sockets, at most a few times a second.  A socket also counts as blocked if it sent data
 * since sent_after_us and has received no response.  TIME_NEVER disables that check.  Times are
 * real time.  Linux only. */
enum blocked_socket_change blocked_socket_poll(struct blocked_socket *self, int64_t now_us,
                                               int64_t sent_after_us);
