/* `tui`, the default command: the dashboard.
 *
 * setup_fail() prints an error and returns its exit code, or EXIT_HOLDS (0) for ERR_NONE;
 * setup_refuse() prints a usage error and returns EXIT_USAGE. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/text.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "io/builtin.h"
#include "run/setup.h"
#include "scenario/setting.h"
#include "tui/reference.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

static const struct option_row tui_options[] = {
    TRACE_OPTION,
    LOGS_OPTION,
    { "scenario", "LINES", .help = "a scenario without a file: 'nodes 3; 2s kill leader'" },
    { "do", "LINES", .help = "begin when this has been done: '1.5s kill A; 3s isolate B'" },
    { "at", "DUR", "begin at this cluster time, paused", .type = TAKES_DURATION },
    { "node", "X", "begin with this node selected", TAKES_WORD,
      .words = WORD_LIST("A", "B", "C", "D", "E", "F", "G", "H", "I", "J") },
    { "view", "PAGE", NULL, TAKES_WORD, .word = reference_view_name },
    { "mark", "MARK", .help = "written by :link, to notice a run that differs" },
    { "strict", "", .help = "exit 1 after a violation" },
    { "notes", "FILE",
      .help = "write the speaker's notes of each page there: a file, or another terminal" },
    { "progress", "FILE",
      .help = "which lessons are done (default ~/.local/state/ringleader/done)" },
    { 0 },
};

/* Refuses operands that look like logs (a folder, a .log file, or several files), and says how
 * to open them.  Returns EXIT_USAGE then, and otherwise EXIT_HOLDS. */
static int refuse_logs_as_scenario(const struct options *options) {
    const char *word = options->operands[0], *slash = strrchr(word, '/');
    const char *name = slash != NULL ? slash + 1 : word;
    const char *more = options->operand_count > 1 ? " ..." : "";
    struct stat about;
    const bool is_log = (stat(word, &about) == 0 && S_ISDIR(about.st_mode)) ||
                        strstr(name, ".log") != NULL || options->operand_count > 1;
    /* A name with .ring is a scenario, and the dashboard can take several of those. */
    if (!is_log || strstr(name, ".ring") != NULL)
        return EXIT_HOLDS;

    return setup_refuse("logs need a command: `ringleader outage %.100s%s` reports what happened, "
                        "`ringleader replay %.100s%s` shows it",
                        word, more, word, more);
}

/* Without a command the first operand should be a scenario.  If it looks like logs or a misspelt
 * command, this prints advice and returns EXIT_USAGE, and otherwise EXIT_HOLDS. */
static int check_first_operand(const struct options *options) {
    const char *word = options->operands[0];
    /* A built-in scenario, or the word that opens the next lesson of the course. */
    if (builtin_find(word) != NULL || text_equal(word, COURSE_WORD))
        return EXIT_HOLDS;
    if (access(word, F_OK) == 0)
        return refuse_logs_as_scenario(options);

#define X(name) #name,
    static const char *const names[] = { SUBCOMMANDS(X) };
#undef X

    /* The command that is spelt most like the word, or NULL if none is close. */
    const char *nearest = text_nearest(word, names, COUNT_OF(names));
    if (nearest == NULL)
        return EXIT_HOLDS;

    return setup_refuse("there is no scenario `%.60s`; a command comes first: ringleader %s", word,
                        nearest);
}

/* Plays a built-in scenario that suits the nodes, as `run` would, and returns its exit code.
 * This is what a plain `ringleader` does without a terminal. */
static int run_demo(const struct options *options) {
    static char demo[] = "demo", other_ring[] = "first-election", programs[] = "leader-dies";

    /* the demo names the five nodes of the built-in election, and knows which one leads */
    char *scenario = options->settings.nodes == 5 ? demo : other_ring;
    /* Programs and real systems get a scenario that does not depend on which node leads. */
    if (settings_run_program(&options->settings))
        scenario = programs;
    struct options run = *options;
    run.operands = &scenario;
    run.operand_count = 1;
    return cmd_run.main(&run);
}

/* Opens the dashboard, and returns the exit code.  If no command and no scenario was named, and
 * there is neither a terminal nor an option that needs the screen, it plays a demo as text. */
static int dashboard_main(const struct options *options) {
    const struct tui_options asked = options_tui(options);
    if (options->command_given)
        return tui_main(&asked);
    if (options->operand_count > 0)
        return check_first_operand(options) != EXIT_HOLDS ? EXIT_USAGE : tui_main(&asked);

    /* These need the dashboard even without a terminal: --no-terminal plays a script of keys,
     * --beside adds a second run, --scenario gives the scenario's text, and --at or --do name a
     * moment to begin at. */
    const bool wants_screen = isatty(STDIN_FILENO) != 0 || isatty(STDOUT_FILENO) != 0 ||
                              asked.no_terminal || asked.beside != NULL ||
                              asked.scenario_text != NULL || tui_options_name_moment(&asked);
    return wants_screen ? tui_main(&asked) : run_demo(options);
}

const struct subcommand cmd_tui = {
    .name = "tui",
    .operands = "[SCENARIO...]",
    .summary = "the dashboard (the default); to learn: ringleader course",
    .options = { tui_options, dashboard_options, screen_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .more_help = reference_script,
    .main = dashboard_main,
};
