/* Goal: a confirmed write is called gone exactly when it is, and pauses are measured as they were.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "systems/system.h"
#include "trace/parts.h"

enum { A, B, NUMBERS = 20000 };

static struct clients clients;
static struct writes writes;
static bool stored[NUMBERS];
static int events;
static uint8_t leader;

static void put(struct event_sink *sink, const struct event *event) {
    writes_event(&writes, event);
    events++;
}

static int set_up(void **state) {
    static struct event_sink sink = { put };
    free(clients.written);
    clients = (struct clients){ .sink = &sink };
    leader = A;
    memset(stored, 0, sizeof stored);
    writes = (struct writes){ .checked_us = TIME_PAST, .asked_us = TIME_NEVER };
    put(&sink, &(struct event){ .kind = EVENT_READY });
    return 0;
}

/* For so many tenths of a second each of A and B: k confirms and keeps, l confirms and loses, n
 * refuses. */
static void pass(int tenths, const char *what) {
    while (tenths-- > 0) {
        clients.now_us += WRITE_EVERY_US;
        for (uint8_t node = A; node <= B; node++) {
            stored[clients_next_write(&clients, node)] = what[node] == 'k';
            clients_wrote(&clients, node, what[node] != 'n', node);
        }
        events = 0;
        clients_report(&clients);
        assert_in_range(events, 0, CLIENTS_EVENTS_MAX);
    }
}

/* Those who are asked read; B finds the numbers up to this one. */
static void read_back(uint64_t last_of_b, bool whole) {
    const struct node_set asked = clients_next_reads(&clients, set_all(2), set_of(leader));
    for (uint8_t node = A; node <= B; node++) {
        if (!set_has(asked, node)) continue;
        for (uint64_t n = 0; n < (node == B ? last_of_b : NUMBERS); n++) {
            if (stored[n]) clients_found(&clients, node, n);
        }
        clients_read(&clients, node, whole);
    }
}

static void settle(void) {
    clients_want_read(&clients);
    pass(20, "nk");
}

static const char *said(void) {
    static char buffer[200];
    struct text text = text_in(buffer, sizeof buffer);
    writes_say(&writes, &text);
    return buffer;
}

static void an_old_master_loses_what_it_confirms_in_a_cut(void **state) {
    pass(50, "kn");
    pass(30, "ln");
    pass(100, "lk");
    assert_int_equal(writes_cost(&writes, 0, clients.now_us).pause_us, 0); /* so it seems */
    for (int twice = 0; twice < 2; twice++) {
        settle();
        read_back(NUMBERS, true);
        pass(1, "nk");
    }
    assert_string_equal(said(),
                        "322 confirmed, 130 of them gone, written to A from 5.1 s to 18.0 s");
    const struct write_cost cost = writes_cost(&writes, 0, clients.now_us);
    assert_string_equal(short_seconds(cost.pause_us).at, "3.0 s");
    assert_string_equal(short_seconds(cost.two_us).at, "9.9 s");
    assert_int_equal(writes_cost(&writes, 9 * US_PER_S, clients.now_us).pause_us, 0);
    assert_int_equal(writes_fate(&writes, A, 0, 5 * US_PER_S), WRITES_KEPT);
    assert_int_equal(writes_fate(&writes, A, 0, 6 * US_PER_S), WRITES_GONE);
    assert_int_equal(writes_fate(&writes, B, 0, 6 * US_PER_S), WRITES_NONE);
}

static void a_replica_that_is_behind_accuses_nobody(void **state) {
    pass(50, "nk");
    settle();
    read_back(10, true);
    pass(10, "nk");
    assert_int_equal(writes.checked_us, TIME_PAST);
    pass(150, "nk");
    assert_int_equal(writes.checked_us, 6 * US_PER_S);
    assert_int_equal(writes.gone, 0);
}

static void a_leader_is_not_just_behind(void **state) {
    leader = B;
    pass(50, "nk");
    settle();
    read_back(0, true);
    pass(160, "nk");
    assert_int_equal(writes.gone, 60);
}

static void a_service_that_keeps_nothing_is_not_just_behind(void **state) {
    pass(10, "ln");
    clients_want_read(&clients);
    for (int i = 0; i < 200; i++) {
        pass(1, "ln");
        read_back(NUMBERS, true);
    }
    assert_int_equal(writes.gone, 170);
}

static void reads_that_fail_or_are_disturbed_count_for_nothing(void **state) {
    pass(10, "ln");
    settle();
    for (int i = 0; i < 400; i++) {
        read_back(NUMBERS, false);
        pass(1, "nk");
    }
    pass(10, "nk");
    read_back(NUMBERS, true);
    settle();
    assert_int_equal(writes.gone, 0);
    read_back(NUMBERS, true);
    pass(1, "nk");
    assert_int_equal(writes.gone, 10);
}

static void more_losses_and_pauses_than_are_kept_are_all_counted(void **state) {
    pass(1, "kn");
    pass(69, "nn");
    for (int i = 0; i < 300; i++) {
        pass(1, "kn");
        pass(1, "ln");
        pass(1, "kn");
        pass(9, "nn");
    }
    settle();
    read_back(NUMBERS, true);
    pass(40, "nk");
    const struct write_cost cost = writes_cost(&writes, 0, clients.now_us);
    assert_int_equal(writes.gone, 300);
    assert_string_equal(short_seconds(cost.pause_us).at, "7.0 s");
    assert_string_equal(short_seconds(cost.paused_us).at, "307.0 s");
    assert_int_equal(writes_cost(&writes, 9 * US_PER_S, clients.now_us).pause_us, US_PER_S);
}

static void a_pause_shows_while_it_lasts(void **state) {
    for (int i = 0; i < 50; i++) {
        pass(1, i % 4 == 0 ? "kn" : "nn");
        assert_int_equal(writes_stopped_us(&writes, clients.now_us), 0);
    }
    pass(29, "nn");
    assert_int_equal(writes_stopped_us(&writes, clients.now_us), 3 * US_PER_S);
    assert_int_equal(writes_cost(&writes, 0, clients.now_us).pause_us, 3 * US_PER_S);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(an_old_master_loses_what_it_confirms_in_a_cut, set_up),
        cmocka_unit_test_setup(a_replica_that_is_behind_accuses_nobody, set_up),
        cmocka_unit_test_setup(a_leader_is_not_just_behind, set_up),
        cmocka_unit_test_setup(a_service_that_keeps_nothing_is_not_just_behind, set_up),
        cmocka_unit_test_setup(reads_that_fail_or_are_disturbed_count_for_nothing, set_up),
        cmocka_unit_test_setup(more_losses_and_pauses_than_are_kept_are_all_counted, set_up),
        cmocka_unit_test_setup(a_pause_shows_while_it_lasts, set_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
