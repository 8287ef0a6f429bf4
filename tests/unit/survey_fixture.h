/* A fixture that prints the survey rows that a test has fed with events. */
#pragma once

#include <stdio.h>

#include "harness/survey/survey_entry.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "campaign/reporter.h"

#include "unit/test.h"

static struct results results;
static struct survey_row row;
static struct campaign_run row_run; /* of the latest entry */
static struct monitor monitor;
static int printed_exit;

static inline void begin_results(void) {
    results_free(&results);
    results_init(&results, &survey_results);
    results.subject = "It";
    results.totals[SURVEY_NODES] = 3;
    results.totals[SURVEY_REPEATS] = 1;
}

static inline struct entry *add_entry(const char *name) {
    struct campaign_run *run = &row_run;
    *run = (struct campaign_run){ .order.position = results.count, .private_data = &row };
    run->spec = (struct run_spec){ .header = monitor.header, .collects_details = true };
    text_copy(run->name, sizeof run->name, name);
    text_copy(run->spec.header.scenario, sizeof run->spec.header.scenario, name);

    run_result_from_monitor(&monitor, monitor.state.now_us, &run->result);
    survey_entry_widen_table(&results, &monitor.header, row.plan.fault);
    return survey_entry_add(&results, run);
}

/* Returns the whole output, valid until the next call, and clears the results. */
static inline const char *printed(enum results_format format, enum audience audience) {
    static char output[32000];
    const struct reporter_request request = { fmemopen(output, sizeof output, "w"), format,
                                              .audience = audience };
    printed_exit = reporter_print_loaded(&results, &request);

    assert_int_equal(fclose(request.out), 0);
    return output;
}
