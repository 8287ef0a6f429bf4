/* Shares the time of `test` between the searches that suit what is under test.
 *
 * They take turns, each with more work than the last time, until one finds a failure.  The work is
 * counted in runs and states, never in seconds.  So a simulation has the same first failure on any
 * machine and with any number of jobs, and a time limit only decides how far it gets. */
#pragma once

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"

/* Returns the exit code. */
int test_execute(const struct test_request *request, const struct reporter_request *output);
