/* Starts the init process of a container, which only reaps orphans. */
#include "systems/node/container.h"

#include "core/base/text.h"
#include "systems/node/member.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/program/process.h"
#include "systems/node/sandbox.h"
#include "systems/node/sandbox_io.h"

/* Leaves the terminal's signals, stdin and stdout to the other children of the parent. */
static bool detach(void) {
    const int null_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    return setsid() >= 0 && null_fd >= 0 && dup2(null_fd, STDIN_FILENO) >= 0 &&
           dup2(STDERR_FILENO, STDOUT_FILENO) >= 0 && close(null_fd) == 0;
}

[[noreturn]] static void run_init(int (*run)(void *context), void *context, int child_fd) {
    const char *advice = sandbox_permission_advice();
    if (!sandbox_mount_own_proc())
        sandbox_io_fail("ringleader: cannot mount /proc for the cluster ",
                        text_temp("(%s): %s", strerror(errno), advice));

    const pid_t child = detach() && sandbox_restore_privileges() ? fork() : -1;
    if (child < 0)
        sandbox_io_fail("ringleader: cannot start a process: ", strerror(errno));
    if (child == 0)
        _exit(run(context));

    /* An inherited handler could exit, which would kill the child before it has cleaned up. */
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL);

    int status = 0;
    close(child_fd);
    while (wait(&status) != child)
        continue;
    _exit(process_shell_status(status));
}

enum err container_start(int (*run)(void *context), void *context, int child_fd, int parent_fd,
                         pid_t *out, struct err_info *info) {
    /* If SIGCHLD were ignored, no child could be waited for. */
    (void)sigaction(SIGCHLD, &(struct sigaction){ .sa_handler = SIG_DFL }, NULL);
    if (!sandbox_contain_children(info))
        return ERR_UNSUPPORTED;

    *out = fork();
    if (*out < 0)
        return err_describe(info, ERR_UNSUPPORTED, "cannot start a process: %s", strerror(errno));
    if (*out == 0) {
        close(parent_fd);
        run_init(run, context, child_fd);
    }

    close(child_fd);
    return ERR_NONE;
}

#else
enum err container_start(int (*run)(void *context), void *context, int child_fd, int parent_fd,
                         pid_t *out, struct err_info *info) {
    (void)run;
    (void)context;
    (void)child_fd;
    (void)parent_fd;
    (void)out;
    return err_describe(info, ERR_UNSUPPORTED, MEMBER_NEEDS_LINUX);
}
#endif
