/* Implements `survey --update`, which writes measured results to the --expected file. */
#pragma once

#include <stddef.h>

#include "harness/survey/expected_file.h"
#include "campaign/results.h"
#include "core/base/text.h"

/* Updates the rows whose `repeats` runs have all passed expected_check_run().  A row accepts each
 * failure of any run, and limits each downtime, with survey_check_add_margin() on the worst value.
 * `results` must be sorted.
 *
 * If that changes the file and may_write is set, replaces it atomically.  Appends lines on the
 * changes to `out`, also if they were not saved.  Returns EXIT_PASS, or prints an error and returns
 * its exit code. */
int expected_update_file(const struct expected_file *file, bool may_write,
                         const struct results *results, size_t repeats, struct text *out);
