/* The list to which the judges add the violations that they find. */
#include "judge/violations.h"

#include <stdarg.h>

#include "base/text.h"
#include "trace/property.h"

/* Appends a violation at self->t_us; in a full list it replaces the last one.  Returns its text,
 * which begins like "S1 election safety: ", so that the caller can add to it. */
struct text violations_add(struct violations *self, enum property property, const char *format,
                           ...) {
    va_list arguments;
    if (self->count < VIOLATIONS_MAX)
        self->count++;
    struct violation *violation = &self->v[self->count - 1];
    violation->property = property;
    violation->t_us = self->t_us;

    struct text text = text_in(violation->detail, sizeof violation->detail);
    text_addf(&text, "%s %s: ", property_name(property), property_info[property].title);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    return text;
}
