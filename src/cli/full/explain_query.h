/* The dashboard's answers to "why?", as lines about a recorded run. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/explanation.h"
#include "runtime/session/history.h"

enum { EXPLAIN_QUERY_BYTES = 2 * NODES_MAX * EXPLANATION_LINES_MAX * EXPLANATION_TEXT_BYTES };

/* It is about one event, or else about the nodes at a moment. */
struct query {
    uint64_t event;   /* its number, from 1; or 0 */
    int64_t at_us;    /* TIME_NEVER: the end */
    const char *node; /* borrowed: its letter, in either case; NULL: all */
    bool wants_rules; /* of the built-in election, with all their conditions */
};

/* Adds the answer about a run that has ended at end_us.  ERR_USAGE if the run has no such event or
 * node, or is of a real system or a service; ERR_NO_MEMORY, also if the history has dropped events.
 */
enum err explain_query_answer(const struct history *history, int64_t end_us,
                              const struct query *query, struct text *out, struct err_info *info);
