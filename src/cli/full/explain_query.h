/* Answers the queries of `explain --at`, `--node` and `--set event` with the explanations of the
 * dashboard's "Why?" page. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/explanation.h"
#include "runtime/session/history.h"

enum { EXPLAIN_QUERY_BYTES = 2 * NODES_MAX * EXPLANATION_LINES_MAX * EXPLANATION_TEXT_BYTES };

/* If event_seq is not 0, a query about that event.  Otherwise a query about the nodes at at_us. */
struct query {
    uint64_t event_seq; /* the event's sequence number, from 1 */
    int64_t at_us;      /* TIME_NEVER: the end of the run */
    const char *node;   /* borrowed; node letter in either case, or NULL for all nodes */
    bool shows_rules;   /* also list the built-in election's rules and their conditions */
};

/* Appends the result of `query` for a run that ended at end_us.  Returns ERR_USAGE if the event or
 * node does not exist, or if the subject is polled (a real system or a service).  `history`
 * must not have dropped any event. */
enum err explain_query_execute(const struct history *history, int64_t end_us,
                               const struct query *query, struct text *out, struct err_info *info);
