/* Runs the application's processes.  Each has its own pseudo-terminals, which persist across
 * restarts. */
#include "systems/workload/app_processes.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "systems/node/sandbox_io.h"
#include "systems/node/member.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/workload/instance_output.h"
#include "systems/workload/patterns.h"

static enum err open_log(const char *dir, int index, int *fd, struct err_info *info) {
    char path[PATH_MAX];
    ENSURE(text_format_exact(path, sizeof path, "%s/" APP_NAME "-%d.log", dir, index + 1));
    *fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0666);
    if (*fd < 0)
        return err_describe(info, ERR_WRITE, "cannot write %s: %s", path, strerror(errno));
    return ERR_NONE;
}

enum err app_processes_open(struct app_processes *self,
                            const char *const commands[APP_PROCESSES_MAX],
                            const char *const patterns[PATTERN_KINDS], const char *log_dir,
                            struct err_info *info) {
    memset(self, 0, sizeof *self);
    while (self->count < APP_PROCESSES_MAX && commands[self->count][0] != '\0')
        self->count++;

    for (int i = 0; i < self->count; i++) {
        struct instance_output *output = &self->children[i].output;
        enum err err = instance_output_open(output, patterns, info);
        if (err == ERR_NONE && self->count > 1 && log_dir != NULL)
            err = open_log(log_dir, i, &output->log_fd, info);
        if (err != ERR_NONE)
            return err;

        self->children[i].command = commands[i];
        output->ends_are_work = true;
        text_format(output->prefix, sizeof output->prefix, "process %d ", i);
    }

    return ERR_NONE;
}

unsigned app_processes_fill_pollfds(const struct app_processes *self,
                                    struct pollfd fds[APP_STREAMS_MAX]) {
    unsigned count = 0;
    for (int i = 0; i < self->count; i++) {
        for (int stream = 0; stream < INSTANCE_STREAMS; stream++)
            fds[count++] =
                (struct pollfd){ self->children[i].output.streams[stream].stdout_fd, POLLIN, 0 };
    }

    return count;
}

static void start(struct app_child *child, int64_t now_us) {
    const struct instance_output *output = &child->output;
    child->pid = fork();
    if (child->pid < 0)
        sandbox_io_fail("cannot start a process: ", strerror(errno));
    if (child->pid == 0) {
        (void)setsid();
        sandbox_io_exec_shell(child->command, NULL, -1, output->slave_fds[0], output->slave_fds[1]);
    }

    sandbox_io_report(output->prefix, text_temp("started %" PRId64, now_us));
}

bool app_processes_poll(struct app_processes *self, int64_t now_us) {
    const bool is_clock_due = now_us - self->clock_us >= INSTANCE_CLOCK_INTERVAL_US;
    bool has_more = false;
    for (struct app_child *child = self->children; child < self->children + self->count; child++) {
        if (child->pid == 0 && now_us >= child->start_due_us)
            start(child, now_us);

        child->output.written_us = now_us;
        has_more |= instance_output_read_lines(&child->output);
        self->matched_us = time_max(self->matched_us, child->output.matched_us);
        if (is_clock_due)
            instance_output_flush(&child->output);
    }

    /* Lines that are still unread will get a later time, so a flood need not delay this. */
    if (is_clock_due) {
        self->clock_us = now_us;
        sandbox_io_report("clock ", text_temp("%" PRId64, now_us));
    }

    return has_more;
}

void app_processes_handle_exit(struct app_processes *self, pid_t pid, int status, int64_t now_us) {
    for (struct app_child *child = self->children; child < self->children + self->count; child++) {
        if (child->pid != pid)
            continue;

        (void)kill(-pid, SIGKILL);
        child->output.written_us = now_us;
        instance_output_handle_exit(&child->output, status, now_us, false);
        child->pid = 0;
        child->start_due_us = now_us + MEMBER_RESTART_DELAY_US;
    }
}
#endif
