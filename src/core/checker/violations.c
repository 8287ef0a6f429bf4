/* Maintains the list of violations in time order. */
#include "core/checker/violations.h"

#include <stdarg.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/property.h"

/* Inserts a violation and returns its text, which starts with the property title. */
static struct text insert(struct violations *self, enum property property, int64_t t_us,
                          bool is_deadline_miss) {
    if (self->count < VIOLATIONS_MAX)
        self->count++;

    struct violation *violation = &self->items[self->count - 1];
    for (; violation > self->items && violation[-1].t_us > t_us; violation--)
        violation[0] = violation[-1];
    *violation = (struct violation){ .property = property,
                                     .t_us = t_us,
                                     .is_deadline_miss = is_deadline_miss };

    struct text text = text_init(violation->detail, sizeof violation->detail);
    text_appendf(&text, "%s: ", property_title(property));
    return text;
}

struct text violations_add(struct violations *self, enum property property, const char *format,
                           ...) {
    struct text text = insert(self, property, self->now_us, false);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    return text;
}

struct text violations_add_overdue(struct violations *self, int64_t deadline_us,
                                   enum property property, const char *format, ...) {
    struct text text = insert(self, property, time_plus(deadline_us, 1), true);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    return text;
}
