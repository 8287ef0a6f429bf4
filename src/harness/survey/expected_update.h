/* Implements `survey --update`, which writes measured results to the --expected file. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "harness/survey/expected_file.h"
#include "campaign/results.h"
#include "campaign/table.h"
#include "core/base/text.h"

/* Returns the line for a row, given its old line and its runs.  It accepts each failure of any run,
 * and limits each downtime, with survey_check_add_margin() on the worst value.  To keep diffs
 * small, it retains an old limit that has at least half the margin, and at most the margin on the
 * new limit.  A term that had no limit gets none. */
struct expected_row expected_update_row(const struct expected_row *old,
                                        const struct entry_group *runs);

/* Updates the rows whose `repeats` runs have all passed expected_check_run().  If that changes the
 * file and may_write is set, replaces it atomically.  `results` must be sorted.  Appends lines on
 * the changes to `out`, also if they were not saved.  Returns EXIT_PASS, or prints an error and
 * returns its exit code. */
int expected_update_file(const struct expected_file *file, bool may_write,
                         const struct results *results, size_t repeats, struct text *out);
