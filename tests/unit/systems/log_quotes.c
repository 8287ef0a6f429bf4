/* Tests which lines from the logs of three nodes a run quotes. */
#include "systems/subject/trace/log_quotes.h"

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/network/make_event.h"
#include "core/scenario/statement.h"
#include "core/trace/state_fold.h"
#include "report/subject_report.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/failure_report.h"
#include "systems/subject/report/quote_report.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_state.h"

#include "unit/notation.h"

static struct trace_header header;
static struct state run;
static enum property violated;
static int64_t now_us;

static void fold(struct event *event) {
    event->t_us = now_us += US_PER_S;
    state_apply_event(&run, event);
}

static void put(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, 0, kind, node);
    fold(&event);
}

static void submit(const char *text) {
    struct statement statement;
    struct statement_error error;
    struct event event;
    assert_true(statement_parse(text, strlen(text), 3, &statement, &error));
    make_event_command(&event, 0, &statement.command);
    fold(&event);
    if (statement.command.kind == COMMAND_KILL)
        put(EVENT_STOP, set_first(statement.command.nodes));
}

static void note(enum note_kind kind) {
    const struct command command = command_note(kind, "no evidence");
    struct event event;
    make_event_command(&event, 0, &command);
    fold(&event);
}

static void check(bool is_met) {
    struct event event;
    make_event(&event, 0, EVENT_EXPECT, NODE_NONE);
    event.met = is_met;
    fold(&event);
}

/* The first word of the text is the name of its problem. */
static struct event line_of(uint8_t node, enum match_class class, const char *text) {
    struct event event;
    system_event_init(&event, 0, SYSTEM_EVENT_LOG, node);
    system_event(&event)->match_class = (uint8_t)class;
    system_event(&event)->line_count = 1;
    system_event(&event)->line_key = (uint32_t)hash_string(text);
    system_event(&event)->peer = NODE_NONE;
    text_copy(logged_line(&event)->text, MATCHED_TEXT_BYTES, text);
    text_copy(logged_line(&event)->problem, strcspn(text, " ") + 1, text);
    return event;
}

static void logs(uint8_t node, enum match_class class, const char *text) {
    struct event event = line_of(node, class, text);
    fold(&event);
}

static void misses(uint8_t node, uint8_t peer) {
    struct event event = line_of(node, MATCH_UNREACHABLE, text_temp("misses %s", node_name(peer)));
    system_event(&event)->peer = peer;
    fold(&event);
}

static void exits(uint8_t node, const char *error) {
    struct event event;
    system_event_init(&event, 0, SYSTEM_EVENT_SERVER_EXIT, node);
    system_event(&event)->exit_status = 2;
    text_copy(event.custom_text, sizeof event.custom_text, error);
    fold(&event);
}

/* The startup ends at 0 s. */
static void start(void) {
    violated = PROPERTY_COUNT;
    header = (struct trace_header){ .subject = &subject_system,
                                    .engine = ENGINE_THREADS,
                                    .cluster = { .node_count = 3, .policy = QUORUM_NONE } };
    state_init(&run, &header);
    for (uint8_t node = A; node <= C; node++) {
        now_us = -US_PER_S;
        put(EVENT_START, node);
    }
}

/* The next event is at 1 s. */
static void start_and_be_ready(void) {
    start();
    now_us = -US_PER_S;
    put(EVENT_READY, NODE_NONE);
}

static void set_role(uint8_t node, enum role role) {
    struct event event;
    make_event(&event, 0, EVENT_ROLE, node);
    event.role = role;
    fold(&event);
    make_event(&event, 0, EVENT_LEASE, node);
    event.lease_until_us = role == ROLE_LEADER ? TIME_NEVER : 0;
    fold(&event);
}

static void reports(uint8_t node, const char *setting) {
    struct event event;
    system_event_init(&event, 0, SYSTEM_EVENT_SETTING, node);
    text_copy(event.custom_text, sizeof event.custom_text, setting);
    fold(&event);
}

static struct finished_run finished(int exit) {
    return (struct finished_run){ .header = &header,
                                  .private_state = run.private_data,
                                  .exit_code = exit,
                                  .violated = violated };
}

/* Returns what the topology and the roles say about a failed run. */
static const char *facts(void) {
    static char buffer[400];
    struct text out = text_init(buffer, sizeof buffer);
    const struct finished_run failed = finished(EXIT_VIOLATED);
    failure_report_advise(&failed, violated, &out);
    failure_report_describe_return(&failed, &out);
    return buffer;
}

static char quoted_advice[4000]; /* of the last call of quoted_with() */

static const char *quoted_with(int exit) {
    static char buffer[4000];
    struct text out = text_init(buffer, sizeof buffer);
    struct text advice = text_init(quoted_advice, sizeof quoted_advice);
    const struct finished_run ended = finished(exit);
    quote_report_describe(&ended, &out, &advice);
    return buffer;
}

static const char *quoted(void) {
    return quoted_with(EXIT_VIOLATED);
}

TEST(the_last_line_of_each_instance_precedes_all_older_ones) {
    start_and_be_ready();
    struct log_quotes *quotes = &system_state(&run)->quotes;
    quotes->last_line[A][0] = (struct last_line){ US_PER_S, "locked" };
    quotes->last_line[A][1] = (struct last_line){ 2 * US_PER_S, "working" };
    quotes->last_line[B][1] = (struct last_line){ US_PER_S, "waiting" };

    assert_string_equal(quoted(), "A 2.0 s: working\nB 1.0 s: waiting\nA 1.0 s: locked\n");
}

TEST(a_line_has_its_node_its_first_time_and_its_count) {
    start_and_be_ready();
    submit("kill A");
    logs(B, MATCH_OBSTACLE, "stuck");
    logs(C, MATCH_OBSTACLE, "stuck");
    logs(B, MATCH_OBSTACLE, "stuck");
    logs(B, MATCH_EVENT, "follows");
    check(false);

    assert_string_equal(quoted(), "B 3.0 s: stuck (2 times; also on C)\n");
    assert_string_equal(quoted_with(EXIT_INCONCLUSIVE), "B 3.0 s: stuck (2 times; also on C)\n");
    assert_string_equal(quoted_with(EXIT_PASS), "");
}

TEST(the_three_most_relevant_problems_are_shown_in_time_order) {
    start();
    logs(B, MATCH_SYMPTOM, "usual");
    put(EVENT_READY, NODE_NONE);
    submit("pause A");
    logs(B, MATCH_SYMPTOM, "usual");
    logs(B, MATCH_SYMPTOM, "new");
    logs(B, MATCH_OBSTACLE, "stuck here");
    logs(B, MATCH_OBSTACLE, "stuck there");
    logs(C, MATCH_CAUSE, "slow");
    check(false);

    assert_string_equal(quoted(), "B 5.0 s: new\nB 6.0 s: stuck here\nC 8.0 s: slow\n");
}

TEST(a_flood_of_other_lines_does_not_displace_an_obstacle) {
    start_and_be_ready();
    submit("pause A");
    logs(B, MATCH_OBSTACLE, "stuck");
    for (int i = 0; i < 3 * QUOTES_STORED_MAX; i++) {
        logs(B, MATCH_SYMPTOM, text_temp("noise%d", i));
        logs(B, MATCH_OBSTACLE, text_temp("refused %d", i));
    }
    logs(C, MATCH_CAUSE, "slow");
    check(false);

    assert_non_null(strstr(quoted(), "stuck"));
    assert_non_null(strstr(quoted(), "refused"));
    assert_non_null(strstr(quoted(), "slow"));
}

TEST(a_line_of_a_baseline_that_passed_is_skipped) {
    start_and_be_ready();
    logs(A, MATCH_OBSTACLE, "always");
    check(true);
    submit("pause A");
    logs(B, MATCH_OBSTACLE, "always");
    check(false);
    assert_string_equal(quoted(), "");
}

TEST(a_baseline_or_a_start_up_that_fails_shows_its_own_lines) {
    start_and_be_ready();
    logs(A, MATCH_OBSTACLE, "always");
    check(false);
    assert_string_equal(quoted(), "A 1.0 s: always\n");

    start();
    misses(A, B);
    assert_string_equal(quoted(), "A 1.0 s: misses B\n");
}

TEST(only_a_peer_without_an_injected_fault_is_reported_as_unreachable) {
    start_and_be_ready();
    submit("kill A");
    misses(B, A);
    misses(B, NODE_NONE);
    check(false);
    assert_string_equal(quoted(), "");

    misses(B, C);
    check(false);
    assert_string_equal(quoted(), "B 6.0 s: misses C\n");

    start_and_be_ready();
    submit("isolate B");
    misses(B, C);
    check(false);
    assert_string_equal(quoted(), "");
}

TEST(phases_that_passed_are_left_out_before_and_after_a_failure) {
    start_and_be_ready();
    submit("pause A");
    logs(B, MATCH_OBSTACLE, "before");
    check(true);
    submit("pause B");
    logs(C, MATCH_SYMPTOM, "during");
    submit("pause C");
    check(false);
    submit("resume all");
    logs(C, MATCH_SYMPTOM, "during");
    logs(C, MATCH_OBSTACLE, "after");
    check(true);
    assert_string_equal(quoted(), "C 5.0 s: during\n");

    check(false);
    assert_string_equal(quoted(), "C 5.0 s: during (2 times)\nC 10.0 s: after\n");
}

TEST(an_undecided_phase_is_the_one_that_is_quoted) {
    start_and_be_ready();
    submit("pause A");
    check(true);
    logs(B, MATCH_SYMPTOM, "during");
    note(NOTE_UNDECIDED);
    submit("resume A");
    logs(B, MATCH_OBSTACLE, "after");
    check(true);
    note(NOTE_GAVE_UP);
    assert_string_equal(quoted_with(EXIT_INCONCLUSIVE), "B 3.0 s: during\n");
}

TEST(a_line_that_must_repeat_is_shown_only_then) {
    struct event event = line_of(B, MATCH_SYMPTOM, "election");
    system_event(&event)->min_lines = 2;
    start_and_be_ready();
    fold(&event);
    check(false);
    assert_string_equal(quoted(), "");

    fold(&event);
    check(false);
    assert_string_equal(quoted(), "B 1.0 s: election (2 times)\n");
}

TEST(an_exit_is_always_shown_and_takes_the_place_of_a_line) {
    start_and_be_ready();
    submit("pause A");
    for (int i = 0; i < QUOTES_SHOWN_MAX; i++)
        logs(B, MATCH_OBSTACLE, text_temp("stuck%d", i));
    check(false);
    submit("resume A");
    exits(A, "no rule knows this");
    exits(C, "");

    assert_string_equal(quoted(), "A 7.0 s: exited with status 2: no rule knows this\n"
                                  "C 8.0 s: exited with status 2\n"
                                  "B 2.0 s: stuck0\n");
}

TEST(an_exit_whose_error_was_shortened_is_not_quoted_twice) {
    struct event event = line_of(C, MATCH_CAUSE, "Wrong RDB checksum. Aborting now.");
    start_and_be_ready();
    fold(&event);
    exits(C, "Wrong RDB checksum. Abor...");
    check(false);

    assert_true(text_starts_with(quoted(), "C 2.0 s: exited with status 2: "));
    assert_null(strstr(quoted(), "C 1.0 s"));
}

TEST(an_exit_gets_the_advice_for_its_error_and_is_not_quoted_twice) {
    struct event event = line_of(C, MATCH_CAUSE, "Wrong RDB checksum. Aborting now.");
    text_copy(event.custom_name, sizeof event.custom_name, "redis");
    text_copy(logged_line(&event)->problem, PROBLEM_NAME_BYTES, "corrupt-data");
    start_and_be_ready();
    fold(&event);
    exits(C, "7:M 03 Mar 2025 01:00:00.100 # Wrong RDB checksum. Aborting now.");
    check(false);

    assert_true(text_starts_with(quoted(), "C 2.0 s: exited with status 2: "));
    assert_null(strstr(quoted(), "redis-check-rdb"));
    assert_non_null(strstr(quoted_advice, "redis-check-rdb"));
    assert_null(strstr(quoted(), "C 1.0 s"));
}

TEST(a_routine_line_is_quoted_only_if_there_was_no_fault) {
    start_and_be_ready();
    logs(B, MATCH_ROUTINE, "chosen");
    check(false);
    assert_string_equal(quoted(), "B 1.0 s: chosen\n");

    start_and_be_ready();
    submit("kill A");
    logs(B, MATCH_ROUTINE, "chosen");
    check(false);
    assert_string_equal(quoted(), "");
}

TEST(the_complaint_of_an_isolated_node_is_quoted_only_from_another_node) {
    start_and_be_ready();
    submit("isolate A");
    submit("heal");
    logs(A, MATCH_ROUTINE_IF_FAULTY, "alone");
    logs(B, MATCH_ROUTINE_IF_FAULTY, "alone");
    check(false);
    assert_string_equal(quoted(), "B 4.0 s: alone\n");
}

TEST(a_rollback_is_quoted_only_if_acknowledged_writes_were_lost) {
    start_and_be_ready();
    logs(A, MATCH_DATA_DROPPED, "rollback");
    check(false);
    assert_string_equal(quoted(), "");

    system_state(&run)->writes.lost = 1;
    assert_string_equal(quoted(), "A 1.0 s: rollback\n");
}

TEST(a_cluster_with_a_leader_is_not_quoted_for_a_failure_of_the_application) {
    for (int has_leader = 0; has_leader <= 1; has_leader++) {
        start_and_be_ready();
        system_state(&run)->app.is_present = true;
        set_role(B, has_leader ? ROLE_LEADER : ROLE_FOLLOWER);
        logs(B, MATCH_CAUSE, "slow");
        check(false);
        assert_string_equal(quoted(), "B 3.0 s: slow\n");

        violated = PROPERTY_APPLICATION;
        assert_string_equal(quoted(), has_leader ? "" : "B 3.0 s: slow\n");
    }
}

TEST(a_setting_is_advised_unless_all_nodes_have_it) {
    struct event event = line_of(C, MATCH_SYMPTOM, "empty-data");
    text_copy(event.custom_name, sizeof event.custom_name, "redis");
    start_and_be_ready();
    reports(A, "appendonly=yes");
    fold(&event);
    check(false);
    quoted();
    assert_non_null(strstr(quoted_advice, "taken over.\n"));
    assert_null(strstr(quoted_advice, "appendonly"));

    reports(B, "appendonly=no");
    quoted();
    assert_non_null(strstr(quoted_advice, "Set appendonly"));
}

static void gives_reason(uint8_t node, enum match_class class, const char *text) {
    struct event event = line_of(node, class, text);
    system_event(&event)->is_step_down_reason = true;
    system_event(&event)->min_lines = 8;
    fold(&event);
}

/* A leads, and is cut off at 3 s. */
static void isolate_leader(void) {
    start_and_be_ready();
    set_role(A, ROLE_LEADER);
    submit("isolate A");
}

TEST(why_the_leader_stepped_down_comes_before_exits_and_earlier_lines_even_if_routine) {
    isolate_leader();
    logs(B, MATCH_OBSTACLE, "stuck");
    logs(B, MATCH_OBSTACLE, "store is slow");
    logs(C, MATCH_SYMPTOM, "noise");
    exits(C, "");
    gives_reason(A, MATCH_ROUTINE, "store is gone");
    gives_reason(A, MATCH_EVENT, "still demoting");
    check(false);
    assert_string_equal(quoted(), "A 8.0 s: store is gone\n"
                                  "C 7.0 s: exited with status 2\n"
                                  "B 4.0 s: stuck\n");
    assert_string_equal(quoted_with(EXIT_PASS), "");
}

TEST(neither_a_follower_nor_a_restarted_old_leader_gives_the_reason) {
    isolate_leader();
    gives_reason(B, MATCH_EVENT, "follower");
    submit("kill A");
    put(EVENT_START, A);
    gives_reason(A, MATCH_EVENT, "restarted");
    set_role(B, ROLE_LEADER);
    set_role(A, ROLE_LEADER);
    gives_reason(A, MATCH_EVENT, "converted");
    check(false);
    assert_string_equal(quoted(), "");
}

TEST(a_reason_may_be_logged_after_the_check_has_failed) {
    isolate_leader();
    set_role(A, ROLE_FOLLOWER);
    check(false);
    submit("heal");
    gives_reason(A, MATCH_EVENT, "demoted");
    assert_string_equal(quoted(), "A 8.0 s: demoted\n");
}

TEST(a_reason_outlasts_the_repair_but_not_a_fault_under_the_next_leader) {
    for (int has_next_fault = 0; has_next_fault <= 1; has_next_fault++) {
        isolate_leader();
        gives_reason(A, MATCH_EVENT, "demoted");
        set_role(A, ROLE_FOLLOWER);
        set_role(B, ROLE_LEADER);
        check(true);
        submit("heal");
        submit(has_next_fault ? "kill B" : "heal");
        check(false);
        assert_string_equal(quoted(), has_next_fault ? "" : "A 4.0 s: demoted\n");
    }
}

TEST(a_step_down_after_a_later_fault_does_not_explain_an_earlier_failure) {
    start_and_be_ready();
    set_role(A, ROLE_LEADER);
    check(false);
    submit("isolate A");
    gives_reason(A, MATCH_EVENT, "demoted");
    check(true);
    assert_string_equal(quoted(), "");
}

static void fail_after(const char *fault, const char *another, const char *remedy) {
    start_and_be_ready();
    text_copy(system_setup(&header)->advice[ADVICE_NO_MAJORITY], ADAPTER_ADVICE_BYTES, remedy);
    reports(A, "quorum=on");
    submit(fault);
    submit(another);
    check(false);
}

TEST(a_lost_majority_is_reported_if_the_system_needs_one) {
    const char *lost = "only 1 of 3 voters was left, which is no majority";
    fail_after("kill A", "kill B", "add one");
    assert_string_equal(facts(), lost); /* a fourth voter would not have helped */
    violated = PROPERTY_DURABILITY;     /* found later */
    assert_string_equal(facts(), lost);

    fail_after("kill A", "isolate B", "add one [quorum=on]");
    assert_string_equal(facts(), lost);
    fail_after("kill A", "isolate A", "add one");
    assert_string_equal(facts(), "");
    fail_after("kill A", "kill B", "");
    assert_string_equal(facts(), "");
    fail_after("kill A", "kill B", "add one [quorum!=on]");
    assert_string_equal(facts(), "");
}

TEST(a_lost_majority_is_not_blamed_for_a_split_brain) {
    start_and_be_ready();
    text_copy(system_setup(&header)->advice[ADVICE_NO_MAJORITY], ADAPTER_ADVICE_BYTES, "add one");
    submit("isolate A");
    submit("isolate B");

    struct event event;
    make_event(&event, 0, EVENT_VIOLATION, NODE_NONE);
    event.property = PROPERTY_SINGLE_LEADER;
    fold(&event);
    check(false);
    assert_string_equal(facts(), "");
}

TEST(an_old_leader_that_replaces_a_healthy_successor_is_named) {
    for (int is_healthy = 0; is_healthy <= 1; is_healthy++) {
        start_and_be_ready();
        set_role(A, ROLE_LEADER);
        submit("isolate A");
        set_role(A, ROLE_FOLLOWER);
        set_role(B, ROLE_LEADER);
        submit("heal");
        submit(is_healthy ? "heal" : "isolate B");
        set_role(B, ROLE_FOLLOWER);
        set_role(A, ROLE_LEADER);
        check(false);
        assert_int_equal(strstr(facts(), "the old leader A took over again from B") != NULL,
                         is_healthy);
    }
}

TEST(a_successor_with_a_bad_link_is_not_called_connected) {
    isolate_leader();
    set_role(A, ROLE_FOLLOWER);
    set_role(B, ROLE_LEADER);
    submit("heal");
    submit("delay 5s");
    set_role(B, ROLE_FOLLOWER);
    set_role(A, ROLE_LEADER);
    check(false);
    assert_string_equal(facts(), "");
}
