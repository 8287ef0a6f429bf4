/* scenario.h - the language of scenario files, lessons and the dashboard's prompt: settings,
 * conditions and statements, their parser, printer and completion, and the player that runs them.
 *
 * The commands that inject faults are not listed here; they come from COMMANDS in trace.h.
 */
#pragma once

#include "trace.h"

/* ==== Settings: everything that is chosen before a run begins.
 *
 * A scenario's header, the command line and `compare --with` use the same names.
 */

/* symbol, member of struct settings, type, word, option letter or 0, argument, help */
#define SETTINGS(X)                                                                                \
    X(NODES, nodes, OTHER, "nodes", 'n', "N",                                                      \
      "number of nodes, 2 to 10 (default 5; real systems 3 or 4)")                                 \
    X(QUORUM, quorum, CHOICE, "quorum", 0, "POLICY", "active (default), majority or none")         \
    X(SEED, seed, OTHER, "seed", 0, "S", "random seed, decimal or 0x...; always printed")          \
    X(HOP, timers.hop_us, TIMER, "hop", 0, "DUR", "delay of one hop, d")                           \
    X(HEARTBEAT, timers.heartbeat_us, TIMER, "heartbeat", 0, "DUR", "time between heartbeats, H")  \
    X(LEASE, timers.lease_us, TIMER, "lease", 0, "DUR", "lease of a leader, L")                    \
    X(PROMISE, timers.promise_us, TIMER, "promise", 0, "DUR", "how long a vote is promised, P")    \
    X(STAND, timers.stand_us, TIMER, "stand", 0, "DUR", "time between candidacies, E")             \
    X(HOP_TIMEOUT, timers.hop_timeout_us, TIMER, "hop-timeout", 0, "DUR",                          \
      "how long to wait for a hop's acknowledgement, TH")                                          \
    X(DRIFT, timers.drift_ppm, OTHER, "drift", 0, "PPM",                                           \
      "how far clock rates may be off, rho (default 10000)")                                       \
    X(BREAK, broken, OTHER, "break", 0, "RULE",                                                    \
      "break a rule on purpose (list rules; repeatable)")                                          \
    X(ENGINE, engine, CHOICE, "engine", 0, "ENGINE", "threads (default) or sim")                   \
    X(RING, ring, OTHER, "ring", 0, "ORDER",                                                       \
      "all nodes in ring order: A C B, or as one word A+C+B")                                      \
    X(NAME, name, WORD, "name", 0, "WORD", "the scenario's name")                                  \
    X(UNSAFE, unsafe, OTHER, "unsafe", 0, "", "allow timers that break an inequality")             \
    X(PROGRAM, programs.command, COMMAND, "program", 0, "COMMAND",                                 \
      "what each node runs instead of the built-in election; on the command line after --")        \
    X(NAMES, programs.names, WORD, "names", 0, "NAME",                                             \
      "what programs call the first node: n0 for Maelstrom's (default A)")                         \
    X(LEADER_SENDS, programs.leader_sends, WORD, "leader-sends", 0, "TYPE",                        \
      "a message that only leaders send, for programs that report no role")                        \
    X(OVERLAP, programs.overlap_us, TIMER, "overlap", 0, "DUR",                                    \
      "how long two programs without terms may lead at once")                                      \
    X(RECOVER, programs.recover_us, TIMER, "recover", 0, "DUR",                                    \
      "how soon after the last fault a program must lead (L1)")                                    \
    X(MAX_OUTAGE, max_outage_us, TIMER, "max-outage", 0, "DUR",                                    \
      "fail when nobody can act for longer than this (O1)")                                        \
    X(STATE, programs.state, COMMAND, "state", 0, "COMMAND",                                       \
      "prints a member's role: PROGRAM then starts a real service (help systems)")                 \
    X(CLIENT, programs.client, COMMAND, "client", 0, "COMMAND",                                    \
      "writes to a real system and reads back, one for each member; or none")                      \
    X(TIMEOUTS, programs.timeouts, CHOICE, "timeouts", 0, "WHICH",                                 \
      "of a real system: short (default) or shipped (default of survey)")                          \
    X(FAILOVER, programs.failover_us, TIMER, "failover", 0, "DUR",                                 \
      "how long a real system may take to fail over: P in scenarios")                              \
    X(MAX_LOST, programs.max_lost, OTHER, "max-lost", 0, "N",                                      \
      "fail when more confirmed writes are gone than this (W1; default 0)")

enum setting {
#define X(symbol, ...) SETTING_##symbol,
    SETTINGS(X)
#undef X
    SETTING_COUNT
};

/* Those that only the built-in election has, and those that only real systems have. */
#define SETTINGS_OF_ELECTION                                                                       \
    (1u << SETTING_QUORUM | 1u << SETTING_HEARTBEAT | 1u << SETTING_LEASE |                        \
     1u << SETTING_PROMISE | 1u << SETTING_STAND | 1u << SETTING_HOP_TIMEOUT |                     \
     1u << SETTING_BREAK | 1u << SETTING_UNSAFE | 1u << SETTING_DRIFT)
#define SETTINGS_OF_SYSTEMS                                                                        \
    (1u << SETTING_STATE | 1u << SETTING_CLIENT | 1u << SETTING_TIMEOUTS |                         \
     1u << SETTING_FAILOVER | 1u << SETTING_MAX_LOST)

struct ring_order {
    uint8_t count; /* 0: not given, so A B C ... */
    uint8_t node[NODES_MAX];
    uint16_t column[NODES_MAX]; /* where each node is named */
};

struct settings {
    uint32_t given;               /* a bit per enum setting; the others have their defaults */
    uint32_t line[SETTING_COUNT]; /* where a scenario gave it; 0: none did */
    uint8_t nodes;
    enum quorum_policy quorum;
    uint64_t seed;
    struct timers timers; /* 0: derived from the others */
    struct rule_set broken;
    bool break_none; /* `break none`: rules broken by earlier settings are restored */
    enum engine_kind engine;
    struct ring_order ring;
    char name[NAME_BYTES];
    bool unsafe;
    struct programs programs;
    int64_t max_outage_us; /* 0: no limit */
};

static inline bool settings_have(const struct settings *self, enum setting setting) {
    return (self->given >> setting & 1u) != 0;
}
static inline bool settings_run_program(const struct settings *self) {
    return self->programs.command[0] != '\0';
}

const char *setting_word(enum setting setting);
enum { SETTING_WORDS_MAX = RULE_COUNT + 1 };
/* Lists the values of a setting that is a choice of words.  Returns how many; 0 for the others. */
int setting_words(enum setting setting, const char *words[SETTING_WORDS_MAX]);

/* The defaults. */
void settings_init(struct settings *self);
/* All settings of a run, so that the defaults of a later version do not matter. */
void settings_of_run(const struct trace_header *header, struct settings *out);
/* Sets one from an option's value, in which `+` may stand for a blank.  Broken rules add up.  The
 * PROGRAM `none` is the built-in election.  Only the user may choose a shell command: a scenario
 * file may come from anywhere. */
bool settings_set(struct settings *self, enum setting setting, const char *value,
                  struct statement_error *error);
/* Starts from the defaults and reads `quorum=none,break=need+promise` or `quorum none, lease 2s`.
 * `program=` takes the rest of the line, commas included. */
bool settings_parse(struct settings *self, const char *line, struct statement_error *error);
/* Overrides with all that `over` gives.  Broken rules add up, unless it has `break none`. */
void settings_override(struct settings *self, const struct settings *over);
/* Does `ring` name exactly the nodes that there are? */
bool settings_check(const struct settings *self, struct statement_error *error);
/* `nodes 5`, without a newline. */
void setting_print(const struct settings *self, enum setting setting, struct text *out);
/* A line for each that is given, except shell commands. */
void settings_print(const struct settings *self, struct text *out);

/* ==== Conditions: "leader in A B", "lease < 200ms".
 *
 * `expect`, `wait` and the dashboard's breakpoints share them.  A new one needs a row here, and a
 * case in holds() of condition.c.
 */

/* symbol, words, what follows them, is it only for `expect`?, the syntax of the rest, help */
#define CONDITIONS(X)                                                                              \
    X(LEADER, "leader", LEADER, false, " [WHO] [in WHO...]",                                       \
      "some node (of WHO; among WHO...) leads: holds an unexpired lease")                          \
    X(NO_LEADER, "no leader", GROUP, false, " [in WHO...]", "nobody (among WHO...) leads")         \
    X(AGREEMENT, "agreement", GROUP, false, " [in WHO...]",                                        \
      "every live, un-stalled node (among WHO...) acknowledges the same leader, who leads")        \
    X(STABLE, "stable", NOTHING, false, " for D",                                                  \
      "someone leads, and keeps leading without its lease ever lapsing, for D")                    \
    X(ROLE, "role", ROLE, false, " WHO ROLE",                                                      \
      "each of WHO is follower, candidate (standing or elected), leader, down, stalled")           \
    X(TERM, "term", TERM, false, " [WHO >=] K", "some node, or each of WHO, has reached term K")   \
    X(LEASE, "lease", LIMIT, false, " < D", "a leader's lease lasts less than D")                  \
    X(VIOLATION, "violation", PROPERTY, false, " [PROPERTY]",                                      \
      "the property (or any) is violated; a run that expects it does not fail")                    \
    X(WRITE_REFUSED, "write refused", NOTHING, false, "",                                          \
      "a write is refused for its fencing token, after the line before was carried out")           \
    X(OUTAGE, "outage below", DURATION, true, " D",                                                \
      "nobody could act for less than D at a time, since the last such line or the start")         \
    X(NEVER, "never leader", GROUP, true, " [in WHO...]",                                          \
      "nobody (of WHO...) leads until the run ends, or `for D`; the lines below go on meanwhile")  \
    X(KEPT, "nothing lost", NOTHING, true, "",                                                     \
      "a real system's clients read back all that it has confirmed; by default within 20P")

enum condition_kind {
    CONDITION_NONE, /* a statement without one */
#define X(symbol, ...) CONDITION_##symbol,
    CONDITIONS(X)
#undef X
    CONDITION_COUNT
};

/* Members that the kind does not use are 0. */
struct condition {
    enum condition_kind kind;
    struct node_set who, among; /* the names in `WHO` and in `in WHO...` */
    struct unresolved words;    /* `leader`, `others` and so on: [0] of `who`, [1] of `among` */
    int role;                   /* an index into the roles of condition.c */
    uint32_t term;
    enum property property; /* PROPERTY_COUNT: any */
    struct duration limit;
    bool lasting;         /* `for`: it must hold without a break */
    struct duration span; /* of `for`, or else of `within` */
};

bool condition_parse(const char *text, uint8_t nodes, struct condition *out,
                     struct statement_error *error);
/* The canonical text, with `for D` but without `within`. */
void condition_print(const struct condition *self, struct text *out);
/* A bit for each property whose violation it asks for. */
uint32_t condition_expected(const struct condition *self);
/* The programs that may exit on their own, because it asks for them to be `down`. */
struct node_set condition_may_end(const struct condition *self);
/* Must it hold until the run ends? */
static inline bool condition_is_endless(const struct condition *self) {
    return self->kind == CONDITION_NEVER && self->span.amount == 0;
}

/* The state of a wait for a condition. */
struct condition_watch {
    uint8_t first;    /* the leader that `next`, `others` and so on refer to, or NODE_NONE */
    uint8_t leader;   /* who led at since_us */
    int64_t since_us; /* it has held since then without a break; TIME_NEVER: it does not hold */
    int64_t again_us; /* when time alone may change that */
    int64_t begun_us; /* when it was first checked; TIME_NEVER: not yet */
    uint64_t refused, broken[PROPERTY_COUNT]; /* earlier writes and violations do not count */
    int64_t outages_from_us;                  /* nor do outages before this */
    struct outage outage;                     /* the longest that has ended */
};

/* Starts a watch; only what happens from now on counts. */
void condition_watch(struct condition_watch *self, const struct state *state);
void condition_forget_outages(struct condition_watch *self, int64_t from_us);
/* Returns when the condition came true, its `for` included, or TIME_NEVER.  Call it before and
 * after each event, and at condition_again_us(); now_us must never decrease. */
int64_t condition_look(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);
/* When the answer may change without an event; TIME_NEVER: never. */
int64_t condition_again_us(const struct condition_watch *self, const struct state *state,
                           int64_t now_us);

/* ==== Statements: a command, an expectation, or a step of a lesson. */

enum statement_kind {
    STATEMENT_COMMAND,
    STATEMENT_EXPECT,
    /* the others are for a lesson's reader, and need no time in front of them */
    STATEMENT_SAY,
    STATEMENT_ASK,
    STATEMENT_WAIT,
    STATEMENT_KEY,
    STATEMENT_CHOICE,
    STATEMENT_ANSWER,
    STATEMENT_RIDDLE,
    STATEMENT_PAUSE,
    STATEMENT_SLOW,
    STATEMENT_END,
    STATEMENT_KIND_COUNT
};

/* Members that the kind does not use are 0. */
struct statement {
    enum statement_kind kind;
    struct command command;          /* COMMAND, ASK; its note is the text of SAY, CHOICE and KEY */
    struct unresolved words;         /* the parts of the command that are resolved when it runs */
    struct condition condition;      /* EXPECT, WAIT, RIDDLE */
    int number;                      /* ANSWER, SLOW */
    uint16_t name_column[NODES_MAX]; /* where each node is first named, from 1; 0: nowhere */
};

/* Parses one statement, without its time, for a ring of `nodes`.  text need not end with a NUL. */
bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error);
/* The same from the rest of a line, without statement_check().  Errors are in the reader. */
bool statement_read(struct reader *in, struct statement *out);
/* Does a ring of this size have the nodes that it names? */
bool statement_check(const struct statement *self, uint8_t nodes, struct statement_error *error);
/* Does it apply to this kind of node: the built-in election, programs, or a real system? */
bool statement_suits(const struct statement *self, const struct elect_config *nodes,
                     struct statement_error *error);
/* The canonical text, which parses to the same statement. */
void statement_print(const struct statement *self, struct text *out);
/* Syntax and help of each item of the language, except settings; then NULLs. */
extern const char *const statement_help[][2];

/* What is needed to resolve the words for nodes.  Either node may be NODE_NONE. */
struct who_context {
    const struct elect_config *elect;
    uint8_t leader; /* for `leader` */
    uint8_t first;  /* for `next`, `others`, `minority`, `majority`: who led at their first use */
};
/* words: a bit per enum who. */
struct node_set who_nodes(const struct who_context *self, uint8_t words);

enum { STATEMENT_COMMANDS_MAX = NODES_MAX * (NODES_MAX - 1) };
/* Resolves a COMMAND or an ASK into one command, or one per link.  Returns how many; 0: it needs a
 * leader and there is none, or it names no link. */
int statement_commands(const struct statement *self, const struct who_context *context,
                       struct command out[STATEMENT_COMMANDS_MAX]);

/* ==== Completion */

enum { CANDIDATES_MAX = 32 };

struct candidates {
    size_t start; /* offset of the word to replace; it ends at the cursor */
    int count;
    const char *word[CANDIDATES_MAX];   /* static storage */
    char hint[STATEMENT_MESSAGE_BYTES]; /* what is expected there; may be "" */
};

/* Adds the word if it begins with text[start..cursor). */
void candidates_offer(struct candidates *self, const char *word, const char *text, size_t cursor);
enum syntax { SYNTAX_STATEMENT, SYNTAX_CONDITION, SYNTAX_SETTINGS };
/* Looks at the text before the cursor only. */
void candidates_find(enum syntax syntax, const char *text, size_t cursor, uint8_t nodes,
                     struct candidates *out);

/* ==== Exercises: the `step` and `points` lines of a scenario, for `grade` and `run --step`. */

/* What every exercise is graded on, each after those it depends on: symbol, word, title. */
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

extern const char *const criterion_words[CRITERION_COUNT], *const criterion_titles[CRITERION_COUNT];

enum { STEPS_MAX = 16, STEP_TITLE_BYTES = 72, POINTS_MAX = 1000 };

struct points {
    uint32_t line; /* of the file; 0: not given, which is worth one point */
    int count;
    int step; /* that they belong to; 0: none */
};

struct exercise_step {
    char title[STEP_TITLE_BYTES];
    int first; /* index of its first timed line */
    struct points points;
};

struct exercise {
    int step_count;
    struct exercise_step step[1 + STEPS_MAX]; /* [0]: the lines before the first `step` */
    struct points points[CRITERION_COUNT];
};

static inline int points_count(const struct points *self) {
    return self->line > 0 ? self->count : 1;
}
/* Is timed line `index` part of this step?  The lines before the first step are part of all. */
bool exercise_plays(const struct exercise *self, int step, int index);

/* ==== A scenario file.
 *
 *     nodes 5                          settings come first
 *     0s     expect leader within 2s   TIME STATEMENT
 *     +200ms kill leader               +: after the previous line is done
 *     say Who leads now?               lines for the reader need no time
 */

enum {
    SCENARIO_LINES_MAX = 2048,
    SPEAKER_NOTES_MAX = 256,
    NEEDS_BYTES = 100,
    BESIDE_BYTES = 200,
    PAGE_LINES_MAX = 12, /* further lines begin a new page */
    CHOICES_MAX = 4,
};

#define SCENARIO_ONLY_GALLERY                                                                      \
    "a file can only name a program of the gallery (ringleader list nodes); any other is chosen "  \
    "on the command line: ringleader ... -- PROGRAM"

struct scenario_line {
    struct duration time; /* since the scenario began, or since the previous line was done */
    bool relative;
    bool begins_step;      /* of an exercise: `others` and the like refer to a new leader */
    bool built_in;         /* programs skip it */
    uint32_t line, column; /* of the statement, from 1 */
    struct statement statement;
};

struct speaker_note {
    int below; /* how many timed lines come before it */
    char text[EVENT_TEXT_BYTES];
};

/* Some 700 kB: keep it off the stack.  `program` and `beside` are stored as written; the caller
 * must check that they name only programs of the gallery. */
struct scenario {
    struct settings header;
    uint32_t needs_line;                         /* 0: there is no `needs` */
    char needs[NEEDS_BYTES], suits[NEEDS_BYTES]; /* the texts of these lines, or "" */
    uint32_t program_column;                     /* of the name after `program` */
    uint32_t beside_line, beside_column;         /* of the text after `beside`; 0: none */
    char beside[BESIDE_BYTES];
    int note_count;
    struct speaker_note note[SPEAKER_NOTES_MAX];
    struct exercise exercise;
    int count;
    struct scenario_line line[SCENARIO_LINES_MAX];
};

/* These store up to `max` (>= 1) errors and return how many.  scenario_parse() uses `name` if the
 * file gives none, and accepts all of A to J, because the size of the ring may be overridden.
 * scenario_suits() checks the lines against the number and the kind of these nodes. */
int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct statement_error *errors, int max);
int scenario_suits(const struct scenario *self, const struct elect_config *nodes,
                   struct statement_error *errors, int max);

/* condition_expected() and condition_may_end() of all lines, except for nodes that it kills. */
uint32_t scenario_expected(const struct scenario *self);
struct node_set scenario_may_end(const struct scenario *self);
/* The length of the page of consecutive `say` lines that begins at lines[from]. */
int scenario_page_lines(const struct scenario_line *lines, int count, int from);

/* What separates lines in a command-line argument: a newline if it has one, or else `;`. */
char scenario_line_end(const char *word);
/* Adds the line that begins at `at`, with `\;` unescaped; returns the start of the next. */
const char *scenario_next_line(const char *at, char end, struct text *out);

/* ==== The player runs a scenario and judges its expectations.
 *
 * Call player_time() before an event is folded into the state, and player_event() after.  Call
 * player_next() after each event, and when the time that it named has come.
 *
 * With `reader` set, pages, `ask` and `wait key` wait for a person.  Otherwise the player skips the
 * text and does itself what `ask` asks for.
 */

enum player_action_kind {
    PLAYER_SUBMIT,     /* carry out the commands, all in one instant */
    PLAYER_EXPECT,     /* the expectation on `line` was met or has failed */
    PLAYER_BACKGROUND, /* start a second player for `background`, while this one goes on */
    PLAYER_WAIT,       /* nothing to do before until_us, unless an event or a key comes */
    PLAYER_DONE,
};

/* Only the members that the kind uses are set. */
struct player_action {
    enum player_action_kind kind;
    bool met;
    uint32_t line;
    const struct scenario_line *background; /* borrowed */
    char text[EVENT_TEXT_BYTES]; /* the statement and, if it failed, the state of the ring */
    int64_t until_us;            /* may be TIME_NEVER */
    int command_count;
    struct command command[STATEMENT_COMMANDS_MAX];
};

/* What the current line waits for. */
enum player_stage {
    STAGE_NEXT,   /* its time, or for the page before it to be turned */
    STAGE_LEADER, /* a leader, to resolve its words */
    STAGE_EFFECT, /* the events of its commands */
    STAGE_WATCH,  /* its condition */
    STAGE_ASK,    /* the reader's command */
    STAGE_KEY,    /* the reader's key */
    STAGE_CHOICE, /* the reader's guess */
};

struct player {
    const struct scenario_line *line; /* borrowed, as is the state */
    int count;
    const struct state *state;
    bool reader;
    bool in_background; /* it is the second player of a PLAYER_BACKGROUND */
    int64_t began_us;   /* absolute times count from here */

    int index; /* of the current line */
    enum player_stage stage;
    int64_t done_us;  /* when the previous line was done */
    int64_t start_us; /* when this line was reached */
    int64_t held_us;  /* when what it waits for came true; TIME_NEVER: not yet */
    struct condition_watch watch;
    enum command_kind submitted;
    int pending;             /* EFFECT: commands whose COMMAND event is still to come */
    struct node_set awaited; /* EFFECT: nodes whose own event is still to come */

    uint8_t asked_leader; /* ASK: who led last, even if the reader has just killed it */
    bool pressed;         /* the reader has pressed the key, or Enter to skip */
    int page, page_lines; /* the lines on display */
    bool read;            /* the reader has responded to that page */
    bool turned;          /* the reader has just turned it */
    bool eventful;        /* something has happened since the last key, so the page must stay */
    int printed;          /* lines that player_next_text() has passed */
    int question, guess;  /* index of the first choice; the reader's, from 1, or 0 */
    bool detour;          /* see player_detour() */
    struct {              /* until the next page */
        bool pauses;
        int slower;  /* a factor; 0: none */
        bool failed; /* the remark is about a failure */
        char remark[EVENT_TEXT_BYTES];
    } this_page;
};

/* Plays lines[0..count) from now on, or from the moment a real system is ready. */
void player_begin(struct player *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us);
void player_time(struct player *self, int64_t now_us);
void player_event(struct player *self, const struct event *event);
/* All events up to now_us must have been passed in; now_us must never decrease. */
void player_next(struct player *self, int64_t now_us, struct player_action *out);
/* The run ends while an endless condition is being watched: reports it as met. */
void player_end(struct player *self, int64_t now_us, struct player_action *out);
/* The text of the next `say` that has been played since the last call, or NULL. */
const char *player_next_text(struct player *self);

/* What a page waits for, and what its `text` is then. */
enum page_wants {
    PAGE_NOTHING, /* it goes on by itself at due_us */
    PAGE_KEY,     /* the key's name: `Enter`, `Space`, `b` */
    PAGE_COMMAND, /* the command to give */
    PAGE_EVENT,   /* the condition and the state of the ring: "leader B (nobody leads)" */
    PAGE_GUESS,
    PAGE_RIDDLE,
};

struct player_page {
    int step, steps; /* from 1; they count pages, or lines if there are no pages */
    int line_count, choice_count;
    const char *line[PAGE_LINES_MAX], *choice[CHOICES_MAX]; /* borrowed from the scenario */
    enum page_wants wants;
    bool by_itself; /* EVENT: the reader only has to watch */
    char text[EVENT_TEXT_BYTES];
    int64_t due_us; /* may be TIME_NEVER */
};

/* What to show the reader now.  False: no scenario is playing. */
bool player_page(const struct player *self, int64_t now_us, struct player_page *out);
/* Will it go on only when the reader turns the page? */
bool player_waits_for_turning(const struct player *self);
/* Does any line of the current page wait for this key? */
bool player_page_has_key(const struct player *self, const char *name);
/* Returns true if the scenario was waiting for this key.  Enter turns the page, carries out an
 * `ask`, or ends a `wait`. */
bool player_key(struct player *self, const char *name);
/* The commands that the reader is asked for now; returns how many. */
int player_asked(const struct player *self, struct command out[STATEMENT_COMMANDS_MAX]);
/* Is this command of the reader's a step towards those, or does a `wait` allow anything? */
bool player_allows(const struct player *self, const struct command *command);
/* Copies `from` for a branch in which the reader does what the page does not allow.  The copy stays
 * on its page; it only watches a riddle, and stops being a detour once that is solved. */
void player_detour(struct player *self, const struct player *from, const struct state *state,
                   int64_t now_us);
