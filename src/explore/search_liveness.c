/* L1, judged on the graph of all states and fault-free moves.
 *
 * From every state that requires a leader, every fault-free path must reach a state from which
 * agreement lasts.  So the states that can still lose it ("unstable" ones) must not form a cycle,
 * and the longest path through them is the recovery time. */
#include "explore/search.h"

enum { TICKS_MAX = 60000, LOOP_TRIES = 10000 };
enum {
    UNSTABLE = 1,  /* can reach a leaderless state */
    CAN_LEAVE = 2, /* can leave the bounds */
    SETTLED = 4,   /* unstable, and its longest path is known */
};

/* The edges, reversed.  All arrays but `from` and `ticks` are indexed by state. */
struct graph {
    const struct search *search;
    uint32_t states;
    uint64_t *first; /* the edges into s are first[s] to first[s + 1] - 1 */
    uint32_t *from;
    uint8_t *ticks;
    uint8_t *mark;
    uint16_t *longest; /* ticks until agreement lasts */
    uint32_t *next;    /* the next state on that path */
    uint32_t *open;    /* successors that are not settled; later reused for visit marks */
    uint32_t *queue;
};

static bool has_flag(const struct graph *g, uint32_t state, unsigned flag) {
    return (search_state(g->search, state)->flags & flag) != 0;
}

/* After settle(): does a path from it lead into a cycle of unstable states? */
static bool is_unsettled(const struct graph *g, uint32_t state) {
    return (g->mark[state] & (UNSTABLE | SETTLED)) == UNSTABLE;
}

/* A counting sort of the edges by their target. */
static void reverse_edges(struct graph *g) {
    for (const struct block *block = g->search->edges.first; block != NULL; block = block->next) {
        for (uint32_t at = 0; at < block->used; at += sizeof(struct edge)) {
            const struct edge *edge = (const struct edge *)(block->at + at);
            g->first[edge->to + 2]++;
            g->open[edge->from]++;
        }
    }
    for (uint32_t s = 0; s < g->states; s++) g->first[s + 2] += g->first[s + 1];
    for (const struct block *block = g->search->edges.first; block != NULL; block = block->next) {
        for (uint32_t at = 0; at < block->used; at += sizeof(struct edge)) {
            const struct edge *edge = (const struct edge *)(block->at + at);
            const uint64_t e = g->first[edge->to + 1]++;
            g->from[e] = edge->from;
            g->ticks[e] = edge->ticks;
        }
    }
}

/* Marks every state from which one with the flag can be reached. */
static void mark_backwards(struct graph *g, unsigned flag, uint8_t mark) {
    uint32_t head = 0, tail = 0;
    for (uint32_t s = 0; s < g->states; s++) {
        if (!has_flag(g, s, flag)) continue;
        g->mark[s] |= mark;
        g->queue[tail++] = s;
    }
    while (head < tail) {
        const uint32_t s = g->queue[head++];
        for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
            if ((g->mark[g->from[e]] & mark) != 0) continue;
            g->mark[g->from[e]] |= mark;
            g->queue[tail++] = g->from[e];
        }
    }
}

/* The longest path from `state` is known: extend it to its unstable predecessors. */
static void relax(struct graph *g, uint32_t state, uint32_t *tail) {
    for (uint64_t e = g->first[state]; e < g->first[state + 1]; e++) {
        const uint32_t from = g->from[e];
        if ((g->mark[from] & UNSTABLE) == 0) continue;
        const unsigned ticks = (unsigned)g->longest[state] + g->ticks[e];
        if (ticks >= g->longest[from]) {
            g->longest[from] = (uint16_t)(ticks > TICKS_MAX ? TICKS_MAX : ticks);
            g->next[from] = state;
        }
        if (--g->open[from] > 0) continue;
        g->mark[from] |= SETTLED;
        g->queue[(*tail)++] = from;
    }
}

/* Computes longest paths in reverse topological order. */
static void settle(struct graph *g) {
    uint32_t head = 0, tail = 0;
    for (uint32_t s = 0; s < g->states; s++) g->next[s] = STATE_NONE;
    for (uint32_t s = 0; s < g->states; s++) {
        if ((g->mark[s] & UNSTABLE) == 0) {
            relax(g, s, &tail);
        } else if (g->open[s] == 0 && is_unsettled(g, s)) { /* all its moves leave the bounds */
            g->mark[s] |= SETTLED;
            g->queue[tail++] = s;
        }
    }
    while (head < tail) relax(g, g->queue[head++], &tail);
}

/* Fills in the statistics.  Returns the state that exceeds its bound most (LIVELOCK_SLOW), or else
 * the one with the longest recovery and, among those, the tightest bound. */
static uint32_t find_slowest(const struct graph *g, struct explore_liveness *stats,
                             struct livelock *out) {
    uint32_t slowest = STATE_NONE;
    int excess = 0, tightest = 0;
    stats->no_quorum = g->search->stats.states;
    for (uint32_t s = 0; s < g->states; s++) {
        const bool unstable = (g->mark[s] & UNSTABLE) != 0;
        stats->one_way += has_flag(g, s, STATE_ONE_WAY);
        stats->leaderless += has_flag(g, s, STATE_LEADERLESS);
        stats->no_quorum -= unstable || has_flag(g, s, STATE_AGREED);
        if (!unstable) continue;
        if ((g->mark[s] & CAN_LEAVE) != 0) {
            stats->unsure++;
            continue;
        }
        const int ticks = g->longest[s], bound = search_state(g->search, s)->bound_ticks;
        if (ticks - bound > excess) {
            excess = ticks - bound;
            out->kind = LIVELOCK_SLOW;
            slowest = s;
        }
        if (ticks < stats->ticks_max || (ticks == stats->ticks_max && bound >= tightest)) continue;
        stats->ticks_max = ticks;
        tightest = bound;
        if (excess == 0) slowest = s;
    }
    return slowest;
}

/* Searches backwards from a state to itself.  If that succeeds, next[] follows the shortest cycle.
 * stamp: a number that no earlier call has used. */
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

/* Returns a state from which next[] leads into a cycle or out of the bounds, or STATE_NONE. */
static uint32_t find_livelock(struct graph *g, bool races, struct livelock *out) {
    uint32_t first = 0, stamp = 0;
    for (; first < g->states; first++) {
        if (is_unsettled(g, first) || (races && has_flag(g, first, STATE_LEAVES))) break;
    }
    if (first == g->states) return STATE_NONE;

    /* the clearest example is a leaderless state near the start that returns to itself */
    out->kind = LIVELOCK_LEADERLESS;
    memset(g->open, 0, g->states * sizeof *g->open);
    for (uint32_t s = 0; s < g->states && stamp < LOOP_TRIES; s++) {
        if (!is_unsettled(g, s) || !has_flag(g, s, STATE_LEADERLESS)) continue;
        if (close_loop(g, s, ++stamp)) return s;
    }
    if (!is_unsettled(g, first)) {
        out->kind = LIVELOCK_RACE;
        g->next[first] = STATE_NONE;
        return first;
    }
    out->kind = LIVELOCK_UNSTABLE;
    for (uint32_t s = 0; s < g->states; s++) {
        for (uint64_t e = g->first[s]; is_unsettled(g, s) && e < g->first[s + 1]; e++)
            g->next[g->from[e]] = s;
    }
    return first;
}

/* The path to the state, and on along next[] until that ends or repeats.  False: out of memory. */
static bool follow(struct graph *g, uint32_t state, struct livelock *out) {
    struct search_path *path = &out->path;
    if (!search_path(g->search, state, path)) return false;
    out->calm = path->length;

    uint32_t count = 0, end = state;
    memset(g->open, 0, g->states * sizeof *g->open);
    for (; end != STATE_NONE && g->open[end] == 0; end = g->next[end]) g->open[end] = ++count;
    if (end != STATE_NONE) out->loop = (int)(out->calm + g->open[end] - 1);
    const uint32_t steps = end == STATE_NONE ? count - 1 : count;

    uint64_t *longer = realloc(path->fingerprint, (path->length + steps + 1) * sizeof *longer);
    if (longer == NULL) return false;
    path->fingerprint = longer;
    for (uint32_t i = 0; i < steps; i++) {
        state = g->next[state];
        longer[path->length++] = search_state(g->search, state)->fingerprint;
    }
    return true;
}

void search_liveness(struct search *self, bool races, struct explore_liveness *stats,
                     struct livelock *out) {
    struct graph g = { .search = self, .states = self->numbers };
    const size_t states = (size_t)g.states + 2;
    size_t edges = 0;
    for (const struct block *block = self->edges.first; block != NULL; block = block->next)
        edges += block->used / sizeof(struct edge);
    *out = (struct livelock){ .loop = -1 };

    /* one allocation, the widest elements first */
    const uint64_t bytes = (uint64_t)states * (8 + 3 * 4 + 2 + 1) + (uint64_t)edges * (4 + 1);
    if (self->bytes + bytes <= self->limits->memory_max) g.first = calloc(1, (size_t)bytes);
    if (g.first == NULL) {
        self->stats.limit = LIMIT_MEMORY;
        return;
    }
    if (self->bytes + bytes > self->stats.bytes) self->stats.bytes = self->bytes + (size_t)bytes;
    g.next = (uint32_t *)(g.first + states);
    g.open = g.next + states;
    g.queue = g.open + states;
    g.from = g.queue + states;
    g.longest = (uint16_t *)(g.from + edges);
    g.mark = (uint8_t *)(g.longest + states);
    g.ticks = g.mark + states;

    reverse_edges(&g);
    mark_backwards(&g, STATE_LEADERLESS, UNSTABLE);
    mark_backwards(&g, STATE_LEAVES, CAN_LEAVE);
    settle(&g);
    const uint32_t slowest = find_slowest(&g, stats, out), stuck = find_livelock(&g, races, out);
    const uint32_t worst = stuck != STATE_NONE ? stuck : slowest;
    if (worst != STATE_NONE) stats->bound_ticks = search_state(self, worst)->bound_ticks;
    stats->judged = out->kind == LIVELOCK_NONE || follow(&g, worst, out);
    if (!stats->judged) self->stats.limit = LIMIT_MEMORY;
    free(g.first);
}
