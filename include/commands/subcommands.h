/* The subcommands of the program, and their options.
 *
 * To add a command, write src/commands/cmd_NAME.c and add X(NAME) to SUBCOMMANDS below.  Parsing,
 * --help, the man page and shell completions follow from that; `make golden` updates the tests that
 * show them.  assets/help/NAME.txt has the sentence and the examples with which its --help
 * begins, and after a line of three dashes any notes for the end.  This is a whole command:
 *
 *     #include "commands/parse.h"
 *     #include "commands/subcommands.h"
 *     #include "commands/trace_input.h"
 *     #include "io/writer.h"
 *
 *     static const struct option_row head_options[] = {
 *         { "limit", "N", "at most so many events", TAKES_NUMBER, .max = 1000, .preset = "10" },
 *         FORMAT_OPTION("text", "json"),
 *         { 0 },
 *     };
 *
 *     static int head_main(const struct options *options) {
 *         struct writer out = { .out = stdout, .json = options_json(options) };
 *         uint64_t left = options_value(options, "limit").number;
 *         struct trace_input *input = trace_input_open(options);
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
 *         .options = { head_options },
 *         .main = head_main,
 *     };
 *
 * writer_show() states a number, bool or string once: its key in JSON (NULL in a list), and a
 * format for the text, in which %s is the value.  writer_text(&out, format, ...) is only for text.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "commands/option_row.h"
#include "commands/options.h"
#include "io/manual.h"
#include "scenario/setting.h"

/* In the order of `ringleader help`.  The first one is the default. */
#define SUBCOMMANDS(X)                                                                             \
    X(tui)                                                                                         \
    X(run)                                                                                         \
    X(test)                                                                                        \
    X(sweep)                                                                                       \
    X(compare)                                                                                     \
    X(check)                                                                                       \
    X(survey)                                                                                      \
    X(exec)                                                                                        \
    X(explain)                                                                                     \
    X(verify)                                                                                      \
    X(replay)                                                                                      \
    X(why)                                                                                         \
    X(export)                                                                                      \
    X(list)                                                                                        \
    X(new)                                                                                         \
    X(help)

struct subcommand {
    const char *name;
    const char *operands; /* "", "FILE", "[FILE]", "FILE..." or "[FILE...]": the count is checked */
    const char *summary;  /* one line */
    const struct option_row *options[4]; /* its own table, then shared ones */
    uint64_t settings;                   /* SETTING_BIT()s */
    bool takes_program;                  /* after `--` */
    bool needs_virtual_time;             /* so the program cannot be a real system */
    bool has_verdict;                    /* --help lists the exit codes */
    /* The nth fixed word that the operand can be; false after the last.  May be NULL. */
    bool (*operand_word)(int nth, const char **word, const char **help);
    /* Gives the settings that have another default in this command.  May be NULL. */
    void (*own_defaults)(struct settings *out);
    /* Prints more tables for --help.  May be NULL. */
    void (*more_help)(struct manual *out);
    /* Returns the exit code. */
    int (*main)(const struct options *options);
};

#define X(name) extern const struct subcommand cmd_##name;
SUBCOMMANDS(X)
#undef X

/* Ends with NULL. */
extern const struct subcommand *const subcommands[];
/* Returns the command of this name, or NULL. */
const struct subcommand *subcommand_find(const char *name);

/* All options of a command, in the order of --help.  Returns their number. */
int subcommand_options(const struct subcommand *self, const struct option_row *rows[OPTIONS_MAX]);
/* The option that "--name" or "-x" means, or NULL. */
const struct option_row *subcommand_option(const struct subcommand *self, const char *word);
/* Returns a "did you mean" hint for a misspelt operand, from the words that the command accepts.
 * Requires that it has some. */
const char *subcommand_suggest(const struct subcommand *self, const char *word);

/* Answers --help or --version, or runs the command.  Returns the exit code, which also tells
 * whether the output could be written. */
int subcommand_run(const struct options *options);
