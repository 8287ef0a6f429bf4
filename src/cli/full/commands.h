/* The commands of the full program.
 *
 * To add a command, write src/cli/full/cmd_NAME.c and add X(NAME) to SUBCOMMANDS below.  Parsing,
 * --help, the man page and shell completions follow from that; `make golden` updates the tests that
 * show them.  assets/help/NAME.txt has the sentence and the examples with which its --help
 * begins, and after a line of three dashes any notes for the end.  This is a whole command:
 *
 *     #include "cli/parse.h"
 *     #include "cli/subcommands.h"
 *     #include "cli/trace_input.h"
 *     #include "runtime/io/writer.h"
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
 *         struct trace_input input;
 *         trace_input_open(&input, options);
 *         if (trace_input_failed(&input)) return trace_input_close(&input);
 *         writer_begin(&out, NULL, '[');
 *         while (left-- > 0 && trace_input_next(&input)) {
 *             writer_begin(&out, NULL, '{');
 *             writer_show(&out, "t_us", input.event.t_us, "%10s us  ");
 *             writer_show(&out, "event", event_name(&input.event), "%s\n");
 *             writer_end(&out);
 *         }
 *         writer_end(&out);
 *         return trace_input_close(&input);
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

#include "cli/subcommands.h"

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

#define X(name) extern const struct subcommand cmd_##name;
SUBCOMMANDS(X)
#undef X

extern const struct command_set full_commands;
