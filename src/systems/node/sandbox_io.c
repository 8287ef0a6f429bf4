/* Exchanges lines with ringleader and starts a member's commands. */
#include "systems/node/sandbox_io.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"

bool sandbox_io_read_line(struct process *io, struct text *out) {
    const char *line;
    size_t length;
    if (process_read_line(io, &line, &length) != PROCESS_LINE)
        return false;

    *out = text_init(out->data, out->capacity);
    text_append_n(out, line, length);
    return true;
}

void sandbox_io_write_line(int fd, const char *prefix, const char *rest) {
    char line[600];
    (void)!write(fd, line, (size_t)snprintf(line, sizeof line, "%.90s%.500s\n", prefix, rest));
}

void sandbox_io_report(const char *prefix, const char *rest) {
    sandbox_io_write_line(STDOUT_FILENO, prefix, rest);
}

void sandbox_io_report_impact(enum impact impact, uint64_t count) {
    if (count > 0)
        sandbox_io_report("impact ", text_temp("%s %" PRIu64, impact_names[impact], count));
}

void sandbox_io_fail(const char *context, const char *reason) {
    sandbox_io_write_line(STDERR_FILENO, context, reason);
    _exit(EXIT_ENVIRONMENT);
}

void sandbox_io_exec_shell(const char *command, const char *verb, int input, int output,
                           int errors) {
    (void)dup2(input >= 0 ? input : open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    (void)dup2(output, STDOUT_FILENO);
    (void)dup2(errors, STDERR_FILENO);
    execl("/bin/sh", "sh", "-c", command, "sh", verb, (char *)NULL);
    sandbox_io_fail("cannot start a shell: ", strerror(errno));
}

int sandbox_io_wait(pid_t pid) {
    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    return process_shell_status(status);
}
