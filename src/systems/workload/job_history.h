/* Remembers the jobs of a run, so that each work event can carry the earlier progress of its job.
 * A job is a unit of work of the user's program, named by the capture group `job` of a pattern such
 * as --works.  This table is too large for the cluster state.  Initialize to zero. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/work.h"

enum { JOB_BUCKETS = 4096 };

struct job_history {
    uint64_t count;                     /* total; jobs are numbered from 1 */
    uint64_t bucket_heads[JOB_BUCKETS]; /* per hash bucket: number of the newest job */
    /* An application's jobs that have begun, and those of them that have not ended. */
    uint32_t begun_count, open_count;
    struct job_record {
        uint64_t hash;  /* of its lock and its name */
        uint64_t older; /* number of the previous job in the same bucket */
        struct node_set finished_by;
        uint8_t progress;   /* enum job_status */
        int64_t changed_us; /* when `progress` last changed */

        /* For an application's job whose first line matched --begins: its position among such jobs,
         * from 1.  Otherwise 0. */
        uint32_t begin_number;
        char name[WORK_JOB_BYTES];
    } records[JOB_HISTORY_MAX];
};

/* Fills in the history fields of a SYSTEM_EVENT_WORK and records the event.  Call before `work`
 * handles the event.  An --ends line gets the name and lock of the job that it finishes.  If it
 * finishes none, it gets no job. */
void job_history_annotate(struct job_history *self, const struct system_setup *setup,
                          const struct work *work, struct event *event);
/* Like job_history_annotate(), for a SYSTEM_EVENT_APP_JOB.  Open jobs are not evicted while they
 * occupy less than half of the records. */
void job_history_annotate_app(struct job_history *self, struct event *event);
/* Forgets the jobs that have begun or ended since a backup at backup_us, which has been restored.
 * They need not end, and may end again.  Returns how many of them were open. */
uint32_t job_history_roll_back(struct job_history *self, int64_t backup_us);
/* Returns the name of the application's oldest open job, or "".  The string is stored in *self. */
const char *job_history_oldest_open(const struct job_history *self);
