/* The init process first sends the listeners of the host ports over the channel.  From then on the
 * forwarder sends a node's port number, and gets a socket that is connecting to it on the leader.
 */
#include "systems/network/forwarder.h"

#ifdef __linux__
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "core/base/node.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "systems/network/peer_owner.h"
#include "systems/network/relay.h"
#include "systems/node/sandbox.h"
#include "systems/node/sandbox_io.h"

/* Further connections wait in the listeners' queues. */
enum { CONNECTIONS_MAX = 4096 };

static const char *const loopback_addresses[] = { "127.0.0.1", "::1" };
enum { LOOPBACK_IPV4, LOOPBACK_IPV6, LOOPBACKS };
enum { LISTENERS_MAX = (1 + LOOPBACKS) * PORT_LIST_MAX };

struct listener {
    int fd; /* -1: a host port without IPv6 */
    bool is_published;
    uint16_t target_port;
};

struct connection {
    struct relay relay;
    uint16_t fallback_port; /* to try on ::1 if the server is unreachable, or 0 */
};

/* The state of the forwarder's process. */
struct forwarding {
    int channel_fd;
    size_t listener_count, connection_count, connection_limit;
    struct listener listeners[LISTENERS_MAX];
    struct connection *connections[CONNECTIONS_MAX];
    /* The channel, the listeners, and both sides of each connection. */
    struct pollfd fds[1 + LISTENERS_MAX + RELAY_SIDES * CONNECTIONS_MAX];
};

/* ---- sockets ---- */

struct endpoint {
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    };
    socklen_t length;
};

/* Returns a new non-blocking socket for this numeric address, or -1. */
static int open_socket(const char *address, uint16_t port, struct endpoint *out) {
    *out = (struct endpoint){ .v4 = { .sin_family = AF_INET, .sin_port = htons(port) },
                              .length = sizeof out->v4 };
    if (inet_pton(AF_INET, address, &out->v4.sin_addr) != 1) {
        *out = (struct endpoint){ .v6 = { .sin6_family = AF_INET6, .sin6_port = htons(port) },
                                  .length = sizeof out->v6 };
        (void)inet_pton(AF_INET6, address, &out->v6.sin6_addr);
    }

    return socket(out->any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

/* Returns a socket that is connecting, or -1. */
static int connect_to(const char *address, uint16_t port) {
    struct endpoint endpoint;
    int fd = open_socket(address, port, &endpoint);
    if (fd >= 0 && connect(fd, &endpoint.any, endpoint.length) != 0 && errno != EINPROGRESS)
        sys_close(&fd);
    return fd;
}

/* Returns a listener, or -1 with errno set.  The sandbox accepts packets for 127.0.0.1 from the
 * nodes' network too (sandbox_allow_localhost()), so a listener there must be tied to `lo`. */
static int listen_on(const char *address, uint16_t port, bool is_in_sandbox) {
    struct endpoint endpoint;
    const int fd = open_socket(address, port, &endpoint);
    if (fd < 0)
        return -1;

    if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) == 0 &&
        (!is_in_sandbox || setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, "lo", sizeof "lo") == 0) &&
        bind(fd, &endpoint.any, endpoint.length) == 0 && listen(fd, SOMAXCONN) == 0)
        return fd;

    const int error = errno;
    close(fd);
    errno = error;
    return -1;
}

/* Returns the listener of a published port, or -1 with the reason in *info. */
static int publish(uint16_t port, struct err_info *info) {
    if (!peer_owner_is_distinct())
        return err_describe(info, -1,
                            "--publish: user ID %u also stands for unknown users, whose "
                            "connections must be refused; run as another user",
                            geteuid());

    const int fd = listen_on(loopback_addresses[LOOPBACK_IPV4], port, false);
    if (fd < 0)
        err_info_set(info, "--publish: cannot listen on 127.0.0.1:%u: %s", port, strerror(errno));
    return fd;
}

enum err forwarder_check_published(const struct port_list *published, struct err_info *info) {
    for (int i = 0; i < published->count; i++) {
        const int fd = publish(published->ports[i].number, info);
        if (fd < 0)
            return ERR_USAGE;
        close(fd);
    }

    return ERR_NONE;
}

/* ---- the forwarder's process ---- */

/* Returns a socket that is connecting to the listener's target, or -1. */
static int connect_to_target(const struct forwarding *self, const struct listener *listener,
                             int client_fd) {
    const uint16_t port = listener->target_port;
    if (!listener->is_published)
        return connect_to(loopback_addresses[LOOPBACK_IPV4], port);
    if (!peer_owner_is_us(client_fd) ||
        send(self->channel_fd, &port, sizeof port, MSG_NOSIGNAL) != sizeof port)
        return -1;

    return sandbox_receive_fd(self->channel_fd);
}

static void accept_connection(struct forwarding *self, const struct listener *listener) {
    const int client_fd = accept4(listener->fd, NULL, NULL, SOCK_NONBLOCK);
    if (client_fd < 0)
        return;

    const int server_fd = connect_to_target(self, listener, client_fd);
    if (server_fd < 0) {
        relay_reset_socket(client_fd);
        return;
    }

    struct connection *connection = xcalloc(1, sizeof *connection);

    connection->relay.fds[RELAY_CLIENT] = client_fd;
    connection->relay.fds[RELAY_SERVER] = server_fd;
    connection->fallback_port = listener->is_published ? 0 : listener->target_port;
    self->connections[self->connection_count++] = connection;
}

/* Returns false if the connection has ended.  Its sockets are then closed. */
static bool serve_connection(struct connection *connection) {
    int *fds = connection->relay.fds;
    const enum relay_status status = relay_step(&connection->relay);
    if (status == RELAY_OPEN)
        return true;

    if (status == RELAY_UNREACHABLE && connection->fallback_port != 0) {
        close(fds[RELAY_SERVER]);
        fds[RELAY_SERVER] =
            connect_to(loopback_addresses[LOOPBACK_IPV6], connection->fallback_port);
        connection->fallback_port = 0;
        if (fds[RELAY_SERVER] >= 0)
            return true;
    }

    for (int side = 0; side < RELAY_SIDES; side++) {
        if (status != RELAY_FINISHED && fds[side] >= 0)
            relay_reset_socket(fds[side]);
        else
            sys_close(&fds[side]);
    }

    return false;
}

/* Waits for events and handles them.  Returns false once the sandbox has ended. */
static bool forward(struct forwarding *self) {
    struct pollfd *listener_fds = self->fds + 1, *relay_fds = listener_fds + self->listener_count;
    const bool has_space = self->connection_count < self->connection_limit;
    self->fds[0] = (struct pollfd){ self->channel_fd, POLLIN, 0 };
    for (size_t i = 0; i < self->listener_count; i++)
        listener_fds[i] = (struct pollfd){ has_space ? self->listeners[i].fd : -1, POLLIN, 0 };
    for (size_t i = 0; i < self->connection_count; i++)
        relay_fill_pollfds(&self->connections[i]->relay, &relay_fds[RELAY_SIDES * i]);

    (void)poll(self->fds, 1 + self->listener_count + RELAY_SIDES * self->connection_count, -1);

    /* Go backwards, so that the connection that fills a gap has been served already. */
    for (size_t i = self->connection_count; i-- > 0;) {
        const struct pollfd *sides = &relay_fds[RELAY_SIDES * i];
        if ((sides[RELAY_CLIENT].revents | sides[RELAY_SERVER].revents) == 0 ||
            serve_connection(self->connections[i]))
            continue;

        free(self->connections[i]);
        self->connections[i] = self->connections[--self->connection_count];
    }

    for (size_t i = 0; i < self->listener_count; i++) {
        if (listener_fds[i].revents != 0 && self->connection_count < self->connection_limit)
            accept_connection(self, &self->listeners[i]);
    }

    return self->fds[0].revents == 0;
}

/* Raises the limit on descriptors as far as allowed, and returns how many connections fit. */
static size_t find_connection_limit(void) {
    enum { OTHER_FDS = LISTENERS_MAX + 16 };
    struct rlimit limit = {};
    (void)getrlimit(RLIMIT_NOFILE, &limit);
    if (setrlimit(RLIMIT_NOFILE, &(struct rlimit){ limit.rlim_max, limit.rlim_max }) == 0)
        limit.rlim_cur = limit.rlim_max;

    const rlim_t fitting = limit.rlim_cur > OTHER_FDS ? (limit.rlim_cur - OTHER_FDS) / 2 + 1 : 1;
    return fitting < CONNECTIONS_MAX ? (size_t)fitting : CONNECTIONS_MAX;
}

[[noreturn]] static void forwarder_main(struct forwarding *self,
                                        const struct port_list *host_ports) {
    (void)prctl(PR_SET_NAME, "ringleader-port");
    /* These are the sandbox's connections to ringleader. */
    close(STDIN_FILENO);
    close(STDOUT_FILENO);
    self->connection_limit = find_connection_limit();

    for (int i = 0; i < LOOPBACKS * host_ports->count; i++)
        self->listeners[self->listener_count++] =
            (struct listener){ sandbox_receive_fd(self->channel_fd), false,
                               host_ports->ports[i / LOOPBACKS].number };

    while (forward(self))
        continue;
    _exit(0);
}

/* ---- the sandbox's side ---- */

static bool fork_forwarder(struct forwarder *self, struct forwarding *state,
                           struct err_info *info) {
    int channel[2];
    for (int i = 0; i < self->published.count; i++) {
        const struct forwarded_port port = self->published.ports[i];
        const int fd = publish(port.number, info);
        if (fd < 0)
            return false;
        state->listeners[state->listener_count++] = (struct listener){ fd, true, port.node_port };
    }

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) != 0 ||
        (self->pid = fork()) < 0)
        return err_describe(info, false, "cannot start forwarding ports: %s", strerror(errno));
    if (self->pid == 0) {
        close(channel[0]);
        state->channel_fd = channel[1];
        forwarder_main(state, &self->host_ports);
    }

    self->channel_fd = channel[0];
    close(channel[1]);
    for (size_t i = 0; i < state->listener_count; i++)
        close(state->listeners[i].fd);
    return true;
}

bool forwarder_start(struct forwarder *self, struct err_info *info) {
    self->pid = 0;
    self->channel_fd = -1;
    if (self->published.count == 0 && self->host_ports.count == 0)
        return true;

    struct forwarding *state = xcalloc(1, sizeof *state);

    const bool has_started = fork_forwarder(self, state, info);
    free(state);
    return has_started;
}

bool forwarder_listen_in_sandbox(const struct forwarder *self, struct err_info *info) {
    for (int i = 0; i < self->host_ports.count; i++) {
        const uint16_t port = self->host_ports.ports[i].number;
        for (int loopback = 0; loopback < LOOPBACKS; loopback++) {
            int fd = listen_on(loopback_addresses[loopback], port, true);
            if ((fd < 0 && loopback == LOOPBACK_IPV4) || !sandbox_send_fd(self->channel_fd, fd))
                return err_describe(info, false, "--host-port: cannot listen on port %u: %s", port,
                                    strerror(errno));
            sys_close(&fd);
        }
    }

    return true;
}

void forwarder_serve(struct forwarder *self) {
    uint16_t port;
    if (recv(self->channel_fd, &port, sizeof port, 0) != sizeof port) {
        sys_close(&self->channel_fd);
        sandbox_io_report("warning ", "can no longer use forwarded ports: their process exited");
        return;
    }

    int fd = self->leader.data[0] != '\0' ? connect_to(self->leader.data, port) : -1;
    (void)sandbox_send_fd(self->channel_fd, fd);
    sys_close(&fd);
}

void forwarder_wait(struct forwarder *self) {
    sys_close(&self->channel_fd);
    if (self->pid != 0)
        (void)sandbox_io_wait(self->pid);
}
#else
enum err forwarder_check_published(const struct port_list *published, struct err_info *info) {
    (void)published;
    (void)info;
    return ERR_NONE;
}
#endif
