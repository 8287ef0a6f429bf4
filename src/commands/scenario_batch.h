/* The scenarios and seeds of one `run`, played side by side. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "commands/narrator.h"
#include "commands/options.h"
#include "commands/outcome.h"
#include "commands/report_job.h"
#include "commands/run_queue.h"
#include "commands/scenario_job.h"

/* The caller fills in all but the queue.  The pointers are borrowed; neither the batch nor its jobs
 * may move or change while it is open. */
struct scenario_batch {
    const struct options *options;
    const struct scenario_job *jobs; /* prepared, and their log folders are made */
    int job_count;
    int seed_count; /* of each job; 1 without --seeds */
    FILE *narration_out;
    enum narration narration;
    struct report_job *report;
    struct run_queue *queue;
};

/* Should these runs be played side by side?  They must be several, and all of real systems or
 * services, and --jobs must not be 1. */
bool scenario_batch_suits(const struct scenario_batch *self);

/* Call signals_install() first.  Returns EXIT_HOLDS, or the exit code of an error that it has
 * printed. */
int scenario_batch_open(struct scenario_batch *self);
/* Stops the runs that were not taken, and removes the files of seeds that were not kept.  Harmless
 * if it is not open. */
void scenario_batch_close(struct scenario_batch *self);

/* Stands for scenario_job_play(): waits for a run, prints its narration, and sets job->record and
 * *outcome.  Runs are taken in the order of the jobs, and then of the seeds.  Returns false if a
 * signal has left it without a result.
 *   job  a copy of jobs[job_index], with the seed.  With --seeds, an empty `trace` or log folder
 *        says that this run's are not to be kept. */
bool scenario_batch_take(struct scenario_batch *self, int job_index, struct scenario_job *job,
                         struct outcome *outcome);
