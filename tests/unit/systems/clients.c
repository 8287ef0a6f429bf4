/* Tests that an acknowledged write is reported as lost exactly if it is lost, and that write pauses
 * are measured correctly. */
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"
#include "systems/workload/lookups.h"

#include "unit/test.h"

enum { A, B, NUMBERS = 20000 };

static struct clients clients;
static struct writes writes;
static struct stale_reads stale;
static bool stored[NUMBERS];
static int events;
static uint8_t leader;

static void put(struct event_sink *sink, const struct event *event) {
    writes_handle_event(&writes, event);
    stale_handle_event(&stale, event);
    events++;
}

static void start(uint8_t first_leader) {
    static struct event_sink sink = { put };
    clients_free(&clients);
    stale = (struct stale_reads){};
    clients = (struct clients){ .sink = &sink };
    leader = first_leader;
    memset(stored, 0, sizeof stored);
    writes =
        (struct writes){ .read_back_until_us = TIME_DISTANT_PAST, .read_requested_us = TIME_NEVER };
    put(&sink, &(struct event){ .kind = EVENT_READY });
}

/* For `ms`, A and B each get ten writes per second.  They acknowledge and keep them, acknowledge
 * and lose them, or refuse them. */
enum write_handling { KEEPS, LOSES, REFUSES };

static void write_for(int ms, enum write_handling a, enum write_handling b) {
    for (; ms > 0; ms -= WRITE_INTERVAL_US / US_PER_MS) {
        clients.now_us += WRITE_INTERVAL_US;
        for (uint8_t node = A; node <= B; node++) {
            const enum write_handling write_handling = node == A ? a : b;
            stored[clients_begin_write(&clients, node)] = write_handling == KEEPS;
            clients_complete_write(&clients, node, write_handling != REFUSES, node);
        }
        events = 0;
        clients_emit_events(&clients);
        assert_uint_in_range(events, 0, CLIENTS_EVENTS_MAX);
    }
}

/* Runs the read-backs that are due.  B has only the writes before number `b_has`. */
static void read_back(uint64_t b_has, bool succeeds) {
    const struct node_set asked = clients_begin_reads(&clients, set_all(2), set_of(leader));
    for (uint8_t node = A; node <= B; node++) {
        if (!set_has(asked, node))
            continue;
        for (uint64_t n = 0; n < (node == B ? b_has : NUMBERS); n++) {
            if (stored[n])
                clients_record_found(&clients, node, n);
        }
        clients_complete_read(&clients, node, succeeds);
    }
}

static void request_read(void) {
    clients_request_read(&clients);
    write_for(2000, REFUSES, KEEPS);
}

static const char *cost_since(int64_t from_s) {
    static char bytes[200];
    const struct write_metrics cost = writes_metrics(&writes, from_s * US_PER_S, clients.now_us);
    return text_format(bytes, sizeof bytes, "longest pause %s, all %s, two leaders %s",
                       short_seconds(cost.longest_gap_us).data,
                       short_seconds(cost.downtime_us).data,
                       short_seconds(cost.split_brain_us).data);
}

TEST(an_old_master_loses_the_writes_that_it_acknowledges_while_isolated) {
    struct text report = text_local(200);
    start(A);
    write_for(5000, KEEPS, REFUSES);
    write_for(3000, LOSES, REFUSES);
    write_for(10000, LOSES, KEEPS);
    EXPECT_TEXT(cost_since(0), "longest pause 0.0 s, [...]"); /* no loss is known yet */
    for (int twice = 0; twice < 2; twice++) {
        request_read();
        read_back(NUMBERS, true);
        write_for(100, REFUSES, KEEPS);
    }
    writes_describe(&writes, &report);
    EXPECT_TEXT(report.data,
                "322 acknowledged, 130 of them lost, written to A from 5.1 s to 18.0 s");
    EXPECT_TEXT(cost_since(0), "longest pause 3.0 s, all 3.0 s, two leaders 9.9 s");
    EXPECT_TEXT(cost_since(9), "longest pause 0.0 s, [...]");
    assert_int_equal(writes_outcome(&writes, A, 0, 5 * US_PER_S), WRITES_DURABLE);
    assert_int_equal(writes_outcome(&writes, A, 0, 6 * US_PER_S), WRITES_LOST);
    assert_int_equal(writes_outcome(&writes, B, 0, 6 * US_PER_S), WRITES_NONE);
}

TEST(writes_missing_on_a_primary_that_lags_behind_another_are_not_lost) {
    start(A);
    clients.is_multi_primary = true;
    write_for(5000, KEEPS, KEEPS);
    clients_request_read(&clients);
    write_for(2000, KEEPS, KEEPS);

    /* B has all its own writes, but none of A's yet. */
    assert_true(set_has(clients_begin_reads(&clients, set_of(B), set_all(2)), B));
    for (size_t n = 1; n <= clients.count; n++) {
        if (clients.writes[n - 1].node == B)
            clients_record_found(&clients, B, n);
    }
    clients_complete_read(&clients, B, true);

    write_for(1000, KEEPS, KEEPS);
    assert_int_equal(writes.read_back_until_us, TIME_DISTANT_PAST);
    read_back(NUMBERS, true);
    write_for(100, KEEPS, KEEPS);
    assert_int_equal(writes.read_back_until_us, 6 * US_PER_S);
    assert_int_equal(writes.lost, 0);
}

TEST(writes_missing_on_a_lagging_replica_are_not_lost) {
    start(A);
    write_for(5000, REFUSES, KEEPS);
    request_read();
    read_back(10, true);
    write_for(1000, REFUSES, KEEPS);
    assert_int_equal(writes.read_back_until_us, TIME_DISTANT_PAST);
    write_for(15000, REFUSES, KEEPS);
    assert_int_equal(writes.read_back_until_us, 6 * US_PER_S);
    assert_int_equal(writes.lost, 0);
}

TEST(writes_missing_on_the_leader_are_lost) {
    start(B);
    write_for(5000, REFUSES, KEEPS);
    request_read();
    read_back(0, true);
    write_for(16000, REFUSES, KEEPS);
    assert_int_equal(writes.lost, 60);
}

TEST(of_two_leaders_that_are_read_apart_only_the_more_complete_one_counts) {
    for (uint64_t a_lacks = 0; a_lacks <= 3; a_lacks += 3) {
        start(A);
        write_for(5000, KEEPS, KEEPS);
        clients_read_separately(&clients, set_all(2));
        clients_request_read(&clients);
        memset(stored + 1, false, a_lacks);

        for (int i = 0; i < 200 && writes.read_back_until_us < 0; i++) {
            clients.now_us += WRITE_INTERVAL_US;
            read_back(91, true);
            clients_emit_events(&clients);
        }

        assert_int_equal(writes.node[A].missing.count, a_lacks);
        assert_int_equal(writes.node[B].missing.count, a_lacks + 10);
        assert_int_equal(writes.lost, a_lacks);
    }
}

TEST(a_service_that_stores_nothing_is_not_considered_lagging) {
    start(A);
    write_for(1000, LOSES, REFUSES);
    clients_request_read(&clients);
    for (int i = 0; i < 200; i++) {
        write_for(100, LOSES, REFUSES);
        read_back(NUMBERS, true);
    }
    assert_int_equal(writes.lost, 170);
}

TEST(a_read_that_fails_or_is_interrupted_proves_nothing) {
    start(A);
    write_for(1000, LOSES, REFUSES);
    request_read();
    for (int i = 0; i < 400; i++) {
        read_back(NUMBERS, false);
        write_for(100, REFUSES, KEEPS);
    }
    write_for(1000, REFUSES, KEEPS);
    read_back(NUMBERS, true);
    request_read();
    assert_int_equal(writes.lost, 0);
    read_back(NUMBERS, true);
    write_for(100, REFUSES, KEEPS);
    assert_int_equal(writes.lost, 10);
}

TEST(more_losses_and_pauses_than_can_be_stored_are_all_counted) {
    start(A);
    write_for(100, KEEPS, REFUSES);
    write_for(6900, REFUSES, REFUSES);
    for (int i = 0; i < 300; i++) {
        for (int k = 0; k < 3; k++)
            write_for(100, k == 1 ? LOSES : KEEPS, REFUSES);
        write_for(900, REFUSES, REFUSES);
    }
    request_read();
    read_back(NUMBERS, true);
    write_for(4000, REFUSES, KEEPS);
    assert_int_equal(writes.lost, 300);
    EXPECT_TEXT(cost_since(0), "longest pause 7.0 s, all 307.0 s, [...]");
    EXPECT_TEXT(cost_since(9), "longest pause 1.0 s, [...]");
}

TEST(a_pause_is_shown_while_it_lasts) {
    start(A);
    for (int i = 0; i < 50; i++) {
        write_for(100, i % 4 == 0 ? KEEPS : REFUSES, REFUSES);
        assert_int_equal(writes_current_outage_us(&writes, clients.now_us), 0);
    }
    write_for(2900, REFUSES, REFUSES);
    assert_int_equal(writes_current_outage_us(&writes, clients.now_us), 3 * US_PER_S);
    EXPECT_TEXT(cost_since(0), "longest pause 3.0 s, [...]");
}

/* ---- each client on its own ---- */

/* Makes one client write to `node`, which may be NODE_NONE. */
static void write_once(uint8_t client, enum write_handling write_handling, uint8_t node) {
    stored[clients_begin_write(&clients, client)] = write_handling == KEEPS;
    clients_complete_write(&clients, client, write_handling != REFUSES, node);
}

static void write_with_external(int ms, enum write_handling a, enum write_handling b,
                                enum write_handling external) {
    for (; ms > 0; ms -= WRITE_INTERVAL_US / US_PER_MS) {
        write_for(100, a, b);
        write_once(CLIENT_EXTERNAL, external, NODE_NONE);
    }
}

static const char *downtimes(void) {
    static char bytes[200];
    struct text out = text_init(bytes, sizeof bytes);
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        const int64_t us = writes_metrics_of_client(&writes, client, 0, clients.now_us).downtime_us;
        if (client <= B || client == CLIENT_EXTERNAL)
            text_appendf(&out, "%s; ", short_seconds(us).data);
    }

    return bytes;
}

TEST(a_client_served_on_an_isolated_node_does_not_hide_the_wait_of_the_external_client) {
    start(A);
    write_with_external(2000, KEEPS, KEEPS, KEEPS);
    write_with_external(4900, KEEPS, REFUSES, REFUSES);
    write_with_external(5000, KEEPS, KEEPS, REFUSES);
    write_with_external(2000, KEEPS, KEEPS, KEEPS);
    EXPECT_TEXT(downtimes(), "0.0 s; 5.0 s; 10.0 s; ");
    EXPECT_TEXT(cost_since(0), "longest pause 0.0 s, all 0.0 s, two leaders 7.9 s");
    writes.has_external_client = true;
    EXPECT_TEXT(cost_since(0), "longest pause 10.0 s, all 10.0 s, two leaders 7.9 s");
}

TEST(lost_writes_are_downtime_of_the_client_that_made_them) {
    struct text report = text_local(200);
    start(B);
    write_with_external(2000, KEEPS, KEEPS, KEEPS);
    write_with_external(3000, KEEPS, KEEPS, LOSES);
    clients_request_read(&clients);
    write_with_external(2200, KEEPS, KEEPS, KEEPS);
    EXPECT_TEXT(downtimes(), "0.0 s; 0.0 s; 0.0 s; ");
    read_back(NUMBERS, true);
    write_with_external(100, KEEPS, KEEPS, KEEPS);
    EXPECT_TEXT(downtimes(), "0.0 s; 0.0 s; 2.9 s; ");
    writes_describe(&writes, &report);
    EXPECT_TEXT(report.data,
                "[...] 30 of them lost, written by the external client from 2.1 s to 5.0 s");
}

TEST(the_downtime_of_a_client_outlasts_the_spans_that_are_retained) {
    start(A);
    writes.has_external_client = true;
    for (int i = 0; i < 300; i++) {
        write_with_external(900, KEEPS, REFUSES, REFUSES);
        write_with_external(100, KEEPS, KEEPS, KEEPS);
    }

    write_with_external(100, KEEPS, KEEPS, KEEPS);
    EXPECT_TEXT(downtimes(), "0.0 s; 300.0 s; 300.0 s; ");
    EXPECT_TEXT(cost_since(0), "longest pause 1.0 s, all 300.0 s, [...]");
}

/* ---- stale reads ---- */

/* What a client's reads return: all durable writes, only its own writes, or an error. */
enum read_view { SEES_DURABLE, SEES_OWN, FAILS };

/* For `ms`, both clients write and read, each on its own node.  B keeps and sees all writes. */
static void look_up_for(int ms, enum write_handling a_writes, enum read_view a_sees) {
    for (; ms > 0; ms -= WRITE_INTERVAL_US / US_PER_MS) {
        write_for(100, a_writes, KEEPS);
        for (uint8_t node = A; node <= B; node++) {
            const size_t number = clients_begin_lookup(&clients, node);
            const enum read_view read_view = node == A ? a_sees : SEES_DURABLE;
            if (number == 0)
                continue;

            const bool found =
                read_view == SEES_OWN ? clients.writes[number - 1].client == node : stored[number];
            const enum lookup_result write_handling = found ? LOOKUP_FOUND : LOOKUP_MISSING;
            clients_complete_lookup(&clients, node,
                                    read_view == FAILS ? LOOKUP_UNKNOWN : write_handling, node);
        }
    }
}

/* Reads the writes back, and returns a description of the stale reads. */
static const char *stale_after_reading(void) {
    static char bytes[200];
    struct text out = text_init(bytes, sizeof bytes);
    request_read();
    read_back(NUMBERS, true);
    write_for(2000, REFUSES, KEEPS);
    stale_describe(stale.count, &stale.longest, &out);
    return bytes;
}

TEST(a_healthy_cluster_has_no_stale_read_and_needs_no_memory_for_lookups) {
    start(B);
    look_up_for(30000, KEEPS, SEES_DURABLE);
    assert_int_equal(clients.lookups.count, 0);
    assert_int_equal(clients.read_requested_us, 0);
    EXPECT_TEXT(stale_after_reading(), "no stale reads");
    assert_int_equal(stale.lookups, 200);
}

TEST(a_write_that_is_lost_makes_no_read_stale) {
    start(B);
    look_up_for(9000, LOSES, SEES_DURABLE);
    EXPECT_TEXT(stale_after_reading(), "no stale reads");
    assert_int_equal(writes.lost, 90);
}

TEST(an_old_master_is_stale_although_it_has_its_own_writes) {
    start(B);
    look_up_for(3000, KEEPS, SEES_DURABLE);
    look_up_for(9000, LOSES, SEES_OWN);
    look_up_for(3000, KEEPS, SEES_DURABLE);
    assert_int_equal(stale.count, 0); /* not before the writes are known to be durable */
    EXPECT_TEXT(stale_after_reading(),
                "30 stale reads, for up to 8.7 s (by A's client from A, at 3.3 s)");
}

TEST(an_interval_of_stale_reads_survives_read_backs_and_brief_failures_but_no_fresh_read) {
    start(B);
    look_up_for(3000, REFUSES, SEES_OWN);
    assert_int_not_equal(clients.read_requested_us, 0); /* a miss triggers a read-back */
    read_back(NUMBERS, true);
    look_up_for(3000, REFUSES, FAILS);
    assert_int_not_equal(stale.count, 0);
    look_up_for(3000, REFUSES, SEES_OWN);
    look_up_for(300, REFUSES, SEES_DURABLE);
    look_up_for(3000, REFUSES, SEES_OWN);
    look_up_for(6000, REFUSES, FAILS);
    look_up_for(3000, REFUSES, SEES_OWN);
    EXPECT_TEXT(stale_after_reading(), "40 stale reads, for up to 8.7 s [...]");
}

TEST(more_intervals_than_fit_into_one_step_are_all_reported) {
    start(B);
    for (int i = 0; i < 100; i++) {
        look_up_for(300, REFUSES, SEES_OWN);
        look_up_for(300, REFUSES, SEES_DURABLE);
    }

    EXPECT_TEXT(stale_after_reading(),
                "100 scattered stale reads (one by A's client from A, [...]");
}

TEST(nothing_is_written_or_looked_up_once_leaders_are_read_apart) {
    start(B);
    look_up_for(3000, KEEPS, SEES_DURABLE);
    clients.now_us += US_PER_S;
    assert_int_not_equal(clients_begin_write(&clients, A), 0);
    assert_int_not_equal(clients_begin_lookup(&clients, A), 0);

    clients_read_separately(&clients, set_all(2));
    clients_complete_write(&clients, A, true, B);
    clients_complete_lookup(&clients, A, LOOKUP_MISSING, B);
    look_up_for(3000, KEEPS, SEES_OWN);
    assert_int_equal(writes.acknowledged, 60);
    assert_false(lookups_has_pending_miss(&clients.lookups));
}

TEST(clients_write_ten_times_a_second_between_the_round_times_of_a_scenario) {
    start(B);
    const int64_t ready_us = clients_next_tick_us(clients.now_us + 1234567, false);
    clients.now_us = ready_us;

    for (int i = 0; i < 10; i++) {
        const int64_t late_us = i * US_PER_MS;
        clients.now_us = clients_next_tick_us(clients.now_us + late_us, true);
        assert_int_equal(clients.now_us - ready_us, (100 * i + 50) * US_PER_MS);
        assert_int_not_equal(clients_begin_write(&clients, A), 0);
        clients_complete_write(&clients, A, true, B);
    }
}

/* ---- restores ---- */

/* Writes for 3 s, takes a backup, writes for 4 s, and removes the later writes. */
static void restore_backup(void) {
    start(B);
    look_up_for(3000, KEEPS, SEES_DURABLE);
    const int64_t backup_us = clients.now_us + 1;
    const size_t backed_up = clients.count;

    look_up_for(4000, KEEPS, SEES_DURABLE);
    memset(stored + backed_up + 1, 0, clients.count - backed_up);
    clients_roll_back(&clients, backup_us, clients.now_us + 1);
}

TEST(rolled_back_writes_are_counted_once_and_are_neither_lost_nor_downtime_nor_stale) {
    restore_backup();
    for (int twice = 0; twice < 2; twice++) {
        look_up_for(2000, KEEPS, SEES_DURABLE);
        EXPECT_TEXT(stale_after_reading(), "no stale reads");
    }

    assert_int_equal(writes.rolled_back, 80);
    assert_int_equal(writes.lost, 0);
    EXPECT_TEXT(cost_since(0), "longest pause 0.0 s, [...]");
}

TEST(a_restore_excuses_no_write_from_before_the_backup_or_after_the_restart) {
    restore_backup();
    stored[60] = false; /* the last before the backup */
    write_for(100, LOSES, KEEPS);
    (void)stale_after_reading();

    assert_int_equal(writes.rolled_back, 80);
    assert_int_equal(writes.lost, 2);
}
