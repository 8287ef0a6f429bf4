/* Generates --help and the man page's reference from the command, option and setting tables. */
#pragma once

#include "cli/subcommands.h"
#include "runtime/io/manual.h"

/* Shows a command's --help on stdout, through a pager if needed.  Returns the exit code. */
int help_show(const struct subcommand *command);

void help_print_command(struct manual *out, const struct subcommand *command);
/* Prints the output of `ringleader help`: an overview, the commands and the manual pages. */
void help_print_contents(struct manual *out);
/* Prints all commands, statements, keys and exit codes, as Markdown. */
void help_print_reference(struct manual *out);

void help_print_properties(struct manual *out);
/* Prints the rows of `survey`, grouped by subject.  Requires command_set.get_fault. */
void help_print_faults(struct manual *out);
/* Prints the election rules that --break can disable. */
void help_print_rules(struct manual *out);
