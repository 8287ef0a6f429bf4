#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
#include <string.h>

#include "scenario/language.h"

static bool parse(const char *text, uint8_t nodes, struct statement *out,
                  struct statement_error *error) {
    return statement_parse(text, strlen(text), nodes, out, error);
}

static struct statement parsed(const char *text) {
    struct statement statement;
    struct statement_error error;
    if (!parse(text, NODES_MAX, &statement, &error)) {
        fail_msg("%s: %u: %s", text, error.column, error.message);
    }
    return statement;
}

static void expect_printed(const char *text, const char *canonical) {
    const struct statement statement = parsed(text);
    char buffer[400];
    struct text printed = text_in(buffer, sizeof buffer);
    statement_print(&statement, &printed);
    assert_string_equal(buffer, canonical);
}

/* Every form there is, as it is printed. */
static const char *const canonical[] = {
    "kill A",
    "kill A C J",
    "kill leader",
    "kill B leader",
    "kill all",
    "kill A leader all",
    "revive all",
    "stall A B",
    "stall leader mid-duty",
    "stall A mid-duty",
    "wake all",
    "partition A B | C D E",
    "partition A | B | C | D | E | F | G | H | I | J",
    "partition A B",
    "partition minority | majority",
    "partition A leader next | B others",
    "cut others > leader",
    "cut A all",
    "heal next others",
    "delay 2TH leader > next",
    "delay 0.125P",
    "loss 12.5 minority > majority",
    "isolate next majority",
    "isolate leader",
    "isolate C D",
    "heal",
    "heal A B",
    "cut A B",
    "cut B > A",
    "delay 40ms",
    "delay 250us A > B",
    "delay 0s",
    "loss 25",
    "loss 0.15 C > A",
    "loss 100",
    "duplicate 0",
    "reorder 12.5 A > J",
    "drift A 20000",
    "drift A B -900000",
    "drift leader 500",
    "drift all 0",
    "disk leader slow 0.5P",
    "disk A others fails",
    "free disk all",
    "hang disk leader",
    "tell A B {\"type\":\"stand\"}",
    "tell leader { \"by\" : [1, \"#\", {}], \"type\" : \"|>\" }",
    "ask tell all {\"type\":\"stand\"}",
    "note the old leader is still writing",
    "note \xC3\xA9\xE2\x82\xAC",
    "expect leader within 2s",
    "expect leader A within 2s",
    "expect leader in A B within 2s",
    "expect leader A in A B within 2s",
    "expect no leader within 3s",
    "expect no leader in A B within 3s",
    "expect never leader",
    "expect never leader in C others for 2P",
    "expect agreement within 5s",
    "expect agreement in C D E within 5s",
    "expect stable for 2s",
    "expect role A follower within 1s",
    "expect role B C standing within 1s",
    "expect role leader leader within 1s",
    "expect role A leader within 1s",
    "expect role all down within 1500ms",
    "expect role A elected within 0s",
    "expect role A stalled within 1s",
    "expect term A >= 3 within 1s",
    "expect term leader >= 4294967295 within 1s",
    "expect violation S2 within 5s",
    "expect violation L1 within 5s",
    "expect write refused within 2s",
    "expect outage below 1500ms",
    "expect leader next in A majority within 20P",
    "expect agreement in minority within 1.5L",
    "expect role others follower within 1s",
    "expect stable for 2P",
    "say",
    "say Who leads now?",
    "ask kill leader",
    "ask partition A B | C D E",
    "ask stall leader mid-duty",
    "wait leader",
    "wait leader B in others",
    "wait no leader in minority",
    "wait agreement",
    "wait role A stalled",
    "wait term leader >= 2",
    "wait violation S2",
    "wait write refused",
    "wait key Enter",
    "wait key >",
    "end",
};

static void printing_a_parsed_canonical_text_gives_it_back(void **state) {
    for (size_t i = 0; i < sizeof canonical / sizeof canonical[0]; i++) {
        expect_printed(canonical[i], canonical[i]);
    }
}

/* A ring of `nodes` nodes in the order of their names, or backwards. */
static struct elect_config ring_of(uint8_t nodes, bool backwards) {
    struct elect_config ring = { .nodes = nodes, .timers = { .promise_us = 3000 } };
    for (uint8_t i = 0; i < nodes; i++) {
        ring.next[i] = (uint8_t)((i + (backwards ? nodes - 1 : 1)) % nodes);
    }
    return ring;
}

static void blanks_comments_and_order_do_not_matter(void **state) {
    expect_printed("  kill\t C   A  # both", "kill A C");
    expect_printed("kill all leader B", "kill B leader all");
    expect_printed("partition majority next A|minority", "partition A next majority | minority");
    expect_printed("cut others>leader", "cut others > leader");
    expect_printed("delay 2.50P", "delay 2.5P");
    expect_printed("wait key", "wait key Enter");
    expect_printed("partition E D|C B|A", "partition D E | B C | A");
    expect_printed("cut A>B", "cut A > B");
    expect_printed("loss 25% A > B", "loss 25 A > B");
    expect_printed("delay 0.5s", "delay 500ms");
    expect_printed("delay 0", "delay 0s");
    expect_printed("drift A +20", "drift A 20");
    expect_printed("expect term A>=3 within 1000ms", "expect term A >= 3 within 1s");
    expect_printed("note a\tb", "note a b");
    expect_printed("note what # why", "note what");
}

/* ---- whom the words mean ------------------------------------------------------------ */

/* The commands that come of a statement, a line each. */
static void expect_commands(const char *text, const struct who_context *whom, const char *lines) {
    const struct statement statement = parsed(text);
    struct command command[STATEMENT_COMMANDS_MAX];
    char buffer[2000];
    struct text out = text_in(buffer, sizeof buffer);
    const int count = statement_commands(&statement, whom, command);
    for (int i = 0; i < count; i++) {
        if (i > 0) text_add(&out, ", ");
        command_print(&command[i], &out);
    }
    if (strcmp(buffer, lines) != 0) fail_msg("%s: %s\n  not %s", text, buffer, lines);
}

static void words_go_by_the_leader_and_the_order_of_the_ring(void **state) {
    const struct elect_config five = ring_of(5, false), back = ring_of(5, true);
    const struct elect_config two = ring_of(2, false), four = ring_of(4, false);
    const struct who_context whom = { &five, .leader = 3, .first = 3 };
    expect_commands("kill leader", &whom, "kill D");
    expect_commands("kill next", &whom, "kill E");
    expect_commands("kill others", &whom, "kill A B C E");
    expect_commands("kill minority", &whom, "kill D E");
    expect_commands("kill majority", &whom, "kill A B C");
    expect_commands("kill all", &whom, "kill A B C D E");
    expect_commands("kill next A leader", &whom, "kill A D E");
    expect_commands("partition minority | majority", &(struct who_context){ &back, 3, 3 },
                    "partition C D | A B E");
    expect_commands("kill next", &(struct who_context){ &back, 0, 0 }, "kill E");
    expect_commands("kill minority", &(struct who_context){ &four, 3, 3 }, "kill D");
    expect_commands("kill majority", &(struct who_context){ &two, 1, 1 }, "kill A B");
    expect_commands("revive all", &(struct who_context){ &two, NODE_NONE, NODE_NONE },
                    "revive A B");
}

static void leader_is_who_leads_now_and_the_others_stay_who_they_were(void **state) {
    const struct elect_config ring = ring_of(5, false);
    const struct who_context later = { &ring, .leader = 2, .first = 0 };
    expect_commands("kill leader", &later, "kill C");
    expect_commands("kill next", &later, "kill B");
    expect_commands("kill others", &later, "kill B C D E");
    const struct who_context nobody = { &ring, .leader = NODE_NONE, .first = 0 };
    expect_commands("kill minority", &nobody, "kill A B");
    expect_commands("kill A leader", &nobody, "");
    expect_commands("partition next | majority", &(struct who_context){ &ring, 0, NODE_NONE }, "");
}

static void links_of_several_are_a_command_each(void **state) {
    const struct elect_config ring = ring_of(4, false);
    const struct who_context whom = { &ring, 1, 1 };
    expect_commands("cut others > leader", &whom, "cut A > B, cut C > B, cut D > B");
    expect_commands("cut leader others", &whom, "cut B A, cut B C, cut B D");
    expect_commands("heal next all", &whom, "heal C A, heal C B, heal C D");
    expect_commands("heal others all", &whom,
                    "heal A B, heal A C, heal A D, heal C B, heal C D, heal D B");
    expect_commands("loss 5 majority > next", &whom, "loss 5 A > C, loss 5 D > C");
    expect_commands("delay 2P leader > next", &whom, "delay 6ms B > C");
    expect_commands("delay 0.5P", &whom, "delay 1500us");
    expect_commands("heal", &whom, "heal");
    expect_commands("cut B > leader", &whom, ""); /* no link to itself */
}

static void a_node_is_in_the_group_that_names_it_first(void **state) {
    const struct elect_config ring = ring_of(5, false);
    const struct who_context whom = { &ring, 0, 0 };
    expect_commands("partition minority | majority", &whom, "partition A B | C D E");
    expect_commands("partition next | others | leader", &whom, "partition B | C D E | A");
    expect_commands("partition majority | D", &whom, "partition C E | D");
    expect_commands("partition A | leader", &whom, "");
}

static void a_ring_too_small_for_what_is_named_is_refused(void **state) {
    static const struct {
        const char *text;
        uint8_t nodes;
        uint32_t column; /* 0: it is fine */
        const char *message;
    } cases[] = {
        { "partition A B | E D", 5, 0, "" },
        { "partition A B | E D", 4, 17, "there is no node `E`: the nodes are A to D" },
        { "partition A B | E D", 3, 17, "there is no node `E`: the nodes are A to C" },
        { "partition minority | majority", 3, 0, "" },
        { "partition minority | majority", 2, 11, "`minority` is nobody in a ring of 2 nodes" },
        { "expect no leader in minority within 1s", 2, 21,
          "`minority` is nobody in a ring of 2 nodes" },
        { "cut majority > minority", 2, 16, "`minority` is nobody in a ring of 2 nodes" },
        { "kill A minority", 2, 0, "" },
        { "partition others | next", 5, 20,
          "nobody is left for this group: all are in the groups before it" },
        { "partition others | next A", 5, 0, "" },
        { "partition minority | leader", 5, 0, "" }, /* another may lead by then */
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct reader reader;
        struct statement statement;
        struct statement_error error = { 0 };
        reader_init(&reader, cases[i].text, strlen(cases[i].text), NODES_MAX);
        assert_true(statement_read(&reader, &statement));
        const bool fine = statement_check(&statement, cases[i].nodes, &error);
        if (fine != (cases[i].column == 0) || error.column != cases[i].column ||
            strcmp(error.message, cases[i].message) != 0) {
            fail_msg("%s: %u: %s", cases[i].text, error.column, error.message);
        }
    }
    struct statement statement;
    struct statement_error error;
    assert_false(parse("kill minority", 2, &statement, &error)); /* the prompt knows the ring */
}

#define ALL_WORDS                                                                                  \
    "one of kill, revive, stall, wake, resign, tell, partition, isolate, heal, cut, delay, loss, " \
    "duplicate, "                                                                                  \
    "reorder, drift, disk, shutdown, read, note, hang, free, expect, say, ask, wait, choice, "     \
    "answer, riddle, pause, slow or end"
#define WHO "one of a node (A to E), leader, next, others, minority, majority or all"
#define CONDITIONS_BUT_ONE "leader, no leader, agreement, stable, role, term, lease, violation"
#define CONDITION_WORDS                                                                            \
    CONDITIONS_BUT_ONE ", write refused, outage below, never leader or nothing lost"
#define TOO_EARLY "the line ends here, but expected "

static const struct {
    const char *text;
    uint32_t column;
    const char *message;
} bad[] = {
    { "pratition A | B", 1,
      "unknown word `pratition`; did you mean `partition`? expected " ALL_WORDS },
    { "KILL A", 1, "unknown word `KILL`; did you mean `kill`? expected " ALL_WORDS },
    { "xyzzy", 1, "expected " ALL_WORDS ", not `xyzzy`" },
    { "", 1, TOO_EARLY ALL_WORDS },
    { "   # nothing", 1, TOO_EARLY ALL_WORDS },
    { "kill", 5, TOO_EARLY WHO },
    { "kill a", 6, "node names are capital letters: `A`" },
    { "kill F", 6, "there is no node `F`: the nodes are A to E" },
    { "kill AB", 6, "separate the names: `A B`" },
    { "kill A A", 8, "`A` is named twice" },
    { "kill laeder", 6, "unknown word `laeder`; did you mean `leader`? expected " WHO },
    { "kill A mid-duty", 8,
      "expected one of a node (A to E), leader, next, others, minority, majority, all, mid-answer "
      "or the end of the line, not `mid-duty`" },
    { "stall A mid-duty B", 18, "unexpected `B`: expected the end of the line" },
    { "partition A B |", 16, TOO_EARLY WHO },
    { "partition A | | B", 15, "expected " WHO ", not `|`" },
    { "partition A | A", 15, "`A` is named twice" },
    { "partition A B C D E |", 22,
      TOO_EARLY "one of leader, next, others, minority, majority or all" },
    { "partition leader | B leader", 22,
      "expected one of a node (A to E), next, others, minority, majority, all, | or the end of the "
      "line, not `leader`" },
    { "heal A", 7, TOO_EARLY WHO },
    { "heal A > B", 8, "expected " WHO ", not `>`" },
    { "cut A", 6,
      TOO_EARLY "one of >, a node (A to E), leader, next, others, minority, majority or all" },
    { "cut others > others", 14,
      "expected one of a node (A to E), leader, next, minority, majority or all, not `others`" },
    { "cut A A", 7, "`A` is named twice" },
    { "cut A > B C", 11, "unexpected `C`: expected the end of the line" },
    { "delay", 6, TOO_EARLY "a duration such as 200ms, 1.5s or 2P" },
    { "delay 40", 7, "`40` needs a unit: us, ms, s or m" },
    { "delay -4", 7, "`-4` is not a duration: it cannot be negative" },
    { "delay 4h", 7, "expected a duration such as 200ms, 1.5s or 2P, not `4h`" },
    { "delay 4p", 7, "expected a duration such as 200ms, 1.5s or 2P, not `4p`" },
    { "delay 1000.1P", 7, "too long: expected at most 1000 of a timer" },
    { "delay 1000001s", 7, "too long: expected at most 1000000s" },
    { "cut A -> B", 7,
      "unknown word `-`; did you mean `>`? expected one of >, a node (A to E), "
      "leader, next, others, minority, majority or all" },
    { "delay 4ms A B", 13, "expected `>`, not `B`" },
    { "loss 101", 6, "expected a percentage from 0 to 100, not `101`" },
    { "loss ten", 6, "expected a percentage from 0 to 100, not `ten`" },
    { "drift 5", 7, "expected " WHO ", not `5`" },
    { "drift A", 8,
      TOO_EARLY "one of a node (A to E), leader, next, others, minority, majority, all or a clock "
                "error from -900000 to 900000 ppm" },
    { "drift A 900001", 9,
      "expected one of a node (A to E), leader, next, others, minority, majority, all or a clock "
      "error from -900000 to 900000 ppm, not `900001`" },
    { "note", 5, TOO_EARLY "a text" },
    { "expect", 7, TOO_EARLY "one of " CONDITION_WORDS },
    { "expect no", 10, TOO_EARLY "`leader`" },
    { "expect no laeder", 11, "unknown word `laeder`; did you mean `leader`? expected `leader`" },
    { "expect leader A", 16, TOO_EARLY "one of in, within or for" },
    { "expect leader A B within 1s", 17, "expected one of in, within or for, not `B`" },
    { "expect leader withn 1s", 15,
      "unknown word `withn`; did you mean `within`? expected one of a node (A to E), leader, next, "
      "others, minority, majority, all, in, within or for" },
    { "expect leader in within 1s", 18, "expected " WHO ", not `within`" },
    { "expect agreement within", 24, TOO_EARLY "a duration such as 200ms, 1.5s or 2P" },
    { "expect stable within 1s", 15, "expected `for`, not `within`" },
    { "expect role A boss within 1s", 15,
      "expected one of a node (A to E), follower, standing, elected, leader, down, stalled or "
      "candidate, not `boss`" },
    { "expect term A > 3 within 1s", 15,
      "unknown word `>`; did you mean `>=`? expected "
      "a node (A to E) or `>=`" },
    { "expect term A >= 0 within 1s", 18, "expected a term from 1 to 4294967295, not `0`" },
    { "expect violation S9 within 1s", 18,
      "expected one of S1, S2, S3, S4, S5, S6, S7, S8, L1, L2, L3, N1, O1, W1, within or for, not "
      "`S9`" },
    { "wait", 5, TOO_EARLY "one of key, " CONDITIONS_BUT_ONE " or write refused" },
    { "until leader", 1, "`until` stops the dashboard's clock; a scenario has `wait`" },
    { "wait stable", 12, TOO_EARLY "`for`" },
    { "ask", 4,
      TOO_EARLY
      "one of kill, revive, stall, wake, resign, tell, partition, isolate, heal, cut, delay, loss, "
      "duplicate, reorder, drift, disk, shutdown, read, note, hang or free" },
    { "ask expect leader within 1s", 5,
      "expected one of kill, revive, stall, wake, resign, tell, partition, isolate, heal, cut, "
      "delay, "
      "loss, "
      "duplicate, reorder, drift, disk, shutdown, read, note, hang or free, not `expect`" },
    { "end now", 5, "unexpected `now`: expected the end of the line" },
    { "kill \xFF", 6, "not UTF-8: byte 0xff" },
    { "note \xC3\xA9\xC0\xAF", 7, "not UTF-8: byte 0xc0" },
    { "note \xED\xA0\x80", 6, "not UTF-8: byte 0xed" },
    { "note \xE2\x82", 6, "not UTF-8: byte 0xe2" },
    { "note \x1B[2J", 6, "a control character: \\u001b" },
    { "note \xC2\x9B", 6, "a control character: \\u009b" },
    { "note a\rb", 7, "a control character: \\u000d" },
};

static void a_bad_statement_is_told_where_and_what_was_expected(void **state) {
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        struct statement statement;
        struct statement_error error = { 0 };
        assert_false(parse(bad[i].text, 5, &statement, &error));
        if (strcmp(error.message, bad[i].message) != 0 || error.column != bad[i].column) {
            fail_msg("%s\n  is %u: %s\n  not %u: %s", bad[i].text, error.column, error.message,
                     bad[i].column, bad[i].message);
        }
    }
}

static void a_note_that_does_not_fit_is_refused_not_cut(void **state) {
    char text[200] = "note ";
    struct statement statement;
    struct statement_error error;
    memset(text + 5, 'x', NOTE_BYTES - 1);
    assert_true(parse(text, 5, &statement, &error));
    assert_int_equal(strlen(statement.command.note), NOTE_BYTES - 1);
    text[5 + NOTE_BYTES - 1] = 'x';
    assert_false(parse(text, 5, &statement, &error));
    assert_string_equal(error.message, "the text is too long: expected at most 175 bytes, not 176");
    assert_int_equal(error.column, 6);
}

static void a_message_that_no_program_could_read_is_refused_where_it_is_wrong(void **state) {
    static const struct {
        const char *text;
        uint32_t column;
        const char *message;
    } cases[] = {
        { "tell A {\"type\":\"x\",}", 20, "this is not JSON: unexpected `}`" },
        { "tell A {\"type\":\"x\"", 19, "this is not JSON: it ends too early" },
        { "tell A {\"type\":\"x\"} B", 21, "this is not JSON: unexpected `B`" },
        { "tell A {\"kind\":\"x\"}", 8,
          "the message needs a \"type\", such as {\"type\":\"stand\"}" },
        { "tell A {\"type\":3}", 8, "the message needs a \"type\", such as {\"type\":\"stand\"}" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct statement statement;
        struct statement_error error;
        assert_false(parse(cases[i].text, 3, &statement, &error));
        assert_string_equal(error.message, cases[i].message);
        assert_int_equal(error.column, cases[i].column);
    }
}

static void
some_statements_are_for_programs_alone_and_some_for_the_built_in_election(void **state) {
    static const struct {
        const char *text;
        bool programs, election;
    } cases[] = {
        { "kill leader", true, true },
        { "tell A {\"type\":\"x\"}", true, false },
        { "ask tell A {\"type\":\"x\"}", true, false },
        { "disk A fails", true, false },
        { "stall A mid-duty", false, true },
        { "expect write refused within 1s", false, true },
        { "wait role A standing", false, true },
        { "expect role A candidate within 1s", true, true },
        { "expect violation S5 within 1s", false, true },
        { "expect violation S2 within 1s", true, true },
        { "expect violation within 1s", true, true },
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct statement statement = parsed(cases[i].text);
        struct statement_error error;
        assert_int_equal(
            statement_suits(&statement, &(struct elect_config){ .programs = true }, &error),
            cases[i].programs);
        assert_int_equal(statement_suits(&statement, &(struct elect_config){ 0 }, &error),
                         cases[i].election);
    }
}

static void a_long_unknown_word_is_quoted_short(void **state) {
    char text[5000];
    struct statement statement;
    struct statement_error error;
    memset(text, 'x', sizeof text);
    assert_false(statement_parse(text, sizeof text, 5, &statement, &error));
    assert_non_null(strstr(error.message, "not `xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx...`"));
}

/* ---- completion -------------------------------------------------------------------- */

static void expect_candidates(const char *text, const char *joined) {
    struct candidates candidates;
    char buffer[400];
    statement_complete(text, strlen(text), strlen(text), 3, &candidates);
    struct text out = text_in(buffer, sizeof buffer);
    for (int i = 0; i < candidates.count; i++) {
        if (i > 0) text_add_char(&out, ',');
        text_add(&out, candidates.word[i]);
    }
    if (strcmp(buffer, joined) != 0) fail_msg("`%s`: %s, not %s", text, buffer, joined);
}

#define CONDITIONS_OFFERED                                                                         \
    "leader,no leader,agreement,stable,role,term,lease,violation,write refused"

static void what_can_stand_at_the_cursor_is_known(void **state) {
    expect_candidates(
        "", "kill,revive,stall,wake,resign,tell,partition,isolate,heal,cut,delay,loss,duplicate,"
            "reorder,drift,disk,shutdown,read,note,hang,free,expect,say,ask,wait,choice,answer,"
            "riddle,pause,slow,end");
    expect_candidates("d", "delay,duplicate,drift,disk");
    expect_candidates("kill", "kill");
    expect_candidates("kill ", "A,B,C,leader,next,others,minority,majority,all");
    expect_candidates("kill A ", "B,C,leader,next,others,minority,majority,all,mid-answer");
    expect_candidates("kill A B C ", "leader,next,others,minority,majority,all,mid-answer");
    expect_candidates("kill m", "minority,majority");
    expect_candidates("kill l", "leader");
    expect_candidates("stall A mi", "minority,mid-duty");
    expect_candidates("partition minority ", "A,B,C,leader,next,others,majority,all,|");
    expect_candidates("partition A |", "B,C,leader,next,others,minority,majority,all");
    expect_candidates("cut A ", ">,B,C,leader,next,others,minority,majority,all");
    expect_candidates("cut others > l", "leader");
    expect_candidates("heal ", "A,B,C,leader,next,others,minority,majority,all");
    expect_candidates("ask kill l", "leader");
    expect_candidates("wait ", "key," CONDITIONS_OFFERED);
    expect_candidates("wait role A s", "standing,stalled");
    expect_candidates("loss ", "");
    expect_candidates("loss 5 ", "A,B,C,leader,next,others,minority,majority,all");
    expect_candidates("expect ", CONDITIONS_OFFERED ",outage below,never leader,nothing lost");
    expect_candidates("expect n", "no leader,never leader,nothing lost");
    expect_candidates("expect no ", "leader");
    expect_candidates("expect leader i", "in");
    expect_candidates("expect leader A in A ",
                      "B,C,leader,next,others,minority,majority,all,within,for");
    expect_candidates("expect role A s", "standing,stalled");
    expect_candidates("expect violation L", "L1,L2,L3");
    expect_candidates("expect stable ", "for");
    expect_candidates("kill A # ", "");
    expect_candidates("xyzzy ", "");
    expect_candidates("kill A A ", "");
    expect_candidates("kill \xFF ", "");
    expect_candidates("end ", "");
}

static void completion_looks_only_at_what_is_before_the_cursor(void **state) {
    static const char text[] = "kill le everything";
    struct candidates candidates;
    statement_complete(text, sizeof text - 1, 7, 3, &candidates);
    assert_int_equal(candidates.start, 5);
    assert_int_equal(candidates.count, 1);
    assert_string_equal(candidates.word[0], "leader");
    assert_string_equal(candidates.hint,
                        "one of a node (A to C), leader, next, others, minority, majority or all");
}

static void completion_says_what_it_cannot_offer_as_a_word(void **state) {
    struct candidates candidates;
    statement_complete("delay ", 6, 6, 3, &candidates);
    assert_int_equal(candidates.count, 0);
    assert_string_equal(candidates.hint, "a duration such as 200ms, 1.5s or 2P");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(printing_a_parsed_canonical_text_gives_it_back),
        cmocka_unit_test(blanks_comments_and_order_do_not_matter),
        cmocka_unit_test(words_go_by_the_leader_and_the_order_of_the_ring),
        cmocka_unit_test(leader_is_who_leads_now_and_the_others_stay_who_they_were),
        cmocka_unit_test(links_of_several_are_a_command_each),
        cmocka_unit_test(a_node_is_in_the_group_that_names_it_first),
        cmocka_unit_test(a_ring_too_small_for_what_is_named_is_refused),
        cmocka_unit_test(a_bad_statement_is_told_where_and_what_was_expected),
        cmocka_unit_test(a_note_that_does_not_fit_is_refused_not_cut),
        cmocka_unit_test(a_message_that_no_program_could_read_is_refused_where_it_is_wrong),
        cmocka_unit_test(some_statements_are_for_programs_alone_and_some_for_the_built_in_election),
        cmocka_unit_test(a_long_unknown_word_is_quoted_short),
        cmocka_unit_test(what_can_stand_at_the_cursor_is_known),
        cmocka_unit_test(completion_looks_only_at_what_is_before_the_cursor),
        cmocka_unit_test(completion_says_what_it_cannot_offer_as_a_word),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
