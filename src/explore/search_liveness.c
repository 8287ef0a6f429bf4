#include "explore/search_liveness.h"

#include <stdlib.h>
#include <string.h>

enum { BLOCK_EDGES = 1 << 15, TICKS_CAP = 60000 };

/* ---- collecting -------------------------------------------------------------------- */

struct graph_block {
    struct graph_block *next;
    uint32_t used;
    struct {
        uint32_t from, to;
    } edge[BLOCK_EDGES];
    uint8_t ticks[BLOCK_EDGES];
};

void graph_edges_free(struct graph_edges *self) {
    for (struct graph_block *block = self->first; block != NULL;) {
        struct graph_block *next = block->next;
        free(block);
        block = next;
    }
    memset(self, 0, sizeof *self);
}

bool graph_edges_add(struct graph_edges *self, uint32_t from, uint32_t to, uint8_t ticks) {
    struct graph_block *block = self->last;
    if (block == NULL || block->used == BLOCK_EDGES) {
        block = malloc(sizeof *block);
        if (block == NULL) return false;
        block->next = NULL;
        block->used = 0;
        if (self->last == NULL) self->first = block;
        else self->last->next = block;
        self->last = block;
        self->bytes += sizeof *block;
    }
    block->edge[block->used].from = from;
    block->edge[block->used].to = to;
    block->ticks[block->used++] = ticks;
    self->count++;
    return true;
}

/* ---- the graph, backwards ------------------------------------------------------------ */

/* Type, name, how many, what. */
#define GRAPH_ARRAYS(X)                                                                            \
    X(uint64_t, first, states + 2) /* [state]: its first edge in the next two */                   \
    X(uint32_t, from, edges + 1)   /* where the edge comes from */                                 \
    X(uint8_t, ticks, edges + 1)                                                                   \
    X(uint8_t, mark, states + 1)  /* bits below */                                                 \
    X(uint16_t, way, states + 1)  /* ticks until agreement lasts, the longest */                   \
    X(uint32_t, open, states + 1) /* ways on that are not settled yet */                           \
    X(uint32_t, next, states + 1) /* where the longest way goes on */                              \
    X(uint32_t, queue, states + 1)

struct graph {
    const struct store *store;
    const struct graph_edges *threads;
    int thread_count;
    uint32_t states;
#define X(type, name, count) type *name;
    GRAPH_ARRAYS(X)
#undef X
};
enum { CAN_LOSE = 1, CAN_LEAVE = 2, SETTLED = 4, LOOP_TRIES = 10000 };

size_t graph_bytes(uint64_t states, uint64_t edges) {
    size_t bytes = 0;
#define X(type, name, count) bytes += (size_t)(count) * sizeof(type);
    GRAPH_ARRAYS(X)
#undef X
    return bytes;
}

static bool graph_make(struct graph *g, uint64_t edges) {
    const uint64_t states = g->states;
    bool made = true;
#define X(type, name, count) made = (g->name = calloc(count, sizeof(type))) != NULL && made;
    GRAPH_ARRAYS(X)
#undef X
    return made;
}

static void graph_free(struct graph *g) {
#define X(type, name, count) free(g->name);
    GRAPH_ARRAYS(X)
#undef X
}

#define EACH_EDGE(g, block, i)                                                                     \
    for (int each_ = 0; each_ < (g)->thread_count; each_++)                                        \
        for (const struct graph_block *block = (g)->threads[each_].first; block != NULL;           \
             block = block->next)                                                                  \
            for (uint32_t i = 0; i < block->used; i++)

static void graph_fill(struct graph *g) {
    EACH_EDGE(g, block, i) g->first[block->edge[i].to + 2]++;
    for (uint32_t s = 0; s < g->states; s++) g->first[s + 2] += g->first[s + 1];
    EACH_EDGE(g, block, i) {
        const uint64_t at = g->first[block->edge[i].to + 1]++;
        g->from[at] = block->edge[i].from;
        g->ticks[at] = block->ticks[i];
    }
}

static bool is_state(const struct graph *g, uint32_t state) {
    return store_entry(g->store, state)->fingerprint != 0;
}

static bool has_flag(const struct graph *g, uint32_t state, unsigned flag) {
    return (store_entry(g->store, state)->flags & flag) != 0;
}

/* Mark all states from which one with the flag can be reached. */
static void spread(struct graph *g, unsigned flag, uint8_t mark) {
    uint32_t head = 0, tail = 0;
    for (uint32_t s = 0; s < g->states; s++) {
        if (!is_state(g, s) || !has_flag(g, s, flag)) continue;
        g->mark[s] |= mark;
        g->queue[tail++] = s;
    }
    while (head < tail) {
        const uint32_t s = g->queue[head++];
        for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
            const uint32_t from = g->from[e];
            if ((g->mark[from] & mark) != 0) continue;
            g->mark[from] |= mark;
            g->queue[tail++] = from;
        }
    }
}

static bool can_lose(const struct graph *g, uint32_t state) {
    return (g->mark[state] & CAN_LOSE) != 0;
}

/* After settle(): does its way lead into a cycle? */
static bool is_unsettled(const struct graph *g, uint32_t state) {
    return can_lose(g, state) && (g->mark[state] & SETTLED) == 0;
}

/* A way on to `state` is known: its predecessors' ways are at least that long. */
static void pass_on(struct graph *g, uint32_t state, uint32_t *tail) {
    const bool lasting = !can_lose(g, state);
    for (uint64_t e = g->first[state]; e < g->first[state + 1]; e++) {
        const uint32_t from = g->from[e];
        if (!can_lose(g, from)) continue;
        const unsigned way = (lasting ? 0u : g->way[state]) + g->ticks[e];
        if (way >= g->way[from] || g->next[from] == STATE_NONE) {
            g->way[from] = (uint16_t)(way > TICKS_CAP ? TICKS_CAP : way);
            g->next[from] = state;
        }
        if (--g->open[from] == 0) {
            g->mark[from] |= SETTLED;
            g->queue[(*tail)++] = from;
        }
    }
}

/* Longest ways, from the end backwards; what stays unsettled leads into a cycle. */
static void settle(struct graph *g) {
    uint32_t head = 0, tail = 0;
    EACH_EDGE(g, block, i) g->open[block->edge[i].from]++;
    for (uint32_t s = 0; s < g->states; s++) g->next[s] = STATE_NONE;
    for (uint32_t s = 0; s < g->states; s++) {
        if (!is_state(g, s)) continue;
        if (!can_lose(g, s)) {
            pass_on(g, s, &tail);
        } else if (g->open[s] == 0 && (g->mark[s] & SETTLED) == 0) {
            g->mark[s] |= SETTLED; /* only beyond the bounds does it go on */
            g->queue[tail++] = s;
        }
    }
    while (head < tail) pass_on(g, g->queue[head++], &tail);
}

/* ---- answering --------------------------------------------------------------------------- */

static bool follow_way(struct graph *g, uint32_t state, struct graph_answer *answer) {
    /* place in the way, by state: reuse the counters nobody needs any more */
    memset(g->open, 0, ((size_t)g->states + 1) * sizeof *g->open);
    uint32_t length = 0;
    for (uint32_t s = state; s != STATE_NONE && g->open[s] == 0; s = g->next[s]) {
        g->open[s] = ++length;
    }
    answer->way = malloc(((size_t)length + 1) * sizeof *answer->way);
    if (answer->way == NULL) return false;
    uint32_t s = state;
    for (uint32_t i = 0; i < length; i++, s = g->next[s]) answer->way[i] = s;
    answer->way_length = length;
    answer->way_loop = length;
    if (s == STATE_NONE) return true;
    answer->way[answer->way_length++] = s;
    answer->way_loop = g->open[s] - 1;
    return true;
}

/* Any way on among the unsettled. */
static void link_unsettled(struct graph *g) {
    EACH_EDGE(g, block, i) {
        const uint32_t from = block->edge[i].from, to = block->edge[i].to;
        if (!is_unsettled(g, from)) continue;
        if (is_unsettled(g, to)) g->next[from] = to;
    }
}

/* Breadth first backwards from a state to itself, among the unsettled: afterwards next[] leads
 * along the shortest cycle.  `stamp` marks what this search has visited. */
static bool close_loop(struct graph *g, uint32_t state, uint32_t stamp) {
    uint32_t head = 0, tail = 0;
    g->queue[tail++] = state;
    while (head < tail) {
        const uint32_t s = g->queue[head++];
        for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
            const uint32_t from = g->from[e];
            if (!is_unsettled(g, from) || g->open[from] == stamp) continue;
            g->open[from] = stamp;
            g->next[from] = s;
            if (from == state) return true;
            g->queue[tail++] = from;
        }
    }
    return false;
}

/* The first state without a leader, so one near to the start, that comes back to itself. */
static uint32_t find_loop(struct graph *g) {
    uint32_t stamp = 0;
    memset(g->open, 0, ((size_t)g->states + 1) * sizeof *g->open);
    for (uint32_t s = 0; s < g->states && stamp < LOOP_TRIES; s++) {
        if (!is_state(g, s) || !is_unsettled(g, s) || !has_flag(g, s, STATE_OWED)) continue;
        if (close_loop(g, s, ++stamp)) return s;
    }
    return STATE_NONE;
}

/* Of ways as long as each other the one with the least time counts. */
static void find_worst(const struct graph *g, struct graph_answer *answer) {
    int excess = 0, tightest = 0;
    for (uint32_t s = 0; s < g->states; s++) {
        if (!is_state(g, s)) continue;
        if (has_flag(g, s, STATE_WEAK)) answer->weak++;
        if (!can_lose(g, s)) {
            answer->unowed += !has_flag(g, s, STATE_AGREED);
            continue;
        }
        if (has_flag(g, s, STATE_OWED)) answer->owed++;
        if ((g->mark[s] & CAN_LEAVE) != 0) {
            answer->unsure++;
            continue;
        }
        const int way = g->way[s], bound = store_entry(g->store, s)->bound_ticks;
        if (way > bound && way - bound > excess) {
            excess = way - bound;
            answer->late = true;
            answer->worst = s;
        }
        if (way == 0 || way < answer->ticks_max) continue;
        if (way == answer->ticks_max && bound >= tightest) continue;
        answer->ticks_max = way;
        tightest = bound;
        if (!answer->late) answer->worst = s;
    }
}

/* The first state that leads into a cycle, or beyond the bounds. */
static uint32_t find_livelock(const struct graph *g, bool beyond_is_livelock) {
    for (uint32_t s = 0; s < g->states; s++) {
        if (!is_state(g, s)) continue;
        if (is_unsettled(g, s)) return s;
        if (beyond_is_livelock && has_flag(g, s, STATE_LEAVES)) return s;
    }
    return STATE_NONE;
}

static bool answer_all(struct graph *g, bool beyond_is_livelock, struct graph_answer *answer) {
    graph_fill(g);
    spread(g, STATE_OWED, CAN_LOSE);
    spread(g, STATE_LEAVES, CAN_LEAVE);
    settle(g);
    find_worst(g, answer);
    const uint32_t stuck = find_livelock(g, beyond_is_livelock);
    if (stuck != STATE_NONE) {
        answer->livelock = true;
        const uint32_t loop = find_loop(g);
        answer->worst = loop != STATE_NONE ? loop : stuck;
        answer->leaderless = loop != STATE_NONE;
        if (loop == STATE_NONE && is_unsettled(g, stuck)) link_unsettled(g);
        else if (loop == STATE_NONE) g->next[stuck] = STATE_NONE;
        return follow_way(g, answer->worst, answer);
    }
    return !answer->late || follow_way(g, answer->worst, answer);
}

bool graph_judge(const struct store *store, const struct graph_edges *all, int threads,
                 bool beyond_is_livelock, struct graph_answer *answer) {
    struct graph g = {
        .store = store, .threads = all, .thread_count = threads, .states = store_numbers(store)
    };
    uint64_t edges = 0;
    for (int i = 0; i < threads; i++) edges += all[i].count;
    memset(answer, 0, sizeof *answer);
    answer->worst = STATE_NONE;
    const bool made = graph_make(&g, edges) && answer_all(&g, beyond_is_livelock, answer);
    graph_free(&g);
    return made;
}
