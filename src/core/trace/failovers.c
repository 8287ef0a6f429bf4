/* Detects failovers and determines when each began. */
#include "core/trace/failovers.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"

/* Starts tracking `leader`.  Links that are already cut do not count as faults on it. */
static void track_new_leader(struct failovers *self, uint8_t leader) {
    self->leader = leader;
    self->lost_us = TIME_DISTANT_PAST;
    self->fault_start_us = TIME_DISTANT_PAST;
    self->fault_end_us = TIME_DISTANT_PAST;
    self->is_shutting_down = false;
    self->took_over_us = TIME_DISTANT_PAST;
    self->is_repaired = false;
    for (int i = 0; i < NODES_MAX; i++)
        self->cut_us[i] = TIME_DISTANT_PAST;
}

void failovers_init(struct failovers *self, bool is_multi_primary) {
    *self = (struct failovers){ .is_multi_primary = is_multi_primary,
                                .first_leader = NODE_NONE,
                                .last_command_us = TIME_DISTANT_PAST };
    track_new_leader(self, NODE_NONE);
}

static struct node_set cut_from(const struct state *state, uint8_t node) {
    return set_minus(set_all(state->cluster.node_count), cuts_two_way_peers(&state->cuts, node));
}

/* Returns true if a link of the leader was cut after its election and is still cut. */
static bool has_new_cut(const struct failovers *self) {
    for (uint8_t i = 0; i < NODES_MAX && !set_is_empty(self->cut_peers); i++) {
        if (self->cut_us[i] != TIME_DISTANT_PAST)
            return true;
    }
    return false;
}

/* The built-in election forwards messages around the ring, so a path is enough; other subjects need
 * direct links. */
static bool reaches_majority(const struct state *state, uint8_t node) {
    const struct node_set reached =
        state->subject->has_known_rules
            ? cuts_group(&state->cuts, set_all(state->cluster.node_count), node)
            : cuts_two_way_peers(&state->cuts, node);
    return state_is_majority(state, reached);
}

/* Returns true if a fault currently prevents the leader from working.  Being stopped by a peer is a
 * reaction to a fault, not a fault. */
static bool leader_has_fault(const struct failovers *self, const struct state *state) {
    const struct state_node *node = &state->node[self->leader];
    if ((!node->live && node->stop_cause != STOP_BY_PEER) || node->paused || node->is_restarting ||
        self->is_shutting_down)
        return true;
    if (set_has(state_stuck_disks(state), self->leader))
        return true;
    if (set_has(self->obstructed, self->leader) && !set_is_empty(state->obstructed))
        return true;
    return has_new_cut(self) && !reaches_majority(state, self->leader);
}

/* A fault counts as the cause while it lasts and for one election afterwards, because it may have
 * triggered that election. */
static bool is_within_fault(const struct failovers *self, const struct state *state, int64_t t_us) {
    if (self->fault_start_us == TIME_DISTANT_PAST)
        return false;
    return t_us <= time_plus(self->fault_end_us, state->cluster.timers.vote_timeout_us);
}

/* Records a fault on the leader, unless one is ongoing or leadership is already lost. */
static void record_fault(struct failovers *self, int64_t t_us) {
    if (self->fault_end_us == TIME_NEVER || self->lost_us != TIME_DISTANT_PAST)
        return;
    self->fault_start_us = t_us;
    self->fault_end_us = TIME_NEVER;
}

static enum fault_effect effect_on_leader(const struct state *state, const struct command *command,
                                          uint8_t leader) {
    const struct subject_trace *hooks = subject_trace_of(state->subject);
    if (command->kind == COMMAND_CUSTOM && hooks->effect_on_leader != NULL)
        return hooks->effect_on_leader(state, command, leader);

    const bool leaves = command->kind == COMMAND_SHUTDOWN || command->kind == COMMAND_RESIGN;
    return leaves && set_has(command->nodes, leader) ? FAULT_EFFECT_HIT : FAULT_EFFECT_NONE;
}

/* An obstruction may be harmless, so measure from a later fault that definitely affects the
 * leader. */
static void prefer_definite_fault(struct failovers *self, const struct state *state,
                                  const struct command *command) {
    const bool stops = command_kills(command->kind) || command->kind == COMMAND_PAUSE ||
                       command->kind == COMMAND_SHUTDOWN;
    const bool is_definite =
        stops ? set_has(command->nodes, self->leader)
              : command_has_trait(command, CUTS_LINKS) && !reaches_majority(state, self->leader);
    if (!is_definite || !set_has(self->obstructed, self->leader) ||
        self->lost_us != TIME_DISTANT_PAST)
        return;

    self->obstructed = SET_EMPTY;
    self->fault_end_us = time_min(self->fault_end_us, state->now_us);
}

void failovers_handle_command(struct failovers *self, const struct state *state,
                              const struct command *command) {
    if (self->leader == NODE_NONE || self->is_multi_primary)
        return;

    if (command_disturbs(command))
        self->last_command_us = state->now_us;
    if (command_is_fault(command))
        self->took_over_us = TIME_DISTANT_PAST;
    self->is_repaired |= command_is_repair(command) && self->lost_us == TIME_DISTANT_PAST;

    const struct node_set cut = cut_from(state, self->leader);
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (!set_has(cut, i))
            self->cut_us[i] = TIME_DISTANT_PAST;
        else if (!set_has(self->cut_peers, i))
            self->cut_us[i] = state->now_us;
    }
    self->cut_peers = cut;
    prefer_definite_fault(self, state, command);

    switch (effect_on_leader(state, command, self->leader)) {
    case FAULT_EFFECT_HIT:
        record_fault(self, state->now_us);
        self->is_shutting_down |= command->kind == COMMAND_SHUTDOWN;
        break;
    case FAULT_EFFECT_OBSTRUCT:
        self->obstructed = set_of(self->leader);
        break;
    case FAULT_EFFECT_CLEAR:
        self->obstructed = SET_EMPTY;
        break;
    case FAULT_EFFECT_NONE:
        break;
    }
}

void failovers_handle_wipe(struct failovers *self, const struct state *state, uint8_t node,
                           int64_t t_us) {
    if (self->leader != NODE_NONE && set_has(state->voters.by_status[VOTER_STATUS_STORE], node))
        record_fault(self, t_us);
}

/* Returns true if `one` should be reported as the run's failover time rather than `other`. */
static bool outranks(const struct failover *one, const struct failover *other) {
    if (one->is_caused_by_fault != other->is_caused_by_fault)
        return one->is_caused_by_fault;
    return one->length_us > other->length_us;
}

/* Returns true if the most recent fault cut a link of the leader by lost_us.  Ignores a cut that
 * separates the other node from the majority, and the built-in election, which routes around
 * cuts. */
static bool is_caused_by_last_cut(const struct failovers *self, const struct state *state,
                                  int64_t lost_us) {
    if (state->subject->has_known_rules || self->last_command_us > lost_us)
        return false;

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (self->cut_us[i] != TIME_DISTANT_PAST && self->cut_us[i] == self->last_command_us &&
            reaches_majority(state, i))
            return true;
    }

    return false;
}

/* Records that `successor` took over at t_us, unless it merely coexists with an unaffected
 * leader.  Returns true if that was a failover. */
static bool count_failover(struct failovers *self, const struct state *state, int64_t t_us,
                           uint8_t successor) {
    /* An old leader that has not yet noticed loses its leadership now. */
    const int64_t lost_us = self->lost_us != TIME_DISTANT_PAST ? self->lost_us : t_us;
    int64_t from_us = lost_us;
    bool is_caused_by_fault = true;
    if (is_within_fault(self, state, lost_us))
        from_us = self->fault_start_us;
    else if (self->cut_us[successor] != TIME_DISTANT_PAST)
        from_us = time_min(self->cut_us[successor], lost_us);
    else if (is_caused_by_last_cut(self, state, lost_us))
        from_us = self->last_command_us;
    else
        is_caused_by_fault = false;

    if (self->lost_us == TIME_DISTANT_PAST && from_us == t_us)
        return false;

    self->last = (struct failover){ from_us, t_us - from_us, is_caused_by_fault };
    if (self->count++ == 0 || outranks(&self->last, &self->longest))
        self->longest = self->last;
    return true;
}

bool failovers_is_reopened(const struct failovers *self, int64_t now_us) {
    if (self->took_over_us == TIME_DISTANT_PAST || self->lost_us == TIME_DISTANT_PAST ||
        self->has_rotating_leader)
        return false;

    const int64_t led_us = self->lost_us - self->took_over_us, vacant_us = now_us - self->lost_us;
    return vacant_us > led_us ||
           (vacant_us > 0 && led_us < self->election_timeout_us && !self->is_repaired);
}

static void extend_failover(struct failovers *self, int64_t t_us) {
    self->last.length_us = t_us - self->last.from_us;
    if (outranks(&self->last, &self->longest))
        self->longest = self->last;
}

/* Updates whether the leader has a fault and can still act. */
static void update_leader(struct failovers *self, const struct state *state, int64_t t_us,
                          struct node_set leaders) {
    const bool leads = set_has(leaders, self->leader);
    if (leads)
        self->lost_us = TIME_DISTANT_PAST;

    self->is_shutting_down &= state->node[self->leader].live;
    if (leader_has_fault(self, state))
        record_fault(self, t_us);
    else if (self->fault_end_us == TIME_NEVER)
        self->fault_end_us = t_us;

    if (!leads && self->lost_us == TIME_DISTANT_PAST)
        self->lost_us = t_us;
}

/* Returns true if the election of `elected` leaves the tracked leader and its times unchanged. */
static bool keeps_tracked_leader(const struct failovers *self, const struct state *state,
                                 uint8_t elected) {
    if (self->leader == NODE_NONE || self->lost_us != TIME_DISTANT_PAST)
        return false;

    /* A new lease does not cancel an ongoing fault. */
    const bool fault_lasts = self->fault_end_us == TIME_NEVER;
    if (elected == self->leader)
        return fault_lasts;
    return !fault_lasts && reaches_majority(state, self->leader) &&
           !reaches_majority(state, elected);
}

/* With multiple primaries there are no failovers; only the loss of the last primary counts. */
static void track_primaries(struct failovers *self, int64_t t_us, struct node_set primaries) {
    if (set_is_empty(primaries)) {
        if (self->leader != NODE_NONE && self->lost_us == TIME_DISTANT_PAST)
            self->lost_us = t_us;
        return;
    }

    if (self->leader == NODE_NONE)
        self->first_leader = set_first(primaries);
    track_new_leader(self, set_first(primaries));
}

void failovers_update(struct failovers *self, const struct state *state, int64_t t_us,
                      struct node_set leaders, struct node_set serving, uint8_t elected) {
    if (state->separated_us < t_us)
        return;

    if (self->is_multi_primary) {
        track_primaries(self, t_us, leaders);
        return;
    }

    self->election_timeout_us = state->cluster.timers.vote_timeout_us;
    const bool is_reopened = failovers_is_reopened(self, t_us);
    if (self->leader != NODE_NONE)
        update_leader(self, state, t_us, leaders);

    /* Without an election, a second leader may be left as the successor. */
    uint8_t successor = elected;
    const bool is_vacant = self->leader == NODE_NONE || self->lost_us != TIME_DISTANT_PAST;
    if (successor == NODE_NONE && is_vacant && !set_is_empty(serving))
        successor = set_first(serving);
    if (successor == NODE_NONE || keeps_tracked_leader(self, state, successor))
        return;

    /* The end of a split brain, in which one of two leaders remains, is not a failover. */
    const bool remains = elected == NODE_NONE && self->lost_us == t_us;
    bool ends_failover = is_reopened;
    if (is_reopened)
        extend_failover(self, t_us);
    else if (self->leader != NODE_NONE && successor != self->leader && !remains)
        ends_failover = count_failover(self, state, t_us, successor);

    if (self->leader == NODE_NONE)
        self->first_leader = successor;
    track_new_leader(self, successor);
    self->cut_peers = cut_from(state, successor);
    if (ends_failover)
        self->took_over_us = t_us;

    /* A remaining leader in a minority needs a successor from now on. */
    for (uint8_t i = 0; i < state->cluster.node_count && elected == NODE_NONE; i++) {
        if (set_has(self->cut_peers, i))
            self->cut_us[i] = t_us;
    }

    if (leader_has_fault(self, state))
        record_fault(self, t_us);
}

int64_t failovers_pending_since_us(const struct failovers *self) {
    if (self->fault_start_us != TIME_DISTANT_PAST && self->fault_end_us >= self->lost_us &&
        (self->fault_end_us == TIME_NEVER || self->lost_us != TIME_DISTANT_PAST))
        return self->fault_start_us;
    return self->lost_us;
}
