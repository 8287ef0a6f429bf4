/* Any run can branch at any of its events: replayed up to there it is the same, and what follows is
 * a legal run. */
#include "base/error.h"
#include "base/node.h"
#include "base/rng.h"
#include "base/text.h"
#include "base/time.h"
#include "election/quorum.h"
#include "election/timers.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/session.h"
#include "sim/fault_plan.h"
#include "sim/trial.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/jsonl.h"
#include "trace/property.h"

#include "unit/test.h"

enum { FORKS = 6, SIM_RUNS = 40, THREAD_RUNS = 9 };
#define FAULTS_US (3 * US_PER_S)
#define ON_US (2 * US_PER_S)

struct run {
    struct event_sink sink;
    struct trace_header header;
    struct history history;
};

static struct run threads[THREAD_RUNS];
static struct fault_plan plan;
static struct event event;

static void add(struct run *self, const struct event *given) {
    event = *given;
    event.seq = self->history.count + 1;
    history_add(&self->history, &event);
}

static void put(struct event_sink *sink, const struct event *given) {
    add((struct run *)sink, given); /* its first member */
}

static void draw_plan(struct run *self, uint64_t seed, int64_t faults_us) {
    const struct plan_options options = { .nodes_min = NODES_MIN,
                                          .nodes_max = NODES_MAX,
                                          .policy = (enum quorum_policy)(seed % QUORUM_COUNT),
                                          .timers = { .drift_ppm = DRIFT_PPM_DEFAULT },
                                          .faults_us = faults_us };
    plan_draw(&plan, &options, seed);
    self->sink.put = put;
    self->header = plan_header(&plan, "");
    assert_true(history_open(&self->history, &self->header));
}

/* ---- recording ----------------------------------------------------------------------- */

static void take_until(struct run *self, struct engine *engine, int64_t until_us) {
    for (;;) {
        const enum engine_answer answer = engine_next(engine, until_us, true, &event);
        if (answer == ENGINE_EVENT)
            add(self, &event);
        else if (answer != ENGINE_IDLE)
            return;
    }
}

static void record_threads(struct run *self, uint64_t seed) {
    static struct engine engine[1];
    draw_plan(self, seed, FAULTS_US);
    self->header.engine = ENGINE_THREADS;
    assert_int_equal(engine_open(engine, &self->header, CLOCK_PACED), ERR_NONE);
    engine_speed(engine, 10000, TIME_NEVER, 0);
    for (int i = 0; i < plan.count; i++) {
        take_until(self, engine, plan.fault[i].at_us);
        engine_submit(engine, &plan.fault[i].command, 1);
    }
    take_until(self, engine, plan.calm_us + US_PER_S);
    engine_stop(engine, false);
    take_until(self, engine, TIME_NEVER);
    engine_close(engine);
}

/* Through the JSON of a trace, and back. */
static void write_and_read(struct run *self) {
    static struct trace_line line;
    static char buffer[TRACE_LINE_BYTES];
    struct history kept = self->history;
    struct err_info info;
    int column;
    assert_true(history_open(&self->history, &self->header));
    for (size_t i = 0; i < kept.count; i++) {
        struct text text = text_in(buffer, sizeof buffer);
        jsonl_write_event(history_get(&kept, i, &event), &self->header, &text);
        assert_int_equal(jsonl_read_line(buffer, text.length, &self->header, &line, &column, &info),
                         ERR_NONE);
        history_add(&self->history, &line.event);
    }
    history_close(&kept);
}

/* ---- branches ------------------------------------------------------------------------- */

static uint64_t broken_safety(const struct session *session) {
    uint64_t count = 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (!property_is_liveness((enum property)i))
            count += session->monitor.state.broken[i];
    }
    return count;
}

/* A simulated branch continues like its parent until that got a command.  False: it got one. */
static bool matches_parent(const struct history *history, size_t number) {
    static struct event was;
    if (number >= history->count)
        return false;
    history_get(history, number, &was);
    if (was.kind == EVENT_COMMAND)
        return false;
    assert_int_equal(event.kind, was.kind);
    assert_int_equal(event.t_us, was.t_us);
    assert_int_equal(event.id, was.id);
    return true;
}

/* parent: NULL, or the events to expect. */
static void continue_branch(struct session *session, const struct history *parent) {
    size_t number = session->monitor.seq;
    engine_run_for(&session->engine, ON_US);
    for (int64_t done_us = 0; done_us <= ON_US; done_us += 50 * US_PER_MS) {
        enum engine_answer answer;
        while ((answer = session_next(session, false, &event)) != ENGINE_IDLE) {
            assert_int_equal(answer, ENGINE_EVENT);
            if (event.kind == EVENT_VIOLATION &&
                !property_is_liveness((enum property)event.property))
                print_message("# quorum %s, %s: %s\n",
                              quorum_table[session->header.elect.policy].name,
                              property_name((enum property)event.property), event.detail);
            if (parent != NULL && !matches_parent(parent, number++))
                parent = NULL;
        }
        clock_pass(50 * US_PER_MS);
    }
}

static struct session parent, branch;

static bool fork_at(const struct run *run, size_t count) {
    parent.header = run->header;
    return session_fork(&branch, &parent, &run->history, count,
                        history_get(&run->history, count - 1, &event)->t_us);
}

/* same: the branch must continue like its parent. */
static void fork_anywhere(struct run *run, uint64_t seed, bool same) {
    struct rng chance;
    rng_init(&chance, seed);
    for (int i = 0; i < FORKS; i++) {
        const uint32_t all = (uint32_t)run->history.count;
        const uint32_t count = i == 0 ? all : rng_below(&chance, all) + 1;
        const int64_t t_us = history_get(&run->history, count - 1, &event)->t_us;
        if (!fork_at(run, count))
            fail_msg("seed %d, %d nodes, fork at %u: %s", (int)seed, run->header.elect.nodes, count,
                     branch.info.text);
        struct session *session = &branch;
        assert_int_equal(session->monitor.seq, count);
        const uint64_t before = broken_safety(session);
        continue_branch(session, same ? &run->history : NULL);
        assert_true(session->now_us > t_us);
        /* On a busy machine a thread is as good as stalled, which quorum none does not survive. */
        if (run->header.engine == ENGINE_SIM || run->header.elect.policy != QUORUM_NONE)
            assert_int_equal(broken_safety(session), before);
        session_close(&branch);
    }
    history_close(&run->history);
}

static void record_sim(struct run *run) {
    static struct trial trial;
    assert_true(trial_run(&trial, &plan, &run->sink));
}

TEST(a_run_on_threads_branches_anywhere) {
    for (int i = 0; i < THREAD_RUNS; i++)
        record_threads(&threads[i], (uint64_t)i + 1);
    clock_still(); /* for this test and the later ones */
    for (int i = 0; i < THREAD_RUNS; i++) {
        if (i % 2 == 0)
            write_and_read(&threads[i]);
        fork_anywhere(&threads[i], (uint64_t)i + 1, false);
    }
}

TEST(a_simulated_run_branches_anywhere) {
    static struct run run;
    for (uint64_t seed = 1; seed <= SIM_RUNS; seed++) {
        draw_plan(&run, seed, FAULTS_US);
        record_sim(&run);
        if (seed % 4 == 0)
            write_and_read(&run);
        fork_anywhere(&run, seed, !plan.shuffle);
    }
}

/* Drops one event, and replaces one by a copy of another. */
static void damage(struct run *run, struct rng *chance) {
    struct history kept = run->history;
    const uint32_t gone = rng_below(chance, (uint32_t)kept.count);
    const uint32_t from = rng_below(chance, (uint32_t)kept.count);
    const uint32_t to = rng_below(chance, (uint32_t)kept.count);
    assert_true(history_open(&run->history, &run->header));
    for (size_t i = 0; i < kept.count; i++) {
        const int64_t t_us = history_get(&kept, i, &event)->t_us;
        if (i == to)
            history_get(&kept, from, &event);
        event.t_us = t_us;
        if (i != gone)
            history_add(&run->history, &event);
    }
    history_close(&kept);
}

TEST(a_damaged_run_is_refused_or_harmless) {
    static struct run run;
    int refused = 0;
    for (uint64_t seed = 1; seed <= SIM_RUNS; seed++) {
        struct rng chance;
        draw_plan(&run, seed, FAULTS_US);
        record_sim(&run);
        rng_init(&chance, seed);
        damage(&run, &chance);
        if (!fork_at(&run, run.history.count)) {
            refused++;
            EXPECT_TEXT(branch.info.text, "cannot branch: event [...]");
        }
        session_close(&branch);
        history_close(&run.history);
    }
    assert_true(refused > SIM_RUNS / 2);
}
