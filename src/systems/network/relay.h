/* Copies bytes between two TCP sockets, in both directions.  It passes on a half-close and a reset,
 * and reads from one side only as fast as the other accepts.  Linux only. */
#pragma once

#include <poll.h>
#include <stddef.h>

enum { RELAY_CLIENT, RELAY_SERVER, RELAY_SIDES };
enum { RELAY_BUFFER_BYTES = 32768 };

/* Initialize to zero, then set the sockets. */
struct relay {
    /* Owned and non-blocking.  connect() has been called on the server's. */
    int fds[RELAY_SIDES];
    bool is_connected;
    struct relay_stream {
        bool has_ended;
        size_t begin, end; /* the part of `data` that is yet to be sent */
        char data[RELAY_BUFFER_BYTES];
    } from[RELAY_SIDES];
};

enum relay_status {
    RELAY_OPEN,
    RELAY_FINISHED,    /* both sides have ended their streams */
    RELAY_BROKEN,      /* a side was reset, or has timed out */
    RELAY_UNREACHABLE, /* connect() failed; the caller may replace the server's socket */
};

/* Fills in what poll() must wait for. */
void relay_fill_pollfds(const struct relay *self, struct pollfd fds[RELAY_SIDES]);
/* Moves some data without blocking.  Call only after poll() has reported one of the sockets. */
enum relay_status relay_step(struct relay *self);

/* Closes a socket so that its peer gets a reset, which it cannot mistake for a complete reply. */
void relay_reset_socket(int fd);
