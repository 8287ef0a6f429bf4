/* One run of the model checker, on the built-in election or on programs: it searches, shrinks
 * the counterexample and writes it.  bench/check/check_print.h prints the rest of the result. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "bench/check/program_check.h"
#include "bench/explore/config.h"
#include "bench/explore/search.h"
#include "bench/explore/search_election.h"
#include "core/base/error.h"
#include "core/judge/unjudged.h"
#include "core/scenario/setting.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "runtime/io/output.h"
#include "runtime/program/launcher.h"

/* What is to be checked, and what to write. */
struct check_request {
    bool programs;            /* else the built-in election */
    struct settings settings; /* the programs, and whether timers may be unsafe */
    struct explore_config config;
    bool bounds_terms; /* config.terms was asked for: what lies beyond is left out on purpose */

    struct search_limits limits;
    int64_t time_limit_us; /* real time; 0: none */

    bool as_found;     /* the counterexample is not shrunk */
    bool quiet;        /* its steps are not printed, and progress only on a terminal */
    bool steps_only;   /* the caller says what is violated, and where the trace is */
    const char *trace; /* borrowed: the file for it; - is stdout; NULL: none */
    struct overwrite_policy overwrite;
};

/* A check and its result.  It is too large for the stack. */
struct check {
    struct check_request request;
    char command[PROGRAM_COMMAND_BYTES]; /* that starts a program */
    struct explore_config config;        /* of the request, completed by the search */

    bool searched; /* the rest is valid */
    struct search_stats stats;
    double seconds;
    bool complete;        /* everything within the bounds was seen */
    enum property broken; /* PROPERTY_COUNT: none */
    bool fails;           /* it is broken, or no program ever leads */
    char detail[EVENT_TEXT_BYTES];
    int64_t violated_us; /* in the counterexample; 0 without one */
    struct unjudged unjudged;
    bool walked;     /* a random walk found the violation */
    int steps_found; /* before the election's counterexample was shrunk */
    struct explore_result election;
    struct program_check program; /* one of these two stays zero */
};

/* Searches, and prints the counterexample on `out` unless that is NULL.  Progress goes to stderr.
 * If self->searched, the result counts even after an error, which is then about the counterexample.
 * ERR_USAGE, ERR_NO_MEMORY, and the errors of program_check_run() and counterexample_write(). */
enum err check_run(struct check *self, const struct check_request *request, FILE *out,
                   struct err_info *info);

/* Was the search asked to judge this property? */
static inline bool check_is_asked(const struct check *self, enum property property) {
    return (self->config.properties >> property & 1) != 0;
}
