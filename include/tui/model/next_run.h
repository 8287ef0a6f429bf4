/* The run that is shown, and the one that replaces it.  Where a function returns false, the run
 * goes on and the answer says why. */
#pragma once

#include <stdbool.h>

#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/session/setup.h"
#include "tui/model/limits.h"
#include "tui/tui_options.h"

struct dashboard;

struct next_run {
    const struct tui_options *command_line; /* the command line */
    struct tui_options options; /* `given` with this run's scenario, settings and outputs */
    char scenario_name[PROMPT_LINE_BYTES]; /* the scenario, unless it is that of the command line */
    char *operand;                         /* points to it */
    char trace[4096];                      /* NAME-2 for the second run, and so on */
    int number;                            /* from 1 */
    bool is_starting;                      /* the dashboard closes, and this run begins */
    bool is_restart;                       /* a restart */
    bool is_from_examples;                 /* its file's settings beat the command line's */
    struct settings chosen;                /* the command line's, with the program chosen last */
    bool has_comparison;
    struct settings comparison; /* of the second world, or the one chosen last; or none is given */

    /* Loaded and checked before the previous run ends. */
    struct diagnostics diagnostics;
    struct trace_header header; /* not of a recording */
    struct scenario *scenario;  /* from malloc; NULL: none */
};

/* Prepares the first run from the command line.  Returns an exit code, and prints errors on stderr.
 */
int next_run_first(struct next_run *self, const struct tui_options *command_line);
/* Its scenario's file or name; NULL: none, or that of --scenario. */
const char *next_run_source(const struct next_run *self);
/* Replaces the run by a scenario; only seed, engine and the user's program are kept. */
bool next_run_open(struct dashboard *d, const char *name);
/* Restarts with the same seed and these settings (NULL: none) over the run's own.  A scenario that
 * `:play` is playing becomes the new run's. */
bool next_run_restart(struct dashboard *d, const struct settings *overrides);
