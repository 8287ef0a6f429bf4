/* Help that is made from our tables: --help, and the reference in the man page. */
#pragma once

#include "cli/subcommands.h"
#include "runtime/io/manual.h"

/* Shows a command's --help on stdout.  Returns the exit code. */
int help_show(const struct subcommand *command);

/* Writes a command's --help. */
void help_command(struct manual *out, const struct subcommand *command);
/* Writes `ringleader help`: how to find help, all commands, and the pages of the manual. */
void help_contents(struct manual *out);
/* Writes all commands, statements, keys and exit codes, as Markdown. */
void help_reference(struct manual *out);

/* Writes all settings with their defaults, under headings that say for whom they are. */
void help_settings(struct manual *out);
/* Writes a row for each property. */
void help_properties(struct manual *out);
/* Writes a row for each rule that --break can break. */
void help_rules(struct manual *out);
/* Writes a row for each statement of the scenario language. */
void help_statements(struct manual *out);
