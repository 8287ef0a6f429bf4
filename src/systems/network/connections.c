/* Tracks TCP connections and resets them with forged RST segments.
 *
 * A kernel accepts an RST only if its sequence number is exactly the next expected one (RFC 5961).
 * That is the number in the endpoint's last acknowledgement, unless data has arrived since, in
 * which case the endpoint is about to acknowledge again.  A connection therefore stays in the table
 * after a reset, and each further segment is dropped and triggers another RST, as in a firewall.
 *
 * Nodes are identified by their Ethernet addresses.  The IP addresses may be anything, such as a
 * virtual IP or 127.0.0.1.
 */
#include "systems/network/connections.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "runtime/threads/memory.h"

/* A node's Ethernet address is these bytes and its number + 1. */
static const uint8_t address_prefix[] = { 2, 0, 0, 0, 0 };

struct connection {
    struct tcp_endpoint end[2];
    bool is_reset;
};

/* ---- frames ---- */

static void put_number(uint8_t *at, int bytes, uint32_t number) {
    for (int i = bytes - 1; i >= 0; i--, number >>= 8)
        at[i] = (uint8_t)number;
}

bool segment_parse(uint8_t from, const uint8_t *frame, size_t length, struct segment *out) {
    const struct frame_headers headers = frame_headers_parse(frame, length);
    if (headers.protocol != PROTOCOL_TCP || headers.is_later_fragment ||
        headers.transport_bytes < TCP_BYTES)
        return false;

    const uint8_t to = (uint8_t)(frame[sizeof address_prefix] - 1);
    if (memcmp(frame, address_prefix, sizeof address_prefix) != 0 || to == from)
        return false;

    *out = (struct segment){
        .from = { .node = from,
                  .address = headers.source_address,
                  .port = headers.source_port,
                  .expected_sequence = headers.acknowledged },
        .to = { .node = to,
                .address = headers.destination_address,
                .port = headers.destination_port },
        .sequence = headers.sequence,
        .flags = headers.flags,
        .has_data = headers.data_bytes > 0,
    };
    return true;
}

static bool parse_segment_for_node(uint8_t from, const uint8_t *frame, size_t length,
                                   struct segment *out) {
    return segment_parse(from, frame, length, out) && out->to.node < NODES_MAX;
}

/* Returns the Internet checksum of an even number of bytes, starting from the partial `sum`. */
static uint32_t checksum(const uint8_t *data, size_t bytes, uint32_t sum) {
    for (size_t i = 0; i < bytes; i += 2)
        sum += (uint32_t)data[i] << 8 | data[i + 1];
    while (sum > UINT16_MAX)
        sum = (sum >> 16) + (sum & UINT16_MAX);
    return ~sum & UINT16_MAX;
}

static void put_ethernet_address(uint8_t *at, uint8_t node) {
    memcpy(at, address_prefix, sizeof address_prefix);
    at[sizeof address_prefix] = (uint8_t)(node + 1);
}

/* Sends `to` an RST that appears to come from `from`.  The RST carries an ACK, since an endpoint
 * that has only sent its SYN would otherwise ignore it. */
static void send_reset(struct connections *self, const struct tcp_endpoint *from,
                       const struct tcp_endpoint *to) {
    uint8_t frame[ETHERNET_BYTES + IP_BYTES + TCP_BYTES] = {};
    uint8_t *ip = frame + ETHERNET_BYTES, *tcp = ip + IP_BYTES;
    put_ethernet_address(frame, to->node);
    put_ethernet_address(frame + ETHERNET_SOURCE, from->node);
    put_number(frame + ETHERNET_TYPE, 2, TYPE_IPV4);

    ip[0] = 4 << 4 | IP_BYTES / 4; /* the version, and the header's length */
    put_number(ip + IP_LENGTH, 2, IP_BYTES + TCP_BYTES);
    ip[IP_TIME_TO_LIVE] = 64;
    ip[IP_PROTOCOL] = PROTOCOL_TCP;
    put_number(ip + IP_SOURCE, 4, from->address);
    put_number(ip + IP_DESTINATION, 4, to->address);
    put_number(ip + IP_CHECKSUM, 2, checksum(ip, IP_BYTES, 0));

    put_number(tcp, 2, from->port);
    put_number(tcp + TCP_DESTINATION, 2, to->port);
    put_number(tcp + TCP_SEQUENCE, 4, to->expected_sequence);
    put_number(tcp + TCP_ACKNOWLEDGED, 4, from->expected_sequence);
    tcp[TCP_HEADER_WORDS] = TCP_BYTES / 4 << 4;
    tcp[TCP_FLAGS] = FLAG_RST | FLAG_ACK;
    /* TCP's checksum also covers the two addresses before it, the protocol and its own length. */
    put_number(
        tcp + TCP_CHECKSUM, 2,
        checksum(ip + IP_SOURCE, IP_BYTES - IP_SOURCE + TCP_BYTES, PROTOCOL_TCP + TCP_BYTES));

    self->inject_frame(self, to->node, frame, sizeof frame);
}

/* ---- connection table ---- */

static struct link_connections *link_of(struct connections *self, uint8_t one, uint8_t other) {
    return one < other ? &self->links[one][other] : &self->links[other][one];
}

static bool is_same_end(const struct tcp_endpoint *a, const struct tcp_endpoint *b) {
    return a->node == b->node && a->address == b->address && a->port == b->port;
}

static struct connection *find(const struct link_connections *link, const struct segment *segment) {
    for (size_t i = link->count; i-- > 0;) {
        const struct tcp_endpoint *end = link->connections[i].end;
        if ((is_same_end(&end[0], &segment->from) && is_same_end(&end[1], &segment->to)) ||
            (is_same_end(&end[1], &segment->from) && is_same_end(&end[0], &segment->to)))
            return &link->connections[i];
    }

    return NULL;
}

/* Returns a slot for a new connection. */
static struct connection *add(struct link_connections *link) {
    if (link->count == link->capacity) {
        link->capacity = 2 * link->capacity + 8;
        link->connections = xrealloc(link->connections, link->capacity * sizeof *link->connections);
    }

    return &link->connections[link->count++];
}

/* Removes `connection` by moving the last one into its slot. */
static void drop(struct link_connections *link, struct connection *connection) {
    *connection = link->connections[--link->count];
}

static bool is_fully_closed(const struct connection *connection) {
    const struct tcp_endpoint *end = connection->end;
    return (end[0].has_sent_fin || end[0].is_node_down) &&
           (end[1].has_sent_fin || end[1].is_node_down);
}

/* Adds a connection at the server's SYN-ACK, which gives both sequence numbers.  Replaces the
 * `earlier` connection with the same ports, if any. */
static void open_connection(struct connections *self, const struct segment *syn_ack,
                            struct connection *earlier) {
    struct link_connections *link = link_of(self, syn_ack->from.node, syn_ack->to.node);
    struct connection *connection = earlier != NULL ? earlier : add(link);

    *connection = (struct connection){ .end = { syn_ack->from, syn_ack->to } };
    connection->end[1].expected_sequence = syn_ack->sequence + 1;
}

bool connections_track(struct connections *self, uint8_t from, const uint8_t *frame,
                       size_t length) {
    struct segment segment;
    if (!parse_segment_for_node(from, frame, length, &segment))
        return true;

    struct link_connections *link = link_of(self, from, segment.to.node);
    struct connection *connection = find(link, &segment);
    if ((segment.flags & FLAG_SYN) != 0 && (segment.flags & FLAG_ACK) != 0)
        open_connection(self, &segment, connection);
    if ((segment.flags & FLAG_SYN) != 0 || connection == NULL)
        return true;

    if (connection->is_reset) {
        if ((segment.flags & FLAG_RST) == 0)
            send_reset(self, &segment.to, &segment.from);
        return false;
    }

    struct tcp_endpoint *sender = &connection->end[connection->end[1].node == from];
    sender->expected_sequence = segment.from.expected_sequence;
    sender->has_sent_fin |= (segment.flags & FLAG_FIN) != 0;
    if ((segment.flags & FLAG_RST) != 0 || is_fully_closed(connection))
        drop(link, connection);

    return true;
}

void connections_handle_node_down(struct connections *self, uint8_t node) {
    for (uint8_t other = 0; other < NODES_MAX; other++) {
        struct link_connections *link = link_of(self, node, other);
        for (size_t i = link->count; i-- > 0;) {
            struct connection *connection = &link->connections[i];
            connection->end[connection->end[1].node == node].is_node_down = true;
            if (is_fully_closed(connection))
                drop(link, connection);
        }
    }
}

void connections_free(struct connections *self) {
    for (uint8_t one = 0; one < NODES_MAX; one++) {
        for (uint8_t other = 0; other < NODES_MAX; other++)
            free(self->links[one][other].connections);
    }
}

/* ---- resets ---- */

void connections_reject(struct connections *self, uint8_t from, const uint8_t *frame,
                        size_t length) {
    struct segment segment;
    if (!parse_segment_for_node(from, frame, length, &segment) || (segment.flags & FLAG_RST) != 0)
        return;

    segment.to.expected_sequence = segment.sequence + ((segment.flags & FLAG_SYN) != 0);
    send_reset(self, &segment.to, &segment.from);
}

size_t connections_reset(struct connections *self, uint8_t one, uint8_t other) {
    struct link_connections *link = link_of(self, one, other);
    const size_t earlier_count = link->reset_count;
    self->has_unreported_resets = true;
    link->was_reset = true;

    for (size_t i = 0; i < link->count; i++) {
        struct connection *connection = &link->connections[i];
        const struct tcp_endpoint *end = connection->end;
        if (connection->is_reset)
            continue;

        /* A closing connection is reset too, but not counted, since it may no longer exist. */
        connection->is_reset = true;
        link->reset_count += !end[0].has_sent_fin && !end[1].has_sent_fin;
        send_reset(self, &end[0], &end[1]);
        send_reset(self, &end[1], &end[0]);
    }

    return link->reset_count - earlier_count;
}

struct command connections_consume_reset_note(struct connections *self) {
    struct text counts = text_local(NOTE_BYTES), links = text_local(NOTE_BYTES);
    size_t total = 0;
    self->has_unreported_resets = false;

    for (uint8_t one = 0; one < NODES_MAX; one++) {
        for (uint8_t other = 0; other < NODES_MAX; other++) {
            struct link_connections *link = &self->links[one][other];
            if (!link->was_reset)
                continue;

            const char *comma = links.length > 0 ? ", " : "";
            text_appendf(&links, "%s%s-%s", comma, node_name(one), node_name(other));
            text_appendf(&counts, "%s%zu on %s-%s", comma, link->reset_count, node_name(one),
                         node_name(other));
            total += link->reset_count;
            link->was_reset = false;
            link->reset_count = 0;
        }
    }

    if (total == 0)
        return command_note(NOTE_WARNING,
                            text_temp("`reset` found no open TCP connection on %s", links.data));
    return command_note(NOTE_PLAIN, text_temp("TCP connections reset: %s", counts.data));
}
