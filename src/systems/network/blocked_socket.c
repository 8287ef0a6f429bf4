/* Asks the kernel for the sockets, as sock_diag(7) describes it. */
#include "systems/network/blocked_socket.h"

#ifdef __linux__
#include <arpa/inet.h>
#include <netinet/in.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <linux/tcp.h>

#include "core/base/time.h"

#define LOOK_EVERY_US (250 * US_PER_MS)
#define WORTH_TELLING_US (2 * US_PER_S)
enum { REPLY_BYTES = 32768, ACK_DELAY_MOST_MS = 250 };
enum { ESTABLISHED = 1, SYN_SENT = 2 }; /* states of TCP */

struct socket_search {
    int64_t now_us, asked_from_us;
    uint64_t known; /* the socket that has waited so far */

    /* The best so far. */
    int rank; /* 0: none waits */
    uint64_t socket;
    struct in_addr peer;
};

/* Returns the IPv4 address at one end of a socket, which for IPv6 is in the last word. */
static in_addr_t address_of(const struct inet_diag_msg *socket, const uint32_t words[4]) {
    return words[socket->idiag_family == AF_INET ? 0 : 3];
}

/* Has data gone out since the last came in?  The kernel tells how many milliseconds ago, but only
 * to the tick of its clock.  Within one tick, it is a bare acknowledgement soon after that tells.
 */
static bool has_sent_last(const struct tcp_info *tcp) {
    const uint32_t sent_ms = tcp->tcpi_last_data_sent, ack_ms = tcp->tcpi_last_ack_recv;
    if (tcp->tcpi_data_segs_in == 0)
        return tcp->tcpi_data_segs_out > 0;
    if (sent_ms != tcp->tcpi_last_data_recv)
        return sent_ms < tcp->tcpi_last_data_recv;
    return ack_ms < sent_ms && sent_ms - ack_ms <= ACK_DELAY_MOST_MS;
}

static void consider(struct socket_search *self, const struct inet_diag_msg *socket,
                     const struct tcp_info *tcp) {
    const in_addr_t peer = address_of(socket, socket->id.idiag_dst);
    const bool is_resending = tcp->tcpi_retransmits > 0;
    const bool has_asked =
        has_sent_last(tcp) &&
        self->now_us - tcp->tcpi_last_data_sent * US_PER_MS >= self->asked_from_us;
    if (peer == address_of(socket, socket->id.idiag_src) || (!is_resending && !has_asked))
        return;

    /* Resending is the surer sign.  Of two alike, the known one has waited longer. */
    const int rank = (is_resending ? 3 : 1) + (socket->idiag_inode == self->known);
    if (rank > self->rank) {
        self->rank = rank;
        self->socket = socket->idiag_inode;
        self->peer.s_addr = peer;
    }
}

/* Takes what a message says of one socket: a struct inet_diag_msg, and then attributes. */
static void take_socket(struct socket_search *self, const char *bytes, size_t length) {
    struct inet_diag_msg socket;
    struct nlattr head;
    memcpy(&socket, bytes, sizeof socket);

    for (size_t at = sizeof socket; at + sizeof head <= length; at += NLMSG_ALIGN(head.nla_len)) {
        memcpy(&head, bytes + at, sizeof head);
        if (head.nla_len < sizeof head || at + head.nla_len > length)
            return;
        if (head.nla_type != INET_DIAG_INFO)
            continue;

        /* The struct grows from one version of Linux to the next. */
        struct tcp_info tcp = { 0 };
        const size_t given = head.nla_len - sizeof head;
        memcpy(&tcp, bytes + at + sizeof head, given < sizeof tcp ? given : sizeof tcp);
        consider(self, &socket, &tcp);
    }
}

/* Reads a part of the kernel's reply.  Returns false if there is no more. */
static bool read_sockets(struct socket_search *self, int fd) {
    char reply[REPLY_BYTES];
    struct nlmsghdr head;
    const ssize_t length = recv(fd, reply, sizeof reply, MSG_DONTWAIT);
    if (length <= 0)
        return false;

    for (size_t at = 0; at + sizeof head <= (size_t)length; at += NLMSG_ALIGN(head.nlmsg_len)) {
        memcpy(&head, reply + at, sizeof head);
        if (head.nlmsg_type != SOCK_DIAG_BY_FAMILY)
            return false;
        take_socket(self, reply + at + sizeof head, head.nlmsg_len - sizeof head);
    }

    return true;
}

static void search_family(struct socket_search *self, uint8_t family) {
    const struct {
        struct nlmsghdr head;
        struct inet_diag_req_v2 body;
    } request = {
        { sizeof request, SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP },
        { family, IPPROTO_TCP, .idiag_ext = 1 << (INET_DIAG_INFO - 1),
          .idiag_states = 1 << ESTABLISHED | 1 << SYN_SENT },
    };
    const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    if (fd < 0)
        return;

    (void)send(fd, &request, sizeof request, 0);
    while (read_sockets(self, fd))
        continue;
    close(fd);
}

enum unanswered_news unanswered_look(struct unanswered *self, int64_t now_us,
                                     int64_t asked_from_us) {
    if (now_us - self->looked_us < LOOK_EVERY_US)
        return UNANSWERED_NOTHING;

    struct socket_search found = { now_us, asked_from_us, .known = self->socket };
    search_family(&found, AF_INET);
    search_family(&found, AF_INET6);

    const bool was_reported = self->is_reported;
    self->looked_us = now_us;
    if (found.socket != self->socket) {
        *self = (struct unanswered){ now_us, found.socket, .since_us = now_us };
        (void)inet_ntop(AF_INET, &found.peer, self->peer, sizeof self->peer);
        return was_reported ? UNANSWERED_OVER : UNANSWERED_NOTHING;
    }

    self->is_reported = found.socket != 0 && now_us - self->since_us >= WORTH_TELLING_US;
    return self->is_reported && !was_reported ? UNANSWERED_BEGUN : UNANSWERED_NOTHING;
}
#endif
