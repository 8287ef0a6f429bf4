/* Prepares the dashboard's first run, and the runs that replace it.  On failure, the functions that
 * return bool show an error and return false, and the current run continues. */
#pragma once

#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/session/diagnostics.h"
#include "tui/model/limits.h"
#include "tui/tui_options.h"

struct dashboard;

struct next_run {
    const struct tui_options *command_line;
    struct tui_options options; /* `command_line` with this run's scenario, settings and outputs */
    /* The scenario's name, unless it came from the command line. */
    char scenario_name[PROMPT_LINE_BYTES];
    char *operand;         /* points to `scenario_name` */
    char trace_path[4096]; /* the --trace path, with "-2" appended for the second run, and so on */
    int number;            /* 1 for the first run */
    bool is_starting;      /* set when the dashboard closes to start this run */
    bool is_restart;
    /* The scenario was chosen in the list of examples.  Its settings override those of the command
     * line. */
    bool is_from_examples;
    /* The command line's settings, with the most recently chosen program. */
    struct settings chosen_settings;
    bool has_comparison;
    /* Settings of the second cluster of --compare, current or last chosen.  May be empty. */
    struct settings comparison;

    /* The following members are loaded and validated before the previous run ends. */
    struct diagnostics diagnostics;
    struct trace_header header; /* unused for a recording */
    struct scenario *scenario;  /* owned; may be NULL */
};

/* Prepares the first run from the command line.  Returns an exit code, and prints errors on stderr.
 */
int next_run_prepare_first(struct next_run *self, const struct tui_options *command_line);
/* Returns the scenario's file or name, or NULL if there is none or it came from --scenario. */
const char *next_run_source(const struct next_run *self);
/* Replaces the run with a run of the scenario `name`.  Only the seed, the engine and the user's
 * program carry over. */
bool next_run_open(struct dashboard *d, const char *name);
/* Restarts with the same seed, applying `overrides` unless it is NULL.  If a scenario started by
 * `:run` is running, it becomes the new run's scenario. */
bool next_run_restart(struct dashboard *d, const struct settings *overrides);
