/* Merges and validates the settings of a run, and fills in its header. */
#include "runtime/session/run_header.h"

#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_settings.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/io/version.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_session.h"

/* Adds an error for each violated timer inequality, such as that a lease must expire before the
 * votes that support it.  The election's guarantees depend on these inequalities.  With --set
 * unsafe, adds only warnings. */
static void check_timers(const struct timers *timers, const struct settings *settings,
                         struct diagnostics *diagnostics) {
    /* Report the first line that sets a timer, where line 0 is the command line.  The settings from
     * HOP to DRIFT are the timers and the bound on clock drift. */
    uint32_t line = UINT32_MAX;
    for (enum setting i = SETTING_HOP; i <= SETTING_DRIFT; i++) {
        if (settings_have(settings, i) && settings->line[i] < line)
            line = settings->line[i];
    }

    if (line == UINT32_MAX)
        line = 0;

    for (enum timer_inequality i = 0; i < INEQUALITY_COUNT; i++) {
        struct text text = text_local(300);
        if (timers_satisfy(timers, i))
            continue;

        timers_describe_inequality(timers, i, 0, &text);
        diagnostics_add(diagnostics, settings->unsafe ? EXIT_PASS : EXIT_USAGE, line, 1, text.data);
    }

    if (diagnostics->exit_code != EXIT_PASS)
        diagnostics_add(diagnostics, EXIT_USAGE, line, 1,
                        "these timers are unsafe; change them, or allow them with --set unsafe");
}

/* Warns of each `drift` command beyond drift_ppm, the bound that the timers allow for.  Such clocks
 * can cause two concurrent leases, so there is no warning if the scenario expects that. */
static void warn_about_drift(const struct scenario *scenario, const struct subject *subject,
                             uint32_t drift_ppm, struct diagnostics *diagnostics) {
    if ((scenario_expected_violations(scenario, subject) >> PROPERTY_SINGLE_LEADER & 1u) != 0)
        return;

    for (int i = 0, warned = 0; i < scenario->count && warned < DIAGNOSTICS_SHOWN_MAX; i++) {
        const struct scenario_line *line = &scenario->line[i];
        struct text warning = text_local(160);

        if (line->statement.kind != STATEMENT_COMMAND ||
            !command_warn_on_drift(&line->statement.command, drift_ppm, &warning))
            continue;

        diagnostics_add(diagnostics, EXIT_PASS, line->line, line->column, warning.data);
        warned++;
    }
}

/* Warns of a last `wipe` or `restore` that can have no effect, because no node is started after it.
 */
static void warn_about_unused_disk(const struct scenario *scenario,
                                   struct diagnostics *diagnostics) {
    for (int i = scenario->count - 1; i >= 0; i--) {
        const struct scenario_line *line = &scenario->line[i];
        const enum command_kind kind = line->statement.command.kind;
        if (kind == COMMAND_REVIVE)
            return;
        if (!command_replaces_disk(kind))
            continue;

        diagnostics_add(diagnostics, EXIT_PASS, line->line, line->column,
                        text_temp("%s a disk at the node's next start, but no `revive` follows",
                                  kind == COMMAND_WIPE ? "`wipe` erases" : "`restore` replaces"));
        return;
    }
}

static bool accepts_setting(const struct subject *subject, enum setting setting) {
    return (settings_supported_by(subject) >> setting & 1) != 0;
}

static const char *usage_of(const struct subject *subject) {
    const char *usage = subject_settings_of(subject)->usage;
    return usage != NULL ? usage : subject->name;
}

/* Lists all subjects that accept an option, starting at `first`. */
static void describe_accepting_subjects(const struct subject *const *first, enum setting option,
                                        const char *word, struct err_info *info) {
    struct text text = err_info_begin(info);
    text_appendf(&text, "%s applies only to %s", word, usage_of(*first));

    for (const struct subject *const *other = first + 1; *other != NULL; other++) {
        if (accepts_setting(*other, option))
            text_appendf(&text, ", and to %s", usage_of(*other));
    }
}

/* Describes why `subject`, whose nodes run `command`, does not accept a setting.  `word` is the
 * setting as the user wrote it. */
static void describe_rejection(const struct subject *subject, const char *command,
                               enum setting option, const char *word, struct err_info *info) {
    /* Subjects are ordered from general to specific.  The message names the more specific of this
     * subject and the first that accepts the option. */
    const struct subject *const *owner = subjects_all();
    bool owner_is_later = false;
    for (; owner[1] != NULL && !accepts_setting(*owner, option); owner++)
        owner_is_later |= *owner == subject;

    if ((SETTINGS_BUILT_IN_ONLY >> option & 1) != 0)
        err_info_set(info, "%s is a setting of the built-in election%s; the nodes run `%s`", word,
                     option == SETTING_LEASE ? " or of a lock" : "", text_excerpt(command, 300));
    else if (!owner_is_later)
        err_info_set(info, "%s does not apply to %s", word, usage_of(subject));
    else if ((SETTINGS_EXTERNAL_ONLY >> option & 1) != 0)
        err_info_set(info, "%s needs a program for the nodes: ringleader ... -- PROGRAM", word);
    else
        describe_accepting_subjects(owner, option, word, info);
}

/* Returns true if the subject accepts all options.  Otherwise *info describes the first rejected
 * one. */
static bool accepts_options(const struct subject *subject, const char *command,
                            const struct settings *options, struct err_info *info) {
    const uint64_t unsupported = options->specified_mask & ~settings_supported_by(subject);
    if (unsupported == 0)
        return true;

    const enum setting first = (enum setting)__builtin_ctzll(unsupported);
    describe_rejection(subject, command, first,
                       text_temp("%s%s", setting_prefix(first), setting_name(first)), info);
    return false;
}

/* The built-in election guarantees a leader only with a quorum and safe timers. */
static bool accepts_recover(const struct trace_header *run, const struct settings *settings,
                            struct err_info *info) {
    if (!settings_have(settings, SETTING_RECOVER) || !run->subject->has_known_rules ||
        (run->cluster.policy != QUORUM_NONE &&
         timers_first_violation(&run->cluster.timers) == INEQUALITY_COUNT))
        return true;

    return err_describe(info, false, "--recover cannot be checked with %s; try --max-downtime",
                        run->cluster.policy == QUORUM_NONE ? "--quorum none" : "unsafe timers");
}

bool run_header_check_limits(const struct settings *limits, const struct trace_header *run,
                             struct err_info *info) {
    return accepts_options(run->subject, run->programs.command, limits, info) &&
           accepts_recover(run, limits, info);
}

/* Reports a scenario setting that the subject does not accept.  It is an error if ignoring it would
 * change what is checked.  One that only tunes another subject gets a warning, so that a scenario
 * can serve several subjects, as the built-in ones do. */
static void report_unsupported(const struct run_draft *draft, const struct subject *subject,
                               enum setting setting) {
    const struct setting_info *row = setting_info_of(setting);
    const uint32_t line = draft->settings.line[setting];
    struct err_info info;
    describe_rejection(subject, draft->settings.programs.command, setting,
                       text_temp("`%s`", row->name), &info);

    if (row->unsupported_message != NULL)
        diagnostics_add(draft->diagnostics, EXIT_USAGE, line, 1, row->unsupported_message);
    else if (row->property != NULL || (SETTINGS_AFFECTING_VERDICT >> setting & 1) != 0)
        diagnostics_add(draft->diagnostics, EXIT_USAGE, line, 1, info.text);
    else if (!draft->scenario->is_built_in)
        diagnostics_add(draft->diagnostics, EXIT_PASS, line, 1,
                        text_temp("skipped: %s", info.text));
}

static void drop_unsupported(struct run_draft *draft, const struct subject *subject) {
    struct settings *all = &draft->settings;
    for (enum setting i = 0; i < SETTINGS_MAX; i++) {
        if (!settings_have(all, i) || accepts_setting(subject, i))
            continue;

        /* scenario_validate() reports `break`. */
        if (draft->scenario != NULL && all->line[i] > 0 && i != SETTING_BREAK)
            report_unsupported(draft, subject, i);
        if ((SETTINGS_BUILT_IN_ONLY >> i & 1) == 0)
            settings_unset(all, i);
    }

    if (subject->has_known_rules)
        return;

    /* The subject's quorum is unknown, and the other timers serve only as units for scenarios. */
    all->quorum = QUORUM_NONE;
    all->broken_rules = (struct rule_set){};
    all->timers =
        (struct timers){ .hop_us = all->timers.hop_us,
                         .drift_ppm = all->timers.drift_ppm,
                         .lease_us =
                             accepts_setting(subject, SETTING_LEASE) ? all->timers.lease_us : 0 };
}

static bool complete_settings(struct run_draft *draft, const struct subject *subject) {
    const struct settings *all = &draft->settings;
    struct diagnostics *diagnostics = draft->diagnostics;
    drop_unsupported(draft, subject);
    if (subject_session_of(subject)->apply_defaults != NULL)
        subject_session_of(subject)->apply_defaults(draft);
    if (diagnostics->exit_code != EXIT_PASS)
        return false;

    struct statement_error error;
    if (!settings_check_ring(all, &error))
        diagnostics_add(diagnostics, EXIT_USAGE, all->line[SETTING_RING], error.column,
                        error.message);
    if (!settings_check_voters(all, &error))
        diagnostics_add(diagnostics, EXIT_USAGE, all->line[SETTING_VOTERS], error.column,
                        error.message);

    struct err_info info;
    if (diagnostics->exit_code == EXIT_PASS &&
        !accepts_options(subject, all->programs.command, draft->options, &info))
        diagnostics_add(diagnostics, EXIT_USAGE, 0, 0, info.text);

    return diagnostics->exit_code == EXIT_PASS;
}

static uint64_t random_seed(void) {
    uint64_t seed;
    if (getentropy(&seed, sizeof seed) != 0)
        seed = (uint64_t)time(NULL);
    return seed % 1000000; /* short enough to type */
}

static void fill_header(const struct run_draft *draft, const struct subject *subject,
                        struct trace_header *out) {
    const struct settings *all = &draft->settings;
    *out = (struct trace_header){
        .subject = subject,
        .engine = all->engine,
        .seed = settings_have(all, SETTING_SEED) ? all->seed : random_seed(),
        .max_downtime_us = all->max_downtime_us,
        .programs = all->programs,
    };

    text_copy(out->tool_version, sizeof out->tool_version, program_version);
    if (draft->scenario != NULL)
        text_copy(out->scenario, sizeof out->scenario, draft->scenario->settings.name);

    redact_allow(out->programs.names);
    for (uint8_t i = 0; i < all->nodes; i++)
        redact_allow(header_node_name(out, i).data);

    for (uint8_t i = 0; i < all->nodes; i++)
        out->ring[i] = all->ring.count > 0 ? all->ring.node[i] : i;

    elect_set_ring(&out->cluster, out->ring, all->nodes);
    out->cluster.policy = all->quorum;
    out->cluster.broken_rules = all->broken_rules;
    out->cluster.timers = timers_derive(all->nodes, all->quorum, &all->timers);
}

static void check_run(const struct run_draft *draft, const struct trace_header *run) {
    const struct subject *subject = run->subject;
    const struct scenario *scenario = draft->scenario;
    struct diagnostics *diagnostics = draft->diagnostics;
    struct statement_error errors[DIAGNOSTICS_SHOWN_MAX];

    if (scenario != NULL)
        diagnostics_add_errors(diagnostics, errors,
                               scenario_validate(scenario, run, errors, DIAGNOSTICS_SHOWN_MAX));
    if (scenario != NULL && diagnostics->exit_code == EXIT_PASS &&
        !scenario_check_restores(scenario, run, SET_EMPTY, errors))
        diagnostics_add_errors(diagnostics, errors, 1);
    if (subject_session_of(subject)->check_machine != NULL)
        subject_session_of(subject)->check_machine(draft);
    if (diagnostics->exit_code != EXIT_PASS)
        return;

    if (subject->has_known_rules) {
        if (scenario != NULL)
            warn_about_drift(scenario, subject, draft->settings.timers.drift_ppm, diagnostics);
        check_timers(&run->cluster.timers, &draft->settings, diagnostics);

        struct err_info info;
        if (!accepts_recover(run, &draft->settings, &info))
            diagnostics_add(diagnostics, EXIT_USAGE, draft->settings.line[SETTING_RECOVER], 1,
                            info.text);
    } else if (scenario != NULL) {
        warn_about_unused_disk(scenario, diagnostics);
    }
}

bool run_header_build(const struct settings *overrides, const struct scenario *scenario,
                      const char *source, struct trace_header *out,
                      struct diagnostics *diagnostics) {
    struct run_draft draft = { .options = overrides,
                               .scenario = scenario,
                               .diagnostics = diagnostics };
    diagnostics_init(diagnostics, source != NULL ? source : "");
    if (scenario != NULL)
        draft.settings = scenario->settings;
    else
        settings_init(&draft.settings);
    settings_override(&draft.settings, overrides);

    const struct subject *subject = subject_select(&draft.settings);
    if (!complete_settings(&draft, subject))
        return false;

    fill_header(&draft, subject, out);
    check_run(&draft, out);
    return diagnostics->exit_code == EXIT_PASS;
}
