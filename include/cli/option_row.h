/* Options.  A command reads them by their names: options_has(), options_text() and
 * options_value(), which knows their defaults. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "report/option_needs.h"

/* What an option takes, and what its struct option_value then holds. */
enum option_type {
    TAKES_TEXT,       /* or nothing, if the row has no `argument` */
    TAKES_TEXTS,      /* repeatable: see `repeated` in struct options */
    TAKES_NUMBER,     /* from min to max */
    TAKES_RANGE,      /* A..B or A, from min to max */
    TAKES_SHARD,      /* I/N */
    TAKES_SIZE,       /* WxH */
    TAKES_DURATION,   /* microseconds, at least min */
    TAKES_SPEED,      /* permille */
    TAKES_BYTES,      /* 512M or 4G, as bytes */
    TAKES_CHOICE,     /* one of `choices`: its index */
    TAKES_CHOICES,    /* repeatable: a bit for the index of each */
    TAKES_PROPERTIES, /* repeatable: a bit for each enum property; "all" is PROPERTY_COUNT */
    TAKES_SETTINGS,   /* only for --set */
    TAKES_SETTING,    /* only for parse.c: min is the enum setting */
};

struct option_row {
    const char *name;     /* without the dashes; NULL ends a table */
    const char *argument; /* as --help calls it, "" for a flag; shells complete FILE and DIR */
    const char *help;     /* NULL: --help lists the words */
    enum option_type type;
    char letter;     /* of the short form; 0: there is none */
    bool is_setting; /* it is rare: `--set NAME=VALUE` gives it, and `list settings` lists it */
    uint64_t min, max;
    const char *const *choices;      /* ends with NULL */
    const char *(*choice_at)(int i); /* instead, for a list that is computed; NULL after the last */
    /* The default as it would be typed, or NULL.  Help prints it and options_value() reads it, so
     * `help` never names it. */
    const char *default_value;
    const char *program_default; /* instead, where the nodes are programs; or NULL */

    /* When it takes effect.  In any other case it is a usage error. */
    unsigned needs;                     /* NEEDS() bits, all of which must be met */
    const char *const *requires_one_of; /* options of which one must be given, too; or NULL */
    const char *conflicts_with;         /* an option that must not be given; or NULL */
    bool is_repeatable;                 /* each value counts; the repeatable types imply this */
};

#define WORD_LIST(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* From a hundredth of real time to ten times it: the range of the dashboard's speeds. */
#define SPEED_MIN 0.01
#define SPEED_MAX 10

enum { JOBS_MAX = 256 };

/* Rows that several commands have. */
/* clang-format off */
#define FORCE_OPTION \
    { "force", "", "overwrite existing files of any kind", \
      .requires_one_of = WORD_LIST("trace", "report", "record", "keep") }
#define QUIET_OPTION \
    { "quiet", "", "print only failures and the verdict", .letter = 'q', .needs = NEEDS(VERDICT) }
#define CLUSTER_JOBS_OPTION \
    { "jobs", "J", \
      "runs side by side (default: what fits on the machine)", \
      TAKES_NUMBER, 'j', .min = 1, .max = JOBS_MAX, .needs = NEEDS(PARALLEL) }
#define REQUIRE_OPTION \
    { "require", "P", \
      "exit with 3 unless this property, or `all`, was checked", \
      TAKES_PROPERTIES, .choice_at = property_choice, .needs = NEEDS(TRACES) }
#define SPEED_OPTION \
    { "speed", "X", \
      "speed of the cluster's clock, " STRINGIFY(SPEED_MIN) " to " STRINGIFY(SPEED_MAX), \
      TAKES_SPEED, .needs = NEEDS(SIMULATED) | NEEDS(THREADS) }
#define SCENARIO_OPTION \
    { "scenario", "LINES", .help = "play these lines: 'nodes 3; 2s kill leader'" }
#define REPORT_OPTION \
    { "report", "FILE", \
      "write a report with a timeline: FILE.html or FILE.md", \
      .needs = NEEDS(FILES), .is_repeatable = true }
/* clang-format on */

/* Returns "all", then the name of each property, and then NULL. */
const char *property_choice(int i);

/* The settings of a run (setting.h) are options, too.  A command names the ones that it takes. */
#define ALL_SETTINGS (~(SETTING_BIT(NAME) | SETTING_BIT(PROGRAM)))

enum { OPTION_CHOICES_MAX = 64 }; /* TAKES_CHOICES has a bit for each */
_Static_assert((int)SETTING_CHOICES_MAX <= (int)OPTION_CHOICES_MAX, "a setting is an option, too");

/* Returns what stands before the row's name on the command line: "--" or "--set ". */
const char *option_row_prefix(const struct option_row *row);
/* The i-th of the row's own `choices`; NULL after the last, and if it has none. */
const char *option_row_choice(const struct option_row *row, int i);
/* The fixed words that an option takes, also if it is a setting.  Returns their number. */
int option_row_choices(const struct option_row *row, const char *choices[OPTION_CHOICES_MAX]);
/* The row's own words as "text, json or tap". */
void option_row_join_choices(const struct option_row *row, struct text *out);
