/* A ring in real time.
 *
 * One lock guards all that the threads of a cluster share.  Everything happens in steps: a thread
 * takes the lock, reads the clock once, acts on the ring and queues the events.  So the order of
 * the trace is the order of effects.  No thread waits while it holds the lock, and the queue grows
 * if its reader lags.
 */
#pragma once

#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/pacer.h"

/* A thread of a cluster.  It calls work() in a step, then waits in poll, again and again. */
struct task {
    /* Calls task_watch() for what to wait for, and returns for how long (ns; -1: for ever). */
    int64_t (*work)(struct task *self);
    struct cluster *cluster;
    char name[16];
    bool running; /* the thread exists */
    bool quit;    /* it is to end */
    pthread_t thread;
    int wake[2]; /* a pipe: see task_wake() */
    unsigned fd_count;
    struct pollfd fds[6 + 2 * NODES_MAX]; /* [0] is the wake pipe; revents last into work() */
};

/* A step that could go on and on should end after about so many events. */
enum { CLUSTER_STEP_EVENTS = 256 };

/* The first member of a larger, calloc'ed struct that has the ring and its nodes. */
struct cluster {
    struct event_sink sink; /* the ring's: into the queue */
    pthread_mutex_t lock;
    struct network *network; /* ring->err and ring->info belong to the owner */
    struct pacer pacer;
    bool has_fixed_speed; /* its nodes read the machine's clock: cluster_set_speed() does nothing */
    bool has_started;     /* all nodes are ready, and time passes */
    bool is_owner_needed; /* see cluster_request_owner() */
    bool stopping;        /* no more steps */
    bool broken;          /* out of memory: no more steps either */
    enum err failure;     /* why it is broken, if not for lack of memory … */
    struct err_info failure_info; /* … in words */
    int step_events;              /* queued by the current step */
    struct buffer queue;          /* of events that have not been taken yet */
    int owner_wake[2];       /* a pipe, readable when cluster_next_event() may have something */
    bool idle;               /* cluster_next_event() found nothing: the next event rings the bell */
    struct task housekeeper; /* does all that no node's thread does */
    struct task node[NODES_MAX];       /* if each node has a thread */
    struct load_monitor *load_monitor; /* owned, or NULL */
    bool paused;                       /* as the owner wants it, also before time begins */
    struct buffer early_commands;      /* of commands submitted before time began */
};

/* ---- for the owner: one thread ---- */

/* What a source of events answers when it is asked for the next one. */
enum engine_status {
    ENGINE_EVENT,  /* *out is the next event */
    ENGINE_TIME,   /* no event up to until_us, and that time has come */
    ENGINE_IDLE,   /* nothing yet */
    ENGINE_END,    /* stopped, or the trace is over; all events were taken */
    ENGINE_FAILED, /* see its err and info */
};
/* Takes the next event into *out, if it is not after until_us, and waits for none.  It also lets
 * time begin once the nodes are ready.  After ENGINE_IDLE the bell will ring.  It never returns
 * ENGINE_FAILED: ring->err says whether an error caused the ENGINE_END. */
enum engine_status cluster_next_event(struct cluster *self, int64_t until_us, struct event *out);
/* Waits until cluster_next_event() may have something, at most 250 ms.  False: a signal came. */
bool cluster_wait(struct cluster *self, int64_t until_us);

/* From now until it stops, the cluster tells with BUSY events when the machine is busy.
 * Errors: ERR_NO_MEMORY, ERR_NO_FD, ERR_NO_THREAD. */
enum err cluster_monitor_load(struct cluster *self, struct err_info *info);

/* The cluster time now. */
int64_t cluster_now_us(struct cluster *self);
/* Carries out commands in order, in one instant; only KILL and REVIVE take time.  A node that
 * cannot start stops the cluster with ring->err.  Until time begins, they are only kept. */
void cluster_submit(struct cluster *self, const struct command *commands, int count);

/* Stops cluster time or lets it go on.  It may be called before time begins. */
void cluster_pause(struct cluster *self, bool paused);

/* Cluster time runs at `permille` thousandths of real time until change_us, and at `later_permille`
 * afterwards. */
void cluster_set_speed(struct cluster *self, uint32_t permille, int64_t change_us,
                       uint32_t later_permille);

/* Lets a paused cluster run for `us` of cluster time, and pause again. */
void cluster_run_for(struct cluster *self, int64_t us);
/* Does a live node keep its own time, which speed and `drift` cannot change? */
bool cluster_has_own_clocks(struct cluster *self);
/* No more commands will come: see node_kind.idle. */
void cluster_notify_idle(struct cluster *self);
void cluster_stop(struct cluster *self);  /* joins all threads; events can still be taken */
void cluster_close(struct cluster *self); /* and frees it */

/* ---- for a kind of node ---- */

/* Sets up a zeroed cluster around a ring, paused at time 0 and without threads.  The ring must have
 * its kind.  After ERR_NO_FD call cluster_close(), too. */
enum err cluster_init(struct cluster *self, struct network *network, struct err_info *info);
/* Fills *info, and returns ERR_NO_MEMORY. */
enum err cluster_no_memory(struct err_info *info);

/* Fills *info from errno, and returns ERR_NO_FD.  `name` needed the descriptor: "node A". */
enum err cluster_no_descriptor(struct err_info *info, const char *name);
/* Fills *info from errno, and returns ERR_NO_THREAD.  `name` needed the thread. */
enum err cluster_no_thread(struct err_info *info, const char *name);
/* All nodes have started: carries out the commands submitted so far, and starts the clock unless
 * the owner has paused it. */
void cluster_start_clock(struct cluster *self);
/* Locks and sets ring->now_us.  False: the cluster is stopped or broken; nothing is locked. */
bool cluster_begin_step(struct cluster *self);

/* Unlocks, and wakes the owner if it waits for the events of this step. */
void cluster_end_step(struct cluster *self);

/* Wakes the owner from cluster_wait().  Any thread may call it; it never blocks. */
void cluster_wake_owner(struct cluster *self);
/* In a step: notes in the trace that `name` ("speed") does not affect these nodes, if any. */
void cluster_note_own_clocks(struct cluster *self, const char *name, struct node_set nodes);

/* Starts the task's thread.  `name` is for messages and debuggers.  Errors: ERR_NO_FD,
 * ERR_NO_THREAD. */
enum err task_start(struct task *self, int64_t (*work)(struct task *), const char *name,
                    struct err_info *info);
/* Lets these poll() events on `fd` end the task's next sleep.  A negative fd is ignored. */
void task_watch(struct task *self, int fd, short events);
/* Ends the task's sleep, so that it makes a step.  Any thread may call it; it never blocks. */
void task_wake(struct task *self);
/* Waits until the task's thread has ended.  It must have been told to quit, or the cluster to
 * stop. */
void task_join(struct task *self);

/* In a step: has the owner call the kind's serve_nodes(), before it takes the next event. */
void cluster_request_owner(struct cluster *self);
