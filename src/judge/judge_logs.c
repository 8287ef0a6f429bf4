#include "judge.h"

void judge_logs_init(struct judge_logs *self, const struct trace_header *header) {
    *self = (struct judge_logs){ .logs = header->logs };
    names_fit(&self->names, header, NAME_BYTES - 1);
}

static void judge_term(struct judge_logs *self, const struct event *event, struct violations *out) {
    self->any_won = true;
    if (term_set_has(&self->won[event->node], event->term)) return;
    term_set_add(&self->won[event->node], event->term);
    for (uint8_t other = 0; other < NODES_MAX; other++) {
        if (other == event->node || !term_set_has(&self->won[other], event->term)) continue;
        (void)violations_add(out, PROPERTY_S1, "%s has won %s %u, and so had %s",
                             self->names.of[event->node], self->logs.term, event->term,
                             self->names.of[other]);
    }
}

static void judge_two(struct judge_logs *self, const struct event *event, struct violations *out) {
    self->proven = true;
    struct text text = violations_add(out, PROPERTY_S2, "%s and %s can both act for ",
                                      self->names.of[event->leader], self->names.of[event->node]);
    duration_range_say(logged_lasting(event), &text);
}

void judge_logs_event(struct judge_logs *self, const struct event *event, struct violations *out) {
    if (event->kind != EVENT_LOG || event->node >= NODES_MAX) return;
    const struct logged *logged = &event->logged;
    self->suspected |= logged->what == LOGGED_TWO_MAY;
    if (logged->inferred) return;
    if (logged->what == LOGGED_TWO_ACT && event->leader < NODES_MAX) judge_two(self, event, out);
    if (logged->own_term && self->logs.majority && event->term != TERM_NONE)
        judge_term(self, event, out);
}

struct unjudged judge_logs_unjudged(const struct judge_logs *self) {
    static const enum property others[] = { PROPERTY_S3, PROPERTY_S6, PROPERTY_S7, PROPERTY_L1,
                                            PROPERTY_W1 };
    struct unjudged unjudged = { { UNJUDGED_NOT } };
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        unjudged.why[others[i]] = UNJUDGED_LOGS;
    }
    if (!self->any_won)
        unjudged.why[PROPERTY_S1] = self->logs.majority ? UNJUDGED_WINNERS : UNJUDGED_ALONE;
    if (self->suspected && !self->proven) unjudged.why[PROPERTY_S2] = UNJUDGED_UNPROVEN;
    return unjudged;
}
