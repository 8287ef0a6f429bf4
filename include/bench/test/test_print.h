/* The result of `test`, as text, JSON, JUnit's XML or a report. */
#pragma once

#include <stdio.h>

#include "bench/test/test_run.h"
#include "report/report_job.h"
#include "runtime/io/writer.h"

/* Writes the text or the JSON.  `exit` is the exit code. */
void test_print(struct writer *out, const struct test_request *request,
                const struct test_result *result, int exit);

/* Writes a test case for each scenario and for each other search, and one more if the exit code
 * says that the test could not tell. */
void test_print_junit(FILE *out, const struct test_request *request,
                      const struct test_result *result, int exit);

/* Fills the job's document.  A failing seed is run once more for its timeline. */
void test_report(struct report_job *job, const struct test_request *request,
                 const struct test_result *result, int exit);
