/* Computes the metrics of a service (failover, downtime, split brain) from the work that its
 * instances print; see work.h. */
#pragma once

#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/jobs.h"

/* Private data of a struct summary.  Each member is zeroed if there is no such job. */
struct job_examples {
    struct job_repeat repeat; /* the first repeated job */
    /* The first skip that failed the run if there is one, otherwise an exempt skip. */
    struct job_skip skip;
};
PRIVATE_DATA_FITS(struct job_examples, struct summary);
#define summary_job_examples(summary) PRIVATE_DATA(struct job_examples, summary)

/* Returns the hooks that compute a summary from the work.  Never returns NULL. */
const struct summary_source *work_summary_source(const struct state *state);
