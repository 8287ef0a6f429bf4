/* Pager support.  On a terminal the text is buffered to see whether it needs a pager; otherwise it
 * goes straight to stdout. */
#include "cli/pager.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/programs.h"
#include "runtime/threads/memory.h"

enum {
    COLUMNS_MIN = 30,
    COLUMNS_MAX = 110,     /* longer lines are hard to read */
    SHELL_CANNOT_RUN = 126 /* 126 and 127: the shell could not start the command */
};

/* Returns the size of the terminal on stdout, or 80x24 if it has none. */
static struct winsize screen_size(void) {
    struct winsize size;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0 || size.ws_row == 0)
        return (struct winsize){ .ws_col = 80, .ws_row = 24 };
    return size;
}

/* Returns the maximum line width.  The last column is unused, because some terminals wrap when it
 * is written. */
static int line_columns(void) {
    const char *env_columns = getenv("COLUMNS");
    uint64_t columns = 0;
    if (env_columns == NULL || !text_parse_uint(env_columns, strlen(env_columns), &columns) ||
        columns == 0)
        columns = screen_size().ws_col;

    if (columns > COLUMNS_MAX)
        return COLUMNS_MAX;
    return columns > COLUMNS_MIN ? (int)columns - 1 : COLUMNS_MIN;
}

void pager_open(struct pager *self) {
    *self = (struct pager){ .manual = { .line_width = line_columns() } };
    self->manual.out = isatty(STDOUT_FILENO) ? memory_stream_open(&self->page) : stdout;
}

/* Returns the pager's shell command, or NULL if paging is disabled or no pager is installed. */
static const char *pager_command(void) {
    const char *chosen = getenv("PAGER"), *terminal = getenv("TERM");
    if (chosen != NULL)
        return chosen[0] != '\0' ? chosen : NULL;
    if (terminal == NULL || text_equal(terminal, "dumb"))
        return NULL;

    if (programs_is_on_path("less"))
        return "less";
    return programs_is_on_path("more") ? "more" : NULL;
}

/* Starts a shell command that reads from `input`, with the signals that we ignore restored.
 * Returns its process id, or -1. */
static pid_t start_pager(const char *command, int input) {
    char shell[] = "sh", option[] = "-c", *line = xstrdup(command);
    char *const argv[] = { shell, option, line, NULL };

    sigset_t ignored;
    sigemptyset(&ignored);
    sigaddset(&ignored, SIGPIPE);
    sigaddset(&ignored, SIGINT);
    sigaddset(&ignored, SIGQUIT);

    posix_spawnattr_t attributes;
    posix_spawn_file_actions_t actions;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigdefault(&attributes, &ignored);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
    posix_spawn_file_actions_init(&actions);

    pid_t pid;
    if (posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO) != 0 ||
        posix_spawn(&pid, "/bin/sh", &actions, &attributes, argv, environ) != 0)
        pid = -1;

    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    free(line);
    return pid;
}

/* Pipes the text to a pager and waits for it.  Returns false if the pager could not be started. */
static bool run_pager(const struct pager *self, const char *command) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return false;

    /* Leave Ctrl-C to the pager.  If this process exited, the shell would prompt while the pager
     * runs. */
    const struct sigaction ignore = { .sa_handler = SIG_IGN };
    struct sigaction on_interrupt, on_quit;
    sigaction(SIGINT, &ignore, &on_interrupt);
    sigaction(SIGQUIT, &ignore, &on_quit);
    const pid_t pid = start_pager(command, ends[0]);
    close(ends[0]);

    /* A write error only means that the user quit early. */
    for (size_t done = 0; pid > 0 && done < self->page.bytes;) {
        const ssize_t written = write(ends[1], self->page.text + done, self->page.bytes - done);
        if (written < 0 && errno != EINTR)
            break;
        if (written > 0)
            done += (size_t)written;
    }

    close(ends[1]);
    int status = 0;
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;

    sigaction(SIGINT, &on_interrupt, NULL);
    sigaction(SIGQUIT, &on_quit, NULL);
    const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 0;
    return pid > 0 && code != SHELL_CANNOT_RUN && code != SHELL_CANNOT_RUN + 1;
}

void pager_close(struct pager *self) {
    if (self->manual.out == stdout)
        return;

    char *text = memory_stream_close(&self->page);
    int lines = 0;
    for (size_t i = 0; i < self->page.bytes; i++)
        lines += text[i] == '\n';

    /* The shell's prompt needs a row, too. */
    const char *command = lines >= screen_size().ws_row ? pager_command() : NULL;
    if (command == NULL || !run_pager(self, command))
        print_lines(stdout, text);

    free(text);
}
