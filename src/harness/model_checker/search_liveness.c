/* Checks recovery on the graph of all states, whose edges are the fault-free transitions.
 *
 * From every state that requires a leader, every fault-free path must reach a state from which
 * agreement lasts.  So the states that can still lose agreement ("unstable" ones) must not form a
 * cycle, and the longest path through them is the recovery time.
 *
 * One depth-first search computes both.  It completes each strongly connected component after its
 * successors (Tarjan, "Depth-first search and linear graph algorithms", 1972, section 4), and needs
 * one status word per state (Pearce, "A space-efficient algorithm for finding strongly connected
 * components", 2016).  The slots of the hash table are reused for these words.
 *
 * States are identified by number, and stack positions count from 1.  A state "leaves the bounds"
 * if a transition leads to a state that cannot be stored, as when terms get too high.
 */
#include "harness/model_checker/search_liveness.h"

#include <stdlib.h>
#include <string.h>

#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "harness/model_checker/search_graph.h"
#include "runtime/threads/memory.h"

/* A state's status is 0 at first, its frame's lowlink while it is on the stack, and then DONE |
 * result. */
#define DONE (UINT32_C(1) << 31)
enum {
    UNSTABLE = 1 << 30,        /* can reach a leaderless state */
    CAN_EXIT_BOUNDS = 1 << 29, /* can leave the bounds */
    ON_CYCLE = 1 << 28,
    QUEUED = 1 << 27,        /* by find_cycle() */
    TICKS_MASK = QUEUED - 1, /* the longest time until agreement is stable */
};

static uint32_t *status_of(const struct search *self, uint32_t state) {
    return search_at(self, ARRAY_SLOTS, state);
}

static const struct state_liveness *liveness_of(const struct search *self, uint32_t state) {
    return search_at(self, ARRAY_LIVENESS, state);
}

static struct edge edge_of(const struct search *self, const struct state_liveness *liveness,
                           uint32_t index) {
    if (liveness->edge_count == 1)
        return liveness->edge;
    return *(const struct edge *)search_at(self, ARRAY_EDGES, liveness->edge.to + index);
}

static struct dfs_frame *frame_at(const struct search *self, uint32_t position) {
    return search_at(self, ARRAY_FRAMES, position);
}

/* Pushes a state at `position`, with the result implied by its own flags.  `caller` is the position
 * from which it was reached, or 0.  Returns false at a limit. */
static bool push(struct search *self, uint32_t position, uint32_t state, uint32_t caller) {
    const bool fits =
        position < self->block_count[ARRAY_FRAMES] * (BLOCK_BYTES / sizeof(struct dfs_frame));
    if (!fits && !search_grow_array(self, ARRAY_FRAMES, position + 1))
        return false;

    const uint8_t flags = liveness_of(self, state)->flags;
    const uint32_t result = ((flags & STATE_LEADERLESS) != 0 ? UNSTABLE : 0) |
                            ((flags & STATE_EXITS_BOUNDS) != 0 ? CAN_EXIT_BOUNDS : 0);
    *frame_at(self, position) =
        (struct dfs_frame){ state, caller, .lowlink = position, .result = result };
    return true;
}

/* Stores the shared result of the strongly connected component at positions `first` to `last`.
 * Reports progress periodically. */
static void finish_component(struct search *self, uint32_t first, uint32_t last) {
    uint32_t result = frame_at(self, first)->result;
    /* Merge only the flags.  Several states form a cycle, which has no meaningful time. */
    for (uint32_t i = first; i < last; i++)
        result |= frame_at(self, i + 1)->result & ~(uint32_t)TICKS_MASK;
    /* A stable state needs no time to recover. */
    if ((result & UNSTABLE) == 0)
        result &= ~(uint32_t)TICKS_MASK;

    for (uint32_t i = first; i <= last; i++) {
        *status_of(self, frame_at(self, i)->state) = DONE | result;
        if (++self->stats.liveness_checked_states % LIMIT_CHECK_INTERVAL == 0 &&
            search_check_limits(self) && self->limits->progress != NULL)
            self->limits->progress(&self->stats);
    }
}

/* Computes the result of every state reachable from `root`, with an iterative version of Tarjan's
 * algorithm. */
static void visit_from(struct search *self, uint32_t root) {
    uint32_t top = 1; /* the last position in use */
    /* `position` is the current frame, and 0 once the root has returned.  A frame that has returned
     * stays on the stack until its component is complete. */
    for (uint32_t position = push(self, top, root, 0) ? top : 0;
         position != 0 && !self->should_stop;) {
        struct dfs_frame *frame = frame_at(self, position);
        const struct state_liveness *liveness = liveness_of(self, frame->state);
        /* Mark the state as on the stack.  After the loop, `status` is 0 only if an edge leads to
         * an unvisited state. */
        uint32_t status = *status_of(self, frame->state) = frame->lowlink;
        struct edge edge = {};

        for (; frame->next_edge < liveness->edge_count; frame->next_edge++) {
            edge = edge_of(self, liveness, frame->next_edge);
            status = *status_of(self, edge.to);
            if (status == 0)
                break; /* this edge is revisited afterwards */
            if ((status & DONE) == 0) {
                frame->result |= ON_CYCLE;
                if (status < frame->lowlink)
                    frame->lowlink = status;
                continue;
            }

            const uint32_t ticks = (status + edge.ticks) & TICKS_MASK;
            if (ticks > (frame->result & TICKS_MASK))
                frame->result = (frame->result & ~(uint32_t)TICKS_MASK) | ticks;
            frame->result |= status & (UNSTABLE | CAN_EXIT_BOUNDS);
        }

        /* Descend to the unvisited state.  If push() fails it has set should_stop, which ends the
         * loop. */
        if (status == 0) {
            if (push(self, ++top, edge.to, position))
                position = top;
            continue;
        }

        *status_of(self, frame->state) = frame->lowlink;
        if (frame->lowlink == position) {
            finish_component(self, position, top);
            top = position - 1;
        }

        position = frame->caller;
    }
}

/* Fills in the statistics.  Returns the state that exceeds its bound most (LIVENESS_SLOW), or else
 * the one with the longest recovery and, among those, the tightest bound. */
static uint32_t find_slowest(const struct search *self, struct explore_liveness *stats,
                             struct liveness_violation *out) {
    uint32_t slowest = STATE_NONE;
    int excess = 0, tightest = 0;

    for (uint32_t state = 0; state < self->reserved[ARRAY_FINGERPRINTS]; state++) {
        const struct state_liveness *liveness = liveness_of(self, state);
        const uint32_t status = *status_of(self, state);
        stats->one_way_states += (liveness->flags & STATE_ONE_WAY) != 0;
        if ((status & UNSTABLE) == 0)
            continue;

        /* Its time is unknown, since some path from it was not explored to its end. */
        if ((status & CAN_EXIT_BOUNDS) != 0) {
            stats->undecided_states++;
            continue;
        }

        const int ticks = (int)(status & TICKS_MASK), bound = liveness->bound_ticks;
        if (ticks - bound > excess) {
            excess = ticks - bound;
            out->kind = LIVENESS_SLOW;
            slowest = state;
        }

        /* Keep the longest recovery, breaking ties by the lowest bound.  It is the result only
         * while no state exceeds its bound. */
        if (ticks < stats->longest_recovery_ticks ||
            (ticks == stats->longest_recovery_ticks && bound >= tightest))
            continue;

        stats->longest_recovery_ticks = ticks;
        tightest = bound;
        if (excess == 0)
            slowest = state;
    }

    return slowest;
}

/* Returns a state on a cycle of unstable states, or with reports_unbounded_terms one that leaves
 * the bounds, and sets out->kind.  Prefers a shallow leaderless state on a cycle, as the clearest
 * example.  Returns STATE_NONE if there is none. */
static uint32_t find_liveness_violation(const struct search *self, bool reports_unbounded_terms,
                                        struct liveness_violation *out) {
    uint32_t first = STATE_NONE;
    for (uint32_t state = 0; state < self->reserved[ARRAY_FINGERPRINTS]; state++) {
        const bool loops =
            (*status_of(self, state) & (UNSTABLE | ON_CYCLE)) == (UNSTABLE | ON_CYCLE);
        const uint8_t flags = liveness_of(self, state)->flags;
        if (loops && (flags & STATE_LEADERLESS) != 0) {
            out->kind = LIVENESS_LEADERLESS;
            return state;
        }

        if (first != STATE_NONE ||
            !(loops || (reports_unbounded_terms && (flags & STATE_EXITS_BOUNDS) != 0)))
            continue;

        out->kind = loops ? LIVENESS_UNSTABLE : LIVENESS_UNBOUNDED_TERMS;
        first = state;
    }

    return first;
}

/* ---- the counterexample ---- */

/* Finds the shortest cycle through the state at position 1, breadth first, using the stack as the
 * queue.  Returns the position where the cycle ends, whose callers lead back, or 0 at a limit. */
static uint32_t find_cycle(struct search *self) {
    /* The state is on a cycle of unstable states and is not marked QUEUED, so it is reached again
     * before the queue runs out. */
    for (uint32_t position = 1, last = 1;; position++) {
        const struct state_liveness *liveness = liveness_of(self, frame_at(self, position)->state);
        for (uint32_t i = 0; i < liveness->edge_count; i++) {
            const uint32_t to = edge_of(self, liveness, i).to;
            if ((*status_of(self, to) & (UNSTABLE | ON_CYCLE | QUEUED)) != (UNSTABLE | ON_CYCLE))
                continue;

            *status_of(self, to) |= QUEUED;
            if (!push(self, ++last, to, position))
                return 0;
            if (to == frame_at(self, 1)->state)
                return last;
        }
    }
}

/* Pushes the slowest path from the state at position 1 to lasting agreement.  Returns the last
 * position, or 0 at a limit. */
static uint32_t follow_slowest(struct search *self) {
    uint32_t position = 1, state = frame_at(self, 1)->state;
    for (uint32_t i = 0; (*status_of(self, state) & UNSTABLE) != 0;) {
        /* No edge accounts for the state's time, so the path ends here. */
        if (i == liveness_of(self, state)->edge_count)
            break;

        const struct edge edge = edge_of(self, liveness_of(self, state), i++);
        /* Skip the edge unless its ticks and the time from its end add up to this state's time. */
        if (((*status_of(self, edge.to) + edge.ticks - *status_of(self, state)) & TICKS_MASK) != 0)
            continue;
        if (!push(self, position + 1, edge.to, position))
            return 0;

        state = edge.to;
        position++;
        i = 0;
    }

    return position;
}

/* Builds the counterexample: the path to `state`, followed by its cycle or its slowest recovery,
 * depending on out->kind.  Returns false at a limit. */
static bool build_counterexample(struct search *self, uint32_t state,
                                 struct liveness_violation *out) {
    struct search_path *path = &out->path;
    search_build_path(self, state, path);
    if (!push(self, 1, state, 0))
        return false;

    /* Unbounded terms need no more steps: this state leaves the bounds. */
    out->fault_free_from = path->length;
    if (out->kind == LIVENESS_UNBOUNDED_TERMS)
        return true;
    if (out->kind != LIVENESS_SLOW)
        out->loop_start = (int)out->fault_free_from;

    /* The further steps are the chain of callers from `end` back to position 1.  Count them, then
     * append their fingerprints in reverse. */
    const uint32_t end = out->kind == LIVENESS_SLOW ? follow_slowest(self) : find_cycle(self);
    for (uint32_t at = end; at > 1; at = frame_at(self, at)->caller)
        path->length++;

    path->fingerprints = xrealloc(path->fingerprints, path->length * sizeof *path->fingerprints);
    for (uint32_t at = end, i = path->length; at > 1; at = frame_at(self, at)->caller)
        path->fingerprints[--i] = fingerprint_of(self, frame_at(self, at)->state);
    return end != 0;
}

void search_check_liveness(struct search *self, bool reports_unbounded_terms,
                           struct explore_liveness *stats, struct liveness_violation *out) {
    *out = (struct liveness_violation){ .loop_start = -1 };
    for (uint32_t i = 0; i < self->block_count[ARRAY_SLOTS]; i++)
        memset(self->block[ARRAY_SLOTS][i], 0, BLOCK_BYTES);

    /* Most transitions lead to a later state, so starting from the end keeps the stack shallow. */
    for (uint32_t state = self->reserved[ARRAY_FINGERPRINTS]; state-- > 0 && !self->should_stop;) {
        if (*status_of(self, state) == 0)
            visit_from(self, state);
    }

    if (self->should_stop)
        return;

    const uint32_t slowest = find_slowest(self, stats, out);
    const uint32_t stuck = find_liveness_violation(self, reports_unbounded_terms, out);
    const uint32_t worst = stuck != STATE_NONE ? stuck : slowest;
    if (worst != STATE_NONE)
        stats->bound_ticks = liveness_of(self, worst)->bound_ticks;

    stats->is_checked = out->kind == LIVENESS_OK || build_counterexample(self, worst, out);
}
