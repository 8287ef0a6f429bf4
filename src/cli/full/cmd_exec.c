/* The `exec` command: runs a command inside a node of a running real system. */
#include <unistd.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "runtime/session/diagnostics.h"
#include "systems/node/member_exec.h"

static const struct option_row exec_options[] = {
    { "run", "PID", "select the cluster by ringleader's process ID", TAKES_NUMBER, .min = 1,
      .max = INT32_MAX },
    { 0 },
};

/* Runs a command in the sandbox of the node named by the first operand.  Returns only on a usage
 * error; otherwise exits with the command's exit code. */
static int exec_main(const struct options *options) {
    const char *name = options->operands[0];
    const uint8_t node = (uint8_t)((name[0] & ~32) - 'A'); /* ~32 makes a letter upper case */
    struct err_info info;
    int status = 0;
    /* A non-letter gives an out-of-range node, so an empty name is rejected before name[1] is
     * read. */
    if (node >= NODES_MAX || name[1] != '\0' || options->operand_count < 2)
        return diagnostics_usage_error(
            "exec: expected a node and a command: ringleader exec B -- redis-cli info");

    const enum err err = member_exec((long)options_number(options, "run", 0), node,
                                     options->operands + 1, &status, &info);

    /* The process has partly entered the sandbox, so skip the exit handlers: LeakSanitizer's would
     * hang. */
    _exit(err == ERR_NONE ? status : diagnostics_report(err, &info));
}

const struct subcommand cmd_exec = {
    .name = "exec",
    .operands = "NODE CMD...",
    .operand_traits = OPERANDS_MANY | OPERANDS_REQUIRED,
    .operands_help = "a node and a command",
    .example = "B -- redis-cli info",
    .summary = "run a command inside a node of a real system",
    .options = { exec_options },
    .main = exec_main,
};
