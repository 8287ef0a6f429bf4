/* Tests the checks on an application that uses a cluster led by A.  The application is simulated:
 * `struct load` determines the times of its successes. */
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/checker/monitor.h"
#include "core/checker/verdict.h"
#include "core/network/make_event.h"
#include "core/trace/summary.h"
#include "systems/subject/report/app_report.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/workload/job_history.h"
#include "systems/workload/repeats.h"

#include "unit/notation.h"

struct load {
    int gap_ms;        /* between two successes; 0: there are none */
    bool is_random;    /* the gaps are exponentially distributed */
    int on_ms, off_ms; /* for work in bursts */
    int fails_every;   /* if set, the events are requests and every n-th fails */
    bool has_worker;   /* a second process reports every fifth success */
    int second_ms;     /* if set, a second --works pattern matches at this interval */
    int reply_ms;      /* if set, the nodes reply only at this interval */
    bool retries_a;    /* it keeps connecting to A */
    const char *error; /* printed twice a second */
};

enum { NEVER_MS = 100000000 };
static const struct load fast = { .gap_ms = 100 }, stopped = {};

static struct monitor monitor;
static struct job_history history;
static struct trace_header header;
static int64_t now_us, next_us, status_us, second_us, reply_us;
static uint64_t turns, random_state;

static const struct app *app(void) {
    return &system_state(&monitor.state)->app;
}

static void put(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, now_us, kind, node);
    event.term = node == B;
    if (kind == EVENT_ROLE)
        event.role = ROLE_LEADER;
    if (kind == EVENT_LEASE)
        event.lease_until_us = TIME_NEVER;
    if (kind == EVENT_BUSY)
        event.cpu_wait_us = event.t_us;
    if (kind == EVENT_COMMAND)
        event.command = (struct command){ .kind = COMMAND_KILL, .nodes = set_of(node) };
    monitor_handle_event(&monitor, &event);
}

static void start_leader(uint8_t node) {
    put(EVENT_START, node);
    put(EVENT_ROLE, node);
    put(EVENT_LEASE, node);
}

static void kill_node(uint8_t node) {
    put(EVENT_COMMAND, node);
    put(EVENT_STOP, node);
}

static void fail_over(void) {
    kill_node(A);
    put(EVENT_ROLE, B);
    put(EVENT_LEASE, B);
}

static struct event app_event(enum system_event_kind kind, uint8_t source) {
    struct event event;
    system_event_init(&event, now_us, kind, NODE_NONE);
    system_event(&event)->printed_us = now_us;
    system_event(&event)->app_source = source;
    system_event(&event)->app_count = 1;
    return event;
}

static void put_app(enum system_event_kind kind, uint8_t source) {
    const struct event event = app_event(kind, source);
    monitor_handle_event(&monitor, &event);
}

static void put_job(enum work_kind kind, int job) {
    struct event event = app_event(SYSTEM_EVENT_APP_JOB, 0);
    system_event(&event)->work_kind = (uint8_t)kind;
    text_format(work_line(&event)->job, WORK_JOB_BYTES, "%d", job);
    job_history_annotate_app(&history, &event);
    monitor_handle_event(&monitor, &event);
}

static int64_t draw_gap_us(struct load load) {
    enum { TICKS = 32 }; /* per mean gap; each tick is equally likely */
    for (int64_t ticks = 1; load.is_random; ticks++) {
        random_state = random_state * 6364136223846793005U + 1442695040888963407U;
        if ((random_state >> 40) % TICKS == 0)
            return ticks * MS(load.gap_ms) / TICKS;
    }

    return MS(load.gap_ms);
}

/* Returns true once in each interval. */
static bool is_due(int64_t *last_us, int interval_ms) {
    if (now_us - *last_us < MS(interval_ms))
        return false;

    *last_us = now_us;
    return true;
}

static void emit_request(struct load load) {
    const bool fails = load.fails_every > 0 && ++turns % (uint64_t)load.fails_every == 0;
    struct event event = app_event(fails ? SYSTEM_EVENT_APP_ERROR : SYSTEM_EVENT_APP_SERVED,
                                   load.fails_every > 0 ? APP_REQUESTS : 0);
    system_event(&event)->matched_works =
        load.second_ms > 0 && is_due(&second_us, load.second_ms) ? 2 : 1;
    system_event(&event)->lacks_reply = !is_due(&reply_us, load.reply_ms);
    if (load.on_ms == 0 || now_us % MS(load.on_ms + load.off_ms) < MS(load.on_ms))
        monitor_handle_event(&monitor, &event);
    if (load.has_worker && ++turns % 5 == 0)
        put_app(SYSTEM_EVENT_APP_SERVED, 1);
}

/* Advances to the next success or status. */
static void step(struct load load) {
    if (load.gap_ms > 0 && next_us <= now_us)
        next_us = now_us + draw_gap_us(load);
    if (load.gap_ms > 0 && next_us <= status_us) {
        now_us = next_us;
        emit_request(load);
        return;
    }

    now_us = time_max(now_us, status_us);
    status_us = now_us + MS(500);
    struct event event = app_event(SYSTEM_EVENT_APP_STATUS, NODE_NONE);
    text_copy(app_status(&event)->error, APP_LINE_BYTES, load.error != NULL ? load.error : "");
    text_copy(app_status(&event)->oldest_job, WORK_JOB_BYTES, job_history_oldest_open(&history));
    app_status(&event)->connections.connecting = load.retries_a ? set_of(A) : SET_EMPTY;
    monitor_handle_event(&monitor, &event);
    if (app_status(&event)->error[0] == '\0')
        return;

    event = app_event(SYSTEM_EVENT_APP_ERROR, 0);
    system_event(&event)->names_error = strstr(load.error, "Error") != NULL;
    monitor_handle_event(&monitor, &event);
}

static void run_for(struct load load, int ms) {
    for (const int64_t until_us = now_us + MS(ms); now_us < until_us;)
        step(load);
}

/* If a test sets these, all its runs have them. */
static struct app_control control;
static const char *works = "";
static int64_t job_timeout_us;

static void reset_options(void) {
    job_timeout_us = 0;
    control = (struct app_control){};
    works = "";
}

static void prepare(int max_downtime_ms) {
    after_each_test = reset_options;
    header = (struct trace_header){ .subject = &subject_system,
                                    .engine = ENGINE_THREADS,
                                    .cluster = { .node_count = 3, .policy = QUORUM_NONE },
                                    .max_downtime_us = MS(max_downtime_ms) };
    header.cluster.timers.vote_timeout_us = MS(1000);
    system_setup(&header)->has_app = true;
    system_setup(&header)->control = control;
    system_setup(&header)->job_timeout_us = job_timeout_us;
    assert_true(text_copy_exact(system_setup(&header)->works, PATTERN_BYTES, works));
}

/* Measures the baseline, for at most two minutes. */
static void start(struct load load) {
    monitor_init(&monitor, &header, NULL);
    now_us = next_us = status_us = reply_us = 0;
    second_us = -MS(NEVER_MS);
    put(EVENT_START, B);
    put(EVENT_START, C);
    start_leader(A);

    while (!app_baseline_is_complete(&app()->baseline) && now_us < APP_DEFAULT_LIMIT_US)
        step(load);
    put(EVENT_READY, NODE_NONE);
}

/* Sets a control whose slowest window had this gap between successes. */
static void set_control(int gap_ms, int longest_gap_ms) {
    control = (struct app_control){ 100, MS(100 * gap_ms), MS(longest_gap_ms), 0 };
}

static void begin(struct load load, int max_downtime_ms) {
    prepare(max_downtime_ms);
    start(load);
}

static struct verdict verdict(void) {
    return verdict_of(&monitor, monitor.state.now_us, 0);
}

/* Continues for as long as a run would after being asked to end now. */
static int finish(struct load load) {
    for (const int64_t end_requested_us = now_us;
         now_us <= monitor_pending_until_us(&monitor, end_requested_us);)
        step(load);
    return verdict().exit;
}

static void assert_reason(const char *part) {
    const struct verdict result = verdict();
    const struct verdict_text reason = verdict_reason(&result, NULL);
    if (strstr(reason.data, part) == NULL)
        assert_string_equal(reason.data, part);
}

static const char *report(void) {
    static char lines[2000];
    struct text text = text_init(lines, sizeof lines);
    const struct verdict result = verdict();
    const struct finished_run run = { &monitor.header, &result.summary,
                                      .private_state = monitor.state.private_data,
                                      .violated = (enum property)result.failure.property };
    app_report_describe(&run, &text, &text);
    app_report_describe_caveats(app(), &text);
    return lines;
}

/* ---- gaps ---- */

TEST(a_slow_rate_is_no_downtime_but_a_missed_success_is) {
    const struct load slow = { .gap_ms = 2000 };
    set_control(2000, 0);
    begin(slow, 3000);
    run_for(slow, 20000);
    assert_true(verdict().summary.app.is_upper_bound);
    assert_reason("your application had <2.0 s of downtime");

    next_us = app()->served_us + MS(4000);
    run_for(slow, 30000);
    assert_in_range(verdict().summary.app.downtime_us, MS(1900), MS(2100));
    assert_false(verdict().summary.app.is_upper_bound);
    assert_int_equal(verdict().exit, EXIT_PASS);

    next_us = app()->served_us + MS(6000);
    run_for(slow, 30000);
    assert_int_equal(verdict().exit, EXIT_VIOLATED);
}

TEST(the_application_has_two_minutes_in_which_the_cluster_serves) {
    begin(fast, 0);
    kill_node(A);
    run_for(stopped, 190000);
    start_leader(A);
    run_for(stopped, 118000);
    assert_int_equal(verdict().exit, EXIT_INCONCLUSIVE);

    assert_int_equal(finish(stopped), EXIT_VIOLATED);
    assert_reason(
        "although the cluster was available for 120.0 s: it was not served for at least 31");
}

TEST(load_exempts_the_silence_of_the_application_but_not_its_errors) {
    for (int has_errors = 0; has_errors <= 1; has_errors++) {
        begin(fast, 0);
        run_for((struct load){ .error = has_errors ? "READONLY" : "" }, 130000);
        put(EVENT_BUSY, NODE_NONE);
        assert_int_equal(verdict().exit, has_errors ? EXIT_VIOLATED : EXIT_INCONCLUSIVE);
    }
}

TEST(an_outage_of_the_cluster_is_not_blamed_on_the_application) {
    begin(fast, 3000);
    kill_node(A);
    run_for(stopped, 10000);
    start_leader(A);
    assert_int_equal(finish(fast), EXIT_VIOLATED);
    assert_non_null(strstr(report(), "The cluster itself was unavailable for 10."));
}

TEST(a_late_leader_name_is_only_a_possible_cause_and_only_at_the_old_leader) {
    for (int retries = 0; retries <= 1; retries++) {
        prepare(3000);
        system_setup(&header)->leader_name_delay_us = MS(10000);
        text_copy(system_setup(&header)->advice[ADVICE_APP_OLD_PRIMARY], ADAPTER_ADVICE_BYTES,
                  "Ask again.");
        start(fast);
        fail_over();
        run_for((struct load){ .retries_a = retries }, 10000);
        run_for(fast, 30000);
        assert_int_equal(finish(fast), EXIT_VIOLATED);
        assert_int_equal(strstr(report(), "leader-name-delay") != NULL, retries);
        assert_int_equal(strstr(report(), "Ask again.") != NULL, retries);
    }
}

TEST(a_pause_of_the_cluster_does_not_end_the_wait_for_the_application) {
    begin(fast, 0);
    run_for(stopped, 20000);

    assert_false(app_has_settled(app(), now_us, now_us + MS(5000)));
    assert_true(app_has_settled(app(), now_us, now_us + MS(20000)));
}

/* ---- the baseline ---- */

static int exit_after_failover(struct load before, struct load after, int max_downtime_ms) {
    begin(before, max_downtime_ms);
    fail_over();
    run_for(stopped, 3000);
    return finish(after);
}

TEST(a_returning_primary_does_not_make_its_successor_an_old_primary) {
    begin(fast, 0);
    fail_over();
    run_for(stopped, 3000);
    start_leader(A);

    struct event event = app_event(SYSTEM_EVENT_APP_STATUS, NODE_NONE);
    app_status(&event)->connections.blocked = set_of(B);
    monitor_handle_event(&monitor, &event);

    const struct app_finding *finding = &app()->evidence.connections.finding[CONNECTION_BLOCKED];
    assert_int_equal(finding->node, B);
    assert_false(finding->is_old_primary);
}

TEST(one_success_is_not_a_recovery) {
    begin(fast, 0);
    fail_over();
    run_for(stopped, 3000);
    run_for(fast, 2000);
    assert_int_equal(verdict().exit, EXIT_INCONCLUSIVE);

    assert_int_equal(finish(fast), EXIT_PASS);
    assert_in_range(verdict().summary.app.downtime_us, MS(2900), MS(3600));
    assert_false(verdict().summary.app.is_ongoing);
}

TEST(the_tolerance_is_a_quarter_of_the_throughput) {
    set_control(100, 100);
    assert_int_equal(exit_after_failover(fast, (struct load){ .gap_ms = 125 }, 0), EXIT_PASS);
    assert_int_equal(exit_after_failover(fast, (struct load){ .gap_ms = 20 }, 0), EXIT_PASS);
    assert_int_equal(exit_after_failover(fast, (struct load){ .gap_ms = 150 }, 0), EXIT_VIOLATED);

    const struct load quarter = { .gap_ms = 400, .error = "READONLY" };
    assert_int_equal(exit_after_failover(fast, quarter, 15000), EXIT_VIOLATED);
    assert_reason("within --max-downtime: its throughput fell from 10.0/s to 2.5/s");
    assert_non_null(strstr(report(), "It keeps printing `READONLY`."));
    assert_true(verdict().summary.app.is_ongoing);
    assert_true(now_us < MS(30000));
}

TEST(failing_requests_count_even_if_as_many_succeed) {
    const struct load before = { .gap_ms = 200, .fails_every = 1000000 };
    const struct load some = { .gap_ms = 200, .fails_every = 10 };
    const struct load half = { .gap_ms = 100, .fails_every = 2 };
    assert_int_equal(exit_after_failover(before, some, 0), EXIT_PASS);
    assert_int_equal(exit_after_failover(half, half, 0), EXIT_PASS);

    assert_int_equal(exit_after_failover(before, half, 0), EXIT_VIOLATED);
    assert_reason("its error rate rose from 0% to 50%");
}

TEST(the_error_rate_is_reported_even_if_the_gaps_have_grown) {
    const struct load before = { .gap_ms = 200, .fails_every = 1000000 };
    const struct load slow_half = { .gap_ms = 600, .fails_every = 2 };
    assert_int_equal(exit_after_failover(before, slow_half, 0), EXIT_VIOLATED);
    assert_reason("its error rate rose from 0% to 50%");
}

TEST(an_error_that_stays_within_the_tolerance_is_mentioned) {
    const struct load most = { .gap_ms = 110, .error = "worker 8: Error: read-only" };
    assert_int_equal(exit_after_failover(fast, most, 0), EXIT_PASS);
    assert_non_null(strstr(report(), "still printing `worker 8: Error: read-only`"));

    begin(fast, 0);
    fail_over();
    run_for((struct load){ .error = most.error }, 3000);
    assert_int_equal(finish(fast), EXIT_PASS);
    struct event lingering = app_event(SYSTEM_EVENT_APP_STATUS, NODE_NONE);
    text_copy(app_status(&lingering)->error, APP_LINE_BYTES, most.error);
    monitor_handle_event(&monitor, &lingering);
    assert_null(strstr(report(), "printing"));
}

TEST(an_application_that_falls_back_to_polling_has_not_recovered) {
    set_control(100, 100);
    assert_int_equal(exit_after_failover(fast, (struct load){ .gap_ms = 6000 }, 15000),
                     EXIT_VIOLATED);
    assert_reason("its longest gap grew from 100 ms to 6.0 s");

    /* The same throughput, in batches that outlast the three windows. */
    const struct load batches = { .gap_ms = 20, .on_ms = 6000, .off_ms = 24000 };
    assert_int_equal(exit_after_failover(fast, batches, 0), EXIT_VIOLATED);
}

TEST(a_process_that_worked_in_the_baseline_must_work_again) {
    const struct load both = { .gap_ms = 100, .has_worker = true };
    assert_int_equal(exit_after_failover(both, both, 0), EXIT_PASS);
    assert_int_equal(exit_after_failover(both, fast, 0), EXIT_VIOLATED);
    assert_reason("the second --app stopped working");
}

TEST(a_silent_process_is_named_even_after_a_gap) {
    begin((struct load){ .gap_ms = 100, .has_worker = true }, 0);
    fail_over();
    run_for(fast, 30000);
    assert_int_equal(finish((struct load){ .gap_ms = 1000 }), EXIT_VIOLATED);
    assert_reason("the second --app stopped working");
}

TEST(a_fault_without_a_failover_may_slow_the_application_down_until_the_repair) {
    set_control(100, 100);
    const struct load slow = { .gap_ms = 400 };
    begin(fast, 10000);
    kill_node(C);
    run_for(slow, 60000);
    assert_int_equal(verdict().exit, EXIT_PASS);

    put(EVENT_START, C);
    put(EVENT_COMMAND, C);
    assert_int_equal(finish(slow), EXIT_VIOLATED);
}

TEST(outages_after_different_faults_are_not_added_up) {
    begin(fast, 5000);
    for (int i = 0; i < 5; i++) {
        kill_node(A);
        run_for(stopped, 3000);
        start_leader(A);
        run_for(fast, 2000);
    }

    assert_int_equal(finish(fast), EXIT_PASS);
}

TEST(without_a_steady_baseline_nothing_is_concluded) {
    const struct load rare = { .gap_ms = 30000 };
    assert_int_equal(exit_after_failover(rare, stopped, 5000), EXIT_INCONCLUSIVE);
    assert_reason("too few samples");

    begin(fast, 5000);
    run_for((struct load){ .gap_ms = 400 }, 20000);
    assert_int_equal(verdict().exit, EXIT_INCONCLUSIVE);
    assert_reason("its load must be steady");
}

TEST(sparse_and_bursty_applications_pass) {
    static const struct load loads[] = {
        { .gap_ms = 1000 },
        { .gap_ms = 10000 },
        { .gap_ms = 10, .on_ms = 100, .off_ms = 3900 },
        { .gap_ms = 50, .on_ms = 2000, .off_ms = 5000 },
        { .gap_ms = 50, .on_ms = 3000, .off_ms = 1000 },
        { .gap_ms = 50, .on_ms = 8000, .off_ms = 8000 },
    };

    for (size_t i = 0; i < COUNT_OF(loads); i++)
        assert_int_equal(exit_after_failover(loads[i], loads[i], 15000), EXIT_PASS);
}

/* With random arrivals, any rule is occasionally wrong.  This test bounds the error rates for fixed
 * seeds. */
TEST(random_arrivals_seldom_decide_the_verdict) {
    enum { RUNS = 200 };
    static const int gaps_ms[] = { 100, 500, 1000 };

    for (size_t i = 0; i < COUNT_OF(gaps_ms); i++) {
        const struct load usual = { gaps_ms[i], .is_random = true };
        const struct load quarter = { 4 * gaps_ms[i], .is_random = true };
        set_control(gaps_ms[i], 0);
        int healthy[EXIT_INCONCLUSIVE + 1] = {}, broken[EXIT_INCONCLUSIVE + 1] = {};
        for (int run = 0; run < RUNS; run++) {
            random_state = (uint64_t)run;
            healthy[exit_after_failover(usual, usual, 0)]++;
            broken[exit_after_failover(usual, quarter, 0)]++;
        }

        assert_in_range(healthy[EXIT_VIOLATED], 0, 0);
        assert_in_range(healthy[EXIT_PASS], RUNS * 9 / 10, RUNS);
        assert_in_range(broken[EXIT_PASS], 0, RUNS / 100);
    }
}

/* ---- patterns ---- */

TEST(each_pattern_of_the_baseline_must_match_again_however_rare) {
    static const int intervals_ms[] = { 500, 4000, 20000, 70000 };
    works = "page shown\norder saved";
    set_control(100, 100);

    for (size_t i = 0; i < COUNT_OF(intervals_ms); i++) {
        const struct load both = { .gap_ms = 100, .second_ms = intervals_ms[i] };
        assert_int_equal(exit_after_failover(both, both, 15000), EXIT_PASS);
        assert_in_range(verdict().summary.app.downtime_us, MS(2900), MS(3600));

        assert_int_equal(exit_after_failover(both, fast, 15000), EXIT_VIOLATED);
        assert_reason(": --works `order saved` stopped matching");
    }
}

/* The second pattern matches for the first two seconds. */
static int exit_after_startup_pattern(void) {
    prepare(15000);
    monitor_init(&monitor, &header, NULL);
    now_us = next_us = status_us = second_us = reply_us = 0;
    put(EVENT_START, B);
    start_leader(A);
    run_for((struct load){ .gap_ms = 100, .second_ms = 200 }, 2000);
    while (!app_baseline_is_complete(&app()->baseline))
        step(fast);

    put(EVENT_READY, NODE_NONE);
    fail_over();
    run_for(stopped, 3000);
    return finish(fast);
}

TEST(a_pattern_that_matched_only_at_startup_needs_a_control) {
    works = "page shown\nconnected";
    assert_int_equal(exit_after_startup_pattern(), EXIT_INCONCLUSIVE);
    assert_true(app_needs_control(app()));
    assert_int_equal(app_ended_works(app()), 2);

    set_control(100, 100);
    assert_int_equal(exit_after_startup_pattern(), EXIT_VIOLATED);
    assert_reason("--works `connected` stopped matching");

    control.ended_works = 2;
    assert_int_equal(exit_after_startup_pattern(), EXIT_PASS);
    assert_non_null(strstr(report(), "The control had no recurring line of --works `connected`"));
}

TEST(a_frequent_pattern_that_stops_needs_errors_or_a_control_to_fail) {
    const struct load both = { .gap_ms = 100, .second_ms = 1000 };
    const struct load failing = { .gap_ms = 100, .error = "Error: read-only" };
    works = "page shown\norder saved";
    for (int limit_ms = 0; limit_ms <= 15000; limit_ms += 15000) {
        control = (struct app_control){};
        assert_int_equal(exit_after_failover(both, failing, limit_ms), EXIT_VIOLATED);
        assert_int_equal(exit_after_failover(both, fast, limit_ms), EXIT_INCONCLUSIVE);

        set_control(100, 100);
        assert_int_equal(exit_after_failover(both, fast, limit_ms), EXIT_VIOLATED);
        control.ended_works = 2;
        assert_int_equal(exit_after_failover(both, fast, limit_ms), EXIT_PASS);
    }
}

/* ---- no evidence ---- */

TEST(an_exit_with_an_error_is_inconclusive_only_before_the_fault) {
    for (int status = 0; status <= 1; status++) {
        for (int has_fault = 0; has_fault <= 1; has_fault++) {
            begin(fast, 0);
            if (has_fault)
                fail_over();
            struct event event = app_event(SYSTEM_EVENT_APP_EXIT, 0);
            system_event(&event)->exit_status = (uint8_t)status;
            monitor_handle_event(&monitor, &event);
            assert_int_equal(finish(fast), status && !has_fault ? EXIT_INCONCLUSIVE : EXIT_PASS);
            if (status && !has_fault)
                assert_reason("exited with an error");
        }
    }
}

TEST(successes_without_replies_are_no_evidence) {
    const struct load fake = { .gap_ms = 100, .reply_ms = NEVER_MS };
    const struct load heartbeats = { .gap_ms = 100, .reply_ms = 10000 };
    assert_int_equal(exit_after_failover(fast, fake, 15000), EXIT_INCONCLUSIVE);
    assert_reason("without exchanging packets");
    assert_false(verdict().summary.app.is_measured);

    assert_int_equal(exit_after_failover(fake, fake, 15000), EXIT_INCONCLUSIVE);
    assert_int_equal(exit_after_failover(fast, heartbeats, 15000), EXIT_INCONCLUSIVE);
    assert_int_equal(exit_after_failover(heartbeats, heartbeats, 15000), EXIT_PASS);
    assert_int_equal(exit_after_failover(fake, stopped, 15000), EXIT_VIOLATED);

    /* It serves from a cache during the failover. */
    begin(fast, 15000);
    fail_over();
    run_for(fake, 6000);
    assert_int_equal(finish(fast), EXIT_PASS);
}

/* ---- the control ---- */

TEST(lower_throughput_without_errors_fails_only_against_a_control) {
    const struct load slow = { .gap_ms = 400 }, throttled = { .gap_ms = 400, .error = "throttled" };
    const struct load failing = { .gap_ms = 400, .error = "Error: read-only" };
    for (int limit_ms = 0; limit_ms <= 15000; limit_ms += 15000) {
        reset_options();
        assert_int_equal(exit_after_failover(fast, failing, limit_ms), EXIT_VIOLATED);
        assert_false(app_needs_control(app()));
        assert_int_equal(exit_after_failover(fast, throttled, limit_ms), EXIT_INCONCLUSIVE);
        assert_int_equal(exit_after_failover(fast, slow, limit_ms), EXIT_INCONCLUSIVE);
        assert_reason("no control");
        assert_true(app_needs_control(app()) && verdict().summary.app.is_ongoing);

        set_control(400, 400);
        assert_int_equal(exit_after_failover(fast, slow, limit_ms), EXIT_PASS);
        assert_in_range(verdict().summary.app.downtime_us, MS(2900), MS(3900));

        set_control(200, 200);
        assert_int_equal(exit_after_failover(fast, slow, limit_ms), EXIT_VIOLATED);
        assert_reason("to 2.5/s, against 5.0/s in a control");
    }
}

TEST(a_pattern_may_slow_down_with_the_whole_application) {
    works = "page shown\norder saved";
    set_control(200, 200);
    assert_int_equal(exit_after_failover((struct load){ .gap_ms = 20, .second_ms = 1000 },
                                         (struct load){ .gap_ms = 200, .second_ms = 10000 }, 20000),
                     EXIT_PASS);
}

TEST(an_application_that_stops_fails_without_a_control) {
    static const int slow_ms[] = { 0, 10000, 200000 };
    for (size_t i = 0; i < 2 * COUNT_OF(slow_ms); i++) {
        begin(fast, i % 2 == 0 ? 15000 : 0);
        fail_over();
        run_for(fast, 2000);
        run_for((struct load){ .gap_ms = 400 }, slow_ms[i / 2]);
        run_for(stopped, 2000);
        assert_int_equal(finish(stopped), EXIT_VIOLATED);
    }
}

TEST(pauses_that_the_control_also_has_are_not_downtime) {
    const struct load pausing = { .gap_ms = 100, .on_ms = 2500, .off_ms = 1500 };
    assert_int_equal(exit_after_failover(fast, pausing, 15000), EXIT_INCONCLUSIVE);
    assert_true(app_needs_control(app()));

    set_control(100, 1600);
    assert_int_equal(exit_after_failover(fast, pausing, 15000), EXIT_PASS);
    assert_in_range(verdict().summary.app.downtime_us, MS(2900), MS(5000));
    assert_int_equal(exit_after_failover(fast, (struct load){ .gap_ms = 1600 }, 15000),
                     EXIT_VIOLATED);
}

/* After an outage with errors and a recovery, the application pauses while the old leader
 * returns. */
static int exit_after_pause(int outage_ms, int pause_ms) {
    begin(fast, 7000);
    fail_over();
    run_for((struct load){ .error = "Error: circuit open" }, outage_ms);
    run_for(fast, 7000);
    run_for(stopped, 2000);
    start_leader(A);
    run_for(stopped, pause_ms - 2000);
    return finish(fast);
}

TEST(a_pause_beyond_the_limit_fails_only_against_a_control) {
    assert_int_equal(exit_after_pause(3000, 9000), EXIT_INCONCLUSIVE);
    assert_true(app_needs_control(app()));
    assert_int_equal(exit_after_pause(3000, 130000), EXIT_VIOLATED);
    assert_false(app_needs_control(app()));

    set_control(100, 100);
    assert_int_equal(exit_after_pause(3000, 9000), EXIT_VIOLATED);
    set_control(100, 9000);
    assert_int_equal(exit_after_pause(3000, 9000), EXIT_PASS);
    assert_in_range(verdict().summary.app.downtime_us, MS(2900), MS(3600));
    set_control(100, 130000);
    assert_int_equal(exit_after_pause(3000, 130000), EXIT_VIOLATED);
}

TEST(a_pause_does_not_distort_a_failure) {
    for (int has_control = 0; has_control <= 1; has_control++) {
        if (has_control)
            set_control(100, 4500);
        begin(fast, 5000);
        fail_over();
        run_for((struct load){ .error = "Error: circuit open" }, 7000);
        run_for(fast, 4000);
        run_for(stopped, 4000);
        assert_int_equal(finish(fast), EXIT_VIOLATED);
        assert_reason("it was not served for ");
        assert_non_null(strstr(report(), "printing `Error: circuit open`"));
        assert_int_equal(app_needs_control(app()), !has_control);
    }
    assert_in_range(verdict().summary.app.downtime_us, MS(6900), MS(7600));

    /* The run does not end in the pause. */
    reset_options();
    begin(fast, 5000);
    fail_over();
    run_for(stopped, 7000);
    run_for(fast, 10000);
    run_for(stopped, 6000);
    assert_int_equal(finish(fast), EXIT_VIOLATED);
    assert_false(app_is_down(app()));
}

TEST(no_control_excuses_a_gap_while_the_cluster_is_unavailable) {
    set_control(100, 6000);
    begin(fast, 0);
    kill_node(A);
    run_for(stopped, 3000);
    start_leader(A);
    assert_int_equal(finish(fast), EXIT_PASS);
    assert_in_range(verdict().summary.app.downtime_us, MS(2900), MS(3600));
    assert_false(verdict().summary.app.is_upper_bound);
}

/* ---- jobs ---- */

static void begin_jobs(int max_lost, int max_duplicates) {
    prepare(0);
    system_setup(&header)->groups.has_job = true;
    system_setup(&header)->max_lost_jobs = max_lost;
    system_setup(&header)->max_duplicate_jobs = max_duplicates;
    memset(&history, 0, sizeof history);
    start(fast);

    put_job(WORK_BEGINS, 0);
    put_job(WORK_ENDS, 0);
    put_job(WORK_BEGINS, 1);
    put_job(WORK_BEGINS, 2);
    fail_over();
    run_for(fast, 10000);
}

TEST(a_retry_is_no_duplicate_and_the_end_may_be_printed_first) {
    begin_jobs(0, 0);
    put_job(WORK_BEGINS, 1);
    put_job(WORK_ENDS, 1);
    put_job(WORK_ENDS, 3);
    put_job(WORK_BEGINS, 3);
    assert_int_equal(verdict().exit, EXIT_INCONCLUSIVE);

    run_for(fast, 50000);
    put_job(WORK_ENDS, 2);
    put_job(WORK_BEGINS, 4); /* after the recovery */
    assert_int_equal(finish(fast), EXIT_PASS);
    assert_int_equal(verdict().summary.app.lost_jobs, 0);
    assert_int_equal(verdict().summary.app.duplicate_jobs, 0);
}

TEST(open_jobs_are_lost_only_if_later_ones_end) {
    begin_jobs(0, 0);
    assert_int_equal(finish(fast), EXIT_INCONCLUSIVE);
    assert_reason("--set job-timeout");
    assert_int_equal(verdict().summary.app.lost_jobs, SUMMARY_UNMEASURED);

    for (int allowed = 2; allowed >= 1; allowed--) {
        begin_jobs(allowed, 0);
        put_job(WORK_BEGINS, 3);
        put_job(WORK_ENDS, 3);
        assert_int_equal(finish(fast), allowed == 2 ? EXIT_PASS : EXIT_VIOLATED);
        assert_int_equal(verdict().summary.app.lost_jobs, 2);
    }

    assert_reason("your application lost 2 jobs");
    assert_non_null(strstr(report(), "The job `1` began"));
    assert_non_null(strstr(report(), "--set job-timeout"));
}

TEST(a_job_that_ends_twice_fails_unless_that_is_allowed) {
    for (int allowed = 2; allowed >= 1; allowed--) {
        begin_jobs(0, allowed);
        for (int i = 0; i < 6; i++)
            put_job(WORK_ENDS, 1 + i % 2);
        assert_int_equal(finish(fast), allowed == 2 ? EXIT_PASS : EXIT_VIOLATED);
        assert_int_equal(verdict().summary.app.duplicate_jobs, 2);
    }

    assert_reason("your application ended 2 jobs twice");
    assert_non_null(strstr(report(), "--set max-duplicate-jobs"));
}

TEST(a_job_that_is_redelivered_is_awaited_only_until_the_job_timeout) {
    for (int is_patient = 0; is_patient <= 1; is_patient++) {
        job_timeout_us = is_patient ? MS(600000) : MS(30000);
        begin_jobs(0, 0);
        put_job(WORK_ENDS, 2);
        put_job(WORK_BEGINS, 3);
        put_job(WORK_ENDS, 3);
        run_for(fast, 100000);
        put_job(WORK_ENDS, 1);

        assert_int_equal(finish(fast), is_patient ? EXIT_PASS : EXIT_VIOLATED);
        assert_int_equal(verdict().summary.app.lost_jobs, is_patient ? 0 : 1);
        assert_int_equal(verdict().summary.app.duplicate_jobs, 0);
    }
}

TEST(a_restore_excuses_only_the_jobs_that_changed_after_its_backup) {
    for (int is_earlier_job_lost = 0; is_earlier_job_lost < 2; is_earlier_job_lost++) {
        begin_jobs(0, 0);
        const int64_t backup_us = now_us;
        put_job(WORK_ENDS, 1);
        put_job(WORK_BEGINS, 3);
        put_job(WORK_BEGINS, 4);

        struct event event;
        system_event_init(&event, now_us, SYSTEM_EVENT_RESTORED, NODE_NONE);
        system_event(&event)->job_count = job_history_roll_back(&history, backup_us);
        monitor_handle_event(&monitor, &event);
        put_job(WORK_ENDS, 1);
        if (!is_earlier_job_lost)
            put_job(WORK_ENDS, 2);
        put_job(WORK_BEGINS, 5);
        put_job(WORK_ENDS, 5);

        assert_int_equal(finish(fast), is_earlier_job_lost ? EXIT_VIOLATED : EXIT_PASS);
        assert_int_equal(verdict().summary.app.lost_jobs, is_earlier_job_lost);
        assert_int_equal(verdict().summary.app.duplicate_jobs, 0);
        assert_non_null(strstr(report(), "2 unfinished jobs from after the backup"));
    }
}

TEST(an_open_job_is_remembered_however_many_others_end) {
    begin_jobs(0, 0);
    for (int job = 3; job < JOB_HISTORY_MAX + 10; job++) {
        struct event event = app_event(SYSTEM_EVENT_APP_JOB, 0);
        text_format(work_line(&event)->job, WORK_JOB_BYTES, "%d", job);
        job_history_annotate_app(&history, &event);
    }

    put_job(WORK_ENDS, 1);
    put_job(WORK_ENDS, 2);
    assert_int_equal(verdict().summary.app.lost_jobs, 0);
}

/* ---- errors ---- */

TEST(a_new_error_that_keeps_occurring_is_reported) {
    static struct repeats repeats;
    repeats_add(&repeats, "peers: 10.0.0.1", 0);
    repeats_clear(&repeats, true);

    for (int i = 1; i <= 3; i++) {
        assert_string_equal(repeats_find_recurring(&repeats, MS(i)), "");
        repeats_add(&repeats, text_temp("order %d: READONLY", i), MS(i));
        repeats_add(&repeats, "    at save (orders.js:7)", MS(i));
        repeats_add(&repeats, text_temp("peers: 10.0.0.1, 10.0.0.%d", i), MS(i));
    }

    assert_string_equal(repeats_find_recurring(&repeats, MS(4)), "order 3: READONLY");
    assert_string_equal(repeats_find_recurring(&repeats, MS(60000)), "");
}
