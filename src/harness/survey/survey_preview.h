/* `survey --dry-run`. */
#pragma once

#include <stdio.h>

#include "harness/survey/expected_file.h"
#include "harness/survey/survey_selection.h"

/* Checks the system's options, and prints the rows of this shard, the skipped faults, the changes
 * to the configuration, and the longest time that the survey can take.  Starts no cluster.  Returns
 * the exit code. */
int survey_preview(const struct survey_selection *selection, const struct expected_file *expected,
                   FILE *out);
