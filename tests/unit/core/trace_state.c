/* Tests the state that is folded from events, and its queries, to the microsecond.  See
 * trace_fixture.h for the notation.  A pre-vote lasts 110, a lease 275 and a vote 280.556. */
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/state_fold.h"

#include "unit/trace_fixture.h"

static struct state cluster_state;

static void fold(const struct event *event) {
    state_apply_event(&cluster_state, event);
}

/* Takes a trace line, or a time and a query. */
static void step(const char *line, struct text *out) {
    static const char *const statuses[STATUS_COUNT] = { "down",    "paused",    "leader",  "lapsed",
                                                        "elected", "candidate", "follower" };
    line = consume_time(line);
    const int64_t now_us = trace.now_us;
    const struct availability times = state_availability(&cluster_state, now_us);
    if (consume(&line, "status of")) {
        text_append(out, statuses[state_status(&cluster_state, node_of(line), now_us)]);
    } else if (consume(&line, "leader of")) {
        text_append(out, node_name(state_accepted_leader(&cluster_state, node_of(line), now_us)));
    } else if (consume(&line, "agreed by")) {
        text_append(out, node_name(state_agreed_leader(&cluster_state, nodes_of(line), now_us)));
    } else if (consume(&line, "leaders")) {
        text_appendf(out, "%s, first %s", letters(state_leaders(&cluster_state, now_us)).data,
                     node_name(state_leader(&cluster_state, now_us)));
    } else if (consume(&line, "side of")) {
        text_append(out, letters(state_component(&cluster_state, node_of(line))).data);
    } else if (consume(&line, "largest side")) {
        text_append(out, letters(state_main_component(&cluster_state)).data);
    } else if (consume(&line, "longest outage")) {
        text_append(out, ms_of(times.longest_outage.length_us).data);
        outage_describe(&times.longest_outage, out);
    } else if (consume(&line, "in all")) {
        text_appendf(out, "%s without a leader, %s with two", ms_of(times.downtime_us).data,
                     ms_of(times.overlap_us).data);
    } else {
        put_line(line);
    }
}

static void five(enum quorum_policy policy) {
    trace_begin(config_of(5, policy, (struct timers){ .pre_vote_interval_us = MS(110) }), fold);
    state_init(&cluster_state, &trace.header);
    put_line("ABCDE start");
}

TEST(a_pre_vote_ends_when_it_fails_or_its_time_is_over_but_not_when_a_hop_is_lost) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 D campaigns\n"
                 "10 D sends pre-vote to E\n"
                 "11 E sends D's pre-vote to D\n"
                 "11 status of D => candidate\n"
                 "12 D drops D's pre-vote from E, reason no-quorum\n"
                 "12 status of D => follower\n"
                 "20 B campaigns\n"
                 "20 B sends pre-vote to C\n"
                 "21 C drops pre-vote from B, reason partition\n"
                 "21 status of B => candidate\n"
                 "22 C drops pre-vote from B, reason unanswered\n"
                 "22 status of B => follower\n"
                 "30 AB campaign\n"
                 "30 B sends pre-vote to C\n"
                 "31 A votes for C in term 1\n"
                 "31 status of A => follower\n"
                 "139.999 status of B => candidate\n"
                 "140 status of B => follower\n");
}

TEST(a_direct_pre_vote_lasts_while_an_answer_may_come) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 C campaigns\n"
                 "10 C sends pre-vote to D, direct\n"
                 "10 C sends pre-vote to E, direct\n"
                 "11 D drops pre-vote from C, direct, reason down\n"
                 "11 status of C => candidate\n"
                 "11 E sends C's pre-vote to C, direct\n"
                 "12 C gets C's pre-vote from E\n"
                 "12 status of C => follower\n");
}

/* A replay can stop between two events of one step. */
TEST(a_node_that_wins_is_never_a_follower_or_an_expired_leader_in_between) {
    five(QUORUM_NONE);
    SCRIPT(step, "10 D campaigns\n"
                 "10 D sends pre-vote to E, direct\n"
                 "11 E sends D's pre-vote to D, direct\n"
                 "12 D gets D's pre-vote from E\n"
                 "12 status of D => candidate\n"
                 "12 D is elected in term 1\n"
                 "12 status of D => elected\n"
                 "12 D votes for D in term 1\n"
                 "14 D is leader in term 1\n"
                 "14 status of D => elected\n");
    assert_true(set_is_empty(state_expired_leaders(&cluster_state, trace.now_us)));
}

TEST(a_lease_and_a_vote_end_exactly_at_their_expiry) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 4 by ABC until 100, bound 110\n"
                 "99.999 leaders => A, first A\n"
                 "99.999 leader of A => A\n"
                 "100 leaders => -, first nobody\n"
                 "100 status of A => lapsed\n"
                 "109.999 leader of B => A\n"
                 "110 leader of B => nobody\n");
}

TEST(a_pause_keeps_a_lease_and_a_kill_only_term_and_vote) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 4 by ABC\n"
                 "20 A pauses\n"
                 "20 status of A => paused\n"
                 "20 leaders => A, first A\n"
                 "30 A resumes\n"
                 "30 status of A => leader\n"
                 "40 A stops\n"
                 "40 status of A => down\n"
                 "40 leaders => -, first nobody\n");
    assert_true(cluster_state.node[A].term == 4 && cluster_state.node[A].voted_for == A);
    SCRIPT(step, "50 A starts in term 4, voted A\n"
                 "50 status of A => follower\n");
}

TEST(only_nodes_that_are_awake_are_asked_whom_they_follow) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 1 by ABCDE until 100, bound 100\n"
                 "10 agreed by ABCDE => A\n"
                 "20 B stops\n"
                 "20 C pauses\n"
                 "20 agreed by ABCDE => A\n"
                 "20 agreed by BC => nobody\n"
                 "20 agreed by D => A\n"
                 /* A vote for another node ends the following, even before the node follows the new
                  * leader. */
                 "30 E votes for B in term 2\n"
                 "30 leader of E => nobody\n"
                 "100 agreed by D => nobody\n");
}

TEST(a_resignation_takes_effect_with_the_role_and_for_each_follower_with_its_release) {
    const struct command resign = { .kind = COMMAND_RESIGN, .nodes = set_of(A) };
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 4 by ABC");
    assert_false(state_reflects_command(&cluster_state, &resign));
    SCRIPT(step, "20 A resigns in term 4\n"
                 "20 leader of B => A\n"
                 "21 B releases A in term 4\n"
                 "21 leader of B => nobody\n");
    assert_true(state_reflects_command(&cluster_state, &resign));
}

TEST(a_renewal_is_no_election_but_a_return_is) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 4 by ABC\n20 A wins term 4 by ABC\n30 A wins term 5 by ABC");
    assert_int_equal(cluster_state.elections, 1);
    SCRIPT(step, "400 A is follower in term 5\n500 A wins term 6 by ABC");
    assert_int_equal(cluster_state.elections, 2);
}

TEST(a_vote_that_is_restated_for_a_new_clock_rate_is_no_renewal) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 4 by ABC\n50 drift B 5000\n50 B votes for A in term 4");
    assert_int_equal(cluster_state.node[B].voted_us, MS(10));
    SCRIPT(step, "100 B votes for A in term 4");
    assert_int_equal(cluster_state.node[B].voted_us, MS(100));
}

TEST(of_two_leaders_that_of_the_higher_term_comes_first) {
    five(QUORUM_NONE);
    SCRIPT(step, "10 A wins term 1 by AB\n"
                 "20 C wins term 2 by CDE\n"
                 "20 leaders => AC, first C\n");
}

TEST(nodes_are_on_one_side_if_they_reach_each_other_both_ways_or_by_a_detour) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "partition A B | C D E\n"
                 "side of A => AB\n"
                 "cut C > D\n"
                 "largest side => CDE\n"
                 "cut C > E\n"
                 "side of C => C\n"
                 "D stops\n"
                 "largest side => AB\n");
}

TEST(a_paused_leader_cannot_act_whatever_its_lease) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A leads term 1 until 9000\n"
                 "1000 A pauses\n"
                 "6000 longest outage => 5000 from 1.000 s on: A was paused\n"
                 "6000 B leads term 1 until 9000\n"
                 "7000 in all => 5000 without a leader, 0 with two\n"
                 "7000 A resumes\n"
                 "7500 longest outage => 5000 from 1.000 s on: A was paused\n"
                 "7500 in all => 5000 without a leader, 500 with two\n");
}

TEST(a_leader_that_is_down_or_whose_lease_has_expired_cannot_act) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A leads term 1 until 100\n"
                 "400 longest outage => 300 from 0.100 s on: A's lease expired\n"
                 "400 B leads term 1 until 500\n"
                 "400 C leads term 1 until 600\n"
                 "700 in all => 400 without a leader, 100 with two\n");
    assert_int_equal(state_availability(&cluster_state, MS(700)).last_outage.from_us, MS(600));
    SCRIPT(step, "700 B leads term 1 until 9000\n"
                 "700 B stops\n"
                 "1700 C leads term 1 until 9000\n"
                 "1700 longest outage => 1000 from 0.700 s on: B went down\n");
}

TEST(of_too_many_messages_the_oldest_are_forgotten) {
    five(QUORUM_MAJORITY);
    for (int i = 0; i < STATE_IN_FLIGHT_MAX + 10; i++)
        put_line("A sends to B");
    const int count = cluster_state.in_flight_count;
    assert_uint_in_range(count, STATE_IN_FLIGHT_MAX * 3 / 4, STATE_IN_FLIGHT_MAX);
    put_line("B gets #1 from A");
    assert_int_equal(cluster_state.in_flight_count, count);
}

TEST(events_that_name_no_node_are_harmless) {
    five(QUORUM_ACTIVE);
    for (enum event_kind kind = 0; kind < EVENT_CUSTOM; kind++) {
        struct event event = blank_event(kind, NODE_NONE);
        event.id = 1;
        event.property = 0xff;
        event.lease_until_us = INT64_MAX;
        event.command = (struct command){ .kind = COMMAND_CUT, .from = NODE_NONE, .to = 12 };
        fold(&event);
    }
    assert_int_equal(cluster_state.event_count, 5 + EVENT_CUSTOM);
    EXPECT_TEXT(letters(state_live(&cluster_state)).data, "ABCDE");
}
