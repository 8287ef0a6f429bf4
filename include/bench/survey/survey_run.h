/* One run of `survey`: a fresh cluster gets one fault.  It is a job of bench/pool/cluster_pool.h.
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "bench/pool/cluster_pool.h"
#include "bench/pool/job_files.h"
#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_trial.h"
#include "core/trace/header.h"

/* What the runs of a survey tell each other and their parent while they go on.  It lies in shared
 * memory, and begins as zeroes. */
struct survey_board {
    atomic_bool has_started; /* some cluster has */
    atomic_bool can_move;    /* `link-cut` has a row with another leader, */
    atomic_int link_count;   /* and so many others */

    /* See struct trial_times. */
    _Atomic int64_t lease_us, handover_us;
    atomic_bool is_lock_kept;
    atomic_bool may_show_lease[SURVEY_FAULT_COUNT]; /* a run of that fault is about to */
};

/* How the runs of a survey are played. */
struct survey_request {
    struct cluster_pool_options pool;
    struct job_files files;
    int links_max;           /* rows of `link-cut` */
    bool has_movable_clocks; /* in all rows, and not only in those that move one */
};

/* The job's data.  All pointers are borrowed. */
struct survey_run {
    const struct survey_request *request;
    struct survey *survey;
    struct survey_board *board;
    int number;                 /* among the runs of its row, from 0 */
    bool only_learns;           /* it is in no table, and only there to show the lease */
    struct trace_header header; /* its `scenario` names the trace and the folder of the logs */
    struct survey_row row;
    bool has_started;  /* its cluster has */
    bool cannot_write; /* its trace or its logs */
};

/* Fills *out with the header of run `number` of a row. */
void survey_run_header(const struct survey_request *request, const struct survey *survey,
                       const struct survey_row *row, int number, struct trace_header *out);
/* Plays a struct survey_run, whose row ends up measured or failed. */
enum job_answer survey_run_play(void *data);
/* Many failures are races, and a try that passes must not replace one that has failed. */
bool survey_run_has_failed(const void *data);

/* Gives the board and *times what the other knows about the lease. */
void survey_board_exchange(struct survey_board *self, struct trial_times *times);
