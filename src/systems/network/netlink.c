/* Builds and sends requests of rtnetlink(7). */
#include "systems/network/netlink.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "core/base/require.h"

#ifdef __linux__
void netlink_begin(struct netlink_request *self, uint16_t type, uint16_t flags, const void *fixed,
                   size_t bytes) {
    REQUIRE(bytes <= sizeof self->body);
    *self =
        (struct netlink_request){ .head = { .nlmsg_len = (uint32_t)NLMSG_SPACE(bytes),
                                            .nlmsg_type = type,
                                            .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | flags } };
    memcpy(self->body, fixed, bytes);
}

struct rtattr *netlink_add(struct netlink_request *self, uint16_t type, const void *value,
                           size_t bytes) {
    REQUIRE(bytes <= sizeof self->body && self->head.nlmsg_len + RTA_SPACE(bytes) <= sizeof *self);
    struct rtattr *out = (struct rtattr *)((char *)self + self->head.nlmsg_len);
    *out = (struct rtattr){ .rta_type = type, .rta_len = (uint16_t)RTA_LENGTH(bytes) };
    memcpy(RTA_DATA(out), value, bytes);
    self->head.nlmsg_len += RTA_ALIGN(out->rta_len);
    return out;
}

void netlink_end_nested(struct netlink_request *self, struct rtattr *outer) {
    outer->rta_len = (uint16_t)((char *)self + self->head.nlmsg_len - (char *)outer);
}

bool netlink_send(const struct netlink_request *self) {
    struct {
        struct nlmsghdr head;
        struct nlmsgerr error;
    } reply;
    const int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (kernel < 0)
        return false;

    const bool has_reply = send(kernel, self, self->head.nlmsg_len, 0) > 0 &&
                           recv(kernel, &reply, sizeof reply, 0) == sizeof reply;
    close(kernel);
    /* The reply holds 0 or a negative errno. */
    if (has_reply)
        errno = -reply.error.error;

    return has_reply && errno == 0;
}
#endif
