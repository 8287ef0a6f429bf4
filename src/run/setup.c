/* Loads scenarios, and turns settings into the header of a run, which is all that describes it.
 *
 * `over` is the settings of the command line, which override a scenario's. */
#include "run/setup.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/quorum.h"
#include "election/timers.h"
#include "io/builtin.h"
#include "io/lines.h"
#include "io/print.h"
#include "io/version.h"
#include "run/machine_probe.h"
#include "run/programs.h"
#include "run/second_run.h"
#include "run/stores.h"
#include "run/systems.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "scenario/statement.h"
#include "threads/waiting.h"
#include "trace/command.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/subject.h"
#include "systems/adapters.h"

enum { SCENARIO_BYTES_MAX = 1 << 20, ERRORS_SHOWN_MAX = 20 };

static char loaded[SCENARIO_BYTES_MAX + 1];
static struct statement_error errors[ERRORS_SHOWN_MAX];

/* ---- errors ----------------------------------------------------------------------------- */

int exit_code_report(enum err err, const struct err_info *info) {
    if (err == ERR_NONE || err == ERR_PIPE_CLOSED)
        return EXIT_HOLDS;

    const bool explained = info != NULL && info->text[0] != '\0';
    fputs("ringleader: ", stderr);
    print_lines(stderr, explained ? info->text : err_text(err));
    fputs("\n", stderr);
    return err_exit_code(err);
}

int setup_refuse(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    fputs("ringleader: ", stderr);
    print_arguments(stderr, format, arguments);
    fputs("\n", stderr);
    va_end(arguments);
    return EXIT_USAGE;
}

/* Empties the diagnostics, and names the file that further ones are about. */
static void clear(struct diagnostics *self, const char *source) {
    self->source = source != NULL && text_equal(source, "-") ? "stdin" : source;
    self->exit = EXIT_HOLDS;
    self->lines[0] = '\0';
}

void diagnostics_add(struct diagnostics *self, int exit, uint32_t line, uint32_t column,
                     const char *message) {
    const char *place = line > 0 ? text_temp("%s:%u:%u: ", self->source, line, column) : "";
    const size_t length = strlen(self->lines);
    (void)text_format(self->lines + length, sizeof self->lines - length, "%s%s%s\n",
                      line > 0 ? place : "ringleader: ", exit == EXIT_HOLDS ? "warning: " : "",
                      message);
    if (self->exit != EXIT_HOLDS)
        return;

    err_info_describe(&self->first, "%s%s", place, message);
    self->exit = exit;
}

/* Adds the first `count` entries of the file-wide array `errors` as usage errors. */
static void add_errors(struct diagnostics *self, int count) {
    for (int i = 0; i < count; i++)
        diagnostics_add(self, EXIT_USAGE, errors[i].line, errors[i].column, errors[i].message);
}

int diagnostics_print(const struct diagnostics *self) {
    print_lines(stderr, self->lines);
    return self->exit;
}

/* ---- loading a scenario ----------------------------------------------------------------- */

/* Do the settings run nothing but the built-in election or a program of the gallery?  A file is
 * untrusted: it may not choose a command, an argument or a real system. */
static bool is_of_gallery(const struct settings *settings) {
    const struct builtin *program = gallery_find(settings->programs.command);

    /* Among these are shell commands for a real system. */
    if ((settings->given & SETTINGS_OF_COMMAND_LINE) != 0)
        return false;
    if (!settings_run_program(settings))
        return true;
    return program != NULL && text_equal(program->name, settings->programs.command);
}

/* Adds an error if the scenario's `program` or `beside` line would run anything that a file may
 * not choose.  `beside` has the settings or the program of a second run; its line is 0 if there
 * is none. */
static void check_gallery(const struct scenario *scenario, struct diagnostics *diagnostics) {
    struct settings second;
    struct statement_error error;
    const uint32_t line = scenario->beside_line, column = scenario->beside_column;
    if (!is_of_gallery(&scenario->header))
        diagnostics_add(diagnostics, EXIT_USAGE, scenario->header.line[SETTING_PROGRAM],
                        scenario->program_column, SCENARIO_ONLY_GALLERY);
    if (line == 0)
        return;

    /* An error's column counts from 1 within the value, which begins at `column` of the line. */
    if (!second_run_parse(&second, scenario->beside, &error))
        diagnostics_add(diagnostics, EXIT_USAGE, line, column + error.column - 1, error.message);
    else if (!is_of_gallery(&second))
        diagnostics_add(diagnostics, EXIT_USAGE, line, column, SCENARIO_ONLY_GALLERY);
}

/* Parses and checks the text of the scenario that diagnostics->source names.  Returns it in memory
 * from malloc, or NULL after adding the errors. */
static struct scenario *parse(const char *bytes, size_t length, struct diagnostics *diagnostics) {
    if (length > SCENARIO_BYTES_MAX) {
        diagnostics_add(
            diagnostics, EXIT_USAGE, 0, 0,
            text_temp("%.300s is larger than %d bytes", diagnostics->source, SCENARIO_BYTES_MAX));
        return NULL;
    }

    struct scenario *scenario = malloc(sizeof *scenario);
    if (scenario == NULL) {
        diagnostics_add(diagnostics, EXIT_ENVIRONMENT, 0, 0, err_text(ERR_NO_MEMORY));
        return NULL;
    }

    /* Its name is that of its file, without the folder and ".ring". */
    struct text name = text_local(NAME_BYTES);
    const char *slash = strrchr(diagnostics->source, '/');
    const char *base = slash != NULL ? slash + 1 : diagnostics->source, *end = strrchr(base, '.');
    if (end == NULL || !text_equal(end, ".ring"))
        end = base + strlen(base);
    if (!text_equal(diagnostics->source, WRITTEN_SOURCE))
        text_add_n(&name, base, (size_t)(end - base));

    add_errors(diagnostics,
               scenario_parse(bytes, length, name.data, scenario, errors, ERRORS_SHOWN_MAX));
    if (diagnostics->exit == EXIT_HOLDS)
        check_gallery(scenario, diagnostics);
    if (diagnostics->exit == EXIT_HOLDS)
        return scenario;

    free(scenario);
    return NULL;
}

bool setup_is_file(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, R_OK) == 0;
}

int setup_read(const char *path, char *out, size_t bytes, size_t *length) {
    struct wait_handle waiting = lines_begin_waiting(path);
    FILE *file = text_equal(path, "-") ? stdin : fopen(path, "re");
    *length = file != NULL ? fread(out, 1, bytes, file) : 0;
    const int error = file == NULL || ferror(file) ? errno : 0;
    waiting_end(&waiting);
    if (file != NULL && file != stdin)
        fclose(file);

    errno = error;
    if (error == 0)
        return EXIT_HOLDS;
    return error == ENOENT || error == EISDIR || error == ENOTDIR ? EXIT_USAGE : EXIT_ENVIRONMENT;
}

struct scenario *setup_load(const char *path, struct diagnostics *diagnostics) {
    if (builtin_find(path) != NULL && !setup_is_file(path))
        return setup_load_builtin(path, diagnostics);

    clear(diagnostics, path);
    const struct builtin *for_system = system_scenario_find(path);
    if (for_system != NULL && !setup_is_file(path))
        return parse(for_system->bytes, for_system->length, diagnostics);

    size_t length;

    /* `loaded` is one byte larger than a scenario may be, so that parse() notices a longer
     * file. */
    const int code = setup_read(path, loaded, sizeof loaded, &length);
    if (code == EXIT_HOLDS)
        return parse(loaded, length, diagnostics);

    const char *reason = strerror(errno);

    const char *names[100];
    int count = 0;
    for (; count < builtin_count && count < 100; count++)
        names[count] = builtins[count].name;
    diagnostics_add(
        diagnostics, code, 0, 0,
        text_temp("cannot read %.300s: %s%s", path, reason, did_you_mean(path, names, count)));
    return NULL;
}

struct scenario *setup_load_builtin(const char *name, struct diagnostics *diagnostics) {
    const struct builtin *builtin = builtin_find(name);
    clear(diagnostics, name);

    struct scenario *scenario = parse(builtin->bytes, builtin->length, diagnostics);
    if (scenario != NULL)
        scenario->is_built_in = true;
    return scenario;
}

struct scenario *setup_load_written(const char *lines, struct diagnostics *diagnostics) {
    struct text text = text_in(loaded, sizeof loaded);

    const char end = scenario_line_end(lines);
    for (const char *at = lines; *at != '\0'; text_add_char(&text, '\n'))
        at = scenario_next_line(at, end, &text);
    clear(diagnostics, WRITTEN_SOURCE);

    /* If it did not fit, the excessive length makes parse() refuse it. */
    return parse(text.data, text.cut ? sizeof loaded : text.length, diagnostics);
}

/* ---- the header ------------------------------------------------------------------------- */

/* Adds an error for each inequality between the timers that does not hold; the election's
 * guarantees rest on them.  With `unsafe` they are only warnings.  An example is that a lease
 * must end before the votes that it rests on.  `unsafe` is the option --unsafe. */
static void check_timers(const struct timers *timers, const struct settings *settings,
                         struct diagnostics *diagnostics) {
    /* Blame the first line that sets a timer; 0, the command line, comes before all.  The
     * settings from HOP to DRIFT are the timers and the bound on clock drift. */
    uint32_t line = UINT32_MAX;
    for (enum setting i = SETTING_HOP; i <= SETTING_DRIFT; i++) {
        if (settings_have(settings, i) && settings->line[i] < line)
            line = settings->line[i];
    }

    if (line == UINT32_MAX)
        line = 0;

    for (enum timer_inequality i = 0; i < INEQUALITY_COUNT; i++) {
        struct text text = text_local(300);
        if (timers_hold(timers, i))
            continue;

        timers_explain(timers, i, 0, &text);
        diagnostics_add(diagnostics, settings->unsafe ? EXIT_HOLDS : EXIT_USAGE, line, 1,
                        text.data);
    }

    if (diagnostics->exit != EXIT_HOLDS)
        diagnostics_add(diagnostics, EXIT_USAGE, line, 1,
                        "these timers are refused; change them, or allow them with --unsafe");
}

/* Warns of each `drift` command beyond drift_ppm, the bound that the timers allow for.  Such
 * clocks can lead to two leases at once (property S2), so there is no warning if the scenario
 * expects that. */
static void warn_of_drift(const struct scenario *scenario, uint32_t drift_ppm,
                          struct diagnostics *diagnostics) {
    if ((scenario_expected(scenario, SUBJECT_BUILTIN) >> PROPERTY_S2 & 1u) != 0)
        return;

    for (int i = 0, warned = 0; i < scenario->count && warned < ERRORS_SHOWN_MAX; i++) {
        const struct scenario_line *line = &scenario->line[i];
        struct text warning = text_local(160);

        if (line->statement.kind != STATEMENT_COMMAND ||
            !command_warn(&line->statement.command, drift_ppm, &warning))
            continue;

        diagnostics_add(diagnostics, EXIT_HOLDS, line->line, line->column, warning.data);
        warned++;
    }
}

/* Warns of a last `wipe` that can have no effect, because no node is started after it. */
static void warn_of_no_start(const struct scenario *scenario, struct diagnostics *diagnostics) {
    for (int i = scenario->count - 1; i >= 0; i--) {
        const struct scenario_line *line = &scenario->line[i];
        const enum command_kind kind = line->statement.command.kind;
        if (kind == COMMAND_REVIVE)
            return;
        if (kind != COMMAND_WIPE)
            continue;

        diagnostics_add(diagnostics, EXIT_HOLDS, line->line, line->column,
                        "`wipe` empties a disk at the node's next start, but no `revive` follows");
        return;
    }
}

/* Returns false, with the reason in *why, if an option in `over` does not apply to this subject.
 * `program` is the nodes' command, for the message.  In a scenario's header such a setting is
 * just ignored. */
static bool options_suit(const struct settings *over, enum subject subject, const char *program,
                         struct err_info *why) {
    const bool is_system = subject_info[subject].has_sandbox;
    const bool runs_command = subject_info[subject].runs_command;
    const uint64_t by_service =
        subject_info[subject].reports_work ? SETTINGS_NOT_OF_SERVICES : SETTINGS_OF_SERVICES;

    /* The settings that are ruled out by being a real system or not, and by running a command or
     * not. */
    const uint64_t by_system = is_system ? SETTINGS_OF_PROGRAMS : SETTINGS_OF_SYSTEMS;
    const uint64_t by_program = runs_command ? SETTINGS_OF_ELECTION : SETTINGS_OF_PROGRAMS;

    for (enum setting i = 0; i < SETTING_COUNT; i++) {
        if (((over->given & by_service) >> i & 1) != 0)
            return err_describe(why, false,
                                "--%s is %s for a service with a lock: --store STORE --works REGEX "
                                "-- SERVICE (ringleader help locks)",
                                setting_word(i),
                                subject_info[subject].reports_work ? "not" : "only");
        if (((over->given & (by_system | by_program)) >> i & 1) == 0)
            continue;
        if ((by_system >> i & 1) != 0)
            return err_describe(why, false,
                                "--%s is %s for real systems: -- NAME, or --state COMMAND -- START "
                                "(ringleader help systems)",
                                setting_word(i), is_system ? "not" : "only");
        if (runs_command)
            return err_describe(
                why, false, "--%s is a setting of the built-in election; the nodes run `%.300s`",
                setting_word(i), program);

        return err_describe(why, false,
                            "--%s needs a program for the nodes: ringleader ... -- PROGRAM",
                            setting_word(i));
    }

    return true;
}

/* Decides from the settings whether the run tests the built-in election, a program or a real
 * system. */
static enum subject subject_of(const struct settings *all) {
    if (programs_are_service(&all->programs))
        return SUBJECT_SERVICE;
    if (!settings_run_program(all))
        return SUBJECT_BUILTIN;

    /* A file can only name a program of the gallery.  So a real system is meant only on the
     * command line: with --state, or by naming a system's file. */
    const bool is_from_file = all->line[SETTING_PROGRAM] != 0;
    return !is_from_file && systems_meant(&all->programs) ? SUBJECT_SYSTEM : SUBJECT_PROGRAM;
}

/* Adds an error if `voters` is given and does not fit the run.  Unlike other settings it is not
 * ignored in a file: the scenario would test something else than it says. */
static void check_voters(const struct settings *all, enum subject subject,
                         struct diagnostics *diagnostics) {
    const uint32_t line = all->line[SETTING_VOTERS];
    struct statement_error error;
    if (set_is_empty(all->programs.voters))
        return;

    if (subject_info[subject].has_known_rules)
        diagnostics_add(diagnostics, EXIT_USAGE, line, 1, VOTERS_NEED_PROGRAM);
    else if (!settings_check_voters(all, &error))
        diagnostics_add(diagnostics, EXIT_USAGE, line, error.column, error.message);
}

/* Does a line of the scenario, which may be NULL, make a clock jump? */
static bool steps_clock(const struct scenario *scenario) {
    for (int i = 0; scenario != NULL && i < scenario->count; i++) {
        if (scenario->line[i].statement.command.kind == COMMAND_CLOCK)
            return true;
    }

    return false;
}

/* Adds an error if this machine cannot do to a real system what the scenario or a setting asks. */
static void check_machine(const struct settings *all, const struct scenario *scenario,
                          struct diagnostics *diagnostics) {
    const struct scenario_line *line = NULL;
    struct err_info info;
    enum err err = scenario != NULL ? machine_probe_scenario(scenario, &line, &info) : ERR_NONE;
    if (err != ERR_NONE) {
        diagnostics_add(diagnostics, err_exit_code(err), line->line, line->column, info.text);
        return;
    }

    err = all->programs.movable_clocks ? machine_probe_clocks(&info) : ERR_NONE;
    if (err != ERR_NONE)
        diagnostics_add(diagnostics, err_exit_code(err), all->line[SETTING_MOVABLE_CLOCKS], 1,
                        info.text);
}

/* Forgets the settings for the shape of a real system, in a run that has none.  Like `voters`,
 * `kinds` is not ignored in a file. */
static void drop_shape(struct settings *all, struct diagnostics *diagnostics) {
    memset(&all->programs.kinds, 0, sizeof all->programs.kinds);
    memset(all->programs.leaders, 0, sizeof all->programs.leaders);
    if (all->line[SETTING_KINDS] > 0)
        diagnostics_add(diagnostics, EXIT_USAGE, all->line[SETTING_KINDS], 1, KINDS_NEED_SYSTEM);
}

/* Decides what is under test, and checks that the settings and the scenario fit it.  `all` is
 * the merged settings, which a real system completes with its defaults.  Sets the subject, the
 * clients and the number of nodes in `run`.  Returns false after adding errors. */
static bool choose_subject(const struct settings *over, struct settings *all,
                           const struct scenario *scenario, struct trace_header *run,
                           struct diagnostics *diagnostics) {
    struct statement_error error;
    struct err_info info;
    run->subject = subject_of(all);
    const bool wants_short =
        settings_have(over, SETTING_TIMEOUTS) && text_equal(over->programs.timeouts, "short");
    enum setting blamed = SETTING_COUNT;
    enum err err = ERR_NONE;
    run->counts_impacts = subject_info[run->subject].has_sandbox;

    if (run->subject == SUBJECT_SYSTEM)
        err = systems_complete(all, run, &blamed, &info);
    else
        drop_shape(all, diagnostics);
    if (run->subject == SUBJECT_SERVICE) {
        /* What a scenario says for other subjects is ignored. */
        all->ring.count = 0;
        err = IN_BROWSER ? programs_refuse_system(&info) : stores_complete(all, &info);
    } else {
        all->programs.store_nodes = 0;
        all->programs.idle_us = 0;
    }

    if (err != ERR_NONE) {
        diagnostics_add(diagnostics, err_exit_code(err),
                        blamed < SETTING_COUNT ? all->line[blamed] : 0, 1, info.text);
        return false;
    }

    if (wants_short && !text_equal(all->programs.timeouts, "short"))
        diagnostics_add(diagnostics, EXIT_HOLDS, 0, 0,
                        "this system has no short timeouts, so it runs with its default ones");

    if (!settings_check(all, &error))
        diagnostics_add(diagnostics, EXIT_USAGE, all->line[SETTING_RING], error.column,
                        error.message);
    check_voters(all, run->subject, diagnostics);
    if (diagnostics->exit == EXIT_HOLDS &&
        !options_suit(over, run->subject, all->programs.command, &info))
        diagnostics_add(diagnostics, EXIT_USAGE, 0, 0, info.text);
    if (diagnostics->exit != EXIT_HOLDS)
        return false;

    run->elect.nodes = all->nodes;
    all->programs.movable_clocks = subject_info[run->subject].has_sandbox &&
                                   (all->programs.movable_clocks || steps_clock(scenario));
    run->programs.movable_clocks = all->programs.movable_clocks;
    memcpy(run->programs.leader_sends, all->programs.leader_sends, EVENT_WORD_BYTES);
    run->programs.kinds = all->programs.kinds;
    if (run->subject == SUBJECT_SYSTEM)
        run->programs = all->programs; /* with what its file offers */

    if (scenario != NULL)
        add_errors(diagnostics, scenario_suits(scenario, run, errors, ERRORS_SHOWN_MAX));
    if (subject_info[run->subject].speaks_node_protocol &&
        programs_find(all->programs.command, &info) != ERR_NONE)
        diagnostics_add(diagnostics, EXIT_USAGE, all->line[SETTING_PROGRAM], 1, info.text);
    if (!IN_BROWSER && diagnostics->exit == EXIT_HOLDS && subject_info[run->subject].has_sandbox)
        check_machine(all, scenario, diagnostics);

    return diagnostics->exit == EXIT_HOLDS;
}

bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct diagnostics *diagnostics) {
    struct settings all;
    struct trace_header run = { 0 };
    clear(diagnostics, source != NULL ? source : "");
    settings_init(&all);
    if (scenario != NULL)
        all = scenario->header;

    settings_override(&all, over);
    if (!choose_subject(over, &all, scenario, &run, diagnostics))
        return false;

    if (!settings_have(&all, SETTING_SEED)) {
        if (getentropy(&all.seed, sizeof all.seed) != 0)
            all.seed = (uint64_t)time(NULL);
        all.seed %= 1000000; /* short enough to type */
    }

    *out = run;
    out->engine = all.engine;
    out->seed = all.seed;
    out->max_outage_us = all.max_outage_us;

    text_copy(out->program, sizeof out->program, program_version);
    text_copy(out->scenario, sizeof out->scenario, scenario != NULL ? scenario->header.name : "");
    for (uint8_t i = 0; i < all.nodes; i++)
        out->ring[i] = all.ring.count > 0 ? all.ring.node[i] : i;

    elect_ring(&out->elect, out->ring, all.nodes);

    if (subject_info[run.subject].has_known_rules) {
        out->elect.policy = all.quorum;
        out->elect.broken = all.broken;
        out->elect.timers = timers_derive(all.nodes, all.quorum, &all.timers);
        if (scenario != NULL)
            warn_of_drift(scenario, all.timers.drift_ppm, diagnostics);

        check_timers(&out->elect.timers, &all, diagnostics);
        return diagnostics->exit == EXIT_HOLDS;
    }

    if (scenario != NULL)
        warn_of_no_start(scenario, diagnostics);

    /* Programs need timers only as units for scenarios.  For a real system the vote timeout, P, is
     * the time of a failover. */
    struct timers timers = { .hop_us = all.timers.hop_us, .drift_ppm = all.timers.drift_ppm };
    out->programs = all.programs;
    if (subject_info[run.subject].has_sandbox) {
        timers.vote_timeout_us = all.programs.failover_us;
        timers.lease_us = all.programs.failover_us;
        timers.heartbeat_us = timers.vote_timeout_us / 3;
    } else {
        if (timers.hop_us == 0)
            timers.hop_us = PROGRAM_HOP_US;
        out->programs.timeouts[0] = '\0'; /* a scenario may have set it */
    }

    /* Their quorum is not known, which a header records as QUORUM_NONE. */
    out->elect.policy = QUORUM_NONE;
    out->elect.timers = timers_derive(all.nodes, QUORUM_NONE, &timers);
    return true;
}
