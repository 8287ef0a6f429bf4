/* Plays one schedule on a fresh cluster, as a job of bench/pool/cluster_pool.h, and says what harm
 * came.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/schedule.h"
#include "bench/pool/cluster_pool.h"
#include "bench/pool/job_files.h"
#include "bench/sweep/harm.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"

enum { RUN_DETAIL_BYTES = 480, RUN_STORY_BYTES = 8000 };

struct schedule_run {
    const struct job_files *files; /* borrowed */
    struct trace_header header;    /* its `scenario` names the trace and the logs */
    struct schedule schedule;
    enum harm sought; /* only this harm counts; HARM_NONE: the worst does */

    /* The results. */
    enum err err;                 /* the run could not be played to its end, */
    char error[RUN_DETAIL_BYTES]; /* and why not */
    bool has_started;             /* its cluster */
    bool is_open;                 /* it has neither passed nor failed */
    bool is_suspect;              /* it is open because a busy machine can explain its harm */
    bool is_deserted; /* it has passed, but a node did not rejoin, and so it has ended there */
    enum harm harm;
    int struck;                    /* how many faults had begun by the harm, or else by the end */
    int missed;                    /* of those, how many found no node in their role */
    char detail[RUN_DETAIL_BYTES]; /* of the harm, or why it is open; "" if only for the error */
    char story[RUN_STORY_BYTES];   /* of the harm, in lines */
    bool has_later_faults;         /* they struck after the harm */
    int64_t lost_writes, split_brain_us; /* as in struct summary */
    int64_t end_us;
    struct trace_verdict verdict;
};

/* Sets up a run, with a copy of the header that suits the schedule. */
void schedule_run_init(struct schedule_run *self, const struct job_files *files,
                       const struct trace_header *header, const struct schedule *schedule);
/* Can the subject have the run's faults, on this machine?  It overwrites *scratch. */
bool schedule_run_is_possible(const struct schedule_run *self, struct scenario *scratch);
/* The `play` and `has_failed` of a job whose data is a struct schedule_run. */
enum job_answer schedule_run_play(void *data);
bool schedule_run_has_failed(const void *data);

/* Adds the statements of a scenario that `run` fails if this run's harm comes again. */
void schedule_run_add_scenario(const struct schedule_run *self, const struct schedule *schedule,
                               struct text *out);
