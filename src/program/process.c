#include "program.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef __linux__ /* there unistd.h has it */
extern char **environ;
#endif

enum {
    READ_BYTES = 16 * 1024,
    WORDS_BYTES = 4096,
    COMMAND_BYTES = 4096,
    LOG_BYTES_MAX = 64 << 20,
    SHELL_SIGNAL = 128 /* a shell says so of a program that it started, and a signal number */
};
#define LOOK_NS INT64_C(2000000)
#define SECOND_NS INT64_C(1000000000)

/* ---- starting --------------------------------------------------------------------------- */

void process_log(const struct process *self, struct text *path) {
    text_addf(path, "%s/%u.log", self->launcher->folder, self->folder);
}

bool process_has_files(const struct process *self) {
    char path[300];
    bool any = false;
    snprintf(path, sizeof path, "%s/%u", self->launcher->folder, self->folder);
    DIR *folder = opendir(path);
    if (folder == NULL) return false;
    for (const struct dirent *file; !any && (file = readdir(folder)) != NULL;) {
        any = strcmp(file->d_name, ".") != 0 && strcmp(file->d_name, "..") != 0;
    }
    closedir(folder);
    return any;
}

/* Our own environment, the node's folder and variables; of two the shell takes the later. */
static char **make_environment(char *folder, char *variables) {
    size_t count = 0, more = 0;
    for (char *at = variables; at != NULL && *at != '\0'; at += strlen(at) + 1) more++;
    while (environ[count] != NULL) count++;
    char **out = malloc((count + more + 2) * sizeof *out);
    if (out == NULL) return NULL;
    memcpy(out, environ, count * sizeof *out);
    for (; more > 0; more--, variables += strlen(variables) + 1) out[count++] = variables;
    out[count] = folder;
    out[count + 1] = NULL;
    return out;
}

static int spawn(struct process *self, const char *command, int in, int out) {
    char folder[300], log[300];
    char line[COMMAND_BYTES];
    char *const arguments[] = { (char[]){ "sh" }, (char[]){ "-c" }, line, NULL };
    posix_spawn_file_actions_t files;
    posix_spawnattr_t how;
    sigset_t blocked, ours;
    struct text path = text_in(log, sizeof log);
    text_copy(line, sizeof line, command);
    process_log(self, &path);
    snprintf(folder, sizeof folder, "NODE_DIR=%s/%u", self->launcher->folder, self->folder);
    char **environment = make_environment(folder, self->variables);
    if (environment == NULL) return ENOMEM;
    int error = mkdir(strchr(folder, '=') + 1, 0700) == 0 || errno == EEXIST ? 0 : errno;
    /* Before it has a group of its own, Ctrl-Z is meant for it, too.  Stopped before it is /bin/sh,
     * it would keep us in posix_spawn() for ever. */
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGTSTP);
    sigemptyset(&ours);
    sigaddset(&ours, SIGPIPE);
    sigaddset(&ours, SIGXFSZ);
    (void)posix_spawn_file_actions_init(&files);
    (void)posix_spawnattr_init(&how);
    /* without any of these it would have our own */
    if (error == 0) error = posix_spawn_file_actions_adddup2(&files, in, STDIN_FILENO);
    if (error == 0) error = posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
    if (error == 0)
        error = posix_spawn_file_actions_addopen(&files, STDERR_FILENO, log,
                                                 O_WRONLY | O_CREAT | O_APPEND, 0600);
    const short group = self->no_terminal ? POSIX_SPAWN_SETSID : POSIX_SPAWN_SETPGROUP;
    posix_spawnattr_setflags(&how, group | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    posix_spawnattr_setsigmask(&how, &blocked);
    posix_spawnattr_setsigdefault(&how, &ours);
    if (error == 0)
        error = posix_spawn(&self->pid, "/bin/sh", &files, &how, arguments, environment);
    (void)posix_spawn_file_actions_destroy(&files);
    (void)posix_spawnattr_destroy(&how);
    free(environment);
    return error;
}

static int64_t log_size(const struct process *self) {
    char path[300];
    struct text name = text_in(path, sizeof path);
    struct stat log;
    process_log(self, &name);
    return stat(path, &log) == 0 ? log.st_size : 0;
}

static void find_folder(struct process *self, struct launcher *launcher) {
    self->launcher = launcher;
    if (self->folder == 0) self->folder = atomic_fetch_add(&launcher->started, 1) + 1;
}

bool process_keep_log(struct process *self, struct launcher *launcher, const char *path) {
    struct text link = text_local(300);
    REQUIRE(self->launcher == NULL);
    *self = (struct process){ .in = -1, .out = -1, .keeps_log = true };
    find_folder(self, launcher);
    process_log(self, &link);
    return symlink(path, link.at) == 0;
}

/* It appends: what comes next stands at the beginning. */
void process_trim_log(struct process *self) {
    char path[300];
    struct text name = text_in(path, sizeof path);
    if (self->launcher == NULL || self->keeps_log || log_size(self) <= LOG_BYTES_MAX) return;
    process_log(self, &name);
    if (truncate(path, 0) == 0) self->log_begin = self->log_ended = 0;
}

static void tell_guard(const struct process *self, char sign) {
    char line[32];
    const int length = snprintf(line, sizeof line, "%c %ld\n", sign, (long)self->pid);
    (void)sys_write(self->launcher->guard_in, line, (size_t)length);
}

static void forget_life(struct process *self) {
    self->pid = 0;
    self->in = self->out = -1;
    self->unread.begin = self->unread.end = 0;
    self->heard.begin = self->heard.end = 0;
    self->searched = 0;
    self->skips = false;
    self->frozen = false;
}

enum err process_start(struct process *self, struct launcher *launcher, const char *command,
                       struct err_info *info) {
    int in[2], out[2];
    REQUIRE(self->pid == 0);
    find_folder(self, launcher);
    forget_life(self);
    const bool piped = self->in_is_socket ? sys_socket_pair(in) : sys_pipe(in);
    if (!piped || !sys_pipe(out)) {
        const int error = errno;
        if (piped) sys_close_pair(in);
        return err_say(info, ERR_NO_FD, "no file descriptor left for a node's program: %s",
                       strerror(error));
    }
    /* programs expect to wait for their lines, and for whoever reads theirs */
    (void)fcntl(in[0], F_SETFL, fcntl(in[0], F_GETFL) & ~O_NONBLOCK);
    (void)fcntl(out[1], F_SETFL, fcntl(out[1], F_GETFL) & ~O_NONBLOCK);
    self->log_begin = log_size(self);
    const int error = spawn(self, command, in[0], out[1]);
    close(in[0]);
    close(out[1]);
    self->in = in[1];
    self->out = out[0];
    if (error == 0) {
        tell_guard(self, '+');
        return ERR_NONE;
    }
    self->pid = 0;
    process_kill(self);
    return err_say(info, ERR_NO_THREAD, "cannot start a node's program: %s", strerror(error));
}

/* ---- ending ----------------------------------------------------------------------------- */

void process_hang_up(struct process *self) {
    if (self->launcher == NULL) return; /* of zeroed memory 0 is no pipe */
    if (self->in >= 0) close(self->in);
    if (self->out >= 0) close(self->out);
    self->in = self->out = -1;
}

/* The first of the group has ended; the others do now. */
static bool reap(struct process *self, bool wait) {
    siginfo_t ended = { .si_pid = 0 };
    int answer;
    do answer = waitid(P_PID, (id_t)self->pid, &ended, WEXITED | WNOWAIT | (wait ? 0 : WNOHANG));
    while (answer < 0 && errno == EINTR);
    if (answer == 0 && ended.si_pid == 0) return false;
    (void)kill(-self->pid, SIGKILL); /* before its number can be another's */
    while (waitpid(self->pid, &self->status, 0) < 0 && errno == EINTR) continue;
    tell_guard(self, '-');
    self->pid = 0;
    self->log_ended = self->log_begin;
    return true;
}

void process_kill(struct process *self) {
    if (self->pid != 0) {
        (void)kill(-self->pid, SIGKILL);
        (void)reap(self, true);
    }
    process_hang_up(self);
}

struct process process_strike(struct process *self) {
    const struct process struck = *self;
    if (struck.pid != 0) (void)kill(-struck.pid, SIGKILL);
    *self = (struct process){
        .launcher = struck.launcher, .folder = struck.folder, .in = -1, .out = -1
    };
    return struck;
}

void process_end(struct process *self, int64_t patience_ns) {
    const int64_t until_ns = sys_real_ns() + patience_ns;
    if (self->pid == 0) return;
    process_freeze(self, false);
    if (self->in >= 0) close(self->in);
    self->in = -1;
    while (!reap(self, false) && sys_real_ns() < until_ns) (void)sys_poll(NULL, 0, LOOK_NS);
    process_kill(self);
}

void process_close(struct process *self) {
    if (self->launcher == NULL) return;
    process_kill(self);
    free(self->unread.at);
    free(self->heard.at);
    memset(self, 0, sizeof *self);
    self->in = self->out = -1;
}

/* ---- waiting for the next run ----------------------------------------------------------- */

struct parked {
    struct parked *next;
    struct process process;
    char command[];
};

void process_park(struct process *self, const char *command) {
    struct launcher *launcher = self->launcher;
    const size_t bytes = strlen(command) + 1;
    struct parked *parked = malloc(sizeof *parked + bytes);
    REQUIRE(self->pid != 0 && process_half_line(self) == 0);
    if (parked == NULL) {
        process_close(self);
        return;
    }
    parked->process = *self;
    memcpy(parked->command, command, bytes);
    ENSURE(pthread_mutex_lock(&launcher->lock) == 0);
    parked->next = launcher->parked;
    launcher->parked = parked;
    ENSURE(pthread_mutex_unlock(&launcher->lock) == 0);
    memset(self, 0, sizeof *self);
    self->in = self->out = -1;
}

bool process_unpark(struct process *self, struct launcher *launcher, const char *command) {
    ENSURE(pthread_mutex_lock(&launcher->lock) == 0);
    struct parked **at = &launcher->parked, *found = NULL;
    while (*at != NULL && strcmp((*at)->command, command) != 0) at = &(*at)->next;
    if (*at != NULL) {
        found = *at;
        *at = found->next;
    }
    ENSURE(pthread_mutex_unlock(&launcher->lock) == 0);
    if (found == NULL) return false;
    process_close(self); /* of an earlier life */
    *self = found->process;
    free(found);
    return true;
}

void process_unpark_all(struct launcher *launcher) {
    while (launcher->parked != NULL) {
        struct parked *first = launcher->parked;
        launcher->parked = first->next;
        process_close(&first->process);
        free(first);
    }
}

void process_freeze(struct process *self, bool frozen) {
    if (self->pid == 0 || self->frozen == frozen) return;
    self->frozen = frozen;
    (void)kill(-self->pid, frozen ? SIGSTOP : SIGCONT);
}

/* ---- lines to it ------------------------------------------------------------------------ */

static bool has_room(struct process *self, struct buffer *buffer, size_t bytes) {
    const bool has = buffer_room(buffer, bytes);
    self->no_memory |= !has;
    return has;
}

bool process_tell(struct process *self, const char *line, size_t length) {
    struct buffer *unread = &self->unread;
    if (self->in < 0) return true; /* it closed its stdin: it will end, or does not care */
    if (unread->end - unread->begin > PROCESS_BACKLOG_BYTES) return false;
    if (!has_room(self, unread, length + 1)) return false;
    memcpy(unread->at + unread->end, line, length);
    unread->at[unread->end + length] = '\n';
    unread->end += length + 1;
    (void)process_flush(self);
    return true;
}

bool process_flush(struct process *self) {
    struct buffer *unread = &self->unread;
    while (self->in >= 0 && unread->begin < unread->end) {
        const ssize_t written =
            write(self->in, unread->at + unread->begin, unread->end - unread->begin);
        if (written > 0) {
            unread->begin += (size_t)written;
            self->written += (uint64_t)written;
        } else if (errno == EAGAIN) {
            return false;
        } else if (errno != EINTR) {
            close(self->in);
            self->in = -1;
        }
    }
    return true;
}

/* ---- lines from it ---------------------------------------------------------------------- */

/* False: nothing there now, or no more will come. */
static bool read_more(struct process *self) {
    struct buffer *heard = &self->heard;
    if (self->out < 0 || !has_room(self, heard, READ_BYTES)) return false;
    ssize_t count;
    do count = read(self->out, heard->at + heard->end, READ_BYTES);
    while (count < 0 && errno == EINTR);
    if (count > 0) {
        heard->end += (size_t)count;
        return true;
    }
    if (count < 0 && errno == EAGAIN) return false;
    close(self->out);
    self->out = -1;
    return false;
}

void process_look(struct process *self) {
    if (self->pid != 0) (void)reap(self, false);
}

size_t process_half_line(const struct process *self) {
    return self->heard.end - self->heard.begin;
}

/* Two threads that print at once may put two messages on one line.  Returns where the second one
 * begins; 0: there is one. */
static size_t second_message(const char *line, size_t length) {
    size_t second;
    if (text_find(line, length, "}{") < 0 || json_check(line, length, &second)) return 0;
    return second < length && line[second] == '{' && line[second - 1] == '}' ? second : 0;
}

enum process_heard process_hear(struct process *self, const char **line, size_t *length) {
    struct buffer *heard = &self->heard;
    for (;;) {
        const char *from = heard->at == NULL ? "" : heard->at + heard->begin;
        const size_t bytes = heard->end - heard->begin;
        const char *newline = bytes > self->searched
                                  ? memchr(from + self->searched, '\n', bytes - self->searched)
                                  : NULL;
        if (newline != NULL) {
            *line = from;
            *length = (size_t)(newline - from);
            heard->begin += *length + 1;
            self->searched = 0;
            if (*length > 0 && from[*length - 1] == '\r') --*length;
            const bool is_long = self->skips || *length > PROGRAM_LINE_BYTES;
            self->skips = false;
            if (is_long) return PROCESS_LONG;
            const size_t second = second_message(from, *length);
            if (second == 0) return PROCESS_LINE;
            heard->begin = (size_t)(from - heard->at) + second;
            *length = second;
            self->joined = true;
            return PROCESS_LINE;
        }
        self->searched = bytes;
        if (bytes > PROGRAM_LINE_BYTES + 1) { /* no end in sight */
            heard->begin = heard->end;
            self->searched = 0;
            self->skips = true;
            return PROCESS_LONG;
        }
        if (read_more(self)) continue;
        /* once it is gone, whoever still holds its stdout has left its group, and is nobody */
        if (self->out >= 0 && self->pid != 0) return PROCESS_NOTHING;
        return self->pid == 0 || reap(self, false) ? PROCESS_ENDED : PROCESS_NOTHING;
    }
}

/* ---- what the system knows of processes ---------------------------------------------------- */

bool process_next(DIR *proc, struct process_seen *out) {
    enum { PARENT = 1, GROUP = 2, FIRST_TIME = 11, LAST_TIME = 14, BEGIN = 19 };
    for (const struct dirent *entry; (entry = readdir(proc)) != NULL;) {
        char path[300], line[400];
        const long pid = strtol(entry->d_name, NULL, 10);
        snprintf(path, sizeof path, "/proc/%ld/stat", pid);
        FILE *file = pid > 0 ? fopen(path, "re") : NULL;
        if (file == NULL) continue;
        const bool read = fgets(line, sizeof line, file) != NULL;
        fclose(file);
        const char *at = read ? strrchr(line, ')') : NULL; /* behind its name, which may be any */
        if (at == NULL || at[1] != ' ') continue;
        *out = (struct process_seen){ .pid = (pid_t)pid, .runs = at[2] == 'R' || at[2] == 'D' };
        const char *name = line + strcspn(line, "(") + 1;
        snprintf(out->name, sizeof out->name, "%.*s", (int)(at - name), name);
        at += 2;
        for (int i = 0; i <= BEGIN; i++) {
            const unsigned long value = strtoul(at, NULL, 10);
            if (i == PARENT) out->parent = (pid_t)value;
            if (i == GROUP) out->group = (pid_t)value;
            if (i >= FIRST_TIME && i <= LAST_TIME) out->used_ticks += value;
            if (i == BEGIN) out->begun_ticks = value;
            at += strcspn(at, " ");
            at += strspn(at, " ");
        }
        return true;
    }
    return false;
}

bool process_is_busy(const struct process *self, int64_t *used_ns) {
    struct process_seen seen;
    unsigned long ticks = 0;
    bool runs = false;
    DIR *proc = opendir("/proc");
    if (proc == NULL) return false;
    while (process_next(proc, &seen)) {
        if (seen.group != self->pid) continue;
        runs |= seen.runs;
        ticks += seen.used_ticks;
    }
    closedir(proc);
    *used_ns = (int64_t)ticks * (SECOND_NS / sysconf(_SC_CLK_TCK));
    return runs;
}

bool process_leaves_unread(const struct process *self, uint64_t *taken) {
    int waiting = 0;
    if (self->in < 0 || ioctl(self->in, FIONREAD, &waiting) != 0) waiting = 0;
    *taken = self->written - (uint64_t)waiting;
    return waiting > 0;
}

/* ---- what people want to know ----------------------------------------------------------- */

/* The end of the file with its stderr.  ended: from the life on that ended last. */
static size_t read_log(const struct process *self, bool ended, char words[WORDS_BYTES]) {
    char path[300];
    struct text name = text_in(path, sizeof path);
    struct stat log;
    size_t length = 0;
    if (self->launcher == NULL) return 0;
    process_log(self, &name);
    FILE *file = fopen(path, "re");
    if (file == NULL) return 0;
    if (fstat(fileno(file), &log) == 0) {
        const off_t begin = ended ? (off_t)self->log_ended : 0, last = log.st_size - WORDS_BYTES;
        (void)fseeko(file, last > begin ? last : begin, SEEK_SET);
        length = fread(words, 1, WORDS_BYTES, file);
    }
    fclose(file);
    return length;
}

void process_last_words(const struct process *self, struct text *out) {
    char words[WORDS_BYTES];
    last_words(words, read_log(self, false, words), out);
}

void process_say_end(const struct process *self, struct text *out) {
    char log[WORDS_BYTES];
    struct text words = text_local(WORDS_BYTES);
    const int status = WEXITSTATUS(self->status);
    const bool by_shell =
        WIFEXITED(self->status) && status > SHELL_SIGNAL && status < SHELL_SIGNAL + 32;
    const int number = by_shell ? status - SHELL_SIGNAL : WTERMSIG(self->status);
    last_words_of_end(log, read_log(self, true, log), &words);
    if (WIFSIGNALED(self->status) || by_shell) {
        text_addf(out, "signal %d (%s)", number, strsignal(number));
        if (text_equal(words.at, strsignal(number))) return; /* its shell's */
    } else {
        text_addf(out, "status %d", status);
    }
    if (words.length > 0) text_addf(out, "; its last words: %s", words.at);
}
