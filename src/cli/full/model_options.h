/* The settings of `test` that bound the model checker. */
#pragma once

#include "harness/program_model/model_request.h"
#include "harness/test_suite/test_search.h"
#include "cli/option_row.h"
#include "cli/options.h"

extern const struct option_row model_options[];

/* Fills *out for a test with a model check, whose request is otherwise complete.  Returns
 * EXIT_PASS, or EXIT_USAGE after saying what is wrong. */
int model_options_read(const struct options *options, const struct test_request *test,
                       struct model_request *out);
