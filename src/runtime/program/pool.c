/* Three precautions keep what `init` does not clear, a "leftover", from changing a verdict.
 *
 * 1. The next life of a process is in another run.  So a leftover cannot stand in for a `store`.
 * 2. A probe plays a used process a life that a new one has had.  It is cheap, and shows leftovers
 *    that often matter.
 * 3. An audit plays a new process a life that a used one has had.  It costs a start, so it is for
 *    novel lives: those in which one kind of step came without another that had always preceded
 *    it.  Such a step may read a variable that nothing in this life has set.
 */
#include "runtime/program/pool.h"

#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "runtime/program/response.h"
#include "runtime/program/host.h"
#include "runtime/program/transcript.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cpu_meter.h"

#define IDLE_BYTES_MAX (INT64_C(2) << 30) /* resident; much of that is shared */

enum {
    IDLE_MAX = 40,   /* few runs have more lives */
    LIVES_MAX = 256, /* of a process, which may leak descriptors or slow down */
    GROWTH_MAX = 3,  /* of its memory since its first life, as a factor */
    LIVES_PER_MEASUREMENT = 8,
    REFERENCES_MAX = 96,
    FIRST_PROBES = 128, /* until so many have passed, each reuse has one */
    REUSES_PER_PROBE = 16,
    KINDS_MAX = 64, /* the bits of a set */
};

/* What a process has been through. */
struct wear {
    uint64_t run; /* the number of its last one */
    int lives;
    int64_t first_bytes, bytes; /* resident after its first life, and lately */
};

struct used_process {
    struct process process;
    struct wear wear;
};

/* A step is a line with its answer. */
struct step_kind {
    char type[EVENT_WORD_BYTES]; /* of the line */
    enum role role;              /* of the node that got it */
    bool acts;                   /* the answer is more than a `state` */
};

struct step_kinds {
    int count;
    struct step_kind kind[KINDS_MAX]; /* in the order of their first steps */
};

struct process_pool {
    atomic_bool has_stopped, is_tainted;
    pthread_mutex_t lock; /* of all that follows */
    enum reuse_obstacle obstacle;
    uint64_t runs, reuses, probes;
    struct rng rng;

    int idle_count;
    struct used_process idle[IDLE_MAX]; /* the oldest first */

    /* What new processes have done.  A reference never changes, so it is read without the lock. */
    int reference_count;
    struct life reference[REFERENCES_MAX];
    struct step_kinds kinds;
    uint64_t came_without[KINDS_MAX]; /* for each kind, those that have not always preceded it */
};

struct pool_node {
    bool is_recorded; /* it lives, began without files, and all its answers were whole */
    struct wear wear;
    struct life life;
    struct step_kinds kinds;
};

struct pool_run {
    struct process_pool *pool;
    struct host *host;
    uint64_t number;
    struct pool_node node[];
};

/* ---- idle processes ---- */

static void stop_reuse(struct process_pool *self, enum reuse_obstacle obstacle) {
    pthread_mutex_lock(&self->lock);
    if (!atomic_exchange(&self->has_stopped, true))
        self->obstacle = obstacle;
    if (self->reuses > 0)
        self->is_tainted = true;

    while (self->idle_count > 0)
        process_close(&self->idle[--self->idle_count].process);
    pthread_mutex_unlock(&self->lock);
}

/* Takes the oldest process whose last life was not in this run.  Returns false if there is none. */
static bool take_idle(struct process_pool *self, uint64_t run, struct used_process *out) {
    pthread_mutex_lock(&self->lock);
    int i = 0;
    while (i < self->idle_count && self->idle[i].wear.run == run)
        i++;

    const bool is_found = i < self->idle_count;
    if (is_found) {
        *out = self->idle[i];
        self->idle_count--;
        memmove(&self->idle[i], &self->idle[i + 1], (size_t)(self->idle_count - i) * sizeof *out);
    }

    pthread_mutex_unlock(&self->lock);
    return is_found;
}

static void count_life(struct used_process *used) {
    struct wear *wear = &used->wear;
    if (wear->lives++ % LIVES_PER_MEASUREMENT != 0)
        return;

    struct core_meter meter;
    core_meter_open_process(&meter, used->process.pid);
    wear->bytes = meter.totals.resident_bytes;
    core_meter_close(&meter);

    if (wear->lives == 1)
        wear->first_bytes = wear->bytes;
}

static bool is_worn_out(const struct wear *wear) {
    return wear->lives >= LIVES_MAX || wear->bytes > GROWTH_MAX * wear->first_bytes;
}

/* The caller holds the lock. */
static bool has_capacity(const struct process_pool *self, int64_t bytes) {
    for (int i = 0; i < self->idle_count; i++)
        bytes += self->idle[i].wear.bytes;
    return !self->has_stopped && self->idle_count < IDLE_MAX && bytes <= IDLE_BYTES_MAX;
}

static void empty_log(struct process *process) {
    struct text path = text_local(PATH_MAX);
    process_log(process, &path);
    if (truncate(path.data, 0) == 0)
        process->log_begin = 0;
}

/* Keeps a process whose life is over, or else closes it. */
static void put_idle(struct process_pool *self, struct used_process *used) {
    count_life(used);
    empty_log(&used->process);

    pthread_mutex_lock(&self->lock);
    const bool is_kept = !is_worn_out(&used->wear) && has_capacity(self, used->wear.bytes);
    if (is_kept)
        self->idle[self->idle_count++] = *used;
    pthread_mutex_unlock(&self->lock);

    if (!is_kept)
        process_close(&used->process);
}

/* ---- what new processes have done ---- */

/* Returns the index of a kind, which is added if it is new; or KINDS_MAX if there is no room. */
static int intern_kind(struct step_kinds *self, const struct step_kind *kind) {
    int i = 0;
    while (i < self->count &&
           (self->kind[i].role != kind->role || self->kind[i].acts != kind->acts ||
            !text_equal(self->kind[i].type, kind->type)))
        i++;

    if (i == self->count && i < KINDS_MAX)
        self->kind[self->count++] = *kind;
    return i;
}

/* Notes the order of the steps in a life, and returns whether it is novel. */
static bool note_order(struct process_pool *self, const struct step_kinds *kinds) {
    uint64_t missing = UINT64_MAX;
    bool is_novel = false;

    pthread_mutex_lock(&self->lock);
    for (int i = 0; i < kinds->count; i++) {
        const int kind = intern_kind(&self->kinds, &kinds->kind[i]);
        if (kind == KINDS_MAX)
            continue;

        is_novel |= (missing & ~self->came_without[kind]) != 0;
        self->came_without[kind] |= missing;
        missing &= ~(UINT64_C(1) << kind);
    }

    pthread_mutex_unlock(&self->lock);
    return is_novel;
}

/* Takes the record over if there is room for it. */
static void add_reference(struct process_pool *self, struct life *life) {
    pthread_mutex_lock(&self->lock);
    if (self->reference_count < REFERENCES_MAX) {
        self->reference[self->reference_count++] = *life;
        *life = (struct life){ .is_full = false };
    }

    pthread_mutex_unlock(&self->lock);
}

/* ---- probes and audits ---- */

/* Returns whether a process repeats a life.  If not, it is closed. */
static bool repeats(struct process_pool *self, struct process *process, const struct life *life,
                    int64_t timeout_ns) {
    const enum replay_end end = life_replay(life, process, timeout_ns);
    if (process_has_files(process))
        stop_reuse(self, OBSTACLE_FILES);
    else if (end == REPLAY_DIFFERS)
        stop_reuse(self, OBSTACLE_LEFTOVER);
    else if (end == REPLAY_SAME)
        return true;

    process_close(process);
    return false;
}

/* Probes a process if that is due.  One that does not pass is closed. */
static bool passes_probe(struct process_pool *self, struct process *process) {
    const struct life *life = NULL;

    pthread_mutex_lock(&self->lock);
    if (self->probes < FIRST_PROBES || self->reuses % REUSES_PER_PROBE == 0) {
        life = &self->reference[rng_below(&self->rng, (uint32_t)self->reference_count)];
        self->probes++;
    }

    pthread_mutex_unlock(&self->lock);
    return life == NULL || repeats(self, process, life, ANSWER_STEP_NS);
}

static void audit(const struct pool_run *run, struct life *life) {
    struct used_process fresh = { { .in = -1, .out = -1 }, { .run = run->number } };
    struct err_info info;
    if (process_start(&fresh.process, run->host->launcher, run->host->command, &info) != ERR_NONE ||
        !repeats(run->pool, &fresh.process, life, ANSWER_INIT_NS))
        return;

    add_reference(run->pool, life);
    put_idle(run->pool, &fresh);
}

/* ---- for its owner ---- */

struct process_pool *pool_open(void) {
    struct process_pool *self = calloc(1, sizeof *self);
    if (self == NULL)
        return NULL;

    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    rng_init(&self->rng, 1);
    return self;
}

void pool_close(struct process_pool *self) {
    if (self == NULL)
        return;

    for (int i = 0; i < self->idle_count; i++)
        process_close(&self->idle[i].process);
    for (int i = 0; i < self->reference_count; i++)
        life_free(&self->reference[i]);

    pthread_mutex_destroy(&self->lock);
    free(self);
}

enum reuse_obstacle pool_obstacle(struct process_pool *self) {
    pthread_mutex_lock(&self->lock);
    const enum reuse_obstacle obstacle = self->obstacle;
    pthread_mutex_unlock(&self->lock);
    return obstacle;
}

const atomic_bool *pool_stop(const struct process_pool *self) {
    return &self->has_stopped;
}

bool pool_is_tainted(const struct process_pool *self) {
    return self->is_tainted;
}

void pool_distrust(struct process_pool *self) {
    stop_reuse(self, OBSTACLE_LEFTOVER);
    self->is_tainted = true;
}

void pool_test_now(struct process_pool *self) {
    struct used_process used;
    while (self->reuses > 0 && self->probes < FIRST_PROBES && take_idle(self, 0, &used) &&
           passes_probe(self, &used.process))
        put_idle(self, &used);
}

/* ---- for a run ---- */

struct pool_run *pool_join(struct process_pool *pool, struct host *host) {
    if (pool == NULL || pool->has_stopped)
        return NULL;

    struct pool_run *self = calloc(1, sizeof *self + host->header.elect.nodes * sizeof *self->node);
    if (self == NULL)
        return NULL;

    self->pool = pool;
    self->host = host;
    pthread_mutex_lock(&pool->lock);
    self->number = ++pool->runs;
    pthread_mutex_unlock(&pool->lock);
    return self;
}

/* Returns false if another thread has met an obstacle meanwhile. */
static bool count_reuse(struct process_pool *self) {
    pthread_mutex_lock(&self->lock);
    const bool is_allowed = !self->has_stopped;
    self->reuses += is_allowed;
    pthread_mutex_unlock(&self->lock);
    return is_allowed;
}

bool pool_begin_life(struct pool_run *self, uint8_t node) {
    if (self == NULL)
        return false;

    struct pool_node *own = &self->node[node];
    struct process *process = &self->host->node[node].process;
    own->is_recorded = !process_has_files(process);
    own->wear = (struct wear){ .lives = 0 };
    own->kinds.count = 0;

    struct used_process used;
    if (!own->is_recorded || !take_idle(self->pool, self->number, &used))
        return false;
    if (!passes_probe(self->pool, &used.process) || !count_reuse(self->pool)) {
        process_close(&used.process);
        return false;
    }

    process_close(process);
    *process = used.process;
    own->wear = used.wear;
    return true;
}

void pool_note_line(struct pool_run *self, uint8_t node) {
    if (self != NULL && self->node[node].is_recorded)
        life_add_line(&self->node[node].life, self->host->line, self->host->line_bytes);
}

void pool_note_answer(struct pool_run *self, uint8_t node, const struct answer *answer,
                      enum answer_end end) {
    if (self == NULL)
        return;

    struct pool_node *own = &self->node[node];
    own->is_recorded &= end == ANSWER_WHOLE;
    if (!own->is_recorded || own->life.is_full)
        return;

    const struct host_node *program = &self->host->node[node];
    struct step_kind kind = { .role = role_by_name(program->reported.role),
                              .acts = answer->count > 1 };
    text_copy(kind.type, sizeof kind.type, program->asked);
    (void)intern_kind(&own->kinds, &kind);
    life_add_answer(&own->life, answer);
}

/* Has a node's program kept to the protocol, and has all that it wrote been read? */
static bool has_ended_well(const struct pool_run *self, uint8_t node) {
    const struct host_node *program = &self->host->node[node];
    return self->node[node].is_recorded && self->host->sim.ring.err == ERR_NONE &&
           program->mistakes == 0 && program->process.pid != 0 &&
           buffer_bytes(&program->process.output) == 0;
}

static void take_back(struct pool_run *self, struct pool_node *own, struct process *process) {
    const bool is_novel = note_order(self->pool, &own->kinds);
    if (own->wear.lives == 0)
        add_reference(self->pool, &own->life);
    else if (is_novel)
        audit(self, &own->life);

    own->wear.run = self->number;
    put_idle(self->pool, &(struct used_process){ *process, own->wear });
    *process = (struct process){ .in = -1, .out = -1 };
}

void pool_end_life(struct pool_run *self, uint8_t node) {
    if (self == NULL)
        return;

    struct pool_node *own = &self->node[node];
    struct process *process = &self->host->node[node].process;
    if (process_has_files(process))
        stop_reuse(self->pool, OBSTACLE_FILES);
    else if (has_ended_well(self, node) && !self->pool->has_stopped)
        take_back(self, own, process);

    own->is_recorded = false;
    life_free(&own->life);
}

void pool_leave(struct pool_run *self) {
    for (uint8_t node = 0; self != NULL && node < self->host->header.elect.nodes; node++)
        pool_end_life(self, node);
    free(self);
}
