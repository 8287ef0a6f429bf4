/* A running program, in its own process group, and its lines.  Reading and writing never
 * block.  One thread at a time. */
#pragma once

#include <dirent.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"
#include "base/text.h"
#include "program/launcher.h"
#include "threads/buffer.h"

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
void process_log_last_line(const char *log, size_t length, struct text *out);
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

bool process_flush(struct process *self);           /* true: all its input is written */
bool process_has_files(const struct process *self); /* in its $NODE_DIR */
/* Does its group run now, or wait for a CPU?  *used_ns: its CPU time.  False without /proc. */
bool process_is_busy(const struct process *self, int64_t *used_ns);
/* The line of stderr that says why a program ended, and for Python where. */
void process_log_exit_reason(const char *log, size_t length, struct text *out);
