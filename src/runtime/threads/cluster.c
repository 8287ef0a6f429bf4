/* A cluster in real time: its lock, threads, clock and event queue.  Times in _ns are real time,
 * and times in _us are cluster time. */
#include "runtime/threads/cluster.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/load_monitor.h"
#include "runtime/threads/cluster_clock.h"
#include "runtime/threads/sys.h"

/* Longest poll.  A signal that arrives just before the poll is noticed this much later. */
#define WAIT_NS_MAX (250 * NS_PER_MS)
/* A channel and a wake pipe for each node, and the wake pipes of the housekeeper and the owner. */
enum { FDS_MAX = 4 * NODES_MAX + 4 };

enum err cluster_descriptor_error(struct err_info *info, const char *name) {
    const char *reason = strerror(errno);
    struct rlimit limit = {};
    (void)getrlimit(RLIMIT_NOFILE, &limit);
    return err_describe(info, ERR_NO_FD,
                        "no file descriptor left for %s: %s (up to %d are needed, the limit is "
                        "%lu): raise it with `ulimit -n 256`, or use fewer nodes (-n)",
                        name, reason, FDS_MAX, (unsigned long)limit.rlim_cur);
}

enum err cluster_thread_error(struct err_info *info, const char *name) {
    return err_describe(info, ERR_NO_THREAD,
                        "cannot start a thread for %s: %s: use fewer nodes (-n) or raise the "
                        "limits (`ulimit -u`, `ulimit -v`)",
                        name, strerror(errno));
}

/* ---- steps -------------------------------------------------------------------------- */

static void lock(struct cluster *self) {
    ENSURE(pthread_mutex_lock(&self->lock) == 0);
}

static void unlock(struct cluster *self) {
    ENSURE(pthread_mutex_unlock(&self->lock) == 0);
}

static void drain(int fd) {
    char bytes[256];
    /* NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): the pipe is non-blocking */
    while (read(fd, bytes, sizeof bytes) == sizeof bytes)
        continue;
}

void cluster_wake_owner(struct cluster *self) {
    (void)!write(self->owner_wake_pipe[1], "", 1); /* a full pipe is readable already */
}

void cluster_request_owner(struct cluster *self) {
    self->is_owner_needed = true;
    cluster_wake_owner(self);
}

/* The network's sink: queues an event for the owner. */
static void queue_event(struct event_sink *sink, const struct event *event) {
    struct cluster *self = (struct cluster *)sink; /* its first member */
    buffer_add(&self->queue, event, sizeof *event);
    self->step_events++;
}

bool cluster_begin_step(struct cluster *self) {
    lock(self);
    if (self->failure != ERR_NONE || self->stopping) {
        unlock(self);
        return false;
    }

    self->network->now_us = cluster_clock_read(&self->clock, sys_now_ns());
    self->step_events = 0;
    /* Emits an event if the clock skipped time for which the process was suspended. */
    cluster_clock_report_gap(&self->clock, self->network->now_us, &self->sink);
    return true;
}

void cluster_end_step(struct cluster *self) {
    const bool should_wake =
        self->failure != ERR_NONE || (self->is_owner_waiting && self->step_events > 0);
    if (should_wake)
        self->is_owner_waiting = false;
    unlock(self);
    if (should_wake)
        cluster_wake_owner(self);
}

/* ---- threads ------------------------------------------------------------------------ */

void task_watch(struct task *self, int fd, short events) {
    REQUIRE(self->fd_count < COUNT_OF(self->fds));
    self->fds[self->fd_count++] = (struct pollfd){ .fd = fd, .events = events };
}

static void *run_task(void *argument) {
    struct task *self = argument;
#ifdef __linux__
    (void)pthread_setname_np(pthread_self(), self->name);
#endif
    while (cluster_begin_step(self->cluster)) {
        const bool quit = self->must_quit;
        self->fd_count = 0;
        task_watch(self, self->wake_pipe[0], POLLIN);
        const int64_t timeout_ns = quit ? 0 : self->work(self);
        cluster_end_step(self->cluster);

        if (quit)
            break;

        /* Skip the poll() if more work is due and only the wake pipe is watched. */
        if (timeout_ns == 0 && self->fd_count == 1)
            continue;

        (void)sys_poll(self->fds, self->fd_count, timeout_ns);
        if (self->fds[0].revents != 0)
            drain(self->wake_pipe[0]);
    }
    return NULL;
}

enum err task_start(struct task *self, int64_t (*work)(struct task *), const char *name,
                    struct err_info *info) {
    REQUIRE(!self->running);

    /* The wake pipe is created once, and reused after a restart. */
    if (self->wake_pipe[0] < 0 && !sys_pipe(self->wake_pipe))
        return cluster_descriptor_error(info, name);

    self->work = work;
    self->must_quit = false;
    text_copy(self->name, sizeof self->name, name);
    self->running = sys_start_thread(&self->thread, run_task, self);
    return self->running ? ERR_NONE : cluster_thread_error(info, name);
}

void task_wake(struct task *self) {
    if (self->wake_pipe[1] >= 0)
        (void)!write(self->wake_pipe[1], "", 1);
}

void task_join(struct task *self) {
    if (!self->running)
        return;
    task_wake(self);
    ENSURE(pthread_join(self->thread, NULL) == 0);
    self->running = false;
}

/* ---- time --------------------------------------------------------------------------- */

/* Ends a step that may have changed when things are due, or which nodes may run. */
static void end_step_and_wake_all(struct cluster *self) {
    /* Not left to the housekeeper: Ctrl-Z may stop us before it runs. */
    if (self->network->kind->sync_pause_state != NULL)
        self->network->kind->sync_pause_state(self->network);
    cluster_end_step(self);
    for (uint8_t i = 0; i < NODES_MAX; i++)
        task_wake(&self->node_tasks[i]);

    task_wake(&self->housekeeper);
}

void cluster_pause(struct cluster *self, bool paused) {
    /* Only the owner writes `paused` and `has_started`, so no lock is needed here. */
    self->paused = paused;
    if (!self->has_started || !cluster_begin_step(self))
        return;
    cluster_clock_pause(&self->clock, paused, self->clock.last_read_ns);
    end_step_and_wake_all(self);
}

void cluster_set_speed(struct cluster *self, uint32_t speed_permille, int64_t change_us,
                       uint32_t later_speed_permille) {
    if (self->has_fixed_speed)
        return;
    if (!cluster_begin_step(self))
        return;
    cluster_clock_set_speed(&self->clock, speed_permille, change_us, later_speed_permille,
                            self->clock.last_read_ns);
    end_step_and_wake_all(self);
}

void cluster_run_for(struct cluster *self, int64_t us) {
    if (!self->has_started || !cluster_begin_step(self))
        return;
    cluster_clock_run_for(&self->clock, us, self->clock.last_read_ns);
    end_step_and_wake_all(self);
}

int64_t cluster_now_us(struct cluster *self) {
    lock(self);
    const int64_t now_us = cluster_clock_read(&self->clock, sys_now_ns());
    unlock(self);
    return now_us;
}

static struct node_set nodes_with_own_clock(const struct cluster *self, struct node_set among) {
    const struct node_kind *kind = self->network->kind;
    return kind->independent_clocks != NULL ? kind->independent_clocks(self->network, among)
                                            : SET_EMPTY;
}

bool cluster_has_own_clocks(struct cluster *self) {
    lock(self);
    const struct node_set own_clock_nodes =
        nodes_with_own_clock(self, set_all(self->network->config.node_count));
    unlock(self);
    return !set_is_empty(own_clock_nodes);
}

void cluster_note_own_clocks(struct cluster *self, const char *name, struct node_set nodes) {
    const char *reason = "a node that never requests a \"wake\" uses its own clock";
    if (set_is_empty(nodes))
        return;
    network_emit_note(self->network, NOTE_PLAIN,
                      text_temp("%s does not affect %s: %s", name, short_set(nodes).data, reason));
}

/* ---- commands ----------------------------------------------------------------------- */

/* Returns true if the command waits for threads or processes, which must be done without the lock.
 */
static bool ends_step(const struct command *command) {
    return command_kills(command->kind) || command->kind == COMMAND_REVIVE ||
           command->kind == COMMAND_BACKUP;
}

/* Executes commands in order, as many as possible in one step. */
static void run_commands(struct cluster *self, const struct command *commands, int count) {
    struct network *network = self->network;
    for (int done = 0; done < count && cluster_begin_step(self);) {
        struct command command;

        do {
            command = commands[done++];

            /* A node that reads the machine's clock cannot be made to drift. */
            const struct node_set own_clock_nodes = command.kind == COMMAND_DRIFT
                                                        ? nodes_with_own_clock(self, command.nodes)
                                                        : SET_EMPTY;
            command.nodes = set_minus(command.nodes, own_clock_nodes);
            if (set_is_empty(own_clock_nodes) || !set_is_empty(command.nodes))
                network_command(network, &command);

            cluster_note_own_clocks(self, "drift", own_clock_nodes);
        } while (done < count && !ends_step(&command));
        end_step_and_wake_all(self);
        /* Only the last command of a step can be one that waits.  The housekeeper is woken
         * again afterwards, because the set of live nodes may have changed. */
        network->kind->kill_or_revive(network, &command);
        task_wake(&self->housekeeper);
        if (network->err != ERR_NONE)
            cluster_stop(self);
    }
}

void cluster_submit(struct cluster *self, const struct command *commands, int count) {
    if (self->has_started || count == 0)
        run_commands(self, commands, count);
    else
        buffer_add(&self->early_commands, commands, (size_t)count * sizeof *commands);
}

void cluster_notify_idle(struct cluster *self) {
    if (self->network->kind->notify_idle == NULL || !cluster_begin_step(self))
        return;
    self->network->kind->notify_idle(self->network);
    cluster_end_step(self);
}

/* ---- events ------------------------------------------------------------------------- */

/* Handles cluster_request_owner().  Called with the lock held, which it releases temporarily. */
static void serve_nodes(struct cluster *self) {
    self->is_owner_needed = false;
    unlock(self);

    self->network->kind->handle_node_requests(self->network);
    task_wake(&self->housekeeper);
    if (self->network->err != ERR_NONE)
        cluster_stop(self);

    lock(self);
}

enum engine_status cluster_next_event(struct cluster *self, int64_t until_us, struct event *out) {
    if (!self->has_started && !self->stopping) {
        /* Drain the pipe before checking, so that a later wakeup ends the owner's next wait. */
        drain(self->owner_wake_pipe[0]);
        if (!self->network->kind->start_all(self->network))
            return ENGINE_IDLE;
        cluster_start_clock(self);
    }

    /* The queue is in time order, so a first event after until_us shows that until_us was reached.
     * Events are queued only under the lock, so none can arrive before `is_owner_waiting` is set.
     */
    enum engine_status status = ENGINE_TIME;
    lock(self);
    if (self->is_owner_needed)
        serve_nodes(self);

    if (buffer_bytes(&self->queue) > 0) {
        if (buffer_pop_event(&self->queue, until_us, out))
            status = ENGINE_EVENT;
    } else if (self->stopping || self->failure != ERR_NONE) {
        status = ENGINE_END;
    } else if (cluster_clock_read(&self->clock, sys_now_ns()) < until_us) {
        if (!self->is_owner_needed)
            drain(self->owner_wake_pipe[0]);
        self->is_owner_waiting = true;
        status = ENGINE_IDLE;
    }

    unlock(self);

    if (status == ENGINE_END && !self->stopping) {
        self->network->info = self->failure_info;
        self->network->err = self->failure;
        cluster_stop(self);
    }

    return status;
}

bool cluster_wait(struct cluster *self, int64_t until_us) {
    lock(self);
    int64_t timeout_ns = cluster_clock_wait_ns(&self->clock, until_us, sys_now_ns());
    unlock(self);
    if (timeout_ns < 0 || timeout_ns > WAIT_NS_MAX)
        timeout_ns = WAIT_NS_MAX;

    struct pollfd fds[1 + WAKE_FDS_MAX] = { { .fd = self->owner_wake_pipe[0], .events = POLLIN } };
    memcpy(&fds[1], self->owner_wake_fds.fds, sizeof self->owner_wake_fds.fds);
    return sys_poll(fds, 1 + self->owner_wake_fds.count, timeout_ns);
}

/* ---- startup and shutdown ---- */

enum err cluster_init(struct cluster *self, struct network *network, struct err_info *info) {
    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    cluster_clock_init(&self->clock, sys_now_ns());
    self->network = network;
    self->is_owner_waiting = true;
    self->sink.put = queue_event;
    network->sink = &self->sink;
    self->housekeeper = (struct task){ .cluster = self, .wake_pipe = { -1, -1 } };
    for (uint8_t i = 0; i < NODES_MAX; i++)
        self->node_tasks[i] = self->housekeeper;

    return sys_pipe(self->owner_wake_pipe) ? ERR_NONE
                                           : cluster_descriptor_error(info, "the cluster");
}

enum err cluster_monitor_load(struct cluster *self, struct err_info *info) {
    return load_monitor_open(self, &self->load_monitor, info);
}

void cluster_start_clock(struct cluster *self) {
    /* Nothing is ever removed from early_commands, so it starts at offset 0. */
    run_commands(self, (const void *)self->early_commands.data,
                 (int)(self->early_commands.end / sizeof(struct command)));
    lock(self);
    self->has_started = true;
    unlock(self);
    cluster_pause(self, self->paused);
}

void cluster_stop(struct cluster *self) {
    if (self->stopping)
        return;

    /* The load monitor's final reading needs a step. */
    load_monitor_close(self->load_monitor);
    self->load_monitor = NULL;

    lock(self);
    self->stopping = true;
    cluster_clock_pause(&self->clock, true, sys_now_ns());
    unlock(self);
    for (uint8_t i = 0; i < NODES_MAX; i++)
        task_join(&self->node_tasks[i]);

    task_join(&self->housekeeper);
    cluster_wake_owner(self);
}

void cluster_close(struct cluster *self) {
    cluster_stop(self);
    self->network->kind->close(self->network);
    for (int end = 0; end < 2; end++) {
        for (uint8_t i = 0; i < NODES_MAX; i++)
            sys_close(&self->node_tasks[i].wake_pipe[end]);
        sys_close(&self->housekeeper.wake_pipe[end]);
        sys_close(&self->owner_wake_pipe[end]);
    }

    (void)pthread_mutex_destroy(&self->lock);
    free(self->early_commands.data);
    free(self->queue.data);
    /* The cluster is the first member of the struct that its kind has allocated: this frees
     * both. */
    free(self);
}
