/* Converts stored results to the current format, so that the reader knows no other.
 *
 * To rename or remove a member, or to change what it means, raise RESULTS_FORMAT and add a step to
 * results_upgrade.c.  tests/data/releases has the files that every step must keep readable.
 */
#pragma once

#include "core/base/error.h"

#define RESULTS_FORMAT_KEY "format"
enum { RESULTS_FORMAT = 2 }; /* results without RESULTS_FORMAT_KEY have format 1 */

/* Sets *out to a copy of `object`, which must be valid JSON, in the current format and without
 * tabs or CRs.  The caller frees it.  What is malformed stays so, for the reader to reject. Errors:
 * ERR_USAGE, if the format is newer or invalid. */
enum err results_upgrade(const char *object, char **out, struct err_info *info);
