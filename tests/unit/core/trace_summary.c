/* Tests the summary metrics of hand-written traces, and the intervals that they are computed
 * from. */
#include "core/trace/state_fold.h"
#include "core/trace/summary.h"
#include "runtime/session/subject_program.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

#include "core/trace/state.h"

#include "unit/test.h"
#include "unit/trace_fixture.h"

static struct state cluster;
static struct summary_intervals intervals;
static uint64_t failovers_reported;
static char output[400];
static struct text output_text;
static int64_t sum_us[SUMMARY_TIME_METRIC_COUNT];

static void on_interval(struct summary_intervals *self, const struct summary_interval *interval) {
    sum_us[interval->metric] += interval->until_us - interval->from_us;
    text_appendf(&output_text, "%s%s %d-%d", output_text.length > 0 ? ", " : "",
                 summary_info[interval->metric].name, (int)(interval->from_us / US_PER_MS),
                 (int)(interval->until_us / US_PER_MS));
}

/* Prints a completed failover along with the intervals. */
static void print_failover(int64_t t_us) {
    const struct availability now = state_availability(&cluster, t_us);
    const struct failover *last = &now.failovers.last;
    if (!state_is_ready(&cluster) || now.failovers.count <= failovers_reported)
        return;

    failovers_reported = now.failovers.count;
    on_interval(&intervals, &(struct summary_interval){ SUMMARY_FAILOVER, last->from_us,
                                                        last->from_us + last->length_us });
}

static void fold(const struct event *event) {
    print_failover(event->t_us);
    summary_intervals_advance(&intervals, &cluster, event->t_us);
    state_apply_event(&cluster, event);
}

/* Creates three nodes of this subject, none of which is running yet. */
static void begin(const struct subject *subject, bool has_clients) {
    trace_begin_programs(fold);
    trace.header.subject = subject;
    system_setup(&trace.header)->has_clients = has_clients;
    trace.header.cluster.timers.vote_timeout_us = MS(100);
    state_init(&cluster, &trace.header);

    intervals = (struct summary_intervals){ .put = on_interval };
    failovers_reported = 0;
    output_text = text_init(output, sizeof output);
    memset(sum_us, 0, sizeof sum_us);
}

/* Reports the writes that `node` acknowledged or lost in a range of milliseconds. */
static void put_writes(enum system_event_kind kind, uint8_t node, bool by_leader, int from_ms,
                       int until_ms) {
    struct event event = blank_system_event(kind, node);
    system_event(&event)->by_leader = by_leader;
    system_event(&event)->write_count = 10;
    event.span_from_us = MS(from_ms);
    event.span_until_us = MS(until_ms) - 1;
    fold(&event);
}

/* Accepts the lines of trace_fixture.h, and also `numbers`, `store`, `claims`, `intervals` (which
 * ends the run), `ready` and `checked`. */
static void step(const char *line, struct text *out) {
    line = consume_time(line);
    if (text_equal(line, "numbers")) {
        const struct summary summary = summary_of(&cluster, trace.now_us);
        summary_describe(&summary, SUMMARY_ASCII | SUMMARY_WITH_LOST, out);
    } else if (text_equal(line, "store")) {
        struct summary store;
        assert_true(summary_of_store(&cluster, trace.now_us, &store));
        summary_describe_store(&store, SUMMARY_ASCII, out);
    } else if (text_equal(line, "claims")) {
        const struct summary summary = summary_of(&cluster, trace.now_us);
        text_append(out, summary_has_excess_claims(&summary) ? "hidden: " : "plain: ");
        summary_describe_claims(&summary, out);
    } else if (text_equal(line, "intervals")) {
        print_failover(trace.now_us);
        summary_intervals_end(&intervals, &cluster, trace.now_us);
        text_append(out, output);
    } else if (text_equal(line, "ready") || text_equal(line, "checked")) {
        struct event event = line[0] == 'r' ? blank_event(EVENT_READY, NODE_NONE)
                                            : blank_system_event(SYSTEM_EVENT_READ, NODE_NONE);
        system_event(&event)->checked_until_us = trace.now_us;
        fold(&event);
    } else if (*line != '\0') {
        put_line(line);
    }
}

static void put_store_role(uint8_t node, const char *role) {
    struct event event = blank_event(EVENT_ROLE, node);
    text_copy(event.role_name, sizeof event.role_name, role);
    fold(&event);
}

TEST(a_store_has_its_own_metrics_and_an_instance_does_not_connect_its_sides) {
    begin(&subject_service, true);
    trace.header.cluster.node_count = 4;
    system_setup(&trace.header)->store_node_count = 3;
    system_setup(&trace.header)->works[0] = 'x';
    state_init(&cluster, &trace.header);

    SCRIPT(step, "0 ABCD starts\n");
    put_store_role(1, "store-leader");
    SCRIPT(step, "0 ready\n1000 cut B C\n1000 cut B D\n3000\n");
    put_store_role(2, "store-leader");
    SCRIPT(step, "5000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, false, 0, 5000);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 2, false, 3000, 5000);
    put_store_role(1, "store");
    SCRIPT(step, "5000 store => the store: failover 2.0 s, no downtime so far, split brain 2.0 s, "
                 "lost writes not checked\n");

    put_writes(SYSTEM_EVENT_LOST, 1, false, 1000, 5000);
    SCRIPT(step,
           "5000 store => the store: failover 2.0 s, downtime 2.0 s, split brain 2.0 s, 10 of "
           "20 acknowledged writes lost\n");
}

/* A, B and C are primaries from the start.  With four nodes, D is of this kind. */
static void begin_primaries(uint8_t nodes, enum kind kind) {
    begin(&subject_system, true);
    trace.header.cluster.node_count = nodes;
    trace.header.programs.kinds.declared[kind] = set_intersect(set_of(3), set_all(nodes));
    text_copy(trace.header.programs.leader_mode, sizeof trace.header.programs.leader_mode, "many");
    state_init(&cluster, &trace.header);
    if (nodes > 3)
        SCRIPT(step, "0 D starts\n");
    SCRIPT(step, "0 ABC starts\n0 ABC leads\n0 ready\n");
}

TEST(primaries_that_reach_each_other_have_no_split_brain_and_no_failover) {
    begin_primaries(3, KIND_MEMBER);
    SCRIPT(step, "1000 cut A B\n3000 A stops\n4000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, true, 0, 3000);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, true, 0, 4000);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 2, true, 0, 4000);
    SCRIPT(step, "4000 checked\n"
                 "4000 numbers => no failover, no downtime, no split brain, no lost writes\n"
                 "4000 BC stops\n"
                 "4100 numbers => no new leader, no downtime, no split brain, no lost writes\n");
}

TEST(a_write_that_a_primary_acknowledges_just_after_its_partition_is_no_split_brain) {
    begin_primaries(3, KIND_MEMBER);
    SCRIPT(step, "1000 partition A\n4000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, false, 0, 1200);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, false, 0, 4000);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 2, false, 0, 4000);
    SCRIPT(step, "4000 checked\n"
                 "4000 numbers => no failover, no downtime, no split brain, no lost writes\n");
}

TEST(whether_a_blocked_port_has_parted_primaries_is_not_known) {
    begin_primaries(3, KIND_MEMBER);
    SCRIPT(step, "1000 block A port 4567\n3000 heal\n4000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, true, 0, 4000);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, true, 0, 4000);
    assert_int_equal(summary_of(&cluster, trace.now_us).split_brain_us, SUMMARY_UNMEASURED);
}

TEST(a_failover_counts_from_a_blocked_port_unless_the_leader_is_killed_later) {
    for (int is_killed = 0; is_killed < 2; is_killed++) {
        begin(&subject_system, false);
        SCRIPT(step, "0 ABC starts\n0 ready\n100 A leads term 1\n1000 block A port 2380\n");
        SCRIPT(step, is_killed ? "20000 kill A\n20000 A stops\n" : "20000\n");
        SCRIPT(step, "21000 B leads term 2\n");
        assert_int_equal(summary_of(&cluster, trace.now_us).failover_us,
                         is_killed ? MS(1000) : MS(20000));
    }
}

TEST(an_arbiter_connects_two_primaries_and_a_proxy_does_not) {
    const enum kind kinds[] = { KIND_ARBITER, KIND_PROXY };
    for (size_t i = 0; i < COUNT_OF(kinds); i++) {
        begin_primaries(4, kinds[i]);
        SCRIPT(step, "1000 C stops\n1000 cut A B\n3000 heal\n4000\n");
        put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, false, 0, 4000);
        put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, false, 0, 4000);
        assert_int_equal(summary_of(&cluster, trace.now_us).split_brain_us,
                         kinds[i] == KIND_PROXY ? MS(1500) : 0);
    }
}

TEST(the_first_election_is_no_downtime_and_a_lost_leader_differs_from_one_that_stayed) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC starts\n"
                 "90 numbers  => no leader was elected\n"
                 "100 A leads term 1\n"
                 "200 numbers => no failover, no downtime, no split brain\n"
                 "200 A stops\n"
                 "250 numbers => no new leader, downtime 50 ms "
                 "(ongoing when the run ended), no split brain\n"
                 "260 A starts\n"
                 "270 A leads term 2\n"
                 "300 numbers => no failover, downtime 70 ms, no split brain\n");
}

TEST(downtime_is_the_total_and_failover_the_longest) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC starts\n"
                 "10 A leads term 1\n"
                 "100 A stops\n"
                 "180 B leads term 2\n"
                 "190 A starts\n"
                 "300 B pauses\n"
                 "330 C leads term 3\n"
                 "400 numbers   => failover 80 ms, downtime 110 ms, no split brain\n"
                 "400 intervals => failover 100-180, downtime 100-180, failover 300-330, "
                 "downtime 300-330\n");
}

TEST(a_slower_election_after_the_repair_is_not_the_failover_of_the_fault) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC start\n"
                 "10 A leads term 1\n"
                 "1000 A stops\n"
                 "1300 B leads term 2\n"
                 "2000 A starts\n"
                 "5000 B is follower\n"
                 "7000 C leads term 3\n"
                 "8000 numbers => failover 300 ms, downtime 2.3 s, no split brain\n");
}

/* B takes over from A at 1300 ms.  The election timeout is 100 ms. */
static void fail_over_to_b(void) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC start\n10 A leads term 1\n1000 A stops\n1300 B leads term 2\n");
}

TEST(a_failover_ends_with_the_leader_that_lasts) {
    fail_over_to_b();
    SCRIPT(step, "1700 B is follower\n"
                 "1800 numbers => failover 300 ms, [...]\n"
                 "2200 numbers => failover >1.2 s, downtime 800 ms (ongoing [...]\n"
                 "2300 revive A\n"
                 "4000 C leads term 3\n"
                 "5000 numbers => failover 3.0 s, downtime 2.6 s, no split brain\n");
    assert_int_equal(summary_of(&cluster, trace.now_us).failover_count, 1);

    fail_over_to_b();
    SCRIPT(step, "1390 B is follower\n"
                 "1400 B leads term 3\n"
                 "5000 numbers => failover 400 ms, [...]\n");
}

TEST(a_fault_or_a_failback_does_not_extend_the_failover_before_it) {
    fail_over_to_b();
    SCRIPT(step, "1310 kill B\n1310 B stops\n1510 C leads term 3\n"
                 "5000 numbers => failover 300 ms, [...]\n");

    fail_over_to_b();
    SCRIPT(step, "1310 revive A\n1310 A starts\n1390 B is follower\n1400 A leads term 3\n"
                 "5000 numbers => failover 300 ms, [...]\n");
}

TEST(a_stale_leader_in_a_minority_neither_serves_nor_is_a_split_brain) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC starts\n"
                 "10 A leads term 1\n"
                 "100 isolate A\n"
                 "160 B leads term 2\n"
                 "500 numbers => failover 60 ms, downtime 60 ms, no split brain\n");
    assert_int_equal(summary_of(&cluster, MS(500)).claim_overlap_us, MS(340));
}

TEST(a_leader_with_a_lease_serves_until_that_expires) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC starts\n"
                 "10 A leads term 1 until 200\n"
                 "100 isolate A\n"
                 "170 B leads term 2 until 300\n"
                 "350 numbers   => failover 70 ms, downtime 50 ms "
                 "(ongoing when the run ended), split brain 30 ms\n"
                 "350 intervals => failover 100-170, downtime 300-350, split brain 170-200\n");
}

TEST(a_failover_begins_at_a_reset_of_the_leader_or_when_its_store_returns_empty) {
    begin(&subject_system, false);
    SCRIPT(step, "0 ABC start\n"
                 "0 ready\n"
                 "0 C is store\n"
                 "10 A leads\n"
                 "100 reset C A\n"
                 "120 reset B C\n"
                 "150 A is follower\n"
                 "170 B leads\n"
                 "900 C stops\n"
                 "900 wipe C\n"
                 "1000 C starts\n"
                 "1030 B is follower\n"
                 "1040 A leads\n"
                 "1100 intervals => failover 100-170, downtime 150-170, failover 1000-1040, "
                 "downtime 1030-1040\n");
}

TEST(a_fault_that_the_leader_survived_does_not_begin_a_later_failover) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC starts\n"
                 "10 A leads term 1\n"
                 "20 isolate A\n"
                 "30 heal\n"
                 "40 isolate C\n"
                 "900 A is follower in term 1\n"
                 "925 B leads term 2\n"
                 "950 numbers => failover 25 ms, downtime 35 ms, no split brain\n");
}

TEST(a_new_lease_does_not_undo_the_fault_that_affected_the_leader) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC start\n"
                 "10 A leads term 1 until 200\n"
                 "100 isolate A\n"
                 "200 A leads term 1 until 400\n"
                 "350 B leads term 2 until 900\n"
                 "500 numbers => failover 250 ms, no downtime, split brain 50 ms\n");
}

TEST(an_isolated_follower_that_claims_to_lead_has_not_taken_over) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC start\n"
                 "10 A leads\n"
                 "100 isolate B\n"
                 "150 B leads\n"
                 "200 heal\n"
                 "210 B is follower\n"
                 "300 numbers => no failover, no downtime, split brain 60 ms\n"
                 "400 A stops\n"
                 "430 C leads\n"
                 "500 numbers => failover 30 ms, downtime 30 ms, split brain 60 ms\n");
}

TEST(a_leader_that_is_left_in_a_minority_is_affected_from_then_on) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC start\n"
                 "10 A leads\n"
                 "100 isolate C\n"
                 "150 C leads\n"
                 "200 A stops\n"
                 "260 B leads\n"
                 "300 intervals => failover 200-260, split brain 150-200, split brain 260-300\n");
}

TEST(an_interval_that_begins_as_the_run_ends_is_counted) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC start\n"
                 "10 A leads\n"
                 "100 A stops\n"
                 "100 numbers => no new leader, no leader at the end, "
                 "no split brain\n"
                 "150 B leads\n"
                 "200 C leads\n"
                 "200 numbers => failover 50 ms, downtime 50 ms, "
                 "split brain 0 s (ongoing when the run ended)\n");
}

TEST(the_end_of_a_split_brain_is_no_failover) {
    begin(&subject_program, false);
    SCRIPT(step, "0 ABC starts\n"
                 "10 A leads\n"
                 "100 isolate A\n"
                 "150 B leads\n"
                 "900 heal\n"
                 "910 B is follower\n"
                 "999 intervals => failover 100-150, split brain 150-910\n");
}

TEST(without_clients_it_is_unknown_whether_two_claimants_of_a_real_system_act) {
    begin(&subject_system, false);
    SCRIPT(step, "0 ABC starts\n"
                 "10 A leads\n"
                 "20 numbers  => no leader was elected\n"
                 "50 ready\n"
                 "100 isolate A\n"
                 "140 numbers => no failover, no downtime, no split brain\n"
                 "150 B leads\n"
                 "200 numbers => failover 50 ms, no downtime, split brain not measured\n");
}

/* A is isolated at 1 s, and B leads from 3 s on.  The clients cannot name a leader. */
static void partition_a_system(int a_writes_until_ms) {
    begin(&subject_system, true);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n1000 isolate A\n3000 B leads\n6000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, false, 0, a_writes_until_ms);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, false, 3500, 6000);
}

TEST(with_clients_a_claimant_that_acknowledges_nothing_is_no_split_brain) {
    partition_a_system(1000);
    SCRIPT(step, "6000 numbers => failover 2.0 s, downtime 2.5 s so far, no split brain, "
                 "lost writes not measured\n"
                 "6000 checked\n"
                 "6000 numbers => failover 2.0 s, downtime 2.5 s, no split brain, no lost writes\n"
                 "6000 isolate B\n"
                 "6001 heal\n"
                 "6001 numbers => failover 2.0 s, downtime 2.5 s so far, no split brain, "
                 "lost writes not measured\n");
}

TEST(an_outage_of_the_clients_that_has_not_ended_is_marked) {
    partition_a_system(1000);
    SCRIPT(step,
           "6000 checked\n"
           "8000 numbers => failover 2.0 s, downtime 4.5 s (ongoing when the run ended)[...]\n");
    struct summary summary = summary_of(&cluster, MS(8000));
    assert_string_equal(summary_cell(&summary, SUMMARY_DOWNTIME).data, "4.5 s+");
    assert_string_equal(summary_longest_outage(&summary).data, "2.5 s");

    summary = summary_of(&cluster, MS(16000));
    assert_string_equal(summary_longest_outage(&summary).data, "at least 10.0 s");
}

TEST(writes_on_both_sides_are_a_split_brain_and_lost_ones_are_downtime) {
    partition_a_system(6000);
    SCRIPT(step, "6000 numbers => failover 2.0 s, no downtime so far, split brain 2.5 s "
                 "(ongoing when the run ended), lost writes not measured\n");
    put_writes(SYSTEM_EVENT_LOST, 0, false, 1000, 6000);
    SCRIPT(step,
           "6000 numbers => failover 2.0 s, downtime 2.5 s, split brain 2.5 s "
           "(ongoing when the run ended), 10 lost writes\n"
           "6000 intervals => failover 1000-3000, downtime 999-3500, split brain 3500-6000\n");
}

/* For length_ms, A and B each acknowledge single writes with these periods; 0 means none. */
static void write_every(int a_ms, int b_ms, bool by_leader, int length_ms) {
    const int from_ms = (int)(trace.now_us / US_PER_MS);
    for (int ms = 1; ms <= length_ms; ms++) {
        trace.now_us = MS(from_ms + ms);
        const bool is_a = a_ms > 0 && ms % a_ms == 50, is_b = b_ms > 0 && ms % b_ms == 150;
        if (is_a || is_b)
            put_writes(SYSTEM_EVENT_ACKNOWLEDGED, is_b, by_leader, from_ms + ms - 1, from_ms + ms);
    }
}

static int64_t split_brain_ms(void) {
    return summary_of(&cluster, trace.now_us).split_brain_us / US_PER_MS;
}

static void isolate_the_leader(void) {
    begin(&subject_system, true);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n1000 isolate A\n");
}

static void check_two_writers(int a_ms, int b_ms, bool by_leader) {
    write_every(a_ms, b_ms, by_leader, 10000);
    assert_uint_in_range(split_brain_ms(), 7800, 10000);
}

TEST(split_brain_does_not_depend_on_the_write_rate) {
    static const int periods_ms[] = { 200, 700, 2000, 3000 };
    for (size_t a = 0; a < COUNT_OF(periods_ms); a++) {
        for (size_t b = 0; b < COUNT_OF(periods_ms); b++) {
            for (int by_leader = 0; by_leader < 2; by_leader++) {
                isolate_the_leader();
                SCRIPT(step, "3000 B leads\n");
                check_two_writers(periods_ms[a], periods_ms[b], by_leader);
            }

            isolate_the_leader(); /* only the clients know that B leads */
            check_two_writers(periods_ms[a], periods_ms[b], true);

            begin_primaries(3, KIND_MEMBER);
            SCRIPT(step, "1000 partition A\n3000\n");
            check_two_writers(periods_ms[a], periods_ms[b], false);
        }
    }
}

TEST(a_slow_split_brain_outlasts_its_partition_and_the_spans_that_are_retained) {
    isolate_the_leader();
    SCRIPT(step, "3000 B leads\n");
    write_every(3000, 3000, false, 9000);
    SCRIPT(step, "12000 heal\n");
    write_every(3000, 3000, false, 300000);
    assert_uint_in_range(split_brain_ms(), 300000, 309000);
}

TEST(slow_writes_across_repeated_failovers_are_no_split_brain) {
    begin(&subject_system, true);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n");
    for (int ms = 0; ms < 30000; ms += 6000) {
        /* Each successor acknowledges its first write before a poll shows its role. */
        write_every(700, 0, true, 2800);
        write_every(0, 700, true, 200);
        SCRIPT(step, short_format("%d A is follower\n", ms + 3000).data);
        SCRIPT(step, short_format("%d B leads\n", ms + 3000).data);
        write_every(0, 700, true, 2800);
        write_every(700, 0, true, 200);
        SCRIPT(step, short_format("%d B is follower\n", ms + 6000).data);
        SCRIPT(step, short_format("%d A leads\n", ms + 6000).data);
    }

    assert_int_equal(split_brain_ms(), 0);
}

TEST(one_late_answer_of_a_stale_leader_is_only_an_instant) {
    isolate_the_leader();
    write_every(700, 0, true, 1000);
    SCRIPT(step, "3000 B leads\n");
    write_every(0, 700, true, 10000);
    write_every(10000, 700, true, 10000);
    assert_int_equal(split_brain_ms(), 1);
}

TEST(the_intervals_add_up_even_when_the_state_has_forgotten_old_writes) {
    begin(&subject_system, true);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n");
    for (int i = 0; i < 3 * WRITE_SPANS_MAX; i++) {
        trace.now_us = MS(2000 * i + 1000);
        put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, true, 2000 * i, 2000 * i + 1000);
        put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, true, 2000 * i + 900, 2000 * i + 1000);
    }

    const struct summary summary = summary_of(&cluster, trace.now_us);
    summary_intervals_end(&intervals, &cluster, trace.now_us);
    assert_int_equal(summary.split_brain_us, trace.now_us - MS(900));
    assert_int_equal(sum_us[SUMMARY_SPLIT_BRAIN], summary.split_brain_us);
    assert_true(summary.downtime_us >= (3 * WRITE_SPANS_MAX - 1) * MS(1000));
    assert_int_equal(sum_us[SUMMARY_DOWNTIME], summary.downtime_us);
}

/* A leads a real system with clients, and from 1 s on B claims to lead as well. */
static void begin_two_claims(void) {
    begin(&subject_system, true);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n950 crash-manager A\n1000 B leads\n");
}

TEST(two_claims_are_reported_if_neither_polling_nor_the_split_brain_explains_them) {
    begin_two_claims();
    SCRIPT(step, "1400 claims => plain: two nodes claimed to lead for 400 ms\n5000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, true, 0, 5000);
    SCRIPT(step, "5000 claims => hidden: two nodes claimed to lead for 4.0 s, but were not both "
                 "seen to acknowledge writes\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, true, 1200, 5000);
    SCRIPT(step,
           "5000 claims => plain: two nodes claimed to lead for 4.0 s\n"
           "8000 claims => hidden: two nodes claimed to lead for 7.0 s, longer than both were "
           "seen to acknowledge writes\n");
}

TEST(the_time_after_a_deliberate_separation_of_two_leaders_is_not_measured) {
    begin_two_claims();
    SCRIPT(step, "5000\n");
    struct event separation = blank_event(EVENT_COMMAND, NODE_NONE);
    separation.command = command_note(NOTE_SEPARATED, "in any words");
    fold(&separation);
    SCRIPT(step, "7000\n");
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 0, true, 0, 7000);
    put_writes(SYSTEM_EVENT_ACKNOWLEDGED, 1, true, 5500, 7000);
    SCRIPT(step, "7000 B is follower\n9000 C leads\n12000 checked\n"
                 "12000 numbers => failover 50 ms, no downtime, no split brain, no lost writes\n"
                 "12000 claims => hidden: two nodes claimed to lead for 4.0 s, [...]\n");
}

TEST(a_failover_begins_at_the_cut_of_any_link_of_the_leader_unless_another_fault_follows) {
    begin(&subject_system, false);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n1000 cut A > B\n7800 C leads\n"
                 "9000 A is follower\n9000 numbers => failover 6.8 s, [...]\n");

    begin(&subject_system, false);
    SCRIPT(step, "0 ABC starts\n0 A leads\n0 ready\n1000 cut A > B\n6000 loss 50%\n"
                 "7000 A is follower\n7800 C leads\n7800 numbers => failover 800 ms, [...]\n");
}
