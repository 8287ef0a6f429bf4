/* Hops and the channel: rule 7, and what happens to messages outside of the protocol. */
#include "why.h"

void why_hopack(const struct state *before, const struct event *event, struct why *out) {
    const char *from = node_name(event->from), *to = node_name(event->to);
    const char *timeout = why_time(before->elect.timers.hop_timeout_us);
    why_rule(before, PROTOCOL_HOP, out);
    if (event->kind == EVENT_SEND) {
        why_guard(out, true,
                  "a message arrived: that is acknowledged at once, whatever becomes of it");
        why_if(out, "without it %s would skip %s after TH = %s", to, from, timeout);
    } else {
        why_guard(out, true, "answered: %s has the message, %s need not try another", from, to);
        why_if(out, "later than TH = %s it would have been skipped", timeout);
    }
    why_source(out, "");
}

void why_copy(struct why *out) {
    why_no_rule("no rule: the fault `duplicate` doubled a message", out);
    why_so(out, "signing twice is signing once, and every copy ends at its origin");
    why_if(out, "`duplicate 0` turns it off");
    why_source(out, "ringleader list statements: duplicate");
}

/* ---- coming to nothing -------------------------------------------------------------------- */

static void on_channel(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    const char *from = node_name(event->from), *to = node_name(event->to);
    const bool known = event->to < before->elect.nodes && event->from < before->elect.nodes;
    why_no_rule("no rule: the channel lost it, before the protocol saw it", out);
    switch ((int)event->reason) {
    case DROP_PARTITION:
        why_guard(out, false, "the link is open: %s > %s is cut", from, to);
        why_if(out, "`heal` (the key h) restores all links, `heal %s %s` this one", from, to);
        break;
    case DROP_DOWN:
        if (known && before->node[event->to].started) {
            why_guard(out, false, "the receiver lives: %s has been dead for %s", to,
                      why_time(time_minus(event->t_us, before->node[event->to].changed_us)));
        } else {
            why_guard(out, false, "the receiver lives: %s is dead", to);
        }
        why_if(out, "`revive %s` (the key r) starts it from stable storage", to);
        break;
    case DROP_FULL:
        why_guard(out, false, "the channel has room: that of %s is full", to);
        if (known && before->node[event->to].stalled) {
            why_so(out, "%s is stalled and reads nothing", to);
        }
        why_if(out, "a receiver that reads empties its channel");
        break;
    default:
        why_guard(out, false, "chance lets it pass: it was lost on the link %s > %s", from, to);
        why_if(out, "`loss 0` turns the fault off; the seed decides which are lost");
        break;
    }
    if (event->message == MESSAGE_HOPACK) {
        why_so(out, "%s hears no answer, and skips %s after TH = %s (rule 7)", to, from,
               why_time(before->elect.timers.hop_timeout_us));
    } else if (about->sent != NULL && about->sent->direct) {
        why_so(out, "nobody waits for it: the others were asked all at once (rule 8)");
    } else {
        why_so(out, "without an answer %s skips %s after TH = %s (rule 7)", from, to,
               why_time(before->elect.timers.hop_timeout_us));
    }
    why_source(out, "ringleader list drops; ringleader list statements");
}

static void given_up(const struct state *before, const struct event *event, struct why *out) {
    why_rule(before, PROTOCOL_HOP, out);
    if (event->reason == DROP_SUPERSEDED) {
        why_guard(out, true, "a newer one: another %s of %s is to be sent from here",
                  message_table[event->message].words, node_name(event->origin));
        why_guard(out, false, "the older one was answered: %s is still silent",
                  event->to < before->elect.nodes ? node_name(event->to) : "the next node");
        why_so(out, "one attempt per kind and origin: the older one is given up");
        why_if(out, "had its acknowledgement come first, both would have travelled on");
    } else {
        why_guard(out, false, "somebody answered: nobody between %s and its origin %s did",
                  node_name(event->node), node_name(event->origin));
        why_if(out, "one answer within TH = %s would have carried it on",
               why_time(before->elect.timers.hop_timeout_us));
    }
    why_source(out, "ringleader list drops");
}

void why_lost(const struct state *before, const struct why_case *about, struct why *out) {
    if (drop_table[about->event->reason].arrived) given_up(before, about->event, out);
    else on_channel(before, about, out);
}

/* ---- silence ------------------------------------------------------------------------------- */

void why_retry(const struct state *before, const struct why_case *about, struct why *out) {
    const bool is_told = about->cause != NULL && about->cause->kind == EVENT_SKIP;
    const char *silent = is_told ? node_name(about->cause->to) : "the node before";
    why_rule(before, PROTOCOL_HOP, out);
    why_guard(out, false, "answered: %s did not within TH = %s, so the next one is tried", silent,
              why_time(before->elect.timers.hop_timeout_us));
    why_if(out, "had %s answered, the message would be past it by now", silent);
    why_source(out, "");
}

void why_skip(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    const char *me = node_name(event->node), *to = node_name(event->to);
    why_rule(before, PROTOCOL_HOP, out);
    const int64_t hop_timeout_us = before->elect.timers.hop_timeout_us;
    why_guard(out, false, "answered: nothing of %s came back within TH = %s", to,
              why_time(hop_timeout_us));
    if (about->sent != NULL && time_minus(event->t_us, about->sent->t_us) >= 2 * hop_timeout_us) {
        why_so(out, "nor within %s: it waits longer, for other answers came late",
               why_time(time_minus(event->t_us, about->sent->t_us)));
    }
    if (event->to >= before->elect.nodes) {
        why_source(out, "");
        return;
    }
    const struct state_node *n = &before->node[event->to];
    if (!n->live) {
        why_so(out, "%s is down%s", to,
               before->elect.policy == QUORUM_ACTIVE ? ", and still on the active list" : "");
    } else if (n->stalled) {
        why_so(out, "%s is stalled: it reads nothing", to);
    } else if (!state_reaches(before, event->node, event->to)) {
        why_so(out, "the link %s > %s is cut: the message is lost", me, to);
    } else if (!state_reaches(before, event->to, event->node)) {
        why_so(out, "the link %s > %s is cut: its answer is lost", to, me);
    } else if (before->delay_us[event->node][event->to] > 0 ||
               before->delay_us[event->to][event->node] > 0) {
        why_so(out, "the link is slow: %s there, %s back, beyond the hop's %s",
               why_time(before->delay_us[event->node][event->to]),
               why_time(before->delay_us[event->to][event->node]),
               why_time(before->elect.timers.hop_us));
    } else {
        why_so(out, "%s runs and is reachable: message or answer was lost or late", to);
    }
    why_so(out, "whoever comes after %s is tried; nothing is held against it", to);
    why_if(out, "without skipping, one silent node would stop every message (--break hop-skip)");
    why_source(out, "");
}
