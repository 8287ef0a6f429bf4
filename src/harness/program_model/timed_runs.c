/* Simulates single runs of programs in timed mode (timed_state.c).
 *
 * A run delivers messages and fires due timers, and only then advances time.  A random run does so
 * in random order, with a few disruptions at random times: a fault, or a change in which links
 * delay their messages.  Half of the disruptions target the leader, since a lease is unsafe only if
 * its holder does not learn of its successor.
 *
 * Every move is a move of the model, so the model's fault bounds and invariants apply.
 */
#include "harness/program_model/timed_runs.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"
#include "harness/program_model/timed_state.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/trace/property.h"
#include "runtime/program/reported_state.h"
#include "runtime/threads/memory.h"

enum {
    MOVES_MAX = 4096,        /* per run */
    INSTANT_MOVES_MAX = 100, /* then time advances even if nodes keep sending */
    DISRUPTIONS_MAX = 12,
    RUNS_MAX = 20000,
    /* Querying the programs dominates the run time.  Runs stop after RESPONSES_MAX responses and
     * shrinking after twice as many, before the cache runs out of ids. */
    RESPONSES_MAX = 20000,
    STATES_PER_RUN = 100, /* cost of one run against --set states */
};

struct timed_run {
    struct move_scope scope;
    struct transition at;
    struct action moves[MOVES_MAX];
    uint32_t move_count, instant_moves; /* in total; since time last advanced */
    struct rng *rng;                    /* NULL: always take the first enabled move */
    /* [from][to]: the link delivers nothing. */
    bool is_blocked[EXPLORE_NODES_MAX][EXPLORE_NODES_MAX];
};

/* ---- one run ---- */

static void timed_run_begin(struct timed_run *self, struct explorer *explorer, struct rng *rng) {
    const struct explore_config *config = &explorer->check->config;
    self->scope = (struct move_scope){ .explorer = explorer,
                                       .allows_any_delay = !config->has_late_bound,
                                       .max_term = config->highest_term };
    self->at = *explorer->path;
    self->move_count = 0;
    self->instant_moves = 0;
    self->rng = rng;
    memset(self->is_blocked, 0, sizeof self->is_blocked);
}

static bool has_violation(const struct timed_run *self) {
    return self->at.action.violated_property != PROPERTY_COUNT;
}

static uint16_t current_time_ms(const struct timed_run *self) {
    return timed_now_ms(self->scope.explorer, self->at.state);
}

static const struct local_state *local_state(const struct timed_run *self, int node) {
    return &self->scope.explorer->cache.local[self->at.state[node]];
}

/* Applies `action`.  Returns false if it is not enabled or the run is over. */
static bool try_move(struct timed_run *self, struct action action) {
    if (self->move_count == MOVES_MAX || has_violation(self))
        return false;
    if (!model_apply(&self->scope, &self->at, action))
        return false;

    self->moves[self->move_count++] = self->at.action;
    self->instant_moves = action.kind == ACTION_WAIT ? 0 : self->instant_moves + 1;
    return true;
}

/* Lists the enabled fault-free moves, deliveries first, and returns their number. */
static uint32_t list_moves(const struct timed_run *self, struct action *out) {
    const struct explorer *explorer = self->scope.explorer;
    const bool delivers = self->instant_moves < INSTANT_MOVES_MAX;
    uint32_t count = 0;
    for (uint8_t from = 0; from < explorer->nodes && delivers; from++) {
        for (uint8_t to = 0; to < explorer->nodes; to++) {
            if (self->is_blocked[from][to] ||
                self->at.state[model_link_offset(explorer, from, to)] == 0)
                continue;
            const bool alive = local_state(self, to)->is_alive;
            out[count++] = (struct action){ alive ? ACTION_DELIVER : ACTION_DELIVER_TO_DOWN, to,
                                            .from = from };
        }
    }

    for (uint8_t node = 0; node < explorer->nodes; node++) {
        if (timed_timer_is_due(explorer, self->at.state, node))
            out[count++] = (struct action){ ACTION_WAKE, node, .from = NODE_NONE };
    }

    return count;
}

static struct action choose_move(const struct timed_run *self) {
    struct action moves[EXPLORE_NODES_MAX * (EXPLORE_NODES_MAX + 1)];
    const uint32_t count = list_moves(self, moves);
    if (count == 0)
        return (struct action){ ACTION_WAIT, .from = NODE_NONE };
    return moves[self->rng != NULL ? rng_below(self->rng, count) : 0];
}

static uint8_t find_leader(const struct timed_run *self) {
    for (uint8_t node = 0; node < self->scope.explorer->nodes; node++) {
        if (reported_state_is_leader(&local_state(self, node)->reported))
            return node;
    }

    return NODE_NONE;
}

/* ---- time bound ---- */

/* If the program reports leases, only a lease holder counts as leader. */
static bool is_active_leader(const struct timed_run *self, uint8_t node) {
    const struct explorer *explorer = self->scope.explorer;
    if (explorer->cache.reports_leases)
        return self->at.state[explorer->leases_offset + node] != 0;
    return reported_state_is_leader(&local_state(self, node)->reported);
}

/* Runs until a node other than `old` leads and no more moves are enabled at that time.  Returns
 * that node, or NODE_NONE. */
static uint8_t advance_until_leader(struct timed_run *self, uint8_t old,
                                    const struct search_limits *limits) {
    for (;;) {
        const struct action next = choose_move(self);
        for (uint8_t node = 0; node < self->scope.explorer->nodes; node++) {
            if (next.kind == ACTION_WAIT && node != old && is_active_leader(self, node))
                return node;
        }

        if (search_is_interrupted(limits) || !try_move(self, next))
            return NODE_NONE;
    }
}

static void set_links_blocked(struct timed_run *self, uint8_t node, bool from, bool to,
                              bool is_blocked) {
    for (int other = 0; other < self->scope.explorer->nodes; other++) {
        if (from)
            self->is_blocked[node][other] = is_blocked;
        if (to)
            self->is_blocked[other][node] = is_blocked;
    }
}

/* Returns the longest lease or timer that the programs have requested so far. */
static int32_t longest_duration_ms(const struct cache *cache) {
    int32_t longest_ms = 1;
    for (const struct cached_step *step = cache->step + 1; step <= cache->step + cache->step_count;
         step++) {
        if (step->wake_ms > longest_ms)
            longest_ms = step->wake_ms;
        if (step->is_leader && step->lease_ms > longest_ms)
            longest_ms = step->lease_ms;
    }

    return longest_ms;
}

uint16_t timed_runs_derive_time_bound(struct explorer *self, const struct search_limits *limits) {
    /* Measure the first election in a fault-free run, then isolate the leader and measure the
     * failover.  The search continues after the first election for twice the longest of these
     * times, any timer and any lease. */
    struct timed_run *timed_run = xmalloc(sizeof *timed_run);

    timed_run_begin(timed_run, self, NULL);
    timed_run->scope.allows_any_delay = true;
    const uint8_t leader = advance_until_leader(timed_run, NODE_NONE, limits);
    int32_t first_ms = 0, span_ms = 0;
    if (leader != NODE_NONE) {
        first_ms = current_time_ms(timed_run);
        set_links_blocked(timed_run, leader, true, true, true);
        if (advance_until_leader(timed_run, leader, limits) != NODE_NONE)
            span_ms = current_time_ms(timed_run) - first_ms;
    }

    /* A violation in this run must fall within the bound. */
    const int32_t violation_ms = has_violation(timed_run) ? current_time_ms(timed_run) : 0;
    const int32_t others_ms[] = { first_ms, violation_ms, longest_duration_ms(&self->cache) };
    for (size_t i = 0; i < COUNT_OF(others_ms); i++)
        span_ms = others_ms[i] > span_ms ? others_ms[i] : span_ms;
    free(timed_run);

    const int64_t until_ms = (leader != NODE_NONE ? first_ms : span_ms) + 2 * (int64_t)span_ms;
    return until_ms < EXPLORE_UNTIL_MAX_MS ? (uint16_t)until_ms : EXPLORE_UNTIL_MAX_MS;
}

/* ---- random runs ---- */

enum disruption {
    DISRUPTION_LINKS,
    DISRUPTION_KILL,
    DISRUPTION_REVIVE,
    DISRUPTION_DUPLICATE,
    DISRUPTION_LOSS,
    DISRUPTION_RESIGN,
    DISRUPTION_INJECT,
    DISRUPTION_COUNT
};

static bool draw_one_in(struct timed_run *self, uint32_t bound) {
    return rng_below(self->rng, bound) == 0;
}

static uint8_t draw_node(struct timed_run *self) {
    return (uint8_t)rng_below(self->rng, (uint32_t)self->scope.explorer->nodes);
}

static uint8_t draw_target(struct timed_run *self) {
    const uint8_t leader = find_leader(self);
    return leader != NODE_NONE && draw_one_in(self, 2) ? leader : draw_node(self);
}

/* Draws a kind of disruption that the bounds allow.  At least half are link changes. */
static enum disruption draw_disruption(struct timed_run *self) {
    const struct explore_config *config = &self->scope.explorer->check->config;
    const bool allowed[DISRUPTION_COUNT] = {
        [DISRUPTION_LINKS] = true,
        [DISRUPTION_KILL] = config->bound[BOUND_KILLS] > 0,
        [DISRUPTION_REVIVE] = config->bound[BOUND_KILLS] > 0,
        [DISRUPTION_DUPLICATE] = config->bound[BOUND_DUPLICATES] > 0,
        [DISRUPTION_LOSS] = config->bound[BOUND_LOSSES] > 0,
        [DISRUPTION_RESIGN] = config->bound[BOUND_RESIGNS] > 0,
        [DISRUPTION_INJECT] = config->message_count > 0,
    };
    enum disruption kind = DISRUPTION_LINKS;
    if (draw_one_in(self, 2))
        return kind;

    do
        kind = (enum disruption)rng_below(self->rng, DISRUPTION_COUNT);
    while (!allowed[kind]);
    return kind;
}

/* Blocks or unblocks a node's links to one peer or to all, in one direction or both. */
static void change_links(struct timed_run *self) {
    const uint8_t node = draw_target(self), other = draw_node(self);
    const uint32_t ways = rng_below(self->rng, 4);
    const bool from = ways != 0, to = ways != 1, is_blocked = !draw_one_in(self, 3);
    if (other == node || draw_one_in(self, 3)) {
        set_links_blocked(self, node, from, to, is_blocked);
        return;
    }

    if (from)
        self->is_blocked[node][other] = is_blocked;
    if (to)
        self->is_blocked[other][node] = is_blocked;
}

static void revive_all(struct timed_run *self) {
    for (uint8_t node = 0; node < self->scope.explorer->nodes; node++) {
        if (!local_state(self, node)->is_alive)
            (void)try_move(self, (struct action){ ACTION_REVIVE, node, .from = NODE_NONE });
    }
}

/* Crashes a node, sometimes partway through its next response.  It usually restarts immediately,
 * while its lost state still matters. */
static void crash_node(struct timed_run *self) {
    enum { OUTCOMES_TRIED = 4 };
    struct action midway = choose_move(self);
    midway.outcome = 1 + rng_below(self->rng, OUTCOMES_TRIED);
    if (!draw_one_in(self, 3) || !try_move(self, midway))
        (void)try_move(self, (struct action){ ACTION_KILL, draw_node(self), .from = NODE_NONE });
    if (!draw_one_in(self, 3))
        revive_all(self);
}

static void inject_disruption(struct timed_run *self) {
    const uint8_t messages = self->scope.explorer->check->config.message_count;
    const enum disruption kind = draw_disruption(self);
    struct action action = { .node = draw_target(self), .from = NODE_NONE };
    if (kind == DISRUPTION_LINKS) {
        change_links(self);
    } else if (kind == DISRUPTION_KILL) {
        crash_node(self);
    } else if (kind == DISRUPTION_REVIVE) {
        revive_all(self);
    } else if (kind == DISRUPTION_RESIGN) {
        action.kind = ACTION_RESIGN;
        (void)try_move(self, action);
    } else if (kind == DISRUPTION_INJECT) {
        action.kind = ACTION_INJECT;
        action.message = (uint8_t)rng_below(self->rng, messages);
        (void)try_move(self, action);
    } else {
        action = choose_move(self);
        action.kind = kind == DISRUPTION_LOSS ? ACTION_LOSE : ACTION_DUPLICATE;
        (void)try_move(self, action);
    }
}

/* Runs randomly until a violation or until no move is enabled, with about `disruptions` disruptions
 * per `length` moves. */
static void simulate_randomly(struct timed_run *self, uint32_t disruptions, uint32_t length) {
    for (;;) {
        while (rng_below(self->rng, length + disruptions) < disruptions)
            inject_disruption(self);
        if (try_move(self, choose_move(self)))
            continue;

        /* The time bound or the bound on late messages is reached.  Deliver the delayed
         * messages. */
        memset(self->is_blocked, 0, sizeof self->is_blocked);
        if (!try_move(self, choose_move(self)))
            return;
    }
}

/* ---- shrinking ---- */

/* Replays `found` in *self, skipping `count` moves from `first` and any that are then disabled.
 * Returns true if the same property is violated. */
static bool replay_without(struct timed_run *self, const struct timed_run *found, uint32_t first,
                           uint32_t count) {
    timed_run_begin(self, found->scope.explorer, NULL);
    for (uint32_t i = 0; i < found->move_count; i++) {
        if (i < first || i >= first + count)
            (void)try_move(self, found->moves[i]);
    }

    return self->at.action.violated_property == found->at.action.violated_property;
}

/* Removes progressively smaller chunks of a run while it still violates the property.  `trial` is
 * scratch space. */
static void shrink(struct timed_run *self, struct timed_run *trial,
                   const struct search_limits *limits) {
    const struct cache *cache = &self->scope.explorer->cache;
    for (uint32_t before = UINT32_MAX; self->move_count < before;) {
        before = self->move_count;
        for (uint32_t count = self->move_count / 2; count > 0; count /= 2) {
            for (uint32_t first = 0; first < self->move_count;) {
                if (search_is_interrupted(limits) || cache->step_count > 2 * RESPONSES_MAX)
                    return;
                if (replay_without(trial, self, first, count))
                    *self = *trial;
                else
                    first += 1 + count / 4;
            }
        }
    }
}

static void save_as_path(const struct timed_run *self) {
    struct explorer *explorer = self->scope.explorer;
    struct transition *path = xrealloc(explorer->path, (self->move_count + 1) * sizeof *path);

    explorer->path = path;
    for (uint32_t i = 0; i < self->move_count; i++) {
        path[i + 1] = path[i];
        (void)model_apply(&self->scope, &path[i + 1], self->moves[i]);
    }

    explorer->check->step_count = self->move_count;
    explorer->check->violated_property = (enum property)self->at.action.violated_property;
}

void timed_runs_search(struct explorer *self, const struct search_limits *limits) {
    struct timed_run *timed_run = xmalloc(2 * sizeof *timed_run);

    struct rng rng;
    uint32_t *runs = &self->check->random_run_count, length = 1;
    rng_init(&rng, 0);
    for (*runs = 0; *runs < RUNS_MAX && *runs <= limits->states_max / STATES_PER_RUN;) {
        if (self->cache.err != ERR_NONE || self->cache.step_count > RESPONSES_MAX ||
            search_is_interrupted(limits))
            break;

        /* The first run has no disruptions, and measures the length of a run. */
        timed_run_begin(timed_run, self, &rng);
        simulate_randomly(timed_run, *runs == 0 ? 0 : 1 + rng_below(&rng, DISRUPTIONS_MAX), length);
        if (++*runs == 1)
            length += timed_run->move_count;
        if (has_violation(timed_run)) {
            shrink(timed_run, timed_run + 1, limits);
            save_as_path(timed_run);
            break;
        }
    }

    free(timed_run);
}
