/* threads.h - a ring in real time. */
#ifndef THREADS_H
#define THREADS_H

#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "ring.h"

/* ==== Records of one fixed size through a pipe.
 *
 * One pipe per receiver, any number of writers.  A record is written whole or not at all (POSIX
 * promises that up to 512 bytes), and nobody ever blocks.  Only one thread may read at a time.
 */

enum { CHANNEL_RECORD_MAX = 512, CHANNEL_BATCH_BYTES = 4608 };

struct channel {
    int fds[2]; /* [0] is read, [1] is written */
    size_t record_bytes;
    size_t first, end; /* read from the pipe, not yet handed out: batch[first..end) */
    uint8_t batch[CHANNEL_BATCH_BYTES];
};

/* False: errno.  Requires 1 <= record_bytes <= CHANNEL_RECORD_MAX. */
bool channel_open(struct channel *self, size_t record_bytes);
void channel_close(struct channel *self);
/* False: the pipe is full (or nobody can ever read it); nothing was written. */
bool channel_write(const struct channel *self, const uint8_t *record);
/* The next record, in the order of writing, copied to record; false when there
 * is none now. */
bool channel_read(struct channel *self, uint8_t *record);

/* ==== Cluster time as a function of real time.
 *
 * It can be paused, run 0.01 to 10 times as fast, and change its speed by itself at a moment told
 * ahead.  Time in which the process did not run does not count: when nobody has read the clock for
 * PACER_GAP_NS, the process was suspended (Ctrl-Z, a laptop lid, a frozen machine), and that gap is
 * left out.  Starts paused at 0.  A plain value: the caller brings the real time and the lock.
 */

#define PACER_GAP_NS INT64_C(250000000)
enum { PACER_PERMILLE_MIN = 4, PACER_PERMILLE_MAX = 10000 };

struct pacer {
    bool paused;
    uint32_t permille;   /* cluster seconds in 1,000 real ones */
    int64_t change_us;   /* from this cluster time on … */
    uint32_t then;       /* … it is this many; TIME_NEVER: no change */
    int64_t real_ns;     /* at this real time … */
    int64_t cluster_us;  /* … it was this cluster time */
    int64_t read_ns;     /* when it was last read */
    int64_t limit_us;    /* pauses by itself here; TIME_NEVER */
    int64_t left_out_ns; /* gaps left out, real time; whoever makes an event of it sets it to 0 */
};

void pacer_init(struct pacer *self, int64_t real_ns);
/* Cluster time now; never falls.  Requires: real_ns never falls. */
int64_t pacer_read(struct pacer *self, int64_t real_ns);
void pacer_pause(struct pacer *self, bool paused, int64_t real_ns);
/* From now on, and then from cluster time change_us on (TIME_NEVER: no change), however late the
 * next reading is.  Clamped. */
void pacer_speed(struct pacer *self, uint32_t permille, int64_t change_us, uint32_t then,
                 int64_t real_ns);
/* While paused, or within such a run already: run on for `us`, then pause.  Else no-op. */
void pacer_run_for(struct pacer *self, int64_t us, int64_t real_ns);
/* How long from real_ns until cluster time is at least cluster_us, rounded up;
 * -1: not by itself (paused, or TIME_NEVER).  At most about an hour: ask again. */
int64_t pacer_wait_ns(const struct pacer *self, int64_t cluster_us, int64_t real_ns);

/* ==== A thread that waits in poll, and what wakes it. */

/* A descriptor that gets a thread out of its poll. */
struct wake {
    int fds[2]; /* [0] is polled, [1] is rung */
};
bool wake_open(struct wake *self); /* false: errno */
void wake_close(struct wake *self);
/* Any thread, never blocks.  Stays readable until wake_clear. */
void wake_ring(struct wake *self);
void wake_clear(struct wake *self);

struct task {
    struct wake wake;
    bool joinable; /* the thread exists */
    pthread_t thread;
};
/* False: errno, no thread. */
bool task_start(struct task *self, void *(*run)(void *), void *argument);
/* Wake the thread and wait for its end; it must have been told to end.  No-op without one. */
void task_join(struct task *self);

/* ==== One lock, one clock, one order of events.
 *
 * Everything that the threads of a cluster share is guarded by the journal's lock.  Whoever does
 * something - a step of a node with its link tests and its sends, a command, a change of the active
 * list - does the whole of it between journal_begin and journal_end, at one reading of the clock,
 * and adds its events there.  So the order of the trace is the order of effects by construction
 * (decision D2 in src/README.md).
 *
 * The queue of events grows while its consumer lags, so that nobody has to wait for it.
 */

enum {
    JOURNAL_STEP_EVENTS = 256, /* at most this many between begin and end */
    JOURNAL_CHUNK_EVENTS = 1024,
};
_Static_assert(JOURNAL_STEP_EVENTS >= 4 * EFFECTS_MAX + 8,
               "a send may be two copies, each of them dropped; and then some");

struct journal {
    struct event_sink sink; /* journal_add() for who tells through a sink */
    pthread_mutex_t lock;
    struct pacer pacer;
    int64_t now_us;        /* of the step under way */
    int step_events;       /* added by it */
    bool closing;          /* no more events will come */
    bool broken;           /* there is no memory for more */
    bool idle;             /* the consumer found nothing: ring the bell with the next event */
    struct wake bell;      /* readable when the consumer should look */
    uint64_t added, taken; /* events in, events out */
    struct journal_chunk *first, *last; /* the queue; NULL before the first event */
    struct journal_chunk *spare;        /* empty again, for later */
    int taken_at;                       /* in the first chunk: next event to hand out */
};

enum journal_answer {
    JOURNAL_EVENT,   /* *out is the next event */
    JOURNAL_TIME,    /* all events up to until_us are out, and it is at least that late */
    JOURNAL_NOTHING, /* nothing yet; the bell will ring */
    JOURNAL_END,     /* closed or broken, and everything is out */
};

/* *self must be zeroed memory that stays where it is.  False: errno; journal_close is still due. */
bool journal_open(struct journal *self);
/* No more events: what was added comes out of journal_take, then END.  Call once no other thread
 * adds. */
void journal_finish(struct journal *self);
void journal_close(struct journal *self);

/* Lock and read the clock.  False: the journal is broken, nothing is locked and nothing may be done
 * any more. */
bool journal_begin(struct journal *self);
void journal_end(struct journal *self);
/* Between begin and end only.  The event is zeroed, with its kind, node and the step's time; valid
 * until journal_end. */
struct event *journal_add(struct journal *self, enum event_kind kind, uint8_t node);

/* For what adds no event: flags, the speed, the time. */
void journal_lock(struct journal *self);
void journal_unlock(struct journal *self);
int64_t journal_now(struct journal *self);
/* Real time until cluster_us, see pacer_wait_ns.  Takes the lock. */
int64_t journal_wait_ns(struct journal *self, int64_t cluster_us);

/* One consumer thread. */
enum journal_answer journal_take(struct journal *self, int64_t until_us, struct event *out);

/* ==== A ring in real time: its clock, its events, and who gives it commands.
 *
 * What its nodes are is known to the ring's kind: threads over pipes (threads/threads.c), or other
 * people's programs (program/live.c).  One thread, the owner, calls cluster_*; events come out of
 * the journal.
 */

/* The first member of a larger struct from sys_calloc(), which has the ring and its nodes. */
struct cluster {
    struct journal journal; /* its lock guards the ring and, but for reading by the owner, … */
    bool begun;             /* … this: all nodes are ready, time passes */
    bool stopping;          /* … and this: all threads are to end */
    struct ring *ring;      /* but for ring->err and info, which are the owner's */
    /* the owner's */
    struct task housekeeper; /* does what no node's thread does; woken when there is more of it */
    struct task node[NODES_MAX]; /* where each node has a thread */
    bool paused;                 /* wanted, before time begins */
    struct command *waiting;     /* owned; given before time begins */
    int waiting_count, waiting_room;
};

/* In zeroed memory; the ring is initialised and has its kind.  False: errno; cluster_close() is
 * still due. */
bool cluster_init(struct cluster *self, struct ring *ring);
/* ERR_NO_MEMORY, in words that help. */
enum err cluster_no_memory(struct err_info *info);
enum err cluster_no_descriptor(struct err_info *info); /* ERR_NO_FD, with errno */
/* Time begins; commands given before are carried out. */
void cluster_begin_time(struct cluster *self);

/* Carry out commands in their order, all in one instant but for KILL and REVIVE, which take their
 * time.  A life that cannot begin stops the cluster: see ring->err. */
void cluster_submit(struct cluster *self, const struct command *commands, int count);
void cluster_pause(struct cluster *self, bool paused);
/* See pacer_speed(). */
void cluster_speed(struct cluster *self, uint32_t permille, int64_t change_us, uint32_t then);
/* While paused: go on for so long, see pacer_run_for. */
void cluster_run_for(struct cluster *self, int64_t us);
/* The next event, see journal_take.  JOURNAL_END: the cluster was stopped, by the owner or because
 * of ring->err. */
enum journal_answer cluster_take(struct cluster *self, int64_t until_us, struct event *out);
/* Wait until cluster_take may have something, at most a quarter of a second.  False when a signal
 * interrupted. */
bool cluster_wait(struct cluster *self, int64_t until_us);
/* Are there nodes alive that live by a clock of their own? */
bool cluster_has_own_clocks(struct cluster *self);
/* No command is to come: if nothing else is, either, nodes may say what is wrong with that. */
void cluster_rest(struct cluster *self);
/* End all threads; what they did is still to be taken. */
void cluster_stop(struct cluster *self);
void cluster_close(struct cluster *self); /* and free it */

/* ---- for the threads of a cluster ---------------------------------------------------- */

/* journal_begin(), with the ring at that time: what happens to it until journal_end() is one
 * instant. */
bool cluster_begin_step(struct cluster *self);
/* In a step: notes in the trace that speed or `drift` (what) does not reach these nodes.  No-op for
 * none. */
void cluster_note_own_clocks(struct cluster *self, const char *what, struct node_set who);

/* ==== Frames that were read from a pipe and are not yet due.
 *
 * Sorted by due time, then by id (the order of sending).
 */

enum { INBOX_MAX = 1024 };

struct inbox {
    int first, end; /* frame[first..end) */
    struct frame frame[INBOX_MAX];
};

/* False when it is full. */
bool inbox_put(struct inbox *self, const struct frame *frame);
/* The next one, or NULL; valid until the next call. */
const struct frame *inbox_head(const struct inbox *self);
void inbox_pop(struct inbox *self);
int inbox_count(const struct inbox *self);

/* ==== A thread that lives one node of the ring, and a pipe to reach it.
 *
 * The thread waits in poll for its pipe, its wake and its next deadline.  Everything else it does
 * between cluster_begin_step and journal_end: it hands the ring what is due for its node.  That
 * lock guards every field here but `task`, which belongs to the owner of the cluster.
 *
 *    dead --node_start--> alive --dying--> (thread joined) --node_end--> dead
 */

struct node {
    struct cluster *cluster; /* NULL: never opened */
    uint8_t id;
    struct channel channel; /* frames to it; open while it is dead, too */
    struct inbox inbox;     /* read from the channel, not yet due */
    struct task *task;      /* cluster->node[id] */
    pthread_cond_t readied; /* ready was set */
    bool ready;             /* the thread of this life runs … */
    bool dying;             /* … and is to end: the node was killed */
};

/* Zeroed memory in, pipe and wake out.  False: errno; node_close is still due. */
bool node_open(struct node *self, struct cluster *cluster, uint8_t id);
void node_close(struct node *self);

/* A new life, thread first, from stable storage: a START event once it runs.
 * Requires: dead.  False: errno, no thread. */
bool node_start(struct node *self);
/* The end of a killed node, after task_join: what was due there is dropped, and it is dead at the
 * same instant.  What is still on its way is dropped when it is due, or reaches the next life. */
void node_end(struct node *self);

/* For task_start(): the thread that does what is no node's work.  It reads the cluster clock every
 * 100 ms, so that a suspended process is noticed; lets writes arrive at the shared resource; makes
 * the delayed changes of the active list; drops what arrives for the dead.
 *   argument  all nodes of the ring, opened */
void *housekeeper_run(void *argument);

/* ==== The one seam between the threads and the operating system.
 *
 * Everything the threads take from the system comes through here, so that a test can let the k-th
 * such call fail (sys_fail) and set the clock forward (sys_leap).  Both are always compiled in;
 * unused they cost one atomic read a call.  Any thread may call any of these.
 */

/* symbol, the call as named in messages, errno of a failure that was asked for */
#define SYS_CALLS(X)                                                                               \
    X(PIPE, "pipe", EMFILE)                                                                        \
    X(WAKE, "eventfd", EMFILE)                                                                     \
    X(THREAD, "pthread_create", EAGAIN)                                                            \
    X(MEMORY, "calloc", ENOMEM)                                                                    \
    X(WRITE, "write", EAGAIN)

enum sys_call {
#define X(symbol, name, error) SYS_##symbol,
    SYS_CALLS(X)
#undef X
    SYS_CALL_COUNT
};
/* What a cluster cannot do without; WRITE is left out, its failure is a dropped frame. */
#define SYS_RESOURCES (1u << SYS_PIPE | 1u << SYS_WAKE | 1u << SYS_THREAD | 1u << SYS_MEMORY)

/* Let the nth call from now of those in the mask (1 << SYS_…) fail, once.  0: none. */
void sys_fail(uint32_t calls, uint32_t nth);
/* True once after sys_fail: the failure asked for has happened. */
bool sys_failed(void);
/* Set the monotonic clock forward by this much, for all threads at once. */
void sys_leap(int64_t ns);
/* From now on the monotonic clock stands still at 0, and only sys_leap moves it.  To be called
 * before anybody has read it, and not with threads: they wait in real time. */
void sys_still(void);

int64_t sys_now_ns(void);
/* It never stands still: for who waits for other processes. */
int64_t sys_real_ns(void);
/* The time of day: microseconds since 1970, UTC.  It may be set back. */
int64_t sys_day_us(void);

/* Both ends non-blocking, closed on exec, never a standard descriptor (0..2).
 * False: errno says why and nothing is open. */
bool sys_pipe(int fds[2]);
/* The same of a pair of local sockets, which can carry descriptors. */
bool sys_socket_pair(int fds[2]);
/* fd: -1 says that there is none. */
bool sys_send_fd(int socket, int fd);
/* Waits for it; closed on exec.  -1: there is none, or the other end has closed. */
int sys_receive_fd(int socket);
/* A descriptor pair for waking a poll: fds[0] is polled, fds[1] written; the
 * same one twice where the system has eventfd. */
bool sys_wake_pair(int fds[2]);
void sys_close_pair(int fds[2]); /* and sets both to -1; no-op when they are */

/* Whole or not at all for bytes <= PIPE_BUF; EINTR is retried.  False: errno. */
bool sys_write(int fd, const void *bytes, size_t count);
/* Bytes read; 0: nothing there now. */
size_t sys_read(int fd, void *bytes, size_t count);
/* Wait for a descriptor, at most timeout_ns (negative: for ever).  False when a
 * signal interrupted. */
bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns);

/* A thread with all signals blocked but those that a fault of its own raises.
 * False: errno; *out is then unspecified. */
bool sys_thread(pthread_t *out, void *(*run)(void *), void *argument);
/* Name the calling thread, at most 15 bytes; false when the system refused. */
bool sys_thread_name(const char *name);

/* Zeroed; NULL when there is none. */
void *sys_calloc(size_t count, size_t bytes);
void sys_free(void *memory);

/* How many descriptors the process may have.  -1: unlimited or unknown. */
long sys_fd_limit(void);

/* ==== A cluster of the built-in election: a thread for each of 2 to 10 nodes over
 * real pipes, and the housekeeper.
 */

/* A pipe and a wake for each node, a wake each for housekeeper and journal; two to spare where a
 * wake is a pipe, too. */
enum { CLUSTER_FDS_MAX = 3 * NODES_MAX + 2 + 2 };

/* All nodes run, their START events are recorded, then the clock leaves 0.  On failure nothing is
 * left open, *out is NULL and *info says what to do. */
enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);

/* The pipe to a node, for tests. */
int threads_pipe(struct cluster *self, uint8_t node);

#endif
