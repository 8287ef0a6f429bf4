/* scenario.h - the language of scenarios, lessons and the prompt, and its player. */
#ifndef SCENARIO_H
#define SCENARIO_H

#include "trace.h"

/* ==== What can be true of a ring: "leader in A B", "lease < 200ms".
 *
 * `expect`, `wait` and the dashboard's breakpoints have the same conditions in the same words. They
 * differ in what happens when one is true, and in how long it may take.  A new one is a row of
 * CONDITIONS and its judge in condition.c.
 */

/* What stands behind the words of a condition. */
enum condition_shape {
    CONDITION_PLAIN,    /* nothing */
    CONDITION_LEADS,    /* [WHO] [in WHO...] */
    CONDITION_GROUP,    /* [in WHO...] */
    CONDITION_ROLES,    /* WHO ROLE */
    CONDITION_TERMS,    /* [WHO >=] K */
    CONDITION_LIMIT,    /* < D */
    CONDITION_PROPERTY, /* [PROPERTY] */
    CONDITION_OUTAGES,  /* D; only `expect` has it, without `within` and `for` */
};

/* symbol, words, shape, judge, syntax, help */
#define CONDITIONS(X)                                                                              \
    X(LEADER, "leader", LEADS, somebody_leads, "leader [WHO] [in WHO...]",                         \
      "some node (of WHO; among WHO...) leads: holds an unexpired lease")                          \
    X(NO_LEADER, "no leader", GROUP, nobody_leads, "no leader [in WHO...]",                        \
      "nobody (among WHO...) leads")                                                               \
    X(AGREEMENT, "agreement", GROUP, all_agree, "agreement [in WHO...]",                           \
      "every live, un-stalled node (among WHO...) acknowledges the same leader, who leads")        \
    X(STABLE, "stable", PLAIN, leader_stays, "stable for D",                                       \
      "someone leads, and keeps leading without its lease ever lapsing, for D")                    \
    X(ROLE, "role", ROLES, all_have_role, "role WHO ROLE",                                         \
      "each of WHO is follower, candidate (standing or elected), leader, down, stalled")           \
    X(TERM, "term", TERMS, term_is_reached, "term [WHO >=] K",                                     \
      "some node, or each of WHO, has reached term K")                                             \
    X(LEASE, "lease", LIMIT, lease_runs_out, "lease < D", "a leader's lease lasts less than D")    \
    X(VIOLATION, "violation", PROPERTY, is_violated, "violation [PROPERTY]",                       \
      "the property (or any) is violated; a run that expects it does not fail")                    \
    X(WRITE_REFUSED, "write refused", PLAIN, write_is_refused, "write refused",                    \
      "a write is refused for its fencing token, after the line before was carried out")           \
    X(OUTAGE, "outage below", OUTAGES, outage_is_over, "outage below D",                           \
      "nobody could act for less than D at a time, since the last such line or the start")         \
    X(NEVER, "never leader", GROUP, none_leads, "never leader [in WHO...]",                        \
      "nobody (of WHO...) leads until the run ends, or `for D`; the lines below go on meanwhile")  \
    X(KEPT, "nothing lost", PLAIN, nothing_is_lost, "nothing lost",                                \
      "a real system's clients read back all that it has confirmed; by default within 20P")

enum condition_kind {
    CONDITION_NONE, /* a statement without one */
#define X(symbol, words, shape, judge, syntax, help) CONDITION_##symbol,
    CONDITIONS(X)
#undef X
    CONDITION_COUNT
};

/* What `role` may ask for: symbol, word, the statuses (trace/state.c) that are it. */
#define CONDITION_ROLE_WORDS(X)                                                                    \
    X(FOLLOWER, "follower", 1 << STATUS_FOLLOWER)                                                  \
    X(STANDING, "standing", 1 << STATUS_STANDING)                                                  \
    X(ELECTED, "elected", 1 << STATUS_ELECTED)                                                     \
    X(LEADER, "leader", 1 << STATUS_LEADER)                                                        \
    X(DOWN, "down", 1 << STATUS_DOWN)                                                              \
    X(STALLED, "stalled", 1 << STATUS_STALLED)                                                     \
    X(CANDIDATE, "candidate", 1 << STATUS_STANDING | 1 << STATUS_ELECTED)

enum condition_role {
#define X(symbol, word, statuses) CONDITION_ROLE_##symbol,
    CONDITION_ROLE_WORDS(X)
#undef X
    CONDITION_ROLE_COUNT
};

/* Fixed size, no pointers.  Only what the kind needs means anything; the rest is 0. */
struct condition {
    enum condition_kind kind;
    struct node_set who;      /* by name; empty, and no word for it: not given */
    struct node_set among;    /* `in WHO...`, likewise */
    struct unresolved said;   /* the words for them: [0] is `who`, [1] `among` */
    enum condition_role role; /* ROLES */
    uint32_t term;            /* TERMS */
    enum property property;   /* PROPERTY; PROPERTY_COUNT: any */
    struct duration limit;    /* LIMIT, OUTAGES */
    bool lasting;             /* `for`: it must be so without a break */
    struct duration span;     /* `for`, else `within`, which only `expect` has */
};

/* Take a condition, with `for D`, and `within D` where that is wanted.  False: `in` has failed. */
bool condition_read(struct reader *in, bool within, struct condition *out);
/* A condition and nothing else.  False: *error says where and what was expected. */
bool condition_parse(const char *text, uint8_t nodes, struct condition *out,
                     struct statement_error *error);
/* The canonical text, with `for D` and without `within`. */
void condition_print(const struct condition *self, struct text *out);
/* Must it be so to the end of the run? */
static inline bool condition_is_endless(const struct condition *self) {
    return self->kind == CONDITION_NEVER && self->span.amount == 0;
}
/* Do the clients of a real system have to read back for it?  Only then is known what lasts. */
static inline bool condition_needs_read(const struct condition *self, const struct state *state) {
    return state->elect.clients && (self->kind == CONDITION_KEPT || self->kind == CONDITION_OUTAGE);
}
/* Bit per property: those whose violation it asks for. */
uint32_t condition_expected(const struct condition *self);
/* Whose program may end by itself: `role WHO down` names them. */
struct node_set condition_may_end(const struct condition *self);
/* Row i of CONDITIONS, from 0.  False: there are no more. */
bool condition_help(int i, const char **words, const char **syntax, const char **help);

/* ---- is it so? ------------------------------------------------------------------------ */

/* Whoever watches a condition: since when it is so, and what had happened before, which is not
 * counted again. */
struct condition_watch {
    uint8_t first;    /* whom `next`, `others` ... go by: who led when one of them was
                         first looked at, or NODE_NONE */
    uint8_t leader;   /* whom `stable` goes by: who led at since_us */
    int64_t since_us; /* so long it has been so without a break; TIME_NEVER: it is not */
    int64_t again_us; /* time alone may change that then */
    int64_t begun_us; /* when it was first looked at; TIME_NEVER */
    uint64_t refused; /* writes */
    uint64_t broken[PROPERTY_COUNT]; /* properties */
    int64_t outages_from_us;         /* time without a leader counts from then on … */
    struct outage outage;            /* … and this is the longest that is over */
};

/* From now on only what is new counts. */
void condition_watch(struct condition_watch *self, const struct state *state);
/* Tell it after each event: an outage may be over. */
void condition_event(struct condition_watch *self, const struct state *state);
/* Only outages from now on count. */
void condition_forget_outages(struct condition_watch *self, int64_t now_us);
/* Begin with the next condition; what had happened stays as it was. */
void condition_next(struct condition_watch *self);
/* Words that go by a leader mean the same nodes from now on, if somebody leads. */
void condition_fix(struct condition_watch *self, const struct unresolved *said,
                   const struct state *state, int64_t now_us);

/* How is it now?  Ask with the state before an event at the event's time, too, and at
 * condition_again_us(); now_us never falls.  Answers since when the condition is true, with the
 * time that `for` wants; TIME_NEVER: it is not. */
int64_t condition_look(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);
/* Will it never be true, whatever happens? */
bool condition_is_lost(const struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);
/* When the answer may change though nothing happens; TIME_NEVER. */
int64_t condition_again_us(const struct condition_watch *self, const struct state *state,
                           int64_t now_us);
/* " (A leads in term 3; B is stalled)": why the condition is not true. */
void condition_explain(const struct condition *self, const struct condition_watch *watch,
                       const struct state *state, int64_t now_us, struct text *out);
/* " (no node tells whom it follows)": what it could not ask for, though it is true. */
void condition_remark(const struct condition *self, const struct condition_watch *watch,
                      const struct state *state, int64_t now_us, struct text *out);

/* ==== What a scenario says about its grading: steps, and points.
 *
 *     step Votes             the timed lines up to the next `step` are graded by themselves
 *     points 10              for these lines
 *     points 5 one-leader    for a property, which then belongs to this step
 *
 * Only `grade` and `run --step` look at it; everybody else plays the lines one behind another.
 */

/* What every exercise asks of a program, each behind those that it rests on: symbol, word, title.
 */
#define CRITERIA(X)                                                                                \
    X(FAILOVER, "failover", "when the leader dies, another takes over")                            \
    X(ONE_LEADER, "one-leader", "a term has one leader, in any order of messages")                 \
    X(MAJORITY, "majority", "the same among four and five nodes")                                  \
    X(FOLLOWERS, "followers", "whoever is followed leads")                                         \
    X(TERMS, "terms", "a running node's term never falls")                                         \
    X(STORED_TERM, "stored-term", "the term survives a crash")                                     \
    X(STORED_VOTE, "stored-vote", "the vote survives a crash")                                     \
    X(STORE_FIRST, "store-first", "a crash in the middle of an answer does no harm")               \
    X(RECOVERY, "recovery", "the election is never stuck for ever")                                \
    X(SWEEP, "sweep", "random faults break nothing")

enum criterion {
#define X(symbol, word, title) CRITERION_##symbol,
    CRITERIA(X)
#undef X
    CRITERION_COUNT
};

const char *criterion_word(enum criterion criterion);
const char *criterion_title(enum criterion criterion);

enum { STEPS_MAX = 16, STEP_TITLE_BYTES = 72, POINTS_MAX = 1000 };

struct points {
    uint32_t line; /* of the file; 0: it does not say, and so it is one point */
    int count;
    int step; /* to which they belong; 0: to none */
};

struct exercise_step {
    char title[STEP_TITLE_BYTES];
    int first; /* index of its first timed line */
    struct points points;
};

/* Zeroed: no steps, and one point for everything. */
struct exercise {
    int step_count;
    struct exercise_step step[1 + STEPS_MAX]; /* [0]: what stands before the first `step` */
    struct points points[CRITERION_COUNT];
};

static inline int points_count(const struct points *self) {
    return self->line > 0 ? self->count : 1;
}

/* Takes a line that begins with `step` or `points`.  False: it is neither, or `in` has failed.
 *   timed  how many timed lines stand before it */
bool exercise_read(struct exercise *self, struct reader *in, uint32_t line, int timed);
/* Is the timed line of this index played in step number `step`?  What stands before the first step
 * is played in all. */
bool exercise_plays(const struct exercise *self, int step, int index);

/* ==== Settings: all that is chosen of a run before it begins.
 *
 * A scenario's header, the command line and `compare --with` give the same settings by the same
 * names, and this table is all that knows them.  Command line beats header beats default:
 * settings_lay() puts one over the other.
 */

/* symbol, field of struct settings, word, letter (0: none), argument ("" for none), help */
#define SETTINGS(X)                                                                                \
    X(NODES, nodes, "nodes", 'n', "N",                                                             \
      "number of nodes, 2 to 10 (default 5; real systems 3 or 4)")                                 \
    X(QUORUM, quorum, "quorum", 0, "POLICY", "active (default), majority or none")                 \
    X(SEED, seed, "seed", 0, "S", "random seed, decimal or 0x...; always printed")                 \
    X(HOP, timers.hop_us, "hop", 0, "DUR", "delay of one hop, d")                                  \
    X(HEARTBEAT, timers.heartbeat_us, "heartbeat", 0, "DUR", "time between heartbeats, H")         \
    X(LEASE, timers.lease_us, "lease", 0, "DUR", "lease of a leader, L")                           \
    X(PROMISE, timers.promise_us, "promise", 0, "DUR", "how long a vote is promised, P")           \
    X(STAND, timers.stand_us, "stand", 0, "DUR", "time between candidacies, E")                    \
    X(HOP_TIMEOUT, timers.hop_timeout_us, "hop-timeout", 0, "DUR",                                 \
      "how long to wait for a hop's acknowledgement, TH")                                          \
    X(DRIFT, timers.drift_ppm, "drift", 0, "PPM",                                                  \
      "how far clock rates may be off, rho (default 10000)")                                       \
    X(BREAK, broken, "break", 0, "RULE", "break a rule on purpose (list rules; repeatable)")       \
    X(ENGINE, engine, "engine", 0, "ENGINE", "threads (default) or sim")                           \
    X(RING, ring, "ring", 0, "ORDER", "all nodes in ring order: A C B, or as one word A+C+B")      \
    X(NAME, name, "name", 0, "WORD", "the scenario's name")                                        \
    X(UNSAFE, unsafe, "unsafe", 0, "", "allow timers that break an inequality")                    \
    X(PROGRAM, programs.command, "program", 0, "COMMAND",                                          \
      "what each node runs instead of the built-in election; on the command line after --")        \
    X(NAMES, programs.names, "names", 0, "NAME",                                                   \
      "what programs call the first node: n0 for Maelstrom's (default A)")                         \
    X(LEADER_SENDS, programs.leader_sends, "leader-sends", 0, "TYPE",                              \
      "a message that only leaders send, for programs that report no role")                        \
    X(OVERLAP, programs.overlap_us, "overlap", 0, "DUR",                                           \
      "how long two programs without terms may lead at once")                                      \
    X(RECOVER, programs.recover_us, "recover", 0, "DUR",                                           \
      "how soon after the last fault a program must lead (L1)")                                    \
    X(MAX_OUTAGE, max_outage_us, "max-outage", 0, "DUR",                                           \
      "fail when nobody can act for longer than this (O1)")                                        \
    X(STATE, programs.state, "state", 0, "COMMAND",                                                \
      "tells a member's role: PROGRAM then starts a real service (help systems)")                  \
    X(CLIENT, programs.client, "client", 0, "COMMAND",                                             \
      "writes to a real system and reads back, beside each member; or none")                       \
    X(TIMEOUTS, programs.timeouts, "timeouts", 0, "WHICH",                                         \
      "of a real system: short (default) or shipped (default of survey)")                          \
    X(FAILOVER, programs.failover_us, "failover", 0, "DUR",                                        \
      "how long a real system may take to fail over: P in scenarios")                              \
    X(MAX_LOST, programs.max_lost, "max-lost", 0, "N",                                             \
      "fail when more confirmed writes are gone than this (W1; default 0)")

enum setting {
#define X(symbol, field, word, letter, argument, help) SETTING_##symbol,
    SETTINGS(X)
#undef X
    SETTING_COUNT
};

struct ring_order {
    uint8_t count;              /* 0: not given, so A B C ... */
    uint8_t node[NODES_MAX];    /* each once */
    uint16_t column[NODES_MAX]; /* where each is named, by node */
};

struct settings {
    uint32_t given;               /* bit per enum setting; the others have their default */
    uint32_t line[SETTING_COUNT]; /* of the scenario that first gave it; 0: none did */
    uint8_t nodes;
    enum quorum_policy quorum;
    uint64_t seed;
    struct timers timers; /* 0: derived from the others */
    struct rule_set broken;
    bool mended; /* `break none`: what was broken before is whole again */
    enum engine_kind engine;
    struct ring_order ring;
    char name[NAME_BYTES];
    bool unsafe;
    struct programs programs;
    int64_t max_outage_us; /* 0: any */
};

/* Those that other people's programs do not have. */
#define SETTINGS_OF_ELECTION                                                                       \
    (1u << SETTING_QUORUM | 1u << SETTING_HEARTBEAT | 1u << SETTING_LEASE |                        \
     1u << SETTING_PROMISE | 1u << SETTING_STAND | 1u << SETTING_HOP_TIMEOUT |                     \
     1u << SETTING_BREAK | 1u << SETTING_UNSAFE | 1u << SETTING_DRIFT)

/* Those of real systems alone. */
#define SETTINGS_OF_SYSTEMS                                                                        \
    (1u << SETTING_STATE | 1u << SETTING_CLIENT | 1u << SETTING_TIMEOUTS |                         \
     1u << SETTING_FAILOVER | 1u << SETTING_MAX_LOST)

const char *setting_word(enum setting setting);
const char *setting_argument(enum setting setting);
const char *setting_help(enum setting setting);

enum { SETTING_WORDS_MAX = RULE_COUNT + 1 };
/* The words that a setting can be, where they can be counted; else 0. */
int setting_words(enum setting setting, const char *words[SETTING_WORDS_MAX]);

/* The defaults. */
void settings_init(struct settings *self);
static inline bool settings_have(const struct settings *self, enum setting setting) {
    return (self->given >> setting & 1u) != 0;
}

/* Do the nodes run a program? */
static inline bool settings_run_program(const struct settings *self) {
    return self->programs.command[0] != '\0';
}

/* Read one header statement, `WORD VALUE`, on line `line`; errors are in the reader. */
bool settings_read(struct settings *self, struct reader *in, uint32_t line);
/* Set one from its value alone, as on a command line; `+` may stand for a blank.  Given twice,
 * the later counts; broken rules add up.  False: *error says what was expected. */
bool settings_set(struct settings *self, enum setting setting, const char *value, size_t length,
                  struct statement_error *error);
/* Several on one line, as `quorum=none,break=need+promise` or `quorum none, lease 2s`; nothing else
 * is given then.  Of `program=...` the rest of the line is the command, commas and all.  False:
 * *error says what is wrong with it; its column is that of the line. */
bool settings_parse(struct settings *self, const char *line, struct statement_error *error);
/* The program that each node runs, as a shell reads it; `none` is the built-in election.  Only for
 * who starts a run: a scenario is a stranger's, and must not choose what is run here.  False:
 * *error. */
bool settings_set_program(struct settings *self, const char *command,
                          struct statement_error *error);
/* What `over` gives counts; broken rules add up, unless it mends them first. */
void settings_lay(struct settings *self, const struct settings *over);

/* Does `ring` name all nodes, and no other?  False: *error says which, and its column. */
bool settings_check(const struct settings *self, struct statement_error *error);

/* Everything of a run, nothing left to the defaults of a later version. */
void settings_of_run(const struct trace_header *header, struct settings *out);
/* `nodes 5`, without a newline; all that are given, a line each. */
void setting_print(const struct settings *self, enum setting setting, struct text *out);
void settings_print(const struct settings *self, struct text *out);

/* ==== One statement of the scenario language.
 *
 * The same words in files, at the dashboard's `:` prompt and in what the
 * dashboard saves.  A statement is a command that injects a fault
 * (trace/command.c), possibly into nodes whose names show only when it is carried out;
 * an expectation; or something between the scenario and its reader.  Parser, messages,
 * completion and help come from the tables COMMANDS, CONDITIONS and READER_STATEMENTS.
 */

#define EXPECT_STATEMENTS(X)                                                                       \
    X(EXPECT, "expect", "expect CONDITION within D",                                               \
      "fails unless the condition becomes true within D")                                          \
    X(EXPECT, "expect", "expect CONDITION for D",                                                  \
      "fails unless the condition is true from now on, for D")                                     \
    X(EXPECT, "expect", "expect outage below D",                                                   \
      "fails if nobody could act for D; while nobody can, it waits for the answer")

/* Between a scenario and its reader; these need no time: symbol, word, syntax, help. */
#define READER_STATEMENTS(X)                                                                       \
    X(SAY, "say", "say [TEXT]",                                                                    \
      "text for the reader; consecutive lines are one page, turned with Enter")                    \
    X(ASK, "ask", "ask COMMAND", "the reader does this; `run` does it by itself")                  \
    X(WAIT, "wait", "wait CONDITION [for D]",                                                      \
      "waits until the condition is true, or has been for D; never fails")                         \
    X(KEY, "wait", "wait key [KEY]", "waits for this key (default: Enter); `run` skips it")        \
    X(CHOICE, "choice", "choice TEXT",                                                             \
      "an answer to the page's question, 2 to 4 in a row; the reader guesses by its number")       \
    X(ANSWER, "answer", "answer N", "the N-th choice of the last question was right")              \
    X(RIDDLE, "riddle", "riddle CONDITION",                                                        \
      "the reader tries to make this true; the solution follows, up to an `expect` of the same")   \
    X(PAUSE, "pause", "pause", "on this page the clock stands while the reader is waited for")     \
    X(SLOW, "slow", "slow N", "on this page the clock runs at least N times slower")               \
    X(END, "end", "end", "the scenario ends here; not needed after the last line")

enum { CHOICES_MAX = 4 };

enum statement_kind {
    STATEMENT_COMMAND,
    STATEMENT_EXPECT,
#define X(symbol, word, syntax, help) STATEMENT_##symbol,
    READER_STATEMENTS(X)
#undef X
    STATEMENT_KIND_COUNT
};

/* Fixed size, no pointers.  Only what the kind needs means anything; the rest is 0. */
struct statement {
    enum statement_kind kind;
    struct command command;          /* COMMAND, ASK; its note: the text of SAY and CHOICE, a KEY */
    struct unresolved said;          /* what is open of it */
    struct condition condition;      /* EXPECT, WAIT, RIDDLE; else CONDITION_NONE */
    int number;                      /* ANSWER, SLOW */
    uint16_t name_column[NODES_MAX]; /* 1-based column where a node is first named, 0: nowhere */
};

/* Parse one statement, without its time.  `#` starts a comment.  text need not be
 * NUL-terminated.  nodes bounds the names.
 * False: *error says where and what was expected; *out is then unspecified. */
bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error);

/* The same behind what `reader` has taken already, to the end of the line; its errors are in the
 * reader.  Held against the number of nodes it must still be. */
bool statement_read(struct reader *reader, struct statement *out);
/* Does the word at hand begin a statement that needs no time before it? */
bool statement_needs_no_time(const struct reader *reader);

/* Does a ring of `nodes` nodes have all that are named, and is no WHO nobody there? */
bool statement_check(const struct statement *self, uint8_t nodes, struct statement_error *error);

/* Does it mean something to such nodes: to programs, a real system or the built-in election? False:
 * *error says why not, with column 1. */
bool statement_suits(const struct statement *self, const struct elect_config *nodes,
                     struct statement_error *error);

/* The canonical text: names in order, words separated by one blank.
 * statement_parse gives the same statement back. */
void statement_print(const struct statement *self, struct text *out);

/* ---- whom the words mean ------------------------------------------------------------- */

struct whom {
    const struct elect_config *elect;
    uint8_t leader; /* who leads now, or NODE_NONE */
    uint8_t first;  /* who led when next, others, minority and majority were fixed, or NODE_NONE */
};

struct node_set whom_nodes(const struct whom *self, uint8_t words);

enum { STATEMENT_COMMANDS_MAX = NODES_MAX * (NODES_MAX - 1) };
/* What is to be carried out, all in the same instant: one command, or one for each link.
 * 0: nobody leads yet, or those who are named have no link.  Requires: COMMAND or ASK. */
int statement_commands(const struct statement *self, const struct whom *whom,
                       struct command out[STATEMENT_COMMANDS_MAX]);

/* ---- completion and help -------------------------------------------------------------- */

enum { CANDIDATES_MAX = 32 };

/* What could stand at the cursor. */
struct candidates {
    size_t start; /* offset of the word to replace; it ends at the cursor */
    int count;
    const char *word[CANDIDATES_MAX];   /* static storage; each begins with what is there already */
    char hint[STATEMENT_MESSAGE_BYTES]; /* what is expected there, in words; "" for nothing */
};

/* Adds the word, if there is room and it goes on from what is typed: text from `start` to the
 * cursor. */
void candidates_offer(struct candidates *self, const char *word, const char *text, size_t cursor);

/* cursor: offset in text, <= length; what stands behind it is not looked at. */
void statement_complete(const char *text, size_t length, size_t cursor, uint8_t nodes,
                        struct candidates *out);

/* The same of a condition, as condition_parse() takes it. */
void condition_complete(const char *text, size_t cursor, uint8_t nodes, struct candidates *out);
/* The same in a line of settings, as settings_parse() takes them. */
void settings_complete(const char *text, size_t cursor, struct candidates *out);

/* Row i of all that the language has, for help: commands, `expect`, readings, conditions, the words
 * for WHO.  False: there are no more. */
bool statement_help(int i, const char **syntax, const char **help);

/* ==== A scenario file as plain data, and back as text.
 *
 *     nodes 5                      header statements first, each at most once
 *     quorum majority              (`break` may be repeated)
 *     0s     expect leader within 2s
 *     +200ms kill leader           TIME STATEMENT; +: since the previous line was done
 *
 *     say Who leads now?           what is between the scenario and its reader needs no time
 *
 * Two lines more say which programs it is for: `needs WHAT` that only the built-in election has,
 * and `suits WHOM`.  `built-in` before a statement: programs are not held to it.
 *
 * `speaker TEXT` may stand anywhere: a note on the page above it.
 *
 * `program NAME` and `beside SETTINGS` are only kept here: setup_load() in run/setup.c sees to it
 * that they name nothing but programs of the gallery.
 *
 * UTF-8, LF or CRLF, `#` starts a comment.  A scenario without timed lines is
 * legal: a run that only starts.
 */

/* Enough for every session that the dashboard records. */
enum { SCENARIO_LINES_MAX = 2048, NEEDS_BYTES = 100, BESIDE_BYTES = 200 };

#define SCENARIO_ONLY_GALLERY                                                                      \
    "a file can only name a program of the gallery (ringleader list nodes); any other is chosen "  \
    "by who starts the run: ringleader ... -- PROGRAM"

struct scenario_line {
    struct duration time; /* since the scenario began, or since the previous line was done */
    bool relative;
    bool begins_step; /* of an exercise: `others` and its like go by the leader anew */
    bool built_in;    /* only the built-in election is held to it: programs pass over it */
    uint32_t line;    /* of the file, 1-based */
    uint32_t column;  /* where the statement begins, 1-based */
    struct statement statement;
};

/* `speaker TEXT`: no line of the play, and not for the audience. */
enum { SPEAKER_NOTES_MAX = 256 };
struct speaker_note {
    int below; /* so many of the scenario's lines */
    char text[EVENT_TEXT_BYTES];
};

/* Large (some 700 kB): keep it static or on the heap. */
struct scenario {
    struct settings header;                      /* its name is the file's where it gives none */
    uint32_t needs_line;                         /* 0: needs nothing */
    char needs[NEEDS_BYTES], suits[NEEDS_BYTES]; /* "": any nodes; all programs */
    uint32_t program_column;                     /* of the name behind `program` */
    uint32_t beside_line, beside_column; /* of the words behind `beside`; 0: there are none */
    char beside[BESIDE_BYTES];           /* the second world, as for --beside */
    int note_count;
    struct speaker_note note[SPEAKER_NOTES_MAX];
    struct exercise exercise;
    int count;
    struct scenario_line line[SCENARIO_LINES_MAX];
};

struct scenario_error {
    uint32_t line, column; /* 1-based; columns count characters */
    char message[STATEMENT_MESSAGE_BYTES];
};

/* Parse a whole file.
 *   name    used when the file has no `name` statement; "" is fine, cut when too long
 *   errors  receives the first `max` (>= 1) errors in the order of the file
 * Returns how many were written; 0: *out is complete.  Node names are only held
 * against NODES_MAX: which nodes there are may still be overridden. */
int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct scenario_error *errors, int max);

/* What ends a line where several are one word of a command line: a newline if there is any, as in a
 * file; else `;`, and then `\;` stands for `;`. */
char scenario_line_end(const char *word);
/* Adds the line that begins at `at`, without its end; returns where the next begins. */
const char *scenario_next_line(const char *at, char end, struct text *out);

/* statement_check() of each line.  Returns the number of errors written. */
int scenario_check(const struct scenario *self, uint8_t nodes, struct scenario_error *errors,
                   int max);

/* Can such nodes play it?  Errors as scenario_check(). */
int scenario_suits(const struct scenario *self, const struct elect_config *nodes,
                   struct scenario_error *errors, int max);

enum { PAGE_LINES_MAX = 12 }; /* what is more is the next page */
/* How many lines the page has that begins at lines[from]: those that say something, without a line
 * between them or a time. */
int scenario_page_lines(const struct scenario_line *lines, int count, int from);
/* How many lines in a row are choices, from lines[from] on. */
int scenario_choices(const struct scenario_line *lines, int count, int from);
/* The line at which the solution of this riddle ends: the next `expect` of the same; -1: none. */
int scenario_solution(const struct scenario_line *lines, int count, int riddle);

/* Bit per property: those whose violation the scenario asks for; it then fails no run. */
uint32_t scenario_expected(const struct scenario *self);
/* condition_may_end() of all, but for whom the scenario itself kills: there `down` asks for no
 * more. */
struct node_set scenario_may_end(const struct scenario *self);

/* ==== Plays a scenario on a clock and judges its expectations.
 *
 * Between the events and whoever carries out what it says: before an event is folded into the
 * state call player_time(), after it player_event(); ask player_next() after each event and
 * whenever the time it named has come.  Plain data that borrows the lines and the state.
 *
 * With a reader, somebody reads along: pages, `ask` and `wait key` wait for that person.  Without
 * one nothing is read, and what is asked for the player does itself.
 */

enum player_action_kind {
    PLAYER_SUBMIT, /* carry out the commands, all now; their events must come back */
    PLAYER_EXPECT, /* `text`, line `line`, was met or failed */
    PLAYER_BESIDE, /* the line `beside` is to be judged by a player of its own from now on */
    PLAYER_WAIT,   /* nothing to do before until_us, unless an event or a key comes */
    PLAYER_DONE,   /* the scenario is over; so it stays */
};

/* Only what the kind needs is set. */
struct player_action {
    enum player_action_kind kind;
    bool met;
    uint32_t line;
    const struct scenario_line *beside; /* borrowed */
    char text[EVENT_TEXT_BYTES];        /* the statement; when it failed, also how things stand */
    int64_t until_us;                   /* TIME_NEVER: only an event or a key can help */
    int command_count;
    struct command command[STATEMENT_COMMANDS_MAX];
};

enum player_stage {
    STAGE_NEXT,   /* the line waits for its time, or for the page before it to be read */
    STAGE_LEADER, /* whom the line means is not yet known */
    STAGE_EFFECT, /* submitted; its events are awaited */
    STAGE_WATCH,  /* `expect`, `wait` and `riddle`: does it hold? */
    STAGE_ASK,    /* the reader is to do it */
    STAGE_KEY,    /* the reader is to press it */
    STAGE_CHOICE, /* the reader is to guess */
};

struct player {
    const struct scenario_line *line; /* [0, count) */
    int count;
    const struct state *state;
    bool reader;
    bool beside;      /* it plays one line while others go on */
    int64_t began_us; /* absolute times count from here */
    /* the line being played */
    int index;
    enum player_stage stage;
    int64_t done_us;              /* when the previous line was done */
    int64_t start_us;             /* when this line was reached */
    int64_t held_us;              /* WATCH, ASK: when it came true, TIME_NEVER: not yet */
    struct condition_watch watch; /* .refused: writes when the line before was carried out;
                                     violations count from the beginning */
    int untold;                   /* EFFECT: commands whose own event is to come */
    enum command_kind submitted;
    struct node_set awaited; /* EFFECT: nodes whose STOP, START, STALL or WAKE is to come */
    /* the reader */
    uint8_t asked_leader; /* ASK: who led last; a leader who was killed is no leader any more */
    bool pressed;         /* KEY: it was; ASK, WATCH: Enter, to go on */
    int page, page_lines; /* what is to be read: lines [page, page + page_lines) */
    bool read, turned;    /* that page; and the scenario had to wait for it */
    bool watched;         /* something has come true since a key was pressed */
    int said;             /* lines that player_said() has looked at */
    int question, guess;  /* the line of its first choice; the reader's, from 1, or 0 */
    bool detour;          /* see player_detour() */
    struct {              /* until the next page */
        bool pauses;
        int slower; /* times; 0: as ever */
        bool amiss; /* the remark tells of something that went wrong */
        char remark[EVENT_TEXT_BYTES];
    } here;
};

/* Plays lines[0..count) from now on; count 0: player_next() always answers DONE.  A real system has
 * to start first. state  knows all events so far */
void player_begin(struct player *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us);
/* Nothing has happened up to now_us since the last event. */
void player_time(struct player *self, int64_t now_us);
/* The state knows this event now. */
void player_event(struct player *self, const struct event *event);
/* What to do now.  Everything up to now_us must have been told; now_us never falls. */
void player_next(struct player *self, int64_t now_us, struct player_action *out);

/* The run ends, and what must be so to its end has been: PLAYER_EXPECT.  Requires: the line at hand
 * is being watched. */
void player_end(struct player *self, int64_t now_us, struct player_action *out);

/* When the line at hand is to be reached. */
int64_t player_due_us(const struct player *self);
/* Does it go on only when the reader has turned the page? */
bool player_waits_for_turning(const struct player *self);

/* The next line that was said since this was last asked; NULL: none. */
const char *player_said(struct player *self);

/* ---- for whoever reads along -------------------------------------------------------- */

/* What the scenario waits for. */
enum page_wants {
    PAGE_NOTHING, /* it goes on by itself at due_us */
    PAGE_KEY,     /* text: its name, as in `Enter`, `Space` or `b` */
    PAGE_DEED,    /* text: the command that is to be given, as it can be typed at the prompt */
    PAGE_EVENT,   /* text: what is to come true, and how things stand: "leader B (nobody leads)" */
    PAGE_GUESS,   /* the number of a choice */
    PAGE_RIDDLE,  /* whatever solves it */
};

struct player_page {
    int step, steps; /* 1-based; a step is a page or, where nothing is said, a line */
    int line_count;
    const char *line[PAGE_LINES_MAX]; /* to be read; borrowed from the scenario; "" parts them */
    int choice_count;
    const char *choice[CHOICES_MAX]; /* GUESS; borrowed */
    enum page_wants wants;
    bool by_itself; /* EVENT: it is expected, and the reader has only to watch */
    char text[EVENT_TEXT_BYTES];
    int64_t due_us; /* TIME_NEVER: when something has come true */
};

/* What is to be seen of the scenario now.  False: none plays. */
bool player_page(const struct player *self, int64_t now_us, struct player_page *out);
/* Does the page at hand ask for this key, now or before? */
bool player_page_has_key(const struct player *self, const char *name);
/* The commands that the reader is asked for now, and how many; 0: none. */
int player_asked(const struct player *self, struct command out[STATEMENT_COMMANDS_MAX]);
/* Does the page reckon with this command of the reader's: is it a step to what is asked for, or
 * does a `wait` leave the ring to the reader? */
bool player_allows(const struct player *self, const struct command *command);
/* A copy of `from` for another ring, on which the reader does what the page does not allow.  It
 * stays on that page; only a riddle is still watched, and once that is solved it is no detour. */
void player_detour(struct player *self, const struct player *from, const struct state *state,
                   int64_t now_us);

/* The reader has pressed a key.  True: the scenario waited for it.  Enter turns the page, does what
 * is asked for, and ends a `wait`.  No page is turned without a key: what was asked for, awaited or
 * expected below it is to be seen with its text until then. */
bool player_key(struct player *self, const char *name);

#endif
