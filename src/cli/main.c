/* Entry point of the minimal build (`make run`): the dashboard, the course, node programs, replays
 * and headless scenarios.  The full build starts in cli/full/main.c. */
#include <stddef.h>

#include "cli/start.h"
#include "cli/subcommands.h"
#include "cli/subjects.h"
#include "core/base/error.h"
#include "core/trace/subject.h"

static const struct subcommand *const commands[] = { &cmd_dashboard, &cmd_run,  &cmd_do,
                                                     &cmd_course,    &cmd_help, NULL };

static const struct subject *const subjects[] = { MINIMAL_SUBJECTS };

int main(int argc, char **argv) {
    subjects_register(subjects);
    command_set.list = commands;
    command_set.unknown_hint = "for the other commands and for real systems, run `make`";
    if (!start_init_process())
        return EXIT_ENVIRONMENT;

    return start_run_command(argc, argv);
}
