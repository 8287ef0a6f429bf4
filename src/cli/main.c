/* The short program, which `make run` builds: the dashboard and the course, node programs, replays
 * and headless scenarios.  The full program begins in cli/full/main.c. */
#include <stddef.h>

#include "cli/parse.h"
#include "cli/start.h"
#include "cli/subcommands.h"
#include "cli/subjects.h"
#include "core/base/error.h"
#include "core/trace/subject.h"
#include "runtime/session/setup.h"

static const struct subcommand *const commands[] = { &cmd_tui, &cmd_run, &cmd_replay, &cmd_help,
                                                     NULL };

static const struct subject *const subjects[] = { SHORT_SUBJECTS };

int main(int argc, char **argv) {
    subjects_use(subjects);
    command_set.list = commands;
    if (!start_process())
        return EXIT_ENVIRONMENT;

    const int code = argc > 1 && !options_may_begin_with(argv[1])
                         ? setup_refuse("there is no `%.60s` here", argv[1])
                         : start_command(argc, argv);

    /* Whatever is unknown here may be a command, an option or a name of the whole program. */
    if (code == EXIT_USAGE)
        return setup_refuse("this is only the dashboard; for other commands and for real systems, "
                            "run `make`");

    return code;
}
