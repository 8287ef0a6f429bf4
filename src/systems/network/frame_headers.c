/* Reading past the end of a `struct payload` gives 0 or an empty payload, so the parser needs no
 * length checks. */
#include "systems/network/frame_headers.h"

enum { MORE_FRAGMENTS = 0x2000, FRAGMENT_OFFSET = 0x1fff };

struct payload {
    const uint8_t *data;
    size_t length;
};

/* Returns the big-endian number of `bytes` bytes at `offset`. */
static uint32_t read_number(struct payload self, size_t offset, size_t bytes) {
    uint32_t number = 0;
    for (size_t i = 0; i < bytes && offset + bytes <= self.length; i++)
        number = number << 8 | self.data[offset + i];
    return number;
}

static struct payload skip(struct payload self, size_t bytes) {
    if (bytes > self.length)
        bytes = self.length;
    return (struct payload){ self.data + bytes, self.length - bytes };
}

static void parse_transport(struct payload transport, struct frame_headers *out) {
    if (out->protocol == PROTOCOL_ICMP)
        out->icmp_type = (uint8_t)read_number(transport, 0, 1);
    if (out->protocol != PROTOCOL_TCP && out->protocol != PROTOCOL_UDP)
        return;

    /* TCP and UDP begin with the two ports. */
    out->source_port = (uint16_t)read_number(transport, 0, 2);
    out->destination_port = (uint16_t)read_number(transport, TCP_DESTINATION, 2);
    size_t header_bytes = UDP_BYTES;
    if (out->protocol == PROTOCOL_TCP) {
        out->sequence = read_number(transport, TCP_SEQUENCE, 4);
        out->acknowledged = read_number(transport, TCP_ACKNOWLEDGED, 4);
        out->flags = (uint8_t)read_number(transport, TCP_FLAGS, 1);
        header_bytes = 4 * (size_t)(read_number(transport, TCP_HEADER_WORDS, 1) >> 4);
    }

    out->data_bytes = skip(transport, header_bytes).length;
}

struct frame_headers frame_headers_parse(const uint8_t *frame, size_t length) {
    const struct payload ethernet = { frame, length };
    struct payload ip = skip(ethernet, ETHERNET_BYTES);
    struct frame_headers out = { .type = (uint16_t)read_number(ethernet, ETHERNET_TYPE, 2),
                                 .data_bytes = ip.length };
    if (out.type != TYPE_IPV4)
        return out;

    out.protocol = (uint8_t)read_number(ip, IP_PROTOCOL, 1);
    out.id = (uint16_t)read_number(ip, IP_ID, 2);
    out.has_more_fragments = (read_number(ip, IP_FRAGMENT, 2) & MORE_FRAGMENTS) != 0;
    out.is_later_fragment = (read_number(ip, IP_FRAGMENT, 2) & FRAGMENT_OFFSET) != 0;
    out.source_address = read_number(ip, IP_SOURCE, 4);
    out.destination_address = read_number(ip, IP_DESTINATION, 4);

    /* A total length of 0 means the whole frame, as with segmentation offload. */
    const size_t total_bytes = read_number(ip, IP_LENGTH, 2);
    if (total_bytes != 0 && total_bytes < ip.length)
        ip.length = total_bytes;
    const struct payload transport = skip(ip, 4 * (size_t)(read_number(ip, 0, 1) & 0x0f));
    out.transport_bytes = out.data_bytes = transport.length;
    if (!out.is_later_fragment)
        parse_transport(transport, &out);
    return out;
}
