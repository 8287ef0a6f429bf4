/* Classifies and samples the packets of real systems.
 *
 * Payloads are never inspected, and no verdict depends on the classification.  Reading past the end
 * of a `struct payload` gives 0 or an empty payload, so the functions below need no length checks.
 */
#include "systems/network/traffic.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"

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

uint64_t payload_read_number(struct payload self, size_t offset, size_t bytes) {
    uint64_t number = 0;
    if (offset + bytes > self.length)
        return 0;
    for (size_t i = 0; i < bytes; i++)
        number = number << 8 | self.data[offset + i];
    return number;
}

struct payload payload_from(struct payload self, size_t offset) {
    if (offset > self.length)
        offset = self.length;
    self.data += offset;
    self.length -= offset;
    return self;
}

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

/* Fills in the port and label of a TCP or UDP packet; `segment` begins with its two ports.  The
 * server has the port that is listed, or else the lower one. */
static void read_ports(const struct traffic_sampler *self, struct payload segment,
                       struct packet *out) {
    const uint64_t from = payload_read_number(segment, 0, 2),
                   to = payload_read_number(segment, 2, 2);
    out->port = (uint16_t)(from < to ? from : to);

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
                     struct payload segment, struct packet *out) {
    enum { FIN = 1, SYN = 2, RST = 4, ACK = 16 };
    /* A TCP header has the two ports at byte 0, the sequence number at 4, its own length in
     * words of four bytes in the upper half of byte 12, and the flags at 13. */
    const uint64_t flags = payload_read_number(segment, 13, 1);
    const uint32_t sequence = (uint32_t)payload_read_number(segment, 4, 4);
    const struct payload data =
        payload_from(segment, (payload_read_number(segment, 12, 1) >> 4) * 4);
    if (data.length == 0 && (flags & (FIN | SYN | RST)) == 0)
        return false;

    int64_t ago_us;
    /* The two ports together are the key of the connection. */
    uint32_t *next = &cache_touch(link->connections, (uint32_t)payload_read_number(segment, 0, 4),
                                  now_us, &ago_us)
                          ->value;
    /* `behind` is the number of bytes seen before, unless the connection is unknown or restarts
     * (SYN).  Sequence numbers wrap around, so a difference of up to 2^31 counts as behind. */
    const uint32_t behind = *next - sequence;
    const bool is_retransmission =
        ago_us != TIME_NEVER && (flags & SYN) == 0 && behind <= INT32_MAX;
    const struct payload fresh = payload_from(data, is_retransmission ? behind : 0);
    if (!is_retransmission || fresh.length > 0)
        *next = sequence + (uint32_t)data.length;

    read_ports(self, segment, out);
    out->transport = "tcp";
    out->bytes = data.length;
    if (fresh.length > 0)
        return true;
    /* No new data, so name the segment by its TCP role.  Without RST or FIN it must be a SYN, with
     * or without ACK. */
    if (data.length > 0)
        out->name = "retransmission";
    else if ((flags & RST) != 0)
        out->name = "reset";
    else if ((flags & FIN) != 0)
        out->name = "close";
    else if ((flags & ACK) != 0)
        out->name = "accept";
    else
        out->name = "connect";

    return true;
}

/* Describes an Ethernet frame in *out; the offsets are those of the Ethernet, ARP and IPv4
 * headers.  Returns false if the frame is only to be counted. */
static bool read_frame(const struct traffic_sampler *self, struct traffic_link *link,
                       int64_t now_us, struct payload frame, struct packet *out) {
    enum { IPV4 = 0x800, ARP = 0x806, ICMP = 1, TCP = 6, UDP = 17, VRRP = 112 };
    /* The Ethernet header has 14 bytes and ends with the EtherType. */
    struct payload ip = payload_from(frame, 14);
    *out = (struct packet){ .transport = "ethernet", .bytes = ip.length };
    if (payload_read_number(frame, 12, 2) == ARP) {
        out->name = "ARP";
        return true;
    }

    /* IPv4 has its header's length in words in byte 0, the total length at 2, the offset of a
     * fragment at 6, and the protocol at 9.  Only a first fragment has a header to read. */
    const bool later_fragment = (payload_read_number(ip, 6, 2) & 0x1fff) != 0;
    if (payload_read_number(frame, 12, 2) != IPV4 || later_fragment)
        return false;
    if (payload_read_number(ip, 2, 2) < ip.length)
        ip.length = payload_read_number(ip, 2, 2); /* padding */
    const struct payload inner = payload_from(ip, (payload_read_number(ip, 0, 1) & 15) * 4);
    *out = (struct packet){ .transport = "ip", .bytes = inner.length };
    if (inner.length < 8) /* the header of UDP, ICMP or VRRP */
        return false;

    switch (payload_read_number(ip, 9, 1)) {
    case TCP:
        return read_tcp(self, link, now_us, inner, out);
    case UDP:
        out->transport = "udp";
        out->bytes = payload_from(inner, 8).length;
        read_ports(self, inner, out);
        break;
    case VRRP:
        out->name = "VRRP";
        break;
    case ICMP:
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
    if (!read_frame(self, link, now_us, (struct payload){ frame, length }, &packet))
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
