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

    struct job *jobs; /* undelivered jobs, in next() order */
    int job_count;
    struct job *next_repeat; /* the next repeat of the last run, or NULL */

    bool has_started;
    int failed_starts;
    struct err_info last_error;
};

/* ---- jobs ---- */

static struct job *job_new(const struct campaign *campaign, const struct campaign_run *run) {
    struct job *self = calloc(1, sizeof *self + campaign->private_data_bytes);
    if (self == NULL)
        return NULL;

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
    ((struct job *)run)->reference_count++;
    return run;
}

void campaign_run_release(struct campaign_run *run) {
    struct job *job = (struct job *)run;
    if (job == NULL || --job->reference_count > 0)
        return;

    scratch_remove(&run->scratch);
    free(job->stdout_text);
    free(job->stderr_text);
    free(job);
}

struct campaign_run *campaign_execute_one(const struct campaign *self,
                                          const struct run_spec *spec) {
    struct job *job = job_new(self, NULL);
    if (job == NULL)
        return NULL;

    job->run.spec = *spec;
    job->run.is_recorded = true;
    scratch_reserve(&job->run.scratch);
    job_execute(job);

    (void)diagnostics_report(job->run.result.err, &job->run.result.info);
    job->campaign = NULL;
    return &job->run;
}

static enum err rerun_to_record(struct campaign_run *run, struct err_info *info) {
    struct job *rerun = job_new(((struct job *)run)->campaign, run);
    if (rerun == NULL)
        return err_describe(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));

    rerun->run.is_rerun = true;
    rerun->run.spec.trace_path = NULL;
    rerun->run.spec.deadline_us = 0;
    rerun->run.spec.is_cancelled = NULL;
    rerun->run.spec.is_known_to_fail = run->result.failure_count > 0;
    scratch_reserve(&rerun->run.scratch);
    job_execute(rerun);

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

static struct job *new_job_or_end_campaign(struct scheduler *self, const struct campaign_run *run) {
    struct job *job = job_new(self->campaign, run);
    if (job == NULL)
        end_on_error(self, ERR_NO_MEMORY, NULL);

    return job;
}

static struct job *request_job(struct scheduler *self) {
    struct campaign *campaign = self->campaign;
    const struct shard_number shard = self->limits.shard;
    struct job *job = new_job_or_end_campaign(self, NULL);
    if (job == NULL)
        return NULL;

    enum campaign_next next = NEXT_SKIP;
    while (next == NEXT_SKIP) {
        job->run.order.position = shard.index - 1 + campaign->positions_started * shard.count;
        next = campaign->next(campaign, &job->run);
        campaign->positions_started += next == NEXT_RUN || next == NEXT_SKIP;
        campaign->positions_skipped += next == NEXT_SKIP;
    }

    if (next == NEXT_NONE) {
        free(job);
        return NULL;
    }

    campaign->parts_started += next == NEXT_PART;
    job->is_extra = next == NEXT_EXTRA;
    return job;
}

static struct job *next_job(struct scheduler *self) {
    struct job *job = self->next_repeat != NULL ? self->next_repeat : request_job(self);
    if (job == NULL || job->is_extra || self->limits.repeats == 1)
        return job;

    struct campaign_run *run = &job->run;
    const uint64_t number = run->order.repeat + 1;
    self->next_repeat = number < self->limits.repeats ? new_job_or_end_campaign(self, run) : NULL;
    if (self->next_repeat != NULL)
        self->next_repeat->run.order.repeat = number;

    text_copy(run->name, sizeof run->name, text_temp("%s, run %" PRIu64, run->name, number));
    return job;
}

static void add_job(struct scheduler *self, struct job *job) {
    struct campaign_run *run = &job->run;
    run->spec.deadline_us = self->limits.deadline_us;
    run->spec.scratch_bytes_max = self->limits.scratch_bytes_max;
    run->spec.is_cancelled = &job->is_cancelled;
    run->is_recorded |= run->spec.header.engine != ENGINE_SIM;
    if (run->is_recorded)
        scratch_reserve(&run->scratch);

    struct job **end = &self->jobs;
    while (*end != NULL)
        end = &(*end)->next;
    *end = job;
    self->job_count++;

    struct err_info info = {};
    const enum err err =
        self->executor != NULL ? self->executor->add(self->executor_state, job, &info) : ERR_NONE;
    job->has_ended = err != ERR_NONE;
    end_on_error(self, err, &info);
}

static bool has_capacity(const struct scheduler *self) {
    return self->job_count == 0 ||
           (self->executor != NULL &&
            self->executor->has_capacity(self->executor_state, self->campaign, self->job_count));
}

static void add_jobs(struct scheduler *self) {
    for (struct job *job; is_running(self) && has_capacity(self) && (job = next_job(self)) != NULL;)
        add_job(self, job);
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

    if (self->executor == NULL || self->executor->describe_jobs == NULL) {
        waiting_set_headline(line.data, time_min(left_us, estimate_left_us(self)), "");
        return;
    }

    /* Long parallel runs finish in bursts, so their average gives no useful estimate. */
    struct text jobs = text_local(WAITING_TASKS_BYTES);
    self->executor->describe_jobs(self->executor_state, &jobs);
    waiting_set_headline(line.data, left_us, jobs.data);
}

/* ---- delivering results ---- */

static void await_job(struct scheduler *self) {
    struct job *job = self->jobs;
    if (self->executor != NULL)
        job = self->executor->collect(self->executor_state);
    else
        job_execute(job);
    if (job == NULL)
        return;

    job->has_ended = true;
    self->has_started |= job->run.result.has_started;
}

static void cancel_unneeded(struct scheduler *self) {
    const struct campaign *campaign = self->campaign;
    const bool cancels_all =
        campaign->ending == ENDING_START_FAILED || campaign->ending == ENDING_ERROR;

    for (struct job *job = self->jobs; job != NULL; job = job->next) {
        if (!cancels_all &&
            (campaign->is_needed == NULL || campaign->is_needed(campaign, &job->run)))
            continue;

        job->is_cancelled = true;
        if (!job->has_ended && self->executor != NULL && self->executor->cancel != NULL) {
            self->executor->cancel(self->executor_state, job);
            job->has_ended = true;
        }
    }
}

/* Prints a job's output.  An error that equals the previous one is not printed again. */
static void print_output(struct scheduler *self, const struct job *job) {
    const struct run_result *result = &job->run.result;

    if (job->stdout_text != NULL)
        print_lines(stdout, job->stdout_text);
    if (job->stderr_text != NULL)
        print_lines(stderr, job->stderr_text);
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

static void deliver_result(struct scheduler *self, struct job *job) {
    struct campaign *campaign = self->campaign;
    struct run_result *result = &job->run.result;
    if (result->cause == CAUSE_INTERRUPTED && signals_pending() != 0)
        result->verdict.exit = EXIT_SIGNAL_BASE + signals_pending();
    else if (result->cause == CAUSE_INTERRUPTED && result->is_uncertain)
        mark_inconclusive(result);
    else if (result->cause == CAUSE_INTERRUPTED && !is_running(self))
        return;

    campaign->runs_executed += !job->is_extra;
    campaign->runs_failed += !job->is_extra && result->verdict.exit == EXIT_VIOLATED;
    print_output(self, job);
    campaign->on_result(campaign, &job->run);

    if (!self->has_started && ++self->failed_starts == FAILED_STARTS_MAX)
        end_early(self, ENDING_START_FAILED);
    if (job->is_fatal)
        end_early(self, ENDING_ERROR);
    cancel_unneeded(self);
}

static struct job *pop_ended(struct scheduler *self) {
    struct job **link = &self->jobs;
    while (self->campaign->accepts_any_order && *link != NULL && !(*link)->has_ended)
        link = &(*link)->next;

    struct job *job = *link;
    if (job == NULL || !job->has_ended)
        return NULL;

    *link = job->next;
    self->job_count--;
    return job;
}

static void execute_all(struct scheduler *self) {
    check_limits(self);

    for (add_jobs(self); self->jobs != NULL; add_jobs(self)) {
        show_progress(self);
        await_job(self);
        check_limits(self);

        for (struct job *job; (job = pop_ended(self)) != NULL;) {
            if (job->has_result && !job->is_cancelled)
                deliver_result(self, job);
            campaign_run_release(&job->run);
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
