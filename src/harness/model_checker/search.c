/* Breadth-first search over any model, and the set of visited states.
 *
 * A level, all states of one depth, is a queue of memory blocks that worker threads take one at a
 * time.  The model generates each state's successors into the worker's batch, which is then looked
 * up in a hash table by fingerprint.  A new state gets a number, which indexes the arrays of
 * fingerprints, parents and liveness data (the fault-free transitions, or edges).
 */
#include "harness/model_checker/search.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "harness/model_checker/search_graph.h"
#include "core/base/require.h"
#include "runtime/threads/memory.h"

#if defined(__linux__)
#include <sys/mman.h>
#endif

#define XXH_INLINE_ALL
#include <xxhash.h>

enum {
    INITIAL_SLOTS = 1 << 16,
    HUGE_PAGE_BYTES = 1 << 21,
    PAGES_MAX = 1 << 15,    /* 64 GB, enough for the highest state number */
    BATCH_SIZE = 128,       /* successors that a worker collects before it inserts them */
    PREFETCH_DISTANCE = 16, /* in elements */
    NUMBERS_PER_RESERVATION = 256,
    EDGES_PER_RESERVATION = 1 << 14,
    EXTRA_STATES = 250000, /* to look for a shorter path after simulate() succeeds */
};

struct search_worker {
    alignas(64) struct search *search; /* aligned to avoid false sharing */
    struct successors batch;
    size_t batch_max;   /* less than BATCH_SIZE when the limit on states is near */
    size_t model_bytes; /* as last seen */
    struct range {
        uint32_t next, end;
    } numbers, edges;            /* reserved, but not used yet */
    struct block_queue found;    /* states of the next level */
    struct block_queue deferred; /* states of this level that need exclusive access */
    pthread_t thread;
};

/* Header of a state in a block. */
struct queued_state {
    uint32_t number, bytes;
};

uint64_t search_fingerprint(const void *state, size_t bytes) {
    const uint64_t low = XXH3_128bits(state, bytes).low64;
    return low == 0 ? 1 : low;
}

/* Stops the search; the first limit reached is the one reported.  Requires the lock, or that no
 * other thread runs. */
static void stop_at_limit(struct search *self, enum search_limit limit) {
    if (self->stats.limit_reached == LIMIT_NONE)
        self->stats.limit_reached = limit;
    self->should_stop = true;
}

bool search_check_limits(struct search *self) {
    const struct search_limits *limits = self->limits;
    const size_t bytes = (size_t)self->page_count * HUGE_PAGE_BYTES +
                         (self->model->memory_bytes != NULL ? *self->model->memory_bytes : 0);
    if (bytes > self->stats.peak_memory_bytes)
        self->stats.peak_memory_bytes = bytes;
    if (search_is_interrupted(limits))
        stop_at_limit(self, LIMIT_INTERRUPT);
    if (bytes > limits->memory_max_bytes)
        stop_at_limit(self, LIMIT_MEMORY);

    return self->stats.limit_reached == LIMIT_NONE;
}

/* ---- blocks ---- */

static void blocks_append(struct block_queue *to, struct block_queue *from) {
    if (from->first == NULL)
        return;
    if (to->first == NULL)
        to->first = from->first;
    else
        to->last->next = from->first;

    to->last = from->last;
    from->first = NULL;
    from->last = NULL;
}

static struct search_block *blocks_pop(struct block_queue *self) {
    struct search_block *block = self->first;
    if (block == NULL)
        return NULL;
    self->first = block->next;
    block->next = NULL;
    return block;
}

/* Returns a spare block, splitting a new huge page into blocks if there is none.  Returns NULL at a
 * limit.  Requires the lock. */
static struct search_block *new_block(struct search *self) {
    if (self->free_blocks.first != NULL)
        return blocks_pop(&self->free_blocks);
    uint8_t *page =
        self->page_count < self->pages_max ? aligned_alloc(HUGE_PAGE_BYTES, HUGE_PAGE_BYTES) : NULL;
    if (page == NULL) {
        stop_at_limit(self, LIMIT_MEMORY);
        return NULL;
    }
#if defined(__linux__) && defined(MADV_HUGEPAGE)
    /* Random access to gigabytes is bound by TLB misses. */
    (void)madvise(page, HUGE_PAGE_BYTES, MADV_HUGEPAGE);
#endif
    self->pointers[self->page_count++] = page;
    for (size_t at = 0; at < HUGE_PAGE_BYTES; at += BLOCK_BYTES) {
        struct search_block *block = (void *)(page + at);
        block->next = NULL;
        blocks_append(&self->free_blocks, &(struct block_queue){ block, block });
    }
    return search_check_limits(self) ? blocks_pop(&self->free_blocks) : NULL;
}

bool search_grow_array(struct search *self, enum search_array array, uint32_t count) {
    while ((uint64_t)self->block_count[array] * (BLOCK_BYTES / element_bytes[array]) < count) {
        struct search_block *block = new_block(self);
        if (block == NULL)
            return false;
        self->block[array][self->block_count[array]++] = memset(block, 0, BLOCK_BYTES);
    }

    return true;
}

/* Reserves the next `count` elements of an array for one worker, which then fills them without
 * the lock.  Elements of ARRAY_FINGERPRINTS are state numbers, so the other arrays by number grow
 * with it.  Returns false at a limit. */
static bool reserve(struct search *self, enum search_array array, uint32_t count,
                    struct range *out) {
    pthread_mutex_lock(&self->lock);
    const struct range range = { self->reserved[array], self->reserved[array] + count };
    const bool numbers = array == ARRAY_FINGERPRINTS;
    /* With at most 2^31 state numbers, the table's size still fits into 32 bits. */
    if (range.end > (numbers ? INT32_MAX : UINT32_MAX - count))
        stop_at_limit(self, LIMIT_STATES);

    /* range.end <= range.next if the sum has wrapped.  Liveness data exists only if edges are
     * recorded. */
    const bool is_reserved = range.end > range.next && search_grow_array(self, array, range.end) &&
                             (!numbers || search_grow_array(self, ARRAY_PARENTS, range.end)) &&
                             (!numbers || !self->model->records_edges ||
                              search_grow_array(self, ARRAY_LIVENESS, range.end));
    if (is_reserved) {
        *out = range;
        self->reserved[array] = range.end;
    }

    pthread_mutex_unlock(&self->lock);
    return is_reserved;
}

/* Appends a state and its header to a worker's queue.  Returns false at a limit. */
static bool enqueue(struct search *self, struct block_queue *queue, struct queued_state record,
                    const uint8_t *state) {
    const uint32_t bytes = (uint32_t)sizeof record + record.bytes;
    if (queue->first == NULL ||
        sizeof *queue->last + queue->last->used_bytes + bytes > BLOCK_BYTES) {
        pthread_mutex_lock(&self->lock);
        struct search_block *block = new_block(self);
        pthread_mutex_unlock(&self->lock);
        if (block == NULL)
            return false;

        block->used_bytes = 0;
        block->expanded_bytes = 0;
        blocks_append(queue, &(struct block_queue){ block, block });
    }

    uint8_t *at = queue->last->data + queue->last->used_bytes;
    memcpy(at, &record, sizeof record);
    memcpy(at + sizeof record, state, record.bytes);
    queue->last->used_bytes += bytes;
    return true;
}

/* ---- the set of visited states ---- */

/* The high bits of a fingerprint choose its slot; the slot holds some of the low ones. */
static uint32_t first_slot(const struct search *self, uint64_t fingerprint) {
    return (uint32_t)((fingerprint >> 32) * self->slot_count >> 32);
}

static _Atomic uint32_t *slot_at(const struct search *self, uint32_t index) {
    return search_at(self, ARRAY_SLOTS, index);
}

/* Returns true if the table could overflow when every thread inserts one more batch. */
static bool needs_larger_table(const struct search *self) {
    /* A batch can exceed BATCH_SIZE by the successors of one state, and numbers are reserved
     * NUMBERS_PER_RESERVATION at a time.  The limit is 80% of the slots. */
    const uint64_t more = BATCH_SIZE + self->model->successors_max + NUMBERS_PER_RESERVATION;
    return self->reserved[ARRAY_FINGERPRINTS] + (uint64_t)self->thread_count * more >
           self->slot_count / 10 * 8;
}

/* Grows the table by 50% until it is large enough, and rehashes the fingerprints.  Requires that no
 * other thread runs. */
static void grow_table(struct search *self) {
    self->needs_resize = false;
    if (!needs_larger_table(self))
        return;

    for (uint32_t i = 0; i < self->block_count[ARRAY_SLOTS]; i++)
        memset(self->block[ARRAY_SLOTS][i], 0, BLOCK_BYTES);
    while (needs_larger_table(self))
        self->slot_count += self->slot_count == 0 ? INITIAL_SLOTS : self->slot_count / 2;
    if (!search_grow_array(self, ARRAY_SLOTS, self->slot_count))
        return;

    /* Enough low bits for any number + 1, since there are fewer numbers than slots. */
    self->number_mask = UINT32_MAX >> __builtin_clz(self->slot_count);

    const uint32_t numbers = self->reserved[ARRAY_FINGERPRINTS];
    for (uint32_t i = 0;
         i < numbers && (i % LIMIT_CHECK_INTERVAL != 0 || search_check_limits(self)); i++) {
        const uint32_t ahead = i + 2 * PREFETCH_DISTANCE < numbers ? i + 2 * PREFETCH_DISTANCE : i;
        __builtin_prefetch(
            search_at(self, ARRAY_SLOTS, first_slot(self, fingerprint_of(self, ahead))));
        const uint64_t fingerprint = fingerprint_of(self, i);
        if (fingerprint == 0)
            continue;

        uint32_t at = first_slot(self, fingerprint);
        while (*slot_at(self, at) != 0)
            at = at + 1 == self->slot_count ? 0 : at + 1;
        const uint32_t slot = ((uint32_t)fingerprint & ~self->number_mask) | (i + 1);
        atomic_store_explicit(slot_at(self, at), slot, memory_order_relaxed);
    }
}

/* Looks up a state without locking, inserts it if it is new, and returns its number.  A new state
 * gets the worker's next number, which must be reserved. */
static uint32_t insert_state(struct search_worker *worker, uint64_t fingerprint) {
    const struct search *self = worker->search;
    const uint32_t mask = self->number_mask, tag = (uint32_t)fingerprint & ~mask;
    /* The table always has an empty slot (see needs_larger_table()), so the loop ends.  The
     * fingerprint is stored before the slot is claimed, so that other threads can compare it
     * immediately.  If the claim fails, `slot` is the winner's value, which may be the same
     * state. */
    for (uint32_t at = first_slot(self, fingerprint);;
         at = at + 1 == self->slot_count ? 0 : at + 1) {
        uint32_t slot = atomic_load_explicit(slot_at(self, at), memory_order_acquire);
        if (slot == 0) {
            uint64_t *stored_fingerprint =
                search_at(self, ARRAY_FINGERPRINTS, worker->numbers.next);
            *stored_fingerprint = fingerprint;
            if (atomic_compare_exchange_strong(slot_at(self, at), &slot,
                                               tag | (worker->numbers.next + 1)))
                return worker->numbers.next++;
            *stored_fingerprint = 0; /* another thread has just taken the slot */
        }

        if ((slot & ~mask) == tag && fingerprint_of(self, (slot & mask) - 1) == fingerprint)
            return (slot & mask) - 1;
    }
}

/* Records a fault-free transition.  A single edge is stored inline; with the second, both move to
 * ARRAY_EDGES.  They stay adjacent there, because one worker adds all edges of a state
 * consecutively and reserves enough for any state.  Returns false at a limit. */
static bool add_edge(struct search_worker *worker, struct state_liveness *from, struct edge edge) {
    struct search *self = worker->search;
    struct range *reserved = &worker->edges;
    if (from->edge_count == 1) {
        /* A state has at most UINT8_MAX edges: see search_run(). */
        if (reserved->end - reserved->next < UINT8_MAX &&
            !reserve(self, ARRAY_EDGES, EDGES_PER_RESERVATION, reserved))
            return false;
        *(struct edge *)search_at(self, ARRAY_EDGES, reserved->next) = from->edge;
        /* From now on edge.to is the index of the state's first edge in ARRAY_EDGES. */
        from->edge.to = reserved->next++;
    }

    if (from->edge_count++ == 0)
        from->edge = edge;
    else
        *(struct edge *)search_at(self, ARRAY_EDGES, reserved->next++) = edge;
    return true;
}

/* ---- batches ----
 *
 * The table is larger than any CPU cache, so successors wait in a batch while their slots are
 * prefetched.  They are inserted in order, so batching does not change state numbers.
 */

/* Inserts the batch into the table and queues its new states, which are counted in *added.
 * Returns false at a limit. */
static bool insert_batch(struct search_worker *worker, uint64_t *added) {
    struct search *self = worker->search;
    const struct model *model = self->model;
    const struct successor *next = worker->batch.items, *end = next + worker->batch.count;

    for (const uint8_t *state = worker->batch.states; next < end; state += next++->bytes) {
        if (end - next > PREFETCH_DISTANCE) {
            const uint64_t ahead = next[PREFETCH_DISTANCE].fingerprint;
            const uint32_t slot = *slot_at(self, first_slot(self, ahead));
            if (slot != 0 && (slot ^ (uint32_t)ahead) <= self->number_mask)
                __builtin_prefetch(
                    search_at(self, ARRAY_FINGERPRINTS, (slot & self->number_mask) - 1));
        }

        /* Only fault-free transitions are edges. */
        struct state_liveness *from = model->records_edges && !next->is_fault
                                          ? search_at(self, ARRAY_LIVENESS, next->parent)
                                          : NULL;
        if (next->bytes == 0) {
            if (from != NULL)
                from->flags |= STATE_EXITS_BOUNDS;
            continue;
        }

        struct range *numbers = &worker->numbers;
        if (numbers->next == numbers->end &&
            !reserve(self, ARRAY_FINGERPRINTS, NUMBERS_PER_RESERVATION, numbers))
            return false;

        const uint32_t unused = numbers->next, number = insert_state(worker, next->fingerprint);
        if (number == unused) {
            ++*added;
            *(uint32_t *)search_at(self, ARRAY_PARENTS, number) = next->parent;
            if (model->records_edges)
                *(struct state_liveness *)search_at(self, ARRAY_LIVENESS, number) =
                    (struct state_liveness){ .flags = next->flags,
                                             .bound_ticks = next->bound_ticks };
            if (!enqueue(self, &worker->found, (struct queued_state){ number, next->bytes }, state))
                return false;
            if (model->visit != NULL)
                model->visit(model->context, state, number, self->level_depth);
        }

        if (from != NULL && !add_edge(worker, from, (struct edge){ number, next->ticks }))
            return false;
    }

    return true;
}

/* Empties the batch, adds it to the statistics and checks the limits. */
static void flush_batch(struct search_worker *worker) {
    struct search *self = worker->search;
    const struct search_limits *limits = self->limits;
    struct search_stats *stats = &self->stats;
    struct successors *batch = &worker->batch;
    uint64_t added = 0;
    const bool inserted = insert_batch(worker, &added);

    pthread_mutex_lock(&self->lock);
    stats->states += added;
    if (self->level_depth > 0) { /* initial states are not transitions */
        stats->transitions += batch->count;
        stats->beyond_term_bound += batch->beyond_term_bound;
        stats->overflows += batch->overflows;
    }

    if (!search_check_limits(self) || !inserted)
        stop_at_limit(self, LIMIT_MEMORY);
    if (stats->states >= self->states_max)
        stop_at_limit(self, LIMIT_STATES);
    if (needs_larger_table(self))
        self->needs_resize = true;

    const struct search_stats snapshot = *stats;
    /* Past the limit this wraps, which is harmless because the search has stopped. */
    const uint64_t states_left = self->states_max - snapshot.states;
    pthread_mutex_unlock(&self->lock);

    worker->batch_max = states_left < BATCH_SIZE ? (size_t)states_left : BATCH_SIZE;
    *batch = (struct successors){ .items = batch->items, .states = batch->states };
    if (worker == self->workers && limits->progress != NULL)
        limits->progress(&snapshot);
}

/* Sets the parent and fingerprint of the successors added since the batch was `before`, and flushes
 * the batch if it is full. */
static void finish_successors(struct search_worker *worker, const struct successors *before,
                              uint32_t parent) {
    const struct search *self = worker->search;
    const uint8_t *state = before->states + before->used_bytes;
    struct successor *next = before->items + before->count;

    for (const struct successor *end = before->items + worker->batch.count; next < end; next++) {
        next->parent = parent;
        next->fingerprint = search_fingerprint(state, next->bytes);
        __builtin_prefetch(search_at(self, ARRAY_SLOTS, first_slot(self, next->fingerprint)));
        state += next->bytes;
    }

    /* If the model's memory grew, it queried a node program, which may have been slow.  Flush now
     * to check the limits and report progress. */
    const bool grown =
        self->model->memory_bytes != NULL && *self->model->memory_bytes != worker->model_bytes;
    if (grown)
        worker->model_bytes = *self->model->memory_bytes;
    if (grown || worker->batch.count >= worker->batch_max)
        flush_batch(worker);
}

/* ---- levels ---- */

/* Records that a state has a violating transition.  Keeps the lowest rank, then the lowest
 * fingerprint, so that the result is independent of thread scheduling. */
static void report_violation(struct search *self, uint32_t rank, uint32_t state) {
    struct search_stats *stats = &self->stats;
    pthread_mutex_lock(&self->lock);
    bool better = stats->violation_rank == 0 || rank < stats->violation_rank;
    if (rank == stats->violation_rank)
        better = fingerprint_of(self, state) < fingerprint_of(self, stats->violating_state);

    if (better) {
        stats->violation_rank = rank;
        stats->violating_state = state;
    }

    pthread_mutex_unlock(&self->lock);
    /* The rest of the level could hold a violation of lower rank. */
    if (!self->model->finishes_level)
        self->should_stop = true;
}

/* Expands the states in a block, and defers those that the model can expand only on a single
 * thread.  Ends early when the search stops or the table must grow. */
static void expand_block(struct search_worker *worker, struct search_block *block) {
    struct search *self = worker->search;
    const struct model *model = self->model;
    struct successors *batch = &worker->batch;

    while (block->expanded_bytes < block->used_bytes && !self->should_stop && !self->needs_resize) {
        struct queued_state record;
        memcpy(&record, block->data + block->expanded_bytes, sizeof record);
        const uint8_t *state = block->data + block->expanded_bytes + sizeof record;
        block->expanded_bytes += (uint32_t)sizeof record + record.bytes;

        batch->violation_rank = 0;
        const struct successors before = *batch;
        const bool is_exclusive = self->thread_count == 1;
        const enum expand_result expansion =
            model->expand(model->context, state, record.bytes, is_exclusive, batch);
        if (expansion == EXPANDED) {
            if (batch->violation_rank != 0)
                report_violation(self, batch->violation_rank, record.number);
            finish_successors(worker, &before, record.number);
            continue;
        }

        *batch = before;
        if (expansion == EXPAND_ABORT || !enqueue(self, &worker->deferred, record, state))
            self->should_stop = true;
    }

    flush_batch(worker);
}

static void *worker_main(void *argument) {
    struct search_worker *worker = argument;
    struct search *self = worker->search;
    pthread_mutex_lock(&self->lock);

    while (self->level.first != NULL && !self->should_stop && !self->needs_resize) {
        struct search_block *block = blocks_pop(&self->level);
        pthread_mutex_unlock(&self->lock);
        expand_block(worker, block);
        pthread_mutex_lock(&self->lock);
        struct block_queue current = { block, block };

        if (block->expanded_bytes == block->used_bytes) {
            blocks_append(&self->free_blocks, &current);
        } else { /* back to the front */
            blocks_append(&current, &self->level);
            self->level = current;
        }
    }

    pthread_mutex_unlock(&self->lock);
    return NULL;
}

/* Expands the whole level on `threads` threads, which are joined whenever the table must grow.  If
 * a thread cannot be started, the others do its work.  With should_simulate, the calling thread
 * first runs the model's simulate(); if that finds a violation, the search continues for only
 * EXTRA_STATES more states. */
static void expand_level(struct search *self, int threads, bool should_simulate) {
    const struct search_stats before = self->stats;
    self->thread_count = threads;
    for (; self->level.first != NULL && !self->should_stop; should_simulate = false) {
        grow_table(self);
        struct search_worker *started = self->workers + 1;
        while (started < self->workers + threads &&
               pthread_create(&started->thread, NULL, worker_main, started) == 0) {
            started++;
        }

        if (should_simulate && self->model->simulate(self->model->simulate_context, &before)) {
            pthread_mutex_lock(&self->lock);
            if (before.states + EXTRA_STATES < self->states_max)
                self->states_max = before.states + EXTRA_STATES;
            pthread_mutex_unlock(&self->lock);
        }

        worker_main(self->workers);
        while (--started > self->workers)
            pthread_join(started->thread, NULL);
    }
}

/* Inserts the initial states, then expands levels until there is no new state, a violation is found
 * or the search is stopped. */
static void breadth_first_search(struct search *self) {
    const struct model *model = self->model;
    const int jobs = self->limits->jobs;
    struct search_worker *first = self->workers;
    self->thread_count = 1;
    grow_table(self);

    for (uint32_t i = 0; i < model->initial_state_count && !self->should_stop; i++) {
        const struct successors before = first->batch;
        model->initial_state(model->context, i, &first->batch);
        /* The model has added exactly one successor.  Mark it as a fault, so that it gets no
         * edge. */
        before.items[before.count].is_fault = true;
        finish_successors(first, &before, i);
        if (self->needs_resize)
            grow_table(self);
    }

    flush_batch(first);
    self->initial_number_end = first->numbers.next;

    /* The number of states before the current level. */
    uint64_t expanded = 0;
    while (self->stats.states > expanded && self->stats.violation_rank == 0 && !self->should_stop) {
        const bool parallel =
            jobs > 1 && self->stats.states - expanded >= model->parallel_min_states;
        expanded = self->stats.states;
        self->stats.depth = self->level_depth++;
        if (parallel && model->prepare != NULL && !model->prepare(model->context))
            break;

        for (int i = 0; i < jobs; i++)
            blocks_append(&self->level, &self->workers[i].found);
        expand_level(self, parallel ? jobs : 1, model->simulate != NULL);
        for (int i = 0; i < jobs; i++)
            blocks_append(&self->level, &self->workers[i].deferred);

        expand_level(self, 1, false);
    }
}

struct search *search_run(const struct model *model, const struct search_limits *limits,
                          struct search_stats *stats) {
    REQUIRE(limits->jobs >= 1 && limits->jobs <= SEARCH_JOBS_MAX);
    /* The edge count of a state has one byte. */
    REQUIRE(!model->records_edges || model->successors_max <= UINT8_MAX);

    /* The struct is followed by the pointers to all pages and, for each array, enough block
     * pointers for the whole memory limit. */
    size_t pages = limits->memory_max_bytes / HUGE_PAGE_BYTES;
    if (pages > PAGES_MAX)
        pages = PAGES_MAX;
    const size_t blocks =
        pages * (HUGE_PAGE_BYTES / BLOCK_BYTES); /* few pointers are ever touched */
    struct search *self =
        xmalloc(sizeof *self + (pages + ARRAY_COUNT * blocks) * sizeof(uint8_t *));

    struct search_worker workers[SEARCH_JOBS_MAX] = {};
    *self = (struct search){
        .model = model, .limits = limits, .workers = workers, .pages_max = (uint32_t)pages
    };
    for (size_t i = 0; i < ARRAY_COUNT; i++)
        self->block[i] = self->pointers + pages + i * blocks;

    self->states_max = limits->states_max;
    pthread_mutex_init(&self->lock, NULL);
    /* A batch is flushed only between states, so it needs space for the successors of one more.
     * Most of that is never touched. */
    const size_t capacity = BATCH_SIZE + model->successors_max;
    for (int i = 0; i < limits->jobs; i++) {
        struct search_worker *worker = &self->workers[i];
        worker->search = self;
        worker->batch.items = xmalloc(capacity * sizeof *worker->batch.items);
        worker->batch.states = xmalloc(capacity * model->state_bytes_max);
    }

    breadth_first_search(self);

    for (int i = 0; i < limits->jobs; i++) {
        free(workers[i].batch.items);
        free(workers[i].batch.states);
    }

    self->workers = NULL;
    *stats = self->stats;
    return self;
}

void search_close(struct search *self) {
    for (uint32_t i = 0; i < self->page_count; i++)
        free(self->pointers[i]);
    pthread_mutex_destroy(&self->lock);
    free(self);
}

void search_build_path(const struct search *self, uint32_t state, struct search_path *out) {
    uint32_t at = state;
    for (out->length = 0; at >= self->initial_number_end; out->length++)
        at = *(const uint32_t *)search_at(self, ARRAY_PARENTS, at);
    out->initial_index = *(const uint32_t *)search_at(self, ARRAY_PARENTS, at);
    out->fingerprints = xcalloc(out->length, sizeof *out->fingerprints);

    for (uint32_t i = out->length; i-- > 0;) {
        out->fingerprints[i] = fingerprint_of(self, state);
        state = *(const uint32_t *)search_at(self, ARRAY_PARENTS, state);
    }
}
