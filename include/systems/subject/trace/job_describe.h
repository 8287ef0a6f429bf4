/* Puts repeated and skipped jobs into words.  Each names the jobs and the copies. */
#pragma once

#include "core/base/text.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/work.h"

/* Writes "the job `17` was finished twice, by A and B". */
void job_repeat_describe(const struct job_repeat *self, struct text *out);
/* Writes "the job `18` was skipped after A had run `17`", or the like, and the excuse if any. */
void job_skip_describe(const struct job_skip *self, struct text *out);
/* Returns the name of the first job of a skip, or "" if that is not known. */
struct job_id job_skip_first(const struct job_skip *self);
/* Writes a line for each repeated job and each skip, up to a few of either. */
void jobs_describe(const struct jobs *self, struct text *out);
/* Writes in whole sentences how many jobs were checked. */
void jobs_describe_method(const struct jobs *self, struct text *out);
/* Writes in whole sentences what the patterns and options keep from being seen, if anything. */
void jobs_describe_caveat(const struct jobs *self, const struct work *work, struct text *out);
