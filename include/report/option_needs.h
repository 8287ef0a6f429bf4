/* The preconditions ("needs") under which an option takes effect.
 *
 * Each option lists its needs in its definition (cli/option_row.h), and each subcommand determines
 * which needs are unmet.  An option with an unmet need is a usage error, and is omitted from the
 * commands that are printed to reproduce a failure.
 */
#pragma once

/* X(symbol, error message after the option's name).  The first unmet need is reported. */
#define OPTION_NEEDS(X)                                                                            \
    X(NEW_RUN, "is only for a new run, not for a trace")                                           \
    X(SIMULATED, "is not for a real system or a service")                                          \
    X(REAL_CLUSTER, "is only for a real system or a service")                                      \
    X(PROGRAM, "needs a program for the nodes: ringleader ... -- PROGRAM")                         \
    X(ELECTION, "is only for the built-in election")                                               \
    X(PARALLEL, "needs runs that can be parallel: of real systems, or --engine sim with --seeds")  \
    X(MODEL, "is for the model checker, which this test does not use")                             \
    X(RANDOM, "is for random faults, which this test does not use")                                \
    X(TIMED_RUNS, "is for scenarios and random faults, which this test does not use")              \
    X(SEARCH, "is for random faults and the model checker, which this test does not use")          \
    X(RANDOM_OR_PROGRAM, "has no effect on the model check of the built-in election")              \
    X(FILES, "cannot be combined with --line")                                                     \
    X(TRACES, "is only for traces")                                                                \
    X(LOGS, "is only for log files")                                                               \
    X(VERDICT, "needs a verdict, and logs have none")                                              \
    X(TEXT, "is only for --format text")

enum option_need {
#define X(symbol, message) NEED_##symbol,
    OPTION_NEEDS(X)
#undef X
};

/* A set of needs is an `unsigned` bit mask. */
#define NEEDS(symbol) (1u << NEED_##symbol)
/* The bit for this need if it is unmet, and otherwise 0. */
#define UNMET_UNLESS(symbol, is_met) ((is_met) ? 0u : NEEDS(symbol))
