/* Detects repeated and skipped jobs of a service whose pattern has the group `job`.
 *
 * A job is repeated if it finishes more than once.  With --every, a job is skipped if its period
 * passes without a new job, or if it begins and never finishes; both can be caught up for a limited
 * time.  Each lock has its own schedule.  An application's repeated jobs are also counted here.
 * Times are cluster time.  A struct jobs can be copied by assignment.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/job_exemptions.h"
#include "systems/subject/trace/job_timestamp.h"
#include "systems/subject/trace/work.h"

enum {
    JOB_HISTORY_MAX = 100000, /* repeats further apart than this are not detected */
    JOB_REPEATS_MAX = 5,
    JOB_SKIPS_MAX = 24,
};

struct job_id {
    char name[WORK_JOB_BYTES], lock[EVENT_WORD_BYTES];
};

struct job_repeat {
    struct job_id job;
    struct node_set nodes;
    uint32_t times; /* at least 2 */
};

/* Consecutive periods without a job, or a single unfinished job. */
struct job_skip {
    struct job_id job; /* the last job before these periods, or the unfinished job */
    uint8_t node;      /* the instance that ran `job` */
    uint8_t lock_index;
    uint8_t exemption;       /* enum exemption_kind */
    bool is_ongoing;         /* no job has begun since these periods */
    bool may_be_running;     /* the unfinished job may still be running: a later job merely finished
                                first */
    uint32_t failure_number; /* from 1 among the skips that failed the run; otherwise 0 */
    int64_t periods;         /* 0 for an unfinished job */
    int64_t count;           /* jobs not yet caught up */
    int64_t from_us;         /* when the first job was due, or the unfinished job was abandoned */
    int64_t deadline_us;     /* for catching up */
    struct job_timestamp timestamp; /* of the first skipped job */
};

struct job_schedule {
    struct job_id last;             /* most recently begun job */
    int64_t last_us;                /* its start time */
    int64_t due_us;                 /* of the next job; TIME_NEVER before the first */
    struct job_timestamp timestamp; /* expected in the name of the next job */
    struct job_holder holder;
};

struct jobs {
    int64_t every_us; /* 0: skipped jobs are not detected */
    int64_t grace_us; /* time allowed to catch up or to recover from a fault */
    int64_t ready_us; /* when all instances had started, or TIME_NEVER; no job is due earlier */
    int64_t now_us;   /* processed up to this time */
    int64_t finished, repeated;                /* distinct jobs */
    int64_t skipped;                           /* failed or exempt */
    struct job_repeat repeat[JOB_REPEATS_MAX]; /* the first ones */
    struct job_skip first_failure;             /* its count is 0 if there is none */
    uint32_t failure_count;
    int64_t evicted_periods; /* missed periods evicted from `skip`; counted with the next failure */
    int skip_count;
    struct job_skip skip[JOB_SKIPS_MAX]; /* the latest, oldest first */
    uint32_t last_suspect_number;        /* the last one processed; see struct open_jobs */
    struct job_faults faults;
    struct job_schedule schedule[WORK_LOCKS_MAX];
};

void jobs_init(struct jobs *self, const struct trace_header *header);
/* Handles the next event.  Call right after work_handle_event(). */
void jobs_handle_event(struct jobs *self, const struct state *state, const struct event *event);
/* Updates the exemptions for an event that may have changed a node or link.  Call after the whole
 * state has applied the event. */
void jobs_update_faults(struct jobs *self, const struct state *state, const struct event *event);

/* Returns a copy of the jobs advanced to now_us, assuming no further events. */
struct jobs jobs_at(const struct jobs *self, int64_t now_us);
/* Returns the next time at which the jobs can change without an event, or TIME_NEVER. */
int64_t jobs_next_change_us(const struct jobs *self);
/* Returns the time until which a run must continue to decide the jobs due by planned_end_us, or
 * TIME_DISTANT_PAST.  The result can change with each event. */
int64_t jobs_pending_until_us(const struct jobs *self, int64_t planned_end_us);

/* Returns true, and sets *out, if the event finishes a job for the second time. */
bool job_detect_repeat(const struct event *event, struct job_repeat *out);

/* Returns true if the skip has failed or is exempt.  Otherwise it may still be caught up. */
static inline bool job_skip_is_decided(const struct job_skip *self) {
    return self->failure_number > 0 || self->exemption != EXEMPTION_NONE;
}
