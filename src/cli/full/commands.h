/* The subcommands of the full build.
 *
 * To add a command, write src/cli/full/cmd_NAME.c and add X(NAME) to SUBCOMMANDS below.  Parsing,
 * --help, the man page and shell completions are generated from that; `make golden` updates their
 * tests.  assets/help/NAME.txt holds the introduction and examples of its --help.  A complete
 * example:
 *
 *     #include "cli/parse.h"
 *     #include "cli/subcommands.h"
 *     #include "runtime/io/print.h"
 *     #include "runtime/session/diagnostics.h"
 *     #include "runtime/session/trace_source.h"
 *
 *     static const struct option_row head_options[] = {
 *         { "limit", "N", "number of events", TAKES_NUMBER, .max = 1000, .default_value = "10" },
 *         {},
 *     };
 *
 *     static int head_main(const struct options *options) {
 *         struct trace_source trace;
 *         struct event event;
 *         struct err_info info = {};
 *         uint64_t left = options_value(options, "limit").number;
 *
 *         enum err err = trace_source_open(&trace, options->operands[0], &info);
 *         while (err == ERR_NONE && left-- > 0 &&
 *                trace_source_next(&trace, &event, &err, &info) == ENGINE_EVENT)
 *             print(stdout, "%s\n", event_name(&event));
 *
 *         trace_source_close(&trace);
 *         return diagnostics_report(err, &info);
 *     }
 *
 *     const struct subcommand cmd_head = {
 *         .name = "head",
 *         .operands = "TRACE",
 *         .operand_traits = OPERANDS_ONE | OPERANDS_REQUIRED | OPERANDS_FILES,
 *         .summary = "the first events of a trace",
 *         .options = { head_options },
 *         .main = head_main,
 *     };
 *
 * A command that has a verdict prints it through campaign/reporter.h.
 */
#pragma once

#include "cli/subcommands.h"

/* In the order of `ringleader help`.  The first one is the default. */
#define SUBCOMMANDS(X)                                                                             \
    X(dashboard)                                                                                   \
    X(run)                                                                                         \
    X(test)                                                                                        \
    X(survey)                                                                                      \
    X(with)                                                                                        \
    X(do)                                                                                          \
    X(exec)                                                                                        \
    X(explain)                                                                                     \
    X(course)                                                                                      \
    X(list)                                                                                        \
    X(new)                                                                                         \
    X(help)

#define X(name) extern const struct subcommand cmd_##name;
SUBCOMMANDS(X)
#undef X

extern const struct command_set full_commands;
