#include "program/explore_search.h"

#include <stdlib.h>
#include <string.h>

enum {
    QUEUE = 32, /* states on their way into the store: so long does memory take */
    HALF = QUEUE / 2,
    SLOTS = 1 << 18,
    CHUNK = 1024,         /* states that a thread takes at a time */
    SHARED = 8 * CHUNK,   /* a smaller level is not worth a thread */
    SUCCESSORS = 1 << 15, /* more than any state has */
};

struct search_worker {
    struct world_sink sink; /* successors come in here */
    struct explorer_search *search;
    struct world world; /* counts for itself */
    struct store_share share;
    struct level found, late; /* of the next level; of this one, for later */
    struct level quiet;       /* all in which nobody leads, and no message is under way */
    uint64_t states, transitions;
    uint32_t parent;
    uint32_t first, end; /* of the queue, modulo its length */
    uint16_t *queued;    /* QUEUE + 1 states; the last one is where moves are made */
    struct store_entry entry[QUEUE];
    pthread_t thread;
};

/* ---- levels ----------------------------------------------------------------------------- */

static bool level_add(struct explorer_search *self, struct level *level, const uint16_t *state,
                      uint32_t number) {
    const size_t length = self->length;
    if (level->count == level->room) {
        const size_t more = level->room + CHUNK, room = level->room + more;
        uint16_t *states = realloc(level->state, room * length * sizeof *states);
        if (states != NULL) level->state = states;
        uint32_t *numbers = realloc(level->number, room * sizeof *numbers);
        if (numbers != NULL) level->number = numbers;
        if (states == NULL || numbers == NULL) return false;
        level->room = room;
        atomic_fetch_add(&self->level_bytes, more * (length * sizeof *states + sizeof *numbers));
    }
    memcpy(level->state + level->count * length, state, length * sizeof *state);
    level->number[level->count++] = number;
    return true;
}

static void level_free(struct level *self) {
    free(self->state);
    free(self->number);
}

/* What was found becomes what is expanded.  Returns how much it is. */
static size_t begin_level(struct explorer_search *self, bool late) {
    size_t count = 0;
    for (int i = 0; i < self->jobs; i++) {
        struct level *found = late ? &self->worker[i].late : &self->worker[i].found;
        const struct level done = self->level[i];
        self->level[i] = *found;
        *found = done;
        found->count = 0;
        count += self->level[i].count;
    }
    self->at_level = 0;
    self->at = 0;
    return count;
}

struct chunk {
    const struct level *level;
    size_t from, end;
};

static bool take_chunk(struct explorer_search *self, struct chunk *out) {
    bool taken = false;
    if (atomic_load(&self->stop) || atomic_load(&self->crowded)) return false;
    pthread_mutex_lock(&self->lock);
    while (self->at_level < self->jobs && self->at == self->level[self->at_level].count) {
        self->at_level++;
        self->at = 0;
    }
    if (self->at_level < self->jobs) {
        *out = (struct chunk){ .level = &self->level[self->at_level], .from = self->at };
        const size_t left = out->level->count - self->at;
        self->at += left < CHUNK ? left : CHUNK;
        out->end = self->at;
        taken = true;
    }
    pthread_mutex_unlock(&self->lock);
    return taken;
}

/* ---- one state more ---------------------------------------------------------------------- */

static void note_no_memory(struct explorer_search *self) {
    atomic_store(&self->no_memory, true);
    atomic_store(&self->stop, true);
}

static void insert(struct search_worker *self) {
    struct explorer_search *search = self->search;
    const uint32_t at = self->first++ % QUEUE;
    uint32_t number;
    const enum store_answer answer =
        store_insert(&search->store, &self->share, &self->entry[at], NULL, 0, &number);
    if (answer == STORE_SEEN) return;
    self->states++;
    const uint16_t *state = self->queued + at * search->length;
    const struct world *world = &self->world;
    const bool quiet = answer != STORE_NO_MEMORY && world_is_quiet(world, state) &&
                       !world_has_leader(world, state);
    if (answer == STORE_NO_MEMORY || !level_add(search, &self->found, state, number) ||
        (quiet && !level_add(search, &self->quiet, state, number))) {
        note_no_memory(search);
    }
}

uint64_t explorer_search_fingerprint(const struct explorer_search *self, const uint16_t *state) {
    return pack_fingerprint((const uint8_t *)state, self->length * sizeof *state);
}

static void enqueue(struct search_worker *self, const uint16_t *state) {
    struct explorer_search *search = self->search;
    const uint32_t at = self->end++ % QUEUE;
    uint16_t *queued = self->queued + at * search->length;
    if (search->alike != NULL) (void)alike_choose(search->alike, state, queued);
    else memcpy(queued, state, search->length * sizeof *state);
    self->entry[at] =
        (struct store_entry){ .fingerprint = explorer_search_fingerprint(search, queued),
                              .parent = self->parent };
    store_prefetch(&search->store, self->entry[at].fingerprint);
    if (self->end - self->first > HALF) {
        store_prefetch_entry(&search->store, self->entry[(self->end - HALF) % QUEUE].fingerprint);
    }
    if (self->end - self->first == QUEUE) insert(self);
}

/* Of all violations in a level the same one is told, however many threads find them: the first
 * property, with the fewest faults, in the state with the lowest fingerprint. */
static void accuse(struct explorer_search *self, uint8_t broken, int faults, uint32_t guilty) {
    const uint64_t fingerprint = store_entry(&self->store, guilty)->fingerprint;
    pthread_mutex_lock(&self->lock);
    bool better = broken < self->broken;
    if (broken == self->broken) {
        better = faults != self->faults
                     ? faults < self->faults
                     : fingerprint < store_entry(&self->store, self->guilty)->fingerprint;
    }
    if (better) {
        self->broken = broken;
        self->faults = faults;
        self->guilty = guilty;
    }
    pthread_mutex_unlock(&self->lock);
    if (self->explorer->world.calm) atomic_store(&self->stop, true); /* one leader is enough */
}

static void take(struct world_sink *sink, const struct world_move *move) {
    struct search_worker *self = (struct search_worker *)sink; /* its first member */
    self->transitions++;
    if (move->broken == PROPERTY_COUNT) enqueue(self, sink->fresh);
    else accuse(self->search, move->broken, world_faults(&self->world, sink->fresh), self->parent);
}

/* ---- limits -------------------------------------------------------------------------------- */

static size_t bytes_used(const struct explorer_search *self) {
    return atomic_load(&self->store.bytes) + atomic_load(&self->level_bytes) +
           book_bytes(&self->explorer->book);
}

static void tell_progress(struct search_worker *self) {
    struct search_progress *progress = &self->search->progress;
    atomic_fetch_add(&progress->states, self->states);
    atomic_fetch_add(&progress->transitions, self->transitions);
    self->states = self->transitions = 0;
}

/* Now and then, on the calling thread. */
static void look_round(struct explorer_search *self) {
    const struct explorer_limits *limits = self->limits;
    struct explored *result = &self->explorer->result;
    const size_t bytes = bytes_used(self);
    if (bytes > result->bytes) result->bytes = bytes;
    if (limits->tick != NULL) limits->tick(&self->progress);
    if (atomic_load(&self->progress.states) > limits->states_max) result->limit = LIMIT_STATES;
    if (bytes > limits->memory_max) result->limit = LIMIT_MEMORY;
    if (limits->interrupted != NULL && limits->interrupted()) result->limit = LIMIT_INTERRUPT;
    if (result->limit != LIMIT_NONE) atomic_store(&self->stop, true);
}

/* ---- one level ------------------------------------------------------------------------------ */

/* Alone: programs are asked. */
static void expand_in_order(struct explorer_search *self) {
    struct search_worker *worker = self->worker;
    struct chunk chunk;
    worker->world.asks = true;
    while (take_chunk(self, &chunk)) {
        for (size_t i = chunk.from; i < chunk.end && !atomic_load(&self->stop); i++) {
            if (!store_has_room(&self->store, SUCCESSORS) && !store_grow(&self->store)) {
                note_no_memory(self);
                break;
            }
            worker->parent = chunk.level->number[i];
            world_expand(&worker->world, chunk.level->state + i * self->length, &worker->sink);
            const bool alike = self->alike == NULL || alike_check(self->alike);
            if (!alike || self->explorer->book.err != ERR_NONE) atomic_store(&self->stop, true);
        }
        tell_progress(worker);
        look_round(self);
    }
    while (worker->first != worker->end && !atomic_load(&self->stop)) insert(worker);
}

static void leave_for_later(struct search_worker *self, const struct chunk *chunk, size_t i) {
    struct explorer_search *search = self->search;
    const struct level *level = chunk->level;
    const uint16_t *state = level->state + i * search->length;
    if (!level_add(search, &self->late, state, level->number[i])) note_no_memory(search);
}

/* Beside others: nothing is written but into the store. */
static void expand_beside(struct search_worker *self) {
    struct explorer_search *search = self->search;
    const uint64_t room = (uint64_t)search->jobs * SUCCESSORS;
    struct chunk chunk;
    self->world.asks = false;
    while (take_chunk(search, &chunk)) {
        for (size_t i = chunk.from; i < chunk.end && !atomic_load(&search->stop); i++) {
            const struct world before = self->world;
            const uint64_t transitions = self->transitions;
            if (store_has_room(&search->store, room)) {
                self->parent = chunk.level->number[i];
                world_expand(&self->world, chunk.level->state + i * search->length, &self->sink);
                if (!self->world.unknown) continue;
            } else {
                atomic_store(&search->crowded, true);
            }
            self->world = before;
            self->transitions = transitions;
            leave_for_later(self, &chunk, i);
        }
        tell_progress(self);
        if (self == search->worker) look_round(search);
    }
    while (self->first != self->end && !atomic_load(&search->stop)) insert(self);
}

static void *work(void *argument) {
    expand_beside(argument);
    return NULL;
}

static void expand_together(struct explorer_search *self) {
    int threads = 1;
    while (threads < self->jobs) {
        struct search_worker *worker = &self->worker[threads];
        if (pthread_create(&worker->thread, NULL, work, worker) != 0) break; /* fewer do as well */
        threads++;
    }
    expand_beside(self->worker);
    for (int i = 1; i < threads; i++) ENSURE(pthread_join(self->worker[i].thread, NULL) == 0);
    if (!atomic_exchange(&self->crowded, false)) return;
    if (!store_grow(&self->store)) note_no_memory(self);
}

static bool is_done(const struct explorer_search *self) {
    return self->at_level == self->jobs || atomic_load(&self->stop);
}

/* Everything that several threads may look up.  Who is like a dead node is dead, too. */
static bool look_up_all(struct explorer_search *self) {
    struct book *book = &self->explorer->book;
    if (self->alike == NULL) return book_complete(book);
    return book_complete(book) && alike_complete(self->alike) && book_complete(book);
}

static void expand_level(struct explorer_search *self, size_t count) {
    if (self->jobs > 1 && count >= SHARED) {
        if (!look_up_all(self)) atomic_store(&self->stop, true);
        while (!is_done(self)) expand_together(self);
        (void)begin_level(self, true);
    }
    expand_in_order(self);
}

/* ---- the search ------------------------------------------------------------------------------ */

void explorer_search_from(struct explorer_search *self, const uint16_t *start) {
    struct explored *result = &self->explorer->result;
    struct search_worker *first = self->worker;
    first->parent = STATE_NONE;
    enqueue(first, start);
    insert(first);
    for (size_t count; !atomic_load(&self->stop) && self->broken == PROPERTY_COUNT &&
                       (count = begin_level(self, false)) > 0;) {
        atomic_store(&self->progress.depth, result->depth++);
        expand_level(self, count);
    }
    if (result->depth > 0) result->depth--; /* the start has none */
    for (int i = 0; i < self->jobs; i++) {
        struct search_worker *worker = &self->worker[i];
        tell_progress(worker);
        result->beyond_terms += worker->world.beyond_terms;
        result->full += worker->world.no_room;
        result->led |= worker->world.led_ever;
    }
    result->states = atomic_load(&self->progress.states);
    result->transitions = atomic_load(&self->progress.transitions);
    result->broken = self->broken;
}

const struct level *explorer_search_quiet(const struct explorer_search *self, int job) {
    return &self->worker[job].quiet;
}

bool explorer_search_open(struct explorer_search *self, struct explorer *explorer,
                          const struct explorer_limits *limits, struct alike *alike) {
    memset(self, 0, sizeof *self);
    self->explorer = explorer;
    self->limits = limits;
    self->alike = alike;
    self->length = explorer->world.length;
    self->broken = PROPERTY_COUNT;
    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    self->worker = calloc((size_t)limits->jobs, sizeof *self->worker);
    self->level = calloc((size_t)limits->jobs, sizeof *self->level);
    if (self->worker == NULL || self->level == NULL) return false;
    for (; self->jobs < limits->jobs; self->jobs++) {
        struct search_worker *worker = &self->worker[self->jobs];
        worker->queued = calloc((QUEUE + 1) * self->length, sizeof *worker->queued);
        if (worker->queued == NULL) return false;
        worker->sink = (struct world_sink){ take, worker->queued + QUEUE * self->length };
        worker->search = self;
        worker->world = explorer->world;
    }
    return store_open(&self->store, SLOTS, false);
}

void explorer_search_close(struct explorer_search *self) {
    store_close(&self->store);
    for (int i = 0; i < self->jobs; i++) {
        level_free(&self->worker[i].found);
        level_free(&self->worker[i].late);
        level_free(&self->worker[i].quiet);
        level_free(&self->level[i]);
        free(self->worker[i].queued);
    }
    free(self->worker);
    free(self->level);
    (void)pthread_mutex_destroy(&self->lock);
}
