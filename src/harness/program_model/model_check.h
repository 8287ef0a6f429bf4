/* One run of the model checker, on the built-in election or on programs: it searches, shrinks the
 * counterexample and replays it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/program_model/model_request.h"
#include "harness/program_model/program_check.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "core/base/error.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"

enum check_outcome {
    CHECK_HOLDS,       /* in all states within the bounds */
    CHECK_STOPPED,     /* by stats.limit */
    CHECK_PARTIAL,     /* it has come to its end, but had to leave moves out */
    CHECK_DOUBTFUL,    /* see program.doubt */
    CHECK_REFUSED,     /* see `refusal` */
    CHECK_VIOLATED,    /* only this one has a counterexample */
    CHECK_MEMORY_GAP,  /* see program.gap */
    CHECK_NEVER_LEADS, /* in any state */
};

enum { CHECK_STEPS_BYTES = 1 << 17 };

struct check {
    /* The caller sets these three and zeroes the rest. */
    struct model_request request; /* the search completes its config */
    struct trace_header header;   /* it becomes that of the counterexample */
    const char *trace;            /* the file for that, or NULL */

    enum check_outcome outcome;
    struct err_info refusal; /* why these nodes cannot be explored */
    struct search_stats stats;
    int64_t search_us; /* real time */
    struct unjudged unjudged;
    struct explore_result election;
    struct program_check program; /* one of these two stays zero */

    /* The counterexample. */
    struct event violation;
    int steps_found; /* before that of the election was shrunk */
    bool is_from_walk;
    bool has_trace;
    char steps[CHECK_STEPS_BYTES]; /* lines */
};

/* ERR_NO_MEMORY, and the errors of starting a program and of counterexample_replay(). */
enum err check_run(struct check *self, struct err_info *info);

/* Returns the property that the nodes have failed, or PROPERTY_COUNT. */
enum property check_failed_property(const struct check *self);

static inline bool check_has_programs(const struct check *self) {
    return self->header.subject->runs_command;
}
