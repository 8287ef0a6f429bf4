/* Tests which nodes the external client reaches under various cuts. */
#include "systems/network/external_client.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

#include "unit/test.h"

enum { A, B };

static struct cuts cuts;
static struct external_client client;

static void start(uint8_t nodes) {
    cuts_init(&cuts, nodes);
    external_client_init(&client, nodes);
}

static const char *names(struct node_set set, struct short_text *out) {
    *out = set_is_empty(set) ? short_format("nobody") : short_set(set);
    return out->data;
}

/* Executes a command while `leader` leads.  Returns the nodes that the client can send to and, if
 * different, the nodes that it receives from. */
static const char *after(const char *line, uint8_t leader) {
    static char bytes[100];
    struct short_text to, from;
    struct command command;
    assert_true(command_parse(line, cuts.node_count, &command) && cuts_apply(&cuts, &command));
    external_client_update(&client, &cuts, &command, leader);

    if (set_equal(client.reach.to, client.reach.from))
        return text_format(bytes, sizeof bytes, "%s", names(client.reach.to, &to));
    return text_format(bytes, sizeof bytes, "to %s, from %s", names(client.reach.to, &to),
                       names(client.reach.from, &from));
}

TEST(the_client_stays_with_the_majority_wherever_the_leader_is) {
    start(5);
    EXPECT_TEXT(after("partition A B | C D E", A), "C D E");
    EXPECT_TEXT(after("partition A B C | D E", A), "A B C");
    EXPECT_TEXT(after("partition A | B | C D | E", A), "C D");
    EXPECT_TEXT(after("heal", A), "A B C D E");

    start(NODES_MAX);
    EXPECT_TEXT(after("isolate A", A), "B C D E F G H I J");
}

TEST(an_even_split_separates_the_client_from_the_leader_also_after_a_failover) {
    start(4);
    EXPECT_TEXT(after("partition A B | C D", A), "C D");
    EXPECT_TEXT(after("cut A C", 2), "C D");
    EXPECT_TEXT(after("partition A B | C D", 2), "A B");
    EXPECT_TEXT(after("partition A D | B C", NODE_NONE), "A D");
}

TEST(the_client_never_reaches_an_isolated_or_unplugged_node) {
    start(2);
    EXPECT_TEXT(after("isolate B", A), "A");
    EXPECT_TEXT(after("isolate A", A), "nobody");
    EXPECT_TEXT(after("heal", A), "A B");
    EXPECT_TEXT(after("cut A B", A), "B"); /* `heal` has ended the isolation */

    start(2);
    EXPECT_TEXT(after("unplug B", A), "A");
    EXPECT_TEXT(after("unplug A", A), "nobody");
    EXPECT_TEXT(after("plug B", A), "B");
}

TEST(a_single_cut_link_does_not_affect_the_client) {
    start(3);
    EXPECT_TEXT(after("cut A B", A), "A B C");
    EXPECT_TEXT(after("cut A C", A), "B C");
    EXPECT_TEXT(after("heal A B", B), "A B C");
}

TEST(a_one_way_cut_of_the_whole_majority_also_applies_to_the_client) {
    start(3);
    EXPECT_TEXT(after("cut A > B", A), "A B C");
    EXPECT_TEXT(after("cut A > C", A), "to A B C, from B C");

    start(3);
    EXPECT_TEXT(after("cut B > A", A), "A B C");
    EXPECT_TEXT(after("cut C > A", A), "to B C, from A B C");
}
