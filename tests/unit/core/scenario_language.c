/* Tests the parsing of statements, conditions, settings and whole files.  Valid input is printed as
 * it was read.  Invalid input is rejected with its column and the expected tokens. */
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/rules.h"
#include "core/scenario/completion.h"
#include "core/scenario/condition.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"

#include "unit/scenario_print.h"
#include "unit/test.h"

/* Consumes an optional prefix such as "4 nodes: ".  The default is 5. */
static uint8_t consume_nodes(const char **line) {
    if (strlen(*line) < 2 || !text_starts_with(*line + 2, "nodes: "))
        return 5;
    const uint8_t nodes = (uint8_t)consume_number(line);
    assert_true(consume(line, "nodes:"));
    return nodes;
}

/* ---- statements ---- */

static struct statement parsed(const char *text) {
    struct statement statement;
    struct statement_error error;
    if (!statement_parse(text, strlen(text), NODES_MAX, &statement, &error))
        fail_msg("%s: %u: %s", text, error.column, error.message);
    return statement;
}

static void is_canonical(const char *text) {
    const struct statement statement = parsed(text);
    struct text printed = text_local(400);
    statement_print(&statement, &printed);
    EXPECT_TEXT(printed.data, text);
}

static void reprint(const char *line, struct text *out) {
    const uint8_t nodes = consume_nodes(&line);
    struct statement statement;
    struct statement_error error;
    if (statement_parse(line, strlen(line), nodes, &statement, &error))
        statement_print(&statement, out);
    else
        text_appendf(out, "%u: %s", error.column, error.message);
}

TEST(every_form_of_command_is_printed_as_it_was_read) {
    FOR_EACH (
        text, "kill A", "kill A C J", "kill leader", "kill B leader", "kill all",
        "kill A leader all", "revive all", "pause A B", "pause leader before-write",
        "pause A before-write", "resume all", "partition A B | C D E",
        "partition A | B | C | D | E | F | G | H | I | J", "partition A B",
        "partition minority | majority", "partition A leader next | B others",
        "cut others > leader", "cut A all", "heal next others", "delay 2TH leader > next",
        "delay 0.125P", "loss 12.5 minority > majority", "isolate next majority", "isolate leader",
        "isolate C D", "heal", "heal A B", "cut A B", "cut B > A", "delay 40ms",
        "delay 250us A > B", "delay 0s", "loss 25", "loss 0.15 C > A", "loss 100", "duplicate 0",
        "reorder 12.5 A > J", "drift A 2%", "drift A B -90%", "drift leader 0.05%", "drift all 0",
        "disk leader slow 0.5P", "disk A others fails", "disk all works", "disk leader hangs",
        "tell A B {\"type\":\"stand\"}",
        "tell leader { \"by\" : [1, \"#\", {}], \"type\" : \"|>\" }",
        "ask tell all {\"type\":\"stand\"}", "note the old leader is still writing",
        "search-log A leader \"a \\\" # b\" so-far", "expect log others \"x\" within 1s",
        "expect action succeeds", "expect no log \"x\"", "block A port 1 inbound",
        "block all port 2 outbound reject", "block A", "block leader vrrp with B others external",
        "unblock A arp with external", "block all with all external", "heal A > B", "unplug A",
        "disk A full \"wal\"", "note é€", "call rejoin A", "call add-voter_2 B leader",
        "crash-manager leader", "crash-server A", "resign leader to B", "call forget next on A B",
        "pause-manager all", "pause-server B leader", "crash A leader", "wipe store", "reset A B",
        "reset leader store", "kill store leader", "kill leader store", "cut store leader",
        "cut store > leader", "cut leader store leader", "cut store leader A", "heal store leader",
        "partition leader store leader", "delay 1s store leader > store")
        is_canonical(text);
}

TEST(every_form_of_expectation_is_printed_as_it_was_read) {
    FOR_EACH (text, "leader within 2s", "leader A within 2s", "leader in A B within 2s",
              "leader A in A B within 2s", "no leader within 3s", "no leader in A B within 3s",
              "never leader", "never leader in C others for 2P", "fenced A B within 2s",
              "agreement within 5s", "agreement in C D E within 5s", "stable for 2s",
              "role A follower within 1s", "role B C pre-candidate within 1s",
              "role leader leader within 1s", "role A leader within 1s",
              "role all down within 1500ms", "role A candidate within 0s",
              "role A paused within 1s", "term A >= 3 within 1s",
              "term leader >= 4294967295 within 1s", "violation single-leader within 5s",
              "violation recovery within 5s", "write refused within 2s", "outage below 1500ms",
              "leader next in A majority within 20P", "agreement in minority within 1.5L",
              "role store leader within 1s", "role store leader down within 1s",
              "term store leader >= 2 within 1s", "role others follower within 1s", "stable for 2P")
        is_canonical(text_temp("expect %s", text));
}

TEST(every_form_of_line_in_a_lesson_is_printed_as_it_was_read) {
    FOR_EACH (text, "say", "say Who leads now?", "ask kill leader", "ask partition A B | C D E",
              "ask pause leader before-write", "wait leader", "wait leader B in others",
              "wait no leader in minority", "wait agreement", "wait role A paused",
              "wait term leader >= 2", "wait violation single-leader", "wait write refused",
              "wait key Enter", "wait key >", "end")
        is_canonical(text);
}

TEST(blanks_comments_and_order_do_not_matter) {
    SCRIPT(reprint, "  kill\t C   A  # both             => kill A C\n"
                    "kill all leader B                  => kill B leader all\n"
                    "partition majority next A|minority => partition A next majority | minority\n"
                    "partition E D|C B|A                => partition D E | B C | A\n"
                    "cut others>leader                  => cut others > leader\n"
                    "cut A>B                            => cut A > B\n"
                    "loss 25% A > B                     => loss 25 A > B\n"
                    "delay 2.50P                        => delay 2.5P\n"
                    "delay 0.5s                         => delay 500ms\n"
                    "delay 0                            => delay 0s\n"
                    "clock A +3600s                     => clock A +1h\n"
                    "clock leader -1.5d                 => clock leader -36h\n"
                    "clock A B -0.25s                   => clock A B -250ms\n"
                    "clock all resync                   => clock all resync\n"
                    "drift A +20                        => drift A 0.002%\n"
                    "expect term A>=3 within 1000ms     => expect term A >= 3 within 1s\n"
                    "wait key                           => wait key Enter\n"
                    "note a\tb # why                    => note a b\n");
}

#define COMMAND_WORDS                                                                              \
    "one of kill, crash, wipe, revive, pause, resume, resign, tell, partition, "                   \
    "isolate, unplug, plug, heal, cut, hold, delay, loss, duplicate, reorder, drift, clock, "      \
    "disk, shutdown, backup, restore, note, crash-manager, crash-server, pause-manager, "          \
    "pause-server, "                                                                               \
    "stop-manager, stop-server, call, block, unblock, reset, unresolve, resolve, readdress"
#define ALL_WORDS                                                                                  \
    COMMAND_WORDS                                                                                  \
    ", read, expect, repair, say, ask, wait, choice, answer, riddle, stop-clock, slow, hide or "   \
    "end"
#define NODE_WORDS "a node (A to E), leader, follower, next, others, minority, majority, store"
#define ANY_SELECTOR "one of " NODE_WORDS " or all"
#define CONDITION_LIST                                                                             \
    "leader, no leader, single leader, agreement, ready, stable, role, term, lease, "              \
    "violation"
#define ENDS "unexpected end of line: expected "

TEST(an_unknown_or_missing_word_is_reported_with_the_valid_words) {
    SCRIPT(reprint,
           "pratition A | B => 1: unknown word `pratition`; did you mean `partition`? [...]\n"
           "KILL A => 1: unknown word `KILL`; did you mean `kill`? expected " ALL_WORDS "\n"
           "xyzzy => 1: expected " ALL_WORDS ", not `xyzzy`\n"
           " => 1: " ENDS ALL_WORDS "\n"
           "   # nothing => 1: " ENDS ALL_WORDS "\n"
           "ask => 4: " ENDS COMMAND_WORDS " or read\n"
           "ask expect leader within 1s => 5: expected " COMMAND_WORDS " or read, not `expect`\n"
           "until leader => 1: `until` is a dashboard command; use `wait` in a scenario\n"
           "end now => 5: unexpected `now`: expected the end of the line\n"
           "note => 5: " ENDS "text\n");
}

TEST(a_wrong_node_or_link_is_reported_at_its_column) {
    SCRIPT(
        reprint,
        "kill => 5: " ENDS ANY_SELECTOR "\n"
        "kill a => 6: node names are capital letters: `A`\n"
        "kill F => 6: there is no node `F`: the nodes are A to E\n"
        "kill AB => 6: separate the node names with spaces: `A B`\n"
        "kill A A => 8: `A` is listed twice\n"
        "kill laeder => 6: unknown word `laeder`; did you mean `leader`? expected " ANY_SELECTOR
        "\n"
        "kill A before-write => 8: [...], all, mid-answer or the end of the line, not "
        "`before-write`\n"
        "pause A before-write B => 22: unexpected `B`: expected the end of the line\n"
        "partition A B | => 16: " ENDS ANY_SELECTOR "\n"
        "partition A | | B => 15: expected " ANY_SELECTOR ", not `|`\n"
        "partition A | A => 15: `A` is listed twice\n"
        "partition A B C D E | => 22: " ENDS "one of leader, follower, next, others, [...] or all\n"
        "partition leader | B leader => 22: [...] E), follower, [...], | or [...], not `leader`\n"
        "reset A => 8: " ENDS ANY_SELECTOR "\n"
        "reset A > B => 9: expected " ANY_SELECTOR ", not `>`\n"
        "cut A => 6: " ENDS "one of >, " NODE_WORDS " or all\n"
        "cut others > others => 14: [...], next, minority, majority, store or all, not `others`\n"
        "cut A A => 7: `A` is listed twice\n"
        "cut A > B C => 11: unexpected `C`: expected the end of the line\n"
        "cut A -> B => 7: unknown word `-`; did you mean `>`? expected one of >, [...]\n"
        "delay 4ms A B => 13: expected `>`, not `B`\n");
}

TEST(a_wrong_amount_is_reported_with_its_range) {
    SCRIPT(reprint,
           "delay          => 6: " ENDS "a duration such as 200ms or 1.5s\n"
           "delay 40       => 7: `40` needs a unit: us, ms, s, m or h\n"
           "delay -4       => 7: `-4` is not a duration: it cannot be negative\n"
           "delay 4w       => 7: expected a duration such as 200ms or 1.5s, not `4w`\n"
           "delay 1,5s     => 7: `1,5s`: a number has no decimal comma[...]\n"
           "drift A -1,5%  => 9: `-1,5%`: a number has no decimal comma[...]\n"
           "clock A +1,5h  => 9: `+1,5h`: a number has no decimal comma[...]\n"
           "loss 0,5       => 6: `0,5`: a number has no decimal comma[...]\n"
           "delay 4p       => 7: expected a duration such as 200ms or 1.5s, not `4p`\n"
           "delay 1000.1P  => 7: too long: expected at most 1000 times a timer\n"
           "delay 1000001s => 7: too long: expected at most 1000000s\n"
           "loss 101       => 6: expected a percentage from 0 to 100, not `101`\n"
           "loss ten       => 6: expected a percentage from 0 to 100, not `ten`\n"
           "clock A 1h     => 9: a clock step needs a sign, a number and a unit [...] such as +1h "
           "or -90s\n"
           "clock A +5     => 9: a clock step needs a sign, a number and a unit [...]\n"
           "clock A -2P    => 9: a clock step needs a sign, a number and a unit [...]\n"
           "clock A +0s    => 9: a step of 0 does nothing; `resync` restores the true time\n"
           "clock A -10001d => 9: step too large: expected at most 10000d\n"
           "clock A        => 8: " ENDS "[...]resync or a step such as +1h or -90s\n"
           "drift 5        => 7: expected " ANY_SELECTOR ", not `5`\n"
           "drift A        => 8: " ENDS "one of " NODE_WORDS ", all or a clock drift [...]\n"
           "drift A 900001 => 9: [...] a clock drift from -90% to 90%, not `900001`\n");
}

TEST(a_wrong_expectation_is_reported_at_its_column) {
    SCRIPT(reprint,
           "expect => 7: " ENDS "one of " CONDITION_LIST
           ", write refused, outage below, never leader, writes, fenced, "
           "log, no log, action succeeds, "
           "nothing lost, no stale reads, app settled, job, served or steady\n"
           "wait => 5: " ENDS "one of key, " CONDITION_LIST
           ", write refused, writes, nothing lost, app settled, job, served or steady\n"
           "wait stable => 12: " ENDS "`for`\n"
           "expect no => 10: " ENDS "one of leader, log or stale reads\n"
           "expect leader A B within 1s => 17: expected one of in, within, for or the end of the "
           "line, not `B`\n"
           "expect leader withn 1s => 15: [...] mean `within`? [...], all, in, within, for or the "
           "end of the line\n"
           "expect leader in within 1s => 18: expected " ANY_SELECTOR ", not `within`\n"
           "expect agreement within => 24: " ENDS "a duration such as 200ms or 1.5s\n"
           "expect stable within 1s => 15: expected `for`, not `within`\n"
           "expect term A > 3 within 1s => 15: unknown word `>`; did you mean `>=`? [...]\n"
           "expect term A >= 0 within 1s => 18: expected a term from 1 to 4294967295, not `0`\n"
           "expect violation luck within 1s => 18: expected one of election-safety, "
           "single-leader, [...]at-most-once, at-least-once, store-durability, within, for or the "
           "end of the line, not `luck`\n");
}

TEST(bad_utf8_control_characters_and_bad_json_are_rejected) {
    SCRIPT(reprint, "kill \xFF => 6: not UTF-8: byte 0xff\n"
                    "note é\xC0\xAF => 7: not UTF-8: byte 0xc0\n"
                    "note \xED\xA0\x80 => 6: not UTF-8: byte 0xed\n"
                    "note \xE2\x82 => 6: not UTF-8: byte 0xe2\n"
                    "note \x1B[2J => 6: invalid control character: \\u001b\n"
                    "note \xC2\x9B => 6: invalid control character: \\u009b\n"
                    "note a\rb => 7: a carriage return within a line[...]\n"
                    "tell A {\"type\":\"x\",} => 20: invalid JSON: unexpected `}`\n"
                    "tell A {\"type\":\"x\" => 19: invalid JSON: unexpected end of line\n"
                    "tell A {\"type\":\"x\"} B => 21: invalid JSON: unexpected `B`\n"
                    "tell A {\"kind\":\"x\"} => 8: the message needs a \"type\", such as [...]\n"
                    "tell A {\"type\":3} => 8: the message needs a \"type\", such as [...]\n");
}

TEST(a_long_narration_is_rejected_and_a_long_word_is_quoted_in_part) {
    static char x[5000];
    struct text out = text_local(STATEMENT_MESSAGE_BYTES + 9);
    memset(x, 'x', sizeof x - 1);
    is_canonical(text_temp("note %.175s", x));
    SCRIPT(reprint, text_temp("say %.176s => 5: [...]: expected at most 175 bytes, not 176", x));
    reprint(x, &out);
    EXPECT_TEXT(out.data, text_temp("[...], not `%.40s...`", x));
}

/* Checks the statement after parsing, as for a file, whose ring size is known only at the end. */
static void check_size(const char *line, struct text *out) {
    const uint8_t nodes = consume_nodes(&line);
    struct reader in;
    struct statement statement;
    struct statement_error error;
    reader_init(&in, line, strlen(line), NODES_MAX);
    assert_true(statement_read(&in, &statement));
    if (statement_check_nodes(&statement, nodes, &error))
        text_append(out, "ok");
    else
        text_appendf(out, "%u: %s", error.column, error.message);
}

TEST(a_ring_that_is_too_small_for_a_statement_is_rejected) {
    SCRIPT(check_size,
           "5 nodes: partition A B | E D => ok\n"
           "4 nodes: partition A B | E D => 17: there is no node `E`: the nodes are A to D\n"
           "3 nodes: partition A B | E D => 17: there is no node `E`: the nodes are A to C\n"
           "3 nodes: partition minority | majority => ok\n"
           "2 nodes: partition minority | majority => 1: `minority` is empty in a ring of 2[...]\n"
           "2 nodes: expect no leader in minority within 1s => 1: `minority` is empty [...]\n"
           "2 nodes: cut majority > minority => 1: `minority` is empty [...]\n"
           "2 nodes: kill A minority => ok\n"
           "5 nodes: partition others | next => 1: no node is left for group 2: [...]\n"
           "5 nodes: partition others | next A => ok\n"
           "5 nodes: partition minority | leader => ok\n");
    SCRIPT(
        reprint,
        "2 nodes: kill minority => 1: `minority` is empty in a ring of 2 nodes; try `old-leader`");
}

static void applies_to(const char *line, struct text *out) {
    const struct statement statement = parsed(line);
    const struct trace_header election = { .subject = &subject_builtin };
    const struct trace_header programs = { .subject = &subject_program };
    struct statement_error error;
    if (statement_check_supported(&statement, &election, &error))
        text_append(out, "built-in");
    if (statement_check_supported(&statement, &programs, &error))
        text_append(out, out->length > 0 ? ", programs" : "programs");
}

TEST(some_statements_are_only_for_programs_and_some_only_for_the_built_in_election) {
    SCRIPT(applies_to, "kill leader                       => built-in, programs\n"
                       "expect role A candidate within 1s => built-in, programs\n"
                       "expect violation single-leader within 1s     => built-in, programs\n"
                       "expect violation within 1s        => built-in, programs\n"
                       "tell A {\"type\":\"x\"}           => programs\n"
                       "ask tell A {\"type\":\"x\"}       => programs\n"
                       "expect role A broken within 1s    => programs\n"
                       "disk A fails                      => programs\n"
                       "pause A before-write                  => built-in\n"
                       "expect write refused within 1s    => built-in\n"
                       "wait role A pre-candidate              => built-in\n"
                       "expect violation lease-within-votes within 1s     => built-in\n");
}

static void applies_to_bare_subject(const char *line, struct text *out) {
    const struct subject bare = { .name = "bare" };
    const struct statement statement = parsed(line);
    struct statement_error error;
    const bool is_supported =
        statement_check_supported(&statement, &(struct trace_header){ .subject = &bare }, &error);
    text_append(out, is_supported ? "suits" : error.message);
}

TEST(a_bare_subject_rejects_the_statements_of_other_subjects_with_a_hint) {
    SCRIPT(applies_to_bare_subject,
           "kill leader => suits\n"
           "wipe A => the nodes of this run do not support this\n"
           "shutdown A => this is for real systems [...]\n"
           "read => this is for real systems [...]\n"
           "block A => only real systems have ports[...]\n"
           "wait writes => this is for real systems [...]\n"
           "expect violation durability => this is for real systems [...]\n"
           "expect fenced => [...] can fence a node\n");
}

/* ---- node selectors ---- */

static struct cluster_config ring = { .timers = { .vote_timeout_us = 3000 } };
static struct selector_context context = { .cluster = &ring };

/* The lines "ring ACB", "leader B" and "first B" (the leader at the first use) set up the
 * context. */
static void resolve(const char *line, struct text *out) {
    if (consume(&line, "ring")) {
        for (ring.node_count = 0; line[ring.node_count] != '\0'; ring.node_count++) {
            const char *at = line + ring.node_count;
            ring.next[*at - 'A'] = (uint8_t)((at[1] != '\0' ? at[1] : *line) - 'A');
        }
    } else if (consume(&line, "leader")) {
        context.leader = context.anchor = consume_node(&line);
        if (consume(&line, "first"))
            context.anchor = consume_node(&line);
    } else {
        static struct command commands[STATEMENT_COMMANDS_MAX];
        const struct statement statement = parsed(line);
        const int count = statement_resolve_commands(&statement, &context, commands);
        for (int i = 0; i < count; i++) {
            text_append_separator(out, i, count, ", ");
            command_print(&commands[i], out);
        }
        if (count == 0)
            text_append(out, "nothing");
    }
}

TEST(follower_is_the_first_node_after_the_present_leader_that_can_follow_it) {
    context.followers = set_with(set_of(1), 2);
    SCRIPT(resolve, "ring ABCDE\nleader D first A\n"
                    "kill follower => kill B\n"
                    "partition leader follower => partition B D\n");
    context.followers = SET_EMPTY;
    SCRIPT(resolve, "kill follower => nothing\n");
}

TEST(learners_are_in_no_group_but_stay_with_the_majority) {
    const struct node_set learners = set_with(set_of(3), 4);
    context.participation =
        (struct participation){ .non_voters = learners, .non_leaders = learners };
    SCRIPT(resolve, "ring ABCDE\nleader C\n"
                    "kill next                     => kill A\n"
                    "kill others                   => kill A B\n"
                    "kill minority                 => kill C\n"
                    "kill majority                 => kill A B\n"
                    "partition minority | majority => partition C | A B D E\n"
                    "partition leader E | others   => partition C E | A B D\n");
    context.participation.admitted = set_of(3);
    SCRIPT(resolve, "kill others => kill A B D\n");
    context.participation = (struct participation){ .non_voters = SET_EMPTY };
}

TEST(a_store_is_in_no_group_and_store_leader_is_one_word_unless_a_link_needs_two) {
    context.stores = set_with(set_of(3), 4);
    context.store_leader = set_of(4);
    context.participation = (struct participation){ .non_voters = context.stores,
                                                    .non_leaders = context.stores,
                                                    .admitted = context.stores };
    SCRIPT(resolve, "ring ABCDE\nleader C\n"
                    "kill store                    => kill D E\n"
                    "kill store leader             => kill E\n"
                    "kill leader store             => kill C D E\n"
                    "kill next                     => kill A\n"
                    "kill others                   => kill A B\n"
                    "kill majority                 => kill A B\n"
                    "cut store leader              => cut D C, cut E C\n"
                    "cut leader store leader       => cut C E\n"
                    "cut store leader leader       => cut E C\n"
                    "cut store leader store        => cut E D\n"
                    "reset leader store            => reset C D, reset C E\n"
                    "partition leader store leader => partition C E\n"
                    "partition leader | others     => partition C | A B D E\n"
                    "leader\nwipe store            => wipe D E\n");
    context.participation = (struct participation){ .non_voters = SET_EMPTY };
    context.stores = context.store_leader = SET_EMPTY;
    SCRIPT(resolve, "kill A store => nothing\n");
}

TEST(the_majority_keeps_a_node_that_can_lead) {
    context.participation.non_leaders = set_minus(set_all(5), set_all(2)); /* three witnesses */
    SCRIPT(resolve, "ring ABCDE\nleader A\n"
                    "partition minority | majority => partition A C | B D E\n");
    context.participation =
        (struct participation){ .non_voters = set_all(3), .non_leaders = set_of(3) };
    SCRIPT(resolve, "ring ABCD\nleader C\n" /* D is a store */
                    "kill next                     => kill A\n"
                    "partition minority | majority => partition C | A B D\n");
    context.participation =
        (struct participation){ .non_voters = set_of(2), .non_leaders = set_of(2) };
    SCRIPT(resolve, "ring ABC\nleader A\n"
                    "kill minority => nothing\n");
    context.participation = (struct participation){ .non_voters = SET_EMPTY };
}

TEST(selectors_depend_on_the_leader_and_the_order_of_the_ring) {
    SCRIPT(resolve, "ring ABCDE\nleader D\n"
                    "kill leader        => kill D\n"
                    "kill next          => kill E\n"
                    "kill others        => kill A B C E\n"
                    "kill minority      => kill D E\n"
                    "kill majority      => kill A B C\n"
                    "kill all           => kill A B C D E\n"
                    "kill next A leader => kill A D E\n"
                    "ring EDCBA\n"
                    "partition minority | majority => partition C D | A B E\n"
                    "leader A\nkill next => kill E\n"
                    "ring ABCD\nleader D\nkill minority => kill D\n"
                    "ring AB\nleader B\nkill majority => kill A B\n"
                    "leader\nrevive all => revive A B\n");
}

TEST(leader_is_the_current_leader_but_other_selectors_refer_to_the_first_leader) {
    SCRIPT(resolve, "ring ABCDE\nleader C first A\n"
                    "kill leader   => kill C\n"
                    "kill next     => kill B\n"
                    "kill others   => kill B C D E\n"
                    "leader first A\n"
                    "kill minority => kill A B\n"
                    "kill A leader => nothing\n"
                    "leader A first\n"
                    "partition next | majority => nothing\n");
}

TEST(each_link_becomes_a_command) {
    SCRIPT(resolve,
           "ring ABCD\nleader B\n"
           "cut others > leader => cut A > B, cut C > B, cut D > B\n"
           "cut leader others => cut B A, cut B C, cut B D\n"
           "heal next all => heal C A, heal C B, heal C D\n"
           "heal others all => heal A B, heal A C, heal A D, heal C B, heal C D, heal D B\n"
           "loss 5 majority > next => loss 5 A > C, loss 5 D > C\n"
           "delay 2P leader > next => delay 6ms B > C\n"
           "delay 0.5P => delay 1500us\n"
           "heal => heal\n"
           "cut B > leader => nothing\n");
}

TEST(a_node_is_in_the_group_that_names_it_first) {
    SCRIPT(resolve, "ring ABCDE\nleader A\n"
                    "partition minority | majority    => partition A B | C D E\n"
                    "partition next | others | leader => partition B | C D E | A\n"
                    "partition majority | D           => partition C E | D\n"
                    "partition A | leader             => nothing\n");
}

/* ---- completion: _ is the cursor ---- */

static struct completions offered;

static void complete(const char *line, struct text *out) {
    completion_find(SYNTAX_STATEMENT, line, strcspn(line, "_"), 3, &offered);
    for (int i = 0; i < offered.count; i++)
        text_appendf(out, "%s%s", i ? "," : "", offered.word[i]);
}

TEST(completion_offers_what_can_come_at_the_cursor) {
    SCRIPT(
        complete,
        "_ => kill,crash,wipe,revive,pause,resume,resign,tell,partition,isolate,"
        "unplug,plug,heal,cut,hold,delay,loss,duplicate,reorder,drift,clock,disk,shutdown,backup,"
        "restore,note,"
        "crash-manager,crash-server,pause-manager,pause-server,stop-manager,stop-server,call,block,"
        "unblock,reset,unresolve,resolve,readdress,read,expect,repair,say,ask,wait,choice,answer,"
        "riddle,stop-clock,slow,hide,end\n"
        "d_                     => delay,duplicate,drift,disk\n"
        "kill_                  => kill\n"
        "kill _                 => A,B,C,leader,follower,next,others,minority,majority,store,all\n"
        "kill A _               => "
        "B,C,leader,follower,next,others,minority,majority,store,all,mid-answer\n"
        "kill A B C _           => "
        "leader,follower,next,others,minority,majority,store,all,mid-answer\n"
        "kill m_                => minority,majority\n"
        "pause A be_            => before-write\n"
        "partition minority _   => A,B,C,leader,follower,next,others,majority,store,all,|\n"
        "partition A |_         => B,C,leader,follower,next,others,minority,majority,store,all\n"
        "cut A _                => >,B,C,leader,follower,next,others,minority,majority,store,all\n"
        "cut leader store _     => leader\n"
        "cut others > l_        => leader\n"
        "heal _                 => A,B,C,leader,follower,next,others,minority,majority,store,all\n"
        "loss 5 _               => A,B,C,leader,follower,next,others,minority,majority,store,all\n"
        "ask kill l_            => leader\n"
        "wait _                 => key,leader,no leader,single "
        "leader,agreement,[...],violation,write refused,writes,nothing lost,app "
        "settled,job,served,steady\n"
        "wait role A p_         => pre-candidate,paused\n"
        "expect _ => leader,no leader,single leader,agreement,ready,stable,role,term,lease,"
        "violation,write refused,outage below,never leader,writes,fenced,"
        "log,no log,action succeeds,nothing lost,"
        "no stale reads,app settled,job,served,steady\n"
        "expect n_              => no leader,never leader,"
        "no log,nothing lost,no stale reads\n"
        "expect no _            => leader,log,stale reads\n"
        "expect leader i_       => in\n"
        "expect leader A in A _ => "
        "B,C,leader,follower,next,others,minority,majority,store,all,within,for\n"
        "expect violation f_ => fencing,first-election,fresh-reads,for\n"
        "expect stable _        => for\n");
    FOR_EACH (no_offer, "loss _", "kill A # _", "xyzzy _", "kill A A _", "kill \xFF _", "end _")
        SCRIPT(complete, no_offer);
}

TEST(completion_ignores_what_follows_the_cursor_and_describes_what_it_cannot_offer) {
    SCRIPT(complete, "kill le_ everything => leader");
    assert_int_equal(offered.start, strlen("kill "));
    EXPECT_TEXT(offered.hint,
                "one of a node (A to C), leader, follower, next, others, [...] or all");
    SCRIPT(complete, "delay _");
    EXPECT_TEXT(offered.hint, "a duration such as 200ms or 1.5s");
}

/* ---- conditions ---- */

static uint32_t kinds_seen;

static void condition_after(const char *word, const char *text, const char *end, struct text *out) {
    const char *line = text_temp("%s%s%s", word, text, end);
    struct statement statement;
    struct statement_error error;
    if (*word == '\0' ? condition_parse(line, 5, &statement.condition, &error)
                      : statement_parse(line, strlen(line), 5, &statement, &error)) {
        condition_print(&statement.condition, out);
        for (int i = 0; subjects_condition_at(i) != NULL; i++)
            kinds_seen |=
                (uint32_t)(subjects_condition_at(i) == condition_info_of(&statement.condition))
                << i;
    } else {
        text_appendf(out, "%zu: %s", error.column - strlen(word), error.message);
    }
}

/* A breakpoint, `wait` and `expect` must give the same result. */
static void condition(const char *text, struct text *out) {
    struct text waited = text_local(400), expected = text_local(400);
    condition_after("", text, "", out);
    condition_after("wait ", text, "", &waited);
    condition_after("expect ", text, strstr(text, " for ") ? "" : " within 1s", &expected);
    EXPECT_TEXT(waited.data, out->data);
    EXPECT_TEXT(expected.data, out->data);
}

TEST(expect_wait_and_breakpoints_read_the_same_conditions) {
    FOR_EACH (text, "leader", "leader B", "leader next in B majority", "no leader",
              "no leader in minority", "agreement for 2P", "stable for 1500ms", "role A C paused",
              "role leader leader", "term 3", "term all >= 2", "lease < 0.5L for 0s", "violation",
              "violation single-leader", "write refused", "ready", "ready A B",
              "writes others for 1s", "single leader", "role old-leader follower", "nothing lost",
              "app settled", "job", "served", "steady")
        SCRIPT(condition, text_temp("%s => %s", text, text));
    SCRIPT(condition, "B leads              => leader B\n"
                      "agreement in E C     => agreement in C E\n"
                      "term A B>=4294967295 => term A B >= 4294967295\n"
                      "lease < 0.2s         => lease < 200ms\n");
    for (int i = 0; subjects_condition_at(i) != NULL; i++)
        assert_int_equal(kinds_seen >> i & 1, (subjects_condition_at(i)->flags & EXPECT_ONLY) == 0);
}

TEST(expect_wait_and_breakpoints_give_the_same_errors) {
    SCRIPT(
        condition,
        "single laeder => 8: unknown word `laeder`; did you mean `leader`? expected `leader`\n"
        "leader F    => 8: there is no node `F`: the nodes are A to E\n"
        "F leads     => 1: there is no node `F`: the nodes are A to E\n"
        "A leeds     => 3: unknown word `leeds`; did you mean `leads`? expected `leads`\n"
        "leader in x => 11: expected " ANY_SELECTOR ", not `x`\n"
        "lease 200ms => 7: expected `<`, not `200ms`\n"
        "lease < 200 => 9: `200` needs a unit: us, ms, s, m or h\n"
        "term 0      => 6: [...], all or a term from 1 to 4294967295, not `0`\n"
        "term A 3    => 8: expected a node (A to E) or `>=`, not `3`\n"
        "role A the boss => 8: expected one of a node (A to E), follower, pre-candidate, leader, "
        "down, paused or candidate, not `the`\n"
        "stable x    => 8: expected `for`, not `x`\n"
        "agreement for x => 15: expected a duration such as 200ms or 1.5s, not `x`\n");
}

static void breakpoint(const char *line, struct text *out) {
    const uint8_t nodes = consume_nodes(&line);
    struct statement_error error;
    assert_false(condition_parse(line, nodes, &(struct condition){}, &error));
    text_appendf(out, "%u: %s", error.column, error.message);
}

TEST(only_expect_has_a_time_limit) {
    SCRIPT(reprint, "wait term 3 within 2s => 13: only `expect` accepts `within`: [...]");
    SCRIPT(reprint,
           "expect stable for 1s within 5s => 22: `within` and `for` cannot be combined: [...]\n"
           "expect leader within 5s for 1s => 25: `within` and `for` cannot be combined: [...]\n");
    SCRIPT(breakpoint,
           "leader within 2s => 8: only `expect` accepts `within`: [...]\n"
           "outage below 2s  => 1: [...]\n"
           "agreemnt         => 1: unknown word `agreemnt`; did you mean `agreement`[...]\n"
           "2 nodes: no leader in minority => 1: `minority` is empty [...]\n");
}

/* ---- files: a semicolon is a newline ---- */

enum { ERRORS_MAX = 8 };
static struct scenario scenario;
static struct statement_error errors[ERRORS_MAX];

static void append_errors(int count, struct text *out) {
    for (int i = 0; i < count; i++)
        text_appendf(out, "%s%u:%u: %s", i ? " / " : "", errors[i].line, errors[i].column,
                     errors[i].message);
}

/* Returns the file as printed after parsing, or its errors. */
static const char *reprinted(const char *bytes, size_t length, const char *name) {
    static char printed[SCENARIO_LINES_MAX * 16];
    struct text out = text_init(printed, sizeof printed);
    append_errors(scenario_parse(bytes, length, name, &scenario, errors, ERRORS_MAX), &out);
    if (out.length == 0)
        scenario_print(&scenario, &out);
    return printed;
}

static void file(const char *lines, struct text *out) {
    struct text text = text_local(400);
    for (const char *at = lines; *at != '\0'; at++)
        text_append_char(&text, *at == ';' ? '\n' : *at);
    for (const char *at = reprinted(text.data, text.length, ""); *at != '\0'; at++)
        text_append_char(out, *at == '\n' ? ';' : *at);
}

TEST(a_file_is_printed_as_it_was_read) {
    static const char text[] =
        "nodes 3\nquorum none\nseed 18446744073709551615\nhop 2ms\nheartbeat 200ms\nlease 1s\n"
        "vote-timeout 1200ms\npre-vote-interval 300ms\nhop-timeout 30ms\ndrift 20000\nbreak "
        "vote-once "
        "hop-skip\n"
        "engine sim\nring A C B\nname two-rings\nunsafe\nnames n0\nleader-sends append_entries\n"
        "overlap 30ms\nrecover 2s\nvoters A C\nstable\nmax-downtime 3s\nexternal-client "
        "yes\nlookup "
        "no\ntimeouts default\nfailover "
        "40s\nwait-timeout 90s\nmovable-clocks\nswitchover-first\nmax-lost 100\nkinds "
        "C=witness\nleaders many\nmax-stale "
        "0\nstore-nodes 3\nidle 2s\nevery 3s\n"
        "max-lost-jobs 1\nmax-duplicate-jobs 7\njob-timeout "
        "30s\nmovable-addresses\nleader-name-delay 5s\n"
        "0s expect leader A within 2s\n+200ms kill leader\n1500ms partition A | B C\n"
        "+0s expect violation single-leader within 1s\n+0.5P revive all\n"
        "say A leader dies.\nsay\nsay Watch the others.\n"
        "ask kill leader\nwait leader in others\n+2s wait key Space\nend\n";
    EXPECT_TEXT(reprinted(text, strlen(text), "file"), text);
    const struct settings *header = &scenario.settings;
    assert_true(header->timers.vote_timeout_us == 1200000 && header->timers.drift_ppm == 20000);
    assert_true(rule_is_broken(header->broken_rules, RULE_HOP_SKIP) &&
                header->engine == ENGINE_SIM);
    assert_int_equal(header->ring.node[1], 2);
    const uint64_t commands = SETTING_BIT(PROGRAM) | settings_command_line_only();
    assert_int_equal(header->specified_mask | commands, (UINT64_C(1) << settings_count()) - 1);
}

TEST(a_bom_crlf_comments_blank_lines_and_no_lines_at_all_are_fine) {
    SCRIPT(file, "\xEF\xBB\xBF# in €\r;nodes 2\r;\r;   \t ;  0s   kill A   # why\r;end"
                 " => nodes 2;0s kill A;end;");
    assert_int_equal(scenario.line[0].line, 5);
    SCRIPT(file, "nodes 3 => nodes 3;\n"
                 " =>\n");
    assert_int_equal(scenario.settings.nodes, 5);
}

TEST(a_bad_setting_is_reported_with_line_and_column) {
    SCRIPT(
        file,
        "nodse 5 => 1:1: unknown word `nodse`; did you mean `nodes`? expected one of [...]\n"
        ";xyzzy => 2:1: expected one of needs, suits, nodes, quorum, seed, hop, heartbeat, "
        "lease, vote-timeout, pre-vote-interval, hop-timeout, drift, break, engine, ring, name, "
        "unsafe, program, "
        "names, leader-sends, overlap, recover, voters, stable, max-downtime, state, client, "
        "external-client, lookup, timeouts, "
        "failover, wait-timeout, movable-clocks, switchover-first, max-lost, kinds, leaders, "
        "max-stale, store, "
        "store-nodes, works, begins, ends, idle, config, app, "
        "request, every, max-lost-jobs, max-duplicate-jobs, job-timeout, publish, host-port, "
        "movable-addresses or leader-name-delay, not "
        "`xyzzy`\n"
        "nodes          => 1:6: " ENDS "a number from 2 to 10\n"
        "nodes 1        => 1:7: expected a number from 2 to 10, not `1`\n"
        "nodes 11       => 1:7: expected a number from 2 to 10, not `11`\n"
        "nodes 5 6      => 1:9: unexpected `6`: expected the end of the line\n"
        "quorum majorty => 1:8: [...] mean `majority`? expected one of active, majority or none\n"
        "engine check   => 1:8: expected `threads` or `sim`, not `check`\n"
        "seed x         => 1:6: expected a number, decimal or 0x..., not `x`\n"
        "hop 0          => 1:5: a timer must be longer than 0\n"
        "hop 5          => 1:5: `5` needs a unit: us, ms, s, m or h\n"
        "drift -1       => 1:7: expected a number of ppm from 0 to 500000, not `-1`\n"
        "ring A         => 1:7: " ENDS "a node (A to J)\n"
        "voters         => 1:7: " ENDS "a node (A to J)\n"
        "voters A B A   => 1:12: `A` is listed twice\n"
        "ring A B A     => 1:10: `A` is listed twice\n"
        "name ../../x   => 1:6: expected a word without `/` or `%`, not `../../x`\n"
        "name .x        => 1:6: a name cannot begin with a dot\n"
        "nodes 3;seed 1;nodes 4   => 3:1: `nodes` is specified twice; first on line 1\n"
        "nodes 3;0s kill A;seed 7 => 3:1: settings must come before the first [...]\n");
}

TEST(a_bad_timed_line_is_reported_with_line_and_column) {
    SCRIPT(file, "kil A            => 1:1: [...] did you mean `kill`? [...]\n"
                 "kill A;hael      => 2:1: [...] did you mean `heal`? [...]\n"
                 "0s  kil A        => 1:5: [...] did you mean `kill`? expected " ALL_WORDS "\n"
                 "5 kill A         => 1:1: `5` needs a unit: us, ms, s, m or h\n"
                 "+5 kill A        => 1:1: `+5` needs a unit: us, ms, s, m or h\n"
                 "+ 5s kill A      => 1:1: expected a time such as 2s or +200ms, not `+`\n"
                 "-5s kill A       => 1:1: expected a time such as 2s or +200ms, not `-5s`\n"
                 "2000000s kill A  => 1:1: too long: expected at most 1000000s\n"
                 "1s end;2s kill A => 2:1: nothing can come after `end`\n"
                 "nodes 3 # é \x80 => 1:13: not UTF-8: byte 0x80\n"
                 "0s note \x07     => 1:9: invalid control character: \\u0007\n");
    EXPECT_TEXT(reprinted("nodes 3\n0s kill A\0B", 19, ""), "2:10: not UTF-8: byte 0x00");
}

TEST(for_each_is_expanded_for_all_nodes_and_a_run_gets_only_its_own_lines) {
    SCRIPT(file,
           "for each X;+1s cut X>leader # X;;+0s note X, not XL;done;+0s heal => "
           "+1s cut A > leader;+0s note X, not XL;+1s cut B > leader;[...];+1s cut J > leader;"
           "+0s note X, not XL;+0s heal;\n"
           "nodes 5;for each X;+0s expect role X down within 1s;done => [...]\n");
    const struct trace_header run = { .subject = &subject_builtin, .cluster.node_count = 3 };
    assert_int_equal(scenario_validate(&scenario, &run, errors, ERRORS_MAX), 0);
    assert_int_equal(scenario_count_expectations(scenario.line, scenario.count, run.subject, 3), 3);

    struct text text = text_local(100);
    scenario_append_loop_statement(scenario.line, 1, &text);
    EXPECT_TEXT(text.data, "expect role X down within 1s");
}

TEST(repeat_is_expanded_and_an_error_in_it_is_reported_once) {
    SCRIPT(file, "repeat 2;+1s kill A;+2s heal;done => +1s kill A;+2s heal;+1s kill A;+2s heal;\n"
                 "repeat 2;+0s heal                 => 1:1: `repeat` has no matching `done`\n"
                 "repeat 0                          => 1:8: [...]from 1 to 1000[...]\n"
                 "repeat 3;+0s kill D;done          => +0s kill D;+0s kill D;+0s kill D;\n");
    const struct trace_header run = { .subject = &subject_builtin, .cluster.node_count = 3 };
    assert_int_equal(scenario_validate(&scenario, &run, errors, ERRORS_MAX), 1);
}

TEST(an_error_in_for_each_is_reported_once) {
    SCRIPT(
        file,
        "for each X;+0s kill X            => 1:1: `for each X` has no matching `done`\n"
        "for each Y                       => 1:10: [...]X[...]\n"
        "for each X;1s kill X;done        => 2:1: a loop body may contain only [...] such as +1s\n"
        "for each X;+0s end;done          => 2:1: a loop body may contain only [...] such as +1s\n"
        "for each X;for each X;done       => 2:1: a loop body may contain only [...] such as +1s\n"
        "for each X;+0s kill X Q;done     => 2:12: there is no node `Q`: the nodes are A to J\n"
        "for each X;done;nodes 3          => 3:1: settings must come before the first statement\n");
}

TEST(several_errors_are_reported_together_up_to_a_limit) {
    SCRIPT(file, "nodes 99;0s kill Q;0s kill A;0s loss => "
                 "1:7: expected a number from 2 to 10, not `99` / "
                 "2:9: there is no node `Q`: the nodes are A to J / "
                 "4:8: " ENDS "a percentage from 0 to 100\n");
    assert_int_equal(scenario_parse("x\nx\nx\n", 6, "", &scenario, errors, 2), 2);
}

TEST(names_are_checked_once_the_size_of_the_ring_is_known) {
    struct text out = text_local(400);
    SCRIPT(file,
           "nodes 4;0s kill A;1s  cut B > E;+0s expect leader in D F within 1s => nodes[...]");
    append_errors(scenario_validate(&scenario,
                                    &(struct trace_header){ .subject = &subject_builtin,
                                                            .cluster.node_count = 4 },
                                    errors, ERRORS_MAX),
                  &out);
    EXPECT_TEXT(out.data, "3:13: there is no node `E`: the nodes are A to D / "
                          "4:24: there is no node `F`: the nodes are A to D");
    assert_int_equal(scenario_validate(&scenario,
                                       &(struct trace_header){ .subject = &subject_builtin,
                                                               .cluster.node_count = 6 },
                                       errors, ERRORS_MAX),
                     0);
}

TEST(too_many_lines_are_rejected_with_the_limit) {
    struct text text = text_local(SCENARIO_LINES_MAX * 16);
    for (int i = 0; i < SCENARIO_LINES_MAX; i++)
        text_append(&text, "+0s kill A\n");
    EXPECT_TEXT(reprinted(text.data, text.length, ""), text.data);
    text_append(&text, "+0s kill A\n+0s kill A\n");
    EXPECT_TEXT(reprinted(text.data, text.length, ""),
                "2049:1: too many timed lines: a scenario holds at most 2048");
}

TEST(a_name_taken_from_a_file_names_no_dir_and_is_cut_between_characters) {
    reprinted("", 0, "a/b%c");
    EXPECT_TEXT(scenario.settings.name, "a_b_c");
    reprinted("", 0, text_temp("%0*d€", NAME_BYTES - 2, 0));
    EXPECT_TEXT(scenario.settings.name, text_temp("%0*d...", NAME_BYTES - 4, 0));
}

/* ---- settings on the command line ---- */

/* Overrides the header of the last file with settings such as "nodes=3 break=higher-term", and
 * prints the resulting settings. */
static void override(const char *line, struct text *out) {
    struct settings options;
    struct statement_error error;
    settings_init(&options);
    for (; *line != '\0'; line += strspn(line, " ")) {
        enum setting which = 0;
        while (!text_starts_with(line, text_temp("%s=", setting_name(which))))
            which++;
        const char *value = strchr(line, '=') + 1;
        line = value + strcspn(value, " ");
        if (settings_set(&options, which, text_temp("%.*s", (int)(line - value), value), &error))
            continue;
        text_append(out, error.message);
        return;
    }
    settings_override(&scenario.settings, &options);
    if (settings_check_ring(&scenario.settings, &error))
        settings_print(&scenario.settings, out);
    else
        text_appendf(out, "%u: %s", error.column, error.message);
    for (char *end; (end = strchr(out->data, '\n')) != NULL;)
        *end = ';';
}

TEST(a_bad_value_of_an_option_is_rejected) {
    SCRIPT(override, "nodes=11          => [...]2 to 10[...]\n"
                     "nodes=            => [...]2 to 10\n"
                     "nodes=3#x         => [...]`#`[...]\n"
                     "quorum=           => [...]active[...]\n"
                     "break=vote-onse   => [...]did you mean `vote-once`?[...]\n"
                     "break=            => [...]expected a rule[...]\n"
                     "engine=sym        => [...]did you mean `sim`?[...]\n"
                     "seed=-1           => expected a number[...]\n"
                     "seed=18446744073709551616 => expected a number[...]\n"
                     "hop=-3ms          => [...]duration[...]\n"
                     "lease=0s          => a timer must be longer than 0\n"
                     "lease=1000001s    => too long[...]\n"
                     "drift=1000001     => [...]ppm[...]\n"
                     "ring=A+A          => `A` is listed twice\n"
                     "unsafe=yes        => [...]`yes`[...]\n");
}

TEST(options_override_only_what_they_give_and_commands_are_never_printed) {
    SCRIPT(file, "nodes 3;quorum majority => nodes 3;quorum majority;");
    SCRIPT(override, "quorum=none seed=0x10 unsafe= program=./raft state=./state client=./client"
                     " => nodes 3;quorum none;seed 16;unsafe;");
    assert_int_equal(scenario.settings.line[SETTING_NODES], 1);
    assert_int_equal(scenario.settings.line[SETTING_QUORUM], 0);
}

TEST(settings_are_printed_as_they_were_specified) {
    struct settings settings;
    struct statement_error error;
    struct text printed = text_local(200);

    assert_true(settings_parse(&settings,
                               "vote-timeout=2s,break=wait-after-revive,timeouts=default", &error));
    settings_print(&settings, &printed);
    EXPECT_TEXT(printed.data, "vote-timeout 2s\nbreak wait-after-revive\ntimeouts default\n");
}

static void describe_value(const char *line, struct text *out) {
    struct settings settings;
    struct statement_error error;
    assert_true(settings_parse(&settings, line, &error));
    for (enum setting setting = 0; setting < settings_count(); setting++) {
        if (settings_have(&settings, setting))
            setting_describe_value(&settings, setting, out);
    }
}

TEST(values_are_described_without_their_name) {
    SCRIPT(describe_value, "hop=1500us => 1.5ms\n"
                           "hop=900us  => 900us\n"
                           "lease=2s   => 2s\n"
                           "ring=C+A+B => C A B\n"
                           "unsafe     => yes\n");
}

TEST(broken_rules_add_up_until_none) {
    SCRIPT(file, "break wait-after-revive => break wait-after-revive;");
    SCRIPT(override,
           "break=vote-once break=higher-term => break vote-once wait-after-revive higher-term;\n"
           "break=none+vote-timeout         => break none vote-timeout;\n");
    assert_int_equal(scenario.settings.broken_rules.bits, 1u << RULE_VOTE_TIMEOUT);
}

TEST(a_ring_names_every_node_once) {
    SCRIPT(file, " =>");
    SCRIPT(override, "ring=C+B+A+D nodes=4 => nodes 4;ring C B A D;\n"
                     "nodes=6              => 1: `ring` names 4 of 6 nodes; missing: E F\n"
                     "nodes=3              => 7: there is no node `D`: the nodes are A to C\n");
}
