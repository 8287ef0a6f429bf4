/* Counts repeated jobs, and matches new jobs to their periods.
 *
 * The start of a period is unknown, but no job runs before it is due, so the earliest jobs
 * determine the phase.  A period is missed once it has nearly passed, and a job that arrives when
 * none is due catches up a missed period.  Job names with a timestamp need no such estimate.
 */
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
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"

/* Extra time for an idle service, or an abandoned job, to wait for a lease to expire. */
#define LEASE_EXPIRY_US (50 * US_PER_S)
/* Fractions of the period. */
enum {
    MARGIN_DIVISOR = 8, /* a job this close to the next period belongs to that period */
    EARLY_DIVISOR = 4,  /* a job earlier than this cannot be the one that is due */
    DRIFT_DIVISOR = 50, /* allowed timer drift per period */
};

void jobs_init(struct jobs *self, const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    memset(self, 0, sizeof *self);
    self->every_us = setup->groups.has_job ? setup->every_us : 0;
    self->ready_us = TIME_NEVER;
    self->grace_us = header->cluster.timers.vote_timeout_us;
    for (int lock = 0; lock < WORK_LOCKS_MAX; lock++)
        self->schedule[lock].due_us = TIME_NEVER;
}

static struct job_id id_of(const char *name, const char *lock) {
    struct job_id id = { "", "" };
    text_copy(id.name, sizeof id.name, name);
    text_copy(id.lock, sizeof id.lock, lock);
    return id;
}

/* Returns when the event happened.  A work line becomes an event with a delay. */
static int64_t time_of(const struct event *event) {
    return system_event_kind(event) == SYSTEM_EVENT_WORK
               ? time_min(system_event(event)->printed_us, event->t_us)
               : event->t_us;
}

static bool is_about(const struct event *event, const struct job_id *job) {
    return text_equal(job->name, work_line(event)->job) &&
           text_equal(job->lock, event->custom_name);
}

/* ---- repeated jobs ---- */

static bool names_job(const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    return (kind == SYSTEM_EVENT_APP_JOB ||
            (kind == SYSTEM_EVENT_WORK && event->node < NODES_MAX)) &&
           work_line(event)->job[0] != '\0';
}

/* Returns the instances that have finished the event's job; empty for an application. */
static struct node_set finishers(const struct event *event) {
    return system_event_kind(event) == SYSTEM_EVENT_WORK
               ? set_with(system_event(event)->finished_by, event->node)
               : SET_EMPTY;
}

bool job_detect_repeat(const struct event *event, struct job_repeat *out) {
    const struct system_event *payload = system_event(event);
    if (!names_job(event) || payload->work_kind == WORK_BEGINS ||
        payload->job_status != JOB_FINISHED)
        return false;

    *out = (struct job_repeat){ id_of(work_line(event)->job, event->custom_name), finishers(event),
                                2 };
    return true;
}

static void on_finish(struct jobs *self, const struct event *event) {
    struct job_repeat repeat;
    self->finished += system_event(event)->job_status < JOB_FINISHED;
    for (int i = 0; i < self->repeated && i < JOB_REPEATS_MAX; i++) {
        if (is_about(event, &self->repeat[i].job)) {
            self->repeat[i].nodes = set_union(self->repeat[i].nodes, finishers(event));
            self->repeat[i].times++;
        }
    }

    if (job_detect_repeat(event, &repeat) && self->repeated++ < JOB_REPEATS_MAX)
        self->repeat[self->repeated - 1] = repeat;
}

/* ---- the list of skips ---- */

static int64_t after_lease_us(const struct jobs *self, int64_t t_us) {
    return time_plus(time_plus(t_us, self->grace_us), LEASE_EXPIRY_US);
}

static void remove_skip(struct jobs *self, struct job_skip *skip) {
    const struct job_skip *last = &self->skip[--self->skip_count];
    memmove(skip, skip + 1, (size_t)(last - skip) * sizeof *skip);
}

/* Evicts the oldest decided skip.  If there is none, evicts one from the middle, so that the oldest
 * still reach their deadlines. */
static void evict_skip(struct jobs *self) {
    int at = 0;
    while (at < JOB_SKIPS_MAX / 2 && !job_skip_is_decided(&self->skip[at]))
        at++;

    if (!job_skip_is_decided(&self->skip[at]) && self->skip[at].periods > 0)
        self->evicted_periods += self->skip[at].count;
    remove_skip(self, &self->skip[at]);
}

/* Appends a skip whose count is still 0. */
static struct job_skip *add_skip(struct jobs *self, struct job_skip skip) {
    if (self->skip_count == JOB_SKIPS_MAX)
        evict_skip(self);

    self->skip[self->skip_count] = skip;
    return &self->skip[self->skip_count++];
}

/* Removes the skip if its count drops to 0. */
static void change_count(struct jobs *self, struct job_skip *skip, int64_t change) {
    skip->count += change;
    self->skipped += job_skip_is_decided(skip) ? change : 0;
    if (skip->count == 0)
        remove_skip(self, skip);
}

/* ---- time ---- */

/* Returns the latest due time that the exemption covers. */
static int64_t exempt_until_us(const struct jobs *self, const struct job_schedule *schedule,
                               struct job_exemption exemption) {
    if (exemption.kind == EXEMPTION_NONE)
        return TIME_DISTANT_PAST;

    const int64_t over_us = time_plus(exemption.until_us, self->grace_us);
    const bool has_resumed = time_plus(schedule->last_us, self->every_us) > over_us;
    return has_resumed ? over_us : after_lease_us(self, exemption.until_us);
}

/* Returns the skip for the period that is due, adding one if necessary. */
static struct job_skip *skip_for(struct jobs *self, uint8_t lock, enum exemption_kind exemption) {
    const struct job_schedule *schedule = &self->schedule[lock];
    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (skip->lock_index == lock && skip->is_ongoing && skip->exemption == exemption &&
            skip->from_us + skip->periods * self->every_us == schedule->due_us)
            return skip;
    }

    const int64_t deadline_us = time_max(after_lease_us(self, schedule->last_us),
                                         time_plus(schedule->due_us, self->every_us));
    return add_skip(self, (struct job_skip){ .job = schedule->last,
                                             .node = schedule->holder.node,
                                             .lock_index = lock,
                                             .exemption = (uint8_t)exemption,
                                             .is_ongoing = true,
                                             .from_us = schedule->due_us,
                                             .deadline_us = deadline_us,
                                             .timestamp = schedule->timestamp });
}

/* Moves a schedule past the periods that begin by until_us, and returns their number. */
static int64_t advance_periods(const struct jobs *self, struct job_schedule *schedule,
                               int64_t until_us) {
    if (until_us < schedule->due_us)
        return 0;

    const int64_t periods = (until_us - schedule->due_us) / self->every_us + 1;
    schedule->due_us += periods * self->every_us;
    schedule->timestamp.time_us += periods * self->every_us;
    return periods;
}

static void miss_until(struct jobs *self, uint8_t lock, int64_t until_us) {
    struct job_schedule *schedule = &self->schedule[lock];
    const struct job_exemption exemption = job_holder_exemption(&schedule->holder, &self->faults);
    const int64_t exempt_us = exempt_until_us(self, schedule, exemption);

    (void)advance_periods(self, schedule, time_min(until_us, self->ready_us));
    while (schedule->due_us <= until_us) {
        const bool is_exempt = schedule->due_us <= exempt_us;
        const int64_t last_us = is_exempt ? time_min(until_us, exempt_us) : until_us;
        struct job_skip *skip = skip_for(self, lock, is_exempt ? exemption.kind : EXEMPTION_NONE);
        const int64_t periods = advance_periods(self, schedule, last_us);

        skip->periods += periods;
        change_count(self, skip, periods);
    }
}

static int64_t missed_after_us(const struct jobs *self) {
    return self->every_us - self->every_us / MARGIN_DIVISOR;
}

static void advance_time(struct jobs *self, int64_t t_us) {
    self->now_us = time_max(self->now_us, t_us);
    for (uint8_t lock = 0; lock < WORK_LOCKS_MAX; lock++)
        miss_until(self, lock, self->now_us - missed_after_us(self));

    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (job_skip_is_decided(skip) || self->now_us < skip->deadline_us)
            continue;

        skip->failure_number = ++self->failure_count;
        self->skipped += skip->count + self->evicted_periods;
        self->evicted_periods = 0;
        if (self->failure_count == 1)
            self->first_failure = *skip;
    }
}

/* ---- new jobs ---- */

/* Returns the number of periods from `base` to `timestamp`, or INT64_MIN if that is not an
 * integer. */
static int64_t periods_after(const struct jobs *self, struct job_timestamp base,
                             struct job_timestamp timestamp) {
    const int64_t after_us = timestamp.time_us - base.time_us;
    return base.is_known && timestamp.is_known && after_us % self->every_us == 0
               ? after_us / self->every_us
               : INT64_MIN;
}

/* Returns the skip that contains the period of `timestamp`, or NULL. */
static struct job_skip *skip_of_timestamp(struct jobs *self, uint8_t lock,
                                          struct job_timestamp timestamp) {
    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        const int64_t index = periods_after(self, skip->timestamp, timestamp);
        if (skip->lock_index == lock && skip->failure_number == 0 && index >= 0 &&
            index < skip->periods)
            return skip;
    }

    return NULL;
}

/* Returns the latest skip that can still be caught up, or NULL. */
static struct job_skip *awaited_skip(struct jobs *self, uint8_t lock) {
    for (int i = self->skip_count - 1; i >= 0; i--) {
        struct job_skip *skip = &self->skip[i];
        if (skip->lock_index == lock && skip->periods > 0 && skip->failure_number == 0 &&
            self->now_us < skip->deadline_us)
            return skip;
    }

    return NULL;
}

/* Credits the schedule's last job to the period at `index` in a skip. */
static void catch_up(struct jobs *self, struct job_skip *skip, int64_t index) {
    if (index == 0) {
        skip->job = self->schedule[skip->lock_index].last;
        skip->node = self->schedule[skip->lock_index].holder.node;
        skip->from_us += self->every_us;
        skip->timestamp.time_us += self->every_us;
    }

    skip->periods -= index == 0 || index == skip->periods - 1;
    skip->deadline_us = time_plus(self->now_us, self->grace_us);
    change_count(self, skip, -1);
}

/* Assigns the schedule's last job to a period.  While a skip can be caught up, the job is ambiguous
 * and does not adjust the phase. */
static void assign_period(struct jobs *self, uint8_t lock, struct job_timestamp timestamp) {
    struct job_schedule *schedule = &self->schedule[lock];
    const int64_t t_us = schedule->last_us, every_us = self->every_us;
    const bool is_due = periods_after(self, schedule->timestamp, timestamp) == 0;
    struct job_skip *matching = skip_of_timestamp(self, lock, timestamp);
    struct job_skip *awaited = is_due ? NULL : awaited_skip(self, lock);

    if (matching != NULL) {
        catch_up(self, matching, periods_after(self, matching->timestamp, timestamp));
    } else if (awaited != NULL && t_us < schedule->due_us - every_us / EARLY_DIVISOR) {
        catch_up(self, awaited, 0);
    } else {
        if (awaited == NULL)
            schedule->due_us =
                time_min(t_us, time_plus(schedule->due_us, every_us / DRIFT_DIVISOR));
        schedule->due_us += every_us;

        timestamp.time_us += every_us;
        if (!timestamp.is_known || timestamp.time_us > schedule->timestamp.time_us)
            schedule->timestamp = timestamp;
    }
}

static void on_new_job(struct jobs *self, uint8_t lock, const struct event *event) {
    struct job_schedule *schedule = &self->schedule[lock];
    const struct job_timestamp timestamp =
        job_timestamp_parse(work_line(event)->job, self->every_us);

    /* If the earlier jobs were late and this one is not, only its name reveals the gap. */
    if (periods_after(self, schedule->timestamp, timestamp) == 1)
        miss_until(self, lock, schedule->due_us);

    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (skip->lock_index == lock && skip->is_ongoing) {
            skip->is_ongoing = false;
            skip->deadline_us = time_plus(self->now_us, self->grace_us);
        }
    }

    schedule->last = id_of(work_line(event)->job, event->custom_name);
    schedule->last_us = time_of(event);
    job_holder_begin_job(&schedule->holder, event->node);
    assign_period(self, lock, timestamp);
}

/* ---- unfinished jobs ---- */

/* A job that is restarted or finished no longer counts as unfinished. */
static void cancel_unfinished(struct jobs *self, uint8_t lock, const char *name) {
    for (int i = self->skip_count - 1; i >= 0; i--) {
        struct job_skip *skip = &self->skip[i];
        if (skip->periods == 0 && skip->failure_number == 0 && skip->lock_index == lock &&
            text_equal(skip->job.name, name))
            change_count(self, skip, -1);
    }
}

static void add_unfinished(struct jobs *self, const struct work *work, const struct open_job *job) {
    const struct job_holder *holder = &self->schedule[job->lock_index].holder;
    const struct job_exemption exemption =
        job_holder_exemption_for_node(holder, &self->faults, job->node);
    const bool is_exempt = self->now_us <= time_plus(exemption.until_us, self->grace_us);
    const struct job_skip skip = { .job = id_of(job->name, work->lock[job->lock_index].name),
                                   .node = job->node,
                                   .lock_index = job->lock_index,
                                   .exemption =
                                       (uint8_t)(is_exempt ? exemption.kind : EXEMPTION_NONE),
                                   .may_be_running = job->aborted_us == TIME_NEVER,
                                   .from_us = self->now_us,
                                   .deadline_us = after_lease_us(self, self->now_us) };

    cancel_unfinished(self, job->lock_index, job->name);
    change_count(self, add_skip(self, skip), 1);
}

/* ---- events ---- */

/* A fault also exempts the jobs that its instance may have been about to finish or catch up. */
static void exempt_late_jobs(struct jobs *self, struct node_set newly_faulted) {
    for (struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        const bool is_late =
            skip->is_ongoing && self->now_us <= time_plus(skip->from_us, self->grace_us);
        if (!job_skip_is_decided(skip) && (is_late || skip->may_be_running) &&
            set_has(newly_faulted, skip->node)) {
            skip->exemption =
                self->faults.is_store_unavailable ? EXEMPTION_STORE : EXEMPTION_HOLDER;
            self->skipped += skip->count;
        }
    }
}

void jobs_update_faults(struct jobs *self, const struct state *state, const struct event *event) {
    const struct command *command = event->kind == EVENT_COMMAND ? &event->command : NULL;
    const struct work *work = &system_state(state)->work;
    if (self->every_us == 0 || work->lock_count == 0)
        return;

    const struct node_set newly_faulted = job_faults_update(&self->faults, state, command);
    exempt_late_jobs(self, newly_faulted);
    for (int lock = 0; lock < work->lock_count; lock++) {
        struct job_schedule *schedule = &self->schedule[lock];
        if (command != NULL && command->kind == COMMAND_SHUTDOWN)
            job_holder_handle_shutdown(&schedule->holder, command->nodes, schedule->last_us);
        job_holder_update(&schedule->holder, &self->faults, newly_faulted, time_of(event));
    }

    for (int i = 0; i < work->open_jobs.count; i++) {
        if (work->open_jobs.job[i].suspect_number > self->last_suspect_number)
            add_unfinished(self, work, &work->open_jobs.job[i]);
    }
    self->last_suspect_number = work->open_jobs.last_suspect_number;
}

static void on_line(struct jobs *self, uint8_t lock, const struct event *event) {
    const struct system_event *payload = system_event(event);
    advance_time(self, time_of(event));
    cancel_unfinished(self, lock, work_line(event)->job);
    if (payload->work_kind != WORK_ENDS && payload->job_status == JOB_NEW && lock < WORK_LOCKS_MAX)
        on_new_job(self, lock, event);
}

void jobs_handle_event(struct jobs *self, const struct state *state, const struct event *event) {
    const struct work *work = &system_state(state)->work;
    if (names_job(event) && system_event(event)->work_kind != WORK_BEGINS)
        on_finish(self, event);
    if (self->every_us == 0)
        return;

    self->ready_us = work->ready_us;
    if (names_job(event))
        on_line(self, work_find_lock(work, event->custom_name), event);
    advance_time(self, event->t_us - WORK_LAG_US);
    if (event->kind == EVENT_CUSTOM)
        jobs_update_faults(self, state, event);
}

/* ---- queries ---- */

struct jobs jobs_at(const struct jobs *self, int64_t now_us) {
    struct jobs jobs = *self;
    if (jobs.every_us > 0)
        advance_time(&jobs, now_us - WORK_LAG_US);
    return jobs;
}

int64_t jobs_next_change_us(const struct jobs *self) {
    int64_t next_us = TIME_NEVER;
    for (int lock = 0; lock < WORK_LOCKS_MAX; lock++)
        next_us = time_min(next_us, time_plus(self->schedule[lock].due_us, missed_after_us(self)));

    for (int i = 0; i < self->skip_count; i++) {
        if (!job_skip_is_decided(&self->skip[i]))
            next_us = time_min(next_us, self->skip[i].deadline_us);
    }

    return time_plus(next_us, WORK_LAG_US);
}

/* Returns when a schedule that has been idle since before planned_end_us fails the run, or
 * TIME_DISTANT_PAST. */
static int64_t idle_deadline_us(const struct jobs *self, const struct job_schedule *schedule,
                                int64_t planned_end_us) {
    const struct job_exemption exemption = job_holder_exemption(&schedule->holder, &self->faults);
    const bool is_idle = schedule->last_us + self->every_us <= planned_end_us;
    if (schedule->due_us == TIME_NEVER || !is_idle || exemption.until_us > planned_end_us)
        return TIME_DISTANT_PAST;

    return time_plus(after_lease_us(self, time_max(schedule->last_us, exemption.until_us)),
                     2 * self->every_us + WORK_LAG_US);
}

int64_t jobs_pending_until_us(const struct jobs *self, int64_t planned_end_us) {
    int64_t until_us = TIME_DISTANT_PAST;
    for (int lock = 0; lock < WORK_LOCKS_MAX; lock++)
        until_us =
            time_max(until_us, idle_deadline_us(self, &self->schedule[lock], planned_end_us));

    for (const struct job_skip *skip = self->skip; skip < self->skip + self->skip_count; skip++) {
        if (!job_skip_is_decided(skip) && skip->from_us <= planned_end_us)
            until_us = time_max(until_us, time_plus(skip->deadline_us, 2 * WORK_LAG_US));
    }

    return until_us;
}
