/* The jobs of an application that have begun and not ended, and which of them are lost.
 *
 * After each recovery, the jobs that are open then are awaited.  jobs.h counts those that end
 * twice.  Times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

#define JOB_TIMEOUT_US (60 * US_PER_S) /* the default of --set job-timeout */

enum app_jobs_stage {
    APP_JOBS_DUE,     /* the application has yet to recover */
    APP_JOBS_AWAITED, /* until deadline_us */
    APP_JOBS_CHECKED,
    APP_JOBS_STUCK, /* the deadline has passed, but no later job has ended either */
};

/* It begins all zero, but for timeout_us. */
struct app_jobs {
    int64_t timeout_us;
    enum app_jobs_stage stage;
    uint32_t begun; /* different jobs, which are numbered from 1 */
    int64_t open;   /* without the lost ones */

    uint32_t last_awaited; /* the highest number of a job that is awaited */
    int64_t awaited;
    int64_t deadline_us; /* the end of each awaited job moves it */
    bool has_later_ended;

    int64_t lost;
    int64_t late;                    /* of those, so many have ended after the deadline */
    uint32_t last_lost;              /* jobs up to this number have ended, or are lost */
    char first_lost[WORK_JOB_BYTES]; /* the name of one */
};

/* Takes any event.  is_recovered: the application is back at its baseline. */
void app_jobs_event(struct app_jobs *self, const struct event *event, bool is_recovered);
