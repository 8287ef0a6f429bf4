/* The queue of a pool, and what becomes of a job whose worker has ended.
 *
 * All jobs are in one list, in the order in which they are to start.  Each step of the pool
 * measures the workers and the machine, collects a worker that has ended, and starts at most one.
 */
#include "bench/pool/worker_executor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/capacity.h"
#include "bench/pool/machine.h"
#include "bench/pool/worker.h"
#include "campaign/campaign.h"
#include "campaign/executor.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/session/programs.h"
#include "runtime/threads/core_meter.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

#define STEP_NS (100 * NS_PER_MS)
#define METER_US (3 * US_PER_S) /* between two readings of a worker's processes */
enum {
    BUSY_TRIES_MAX = 3,
    JOBS_AHEAD_MAX = 2 * CLUSTER_JOBS_MAX, /* each takes memory */
};

enum entry_state {
    ENTRY_QUEUED,
    ENTRY_RUNNING,
    ENTRY_CANCELLED, /* its worker is stopping, and then it is dropped */
    ENTRY_EVICTED,   /* its worker is stopping because of a shortage, and then it is queued again */
};

struct pool_entry {
    struct pool_entry *next;
    struct job *job; /* borrowed; NULL once it is cancelled */
    enum entry_state state;
    int priority;
    int busy_tries;
    int width;             /* at most so many jobs may run while it does */
    struct worker earlier; /* the last try that was busy: it counts if no other comes to its end */

    /* The current try. */
    struct worker worker;
    int peak; /* the most jobs that have run at once */
    int64_t started_us;
    int64_t ready_us;           /* 0 until its cluster has started */
    int64_t metered_us, cpu_us; /* the last reading of its processes */
};

struct cluster_pool {
    struct pool_entry *entries; /* owned */
    struct capacity capacity;
    int width;           /* a shortage lowers it */
    int timed_count;     /* jobs that have been played from a complete start, */
    int64_t timed_us;    /* and how long they ran after it */
    bool is_interrupted; /* by the campaign */
    enum err err;        /* why no job can start any more */
    struct err_info info;
};

/* ---- the list ---- */

static void insert(struct cluster_pool *self, struct pool_entry *entry) {
    struct pool_entry **place = &self->entries;
    while (*place != NULL && (*place)->priority >= entry->priority)
        place = &(*place)->next;

    entry->next = *place;
    *place = entry;
}

static struct pool_entry *take_out(struct cluster_pool *self, struct pool_entry *entry) {
    for (struct pool_entry **place = &self->entries; *place != NULL; place = &(*place)->next) {
        if (*place == entry) {
            *place = entry->next;
            break;
        }
    }

    return entry;
}

static void free_entry(struct pool_entry *entry) {
    worker_free(&entry->worker);
    worker_free(&entry->earlier);
    free(entry);
}

static int count_in(const struct cluster_pool *self, enum entry_state state) {
    int count = 0;
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        count += entry->state == state;
    return count;
}

static struct cluster_count count_clusters(const struct cluster_pool *self) {
    struct cluster_count count = { .queued = count_in(self, ENTRY_QUEUED) };
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        count.running += entry->state != ENTRY_QUEUED;
        count.starting += entry->state == ENTRY_RUNNING && entry->ready_us == 0;
    }

    return count;
}

static struct pool_entry *first_queued(const struct cluster_pool *self) {
    struct pool_entry *entry = self->entries;
    while (entry != NULL && entry->state != ENTRY_QUEUED)
        entry = entry->next;
    return entry;
}

/* ---- measuring ---- */

/* Reads the processes of a worker if that is due, and returns their CPU time since the last time.
 */
static int64_t meter_worker(struct cluster_pool *self, struct pool_entry *entry, int64_t now_us) {
    const bool has_just_started = entry->ready_us == 0 && worker_is_ready(&entry->worker);
    if (entry->worker.process == 0 || (!has_just_started && now_us < entry->metered_us + METER_US))
        return 0;

    struct core_meter meter;
    core_meter_open_process(&meter, entry->worker.process);
    const int64_t total_us = meter.totals.own_ns / 1000, cpu_us = total_us - entry->cpu_us;
    capacity_note_memory(&self->capacity, meter.totals.resident_bytes);
    core_meter_close(&meter);

    /* The total falls when a member is killed, and is 0 where the kernel does not tell. */
    if (has_just_started) {
        entry->ready_us = now_us;
        capacity_note_start(&self->capacity, total_us, now_us - entry->started_us);
    } else if (entry->ready_us != 0 && cpu_us >= 0 && total_us > 0) {
        capacity_note_run(&self->capacity, cpu_us, now_us - entry->metered_us,
                          entry->metered_us == entry->ready_us);
    } else if (entry->metered_us == entry->started_us && total_us > 0) {
        capacity_note_launch(&self->capacity, total_us, now_us - entry->started_us);
    }

    entry->cpu_us = total_us;
    entry->metered_us = now_us;
    return time_max(cpu_us, 0);
}

static void measure(struct cluster_pool *self, int64_t now_us) {
    int64_t cpu_us = 0;
    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state == ENTRY_RUNNING)
            cpu_us += meter_worker(self, entry, now_us);
    }

    capacity_read(&self->capacity, machine_read(programs_launcher.folder), count_clusters(self),
                  cpu_us, now_us);
}

/* A shortage is a fault that nobody has asked for, in every cluster.  So all are stopped, and then
 * half as many are tried.  If there was only one, nothing more can be played. */
static void meet_shortage(struct cluster_pool *self) {
    const enum shortage shortage = capacity_shortage(&self->capacity);
    const int running = count_clusters(self).running;
    if (shortage == SHORTAGE_NONE || count_in(self, ENTRY_EVICTED) > 0)
        return;

    const char *folder = programs_launcher.folder;
    if (running > 1)
        self->width = running / 2;
    else if (shortage == SHORTAGE_MEMORY)
        self->err = err_describe(&self->info, ERR_NO_MEMORY,
                                 "there is too little memory even for one cluster");
    else
        self->err = err_describe(&self->info, ERR_WRITE,
                                 "the disk of %.*s is full (TMPDIR can name another folder)",
                                 (int)(strrchr(folder, '/') - folder), folder);

    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state == ENTRY_RUNNING)
            entry->state = ENTRY_EVICTED;
        worker_stop(&entry->worker);
    }
}

/* ---- the progress ---- */

/* Returns how much longer a job is expected to take, or TIME_NEVER. */
static int64_t left_us(const struct cluster_pool *self, const struct pool_entry *entry,
                       int64_t now_us) {
    const int64_t start_us = capacity_start_us(&self->capacity);
    int64_t run_us = entry->job->run.expected_us;
    if (run_us == 0 && self->timed_count > 0)
        run_us = self->timed_us / self->timed_count;

    if (run_us == 0 || start_us == 0)
        return TIME_NEVER;
    if (entry->state != ENTRY_RUNNING)
        return start_us + run_us;
    if (entry->ready_us == 0)
        return time_max(entry->started_us + start_us - now_us, 0) + run_us;
    return entry->ready_us + run_us - now_us;
}

/* Returns the same for all jobs: each queued one takes the place that is free first. */
static int64_t all_left_us(const struct cluster_pool *self, int64_t now_us) {
    int64_t free_us[CLUSTER_JOBS_MAX] = { 0 }, all_us = 0;
    int running = 0;
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state != ENTRY_RUNNING)
            continue;

        free_us[running] = time_max(left_us(self, entry, now_us), 0);
        all_us = time_max(all_us, free_us[running++]);
    }

    const int width = capacity_width(&self->capacity);
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state != ENTRY_QUEUED)
            continue;

        int first = 0;
        for (int i = 1; i < width && i < self->width && i < entry->width; i++)
            first = free_us[i] < free_us[first] ? i : first;
        free_us[first] = time_plus(free_us[first], left_us(self, entry, now_us));
        all_us = time_max(all_us, free_us[first]);
    }

    return all_us;
}

static void warn_of_stuck_jobs(const struct cluster_pool *self) {
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        struct text wait = text_local(WAITING_BYTES);
        if (entry->state == ENTRY_RUNNING && worker_describe_wait(&entry->worker, &wait))
            waiting_warn(wait.data);
    }
}

/* Adds what the first job that runs is waiting for. */
static void describe_wait(const struct cluster_pool *self, struct text *out) {
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        struct text wait = text_local(WAITING_BYTES);
        if (entry->state == ENTRY_RUNNING)
            (void)worker_describe_wait(&entry->worker, &wait);
        if (out->length == 0 && wait.length > 0)
            text_addf(out, "%s waits for %s", entry->job->run.name, wait.data);
    }
}

static void show_progress(void *pool, const char *line, int64_t remaining_us) {
    if (signals_pending() != 0)
        return;
    if (remaining_us == TIME_PAST)
        remaining_us = all_left_us(pool, clock_now_us());

    struct text wait = text_local(WAITING_BYTES);
    describe_wait(pool, &wait);
    waiting_headline(line, remaining_us, wait.data);
}

/* ---- starting ---- */

static bool is_interrupted(const struct cluster_pool *self) {
    return self->is_interrupted || signals_pending() != 0;
}

static bool is_stopping(const struct cluster_pool *self) {
    return self->err != ERR_NONE || is_interrupted(self);
}

/* Would one more job be too many for this one, or for one that runs? */
static bool is_too_wide(const struct cluster_pool *self, const struct pool_entry *next,
                        int running) {
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if ((entry == next || entry->state == ENTRY_RUNNING) && running >= entry->width)
            return true;
    }

    return running >= self->width;
}

static void start_next(struct cluster_pool *self, int64_t now_us) {
    const struct cluster_count clusters = count_clusters(self);
    struct pool_entry *next = first_queued(self);
    if (next == NULL || is_stopping(self) || count_in(self, ENTRY_EVICTED) > 0 ||
        is_too_wide(self, next, clusters.running) ||
        !capacity_admit(&self->capacity, clusters, now_us))
        return;

    const enum err err = worker_start(&next->worker, next->job, &self->info);
    if (err != ERR_NONE) {
        worker_free(&next->worker);
        self->width = clusters.running;
        self->err = clusters.running == 0 ? err : ERR_NONE;
        return;
    }

    next->state = ENTRY_RUNNING;
    next->job->run.has_worker = true;
    next->started_us = next->metered_us = now_us;
    next->ready_us = next->cpu_us = next->peak = 0;

    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        entry->peak = entry->peak > clusters.running ? entry->peak : clusters.running + 1;
}

/* ---- a second try ---- */

/* A job that wants fewer beside it would hold up all others, so it goes behind those that wait. */
static void move_to_end(struct cluster_pool *self, struct pool_entry *entry) {
    for (const struct pool_entry *other = entry; other != NULL; other = other->next)
        entry->priority = other->priority;
    insert(self, take_out(self, entry));
}

/* Might fewer clusters beside it have given a better result?  A failure stands: it may be a race,
 * which a second try would hide. */
static bool was_disturbed(const struct cluster_pool *self, const struct run_result *result) {
    if (result->cause == CAUSE_BUSY_MACHINE)
        return true;
    if (result->verdict.exit == EXIT_VIOLATED || capacity_is_crowded(&self->capacity))
        return false;

    for (int i = 0; i < SUMMARY_TIMES; i++) {
        if (result->verdict.summary.is_busy[i])
            return true;
    }

    return false;
}

static void queue_again(struct pool_entry *entry) {
    worker_free(&entry->worker);
    entry->state = ENTRY_QUEUED;
    entry->job->run.has_worker = false;
}

/* Queues a job again if that may help, with half as many beside it.  Returns whether it has. */
static bool try_again(struct cluster_pool *self, struct pool_entry *entry) {
    const struct run_result *result = worker_result(&entry->worker);
    if (result == NULL || entry->peak == 1)
        return false;

    /* A run among more clusters than are planned by now says nothing about that plan. */
    const bool was_busy = was_disturbed(self, result);
    if (entry->peak <= capacity_width(&self->capacity))
        capacity_note_end(&self->capacity, was_busy);
    if (!was_busy || is_stopping(self) || ++entry->busy_tries == BUSY_TRIES_MAX)
        return false;

    entry->width = (entry->peak + 1) / 2;
    move_to_end(self, entry);
    worker_move(&entry->earlier, &entry->worker);
    queue_again(entry);
    return true;
}

/* Goes back to an earlier try, if there is one and the last has not come to its end. */
static void choose_try(struct pool_entry *entry) {
    const struct run_result *last = worker_result(&entry->worker);
    if (worker_result(&entry->earlier) == NULL ||
        (last != NULL && last->cause != CAUSE_INTERRUPTED))
        return;

    /* The last words of a worker that has died would go with it. */
    if (last == NULL && entry->worker.text[WORKER_ERRORS] != NULL)
        print_lines(stderr, entry->worker.text[WORKER_ERRORS]);
    worker_move(&entry->worker, &entry->earlier);
}

/* ---- ending ---- */

/* Gives an error as the result to a job that cannot start, or whose worker has died. */
static void give_error(const struct cluster_pool *self, const struct pool_entry *entry) {
    struct job *job = entry->job;
    job->has_result = true;
    job->is_last = entry->state == ENTRY_QUEUED;

    struct err_info why;
    struct text words = text_in(why.text, sizeof why.text);
    text_addf(&words, "the run was not %s: ", job->is_last ? "started" : "finished");
    if (job->is_last)
        text_add(&words, self->info.text);
    else
        worker_describe_death(&entry->worker, &words);

    run_result_of_error(job->is_last ? self->err : ERR_NO_THREAD, &why, &job->run.result);
}

/* Frees an entry, and returns its job with what has come of it. */
static struct job *hand_out(struct cluster_pool *self, struct pool_entry *entry) {
    struct job *job = entry->job;
    waiting_end_headline();
    choose_try(entry);

    worker_deliver(&entry->worker, job);
    if (!job->has_result && !is_interrupted(self))
        give_error(self, entry);

    free_entry(take_out(self, entry));
    return job;
}

static void note_length(struct cluster_pool *self, const struct pool_entry *entry) {
    if (entry->ready_us == 0 || worker_result(&entry->worker) == NULL)
        return;

    self->timed_count++;
    self->timed_us += clock_now_us() - entry->ready_us;
}

/* Deals with an entry whose worker has ended.  Returns its job if that is done, or else NULL. */
static struct job *end_try(struct cluster_pool *self, struct pool_entry *entry) {
    if (entry->state == ENTRY_CANCELLED) {
        free_entry(take_out(self, entry));
        return NULL;
    }
    if (entry->state == ENTRY_EVICTED) {
        queue_again(entry);
        return NULL;
    }

    note_length(self, entry);
    return try_again(self, entry) ? NULL : hand_out(self, entry);
}

/* ---- the executor ---- */

static void interrupt(void *pool) {
    struct cluster_pool *self = pool;
    self->is_interrupted = true;
    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        worker_stop(&entry->worker);
}

static struct job *collect(void *pool) {
    struct cluster_pool *self = pool;
    const int64_t now_us = clock_now_us();

    /* After a signal the workers have their own time limits, and ours begins when they have gone.
     */
    if (signals_pending() != 0)
        signals_renew_grace(count_clusters(self).running > 0);
    measure(self, now_us);
    meet_shortage(self);

    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state != ENTRY_QUEUED && worker_has_ended(&entry->worker))
            return end_try(self, entry);
    }

    struct pool_entry *queued = first_queued(self);
    if (queued != NULL && is_stopping(self))
        return hand_out(self, queued);

    start_next(self, now_us);
    warn_of_stuck_jobs(self);
    (void)sys_poll(NULL, 0, STEP_NS);
    return NULL;
}

static enum err open_pool(const struct campaign_limits *limits, void **out, struct err_info *info) {
    const enum err err = programs_open(info);
    if (err != ERR_NONE)
        return err;

    struct cluster_pool *self = calloc(1, sizeof *self);
    if (self == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory");

    self->width = CLUSTER_JOBS_MAX;
    capacity_init(&self->capacity, limits->jobs, programs_assume_quiet(),
                  machine_read(programs_launcher.folder), clock_now_us());
    *out = self;
    return ERR_NONE;
}

/* The workers of cancelled jobs may still be taking their clusters down. */
static void close_pool(void *pool) {
    struct cluster_pool *self = pool;
    while (self->entries != NULL) {
        struct pool_entry *entry = self->entries;
        while (!worker_has_ended(&entry->worker)) {
            signals_renew_grace(true);
            (void)sys_poll(NULL, 0, STEP_NS);
        }

        self->entries = entry->next;
        free_entry(entry);
    }

    signals_renew_grace(false);
    free(self);
}

static enum err add(void *pool, struct job *job, struct err_info *info) {
    struct pool_entry *entry = calloc(1, sizeof *entry);
    if (entry == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory");

    entry->job = job;
    entry->priority = job->run.priority;
    entry->width = CLUSTER_JOBS_MAX;
    insert(pool, entry);
    return ERR_NONE;
}

static bool has_capacity(void *pool, const struct campaign *campaign, int jobs) {
    const int waiting = count_in(pool, ENTRY_QUEUED) + count_in(pool, ENTRY_EVICTED);
    return jobs < JOBS_AHEAD_MAX && (!campaign->plans_late || waiting == 0);
}

static void cancel(void *pool, struct job *job) {
    struct cluster_pool *self = pool;
    struct pool_entry *entry = self->entries;
    while (entry->job != job)
        entry = entry->next;

    if (entry->state == ENTRY_QUEUED) {
        free_entry(take_out(self, entry));
        return;
    }

    entry->job = NULL;
    entry->state = ENTRY_CANCELLED;
    worker_stop(&entry->worker);
}

const struct executor worker_executor = {
    .open = open_pool,
    .close = close_pool,
    .add = add,
    .has_capacity = has_capacity,
    .collect = collect,
    .cancel = cancel,
    .interrupt = interrupt,
    .show_progress = show_progress,
};
