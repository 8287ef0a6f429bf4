/* Runs the search over the states of the user's programs, looks for stuck
 * states, and replays a counterexample.
 *
 * A check begins without a clock.  If the programs turn out to look at `now_ms` or to report
 * leases, it begins again with one (timed_state.c): first with random runs (timed_runs.c), and
 * then, with an empty cache, with the exhaustive search.  `method` says which of these it is.
 *
 * Two reductions make the search smaller.  With "symmetry", one state stands for all renamings
 * of the nodes.  With "message sets", a link is the set of all that was ever sent on it.  That
 * allows more than real links do: what holds with sets holds, but a violation is only a
 * suspicion.
 */
#include "harness/program_model/program_check.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/index.h"
#include "harness/program_model/model.h"
#include "harness/program_model/timed_runs.h"
#include "harness/program_model/timed_state.h"
#include "harness/model_checker/config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/reasons.h"
#include "core/checker/unchecked.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/survives.h"
#include "core/trace/term.h"
#include "runtime/program/response.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

#define STUCK_US (100 * US_PER_S) /* longer than any counterexample lasts */
enum {
    ARRIVALS_MAX = 1000,      /* nodes that still send after so many will go on for ever */
    SUSPECTS_MAX = 20,        /* states from which every continuation is tried, */
    SUSPECT_STATES = 1 << 20, /* with at most so many states each, */
    SUSPECT_TERMS = 2,        /* and so many more terms */
    SET_STATES = 1 << 20,     /* with message sets, in the first pass */
    PASS_GROWTH = 8,          /* each further one allows so many times more */
    LATE_WAKES = 40,          /* in which a leader may come after all, before nodes are accused */
    GAP_TRIALS = 3,           /* in which a gap in `memory` has to be the same */
    WALK_STEPS_MAX = 50,
    SHRINK = 50000, /* steps of walks after one has found something, then states of a search */
    ROUNDS_MAX = 8, /* of wakes, in which a stuck ring may come back to a state */
};

/* ---- the path to a violation ---- */

/* Appends a copy of the last move to the path, and returns it; or NULL if there is no memory. */
static struct transition *extend_path(struct explorer *self) {
    /* The path holds the start state, the steps so far, and the new one. */
    struct transition *path =
        cache_allocated(&self->cache, realloc(self->path, (self->check->steps + 2) * sizeof *path));
    if (path == NULL)
        return NULL;

    self->path = path;
    path += ++self->check->steps;
    *path = path[-1];
    return path;
}

/* Fills self->path with the moves to state number `state` of the search, which has kept only the
 * fingerprints on the way.  Unless `broken` is PROPERTY_COUNT, the move from there that violates
 * it comes last. */
static void find_path(struct scope scope, const struct search *search, uint32_t state,
                      uint8_t broken) {
    struct explorer *self = scope.explorer;
    struct search_path states;
    /* This gives the number of steps, and the fingerprint after each in an array for us to free. */
    if (!search_path(search, state, &states))
        cache_fail(&self->cache, ERR_NO_MEMORY, NULL);
    const uint32_t steps = states.length + (broken != PROPERTY_COUNT);
    while (self->check->steps < steps && self->cache.err == ERR_NONE)
        (void)extend_path(self);

    struct transition *path = self->path;

    /* With symmetry, the moves lead to a renaming of that state.  Undo it all along the path. */
    if (scope.symmetric && self->cache.err == ERR_NONE) {
        uint16_t renamed[STATE_LENGTH_MAX];
        for (uint32_t i = 0; i < states.length; i++)
            (void)model_find(&scope, &path[i], PROPERTY_COUNT, states.fingerprint[i]);

        /* Rename the whole path so that its last state is the one that the search has kept. */
        const int permutation = model_symmetry_choose(self, path[states.length].state, renamed);
        for (uint32_t i = 0; i < states.length; i++) {
            model_symmetry_apply(self, permutation, path[i + 1].state, renamed);
            states.fingerprint[i] =
                search_fingerprint(renamed, (size_t)self->length * sizeof *renamed);
        }

        scope.symmetric = false;
    }

    for (uint32_t i = 0; i < steps && self->cache.err == ERR_NONE; i++) {
        if (i == states.length)
            (void)model_find(&scope, &path[i], broken, 0);
        else
            (void)model_find(&scope, &path[i], PROPERTY_COUNT, states.fingerprint[i]);
    }

    free(states.fingerprint);
}

/* ---- L1: states from which no node can ever lead, although the faults are over ----
 *
 * Every message arrives some time, so it is enough to look at the states without one.  From most of
 * them a leader comes as soon as the timers run out one by one.  From the others every
 * continuation is tried; dead nodes may return in it.
 *
 * A cycle that can be left does not count: timers that always run out at the wrong moment can keep
 * any election from ending (Fischer, Lynch and Paterson, 1985). */

/* A state without a leader or a message in flight.  `number` and `depth` are those in the
 * search. */
struct quiet_state {
    uint64_t fingerprint;
    uint32_t depth, number;
    uint16_t state[];
};

/* Returns the size of a quiet_state with its state, rounded up to a multiple of eight bytes. */
static size_t quiet_bytes(const struct explorer *self) {
    return sizeof(struct quiet_state) + ((size_t)self->length + 3) / 4 * sizeof(uint64_t);
}

/* Is called by the search, from any thread, for each state.  It keeps those without a leader or
 * a message in self->quiet.  With message sets only the leader counts, since their messages may
 * all be lost.  Returns false if there is no memory. */
static bool keep_if_quiet(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth) {
    struct explorer *self = ((const struct scope *)context)->explorer;
    const uint16_t *state = (const uint16_t *)bytes;
    const size_t size = (size_t)self->length * sizeof *state;

    /* A link has `channel` entries, and is empty if its first is 0. */
    for (int i = self->links; i < self->length && !self->check->sets; i += self->channel) {
        if (state[i] != 0)
            return true;
    }

    for (int node = 0; node < self->nodes; node++) {
        if (reported_leads(&self->cache.local[state[node]].reported))
            return true;
    }

    pthread_mutex_lock(&self->lock);
    const bool reserved = buffer_reserve(&self->quiet, quiet_bytes(self));
    if (reserved) {
        struct quiet_state *quiet = (struct quiet_state *)(self->quiet.data + self->quiet.end);
        *quiet = (struct quiet_state){ search_fingerprint(state, size), depth, number };
        memset(quiet->state, 0, size);
        memcpy(quiet->state, state, (size_t)self->links * sizeof *state);
        self->quiet.end += quiet_bytes(self);
    }

    pthread_mutex_unlock(&self->lock);
    return reserved;
}

/* Orders quiet states by depth, and then by fingerprint, so that threads do not change the
 * order. */
static int compare_quiet(const void *a, const void *b) {
    const struct quiet_state *one = a, *other = b;
    if (one->depth != other->depth)
        return one->depth < other->depth ? -1 : 1;
    return (one->fingerprint > other->fingerprint) - (one->fingerprint < other->fingerprint);
}

/* One continuation without faults. */
struct walk {
    struct explorer *explorer;
    struct transition at;
    bool records;   /* its steps are appended to the path */
    bool led, lost; /* a node has led; a message has found its link full */
};

/* Delivers the first message from `from` to `node`, or wakes or revives `node` if `from` is
 * NODE_NONE.  Returns false if there is no such move, or if a node has led already. */
static bool walk_step(struct walk *self, uint8_t from, uint8_t node) {
    if (self->led || !model_advance(self->explorer, &self->at, from, node, &self->lost))
        return false;

    /* In a search without faults, the model reports a leader as a "violation" of L1. */
    self->led = self->at.action.broken == PROPERTY_L1;
    struct transition *last = self->records ? extend_path(self->explorer) : NULL;
    if (last != NULL)
        *last = self->at;
    return true;
}

/* Wakes or revives a node, and delivers all the messages that come of it. */
static void walk_wake(struct walk *self, int node) {
    const int nodes = self->explorer->nodes;
    bool moved = walk_step(self, NODE_NONE, (uint8_t)node);
    /* A round tries each link once, and so counts as nodes * nodes arrivals. */
    for (int i = 0; i < ARRIVALS_MAX && moved; i += nodes * nodes) {
        moved = false;
        for (int link = 0; link < nodes * nodes; link++)
            moved |= walk_step(self, (uint8_t)(link / nodes), (uint8_t)(link % nodes));
    }
}

/* Begins in a state, and revives its dead nodes. */
static void walk_begin(struct walk *self, const uint16_t *state) {
    const struct explorer *explorer = self->explorer;
    memcpy(self->at.state, state, (size_t)explorer->length * sizeof *state);
    for (int node = 0; node < explorer->nodes; node++) {
        if (!explorer->cache.local[self->at.state[node]].alive)
            walk_wake(self, node);
    }
}

/* Does a leader come, in any term, within so many wakes of one node alone, or of all in turn,
 * beginning with any?  The result is true also if a message found its link full, since that one
 * might have made a leader. */
static bool leads_within(struct explorer *self, const uint16_t *state, int wakes) {
    struct walk walk = { .explorer = self };
    /* The first `nodes` attempts each wake one node, and the others all in turn. */
    for (int attempt = 0; attempt < 2 * self->nodes && !walk.led; attempt++) {
        walk_begin(&walk, state);
        for (int i = 0; i < wakes; i++)
            walk_wake(&walk, (attempt < self->nodes ? attempt : attempt + i) % self->nodes);
    }

    return walk.led || walk.lost;
}

/* A quick test of a quiet state.  How many wakes it tries is not critical: a state that fails here
 * is searched in full. */
static bool leads_soon(struct explorer *self, const uint16_t *state) {
    return leads_within(self, state, 2 * self->nodes);
}

/* Searches every continuation of a state without faults, up to SUSPECT_TERMS more terms.
 * Returns true if no node leads in any of them.  If there are too many to tell, it returns false
 * and marks L1 as not judged. */
static bool never_leads(struct explorer *self, const uint16_t *state, struct search_limits limits) {
    struct scope calm = { .explorer = self, .start = state, .calm = true, .terms = SUSPECT_TERMS };
    for (int node = 0; node < self->nodes; node++) {
        const uint32_t term = term_number(self->cache.local[state[node]].reported.term);
        if (term != TERM_NONE && term + SUSPECT_TERMS > calm.terms)
            calm.terms = term + SUSPECT_TERMS;
    }

    if (limits.states_max > SUSPECT_STATES)
        limits.states_max = SUSPECT_STATES;
    const struct model model = model_for_search(&calm);
    struct search_stats stats = { .limit = LIMIT_MEMORY };
    search_close(search_run(&model, &limits, &stats));
    /* The model reports a leader as a "violation" of L1; the property + 1 is above the lowest 8
     * bits. */
    if (stats.violation >> 8 == PROPERTY_L1 + 1)
        return false;
    if (stats.limit != LIMIT_NONE)
        self->check->unjudged.why[PROPERTY_L1] = UNJUDGED_MANY;

    return stats.limit == LIMIT_NONE;
}

/* Looks among the quiet states for one from which no node can ever lead.  Returns the number of
 * the one nearest to the start, or STATE_NONE.  States after a full link are left out, since our
 * bound may be to blame there. */
static uint32_t find_stuck(struct explorer *self, const struct search_limits *limits) {
    struct cache *cache = &self->cache;
    const size_t stride = quiet_bytes(self), count = self->quiet.end / stride;
    if (count > 0)
        qsort(self->quiet.data, count, stride, compare_quiet);
    bool timers = false; /* without them, a node cannot notice that something was lost */
    for (uint32_t i = 1; i <= cache->locals; i++)
        timers |= cache->local[i].waits;

    struct index tried = { 0 }; /* only the local states decide what follows */
    enum search_limit *limit = &self->check->stats.limit;
    uint32_t stuck = STATE_NONE, suspects = 0;

    for (size_t i = 0; i < count && stuck == STATE_NONE && cache->err == ERR_NONE; i++) {
        const struct quiet_state *quiet =
            (const struct quiet_state *)(self->quiet.data + i * stride);
        const uint16_t *state = quiet->state;
        /* What belongs to single nodes comes before the budget. */
        const uint64_t key = search_fingerprint(state, (size_t)self->budget * sizeof *state);
        if (state[self->full] != 0 || (!timers && model_faults(self, state) > 0))
            continue;
        if (index_find(&tried, key) != 0)
            continue;

        /* `tried` serves as a set: any number but 0 says that the key is in it. */
        (void)cache_index_add(cache, &tried, key, 1);
        if (search_is_interrupted(limits))
            *limit = LIMIT_INTERRUPT;
        if (*limit != LIMIT_INTERRUPT && leads_soon(self, state))
            continue;

        if (*limit == LIMIT_INTERRUPT || ++suspects > SUSPECTS_MAX) {
            self->check->unjudged.why[PROPERTY_L1] =
                *limit == LIMIT_INTERRUPT ? UNJUDGED_STOPPED : UNJUDGED_MANY;
            break;
        }

        if (never_leads(self, state, *limits) && !leads_within(self, state, LATE_WAKES))
            stuck = quiet->number;
    }

    free(tried.entry);
    return cache->err == ERR_NONE ? stuck : STATE_NONE;
}

/* Extends the path beyond a stuck state, to show what goes on there: each timer runs out in
 * turn, until a state repeats (self->loop) or nothing can happen.  If neither comes about, terms
 * rise for ever (self->race), and only the first round is kept.
 * self->stuck is the length of the path up to that state, and self->loop the number of last
 * steps that repeat. */
static void show_stuck(struct explorer *self) {
    uint32_t *steps = &self->check->steps, first_round = 0;
    struct walk walk = { .explorer = self, .records = true };
    self->stuck = *steps;
    walk_begin(&walk, self->path[*steps].state);
    const uint32_t revived = *steps;

    for (int round = 0; round < ROUNDS_MAX; round++) {
        const uint32_t before = *steps;
        for (int node = 0; node < self->nodes; node++)
            walk_wake(&walk, node);
        if (*steps == before)
            return; /* nothing can happen any more */
        for (uint32_t i = revived; i < *steps; i++) {
            const size_t bytes = (size_t)self->length * sizeof *walk.at.state;
            if (memcmp(self->path[i].state, walk.at.state, bytes) != 0)
                continue;
            self->loop = *steps - i;
            return;
        }

        if (round == 0)
            first_round = *steps;
    }

    *steps = first_round;
    self->race = true;
}

/* ---- the whole check ---- */

/* A GUIDED search passes only through the local states that mark_path() has marked. */
enum search_mode { PLAIN, SYMMETRIC, GUIDED };

/* Runs one search of at most `states` states, then looks for a stuck state, and leaves the
 * result in self->check and self->path.  If it stops at `states`, before the user's limit, it
 * does not judge L1.  Returns false after an error, or if it relied on symmetry and the nodes
 * turned out not to be interchangeable. */
static bool search_states(struct explorer *self, struct search_limits limits, uint64_t states,
                          enum search_mode mode) {
    struct program_check *check = self->check;
    const bool symmetric = mode == SYMMETRIC;
    struct scope scope = { self, self->path->state, symmetric,
                           .terms = check->config.highest_term };
    scope.sets = check->sets;
    scope.guided = mode == GUIDED;

    struct model model = model_for_search(&scope);
    model.visit = check->method.timed ? NULL : keep_if_quiet;
    self->quiet.end = 0;
    self->stuck = 0;
    self->loop = 0;
    check->steps = 0;
    self->race = false;
    check->broken = PROPERTY_COUNT;
    check->unjudged.why[PROPERTY_L1] = UNJUDGED_NOT;
    check->symmetric = symmetric;
    /* Symmetry is tested again after the search, which adds steps to the cache. */
    if (symmetric && !model_symmetry_holds(self))
        return false;

    struct search_limits now = limits;
    if (states < limits.states_max)
        now.states_max = states;
    struct search *search = cache_allocated(&self->cache, search_run(&model, &now, &check->stats));
    check->led = self->led;

    const bool valid = self->cache.err == ERR_NONE && (!symmetric || model_symmetry_holds(self));
    const bool cut = check->stats.limit == LIMIT_STATES && states < limits.states_max;
    /* Without any leader the whole check fails anyway, so L1 needs check->led, too. */
    const bool judges_l1 = explore_judges(&check->config, PROPERTY_L1) && !cut;
    if (valid && check->stats.violation != 0) {
        check->broken = (enum property)((check->stats.violation >> 8) - 1);
        find_path(scope, search, check->stats.violating, (uint8_t)check->broken);
    } else if (valid && judges_l1 && check->led) {
        const uint32_t stuck = find_stuck(self, &limits);

        /* Programs that leave something to chance may only seem to be stuck. */
        if (stuck != STATE_NONE && cache_depends_on_seed(&self->cache)) {
            check->unjudged.why[PROPERTY_L1] = UNJUDGED_STILL;
        } else if (stuck != STATE_NONE) {
            check->broken = PROPERTY_L1;
            find_path(scope, search, stuck, PROPERTY_COUNT);
            if (!check->sets)
                show_stuck(self);
        }
    }

    search_close(search);
    return valid;
}

/* Searches at most `states` states: with symmetry if that is allowed and holds, or else without. */
static void search_reduced(struct explorer *self, struct search_limits limits, uint64_t states) {
    const bool done = self->symmetry != NULL && search_states(self, limits, states, SYMMETRIC);
    if (!done && self->cache.err == ERR_NONE)
        (void)search_states(self, limits, states, PLAIN);
}

/* Marks the local states that occur on a path of so many steps, and no others, for a GUIDED
 * search. */
static void mark_path(struct explorer *self, const struct transition *path, uint32_t steps) {
    for (uint32_t i = 1; i <= self->cache.locals; i++)
        self->cache.local[i].on_path = false;
    for (uint32_t i = 0; i <= steps; i++) {
        for (int node = 0; node < self->nodes; node++)
            self->cache.local[path[i].state[node]].on_path = true;
    }
}

/* Takes random walks on real links, of so many steps in all, first in low terms.  Each has its
 * own rate of faults (Groce and others, "Swarm testing", 2012).  If one violates something, more
 * walks and then a search look for a shorter path through its local states.  Returns whether a
 * violation was found; `seen`, the statistics of the last exhaustive pass, are then the ones
 * reported. */
static bool search_at_random(struct explorer *self, struct search_limits limits, uint64_t steps,
                             struct search_stats seen) {
    struct program_check *check = self->check;
    struct transition path[WALK_STEPS_MAX + 1] = { *self->path }, best[WALK_STEPS_MAX + 1];
    struct rng rng;
    struct scope scope = { .explorer = self, .rng = &rng };
    /* The seed only has to be the same in every run, and differ between passes. */
    rng_init(&rng, steps);
    uint32_t length = WALK_STEPS_MAX + 1;

    for (uint64_t done = 0; done < steps && self->cache.err == ERR_NONE; done++) {
        if (search_is_interrupted(&limits))
            break;

        /* One move in `pace` (3 to 18) is meant to be a fault, and one a wake: model_find()
         * draws a move, and prefers a fault if `wanted` is 0 and a wake if it is 1. */
        /* The nested draw makes a low pace, and so many faults, the most likely. */
        const uint32_t pace = 3 + rng_below(&rng, 2u << rng_below(&rng, 4));
        /* The bound on terms rises from 1 to the highest as the steps are used up. */
        if (!scope.guided)
            scope.terms = 1 + (uint32_t)(done * check->config.highest_term / steps);

        for (uint32_t i = 1; i < length; i++, done++) {
            scope.wanted = rng_below(&rng, pace);
            if (!model_find(&scope, &path[i - 1], PROPERTY_COUNT, 0))
                break;
            if (path[i].action.broken == PROPERTY_COUNT)
                continue;

            /* From now on only shorter walks count, and only through these local states. */
            memcpy(best, path, sizeof best);
            length = i;
            mark_path(self, best, length);
            steps = done + SHRINK;
            scope.guided = true;
        }
    }

    if (!scope.guided)
        return false;

    (void)search_states(self, limits, SHRINK, GUIDED);
    /* The guided search is only a means of shortening, so its counts and limit are not reported. */
    check->stats = seen;
    check->stats.limit = LIMIT_NONE;
    check->walked = true;
    if (check->broken != PROPERTY_COUNT)
        return true;

    /* The guided search has found nothing, so the best walk is the counterexample. */
    check->broken = (enum property)best[length].action.broken;
    while (check->steps < length && extend_path(self) != NULL)
        self->path[check->steps] = best[check->steps];
    return true;
}

/* Searches with message sets, for at most scale * SET_STATES states.  If that ends with a
 * suspicion, it looks for a counterexample on real links, through only those local states that
 * led to it; there may be a shorter one elsewhere.  Returns true if the check is over.  If it is
 * not, *more says whether a larger scale might decide it. */
static bool search_sets(struct explorer *self, const struct search_limits *limits, uint64_t scale,
                        bool *more) {
    struct program_check *check = self->check;
    const struct transition start = *self->path;
    /* This sets check->sets and rewrites the start state, which is restored afterwards. */
    model_start_sets(self);
    search_reduced(self, *limits, scale * SET_STATES);
    *self->path = start;
    const struct program_check found = *check;
    /* L1 is judged last, so if that is the suspicion after a whole search, safety holds. */
    const bool whole = found.stats.limit == LIMIT_NONE, safe = whole && found.broken == PROPERTY_L1;
    *more = found.stats.limit == LIMIT_STATES && scale * SET_STATES < limits->states_max;
    if (self->cache.err != ERR_NONE)
        return true;

    /* Without a suspicion, a whole search proves all, unless it had too many states to try for
     * L1. */
    const bool decided = whole && found.unjudged.why[PROPERTY_L1] != UNJUDGED_MANY;
    if (found.broken == PROPERTY_COUNT)
        return decided || found.stats.limit == LIMIT_INTERRUPT;

    mark_path(self, self->path, found.steps);
    check->sets = false;
    struct search_limits near = *limits; /* the first pass has not looked for stuck states */
    near.states_max = scale * check->config.first_pass;
    /* If only L1 is in doubt, try the states near the start first.  With UINT64_MAX, the limit
     * in `near` counts as the user's, so that L1 is judged. */
    if (safe)
        search_reduced(self, near, UINT64_MAX);
    if (!safe || check->broken == PROPERTY_COUNT)
        (void)search_states(self, *limits, scale * SET_STATES, GUIDED);
    /* These limits were our own, and are not to be reported as the user's. */
    if (check->stats.limit == LIMIT_STATES)
        check->stats.limit = LIMIT_NONE;

    /* A violation of safety on real links ends the check.  A stuck state does so only if safety
     * is known to hold, since a violation of safety is to be reported first. */
    return check->broken == PROPERTY_L1 ? safe : check->broken != PROPERTY_COUNT;
}

/* Runs the whole search.  Most programs are decided long before all their states are seen: by a
 * first pass, which finds the violations near the start, by random walks, or with message sets.
 * Each may need far more states than the others, so they take turns, with growing limits.  If
 * none decides, the exhaustive search follows. */
static void search_in_passes(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    struct search_limits alone = *limits; /* so that a pass always ends at the same state */
    alone.jobs = 1;
    /* first_pass is the number of states in the first pass; 0 asks for no passes. */
    const uint64_t first = check->config.first_pass;
    bool more = first > 0;

    for (uint64_t scale = 1; more && scale * first < limits->states_max; scale *= PASS_GROWTH) {
        search_reduced(self, alone, scale * first);
        /* Only a pass that has stopped at its number of states leaves something to do. */
        if (check->stats.limit != LIMIT_STATES || self->cache.err != ERR_NONE)
            return;
        if (check->broken != PROPERTY_COUNT)
            break; /* its level may have one with fewer faults */
        const struct search_stats seen = check->stats;
        /* The walks get about as much work as the pass, and more with more nodes; the factor is
         * not critical. */
        const uint64_t steps = scale * first * (uint64_t)(self->nodes - 1) / 2;
        if (search_at_random(self, alone, steps, seen))
            return;

        (void)leads_soon(self, self->path->state); /* sets cannot show that a node really leads */
        /* Without terms, sets only grow.  sets_fail says that an earlier run with them ended in
         * an error. */
        more = self->cache.has_terms && !check->method.sets_fail;
        if (more && self->led && search_sets(self, limits, scale, &more))
            return;

        check->sets = false;
        /* Sets will not decide it, so take longer walks before the exhaustive search. */
        if (!more && search_at_random(self, alone, PASS_GROWTH * steps, seen))
            return;
    }

    search_reduced(self, *limits, UINT64_MAX);
}

/* Runs the search with a clock: the random runs, or after those the exhaustive search.  Message
 * sets have no times, and so are not tried. */
static void search_timed(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    if (check->method.after_runs) {
        search_reduced(self, *limits, UINT64_MAX);
        return;
    }

    check->broken = PROPERTY_COUNT;
    check->steps = 0;
    /* A first_pass of 0 asks for nothing but the exhaustive search. */
    if (check->config.first_pass > 0)
        timed_runs_search(self, limits);
    check->led = self->led;
    check->walked = check->broken != PROPERTY_COUNT;
    if (search_is_interrupted(limits))
        check->stats.limit = LIMIT_INTERRUPT;
    self->cache.needed.after_runs =
        !check->walked && check->stats.limit == LIMIT_NONE && self->cache.err == ERR_NONE;
}

/* Starts the nodes, and returns the highest term to be explored: `given`, unless that is 0.
 * Terms need not be 1, 2, 3, so the default is the highest that a node takes when each is woken
 * twice.  It fails if that is more than a state can hold.  With a clock, time bounds the terms. */
static uint8_t derive_terms(struct cache *cache, uint8_t nodes, uint8_t given) {
    uint16_t local[EXPLORE_NODES_MAX];
    uint32_t highest = given > 0 ? given : ELECTION_TRIES;
    for (uint8_t node = 0; node < nodes; node++) {
        const uint32_t first = cache_first_step(cache, node);
        if (first == 0 || cache->step[first].wrong)
            return (uint8_t)highest; /* reported later */
        local[node] = cache->step[first].outcome[0].local;
        /* A node that hands over no `memory` cannot be explored; explore() reports that. */
        if (cache->local[local[node]].memory == 0)
            return (uint8_t)highest;
    }

    if (cache->method.timed)
        return given > 0 ? given : EXPLORE_TERMS_MAX;

    for (int i = 0; i < ELECTION_TRIES * nodes && given == 0; i++) {
        uint16_t *at = &local[i % nodes];
        if (!cache->local[*at].waits)
            continue;

        const uint32_t woken =
            cache_step(cache, (struct node_question){ *at, .input = INPUT_WAKE }, QUESTION_REAL);
        if (woken == 0 || cache->step[woken].wrong)
            continue;

        *at = cache->step[woken].outcome[0].local;
        const uint32_t term = term_number(cache->step[woken].term);
        if (term != TERM_NONE && term > highest)
            highest = term;
    }

    if (highest <= EXPLORE_TERMS_MAX)
        return (uint8_t)highest;

    return (uint8_t)cache_fail(cache, ERR_USAGE,
                               text_temp("the nodes reach term %u, but the limit is %d: let "
                                         "terms start lower and rise in smaller steps",
                                         highest, EXPLORE_TERMS_MAX));
}

/* Takes the faults that the programs waive out of the bounds.  Message sets still have them, but
 * what is found there must come again within the bounds. */
static void spare(struct explore_config *config, unsigned waived) {
    static const unsigned fault[BOUND_COUNT] = { [BOUND_KILLS] = SURVIVES(RESTART),
                                                 [BOUND_LOSSES] = SURVIVES(LOSS),
                                                 [BOUND_DUPLICATES] = SURVIVES(DUPLICATE),
                                                 [BOUND_LATE] = SURVIVES(DELAY) };
    for (int i = 0; i < BOUND_COUNT; i++) {
        if ((waived & fault[i]) != 0)
            config->bound[i] = 0;
    }

    config->bounds_late |= (waived & SURVIVES(DELAY)) != 0;
}

/* Has the model a waived fault that no bound takes out?  Without a clock, messages and timers are
 * late at will.  And a full link loses messages, as a lossy or a cut one does. */
static bool has_waived_fault(const struct program_check *check) {
    const unsigned losing = SURVIVES(LOSS) | SURVIVES(PARTITION);
    return (!check->method.timed && (check->waived & (SURVIVES(DELAY) | SURVIVES(PAUSE))) != 0) ||
           (check->waived & losing) == losing;
}

/* Makes the start state, makes sure that every node hands over its `memory`, and searches. */
static void explore(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    /* An earlier try may have set these. */
    check->sets = false;
    check->walked = false;
    const bool derives_end = check->method.timed && check->config.until_ms == 0;
    if (derives_end)
        check->config.until_ms = EXPLORE_UNTIL_MAX_MS;
    /* model_start() returns false after an error, if the start violates a property, or if terms
     * turn out to have names; then `broken` is PROPERTY_COUNT, and run() tries again. */
    if (!model_start(self, self->path)) {
        check->broken = (enum property)self->path->action.broken;
        return;
    }

    for (int node = 0; node < self->nodes; node++) {
        if (cache->local[self->path->state[node]].memory != 0)
            continue;

        cache_fail(cache, ERR_USAGE,
                   "the nodes do not report their `memory` (ringleader help nodes)");
        return;
    }

    /* The start state depends on the end, so it is made again. */
    if (derives_end) {
        const uint16_t until_ms = timed_runs_derive_end(self, limits);
        const bool renamed = cache->named_terms && self->names == 1;
        check->config.until_ms = renamed ? 0 : until_ms;
        if (cache->err == ERR_NONE)
            explore(self, limits);
        return;
    }

    /* The table of the nodes' permutations; if there is one, symmetry is tried. */
    if (check->config.symmetry)
        model_symmetry_open(self);
    if (check->method.timed)
        search_timed(self, limits);
    else
        search_in_passes(self, limits);
    free(self->symmetry);
    self->symmetry = NULL;
}

/* Is check->gap what comes of the same questions every time?  If it is not, the programs have a
 * clock or random numbers of their own. */
static bool gap_repeats(struct explorer *self, const uint32_t *steps) {
    const struct program_check *check = self->check;
    struct memory_gap again;
    for (int i = 0; i < GAP_TRIALS; i++) {
        (void)cache_verify(&self->cache, steps, check->steps, 0, &again);
        if (memcmp(&again, &check->gap, sizeof again) != 0)
            return self->cache.gives_up != NULL && self->cache.gives_up();
    }

    return true;
}

/* Finds out why an answer was another when the `steps` of the counterexample and all others were
 * asked again with `varies`: it depends on the time, on the seed, on what a process did before its
 * `init`, on something that is missing in `memory`, or on nothing that it was told. */
static void explain_difference(struct explorer *self, const uint32_t *steps, unsigned varies) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    if (varies != 0 && cache_verify(cache, steps, check->steps, 0, &check->gap)) {
        const bool by_time = varies == VARY_TIME ||
                             ((varies & VARY_TIME) != 0 &&
                              !cache_verify(cache, steps, check->steps, VARY_TIME, &check->gap));
        cache->needed.timed |= by_time;
        cache->needed.seeded |= !by_time;
    } else if (!gap_repeats(self, steps)) {
        check->doubt = UNJUDGED_UNREPEATABLE;
    } else if (cache->inits > 0) {
        cache->needed.fresh_inits = true;
    } else {
        check->forgets = true;
    }
}

/* Checks that the nodes' `memory` has all that decides their answers, and sets check->forgets if
 * not.  A violation counts only if it has, so then no limit cuts this short. */
static void verify_memory(struct explorer *self, const struct search_limits *limits) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    uint32_t *steps = cache_allocated(cache, calloc(check->steps + 1, sizeof *steps));
    if (steps == NULL)
        return;

    for (uint32_t i = 0; i < check->steps; i++)
        steps[i] = self->path[i + 1].action.step;
    if (check->broken == PROPERTY_COUNT)
        cache->gives_up = limits->interrupted;

    /* The same questions show whether it mattered that time stood still, or that seeds were equal.
     */
    unsigned varies = check->method.timed ? 0 : VARY_TIME;
    if (check->broken != PROPERTY_COUNT && !check->method.seeded)
        varies |= VARY_SEED;
    if (!cache_verify(cache, steps, check->steps, varies, &check->gap))
        explain_difference(self, steps, varies);
    if (cache->gives_up != NULL && cache->gives_up())
        check->stats.limit = LIMIT_INTERRUPT;

    free(steps);
}

/* After a whole search in which no node has led: returns why that need not be the programs' fault,
 * or UNJUDGED_NOT if it is. */
static enum unjudged_reason excuse_no_leader(struct explorer *self) {
    if (self->check->method.timed || leads_within(self, self->path->state, LATE_WAKES))
        return UNJUDGED_BOUNDS;
    if (cache_depends_on_real_time(&self->cache, &self->check->gap))
        return UNJUDGED_UNREPEATABLE;
    return cache_depends_on_seed(&self->cache) ? UNJUDGED_STILL : UNJUDGED_NOT;
}

/* Is the check to begin again with another method? */
static bool needs_other_method(const struct cache *cache) {
    return memcmp(&cache->needed, &cache->method, sizeof cache->method) != 0;
}

/* Fills in the rest of the result from the cache: which properties could not be judged and why,
 * the counts, and the header of the counterexample's trace.  It fails if there is a finding
 * although the nodes keep files, which the search cannot roll back. */
static void summarize(struct explorer *self) {
    struct program_check *check = self->check;
    struct cache *cache = &self->cache;
    enum unjudged_reason *why = check->unjudged.why;
    check->has_terms = cache->has_terms;
    /* S1 and S3 need nodes that report terms, and S6 a node that names another as its leader. */
    why[PROPERTY_S3] = check->has_terms ? UNJUDGED_NOT : UNJUDGED_TERM;
    why[PROPERTY_S1] = why[PROPERTY_S3];
    why[PROPERTY_S6] = UNJUDGED_LEADER;
    why[PROPERTY_S2] = cache->has_leases ? UNJUDGED_NOT : UNJUDGED_LEASE;
    if (check->method.timed)
        why[PROPERTY_L1] = UNJUDGED_TIMED;
    for (uint32_t i = 1; i <= cache->locals; i++) {
        const uint8_t leader = cache->local[i].reported.leader;
        if (leader != NODE_NONE && leader != cache->local[i].node)
            why[PROPERTY_S6] = UNJUDGED_NOT;
    }

    const bool early = check->stats.limit != LIMIT_NONE && !check->led; /* nothing to tell yet */
    /* Random runs alone say nothing about L1 (recovery). */
    const bool is_unsearched =
        check->stats.limit != LIMIT_NONE && check->stats.states == 0 && !check->method.timed;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if ((early && why[i] != UNJUDGED_NOT) || (i == PROPERTY_L1 && is_unsearched))
            why[i] = UNJUDGED_STOPPED;
        if (check->doubt != UNJUDGED_NOT && (PROGRAM_CHECK_PROPERTIES >> i & 1) != 0)
            why[i] = check->doubt;
    }

    check->answers = cache->steps;
    for (uint32_t i = 1; i <= check->steps; i++) {
        check->waits += self->path[i].action.kind == ACTION_WAIT;
        check->duplicates |= self->path[i].action.kind == ACTION_DUPLICATE;
    }

    if (check->broken != PROPERTY_COUNT && check->steps > 0 && has_waived_fault(check))
        cache_fail(cache, ERR_USAGE, "its counterexample may need a fault that the program waives");

    for (int node = 0; node < check->config.elect.nodes; node++)
        cache->wrote_files |= process_has_files(&cache->process[node]);
    if (cache->wrote_files &&
        (check->broken != PROPERTY_COUNT || check->forgets || check->doubt != UNJUDGED_NOT)) {
        cache_fail(cache, ERR_USAGE,
                   "the nodes keep files, which the search cannot roll back: `store` "
                   "what has to survive a crash");
    }

    /* What unrepeatable answers have led to means nothing. */
    if (check->doubt != UNJUDGED_NOT)
        check->broken = PROPERTY_COUNT;

    /* The judge of a trace waits a while before it asks whether a node has led, and how long two
     * have led without leases.  The search does not ask that. */
    if (check->broken == PROPERTY_L1)
        check->header.programs.recover_us = STUCK_US;
    check->header.programs.is_recover_assumed = true;
    check->header.programs.overlap_us = (check->steps + 1) * PROGRAM_CHECK_STEP_US +
                                        check->config.until_ms * US_PER_MS * check->method.timed;
}

/* Makes the explorer and runs the check once: derives the bound on terms, searches, and verifies
 * the nodes' `memory`.  The explorer stays in *check, also after an error. */
static enum err run(struct program_check *check, const char *command, struct launcher *launcher,
                    const struct search_limits *limits, struct err_info *info) {
    struct explorer *self = calloc(1, sizeof *self); /* large, but mostly untouched */
    if (self == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory for the search");

    struct cache *cache = &self->cache;
    check->broken = PROPERTY_COUNT;
    check->explorer = self;
    pthread_mutex_init(&self->lock, NULL);
    self->check = check;
    self->path = cache_allocated(cache, malloc(sizeof *self->path));
    cache->header = &check->header;
    cache->config = &check->config;
    cache->method = check->method;
    cache->needed = check->method;
    cache->command = command;
    cache->launcher = launcher;

    /* A program may take long to start.  Later, an answer that is cut short would be blamed.
     * So Ctrl-C may end the wait for an answer, through launcher->gives_up, only here. */
    bool (*const gives_up)(void) = launcher->gives_up;
    launcher->gives_up = limits->interrupted;
    check->config.highest_term =
        derive_terms(cache, check->config.elect.nodes, check->config.highest_term);
    launcher->gives_up = gives_up;
    check->waived = cache->waived;
    spare(&check->config, check->waived);
    if (search_is_interrupted(limits))
        check->stats.limit = LIMIT_INTERRUPT;

    for (bool again = check->stats.limit == LIMIT_NONE; again && cache->err == ERR_NONE;) {
        explore(self, limits);

        /* A message that found its link full may be to blame.  A slower search can tell.
         * It notes in each state whether a link has been full (tracks_full), and excuses those
         * states. */
        again = (check->broken == PROPERTY_S6 || check->broken == PROPERTY_L1) &&
                (check->stats.overflows > 0 || check->walked) && !self->tracks_full;
        self->tracks_full |= again;

        /* Terms may turn out to have names, and then states need entries for those.
         * self->names is 1 while states are laid out without them. */
        again |= cache->named_terms && self->names == 1 && check->broken == PROPERTY_COUNT;
    }

    if (cache->err == ERR_NONE && (check->stats.states > 0 || check->walked))
        verify_memory(self, limits);

    const bool goes_on = cache->err == ERR_NONE && !needs_other_method(cache);
    const bool whole = check->stats.limit == LIMIT_NONE && check->broken == PROPERTY_COUNT;
    /* With a clock, a leader that says that it holds no lease has not led. */
    if (check->method.timed && cache->names_leases && !cache->has_leases)
        check->led = false;
    if (goes_on && whole && !check->led && !check->forgets && check->doubt == UNJUDGED_NOT)
        check->doubt = excuse_no_leader(self);
    if (goes_on && cache->err == ERR_NONE)
        summarize(self);
    *info = cache->info;
    return cache->err;
}

enum err program_check_run(struct program_check *self, const char *command,
                           struct launcher *launcher, const struct search_limits *limits,
                           struct err_info *info) {
    /* Begin again for as long as the programs turn out to need another method.  None is tried
     * twice, so that comes to an end. */
    const struct program_check asked = *self;
    for (;;) {
        const enum err err = run(self, command, launcher, limits, info);
        if (self->explorer == NULL || err == ERR_BUSY)
            return err;

        /* With message sets the nodes may have been given more than they ever get within the
         * bounds. */
        struct cache *cache = &self->explorer->cache;
        cache->needed.sets_fail |= err != ERR_NONE && self->explorer->tried_sets;
        if (!needs_other_method(cache))
            return err;

        /* Random runs count for nothing if their restarts were not real ones. */
        struct program_method method = cache->needed;
        if (method.fresh_inits && !self->method.fresh_inits)
            method.after_runs = false;

        const uint32_t runs = self->runs;
        program_check_close(self);
        *self = asked;
        self->explorer = NULL;
        self->method = method;
        self->runs = method.after_runs ? runs : 0;
    }
}

void program_check_close(struct program_check *self) {
    struct explorer *explorer = self->explorer;
    if (explorer == NULL)
        return;

    cache_close(&explorer->cache);
    pthread_mutex_destroy(&explorer->lock);
    free(explorer->path);
    free(explorer->quiet.data);
    free(explorer);
    self->explorer = NULL;
}

/* ---- replaying the path in a host, which makes the events of any other run ---- */

/* Lets the host carry out the cached answer of an action, so that it emits the events.  Messages
 * that the model lost are lost here, too, and a crash or a wrong answer ends as it would in a run.
 * `before` is the state before the action, or NULL at the start. */
static void replay_answer(struct explorer *self, struct host *host, const uint16_t *before,
                          struct action action) {
    const struct step *step = &self->cache.step[action.step];
    const uint64_t done = step->outcome[action.outcome].done;
    const struct lost_sends lost = model_overflow(self, before, action);
    struct sim *sim = &host->sim;
    const char *line;
    int bit = 0; /* of the next message or store */
    /* A lease counts from here; the host has written no line for an `init`. */
    host->node[action.node].asked_local_us = ring_local_us(&sim->ring, action.node);
    for (size_t at = 0, length; answer_next(&step->answer, &at, &line, &length);) {
        /* After a crash midway, the lines behind the last output that happened were never
         * written. */
        if (action.outcome > 0 && done >> bit == 0)
            break;

        /* If the line is a message, it is in flight afterwards, with the id ring.last_id. */
        const enum parsed_kind kind = host_handle_line(host, action.node, line, length);
        const bool left = (done >> bit & 1) != 0;
        if (kind == PARSED_MESSAGE && (!left || (lost.all >> bit & 1) != 0)) {
            self->check->loses_repeat = (lost.repeated >> bit & 1) != 0;
            const bool is_full = left && !self->check->loses_repeat;
            ENSURE(sim_lose(sim, sim->ring.last_id, action.node, is_full ? DROP_FULL : DROP_LOSS));
            self->check->loses_repeat = false;
        }

        bit += kind == PARSED_MESSAGE || kind == PARSED_STORE;
    }

    if (action.outcome > 0)
        host_end_life(host, action.node);
    if (step->end == ANSWER_WHOLE)
        return;

    /* the host needs the process, for what it wrote to stderr */
    struct host_node *node = &host->node[action.node];
    /* `asked` is the type of the line that awaits an answer, for the error's text.  The host has
     * sent no `init` itself, so it is empty after one. */
    if (node->asked[0] == '\0')
        text_copy(node->asked, sizeof node->asked, "init");
    node->process = self->cache.process[action.node];
    memset(&self->cache.process[action.node], 0, sizeof node->process);
    /* The program has exited, or its answer did not end properly.  The time is only for the
     * error's text: a program that has written nothing yet was given longer. */
    if (step->end == ANSWER_ENDED)
        host_ended(host, action.node, step->exit);
    else
        host_report_answer(host, action.node, step->end,
                           node->lines == 0 ? ANSWER_INIT_NS : ANSWER_STEP_NS);
}

/* Does in the host what an action does, except for the node's answer: a crash, a wake, a restart, a
 * request to resign, a `tell`, or the delivery or loss of the oldest message on a link. */
static void replay_action(const struct explorer *self, struct host *host, struct action action) {
    struct sim *sim = &host->sim;
    struct command command = command_for(COMMAND_KILL, set_of(action.node));
    command.mid_answer = action.outcome > 0;
    if (action.kind == ACTION_KILL || command.mid_answer)
        ring_command(&sim->ring, &command);
    if (action.kind == ACTION_KILL)
        host_end_life(host, action.node);
    if (action.kind == ACTION_WAKE)
        sim_time(sim, action.node);

    if (action.kind == ACTION_REVIVE || action.kind == ACTION_RESIGN) {
        command.kind = action.kind == ACTION_REVIVE ? COMMAND_REVIVE : COMMAND_RESIGN;
        ring_command(&sim->ring, &command);
    }

    if (action.kind == ACTION_TELL) {
        struct command tell = command_for(COMMAND_TELL, set_of(action.node));
        text_copy(tell.body, sizeof tell.body,
                  strchr(self->check->config.messages[action.message], '{'));
        ring_command(&sim->ring, &tell);
    }

    if (action.kind == ACTION_REVIVE) {
        host->node[action.node].begun = true; /* start no program: its answer is in the cache */
        ring_start(&sim->ring, action.node);
    }

    if (action.from == NODE_NONE)
        return;

    /* The list has the node's incoming messages by due time.  Those with id 0 are the host's own
     * error replies. */
    const struct sim_flight *oldest = sim->first[action.node];
    /* The model has made this move, so such a message is in the list. */
    while (oldest->frame.id == 0 || oldest->frame.message.from != action.from)
        oldest = oldest->next;
    const uint64_t id = oldest->frame.id;
    if (action.kind == ACTION_LOSE)
        ENSURE(sim_lose(sim, id, action.from, DROP_LOSS));
    else
        ENSURE(sim_deliver(sim, action.kind == ACTION_DUPLICATE ? sim_copy(sim, id) : id));
}

bool program_check_replay(struct program_check *check, struct event_sink *sink) {
    struct explorer *self = check->explorer;
    const bool stuck = check->broken == PROPERTY_L1;
    struct host *host = calloc(1, sizeof *host); /* large */
    if (host == NULL)
        return false;

    struct ring *ring = &host->sim.ring;
    host_init(host, &check->header, self->cache.command, self->cache.launcher);
    ring->sink = sink;

    /* messages stay in flight until the path says what becomes of them */
    struct command slow = command_for(COMMAND_DELAY, SET_EMPTY);
    slow.delay_us = TIME_NEVER / 2;
    (void)ring_set_links(ring, &slow);

    for (uint8_t node = 0; node < self->nodes; node++) {
        /* `begun` tells the host that the node has had its `init`, so it starts no process. */
        host->node[node].begun = true;
        ring_start(ring, node);
    }

    /* the first steps are the nodes' `init`, up to one that went wrong */
    for (uint8_t node = 0; node < self->nodes && node < self->cache.steps; node++) {
        const struct action init = { .kind = ACTION_REVIVE, .node = node, .step = node + 1u };
        replay_answer(self, host, NULL, init);
    }

    for (uint32_t i = 0; i <= check->steps; i++) {
        /* path[0] is the start, which was replayed above.  A move with step 0 has no answer. */
        const struct action action = self->path[i].action;
        check->replaying = i;
        ring->now_us = check->method.timed ? timed_now_ms(self, self->path[i].state) * US_PER_MS
                                           : i * PROGRAM_CHECK_STEP_US;
        if (i > 0)
            replay_action(self, host, action);
        if (i > 0 && action.step != 0)
            replay_answer(self, host, self->path[i - 1].state, action);
        if (stuck && i == self->stuck)
            ring_note(ring, NOTE_REMARK, "from here on nobody can ever lead");
        if (self->loop > 0 && i == check->steps - self->loop)
            ring_note(ring, NOTE_REMARK,
                      text_temp("the next %u steps can repeat for ever", self->loop));
    }

    /* nothing is violated at any one moment, so let time pass until L1 is */
    const char *end =
        "nothing can happen any more: nothing is under way, and nobody waits for a wake";
    if (self->loop > 0)
        end = "and so on for ever";
    if (self->race)
        end = "and so on, in higher and higher terms";

    ring->now_us += STUCK_US + 1;
    if (stuck)
        ring_note(ring, NOTE_REMARK, end);
    host_close(host, 0);
    free(host);
    return true;
}
