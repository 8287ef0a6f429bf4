/* run.h - opens, plays and closes a run on any engine, and keeps its past. */
#ifndef RUN_H
#define RUN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "io.h"
#include "logs.h"
#include "program.h"
#include "scenario.h"
#include "why.h"

/* ==== The past of a run: every event by number, and how all stood at any moment.
 *
 * Events are kept in blocks, compressed, and with each the moment at its beginning: every other is
 * at most a block away, however long the run.  All of it is in memory.  Heartbeats repeat: a day
 * of ten nodes takes some 150 MB.  At `bytes_max`, or when memory ends, the oldest blocks go, and
 * what is not kept any more (before `first`) is never shown.
 *
 * Threads: one.
 */

enum { HISTORY_BLOCK = 2048, HISTORY_BYTES_MAX = 256 << 20 };

struct history {
    size_t count;              /* events added; they are numbered [0, count) */
    size_t first;              /* the oldest that is kept; a multiple of HISTORY_BLOCK */
    size_t bytes;              /* that full blocks take, compressed */
    size_t bytes_max;          /* HISTORY_BYTES_MAX, unless it is set to something else */
    struct history_room *room; /* owned */
};

/* Where a question ended, so that the next one can go on from there.  Zero it before the first. */
struct moment {
    uint64_t run;  /* which history was asked; 0: none */
    size_t number; /* all is as it was after the events before this one */
    struct state state;
    struct view view;
};

/* False: no memory. */
bool history_open(struct history *self, const struct trace_header *header);
void history_close(struct history *self);
/* From now on somebody else keeps the ring after all events, and folds each right after it is added
 * here.
 *   state  borrowed while there is more to add or to ask */
void history_follow(struct history *self, const struct state *state);
/* Never fails: where there is no memory for more, older events go. */
void history_add(struct history *self, const struct event *event);

/* A number of its own, > 0, that no other history has or had. */
uint64_t history_run(const struct history *self);

/* Is this event there, and not forgotten? */
static inline bool history_has(const struct history *self, size_t number) {
    return number >= self->first && number < self->count;
}
/* Copies the event; returns `out`.  Requires first <= number < count. */
const struct event *history_get(const struct history *self, size_t number, struct event *out);
/* How many events have t_us <= t_us: the number to ask for the view at that time.  Never less than
 * `first`. */
size_t history_until(const struct history *self, int64_t t_us);
/* From when on everything is known: 0, unless the oldest events were forgotten. */
int64_t history_from_us(const struct history *self);
/* The view after the events before `number`; valid until the next question with this moment.
 * Requires first <= number <= count. */
const struct view *history_view(const struct history *self, struct moment *at, size_t number);
/* The same after all events; valid until another is added. */
const struct view *history_newest(const struct history *self);

/* What a search looks for; every event is one of these. */
enum history_find {
    HISTORY_TURNS = 1,    /* all that is none of the others */
    HISTORY_LOSSES = 2,   /* lost messages, and nodes that were skipped */
    HISTORY_REFUSALS = 4, /* messages that arrived and had no effect */
    HISTORY_ROUTINE = 8,  /* messages, HOPACKs lost or not, renewals, duties, accepted writes */
    HISTORY_NEWS = HISTORY_TURNS | HISTORY_LOSSES | HISTORY_REFUSALS,
};
enum history_find history_kind(const struct event *event);
/* The first event of `wanted`, a set of these, from `number` on, or backward the last before it:
 * copies it and returns its number; `count` if there is none.  Blocks without any cost nothing. */
size_t history_find(const struct history *self, unsigned wanted, size_t number, bool forward,
                    struct event *out);

/* Blocks that were decompressed so far: what looking back has cost. */
uint64_t history_unpacked(const struct history *self);

/* ==== The joint: statements go in, events come out.
 *
 * Everything above it (session, dashboard, run) is the same for live threads,
 * the simulator and a recorded trace.  One thread calls an engine.
 */

enum engine_answer {
    ENGINE_EVENT,  /* *out is the next event; its seq is still 0 */
    ENGINE_TIME,   /* no event up to until_us, and cluster time has reached it */
    ENGINE_IDLE,   /* nothing yet (only with wait == false) */
    ENGINE_END,    /* a replayed trace is over */
    ENGINE_FAILED, /* the environment refused; engine->info says what */
};

struct engine;
struct options;

/* A recording only has next, now_us, stop and close: it cannot be changed, and has no clock. */
struct engine_ops {
    /* Carry out commands now, in one instant but for KILL and REVIVE: their events come out
     * of next(), the `command` events among them.
     * A thread that cannot be started (revive) makes next() answer FAILED. */
    void (*submit)(struct engine *self, const struct command *commands, int count);
    /* The next event with t_us <= until_us, in the order of effects.  wait: block
     * (interrupted by a signal: IDLE) until there is one or until_us is reached. */
    enum engine_answer (*next)(struct engine *self, int64_t until_us, bool wait, struct event *out);
    int64_t (*now_us)(const struct engine *self); /* cluster time */
    void (*pause)(struct engine *self, bool paused);
    /* From now on, and then from cluster time change_us on (TIME_NEVER: no change) even if nobody
     * calls in time; 10..10,000. */
    void (*speed)(struct engine *self, uint32_t permille, int64_t change_us, uint32_t then);
    /* While paused: let this much cluster time pass at the current speed, then pause again. */
    void (*let)(struct engine *self, int64_t us);
    /* No command is to come: if nothing else is, either, nodes may say what is wrong with that. */
    void (*rest)(struct engine *self);
    /* Stop every node, drain every event into next() (it then answers END). */
    void (*stop)(struct engine *self);
    /* Release everything; *self is unusable after. */
    void (*close)(struct engine *self);
    /* Only of logs that are followed; else NULL.  Reads what has come, without waiting.  True: a
     * new recording with this header has taken the place of the old one, and next() tells it from
     * its beginning; behind its last event that answers IDLE. */
    bool (*renew)(struct engine *self, struct trace_header *header);
    /* The same.  What is wrong with the logs, if it can be of this member.  False: nothing. */
    bool (*say)(const struct engine *self, uint8_t member, struct text *out);
};

/* An engine is the first member of its implementation's struct. */
struct engine {
    const struct engine_ops *ops;
    struct ring *ring;      /* its own; NULL: of a recording */
    int fd;                 /* readable when next() may have something; -1: ask every frame */
    uint32_t read_permille; /* of a trace's file; 0: of a pipe nobody knows */
    bool own_clocks;        /* there are nodes whose clock no speed reaches: 1x is best for them */
    bool behind;            /* renew() has left something unread */
    enum err err;
    struct err_info info;
};

/* How a simulated ring's time passes; that of threads is always paced. */
enum engine_clock {
    CLOCK_ASKED,    /* as fast as the consumer asks (`run`) */
    CLOCK_PACED,    /* with real time (dashboard) */
    CLOCK_RETRACED, /* by the events of a run that was recorded, by whatever engine */
};

/* The engines' doors.  *header is copied.  On failure nothing is left open and *out is NULL. */
/* Of other people's programs no event comes before all have answered their `init`. */
enum err engine_threads_open(const struct trace_header *header, struct engine **out,
                             struct err_info *info);
enum err engine_sim_open(const struct trace_header *header, enum engine_clock clock,
                         struct engine **out, struct err_info *info);
/* The events of a run that is retraced are given one by one.  *out is what happens now in the place
 * of `was`: the same, if all goes as it went.  EXPECT, VIOLATION and CLOCK are not for it.  False:
 * nothing happens. */
bool engine_sim_retrace(struct engine *base, const struct event *was, struct event *out);
/* From here on it goes on by itself and is paced; it waits at t_us, paused.
 * Requires: t_us is not before its present. */
void engine_sim_go_on(struct engine *base, int64_t t_us);
/* The clock of a paced one is paused, and shows t_us, or its present if that is later: next() tells
 * all up to there at once. */
void engine_sim_stand(struct engine *base, int64_t t_us);
/* A trace or logs, see recording_take(), read while it is taken: the pace is that of whoever looks.
 * *header is the trace's.  Errors, here and of next(): ERR_TRACE with FILE:LINE:COLUMN: message,
 * ERR_READ, ERR_NO_MEMORY.  Behind a trace that was cut short next() answers END, with
 * ERR_CUT_SHORT in `err`. */
enum err engine_replay_open(const struct options *line, struct trace_header *header,
                            struct engine **out, struct err_info *info);
/* The logs of run/logs/feeds.h, as they grow; its clock is theirs.  Errors: those of logs_read()
 * and feeds_open(). */
enum err engine_follow_open(const struct options *line, struct trace_header *header,
                            struct engine **out, struct err_info *info);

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

/* ==== A trace as a file: written while things happen, read back line by line.
 * Log files are read as though they were one; here it is decided which of the two a file is. */

/* ---- out: header, events, verdict; each record is flushed when it is complete ---- */

struct trace_file {
    FILE *file;                        /* borrowed; NULL: nothing is written, or not any more */
    int failure;                       /* errno of the write that failed, 0: none has */
    const struct trace_header *header; /* borrowed */
};

/* Writes the header.  file may be NULL. */
void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file);
void trace_file_event(struct trace_file *self, const struct event *event);
void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict);

/* ---- in ---- */

struct recording {
    struct lines lines;
    struct trace_header header;
    bool has_verdict; /* the last line was seen */
    struct trace_verdict verdict;
    bool torn;    /* the file ends in the middle of its last line */
    int64_t t_us; /* of the last event */
    uint64_t seq;
    bool hurried; /* set it, and nothing waits for a slow writer: IDLE is the answer instead */
    bool idle;
    bool of_trace; /* it was opened as a trace, or that was tried */
    /* ---- of logs; then `lines` only has a path, their name, and counts events as lines */
    struct log_reader *reader;  /* owned; NULL: it is a trace */
    struct account *account;    /* owned */
    struct log_recording *told; /* owned */
    char name[NAME_BYTES];
};

enum recording_answer { RECORDING_EVENT, RECORDING_IDLE, RECORDING_END, RECORDING_FAILED };

/* Opens what a command's operands name: a trace, or logs, which are read at once, as --rules,
 * --system, --group and --timeout say.  Of several traces, which only `verify` takes, it opens the
 * first.  Errors as below, and ERR_USAGE.  *self must stay where it is. */
enum err recording_take(struct recording *self, const struct options *line, struct err_info *info);
/* The same for who wants logs, and only their account.  A trace is ERR_USAGE. */
enum err recording_take_logs(struct recording *self, const struct options *line,
                             struct err_info *info);
/* After that: its header and events are made, too.  ERR_NO_MEMORY. */
enum err recording_tell(struct recording *self);
/* What the line says about logs. */
struct account_options recording_options(const struct options *line);
/* What operand `number` (from 1) is called: its path, "stdin", or "pipe2" in *out where a shell has
 * called it /dev/fd/63.  Where its lines name no host, this names the member. */
const char *recording_name_pipe(const char *path, int number, struct text *out);
/* Is this a regular file with a trace? */
bool recording_is_trace(const char *path);

/* Opens a trace and reads its header.  Errors: ERR_READ, ERR_TRACE, ERR_NO_MEMORY with
 * the whole message in *info.  On failure nothing is left open. */
enum err recording_open(struct recording *self, const char *path, struct err_info *info);
/* The next event.  Checks that times never fall, that seq rises and that nothing
 * follows the verdict.  END leaves ERR_NONE, or ERR_CUT_SHORT when there was no verdict: *info
 * says in which line the trace ended. */
enum recording_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                     struct err_info *info);
void recording_close(struct recording *self);
/* The whole of what recording_take() opens; *history is opened.  On failure it is closed again.
 * That the trace was cut short is said on stderr. */
enum err recording_load(const struct options *line, struct trace_header *header,
                        struct history *history, struct err_info *info);

/* A time of the recording for people: "12.345 s"; of logs "2026-12-23 22:03:11.4 UTC". */
void recording_add_time(const struct trace_header *header, int64_t t_us, struct text *out);
/* The time that can be shown when at_us is asked for: a trace that ends at last_us says
 * nothing of what came after it, which is then said on `talk`. */
int64_t recording_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                        const char *command, FILE *talk);

/* ==== One run, whole: engine, monitor, what plays, trace.
 *
 * Takes events from an engine into its monitor, writes what comes out of that, and carries out
 * what the scenario says.  There is no other way to a run: `run`, `compare`, the dashboard, its
 * branches and its second world open one, take what happens from session_next(), and close it.
 */

enum { SESSION_EXPECTS_MAX = 16 };

/* An expectation that is judged while the scenario goes on: a scenario of one line, of none while
 * it is free. */
struct open_expect {
    struct player player;
    struct scenario_line line;
};

/* What is to be opened.  Nothing of it is copied but the header. */
struct session_options {
    const struct trace_header *header; /* a recording has its own */
    /* what its operands name is read, see recording_take(); NULL: the header's run begins */
    const struct options *recording;
    enum engine_clock clock;
    bool interactive;                /* as in struct session */
    const struct scenario *scenario; /* plays from the beginning; NULL: none */
    int64_t for_us;                  /* as in struct session */
};

struct session {
    struct event_sink sink; /* the monitor tells here */
    struct event_sink *to;  /* borrowed: hears each event before the ring is changed by it; NULL */
    struct trace_header header;
    struct engine *engine; /* owned; NULL: closed */
    struct monitor monitor;
    struct player player;
    const struct scenario *scenario; /* opened with; borrowed; NULL: none */
    int64_t replaced_us;             /* when it had to stop playing; TIME_NEVER: never */
    struct open_expect expect[SESSION_EXPECTS_MAX];
    int expect_count; /* the rest are free; so may be some of these */
    struct trace_file trace;
    FILE *file;       /* of the trace; owned unless it is stdout; NULL: none */
    int64_t for_us;   /* keep running until at least this cluster time */
    int64_t over_us;  /* … and until all is answered that was open then; TIME_NEVER: not there */
    int64_t until_us; /* and for now not beyond this; TIME_NEVER */
    bool interactive; /* somebody is there: reads, does what is asked, and ends the run.  Else it
                         ends by itself, or by a signal */
    bool recorded;    /* events come from a trace: numbered and judged already */
    int64_t now_us;   /* cluster time up to which all has been taken */
    struct event pending[1 + VIOLATIONS_MAX]; /* one event and what it broke, to be handed out */
    int pending_count, pending_next;
    bool ending, ended;
    enum err err;
    struct err_info info;
};

/* Opens the engine, too.  Returns self->err: if it is one, self->info says why, and the session is
 * over and closed. */
enum err session_open(struct session *self, const struct session_options *options);
/* From now on what happens is written to `file`, which is closed with the session.  Before the
 * first session_next(). */
void session_write(struct session *self, FILE *file);

/* The next event, numbered, judged and in the trace.  wait: block for it; without, or after a
 * while, IDLE when there is none now.  TIME: none up to until_us.  END once all is over (verdict
 * written, engine stopped); FAILED: self->err and info say why (the trace ends with its verdict).
 */
enum engine_answer session_next(struct session *self, bool wait, struct event *out);

/* Are these logs that still grow (--follow)?  It is recorded, yet has a present. */
static inline bool session_follows(const struct session *self) {
    return self->engine != NULL && self->engine->ops->renew != NULL;
}
/* Of such: reads what has come.  True: all begins anew, maybe with another header, and
 * session_next() tells it once more. */
bool session_renew(struct session *self);

/* An event that has been taken and judged before, in another session with the same
 * header: its branch knows it, too.  Only before the first session_next(). */
void session_retell(struct session *self, const struct event *event);

/* What a person does: one command, or one for each link, carried out now and in one instant. */
void session_submit(struct session *self, const struct command *commands, int count);

/* What a node's program wrote last to its stderr, and the file with all of it; both stay empty
 * where there is none. */
void session_words(const struct session *self, uint8_t node, struct text *last, struct text *path);

/* ---- what plays ------------------------------------------------------------------------ */

/* Play this scenario on the ring as it is, in place of what plays: the header is not applied,
 * absolute times count from now.
 *   scenario  borrowed until another plays or the session is closed
 * False: why_not says why, and nothing has changed. */
bool session_play(struct session *self, const struct scenario *scenario, struct text *why_not);
void session_stop_playing(struct session *self);
/* It is a new branch of `from`, whose lesson comes along: see player_detour(). */
void session_detour(struct session *self, const struct session *from);
/* Judge this expectation from now on, beside what plays.  The answer is an `expect` event whose
 * line is 0.  False: why_not says why not. */
bool session_expect(struct session *self, const struct statement *statement, struct text *why_not);
/* What plays on in a branch that begins at t_us: the scenario of the beginning, unless another had
 * taken its place, or there is something to read in it: nobody reads twice.  NULL: nothing. */
const struct scenario *session_branches_with(const struct session *self, int64_t t_us);

/* End the run: nodes are stopped, what is still to come comes out of session_next().
 *   signal  that ended it: 128 + this is the exit code of a run that holds so far; 0: none did */
void session_end(struct session *self, int signal);
/* After session_end() what is still to come is taken first.  The monitor, the state and why it
 * failed can still be read.  Returns self->err.  Closed once more, nothing happens. */
enum err session_close(struct session *self);

/* ==== A second world: the same run with other settings or nodes, beside the first.
 *
 * It has the seed and the accidents of the first: every command that the first one's history tells
 * is carried out at the same cluster time.  It is always simulated, as fast as it can be, from the
 * beginning; so it can be opened at any moment of a run, and of a recording, and is built anew when
 * another history (a branch) takes the place of the one it has followed.
 *
 * A command is meant for a node's place in the election more than for its name: where the worlds
 * have different leaders, these two are partners, and what is done to one is done to the other.
 *
 * Only beside a real system it is another real one, which begins now and gets commands as they
 * come.
 *
 * It has no expectations and no reader.  Times are cluster time in microseconds.  Threads: one.
 */

/* Which node of the second world gets what is done to a node of the first: each just once. */
struct partners {
    uint8_t of[NODES_MAX];
};

struct beside {
    struct event_sink sink;     /* the session tells here */
    struct settings over;       /* what is set otherwise than in the first */
    struct trace_header header; /* of this world */
    struct trace_header first;
    struct session session; /* it has been simulated up to session.now_us */
    struct history history;
    struct moment moment;
    uint64_t run;             /* the history that it follows; 0: none yet */
    int64_t behind_us;        /* a real one began so much later than the first */
    size_t followed;          /* events of that history whose commands are carried out */
    struct partners partners; /* as of the last command */
    int64_t paired_us;        /* its time in the first world; TIME_PAST: there was none */
    struct node_set
        impaired; /* a disk, clock or link of theirs has a fault: they keep their partner */
    struct moment of_first; /* the first world at that command */
};

/* The words behind --beside: settings (`quorum none`), `built-in` with or without settings after a
 * comma, or the command of a program or a real system.  False: *error says what is wrong. */
bool beside_parse(struct settings *over, const char *words, struct statement_error *error);

/* NULL: *why_not says in words why there can be none.  Whoever opens it closes it. */
struct beside *beside_open(const struct trace_header *first, const struct settings *over,
                           struct text *why_not);
/* The same question about its settings alone: nothing is started. */
bool beside_can_be(const struct trace_header *first, const struct settings *over,
                   struct text *why_not);
/* NULL is allowed. */
void beside_close(struct beside *self);

enum beside_answer {
    BESIDE_THERE,  /* it has come as far as the first */
    BESIDE_BEHIND, /* it has further to go: ask again */
    BESIDE_FAILED, /* it cannot go on; *why_not says why; close it */
};
/* Go on to to_us, but no longer than some milliseconds.
 *   first  what happened in the first world; everything up to to_us is in it */
enum beside_answer beside_follow(struct beside *self, const struct history *first, int64_t to_us,
                                 struct text *why_not);

/* A simulated one stands still by itself. */
void beside_pause(struct beside *self, bool paused);
/* Its own time at that time of the first. */
int64_t beside_us(const struct beside *self, int64_t now_us);

/* How this world stood at that time, or where it is if that is earlier; valid until the next
 * question.  Who led how long, and whether two did: state_availability(&view->state, now_us). */
const struct view *beside_view(struct beside *self, int64_t now_us);

/* The partners for a command given now.
 *   first, second  how the worlds stand, at the first one's now_us */
struct partners beside_partners(const struct beside *self, const struct state *first,
                                const struct state *second, int64_t now_us);
/* Turns a command for the first world into that for the second. */
void partners_apply(const struct partners *self, struct command *command);

/* What was judged of this world. */
const struct monitor *beside_monitor(const struct beside *self);

/* What tells the worlds apart, in few words: "quorum none" and "quorum active", "raft" and
 * "built-in". second  of this world; else of the first */
void beside_say(const struct beside *self, bool second, struct text *out);
/* Is this world to stand left of the first?  Left is the one without a quorum. */
bool beside_is_left(const struct beside *self);

/* ==== The runs that began as one: going back and acting differently.
 *
 * A branch is the same run up to a moment of its past and goes on by itself from there, simulated,
 * whatever engine ran before.  Up to there it is retraced by the events of the history
 * (sim/retrace.c); every one must come out as it was, or there is no branch.
 *
 * Branch 0 is the run that was opened; its session is borrowed.  The others have no
 * trace: the file of --trace holds branch 0.  Threads: one.
 */

enum { BRANCHES_MAX = 12 };

struct branch {
    struct session *session; /* owned but for branch 0 */
    int parent;              /* of branch 0: -1 */
    int64_t fork_us;
    struct command did; /* what was done there */
};

struct branches {
    int count, at; /* at: the one that is shown */
    struct branch branch[BRANCHES_MAX];
};

void branches_open(struct branches *self, struct session *first);
/* Closes all sessions but the first. */
void branches_close(struct branches *self);
/* A new branch of the one that is shown, after `count` events of its history, at
 * t_us; its engine is paused.  It is not yet shown.  Requires: no path of `check`.
 * Returns its number; -1: `info` says why there is none. */
int branches_fork(struct branches *self, const struct history *history, size_t count, int64_t t_us,
                  const struct command *did, struct err_info *info);
/* Take the newest branch back; it must not have been shown. */
void branches_drop(struct branches *self);

/* ==== `ringleader exec` in a node of this process, without waiting for it. */

struct errand;

/* command: for a shell; it has no input.  NULL: *info says why not. */
struct errand *errand_open(uint8_t node, const char *command, struct err_info *info);
/* Ends it, if it still runs.  NULL is allowed. */
void errand_close(struct errand *self);
/* Its exit status, as a shell tells it; -1: it still runs. */
int errand_status(struct errand *self);
/* The file with its stdout and stderr. */
void errand_output(const struct errand *self, struct text *path);

/* ==== Log files as the commands read them: by the built-in rules and one's own. */

/* Makes a reader and reads files, folders or "-" with it.
 *   out    NULL after a failure; else the caller's, for log_reader_close()
 *   rules  what --rules says: files with a comma between them; NULL or "": none
 *   count  may be 0: then it only has its rules, and the caller reads or feeds
 * ERR_USAGE: bad rules, or a file cannot be opened.  ERR_TRACE: none of the paths is a log. */
enum err logs_read(struct log_reader **out, const char *rules, const char *const *paths, int count,
                   struct err_info *info);

/* Prints what `outage --explain LINE` says. */
enum err logs_explain(struct log_reader *reader, const char *line, struct err_info *info);

/* ==== The one way to files that a command writes, and what becomes of stdout. */

/* symbol, what it is, how such a file begins: an earlier one may be replaced, as may an empty file.
 * Devices and pipes are always written to. */
#define OUTPUT_KINDS(X)                                                                            \
    X(TRACE, "trace", "{\"type\":\"header\",")                                                     \
    X(RECORDING, "recording of a screen", "{\"version\": 2, ")                                     \
    X(PICTURE, "picture", "<svg xmlns=")                                                           \
    X(FOUND, "scenario that a sweep wrote", "# found by a sweep: ")                                \
    X(NOTES, "file of speaker's notes", OUTPUT_NOTES_BEGIN)
#define OUTPUT_NOTES_BEGIN "=== "

enum output_kind {
#define X(symbol, name, begins) OUTPUT_##symbol,
    OUTPUT_KINDS(X)
#undef X
};

/* May the file be written?  Nothing is opened for it yet.  ERR_USAGE: the command reads it, or
 * something else is there and --force was not given. */
enum err output_check(const struct options *line, const char *path, enum output_kind kind,
                      struct err_info *info);
/* Create or replace it, if it may be; - is stdout.  NULL: *info says why not. */
FILE *output_open(const struct options *line, const char *path, enum output_kind kind,
                  struct err_info *info);
/* Create a file that was not there.  NULL: *info says why not.
 *   below  only below the folder that the program was started in, and not through links: for
 *          scripts, which may be a stranger's */
FILE *output_new(const char *path, bool below, struct err_info *info);
/* Flush it, and close it unless it is stdout.  ERR_NONE or ERR_WRITE. */
enum err output_close(FILE *file, const char *path, struct err_info *info);

/* May a run keep its logs as --logs says?  Nothing is made for it yet.  ERR_USAGE: it is no real
 * system, or logs are there and --force was not given.
 *   run  the name of a folder of its own in there, where a command has several; else NULL */
enum err output_check_logs(const struct options *line, const char *run,
                           const struct trace_header *header, struct err_info *info);
/* If it may: makes the folder, removes earlier logs from it, and tells the header.  ERR_WRITE.
 * Both do nothing without --logs. */
enum err output_open_logs(const struct options *line, const char *run, struct trace_header *header,
                          struct err_info *info);

/* Call after writing to `out`: remembers why the first write to it failed. */
void output_note(FILE *out);
/* Flush stdout and hold what became of it against the exit code: a reader that went away
 * (`| head -1`) is quiet success, a full disk is said on stderr and is 4; 1 stays 1. */
int output_end(int exit_code);

/* FILE of --trace with % replaced by the name, whose slashes must not choose a folder. */
void output_trace_name(const char *pattern, const char *name, struct text *out);

/* ==== What starts the programs of all runs, and the gallery they may be from.
 *
 * There is one launcher for the whole program, opened with the first run that needs it.
 */

/* *out: the launcher, and the command it is to start for header->programs.command: the same, or
 * what runs a program of the gallery by this name.
 *   command  at least PROGRAM_COMMAND_BYTES
 * Errors: ERR_USAGE (there is no such program), and those of launcher_open(). */
enum err programs_prepare(const struct trace_header *header, struct launcher **out, char *command,
                          struct err_info *info);
/* The launcher alone. */
enum err programs_launcher(struct launcher **out, struct err_info *info);
/* Writes a built-in file into the open launcher's folder, once, as NAME + ending.  ERR_WRITE. */
enum err programs_unpack(const struct builtin *file, const char *ending, struct text *path,
                         struct err_info *info);
/* ERR_USAGE, and why: a real system was to run in virtual time. */
enum err programs_refuse_system(struct err_info *info);
/* Is a program of this name in a folder of PATH? */
bool programs_on_path(const char *word);
/* Is there such a program?  Looks at the first word of a shell's command, if that is a plain one.
 * ERR_USAGE: *info says what is wrong and what may be meant. */
enum err programs_find(const char *command, struct err_info *info);
/* A trace names this command: it is a stranger's and is not started, but the one of
 * programs_instead() is in its place ("": none is).  What a person asks for is started as ever. */
void programs_from_trace(const char *command);
void programs_instead(const char *command);
/* ERR_USAGE if only a trace names it. */
enum err programs_refuse_stranger(const char *command, struct err_info *info);
/* Everything that was started is gone when this returns. */
void programs_close(void);
/* From now on what begins in virtual time does so at a screen, which stands still meanwhile: nobody
 * waits long for an answer. */
void programs_watched(bool watched);
/* Once this says so, nobody waits for an answer in virtual time: all programs count as silent. */
void programs_give_up_when(bool (*gives_up)(void));
/* Has any program counted as silent in virtual time?  That depends on a clock. */
bool programs_timed_out(void);
/* Has any answered the same lines in two ways?  Only the first run looks for that. */
bool programs_are_unrepeatable(void);

/* Is it the run in which every node has a twin, to see whether programs are repeatable?  That is
 * the first one, or the first of this seed where many run at once. */
bool programs_first_run(uint64_t seed);
void programs_first_seed(uint64_t seed);
/* That seed is played again, and its twins have nothing more to say. */
void programs_end_twins(uint64_t seed);

/* ==== From settings to the set-up of a run. */

/* What is wrong with a scenario or with settings, or warned of, in the order to be read in. */
enum { COMPLAINTS_MAX = 32 };
struct complaint {
    uint32_t line, column; /* of the file, 1-based; line 0: the command line said it */
    bool warns;            /* it can be done all the same */
    char text[400];
};

struct complaints {
    const char *source; /* that file, as messages name it; borrowed */
    int exit;           /* EXIT_HOLDS: these are warnings; EXIT_USAGE, EXIT_ENVIRONMENT */
    int count;
    struct complaint complaint[COMPLAINTS_MAX];
};

/* All of them on stderr, each as FILE:LINE:COLUMN: TEXT or ringleader: TEXT.  Returns `exit`. */
int setup_say(const struct complaints *self);
/* The first that is no warning, for somebody who has one line.  Requires one. */
void setup_why_not(const struct complaints *self, struct text *out);
/* One more thing that is wrong, at this place of the scenario. */
void setup_complain(struct complaints *self, uint32_t line, uint32_t column, const char *text);

/* Is there a file of this name?  It goes before what is built in; a folder does not. */
bool setup_is_file(const char *path);
/* Read a whole scenario file (`-` is stdin) or a built-in one, and parse it.  From malloc, the
 * caller frees; NULL: *wrong says why. */
struct scenario *setup_load(const char *path, struct complaints *wrong);
/* The same, but what is built in goes before a file of its name. */
struct scenario *setup_load_builtin(const char *name, struct complaints *wrong);
/* The same of the lines of --scenario; see scenario_line_end(). */
#define WRITTEN_SOURCE "--scenario"
struct scenario *setup_load_written(const char *lines, struct complaints *wrong);

/* The scenario's header (NULL: the defaults) with the command line's settings over it; timers are
 * derived and held against their inequalities.  False: *wrong says why not; else it may warn.
 *   source  where the scenario came from */
bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct complaints *wrong);

/* Program and reason on stderr: "ringleader: TEXT". Returns the error's exit code. */
int setup_fail(enum err err, const struct err_info *info);
/* What cannot be done as it was asked for: "ringleader: TEXT" on stderr.  EXIT_USAGE. */
int setup_refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* From now on INT, TERM, HUP and QUIT are noted and interrupt blocking calls: there is something to
 * tidy up.  Before, and in commands that only read and print, they end the program where it stands.
 * Call before threads start. */
void signals_install(void);
/* The first signal noted, or 0. */
int signals_pending(void);
/* Has one been noted?  For what asks now and then whether to go on. */
bool signals_interrupt(void);
/* signals_interrupt() says so, too, once this much real time has passed.  Before threads start. */
void signals_interrupt_after(int64_t us);

/* ==== Which real system the settings mean, and how it is run.
 *
 * A system is a file with a head of `# key: value` lines, built in (assets/systems) or the user's;
 * or it is any command together with --state.  assets/manual/systems.md has the contract.
 */

struct cluster;

bool systems_meant(const struct programs *programs);
/* Fills in what the settings leave to the system: nodes, timers, its version.  For that its file is
 * run.  ERR_USAGE: it is not installed, or does not suit the settings; errors of the launcher. */
enum err systems_complete(struct settings *settings, bool *has_clients, struct err_info *info);
/* As nodes_open_cluster(). */
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
/* Of a built-in system: the version that is installed or "not installed", and how to install it. */
void systems_describe(const char *name, struct text *version, struct text *install);

/* ==== Finding what is asked about in the history of a run.
 */

/* Which events a search stops at. */
enum why_steps {
    WHY_STEPS_TURNS,   /* what changed the node: no messages, no skips, not the active list */
    WHY_STEPS_NOTABLE, /* not the routine of messages, renewals and duties */
    WHY_STEPS_EACH,    /* each one, HOPACKs too */
};

/* Does the event concern the node: its own, a message it sent, got or should have got,
 * or something done to the whole ring? */
bool why_concerns(const struct event *event, uint8_t node);

/* Explain event `number` of the history.  Requires first <= number < count. */
void why_look(const struct history *history, size_t number, struct why *out);

/* The number of the event that concerns the node (NODE_NONE: any) next to `from`, among
 * [first, end): backward the last before `from`, forward the first from `from` on.
 * Changes of the active list are passed over where the run's policy does not count by it.
 * Returns `end` when there is none. */
size_t why_find(const struct history *history, size_t from, size_t end, uint8_t node, bool forward,
                enum why_steps steps);

#endif
