/* Executes a batch: the statements of one `ringleader do`, in a run that is already in progress.
 *
 * Several batches may run at once.  Together they behave like the lines of one scenario, because
 * they share a context: `others` refers to the same nodes as in the last fault of any batch, and
 * `outage below` counts from the last such line.  Unlike a scenario, a batch stops at its first
 * failure.  The functions are called like those of a runner; see runner.h.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

enum { BATCH_INVARIANTS_MAX = 8, BATCH_COMMANDS_BYTES = 4096 };

struct batch {
    struct runner *context; /* borrowed */
    int runner_count;
    /* The first executes the lines.  Each of the others watches one `expect never leader`. */
    struct runner runners[1 + BATCH_INVARIANTS_MAX];
    struct scenario_line invariants[BATCH_INVARIANTS_MAX];

    /* The results so far. */
    struct node_set affected_nodes;
    char commands[BATCH_COMMANDS_BYTES]; /* those that affected a node or link, one per line */
    int unlisted_count;                  /* of the later ones, which did not fit */
    char failure[2 * EVENT_TEXT_BYTES];  /* the statement that failed, and why; or "" */
};

/* Checks that a parsed scenario can run as a batch in the run of `header`.  With `is_read_only`, it
 * must not affect nodes or links.  On failure, returns false and fills in *error. */
bool batch_validate(const struct scenario *scenario, const struct trace_header *header,
                    bool is_read_only, struct statement_error *error);
/* Likewise checks that a store exists if the batch names it.  For node programs, only their roles
 * show that. */
bool batch_check_store(const struct scenario *scenario, const struct state *state,
                       struct statement_error *error);

/* Starts executing the validated lines[0..count), which are borrowed, at `now_us`.  `context` is a
 * runner without lines that has been given every event of the run. */
void batch_start(struct batch *self, const struct scenario_line *lines, int count,
                 struct runner *context, int64_t now_us);

void batch_handle_time(struct batch *self, int64_t now_us);
void batch_handle_event(struct batch *self, const struct event *event);
/* Like runner_next(), but never returns RUNNER_BACKGROUND.  Results have the line number 0.  The
 * batch fails if a command has not taken effect after `effect_timeout_us`. */
void batch_next(struct batch *self, int64_t now_us, int64_t effect_timeout_us,
                struct runner_action *out);
