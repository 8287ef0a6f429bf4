/* program.h - any program as a node. */
#ifndef PROGRAM_H
#define PROGRAM_H

#include <dirent.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "explore.h"
#include "sim.h"
#include "threads.h"

/* ==== Starts nodes' programs, and sees to it that none outlives us.
 *
 * A launcher has a folder in which every program finds one of its own ($NODE_DIR) and where what
 * they write to stderr is kept.  Beside us runs a guard, a few lines of shell: when our end of its
 * pipe closes, however that comes (also by SIGKILL), it kills what was started and is still there,
 * with all that this has started in turn, and removes the folder.
 *
 * Any thread may start programs.
 */

enum { PROGRAM_COMMAND_BYTES = 1024 }; /* for a shell */

struct launcher {
    char folder[200]; /* "": not open */
    int guard_in;     /* its pipe */
    pid_t guard;
    unsigned long begun_ticks; /* the guard has, since the system began */
    bool watched;              /* who begins in virtual time now does so at a screen, which waits */
    bool (*gives_up)(void);    /* true: no answer is waited for any more; NULL: never */
    atomic_bool timed_out;     /* in virtual time an answer was waited for in vain */
    atomic_bool unrepeatable;  /* a program and its twin have answered differently */
    atomic_uint started;       /* how many folders there are */
    pthread_mutex_t lock;      /* of what follows */
    struct parked *parked;     /* owned; see process_park() */
    struct rehearsal *rehearsal; /* owned; see program/rehearsal.h */
};

/* Zeroed memory in.  place: an absolute path, where its folder is made.  Errors: ERR_NO_FD,
 * ERR_NO_THREAD (no process), ERR_WRITE (no folder). */
enum err launcher_open(struct launcher *self, const char *place, struct err_info *info);
/* Everything that was started is gone when this returns, also what has left its group.  No-op when
 * it is not open. */
void launcher_close(struct launcher *self);

/* ==== One program that runs, in a process group of its own, and its lines.
 *
 * Nothing here waits but process_end(): descriptors are non-blocking, what the program does not
 * read yet is kept.  One thread at a time.
 */

enum { PROCESS_BACKLOG_BYTES = 8 << 20 }; /* that a program may leave unread */

struct buffer {
    char *at; /* owned; [begin, end) is in use */
    size_t begin, end, room;
};

/* False: no memory for so many bytes more. */
bool buffer_room(struct buffer *self, size_t bytes);

struct process {
    struct launcher *launcher; /* borrowed; NULL: never started */
    pid_t pid;                 /* 0: there is none */
    unsigned folder;           /* $NODE_DIR and its stderr; 0: none yet; the same for all lives */
    int in, out;               /* of the program, our ends; -1: closed */
    struct buffer unread;      /* for its stdin */
    struct buffer heard;       /* from its stdout, not taken yet */
    size_t searched;           /* so much of it has no newline */
    bool skips;                /* the rest of a line that was too long */
    bool joined;               /* two messages stood on a line, once at least */
    int64_t log_begin;         /* of this one in the file with its stderr … */
    int64_t log_ended;         /* … and of the last that has ended */
    uint64_t written;          /* bytes, into its stdin */
    char *variables;           /* for process_start(): "NAME=value\0...\0", borrowed; NULL */
    bool in_is_socket;         /* the same: not a pipe */
    bool no_terminal;          /* the same: a session of its own, so it cannot open /dev/tty */
    bool keeps_log;            /* see process_keep_log() */
    bool frozen;
    bool no_memory; /* there was none for what it says, or for what it is told */
    int status;     /* of the last one, as waitpid() tells it */
};

/* Starts the command by a shell, in our current folder.  Requires: it does not run.
 * Errors: ERR_NO_FD, ERR_NO_THREAD (no process), ERR_WRITE. */
enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info);
/* Kills the whole group.  No-op when there is none. */
void process_kill(struct process *self);
/* The same for who cannot wait until it is gone: *self can start anew, and what is returned is to
 * be closed soon. */
struct process process_strike(struct process *self);
/* Closes its stdin and stdout. */
void process_hang_up(struct process *self);
/* Closes its stdin, and kills the group if it is still there after patience_ns. */
void process_end(struct process *self, int64_t patience_ns);
/* And releases its memory; *self is as never started. */
void process_close(struct process *self);
/* A program that can begin anew waits for the next run of this command, in the place of one that
 * would have to be started: that takes longer than most runs.  *self is as never started. Requires:
 * it has said nothing that was not taken. */
void process_park(struct process *self, const char *command);
/* False: none waits. */
bool process_unpark(struct process *self, struct launcher *launcher, const char *command);
void process_unpark_all(struct launcher *launcher); /* and close them */
/* SIGSTOP and SIGCONT to the group. */
void process_freeze(struct process *self, bool frozen);

/* Gives it a line (without newline).  False: it has left too much unread, or there is no memory. */
bool process_tell(struct process *self, const char *line, size_t length);
/* Writes what it can take now of what is left.  True: all is written. */
bool process_flush(struct process *self);

enum process_heard {
    PROCESS_LINE,    /* without its newline; valid until the next call */
    PROCESS_NOTHING, /* now */
    PROCESS_LONG,    /* a line of more than PROGRAM_LINE_BYTES, or more of it: it is passed over */
    PROCESS_ENDED,   /* and all that it said was taken; status is known */
};
enum process_heard process_hear(struct process *self, const char **line, size_t *length);
/* Has it ended?  Then so does now all that it has started and that still holds its stdout. */
void process_look(struct process *self);
/* When `length` is what it wrote last, without a newline; 0: nothing. */
size_t process_half_line(const struct process *self);

/* Of any process, where the system tells. */
struct process_seen {
    pid_t pid, parent, group;
    char name[16];
    bool runs;                 /* or waits for its turn */
    unsigned long used_ticks;  /* of the processor, with all it has waited for */
    unsigned long begun_ticks; /* since the system began */
};
/* proc: of opendir("/proc").  False: there is no further one. */
bool process_next(DIR *proc, struct process_seen *out);

/* Does its group run, or wait for its turn, at this moment?  False where the system does not tell.
 *   used_ns  where it does: the processor's time that it has had */
bool process_is_busy(const struct process *self, int64_t *used_ns);

/* Is there anything in its folder? */
bool process_has_files(const struct process *self);
/* Does a part of what it was told still wait in its stdin?
 *   taken  bytes that do not */
bool process_leaves_unread(const struct process *self, uint64_t *taken);

/* Before its first life: its stderr is appended to this file, which is never trimmed and outlasts
 * the launcher.
 *   path  absolute
 * False: errno. */
bool process_keep_log(struct process *self, struct launcher *launcher, const char *path);
/* Now and then: of what floods its stderr only the end is kept. */
void process_trim_log(struct process *self);
/* Where its stderr is kept. */
void process_log(const struct process *self, struct text *path);
/* The last line there that is not empty; "" for none. */
void process_last_words(const struct process *self, struct text *out);
/* Of one that has ended: "status 1; its last words: KeyError: 'term' (raft.py, line 12)", "signal
 * 11 (Segmentation fault)". */
void process_say_end(const struct process *self, struct text *out);

/* ==== One line that a node's program wrote, understood.
 *
 * The protocol is Maelstrom's (JSON lines with src, dest and body) and three messages more, to
 * `ringleader`: `init_ok`, `state`, `store`.  What a line may say, for the people who write such
 * programs: assets/manual/nodes.md.  Nothing is copied: a spoken points into its line.
 *
 * With --leader-sends programs were written for Maelstrom: they are told nothing that it would not
 * tell them, and know us as its first client.
 */

/* Of a line, without its newline. */
enum { PROGRAM_LINE_BYTES = 64 * 1024, PROGRAM_LINES_MAX = 4096 };

enum spoken_kind {
    SPOKEN_MESSAGE, /* to another node, or to itself */
    SPOKEN_READY,   /* init_ok */
    SPOKEN_STATE,
    SPOKEN_STORE,
    SPOKEN_UNKNOWN, /* a message to nobody there is */
    SPOKEN_IGNORED, /* passed over: an empty line, an `error` for ringleader, what is wrong */
};

/* Of a `state`: what it says; the rest stays as it was. */
enum spoken_field {
    SPOKEN_ROLE = 1 << 0,
    SPOKEN_TERM = 1 << 1,
    SPOKEN_LEADER = 1 << 2,
    SPOKEN_WAKE = 1 << 3,
    SPOKEN_LEASE = 1 << 4,
    SPOKEN_WHY = 1 << 5,
    SPOKEN_MEMORY = 1 << 6,
};

struct spoken {
    enum spoken_kind kind;
    /* SPOKEN_MESSAGE, SPOKEN_UNKNOWN */
    uint8_t to;                  /* NODE_NONE: unknown */
    char type[EVENT_WORD_BYTES]; /* of its body; also of IGNORED */
    uint32_t term;               /* `term` of the body, TERM_NONE if there is none */
    int64_t msg_id;              /* it expects an answer to this; -1: none */
    bool answers;                /* a request: it has an `in_reply_to` */
    bool names_src;              /* it says that it is from `src`; NODE_NONE: from ringleader */
    uint8_t src;
    const char *body;            /* JSON; STORE: the value */
    char name[EVENT_WORD_BYTES]; /* UNKNOWN: to whom */
    /* SPOKEN_STATE */
    unsigned fields; /* enum spoken_field; TERM is in `term` */
    char role[EVENT_WORD_BYTES];
    uint8_t leader; /* NODE_NONE for null; of a MESSAGE: whom its body names so, or as its origin */
    int64_t wake_us; /* from now; TIME_NEVER for null */
    int64_t lease_us;
    const char *why, *memory; /* JSON */
};

/* Reads line[0..length).  False: *wrong, empty before, says in words what is wrong with it, without
 * naming the node.  Then *out is a STATE without the wrong fields, or it is IGNORED, and without a
 * body where the words go on from "line 3 on stdout". */
bool spoken_read(const struct trace_header *header, const char *line, size_t length,
                 struct spoken *out, struct text *wrong);

/* Is the body the same but for its `msg_id`?  Then it has the same mark. */
uint64_t spoken_mark(const char *body);

static inline bool program_is_for_maelstrom(const struct trace_header *header) {
    return header->programs.leader_sends[0] != '\0';
}
/* What programs call us. */
const char *program_our_name(const struct trace_header *header);
/* The `type` of a body, "" if it has none. */
struct spoken_word {
    char at[EVENT_WORD_BYTES];
};
struct spoken_word spoken_type(const char *body);

/* The body of the `init` with which a node's life begins.  stored: JSON; NULL: none. */
void program_add_init(const struct trace_header *header, uint8_t node, const char *stored,
                      uint32_t life, struct text *out);
/* What programs call a node: "A", or "n0" with --names. */
static inline void program_add_name(const struct trace_header *header, uint8_t node,
                                    struct text *out) {
    header_add_name(header, node, out);
}

/* ==== How a program stands, as it says: what a `state` line means.
 *
 * Simulator, real time and `check` all ask here.  What a line leaves out keeps its value, but is
 * not said anew: who tells another term alone claims neither to lead there nor to follow anybody.
 */

/* Zeroed whole: `check` compares it as bytes. */
struct standing {
    bool says_role; /* ever; else who names itself or has a lease leads */
    uint32_t term;  /* the last it told, in an earlier life perhaps; TERM_NONE */
    uint8_t leader; /* whom it follows; itself while it leads; NODE_NONE */
    char role[EVENT_WORD_BYTES];
};

/* What a line says that was not known: an event each. */
enum {
    SAYS_ROLE = 1 << 0,   /* another role or term */
    SAYS_LEADS = 1 << 1,  /* it leads: since now, in another term, or for another while */
    SAYS_FOLLOW = 1 << 2, /* whom it follows, or in which term */
};

/* Was never started: no role, no term. */
struct standing standing_none(void);
/* What is known of it while it is dead: in which term it was, and what it tells. */
struct standing standing_dead(const struct standing *self);
/* A new life is a follower without a leader, in the term that it told last. */
void standing_begin(struct standing *self);
/* Bits of SAYS_.  spoken: SPOKEN_STATE. */
unsigned standing_say(struct standing *self, uint8_t node, const struct spoken *said);

/* With --leader-sends: what a node was told by leaders lately.  Who passes that on is no leader. */
enum { RELAYED_MAX = 32 };
struct relay {
    int64_t told_us; /* last */
    unsigned next;   /* replaces the oldest */
    struct {
        uint64_t mark;      /* of its body; 0: none */
        uint8_t leader;     /* whose it is */
        struct node_set to; /* who has it, as far as this node knows */
    } message[RELAYED_MAX];
};
void relay_take(struct relay *self, int64_t now_us, const char *body, uint8_t from, uint8_t leader);
/* Who leads when this node sends a leader's message: it, or whose message it passes on.
 *   leads  it has led so far */
uint8_t relay_send(struct relay *self, int64_t now_us, uint8_t node, bool leads,
                   const struct spoken *spoken);

static inline bool standing_leads(const struct standing *self) {
    return role_by_name(self->role) == ROLE_LEADER;
}

/* ==== Nodes that are other people's programs: a kind of node for ring/ring.c.
 *
 * It tells programs what happens (their `init`, messages, the wake they asked for), and understands
 * what they say.  All else is the ring's: links, faults, lives, commands.  In virtual time
 * (program/lockstep.c) sim/sim.c drives them like the built-in election; in real time
 * (program/live.c) the same queue brings them what is due.
 *
 *   - What a program says counts line by line, in its order.
 *   - All of a node that is of use to it alone (its clock, the seeds it is given) depends on the
 * seed of the run and on what happened to this node, on nothing else.
 *
 * All times are cluster time unless they are named local.
 */

/* Of a line to a program: a body, or what it has stored, and what belongs to it. */
enum { HOST_LINE_BYTES = PROGRAM_LINE_BYTES + 1024 };

/* So much may wait on a link, bodies and as much for each; what comes beyond is dropped. */
enum { HOST_LINK_BYTES = 4 << 20, HOST_ENVELOPE_BYTES = 1024 };

/* What a program does wrong.  Each is told once in a run: all nodes run the same program. */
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
    MISTAKE_COUNT
};

/* What is no mistake, but good to know. */
enum host_remark { REMARK_JOINED, REMARK_SERVICE, REMARK_RESIGN };

struct host_node {
    struct process process;
    bool begun;                   /* was told the `init` of its next life */
    bool dies_midway;             /* in the middle of its next answer */
    bool keeps;                   /* gives `memory`: one process can live many lives */
    bool reported;                /* has ever sent a `state` … */
    bool names_leader, silent;    /* … with a `leader`; … and never with one */
    uint32_t owes;                /* answers, in this life: a `state` each */
    bool wakes;                   /* has ever asked for a wake: it lives by our clock */
    bool unanswered;              /* was told something since its last `state` */
    uint32_t heard;               /* lines of this life, as far as they were heard */
    unsigned mistakes;            /* bits of enum host_mistake */
    char asked[EVENT_WORD_BYTES]; /* what it answers now: the message's type */
    char *stored, *memory;        /* JSON, owned; NULL: none */
    struct chooser chance;        /* of the seeds it is given */
    int64_t disk_us;              /* so long it takes to store a value */
    bool disk_fails;              /* no value is stored */
    bool disk_hangs;              /* none is before the disk is freed */
    char *writing;                /* JSON, owned: the value that is being stored; NULL: none … */
    int64_t written_local_us; /* … and when it is, or the last one was; TIME_NEVER: it hangs */
    int64_t wake_local_us;    /* TIME_NEVER: it waits for none */
    int64_t answers_local_us; /* its clock when it was told what it answers now */
    struct standing standing; /* as it says */
    struct relay relay;       /* what it may pass on */
    int64_t lease_local_us;   /* its end; TIME_NEVER: it leads as long as it says so */
    char why[64];
};

struct host {
    struct sim sim; /* the ring, and the messages on their way */
    struct trace_header header;
    struct launcher *launcher; /* borrowed */
    char command[PROGRAM_COMMAND_BYTES];
    struct host_node node[NODES_MAX];
    size_t waiting[NODES_MAX][NODES_MAX]; /* on each link: see HOST_LINK_BYTES */
    bool no_memory;                       /* the run is over */
    bool lockstep; /* no time passes while a program answers: what it asks for counts from when it
                      was told, else from when it says so */
    bool stuck;    /* said that nothing can happen any more */
    unsigned mistakes, remarks; /* of all nodes */
    char end[EVENT_TEXT_BYTES]; /* how a program ended by itself last */
    char line[HOST_LINE_BYTES]; /* the last one that was told, `told_bytes` long … */
    size_t told_bytes, body_at; /* … and its body begins there */
    uint64_t told;              /* lines, to anybody: Maelstrom numbers them */
};
extern const struct node_kind program_nodes;

static inline struct host *host_of(struct ring *ring) {
    return (struct host *)((char *)ring - offsetof(struct host, sim.ring));
}
static inline const struct host *const_host_of(const struct ring *ring) {
    return (const struct host *)((const char *)ring - offsetof(struct host, sim.ring));
}
static inline struct ring_node *host_ring_node(struct host *self, uint8_t node) {
    return &self->sim.ring.node[node];
}

/* Everybody dead, time 0.  command: what the launcher, which is borrowed, is to start. */
void host_init(struct host *self, const struct trace_header *header, const char *command,
               struct launcher *launcher);
/* Ends all programs, side by side: their stdin is closed, and what is there patience_ns later is
 * killed. */
void host_close(struct host *self, int64_t patience_ns);

/* Starts the node's program, if it does not wait from an earlier life, and tells it `init`.  Its
 * life begins with ring_start(), which does this, too, where nobody has.  Errors as
 * process_start(). */
enum err host_init_node(struct host *self, uint8_t node, struct err_info *info);
/* STOP.  What is due for it now is dropped before.  really: its process is killed, too. */
void host_kill(struct host *self, uint8_t node, bool really);
/* Its program has ended by itself: ERROR, STOP. */
void host_ended(struct host *self, uint8_t node);
/* The same of a process that is there no more: `end` is what process_say_end() said. */
void host_ended_with(struct host *self, uint8_t node, const char *end);

/* Does the command make ringleader tell the node's program something? */
bool host_is_told(const struct ring *ring, uint8_t node, const struct command *command);

/* ---- what nodes say -------------------------------------------------------------------------- */

/* One line: SPOKEN_STATE ends an answer in the simulator.  Of a line that makes no sense the
 * author is told, and it is SPOKEN_IGNORED. */
enum spoken_kind host_hear(struct host *self, uint8_t node, const char *line, size_t length);
/* How it stands, as a SPOKEN_STATE says: events for what is new. */
void host_state(struct host *self, uint8_t node, const struct spoken *spoken);
/* The value that a slow disk was storing is safe. */
void host_written(struct host *self, uint8_t node);
/* An ERROR event.  node: NODE_NONE for all of them. */
void host_error(struct host *self, uint8_t node, bool ended, const char *text);
/* A note in the trace, unless a node gave reason for it before.  Only in real time: in virtual time
 * notes are commands, which a branch would give again. */
void host_remark(struct host *self, uint8_t node, enum host_remark remark);
/* An ERROR event, "A TEXT", unless a node has made this mistake before. */
void host_complain(struct host *self, uint8_t node, enum host_mistake mistake, const char *format,
                   ...) __attribute__((format(printf, 4, 5)));

/* spoken_read() has refused what it said. */
void host_complain_of(struct host *self, uint8_t node, const struct spoken *spoken,
                      const char *wrong);
/* In virtual time a node that is about to be told something has nothing to say: what is there would
 * be taken for its next answer. */
void host_pass_over_extra(struct host *self, uint8_t node);
/* It says more than one answer to what it is told. */
void host_say_extra(struct host *self, uint8_t node);

/* The last line that was told, for somebody who has to go on from this memory alone (NULL: none).
 */
bool host_add_memory(const struct host *self, const char *memory, struct text *out);

/* ==== What a program answers to one line, in virtual time: any number of messages
 * and then exactly one `state`.
 */

/* An answer, whole: lines without their newlines, one behind another. */
struct answer {
    struct buffer lines;
    int count;
    bool lacks;        /* a line that was too long */
    bool is_rehearsed; /* no run depends on it: silence is not noted in the launcher */
};

enum answer_end {
    ANSWER_WHOLE,
    ANSWER_SILENT,   /* time is over */
    ANSWER_DEAF,     /* … for who owes no answer, but does not even read */
    ANSWER_BUFFERED, /* the same, and it spoke, or would have, once its stdin was closed */
    ANSWER_ENDED,    /* the program has */
    ANSWER_LACKS,    /* whole, but for a line that was too long */
    ANSWER_TOO_LONG, /* it does not end */
    ANSWER_EXTRA,    /* and more behind its `state`: whoever reads has to look for that */
    ANSWER_NO_MEMORY,
};

/* For each answer, and for that to the first `init` of a process, which may be slow to start. */
#define ANSWER_STEP_NS INT64_C(2000000000)
#define ANSWER_INIT_NS INT64_C(10000000000)
/* Most have answered `init` by then. */
#define ANSWER_LATE_NS INT64_C(1000000000)

/* Of a program from which something is due. */
struct silence {
    int64_t from_ns;           /* 0: there is none */
    int64_t first_ns, last_ns; /* the processor's time that it had had when it was looked at */
};
/* To be asked each second.  True: it has lasted for patience_ns, and not because the machine is
 * busy. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t patience_ns);

/* Reads up to and with the line that is a `state`.  Who is silent until time is over has lost its
 * stdin when this returns. */
enum answer_end answer_read(struct answer *self, struct process *process, int64_t patience_ns);
/* The answer to the `init` that host told last; sooner than answer_read() it finds out who speaks
 * only when its stdin ends.
 *   another  for what somebody else says to the same; of no use to the caller */
enum answer_end answer_read_first(struct answer *self, const struct host *host,
                                  struct process *process, struct answer *another);
/* How long another program takes to speak that is told what host told last, and that this is all:
 * its stdin ends.  TIME_NEVER: it does not until then. */
int64_t answer_of_another(struct answer *self, const struct host *host, int64_t until_ns);
/* One line more.  Else than WHOLE: there is no room for it. */
enum answer_end answer_add(struct answer *self, const char *line, size_t length);
/* The line at *at, which begins at 0 and is the function's own.  False: there is none. */
bool answer_next(const struct answer *self, size_t *at, const char **line, size_t *length);
/* What its line number `nth` (from 0) is, by its type: "\"vote\"", "nothing". */
struct short_text answer_type(const struct trace_header *header, const struct answer *answer,
                              int nth);
/* Complains of an answer that is not whole, though its program runs on. */
void answer_say_wrong(struct host *host, uint8_t node, enum answer_end end, int64_t patience_ns);
void answer_free(struct answer *self);

/* ==== Numbers by 64-bit keys: fingerprints of what they stand for. */

/* Zeroed: empty. */
struct index {
    struct index_entry {
        uint64_t key; /* 0: free */
        uint32_t number;
    } * entry;            /* owned */
    uint32_t mask, count; /* entries less one, a power of two; how many are used */
};

/* Makes room for one more.  False: there is no memory. */
bool index_reserve(struct index *self);
/* Requires: index_reserve() said yes, and the key is not there; key > 0. */
void index_put(struct index *self, uint64_t key, uint32_t number);
void index_free(struct index *self);

static inline uint32_t index_place(const struct index *self, uint64_t key) {
    return (uint32_t)(key * UINT64_C(0x9e3779b97f4a7c15) >> 32) & self->mask;
}

/* 0: it is not there. */
static inline uint32_t index_find(const struct index *self, uint64_t key) {
    if (self->entry == NULL) return 0;
    for (uint32_t at = index_place(self, key);; at = (at + 1) & self->mask) {
        if (self->entry[at].key == key) return self->entry[at].number;
        if (self->entry[at].key == 0) return 0;
    }
}

/* ==== JSON that programs said, each once, under a number.
 *
 * Two values are the same word when they differ in nothing but blanks and the order of keys.  Nodes
 * may change names with each other: the word then speaks of the others.
 *
 * Owns what it keeps.  Numbers begin with 1 and never change.
 */

enum { WORDS_MAX = UINT16_MAX };

struct words {
    const struct trace_header *header; /* borrowed: what nodes are called */
    char **word;                       /* owned, as each was said first; [0] is nothing */
    uint32_t count, room;              /* with [0] */
    struct index index;
    struct buffer scratch;
    size_t bytes; /* of all texts */
};

void words_init(struct words *self, const struct trace_header *header);
void words_close(struct words *self);

/* The number of a JSON value; 0: there is no memory, or no number left. */
uint16_t words_take(struct words *self, const char *value);
/* The number of the same with other names. */
uint16_t words_rename(struct words *self, uint16_t word, const uint8_t to[NODES_MAX]);

static inline const char *words_get(const struct words *self, uint16_t word) {
    return self->word[word];
}

/* ==== What programs answer, each thing asked once and remembered.
 *
 * A node that hands over its `memory` is its local state: all that it will ever answer depends on
 * that and on the next line.  So one process a node is asked, `memory` beside every line, and
 * everything after that is looked up.  But every `init` is answered by a new process, for a crash
 * leaves nothing but what was stored.
 *
 * An answer can break off: of what stands behind its last `store` any message may have left when a
 * node dies (each link is a channel of its own), and what was stored before is stored.  These are
 * further upshots of the same step.
 *
 * Local states, words, steps and upshots have numbers that never change.  One thread.
 */

enum { LOCALS_MAX = UINT16_MAX, PERMUTATIONS_MAX = 120, EXPLORED_NODES_MAX = EXPLORE_NODES_MAX };

/* How a node stands between two lines.  Zeroed whole: compared as bytes. */
struct local {
    uint8_t node;
    bool alive, waits;       /* for a wake */
    uint16_t memory, stored; /* words; 0: none */
    struct standing standing;
};

/* What a node can be told. */
enum { INPUT_WAKE = 1 << 24, INPUT_HAND_OVER, INPUT_INIT = 2 << 24 }; /* INIT + which life it is */
static inline uint32_t input_message(uint8_t from, uint16_t body) {
    return (uint32_t)from << 16 | body;
}

struct sending {
    uint16_t to, body;
};

/* What an answer comes to: all of it, or what had left when its node died. */
struct upshot {
    uint16_t local;
    uint16_t sendings; /* how many, from `first` on; for each link in their order */
    uint32_t first;
    bool leads;      /* by the whole answer its node leads, in `term` … */
    bool claims;     /* … and says so just now */
    uint8_t follows; /* or whom it says that it follows there; NODE_NONE */
    uint8_t stores;  /* so many of its `store` lines count … */
    uint64_t sent;   /* … and these of its messages */
    uint32_t term;   /* TERM_NONE */
};

struct step {
    uint16_t local;
    uint32_t input;
    uint32_t first, upshots; /* the first is the whole answer */
    struct answer answer;
    enum answer_end end;
    char *ended; /* owned; how its program has; NULL: it has not */
    bool wrong;  /* the program broke the protocol, or did not end its answer */
    bool falls;  /* the term */
};

struct book {
    const struct trace_header *header; /* borrowed */
    const char *command;               /* borrowed */
    bool named;                        /* somebody has told a term with a name */
    struct launcher *launcher;         /* borrowed */
    struct process process[EXPLORED_NODES_MAX];
    bool told[EXPLORED_NODES_MAX]; /* something: such a process is not as it was born */
    struct process next;           /* starts, for whoever is born next */
    struct words words;
    struct local *local; /* owned, as all below; [0] is nobody */
    uint16_t *dead;      /* each as it is once killed; 0: not asked yet */
    struct step *step;   /* [0] is none */
    struct upshot *upshot;
    struct sending *sending;
    struct table {
        uint32_t count, room;
    } locals, steps, upshots, sendings;
    struct index local_index, step_index;
    bool files;   /* a process that has ended had written some */
    bool later;   /* it is another time, and another `seed` */
    enum err err; /* it cannot go on: *info says why */
    struct err_info info;
    char line[2 * HOST_LINE_BYTES]; /* the last that was told */
};

/* Starts a process for each node.  On failure it is closed again. */
enum err book_open(struct book *self, const struct trace_header *header, const char *command,
                   struct launcher *launcher, struct err_info *info);
void book_close(struct book *self);
/* Has a node written any?  What it knows from these is not wound back. */
bool book_has_files(const struct book *self);
size_t book_bytes(const struct book *self);

/* The number of a local state; 0: self->err. */
uint16_t book_local(struct book *self, const struct local *local);
/* As it is once it was killed. */
uint16_t book_dead(struct book *self, uint16_t local);
/* Finds that out for all, so that several threads may read the book.  False: self->err. */
bool book_complete(struct book *self);
/* Who was never started. */
uint16_t book_unborn(struct book *self, uint8_t node);

/* What the node answers, from the book or from its program.  0: self->err. */
uint32_t book_ask(struct book *self, uint16_t local, uint32_t input);
static inline uint32_t book_known(const struct book *self, uint16_t local, uint32_t input) {
    return index_find(&self->step_index, (uint64_t)local << 32 | input);
}
static inline uint32_t book_step(struct book *self, uint16_t local, uint32_t input) {
    const uint32_t known = book_known(self, local, input);
    return known != 0 ? known : book_ask(self, local, input);
}

/* The step with which a node began; 0: none did. */
uint32_t book_first(const struct book *self, uint8_t node);
/* The same for what may never happen: an answer that is wrong is not remembered. */
uint32_t book_try(struct book *self, uint16_t local, uint32_t input);
/* The word with other names.  0: self->err. */
uint16_t book_rename(struct book *self, uint16_t word, const uint8_t to[NODES_MAX]);

/* Would a node have answered something else at another time, or with another `seed`? */
bool book_needs_time(struct book *self);

/* Something that changes an answer, and is not in `memory`. */
struct untold {
    uint8_t node;
    char memory[300], told[EVENT_WORD_BYTES + 40]; /* this line, with this memory … */
    char answer[2][400]; /* … was answered by the first; when it had come there by itself, by the
                            second */
    char missing[EVENT_WORD_BYTES + 40]; /* it learned that from this line; "": nobody knows when */
};

/* Does a node answer the same when it goes on by itself?  It is told `memory` only where a step
 * does not go on from the one before. steps  of a node False: *out says what it does otherwise. */
bool book_confirm(struct book *self, const uint32_t *steps, size_t count, struct untold *out);

/* ==== A whole ring of programs in one array of numbers, and all that can
 * happen to it next.
 *
 * What can happen: the first message on a link arrives, arrives and will do so again, or is lost; a
 * node is woken that asked for it, at any moment; it dies, also in the middle of its answer; who is
 * dead starts again; a leader is asked to hand over.  Time plays no part.  A link holds so many
 * messages, and none twice in a row: what more is sent there is lost.
 *
 * Judged as trace/judge_programs.c does, S1, S3, S6 and N1; for that a state knows who has led in
 * each term, and who is followed there.
 */

/* Numbers of a state, at most: locals, budget, full, leaders, links. */
enum {
    WORLD_LENGTH_MAX = EXPLORED_NODES_MAX + 3 + (TERMS_MAX + 1) * (EXPLORED_NODES_MAX + 1) +
                       EXPLORED_NODES_MAX * EXPLORED_NODES_MAX * CHANNEL_MAX
};

/* Of a term, each a set of nodes that begins at this bit. */
enum {
    WORLD_LED = 0,                     /* have said that they lead there */
    WORLD_UNSAID = EXPLORED_NODES_MAX, /* may have led there, but died before they could say so */
    WORLD_FOLLOWED = 2 * WORLD_UNSAID, /* are followed there, and had not led when that was said */
    WORLD_SET = (1 << EXPLORED_NODES_MAX) - 1,
};
_Static_assert(WORLD_FOLLOWED + EXPLORED_NODES_MAX <= 16, "three sets fit into a number");

/* Constant during an exploration. */
struct world_config {
    uint8_t nodes, kills, losses, duplicates, resigns;
    uint8_t terms;       /* higher ones are not followed; 0: until each node has stood twice */
    uint8_t channel;     /* messages on a link */
    uint32_t properties; /* bit per enum property: what is judged */
    bool whole_answers;  /* nobody dies in the middle of one */
    bool overflows; /* a state knows that a link has been full: who follows may be right then */
};

/* Offsets into a state, in numbers. */
struct world {
    const struct world_config *config; /* borrowed */
    struct book *book;                 /* borrowed */
    uint16_t budget;                   /* faults that are left; locals stand before */
    uint16_t full;                     /* 1: a link has had no room, see `overflows` */
    uint16_t led;                      /* for each term its sets of WORLD_LED; then without terms */
    uint16_t links;                    /* the messages on each, 0 behind the last */
    uint16_t length;
    uint16_t names; /* sets for each number of a term: one, or one for each name beside it */
    uint64_t beyond_terms, no_room; /* moves not followed; messages that found no room */
    bool led_ever;                  /* somebody has */
    bool calm; /* faults are over, and nothing is judged: whoever leads "breaks" L1, and is found */
    uint32_t calm_terms; /* then higher ones are not followed */
    bool asks;           /* programs, for what is not in the book; else … */
    bool unknown; /* … the last state had such a thing, and not all that can happen was told */
};

enum world_move_kind {
    WORLD_DELIVER,
    WORLD_WAKE,
    WORLD_REVIVE,
    WORLD_RESIGN, /* a leader is asked to hand over */
    WORLD_DOWN,   /* a message comes to a dead node */
    WORLD_LOSE,
    WORLD_KILL,
};

struct world_move {
    enum world_move_kind kind;
    uint8_t node, from; /* to whom; of a message */
    bool doubled;       /* it arrives, and will once more */
    uint32_t step;      /* what it answers: the first four */
    uint32_t upshot;    /* which of the step's; > 0: it dies in the middle */
    uint8_t broken;     /* enum property; PROPERTY_COUNT: none */
};

struct world_sink {
    /* *fresh has the state behind the move; it may be set to another place for the next. */
    void (*take)(struct world_sink *self, const struct world_move *move);
    uint16_t *fresh;
};

void world_init(struct world *self, const struct world_config *config, struct book *book);
/* All have started and answered.  False: book->err, or `move` breaks something already. */
bool world_begin(struct world *self, uint16_t *state, struct world_move *move);
/* All that can happen in a state.  Ends early with book->err. */
void world_expand(struct world *self, const uint16_t *state, struct world_sink *sink);
/* Of that: what becomes of the first message on a link; a node is woken, or starts again. */
void world_expand_link(struct world *self, const uint16_t *state, uint8_t from, uint8_t to,
                       struct world_sink *sink);
void world_expand_node(struct world *self, const uint16_t *state, uint8_t node,
                       struct world_sink *sink);

bool world_is_quiet(const struct world *self, const uint16_t *state); /* no message is under way */
bool world_has_leader(const struct world *self, const uint16_t *state);
int world_faults(const struct world *self, const uint16_t *state); /* so many have happened */

/* Puts a message on its link.  False: it is lost. */
bool world_send(const struct world *self, uint16_t *state, uint8_t from, struct sending sending);
/* Takes the first message off its link. */
void world_take_first(const struct world *self, uint16_t *link);

static inline uint16_t *world_link(const struct world *self, uint16_t *state, uint8_t from,
                                   uint8_t to) {
    return state + self->links + (from * self->config->nodes + to) * self->config->channel;
}

/* ==== Every order in which other people's programs can be told things, and die.
 *
 * Breadth first, so no violation lies nearer to the start than the one that is found.  Programs
 * have to hand over their `memory` (program/explore_book.c).
 *
 * Threads: starts its own for large searches, and joins them before it returns.
 */

struct explorer_limits {
    int jobs; /* threads, 1..SEARCH_JOBS_MAX */
    uint64_t states_max;
    size_t memory_max;                                    /* bytes, everything included */
    bool (*interrupted)(void);                            /* asked now and then */
    void (*tick)(const struct search_progress *progress); /* called now and then; NULL: not */
};

struct explored {
    uint64_t states, transitions;
    uint32_t depth;
    uint32_t answers; /* that programs were asked for */
    size_t bytes;
    enum search_limit limit;
    uint64_t beyond_terms, full;
    bool interchangeable; /* nodes are: one state stood for all that differ in who is who */
    bool led;             /* somebody has, in some state */
    bool tells_term, tells_leader; /* some node does */
    uint8_t broken;                /* enum property; PROPERTY_COUNT: all hold */
    uint32_t length;               /* moves that lead there */
    uint32_t stuck;                /* L1: from behind this move on nobody can lead … */
    uint32_t loop;     /* … so many of the last moves repeat for ever; 0: they do not … */
    bool race;         /* … but the terms rise; false: nothing can happen any more */
    bool unsure;       /* L1 could not be judged in all states … */
    bool timely;       /* … or not at all: what nodes answer depends on `now_ms` or `seed` */
    bool forgets;      /* the nodes' `memory` lacks something … */
    struct untold gap; /* … and that is it */
};

struct explorer {
    struct trace_header header;
    struct world_config config;
    bool reduces; /* may be set to false: every state for itself */
    struct book book;
    struct world world;
    uint16_t *path;          /* owned: the states on the way to the violation, from the start on */
    struct world_move *move; /* owned: behind each of them */
    struct explored result;
};

/* Starts the programs.  *self is large; header and config are copied, the rest borrowed.
 * Errors: those of process_start(). */
enum err explorer_open(struct explorer *self, const struct trace_header *header,
                       const struct world_config *config, const char *command,
                       struct launcher *launcher, struct err_info *info);
/* Errors: ERR_USAGE (nodes do not give their `memory`), ERR_BUDGET, ERR_NO_MEMORY. */
enum err explorer_run(struct explorer *self, const struct explorer_limits *limits,
                      struct err_info *info);
void explorer_close(struct explorer *self);

/* Between two steps of a way that is told.  Time played no part; this is good to watch. */
#define EXPLORER_STEP_US (100 * US_PER_MS)

/* Told after the events of each step; the start has number 0. */
struct explorer_reader {
    struct event_sink sink;
    void (*step)(struct explorer_reader *self, uint32_t number, const struct world_move *move);
};
/* The way to the violation, as events. */
bool explorer_tell(struct explorer *self, struct explorer_reader *reader);

/* ==== What a program wrote to stderr last, in one line.
 *
 * Why a program has ended stands in different places: Python ends with it, Java and Node.js write
 * stack traces behind it, Go all that its goroutines did.  Nothing is made visible here.
 */

/* The last line of log[0..length) that is not empty; nothing if there is none. */
void last_words(const char *log, size_t length, struct text *out);
/* The line that says why it ended, and for Python where: "KeyError: 'term' (raft.py, line 12)". */
void last_words_of_end(const char *log, size_t length, struct text *out);

/* ==== Other people's programs in real time.
 *
 * One thread hears all programs, brings them what is due and looks whether they are still there.
 * Whoever does something to the host does it as one step of the journal (threads/journal.c), whose
 * lock guards everything here but what is named the owner's.
 *
 *   - Nobody can hold up the others: of each program so many lines count at a time, the rest waits
 *     in its pipe.
 *   - A program that never asks for a wake has a clock of its own: it is stopped while the cluster
 *     is paused, and neither speed nor `drift` reach it; a note says so.
 */

/* What is known of a node's program, in this life. */
struct live_node {
    bool ready;             /* has said init_ok … */
    int64_t ready_ns;       /* … then, or before time began: then; real time */
    int64_t patience_ns;    /* until when it may take its time … */
    bool closed;            /* … which is over: does it speak when its stdin ends? */
    bool dying;             /* its life ends as soon as what is due for it is dropped … */
    enum answer_end end;    /* … for this reason, if its program has not ended */
    struct silence silence; /* while something is due from it */
    uint64_t taken;         /* bytes of its stdin when it was looked at last */
    struct answer early;    /* said before the beginning … */
    size_t early_at;        /* … and taken up to here */
    int lines;              /* of its answer, where it owes one */
    int pieces;             /* of a line that was too long, so far */
    int credit;             /* so many lines more may it say now */
    int breathless;         /* so many times more than not it had more to say */
};

struct live {
    struct cluster base; /* its housekeeper serves all programs */
    struct host host;
    struct node_kind kind; /* program_nodes, in real time */
    bool live;             /* all have said init_ok, or cannot any more: their lives have begun */
    bool speed_noted;      /* that it does not reach everybody */
    int64_t refilled_ns, looked_ns;
    struct live_node node[NODES_MAX];
};

/* All programs start side by side; cluster time stands at 0 until all are ready, and cluster_take()
 * has nothing before that.  Borrows the launcher.  On failure nothing is left open, *out is
 * NULL and *info says why. */
enum err live_open(const struct trace_header *header, const char *command,
                   struct launcher *launcher, struct cluster **out, struct err_info *info);

/* ==== Other people's programs in virtual time.
 *
 * A program answers every line with any number of messages and then exactly one `state`; meanwhile
 * cluster time stands still.  So a seed gives the same events, to the byte, if programs take time
 * and chance from us alone.  To see whether they do, each can have a twin that is told the same:
 * one that began with the node's life, and goes on from the node's `memory` alone where there is
 * one.
 */

/* PAST: it is driven by a recording first (sim/retrace.c). */
enum lockstep_kind { LOCKSTEP_PLAIN, LOCKSTEP_TWINS, LOCKSTEP_PAST };

/* Starts all programs; they live from time 0 on, and sim/sim.c drives them until (*out)->ring.err
 * says that it cannot go on.  Borrows the launcher.
 *   out  to be closed by (*out)->ring.kind->close(), then freed; NULL on failure */
enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info);

#endif
