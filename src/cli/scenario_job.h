/* Plays one scenario without a screen, as `run` does. */
#pragma once

#include <limits.h>

#include "cli/narrator.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "core/base/error.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "report/run_record.h"
#include "runtime/session/setup.h"

/* One scenario, ready to be played. */
struct scenario_job {
    const char *source; /* as given on the command line */
    const char *shown;  /* the source for messages: "stdin" for - */
    const struct scenario *scenario;
    struct scenario *loaded; /* the same, for whoever has to free it; or NULL */
    struct trace_header header;
    char trace[PATH_MAX];      /* the file of --trace, or "" */
    struct run_record *record; /* borrowed, or NULL: gets the events, for a report */
    void (*on_event)(const struct event *event); /* gets them, too; may be NULL */
    bool replaces_trace;                         /* as with --force */
};

/* Completes a job whose source and scenario are set, by the options of `run`.  Prints errors,
 * leaves warnings in *wrong, and returns the exit code so far. */
int scenario_job_prepare(const struct options *options, struct scenario_job *job,
                         struct diagnostics *wrong);

/* Plays a prepared job to its end.  outcome->verdict.exit is its exit code, and *outcome borrows
 * its names from the job. */
void scenario_job_play(const struct options *options, const struct scenario_job *job,
                       struct narrator *narrator, struct outcome *outcome);

/* Prints an error that has kept a job from being played, and makes that its outcome. */
void scenario_job_fail(const struct scenario_job *job, enum err err, const struct err_info *info,
                       struct outcome *outcome);
/* Makes the outcome of a copy of the job, which a worker has played, refer to the job itself: to
 * its name and its trace. */
void scenario_job_adopt(const struct options *options, const struct scenario_job *job,
                        struct outcome *outcome);
