#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "explore/expand.h"
#include "explore/search_liveness.h"

enum {
    BLOCK_BYTES = 1 << 16,
    SLOTS_DEFAULT = 1 << 18,
    QUEUE_LENGTH = 32,
    ASK_EVERY = 4096, /* states between two looks at limits, signals and the progress shown */
};

/* Packed states of one level: { number, bytes } and the bytes, one after the other. */
struct block {
    struct block *next;
    uint32_t used, done; /* bytes: written, and expanded already */
    uint8_t at[BLOCK_BYTES];
};
struct packed_state {
    uint32_t number, bytes;
};

/* A state on its way into the store. */
struct queued {
    struct store_entry entry;
    bool edge; /* fault-free, from entry.parent: for liveness */
    uint8_t ticks;
    uint32_t bytes;
    uint8_t at[PACK_BYTES_MAX];
};

struct search_thread {
    struct search *search;
    struct expander expander;
    uint32_t queue_first, queue_end; /* modulo the length */
    struct queued queue[QUEUE_LENGTH];
    struct store_share share;
    struct graph_edges edges;
    struct block *found; /* states of the next level */
    uint64_t states, transitions, beyond_terms, beyond_flights;
    uint64_t shown; /* transitions added to the progress */
    uint32_t asked;
};

struct search {
    const struct explore_config *config;
    const struct search_options *options;
    struct store store;
    struct search_thread *thread;
    int jobs;
    size_t bytes_most;
    pthread_mutex_t lock; /* of what follows, to `guilty` */
    struct block *level;  /* blocks of this level that no thread has taken */
    struct block *spare;
    size_t block_bytes;
    bool violated;
    struct violation violation;
    struct {
        uint32_t parent; /* STATE_NONE: the start state itself */
        uint8_t move;
        uint64_t start;
    } guilty;
    atomic_bool stop;  /* a violation, or a limit */
    atomic_bool full;  /* the store must grow before anybody goes on */
    _Atomic int limit; /* enum search_limit */
};

const char *search_limit_name(enum search_limit limit) {
    static const char *const names[] = {
#define X(symbol, name) [LIMIT_##symbol] = name,
        SEARCH_LIMITS(X)
#undef X
    };
    REQUIRE(limit < LIMIT_COUNT);
    return names[limit];
}

static void hit_limit(struct search *self, enum search_limit limit) {
    int none = LIMIT_NONE;
    atomic_compare_exchange_strong(&self->limit, &none, limit);
    atomic_store(&self->stop, true);
}

/* ---- memory ----------------------------------------------------------------------- */

static size_t bytes_used(struct search *self) {
    size_t bytes = atomic_load(&self->store.bytes) + self->block_bytes;
    for (int i = 0; i < self->jobs; i++) bytes += atomic_load(&self->thread[i].edges.bytes);
    return bytes + (size_t)self->jobs * sizeof(struct search_thread);
}

static void note_bytes(struct search *self, size_t bytes) {
    if (bytes > self->bytes_most) self->bytes_most = bytes;
}

/* Can every thread insert what one more state leads to? */
static bool has_room(const struct search *self) {
    return store_has_room(&self->store, (uint64_t)self->jobs * 2 * MOVES_MAX);
}

/* While no thread runs. */
static void grow(struct search *self) {
    /* both tables exist for a moment */
    const size_t peak = bytes_used(self) + self->store.slots * 3 / 2 * sizeof(uint64_t);
    if (peak > self->options->memory_max || !store_grow(&self->store)) {
        hit_limit(self, LIMIT_MEMORY);
    }
    note_bytes(self, peak);
}

static struct block *block_new(struct search *self) {
    pthread_mutex_lock(&self->lock);
    struct block *block = self->spare;
    if (block != NULL) self->spare = block->next;
    else self->block_bytes += sizeof *block;
    pthread_mutex_unlock(&self->lock);
    if (block == NULL) block = malloc(sizeof *block);
    if (block != NULL) block->used = block->done = 0;
    return block;
}

static void blocks_free(struct block *block) {
    while (block != NULL) {
        struct block *next = block->next;
        free(block);
        block = next;
    }
}

/* ---- one state -------------------------------------------------------------------------- */

/* Into the next level; false when memory ran out. */
static bool remember(struct search_thread *self, uint32_t number, const struct queued *state) {
    const struct packed_state packed = { .number = number, .bytes = state->bytes };
    if (self->found == NULL || self->found->used + sizeof packed + state->bytes > BLOCK_BYTES) {
        struct block *block = block_new(self->search);
        if (block == NULL) return false;
        block->next = self->found;
        self->found = block;
    }
    struct block *block = self->found;
    memcpy(block->at + block->used, &packed, sizeof packed);
    memcpy(block->at + block->used + sizeof packed, state->at, state->bytes);
    block->used += (uint32_t)sizeof packed + state->bytes;
    return true;
}

static void insert_oldest(struct search_thread *self) {
    struct search *search = self->search;
    const struct queued *state = &self->queue[self->queue_first++ % QUEUE_LENGTH];
    uint32_t number;
    const enum store_answer answer =
        store_insert(&search->store, &self->share, &state->entry, state->at, state->bytes, &number);
    bool room = answer != STORE_NO_MEMORY;
    if (answer == STORE_NEW) {
        self->states++;
        room = remember(self, number, state);
    }
    if (room && state->edge) {
        room = graph_edges_add(&self->edges, state->entry.parent, number, state->ticks);
    }
    if (room) return;
    hit_limit(search, LIMIT_MEMORY);
    self->queue_first = self->queue_end;
}

static void insert_all(struct search_thread *self) {
    while (self->queue_first != self->queue_end) insert_oldest(self);
}

/* The store is larger than any cache.  So a state waits here while its slot, then its entry are
 * fetched, and others are computed.  First in, first out: states are numbered as if none waited. */
static void insert(struct search_thread *self, uint32_t parent, const struct successor *next,
                   uint8_t flags) {
    const struct search *search = self->search;
    if (self->queue_end - self->queue_first == QUEUE_LENGTH) insert_oldest(self);
    struct queued *queued = &self->queue[self->queue_end++ % QUEUE_LENGTH];
    queued->entry = (struct store_entry){ .fingerprint = next->fingerprint,
                                          .parent = parent,
                                          .move = next->move,
                                          .flags = next->flags | flags,
                                          .bound_ticks = next->bound_ticks };
    queued->edge = search->options->liveness && flags == 0 && !next->fault;
    queued->ticks = next->ticks;
    queued->bytes = next->bytes;
    memcpy(queued->at, self->expander.room + next->offset, next->bytes);
    store_prefetch(&search->store, next->fingerprint);
    if (self->queue_end - self->queue_first < QUEUE_LENGTH / 2) return;
    const uint32_t half = self->queue_end - QUEUE_LENGTH / 2;
    store_prefetch_entry(&search->store, self->queue[half % QUEUE_LENGTH].entry.fingerprint);
}

static void accuse(struct search_thread *self, uint32_t parent, uint64_t start) {
    struct search *search = self->search;
    insert_all(self);
    pthread_mutex_lock(&search->lock);
    if (!search->violated) {
        search->violated = true;
        search->violation = self->expander.violation;
        search->guilty.parent = parent;
        search->guilty.move = self->expander.guilty;
        search->guilty.start = start;
    }
    pthread_mutex_unlock(&search->lock);
    atomic_store(&search->stop, true);
}

static void expand_one(struct search_thread *self, uint32_t number, const uint8_t *at,
                       size_t bytes) {
    struct expander *expander = &self->expander;
    expand_packed(expander, at, bytes);
    self->transitions += (uint64_t)expander->count + expander->violated;
    for (int i = 0; i < expander->count; i++) {
        const struct successor *next = &expander->next[i];
        if (next->bytes > 0) {
            insert(self, number, next, 0);
            continue;
        }
        if (next->overflow) self->beyond_flights++;
        else self->beyond_terms++;
        if (!next->fault) store_entry(&self->search->store, number)->flags |= STATE_LEAVES;
    }
    if (expander->violated) accuse(self, number, 0);
}

/* After each state: limits, and now and then the outside world. */
static void look_up(struct search_thread *self) {
    struct search *search = self->search;
    const struct search_options *options = search->options;
    /* a limit may be so low that one thread alone comes to it before it asks */
    if (self->states + QUEUE_LENGTH >= options->states_max) insert_all(self);
    if (self->states >= options->states_max) hit_limit(search, LIMIT_STATES);
    if (++self->asked % ASK_EVERY != 0) return;
    insert_all(self);
    if (options->interrupted != NULL && options->interrupted()) hit_limit(search, LIMIT_INTERRUPT);
    const uint64_t states = atomic_load_explicit(&search->store.used, memory_order_relaxed);
    if (states >= options->states_max) hit_limit(search, LIMIT_STATES);
    if (options->progress == NULL) return;
    atomic_store(&options->progress->states, states);
    atomic_fetch_add(&options->progress->transitions, self->transitions - self->shown);
    self->shown = self->transitions;
    if (self == &search->thread[0] && options->tick != NULL) options->tick(options->progress);
}

/* ---- one level ----------------------------------------------------------------------------- */

/* Ends early when the search stops or the store is full. */
static void expand_block(struct search_thread *self, struct block *block) {
    struct search *search = self->search;
    while (block->done < block->used && !atomic_load(&search->stop)) {
        struct packed_state packed;
        if (!has_room(search)) atomic_store(&search->full, true);
        if (atomic_load_explicit(&search->full, memory_order_relaxed)) break;
        memcpy(&packed, block->at + block->done, sizeof packed);
        expand_one(self, packed.number, block->at + block->done + sizeof packed, packed.bytes);
        block->done += (uint32_t)sizeof packed + packed.bytes;
        look_up(self);
    }
    insert_all(self);
}

static void *work(void *argument) {
    struct search_thread *self = argument;
    struct search *search = self->search;
    pthread_mutex_lock(&search->lock);
    while (search->level != NULL && !atomic_load(&search->stop) && !atomic_load(&search->full)) {
        struct block *block = search->level;
        search->level = block->next;
        if (bytes_used(search) > search->options->memory_max) hit_limit(search, LIMIT_MEMORY);
        pthread_mutex_unlock(&search->lock);
        expand_block(self, block);
        pthread_mutex_lock(&search->lock);
        struct block **list = block->done < block->used ? &search->level : &search->spare;
        block->next = *list;
        *list = block;
    }
    pthread_mutex_unlock(&search->lock);
    return NULL;
}

/* What all threads have found is the next level, oldest first; false when that is nothing. */
static bool next_level(struct search *self) {
    for (int i = 0; i < self->jobs; i++) {
        struct block *found = self->thread[i].found;
        while (found != NULL) {
            struct block *next = found->next;
            found->next = self->level;
            self->level = found;
            found = next;
        }
        self->thread[i].found = NULL;
    }
    note_bytes(self, bytes_used(self));
    return self->level != NULL;
}

static enum err run_threads(struct search *self) {
    pthread_t thread[SEARCH_JOBS_MAX];
    int started = 1; /* the first is the caller's */
    while (started < self->jobs &&
           pthread_create(&thread[started], NULL, work, &self->thread[started]) == 0) {
        started++;
    }
    if (started < self->jobs) atomic_store(&self->stop, true);
    work(&self->thread[0]);
    for (int i = 1; i < started; i++) pthread_join(thread[i], NULL);
    return started < self->jobs ? ERR_NO_THREAD : ERR_NONE;
}

static enum err run_level(struct search *self) {
    enum err err = ERR_NONE;
    while (self->level != NULL && !atomic_load(&self->stop)) {
        atomic_store(&self->full, false);
        err = run_threads(self);
        if (atomic_load(&self->full) && !atomic_load(&self->stop)) grow(self);
    }
    return err;
}

/* ---- beginning and end ----------------------------------------------------------------------- */

static void insert_starts(struct search *self, struct search_result *out) {
    struct search_thread *thread = &self->thread[0];
    out->starts = start_count(self->config);
    REQUIRE(out->starts < STATE_NONE);
    for (uint64_t i = 0; i < out->starts && !atomic_load(&self->stop); i++) {
        if (!has_room(self)) {
            insert_all(thread);
            grow(self);
        }
        expand_start(&thread->expander, i);
        const struct successor *start = &thread->expander.next[0];
        if (thread->expander.violated) accuse(thread, STATE_NONE, i);
        else if (start->bytes > 0) insert(thread, (uint32_t)i, start, STATE_START);
        look_up(thread);
    }
    insert_all(thread);
}

static void add_up(const struct search *self, struct search_result *out) {
    for (int i = 0; i < self->jobs; i++) {
        const struct search_thread *thread = &self->thread[i];
        out->states += thread->states;
        out->transitions += thread->transitions;
        out->beyond_terms += thread->beyond_terms;
        out->beyond_flights += thread->beyond_flights;
        out->edges += thread->edges.count;
    }
}

static void judge_liveness(struct search *self, struct search_result *out) {
    struct graph_edges all[SEARCH_JOBS_MAX];
    struct graph_answer answer;
    const size_t bytes = bytes_used(self) + graph_bytes(store_numbers(&self->store), out->edges);
    for (int i = 0; i < self->jobs; i++) all[i] = self->thread[i].edges;
    /* the full range of terms is not meant as a bound: to leave it without a fault is a race */
    const bool race = self->config->terms == TERMS_MAX;
    if (bytes > self->options->memory_max ||
        !graph_judge(&self->store, all, self->jobs, race, &answer)) {
        hit_limit(self, LIMIT_MEMORY);
        return;
    }
    note_bytes(self, bytes);
    out->judged_liveness = true;
    out->owed = answer.owed;
    out->unsure = answer.unsure;
    out->unowed = answer.unowed;
    out->weakly_owed = answer.weak;
    out->recovery_ticks_max = answer.ticks_max;
    if (answer.worst != STATE_NONE) {
        out->bound_ticks = store_entry(&self->store, answer.worst)->bound_ticks;
    }
    if (answer.livelock || answer.late) {
        out->violated = true;
        path_livelock(&self->store, &self->thread[0].expander, &answer, out);
    }
    free(answer.way);
}

static enum err run(struct search *self, struct search_result *out) {
    enum err err = ERR_NONE;
    insert_starts(self, out);
    for (bool more = next_level(self); more && !atomic_load(&self->stop);) {
        err = run_level(self);
        if (atomic_load(&self->stop)) break;
        more = next_level(self);
        out->depth += more;
        if (self->options->progress != NULL) {
            atomic_store(&self->options->progress->depth, out->depth);
        }
    }
    add_up(self, out);
    out->violated = self->violated;
    if (self->violated) {
        out->violation = self->violation;
        path_find(&self->store, self->guilty.parent, self->guilty.start, self->guilty.move,
                  &out->path);
        out->depth++;
    } else if (self->options->liveness && !atomic_load(&self->stop)) {
        judge_liveness(self, out);
    }
    out->limit = (enum search_limit)atomic_load(&self->limit);
    out->collisions = atomic_load(&self->store.collisions);
    out->bytes = self->bytes_most;
    return err;
}

static bool search_open(struct search *self, const struct explore_config *config,
                        const struct search_options *options) {
    self->config = config;
    self->options = options;
    self->jobs = options->jobs < 1 ? 1 : options->jobs;
    if (self->jobs > SEARCH_JOBS_MAX) self->jobs = SEARCH_JOBS_MAX;
    self->thread = calloc((size_t)self->jobs, sizeof *self->thread);
    if (self->thread == NULL) return false;
    for (int i = 0; i < self->jobs; i++) {
        self->thread[i].search = self;
        self->thread[i].expander.config = config;
        self->thread[i].expander.liveness = options->liveness;
    }
    const uint64_t slots = options->slots != 0 ? options->slots : SLOTS_DEFAULT;
    const uint64_t least = (uint64_t)self->jobs * 4 * MOVES_MAX; /* room for one step of all */
    return store_open(&self->store, slots < least ? least : slots, options->exact);
}

static void search_close(struct search *self) {
    blocks_free(self->level);
    blocks_free(self->spare);
    for (int i = 0; self->thread != NULL && i < self->jobs; i++) {
        blocks_free(self->thread[i].found);
        graph_edges_free(&self->thread[i].edges);
    }
    free(self->thread);
    store_close(&self->store);
}

enum err search_run(const struct explore_config *config, const struct search_options *options,
                    struct search_result *out, struct err_info *info) {
    memset(out, 0, sizeof *out);
    out->recovery_ticks_max = -1;
    out->path.loop = -1;
    struct text text = text_in(info->text, sizeof info->text);
    struct search *self = calloc(1, sizeof *self);
    enum err err = ERR_NO_MEMORY;
    if (self != NULL && search_open(self, config, options)) {
        pthread_mutex_init(&self->lock, NULL);
        err = run(self, out);
        pthread_mutex_destroy(&self->lock);
    }
    if (err == ERR_NO_MEMORY) text_add(&text, "not enough memory to begin");
    if (err == ERR_NO_THREAD) text_add(&text, "cannot start a thread; try --jobs 1");
    if (self != NULL) search_close(self);
    free(self);
    return err;
}
