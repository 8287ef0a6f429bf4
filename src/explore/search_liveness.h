/* explore/search_liveness.h - L1 on the graph of all states and fault-free moves.
 *
 * From every state in which a leader is owed, every way on without faults must come to a state from
 * which agreement lasts.  So there may be no cycle of states that can still lose it, and the
 * longest way is the recovery time.
 */
#ifndef EXPLORE_SEARCH_LIVENESS_H
#define EXPLORE_SEARCH_LIVENESS_H

#include "explore/expand.h"

/* Fault-free moves of one thread, collected while it searches.  Zeroed: none. */
struct graph_edges {
    struct graph_block *first, *last;
    uint64_t count;
    _Atomic size_t bytes;
};

void graph_edges_free(struct graph_edges *self);
/* False: no memory. */
bool graph_edges_add(struct graph_edges *self, uint32_t from, uint32_t to, uint8_t ticks);

struct graph_answer {
    uint64_t owed, unsure, unowed;
    uint64_t weak;  /* states in which a leader is owed, but not that all acknowledge it */
    bool livelock;  /* a cycle without lasting agreement, or a way beyond the bounds */
    uint32_t worst; /* the state with the longest way, or one from which the cycle is reached */
    int ticks_max;  /* of the longest way */
    bool late;      /* some state's way is longer than its bound; then worst is one of these */
    uint32_t *way;  /* livelock: states from worst on, the last one repeats one before; malloc */
    uint32_t way_length;
    uint32_t way_loop; /* place in way of the state that is repeated */
    bool leaderless;   /* the cycle goes through states in which a leader is owed */
};

/* Bytes that graph_judge() allocates for so many. */
size_t graph_bytes(uint64_t states, uint64_t edges);

/* all: edges of that many threads.  beyond_is_livelock: a fault-free way beyond the
 * bounds counts as one without end.  False: no memory. answer->way: to be freed. */
bool graph_judge(const struct store *store, const struct graph_edges *all, int threads,
                 bool beyond_is_livelock, struct graph_answer *answer);

/* ---- ways out of the store (search_path.c) ------------------------------------------------- */

/* From a start state to `parent`, then `move`.  parent STATE_NONE: the start state number `start`
 * itself is to blame. */
void path_find(const struct store *store, uint32_t parent, uint64_t start, uint8_t move,
               struct search_path *out);
/* L1: the way to answer->worst and on along answer->way, with the violation in words. */
void path_livelock(const struct store *store, struct expander *expander,
                   const struct graph_answer *answer, struct search_result *out);

#endif
