/* Tracks the unfinished jobs of the user's application (--app), and detects lost jobs.
 *
 * A job is open from its --begins line to its --ends line.  After each recovery of the application,
 * the run waits for the jobs that are open at that time.  If a later job ends but an awaited job
 * does not, the awaited job is lost.  jobs.h counts duplicates.  Times are cluster time.
 */
#pragma once

#include <stdint.h>

#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

#define JOB_TIMEOUT_US (60 * US_PER_S) /* the default of --set job-timeout */
enum { JOB_TIMEOUTS_MAX = 5 };         /* how often the wait for jobs can begin again */

enum app_jobs_stage {
    APP_JOBS_NEED_RECOVERY, /* the application has not recovered yet */
    APP_JOBS_AWAITED,       /* waiting for open jobs until deadline_us */
    APP_JOBS_CHECKED,
    APP_JOBS_STUCK, /* the deadline passed, but no later job ended either */
};

/* Zero-initialize, except for timeout_us. */
struct app_jobs {
    int64_t timeout_us;
    enum app_jobs_stage stage;
    uint32_t begun; /* count of distinct jobs, which are numbered from 1 */
    int64_t open;   /* count of open jobs, excluding lost ones */

    uint32_t last_awaited_number;
    int64_t awaited;
    int64_t deadline_us; /* extended whenever an awaited job ends */
    bool has_later_job_ended;

    int64_t lost;
    int64_t rolled_back;       /* count of open jobs that began after a backup that was restored */
    int64_t late;              /* count of lost jobs that ended after the deadline */
    uint32_t last_lost_number; /* all jobs up to this number have ended or are lost */
    char first_lost_name[WORK_JOB_BYTES];
};

/* Handles the next event.  is_recovered is true if the application is back at its baseline. */
void app_jobs_handle_event(struct app_jobs *self, const struct event *event, bool is_recovered);
