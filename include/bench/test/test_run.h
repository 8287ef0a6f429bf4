/* Shares the time for testing a program between the searches that suit it.
 *
 * They take turns, each with more work than the last time, until one finds a mistake.  The work is
 * counted in runs and states, never in seconds.  So the first failure is the same on any machine
 * and with any number of jobs, and a time limit (signals_interrupt()) only decides how far it
 * gets.  That takes a program that is deterministic, and forgets everything at `init`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/explore/config.h"
#include "bench/faults/schedule_draw.h"
#include "bench/sweep/sweep.h"
#include "bench/test/searcher.h"
#include "core/base/range.h"

/* symbol, its name in JSON, and for people */
#define TEST_SEARCHES(X)                                                                           \
    X(SCENARIOS, "scenarios", "scenarios")                                                         \
    X(FAULTS, "faults", "random faults")                                                           \
    X(LASTING, "lasting_faults", "lasting faults")                                                 \
    X(MODEL, "model_check", "model check")

enum test_search {
#define X(symbol, ...) TEST_##symbol,
    TEST_SEARCHES(X)
#undef X
    TEST_SEARCH_COUNT
};

extern const struct test_search_info {
    const char *key, *name;
} test_search_info[TEST_SEARCH_COUNT];

/* The built-in scenarios that every correct election passes, but for their extra demands and their
 * time limits. */
enum { TEST_SCENARIO_COUNT = 6 };
extern const char *const test_scenarios[TEST_SCENARIO_COUNT];

enum test_scenario_state {
    SCENARIO_UNPLAYED,
    SCENARIO_PASSED,
    SCENARIO_FAILED,
    SCENARIO_UNSUITED, /* to the number of nodes, or to how the program votes or begins */
};

/* What is asked for.  All pointers are borrowed. */
struct test_request {
    const struct searcher *searcher;
    const void *user; /* for its struct search_context */
    const struct programs *programs;
    struct number_range nodes, seeds;
    bool has_seeds;         /* they were given, and are no default */
    uint64_t required;      /* a bit for each enum property that must be judged */
    const char *trace;      /* the file for the trace of the failure, or NULL; */
    const char *out_folder; /* or else the folder for it, or NULL */
    bool as_found;          /* the failure is not shrunk */
    bool tries_lasting_faults;
    bool refuses_lasting_faults; /* expressly */
    bool is_quiet;               /* the text tells neither the story nor what was covered */
    bool shows_progress;         /* on a terminal */
    /* The caller has set this limit for signals_interrupt().  Shrinking gets as much again. */
    int64_t limit_us;
};

/* What the model checker has covered with one number of nodes. */
struct test_model {
    uint64_t states, random_runs; /* both 0: it has not been tried */
    bool is_complete, has_clock;
};

/* It begins as zeroes.  Large. */
struct test_result {
    int64_t took_us, found_us; /* real time, in all and until the failure was found */

    enum test_scenario_state scenario[TEST_SCENARIO_COUNT];
    char unplayable[300]; /* where the first scenario got stuck that was tried in vain, or "" */
    struct sweep_counts faults, lasting; /* of the runs from the first seed on */
    struct program_profile profile;      /* once there is such a run */
    struct test_model model[EXPLORE_NODES_MAX + 1];
    char model_refusal[600]; /* why the model checker cannot explore the program, or "" */

    /* The rest is about the failure. */
    bool has_failed;
    bool is_partly_shrunk; /* the time for that was up, or a signal came */
    enum test_search found_by;
    struct search_verdict failure;
    char *story;                  /* owned: indented lines, or NULL */
    char trace[SWEEP_PATH_BYTES]; /* the file that has its trace, or "" */
    const char *failed_scenario;  /* of TEST_SCENARIOS; static storage */
    struct sweep_totals sweep;    /* of random or lasting faults: the last part, with the failure */
    struct sweep_examples examples; /* its shrunk plan, which borrows from `sweep` */
};

/* Tests the program until something fails, the seeds are used up or signals_interrupt() holds.
 * Returns EXIT_HOLDS whatever it finds, or the exit code of an error that it has printed. */
int test_run(const struct test_request *request, struct test_result *out);

/* Returns why the built-in scenarios do not suit the program, or NULL if they do. */
const char *test_why_no_scenarios(const struct test_request *request);

/* Frees what the result owns. */
void test_result_free(struct test_result *self);
