#include "judge.h"

#include <string.h>

/* ---- the verdict ------------------------------------------------------------------------ */

bool monitor_fails(const struct monitor *self, const struct event *violation) {
    const enum property property = (enum property)violation->property;
    if (violation->expected) return false;
    return !property_is_liveness(property) || self->engine != ENGINE_THREADS ||
           self->strict_liveness || self->state.elect.programs;
}

static void count_type(struct trace_verdict *verdict, const char *word) {
    int i = 0;
    while (i < verdict->type_count && !text_equal(verdict->type[i].word, word)) i++;
    if (i == TYPES_MAX) i--; /* the rest of them together */
    struct message_type *type = &verdict->type[i];
    if (i == verdict->type_count) verdict->type_count++;
    if (type->count++ == 0)
        text_copy(type->word, sizeof type->word, i + 1 < TYPES_MAX ? word : "...");
}

static bool was_sent(const struct trace_verdict *verdict, const char *type) {
    for (int i = 0; i < verdict->type_count; i++) {
        if (text_equal(verdict->type[i].word, type)) return true;
    }
    return false;
}

static void add_types(const struct trace_verdict *verdict, struct text *out) {
    enum { SAID = 4 };
    for (int i = 0; i < verdict->type_count && i < SAID; i++) {
        text_addf(out, "%s%s", i > 0 ? ", " : "", verdict->type[i].word);
    }
    if (verdict->type_count > SAID) text_add(out, ", ...");
}

bool monitor_hint(const struct monitor *self, struct text *out) {
    const struct trace_verdict *verdict = &self->verdict;
    const char *type = self->leader_sends;
    const char *misnamed = self->programs.misnamed;
    if (!self->programs.judged || self->state.elect.logs) return false;
    if (self->state.elections == 0 && misnamed[0] != '\0') {
        text_addf(out, "a node's role is \"%s\": only who says \"leader\" leads", misnamed);
    } else if (self->state.elect.system) {
        text_addf(out, "%s", self->warning);
        return self->warning[0] != '\0';
    } else if (verdict->type_count == 0) {
        return false;
    } else if (type[0] != '\0' && !was_sent(verdict, type)) {
        text_addf(out, "nobody sends `%s`, but ", type);
        add_types(verdict, out);
        text_add(out, ": is --leader-sends right?");
    } else if (type[0] == '\0' && !self->programs.tells) {
        text_add(out, "no node tells its role; written for Maelstrom? --leader-sends ");
        add_types(verdict, out);
    } else {
        return false;
    }
    return true;
}

static void count(struct monitor *self, const struct event *event) {
    struct trace_verdict *verdict = &self->verdict;
    verdict->events++;
    if (event->kind == EVENT_SEND && event->word[0] != '\0') {
        count_type(verdict, event->word);
    } else if (event->kind == EVENT_SEND) {
        verdict->messages[event->message]++;
    } else if (event->kind == EVENT_EXPECT && event->met) {
        verdict->expectations_met++;
    } else if (event->kind == EVENT_EXPECT) {
        verdict->expectations_failed++;
        verdict->exit = EXIT_VIOLATED;
    } else if (event->kind == EVENT_COMMAND && text_starts(event->command.note, NOTE_WARNING)) {
        memcpy(self->warning, event->command.note, sizeof self->warning);
    } else if (event->kind == EVENT_VIOLATION) {
        if (!monitor_fails(self, event)) return;
        verdict->violations++;
        verdict->exit = EXIT_VIOLATED;
    }
}

/* ---- events ------------------------------------------------------------------------------- */

/* Whoever hears of it finds the ring as it was before. */
static void enter(struct monitor *self, struct event *event) {
    event->seq = ++self->seq;
    count(self, event);
    if (self->to != NULL) self->to->put(self->to, event);
}

static void enter_violation(struct monitor *self, const struct violation *violation, uint64_t cause,
                            bool excused) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = EVENT_VIOLATION;
    event.node = NODE_NONE;
    event.t_us = violation->t_us;
    event.property = (uint8_t)violation->property;
    event.expected = excused || (self->expected >> violation->property & 1u) != 0;
    event.line = (uint32_t)cause;
    memcpy(event.text, violation->detail, sizeof event.text);
    enter(self, &event);
    state_event(&self->state, &event);
}

/* ended: whose program did so just now. */
static void enter_found(struct monitor *self, const struct violation *found, int found_count,
                        uint8_t ended) {
    const uint64_t cause = self->seq;
    for (int i = 0; i < found_count; i++) {
        const bool excused = found[i].property == PROPERTY_N1 && set_has(self->may_end, ended);
        if ((self->judged >> found[i].property & 1u) == 0) continue;
        enter_violation(self, &found[i], cause, excused);
    }
}

static int judge(struct monitor *self, const struct event *event, struct violations *found) {
    const int count = judge_event(self, &self->state, event, found);
    self->verdict.elections = self->state.elections;
    return count;
}

void monitor_event(struct monitor *self, const struct event *event) {
    struct violations found;
    struct event numbered = *event;
    enter(self, &numbered);
    const bool ended = event->kind == EVENT_ERROR && event->ended;
    enter_found(self, found.v, judge(self, event, &found), ended ? event->node : NODE_NONE);
}

void monitor_time(struct monitor *self, int64_t now_us) {
    struct violations found;
    enter_found(self, found.v, judge_time(self, &self->state, now_us, &found), NODE_NONE);
}

void monitor_violation(struct monitor *self, const struct violation *violation) {
    enter_violation(self, violation, self->seq, false);
}

void monitor_replay(struct monitor *self, const struct event *event) {
    struct violations known;
    self->seq = event->seq;
    count(self, event);
    (void)judge(self, event, &known);
}

/* ---- beginning ---------------------------------------------------------------------------- */

static void put(struct event_sink *sink, const struct event *event) {
    monitor_event((struct monitor *)sink, event); /* its first member */
}
_Static_assert(offsetof(struct monitor, sink) == 0, "put() finds the monitor from its sink");

void monitor_init(struct monitor *self, const struct trace_header *header, struct event_sink *to) {
    memset(self, 0, offsetof(struct monitor, state)); /* the others clear their own */
    self->sink.put = put;
    self->to = to;
    self->engine = header->engine;
    text_copy(self->leader_sends, sizeof self->leader_sends, header->programs.leader_sends);
    self->judged = UINT32_MAX;
    state_init(&self->state, &header->elect);
    judge_init(self, header);
}
