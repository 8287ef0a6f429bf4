/* Violations of properties, as the judges report them. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/property.h"

struct violation {
    enum property property;
    int64_t t_us;          /* when it began; that may be before events that were judged already */
    bool is_deadline_miss; /* a deadline has passed: no event is its cause */
    char detail[EVENT_TEXT_BYTES];
};

/* For one event: each pair of nodes may have led at once for too long, and there are a few more. */
enum { VIOLATIONS_MAX = NODES_MAX * (NODES_MAX - 1) / 2 + 8 };

struct violations {
    int64_t t_us;   /* the present */
    int64_t due_us; /* the earliest time at which a deadline that was asked about will be missed */
    int count;
    struct violation items[VIOLATIONS_MAX];
};

/* Appends a violation; if the list is full, it replaces the last one.  The detail is the name of
 * the property, then the formatted text.  Returns the detail, so that the caller can add to it. */
struct text violations_add(struct violations *self, enum property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Is the present after the deadline, which may be TIME_NEVER?  If not, due_us takes note of it, so
 * that a run can look again at the right time.  Every judge of a deadline asks here. */
static inline bool violations_is_overdue(struct violations *self, int64_t deadline_us) {
    if (self->t_us > deadline_us)
        return true;

    if (deadline_us < self->due_us)
        self->due_us = deadline_us + 1;
    return false;
}
/* Like violations_add(), for a deadline that was missed.  The violation has the time of the first
 * microsecond after the deadline, however much later it is noticed. */
struct text violations_add_overdue(struct violations *self, int64_t deadline_us,
                                   enum property property, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
