/* A running program, in its own process group, and its lines.  Reading and writing never
 * block.  One thread at a time. */
#pragma once

#include <dirent.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/program/launcher.h"
#include "runtime/threads/buffer.h"

enum { PROGRAM_LINE_BYTES = 64 * 1024, PROCESS_BACKLOG_BYTES = 8 << 20 };

struct process {
    struct launcher *launcher; /* borrowed; NULL: never started */
    pid_t pid;                 /* 0: not running */
    unsigned folder;           /* number of its $NODE_DIR, the same in all lives; 0: none yet */
    int in, out;               /* our ends of its stdin and stdout; -1: closed */
    struct buffer input;       /* not yet written to its stdin */
    struct buffer output;      /* read from its stdout, not yet taken */
    size_t searched_bytes;     /* so much of `output` has no newline */
    bool is_skipping_line;     /* is in the rest of a line that was too long */
    int64_t log_offset;        /* offset in its stderr of this life, or of the last one */
    uint64_t written_bytes;    /* bytes, to its stdin */
    char *variables;           /* for process_start(): "NAME=value\0...\0", borrowed, or NULL */
    bool in_is_socket;         /* for process_start(): not a pipe */
    bool no_terminal;        /* for process_start(): its own session, so it cannot open /dev/tty */
    bool has_persistent_log; /* see process_set_persistent_log() */
    bool is_stopped;
    bool no_memory; /* for its input or output */
    int status;     /* from waitpid() */
};

/* Before its first start: appends its stderr to this absolute path, which is never trimmed and
 * outlasts the launcher.  False: errno. */
bool process_set_persistent_log(struct process *self, struct launcher *launcher, const char *path);

/* Runs the command in a shell.  Errors: ERR_NO_FD, ERR_NO_THREAD (no process).  A process that is
 * started again keeps its folder and its log. */
enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info);

/* Sends SIGSTOP or SIGCONT to its group. */
void process_set_stopped(struct process *self, bool is_stopped);

/* If it has ended, sets pid to 0 and `status`, and kills the rest of its group.  It does not wait
 * for one that still runs. */
void process_reap(struct process *self);

/* Closes its stdin and stdout. */
void process_close_pipes(struct process *self);

/* The longest wait for a killed process to end.  Even SIGKILL cannot end a process that is blocked
 * in the kernel, for example on a dead NFS mount. */
enum { PROCESS_EXIT_TIMEOUT_S = 30 };

/* Calls waitpid() with a timeout; `pid` and `status` mean the same.  Returns the pid of the reaped
 * child, 0 on timeout, or -1 if there is no such child. */
pid_t process_wait(pid_t pid, int *status, int64_t timeout_ns);

/* Kills its whole group, and waits up to PROCESS_EXIT_TIMEOUT_S for the process to end. */
void process_kill(struct process *self);

/* Closes its stdin, and kills it if it is still there after timeout_ns. */
void process_shut_down(struct process *self, int64_t timeout_ns);

/* Kills it and frees its buffers; *self is then as if it had never been started. */
void process_close(struct process *self);

/* Queues a line, which has no newline, for its stdin.  Returns false if PROCESS_BACKLOG_BYTES
 * are unread, or if there is no memory. */
bool process_write_line(struct process *self, const char *line, size_t length);

enum process_read_result {
    PROCESS_LINE,          /* without its newline; valid until the next call */
    PROCESS_NO_DATA,       /* for now */
    PROCESS_LINE_TOO_LONG, /* skipped a line of more than PROGRAM_LINE_BYTES, or a further chunk of
                              it */
    PROCESS_EXITED,        /* and all its lines were taken */
};

/* Takes its next line if there is one; *line points into the process's buffer. */
enum process_read_result process_read_line(struct process *self, const char **line, size_t *length);

/* Adds the path of the file with its stderr. */
void process_log_path(const struct process *self, struct text *path);

/* Empties that file if it is very large.  Call it now and then, or stderr may fill the disk.
 * Returns whether it has.  It never empties that of process_set_persistent_log(). */
bool process_trim_log(struct process *self);

/* Adds the last line of its stderr that is not blank.  It may stem from an earlier life. */
void process_last_stderr(const struct process *self, struct text *out);

/* Adds the line of its stderr that says why its last life has failed (stderr_tail.h). */
void process_stderr_tail(const struct process *self, struct text *out);

/* Adds how it has ended, for example "signal 9 (Killed)", or "status 1; its last output:
 * KeyError: 'term' (raft.py, line 12)". */
void process_describe_exit(const struct process *self, struct text *out);

/* A shell exits with this plus the number of the signal that has killed its program. */
enum { SHELL_SIGNAL_BASE = 128 };

/* Converts a status of waitpid() to the number that a shell would report. */
int process_shell_status(int status);

/* Any process, from /proc. */
struct process_info {
    pid_t pid, parent, group;
    char name[16];
    bool is_runnable;          /* or is ready to */
    unsigned long cpu_ticks;   /* CPU time, with that of children it has waited for */
    unsigned long start_ticks; /* since boot */
};

/* Reads the next process from `proc`, which is opendir("/proc").  Returns false if there are no
 * more. */
bool process_next(DIR *proc, struct process_info *out);

/* Writes queued input until the pipe is full.  Returns true if nothing is left to wait for: all is
 * written, or the program has closed its stdin. */
bool process_flush(struct process *self);

/* Returns whether there are files in its $NODE_DIR. */
bool process_has_files(const struct process *self);
/* Removes its $NODE_DIR with all that is in it, as far as that can be done.  The next start makes
 * a new one. */
void process_remove_folder(const struct process *self);

/* Returns whether any process of the program's group runs or waits for a CPU or a disk, and sets
 * *cpu_ns to the CPU time of them all.  It is false without /proc. */
bool process_is_busy(const struct process *self, int64_t *cpu_ns);

/* Reads what /proc says about one process.  Returns false if there is no such process. */
bool process_inspect(long pid, struct process_info *out);

/* Runs /bin/sh with `in` and `out` as its stdin and stdout, and appends its stderr to the file
 * `log`; its stdout, too, if `out` is negative.  `group` is POSIX_SPAWN_SETPGROUP or
 * POSIX_SPAWN_SETSID.  The guard is not told.  Returns 0 or an errno. */
int process_spawn_shell(pid_t *pid, char *const arguments[], char **environment, int in, int out,
                        const char *log, short group);
