/* Small things that several searches need. */
#include "bench/test/search.h"

#include <inttypes.h>

#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "report/command_line.h"
#include "runtime/io/interrupt.h"

uint64_t test_seed_count(const struct test_request *request) {
    return request->has_seeds ? request->seeds.last - request->seeds.first + 1 : CAMPAIGN_ENDLESS;
}

int64_t test_recover_us(const struct test_request *request) {
    const int64_t given_us = request->settings->programs.recover_us;
    return given_us != 0 ? given_us : TEST_RECOVER_US;
}

bool test_is_over(const struct results *results) {
    const int exit = results_worst_exit(results);
    return (exit != EXIT_HOLDS && exit != EXIT_INCONCLUSIVE) || results->lacks_memory ||
           results->ending > ENDING_TIME_UP;
}

bool test_run_is_void(const struct run_result *result) {
    return result->cause == CAUSE_INTERRUPTED ||
           (signals_pending() != 0 && result->property == PROPERTY_N1);
}

void test_add_repeat(struct results *results, struct entry *entry, const char *search,
                     uint64_t seed, const char *setting) {
    const struct short_text digits = short_format("%" PRIu64, seed);
    const struct line_changes changes = {
        .without = { "only", "seed", "seeds", "time" },
        .with = { { "only", search },
                  { "seed", digits.data },
                  { setting != NULL ? "set" : NULL, setting } },
    };

    entry->repeat = results_command(results, &changes);
}
