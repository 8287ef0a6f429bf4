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
    const struct tui_options *given; /* the command line */
    struct tui_options options;      /* `given` with this run's scenario, settings and outputs */
    char typed[TYPED_BYTES];         /* the scenario, unless it is that of the command line */
    char *operand;                   /* points to it */
    char trace[4096];                /* NAME-2 for the second run, and so on */
    int number;                      /* from 1 */
    bool begins;                     /* the dashboard closes, and this run begins */
    bool again;                      /* a restart */
    bool from_library;               /* its file's settings beat the command line's */
    struct settings chosen;          /* the command line's, with the program chosen last */
    bool two_worlds;
    struct settings second; /* of the second world, or the one chosen last; or none is given */

    /* Loaded and checked before the previous run ends. */
    struct diagnostics wrong;
    struct trace_header header; /* not of a recording */
    struct scenario *scenario;  /* from malloc; NULL: none */
};

/* Prepares the first run from the command line.  Returns an exit code, and prints errors on stderr.
 */
int next_first(struct next_run *self, const struct tui_options *given);
/* Its scenario's file or name; NULL: none, or that of --scenario. */
const char *next_source(const struct next_run *self);
/* Replaces the run by a scenario; only seed, engine and the user's program are kept. */
bool next_open(struct dashboard *d, const char *name);
/* Restarts with the same seed and these settings (NULL: none) over the run's own.  A scenario that
 * `:play` is playing becomes the new run's. */
bool next_again(struct dashboard *d, const struct settings *over);
