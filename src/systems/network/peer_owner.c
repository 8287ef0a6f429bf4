/* Looks up the peer's socket with sock_diag(7). */
#include "systems/network/peer_owner.h"

#ifdef __linux__
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

#include "runtime/threads/sys.h"

bool peer_owner_is_distinct(void) {
    enum { DEFAULT_OVERFLOW_UID = 65534 };
    char value[16];
    const bool is_known = sys_read_file("/proc/sys/kernel/overflowuid", value, sizeof value);
    return geteuid() != (is_known ? strtoul(value, NULL, 10) : DEFAULT_OVERFLOW_UID);
}

/* This also finds an IPv6 socket that is connected to an IPv4 address, as Java's are. */
static bool find_socket(struct sockaddr_in local, struct sockaddr_in remote,
                        struct inet_diag_msg *out) {
    const struct inet_diag_sockid id = {
        .idiag_sport = local.sin_port,
        .idiag_dport = remote.sin_port,
        .idiag_src = { local.sin_addr.s_addr },
        .idiag_dst = { remote.sin_addr.s_addr },
        .idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE },
    };
    const struct {
        struct nlmsghdr head;
        struct inet_diag_req_v2 body;
    } request = { { sizeof request, SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST },
                  { AF_INET, IPPROTO_TCP, .id = id } };
    struct {
        struct nlmsghdr head;
        struct inet_diag_msg body;
    } reply = {};

    const int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    if (kernel < 0)
        return false;

    const bool has_reply = send(kernel, &request, sizeof request, 0) > 0 &&
                           recv(kernel, &reply, sizeof reply, MSG_DONTWAIT) == sizeof reply;
    close(kernel);
    *out = reply.body;
    /* If there is no such connection, the kernel returns a listener on that port instead. */
    return has_reply && reply.head.nlmsg_type == SOCK_DIAG_BY_FAMILY &&
           out->id.idiag_dport == remote.sin_port;
}

bool peer_owner_is_us(int fd) {
    struct sockaddr_in ours = {}, theirs = {};
    struct inet_diag_msg peer;
    if (getsockname(fd, (struct sockaddr *)&ours, &(socklen_t){ sizeof ours }) != 0 ||
        getpeername(fd, (struct sockaddr *)&theirs, &(socklen_t){ sizeof theirs }) != 0)
        return false;

    /* A socket that has been closed has no inode, and may appear to belong to root. */
    return find_socket(theirs, ours, &peer) && peer.idiag_inode != 0 && peer.idiag_uid == geteuid();
}
#endif
