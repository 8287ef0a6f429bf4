/* Keeps the events of a failing run in memory, since a better run may still replace it. */
#include "bench/sweep/finding_evidence.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "bench/faults/schedule.h"
#include "bench/faults/schedule_script.h"
#include "bench/pool/cluster_pool.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/findings.h"
#include "bench/sweep/harm.h"
#include "bench/sweep/schedule_run.h"
#include "bench/sweep/sweep.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/trace_file.h"
#include "runtime/threads/buffer.h"

void evidence_free(struct evidence *self) {
    free(self->events.data);
    self->events = (struct buffer){ 0 };
}

enum err evidence_take(struct evidence *self, const struct schedule_run *run,
                       struct cluster_pool *pool) {
    struct event event;
    self->run = *run;
    self->fewest_lost = run->lost_writes;
    evidence_free(self);

    while (cluster_pool_event(pool, &event)) {
        if (!buffer_add(&self->events, &event, sizeof event)) {
            evidence_free(self);
            return ERR_NO_MEMORY;
        }
    }

    return ERR_NONE;
}

static bool is_worse(const struct schedule_run *run, const struct schedule_run *other) {
    if (run->harm == HARM_LOST_WRITES)
        return run->lost_writes > other->lost_writes;
    return run->split_brain_us > other->split_brain_us;
}

enum err evidence_take_worse(struct evidence *self, const struct schedule_run *run,
                             struct cluster_pool *pool) {
    /* Such a run's numbers may be the work of faults that are not in the schedule. */
    if (self->run.has_later_faults)
        return evidence_take(self, run, pool);

    const int64_t fewest = self->fewest_lost;
    const enum err err = is_worse(run, &self->run) ? evidence_take(self, run, pool) : ERR_NONE;
    self->fewest_lost = run->lost_writes < fewest ? run->lost_writes : fewest;
    return err;
}

void evidence_describe(const struct evidence *self, const struct finding *finding,
                       struct cluster_failure *out) {
#define X(symbol, name, words) { name, words },
    static const struct { const char *name, *words; } harms[HARM_COUNT] = { HARMS(X) };
#undef X

    const struct schedule schedule = finding_schedule(finding);
    *out = (struct cluster_failure){ .seed = finding->seed,
                                     .is_shrunk = finding->is_shrunk,
                                     .faults = (uint64_t)schedule.count,
                                     .found_faults = (uint64_t)finding->found.count,
                                     .repeats = (uint64_t)finding->repeats,
                                     .recurrences = (uint64_t)finding->recurrences,
                                     .found_us = (uint64_t)self->found_us };
    text_copy(out->harm, sizeof out->harm, harms[finding->harm].name);
    text_copy(out->story, sizeof out->story, self->run.story);

    struct text detail = text_in(out->detail, sizeof out->detail);
    text_add(&detail, self->run.detail);
    if (finding->harm == HARM_LOST_WRITES && self->fewest_lost < self->run.lost_writes)
        text_addf(&detail, " (the worst of the failing runs; the mildest lost %" PRId64 ")",
                  self->fewest_lost);

    struct text kind = text_in(out->kind, sizeof out->kind);
    text_addf(&kind, "%s %s", harms[finding->harm].words,
              schedule.count > 0 ? "after " : "without any fault");
    fault_causes_describe(schedule_causes(&schedule), &kind);

    struct text words = text_in(out->schedule, sizeof out->schedule);
    struct text statements = text_in(out->statements, sizeof out->statements);
    schedule_describe(&schedule, &self->run.header, &words);
    schedule_run_add_scenario(&self->run, &schedule, &statements);
}

static enum err save_scenario(const struct evidence *self, const char *path,
                              const struct cluster_sum *sum, const struct cluster_failure *failure,
                              struct err_info *info) {
    FILE *file = output_open(self->run.files->overwrite, path, OUTPUT_FOUND, info);
    if (file == NULL)
        return ERR_WRITE;

    print(file, "# found by a sweep: %s\n# %s; seed %" PRIu64 " of %s\n", failure->kind,
          sum->subject, failure->seed, sum->version);
    if (failure->repeats > 0)
        print(file, "# It came again in %" PRIu64 " of %" PRIu64 " runs.\n", failure->recurrences,
              failure->repeats);

    print(file, "# ringleader run FILE%s\n", sum->arguments);
    print_lines(file, failure->statements);
    return output_close(file, path, info);
}

static enum err save_trace(const struct evidence *self, const char *path, struct err_info *info) {
    FILE *file = output_open(self->run.files->overwrite, path, OUTPUT_TRACE, info);
    if (file == NULL)
        return ERR_WRITE;

    struct trace_file trace;
    struct event event;
    trace_file_begin(&trace, &self->run.header, file);
    for (struct buffer unread = self->events; buffer_take_event(&unread, TIME_NEVER, &event);)
        trace_file_event(&trace, &event);

    trace_file_end(&trace, &self->run.verdict);
    return output_close(file, path, info);
}

/* Adds the path of a failure's files without their ending.  A run in real time may never come
 * again, so only --force replaces what an earlier sweep has found with the same seed. */
static void add_free_stem(const struct evidence *self, const char *folder, uint64_t seed,
                          struct text *out) {
    const bool may_replace = self->run.files->overwrite.force;
    for (int number = 1;; number++) {
        *out = text_in(out->data, out->bytes);
        text_addf(out, "%s/sweep-%" PRIu64, folder, seed);
        if (number > 1)
            text_addf(out, "-%d", number);

        char path[SWEEP_PATH_BYTES];
        text_format(path, sizeof path, "%s.ring", out->data);
        if (may_replace || out->cut || access(path, F_OK) != 0)
            return;
    }
}

enum err evidence_save(const struct evidence *self, const char *folder,
                       const struct cluster_sum *sum, struct cluster_failure *failure,
                       struct err_info *info) {
    char path[SWEEP_PATH_BYTES];
    struct text stem = text_local(SWEEP_PATH_BYTES);
    add_free_stem(self, folder, failure->seed, &stem);

    text_format(path, sizeof path, "%s.ring", stem.data);
    enum err err = save_scenario(self, path, sum, failure, info);
    if (err == ERR_NONE)
        text_copy(failure->scenario, sizeof failure->scenario, path);
    if (err != ERR_NONE || buffer_bytes(&self->events) == 0)
        return err;

    text_format(path, sizeof path, "%s.jsonl", stem.data);
    err = save_trace(self, path, info);
    if (err == ERR_NONE)
        text_copy(failure->trace, sizeof failure->trace, path);
    return err;
}

struct run_record *evidence_record(const struct evidence *self, struct report_job *report) {
    if (buffer_bytes(&self->events) == 0)
        return NULL;

    struct run_record *record = report_job_record(report, &self->run.header);
    struct event event;
    for (struct buffer unread = self->events; buffer_take_event(&unread, TIME_NEVER, &event);)
        run_record_event(record, &event);

    run_record_end(record, self->run.end_us);
    return record;
}
