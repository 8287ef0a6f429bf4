/* Subcommands and their options.  See cli/full/commands.h for how to add one. */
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
    const struct option_row *options[4]; /* the command's table, then shared tables */
    uint64_t settings;                   /* SETTING_BIT()s */
    struct {
        uint64_t settings;
        unsigned needs;
    } restricted;       /* settings that this command accepts only if `operands_help` is met */
    bool takes_program; /* after `--` */
    bool has_verdict;   /* --help lists the exit codes */
    /* Description and example of the operands, for the error when they are missing.  NULL: use
     * `operands`. */
    const char *operands_help, *example;
    /* Gets allowed operand value `nth`; returns false past the last.  May be NULL. */
    bool (*operand_choice)(int nth, const char **word, const char **help);
    /* Sets the defaults that differ for this command.  May be NULL. */
    void (*override_defaults)(struct settings *out);
    /* Returns the exit code. */
    int (*main)(const struct options *options);
};

/* The commands of the minimal build (`make run`). */
extern const struct subcommand cmd_dashboard, cmd_run, cmd_course, cmd_help;

/* The commands of one build.  Nothing else refers to the commands, so only these are linked. */
struct command_set {
    const struct subcommand *const *list;     /* the dashboard first; NULL-terminated */
    const struct executor *threads, *workers; /* NULL: runs are sequential */
    const char *unknown_hint; /* advice for a name that this build does not know, or NULL */
};

/* The commands of this build.  main() sets it before parsing. */
extern struct command_set command_set;

/* Returns the option row for a run setting. */
const struct option_row *option_of_setting(enum setting setting);

/* Returns the command of this name, or NULL. */
const struct subcommand *subcommand_find(const char *name);

/* Returns the command as it is typed, such as "ringleader run". */
struct line_text subcommand_invocation(const struct subcommand *self);

/* Stores the command's options and settings in `rows`, in --help order.  Returns their number. */
int subcommand_get_options(const struct subcommand *self,
                           const struct option_row *rows[OPTIONS_MAX]);
/* Returns the option or setting called `name`, or NULL. */
const struct option_row *subcommand_find_row(const struct subcommand *self, const char *name);
/* Returns the option for "--name" or "-x", or NULL. */
const struct option_row *subcommand_find_option(const struct subcommand *self, const char *word);
/* Returns a "did you mean" hint for a misspelt operand.  The command must have operand_choice. */
struct line_text subcommand_suggest(const struct subcommand *self, const char *word);

/* Handles --help or --version, or runs the command.  Returns the exit code, which also reflects
 * output errors. */
int subcommand_run(const struct options *options);
