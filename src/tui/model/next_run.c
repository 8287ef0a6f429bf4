/* Prepares the dashboard's first run, and each one that replaces it. */
#include "tui/model/next_run.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output.h"
#include "runtime/session/comparison.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/sys.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/scenario_control.h"
#include "tui/model/progress.h"
#include "tui/subject_tui.h"
#include "tui/tui_options.h"

/* The settings that define what the nodes run. */
#define SETTINGS_OF_NODES (SETTING_BIT(PROGRAM) | SETTINGS_PROGRAMS_ONLY | SETTINGS_CUSTOM_MASK)

/* ---- settings --------------------------------------------------------------------------- */

/* Returns `given` with a hop slow enough to watch.  For the built-in election without an explicit
 * hop, tries 40 ms (20 ms above five nodes) and halves it until the timer constraints hold.  The
 * heartbeat is the same under every quorum policy. */
static struct settings with_visible_hops(const struct settings *given,
                                         const struct scenario *scenario) {
    struct settings all, out = *given;
    settings_init(&all);
    if (scenario != NULL)
        all = scenario->settings;
    settings_override(&all, given);
    if (settings_have(&all, SETTING_HOP) || !subject_select(&all)->has_known_rules)
        return out;

    /* Larger rings get shorter hops, since a round takes one hop per node.  If no hop above 1 ms
     * works, the settings are unchanged. */
    for (int64_t hop_us = (all.nodes <= 5 ? 40 : 20) * US_PER_MS; hop_us > US_PER_MS; hop_us /= 2) {
        struct timers timers = all.timers;
        timers.hop_us = hop_us;
        /* The shortest legal heartbeat is the time allowed for one round.  That is longest with
         * QUORUM_NONE, where all other nodes may be down, so it works for every policy. */
        if (!settings_have(&all, SETTING_HEARTBEAT))
            timers.heartbeat_us = timers_derive(all.nodes, QUORUM_NONE, &timers).round_us;

        const struct timers derived = timers_derive(all.nodes, all.quorum, &timers);
        if (!all.unsafe && timers_first_violation(&derived) != INEQUALITY_COUNT)
            continue;

        out.specified_mask |= SETTING_BIT(HOP) | SETTING_BIT(HEARTBEAT);
        out.timers.hop_us = hop_us;
        out.timers.heartbeat_us = timers.heartbeat_us;
        break;
    }

    return out;
}

/* Adapts the settings kept from the last run to an example scenario.  The scenario's seed and
 * engine take precedence.  The user's program is kept unless the scenario needs other nodes.  A
 * built-in scenario defaults to the majority quorum that the course teaches. */
static void adapt_to_example(struct settings *settings, const struct scenario *scenario,
                             const struct builtin *builtin) {
    const struct settings *header = &scenario->settings;
    /* A dummy header with the maximum number of nodes, so that only the subject can make a line
     * unsupported. */
    struct trace_header run = { .subject = subject_select(settings),
                                .cluster.node_count = NODES_MAX };
    const struct subject_tui *tui = subject_tui_of(run.subject);
    if (tui->fill_most_capable_header != NULL)
        tui->fill_most_capable_header(&run);

    /* Lessons, and scenarios that name a program, need their own nodes. */
    const bool needs_specific_nodes = builtin != NULL && (builtin - builtins < lesson_count() ||
                                                          settings_have(header, SETTING_PROGRAM));
    struct statement_error error;
    settings->specified_mask &=
        ~(header->specified_mask & (SETTING_BIT(SEED) | SETTING_BIT(ENGINE)));

    if (needs_specific_nodes || scenario_validate(scenario, &run, &error, 1) > 0) {
        settings->specified_mask &= ~SETTINGS_OF_NODES;
        settings->programs = (struct program_config){};
    }

    /* The majority is only for the built-in election, and only if the scenario sets no quorum. */
    if (builtin == NULL || settings_have(header, SETTING_QUORUM) || settings_have_command(header) ||
        settings_have_command(settings))
        return;

    settings->quorum = QUORUM_MAJORITY;
    settings->specified_mask |= SETTING_BIT(QUORUM);
}

/* ---- preparing a run -------------------------------------------------------------------- */

const char *next_run_source(const struct next_run *self) {
    if (self->scenario_name[0] != '\0')
        return self->scenario_name;
    return self->command_line->source_count > 0 ? self->command_line->sources[0] : NULL;
}

/* Loads the chosen scenario, and builds the run's header and the comparison cluster's settings.  On
 * an error, fills self->diagnostics and returns false. */
static bool prepare(struct next_run *self) {
    struct diagnostics *diagnostics = &self->diagnostics;
    const char *source = next_run_source(self), *inline_text = self->command_line->scenario_text;
    const struct builtin *builtin = source != NULL ? builtin_find(source) : NULL;
    struct scenario *scenario = NULL;
    /* An example's name means the built-in scenario, even if a file has the same name. */
    if (builtin != NULL && self->is_from_examples)
        scenario = setup_load_builtin(source, diagnostics);
    else if (source != NULL)
        scenario = setup_load(source, diagnostics);
    else if (inline_text != NULL)
        scenario = setup_load_inline(inline_text, diagnostics);

    self->scenario = scenario;
    /* From here on `source` only names the scenario in messages, and is NULL if there is none. */
    if (source == NULL && inline_text != NULL)
        source = INLINE_SCENARIO_SOURCE;
    if (source != NULL && scenario == NULL)
        return false;

    /* A restart keeps the settings that were adapted when the scenario was opened. */
    if (scenario != NULL && self->is_from_examples && !self->is_restart)
        adapt_to_example(&self->options.settings, scenario, builtin);
    const struct settings settings = with_visible_hops(&self->options.settings, scenario);
    if (!run_header_build(&settings, scenario, source, &self->header, diagnostics))
        return false;

    self->header.programs.has_app_host = self->header.subject->runs_in_real_time;

    /* --at applies to the first run, and needs the simulator to reach that time reproducibly. */
    if (self->number == 1 && self->command_line->has_at) {
        self->header.engine = ENGINE_SIM;
        if (self->header.subject->runs_in_real_time ||
            (settings_have(&settings, SETTING_ENGINE) && settings.engine != ENGINE_SIM))
            diagnostics_add(diagnostics, EXIT_USAGE, 0, 0,
                            "--at needs the simulator, so it cannot be used with --engine threads "
                            "or a real cluster");
    }

    if (self->header.engine != ENGINE_SIM && sys_threads_unavailable_reason() != NULL)
        diagnostics_add(diagnostics, EXIT_USAGE, 0, 0, sys_threads_unavailable_reason());

    return diagnostics->exit_code == EXIT_PASS;
}

static void choose_name(struct next_run *self, const char *name) {
    ENSURE(text_copy_exact(self->scenario_name, sizeof self->scenario_name, name));
    /* `sources` is an array of pointers, and `operand` serves as its one element. */
    self->operand = self->scenario_name;
    self->options.sources = &self->operand;
    self->options.source_count = 1;
}

/* Chooses the example scenario `name`.  Keeps only the user's seed, engine and program. */
static void choose_example(struct next_run *self, const char *name) {
    struct settings kept = self->chosen_settings;
    kept.specified_mask &= SETTING_BIT(SEED) | SETTING_BIT(ENGINE) |
                           (settings_have_command(&kept) ? SETTINGS_OF_NODES : 0);
    settings_init(&self->options.settings);
    settings_override(&self->options.settings, &kept);
    settings_init(&self->comparison);
    self->is_restart = false;
    self->has_comparison = false;
    self->is_from_examples = true;
    choose_name(self, name);
}

static enum err open_log_dir(struct next_run *self, struct err_info *info) {
    const struct log_dir logs = { .path = self->options.log_dir, .force = self->options.force };
    struct text name = text_local(NAME_BYTES + sizeof "-2147483647-logs");
    text_append(&name, self->scenario != NULL ? self->header.scenario : "dashboard");
    if (self->number > 1)
        text_appendf(&name, "-%d", self->number);
    text_append(&name, "-logs");

    return log_dir_open(logs, name.data, &self->header, info);
}

int next_run_prepare_first(struct next_run *self, const struct tui_options *command_line) {
    struct statement_error error;
    struct err_info info;
    *self = (struct next_run){
        .command_line = command_line,
        .options = *command_line,
        .number = 1,
        .chosen_settings = command_line->settings,
        .has_comparison = command_line->compare != NULL,
    };
    settings_init(&self->comparison);
    if (self->has_comparison && !comparison_parse(&self->comparison, command_line->compare, &error))
        return diagnostics_usage_error("--compare `%s`: %s",
                                       text_excerpt(command_line->compare, 100), error.message);
    /* A recording has its own header, so there is no run to prepare. */
    if (command_line->is_replay)
        return EXIT_PASS;

    if (command_line->begins_course)
        choose_example(self, progress_lesson_to_begin());

    if (!prepare(self))
        return diagnostics_print(&self->diagnostics);

    return diagnostics_report(open_log_dir(self, &info), &info);
}

/* ---- replacing the run ------------------------------------------------------------------ */

/* Appends the run's number to the --trace path, if there is one: NAME-2. */
static enum err number_trace_path(struct next_run *self, struct err_info *info) {
    const char *name = self->command_line->trace_path;
    if (name == NULL)
        return ERR_NONE;

    self->options.trace_path = self->trace_path;
    if (!text_format_exact(self->trace_path, sizeof self->trace_path, "%s-%d", name, self->number))
        return output_error(name, ERR_WRITE, strerror(errno), info);
    return ERR_NONE;
}

/* Performs every step that can fail, and only then ends the current run.  On failure, restores
 * d->next to *before, shows the error and returns false. */
static bool start_run(struct dashboard *d, const struct next_run *before) {
    struct next_run *next = d->next_run;
    struct err_info error;
    next->number++;

    bool is_ok = prepare(next);
    error = next->diagnostics.first_error;
    is_ok = is_ok && number_trace_path(next, &error) == ERR_NONE;
    if (is_ok && subject_session_of(next->header.subject)->open_logs != NULL)
        is_ok = open_log_dir(next, &error) == ERR_NONE;
    if (is_ok && next->options.trace_path != NULL)
        is_ok = output_check(tui_options_overwrite_policy(&next->options), next->trace_path,
                             OUTPUT_TRACE, &error) == ERR_NONE;

    if (is_ok) {
        next->is_starting = true;
        d->should_exit = true;
        return true;
    }

    free(next->scenario);
    *next = *before;
    return status_message_error(d, "%s", error.text);
}

/* Returns true if the run may be replaced.  Shows an error for a recording or --readonly. */
static bool require_replaceable_run(struct dashboard *d) {
    if (d->next_run->command_line->is_replay)
        return status_message_error(d, "this is a recording: ringleader SCENARIO");
    return !d->is_readonly || dashboard_require_writable(d);
}

bool next_run_open(struct dashboard *d, const char *name) {
    if (!require_replaceable_run(d) || !scenario_control_check_name(d, name))
        return false;
    const struct next_run before = *d->next_run;
    choose_example(d->next_run, name);
    return start_run(d, &before);
}

bool next_run_restart(struct dashboard *d, const struct settings *overrides) {
    struct next_run *next = d->next_run;
    /* d->started keeps its scenario after it ends, so check that it is still running. */
    const bool is_running_scenario =
        d->started.scenario != NULL && dashboard_is_running_scenario(d);
    if (!require_replaceable_run(d))
        return false;
    if (!is_running_scenario && next_run_source(next) != NULL &&
        text_equal(next_run_source(next), "-"))
        return status_message_error(d, "the scenario came from stdin: it cannot be read again");

    const struct next_run before = *next;
    struct settings *settings = &next->options.settings;
    const bool changes_program = overrides != NULL && settings_have(overrides, SETTING_PROGRAM);
    settings->seed = d->session->header.seed;
    settings->specified_mask |= SETTING_BIT(SEED);

    /* Subject-specific settings do not apply to the built-in election or the example programs. */
    if (changes_program && (!settings_have_command(overrides) ||
                            example_program_find(overrides->programs.command) != NULL))
        settings->specified_mask &= ~SETTINGS_CUSTOM_MASK;
    if (overrides != NULL)
        settings_override(settings, overrides);
    if (changes_program)
        settings->specified_mask &=
            overrides->specified_mask | settings_supported_by(subject_select(settings));

    /* Examples opened later also run this program. */
    if (changes_program) {
        next->chosen_settings.programs = settings->programs;
        next->chosen_settings.specified_mask &= ~SETTINGS_OF_NODES;
        next->chosen_settings.specified_mask |= settings->specified_mask & SETTINGS_OF_NODES;
    }

    next->is_restart = true;
    next->has_comparison = d->comparison != NULL;
    if (next->has_comparison)
        next->comparison = d->comparison->overrides;
    if (is_running_scenario)
        choose_name(next, d->started.name);

    return start_run(d, &before);
}
