/* The course: a fixed sequence of lessons, each run on a fresh cluster.  A lesson is a built-in
 * scenario with pages of text. */
#pragma once

#include "core/base/text.h"

struct dashboard;

/* Starts the first unfinished lesson, or the first lesson if all are finished. */
void course_begin(struct dashboard *d);
/* Appends "lesson 2 of 9", or nothing if the run is not part of the course. */
void course_describe_position(const struct dashboard *d, struct text *out);
/* If the last page of a lesson is shown, appends a hint on what Enter does, and returns true. */
bool course_describe_last_page(const struct dashboard *d, struct text *out);
/* Returns true if the lesson reached its last page, its text was dismissed, and another lesson
 * follows.  Enter then starts that lesson. */
bool course_is_next_ready(const struct dashboard *d);
/* Handles Enter on the last page of a lesson.  Returns true if it started the next lesson.
 * Otherwise the caller must handle the key. */
bool course_handle_enter_key(struct dashboard *d);
/* Handles an Enter that no page accepted.  Starts the next lesson if course_is_next_ready(), and
 * otherwise shows an error. */
void course_handle_unclaimed_enter_key(struct dashboard *d);
/* Records the scenario as finished once its last page is reached.  Call it after anything that may
 * advance the lesson to another page. */
void course_update_progress(struct dashboard *d);
