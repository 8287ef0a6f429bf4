#include "program/explore_stuck.h"

#include <stdlib.h>
#include <string.h>

enum {
    ARRIVALS_MAX = 1000,  /* who still talks then will go on for ever */
    TRIED_MAX = 20,       /* states from which every continuation is tried … */
    STATES_MAX = 1 << 20, /* … and how much that may be */
    ROUNDS_MAX = 8,       /* in which each timer runs out once */
};

/* ---- one way on ------------------------------------------------------------------------- */

struct walk {
    struct world_sink sink;
    struct world *world; /* calm */
    uint16_t state[WORLD_LENGTH_MAX], fresh[WORLD_LENGTH_MAX];
    struct world_move move;
    bool moved, led;
    struct explorer *path; /* every step is added there; NULL: not */
    bool no_memory;
};

static void take(struct world_sink *sink, const struct world_move *move) {
    struct walk *self = (struct walk *)sink; /* its first member */
    if (self->moved) return;
    self->moved = true;
    self->move = *move;
}

static void walk_begin(struct walk *self, struct world *world, const uint16_t *state) {
    self->sink = (struct world_sink){ take, self->fresh };
    self->world = world;
    self->path = NULL;
    self->moved = self->led = self->no_memory = false;
    memcpy(self->state, state, world->length * sizeof *state);
}

static void add_to_path(struct walk *self) {
    struct explorer *out = self->path;
    const size_t length = self->world->length, last = out->result.length + 1;
    uint16_t *path = realloc(out->path, (last + 1) * length * sizeof *path);
    if (path != NULL) out->path = path;
    struct world_move *move = realloc(out->move, (last + 1) * sizeof *move);
    if (move != NULL) out->move = move;
    self->no_memory |= path == NULL || move == NULL;
    if (self->no_memory) return;
    memcpy(path + last * length, self->state, length * sizeof *path);
    move[last] = self->move;
    move[last].broken = PROPERTY_COUNT;
    out->result.length = (uint32_t)last;
}

/* What was expanded is done.  False: there was nothing. */
static bool go_on(struct walk *self) {
    if (!self->moved) return false;
    self->moved = false;
    self->led |= self->move.broken == PROPERTY_L1;
    memcpy(self->state, self->fresh, self->world->length * sizeof *self->state);
    if (self->path != NULL) add_to_path(self);
    return true;
}

/* All that is under way arrives, and all that comes of that. */
static void let_arrive(struct walk *self) {
    const uint8_t nodes = self->world->config->nodes;
    bool any = true;
    for (int i = 0; i < ARRIVALS_MAX && any && !self->led;) {
        any = false;
        for (uint8_t link = 0; link < nodes * nodes && !self->led; link++) {
            world_expand_link(self->world, self->state, link / nodes, link % nodes, &self->sink);
            any |= go_on(self);
            i++;
        }
    }
}

static void wake(struct walk *self, uint8_t node) {
    world_expand_node(self->world, self->state, node, &self->sink);
    if (go_on(self)) let_arrive(self);
}

static void revive_all(struct walk *self) {
    for (uint8_t node = 0; node < self->world->config->nodes && !self->led; node++) {
        if (!self->world->book->local[self->state[node]].alive) wake(self, node);
    }
}

/* A leader comes when one node alone is woken, or all in turn.  Timers that always collide prove
 * nothing. */
static bool can_lead(struct world *world, const uint16_t *state) {
    const int nodes = world->config->nodes;
    struct walk walk;
    REQUIRE(nodes > 0);
    for (int way = 0; way < 2 * nodes && world->book->err == ERR_NONE; way++) {
        walk_begin(&walk, world, state);
        revive_all(&walk);
        for (int i = 0; i < 2 * nodes && !walk.led; i++) {
            wake(&walk, (uint8_t)((way + (way < nodes ? 0 : i)) % nodes));
        }
        if (walk.led) return true;
    }
    return false;
}

/* ---- every way on --------------------------------------------------------------------------- */

static uint32_t highest_term(const struct world *world, const uint16_t *state) {
    uint32_t highest = 0;
    for (uint8_t node = 0; node < world->config->nodes; node++) {
        const uint32_t term = term_number(world->book->local[state[node]].standing.term);
        if (term != TERM_NONE && term > highest) highest = term;
    }
    return highest;
}

enum answer_kind { LEADS, NEVER_LEADS, MAY_LEAD };

static enum answer_kind try_all(struct explorer_search *search, struct world *calm,
                                const uint16_t *state) {
    struct explorer *explorer = search->explorer;
    struct explorer_search *all = calloc(1, sizeof *all); /* large */
    const struct explored result = explorer->result;
    const struct world world = explorer->world;
    struct explorer_limits limits = *search->limits;
    enum answer_kind answer = MAY_LEAD;
    if (all == NULL) return MAY_LEAD;
    if (limits.states_max > STATES_MAX) limits.states_max = STATES_MAX;
    calm->calm_terms = highest_term(calm, state) + STUCK_TERMS;
    explorer->world = *calm;
    explorer->result = (struct explored){ .broken = PROPERTY_COUNT };
    if (explorer_search_open(all, explorer, &limits, NULL)) {
        explorer_search_from(all, state);
        if (explorer->result.broken == PROPERTY_L1) answer = LEADS;
        else if (explorer->result.limit == LIMIT_NONE && !atomic_load(&all->no_memory))
            answer = NEVER_LEADS;
    }
    explorer_search_close(all);
    free(all);
    explorer->world = world;
    explorer->result = result;
    calm->calm_terms = UINT32_MAX;
    return answer;
}

/* ---- all states ----------------------------------------------------------------------------- */

struct suspect {
    uint32_t depth, number;
    uint64_t fingerprint, locals; /* of the state, and of how its nodes stand */
    const uint16_t *state;
};

static int compare(const void *a, const void *b) {
    const struct suspect *one = a, *other = b;
    if (one->depth != other->depth) return one->depth < other->depth ? -1 : 1;
    return (one->fingerprint > other->fingerprint) - (one->fingerprint < other->fingerprint);
}

static uint32_t depth_of(const struct store *store, uint32_t number) {
    uint32_t depth = 0;
    for (; store_entry(store, number)->parent != STATE_NONE; depth++) {
        number = store_entry(store, number)->parent;
    }
    return depth;
}

/* Who never asks for a wake cannot notice that something was lost. */
static bool has_timers(const struct book *book) {
    bool any = false;
    for (uint32_t i = 1; i < book->locals.count; i++) any |= book->local[i].waits;
    return any;
}

/* Those from which a leader does not come at once; how nodes stand decides, and that is tried once.
 * False: no memory. */
static bool find_suspects(struct explorer_search *search, struct world *calm, struct suspect **out,
                          size_t *count) {
    const uint64_t no_room = calm->no_room;
    struct index tried = { .entry = NULL };
    const size_t locals = calm->config->nodes * sizeof(uint16_t);
    const bool timers = has_timers(calm->book);
    bool room = true;
    for (int job = 0; job < search->jobs; job++) {
        const struct level *quiet = explorer_search_quiet(search, job);
        for (size_t i = 0; i < quiet->count && room && calm->book->err == ERR_NONE; i++) {
            const uint16_t *state = quiet->state + i * search->length;
            const uint64_t key = pack_fingerprint((const uint8_t *)state, locals);
            if (state[calm->full] != 0 || (!timers && world_faults(calm, state) > 0)) continue;
            uint32_t known = index_find(&tried, key);
            if (known == 0) {
                room = index_reserve(&tried);
                calm->no_room = no_room;
                /* what was lost for want of room may have made a leader */
                known = can_lead(calm, state) || calm->no_room > no_room ? 1 : 2;
                if (room) index_put(&tried, key, known);
            }
            if (known == 1 || !room) continue;
            struct suspect *more = realloc(*out, (*count + 1) * sizeof **out);
            room = more != NULL;
            if (!room) continue;
            *out = more;
            more[(*count)++] = (struct suspect){
                .depth = depth_of(&search->store, quiet->number[i]),
                .number = quiet->number[i],
                .fingerprint = explorer_search_fingerprint(search, state),
                .locals = key,
                .state = state,
            };
        }
    }
    index_free(&tried);
    return room && calm->book->err == ERR_NONE;
}

bool stuck_find(struct explorer_search *search, struct stuck *out) {
    struct world calm = search->explorer->world;
    struct suspect *suspect = NULL;
    size_t count = 0;
    calm.calm = calm.asks = true;
    calm.calm_terms = UINT32_MAX;
    *out = (struct stuck){ .state = STATE_NONE };
    struct index tried = { .entry = NULL };
    int tries = 0;
    bool found = find_suspects(search, &calm, &suspect, &count);
    if (count > 0) qsort(suspect, count, sizeof *suspect, compare);
    for (size_t i = 0; i < count && found && out->state == STATE_NONE; i++) {
        if (index_find(&tried, suspect[i].locals) != 0) continue;
        found = index_reserve(&tried);
        if (found) index_put(&tried, suspect[i].locals, 1);
        const enum answer_kind answer =
            tries++ < TRIED_MAX ? try_all(search, &calm, suspect[i].state) : MAY_LEAD;
        if (answer == NEVER_LEADS) out->state = suspect[i].number;
        out->unsure |= answer == MAY_LEAD;
    }
    index_free(&tried);
    free(suspect);
    return found && calm.book->err == ERR_NONE;
}

/* ---- showing it ----------------------------------------------------------------------------- */

/* So many of the last moves led from a state to the same; 0: none.  from: the first such state. */
static uint32_t find_loop(const struct explorer *explorer, uint32_t from) {
    const size_t length = explorer->world.length, last = explorer->result.length;
    for (uint32_t i = from; i < last; i++) {
        if (memcmp(explorer->path + i * length, explorer->path + last * length,
                   length * sizeof *explorer->path) == 0)
            return (uint32_t)last - i;
    }
    return 0;
}

bool stuck_show(struct explorer *explorer) {
    struct explored *result = &explorer->result;
    struct world calm = explorer->world;
    struct walk walk;
    uint32_t shown = 0;
    calm.calm = calm.asks = true;
    calm.calm_terms = UINT32_MAX;
    walk_begin(&walk, &calm, explorer->path + result->length * calm.length);
    walk.path = explorer;
    result->stuck = result->length;
    revive_all(&walk);
    const uint32_t from = result->length;
    for (int round = 0; round < ROUNDS_MAX && !walk.no_memory; round++) {
        const uint32_t before = result->length;
        for (uint8_t node = 0; node < calm.config->nodes; node++) wake(&walk, node);
        if (result->length == before) return true; /* nothing can happen any more */
        result->loop = find_loop(explorer, from);
        if (result->loop > 0) return true;
        if (round == 0) shown = result->length;
    }
    result->length = shown;
    result->race = true;
    return !walk.no_memory;
}
