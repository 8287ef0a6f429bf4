/* Each direction has one buffer, which is refilled only when it is empty. */
#include "systems/network/relay.h"

#ifdef __linux__
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

static bool is_empty(const struct relay_stream *stream) {
    return stream->begin == stream->end;
}

void relay_fill_pollfds(const struct relay *self, struct pollfd fds[RELAY_SIDES]) {
    for (int side = 0; side < RELAY_SIDES; side++) {
        const bool reads =
            self->is_connected && is_empty(&self->from[side]) && !self->from[side].has_ended;
        const bool writes =
            self->is_connected ? !is_empty(&self->from[!side]) : side == RELAY_SERVER;
        /* poll() would report a hang-up again and again, even with no events requested. */
        fds[side] = (struct pollfd){ reads || writes ? self->fds[side] : -1,
                                     (short)((reads ? POLLIN : 0) | (writes ? POLLOUT : 0)), 0 };
    }
}

/* Returns false if a socket has failed. */
static bool copy(struct relay_stream *stream, int from, int to) {
    if (is_empty(stream) && !stream->has_ended) {
        const ssize_t received = recv(from, stream->data, sizeof stream->data, 0);
        if (received < 0)
            return errno == EAGAIN;

        stream->begin = 0;
        stream->end = (size_t)received;
        stream->has_ended = received == 0;
        if (stream->has_ended)
            (void)shutdown(to, SHUT_WR);
    }

    if (is_empty(stream))
        return true;

    const ssize_t sent =
        send(to, stream->data + stream->begin, stream->end - stream->begin, MSG_NOSIGNAL);
    if (sent < 0)
        return errno == EAGAIN;

    stream->begin += (size_t)sent;
    return true;
}

static bool finish_connecting(struct relay *self) {
    int error;
    socklen_t length = sizeof error;
    if (getsockopt(self->fds[RELAY_SERVER], SOL_SOCKET, SO_ERROR, &error, &length) != 0 ||
        error != 0)
        return false;

    /* The two ends have already decided how to batch their data. */
    for (int side = 0; side < RELAY_SIDES; side++)
        (void)setsockopt(self->fds[side], IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
    self->is_connected = true;
    return true;
}

enum relay_status relay_step(struct relay *self) {
    if (!self->is_connected && !finish_connecting(self))
        return RELAY_UNREACHABLE;

    /* Try both directions, since a side that no longer reads may have sent the reason. */
    bool is_broken = false;
    for (int side = 0; side < RELAY_SIDES; side++)
        is_broken |= !copy(&self->from[side], self->fds[side], self->fds[!side]);
    if (is_broken)
        return RELAY_BROKEN;

    return self->from[RELAY_CLIENT].has_ended && self->from[RELAY_SERVER].has_ended ? RELAY_FINISHED
                                                                                    : RELAY_OPEN;
}

void relay_reset_socket(int fd) {
    const struct linger at_once = { .l_onoff = 1, .l_linger = 0 };
    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    close(fd);
}
#endif
