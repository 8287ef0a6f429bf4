/* Remembers the jobs of a run, so that the event of each line can say what became of its job
 * before. That keeps so large a table out of the state.  It begins as zeroes. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/work.h"

enum { JOB_BUCKETS = 4096 };

struct job_history {
    uint64_t count;               /* of all jobs; they are numbered from 1 */
    uint64_t newest[JOB_BUCKETS]; /* the number of the last job whose hash leaves this remainder */
    uint32_t begun_count, open_count; /* an application's jobs; see `begin_number` */
    struct job_record {
        uint64_t hash;  /* of its lock and its name */
        uint64_t older; /* the number of the job before it in its chain */
        struct node_set finished_by;
        uint8_t progress; /* enum job_status */

        /* Only for an application's job whose first line was of --begins. */
        uint32_t begin_number;
        char name[WORK_JOB_BYTES];
    } record[JOBS_REMEMBERED];
};

/* Completes a SYSTEM_EVENT_WORK that `work` has not taken yet, and remembers it.  Afterwards a line
 * of --ends has the job that it finishes and its lock, or no job if it finishes none. */
void job_history_annotate(struct job_history *self, const struct system_setup *setup,
                          const struct work *work, struct event *event);
/* Likewise for a SYSTEM_EVENT_APP_JOB.  Jobs that are open are not forgotten, as long as they take
 * up less than half of the records. */
void job_history_annotate_app(struct job_history *self, struct event *event);
/* Returns the name of the application's oldest open job, or "".  It lies in *self. */
const char *job_history_oldest_open(const struct job_history *self);
