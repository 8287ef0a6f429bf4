/* Tests held links and their interaction with cut links. */
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

#include "unit/notation.h"

static struct cuts cuts;

/* Executes a command.  Prints the state of the link from A to B, and whether its messages were
 * lost. */
static void a_to_b(const char *line, struct text *out) {
    const uint32_t generation = cuts.generation[A][B];
    struct command command;
    assert_true(command_parse(line, cuts.node_count, &command) && cuts_apply(&cuts, &command));

    assert_false(cuts_can_reach(&cuts, A, B) && cuts_is_held(&cuts, A, B));
    text_append(out, cuts_can_reach(&cuts, A, B) ? "open"
                     : cuts_is_held(&cuts, A, B) ? "held"
                                                 : "cut");
    text_append(out, cuts.generation[A][B] != generation ? ", loses" : "");
}

static struct cuts cuts_after(const char *line) {
    cuts_init(&cuts, 3);
    SCRIPT(a_to_b, text_temp("%s => [...]", line));
    return cuts;
}

TEST(a_held_link_loses_nothing_and_each_direction_is_held_on_its_own) {
    cuts_init(&cuts, 3);
    SCRIPT(a_to_b, "hold B > A => open\n"
                   "hold B A   => held\n"
                   "heal B > A => held\n"
                   "heal       => open\n"
                   "cut A B    => cut, loses\n");
}

TEST(a_link_that_is_cut_or_held_stays_as_it_is) {
    cuts_init(&cuts, 3);
    SCRIPT(a_to_b, "hold A B  => held\n"
                   "cut A B   => held\n"
                   "isolate A => held\n"
                   "heal      => open\n"
                   "cut A B   => cut, loses\n"
                   "hold A B  => cut\n");
}

TEST(a_partition_heals_a_held_link_only_within_a_group) {
    cuts_init(&cuts, 3);
    SCRIPT(a_to_b, "hold A B          => held\n"
                   "partition A | B C => held\n"
                   "partition A B | C => open\n");
}

TEST(held_messages_are_lost_if_their_link_is_healed_while_a_node_is_unplugged) {
    cuts_init(&cuts, 3);
    SCRIPT(a_to_b, "hold A B => held\n"
                   "unplug B => held\n"
                   "heal A B => cut, loses\n"
                   "plug B   => open\n");
}

TEST(a_held_link_counts_as_cut_but_is_not_the_same) {
    const struct cuts held = cuts_after("hold A B"), cut = cuts_after("cut A B");
    const struct cuts held_only = cuts_without_held(&held), cut_only = cuts_without_held(&cut);

    assert_true(cuts_any(&held) && cuts_any_held(&held) && !cuts_any_held(&cut));
    assert_true(set_equal(cuts_two_way_peers(&held, A), nodes_of("AC")));
    assert_false(cuts_equal(&held, &cut));
    assert_true(!cuts_any(&held_only) && cuts_equal(&cut_only, &cut));
}
