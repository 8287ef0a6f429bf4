/* Repeats cached queries with another seed, at another time or without the `memory`, and compares
 * the responses. */
#include "harness/program_model/determinism.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/program_check.h"
#include "core/base/json.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "runtime/program/response.h"
#include "runtime/program/node_protocol.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

enum {
    RANDOM_STEPS = 100, /* in determinism_verify_memory() */
    SEED_TRIALS = 500,  /* minimum number of queries in determinism_depends_on_seed() */
};

static uint16_t local_after(const struct cache *cache, uint32_t step) {
    return cache->step[step].outcome[0].local;
}

bool determinism_depends_on_seed(struct cache *cache) {
    /* With few steps, repeat each several times: a node may use its seed only occasionally. */
    struct rng rng;
    bool same = true;
    if (cache->step_count == 0)
        return false;

    rng_init(&rng, 0);
    for (uint32_t trial = 0; (trial < cache->step_count || trial < SEED_TRIALS) && same; trial++) {
        const uint32_t number = 1 + trial % cache->step_count;
        const struct cached_step *step = &cache->step[number];
        /* Skip invalid responses, and most `init` steps, each of which needs a new process. */
        const bool is_first = step->input == INPUT_INIT + 1 && trial < cache->step_count;
        if (step->is_invalid || (step->input >= INPUT_INIT && !is_first))
            continue;

        cache->seed_override = 1 + rng_below(&rng, INT32_MAX);
        same = cache_repeat_step(cache, number, true, NULL);
    }

    cache->seed_override = 0;
    return !same;
}

bool determinism_depends_on_real_time(struct cache *cache, struct memory_gap *gap) {
    /* Sleep for a second, then repeat every wake that had no effect.  A node that tracks a deadline
     * on its own clock then responds differently. */
    bool waited = false;
    for (uint32_t i = 1; i <= cache->step_count; i++) {
        const struct cached_step *step = &cache->step[i];
        if (step->is_invalid || step->input != INPUT_WAKE || step->send_count > 0)
            continue;
        if (cache->local[local_after(cache, i)].memory != cache->local[step->local].memory)
            continue;

        if (!waited)
            (void)sys_poll(NULL, 0, NS_PER_S);
        waited = true;
        if (!cache_repeat_step(cache, i, true, gap))
            return true;
    }

    return false;
}

/* Names an input for the user, for example: "vote" from B. */
static void describe_input(const struct cache *cache, uint32_t input, struct text out) {
    if (input >= INPUT_INIT) {
        text_append(&out, "\"init\"");
        return;
    }

    const char *type = json_find(cache_input_body(cache, input), "type");
    if (type != NULL)
        json_copy_raw(type, &out);
    if (input < INPUT_WAKE)
        text_appendf(&out, " from %s",
                     program_peer_name(cache->header, (uint8_t)(input >> 16)).data);
}

/* Returns true if this is the node's first `init` step with this incarnation and stored value. */
static bool is_new_init(const struct cache *cache, uint32_t number) {
    const struct cached_step *step = &cache->step[number];
    const struct local_state *local = &cache->local[step->local];
    for (const struct cached_step *other = cache->step + 1; other < step; other++) {
        if (other->input == step->input && cache->local[other->local].node == local->node &&
            cache->local[other->local].stored == local->stored)
            return false;
    }

    return true;
}

/* Returns true if the response of a step depends on which `init` the process received, even though
 * the memory is passed.  Each attempt needs a new process, so only a few are made. */
static bool depends_on_init(struct cache *cache, uint32_t number) {
    enum { INITS_MAX = 8 };
    const uint8_t node = cache->local[cache->step[number].local].node;
    int tried = 0, same = 0;

    for (uint32_t i = 1; i <= cache->step_count && tried < INITS_MAX; i++) {
        const struct cached_step *init = &cache->step[i];
        if (init->input < INPUT_INIT || init->is_invalid || cache->local[init->local].node != node)
            continue;
        if (!is_new_init(cache, i))
            continue;

        /* Query twice to rule out a nondeterministic response. */
        (void)cache_repeat_step(cache, i, true, NULL);
        const bool is_same = cache_repeat_step(cache, number, true, NULL);
        if (is_same != cache_repeat_step(cache, number, true, NULL))
            return false;

        tried++;
        same += is_same;
    }

    return same > 0 && same < tried;
}

/* Runs `steps` on one node, passing its memory only where a step does not follow from the previous
 * one.  If `memory` is complete, the responses equal the cached ones.  Otherwise returns false and
 * fills in *gap. */
static bool verify_steps(struct cache *cache, const uint32_t *steps, size_t count,
                         struct memory_gap *gap) {
    size_t last_with_memory = 0, last = 0; /* last: the step that differs */
    for (; last < count; last++) {
        if (cache->is_cancelled != NULL && cache->is_cancelled())
            return true;

        const uint16_t local = cache->step[steps[last]].local;
        if (last > 0 && local_after(cache, steps[last - 1]) != local)
            last_with_memory = last;
        if (!cache_repeat_step(cache, steps[last], last_with_memory == last, gap))
            break;
    }

    if (last == count)
        return true;

    const struct cached_step *step = &cache->step[steps[last]];
    const struct local_state *local = &cache->local[step->local];
    gap->node = local->node;
    text_copy(gap->memory, sizeof gap->memory,
              local->memory != 0 ? cache->value[local->memory] : "");
    describe_input(cache, step->input, text_init(gap->input, sizeof gap->input));

    if (step->input < INPUT_INIT && depends_on_init(cache, steps[last])) {
        text_copy(gap->source_input, sizeof gap->source_input,
                  "\"init\": its \"life\" or \"stored\"");
        return false;
    }

    /* The missing state comes from the latest step from which the difference still reproduces.
     * Start progressively earlier, pass the memory only to the first step, and compare only the
     * last response.  Stop at an `init`, which starts a new process. */
    for (size_t first = last;
         first-- > last_with_memory && cache->step[steps[first]].input < INPUT_INIT;) {
        bool same = true;
        for (size_t i = first; i <= last; i++)
            same = cache_repeat_step(cache, steps[i], i == first, NULL);
        if (same)
            continue;

        describe_input(cache, cache->step[steps[first]].input,
                       text_init(gap->source_input, sizeof gap->source_input));
        break;
    }

    return false;
}

/* A transition tour: a sequence of steps of one node that covers all of its cached steps. */
struct transition_tour {
    uint32_t *step;
    size_t count;
    /* first[local] and next[step] link the steps that start in each local state. */
    uint32_t *first, *next;
    uint32_t *pending; /* [step]: not in the tour yet */
};

/* Returns a step from this local state that is not in the tour yet, or 0. */
static uint32_t first_pending(const struct transition_tour *tour, uint16_t local) {
    uint32_t step = tour->first[local];
    while (step != 0 && !tour->pending[step])
        step = tour->next[step];
    return step;
}

/* Appends every step of the node to the tour, in chains that are as long as possible.  Then appends
 * a random walk, because missing state may show only after many repetitions. */
static void plan_tour(const struct cache *cache, struct transition_tour *tour, uint8_t node) {
    memset(tour->first, 0, (cache->local_count + 1) * sizeof *tour->first);
    for (uint32_t i = cache->step_count; i > 0; i--) {
        const struct cached_step *step = &cache->step[i];
        if (cache->local[step->local].node != node)
            continue;
        if (step->is_invalid || step->input >= INPUT_INIT)
            continue;

        tour->next[i] = tour->first[step->local];
        tour->first[step->local] = i;
        tour->pending[i] = true;
    }

    for (uint32_t i = 1; i <= cache->step_count; i++) {
        while (tour->pending[i]) {
            /* Take a pending step from here, or a detour to one, or else jump to step i.
             * The tour is never empty: the caller has begun it with the node's `init`.  A detour
             * is followed by a pending step, so the tour grows by at most twice the number of
             * steps. */
            const uint16_t here = local_after(cache, tour->step[tour->count - 1]);
            uint32_t step = first_pending(tour, here);

            for (uint32_t via = tour->first[here]; via != 0 && step == 0; via = tour->next[via]) {
                if (first_pending(tour, local_after(cache, via)) != 0)
                    step = via;
            }

            if (step == 0)
                step = i;
            tour->step[tour->count++] = step;
            tour->pending[step] = false;
        }
    }

    struct rng rng;
    rng_init(&rng, 0);
    for (int i = 0; i < RANDOM_STEPS; i++) {
        uint32_t step = tour->first[local_after(cache, tour->step[tour->count - 1])], choices = 0;
        for (uint32_t each = step; each != 0; each = tour->next[each])
            choices++;
        if (choices == 0)
            return;

        for (uint32_t skip = rng_below(&rng, choices); skip > 0; skip--)
            step = tour->next[step];
        tour->step[tour->count++] = step;
    }
}

/* Returns false if the last step of `path` has an invalid response that does not reproduce.  A
 * timeout is not retried. */
static bool reproduces_invalid_response(struct cache *cache, const uint32_t *path, size_t length) {
    const uint32_t last = length > 0 ? path[length - 1] : 0;
    if (last == 0 || !cache->step[last].is_invalid ||
        cache->step[last].response_status == RESPONSE_TIMED_OUT)
        return true;
    return cache_repeat_step(cache, last, true, NULL);
}

bool determinism_verify_memory(struct cache *cache, const uint32_t *path, size_t length,
                               unsigned vary_flags, struct memory_gap *gap) {
    /* The longest tour has the `init`, the path, each step with a detour, and the random walk. */
    const size_t steps = cache->step_count + 1, longest = 1 + length + 2 * steps + RANDOM_STEPS;
    struct transition_tour tour = { .step = xcalloc(longest + 2 * steps + CACHE_IDS_MAX + 1,
                                                    sizeof *tour.step) };

    tour.next = tour.step + longest;
    tour.pending = tour.next + steps;
    tour.first = tour.pending + steps;

    memset(gap, 0, sizeof *gap);
    cache->vary_flags = vary_flags;
    bool same = vary_flags == 0 || reproduces_invalid_response(cache, path, length);
    for (uint8_t node = 0; node < cache->header->cluster.node_count && same; node++) {
        tour.count = 0;
        tour.step[tour.count++] = cache_first_step(cache, node);

        for (size_t i = 0; i < length; i++) {
            const struct cached_step *step = &cache->step[path[i]];
            /* Step 0 marks a move without a response, such as a loss or a plain crash. */
            if (path[i] == 0 || step->is_invalid || cache->local[step->local].node != node)
                continue;
            tour.step[tour.count++] = path[i];
        }

        plan_tour(cache, &tour, node);
        same = verify_steps(cache, tour.step, tour.count, gap);
    }

    cache->vary_flags = 0;
    free(tour.step);
    return same;
}
