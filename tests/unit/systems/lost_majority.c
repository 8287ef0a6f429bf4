/* Tests which failures a busy machine can explain, and the advice that goes with them.
 *
 * A script is a list of statements and of these steps, separated by commas.  Each takes a second.
 *
 *     leads B, unknown A, exited B    a node reports this role
 *     writes                          A's client has been served for the last second
 *     idle                            ten seconds pass
 *     misses                          after ten seconds, an expectation that needs a leader fails
 *     lags                            the same, for one that needs none
 *     lasted                          `outage below 5s` fails for the outage of the first step
 */
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/checker/monitor.h"
#include "core/checker/verdict.h"
#include "core/network/make_event.h"
#include "core/scenario/statement.h"
#include "report/subject_report.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"

#include "unit/notation.h"

#define FIRST_STEP_US (3 * US_PER_S)

static struct trace_header header;
static struct monitor monitor;
static int64_t now_us;
static uint32_t term;

static struct event event_of(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, now_us, kind, node);
    return event;
}

static void put(struct event event) {
    monitor_handle_event(&monitor, &event);
}

static void report(uint8_t node, const char *role) {
    struct event event = event_of(EVENT_ROLE, node);
    event.role = role_by_name(role);
    event.term = term;
    text_copy(event.role_name, sizeof event.role_name, role);
    put(event);
    if (event.role != ROLE_LEADER)
        return;

    event = event_of(EVENT_LEASE, node);
    event.term = term;
    event.lease_until_us = TIME_NEVER;
    put(event);
}

static void submit(const char *text) {
    struct statement statement;
    struct statement_error error;
    struct event event;
    assert_true(statement_parse(text, strlen(text), 3, &statement, &error));
    make_event_command(&event, now_us, &statement.command);
    put(event);

    const enum command_kind kind = statement.command.kind;
    for (struct node_set rest = statement.command.nodes;
         !set_is_empty(rest) &&
         (kind == COMMAND_KILL || kind == COMMAND_PAUSE || kind == COMMAND_REVIVE);) {
        event = event_of(kind == COMMAND_KILL    ? EVENT_STOP
                         : kind == COMMAND_PAUSE ? EVENT_PAUSE
                                                 : EVENT_START,
                         set_pop(&rest));
        event.revived = kind == COMMAND_REVIVE;
        put(event);
    }
}

static void fail_expectation(int64_t from_us, int64_t until_us, bool needs_leader) {
    struct event event = event_of(EVENT_EXPECT, NODE_NONE);
    event.span_from_us = from_us;
    event.span_until_us = until_us;
    event.is_leaderless = needs_leader;
    put(event);
}

static void serve(void) {
    struct event event;
    system_event_init(&event, now_us, SYSTEM_EVENT_ACKNOWLEDGED, A);
    system_event(&event)->write_count = 10;
    event.span_from_us = now_us - US_PER_S;
    event.span_until_us = now_us;
    put(event);
}

static void run_step(const char *step) {
    const uint8_t node = (uint8_t)(step[strlen(step) - 1] - 'A');
    const bool is_failure = text_equal(step, "misses") || text_equal(step, "lags");
    now_us += (is_failure || text_equal(step, "idle") ? 10 : 1) * US_PER_S;

    if (is_failure)
        fail_expectation(now_us - 10 * US_PER_S, now_us, text_equal(step, "misses"));
    else if (text_equal(step, "lasted"))
        fail_expectation(FIRST_STEP_US, FIRST_STEP_US + 5 * US_PER_S, true);
    else if (text_equal(step, "writes"))
        serve();
    else if (text_starts_with(step, "leads "))
        report(node, "leader");
    else if (text_starts_with(step, "unknown ") || text_starts_with(step, "exited "))
        report(node, text_temp("%.*s", (int)strlen(step) - 2, step));
    else if (!text_equal(step, "idle"))
        submit(step);
}

/* Returns the exit code of a script, on a machine that is busy throughout. */
static int finish(const char *script) {
    for (const char *at = script; *at != '\0'; at += strspn(at, ", ")) {
        char step[64];
        text_format(step, sizeof step, "%.*s", (int)strcspn(at, ","), at);
        at += strlen(step);
        run_step(step);
    }

    struct event busy = event_of(EVENT_BUSY, NODE_NONE);
    busy.cpu_wait_us = now_us;
    put(busy);
    return monitor.verdict.exit;
}

static void prepare(const struct subject *subject, enum quorum_policy policy) {
    header = (struct trace_header){ .subject = subject,
                                    .engine = ENGINE_THREADS,
                                    .cluster = { .node_count = 3, .policy = policy } };
    term = TERM_NONE;
}

static void start_nodes(void) {
    monitor_init(&monitor, &header, NULL);
    now_us = 0;
    for (uint8_t node = A; node <= C; node++)
        put(event_of(EVENT_START, node));
    now_us = FIRST_STEP_US - US_PER_S;
}

static void prepare_system(const char *remedy) {
    prepare(&subject_system, QUORUM_NONE);
    struct system_setup *setup = system_setup(&header);
    setup->has_clients = true;
    text_copy(setup->advice[ADVICE_NO_MAJORITY], ADAPTER_ADVICE_BYTES, remedy);
    text_copy(setup->advice[ADVICE_DOWNTIME], ADAPTER_ADVICE_BYTES, "see ttl");
    text_copy(setup->advice[ADVICE_LOST_ON_RESTART], ADAPTER_ADVICE_BYTES, "see fsync");
}

static int run_system(const char *script) {
    start_nodes();
    report(A, "leader");
    put(event_of(EVENT_READY, NODE_NONE));
    serve();
    return finish(script);
}

static const char *advice_for(enum property violated) {
    static char buffer[400];
    struct text out = text_init(buffer, sizeof buffer);
    const struct verdict verdict = verdict_of(&monitor, now_us, 0);
    const struct finished_run run = { .header = &header,
                                      .summary = &verdict.summary,
                                      .private_state = monitor.state.private_data,
                                      .end_us = now_us,
                                      .exit_code = verdict.exit,
                                      .violated = violated };
    subject_report_of(&subject_system)->append_advice(&run, violated, &out);
    return buffer;
}

/* The verdict and the advice must agree. */
static void expect_system(const char *remedy, const char *script, int exit_code) {
    prepare_system(remedy);
    if (run_system(script) != exit_code ||
        (strstr(advice_for(PROPERTY_COUNT), "no majority") != NULL) != (exit_code == EXIT_VIOLATED))
        fail_msg("%s: exit %d, advice `%s`", script, monitor.verdict.exit,
                 advice_for(PROPERTY_COUNT));
}

TEST(a_system_fails_however_it_has_lost_its_majority) {
    static const char *const faults[] = {
        "kill A B",
        "kill B C",
        "pause A B",
        "unplug A B",
        "loss 100",
        "kill A, cut B > C",
        "partition A | B | C",
        "block A B",
        "kill A, exited B",
        "kill B C, writes, writes, unknown A",
    };
    for (size_t i = 0; i < COUNT_OF(faults); i++)
        expect_system("add one", text_temp("%s, misses", faults[i]), EXIT_VIOLATED);
}

TEST(a_timeout_stays_inconclusive_if_a_leader_was_possible_or_not_needed) {
    expect_system("add one", "kill A, misses", EXIT_INCONCLUSIVE);
    expect_system("add one", "kill A, loss 50, misses", EXIT_INCONCLUSIVE);
    expect_system("add one", "kill A, block B port 80, misses", EXIT_INCONCLUSIVE);
    expect_system("add one", "kill A B, revive B, misses", EXIT_INCONCLUSIVE);
    expect_system("add one", "kill B C, writes, misses", EXIT_INCONCLUSIVE);
    expect_system("add one", "kill B C, lags", EXIT_INCONCLUSIVE);
    expect_system("add one [two_node=0]", "kill A B, misses", EXIT_INCONCLUSIVE);
    expect_system("", "kill A B, misses", EXIT_INCONCLUSIVE);
}

TEST(a_system_that_declares_nothing_needs_a_majority_if_it_has_terms_and_a_node_in_any_case) {
    prepare_system("");
    assert_int_equal(run_system("pause A B C, misses"), EXIT_VIOLATED);
    term = 1;
    assert_int_equal(run_system("kill A B, misses"), EXIT_VIOLATED);
    assert_int_equal(run_system("kill A, misses"), EXIT_INCONCLUSIVE);
}

TEST(an_outage_without_a_majority_also_fails_if_it_is_checked_after_the_repair) {
    prepare_system("add one");
    assert_int_equal(run_system("kill A B, idle, revive A B, leads A, writes, lasted"),
                     EXIT_VIOLATED);
    assert_int_equal(run_system("kill A, idle, revive A, leads A, writes, lasted"),
                     EXIT_INCONCLUSIVE);
}

TEST(a_quicker_failover_is_advised_only_if_one_was_possible) {
    prepare_system("add one");
    (void)run_system("kill A, idle, leads B, idle");
    assert_string_equal(advice_for(PROPERTY_DOWNTIME_LIMIT), "see ttl");
    (void)run_system("kill A B, idle, revive B, leads B, idle");
    assert_string_equal(advice_for(PROPERTY_DOWNTIME_LIMIT), "");

    prepare_system("");
    (void)run_system("kill A B C, idle, revive B, leads B, idle");
    assert_string_equal(advice_for(PROPERTY_DOWNTIME_LIMIT), "");
}

TEST(persistence_is_advised_for_lost_writes_only_after_a_restart) {
    prepare_system("");
    (void)run_system("kill B, revive B");
    assert_string_equal(advice_for(PROPERTY_DURABILITY), "see fsync");
    (void)run_system("isolate B, heal");
    assert_string_equal(advice_for(PROPERTY_DURABILITY), "");
}

static int run_program(bool has_votes, const char *script) {
    prepare(&subject_program, QUORUM_NONE);
    start_nodes();
    struct event vote = event_of(EVENT_SEND, B);
    vote.id = 1;
    vote.from = B;
    vote.to = A;
    for (int i = 0; i < 2 && has_votes; i++, vote.kind = EVENT_DELIVER)
        put(vote);

    report(A, "leader");
    return finish(script);
}

TEST(a_program_needs_a_majority_unless_it_has_led_without_one) {
    assert_int_equal(run_program(true, "kill A B, misses"), EXIT_VIOLATED);
    assert_int_equal(run_program(true, "kill A, isolate B, misses"), EXIT_VIOLATED);
    assert_int_equal(run_program(true, "kill A, misses"), EXIT_INCONCLUSIVE);
    assert_int_equal(run_program(false, "kill A B, misses"), EXIT_INCONCLUSIVE);
    assert_int_equal(run_program(false, "kill A B C, misses"), EXIT_VIOLATED);
}

static int run_election(enum quorum_policy policy, const char *script) {
    prepare(&subject_builtin, policy);
    start_nodes();
    return finish(script);
}

TEST(the_built_in_election_needs_the_quorum_of_its_policy) {
    assert_int_equal(run_election(QUORUM_ACTIVE, "partition A | B | C, misses"), EXIT_VIOLATED);
    assert_int_equal(run_election(QUORUM_ACTIVE, "pause A B, misses"), EXIT_VIOLATED);
    assert_int_equal(run_election(QUORUM_ACTIVE, "kill A B, misses"), EXIT_INCONCLUSIVE);
    assert_int_equal(run_election(QUORUM_MAJORITY, "loss 100, misses"), EXIT_VIOLATED);
    assert_int_equal(run_election(QUORUM_NONE, "pause A B, misses"), EXIT_INCONCLUSIVE);
}

static bool has_partition_hint(const char *script) {
    struct text hint = text_local(200);
    prepare(&subject_program, QUORUM_NONE);
    header.programs.recover_us = US_PER_S;
    start_nodes();
    report(A, "leader");
    (void)finish(script);
    assert_true(monitor.state.violation_counts[PROPERTY_RECOVERY] > 0);
    return monitor_hint(&monitor, &hint) && strstr(hint.data, "check-quorum") != NULL;
}

TEST(a_partition_is_blamed_only_if_it_is_between_running_nodes) {
    assert_false(has_partition_hint("cut B > A, kill A, idle"));
    assert_true(has_partition_hint("cut B > A, unknown A, idle")); /* a partial partition */
}
