/* `snapshot`: one screen of the dashboard, without a terminal. */
#include <stdio.h>

#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "tui/reference.h"
#include "tui/themes.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

static const struct option_row snapshot_options[] = {
    FORMAT_OPTION("text", "ansi", "svg"),
    AT_OPTION,
    { "view", "PAGE", NULL, TAKES_WORD, .word = reference_view_name },
    { 0 },
};

/* Prints the dashboard's screen for one moment of a trace or logs.  Returns the exit code. */
static int print_snapshot(const struct options *options) {
    const struct tui_options asked = options_tui(options);
    const enum picture_format format =
        (enum picture_format)options_word_index(options, "format", PICTURE_TEXT);
    return tui_snapshot(&asked, format, stdout, stderr);
}

const struct subcommand cmd_snapshot = {
    .name = "snapshot",
    .operands = "TRACE|LOG...",
    .summary = "one screen of the dashboard, as text, ansi or svg",
    .options = { snapshot_options, log_options, screen_options },
    .main = print_snapshot,
};
