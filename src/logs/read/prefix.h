/* Prefixes of no known form: whatever stands before the time stamp or the JSON of a line.
 *
 * The words of a prefix that may be names are its labels.  Which of them is the writer's name shows
 * only when the prefixes of all lines are compared. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/text.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

enum { PREFIX_BYTES_MAX = 600, LABELS_BYTES = 512 };

/* Returns the first stamp from `at` on that begins before `limit`, or an empty slice.  `at` must
 * not be in the middle of a word. */
struct slice prefix_next_stamp(const char *at, const char *limit, struct stamp *out);

/* Does the text end like "since " or "expires=", so that a time after it is part of a message? */
bool prefix_announces_time(struct slice text, const char *programs);

/* Can a tool have put this before a line?  If not, it is the beginning of a message. */
bool prefix_is_plausible(struct slice text, const char *programs);

/* Appends the labels in `text` to those in `labels`, with blanks between them.  A name and its
 * number, "node 1", become one label, "node-1". */
void prefix_add_labels(struct text *labels, struct slice text);

/* Chooses the writer's name among the labels of a line; it is empty if none fits.  `all` has the
 * `count` different lists of labels that are to be told apart.  With `has_counter`, a label that
 * only one of them has is no name. */
struct slice prefix_writer(const char *labels, const char *const *all, size_t count,
                           bool has_counter, const char *programs);
