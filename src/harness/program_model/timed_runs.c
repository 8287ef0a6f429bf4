/* Single runs of programs with a clock (timed_state.c).
 *
 * A run delivers what it can, wakes the nodes that are due, and only then lets time pass.  A random
 * run does those in any order, and has a few "incidents" at random times: a fault, or a change of
 * which links hold their messages back.  Half of them are aimed at the leader, since a lease goes
 * wrong only if its holder does not hear of its successor.
 *
 * Each move is one of the model, so the model's bounds on faults hold, and the model judges it.
 */
#include "harness/program_model/timed_runs.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"
#include "harness/program_model/timed_state.h"
#include "harness/model_checker/config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/trace/property.h"
#include "runtime/program/node_protocol.h"

enum {
    MOVES_MAX = 4096,        /* of one run */
    INSTANT_MOVES_MAX = 100, /* then time passes, or nodes that never stop sending would stop it */
    INCIDENTS_MAX = 12,
    RUNS_MAX = 20000,
    /* Asking the programs takes nearly all the time.  Runs end after so many answers, and shrinking
     * after twice as many, before the cache runs out of numbers. */
    ANSWERS_MAX = 20000,
    STATES_FOR_RUN = 100, /* with --set states, a run counts as so many */
};

struct run {
    struct scope scope;
    struct transition at;
    struct action move[MOVES_MAX];
    uint32_t moves, instant_moves; /* so far; the latter since time has last passed */
    struct rng *rng;               /* NULL: the first of the possible moves is made */
    bool held[EXPLORE_NODES_MAX][EXPLORE_NODES_MAX]; /* [from][to]: the link delivers nothing */
};

/* ---- one run ---- */

static void run_begin(struct run *self, struct explorer *explorer, struct rng *rng) {
    const struct explore_config *config = &explorer->check->config;
    self->scope = (struct scope){ .explorer = explorer,
                                  .any_delay = !config->bounds_late,
                                  .terms = config->highest_term };
    self->at = *explorer->path;
    self->moves = 0;
    self->instant_moves = 0;
    self->rng = rng;
    memset(self->held, 0, sizeof self->held);
}

static bool run_violates(const struct run *self) {
    return self->at.action.broken != PROPERTY_COUNT;
}

static uint16_t run_now_ms(const struct run *self) {
    return timed_now_ms(self->scope.explorer, self->at.state);
}

static const struct local *run_local(const struct run *self, int node) {
    return &self->scope.explorer->cache.local[self->at.state[node]];
}

/* Makes a move, and returns true; or false if it is not possible, or the run is over. */
static bool run_move(struct run *self, struct action wanted) {
    if (self->moves == MOVES_MAX || run_violates(self))
        return false;
    if (!model_move(&self->scope, &self->at, wanted))
        return false;

    self->move[self->moves++] = self->at.action;
    self->instant_moves = wanted.kind == ACTION_WAIT ? 0 : self->instant_moves + 1;
    return true;
}

/* Lists what can happen now without a fault, arrivals first.  Returns how many moves that is. */
static uint32_t list_moves(const struct run *self, struct action *out) {
    const struct explorer *explorer = self->scope.explorer;
    const bool delivers = self->instant_moves < INSTANT_MOVES_MAX;
    uint32_t count = 0;
    for (uint8_t from = 0; from < explorer->nodes && delivers; from++) {
        for (uint8_t to = 0; to < explorer->nodes; to++) {
            if (self->held[from][to] || self->at.state[model_link_at(explorer, from, to)] == 0)
                continue;
            const bool alive = run_local(self, to)->alive;
            out[count++] =
                (struct action){ alive ? ACTION_DELIVER : ACTION_TO_DEAD, to, .from = from };
        }
    }

    for (uint8_t node = 0; node < explorer->nodes; node++) {
        if (timed_is_due(explorer, self->at.state, node))
            out[count++] = (struct action){ ACTION_WAKE, node, .from = NODE_NONE };
    }

    return count;
}

/* Returns the next move without a fault. */
static struct action choose_move(const struct run *self) {
    struct action moves[EXPLORE_NODES_MAX * (EXPLORE_NODES_MAX + 1)];
    const uint32_t count = list_moves(self, moves);
    if (count == 0)
        return (struct action){ ACTION_WAIT, .from = NODE_NONE };
    return moves[self->rng != NULL ? rng_below(self->rng, count) : 0];
}

/* Returns the first node that has the role of leader, or NODE_NONE. */
static uint8_t run_leader(const struct run *self) {
    for (uint8_t node = 0; node < self->scope.explorer->nodes; node++) {
        if (reported_leads(&run_local(self, node)->reported))
            return node;
    }

    return NODE_NONE;
}

/* ---- the end of the search ---- */

/* Does the node lead?  In a program that has leases, it takes one. */
static bool run_leads(const struct run *self, uint8_t node) {
    const struct explorer *explorer = self->scope.explorer;
    if (explorer->cache.names_leases)
        return self->at.state[explorer->leases + node] != 0;
    return reported_leads(&run_local(self, node)->reported);
}

/* Goes on until a node other than `old` leads, and nothing more happens at that instant.  Returns
 * that node, or NODE_NONE if none does. */
static uint8_t run_until_leader(struct run *self, uint8_t old, const struct search_limits *limits) {
    for (;;) {
        const struct action next = choose_move(self);
        for (uint8_t node = 0; node < self->scope.explorer->nodes; node++) {
            if (next.kind == ACTION_WAIT && node != old && run_leads(self, node))
                return node;
        }

        if (search_is_interrupted(limits) || !run_move(self, next))
            return NODE_NONE;
    }
}

/* Makes all links from a node, to it, or both, hold their messages back or deliver them again. */
static void hold_links(struct run *self, uint8_t node, bool from, bool to, bool held) {
    for (int other = 0; other < self->scope.explorer->nodes; other++) {
        if (from)
            self->held[node][other] = held;
        if (to)
            self->held[other][node] = held;
    }
}

/* Returns the longest lease and the longest timer that the programs have asked for so far. */
static int32_t longest_duration_ms(const struct cache *cache) {
    int32_t longest_ms = 1;
    for (const struct step *step = cache->step + 1; step <= cache->step + cache->steps; step++) {
        if (step->wake_ms > longest_ms)
            longest_ms = step->wake_ms;
        if (step->leads && step->lease_ms > longest_ms)
            longest_ms = step->lease_ms;
    }

    return longest_ms;
}

uint16_t timed_runs_derive_end(struct explorer *self, const struct search_limits *limits) {
    /* A run without faults shows when the first leader comes, and then, with that one cut off, how
     * long a failover takes.  The search goes on after the first for twice the longest of these
     * times, or of a timer or a lease. */
    struct run *run = cache_allocated(&self->cache, malloc(sizeof *run));
    if (run == NULL)
        return EXPLORE_UNTIL_MAX_MS;

    run_begin(run, self, NULL);
    run->scope.any_delay = true;
    const uint8_t leader = run_until_leader(run, NODE_NONE, limits);
    int32_t first_ms = 0, span_ms = 0;
    if (leader != NODE_NONE) {
        first_ms = run_now_ms(run);
        hold_links(run, leader, true, true, true);
        if (run_until_leader(run, leader, limits) != NODE_NONE)
            span_ms = run_now_ms(run) - first_ms;
    }

    /* What has gone wrong in this run has to be within the search. */
    const int32_t wrong_ms = run_violates(run) ? run_now_ms(run) : 0;
    const int32_t others_ms[] = { first_ms, wrong_ms, longest_duration_ms(&self->cache) };
    for (size_t i = 0; i < COUNT_OF(others_ms); i++)
        span_ms = others_ms[i] > span_ms ? others_ms[i] : span_ms;
    free(run);

    const int64_t until_ms = (leader != NODE_NONE ? first_ms : span_ms) + 2 * (int64_t)span_ms;
    return until_ms < EXPLORE_UNTIL_MAX_MS ? (uint16_t)until_ms : EXPLORE_UNTIL_MAX_MS;
}

/* ---- random runs ---- */

enum incident {
    INCIDENT_LINKS,
    INCIDENT_KILL,
    INCIDENT_REVIVE,
    INCIDENT_DUPLICATE,
    INCIDENT_LOSS,
    INCIDENT_RESIGN,
    INCIDENT_TELL,
    INCIDENT_COUNT
};

static bool one_in(struct run *self, uint32_t bound) {
    return rng_below(self->rng, bound) == 0;
}

static uint8_t any_node(struct run *self) {
    return (uint8_t)rng_below(self->rng, (uint32_t)self->scope.explorer->nodes);
}

/* Returns the node that an incident hits. */
static uint8_t draw_victim(struct run *self) {
    const uint8_t leader = run_leader(self);
    return leader != NODE_NONE && one_in(self, 2) ? leader : any_node(self);
}

/* Draws a kind of incident that the bounds allow at all; half are changes of the links. */
static enum incident draw_incident(struct run *self) {
    const struct explore_config *config = &self->scope.explorer->check->config;
    const bool allowed[INCIDENT_COUNT] = {
        [INCIDENT_LINKS] = true,
        [INCIDENT_KILL] = config->bound[BOUND_KILLS] > 0,
        [INCIDENT_REVIVE] = config->bound[BOUND_KILLS] > 0,
        [INCIDENT_DUPLICATE] = config->bound[BOUND_DUPLICATES] > 0,
        [INCIDENT_LOSS] = config->bound[BOUND_LOSSES] > 0,
        [INCIDENT_RESIGN] = config->bound[BOUND_RESIGNS] > 0,
        [INCIDENT_TELL] = config->message_count > 0,
    };
    enum incident kind = INCIDENT_LINKS;
    if (one_in(self, 2))
        return kind;

    do
        kind = (enum incident)rng_below(self->rng, INCIDENT_COUNT);
    while (!allowed[kind]);
    return kind;
}

/* Makes links of a node hold back or deliver again: all of them, or those with one other node; one
 * way, or both. */
static void change_links(struct run *self) {
    const uint8_t node = draw_victim(self), other = any_node(self);
    const uint32_t ways = rng_below(self->rng, 4);
    const bool from = ways != 0, to = ways != 1, held = !one_in(self, 3);
    if (other == node || one_in(self, 3)) {
        hold_links(self, node, from, to, held);
        return;
    }

    if (from)
        self->held[node][other] = held;
    if (to)
        self->held[other][node] = held;
}

static void revive_all(struct run *self) {
    for (uint8_t node = 0; node < self->scope.explorer->nodes; node++) {
        if (!run_local(self, node)->alive)
            (void)run_move(self, (struct action){ ACTION_REVIVE, node, .from = NODE_NONE });
    }
}

/* Lets a node crash, sometimes in the middle of its next answer.  Mostly it starts again at once,
 * since that is when what it has forgotten still matters. */
static void crash(struct run *self) {
    enum { OUTCOMES_TRIED = 4 };
    struct action midway = choose_move(self);
    midway.outcome = 1 + rng_below(self->rng, OUTCOMES_TRIED);
    if (!one_in(self, 3) || !run_move(self, midway))
        (void)run_move(self, (struct action){ ACTION_KILL, any_node(self), .from = NODE_NONE });
    if (!one_in(self, 3))
        revive_all(self);
}

/* Lets a random incident happen, if it can. */
static void cause_incident(struct run *self) {
    const uint8_t messages = self->scope.explorer->check->config.message_count;
    const enum incident kind = draw_incident(self);
    struct action action = { .node = draw_victim(self), .from = NODE_NONE };
    if (kind == INCIDENT_LINKS) {
        change_links(self);
    } else if (kind == INCIDENT_KILL) {
        crash(self);
    } else if (kind == INCIDENT_REVIVE) {
        revive_all(self);
    } else if (kind == INCIDENT_RESIGN) {
        action.kind = ACTION_RESIGN;
        (void)run_move(self, action);
    } else if (kind == INCIDENT_TELL) {
        action.kind = ACTION_TELL;
        action.message = (uint8_t)rng_below(self->rng, messages);
        (void)run_move(self, action);
    } else {
        action = choose_move(self);
        action.kind = kind == INCIDENT_LOSS ? ACTION_LOSE : ACTION_DUPLICATE;
        (void)run_move(self, action);
    }
}

/* Makes a random run until it violates something or cannot go on.  It has about `incidents` of them
 * in `length` moves. */
static void run_at_random(struct run *self, uint32_t incidents, uint32_t length) {
    for (;;) {
        while (rng_below(self->rng, length + incidents) < incidents)
            cause_incident(self);
        if (run_move(self, choose_move(self)))
            continue;

        /* The end has come, or no more messages may be late.  What is held back still arrives. */
        memset(self->held, 0, sizeof self->held);
        if (!run_move(self, choose_move(self)))
            return;
    }
}

/* ---- shrinking ---- */

/* Makes the moves of `found` again in *self, without `count` of them from `first` on, and without
 * those that are then impossible.  Returns whether the same property is violated. */
static bool violates_without(struct run *self, const struct run *found, uint32_t first,
                             uint32_t count) {
    run_begin(self, found->scope.explorer, NULL);
    for (uint32_t i = 0; i < found->moves; i++) {
        if (i < first || i >= first + count)
            (void)run_move(self, found->move[i]);
    }

    return self->at.action.broken == found->at.action.broken;
}

/* Leaves out ever smaller pieces of a violating run, for as long as it stays one.  `trial` is space
 * to work in. */
static void shrink(struct run *self, struct run *trial, const struct search_limits *limits) {
    const struct cache *cache = &self->scope.explorer->cache;
    for (uint32_t before = UINT32_MAX; self->moves < before;) {
        before = self->moves;
        for (uint32_t count = self->moves / 2; count > 0; count /= 2) {
            for (uint32_t first = 0; first < self->moves;) {
                if (search_is_interrupted(limits) || cache->steps > 2 * ANSWERS_MAX)
                    return;
                if (violates_without(trial, self, first, count))
                    *self = *trial;
                else
                    first += 1 + count / 4;
            }
        }
    }
}

/* Makes a violating run the explorer's path. */
static void keep_as_path(const struct run *self) {
    struct explorer *explorer = self->scope.explorer;
    struct transition *path = realloc(explorer->path, (self->moves + 1) * sizeof *path);
    if (cache_allocated(&explorer->cache, path) == NULL)
        return;

    explorer->path = path;
    for (uint32_t i = 0; i < self->moves; i++) {
        path[i + 1] = path[i];
        (void)model_move(&self->scope, &path[i + 1], self->move[i]);
    }

    explorer->check->steps = self->moves;
    explorer->check->broken = (enum property)self->at.action.broken;
}

void timed_runs_search(struct explorer *self, const struct search_limits *limits) {
    struct run *run = cache_allocated(&self->cache, malloc(2 * sizeof *run));
    if (run == NULL)
        return;

    struct rng rng;
    uint32_t *runs = &self->check->runs, length = 1;
    rng_init(&rng, 0);
    for (*runs = 0; *runs < RUNS_MAX && *runs <= limits->states_max / STATES_FOR_RUN;) {
        if (self->cache.err != ERR_NONE || self->cache.steps > ANSWERS_MAX ||
            search_is_interrupted(limits))
            break;

        /* The first run has no incidents, and shows how long runs are. */
        run_begin(run, self, &rng);
        run_at_random(run, *runs == 0 ? 0 : 1 + rng_below(&rng, INCIDENTS_MAX), length);
        if (++*runs == 1)
            length += run->moves;
        if (run_violates(run)) {
            shrink(run, run + 1, limits);
            keep_as_path(run);
            break;
        }
    }

    free(run);
}
