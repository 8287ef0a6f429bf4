/* ringleader - watch a leader election, break it, and test how systems fail over.
 *
 * Entry point of the full build.  The program also re-executes itself to supervise a node of a real
 * system, and shells run it for completions.
 */
#include <string.h>

#include "cli/full/commands.h"
#include "cli/full/shell_completion.h"
#include "cli/start.h"
#include "cli/subcommands.h"
#include "cli/subjects.h"
#include "core/base/error.h"
#include "core/trace/subject.h"
#include "systems/node/member.h"

static const struct subject *const subjects[] = { FULL_SUBJECTS };

int main(int argc, char **argv) {
    subjects_register(subjects);
    command_set = full_commands;
    if (argc == 2 && strcmp(argv[1], MEMBER_ARGUMENT) == 0)
        member_main();
    if (!start_init_process())
        return EXIT_ENVIRONMENT;

    if (argc == 3 && strcmp(argv[1], COMPLETION_ARGUMENT) == 0)
        return (int)completion_print(argv[2]);

    return start_run_command(argc, argv);
}
