/* Formats the results of the `test` command. */
#pragma once

#include "campaign/results.h"

extern const struct results_kind test_results;

/* If no random run failed, adds one passing entry for all of them, so that a CI system shows
 * them. */
void test_results_add_random(struct results *results);
