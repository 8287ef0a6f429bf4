/* Tests that the simulator and its network produce each event at the right time, in the order that
 * the trace format guarantees.  See sim_fixture.h for the notation. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "core/trace/state.h"
#include "runtime/session/subject_builtin.h"

#include "unit/sim_fixture.h"

/* A has led since 6, and its next heartbeat leaves at 109. */
static void led_by_a(enum quorum_policy policy, const char *kinds) {
    ring_of(3, policy);
    run_until(MS(60));
    assert_int_equal(agreed(), A);
    show(kinds);
}

TEST(all_nodes_start_together_and_the_first_leader_leads_after_two_rounds) {
    prepare(config_of(3, QUORUM_ACTIVE, (struct timers){}), 42);
    sim_start(&sim, &sink);
    assert_true(seen.event_count == 3 && set_equal(state_live(&seen), set_all(3)));
    show("pre_vote role follow lease leader_write write");
    EXPECT_TRACE("0 A campaigns\n"
                 "3 A is candidate in term 1\n"
                 "4 B follows A in term 1\n"
                 "5 C follows A in term 1\n"
                 "6 A is leader in term 1\n"
                 "6 A leases term 1 by ABC until 268, list 1\n"
                 "6 A writes in term 1\n"
                 "7 A passes in term 1\n"
                 "112 A leases term 1 by ABC until 374, list 1\n"
                 "112 A writes in term 1\n"
                 "113 A passes in term 1\n"
                 "120\n");
}

TEST(a_message_takes_a_hop_and_arrives_before_all_that_it_causes) {
    ring_of(3, QUORUM_ACTIVE);
    EXPECT_TRACE("0 A campaigns\n"
                 "0 A sends A's pre-vote #1 to B\n"
                 "1 B gets A's pre-vote #1 from A\n"
                 "1 B sends A's acknowledgement #2 to A\n"
                 "1 B sends A's pre-vote #3 to C\n"
                 "1\n");
    run_until(MS(3));
    EXPECT_TRACE("4 C gets A's acknowledgement #6 from A\n"
                 "4 B gets A's heartbeat #7 from A\n"
                 "4 B sends A's acknowledgement #8 to A\n"
                 "4 B votes for A in term 1 until 274.354\n"
                 "4 B follows A in term 1\n"
                 "4 B sends A's heartbeat #9 to C\n"
                 "4\n");
}

TEST(at_one_instant_messages_come_before_timers) {
    ring_of(3, QUORUM_NONE); /* B does not yield with this policy */
    run_until(MS(1));
    show("deliver pre_vote");
    EXPECT_TRACE("2 A gets A's acknowledgement #2 from B\n"
                 "2 C gets A's pre-vote #3 from B\n"
                 "2 B campaigns\n"
                 "2\n");
}

TEST(time_moves_to_the_next_thing_that_is_due_or_as_far_as_it_is_asked_to) {
    ring_of(3, QUORUM_MAJORITY);
    assert_true(sim_step(&sim, MS(10), &sink) && sim.network.now_us == 0);
    assert_true(sim_step(&sim, MS(10), &sink) && sim.network.now_us == MS(1));
    assert_true(!sim_step(&sim, 1500, &sink) && sim.network.now_us == 1500);
    command("kill A B C");
    run_until(MS(10000));
    EXPECT_TRACE("1000000\n");
    assert_int_equal(sim.network.now_us, MS(1000000));
}

TEST(after_a_kill_the_next_best_leads_when_its_vote_ends) {
    led_by_a(QUORUM_ACTIVE, "stop membership pre_vote lease skip");
    EXPECT_TRACE("60 kill A\n"
                 "60 A stops\n"
                 "60 list 2 BC\n"
                 "276.354 B campaigns\n"
                 "280.354 B leases term 2 by BC until 543.354, list 2\n"
                 "300\n");
    assert_int_equal(agreed(), B);
}

TEST(a_second_change_of_the_list_waits_for_the_membership_delay) {
    led_by_a(QUORUM_ACTIVE, "membership");
    EXPECT_TRACE("60 kill C\n"
                 "60 list 2 AB\n"
                 "60 kill B\n"
                 "60 list 2 AB leaving B\n"
                 "327.677 list 3 A\n"
                 "400\n");
}

TEST(a_kill_drops_waiting_messages_immediately_and_others_when_they_are_due) {
    ring_of(3, QUORUM_ACTIVE);
    show("stop drop");
    EXPECT_TRACE("0 pause B\n"
                 "1 kill B\n"
                 "1 B drops A's pre-vote #1 from A, reason down\n"
                 "1 B stops\n"
                 "4 kill A\n"
                 "4 A stops\n"
                 "5 A drops C's pre-vote #2 from C, reason down\n"
                 "5\n");
}

TEST(a_revived_node_keeps_its_vote_joins_later_and_deposes_no_leader) {
    led_by_a(QUORUM_ACTIVE, "start membership role");
    EXPECT_TRACE("60 kill C\n"
                 "60 list 2 AB\n"
                 "70 revive C\n"
                 "70 C starts in term 1, voted A, until 340.354\n"
                 "70 list 2 AB joining C\n"
                 "499.354 list 3 ABC\n"
                 "2000\n");
    assert_int_equal(agreed(), A);
}

TEST(a_command_whose_effect_is_already_there_is_recorded_and_does_nothing) {
    led_by_a(QUORUM_MAJORITY, "");
    EXPECT_TRACE("60 kill C\n"
                 "60 C stops\n"
                 "60 kill C\n"
                 "60 pause B\n"
                 "60 B pauses\n"
                 "60 pause B\n"
                 "60 isolate A\n"
                 "60 isolate A\n"
                 "60 revive A\n"
                 "60 resume A C\n"
                 "60 pause C\n"
                 "60 note nothing\n");
}

TEST(a_paused_node_is_skipped_and_gets_its_messages_in_order_when_it_resumes) {
    led_by_a(QUORUM_ACTIVE, "pause skip");
    EXPECT_TRACE("60 pause C\n"
                 "60 C pauses\n"
                 "135 B skips C\n"
                 "241 B skips C\n"
                 "250\n");
    show("resume deliver");
    EXPECT_TRACE("250 resume C\n"
                 "250 C resumes\n"
                 "250 C gets A's heartbeat #15 from B\n"
                 "250 C gets A's heartbeat #20 from B\n"
                 "250\n");
}

TEST(a_leader_that_resumes_after_its_lease_steps_down_and_writes_nothing) {
    led_by_a(QUORUM_ACTIVE, "role");
    EXPECT_TRACE("60 pause A\n"
                 "303.354 B is candidate in term 2\n"
                 "330.354 B is leader in term 2\n"
                 "1000\n");
    show("role leader_write");
    EXPECT_TRACE("1000 resume A\n"
                 "1000 A is follower in term 1: its lease is over\n"
                 "1000\n");
}

TEST(a_leader_paused_between_its_lease_check_and_its_write_is_refused_by_the_fence) {
    led_by_a(QUORUM_ACTIVE, "pause leader_write write");
    EXPECT_TRACE("60 pause A before-write\n"
                 "112 A writes in term 1\n"
                 "112 A pauses\n"
                 "436.354 B writes in term 2\n"
                 "437.354 B passes in term 2\n"
                 "500 resume A\n"
                 "501 A bounces in term 1: the fence is at 2\n"
                 "501\n");
}

TEST(a_kill_discards_the_paused_write_and_an_early_resume_cancels_the_pause) {
    led_by_a(QUORUM_ACTIVE, "pause write");
    EXPECT_TRACE("60 pause A before-write\n"
                 "70 resume A\n"
                 "113 A passes in term 1\n"
                 "150 pause A before-write\n"
                 "218 A pauses\n"
                 "300 kill A\n"
                 "300 revive A\n"
                 "300 resume A\n"
                 "310\n");
}

TEST(a_message_on_a_link_that_is_cut_is_dropped_when_it_is_due) {
    ring_of(3, QUORUM_ACTIVE);
    EXPECT_TRACE("0 A campaigns\n"
                 "0 A sends A's pre-vote #1 to B\n"
                 "0 cut A B\n"
                 "0 heal\n"
                 "1 B drops A's pre-vote #1 from A, reason partition\n"
                 "1\n");
}

TEST(a_leader_in_the_minority_loses_its_lease_before_the_majority_elects) {
    led_by_a(QUORUM_ACTIVE, "role follow");
    EXPECT_TRACE("60 partition A | B C\n"
                 "268 A is follower in term 1: its lease is over\n"
                 "303.354 B is candidate in term 2\n"
                 "304.354 C follows B in term 2\n"
                 "330.354 B is leader in term 2\n"
                 "1000 heal\n"
                 "1047.354 A follows B in term 2\n"
                 "2000\n");
    assert_int_equal(agreed(), B);
}

TEST(a_lost_message_is_sent_and_dropped_and_a_copy_has_its_own_id) {
    led_by_a(QUORUM_ACTIVE, "send drop");
    EXPECT_TRACE("60 loss 100\n"
                 "109 A sends A's heartbeat #13 to B\n"
                 "109 A drops A's heartbeat #13 from A, reason loss\n"
                 "110 loss 0\n"
                 "110 duplicate 100\n"
                 "134 A sends A's heartbeat #14 to C\n"
                 "134 A sends A's heartbeat #15 to C, copy 14\n"
                 "134\n");
}

TEST(a_slower_clock_restates_vote_and_lease) {
    led_by_a(QUORUM_ACTIVE, ""); /* the remaining 208 of the lease now take 1/0.99 as long */
    EXPECT_TRACE("60 drift A -1%\n"
                 "60 A votes for A in term 1 until 275.51\n"
                 "60 A leases term 1 by ABC until 270.102, list 1\n");
}

TEST(without_an_active_list_a_down_node_is_found_by_its_timeout) {
    led_by_a(QUORUM_MAJORITY, "membership skip lease");
    EXPECT_TRACE("60 kill C\n");
    membership_init(&sim.network.membership, 3, &sim.network.config.timers,
                    sim.network.config.broken_rules);
    EXPECT_TRACE("129 B skips C\n"
                 "130 A leases term 1 by AB until 331\n"
                 "200\n");
}

/* A thread may poll late, but the events must still carry the time at which the change was due. */
TEST(a_list_without_events_changes_at_the_time_when_that_was_due) {
    ring_of(5, QUORUM_MAJORITY);
    run_until(MS(60));
    command("kill D E");
    const int64_t due_us = membership_next_change_us(&sim.network.membership);
    EXPECT_TEXT(letters(sim.network.membership.members).data, "ABCE");
    assert_uint_in_range(due_us, MS(61), MS(1000));
    sim.network.now_us = due_us + MS(5);
    network_run_timers(&sim.network, A);
    EXPECT_TEXT(letters(sim.network.membership.members).data, "ABC");
    assert_int_equal(sim.network.membership.changed_us, due_us);
}

/* ---- invariants of all messages ---- */

static int drops[DROP_COUNT];

static void match_drop(const struct event *event) {
    static struct event sent[2000];
    if (event->kind == EVENT_SEND) {
        assert_true(event->id < COUNT_OF(sent) && sent[event->id - 1].id == event->id - 1);
        sent[event->id] = *event;
    }
    if (event->kind != EVENT_DROP)
        return;
    const struct event *send = &sent[event->id];
    assert_true(event->id > 0 && send->id == event->id && send->to == event->to);
    assert_true(send->origin == event->origin && send->message == event->message);
    drops[event->drop_reason]++;
}

/* This includes a node that is alone on its ring and sends nothing. */
TEST(every_dropped_message_was_sent) {
    ring_of(3, QUORUM_ACTIVE);
    on_event = match_drop;
    command("loss 20");
    run_for(MS(1000));
    command("kill A B C");
    run_for(MS(1000));
    command("revive B");
    run_for(MS(1000));
    assert_true(drops[DROP_LOSS] > 0);
}

static void count_drop(const struct event *event) {
    if (event->kind == EVENT_DROP)
        drops[event->drop_reason]++;
}

TEST(messages_beyond_the_channel_capacity_are_dropped_as_full) {
    ring_of(10, QUORUM_ACTIVE);
    on_event = count_drop;
    command("delay 100s");
    command("duplicate 100");
    while (drops[DROP_FULL] == 0)
        assert_true(sim_step(&sim, MS(90000), &sink));
    assert_int_equal(sim.frame_count, SIM_FRAMES_MAX);
}

static uint64_t last_delivered[NODES_MAX][NODES_MAX];

static void check_order(const struct event *event) {
    if (event->kind != EVENT_DELIVER)
        return;
    assert_true(event->id > last_delivered[event->from][event->to]);
    last_delivered[event->from][event->to] = event->id;
}

TEST(a_link_keeps_its_order_also_to_a_node_that_was_paused) {
    prepare(config_of(5, QUORUM_ACTIVE, (struct timers){}), 0);
    on_event = check_order;
    sim_start(&sim, &sink);
    command("pause C");
    run_for(MS(400));
    command("resume C");
    run_for(MS(1000));
    assert_int_not_equal(agreed(), NODE_NONE);
}

/* The checkers see only the events. */
TEST(the_events_show_who_leads_and_who_agrees) {
    int with_leader = 0, without = 0;
    ring_of(5, QUORUM_ACTIVE);
    FOR_EACH (fault, "note none", "pause A", "resume A", "isolate B", "kill C", "heal", "revive C",
              "drift D 1000") {
        command(fault);
        for (int ms = 0; ms < 1000; ms++) {
            run_for(MS(1));
            const struct node_set awake = state_running(&seen);
            const uint8_t shown = state_agreed_leader(&seen, awake, sim.network.now_us);
            assert_int_equal(set_has(awake, shown) ? shown : NODE_NONE, agreed());
            for (uint8_t node = 0; node < 5; node++) {
                const bool has_lease = state_is_leader(&seen, node, sim.network.now_us);
                assert_int_equal(has_lease && set_has(awake, node), leads(node));
            }
            with_leader += agreed() != NODE_NONE;
            without += agreed() == NODE_NONE;
        }
    }
    assert_true(with_leader > 1000 && without > 100);
}

/* ---- a seed gives the same bytes with every compiler and optimization level ---- */

static struct trace_header header = { .subject = &subject_builtin,
                                      .tool_version = "ringleader",
                                      .engine = ENGINE_SIM,
                                      .seed = 42,
                                      .ring = { A, C, B, D, E } };
static struct text jsonl;

static void write_event(const struct event *event) {
    struct event numbered = *event;
    numbered.seq = seen.event_count + 1;
    jsonl_write_event(&numbered, &header, &jsonl);
    text_append(&jsonl, "\n");
}

enum { TRACE_BYTES = 400000 };

static void run_every_command(char out[TRACE_BYTES]) {
    header.cluster = config_of(5, QUORUM_ACTIVE, (struct timers){});
    elect_set_ring(&header.cluster, header.ring, 5);
    jsonl = text_init(out, TRACE_BYTES);
    jsonl_write_header(&header, &jsonl);
    text_append(&jsonl, "\n");
    prepare(header.cluster, header.seed);
    on_event = write_event;
    sim_start(&sim, &sink);
    FOR_EACH (line, "3.5 duplicate 30", "150 drift B 10000", "150 drift C -10000",
              "300 pause A before-write", "900 reorder 20", "900 loss 10 C > D", "1500 resume A",
              "1600 partition A B | C D E", "2500 heal", "2600 kill C", "2700 cut D > E",
              "2750 pause B", "2900 delay 12500us", "3000 isolate A", "3100 revive C",
              "3100 resume B", "3200 heal D E", "3300 heal", "3400 delay 0", "4200 note the end") {
        char *rest = text_temp("%s", line);
        run_until(next_time(&rest));
        command(rest);
    }
    assert_false(jsonl.truncated);
}

static char one[TRACE_BYTES], other[TRACE_BYTES];

TEST(the_trace_of_seed_42_matches_the_golden_file) {
    const char *path = "tests/data/sim_seed42.jsonl";
    const bool updates = getenv("GOLDEN_UPDATE") != NULL;
    FILE *file = fopen(path, updates ? "w+" : "r");
    assert_non_null(file);
    run_every_command(one);
    if (updates)
        fputs(one, file);
    rewind(file);
    other[fread(other, 1, TRACE_BYTES - 1, file)] = '\0';
    assert_int_equal(fclose(file), 0);

    size_t line = 1, at = 0;
    while (one[at] != '\0' && one[at] == other[at])
        line += one[at++] == '\n';
    if (one[at] != other[at])
        fail_msg("%s:%zu differs (`make golden` rewrites it)", path, line);
}
