#include "run.h"

#include <string.h>

enum { SEND_BEFORE = 65536 }; /* a message is looked for so far back */

/* ---- which event ------------------------------------------------------------------- */

bool why_concerns(const struct event *event, uint8_t node) {
    const struct command *command = &event->command;
    switch ((int)event->kind) {
    case EVENT_SEND: return event->from == node;
    case EVENT_DELIVER: return event->to == node;
    case EVENT_DROP:
        return drop_table[event->reason].arrived ? event->node == node
                                                 : event->from == node || event->to == node;
    case EVENT_LIST:
    case EVENT_EXPECT:
    case EVENT_VIOLATION:
    case EVENT_READY:
    case EVENT_READ:
    case EVENT_CLOCK: return true;
    case EVENT_COMMAND:
        return (set_is_empty(command->who) && command->x == NODE_NONE) ||
               set_has(command->who, node) || command->x == node || command->y == node;
    default: return event->node == node;
    }
}

/* An expectation that was met changes nothing; the active list follows a death or a revival, which
 * is the node's own, and concerns nobody where nobody counts by it. */
static bool is_step(enum quorum_policy policy, const struct event *event, enum why_steps steps) {
    const bool follows = event->leader < NODES_MAX && event->leader != event->node;
    if (event->kind == EVENT_FOLLOW && !follows) return steps == WHY_STEPS_EACH;
    if (event->kind == EVENT_LOG) return logged_weight(event) > WEIGHT_NONE;
    if (event->kind == EVENT_READ) return steps != WHY_STEPS_TURNS;
    if (event->kind == EVENT_LIST) return policy == QUORUM_ACTIVE && steps != WHY_STEPS_TURNS;
    return event->kind != EVENT_EXPECT || !event->met || steps == WHY_STEPS_EACH;
}

size_t why_find(const struct history *history, size_t from, size_t end, uint8_t node, bool forward,
                enum why_steps steps) {
    static struct event event;
    static const unsigned wanted[] = {
        [WHY_STEPS_TURNS] = HISTORY_TURNS,
        [WHY_STEPS_NOTABLE] = HISTORY_NEWS,
        [WHY_STEPS_EACH] = HISTORY_NEWS | HISTORY_ROUTINE,
    };
    const enum quorum_policy policy = history_newest(history)->header.elect.policy;
    for (size_t at = from;; at += forward) {
        at = history_find(history, wanted[steps], at, forward, &event);
        if (at >= end) return end;
        if (is_step(policy, &event, steps) && (node == NODE_NONE || why_concerns(&event, node)))
            return at;
    }
}

/* ---- what it answers to ------------------------------------------------------------- */

static bool is_token(const struct event *event) {
    return event->message != MESSAGE_HOPACK;
}

/* What may stand between the events of one step of a node: what was found out about them, and
 * an answer to a hop, which in the explorer arrives at once. */
static bool is_beside(const struct event *event, uint8_t node) {
    if (event->kind == EVENT_VIOLATION || event->kind == EVENT_EXPECT) return true;
    return event->message == MESSAGE_HOPACK && event->node != node;
}

/* A step is one stretch of events of one node at one instant; what it answers to stands
 * before them.  Returns the number of that event, or `number`. */
static size_t find_cause(const struct history *history, size_t number, const struct event *event,
                         struct event *cause) {
    switch ((int)event->kind) {
    case EVENT_STAND:
    case EVENT_ROLE:
    case EVENT_SIGN:
    case EVENT_LEASE:
    case EVENT_FOLLOW:
    case EVENT_RELEASE:
    case EVENT_SEND:
    case EVENT_HANG:
    case EVENT_STORE:
    case EVENT_DROP: break;
    default: return number;
    }
    for (size_t at = number; at > history->first;) {
        history_get(history, --at, cause);
        if (cause->t_us != event->t_us) break;
        if (is_beside(cause, event->node)) continue;
        if (cause->node != event->node) break;
        /* What follows rules 5 and 1 in a step answers to them. */
        if (cause->kind == EVENT_SIGN && cause->leader == cause->node) break;
        if (cause->kind == EVENT_SKIP || cause->kind == EVENT_STAND) return at;
        if (cause->kind == EVENT_ALARM) return at;
        if (cause->kind == EVENT_DELIVER) {
            if (!is_token(cause)) break;
            return at;
        }
    }
    return number;
}

/* What became of the token that arrived, or of whom a node signed for that leads no more: the
 * first event after it in the same step that tells a reason. */
static bool find_answer(const struct history *history, size_t number, const struct event *event,
                        struct event *answer) {
    const bool role = event->kind == EVENT_ROLE && event->why == WHY_SIGNED_ANOTHER;
    if (!role && (event->kind != EVENT_DELIVER || !is_token(event))) return false;
    while (++number < history->count) {
        history_get(history, number, answer);
        const bool same = answer->message == event->message && answer->origin == event->origin;
        if (is_beside(answer, event->node)) continue;
        if (answer->t_us != event->t_us || answer->node != event->node) return false;
        switch ((int)answer->kind) {
        case EVENT_SIGN: return answer->leader != answer->node; /* else rule 5 */
        case EVENT_LEASE:
        case EVENT_RELEASE: return true;
        case EVENT_ROLE:
            if (reason_table[answer->why].rule == 2 || reason_table[answer->why].rule == 4)
                return true;
            break;
        case EVENT_SEND:
            if (same) return true;
            break;
        case EVENT_DROP:
            if (same && answer->id == event->id) return answer->reason != DROP_UNANSWERED;
            break;
        case EVENT_STAND:
        case EVENT_SKIP:
        case EVENT_DELIVER: return false;
        default: break;
        }
    }
    return false;
}

/* What was sent: this message, or the attempt that the skipping node got no answer to. */
static bool find_sent(const struct history *history, size_t before, const struct event *about,
                      struct event *sent) {
    const bool skip = about->kind == EVENT_SKIP;
    const size_t first =
        before > history->first + SEND_BEFORE ? before - SEND_BEFORE : history->first;
    for (size_t at = before; at > first;) {
        if (history_get(history, --at, sent)->kind != EVENT_SEND) continue;
        if (!skip && about->id != 0 && sent->id == about->id) return true;
        if (skip && is_token(sent) && sent->from == about->node && sent->to == about->to)
            return true;
    }
    return false;
}

/* ---- the state before ------------------------------------------------------------------ */

/* Rule 6 comes first in a step: who has stepped down reads the token as a follower.  And who stands
 * after a RELEASE is free by it. */
static size_t state_before(const struct history *history, size_t cause, size_t number,
                           const struct event *event) {
    static struct event first;
    const size_t end = event->kind == EVENT_DELIVER ? history->count : number;
    if (cause + 1 >= end) return cause;
    history_get(history, cause + 1, &first);
    const bool stepped = first.kind == EVENT_ROLE && reason_gives_up(first.why);
    const bool released = first.kind == EVENT_RELEASE && event->kind == EVENT_STAND;
    const bool same_step = first.node == event->node && first.t_us == event->t_us;
    return same_step && (stepped || released) ? cause + 2 : cause;
}

void why_look(const struct history *history, size_t number, struct why *out) {
    static struct event event, cause, sent, answer;
    static struct moment before;
    struct why_case about = { .event = history_get(history, number, &event) };
    if (history_newest(history)->header.elect.logs) {
        why_logged(&history_newest(history)->header, &event, out);
        return;
    }
    const bool system = history_newest(history)->header.elect.system; /* has no steps that we see */
    const size_t at = system ? number : find_cause(history, number, &event, &cause);
    if (at != number) about.cause = &cause;
    const struct event *message =
        event.kind == EVENT_DELIVER || event.kind == EVENT_DROP ? &event : about.cause;
    if (message != NULL && find_sent(history, number, message, &sent)) about.sent = &sent;
    if (find_answer(history, number, &event, &answer)) about.answer = &answer;
    const size_t end = state_before(history, at, number, &event);
    why_event(history_view(history, &before, end)->state, &about, out);
}
