/* Functions shared by the searches of `test`. */
#include "harness/test_suite/test_search.h"

#include <inttypes.h>

#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "report/command_line.h"
#include "report/option_needs.h"
#include "runtime/io/interrupt.h"

uint64_t test_seed_count(const struct test_request *request) {
    return request->has_seeds ? request->seeds.last - request->seeds.first + 1 : CAMPAIGN_UNBOUNDED;
}

int64_t test_recover_us(const struct test_request *request) {
    const int64_t specified_us = request->settings->programs.recover_us;
    return specified_us != 0 ? specified_us : TEST_RECOVER_US;
}

bool test_is_over(const struct results *results) {
    const int exit = results_worst_exit(results);
    return (exit != EXIT_PASS && exit != EXIT_INCONCLUSIVE) || results->ending > ENDING_TIME_LIMIT;
}

bool test_run_was_interrupted(const struct run_result *result) {
    return result->cause == CAUSE_INTERRUPTED ||
           (signals_pending() != 0 && result->property == PROPERTY_NODE_PROTOCOL);
}

static unsigned unmet_by_searches(unsigned searches) {
    const bool has_scenarios = (searches >> SEARCH_SCENARIOS & 1) != 0;
    const bool has_random = (searches >> SEARCH_RANDOM & 1) != 0;
    const bool has_model = (searches >> SEARCH_MODEL & 1) != 0;

    return UNMET_UNLESS(MODEL, has_model) | UNMET_UNLESS(RANDOM, has_random) |
           UNMET_UNLESS(TIMED_RUNS, has_random || has_scenarios) |
           UNMET_UNLESS(SEARCH, has_random || has_model);
}

unsigned test_unmet_needs(unsigned searches, const struct subject *subject) {
    const bool has_random = (searches >> SEARCH_RANDOM & 1) != 0;
    return unmet_by_searches(searches) |
           UNMET_UNLESS(RANDOM_OR_PROGRAM, has_random || subject->runs_command);
}

void test_set_repeat_command(struct results *results, struct entry *entry, enum test_search search,
                             uint64_t seed, const char *permanent_faults) {
    const struct short_text digits = short_format("%" PRIu64, seed);
    const struct command_line_edits changes = {
        .without = { "seeds", "time" },
        .with = { { .name = "only", .text = search == SEARCH_RANDOM ? "random" : "scenarios" },
                  { .name = "seed", .text = digits.data },
                  { permanent_faults != NULL ? "permanent-faults" : NULL, permanent_faults,
                    .is_setting = true } },
        .unmet_needs = unmet_by_searches(1u << search),
    };

    entry->repeat_command = results_format_command(results, &changes);
}
