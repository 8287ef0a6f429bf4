/* The queue of a pool, and what becomes of a job whose worker has ended.
 *
 * All jobs are in one list, in the order in which they are to start.  Each step of the pool
 * measures the workers and the machine, collects a worker that has ended, and starts at most one.
 */
#include "bench/pool/cluster_pool.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/capacity.h"
#include "bench/pool/machine.h"
#include "bench/pool/pool_progress.h"
#include "bench/pool/worker.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/programs.h"
#include "runtime/threads/core_meter.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

#define STEP_NS (100 * NS_PER_MS)
#define METER_US (3 * US_PER_S) /* between two readings of a worker's processes */
enum { TRIES_MAX = 3 };

enum entry_state {
    ENTRY_QUEUED,
    ENTRY_RUNNING,
    ENTRY_CANCELLED, /* its worker is stopping, and then it is dropped */
    ENTRY_EVICTED,   /* its worker is stopping because of a shortage, and then it is queued again */
};

struct pool_entry {
    struct pool_entry *next;
    struct cluster_job job; /* its `data` points to ours */
    enum entry_state state;
    int tries, busy_tries;
    int width;             /* at most so many jobs may run while it does */
    struct worker earlier; /* the last try that was busy: it counts if no other comes to its end */

    /* The current try. */
    struct worker worker;
    int peak; /* the most jobs that have run at once */
    int64_t started_us;
    int64_t ready_us;           /* 0 until its cluster has started */
    int64_t metered_us, cpu_us; /* the last reading of its processes */

    max_align_t data[];
};

struct cluster_pool {
    struct pool_entry *entries; /* owned */
    struct pool_entry *ended;   /* owned: the one whose result the caller has */
    struct capacity capacity;
    struct pool_progress progress;
    int64_t notice_us; /* of threads/waiting.h, which is silent meanwhile */
    int width;         /* a shortage lowers it */
    int peak;
    int timed_count;     /* jobs that have been played from a complete start, */
    int64_t timed_us;    /* and how long they ran after it */
    bool is_interrupted; /* by the caller */
    enum err err;        /* why no job can start any more */
    struct err_info info;
};

/* ---- the list ---- */

static void insert(struct cluster_pool *self, struct pool_entry *entry) {
    struct pool_entry **place = &self->entries;
    while (*place != NULL && (*place)->job.priority >= entry->job.priority)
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
    if (entry == NULL)
        return;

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
    int64_t run_us = entry->job.expected_us;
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
    for (int i = 0; i < self->progress.count; i++) {
        free_us[i] = time_max(self->progress.job[i].left_us, 0);
        all_us = time_max(all_us, free_us[i]);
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

static void show_progress(struct cluster_pool *self, int64_t now_us) {
    struct pool_progress *progress = &self->progress;
    if (!pool_progress_is_due(progress, now_us) || signals_pending() != 0)
        return;

    progress->count = 0;
    for (const struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state != ENTRY_RUNNING)
            continue;

        struct job_progress *job = &progress->job[progress->count++];
        struct text wait = text_in(job->wait, sizeof job->wait);
        job->name = entry->job.name;
        job->tries = entry->tries;
        job->elapsed_us = now_us - entry->started_us;
        job->left_us = left_us(self, entry, now_us);
        job->is_urgent = worker_describe_wait(&entry->worker, &wait);
    }

    progress->is_crowded = capacity_is_crowded(&self->capacity);
    progress->total = progress->done + cluster_pool_count(self);
    progress->left_us = all_left_us(self, now_us);
    pool_progress_show(progress, now_us);
}

/* ---- starting and ending ---- */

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

    next->worker.has_neighbours = clusters.running > 0;
    const enum err err = worker_start(&next->worker, &next->job, next->tries > 0, &self->info);
    if (err != ERR_NONE) {
        worker_free(&next->worker);
        self->width = clusters.running;
        self->err = clusters.running == 0 ? err : ERR_NONE;
        return;
    }

    next->state = ENTRY_RUNNING;
    next->tries++;
    next->started_us = next->metered_us = now_us;
    next->ready_us = next->cpu_us = next->peak = 0;

    self->peak = self->peak > clusters.running ? self->peak : clusters.running + 1;
    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        entry->peak = entry->peak > clusters.running ? entry->peak : clusters.running + 1;
}

/* A job that wants fewer beside it would hold up all others, so it goes behind those that wait. */
static void move_to_end(struct cluster_pool *self, struct pool_entry *entry) {
    for (const struct pool_entry *other = entry; other != NULL; other = other->next)
        entry->job.priority = other->job.priority;
    insert(self, take_out(self, entry));
}

static bool has_failed(const struct pool_entry *entry, const void *data) {
    return entry->job.has_failed != NULL && entry->job.has_failed(data);
}

/* Does an earlier, busy try say more than the one that has left this data? */
static bool prefers_earlier(const struct cluster_pool *self, const struct pool_entry *entry,
                            const void *data) {
    enum job_answer answer;
    struct err_info info;
    if (entry->earlier.page == NULL || has_failed(entry, data))
        return false;

    return is_interrupted(self) ||
           has_failed(entry, worker_result(&entry->earlier, &answer, &info));
}

/* Decides whether a job that has been played gets another try. */
static bool is_played_again(struct cluster_pool *self, struct pool_entry *entry,
                            enum job_answer answer) {
    /* A run among more clusters than are planned by now says nothing about that plan. */
    if (entry->peak > 1 && entry->peak <= capacity_width(&self->capacity))
        capacity_note_end(&self->capacity, answer == JOB_WAS_BUSY);
    if (answer == JOB_IS_DONE || is_stopping(self))
        return false;
    if (answer == JOB_IS_VOID)
        return true;
    if (entry->peak == 1 || ++entry->busy_tries == TRIES_MAX)
        return false;

    entry->width = (entry->peak + 1) / 2;
    move_to_end(self, entry);
    worker_move(&entry->earlier, &entry->worker);
    return true;
}

static const char *text_of(struct pool_entry *entry, enum worker_file file) {
    const char *text = worker_text(&entry->worker, file);
    if (text == NULL)
        output_lacks_memory();
    return text != NULL ? text : "";
}

/* Completes a result, and keeps what it points to. */
static void hand_out(struct cluster_pool *self, struct pool_entry *entry, struct job_result *out) {
    self->ended = take_out(self, entry);
    self->progress.done++;
    pool_progress_erase(&self->progress);

    if (entry->earlier.page != NULL &&
        (out->end != JOB_PLAYED || prefers_earlier(self, entry, out->data))) {
        enum job_answer answer;
        if (out->end == JOB_LOST) /* its last words would go with it */
            print_lines(stderr, text_of(entry, WORKER_ERRORS));

        worker_move(&entry->worker, &entry->earlier);
        *out = (struct job_result){ .end = JOB_PLAYED };
        out->data = worker_result(&entry->worker, &answer, &out->info);
    }

    out->id = entry->job.id;
    out->tries = entry->tries;
    out->output = text_of(entry, WORKER_OUTPUT);
    out->errors = text_of(entry, WORKER_ERRORS);
    if (out->end == JOB_PLAYED)
        return;

    out->data = entry->data;
    if (is_interrupted(self))
        out->err = err_describe(&out->info, ERR_NONE, "it was interrupted");
}

/* Deals with a job whose worker has ended.  Returns true if it has a result. */
static bool collect(struct cluster_pool *self, struct pool_entry *entry, struct job_result *out) {
    enum job_answer answer;
    if (entry->state == ENTRY_CANCELLED) {
        free_entry(take_out(self, entry));
        return false;
    }

    *out = (struct job_result){ .end = JOB_PLAYED };
    out->data = worker_result(&entry->worker, &answer, &out->info);
    if (entry->state == ENTRY_EVICTED ||
        (out->data != NULL && !prefers_earlier(self, entry, out->data) &&
         is_played_again(self, entry, answer))) {
        worker_free(&entry->worker);
        entry->state = ENTRY_QUEUED;
        return false;
    }

    if (out->data == NULL) {
        out->end = JOB_LOST;
        out->err = ERR_NO_THREAD;
    } else if (entry->ready_us != 0) {
        self->timed_count++;
        self->timed_us += clock_now_us() - entry->ready_us;
    }

    hand_out(self, entry, out);
    return true;
}

void cluster_pool_interrupt(struct cluster_pool *self) {
    self->is_interrupted = true;
    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next)
        worker_stop(&entry->worker);
}

/* After a signal the workers have their own time limits, and ours begins when they have gone. */
static void pass_signal_on(struct cluster_pool *self) {
    if (signals_pending() == 0)
        return;

    signals_renew_grace(count_clusters(self).running > 0);
    cluster_pool_interrupt(self);
}

bool cluster_pool_next(struct cluster_pool *self, struct job_result *out) {
    const int64_t now_us = clock_now_us();
    free_entry(self->ended);
    self->ended = NULL;
    pass_signal_on(self);
    measure(self, now_us);
    meet_shortage(self);

    for (struct pool_entry *entry = self->entries; entry != NULL; entry = entry->next) {
        if (entry->state != ENTRY_QUEUED && worker_has_ended(&entry->worker))
            return collect(self, entry, out);
    }

    struct pool_entry *queued = first_queued(self);
    if (queued != NULL && is_stopping(self)) {
        *out = (struct job_result){ .end = queued->tries > 0 ? JOB_LOST : JOB_NOT_STARTED,
                                    .err = self->err,
                                    .info = self->info };
        hand_out(self, queued, out);
        return true;
    }

    start_next(self, now_us);
    show_progress(self, now_us);
    (void)sys_poll(NULL, 0, STEP_NS);
    return false;
}

/* ---- the caller's side ---- */

enum err cluster_pool_open(const struct cluster_pool_options *options, struct cluster_pool **out,
                           struct err_info *info) {
    *out = NULL;
    const enum err err = programs_open(info);
    if (err != ERR_NONE)
        return err;

    struct cluster_pool *self = calloc(1, sizeof *self);
    if (self == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory");

    /* A process that forks must have no other thread. */
    self->notice_us = waiting_notice_us();
    waiting_stop_telling();

    self->width = CLUSTER_JOBS_MAX;
    capacity_init(&self->capacity, options->jobs, programs_assume_quiet(),
                  machine_read(programs_launcher.folder), clock_now_us());
    pool_progress_init(&self->progress, options->is_quiet ? TIME_NEVER : self->notice_us,
                       clock_now_us());
    *out = self;
    return ERR_NONE;
}

static void cancel(struct cluster_pool *self, struct pool_entry *entry) {
    if (entry->state == ENTRY_QUEUED) {
        free_entry(take_out(self, entry));
        return;
    }

    entry->state = ENTRY_CANCELLED;
    worker_stop(&entry->worker);
}

void cluster_pool_close(struct cluster_pool *self) {
    if (self == NULL)
        return;

    pool_progress_erase(&self->progress);
    cluster_pool_interrupt(self);

    while (self->entries != NULL) {
        struct pool_entry *entry = self->entries;
        while (entry->state != ENTRY_QUEUED && !worker_has_ended(&entry->worker)) {
            signals_renew_grace(true);
            (void)sys_poll(NULL, 0, STEP_NS);
        }

        self->entries = entry->next;
        free_entry(entry);
    }

    signals_renew_grace(false);
    waiting_start_telling(self->notice_us);
    free_entry(self->ended);
    free(self);
}

enum err cluster_pool_add(struct cluster_pool *self, const struct cluster_job *job,
                          struct err_info *info) {
    struct pool_entry *entry = calloc(1, sizeof *entry + job->data_bytes);
    if (entry == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory");

    entry->job = *job;
    entry->job.data = memcpy(entry->data, job->data, job->data_bytes);
    entry->width = CLUSTER_JOBS_MAX;
    insert(self, entry);
    return ERR_NONE;
}

void cluster_pool_cancel(struct cluster_pool *self, uint64_t id) {
    for (struct pool_entry *entry = self->entries, *next; entry != NULL; entry = next) {
        next = entry->next;
        if (entry->job.id == id)
            cancel(self, entry);
    }
}

bool cluster_pool_event(struct cluster_pool *self, struct event *out) {
    return self->ended != NULL && worker_next_event(&self->ended->worker, out);
}

int cluster_pool_count(const struct cluster_pool *self) {
    return cluster_pool_queued(self) + count_in(self, ENTRY_RUNNING);
}

int cluster_pool_queued(const struct cluster_pool *self) {
    return count_in(self, ENTRY_QUEUED) + count_in(self, ENTRY_EVICTED);
}

bool cluster_pool_has_started(const struct cluster_pool *self) {
    return capacity_start_us(&self->capacity) > 0;
}

int cluster_pool_peak(const struct cluster_pool *self) {
    return self->peak;
}

void cluster_pool_headline(struct cluster_pool *self, const char *line) {
    text_copy(self->progress.headline, sizeof self->progress.headline, line);
}

void cluster_job_event(const struct event *event) {
    worker_take_event(event);
}

bool cluster_job_is_replay(void) {
    return worker_is_replay();
}
