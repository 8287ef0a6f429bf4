/* Defines the subject for node programs. */
#include "runtime/session/subject_program.h"

#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/checker/program_checker.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "runtime/program/launcher.h"
#include "runtime/program/realtime.h"
#include "runtime/program/lockstep.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/programs.h"
#include "runtime/session/run_header.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/cluster.h"

static void apply_defaults(struct run_draft *draft) {
    if (draft->settings.timers.hop_us == 0)
        draft->settings.timers.hop_us = PROGRAM_HOP_US;
}

static void check_machine(const struct run_draft *draft) {
    const struct settings *all = &draft->settings;
    struct err_info info;
    if (programs_check_command(all->programs.command, &info) != ERR_NONE)
        diagnostics_add(draft->diagnostics, EXIT_USAGE, all->line[SETTING_PROGRAM], 1, info.text);
}

static enum err start(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) {
    char command[PROGRAM_COMMAND_BYTES];
    const enum err err = programs_prepare(header, command, info);
    if (err != ERR_NONE)
        return err;

    return realtime_open(header, command, &programs_launcher, out, info);
}

/* The programs run in lockstep with virtual time. */
static enum err simulate(const struct trace_header *header, struct event_sink *sink,
                         struct sim **out, struct err_info *info) {
    char command[PROGRAM_COMMAND_BYTES];
    const enum err err = programs_prepare(header, command, info);
    if (err != ERR_NONE)
        return err;

    const enum lockstep_kind kind = programs_claim_determinism_check(header->seed)
                                        ? LOCKSTEP_CHECK_DETERMINISM
                                        : LOCKSTEP_PLAIN;
    return lockstep_open(header, command, &programs_launcher, kind, sink, out, info);
}

static const struct subject_session session = {
    .matches = settings_have_command,
    .apply_defaults = apply_defaults,
    .check_machine = check_machine,
    .start = start,
    .simulate = simulate,
};

static bool matches_header(const struct trace_header *header) {
    return header->programs.command[0] != '\0';
}

static const struct subject_trace trace = { .matches_header = matches_header };

static bool supports_statement(const struct statement *statement, const struct trace_header *run,
                               struct statement_error *error) {
    if (statement->command.kind != COMMAND_CLOCK || !program_is_for_maelstrom(run))
        return true;
    return statement_fail(
        error, 1, "Maelstrom programs do not receive the time, so their clocks cannot jump");
}

static const struct subject_scenario scenario = {
    .features = {
        [FEATURE_WIPE] = { .is_supported = true },
        [FEATURE_CLOCK] = { .is_supported = true },
        [FEATURE_TELL] = { .is_supported = true },
        [FEATURE_HOLD] = { .is_supported = true },
        [FEATURE_DISK] = { .is_supported = true },
        [FEATURE_STORE] = { .is_supported = true },
        [FEATURE_BEFORE_WRITE] = { .unsupported_message =
            "before-write works only with the built-in election; the nodes run programs" },
    },
    .validate = supports_statement,
};

const struct subject subject_program = {
    .name = "programs",
    .session = &session,
    .trace = &trace,
    .scenario = &scenario,
    .checker = &program_checker_ops,
    .exempt_properties = PROPERTY_BIT(QUORUM_CERTIFICATE) | PROPERTY_BIT(LEASE_WITHIN_VOTES) |
                         PROPERTY_BIT(FENCING) | PROPERTY_BIT(FIRST_ELECTION),
    .commits_by_majority = true,
    .reports_roles = true,
    .has_message_types = true,
    .runs_command = true,
    .speaks_node_protocol = true,
};
