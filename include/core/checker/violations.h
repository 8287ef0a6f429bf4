/* The list in which the checkers collect property violations. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/property.h"

struct violation {
    enum property property;
    int64_t t_us;          /* when it began; may precede events already checked */
    bool is_deadline_miss; /* caused by a deadline, not by an event */
    char detail[EVENT_TEXT_BYTES];
};

/* Capacity for one event: an overlap for each pair of nodes, plus a few more. */
enum { VIOLATIONS_MAX = NODES_MAX * (NODES_MAX - 1) / 2 + 8 };

struct violations {
    int64_t now_us;
    int64_t
        next_check_us; /* 1 us after the earliest deadline passed to violations_check_deadline() */
    int count;
    struct violation items[VIOLATIONS_MAX];
};

/* Adds a violation, replacing the last one if the list is full.  Its detail is the property title
 * followed by the formatted text.  Returns the detail, so that the caller can append to it. */
struct text violations_add(struct violations *self, enum property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Returns true if the deadline, which may be TIME_NEVER, has passed.  Otherwise records it in
 * next_check_us, so that the run checks again in time.  All deadline checks must use this
 * function. */
static inline bool violations_check_deadline(struct violations *self, int64_t deadline_us) {
    if (self->now_us > deadline_us)
        return true;

    if (deadline_us < self->next_check_us)
        self->next_check_us = deadline_us + 1;
    return false;
}
/* Like violations_add(), for a missed deadline.  The violation's time is one microsecond after the
 * deadline, regardless of when it is detected. */
struct text violations_add_overdue(struct violations *self, int64_t deadline_us,
                                   enum property property, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
