/* Real packets are named.  An election is traced in full, a cluster at rest by samples.  The binary
 * payloads were captured from the systems themselves; long ones are cut. */
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/term.h"
#include "systems/network/traffic.h"

#include "unit/test.h"

#define BYTES(literal) literal, sizeof(literal) - 1
#define PING BYTES("*1\r\n$4\r\nPING\r\n")
#define WRITE BYTES("*3\r\n$4\r\nSADD\r\n$6\r\nwrites\r\n$1\r\n7\r\n")
#define DOWN BYTES("*3\r\n:1\r\n$1\r\n*\r\n:0\r\n")

enum { TO_SERVER, TO_CLIENT, HEADERS_BYTES = 54 };

static struct traffic_namer traffic;
static struct packet_summary packet;
static int64_t now_us;
static uint32_t sequence[2];

static void begin(const char *protocol) {
    struct text ports = text_local(40);
    if (protocol != NULL)
        text_addf(&ports, "7000=%s", protocol);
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
    return traffic_packet(&traffic, now_us, from, !from, frame, length, &packet);
}

static bool tcp_after(int ms, uint8_t way, const char *data, size_t length) {
    uint8_t frame[2000] = { [12] = 8, [14] = 0x45, [23] = 6, [46] = 0x50, [47] = 0x10 };
    put(frame + 16, 2, 40 + length);
    put(frame + 34, 2, way == TO_SERVER ? 40000 : 7000);
    put(frame + 36, 2, way == TO_SERVER ? 7000 : 40000);
    put(frame + 38, 4, sequence[way]);
    memcpy(frame + HEADERS_BYTES, data, length);
    sequence[way] += (uint32_t)length;
    return frame_after(ms, way, frame, HEADERS_BYTES + length);
}

static void is_called(const char *name, uint8_t way, const char *data, size_t length) {
    assert_true(tcp_after(10000, way, data, length));
    EXPECT_TEXT(packet.name, name);
}

static const struct {
    const char *protocol;
    uint8_t way;
    const char *name;
    uint32_t term;
    const char *data;
    size_t length;
} captured[] = {
    { "redis", TO_SERVER, "is master down?", TERM_NONE,
      BYTES("*6\r\n$8\r\nSENTINEL\r\n$22\r\nis-master-down-by-addr\r\n$9\r\n10.77.0.1\r\n$4"
            "\r\n6379\r\n$1\r\n0\r\n$1\r\n*\r\n*1\r\n$4\r\nPING\r\n") },
    { "redis", TO_CLIENT, "master is down", TERM_NONE,
      BYTES("*3\r\n:1\r\n$1\r\n*\r\n:0\r\n+PONG\r\n") },
    { "redis", TO_SERVER, "vote request", 1,
      BYTES("*6\r\n$8\r\nSENTINEL\r\n$22\r\nis-master-down-by-addr\r\n$9\r\n10.77.0.1\r\n$4"
            "\r\n6379\r\n$1\r\n1\r\n$40\r\n0202020202020202020202020202020202020202\r\n") },
    { "redis", TO_CLIENT, "vote", 1,
      BYTES("*3\r\n:1\r\n$40\r\n0202020202020202020202020202020202020202\r\n:1\r\n") },
    { "redis", TO_SERVER, "heartbeat", TERM_NONE, BYTES("*1\r\n$4\r\nPING\r\n") },
    { "redis", TO_SERVER, "REPLICAOF NO ONE", TERM_NONE,
      BYTES("*1\r\n$5\r\nMULTI\r\n*3\r\n$7\r\nSLAVEOF\r\n$2\r\nNO\r\n$3\r\nONE\r\n*2\r") },
    { "redis-bus", TO_SERVER, "FAIL", 3,
      BYTES("RCmb\0\0\10\370\0\1\30\353\0\3\0\0\0\0\0\0\0\0\0\3") },
    { "redis-bus", TO_SERVER, "vote request", 4,
      BYTES("RCmb\0\0\10\320\0\1\30\353\0\5\0\0\0\0\0\0\0\0\0\4") },
    { "redis-bus", TO_SERVER, "vote granted", 4,
      BYTES("RCmb\0\0\10\320\0\1\30\353\0\6\0\0\0\0\0\0\0\0\0\4") },
    { "etcd", TO_CLIENT, "vote request", 2,
      BYTES("38\r\n\0\0\0\0\0\0\0000\10\5\20\335\370\341\202\307\236\371\363\300\1\30\206"
            "\234\215\261\322\373\347\350\237\1 \2(\0010\3@\0J\n\22\10\n\2(\0\20\0\30\0P\0X"
            "\0\r\n") },
    { "etcd", TO_CLIENT, "vote granted", 2,
      BYTES("38\r\n\0\0\0\0\0\0\0000\10\6\20\206\234\215\261\322\373\347\350\237\1\30\334"
            "\203\344\226\265\251\206\255\375\1 \2(\0000\0@\0J\n\22\10\n\2(\0\20\0\30\0P\0X"
            "\0\r\n") },
    { "etcd", TO_CLIENT, "vote refused", 6,
      BYTES("38\r\n\0\0\0\0\0\0\0000\10\6\20\206\234\215\261\322\373\347\350\237\1\30\334"
            "\203\344\226\265\251\206\255\375\1 \6(\0000\0@\0J\n\22\10\n\2(\0\20\0\30\0P\1X"
            "\0\r\n") },
    { "etcd", TO_CLIENT, "heartbeat", 2,
      BYTES("38\r\n\0\0\0\0\0\0\0000\10\10\20\335\370\341\202\307\236\371\363\300\1\30\206"
            "\234\215\261\322\373\347\350\237\1 \2(\0000\0@\0J\n\22\10\n\2(\0\20\0\30\0P\0X"
            "\0\r\n") },
    { "etcd", TO_CLIENT, "pre-vote granted", 2,
      BYTES("38\r\n\0\0\0\0\0\0\0000\10\22\20\334\203\344\226\265\251\206\255\375\1\30\335"
            "\370\341\202\307\236\371\363\300\1 \2(\0000\0@\0J\n\22\10\n\2(\0\20\0\30\0P\0X"
            "\0\r\n") },
    { "postgres", TO_SERVER, "START_REPLICATION", TERM_NONE,
      BYTES("Q\0\0\0003START_REPLICATION SLOT \42c\42 ") },
    { "postgres", TO_CLIENT, "WAL", TERM_NONE,
      BYTES("d\0\0\0\205w\0\0\0\0\0\220_\0\0\0\0\0\0\220_h\0\3\6jR+|\357\77\0") },
    { "http", TO_SERVER, "GET /patroni", TERM_NONE, BYTES("GET /patroni HTTP/1.1\r\nH") },
    { "zookeeper-vote", TO_SERVER, "vote for server 2", TERM_NONE,
      BYTES("\0\0\0\0\0\0\0\0\0\0\0\2\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\0\0\0\0"
            "\2\0\0\0l") },
    { "zookeeper-vote", TO_SERVER, "leader is server 3", TERM_NONE,
      BYTES("\0\0\0\1\0\0\0\0\0\0\0\3\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\0\0\0\0"
            "\2\0\0\0l") },
    { "zookeeper-quorum", TO_CLIENT, "LEADERINFO", 1,
      BYTES("\0\0\0\21\0\0\0\1\0\0\0\0\0\0\0\4\0\1\0\0\377\377\377\377") },
    { "zookeeper-quorum", TO_CLIENT, "heartbeat", 1,
      BYTES("\0\0\0\5\0\0\0\1\0\0\0\0\377\377\377\377\377\377\377\377") },
    { "zookeeper-quorum", TO_SERVER, "heartbeat ack", 1,
      BYTES("\0\0\0\5\0\0\0\1\0\0\0\17\0\0\0\0\377\377\377\377") },
    { "nats", TO_SERVER, "vote request", 1,
      BYTES("RMSG $SYS $NRG.V._meta_ $NRG.R.IyyjeGgi 32\r\n\1\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
            "\0\0\0\0\0\0\0\0NUmM6cRx\r\n") },
    { "nats", TO_CLIENT, "vote granted", TERM_NONE,
      BYTES("RMSG $SYS $NRG.R.IyyjeGgi 17\r\n\0\0\0\0\0\0\0\0jZ6RvVRH\1\r\n") },
    { "nats", TO_SERVER, "vote refused", TERM_NONE,
      BYTES("RMSG $SYS $NRG.R.UWlGC02a 17\r\n\3\0\0\0\0\0\0\0NUmM6cRx\0\r\nRMSG $SYS $NRG.R"
            ".UWlGC02a 17\r\n\3\0\0\0\0\0\0\0NUmM6cRx\1\r\n") },
    { "nats", TO_SERVER, "heartbeat", 1,
      BYTES("RMSG $SYS $NRG.AE._meta_ $NRG.R.yAUDPIS5 42\r\nNUmM6cRx\1\0\0\0\0\0\0\0\5\0\0"
            "\0\0\0\0\0\1\0\0\0\0\0\0\0\5\0\0\0\0\0\0\0\0\0\r\n") },
    { "tls", TO_SERVER, "TLS handshake", TERM_NONE, BYTES("\26\3\1\5\335\1\0\5\331\3\3") },
};

TEST(captured_packets_are_named) {
    for (size_t i = 0; i < COUNT_OF(captured); i++) {
        begin(captured[i].protocol);
        is_called(captured[i].name, captured[i].way, captured[i].data, captured[i].length);
        assert_int_equal(packet.term, captured[i].term);
    }
}

static size_t append(char *out, const char *protocol, const char *name) {
    size_t i = 0;
    while (!text_equal(captured[i].protocol, protocol) || !text_equal(captured[i].name, name))
        i++;
    memcpy(out, captured[i].data, captured[i].length);
    return captured[i].length;
}

TEST(a_vote_request_is_found_between_heartbeats) {
    FOR_EACH (protocol, "redis", "etcd", "nats") {
        char data[1000];
        size_t length = append(data, protocol, "heartbeat");
        length += append(data + length, protocol, "vote request");
        length += append(data + length, protocol, "heartbeat");
        begin(protocol);
        is_called("vote request", TO_SERVER, data, length);
    }
}

TEST(an_answer_of_mongodb_is_named_by_its_question) {
    static const char answer[] =
        "\222\0\0\0\256\0\0\0\357\0\0\0\335\7\0\0\1\0\0\0\0y\0\0\0\22term\0\1\0\0\0\0\0"
        "\0\0\10voteGranted\0\1";
    begin("mongodb");
    is_called("pre-vote request", TO_SERVER,
              BYTES("Q\1\0\0\347\0\0\0\0\0\0\0\335\7\0\0\1\0\0\0\0008\1\0\0\20replSetRequestVotes\0"
                    "\1\0\0\0\2setName\0\5\0\0\0ring\0\10dryRun\0\1\22term\0\0\0\0\0\0\0\0\0\22"));
    is_called("pre-vote granted", TO_CLIENT, BYTES(answer));
    is_called("vote request", TO_SERVER,
              BYTES("Q\1\0\0\357\0\0\0\0\0\0\0\335\7\0\0\1\0\0\0\0008\1\0\0\20replSetRequestVotes\0"
                    "\1\0\0\0\2setName\0\5\0\0\0ring\0\10dryRun\0\0\22term\0\1\0\0\0\0\0\0\0\22"));
    is_called("vote granted", TO_CLIENT, BYTES(answer));
    assert_int_equal(packet.term, 1);
}

TEST(an_atom_is_known_while_it_is_in_the_cache) {
    char spelled[] =
        "\0\0\0006\203D\5\1\34\5\270\5\4\11aten_sink\326:h\4a\6XR\0\0\0\0\264\0\0\0\0k-"
        "\312\307R\1R\2h\2R\3h\2R\4R\0";
    static const char cached[] =
        "\0\0\0,\203D\5\1\24\5\270\5\4\326:h\4a\6XR\0\0\0\0\264\0\0\0\0k-\312\307R\1R\2"
        "h\2R\3h\2R\4R\0";
    begin("erlang");
    is_called("data", TO_SERVER, BYTES(cached));
    is_called("heartbeat", TO_SERVER, BYTES(spelled));
    is_called("heartbeat", TO_SERVER, BYTES(cached));
    is_called("data", TO_CLIENT, BYTES(cached));
    *(char *)memmem(BYTES(spelled), BYTES("aten_sink")) = 'x';
    is_called("data", TO_SERVER, BYTES(spelled));
    is_called("data", TO_SERVER, BYTES(cached));
    is_called("pre-vote request", TO_SERVER,
              BYTES("\0\0\0\226\203D\6\1\7\260\0\270\5\223\274!D\14pre_vote_rpch\4a\6XR\0\0\0\2\273"
                    "\0\0\0\0k-\312\307R\1R\2h\3R\3h\2XR\0\0\0\2\273\0\0\0\0k-\312\307l\0\0\0\1R\4Z"
                    "\0\5R\0k-\312\307\0\1\276\26\373\r\0\1\211\347\0137\0\1]\203\0\0\0\0h\10R\5a\1"
                    "a\7a\1Z\0\3R\0k-\312\307\0\1\276\16\373\14\0\1\211\347\0137h\2R\2R\0b\0\0\2\14"
                    "a\1"));
    assert_int_equal(packet.term, 1);
}

TEST(keepalived_is_named_without_ports) {
    uint8_t advert[] =
        "\1\0^\0\0\22\2\0\0\0\0\2\10\0E\300\0 \0\1\0\0\377p\320K\nM\0\2\340\0\0\0221\1"
        "\276\1\0002\32\246\nM\0\372";
    static const uint8_t arp[] =
        "\377\377\377\377\377\377\2\0\0\0\0\2\10\6\0\1\10\0\6\4\0\1\2\0\0\0\0\2\nM\0"
        "\372\377\377\377\377\377\377\nM\0\372";
    begin(NULL);
    assert_true(frame_after(0, 0, BYTES(advert)));
    EXPECT_TEXT(packet.name, "advert");
    assert_true(frame_after(0, 0, BYTES(arp)));
    EXPECT_TEXT(packet.name, "gratuitous ARP");
    assert_false(frame_after(1, 0, BYTES(arp)));
    advert[36] = 0;
    assert_true(frame_after(0, 0, BYTES(advert)));
    EXPECT_TEXT(packet.name, "advert, priority 0");
}

TEST(a_minute_at_rest_is_sampled_and_every_packet_is_counted) {
    unsigned heartbeats = 0, writes = 0, news = 0, packets = 0;
    begin("redis");
    for (unsigned i = 1; i <= 1200; i++) {
        assert_false(tcp_after(0, TO_SERVER, BYTES("")));
        if (!(i % 2 == 0 ? tcp_after(50, TO_SERVER, PING) : tcp_after(50, TO_SERVER, WRITE)))
            continue;
        if (!packet.routine)
            news++;
        else if (text_equal(packet.name, "heartbeat"))
            heartbeats++;
        else
            writes++;
        packets += packet.packets;
        assert_int_equal(packets, 2 * i);
    }
    EXPECT_TEXT(text_temp("%u new, %u heartbeats, %u writes", news, heartbeats, writes),
                "2 new, 60 heartbeats, 8 writes");
    assert_true(tcp_after(100000, TO_SERVER, WRITE));
    assert_false(packet.routine);
}

TEST(an_election_is_traced_without_retransmissions_and_up_to_a_rate) {
    unsigned count = 0;
    begin("redis");
    const uint32_t first = sequence[TO_CLIENT];
    assert_true(tcp_after(0, TO_CLIENT, DOWN));
    sequence[TO_CLIENT] = first;
    assert_false(tcp_after(200, TO_CLIENT, DOWN));
    assert_true(tcp_after(20, TO_CLIENT, DOWN));
    assert_int_equal(packet.bytes, 2 * (HEADERS_BYTES + 19));
    for (int i = 0; i < 18; i++)
        assert_true(tcp_after(20, TO_CLIENT, DOWN) && !packet.routine);
    for (int i = 0; i < 500; i++)
        count += tcp_after(20, TO_CLIENT, DOWN);
    assert_uint_in_range(count, 19, 21);
}

TEST(an_unknown_protocol_is_named_by_port_and_size) {
    static const char data[1024] = "\033[2J";
    unsigned regular = 0, irregular = 0, news = 0;
    begin("gossip");
    is_called("gossip: 42 B", TO_SERVER, data, 42);
    begin(NULL);
    is_called("7000: 42 B", TO_CLIENT, data, 42);
    EXPECT_TEXT(packet.detail, "tcp 7000, 42 B");
    for (int i = 0; i < 100; i++)
        regular += tcp_after(200, TO_CLIENT, data, 42);
    for (size_t i = 0; i < 100; i++)
        irregular += tcp_after(200, TO_CLIENT, data, 300 + i);
    for (size_t i = 1; i <= 1024; i *= 2)
        news += tcp_after(1, TO_SERVER, data, i) && !packet.routine;
    assert_uint_in_range(regular, 20, 21);
    assert_uint_in_range(irregular, 3, 4);
    assert_int_equal(news, 4);
}

TEST(malformed_ports_are_refused) {
    FOR_EACH (wrong, "80", "80=", "=http", "0=a", "65536=a", "80=a,81=b", "80=\033",
              "80=a-word-of-24-letters-xyz",
              "1=a 2=a 3=a 4=a 5=a 6=a 7=a 8=a 9=a 10=a 11=a 12=a 13=a 14=a 15=a 16=a 17=a")
        assert_false(traffic_init(&traffic, wrong));
    assert_true(traffic_init(&traffic, " 6379=redis  65535=gossip "));
}
