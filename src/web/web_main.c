/* The browser version's main(): the dashboard and `run`, on the simulator. */
#include <stdio.h>

#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "cli/subjects.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/sys.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

/* The page shows the dashboard; `run` lets tests compare its traces with the native ones. */
static const struct subcommand *const commands[] = { &cmd_dashboard, &cmd_run, &cmd_course, NULL };

static const struct subject *const subjects[] = { COMMON_SUBJECTS };

static void on_require_failed(const char *text) {
    print(stderr, "ringleader " VERSION ": this is a bug; please report it with the link: %s\n",
          text);
}

/* Runs the command in argv, and returns its exit code.  Rejects features that the browser build
 * does not have, and defaults to the simulator, since there are no threads. */
int main(int argc, char **argv) {
    struct options options;
    struct err_info info = {};
    subjects_register(subjects);
    command_set.list = commands;
    program_version = "ringleader " VERSION;
    require_on_failure = on_require_failed;

    const enum err err = options_parse(&options, argc, argv, &info);
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    const struct subcommand *command = subcommand_find(options.command);
    if (options_has(&options, "help") || options_has(&options, "version"))
        return diagnostics_usage_error("this is %s; press ? for help", program_version);

    if (!settings_have(&options.settings, SETTING_ENGINE)) {
        options.settings.engine = ENGINE_SIM;
        options.settings.specified_mask |= SETTING_BIT(ENGINE);
    }

    if (command == &cmd_run)
        return output_end(command->main(&options));

    /* While the dashboard waits for keys, Asyncify unwinds the call stack.  It is configured to
     * follow only direct calls, so tui_main() must not be reached through command->main. */
    const struct tui_options tui_options = options_tui(&options);
    return tui_main(&tui_options);
}
