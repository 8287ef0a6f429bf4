#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "commands/sweep.h"

#define LOOK_NS INT64_C(25000000)
#define SHOW_NS INT64_C(200000000)
#define PACE_NS INT64_C(1000000000) /* earlier it says little about the rest */

/* Shared by the jobs; the lock guards what follows it. */
struct work {
    const struct sweep_options *options;
    pthread_mutex_t lock;
    uint64_t counted; /* the sum has so many seeds, in their order: it is the same for any jobs */
    struct run *late; /* owned; those behind them that were done earlier */
    size_t late_count;
    uint64_t next;    /* how many seeds were handed out */
    uint64_t count;   /* how many there are */
    uint64_t stop_at; /* none from this one on; count unless something failed */
    int running;
    struct sweep_sum *sum;
    enum err err;
    struct err_info info;
};

/* What is counted of a seed. */
struct run {
    uint64_t nth;
    struct sweep_counts counts;
    struct unjudged unjudged;
    int64_t outage_us, split_us;
};

struct sweep_job {
    pthread_t thread;
    struct work *work;
    struct trial trial;
    struct fault_plan plan, scratch;
};

static void lock(struct work *work) {
    ENSURE(pthread_mutex_lock(&work->lock) == 0);
}

static void unlock(struct work *work) {
    ENSURE(pthread_mutex_unlock(&work->lock) == 0);
}

/* ---- one seed ----------------------------------------------------------------------- */

static struct run run_of(const struct trial *trial, const struct fault_plan *plan, uint64_t nth) {
    const struct monitor *monitor = &trial->monitor;
    const struct availability spent = state_availability(&monitor->state, trial->ended_us);
    struct run run = { .nth = nth,
                       .unjudged = monitor_unjudged(monitor, trial->ended_us),
                       .outage_us = spent.longest.length_us,
                       .split_us = spent.split_us,
                       .counts = { .runs = 1,
                                   .failed = trial->failed,
                                   .events = trial->monitor.verdict.events,
                                   .elections = trial->monitor.verdict.elections,
                                   .faults = plan->count,
                                   .cluster_us = (uint64_t)trial->monitor.state.now_us,
                                   .recovery_seed = plan->seed } };
    if (trial->failed && run.unjudged.why[PROPERTY_L1] == UNJUDGED_FAULTS)
        run.unjudged.why[PROPERTY_L1] = UNJUDGED_NOT; /* it was broken off amid its faults */
    for (int kind = 0; kind < SOMETIMES_COUNT; kind++) {
        run.counts.sometimes[kind] = sometimes_saw(&trial->sometimes, (enum sometimes_kind)kind);
    }
    if (trial->recovered_us >= 0) {
        run.counts.recovery_permille =
            (uint64_t)(trial->recovered_us * 1000 / plan_recovery_us(plan));
    }
    return run;
}

static void add_run(struct sweep_sum *sum, const struct run *run) {
    sweep_add(sum, &run->counts, &run->unjudged);
    spread_note(&sum->outage, run->outage_us, run->counts.recovery_seed);
    spread_note(&sum->split, run->split_us, run->counts.recovery_seed);
}

/* Counts all seeds that are next in their order. */
static void count_late(struct work *work) {
    for (size_t i = 0; i < work->late_count;) {
        const struct run run = work->late[i++];
        if (run.nth != work->counted) continue;
        add_run(work->sum, &run);
        work->late[i - 1] = work->late[--work->late_count];
        work->counted++;
        i = 0;
        if (run.counts.failed == 0 || work->options->keep_going) continue;
        work->late_count = 0;
        work->counted = UINT64_MAX; /* the sweep ends here, whatever others have begun */
    }
}

/* The first error is kept, and the others are like it.  The lock is held. */
static void note_error(struct work *work, enum err err, const struct err_info *info) {
    if (work->err != ERR_NONE) return;
    work->err = err;
    work->info = *info;
}

/* The lock is held. */
static void note_run(struct work *work, const struct run *run) {
    if (work->counted == UINT64_MAX) return;
    struct run *late = realloc(work->late, (work->late_count + 1) * sizeof *late);
    if (late == NULL) {
        const struct err_info info = { "out of memory for the sum" };
        note_error(work, ERR_NO_MEMORY, &info);
        work->stop_at = 0;
        return;
    }
    work->late = late;
    late[work->late_count++] = *run;
    count_late(work);
}

/* Of many failures the first are described: not those that so many stand before already. */
static bool is_described(const struct sweep_sum *sum, uint64_t seed) {
    size_t before = 0;
    for (size_t i = 0; i < sum->described; i++) before += sum->failure[i].seed < seed;
    return before < SWEEP_FAILURES_MAX;
}

/* What cannot be written down is found all the same, and so are the seeds after it. */
static void on_failure(struct sweep_job *self) {
    struct work *work = self->work;
    struct sweep_failure failure;
    struct err_info info = { "" };
    enum err err =
        sweep_keep(work->options, &self->trial, &self->plan, &self->scratch, &failure, &info);
    lock(work);
    if (!sweep_describe(work->sum, &failure) && err == ERR_NONE) err = ERR_NO_MEMORY;
    note_error(work, err, &info);
    unlock(work);
}

static void *run(void *argument) {
    struct sweep_job *self = argument;
    struct work *work = self->work;
    const struct sweep_options *options = work->options;
    lock(work);
    while (work->next < work->count && work->next < work->stop_at) {
        const uint64_t nth = work->next++;
        unlock(work);
        plan_draw(&self->plan, &options->wish,
                  options->first_seed + options->shard - 1 + nth * options->shards);
        const bool holds = trial_run(&self->trial, &self->plan, NULL);
        lock(work);
        if (self->trial.err != ERR_NONE) {
            note_error(work, self->trial.err, &self->trial.info);
            work->stop_at = 0;
        }
        if (self->trial.broken_off) break;
        const struct run done = run_of(&self->trial, &self->plan, nth);
        note_run(work, &done);
        if (holds) continue;
        if (!options->keep_going) { /* all before it were handed out; keep_first_failure() */
            if (nth < work->stop_at) work->stop_at = nth;
            break;
        }
        if (!is_described(work->sum, self->plan.seed)) continue;
        unlock(work);
        on_failure(self);
        lock(work);
    }
    work->running--;
    unlock(work);
    return NULL;
}

/* ---- all of them ----------------------------------------------------------------------- */

/* Every job has stopped at its first failure, and still has it.  Seeds beyond the first of all,
 * which others had begun meanwhile, do not count. */
static void keep_first_failure(struct sweep_job *const *jobs, int count) {
    struct sweep_job *first = NULL;
    for (int i = 0; i < count; i++) {
        if (!jobs[i]->trial.failed) continue;
        if (first == NULL || jobs[i]->plan.seed < first->plan.seed) first = jobs[i];
    }
    if (first == NULL) return;
    const bool progress = isatty(STDERR_FILENO) != 0 && !first->work->options->quiet;
    if (progress)
        print(stderr, "seed %" PRIu64 ": %s; looking for a shorter way there\033[K",
              first->plan.seed, first->trial.violation.detail);
    on_failure(first);
    if (progress) fputs("\r\033[K", stderr);
}

/* "1204 of 100000 seeds, 0 failed, 812 a second, 2 min left": by the pace so far, once it has one.
 */
static void show_progress(uint64_t runs, uint64_t count, uint64_t failed, int64_t since_ns) {
    struct text line = text_local(160);
    text_addf(&line, "%" PRIu64 " of %" PRIu64 " seeds, %" PRIu64 " failed", runs, count, failed);
    if (runs > 0 && since_ns >= PACE_NS) {
        const double a_second = (double)runs / ((double)since_ns / 1e9);
        const double left_us = (double)(count - runs) / a_second * US_PER_S;
        text_addf(&line, a_second < 10 ? ", %.1f a second, " : ", %.0f a second, ", a_second);
        words_add_duration(&line, left_us < 1e15 ? (int64_t)left_us : TIME_NEVER);
        text_add(&line, " left");
    }
    print(stderr, "\r%s\033[K", line.at);
}

/* The main thread only watches: signals, and a line of progress on a terminal. */
static void watch(struct work *work, int64_t from_ns) {
    const bool progress = isatty(STDERR_FILENO) != 0 && !work->options->quiet;
    int64_t shown_ns = from_ns;
    for (bool over = false; !over;) {
        (void)sys_poll(NULL, 0, LOOK_NS);
        lock(work);
        over = work->running == 0;
        const uint64_t runs = work->sum->counts.runs, failed = work->sum->counts.failed;
        if (signals_pending() != 0) work->stop_at = 0;
        unlock(work);
        const int64_t now_ns = sys_now_ns();
        if (!progress || now_ns - shown_ns < SHOW_NS) continue;
        show_progress(runs, work->count, failed, now_ns - from_ns);
        shown_ns = now_ns;
    }
    if (shown_ns > from_ns) fputs("\r\033[K", stderr);
}

/* NULL: *info says why. */
static struct sweep_job *start_job(struct work *work, struct err_info *info) {
    struct sweep_job *self = calloc(1, sizeof *self);
    if (self != NULL) {
        self->work = work;
        self->trial.interrupted = signals_interrupt;
        self->trial.play = sweep_play;
        if (sys_thread(&self->thread, run, self)) return self;
    }
    err_info_say(info, "cannot start a job: %s; take fewer (--jobs)", strerror(errno));
    free(self);
    return NULL;
}

enum err sweep_run(struct sweep_sum *sum, struct err_info *info) {
    const struct sweep_options *options = &sum->asked;
    struct sweep_job *started[SWEEP_JOBS_MAX];
    struct work work = { .options = options, .count = sweep_seeds(options), .sum = sum };
    int jobs = 0;
    const int64_t from_ns = sys_now_ns();
    work.stop_at = work.count;
    ENSURE(pthread_mutex_init(&work.lock, NULL) == 0);
    lock(&work);
    while (jobs < options->jobs && (uint64_t)jobs < work.count) {
        started[jobs] = start_job(&work, info);
        if (started[jobs] == NULL) {
            note_error(&work, ERR_NO_THREAD, info);
            work.stop_at = 0;
            break;
        }
        jobs++;
    }
    work.running = jobs;
    unlock(&work);
    watch(&work, from_ns);
    for (int i = 0; i < jobs; i++) ENSURE(pthread_join(started[i]->thread, NULL) == 0);
    if (!options->keep_going) keep_first_failure(started, jobs);
    for (int i = 0; i < jobs; i++) free(started[i]);
    (void)pthread_mutex_destroy(&work.lock);
    for (size_t i = 0; i < work.late_count; i++) add_run(sum, &work.late[i]);
    free(work.late);
    sweep_sort(sum);
    if (sum->described > SWEEP_FAILURES_MAX) sum->described = SWEEP_FAILURES_MAX;
    sum->counts.seconds = (double)(sys_now_ns() - from_ns) / 1e9;
    *info = work.info;
    return work.err;
}
