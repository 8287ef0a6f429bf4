/* What the path of a log tells.  Its stem is the part that names the member: `a` in a/etcd.log. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "logs/read/slice.h"

/* out[i] is the part of paths[i] that distinguishes it from the others; empty only if the path is.
 * It comes from the file names if they differ enough, and else from the folders. */
void stems_find(const char *const *paths, size_t count, struct slice *out);

/* Are these different parts of one rotated log, such as a.log and a.log.1.gz? */
bool stems_same_rotation(const char *a, const char *b);

/* Do the numbers of these two parts of one rotated log show that another belongs between them? */
bool stems_has_rotation_gap(const char *older, const char *newer);

/* Is `a` the older part of a rotated log, going by the names alone?  `.3` is older than `.2`, which
 * is older than no suffix.  Dates sort as usual. */
bool stems_older_by_name(const char *a, const char *b);
