/* Counts the jobs that are repeated, and holds the new ones against their periods.
 *
 * When a period begins is not known, but no job comes before it is due.  So the earliest jobs show
 * the phase, and the others are late.  A period that has nearly passed is missed, and a job that
 * comes when none is due catches a missed one up.  Names that tell a time need no such guess. */
#include "systems/subject/trace/jobs.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/job_exemptions.h"
#include "systems/subject/trace/job_timestamp.h"
#include "systems/subject/trace/open_jobs.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"

/* A service that stands still, or has left a job, may have to wait so much longer for a lease. */
#define LEASE_US (50 * US_PER_S)
/* Each of these divides the period. */
enum {
    MARGIN_PART = 8, /* a job that comes this close to the next period belongs to that */
    EARLY_PART = 4,  /* one that is earlier than this cannot be the one that is due */
    DRIFT_PART = 50, /* a timer may lose so much in each period */
};

void jobs_init(struct jobs *self, const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    memset(self, 0, sizeof *self);
    self->every_us = setup->groups.has_job ? setup->every_us : 0;
    self->ready_us = TIME_NEVER;
    self->grace_us = header->elect.timers.vote_timeout_us;
    for (int lock = 0; lock < WORK_LOCKS_MAX; lock++)
        self->schedule[lock].due_us = TIME_NEVER;
}

static struct job_id id_of(const char *name, const char *lock) {
    struct job_id id = { "", "" };
    text_copy(id.name, sizeof id.name, name);
    text_copy(id.lock, sizeof id.lock, lock);
    return id;
}

/* Returns when it happened: a line becomes an event a little later. */
static int64_t time_of(const struct event *event) {
    return system_event_kind(event) == SYSTEM_EVENT_WORK
               ? time_min(system_event(event)->printed_us, event->t_us)
               : event->t_us;
}

static bool is_about(const struct event *event, const struct job_id *job) {
    return text_equal(job->name, work_line(event)->job) && text_equal(job->lock, event->own_name);
}

/* ---- repeated jobs ---- */

static bool names_job(const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    return (kind == SYSTEM_EVENT_APP_JOB ||
            (kind == SYSTEM_EVENT_WORK && event->node < NODES_MAX)) &&
           work_line(event)->job[0] != '\0';
}

/* Returns the copies that have finished its job, or none for an application. */
static struct node_set finishers(const struct event *event) {
    return system_event_kind(event) == SYSTEM_EVENT_WORK
               ? set_with(system_event(event)->finished_by, event->node)
               : SET_EMPTY;
}

bool job_is_repeated(const struct event *event, struct job_repeat *out) {
    const struct system_event *own = system_event(event);
    if (!names_job(event) || own->work_kind == WORK_BEGINS || own->job_past != JOB_FINISHED)
        return false;

    *out =
        (struct job_repeat){ id_of(work_line(event)->job, event->own_name), finishers(event), 2 };
    return true;
}

static void on_finish(struct jobs *self, const struct event *event) {
    struct job_repeat repeat;
    self->finished += system_event(event)->job_past < JOB_FINISHED;
    for (int i = 0; i < self->repeated && i < JOB_REPEATS_MAX; i++) {
        if (is_about(event, &self->repeat[i].job)) {
            self->repeat[i].nodes = set_or(self->repeat[i].nodes, finishers(event));
            self->repeat[i].times++;
        }
    }

    if (job_is_repeated(event, &repeat) && self->repeated++ < JOB_REPEATS_MAX)
        self->repeat[self->repeated - 1] = repeat;
}

/* ---- the list of skips ---- */

static int64_t after_lease_us(const struct jobs *self, int64_t t_us) {
    return time_plus(time_plus(t_us, self->grace_us), LEASE_US);
}

static void forget(struct jobs *self, struct job_skip *skip) {
    const struct job_skip *last = &self->skip[--self->skip_count];
    memmove(skip, skip + 1, (size_t)(last - skip) * sizeof *skip);
}

/* Forgets the oldest skip that is decided.  If none is, one from the middle goes uncounted, so that
 * the oldest still reach their deadlines. */
static void forget_one(struct jobs *self) {
    int at = 0;
    while (at < JOB_SKIPS_MAX / 2 && !job_skip_counts(&self->skip[at]))
        at++;

    if (!job_skip_counts(&self->skip[at]) && self->skip[at].periods > 0)
        self->unlisted += self->skip[at].count;
    forget(self, &self->skip[at]);
}

/* Adds a skip that has no jobs as yet. */
static struct job_skip *add_skip(struct jobs *self, struct job_skip skip) {
    if (self->skip_count == JOB_SKIPS_MAX)
        forget_one(self);

    self->skip[self->skip_count] = skip;
    return &self->skip[self->skip_count++];
}

/* A skip that has no job left is removed. */
static void change_count(struct jobs *self, struct job_skip *skip, int64_t change) {
    skip->count += change;
    self->skipped += job_skip_counts(skip) ? change : 0;
    if (skip->count == 0)
        forget(self, skip);
}

/* ---- time ---- */

/* Returns the latest time at which a job may be due that this excuse covers. */
static int64_t excused_until_us(const struct jobs *self, const struct job_schedule *schedule,
                                struct job_excuse excuse) {
    if (excuse.kind == EXCUSE_NONE)
        return TIME_PAST;

    const int64_t over_us = time_plus(excuse.until_us, self->grace_us);
    const bool is_back = time_plus(schedule->last_us, self->every_us) > over_us;
    return is_back ? over_us : after_lease_us(self, excuse.until_us);
}

/* Returns the skip to which the period that is due belongs, which may be a new one. */
static struct job_skip *skip_for(struct jobs *self, uint8_t lock, enum excuse_kind excuse) {
    const struct job_schedule *schedule = &self->schedule[lock];
    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (skip->lock == lock && skip->goes_on && skip->excuse == excuse &&
            skip->from_us + skip->periods * self->every_us == schedule->due_us)
            return skip;
    }

    const int64_t deadline_us = time_max(after_lease_us(self, schedule->last_us),
                                         time_plus(schedule->due_us, self->every_us));
    return add_skip(self, (struct job_skip){ .job = schedule->last,
                                             .node = schedule->holder.node,
                                             .lock = lock,
                                             .excuse = (uint8_t)excuse,
                                             .goes_on = true,
                                             .from_us = schedule->due_us,
                                             .deadline_us = deadline_us,
                                             .stamp = schedule->stamp });
}

/* Moves a schedule past the periods that begin by until_us, and returns their number. */
static int64_t pass_periods(const struct jobs *self, struct job_schedule *schedule,
                            int64_t until_us) {
    if (until_us < schedule->due_us)
        return 0;

    const int64_t periods = (until_us - schedule->due_us) / self->every_us + 1;
    schedule->due_us += periods * self->every_us;
    schedule->stamp.time_us += periods * self->every_us;
    return periods;
}

/* The jobs that are due up to until_us have not come. */
static void miss_until(struct jobs *self, uint8_t lock, int64_t until_us) {
    struct job_schedule *schedule = &self->schedule[lock];
    const struct job_excuse excuse = job_holder_excuse(&schedule->holder, &self->faults);
    const int64_t excused_us = excused_until_us(self, schedule, excuse);

    (void)pass_periods(self, schedule, time_min(until_us, self->ready_us));
    while (schedule->due_us <= until_us) {
        const bool is_excused = schedule->due_us <= excused_us;
        const int64_t last_us = is_excused ? time_min(until_us, excused_us) : until_us;
        struct job_skip *skip = skip_for(self, lock, is_excused ? excuse.kind : EXCUSE_NONE);
        const int64_t periods = pass_periods(self, schedule, last_us);

        skip->periods += periods;
        change_count(self, skip, periods);
    }
}

static int64_t missed_after_us(const struct jobs *self) {
    return self->every_us - self->every_us / MARGIN_PART;
}

static void pass_time(struct jobs *self, int64_t t_us) {
    self->now_us = time_max(self->now_us, t_us);
    for (uint8_t lock = 0; lock < WORK_LOCKS_MAX; lock++)
        miss_until(self, lock, self->now_us - missed_after_us(self));

    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (job_skip_counts(skip) || self->now_us < skip->deadline_us)
            continue;

        skip->failure = ++self->failures;
        self->skipped += skip->count + self->unlisted;
        self->unlisted = 0;
        if (self->failures == 1)
            self->first_failure = *skip;
    }
}

/* ---- new jobs ---- */

/* Returns by how many periods `stamp` is after `base`, or INT64_MIN if that is no whole number. */
static int64_t periods_after(const struct jobs *self, struct job_stamp base,
                             struct job_stamp stamp) {
    const int64_t after_us = stamp.time_us - base.time_us;
    return base.is_known && stamp.is_known && after_us % self->every_us == 0
               ? after_us / self->every_us
               : INT64_MIN;
}

/* Returns the missed periods among which is that of this stamp, or NULL. */
static struct job_skip *skip_of_stamp(struct jobs *self, uint8_t lock, struct job_stamp stamp) {
    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        const int64_t place = periods_after(self, skip->stamp, stamp);
        if (skip->lock == lock && skip->failure == 0 && place >= 0 && place < skip->periods)
            return skip;
    }

    return NULL;
}

/* Returns the latest missed periods that are still waited for, or NULL. */
static struct job_skip *awaited_skip(struct jobs *self, uint8_t lock) {
    for (int i = self->skip_count - 1; i >= 0; i--) {
        struct job_skip *skip = &self->skip[i];
        if (skip->lock == lock && skip->periods > 0 && skip->failure == 0 &&
            self->now_us < skip->deadline_us)
            return skip;
    }

    return NULL;
}

/* The schedule's last job makes up for the period at this place of a skip. */
static void catch_up(struct jobs *self, struct job_skip *skip, int64_t place) {
    if (place == 0) {
        skip->job = self->schedule[skip->lock].last;
        skip->node = self->schedule[skip->lock].holder.node;
        skip->from_us += self->every_us;
        skip->stamp.time_us += self->every_us;
    }

    skip->periods -= place == 0 || place == skip->periods - 1;
    skip->deadline_us = time_plus(self->now_us, self->grace_us);
    change_count(self, skip, -1);
}

/* Gives the schedule's last job its period.  While one is awaited, a job may be either that or the
 * next, and so says nothing about the phase. */
static void place_job(struct jobs *self, uint8_t lock, struct job_stamp stamp) {
    struct job_schedule *schedule = &self->schedule[lock];
    const int64_t t_us = schedule->last_us, every_us = self->every_us;
    const bool is_due = periods_after(self, schedule->stamp, stamp) == 0;
    struct job_skip *own = skip_of_stamp(self, lock, stamp);
    struct job_skip *awaited = is_due ? NULL : awaited_skip(self, lock);

    if (own != NULL) {
        catch_up(self, own, periods_after(self, own->stamp, stamp));
    } else if (awaited != NULL && t_us < schedule->due_us - every_us / EARLY_PART) {
        catch_up(self, awaited, 0);
    } else {
        if (awaited == NULL)
            schedule->due_us = time_min(t_us, time_plus(schedule->due_us, every_us / DRIFT_PART));
        schedule->due_us += every_us;

        stamp.time_us += every_us;
        if (!stamp.is_known || stamp.time_us > schedule->stamp.time_us)
            schedule->stamp = stamp;
    }
}

static void on_new_job(struct jobs *self, uint8_t lock, const struct event *event) {
    struct job_schedule *schedule = &self->schedule[lock];
    const struct job_stamp stamp = job_stamp_of(work_line(event)->job, self->every_us);

    /* If the jobs before were late and this one is not, only its name shows the gap. */
    if (periods_after(self, schedule->stamp, stamp) == 1)
        miss_until(self, lock, schedule->due_us);

    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (skip->lock == lock && skip->goes_on) {
            skip->goes_on = false;
            skip->deadline_us = time_plus(self->now_us, self->grace_us);
        }
    }

    schedule->last = id_of(work_line(event)->job, event->own_name);
    schedule->last_us = time_of(event);
    job_holder_set(&schedule->holder, event->node);
    place_job(self, lock, stamp);
}

/* ---- unfinished jobs ---- */

/* A job that is begun again or finished is no longer left. */
static void take_up(struct jobs *self, uint8_t lock, const char *name) {
    for (int i = self->skip_count - 1; i >= 0; i--) {
        struct job_skip *skip = &self->skip[i];
        if (skip->periods == 0 && skip->failure == 0 && skip->lock == lock &&
            text_equal(skip->job.name, name))
            change_count(self, skip, -1);
    }
}

static void leave(struct jobs *self, const struct work *work, const struct open_job *job) {
    const struct job_holder *holder = &self->schedule[job->lock].holder;
    const struct job_excuse excuse = job_holder_excuse_of(holder, &self->faults, job->node);
    const bool is_excused = self->now_us <= time_plus(excuse.until_us, self->grace_us);
    const struct job_skip skip = { .job = id_of(job->name, work->lock[job->lock].name),
                                   .node = job->node,
                                   .lock = job->lock,
                                   .excuse = (uint8_t)(is_excused ? excuse.kind : EXCUSE_NONE),
                                   .may_run = job->broken_us == TIME_NEVER,
                                   .from_us = self->now_us,
                                   .deadline_us = after_lease_us(self, self->now_us) };

    take_up(self, job->lock, job->name);
    change_count(self, add_skip(self, skip), 1);
}

/* ---- events ---- */

/* A fault also excuses what its copy may just have been about to finish or catch up. */
static void excuse_latecomers(struct jobs *self, struct node_set hit) {
    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        const bool is_late =
            skip->goes_on && self->now_us <= time_plus(skip->from_us, self->grace_us);
        if (!job_skip_counts(skip) && (is_late || skip->may_run) && set_has(hit, skip->node)) {
            skip->excuse = self->faults.lacks_store ? EXCUSE_STORE : EXCUSE_HOLDER;
            self->skipped += skip->count;
        }
    }
}

void jobs_follow_faults(struct jobs *self, const struct state *state, const struct event *event) {
    const struct command *command = event->kind == EVENT_COMMAND ? &event->command : NULL;
    const struct work *work = &system_state(state)->work;
    if (self->every_us == 0 || work->lock_count == 0)
        return;

    const struct node_set hit = job_faults_follow(&self->faults, state, command);
    excuse_latecomers(self, hit);
    for (int lock = 0; lock < work->lock_count; lock++) {
        struct job_schedule *schedule = &self->schedule[lock];
        if (command != NULL && command->kind == COMMAND_SHUTDOWN)
            job_holder_shut_down(&schedule->holder, command->who, schedule->last_us);
        job_holder_follow(&schedule->holder, &self->faults, hit, time_of(event));
    }

    for (int i = 0; i < work->open_jobs.count; i++) {
        if (work->open_jobs.job[i].doubt > self->doubts)
            leave(self, work, &work->open_jobs.job[i]);
    }
    self->doubts = work->open_jobs.doubts;
}

static void on_line(struct jobs *self, uint8_t lock, const struct event *event) {
    const struct system_event *own = system_event(event);
    pass_time(self, time_of(event));
    take_up(self, lock, work_line(event)->job);
    if (own->work_kind != WORK_ENDS && own->job_past == JOB_NEW && lock < WORK_LOCKS_MAX)
        on_new_job(self, lock, event);
}

void jobs_event(struct jobs *self, const struct state *state, const struct event *event) {
    const struct work *work = &system_state(state)->work;
    if (names_job(event) && system_event(event)->work_kind != WORK_BEGINS)
        on_finish(self, event);
    if (self->every_us == 0)
        return;

    self->ready_us = work->ready_us;
    if (names_job(event))
        on_line(self, work_find_lock(work, event->own_name), event);
    pass_time(self, event->t_us - WORK_LAG_US);
    if (event->kind == EVENT_OWN)
        jobs_follow_faults(self, state, event);
}

/* ---- questions ---- */

struct jobs jobs_at(const struct jobs *self, int64_t now_us) {
    struct jobs jobs = *self;
    if (jobs.every_us > 0)
        pass_time(&jobs, now_us - WORK_LAG_US);
    return jobs;
}

int64_t jobs_next_change_us(const struct jobs *self) {
    int64_t next_us = TIME_NEVER;
    for (int lock = 0; lock < WORK_LOCKS_MAX; lock++)
        next_us = time_min(next_us, time_plus(self->schedule[lock].due_us, missed_after_us(self)));

    for (int i = 0; i < self->skip_count; i++) {
        if (!job_skip_counts(&self->skip[i]))
            next_us = time_min(next_us, self->skip[i].deadline_us);
    }

    return time_plus(next_us, WORK_LAG_US);
}

/* Returns when it fails that a schedule has stood still since before asked_us, or TIME_PAST. */
static int64_t standstill_fails_us(const struct jobs *self, const struct job_schedule *schedule,
                                   int64_t asked_us) {
    const struct job_excuse excuse = job_holder_excuse(&schedule->holder, &self->faults);
    const bool stands_still = schedule->last_us + self->every_us <= asked_us;
    if (schedule->due_us == TIME_NEVER || !stands_still || excuse.until_us > asked_us)
        return TIME_PAST;

    return time_plus(after_lease_us(self, time_max(schedule->last_us, excuse.until_us)),
                     2 * self->every_us + WORK_LAG_US);
}

int64_t jobs_open_us(const struct jobs *self, int64_t asked_us) {
    int64_t open_us = TIME_PAST;
    for (int lock = 0; lock < WORK_LOCKS_MAX; lock++)
        open_us = time_max(open_us, standstill_fails_us(self, &self->schedule[lock], asked_us));

    for (const struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (!job_skip_counts(skip) && skip->from_us <= asked_us)
            open_us = time_max(open_us, time_plus(skip->deadline_us, 2 * WORK_LAG_US));
    }

    return open_us;
}
