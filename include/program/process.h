/* program/process.h - one program that runs, in a process group of its own, and its lines.
 *
 * Nothing here waits but process_end(): descriptors are non-blocking, what the program does not
 * read yet is kept.  One thread at a time.
 */
#ifndef PROGRAM_PROCESS_H
#define PROGRAM_PROCESS_H

#include <dirent.h>
#include <stddef.h>
#include <stdint.h>

#include "program/launcher.h"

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

#endif
