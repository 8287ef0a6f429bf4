/* Permutes the nodes of states and of cached responses. */
#include "harness/program_model/symmetry.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"
#include "harness/model_checker/explore_config.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "runtime/threads/memory.h"

enum { PERMUTATIONS_MAX = 120 }; /* the factorial of EXPLORE_NODES_MAX */

enum table { TABLE_LOCALS, TABLE_VALUES, TABLE_SETS, TABLE_COUNT };

struct symmetry {
    int count; /* of permutations; the first is the identity */
    struct permutation {
        uint8_t to[NODES_MAX], from[NODES_MAX]; /* a node's new position, and the inverse */
        uint8_t set[1 << EXPLORE_NODES_MAX];    /* image of each set of nodes */
        int link[EXPLORE_NODES_MAX * EXPLORE_NODES_MAX]; /* a link's new offset */
    } permutation[PERMUTATIONS_MAX];
    uint32_t verified_steps;
    bool is_refuted;
    /* Computed on demand; 0: not yet. */
    uint16_t orbit[TABLE_COUNT][CACHE_IDS_MAX + 1]; /* [table][number]: the lowest of its images */
    uint16_t image[];                               /* [number][table][permutation] */
};

void symmetry_open(struct explorer *self) {
    const int nodes = self->nodes;
    REQUIRE(nodes >= NODES_MIN && nodes <= EXPLORE_NODES_MAX);

    size_t count = 1, tuples = 1;
    for (int i = 1; i <= nodes; i++) {
        count *= (size_t)i;
        tuples *= (size_t)nodes;
    }

    /* `image` needs as much space as `orbit` for each permutation. */
    struct symmetry *symmetry = xcalloc(1, sizeof *symmetry + count * sizeof symmetry->orbit);
    self->symmetry = symmetry;

    /* Enumerate all tuples of nodes in lexicographic order, and keep the permutations. */
    for (size_t tuple = 0; tuple < tuples; tuple++) {
        struct permutation p = { .to = {} };
        size_t digits = tuple;

        /* Read `tuple` as a number in base `nodes`: each digit is a node's new place. */
        for (int node = nodes - 1; node >= 0; node--, digits /= (size_t)nodes) {
            p.to[node] = (uint8_t)(digits % (size_t)nodes);
            p.from[p.to[node]] = (uint8_t)node;
            for (int set = 0; set <= NODE_SET_MASK; set++)
                p.set[set] |= (set >> node & 1) << p.to[node];
        }

        for (int i = 0; i < nodes * nodes; i++)
            p.link[i] = model_link_offset(self, p.to[i / nodes], p.to[i % nodes]);
        /* A tuple has no repetition if it maps the set of all nodes to itself. */
        if (p.set[NODE_SET_MASK] == set_all((uint8_t)nodes).bits)
            symmetry->permutation[symmetry->count++] = p;
    }
}

static uint16_t compute_image(struct explorer *self, enum table table, int p, uint16_t number);

/* Returns the cached image of a local state, JSON value or set under permutation p.  `table`
 * selects the kind of `number`. */
static inline uint16_t image_of(struct explorer *self, enum table table, int p, uint16_t number) {
    struct symmetry *symmetry = self->symmetry;
    if (number == 0)
        return 0;

    uint16_t *image = &symmetry->image[(TABLE_COUNT * number + (int)table) * symmetry->count + p];
    if (*image == 0)
        *image = compute_image(self, table, p, number);
    return *image;
}

static uint16_t compute_image(struct explorer *self, enum table table, int p, uint16_t number) {
    const uint8_t *to = self->symmetry->permutation[p].to;
    if (table == TABLE_VALUES)
        return cache_intern_value(&self->cache, self->cache.value[number], to);
    if (table == TABLE_SETS) {
        const struct value_set set = self->cache.set[number];
        const uint16_t rest = image_of(self, TABLE_SETS, p, set.rest);
        return cache_set_with(&self->cache, rest, image_of(self, TABLE_VALUES, p, set.max_value),
                              true);
    }

    struct local_state local;
    memcpy(&local, &self->cache.local[number], sizeof local);
    local.node = to[local.node];
    if (local.reported.leader != NODE_NONE)
        local.reported.leader = to[local.reported.leader];
    const uint8_t *set = self->symmetry->permutation[p].set;
    local.reported.view.voters.bits = set[local.reported.view.voters.bits];
    local.reported.view.next.bits = set[local.reported.view.next.bits];

    local.memory = image_of(self, TABLE_VALUES, p, local.memory);
    local.stored = image_of(self, TABLE_VALUES, p, local.stored);
    return cache_intern_local(&self->cache, &local);
}

/* Returns the lowest id among all images of a local state, value or set, which identifies its
 * orbit. */
static inline uint32_t orbit_of(struct explorer *self, enum table table, uint16_t number) {
    uint16_t *orbit = &self->symmetry->orbit[table][number];
    if (*orbit != 0)
        return *orbit;

    uint16_t lowest = number;
    for (int p = 0; p < self->symmetry->count; p++) {
        const uint16_t image = image_of(self, table, p, number);
        if (image < lowest)
            lowest = image;
    }

    *orbit = lowest;
    return lowest;
}

/* Returns true if outcome k of `other` is the image of outcome i of `step` under permutation p: it
 * has the renamed local state and the renamed messages, in the same order on each link. */
static bool is_image(struct explorer *self, int p, const struct cached_step *step, uint32_t i,
                     const struct cached_step *other, uint32_t k) {
    const struct step_outcome *outcome = &step->outcome[i];
    uint64_t unmatched = other->outcome[k].done_mask;
    if (outcome->send_count != other->outcome[k].send_count)
        return false;
    if (image_of(self, TABLE_LOCALS, p, outcome->local) != other->outcome[k].local)
        return false;

    for (const struct step_send *send = step->send; send < step->send + step->send_count; send++) {
        if ((outcome->done_mask >> send->bit & 1) == 0)
            continue;

        const uint8_t to = self->symmetry->permutation[p].to[send->to];
        const struct step_send *match = other->send, *end = match + other->send_count;
        while (match < end && (match->to != to || (unmatched >> match->bit & 1) == 0))
            match++;
        if (match == end || match->body != image_of(self, TABLE_VALUES, p, send->body))
            return false;

        unmatched &= ~(UINT64_C(1) << match->bit);
    }

    return true;
}

/* Queries step `number` with its local state and input permuted by p.  Returns true if the response
 * is the image of the original response. */
static bool is_symmetric_step(struct explorer *self, int p, uint32_t number) {
    struct cache *cache = &self->cache;
    const uint16_t local = image_of(self, TABLE_LOCALS, p, cache->step[number].local);
    uint32_t input = cache->step[number].input;
    /* Only a message has names in it. */
    if (input < INPUT_WAKE) {
        const uint32_t from = self->symmetry->permutation[p].to[input >> 16];
        input = from << 16 | image_of(self, TABLE_VALUES, p, (uint16_t)input);
    }

    /* The permuted input may be unreachable, so an invalid response refutes symmetry but is not a
     * violation. */
    const struct node_query query = { local, cache->step[number].now_ms, input };
    const uint32_t image = cache->err == ERR_NONE ? cache_step(cache, query, QUERY_SPECULATIVE) : 0;
    if (image == 0)
        return false;

    const struct cached_step *step = &cache->step[number], *other = &cache->step[image];
    if (other->is_invalid || other->outcome_count != step->outcome_count)
        return false;
    if (other->term_decreases != step->term_decreases)
        return false;
    if (other->is_leader != step->is_leader || other->reports_leading != step->reports_leading)
        return false;
    if (self->now_offset != 0 &&
        (other->wake_ms != step->wake_ms || other->lease_ms != step->lease_ms))
        return false;

    /* Renaming may reorder the lines of the response, and thus the outcomes. */
    for (uint32_t i = 0; i < step->outcome_count; i++) {
        uint32_t k = 0;
        while (k < other->outcome_count && !is_image(self, p, step, i, other, k))
            k++;
        if (k == other->outcome_count)
            return false;
    }

    return true;
}

bool symmetry_verify(struct explorer *self) {
    struct symmetry *symmetry = self->symmetry;
    while (symmetry->verified_steps < self->cache.step_count && !symmetry->is_refuted) {
        if (self->cache.step[++symmetry->verified_steps].is_invalid)
            continue;
        for (int p = 1; p < symmetry->count && !symmetry->is_refuted; p++)
            symmetry->is_refuted = !is_symmetric_step(self, p, symmetry->verified_steps);
    }

    return !symmetry->is_refuted;
}

void symmetry_apply(struct explorer *self, int p, const uint16_t *state, uint16_t *out) {
    const struct permutation *permutation = &self->symmetry->permutation[p];
    const uint8_t *set = permutation->set;
    const int nodes = self->nodes, channel = self->link_capacity, links = self->links_offset;
    for (int i = 0; i < nodes; i++)
        out[permutation->to[i]] = image_of(self, TABLE_LOCALS, p, state[i]);

    /* The other per-node parts.  The slow-link entries are sets of nodes. */
    for (int part = nodes; part < self->budget_offset; part += nodes) {
        for (int i = 0; i < nodes; i++)
            out[part + permutation->to[i]] =
                part == self->slow_offset ? set[state[part + i]] : state[part + i];
    }

    for (int i = self->budget_offset; i < self->terms_offset; i++)
        out[i] = state[i];
    for (int i = self->terms_offset; i < links; i++) {
        const unsigned sets = state[i];
        out[i] = set[sets & NODE_SET_MASK];
        if (sets <= NODE_SET_MASK)
            continue;
        out[i] |= set[sets >> MAY_HAVE_LED_SHIFT & NODE_SET_MASK] << MAY_HAVE_LED_SHIFT;
        out[i] |= set[sets >> FOLLOWED_SHIFT] << FOLLOWED_SHIFT;
    }

    const uint16_t *link = state + links;
    const enum table table = self->check->uses_sets ? TABLE_SETS : TABLE_VALUES;
    for (int i = 0; i < nodes * nodes; i++, link += channel) {
        uint16_t *image = out + permutation->link[i];
        for (int k = 0; k < channel; k++)
            image[k] = image_of(self, table, p, link[k]);
    }
}

int symmetry_canonicalize(struct explorer *self, const uint16_t *state, uint16_t *out) {
    /* Sort the nodes by a name-independent hash.  On ties, choose the permutation that gives the
     * lexicographically lowest state. */
    const int nodes = self->nodes, channel = self->link_capacity;
    const uint16_t *link = state + self->links_offset;
    const enum table table = self->check->uses_sets ? TABLE_SETS : TABLE_VALUES;
    uint32_t hash[EXPLORE_NODES_MAX];
    /* The factors are arbitrary odd numbers that mix the bits; 16 is more than a link holds. */
    for (int i = 0; i < nodes; i++)
        hash[i] = orbit_of(self, TABLE_LOCALS, state[i]) * 0x9e3779b1u;

    for (int from = 0; from < nodes; from++) {
        for (int to = 0; to < nodes; to++, link += channel) {
            for (int i = 0; i < channel && link[i] != 0; i++) {
                const uint32_t message = orbit_of(self, table, link[i]) * 16u + (uint32_t)i;
                hash[from] += message * 0x85ebca6bu;
                hash[to] += message * 0xc2b2ae35u;
            }
        }
    }

    uint16_t other[STATE_LENGTH_MAX];
    int chosen = -1;
    for (int p = 0; p < self->symmetry->count; p++) {
        const uint8_t *from = self->symmetry->permutation[p].from;
        int sorted = 1, at = 0;
        while (sorted < nodes && hash[from[sorted - 1]] <= hash[from[sorted]])
            sorted++;
        if (sorted < nodes)
            continue;

        symmetry_apply(self, p, state, chosen < 0 ? out : other);
        if (chosen >= 0) {
            /* NOLINTBEGIN(clang-analyzer-core.UndefinedBinaryOperatorResult): all is filled in */
            while (at < self->state_length && other[at] == out[at])
                at++;
            if (at == self->state_length || other[at] > out[at])
                continue;
            /* NOLINTEND(clang-analyzer-core.UndefinedBinaryOperatorResult) */
            memcpy(out, other, (size_t)self->state_length * sizeof *other);
        }

        chosen = p;
    }

    return chosen;
}

void symmetry_precompute_local(struct explorer *self, uint16_t local) {
    (void)orbit_of(self, TABLE_LOCALS, local);
}

void symmetry_precompute_values(struct explorer *self) {
    for (uint32_t i = 1; i <= self->cache.value_count; i++)
        (void)orbit_of(self, TABLE_VALUES, (uint16_t)i);
    for (uint32_t i = 1; i <= self->cache.set_count; i++)
        (void)orbit_of(self, TABLE_SETS, (uint16_t)i);
}
