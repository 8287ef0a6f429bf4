/* Plays numbered runs side by side (bench/pool/cluster_pool.h), and hands them out in their order,
 * so that a command prints the same as if it had played one after the other. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "bench/pool/cluster_pool.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/report_job.h"
#include "report/run_record.h"

/* What is to be played.  The pointers are borrowed until the queue is closed. */
struct run_plan {
    struct cluster_pool_options pool;
    struct report_job *report; /* gets the records */
    int count;                 /* the runs are numbered from 0 */
    size_t result_bytes;
    const void *context; /* for the two functions */

    /* Writes the header of a run, and its name for the progress. */
    void (*describe)(const void *context, int index, struct trace_header *header,
                     struct text *name);
    /* Plays a run in a worker, as cluster_job.play does.  *result begins as zeroes. */
    enum job_answer (*play)(const void *context, int index, void *result);
};

struct taken_run {
    bool was_played;
    enum err err; /* if not: why, or ERR_NONE for a signal.  It has not been printed */
    struct err_info info;
    struct run_record *record; /* the report's, or NULL; it still needs run_record_end() */
};

struct run_queue;

/* Opens a queue; the plan is copied.  Requires and fails as cluster_pool_open(). */
enum err run_queue_open(const struct run_plan *plan, struct run_queue **out, struct err_info *info);
/* Stops the runs that were not taken, and frees the queue.  NULL is allowed. */
void run_queue_close(struct run_queue *self);

/* Waits for a run, and prints what it wrote to stdout and stderr.  If it was played, *result is
 * what play() has made of it.  `index` must rise from call to call; the runs that it passes over
 * are stopped. */
struct taken_run run_queue_take(struct run_queue *self, int index, void *result);
