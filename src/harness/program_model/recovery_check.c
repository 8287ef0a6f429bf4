/* Collects the quiescent states of a search, and tests whether each can elect a leader. */
#include "harness/program_model/recovery_check.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/index.h"
#include "harness/program_model/model.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/checker/unchecked.h"
#include "core/trace/property.h"
#include "core/trace/term.h"
#include "runtime/program/reported_state.h"
#include "runtime/threads/buffer.h"

enum {
    /* Nodes that still send after this many deliveries are assumed never to stop. */
    DELIVERIES_MAX = 1000,
    SUSPECTS_MAX = 20,            /* states that get a full fault-free search, because
                                     recovery_check_elects_soon() failed */
    SUSPECT_STATES_MAX = 1 << 20, /* state limit of each such search */
    SUSPECT_EXTRA_TERMS = 2,      /* additional terms in each such search */
    EXTRA_WAKES = 40, /* extra wakes to try before reporting that no leader is elected */
    ROUNDS_MAX = 8,   /* rounds of wakes in which to look for a cycle */
};

/* A state without a leader or messages in flight, with its number and depth in the search. */
struct quiescent_state {
    uint64_t fingerprint;
    uint32_t depth, number;
    uint16_t state[];
};

static size_t quiescent_state_bytes(const struct explorer *self) {
    return sizeof(struct quiescent_state) + ((size_t)self->state_length + 3) / 4 * sizeof(uint64_t);
}

void recovery_check_visit(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth) {
    struct explorer *self = ((const struct move_scope *)context)->explorer;
    const uint16_t *state = (const uint16_t *)bytes;
    const size_t size = (size_t)self->state_length * sizeof *state;

    for (int i = self->links_offset; i < self->state_length && !self->check->uses_sets;
         i += self->link_capacity) {
        if (state[i] != 0)
            return;
    }

    for (int node = 0; node < self->nodes; node++) {
        if (reported_state_is_leader(&self->cache.local[state[node]].reported))
            return;
    }

    pthread_mutex_lock(&self->lock);
    buffer_reserve(&self->quiescent_states, quiescent_state_bytes(self));
    struct quiescent_state *quiescent =
        (struct quiescent_state *)(self->quiescent_states.data + self->quiescent_states.end);
    *quiescent = (struct quiescent_state){ search_fingerprint(state, size), depth, number };
    memset(quiescent->state, 0, size);
    memcpy(quiescent->state, state, (size_t)self->links_offset * sizeof *state);
    self->quiescent_states.end += quiescent_state_bytes(self);
    pthread_mutex_unlock(&self->lock);
}

/* Orders states by depth, then by fingerprint, so that the order is independent of thread
 * scheduling. */
static int compare_quiescent(const void *a, const void *b) {
    const struct quiescent_state *one = a, *other = b;
    if (one->depth != other->depth)
        return one->depth < other->depth ? -1 : 1;
    return (one->fingerprint > other->fingerprint) - (one->fingerprint < other->fingerprint);
}

/* One fault-free continuation. */
struct walk {
    struct explorer *explorer;
    struct transition at;
    bool is_recording; /* steps are appended to the path */
    bool has_seen_leader, has_overflow;
};

/* Delivers the first message from `from` to `node`, or wakes or restarts `node` if `from` is
 * NODE_NONE.  Returns false if the move is not enabled or a node has already led. */
static bool walk_step(struct walk *self, uint8_t from, uint8_t node) {
    if (self->has_seen_leader ||
        !model_advance(self->explorer, &self->at, from, node, &self->has_overflow))
        return false;

    self->has_seen_leader = self->at.action.violated_property == PROPERTY_RECOVERY;
    if (self->is_recording)
        *model_extend_path(self->explorer) = self->at;
    return true;
}

/* Wakes or restarts a node, and delivers all resulting messages. */
static void walk_wake(struct walk *self, int node) {
    const int nodes = self->explorer->nodes;
    bool moved = walk_step(self, NODE_NONE, (uint8_t)node);
    for (int i = 0; i < DELIVERIES_MAX && moved; i += nodes * nodes) {
        moved = false;
        for (int link = 0; link < nodes * nodes; link++)
            moved |= walk_step(self, (uint8_t)(link / nodes), (uint8_t)(link % nodes));
    }
}

/* Starts a walk in `state`, and restarts the nodes that are down. */
static void walk_begin(struct walk *self, const uint16_t *state) {
    const struct explorer *explorer = self->explorer;
    memcpy(self->at.state, state, (size_t)explorer->state_length * sizeof *state);
    for (int node = 0; node < explorer->nodes; node++) {
        if (!explorer->cache.local[self->at.state[node]].is_alive)
            walk_wake(self, node);
    }
}

/* Returns true if a leader is elected in any term within `wakes` wakes, either of a single node or
 * round-robin from any node.  Also returns true if a link overflowed, since the dropped message
 * might have elected a leader. */
static bool elects_within(struct explorer *self, const uint16_t *state, int wakes) {
    struct walk walk = { .explorer = self };
    for (int attempt = 0; attempt < 2 * self->nodes && !walk.has_seen_leader; attempt++) {
        walk_begin(&walk, state);
        for (int i = 0; i < wakes; i++)
            walk_wake(&walk, (attempt < self->nodes ? attempt : attempt + i) % self->nodes);
    }

    return walk.has_seen_leader || walk.has_overflow;
}

bool recovery_check_elects_soon(struct explorer *self, const uint16_t *state) {
    return elects_within(self, state, 2 * self->nodes);
}

bool recovery_check_elects_eventually(struct explorer *self, const uint16_t *state) {
    return elects_within(self, state, EXTRA_WAKES);
}

/* Returns true if no leader is reachable from `state` without faults and within SUSPECT_EXTRA_TERMS
 * more terms.  If the search hits a limit, marks recovery as unchecked and returns false. */
static bool prove_leader_unreachable(struct explorer *self, const uint16_t *state,
                                     struct search_limits limits) {
    struct move_scope fault_free = { .explorer = self,
                                     .initial_state = state,
                                     .is_fault_free = true,
                                     .max_term = SUSPECT_EXTRA_TERMS };
    for (int node = 0; node < self->nodes; node++) {
        const uint32_t term = term_number(self->cache.local[state[node]].reported.term);
        if (term != TERM_NONE && term + SUSPECT_EXTRA_TERMS > fault_free.max_term)
            fault_free.max_term = term + SUSPECT_EXTRA_TERMS;
    }

    if (limits.states_max > SUSPECT_STATES_MAX)
        limits.states_max = SUSPECT_STATES_MAX;
    const struct model model = model_for_search(&fault_free);
    struct search_stats stats;
    search_close(search_run(&model, &limits, &stats));
    /* The model reports a leader as a recovery "violation"; see model_for_search(). */
    if (stats.violation_rank >> 8 == PROPERTY_RECOVERY + 1)
        return false;
    if (stats.limit_reached != LIMIT_NONE)
        self->check->unchecked.reason[PROPERTY_RECOVERY] = UNCHECKED_TOO_MANY_SUCCESSORS;

    return stats.limit_reached == LIMIT_NONE;
}

uint32_t recovery_check_find_stuck_state(struct explorer *self,
                                         const struct search_limits *limits) {
    struct cache *cache = &self->cache;
    const size_t stride = quiescent_state_bytes(self), count = self->quiescent_states.end / stride;
    if (count > 0)
        qsort(self->quiescent_states.data, count, stride, compare_quiescent);
    bool timers = false; /* without timers, a node cannot detect a loss */
    for (uint32_t i = 1; i <= cache->local_count; i++)
        timers |= cache->local[i].has_timer;

    struct index tried = {}; /* keyed by the local states, which determine the future */
    enum search_limit *limit = &self->check->stats.limit_reached;
    uint32_t stuck = STATE_NONE, suspects = 0;

    for (size_t i = 0; i < count && stuck == STATE_NONE && cache->err == ERR_NONE; i++) {
        const struct quiescent_state *quiescent =
            (const struct quiescent_state *)(self->quiescent_states.data + i * stride);
        const uint16_t *state = quiescent->state;
        const uint64_t key = search_fingerprint(state, (size_t)self->budget_offset * sizeof *state);
        if (state[self->overflow_offset] != 0 || (!timers && model_fault_count(self, state) > 0))
            continue;
        if (index_find(&tried, key) != 0)
            continue;

        (void)cache_index_add(&tried, key, 1);
        if (search_is_interrupted(limits))
            *limit = LIMIT_INTERRUPT;
        if (*limit != LIMIT_INTERRUPT && recovery_check_elects_soon(self, state))
            continue;

        if (*limit == LIMIT_INTERRUPT || ++suspects > SUSPECTS_MAX) {
            self->check->unchecked.reason[PROPERTY_RECOVERY] =
                *limit == LIMIT_INTERRUPT ? UNCHECKED_STOPPED : UNCHECKED_TOO_MANY_SUCCESSORS;
            break;
        }

        if (prove_leader_unreachable(self, state, *limits) &&
            !recovery_check_elects_eventually(self, state))
            stuck = quiescent->number;
    }

    free(tried.entries);
    return cache->err == ERR_NONE ? stuck : STATE_NONE;
}

void recovery_check_extend_path(struct explorer *self) {
    uint32_t *steps = &self->check->step_count, first_round = 0;
    struct walk walk = { .explorer = self, .is_recording = true };
    self->stuck_step = *steps;
    walk_begin(&walk, self->path[*steps].state);
    const uint32_t revived = *steps;

    for (int round = 0; round < ROUNDS_MAX; round++) {
        const uint32_t before = *steps;
        for (int node = 0; node < self->nodes; node++)
            walk_wake(&walk, node);
        if (*steps == before)
            return; /* deadlock */
        for (uint32_t i = revived; i < *steps; i++) {
            const size_t bytes = (size_t)self->state_length * sizeof *walk.at.state;
            if (memcmp(self->path[i].state, walk.at.state, bytes) != 0)
                continue;
            self->loop_length = *steps - i;
            return;
        }

        if (round == 0)
            first_round = *steps;
    }

    *steps = first_round;
    self->has_unbounded_terms = true;
}
