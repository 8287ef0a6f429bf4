/* A survey on several machines: what a shard adds to its JSON, and how --merge reads that back. */
#pragma once

#include "bench/survey/survey.h"
#include "core/base/error.h"
#include "runtime/io/writer.h"

/* Writes the member `shard` of a survey whose lines are made. */
void survey_shard_put(struct writer *out, const struct survey *survey);

/* Reads the JSON of a shard from each line of stdin, and fills *out, which begins as
 * zeroes, as far as printing needs.  The faults of a shard that is missing get rows that were not
 * run.  Errors as sum_read_lines(). */
enum err survey_shard_merge(struct survey *out, struct err_info *info);
