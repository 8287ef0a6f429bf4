/* `tui`, the default command: the dashboard. */
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/text.h"
#include "commands/log_text.h"
#include "commands/option_row.h"
#include "commands/subcommands.h"
#include "io/builtin.h"
#include "run/history.h"
#include "run/options.h"
#include "run/setup.h"
#include "scenario/setting.h"
#include "tui/themes.h"
#include "tui/tui_main.h"

const struct option_row screen_options[] = {
    { "size", "WxH", "columns and rows, to 320x110 (default 80x24, or the terminal's)",
      .type = TAKES_SIZE },
    { "no-color", "", .help = "no colour (also: NO_COLOR)" },
    { "ascii", "", .help = "draw with ASCII only" },
    { "theme", "NAME", "colours (list themes; default: dark)", TAKES_WORD, .words = theme_names },
    { 0 },
};

const struct option_row dashboard_options[] = {
    SPEED_OPTION,
    { "memory", "SIZE",
      "memory for the past, 512M or 4G (default " TEXT_OF(HISTORY_DEFAULT_MIB) "M)",
      .type = TAKES_BYTES },
    { "keys", "FILE", .help = "play the keys in this file (ringleader help keys)" },
    { "no-terminal", "", .help = "play --keys without a terminal; repeatable with sim or a trace" },
    { "record", "FILE", .help = "record the screen as an asciicast" },
    FORCE_OPTION,
    { "beside", "WORLD", .help = "a second world: settings, a program, a system or built-in" },
    { "projector", "", .help = "for a lecture hall: large tokens, slow votes, no small print" },
    { "readonly", "", .help = "keys that act on the cluster do nothing" },
    { 0 },
};

static const struct option_row options[] = {
    TRACE_OPTION,
    LOGS_OPTION,
    { "scenario", "LINES", .help = "a scenario without a file: 'nodes 3; 2s kill leader'" },
    { "do", "LINES", .help = "begin when this has been done: '1.5s kill A; 3s isolate B'" },
    { "at", "DUR", "begin at this cluster time, paused", .type = TAKES_DURATION },
    { "node", "X", "begin with this node selected", TAKES_WORD,
      .words = WORD_LIST("A", "B", "C", "D", "E", "F", "G", "H", "I", "J") },
    { "view", "PAGE", NULL, TAKES_WORD, .word = view_name },
    { "mark", "MARK", .help = "written by :link, to notice a run that differs" },
    { "strict", "", .help = "exit 1 after a violation" },
    { "notes", "FILE",
      .help = "write the speaker's notes of each page there: a file, or another terminal" },
    { "progress", "FILE",
      .help = "which lessons are done (default ~/.local/state/ringleader/done)" },
    { 0 },
};

/* Without a command the first operand is a scenario.  Catches logs and misspelt commands. */
static int check_first_operand(const struct options *line) {
    const char *word = line->operands[0];
    if (builtin_find(word) != NULL || text_equal(word, COURSE_WORD)) return EXIT_HOLDS;
    if (access(word, F_OK) == 0) return logs_refuse_as_scenario(line);
#define X(name) #name,
    static const char *const names[] = { SUBCOMMANDS(X) };
#undef X
    const char *nearest = text_nearest(word, names, COUNT_OF(names));
    if (nearest == NULL) return EXIT_HOLDS;
    return setup_refuse("there is no scenario `%.60s`; a command comes first: ringleader %s", word,
                        nearest);
}

/* What a plain `ringleader` does without a terminal. */
static int run_demo(const struct options *line) {
    static char demo[] = "demo", other_ring[] = "first-election", programs[] = "leader-dies";
    /* the demo names the five nodes of the built-in election, and knows which one leads */
    char *scenario = line->settings.nodes == 5 ? demo : other_ring;
    if (settings_run_program(&line->settings)) scenario = programs;
    struct options run = *line;
    run.operands = &scenario;
    run.operand_count = 1;
    return cmd_run.main(&run);
}

static int dashboard_main(const struct options *line) {
    if (line->command_given) return tui_main(line);
    if (line->operand_count > 0)
        return check_first_operand(line) != EXIT_HOLDS ? EXIT_USAGE : tui_main(line);
    const bool wants_screen = isatty(STDIN_FILENO) != 0 || isatty(STDOUT_FILENO) != 0 ||
                              options_has(line, "no-terminal") || options_has(line, "beside") ||
                              options_has(line, "scenario") || options_name_moment(line);
    return wants_screen ? tui_main(line) : run_demo(line);
}

const struct subcommand cmd_tui = {
    .name = "tui",
    .operands = "[SCENARIO...]",
    .summary = "the dashboard (the default); to learn: ringleader course",
    .options = { options, dashboard_options, screen_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .more_help = script_help,
    .main = dashboard_main,
};
