#include "commands/check.h"

/* ---- headings --------------------------------------------------------------------------- */

static void head_message(const struct explore_state *state, const struct flight *flight,
                         const char *fate, struct text *out) {
    static struct event event;
    describe_send(&event, state->now_us, &flight->message,
                  (struct envelope){ flight->id, flight->to },
                  &state->node[flight->message.origin].clock);
    event_say(&event, out);
    text_add(out, fate);
}

static void head(const struct path_step *step, struct text *out) {
    static const char *const fates[MOVE_COUNT] = {
        [MOVE_DELIVER] = " arrives",
        [MOVE_DELIVER_UNHEARD] = " arrives; its acknowledgement is lost",
        [MOVE_DELIVER_LATE_ACK] = " arrives; its acknowledgement is held back",
        [MOVE_LOSE] = " is lost",
        [MOVE_DOUBLE] = " is doubled",
        [MOVE_HOLD] = " is held back",
    };
    const struct move move = step->move;
    if (step->number == 0) {
        text_add(out, step->after->config->any ? "arbitrary states" : "all start at once");
    } else if (fates[move.kind] != NULL) {
        head_message(step->before, &step->before->flight[move.a], fates[move.kind], out);
    } else if (move.kind == MOVE_TICK) {
        text_add(out, "time passes");
    } else if (move.kind == MOVE_TICK_LATE) {
        text_add(out, "time passes, a message is still held back");
    } else if (move.kind == MOVE_TIMER) {
        text_addf(out, "%s's time has come", node_name(move.a));
    } else if (move.kind == MOVE_LIST) {
        text_add(out, "the active list changes");
    } else {
        text_add(out, "--- ");
        for (int i = 0; i < step->log->count; i++) {
            const struct event *event = &step->log->event[i];
            if (event->kind == EVENT_COMMAND) command_print(&event->command, out);
        }
    }
}

/* ---- events ------------------------------------------------------------------------------- */

/* The grounds stand in the line below it. */
static void say(const struct event *event, struct text *out) {
    if (event->kind == EVENT_SEND) {
        text_add(out, node_name(event->from));
        if (event->message == MESSAGE_ELECTION) text_add(out, " has no objection and");
        text_add(out, event->direct ? " sends it back" : " passes it on");
        if (event->message == MESSAGE_LEADER) text_add(out, " without a vote");
        if (event->message == MESSAGE_ELECTION || event->need == 0) return;
        text_addf(out, ", asking for term %u", event->need);
    } else if (event->kind == EVENT_DELIVER) {
        text_addf(out, "%s does not answer", node_name(event->node));
    } else if (event->kind == EVENT_ROLE && event->role != ROLE_FOLLOWER) {
        text_addf(out, "%s %s, term %u", node_name(event->node),
                  event->role == ROLE_LEADER ? "leads" : "asks for votes", event->term);
    } else {
        event_say(event, out);
    }
}

static bool is_shown(const struct event *event, bool last) {
    switch ((int)event->kind) {
    case EVENT_COMMAND:
    case EVENT_VIOLATION:
    case EVENT_DUTY: return false;
    case EVENT_DELIVER: /* what follows tells the rest, if anything does */
        return last && event->direct && event->message == MESSAGE_LEADER &&
               event->origin != event->to;
    case EVENT_SEND: /* whoever signs a LEADER token says so by itself */
        return event->copy_of == 0 && (event->why == WHY_BETTER || reason_refuses(event->why));
    case EVENT_WRITE: return !event->accepted;
    case EVENT_DROP: return event->message != MESSAGE_HOPACK && event->reason != DROP_LOSS;
    default: return true;
    }
}

/* Others say it themselves, or need no reason, unless a broken rule made a difference. */
static bool needs_reason(const struct event *event, const struct why *why) {
    for (int i = 0; i < why->count; i++) {
        if (why->line[i].kind == WHY_IS_BROKEN) return true;
    }
    switch ((int)event->kind) {
    case EVENT_STAND:
    case EVENT_SIGN:
    case EVENT_LEASE:
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_SKIP: return true;
    case EVENT_ROLE: return event->role == ROLE_ELECTED;
    default: return false;
    }
}

void check_step_say(FILE *out, const struct history *history, size_t first,
                    const struct path_step *step) {
    static struct event event;
    static struct why why;
    char words[1024], time[32];
    struct text text = text_in(time, sizeof time);
    text_add_time(&text, step->after->now_us);
    text = text_in(words, sizeof words);
    head(step, &text);
    print(out, "%4d  %8s  %s\n", step->number, time, words);
    for (size_t i = first; i < history->count; i++) {
        if (!is_shown(history_get(history, i, &event), i + 1 == history->count)) continue;
        text = text_in(words, sizeof words);
        say(&event, &text);
        print(out, "          %s\n", words);
        if (step->number == 0) continue;
        why_look(history, i, &why);
        if (!needs_reason(&event, &why)) continue;
        text = text_in(words, sizeof words);
        why_add_short(&why, &text);
        print(out, "            because %s\n", words);
    }
}
