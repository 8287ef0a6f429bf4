/* The settings of `test` that bound the model checker. */
#pragma once

#include "harness/program_model/model_request.h"
#include "harness/test_suite/test_search.h"
#include "cli/option_row.h"
#include "cli/options.h"

extern const struct option_row model_options[];

/* Fills *out from the options; the rest of *test must be complete.  Returns EXIT_PASS, or prints an
 * error and returns EXIT_USAGE. */
int model_options_read(const struct options *options, const struct test_request *test,
                       struct model_request *out);
