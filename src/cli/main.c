/* The short program, which `make run` builds: the dashboard and the course, node programs, replays
 * and headless scenarios.  The full program begins in cli/full/main.c. */
#include <stddef.h>

#include "base/error.h"
#include "cli/parse.h"
#include "cli/start.h"
#include "cli/subcommands.h"
#include "run/setup.h"

static const struct subcommand *const commands[] = { &cmd_tui, &cmd_run, &cmd_replay, &cmd_help,
                                                     NULL };

int main(int argc, char **argv) {
    command_set.list = commands;
    if (!start_process())
        return EXIT_ENVIRONMENT;

    if (argc > 1 && !options_may_begin_with(argv[1]))
        return setup_refuse("this is only the dashboard, which has no `%.60s`; run `make` to build "
                            "all commands and real systems",
                            argv[1]);

    return start_command(argc, argv);
}
