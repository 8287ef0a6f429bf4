/* The `exec` command: runs a command in a node, or on the application's host, of a running real
 * system. */
#include <stdlib.h>
#include <unistd.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "systems/node/member_exec.h"

static const struct option_row exec_options[] = {
    RUN_OPTION,
    {},
};

/* Exits with the command's exit code. */
static int exec_main(const struct options *options) {
    static char default_shell[] = "/bin/sh";
    char *user_shell = getenv("SHELL");
    char *const shell[] = { user_shell != NULL && user_shell[0] != '\0' ? user_shell
                                                                        : default_shell,
                            NULL };

    struct exec_result result = {};
    struct err_info info;
    const enum err err =
        member_exec((long)options_number(options, "run", 0), options->operands[0],
                    options->operand_count > 1 ? options->operands + 1 : shell, &result, &info);
    if (result.was_ended)
        print(stderr, isatty(STDERR_FILENO) ? "\nringleader: %s\n" : "ringleader: %s\n", info.text);

    /* The process has partly entered the sandbox, so skip the exit handlers: LeakSanitizer's would
     * hang. */
    _exit(err == ERR_NONE ? result.status : diagnostics_report(err, &info));
}

const struct subcommand cmd_exec = {
    .name = "exec",
    .operands = "NODE|leader|app [-- CMD...]",
    .operand_traits = OPERANDS_MANY | OPERANDS_REQUIRED,
    .operands_help = "a node, `leader` or `app`",
    .example = "leader -- redis-cli info",
    .summary = "open a shell, or run a command, inside a running real system",
    .options = { exec_options },
    .main = exec_main,
};
