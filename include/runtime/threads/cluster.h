/* A cluster of nodes in real time.  The cluster's owner is the one thread that submits commands and
 * reads the events.
 *
 * One lock guards all state that the cluster's threads share.  Everything happens in steps: a
 * thread takes the lock, reads the clock once, acts on the network and queues the events.  The
 * trace order is thus the order of effects.  No thread blocks while holding the lock, and the queue
 * grows if its reader lags.
 */
#pragma once

#include <poll.h>
#include <pthread.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cluster_clock.h"
#include "runtime/threads/sys.h"

/* A thread of a cluster.  It repeatedly calls work() in a step, then waits in poll(). */
struct task {
    /* Registers descriptors with task_watch(), and returns the poll timeout in ns (-1: none). */
    int64_t (*work)(struct task *self);
    struct cluster *cluster;
    char name[16];
    bool running;   /* the thread exists */
    bool must_quit; /* asks the thread to exit */
    pthread_t thread;
    int wake_pipe[2]; /* see task_wake() */
    unsigned fd_count;
    struct pollfd fds[6 + 2 * NODES_MAX]; /* [0] is the wake pipe; work() sees the last revents */
};

/* A step with unbounded work should end after about this many events. */
enum { CLUSTER_STEP_EVENTS = 256 };

/* The first member of a larger, calloc'ed struct that holds the network and its nodes. */
struct cluster {
    struct event_sink sink; /* queues the network's events */
    pthread_mutex_t lock;
    struct network *network; /* only the owner accesses network->err and network->info */
    struct cluster_clock clock;
    bool has_fixed_speed; /* nodes read the machine's clock, so cluster_set_speed() does nothing */
    bool has_started;     /* all nodes are ready, and the clock has started */
    bool is_owner_needed; /* see cluster_request_owner() */
    bool stopping;        /* no more steps */
    enum err failure;     /* unless ERR_NONE, there are no more steps */
    struct err_info failure_info;
    int step_events;                /* queued by the current step */
    struct buffer queue;            /* events not yet returned */
    int owner_wake_pipe[2];         /* readable when cluster_next_event() may have a result */
    struct wake_fds owner_wake_fds; /* set by the owner, for cluster_wait() */
    bool is_owner_waiting;          /* the queue was empty, so the next event must wake the owner */
    struct task housekeeper;        /* does the work that belongs to no node's thread */
    struct task node_tasks[NODES_MAX]; /* unused unless each node has its own thread */
    struct load_monitor *load_monitor; /* owned, or NULL */
    bool paused;                       /* as requested by the owner, even before the start */
    struct buffer early_commands;      /* submitted before the start */
};

/* ---- for the owner thread ---- */

/* The result of requesting the next event. */
enum engine_status {
    ENGINE_EVENT,  /* *out is the next event */
    ENGINE_TIME,   /* until_us was reached without an event */
    ENGINE_IDLE,   /* nothing yet */
    ENGINE_END,    /* stopped or at the end of the trace, with no events left */
    ENGINE_FAILED, /* see the source's `err` and `info` */
};
/* Fetches the next event up to `until_us`, without blocking.  Also starts the clock once the nodes
 * are ready.  After ENGINE_IDLE, use cluster_wait() to wait for the next event.  Never returns
 * ENGINE_FAILED, so check network->err after ENGINE_END. */
enum engine_status cluster_next_event(struct cluster *self, int64_t until_us, struct event *out);
/* Waits up to 250 ms until cluster_next_event() may have a result.  Returns false after a
 * signal. */
bool cluster_wait(struct cluster *self, int64_t until_us);

/* Starts emitting EVENT_BUSY whenever the machine is overloaded.  Errors: ERR_NO_FD, ERR_NO_THREAD.
 */
enum err cluster_monitor_load(struct cluster *self, struct err_info *info);

int64_t cluster_now_us(struct cluster *self);
/* Executes commands in order, at the same instant.  Only COMMAND_KILL and COMMAND_REVIVE take time.
 * If a node cannot start, the cluster stops and sets network->err.  Commands submitted before the
 * clock starts are queued. */
void cluster_submit(struct cluster *self, const struct command *commands, int count);

/* Pauses or resumes cluster time.  May be called before the start. */
void cluster_pause(struct cluster *self, bool paused);

/* Sets the speed in thousandths of real time: `speed_permille` until `change_us`, and
 * `later_speed_permille` afterwards. */
void cluster_set_speed(struct cluster *self, uint32_t speed_permille, int64_t change_us,
                       uint32_t later_speed_permille);

/* Lets a paused cluster run for `us` of cluster time, and pause again. */
void cluster_run_for(struct cluster *self, int64_t us);
/* Returns true if a live node reads the machine's clock, which is unaffected by the speed and by
 * the `drift` command. */
bool cluster_has_own_clocks(struct cluster *self);
/* Signals that no more commands will come; see node_kind.idle. */
void cluster_notify_idle(struct cluster *self);
void cluster_stop(struct cluster *self);  /* joins all threads; events can still be read */
void cluster_close(struct cluster *self); /* stops and frees the cluster */

/* ---- for implementations of struct node_kind ---- */

/* Initializes a zeroed cluster, paused at time 0 and without threads.  network->kind must be set.
 * Call cluster_close() even after ERR_NO_FD. */
enum err cluster_init(struct cluster *self, struct network *network, struct err_info *info);
/* These describe errno in *info, and return ERR_NO_FD and ERR_NO_THREAD respectively.  `name` is
 * what needed the resource, such as "node A". */

enum err cluster_descriptor_error(struct err_info *info, const char *name);
enum err cluster_thread_error(struct err_info *info, const char *name);
/* Executes the queued commands, and starts the clock unless the owner has paused it.  Call once all
 * nodes have started. */
void cluster_start_clock(struct cluster *self);
/* Takes the lock and updates network->now_us.  Returns false, without the lock, if the cluster is
 * stopped or broken. */
bool cluster_begin_step(struct cluster *self);

/* Unlocks, and wakes the owner if it waits for the events of this step. */
void cluster_end_step(struct cluster *self);

/* Wakes the owner from cluster_wait().  Any thread may call it; it never blocks. */
void cluster_wake_owner(struct cluster *self);
/* Adds a note to the trace that `name` ("speed" or "drift") does not affect `nodes`.  Does nothing
 * if `nodes` is empty.  Call in a step. */
void cluster_note_own_clocks(struct cluster *self, const char *name, struct node_set nodes);

/* Starts the task's thread.  `name` is for messages and debuggers.  Errors: ERR_NO_FD,
 * ERR_NO_THREAD. */
enum err task_start(struct task *self, int64_t (*work)(struct task *), const char *name,
                    struct err_info *info);
/* Adds `fd` to the task's next poll().  A negative fd is ignored. */
void task_watch(struct task *self, int fd, short events);
/* Wakes the task, so that it runs a step.  Any thread may call it; it never blocks. */
void task_wake(struct task *self);
/* Joins the task's thread.  Requires that `quit` is set or the cluster is stopping. */
void task_join(struct task *self);

/* Asks the owner to call node_kind.serve_nodes() before it reads the next event.  Call in a
 * step. */
void cluster_request_owner(struct cluster *self);
