/* Automatic speed: slow while an election is under way, and from just before the next one. */
#include "tui/model/pace.h"

#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/timers.h"
#include "core/trace/availability.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

enum { NORMAL = 1000, DOUBLE_SPEED = 2000 }; /* permille of real time */

/* Returns true if a pre-vote that `node` starts at begin_us should be shown slowly.  Returns false
 * if the reachable nodes have a leader, or the last fault is older than the recovery bound.
 * Without a reachable quorum, only the first attempt is slowed, until its message is lost. */
static bool is_worth_showing(const struct state *state, uint8_t node, int64_t begin_us,
                             int64_t now_us) {
    const struct timers *timers = &state->cluster.timers;
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set reached = state_component(state, node);
    if (!set_is_empty(set_intersect(leaders, reached)))
        return false;

    /* A node that joins the membership may complete the quorum. */
    if (state_is_quorum(state, reached) || !set_is_empty(set_intersect(state->joining, reached)))
        return begin_us <= time_plus(state->disturbed_us, timers_recovery_us(timers));

    /* A message counts as lost after hop_timeout_us; allow for two.  The first attempt is the
     * one that begins within a vote timeout and a hop of the disturbance. */
    const int64_t since_us = time_max(begin_us, state->disturbed_us);
    return set_is_empty(leaders) && now_us <= time_plus(since_us, 2 * timers->hop_timeout_us) &&
           begin_us <= time_plus(state->disturbed_us, timers->vote_timeout_us + timers->hop_us);
}

/* Returns whether an election worth showing is under way: there is a candidate or pre-candidate,
 * or a pre-vote, a release or a new leader's first heartbeat is in flight. */
static bool is_election_running(const struct state *state, int64_t now_us) {
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const enum node_status status = state_status(state, i, now_us);
        if ((status == STATUS_PRE_CANDIDATE || status == STATUS_CANDIDATE) &&
            is_worth_showing(state, i, state->node[i].last_attempt_us, now_us))
            return true;
    }

    for (int i = 0; i < state->in_flight_count; i++) {
        const struct state_message *flight = &state->in_flight[i];
        /* Skip a message that has arrived, or that has no node as its origin. */
        if (flight->due_us <= now_us || flight->origin >= state->cluster.node_count)
            continue;

        const struct state_node *origin = &state->node[flight->origin];
        if (flight->message == MESSAGE_RESIGNATION)
            return true;
        if (flight->message == MESSAGE_PRE_VOTE &&
            is_worth_showing(state, flight->origin, flight->sent_us, now_us))
            return true;
        /* A heartbeat sent before its origin became leader is the one that won the election. */
        if (flight->message == MESSAGE_HEARTBEAT && origin->role == ROLE_LEADER &&
            flight->origin_sent_us < origin->changed_us)
            return true;
    }

    return false;
}

/* Returns when the next follower will start a pre-vote worth showing, based on its vote expiry, or
 * TIME_NEVER.  A follower whose timer expired while it was paused or down starts immediately.  One
 * that is more than a hop overdue is ignored. */
static int64_t next_pre_vote_us(const struct state *state, int64_t now_us) {
    int64_t next_us = TIME_NEVER;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const struct state_node *node = &state->node[i];
        if (!node->live || node->paused || node->role != ROLE_FOLLOWER)
            continue;

        const int64_t due_us = time_max(state_next_pre_vote_us(state, i), node->changed_us);
        if (due_us + state->cluster.timers.hop_us <= now_us || due_us >= next_us)
            continue;
        if (is_worth_showing(state, i, due_us, due_us))
            next_us = due_us;
    }

    return next_us;
}

/* Returns the speed for node programs, whose election timers are unknown.  While a candidate's
 * messages or a new leader's first messages are in flight, it is `slow`.  While a node cannot reach
 * a leader, it is WAITING_FACTOR * slow for a limited time.  Otherwise it is NORMAL. */
static uint32_t speed_of_programs(const struct state *state, int64_t now_us, uint32_t slow) {
    enum { WAITING_FACTOR = 8, NO_LEADER_US = 3000000, UNREACHABLE_LEADER_US = 600000 };
    /* The limit is NO_LEADER_US if there is no leader, and UNREACHABLE_LEADER_US if only some nodes
     * cannot reach it. */
    const struct availability now = state_availability(state, now_us);
    const int64_t until_us =
        time_plus(time_max(now.since_us, state->disturbed_us),
                  set_is_empty(now.leaders) ? NO_LEADER_US : UNREACHABLE_LEADER_US);
    bool waiting = false;
    for (uint8_t i = 0; i < state->cluster.node_count && now_us <= until_us; i++)
        waiting |= set_has(state_running(state), i) &&
                   set_is_empty(set_intersect(now.leaders, state_component(state, i)));

    for (int i = 0; i < state->in_flight_count; i++) {
        const struct state_message *flight = &state->in_flight[i];
        if (flight->due_us <= now_us || flight->from >= state->cluster.node_count)
            continue;

        const struct state_node *from = &state->node[flight->from], *to = &state->node[flight->to];
        /* A leader's first messages are those sent no later than it took the role.  Messages to
         * or from a candidate count only while a node is waiting for a leader. */
        if (from->role == ROLE_LEADER
                ? flight->sent_us <= from->changed_us
                : waiting && (from->role == ROLE_CANDIDATE || to->role == ROLE_CANDIDATE))
            return slow;
    }

    return waiting && WAITING_FACTOR * slow < NORMAL ? WAITING_FACTOR * slow : NORMAL;
}

struct pace pace_compute(const struct state *state, int64_t now_us, bool may_speed_up,
                         int64_t hop_real_us) {
    const int64_t hop_us = state->cluster.timers.hop_us;
    /* The minimum speed assumes PACE_HOP_US, and is lower for longer hops. */
    const int64_t slowest = (int64_t)SPEED_MIN_PERMILLE * PACE_HOP_US / hop_real_us;
    /* At this speed a hop takes hop_real_us.  It is clamped to [slowest, NORMAL]. */
    uint32_t slow = (uint32_t)time_min(time_max(hop_us * NORMAL / hop_real_us, slowest), NORMAL);
    if (!state->subject->has_known_rules)
        slow = speed_of_programs(state, now_us, slow);

    struct pace pace = { slow, TIME_NEVER, slow };

    /* Before the first event, all nodes are about to start an election. */
    if (!state->subject->has_known_rules || state->event_count == 0 ||
        is_election_running(state, now_us))
        return pace;

    const int64_t next_us = next_pre_vote_us(state, now_us);
    if (next_us != TIME_NEVER)
        pace.change_us = next_us - hop_us;
    if (pace.change_us <= now_us)
        return pace;

    /* Measure the wait from the last event rather than from now_us, so that a long wait stays fast
     * until it ends. */
    bool idle = may_speed_up && next_us != TIME_NEVER &&
                pace.change_us - state->now_us >= PACE_WAIT_US &&
                set_is_empty(state_leaders(state, now_us));
    for (int i = 0; i < state->in_flight_count; i++)
        idle &= state->in_flight[i].due_us <= now_us;

    pace.speed_permille = idle ? DOUBLE_SPEED : NORMAL;
    return pace;
}
