/* Derives node names and rotation order from log paths.  The stem of a path is the part that names
 * the node: `a` in a/etcd.log. */
#pragma once

#include <stddef.h>

#include "logs/read/slice.h"

/* Sets out[i] to the part of paths[i] that distinguishes it from the other paths.  Uses the file
 * names if they differ enough, and otherwise the directories.  out[i] is empty only if paths[i] is
 * empty. */
void stems_find(const char *const *paths, size_t count, struct slice *out);

/* Returns true if `a` and `b` are different files of one rotated log, such as a.log and
 * a.log.1.gz. */
bool stems_are_same_rotated_log(const char *a, const char *b);

/* Returns true if the rotation numbers show that a file is missing between `older` and `newer`. */
bool stems_has_rotation_gap(const char *older, const char *newer);

/* Returns true if the names show that `a` is an older file of a rotated log than `b`.  `.3` is
 * older than `.2`, which is older than no suffix.  Dates sort chronologically. */
bool stems_is_older_by_name(const char *a, const char *b);
