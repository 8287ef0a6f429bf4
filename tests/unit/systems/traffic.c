/* Tests the naming of packets by their headers, and packet sampling. */
#include "core/base/text.h"
#include "core/base/time.h"
#include "systems/network/traffic.h"

#include "unit/test.h"

#define BYTES(literal) literal, sizeof(literal) - 1
#define PING BYTES("*1\r\n$4\r\nPING\r\n")

enum { TO_SERVER, TO_CLIENT, HEADERS_BYTES = 54 };
enum { FIN = 1, SYN = 2, RST = 4, ACK = 16 };

static struct traffic_sampler traffic;
static struct packet_summary packet;
static int64_t now_us;
static uint32_t sequence[2];

static void begin(const char *label) {
    struct text ports = text_local(40);
    if (label != NULL)
        text_appendf(&ports, "7000=%s", label);
    assert_true(traffic_init(&traffic, ports.data));
    now_us = 0;
    sequence[TO_SERVER] = sequence[TO_CLIENT] = UINT32_MAX - 5; /* it soon wraps around */
}

static void put(uint8_t *at, size_t bytes, size_t number) {
    for (; bytes-- > 0; number >>= 8)
        at[bytes] = (uint8_t)number;
}

static bool frame_after(int ms, uint8_t from, const uint8_t *frame, size_t length) {
    now_us += ms * US_PER_MS;
    return traffic_sample_packet(&traffic, now_us, from, !from, frame, length, &packet);
}

static bool segment_after(int ms, uint8_t direction, uint8_t flags, const char *data,
                          size_t length) {
    uint8_t frame[2000] = { [12] = 8, [14] = 0x45, [23] = 6, [46] = 0x50, [47] = flags };
    put(frame + 16, 2, 40 + length);
    put(frame + 34, 2, direction == TO_SERVER ? 40000 : 7000);
    put(frame + 36, 2, direction == TO_SERVER ? 7000 : 40000);
    put(frame + 38, 4, sequence[direction]);
    memcpy(frame + HEADERS_BYTES, data, length);
    sequence[direction] += (uint32_t)length;
    return frame_after(ms, direction, frame, HEADERS_BYTES + length);
}

static bool tcp_after(int ms, uint8_t direction, const char *data, size_t length) {
    return segment_after(ms, direction, ACK, data, length);
}

#define DESCRIBED text_temp("%s (%s)", packet.name, packet.detail)

TEST(data_is_named_by_its_port_whatever_it_contains) {
    begin("redis");
    assert_true(tcp_after(0, TO_SERVER, PING));
    EXPECT_TEXT(DESCRIBED, "redis data (tcp 7000, 14 B)");
    assert_true(tcp_after(0, TO_CLIENT, BYTES("\033[2J")));
    EXPECT_TEXT(DESCRIBED, "redis data (tcp 7000, 4 B)");
    begin("the-longest-word-of-all");
    assert_true(tcp_after(0, TO_SERVER, PING));
    EXPECT_TEXT(packet.name, "the-longest-wor... data");
    begin(NULL);
    assert_true(tcp_after(0, TO_CLIENT, PING));
    EXPECT_TEXT(DESCRIBED, "tcp 7000 (tcp 7000, 14 B)");
}

static const char *name_of_flags(uint8_t flags) {
    return segment_after(0, TO_SERVER, flags, BYTES("")) ? packet.name : "no event";
}

TEST(a_segment_without_new_data_is_named_by_its_header) {
    begin("redis");
    EXPECT_TEXT(name_of_flags(SYN), "connect");
    EXPECT_TEXT(name_of_flags(SYN | ACK), "accept");
    EXPECT_TEXT(name_of_flags(ACK), "no event");
    EXPECT_TEXT(name_of_flags(FIN | ACK), "close");
    EXPECT_TEXT(name_of_flags(RST | ACK), "reset");

    const uint32_t first = sequence[TO_SERVER];
    assert_true(tcp_after(0, TO_SERVER, PING));
    sequence[TO_SERVER] = first;
    assert_true(tcp_after(200, TO_SERVER, PING));
    EXPECT_TEXT(packet.name, "retransmission");
    assert_true(tcp_after(200, TO_SERVER, PING));
    EXPECT_TEXT(packet.name, "redis data");
}

TEST(other_packets_are_named_by_their_transport) {
    enum { TYPE_AT = 12, PROTOCOL_AT = 23 };
    uint8_t frame[46] = { [TYPE_AT] = 8, [14] = 0x45, [17] = 32, [PROTOCOL_AT] = 17 };
    put(frame + 34, 2, 5405);
    put(frame + 36, 2, 40000);
    begin(NULL);
    assert_true(frame_after(0, 0, frame, sizeof frame));
    EXPECT_TEXT(DESCRIBED, "udp 5405 (udp 5405, 4 B)");
    frame[PROTOCOL_AT] = 112;
    assert_true(frame_after(0, 0, frame, sizeof frame));
    EXPECT_TEXT(packet.name, "VRRP");
    frame[PROTOCOL_AT] = 1;
    assert_true(frame_after(0, 0, frame, sizeof frame));
    EXPECT_TEXT(packet.name, "ICMP");
    put(frame + TYPE_AT, 2, 0x806);
    assert_true(frame_after(0, 0, frame, sizeof frame));
    EXPECT_TEXT(packet.name, "ARP");
}

TEST(steady_traffic_is_sampled_and_every_packet_is_counted) {
    unsigned routine = 0, fresh = 0, packets = 0;
    begin("redis");
    for (unsigned i = 1; i <= 600; i++) {
        assert_false(tcp_after(0, TO_SERVER, BYTES("")));
        if (!tcp_after(100, TO_SERVER, PING))
            continue;
        routine += packet.is_routine;
        fresh += !packet.is_routine;
        packets += packet.packets;
        assert_int_equal(packets, 2 * i);
    }
    EXPECT_TEXT(text_temp("%u new, %u routine", fresh, routine), "1 new, 60 routine");
    assert_true(tcp_after(100000, TO_SERVER, PING));
    assert_false(packet.is_routine);
}

TEST(packets_of_a_new_size_are_reported_up_to_a_rate) {
    static const char data[1024];
    unsigned fresh = 0;
    begin(NULL);
    for (size_t bytes = 64; bytes < 128; bytes++)
        fresh += tcp_after(1, TO_CLIENT, data, bytes) && !packet.is_routine;
    assert_int_equal(fresh, 1);

    fresh = 0;
    for (size_t bytes = 1; bytes <= 1024; bytes *= 2)
        fresh += tcp_after(1, TO_SERVER, data, bytes) && !packet.is_routine;
    assert_int_equal(fresh, 8);
}

TEST(malformed_ports_are_rejected) {
    FOR_EACH (wrong, "80", "80=", "=http", "0=a", "65536=a", "80=a,81=b", "80=\033",
              "80=a-word-of-24-letters-xyz")
        assert_false(traffic_init(&traffic, wrong));
    assert_true(traffic_init(&traffic, " 6379=redis  65535=gossip "));

    struct text ports = text_local(1024);
    for (int port = 1; port <= TRAFFIC_PORTS_MAX + 1; port++) {
        text_appendf(&ports, "%d=a ", port);
        assert_int_equal(traffic_init(&traffic, ports.data), port <= TRAFFIC_PORTS_MAX);
    }
}
