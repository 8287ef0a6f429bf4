/* commands.h - the subcommands of the program, and their options.
 *
 * To add a command, write src/commands/cmd_NAME.c and add X(NAME) to SUBCOMMANDS below.  Parsing,
 * --help, the man page and shell completions follow from that; `make golden` updates the tests that
 * show them.  More text for --help may go into assets/help/NAME.txt.  This is a whole command:
 *
 *     #include "commands.h"
 *
 *     static const struct option_row options[] = {
 *         { "limit", "N", "at most so many events (default 10)", TAKES_NUMBER, .max = 1000 },
 *         FORMAT_OPTION("text", "json"),
 *         { 0 },
 *     };
 *
 *     static int head_main(const struct options *line) {
 *         struct writer out = { .out = stdout, .json = options_json(line) };
 *         uint64_t left = options_number(line, "limit", 10);
 *         struct trace_input *input = trace_input_open(line);
 *         if (trace_input_failed(input)) return trace_input_close(input);
 *         writer_begin(&out, NULL, '[');
 *         while (left-- > 0 && trace_input_next(input)) {
 *             writer_begin(&out, NULL, '{');
 *             writer_show(&out, "t_us", input->event.t_us, "%10s us  ");
 *             writer_show(&out, "event", event_name(input->event.kind), "%s\n");
 *             writer_end(&out);
 *         }
 *         writer_end(&out);
 *         return trace_input_close(input);
 *     }
 *
 *     const struct subcommand cmd_head = {
 *         .name = "head",
 *         .operands = "TRACE",
 *         .summary = "the first events of a trace",
 *         .options = { options },
 *         .main = head_main,
 *     };
 *
 * writer_show() states a number, bool or string once: its key in JSON (NULL in a list), and a
 * format for the text, in which %s is the value.  writer_text(&out, format, ...) is only for text.
 */
#pragma once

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

/* ==== Input: the events of the trace, or of the logs, that a command's operands name. */

struct trace_input {
    struct recording recording; /* its `header` describes the run */
    struct event event;         /* the current one; its `kind` is from 0 to EVENT_COUNT - 1 */
    struct history history;     /* what trace_input_keep_next() has read */
    enum err err;               /* the first error; a command may set one, too */
    struct err_info info;
};

/* There is one input at a time.  After an error it has no more events. */
struct trace_input *trace_input_open(const struct options *line);
/* Reads the next event into self->event.  False: there is none. */
bool trace_input_next(struct trace_input *self);
/* The same, and adds it to self->history. */
bool trace_input_keep_next(struct trace_input *self);
/* Was there an error so far?  A trace that is only cut short does not count. */
bool trace_input_failed(const struct trace_input *self);
/* Prints the error, if there was one, and returns the exit code. */
int trace_input_close(struct trace_input *self);

/* ==== Options.  A command reads them by their names: options_has(), options_text() and
 * options_number(line, name, default). */

/* What an option takes, and what options_number() then returns. */
enum option_type {
    TAKES_TEXT,       /* or nothing, if the row has no `argument` */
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

/* Rows that several commands have. */
/* clang-format off */
#define FORMAT_OPTION(...) \
    { "format", "FORMAT", NULL, TAKES_WORD, .words = WORD_LIST(__VA_ARGS__) }
#define FORCE_OPTION \
    { "force", "", .help = "overwrite files of any kind" }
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
    { "logs", "DIR", .help = "keep the logs of a real system's members there: A.log, B.log, ..." }
#define TRACE_OPTION \
    { "trace", "FILE", .help = "write the trace (JSON Lines; - = stdout, % = scenario)" }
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
