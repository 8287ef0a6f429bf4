/* The list of unfinished jobs.  An aborted job stays in the list, because the last lines of a
 * killed instance become events after its stop. */
#include "systems/subject/trace/open_jobs.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

static bool is_of(const struct open_job *job, uint8_t lock_index, uint8_t node) {
    return job->lock_index == lock_index && job->node == node;
}

/* Returns the job's index, or -1. */
static int find_job(const struct open_jobs *self, uint8_t lock_index, uint8_t node,
                    const char *name) {
    int at = self->count - 1;
    while (at >= 0 &&
           !(is_of(&self->job[at], lock_index, node) && text_equal(self->job[at].name, name)))
        at--;
    return at;
}

static void remove_job(struct open_jobs *self, int at) {
    if (at >= 0)
        memmove(self->job + at, self->job + at + 1,
                (size_t)(--self->count - at) * sizeof *self->job);
}

void open_jobs_begin(struct open_jobs *self, uint8_t lock_index, const struct event *event) {
    remove_job(self, find_job(self, lock_index, event->node, work_line(event)->job));
    if (self->count == OPEN_JOBS_MAX)
        remove_job(self, 0);

    struct open_job *job = &self->job[self->count++];
    *job =
        (struct open_job){ .aborted_us = TIME_NEVER,
                           .lock_index = lock_index,
                           .node = event->node,
                           .is_done_elsewhere = system_event(event)->job_status >= JOB_FINISHED };
    text_copy(job->name, sizeof job->name, work_line(event)->job);
}

static void mark_suspect(struct open_jobs *self, struct open_job *job) {
    if (job->suspect_number == 0 && !job->is_done_elsewhere)
        job->suspect_number = ++self->last_suspect_number;
}

void open_jobs_finish(struct open_jobs *self, uint8_t lock_index, uint8_t node, const char *name) {
    const int at = find_job(self, lock_index, node, name);
    for (int i = 0; i < self->count; i++) {
        struct open_job *job = &self->job[i];
        job->is_done_elsewhere |= job->lock_index == lock_index && text_equal(job->name, name);
        if (i < at && job->lock_index == lock_index) {
            job->is_overtaken |= job->node == node;
            mark_suspect(self, job);
        }
    }

    remove_job(self, at);
}

void open_jobs_abort(struct open_jobs *self, uint8_t lock_index, uint8_t node, int64_t t_us) {
    for (struct open_job *job = self->job; job < self->job + self->count; job++) {
        if (is_of(job, lock_index, node)) {
            job->aborted_us = time_min(job->aborted_us, t_us);
            mark_suspect(self, job);
        }
    }
}

static bool is_running(const struct open_job *job, uint8_t lock_index, struct node_set instances) {
    return job->lock_index == lock_index && set_has(instances, job->node) &&
           job->aborted_us == TIME_NEVER && !job->is_overtaken;
}

bool open_jobs_node_is_busy(const struct open_jobs *self, uint8_t lock_index, uint8_t node) {
    for (int i = 0; i < self->count; i++) {
        if (is_running(&self->job[i], lock_index, set_of(node)))
            return true;
    }

    return false;
}

struct node_set open_jobs_overlapping_nodes(const struct open_jobs *self, uint8_t lock_index,
                                            struct node_set instances) {
    struct node_set overlapping = SET_EMPTY;
    for (const struct open_job *one = self->job; one < self->job + self->count; one++) {
        if (!is_running(one, lock_index, instances))
            continue;

        for (const struct open_job *other = self->job; other < one; other++) {
            if (is_running(other, lock_index, set_without(instances, one->node)) &&
                text_equal(one->name, other->name))
                overlapping = set_with(set_with(overlapping, one->node), other->node);
        }
    }

    return overlapping;
}
