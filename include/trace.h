/* trace.h - events, their JSON form, the state they add up to, and the judges of the properties. */
#ifndef TRACE_H
#define TRACE_H

#include <stdbool.h>
#include <stddef.h>

#include "election.h"

/* ==== The commands that inject faults, as plain data.
 *
 * What a statement of the scenario language becomes once `leader`, `others` and the like
 * are resolved to names; what an engine carries out; what a trace keeps as
 * `command.text`.  One table gives the word, the shape and the help.
 */

/* How a command is written after its word. */
enum command_shape {
    SHAPE_WHO,      /* WHO… */
    SHAPE_GROUPS,   /* G | G [| G…] */
    SHAPE_HEAL,     /* nothing, or WHO WHO */
    SHAPE_CUT,      /* WHO WHO, or WHO > WHO */
    SHAPE_DURATION, /* DUR [WHO > WHO] */
    SHAPE_PERCENT,  /* PERCENT [WHO > WHO] */
    SHAPE_DRIFT,    /* WHO PPM */
    SHAPE_DISK,     /* WHO… slow DUR, fails, hangs or works */
    SHAPE_MESSAGE,  /* WHO… {…} */
    SHAPE_PLAIN,    /* nothing */
    SHAPE_TEXT,     /* the rest of the line */
};

/* symbol, word, shape, syntax, help */
#define COMMANDS(X)                                                                                \
    X(KILL, "kill", SHAPE_WHO, "kill WHO... [mid-answer]",                                         \
      "crash; mid-answer: a program dies between two lines of its next answer")                    \
    X(REVIVE, "revive", SHAPE_WHO, "revive WHO...", "start again from stable storage")             \
    X(STALL, "stall", SHAPE_WHO, "stall WHO... [mid-duty]",                                        \
      "freeze a node where it stands; mid-duty: between its next look at the lease and its write") \
    X(WAKE, "wake", SHAPE_WHO, "wake WHO...", "let a stalled node continue")                       \
    X(RESIGN, "resign", SHAPE_WHO, "resign WHO...",                                                \
      "a leader gives up its lease and hands over; a program is told so, and may")                 \
    X(TELL, "tell", SHAPE_MESSAGE, "tell WHO... {\"type\": ...}",                                  \
      "send a program a message from ringleader; what it does then is up to it")                   \
    X(PARTITION, "partition", SHAPE_GROUPS, "partition WHO... | WHO... [| ...]",                   \
      "only nodes in the same group reach each other; nodes not named form one more group")        \
    X(ISOLATE, "isolate", SHAPE_WHO, "isolate WHO...", "cut a node from all others")               \
    X(HEAL, "heal", SHAPE_HEAL, "heal [WHO WHO]", "restore all links, or those between two")       \
    X(CUT, "cut", SHAPE_CUT, "cut WHO WHO | cut WHO > WHO", "cut a link both ways, or one way")    \
    X(DELAY, "delay", SHAPE_DURATION, "delay DUR [WHO > WHO]", "extra delay of each message")      \
    X(LOSS, "loss", SHAPE_PERCENT, "loss PERCENT [WHO > WHO]", "messages lost")                    \
    X(DUPLICATE, "duplicate", SHAPE_PERCENT, "duplicate PERCENT [WHO > WHO]",                      \
      "messages delivered twice")                                                                  \
    X(REORDER, "reorder", SHAPE_PERCENT, "reorder PERCENT [WHO > WHO]",                            \
      "messages held back so that later ones overtake them")                                       \
    X(DRIFT, "drift", SHAPE_DRIFT, "drift WHO PPM",                                                \
      "the node's clock runs this much too fast (negative: too slow)")                             \
    X(DISK, "disk", SHAPE_DISK, "disk WHO... slow DUR|fails|hangs|works",                          \
      "a program's `store` takes so long, and it does nothing else until then; or keeps nothing")  \
    X(SHUTDOWN, "shutdown", SHAPE_WHO, "shutdown WHO...",                                          \
      "stop a member of a real system cleanly, with SIGTERM")                                      \
    X(READ, "read", SHAPE_PLAIN, "read",                                                           \
      "the clients of a real system read back what was confirmed, as soon as one node leads")      \
    X(NOTE, "note", SHAPE_TEXT, "note TEXT", "a remark for the trace")

/* Other words for `disk WHO... hangs` and `disk WHO... works`: word, hangs, syntax, help */
#define DISK_VERBS(X)                                                                              \
    X("hang", true, "hang disk WHO...",                                                            \
      "whatever writes to the disk waits, also after kill and revive")                             \
    X("free", false, "free disk WHO...", "the disk works again, and what has waited is written")

enum command_kind {
#define X(symbol, word, shape, syntax, help) COMMAND_##symbol,
    COMMANDS(X)
#undef X
    COMMAND_COUNT
};

#define NOTE_WARNING "warning: " /* the last note that begins so is repeated with the verdict */
enum { NOTE_BYTES = 176, DRIFT_STATEMENT_PPM_MAX = 900000 };

struct command {
    enum command_kind kind;
    struct node_set who; /* SHAPE_WHO, SHAPE_DRIFT, SHAPE_DISK, SHAPE_MESSAGE */
    bool midway;         /* STALL: mid-duty; KILL: mid-answer */
    uint8_t x, y;        /* CUT, HEAL; X > Y of the message faults; NODE_NONE = all links */
    bool one_way;        /* CUT */
    bool fails, hangs;   /* DISK */
    int64_t delay_us;    /* DELAY; DISK: of a slow one; 0.. */
    uint32_t ppm;        /* LOSS, DUPLICATE, REORDER: 0..1,000,000 */
    int32_t drift_ppm;   /* DRIFT: -900,000..900,000 */
    uint8_t group_count; /* PARTITION: groups as named, 1..NODES_MAX */
    struct node_set group[NODES_MAX];
    char note[NOTE_BYTES]; /* NOTE: the text; TELL: the message's body, JSON; NUL-terminated */
};

const char *command_word(enum command_kind kind);
extern const struct command_info {
    const char *word, *syntax, *help;
    enum command_shape shape;
} command_info[COMMAND_COUNT];
/* The help of its kind, or of its word in DISK_VERBS. */
const char *command_means(const struct command *command);
/* Is it about links, all or some? */
bool command_affects_links(enum command_kind kind);
/* Does it do something to nodes or links? */
static inline bool command_disturbs(enum command_kind kind) {
    return kind != COMMAND_NOTE && kind != COMMAND_READ;
}
/* COMMAND_COUNT when there is no such word. */
enum command_kind command_by_word(const char *word);

/* WHO besides names: symbol, word, help. */
#define WHO_WORDS(X)                                                                               \
    X(LEADER, "leader", "who leads now")                                                           \
    X(NEXT, "next", "the node after the leader")                                                   \
    X(OTHERS, "others", "all but the leader")                                                      \
    X(MINORITY, "minority", "the leader and those after it, the most that are fewer than half")    \
    X(MAJORITY, "majority", "the rest")                                                            \
    X(ALL, "all", "every node")

enum who {
#define X(symbol, word, help) WHO_##symbol,
    WHO_WORDS(X)
#undef X
    WHO_COUNT
};
extern const char *const who_words[WHO_COUNT];

/* What a statement leaves open until it is carried out; all 0: nothing.  Its names stand in
 * the statement itself. */
struct unresolved {
    uint8_t who[NODES_MAX];     /* bits (enum who), for each WHO of the statement in turn */
    uint16_t column[NODES_MAX]; /* where each begins, 1-based */
    struct duration delay;      /* DELAY, DISK, when it is counted in timers */
};

/* Reads the WHO number i of a statement: names into *names, words into said; none twice.
 *   said  NULL: there may be nothing but names
 * False: there is none. */
bool who_read(struct reader *in, int i, struct unresolved *said, struct node_set *names);
/* " A C leader", or nothing. */
void who_print(struct node_set names, uint8_t words, struct text *out);

/* The canonical text: names in order, words separated by one blank. */
void command_print(const struct command *command, struct text *out);
/* The same with what was left open. */
void command_print_unresolved(const struct command *command, const struct unresolved *said,
                              struct text *out);

/* A clock sent beyond the bound the timers are made for is legal, but worth a word: it goes
 * to out.  False: there is nothing to say. */
bool command_warn(const struct command *command, uint32_t bound_ppm, struct text *out);

/* Reads a command.  False: there is none (nothing is taken or written), or it is wrong (`in` has
 * failed).
 *   said  what is open; NULL: nothing may be */
bool command_read(struct reader *in, struct command *out, struct unresolved *said);
/* Reads what command_print writes. `nodes` bounds the names.  False when it is not a command. */
bool command_parse(const char *string, uint8_t nodes, struct command *out);

/* ==== Which links are cut, folded from commands.
 *
 * One meaning of `partition`, `isolate`, `cut` and `heal` for engines, judges and
 * the dashboard.  X -> Y is one direction; a link has two.
 */

struct cuts {
    uint8_t nodes;
    struct node_set blocked[NODES_MAX];        /* [from]: whom it does not reach */
    uint32_t generation[NODES_MAX][NODES_MAX]; /* [from][to]: +1 with each cut; what was
                                                  sent before it is lost */
};

void cuts_init(struct cuts *self, uint8_t nodes);
/* False when the command is no PARTITION, ISOLATE, HEAL or CUT (nothing done). */
bool cuts_command(struct cuts *self, const struct command *command);
/* Does a message get from `from` to `to` now? A node reaches itself. */
static inline bool cuts_reach(const struct cuts *self, uint8_t from, uint8_t to) {
    return !set_has(self->blocked[from], to);
}
/* Nodes that reach x and are reached by it, x among them. */
struct node_set cuts_mutual(const struct cuts *self, uint8_t x);
/* x, and those of `among` that it reaches and is reached by, through one another too. */
struct node_set cuts_group(const struct cuts *self, struct node_set among, uint8_t x);
/* All nodes in such groups, that of the first node first.  Returns how many groups there are. */
uint8_t cuts_sides(const struct cuts *self, struct node_set side[NODES_MAX]);
/* Is every link as in `from` or as in `to`? */
bool cuts_are_between(const struct cuts *self, const struct cuts *from, const struct cuts *to);
bool cuts_any(const struct cuts *self);
/* Is every pair of nodes connected both ways or not at all, and whoever is connected to one
 * node connected to all it is connected to?  Else the ring is half-connected. */
bool cuts_are_clean(const struct cuts *self);

/* ==== Everything that can happen, as plain fixed-size data.
 *
 * Events are the only way out of an engine: the dashboard, the reports, the
 * trace file and the properties are folds of them.  One table gives the kinds and
 * their JSON names, trace/fields.c what a trace tells of each.
 * All times are cluster time in microseconds, whatever a node's clock says.
 */

/* symbol, JSON name, help.  (CLOCK extends the agreed schema: the cluster clock
 * took out time during which the whole process did not run.) */
#define EVENTS(X)                                                                                  \
    X(START, "start", "the node runs: boot or revival")                                            \
    X(STOP, "stop", "the node was killed; its thread is gone")                                     \
    X(STALL, "stall", "the node froze")                                                            \
    X(WAKE, "wake", "the node wakes up")                                                           \
    X(STAND, "stand", "the node stood for election (rule 1)")                                      \
    X(ROLE, "role", "the node's role or term changed")                                             \
    X(SIGN, "sign", "the node voted, and promised its vote")                                       \
    X(LEASE, "lease", "the node was granted or renewed a lease (rule 4)")                          \
    X(FOLLOW, "follow", "the node acknowledges a leader")                                          \
    X(RELEASE, "release", "the node's promise ended early: its leader has resigned (rule 9)")      \
    X(DUTY, "duty", "the leader sent a write, while its lease ran")                                \
    X(WRITE, "write", "the shared resource answered a leader's write")                             \
    X(SEND, "send", "a message left")                                                              \
    X(DELIVER, "deliver", "a message arrived")                                                     \
    X(DROP, "drop", "a message was lost, or had no effect")                                        \
    X(SKIP, "skip", "a node did not answer and was skipped (rule 7)")                              \
    X(LIST, "list", "the active list changed, or what waits to change it")                         \
    X(COMMAND, "command", "a statement was carried out")                                           \
    X(EXPECT, "expect", "an expectation was met or failed")                                        \
    X(VIOLATION, "violation", "a property does not hold")                                          \
    X(CLOCK, "clock", "time in which the process did not run was left out")                        \
    X(ALARM, "alarm", "a node's program is woken, as it had asked")                                \
    X(STORE, "store", "a node's program wrote to its stable storage")                              \
    X(HANG, "hang", "a node's program waits for a disk that hangs, until its next `store`")        \
    X(ERROR, "error", "a node's program ended by itself, or broke the protocol")                   \
    X(READY, "ready", "a real system has started: scenarios and measurements begin")               \
    X(CONFIRM, "confirm", "a real system confirmed writes to its clients")                         \
    X(LOST, "lost", "confirmed writes are gone")                                                   \
    X(READ, "read", "clients have read back what was confirmed")                                   \
    X(LOG, "log", "of log files: what a line says, or what is inferred from one")

enum event_kind {
#define X(symbol, name, help) EVENT_##symbol,
    EVENTS(X)
#undef X
    EVENT_COUNT
};

enum {
    EVENT_TEXT_BYTES = 240,
    EVENT_WORD_BYTES = 24,
    EVENT_BODY_BYTES = 200, /* of a program's message, as much as a trace tells */
};
/* The term of a program that tells none. */
#define TERM_NONE UINT32_MAX
static inline bool term_is_newer(uint32_t term, uint32_t known) {
    return term != TERM_NONE && (known == TERM_NONE || term > known);
}
/* A program's term may have a node's name beside its number, [3, "B"]: of two with one number the
 * later name's is newer.  Packed so that a newer term is a greater number. */
enum { TERM_NAMES = 16, TERM_NUMBER_MAX = 100000000 };
#define TERM_NAMED UINT32_C(0x80000000)
static inline uint32_t term_with_name(uint32_t number, uint8_t node) {
    return TERM_NAMED + number * TERM_NAMES + (node == NODE_NONE ? 0 : node + 1u);
}
static inline bool term_is_named(uint32_t term) {
    return term != TERM_NONE && term >= TERM_NAMED;
}
static inline uint32_t term_number(uint32_t term) {
    return term_is_named(term) ? (term - TERM_NAMED) / TERM_NAMES : term;
}
static inline uint8_t term_name(uint32_t term) {
    const bool nobody = !term_is_named(term) || term % TERM_NAMES == 0;
    return nobody ? NODE_NONE : (uint8_t)(term % TERM_NAMES - 1);
}
struct short_text short_term(uint32_t term); /* "3", "3/B" */

/* What only an EVENT_LOG has (trace/logged.c). */
struct logged {
    char text[200]; /* of the line that it comes from; "": there is none */
    char file[31];  /* the end of its path */
    uint8_t what;   /* enum logged_kind */
    uint8_t stands; /* enum member_status: `node` after it … */
    bool cut_off;   /* … and probably cut off */
    bool inferred;  /* no line says so: it follows from this one */
    bool watcher;   /* the line is that of a watcher beside `node` */
    bool own_term;  /* the line itself says that `node` has become the leader of `term` */
    bool caused;    /* the message `word` has come from `from`, which has logged that it left */
    bool shifted;   /* the line's own stamp is another: the clock of its writer differs */
    bool assumed;   /* the length holds if the clocks agree */
};

/* Only the fields named for its kind mean anything; the rest are zero.  Zero the
 * whole struct first: events are compared and copied whole.
 *
 * Where nodes are other people's programs (trace.h, struct programs) a message has any type
 * and any body, a role any name and a reason any words; and what nobody told is TERM_NONE,
 * NODE_NONE or TIME_NEVER. */
struct event {
    int64_t t_us; /* never falls within a trace */
    uint64_t seq; /* 1, 2, 3, … in a trace; given when the event is taken from the engine */
    enum event_kind kind;
    uint8_t node;     /* whose event; NODE_NONE when nobody's */
    uint8_t leader;   /* SIGN FOLLOW RELEASE: of whom; START: voted (NODE_NONE for none) */
    uint8_t from, to; /* SEND DELIVER DROP (DELIVER, DROP repeat the SEND's); SKIP: to */
    uint8_t origin;   /* SEND DELIVER DROP: the token's; HOPACK: the acknowledged token's */
    enum message_kind message; /* SEND DELIVER DROP */
    enum role role;            /* ROLE */
    enum reason why;           /* STAND ROLE SIGN LEASE FOLLOW RELEASE SEND */
    enum drop_reason reason;   /* DROP */
    uint8_t property;          /* VIOLATION: enum property */
    bool accepted;             /* WRITE */
    bool met;                  /* EXPECT */
    bool expected;             /* VIOLATION */
    bool reordered;            /* SEND: may leave the channel's order */
    bool revived;              /* START: not the common start */
    bool direct;               /* SEND DELIVER DROP: not round the ring, see message.h */
    bool ended;                /* ERROR: the program ended by itself */
    bool silent;               /* ROLE: of a program that has never said whom it follows */
    bool routine;              /* SEND DELIVER DROP of a real system: a heartbeat, or steady data */
    bool by_leader;   /* CONFIRM LOST: `node` took them as the leader; else it is the client's */
    uint32_t term;    /* all from START to DROP that have one */
    uint32_t need;    /* SEND */
    uint32_t hop;     /* SEND */
    uint32_t count;   /* DUTY WRITE: number of the duty in its term; CONFIRM LOST: writes; SEND of a
                         real system: packets on its link since the last SEND … */
    uint32_t bytes;   /* … and their size */
    uint32_t highest; /* WRITE: greatest fencing token accepted so far */
    uint32_t version; /* LIST; LEASE, ROLE with `active`: the list it was counted by */
    uint32_t line;    /* EXPECT: of the scenario; VIOLATION: seq of the event that broke it */
    union {
        struct {
            uint64_t id;      /* SEND DELIVER DROP */
            uint64_t copy_of; /* SEND: the doubled message's id, or 0 */
            int64_t until_us; /* START SIGN: promise end; LEASE: lease end; CLOCK: time left out;
                                 CONFIRM LOST: the last write; READ: all until then was checked */
            int64_t sent_us;  /* SEND of LEADER: when the token left home; CONFIRM LOST: the first
                                 write */
        };
        struct { /* LOG; `leader` is the other of whom it speaks, `line` that of its file, `to` whom
                    its node follows after it, `highest` in which term; `count`: its line ends a
                    time-out, so many ms later */
            int64_t earliest_us, latest_us; /* it happened between them */
            int64_t least_us, most_us;      /* how long it lasts; TIME_NEVER: beyond the logs */
        };
    };
    struct node_set signatures;                /* LEASE SEND; READ: whose clients read */
    struct node_set members, joining, leaving; /* LIST */
    union {
        struct command command;      /* COMMAND */
        struct logged logged;        /* LOG */
        char text[EVENT_TEXT_BYTES]; /* EXPECT: the statement; VIOLATION, ERROR: detail; of
                                        programs: SEND: the body's beginning; STORE: the value's;
                                        ROLE LEASE FOLLOW: why */
    };
    char word[EVENT_WORD_BYTES]; /* of programs: SEND DELIVER DROP: the message's type; ROLE: its
                                    name; else "" */
};

_Static_assert(sizeof(struct logged) <= EVENT_TEXT_BYTES, "logs do not make every event longer");

const char *event_name(enum event_kind kind);
extern const struct event_info { const char *name, *help; } event_info[EVENT_COUNT];
/* A program's name for its role: `leader`, `candidate` (ELECTED); every other is a follower's. */
enum role role_by_name(const char *word);

/* The event in words for people: "B votes for A in term 1 (promised for 270 ms)". */
void event_say(const struct event *event, struct text *out);
/* The same in a run that breaks rules: what nobody asked for is not said to have held. */
void event_say_broken(const struct event *event, struct rule_set broken, struct text *out);

/* Where events go.  Called in the order of effects. */
struct event_sink {
    void (*put)(struct event_sink *self, const struct event *event);
};

/* ==== First and last line of a trace: how the run was set up, how it ended. */

enum { TRACE_SCHEMA = 1, NAME_BYTES = 64, TYPES_MAX = 24 };

#define ENGINES(X)                                                                                 \
    X(THREADS, "threads", "one thread a node over pipes, in real time")                            \
    X(SIM, "sim", "virtual time from a seed; the same seed gives the same trace")                  \
    X(CHECK, "check", "a path found by exhaustive exploration")

enum engine_kind {
#define X(symbol, name, help) ENGINE_##symbol,
    ENGINES(X)
#undef X
    ENGINE_COUNT
};
const char *engine_name(enum engine_kind kind);

/* Nodes that are other people's programs instead of the built-in election
 * (assets/manual/nodes.md). */
enum { PROGRAM_BYTES = 512 };
struct programs {
    char command[PROGRAM_BYTES];         /* for a shell; "": the built-in election */
    char names[8];                       /* of the first node, for the programs: "n0"; "": "A" */
    char leader_sends[EVENT_WORD_BYTES]; /* whoever sends a message of this type leads; "": none
                                            does */
    int64_t overlap_us, recover_us;      /* bounds of S2 and L1; 0: the default, and not judged */
    /* ---- of a real system (assets/manual/systems.md); else zero */
    char system[NAME_BYTES]; /* "Redis 7.0.15"; "": one's own service */
    char timeouts[8];        /* "short" or "shipped" */
    int64_t max_lost;        /* W1: so many confirmed writes may be gone */
    /* as they were given; in no trace */
    char state[PROGRAM_BYTES], client[PROGRAM_BYTES]; /* for a shell; "": the system's own */
    int64_t failover_us;                              /* P; 0: the system's own */
};

/* Of a recording that is made of log files (trace/logged.c); else zero. */
struct logs_header {
    char system[NAME_BYTES];          /* "etcd" */
    char term[EVENT_WORD_BYTES];      /* its word for a term */
    char name[NODES_MAX][NAME_BYTES]; /* of each member, made visible */
    struct node_set unlogged;         /* of whom only others tell */
    uint8_t clock;                    /* whose clock all times are on */
    int64_t ahead_us[NODES_MAX];      /* of that each member's clock is, at the end, … */
    int64_t within_us[NODES_MAX];     /* … give or take; TIME_NEVER: at least, or not known */
    bool majority;                    /* a leader needs one to act */
    bool zoned, dated;                /* the stamps tell a zone; a year */
    int64_t zone_us;                  /* east of UTC */
    int64_t began_us;    /* time 0, since 1970: UTC, or without a zone as though it were */
    int64_t last_us;     /* time of the trace at which the last line was written */
    int64_t incident_us; /* time of the trace at which the first thing goes wrong; TIME_NEVER */
};

struct trace_header {
    char program[NAME_BYTES];  /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES]; /* its name, "" for none */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* ring order, elect.nodes entries */
    struct elect_config elect;
    struct programs programs;
    int64_t max_outage_us; /* O1; 0: not judged */
    /* Where a real system's members write their logs, absolute; "": they go with the run.  In no
     * trace. */
    char log_folder[PROGRAM_BYTES];
    struct logs_header logs;
};

/* Makes it that of logs with so many members, 1 or more: all that has no meaning there. */
void header_of_logs(struct trace_header *self, uint8_t members);

/* What its program is called by the others: "A", or "n0" where they have names of their own. */
void header_add_name(const struct trace_header *self, uint8_t node, struct text *out);

/* Of a real system: "Redis 7.0.15, short time-outs"; nothing of one's own service. */
void header_add_system(const struct trace_header *self, struct text *out);

struct trace_verdict {
    int exit;
    uint64_t events;
    uint64_t violations; /* unexpected ones */
    uint64_t expectations_met, expectations_failed;
    uint64_t elections;               /* times a node came to lead */
    uint64_t messages[MESSAGE_COUNT]; /* sent, by kind */
    /* of programs: sent, by type in the order of their first; the last one of many is `...` */
    int type_count;
    struct message_type {
        char word[EVENT_WORD_BYTES];
        uint64_t count;
    } type[TYPES_MAX];
};

/* Times are far from the ends, so that nobody who adds a timer to one overflows. */
#define TRACE_TIME_MAX_US (INT64_MAX / 4)

/* ==== The records of a trace as JSON Lines, schema version TRACE_SCHEMA: out and in.
 *
 * What stands in them is one table, trace/fields.c.
 */

/* ---- out: a line without its newline, never longer than TRACE_LINE_BYTES ---- */

enum { TRACE_LINE_BYTES = 4096 };

void write_header_line(const struct trace_header *header, struct text *out);
/* header: of the same trace; a few fields depend on its policy. */
void write_event_line(const struct event *event, const struct trace_header *header,
                      struct text *out);
void write_verdict_line(const struct trace_verdict *verdict, const struct trace_header *header,
                        struct text *out);

/* The JSON name of field i of a kind of event, after t_us, seq and event; NULL past the last. */
const char *event_field_name(enum event_kind kind, int i);
/* The JSON name of the first field in which two events differ; NULL if none does.  `seq` and the
 * text of a command are not compared. */
const char *event_difference(const struct event *a, const struct event *b, bool programs);

/* ---- in ---- */

enum trace_line_kind { LINE_HEADER, LINE_EVENT, LINE_VERDICT };

struct trace_line {
    enum trace_line_kind kind;
    struct trace_header header;   /* LINE_HEADER */
    struct event event;           /* LINE_EVENT */
    struct trace_verdict verdict; /* LINE_VERDICT */
};

/* Read one line (without its newline).  Unknown further fields are passed over: the schema may
 * grow.  A missing or ill-typed one is an error that names it and what was expected.
 *   elect    of the trace's header: bounds names; ignored for a header line
 *   column   1-based, where the JSON itself is broken; 1 otherwise
 * ERR_TRACE with info->text: *out is then unspecified. */
enum err read_trace_line(const char *line, size_t length, const struct elect_config *elect,
                         struct trace_line *out, int *column, struct err_info *info);

/* ==== What must always hold, folded from events alone.
 *
 * The same fixed-size value judges threads, simulator, explorer and a trace
 * read back from disk.  Feed it every event in order; it answers with what that
 * very event broke.  See PROPERTIES for the table; README for the words.
 */

/* symbol, name, title, what has happened when it is broken, what it says */
#define PROPERTIES(X)                                                                              \
    X(S1, "S1", "election safety", "term has 2 leaders",                                           \
      "at most one node becomes leader in a term")                                                 \
    X(S2, "S2", "lease exclusivity", "two leases at once",                                         \
      "at no instant do two nodes hold an unexpired lease")                                        \
    X(S3, "S3", "vote and term", "wrong vote or term",                                             \
      "a node votes for one leader per term; its term never falls; granted terms rise")            \
    X(S4, "S4", "certificate", "lease lacks votes",                                                \
      "every lease rests on the votes of a quorum, given in its term")                             \
    X(S5, "S5", "lease within promises", "lease is too long",                                      \
      "while a lease runs, a quorum's promises to it run")                                         \
    X(S6, "S6", "leader view", "wrong one followed",                                               \
      "a node only follows a leader that has sent it a heartbeat")                                 \
    X(S7, "S7", "channel", "impossible message",                                                   \
      "what arrives was sent, in order, and not across a cut or at a dead node")                   \
    X(S8, "S8", "fencing", "stale write taken",                                                    \
      "a write shows its lease's term; accepted terms never fall, and each has one leader")        \
    X(L1, "L1", "recovery", "no leader in time",                                                   \
      "once faults stop, a connected quorum agrees on a leader in time")                           \
    X(L2, "L2", "start", "start is too slow",                                                      \
      "all start at once: a leader after two rounds of the ring")                                  \
    X(L3, "L3", "stability", "leader disturbed",                                                   \
      "a rejoining node or a dead follower does not disturb a leader")                             \
    X(N1, "N1", "program", "a program fails",                                                      \
      "a node's program keeps to the protocol and does not exit")                                  \
    X(O1, "O1", "outage limit", "outage is too long",                                              \
      "with `max-outage`: somebody can act again within that time")                                \
    X(W1, "W1", "durability", "writes are gone",                                                   \
      "no write that a real system has confirmed is gone")

enum property {
#define X(symbol, name, title, breach, help) PROPERTY_##symbol,
    PROPERTIES(X)
#undef X
    PROPERTY_COUNT
};

const char *property_name(enum property property);
extern const struct property_info {
    const char *name, *title, *breach, *help;
} property_info[PROPERTY_COUNT];
bool property_is_liveness(enum property property); /* L1..L3 */
/* PROPERTY_COUNT when there is no such property. */
enum property property_by_name(const char *name);

/* Is the property judged at all in such a ring?  (Policy `none`: not S4, S5, L.  Other people's
 * programs: not S4, S5, S8, L2, L3; and N1 only there.  O1: only who asks for it.  Real systems are
 * asked a few times a second, too seldom for S1, S3 and S6; W1 is theirs.) */
bool property_applies(enum property property, const struct elect_config *elect);

/* ==== A recording that is made of log files (assets/manual/logs.md).
 *
 * It has one kind of event beside violations, EVENT_LOG: what a line says, or what is inferred from
 * one, and how its member stands after that.  Here are the tables of both, their fold and their
 * words.  Pure; times are those of the trace, in microseconds.
 */

/* How much an event matters. */
enum logged_weight {
    WEIGHT_NONE,   /* never listed: it only moves the state */
    WEIGHT_DETAIL, /* in lists */
    WEIGHT_STORY,  /* … and in the story of an incident */
    WEIGHT_MARK,   /* … and on the timeline: time without any of these is quiet */
};

/* Symbol, name in JSON, sign (one column), weight, its words, and few of them ("": the same).
 * In these @ is the member, $ the other, # the message, % the length; what stands in [] is left
 * out if there is no other; * is ", term 3", if there is one. */
#define HAPPENINGS(X)                                                                              \
    X(BEGIN, "begin", "·", DETAIL, "the logs begin", "")                                           \
    X(END, "end", "·", DETAIL, "the logs end", "")                                                 \
    X(WRITES, "writes", "·", NONE, "@ writes to its log", "")                                      \
    X(WATCHES, "watches", "○", NONE, "@ only watches the others", "")                              \
    X(LOG_ENDS, "log-ends", "?", DETAIL, "no log tells of @ from here on", "")                     \
    X(STARTS, "starts", "●", MARK, "@ starts", "")                                                 \
    X(STOPPING, "stopping", "·", STORY, "@ is told to stop", "")                                   \
    X(STOPS, "stops", "✖", MARK, "@ stops", "")                                                    \
    X(PAUSES, "pauses", "‖", MARK, "@ does not run, as it says later", "@ pauses")                 \
    X(WOKE, "woke", "▸", STORY, "@ says that it was held up", "@ was held up")                     \
    X(WARNS, "warns", "!", STORY, "@ warns of #", "@ warns")                                       \
    X(LEADS, "leads", "★", MARK, "@ leads*", "@ leads")                                            \
    X(ELECTED, "elected", "★", MARK, "@ becomes the leader*", "@ takes over")                      \
    X(READY, "ready", "★", STORY, "@ can act as the leader", "@ can act")                          \
    X(LED, "led", "★", MARK, "@ leads already*", "@ leads already")                                \
    X(LEADS_ON, "leads-on", "★", MARK, "@ leads again*", "@ leads again")                          \
    X(HEARSAY, "hearsay", "★", MARK, "@ probably leads*: others say so", "@ probably leads")       \
    X(CLAIMS, "claims", "·", DETAIL, "@ says that it leads*", "")                                  \
    X(GIVES_WAY, "gives-way", "☆", MARK, "@ gives way[ to $]", "@ gives way")                      \
    X(STEPS_DOWN, "steps-down", "☆", MARK, "@ steps down", "")                                     \
    X(GIVES_UP, "gives-up", "☆", MARK, "@ steps down: it has lost contact", "@ steps down")        \
    X(DIES, "dies", "✖", MARK, "@ probably died", "")                                              \
    X(FREEZES, "freezes", "‖", MARK, "@ probably froze", "")                                       \
    X(CUT_OFF, "cut-off", "✂", MARK, "@ is probably cut off", "@ probably cut off")                \
    X(SILENT, "silent", "?", MARK, "@ is probably dead, frozen or cut off", "@ probably gone")     \
    X(REPLACED, "replaced", "☆", MARK, "@ probably leads no more[: $ does]", "@ probably out")     \
    X(VANISHES, "vanishes", "?", MARK, "no log tells what became of @", "no more of @")            \
    X(BACK, "back", "●", STORY, "@ is heard of again", "@ is back")                                \
    X(FOLLOWER, "follower", "●", DETAIL, "@ is a follower*", "")                                   \
    X(FOLLOWS, "follows", "●", STORY, "@ follows $*", "@ follows $")                               \
    X(LOSES, "loses", "·", DETAIL, "@ has lost its leader[ $]", "")                                \
    X(PROBES, "probes", "◇", DETAIL, "@ asks whether it could win*", "")                           \
    X(CANDIDATE, "candidate", "◆", STORY, "@ is a candidate*", "@ is a candidate")                 \
    X(HANDED, "handed", "·", STORY, "@ is asked to take over", "")                                 \
    X(NAMES, "names", "·", DETAIL, "@ says that $ leads*", "")                                     \
    X(COPIES, "copies", "·", DETAIL, "@ copies from $", "")                                        \
    X(CHOOSES, "chooses", "◆", STORY, "@ may choose the next leader*", "@ chooses")                \
    X(DEMOTES, "demotes", "·", STORY, "@ makes $ follow", "")                                      \
    X(RIVAL, "rival", "!", STORY, "@ hears $ act as a leader", "@ has a rival")                    \
    X(MISSES, "misses", "·", DETAIL, "@ does not hear $", "")                                      \
    X(PARTED, "parted", "·", DETAIL, "@ has lost its connection[ to $]", "")                       \
    X(HEARS, "hears", "·", DETAIL, "@ hears $", "")                                                \
    X(SENDS, "sends", "•", DETAIL, "@ sends `#`[ to $]*", "")                                      \
    X(RECEIVES, "receives", "•", DETAIL, "@ gets `#`[ from $]*", "")                               \
    X(OUTAGE, "outage", "✗", MARK, "nobody can act for %", "outage: %")                            \
    X(UNLED, "unled", "✗", MARK, "the others have no leader for %", "outage: %")                   \
    X(OUTAGE_OVER, "outage-over", "·", NONE, "the outage is over", "")                             \
    X(TWO_ACT, "two-act", "!", MARK, "$ and @ lead for %: both can act", "two can act")            \
    X(TWO_MAY, "two-may", "!", MARK, "$ and @ may both lead, for %", "two may lead")               \
    X(TWO_SAY, "two-say", "☆", STORY, "$ says for % that it leads, too: it has no majority",       \
      "$ has no majority")

enum logged_kind {
#define X(symbol, name, sign, weight, words, few) LOGGED_##symbol,
    HAPPENINGS(X)
#undef X
    LOGGED_COUNT
};

/* How a member stands: symbol, name in JSON, word on a panel (? marks what is inferred), sign. */
#define STANDINGS(X)                                                                               \
    X(UNKNOWN, "unknown", "unknown", "?")                                                          \
    X(WATCHER, "watcher", "watcher", "○")                                                          \
    X(STARTED, "started", "started", "○") /* and has told no role since */                         \
    X(FOLLOWER, "follower", "follower", "●")                                                       \
    X(CANDIDATE, "candidate", "candidate", "◆")                                                    \
    X(ELECTED, "elected", "new leader", "☆") /* the leader, but it cannot act yet */               \
    X(LEADER, "leader", "leader", "★")                                                             \
    X(HEARSAY, "hearsay", "leader?", "★")        /* only others say so */                          \
    X(POWERLESS, "powerless", "ex-leader?", "☆") /* says that it leads, but can act no longer */   \
    X(STOPPED, "stopped", "stopped", "✖")                                                          \
    X(PAUSED, "paused", "paused", "‖")                                                             \
    X(DEAD, "dead", "dead?", "✖")                                                                  \
    X(FROZEN, "frozen", "frozen?", "‖")                                                            \
    X(SILENT, "silent", "gone?", "?")

enum member_status {
#define X(symbol, name, word, sign) MEMBER_##symbol,
    STANDINGS(X)
#undef X
    MEMBER_COUNT
};

const char *happening_name(enum logged_kind what);
const char *stands_name(enum member_status standing);
extern const struct member_status_info {
    const char *name, *word, *sign;
    bool inferred;
} member_status_info[MEMBER_COUNT];

/* Of any event of such a recording: a violation is a mark. */
enum logged_weight logged_weight(const struct event *event);
const char *logged_sign(const struct event *event);

/* ---- the fold: part of struct state ---------------------------------------------------------- */

/* How long something lasts; most_us TIME_NEVER: beyond an end of the logs. */
struct duration_range {
    int64_t least_us, most_us;
    bool assumed; /* if the clocks agree */
};

struct logs_state {
    struct logged_member {
        enum member_status standing, was; /* was: the last one that was not UNKNOWN */
        bool cut_off;                     /* probably */
        bool term_logged; /* it has logged its term since it took up its role, or this leader */
        int64_t since_us; /* it stands so */
        int64_t heard_us; /* it writes, or is heard by another, until then; TIME_PAST: never */
    } member[NODES_MAX];
    int64_t outage_us;             /* when the one began that lasts; TIME_NEVER: none does */
    struct duration_range outage;  /* of that, in all */
    struct duration_range longest; /* of those that have begun; most_us 0: none has */
    uint32_t term;                 /* of who became the leader last; TERM_NONE */
    bool accounted;                /* somebody has led, and the logs tell what became of it */
    struct node_set two_act; /* the last two of whom it is proven that both could act at once */
};

void logs_state_init(struct logs_state *self);
/* Requires an EVENT_LOG. */
void logs_state_event(struct logs_state *self, const struct event *event);
/* Who says that it leads, or is said to, whether it can act or not. */
struct node_set logs_claimants(const struct logs_state *self);
/* Who can act as the leader. */
struct node_set logs_actors(const struct logs_state *self);

/* ---- names ----------------------------------------------------------------------------------- */

/* What the members are called, made visible. */
struct names {
    char of[NODES_MAX][NAME_BYTES];
};
enum { NAME_COLS_MIN = 3 };
/* At most `cols` columns each (NAME_COLS_MIN or more), and no two alike: where one is too long,
 * first goes what all have in common. */
void names_fit(struct names *out, const struct trace_header *header, int cols);
/* Columns of the longest. */
int names_cols(const struct names *self);
/* "a", "a and b", "a, b and c" */
void names_add(struct text *out, const struct names *self, struct node_set set);

/* ---- words ----------------------------------------------------------------------------------- */

/* "5.4 to 7.3 s", "up to 40 ms", "at least 3 min 38 s": never more exact than it is known. */
void duration_range_say(struct duration_range lasting, struct text *out);
/* To what a length of that size is rounded. */
int64_t duration_grain_us(int64_t us);
struct duration_range logged_lasting(const struct event *event);

/* An EVENT_LOG, or the detail of a violation.  few: for little room. */
void logged_say(const struct trace_header *header, const struct names *names,
                const struct event *event, bool few, struct text *out);

/* A time of the trace as the logs have it, for base/calendar.c. */
int64_t logs_local_us(const struct logs_header *logs, int64_t t_us);
/* "2026-12-23", or "Dec 23" where the logs tell no year. */
void logs_add_date(const struct logs_header *logs, int64_t t_us, struct text *out);
/* "22:03:11.4" */
void logs_add_time(const struct logs_header *logs, int64_t t_us, int digits, struct text *out);
/* "UTC", "+01:00", "(no zone)" */
void logs_add_zone(const struct logs_header *logs, struct text *out);
/* All three, to a tenth of a second. */
void logs_add_moment(const struct logs_header *logs, int64_t t_us, struct text *out);
bool logs_same_day(const struct logs_header *logs, int64_t one_us, int64_t other_us);
/* The time of an event with the digits that are known, at most LOGGED_TIME_COLS columns; ~ stands
 * before one that is inferred or not known to the second, else a blank. */
enum { LOGGED_TIME_COLS = 13 };
void logged_add_time(const struct logs_header *logs, const struct event *event, struct text *out);
/* "between 22:02:25.1 and 22:02:27.0"; nothing where its time is known to the millisecond. */
void logged_add_span(const struct logs_header *logs, const struct event *event, struct text *out);

/* "22:03", "22:03:11.5", also behind a date: "2026-12-23T22:03:11", as the logs have it.  Without a
 * date it is the first such time in the logs, else the nearest: *out_us may be before 0.  False: it
 * is no time. */
bool logs_parse_time(const struct logs_header *logs, const char *string, int64_t *out_us);

/* ==== What an outage of a real system costs: its clients' writes, folded from events.
 *
 * CONFIRM tells who confirmed writes and when, LOST which of them a later read did not find.  The
 * verdict, `survey` and the dashboard all ask here.  Plain data, part of struct state; times are
 * cluster time in microseconds.
 */

#define WRITES_GAP_US (500 * US_PER_MS)  /* a shorter time between two writes is no pause */
#define WRITES_LAG_US (1500 * US_PER_MS) /* a confirmed write has its event by then */
enum { WRITE_SPANS_MAX = 96 };           /* of older ones only the cost is kept */

/* A node confirmed writes from .. until without a pause; or those that it confirmed are gone. */
struct write_span {
    int64_t from_us, until_us;
    uint8_t node;
    bool by_leader; /* clients name it as the leader; else it is only the client's own node */
    bool gone;
};

struct write_cost {
    int64_t pause_us, pause_from_us; /* the longest time without a confirmed write that lasts */
    int64_t paused_us;               /* all such times together */
    int64_t two_us;                  /* two leaders confirmed writes, in all */
    int64_t until_us;                /* counted up to here … */
    int64_t kept_us;                 /* … and the last write that lasts was confirmed then */
};

struct writes {
    int64_t ready_us;   /* the cluster has formed, costs count; TIME_NEVER: it is starting */
    int64_t last_us;    /* the last confirmation */
    int64_t checked_us; /* all that was confirmed until then was read back; TIME_PAST */
    int64_t asked_us;   /* the last `read` command; TIME_NEVER */
    uint64_t confirmed, gone;
    struct node_writes {
        uint64_t confirmed, gone;
        struct write_span lost; /* from the first write that is gone to the last */
    } node[NODES_MAX];
    struct write_cost past; /* of the spans that are no longer kept */
    int span_count;
    struct write_span span[WRITE_SPANS_MAX];
};

/* system: the nodes are a real system's; all others are ready at time 0. */
void writes_init(struct writes *self, bool system);
/* Any event; total. */
void writes_event(struct writes *self, const struct event *event);

static inline bool writes_ready(const struct writes *self) {
    return self->ready_us != TIME_NEVER;
}
/* Was there a `read` command, and has the last one its answer? */
static inline bool writes_read_back(const struct writes *self) {
    return self->checked_us >= self->asked_us;
}
/* For how long no write has been confirmed; 0 while they are, and during the start. */
int64_t writes_stopped_us(const struct writes *self, int64_t now_us);

enum write_fate { WRITES_NONE, WRITES_KEPT, WRITES_GONE };
/* What the node confirmed in [from, until), as far as is known; GONE if any of it is. */
enum write_fate writes_fate(const struct writes *self, uint8_t node, int64_t from_us,
                            int64_t until_us);
/* Between two times; until_us is not in the future.  If from_us is before past.until_us, the sums
 * are those since the start. */
struct write_cost writes_cost(const struct writes *self, int64_t from_us, int64_t until_us);

/* "6,665 confirmed, 1,616 of them gone, written to A from 16.0 s to 51.2 s" */
void writes_say(const struct writes *self, struct text *out);
/* A CONFIRM or a LOST in words. */
void writes_say_event(const struct event *event, struct text *out);
struct short_text short_count(uint64_t count); /* "6,665" */
struct short_text short_seconds(int64_t us);   /* "16.0 s": clients measure no finer */

/* ==== How the ring stands: the one fold of events.
 *
 * Whoever wants to know who runs, who leads, whom a node follows, which candidacy is under
 * way, which link is cut or how long a lease runs asks here: the dashboard, expectations,
 * breakpoints, the answers to "why?", the judge of liveness, the statistics of a sweep.
 * The monitor of a run keeps it (trace/monitor.c) and folds each event once; whoever looks back, or
 * reads a trace, folds another.
 * Only the judges of safety keep their own books, so that one mistake cannot hide another.
 *
 * Of nodes that are other people's programs (elect.programs) it knows what they tell: role, term,
 * whom they follow, and a lease, which lasts until they say otherwise if they tell none.
 *
 * What changes by the mere passing of time (a lease runs out) is never stored: ask with the
 * time.  Pure; no pointers, copy with `=`.  All times are cluster time in microseconds.
 */

enum { SILENCE_HOPS = 20 };
enum { STATE_FLIGHTS_MAX = 256 }; /* messages under way; of more the oldest are forgotten */

/* How a node stands: symbol, word (at most 8 letters). */
#define NODE_STATUSES(X)                                                                           \
    X(DOWN, "down")         /* killed, or not started yet */                                       \
    X(STALLED, "stalled")   /* frozen where it stands, whatever its role */                        \
    X(LEADER, "leader")     /* role leader and the lease runs */                                   \
    X(LAPSED, "lapsed")     /* role leader, but the lease is over: it leads nobody */              \
    X(ELECTED, "elected")   /* and role leader until the lease is told, in the same instant */     \
    X(STANDING, "standing") /* a follower whose own candidacy is under way */                      \
    X(FOLLOWER, "follower")

enum node_status {
#define X(symbol, word) STATUS_##symbol,
    NODE_STATUSES(X)
#undef X
    STATUS_COUNT
};

struct state_node {
    bool live;    /* started and not killed since */
    bool started; /* ever */
    bool stalled; /* does nothing, for one of these reasons or both: */
    bool frozen;  /* by `stall` */
    bool hung;    /* a program whose `store` waits for a disk that hangs */
    bool led;     /* holds a lease since its last loss */
    bool silent;  /* a program that never says whom it follows */
    enum role role;
    uint32_t term;   /* TERM_NONE: a program that tells none */
    uint8_t voted;   /* whom it signed for in `term`, or NODE_NONE */
    uint8_t follows; /* the leader it last acknowledged, or NODE_NONE; see state_acknowledged() */
    uint32_t follows_term;
    int64_t promise_us;  /* signs for nobody but `voted` before this; TIME_PAST: never */
    int64_t released_us; /* when that promise ended early, by a RELEASE; TIME_PAST: it did not */
    int64_t beat_us;     /* last sign of a leader's token (its own for a leader) */
    int64_t lease_us;    /* end of its lease; TIME_PAST: none */
    int64_t leased_us;   /* when that lease was granted or renewed */
    uint32_t lease_term; /* its fencing token */
    struct node_set signatures; /* of that lease */
    int64_t stood_us;           /* when its candidacy began; TIME_PAST: none, or it is over */
    struct node_set asked;      /* of a candidacy under way: whose answer may still come, the node
                                   itself for a token on its way round the ring */
    struct node_set ignored_by; /* a program: whom its last candidacy asked in vain, though they
                                   could hear each other */
    uint8_t heard;              /* a program: who sent the last message that it got */
    int64_t tried_us; /* when it last stood, or let a better node stand; TIME_PAST: neither, since
                         it last signed for another */
    bool gave_up;     /* leading, and has not stood since: tried_us is such that it stands no sooner
                         than its promise to itself would have ended */
    bool resigned;    /* and has neither stood nor signed for another since: lets all pass */
    int64_t left_us;  /* when its last LEADER token left home */
    struct node_set answers;    /* who has signed its last token directly, itself included; empty:
                                   it is no candidate, or has let a better one pass */
    int64_t changed_us;         /* last start, stop, stall, wake or change of role */
    int64_t drifted_us;         /* last change of its clock's rate; TIME_PAST: none */
    uint64_t accepted, refused; /* writes */
};

/* A message under way. */
struct state_flight {
    uint64_t id;
    uint64_t number; /* of its SEND among the events folded, from 0 */
    uint8_t from, to, origin;
    enum message_kind message;
    bool routine; /* as its SEND says */
    bool direct;  /* straight to somebody, or back, not round the ring */
    uint32_t term;
    struct node_set signatures;
    int64_t sent_us, due_us;
    int64_t left_us;             /* LEADER: when it left home */
    char word[EVENT_WORD_BYTES]; /* of a program: the message's type; else "" */
};

/* What began an outage: symbol, what is said of the node. */
#define OUTAGE_CAUSES(X)                                                                           \
    X(START, "the run began")                                                                      \
    X(STOP, " went down")                                                                          \
    X(STALL, " was stalled")                                                                       \
    X(DISK, " waited for its disk")                                                                \
    X(ROLE, " stepped down")                                                                       \
    X(LEASE, "'s lease ran out")                                                                   \
    X(WRITES, "no write was confirmed and kept")

enum outage_cause {
#define X(symbol, says) OUTAGE_##symbol,
    OUTAGE_CAUSES(X)
#undef X
};

/* A time in which nobody could act. */
struct outage {
    int64_t from_us, length_us;
    enum outage_cause cause;
    uint8_t node; /* to which it happened; means nothing at START and WRITES */
};

/* Who could act since the beginning, and for how long nobody or several could.  Whoever leads can
 * act while it is awake: a frozen leader does nothing, though its lease runs.  A write that it held
 * back leaves in the very instant in which it wakes, and the fence decides what becomes of it. */
struct availability {
    int64_t leaderless_us;   /* nobody could, in all; the first election is one of these times */
    int64_t split_us;        /* two or more could, in all */
    struct outage longest;   /* length 0: there was none */
    struct outage last;      /* likewise */
    struct node_set leaders; /* who can */
    int64_t since_us;        /* when just these, or nobody, began to */
    int64_t until_us;        /* the first of their leases ends then; TIME_NEVER */
    enum outage_cause cause; /* why that has changed at since_us … */
    uint8_t node;            /* … and by what happened to whom */
    /* The same without leaders in name only (state_can_commit()), to compare elections by. */
    int64_t unable_us;    /* nobody could commit, in all */
    int64_t harm_us;      /* two or more could, in all; with real clients: did */
    struct node_set able; /* who can */
    bool serves;          /* one of them reaches those who confirm a write, or renew its lease */
    int64_t able_us;      /* since when just these */
};

struct state {
    struct elect_config elect;
    uint64_t events;                  /* folded so far */
    int64_t now_us;                   /* of the last event */
    struct availability availability; /* until `since_us` in there; ask state_availability() */
    struct state_node node[NODES_MAX];
    struct cuts cuts;
    int64_t delay_us[NODES_MAX][NODES_MAX];      /* [from][to]: extra delay, by statements */
    uint32_t fault_ppm[3][NODES_MAX][NODES_MAX]; /* the same of loss, duplicate, reorder */
    int32_t drift_ppm[NODES_MAX];                /* how fast each clock runs, by statements */
    struct node_set hung_disks;                  /* by statements; a kill does not free one */
    struct node_set members, joining, leaving;   /* the active list (policy `active`) */
    uint32_t version;
    bool minority_elects; /* a program has won an election on a side without a majority */
    uint64_t elections;   /* times a node came to lead */
    int64_t disturbed_us; /* last command, start, or loss of a leader: whoever can be elected now is
                             so within timers_recovery_us() of it */
    uint64_t accepted, refused;      /* writes at the shared resource */
    uint32_t fence;                  /* greatest fencing token accepted */
    uint64_t broken[PROPERTY_COUNT]; /* how often, expected ones included */
    struct writes writes;            /* of the clients of a real system */
    struct logs_state logs;          /* what only log files tell */
    int flight_count;
    struct state_flight flight[STATE_FLIGHTS_MAX]; /* [0, flight_count) */
};

void state_init(struct state *self, const struct elect_config *elect);
/* The next event, in the order of the trace.  Total: strange events are survived. */
void state_event(struct state *self, const struct event *event);

/* ---- one node, at a time ------------------------------------------------------- */

enum node_status state_status(const struct state *self, uint8_t node, int64_t now_us);
const char *status_word(enum node_status status);
/* Role leader, alive (stalled or not: its clock runs on) and the lease runs. */
bool state_leads(const struct state *self, uint8_t node, int64_t now_us);
/* Is this leader a program that, like Raft's, commits only with a majority of all nodes?  That is
 * assumed of one with a term of its own and no lease, unless a minority has ever elected one.  Any
 * other leader acts on its own word.  Of a real system nothing is assumed. */
bool state_needs_majority(const struct state *self, uint8_t leader);
/* The awake nodes that this leader reaches directly and that know no later term, itself too. */
struct node_set state_backers(const struct state *self, uint8_t leader);
/* Of one who leads and is awake: it needs no majority, or its backers are one. */
bool state_can_commit(const struct state *self, uint8_t leader);
/* Role leader, yet no lease told so far: it comes with the same step, one event later. */
bool state_lease_pending(const struct state *self, uint8_t node);
/* Whom the node acknowledges: itself if it leads, else the leader it follows while
 * its promise runs; NODE_NONE for nobody. */
uint8_t state_acknowledged(const struct state *self, uint8_t node, int64_t now_us);
/* Has the ring failed it, so that it asks the others directly when it stands next? */
bool state_stands_directly(const struct state *self, uint8_t node);
/* When a follower stands next, if nothing comes before (rule 1), as far as events tell; TIME_NEVER
 * of programs, which do not tell. */
int64_t state_stands_us(const struct state *self, uint8_t node);
/* Signatures for the node's term as far as events tell, itself included. */
struct node_set state_signers(const struct state *self, uint8_t node);
/* The answers that one more direct answer is added to; empty for a token that counts alone. */
struct node_set state_answers(const struct state *self, const struct state_flight *flight);

/* ---- all of them --------------------------------------------------------------- */

/* Who leads; more than one is a split brain. */
struct node_set state_leaders(const struct state *self, int64_t now_us);
/* The one that `leader` means in a statement (highest term, then the lowest
 * name), or NODE_NONE. */
uint8_t state_leader(const struct state *self, int64_t now_us);
/* The leader that every running node of the set acknowledges; NODE_NONE when there is none,
 * or nobody in the set runs.  Programs that never say whom they follow are not asked, once the
 * leader has led for SILENCE_HOPS and they would have said so. */
uint8_t state_agreed(const struct state *self, struct node_set among, int64_t now_us);
/* By then all have heard of it who can. */
int64_t state_announced_us(const struct state *self, uint8_t leader);
/* Role leader with or without a lease, and alive. */
struct node_set state_claimants(const struct state *self);
/* Role leader, alive, and the lease it had is over. */
struct node_set state_lapsed(const struct state *self, int64_t now_us);
/* Who runs, neither leads nor wants to, and never says whom it follows. */
struct node_set state_silent(const struct state *self, int64_t now_us);
struct node_set state_live(const struct state *self);  /* not down */
struct node_set state_awake(const struct state *self); /* not down, not stalled */
/* What was spent until now, which is not before the last event. */
struct availability state_availability(const struct state *self, int64_t now_us);
/* The longest time since from_us in which the clients of a real system could not write, whoever
 * led.
 */
struct outage state_write_outage(const struct state *self, int64_t from_us, int64_t now_us);
/* " from 2.01 s on: A was stalled" */
void outage_say(const struct outage *self, struct text *out);
/* The next instant after now at which time alone changes an answer; TIME_NEVER. */
int64_t state_next_change(const struct state *self, int64_t now_us);

/* Is it so already, what the command would bring about?  Of a note, and of a node that is to
 * stall mid-duty, nothing can be seen. */
bool state_reflects(const struct state *self, const struct command *command);

/* ---- quorum and links ---------------------------------------------------------- */

/* Those whose signature counts: the active list, or all. */
struct node_set state_voters(const struct state *self);
/* How many of these count. */
uint8_t state_votes(const struct state *self, struct node_set signatures);
/* Signatures that a quorum takes now. */
uint8_t state_quorum_size(const struct state *self);
bool state_is_quorum(const struct state *self, struct node_set signatures);
/* Can a message from `from` reach `to`, as far as cut links go? */
bool state_reaches(const struct state *self, uint8_t from, uint8_t to);
/* The awake nodes that reach `node` and are reached by it, through one another too;
 * with itself, awake or not. */
struct node_set state_component(const struct state *self, uint8_t node);
/* The largest such set of awake nodes. */
struct node_set state_connected(const struct state *self);
/* Can the node collect a quorum from those it can talk to? */
bool state_reaches_quorum(const struct state *self, uint8_t node);
/* Does a quorum have working links both ways, so that it owes a leader however links are cut? */
bool state_has_connected_quorum(const struct state *state);
/* Cut from every other node, both ways? (what `isolate` does, and `i` undoes) */
bool state_isolated(const struct state *self, uint8_t node);

/* ==== What a cut does to two clients, one on each side.
 *
 * An election has no data, so these clients are not part of the run: what they would be told is
 * derived from its events, by one rule.  When the ring is cut, each sends one write; a leader on
 * its side confirms it as soon as it can commit there (one with a lease: when that side's votes
 * renew it); if both were confirmed, the leader that is left after healing keeps the write of its
 * own side, and the other is gone.
 *
 * The shared resource of election/elect.c is something else: it sees only what leaders write to it.
 * Real systems have real clients (trace/writes.c).  Pure; plain data, all zero before the first
 * cut.
 */

enum { SIDE_CLIENTS = 2 }; /* of more sides the first two have one */

enum side_write {
    SIDE_UNCONFIRMED,
    SIDE_CONFIRMED,
    SIDE_KEPT, /* confirmed, and the ring is whole again under one leader */
    SIDE_GONE, /* confirmed, and that leader does not have it */
};

struct side_clients {
    bool cut; /* it still is */
    struct side_client {
        struct node_set side; /* of the last cut; empty: there was none */
        enum side_write write;
        uint8_t leader; /* who confirmed it */
    } client[SIDE_CLIENTS];
};

/* The next event, before it is folded into the state.  Total. */
void side_clients_event(struct side_clients *self, const struct state *before,
                        const struct event *event);

/* ==== What a person would tell of the last incident: five to ten beats, not a log.
 *
 * One fold of events.  An incident begins with what disturbed the ring (a command, a node that
 * falls silent, the common start) and is over when somebody leads steadily again.  "cut: AB | CDE,
 * a heartbeat is lost, A's lease is over, promises are over, C stands, C asks for votes, C leads."
 * Of nodes that are other people's programs it tells what they say: who is a candidate, who leads,
 * who follows; they need no votes (`need`, `votes` and `voters` are 0), and a term may be
 * TERM_NONE.
 *
 * Pure; no pointers, copy with `=`.  All times are cluster time in microseconds.
 */

/* Symbol, sign (one column), is it a cause? */
#define BEATS(X)                                                                                   \
    X(START, "▸", true)                                                                            \
    X(KILL, "✖", true)                                                                             \
    X(REVIVE, "●", true)                                                                           \
    X(STALL, "‖", true)                                                                            \
    X(WAKE, "▸", true)                                                                             \
    X(RESIGN, "○", true)                                                                           \
    X(CUT, "✂", true)                                                                              \
    X(HEAL, "·", true)                                                                             \
    X(FAULT, "·", true)      /* of messages, clocks or disks */                                    \
    X(HEARTBEAT, "✗", false) /* a leader's token has not reached a majority */                     \
    X(LAPSE, "☆", false)     /* a lease is over */                                                 \
    X(FREE, "·", false)      /* promises to a leader are over: somebody may be elected */          \
    X(STUCK, "✗", false)     /* nobody reaches a majority */                                       \
    X(STAND, "◇", false)     /* may it ask for votes? */                                           \
    X(ASK, "◉", false)       /* the first time in a term */                                        \
    X(GIVE_UP, "✗", false)   /* no majority has signed it in time */                               \
    X(IGNORED, "✗", false)   /* some did not answer a program that wants to lead */                \
    X(LEAD, "★", false)                                                                            \
    X(STILL_LEAD, "★", false) /* the incident has changed nothing */                               \
    X(FOLLOW, "●", false)     /* somebody finds the leader */                                      \
    X(TWO_LEADERS, "!", false)                                                                     \
    X(REFUSED, "✗", false)   /* a write of a leader that leads no more */                          \
    X(STEP_DOWN, "☆", false) /* a program says that it leads no more */                            \
    X(ENDED, "✖", true)      /* a program, by itself */                                            \
    X(ERROR, "✗", true)      /* it breaks the protocol that it speaks with ringleader */           \
    X(LOST, "✗", false)      /* `amount` confirmed writes are gone */                              \
    X(VIOLATION, "!", false)                                                                       \
    X(LOGGED, "·", false) /* of log files: its words are those of the event `first` */

enum story_kind {
#define X(symbol, sign, is_cause) STORY_##symbol,
    BEATS(X)
#undef X
    STORY_COUNT
};

enum { STORY_STEPS_MAX = 24 };

struct story_step {
    int64_t t_us, last_us; /* when it happened; when it last happened again */
    /* The events it tells of: numbers in the history, from 0, first <= last.  What time alone has
     * brought is told with the next event, which may still be to come. */
    uint64_t first, last;
    int64_t amount; /* FAULT: delay in us, parts per million; 1: a disk hangs; LOGGED: weight */
    enum story_kind kind;
    uint32_t term;  /* of the lease or candidacy; KILL, STALL: that it led, or 0 */
    uint32_t times; /* 1, or how often it was repeated */
    struct node_set who;
    uint8_t node;        /* the first of them, or NODE_NONE; FREE: to whom they were bound; FOLLOW:
                            the leader */
    uint8_t votes, need; /* LEAD, STILL_LEAD: signatures; STUCK: of the largest side; and what a
                            quorum takes */
    uint8_t nodes;       /* of the ring */
    uint8_t voters;      /* those whose votes count under the policy */
    uint8_t command;     /* FAULT: enum command_kind; LOGGED: enum logged_kind */
    uint8_t property;    /* VIOLATION */
    uint8_t x, y;        /* CUT between two, FAULT: of messages from x to y; NODE_NONE: of all */
    uint8_t side_count;  /* CUT: groups of nodes that still reach each other, directly or not */
    struct node_set side[NODES_MAX];
};

struct story {
    int64_t began_us; /* of the incident's cause */
    bool over;        /* somebody leads steadily again; the next disturbance begins a new one */
    int count;
    struct story_step omen; /* while all is well: a heartbeat that was lost; times 0: none */
    struct story_step
        step[STORY_STEPS_MAX]; /* [0, count), oldest first; the cause is never dropped */
};

void story_init(struct story *self);
/* The next event, in the order of the trace.  before: the ring before it. */
void story_event(struct story *self, const struct state *before, const struct event *event);
/* What has come about by now without a further event: a lease ran out, somebody leads steadily.
 * For a screen, on a copy: the next event finds it out, too. */
void story_time(struct story *self, const struct state *state, int64_t now_us);

bool story_step_is_cause(const struct story_step *beat);
/* One column wide. */
const char *story_step_sign(const struct story_step *beat);
/* At most 18 columns: "C asks for votes". */
void story_step_say_short(const struct story_step *beat, struct text *out);
/* A sentence of at most 35 columns: "C asks for votes: it needs 3 of 5". */
void story_step_say(const struct story_step *beat, struct text *out);

/* ==== What a screen tells of a run beside how the ring stands: the log, the counts.
 *
 * The dashboard reads no node's memory.  Live threads, the simulator and a
 * recorded trace look the same, and what is shown at a time t is the fold of the
 * events up to t.  How the ring stands is asked of `state`, which somebody else folds.
 *
 * Pure.  Some 300 KB because of the log, so static.  A copy has to be lent a state of its own.
 * All times are cluster time in microseconds.
 */

enum {
    VIEW_NOTABLE_MAX = 512, /* events worth a line in the calm log */
    VIEW_ENDS_MAX = 16,     /* messages without effect, for a glance after their end */
    VIEW_TYPES_MAX = 8,     /* of programs' messages, those seen lately */
};

/* A token that was lost, or had no effect where it arrived. */
struct view_end {
    struct state_flight flight;
    enum drop_reason reason;
};

struct view_property {
    uint64_t unexpected;           /* how often when the scenario did not say so */
    int64_t first_us;              /* of the first time; TIME_PAST: never */
    char detail[EVENT_TEXT_BYTES]; /* of the first time */
};

struct view_line {
    struct event event; /* the first of its kind in a row */
    int64_t last_us;    /* when it happened last; event.t_us is the first time */
    uint32_t times;     /* 1, or how often the same thing was repeated meanwhile */
    struct node_set to; /* SEND of a program: all whom it sent that to at once */
};

/* What a node's program has told last: the state keeps what follows from that, this its words.
 * "" and TIME_PAST: nothing. */
struct view_report {
    char role[EVENT_WORD_BYTES];   /* in this life */
    char why[EVENT_TEXT_BYTES];    /* the reason it gave with that, or with whom it follows */
    int64_t follows_us;            /* since when it follows whom it follows, or nobody */
    int64_t woken_us;              /* its last alarm */
    char stored[EVENT_TEXT_BYTES]; /* across lives */
    int64_t stored_us;
    char error[EVENT_TEXT_BYTES]; /* what was wrong with it last, in this life */
    int64_t error_us;
};

/* How much of what programs say lately is of this type. */
struct view_type {
    char word[EVENT_WORD_BYTES]; /* "": free */
    uint32_t weight;
};

struct view {
    struct trace_header header;
    uint8_t nodes;
    uint8_t place[NODES_MAX];    /* node -> its place on the ring, 0 first */
    const struct state *state;   /* borrowed: the ring at the same moment */
    struct story story;          /* of the last incident */
    struct side_clients clients; /* of the last cut */
    struct view_property property[PROPERTY_COUNT];
    uint64_t violations; /* unexpected ones */
    uint32_t end_count;  /* ever; the last VIEW_ENDS_MAX are kept */
    struct view_end end[VIEW_ENDS_MAX];
    struct state_flight arrived; /* the last that arrived: it may have no effect */
    uint64_t notable_count;      /* lines ever; the last VIEW_NOTABLE_MAX are kept */
    struct view_line notable[VIEW_NOTABLE_MAX];
    struct view_report reported[NODES_MAX]; /* of programs */
    struct view_type type[VIEW_TYPES_MAX];  /* of their messages */
    char error[EVENT_TEXT_BYTES];           /* the last of all, be it nobody's own */
    int64_t error_us;
};

void view_init(struct view *self, const struct trace_header *header, const struct state *state);
/* The next event, in the order of the trace, before it is folded into the state.  Total: strange
 * events are survived. */
void view_event(struct view *self, const struct event *event);

/* Is a message under way that a screen shows? */
bool view_any_travels(const struct view *self, int64_t now_us);

/* Does this message of a program say only that all is as it was: is much of what is said lately of
 * its type, and its sender what it was before?  Of a real system the event says so itself. */
bool view_is_routine(const struct view *self, uint8_t from, const char *type, int64_t sent_us);

/* Ends kept. */
int view_end_count(const struct view *self);
/* 0 is the newest.  Requires 0 <= back < view_end_count(). */
const struct view_end *view_end_at(const struct view *self, int back);

/* ---- the log -------------------------------------------------------------- */

/* Lines kept. */
int view_log_count(const struct view *self);
/* 0 is the newest.  Requires 0 <= back < view_log_count(). */
const struct view_line *view_log_at(const struct view *self, int back);

#endif
