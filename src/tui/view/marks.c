#include "tui/view/marks.h"

#include <string.h>

void marks_init(struct marks *self) {
    *self = (struct marks){ .bin_us = MARKS_BIN_US };
}

static enum mark kind_of_command(const struct command *command) {
    switch ((int)command->kind) {
    case COMMAND_KILL: return MARK_KILL;
    case COMMAND_STALL: return MARK_STALL;
    case COMMAND_DISK: return command->hangs ? MARK_STALL : MARK_OTHER;
    case COMMAND_CUT:
    case COMMAND_PARTITION:
    case COMMAND_ISOLATE: return MARK_CUT;
    default: return MARK_OTHER;
    }
}

/* By its sign. */
static enum mark kind_of_logged(const struct event *event) {
    static const char *const signs[MARK_OTHER] = {
        [MARK_VIOLATION] = "!", [MARK_KILL] = "✖",  [MARK_CUT] = "✂",
        [MARK_LEADER] = "★",    [MARK_LAPSE] = "☆", [MARK_STALL] = "‖",
    };
    enum mark kind = 0;
    if (logged_weight(event) < WEIGHT_MARK) return MARK_COUNT;
    while (kind < MARK_OTHER && !text_equal(signs[kind], logged_sign(event))) kind++;
    return kind;
}

enum mark mark_of(const struct event *event) {
    switch ((int)event->kind) {
    case EVENT_LOG: return kind_of_logged(event);
    case EVENT_VIOLATION: return MARK_VIOLATION;
    case EVENT_EXPECT: return event->met ? MARK_COUNT : MARK_VIOLATION;
    case EVENT_STOP: return MARK_KILL;
    case EVENT_HANG:
    case EVENT_STALL: return MARK_STALL;
    case EVENT_COMMAND: return kind_of_command(&event->command);
    case EVENT_ROLE:
        if (event->word[0] != '\0') /* a program's */
            return event->role == ROLE_LEADER ? MARK_LEADER : MARK_COUNT;
        if (event->role == ROLE_LEADER && event->why == WHY_QUORUM_SIGNED) return MARK_LEADER;
        return event->why == WHY_LEASE_ENDED ? MARK_LAPSE : MARK_COUNT;
    default: return MARK_COUNT;
    }
}

/* Neighbours are merged; the second half is free then. */
static void halve(struct marks *self) {
    for (int i = 0; i < MARKS_BINS / 2; i++) {
        const int first = 2 * i;
        self->kinds[i] = self->kinds[first] | self->kinds[first + 1];
    }
    memset(self->kinds + MARKS_BINS / 2, 0, sizeof self->kinds / 2);
    self->bin_us *= 2;
}

void marks_add(struct marks *self, const struct event *event) {
    const enum mark kind = mark_of(event);
    if (kind == MARK_COUNT) return;
    while (event->t_us / self->bin_us >= MARKS_BINS) halve(self);
    self->kinds[event->t_us / self->bin_us] |= (uint8_t)(1u << kind);
}

int64_t marks_edge_us(const struct marks *self, int64_t t_us) {
    if (t_us <= 0) return 0;
    if (t_us > TIME_NEVER - self->bin_us) return TIME_NEVER;
    return (t_us + self->bin_us - 1) / self->bin_us * self->bin_us;
}

enum mark marks_find(const struct marks *self, int64_t from_us, int64_t to_us) {
    unsigned found = 0;
    int64_t bin = marks_edge_us(self, from_us) / self->bin_us;
    for (; bin < MARKS_BINS && bin * self->bin_us < to_us; bin++) found |= self->kinds[bin];
    for (int kind = 0; kind < MARK_COUNT; kind++) {
        if ((found >> kind & 1u) != 0) return (enum mark)kind;
    }
    return MARK_COUNT;
}
