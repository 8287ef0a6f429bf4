/* Subcommands and their options.  See cli/full/commands.h for how to add one. */
#pragma once

#include <stdint.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "core/scenario/setting.h"
#include "runtime/io/print.h"

enum operand_trait {
    OPERANDS_ONE = 1 << 0,       /* at most one */
    OPERANDS_MANY = 1 << 1,      /* any number */
    OPERANDS_REQUIRED = 1 << 2,  /* at least one */
    OPERANDS_FILES = 1 << 3,     /* the shell completes file names */
    OPERANDS_SCENARIOS = 1 << 4, /* an operand may name a scenario */
    OPERANDS_STDIN = 1 << 5,     /* the default is "-" if stdin has input */
    OPERANDS_TWO = 1 << 6,       /* at most two */
};

enum { EXIT_WRAPPER_FAILED = 125 }; /* as for timeout(1) and env(1) */

struct subcommand {
    const char *name;        /* "" for the dashboard */
    const char *operands;    /* as shown by --help, such as "[FILE...]" */
    unsigned operand_traits; /* enum operand_trait; 0 if the command takes no operands */
    const char *summary;     /* one line */
    const struct option_row *options[4]; /* the command's table, then shared tables */
    uint64_t settings;                   /* SETTING_BIT() mask of the accepted settings */
    /* Settings that this command accepts only if the NEEDS() bits in `needs` are met. */
    struct {
        uint64_t settings;
        unsigned needs;
    } restricted;
    bool takes_program; /* accepts a program after `--` */
    /* Runs the command after `--`, and exits with its code.  Its own errors, including those of the
     * command line, are EXIT_WRAPPER_FAILED. */
    bool wraps_command;
    bool has_verdict; /* --help lists the exit codes */
    /* Description and example of the operands, for the error message when they are missing.  If
     * operands_help is NULL, `operands` is shown. */
    const char *operands_help, *example;
    /* Gets the allowed operand value number `nth` (from 0) and its description.  Returns false past
     * the last value.  May be NULL. */
    bool (*operand_choice)(int nth, const char **word, const char **help);
    /* Likewise for the operand after `first`.  If NULL, operand_choice applies to all operands. */
    bool (*second_operand_choice)(const char *first, int nth, const char **word, const char **help);
    /* Sets the defaults that differ for this command.  May be NULL. */
    void (*override_defaults)(struct settings *out);
    /* Returns the exit code. */
    int (*main)(const struct options *options);
};

/* The commands of the minimal build (`make run`). */
extern const struct subcommand cmd_dashboard, cmd_run, cmd_do, cmd_course, cmd_help;

/* A row of `survey`.  The strings are static. */
struct fault_help {
    const char *name, *description;
    const char *subject; /* what has this row, such as "a real system" */
    bool is_numbered;    /* further rows are called NAME-2, NAME-3, ... */
};

/* The commands of one build.  The linker drops commands that are not listed. */
struct command_set {
    const struct subcommand *const *list;     /* the dashboard first; NULL-terminated */
    const struct executor *threads, *workers; /* for parallel runs; NULL if runs are sequential */
    const char *unknown_hint; /* advice for a name that is missing from this build, or NULL */
    /* Gets row `nth`, or returns false past the last.  NULL in a build without `survey`. */
    bool (*get_fault)(int nth, struct fault_help *out);
};

/* The commands of this build.  main() sets it before parsing. */
extern struct command_set command_set;

const struct option_row *option_of_setting(enum setting setting);

/* Returns the command called `name`, or NULL. */
const struct subcommand *subcommand_find(const char *name);

/* Returns the command as it is typed, such as "ringleader run". */
struct line_text subcommand_invocation(const struct subcommand *self);

/* Stores the command's options and settings in `rows`, in --help order.  Returns their number. */
int subcommand_get_options(const struct subcommand *self,
                           const struct option_row *rows[OPTIONS_MAX]);
/* Returns the option or setting called `name`, or NULL. */
const struct option_row *subcommand_find_row(const struct subcommand *self, const char *name);
/* Returns the option for a `word` such as "--name" or "-x", or NULL. */
const struct option_row *subcommand_find_option(const struct subcommand *self, const char *word);
/* Returns a "did you mean" hint for a misspelt operand.  The command must have operand_choice. */
struct line_text subcommand_suggest(const struct subcommand *self, const char *word);

/* Handles --help or --version, or runs the command.  Returns the exit code, which also reflects
 * output errors. */
int subcommand_run(const struct options *options);
