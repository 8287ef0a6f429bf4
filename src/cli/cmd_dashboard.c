/* The default command, which opens the dashboard, and the `course` command. */
#include <sys/stat.h>
#include <unistd.h>

#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_session.h"
#include "tui/themes.h"
#include "tui/tui_main.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "runtime/io/file_type.h"
#include "runtime/session/history.h"
#include "tui/tui_options.h"

static const struct option_row dashboard_options[] = {
    /* The parser treats a command line with this option as `run`. */
    { "headless", "", .help = "run without the dashboard; takes the options of `run`" },
    SCENARIO_OPTION,
    { "at", "DUR", "start at this cluster time, such as 1.5s", .type = TAKES_DURATION },
    { "compare", "CLUSTER", .help = "show a second cluster: settings, a program or a system" },
    { "readonly", "", .help = "disable the keys that change the cluster" },
    { "trace", "FILE", "write all events to FILE", .needs = NEEDS(NEW_RUN) },
    { "keep", "DIR", "save a real system's node logs in DIR/NAME-logs",
      .needs = NEEDS(NEW_RUN) | NEEDS(REAL_CLUSTER) },
    { "memory", "SIZE", "memory limit for the history, such as 512M or 4G", TAKES_BYTES,
      .is_setting = true, .listing = TOPIC(DASHBOARD),
      .default_value = STRINGIFY(HISTORY_DEFAULT_MIB) "M" },
    {},
};

static const struct option_row shared_options[] = {
    { "speed", "X", "cluster clock speed, " STRINGIFY(SPEED_MIN) " to " STRINGIFY(SPEED_MAX),
      TAKES_SPEED, .needs = NEEDS(SIMULATED) },
    { "keys", "FILE", .help = "read key presses from FILE (ringleader help scripts)" },
    { "no-terminal", "", "run --keys without a terminal", .requires_one_of = WORD_LIST("keys") },
    { "record", "FILE", .help = "record the screen as an asciicast" },
    FORCE_OPTION,
    { "progress", "FILE",
      "file that records finished lessons (default ~/.local/state/ringleader/done)",
      .is_setting = true, .listing = TOPIC(DASHBOARD) },
    {},
};

#define SIZE_TEXT(columns, rows) STRINGIFY(columns) "x" STRINGIFY(rows)

static const struct option_row screen_options[] = {
    { "size", "WxH",
      "screen size, up to " SIZE_TEXT(SCREEN_COLS_MAX, SCREEN_ROWS_MAX) " (default " SIZE_TEXT(
          SCREEN_COLS, SCREEN_ROWS) ", or the terminal's)",
      .type = TAKES_SIZE },
    { "ascii", "", .help = "use only ASCII characters" },
    { "theme", "NAME", NULL, TAKES_CHOICE, .choices = theme_names, .default_value = "neutral" },
    {},
};

static int run_demo(const struct options *options) {
    struct options run = *options;
    run.command = cmd_run.name;
    options_choose_demo(&run);
    return cmd_run.main(&run);
}

/* Returns true if the command line has an operand, a scenario, or an option that `run` does not
 * accept. */
static bool needs_screen(const struct options *options) {
    for (int i = 0; i < options->given_count; i++) {
        if (subcommand_find_row(&cmd_run, options->given[i].name) == NULL)
            return true;
    }

    return options->operand_count > 0 || options_has(options, "scenario");
}

/* Returns true if `path` is a trace.  A pipe can be read only once, so it is assumed to be one. */
static bool is_trace(const char *path) {
    struct stat file_info;
    return file_type_detect(path) == FILE_TYPE_TRACE || text_equal(path, "-") ||
           (stat(path, &file_info) == 0 && S_ISFIFO(file_info.st_mode));
}

/* Opens the dashboard.  Falls back to a text demo if there is no terminal and no argument needs
 * one. */
static int dashboard_main(const struct options *options) {
    struct tui_options request = options_tui(options);
    if (request.source_count > 0)
        request.is_replay = is_trace(request.sources[0]);

    const unsigned unmet = request.is_replay
                               ? NEEDS(NEW_RUN)
                               : options_unmet_needs(options, subject_select(&options->settings));
    if (options_check_needs(options, unmet) != EXIT_PASS)
        return EXIT_USAGE;

    const bool has_terminal = isatty(STDIN_FILENO) != 0 || isatty(STDOUT_FILENO) != 0;
    return has_terminal || request.begins_course || needs_screen(options) ? tui_main(&request)
                                                                          : run_demo(options);
}

const struct subcommand cmd_dashboard = {
    .name = "",
    .operands = "[SYSTEM|SCENARIO|TRACE]",
    .operand_traits = OPERANDS_ONE | OPERANDS_FILES | OPERANDS_SCENARIOS,
    .options = { dashboard_options, shared_options, screen_options },
    .settings = ALL_SETTINGS,
    .restricted = { ALL_SETTINGS, NEEDS(NEW_RUN) },
    .takes_program = true,
    .main = dashboard_main,
};

const struct subcommand cmd_course = {
    .name = "course",
    .operands = "",
    .summary = "learn leader election: open the dashboard at the next lesson",
    .options = { shared_options, screen_options },
    .settings = SETTING_BIT(SEED) | SETTING_BIT(ENGINE),
    .main = dashboard_main,
};
