#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif
#include <sys/wait.h>
#include <unistd.h>

#include "program/rehearsal.h"

#ifndef __linux__ /* there unistd.h has it */
extern char **environ;
#endif

/* $1 is the folder; "+ PID" and "- PID" come and go.  Whoever has left its group still has our
 * folder in its environment, where the system shows that.  The PATH may be for the programs only.
 */
static char guard[] =
    "trap '' HUP INT QUIT TERM TSTP\n"
    "PATH=/usr/bin:/bin${PATH:+:$PATH}\n"
    "all=' '\n"
    "while read -r sign pid; do\n"
    "    if [ \"$sign\" = + ]; then all=\"$all$pid \"; else all=\"${all%% $pid *} ${all#* $pid "
    "}\"; fi\n"
    "done\n"
    "for pid in $all; do kill -KILL \"-$pid\"; done\n"
    "while found=$(grep -lsF \"NODE_DIR=$1/\" /proc/[0-9]*/environ); [ -n \"$found\" ]; do\n"
    "    for file in $found; do file=${file%/environ}; kill -KILL \"${file#/proc/}\"; done\n"
    "done\n"
    "rm -rf \"$1\" || { chmod -R u+rwx \"$1\"; rm -rf \"$1\"; }\n";

static enum err make_folder(struct launcher *self, const char *place, struct err_info *info) {
    const int length = snprintf(self->folder, sizeof self->folder, "%s/ringleader-XXXXXX", place);
    if (length > 0 && (size_t)length < sizeof self->folder && mkdtemp(self->folder) != NULL)
        return ERR_NONE;
    self->folder[0] = '\0';
    return err_say(info, ERR_WRITE, "cannot make a folder for the nodes in %s: %s", place,
                   strerror(errno));
}

static bool start_guard(struct launcher *self, int in) {
    char *const arguments[] = { (char[]){ "sh" },         (char[]){ "-c" }, guard,
                                (char[]){ "ringleader" }, self->folder,     NULL };
    posix_spawn_file_actions_t files;
    posix_spawnattr_t how;
    sigset_t blocked;
    /* as in process.c */
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGTSTP);
    (void)posix_spawn_file_actions_init(&files);
    (void)posix_spawnattr_init(&how);
    int error = posix_spawn_file_actions_adddup2(&files, in, STDIN_FILENO);
    for (int fd = STDOUT_FILENO; error == 0 && fd <= STDERR_FILENO; fd++) {
        error = posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_WRONLY, 0);
    }
    posix_spawnattr_setflags(&how, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
    posix_spawnattr_setsigmask(&how, &blocked);
    if (error == 0) error = posix_spawn(&self->guard, "/bin/sh", &files, &how, arguments, environ);
    (void)posix_spawn_file_actions_destroy(&files);
    (void)posix_spawnattr_destroy(&how);
    errno = error;
    return error == 0;
}

static void adopt_strays(struct launcher *self) {
#ifdef __linux__
    struct process_seen seen;
    DIR *proc = prctl(PR_SET_CHILD_SUBREAPER, 1) == 0 ? opendir("/proc") : NULL;
    while (proc != NULL && process_next(proc, &seen)) {
        if (seen.pid == self->guard) self->begun_ticks = seen.begun_ticks;
    }
    if (proc != NULL) closedir(proc);
#endif
}

enum err launcher_open(struct launcher *self, const char *place, struct err_info *info) {
    int fds[2];
    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    const enum err err = make_folder(self, place, info);
    if (err != ERR_NONE) return err;
    if (!sys_pipe(fds)) {
        (void)rmdir(self->folder);
        self->folder[0] = '\0';
        return err_say(info, ERR_NO_FD, "no file descriptor left for the nodes' programs: %s",
                       strerror(errno));
    }
    const int flags = fcntl(fds[0], F_GETFL); /* the guard waits for its lines */
    (void)fcntl(fds[0], F_SETFL, flags & ~O_NONBLOCK);
    const bool started = start_guard(self, fds[0]);
    const int error = errno;
    close(fds[0]);
    self->guard_in = fds[1];
    if (started) adopt_strays(self);
    if (started) return ERR_NONE;
    close(fds[1]);
    (void)rmdir(self->folder);
    self->folder[0] = '\0';
    return err_say(info, ERR_NO_THREAD, "cannot start a process: %s", strerror(error));
}

/* Who has left its group, and cleared its environment, too, became our child when its parent died.
 * Older children are not of our making. */
static bool kill_strays(const struct launcher *self) {
    struct process_seen seen;
    bool any = false;
    DIR *proc = self->begun_ticks > 0 ? opendir("/proc") : NULL;
    while (proc != NULL && process_next(proc, &seen)) {
        if (seen.parent != getpid() || seen.begun_ticks <= self->begun_ticks) continue;
        (void)kill(seen.pid, SIGKILL);
        (void)waitpid(seen.pid, NULL, WNOHANG); /* the first of a sandbox ends after all others */
        any = true;
    }
    if (proc != NULL) closedir(proc);
    return any;
}

void launcher_close(struct launcher *self) {
    if (self->folder[0] == '\0') return;
    process_unpark_all(self);
    rehearsal_free(self->rehearsal);
    self->rehearsal = NULL;
    close(self->guard_in);
    while (waitpid(self->guard, NULL, 0) < 0 && errno == EINTR) continue;
    while (kill_strays(self)) (void)sys_poll(NULL, 0, 1000000);
    self->folder[0] = '\0';
}
