/* Small things that the scenarios and the random faults both need. */
#include "bench/test/simulated.h"

#include <inttypes.h>

#include "bench/test/search.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "report/command_line.h"
#include "runtime/io/interrupt.h"

int64_t simulated_recover_us(const struct test_request *request) {
    const int64_t given_us = request->settings->programs.recover_us;
    return given_us != 0 ? given_us : TEST_RECOVER_US;
}

bool simulated_is_over(const struct results *results) {
    const int exit = results_worst_exit(results);
    return (exit != EXIT_HOLDS && exit != EXIT_INCONCLUSIVE) || results->lacks_memory ||
           results->ending > ENDING_TIME_UP;
}

bool simulated_is_void(const struct run_result *result) {
    return result->cause == CAUSE_INTERRUPTED ||
           (signals_pending() != 0 && result->property == PROPERTY_N1);
}

void simulated_add_repeat(struct results *results, struct entry *entry, const char *search,
                          uint64_t seed, const char *setting) {
    const struct short_text digits = short_format("%" PRIu64, seed);
    const struct line_changes changes = {
        .without = { "only", "seed", "seeds", "time" },
        .with = { { "only", search },
                  { "seed", digits.data },
                  { setting != NULL ? "set" : NULL, setting } },
    };

    struct text command = text_local(COMMAND_LINE_BYTES);
    command_line_repeat(results->line, &changes, &command);
    entry->repeat = results_copy(results, command.data);
}
