/* A child process in its own process group, with non-blocking line I/O.  Each process has a private
 * directory, $NODE_DIR, and a log file that receives its stderr.  Not thread-safe. */
#pragma once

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
    unsigned node_dir_id;      /* numbers its $NODE_DIR; unchanged by restarts; 0: none yet */
    int stdin_fd, stdout_fd;   /* the parent's ends of the pipes; -1: closed */
    struct buffer input;       /* not yet written to its stdin */
    struct buffer output;      /* read from its stdout, not yet consumed */
    size_t searched_bytes;     /* prefix of `output` known to have no newline */
    bool is_skipping_line;     /* discarding the rest of an overlong line */
    int64_t log_offset;        /* size of the log file at the latest start */
    uint64_t written_bytes;    /* to its stdin */
    bool stdin_is_socket;      /* for process_start(): use a socket, not a pipe */
    bool no_terminal;          /* for process_start(): new session, so it cannot open /dev/tty */
    bool has_persistent_log;   /* see process_set_persistent_log() */
    bool is_stopped;
    int wait_status; /* from waitpid() */
};

/* Sends the process's stderr to `path`, which must be absolute.  That file is never trimmed, and is
 * not removed with the launcher's directory.  Call before the first start.  On error, returns false
 * and sets errno. */
bool process_set_persistent_log(struct process *self, struct launcher *launcher, const char *path);

/* Runs the command in a shell.  A restarted process retains its directory and log.  Errors:
 * ERR_NO_FD, ERR_NO_THREAD (cannot spawn). */
enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info);

/* Like process_start(), with additional variables in the form "NAME=value\0...\0". */
enum err process_start_with_env(struct process *self, struct launcher *launcher,
                                const char *command, char *extra_env, struct err_info *info);

/* Sends SIGSTOP or SIGCONT to the process group. */
void process_set_stopped(struct process *self, bool is_stopped);

/* If the process has exited, clears `pid`, sets `status` and kills the rest of its group.  Does not
 * wait for a running process. */
void process_reap(struct process *self);

void process_close_pipes(struct process *self);

/* The longest wait for a killed process to end.  Even SIGKILL cannot end a process that is blocked
 * in the kernel, for example on a dead NFS mount. */
enum { PROCESS_EXIT_TIMEOUT_S = 30 };

/* Like waitpid(), with a timeout.  Returns the pid of the reaped child, 0 on timeout, or -1 if
 * there is no such child. */
pid_t process_wait(pid_t pid, int *status, int64_t timeout_ns);

/* Kills the process group, and waits up to PROCESS_EXIT_TIMEOUT_S for the process to exit. */
void process_kill(struct process *self);

/* Closes the process's stdin, and kills it if it has not exited after timeout_ns. */
void process_shut_down(struct process *self, int64_t timeout_ns);

/* Kills the process, frees its buffers, and resets *self. */
void process_close(struct process *self);

/* Queues a line for the process's stdin.  `line` must not include the newline.  Returns false if
 * the queue already holds more than PROCESS_BACKLOG_BYTES. */
bool process_write_line(struct process *self, const char *line, size_t length);

enum process_read_result {
    PROCESS_LINE, /* without its newline; valid until the next call */
    PROCESS_NO_DATA,
    /* Discarded a line longer than PROGRAM_LINE_BYTES, or one more chunk of such a line. */
    PROCESS_LINE_TOO_LONG,
    PROCESS_EXITED, /* the process exited, and all its lines have been read */
};

/* Reads the next line, if available.  *line points into the process's buffer. */
enum process_read_result process_read_line(struct process *self, const char **line, size_t *length);

/* Appends the path of the process's stderr file. */
void process_append_log_path(const struct process *self, struct text *path);

/* Truncates the stderr file if it is very large and not persistent, and returns whether it did.
 * Call periodically, or stderr may fill the disk. */
bool process_trim_log(struct process *self);

/* Appends the last non-blank line of stderr, which may be from before a restart. */
void process_append_last_stderr_line(const struct process *self, struct text *out);

/* Appends the stderr line that best explains a failure (see stderr_tail.h).  Searches only the
 * output since the latest start. */
void process_append_error_line(const struct process *self, struct text *out);

/* Appends how the process exited, such as "signal 9 (Killed)" or "status 1; its last output:
 * KeyError: 'term' (raft.py, line 12)". */
void process_describe_exit(const struct process *self, struct text *out);

/* A shell exits with this plus the signal number if its program was killed. */
enum { SHELL_SIGNAL_BASE = 128 };

/* Converts a status of waitpid() to the number that a shell would report. */
int process_shell_status(int status);

/* Writes queued input until the pipe is full.  Returns true if all input was written, or if the
 * process has closed its stdin. */
bool process_flush(struct process *self);

struct process_path {
    char data[300];
};
/* Returns the $NODE_DIR of a process that has been started. */
struct process_path process_node_dir(const struct process *self);
/* Returns whether the process's $NODE_DIR contains files. */
bool process_has_files(const struct process *self);
/* Removes the process's $NODE_DIR recursively, ignoring errors.  The next start creates it
 * again. */
void process_remove_node_dir(const struct process *self);

/* Returns whether any process in the group is running or waiting for a CPU or a disk, and sets
 * *cpu_ns to the group's total CPU time.  Returns false without /proc. */
bool process_is_busy(const struct process *self, int64_t *cpu_ns);

/* Runs /bin/sh with `in` and `out` as its stdin and stdout.  Its stderr is appended to the file
 * `log`, as is its stdout if `out` is negative.  `spawn_flags` is POSIX_SPAWN_SETPGROUP or
 * POSIX_SPAWN_SETSID.  The child is not registered with the launcher's cleanup process (see
 * launcher.h).  Returns 0 or an errno value. */
int process_spawn_shell(pid_t *pid, char *const arguments[], char **environment, int in, int out,
                        const char *log, short spawn_flags);
