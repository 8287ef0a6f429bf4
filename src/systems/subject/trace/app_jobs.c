/* Counts the application's jobs.  workload/job_history.h tracks the individual jobs and annotates
 * their events. */
#include "systems/subject/trace/app_jobs.h"

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

static void on_end(struct app_jobs *self, uint32_t number, int64_t now_us) {
    if (number <= self->last_lost_number) {
        self->late++;
        return;
    }

    self->open--;
    if (number > self->last_awaited_number) {
        self->has_later_job_ended = true;
    } else {
        self->awaited--;
        self->deadline_us = time_plus(now_us, self->timeout_us);
    }
}

static void on_line(struct app_jobs *self, const struct event *event) {
    const struct system_event *payload = system_event(event);
    if (payload->work_kind == WORK_BEGINS && payload->job_status == JOB_NEW) {
        self->begun++;
        self->open++;
    } else if (payload->work_kind != WORK_BEGINS && payload->job_status == JOB_BEGUN) {
        on_end(self, payload->job_number, event->t_us);
    } else if (payload->job_status == JOB_NEW) {
        self->has_later_job_ended = true; /* a worker's line can precede the producer's */
    }
}

static void on_deadline(struct app_jobs *self, const struct event *status) {
    self->stage = self->has_later_job_ended ? APP_JOBS_CHECKED : APP_JOBS_STUCK;
    if (!self->has_later_job_ended)
        return;

    if (self->lost == 0)
        text_copy(self->first_lost_name, sizeof self->first_lost_name,
                  app_status(status)->oldest_job);
    self->lost += self->awaited;
    self->open -= self->awaited;
    self->last_lost_number = self->last_awaited_number;
}

static void on_restore(struct app_jobs *self, int64_t count) {
    self->rolled_back += count;
    self->open = time_max(self->open - count, 0);
    self->stage = APP_JOBS_NEED_RECOVERY;
}

void app_jobs_handle_event(struct app_jobs *self, const struct event *event, bool is_recovered) {
    const enum system_event_kind kind = system_event_kind(event);
    if (kind == SYSTEM_EVENT_APP_JOB)
        on_line(self, event);
    if (kind == SYSTEM_EVENT_RESTORED)
        on_restore(self, system_event(event)->job_count);

    if (self->stage == APP_JOBS_NEED_RECOVERY && is_recovered) {
        self->stage = APP_JOBS_AWAITED;
        self->last_awaited_number = self->begun;
        self->awaited = self->open;
        self->deadline_us = time_plus(event->t_us, self->timeout_us);
        self->has_later_job_ended = false;
    }

    if (self->stage != APP_JOBS_AWAITED)
        return;
    if (self->awaited <= 0)
        self->stage = APP_JOBS_CHECKED;
    else if (kind == SYSTEM_EVENT_APP_STATUS && is_recovered && event->t_us >= self->deadline_us)
        on_deadline(self, event);
}
