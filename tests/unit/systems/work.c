/* Tests the metrics, violations and incident summary derived from the output lines of a service.
 *
 * A, B and C are instances, and D is their store.  The run is ready at 3000.  Lines may come in any
 * order; a query replays them in time order:
 *
 *     A works 0..5000/100 [LOCK]    a line every 100 ms; `A works 9000` is a single line
 *     A begins T [LOCK]             ends, exits, pauses, resumes, stops, starts, waits, answered
 *     A works 9000 =7 [LOCK]        with the fencing token 7
 *     A offline T                   from T on, no data reaches it between its lines so far
 *     A faults T, A heals T         a fault or a repair without other effects; D wipes T
 *     cost T, overlap T, workers T, violations T, verdict T, incident T      queries as of time T
 */
#include "core/base/macros.h"
#include "core/base/rng.h"
#include "core/checker/monitor.h"
#include "core/checker/verdict.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"

#include "unit/notation.h"

enum { EVENTS_MAX = 3000 };

static struct trace_header header;
static struct event events[EVENTS_MAX];
static int count;
static struct monitor monitor;
static struct incident incident;
static struct summary_intervals intervals;
static int64_t interval_us[SUMMARY_TIME_METRIC_COUNT];
static char violations[1000];

static struct event *add(enum event_kind kind, uint8_t node, int64_t t_us) {
    assert_true(count < EVENTS_MAX);
    int at = count++;
    for (; at > 0 && events[at - 1].t_us > t_us; at--)
        events[at] = events[at - 1];

    memset(&events[at], 0, sizeof events[at]);
    events[at].kind = kind;
    events[at].node = node;
    events[at].t_us = t_us;
    events[at].term = TERM_NONE;
    return &events[at];
}

static struct event *add_system_event(enum system_event_kind kind, uint8_t node, int64_t t_us) {
    struct event *event = add(EVENT_CUSTOM, node, t_us);
    event->custom_info = &system_events[kind];
    system_event(event)->printed_us = t_us;
    return event;
}

/* The first holder gets the role that the engine would give it. */
static void begin_service(bool is_belief, int64_t overlap_us) {
    header = (struct trace_header){ .subject = &subject_service,
                                    .engine = ENGINE_THREADS,
                                    .cluster = { .node_count = 4, .policy = QUORUM_NONE },
                                    .programs = { .overlap_us = overlap_us } };
    system_setup(&header)->store_node_count = 1;
    header.cluster.timers.vote_timeout_us = MS(10000);
    text_copy(is_belief ? system_setup(&header)->begins : system_setup(&header)->works,
              PATTERN_BYTES, "x");

    count = 0;
    for (uint8_t node = A; node <= D; node++)
        add(EVENT_START, node, 0);
    text_copy(add(EVENT_ROLE, D, 0)->role_name, EVENT_WORD_BYTES, "store");
    add(EVENT_ROLE, A, 0)->role = ROLE_LEADER;
    add(EVENT_LEASE, A, 0)->lease_until_us = TIME_NEVER;
    add(EVENT_READY, NODE_NONE, MS(3000));
}

static void on_interval(struct summary_intervals *self, const struct summary_interval *interval) {
    (void)self;
    interval_us[interval->metric] += interval->until_us - interval->from_us;
}

static void on_event(struct event_sink *sink, const struct event *event) {
    (void)sink;
    incident_handle_event(&incident, &monitor.state, event);
    summary_intervals_advance(&intervals, &monitor.state, event->t_us);
    if (event->kind == EVENT_VIOLATION) {
        const size_t length = strlen(violations);
        snprintf(violations + length, sizeof violations - length, "%s%.0f %s",
                 length > 0 ? "; " : "", (double)event_violation_start_us(event) / 1000,
                 event->detail);
    }
}

static void replay_until(int64_t until_us) {
    static struct event_sink sink = { on_event };
    violations[0] = '\0';
    memset(interval_us, 0, sizeof interval_us);
    intervals = (struct summary_intervals){ .put = on_interval };
    incident_init(&incident);
    monitor_init(&monitor, &header, &sink);

    for (int i = 0; i < count && events[i].t_us <= until_us; i++)
        monitor_handle_event(&monitor, &events[i]);
    (void)monitor_check_deadlines(&monitor, until_us);
    incident_handle_time(&incident, &monitor.state, until_us);
    summary_intervals_end(&intervals, &monitor.state, until_us);
}

static void query(const char *query_name, int64_t t_us, struct text *out) {
    const struct work *work = &system_state(&monitor.state)->work;
    replay_until(t_us);

    const struct summary summary = summary_of(&monitor.state, t_us);
    const struct work_overlap worst = work_metrics(work, t_us).longest_overlap;
    if (text_equal(query_name, "cost")) {
        text_appendf(
            out, "down %s%s%s, split %s%s", summary.is_upper_bound ? "<" : "",
            ms_of(summary.downtime_us).data, summary.is_ongoing[SUMMARY_DOWNTIME] ? "+" : "",
            summary.split_brain_us == SUMMARY_UNMEASURED ? "unknown"
                                                         : ms_of(summary.split_brain_us).data,
            summary.is_ongoing[SUMMARY_SPLIT_BRAIN] ? "+" : "");
    } else if (text_equal(query_name, "overlap") && worst.number > 0) {
        work_describe_overlap(work, &worst, out);
    } else if (text_equal(query_name, "workers")) {
        text_append(out, letters(work_all_workers(work, t_us)).data);
    } else if (text_equal(query_name, "violations")) {
        text_append(out, violations);
    } else if (text_equal(query_name, "verdict")) {
        text_append(out, verdict_label(verdict_of(&monitor, t_us, 0).exit));
    } else if (text_equal(query_name, "late")) {
        tokens_describe_late(&system_state(&monitor.state)->tokens, work, out);
    } else if (text_equal(query_name, "measure")) {
        work_describe_method(work, out);
    }

    for (int i = 0; i < incident.count && text_equal(query_name, "incident"); i++) {
        text_appendf(out, "%s%s ", i > 0 ? "; " : "", ms_of(incident.steps[i].t_us).data);
        incident_step_describe(&incident.steps[i], INCIDENT_FULL, out);
    }
}

static void add_work(uint8_t node, enum work_kind kind, const char *times, const char *lock,
                     const char *token) {
    char *rest;
    const long from = strtol(times, &rest, 10);
    const long until = *rest == '.' ? strtol(rest + 2, &rest, 10) : from;
    const long every = *rest == '/' ? strtol(rest + 1, NULL, 10) : 1;
    for (long ms = from; ms <= until; ms += every) {
        struct event *event = add_system_event(SYSTEM_EVENT_WORK, node, MS(ms));
        system_event(event)->work_kind = (uint8_t)kind;
        text_copy(event->custom_name, sizeof event->custom_name, lock);
        text_copy(event->custom_text, sizeof event->custom_text, kind == WORK_ENDS ? "lost" : "x");
        text_copy(work_line(event)->token, EVENT_WORD_BYTES, token);
    }
}

static void service(const char *text, struct text *out) {
    static const char *const matches[] = { "works", "begins", "ends" };
    static const struct {
        const char *verb;
        enum event_kind kind;
        enum system_event_kind system_kind;
    } incarnations[] = { { "exits", EVENT_CUSTOM, SYSTEM_EVENT_EXIT },
                         { "pauses", .kind = EVENT_PAUSE },
                         { "resumes", .kind = EVENT_RESUME },
                         { "stops", .kind = EVENT_STOP },
                         { "starts", .kind = EVENT_START },
                         { "connects", .kind = EVENT_SEND },
                         { "waits", EVENT_CUSTOM, SYSTEM_EVENT_STORE_WAIT },
                         { "answered", EVENT_CUSTOM, SYSTEM_EVENT_STORE_WAIT } };
    static int64_t waits_us;
    char buffer[200], *line = buffer;
    text_copy(buffer, sizeof buffer, text);

    const char *first = next_word(&line);
    if (strlen(first) > 1) {
        query(first, next_time(&line), out);
        return;
    }

    const char *verb = next_word(&line);
    for (size_t i = 0; i < COUNT_OF(matches); i++) {
        if (text_equal(verb, matches[i])) {
            const char *times = next_word(&line);
            const char *word = next_word(&line);
            const bool has_token = word[0] == '=';
            system_setup(&header)->groups.has_token |= has_token;
            add_work(node_of(first), (enum work_kind)i, times, has_token ? next_word(&line) : word,
                     has_token ? word + 1 : "");
            return;
        }
    }

    if (text_equal(verb, "offline")) {
        const int64_t from_us = next_time(&line);
        for (struct event *event = events; event < events + count; event++) {
            if (system_event_kind(event) == SYSTEM_EVENT_WORK && event->node == node_of(first))
                work_line(event)->is_offline |= event->t_us >= from_us;
        }
        return;
    }

    if (text_equal(verb, "faults") || text_equal(verb, "heals") || text_equal(verb, "wipes")) {
        struct event *event = add(EVENT_COMMAND, NODE_NONE, next_time(&line));
        assert_true(command_parse(verb[0] == 'f'   ? "cut A B"
                                  : verb[0] == 'h' ? "heal"
                                                   : "wipe D",
                                  4, &event->command));
        return;
    }

    size_t row = 0;
    while (!text_equal(verb, incarnations[row].verb))
        assert_true(++row < COUNT_OF(incarnations));

    const int64_t t_us = next_time(&line);
    struct event *event =
        incarnations[row].kind == EVENT_CUSTOM
            ? add_system_event(incarnations[row].system_kind, node_of(first), t_us)
            : add(incarnations[row].kind, node_of(first), t_us);
    event->revived = event->kind == EVENT_START;
    if (event->kind == EVENT_SEND)
        event->id = (uint64_t)count;
    system_event(event)->exit_status = system_event_kind(event) == SYSTEM_EVENT_EXIT;
    event->has_ended = text_equal(verb, "answered");
    if (text_equal(verb, "waits"))
        waits_us = event->t_us;
    if (system_event_kind(event) == SYSTEM_EVENT_STORE_WAIT)
        event->span_from_us = waits_us;
}

/* ---- work ---- */

TEST(a_holder_that_is_blocked_does_not_work_and_the_gap_is_downtime) {
    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..5000/100\n"
           "A waits 5200\n"
           "B works 10000..40000/100\n"
           "A answered 33200\n"
           "A exits 33300\n"
           "cost 5700       => down <550, split 0\n"
           "cost 7000       => down 2000+, split 0\n"
           "workers 7000    => -\n"
           "cost 40000      => down 5000, split 0\n"
           "violations 40000\n"
           "incident 40000  => 5200 A waits for a reply from the store, for 28.0 s; 5200 "
           "nobody works; 10000 B begins to work; 33300 the service on A exits with status "
           "1 and is restarted\n");
}

TEST(a_handover_is_no_overlap_however_quick_it_is) {
    begin_service(false, OVERLAP_FORBIDDEN_US);
    SCRIPT(service, "A works 0..5000/100\n"
                    "B works 5001..9000/100\n"
                    "workers 5200 => AB\n"
                    "cost 5200    => down 0, split 0\n"
                    "cost 9000    => down 0, split 0\n"
                    "violations 9000\n");
}

TEST(work_of_the_old_holder_after_the_new_one_is_shown_and_fails_only_beyond_the_limit) {
    static const char lines[] =
        "A works 0..5800/100\n"
        "A faults 4000\n"
        "B works 5050..9000/100\n"
        "cost 9000    => down 0, split 750\n"
        "overlap 9000 => A continued to work for 750 ms after B began to work\n";
    begin_service(false, 0);
    SCRIPT(service, lines);
    SCRIPT(service, "violations 9000\n"
                    "A works 5900..6100/100\n"
                    "violations 9000 => 6050 single leader: A and B work at the same time for more "
                    "than 1.00 s\n");

    begin_service(false, OVERLAP_FORBIDDEN_US);
    SCRIPT(service, lines);
    SCRIPT(service, "violations 9000 => 5050 single leader: A and B work at the same time\n");
}

TEST(a_batch_delayed_by_a_pause_is_reported_as_such) {
    static const char lines[] =
        "A works 0..5000/100\n"
        "A faults 5050\nA pauses 5050\n"
        "B works 10000..25000/100\n"
        "A heals 20000\nA resumes 20000\n"
        "A works 20050\n"
        "cost 25000 => down 5000, split 0\n"
        "incident 25000 => [...]20000 A resumes; 20050 A finished the batch that "
        "was in flight when it was paused, after B began to work\n";
    begin_service(false, OVERLAP_FORBIDDEN_US);
    SCRIPT(service, lines);
    SCRIPT(service, "violations 25000 => 20050 single leader: A and B work at the same time\n");

    begin_service(false, 0);
    SCRIPT(service, lines);
    SCRIPT(service,
           "violations 25000\n"
           "A works 20150..22050/100\n"
           "overlap 25000 => A resumed and continued to work for 2.0 s after B began to work\n");
}

TEST(one_more_batch_after_a_long_block_is_no_long_split_brain) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5350/50\n"
                    "B works 5060..40000/100\n"
                    "A works 33000..33100/100\n"
                    "A offline 5000\n"
                    "cost 40000 => down 0, split 390\n"
                    "violations 40000\n");
}

TEST(an_old_holder_that_works_on_slowly_is_a_split_brain) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100\n"
                    "A works 7050..21050/2000\n"
                    "A offline 5000\n"
                    "B works 10000..22000/100\n"
                    "cost 22000       => down 5000, split 10000+\n"
                    "workers 22000    => AB\n"
                    "violations 22000 => 12050 single leader: A and B work at the same time for "
                    "more than 1.00 s\n");
}

TEST(two_workers_are_a_split_brain_however_much_a_fault_slows_them_down) {
    static const int periods_ms[] = { 200, 700, 2000, 3000 };
    for (size_t a = 0; a < COUNT_OF(periods_ms); a++) {
        for (size_t b = 0; b < COUNT_OF(periods_ms); b++) {
            begin_service(false, 0);
            SCRIPT(service, "A works 0..5000/100\nA faults 5010\n");
            add_work(A, WORK_PIECE, text_temp("5150..20000/%d", periods_ms[a]), "", "");
            add_work(B, WORK_PIECE, text_temp("10000..20000/%d", periods_ms[b]), "", "");
            SCRIPT(service, "A offline 5010\n"
                            "violations 20000 => [...]A and B work at the same time[...]\n");
            assert_uint_in_range(summary_of(&monitor.state, MS(20000)).split_brain_us,
                                 MS(10000 - 2 * time_max(periods_ms[a], periods_ms[b])), MS(10000));
        }
    }
}

TEST(slow_handovers_are_no_split_brain) {
    FOR_EACH (lines,
              /* back and forth */
              "A works 6000..9000/1000\nB works 10000..13000/1000\n"
              "A works 14000..17000/1000\nB works 18000..21000/1000\n",
              /* two lines in each turn */
              "A works 6000..22000/4000\nA works 7000..23000/4000\n"
              "B works 8000..24000/4000\nB works 9000..25000/4000\n",
              /* one late line */
              "A works 6000..9000/1000\nB works 10000..25000/1000\nA works 20500\n") {
        begin_service(false, 0);
        SCRIPT(service, "A works 0..5000/100\nA faults 5010\n");
        SCRIPT(service, lines);
        SCRIPT(service, "cost 25000 => [...]split 0\n");
    }
}

TEST(instances_that_took_turns_before_the_fault_may_continue_to_do_so) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..20000/3000\nB works 1000..20000/3000\nC works 2000..20000/3000\n"
                    "A faults 5010\n"
                    "cost 20000 => down <1000, split unknown\n");
}

/* Three instances hold a lock for `batch` lines of item_ms each, and then sleep for 100 to 500 ms,
 * or queue for it at once. */
static void take_turns(struct rng *rng, int batch, long item_ms, bool is_queued) {
    long due_ms[3] = { 0, 200, 210 }, free_ms = 0;
    while (free_ms < 20000) {
        uint8_t next = A;
        for (uint8_t node = B; node <= C; node++)
            next = due_ms[node] < due_ms[next] ? node : next;

        const long from_ms = time_max(due_ms[next], free_ms);
        free_ms = from_ms + batch * item_ms;
        add_work(next, WORK_PIECE, text_temp("%ld..%ld/%ld", from_ms, free_ms - 1, item_ms), "",
                 "");
        due_ms[next] = free_ms + (is_queued ? 0 : 100 + (long)rng_below(rng, 400));
    }
}

TEST(a_lock_per_batch_or_item_is_inconclusive_and_no_split_brain) {
    for (int i = 0; i < 48; i++) {
        struct rng rng;
        rng_init(&rng, (uint64_t)i);
        begin_service(false, OVERLAP_FORBIDDEN_US);
        take_turns(&rng, 1 + i % 2, i / 2 % 2 == 0 ? 100 : 50, i / 4 % 2 == 0);
        SCRIPT(service, "violations 20000\n"
                        "cost 20000 => [...]split unknown\n"
                        "verdict 20000 => INCONCLUSIVE\n");
    }
}

TEST(a_lock_that_is_handed_over_between_two_lines_is_no_split_brain) {
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct rng rng;
        rng_init(&rng, seed);
        begin_service(false, 0);

        /* Each item has a line at its start and one at its end. */
        for (long item = 0, ms = 0; ms < 20000; item++, ms += 3) {
            add_work((uint8_t)(item % 2), WORK_PIECE, text_temp("%ld", ms), "", "");
            ms += 150 + (long)rng_below(&rng, 150);
            add_work((uint8_t)(item % 2), WORK_PIECE, text_temp("%ld", ms), "", "");
        }
        SCRIPT(service, "verdict 20000 => INCONCLUSIVE\n");
    }
}

TEST(turns_that_outlast_the_idle_time_pass) {
    struct rng rng;
    rng_init(&rng, 1);
    begin_service(false, OVERLAP_FORBIDDEN_US);
    take_turns(&rng, 10, 100, true);
    SCRIPT(service, "verdict 20000 => PASS\n");
}

/* Instances take a lock for each job of job_us, print one line, and sleep for up to sleep_us. */
static void run_jobs(struct rng *rng, int instances, int64_t job_us, int64_t sleep_us) {
    int64_t due_us[3] = { 0, MS(200), MS(210) }, free_us = 0;
    while (count < EVENTS_MAX / 2 && free_us < MS(60000)) {
        uint8_t next = A;
        for (uint8_t node = B; node < instances; node++)
            next = due_us[node] < due_us[next] ? node : next;

        free_us = time_max(due_us[next], free_us) + job_us;
        system_event(add_system_event(SYSTEM_EVENT_WORK, next, free_us))->work_kind = WORK_PIECE;
        due_us[next] = free_us + sleep_us / 2 + (int64_t)rng_below(rng, sleep_us / 2 + 1);
    }
}

TEST(a_lock_per_job_is_inconclusive_at_any_rate_and_the_same_lines_fail_without_replies) {
    static const int64_t jobs_us[] = { 500, 1000, MS(10), MS(40), MS(300), MS(1000) };
    static const int64_t sleeps_us[] = { 2, MS(5), MS(100), MS(2000) };
    for (size_t i = 0; i < 2 * COUNT_OF(jobs_us) * COUNT_OF(sleeps_us); i++) {
        struct rng rng;
        rng_init(&rng, i);
        begin_service(false, OVERLAP_FORBIDDEN_US);
        run_jobs(&rng, 2 + (int)(i % 2), jobs_us[i / 2 % COUNT_OF(jobs_us)],
                 sleeps_us[i / 2 / COUNT_OF(jobs_us)]);
        SCRIPT(service, "violations 60000\n"
                        "verdict 60000 => INCONCLUSIVE\n"
                        "A offline 0\nB offline 0\nC offline 0\n"
                        "verdict 60000 => FAIL\n");
    }
}

TEST(a_service_without_a_lock_fails_unless_it_may_have_taken_one_for_each_line) {
    FOR_EACH (lines, "A works 0..20000/100\nB works 245..20000/100\n",
              "A works 0..20000/100\nB works 233..20000/100\nC works 266..20000/100\n",
              /* rarely */
              "A works 0..20000/2000\nB works 300..20000/2000\nC works 340..20000/2000\n",
              /* each with gaps beyond the idle timeout */
              "A works 0..20000/3000\nB works 1000..20000/3000\nC works 2000..20000/3000\n") {
        begin_service(false, 0);
        SCRIPT(service, lines);
        SCRIPT(service, "verdict 20000 => INCONCLUSIVE\n"
                        "A offline 0\nB offline 0\nC offline 0\n"
                        "verdict 20000 => FAIL\n");
    }

    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct rng rng;
        rng_init(&rng, seed);
        begin_service(false, 0);
        for (uint8_t node = A; node <= C; node++) {
            for (long ms = 200L * node; ms < 20000; ms += 100 + (long)rng_below(&rng, 400))
                add_work(node, WORK_PIECE, text_temp("%ld", ms), "", "");
        }
        SCRIPT(service, "A offline 0\nB offline 0\nC offline 0\nverdict 20000 => FAIL\n");
    }
}

TEST(a_leader_that_keeps_its_rate_beside_another_fails_unless_that_one_only_started_late) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..20000/1000\nB works 5500..20000/1000\nD wipes 5200\n"
                    "verdict 20000 => FAIL\n"
                    "B connects 5490\n"
                    "verdict 20000 => INCONCLUSIVE\n");
}

/* From 8000 on, A and B print at the rate at which A worked alone, with replies in each gap. */
#define BOTH_WORK "A works 8000..20000/100\nB works 8030..20000/100\n"

TEST(a_lock_per_job_after_one_long_hold_is_no_split_brain) {
    FOR_EACH (lines, "A works 0..7900/100\n" BOTH_WORK,
              /* the others were idle, and then all are */
              "A works 0..5000/100\n" BOTH_WORK,
              /* the holder outlasts a fault, repaired or not */
              "A works 0..7900/100\nA faults 4000\n" BOTH_WORK,
              "A works 0..7900/100\nA faults 4000\nA heals 5000\n" BOTH_WORK,
              /* another instance finishes the backlog */
              "A works 0..4000/100\nA faults 4010\nB works 5030..7930/100\n" BOTH_WORK,
              /* the fault comes when they already take turns */
              "A works 0..7900/100\nA faults 9000\n" BOTH_WORK,
              /* two others take turns while the holder is paused, and it joins them */
              "A works 0..4000/100\nA faults 4010\nA pauses 4010\nA heals 7990\nA resumes 7990\n"
              "B works 5030..7930/100\nC works 5560..20000/100\n" BOTH_WORK) {
        begin_service(false, OVERLAP_FORBIDDEN_US);
        SCRIPT(service, lines);
        SCRIPT(service, "violations 20000\nverdict 20000 => INCONCLUSIVE\n");
    }
}

TEST(a_leader_that_keeps_its_rate_beside_another_right_after_a_fault_is_a_split_brain) {
    FOR_EACH (lines, "A works 0..7900/100\nD wipes 7500\n",
              /* all begin once the store is back */
              "A works 0..4000/100\nA faults 4010\nA heals 7900\nC works 7960..20000/100\n",
              /* it ignores that it was replaced */
              "A works 0..4000/100\nA faults 4010\nB works 5030..7930/100\nA heals 7990\n") {
        begin_service(false, 0);
        SCRIPT(service, lines);
        SCRIPT(service, BOTH_WORK "verdict 20000 => FAIL\n");
    }
}

TEST(a_single_turn_is_no_pass_if_any_overlap_is_forbidden) {
    static const char lines[] = "A works 0..9000/100\nB works 5050\n";
    begin_service(false, 0);
    SCRIPT(service, lines);
    SCRIPT(service, "verdict 9000 => PASS\n");

    begin_service(false, OVERLAP_FORBIDDEN_US);
    SCRIPT(service, lines);
    SCRIPT(service, "verdict 9000 => INCONCLUSIVE\n");
}

TEST(a_holder_that_always_won_the_lock_may_take_turns_once_a_fault_slows_it_down) {
    FOR_EACH (lines, "A works 5200..20000/400\nB works 5400..20000/400\n",
              "A works 6000..20000/2000\nB works 7000..20000/2000\n") {
        begin_service(false, OVERLAP_FORBIDDEN_US);
        SCRIPT(service, "A works 0..5000/100\nA faults 5010\n");
        SCRIPT(service, lines);
        SCRIPT(service, "verdict 20000 => INCONCLUSIVE\n");
    }
}

TEST(a_holder_that_repeats_its_token_has_not_taken_turns) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..9000/100 =1\nB works 250..9000/100 =2\n"
                    "violations 9000 => [...]A and B work at the same time[...]\n");

    begin_service(false, OVERLAP_FORBIDDEN_US);
    for (int i = 1; i < 900; i++)
        add_work((uint8_t)(i % 2), WORK_PIECE, text_temp("%d", 5 * i), "", text_temp("%d", i));
    SCRIPT(service, "verdict 5000 => INCONCLUSIVE\n");
}

TEST(one_proven_overlap_does_not_turn_later_turns_into_a_split_brain) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100\nA offline 5000\nA works 5100..20000/100\n"
                    "B works 250..20000/100\n"
                    "cost 20000 => down 0, split 100\n"
                    "verdict 20000 => INCONCLUSIVE\n");
}

TEST(an_overlap_names_the_instance_that_joined_the_work) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..9000/100\nD wipes 5000\nB works 5050\n"
                    "overlap 9000 => B did a batch while A was working\n");

    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..5000/100\nB works 5050..20000/100\nB offline 0\nA works 9000\n"
           "overlap 20000 => A did one more batch after B began to work\n"
           "A works 9100..12000/100\n"
           "overlap 20000 => A had stopped, but worked again for 3.0 s after B began to work\n"
           "incident 20000 => [...]split brain: A had stopped, but worked again[...]\n");
}

TEST(instances_that_take_turns_without_a_reply_have_no_lock) {
    for (int batch = 1; batch <= 2; batch++) {
        struct rng rng;
        rng_init(&rng, 1);
        begin_service(false, 0);
        take_turns(&rng, batch, 100, true);
        SCRIPT(service, "A offline 0\nB offline 0\nC offline 0\n");
        SCRIPT(service, "verdict 20000 => FAIL\n");
    }
}

TEST(instances_that_take_turns_fail_once_one_works_on_without_replies) {
    struct rng rng;
    rng_init(&rng, 1);
    begin_service(false, 0);
    take_turns(&rng, 2, 100, true);
    SCRIPT(service, "A faults 20000\n"
                    "A works 21000..25000/100\n"
                    "B works 21040..21440/100\n"
                    "A offline 21100\n"
                    "verdict 25000 => INCONCLUSIVE\n"
                    "B works 21540..25000/100\n"
                    "verdict 25000 => FAIL\n");
}

TEST(a_displaced_holder_that_works_in_bursts_is_a_split_brain) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..20000/1000\nA works 20..20020/1000\nA faults 9100\n"
                    "B works 10500..20000/1000\nB works 10520..20000/1000\n"
                    "verdict 20000 => FAIL\n");
}

TEST(rare_lines_only_bound_the_downtime) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..6000/2000\nA stops 6100\nB works 9000..13000/2000\n"
                    "cost 13000 => down <3000, split 0\n");
}

TEST(of_three_workers_none_is_reported_to_have_worked_all_the_time) {
    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..8000/100\n"
           "B works 5030..12000/100\n"
           "C works 7060..11060/100\n"
           "A offline 0\nB offline 0\nC offline 0\n"
           "overlap 12000 => two or more of A, B and C worked at the same time for 6.0 s\n");
}

TEST(a_late_batch_and_a_later_takeover_are_not_joined) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100\n"
                    "A pauses 5050\n"
                    "B works 10000..35000/100\n"
                    "A resumes 20000\n"
                    "A works 20050\n"
                    "B stops 35010\n"
                    "A works 40000..45000/100\n"
                    "cost 45000 => down 10000, split 0\n");
}

TEST(the_idle_time_follows_the_work_rate_before_the_run_is_ready) {
    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..6000/1000\n"
           "A works 8300\n"
           "A works 10800..12800/1000\n"
           "measure 13000 => Actual work was checked: each instance counts as working while "
           "its lines are at most 2.4 "
           "s apart (--set idle).\n"
           "cost 13000    => down 2500, split 0\n");

    system_setup(&header)->idle_timeout_us = MS(1500);
    SCRIPT(service, "cost 13000 => down 4800, split 0\n");
}

TEST(a_work_rate_is_known_only_after_its_longest_silence_has_ended) {
    begin_service(false, 0);
    count--; /* drop the ready event */
    SCRIPT(service, "A works 0..50/10\nA works 5000..5050/10\nA works 10000..10050/10\n");
    FOR_EACH (ms, "50", "2500", "5050", "9000") {
        replay_until(MS(atol(ms)));
        assert_false(work_cadence_is_known(&system_state(&monitor.state)->work, MS(atol(ms))));
    }

    replay_until(MS(10050));
    assert_true(work_cadence_is_known(&system_state(&monitor.state)->work, MS(10050)));
}

TEST(each_lock_is_measured_on_its_own) {
    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..20000/100 mail\n"
           "B works 50..6050/100 bills\n"
           "cost 6000  => down 0, split 0\n"
           "incident 9000 => 6050 nobody works under the lock `bills`\n"
           "C works 10050..20000/100 bills\n"
           "cost 12000 => down 4000, split 0\n"
           "B works 15010..17010/100 bills\n"
           "C offline 0\n"
           "violations 20000 => 16010 single leader: B and C work at the same time under the lock "
           "`bills` "
           "for more than 1.00 s\n"
           "measure 20000 => [...] The metrics are the worst of the locks `mail` and `bills`.\n");
}

TEST(an_outage_beyond_the_limit_is_dated_from_the_last_work) {
    begin_service(false, 0);
    header.max_downtime_us = MS(3000);
    SCRIPT(service, "A works 0..5000/100\n"
                    "violations 7900\n"
                    "violations 8100 => 8000 downtime limit: the cluster was down for more than "
                    "3.00 s from 5.000 s on: no instance worked\n");
}

/* ---- believed leadership ---- */

TEST(a_belief_lasts_from_its_beginning_to_its_end_even_in_silence) {
    begin_service(true, 0);
    SCRIPT(service,
           "A begins 0\n"
           "B begins 10000\n"
           "cost 10500       => down 0, split 500+\n"
           "violations 11100\n"
           "violations 11200 => 11000 single leader: A and B work at the same time for more than "
           "1.00 s\n"
           "A ends 32500\n"
           "incident 33000 => [...]10000 split brain: A still believed for 22.5 s that it held the "
           "lock, after B began to work[...]\n"
           "B exits 34000\n"
           "cost 36000       => down 2000+, split 22500\n"
           "measure 36000    => Claimed work was checked: [...]\n");
}

TEST(a_paused_believer_does_not_work_until_it_resumes) {
    begin_service(true, 0);
    SCRIPT(service, "A begins 0\n"
                    "A pauses 5000\n"
                    "B begins 10000\n"
                    "A resumes 20000\n"
                    "A ends 20300\n"
                    "cost 25000    => down 5000, split 300\n"
                    "overlap 25000 => A resumed and still believed for 300 ms that it held the "
                    "lock, after B began to work\n");
}

TEST(instances_that_take_turns_have_neither_downtime_nor_an_incident) {
    begin_service(true, OVERLAP_FORBIDDEN_US);
    SCRIPT(service, "A begins 0..20000/2000\nA ends 200..20200/2000\n"
                    "B begins 1000..19000/2000\nB ends 1200..19200/2000\n"
                    "cost 20500 => down 0, split 0\n"
                    "violations 20500\n"
                    "incident 20500 => 0 all start; [...] only B works\n");
}

/* ---- sums ---- */

TEST(overlaps_add_up_from_one_fault_to_the_next) {
    begin_service(true, 0);
    SCRIPT(service,
           "A begins 0\n"
           "B begins 2000..8000/2000\n"
           "B ends 2300..8300/2000\n"
           "A heals 5000\n"
           "violations 7900\n"
           "violations 30000 => 8100 single leader: A and B work at the same time, and with no "
           "fault between them the overlaps add up to more than 1.00 s\n"
           "A faults 5000\n"
           "violations 30000\n");

    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..20000/100\nA offline 0\n"
           "B works 5050..5650/100\n"
           "violations 30000\n"
           "C works 9050..9650/100\n"
           "violations 30000 => 9450 single leader: A and C work at the same time, and [...]\n");
}

TEST(faults_do_not_divide_an_overlap_that_continues) {
    begin_service(true, 0);
    SCRIPT(service, "A begins 0\n"
                    "B begins 5000\n"
                    "A faults 5600\n"
                    "A faults 6200\n"
                    "violations 30000 => 6000 single leader: A and B work at the same time for "
                    "more than 1.00 s\n");
}

/* ---- tokens ---- */

TEST(a_holder_may_repeat_or_raise_its_token_and_each_lock_has_its_own) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "A works 5100 =6\n"
                    "A exits 5200\n"
                    "A works 7000 =6\n"
                    "B works 9000 =18446744073709551615\n"
                    "C works 9500 =0 mail\n"
                    "violations 30000\n"
                    "late 30000\n");
}

TEST(a_token_that_falls_or_is_given_twice_fails_once) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "B works 8000..12000/100 =5\n"
                    "violations 30000 => 8000 rising tokens: B took over with token 5 after A had "
                    "used token 5\n");

    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "B works 8000 =1\n"
                    "B works 8100 =2\n"
                    "violations 30000 => 8000 rising tokens: B took over with token 1 after A had "
                    "used token 5\n"
                    "incident 8200 => [...]8000 B received token 1 after A had used token 5\n"
                    "late 30000\n");

    begin_service(false, 0);
    SCRIPT(service,
           "A works 0..5000/100 =5\n"
           "A works 5100 =1\n"
           "violations 30000 => 5100 rising tokens: A began again with token 1 after it had "
           "used token 5\n");

    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "B works 6000 =9\n"
                    "A exits 7000\n"
                    "A works 9000 =7\n"
                    "violations 30000 => 9000 rising tokens: A took over with token 7 after B had "
                    "used token 9\n");
}

TEST(a_holder_that_gets_its_own_token_again_from_an_empty_store_fails) {
    FOR_EACH (loss, "A exits 5200\n", "A ends 5200\n") {
        begin_service(false, 0);
        SCRIPT(service, "A works 0..5000/100 =1\n"
                        "D stops 5100\nD wipes 5300\nD starts 6000\n"
                        "A works 8000 =1\n"
                        "violations 9000\n");
        SCRIPT(service, loss);
        SCRIPT(service,
               "violations 9000 => 8000 rising tokens: A began again with token 1 after it "
               "had used token 1\n");
    }
}

TEST(late_work_is_no_new_holder_and_exempts_no_overlap) {
    begin_service(false, 0);
    SCRIPT(
        service,
        "A works 0..5000/100 =5\n"
        "A pauses 5050\n"
        "B works 8000..20000/100 =6\n"
        "A resumes 10000\n"
        "A works 10050 =5\n"
        "violations 30000\n"
        "late 30000 => A worked with token 5 after B had used token 6: the resource must reject "
        "that work\n"
        "incident 11000 => [...]10050 the resource must reject A's work with token 5 after B had "
        "used token 6[...]\n"
        "A works 10150..29000/100 =5\n"
        "violations 30000 => 11050 single leader: A and B work at the same time for more than "
        "1.00 s\n");

    begin_service(true, 0);
    SCRIPT(service, "A begins 0 =1\n"
                    "A pauses 5000\n"
                    "B begins 8000 =2\n"
                    "late 9000\n"
                    "A resumes 10000\n"
                    "A ends 10200\n"
                    "violations 30000\n"
                    "late 30000 => A worked with token 1 [...]\n");
}

TEST(a_holder_that_was_delayed_before_its_first_line_is_only_late) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "C works 9000..12000/100 =7\n"
                    "B works 11050 =6\n"
                    "violations 30000\n"
                    "late 30000 => B worked with token 6 after C had used token 7[...]\n");

    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "B pauses 6000\n"
                    "C works 9000..12000/100 =7\n"
                    "B resumes 13000\n"
                    "B works 13050..19000/100 =6\n"
                    "violations 30000\n");
}

TEST(an_instance_that_takes_the_work_over_with_an_old_token_fails) {
    begin_service(false, 0);
    SCRIPT(service, "A works 0..5000/100 =5\n"
                    "B works 6000..9000/100 =6\n"
                    "A works 15000..19000/100 =5\n"
                    "violations 30000 => 16700 rising tokens: A took over with token 5 after B had "
                    "used token 6\n");
}

TEST(instances_that_take_turns_need_a_new_token_for_each) {
    begin_service(true, 0);
    SCRIPT(service, "A begins 0 =1\nA ends 300\nB begins 2000 =2\nB ends 2300\n"
                    "A begins 4000 =1\nA ends 4300\nB begins 6000 =2\nB ends 6300\n"
                    "violations 7000\n"
                    "A begins 8000 =1\nA ends 8300\n"
                    "violations 9000 => 8000 rising tokens: A took over with token 1 [...]\n"
                    "A faults 3500\n"
                    "violations 9000\n");
}

static bool needs_fencing(void) {
    const struct work *work = &system_state(&monitor.state)->work;
    replay_until(MS(30000));
    return work_needs_fencing(work, &work->longest_overlap);
}

TEST(fencing_is_not_advised_if_there_is_a_token_or_different_jobs_may_have_met) {
    begin_service(true, 0);
    SCRIPT(service, "A begins 2000\nA pauses 5000\nB begins 8000\nA resumes 9000\nA ends 9200\n");
    assert_true(needs_fencing());

    system_setup(&header)->groups.has_token = true;
    assert_false(needs_fencing());

    system_setup(&header)->groups.has_token = false;
    SCRIPT(service, "B begins 0\nB ends 200\n");
    assert_false(needs_fencing());
}

/* ---- comparison with a reference computation ---- */

/* The instances work in random intervals with long breaks, printing a line every 100 ms, so that
 * the true state is known for each millisecond. */
TEST(the_metrics_match_the_true_work_intervals) {
    enum { END_MS = 40000 };
    for (uint64_t seed = 1; seed <= 60; seed++) {
        static uint8_t working[END_MS];
        const bool has_three = seed % 2 == 0;
        struct rng rng;
        rng_init(&rng, seed);
        memset(working, 0, sizeof working);
        begin_service(false, 0);

        for (uint8_t node = A; node <= (has_three ? C : B); node++) {
            long from = node == A ? 0 : 4000 + 100 * (long)rng_below(&rng, 100) + 30 * node;
            for (long until; from < END_MS - 12000;
                 from = until + 100 * (7 + (long)rng_below(&rng, 120))) {
                until = from + 100 * (from == 0 ? 35 : 10 + (long)rng_below(&rng, 60));
                add_work(node, WORK_PIECE, text_temp("%ld..%ld/100", from, until), "", "");
                for (long ms = from; ms < until; ms++)
                    working[ms]++;
                add_system_event(SYSTEM_EVENT_EXIT, node, MS(until + 1));
            }
        }

        SCRIPT(service, "A offline 0\nB offline 0\nC offline 0\n");

        int64_t split_us = 0, down_us = 0, gap_us = 0;
        for (long ms = 0; ms <= END_MS; ms++) {
            split_us += ms < END_MS && working[ms] > 1 ? MS(1) : 0;
            down_us += (ms == END_MS || working[ms] > 0) && gap_us > MS(600) ? gap_us : 0;
            gap_us = ms < END_MS && working[ms] == 0 ? gap_us + MS(1) : 0;
        }

        replay_until(MS(END_MS));
        const struct summary summary = summary_of(&monitor.state, MS(END_MS));
        /* When a third instance replaces another, part of one gap can be missed. */
        assert_uint_in_range(summary.split_brain_us,
                             time_max(split_us - (has_three ? MS(300) : 0), 0), split_us);
        assert_int_equal(summary.downtime_us, down_us);
        assert_int_equal(interval_us[SUMMARY_DOWNTIME], down_us);
        assert_true(has_three || interval_us[SUMMARY_SPLIT_BRAIN] == split_us);
    }
}

/* ---- a service with its own election, in which D is a fourth node ---- */

/* The optional fault is injected at 4000. */
static void begin_election(bool is_belief, const char *fault) {
    begin_service(is_belief, MS(1000));
    header.subject = &subject_system;
    system_setup(&header)->store_node_count = 0;
    system_setup(&header)->has_roles_by_work = true;
    text_copy(add(EVENT_ROLE, D, 0)->role_name, EVENT_WORD_BYTES, "follower");
    if (fault != NULL)
        assert_true(command_parse(fault, 4, &add(EVENT_COMMAND, NODE_NONE, MS(4000))->command));
}

static void competing_leaders_after(const char *fault, struct text *out) {
    begin_election(false, fault);
    service("B works 0..200/100", out);
    service("A works 1000..9000/100", out);
    service("B works 5050..8050/100", out);
    service("overlap 9000", out);
}

TEST(the_node_without_a_majority_is_blamed) {
    SCRIPT(competing_leaders_after,
           "isolate B => B began to work without a majority, and overlapped with A for 3.0 s\n"
           "isolate A => A continued to work without a majority, and overlapped with B for 3.0 s\n"
           "cut A B => A and B were each connected to a majority but not to each other, and both "
           "worked for 3.0 s\n"
           "cut C D => B began to work alongside A, and both worked for 3.0 s\n");
}

TEST(the_first_election_is_no_split_brain_and_its_silence_no_usual_gap) {
    begin_election(false, NULL);
    SCRIPT(service, "A works 0..1200/100\n"
                    "B works 50..1150/100\n"
                    "A works 2400..5000/100\n"
                    "A works 6000..7000/100\n"
                    "cost 7000 => down 1000, split 0\n");
    assert_string_equal(violations, "");
}

TEST(an_overlap_that_the_first_election_ended_is_in_no_later_sum) {
    begin_election(false, NULL);
    SCRIPT(service, "A works 0..9000/100\n"
                    "B works 50..950/100\n"
                    "B works 1650..1750/100\n"
                    "B works 5050..5550/100\n"
                    "cost 9000 => down 0, split 500\n");
    assert_string_equal(violations, "");
}

TEST(the_tokens_of_an_election_must_rise) {
    begin_election(false, NULL);
    SCRIPT(service, "A works 0..5000/100 =4\n"
                    "B works 6000..7000/100 =4\n"
                    "violations 7000 => 6000 rising tokens: B took over with token 4 after A had "
                    "used token 4\n");
}

TEST(a_split_brain_that_outlasts_the_start_fails) {
    begin_election(true, NULL);
    SCRIPT(service,
           "A begins 100\n"
           "B begins 200\n"
           "overlap 4000 => A and B worked at the same time from the start, before any fault\n");
    assert_non_null(strstr(violations, "A and B work at the same time"));
}
