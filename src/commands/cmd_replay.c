/* `replay`: a trace or logs, in the dashboard or as text. */
#include "commands/report.h"
#include "tui.h"

static const struct option_row options[] = {
    AT_OPTION,
    { "follow", "", "live: each LOG is a file that grows, or a command that prints one",
      .letter = 'f' },
    { "headless", "", "print the trace instead of opening the dashboard", .type = TAKES_NOTHING },
    { 0 },
};

static int print_events(const struct options *line) {
    static struct recording recording; /* large, both */
    static struct event event;
    struct narrator narrator;
    struct err_info info = { "" };
    bool violated = false;
    enum err err = recording_take(&recording, line, &info);
    if (err != ERR_NONE) return setup_fail(err, &info);
    narrator_begin(&narrator, stdout, NARRATE_VERBOSE, &recording.header);
    while (!ferror(stdout) && recording_next(&recording, &event, &err, &info) == ENGINE_EVENT) {
        narrator_event(&narrator, &event);
        violated |= event.kind == EVENT_VIOLATION && !event.expected;
    }
    recording_close(&recording);
    const int code = setup_fail(err, &info);
    return err == ERR_CUT_SHORT && violated ? EXIT_VIOLATED : code;
}

static int replay_main(const struct options *line) {
    if (options_has(line, "follow") && options_has(line, "headless"))
        return setup_refuse(
            "--follow needs the dashboard: later lines may change what earlier ones "
            "meant, and --headless cannot take back what it has printed");
    if (options_has(line, "follow") && options_has(line, "at"))
        return setup_refuse("--follow begins in the present, not --at another time");
    programs_instead(line->settings.programs.command);
    return options_has(line, "headless") ? print_events(line) : tui_main(line);
}

const struct subcommand cmd_replay = {
    .name = "replay",
    .operands = "TRACE|LOG...",
    .summary = "a trace or logs in the dashboard; --headless prints it",
    .options = { options, log_options, dashboard_options, screen_options },
    .settings = SETTING_BIT(NAMES) | SETTING_BIT(LEADER_SENDS) | SETTING_BIT(OVERLAP) |
                SETTING_BIT(RECOVER),
    .takes_program = true,
    .main = replay_main,
};
