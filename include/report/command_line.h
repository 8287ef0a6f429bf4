/* What was typed, and the commands that repeat all or a part of it. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

struct settings;

enum { COMMAND_LINE_BYTES = 16384, PARSED_OPTIONS_MAX = 256, COMMAND_LINE_EDITS_MAX = 6 };

struct parsed_option {
    const char *name; /* the long one, as --help lists it; static storage */
    const char *text; /* borrowed from argv; "" for a flag */
    bool has_text;
    bool is_setting; /* it follows --set */
    unsigned needs;  /* see report/option_needs.h */
};

struct command_line {
    const char *command;
    const struct parsed_option *options;
    int option_count;
    char *const *operands;
    int operand_count;
    char *const *program; /* the words after `--`; NULL: none */
};

/* For example { .without = { "time" }, .with = { { "only", "kill" } } }. */
struct command_line_edits {
    const char *without[COMMAND_LINE_EDITS_MAX]; /* names of options */
    struct {
        const char *name, *text;
        bool is_setting;
    } with[COMMAND_LINE_EDITS_MAX]; /* each replaces the options of its name, unless that is NULL */
    unsigned unmet_needs;           /* options with one of these are left out */
    const char *operand;            /* in place of all; or NULL */
    const struct settings *options; /* are added as options; or NULL */
    const struct settings *program; /* their program, if the line has none; or NULL */
};

/* Writes the line for a shell, with every word quoted that needs it.  It leaves out --shard, and
 * the options that only say where the results go.  If it does not fit, *out is empty. */
void command_line_format(const struct command_line *self, const struct command_line_edits *edits,
                         struct text *out);
