/* The scenarios and seeds of one `run`. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "cli/narrator.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "cli/scenario_job.h"
#include "report/report_job.h"

/* The caller fills in all but the queue, which is the player's.  The pointers are borrowed; neither
 * the batch nor its jobs may move or change while it is open. */
struct scenario_batch {
    const struct options *options;
    const struct scenario_job *jobs; /* prepared, and their log folders are made */
    int job_count;
    int seed_count; /* of each job; 1 without --seeds */
    FILE *narration_out;
    enum narration narration;
    struct report_job *report;
    const struct batch_player *player; /* NULL: the runs are played in turn */
    struct run_queue *queue;
};

/* Plays the runs of a batch side by side. */
struct batch_player {
    /* Should these runs be played side by side?  They must be several, and all of real systems or
     * services, and --jobs must not be 1. */
    bool (*suits)(const struct scenario_batch *self);

    /* Call signals_install() first.  Returns EXIT_HOLDS, or the exit code of an error that it has
     * printed. */
    int (*open)(struct scenario_batch *self);
    /* Stops the runs that were not taken, and removes the files of seeds that were not kept. */
    void (*close)(struct scenario_batch *self);

    /* Stands for scenario_job_play(): waits for a run, prints its narration, and sets job->record
     * and *outcome.  Runs are taken in the order of the jobs, and then of the seeds.  Returns false
     * if a signal has left it without a result. job  a copy of jobs[job_index], with the seed. With
     * --seeds, an empty `trace` or log folder says that this run's are not to be kept. */
    bool (*take)(struct scenario_batch *self, int job_index, struct scenario_job *job,
                 struct outcome *outcome);
};
