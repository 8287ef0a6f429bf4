/* The course: the first built-in scenarios, which are played one after another, each on a cluster
 * of its own. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

struct dashboard;

/* Begins the first lesson that is not done, or the very first if all are. */
void course_begin(struct dashboard *d);
/* Appends "lesson 2 of 9", or nothing if the run is no lesson of the course. */
void course_describe_position(const struct dashboard *d, struct text *out);
/* On the last page of a lesson, appends what Enter does there and returns true. */
bool course_describe_last_page(const struct dashboard *d, struct text *out);
/* Is the lesson finished and its text closed, so that Enter would begin the next one? */
bool course_is_next_ready(const struct dashboard *d);
/* Handles Enter on the last page of a lesson.  Returns true if the next lesson begins; otherwise
 * the caller handles the key as usual. */
bool course_enter(struct dashboard *d);
/* Handles an Enter that no page has taken: begins the next lesson if that waits, or refuses. */
void course_continue(struct dashboard *d);
/* Notes a scenario as done once its last page is reached.  Call it after anything that may turn a
 * page. */
void course_update_progress(struct dashboard *d);
