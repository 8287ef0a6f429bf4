/* Makes the table of all commands. */
#include "cli/full/commands.h"

#include <stddef.h>

#include "cli/full/side_by_side.h"

#define X(name) &cmd_##name,
static const struct subcommand *const list[] = { SUBCOMMANDS(X) NULL };
#undef X

const struct command_set full_commands = { list, &side_by_side_player };
