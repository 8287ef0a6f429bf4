/* A pool of reusable processes.  Three measures keep leaked state, which `init` fails to clear,
 * from changing a verdict:
 *
 * 1. A process is never reused within the same run, so leaked state cannot substitute for a
 *    `store`.
 * 2. A probe replays the transcript of a new process to a used one.  It is cheap, and finds leaks
 *    that often matter.
 * 3. An audit replays the transcript of a used process to a new one.  It costs a process start, so
 *    it is done only for novel transcripts: those in which a kind of step occurs without another
 *    kind that has always preceded it.  Such a step may read a variable that this incarnation never
 *    set.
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
#include "runtime/threads/memory.h"

#define IDLE_BYTES_MAX (INT64_C(2) << 30) /* resident memory, much of which is shared */

enum {
    IDLE_MAX = 40,  /* few runs have more incarnations */
    USES_MAX = 256, /* per process, which may leak descriptors or slow down */
    GROWTH_MAX = 3, /* factor of memory growth since the first use */
    USES_PER_MEASUREMENT = 8,
    REFERENCES_MAX = 96,
    FIRST_PROBES = 128, /* until this many probes, every reuse is probed */
    REUSES_PER_PROBE = 16,
    KINDS_MAX = 64, /* the size of a bit set */
};

/* Usage statistics of a process. */
struct process_usage {
    uint64_t last_run; /* number of the last run that used it */
    int uses;
    /* Resident memory after the first use, and most recently. */
    int64_t first_resident_bytes, resident_bytes;
};

struct used_process {
    struct process process;
    struct process_usage usage;
};

/* A step is an input line with its response. */
struct step_kind {
    char type[EVENT_WORD_BYTES]; /* the input line's type */
    enum role role;              /* the receiver's role */
    bool has_effects;            /* the response is more than a `state` */
};

struct step_kinds {
    int count;
    struct step_kind kind[KINDS_MAX]; /* in order of first occurrence */
};

struct process_pool {
    atomic_bool has_stopped, is_tainted;
    pthread_mutex_t lock; /* protects all following members */
    enum reuse_blocker blocker;
    uint64_t runs, reuses, probes;
    struct rng rng;

    int idle_count;
    struct used_process idle[IDLE_MAX]; /* oldest first */

    /* Transcripts of new processes.  They are immutable, so they can be read without the lock. */
    int reference_count;
    struct transcript reference[REFERENCES_MAX];
    struct step_kinds kinds;
    uint64_t seen_without[KINDS_MAX]; /* per kind, the kinds that have not always preceded it */
};

struct pool_node {
    bool is_recorded; /* running, started without files, and all responses were complete */
    struct process_usage usage;
    struct transcript transcript;
    struct step_kinds kinds;
};

struct pool_run {
    struct process_pool *pool;
    struct host *host;
    uint64_t number;
    struct pool_node node[];
};

/* ---- idle processes ---- */

static void stop_reuse(struct process_pool *self, enum reuse_blocker blocker) {
    pthread_mutex_lock(&self->lock);
    if (!atomic_exchange(&self->has_stopped, true))
        self->blocker = blocker;
    if (self->reuses > 0)
        self->is_tainted = true;

    while (self->idle_count > 0)
        process_close(&self->idle[--self->idle_count].process);
    pthread_mutex_unlock(&self->lock);
}

/* Removes the oldest idle process that was not last used in this run.  Returns false if there is
 * none. */
static bool pop_idle(struct process_pool *self, uint64_t run, struct used_process *out) {
    pthread_mutex_lock(&self->lock);
    int i = 0;
    while (i < self->idle_count && self->idle[i].usage.last_run == run)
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

static void count_use(struct used_process *used) {
    struct process_usage *usage = &used->usage;
    if (usage->uses++ % USES_PER_MEASUREMENT != 0)
        return;

    struct cpu_meter meter;
    cpu_meter_open_process(&meter, used->process.pid);
    usage->resident_bytes = meter.totals.resident_bytes;
    cpu_meter_close(&meter);

    if (usage->uses == 1)
        usage->first_resident_bytes = usage->resident_bytes;
}

static bool should_retire(const struct process_usage *usage) {
    return usage->uses >= USES_MAX ||
           usage->resident_bytes > GROWTH_MAX * usage->first_resident_bytes;
}

/* The caller holds the lock. */
static bool has_capacity(const struct process_pool *self, int64_t bytes) {
    for (int i = 0; i < self->idle_count; i++)
        bytes += self->idle[i].usage.resident_bytes;
    return !self->has_stopped && self->idle_count < IDLE_MAX && bytes <= IDLE_BYTES_MAX;
}

static void empty_log(struct process *process) {
    struct text path = text_local_exact(PATH_MAX);
    process_append_log_path(process, &path);
    if (!path.truncated && truncate(path.data, 0) == 0)
        process->log_offset = 0;
}

/* Adds a process to the idle list, or closes it if it cannot be reused. */
static void put_idle(struct process_pool *self, struct used_process *used) {
    count_use(used);
    empty_log(&used->process);

    pthread_mutex_lock(&self->lock);
    const bool is_reusable =
        !should_retire(&used->usage) && has_capacity(self, used->usage.resident_bytes);
    if (is_reusable)
        self->idle[self->idle_count++] = *used;
    pthread_mutex_unlock(&self->lock);

    if (!is_reusable)
        process_close(&used->process);
}

/* ---- reference transcripts ---- */

/* Returns the index of a kind, adding it if it is new, or KINDS_MAX if the table is full. */
static int intern_kind(struct step_kinds *self, const struct step_kind *kind) {
    int i = 0;
    while (i < self->count &&
           (self->kind[i].role != kind->role || self->kind[i].has_effects != kind->has_effects ||
            !text_equal(self->kind[i].type, kind->type)))
        i++;

    if (i == self->count && i < KINDS_MAX)
        self->kind[self->count++] = *kind;
    return i;
}

/* Records the order of the steps in a transcript, and returns whether it is novel. */
static bool record_order(struct process_pool *self, const struct step_kinds *kinds) {
    uint64_t missing = UINT64_MAX;
    bool is_novel = false;

    pthread_mutex_lock(&self->lock);
    for (int i = 0; i < kinds->count; i++) {
        const int kind = intern_kind(&self->kinds, &kinds->kind[i]);
        if (kind == KINDS_MAX)
            continue;

        is_novel |= (missing & ~self->seen_without[kind]) != 0;
        self->seen_without[kind] |= missing;
        missing &= ~(UINT64_C(1) << kind);
    }

    pthread_mutex_unlock(&self->lock);
    return is_novel;
}

/* Takes ownership of the transcript, unless the table is full. */
static void add_reference(struct process_pool *self, struct transcript *transcript) {
    pthread_mutex_lock(&self->lock);
    if (self->reference_count < REFERENCES_MAX) {
        self->reference[self->reference_count++] = *transcript;
        *transcript = (struct transcript){ .is_full = false };
    }

    pthread_mutex_unlock(&self->lock);
}

/* ---- probes and audits ---- */

/* Returns whether a process replay_or_close a transcript.  If not, the process is closed. */
static bool replay_or_close(struct process_pool *self, struct process *process,
                            const struct transcript *transcript, int64_t timeout_ns) {
    const enum replay_result result = transcript_replay(transcript, process, timeout_ns);
    if (process_has_files(process))
        stop_reuse(self, BLOCKER_FILES);
    else if (result == REPLAY_DIFFERS)
        stop_reuse(self, BLOCKER_LEAKED_STATE);
    else if (result == REPLAY_SAME)
        return true;

    process_close(process);
    return false;
}

/* Probes `process` if a probe is due.  If the probe fails, closes the process and returns false. */
static bool passes_probe(struct process_pool *self, struct process *process) {
    const struct transcript *transcript = NULL;

    pthread_mutex_lock(&self->lock);
    if (self->probes < FIRST_PROBES || self->reuses % REUSES_PER_PROBE == 0) {
        transcript = &self->reference[rng_below(&self->rng, (uint32_t)self->reference_count)];
        self->probes++;
    }

    pthread_mutex_unlock(&self->lock);
    return transcript == NULL || replay_or_close(self, process, transcript, RESPONSE_TIMEOUT_NS);
}

static void audit(const struct pool_run *run, struct transcript *transcript) {
    struct used_process fresh = { { .stdin_fd = -1, .stdout_fd = -1 },
                                  { .last_run = run->number } };
    struct err_info info;
    if (process_start(&fresh.process, run->host->launcher, run->host->command, &info) != ERR_NONE ||
        !replay_or_close(run->pool, &fresh.process, transcript, RESPONSE_INIT_TIMEOUT_NS))
        return;

    add_reference(run->pool, transcript);
    put_idle(run->pool, &fresh);
}

/* ---- for the owner ---- */

struct process_pool *pool_open(void) {
    struct process_pool *self = xcalloc(1, sizeof *self);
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
        transcript_free(&self->reference[i]);

    pthread_mutex_destroy(&self->lock);
    free(self);
}

enum reuse_blocker pool_reuse_blocker(struct process_pool *self) {
    pthread_mutex_lock(&self->lock);
    const enum reuse_blocker blocker = self->blocker;
    pthread_mutex_unlock(&self->lock);
    return blocker;
}

const atomic_bool *pool_stopped_flag(const struct process_pool *self) {
    return &self->has_stopped;
}

bool pool_is_tainted(const struct process_pool *self) {
    return self->is_tainted;
}

void pool_taint(struct process_pool *self) {
    stop_reuse(self, BLOCKER_LEAKED_STATE);
    self->is_tainted = true;
}

void pool_probe_idle(struct process_pool *self) {
    struct used_process used;
    while (self->reuses > 0 && self->probes < FIRST_PROBES && pop_idle(self, 0, &used) &&
           passes_probe(self, &used.process))
        put_idle(self, &used);
}

/* ---- for runs ---- */

struct pool_run *pool_join(struct process_pool *pool, struct host *host) {
    if (pool == NULL || pool->has_stopped)
        return NULL;

    struct pool_run *self =
        xcalloc(1, sizeof *self + host->header.cluster.node_count * sizeof *self->node);

    self->pool = pool;
    self->host = host;
    pthread_mutex_lock(&pool->lock);
    self->number = ++pool->runs;
    pthread_mutex_unlock(&pool->lock);
    return self;
}

/* Returns false if another thread has stopped reuse in the meantime. */
static bool count_reuse(struct process_pool *self) {
    pthread_mutex_lock(&self->lock);
    const bool is_allowed = !self->has_stopped;
    self->reuses += is_allowed;
    pthread_mutex_unlock(&self->lock);
    return is_allowed;
}

bool pool_acquire(struct pool_run *self, uint8_t node) {
    if (self == NULL)
        return false;

    struct pool_node *entry = &self->node[node];
    struct process *process = &self->host->node[node].process;
    entry->is_recorded = !process_has_files(process);
    entry->usage = (struct process_usage){ .uses = 0 };
    entry->kinds.count = 0;

    struct used_process used;
    if (!entry->is_recorded || !pop_idle(self->pool, self->number, &used))
        return false;
    if (!passes_probe(self->pool, &used.process) || !count_reuse(self->pool)) {
        process_close(&used.process);
        return false;
    }

    process_close(process);
    *process = used.process;
    entry->usage = used.usage;
    return true;
}

void pool_record_line(struct pool_run *self, uint8_t node) {
    if (self != NULL && self->node[node].is_recorded)
        transcript_add_line(&self->node[node].transcript, self->host->line, self->host->line_bytes);
}

void pool_record_response(struct pool_run *self, uint8_t node, const struct response *response,
                          enum response_status status) {
    if (self == NULL)
        return;

    struct pool_node *entry = &self->node[node];
    entry->is_recorded &= status == RESPONSE_COMPLETE;
    if (!entry->is_recorded || entry->transcript.is_full)
        return;

    const struct host_node *program = &self->host->node[node];
    struct step_kind kind = { .role = role_by_name(program->reported.role),
                              .has_effects = response->line_count > 1 };
    text_copy(kind.type, sizeof kind.type, program->request_type);
    (void)intern_kind(&entry->kinds, &kind);
    transcript_add_response(&entry->transcript, response);
}

/* Returns true if a node's program followed the protocol and all its output has been read. */
static bool has_ended_cleanly(const struct pool_run *self, uint8_t node) {
    const struct host_node *program = &self->host->node[node];
    return self->node[node].is_recorded && self->host->sim.network.err == ERR_NONE &&
           program->protocol_errors == 0 && program->process.pid != 0 &&
           buffer_bytes(&program->process.output) == 0;
}

static void return_to_pool(struct pool_run *self, struct pool_node *entry,
                           struct process *process) {
    const bool is_novel = record_order(self->pool, &entry->kinds);
    if (entry->usage.uses == 0)
        add_reference(self->pool, &entry->transcript);
    else if (is_novel)
        audit(self, &entry->transcript);

    entry->usage.last_run = self->number;
    put_idle(self->pool, &(struct used_process){ *process, entry->usage });
    *process = (struct process){ .stdin_fd = -1, .stdout_fd = -1 };
}

void pool_release(struct pool_run *self, uint8_t node) {
    if (self == NULL)
        return;

    struct pool_node *entry = &self->node[node];
    struct process *process = &self->host->node[node].process;
    if (process_has_files(process))
        stop_reuse(self->pool, BLOCKER_FILES);
    else if (has_ended_cleanly(self, node) && !self->pool->has_stopped)
        return_to_pool(self, entry, process);

    entry->is_recorded = false;
    transcript_free(&entry->transcript);
}

void pool_leave(struct pool_run *self) {
    for (uint8_t node = 0; self != NULL && node < self->host->header.cluster.node_count; node++)
        pool_release(self, node);
    free(self);
}
