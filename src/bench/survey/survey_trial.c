/* Leads a service through one fault, stage by stage.
 *
 * Each stage has a function that is called again and again, and returns the statements that end the
 * stage once it has seen enough.  Every wait has a limit, and a service that misses one fails. */
#include "bench/survey/survey_trial.h"

#include "bench/survey/survey_faults.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"

#define LAST_STEP "crash leader" /* it frees every kind of lock, and no service can delay it */

#define MARGIN_US (2 * US_PER_S)
#define TAKEOVER_LEAST_US (30 * US_PER_S)  /* no takeover is given up on sooner */
#define SPLIT_MOST_US (30 * US_PER_S)      /* a split brain that lasts is watched no longer */
#define SHUTDOWN_MOST_US (30 * US_PER_S)   /* then a node that has not stopped is killed */
#define TCP_PAUSE_MOST_US (120 * US_PER_S) /* between two tries to send the same data */
#define JOB_WATCH_MOST_US (5 * US_PER_S)   /* two copies begin the same job within this time */
enum {
    QUIET_PERIODS = 3,   /* the row without a fault sees at least so many jobs */
    TAKEOVER_FACTOR = 4, /* a takeover may take so many times as long as an earlier one */
    SLOW_FACTOR = 4,     /* an old holder that works on slowly is watched so many times as long */
};

void trial_begin(struct service_trial *self, const struct fault_form *fault,
                 struct trial_times *times) {
    const struct trial_takeover none = { NODE_NONE, NODE_NONE, SET_EMPTY, TIME_PAST, TIME_NEVER };
    *self = (struct service_trial){ .fault = fault,
                                    .times = times,
                                    .waits_for = "the fault to begin",
                                    .limit_us = TIME_NEVER,
                                    .failover = none,
                                    .last_step = none,
                                    .moves = { .holder = NODE_NONE, .shortest_us = TIME_NEVER },
                                    .restarted = NODE_NONE,
                                    .store_away_us = TIME_PAST,
                                    .calm_us = TIME_NEVER };
}

/* ---- how long ---- */

/* Returns the statements that begin the fault, which last as long as the trial. */
static const char *beginning(struct service_trial *self, const struct monitor *monitor) {
    struct text statements = text_in(self->statements, sizeof self->statements);
    if (header_is_scheduled(&monitor->header))
        text_add(&statements, "wait job\n");

    survey_fault_add_beginning(self->fault, (struct form_words){ 0 }, &statements);
    return self->statements;
}

bool trial_goes_by_lease(const struct fault_form *fault) {
    return fault->survey->course == COURSE_STANDBY_AWAY ||
           fault->survey->course == COURSE_OVER_LEASE || fault->survey->course == COURSE_BRIEF ||
           fault->survey->course == COURSE_STORE_FAILOVER;
}

bool trial_shows_lease(const struct fault_form *fault) {
    return fault->survey->course == COURSE_HOLDER_AWAY ||
           (fault->survey->course == COURSE_HOLDER_DOWN && text_equal(fault->name, "kill"));
}

int64_t trial_outlast_us(int64_t takeover_us) {
    /* A part of the lease had passed when its holder was lost: usually up to a third. */
    return (takeover_us * 3 / 2 + MARGIN_US) / US_PER_S * US_PER_S + US_PER_S;
}

static int64_t plan_us(const struct trial_times *times) {
    if (times->for_us > 0)
        return times->for_us;

    const int64_t seen_us = times->lease_us > 0
                                ? trial_outlast_us(times->lease_us)
                                : time_max(trial_outlast_us(times->handover_us), TRIAL_GUESS_US);
    return time_max(seen_us, trial_outlast_us(time_max(times->failover_us, times->every_us)));
}

static int64_t idle_us(const struct work *work) {
    int64_t most_us = 0;
    for (uint8_t i = 0; i < work->lock_count; i++)
        most_us = time_max(most_us, work_idle_us(work, i));
    return most_us;
}

/* Returns for how long all must look well: an overlap needs this time to show that it is too long.
 */
static int64_t watch_us(const struct monitor *monitor) {
    const struct work *work = &system_state(&monitor->state)->work;
    int64_t lines_us = 2 * idle_us(work);
    if (work_is_scheduled(work))
        lines_us = time_min(idle_us(work), JOB_WATCH_MOST_US);
    else if (work_has_breaks(work, 0))
        lines_us = idle_us(work) / 2; /* until the next job */

    return monitor->header.programs.overlap_us + lines_us + MARGIN_US;
}

/* Returns how long the copies are left alone in the row without a fault. */
static int64_t quiet_us(const struct service_trial *self) {
    /* The restart waits for one more job. */
    const struct trial_times *times = self->times;
    return time_max(times->for_us > 0 ? times->for_us : TRIAL_QUIET_US,
                    (QUIET_PERIODS - 1) * times->every_us);
}

/* Returns how long a takeover is waited for, if a similar one took known_us (0: none is known). */
static int64_t patience_us(const struct service_trial *self, const struct monitor *monitor,
                           int64_t known_us) {
    if (self->times->patience_us > 0)
        return self->times->patience_us;

    /* That the next job went to another copy says nothing about a lease. */
    int64_t limit_us = TRIAL_TAKEOVER_S * US_PER_S;
    if (known_us > 0 && !header_is_scheduled(&monitor->header))
        limit_us = time_min(limit_us, time_max(TAKEOVER_FACTOR * known_us, TAKEOVER_LEAST_US));

    /* The failover time of the header includes that of a store with replicas. */
    const int64_t needed_us = time_max(known_us, system_setup(&monitor->header)->failover_us);
    const int64_t rhythm_us = idle_us(&system_state(&monitor->state)->work) / US_PER_S * US_PER_S;
    return time_max(limit_us, trial_outlast_us(needed_us)) + rhythm_us;
}

static int64_t longest_takeover_us(const struct trial_times *times) {
    return time_max(times->lease_us, times->handover_us);
}

/* Takes in what this trial, and those beside it, have shown by now. */
static void plan(struct service_trial *self) {
    self->planned_us = plan_us(self->times);
    self->known_us = longest_takeover_us(self->times);
}

/* Does the trial need the lease, which another one is about to show? */
static bool awaits_lease(const struct service_trial *self) {
    return trial_goes_by_lease(self->fault) && self->times->is_lease_coming &&
           self->times->lease_us == 0 && self->times->for_us == 0;
}

/* ---- what is so ---- */

static uint8_t count_copies(const struct monitor *monitor) {
    return (uint8_t)(monitor->header.elect.nodes - system_setup(&monitor->header)->store_nodes);
}

/* Has a judge found something, even if a busy machine may be to blame? */
static bool has_violation(const struct monitor *monitor) {
    return monitor->verdict.violations > 0;
}

/* Is a node still starting after the repair, or is a copy waiting for TCP to try again? */
static bool is_any_behind(const struct state *state) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const char *role = state->node[i].role_name;
        if (role[0] == '\0' || text_equal(role, ROLE_NAME_STARTING) ||
            system_state(state)->work.copy[i].unanswered_us != TIME_NEVER)
            return true;
    }

    return false;
}

/* Returns the copy other than the old holder that was first to work under the lock after its loss,
 * or NODE_NONE. */
static uint8_t successor(const struct work *work, uint8_t number,
                         const struct trial_takeover *loss) {
    const struct work_lock *lock = &work->lock[number];
    uint8_t found = NODE_NONE;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        const struct work_stretch *stretch = &lock->stretch[i];
        const bool has_worked = time_max(stretch->first_us, stretch->last_us) > loss->from_us ||
                                set_has(set_and(lock->open, work->awake), i);
        if (i != loss->old_holder && !set_has(loss->stopped, i) && has_worked &&
            (found == NODE_NONE || stretch->first_us < lock->stretch[found].first_us))
            found = i;
    }

    return found;
}

/* Completes the takeover as soon as other copies have worked under all locks. */
static void follow_takeover(struct trial_takeover *self, const struct work *work) {
    int64_t took_us = 1;
    if (self->new_holder != NODE_NONE)
        return;

    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const uint8_t node = successor(work, lock, self);
        if (node == NODE_NONE)
            return;
        took_us = time_max(took_us, work->lock[lock].stretch[node].first_us - self->from_us);
    }

    self->new_holder = successor(work, 0, self);
    self->took_us = took_us;
}

/* Keeps the longest outage.  What lies before the return of the store is not the service's. */
static void follow_outage(struct service_trial *self, const struct monitor *monitor,
                          int64_t now_us) {
    if (state_store_is_away(&monitor->state))
        self->store_away_us = now_us;

    const struct work_gap gap = work_cost(&system_state(&monitor->state)->work, now_us).last;
    const int64_t from_us = time_max(gap.from_us, self->store_away_us);
    const int64_t length_us = gap.from_us + gap.length_us - from_us;
    if (length_us > self->outage.length_us)
        self->outage = (struct work_gap){ from_us, length_us };
}

static void follow_store(struct service_trial *self, const struct monitor *monitor,
                         const struct event *event) {
    if (!set_has(header_store(&monitor->header), event->node))
        return;

    self->is_store_wiped |= monitor->state.node[event->node].began_empty;
    self->has_store_moved |= event->kind == EVENT_ROLE && event->node != self->store_leader &&
                             text_equal(event->role_name, ROLE_NAME_STORE_LEADER);
}

/* ---- from stage to stage ---- */

/* Stages that are left out begin and end at the same time. */
static void enter(struct service_trial *self, enum trial_stage stage, int64_t now_us) {
    while (self->stage < stage)
        self->began_us[++self->stage] = now_us;
    self->is_asked = false;
}

static void wait_for(struct service_trial *self, const char *what, int64_t limit_us) {
    self->waits_for = what;
    self->limit_us = limit_us;
}

/* Takes the numbers of the fault, which must not include the last step. */
static void take_numbers(struct service_trial *self, const struct monitor *monitor,
                         int64_t now_us) {
    self->summary = summary_of(&monitor->state, now_us);
    self->work = system_state(&monitor->state)->work;
    self->split_brains = monitor->state.broken[PROPERTY_S2];
}

/* Ends the trial.  `failure` is what the current stage has found. */
static const char *finish(struct service_trial *self, enum trial_failure failure,
                          const struct monitor *monitor, int64_t now_us) {
    if (self->stage < TRIAL_LAST_STEP)
        take_numbers(self, monitor, now_us);

    self->lacks_worker = failure == TRIAL_NO_FAILOVER || failure == TRIAL_NOBODY_WORKS ||
                         failure == TRIAL_NONE_TAKE_OVER;
    if (self->split_brains > 0)
        failure = TRIAL_SPLIT_BRAIN;
    if (failure == TRIAL_PASSES && monitor->state.broken[PROPERTY_O1] > 0)
        failure = TRIAL_LONG_OUTAGE;

    const struct work_cost cost = work_cost(&system_state(&monitor->state)->work, now_us);
    self->failure = failure;
    self->has_violation = has_violation(monitor);
    self->last_overlap = cost.latest;
    self->down_us = cost.is_down ? cost.last.length_us : 0;
    enter(self, TRIAL_OVER, now_us);
    return "";
}

/* Hands out the statements whose first command begins the next stage. */
static const char *ask(struct service_trial *self, const char *statements) {
    self->is_asked = true;
    return statements;
}

/* ---- the start ---- */

/* The holder is the copy that was last to begin a stretch of work. */
static void follow_moves(struct trial_moves *self, const struct work *work) {
    const struct work_stretch *stretch = work->lock[0].stretch;
    if (work_has_breaks(work, 0)) /* its copies may take turns */
        return;

    uint8_t holder = 0;
    for (uint8_t i = 1; i < NODES_MAX; i++) {
        if (stretch[i].first_us > stretch[holder].first_us)
            holder = i;
    }

    if (self->holder != NODE_NONE && self->holder != holder) {
        const int64_t held_us = stretch[holder].first_us - self->last_us;
        if (self->count++ > 0) {
            self->shortest_us = time_min(self->shortest_us, held_us);
            self->longest_us = time_max(self->longest_us, held_us);
        }
        self->last_us = stretch[holder].first_us;
    }
    self->holder = holder;
}

static const char *while_left_alone(struct service_trial *self, const struct monitor *monitor,
                                    int64_t now_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    follow_moves(&self->moves, work);
    follow_outage(self, monitor, now_us);
    plan(self);

    wait_for(self, "the baseline measurement", work->ready_us + quiet_us(self));
    if (now_us < self->limit_us)
        return "";
    if (has_violation(monitor))
        return finish(self, TRIAL_PASSES, monitor, now_us);

    /* A copy that starts afresh would end the outage, and so hide it. */
    const struct work_cost cost = work_cost(work, now_us);
    if (cost.is_down) {
        wait_for(self, "the work to go on",
                 cost.last.from_us + patience_us(self, monitor, self->known_us));
        return now_us >= self->limit_us ? finish(self, TRIAL_NOBODY_WORKS, monitor, now_us) : "";
    }

    return ask(self, beginning(self, monitor));
}

/* ---- the fault ---- */

static bool is_silent(const struct service_trial *self) {
    return self->began_with != COMMAND_CRASH && self->began_with != COMMAND_SHUTDOWN;
}

/* Returns how long the fault waits for a takeover, or for the store's failover. */
static int64_t fault_patience_us(const struct service_trial *self, const struct monitor *monitor) {
    const struct trial_times *times = self->times;
    const enum survey_course course = self->fault->survey->course;
    if (course == COURSE_HOLDER_AWAY && times->is_lock_kept)
        return self->planned_us;
    if (course == COURSE_STORE_SPLIT || course == COURSE_STORE_FAILOVER)
        return patience_us(self, monitor, 0) + times->lease_us;

    return patience_us(self, monitor,
                       is_silent(self) ? times->lease_us : longest_takeover_us(times));
}

/* Has the old holder worked beside the new one, and may it do so again?  It does if each try to
 * renew its lock times out and is followed by a batch. */
static bool may_work_slowly(const struct service_trial *self, const struct monitor *monitor) {
    const struct work_copy *old =
        &system_state(&monitor->state)->work.copy[self->failover.old_holder];
    return old->worked_us > self->failover.from_us + self->failover.took_us &&
           old->told_us < old->worked_us && old->exits == 0 &&
           monitor->state.broken[PROPERTY_S2] == 0;
}

/* The job in which a copy is held up may have a lock of its own, whose lease no takeover shows. */
static bool may_lose_job(const struct service_trial *self, const struct monitor *monitor) {
    return self->fault->survey->course == COURSE_HOLDER_AWAY &&
           system_setup(&monitor->header)->groups.has_job && !has_violation(monitor);
}

/* A repair that came now would kill the store in the middle of its graceful shutdown. */
static bool is_store_stopping(const struct service_trial *self, const struct monitor *monitor) {
    return self->fault->survey->course == COURSE_BRIEF && self->began_with == COMMAND_SHUTDOWN &&
           !set_is_empty(set_and(header_store(&monitor->header), state_live(&monitor->state)));
}

/* Returns when the fault ends if nothing changes. */
static int64_t fault_end_us(const struct service_trial *self, const struct monitor *monitor) {
    const struct trial_takeover *failover = &self->failover;
    const enum survey_course course = self->fault->survey->course;
    if (course == COURSE_BRIEF)
        return failover->from_us + (is_store_stopping(self, monitor) ? SHUTDOWN_MOST_US : 0);
    if (course == COURSE_NO_FAULT)
        return failover->from_us +
               (monitor->state.node[self->restarted].live ? SHUTDOWN_MOST_US : 0);
    if (self->times->for_us > 0)
        return failover->from_us + self->times->for_us;

    if (course == COURSE_STORE_FAILOVER && !self->has_store_moved)
        return failover->from_us + fault_patience_us(self, monitor);
    if (course == COURSE_STORE_FAILOVER)
        return time_max(failover->from_us, self->store_away_us) + self->planned_us;
    if (trial_goes_by_lease(self->fault))
        return failover->from_us + self->planned_us;

    if (failover->new_holder == NODE_NONE)
        return failover->from_us + fault_patience_us(self, monitor);

    const int64_t seen_us =
        failover->took_us + watch_us(monitor) * (may_work_slowly(self, monitor) ? SLOW_FACTOR : 1);
    return failover->from_us + time_max(seen_us, may_lose_job(self, monitor) ? TRIAL_QUIET_US : 0);
}

/* Notes what a fault of the holder has shown about the lease, for the trials to come. */
static void learn(struct service_trial *self) {
    struct trial_times *times = self->times;
    int64_t *known_us = is_silent(self) ? &times->lease_us : &times->handover_us;
    if (self->fault->survey->course != COURSE_HOLDER_DOWN &&
        self->fault->survey->course != COURSE_HOLDER_AWAY)
        return;

    if (self->failover.new_holder != NODE_NONE)
        *known_us = time_max(*known_us, self->failover.took_us);
    else if (self->fault->survey->course == COURSE_HOLDER_AWAY && times->lease_us == 0 &&
             times->for_us == 0)
        times->is_lock_kept = true;
}

static const char *during_fault(struct service_trial *self, const struct monitor *monitor,
                                int64_t now_us) {
    const bool is_due = !trial_goes_by_lease(self->fault) && self->times->for_us == 0 &&
                        self->failover.new_holder == NODE_NONE &&
                        !survey_fault_is_baseline(self->fault);
    if (self->failover.new_holder != NODE_NONE)
        learn(self);

    plan(self);
    if (awaits_lease(self) && self->fault->survey->course != COURSE_BRIEF) {
        wait_for(self, "another fault to show the lease", TIME_NEVER);
        return "";
    }

    wait_for(self, is_due ? "another copy to take over" : "the end of the fault",
             fault_end_us(self, monitor));
    if (now_us < self->limit_us)
        return "";

    learn(self);
    self->is_store_killed = is_store_stopping(self, monitor);
    self->is_overlong = (is_due || trial_goes_by_lease(self->fault)) &&
                        self->fault->survey->course != COURSE_BRIEF &&
                        now_us > self->limit_us + MARGIN_US;
    if (is_due && self->fault->survey->course == COURSE_HOLDER_DOWN)
        return finish(self, TRIAL_NO_FAILOVER, monitor, now_us);

    self->waited_us = now_us;
    enter(self, TRIAL_RECOVERY, now_us);
    return survey_fault_repair(self->fault);
}

/* ---- the recovery ---- */

/* Has a split brain gone on for so long, with nothing in its way, that it is taken to last? */
static bool split_lasts(struct service_trial *self, const struct work *work, int64_t back_us,
                        int64_t now_us) {
    const struct work_overlap overlap = work_cost(work, now_us).latest;
    if (work->copy[overlap.old_holder].unanswered_us != TIME_NEVER)
        self->waited_us = now_us;

    const int64_t since_us = time_max(time_max(back_us, self->waited_us), overlap.from_us);
    return now_us >= since_us + time_min(self->planned_us, SPLIT_MOST_US);
}

/* Returns since when the store serves in this stage, or when it should have at the latest. */
static int64_t store_back_us(const struct service_trial *self, const struct monitor *monitor) {
    const int64_t began_us = self->began_us[self->stage];
    return time_min(time_max(began_us, self->store_away_us),
                    began_us + header_start_us(&monitor->header));
}

static const char *await_store(struct service_trial *self, const struct monitor *monitor,
                               int64_t now_us) {
    wait_for(self, "the store to serve again",
             self->began_us[TRIAL_RECOVERY] + header_start_us(&monitor->header));
    self->calm_us = TIME_NEVER;
    self->exits = 0;
    self->is_store_lost = now_us >= self->limit_us;
    return self->is_store_lost ? finish(self, TRIAL_PASSES, monitor, now_us) : "";
}

/* After a brief fault it is the recovery that must outlast the lease.  Returns whether it has to go
 * on because that is not known yet. */
static bool recovery_awaits_lease(struct service_trial *self, int64_t now_us) {
    if (self->fault->survey->course != COURSE_BRIEF)
        return false;

    plan(self);
    if (!awaits_lease(self)) {
        self->is_overlong = self->has_awaited_lease && self->times->lease_us == 0;
        return false;
    }

    self->has_awaited_lease =
        now_us > self->began_us[TRIAL_RECOVERY] + self->planned_us + MARGIN_US;
    return true;
}

/* A copy that was just restarted would hide that the old standbys no longer compete.  So the last
 * step crashes it, too.  If it is the only standby, it is left to grow old instead. */
static bool is_only_standby_new(const struct service_trial *self, const struct monitor *monitor) {
    return self->restarted != NODE_NONE && count_copies(monitor) == 2;
}

/* Returns how long the recovery lasts at least, once the store serves. */
static int64_t recovery_least_us(const struct service_trial *self, const struct monitor *monitor) {
    const enum survey_course course = self->fault->survey->course;
    if (is_only_standby_new(self, monitor))
        return quiet_us(self);

    return course == COURSE_OVER_LEASE || course == COURSE_BRIEF ? self->planned_us : 0;
}

/* The crash of the last step must neither excuse a job that is missing nor break one off.  So it
 * waits for the judges, and then for the break after a new job, unless the service has no breaks.
 */
static bool awaits_jobs(const struct service_trial *self, const struct monitor *monitor,
                        int64_t watched_us, int64_t now_us) {
    const struct system_state *own = system_state(&monitor->state);
    const struct work *work = &own->work;
    if (!work_is_scheduled(work) || has_violation(monitor))
        return false;

    const int64_t begun_us = work->copy[work->lock[0].worker].worked_us;
    const bool is_break = begun_us > self->calm_us && now_us - begun_us < idle_us(work) / 3 &&
                          set_is_empty(work->lock[0].open);
    return now_us < jobs_open_us(&own->jobs, watched_us) ||
           (!is_break && now_us < watched_us + idle_us(work));
}

/* The first holder may have kept its token through a wipe, or have got the same one from a counter
 * that began anew.  Only the token that an empty store gives to another copy tells which. */
static bool needs_second_wipe(const struct monitor *monitor) {
    const struct tokens *tokens = &system_state(&monitor->state)->tokens;
    return tokens->lock[0].has_token && tokens->wiped_us > tokens->lock[0].taken_us &&
           !has_violation(monitor);
}

static const char *end_recovery(struct service_trial *self, const struct monitor *monitor,
                                int64_t now_us) {
    if (survey_fault_is_baseline(self->fault) && has_violation(monitor))
        return finish(self, TRIAL_PASSES, monitor, now_us);

    take_numbers(self, monitor, now_us);
    if (needs_second_wipe(monitor))
        return ask(self, LAST_STEP "\ncrash store\nwipe store\nrevive store");
    if (self->restarted == NODE_NONE || is_only_standby_new(self, monitor))
        return ask(self, LAST_STEP);

    text_format(self->statements, sizeof self->statements, LAST_STEP " %s",
                node_name(self->restarted));
    return ask(self, self->statements);
}

static const char *during_recovery(struct service_trial *self, const struct monitor *monitor,
                                   int64_t now_us) {
    const struct state *state = &monitor->state;
    const bool must_go_on = recovery_awaits_lease(self, now_us);
    if (state_store_is_away(&monitor->state))
        return await_store(self, monitor, now_us);

    /* A store may give each lease its full time again when it is back, and TCP's pause before its
     * next try can be as long as the fault was. */
    const int64_t back_us = store_back_us(self, monitor);
    const int64_t watched_us = back_us + recovery_least_us(self, monitor);
    const int64_t pause_us = time_min(back_us - self->began_us[TRIAL_FAULT], TCP_PAUSE_MOST_US);
    wait_for(self, "the service to recover",
             time_max(watched_us, back_us + pause_us) + patience_us(self, monitor, self->known_us));

    const struct work_cost cost = work_cost(&system_state(state)->work, now_us);
    const bool is_split = !set_is_empty(work_split_at(&system_state(state)->work, now_us));
    const bool is_late = now_us >= self->limit_us;
    const bool is_calm = !cost.is_down && !is_split && !is_any_behind(state);
    self->calm_us = is_calm ? time_min(self->calm_us, now_us) : TIME_NEVER;
    if (must_go_on)
        return "";

    if (is_split) {
        const bool lasts =
            split_lasts(self, &system_state(state)->work, back_us, now_us) || is_late;
        return lasts && state->broken[PROPERTY_S2] > 0
                   ? finish(self, TRIAL_SPLIT_BRAIN, monitor, now_us)
                   : "";
    }

    if (cost.is_down)
        return is_late && cost.last.length_us >= watch_us(monitor)
                   ? finish(self, TRIAL_NOBODY_WORKS, monitor, now_us)
                   : "";

    const int64_t end_us =
        time_min(time_max(watched_us, time_plus(self->calm_us, watch_us(monitor))), self->limit_us);
    if (now_us < end_us || awaits_jobs(self, monitor, end_us, now_us))
        return "";

    return end_recovery(self, monitor, now_us);
}

/* ---- the last step ---- */

static const char *during_last_step(struct service_trial *self, const struct monitor *monitor,
                                    int64_t now_us) {
    const struct trial_takeover *step = &self->last_step;
    const struct work *work = &system_state(&monitor->state)->work;
    const bool is_split = !set_is_empty(work_split_at(work, now_us));
    wait_for(self, "another copy to take over in the last step",
             store_back_us(self, monitor) + patience_us(self, monitor, self->known_us));

    self->has_two_successors = monitor->state.broken[PROPERTY_S2] > self->split_brains;
    if (self->has_two_successors)
        return finish(self, TRIAL_TWO_TAKE_OVER, monitor, now_us);
    if (step->new_holder == NODE_NONE || work_cost(work, now_us).is_down)
        return now_us >= self->limit_us ? finish(self, TRIAL_NONE_TAKE_OVER, monitor, now_us) : "";

    const int64_t end_us = step->from_us + step->took_us + watch_us(monitor);
    if (now_us < end_us || (is_split && now_us < time_max(end_us, self->limit_us)))
        return "";

    self->times->handover_us = time_max(self->times->handover_us, step->took_us);
    return finish(self, TRIAL_PASSES, monitor, now_us);
}

/* ---- events and time ---- */

/* The first command of the fault or of the last step has been carried out. */
static void on_asked_command(struct service_trial *self, const struct monitor *monitor,
                             const struct event *event) {
    struct trial_takeover *loss = self->stage == TRIAL_START ? &self->failover : &self->last_step;
    loss->old_holder = monitor->state.availability.failovers.leader;
    loss->from_us = event->t_us;
    if (self->stage == TRIAL_START) {
        self->began_with = event->command.kind;
        if (survey_fault_is_baseline(self->fault))
            self->restarted = set_first(event->command.who);
    } else {
        const struct node_set who = event->command.who;
        loss->stopped = who;
        loss->old_holder = set_first(set_count(who) > 1 ? set_without(who, self->restarted) : who);
    }

    enter(self, self->stage + 1, event->t_us);
}

void trial_event(struct service_trial *self, const struct monitor *monitor,
                 const struct event *event) {
    if (self->is_asked && event->kind == EVENT_COMMAND && command_disturbs(&event->command))
        on_asked_command(self, monitor, event);

    if (self->stage == TRIAL_LAST_STEP)
        follow_takeover(&self->last_step, &system_state(&monitor->state)->work);
    if (self->stage == TRIAL_FAULT)
        follow_takeover(&self->failover, &system_state(&monitor->state)->work);
    if (self->stage != TRIAL_FAULT && self->stage != TRIAL_RECOVERY)
        return;

    follow_store(self, monitor, event);
    follow_outage(self, monitor, event->t_us);
    if (system_event_kind(event) == SYSTEM_EVENT_EXIT && self->stage == TRIAL_RECOVERY) {
        self->exits++;
        text_copy(self->last_words, sizeof self->last_words, event->own_text);
    }
}

const char *trial_next(struct service_trial *self, const struct monitor *monitor, int64_t now_us) {
    if (self->is_asked || system_state(&monitor->state)->work.ready_us == TIME_NEVER)
        return "";

    switch (self->stage) {
    case TRIAL_START:
        self->store_leader = set_first(system_state(&monitor->state)->store.leaders);
        return survey_fault_is_baseline(self->fault) ? while_left_alone(self, monitor, now_us)
                                                     : ask(self, beginning(self, monitor));
    case TRIAL_FAULT:
        follow_outage(self, monitor, now_us);
        return during_fault(self, monitor, now_us);
    case TRIAL_RECOVERY:
        follow_outage(self, monitor, now_us);
        return during_recovery(self, monitor, now_us);
    case TRIAL_LAST_STEP:
        follow_outage(self, monitor, now_us);
        return during_last_step(self, monitor, now_us);
    case TRIAL_OVER:
        return "";
    }

    UNREACHABLE();
}

/* ---- as expectations ---- */

static void add_outage_limit(int64_t limit_us, struct text *out) {
    limit_us = time_max(limit_us - limit_us % TRIAL_LOOK_US, 1);
    text_addf(out, "expect outage below %s", short_duration(limit_us).data);
}

void trial_add_met_expectation(const struct service_trial *self, struct text *out) {
    if (self->stage != TRIAL_RECOVERY || !self->is_asked)
        return;

    add_outage_limit(self->limit_us - self->began_us[TRIAL_FAULT], out);
    text_add_char(out, '\n');
}

void trial_add_missed_expectation(const struct service_trial *self, const char *old_holder,
                                  struct text *out) {
    if (!self->lacks_worker)
        return;

    /* A holder that ignores SIGTERM causes no outage. */
    if (self->failure == TRIAL_NO_FAILOVER && set_has(self->work.awake, self->failover.old_holder))
        text_addf(out, "expect role %s down within 1ms", old_holder);
    else
        add_outage_limit(self->down_us, out);
}
