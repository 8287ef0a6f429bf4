/* Follows the TCP connections of the user's application, and those that a proxy node opens for it,
 * in the frames that pass.  Unlike polling its sockets, this misses no short or refused connection.
 *
 * Only the port on which the system serves applications counts.  Traffic with a Sentinel or a REST
 * API on the old primary's host says nothing about where the requests go. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "systems/subject/trace/app_connections.h"

enum { APP_FLOWS_MAX = 512 }; /* beyond that, the one that has been silent longest is dropped */

/* An established connection.  Times are cluster time. */
struct app_flow {
    uint8_t client, server; /* the client is SANDBOX_APP or a proxy */
    uint16_t client_port;
    bool awaits_ack; /* nothing has arrived since the client last sent data */
    int64_t opened_us;
    int64_t sent_us, received_us; /* the client's latest data; 0: none */
};

/* All zero, it ignores every frame. */
struct app_flows {
    uint16_t port, proxy_port;
    struct node_set proxies;
    struct app_flow flow[APP_FLOWS_MAX];
    size_t count;

    /* When the application last tried to connect to each node, and last got data from it; or 0. */
    int64_t connected_us[NODES_MAX], received_us[NODES_MAX];
    uint64_t first_address; /* the IP address and port, of any service, that it contacted first */
    bool has_other_address;
};

/* Starts following the connections to `port` of the members, and to proxy_port of the proxies. */
void app_flows_init(struct app_flows *self, uint16_t port, struct node_set proxies,
                    uint16_t proxy_port);

/* Takes an Ethernet frame that the sandbox `client` has sent or received at now_us. */
void app_flows_observe(struct app_flows *self, uint8_t client, const uint8_t *frame, size_t length,
                       int64_t now_us);

/* Drops the connections that a node has opened, because it is down. */
void app_flows_forget(struct app_flows *self, uint8_t node);

/* Sets the node sets and has_one_address of *out.  usual_gap_us is the longest time without work
 * that is normal for the application; a connection is idle only after a longer silence. */
void app_flows_summarize(const struct app_flows *self, int64_t now_us, int64_t usual_gap_us,
                         struct app_connections *out);
