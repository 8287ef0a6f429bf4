/* run.h - opens, plays and closes a run, and keeps its past.
 *
 * setup_load() and setup_header() turn a scenario and settings into a header.  A session plays it:
 * its engine produces events, and the scenario answers with commands.  A history keeps the events.
 * Times are cluster time in microseconds.  Each object is used by one thread.
 */
#pragma once

#include "io.h"
#include "logs.h"
#include "program.h"
#include "scenario.h"
#include "why.h"

struct options;

/* ==== History: every event by number, and the state at any moment.
 *
 * Events are kept in memory in compressed blocks; a day of ten nodes takes about 150 MB.  At
 * `bytes_max`, or when memory runs out, the oldest blocks are dropped.
 */

enum { HISTORY_BLOCK = 2048, HISTORY_BYTES_MAX = 256 << 20 };

struct history {
    uint64_t run;                /* > 0, and unique among all histories */
    size_t count;                /* events added; they are numbered [0, count) */
    size_t first;                /* the oldest that is kept; a multiple of HISTORY_BLOCK */
    size_t bytes, bytes_max;     /* of the compressed blocks */
    struct history_store *store; /* owned */
};

/* A cursor for history_view(), which goes on from it where it can.  Zero it before the first use.
 */
struct moment {
    uint64_t run;  /* of the history */
    size_t number; /* of events that are folded into state and view */
    struct state state;
    struct view view;
};

/* Each event is of one kind; searches take a set of them. */
enum history_find {
    HISTORY_TURNS = 1,    /* everything else */
    HISTORY_LOSSES = 2,   /* lost messages and skipped nodes */
    HISTORY_REFUSALS = 4, /* messages that arrived and had no effect */
    HISTORY_ROUTINE = 8,  /* messages, HOPACKs lost or not, renewals, duties, accepted writes */
    HISTORY_NEWS = HISTORY_TURNS | HISTORY_LOSSES | HISTORY_REFUSALS,
};
enum history_find history_kind(const struct event *event);

/* False: no memory. */
bool history_open(struct history *self, const struct trace_header *header);
void history_close(struct history *self);
/* Never fails: older events make room. */
void history_add(struct history *self, const struct event *event);

static inline bool history_has(const struct history *self, size_t number) {
    return number >= self->first && number < self->count;
}
/* Copies the event; returns `out`.  Requires history_has(). */
const struct event *history_get(const struct history *self, size_t number, struct event *out);
/* The number of events up to and including t_us; at least `first`. */
size_t history_until(const struct history *self, int64_t t_us);
/* The earliest time that is known: 0, unless events were dropped. */
int64_t history_from_us(const struct history *self);
/* The view after `number` events; it lives in *at.  Requires first <= number <= count. */
const struct view *history_view(const struct history *self, struct moment *at, size_t number);
const struct view *history_newest(const struct history *self);
/* Copies the first event of a `wanted` kind from `number` on, or backward the last one before it.
 * Returns its number; `count` if there is none.  Blocks without one cost nothing. */
size_t history_find(const struct history *self, unsigned wanted, size_t number, bool forward,
                    struct event *out);

/* Which events why_find() stops at. */
enum why_steps {
    WHY_STEPS_TURNS,   /* what changed the node: no messages, no skips, not the active list */
    WHY_STEPS_NOTABLE, /* not the routine of messages, renewals and duties */
    WHY_STEPS_EACH,    /* each one, HOPACKs too */
};
/* Searches like history_find() for an event that concerns the node (NODE_NONE: any).  Returns `end`
 * if there is none before `end`. */
size_t why_find(const struct history *history, size_t from, size_t end, uint8_t node, bool forward,
                enum why_steps steps);
/* Explains an event.  Requires history_has(). */
void why_look(const struct history *history, size_t number, struct why *out);

/* ==== Engine: commands go in, events come out. */

/* What drives simulated time. */
enum engine_clock {
    CLOCK_ASKED,    /* as fast as events are asked for */
    CLOCK_PACED,    /* real time */
    CLOCK_RETRACED, /* the events of an earlier run, see engine_retrace() */
};

struct engine {
    struct event_sink sink; /* the simulator's: fills `queue` */
    /* The source of events: exactly one is set, and owned. */
    struct sim *sim;
    struct cluster *cluster;
    struct recording *recording;
    struct follow *follow;

    struct ring *ring;      /* of sim or cluster */
    bool own_clocks;        /* some nodes have a clock that ignores engine_speed() */
    uint32_t read_permille; /* of a recording's file; 0 of a pipe */
    bool behind;            /* session_renew() has left lines unread */
    bool stopped;
    enum err err;
    struct err_info info;

    /* Of the simulator. */
    bool paced;
    struct pacer pacer;
    struct command retraced; /* the last one; some of its effects may still be to come */
    struct buffer queue;     /* of events that have happened and are not yet taken */
};

/* On failure self->info says why.  engine_close() is due in any case. */
enum err engine_open(struct engine *self, const struct trace_header *header,
                     enum engine_clock clock);
/* The same of the trace or logs that the command line names.  Errors as recording_take(). */
enum err engine_open_recording(struct engine *self, const struct options *line,
                               struct trace_header *header);
void engine_close(struct engine *self);

/* The next event up to until_us, which a recording ignores.  With `wait` it blocks, but answers
 * IDLE after a signal or a short timeout. */
enum engine_answer engine_next(struct engine *self, int64_t until_us, bool wait, struct event *out);
int64_t engine_now_us(const struct engine *self);
/* Ends all nodes; their last events still come out of engine_next().
 *   finished  no more commands were to come: nodes may report that they are stuck */
void engine_stop(struct engine *self, bool finished);

/* These do nothing to a recording.  Commands run in one instant, except KILL and REVIVE. */
void engine_submit(struct engine *self, const struct command *commands, int count);
void engine_pause(struct engine *self, bool paused);
/* See pacer_speed() and pacer_run_for(). */
void engine_speed(struct engine *self, uint32_t permille, int64_t change_us, uint32_t then);
void engine_run_for(struct engine *self, int64_t us);
/* The last line that a node's program wrote to stderr, and the file that has all; maybe nothing. */
void engine_stderr(const struct engine *self, uint8_t node, struct text *last, struct text *path);

/* Of the simulator: *out is what happens in the place of the recorded event `was`, which is no
 * EXPECT, VIOLATION or CLOCK.  False: nothing happens. */
bool engine_retrace(struct engine *self, const struct event *was, struct event *out);
/* Of the simulator: ends retracing, pauses, and sets the clock forward to t_us. */
void engine_jump(struct engine *self, int64_t t_us);

/* What is wrong with logs that grow (--follow), preferably this member's.  False: nothing. */
bool follow_say(const struct follow *self, uint8_t member, struct text *out);

/* ==== A parsed command line.  Options are looked up by their long name; each command declares its
 * own (commands.h).  One that the command does not have counts as not given. */

#define DURATION_SYNTAX "a number and a unit: us, ms, s or m (250us, 1.5s)"

enum { OPTIONS_MAX = 64, OPTIONS_REPEATED_MAX = 16 };

struct option_value {
    const char *name; /* static storage */
    const char *text; /* as given, borrowed from argv; "" for a flag */
    uint64_t number;  /* what the text means: see enum option_type */
    uint64_t second;  /* the second number of A..B, I/N or WxH */
};

struct options {
    const char *command;      /* its name */
    bool command_given;       /* named, not implied */
    struct settings settings; /* the options that are settings of a run */
    int value_count;
    struct option_value value[OPTIONS_MAX]; /* all other options that were given */
    int repeated_count;
    const char *repeated[OPTIONS_REPEATED_MAX]; /* each text of the command's repeatable option */
    int operand_count;
    char *const *operands;
    char *const *program; /* the words after `--`, also in the settings; NULL: none */
};

/* Adds the value, or replaces the one of its name. */
void options_set(struct options *self, struct option_value value);
bool options_has(const struct options *self, const char *name);
const char *options_text(const struct options *self, const char *name); /* NULL: not given */
uint64_t options_number(const struct options *self, const char *name, uint64_t otherwise);
uint64_t options_second(const struct options *self, const char *name, uint64_t otherwise);
int64_t options_us(const struct options *self, const char *name, int64_t otherwise);
/* --at, --from or --to as a time of this recording, at least 0; *us stays if it is not given.
 * ERR_USAGE: it is a time of day, and the recording is not made of logs. */
enum err options_moment(const struct options *self, const char *name,
                        const struct trace_header *header, int64_t *us, struct err_info *info);
/* Was --format json given? */
bool options_json(const struct options *self);
/* The number of threads: --jobs, or one per core, but at most `max`. */
int options_jobs(const struct options *self, int max);
/* Does the dashboard begin at a moment that the simulator has to reach first? */
bool options_name_moment(const struct options *self);

/* The options that repeat a run: " --quorum majority --nodes 3".  The nodes' program has to come
 * last, after all operands: " -- ./raft", or nothing. */
void options_print_settings(const struct settings *settings, struct text *out);
void options_print_program(const struct settings *settings, struct text *out);

/* ==== Traces as files.  Log files are read as if they were a trace. */

/* Writes header, events and verdict; each line is flushed. */
struct trace_file {
    FILE *file;                        /* borrowed; NULL: nothing is written */
    int failure;                       /* errno of the write that failed, or 0 */
    const struct trace_header *header; /* borrowed */
};

void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file);
void trace_file_event(struct trace_file *self, const struct event *event);
void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict);

/* Must not move while it is open. */
struct recording {
    struct lines lines; /* of logs only `path` and `line_no`, which counts events */
    struct trace_header header;
    bool has_verdict;
    struct trace_verdict verdict;
    int64_t t_us; /* of the last event, like seq */
    uint64_t seq;
    bool no_wait;  /* set it to get IDLE instead of waiting for a slow pipe */
    bool of_trace; /* it was opened as a trace, or that was tried */
    /* Of logs; all owned, and NULL for a trace. */
    struct log_reader *reader;
    struct analysis *analysis;
    struct log_recording *events;
    char name[NAME_BYTES];
};

/* Opens a trace and reads its header.  On ERR_READ, ERR_TRACE or ERR_NO_MEMORY nothing stays open.
 */
enum err recording_open(struct recording *self, const char *path, struct err_info *info);
/* The same of a command's operands: the first trace, or all logs.  Also ERR_USAGE. */
enum err recording_take(struct recording *self, const struct options *line, struct err_info *info);
/* The same for logs only, and only as far as their analysis; the second does the rest. */
enum err recording_take_logs(struct recording *self, const struct options *line,
                             struct err_info *info);
enum err recording_make_events(struct recording *self);
/* Checks the order of the lines.  At END *err is ERR_CUT_SHORT if the verdict is missing. */
enum engine_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                  struct err_info *info);
void recording_close(struct recording *self);

/* Is this a regular file with a trace? */
bool recording_is_trace(const char *path);
/* "12.345 s"; of logs "2026-12-23 22:03:11.4 UTC". */
void recording_add_time(const struct trace_header *header, int64_t t_us, struct text *out);
/* at_us, or with a note on `out` last_us if the recording ends earlier. */
int64_t recording_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                        const char *command, FILE *out);

/* ==== Session: one whole run.  Every command and the dashboard open one, take its events from
 * session_next(), and close it. */

enum { SESSION_EXPECTS_MAX = 16 };

struct session_options {
    const struct trace_header *header; /* copied; not for a recording */
    const struct options *recording;   /* read what its operands name; NULL: a new run */
    const struct scenario *scenario;   /* borrowed; NULL: none */
    enum engine_clock clock;
    bool interactive; /* the caller reads along and ends the run; else it ends by itself */
    int64_t for_us;   /* run at least this long */
};

struct session {
    struct event_sink sink; /* the monitor's; put is NULL once the session is closed */
    struct event_sink *to;  /* borrowed, or NULL: gets each event before the state does */
    struct trace_header header;
    struct engine engine;
    struct monitor monitor;
    struct player player;
    const struct scenario *scenario; /* that it was opened with */
    int64_t replaced_us;             /* when that stopped playing; TIME_NEVER */
    struct session_expect {          /* judged while the scenario goes on */
        struct player player;        /* count 0: the slot is free */
        struct scenario_line line;
    } expect[SESSION_EXPECTS_MAX];
    int expect_count;
    struct trace_file trace;
    FILE *file; /* of the trace; owned unless it is stdout */
    bool interactive;
    bool recorded; /* events are numbered and judged already */
    int64_t for_us;
    int64_t over_us;  /* when the scenario and for_us were over; TIME_NEVER */
    int64_t until_us; /* the caller may set it: session_next() stops here; TIME_NEVER */
    int64_t now_us;   /* all events up to here have been taken */
    struct event pending[1 + VIOLATIONS_MAX]; /* an event and its violations, to be handed out */
    int pending_count, pending_next;
    bool ended;
    enum err err;
    struct err_info info;
};

/* Returns self->err; on failure self->info says why, and the session is closed. */
enum err session_open(struct session *self, const struct session_options *options);
/* Writes the trace to `file`, and closes it with the session.  Before the first session_next(). */
void session_write(struct session *self, FILE *file);
/* As engine_next(), but the event is numbered, judged and in the trace.  After END or FAILED the
 * verdict is, too. */
enum engine_answer session_next(struct session *self, bool wait, struct event *out);
/* Stops the nodes.  If `signal` is not 0, a run that holds so far exits with 128 + signal. */
void session_end(struct session *self, int signal);
/* After session_end() it first takes the remaining events.  The monitor can still be read.  Returns
 * self->err.  Harmless on a closed or zeroed session. */
enum err session_close(struct session *self);

/* Plays this scenario (borrowed; NULL: none) from now on instead; its header is ignored. */
bool session_play(struct session *self, const struct scenario *scenario, struct err_info *why);
/* Judges this expectation from now on.  The result is an `expect` event with line 0. */
bool session_expect(struct session *self, const struct statement *statement, struct err_info *why);

/* Opens a branch: a simulated copy of `parent` after `count` events of its past, paused at t_us.
 * Every event must repeat exactly.  False: self->info says why, and it is closed.
 * Requires: the past is complete, and not from `check`. */
bool session_fork(struct session *self, const struct session *parent, const struct history *past,
                  size_t count, int64_t t_us);
/* A new branch takes over the lesson of `from`; see player_detour(). */
void session_detour(struct session *self, const struct session *from);

static inline bool session_follows(const struct session *self) {
    return self->engine.follow != NULL;
}
/* Of logs that grow: reads what has arrived.  True: all begins again, with a new header. */
bool session_renew(struct session *self);

/* ==== Ways from one moment of a run to a violation (ways.c), always in the same order.  A way is a
 * list of commands; then the ring runs on, but not the run's scenario.  Command i comes at t_us +
 * at_us + i + 1: no event shares that instant, so a saved scenario has all in the same order. */

enum { WAYS_STEPS_MAX = NODES_MAX * (NODES_MAX + 4), WAYS_DEPTH_MAX = 32 };

/* Zero it and set the first five members; at the end, close `session`.  Large; must not move. */
struct ways {
    const struct session *parent; /* these four as for session_fork(); borrowed */
    const struct history *past;
    size_t count;
    int64_t t_us;
    uint32_t ignored; /* a bit for each property that does not count */

    enum { WAYS_SEARCHING, WAYS_SHORTENING, WAYS_FOUND, WAYS_FAILED } stage; /* see session.info */
    uint64_t tried, drawn;       /* all ways; the random ones */
    uint64_t work, drawn_work;   /* for those; the unit is an event of the built-in election */
    int depth, covered;          /* steps of the ways being tried; up to so many, all ways hold */
    bool gaps;                   /* some way was not played to its end */
    struct fault_plan way, best; /* best: the shortest found */
    int64_t broken_us;           /* when that breaks a property, … */
    bool silent;                 /* … by time alone */
    int edit, in_vain;           /* of shortening: the last change; how many failed in a row */
    struct session session;      /* on which ways are played */
    struct sim sim;              /* its ring and its judges at the moment */
    struct monitor monitor;
    struct fault step[WAYS_STEPS_MAX]; /* to choose from; a NOTE waits for at_us */
    int step_count, chosen[WAYS_DEPTH_MAX];
};

/* Tries one more way.  Requires: it is searching or shortening. */
void ways_try(struct ways *self);
/* The best one: "stall A, wait 1.2 s, cut B > C, wait 30 ms". */
void ways_say(const struct ways *self, struct text *out);

/* ==== Second run (--beside): the same seed and commands with other settings or nodes.
 *
 * It is simulated from time 0, so it can be opened at any moment, and for a recording.  Next to a
 * real system it is another real one, which starts now.  A command is meant for a node's role more
 * than for its name: if the runs have different leaders, these two are partners.
 */

/* Which node of the second run gets what is done to a node of the first. */
struct partners {
    uint8_t of[NODES_MAX];
};

struct second_run {
    struct settings over; /* what differs from the first */
    struct trace_header header, first;
    bool left;      /* draw it on the left: it is the one without a quorum */
    bool caught_up; /* as of the last second_follow() */
    struct session session;
    struct history history;
    struct moment moment, of_first;
    uint64_t run;             /* of the history that it follows; 0: none yet */
    size_t followed;          /* events of that history that are done */
    int64_t behind_us;        /* a real system started this much later */
    struct partners partners; /* as of the last command, … */
    int64_t paired_us;        /* … given at this time */
    struct node_set impaired; /* have a faulty disk, clock or link, and keep their partner */
};

/* The argument of --beside: settings, `built-in` and maybe settings, or a command. */
bool second_parse(struct settings *over, const char *words, struct statement_error *error);
/* Its header, without starting anything.  May add `built-in` to *over. */
bool second_header(const struct trace_header *first, struct settings *over,
                   struct trace_header *out, struct err_info *why);
/* NULL: *why says why not. */
struct second_run *second_open(const struct trace_header *first, const struct settings *over,
                               struct err_info *why);
void second_close(struct second_run *self); /* NULL is allowed */
/* Works for some milliseconds towards to_us, up to which `first` is complete.  Another history (a
 * branch) makes it start over.  False: it cannot go on. */
bool second_follow(struct second_run *self, const struct history *first, int64_t to_us,
                   struct err_info *why);

/* Its own time at this time of the first run. */
static inline int64_t second_time_us(const struct second_run *self, int64_t now_us) {
    return time_max(now_us - self->behind_us, 0);
}
/* Its view then, or the newest; valid until the next call. */
const struct view *second_view(struct second_run *self, int64_t now_us);
/* What tells this run, or else the first, from the other: "quorum none", "raft". */
void second_label(const struct second_run *self, bool second, struct text *out);
/* The partners for a command given at now_us, when the runs are in these states. */
struct partners second_partners(const struct second_run *self, const struct state *first,
                                const struct state *second, int64_t now_us);
void partners_apply(const struct partners *self, struct command *command);

/* ==== Files that a command writes, and stdout. */

/* A file is replaced only if it is empty, or of the same kind.  Devices and pipes are always
 * written. */
enum output_kind { OUTPUT_TRACE, OUTPUT_RECORDING, OUTPUT_FOUND, OUTPUT_NOTES };
#define OUTPUT_NOTES_BEGIN "=== "

/* May the file be written?  Opens nothing.  ERR_USAGE: the command uses it for something else, or
 * it is of another kind and --force was not given. */
enum err output_check(const struct options *line, const char *path, enum output_kind kind,
                      struct err_info *info);
/* Checks it, and creates or replaces it; - is stdout.  NULL: *info says why not. */
FILE *output_open(const struct options *line, const char *path, enum output_kind kind,
                  struct err_info *info);
/* Creates a file that does not exist yet.  NULL: *info says why not.
 *   below  only below the working directory, and not through links: a script of keys may be hostile
 */
FILE *output_new(const char *path, bool below, struct err_info *info);
/* Closes such a file, and removes it unless all was written.  False: it was NULL, or see *info. */
bool output_close_new(FILE *file, const char *path, struct err_info *info);
/* Says "cannot write PATH: REASON", and returns `err`. */
enum err output_refuse(const char *path, enum err err, const char *reason, struct err_info *info);
/* Flushes it, and closes it unless it is stdout.  ERR_WRITE. */
enum err output_close(FILE *file, const char *path, struct err_info *info);

/* May a run keep its logs where --logs says?  Creates nothing.  ERR_USAGE: it is no real system, or
 * there are logs already and --force was not given.
 *   run  its own subfolder, if the command has several runs; else NULL */
enum err output_check_logs(const struct options *line, const char *run,
                           const struct trace_header *header, struct err_info *info);
/* Checks that, makes the folder, removes earlier logs, and puts its path into the header.
 * ERR_WRITE. Both do nothing without --logs. */
enum err output_open_logs(const struct options *line, const char *run, struct trace_header *header,
                          struct err_info *info);

/* Call it after writing to `out`: it remembers the errno of the first write that failed. */
void output_note(FILE *out);
/* Flushes stdout, and returns the final exit code.  A reader that has gone (`| head -1`) is no
 * error; a full disk is reported and gives 4, but 1 stays 1. */
int output_end(int exit_code);

/* FILE of --trace with % replaced by the name, whose slashes must not choose a folder. */
void output_trace_name(const char *pattern, const char *name, struct text *out);

/* ==== Programs as nodes.  One launcher starts the programs of all runs; main() closes it. */

extern struct launcher programs_launcher;
/* Opens it, unless it is open.  Errors as launcher_open(). */
enum err programs_open(struct err_info *info);
/* Opens it, and writes the shell command (PROGRAM_COMMAND_BYTES) that starts a node.  ERR_USAGE. */
enum err programs_prepare(const struct trace_header *header, char *command, struct err_info *info);
/* Writes a built-in file into the open launcher's folder, once, as NAME + ending.  ERR_WRITE. */
enum err programs_unpack(const struct builtin *file, const char *ending, struct text *path,
                         struct err_info *info);
bool programs_on_path(const char *word);
/* Does the first word of this shell command name a program?  ERR_USAGE. */
enum err programs_find(const char *command, struct err_info *info);
/* ERR_USAGE: a real system cannot run in virtual time. */
enum err programs_refuse_system(struct err_info *info);

/* A command that a trace names is untrusted and never started.  The user's own command is started
 * instead; without one that is ERR_USAGE. */
void programs_from_trace(const char *command);
void programs_instead(const char *command);
enum err programs_refuse_untrusted(const char *command, struct err_info *info);

/* In the first run each node has a twin, to test whether the program is deterministic.  Where many
 * run at once, those of the first seed have twins, until that is ended. */
bool programs_have_twins(uint64_t seed);
void programs_first_seed(uint64_t seed);
void programs_end_twins(uint64_t seed);

/* ==== Real systems as nodes: a file of assets/systems or the user's, or any command with --state.
 * assets/manual/systems.md has the contract. */

bool systems_meant(const struct programs *programs);
/* Runs the system's file to fill in nodes, timers and version.  ERR_USAGE: it is not installed, or
 * does not suit the settings. */
enum err systems_complete(struct settings *settings, bool *has_clients, struct err_info *info);
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
/* Of a built-in system: the installed version or "not installed", and how to install it. */
void systems_describe(const char *name, struct text *version, struct text *install);

/* Starts a shell command in a member, without input.  NULL: *info says why not. */
struct exec_job *exec_job_open(uint8_t node, const char *command, struct err_info *info);
void exec_job_close(struct exec_job *self); /* ends it; NULL is allowed */
/* As a shell reports it; -1: still running. */
int exec_job_status(struct exec_job *self);
/* The file with its stdout and stderr. */
void exec_job_output(const struct exec_job *self, struct text *path);

/* ==== Setup: from a scenario and settings to the header of a run. */

/* Settings that only programs have. */
#define SETTINGS_OF_PROGRAMS (1u << SETTING_NAMES | 1u << SETTING_LEADER_SENDS)
#define WRITTEN_SOURCE "--scenario"

/* Errors and warnings.  The functions below start by clearing them. */
struct complaints {
    const char *source;    /* the scenario's file; borrowed */
    int exit;              /* of the first error; EXIT_HOLDS: only warnings */
    struct err_info first; /* that error */
    char lines[16384];     /* all, as setup_say() prints them */
};

/* Each returns a scenario from malloc, or NULL.  A file (`-` is stdin) goes before a built-in
 * scenario of that name. */
struct scenario *setup_load(const char *path, struct complaints *wrong);
struct scenario *setup_load_builtin(const char *name, struct complaints *wrong);  /* must exist */
struct scenario *setup_load_written(const char *lines, struct complaints *wrong); /* --scenario */
bool setup_is_file(const char *path);
/* Reads at most `bytes` of a file or of stdin (-).  Returns an exit code, and sets errno. */
int setup_read(const char *path, char *out, size_t bytes, size_t *length);
/* Lays `over` over the header of the scenario (NULL: the defaults), derives timers and checks all.
 */
bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct complaints *wrong);
/* Adds an error, or with EXIT_HOLDS a warning.  Line 0 is the command line. */
void setup_complain(struct complaints *self, int exit, uint32_t line, uint32_t column,
                    const char *message);

/* Each prints on stderr and returns the exit code; that of setup_refuse() is EXIT_USAGE. */
int setup_say(const struct complaints *self);
int setup_fail(enum err err, const struct err_info *info); /* silent for ERR_NONE */
int setup_refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* From now on INT, TERM, HUP and QUIT interrupt blocking calls and are noted, so that the command
 * can clean up.  Call it, and signals_interrupt_after(), before threads start. */
void signals_install(void);
/* The first signal noted, or 0. */
int signals_pending(void);
/* True after a signal, or once the real time given to signals_interrupt_after() has passed. */
bool signals_interrupt(void);
void signals_interrupt_after(int64_t us);

/* ==== Sweep: many seeds of random faults in virtual time, on all cores. */

enum { SWEEP_PATH_BYTES = 1024, JOBS_MAX = 256 };

/* What the command line asks for. */
struct sweep_request {
    struct plan_options plan;
    struct programs programs;       /* plan.programs points here, or is NULL */
    uint64_t first_seed, last_seed; /* inclusive */
    uint64_t shard, shards;         /* from 1: of every `shards` seeds, the shard-th */
    bool as_found;                  /* failures are not shortened */
    char options[1300];             /* what a seed needs to run again as it did */
};

/* The greatest value of all runs, and the lowest seed that has it. */
struct sweep_worst {
    uint64_t value, seed;
};

/* What adds up over seeds and over shards. */
struct sweep_counts {
    uint64_t runs, failed, events, elections, faults;
    uint64_t cluster_us;                 /* virtual time */
    uint64_t sometimes[SOMETIMES_COUNT]; /* runs in which it happened */
    struct sweep_worst recovery;         /* in permille of its bound */
    struct sweep_worst outage, split;    /* us: the longest time without a leader; that with two */
    struct unjudged unjudged;            /* what no run could judge */
};

struct sweep_failure {
    uint64_t seed;
    uint64_t t_us, nodes, faults; /* after shortening */
    char property[8], detail[EVENT_TEXT_BYTES];
    char replay[1400];                                        /* the command that runs it again */
    char trace[SWEEP_PATH_BYTES], scenario[SWEEP_PATH_BYTES]; /* files; "": none was written */
};

/* A histogram counts runs by milliseconds, above a second to three digits: few enough buckets to be
 * printed, so that merged shards give the same percentiles as one sweep. */
enum { HISTOGRAM_BUCKETS = 1000 + 4 * 900 };
int histogram_bucket(int64_t us); /* the last one takes all that is longer */
int64_t histogram_us(int bucket);

/* A sweep, or a shard of one.  Large. */
struct sweep_totals {
    struct sweep_request request;
    char version[NAME_BYTES]; /* of the program that ran it */
    double seconds;           /* real time */
    struct sweep_counts counts;
    uint64_t outages[HISTOGRAM_BUCKETS], splits[HISTOGRAM_BUCKETS];
    struct sweep_failure *failures; /* owned; by rising seed */
    size_t described;               /* so many; counts.failed may be more */
    char missing[400];              /* shards to run again: "2/10 7/10" */
};

uint64_t sweep_seed_count(const struct sweep_request *request);
static inline uint64_t sweep_nth_seed(const struct sweep_request *request, uint64_t nth) {
    return request->first_seed + request->shard - 1 + nth * request->shards;
}

/* Runs the seeds of sum->request into the rest of *sum, which begins as zeroes, and prints nothing
 * but progress.  Of the line it takes --jobs, --keep-going, --out, --force and --quiet.
 * ERR_NO_THREAD, ERR_NO_MEMORY, ERR_WRITE, or an error of the programs. */
enum err sweep_run(struct sweep_totals *sum, const struct options *line, struct err_info *info);
/* Adds the results of a shard.  False: no memory. */
bool sweep_add(struct sweep_totals *sum, const struct sweep_totals *shard);
bool sweep_add_failure(struct sweep_totals *sum, const struct sweep_failure *failure); /* a copy */
