/* Tracks connections from the client's side, so a connection to a node that is down stays open
 * until the client closes it. */
#include "systems/network/app_flows.h"

#include "core/base/time.h"
#include "systems/network/connections.h"
#include "systems/network/frame_headers.h"
#include "systems/node/sandbox.h"

#define WINDOW_MIN_US (2 * US_PER_S)
#define HANDSHAKE_US US_PER_S /* data this early in a connection may be just the login */
/* Maximum time from a proxy's accept() to its upstream connection. */
#define PROXY_DELAY_US (2 * US_PER_S)
enum { RECEIVER_AT = 5, SENDER_AT = 11 }; /* the last byte of an address is the sandbox + 1 */

void app_flows_init(struct app_flows *self, const struct traffic_sampler *traffic,
                    struct node_set proxies, uint16_t proxy_port) {
    self->traffic = traffic;
    self->port = traffic->ports[0].number;
    self->proxy_port = proxy_port != 0 ? proxy_port : self->port;
    self->proxies = proxies;
}

static int64_t last_data_us(const struct app_flow *flow) {
    return time_max(flow->opened_us, time_max(flow->sent_us, flow->received_us));
}

static struct app_flow *find(struct app_flows *self, const struct tcp_endpoint *client,
                             uint8_t server) {
    for (struct app_flow *flow = self->flows; flow < self->flows + self->count; flow++) {
        if (flow->client_port == client->port && flow->client == client->node &&
            flow->server == server)
            return flow;
    }

    return NULL;
}

static struct app_flow *add(struct app_flows *self) {
    if (self->count < APP_FLOWS_MAX)
        return &self->flows[self->count++];

    struct app_flow *oldest = self->flows;
    for (struct app_flow *flow = self->flows; flow < self->flows + self->count; flow++) {
        if (last_data_us(flow) < last_data_us(oldest))
            oldest = flow;
    }

    return oldest;
}

static void record_address(struct app_flows *self, const struct tcp_endpoint *server) {
    const uint64_t address = (uint64_t)server->address << 16 | server->port;
    if (self->first_address == 0)
        self->first_address = address;
    self->has_other_address |= address != self->first_address;
}

static bool is_side_port(const struct app_flows *self, const struct tcp_endpoint *server) {
    for (size_t i = 1; i < self->traffic->port_count; i++) {
        if (self->traffic->ports[i].number == server->port)
            return server->node >= NODES_MAX || !set_has(self->proxies, server->node);
    }

    return false;
}

/* Returns true for a UDP datagram or an answer to a ping, addressed to the application alone. */
static bool is_datagram_reply(const uint8_t *frame, size_t length) {
    const struct frame_headers headers = frame_headers_parse(frame, length);
    return frame[RECEIVER_AT] == SANDBOX_APP + 1 && (frame[0] & 1) == 0 &&
           (headers.protocol == PROTOCOL_UDP ||
            (headers.protocol == PROTOCOL_ICMP && headers.icmp_type == 0));
}

/* A handshake, a reset and a TCP keepalive are not replies. */
static void count_reply(struct app_flows *self, const struct segment *segment, bool is_sent) {
    if (is_sent) {
        self->awaits_reply |= segment->has_data;
    } else if ((segment->flags & (FLAG_SYN | FLAG_RST)) == 0) {
        self->reply_count += segment->has_data || self->awaits_reply;
        self->awaits_reply = false;
    }
}

void app_flows_observe(struct app_flows *self, uint8_t client, const uint8_t *frame, size_t length,
                       int64_t now_us) {
    struct segment segment;
    const bool is_app = client == SANDBOX_APP;
    if (self->traffic == NULL || (!is_app && !set_has(self->proxies, client)) ||
        length <= SENDER_AT)
        return;
    if (!segment_parse((uint8_t)(frame[SENDER_AT] - 1), frame, length, &segment)) {
        self->reply_count += is_app && is_datagram_reply(frame, length);
        return;
    }

    const bool is_sent = segment.from.node == client, is_syn = (segment.flags & FLAG_SYN) != 0;
    const struct tcp_endpoint *client_end = is_sent ? &segment.from : &segment.to;
    const struct tcp_endpoint *server = is_sent ? &segment.to : &segment.from;
    if (is_app && is_sent && is_syn)
        record_address(self, server);
    if (is_app && !is_side_port(self, server))
        count_reply(self, &segment, is_sent);
    if (server->node >= NODES_MAX ||
        server->port != (set_has(self->proxies, server->node) ? self->proxy_port : self->port))
        return;

    if (is_app && is_sent && is_syn)
        self->connect_attempt_us[server->node] = now_us;
    if (is_app && !is_sent && segment.has_data)
        self->received_us[server->node] = now_us;

    struct app_flow *flow = find(self, client_end, server->node);
    if (is_syn && !is_sent) {
        *(flow != NULL ? flow : add(self)) =
            (struct app_flow){ client, server->node, client_end->port, .opened_us = now_us };
    } else if (flow != NULL && (segment.flags & (FLAG_FIN | FLAG_RST)) != 0) {
        *flow = self->flows[--self->count];
    } else if (flow != NULL) {
        flow->awaits_ack = is_sent && (flow->awaits_ack || segment.has_data);
        if (segment.has_data)
            *(is_sent ? &flow->sent_us : &flow->received_us) = now_us;
    }
}

void app_flows_handle_node_down(struct app_flows *self, uint8_t node) {
    for (size_t i = self->count; i-- > 0;) {
        if (self->flows[i].client == node)
            self->flows[i] = self->flows[--self->count];
    }
}

/* Returns true if the proxy opened `upstream` for a connection that the application still holds.
 * The proxy also serves ringleader's client and runs health checks. */
static bool is_for_app(const struct app_flows *self, const struct app_flow *upstream) {
    for (const struct app_flow *flow = self->flows; flow < self->flows + self->count; flow++) {
        const int64_t delay_us = upstream->opened_us - flow->opened_us;
        if (flow->client == SANDBOX_APP && flow->server == upstream->client && delay_us >= 0 &&
            delay_us <= PROXY_DELAY_US)
            return true;
    }

    return false;
}

static void add_if(bool condition, struct node_set *set, uint8_t node) {
    if (condition)
        *set = set_with(*set, node);
}

void app_flows_summarize(const struct app_flows *self, int64_t now_us, int64_t max_normal_gap_us,
                         struct app_connections *out) {
    const int64_t from_us = time_max(now_us - time_max(max_normal_gap_us, WINDOW_MIN_US), 0);
    out->open = out->idle = out->in_use = out->connecting = out->responding = SET_EMPTY;
    out->kept_by_proxy = SET_EMPTY;
    out->has_one_address = self->first_address != 0 && !self->has_other_address;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        add_if(self->connect_attempt_us[node] > from_us, &out->connecting, node);
        add_if(self->received_us[node] > from_us, &out->responding, node);
    }

    for (const struct app_flow *flow = self->flows; flow < self->flows + self->count; flow++) {
        if (flow->opened_us > from_us)
            continue;
        if (flow->client != SANDBOX_APP) {
            add_if(is_for_app(self, flow), &out->kept_by_proxy, flow->server);
            continue;
        }

        /* Ignore spare connections of a pool that were never used. */
        const bool was_used = last_data_us(flow) > flow->opened_us + HANDSHAKE_US;
        add_if(was_used, &out->open, flow->server);
        add_if(was_used && !flow->awaits_ack && last_data_us(flow) <= from_us, &out->idle,
               flow->server);
        add_if(flow->sent_us > from_us && flow->received_us > from_us, &out->in_use, flow->server);
    }
}
