/* Defines the table of all subcommands. */
#include "cli/full/commands.h"

#include <stddef.h>

#include "harness/worker_pool/thread_executor.h"
#include "harness/worker_pool/worker_executor.h"

#define X(name) &cmd_##name,
static const struct subcommand *const list[] = { SUBCOMMANDS(X) NULL };
#undef X

const struct command_set full_commands = { .list = list,
                                           .threads = &thread_executor,
                                           .workers = &worker_executor };
