/* Generates --help and the man page's reference from the command, option and setting tables. */
#pragma once

#include "cli/subcommands.h"
#include "runtime/io/manual.h"

/* Shows a command's --help on stdout.  Returns the exit code. */
int help_show(const struct subcommand *command);

/* Writes a command's --help. */
void help_print_command(struct manual *out, const struct subcommand *command);
/* Writes the output of `ringleader help`: an overview, the commands and the manual pages. */
void help_print_contents(struct manual *out);
/* Writes all commands, statements, keys and exit codes, as Markdown. */
void help_print_reference(struct manual *out);

/* Writes all settings with their defaults, grouped by what they apply to. */
void help_print_settings(struct manual *out);
/* Writes a row for each property. */
void help_print_properties(struct manual *out);
/* Writes a row for each rule that --break can disable. */
void help_print_rules(struct manual *out);
/* Writes a row for each statement of the scenario language. */
void help_print_statements(struct manual *out);
