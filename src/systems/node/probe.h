/* Runs a single sandbox without a cluster, to check whether a feature works on this machine. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "systems/node/node_config.h"

/* Options for probe_run_command().  Only timeout_ns is required.  The default node is the first. */
struct probe_options {
    uint8_t node;
    int64_t disk_delay_us;  /* disk delay, DISK_FAILS or DISK_FULL */
    int64_t timeout_ns;     /* real time */
    struct text *last_line; /* receives the last line of stderr; may be NULL */
};

/* Runs the start command of `config` in one sandbox that has no peers.  Returns the exit status as
 * a shell reports it, or -1 on timeout or if the sandbox cannot be created. */
int probe_run_command(const struct trace_header *header, const struct system_config *config,
                      const struct probe_options *options, struct launcher *launcher);

/* Starts and stops an idle sandbox whose clock can be stepped.  If this machine does not allow
 * that, returns ERR_UNSUPPORTED with the reason in *info.  May also return an error of
 * process_start(). */
enum err probe_movable_clocks(struct launcher *launcher, struct err_info *info);
