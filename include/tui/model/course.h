/* The course: the first built-in scenarios, taken in order as lessons, each on a fresh cluster. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

struct dashboard;

/* Starts the first unfinished lesson, or the first lesson if all are finished. */
void course_begin(struct dashboard *d);
/* Appends "lesson 2 of 9", or nothing if the run is not part of the course. */
void course_describe_position(const struct dashboard *d, struct text *out);
/* On the last page of a lesson, appends what Enter does there and returns true. */
bool course_describe_last_page(const struct dashboard *d, struct text *out);
/* Returns true if the lesson is finished and closed, so that Enter starts the next one. */
bool course_is_next_ready(const struct dashboard *d);
/* Handles Enter on the last page of a lesson.  Returns true if the next lesson begins; otherwise
 * the caller handles the key as usual. */
bool course_handle_enter_key(struct dashboard *d);
/* Handles an Enter that no page accepted: starts the next lesson if it is ready, or shows an
 * error. */
void course_handle_unclaimed_enter_key(struct dashboard *d);
/* Records the scenario as finished once its last page is reached.  Call it after anything that may
 * turn a page. */
void course_update_progress(struct dashboard *d);
