/* A thread pool with one queue of waiting runs and one of finished runs. */
#include "harness/worker_pool/thread_executor.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "harness/worker_pool/machine.h"
#include "campaign/campaign.h"
#include "campaign/executor.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

/* Results are consumed in order, so queue enough runs that one long run does not idle the other
 * threads. */
enum { RUNS_PER_THREAD = 16 };

struct thread_pool {
    pthread_mutex_t lock; /* guards the members up to is_closing */
    pthread_cond_t has_waiting, has_ended;
    struct pending_run *waiting, *ended;
    bool is_closing;

    int outstanding; /* runs that were added and not collected */
    int thread_count, threads_max;
    pthread_t thread[];
};

static void push(struct pending_run **queue, struct pending_run *pending) {
    while (*queue != NULL)
        queue = &(*queue)->next_queued;

    pending->next_queued = NULL;
    *queue = pending;
}

static void push_run(struct thread_pool *self, struct pending_run **queue, pthread_cond_t *filled,
                     struct pending_run *pending) {
    pthread_mutex_lock(&self->lock);
    push(queue, pending);
    pthread_mutex_unlock(&self->lock);
    pthread_cond_signal(filled);
}

/* Waits for the first run of a queue.  Returns NULL if the pool closes. */
static struct pending_run *pop_run(struct thread_pool *self, struct pending_run **queue,
                                   pthread_cond_t *filled) {
    pthread_mutex_lock(&self->lock);
    while (*queue == NULL && !self->is_closing)
        pthread_cond_wait(filled, &self->lock);

    struct pending_run *pending = *queue;
    if (pending != NULL)
        *queue = pending->next_queued;
    pthread_mutex_unlock(&self->lock);
    return pending;
}

static void *thread_main(void *pool) {
    struct thread_pool *self = pool;

    for (struct pending_run *pending;
         (pending = pop_run(self, &self->waiting, &self->has_waiting)) != NULL;) {
        if (!run_must_stop(&pending->run.spec))
            pending_run_execute(pending);
        push_run(self, &self->ended, &self->has_ended, pending);
    }

    return NULL;
}

static enum err open_threads(const struct campaign_limits *limits, void **out, struct err_info *) {
    const int count =
        limits->max_parallel_runs > 0 ? limits->max_parallel_runs : (int)machine_read(".").cores;
    struct thread_pool *self = xcalloc(1, sizeof *self + (size_t)count * sizeof(pthread_t));

    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    ENSURE(pthread_cond_init(&self->has_waiting, NULL) == 0);
    ENSURE(pthread_cond_init(&self->has_ended, NULL) == 0);
    self->threads_max = count;
    *out = self;
    return ERR_NONE;
}

static void close_threads(void *pool) {
    struct thread_pool *self = pool;

    pthread_mutex_lock(&self->lock);
    self->is_closing = true;
    pthread_mutex_unlock(&self->lock);
    pthread_cond_broadcast(&self->has_waiting);

    for (int i = 0; i < self->thread_count; i++)
        ENSURE(pthread_join(self->thread[i], NULL) == 0);
    free(self);
}

static enum err add_run(void *pool, struct pending_run *pending, struct err_info *info) {
    struct thread_pool *self = pool;

    if (self->thread_count < self->threads_max) {
        if (!sys_start_thread(&self->thread[self->thread_count], thread_main, self))
            return err_describe(info, ERR_NO_THREAD,
                                "cannot start a thread: %s; try fewer (--jobs)", strerror(errno));
        self->thread_count++;
    }

    self->outstanding++;
    push_run(self, &self->waiting, &self->has_waiting, pending);
    return ERR_NONE;
}

static bool has_capacity(void *pool, const struct campaign *campaign, int pending_count) {
    const struct thread_pool *self = pool;

    return pending_count < self->threads_max * (campaign->plans_lazily ? 1 : RUNS_PER_THREAD);
}

static struct pending_run *collect_run(void *pool) {
    struct thread_pool *self = pool;
    if (self->outstanding == 0)
        return NULL;

    self->outstanding--;
    return pop_run(self, &self->ended, &self->has_ended);
}

const struct executor thread_executor = {
    .open = open_threads,
    .close = close_threads,
    .add = add_run,
    .has_capacity = has_capacity,
    .collect = collect_run,
};
