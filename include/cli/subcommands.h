/* The subcommands of the program, and their options.  cli/full/commands.h says how to add one. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "core/scenario/setting.h"
#include "runtime/io/print.h"

struct subcommand {
    const char *name;     /* "" for the dashboard */
    const char *operands; /* "", "FILE", "[FILE]", "FILE..." or "[FILE...]": the count is checked */
    const char *summary;  /* one line */
    const struct option_row *options[4]; /* its own table, then shared ones */
    uint64_t settings;                   /* SETTING_BIT()s */
    struct {
        uint64_t settings;
        unsigned operands_help;
    } restricted;       /* those of its settings that have NEEDS() in this command */
    bool takes_program; /* after `--` */
    bool has_verdict;   /* --help lists the exit codes */
    /* What is missing without operands, and an example of them.  NULL: `operands` tells. */
    const char *operands_help, *example;
    /* The nth fixed word that the operand can be; false after the last.  May be NULL. */
    bool (*operand_choice)(int nth, const char **word, const char **help);
    /* Gives the settings that have another default in this command.  May be NULL. */
    void (*override_defaults)(struct settings *out);
    /* Returns the exit code. */
    int (*main)(const struct options *options);
};

/* Those of the short program, which `make run` builds. */
extern const struct subcommand cmd_dashboard, cmd_run, cmd_course, cmd_help;

/* What a program is made of.  Nothing else names the commands, so only these are linked. */
struct command_set {
    const struct subcommand *const *list;     /* begins with the dashboard, and ends with NULL */
    const struct executor *threads, *workers; /* NULL: runs are played in turn */
    const char *unknown_hint; /* what to do about a word that this program lacks, or NULL */
};

/* That of this program.  main() sets it before it parses a line. */
extern struct command_set command_set;

/* Returns the row by which the command line gives a setting of a run. */
const struct option_row *option_of_setting(enum setting setting);

/* Returns the command of this name, or NULL. */
const struct subcommand *subcommand_find(const char *name);

/* Returns how a line with this command begins: "ringleader run". */
struct line_text subcommand_invocation(const struct subcommand *self);

/* All options and settings of a command, in the order of --help.  Returns their number. */
int subcommand_options(const struct subcommand *self, const struct option_row *rows[OPTIONS_MAX]);
/* The option or setting of this name, or NULL. */
const struct option_row *subcommand_row(const struct subcommand *self, const char *name);
/* The option that "--name" or "-x" means, or NULL. */
const struct option_row *subcommand_option(const struct subcommand *self, const char *word);
/* Returns a "did you mean" hint for a misspelt operand, from the words that the command accepts.
 * Requires that it has some. */
struct line_text subcommand_suggest(const struct subcommand *self, const char *word);

/* Answers --help or --version, or runs the command.  Returns the exit code, which also tells
 * whether the output could be written. */
int subcommand_run(const struct options *options);
