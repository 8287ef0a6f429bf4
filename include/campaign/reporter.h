/* Writes all output of a campaign's results: stdout, report files and the directory of saved runs.
 *
 *     reporter_open(&reporter, &scenario_results, &request);
 *     campaign_execute(&campaign, &limits);
 *         in on_result():  entry = run_entry_add(&reporter.results, run, group);
 *                          reporter_add(&reporter, entry, run);
 *     results_add_campaign(&reporter.results, &campaign);
 *     return reporter_close(&reporter);
 */
#pragma once

#include <stdio.h>

#include "campaign/campaign.h"
#include "campaign/save.h"
#include "campaign/results.h"
#include "core/base/range.h"
#include "report/files.h"

enum results_format { RESULTS_TEXT, RESULTS_JSON, RESULTS_JUNIT, RESULTS_TAP };

/* The pointers are borrowed. */
struct reporter_request {
    FILE *out;
    enum results_format format;
    enum audience audience; /* verbosity of RESULTS_TEXT */
    struct shard_number shard;
    struct report_request report;
    const char *save_path; /* directory for all runs with an entry; NULL: save failures in a new
                              directory */

    /* Optional path for the trace of each group's first run with the worst verdict.  Ignored if the
     * run wrote spec.trace itself.  A % is replaced with the group name. */
    const char *trace_path;
};

/* Do not copy or move an open reporter. */
struct reporter {
    struct results results;

    struct reporter_request request;
    struct save_dir save;
    int write_error_exit; /* exit code for a requested file that could not be written */
};

/* Initializes empty results and checks that the reports are writable.  Returns EXIT_PASS, or prints
 * an error and returns its exit code, in which case there is nothing to close. */
int reporter_open(struct reporter *self, const struct results_kind *kind,
                  const struct reporter_request *request);

/* Prints the text that precedes the entries, if any.  Set the totals first. */
void reporter_print_header(struct reporter *self);

/* Prints a completed entry and saves the requested files of its run.  Both may be NULL. */
void reporter_add(struct reporter *self, struct entry *entry, struct campaign_run *run);

/* Finalizes, writes and frees the results.  Returns the command's exit code. */
int reporter_close(struct reporter *self);

/* Prints and writes results loaded from JSON, then frees them.  Returns the exit code. */
int reporter_print_loaded(struct results *saved, const struct reporter_request *request);
