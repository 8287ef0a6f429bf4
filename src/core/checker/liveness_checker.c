/* Judges the liveness of the built-in election, unless its timers break an inequality.
 * election/timers.h defines the letters.
 *
 * Each disturbance (a command, start, stop or change of membership) begins a phase.  A phase is
 * judged only if no link has a fault, all clocks are within rho, and a quorum is awake and
 * connected.
 *
 * L1 (recovery).  With clean cuts or none, the group with the quorum agrees on a leader within
 * L+P+max(E+4R, 2H+2R).  After the crash of an agreed leader the bound is P+E+3R; after a leader
 * resigned whom all acknowledged, 3R.  The quorum `active` adds L for each queued change of
 * membership and P+H+R for a joining node.  Time counts from when the last delayed message is in.
 * In a half-connected ring some node leads within the long bound and keeps leading, though it need
 * not serve every node.  Heartbeats are always lost there, so this needs L >= 2H+R.
 * With `recover`, a node of that group must also lead so soon after the disturbance, and no bound
 * is shorter than that.
 *
 * L2 (start).  If all start together and nothing else happens, there is a lease within 2R + N*D.
 *
 * L3 (stability).  Revivals and crashes of followers neither depose the leader nor let its lease
 * lapse.  The leader that is held to this is called `stable_leader`.  A crash can swallow one
 * heartbeat, so L3 is suspended (`is_stability_suspended`) until the next renewal if L < 2H+R,
 * after a second crash within L, and after any other fault.
 */
#include "core/checker/liveness_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

enum disturbance { ANY_DISTURBANCE, LEADER_CRASHED, LEADER_RESIGNED };

void liveness_checker_init(struct monitor *monitor) {
    const struct elect_config *elect = &monitor->header.elect;
    const struct timers *timers = &elect->timers;
    const bool is_enabled =
        monitor->header.subject->has_known_rules &&
        property_applies(PROPERTY_RECOVERY, monitor->header.subject, elect->policy) &&
        timers_first_violation(timers) == INEQUALITY_COUNT;
    monitor->liveness = (struct liveness_checker){
        .is_enabled = is_enabled,
        .agreed_leader = NODE_NONE,
        .stable_leader = NODE_NONE,
        .deadline_us = TIME_NEVER,
        .recover_us = monitor->header.programs.recover_us,
        .leader_due_us = TIME_NEVER,
        .start_deadline_us =
            is_enabled ? 2 * timers->ring_us + elect->nodes * timers->stagger_us : TIME_NEVER,
        .drained_us = TIME_PAST,
        .crash_us = TIME_PAST,
    };
}

/* Returns the awake nodes of the group that has a quorum, or the empty set if no group has.  The
 * cuts must be clean, so that a node's neighbours are its whole group. */
static struct node_set quorum_group(const struct state *state) {
    const struct node_set running = state_running(state);
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!set_has(running, i))
            continue;
        const struct node_set group = set_intersect(cuts_mutual(&state->cuts, i), running);
        if (state_is_quorum(state, group))
            return group;
    }

    return SET_EMPTY;
}

/* Returns the nodes that now acknowledge `leader`.  It is among them itself while its lease
 * runs. */
static struct node_set followers_of(const struct state *state, uint8_t leader) {
    struct node_set followers = SET_EMPTY;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (state_accepted_leader(state, i, state->now_us) == leader)
            followers = set_with(followers, i);
    }
    return followers;
}

/* Is no link cut and no node paused?  Nodes may be dead. */
static bool is_intact(const struct state *state) {
    return !cuts_any(&state->cuts) && set_equal(state_running(state), state_live(state));
}

/* Begins a new phase after a disturbance, and sets the deadline of L1 (recovery) if the phase is
 * one that is judged.  `cause` selects the bound: it is shorter after a leader's crash or
 * resignation. */
static void begin_phase(struct liveness_checker *self, const struct state *state,
                        enum disturbance cause) {
    const struct timers *timers = &state->elect.timers;
    /* A half-connected ring holds its leader to leading only within one phase. */
    if (self->is_partial_partition)
        self->stable_leader = NODE_NONE;
    self->is_partial_partition = false;
    self->agreed_leader = NODE_NONE;
    self->deadline_us = TIME_NEVER;

    /* No leader is owed while messages are delayed or lost, a clock is beyond rho, or no quorum
     * is connected. */
    if (state->link_faults != 0)
        return;

    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!state_drift_is_allowed(state, i))
            return;
    }

    const bool clean = cuts_are_clean(&state->cuts);
    if (clean ? set_is_empty(quorum_group(state)) : !state_has_connected_quorum(state))
        return;

    self->is_partial_partition = !clean;
    if (!clean)
        self->bound_us = timers_partial_partition_recovery_us(timers);
    else if (cause == LEADER_CRASHED)
        self->bound_us = timers_crash_recovery_us(timers);
    else if (cause == LEADER_RESIGNED)
        self->bound_us = timers_handover_us(timers);
    else
        self->bound_us = timers_recovery_us(timers);

    /* Queued changes of membership are made one at a time, with a wait between them. */
    if (state->elect.policy == QUORUM_ACTIVE) {
        const int changes = set_count(state->joining) + set_count(state->leaving);
        self->bound_us += changes * timers_membership_delay_us(timers);
        if (!set_is_empty(state->joining))
            self->bound_us += timers_join_delay_us(timers);
    }

    /* Messages from before the fault ended may still be on their way. */
    if (self->drained_us > state->now_us)
        self->bound_us += self->drained_us - state->now_us;
    self->bound_us = time_max(self->bound_us, self->recover_us);
    self->deadline_us = state->now_us + self->bound_us;
    if (self->recover_us > 0)
        self->leader_due_us = state->now_us + self->recover_us;
}

static int64_t next_limit_check_us(const struct liveness_checker *self) {
    return self->deadline_us != TIME_NEVER ? self->leader_due_us : TIME_NEVER;
}

/* Checks `recover`.  A lease may date from before the fault, so it counts only until it expires. */
static void check_recover_limit(struct monitor *monitor) {
    struct liveness_checker *self = &monitor->liveness;
    const struct state *state = &monitor->state;

    while (violations_is_overdue(&monitor->found, next_limit_check_us(self))) {
        const uint8_t leader = state_leader(state, self->leader_due_us);
        if (set_has(self->is_partial_partition ? state_running(state) : quorum_group(state),
                    leader)) {
            self->leader_due_us =
                time_max(state->node[leader].lease_until_us, self->leader_due_us + 1);
            continue;
        }

        self->bound_us = self->recover_us;
        self->deadline_us = TIME_NEVER;
        violations_add_overdue(&monitor->found, self->leader_due_us, PROPERTY_RECOVERY,
                               "a quorum is connected, but has no leader within %s",
                               short_time(self->recover_us).data);
    }
}

/* A change of membership begins a phase, but is no fault: it does not restart `recover`. */
static void begin_membership_phase(struct liveness_checker *self, const struct state *state) {
    const int64_t due_us = next_limit_check_us(self);
    begin_phase(self, state, ANY_DISTURBANCE);
    self->leader_due_us = time_min(self->leader_due_us, due_us);
}

/* Begins a phase after a fault began or ended.  Running leases may date from before, so L3
 * (stability) is suspended until the leader has renewed its lease. */
static void suspend_stability(struct liveness_checker *self, const struct state *state) {
    self->stable_leader = NODE_NONE;
    self->is_stability_suspended = true;
    begin_phase(self, state, ANY_DISTURBANCE);
}

/* Returns what is broken if the leader that had to keep leading has not: in a half-connected ring
 * L1 (recovery), elsewhere L3 (stability). */
static enum property lost_leader_property(const struct liveness_checker *self) {
    return self->is_partial_partition ? PROPERTY_RECOVERY : PROPERTY_STABILITY;
}

/* Ends the text of such a violation, and sees to it that it is reported only once. */
static void finish_lost_leader_report(struct liveness_checker *self, struct text *text) {
    text_addf(text, " although %s",
              self->is_partial_partition
                  ? "nothing disturbed the ring and a quorum is connected both ways"
                  : "nothing but revivals and kills of followers disturbed the ring");
    self->stable_leader = NODE_NONE;
}

/* Reports that an event has ended the steady leader's reign.  `suffix` follows the name of `node`.
 */
static void report_lost_leader(struct monitor *monitor, uint8_t node, const char *suffix) {
    struct text text = violations_add(&monitor->found, lost_leader_property(&monitor->liveness),
                                      "%s%s", node_name(node), suffix);
    finish_lost_leader_report(&monitor->liveness, &text);
}

void liveness_checker_time(struct monitor *monitor) {
    struct liveness_checker *self = &monitor->liveness;
    struct violations *found = &monitor->found;
    check_recover_limit(monitor);

    const int64_t deadline_us = self->deadline_us;
    if (violations_is_overdue(found, deadline_us)) {
        const struct short_text bound = short_time(self->bound_us);
        /* A half-connected ring need not agree.  Whoever leads at the deadline must keep
         * leading. */
        if (self->is_partial_partition)
            self->stable_leader = state_leader(&monitor->state, deadline_us);

        self->deadline_us = TIME_NEVER;
        if (!self->is_partial_partition) {
            violations_add_overdue(
                found, deadline_us, PROPERTY_RECOVERY,
                "%s have had a quorum and no fault for %s, but do not agree on a leader",
                short_set(quorum_group(&monitor->state)).data, bound.data);
        } else if (self->stable_leader == NODE_NONE) {
            violations_add_overdue(
                found, deadline_us, PROPERTY_RECOVERY,
                "some nodes have had a quorum and no fault for %s and reach each other "
                "both ways, but nobody leads",
                bound.data);
        }
    }

    if (violations_is_overdue(found, self->start_deadline_us)) {
        violations_add_overdue(found, self->start_deadline_us, PROPERTY_FIRST_ELECTION,
                               "nobody leads %s after the common start",
                               short_time(self->start_deadline_us).data);
        self->start_deadline_us = TIME_NEVER;
    }

    if (self->stable_leader == NODE_NONE)
        return;

    const int64_t lease_us = monitor->state.node[self->stable_leader].lease_until_us;
    if (violations_is_overdue(found, lease_us)) {
        struct text text =
            violations_add_overdue(found, lease_us, lost_leader_property(self),
                                   "%s's lease expired", node_name(self->stable_leader));
        finish_lost_leader_report(self, &text);
    }
}

/* Takes note of a scenario's command.  Any command but a note ends the undisturbed start that L2
 * (start) is about; one that changes links or clocks also begins a phase. */
static void on_command(struct liveness_checker *self, const struct state *state,
                       const struct command *command) {
    const enum command_kind kind = command->kind;
    if (!command_disturbs(command))
        return;

    self->start_deadline_us = TIME_NEVER;

    /* These are judged by the stop, start or change of role that follows. */
    if (command_kills(kind) || kind == COMMAND_REVIVE || kind == COMMAND_RESIGN)
        return;
    /* If links had a fault until now, messages may yet arrive late: by the longest delay, by up
     * to four hops that `reorder` holds them back, and by their own hop. */
    if (self->has_link_faults)
        self->drained_us = state->now_us + self->max_delay_us + 5 * state->elect.timers.hop_us;
    if (kind == COMMAND_DELAY)
        self->max_delay_us = time_max(self->max_delay_us, command->delay_us);

    self->has_link_faults = state->link_faults != 0;
    suspend_stability(self, state);
}

/* Begins a phase after `node` has crashed, and decides whether the steady leader must still keep
 * leading. */
static void on_stop(struct liveness_checker *self, const struct state *state, uint8_t node) {
    const struct timers *timers = &state->elect.timers;
    /* A node takes the heartbeat it was to forward with it.  The default lease outlasts the loss
     * of one heartbeat (timers_tolerate_lost_heartbeat(): L >= 2H+R), but not of two within L. */
    const bool is_second_crash =
        self->crash_us != TIME_PAST && state->now_us - self->crash_us < timers->lease_us;
    if (is_second_crash || !timers_tolerate_lost_heartbeat(timers))
        self->is_stability_suspended = true;

    self->crash_us = state->now_us;

    /* A revived node is live but waits for P, so only followers can renew the lease. */
    const struct node_set voters =
        set_intersect(followers_of(state, self->stable_leader), state_running(state));
    if (self->stable_leader == node || self->is_stability_suspended ||
        !state_is_quorum(state, voters))
        self->stable_leader = NODE_NONE;
    begin_phase(self, state, self->agreed_leader == node ? LEADER_CRASHED : ANY_DISTURBANCE);
}

/* Takes note of a lease that was granted or renewed.  It meets L2 (start), may end the
 * suspension of L3 (stability), and is a violation if another node had to keep leading. */
static void on_lease(struct monitor *monitor, const struct event *event) {
    struct liveness_checker *self = &monitor->liveness;
    self->start_deadline_us = TIME_NEVER;
    /* Only a lease of the agreed leader ends the suspension, and only once no delayed message is
     * left. */
    if (self->is_stability_suspended && self->agreed_leader == event->node &&
        event->t_us >= self->drained_us) {
        /* A heartbeat that took no longer than one round shows that the ring works again.  A
         * lease counts from the sending of its heartbeat, so L - R of it is then left, give or
         * take the drift of the leader's clock (slack_us). */
        const struct timers *timers = &monitor->state.elect.timers;
        /* slack_us is twice L * rho, rounded up; the million of ppm is divided out in two steps. */
        const int64_t slack_us = 2 * (timers->lease_us / 1000 * timers->drift_ppm / 1000 + 1);
        self->is_stability_suspended =
            event->lease_until_us - event->t_us < timers->lease_us - timers->ring_us - slack_us;
        if (!self->is_stability_suspended && is_intact(&monitor->state))
            self->stable_leader = self->agreed_leader;
    }

    if (self->stable_leader != NODE_NONE && self->stable_leader != event->node)
        report_lost_leader(monitor, event->node,
                           text_temp(" leads instead of %s", node_name(self->stable_leader)));
}

/* Begins a phase after `leader` has resigned.  The short bound of a hand-over applies only if
 * there is another node and every live node gets the resignation at once; otherwise it counts as
 * a fault. */
static void on_resign(struct liveness_checker *self, const struct state *state, uint8_t leader) {
    const struct node_set live = state_live(state);
    const struct node_set unaware =
        set_minus(set_without(live, leader), followers_of(state, leader));

    /* A node that has had late answers waits longer than TH before it skips a dead one. */
    const bool may_skip_late =
        self->drained_us != TIME_PAST && set_count(live) < state->elect.nodes;
    if (self->is_stability_suspended || may_skip_late || set_count(live) < 2 ||
        !set_is_empty(unaware) || !is_intact(state)) {
        suspend_stability(self, state);
        return;
    }

    self->stable_leader = NODE_NONE;
    begin_phase(self, state, LEADER_RESIGNED);
}

void liveness_checker_event(struct monitor *monitor, const struct event *event) {
    struct liveness_checker *self = &monitor->liveness;
    const struct state *state = &monitor->state;
    switch (event->kind) {
    case EVENT_COMMAND:
        on_command(self, state, &event->command);
        break;
    case EVENT_START:
        begin_phase(self, state, ANY_DISTURBANCE);
        break;
    case EVENT_STOP:
        on_stop(self, state, event->node);
        break;
    case EVENT_PAUSE:
    case EVENT_RESUME:
        self->drained_us =
            time_max(self->drained_us, event->t_us); /* its messages wait meanwhile */
        suspend_stability(self, state);
        break;
    case EVENT_LEASE:
        on_lease(monitor, event);
        break;
    case EVENT_ROLE:
        if (event->reason == REASON_RESIGNED)
            on_resign(self, state, event->node);
        else if (event->node == self->stable_leader && event->role == ROLE_FOLLOWER)
            report_lost_leader(monitor, event->node, " was deposed");
        break;
    case EVENT_MEMBERSHIP:
        if (state->elect.policy != QUORUM_ACTIVE)
            break; /* membership then does not affect the quorum */
        /* The leader could not renew while a removal that restores its quorum was queued, so the
         * rest of its lease proves nothing.  That does not apply if the leader is still steady,
         * nor to an event at the very time of a crash, which on_stop() has judged. */
        if (self->stable_leader == NODE_NONE && state->now_us != self->crash_us)
            self->is_stability_suspended = true;
        begin_membership_phase(self, state);
        break;
    default:
        break;
    }

    /* L1 (recovery) is met once the group agrees on one of its nodes; then L3 (stability) applies.
     */
    if (self->deadline_us != TIME_NEVER && !self->is_partial_partition) {
        /* While agreement is awaited any message may bring it, so the monitor must skip none. */
        self->idle_until_us = TIME_PAST;
        if (set_is_empty(state->availability.leaders))
            return;

        /* `leader` may be NODE_NONE, which is in no set. */
        const struct node_set group = quorum_group(state);
        const uint8_t leader = state_agreed_leader(state, group, state->now_us);
        if (!set_has(group, leader))
            return;

        self->agreed_leader = leader;
        self->deadline_us = TIME_NEVER;
        if (!self->is_stability_suspended && is_intact(state))
            self->stable_leader = leader;
    }

    /* Until the next deadline, the monitor need not call this judge for messages or for time. */
    const int64_t lease_us = self->stable_leader == NODE_NONE
                                 ? TIME_NEVER
                                 : state->node[self->stable_leader].lease_until_us;
    const int64_t recovery_us = time_min(self->deadline_us, next_limit_check_us(self));
    self->idle_until_us = time_min(lease_us, time_min(recovery_us, self->start_deadline_us));
}
