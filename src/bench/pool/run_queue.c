/* Keeps the runs that have ended before their turn.  A run's index is the id of its job. */
#include "bench/pool/run_queue.h"

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/cluster_pool.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"

/* The pool gets only so many runs ahead of their turn, for each takes memory. */
enum { RUNS_AHEAD_MAX = 2 * CLUSTER_JOBS_MAX };

/* The data of a job. */
struct job_data {
    const struct run_plan *plan;
    int index;
    max_align_t result[]; /* plan->result_bytes */
};

/* A run that has yet to be taken.  It owns its pointers. */
struct slot {
    bool has_ended;
    struct taken_run run;
    void *result;
    char *output, *errors;
};

struct run_queue {
    struct run_plan plan;
    struct cluster_pool *pool;
    struct job_data *blank; /* what each job begins with */
    int first, end;         /* the runs from `first` and before `end` have a slot */
    struct slot slot[RUNS_AHEAD_MAX];
};

static struct slot *slot_of(struct run_queue *self, int index) {
    return &self->slot[index % RUNS_AHEAD_MAX];
}

static void slot_clear(struct slot *self) {
    free(self->result);
    free(self->output);
    free(self->errors);
    *self = (struct slot){ .has_ended = false };
}

enum err run_queue_open(const struct run_plan *plan, struct run_queue **out,
                        struct err_info *info) {
    struct run_queue *self = calloc(1, sizeof *self);
    if (self == NULL)
        return ERR_NO_MEMORY;

    self->plan = *plan;
    self->blank = calloc(1, sizeof *self->blank + plan->result_bytes);
    const enum err err =
        self->blank != NULL ? cluster_pool_open(&plan->pool, &self->pool, info) : ERR_NO_MEMORY;
    if (err != ERR_NONE) {
        run_queue_close(self);
        return err;
    }

    *out = self;
    return ERR_NONE;
}

void run_queue_close(struct run_queue *self) {
    if (self == NULL)
        return;

    cluster_pool_close(self->pool);
    for (int i = self->first; i < self->end; i++)
        slot_clear(slot_of(self, i));

    free(self->blank);
    free(self);
}

static enum job_answer play_job(void *data) {
    struct job_data *job = data;
    return job->plan->play(job->plan->context, job->index, job->result);
}

/* Gives a run to the pool.  If that fails, or a signal has come, it has ended already. */
static void add_run(struct run_queue *self, int index) {
    struct slot *slot = slot_of(self, index);
    if (signals_pending() != 0) {
        slot->has_ended = true;
        return;
    }

    struct cluster_job job = {
        .id = (uint64_t)index,
        .data = self->blank,
        .data_bytes = sizeof *self->blank + self->plan.result_bytes,
        .keeps_events = report_is_wanted(self->plan.report),
        .play = play_job,
    };
    struct trace_header header;
    struct text name = text_in(job.name, sizeof job.name);
    self->plan.describe(self->plan.context, index, &header, &name);
    self->blank->plan = &self->plan;
    self->blank->index = index;

    slot->run.err = cluster_pool_add(self->pool, &job, &slot->run.info);
    slot->has_ended = slot->run.err != ERR_NONE;
}

/* Returns a record with the events of the run that has just ended, or NULL without a report. */
static struct run_record *record_run(struct run_queue *self, int index) {
    struct event event;
    struct trace_header header;
    struct text name = text_local(NAME_BYTES);
    self->plan.describe(self->plan.context, index, &header, &name);

    struct run_record *record = report_job_record(self->plan.report, &header);
    while (record != NULL && cluster_pool_event(self->pool, &event))
        run_record_event(record, &event);
    return record;
}

/* Copies the result of a job into its slot. */
static void keep_result(struct run_queue *self, const struct job_result *ended) {
    const struct job_data *job = ended->data;
    struct slot *slot = slot_of(self, job->index);
    slot->has_ended = true;
    slot->result = malloc(self->plan.result_bytes);
    slot->output = strdup(ended->output);
    slot->errors = strdup(ended->errors);

    if (slot->result == NULL || slot->output == NULL || slot->errors == NULL) {
        slot->run.err = ERR_NO_MEMORY;
    } else if (ended->end != JOB_PLAYED) {
        slot->run.err = ended->err;
        err_info_describe(&slot->run.info, "the run was not %s: %s",
                          ended->end == JOB_LOST ? "finished" : "started", ended->info.text);
    } else {
        memcpy(slot->result, job->result, self->plan.result_bytes);
        slot->run.was_played = true;
        slot->run.record = record_run(self, job->index);
    }
}

/* Stops and forgets the runs before this one, and gives the pool those that follow. */
static void advance_to(struct run_queue *self, int index) {
    for (int i = self->first; i < index && i < self->end; i++) {
        cluster_pool_cancel(self->pool, (uint64_t)i);
        report_job_discard(self->plan.report, slot_of(self, i)->run.record);
        slot_clear(slot_of(self, i));
    }

    self->first = index;
    if (self->end < index)
        self->end = index;
    while (self->end < self->plan.count && self->end < index + RUNS_AHEAD_MAX)
        add_run(self, self->end++);

    /* The pool can count only the runs that it has got. */
    if (self->plan.count > RUNS_AHEAD_MAX)
        cluster_pool_headline(self->pool, text_temp("%d of %d runs done", index, self->plan.count));
}

/* Prints what a worker has written.  NULL is allowed. */
static void pass_on(FILE *out, const char *written) {
    if (written != NULL)
        print_lines(out, written);
    fflush(out);
}

struct taken_run run_queue_take(struct run_queue *self, int index, void *result) {
    REQUIRE(index >= self->first && index < self->plan.count);
    advance_to(self, index);

    struct slot *slot = slot_of(self, index);
    while (!slot->has_ended) {
        struct job_result ended;
        if (cluster_pool_next(self->pool, &ended))
            keep_result(self, &ended);
    }

    const struct taken_run run = slot->run;
    if (run.was_played)
        memcpy(result, slot->result, self->plan.result_bytes);
    pass_on(stdout, slot->output);
    pass_on(stderr, slot->errors);

    slot_clear(slot);
    self->first = index + 1;
    return run;
}
