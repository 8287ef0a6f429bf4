/* Tests which TCP connections a reset finds, and the sequence numbers that it uses.
 * tests/systems/faults.txt checks that a kernel accepts these segments. */
#include "systems/network/connections.h"

#include "core/base/node.h"
#include "core/base/text.h"

#include "unit/test.h"

enum { FRAME_BYTES = 54, IP = 14, TCP = 34 };
enum { FIN = 1, SYN = 2, RST = 4, ACK = 16 };
enum { CLIENT = 2, SERVER = 0, SERVER_PORT = 80 };

static struct connections connections;
static char injected[200];
static struct text injected_text;

static void on_frame(struct connections *self, uint8_t to, const uint8_t *frame, size_t length) {
    assert_int_equal(length, FRAME_BYTES);
    assert_int_equal(frame[TCP + 13], RST | ACK);
    text_appendf(&injected_text, "%s:%d at %d; ", node_name(to), frame[TCP + 3], frame[TCP + 7]);
}

static void begin(void) {
    connections_free(&connections);
    connections = (struct connections){ .inject_frame = on_frame };
    injected_text = text_init(injected, sizeof injected);
}

/* Passes a segment between this port of C and port 80 of A.  All IP addresses are the same. */
static bool passes(uint8_t from, uint8_t port, uint8_t flags, uint8_t sequence, uint8_t expects) {
    const bool is_reply = from == SERVER;
    const uint8_t frame[FRAME_BYTES] = {
        [0] = 2,
        [5] = (is_reply ? CLIENT : SERVER) + 1,
        [12] = 8,
        [IP] = 0x45,
        [IP + 9] = 6,
        [TCP + 1] = is_reply ? SERVER_PORT : port,
        [TCP + 3] = is_reply ? port : SERVER_PORT,
        [TCP + 7] = sequence,
        [TCP + 11] = expects,
        [TCP + 13] = flags,
    };
    return connections_track(&connections, from, frame, sizeof frame);
}

static void connect_from(uint8_t port) {
    assert_true(passes(CLIENT, port, SYN, 10, 0));
    assert_true(passes(SERVER, port, SYN | ACK, 50, 11));
}

static void a_reset_gives(const char *expected) {
    struct text text = text_local(200);
    connections_reset(&connections, CLIENT, SERVER);
    const struct command note = connections_consume_reset_note(&connections);
    command_describe(&note, &text);
    EXPECT_TEXT(text.data, expected);
}

TEST(each_end_is_reset_at_the_number_that_it_has_last_acknowledged) {
    begin();
    connect_from(1);
    connect_from(2);
    assert_true(passes(SERVER, 2, ACK, 51, 30));
    a_reset_gives("note TCP connections reset: 2 on A-C");
    EXPECT_TEXT(injected, "C:1 at 51; A:80 at 11; C:2 at 51; A:80 at 30; ");
}

TEST(an_end_that_is_ahead_is_reset_when_it_replies_and_its_port_can_be_reused) {
    begin();
    connect_from(1);
    a_reset_gives("note TCP connections reset: 1 on A-C");
    assert_false(passes(CLIENT, 1, ACK, 11, 77));
    assert_false(passes(SERVER, 1, RST, 51, 0));
    EXPECT_TEXT(injected, "C:1 at 51; A:80 at 11; C:1 at 77; ");

    connect_from(1);
    assert_true(passes(CLIENT, 1, ACK, 11, 51));
}

TEST(a_connection_that_has_ended_does_not_count) {
    begin();
    connect_from(1);
    a_reset_gives("note TCP connections reset: 1 on A-C");
    connect_from(2);
    assert_true(passes(CLIENT, 2, FIN | ACK, 11, 51));
    connect_from(3);
    assert_true(passes(SERVER, 3, RST, 51, 0));
    a_reset_gives("warning: `reset` found no open TCP connection on A-C");
}

TEST(a_connection_outlasts_the_death_of_one_node_but_not_of_both) {
    begin();
    connect_from(1);
    connections_handle_node_down(&connections, SERVER);
    a_reset_gives("note TCP connections reset: 1 on A-C");

    connect_from(2);
    connections_handle_node_down(&connections, SERVER);
    connections_handle_node_down(&connections, CLIENT);
    a_reset_gives("warning: `reset` found no open TCP connection on A-C");
}
