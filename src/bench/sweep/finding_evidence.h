/* The run that shows a finding, and what is made of it: words, files, and a record for a report. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/pool/cluster_pool.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/findings.h"
#include "bench/sweep/schedule_run.h"
#include "core/base/error.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/threads/buffer.h"

/* It begins as zeroes. */
struct evidence {
    struct schedule_run run;
    struct buffer events; /* owned; empty unless the job has kept them */
    int64_t found_us;     /* how long the sweep had run when the finding's seed failed */
    int64_t fewest_lost;  /* writes, among the failing runs of this schedule */
};

/* Replaces the run by the one that has just ended in the pool.  ERR_NO_MEMORY. */
enum err evidence_take(struct evidence *self, const struct schedule_run *run,
                       struct cluster_pool *pool);
/* The same for another failing run of the same schedule, but only if that is worse.  One fault can
 * end in several ways, and the mild one must not hide the other. */
enum err evidence_take_worse(struct evidence *self, const struct schedule_run *run,
                             struct cluster_pool *pool);
void evidence_free(struct evidence *self);

/* Puts the finding into words. */
void evidence_describe(const struct evidence *self, const struct finding *finding,
                       struct cluster_failure *out);
/* Writes its scenario and its trace into the folder, and notes their paths.  ERR_WRITE. */
enum err evidence_save(const struct evidence *self, const char *folder,
                       const struct cluster_sum *sum, struct cluster_failure *failure,
                       struct err_info *info);
/* Returns a record of the run, as report_job_record() does. */
struct run_record *evidence_record(const struct evidence *self, struct report_job *report);
