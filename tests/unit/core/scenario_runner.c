/* Tests that the scenario runner executes each line at its time and checks expectations at the
 * right instant.  In a lesson, it shows pages and waits for keys.
 *
 * A step is a time and an event, with the runner's following actions on the right.  There are three
 * nodes, with L = P = 100 ms, E = 50 ms and R = 10 ms.
 */
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/scenario/runner.h"
#include "core/scenario/runner_page.h"
#include "core/scenario/scenario.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"

#include "unit/test.h"

static struct scenario scenario;
static struct state cluster_state;
static struct runner runner;
static struct command submitted;
static int64_t now_us;

static void emit(struct event event) {
    event.t_us = now_us;
    event.seq = cluster_state.event_count + 1;
    runner_handle_time(&runner, now_us);
    state_apply_event(&cluster_state, &event);
    runner_handle_event(&runner, &event);
}

static void load(const char *text) {
    const struct cluster_config cluster = {
        .node_count = 3,
        .next = { 1, 2, 0 },
        .timers = { .lease_us = 100000,
                    .vote_timeout_us = 100000,
                    .pre_vote_interval_us = 50000,
                    .round_us = 10000 },
    };
    struct statement_error error;
    if (scenario_parse(text, strlen(text), "", &scenario, &error, 1))
        fail_msg("%s", error.message);
    now_us = 0;
    state_init(&cluster_state,
               &(struct trace_header){ .subject = &subject_builtin, .cluster = cluster });
    runner_start(&runner, scenario.line, scenario.count, &cluster_state, 0);
    for (uint8_t node = 0; node < 3; node++)
        emit((struct event){ .kind = EVENT_START, .node = node, .voted_for = NODE_NONE });
}

static void emit_as(struct event event, enum event_kind kind) {
    event.kind = kind;
    emit(event);
}

/* "A leads term 2 until 100ms", "B follows A until 50ms", "C stop" */
static void node_event(uint8_t node, const char *line) {
    struct event event = { .node = node, .term = 1, .leader = NODE_NONE };
    const char *verb = line;
    line += strcspn(line, " ");
    line += strspn(line, " ");
    event.leader = consume_node(&line);
    if (consume(&line, "term"))
        event.term = (uint32_t)consume_number(&line);
    int64_t *end_us =
        text_starts_with(verb, "leads") ? &event.lease_until_us : &event.vote_until_us;
    if (consume(&line, "until"))
        assert_true(consume_duration(&line, end_us));
    event.accepted = consume(&line, "accepted");

    if (consume(&verb, "leads")) {
        event.role = ROLE_LEADER;
        emit_as(event, EVENT_ROLE);
        emit_as(event, EVENT_LEASE);
    } else if (consume(&verb, "follows")) {
        emit_as(event, EVENT_VOTE);
        emit_as(event, EVENT_FOLLOW);
    } else if (consume(&verb, "campaigns")) {
        emit_as(event, EVENT_PRE_VOTE);
        event.from = event.origin = node;
        event.to = cluster_state.cluster.next[node];
        event.message = MESSAGE_PRE_VOTE;
        event.id = 1;
        emit_as(event, EVENT_SEND);
    } else if (text_starts_with(verb, "elected") || text_starts_with(verb, "follower")) {
        event.role = consume(&verb, "elected") ? ROLE_CANDIDATE : ROLE_FOLLOWER;
        emit_as(event, EVENT_ROLE);
    } else {
        while (!consume(&verb, event_name(&event)))
            assert_true(++event.kind < EVENT_CUSTOM);
        emit(event);
    }
}

/* "ack" emits the event of the last command, and "user COMMAND" is a command from the user. */
static void apply_event(const char *line, struct text *out) {
    const uint8_t node = consume_node(&line);
    if (node != NODE_NONE) {
        node_event(node, line);
    } else if (consume(&line, "key")) {
        if (!runner_handle_key(&runner, line))
            text_append(out, "ignored, ");
    } else if (consume(&line, "violation")) {
        const uint8_t property = (uint8_t)property_by_name(line);
        emit((struct event){ .kind = EVENT_VIOLATION, .node = NODE_NONE, .property = property });
    } else {
        assert_true(consume(&line, "user") ? command_parse(line, 3, &submitted)
                                           : consume(&line, "ack"));
        emit((struct event){ .kind = EVENT_COMMAND, .node = NODE_NONE, .command = submitted });
    }
}

static void pass_time(const char *line, struct text *out) {
    assert_true(consume_duration(&line, &now_us));
    while (*line != '\0') {
        const int length = (int)strcspn(line, ",");
        apply_event(text_temp("%.*s", length, line), out);
        line += length + (int)strspn(line + length, ", ");
    }
}

static void append_page(struct text *out) {
    static const char *const wants[] = {
        [PAGE_NOTHING] = "", [PAGE_KEY] = "press ", [PAGE_COMMAND] = "do ", [PAGE_EVENT] = "watch "
    };
    struct runner_page page;
    if (!runner_page_get(&runner, now_us, &page))
        return;
    text_appendf(out, "%d/%d '", page.step, page.steps);
    for (int i = 0; i < page.line_count; i++)
        text_appendf(out, "%s%s", i ? "|" : "", page.line[i]);
    text_appendf(out, "'%s%s%s, ", *page.text ? " " : "", wants[page.awaits], page.text);
}

static void run(const char *line, struct text *out) {
    static struct runner_action next;
    pass_time(line, out);
    do {
        runner_next(&runner, now_us, &next);
        for (const char *message;
             !runner.is_interactive && (message = runner_next_text(&runner)) != NULL;)
            text_appendf(out, "'%s', ", message);
        for (int i = 0; next.kind == RUNNER_SUBMIT && i < next.command_count; i++) {
            submitted = next.commands[i];
            command_print(&submitted, out);
            text_append(out, ", ");
        }
        if (next.kind == RUNNER_EXPECT && next.is_met)
            text_appendf(out, "%u holds, ", next.line);
        if (next.kind == RUNNER_EXPECT && !next.is_met)
            text_appendf(out, "%u fails: %s, ", next.line, next.text);
        assert_false(out->truncated);
    } while (next.kind != RUNNER_WAIT && next.kind != RUNNER_DONE);

    if (runner.is_interactive)
        append_page(out);
    if (next.kind == RUNNER_DONE)
        text_append(out, "done");
    else if (next.until_us != TIME_NEVER && (!runner.is_interactive || next.until_us < US_PER_S))
        text_appendf(out, "until %s", short_duration(next.until_us).data);
    else if (out->length > 0)
        out->data[out->length -= 2] = '\0';
}

/* ---- time and commands ---- */

TEST(an_empty_scenario_is_done_immediately) {
    load("");
    SCRIPT(run, "0                       => done\n"
                "1ms B leads until 100ms => done\n");
}

TEST(lines_run_at_their_times_and_late_ones_immediately) {
    load("10ms note one\n+5ms note two\n12ms note late\n100ms end\n");
    SCRIPT(run, "0        => until 10ms\n"
                "10ms     => note one\n"
                "11ms ack => until 16ms\n"
                "20ms     => note two\n"
                "20ms ack => note late\n"
                "20ms ack => until 100ms\n"
                "100ms    => done\n"
                "200ms    => done\n");
}

TEST(times_may_be_counted_in_timers) {
    load("0.5P note x\n+2E note y\n+0s expect leader within 0.1P\n");
    SCRIPT(run, "0         => until 50ms\n"
                "50ms      => note x\n"
                "50ms ack  => until 150ms\n"
                "150ms     => note y\n"
                "150ms ack => until 160001us\n");
}

TEST(a_kill_is_done_when_all_its_nodes_have_stopped) {
    load("0s kill A B\n+0s expect no leader within 1s\n");
    SCRIPT(run, "0 A leads until 100ms => kill A B\n"
                "0 ack\n"
                "1ms B stop\n"
                "2ms A stop            => 2 holds, done\n");
}

TEST(a_command_that_changes_nothing_is_not_waited_for) {
    load("0s kill A\n+0s kill A\n+0s resume B\n+0s revive B\n+0s pause A\n+0s pause B "
         "before-write\n");
    SCRIPT(run, "0             => kill A\n"
                "0 A stop, ack => kill A\n"
                "0 ack         => resume B\n"
                "0 ack         => revive B\n"
                "0 ack         => pause A\n"
                "0 ack         => pause B before-write\n"
                "0 ack         => done\n");
}

TEST(revive_pause_and_resume_are_done_when_the_node_reports_it_or_dies) {
    load("0s revive all\n+0s pause B\n+0s resume all\n+0s pause C\n");
    SCRIPT(run, "0 A stop  => revive A B C\n"
                "0 ack\n"
                "0 A start => pause B\n"
                "0 ack\n"
                "0 B pause => resume A B C\n"
                "0 ack\n"
                "0 B resume  => pause C\n"
                "0 ack\n"
                "0 C stop  => done\n");
}

TEST(several_links_are_cut_in_one_instant_and_done_together) {
    load("0s cut others > leader\n+0s note x\n");
    SCRIPT(run, "0 A leads until 100ms => cut B > A, cut C > A\n"
                "0 ack\n"
                "0 ack                 => note x\n");
}

/* ---- node selectors ---- */

static void query_state(const char *line, struct text *out) {
    pass_time(line, out);
    text_appendf(out, "%s leads, A is %s", node_name(state_leader(&cluster_state, now_us)),
                 status_short_name(state_status(&cluster_state, 0, now_us)));
}

TEST(the_leader_has_an_unexpired_lease_of_the_highest_term_and_then_the_first_name) {
    load("");
    SCRIPT(query_state, "0                                     => nobody leads[...]\n"
                        "0 C leads until 1s, B leads until 1s  => B leads[...]\n"
                        "0 C leads term 2 until 50ms           => C leads[...]\n"
                        "49999us                               => C leads[...]\n"
                        "50ms                                  => B leads[...]\n"
                        "60ms B follower term 2                => nobody leads[...]\n");
}

TEST(a_node_goes_through_every_status_and_leads_while_paused_but_not_after_a_restart) {
    load("");
    SCRIPT(query_state, "0                         => nobody leads, A is follower\n"
                        "1ms A campaigns           => nobody leads, A is pre-vote\n"
                        "50999us                   => nobody leads, A is pre-vote\n"
                        "51ms                      => nobody leads, A is follower\n"
                        "52ms A elected            => nobody leads, A is candidate\n"
                        "53ms A leads until 100ms  => A leads, A is leader\n"
                        "100ms                     => nobody leads, A is expired\n"
                        "101ms A lease until 1s    => A leads, A is leader\n"
                        "102ms A pause             => A leads, A is paused\n"
                        "103ms A stop              => nobody leads, A is down\n"
                        "104ms A start             => nobody leads, A is follower\n");
}

TEST(a_command_for_the_leader_waits_for_one_as_long_as_an_election_may_take) {
    load("5ms kill leader C\n"); /* L + P + E + 4R = 290 ms */
    SCRIPT(run, "0                      => until 5ms\n"
                "5ms                    => until 295001us\n"
                "295ms B leads until 1s => kill B C\n");
    load("nodes 3\n0s kill leader\n+0s note on\n");
    SCRIPT(run, "0        => until 290001us\n"
                "290001us => 2 fails: kill leader (nobody leads), note on\n");
}

TEST(a_fault_that_names_the_leader_anchors_the_other_selectors_to_it) {
    load("0s note x\n+0s kill leader\n+0s expect leader in others within 1s\n"
         "+0s kill next leader\n");
    SCRIPT(run, "0                           => note x\n"
                "0 ack                       => until 290001us\n"
                "1ms C leads until 100ms     => kill C\n"
                "1ms ack, C stop             => until 1001001us\n"
                "2ms B leads term 2 until 1s => 3 holds, kill B C\n");
}

TEST(a_switchover_after_a_revival_is_about_the_present_leader) {
    load("0s kill leader\n+5ms revive leader\n+0s call rejoin leader\n");
    SCRIPT(run, "0 C leads until 1s          => kill C\n"
                "0 ack, C stop               => until 5ms\n"
                "5ms B leads term 2 until 1s => revive C\n"
                "5ms ack, C start            => call rejoin C[...]\n");

    load("0s kill leader\n+5ms revive leader\n+0s call resign leader\n");
    SCRIPT(run, "0 C leads until 1s          => kill C\n"
                "0 ack, C stop               => until 5ms\n"
                "5ms B leads term 2 until 1s => revive C\n"
                "5ms ack, C start            => call resign B[...]\n");
}

TEST(of_two_leaders_the_successor_stays_the_leader_after_a_fault_has_named_it) {
    load("0s cut leader A\n+0s cut C A\n+0s kill leader\n");
    SCRIPT(run, "0 B leads until 1s       => cut [...]\n"
                "0 C leads until 1s, ack  => cut [...]\n"
                "0 ack                    => kill C\n");
}

TEST(a_condition_about_the_minority_does_not_hold_before_there_is_a_leader) {
    load("0s expect no leader in minority within 50ms\n"
         "+0s expect no leader in minority within 1s\n");
    SCRIPT(run, "0    => until 50001us\n"
                "51ms => 1 fails: expect no leader in minority within 50ms (selectors like "
                "`others` match no node until there has been a leader), [...]\n"
                "60ms B leads until 100ms => until 100ms\n"
                "100ms                    => 2 holds, done\n");
}

/* ---- within ---- */

TEST(the_deadline_itself_is_in_time_and_the_next_microsecond_is_late) {
    load("0s expect leader within 10ms\n");
    SCRIPT(run, "0                     => until 10001us\n"
                "10ms A leads until 1s => 1 holds, done\n");
    load("0s expect leader within 10ms\n");
    SCRIPT(run, "0                        => until 10001us\n"
                "10001us A leads until 1s => 1 fails: [...] (A leads in term 1), done\n");
}

TEST(the_next_line_counts_from_when_the_expectation_held_or_failed) {
    load("0s expect leader within 1s\n+10ms note x\n");
    SCRIPT(run, "0                    => until 1000001us\n"
                "7ms A leads until 1s => 1 holds, until 17ms\n");
    load("0s expect leader within 1ms\n+1ms kill A\n");
    SCRIPT(run, "0      => until 1001us\n"
                "1001us => 1 fails: expect leader within 1ms (nobody leads), until 2ms\n"
                "2ms    => kill A\n");
}

TEST(within_counts_from_when_the_line_is_reached) {
    load("5ms expect leader within 10ms\n");
    SCRIPT(run, "0       => until 5ms\n"
                "8ms     => until 18001us\n"
                "18001us => 1 fails: expect leader within 10ms (nobody leads), done\n");
}

TEST(within_0s_checks_the_current_instant) {
    load("0s expect no leader within 0s\n+0s expect leader within 0s\n");
    SCRIPT(run, "0   => 1 holds, until 1us\n"
                "1us => 2 fails: expect leader within 0s (nobody leads), done\n");
}

TEST(a_lease_or_a_campaign_that_expires_is_noticed_without_an_event) {
    load("0s expect no leader in A B within 1s\n");
    SCRIPT(run, "0 A leads until 100ms, C leads until 900ms => until 100ms\n"
                "100ms                                      => 1 holds, done\n");
    load("0s expect role A follower within 1s\n");
    SCRIPT(run, "0 A campaigns => until 50ms\n"
                "50ms          => 1 holds, done\n");
}

TEST(a_gap_between_two_leaders_counts_even_if_the_runner_was_not_called_in_it) {
    load("0s expect no leader within 1s\n");
    SCRIPT(run, "0 A leads until 100ms            => until 100ms\n"
                "200ms B leads term 2 until 300ms => 1 holds, done\n");
}

/* ---- conditions ---- */

TEST(leader_checks_which_node_leads_and_among_which_nodes) {
    load("0s expect leader B within 1ms\n+0s expect leader in B C within 1ms\n"
         "+0s expect leader A in A B within 1ms\n+0s expect leader A in B C within 0s\n");
    SCRIPT(run, "0 A leads until 1s => until 1001us\n"
                "1001us => 1 fails: expect leader B within 1ms (A leads in term 1), until 2002us\n"
                "2ms C leads term 2 until 1s => 2 holds, 3 holds, until 2001us\n"
                "3ms => 4 fails: [...] (A leads in term 1, C leads in term 2), done\n");
}

TEST(agreement_needs_every_node_that_is_awake) {
    FOR_EACH (last, "C pause", "C follows A until 2s") {
        load("0s expect agreement within 1s\n");
        SCRIPT(run, "0 A leads until 2s, B follows A until 2s => until 1000001us");
        SCRIPT(run, text_temp("1ms %s => 1 holds, done", last));
    }
}

TEST(agreement_ends_with_a_vote_a_campaign_or_another_leader) {
    load("50ms expect agreement within 0s\n");
    SCRIPT(run, "0 A leads until 1s, B follows A until 50ms, C follows A until 1s => until 50ms\n"
                "50ms => until 50001us\n"
                "51ms => 1 fails: [...] (A leads in term 1; not acknowledged by B), done\n");
    load("0s expect agreement within 0s\n");
    SCRIPT(run, "0 A leads until 1s, B follows A until 1s, C follows A until 1s, C campaigns"
                "                       => until 1us\n"
                "0 C follows B until 1s => until 1us\n");
}

TEST(some_nodes_may_agree_on_a_leader_elsewhere_but_down_ones_do_not_agree) {
    load("0s expect agreement in B within 0s\n");
    SCRIPT(run, "0 A leads until 1s, B follows A until 1s => 1 holds, done");
    load("0s expect agreement in B C within 0s\n");
    SCRIPT(
        run,
        "0 A leads until 1s, B stop, C stop => until 1us\n"
        "1us => 1 fails: [...] (A leads in term 1; none of the relevant nodes is running), done\n");
}

TEST(a_leader_is_stable_while_it_renews_its_lease_even_in_a_higher_term) {
    load("0s expect stable for 200ms\n+10ms note x\n");
    SCRIPT(run, "0 A leads until 100ms            => until 100ms\n"
                "90ms A lease until 180ms         => until 180ms\n"
                "170ms A leads term 2 until 200ms => until 200ms\n"
                "200ms                            => 1 holds, until 210ms\n");
}

TEST(a_leader_is_not_stable_if_it_renews_an_instant_late_or_another_takes_over) {
    load("0s expect stable for 200ms\n");
    SCRIPT(run, "0 A leads until 100ms     => until 100ms\n"
                "100ms A lease until 300ms => 1 fails: [...] (A leads in term 1), done\n");
    load("0s expect stable for 1s\n+1ms expect stable for 1s\n");
    SCRIPT(run, "0 => 1 fails: expect stable for 1s (nobody leads), until 1ms\n"
                "1ms A leads until 5s => until 1001ms\n"
                "2ms B leads term 2 until 5s, A follower term 2"
                " => 2 fails: expect stable for 1s (B leads in term 2), done\n");
}

TEST(role_checks_each_node_that_it_names) {
    load("0s expect role B C down within 1s\n+0s expect role leader leader within 1s\n"
         "+0s expect role all down within 1ms\n");
    SCRIPT(run, "0 B stop             => until 1000001us\n"
                "0 C stop             => 1 holds, until 1000001us\n"
                "1ms A leads until 1s => 2 holds, until 2001us\n"
                "3ms => 3 fails: [...] in term 1; A is leader; B is down; C is down), done\n");
}

TEST(term_checks_for_a_minimum) {
    load("0s expect term A >= 2 within 1s\n+0s expect term A >= 4 within 1ms\n");
    SCRIPT(run, "0 A elected          => until 1000001us\n"
                "1ms A elected term 3 => 1 holds, until 2001us\n"
                "3ms                  => 2 fails: [...] (nobody leads; A is in term 3), done\n");
}

TEST(a_violation_is_expected_by_name_and_may_come_before_its_line) {
    load("0s note x\n5s expect violation single-leader within 1s\n");
    assert_int_equal(scenario_expected_violations(&scenario, &subject_builtin),
                     1u << PROPERTY_SINGLE_LEADER);
    SCRIPT(run, "0                     => note x\n"
                "1ms ack, violation single-leader => until 5s\n"
                "5s                    => 2 holds, done\n");
    load("0s expect violation single-leader within 1s\n");
    SCRIPT(run, "0                => until 1000001us\n"
                "1ms violation election-safety => until 1000001us\n"
                "1001ms           => 1 fails: [...] (nobody leads), done\n");
}

static void nodes_allowed_to_exit(const char *lines, struct text *out) {
    const int length = (int)strcspn(lines, ";");
    char text[200];
    snprintf(text, sizeof text, "0s %.*s\n0s%s within 1s", length, lines, lines + length + 1);
    load(text);
    text_append(out, short_set(scenario_expected_exits(&scenario)).data);
}

TEST(a_program_may_exit_if_it_is_expected_to_be_down_and_is_not_killed) {
    SCRIPT(nodes_allowed_to_exit, "heal; expect role A C down      => A C\n"
                                  "heal; expect role all down      => A B C D E F G H I J\n"
                                  "heal; expect role A follower    => nobody\n"
                                  "kill A; expect role A C down    => C\n"
                                  "kill all; expect role all down  => nobody\n"
                                  "kill leader; expect role A down => nobody\n");
}

TEST(a_refused_write_counts_only_after_the_previous_line) {
    load("0s note x\n+0s expect write refused within 1s\n");
    SCRIPT(run, "0 A write refused    => note x\n"
                "0 ack                => until 1000001us\n"
                "1ms A write accepted => until 1000001us\n"
                "2ms A write refused  => 2 holds, done\n");
}

TEST(an_outage_is_checked_once_when_it_is_over_or_too_long) {
    load("0s expect outage below 5ms\n+0s note x\n+8ms expect outage below 5ms\n"
         "+0s expect outage below 2P\n");
    SCRIPT(run, "0                     => until 2005ms\n"
                "4ms C leads until 6ms => 1 holds, note x\n"
                "4ms ack               => until 12ms\n"
                "12ms => 3 fails: expect outage below 5ms (nobody leads; the cluster was down for "
                "6.0 ms from 0.006 s on: C's lease expired), until 212ms\n"
                "13ms B leads term 2 until 60ms => 4 holds, done\n");
}

/* ---- lessons ---- */

TEST(without_a_user_the_runner_performs_the_tasks_and_waiting_never_fails) {
    load("say one\nsay two\nask kill C\nwait leader\nwait key b\nwait no leader in A B\n"
         "wait leader B\n");
    SCRIPT(run, "0                       => 'one', 'two', kill C\n"
                "0 ack, C stop           => until 2000001us\n"
                "5ms A leads until 100ms => until 100ms\n"
                "100ms                   => until 2100001us\n"
                "2100001us               => note line 7 timed out, and the scenario continues "
                "(nobody leads)\n"
                "2100001us ack           => done\n");
}

static void load_lesson(const char *text) {
    load(text);
    runner.is_interactive = true;
    node_event(0, "leads until 100s");
}

TEST(enter_turns_a_page_and_time_counts_from_then) {
    load_lesson("say one\nsay\nsay two\n\nsay three\n+10ms note x\n");
    SCRIPT(run, "0              => 1/2 'one||two' press Enter\n"
                "0 key b        => ignored, 1/2 'one||two' press Enter\n"
                "5ms key Enter  => 2/2 'three' press Enter\n"
                "20ms key Enter => 2/2 'three', until 30ms\n"
                "20ms key Enter => ignored, 2/2 'three', until 30ms\n"
                "30ms           => note x, 2/2 'three'\n");
}

TEST(the_last_page_must_be_turned_too) {
    load_lesson("say the end\n");
    SCRIPT(run, "0           => 1/1 'the end' press Enter\n"
                "0 key Enter => done\n"
                "0 key Enter => ignored, done\n");
}

TEST(a_task_is_shown_below_its_page_until_it_has_taken_effect) {
    load_lesson("say Kill it.\nask kill leader\nwait leader B\nsay Well done.\n");
    SCRIPT(run, "0                           => 1/2 'Kill it.' do kill leader\n"
                "0 key K                     => ignored, 1/2 'Kill it.' do kill leader\n"
                "1ms user kill C, C stop     => 1/2 'Kill it.' do kill leader\n"
                "2ms user kill A             => 1/2 'Kill it.' do kill leader\n"
                "3ms A stop                  => 1/2 'Kill it.' watch leader B (nobody leads)\n"
                "9s B leads term 2 until 10s => 1/2 'Kill it.' press Enter\n"
                "9s key Enter                => 2/2 'Well done.' press Enter\n");
}

TEST(time_does_not_turn_a_page_that_waits_for_enter) {
    static const char only_a_key_turns_it[] = "6ms           => [...]1/2 'one' press Enter\n"
                                              "6ms           => 1/2 'one' press Enter\n"
                                              "6ms key Enter => 2/2 'two' press Enter\n";
    load_lesson("say one\nwait leader B\n+0s expect leader B within 1s\nsay two\n");
    SCRIPT(run, "0 => 1/2 'one' watch leader B (A leads in term 1)\n"
                "6ms B leads term 2 until 100s => 3 holds, [...]\n");
    SCRIPT(run, only_a_key_turns_it);
    load_lesson("say one\n+0s expect stable for 5ms\nsay two\n");
    SCRIPT(run, "0 => 1/2 'one' watch stable for 5ms[...]");
    SCRIPT(run, only_a_key_turns_it);
    load_lesson("say one\nask note x\nsay two\n");
    SCRIPT(run, "0               => 1/2 'one' do note x\n"
                "5ms user note x => 1/2 'one' press Enter\n");
    SCRIPT(run, only_a_key_turns_it);
    load_lesson("say one\n+5ms note x\nstop-clock\nsay two\n");
    SCRIPT(run, "0           => 1/2 'one' press Enter\n"
                "0 key Enter => 1/2 'one', until 5ms\n"
                "5ms         => note x, 1/2 'one'\n"
                "5ms ack     => 1/2 'one' press Enter\n");
    SCRIPT(run, only_a_key_turns_it);
}

TEST(a_page_turns_when_the_action_that_enter_started_ends_unless_it_is_the_last) {
    load_lesson("say one\n+5ms note x\nsay two\n+5ms note y\n");
    SCRIPT(run, "0             => 1/2 'one' press Enter\n"
                "0 key Enter   => 1/2 'one', until 5ms\n"
                "5ms           => note x, 1/2 'one'\n"
                "5ms ack       => 2/2 'two' press Enter\n"
                "5ms key Enter => 2/2 'two', until 10ms\n"
                "10ms          => note y, 2/2 'two'\n"
                "10ms ack      => 2/2 'two' press Enter\n");
}

TEST(while_a_page_is_shown_the_cluster_is_observed_but_not_changed) {
    load_lesson("say Watch.\n+0s expect leader B within 1s\n+0s kill B\n");
    SCRIPT(run, "0                           => 1/1 'Watch.' watch leader B (A leads in term 1)\n"
                "1ms B leads term 2 until 9s => 2 holds, 1/1 'Watch.' press Enter\n"
                "2ms key Enter               => kill B, 1/1 'Watch.'\n");
}

TEST(a_page_stays_until_it_is_read_even_if_its_tasks_are_done) {
    load_lesson("say A leads.\nwait leader\nask revive A\nsay next\n");
    SCRIPT(run, "0           => 1/2 'A leads.' press Enter\n"
                "0 key Enter => 2/2 'next' press Enter\n");
    load_lesson("say Wait for B.\nwait leader B\nsay next\n");
    SCRIPT(run, "0 => 1/2 'Wait for B.' watch [...]\n"
                "1ms key Enter, B leads term 2 until 9s => 2/2 'next' press Enter\n");
}

TEST(a_kill_and_a_revival_count_however_quickly_they_follow_each_other) {
    load_lesson("ask kill B\nask revive B\n");
    SCRIPT(run, "0                       => 1/2 '' do kill B\n"
                "0 user kill B           => 1/2 '' do kill B\n"
                "0 B stop, user revive B => 2/2 '' do revive B\n"
                "0 B start               => done\n");
    load_lesson("ask kill B\nask revive B\n");
    SCRIPT(run, "0                                             => 1/2 '' do kill B\n"
                "0 user kill B, B stop, user revive B, B start => done\n");
}

static void task(const char *requested, const char *not_yet, const char *enough) {
    load_lesson(text_temp("ask %s", requested));
    SCRIPT(run, "0 => 1/1 '' do [...]");
    SCRIPT(run, text_temp("0 user %s => 1/1 '' do [...]\n0 user %s => done", not_yet, enough));
}

TEST(a_task_is_done_by_any_commands_that_have_its_effect) {
    task("isolate A", "cut A > B", "partition A | B C");
    task("isolate leader", "isolate B", "isolate A");
    task("partition A | B C", "isolate C", "partition B C | A");
    task("partition A B | C", "partition A | B C", "partition C");
    task("cut others > leader", "cut B > A", "cut C > A");
    task("drift A -60%", "drift A -6%", "drift A B -60%");
    task("delay 2P", "delay 100ms", "delay 200ms");
    task("loss 20% A > B", "loss 20 B > A", "loss 20");
    task("pause leader before-write", "pause C before-write", "pause A before-write");
    task("note here", "note there", "note here");
}

TEST(a_task_that_is_already_in_effect_is_not_requested) {
    load_lesson("+1ms note wait\nask heal\nask isolate C\nask drift B 0.0005%\nask heal\n");
    SCRIPT(run, "0 user isolate C, user drift B 0.0005% => 1/5 '', until 1ms\n"
                "1ms                              => note wait, [...]\n"
                "1ms ack                          => 2/5 '' do heal\n"
                "1ms user heal                    => 3/5 '' do isolate C\n"
                "1ms user isolate C               => 5/5 '' do heal\n");
}

TEST(a_key_is_waited_for_by_its_name) {
    load_lesson("say Look.\nwait key b\nwait key\nend\n");
    SCRIPT(run, "0           => 1/1 'Look.' press b\n"
                "0 key B     => ignored, 1/1 'Look.' press b\n"
                "0 key b     => 1/1 'Look.' press Enter\n"
                "0 key Enter => done\n");
}

TEST(enter_skips_every_task_but_not_time) {
    load_lesson("say one\n\nsay two\nask kill B\nwait leader C\nwait key b\n+5ms note x\n");
    SCRIPT(run, "0               => 1/2 'one' press Enter\n"
                "0 key Enter     => 2/2 'two' do kill B\n"
                "1ms key Enter   => kill B, [...]\n"
                "2ms ack, B stop => 2/2 'two' watch leader C (A leads in term 1)\n"
                "3ms key Enter   => 2/2 'two' press b\n"
                "4ms key Enter   => 2/2 'two', until 9ms\n"
                "4ms key Enter   => ignored, 2/2 'two', until 9ms\n"
                "9ms             => note x, 2/2 'two'\n");
}

TEST(a_long_text_continues_on_the_next_page) {
    struct text lesson = text_local(400);
    for (int i = 0; i <= PAGE_LINES_MAX; i++)
        text_append(&lesson, "say x\n");
    load_lesson(lesson.data);
    SCRIPT(run, "0           => 1/2 'x|x|x|x|x|x|x|x|x|x|x|x' press Enter\n"
                "0 key Enter => 2/2 'x' press Enter\n");
}

static void expect_wait(const char *line, const char *expected) {
    struct text description = text_local(EVENT_TEXT_BYTES);
    struct runner_action action;
    int64_t since_us, until_us;
    load(line);
    runner_next(&runner, 0, &action);
    assert_true(runner_describe_wait(&runner, 0, &since_us, &until_us, &description));
    EXPECT_TEXT(description.data, expected);
}

TEST(a_wait_is_described_in_plain_text_and_in_seconds) {
    expect_wait("9s end", "the end of the scenario");
    expect_wait("9s kill A", "the scenario's next line, `kill A`");
    expect_wait("expect agreement within 20P", "`expect agreement within 2[...] s` [...]");
}
