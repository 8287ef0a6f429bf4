/* The results of `test`. */
#pragma once

#include "campaign/results.h"

extern const struct results_kind test_results;

/* Adds one entry for all random runs if none has failed, so that a CI system shows them. */
void test_results_add_random(struct results *results);
