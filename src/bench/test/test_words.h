/* What `test` has found, what it has covered and what not, in the words of all its formats. */
#pragma once

#include <stdbool.h>

#include "bench/test/test_run.h"
#include "core/base/text.h"

enum { TEST_WORDS_BYTES = 900 };

/* Adds why the test has this exit code, in one line. */
void test_describe_verdict(const struct test_request *request, const struct test_result *result,
                           int exit, struct text *out);

/* Adds which search has found the failure, and when: "by random faults after 1.2 s: seed 24, …". */
void test_describe_finding(const struct test_result *result, struct text *out);

/* Adds what a search has covered.  Returns false, and adds why, if it has not been tried. */
bool test_describe_search(const struct test_request *request, const struct test_result *result,
                          enum test_search search, struct text *out);

/* Adds the properties that have been checked. */
void test_describe_checked(const struct test_result *result, struct text *out);

/* Adds the nth thing, from 0, that was not covered, and what it would take.  Returns false if there
 * are not so many. */
bool test_describe_gap(const struct test_request *request, const struct test_result *result,
                       int nth, struct text *out);
