/* Model checking of the built-in election: the search, and its counterexamples. */
#pragma once

#include <stdint.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"

/* Returns the model for search_run(), which borrows `config`. */
struct model election_model(struct explore_config *config);

enum { EXPLORE_PATH_MAX = 4096 };

/* A counterexample: an initial state and, for each step, an index into the result of
 * explore_enabled_moves(). */
struct explore_path {
    struct explore_config config; /* explore_shrink() may lower its nodes and bounds */
    struct violation violation;
    uint32_t initial_index;
    int length;
    /* Liveness violation: the moves from this index on repeat forever (a lasso).  -1 if there is no
     * loop. */
    int loop_start;
    bool has_unbounded_terms;           /* liveness violation: terms increase forever */
    bool is_from_simulation;            /* found by a random walk, so not necessarily shortest */
    uint8_t unused_faults[BOUND_COUNT]; /* fault budget left at the end of a random walk */
    uint8_t move_indexes[EXPLORE_PATH_MAX];
};

struct explore_result {
    struct search_stats stats;
    struct explore_liveness {
        bool is_checked;
        /* States with a one-way link cut.  They require a leader, but not that all nodes
         * acknowledge it. */
        uint64_t one_way_states;
        /* States whose recovery time is unknown, because a path from them leaves the bounds. */
        uint64_t undecided_states;
        int longest_recovery_ticks;
        int bound_ticks; /* the time allowed for that recovery */
    } liveness;
    bool is_violated;
    struct explore_path path; /* if violated */
};

/* Explores and checks all states within the bounds.  The verdict is out->is_violated.
 *
 * Random walks run alongside a large search.  Their counterexample is already in *out when
 * limits->progress is called.
 */
void explore_run(const struct explore_config *config, const struct search_limits *limits,
                 struct explore_result *out);

/* Shrinks the counterexample with a few short searches for the same violation with fewer faults or
 * nodes. */
void explore_shrink(struct explore_result *result, const struct search_limits *limits);

struct explore_step {
    int number; /* 0 for the initial state.  Steps beyond explore_path.length repeat the loop. */
    int64_t now_us;
    const char *heading; /* description of the move */
    const struct event *event;
    int event_count;
    /* If the path has a loop, the loop begins after this step.  Otherwise this step is the last
     * fault. */
    bool ends_faults;
};

/* Replays a path and calls `step` with the events of each move.  A loop is repeated until it
 * exceeds any recovery bound. */
void explore_replay(const struct explore_path *path,
                    void (*step)(void *context, const struct explore_step *step), void *context);
