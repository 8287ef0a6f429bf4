/* Classifies and samples the packets of real systems.
 *
 * Payloads are never inspected, and no verdict depends on the classification.
 */
#include "systems/network/traffic.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/network/frame_headers.h"

/* A token bucket. */
struct rate {
    int64_t interval_ms, burst;
};
static const struct rate new_rate = { 2000, 8 }, routine_rate = { 950, 1 };
/* A kind of packet is new if the link has not carried it for this long. */
enum { NEW_AFTER_S = 90 };

struct packet {
    const char *name;  /* NULL for TCP or UDP data, which is named after its port */
    const char *label; /* of its port, or NULL */
    const char *transport;
    uint16_t port; /* the server's, or 0 */
    size_t bytes;  /* without the headers */
};

bool traffic_init(struct traffic_sampler *self, const char *ports) {
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    memset(self, 0, sizeof *self);

    for (const char *at = ports + strspn(ports, " "); *at != '\0'; at += strspn(at, " ")) {
        const size_t digits = strspn(at, "0123456789");
        uint64_t number = 0;
        if (at[digits] != '=' || !text_parse_uint(at, digits, &number))
            return false;

        at += digits + 1;
        const size_t length = strspn(at, letters);
        /* The label must fit into port->label with its NUL, which the memset() has supplied. */
        if (number == 0 || number > UINT16_MAX || length == 0 || length >= EVENT_WORD_BYTES ||
            self->port_count == TRAFFIC_PORTS_MAX) {
            return false;
        }

        struct traffic_port *port = &self->ports[self->port_count++];
        port->number = (uint16_t)number;
        memcpy(port->label, at, length);
        at += length;
    }

    return true;
}

/* Returns the entry of `key` in a small cache, and marks it as seen now.  A new key replaces the
 * one seen least recently, with the value 0.  *ago_us is the time since it was last seen, or
 * TIME_NEVER. */
static struct traffic_recent *cache_touch(struct traffic_recent *table, uint32_t key,
                                          int64_t now_us, int64_t *ago_us) {
    /* Entries fill from the front and are never freed, so the search ends at the key or at the
     * first free entry.  Until then `entry` is the oldest so far. */
    struct traffic_recent *entry = table;
    for (size_t i = 1; i < TRAFFIC_RECENT_MAX && entry->key != key && entry->key != 0; i++) {
        if (table[i].key == key || table[i].key == 0 || table[i].seen_us < entry->seen_us) {
            entry = &table[i];
        }
    }

    *ago_us = entry->key == key ? now_us - entry->seen_us : TIME_NEVER;
    *entry = (struct traffic_recent){ key, entry->key == key ? entry->value : 0, now_us };
    return entry;
}

/* Fills in the port and label of a TCP or UDP packet.  The server has the port that is listed, or
 * else the lower one. */
static void read_ports(const struct traffic_sampler *self, const struct frame_headers *headers,
                       struct packet *out) {
    const uint16_t from = headers->source_port, to = headers->destination_port;
    out->port = from < to ? from : to;

    for (size_t i = 0; i < self->port_count; i++) {
        const struct traffic_port *port = &self->ports[i];
        if (port->number == from || port->number == to) {
            out->port = port->number;
            out->label = port->label;
            return;
        }
    }
}

/* Describes a TCP segment in *out.  The link tracks the next sequence number of each connection to
 * detect retransmissions.  Returns false for a bare acknowledgement. */
static bool read_tcp(const struct traffic_sampler *self, struct traffic_link *link, int64_t now_us,
                     const struct frame_headers *headers, struct packet *out) {
    const uint8_t flags = headers->flags;
    if (headers->data_bytes == 0 && (flags & (FLAG_FIN | FLAG_SYN | FLAG_RST)) == 0)
        return false;

    int64_t ago_us;
    const uint32_t ports = (uint32_t)headers->source_port << 16 | headers->destination_port;
    uint32_t *next = &cache_touch(link->connections, ports, now_us, &ago_us)->value;
    /* `behind` is the number of bytes seen before, unless the connection is unknown or restarts
     * (SYN).  Sequence numbers wrap around, so a difference of up to 2^31 counts as behind. */
    const uint32_t behind = *next - headers->sequence;
    const bool is_retransmission =
        ago_us != TIME_NEVER && (flags & FLAG_SYN) == 0 && behind <= INT32_MAX;
    const bool has_new_data = headers->data_bytes > (is_retransmission ? behind : 0);
    if (!is_retransmission || has_new_data)
        *next = headers->sequence + (uint32_t)headers->data_bytes;

    read_ports(self, headers, out);
    out->transport = "tcp";
    if (has_new_data)
        return true;
    /* No new data, so name the segment by its TCP role.  Without RST or FIN it must be a SYN, with
     * or without ACK. */
    if (headers->data_bytes > 0)
        out->name = "retransmission";
    else if ((flags & FLAG_RST) != 0)
        out->name = "reset";
    else if ((flags & FLAG_FIN) != 0)
        out->name = "close";
    else if ((flags & FLAG_ACK) != 0)
        out->name = "accept";
    else
        out->name = "connect";

    return true;
}

/* Describes an Ethernet frame in *out.  Returns false if the frame is only to be counted. */
static bool read_frame(const struct traffic_sampler *self, struct traffic_link *link,
                       int64_t now_us, const struct frame_headers *headers, struct packet *out) {
    *out = (struct packet){ .transport = "ethernet", .bytes = headers->data_bytes };
    if (headers->type == TYPE_ARP) {
        out->name = "ARP";
        return true;
    }

    /* The headers of ICMP and VRRP are as long as that of UDP. */
    if (headers->is_later_fragment || headers->transport_bytes < UDP_BYTES)
        return false;

    out->transport = "ip";
    switch (headers->protocol) {
    case PROTOCOL_TCP:
        return read_tcp(self, link, now_us, headers, out);
    case PROTOCOL_UDP:
        out->transport = "udp";
        read_ports(self, headers, out);
        break;
    case PROTOCOL_VRRP:
        out->name = "VRRP";
        break;
    case PROTOCOL_ICMP:
        out->name = "ICMP";
        break;
    default:
        out->name = "IP";
    }

    return true;
}

/* ---- sampling ---- */

/* Returns whether a rate limit allows one more event now, and counts it if so.  The limit is a
 * token bucket, kept as the time *full_us at which it will be full again. */
static bool rate_limit_acquire(int64_t *full_us, int64_t now_us, struct rate rate) {
    if (*full_us - now_us > (rate.burst - 1) * rate.interval_ms * US_PER_MS)
        return false;
    *full_us = time_max(*full_us, now_us) + rate.interval_ms * US_PER_MS;
    return true;
}

/* Returns a key for the kind of a packet: its port, its name, and its size to within a power of
 * two.  It is never 0. */
static uint32_t kind_key(const struct packet *packet) {
    uint32_t key = packet->port;
    for (size_t rest = packet->bytes; packet->name == NULL && rest > 0; rest /= 2)
        key += 1u << 16;
    for (const char *at = packet->name; at != NULL && *at != '\0'; at++)
        key = key * 31 + (uint8_t)*at;
    return key << 1 | 1;
}

static void describe_packet(const struct packet *packet, struct packet_summary *out) {
    struct text name = text_init(out->name, sizeof out->name);
    if (packet->name != NULL)
        text_append(&name, packet->name);
    else if (packet->label != NULL)
        text_appendf(&name, "%s data", text_excerpt(packet->label, 18));
    else
        text_appendf(&name, "%s %u", packet->transport, packet->port);

    struct text detail = text_init(out->detail, sizeof out->detail);
    text_append(&detail, packet->transport);
    if (packet->port != 0)
        text_appendf(&detail, " %u", packet->port);
    text_appendf(&detail, ", %zu B", packet->bytes);
}

bool traffic_sample_packet(struct traffic_sampler *self, int64_t now_us, uint8_t from, uint8_t to,
                           const uint8_t *frame, size_t length, struct packet_summary *out) {
    REQUIRE(from < NODES_MAX && to < NODES_MAX);

    struct traffic_link *link = &self->links[from][to];
    struct packet packet;
    link->packets++;
    link->bytes += length;
    const struct frame_headers headers = frame_headers_parse(frame, length);
    if (!read_frame(self, link, now_us, &headers, &packet))
        return false;

    int64_t ago_us;
    (void)cache_touch(link->recent_kinds, kind_key(&packet), now_us, &ago_us);
    const bool is_new = ago_us > NEW_AFTER_S * US_PER_S &&
                        rate_limit_acquire(&link->new_bucket_full_us, now_us, new_rate);
    if (!is_new && !rate_limit_acquire(&link->routine_bucket_full_us, now_us, routine_rate))
        return false;

    *out = (struct packet_summary){ .is_routine = !is_new,
                                    .packets = link->packets,
                                    .bytes = link->bytes };
    describe_packet(&packet, out);
    link->packets = 0;
    link->bytes = 0;
    return true;
}
