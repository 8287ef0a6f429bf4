/* Tracks an application's unfinished jobs, and detects lost ones.
 *
 * After each recovery, the run waits for the jobs that are open at that time.  jobs.h counts
 * duplicates.  Times are cluster time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

#define JOB_TIMEOUT_US (60 * US_PER_S) /* the default of --set job-timeout */

enum app_jobs_stage {
    APP_JOBS_NEED_RECOVERY, /* the application has not recovered yet */
    APP_JOBS_AWAITED,       /* until deadline_us */
    APP_JOBS_CHECKED,
    APP_JOBS_STUCK, /* the deadline has passed, but no later job has ended either */
};

/* Zero-initialize, except for timeout_us. */
struct app_jobs {
    int64_t timeout_us;
    enum app_jobs_stage stage;
    uint32_t begun; /* distinct jobs, numbered from 1 */
    int64_t open;   /* excludes lost jobs */

    uint32_t last_awaited_number; /* highest number of an awaited job */
    int64_t awaited;
    int64_t deadline_us; /* extended whenever an awaited job ends */
    bool has_later_job_ended;

    int64_t lost;
    int64_t late;                         /* lost jobs that ended after the deadline */
    uint32_t last_lost_number;            /* jobs up to this number have ended, or are lost */
    char first_lost_name[WORK_JOB_BYTES]; /* name of one lost job */
};

/* Handles the next event.  is_recovered is true if the application is back at its baseline. */
void app_jobs_handle_event(struct app_jobs *self, const struct event *event, bool is_recovered);
