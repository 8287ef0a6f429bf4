/* Defines the table of all subcommands. */
#include "cli/full/commands.h"

#include <stddef.h>

#include "harness/survey/survey_faults.h"
#include "harness/worker_pool/thread_executor.h"
#include "harness/worker_pool/worker_executor.h"

#define X(name) &cmd_##name,
static const struct subcommand *const list[] = { SUBCOMMANDS(X) NULL };
#undef X

static bool get_fault(int nth, struct fault_help *out) {
    static const char *const subjects[] = {
        [SCOPE_SYSTEM] = "a real system, or your own server",
        [SCOPE_SERVICE] = "a service that holds a lock (--store)",
        [SCOPE_REPLICATED_STORE] = "a service with --store-nodes above 1",
    };
    const struct fault_template *fault = survey_fault_at(nth);
    if (fault != NULL)
        *out =
            (struct fault_help){ fault->name, fault->survey->legend, subjects[fault->survey->scope],
                                 fault->survey->sequence == SEQUENCE_EACH_LINK };
    return fault != NULL;
}

const struct command_set full_commands = {
    .list = list, .threads = &thread_executor, .workers = &worker_executor, .get_fault = get_fault
};
