/* Builds and sends rtnetlink(7) requests.  Linux only. */
#pragma once

#ifdef __linux__
#include <linux/rtnetlink.h>
#include <stddef.h>
#include <stdint.h>

struct netlink_request {
    struct nlmsghdr head;
    char body[256]; /* large enough for all our requests */
};

/* Starts a request of `type` (RTM_...) with its fixed header.  `flags` is NLM_F_CREATE or 0. */
void netlink_begin(struct netlink_request *self, uint16_t type, uint16_t flags, const void *fixed,
                   size_t bytes);
/* Appends an attribute, which must fit, and returns it for netlink_end_nested(). */
struct rtattr *netlink_add(struct netlink_request *self, uint16_t type, const void *value,
                           size_t bytes);
/* Nests all attributes added after `outer` inside it. */
void netlink_end_nested(struct netlink_request *self, struct rtattr *outer);
/* Sends the request and waits for the reply.  Returns false and sets errno on failure. */
bool netlink_send(const struct netlink_request *self);
#endif
