/* `replay`: a trace, in the dashboard or as text. */
#include <stdio.h>

#include "cli/narrator.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "cli/trace_input.h"
#include "core/base/error.h"
#include "core/trace/event.h"
#include "runtime/session/programs.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

static const struct option_row replay_options[] = {
    { "at", "DUR", "begin at this cluster time", .type = TAKES_DURATION },
    { "headless", "", .help = "print the trace instead of opening the dashboard" },
    { 0 },
};

/* Prints every event of the trace as a line, for --headless, and returns the exit code.
 * A trace that was cut short is inconclusive, unless it has shown an unexpected violation. */
static int print_events(const struct options *options) {
    struct trace_input input;
    trace_input_open(&input, options);
    struct narrator narrator;
    bool violated = false;
    if (trace_input_failed(&input))
        return trace_input_close(&input);

    narrator_begin(&narrator, stdout, NARRATE_VERBOSE, &input.source.header);
    while (trace_input_next(&input)) {
        narrator_event(&narrator, &input.event);
        violated |= input.event.kind == EVENT_VIOLATION && !input.event.expected;
    }

    const int code = trace_input_close(&input);
    return code == EXIT_INCONCLUSIVE && violated ? EXIT_VIOLATED : code;
}

/* Opens the trace in the dashboard, or prints it.  A program after `--` is started in
 * place of the one that the trace names, which is not trusted.  Returns the exit code. */
static int replay_main(const struct options *options) {
    programs_instead(options->settings.programs.command);
    if (options_has(options, "headless"))
        return print_events(options);

    const struct tui_options asked = options_tui(options);
    return tui_main(&asked);
}

const struct subcommand cmd_replay = {
    .name = "replay",
    .operands = "TRACE",
    .summary = "show a trace in the dashboard, or print its events",
    .options = { replay_options, dashboard_options, screen_options },
    .takes_program = true,
    .main = replay_main,
};
