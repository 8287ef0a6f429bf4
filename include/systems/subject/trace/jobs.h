/* Detects repeated and skipped jobs of a service.  Applies if the regex of --works or --begins has
 * a capture group `job`, which names the job that an output line is about.
 *
 * A job is repeated if it finishes more than once.  With --every, a job is skipped if its period
 * passes without a new job, or if it begins and never finishes.  For a limited time, the service
 * can catch up on a skipped job by running it late.  Some faults exempt a skip; see
 * job_exemptions.h.  Each lock has its own schedule.
 *
 * The repeated jobs of an application (--app) are also counted here.  Times are cluster time.  A
 * struct jobs can be copied by assignment.
 */
#pragma once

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
    JOB_HISTORY_MAX = 100000, /* a repeat is not detected if more jobs than this lie in between */
    JOB_REPEATS_MAX = 5,
    JOB_SKIPS_MAX = 24,
};

struct job_id {
    char name[WORK_JOB_BYTES], lock[EVENT_WORD_BYTES];
};

struct job_repeat {
    struct job_id job;
    struct node_set nodes;
    uint32_t times; /* how often the job finished; at least 2 */
};

/* A skip: either consecutive periods without a job, or a single unfinished job. */
struct job_skip {
    struct job_id job; /* the last job before these periods, or the unfinished job */
    uint8_t node;      /* the instance that ran `job` */
    uint8_t lock_index;
    uint8_t exemption;   /* enum exemption_kind */
    bool is_ongoing;     /* no job has begun since these periods */
    bool may_be_running; /* the job counts as unfinished only because a later job finished first */
    uint32_t failure_number; /* numbers the skips that failed the run, from 1; 0 for other skips */
    int64_t periods;         /* 0 for an unfinished job */
    int64_t count;           /* skipped jobs that were not caught up yet */
    /* When the first skipped job was due, or when the unfinished job was abandoned. */
    int64_t from_us;
    int64_t deadline_us;            /* the skip fails the run unless it is caught up by this time */
    struct job_timestamp timestamp; /* of the first skipped job */
};

struct job_schedule {
    struct job_id last;
    int64_t last_us;                /* when `last` began */
    int64_t due_us;                 /* when the next job is due; TIME_NEVER before the first job */
    struct job_timestamp timestamp; /* expected in the name of the next job */
    struct job_holder holder;
};

struct jobs {
    int64_t every_us; /* --every; if 0, skipped jobs are not detected */
    int64_t grace_us; /* time allowed to catch up or to recover from a fault */
    /* Time of EVENT_READY (the end of warm-up), or TIME_NEVER.  No job is due earlier. */
    int64_t ready_us;
    int64_t now_us;                            /* all deadlines up to this time were processed */
    int64_t finished, repeated;                /* counts of distinct jobs */
    int64_t skipped;                           /* count of jobs in failed or exempt skips */
    struct job_repeat repeat[JOB_REPEATS_MAX]; /* the first repeated jobs */
    struct job_skip first_failure;             /* first_failure.count is 0 if no skip has failed */
    uint32_t failure_count;
    /* Undecided periods evicted from `skip`; added to `skipped` at the next failure. */
    int64_t evicted_periods;
    int skip_count;
    struct job_skip skip[JOB_SKIPS_MAX]; /* the latest skips, oldest first */
    uint32_t last_suspect_number;        /* highest open_job.suspect_number that was processed */
    struct job_faults faults;
    struct job_schedule schedule[WORK_LOCKS_MAX];
};

void jobs_init(struct jobs *self, const struct trace_header *header);
/* Handles the next event.  Call right after work_handle_event(). */
void jobs_handle_event(struct jobs *self, const struct state *state, const struct event *event);
/* Updates the exemptions after an event that may have changed a node or link.  Call after all of
 * `state` has applied the event. */
void jobs_update_faults(struct jobs *self, const struct state *state, const struct event *event);

/* Returns a copy of the jobs advanced to now_us, assuming no further events. */
struct jobs jobs_at(const struct jobs *self, int64_t now_us);
/* Returns the next time at which a period is missed or a deadline passes if no event arrives, or
 * TIME_NEVER. */
int64_t jobs_next_change_us(const struct jobs *self);
/* Returns the time until which a run must continue to decide the jobs due by planned_end_us, or
 * TIME_DISTANT_PAST if all are decided.  The result can change with each event. */
int64_t jobs_pending_until_us(const struct jobs *self, int64_t planned_end_us);

/* Returns true, and sets *out, if the event finishes a job for the second time. */
bool job_detect_repeat(const struct event *event, struct job_repeat *out);

/* Returns true if the skip has failed the run or is exempt.  Otherwise it may still be caught
 * up. */
static inline bool job_skip_is_decided(const struct job_skip *self) {
    return self->failure_number > 0 || self->exemption != EXEMPTION_NONE;
}
