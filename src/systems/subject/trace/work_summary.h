/* The metrics of a service, as measured by the work of its instances. */
#pragma once

#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/jobs.h"

/* Private data of a summary.  Each member is zero if there is no such job. */
struct job_examples {
    struct job_repeat repeat; /* the first repeated job */
    struct job_skip skip;     /* the first failed skip, or else an exempt one */
};
PRIVATE_DATA_FITS(struct job_examples, struct summary);
#define summary_job_examples(summary) PRIVATE_DATA(struct job_examples, summary)

/* Returns the summary source that measures by work.  Never NULL. */
const struct summary_source *work_summary_source(const struct state *state);
