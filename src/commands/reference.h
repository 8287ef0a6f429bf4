/* commands/reference.h - what parsing, help, `list` and completions share. */
#pragma once

#include "base/text.h"
#include "commands/option_row.h"
#include "commands/subcommands.h"
#include "io/manual.h"
#include "run/options.h"
#include "scenario/setting.h"

enum { OPTION_WORDS_MAX = SETTING_WORDS_MAX };

/* All options of a command, in the order of --help.  Returns their number. */
int subcommand_options(const struct subcommand *self, const struct option_row *rows[OPTIONS_MAX]);
/* The one that "--name" or "-x" means, or NULL. */
const struct option_row *subcommand_option(const struct subcommand *self, const char *word);
/* The fixed words that an option takes.  Returns their number. */
int option_words(const struct option_row *row, const char *words[OPTION_WORDS_MAX]);
/* The same as "text, json or tap". */
void option_join_words(const struct option_row *row, struct text *out);
/* did_you_mean() among the command's operand words. */
const char *subcommand_suggest(const struct subcommand *self, const char *word);

/* `ringleader COMMAND --help`; with NULL, `ringleader --help`. */
void help_print(const struct subcommand *command);
/* The part of the man page that is made from our tables. */
void help_reference(struct manual *out);
void list_policies(struct manual *out);
void list_statements(struct manual *out);
void list_systems(struct manual *out);
