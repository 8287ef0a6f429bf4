/* Checks stability from what nodes report: a leader that reaches a majority stays leader.
 *
 * The nodes' timers are unknown, and a fault can depose a correct leader long after it has ended.
 * The property is therefore enforced only while the leader has supporters: a majority, including
 * itself, that no fault affects any more.
 *
 * A follower is settled once it has received two heartbeats since the last fault of itself, the
 * leader or their link.  The first restarts its timer, and by the second its reply has reached the
 * leader.  A heartbeat is any message from the leader that is not a reply to that follower.  If no
 * heartbeats are visible, a fixed time is used instead.
 *
 * A message from an unsettled node is tainted: it may be a legitimate vote or pre-vote that its
 * receiver uses much later.  The settled nodes become supporters when no tainted message is in
 * flight, and every node that received one has since settled or is down.
 *
 * After that, only a fault removes a supporter; its program's behaviour does not.  The remaining
 * nodes are too few to win a pre-vote.
 *
 * A constant delay is not a fault if the observed timers tolerate it.  A change of delay is a
 * fault, because it leaves a gap between two heartbeats.
 *
 * A longer delay justifies timeouts, but nothing else.  Even a leader without supporters must not
 * be deposed merely because it or a follower receives a message while no later term exists.
 * Typically such a message is a late reply from the election that it has just won.
 *
 * A vote-only node need not know the leader: it supports any leader that reaches it.  If only such
 * nodes vote, a competing candidate may decide by its own clock that the lease has expired, so all
 * clocks matter.
 */
#include "core/checker/stability_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/checker/monitor.h"
#include "core/checker/observed_timers.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

enum {
    SETTLING_HEARTBEATS = 2,
    SETTLING_HOPS = 200,     /* for a follower that gets no heartbeats */
    ROUND_TRIP_HOPS = 3,     /* a round trip plus a margin */
    TIMEOUT_WAKEUPS_MIN = 2, /* minimum timer expiries before a leader's check-quorum can fail */
};

void stability_checker_init(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    *self = (struct stability_checker){ .leader = NODE_NONE,
                                        .replying_to = NODE_NONE,
                                        .disruptor = NODE_NONE,
                                        .tainted_until_us = TIME_DISTANT_PAST };
    for (uint8_t i = 0; i < NODES_MAX; i++)
        self->node[i].fault_free_since_us = self->node[i].received_us = TIME_DISTANT_PAST;
}

static bool is_polled(const struct monitor *monitor) {
    return monitor->state.subject->is_polled;
}

static int64_t round_trip_us(const struct monitor *monitor) {
    return ROUND_TRIP_HOPS * monitor->state.cluster.timers.hop_us;
}

/* Returns what `delay` adds to a round trip between this node and the leader. */
static int64_t delay_to_leader_us(const struct monitor *monitor, uint8_t node_id) {
    const uint8_t leader = monitor->stability.leader;
    if (leader == NODE_NONE || node_id == leader)
        return 0;
    return monitor->state.delay_us[leader][node_id] + monitor->state.delay_us[node_id][leader];
}

/* ---- faults ---- */

static void taint_messages(struct stability_checker_node *node) {
    node->tainted_count = node->in_flight_count;
    node->last_tainted_id = node->last_id;
}

/* Restarts a node's settling period. */
static void unsettle(struct monitor *monitor, uint8_t node_id) {
    struct stability_checker_node *node = &monitor->stability.node[node_id];
    node->is_settled = false;
    node->fault_free_since_us = monitor->state.now_us;
    node->heartbeat_count = 0;
    node->heartbeat_id = 0;
    if (!set_has(monitor->stability.supporters, node_id))
        taint_messages(node);
}

/* Records a fault that may affect any node. */
static void disturb_all(struct monitor *monitor) {
    monitor->stability.supporters = SET_EMPTY;
    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++)
        unsettle(monitor, i);
}

/* Records a fault of a node or of its link to the leader. */
static void disturb(struct monitor *monitor, uint8_t node_id) {
    struct stability_checker *self = &monitor->stability;
    if (node_id == self->leader) {
        disturb_all(monitor);
        return;
    }

    self->supporters = set_without(self->supporters, node_id);
    if (!state_is_majority(&monitor->state, self->supporters))
        self->supporters = SET_EMPTY;
    unsettle(monitor, node_id);
}

static bool has_accurate_clock(const struct state *state, uint8_t node_id) {
    return state_drift_is_allowed(state, node_id) && state->clock_offset_us[node_id] == 0;
}

/* Returns true if the node is running, with a working disk and an accurate clock. */
static bool is_healthy(const struct monitor *monitor, uint8_t node_id) {
    const struct state *state = &monitor->state;
    const struct stability_checker *self = &monitor->stability;
    return state->node[node_id].live && !state->node[node_id].paused &&
           !set_has(self->bad_disks, node_id) && !set_has(self->unresponsive, node_id) &&
           !state->node[node_id].is_restarting && has_accurate_clock(state, node_id);
}

/* Returns true if the node is healthy and its link to the leader is at worst slow. */
static bool is_connected(const struct monitor *monitor, uint8_t node_id) {
    const struct state *state = &monitor->state;
    const uint8_t leader = monitor->stability.leader;
    if (!is_healthy(monitor, node_id))
        return false;

    if (leader == NODE_NONE || node_id == leader)
        return true;

    return !set_has(state->obstructed, node_id) && !set_has(state->obstructed, leader) &&
           state_link_is_reliable(state, leader, node_id) &&
           state_link_is_reliable(state, node_id, leader);
}

/* Returns true if the node is connected, with a delay that the timers tolerate. */
static bool is_fault_free(const struct monitor *monitor, uint8_t node_id) {
    const int64_t delay_us = delay_to_leader_us(monitor, node_id);
    const int64_t hops_us = 2 * monitor->state.cluster.timers.hop_us;

    return is_connected(monitor, node_id) &&
           (delay_us == 0 ||
            observed_timers_tolerate_round_trip(&monitor->stability.timers, delay_us + hops_us));
}

static struct node_set nodes_where(const struct monitor *monitor,
                                   bool (*predicate)(const struct monitor *monitor,
                                                     uint8_t node_id)) {
    struct node_set nodes = SET_EMPTY;
    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (predicate(monitor, i))
            nodes = set_with(nodes, i);
    }

    return nodes;
}

/* Disturbs each node that has a fault, or had one until this event. */
static void track_faults(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    const struct node_set before = self->faulty;
    self->faulty = SET_EMPTY;

    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (!is_fault_free(monitor, i))
            self->faulty = set_with(self->faulty, i);

        const int64_t delay_us = delay_to_leader_us(monitor, i);
        if (set_has(set_union(before, self->faulty), i) || delay_us != self->node[i].delay_us)
            disturb(monitor, i);
        self->node[i].delay_us = delay_us;

        if (!has_accurate_clock(&monitor->state, i) && self->leader != NODE_NONE &&
            !set_has(self->voters, self->leader))
            disturb_all(monitor);
    }
}

static void on_command(struct monitor *monitor, const struct command *command) {
    struct stability_checker *self = &monitor->stability;
    const bool targets_leader = self->leader == NODE_NONE || set_has(command->nodes, self->leader);
    if (command_disturbs(command))
        self->last_command_us = monitor->state.now_us;

    if (command->kind == COMMAND_DISK) {
        self->bad_disks = command_is_fault(command) ? set_union(self->bad_disks, command->nodes)
                                                    : set_minus(self->bad_disks, command->nodes);
    } else if (command_info_of(command)->shape == SHAPE_PAIR) {
        /* A one-shot fault on the link between two nodes, which leaves no trace in the state. */
        disturb(monitor, command->from);
        disturb(monitor, command->to);
    } else if (command->kind == COMMAND_SHUTDOWN) {
        self->unresponsive = set_union(self->unresponsive, command->nodes);
    } else if (command->kind == COMMAND_TELL ||
               (command->kind == COMMAND_RESIGN && targets_leader)) {
        /* We know neither what a message means nor when a program will act on it. */
        self->is_exempt = true;
        disturb_all(monitor);
    }
}

/* ---- messages ---- */

/* Returns true if a message that the node sends now is untainted. */
static bool is_trusted(const struct stability_checker *self, uint8_t node_id) {
    if (node_id == self->leader)
        return !self->is_exempt;
    return self->node[node_id].is_settled || set_has(self->supporters, node_id);
}

static void on_send(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    struct stability_checker_node *sender = &self->node[event->from],
                                  *receiver = &self->node[event->to];
    sender->in_flight_count++;
    sender->last_id = event->id;
    sender->is_passive_follower &= sender->received_us == event->t_us;
    if (!is_trusted(self, event->from))
        taint_messages(sender);
    if (event->from != self->leader || event->to == self->replying_to)
        return;

    receiver->gets_heartbeats = true;
    const int64_t min_gap_us =
        round_trip_us(monitor) + monitor->state.delay_us[event->to][event->from];
    const bool is_next =
        receiver->heartbeat_count == 0 || event->t_us >= receiver->heartbeat_us + min_gap_us;
    if (receiver->heartbeat_id == 0 && is_next) {
        receiver->heartbeat_id = event->id;
        receiver->heartbeat_us = event->t_us;
    }
}

static void on_arrival(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    struct stability_checker_node *sender = &self->node[event->from],
                                  *receiver = &self->node[event->to];
    const bool is_tainted = event->id <= sender->last_tainted_id && sender->tainted_count > 0;
    sender->in_flight_count -= sender->in_flight_count > 0;
    sender->tainted_count -= is_tainted;

    if (event->kind == EVENT_DROP) {
        if (event->from == self->leader || event->to == self->leader)
            disturb(monitor, event->from == self->leader ? event->to : event->from);
        return;
    }

    receiver->last_sender = event->from;
    receiver->received_us = event->t_us;
    if (event->to == self->leader)
        self->replying_to = event->from;
    if (is_tainted) {
        self->tainted_until_us = time_max(
            self->tainted_until_us, event->t_us + round_trip_us(monitor) + receiver->delay_us);
        receiver->may_hold_votes |= !receiver->is_settled;
    }

    if (event->id == receiver->heartbeat_id) {
        receiver->heartbeat_id = 0;
        receiver->heartbeat_count++;
    }
}

/* ---- supporters ---- */

/* Starts tracking the current leader, if it has changed. */
static void track_leader(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    const struct state *state = &monitor->state;
    const uint8_t leader = state_leader(state, state->now_us);
    if (leader == self->leader)
        return;

    /* A message injected while there was no leader exempts the next leader. */
    if (self->leader != NODE_NONE && !set_has(state_claimants(state), self->leader))
        self->is_exempt = false;

    self->leader = leader;
    self->replying_to = self->disruptor = NODE_NONE;
    self->elected_us = state->now_us;
    self->timer_expiries = 0;
    disturb_all(monitor);
    for (uint8_t i = 0; i < state->cluster.node_count; i++)
        self->node[i].gets_heartbeats = self->node[i].is_passive_follower = false;
}

/* Returns true if the node follows the leader in its term, as far as its reports show. */
static bool follows_leader(const struct monitor *monitor, uint8_t node_id) {
    const uint8_t leader = monitor->stability.leader;
    const struct state_node *node = &monitor->state.node[node_id];
    const struct node_set *by_status = monitor->state.voters.by_status;
    const bool only_votes =
        set_has(set_union(by_status[VOTER_STATUS_STORE], by_status[VOTER_STATUS_WITNESS]), node_id);
    const bool reports_no_leader =
        node->reports_no_leader || (only_votes && node->follows == NODE_NONE);

    return node->role == ROLE_FOLLOWER && (reports_no_leader || node->follows == leader) &&
           !term_is_newer(node->term, monitor->state.node[leader].term);
}

/* Returns true if a follower has been fault-free for long enough. */
static bool has_settled(const struct monitor *monitor, const struct stability_checker_node *node) {
    const struct state *state = &monitor->state;
    if (node->gets_heartbeats || node->delay_us > 0)
        return node->heartbeat_count >= SETTLING_HEARTBEATS;

    /* For polled nodes, vote_timeout_us is the time that a failover may take. */
    const struct timers *timers = &state->cluster.timers;
    const int64_t needed_us = is_polled(monitor)
                                  ? timers->vote_timeout_us
                                  : time_max(SETTLING_HOPS * timers->hop_us, US_PER_S);
    return node->fault_free_since_us == TIME_DISTANT_PAST ||
           state->now_us >= node->fault_free_since_us + needed_us;
}

/* Updates is_settled of each node.  Returns the settled nodes and the leader. */
static struct node_set update_settled(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    struct node_set settled = set_of(self->leader);

    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        struct stability_checker_node *node = &self->node[i];
        if (i == self->leader || !is_fault_free(monitor, i))
            continue;

        if (!follows_leader(monitor, i)) {
            /* A message that it has just received may be the cause. */
            node->may_hold_votes |= node->is_settled;
            unsettle(monitor, i);
        } else if (node->is_settled || has_settled(monitor, node)) {
            node->is_settled = true;
            node->may_hold_votes = false;
            settled = set_with(settled, i);
        }
    }

    return settled;
}

/* Returns true if a past fault may still have an effect through an unsettled node. */
static bool may_be_tainted(const struct monitor *monitor, struct node_set settled) {
    const struct stability_checker *self = &monitor->stability;
    const struct state *state = &monitor->state;
    const struct node_set rest =
        set_minus(set_intersect(state_live(state), state_voters(state)), settled);

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (self->node[i].tainted_count > 0)
            return true;
        /* Messages between polled nodes are invisible. */
        if (set_has(rest, i) && (self->node[i].may_hold_votes || is_polled(monitor)))
            return true;
    }

    return state->now_us < self->tainted_until_us;
}

/* Makes the settled nodes supporters, if they are a majority and nothing is tainted. */
static void add_supporters(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    const struct state *state = &monitor->state;
    if (self->leader == NODE_NONE || self->is_exempt || !is_healthy(monitor, self->leader))
        return;

    /* A leader that was removed from the cluster is expected to step down. */
    if (!set_has(state_participants(state), self->leader))
        return;

    const struct node_set settled = update_settled(monitor);
    if (!state_is_majority(state, settled) || may_be_tainted(monitor, settled))
        return;

    if (set_is_empty(self->supporters)) {
        self->supported_since_us = state->now_us;
        self->term = state->node[self->leader].term;
        self->absent = state_down(state);
    }

    self->supporters = set_union(self->supporters, settled);
    self->was_checked = true;
}

/* ---- a leader without supporters ---- */

/* Returns the leader and those of `eligible` that are in its term, if they are a majority and no
 * fault has begun or ended in that term.  Otherwise returns the empty set. */
static struct node_set term_majority(const struct monitor *monitor, struct node_set eligible) {
    const struct stability_checker *self = &monitor->stability;
    const struct state *state = &monitor->state;
    const struct stability_checker_node *leader = &self->node[self->leader];
    if (self->is_exempt || leader->term == TERM_NONE ||
        leader->term_since_us <= self->last_command_us)
        return SET_EMPTY;

    struct node_set voters = SET_EMPTY;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const struct stability_checker_node *node = &self->node[i];
        const bool follows = node->is_passive_follower || state->node[i].role == ROLE_FOLLOWER;
        if (set_has(eligible, i) && node->term == leader->term && (follows || i == self->leader))
            voters = set_with(voters, i);
    }

    const bool has_leader = set_has(set_intersect(voters, state_participants(state)), self->leader);
    return has_leader && state_is_majority(state, voters) ? voters : SET_EMPTY;
}

/* Called when the leader steps down on its own timer.  A late vote cannot have caused that, so its
 * voters count as supporters although they have not settled. */
static void use_voters_as_supporters(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    self->supporters = term_majority(monitor, nodes_where(monitor, is_fault_free));
    self->supported_since_us = self->node[self->leader].term_since_us;
    self->was_checked |= !set_is_empty(self->supporters);
}

/* A lease may be much shorter than an election timeout. */
static bool is_lease_expiring(const struct monitor *monitor) {
    return monitor->stability.lease_until_us <= monitor->state.now_us + round_trip_us(monitor);
}

/* Returns true if the node is handling a message that cannot justify ending the leader's term. */
static bool is_handling_harmless_message(const struct monitor *monitor, uint8_t node_id) {
    const struct stability_checker *self = &monitor->stability;
    const struct stability_checker_node *node = &self->node[node_id];
    if (node->received_us != monitor->state.now_us || is_lease_expiring(monitor))
        return false;

    /* A sender that has crashed, or waits for its disk, may not have reported its term. */
    if (!is_healthy(monitor, node->last_sender) || self->node[node->last_sender].term == TERM_NONE)
        return false;

    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (term_is_newer(self->node[i].term, self->node[self->leader].term))
            return false;
    }

    return !set_is_empty(term_majority(monitor, nodes_where(monitor, is_connected)));
}

/* Checks why the leader has stepped down into `term`. */
static void check_step_down(struct monitor *monitor, uint32_t term) {
    struct stability_checker *self = &monitor->stability;
    const struct stability_checker_node *leader = &self->node[self->leader];
    const char *name = node_name(self->leader);

    /* A program may notice on any input that its check-quorum timeout has passed. */
    const bool may_have_timed_out =
        term == leader->term && self->timer_expiries >= TIMEOUT_WAKEUPS_MIN;

    if (self->timers.node[self->leader].timer_fired) {
        if (term == leader->term)
            use_voters_as_supporters(monitor);
    } else if (!may_have_timed_out && is_handling_harmless_message(monitor, self->leader)) {
        self->was_checked = true;
        violations_add(&monitor->found, PROPERTY_STABILITY,
                       "%s stopped leading after a message from %s, although it had a majority "
                       "and no other node had a later term",
                       name, node_name(leader->last_sender));
    } else if (self->disruptor != NODE_NONE && term == self->node[self->disruptor].term) {
        self->was_checked = true;
        violations_add(&monitor->found, PROPERTY_STABILITY,
                       "%s stopped leading because its follower %s started a new term without "
                       "having timed out",
                       name, node_name(self->disruptor));
    }
}

static void track_term(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    struct stability_checker_node *node = &self->node[event->node];

    if (event->node == self->leader && event->role != ROLE_LEADER && set_is_empty(self->supporters))
        check_step_down(monitor, event->term);
    else if (node->is_passive_follower && event->role == ROLE_CANDIDATE &&
             term_is_newer(event->term, node->term) &&
             is_handling_harmless_message(monitor, event->node))
        self->disruptor = event->node;

    if (event->term != node->term) {
        node->term = event->term;
        node->term_since_us = event->t_us;
        node->is_passive_follower = false;
    }
}

/* A node that names the leader before a heartbeat can have arrived has only voted for it. */
static void on_follow(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    const uint8_t leader = self->leader;

    self->node[event->node].is_passive_follower =
        leader != NODE_NONE && event->leader == leader && event->node != leader &&
        event->term == self->node[leader].term &&
        event->t_us > self->elected_us + monitor->state.delay_us[leader][event->node];
}

static void on_alarm(struct stability_checker *self, uint8_t node_id) {
    self->node[node_id].received_us = TIME_DISTANT_PAST;
    if (node_id == self->leader) {
        self->replying_to = NODE_NONE;
        self->timer_expiries++;
    }
}

/* ---- restarted nodes ---- */

/* A node that was down when support began may have legitimately stored a later term.  Its first
 * report shows whether it did. */
static void on_role(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    if (is_polled(monitor)) {
        const bool is_unresponsive = role_is_unresponsive(event->role_name);
        self->unresponsive = is_unresponsive ? set_with(self->unresponsive, event->node)
                                             : set_without(self->unresponsive, event->node);
    }

    if (!set_has(self->absent, event->node) || event->term == TERM_NONE)
        return;

    self->absent = set_without(self->absent, event->node);
    if (term_is_newer(event->term, self->term))
        disturb_all(monitor);
}

static void on_start(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    const bool is_absent = set_has(self->absent, event->node);

    /* While the leader had supporters, the node cannot have stored anything that justifies deposing
     * it. */
    self->node[event->node].may_hold_votes =
        event->revived && (is_absent || set_is_empty(self->supporters));
    if (is_polled(monitor) && is_absent)
        disturb_all(monitor);
}

/* ---- reporting ---- */

/* Describes how the leader was deposed.  Returns false if it was not. */
static bool describe_leader_loss(const struct monitor *monitor, struct text *out) {
    const struct stability_checker *self = &monitor->stability;
    const struct state *state = &monitor->state;
    const char *leader = node_name(self->leader);
    if (state->node[self->leader].role != ROLE_LEADER) {
        text_appendf(out, "%s stopped leading", leader);
        return true;
    }

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const struct state_node *node = &state->node[i];
        const bool is_supporter = set_has(self->supporters, i);
        if (i == self->leader)
            continue;

        if (state_is_leader(state, i, state->now_us) &&
            (is_supporter || term_is_newer(node->term, state->node[self->leader].term)))
            text_appendf(out, "%s leads instead of %s", node_name(i), leader);
        else if (is_supporter && node->follows != self->leader && node->follows != i &&
                 node->follows < state->cluster.node_count)
            text_appendf(out, "%s follows %s instead of %s", node_name(i), node_name(node->follows),
                         leader);

        if (out->length > 0)
            return true;
    }

    return false;
}

/* If the lease expires, any delay may be the cause. */
static void exempt_late_renewal(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    if (!is_lease_expiring(monitor))
        return;

    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (self->node[i].delay_us > 0)
            disturb(monitor, i);
    }
}

static void check_leader(struct monitor *monitor) {
    struct stability_checker *self = &monitor->stability;
    struct text loss = text_local(60);
    if (!describe_leader_loss(monitor, &loss))
        return;

    exempt_late_renewal(monitor);
    if (set_is_empty(self->supporters))
        return;

    /* If the leader still claims its role, the sentence begins with another node. */
    const bool still_claims = monitor->state.node[self->leader].role == ROLE_LEADER;
    violations_add(&monitor->found, PROPERTY_STABILITY,
                   "%s, although %s had reached a majority without a fault for %s (%s)", loss.data,
                   still_claims ? node_name(self->leader) : "it",
                   short_time(monitor->state.now_us - self->supported_since_us).data,
                   short_names(self->supporters).data);
    disturb_all(monitor);
}

static void track_event(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    const bool is_message =
        event->kind == EVENT_SEND || event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;

    /* The messages of polled nodes are not all events, and say nothing about the election. */
    if (is_message && !is_polled(monitor)) {
        if (event->kind == EVENT_SEND)
            on_send(monitor, event);
        else
            on_arrival(monitor, event);
    } else if (event->kind == EVENT_ALARM) {
        on_alarm(self, event->node);
    } else if (event->kind == EVENT_FOLLOW) {
        on_follow(monitor, event);
    } else if (event->kind == EVENT_COMMAND) {
        on_command(monitor, &event->command);
    } else if (event->kind == EVENT_ROLE) {
        on_role(monitor, event);
        track_term(monitor, event);
    } else if (event->kind == EVENT_START) {
        on_start(monitor, event);
    } else if (event->kind == EVENT_CLOCK) {
        disturb_all(monitor);
    }

    if (!set_equal(self->voters, state_voters(&monitor->state)))
        disturb_all(monitor);
    self->voters = state_voters(&monitor->state);
}

/* A ready cluster has already formed, so all nodes count as settled. */
static void on_ready(struct monitor *monitor) {
    track_leader(monitor);
    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++)
        monitor->stability.node[i].fault_free_since_us = TIME_DISTANT_PAST;
}

void stability_checker_handle_event(struct monitor *monitor, const struct event *event) {
    struct stability_checker *self = &monitor->stability;
    if (!monitor->header.programs.checks_stability)
        return;

    track_event(monitor, event);
    if (!is_polled(monitor))
        observed_timers_handle_event(&self->timers, &monitor->state,
                                     nodes_where(monitor, is_healthy), event);
    if (event->kind == EVENT_READY)
        on_ready(monitor);
    if (!state_is_ready(&monitor->state))
        return;

    track_faults(monitor);
    if (!set_is_empty(self->supporters))
        check_leader(monitor);
    if (set_is_empty(self->supporters))
        track_leader(monitor);
    add_supporters(monitor);

    if (self->leader != NODE_NONE && state_is_leader(&monitor->state, self->leader, event->t_us))
        self->lease_until_us = monitor->state.node[self->leader].lease_until_us;
}

enum unchecked_reason stability_checker_unchecked(const struct monitor *monitor) {
    if (!monitor->header.programs.checks_stability)
        return UNCHECKED_NEEDS_STABLE;
    return monitor->stability.was_checked ? UNCHECKED_NONE : UNCHECKED_UNSETTLED;
}
