#include "run.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { SCENARIO_BYTES_MAX = 1 << 20, ERRORS_SHOWN_MAX = 20 };
/* A ring order and names, or drifts and timers. */
_Static_assert(COMPLAINTS_MAX >= ERRORS_SHOWN_MAX + INEQUALITY_COUNT + 1, "all have room");

int setup_fail(enum err err, const struct err_info *info) {
    if (err == ERR_NONE || err == ERR_PIPE_CLOSED) return EXIT_HOLDS;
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

/* ---- what is wrong ------------------------------------------------------------------ */

static void begin(struct complaints *self, const char *source) {
    self->source = source == NULL ? "" : strcmp(source, "-") == 0 ? "stdin" : source;
    self->exit = EXIT_HOLDS;
    self->count = 0;
}

static void complain(struct complaints *self, uint32_t line, uint32_t column, bool warns,
                     const char *format, ...) __attribute__((format(printf, 5, 6)));

static void complain(struct complaints *self, uint32_t line, uint32_t column, bool warns,
                     const char *format, ...) {
    va_list arguments;
    ENSURE(self->count < COMPLAINTS_MAX);
    struct complaint *complaint = &self->complaint[self->count++];
    *complaint = (struct complaint){ .line = line, .column = column, .warns = warns };
    struct text text = text_in(complaint->text, sizeof complaint->text);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    if (!warns) self->exit = EXIT_USAGE;
}

static void complain_of_all(struct complaints *self, const struct scenario_error *errors,
                            int count) {
    for (int i = 0; i < count; i++) {
        complain(self, errors[i].line, errors[i].column, false, "%s", errors[i].message);
    }
}

int setup_say(const struct complaints *self) {
    for (int i = 0; i < self->count; i++) {
        const struct complaint *it = &self->complaint[i];
        if (it->line == 0) fputs("ringleader: ", stderr);
        else print(stderr, "%s:%" PRIu32 ":%" PRIu32 ": ", self->source, it->line, it->column);
        print(stderr, "%s%s\n", it->warns ? "warning: " : "", it->text);
    }
    return self->exit;
}

void setup_complain(struct complaints *self, uint32_t line, uint32_t column, const char *text) {
    complain(self, line, column, false, "%s", text);
}

void setup_why_not(const struct complaints *self, struct text *out) {
    const struct complaint *it = self->complaint;
    while (it->warns) it++;
    if (it->line > 0) {
        text_addf(out, "%s:%" PRIu32 ":%" PRIu32 ": ", self->source, it->line, it->column);
    }
    text_add(out, it->text);
}

/* ---- reading a scenario ----------------------------------------------------------- */

/* The name of a scenario is its file's, without folder and ".ring". */
static void name_of(const char *source, char *out, size_t bytes) {
    const char *slash = strrchr(source, '/');
    const char *base = slash != NULL ? slash + 1 : source;
    const char *dot = strrchr(base, '.');
    const size_t length =
        dot != NULL && strcmp(dot, ".ring") == 0 ? (size_t)(dot - base) : strlen(base);
    struct text name = text_in(out, bytes);
    if (strcmp(source, "-") == 0) text_add(&name, "stdin");
    else if (strcmp(source, WRITTEN_SOURCE) != 0) text_add_n(&name, base, length);
}

/* A file is a stranger's: it chooses no command, no argument and no real system. */
static bool is_of_gallery(const struct settings *settings) {
    const struct builtin *program = gallery_find(settings->programs.command);
    if (settings_have(settings, SETTING_STATE) || settings_have(settings, SETTING_CLIENT))
        return false;
    if (!settings_run_program(settings)) return true;
    return program != NULL && strcmp(program->name, settings->programs.command) == 0;
}

static void check_gallery(const struct scenario *scenario, struct complaints *wrong) {
    struct settings beside;
    struct statement_error error;
    const uint32_t line = scenario->beside_line, column = scenario->beside_column;
    if (!is_of_gallery(&scenario->header))
        complain(wrong, scenario->header.line[SETTING_PROGRAM], scenario->program_column, false,
                 SCENARIO_ONLY_GALLERY);
    if (line == 0) return;
    if (!beside_parse(&beside, scenario->beside, &error))
        complain(wrong, line, column + error.column - 1, false, "%s", error.message);
    else if (!is_of_gallery(&beside)) complain(wrong, line, column, false, SCENARIO_ONLY_GALLERY);
}

static struct scenario *parse(const char *bytes, size_t length, const char *source,
                              struct complaints *wrong) {
    static struct scenario_error errors[ERRORS_SHOWN_MAX];
    char name[NAME_BYTES];
    struct scenario *scenario = malloc(sizeof *scenario);
    if (scenario == NULL) {
        complain(wrong, 0, 0, false, "%s", err_text(ERR_NO_MEMORY));
        wrong->exit = EXIT_ENVIRONMENT;
        return NULL;
    }
    name_of(source, name, sizeof name);
    const int count = scenario_parse(bytes, length, name, scenario, errors, ERRORS_SHOWN_MAX);
    if (count == 0) check_gallery(scenario, wrong);
    if (count == 0 && wrong->count == 0) return scenario;
    complain_of_all(wrong, errors, count);
    free(scenario);
    return NULL;
}

static void fail_to_read(const char *path, struct complaints *wrong) {
    const char *names[100];
    const int error = errno;
    int count = 0;
    for (; count < builtin_count && count < 100; count++) names[count] = builtins[count].name;
    complain(wrong, 0, 0, false, "cannot read %.300s: %s%s", path, strerror(error),
             did_you_mean(path, names, count));
    if (error != ENOENT && error != EISDIR && error != ENOTDIR) wrong->exit = EXIT_ENVIRONMENT;
}

struct scenario *setup_load_builtin(const char *name, struct complaints *wrong) {
    const struct builtin *builtin = builtin_find(name);
    if (builtin == NULL) return setup_load(name, wrong);
    begin(wrong, name);
    return parse(builtin->bytes, builtin->length, name, wrong);
}

bool setup_is_file(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, R_OK) == 0;
}

static char loaded[SCENARIO_BYTES_MAX + 1];

struct scenario *setup_load_written(const char *lines, struct complaints *wrong) {
    struct text text = text_in(loaded, sizeof loaded);
    const char end = scenario_line_end(lines);
    begin(wrong, WRITTEN_SOURCE);
    for (const char *at = lines; *at != '\0'; text_add_char(&text, '\n'))
        at = scenario_next_line(at, end, &text);
    if (!text.cut) return parse(text.at, text.length, WRITTEN_SOURCE, wrong);
    complain(wrong, 0, 0, false, WRITTEN_SOURCE " is larger than %d bytes", SCENARIO_BYTES_MAX);
    return NULL;
}

struct scenario *setup_load(const char *path, struct complaints *wrong) {
    const bool from_stdin = strcmp(path, "-") == 0;
    const struct builtin *builtin = builtin_find(path);
    begin(wrong, path);
    if (builtin != NULL && !setup_is_file(path))
        return parse(builtin->bytes, builtin->length, path, wrong);
    FILE *file = from_stdin ? stdin : fopen(path, "re");
    const size_t length = file != NULL ? fread(loaded, 1, sizeof loaded, file) : 0;
    if (file == NULL || ferror(file)) fail_to_read(path, wrong);
    if (file != NULL && !from_stdin) fclose(file);
    if (wrong->count > 0) return NULL;
    if (length <= SCENARIO_BYTES_MAX) return parse(loaded, length, path, wrong);
    complain(wrong, 0, 0, false, "%.300s is larger than %d bytes", path, SCENARIO_BYTES_MAX);
    return NULL;
}

/* ---- the header -------------------------------------------------------------------- */

/* Short enough to type, different from run to run. */
static uint64_t fresh_seed(void) {
    uint64_t seed;
    if (getentropy(&seed, sizeof seed) != 0) seed = (uint64_t)time(NULL);
    return seed % 1000000;
}

/* Where the scenario first sets a timer; 0 when the command line does. */
static uint32_t line_of_timers(const struct settings *settings) {
    uint32_t line = 0;
    for (int i = SETTING_HOP; i <= SETTING_DRIFT; i++) {
        const uint32_t at = settings->line[i];
        if (!settings_have(settings, (enum setting)i)) continue;
        if (at == 0) return 0;
        if (line == 0 || at < line) line = at;
    }
    return line;
}

static void check_timers(const struct timers *timers, const struct settings *settings,
                         struct complaints *wrong) {
    const uint32_t line = line_of_timers(settings);
    for (unsigned i = 0; i < INEQUALITY_COUNT; i++) {
        if (timers_hold(timers, (enum timer_inequality)i)) continue;
        struct text text = text_local(300);
        timers_explain(timers, (enum timer_inequality)i, 0, &text);
        complain(wrong, line, 1, settings->unsafe, "%s", text.at);
    }
    if (settings->unsafe || timers_broken(timers) == INEQUALITY_COUNT) return;
    complain(wrong, line, 1, false,
             "these timers are refused; change them, or allow them with --unsafe");
}

/* Are all names those of nodes there are? */
static void check_names(const struct settings *settings, const struct scenario *scenario,
                        struct complaints *wrong) {
    static struct scenario_error errors[ERRORS_SHOWN_MAX];
    struct statement_error error;
    if (!settings_check(settings, &error)) {
        complain(wrong, settings->line[SETTING_RING], error.column, false, "%s", error.message);
    }
    if (scenario == NULL) return;
    complain_of_all(wrong, errors,
                    scenario_check(scenario, settings->nodes, errors, ERRORS_SHOWN_MAX));
}

/* Who expects two leaders needs no warning of them. */
static void warn_of_drift(const struct scenario *scenario, uint32_t drift_ppm,
                          struct complaints *wrong) {
    const int most = wrong->count + ERRORS_SHOWN_MAX;
    if (scenario == NULL || (scenario_expected(scenario) >> PROPERTY_S2 & 1u) != 0) return;
    for (int i = 0; i < scenario->count && wrong->count < most; i++) {
        const struct scenario_line *line = &scenario->line[i];
        struct text warning = text_local(160);
        if (line->statement.kind == STATEMENT_COMMAND &&
            command_warn(&line->statement.command, drift_ppm, &warning)) {
            complain(wrong, line->line, line->column, true, "%s", warning.at);
        }
    }
}

/* Far above what a program takes to answer. */
#define PROGRAM_HOP_US (5 * US_PER_MS)

/* The built-in election's own settings mean nothing to other people's programs: who asks for them
 * is told so, a scenario's header is passed over. */
static void check_programs(const struct settings *over, const struct settings *settings,
                           const struct elect_config *nodes, const struct scenario *scenario,
                           struct complaints *wrong) {
    static struct scenario_error errors[ERRORS_SHOWN_MAX];
    const bool programs = nodes->programs;
    const uint32_t own = 1u << SETTING_NAMES | 1u << SETTING_LEADER_SENDS;
    const uint32_t refused = over->given & (programs ? SETTINGS_OF_ELECTION : own);
    struct err_info info;
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        if (((over->given & (nodes->system ? own : SETTINGS_OF_SYSTEMS)) >> i & 1) != 0) {
            complain(wrong, 0, 0, false,
                     "--%s is %s for real systems: -- NAME, or --state COMMAND -- START "
                     "(ringleader help systems)",
                     setting_word((enum setting)i), nodes->system ? "not" : "only");
            return;
        }
        if ((refused >> i & 1) == 0) continue;
        complain(wrong, 0, 0, false,
                 programs ? "--%s is a setting of the built-in election; the nodes run `%.300s`"
                          : "--%s needs a program for the nodes: ringleader ... -- PROGRAM%s",
                 setting_word((enum setting)i), settings->programs.command);
        return;
    }
    if (scenario != NULL)
        complain_of_all(wrong, errors, scenario_suits(scenario, nodes, errors, ERRORS_SHOWN_MAX));
    if (programs && !nodes->system && programs_find(settings->programs.command, &info) != ERR_NONE)
        complain(wrong, settings->line[SETTING_PROGRAM], 1, false, "%s", info.text);
}

/* Scenarios count in the timers of the built-in election: of a real system P is a failover. */
static struct timers timers_of_programs(const struct settings *settings, bool system) {
    struct timers own = { .hop_us = settings->timers.hop_us,
                          .drift_ppm = settings->timers.drift_ppm };
    if (system) {
        own.promise_us = own.lease_us = settings->programs.failover_us;
        own.heartbeat_us = own.promise_us / 3;
    } else if (own.hop_us == 0) {
        own.hop_us = PROGRAM_HOP_US;
    }
    return timers_derive(settings->nodes, QUORUM_NONE, &own);
}

bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct complaints *wrong) {
    struct settings settings;
    begin(wrong, source);
    settings_init(&settings);
    if (scenario != NULL) settings = scenario->header;
    settings_lay(&settings, over);
    const bool from_file = settings.line[SETTING_PROGRAM] > 0; /* then it is the gallery's */
    struct elect_config nodes = { .programs = settings_run_program(&settings),
                                  .system = !from_file && systems_meant(&settings.programs) };
    struct err_info info;
    const enum err err =
        nodes.system ? systems_complete(&settings, &nodes.clients, &info) : ERR_NONE;
    if (err != ERR_NONE) {
        complain(wrong, 0, 0, false, "%s", info.text);
        wrong->exit = err_exit_code(err);
        return false;
    }
    check_names(&settings, scenario, wrong);
    if (wrong->exit == EXIT_HOLDS) check_programs(over, &settings, &nodes, scenario, wrong);
    if (wrong->exit != EXIT_HOLDS) return false;
    *out = (struct trace_header){ .engine = settings.engine, .elect = nodes };
    text_copy(out->program, sizeof out->program, program_version);
    text_copy(out->scenario, sizeof out->scenario, scenario != NULL ? scenario->header.name : "");
    out->seed = settings_have(&settings, SETTING_SEED) ? settings.seed : fresh_seed();
    for (uint8_t i = 0; i < settings.nodes; i++) {
        out->ring[i] = settings.ring.count > 0 ? settings.ring.node[i] : i;
    }
    elect_ring(&out->elect, out->ring, settings.nodes);
    out->max_outage_us = settings.max_outage_us;
    if (nodes.programs) {
        out->programs = settings.programs;
        if (!nodes.system) out->programs.timeouts[0] = '\0'; /* a scenario's */
        out->elect.policy = QUORUM_NONE;
        out->elect.timers = timers_of_programs(&settings, nodes.system);
        return true;
    }
    out->elect.policy = settings.quorum;
    out->elect.broken = settings.broken;
    out->elect.timers = timers_derive(settings.nodes, settings.quorum, &settings.timers);
    warn_of_drift(scenario, settings.timers.drift_ppm, wrong);
    check_timers(&out->elect.timers, &settings, wrong);
    return wrong->exit == EXIT_HOLDS;
}

/* ---- signals -------------------------------------------------------------------------- */

enum { ENDING_S = 2 }; /* so long may it take to end; it takes some milliseconds */

static atomic_int noted; /* by a handler on any thread, and asked by all of them */

static int64_t deadline_us = TIME_NEVER;

static void note_signal(int number) {
    int none = 0;
    if (atomic_compare_exchange_strong(&noted, &none, number)) (void)alarm(ENDING_S);
}

/* Still here: a pipe has no reader, or one that has stopped, and would hold us for ever. */
static void end_at_once(int number) {
    (void)number;
    _exit(EXIT_SIGNAL_BASE + noted);
}

void signals_install(void) {
    static const int ending[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };
    struct sigaction action = { .sa_handler = note_signal }; /* no SA_RESTART: waits must end */
    struct sigaction last = { .sa_handler = end_at_once };
    sigemptyset(&action.sa_mask);
    sigemptyset(&last.sa_mask);
    sigaction(SIGALRM, &last, NULL);
    for (size_t i = 0; i < sizeof ending / sizeof ending[0]; i++) {
        struct sigaction before;
        sigaction(ending[i], NULL, &before);
        /* nohup and friends: what was ignored stays ignored */
        if (before.sa_handler != SIG_IGN) sigaction(ending[i], &action, NULL);
    }
}

int signals_pending(void) {
    return noted;
}

bool signals_interrupt(void) {
    return noted != 0 || (deadline_us != TIME_NEVER && clock_now_us() >= deadline_us);
}

void signals_interrupt_after(int64_t us) {
    deadline_us = clock_now_us() + us;
}
