/* Tests comparing the data of B and C with that of the leader A, while a client writes. */
#include "systems/workload/replica_comparison.h"

#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/workload/clients.h"

#include "unit/notation.h"

static struct clients clients;
static struct replica_comparison comparison;
static struct node_set leaders;
static char result[NODES_MAX][EVENT_TEXT_BYTES];

static void record(struct event_sink *sink, const struct event *event) {
    if (system_event_kind(event) != SYSTEM_EVENT_COMPARED)
        return;

    struct text text = text_init(result[event->node], EVENT_TEXT_BYTES);
    health_describe_event(event, &text);
}

static void begin_write(void) {
    clients.now_us += WRITE_INTERVAL_US;
    assert_true(clients_begin_write(&clients, A) > 0);
}

static void write_one(bool is_acknowledged) {
    begin_write();
    clients_complete_write(&clients, A, is_acknowledged, A);
}

/* Returns the members that are read. */
static struct node_set step(int after_ms) {
    clients.now_us += MS(after_ms);
    return replica_comparison_step(&comparison, set_all(3), leaders);
}

/* Each digit is a number in the member's data. */
static void reply(uint8_t node, const char *digits) {
    for (; *digits != '\0'; digits++)
        replica_comparison_handle_line(&comparison, node, text_temp("%c", *digits));
    replica_comparison_end_read(&comparison, node, NULL);
}

static void reply_all(const char *of_a, const char *of_b, const char *of_c) {
    reply(A, of_a);
    reply(B, of_b);
    reply(C, of_c);
    step(1);
}

/* All three are being read.  1 and 3 are acknowledged, 2 has timed out, and 4 is in flight. */
static void begin(struct node_set leading) {
    static struct event_sink sink = { record };
    clients = (struct clients){ .sink = &sink };
    comparison = (struct replica_comparison){ .clients = &clients };
    leaders = leading;
    memset(result, 0, sizeof result);

    write_one(true);
    write_one(false);
    replica_comparison_request(&comparison);
    assert_true(set_is_empty(step(1))); /* it waits for a new write */

    write_one(true);
    begin_write();
    assert_true(set_equal(step(1), set_all(3)));
}

AFTER_EACH_TEST {
    clients_free(&clients);
}

TEST(neither_a_lost_write_nor_one_in_flight_is_a_difference) {
    begin(set_of(A));
    reply_all("3", "34", "3");
    assert_string_equal(result[B], "B has the leader's 1 write");
    assert_true(set_is_empty(step(5000)));
}

TEST(missing_extra_and_repeated_writes_are_differences) {
    begin(set_of(A));
    reply_all("13", "12", "1133");
    assert_string_equal(
        result[B],
        "B is missing 1 of the leader's 2 writes, and has 1 write that the leader does not have");
    assert_string_equal(result[C], "C has 2 writes that the leader does not have");
}

TEST(a_member_that_always_lags_matches_on_a_later_attempt) {
    begin(set_of(A));
    reply_all("13", "13", "1");
    clients_complete_write(&clients, A, true, A);
    write_one(true);

    assert_true(set_equal(step(1000), set_with(set_of(A), C)));
    reply(A, "1345");
    reply(C, "134");
    step(1);
    assert_string_equal(result[C], "C has the leader's 3 writes");
}

TEST(a_member_that_hangs_does_not_delay_the_others) {
    begin(set_of(A));
    reply(A, "13");
    reply(B, "1");
    step(1);
    assert_true(set_equal(step(1000), set_all(2)));
}

TEST(of_many_primaries_the_one_with_missing_writes_is_named) {
    begin(set_all(3));
    reply_all("", "13", "13");
    assert_string_equal(result[A], "A is missing 2 of the leader's 2 writes");
    assert_string_equal(result[C], "C has the leader's 2 writes");
}

TEST(empty_copies_do_not_match) {
    begin(set_of(A));
    reply_all("", "", "");
    assert_true(set_is_empty(comparison.matched));
}

TEST(nothing_matches_a_leader_whose_read_has_failed) {
    begin(set_of(A));
    reply_all("13x", "13", "13");
    assert_true(set_is_empty(comparison.matched));
    assert_non_null(strstr(result[A], "but got `x`"));
}

TEST(a_word_replaces_the_numbers) {
    begin(set_of(A));
    replica_comparison_handle_line(&comparison, B, "in-sync");
    replica_comparison_handle_line(&comparison, C, "no-data");
    reply_all("13", "", "");
    assert_true(set_equal(comparison.matched, set_all(3)));
}

/* All three are being read, although nothing was written. */
static void begin_without_clients(void) {
    begin(set_of(A));
    clients_free(&clients);
    clients = (struct clients){ .sink = clients.sink };
    comparison = (struct replica_comparison){ .clients = &clients, .is_by_status = true };
    replica_comparison_request(&comparison);
    assert_true(set_equal(step(1), set_all(3)));
}

TEST(without_clients_only_a_status_matches) {
    begin_without_clients();
    replica_comparison_handle_line(&comparison, A, "in-sync");
    replica_comparison_handle_line(&comparison, B, "in-sync");
    reply_all("", "", "1");
    assert_true(set_equal(comparison.matched, set_all(2)));
    assert_non_null(strstr(result[C], "expected `in-sync`"));
}

TEST(without_clients_a_change_of_role_withdraws_every_match) {
    begin_without_clients();
    for (uint8_t node = A; node <= C; node++)
        replica_comparison_handle_line(&comparison, node, "in-sync");
    reply_all("", "", "");
    assert_true(set_equal(comparison.matched, set_all(3)));

    replica_comparison_handle_role_change(&comparison, C);
    assert_true(set_is_empty(comparison.matched));
    assert_true(set_equal(step(1), set_all(3)));
}

TEST(a_read_from_before_the_request_does_not_count) {
    begin(set_of(A));
    replica_comparison_request(&comparison);
    reply_all("13", "13", "13");
    assert_string_equal(result[B], "");
}

TEST(a_change_of_role_withdraws_a_match) {
    begin(set_of(A));
    reply_all("13", "13", "13");
    replica_comparison_handle_role_change(&comparison, B);
    assert_string_equal(result[B], "B must be compared with the leader again");
    assert_true(set_equal(step(3000), set_all(2)));
}
