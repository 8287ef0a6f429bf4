/* What was typed, and the commands that repeat all or a part of it. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

struct settings;

enum { COMMAND_LINE_BYTES = 16384, OPTIONS_GIVEN_MAX = 256, LINE_CHANGES_MAX = 6 };

struct option_given {
    const char *name; /* the long one, as --help lists it; static storage */
    const char *text; /* borrowed from argv; "" for a flag */
    bool has_text;
    bool is_setting; /* it follows --set */
    unsigned needs;  /* see report/option_needs.h */
};

struct command_line {
    const char *command;
    const struct option_given *given;
    int given_count;
    char *const *operands;
    int operand_count;
    char *const *program; /* the words after `--`; NULL: none */
};

/* For example { .without = { "time" }, .with = { { "only", "kill" } } }. */
struct line_changes {
    const char *without[LINE_CHANGES_MAX]; /* names of options */
    struct {
        const char *name, *text;
        bool is_setting;
    } with[LINE_CHANGES_MAX];       /* each replaces the options of its name, unless that is NULL */
    unsigned unmet_needs;           /* options with one of these are left out */
    const char *operand;            /* in place of all; or NULL */
    const struct settings *options; /* are added as options; or NULL */
    const struct settings *program; /* their program, if the line has none; or NULL */
};

/* Writes the line for a shell, with every word quoted that needs it.  It leaves out --shard, and
 * the options that only say where the results go.  If it does not fit, *out is empty. */
void command_line_repeat(const struct command_line *self, const struct line_changes *changes,
                         struct text *out);
