/* What the searches in virtual time have in common. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/test/search.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/time.h"

enum { TEST_USUAL_NODES = 3 };

/* How soon programs must have a leader after the faults, unless --recover says.  It allows ten
 * elections of a program whose timeout is two or three seconds. */
#define TEST_RECOVER_US (30 * US_PER_S)

int64_t simulated_recover_us(const struct test_request *request);

/* Has a failure, an error or a signal ended the test? */
bool simulated_is_over(const struct results *results);

/* Does a run say nothing about the nodes?  A signal may have reached the programs, too, and then
 * it is no mistake that they end. */
bool simulated_is_void(const struct run_result *result);

/* Gives the entry the command that makes only this search, with one seed.  `setting` is for a
 * further --set, or NULL. */
void simulated_add_repeat(struct results *results, struct entry *entry, const char *search,
                          uint64_t seed, const char *setting);
