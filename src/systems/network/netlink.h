/* Requests to the kernel's routing, as rtnetlink(7) describes them.  Only for Linux. */
#pragma once

#ifdef __linux__
#include <linux/rtnetlink.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct netlink_request {
    struct nlmsghdr head;
    char body[256]; /* our requests have fixed sizes, which fit */
};

/* Begins a request of this type (RTM_...) with its fixed part.  `flags` are NLM_F_CREATE or 0. */
void netlink_begin(struct netlink_request *self, uint16_t type, uint16_t flags, const void *fixed,
                   size_t bytes);
/* Appends an attribute.  Returns it, for netlink_end_nested(). */
struct rtattr *netlink_add(struct netlink_request *self, uint16_t type, const void *value,
                           size_t bytes);
/* Makes all attributes that have been added after `outer` a part of it. */
void netlink_end_nested(struct netlink_request *self, struct rtattr *outer);
/* Sends the request, and waits for the answer.  False: errno. */
bool netlink_send(const struct netlink_request *self);
#endif
