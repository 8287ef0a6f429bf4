/* Violations of properties, as the judges report them. */
#pragma once

#include <stdint.h>

#include "base/text.h"
#include "trace/event.h"
#include "trace/property.h"

struct violation {
    enum property property;
    int64_t t_us;
    char detail[EVENT_TEXT_BYTES];
};

enum { VIOLATIONS_MAX = 8 }; /* for one event */

struct violations {
    int64_t t_us; /* the time of those that are added next */
    int count;
    struct violation v[VIOLATIONS_MAX];
};

/* Appends a violation; if the list is full, it replaces the last one.  The detail is the name of
 * the property, then the formatted text.  Returns the detail, so that the caller can add to it. */
struct text violations_add(struct violations *self, enum property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
