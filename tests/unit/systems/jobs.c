/* Tests the detection of repeated and skipped jobs of a service, and which of them fail a run.
 *
 * A, B and C are instances, and D is their store.  A job is due every second, and may be caught up
 * within 12 s.  Each line begins with its time, followed by one of:
 *
 *     A works|begins|ends JOB [LOCK]    an output line; the job `-` means none
 *     A runs JOB COUNT                  COUNT jobs with rising numbers, one per second
 *     A kill|shutdown|revive|pause|resume|isolate|clock
 *     count, reason, caveat, cost, leader, open
 */
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/rng.h"
#include "core/checker/monitor.h"
#include "core/checker/verdict.h"
#include "core/network/make_event.h"
#include "core/trace/summary.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/system_state.h"
#include "systems/workload/job_history.h"

#include "unit/notation.h"

static struct monitor monitor;
static struct job_history history;
#define SYSTEM_STATE system_state(&monitor.state)

static void put_event(int64_t t_us, enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, t_us, kind, node);
    if (kind == EVENT_ROLE)
        text_copy(event.role_name, sizeof event.role_name, "store");
    monitor_handle_event(&monitor, &event);
}

/* A service is ready only once one of its instances leads. */
static void lead_from_start(uint8_t node) {
    struct event event;
    make_event(&event, 0, EVENT_ROLE, node);
    event.role = ROLE_LEADER;
    monitor_handle_event(&monitor, &event);

    make_event(&event, 0, EVENT_LEASE, node);
    event.lease_until_us = TIME_NEVER;
    monitor_handle_event(&monitor, &event);
}

enum { BEGINS = 1, PLAIN_ENDS = 2, NO_EVERY = 4, NO_GROUP = 8, NOT_READY = 16, OFFLINE = 32 };
static bool are_offline; /* no reply reaches the instances between their lines */

static void begin_service(unsigned options) {
    static struct trace_header header;
    header = (struct trace_header){ .subject = &subject_service, .engine = ENGINE_THREADS };
    header.cluster.node_count = 4;
    header.cluster.policy = QUORUM_NONE;
    header.cluster.timers.vote_timeout_us = MS(12000);
    header.programs.overlap_us = OVERLAP_FORBIDDEN_US;

    struct system_setup *setup = system_setup(&header);
    *(options & BEGINS ? setup->begins : setup->works) = 'x';
    setup->store_node_count = 1;
    setup->groups.has_job = !(options & NO_GROUP);
    setup->groups.ends_have_job = !(options & PLAIN_ENDS);
    setup->every_us = options & NO_EVERY ? 0 : MS(1000);

    are_offline = (options & OFFLINE) != 0;
    memset(&history, 0, sizeof history);
    monitor_init(&monitor, &header, NULL);
    for (uint8_t node = A; node <= D; node++)
        put_event(0, EVENT_START, node);
    put_event(0, EVENT_ROLE, D);
    lead_from_start(A);
    if (!(options & NOT_READY))
        put_event(0, EVENT_READY, NODE_NONE);
}

static struct event line_of(int64_t t_us, uint8_t node, enum work_kind kind, const char *job,
                            const char *lock) {
    struct event event;
    system_event_init(&event, t_us, SYSTEM_EVENT_WORK, node);
    work_line(&event)->is_offline = are_offline;
    system_event(&event)->printed_us = t_us;
    system_event(&event)->work_kind = (uint8_t)kind;
    text_copy(work_line(&event)->job, WORK_JOB_BYTES, text_equal(job, "-") ? "" : job);
    text_copy(event.custom_name, sizeof event.custom_name, lock);
    job_history_annotate(&history, system_setup(&monitor.header), &SYSTEM_STATE->work, &event);
    return event;
}

static void print(int64_t t_us, uint8_t node, enum work_kind kind, const char *job,
                  const char *lock) {
    const struct event event = line_of(t_us, node, kind, job, lock);
    monitor_handle_event(&monitor, &event);
}

static void run_jobs(int64_t t_us, uint8_t node, long first, long count) {
    for (long i = 0; i < count; i++, t_us += MS(1000)) {
        const struct short_text job = short_format("%ld", first + i);
        print(t_us, node, SYSTEM_STATE->work.uses_begin_end ? WORK_BEGINS : WORK_PIECE, job.data,
              "");
        if (SYSTEM_STATE->work.uses_begin_end)
            print(t_us + MS(100), node, WORK_ENDS, job.data, "");
    }
}

static void inject(int64_t t_us, uint8_t node, const char *verb) {
    static const struct {
        const char *verb;
        enum command_kind command;
        enum event_kind effect;
    } faults[] = {
        { "kill", COMMAND_KILL, EVENT_STOP },       { "shutdown", COMMAND_SHUTDOWN, EVENT_STOP },
        { "revive", COMMAND_REVIVE, EVENT_START },  { "pause", COMMAND_PAUSE, EVENT_PAUSE },
        { "resume", COMMAND_RESUME, EVENT_RESUME }, { "isolate", COMMAND_ISOLATE, EVENT_COMMAND },
        { "clock", COMMAND_CLOCK, EVENT_COMMAND }
    };
    size_t row = 0;
    while (!text_equal(verb, faults[row].verb))
        assert_true(++row < COUNT_OF(faults));

    struct event event;
    make_event(&event, t_us, EVENT_COMMAND, NODE_NONE);
    event.command = (struct command){ .kind = faults[row].command, .nodes = set_of(node) };
    monitor_handle_event(&monitor, &event);
    if (faults[row].effect != EVENT_COMMAND)
        put_event(t_us, faults[row].effect, node);
}

static void query(int64_t t_us, const char *query_name, struct text *out) {
    (void)monitor_check_deadlines(&monitor, t_us);
    const struct verdict verdict = verdict_of(&monitor, t_us, 0);
    const struct work_metrics cost = work_metrics(&SYSTEM_STATE->work, t_us);

    if (text_equal(query_name, "count")) {
        text_append(out, verdict_label(verdict.exit));
        summary_describe_jobs(&verdict.summary, ", ", out);
    } else if (text_equal(query_name, "reason")) {
        text_append(out, verdict_reason(&verdict, NULL).data);
    } else if (text_equal(query_name, "caveat")) {
        jobs_describe_caveat(&SYSTEM_STATE->jobs, &SYSTEM_STATE->work, out);
    } else if (text_equal(query_name, "cost")) {
        text_appendf(out, "down %s, split %s", ms_of(cost.downtime_us).data,
                     ms_of(cost.split_brain_us).data);
    } else if (text_equal(query_name, "leader")) {
        text_append(out, letters(work_leaders(&SYSTEM_STATE->work, t_us)).data);
    } else {
        text_append(out, monitor_pending_until_us(&monitor, t_us) > t_us ? "yes" : "no");
    }
}

static void service(const char *text, struct text *out) {
    static const char *const matches[] = { "works", "begins", "ends" };
    char buffer[200], *rest = buffer;
    text_copy(buffer, sizeof buffer, text);
    const int64_t t_us = next_time(&rest);
    const char *node_word = next_word(&rest), *verb = next_word(&rest);
    const char *job = next_word(&rest), *last = next_word(&rest);

    if (verb[0] == '\0')
        query(t_us, node_word, out);
    else if (job[0] == '\0')
        inject(t_us, node_of(node_word), verb);
    else if (text_equal(verb, "runs"))
        run_jobs(t_us, node_of(node_word), strtol(job, NULL, 10), strtol(last, NULL, 10));

    for (size_t kind = 0; kind < COUNT_OF(matches); kind++) {
        if (text_equal(verb, matches[kind]))
            print(t_us, node_of(node_word), (enum work_kind)kind, job, last);
    }
}

/* ---- repeated jobs ---- */

TEST(a_job_is_finished_once_under_each_lock) {
    begin_service(NO_EVERY);
    SCRIPT(service,
           "1000 A works x mail\n"
           "1100 B works x report\n"
           "1200 count => PASS, no repeated job\n"
           "2000 A works x mail\n"
           "2100 C works x mail\n"
           "3000 count => FAIL, 1 repeated job\n"
           "3000 reason => the job `x` under the lock `mail` was finished 3 times, by A and C\n");
}

TEST(only_the_same_job_on_two_instances_is_a_split_brain) {
    begin_service(BEGINS);
    SCRIPT(service, "1000 A begins 1\n"
                    "2000 B begins 2\n"
                    "2500 A ends 1\n"
                    "2500 count => PASS, no repeated job, no skipped job\n"
                    "2600 C begins 2\n"
                    "2900 B ends 2\n"
                    "3000 C ends 2\n"
                    "3200 cost => down 0, split 300\n"
                    "3200 reason => the job `2` was finished twice, by B and C\n");

    begin_service(0);
    SCRIPT(service, "1000 A works 1\n"
                    "2000 B works 2\n"
                    "3000 A works 3\n"
                    "4000 B works 4\n"
                    "4500 count => PASS, no repeated job, no skipped job\n");
}

TEST(instances_without_a_lock_repeat_each_job_or_without_the_group_are_a_split_brain) {
    begin_service(NO_EVERY);
    SCRIPT(service, "1000 A works 1\n"
                    "1010 B works 1\n"
                    "1100 reason => the job `1` was finished twice, by A and B\n");

    begin_service(NO_EVERY | NO_GROUP | OFFLINE);
    SCRIPT(service, "1000 A works -\n"
                    "1005 caveat\n"
                    "1010 B works -\n"
                    "1100 A works -\n"
                    "1110 B works -\n"
                    "1200 A works -\n"
                    "1210 B works -\n"
                    "1300 count => FAIL\n"
                    "1300 reason => split brain of A and B\n"
                    "1300 caveat => [...]If they share jobs, add a capture group `job` to "
                    "--works[...]\n");
}

TEST(two_lines_in_a_period_are_a_split_brain_only_after_periods_with_one_and_a_fault) {
    begin_service(NO_GROUP);
    for (int ms = 1000; ms <= 5000; ms += 1000) {
        print(MS(ms), A, WORK_PIECE, "", "");
        print(MS(ms + 2), B, WORK_PIECE, "", "");
    }
    SCRIPT(service, "5500 count => INCONCLUSIVE\n");

    begin_service(NO_GROUP);
    for (int ms = 1000; ms <= 5000; ms += 1000) {
        if (ms == 3000)
            SCRIPT(service, "2500 C isolate\n");
        print(MS(ms), A, WORK_PIECE, "", "");
        if (ms >= 3000)
            print(MS(ms + 2), B, WORK_PIECE, "", "");
    }
    SCRIPT(service, "5500 reason => split brain of A and B\n");
}

TEST(an_interrupted_job_may_run_again) {
    begin_service(BEGINS);
    SCRIPT(service, "1000 A begins 1\n"
                    "1100 A kill\n"
                    "1200 B begins 1\n"
                    "1300 B ends -\n"
                    "1400 C begins 1\n"
                    "1450 count => INCONCLUSIVE, no repeated job, no skipped job\n"
                    "1500 C ends 1\n"
                    "2000 C runs 2 80\n"
                    "81500 count => PASS, no repeated job, no skipped job\n");
}

TEST(ends_without_the_group_finish_the_oldest_job_of_their_instance) {
    begin_service(BEGINS | PLAIN_ENDS);
    SCRIPT(service,
           "1000 A begins 1 mail\n"
           "2000 A begins 2 mail\n"
           "2100 A ends -\n"
           "2200 B begins 1 mail\n"
           "2300 B ends -\n"
           "2400 reason => the job `1` under the lock `mail` was finished twice, by A and B\n");
}

TEST(a_job_is_remembered_for_the_documented_time) {
    begin_service(0);
    for (int i = 0; i <= JOB_HISTORY_MAX; i++)
        (void)line_of(0, A, WORK_PIECE, short_format("%d", i).data, "");
    SCRIPT(service, "1000 B works 1\n"
                    "1000 B works 0\n"
                    "1000 count => FAIL, 1 repeated job, no skipped job\n");
}

/* ---- skipped jobs ---- */

TEST(a_period_without_a_job_fails_once_it_is_not_caught_up) {
    begin_service(0);
    SCRIPT(service,
           "1000 A runs 1 5\n"
           "7000 A runs 6 2\n"
           "8500 count => PASS, no repeated job, no skipped job\n"
           "8500 open => yes\n"
           "9000 A runs 8 12\n"
           "20500 count => FAIL, no repeated job, 1 skipped job\n"
           "20500 reason => the job that was due at 6.0 s was skipped after A had run `5`\n"
           "20500 open => no\n");
}

TEST(no_job_is_missed_while_the_other_instances_start) {
    begin_service(NOT_READY);
    run_jobs(MS(1000), A, 1, 1);
    put_event(MS(3500), EVENT_READY, NODE_NONE);
    SCRIPT(service, "5000 B runs 5 20\n"
                    "24500 count => FAIL, no repeated job, 1 skipped job\n");
}

TEST(late_jobs_that_are_caught_up_are_not_skipped) {
    begin_service(0);
    SCRIPT(service, "1000 A runs 1 5\n"
                    "8500 A works c\n"
                    "8510 A works a\n"
                    "8520 B works b\n"
                    "9000 A runs 9 30\n"
                    "38500 count => PASS, no repeated job, no skipped job\n");
}

TEST(names_that_are_times_show_a_skip_that_lateness_hides) {
    begin_service(0);
    SCRIPT(service,
           "1900 A runs 1800000001 3\n"
           "5000 B runs 1800000005 15\n"
           "19500 reason => the job `1800000004` was skipped after A had run `1800000003`\n");

    begin_service(0);
    SCRIPT(service, "1900 A works 2027-01-02T03:40:59.000Z\n"
                    "3000 A works 2027-01-02T03:41:01.000Z\n"
                    "4000 A runs 1 15\n"
                    "18500 count => FAIL, no repeated job, 1 skipped job\n");

    begin_service(0);
    SCRIPT(service, "1900 A runs 1 3\n"
                    "5000 B runs 5 15\n"
                    "19500 count => PASS, no repeated job, no skipped job\n");
}

TEST(names_that_are_times_may_stay_late) {
    begin_service(0);
    SCRIPT(service, "1000 A runs 1800000001 3\n"
                    "6500 A runs 1800000004 40\n"
                    "45600 count => PASS, no repeated job, no skipped job\n");
}

/* Returns how many of 120 jobs count as skipped, if each is up to jitter_ms late and one is
 * omitted. */
static int64_t skipped_with_jitter(struct rng *rng, int64_t period_us, uint32_t jitter_ms,
                                   int left_out) {
    begin_service(0);
    for (int i = 1; i <= 120; i++) {
        if (i != left_out)
            run_jobs(i * period_us + MS(rng_below(rng, jitter_ms)), A, i, 1);
    }

    return SYSTEM_STATE->jobs.skipped;
}

TEST(jitter_and_drift_neither_invent_a_skip_nor_hide_one) {
    struct rng rng;
    rng_init(&rng, 1);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(skipped_with_jitter(&rng, MS(1000), 999, 0), 0);
        assert_int_equal(skipped_with_jitter(&rng, MS(1015), 10, 0), 0);
        assert_int_equal(skipped_with_jitter(&rng, MS(1000), 300, 10 + i), 1);
    }

    assert_true(skipped_with_jitter(&rng, MS(1400), 10, 0) > 30);
}

TEST(a_job_that_is_never_finished_is_skipped) {
    begin_service(BEGINS);
    SCRIPT(service,
           "1000 A begins 1\n"
           "1100 A shutdown\n"
           "2000 B runs 2 70\n"
           "71500 reason => the job `1` was skipped: A began it, but no node finished it\n");

    begin_service(BEGINS);
    SCRIPT(service, "1000 A begins 1\n"
                    "1100 A kill\n"
                    "2000 B runs 2 70\n"
                    "71500 count => PASS, no repeated job, 1 skipped job\n");

    begin_service(BEGINS);
    SCRIPT(service, "1000 A begins 1\n"
                    "2000 A begins 2\n"
                    "3000 A runs 3 20\n"
                    "22500 A ends 1\n"
                    "23000 A runs 23 50\n"
                    "72500 count => FAIL, no repeated job, 1 skipped job\n");
}

TEST(a_job_in_which_its_instance_hangs_is_skipped) {
    begin_service(BEGINS);
    SCRIPT(service,
           "1000 A begins 1\n"
           "2000 B begins 2\n"
           "3000 C runs 3 40\n"
           "42500 B ends 2\n"
           "43000 C runs 43 30\n"
           "72500 count => FAIL, no repeated job, 1 skipped job\n"
           "72500 reason => the job `1` was skipped: A began it, but no node finished it\n");
}

TEST(more_jobs_than_periods_are_reported) {
    for (int copies = 1; copies <= 2; copies++) {
        begin_service(0);
        for (int i = 0; i < 10 * copies; i++)
            run_jobs(MS(1000) * (1 + i / copies), (uint8_t)(i % copies), i, 1);

        struct text caveat = text_local(300);
        jobs_describe_caveat(&SYSTEM_STATE->jobs, &SYSTEM_STATE->work, &caveat);
        EXPECT_TEXT(caveat.data, copies == 1 ? "" : "There were more jobs than periods[...]");
    }
}

/* ---- exemptions ---- */

/* Returns true if the run passes when this fault occurs while A runs the schedule, and three jobs
 * are then missing. */
static bool is_exempt(uint8_t node, const char *verb) {
    begin_service(0);
    run_jobs(MS(1000), A, 1, 5);
    inject(MS(5500), node, verb);
    run_jobs(MS(9000), C, 9, 20);
    assert_int_equal(SYSTEM_STATE->jobs.skipped, 3);
    return monitor.verdict.exit == EXIT_PASS;
}

TEST(only_faults_of_the_holder_the_store_or_a_clock_exempt_a_skip) {
    assert_true(is_exempt(A, "kill") && is_exempt(A, "pause") && is_exempt(A, "isolate"));
    assert_true(is_exempt(D, "shutdown") && is_exempt(D, "pause") && is_exempt(B, "clock"));
    assert_false(is_exempt(A, "shutdown") || is_exempt(B, "shutdown"));
    assert_false(is_exempt(B, "kill") || is_exempt(B, "pause") || is_exempt(B, "isolate"));
}

TEST(where_instances_take_turns_any_may_have_held_the_job) {
    begin_service(0);
    SCRIPT(service, "1000 B works 1\n"
                    "2000 A works 2\n"
                    "2500 C kill\n"
                    "4000 A runs 4 20\n"
                    "23500 count => PASS, no repeated job, 1 skipped job\n");
}

TEST(an_exemption_covers_the_lease_and_not_the_rest_of_the_run) {
    begin_service(0);
    SCRIPT(service, "1000 A runs 1 5\n"
                    "5500 A kill\n"
                    "96000 B runs 96 20\n"
                    "115500 count => PASS, no repeated job, 90 skipped jobs\n"
                    "117000 B runs 117 15\n"
                    "131500 count => FAIL, no repeated job, 91 skipped jobs\n");

    begin_service(0);
    SCRIPT(service, "1000 A runs 1 5\n"
                    "5500 D pause\n"
                    "7500 D resume\n"
                    "40500 count => PASS, no repeated job, 34 skipped jobs\n"
                    "40500 open => yes\n"
                    "75500 count => FAIL, no repeated job, 69 skipped jobs\n");
}

TEST(a_shutdown_does_not_inherit_an_exemption) {
    begin_service(0);
    SCRIPT(service, "1000 A runs 1 5\n"
                    "5500 A kill\n"
                    "6000 B runs 6 2\n"
                    "7500 B shutdown\n"
                    "9000 C runs 9 15\n"
                    "23500 count => FAIL, no repeated job, 1 skipped job\n");
}

/* ---- roles and downtime ---- */

TEST(the_leader_runs_a_job_or_ran_the_last) {
    begin_service(BEGINS);
    SCRIPT(service, "1000 A begins 1\n"
                    "2000 B begins 2\n"
                    "2100 leader => B\n"
                    "2200 B ends 2\n"
                    "2300 leader => A\n"
                    "2400 A ends 1\n"
                    "3000 C runs 3 1\n"
                    "3900 leader => C\n"
                    "9000 leader => -\n");
}

TEST(a_long_first_job_makes_no_downtime_of_the_gaps_after_short_ones) {
    begin_service(BEGINS | NO_EVERY | NO_GROUP);
    print(MS(2000), A, WORK_BEGINS, "", "");
    put_event(MS(4000), EVENT_READY, NODE_NONE);
    SCRIPT(service, "5500 A ends -\n"
                    "6000 B begins -\n"
                    "6300 B ends -\n"
                    "8000 A begins -\n"
                    "8300 A ends -\n"
                    "10000 cost => down 0, split 0\n"
                    "20300 cost => down 12000, split 0\n");
}
