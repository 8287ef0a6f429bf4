/* Implements `ringleader exec`.  The member is found in /proc, by its process name and its
 * environment. */
#include "systems/node/member_exec.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/program/procfs.h"
#include "systems/clock/member_clock.h"
#include "systems/node/member.h"
#include "systems/node/sandbox.h"
#include "systems/node/sandbox_io.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>

/* Adds the value that a variable had when process `pid` started.  Adds nothing if it had no such
 * variable, or is another user's. */
static void read_variable(pid_t pid, const char *name, struct text *out) {
    char path[64], *entry = NULL;
    size_t capacity = 0;
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/environ", (long)pid));
    FILE *file = fopen(path, "re");

    while (file != NULL && getdelim(&entry, &capacity, '\0', file) > 0) {
        if (text_starts_with(entry, name) && entry[strlen(name)] == '=')
            text_append(out, entry + strlen(name) + 1);
    }

    free(entry);
    if (file != NULL)
        fclose(file);
}

/* Finds the process that opened a node's sandbox (the group leader of the member's two processes)
 * and stores it in *out, which must be 0.  `ringleader_pid` is the pid of the ringleader to search,
 * or 0 if only one runs a system.  If several do, the error lists them. */
static enum err find_member(long ringleader_pid, uint8_t node, pid_t *out, struct err_info *info) {
    enum { RUNS_MAX = 20 };
    struct text list = text_local(200);
    struct procfs_process seen;
    pid_t runs[RUNS_MAX];
    int count = 0;
    DIR *proc = opendir("/proc");

    while (proc != NULL && count < RUNS_MAX && procfs_read_next(proc, &seen)) {
        struct text name = text_local(8);
        int known = 0;
        /* A member's parent is the ringleader that runs it. */
        if (seen.pid != seen.group || (ringleader_pid != 0 && seen.parent != ringleader_pid))
            continue;
        if (text_equal(seen.name, MEMBER_PROCESS_NAME))
            read_variable(seen.pid, MEMBER_SELF_VARIABLE, &name);
        if (name.length == 0)
            continue;
        if (*out == 0 && text_equal(name.data, node_name(node)))
            *out = seen.pid;
        /* Add that ringleader to runs[] and to the list for the error, unless it is there. */
        while (known < count && runs[known] != seen.parent)
            known++;
        if (known < count)
            continue;

        text_appendf(&list, "%s--run %ld", count > 0 ? " or " : "", (long)seen.parent);
        runs[count++] = seen.parent;
    }

    if (proc != NULL)
        closedir(proc);
    if (count == 0)
        return err_describe(info, ERR_USAGE,
                            "exec: no real system is running%s; start one: ringleader -- redis",
                            ringleader_pid != 0 ? " in that process" : "");
    if (count > 1)
        return err_describe(info, ERR_USAGE, "exec: several clusters are running; choose with %s",
                            list.data);
    if (*out != 0)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "exec: node %s is down or does not exist",
                        node_name(node));
}

/* Notifies the member's ringleader of the command.  The command runs even if this fails. */
static void announce_exec(pid_t member, uint8_t node, char *const *command) {
    struct member_exec_notice notice = { .node = node };
    struct text line = text_init(notice.command_line, sizeof notice.command_line);
    struct text path = text_local(64);

    /* The dashboard's `:exec` comes as `sh -c LINE`, and LINE is what its user has typed. */
    if (text_equal(command[0], "sh") && command[1] != NULL && text_equal(command[1], "-c") &&
        command[2] != NULL && command[3] == NULL) {
        text_append(&line, command[2]);
    } else {
        for (char *const *word = command; *word != NULL; word++) {
            text_append(&line, word == command ? "" : " ");
            text_append_shell_word(&line, *word);
        }
    }

    read_variable(member, MEMBER_EXEC_PIPE_VARIABLE, &path);
    const int pipe_fd = open(path.data, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    if (pipe_fd < 0)
        return;

    (void)!write(pipe_fd, &notice, sizeof notice);
    close(pipe_fd);
}

/* Enters a member's sandbox, and forks a child that has the member's clock.  Returns as fork(). */
static pid_t enter_and_fork(pid_t member) {
    struct text clock = text_local(32);
    int error = 0;
    read_variable(member, MEMBER_CLOCK_VARIABLE, &clock);
    if (!sandbox_enter(member))
        return -1;

    const pid_t pid = clock.length > 0 ? member_clock_fork(member, &error) : fork();
    if (error != 0)
        sandbox_io_write_line(
            STDERR_FILENO,
            "ringleader: exec: the command uses the host's clock instead of the node's: ",
            strerror(error));
    return pid;
}

enum err member_exec(long ringleader_pid, uint8_t node, char *const *command, int *status,
                     struct err_info *info) {
    static const char *const variables[] = { "NODE",   "NODES",    "PEERS",      "IP",
                                             "NUMBER", "NODE_DIR", "SHARED_DIR", "TIMEOUTS",
                                             "PATH",   "no_proxy", "NO_PROXY" };
    const struct sigaction ignore = { .sa_handler = SIG_IGN }, standard = { .sa_handler = SIG_DFL };
    pid_t member = 0;
    const enum err err = find_member(ringleader_pid, node, &member, info);
    if (err != ERR_NONE)
        return err;

    for (size_t i = 0; i < COUNT_OF(variables); i++) {
        struct text value = text_local(16384);
        read_variable(member, variables[i], &value);
        (void)setenv(variables[i], value.data, 1);
    }

    announce_exec(member, node, command);

    /* Only children enter the sandbox's PID namespace, hence the fork. */
    const pid_t pid = enter_and_fork(member);
    if (pid < 0)
        return err_describe(info, ERR_UNSUPPORTED, "exec: cannot enter %s: %s", node_name(node),
                            strerror(errno));
    if (pid == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        /* ringleader ignores SIGPIPE, which the command would inherit. */
        (void)sigaction(SIGPIPE, &standard, NULL);
        execvp(command[0], command);

        const int error = errno;
        err_info_set(info, "%s: %s", command[0], strerror(error));
        sandbox_io_write_line(STDERR_FILENO, "ringleader: exec: ", info->text);
        /* These are a shell's statuses for a command that is not found, and one that cannot be
         * run. */
        _exit(error == ENOENT ? 127 : 126);
    }

    (void)sigaction(SIGINT, &ignore, NULL); /* Ctrl-C is for the command */
    *status = sandbox_io_wait(pid);
    return ERR_NONE;
}

#else
enum err member_exec(long ringleader_pid, uint8_t node, char *const *command, int *status,
                     struct err_info *info) {
    (void)ringleader_pid;
    (void)node;
    (void)command;
    (void)status;
    return err_describe(info, ERR_UNSUPPORTED, MEMBER_NEEDS_LINUX);
}
#endif
