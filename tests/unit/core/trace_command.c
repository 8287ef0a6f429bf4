/* Tests that commands survive a print-and-parse round trip, and that they cut the links that they
 * name. */
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

#include "unit/notation.h"

static void reprint(const char *line, struct text *out) {
    struct command command;
    if (command_parse(line, NODES_MAX, &command))
        command_print(&command, out);
}

TEST(canonical_texts_are_read_and_printed_the_same) {
    FOR_EACH (
        line, "kill A", "kill A B J", "revive C", "pause A", "pause A B before-write", "resume B",
        "partition A B | C D E", "partition A", "partition J | I | H | G | F | E | D | C | B | A",
        "isolate A C", "heal", "heal A B", "heal B A", "cut A B", "cut B A", "cut A > B",
        "delay 0s", "delay 5ms", "delay 1500us A > B", "delay 2s", "loss 0", "loss 100",
        "loss 12.5", "loss 0.01 J > A", "duplicate 0.15", "reorder 7.0025 A > C", "drift A 0",
        "drift A -90%", "drift B 90%", "disk A C slow 250ms", "disk A fails", "disk A B full",
        "unplug A C", "plug B", "disk B works", "disk A C hangs",
        "tell A C {\"type\": \"it\\\"s # me\"}", "note it begins", "note a  b | > \"c\" \\ ä") {
        SCRIPT(reprint, text_temp("%s => %s", line, line));
    }
}

TEST(other_spellings_become_canonical) {
    SCRIPT(reprint, "kill C A            => kill A C\n"
                    "partition B A | D C => partition A B | C D\n"
                    "delay 1000ms        => delay 1s\n"
                    "delay 0             => delay 0s\n"
                    "delay 0.5s A > B    => delay 500ms A > B\n"
                    "loss 5%             => loss 5\n"
                    "loss 5.50%          => loss 5.5\n"
                    "drift A +500        => drift A 0.05%\n"
                    "disk A slow 0       => disk A works\n"
                    "cut A  >  B         => cut A > B\n");
}

TEST(an_invalid_command_is_rejected) {
    char texts[] =
        "; ;kil A;killA;kill;kill D;kill a;kill AB;kill leader;kill A before-write;"
        "pause;pause before-write;pause A before-write B;"
        "partition;partition |;partition A |;partition | A;partition A || B;partition A | A;"
        "partition A A;"
        "heal A;heal A >;heal A B C;heal A A;"
        "cut;cut A;cut A A;cut A >;cut A > B C;cut A < B;"
        "delay;delay 5;delay -5ms;delay 5ms A B;delay 5ms A >;delay 5ms A > A;"
        "loss;loss 101;loss -1;loss 5 A;loss 5 A B;loss x;"
        "tell A;tell {\"type\":\"x\"};tell leader {\"type\":\"x\"};tell A \"type\";tell A {};"
        "disk A;disk A slow;disk A slow 2P;disk slow 2s;disk A broken;"
        "disk hangs;"
        "drift A 90.1%;drift A -%;drift A --1%;"
        "drift A;drift 5;drift A 900001;drift A -900001;drift A 1.5;drift A 0.0005% B;"
        "expect leader;"
        "end;";
    for (char *line = texts, *end; (end = strchr(line, ';')) != NULL; line = end + 1) {
        *end = '\0';
        struct command command;
        if (command_parse(line, 3, &command))
            fail_msg("read: `%s`", line);
    }
}

TEST(a_note_is_retained_up_to_its_limit_and_shortened_beyond) {
    struct command command;
    char text[NOTE_BYTES + 16] = "note ";
    memset(text + 5, 'x', NOTE_BYTES - 1);
    assert_true(command_parse(text, 3, &command));
    assert_int_equal(strlen(command.note), NOTE_BYTES - 1);
    text[5 + NOTE_BYTES - 1] = 'x';
    assert_true(command_parse(text, 3, &command));
    EXPECT_TEXT(command.note, "x[...]x...");
}

TEST(equal_commands_are_equal_bytes) {
    struct command a, b;
    memset(&a, 0x55, sizeof a);
    memset(&b, 0xaa, sizeof b);
    assert_true(command_parse("partition A | B", 3, &a));
    assert_true(command_parse("  partition  A |  B  ", 3, &b));
    assert_memory_equal(&a, &b, sizeof a);
}

static struct cuts cuts;

/* Prints the nodes that each node reaches, and the generations of the link between A and B. */
static void cut(const char *line, struct text *out) {
    struct command command;
    assert_true(command_parse(line, 3, &command) && cuts_apply(&cuts, &command));
    for (uint8_t from = A; from <= C; from++) {
        const struct node_set reached = set_minus(set_all(3), cuts.blocked[from]);
        assert_true(cuts_can_reach(&cuts, from, from));
        text_appendf(out, "%s>%s ", node_name(from), letters(set_without(reached, from)).data);
    }
    text_appendf(out, "(%u, %u)", cuts.generation[A][B], cuts.generation[B][A]);
    if (cuts_any(&cuts))
        text_append(out, cuts_are_clean(&cuts) ? " in groups" : " half-connected");
}

/* A partition replaces all earlier cuts; the other commands add to them. */
TEST(commands_cut_links_and_each_new_cut_begins_a_generation) {
    cuts_init(&cuts, 3);
    assert_true(!cuts_any(&cuts) && cuts_are_clean(&cuts));
    SCRIPT(cut, "cut A > B => A>C B>AC C>AB (1, 0) half-connected\n"
                "cut A B => A>C B>C C>AB (1, 1) half-connected\n"
                "cut B C => A>C B>- C>A (1, 1) in groups\n"
                "heal A B => A>BC B>A C>A (1, 1) half-connected\n"
                "isolate A => A>- B>- C>- (2, 2) in groups\n"
                "partition A | B C => A>- B>C C>B (2, 2) in groups\n"
                "partition A B | C => A>B B>A C>- (2, 2) in groups\n"
                "cut B > A => A>B B>- C>- (2, 3) half-connected\n"
                "partition B => A>C B>- C>A (3, 3) in groups\n"
                "isolate C => A>- B>- C>- (3, 3) in groups\n"
                "heal => A>BC B>AC C>AB (3, 3)\n");
}

TEST(an_unplugged_node_and_a_partition_each_last_until_their_own_end) {
    cuts_init(&cuts, 3);
    SCRIPT(cut, "unplug A => A>- B>C C>B (1, 1) in groups\n"
                "partition A B | C => A>- B>- C>- (1, 1) in groups\n"
                "heal A B => A>- B>- C>- (1, 1) in groups\n"
                "plug A => A>B B>A C>- (1, 1) in groups\n"
                "unplug A B => A>- B>- C>- (2, 2) in groups\n"
                "plug A C => A>- B>- C>- (2, 2) in groups\n"
                "heal => A>BC B>AC C>AB (2, 2)\n");
}
