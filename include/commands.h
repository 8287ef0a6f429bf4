/* commands.h - the subcommands of the program, and their options.
 *
 * To add a command, write src/commands/cmd_NAME.c, which defines `cmd_NAME`, and add one line to
 * SUBCOMMANDS.  Parsing, --help, the man page and shell completions follow from that.  A command
 * reads its options with options_has() and its kin (run.h), and prints with a writer (io.h).
 * cmd_why.c is a model: recording_load() reads a whole trace, history_get() gives its events, and
 * a writer states each result once for text and JSON.
 */
#ifndef COMMANDS_H
#define COMMANDS_H

#include "run.h"

/* In the order of --help.  The first one is the default. */
#define SUBCOMMANDS(X)                                                                             \
    X(tui)                                                                                         \
    X(run)                                                                                         \
    X(sweep)                                                                                       \
    X(compare)                                                                                     \
    X(check)                                                                                       \
    X(grade)                                                                                       \
    X(survey)                                                                                      \
    X(exec)                                                                                        \
    X(outage)                                                                                      \
    X(verify)                                                                                      \
    X(replay)                                                                                      \
    X(snapshot)                                                                                    \
    X(why)                                                                                         \
    X(export)                                                                                      \
    X(list)                                                                                        \
    X(new)                                                                                         \
    X(help)

/* ==== Options */

/* What an option takes, and what options_number() then returns. */
enum option_type {
    TAKES_NOTHING,
    TAKES_TEXT,
    TAKES_TEXTS,      /* repeatable: see `repeated` in struct options */
    TAKES_NUMBER,     /* from min to max */
    TAKES_RANGE,      /* A..B or A, from min to max */
    TAKES_PART,       /* I/N */
    TAKES_SIZE,       /* WxH */
    TAKES_DURATION,   /* microseconds, at least min */
    TAKES_MOMENT,     /* a duration or a time of day: see options_moment() */
    TAKES_SPEED,      /* permille */
    TAKES_BYTES,      /* 512M or 4G, as bytes */
    TAKES_WORD,       /* one of `words`: its index */
    TAKES_WORDS,      /* repeatable: a bit for the index of each */
    TAKES_PROPERTIES, /* repeatable: a bit for each enum property; "all" is PROPERTY_COUNT */
    TAKES_SETTING,    /* only for parse.c: min is the enum setting */
};

struct option_row {
    const char *name;     /* without the dashes; NULL ends a table */
    const char *argument; /* as --help calls it, "" for a flag; shells complete FILE and DIR */
    const char *help;     /* NULL: --help lists the words */
    enum option_type type;
    char letter; /* of the short form; 0: there is none */
    uint64_t min, max;
    const char *const *words;   /* ends with NULL */
    const char *(*word)(int i); /* instead, for a list that is computed; NULL after the last */
};

#define WORD_LIST(...) ((const char *const[]){ __VA_ARGS__, NULL })

enum { JOBS_MAX = 256 };

/* Rows that several commands have. */
/* clang-format off */
#define FORMAT_OPTION(...) \
    { "format", "FORMAT", NULL, TAKES_WORD, .words = WORD_LIST(__VA_ARGS__) }
#define FORCE_OPTION \
    { "force", "", "overwrite files of any kind", .type = TAKES_NOTHING }
#define QUIET_OPTION \
    { "quiet", "", "only failures and the verdict", .letter = 'q' }
#define JOBS_OPTION \
    { "jobs", "J", "threads (default: one per core)", TAKES_NUMBER, 'j', .min = 1, .max = JOBS_MAX }
#define JUDGE_OPTION \
    { "judge", "P", "exit 3 if it was not judged: S1, L1, ... or all", TAKES_PROPERTIES, \
      .words = property_words }
#define SPEED_OPTION \
    { "speed", "X", "speed of the cluster's clock, 0.01 to 10", .type = TAKES_SPEED }
#define LOGS_OPTION \
    { "logs", "DIR", "keep the logs of a real system's members there: A.log, B.log, ...", \
      .type = TAKES_TEXT }
#define TRACE_OPTION \
    { "trace", "FILE", "write the trace (JSON Lines; - = stdout, % = scenario)", \
      .type = TAKES_TEXT }
#define AT_OPTION \
    { "at", "DUR", "the cluster time (default: the end); for logs also 22:03:11", \
      .type = TAKES_MOMENT }
/* clang-format on */
extern const char *const property_words[];

/* Tables that several commands have. */
extern const struct option_row log_options[];       /* all that recording_take() needs */
extern const struct option_row screen_options[];    /* size, colours, characters */
extern const struct option_row dashboard_options[]; /* `tui` and `replay` */

/* The settings of a run (scenario.h) are options, too.  A command names the ones that it takes. */
#define SETTING_BIT(symbol) (UINT32_C(1) << SETTING_##symbol)
#define ALL_SETTINGS (~(SETTING_BIT(NAME) | SETTING_BIT(PROGRAM)))

/* ==== Commands */

struct subcommand {
    const char *name;
    const char *operands; /* "", "FILE", "[FILE]", "FILE..." or "[FILE...]": the count is checked */
    const char *summary;  /* one line */
    const char *notes;    /* lines for --help, below the options; may be NULL */
    const struct option_row *options[4]; /* its own table, then shared ones */
    uint32_t settings;                   /* SETTING_BIT()s */
    bool takes_program;                  /* after `--` */
    bool needs_virtual_time;             /* so the program cannot be a real system */
    bool has_verdict;                    /* --help lists the exit codes */
    /* The nth fixed word that the operand can be; false after the last.  May be NULL. */
    bool (*operand_word)(int nth, const char **word, const char **help);
    /* Prints more tables for --help.  May be NULL. */
    void (*more_help)(struct manual *out);
    /* Returns the exit code. */
    int (*main)(const struct options *line);
};

#define X(name) extern const struct subcommand cmd_##name;
SUBCOMMANDS(X)
#undef X

/* Ends with NULL. */
extern const struct subcommand *const subcommands[];
/* NULL: there is none of this name. */
const struct subcommand *subcommand_find(const char *name);

/* Parses a command line; argv is permuted.  ERR_USAGE. */
enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info);
/* Answers --help or --version, or runs the command.  Returns the exit code. */
int subcommand_run(const struct options *line);

/* What else a shell may offer; it is the exit code. */
enum completion { COMPLETE_NOTHING, COMPLETE_FILES, COMPLETE_COMMANDS };
/* Prints what the last word of `line` can become, each with its help after a tab. */
enum completion completion_answer(const char *line);

#endif
