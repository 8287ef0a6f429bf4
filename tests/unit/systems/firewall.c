/* Tests which frames the rules of `block` drop. */
#include "systems/network/firewall.h"

#include "core/base/text.h"
#include "core/trace/command.h"
#include "systems/node/sandbox.h"

#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/writes.h"
#include "unit/test.h"

enum { A, B, C };
enum { ICMP = 1, TCP = 6, UDP = 17, VRRP = 112, MORE = 0x2000 };

struct packet {
    uint8_t protocol, option_words;
    bool is_arp, is_multicast;
    uint16_t source, destination, id, fragment;
};

static struct firewall firewall;

static enum rules_change submit(const char *line) {
    struct command command;
    assert_true(command_parse(line, 3, &command));
    return packet_rules_apply_command(&firewall.rules, &command);
}

static void put(uint8_t *at, uint16_t value) {
    at[0] = (uint8_t)(value >> 8);
    at[1] = (uint8_t)value;
}

static enum firewall_verdict verdict_for(uint8_t from, uint8_t to, struct packet packet) {
    uint8_t frame[114] = { [12] = 0x08, [13] = packet.is_arp ? 6 : 0 };
    uint8_t *ip = frame + 14, *ports = ip + 20 + 4 * (size_t)packet.option_words;
    ip[0] = (uint8_t)(0x45 + packet.option_words);
    put(ip + 4, packet.id);
    put(ip + 6, packet.fragment);
    ip[9] = packet.protocol;
    ip[16] = packet.is_multicast ? 224 : 10;
    put(ports, packet.source);
    put(ports + 2, packet.destination);
    return firewall_filter(&firewall, from, to, (struct ethernet_frame){ frame, sizeof frame });
}

static bool drops(uint8_t from, uint8_t to, struct packet packet) {
    return verdict_for(from, to, packet) == FIREWALL_DROP;
}

TEST(a_rule_with_a_direction_allows_connections_in_the_other_direction) {
    const struct packet request = { .protocol = TCP, .source = 40000, .destination = 8008 };
    const struct packet reply = { .protocol = TCP, .source = 8008, .destination = 40000 };
    submit("heal");
    submit("block A port 8008 inbound");
    assert_true(drops(B, A, request) && !drops(A, B, request) && !drops(B, A, reply));

    submit("block B port 8008 outbound reject");
    assert_int_equal(verdict_for(B, A, request), FIREWALL_REJECT);
    assert_int_equal(verdict_for(B, C, request), FIREWALL_REJECT);
    assert_int_equal(verdict_for(B, C, reply), FIREWALL_ACCEPT);
    assert_int_equal(verdict_for(C, B, request), FIREWALL_ACCEPT);
}

TEST(a_rule_covers_one_port_of_one_node_in_both_directions_until_all_is_healed) {
    const struct packet request = { .protocol = TCP, .source = 40000, .destination = 2380 };
    const struct packet reply = {
        .protocol = UDP, .option_words = 2, .source = 2380, .destination = 40000
    };
    submit("heal");
    submit("block A port 2380");
    submit("block B port 65535");
    assert_true(drops(A, B, request) && drops(B, A, request));
    assert_true(drops(A, C, reply) && drops(C, A, reply));
    assert_true(!drops(B, C, request));
    assert_true(!drops(A, B, (struct packet){ .protocol = TCP, .destination = 2379 }));
    assert_true(!drops(A, B, (struct packet){ .protocol = ICMP, .destination = 2380 }));

    submit("heal A B");
    assert_true(drops(A, B, request));
    submit("heal");
    assert_true(!drops(A, B, request));
}

TEST(each_word_matches_only_its_own_packets) {
    static const char *const port_text[] = { "vrrp", "arp", "icmp", "multicast" };
    static const struct packet packets[] = {
        { .protocol = VRRP },
        { .is_arp = true },
        { .protocol = ICMP },
        { .is_multicast = true },
    };

    for (int rule = 0; rule < 4; rule++) {
        submit("heal");
        submit(text_temp("block A %s", port_text[rule]));
        for (int packet = 0; packet < 4; packet++)
            assert_int_equal(drops(B, A, packets[packet]), packet == rule);
    }
}

TEST(a_rule_is_about_the_peers_that_it_names_and_is_removed_alone) {
    const struct packet any = { .protocol = TCP };
    submit("heal");
    submit("block A with B");
    submit("block B C inbound with external");
    assert_true(drops(A, B, any) && drops(B, A, any) && !drops(A, C, any));
    assert_true(drops(CLIENT_EXTERNAL, C, any) && !drops(C, CLIENT_EXTERNAL, any));
    assert_true(!drops(CLIENT_EXTERNAL, A, any));

    assert_int_equal(submit("unblock A with C"), RULES_UNCHANGED);
    submit("unblock A with B");
    submit("unblock B inbound with external");
    assert_true(!drops(A, B, any) && !drops(CLIENT_EXTERNAL, B, any));
    assert_true(drops(CLIENT_EXTERNAL, C, any));
}

TEST(a_rule_beyond_the_limit_is_rejected) {
    submit("heal");
    for (int port = 1; port <= PACKET_RULES_MAX; port++)
        assert_int_equal(submit(text_temp("block A port %d", port)), RULES_CHANGED);
    assert_int_equal(submit("block A arp"), RULES_FULL);
}

TEST(later_fragments_get_the_verdict_of_the_first) {
    struct packet first = { .protocol = UDP, .destination = 5405, .id = 7, .fragment = MORE };
    const struct packet rest = { .protocol = UDP, .id = 7, .fragment = 1122 };
    const struct packet other = { .protocol = UDP, .destination = 5405, .id = 8, .fragment = 1122 };
    submit("heal");
    submit("block A port 5405");
    assert_true(drops(A, B, first) && drops(A, B, rest));
    assert_true(!drops(A, B, other)); /* its payload only looks like the port */

    first.destination = 53;
    assert_true(!drops(A, B, first) && !drops(A, B, rest));
}
