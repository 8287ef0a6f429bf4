/* Interleaves the searches, ordered by bugs found per time.  A few seeds profile the program.  One
 * scenario follows immediately, since its failure is the easiest to understand.  Random faults get
 * about two thirds of the time.  The model checker finds different bugs, most of them in its first
 * seconds. */
#include "harness/test_suite/test.h"

#include <stdio.h>

#include "harness/test_suite/random_search.h"
#include "harness/test_suite/scenario_search.h"
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/search_clusters.h"
#include "harness/test_suite/test_results.h"
#include "harness/test_suite/search_model.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "report/command_line.h"
#include "report/phrases.h"
#include "runtime/io/interrupt.h"

struct tester {
    const struct test_request *request;
    struct reporter reporter;

    struct scenario_search scenarios;
    struct random_search random;
    struct model_progress model;
};

static bool may_try(const struct tester *self, enum test_search search) {
    return test_has_search(self->request, search) && !test_is_over(&self->reporter.results);
}

static bool has_time(const struct tester *self) {
    return !run_must_stop(&(struct run_spec){ .deadline_us = self->request->limits.deadline_us });
}

static void try_scenarios(struct tester *self, uint64_t count) {
    if (may_try(self, SEARCH_SCENARIOS))
        scenario_search_run(&self->scenarios, count);
}

/* Returns true if another round may be useful.  So does try_model_round(). */

static bool try_random_round(struct tester *self) {
    return may_try(self, SEARCH_RANDOM) && has_time(self) && random_search_run_round(&self->random);
}

static bool try_model_round(struct tester *self) {
    struct results *results = &self->reporter.results;
    if (!may_try(self, SEARCH_MODEL) || self->model.is_done)
        return false;

    if (self->random.is_memory_missing) {
        results_add_lines(results, &results->notes, MODEL_GROUP ": report `memory`");
        return false;
    }

    if (!has_time(self))
        return false;

    search_model_run_round(self->request, &self->model, &self->reporter);
    return true;
}

static void interleave_searches(struct tester *self) {
    if (test_has_search(self->request, SEARCH_RANDOM))
        random_search_begin(&self->random);
    else if (test_has_search(self->request, SEARCH_SCENARIOS))
        random_search_profile_only(&self->random);

    try_scenarios(self, 1);
    (void)try_random_round(self);
    bool has_states = try_model_round(self);
    (void)try_random_round(self);
    try_scenarios(self, TEST_SCENARIO_COUNT);

    while (try_random_round(self))
        (void)try_model_round(self);

    while (has_states && !test_has_search(self->request, SEARCH_RANDOM))
        has_states = try_model_round(self);

    scenario_search_end(&self->scenarios);
    if (test_has_search(self->request, SEARCH_RANDOM))
        random_search_end(&self->random);
}

static void describe_subject(const struct trace_header *header, struct text *out) {
    text_append(out, phrases_of(header).name);
    if (header->subject->has_known_rules)
        text_appendf(out, ", quorum %s", quorum_table[header->cluster.policy].name);
    phrases_append_broken_rules(header, out);
}

/* Names the field that a program must report for each unchecked property. */
static void name_missing_fields(struct results *results) {
    static const char *const field[PROPERTY_COUNT] = {
        [PROPERTY_ELECTION_SAFETY] = "term",
        [PROPERTY_SINGLE_LEADER] = "lease_ms",
        [PROPERTY_VOTE_AND_TERM] = "term",
        [PROPERTY_KNOWN_LEADER] = "leader",
    };

    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        const char **reason = &results->unchecked_reasons[i];
        if (field[i] != NULL && **reason != '\0')
            *reason = results_copy_string(
                results, text_temp("%s; if the election has one, report `%s`", *reason, field[i]));
    }
}

/* Records the subject, and the properties that must be checked for it to pass. */
static void note_subject(const struct run_spec *spec, struct results *results) {
    const struct trace_header *header = &spec->header;
    struct text subject = text_local(COMMAND_LINE_BYTES);
    describe_subject(header, &subject);

    results->subject = results_copy_string(results, subject.data);
    results->totals[TOTAL_REQUIRED] = (int64_t)spec->required_properties;

    for (enum property property = PROPERTY_ELECTION_SAFETY; property <= PROPERTY_SINGLE_LEADER;
         property++) {
        if (property_applies(property, header->subject, header->cluster.policy))
            results->totals[TOTAL_TWO_LEADERS] |= INT64_C(1) << property;
    }
}

int test_execute(const struct test_request *request, const struct reporter_request *output) {
    struct tester self = {
        .request = request,
        .scenarios = { .request = request, .reporter = &self.reporter },
        .random = { .request = request, .reporter = &self.reporter },
    };

    const int exit_code = reporter_open(&self.reporter, &test_results, output);
    if (exit_code != EXIT_PASS)
        return exit_code;

    signals_install();
    note_subject(&request->spec, &self.reporter.results);
    if (request->spec.header.subject->runs_in_real_time)
        search_clusters_run(request, &self.reporter);
    else
        interleave_searches(&self);

    if (request->spec.header.subject->runs_command &&
        self.reporter.results.totals[TOTAL_RANDOM_RUNS] > 0)
        name_missing_fields(&self.reporter.results);

    /* Between two rounds, a closed stdout looks like the end of the time limit. */
    if (ferror(stdout) && self.reporter.results.ending < ENDING_INTERRUPTED)
        self.reporter.results.ending = ENDING_INTERRUPTED;

    test_results_add_random(&self.reporter.results);
    return reporter_close(&self.reporter);
}
