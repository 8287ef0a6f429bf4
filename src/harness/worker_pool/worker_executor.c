/* Executes each run in its own worker process.
 *
 * All runs are in one list, in start order.  Each step of the pool collects one exited worker or
 * starts at most one.
 */
#include "harness/worker_pool/worker_executor.h"

#include <stdlib.h>
#include <string.h>

#include "harness/worker_pool/machine.h"
#include "harness/worker_pool/worker.h"
#include "campaign/campaign.h"
#include "campaign/executor.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/programs.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "systems/subject/trace/system_setup.h"

#define POLL_INTERVAL_NS (100 * NS_PER_MS)
#define MEMORY_CHECK_INTERVAL_US US_PER_S
/* A start takes about as much CPU time as the cluster uses, on average, in this period. */
#define START_EQUIVALENT_US (30 * US_PER_S)
#define START_BURST_MAX_US (5 * US_PER_S) /* after this, any starting cluster uses little CPU */
#define MEMORY_FLOOR_BYTES (32 * MIB_BYTES)
#define DISK_FLOOR_BYTES (4 * MIB_BYTES)
enum {
    CORES_PER_START = 2,  /* the nodes of a cluster load their programs at the same time */
    RUNS_AHEAD_MAX = 512, /* each takes memory */
    NAME_COLUMNS = 22,    /* in the progress display */
};

struct pool_entry {
    struct pool_entry *next;
    struct pending_run *pending; /* borrowed; NULL once it is cancelled */
    int priority;
    int64_t started_us; /* TIME_NEVER while it is queued */
    struct worker worker;
};

struct cluster_pool {
    struct pool_entry *entries; /* owned */
    int max_parallel_runs;      /* --jobs, or 0 */
    struct machine machine;     /* before the first run */
    int64_t next_memory_check_us;
    bool is_interrupted; /* by the campaign */
    enum err err;        /* fatal error: no more runs can start */
    struct err_info info;
};

/* ---- the list ---- */

static bool is_queued(const struct pool_entry *entry) {
    return entry->started_us == TIME_NEVER;
}

static bool is_running(const struct pool_entry *entry) {
    return !is_queued(entry) && entry->pending != NULL;
}

static struct pool_entry *first_queued(const struct cluster_pool *self) {
    struct pool_entry *entry = self->entries;
    while (entry != NULL && !is_queued(entry))
        entry = entry->next;
    return entry;
}

/* Includes the workers of cancelled runs, which are still stopping. */
static int count_workers(const struct cluster_pool *self) {
    int count = 0;
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        count += !is_queued(entry);
    return count;
}

static void remove_entry(struct cluster_pool *self, struct pool_entry *entry) {
    for (struct pool_entry **link = &self->entries; *link != NULL; link = &(*link)->next) {
        if (*link == entry) {
            *link = entry->next;
            break;
        }
    }

    worker_free(&entry->worker);
    free(entry);
}

/* ---- progress ---- */

static void warn_of_stuck_runs(const struct cluster_pool *self) {
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        struct text wait = text_local(WAITING_BYTES);
        if (is_running(entry) && worker_describe_wait(&entry->worker, &wait))
            waiting_warn(wait.data);
    }
}

static void describe_run(const struct pool_entry *entry, struct text *out) {
    const char *phase = worker_phase(&entry->worker);
    struct text wait = text_local(WAITING_BYTES);
    (void)worker_describe_wait(&entry->worker, &wait);

    text_appendf(out, "%s", entry->pending->run.name);
    text_append_spaces(out, NAME_COLUMNS - text_columns(entry->pending->run.name));
    text_appendf(out, " %3lld s  %s", (long long)((clock_now_us() - entry->started_us) / US_PER_S),
                 phase != NULL ? phase : "starting");
    if (wait.length > 0)
        text_appendf(out, ": waiting for %s", wait.data);
    text_append_char(out, '\n');
}

static void describe_runs(void *pool, struct text *out) {
    const struct cluster_pool *self = pool;
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (is_running(entry))
            describe_run(entry, out);
    }
}

/* ---- starting ---- */

static bool is_interrupted(const struct cluster_pool *self) {
    return self->is_interrupted || signals_pending() != 0;
}

/* Returns true while an active run's cluster may still be loading its programs.  After that, it
 * mostly waits for its timers until it is ready. */
static bool is_loading(const struct pool_entry *entry) {
    const struct resources cost = header_resource_usage(&entry->pending->run.spec.header);
    const int64_t burst_us =
        time_min(cost.millicores * START_EQUIVALENT_US / 1000, START_BURST_MAX_US);
    return worker_phase(&entry->worker) == NULL && clock_now_us() < entry->started_us + burst_us;
}

static bool can_start(const struct cluster_pool *self, const struct pending_run *pending) {
    struct resources total = header_resource_usage(&pending->run.spec.header);
    int starting = 0;

    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (!is_running(entry))
            continue;

        resources_add(&total, header_resource_usage(&entry->pending->run.spec.header), 1);
        starting += is_loading(entry);
    }

    if (starting * CORES_PER_START >= self->machine.quota_cores)
        return false;
    if (self->max_parallel_runs > 0)
        return count_workers(self) < self->max_parallel_runs;
    return count_workers(self) == 0 || machine_has_capacity(&self->machine, total);
}

/* If the fork fails, the run waits for the running workers. */
static void start_entry(struct cluster_pool *self, struct pool_entry *entry) {
    const enum err err = worker_start(&entry->worker, entry->pending, &self->info);
    if (err != ERR_NONE) {
        worker_free(&entry->worker);
        self->err = count_workers(self) == 0 ? err : ERR_NONE;
        return;
    }

    entry->pending->run.has_worker = true;
    entry->started_us = clock_now_us();
}

/* ---- ending ---- */

static void stop_workers(struct cluster_pool *self) {
    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        worker_stop(&entry->worker);
}

static bool poll_out_of_memory(struct cluster_pool *self) {
    const struct machine now = machine_read(programs_launcher.dir);
    self->next_memory_check_us = clock_now_us() + MEMORY_CHECK_INTERVAL_US;
    return now.free_memory_bytes < MEMORY_FLOOR_BYTES || now.oom_kills > self->machine.oom_kills;
}

/* A shortage is an unplanned fault in every cluster, so it voids all runs in progress.  Reading the
 * memory is expensive, but must precede each result, which an OOM kill could have caused. */
static void check_resources(struct cluster_pool *self, bool has_result) {
    const char *dir = programs_launcher.dir;
    const int workers = count_workers(self);
    const char *amount =
        workers > 1 ? text_temp("for %d clusters in parallel (use --jobs to run fewer)", workers)
                    : "even for one cluster";

    if (machine_free_disk_bytes(dir) < DISK_FLOOR_BYTES)
        self->err =
            err_describe(&self->info, ERR_WRITE,
                         "the disk of %.*s is too full %s; set TMPDIR to use another directory",
                         (int)(strrchr(dir, '/') - dir), dir, amount);
    else if ((has_result || clock_now_us() >= self->next_memory_check_us) &&
             poll_out_of_memory(self))
        self->err =
            err_describe(&self->info, ERR_NO_MEMORY, "there is not enough memory %s", amount);

    if (self->err != ERR_NONE)
        stop_workers(self);
}

/* Sets the run's result to the pool's error, or else to the death of its worker. */
static void set_error(const struct cluster_pool *self, const struct pool_entry *entry) {
    struct pending_run *pending = entry->pending;
    pending->has_result = true;
    pending->is_fatal = self->err != ERR_NONE;

    struct err_info error_info;
    struct text message = err_info_begin(&error_info);
    text_appendf(&message, "the run was not %s: ", is_queued(entry) ? "started" : "finished");
    if (pending->is_fatal)
        text_append(&message, self->info.text);
    else
        worker_describe_exit(&entry->worker, &message);

    run_result_from_error(pending->is_fatal ? self->err : ERR_NO_THREAD, &error_info,
                          &pending->run.result);
}

/* Frees an entry without a live worker.  Returns its run, or NULL if that was cancelled. */
static struct pending_run *finish_entry(struct cluster_pool *self, struct pool_entry *entry) {
    struct pending_run *pending = entry->pending;
    if (pending != NULL && self->err == ERR_NONE)
        worker_transfer_result(&entry->worker, pending);
    if (pending != NULL && !pending->has_result && !is_interrupted(self))
        set_error(self, entry);

    remove_entry(self, entry);
    return pending;
}

/* ---- the executor ---- */

static void interrupt_runs(void *pool) {
    struct cluster_pool *self = pool;
    self->is_interrupted = true;
    stop_workers(self);
}

static struct pending_run *collect_run(void *pool) {
    struct cluster_pool *self = pool;

    /* After a signal, the workers have their own timeouts.  This process's grace period begins when
     * they have exited. */
    if (signals_pending() != 0)
        signals_restart_grace_period(count_workers(self) > 0);

    struct pool_entry *ended = self->entries;
    while (ended != NULL && (is_queued(ended) || !worker_reap(&ended->worker)))
        ended = ended->next;
    if (self->err == ERR_NONE)
        check_resources(self, ended != NULL);
    if (ended != NULL)
        return finish_entry(self, ended);

    struct pool_entry *queued = first_queued(self);
    if (queued != NULL && (self->err != ERR_NONE || is_interrupted(self)))
        return finish_entry(self, queued);
    if (queued != NULL && can_start(self, queued->pending))
        start_entry(self, queued);

    warn_of_stuck_runs(self);
    (void)sys_poll(NULL, 0, POLL_INTERVAL_NS);
    return NULL;
}

static enum err open_pool(const struct campaign_limits *limits, void **out, struct err_info *info) {
    const enum err err = programs_open(info);
    if (err != ERR_NONE)
        return err;

    struct cluster_pool *self = xcalloc(1, sizeof *self);

    self->max_parallel_runs = limits->max_parallel_runs;
    self->machine = machine_read(programs_launcher.dir);
    *out = self;
    return ERR_NONE;
}

/* The workers of cancelled runs may still be taking their clusters down. */
static void close_pool(void *pool) {
    struct cluster_pool *self = pool;
    while (self->entries != NULL) {
        while (!worker_reap(&self->entries->worker)) {
            signals_restart_grace_period(true);
            (void)sys_poll(NULL, 0, POLL_INTERVAL_NS);
        }

        remove_entry(self, self->entries);
    }

    signals_restart_grace_period(false);
    free(self);
}

static enum err add_run(void *pool, struct pending_run *pending, struct err_info *) {
    struct cluster_pool *self = pool;
    struct pool_entry *entry = xmalloc(sizeof *entry);

    struct pool_entry **link = &self->entries;
    while (*link != NULL && (*link)->priority >= pending->run.priority)
        link = &(*link)->next;

    *entry = (struct pool_entry){ *link, pending, pending->run.priority, .started_us = TIME_NEVER };
    *link = entry;
    return ERR_NONE;
}

static bool has_capacity(void *pool, const struct campaign *campaign, int pending_count) {
    return pending_count < RUNS_AHEAD_MAX &&
           (!campaign->plans_lazily || first_queued(pool) == NULL);
}

static void cancel_run(void *pool, struct pending_run *pending) {
    struct cluster_pool *self = pool;
    struct pool_entry *entry = self->entries;
    while (entry->pending != pending)
        entry = entry->next;

    entry->pending = NULL;
    if (is_queued(entry))
        remove_entry(self, entry);
    else
        worker_stop(&entry->worker);
}

static int count_parallel(const struct campaign_limits *limits, const struct trace_header *header,
                          int runs) {
    if (limits->max_parallel_runs > 0)
        return limits->max_parallel_runs < runs ? limits->max_parallel_runs : runs;

    struct err_info ignored;
    if (programs_open(&ignored) != ERR_NONE)
        return 1;

    const struct machine machine = machine_read(programs_launcher.dir);
    struct resources total = header_resource_usage(header);
    int count = 1;
    for (; count < runs; count++) {
        resources_add(&total, header_resource_usage(header), 1);
        if (!machine_has_capacity(&machine, total))
            break;
    }

    return count;
}

const struct executor worker_executor = {
    .count_parallel = count_parallel,
    .stagger_max_us = START_BURST_MAX_US,
    .open = open_pool,
    .close = close_pool,
    .add = add_run,
    .has_capacity = has_capacity,
    .collect = collect_run,
    .cancel = cancel_run,
    .interrupt = interrupt_runs,
    .describe_runs = describe_runs,
};
