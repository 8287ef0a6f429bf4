#include "systems/traffic.h"

#include <string.h>

/* A token bucket. */
struct rate {
    int64_t every_ms, burst;
};
static const struct rate election_rate = { 500, 20 }, news_rate = { 5000, 4 },
                         heartbeat_rate = { 950, 1 }, data_rate = { 8000, 1 };
enum { LATELY_S = 90, COPY_MS = 10, HEARTBEAT_MIN_MS = 20, HEARTBEAT_MAX_MS = 31000 };

struct packet {
    struct packet_name name; /* unnamed with a word: that of its port */
    const char *transport;
    uint16_t port; /* the server's, or 0 */
    size_t bytes;  /* without the headers */
};

bool traffic_init(struct traffic *self, const char *ports) {
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    memset(self, 0, sizeof *self);
    for (const char *at = ports + strspn(ports, " "); *at != '\0'; at += strspn(at, " ")) {
        const size_t digits = strspn(at, "0123456789");
        uint64_t number = 0;
        if (at[digits] != '=' || !text_parse_uint(at, digits, &number)) return false;
        at += digits + 1;
        const size_t length = strspn(at, letters);
        if (number == 0 || number > UINT16_MAX || length == 0 || length >= EVENT_WORD_BYTES ||
            self->port_count == TRAFFIC_PORTS_MAX) {
            return false;
        }
        struct traffic_port *port = &self->ports[self->port_count++];
        port->number = (uint16_t)number;
        memcpy(port->word, at, length);
        port->protocol = protocols_find(port->word);
        at += length;
    }
    return true;
}

/* The entry of `key`, seen now.  *ago_us: since it was seen before, or TIME_NEVER. */
static struct traffic_recent *see(struct traffic_recent *table, uint32_t key, int64_t now_us,
                                  int64_t *ago_us) {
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

/* ---- naming ---- */

static void call(struct packet *packet, enum packet_kind kind, const char *word) {
    packet->name = (struct packet_name){ kind, word, TERM_NONE, 0 };
}

/* TCP and UDP.  The server has the port that is listed, else the lower one. */
static void read_ports(const struct traffic *self, struct payload segment, struct payload data,
                       struct packet *out) {
    const uint64_t from = payload_number(segment, 0, 2), to = payload_number(segment, 2, 2);
    out->port = (uint16_t)(from < to ? from : to);
    out->bytes = data.length;
    call(out, PACKET_UNNAMED, NULL);
    for (size_t i = 0; i < self->port_count; i++) {
        const struct traffic_port *port = &self->ports[i];
        if (port->number != from && port->number != to) continue;
        out->port = port->number;
        data.to_server = port->number == to;
        if (data.length > 0) out->name = protocols_name(port->protocol, data);
        if (out->name.kind == PACKET_UNNAMED) out->name.word = port->word;
        return;
    }
}

/* False: a bare acknowledgement. */
static bool read_tcp(const struct traffic *self, struct traffic_link *link, int64_t now_us,
                     struct payload segment, struct packet *out) {
    enum { FIN = 1, SYN = 2, RST = 4, ACK = 16 };
    const uint64_t flags = payload_number(segment, 13, 1);
    const uint32_t sequence = (uint32_t)payload_number(segment, 4, 4);
    const struct payload data = payload_from(segment, (payload_number(segment, 12, 1) >> 4) * 4);
    if (data.length == 0 && (flags & (FIN | SYN | RST)) == 0) return false;

    int64_t ago_us;
    uint32_t *next =
        &see(link->connections, (uint32_t)payload_number(segment, 0, 4), now_us, &ago_us)->value;
    const uint32_t behind = *next - sequence;
    const bool repeats = ago_us != TIME_NEVER && (flags & SYN) == 0 && behind <= INT32_MAX;
    const struct payload fresh = payload_from(data, repeats ? behind : 0);
    if (!repeats || fresh.length > 0) *next = sequence + (uint32_t)data.length;

    read_ports(self, segment, fresh, out);
    out->transport = "tcp";
    out->bytes = data.length;
    if (fresh.length > 0) return true;
    if (data.length > 0) call(out, PACKET_BACKGROUND, "retransmission");
    else if ((flags & RST) != 0) call(out, PACKET_DATA, "reset");
    else if ((flags & FIN) != 0) call(out, PACKET_BACKGROUND, "close");
    else if ((flags & ACK) != 0) call(out, PACKET_BACKGROUND, "accept");
    else call(out, PACKET_DATA, "connect");
    return true;
}

/* False: it is only counted. */
static bool read_frame(const struct traffic *self, struct traffic_link *link, int64_t now_us,
                       struct payload frame, struct packet *out) {
    enum { IPV4 = 0x800, ARP = 0x806, ICMP = 1, TCP = 6, UDP = 17, VRRP = 112 };
    struct payload ip = payload_from(frame, 14);
    *out = (struct packet){ .transport = "ethernet", .bytes = ip.length };
    if (payload_number(frame, 12, 2) == ARP) {
        const bool for_itself = payload_number(ip, 14, 4) == payload_number(ip, 24, 4);
        if (for_itself) call(out, PACKET_ELECTION, "gratuitous ARP");
        else call(out, PACKET_BACKGROUND, "ARP");
        return true;
    }
    const bool later_fragment = (payload_number(ip, 6, 2) & 0x1fff) != 0;
    if (payload_number(frame, 12, 2) != IPV4 || later_fragment) return false;
    if (payload_number(ip, 2, 2) < ip.length) ip.length = payload_number(ip, 2, 2); /* padding */
    const struct payload inner = payload_from(ip, (payload_number(ip, 0, 1) & 15) * 4);
    *out = (struct packet){ .transport = "ip", .bytes = inner.length };
    if (inner.length < 8) return false;
    switch (payload_number(ip, 9, 1)) {
    case TCP: return read_tcp(self, link, now_us, inner, out);
    case UDP:
        out->transport = "udp";
        read_ports(self, inner, payload_from(inner, 8), out);
        break;
    case VRRP:
        out->transport = "vrrp";
        if (inner.at[2] == 0) call(out, PACKET_ELECTION, "advert, priority 0");
        else call(out, PACKET_HEARTBEAT, "advert");
        break;
    case ICMP: call(out, PACKET_DATA, "ICMP"); break;
    default: call(out, PACKET_BACKGROUND, "IP");
    }
    return true;
}

/* ---- choosing ---- */

static bool take(int64_t *full_us, int64_t now_us, struct rate rate) {
    if (*full_us - now_us > (rate.burst - 1) * rate.every_ms * US_PER_MS) return false;
    *full_us = (*full_us > now_us ? *full_us : now_us) + rate.every_ms * US_PER_MS;
    return true;
}

/* Did this size come twice at about the same interval? */
static bool is_regular(struct traffic_link *link, int64_t now_us, const struct packet *packet) {
    const uint32_t key = (uint32_t)packet->port << 16 | (uint32_t)packet->bytes;
    int64_t ago_us;
    struct traffic_recent *size = see(link->sizes, key, now_us, &ago_us);
    const int64_t ms = ago_us / US_PER_MS, before_ms = size->value;
    if (ms < HEARTBEAT_MIN_MS || ms > HEARTBEAT_MAX_MS) return false;
    size->value = (uint32_t)ms;
    return 4 * ms > 3 * before_ms && 3 * ms < 4 * before_ms;
}

/* Sizes within a power of two are one name here, or encrypted data would always be news. */
static int64_t name_seen_ago_us(struct traffic_link *link, int64_t now_us,
                                const struct packet *packet) {
    uint32_t key = packet->port;
    int64_t ago_us;
    if (packet->name.kind == PACKET_UNNAMED) {
        for (size_t rest = packet->bytes; rest > 0; rest /= 2) key += 1u << 16;
    } else {
        for (const char *at = packet->name.word; *at != '\0'; at++) key = key * 31 + (uint8_t)*at;
    }
    if (packet->name.kind == PACKET_ELECTION) key += packet->name.term + packet->name.number;
    (void)see(link->names, key, now_us, &ago_us);
    return ago_us;
}

static bool is_chosen(struct traffic *self, struct traffic_link *link, int64_t now_us,
                      const struct packet *packet, bool *routine) {
    enum packet_kind kind = packet->name.kind;
    const int64_t ago_us = kind == PACKET_BACKGROUND ? 0 : name_seen_ago_us(link, now_us, packet);
    *routine = false;
    if (kind == PACKET_ELECTION) { /* keepalived sends each ARP five times */
        return ago_us > COPY_MS * US_PER_MS && take(&link->election_us, now_us, election_rate);
    }
    if (kind == PACKET_HEARTBEAT) self->knows_heartbeats = true;
    if (kind == PACKET_UNNAMED && !self->knows_heartbeats && is_regular(link, now_us, packet)) {
        kind = PACKET_HEARTBEAT;
    }
    if (ago_us > LATELY_S * US_PER_S && take(&link->news_us, now_us, news_rate)) return true;
    *routine = true;
    if (kind == PACKET_HEARTBEAT) return take(&link->heartbeat_us, now_us, heartbeat_rate);
    const bool waits_for_better = kind != PACKET_DATA && now_us < link->data_us + US_PER_S;
    return !waits_for_better && take(&link->data_us, now_us, data_rate);
}

static void describe(const struct packet *packet, struct packet_summary *out) {
    struct text name = text_in(out->name, sizeof out->name);
    struct text detail = text_in(out->detail, sizeof out->detail);
    if (packet->name.kind != PACKET_UNNAMED) text_add(&name, packet->name.word);
    else if (packet->name.word == NULL) text_addf(&name, "%u: %zu B", packet->port, packet->bytes);
    else text_addf(&name, "%.14s: %zu B", packet->name.word, packet->bytes);
    if (packet->name.number != 0) text_addf(&name, " %u", packet->name.number);
    text_add(&detail, packet->transport);
    if (packet->port != 0) text_addf(&detail, " %u", packet->port);
    text_addf(&detail, ", %zu B", packet->bytes);
    out->term = packet->name.term;
}

bool traffic_packet(struct traffic *self, int64_t now_us, uint8_t from, uint8_t to,
                    const uint8_t *frame, size_t length, struct packet_summary *out) {
    REQUIRE(from < NODES_MAX && to < NODES_MAX);
    struct traffic_link *link = &self->links[from][to];
    const struct payload whole = { .at = frame,
                                   .length = length,
                                   .memory = &link->memory,
                                   .back = &self->links[to][from].memory };
    struct packet packet;
    bool routine;
    link->packets++;
    link->bytes += length;
    if (!read_frame(self, link, now_us, whole, &packet)) return false;
    if (!is_chosen(self, link, now_us, &packet, &routine)) return false;
    *out = (struct packet_summary){ .routine = routine,
                                    .packets = link->packets,
                                    .bytes = link->bytes };
    describe(&packet, out);
    link->packets = 0;
    link->bytes = 0;
    return true;
}
