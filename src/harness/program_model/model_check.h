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

enum model_check_outcome {
    MODEL_CHECK_PASSED,       /* in all states within the bounds */
    MODEL_CHECK_STOPPED,      /* by stats.limit */
    MODEL_CHECK_PARTIAL,      /* it has come to its end, but had to leave moves out */
    MODEL_CHECK_INCONCLUSIVE, /* see program.doubt */
    MODEL_CHECK_REJECTED,     /* see `rejection` */
    MODEL_CHECK_VIOLATED,     /* only this one has a counterexample */
    MODEL_CHECK_MEMORY_GAP,   /* see program.gap */
    MODEL_CHECK_NO_LEADER,    /* in any state */
};

enum { COUNTEREXAMPLE_TEXT_BYTES = 1 << 17 };

struct model_check {
    /* The caller sets these three and zeroes the rest. */
    struct model_request request; /* the search completes its config */
    struct trace_header header;   /* it becomes that of the counterexample */
    const char *trace_path;       /* the file for that, or NULL */

    enum model_check_outcome outcome;
    struct err_info rejection; /* why these nodes cannot be explored */
    struct search_stats stats;
    int64_t search_us; /* real time */
    struct unchecked unchecked;
    struct explore_result election;
    struct program_check program; /* one of these two stays zero */

    /* The counterexample. */
    struct event violation;
    int steps_before_shrinking; /* before that of the election was shrunk */
    bool is_from_walk;
    bool has_trace;
    char steps[COUNTEREXAMPLE_TEXT_BYTES]; /* lines */
};

/* ERR_NO_MEMORY, and the errors of starting a program and of counterexample_replay(). */
enum err model_check_run(struct model_check *self, struct err_info *info);

/* Returns the property that the nodes have failed, or PROPERTY_COUNT. */
enum property model_check_failed_property(const struct model_check *self);

static inline bool model_check_has_programs(const struct model_check *self) {
    return self->header.subject->runs_command;
}
