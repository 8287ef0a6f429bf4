/* The jobs that copies have begun and not finished.  It begins as zeroes; copy it with `=`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

enum { OPEN_JOBS_MAX = 32 };

struct open_job {
    char name[WORK_JOB_BYTES];
    int64_t aborted_us; /* when it was broken off; TIME_NEVER: it runs */
    bool is_overtaken;  /* its copy has finished a later one, and may have given this one up */
    bool is_done;       /* another run of it was finished */
    uint32_t
        suspect_number; /* numbers those that were broken off or outlasted a later one; else 0 */
    uint8_t lock, node;
};

struct open_jobs {
    uint32_t last_suspect_number; /* the highest number so far */
    int count;
    struct open_job job[OPEN_JOBS_MAX]; /* oldest first; beyond that, the oldest is forgotten */
};

/* A copy begins a job under the lock of this number, by this event. */
void open_jobs_begin(struct open_jobs *self, uint8_t lock, const struct event *event);
/* It finishes one, which it need not have begun. */
void open_jobs_finish(struct open_jobs *self, uint8_t lock, uint8_t node, const char *name);
/* It breaks off all that it runs under the lock. */
void open_jobs_abort(struct open_jobs *self, uint8_t lock, uint8_t node, int64_t t_us);

/* Does the copy run a job under the lock that is not overtaken? */
bool open_jobs_is_busy(const struct open_jobs *self, uint8_t lock, uint8_t node);
/* Returns those of the copies that run the same such job as another of them. */
struct node_set open_jobs_overlapping(const struct open_jobs *self, uint8_t lock,
                                      struct node_set instances);
