/* app/options.h - the commands of the program and all their options, one table each.
 *
 * What a run can be set to is scenario/setting.h's table; every setting is an option of the
 * commands that can use it.  The command line, --help, the man page, completions and README's
 * table of commands all come from here (app/manual.h).
 */
#ifndef APP_OPTIONS_H
#define APP_OPTIONS_H

#include <stdbool.h>
#include <stdio.h>

#include "app/survey.h"
#include "base/err.h"
#include "explore/config.h"
#include "scenario/exercise.h"
#include "scenario/setting.h"

#define DURATION_SYNTAX "a number and a unit: us, ms, s or m (250us, 1.5s)"

/* symbol, name, syntax (its last word says how many operands there may be), help */
#define APP_COMMANDS(X)                                                                            \
    X(TUI, "tui", "[OPTIONS] [SCENARIO...]",                                                       \
      "the dashboard (the default); to learn: ringleader course")                                  \
    X(RUN, "run", "[OPTIONS] SCENARIO...", "play scenarios headless, judge them; - is stdin")      \
    X(SWEEP, "sweep", "[OPTIONS]", "many seeds of random faults in virtual time")                  \
    X(COMPARE, "compare", "[OPTIONS] SCENARIO", "a scenario in several worlds, side by side")      \
    X(CHECK, "check", "[OPTIONS]", "explore every behaviour of a small ring")                      \
    X(GRADE, "grade", "[OPTIONS] SCENARIO", "points for a program, by an exercise")                \
    X(SURVEY, "survey", "[OPTIONS] [SYSTEM]", "what ten kinds of fault cost a real system")        \
    X(EXEC, "exec", "[OPTIONS] NODE CMD...",                                                       \
      "run a command in a real system: exec B -- redis-cli info")                                  \
    X(OUTAGE, "outage", "[OPTIONS] [LOG...]", "who led when, and what went wrong: from log files") \
    X(VERIFY, "verify", "[OPTIONS] TRACE|LOG...", "judge recorded traces, or logs, offline")       \
    X(REPLAY, "replay", "[OPTIONS] TRACE|LOG...",                                                  \
      "a trace or logs in the dashboard; --headless prints it")                                    \
    X(SNAPSHOT, "snapshot", "[OPTIONS] TRACE|LOG...",                                              \
      "one screen of the dashboard, as text, ansi or svg")                                         \
    X(WHY, "why", "[OPTIONS] TRACE|LOG...", "why an event happened, or why a node does not lead")  \
    X(EXPORT, "export", "[OPTIONS] TRACE|LOG...",                                                  \
      "a trace for Mermaid (GitHub issues) or for Perfetto")                                       \
    X(LIST, "list", "[OPTIONS] [WHAT]", "scenarios, properties, rules, keys, ...")                 \
    X(NEW, "new", "FILE", "write a simple node program to start from: new raft.py")                \
    X(HELP, "help", "[TOPIC]", "a page of the manual, or the options of a command")

enum app_command {
#define X(symbol, name, syntax, help) APP_##symbol,
    APP_COMMANDS(X)
#undef X
    APP_COMMAND_COUNT
};

/* symbol, name, the commands whose --format takes it (bits of `on`, below) */
#define REPORT_FORMATS(X)                                                                          \
    X(TEXT, "text", ON_ALL & ~ON_EXPORT)                                                           \
    X(JSON, "json",                                                                                \
      ON_JUDGING | ON_SWEEP | ON_CHECK | ON_COMPARE | ON_WHY | ON_LIST | ON_SURVEY | ON_OUTAGE |   \
          ON_GRADE)                                                                                \
    X(TAP, "tap", ON_JUDGING)                                                                      \
    X(JUNIT, "junit", ON_JUDGING | ON_SWEEP)                                                       \
    X(CSV, "csv", ON_COMPARE)                                                                      \
    X(ANSI, "ansi", ON_SNAPSHOT)                                                                   \
    X(SVG, "svg", ON_SNAPSHOT)                                                                     \
    X(MERMAID, "mermaid", ON_EXPORT)                                                               \
    X(PERFETTO, "perfetto", ON_EXPORT)

enum report_format {
#define X(symbol, name, on) REPORT_##symbol,
    REPORT_FORMATS(X)
#undef X
    REPORT_COUNT
};

/* Bits of `on`: the commands an option belongs to. */
enum {
#define X(symbol, name, syntax, help) ON_##symbol = 1 << APP_##symbol,
    APP_COMMANDS(X)
#undef X
        ON_ALL = (1 << APP_COMMAND_COUNT) - 1,
    ON_LIVE = ON_TUI | ON_RUN,
    ON_JUDGING = ON_RUN | ON_VERIFY,
    ON_EXAMINES = ON_JUDGING | ON_SWEEP | ON_COMPARE | ON_CHECK, /* its exit code tells */
    ON_DASHBOARD = ON_TUI | ON_REPLAY,
    ON_SCREEN = ON_DASHBOARD | ON_SNAPSHOT,
    ON_PROGRAMS = ON_LIVE | ON_SWEEP | ON_COMPARE | ON_CHECK | ON_REPLAY, /* take -- PROGRAM */
    ON_READS_LOGS = ON_OUTAGE | ON_VERIFY | ON_REPLAY | ON_SNAPSHOT | ON_WHY | ON_EXPORT,
    ON_SYSTEMS = ON_LIVE | ON_COMPARE | ON_SURVEY, /* … which may be a real system */
};

/* The themes of the dashboard: symbol, name, help; their colours are in tui/draw/theme.c. */
#define THEMES(X)                                                                                  \
    X(DARK, "dark", "for dark terminals: gold leads, green follows")                               \
    X(LIGHT, "light", "for light terminals: the same hues, darkened")                              \
    X(CONTRAST, "contrast", "dark; every word at a contrast of 7 or more")                         \
    X(COLOUR_BLIND, "colour-blind", "dark; roles differ by far for every colour vision")           \
    X(COLOUR_BLIND_LIGHT, "colour-blind-light", "the same for light terminals")                    \
    X(MONO, "mono", "no colours at all: bold, dim, underlined and reversed")
#define THEME_WORD(symbol, name, help) name "\0"

enum theme {
#define X(symbol, name, help) THEME_##symbol,
    THEMES(X)
#undef X
    THEME_COUNT
};

/* symbol, long name, short (0: none), argument ("": none), on, what it takes, help.
 * Where a command needs other words or bounds for a name it has a row of its own. */
#define OPTIONS(X)                                                                                 \
    X(SWEEP_NODES, "nodes", 'n', "N|A..B", ON_SWEEP, RANGE(NODES_MIN, NODES_MAX),                  \
      "2 to 10 nodes, or a range to draw from (default 2..10)")                                    \
    X(CHECK_NODES, "nodes", 'n', "N", ON_CHECK, NUMBER(NODES_MIN, EXPLORE_NODES_MAX),              \
      "number of nodes, 2 to 5 (default 3)")                                                       \
    X(SEEDS, "seeds", 0, "A..B", ON_SWEEP | ON_COMPARE, RANGE(0, UINT64_MAX - 1),                  \
      "every seed from A to B (sweep: default 1..1000)")                                           \
    X(SHARD, "shard", 0, "I/N", ON_SWEEP, PART, "run part I of N of the seeds (1/8 to 8/8)")       \
    X(FOR, "for", 0, "DUR", ON_RUN | ON_COMPARE, DURATION(1),                                      \
      "keep running until at least this cluster time")                                             \
    X(FAULTS_FOR, "for", 0, "DUR", ON_SWEEP, DURATION(1),                                          \
      "how long faults continue, cluster time (default: 10 recoveries)")                           \
    X(FAULT_FOR, "for", 0, "DUR", ON_SURVEY, DURATION(1),                                          \
      "how long each fault lasts (default: a failover and 15s)")                                   \
    X(ONLY, "only", 0, "FAULT", ON_SURVEY, WORDS(SURVEY_FAULTS(SURVEY_WORD)),                      \
      "only this row: kill, cut, frozen, hung-disk, ... (repeatable)")                             \
    X(STEP, "step", 0, "N", ON_RUN, NUMBER(1, STEPS_MAX), "play only this step of an exercise")    \
    X(GRADE_TIMEOUT, "timeout", 0, "DUR", ON_GRADE, DURATION(1),                                   \
      "give up without points after this much real time (default 110s)")                           \
    X(RUN, "run", 0, "PID", ON_EXEC, NUMBER(1, INT32_MAX),                                         \
      "the process of the ringleader that is meant, if there are several")                         \
    X(TELL, "tell", 0, "MESSAGE", ON_SWEEP, TAKES(WORLD),                                          \
      "what programs are told now and then, such as {\"type\":\"stand\"} (repeatable)")            \
    X(WITH, "with", 0, "SETTINGS", ON_COMPARE, TAKES(WORLD),                                       \
      "settings to compare (repeatable; default: the three policies)")                             \
    X(PROPERTY, "property", 0, "P", ON_CHECK, JUDGED, "judge only this (repeatable)")              \
    X(LIVENESS, "liveness", 0, "", ON_CHECK, FLAG,                                                 \
      "judge L1, too: a leader emerges from every state once faults stop")                         \
    X(START, "start", 0, "boot|any", ON_CHECK, WORD("boot\0any\0"),                                \
      "begin at the start, or in arbitrary local states")                                          \
    X(CLOCKS, "clocks", 0, "exact|drift", ON_CHECK, WORD("exact\0drift\0"),                        \
      "drift: each clock may be a fifth fast or slow, and P allows for it")                        \
    X(TERMS, "terms", 0, "T", ON_CHECK, NUMBER(1, TERMS_MAX),                                      \
      "how far terms may spread, 1 to 14 (default 2); for programs the highest")                   \
    X(CHANNEL, "channel", 0, "K", ON_CHECK, NUMBER(1, CHANNEL_MAX),                                \
      "messages waiting for a stalled node, or on a program's link (default 2)")                   \
    X(NO_REDUCTION, "no-reduction", 0, "", ON_CHECK, FLAG,                                         \
      "explore without reductions (slower, same verdict)")                                         \
    X(WHOLE_ANSWERS, "whole-answers", 0, "", ON_CHECK, FLAG,                                       \
      "programs crash only between two answers, not in the middle of one")                         \
    X(EXACT, "exact", 0, "", ON_CHECK, FLAG,                                                       \
      "keep and compare full states, not only fingerprints")                                       \
    X(STATES, "states", 0, "MAX", ON_CHECK, NUMBER(1, UINT32_MAX / 2),                             \
      "stop after this many states")                                                               \
    X(MEMORY, "memory", 0, "SIZE", ON_CHECK, TAKES(BYTES),                                         \
      "stop at this much memory, 512M or 4G (default 4G)")                                         \
    X(PAST, "memory", 0, "SIZE", ON_DASHBOARD, TAKES(BYTES),                                       \
      "memory for the past, 512M or 4G (default 256M)")                                            \
    X(JOBS, "jobs", 'j', "J", ON_SWEEP | ON_CHECK | ON_GRADE, NUMBER(1, SWEEP_JOBS_MAX),           \
      "threads (default: one per core)")                                                           \
    X(KEEP_GOING, "keep-going", 'k', "", ON_SWEEP, FLAG,                                           \
      "collect failures instead of stopping at the first")                                         \
    X(OUT, "out", 0, "DIR", ON_SWEEP, TEXT, "keep trace and scenario of each failure there")       \
    X(MERGE, "merge", 0, "", ON_SWEEP, FLAG, "add up what shards printed as JSON, from stdin")     \
    X(NO_SHORTEN, "no-shorten", 0, "", ON_CHECK | ON_SWEEP, FLAG,                                  \
      "print the counterexample as found, without shortening it")                                  \
    X(SPEED, "speed", 0, "X", ON_LIVE | ON_REPLAY, TAKES(SPEED),                                   \
      "speed of the cluster's clock, 0.01 to 10")                                                  \
    X(TRACE, "trace", 0, "FILE", ON_LIVE | ON_SURVEY, TEXT,                                        \
      "write the trace (JSON Lines; - = stdout, % = scenario)")                                    \
    X(AS_TRACE, "trace", 0, "FILE", ON_OUTAGE, TEXT,                                               \
      "write what the logs tell as a trace, too (- = only that, to stdout)")                       \
    X(LOGS, "logs", 0, "DIR", ON_LIVE | ON_SURVEY, TEXT,                                           \
      "keep the logs of a real system's members there: A.log, B.log, ...")                         \
    X(COUNTEREXAMPLE, "trace", 0, "FILE", ON_CHECK, TEXT,                                          \
      "write the counterexample (JSON Lines; - = stdout)")                                         \
    X(FORMAT, "format", 0, "FORMAT", ON_ALL & ~(ON_DASHBOARD | ON_NEW | ON_HELP | ON_EXEC),        \
      TAKES(WORD), "how it is printed") /* --help names the command's formats instead */           \
    X(AT, "at", 0, "DUR", ON_SNAPSHOT | ON_REPLAY | ON_WHY, TAKES(MOMENT),                         \
      "the cluster time to show, or to ask about (default: the end); of logs also 22:03:11")       \
    X(SCENARIO, "scenario", 0, "LINES", ON_TUI, TEXT,                                              \
      "a scenario without a file: 'nodes 3; 2s kill leader'")                                      \
    X(DO, "do", 0, "LINES", ON_TUI, TEXT,                                                          \
      "begin when this has been done: '1.5s kill A; 3s isolate B'")                                \
    X(MOMENT, "at", 0, "DUR", ON_TUI, DURATION(0), "begin at this cluster time, paused")           \
    X(SELECTED, "node", 0, "X", ON_TUI, WORD("A\0B\0C\0D\0E\0F\0G\0H\0I\0J\0"),                    \
      "begin with this node selected")                                                             \
    X(MARK, "mark", 0, "MARK", ON_TUI, TEXT, "written by :link, to notice a run that differs")     \
    X(FROM, "from", 0, "DUR", ON_EXPORT, TAKES(MOMENT),                                            \
      "the cluster time to begin at (mermaid: default the last incident); of logs also 22:03")     \
    X(TO, "to", 0, "DUR", ON_EXPORT, TAKES(MOMENT), "the cluster time to end at")                  \
    X(SIZE, "size", 0, "WxH", ON_SCREEN, SIZE,                                                     \
      "columns and rows, to 320x110 (default 80x24, or the terminal's)")                           \
    X(VIEW, "view", 0, "PAGE", ON_SNAPSHOT | ON_TUI, WORD("dashboard\0space\0beliefs\0why\0"),     \
      "dashboard (default), space, beliefs or why: the page to show")                              \
    X(KEYS, "keys", 0, "FILE", ON_DASHBOARD, TEXT,                                                 \
      "play the keys in this file (ringleader help keys)")                                         \
    X(RECORD, "record", 0, "FILE", ON_DASHBOARD, TEXT,                                             \
      "record the screen: an animation (.svg) or an asciicast")                                    \
    X(FORCE, "force", 0, "", ON_RUN | ON_DASHBOARD | ON_CHECK | ON_SWEEP | ON_SURVEY | ON_OUTAGE,  \
      FLAG, "overwrite files of any kind")                                                         \
    X(NO_TERMINAL, "no-terminal", 0, "", ON_DASHBOARD, FLAG,                                       \
      "play --keys without a terminal; with sim or a trace always the same")                       \
    X(SEQ, "seq", 0, "N", ON_WHY, NUMBER(1, UINT64_MAX),                                           \
      "the event with this number (`seq` in the trace)")                                           \
    X(NODE, "node", 0, "X", ON_WHY, TAKES(TEXT), "this node only, A to J; of logs its name")       \
    X(STRICT, "strict", 0, "", ON_TUI | ON_COMPARE | ON_SURVEY, FLAG,                              \
      "exit 1 after a violation (compare: when a world does not hold)")                            \
    X(STRICT_LIVENESS, "strict-liveness", 0, "", ON_JUDGING, FLAG,                                 \
      "L1-L3 fail a threaded run, too")                                                            \
    X(JUDGE, "judge", 0, "P", ON_EXAMINES & ~ON_COMPARE, MUST_JUDGE,                               \
      "exit 3 if it was not judged: S1, L1, ... or all")                                           \
    X(ALL, "all", 0, "", ON_OUTAGE, FLAG, "tell every leader, not only ten lines")                 \
    X(EXPLAIN, "explain", 0, "LINE", ON_OUTAGE, TEXT, "say what this line of a log is taken for")  \
    X(SYSTEM, "system", 0, "NAME", ON_READS_LOGS, TEXT,                                            \
      "what wrote the logs, if they tell of several: etcd, patroni, ...")                          \
    X(GROUP, "group", 0, "NAME", ON_READS_LOGS, TEXT,                                              \
      "which queue, stream or lease, if the logs tell of several")                                 \
    X(TIMEOUT, "timeout", 0, "DUR", ON_READS_LOGS, DURATION(1000),                                 \
      "the system's time-out, if its logs do not tell it")                                         \
    X(RULES, "rules", 0, "FILE", ON_READS_LOGS, TEXT,                                              \
      "what the lines of your own service mean (ringleader help logs)")                            \
    X(FOLLOW, "follow", 'f', "", ON_REPLAY, FLAG,                                                  \
      "live: each LOG is a file that grows, or a command that prints one")                         \
    X(HEADLESS, "headless", 0, "", ON_REPLAY, FLAG,                                                \
      "print the trace instead of opening the dashboard")                                          \
    X(NO_COLOR, "no-color", 0, "", ON_SCREEN, FLAG, "no colour (also: NO_COLOR)")                  \
    X(ASCII, "ascii", 0, "", ON_SCREEN, FLAG, "draw with ASCII only")                              \
    X(THEME, "theme", 0, "NAME", ON_SCREEN, WORD(THEMES(THEME_WORD)),                              \
      "colours (list themes; default: dark)")                                                      \
    X(BESIDE, "beside", 0, "WORLD", ON_DASHBOARD, TEXT,                                            \
      "a second world: settings, a program, a system or built-in")                                 \
    X(PROJECTOR, "projector", 0, "", ON_DASHBOARD, FLAG,                                           \
      "for the last row: large tokens, slow votes, no small print")                                \
    X(NOTES, "notes", 0, "FILE", ON_TUI, TEXT,                                                     \
      "write the speaker's notes of each page there: a file, or another terminal")                 \
    X(PROGRESS, "progress", 0, "FILE", ON_TUI, TEXT,                                               \
      "which lessons are done (default ~/.local/state/ringleader/done)")                           \
    X(READONLY, "readonly", 0, "", ON_DASHBOARD, FLAG, "keys that act on the cluster do nothing")  \
    X(QUIET, "quiet", 'q', "", ON_JUDGING | ON_SWEEP | ON_CHECK, FLAG,                             \
      "only failures and the verdict")                                                             \
    X(VERBOSE, "verbose", 'v', "", ON_RUN, FLAG, "every event, including messages")                \
    X(HELP, "help", 'h', "", ON_ALL, FLAG, "this help")                                            \
    X(VERSION, "version", 'V', "", ON_ALL, FLAG, "the version")

/* Settings come first: an option that is one has the setting's number. */
enum option_kind {
    OPTION_BEHIND_SETTINGS = SETTING_COUNT - 1,
#define X(symbol, name, letter, argument, on, takes, help) OPTION_##symbol,
    OPTIONS(X)
#undef X
#define X(symbol, field, name, help) OPTION_##symbol##_TICKS,
        TIMERS(X)
#undef X
#define X(symbol, name, count, help) OPTION_##symbol,
            BOUNDS(X)
#undef X
                OPTION_COUNT
};

struct option_value {
    bool given;
    const char *text; /* as given, borrowed from argv; NULL: not given, or takes nothing */
    /* What it comes to: a number, microseconds, bytes, a speed in permille, bits of
     * properties, or which of the words that can stand there. */
    uint64_t number;
    uint64_t second; /* A..B, I/N, WxH: the other one */
};

enum { OPTION_WORLDS_MAX = 16, OPTION_WORDS_MAX = SETTING_WORDS_MAX };

struct options {
    enum app_command command;
    bool command_given; /* named, not implied */
    struct settings settings;
    struct option_value value[OPTION_COUNT];
    const char *world[OPTION_WORLDS_MAX]; /* each --with, or --tell */
    int world_count;
    char *const *operands;
    int operand_count;
    char *const *program; /* behind `--`, also in the settings; NULL: none */
};

static inline bool options_has(const struct options *self, enum option_kind kind) {
    return self->value[kind].given;
}
static inline const char *options_text(const struct options *self, enum option_kind kind) {
    return self->value[kind].text;
}
static inline uint64_t options_number(const struct options *self, enum option_kind kind,
                                      uint64_t otherwise) {
    return self->value[kind].given ? self->value[kind].number : otherwise;
}
static inline int64_t options_us(const struct options *self, enum option_kind kind,
                                 int64_t otherwise) {
    return self->value[kind].given ? (int64_t)self->value[kind].number : otherwise;
}
/* Does the dashboard begin at a moment to which the simulator has to play first? */
static inline bool options_name_moment(const struct options *self) {
    return options_has(self, OPTION_DO) || options_has(self, OPTION_MOMENT) ||
           options_has(self, OPTION_MARK);
}
/* --at, --from or --to as a time of this recording, not before 0; *us stays if it is not given.
 * ERR_USAGE: it is a time of day, and the recording is not of logs. */
enum err options_moment(const struct options *self, enum option_kind kind,
                        const struct trace_header *header, int64_t *us, struct err_info *info);
static inline enum report_format options_format(const struct options *self) {
    return (enum report_format)self->value[OPTION_FORMAT].number; /* text when not given */
}

/* Threads: --jobs, or one a core, but no more than max. */
int options_jobs(const struct options *self, int max);

/* What makes a run like this one: " --quorum majority --nodes 3".  The program that nodes run has
 * to come last, behind all operands: " -- ./raft", or nothing. */
void options_print_settings(const struct settings *settings, struct text *out);
void options_print_program(const struct settings *settings, struct text *out);

/* Parse a command line; argv is permuted.  ERR_USAGE with text in *info. */
enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info);

/* ---- the tables, for those who tell of them ------------------------------------------- */

struct command_row {
    const char *name, *syntax, *help;
};
extern const struct command_row command_rows[APP_COMMAND_COUNT];

struct option_row {
    const char *name;
    char letter; /* 0: none */
    const char *argument;
    int on;
    const char *help;
    int takes; /* options.c knows */
    uint64_t min, max;
    const char *words; /* "boot\0any\0": one of them, or what stands between two; NULL */
};
extern const struct option_row option_rows[OPTION_COUNT];

static inline bool option_belongs(int option, int command) {
    return (option_rows[option].on >> command & 1) != 0;
}
/* The words that can stand behind an option of this command, where they can be counted. */
int option_words(int option, int command, const char *words[OPTION_WORDS_MAX]);
/* "text, json or tap" */
void words_join(const char *const *words, int count, struct text *out);
/* "; did you mean `kill`?", or "" when no word is near; valid until the next call.  Dashes that
 * `word` begins with do not count. */
const char *did_you_mean(const char *word, const char *const *words, int count);

#endif
