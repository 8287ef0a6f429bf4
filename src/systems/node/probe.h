/* Runs a single member without a cluster, to find out whether something works on this machine. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "systems/node/config.h"

/* How probe_run_command() runs a command.  With only a limit, that is in the first member. */
struct probe_options {
    uint8_t node;
    int64_t disk_us;        /* the delay of its disk, or DISK_FAILS or DISK_FULL */
    int64_t timeout_ns;     /* of real time */
    struct text *last_line; /* gets the last line of its stderr, unless NULL */
};

/* Runs the start command of `config` alone in the sandbox of one member, whose packets go nowhere.
 * Returns its status as a shell reports it; -1 if it has not ended within the limit, or if there is
 * no sandbox. */
int probe_run_command(const struct trace_header *header, const struct system_config *config,
                      const struct probe_options *options, struct launcher *launcher);

/* Starts and ends an idle member whose clock is movable.  ERR_UNSUPPORTED: this machine does not
 * allow that, and *info says why; also the errors of process_start(). */
enum err probe_movable_clocks(struct launcher *launcher, struct err_info *info);
