/* ringleader - watch a leader election, break it, and test how systems fail over.
 *
 * Sets up the process and runs one command; see commands/subcommands.h.
 */
#include <errno.h>
#include <fcntl.h>
#include <locale.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "commands/completion.h"
#include "commands/options.h"
#include "commands/parse.h"
#include "commands/subcommands.h"
#include "io/interrupt.h"
#include "io/version.h"
#include "program/launcher.h"
#include "run/programs.h"
#include "run/setup.h"
#include "systems/member.h"
#include "tui/tui_main.h"

/* Is called when an assertion has failed: restores the terminal, and prints `text` and how to
 * report the bug.  It is async-signal-safe. */
static void on_require_failed(const char *text) {
    static const char advice[] =
        "\nringleader " VERSION ": this is a bug; please report this and the line above together "
        "with the command line and the seed of the run (first line of its output or trace)\n";
    tui_restore_terminal();
    /* There is no remedy for a failed write(); the tests only use its result, as compilers
     * demand. */
    if (write(STDERR_FILENO, text, strlen(text)) < 0)
        return;
    if (write(STDERR_FILENO, advice, sizeof advice - 1) < 0)
        return;
}

/* Sets up the process, parses the command line and runs the command.  The program is also
 * started by itself, as the supervisor of a real system's member, and by shells for completions. */
int main(int argc, char **argv) {
    struct options options;
    struct err_info info = { "" };
    program_version = "ringleader " VERSION;

    if (argc == 2 && strcmp(argv[1], MEMBER_ARGUMENT) == 0)
        member_main();

    /* If 0, 1 or 2 is closed, a pipe would take its place, and our text would go to a node. */
    for (int fd = 0; fd <= 2; fd++) {
        if (fcntl(fd, F_GETFD) >= 0 || errno != EBADF)
            continue;
        if (open("/dev/null", fd == 0 ? O_RDONLY : O_WRONLY) != fd)
            return EXIT_ENVIRONMENT;
    }

    /* All our text is UTF-8, and its width must not depend on the user's locale. */
    if (setlocale(LC_CTYPE, "C.UTF-8") == NULL)
        (void)setlocale(LC_CTYPE, "");

    if (argc == 3 && strcmp(argv[1], COMPLETION_ARGUMENT) == 0)
        return (int)completion_answer(argv[2]);

    require_on_failure = on_require_failed;

    /* A closed pipe and a limit on file size are to be errors of write(). */
    const struct sigaction ignore = { .sa_handler = SIG_IGN };
    sigaction(SIGPIPE, &ignore, NULL);
    sigaction(SIGXFSZ, &ignore, NULL);

    const enum err err = options_parse(&options, argc, argv, &info);
    if (err != ERR_NONE)
        return exit_code_report(err, &info);

    const int code = subcommand_run(&options);
    /* The launcher starts the programs of all runs, and is closed only here. */
    launcher_close(&programs_launcher);
    /* After a signal that a command has noted, exit with 128 + its number, as shells do. */
    return signals_pending() != 0 ? EXIT_SIGNAL_BASE + signals_pending() : code;
}
