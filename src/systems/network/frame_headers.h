/* Parses the Ethernet, IPv4, TCP and UDP headers of a frame.  The sandboxes have no IPv6. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* Sizes of headers without options, and offsets within them. */
enum { ETHERNET_BYTES = 14, ETHERNET_SOURCE = 6, ETHERNET_TYPE = 12 };
enum { IP_BYTES = 20, IP_LENGTH = 2, IP_ID = 4, IP_FRAGMENT = 6, IP_TIME_TO_LIVE = 8 };
enum { IP_PROTOCOL = 9, IP_CHECKSUM = 10, IP_SOURCE = 12, IP_DESTINATION = 16 };
enum { TCP_BYTES = 20, TCP_DESTINATION = 2, TCP_SEQUENCE = 4, TCP_ACKNOWLEDGED = 8 };
enum { TCP_HEADER_WORDS = 12, TCP_FLAGS = 13, TCP_CHECKSUM = 16, UDP_BYTES = 8 };

enum { TYPE_IPV4 = 0x0800, TYPE_ARP = 0x0806 };
enum { PROTOCOL_ICMP = 1, PROTOCOL_TCP = 6, PROTOCOL_UDP = 17, PROTOCOL_VRRP = 112 };
enum { FLAG_FIN = 1, FLAG_SYN = 2, FLAG_RST = 4, FLAG_ACK = 16 };

/* Fields that are not in the frame are 0.  Numbers are in host byte order. */
struct frame_headers {
    uint16_t type; /* the EtherType */

    uint8_t protocol;
    uint16_t id;
    bool has_more_fragments;
    bool is_later_fragment; /* it has no header after that of IP */
    uint32_t source_address, destination_address;

    uint16_t source_port, destination_port; /* TCP and UDP */
    uint32_t sequence, acknowledged;        /* TCP */
    uint8_t flags;                          /* TCP */
    uint8_t icmp_type;

    /* Sizes without Ethernet's padding. */
    size_t transport_bytes; /* after the IP header */
    size_t data_bytes;      /* after the last header that was parsed */
};

/* Accepts any bytes, and never reads beyond `length`. */
struct frame_headers frame_headers_parse(const uint8_t *frame, size_t length);
