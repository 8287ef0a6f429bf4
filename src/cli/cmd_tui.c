/* `tui`, the default command: the dashboard. */
#include <unistd.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "tui/reference.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

static const struct option_row tui_options[] = {
    /* The parser turns a line with this option into one of `run`. */
    { "headless", "", .help = "play without a screen, with the options of `run`" },
    TRACE_OPTION,
    LOGS_OPTION,
    { "scenario", "LINES", .help = "play these lines as a scenario: 'nodes 3; 2s kill leader'" },
    { "at", "DUR", "begin at this cluster time, with the clock stopped", .type = TAKES_DURATION },
    { "view", "PAGE", NULL, TAKES_WORD, .word = reference_view_name },
    { "strict", "", .help = "exit with 1 after a violation" },
    { "progress", "FILE",
      .help = "where finished lessons are noted (default ~/.local/state/ringleader/done)" },
    { 0 },
};

/* Plays a built-in scenario that suits the nodes, as `run` would, and returns its exit code.
 * This is what a plain `ringleader` does without a terminal. */
static int run_demo(const struct options *options) {
    struct options run = *options;
    options_choose_demo(&run);
    return cmd_run.main(&run);
}

/* Opens the dashboard, and returns the exit code.  If no command and no scenario was named, and
 * there is neither a terminal nor an option that needs the screen, it plays a demo as text. */
static int dashboard_main(const struct options *options) {
    const struct tui_options asked = options_tui(options);
    if (options->command_given || options->operand_count > 0)
        return tui_main(&asked);

    /* These need the dashboard even without a terminal: --no-terminal plays a script of keys,
     * --beside adds a second run, --scenario gives the scenario's text, and --at names a
     * moment to begin at. */
    const bool wants_screen = isatty(STDIN_FILENO) != 0 || isatty(STDOUT_FILENO) != 0 ||
                              asked.no_terminal || asked.beside != NULL ||
                              asked.scenario_text != NULL || tui_options_name_moment(&asked);
    return wants_screen ? tui_main(&asked) : run_demo(options);
}

const struct subcommand cmd_tui = {
    .name = "tui",
    .operands = "[SCENARIO]",
    .summary = "open the dashboard (the default command)",
    .options = { tui_options, dashboard_options, screen_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .more_help = reference_script,
    .main = dashboard_main,
};
