/* ringleader in a page: those of its commands that need neither threads nor processes. */
#include <stdio.h>

#include "tui.h"
#include "web/page.h"

static void on_require_failed(const char *text) {
    print(stderr, "ringleader " VERSION ": this is a bug; please report it with the link: %s\n",
          text);
}

int main(int argc, char **argv) {
    static struct options options;
    struct err_info info = { "" };
    program_version = "ringleader " VERSION;
    require_on_failure = on_require_failed;
    const enum err err = options_parse(&options, argc, argv, &info);
    if (err != ERR_NONE) return setup_fail(err, &info);
    if (options_has(&options, OPTION_HELP) || options_has(&options, OPTION_VERSION))
        return setup_refuse("this is %s; ? shows its help", program_version);
    if (options.command != APP_CHECK && !settings_have(&options.settings, SETTING_ENGINE)) {
        options.settings.engine = ENGINE_SIM;
        options.settings.given |= 1u << SETTING_ENGINE;
    }
    switch ((int)options.command) {
    case APP_REPLAY: programs_instead(options.settings.programs.command); /* fall through */
    case APP_TUI: return tui_main(&options);
    case APP_RUN: return run_main(&options);
    case APP_CHECK: return output_end(check_main(&options));
    default:
        return setup_refuse("a page has no `%s`; " PAGE_ADVICE, command_rows[options.command].name);
    }
}
