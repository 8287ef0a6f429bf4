/* Checks the liveness of the built-in election, unless its timers violate an inequality.  See
 * election/timers.h for the symbols.
 *
 * Each disturbance (a command, start, stop or membership change) begins a phase.  A phase is
 * checked only if no link has a fault, all clocks are within rho, and a quorum is running and
 * connected.
 *
 * Recovery: with clean partitions or none, the group with the quorum agrees on a leader within
 * L+P+max(E+4R, 2H+2R).  The bound is P+E+3R after an agreed leader crashes, and 3R after a leader
 * that all nodes follow resigns.  The quorum `active` adds L per queued membership change and P+H+R
 * for a joining node.  Time counts from the arrival of the last delayed message.  Under a partial
 * partition, some node must become leader within the longer bound and stay leader, but need not
 * serve every node.  Heartbeats are always lost there, so this requires L >= 2H+R.  With `recover`,
 * a node of the quorum must also lead within that time of the disturbance, and no bound is shorter.
 *
 * First election: if all nodes start together undisturbed, a lease is granted within 2R + N*D.
 *
 * Stability: revivals and follower crashes neither depose the leader nor let its lease expire.  A
 * crash can lose one heartbeat, so the check is suspended until the next renewal if L < 2H+R, after
 * a second crash within L, and after any other fault.
 */
#include "core/checker/liveness_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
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
    const struct cluster_config *cluster = &monitor->header.cluster;
    const struct timers *timers = &cluster->timers;
    const bool is_enabled =
        monitor->header.subject->has_known_rules &&
        property_applies(PROPERTY_RECOVERY, monitor->header.subject, cluster->policy) &&
        timers_first_violation(timers) == INEQUALITY_COUNT;
    monitor->liveness = (struct liveness_checker){
        .is_enabled = is_enabled,
        .agreed_leader = NODE_NONE,
        .stable_leader = NODE_NONE,
        .recovery_deadline_us = TIME_NEVER,
        .recover_us = monitor->header.programs.recover_us,
        .leader_due_us = TIME_NEVER,
        .first_election_deadline_us =
            is_enabled ? 2 * timers->round_us + cluster->node_count * timers->stagger_us
                       : TIME_NEVER,
        .drained_us = TIME_DISTANT_PAST,
        .last_crash_us = TIME_DISTANT_PAST,
    };
}

/* Returns the running nodes of the group that has a quorum, or the empty set.  Requires clean
 * partitions, so that a node's neighbours are its whole group. */
static struct node_set quorum_group(const struct state *state) {
    const struct node_set running = state_running(state);
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (!set_has(running, i))
            continue;
        const struct node_set group = set_intersect(cuts_two_way_peers(&state->cuts, i), running);
        if (state_is_quorum(state, group))
            return group;
    }

    return SET_EMPTY;
}

/* Returns the nodes that follow `leader`, including itself while its lease is valid. */
static struct node_set followers_of(const struct state *state, uint8_t leader) {
    struct node_set followers = SET_EMPTY;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (state_accepted_leader(state, i, state->now_us) == leader)
            followers = set_with(followers, i);
    }
    return followers;
}

/* Returns true if no link is cut and no node is paused.  Nodes may be down. */
static bool is_intact(const struct state *state) {
    return !cuts_any(&state->cuts) && set_equal(state_running(state), state_live(state));
}

/* Begins a new phase and, if it can be checked, sets the recovery deadline.  `cause` selects the
 * bound. */
static void begin_phase(struct liveness_checker *self, const struct state *state,
                        enum disturbance cause) {
    const struct timers *timers = &state->cluster.timers;
    /* Under a partial partition, the leader must be stable only within one phase. */
    if (self->is_partial_partition)
        self->stable_leader = NODE_NONE;
    self->is_partial_partition = false;
    self->agreed_leader = NODE_NONE;
    self->recovery_deadline_us = TIME_NEVER;

    /* No leader is required while messages are delayed or lost, a clock exceeds rho, or no quorum
     * is connected. */
    if (state->link_faults != 0)
        return;

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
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

    /* Queued membership changes are applied one at a time, with a delay between them. */
    if (state->cluster.policy == QUORUM_ACTIVE) {
        const int changes = set_count(state->joining) + set_count(state->leaving);
        self->bound_us += changes * timers_membership_delay_us(timers);
        if (!set_is_empty(state->joining))
            self->bound_us += timers_join_delay_us(timers);
    }

    /* Messages sent during the fault may still be in flight. */
    if (self->drained_us > state->now_us)
        self->bound_us += self->drained_us - state->now_us;
    self->bound_us = time_max(self->bound_us, self->recover_us);
    self->recovery_deadline_us = state->now_us + self->bound_us;
    if (self->recover_us > 0)
        self->leader_due_us = state->now_us + self->recover_us;
}

static int64_t next_limit_check_us(const struct liveness_checker *self) {
    return self->recovery_deadline_us != TIME_NEVER ? self->leader_due_us : TIME_NEVER;
}

/* Checks `recover`.  A lease may predate the fault, so it counts only until it expires. */
static void check_recover_limit(struct monitor *monitor) {
    struct liveness_checker *self = &monitor->liveness;
    const struct state *state = &monitor->state;

    while (violations_check_deadline(&monitor->found, next_limit_check_us(self))) {
        const uint8_t leader = state_leader(state, self->leader_due_us);
        if (set_has(self->is_partial_partition ? state_running(state) : quorum_group(state),
                    leader)) {
            self->leader_due_us =
                time_max(state->node[leader].lease_until_us, self->leader_due_us + 1);
            continue;
        }

        self->bound_us = self->recover_us;
        self->recovery_deadline_us = TIME_NEVER;
        violations_add_overdue(&monitor->found, self->leader_due_us, PROPERTY_RECOVERY,
                               "a quorum is connected, but has no leader within %s",
                               short_time(self->recover_us).data);
    }
}

/* A membership change begins a phase, but does not restart `recover`. */
static void begin_membership_phase(struct liveness_checker *self, const struct state *state) {
    const int64_t due_us = next_limit_check_us(self);
    begin_phase(self, state, ANY_DISTURBANCE);
    self->leader_due_us = time_min(self->leader_due_us, due_us);
}

/* Begins a phase after a fault began or ended.  The current lease may predate that, so the
 * stability check is suspended until it is renewed. */
static void suspend_stability(struct liveness_checker *self, const struct state *state) {
    self->stable_leader = NODE_NONE;
    self->is_stability_suspended = true;
    begin_phase(self, state, ANY_DISTURBANCE);
}

/* Returns the property that is violated if the stable leader stops leading. */
static enum property lost_leader_property(const struct liveness_checker *self) {
    return self->is_partial_partition ? PROPERTY_RECOVERY : PROPERTY_STABILITY;
}

/* Completes the violation text and prevents a second report. */
static void finish_lost_leader_report(struct liveness_checker *self, struct text *text) {
    text_appendf(text, " although %s",
                 self->is_partial_partition
                     ? "nothing disturbed the ring and a quorum is connected both ways"
                     : "nothing but revivals and kills of followers disturbed the ring");
    self->stable_leader = NODE_NONE;
}

/* Reports the loss of the stable leader.  `suffix` follows the name of `node` in the text. */
static void report_lost_leader(struct monitor *monitor, uint8_t node, const char *suffix) {
    struct text text = violations_add(&monitor->found, lost_leader_property(&monitor->liveness),
                                      "%s%s", node_name(node), suffix);
    finish_lost_leader_report(&monitor->liveness, &text);
}

void liveness_checker_handle_time(struct monitor *monitor) {
    struct liveness_checker *self = &monitor->liveness;
    struct violations *found = &monitor->found;
    check_recover_limit(monitor);

    const int64_t deadline_us = self->recovery_deadline_us;
    if (violations_check_deadline(found, deadline_us)) {
        const struct short_text bound = short_time(self->bound_us);
        /* Agreement is not required under a partial partition, but the leader at the deadline must
         * remain leader. */
        if (self->is_partial_partition)
            self->stable_leader = state_leader(&monitor->state, deadline_us);

        self->recovery_deadline_us = TIME_NEVER;
        if (!self->is_partial_partition) {
            violations_add_overdue(
                found, deadline_us, PROPERTY_RECOVERY,
                "%s have had a quorum and no fault for %s, but do not agree on a leader",
                short_set(quorum_group(&monitor->state)).data, bound.data);
        } else if (self->stable_leader == NODE_NONE) {
            violations_add_overdue(found, deadline_us, PROPERTY_RECOVERY,
                                   "some nodes have had a quorum and no fault for %s and reach "
                                   "each other both ways, but nobody leads",
                                   bound.data);
        }
    }

    if (violations_check_deadline(found, self->first_election_deadline_us)) {
        violations_add_overdue(found, self->first_election_deadline_us, PROPERTY_FIRST_ELECTION,
                               "nobody leads %s after the common start",
                               short_time(self->first_election_deadline_us).data);
        self->first_election_deadline_us = TIME_NEVER;
    }

    if (self->stable_leader == NODE_NONE)
        return;

    const int64_t lease_us = monitor->state.node[self->stable_leader].lease_until_us;
    if (violations_check_deadline(found, lease_us)) {
        struct text text =
            violations_add_overdue(found, lease_us, lost_leader_property(self),
                                   "%s's lease expired", node_name(self->stable_leader));
        finish_lost_leader_report(self, &text);
    }
}

/* Any disturbing command cancels the first election check.  One that changes links or clocks also
 * begins a phase. */
static void on_command(struct liveness_checker *self, const struct state *state,
                       const struct command *command) {
    const enum command_kind kind = command->kind;
    if (!command_disturbs(command))
        return;

    self->first_election_deadline_us = TIME_NEVER;

    /* These are handled at the stop, start or role change that follows. */
    if (command_kills(kind) || kind == COMMAND_REVIVE || kind == COMMAND_RESIGN)
        return;
    /* After a link fault, a message may still be late by the longest delay, up to four hops of
     * `reorder`, and its own hop. */
    if (self->has_link_faults)
        self->drained_us = state->now_us + self->max_delay_us + 5 * state->cluster.timers.hop_us;
    if (kind == COMMAND_DELAY)
        self->max_delay_us = time_max(self->max_delay_us, command->delay_us);

    self->has_link_faults = state->link_faults != 0;
    suspend_stability(self, state);
}

/* Begins a phase after a crash, and decides whether the stable leader must still lead. */
static void on_stop(struct liveness_checker *self, const struct state *state, uint8_t node) {
    const struct timers *timers = &state->cluster.timers;
    /* A crashed node may lose the heartbeat that it was to forward.  The default lease survives one
     * lost heartbeat, but not two within L. */
    const bool is_second_crash = self->last_crash_us != TIME_DISTANT_PAST &&
                                 state->now_us - self->last_crash_us < timers->lease_us;
    if (is_second_crash || !timers_tolerate_lost_heartbeat(timers))
        self->is_stability_suspended = true;

    self->last_crash_us = state->now_us;

    /* A revived node cannot vote for one vote timeout, so only followers can renew the lease. */
    const struct node_set voters =
        set_intersect(followers_of(state, self->stable_leader), state_running(state));
    if (self->stable_leader == node || self->is_stability_suspended ||
        !state_is_quorum(state, voters))
        self->stable_leader = NODE_NONE;
    begin_phase(self, state, self->agreed_leader == node ? LEADER_CRASHED : ANY_DISTURBANCE);
}

/* A lease completes the first election and may resume the stability check.  It is a violation if
 * another node is the stable leader. */
static void on_lease(struct monitor *monitor, const struct event *event) {
    struct liveness_checker *self = &monitor->liveness;
    self->first_election_deadline_us = TIME_NEVER;
    /* Resume only on a lease of the agreed leader, after all delayed messages have arrived. */
    if (self->is_stability_suspended && self->agreed_leader == event->node &&
        event->t_us >= self->drained_us) {
        /* The ring works again if the heartbeat took at most one round.  Then L - R of the lease
         * remains, give or take the leader's clock drift. */
        const struct timers *timers = &monitor->state.cluster.timers;
        /* 2 * L * rho, rounded up. */
        const int64_t slack_us = 2 * (timers->lease_us / 1000 * timers->drift_ppm / 1000 + 1);
        self->is_stability_suspended =
            event->lease_until_us - event->t_us < timers->lease_us - timers->round_us - slack_us;
        if (!self->is_stability_suspended && is_intact(&monitor->state))
            self->stable_leader = self->agreed_leader;
    }

    if (self->stable_leader != NODE_NONE && self->stable_leader != event->node)
        report_lost_leader(monitor, event->node,
                           text_temp(" leads instead of %s", node_name(self->stable_leader)));
}

/* Begins a phase after a resignation.  The short handover bound applies only if another node is up
 * and every live node receives the resignation promptly; otherwise it counts as a fault. */
static void on_resign(struct liveness_checker *self, const struct state *state, uint8_t leader) {
    const struct node_set live = state_live(state);
    const struct node_set unaware =
        set_minus(set_without(live, leader), followers_of(state, leader));

    /* After late acknowledgements, a node waits longer than TH before it skips a failed node. */
    const bool may_skip_late =
        self->drained_us != TIME_DISTANT_PAST && set_count(live) < state->cluster.node_count;
    if (self->is_stability_suspended || may_skip_late || set_count(live) < 2 ||
        !set_is_empty(unaware) || !is_intact(state)) {
        suspend_stability(self, state);
        return;
    }

    self->stable_leader = NODE_NONE;
    begin_phase(self, state, LEADER_RESIGNED);
}

void liveness_checker_handle_event(struct monitor *monitor, const struct event *event) {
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
            /* The node's messages queue up during a pause. */
            time_max(self->drained_us, event->t_us);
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
        if (state->cluster.policy != QUORUM_ACTIVE)
            break; /* membership does not affect the quorum */
        /* The leader could not renew while the removal that restores its quorum was queued, so its
         * remaining lease proves nothing.  This does not apply to a stable leader, nor at the
         * instant of a crash, which on_stop() handles. */
        if (self->stable_leader == NODE_NONE && state->now_us != self->last_crash_us)
            self->is_stability_suspended = true;
        begin_membership_phase(self, state);
        break;
    default:
        break;
    }

    /* Recovery is complete once the group agrees on one of its nodes; then stability applies. */
    if (self->recovery_deadline_us != TIME_NEVER && !self->is_partial_partition) {
        /* Any message may complete the agreement, so the monitor must not skip any. */
        self->idle_until_us = TIME_DISTANT_PAST;
        if (set_is_empty(state->availability.leaders))
            return;

        const struct node_set group = quorum_group(state);
        const uint8_t leader = state_agreed_leader(state, group, state->now_us);
        if (!set_has(group, leader))
            return;

        self->agreed_leader = leader;
        self->recovery_deadline_us = TIME_NEVER;
        if (!self->is_stability_suspended && is_intact(state))
            self->stable_leader = leader;
    }

    /* The monitor can skip messages and time checks until the next deadline. */
    const int64_t lease_us = self->stable_leader == NODE_NONE
                                 ? TIME_NEVER
                                 : state->node[self->stable_leader].lease_until_us;
    const int64_t recovery_us = time_min(self->recovery_deadline_us, next_limit_check_us(self));
    self->idle_until_us =
        time_min(lease_us, time_min(recovery_us, self->first_election_deadline_us));
}
