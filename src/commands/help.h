/* Help that is made from our tables: --help, and the reference in the man page. */
#pragma once

#include "commands/subcommands.h"
#include "io/manual.h"

/* Prints `ringleader COMMAND --help` on stdout; with NULL, `ringleader --help`. */
void help_print(const struct subcommand *command);
/* All commands, statements, keys and exit codes, as Markdown. */
void help_reference(struct manual *out);
/* A row for each quorum policy. */
void help_policies(struct manual *out);
/* A row for each setting and each statement of the scenario language. */
void help_statements(struct manual *out);
