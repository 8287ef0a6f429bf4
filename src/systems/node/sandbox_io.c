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

enum process_read_result sandbox_io_next_line(struct process *io, const char **line,
                                              size_t *length) {
    static bool has_warned;
    const enum process_read_result result = process_read_line(io, line, length);
    if (result == PROCESS_LINE_TOO_LONG && !has_warned) {
        has_warned = true;
        sandbox_io_report("warning ",
                          text_temp("printed a line of more than %d bytes; such lines are ignored",
                                    PROGRAM_LINE_BYTES));
    }

    return result;
}

bool sandbox_io_read_line(struct process *io, struct text *out) {
    const char *line;
    size_t length;
    if (sandbox_io_next_line(io, &line, &length) != PROCESS_LINE)
        return false;

    *out = text_init(out->data, out->capacity);
    text_append_n(out, line, length);
    return true;
}

void sandbox_io_write_line(int fd, const char *prefix, const char *rest) {
    struct text line = text_local(SANDBOX_LINE_BYTES);
    text_append(&line, prefix);
    text_append(&line, rest);
    line.data[line.length] = '\n';
    (void)!write(fd, line.data, line.length + 1);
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
