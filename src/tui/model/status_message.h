/* The answer: the line in which the dashboard tells the user what a key did, or why it did
 * nothing. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"

struct dashboard;

/* Answers what was done, formatted as by text_addf(). */
void answer_with(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Answers why something was not done, formatted as by text_addf().  Returns false. */
bool answer_refuse(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Clears the answer and returns it for the caller to fill. */
struct text answer_begin(struct dashboard *d);

/* Takes the answer off the screen. */
void answer_clear(struct dashboard *d);
/* Refuses with `words`, which say that there is nothing earlier, or says that what was earlier is
 * forgotten.  Returns false. */
bool answer_none_earlier(struct dashboard *d, const char *words);
/* Answers if the playhead could not go to t_us because that is forgotten. */
void answer_if_forgotten(struct dashboard *d, int64_t t_us);
