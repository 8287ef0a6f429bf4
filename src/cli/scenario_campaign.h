/* The campaign (batch of runs) of the `run` command: runs each scenario row with each seed. */
#pragma once

#include <limits.h>
#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/run.h"
#include "cli/event_printer.h"
#include "core/scenario/scenario.h"

/* One scenario with one configuration of settings. */
struct scenario_row {
    char name[RUN_NAME_BYTES]; /* unique among the rows */
    const char *operand;       /* borrowed; the scenario's path or name on the command line */
    const char *configuration; /* borrowed; the value of the row's --with option, or NULL */
    struct scenario *scenario;
    struct run_spec spec;      /* spec.header.seed is the first seed */
    char trace_path[PATH_MAX]; /* the expanded --trace path, or "" */
};

struct scenario_request {
    const struct scenario_row *rows;
    int row_count;
    int configuration_count; /* per scenario; 0 without --with */
    uint64_t seed_count;
    bool is_series; /* aggregate each row's runs instead of printing their events */
    enum print_level print_level;
    struct campaign_limits limits;
    struct reporter_request output;
};

/* Returns how these rows can run in parallel, or CAMPAIGN_SEQUENTIAL if they cannot. */
enum campaign_mode scenario_campaign_mode(const struct scenario_row rows[], int count,
                                          bool is_series);

/* Executes the runs and reports their results.  Returns the exit code. */
int scenario_campaign_execute(const struct scenario_request *request);
