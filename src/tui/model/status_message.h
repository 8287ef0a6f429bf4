/* The status message: the line that shows the result of the last key or command. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"

struct dashboard;

/* Shows a message, formatted as by text_appendf(). */
void status_message_info(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Shows an error, formatted as by text_appendf().  Always returns false. */
bool status_message_error(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Clears the status message and returns its buffer for the caller to fill. */
struct text status_message_begin(struct dashboard *d);

void status_message_clear(struct dashboard *d);
/* Reports a failed search back in time.  If the history has dropped its oldest events, the error
 * says so.  Otherwise the error is `message`.  Always returns false. */
bool status_message_error_no_earlier(struct dashboard *d, const char *message);
/* Shows a message if the playhead could not reach t_us because the history has dropped it. */
void status_message_warn_if_dropped(struct dashboard *d, int64_t t_us);
