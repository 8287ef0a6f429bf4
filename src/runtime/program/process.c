/* Child processes with line I/O.  Each runs in a shell, in its own process group, with non-blocking
 * pipes for stdin and stdout.  Its $NODE_DIR and its log (the stderr file) are in the launcher's
 * directory. */
#include "runtime/program/process.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/redact_file.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/launcher.h"
#include "runtime/program/procfs.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#ifndef __linux__
extern char **environ;
#endif

enum {
    READ_BYTES = 16 * 1024,
    TAIL_BYTES = 4096, /* of stderr, searched for the last line */
    ERROR_SEARCH_BYTES =
        256 << 10, /* searched for an error line, which a long stack trace may follow */
    LOG_BYTES_MAX = 64 << 20,
};

int process_shell_status(int status) {
    return WIFSIGNALED(status) ? SHELL_SIGNAL_BASE + WTERMSIG(status) : WEXITSTATUS(status);
}

int process_spawn_shell(pid_t *pid, char *const arguments[], char **environment, int in, int out,
                        const char *log, short spawn_flags) {
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t blocked, restored;

    /* Ctrl-Z reaches the child until it has its own group.  If the child were stopped before the
     * exec, posix_spawn() would block forever. */
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGTSTP);
    sigemptyset(&restored); /* ignored in the parent */
    sigaddset(&restored, SIGPIPE);
    sigaddset(&restored, SIGXFSZ);
    (void)posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes,
                             (short)(spawn_flags | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF));
    posix_spawnattr_setsigmask(&attributes, &blocked);
    posix_spawnattr_setsigdefault(&attributes, &restored);

    /* Programs expect blocking I/O. */
    (void)fcntl(in, F_SETFL, 0);
    if (out >= 0)
        (void)fcntl(out, F_SETFL, 0);

    (void)posix_spawn_file_actions_init(&files);
    int error = posix_spawn_file_actions_addopen(&files, STDERR_FILENO, log,
                                                 O_WRONLY | O_CREAT | O_APPEND, 0600);
    if (error == 0)
        error = posix_spawn_file_actions_adddup2(&files, in, STDIN_FILENO);
    if (out < 0)
        out = STDERR_FILENO;
    if (error == 0)
        error = posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
    if (error == 0)
        error = posix_spawn(pid, "/bin/sh", &files, &attributes, arguments, environment);
    /* Discard a pending Ctrl-Z, which would stop the shell when it unblocks its signals. */
    if (error == 0)
        (void)kill(*pid, SIGCONT);

    (void)posix_spawn_file_actions_destroy(&files);
    (void)posix_spawnattr_destroy(&attributes);
    return error;
}

bool process_is_busy(const struct process *self, int64_t *cpu_ns) {
    struct procfs_process info;
    bool is_active = false;
    DIR *proc = opendir("/proc");
    if (proc == NULL)
        return false;

    *cpu_ns = 0;
    while (procfs_read_next(proc, &info)) {
        if (info.group != self->pid)
            continue;
        is_active |= info.is_active;
        *cpu_ns += (int64_t)info.cpu_ticks * (NS_PER_S / sysconf(_SC_CLK_TCK));
    }

    closedir(proc);
    return is_active;
}

/* ---- files ---- */

static struct process_path path_of(const struct process *self, const char *suffix) {
    struct process_path path;
    ENSURE(text_format_exact(path.data, sizeof path.data, "%s/%u%s", self->launcher->dir,
                             self->node_dir_id, suffix));
    return path;
}

struct process_path process_node_dir(const struct process *self) {
    return path_of(self, "");
}

void process_append_log_path(const struct process *self, struct text *path) {
    text_append(path, path_of(self, ".log").data);
}

static int64_t log_size(const struct process *self) {
    struct stat log;
    return stat(path_of(self, ".log").data, &log) == 0 ? log.st_size : 0;
}

bool process_set_persistent_log(struct process *self, struct launcher *launcher, const char *path) {
    REQUIRE(self->launcher == NULL);
    *self = (struct process){ .launcher = launcher,
                              .node_dir_id = ++launcher->dir_count,
                              .stdin_fd = -1,
                              .stdout_fd = -1,
                              .has_persistent_log = true };
    return symlink(path, path_of(self, ".log").data) == 0;
}

bool process_trim_log(struct process *self) {
    if (self->launcher == NULL || self->has_persistent_log || log_size(self) <= LOG_BYTES_MAX)
        return false;
    if (truncate(path_of(self, ".log").data, 0) != 0)
        return false;

    self->log_offset = 0; /* the log is opened with O_APPEND */
    return true;
}

bool process_has_files(const struct process *self) {
    DIR *dir = self->launcher != NULL ? opendir(path_of(self, "").data) : NULL;
    int entries = 0;
    if (dir == NULL)
        return false;

    while (entries <= 2 && readdir(dir) != NULL)
        entries++;
    closedir(dir);
    return entries > 2; /* . and .. */
}

static int remove_file(const char *path, const struct stat *status, int type, struct FTW *walk) {
    (void)status;
    (void)type;
    (void)walk;
    (void)remove(path);
    return 0;
}

/* Follow no links, stay on one file system, and limit the number of open directories. */
enum { WALK_FLAGS = FTW_PHYS | FTW_MOUNT, WALK_DIRS = 16 };

/* nftw() callback: restores the owner's permissions on a directory, and descends into one that
 * nftw() could not read. */
static int restore_dir_permissions(const char *path, const struct stat *status, int type,
                                   struct FTW *walk) {
    (void)walk;
    if ((type != FTW_D && type != FTW_DNR) || (status->st_mode & S_IRWXU) == S_IRWXU)
        return 0;

    if (chmod(path, S_IRWXU) == 0 && type == FTW_DNR)
        (void)nftw(path, restore_dir_permissions, WALK_DIRS, WALK_FLAGS);
    return 0;
}

void process_remove_node_dir(const struct process *self) {
    if (self->launcher == NULL)
        return;

    (void)nftw(path_of(self, "").data, restore_dir_permissions, WALK_DIRS, WALK_FLAGS);
    (void)nftw(path_of(self, "").data, remove_file, WALK_DIRS, WALK_FLAGS | FTW_DEPTH);
}

/* ---- start and end ------------------------------------------------------------------ */

/* Notifies the guard that the process group was created ('+') or is gone ('-'). */
static void notify_guard(const struct process *self, char change) {
    const struct short_text line = short_format("%c %ld\n", change, (long)self->pid);
    (void)!write(self->launcher->guard_pipe, line.data, strlen(line.data));
}

static int spawn_program(struct process *self, const char *command, char *extra_env, int in,
                         int out) {
    const struct process_path dir = path_of(self, "");
    char node_dir[sizeof dir + sizeof "NODE_DIR="];
    /* posix_spawn() does not modify its arguments, although they are not const. */
    const union {
        const char *given;
        char *argument;
    } line = { command };
    char *const arguments[] = { (char[]){ "sh" }, (char[]){ "-c" }, line.argument, NULL };
    ENSURE(text_format_exact(node_dir, sizeof node_dir, "NODE_DIR=%s", dir.data));
    if (mkdir(dir.data, 0700) != 0 && errno != EEXIST)
        return errno;

    /* The inherited environment, then extra_env, which overrides it in the shell. */
    size_t count = 0, extra = 0;
    while (environ[count] != NULL)
        count++;
    for (char *at = extra_env; at != NULL && *at != '\0'; at += strlen(at) + 1)
        extra++;

    /* Two extra slots, for NODE_DIR and the final NULL. */
    char **environment = xcalloc(count + extra + 2, sizeof *environment);

    memcpy(environment, environ, count * sizeof *environment);
    for (char *at = extra_env; extra > 0; extra--, at += strlen(at) + 1)
        environment[count++] = at;
    environment[count] = node_dir;

    const int error =
        process_spawn_shell(&self->pid, arguments, environment, in, out, path_of(self, ".log").data,
                            self->no_terminal ? POSIX_SPAWN_SETSID : POSIX_SPAWN_SETPGROUP);
    free(environment);
    return error;
}

enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info) {
    return process_start_with_env(self, launcher, command, NULL, info);
}

enum err process_start_with_env(struct process *self, struct launcher *launcher,
                                const char *command, char *extra_env, struct err_info *info) {
    int in[2], out[2] = { -1, -1 };
    REQUIRE(self->pid == 0);

    self->launcher = launcher;
    if (self->node_dir_id == 0)
        self->node_dir_id = ++launcher->dir_count;
    self->input.begin = 0;
    self->input.end = 0;
    self->output.begin = 0;
    self->output.end = 0;
    self->searched_bytes = 0;
    self->is_skipping_line = false;
    self->is_stopped = false;
    self->log_offset = log_size(self);

    /* A socket as stdin lets the process pass back a descriptor.  On failure, both calls set errno
     * and leave -1 in both ends. */
    const bool piped =
        (self->stdin_is_socket ? sys_socket_pair(in) : sys_pipe(in)) && sys_pipe(out);
    const int error = piped ? spawn_program(self, command, extra_env, in[0], out[1]) : errno;
    sys_close(&in[0]);
    sys_close(&out[1]);
    self->stdin_fd = in[1];
    self->stdout_fd = out[0];

    if (error == 0) {
        notify_guard(self, '+');
        return ERR_NONE;
    }

    self->pid = 0;
    process_close_pipes(self);
    const char *message = piped ? "cannot start" : "no file descriptor left for";
    return err_describe(info, piped ? ERR_NO_THREAD : ERR_NO_FD, "%s a node's program: %s", message,
                        strerror(error));
}

void process_set_stopped(struct process *self, bool is_stopped) {
    if (self->pid == 0 || self->is_stopped == is_stopped)
        return;
    self->is_stopped = is_stopped;
    (void)kill(-self->pid, is_stopped ? SIGSTOP : SIGCONT);
}

void process_close_pipes(struct process *self) {
    if (self->launcher == NULL)
        return; /* zeroed: 0 is not our pipe */
    sys_close(&self->stdin_fd);
    sys_close(&self->stdout_fd);
}

pid_t process_wait(pid_t pid, int *status, int64_t timeout_ns) {
    const int64_t start_ns = sys_real_ns();
    for (;;) {
        const int64_t waited_ns = sys_real_ns() - start_ns;
        const pid_t reaped = waitpid(pid, status, WNOHANG);
        if (reaped != 0 || waited_ns >= timeout_ns)
            return reaped;

        /* Most killed processes end within a millisecond, so poll often at first. */
        (void)sys_poll(NULL, 0, time_min(waited_ns / 8, 20 * NS_PER_MS) + NS_PER_MS / 20);
    }
}

static void kill_group(struct process *self) {
    (void)kill(-self->pid, SIGKILL); /* before the wait, while the pid cannot be reused */
    if (process_wait(self->pid, &self->wait_status, PROCESS_EXIT_TIMEOUT_S * NS_PER_S) == 0)
        self->wait_status = SIGKILL; /* as if it had died; launcher_close() reaps or reports it */
    notify_guard(self, '-');
    self->pid = 0;
}

void process_reap(struct process *self) {
    siginfo_t child = { .si_pid = 0 };
    if (self->pid == 0)
        return;
    /* WNOWAIT leaves the process a zombie, so that its process group ID cannot be reused yet. */
    const int result = waitid(P_PID, (id_t)self->pid, &child, WEXITED | WNOWAIT | WNOHANG);
    if (result != 0 || child.si_pid != 0)
        kill_group(self);
}

void process_kill(struct process *self) {
    if (self->pid != 0)
        kill_group(self);
    process_close_pipes(self);
}

void process_shut_down(struct process *self, int64_t timeout_ns) {
    const int64_t until_ns = sys_real_ns() + timeout_ns;
    if (self->pid == 0)
        return;

    process_set_stopped(self, false);
    sys_close(&self->stdin_fd);
    for (process_reap(self); self->pid != 0 && sys_real_ns() < until_ns; process_reap(self))
        (void)sys_poll(NULL, 0, 2 * NS_PER_MS);
    process_kill(self);
}

void process_close(struct process *self) {
    if (self->launcher == NULL)
        return;
    process_kill(self);
    free(self->input.data);
    free(self->output.data);
    *self = (struct process){ .stdin_fd = -1, .stdout_fd = -1 };
}

/* ---- lines -------------------------------------------------------------------------- */

bool process_write_line(struct process *self, const char *line, size_t length) {
    struct buffer *input = &self->input;
    if (self->stdin_fd < 0)
        return true; /* it closed its stdin, so discard the line */
    if (buffer_bytes(input) > PROCESS_BACKLOG_BYTES)
        return false;

    buffer_add_line(input, line, length);

    (void)process_flush(self);
    return true;
}

bool process_flush(struct process *self) {
    struct buffer *input = &self->input;
    while (self->stdin_fd >= 0 && input->begin < input->end) {
        const ssize_t written =
            write(self->stdin_fd, input->data + input->begin, buffer_bytes(input));
        if (written > 0) {
            input->begin += (size_t)written;
            self->written_bytes += (uint64_t)written;
        } else if (errno == EAGAIN) {
            return false;
        } else if (errno != EINTR) {
            sys_close(&self->stdin_fd);
        }
    }

    return true;
}

/* Consumes a line of `bytes` bytes and its newline from the buffered output.  Returns
 * PROCESS_LINE_TOO_LONG for an overlong line or its end, otherwise PROCESS_LINE. */
static enum process_read_result consume_line(struct process *self, size_t bytes, const char **line,
                                             size_t *length) {
    const char *from = self->output.data + self->output.begin;
    const bool skipped = self->is_skipping_line;
    size_t second;
    *line = from;
    *length = bytes > 0 && from[bytes - 1] == '\r' ? bytes - 1 : bytes;
    self->output.begin += bytes + 1;
    self->searched_bytes = 0;
    self->is_skipping_line = false;
    if (skipped || *length > PROGRAM_LINE_BYTES)
        return PROCESS_LINE_TOO_LONG;

    /* Two threads that print at once may put two messages on one line.
     * json_validate() then fails where the second begins, and that one is left for the next call.
     */
    if (memmem(from, *length, "}{", 2) != NULL && !json_validate(from, *length, &second) &&
        second > 0 && second < *length && from[second - 1] == '}' && from[second] == '{') {
        self->output.begin -= bytes + 1 - second;
        *length = second;
    }

    return PROCESS_LINE;
}

enum process_read_result process_read_line(struct process *self, const char **line,
                                           size_t *length) {
    struct buffer *output = &self->output;
    for (;;) {
        const size_t bytes = buffer_bytes(output);
        if (bytes > self->searched_bytes) {
            const char *from = output->data + output->begin;
            const char *newline =
                memchr(from + self->searched_bytes, '\n', bytes - self->searched_bytes);
            if (newline != NULL)
                return consume_line(self, (size_t)(newline - from), line, length);
            self->searched_bytes = bytes;
        }

        /* There is no newline, and too much for a line even if the last byte is the CR of a
         * CRLF. */
        if (bytes > PROGRAM_LINE_BYTES + 1) {
            output->begin = output->end;
            self->searched_bytes = 0;
            self->is_skipping_line = true;
            return PROCESS_LINE_TOO_LONG;
        }

        if (self->stdout_fd < 0)
            break;

        buffer_reserve(output, READ_BYTES);
        const ssize_t count = read(self->stdout_fd, output->data + output->end, READ_BYTES);
        if (count > 0)
            output->end += (size_t)count;
        else if (count < 0 && errno == EAGAIN)
            break;
        else if (count == 0 || errno != EINTR)
            sys_close(&self->stdout_fd);
    }

    /* The process counts as exited even if a descendant that left its group still holds its
     * stdout. */
    if (self->stdout_fd < 0)
        process_reap(self);
    return self->pid == 0 ? PROCESS_EXITED : PROCESS_NO_DATA;
}

/* ---- stderr ---- */

static size_t read_log(const struct process *self, int64_t from_byte, char out[TAIL_BYTES]) {
    const int fd = open(path_of(self, ".log").data, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return 0;

    const ssize_t length = redact_pread(fd, out, TAIL_BYTES, from_byte);
    close(fd);
    return length > 0 ? (size_t)length : 0;
}

void process_append_last_stderr_line(const struct process *self, struct text *out) {
    if (self->launcher == NULL)
        return;

    char tail[TAIL_BYTES];
    const int64_t from_byte = time_max(log_size(self) - TAIL_BYTES, 0);
    size_t end = read_log(self, from_byte, tail);
    while (end > 0 && isspace((unsigned char)tail[end - 1]))
        end--;

    const char *newline = memrchr(tail, '\n', end);
    const char *line = newline != NULL ? newline + 1 : tail;
    text_append(out, newline == NULL && from_byte > 0 ? "..." : "");
    text_append_n(out, line, strnlen(line, (size_t)(tail + end - line)));
}

void process_append_error_line(const struct process *self, struct text *out) {
    if (self->launcher == NULL)
        return;

    struct stderr_tail tail = { .messages_since_error = 0 };
    const int64_t size = log_size(self);
    bool is_within_line = false;
    for (int64_t at = time_max(size - ERROR_SEARCH_BYTES, self->log_offset); at < size;) {
        char part[TAIL_BYTES];
        size_t length = read_log(self, at, part);
        if (length == 0)
            break;

        /* Process complete lines, and skip the rest of one that is longer than `part`. */
        const char *end = is_within_line ? memchr(part, '\n', length) : memrchr(part, '\n', length);
        if (end != NULL)
            length = (size_t)(end + 1 - part);
        if (!is_within_line)
            stderr_tail_add(&tail, part, length);
        is_within_line = end == NULL;
        at += (int64_t)length;
    }

    stderr_tail_describe(&tail, out);
}

void process_describe_exit(const struct process *self, struct text *out) {
    enum { REASON_BYTES = 180 }; /* fits into an event, with the preceding text */
    struct text reason = text_local(REASON_BYTES);
    const int status = WEXITSTATUS(self->wait_status);
    /* The ordinary signals have numbers below 32; a higher status is the program's own. */
    const bool by_shell = WIFEXITED(self->wait_status) && status > SHELL_SIGNAL_BASE &&
                          status < SHELL_SIGNAL_BASE + 32;
    const int number = by_shell ? status - SHELL_SIGNAL_BASE : WTERMSIG(self->wait_status);
    process_append_error_line(self, &reason);

    if (WIFSIGNALED(self->wait_status) || by_shell) {
        text_appendf(out, "signal %d (%s)", number, strsignal(number));
        if (text_equal(reason.data, strsignal(number)))
            return; /* the shell's message would be redundant */
    } else {
        text_appendf(out, "status %d", status);
    }

    if (reason.length > 0)
        text_appendf(out, "; its last output: %s", reason.data);
}
