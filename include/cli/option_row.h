/* Option definitions.  Each command has tables of struct option_row.  Commands read options by name
 * with options_has(), options_text() and options_value().  Only options_value() applies
 * default_value. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/topic.h"
#include "core/scenario/setting.h"
#include "report/option_needs.h"

/* The type of an option's argument, which selects the member of struct option_value. */
enum option_type {
    TAKES_TEXT,       /* a flag if `argument` is "" */
    TAKES_TEXTS,      /* repeatable; the values go to options.repeated */
    TAKES_NUMBER,     /* from min to max */
    TAKES_RANGE,      /* A..B or A, from min to max */
    TAKES_SHARD,      /* I/N */
    TAKES_SIZE,       /* WxH */
    TAKES_DURATION,   /* microseconds, at least min */
    TAKES_SPEED,      /* thousandths of real-time speed */
    TAKES_BYTES,      /* 512M or 4G, as bytes */
    TAKES_CHOICE,     /* one of `choices`, stored as its index */
    TAKES_CHOICES,    /* repeatable; one bit per choice */
    TAKES_PROPERTIES, /* repeatable; bit n is enum property n, and "all" sets bit PROPERTY_COUNT */
    TAKES_SETTINGS,   /* only for --set */
    TAKES_SETTING,    /* a run setting, whose row is generated; `min` holds its enum setting */
};

struct option_row {
    const char *name;     /* without the dashes; NULL ends a table */
    const char *argument; /* placeholder in --help, "" for a flag; shells complete FILE and DIR */
    const char *help;     /* NULL: --help lists the choices */
    enum option_type type;
    char letter;            /* short option, or 0 */
    bool is_setting;        /* given as `--set NAME=VALUE` */
    struct listing listing; /* in `list settings`; only for is_setting and TAKES_SETTING */
    uint64_t min, max;
    const char *const *choices; /* NULL-terminated */
    /* Alternative to `choices`: returns choice `i`, or NULL past the last choice. */
    const char *(*choice_at)(int i);
    const char
        *list_name; /* the `list` that shows the choices, if they are too many for an error */
    /* The default as it would be typed, or NULL.  It is appended to the help automatically, so
     * `help` must not repeat it. */
    const char *default_value;
    const char *program_default; /* the default when the nodes are node programs, or NULL */

    /* NEEDS() bits.  Using the option while any of them is unmet is a usage error. */
    unsigned needs;
    /* At least one of these options must also be given; may be NULL. */
    const char *const *requires_one_of;
    const char *conflicts_with; /* name of an option that must not be given too, or NULL */
    bool is_repeatable;         /* may be given several times; implied by the repeatable types */
};

#define WORD_LIST(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* The range of speeds, relative to real time. */
#define SPEED_MIN 0.01
#define SPEED_MAX 10

enum { JOBS_MAX = 256 };

/* Options shared by several commands. */
/* clang-format off */
#define FORCE_OPTION \
    { "force", "", "also overwrite files that ringleader did not write", \
      .requires_one_of = WORD_LIST("trace", "report", "record", "keep") }
#define QUIET_OPTION \
    { "quiet", "", "print only failures and the verdict", .letter = 'q', .needs = NEEDS(VERDICT) }
#define CLUSTER_JOBS_OPTION \
    { "jobs", "J", \
      "number of parallel runs (default: as many as fit)", \
      TAKES_NUMBER, 'j', .min = 1, .max = JOBS_MAX, .needs = NEEDS(PARALLEL) }
#define REQUIRE_OPTION \
    { "require", "P", \
      "exit with 3 unless property P (or `all`) was checked", \
      TAKES_PROPERTIES, .choice_at = property_choice, .needs = NEEDS(TRACES) }
#define SCENARIO_OPTION \
    { "scenario", "LINES", .help = "run an inline scenario: 'nodes 3; 2s kill leader'" }
#define REPORT_OPTION \
    { "report", "FILE", \
      "write a report with a timeline: FILE.html or FILE.md", \
      .needs = NEEDS(FILES), .is_repeatable = true }
#define RUN_OPTION \
    { "run", "ID", "select the cluster, if several are running", TAKES_NUMBER, .min = 1, \
      .max = INT32_MAX }
/* clang-format on */

/* Returns choice `i` of --require: "all", then each property name, then NULL. */
const char *property_choice(int i);

/* Run settings (setting.h) are also options.  This mask selects all that can be given as
 * options. */
#define ALL_SETTINGS (~(SETTING_BIT(NAME) | SETTING_BIT(PROGRAM)))

enum { OPTION_CHOICES_MAX = 64 }; /* TAKES_CHOICES has a bit for each */
static_assert((int)SETTING_CHOICES_MAX <= (int)OPTION_CHOICES_MAX, "a setting is an option, too");

/* Returns the row's prefix on the command line: "--" or "--set ". */
const char *option_row_prefix(const struct option_row *row);
/* Appends "-n, --nodes N" or "--set lease=DUR". */
void option_row_append_syntax(const struct option_row *row, struct text *out);
/* Returns choice `i` of `row`, or NULL past the last choice. */
const char *option_row_choice(const struct option_row *row, int i);
/* Stores the allowed values of an option or setting in `choices`, and returns their number. */
int option_row_get_choices(const struct option_row *row, const char *choices[OPTION_CHOICES_MAX]);
/* Appends the row's choices as "text, json or tap". */
void option_row_append_choices(const struct option_row *row, struct text *out);
