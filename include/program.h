/* program.h - any program as a node.
 *
 *   process.c        starts programs, moves their lines, and leaves no orphans
 *   node_protocol.c  the lines to and from a program, and what a `state` means
 *   host.c           programs as a kind of node
 *   live.c           drives them in real time
 *   lockstep.c       drives them in virtual time; answer.c waits for them, pool.c reuses them
 *   explore*.c       drives them through every behaviour
 */
#pragma once

#include <dirent.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/types.h>

#include "explore.h"
#include "sim.h"
#include "threads.h"

/* ==== Starting programs, so that none outlives us.
 *
 * A launcher has a folder, with a $NODE_DIR and a file of stderr for each program.  It also runs a
 * guard, a few lines of shell.  When our end of the guard's pipe closes, even by SIGKILL, it kills
 * all programs and their descendants and removes the folder.  Any thread may start programs.
 */

enum { PROGRAM_COMMAND_BYTES = 1024 }; /* for a shell */

struct launcher {
    char folder[200]; /* "": not open */
    int guard_in;     /* our end of the guard's pipe */
    pid_t guard;
    unsigned long begun_ticks; /* when the guard started, in ticks since boot */
    bool watched;              /* new runs in virtual time are on a screen, which must not freeze */
    bool (*gives_up)(void);    /* true: stop waiting for answers; may be NULL */
    void (*_Atomic slow_init)(
        void);                /* called once, if `init` has no answer after 2 s; may be NULL */
    atomic_bool timed_out;    /* an answer in virtual time did not come */
    atomic_bool unrepeatable; /* a program and its twin answered differently */
    atomic_uint started;      /* counts the programs' folders */
    pthread_mutex_t lock;     /* of the pools */
    struct pool *pools;       /* owned: processes to reuse, by command */
};

/* *self is zeroed.  place: the absolute path in which to make the folder.
 * Errors: ERR_NO_FD, ERR_NO_THREAD (no process), ERR_WRITE (no folder). */
enum err launcher_open(struct launcher *self, const char *place, struct err_info *info);
/* Returns when all that was started is gone.  No-op if it is not open. */
void launcher_close(struct launcher *self);

/* ==== A running program, in its own process group, and its lines.  Reading and writing never
 * block.  One thread at a time. */

enum { PROGRAM_LINE_BYTES = 64 * 1024, PROCESS_BACKLOG_BYTES = 8 << 20 };

struct process {
    struct launcher *launcher; /* borrowed; NULL: never started */
    pid_t pid;                 /* 0: not running */
    unsigned folder;           /* number of its $NODE_DIR, the same in all lives; 0: none yet */
    int in, out;               /* our ends of its stdin and stdout; -1: closed */
    struct buffer input;       /* not yet written to its stdin */
    struct buffer output;      /* read from its stdout, not yet taken */
    size_t searched;           /* so much of `output` has no newline */
    bool skips;                /* is in the rest of a line that was too long */
    int64_t log_begin;         /* offset in its stderr of this life, or of the last one */
    uint64_t written;          /* bytes, to its stdin */
    char *variables;           /* for process_start(): "NAME=value\0...\0", borrowed, or NULL */
    bool in_is_socket;         /* for process_start(): not a pipe */
    bool no_terminal; /* for process_start(): its own session, so it cannot open /dev/tty */
    bool keeps_log;   /* see process_keep_log() */
    bool frozen;
    bool no_memory; /* for its input or output */
    int status;     /* from waitpid() */
};

/* Before its first start: appends its stderr to this absolute path, which is never trimmed and
 * outlasts the launcher.  False: errno. */
bool process_keep_log(struct process *self, struct launcher *launcher, const char *path);
/* Runs the command in a shell.  Errors: ERR_NO_FD, ERR_NO_THREAD (no process). */
enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info);
void process_freeze(struct process *self, bool frozen); /* SIGSTOP or SIGCONT to its group */
/* If it has ended, sets pid to 0 and `status`, and kills the rest of its group. */
void process_reap(struct process *self);
void process_hang_up(struct process *self); /* closes its stdin and stdout */
void process_kill(struct process *self);    /* its whole group; waits until it is gone */
/* Closes its stdin, and kills it if it is still there after timeout_ns. */
void process_end(struct process *self, int64_t timeout_ns);
void process_close(struct process *self); /* kills it; *self is then as if never started */

/* The line has no newline.  False: PROCESS_BACKLOG_BYTES are unread, or no memory. */
bool process_write_line(struct process *self, const char *line, size_t length);

enum process_read {
    PROCESS_LINE,    /* without its newline; valid until the next call */
    PROCESS_NOTHING, /* for now */
    PROCESS_LONG,    /* skipped a line of more than PROGRAM_LINE_BYTES, or a further piece of it */
    PROCESS_ENDED,   /* and all its lines were taken */
};
enum process_read process_read_line(struct process *self, const char **line, size_t *length);

void process_log(const struct process *self, struct text *path); /* the file with its stderr */
void process_trim_log(struct process *self); /* call it now and then: stderr may fill the disk */
/* The last line that is not empty, of its stderr or of any text. */
void process_last_stderr(const struct process *self, struct text *out);
void stderr_last_line(const char *log, size_t length, struct text *out);
/* "status 1; its last words: KeyError: 'term' (raft.py, line 12)", "signal 9 (Killed)". */
void process_describe_exit(const struct process *self, struct text *out);

/* Any process, from /proc. */
struct process_seen {
    pid_t pid, parent, group;
    char name[16];
    bool runs;                 /* or is ready to */
    unsigned long used_ticks;  /* CPU time, with that of children it has waited for */
    unsigned long begun_ticks; /* since boot */
};
/* proc: from opendir("/proc").  False: there are no more. */
bool process_next(DIR *proc, struct process_seen *out);

/* ==== The node protocol (assets/manual/nodes.md): Maelstrom's JSON lines with src, dest and body,
 * and three more messages to `ringleader`: init_ok, state and store. */

enum parsed_kind {
    PARSED_MESSAGE, /* to a node */
    PARSED_READY,   /* init_ok */
    PARSED_STATE,
    PARSED_STORE,
    PARSED_UNKNOWN, /* a message to a receiver that does not exist */
    PARSED_IGNORED, /* an empty line, an `error` for ringleader, or a wrong line */
};

/* The fields that a `state` has; the others keep their values. */
enum {
    STATE_HAS_ROLE = 1 << 0,
    STATE_HAS_TERM = 1 << 1,
    STATE_HAS_LEADER = 1 << 2,
    STATE_HAS_WAKE = 1 << 3,
    STATE_HAS_LEASE = 1 << 4,
    STATE_HAS_WHY = 1 << 5,
    STATE_HAS_MEMORY = 1 << 6,
};

/* A line that a program wrote.  Its JSON values point into that line. */
struct parsed_line {
    enum parsed_kind kind;
    char type[EVENT_WORD_BYTES]; /* of its body */
    const char *body;            /* STORE: the value; NULL if the line is no message at all */
    uint32_t term;               /* TERM_NONE if it has none */
    uint8_t leader; /* STATE: NODE_NONE for null; MESSAGE: the leader or origin that it names */
    int64_t msg_id; /* -1: none */
    /* MESSAGE */
    uint8_t to;
    bool answers;   /* it has an `in_reply_to` */
    bool names_src; /* it says that it is from `src`; NODE_NONE: from ringleader */
    uint8_t src;
    /* STATE */
    unsigned fields; /* STATE_HAS_… */
    char role[EVENT_WORD_BYTES];
    int64_t wake_us; /* from now; TIME_NEVER for null */
    int64_t lease_us;
    const char *why, *memory;
};

/* What a program has reported by its `state` lines.  Padding is zero: `check` compares bytes. */
struct reported {
    bool says_role; /* ever; if not, it leads when it names itself as leader or has a lease */
    uint32_t term;  /* the last one, perhaps from an earlier life; TERM_NONE */
    uint8_t leader; /* whom it follows; itself while it leads; NODE_NONE */
    char role[EVENT_WORD_BYTES];
};

static inline bool reported_leads(const struct reported *self) {
    return role_by_name(self->role) == ROLE_LEADER;
}

/* ==== Programs as a kind of node.  The host writes each program its `init`, its messages and its
 * wakes, and carries out the lines that it answers, one by one.  A node's clock and the seeds that
 * it is given depend only on the run's seed and on what happened to that node. */

/* A line to a program: a body or a stored value, and its envelope. */
enum { HOST_LINE_BYTES = PROGRAM_LINE_BYTES + 1024 };
/* So much may wait on a link, with HOST_ENVELOPE_BYTES for each message; more is dropped. */
enum { HOST_LINK_BYTES = 4 << 20, HOST_ENVELOPE_BYTES = 1024 };

/* Each is reported once in a run, since all nodes run the same program. */
enum host_mistake {
    MISTAKE_LINE,
    MISTAKE_FIELD,
    MISTAKE_RECEIVER,
    MISTAKE_LENGTH,
    MISTAKE_SILENCE,
    MISTAKE_BACKLOG,
    MISTAKE_EXTRA,
    MISTAKE_REPEAT,
    MISTAKE_FLOOD,
    /* only worth a note */
    REMARK_SERVICE,
    REMARK_RESIGN,
};

/* With --leader-sends: the leaders' messages that a node got lately.  If it passes one on, that
 * does not make it a leader. */
enum { RELAYED_MAX = 32 };
struct relay {
    int64_t last_us;
    unsigned next; /* the oldest */
    struct relayed {
        uint64_t hash; /* of its body; 0: none */
        uint8_t leader;
        struct node_set to; /* who has it, as far as this node knows */
    } message[RELAYED_MAX];
};

struct host_node {
    struct process process;
    struct chooser chance;        /* draws the seeds that it is given */
    bool begun;                   /* has been given the `init` of its next life */
    bool dies_midway;             /* in its next answer */
    unsigned mistakes;            /* bits of enum host_mistake */
    uint32_t lines;               /* that it wrote in this life */
    uint32_t owes;                /* `state` lines, one for each line that it got in this life */
    bool unanswered;              /* has got a line since its last `state` */
    char asked[EVENT_WORD_BYTES]; /* the type of the line that it is answering … */
    int64_t asked_local_us;       /* … and when it got that line */
    /* what it reports */
    bool has_reported;         /* has ever sent a `state` … */
    bool has_memory, wakes;    /* … with `memory`; with a time to wake it */
    bool names_leader, silent; /* … with `leader`; its last ROLE event said that it has not */
    struct reported reported;
    char why[64];
    char *memory;                          /* JSON, owned, or NULL */
    int64_t wake_local_us, lease_local_us; /* or TIME_NEVER */
    struct relay relay;
    /* its disk */
    char *stored, *writing;   /* JSON, owned, or NULL: the safe value, and the next one */
    int64_t written_local_us; /* when that will be safe, or the last one was; TIME_NEVER: hangs */
    int64_t disk_us;          /* how long a `store` takes */
    bool disk_fails, disk_hangs;
};

/* What comes before the body of a line to a program. */
struct line_head {
    uint8_t from, to; /* from NODE_NONE: ringleader */
    int64_t now_ms;
    uint32_t seed;
    const char *memory; /* JSON: the program is to go on from this alone; or NULL */
    uint64_t id;        /* programs for Maelstrom get this, and neither time nor seed */
};

struct host {
    struct sim sim; /* the ring, and the messages on their way */
    struct trace_header header;
    struct launcher *launcher; /* borrowed */
    char command[PROGRAM_COMMAND_BYTES];
    struct host_node node[NODES_MAX];
    size_t waiting[NODES_MAX][NODES_MAX]; /* bytes on each link */
    bool no_memory;                       /* the run is over */
    bool stuck;                           /* has reported that nothing can happen any more */
    unsigned mistakes;                    /* of all nodes */
    char last_exit[EVENT_TEXT_BYTES];     /* how a program last ended by itself */
    /* Set in virtual time, where no time passes during an answer: called after each line to a
     * program. */
    void (*lockstep)(struct host *self, uint8_t node);
    struct line_head head; /* of the last line to any program … */
    size_t body_at, line_bytes;
    char line[HOST_LINE_BYTES]; /* … and all of it */
};
extern const struct node_kind program_nodes;

/* All nodes dead, at time 0. */
void host_init(struct host *self, const struct trace_header *header, const char *command,
               struct launcher *launcher);
/* Closes the stdin of all programs, and kills those that are still there after timeout_ns. */
void host_close(struct host *self, int64_t timeout_ns);
/* sim_kill(); with_process: kills that, too. */
void host_kill(struct host *self, uint8_t node, bool with_process);
/* Its program has ended by itself: ERROR, STOP.  how: from process_describe_exit(); NULL: ask. */
void host_ended(struct host *self, uint8_t node, const char *how);
/* Emits events for what is new in a PARSED_STATE. */
void host_state(struct host *self, uint8_t node, const struct parsed_line *state);
/* An ERROR event.  node: NODE_NONE for all. */
void host_error(struct host *self, uint8_t node, bool ended, const char *text);
/* The same, with the node's name before the text, unless any node has made this mistake before. */
void host_complain(struct host *self, uint8_t node, enum host_mistake mistake, const char *format,
                   ...) __attribute__((format(printf, 4, 5)));

/* ==== Programs in real time.  They start side by side; cluster time stays at 0 until all are
 * ready.  Borrows the launcher.  On failure nothing is left open and *out is NULL. */

enum err live_open(const struct trace_header *header, const char *command,
                   struct launcher *launcher, struct cluster **out, struct err_info *info);

/* ==== Programs in virtual time.  A program answers each line with any number of messages and then
 * exactly one `state`; meanwhile time stands still.  So a seed gives the same events, to the byte,
 * if programs take time and chance only from us. */

enum lockstep_kind {
    LOCKSTEP_PLAIN,
    LOCKSTEP_TWINS, /* each program has a twin that gets the same lines and must answer the same */
    LOCKSTEP_PAST,  /* driven by retrace_event() first */
};

/* Starts all programs at time 0.  Borrows the launcher.
 *   out  to be closed by (*out)->ring.kind->close(), then freed; NULL on failure */
enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info);

/* ==== `check -- PROGRAM`: every order of messages, wakes and crashes (see explore.h).
 *
 * The programs must hand over their `memory`.  check/explorer.h says how it works. */

/* Something that changes a node's answer, but is not in its `memory`. */
struct memory_gap {
    uint8_t node;
    char memory[300], input[EVENT_WORD_BYTES + 40];
    char answer[2][400]; /* when given that memory, and when it had got there by itself */
    char missing[EVENT_WORD_BYTES + 40]; /* the input from which it learned it; "": unknown */
};

struct program_check {
    /* The caller sets these two and zeroes the rest; the check completes them. */
    struct trace_header header;
    struct explore_config config;

    struct search_stats stats;
    uint32_t answers;     /* that the programs were asked for */
    bool symmetric;       /* the nodes are interchangeable, and the search used that */
    bool sets;            /* it used message sets, which cover more than was asked */
    bool sets_fail;       /* with them the programs went wrong, so it did without */
    bool walked;          /* a random walk found the violation */
    bool led;             /* some node leads in some state */
    bool has_terms;       /* some node reports one */
    uint32_t first_term;  /* the lowest in which a node has led; TERM_NONE */
    enum property broken; /* PROPERTY_COUNT: none */
    uint32_t steps;       /* of its counterexample */
    bool forgets;         /* `memory` has a gap, so `broken` means nothing */
    struct memory_gap gap;
    struct unjudged unjudged;
    struct explorer *explorer; /* owned */
};

/* Borrows command and launcher until program_check_close(), which is due even after an error.
 * Errors: ERR_USAGE (these programs cannot be explored), ERR_BUDGET, ERR_NO_MEMORY, and those of
 * process_start(). */
enum err program_check_run(struct program_check *self, const char *command,
                           struct launcher *launcher, const struct search_limits *limits,
                           struct err_info *info);
void program_check_close(struct program_check *self);

#define PROGRAM_CHECK_STEP_US (100 * US_PER_MS)
/* The events of the counterexample; step n is at n * PROGRAM_CHECK_STEP_US.  False: no memory. */
bool program_check_replay(struct program_check *self, struct event_sink *sink);
