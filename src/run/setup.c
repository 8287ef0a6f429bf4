/* Loads scenarios, and turns settings into the header of a run. */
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
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/quorum.h"
#include "election/timers.h"
#include "io/builtin.h"
#include "io/print.h"
#include "io/version.h"
#include "run/programs.h"
#include "run/second_run.h"
#include "run/systems.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "scenario/statement.h"
#include "trace/command.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/subject.h"

enum { SCENARIO_BYTES_MAX = 1 << 20, ERRORS_SHOWN_MAX = 20 };

#define PROGRAM_HOP_US (5 * US_PER_MS) /* far above what a program takes to answer */

static char loaded[SCENARIO_BYTES_MAX + 1];
static struct statement_error errors[ERRORS_SHOWN_MAX];

/* ---- errors ----------------------------------------------------------------------------- */

int setup_fail(enum err err, const struct err_info *info) {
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

/* Of the first `count` entries of `errors`. */
static void complain_of_errors(struct diagnostics *self, int count) {
    for (int i = 0; i < count; i++)
        diagnostics_add(self, EXIT_USAGE, errors[i].line, errors[i].column, errors[i].message);
}

int diagnostics_print(const struct diagnostics *self) {
    print_lines(stderr, self->lines);
    return self->exit;
}

/* ---- loading a scenario ----------------------------------------------------------------- */

/* A file is untrusted: it may not choose a command, an argument or a real system. */
static bool is_of_gallery(const struct settings *settings) {
    const struct builtin *program = gallery_find(settings->programs.command);
    if (settings_have(settings, SETTING_STATE) || settings_have(settings, SETTING_CLIENT))
        return false;
    if (!settings_run_program(settings))
        return true;
    return program != NULL && text_equal(program->name, settings->programs.command);
}

static void check_gallery(const struct scenario *scenario, struct diagnostics *wrong) {
    struct settings second;
    struct statement_error error;
    const uint32_t line = scenario->beside_line, column = scenario->beside_column;
    if (!is_of_gallery(&scenario->header))
        diagnostics_add(wrong, EXIT_USAGE, scenario->header.line[SETTING_PROGRAM],
                        scenario->program_column, SCENARIO_ONLY_GALLERY);
    if (line == 0)
        return;
    if (!second_run_parse(&second, scenario->beside, &error))
        diagnostics_add(wrong, EXIT_USAGE, line, column + error.column - 1, error.message);
    else if (!is_of_gallery(&second))
        diagnostics_add(wrong, EXIT_USAGE, line, column, SCENARIO_ONLY_GALLERY);
}

static struct scenario *parse(const char *bytes, size_t length, struct diagnostics *wrong) {
    if (length > SCENARIO_BYTES_MAX) {
        diagnostics_add(
            wrong, EXIT_USAGE, 0, 0,
            text_temp("%.300s is larger than %d bytes", wrong->source, SCENARIO_BYTES_MAX));
        return NULL;
    }

    struct scenario *scenario = malloc(sizeof *scenario);
    if (scenario == NULL) {
        diagnostics_add(wrong, EXIT_ENVIRONMENT, 0, 0, err_text(ERR_NO_MEMORY));
        return NULL;
    }

    /* Its name is that of its file, without the folder and ".ring". */
    struct text name = text_local(NAME_BYTES);
    const char *slash = strrchr(wrong->source, '/');
    const char *base = slash != NULL ? slash + 1 : wrong->source, *end = strrchr(base, '.');
    if (end == NULL || !text_equal(end, ".ring"))
        end = base + strlen(base);
    if (!text_equal(wrong->source, WRITTEN_SOURCE))
        text_add_n(&name, base, (size_t)(end - base));

    complain_of_errors(
        wrong, scenario_parse(bytes, length, name.data, scenario, errors, ERRORS_SHOWN_MAX));
    if (wrong->exit == EXIT_HOLDS)
        check_gallery(scenario, wrong);
    if (wrong->exit == EXIT_HOLDS)
        return scenario;

    free(scenario);
    return NULL;
}

bool setup_is_file(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, R_OK) == 0;
}

int setup_read(const char *path, char *out, size_t bytes, size_t *length) {
    FILE *file = text_equal(path, "-") ? stdin : fopen(path, "re");
    *length = file != NULL ? fread(out, 1, bytes, file) : 0;
    const int error = file == NULL || ferror(file) ? errno : 0;
    if (file != NULL && file != stdin)
        fclose(file);

    errno = error;
    if (error == 0)
        return EXIT_HOLDS;
    return error == ENOENT || error == EISDIR || error == ENOTDIR ? EXIT_USAGE : EXIT_ENVIRONMENT;
}

struct scenario *setup_load(const char *path, struct diagnostics *wrong) {
    if (builtin_find(path) != NULL && !setup_is_file(path))
        return setup_load_builtin(path, wrong);

    clear(wrong, path);
    size_t length;
    const int code = setup_read(path, loaded, sizeof loaded, &length);
    if (code == EXIT_HOLDS)
        return parse(loaded, length, wrong);

    const char *reason = strerror(errno);

    const char *names[100];
    int count = 0;
    for (; count < builtin_count && count < 100; count++)
        names[count] = builtins[count].name;
    diagnostics_add(
        wrong, code, 0, 0,
        text_temp("cannot read %.300s: %s%s", path, reason, did_you_mean(path, names, count)));
    return NULL;
}

struct scenario *setup_load_builtin(const char *name, struct diagnostics *wrong) {
    const struct builtin *builtin = builtin_find(name);
    clear(wrong, name);
    return parse(builtin->bytes, builtin->length, wrong);
}

struct scenario *setup_load_written(const char *lines, struct diagnostics *wrong) {
    struct text text = text_in(loaded, sizeof loaded);
    const char end = scenario_line_end(lines);
    for (const char *at = lines; *at != '\0'; text_add_char(&text, '\n'))
        at = scenario_next_line(at, end, &text);
    clear(wrong, WRITTEN_SOURCE);
    return parse(text.data, text.cut ? sizeof loaded : text.length, wrong);
}

/* ---- the header ------------------------------------------------------------------------- */

static void check_timers(const struct timers *timers, const struct settings *settings,
                         struct diagnostics *wrong) {
    /* Blame the first line that sets a timer; 0, the command line, comes before all. */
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
        diagnostics_add(wrong, settings->unsafe ? EXIT_HOLDS : EXIT_USAGE, line, 1, text.data);
    }

    if (wrong->exit != EXIT_HOLDS)
        diagnostics_add(wrong, EXIT_USAGE, line, 1,
                        "these timers are refused; change them, or allow them with --unsafe");
}

/* Of clocks that may lead to two leaders, unless the scenario expects that. */
static void warn_of_drift(const struct scenario *scenario, uint32_t drift_ppm,
                          struct diagnostics *wrong) {
    if ((scenario_expected(scenario) >> PROPERTY_S2 & 1u) != 0)
        return;

    for (int i = 0, warned = 0; i < scenario->count && warned < ERRORS_SHOWN_MAX; i++) {
        const struct scenario_line *line = &scenario->line[i];
        struct text warning = text_local(160);
        if (line->statement.kind != STATEMENT_COMMAND ||
            !command_warn(&line->statement.command, drift_ppm, &warning))
            continue;

        diagnostics_add(wrong, EXIT_HOLDS, line->line, line->column, warning.data);
        warned++;
    }
}

/* Refuses an option that does not apply to these nodes.  In a scenario's header it is ignored. */
static bool options_suit(const struct settings *over, enum subject subject, const char *program,
                         struct err_info *why) {
    const bool is_system = subject == SUBJECT_SYSTEM;
    const bool runs_command = subject_info[subject].runs_command;
    const uint32_t by_system = is_system ? SETTINGS_OF_PROGRAMS : SETTINGS_OF_SYSTEMS;
    const uint32_t by_program = runs_command ? SETTINGS_OF_ELECTION : SETTINGS_OF_PROGRAMS;

    for (enum setting i = 0; i < SETTING_COUNT; i++) {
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

static enum subject subject_of(const struct settings *all) {
    if (!settings_run_program(all))
        return SUBJECT_BUILTIN;

    /* A file can only name a program of the gallery. */
    const bool is_from_file = all->line[SETTING_PROGRAM] != 0;
    return !is_from_file && systems_meant(&all->programs) ? SUBJECT_SYSTEM : SUBJECT_PROGRAM;
}

/* Decides what is under test, and checks that settings and scenario fit it.  Sets the subject, the
 * clients and the number of nodes in `run`. */
static bool choose_subject(const struct settings *over, struct settings *all,
                           const struct scenario *scenario, struct trace_header *run,
                           struct diagnostics *wrong) {
    struct statement_error error;
    struct err_info info;
    run->subject = subject_of(all);
    const enum err err =
        run->subject == SUBJECT_SYSTEM ? systems_complete(all, &run->has_clients, &info) : ERR_NONE;

    if (err != ERR_NONE) {
        diagnostics_add(wrong, err_exit_code(err), 0, 0, info.text);
        return false;
    }

    if (!settings_check(all, &error))
        diagnostics_add(wrong, EXIT_USAGE, all->line[SETTING_RING], error.column, error.message);
    if (wrong->exit == EXIT_HOLDS &&
        !options_suit(over, run->subject, all->programs.command, &info))
        diagnostics_add(wrong, EXIT_USAGE, 0, 0, info.text);
    if (wrong->exit != EXIT_HOLDS)
        return false;

    run->elect.nodes = all->nodes;
    if (scenario != NULL)
        complain_of_errors(wrong, scenario_suits(scenario, run, errors, ERRORS_SHOWN_MAX));
    if (subject_info[run->subject].speaks_node_protocol &&
        programs_find(all->programs.command, &info) != ERR_NONE)
        diagnostics_add(wrong, EXIT_USAGE, all->line[SETTING_PROGRAM], 1, info.text);

    return wrong->exit == EXIT_HOLDS;
}

bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct diagnostics *wrong) {
    struct settings all;
    struct trace_header run = { 0 };
    clear(wrong, source != NULL ? source : "");
    settings_init(&all);
    if (scenario != NULL)
        all = scenario->header;

    settings_override(&all, over);
    if (!choose_subject(over, &all, scenario, &run, wrong))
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
            warn_of_drift(scenario, all.timers.drift_ppm, wrong);

        check_timers(&out->elect.timers, &all, wrong);
        return wrong->exit == EXIT_HOLDS;
    }

    /* Programs need timers only as units for scenarios.  A real system's P is a failover. */
    struct timers timers = { .hop_us = all.timers.hop_us, .drift_ppm = all.timers.drift_ppm };
    out->programs = all.programs;
    if (run.subject == SUBJECT_SYSTEM) {
        timers.promise_us = timers.lease_us = all.programs.failover_us;
        timers.heartbeat_us = timers.promise_us / 3;
    } else {
        if (timers.hop_us == 0)
            timers.hop_us = PROGRAM_HOP_US;
        out->programs.timeouts[0] = '\0'; /* a scenario may have set it */
    }

    out->elect.policy = QUORUM_NONE;
    out->elect.timers = timers_derive(all.nodes, QUORUM_NONE, &timers);
    return true;
}
