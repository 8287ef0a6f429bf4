/* `replay`: a trace or logs, in the dashboard or as text. */
#include <stdio.h>

#include "base/error.h"
#include "commands/narrator.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "commands/trace_input.h"
#include "run/programs.h"
#include "run/setup.h"
#include "trace/event.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

static const struct option_row replay_options[] = {
    { "at", "DUR", "begin at this cluster time; for logs also 22:03:11", .type = TAKES_MOMENT },
    { "follow", "", "follow live logs: each LOG is a growing file, or a command that prints one",
      .letter = 'f' },
    { "headless", "", .help = "print the trace instead of opening the dashboard" },
    { 0 },
};

/* Prints every event of the trace or logs as a line, for --headless, and returns the exit code.
 * A trace that was cut short is inconclusive, unless it has shown an unexpected violation. */
static int print_events(const struct options *options) {
    struct trace_input *input = trace_input_open(options);
    struct narrator narrator;
    bool violated = false;
    /* trace_input_open() never returns NULL; it keeps an error in the input. */
    if (trace_input_failed(input))
        return trace_input_close(input);

    narrator_begin(&narrator, stdout, NARRATE_VERBOSE, &input->source.header);
    while (trace_input_next(input)) {
        narrator_event(&narrator, &input->event);
        violated |= input->event.kind == EVENT_VIOLATION && !input->event.expected;
    }

    const int code = trace_input_close(input);
    return code == EXIT_INCONCLUSIVE && violated ? EXIT_VIOLATED : code;
}

/* Refuses what does not go with --follow.  Returns an exit code. */
static int check_follow(const struct options *options) {
    if (options_has(options, "headless"))
        return setup_refuse(
            "--follow needs the dashboard: later lines may change what earlier ones "
            "meant, and --headless cannot take back what it has printed");
    if (options_has(options, "at"))
        return setup_refuse("--follow starts in the present and cannot be used with --at");

    return EXIT_HOLDS;
}

/* Opens the trace or logs in the dashboard, or prints them.  A program after `--` is started in
 * place of the one that the trace names, which is not trusted.  Returns the exit code. */
static int replay_main(const struct options *options) {
    if (options_has(options, "follow") && check_follow(options) != EXIT_HOLDS)
        return EXIT_USAGE;

    programs_instead(options->settings.programs.command);
    if (options_has(options, "headless"))
        return print_events(options);

    const struct tui_options asked = options_tui(options);
    return tui_main(&asked);
}

const struct subcommand cmd_replay = {
    .name = "replay",
    .operands = "TRACE|LOG...",
    .summary = "show a trace or logs in the dashboard, or print their events",
    .options = { replay_options, log_options, dashboard_options, screen_options },
    .takes_program = true,
    .main = replay_main,
};
