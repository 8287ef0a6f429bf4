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

#include <limits.h>
#include <stdio.h>

#include "campaign/campaign.h"
#include "campaign/save.h"
#include "campaign/results.h"
#include "core/base/range.h"
#include "report/report_files.h"

enum results_format {
    RESULTS_TEXT,
    RESULTS_JSON,
    RESULTS_JUNIT,
    RESULTS_TAP,
    RESULTS_FILES_ONLY, /* print only where they were saved */
};

/* The pointers are borrowed. */
struct reporter_request {
    FILE *out;
    enum results_format format;
    enum audience audience; /* verbosity of RESULTS_TEXT */
    struct shard_number shard;
    struct report_request report;
    /* If set, every run with an entry is saved in this directory.  If NULL, only failures are
     * saved, in a new directory. */
    const char *save_path;

    /* Optional.  For each entry.group, the trace of the first run with the worst verdict is written
     * to this path, unless the run already wrote spec.trace.  A % is replaced with the group
     * name. */
    const char *trace_path;
};

/* Do not copy or move an open reporter. */
struct reporter {
    struct results results;

    struct reporter_request request;
    struct save_dir save;
    int write_error_exit; /* exit code for a requested file that could not be written */
};

/* Initializes empty results and checks that the report files are writable.  Returns EXIT_PASS on
 * success.  On failure, prints an error and returns its exit code, and reporter_close() must not be
 * called. */
int reporter_open(struct reporter *self, const struct results_kind *kind,
                  const struct reporter_request *request);

/* Expands request->trace_path for the group `name`.  Returns ERR_USAGE if the path is too long, or
 * an error of output_check_overwrite(). */
enum err reporter_trace_path(const struct reporter_request *request, const char *name,
                             char out[PATH_MAX], struct err_info *info);

/* Prints the text that precedes the entries, if any.  Set results.total first. */
void reporter_print_header(struct reporter *self);

/* Prints a completed entry and saves the requested files of its run.  `run` may be NULL. */
void reporter_add(struct reporter *self, struct entry *entry, struct campaign_run *run);

/* Finalizes, writes and frees the results.  Returns the command's exit code. */
int reporter_close(struct reporter *self);

/* Prints and writes results loaded from JSON, then frees them.  Returns the exit code. */
int reporter_print_loaded(struct results *saved, const struct reporter_request *request);
