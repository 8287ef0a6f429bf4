/* Runs the seeds of a sweep on worker threads, shrinks those that fail, and adds up the rest. */
#include "bench/sweep/sweep.h"

#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "bench/faults/trial.h"
#include "bench/sweep/injector.h"
#include "bench/sweep/profile.h"
#include "core/base/error.h"
#include "core/base/percentile.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/judge/unjudged.h"
#include "core/judge/violations.h"
#include "core/scenario/setting.h"
#include "core/tell/words.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/program/lockstep.h"
#include "runtime/session/programs.h"
#include "runtime/session/trace_file.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

/* ---- adding up ------------------------------------------------------------------------------- */

uint64_t sweep_seed_count(const struct sweep_request *request) {
    const uint64_t span = request->last_seed - request->first_seed; /* the seeds, less one */
    if (request->shard - 1 > span)
        return 0;
    return (span - (request->shard - 1)) / request->shards + 1;
}

/* Keeps the greater value in *worst.  A tie goes to the lower seed, so the order of adding does
 * not matter. */
static void keep_worst(struct sweep_worst *worst, struct sweep_worst other) {
    if (other.value > worst->value || (other.value == worst->value && other.seed < worst->seed))
        *worst = other;
}

void sweep_counts_add(struct sweep_counts *to, const struct sweep_counts *part) {
    /* A property is unjudged only if no run could judge it, so a side without runs has no say. */
    if (to->runs == 0)
        to->unjudged = part->unjudged;
    else if (part->runs > 0)
        unjudged_add(&to->unjudged, &part->unjudged);
    to->runs += part->runs;
    to->failed += part->failed;
    to->events += part->events;
    to->elections += part->elections;
    to->faults += part->faults;
    to->cluster_us += part->cluster_us;
    for (int i = 0; i < SOMETIMES_COUNT; i++)
        to->sometimes[i] += part->sometimes[i];
    for (int i = 0; i < MOMENT_COUNT; i++)
        to->hits[i] += part->hits[i];

    keep_worst(&to->recovery, part->recovery);
    keep_worst(&to->recovery_us, part->recovery_us);
    for (int i = 0; i < SWEEP_FIGURE_COUNT; i++) {
        keep_worst(&to->worst[i], part->worst[i]);
        to->measured[i] += part->measured[i];
        to->going_on[i] += part->going_on[i];
    }
}

bool sweep_add_failure(struct sweep_totals *sum, const struct sweep_failure *failure) {
    struct sweep_failure *all = realloc(sum->failures, (sum->described + 1) * sizeof *all);
    if (all == NULL)
        return false;

    sum->failures = all;
    size_t i = sum->described++;
    for (; i > 0 && all[i - 1].seed > failure->seed; i--)
        all[i] = all[i - 1];
    all[i] = *failure;
    return true;
}

bool sweep_add(struct sweep_totals *sum, const struct sweep_totals *shard) {
    sweep_counts_add(&sum->counts, &shard->counts);
    sum->seconds += shard->seconds;
    for (int figure = 0; figure < SWEEP_FIGURE_COUNT; figure++) {
        for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
            sum->histogram[figure][i] += shard->histogram[figure][i];
    }

    size_t added = 0;
    while (added < shard->described && sweep_add_failure(sum, &shard->failures[added]))
        added++;
    return added == shard->described;
}

int histogram_bucket(int64_t us) {
    /* The first 1000 are single milliseconds.  Each further power of ten has 900, for its three
     * leading digits from 100 to 999. */
    int64_t digits = us / US_PER_MS;
    int bucket = 0;
    for (; digits >= 1000; digits /= 10)
        bucket += 900;
    return bucket + digits < HISTOGRAM_BUCKETS ? bucket + (int)digits : HISTOGRAM_BUCKETS - 1;
}

int64_t histogram_us(int bucket) {
    int64_t digits = bucket, unit_us = US_PER_MS;
    for (; digits >= 1000; digits -= 900)
        unit_us *= 10;
    return digits * unit_us;
}

int64_t histogram_percentile_us(const uint64_t runs[HISTOGRAM_BUCKETS], uint64_t percent) {
    uint64_t all = 0, so_far = 0;
    int bucket = 0;
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
        all += runs[i];

    /* Without any run the answer is bucket 0.  As percent is at most 100, the loop ends at the
     * last bucket in use at the latest. */
    for (; all > 0; bucket++) {
        so_far += runs[bucket];
        if (so_far > percentile_index(all, percent))
            break;
    }

    return histogram_us(bucket);
}

/* ---- the workers ----------------------------------------------------------------------------- */

enum {
    DESCRIBED_MAX = 200, /* so many failures are shrunk and listed */
    /* Shrinking takes a few seconds, also where each life of a node is a new Python process. */
    SHRINK_RUNS_MAX = 400,
    SHRINK_LIVES_MAX = 300,
    SHRINK_REUSED_LIVES_MAX = 2000,
};

/* Shared by the workers.  The lock guards all that follows it. */
struct shared_work {
    const struct sweep_options *options;
    bool shows_progress;
    struct wait_handle waiting; /* for the next seed */
    int64_t began_us;
    pthread_mutex_t lock;
    struct sweep_totals *sum;
    uint64_t next, end; /* the seeds [next, end) are still to be handed out */
    /* Seeds are added in their order, so the sum is the same for any number of workers. */
    uint64_t counted;           /* UINT64_MAX: a failure has ended the sweep */
    struct sweep_counts *early; /* owned; [i] is of seed counted + i, and has no runs until then */
    size_t early_count;
    int64_t shown_us; /* the last line of progress, since began_us; 0: none yet */
    enum err err;     /* the first one */
    struct err_info info;
};

struct sweep_worker {
    struct event_sink sink; /* first, so that write_event() finds the rest */
    struct trace_file trace;
    pthread_t thread;
    struct shared_work *work;
    struct plan_trial trial;
    struct fault_plan plan, scratch;
};

/* Unlike signals_interrupt(), it knows no time limit. */
static bool is_signalled(void) {
    return signals_pending() != 0;
}

/* Records an error of a worker, unless there is one already.  The lock must be held. */
static void note_error(struct shared_work *work, enum err err, const struct err_info *info) {
    if (work->err != ERR_NONE)
        return;
    work->err = err;
    work->info = *info;
}

/* The worker's sink: writes an event to its trace file. */
static void write_event(struct event_sink *sink, const struct event *event) {
    trace_file_event(&((struct sweep_worker *)sink)->trace, event);
}

/* Runs the worker's plan once more, and writes its trace to `path`.  The file is removed if that
 * run is interrupted, or if it passes, as that of a program that is not repeatable may. */
static enum err write_trace(struct sweep_worker *self, const char *path, struct err_info *info) {
    const struct trace_header header = plan_header(&self->plan, program_version);

    FILE *file = output_open(self->work->options->overwrite, path, OUTPUT_TRACE, info);
    if (file == NULL)
        return ERR_WRITE;

    trace_file_begin(&self->trace, &header, file);
    (void)trial_run(&self->trial, &self->plan, &self->sink);
    trace_file_end(&self->trace, &self->trial.monitor.verdict);
    const enum err err = output_close(file, path, info);
    if (err == ERR_NONE && (self->trial.broken_off || !self->trial.failed))
        (void)unlink(path);
    return err;
}

/* Runs the commands of the trial that has just failed as a scenario would give them, and leaves
 * them in self->scratch.  A scenario names its nodes and has no random ties, so it may not fail in
 * the same way.  Returns whether it does. */
static bool fails_as_scenario(struct sweep_worker *self, enum property property) {
    self->scratch = self->trial.done;
    return !trial_run(&self->trial, &self->scratch, NULL) &&
           self->trial.violation.property == property;
}

/* Prints the plan in self->scratch, which the trial has just run, as a scenario that shows the
 * same violation. */
static void print_scenario(const struct sweep_worker *self, FILE *file) {
    const struct fault_plan *plan = &self->scratch;
    const struct violation *violation = &self->trial.violation;
    const struct trace_header header = plan_header(plan, "");
    struct text head = text_local(1200);
    struct settings settings;
    settings_of_run(&header, &settings); /* with all timers: a shrunk ring would get others */
    settings_print(&settings, &head);
    print(file, "# found by a sweep: %s\n", violation->detail);
    print_lines(file, head.data);

    for (int i = 0; i < plan->count; i++) {
        struct text command = text_local(256);
        command_print(&plan->fault[i].command, &command);
        print(file, "%" PRId64 "us %s\n", plan->fault[i].at_us, command.data);
    }

    /* A timeout shows at its very moment.  An event may be one of several at its time. */
    const bool exact = plan->programs != NULL && self->trial.by_time;

    /* So the last line, which keeps the scenario running, then comes 1 us later. */
    print(file, "%" PRId64 "us note the property is violated by now\n", violation->t_us + !exact);
}

static enum err write_scenario(const struct sweep_worker *self, const char *path,
                               struct err_info *info) {
    FILE *file = output_open(self->work->options->overwrite, path, OUTPUT_FOUND, info);
    if (file == NULL)
        return ERR_WRITE;

    print_scenario(self, file);
    return output_close(file, path, info);
}

/* Writes the trace and the scenario of a failure where the options want them, if anywhere.
 * *failure gets the paths of the files that were written. */
static enum err write_failure(struct sweep_worker *self, struct sweep_failure *failure,
                              struct err_info *info) {
    const char *folder = self->work->options->out_folder;
    const char *trace = self->work->options->trace;
    const enum property property = self->trial.violation.property;
    char path[SWEEP_PATH_BYTES];
    if (trace != NULL)
        text_copy(path, sizeof path, trace);
    else if (folder != NULL)
        snprintf(path, sizeof path, "%s/sweep-%" PRIu64 ".jsonl", folder, failure->seed);
    else
        return ERR_NONE;

    enum err err = write_trace(self, path, info);
    if (err != ERR_NONE)
        return err;
    if (self->trial.failed && !self->trial.broken_off)
        text_copy(failure->trace, sizeof failure->trace, path);

    if (folder == NULL || !fails_as_scenario(self, property))
        return ERR_NONE;

    snprintf(path, sizeof path, "%s/sweep-%" PRIu64 ".ring", folder, failure->seed);
    err = write_scenario(self, path, info);
    if (err == ERR_NONE)
        text_copy(failure->scenario, sizeof failure->scenario, path);
    return err;
}

/* Keeps a copy of the plan, in place of the example with the highest seed if there is no space. The
 * lock must be held. */
static void keep_example(struct sweep_examples *self, const struct fault_plan *plan) {
    if (self->count < SWEEP_EXAMPLES_MAX) {
        self->plan[self->count++] = *plan;
        return;
    }

    struct fault_plan *highest = self->plan;
    for (int i = 1; i < self->count; i++) {
        if (self->plan[i].seed > highest->seed)
            highest = &self->plan[i];
    }

    if (plan->seed < highest->seed)
        *highest = *plan;
}

const struct fault_plan *sweep_example(const struct sweep_examples *self, uint64_t seed) {
    for (int i = 0; i < self->count; i++) {
        if (self->plan[i].seed == seed)
            return &self->plan[i];
    }
    return NULL;
}

/* Returns the text of print_scenario(), which the caller frees, or NULL without memory. */
static char *scenario_text(const struct sweep_worker *self) {
    char *text = NULL;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    if (file == NULL)
        return NULL;

    print_scenario(self, file);
    const bool is_complete = !ferror(file);
    if (fclose(file) == 0 && is_complete)
        return text;

    free(text);
    return NULL;
}

bool sweep_replay(const struct fault_plan *plan, struct sweep_replay *replay) {
    struct sweep_worker *self = calloc(1, sizeof *self);
    if (self == NULL)
        return false;

    /* An interrupted sweep is to get its report, too, but a signal ends the runs of programs. */
    self->trial.interrupted = plan->programs != NULL ? is_signalled : NULL;
    self->trial.play = injector_play;
    const bool has_failed = !trial_run(&self->trial, plan, replay->to);
    replay->ended_us = self->trial.ended_us;
    if (has_failed && replay->hint != NULL)
        (void)monitor_hint(&self->trial.monitor, replay->hint);
    if (has_failed && !replay->skips_scenario &&
        fails_as_scenario(self, self->trial.violation.property))
        replay->scenario = scenario_text(self);

    free(self);
    return has_failed;
}

/* Counts the faults of a plan: its commands, except for those that end all faults. */
static uint64_t count_faults(const struct fault_plan *plan) {
    uint64_t count = 0;
    for (int i = 0; i < plan->count; i++)
        count += !plan->fault[i].cure;
    return count;
}

/* Replaces the plan of programs by the commands that were really given, and all cures if the faults
 * have ended.  A cure that changed nothing was not given, but is needed once shrinking has dropped
 * the `heal` or `revive` that came before it. */
static void adopt_given_commands(struct sweep_worker *self) {
    struct fault_plan *plan = &self->plan;
    *plan = self->trial.done;
    while (plan->count > 0 && plan->fault[plan->count - 1].cure)
        plan->count--;

    if (plan->calm_us < plan->end_us)
        plan_add_cures(plan);
}

/* Makes the mistake of a failure that has not come again just that. */
static void blame_unrepeatable(struct violation *violation) {
    const struct violation found = *violation;
    violation->property = PROPERTY_N1;

    if (found.property == PROPERTY_N1)
        text_format(violation->detail, sizeof violation->detail,
                    "%s; new processes did not do that again: does it keep something after "
                    "\"init\"?",
                    found.detail);
    else
        text_format(violation->detail, sizeof violation->detail,
                    "N1 node protocol: the program is not repeatable: it broke %s, but not again "
                    "with the same input; does it use its own clock or random numbers, or keep "
                    "something after \"init\"?",
                    property_name(found.property));
}

/* Plays the commands of a failure of programs once more, as the command that repeats it will: with
 * new processes.  Returns whether it comes again, and so can be shrunk. */
static bool comes_again(struct sweep_worker *self) {
    struct violation *violation = &self->trial.violation;
    const struct violation found = *violation;
    const bool were_all_probed = !lockstep_start_afresh(&programs_launcher);

    /* A program that misbehaves may take seconds to do so. */
    if (found.property == PROPERTY_N1 && were_all_probed)
        return true;

    /* One that only misbehaves now, as on a busy machine, does not hide what has been found. */
    const bool holds = trial_run(&self->trial, &self->plan, NULL);
    if (!holds && (violation->property != PROPERTY_N1 || found.property == PROPERTY_N1))
        return true;

    *violation = found;
    if (holds && !self->trial.broken_off)
        blame_unrepeatable(violation);
    return false;
}

/* Has the program misbehaved before any fault?  Then each attempt would only wait for it again. */
static bool fails_at_start(const struct plan_trial *trial) {
    return trial->violation.property == PROPERTY_N1 && trial->violation.t_us == 0;
}

/* Makes the failing plan of programs a list of commands, and shrinks it if that is wanted: first
 * while its faults are still aimed, and then command by command.  A time limit ends only that. */
static void shrink_programs(struct sweep_worker *self, const struct sweep_request *request) {
    struct plan_trial *trial = &self->trial;
    int effort = request->plan.profile.has_memory ? SHRINK_REUSED_LIVES_MAX : SHRINK_LIVES_MAX;

    bool (*const interrupted)(void) = trial->interrupted;

    /* A program that misbehaves may take seconds to do so, and seldom needs a certain moment. */
    trial->interrupted = signals_interrupt;
    if (!request->as_found && trial->violation.property != PROPERTY_N1)
        effort -= trial_shrink_aimed(trial, &self->plan, &self->scratch, effort / 2);

    trial->interrupted = interrupted;
    adopt_given_commands(self);
    if (!comes_again(self) || request->as_found || fails_at_start(trial))
        return;

    trial->interrupted = signals_interrupt;
    (void)trial_shrink(trial, &self->plan, &self->scratch, effort);
    trial->interrupted = interrupted;
}

/* Shrinks the plan that has just failed, writes its files, and adds it to the sum's failures
 * even if they cannot be written.  The lock must not be held. */
static void describe_failure(struct sweep_worker *self) {
    struct shared_work *work = self->work;
    const struct sweep_request *request = &work->sum->request;
    struct fault_plan *plan = &self->plan;
    const struct violation *violation = &self->trial.violation;
    struct err_info info = { "" };

    /* Twins, the copies that test a program for determinism, slow shrinking down.  They are
     * needed only if the program itself has failed (N1). */
    if (violation->property != PROPERTY_N1)
        programs_end_twins(plan->seed);

    if (plan->programs != NULL)
        shrink_programs(self, request);
    else if (!request->as_found)
        (void)trial_shrink(&self->trial, plan, &self->scratch, SHRINK_RUNS_MAX);

    struct sweep_failure failure = { .seed = plan->seed,
                                     .t_us = (uint64_t)violation->t_us,
                                     .nodes = plan->config.nodes };
    failure.faults = count_faults(request->as_found ? &self->trial.done : plan);

    text_copy(failure.property, sizeof failure.property, property_name(violation->property));
    text_copy(failure.detail, sizeof failure.detail, violation->detail);
    snprintf(failure.replay, sizeof failure.replay,
             "ringleader sweep --seeds %" PRIu64 "..%" PRIu64 "%s", plan->seed, plan->seed,
             request->options);
    enum err err = write_failure(self, &failure, &info);

    pthread_mutex_lock(&work->lock);
    if (work->options->examples != NULL)
        keep_example(work->options->examples, plan);
    if (!sweep_add_failure(work->sum, &failure) && err == ERR_NONE)
        err = ERR_NO_MEMORY;
    note_error(work, err, &info);
    pthread_mutex_unlock(&work->lock);
}

/* Returns the counts of the one seed that the worker has just run. */
static struct sweep_counts counts_of(const struct sweep_worker *self) {
    const struct plan_trial *trial = &self->trial;
    const struct monitor *monitor = &trial->monitor;
    const struct availability availability = state_availability(&monitor->state, trial->ended_us);

    /* The time of the recovery, in thousandths of its bound. */
    const int64_t permille =
        time_max(trial->recovered_us, 0) * 1000 / plan_recovery_us(&self->plan);
    struct sweep_counts counts = {
        .runs = 1,
        .failed = trial->failed,
        .events = monitor->verdict.events,
        .elections = monitor->verdict.elections,
        .faults = count_faults(&trial->done),
        .cluster_us = (uint64_t)monitor->state.now_us,
        .recovery = { (uint64_t)permille, self->plan.seed },
        .recovery_us = { (uint64_t)time_max(trial->recovered_us, 0), self->plan.seed },
        .unjudged = monitor_unjudged(monitor, trial->ended_us),
    };

    const struct summary summary = summary_of(&monitor->state, trial->ended_us);
    const int64_t figures_us[SWEEP_FIGURE_COUNT] = {
        [SUMMARY_FAILOVER] = summary.failover_us,
        [SUMMARY_DOWNTIME] = summary.downtime_us,
        [SUMMARY_SPLIT_BRAIN] = summary.split_brain_us,
        [SWEEP_FIGURE_OUTAGE] = summary.downtime_us == SUMMARY_UNMEASURED
                                    ? SUMMARY_UNMEASURED
                                    : summary.longest.length_us,
        [SWEEP_FIGURE_CLAIMS] = availability.split_us,
    };
    for (int i = 0; i < SWEEP_FIGURE_COUNT; i++) {
        if (figures_us[i] == SUMMARY_UNMEASURED)
            continue;
        counts.worst[i] = (struct sweep_worst){ (uint64_t)figures_us[i], self->plan.seed };
        counts.measured[i] = 1;
    }

    counts.going_on[SUMMARY_FAILOVER] = summary.leadership == LEADERSHIP_VACANT;
    counts.going_on[SUMMARY_DOWNTIME] = summary.goes_on[SUMMARY_DOWNTIME];
    counts.going_on[SUMMARY_SPLIT_BRAIN] = summary.goes_on[SUMMARY_SPLIT_BRAIN];
    counts.going_on[SWEEP_FIGURE_OUTAGE] =
        summary.goes_on[SUMMARY_DOWNTIME] &&
        availability.last_down.length_us == summary.longest.length_us;

    /* Recovery (L1) is judged after the faults.  A run that failed amid them is not listed as
     * unable to judge it. */
    if (trial->failed && counts.unjudged.why[PROPERTY_L1] == UNJUDGED_FAULTS)
        counts.unjudged.why[PROPERTY_L1] = UNJUDGED_NOT;
    /* It may also have failed before any node had a leader to report. */
    if (trial->failed && counts.unjudged.why[PROPERTY_S6] == UNJUDGED_LEADER)
        counts.unjudged.why[PROPERTY_S6] = UNJUDGED_NOT;
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++)
        counts.sometimes[kind] = sometimes_saw(&trial->sometimes, kind);
    for (int i = 0; i < MOMENT_COUNT; i++)
        counts.hits[i] = trial->hits[i];

    return counts;
}

/* Adds one seed to the counts and the histograms.  An entry without runs adds nothing. */
static void add_seed(struct sweep_totals *sum, const struct sweep_counts *seed) {
    sweep_counts_add(&sum->counts, seed);
    for (int i = 0; i < SWEEP_FIGURE_COUNT; i++)
        sum->histogram[i][histogram_bucket((int64_t)seed->worst[i].value)] += seed->measured[i];
}

/* Takes the result of the nth seed of the shard.  It waits in work->early until all seeds before
 * it are done, so that they are added in order.  The lock must be held. */
static void count_seed(struct shared_work *work, uint64_t nth, struct sweep_counts counts) {
    if (work->counted == UINT64_MAX)
        return;

    /* Make space for all seeds that have been handed out and are not yet counted.  On failure,
     * an `end` of 0 stops the workers. */
    const size_t begun = (size_t)(work->next - work->counted);
    struct sweep_counts *early = realloc(work->early, begun * sizeof *early);
    if (early == NULL) {
        note_error(work, ERR_NO_MEMORY, &(struct err_info){ "out of memory for the sum" });
        work->end = 0;
        return;
    }

    work->early = early;
    while (work->early_count < begun)
        early[work->early_count++] = (struct sweep_counts){ 0 };
    early[nth - work->counted] = counts;

    /* Add the finished seeds at the front; an entry without runs is still being run. */
    while (work->early_count > 0 && early->runs > 0) {
        add_seed(work->sum, early);
        if (early->failed > 0 && !work->options->keep_going) {
            /* Later seeds do not count, even if other workers have run them. */
            work->early_count = 0;
            work->counted = UINT64_MAX;
            return;
        }

        memmove(early, early + 1, --work->early_count * sizeof *early);
        work->counted++;
    }
}

/* Rewrites the line of progress, at most five times a second: "1204 of 100000 seeds, 0 failed,
 * 812 a second, 2 min left".  The lock must be held. */
static void show_progress(struct shared_work *work) {
    const uint64_t seeds = sweep_seed_count(&work->sum->request), runs = work->sum->counts.runs;
    const int64_t passed_us = clock_now_us() - work->began_us;
    struct text pace = text_local(100);
    if (passed_us - work->shown_us < 200 * US_PER_MS)
        return;

    work->shown_us = passed_us;
    if (runs > 0 && passed_us >= US_PER_S) { /* before that it means little */
        const double per_second = (double)runs * US_PER_S / (double)passed_us;
        const double left_us = (double)(seeds - runs) / per_second * US_PER_S;

        /* An estimate beyond 1e15 us, some 30 years, counts as never, which also keeps the cast
         * in range. */
        text_addf(&pace, ", %.*f a second, %s left", per_second < 10 ? 1 : 0, per_second,
                  words_duration(left_us < 1e15 ? (int64_t)left_us : TIME_NEVER).data);
    }

    /* The escape sequence erases the rest of the line. */
    print(stderr, "\r%" PRIu64 " of %" PRIu64 " seeds, %" PRIu64 " failed%s\033[K", runs, seeds,
          work->sum->counts.failed, pace.data);
}

/* The body of a worker thread: takes the next seed, runs it and counts it, until none is left or
 * it is interrupted.  It holds the lock except while it runs or shrinks a plan. */
static void *work_through_seeds(void *argument) {
    struct sweep_worker *self = argument;
    struct shared_work *work = self->work;
    const struct sweep_totals *sum = work->sum;
    pthread_mutex_lock(&work->lock);

    /* The first seed is begun in any case: a program that never answers has used up the time. */
    while (work->next < work->end && !(work->next == 0 ? is_signalled() : signals_interrupt())) {
        const uint64_t nth = work->next++;
        pthread_mutex_unlock(&work->lock);
        plan_draw(&self->plan, &sum->request.plan, sweep_nth_seed(&sum->request, nth));
        const bool holds = trial_run(&self->trial, &self->plan, NULL);
        pthread_mutex_lock(&work->lock);

        note_error(work, self->trial.err, &self->trial.info);
        if (self->trial.err != ERR_NONE)
            work->end = 0;
        if (self->trial.broken_off)
            break;

        count_seed(work, nth, counts_of(self));
        waiting_progress(work->waiting);
        if (work->options->progress != NULL)
            work->options->progress(work->options->context, sum->counts.runs, false);
        else if (work->shows_progress)
            show_progress(work);
        if (holds)
            continue;
        if (!work->options->keep_going) {
            /* The worker keeps its failure; sweep_run() describes the one with the lowest seed. */
            work->end = 0;
            break;
        }

        /* Only the failures with the lowest seeds are listed. */
        if (sum->described >= DESCRIBED_MAX &&
            sum->failures[DESCRIBED_MAX - 1].seed < self->plan.seed)
            continue;

        pthread_mutex_unlock(&work->lock);
        describe_failure(self);
        pthread_mutex_lock(&work->lock);
    }

    pthread_mutex_unlock(&work->lock);
    return NULL;
}

/* Starts a worker's thread.  If that fails it returns false, and leaves no seeds for the workers
 * that have started.  The lock must be held. */
static bool start_worker(struct shared_work *work, struct sweep_worker *worker) {
    worker->sink.put = write_event;
    worker->work = work;

    worker->trial.interrupted = signals_interrupt;
    worker->trial.play = injector_play;
    if (sys_thread(&worker->thread, work_through_seeds, worker))
        return true;

    work->err = err_describe(&work->info, ERR_NO_THREAD,
                             "cannot start a job: %s; try fewer (--jobs)", strerror(errno));
    work->end = 0;
    return false;
}

enum err sweep_run(struct sweep_totals *sum, const struct sweep_options *options,
                   struct err_info *info) {
    struct shared_work work = {
        .options = options,
        .shows_progress =
            isatty(STDERR_FILENO) != 0 && !options->quiet && options->progress == NULL,
        .began_us = clock_now_us(),
        .lock = PTHREAD_MUTEX_INITIALIZER,
        .sum = sum,
        .end = sweep_seed_count(&sum->request),
    };
    const int jobs = work.end < (uint64_t)options->jobs ? (int)work.end : options->jobs;
    /* A shard can be without seeds, and so without workers. */
    struct sweep_worker *workers = jobs > 0 ? calloc((size_t)jobs, sizeof *workers) : NULL;
    struct sweep_worker *first = NULL;
    int started = 0;
    text_copy(sum->version, sizeof sum->version, program_version);
    if (workers == NULL && jobs > 0)
        return ERR_NO_MEMORY;

    struct plan_options *plan = &sum->request.plan;
    if (plan->programs != NULL && jobs > 0)
        work.err = profile_measure(plan, &plan->profile, &work.info);
    if (work.err != ERR_NONE)
        work.end = 0;

    work.waiting = waiting_begin("the next seed of the sweep to end", TIME_NEVER);
    pthread_mutex_lock(&work.lock);
    while (started < jobs && start_worker(&work, &workers[started]))
        started++;
    pthread_mutex_unlock(&work.lock);

    for (int i = 0; i < started; i++) {
        ENSURE(pthread_join(workers[i].thread, NULL) == 0);
        if (workers[i].trial.failed && (first == NULL || workers[i].plan.seed < first->plan.seed))
            first = &workers[i];
    }

    if (first != NULL && !options->keep_going) {
        waiting_progress(work.waiting);
        waiting_update(work.waiting,
                       text_temp("the failure of seed %" PRIu64 " to be shrunk", first->plan.seed),
                       TIME_NEVER, false);
        if (work.shows_progress)
            print(stderr, "\rseed %" PRIu64 ": %s; shrinking it\033[K", first->plan.seed,
                  first->trial.violation.detail);
        if (options->progress != NULL)
            options->progress(options->context, sum->counts.runs, true);

        /* A time limit ends the search, but what has been found is still confirmed and saved. */
        first->trial.interrupted = is_signalled;
        describe_failure(first);
    }

    waiting_end(&work.waiting);

    /* Erase the line of progress, if one may have been written. */
    if (work.shows_progress && (work.shown_us > 0 || first != NULL))
        fputs("\r\033[K", stderr);

    /* After an interruption, some finished seeds still wait for an earlier one. */
    for (size_t i = 0; i < work.early_count; i++)
        add_seed(sum, &work.early[i]);
    free(work.early);
    free(workers);
    /* Workers may have described more; the list is sorted, so the lowest seeds stay. */
    if (sum->described > DESCRIBED_MAX)
        sum->described = DESCRIBED_MAX;

    sum->seconds = (double)(clock_now_us() - work.began_us) / US_PER_S;
    *info = work.info;
    return work.err;
}
