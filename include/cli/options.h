/* A parsed command line.  Options are looked up by their long name; each command declares its
 * own (cli/subcommands.h).  One that the command does not have counts as not given. */
#pragma once

#include <stdbool.h>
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

    /* What the text means, by the option's enum option_type. */
    union {
        uint64_t number;           /* TAKES_NUMBER */
        struct number_range range; /* TAKES_RANGE */
        struct shard_number shard; /* TAKES_SHARD */
        struct option_size size;   /* TAKES_SIZE */
        int64_t duration_us;       /* TAKES_DURATION */
        uint64_t speed_permille;   /* TAKES_SPEED */
        uint64_t bytes;            /* TAKES_BYTES */
        uint64_t choice_index;     /* TAKES_CHOICE */
        uint64_t choice_bits; /* TAKES_CHOICES TAKES_PROPERTIES: a bit for each that was given */
    };
};

struct options {
    const char *command;      /* its name; "" for the dashboard */
    struct settings settings; /* the options that are settings of a run */
    int value_count;
    struct option_value value[OPTIONS_MAX]; /* all other options that were given */
    int repeated_count;
    const char *repeated[OPTIONS_REPEATED_MAX]; /* each text of the command's repeatable option */
    int given_count;
    struct parsed_option given[PARSED_OPTIONS_MAX]; /* every option, settings too, in its order */
    int operand_count;
    char *const *operands;
    char *const *program; /* the words after `--`, also in the settings; NULL: none */
};

/* Adds the value, or replaces the one of its name. */
void options_set(struct options *self, struct option_value value);
/* Was the option with this long name given? */
bool options_has(const struct options *self, const char *name);
/* Returns the value as it was typed, or NULL if the option was not given. */
const char *options_text(const struct options *self, const char *name);

/* These return the value, or `fallback` if the option was not given.  Each must fit the option's
 * type.  For the other types, and for the preset of a row, there is options_value(). */
uint64_t options_number(const struct options *self, const char *name, uint64_t fallback);
int64_t options_us(const struct options *self, const char *name, int64_t fallback);
uint64_t options_choice_bits(const struct options *self, const char *name, uint64_t fallback);

/* Makes the built-in scenario that demonstrates these nodes the only operand. */
void options_choose_demo(struct options *self);
/* Was the option given with this value? */
bool options_is(const struct options *self, const char *name, const char *value);

/* ==== What the lower layers are told.  The results borrow from the command line. */

/* From --force, the operands, --keys and --trace. */
struct overwrite_policy options_overwrite_policy(const struct options *self);
/* From the operands and options of a command that draws the dashboard. */
struct tui_options options_tui(const struct options *self);
