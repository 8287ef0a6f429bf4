/* Loads scenarios, and turns settings into a run's header, which fully describes the run. */
#include "runtime/session/setup.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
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
#include "runtime/io/builtin.h"
#include "runtime/io/lines.h"
#include "runtime/io/print.h"
#include "runtime/io/file_type.h"
#include "runtime/io/version.h"
#include "runtime/session/catalog.h"
#include "runtime/session/comparison.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/waiting.h"

enum { SCENARIO_BYTES_MAX = 1 << 20 };
/* One byte more than a scenario may have, so that parse() notices a longer one. */
enum { LOADED_BYTES = SCENARIO_BYTES_MAX + 1 };

/* ---- loading a scenario ----------------------------------------------------------------- */

/* Returns true if the settings run only the built-in election or an example program.  A scenario
 * file is untrusted, and may not choose a command, an argument or another subject. */
static bool runs_only_builtins(const struct settings *settings) {
    const struct builtin *program = example_program_find(settings->programs.command);

    /* These settings include shell commands. */
    if ((settings->specified_mask & settings_command_line_only()) != 0)
        return false;
    if (!settings_have_command(settings))
        return true;
    return program != NULL && text_equal(program->name, settings->programs.command);
}

/* Adds an error if the scenario selects a program, or a comparison cluster, that an untrusted file
 * may not choose. */
static void check_only_builtins(const struct scenario *scenario, struct diagnostics *diagnostics) {
    struct settings second;
    struct statement_error error;
    const uint32_t line = scenario->comparison_line, column = scenario->comparison_column;
    if (!runs_only_builtins(&scenario->settings))
        diagnostics_add(diagnostics, EXIT_USAGE, scenario->settings.line[SETTING_PROGRAM],
                        scenario->program_column, SCENARIO_ONLY_EXAMPLES);
    if (line == 0)
        return;

    /* An error's column counts from 1 within the value, which begins at `column` of the line. */
    if (!comparison_parse(&second, scenario->comparison, &error))
        diagnostics_add(diagnostics, EXIT_USAGE, line, column + error.column - 1, error.message);
    else if (!runs_only_builtins(&second))
        diagnostics_add(diagnostics, EXIT_USAGE, line, column, SCENARIO_ONLY_EXAMPLES);
}

static void *allocate(size_t bytes, struct diagnostics *diagnostics) {
    void *memory = malloc(bytes);
    if (memory == NULL)
        diagnostics_add(diagnostics, EXIT_ENVIRONMENT, 0, 0, err_text(ERR_NO_MEMORY));
    return memory;
}

/* Returns a description of the text if it is a trace or JSON results, otherwise NULL. */
static const char *detect_non_scenario(const char *bytes, size_t length) {
    struct text start = text_local(32);
    text_append_n(&start, bytes, length);

    if (text_starts_with(start.data, TRACE_BEGIN))
        return "a trace";
    return text_starts_with(start.data, RESULTS_BEGIN) ? "a results file" : NULL;
}

static bool is_empty(const struct scenario *scenario) {
    return scenario->count == 0 && scenario->settings.specified_mask == 0 &&
           scenario->comparison_line == 0 && scenario->needs_line == 0;
}

/* Parses and checks the text of the scenario that diagnostics->source names.  Returns it in memory
 * from malloc, or NULL after adding the errors. */
static struct scenario *parse(const char *bytes, size_t length, struct diagnostics *diagnostics) {
    const char *other = detect_non_scenario(bytes, length);
    if (other != NULL) {
        diagnostics_add(diagnostics, EXIT_USAGE, 0, 0,
                        text_temp("%.300s is %s, not a scenario; read it with `ringleader explain`",
                                  diagnostics->source, other));
        return NULL;
    }

    if (length > SCENARIO_BYTES_MAX) {
        diagnostics_add(
            diagnostics, EXIT_USAGE, 0, 0,
            text_temp("%.300s is larger than %d bytes", diagnostics->source, SCENARIO_BYTES_MAX));
        return NULL;
    }

    struct scenario *scenario = allocate(sizeof *scenario, diagnostics);
    if (scenario == NULL)
        return NULL;

    struct text name = text_local(NAME_BYTES);
    const char *slash = strrchr(diagnostics->source, '/');
    const char *base = slash != NULL ? slash + 1 : diagnostics->source, *end = strrchr(base, '.');
    if (end == NULL || !text_equal(end, ".ring"))
        end = base + strlen(base);
    if (!text_equal(diagnostics->source, INLINE_SCENARIO_SOURCE))
        text_append_n(&name, base, (size_t)(end - base));

    struct statement_error errors[DIAGNOSTICS_SHOWN_MAX];
    diagnostics_add_errors(
        diagnostics, errors,
        scenario_parse(bytes, length, name.data, scenario, errors, DIAGNOSTICS_SHOWN_MAX));
    scenario->text_hash = hash_bytes(bytes, length);
    if (diagnostics->exit_code == EXIT_PASS)
        check_only_builtins(scenario, diagnostics);
    if (diagnostics->exit_code == EXIT_PASS && is_empty(scenario))
        diagnostics_add(
            diagnostics, EXIT_USAGE, 0, 0,
            text_temp("%.300s: the scenario is empty; it needs a line such as `expect leader`",
                      diagnostics->source));
    if (diagnostics->exit_code == EXIT_PASS)
        return scenario;

    free(scenario);
    return NULL;
}

/* If the text is a single line, replaces each `;` by a newline and each `\;` by `;`, in place.
 * Returns the new length.  An oversized text is left for parse() to reject. */
static size_t split_one_liner(char *bytes, size_t length) {
    if (length == 0 || length > SCENARIO_BYTES_MAX || memchr(bytes, '\n', length - 1) != NULL)
        return length;

    size_t new_length = 0;
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] == '\\' && i + 1 < length && bytes[i + 1] == ';')
            i++;
        else if (bytes[i] == ';')
            bytes[i] = '\n';
        bytes[new_length++] = bytes[i];
    }

    return new_length;
}

bool setup_is_readable_file(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, R_OK) == 0;
}

int setup_read_file(const char *path, char *out, size_t bytes, size_t *length) {
    struct wait_handle waiting = lines_begin_waiting(path);
    FILE *file = text_equal(path, "-") ? stdin : fopen(path, "re");
    *length = file != NULL ? fread(out, 1, bytes, file) : 0;
    const int error = file == NULL || ferror(file) ? errno : 0;
    waiting_end(&waiting);
    if (file != NULL && file != stdin)
        fclose(file);

    errno = error;
    if (error == 0)
        return EXIT_PASS;
    return error == ENOENT || error == EISDIR || error == ENOTDIR ? EXIT_USAGE : EXIT_ENVIRONMENT;
}

static void add_read_error(const char *path, int code, struct diagnostics *diagnostics) {
    const char *reason = strerror(errno);

    const char *names[100];
    int count = 0;
    for (; count < builtin_count && count < 100; count++)
        names[count] = builtins[count].name;
    diagnostics_add(
        diagnostics, code, 0, 0,
        text_temp("cannot read %.300s: %s%s", path, reason, did_you_mean(path, names, count).data));
}

struct scenario *setup_load(const char *path, struct diagnostics *diagnostics) {
    if (builtin_find(path) != NULL && !setup_is_readable_file(path))
        return setup_load_builtin(path, diagnostics);

    diagnostics_init(diagnostics, path);
    const struct builtin *listed = catalog_find_scenario(path);
    if (listed != NULL && !setup_is_readable_file(path))
        return parse(listed->contents, listed->length, diagnostics);

    char *loaded = allocate(LOADED_BYTES, diagnostics);
    if (loaded == NULL)
        return NULL;

    struct scenario *scenario = NULL;
    size_t length;
    const int code = setup_read_file(path, loaded, LOADED_BYTES, &length);
    if (text_equal(path, "-"))
        length = split_one_liner(loaded, length);
    if (code == EXIT_PASS)
        scenario = parse(loaded, length, diagnostics);
    else
        add_read_error(path, code, diagnostics);

    free(loaded);
    return scenario;
}

struct scenario *setup_load_builtin(const char *name, struct diagnostics *diagnostics) {
    const struct builtin *builtin = builtin_find(name);
    diagnostics_init(diagnostics, name);

    struct scenario *scenario = parse(builtin->contents, builtin->length, diagnostics);
    if (scenario != NULL)
        scenario->is_built_in = true;
    return scenario;
}

struct scenario *setup_load_inline(const char *lines, struct diagnostics *diagnostics) {
    diagnostics_init(diagnostics, INLINE_SCENARIO_SOURCE);
    char *loaded = allocate(LOADED_BYTES, diagnostics);
    if (loaded == NULL)
        return NULL;

    const size_t length = strnlen(lines, LOADED_BYTES);
    memcpy(loaded, lines, length);

    struct scenario *scenario = parse(loaded, split_one_liner(loaded, length), diagnostics);
    free(loaded);
    return scenario;
}

/* ---- the header ------------------------------------------------------------------------- */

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

/* Warns of a last `wipe` that can have no effect, because no node is started after it. */
static void warn_about_unused_wipe(const struct scenario *scenario,
                                   struct diagnostics *diagnostics) {
    for (int i = scenario->count - 1; i >= 0; i--) {
        const struct scenario_line *line = &scenario->line[i];
        const enum command_kind kind = line->statement.command.kind;
        if (kind == COMMAND_REVIVE)
            return;
        if (kind != COMMAND_WIPE)
            continue;

        diagnostics_add(diagnostics, EXIT_PASS, line->line, line->column,
                        "`wipe` erases a disk at the node's next start, but no `revive` follows");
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
    struct text text = text_init(info->text, sizeof info->text);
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
        err_info_set(info, "%s is a setting of the built-in election%s; the nodes run `%.300s`",
                     word, option == SETTING_LEASE ? " or of a lock" : "", command);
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
        (run->elect.policy != QUORUM_NONE &&
         timers_first_violation(&run->elect.timers) == INEQUALITY_COUNT))
        return true;

    return err_describe(info, false, "--recover cannot be checked with %s; try --max-downtime",
                        run->elect.policy == QUORUM_NONE ? "--quorum none" : "unsafe timers");
}

bool setup_check_limits(const struct settings *limits, const struct trace_header *run,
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
    all->broken_rules = (struct rule_set){ 0 };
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

    for (uint8_t i = 0; i < all->nodes; i++)
        out->ring[i] = all->ring.count > 0 ? all->ring.node[i] : i;

    elect_set_ring(&out->elect, out->ring, all->nodes);
    out->elect.policy = all->quorum;
    out->elect.broken_rules = all->broken_rules;
    out->elect.timers = timers_derive(all->nodes, all->quorum, &all->timers);
}

static void check_run(const struct run_draft *draft, const struct trace_header *run) {
    const struct subject *subject = run->subject;
    const struct scenario *scenario = draft->scenario;
    struct diagnostics *diagnostics = draft->diagnostics;
    struct statement_error errors[DIAGNOSTICS_SHOWN_MAX];

    if (scenario != NULL)
        diagnostics_add_errors(diagnostics, errors,
                               scenario_validate(scenario, run, errors, DIAGNOSTICS_SHOWN_MAX));
    if (subject_session_of(subject)->check_machine != NULL)
        subject_session_of(subject)->check_machine(draft);
    if (diagnostics->exit_code != EXIT_PASS)
        return;

    if (subject->has_known_rules) {
        if (scenario != NULL)
            warn_about_drift(scenario, subject, draft->settings.timers.drift_ppm, diagnostics);
        check_timers(&run->elect.timers, &draft->settings, diagnostics);

        struct err_info info;
        if (!accepts_recover(run, &draft->settings, &info))
            diagnostics_add(diagnostics, EXIT_USAGE, draft->settings.line[SETTING_RECOVER], 1,
                            info.text);
    } else if (scenario != NULL) {
        warn_about_unused_wipe(scenario, diagnostics);
    }
}

bool setup_build_header(const struct settings *overrides, const struct scenario *scenario,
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
