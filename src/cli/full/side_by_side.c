/* Plays the runs of `run` through a queue.  The seeds of a scenario share one trace file and one
 * log folder, so each writes drafts of its own, which are moved there or removed in its turn. */
#include "cli/full/side_by_side.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "bench/pool/cluster_pool.h"
#include "bench/pool/run_queue.h"
#include "cli/full/pool_request.h"
#include "cli/narrator.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "cli/scenario_job.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/io/output.h"
#include "runtime/session/log_folder.h"
#include "runtime/session/setup.h"
#include "systems/subject/session/kept_logs.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

static int run_count(const struct scenario_batch *self) {
    return self->job_count * self->seed_count;
}

static bool has_drafts(const struct scenario_batch *self) {
    return self->seed_count > 1;
}

static uint64_t first_seed(const struct scenario_batch *self, int job_index) {
    const uint64_t own = self->jobs[job_index].header.seed;
    return options_range(self->options, "seeds", (struct number_range){ own, own }).first;
}

/* Writes the job of a run: with its seed, and with the paths that its worker writes to.  Returns
 * false if one of them is too long. */
static bool job_of_run(const struct scenario_batch *self, int index, struct scenario_job *out) {
    const int job_index = index / self->seed_count;
    const struct scenario_job *job = &self->jobs[job_index];
    const uint64_t seed = first_seed(self, job_index) + (uint64_t)(index % self->seed_count);
    *out = *job;
    out->header.seed = seed;
    if (!has_drafts(self))
        return true;

    struct text trace = text_in(out->trace, sizeof out->trace);
    struct text logs = text_in(system_setup(&out->header)->log_folder,
                               sizeof system_setup(&out->header)->log_folder);
    text_add(&trace, job->trace);
    text_add(&logs, system_setup(&job->header)->log_folder);
    if (trace.length > 0)
        text_addf(&trace, ".seed-%" PRIu64 ".part", seed);
    if (logs.length > 0)
        text_addf(&logs, "/seed-%" PRIu64 ".part", seed);

    return !trace.cut && !logs.cut;
}

/* Can a second try or a draft take the place of this trace?  Not of a pipe, a device or a link. */
static bool is_replaceable(const char *trace) {
    struct stat status;
    return lstat(trace, &status) != 0 || S_ISREG(status.st_mode);
}

static bool batch_suits(const struct scenario_batch *self) {
    for (int i = 0; i < self->job_count; i++) {
        const struct scenario_job *job = &self->jobs[i];
        struct scenario_job last; /* its drafts have the longest names */
        if (!job->header.subject->runs_in_real_time || !is_replaceable(job->trace) ||
            !job_of_run(self, (i + 1) * self->seed_count - 1, &last))
            return false;
    }

    return run_count(self) > 1 && options_number(self->options, "jobs", 0) != 1;
}

/* ---- the plan ---- */

static void describe_run(const void *context, int index, struct trace_header *header,
                         struct text *name) {
    const struct scenario_batch *self = context;
    struct scenario_job job;
    (void)job_of_run(self, index, &job);

    *header = job.header;
    text_add(name, header->scenario);
    if (self->seed_count > 1)
        text_addf(name, ", seed %" PRIu64, header->seed);
}

static enum job_answer play_run(const void *context, int index, void *result) {
    const struct scenario_batch *self = context;
    struct outcome *outcome = result;
    struct scenario_job job;
    (void)job_of_run(self, index, &job);
    job.on_event = cluster_job_event;
    job.replaces_trace = cluster_job_is_replay();

    struct err_info info = { "" };
    const enum err err = log_folder_renew(&job.header, &info);
    if (err != ERR_NONE) {
        scenario_job_fail(&job, err, &info, outcome);
        return JOB_IS_DONE;
    }

    struct narrator narrator;
    narrator_begin(&narrator, self->narration_out, self->narration, &job.header);
    scenario_job_play(self->options, &job, &narrator, outcome);

    /* Once the cluster has started, a failure that the load cannot explain stands.  It may be a
     * race, which a second try would hide. */
    const bool has_failed =
        outcome->verdict.exit == EXIT_VIOLATED && writes_ready(&system_state(outcome)->writes);
    return outcome->summary.machine_busy && !has_failed ? JOB_WAS_BUSY : JOB_IS_DONE;
}

/* ---- drafts ---- */

/* Moves the drafts of a run to where `job` wants its trace and its logs, if it wants them. */
static enum err keep_drafts(const struct scenario_batch *self, int index,
                            const struct scenario_job *job, struct err_info *info) {
    struct scenario_job draft;
    (void)job_of_run(self, index, &draft);

    /* A run that could not begin has written no trace. */
    if (job->trace[0] != '\0' && rename(draft.trace, job->trace) != 0 && errno != ENOENT)
        return output_refuse(job->trace, ERR_WRITE, strerror(errno), info);

    return kept_logs_move(&draft.header, &job->header, info);
}

static void remove_drafts(const struct scenario_batch *self, int index) {
    struct scenario_job draft;
    (void)job_of_run(self, index, &draft);

    if (draft.trace[0] != '\0')
        (void)unlink(draft.trace);
    kept_logs_remove(&draft.header);
}

/* ---- the batch ---- */

static int batch_open(struct scenario_batch *self) {
    const struct run_plan plan = {
        .pool = pool_request_read(self->options),
        .report = self->report,
        .count = run_count(self),
        .result_bytes = sizeof(struct outcome),
        .context = self,
        .describe = describe_run,
        .play = play_run,
    };

    struct err_info info = { "" };
    return exit_code_report(run_queue_open(&plan, &self->queue, &info), &info);
}

static void batch_close(struct scenario_batch *self) {
    run_queue_close(self->queue);
    self->queue = NULL;
    for (int i = 0; has_drafts(self) && i < run_count(self); i++)
        remove_drafts(self, i);
}

static bool batch_take(struct scenario_batch *self, int job_index, struct scenario_job *job,
                       struct outcome *outcome) {
    const int index =
        job_index * self->seed_count + (int)(job->header.seed - first_seed(self, job_index));
    const struct taken_run run = run_queue_take(self->queue, index, outcome);
    if (!run.was_played && run.err == ERR_NONE)
        return false;

    if (!run.was_played) {
        job->record = report_job_record(self->report, &job->header);
        scenario_job_fail(job, run.err, &run.info, outcome);
        return true;
    }

    job->record = run.record;
    if (outcome->has_results)
        run_record_end(job->record, outcome->t_us);
    scenario_job_adopt(self->options, job, outcome);

    if (has_drafts(self)) {
        struct err_info info = { "" };
        outcome_error(outcome, keep_drafts(self, index, job, &info), &info);
        remove_drafts(self, index);
    }

    return true;
}

const struct batch_player side_by_side_player = {
    .suits = batch_suits,
    .open = batch_open,
    .close = batch_close,
    .take = batch_take,
};
