/* One run of the model checker on the built-in election or on node programs: search, shrink the
 * counterexample, and replay it. */
#pragma once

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
    MODEL_CHECK_PASSED,       /* no violation within the bounds */
    MODEL_CHECK_STOPPED,      /* a limit was reached; see stats.limit_reached */
    MODEL_CHECK_PARTIAL,      /* finished, but had to skip some moves */
    MODEL_CHECK_INCONCLUSIVE, /* see program.inconclusive_reason */
    MODEL_CHECK_REJECTED,     /* see `rejection` */
    MODEL_CHECK_VIOLATED,     /* the only outcome with a counterexample */
    MODEL_CHECK_MEMORY_GAP,   /* a node's `memory` field omits some of its state; see program.gap */
    MODEL_CHECK_NO_LEADER,    /* no reachable state has a leader */
};

enum { COUNTEREXAMPLE_TEXT_BYTES = 1 << 17 };

struct model_check {
    /* The caller sets request, header and trace_path, and zeroes the rest. */
    struct model_request request; /* its config is completed by the search */
    struct trace_header header;   /* becomes the header of the counterexample */
    const char *trace_path;       /* file for the counterexample, or NULL */

    enum model_check_outcome outcome;
    struct err_info rejection; /* why the model checker rejected the nodes or settings */
    struct search_stats stats;
    int64_t search_us; /* wall-clock time */
    struct unchecked unchecked;
    struct explore_result election;
    struct program_check program; /* only one of `election` and `program` is used */

    /* The counterexample. */
    struct event violation;
    int steps_before_shrinking; /* built-in election only */
    bool is_from_simulation;
    bool has_trace;
    char steps_text[COUNTEREXAMPLE_TEXT_BYTES]; /* one or more lines per step */
};

/* Runs the model checker.  Errors: those of starting a program and of counterexample_replay(). */
enum err model_check_run(struct model_check *self, struct err_info *info);

/* Returns the violated property, or PROPERTY_COUNT. */
enum property model_check_failed_property(const struct model_check *self);

static inline bool model_check_has_programs(const struct model_check *self) {
    return self->header.subject->runs_command;
}
