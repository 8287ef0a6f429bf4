/* Formats the repeated and skipped jobs that jobs.h detects. */
#pragma once

#include "core/base/text.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/work.h"

/* Appends "the job `17` was finished twice, by A and B". */
void job_repeat_describe(const struct job_repeat *self, struct text *out);
/* Appends a text such as "the job `18` was skipped after A had run `17`".  If a fault exempts the
 * skip, names that fault too. */
void job_skip_describe(const struct job_skip *self, struct text *out);
/* Returns the first of the skipped jobs.  Its name is "" if unknown. */
struct job_id job_skip_first_job(const struct job_skip *self);
/* Appends a line for each of the first few repeated and skipped jobs. */
void jobs_describe(const struct jobs *self, struct text *out);
/* Appends full sentences on how many jobs were checked. */
void jobs_describe_method(const struct jobs *self, struct text *out);
/* Appends full sentences on what cannot be detected with the current patterns and options, if
 * anything. */
void jobs_describe_caveat(const struct jobs *self, const struct work *work, struct text *out);
