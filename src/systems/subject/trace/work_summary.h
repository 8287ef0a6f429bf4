/* The numbers of a service, as the work of its copies shows them. */
#pragma once

#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/jobs.h"

/* What it adds to a summary.  Each is zero if there is none. */
struct job_examples {
    struct job_repeat repeat; /* the first */
    struct job_skip skip;     /* the first that has failed, or else one that is excused */
};
PRIVATE_DATA_FITS(struct job_examples, struct summary);
#define summary_job_examples(summary) PRIVATE_DATA(struct job_examples, summary)

/* Returns the source that measures by work, which every service has. */
const struct summary_source *work_summary_source(const struct state *state);
