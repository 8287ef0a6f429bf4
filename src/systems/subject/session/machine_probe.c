/* Each probe is a shell script that runs as the only node of a cluster and waits for the fault to
 * take effect.  If no sandbox can be created, the probe passes, because the run itself reports that
 * with advice. */
#include "systems/subject/session/machine_probe.h"

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"
#include "systems/node/member.h"
#include "systems/node/probe.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/system_commands.h"

#define PROBE_NS (60 * NS_PER_S)
#define PROBE_FAILS 42 /* distinct from the shell's own error statuses */

#define EXIT_UNSUPPORTED_SCRIPT "exit " STRINGIFY(PROBE_FAILS)

#define REQUIRE_OWN_PROC                                                                           \
    "read -r id rest < /proc/self/stat; [ \"$id\" = $$ ] || " EXIT_UNSUPPORTED_SCRIPT

/* The fault is injected shortly after the start, so the command is retried until it fails. */
#define UNTIL_IT_FAILS(command)                                                                    \
    "i=0; while " command "; do i=$((i + 1)); [ $i -lt 100 ] || " EXIT_UNSUPPORTED_SCRIPT          \
    "; sleep 0.02; done"

enum probe { PROBE_DISK, PROBE_FULL_DISK, PROBE_PROCESSES, PROBE_COUNT };

static const struct {
    const char *script;
    int64_t disk_us;
    const char *error_message;
} probes[PROBE_COUNT] = {
    [PROBE_DISK] = {
        .script = UNTIL_IT_FAILS("dd if=/dev/null of=\"$NODE_DIR/probe\" conv=fsync"),
        .disk_us = DISK_FAILS,
        .error_message = "disk faults are not supported on this machine: they require seccomp in "
                         "Linux 5.7 or later",
    },
    [PROBE_FULL_DISK] = {
        /* With the host's /proc, a write may fail by chance: /proc/PID is another process. */
        .script = REQUIRE_OWN_PROC "; " UNTIL_IT_FAILS("echo >> \"$NODE_DIR/probe\""),
        .disk_us = DISK_FULL,
        .error_message = "a full disk cannot be simulated on this machine: that requires seccomp "
                         "in Linux 5.7 or later, and a private /proc for each node",
    },
    [PROBE_PROCESSES] = {
        .script = REQUIRE_OWN_PROC,
        .error_message = "the processes of a node cannot be identified on this machine: that "
                         "requires a private /proc for each node, which a container may forbid",
    },
};

/* Returns the probe that a command needs, or PROBE_COUNT.  Clocks are probed separately. */
static enum probe probe_of(const struct command *command) {
    if (command_targets_component(command))
        return PROBE_PROCESSES;
    if (command->kind != COMMAND_DISK)
        return PROBE_COUNT;
    if (command->is_full)
        return PROBE_FULL_DISK;

    return command->fails || command->hangs || command->delay_us > 0 ? PROBE_DISK : PROBE_COUNT;
}

static enum err run_probe(enum probe probe, struct err_info *info) {
    static bool has_passed[PROBE_COUNT];
    if (probe == PROBE_COUNT || has_passed[probe])
        return ERR_NONE;

    const enum err err = programs_open(info);
    if (err != ERR_NONE)
        return err;

    const struct trace_header header = { .subject = &subject_system,
                                         .cluster.node_count = NODES_MIN };
    struct system_config config = { .ports = "" };
    ENSURE(text_copy_exact(config.command[MEMBER_VERB_START], PROGRAM_COMMAND_BYTES,
                           probes[probe].script));
    const struct probe_options options = { .disk_delay_us = probes[probe].disk_us,
                                           .timeout_ns = PROBE_NS };
    has_passed[probe] =
        probe_run_command(&header, &config, &options, &programs_launcher) != PROBE_FAILS;
    return has_passed[probe]
               ? ERR_NONE
               : err_describe(info, ERR_UNSUPPORTED, "%s", probes[probe].error_message);
}

enum err machine_probe_clocks(struct err_info *info) {
    static bool has_passed;
    enum err err = has_passed ? ERR_NONE : programs_open(info);
    if (err == ERR_NONE && !has_passed)
        err = probe_movable_clocks(&programs_launcher, info);

    has_passed = err == ERR_NONE;
    return err;
}

enum err machine_probe_scenario(const struct scenario *scenario, const struct scenario_line **line,
                                struct err_info *info) {
    for (*line = scenario->line; *line < scenario->line + scenario->count; ++*line) {
        const struct command *command = &(*line)->statement.command;
        const enum err err = command->kind == COMMAND_CLOCK ? machine_probe_clocks(info)
                                                            : run_probe(probe_of(command), info);
        if (err != ERR_NONE)
            return err;
    }

    return ERR_NONE;
}
