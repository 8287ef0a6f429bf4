#include <inttypes.h>
#include <getopt.h>
#include <limits.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "commands/sweep.h"

const struct command_row command_rows[] = {
#define X(symbol, name, syntax, help) [APP_##symbol] = { name, syntax, help },
    APP_COMMANDS(X)
#undef X
};

enum takes {
    TAKES_NOTHING,
    TAKES_SETTING,
    TAKES_TEXT,
    TAKES_NUMBER,
    TAKES_DURATION,
    TAKES_WORD,       /* one of a few, for --format those of the command */
    TAKES_WORDS,      /* one each time, as bits */
    TAKES_PROPERTIES, /* the same */
    TAKES_MOMENT,     /* a duration, or a time of day */
    TAKES_RANGE,      /* A..B, where A is A..A */
    TAKES_PART,       /* I/N */
    TAKES_SIZE,
    TAKES_SPEED,
    TAKES_BYTES,
    TAKES_WORLD,
};

#define TAKES(kind) .takes = TAKES_##kind
#define FLAG .takes = TAKES_NOTHING
#define TEXT .takes = TAKES_TEXT
#define NUMBER(low, high) .takes = TAKES_NUMBER, .min = (low), .max = (high)
#define RANGE(low, high) .takes = TAKES_RANGE, .min = (low), .max = (high)
#define PART .takes = TAKES_PART, .min = 1, .max = UINT64_MAX
#define SIZE .takes = TAKES_SIZE, .min = 1, .max = 320
#define DURATION(low) .takes = TAKES_DURATION, .min = (low)
#define WORD(list) .takes = TAKES_WORD, .words = (list)
#define WORDS(list) .takes = TAKES_WORDS, .words = (list)
/* Those that the explorer judges. */
#define JUDGED .takes = TAKES_PROPERTIES, .words = "S1\0S2\0S3\0S4\0S5\0S6\0S8\0L1\0"
#define PROPERTY_WORD(symbol, name, ...) name "\0"
#define MUST_JUDGE .takes = TAKES_PROPERTIES, .words = "all\0" PROPERTIES(PROPERTY_WORD)

/* Who can use which setting.  A sweep draws its seeds and engines, the explorer counts in ticks;
 * a name is a scenario's own. */
enum {
    ON_SETTING_NAME = 0,
    ON_SETTING_NODES = ON_SYSTEMS,
    ON_SETTING_SEED = ON_LIVE | ON_COMPARE,
    ON_SETTING_ENGINE = ON_SETTING_SEED,
    ON_SETTING_RING = ON_SETTING_SEED,
    ON_SETTING_HOP = ON_SETTING_SEED | ON_SWEEP,
    ON_SETTING_HEARTBEAT = ON_SETTING_HOP,
    ON_SETTING_LEASE = ON_SETTING_HOP,
    ON_SETTING_PROMISE = ON_SETTING_HOP,
    ON_SETTING_STAND = ON_SETTING_HOP,
    ON_SETTING_HOP_TIMEOUT = ON_SETTING_HOP,
    ON_SETTING_DRIFT = ON_SETTING_HOP,
    ON_SETTING_QUORUM = ON_SETTING_HOP | ON_CHECK,
    ON_SETTING_BREAK = ON_SETTING_QUORUM,
    ON_SETTING_UNSAFE = ON_SETTING_QUORUM,
    ON_SETTING_PROGRAM = 0, /* it stands behind `--` */
    ON_SETTING_NAMES = ON_PROGRAMS,
    ON_SETTING_LEADER_SENDS = ON_PROGRAMS,
    ON_SETTING_OVERLAP = ON_PROGRAMS & ~ON_CHECK,
    ON_SETTING_RECOVER = ON_PROGRAMS & ~ON_CHECK,
    ON_SETTING_MAX_OUTAGE = ON_SETTING_HOP,
    ON_SETTING_STATE = ON_SYSTEMS,
    ON_SETTING_CLIENT = ON_SYSTEMS,
    ON_SETTING_TIMEOUTS = ON_SYSTEMS,
    ON_SETTING_FAILOVER = ON_SYSTEMS,
    ON_SETTING_MAX_LOST = ON_SYSTEMS,
};

const struct option_row option_rows[] = {
#define X(symbol, field, word, letter, argument, help)                                             \
    [SETTING_##symbol] = { word, letter, argument, ON_SETTING_##symbol, help, TAKES(SETTING) },
    SETTINGS(X)
#undef X
#define X(symbol, name, letter, argument, on, takes, help)                                         \
    [OPTION_##symbol] = { name, letter, argument, on, help, takes },
        OPTIONS(X)
#undef X
#define X(symbol, field, name, help)                                                               \
    [OPTION_##symbol##_TICKS] = { name, 0, "TICKS", ON_CHECK, help, NUMBER(0, 50) },
            TIMERS(X)
#undef X
#define X(symbol, name, count, help)                                                               \
    [OPTION_##symbol] = { name, 0, "K", ON_CHECK, help, NUMBER(0, BOUND_MAX) },
                BOUNDS(X)
#undef X
};

static const struct {
    const char *name;
    int on;
} formats[] = {
#define X(symbol, name, on) [REPORT_##symbol] = { name, on },
    REPORT_FORMATS(X)
#undef X
};

/* ---- words ------------------------------------------------------------------------------ */

int option_words(int option, int command, const char *words[OPTION_WORDS_MAX]) {
    int count = 0;
    if (option < SETTING_COUNT) return setting_words((enum setting)option, words);
    for (unsigned i = 0; option == OPTION_FORMAT && i < REPORT_COUNT; i++) {
        if ((formats[i].on >> command & 1) != 0) words[count++] = formats[i].name;
    }
    const char *word = option_rows[option].words;
    for (; word != NULL && *word != '\0'; word += strlen(word) + 1) words[count++] = word;
    return count;
}

void words_join(const char *const *words, int count, struct text *out) {
    for (int i = 0; i < count; i++) {
        text_addf(out, "%s%s", i == 0 ? "" : i + 1 == count ? " or " : ", ", words[i]);
    }
}

const char *did_you_mean(const char *word, const char *const *words, int count) {
    static char said[100];
    const size_t dashes = strspn(word, "-");
    const char *nearest = text_nearest(word + dashes, words, (size_t)count);
    said[0] = '\0';
    if (nearest == NULL) return said;
    snprintf(said, sizeof said, "; did you mean `%.*s%s`?", (int)dashes, word, nearest);
    return said;
}

/* ---- values ------------------------------------------------------------------------- */

static enum err refuse_value(int option, int command, const char *word, struct err_info *info) {
    const struct option_row *row = &option_rows[option];
    const char *words[OPTION_WORDS_MAX];
    const int count = option_words(option, command, words);
    struct text expected = text_local(200);
    if (count > 0) {
        words_join(words, count, &expected);
    } else if (row->takes == TAKES_DURATION || row->takes == TAKES_MOMENT) {
        text_addf(&expected, "%s%s, to 1000000s", DURATION_SYNTAX, row->min > 0 ? ", above 0" : "");
        if (row->takes == TAKES_MOMENT && strchr(word, ':') != NULL)
            text_add(&expected, "; of logs also 22:03:11 or 2026-12-23T22:03:11");
    } else if (row->takes == TAKES_NUMBER) {
        text_addf(&expected, "a number from %" PRIu64 "%s", row->min,
                  row->max == UINT64_MAX ? " on" : " to ");
        if (row->max != UINT64_MAX) text_add_uint(&expected, row->max);
    } else {
        text_addf(&expected, "%s: %s", row->argument, row->help);
    }
    return err_say(info, ERR_USAGE, "--%s: `%.60s`; expected %s%s", row->name, word, expected.at,
                   did_you_mean(word, words, count));
}

static bool read_number(const char *word, size_t length, const struct option_row *row,
                        uint64_t *out) {
    return text_parse_uint(word, length, out) && *out >= row->min && *out <= row->max;
}

static bool read_pair(struct option_value *value, const char *between,
                      const struct option_row *row) {
    const char *end = strstr(value->text, between);
    const char *second = end != NULL ? end + strlen(between) : "";
    return end != NULL &&
           read_number(value->text, (size_t)(end - value->text), row, &value->number) &&
           read_number(second, strlen(second), row, &value->second);
}

static bool read_speed(struct option_value *value) {
    char *end;
    const double speed = strtod(value->text, &end);
    if (*value->text == '\0' || *end != '\0' || !(speed >= 0.01 && speed <= 10.0)) return false;
    value->number = (uint64_t)(speed * 1000 + 0.5);
    return true;
}

static bool read_bytes(struct option_value *value) {
    static const char units[] = "KMGT";
    const size_t digits = strspn(value->text, "0123456789");
    const char letter = (char)(value->text[digits] & ~32);
    const char *unit = letter != '\0' ? strchr(units, letter) : NULL; /* of a blank it is \0, too */
    if (unit == NULL || value->text[digits + 1] != '\0') return false;
    const int shift = 10 * (int)(unit - units + 1);
    if (!text_parse_uint(value->text, digits, &value->number)) return false;
    if (value->number == 0 || value->number > UINT64_MAX >> shift) return false;
    value->number <<= shift;
    return true;
}

static bool read_duration(struct option_value *value, const struct option_row *row) {
    int64_t us;
    if (!text_parse_duration(value->text, strlen(value->text), &us)) return false;
    value->number = (uint64_t)us;
    return us >= (int64_t)row->min && us <= STATEMENT_DURATION_MAX_US;
}

static bool is_time_of_day(const char *word) {
    int64_t us;
    return logs_parse_time(&(struct logs_header){ 0 }, word, &us);
}

enum err options_moment(const struct options *self, enum option_kind kind,
                        const struct trace_header *header, int64_t *us, struct err_info *info) {
    const char *text = self->value[kind].text;
    *us = options_us(self, kind, *us);
    if (!options_has(self, kind) || !logs_parse_time(&header->logs, text, us)) return ERR_NONE;
    if (*us < 0) *us = 0;
    if (header->elect.logs) return ERR_NONE;
    return err_say(info, ERR_USAGE, "--%s: `%.60s`: only logs have a time of day; expected %s",
                   option_rows[kind].name, text, DURATION_SYNTAX);
}

/* The number is the word's place among its like. */
static bool read_word(struct option_value *value, int option, int command) {
    const char *words[OPTION_WORDS_MAX];
    const int count = option_words(option, command, words);
    int i = 0;
    while (i < count && strcmp(words[i], value->text) != 0) i++;
    value->number = (uint64_t)i;
    for (unsigned j = 0; option == OPTION_FORMAT && j < REPORT_COUNT; j++) {
        if (strcmp(formats[j].name, value->text) == 0) value->number = j;
    }
    return i < count;
}

static enum err read_value(struct options *self, int option, struct err_info *info) {
    const struct option_row *row = &option_rows[option];
    struct option_value *value = &self->value[option];
    const uint64_t before = value->number;
    if (value->text == NULL) value->text = ""; /* it takes none */
    const char *word = value->text;
    const size_t length = strlen(word);
    struct statement_error error;
    bool good = true;
    switch ((enum takes)row->takes) {
    case TAKES_NOTHING:
    case TAKES_TEXT: break;
    case TAKES_SETTING:
        if (settings_set(&self->settings, (enum setting)option, word, length, &error)) break;
        return err_say(info, ERR_USAGE, "--%s: %s", row->name, error.message);
    case TAKES_NUMBER: good = read_number(word, length, row, &value->number); break;
    case TAKES_DURATION: good = read_duration(value, row); break;
    case TAKES_WORD: good = read_word(value, option, self->command); break;
    case TAKES_WORDS:
        good = read_word(value, option, self->command);
        value->number = before | UINT64_C(1) << value->number;
        break;
    case TAKES_PROPERTIES:
        good = read_word(value, option, self->command);
        if (good) value->number = before | UINT64_C(1) << property_by_name(word);
        break;
    case TAKES_MOMENT: good = read_duration(value, row) || is_time_of_day(word); break;
    case TAKES_RANGE:
        good = read_number(word, length, row, &value->number);
        if (good) value->second = value->number;
        else good = read_pair(value, "..", row) && value->number <= value->second;
        break;
    case TAKES_PART: good = read_pair(value, "/", row) && value->number <= value->second; break;
    case TAKES_SIZE: good = read_pair(value, "x", row) && value->second <= 110; break;
    case TAKES_SPEED: good = read_speed(value); break;
    case TAKES_BYTES: good = read_bytes(value); break;
    case TAKES_WORLD:
        if (self->world_count == OPTION_WORLDS_MAX) {
            return err_say(info, ERR_USAGE, "--%s: at most %d of them", option_rows[option].name,
                           OPTION_WORLDS_MAX);
        }
        self->world[self->world_count++] = word;
        break;
    }
    return good ? ERR_NONE : refuse_value(option, self->command, word, info);
}

/* A machine may have more than we are given of it: Slurm, cpusets and taskset say which. */
static long our_cores(void) {
#ifdef CPU_COUNT
    cpu_set_t ours;
    if (sched_getaffinity(0, sizeof ours, &ours) == 0) return CPU_COUNT(&ours);
#endif
    return sysconf(_SC_NPROCESSORS_ONLN);
}

int options_jobs(const struct options *self, int max) {
    const long cores = our_cores();
    const uint64_t jobs = options_number(self, OPTION_JOBS, cores < 1 ? 1 : (uint64_t)cores);
    return jobs > (uint64_t)max ? max : (int)jobs;
}

/* ---- the line ------------------------------------------------------------------------ */

enum { LONG_ONLY = 256 }; /* getopt's value of an option is LONG_ONLY + its number */

/* The command's option of this name, or OPTION_COUNT. */
static int option_by_name(const char *name, int command) {
    int i = 0;
    while (i < OPTION_COUNT &&
           (!option_belongs(i, command) || strcmp(option_rows[i].name, name) != 0)) {
        i++;
    }
    return i;
}

/* Other commands' names stand there, too, so that none is taken for the beginning of one of this
 * command's; they are refused later. */
static void build_tables(int command, struct option longs[OPTION_COUNT + 1],
                         char shorts[2 * OPTION_COUNT + 2]) {
    *shorts++ = ':'; /* getopt tells a missing argument from an unknown option */
    for (int i = 0; i < OPTION_COUNT; i++) {
        const struct option_row *row = &option_rows[i];
        const bool own = option_belongs(i, command);
        if (row->on == 0 || (!own && option_by_name(row->name, command) != OPTION_COUNT)) continue;
        const int has = !own                       ? optional_argument
                        : row->argument[0] != '\0' ? required_argument
                                                   : no_argument;
        *longs++ = (struct option){ row->name, has, NULL, LONG_ONLY + i };
        if (!own || row->letter == '\0') continue;
        *shorts++ = row->letter;
        if (has == required_argument) *shorts++ = ':';
    }
    *shorts = '\0';
    *longs = (struct option){ 0 };
}

static int option_of(int answer, int command) {
    if (answer >= LONG_ONLY) return answer - LONG_ONLY;
    int i = 0;
    while (option_rows[i].letter != answer || !option_belongs(i, command)) i++;
    return i;
}

/* What getopt stopped at: a word, or a letter in one. */
static enum err refuse_option(const char *word, int letter, int command, struct err_info *info) {
    const char *names[OPTION_COUNT];
    int count = 0;
    struct text bare = text_local(64);
    if (letter > 0 && letter < LONG_ONLY) text_addf(&bare, "-%c", letter);
    else text_add_n(&bare, word, strcspn(word, "="));
    for (int i = 0; bare.at[1] == '-' && i < OPTION_COUNT; i++) {
        if (!option_belongs(i, command)) continue;
        if (strcmp(option_rows[i].name, bare.at + 2) == 0) {
            return err_say(info, ERR_USAGE, "`%s` takes no value", bare.at);
        }
        names[count++] = option_rows[i].name;
    }
    if (command == APP_SURVEY)
        return err_say(info, ERR_USAGE,
                       "unknown option `%s`%s (those of the system: survey -- SYSTEM OPTION...)",
                       bare.at, did_you_mean(bare.at, names, count));
    return err_say(info, ERR_USAGE, "unknown option `%s`%s (ringleader %s --help)", bare.at,
                   did_you_mean(bare.at, names, count), command_rows[command].name);
}

/* `-- ./start.sh --state ./state.sh`.  A program may have an option of that name, too, but hardly
 * for the path of another program. */
static bool take_late_command(struct options *self, const char *option, const char *command) {
    const enum setting setting = strcmp(option, "--state") == 0 ? SETTING_STATE : SETTING_CLIENT;
    struct text path = text_local(PATH_MAX);
    struct statement_error error;
    struct stat file;
    text_add_n(&path, command, strcspn(command, " "));
    return text_starts(option, "--") && text_equal(option + 2, setting_word(setting)) &&
           option_belongs((int)setting, self->command) && strchr(path.at, '/') != NULL &&
           stat(path.at, &file) == 0 && S_ISREG(file.st_mode) && access(path.at, X_OK) == 0 &&
           settings_set(&self->settings, setting, command, strlen(command), &error);
}

/* What stands behind `--` is what each node runs; its quotes are the shell's. */
static enum err take_program(struct options *self, int *argc, char **argv, struct err_info *info) {
    struct statement_error error;
    char command[PROGRAM_BYTES + 1];
    struct text text = text_in(command, sizeof command);
    int at = 1;
    if (((ON_PROGRAMS | ON_SURVEY | ON_NEW | ON_GRADE) >> self->command & 1) == 0)
        return ERR_NONE; /* `--` ends the options */
    while (at < *argc && strcmp(argv[at], "--") != 0) at++;
    if (at >= *argc) return ERR_NONE;
    self->program = argv + at + 1;
    for (int i = at + 1; i < *argc; i++) {
        if (i + 1 < *argc && take_late_command(self, argv[i], argv[i + 1])) {
            i++;
            continue;
        }
        if (i > at + 1) text_add_char(&text, ' ');
        text_add_argument(&text, argv[i]);
    }
    *argc = at;
    if (settings_set_program(&self->settings, command, &error)) return ERR_NONE;
    return err_say(info, ERR_USAGE, "--: %s", error.message);
}

/* The last word of the syntax says how many: TRACE, TRACE..., [TRACE], or only [OPTIONS]. */
static enum err check_operands(const struct options *self, struct err_info *info) {
    const struct command_row *row = &command_rows[self->command];
    const char *last = strrchr(row->syntax, ' ');
    last = last != NULL ? last + 1 : row->syntax;
    const int most = strstr(last, "...") != NULL ? INT_MAX : strcmp(last, "[OPTIONS]") != 0;
    if (self->operand_count > most) {
        return err_say(info, ERR_USAGE, "`%.60s` is one word too many; usage: ringleader %s %s",
                       self->operands[most], row->name, row->syntax);
    }
    if (self->operand_count > 0 || last[0] == '[') return ERR_NONE;
    return err_say(info, ERR_USAGE,
                   "something is missing; usage: ringleader %s %s (--help tells more)", row->name,
                   row->syntax);
}

/* `journalctl | ringleader replay` */
static void take_stdin(struct options *self) {
    static char dash[] = "-", *const operands[] = { dash };
    struct stat input;
    if (self->operand_count > 0 || !option_belongs(OPTION_RULES, self->command) ||
        fstat(STDIN_FILENO, &input) != 0 || !(S_ISFIFO(input.st_mode) || input.st_size > 0))
        return;
    self->operands = operands;
    self->operand_count = 1;
}

/* a.log, a.log.1.gz, a folder, or several files that are not called like scenarios. */
static bool names_logs(const struct options *self) {
    struct stat file;
    if (self->operand_count == 0 || stat(self->operands[0], &file) != 0) return false;
    const char *word = self->operands[0], *slash = strrchr(word, '/');
    const char *name = slash != NULL ? slash + 1 : word;
    if (strstr(name, ".ring") != NULL || builtin_find(word) != NULL) return false;
    return S_ISDIR(file.st_mode) || strstr(name, ".log") != NULL || self->operand_count > 1;
}

/* Without a command the first operand is a scenario.  One that is none, but is or is nearly
 * the name of a command, is a mistake worth naming. */
static enum err check_command(const struct options *self, struct err_info *info) {
    const char *names[APP_COMMAND_COUNT];
    const char *word = self->operand_count > 0 ? self->operands[0] : "";
    const char *more = self->operand_count > 1 ? " ..." : "";
    if (names_logs(self))
        return err_say(info, ERR_USAGE,
                       "logs need a command: `ringleader outage %.100s%s` tells what happened, "
                       "`ringleader replay %.100s%s` shows it",
                       word, more, word, more);
    for (int i = 0; i < APP_COMMAND_COUNT; i++) names[i] = command_rows[i].name;
    const char *nearest = text_nearest(word, names, APP_COMMAND_COUNT);
    if (nearest == NULL || builtin_find(word) != NULL || strcmp(word, COURSE_WORD) == 0 ||
        access(word, F_OK) == 0)
        return ERR_NONE;
    return err_say(info, ERR_USAGE,
                   "there is no scenario `%.60s`; a command comes first: ringleader %s", word,
                   nearest);
}

/* What nobody asks of programs would never be judged; real systems have no virtual time. */
static enum err check_program(const struct options *self, struct err_info *info) {
    const struct elect_config programs = { .programs = true,
                                           .system = systems_meant(&self->settings.programs) };
    const uint64_t judged = options_number(self, OPTION_JUDGE, 0);
    if ((judged >> PROPERTY_W1 & 1) != 0 && !programs.system)
        return err_say(info, ERR_USAGE, "--judge W1 is about real systems");
    if (programs.system && (self->command == APP_SWEEP || self->command == APP_CHECK ||
                            self->command == APP_GRADE || options_has(self, OPTION_SPEED)))
        return programs_refuse_system(info);
    for (int i = 0; self->program != NULL && i < PROPERTY_COUNT; i++) {
        if ((judged >> i & 1) == 0 || i == PROPERTY_O1 ||
            property_applies((enum property)i, &programs))
            continue;
        return err_say(info, ERR_USAGE,
                       programs.system ? "--judge %s: that is not judged in real systems"
                                       : "--judge %s is about the built-in election, not programs",
                       property_name((enum property)i));
    }
    return ERR_NONE;
}

static enum err check_follow(const struct options *self, struct err_info *info) {
    if (!options_has(self, OPTION_FOLLOW)) return ERR_NONE;
    if (options_has(self, OPTION_HEADLESS))
        return err_say(info, ERR_USAGE,
                       "--follow needs the dashboard: later lines may change what earlier ones "
                       "meant, and --headless cannot take back what it has printed");
    if (options_has(self, OPTION_AT))
        return err_say(info, ERR_USAGE, "--follow begins in the present, not --at another time");
    return ERR_NONE;
}

/* A line of ours that was pasted whole (io/version.c): zsh's prompt knows no comments. */
static int without_comment(int argc, char *const *argv) {
    const bool ends_so =
        argc > 3 && strcmp(argv[argc - 3], "#") == 0 && strcmp(argv[argc - 2], "ringleader") == 0;
    return ends_so ? argc - 3 : argc;
}

enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info) {
    struct option longs[OPTION_COUNT + 1];
    char shorts[2 * OPTION_COUNT + 2];
    memset(self, 0, sizeof *self);
    settings_init(&self->settings);
    argc = without_comment(argc, argv);
    self->value[OPTION_THEME].text = "dark";
    self->value[OPTION_SIZE].number = 80;
    self->value[OPTION_SIZE].second = 24;
    for (int i = 0; argc > 1 && i < APP_COMMAND_COUNT; i++) {
        if (strcmp(command_rows[i].name, argv[1]) != 0) continue;
        self->command = (enum app_command)i;
        self->command_given = true;
    }
    argc -= self->command_given;
    argv += self->command_given;
    enum err err = take_program(self, &argc, argv, info);
    if (err != ERR_NONE) return err;
    build_tables(self->command, longs, shorts);
    opterr = 0;
    optind = 0; /* 0, not 1: afresh, also after an earlier line was refused half-way */
    for (int answer; (answer = getopt_long(argc, argv, shorts, longs, NULL)) != -1;) {
        if (answer == ':')
            return err_say(info, ERR_USAGE, "`%.60s` needs a value", argv[optind - 1]);
        if (answer == '?') return refuse_option(argv[optind - 1], optopt, self->command, info);
        const int option = option_of(answer, self->command);
        if (!option_belongs(option, self->command)) {
            const char *name = command_rows[self->command].name;
            return err_say(info, ERR_USAGE, "--%s does not belong to `%s` (ringleader %s --help)",
                           option_rows[option].name, name, name);
        }
        self->value[option].given = true;
        self->value[option].text = optarg;
        err = read_value(self, option, info);
        if (err != ERR_NONE) return err;
    }
    self->operands = argv + optind;
    self->operand_count = argc - optind;
    if (options_has(self, OPTION_HELP) || options_has(self, OPTION_VERSION)) return ERR_NONE;
    take_stdin(self);
    err = check_program(self, info);
    if (err == ERR_NONE) err = check_follow(self, info);
    if (err == ERR_NONE && !self->command_given) err = check_command(self, info);
    return err != ERR_NONE ? err : check_operands(self, info);
}

void options_print_settings(const struct settings *settings, struct text *out) {
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        if (!settings_have(settings, (enum setting)i) || i == SETTING_PROGRAM) continue;
        struct text line = text_local(600);
        setting_print(settings, (enum setting)i, &line);
        /* `break promise need`, as a file has it, is --break promise+need */
        char *blank = i == SETTING_BREAK || i == SETTING_RING ? strchr(line.at, ' ') : NULL;
        while (blank != NULL && (blank = strchr(blank + 1, ' ')) != NULL) *blank = '+';
        text_addf(out, " --%s", line.at);
    }
}

void options_print_program(const struct settings *settings, struct text *out) {
    if (settings_run_program(settings)) {
        text_addf(out, " -- %s", settings->programs.command);
    }
}
