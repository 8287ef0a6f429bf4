/* Sets up the process and runs one command.  Only this file knows the version. */
#include "cli/start.h"

#include <errno.h>
#include <fcntl.h>
#include <locale.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output_file.h"
#include "runtime/io/version.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/known_secrets.h"
#include "runtime/session/programs.h"
#include "runtime/threads/memory.h"
#include "tui/tui_main.h"

/* Runs before a fatal error ends the process.  Async-signal-safe. */
static void clean_up(void) {
    output_file_abandon();
    tui_restore_terminal();
}

/* Assertion handler: cleans up, then prints `text` and how to report the bug.
 * Async-signal-safe. */
static void on_require_failed(const char *text) {
    static const char advice[] =
        "\nringleader " VERSION ": this is a bug; please report this and the line above together "
        "with the command line and the seed of the run (first line of its output or trace)\n";
    clean_up();
    (void)!write(STDERR_FILENO, text, strlen(text));
    (void)!write(STDERR_FILENO, advice, sizeof advice - 1);
}

bool start_init_process(void) {
    program_version = "ringleader " VERSION;

    /* If fd 0, 1 or 2 were closed, a pipe would reuse it and our output would go to a node. */
    for (int fd = 0; fd <= 2; fd++) {
        if (fcntl(fd, F_GETFD) >= 0 || errno != EBADF)
            continue;
        if (open("/dev/null", fd == 0 ? O_RDONLY : O_WRONLY) != fd)
            return false;
    }

    /* All our text is UTF-8, and its width must not depend on the user's locale. */
    if (setlocale(LC_CTYPE, "C.UTF-8") == NULL)
        (void)setlocale(LC_CTYPE, "");

    return true;
}

int start_run_command(int argc, char **argv) {
    struct options options;
    struct err_info info = {};
    require_on_failure = on_require_failed;
    memory_set_terminal_restorer(clean_up);

    /* Make write() fail on a closed pipe or the file size limit, instead of raising a signal. */
    const struct sigaction ignore = { .sa_handler = SIG_IGN };
    sigaction(SIGPIPE, &ignore, NULL);
    sigaction(SIGXFSZ, &ignore, NULL);

    if (!known_secrets_add_environment() || !known_secrets_add_arguments(argv + 1))
        return diagnostics_report(err_describe(&info, ERR_USAGE, KNOWN_SECRETS_EXCEEDED), &info);

    const enum err err = options_parse(&options, argc, argv, &info);
    if (err != ERR_NONE) {
        const int code = diagnostics_report(err, &info);
        return subcommand_find(options.command)->wraps_command ? EXIT_WRAPPER_FAILED : code;
    }

    const int code = subcommand_run(&options);
    /* The launcher is shared by all runs, so it is closed only here. */
    programs_close();
    /* After a caught signal, exit with 128 + its number, as shells do. */
    return signals_pending() != 0 ? EXIT_SIGNAL_BASE + signals_pending() : code;
}
