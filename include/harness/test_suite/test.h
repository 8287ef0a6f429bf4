/* The `test` command: divides its time between the searches (scenarios, random faults and the model
 * checker) that apply to the system under test.
 *
 * The searches alternate in rounds of growing size until one finds a failure.  Work is measured in
 * runs and states, never in seconds.  A simulation therefore finds the same first failure on any
 * machine and with any number of jobs; a time limit only determines how far it gets.
 */
#pragma once

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"

/* Runs the test and reports its results.  Returns the exit code. */
int test_execute(const struct test_request *request, const struct reporter_request *output);
