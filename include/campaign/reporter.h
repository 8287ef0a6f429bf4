/* The one way in which results leave the program: on stdout, as reports, and in the kept folder.
 *
 *     reporter_open(&reporter, &scenario_results, &request);
 *     campaign_execute(&campaign, &limits);
 *         in consume():  entry = run_entry_add(&reporter.results, run, group);
 *                     reporter_add(&reporter, entry, run);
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
    enum audience audience; /* of the text */
    struct shard_number shard;
    struct report_request report;
    const char
        *save_path; /* the folder for all runs that have an entry; NULL: failures get a new one */

    /* Or NULL.  It gets the first run with the worst verdict of each group, unless the run has
     * written spec.trace itself.  A % stands for the group. */
    const char *trace;
};

/* It must not move while it is open. */
struct reporter {
    struct results results;

    struct reporter_request request;
    struct save_folder save;
    int error_exit; /* of a file that was asked for and is not written */
};

/* Begins empty results, and checks that the reports can be written.  Returns EXIT_PASS, or the
 * exit code of an error that it has printed; there is then nothing to close. */
int reporter_open(struct reporter *self, const struct results_kind *kind,
                  const struct reporter_request *request);

/* Prints what precedes the entries, if the kind of results has that.  Set the totals first. */
void reporter_print_header(struct reporter *self);

/* Announces an entry that is complete, and keeps what is wanted of its run.  Either may be NULL. */
void reporter_add(struct reporter *self, struct entry *entry, struct campaign_run *run);

/* Concludes, writes and frees the results.  Returns the exit code of the command. */
int reporter_close(struct reporter *self);

/* Does all three with results that were read back, and frees them. */
int reporter_print_loaded(struct results *saved, const struct reporter_request *request);
