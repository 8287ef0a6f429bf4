/* Records the user's command line, and formats variants of it that reproduce a run. */
#pragma once

#include "core/base/text.h"

struct settings;

enum { COMMAND_LINE_BYTES = 16384, PARSED_OPTIONS_MAX = 256, COMMAND_LINE_EDITS_MAX = 6 };

struct parsed_option {
    const char *name;  /* the long name, as in --help; static */
    const char *value; /* borrowed from argv; "" for a flag */
    bool has_value;
    bool is_setting; /* passed through --set */
    unsigned needs;  /* bit mask of enum option_need */
};

struct command_line {
    const char *subcommand;
    const struct parsed_option *options;
    int option_count;
    char *const *operands;
    int operand_count;
    char *const *program; /* the arguments after `--`, or NULL */
};

/* Changes to a command line, for example { .without = { "time" }, .with = { { "only", "kill" } }
 * }. */
struct command_line_edits {
    const char *without[COMMAND_LINE_EDITS_MAX]; /* names of options to remove */
    struct {
        const char *name, *text;
        bool is_setting;
        /* Options to add, each replacing those of the same name.  Entries with a NULL name are
         * ignored. */
    } with[COMMAND_LINE_EDITS_MAX];
    /* Bit mask of enum option_need; options with one of these needs are removed. */
    unsigned unmet_needs;
    const char *operand;            /* replaces all operands; may be NULL */
    const struct settings *options; /* settings to add as options; may be NULL */
    const struct settings *program; /* supplies the program if the line has none; may be NULL */
};

/* Returns true for --shard and the options that only control output. */
bool command_line_always_omits(const char *name);
/* Appends the edited command line, quoted for a shell, without the options that are always
 * omitted.  If the line does not fit, *out is left empty. */
void command_line_format(const struct command_line *self, const struct command_line_edits *edits,
                         struct text *out);
