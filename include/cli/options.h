/* A parsed command line.  Options are looked up by long name; each command declares its own
 * (cli/subcommands.h).  An option that the command does not have counts as not given. */
#pragma once

#include <stdint.h>

#include "core/base/range.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "report/command_line.h"
#include "runtime/io/output.h"
#include "tui/tui_options.h"

enum { OPTIONS_MAX = 100, OPTIONS_REPEATED_MAX = 16 };

/* WxH */
struct option_size {
    uint64_t columns, rows;
};

struct option_value {
    const char *name; /* static storage */
    const char *text; /* as given, borrowed from argv; "" for a flag */

    /* The parsed value; enum option_type selects the member. */
    union {
        uint64_t number;           /* TAKES_NUMBER */
        struct number_range range; /* TAKES_RANGE */
        struct shard_number shard; /* TAKES_SHARD */
        struct option_size size;   /* TAKES_SIZE */
        int64_t duration_us;       /* TAKES_DURATION */
        uint64_t speed_permille;   /* TAKES_SPEED */
        uint64_t bytes;            /* TAKES_BYTES */
        uint64_t choice_index;     /* TAKES_CHOICE */
        uint64_t choice_bits;      /* TAKES_CHOICES and TAKES_PROPERTIES: one bit per value given */
    };
};

struct options {
    const char *command;      /* command name; "" for the dashboard */
    struct settings settings; /* the options that are run settings */
    int value_count;
    struct option_value values[OPTIONS_MAX]; /* all other options that were given */
    int repeated_count;
    const char *repeated[OPTIONS_REPEATED_MAX]; /* the values of the command's TAKES_TEXTS option */
    int given_count;
    /* All options and settings, in command-line order. */
    struct parsed_option given[PARSED_OPTIONS_MAX];
    int operand_count;
    char *const *operands;
    char *const *program; /* the arguments after `--`, or NULL */
};

/* Adds an option value, replacing any with the same name. */
void options_set(struct options *self, struct option_value value);
bool options_has(const struct options *self, const char *name);
/* Returns the value as it was typed, or NULL if the option was not given. */
const char *options_text(const struct options *self, const char *name);

/* These return the option's value, or `fallback` if the option was not given.  The option must have
 * the matching type.  Use options_value() for other types, or to apply the option's
 * default_value. */
uint64_t options_number(const struct options *self, const char *name, uint64_t fallback);
int64_t options_duration_us(const struct options *self, const char *name, int64_t fallback);
uint64_t options_choice_bits(const struct options *self, const char *name, uint64_t fallback);

/* Replaces the operands with a demo scenario: "leader-dies" if a program was given, otherwise
 * "demo". */
void options_choose_demo(struct options *self);
/* Returns true if the option was given with `value`. */
bool options_is(const struct options *self, const char *name, const char *value);

/* ---- conversions (the results borrow strings from the command line) ---- */

/* Returns the overwrite policy from --force, the operands, --keys and --trace. */
struct overwrite_policy options_overwrite_policy(const struct options *self);
struct tui_options options_tui(const struct options *self);
