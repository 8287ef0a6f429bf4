/* A survey on several machines: what a shard adds to its JSON, and how --merge reads that back. */
#pragma once

#include "base/error.h"
#include "commands/survey.h"
#include "io/writer.h"

/* Writes the member `shard` of a survey whose lines are made. */
void survey_shard_put(struct writer *out, const struct survey *survey);

/* Reads the JSON of a shard from each line of a file ("-": stdin), and fills *out, which begins as
 * zeroes, as far as printing needs.  The faults of a shard that is missing get rows that were not
 * run.  Errors: ERR_USAGE with the line in *info, ERR_NO_MEMORY, and those of io/lines.h. */
enum err survey_shard_merge(const char *path, struct survey *out, struct err_info *info);
