#include "run.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

struct exec_job {
    struct process process;
};

struct exec_job *exec_job_open(uint8_t node, const char *command, struct err_info *info) {
    struct text line = text_local(PROGRAM_COMMAND_BYTES);
    text_addf(&line, "exec </dev/null >&2 /proc/%ld/exe exec %s --run %ld -- sh -c ",
              (long)getpid(), node_name(node), (long)getpid());
    /* The outer shell stays in our process group.  What leaves that group loses its pipe with it,
     * and cannot fill the disk.  The status goes round the pipe. */
    text_add_argument(&line,
                      "exit $({ { sh -c \"$0\" 2>&1 3>&-; echo $? >&3; } | cat >&2; } 3>&1)");
    text_add_char(&line, ' ');
    text_add_argument(&line, command);
    struct exec_job *self = line.cut ? NULL : calloc(1, sizeof *self);
    err_info_say(info, "no room for this command");
    if (self != NULL && programs_open(info) == ERR_NONE &&
        process_start(&self->process, &programs_launcher, line.at, info) == ERR_NONE)
        return self;
    exec_job_close(self);
    return NULL;
}

void exec_job_close(struct exec_job *self) {
    if (self == NULL) return;
    const pid_t group = self->process.pid;
    process_close(&self->process);
    /* The shell is our orphan now.  Its node cannot end before it is waited for. */
    while (group != 0 && (waitpid(-group, NULL, 0) > 0 || errno == EINTR)) continue;
    free(self);
}

int exec_job_status(struct exec_job *self) {
    process_reap(&self->process);
    const int status = self->process.status;
    if (self->process.pid == 0)
        return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNAL_BASE + WTERMSIG(status);
    process_trim_log(&self->process);
    return -1;
}

void exec_job_output(const struct exec_job *self, struct text *path) {
    process_log(&self->process, path);
}
