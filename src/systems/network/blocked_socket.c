/* Finds blocked sockets with sock_diag(7). */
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

#define POLL_INTERVAL_US (250 * US_PER_MS)
#define REPORT_AFTER_US (2 * US_PER_S)
enum { REPLY_BYTES = 32768, ACK_DELAY_MAX_MS = 250 };
enum { ESTABLISHED = 1, SYN_SENT = 2 }; /* TCP states */

struct socket_search {
    int64_t now_us, sent_after_us;
    uint64_t known_inode; /* the socket that was blocked at the last poll */

    /* The best candidate so far. */
    int rank; /* 0: none is blocked */
    uint64_t inode;
    struct in_addr peer;
};

/* Returns the IPv4 address at one end of a socket, which for IPv6 is in the last word. */
static in_addr_t address_of(const struct inet_diag_msg *socket, const uint32_t words[4]) {
    return words[socket->idiag_family == AF_INET ? 0 : 3];
}

/* Returns true if data was sent after the last data was received.  The kernel's times have only
 * tick resolution.  Within the same tick, a bare acknowledgement shortly afterwards shows that the
 * send came last. */
static bool has_sent_last(const struct tcp_info *tcp) {
    const uint32_t sent_ms = tcp->tcpi_last_data_sent, ack_ms = tcp->tcpi_last_ack_recv;
    if (tcp->tcpi_data_segs_in == 0)
        return tcp->tcpi_data_segs_out > 0;
    if (sent_ms != tcp->tcpi_last_data_recv)
        return sent_ms < tcp->tcpi_last_data_recv;
    return ack_ms < sent_ms && sent_ms - ack_ms <= ACK_DELAY_MAX_MS;
}

static void rank_socket(struct socket_search *self, const struct inet_diag_msg *socket,
                        const struct tcp_info *tcp) {
    const in_addr_t peer = address_of(socket, socket->id.idiag_dst);
    const bool is_retransmitting = tcp->tcpi_retransmits > 0;
    const bool awaits_response =
        has_sent_last(tcp) &&
        self->now_us - tcp->tcpi_last_data_sent * US_PER_MS >= self->sent_after_us;
    if (peer == address_of(socket, socket->id.idiag_src) ||
        (!is_retransmitting && !awaits_response))
        return;

    /* Retransmission is the stronger evidence.  On a tie, prefer the known socket, which has been
     * blocked longer. */
    const int rank = (is_retransmitting ? 3 : 1) + (socket->idiag_inode == self->known_inode);
    if (rank > self->rank) {
        self->rank = rank;
        self->inode = socket->idiag_inode;
        self->peer.s_addr = peer;
    }
}

/* Parses the message for one socket: a struct inet_diag_msg followed by attributes. */
static void parse_socket(struct socket_search *self, const char *bytes, size_t length) {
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
        struct tcp_info tcp = {};
        const size_t attribute_bytes = head.nla_len - sizeof head;
        memcpy(&tcp, bytes + at + sizeof head,
               attribute_bytes < sizeof tcp ? attribute_bytes : sizeof tcp);
        rank_socket(self, &socket, &tcp);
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
        parse_socket(self, reply + at + sizeof head, head.nlmsg_len - sizeof head);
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

enum blocked_socket_change blocked_socket_poll(struct blocked_socket *self, int64_t now_us,
                                               int64_t sent_after_us) {
    if (now_us - self->polled_us < POLL_INTERVAL_US)
        return BLOCKED_SOCKET_UNCHANGED;

    struct socket_search found = { now_us, sent_after_us, .known_inode = self->inode };
    search_family(&found, AF_INET);
    search_family(&found, AF_INET6);

    const bool was_reported = self->is_reported;
    self->polled_us = now_us;
    if (found.inode != self->inode) {
        *self = (struct blocked_socket){ now_us, found.inode, .since_us = now_us };
        (void)inet_ntop(AF_INET, &found.peer, self->peer, sizeof self->peer);
        return was_reported ? BLOCKED_SOCKET_CLEARED : BLOCKED_SOCKET_UNCHANGED;
    }

    self->is_reported = found.inode != 0 && now_us - self->since_us >= REPORT_AFTER_US;
    return self->is_reported && !was_reported ? BLOCKED_SOCKET_DETECTED : BLOCKED_SOCKET_UNCHANGED;
}
#endif
