/* `tui`, the default command: the dashboard. */
#include <sys/stat.h>
#include <unistd.h>

#include "commands.h"
#include "tui.h"

const struct option_row screen_options[] = {
    { "size", "WxH", "columns and rows, to 320x110 (default 80x24, or the terminal's)",
      .type = TAKES_SIZE },
    { "no-color", "", "no colour (also: NO_COLOR)", .type = TAKES_NOTHING },
    { "ascii", "", "draw with ASCII only", .type = TAKES_NOTHING },
    { "theme", "NAME", "colours (list themes; default: dark)", TAKES_WORD, .words = theme_names },
    { 0 },
};

const struct option_row dashboard_options[] = {
    SPEED_OPTION,
    { "memory", "SIZE", "memory for the past, 512M or 4G (default 256M)", .type = TAKES_BYTES },
    { "keys", "FILE", "play the keys in this file (ringleader help keys)", .type = TAKES_TEXT },
    { "no-terminal", "", "play --keys without a terminal; repeatable with sim or a trace",
      .type = TAKES_NOTHING },
    { "record", "FILE", "record the screen as an asciicast", .type = TAKES_TEXT },
    FORCE_OPTION,
    { "beside", "WORLD", "a second world: settings, a program, a system or built-in",
      .type = TAKES_TEXT },
    { "projector", "", "for a lecture hall: large tokens, slow votes, no small print",
      .type = TAKES_NOTHING },
    { "readonly", "", "keys that act on the cluster do nothing", .type = TAKES_NOTHING },
    { 0 },
};

static const struct option_row options[] = {
    TRACE_OPTION,
    LOGS_OPTION,
    { "scenario", "LINES", "a scenario without a file: 'nodes 3; 2s kill leader'",
      .type = TAKES_TEXT },
    { "do", "LINES", "begin when this has been done: '1.5s kill A; 3s isolate B'",
      .type = TAKES_TEXT },
    { "at", "DUR", "begin at this cluster time, paused", .type = TAKES_DURATION },
    { "node", "X", "begin with this node selected", TAKES_WORD,
      .words = WORD_LIST("A", "B", "C", "D", "E", "F", "G", "H", "I", "J") },
    { "view", "PAGE", NULL, TAKES_WORD, .word = view_name },
    { "mark", "MARK", "written by :link, to notice a run that differs", .type = TAKES_TEXT },
    { "strict", "", "exit 1 after a violation", .type = TAKES_NOTHING },
    { "notes", "FILE", "write the speaker's notes of each page there: a file, or another terminal",
      .type = TAKES_TEXT },
    { "progress", "FILE", "which lessons are done (default ~/.local/state/ringleader/done)",
      .type = TAKES_TEXT },
    { 0 },
};

/* Without a command the first operand is a scenario.  Catches logs and misspelt commands. */
static int check_first_operand(const struct options *line) {
    const char *word = line->operands[0], *slash = strrchr(word, '/');
    const char *name = slash != NULL ? slash + 1 : word,
               *more = line->operand_count > 1 ? " ..." : "";
    struct stat file;
    if (builtin_find(word) != NULL || text_equal(word, COURSE_WORD)) return EXIT_HOLDS;
    if (stat(word, &file) == 0) {
        const bool is_log =
            S_ISDIR(file.st_mode) || strstr(name, ".log") != NULL || line->operand_count > 1;
        if (!is_log || strstr(name, ".ring") != NULL) return EXIT_HOLDS;
        return setup_refuse(
            "logs need a command: `ringleader outage %.100s%s` tells what happened, "
            "`ringleader replay %.100s%s` shows it",
            word, more, word, more);
    }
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
    .notes =
        "Several scenarios are the acts of a lecture; `course` opens the first lesson that is\n"
        "not done yet (ringleader help teaching).\n",
    .options = { options, dashboard_options, screen_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .more_help = script_help,
    .main = dashboard_main,
};
