/* Searches the history for the events that explain another event.
 *
 * A step is all that one node does at one instant in response to one cause, a message or a timer.
 * These rules of the built-in election matter here:
 *
 *     1  A free node starts a pre-vote.
 *     2  A node handles a pre-vote.
 *     4  A node's heartbeat returns with votes.
 *     5  A node sends a heartbeat and votes for itself.
 *     6  A leader steps down when its lease expires.
 *
 * Within a step, rule 6 comes first, then the message, then rule 5, then rule 1.
 */
#include "runtime/session/explanation_search.h"

#include "core/base/node.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_event.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"
#include "runtime/session/history.h"

enum { SEND_LOOKBACK = 65536 }; /* maximum number of events searched for a SEND */

/* Returns true for an event at the node, a message from or to it, or a cluster-wide event. */
static bool concerns(const struct event *event, uint8_t node) {
    const struct command *command = &event->command;
    switch (event->kind) {
    case EVENT_SEND:
        return event->from == node;
    case EVENT_DELIVER:
        return event->to == node;
    case EVENT_DROP:
        return drop_table[event->drop_reason].arrived ? event->node == node
                                                      : event->from == node || event->to == node;
    case EVENT_COMMAND:
        /* A command that names neither nodes nor a link, such as a partition, is about all
         * nodes. */
        return (set_is_empty(command->nodes) && command->from == NODE_NONE) ||
               set_has(command->nodes, node) || command->from == node || command->to == node;
    default:
        return event->node == node || (event_info_of(event)->traits & IS_CLUSTER_WIDE) != 0;
    }
}

/* Returns true if the event passes `filter`.  A met expectation changes nothing, and neither does
 * following nobody or oneself.  Membership changes only mirror kills and revivals, and matter only
 * under the quorum policy that uses them. */
static bool passes_filter(enum quorum_policy policy, const struct event *event,
                          enum explanation_filter filter) {
    const bool follows = event->leader < NODES_MAX && event->leader != event->node;
    if (event->kind == EVENT_FOLLOW && !follows)
        return filter == EXPLANATION_FILTER_ALL;
    if (event->kind == EVENT_MEMBERSHIP)
        return policy == QUORUM_ACTIVE && filter != EXPLANATION_FILTER_CHANGES;

    return event->kind != EVENT_EXPECT || !event->met || filter == EXPLANATION_FILTER_ALL;
}

size_t explanation_find_event(const struct history *history, size_t from, size_t end, uint8_t node,
                              enum history_direction direction, enum explanation_filter filter) {
    struct event event;
    static const unsigned kinds[] = {
        [EXPLANATION_FILTER_CHANGES] = HISTORY_CHANGES,
        [EXPLANATION_FILTER_NOTABLE] = HISTORY_NOTABLE,
        [EXPLANATION_FILTER_ALL] = HISTORY_NOTABLE | HISTORY_ROUTINE,
    };
    const enum quorum_policy policy = history_newest_view(history)->header.cluster.policy;

    /* history_find() excludes `at` backward but includes it forward, so step past the last
     * match. */
    for (size_t at = from;; at += direction == HISTORY_FORWARD) {
        at = history_find(history, kinds[filter], at, direction, &event);
        if (at >= end)
            return end;
        if (passes_filter(policy, &event, filter) && (node == NODE_NONE || concerns(&event, node)))
            return at;
    }
}

/* Returns true if the event happened at this node, and is not a command or verdict that merely
 * names it. */
static bool happened_at(const struct event *event, uint8_t node) {
    return event->node == node && event->kind != EVENT_COMMAND && event->kind != EVENT_VIOLATION &&
           event->kind != EVENT_EXPECT;
}

size_t explanation_find_last_change(const struct history *history, size_t end, uint8_t node) {
    /* Following nobody or oneself is often part of another change at the same instant, such as a
     * new role.  That change is more informative, so prefer it. */
    struct event event;
    const enum quorum_policy policy = history_newest_view(history)->header.cluster.policy;
    size_t follow = end;
    int64_t follow_us = 0;

    for (size_t at = end;;) {
        at = history_find(history, HISTORY_CHANGES, at, HISTORY_BACKWARD, &event);
        if (at >= end || (follow != end && event.t_us != follow_us))
            return follow;
        if (!happened_at(&event, node))
            continue;
        if (passes_filter(policy, &event, EXPLANATION_FILTER_CHANGES))
            return at;

        if (event.kind == EVENT_FOLLOW && follow == end) {
            follow = at;
            follow_us = event.t_us;
        }
    }
}

/* Returns true if the event can occur between the events of one step of `node`: a verdict, or an
 * acknowledgement at another node, which in the model checker arrives immediately. */
static bool may_interleave(const struct event *event, uint8_t node) {
    if (event->kind == EVENT_VIOLATION || event->kind == EVENT_EXPECT)
        return true;
    return event->message == MESSAGE_ACKNOWLEDGEMENT && event->node != node;
}

/* Searches backward for the event that began the step of `event`, which has this number.  Copies
 * it into *cause and returns its number.  Returns `number` if there is none. */
static size_t find_cause(const struct history *history, size_t number, const struct event *event,
                         struct event *cause) {
    if ((event_info_of(event)->traits & IS_STEP_OUTPUT) == 0)
        return number;

    for (size_t at = number; at > history->first_retained;) {
        history_get(history, --at, cause);
        if (cause->t_us != event->t_us)
            break;
        if (may_interleave(cause, event->node))
            continue;
        if (cause->node != event->node)
            break;

        /* After rule 5 or rule 1, the rest of the step is caused by that rule. */
        if (cause->kind == EVENT_VOTE && cause->leader == cause->node)
            break;

        /* A step begins with a timer (a skip, a pre-vote, or the ALARM that wakes a program) or
         * with a message other than an acknowledgement. */
        if (cause->kind == EVENT_SKIP || cause->kind == EVENT_PRE_VOTE ||
            cause->kind == EVENT_ALARM)
            return at;
        if (cause->kind == EVENT_DELIVER)
            return cause->message != MESSAGE_ACKNOWLEDGEMENT ? at : number;
    }

    return number;
}

/* Searches forward for the outcome of a delivered message, or of a leader voting for another node:
 * the first later event of the same step that has a reason.  Returns true if one was copied to
 * *outcome. */
static bool find_outcome(const struct history *history, size_t number, const struct event *event,
                         struct event *outcome) {
    const bool role = event->kind == EVENT_ROLE && event->reason == REASON_VOTED_FOR_ANOTHER;
    if (!role && (event->kind != EVENT_DELIVER || event->message == MESSAGE_ACKNOWLEDGEMENT))
        return false;

    while (++number < history->count) {
        history_get(history, number, outcome);
        const bool same = outcome->message == event->message && outcome->origin == event->origin;
        if (may_interleave(outcome, event->node))
            continue;
        if (outcome->t_us != event->t_us || outcome->node != event->node)
            return false;

        switch (outcome->kind) {
        case EVENT_VOTE:
            return outcome->leader != outcome->node; /* a vote for itself is due to rule 5 */
        case EVENT_LEASE:
        case EVENT_RELEASE:
            return true;
        case EVENT_ROLE:
            /* Only rules 2 and 4 change a role in response to a message. */
            if (reason_table[outcome->reason].rule == 2 || reason_table[outcome->reason].rule == 4)
                return true;
            break;
        case EVENT_SEND:
            /* The node passes the message on. */
            if (same)
                return true;
            break;
        case EVENT_DROP:
            /* DROP_UNANSWERED means that forwarding was abandoned later, so it is not a response to
             * the message's arrival. */
            if (same && outcome->id == event->id)
                return outcome->drop_reason != DROP_UNANSWERED;
            break;
        case EVENT_PRE_VOTE:
        case EVENT_SKIP:
        case EVENT_DELIVER:
            /* These begin another step. */
            return false;
        default:
            break;
        }
    }

    return false;
}

/* Searches backward from number `before` for the SEND of the message in `event`; for a SKIP, that
 * is the unacknowledged attempt.  Returns true if one was copied to *sent. */
static bool find_sent(const struct history *history, size_t before, const struct event *event,
                      struct event *sent) {
    const bool skip = event->kind == EVENT_SKIP;
    const size_t first = before > history->first_retained + SEND_LOOKBACK ? before - SEND_LOOKBACK
                                                                          : history->first_retained;

    for (size_t at = before; at > first;) {
        if (history_get(history, --at, sent)->kind != EVENT_SEND)
            continue;

        /* An id of 0 identifies no message.  `skipped`, the neighbour that did not answer, shares
         * its byte with `to`, so in a SEND it is the receiver. */
        if (!skip && event->id != 0 && sent->id == event->id)
            return true;
        if (skip && sent->message != MESSAGE_ACKNOWLEDGEMENT && sent->from == event->node &&
            sent->skipped == event->skipped)
            return true;
    }

    return false;
}

/* Returns how many events to apply to obtain the state in which the node decided on `event`.
 * `number` and `cause` are the numbers of `event` and of its cause.  Normally this is the state
 * before the cause.  The event after the cause is included in two cases: a leader stepped down
 * (rule 6) and so read the message as a follower, or a resignation released a node that then
 * started a pre-vote. */
static size_t decision_event_count(const struct history *history, size_t cause, size_t number,
                                   const struct event *event) {
    struct event first;

    /* The next event must come before `event`, except for a DELIVER: that begins its own step, and
     * the stepping down is recorded after it. */
    const size_t end = event->kind == EVENT_DELIVER ? history->count : number;
    if (cause + 1 >= end)
        return cause;

    history_get(history, cause + 1, &first);

    /* The node ended its own role: its lease expired or was never acquired, or it resigned. */
    const bool has_stepped_down = first.kind == EVENT_ROLE && reason_is_step_down(first.reason);
    const bool released = first.kind == EVENT_RELEASE && event->kind == EVENT_PRE_VOTE;
    const bool same_step = first.node == event->node && first.t_us == event->t_us;
    return same_step && (has_stepped_down || released) ? cause + 2 : cause;
}

void explanation_from_history(const struct history *history, struct history_cursor *cursor,
                              size_t number, struct explanation *out) {
    struct event event, cause, sent, outcome;
    struct explanation_query context = { .event = history_get(history, number, &event) };

    const size_t at = find_cause(history, number, &event, &cause);
    if (at != number)
        context.cause = &cause;

    /* The message in question is the event's own, or else that of its cause. */
    const struct event *message =
        event.kind == EVENT_DELIVER || event.kind == EVENT_DROP ? &event : context.cause;
    if (message != NULL && find_sent(history, number, message, &sent))
        context.sent = &sent;
    if (find_outcome(history, number, &event, &outcome))
        context.response = &outcome;

    const size_t end = decision_event_count(history, at, number, &event);
    explanation_for_event(history_view(history, cursor, end)->state, &context, out);
}
