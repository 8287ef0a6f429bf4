/* ringleader in a page: those of its commands that need neither threads nor processes. */
#include <stdio.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/require.h"
#include "base/text.h"
#include "commands/options.h"
#include "commands/parse.h"
#include "commands/subcommands.h"
#include "io/output.h"
#include "io/print.h"
#include "io/version.h"
#include "run/programs.h"
#include "run/setup.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "trace/header.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

/* Is called when an assertion has failed: prints `text`, and how to report the bug. */
static void on_require_failed(const char *text) {
    print(stderr, "ringleader " VERSION ": this is a bug; please report it with the link: %s\n",
          text);
}

/* Runs the command in argv, and returns its exit code.  It refuses what the browser's build
 * lacks, and makes the simulator the default engine, since there are no threads. */
int main(int argc, char **argv) {
    static struct options options;
    struct err_info info = { "" };
    program_version = "ringleader " VERSION;
    require_on_failure = on_require_failed;

#define X(name) #name,
    static const char *const names[] = { SUBCOMMANDS(X) };
#undef X
    /* SUBCOMMANDS names all commands, but subcommand_find() knows only those of this build, and
     * of `sweep` only the options. */
    for (size_t i = 0; argc > 1 && i < COUNT_OF(names); i++) {
        const struct subcommand *known = subcommand_find(names[i]);
        if (text_equal(argv[1], names[i]) && (known == NULL || known == &cmd_sweep))
            return setup_refuse("the browser version has no `%s`; " PAGE_ADVICE, names[i]);
    }

    const enum err err = options_parse(&options, argc, argv, &info);
    if (err != ERR_NONE)
        return exit_code_report(err, &info);

    const struct subcommand *command = subcommand_find(options.command);
    if (options_has(&options, "help") || options_has(&options, "version"))
        return setup_refuse("this is %s; ? shows its help", program_version);

    /* `given` has a bit for each setting that was stated; only those override a scenario's.
     * `check` and `test` choose for themselves how they run the nodes. */
    const bool needs_engine = command != &cmd_check && command != &cmd_test;
    if (needs_engine && !settings_have(&options.settings, SETTING_ENGINE)) {
        options.settings.engine = ENGINE_SIM;
        options.settings.given |= SETTING_BIT(ENGINE);
    }

    /* The program after `--` is started in place of the one that the trace names. */
    if (command == &cmd_replay)
        programs_instead(options.settings.programs.command);
    /* output_end() flushes stdout, and makes the exit code worse if writing has failed. */
    if (command != &cmd_tui && command != &cmd_replay)
        return output_end(command->main(&options));

    /* The dashboard waits for keys, and meanwhile Asyncify unwinds the call stack.  That is
     * built to follow direct calls only, so tui_main() must not be reached through
     * command->main. */
    const struct tui_options asked = options_tui(&options);
    return tui_main(&asked);
}
