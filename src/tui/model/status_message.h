/* The answer: the line in which the dashboard tells the user what a key did, or why it did
 * nothing. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"

struct dashboard;

/* Answers what was done, formatted as by text_addf(). */
void status_message_info(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Answers why something was not done, formatted as by text_addf().  Returns false. */
bool status_message_error(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Clears the answer and returns it for the caller to fill. */
struct text status_message_begin(struct dashboard *d);

/* Takes the answer off the screen. */
void status_message_clear(struct dashboard *d);
/* Refuses with `message`, which say that there is nothing earlier, or says that what was earlier is
 * forgotten.  Returns false. */
bool status_message_no_earlier(struct dashboard *d, const char *message);
/* Answers if the playhead could not go to t_us because that is forgotten. */
void status_message_if_dropped(struct dashboard *d, int64_t t_us);
