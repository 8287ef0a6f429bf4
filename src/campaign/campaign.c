/* The campaign's main loop: requests runs while there is capacity, waits for one to finish, and
 * delivers the results in order. */
#include "campaign/campaign.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/executor.h"
#include "campaign/run.h"
#include "campaign/scratch.h"
#include "core/base/error.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

/* A real cluster occasionally fails to start.  The campaign ends after this many failed starts,
 * unless a cluster has started. */
enum { FAILED_STARTS_MAX = 3 };

struct scheduler {
    struct campaign *campaign;
    struct campaign_limits limits;
    const struct executor *executor; /* NULL: sequential */
    void *executor_state;            /* from executor->open() */

    struct pending_run *pending_runs; /* undelivered runs, in next() order */
    int pending_count;
    struct pending_run *next_repeat; /* the next repeat of the last run, or NULL */

    bool has_started;
    int failed_starts;
    struct err_info last_error;
};

/* ---- runs ---- */

static struct pending_run *pending_run_new(const struct campaign *campaign,
                                           const struct campaign_run *run) {
    struct pending_run *self = xcalloc(1, sizeof *self + campaign->private_data_bytes);
    if (run != NULL) {
        self->run = *run;
        memcpy(self->private_data, run->private_data, campaign->private_data_bytes);
    }

    self->run.private_data = self->private_data;
    self->campaign = campaign;
    self->reference_count = 1;
    return self;
}

struct campaign_run *campaign_run_retain(struct campaign_run *run) {
    ((struct pending_run *)run)->reference_count++;
    return run;
}

void campaign_run_release(struct campaign_run *run) {
    struct pending_run *pending = (struct pending_run *)run;
    if (pending == NULL || --pending->reference_count > 0)
        return;

    scratch_remove(&run->scratch);
    free(pending->stdout_text);
    free(pending->stderr_text);
    free(pending);
}

struct campaign_run *campaign_execute_one(const struct campaign *self,
                                          const struct run_spec *spec) {
    struct pending_run *pending = pending_run_new(self, NULL);
    pending->run.spec = *spec;
    pending->run.is_recorded = true;
    scratch_reserve(&pending->run.scratch);
    pending_run_execute(pending);

    (void)diagnostics_report(pending->run.result.err, &pending->run.result.info);
    pending->campaign = NULL;
    return &pending->run;
}

static enum err rerun_to_record(struct campaign_run *run, struct err_info *info) {
    struct pending_run *rerun = pending_run_new(((struct pending_run *)run)->campaign, run);
    rerun->run.is_rerun = true;
    rerun->run.spec.trace_path = NULL;
    rerun->run.spec.deadline_us = 0;
    rerun->run.spec.is_cancelled = NULL;
    rerun->run.spec.is_known_to_fail = run->result.failure_count > 0;
    scratch_reserve(&rerun->run.scratch);
    pending_run_execute(rerun);

    const bool is_same = rerun->run.result.cause == run->result.cause;
    run->scratch = rerun->run.scratch;
    run->result.has_scratch_trace = is_same && rerun->run.result.has_scratch_trace;
    run->result.is_trace_too_large = rerun->run.result.is_trace_too_large;
    free(rerun);
    return is_same ? ERR_NONE
                   : err_describe(info, ERR_WRITE,
                                  "%s had a different result when rerun to record its trace",
                                  run->name);
}

enum err campaign_run_ensure_trace(struct campaign_run *run, struct err_info *info) {
    const enum err err = run->is_recorded ? ERR_NONE : rerun_to_record(run, info);
    run->is_recorded = true;
    if (err != ERR_NONE || run->result.has_scratch_trace)
        return err;
    if (run->result.is_trace_too_large)
        return err_describe(info, ERR_WRITE,
                            "the trace of %s exceeds %ld MiB (--keep DIR has no limit)", run->name,
                            run->spec.scratch_bytes_max >> 20);

    return err_describe(
        info, ERR_WRITE,
        "cannot write a temporary trace of %s (set TMPDIR to use another directory)", run->name);
}

/* ---- ending early ---- */

static bool is_running(const struct scheduler *self) {
    return self->campaign->ending == ENDING_COMPLETE;
}

static void end_early(struct scheduler *self, enum campaign_ending ending) {
    if (!is_running(self))
        return;

    self->campaign->ending = ending;
    if (self->executor_state != NULL && self->executor->interrupt != NULL)
        self->executor->interrupt(self->executor_state);
}

static void end_on_error(struct scheduler *self, enum err err, const struct err_info *info) {
    if (diagnostics_report(err, info) != EXIT_PASS)
        end_early(self, ENDING_ERROR);
}

static void check_limits(struct scheduler *self) {
    if (signals_pending() != 0 || ferror(stdout))
        end_early(self, ENDING_INTERRUPTED);
    else if (self->limits.deadline_us != 0 && clock_now_us() >= self->limits.deadline_us)
        end_early(self, ENDING_TIME_LIMIT);
}

/* ---- requesting runs ---- */

static struct pending_run *request_run(struct scheduler *self) {
    struct campaign *campaign = self->campaign;
    const struct shard_number shard = self->limits.shard;
    struct pending_run *pending = pending_run_new(self->campaign, NULL);

    enum campaign_next next = NEXT_SKIP;
    while (next == NEXT_SKIP) {
        pending->run.order.position = shard.index - 1 + campaign->positions_started * shard.count;
        next = campaign->next(campaign, &pending->run);
        campaign->positions_started += next == NEXT_RUN || next == NEXT_SKIP;
        campaign->positions_skipped += next == NEXT_SKIP;
    }

    if (next == NEXT_NONE) {
        free(pending);
        return NULL;
    }

    campaign->parts_started += next == NEXT_PART;
    pending->is_extra = next == NEXT_EXTRA;
    return pending;
}

static struct pending_run *next_run(struct scheduler *self) {
    struct pending_run *pending = self->next_repeat != NULL ? self->next_repeat : request_run(self);
    if (pending == NULL || pending->is_extra || self->limits.repeats == 1)
        return pending;

    struct campaign_run *run = &pending->run;
    const uint64_t number = run->order.repeat + 1;
    self->next_repeat = number < self->limits.repeats ? pending_run_new(self->campaign, run) : NULL;
    if (self->next_repeat != NULL)
        self->next_repeat->run.order.repeat = number;

    text_copy(run->name, sizeof run->name, text_temp("%s, run %" PRIu64, run->name, number));
    return pending;
}

static void add_run(struct scheduler *self, struct pending_run *pending) {
    struct campaign_run *run = &pending->run;
    run->spec.deadline_us = self->limits.deadline_us;
    run->spec.scratch_bytes_max = self->limits.scratch_bytes_max;
    run->spec.is_cancelled = &pending->is_cancelled;
    run->is_recorded |= run->spec.header.engine != ENGINE_SIM;
    if (run->is_recorded)
        scratch_reserve(&run->scratch);

    struct pending_run **end = &self->pending_runs;
    while (*end != NULL)
        end = &(*end)->next;
    *end = pending;
    self->pending_count++;

    struct err_info info = {};
    const enum err err = self->executor != NULL
                             ? self->executor->add(self->executor_state, pending, &info)
                             : ERR_NONE;
    pending->has_ended = err != ERR_NONE;
    end_on_error(self, err, &info);
}

static bool has_capacity(const struct scheduler *self) {
    return self->pending_count == 0 ||
           (self->executor != NULL &&
            self->executor->has_capacity(self->executor_state, self->campaign,
                                         self->pending_count));
}

static void add_runs(struct scheduler *self) {
    for (struct pending_run *pending;
         is_running(self) && has_capacity(self) && (pending = next_run(self)) != NULL;)
        add_run(self, pending);
}

/* ---- progress ---- */

/* Returns the number of runs in this shard.  Only valid for a bounded campaign. */
static uint64_t count_planned(const struct scheduler *self) {
    const struct campaign *campaign = self->campaign;
    const struct shard_number shard = self->limits.shard;
    const uint64_t positions =
        campaign->count / shard.count + (shard.index <= campaign->count % shard.count);

    return (positions - campaign->positions_skipped + campaign->parts_started) *
           self->limits.repeats;
}

static void describe_progress(const struct scheduler *self, struct text *out) {
    const struct campaign *campaign = self->campaign;

    text_append(out, short_count(campaign->runs_executed).data);
    if (campaign->count != CAMPAIGN_UNBOUNDED)
        text_appendf(out, " of %s", short_count(count_planned(self)).data);
    text_appendf(out, " run%s done",
                 campaign->count == CAMPAIGN_UNBOUNDED ? plural(campaign->runs_executed) : "s");
    if (campaign->runs_failed > 0)
        text_appendf(out, ", %s failed", short_count(campaign->runs_failed).data);
}

/* Extrapolates the remaining time from the average so far.  Returns TIME_NEVER if unknown. */
static int64_t estimate_left_us(const struct scheduler *self) {
    const struct campaign *campaign = self->campaign;
    if (campaign->count == CAMPAIGN_UNBOUNDED || campaign->runs_executed == 0)
        return TIME_NEVER;

    const double per_run_us =
        (double)(clock_now_us() - campaign->start_us) / (double)campaign->runs_executed;
    const double left_us = per_run_us * (double)(count_planned(self) - campaign->runs_executed);
    return left_us < (double)TIME_NEVER ? (int64_t)left_us : TIME_NEVER;
}

static void show_progress(const struct scheduler *self) {
    if (self->limits.hides_progress || signals_pending() != 0)
        return;

    const int64_t deadline_us = self->limits.deadline_us;
    const int64_t left_us =
        deadline_us != 0 ? time_max(deadline_us - clock_now_us(), 0) : TIME_NEVER;
    struct text line = text_local(WAITING_BYTES);
    describe_progress(self, &line);

    if (self->executor == NULL || self->executor->describe_runs == NULL) {
        waiting_set_headline(line.data, time_min(left_us, estimate_left_us(self)), "");
        return;
    }

    /* Long parallel runs finish in bursts, so their average gives no useful estimate. */
    struct text lines = text_local(WAITING_TASKS_BYTES);
    self->executor->describe_runs(self->executor_state, &lines);
    waiting_set_headline(line.data, left_us, lines.data);
}

/* ---- delivering results ---- */

static void await_run(struct scheduler *self) {
    struct pending_run *pending = self->pending_runs;
    if (self->executor != NULL)
        pending = self->executor->collect(self->executor_state);
    else
        pending_run_execute(pending);
    if (pending == NULL)
        return;

    pending->has_ended = true;
    self->has_started |= pending->run.result.has_started;
}

static void cancel_unneeded(struct scheduler *self) {
    const struct campaign *campaign = self->campaign;
    const bool cancels_all =
        campaign->ending == ENDING_START_FAILED || campaign->ending == ENDING_ERROR;

    for (struct pending_run *pending = self->pending_runs; pending != NULL;
         pending = pending->next) {
        if (!cancels_all &&
            (campaign->is_needed == NULL || campaign->is_needed(campaign, &pending->run)))
            continue;

        pending->is_cancelled = true;
        if (!pending->has_ended && self->executor != NULL && self->executor->cancel != NULL) {
            self->executor->cancel(self->executor_state, pending);
            pending->has_ended = true;
        }
    }
}

/* Prints a run's output.  An error that equals the previous one is not printed again. */
static void print_output(struct scheduler *self, const struct pending_run *pending) {
    const struct run_result *result = &pending->run.result;

    if (pending->stdout_text != NULL)
        print_lines(stdout, pending->stdout_text);
    if (pending->stderr_text != NULL)
        print_lines(stderr, pending->stderr_text);
    if (result->err != ERR_NONE && (!text_equal(result->info.text, self->last_error.text) ||
                                    !text_equal(result->info.details, self->last_error.details))) {
        (void)diagnostics_report(result->err, &result->info);
        self->last_error = result->info;
    }
}

/* Marks an interrupted run that had exceeded a time limit on a busy machine.  Dropping the run
 * instead could let the campaign pass. */
static void mark_inconclusive(struct run_result *result) {
    result->cause = result->verdict.cause = CAUSE_BUSY_MACHINE;
    result->verdict.exit = EXIT_INCONCLUSIVE;
}

static void deliver_result(struct scheduler *self, struct pending_run *pending) {
    struct campaign *campaign = self->campaign;
    struct run_result *result = &pending->run.result;
    if (result->cause == CAUSE_INTERRUPTED && signals_pending() != 0)
        result->verdict.exit = EXIT_SIGNAL_BASE + signals_pending();
    else if (result->cause == CAUSE_INTERRUPTED && result->is_uncertain)
        mark_inconclusive(result);
    else if (result->cause == CAUSE_INTERRUPTED && !is_running(self))
        return;

    campaign->runs_executed += !pending->is_extra;
    campaign->runs_failed += !pending->is_extra && result->verdict.exit == EXIT_VIOLATED;
    print_output(self, pending);
    campaign->on_result(campaign, &pending->run);

    if (!self->has_started && ++self->failed_starts == FAILED_STARTS_MAX)
        end_early(self, ENDING_START_FAILED);
    if (pending->is_fatal)
        end_early(self, ENDING_ERROR);
    cancel_unneeded(self);
}

static struct pending_run *pop_ended(struct scheduler *self) {
    struct pending_run **link = &self->pending_runs;
    while (self->campaign->accepts_any_order && *link != NULL && !(*link)->has_ended)
        link = &(*link)->next;

    struct pending_run *pending = *link;
    if (pending == NULL || !pending->has_ended)
        return NULL;

    *link = pending->next;
    self->pending_count--;
    return pending;
}

static void execute_all(struct scheduler *self) {
    check_limits(self);

    for (add_runs(self); self->pending_runs != NULL; add_runs(self)) {
        show_progress(self);
        await_run(self);
        check_limits(self);

        for (struct pending_run *pending; (pending = pop_ended(self)) != NULL;) {
            if (pending->has_result && !pending->is_cancelled)
                deliver_result(self, pending);
            campaign_run_release(&pending->run);
        }
    }
}

void campaign_execute(struct campaign *campaign, const struct campaign_limits *limits) {
    struct scheduler self = { campaign, *limits, .executor = limits->executors[campaign->mode] };
    if (limits->shard.count == 0)
        self.limits.shard = (struct shard_number){ 1, 1 };
    if (limits->repeats == 0)
        self.limits.repeats = 1;

    struct err_info info = {};
    campaign->ending = ENDING_COMPLETE;
    if (campaign->start_us == 0)
        campaign->start_us = clock_now_us();

    signals_install();
    if (self.executor != NULL)
        end_on_error(&self, self.executor->open(limits, &self.executor_state, &info), &info);

    execute_all(&self);

    waiting_clear_headline();
    if (self.executor != NULL && self.executor_state != NULL)
        self.executor->close(self.executor_state);
    free(self.next_repeat);

    const bool has_remaining = !is_running(&self) && campaign->count != CAMPAIGN_UNBOUNDED;
    campaign->runs_remaining = has_remaining ? count_planned(&self) - campaign->runs_executed : 0;
}
