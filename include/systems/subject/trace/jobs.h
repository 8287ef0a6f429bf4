/* The jobs of a service whose pattern has the group `job`: which were repeated, and which skipped.
 *
 * A job is repeated if it is finished again.  With --every, one is skipped if its period passes
 * without a new job, or if it is begun and not finished.  Either can be caught up for a while. Each
 * lock has a schedule of its own.  An application's repeated jobs are counted here, too.  Times are
 * cluster time.  Copy a struct jobs with `=`. */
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
    JOBS_REMEMBERED = 100000, /* a repetition after more other jobs than this is not seen */
    JOB_REPEATS_MAX = 5,
    JOB_SKIPS_MAX = 24,
};

struct job_id {
    char name[WORK_JOB_BYTES], lock[EVENT_WORD_BYTES];
};

struct job_repeat {
    struct job_id job;
    struct node_set nodes; /* that have finished it */
    uint32_t times;        /* at least 2 */
};

/* Periods in a row that have no job, or one job that is not finished. */
struct job_skip {
    struct job_id job; /* the last one before these periods, or the unfinished one */
    uint8_t node;      /* the copy that ran that job */
    uint8_t lock;
    uint8_t exemption;              /* enum exemption_kind */
    bool is_ongoing;                /* no job has begun since these periods */
    bool may_run;                   /* the unfinished job has only outlasted a later one */
    uint32_t failure_number;        /* numbers those that have failed the run, from 1; else 0 */
    int64_t periods;                /* 0: it is an unfinished job */
    int64_t count;                  /* of the jobs that have not been caught up */
    int64_t from_us;                /* when the first was due, or the unfinished job was left */
    int64_t deadline_us;            /* for catching up */
    struct job_timestamp timestamp; /* of the first */
};

struct job_schedule {
    struct job_id last;             /* the job that was begun last */
    int64_t last_us;                /* and when */
    int64_t due_us;                 /* of the next job; TIME_NEVER before the first */
    struct job_timestamp timestamp; /* that the next job should have */
    struct job_holder holder;
};

struct jobs {
    int64_t every_us; /* 0: skipped jobs are not looked for */
    int64_t grace_us; /* how long a service that runs has to catch up, or to get over a fault */
    int64_t ready_us; /* no job is missed before all copies have started; TIME_NEVER until then */
    int64_t now_us;   /* all is decided up to here */
    int64_t finished, repeated;                /* different jobs */
    int64_t skipped;                           /* those that have failed or are excused */
    struct job_repeat repeat[JOB_REPEATS_MAX]; /* the first ones */
    struct job_skip first_failure;             /* its count is 0 if there is none */
    uint32_t failures;
    int64_t unlisted; /* missed periods that lacked room below; they count with the next failure */
    int skip_count;
    struct job_skip skip[JOB_SKIPS_MAX]; /* the latest, oldest first */
    uint32_t last_suspect_number;        /* of struct open_jobs, as far as they are taken in */
    struct job_faults faults;
    struct job_schedule schedule[WORK_LOCKS_MAX];
};

/* No job has begun yet. */
void jobs_init(struct jobs *self, const struct trace_header *header);
/* Takes the next event, right after the state's work has. */
void jobs_event(struct jobs *self, const struct state *state, const struct event *event);
/* Takes an event again that may have changed a node or a link, once the whole state has it. */
void jobs_update_faults(struct jobs *self, const struct state *state, const struct event *event);

/* Returns the jobs as they are at now_us if no event comes until then. */
struct jobs jobs_at(const struct jobs *self, int64_t now_us);
/* Returns when time alone can next change them, or TIME_NEVER. */
int64_t jobs_next_change_us(const struct jobs *self);
/* Returns until when a run must go on to decide on the jobs that were due by planned_end_us, or
 * TIME_PAST.  Ask again after each event. */
int64_t jobs_pending_until_us(const struct jobs *self, int64_t planned_end_us);

/* Does the event finish a job for the second time?  If so, this sets *out. */
bool job_is_repeated(const struct event *event, struct job_repeat *out);

/* Is it among the skipped jobs?  Otherwise it has no excuse, but may still be caught up. */
static inline bool job_skip_counts(const struct job_skip *self) {
    return self->failure_number > 0 || self->exemption != EXEMPTION_NONE;
}
