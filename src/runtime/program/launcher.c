/* Makes sure that no program outlives ringleader. */
#include "runtime/program/launcher.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/program/process.h"
#include "runtime/program/procfs.h"
#include "runtime/threads/sys.h"

#ifdef __linux__
#include <sys/prctl.h>
#else
extern char **environ;
#endif

/* The guard script.  $1 is the directory.  The input lines "+ PID" and "- PID" add and remove
 * process groups.  A process that has left its group is found by searching /proc for the directory
 * in its environment.  The input line "." skips that search.  The sleep is needed because a process
 * inside exec() has no environment.  The user's PATH may not include the standard tools. */
static char guard_script[] =
    "trap '' HUP INT QUIT TERM TSTP\n"
    "PATH=/usr/bin:/bin${PATH:+:$PATH}\n"
    "all=' ' found=\n"
    "while read -r sign pid && [ \"$sign\" != . ]; do\n"
    "    if [ \"$sign\" = + ]; then all=\"$all$pid \"\n"
    "    else all=\"${all%% $pid *} ${all#* $pid }\"; fi\n"
    "done\n"
    "for pid in $all; do kill -KILL \"-$pid\"; done\n"
    "[ \"$all\" = ' ' ] || sleep 0.5\n"
    "while [ \"$sign\" != . ] && found=$(grep -lsF \"NODE_DIR=$1/\" /proc/[0-9]*/environ)\n"
    "    [ -n \"$found\" ]; do\n"
    "    for file in $found; do file=${file%/environ}; kill -KILL \"${file#/proc/}\"; done\n"
    "done\n"
    "rm -rf \"$1\" || { chmod -R u+rwx \"$1\"; rm -rf \"$1\"; }\n";

enum err launcher_open(struct launcher *self, const char *parent, struct err_info *info) {
    static const char name[] = "/ringleader-XXXXXX";
    if (!text_format_exact(self->dir, sizeof self->dir, "%s%s", parent, name))
        return err_describe(info, ERR_WRITE,
                            "cannot create a directory for the nodes: TMPDIR is longer than %zu "
                            "bytes",
                            sizeof self->dir - sizeof name);
    if (mkdtemp(self->dir) == NULL) {
        self->dir[0] = '\0';
        return err_describe(info, ERR_WRITE, "cannot create a directory for the nodes in %s: %s",
                            parent, strerror(errno));
    }

    /* "ringleader" is the script's $0, and the directory its $1. */
    char *const arguments[] = { (char[]){ "sh" },         (char[]){ "-c" }, guard_script,
                                (char[]){ "ringleader" }, self->dir,        NULL };
    int fds[2];
    const bool piped = sys_pipe(fds);
    const int error = !piped ? errno
                             : process_spawn_shell(&self->guard_pid, arguments, environ, fds[0], -1,
                                                   "/dev/null", POSIX_SPAWN_SETPGROUP);
    sys_close(&fds[0]);
    self->guard_pipe = fds[1];
    if (error != 0) {
        sys_close(&self->guard_pipe);
        (void)rmdir(self->dir);
        self->dir[0] = '\0';
        const char *message =
            piped ? "cannot start a process" : "no file descriptor left for the nodes' programs";
        return err_describe(info, piped ? ERR_NO_THREAD : ERR_NO_FD, "%s: %s", message,
                            strerror(error));
    }

#ifdef __linux__ /* orphans become our children: see launcher_close() */
    struct procfs_process process;
    if (prctl(PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L) == 0 &&
        procfs_read(self->guard_pid, &process))
        self->guard_start_ticks = process.start_ticks;
#endif
    return ERR_NONE;
}

/* Kills the processes that the guard misses because they left their group and cleared their
 * environment.  They have been reparented to this process.  Children older than the guard are left
 * alone.  Returns false on timeout. */
static bool kill_orphans(const struct launcher *self) {
    const int64_t until_ns = sys_real_ns() + PROCESS_EXIT_TIMEOUT_S * NS_PER_S;
    siginfo_t child;
    bool any =
        self->guard_start_ticks > 0 && waitid(P_ALL, 0, &child, WEXITED | WNOWAIT | WNOHANG) == 0;

    while (any && sys_real_ns() < until_ns) {
        DIR *proc = opendir("/proc");
        if (proc == NULL)
            return true;

        struct procfs_process process;
        any = false;

        while (procfs_read_next(proc, &process)) {
            if (process.parent != getpid() || process.start_ticks <= self->guard_start_ticks)
                continue;
            (void)kill(process.pid, SIGKILL);
            /* A process may not exit until the others have. */
            (void)waitpid(process.pid, NULL, WNOHANG);
            any = true;
        }

        closedir(proc);
        /* Wait for them to exit; their children are then reparented for the next round. */
        if (any)
            (void)sys_poll(NULL, 0, NS_PER_MS);
    }

    return !any;
}

bool launcher_close(struct launcher *self) {
    if (self->dir[0] == '\0')
        return true;

    /* Orphans become our children.  If the guard is the only one, it need not search /proc. */
    char path[64], children[32] = "";
    ENSURE(text_format_exact(path, sizeof path, "/proc/self/task/%d/children", getpid()));
    if (self->guard_start_ticks > 0)
        (void)sys_read_file(path, children, sizeof children);

    /* The file lists each child's pid followed by a blank.  The line "." makes the guard skip its
     * search. */
    if (text_equal(children, text_temp("%d ", self->guard_pid)))
        (void)!write(self->guard_pipe, ".\n", 2);

    close(self->guard_pipe);
    const pid_t reaped = process_wait(self->guard_pid, NULL, PROCESS_EXIT_TIMEOUT_S * NS_PER_S);
    self->dir[0] = '\0';
    return kill_orphans(self) && reaped != 0;
}

void launcher_disown(struct launcher *self) {
    if (self->dir[0] != '\0')
        sys_close(&self->guard_pipe);
    memcpy(self->parent_dir, self->dir, sizeof self->dir);
    self->dir[0] = '\0';
}
