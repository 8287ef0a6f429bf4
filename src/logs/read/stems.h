/* Derives member names and rotation order from log paths.  The stem of a path is the part that
 * names the member: `a` in a/etcd.log. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "logs/read/slice.h"

/* Sets out[i] to the part of paths[i] that distinguishes it from the other paths, empty only for an
 * empty path.  Uses the file names if they differ enough, otherwise the directories. */
void stems_find(const char *const *paths, size_t count, struct slice *out);

/* Returns true if `a` and `b` are different parts of one rotated log, such as a.log and
 * a.log.1.gz. */
bool stems_are_same_rotated_log(const char *a, const char *b);

/* Returns true if the rotation numbers show that a part is missing between `older` and `newer`. */
bool stems_has_rotation_gap(const char *older, const char *newer);

/* Returns true if `a` is the older part of a rotated log by name: `.3` is older than `.2`, which is
 * older than no suffix.  Dates sort chronologically. */
bool stems_is_older_by_name(const char *a, const char *b);
