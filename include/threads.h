/* threads.h - a ring in real time: its clock, its threads and its queue of events.
 *
 *   sys.c           the few system calls that need care
 *   buffer.c        a queue of bytes that grows
 *   pacer.c         cluster time as a function of real time
 *   cluster.c       one lock, one clock and one order of events, for any kind of node
 *   node_threads.c  the built-in election: a thread for each node, a pipe for each receiver
 */
#pragma once

#include <poll.h>
#include <pthread.h>

#include "ring.h"

/* ==== The operating system.  Any thread may call these. */

/* The browser build has no threads, processes, signals or log files.  A call that this constant
 * makes dead needs no stand-in in src/web. */
#ifdef __wasm__
#define IN_BROWSER true
#else
#define IN_BROWSER false
#endif
/* Ends a sentence about what the browser cannot do. */
#define PAGE_ADVICE "for that, get ringleader's source and type `make run`"

#define NS_PER_MS INT64_C(1000000)
#define NS_PER_S INT64_C(1000000000)

/* The monotonic clock; the same, but subject to clock_still() and clock_pass(); UTC since 1970. */
int64_t sys_real_ns(void);
int64_t sys_now_ns(void);
int64_t sys_day_us(void);
static inline int64_t clock_now_us(void) {
    return sys_now_ns() / 1000;
}
/* Without a terminal, sys_now_ns() can stay at 0 until clock_pass() moves it.  Then a simulated run
 * shows the same screens on every machine.  Call it before the clock is first read, and not with
 * threads, which wait in real time. */
void clock_still(void);
bool clock_is_still(void);
void clock_pass(int64_t us);

/* Both ends are non-blocking and closed on exec; main() sees to it that they are not 0..2.  False:
 * errno; both are -1. */
bool sys_pipe(int fds[2]);
bool sys_socket_pair(int fds[2]);
void sys_close(int *fd); /* and sets it to -1; no-op if it is -1 */

/* poll() for at most timeout_ns; negative: for ever.  False: a signal interrupted it. */
bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns);
/* Starts a thread that leaves signals to the main thread.  False: errno. */
bool sys_thread(pthread_t *out, void *(*run)(void *), void *argument);

/* ==== A queue of bytes that grows: lines, events or commands.  It begins as zeroes. */

struct buffer {
    char *at; /* owned; [begin, end) is in use */
    size_t begin, end, room;
};

static inline size_t buffer_bytes(const struct buffer *self) {
    return self->end - self->begin;
}
/* Room for so many more bytes at its end, and the same with their content.  False: no memory. */
bool buffer_room(struct buffer *self, size_t bytes);
bool buffer_add(struct buffer *self, const void *data, size_t bytes);
/* Of a queue of events: takes the first, if that is not after until_us. */
bool buffer_take_event(struct buffer *self, int64_t until_us, struct event *out);

/* ==== Cluster time as a function of real time.
 *
 * It can pause, run slower or faster, and change its speed at a moment given in advance.  If the
 * clock is not read for PACER_GAP_NS, the process was suspended (Ctrl-Z, a closed lid), and that
 * gap is left out.  A plain value: the caller brings the real time, which never falls, and a lock.
 */

#define PACER_GAP_NS (250 * NS_PER_MS)
enum { PACER_PERMILLE_MIN = 4, PACER_PERMILLE_MAX = 10000 };

struct pacer {
    bool paused;
    uint32_t permille;   /* cluster seconds in 1,000 real ones */
    int64_t change_us;   /* cluster time of the next change of speed, or TIME_NEVER */
    uint32_t then;       /* permille after that change */
    int64_t real_ns;     /* at this real time … */
    int64_t cluster_us;  /* … it was this cluster time */
    int64_t read_ns;     /* when it was last read */
    int64_t limit_us;    /* it pauses by itself here, or TIME_NEVER */
    int64_t left_out_ns; /* sum of the gaps that are not reported yet */
};

void pacer_init(struct pacer *self, int64_t real_ns); /* paused at 0 */
int64_t pacer_read(struct pacer *self, int64_t real_ns);
void pacer_pause(struct pacer *self, bool paused, int64_t real_ns);
/* Speeds are clamped. */
void pacer_speed(struct pacer *self, uint32_t permille, int64_t change_us, uint32_t then,
                 int64_t real_ns);
/* Runs for `us` more, then pauses.  No-op if the clock is running without a limit. */
void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns);
/* If a gap was left out since the last call, puts a CLOCK event into the sink. */
void pacer_report_gap(struct pacer *self, int64_t now_us, struct event_sink *sink);
/* Real time until cluster_us, rounded up, at most an hour; -1: it will not get there by itself. */
int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns);

/* ==== A ring in real time.
 *
 * One lock guards all that the threads of a cluster share.  Everything happens in steps: a thread
 * takes the lock, reads the clock once, acts on the ring and queues the events.  So the order of
 * the trace is the order of effects.  No thread waits while it holds the lock, and the queue grows
 * if its reader lags.
 */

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
    struct pollfd fds[1 + 2 * NODES_MAX]; /* [0] is the wake pipe; revents last into work() */
};

/* A step that could go on and on should end after about so many events. */
enum { CLUSTER_STEP_EVENTS = 256 };

/* The first member of a larger, calloc'ed struct that has the ring and its nodes. */
struct cluster {
    struct event_sink sink; /* the ring's: into the queue */
    pthread_mutex_t lock;
    struct ring *ring; /* ring->err and ring->info belong to the owner */
    struct pacer pacer;
    bool begun;                  /* all nodes are ready, and time passes */
    bool stopping;               /* no more steps */
    bool broken;                 /* out of memory: no more steps either */
    int step_events;             /* queued by the current step */
    struct buffer queue;         /* of events that have not been taken yet */
    int bell[2];                 /* a pipe, readable when cluster_take() may have something */
    bool idle;                   /* cluster_take() found nothing: the next event rings the bell */
    struct task housekeeper;     /* does all that no node's thread does */
    struct task node[NODES_MAX]; /* if each node has a thread */
    bool paused;                 /* as the owner wants it, also before time begins */
    struct buffer early;         /* of commands submitted before time began */
};

/* ---- for the owner: one thread ---- */

/* The built-in election on threads.  All nodes have started when this returns.  On failure nothing
 * is left open and *out is NULL. */
enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);

/* What a source of events answers when it is asked for the next one. */
enum engine_answer {
    ENGINE_EVENT,  /* *out is the next event */
    ENGINE_TIME,   /* no event up to until_us, and that time has come */
    ENGINE_IDLE,   /* nothing yet */
    ENGINE_END,    /* stopped, or the recording is over; all events were taken */
    ENGINE_FAILED, /* see its err and info */
};
/* After IDLE the bell will ring.  Never FAILED: ring->err says whether an error caused the END. */
enum engine_answer cluster_take(struct cluster *self, int64_t until_us, struct event *out);
/* Waits until cluster_take() may have something, at most 250 ms.  False: a signal came. */
bool cluster_wait(struct cluster *self, int64_t until_us);
int64_t cluster_now_us(struct cluster *self);
/* Carries out commands in order, in one instant; only KILL and REVIVE take time.  A node that
 * cannot start stops the cluster with ring->err. */
void cluster_submit(struct cluster *self, const struct command *commands, int count);
void cluster_pause(struct cluster *self, bool paused);
void cluster_speed(struct cluster *self, uint32_t permille, int64_t change_us, uint32_t then);
void cluster_run_for(struct cluster *self, int64_t us);
/* Does a live node keep its own time, which speed and `drift` cannot change? */
bool cluster_has_own_clocks(struct cluster *self);
/* No more commands will come: see node_kind.idle. */
void cluster_rest(struct cluster *self);
void cluster_stop(struct cluster *self);  /* joins all threads; events can still be taken */
void cluster_close(struct cluster *self); /* and frees it */

/* ---- for a kind of node ---- */

/* *self is zeroed, the ring has its kind.  After ERR_NO_FD call cluster_close(), too. */
enum err cluster_init(struct cluster *self, struct ring *ring, struct err_info *info);
/* Fill *info; the second one reads errno.  what: "node A". */
enum err cluster_no_memory(struct err_info *info);
enum err cluster_no_descriptor(struct err_info *info, const char *what);
/* All nodes have started: carries out the commands submitted so far, and starts the clock. */
void cluster_begin_time(struct cluster *self);
/* Locks and sets ring->now_us.  False: the cluster is stopped or broken; nothing is locked. */
bool cluster_begin_step(struct cluster *self);
void cluster_end_step(struct cluster *self);
void cluster_ring_bell(struct cluster *self);
/* In a step: notes in the trace that `what` ("speed") does not affect these nodes, if any. */
void cluster_note_own_clocks(struct cluster *self, const char *what, struct node_set who);

/* Errors: ERR_NO_FD, ERR_NO_THREAD.  name: for messages and debuggers. */
enum err task_start(struct task *self, int64_t (*work)(struct task *), const char *name,
                    struct err_info *info);
void task_watch(struct task *self, int fd, short events); /* a negative fd is ignored */
void task_wake(struct task *self);                        /* any thread; never blocks */
void task_join(struct task *self);                        /* set `quit` first */
