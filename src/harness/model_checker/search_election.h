/* Model checking of the built-in election: the search, and its counterexamples. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/model_checker/config.h"
#include "harness/model_checker/search.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"

/* The model for search_run(); borrows the config. */
struct model election_model(struct explore_config *config);

enum { EXPLORE_PATH_MAX = 4096 };

/* A counterexample: a start state, and for each step an index into the moves of its state. */
struct explore_path {
    struct explore_config config; /* explore_shrink() may lower its nodes and bounds */
    struct violation violation;
    uint32_t initial_index;
    int length;
    int loop_start;           /* L1 (recovery): the moves from here on repeat for ever; or -1 */
    bool has_unbounded_terms; /* L1 (recovery): terms rise without end */
    bool is_from_walk;        /* found by a random walk: there may be a shorter one */
    uint8_t unused_faults[BOUND_COUNT]; /* if so, the faults that it did not use */
    uint8_t move[EXPLORE_PATH_MAX];
};

struct explore_result {
    struct search_stats stats;
    struct explore_liveness {
        bool is_checked;
        uint64_t one_way_states; /* states that require a leader, but not that all acknowledge it */
        uint64_t undecided_states; /* from which a path leaves the bounds */
        int ticks_max;             /* the longest recovery */
        int bound_ticks;           /* what L1 (recovery) allows for it */
    } liveness;
    bool violated;
    struct explore_path path; /* if violated */
};

/* Explores all states within the bounds and judges them.  Returns false if memory runs out;
 * reaching a limit is a result.  Beside a large search there are random walks; limits->progress can
 * see in *out what they have found.  The verdict is out->violated. */
bool explore_run(const struct explore_config *config, const struct search_limits *limits,
                 struct explore_result *out);

/* Replaces the path by a shorter one to the same property, with fewer faults or nodes, if a few
 * short searches find one. */
void explore_shrink(struct explore_result *result, const struct search_limits *limits);

struct explore_step {
    int number; /* 0: the start; beyond path->length: the loop is being repeated */
    int64_t now_us;
    const char *heading; /* what happens, in words */
    const struct event *event;
    int event_count;
    bool ends_faults; /* the loop begins after this step; without a loop, it is the last fault */
};

/* Replays a path with all its events.  A loop is repeated beyond any bound on recovery.  `step` is
 * called with the events of each move. */
void explore_replay(const struct explore_path *path,
                    void (*step)(void *context, const struct explore_step *step), void *context);
