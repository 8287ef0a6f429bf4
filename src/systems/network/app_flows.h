/* Tracks the TCP connections of the user's application (--app), and those that a proxy node opens
 * on its behalf, by inspecting forwarded Ethernet frames.  Unlike polling sockets, this also
 * catches short and refused connections.
 *
 * Only the system's client port is tracked.  Traffic to a Sentinel or a REST API on the old
 * primary's host does not show where the requests go.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "systems/network/traffic.h"
#include "systems/subject/trace/app_connections.h"

enum { APP_FLOWS_MAX = 512 }; /* beyond this, the longest idle connection is evicted */

/* An established connection.  Times are measured from the start of the run. */
struct app_flow {
    uint8_t client, server; /* the client is SANDBOX_APP or a proxy */
    uint16_t client_port;
    bool awaits_ack; /* nothing has arrived since the client last sent data */
    int64_t opened_us;
    int64_t sent_us, received_us; /* when the client last sent and received data; 0: never */
};

/* A zeroed struct ignores all frames. */
struct app_flows {
    const struct traffic_sampler *traffic; /* borrowed, for its ports */
    uint16_t port, proxy_port;
    struct node_set proxies;
    struct app_flow flows[APP_FLOWS_MAX];
    size_t count;

    /* Per node: when the application last tried to connect, and last received data; 0: never. */
    int64_t connect_attempt_us[NODES_MAX], received_us[NODES_MAX];
    /* The first IP address and port that the application contacted, on any port. */
    uint64_t first_address;
    bool has_other_address;

    /* Packets in which a node sent data to the application, or acknowledged its data.  All ports
     * count, except the system's side ports. */
    uint64_t reply_count;
    bool awaits_reply;
};

/* Starts tracking connections to proxy_port (0: the client port) on the nodes in `proxies`, and to
 * the client port on all other nodes.  That is the first port of `traffic`; the rest are side
 * ports. */
void app_flows_init(struct app_flows *self, const struct traffic_sampler *traffic,
                    struct node_set proxies, uint16_t proxy_port);

/* Processes an Ethernet frame that the sandbox `client` sent or received at now_us. */
void app_flows_observe(struct app_flows *self, uint8_t client, const uint8_t *frame, size_t length,
                       int64_t now_us);

/* Drops the connections opened by `node`, which has gone down. */
void app_flows_handle_node_down(struct app_flows *self, uint8_t node);

/* Sets the node sets and has_one_address in *out.  max_normal_gap_us is the longest time that the
 * application normally spends without traffic.  A connection counts as idle only after a longer
 * silence. */
void app_flows_summarize(const struct app_flows *self, int64_t now_us, int64_t max_normal_gap_us,
                         struct app_connections *out);
