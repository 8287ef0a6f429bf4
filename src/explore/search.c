/* Breadth-first search over any model, and the set of visited states. */
#include "explore/search.h"

#if defined(__linux__)
#include <sys/mman.h>
#endif

#define XXH_INLINE_ALL
#include <xxhash.h>

enum {
    FIRST_SLOTS = 1 << 18,
    HUGE_PAGE = 1 << 21,
    BATCH = 128,         /* successors that a worker collects before it inserts them */
    PREFETCH = 16,       /* how far ahead of its use an entry is fetched */
    NUMBERS_TAKEN = 256, /* by a worker at a time */
};
_Static_assert(CHUNK_ENTRIES % NUMBERS_TAKEN == 0, "a worker's numbers lie in one chunk");

struct worker {
    struct search *search;
    struct successors batch;
    size_t batch_max;             /* less than BATCH when the limit on states is near */
    uint32_t number, numbers_end; /* taken, but not used yet */
    struct blocks found;          /* states of the next level */
    struct blocks deferred;       /* states of this level that must be expanded alone */
    struct blocks edges;
    pthread_t thread;
};

/* In a block, this precedes the bytes of a state. */
struct record {
    uint32_t number, bytes;
};

uint64_t search_fingerprint(const void *state, size_t bytes) {
    const uint64_t low = XXH3_128bits(state, bytes).low64;
    return low == 0 ? 1 : low;
}

/* Requires the lock, or that no other thread runs. */
static void reach_limit(struct search *self, enum search_limit limit) {
    if (self->stats.limit == LIMIT_NONE) self->stats.limit = limit;
    self->stop = true;
}

/* ---- queues ---- */

/* Moves all of `from` to the end of `to`. */
static void blocks_join(struct blocks *to, struct blocks *from) {
    if (from->first == NULL) return;
    if (to->first == NULL) to->first = from->first;
    else to->last->next = from->first;
    to->last = from->last;
    from->first = from->last = NULL;
}

/* NULL if the queue is empty. */
static struct block *blocks_take(struct blocks *self) {
    struct block *block = self->first;
    if (block == NULL) return NULL;
    self->first = block->next;
    block->next = NULL;
    return block;
}

/* Room for a record at the end of a worker's queue.  NULL: out of memory. */
static inline void *blocks_append(struct search *self, struct blocks *queue, size_t bytes) {
    if (queue->first == NULL || queue->last->used + bytes > BLOCK_BYTES) {
        pthread_mutex_lock(&self->lock);
        struct block *block = blocks_take(&self->spare);
        if (block == NULL) self->bytes += sizeof *block;
        pthread_mutex_unlock(&self->lock);
        if (block == NULL) block = malloc(sizeof *block);
        if (block == NULL) return NULL;
        block->next = NULL;
        block->used = block->done = 0;
        blocks_join(queue, &(struct blocks){ block, block });
    }
    queue->last->used += (uint32_t)bytes;
    return queue->last->at + queue->last->used - bytes;
}

static bool enqueue(struct search *self, struct blocks *queue, struct record record,
                    const uint8_t *state) {
    uint8_t *at = blocks_append(self, queue, sizeof record + record.bytes);
    if (at == NULL) return false;
    memcpy(at, &record, sizeof record);
    memcpy(at + sizeof record, state, record.bytes);
    return true;
}

/* ---- the set of visited states ---- */

/* Random access to gigabytes is bound by address translation, so ask for huge pages. */
static void *allocate_zeroed(uint64_t count, size_t each) {
    const size_t bytes = (count * each + HUGE_PAGE - 1) / HUGE_PAGE * HUGE_PAGE;
    void *at = bytes < count ? NULL : aligned_alloc(HUGE_PAGE, bytes);
    if (at == NULL) return NULL;
#if defined(__linux__) && defined(MADV_HUGEPAGE)
    (void)madvise(at, bytes, MADV_HUGEPAGE);
#endif
    return memset(at, 0, bytes);
}

/* The high bits of a fingerprint choose its slot; the slot holds the low ones. */
static uint64_t home_slot(const struct search *self, uint64_t fingerprint) {
    __extension__ typedef unsigned __int128 wide;
    return (uint64_t)((wide)fingerprint * self->slots >> 64);
}

/* Could the table overflow if every thread inserted one more batch? */
static bool is_crowded(const struct search *self) {
    const uint64_t more = (uint64_t)self->threads * (BATCH + self->model->successors_max);
    return self->stats.states + more > self->slots / 10 * 8;
}

/* Makes the table half as large again until it has room.  Requires that no other thread runs. */
static void make_room(struct search *self) {
    while (is_crowded(self) && !self->stop) {
        const uint64_t old_slots = self->slots, slots = old_slots + old_slots / 2;
        const size_t peak = self->bytes + slots * sizeof *self->slot; /* both tables */
        _Atomic uint64_t *old = self->slot, *table = NULL;
        if (peak <= self->limits->memory_max) table = allocate_zeroed(slots, sizeof *table);
        if (table == NULL) {
            reach_limit(self, LIMIT_MEMORY);
            return;
        }
        self->slot = table;
        self->slots = slots;
        for (uint64_t i = 0; i < old_slots; i++) {
            const uint64_t slot = old[i], ahead = i + PREFETCH < old_slots ? old[i + PREFETCH] : 0;
            if (ahead != 0) __builtin_prefetch(search_state(self, (uint32_t)ahead - 1));
            if (slot == 0) continue;
            uint64_t at = home_slot(self, search_state(self, (uint32_t)slot - 1)->fingerprint);
            while (table[at] != 0) at = at + 1 == slots ? 0 : at + 1;
            atomic_store_explicit(&table[at], slot, memory_order_relaxed);
        }
        free(old);
        self->bytes += (slots - old_slots) * sizeof *table;
        if (peak > self->stats.bytes) self->stats.bytes = peak;
    }
    self->crowded = false;
}

/* Gives the worker more numbers for new states.  False: out of memory. */
static bool take_numbers(struct worker *worker) {
    struct search *self = worker->search;
    pthread_mutex_lock(&self->lock);
    struct visited *_Atomic *chunk = &self->chunk[self->numbers / CHUNK_ENTRIES];
    if (*chunk == NULL) {
        *chunk = allocate_zeroed(CHUNK_ENTRIES, sizeof **chunk);
        self->bytes += CHUNK_ENTRIES * sizeof **chunk;
    }
    const bool taken = *chunk != NULL && self->numbers < STATE_NONE - 2 * NUMBERS_TAKEN;
    if (taken) {
        worker->number = self->numbers;
        worker->numbers_end = self->numbers += NUMBERS_TAKEN;
    }
    pthread_mutex_unlock(&self->lock);
    return taken;
}

/* Looks a state up, without a lock, and adds it if it is new; then it gets worker->number, which
 * must be available.  Returns its number. */
static uint32_t insert(struct worker *worker, const struct successor *next) {
    struct search *self = worker->search;
    const uint64_t mine = next->fingerprint << 32 | (worker->number + 1);
    for (uint64_t at = home_slot(self, next->fingerprint);;) {
        uint64_t slot = atomic_load_explicit(&self->slot[at], memory_order_acquire);
        if (slot == 0) {
            struct visited *entry = search_state(self, worker->number);
            *entry =
                (struct visited){ next->fingerprint, next->parent, next->flags, next->bound_ticks };
            if (atomic_compare_exchange_strong(&self->slot[at], &slot, mine))
                return worker->number++;
            *entry = (struct visited){ 0 }; /* another thread has just taken the slot */
        }
        const uint32_t number = (uint32_t)slot - 1;
        const bool similar = slot >> 32 == mine >> 32;
        if (similar && search_state(self, number)->fingerprint == next->fingerprint) return number;
        if (++at == self->slots) at = 0;
    }
}

/* ---- batches ----
 *
 * The table is larger than any cache.  So successors wait in a batch while their slots are
 * fetched.  They are inserted in order: states get the same numbers as without a batch. */

/* Inserts the batch and queues its new states, which are counted in *added.  False: no memory. */
static bool insert_batch(struct worker *worker, uint64_t *added) {
    struct search *self = worker->search;
    const struct model *model = self->model;
    const struct successor *next = worker->batch.next, *end = next + worker->batch.count;
    for (const uint8_t *state = worker->batch.states; next < end; state += next++->bytes) {
        if (end - next > PREFETCH) {
            const uint64_t ahead = next[PREFETCH].fingerprint;
            const uint64_t slot = self->slot[home_slot(self, ahead)];
            if (slot != 0 && slot >> 32 == (uint32_t)ahead)
                __builtin_prefetch(search_state(self, (uint32_t)slot - 1));
        }
        if (next->bytes == 0) {
            if (!next->fault) search_state(self, next->parent)->flags |= STATE_LEAVES;
            continue;
        }
        if (worker->number == worker->numbers_end && !take_numbers(worker)) return false;
        const uint32_t unused = worker->number, number = insert(worker, next);
        if (number == unused) {
            ++*added;
            if (!enqueue(self, &worker->found, (struct record){ number, next->bytes }, state))
                return false;
            if (model->visit != NULL &&
                !model->visit(model->context, state, number, self->level_depth))
                return false;
        }
        if (!model->keep_edges || next->fault) continue;
        struct edge *edge = blocks_append(self, &worker->edges, sizeof *edge);
        if (edge == NULL) return false;
        *edge = (struct edge){ next->parent, number, next->ticks };
    }
    return true;
}

/* Empties the batch, adds it to the statistics and checks the limits. */
static void flush(struct worker *worker) {
    struct search *self = worker->search;
    const struct search_limits *limits = self->limits;
    struct search_stats *stats = &self->stats;
    struct successors *batch = &worker->batch;
    uint64_t added = 0;
    const bool inserted = insert_batch(worker, &added);

    pthread_mutex_lock(&self->lock);
    stats->states += added;
    if (self->level_depth > 0) { /* no move leads to a start state */
        stats->transitions += batch->count;
        stats->beyond_terms += batch->beyond_terms;
        stats->no_room += batch->no_room;
    }
    const size_t bytes = self->bytes + (self->model->bytes != NULL ? *self->model->bytes : 0);
    if (bytes > stats->bytes) stats->bytes = bytes;
    if (limits->interrupted != NULL && limits->interrupted()) reach_limit(self, LIMIT_INTERRUPT);
    if (!inserted || bytes > limits->memory_max) reach_limit(self, LIMIT_MEMORY);
    if (stats->states >= limits->states_max) reach_limit(self, LIMIT_STATES);
    if (is_crowded(self)) self->crowded = true;
    const struct search_stats now = *stats;
    pthread_mutex_unlock(&self->lock);

    const uint64_t states_left = limits->states_max - now.states;
    worker->batch_max = states_left < BATCH ? (size_t)states_left : BATCH;
    *batch = (struct successors){ .next = batch->next, .states = batch->states };
    if (worker == self->worker && limits->progress != NULL) limits->progress(&now);
}

/* Completes the successors that the model has added since the batch was `before`. */
static void adopt(struct worker *worker, const struct successors *before, uint32_t parent) {
    const struct search *self = worker->search;
    const uint8_t *state = before->states + before->used;
    struct successor *next = before->next + before->count;
    for (const struct successor *end = before->next + worker->batch.count; next < end; next++) {
        next->parent = parent;
        next->fingerprint = search_fingerprint(state, next->bytes);
        __builtin_prefetch((void *)(uintptr_t)&self->slot[home_slot(self, next->fingerprint)]);
        state += next->bytes;
    }
    if (worker->batch.count >= worker->batch_max) flush(worker);
}

/* ---- levels ---- */

/* Keeps the lowest rank, then the lowest fingerprint: which thread comes first does not matter. */
static void report_violation(struct search *self, uint32_t rank, uint32_t state) {
    struct search_stats *stats = &self->stats;
    pthread_mutex_lock(&self->lock);
    bool better = stats->violation == 0 || rank < stats->violation;
    if (rank == stats->violation) {
        better = search_state(self, state)->fingerprint <
                 search_state(self, stats->violating)->fingerprint;
    }
    if (better) {
        stats->violation = rank;
        stats->violating = state;
    }
    pthread_mutex_unlock(&self->lock);
    if (!self->model->finish_level) self->stop = true;
}

/* Ends early when the search stops or the table must grow. */
static void expand_block(struct worker *worker, struct block *block) {
    struct search *self = worker->search;
    const struct model *model = self->model;
    struct successors *batch = &worker->batch;
    while (block->done < block->used && !self->stop && !self->crowded) {
        struct record record;
        memcpy(&record, block->at + block->done, sizeof record);
        const uint8_t *state = block->at + block->done + sizeof record;
        block->done += (uint32_t)sizeof record + record.bytes;

        batch->violation = 0;
        const struct successors before = *batch;
        const enum expansion expansion =
            model->expand(model->context, state, record.bytes, self->threads == 1, batch);
        if (expansion == EXPANDED) {
            if (batch->violation != 0) report_violation(self, batch->violation, record.number);
            adopt(worker, &before, record.number);
            continue;
        }
        *batch = before;
        if (expansion == EXPAND_ABORT) {
            self->stop = true;
        } else if (!enqueue(self, &worker->deferred, record, state)) {
            pthread_mutex_lock(&self->lock);
            reach_limit(self, LIMIT_MEMORY);
            pthread_mutex_unlock(&self->lock);
        }
    }
    flush(worker);
}

static void *work(void *argument) {
    struct worker *worker = argument;
    struct search *self = worker->search;
    pthread_mutex_lock(&self->lock);
    while (self->level.first != NULL && !self->stop && !self->crowded) {
        struct block *block = blocks_take(&self->level);
        pthread_mutex_unlock(&self->lock);
        expand_block(worker, block);
        pthread_mutex_lock(&self->lock);
        struct blocks taken = { block, block };
        if (block->done == block->used) {
            blocks_join(&self->spare, &taken);
        } else { /* back to the front */
            blocks_join(&taken, &self->level);
            self->level = taken;
        }
    }
    pthread_mutex_unlock(&self->lock);
    return NULL;
}

/* If a thread cannot be started, the others do its work. */
static void expand_level(struct search *self, int threads) {
    self->threads = threads;
    while (self->level.first != NULL && !self->stop) {
        make_room(self);
        struct worker *started = self->worker + 1;
        while (started < self->worker + threads &&
               pthread_create(&started->thread, NULL, work, started) == 0) {
            started++;
        }
        work(self->worker);
        while (--started > self->worker) pthread_join(started->thread, NULL);
    }
}

static void search(struct search *self) {
    const struct model *model = self->model;
    const int jobs = self->limits->jobs;
    struct worker *first = self->worker;
    self->threads = 1;
    for (uint32_t i = 0; i < model->starts && !self->stop; i++) {
        const struct successors before = first->batch;
        model->start(model->context, i, &first->batch);
        before.next[before.count].flags |= STATE_START;
        before.next[before.count].fault = true; /* no edge leads here */
        adopt(first, &before, i);
        if (self->crowded) make_room(self);
    }
    flush(first);

    uint64_t expanded = 0;
    while (self->stats.states > expanded && self->stats.violation == 0 && !self->stop) {
        const bool parallel = jobs > 1 && self->stats.states - expanded >= model->parallel_min;
        expanded = self->stats.states;
        self->stats.depth = self->level_depth++;
        if (parallel && model->prepare != NULL && !model->prepare(model->context)) break;
        for (int i = 0; i < jobs; i++) blocks_join(&self->level, &self->worker[i].found);
        expand_level(self, parallel ? jobs : 1);
        for (int i = 0; i < jobs; i++) blocks_join(&self->level, &self->worker[i].deferred);
        expand_level(self, 1);
    }
}

struct search *search_run(const struct model *model, const struct search_limits *limits,
                          struct search_stats *stats) {
    REQUIRE(limits->jobs >= 1 && limits->jobs <= SEARCH_JOBS_MAX);
    struct search *self = calloc(1, sizeof *self);
    if (self == NULL) return NULL;
    pthread_mutex_init(&self->lock, NULL);
    self->model = model;
    self->limits = limits;
    self->slots = FIRST_SLOTS;
    self->slot = allocate_zeroed(self->slots, sizeof *self->slot);
    self->bytes = sizeof *self + self->slots * sizeof *self->slot;
    self->worker = calloc((size_t)limits->jobs, sizeof *self->worker);
    bool ready = self->slot != NULL && self->worker != NULL;
    const size_t room = BATCH + model->successors_max; /* most of it is never touched */
    for (int i = 0; self->worker != NULL && i < limits->jobs; i++) {
        struct worker *worker = &self->worker[i];
        worker->search = self;
        worker->batch.next = malloc(room * sizeof *worker->batch.next);
        worker->batch.states = malloc(room * model->bytes_max);
        ready = ready && worker->batch.next != NULL && worker->batch.states != NULL;
    }

    if (ready) search(self);

    for (int i = 0; self->worker != NULL && i < limits->jobs; i++) {
        struct worker *worker = &self->worker[i];
        blocks_join(&self->edges, &worker->edges);
        blocks_join(&self->spare, &worker->found);
        blocks_join(&self->spare, &worker->deferred);
        free(worker->batch.next);
        free(worker->batch.states);
    }
    free(self->worker);
    /* paths and liveness need only the entries */
    free(self->slot);
    self->bytes -= self->slots * sizeof *self->slot;
    *stats = self->stats;
    if (ready) return self;
    search_close(self);
    return NULL;
}

void search_close(struct search *self) {
    if (self == NULL) return;
    blocks_join(&self->spare, &self->level);
    blocks_join(&self->spare, &self->edges);
    while (self->spare.first != NULL) free(blocks_take(&self->spare));
    for (int i = 0; i < CHUNKS_MAX && self->chunk[i] != NULL; i++) free(self->chunk[i]);
    pthread_mutex_destroy(&self->lock);
    free(self);
}

bool search_path(const struct search *self, uint32_t state, struct search_path *out) {
    const struct visited *entry = search_state(self, state);
    for (out->length = 0; (entry->flags & STATE_START) == 0; out->length++)
        entry = search_state(self, entry->parent);
    out->start = entry->parent;
    out->fingerprint = calloc(out->length + 1, sizeof *out->fingerprint);
    if (out->fingerprint == NULL) return false;
    for (uint32_t i = out->length; i-- > 0; state = entry->parent) {
        entry = search_state(self, state);
        out->fingerprint[i] = entry->fingerprint;
    }
    return true;
}
