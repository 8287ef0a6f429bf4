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
const char *command_syntax(enum command_kind kind);
const char *command_help(enum command_kind kind);
/* The help of its kind, or of its word in DISK_VERBS. */
const char *command_means(const struct command *command);
/* Is it about links, all or some? */
bool command_is_of_links(enum command_kind kind);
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
const char *who_word(enum who who);

/* What a statement leaves open until it is carried out; all 0: nothing.  Its names stand in
 * the statement itself. */
struct said {
    uint8_t who[NODES_MAX];     /* bits (enum who), for each WHO of the statement in turn */
    uint16_t column[NODES_MAX]; /* where each begins, 1-based */
    struct duration delay;      /* DELAY, DISK, when it is counted in timers */
};

/* Reads the WHO number i of a statement: names into *names, words into said; none twice.
 *   said  NULL: there may be nothing but names
 * False: there is none. */
bool who_read(struct reader *in, int i, struct said *said, struct node_set *names);
/* " A C leader", or nothing. */
void who_print(struct node_set names, uint8_t words, struct text *out);

/* The canonical text: names in order, words separated by one blank. */
void command_print(const struct command *command, struct text *out);
/* The same with what was left open. */
void command_print_said(const struct command *command, const struct said *said, struct text *out);

/* A clock sent beyond the bound the timers are made for is legal, but worth a word: it goes
 * to out.  False: there is nothing to say. */
bool command_warn(const struct command *command, uint32_t bound_ppm, struct text *out);

/* Reads a command.  False: there is none (nothing is taken or written), or it is wrong (`in` has
 * failed).
 *   said  what is open; NULL: nothing may be */
bool command_read(struct reader *in, struct command *out, struct said *said);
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
    uint8_t what;   /* enum happening */
    uint8_t stands; /* enum standing_of_member: `node` after it … */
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
const char *event_help(enum event_kind kind);
/* A program's name for its role: `leader`, `candidate` (ELECTED); every other is a follower's. */
enum role role_said(const char *word);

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

/* ==== What stands in the records of a trace: one table for writer and reader.
 *
 * A row is a field: its JSON name, how its value is written, where it lies in the record's
 * struct, and when it is there.  A further field is a further row; unless it is ALWAYS there,
 * traces of older programs stay readable.
 */

enum field_when {
    WHEN_ALWAYS,
    WHEN_NEW,    /* always written, but traces of older programs lack it */
    WHEN_SET,    /* left out when it is 0, or nobody */
    WHEN_ACTIVE, /* with the quorum `active` alone */
};

enum field_type {
    FIELD_NUMBER,         /* from min to max */
    FIELD_NUMBER_OR_NULL, /* null: the greatest that its member can be */
    FIELD_TERM,           /* 3, [3,"B"] or null */
    FIELD_BOOL,
    FIELD_WORD,         /* a word of a table: see `word` */
    FIELD_TEXT,         /* char[] */
    FIELD_NODE,         /* "A" */
    FIELD_NODE_OR_NULL, /* null: NODE_NONE */
    FIELD_SET,          /* ["A","B"] */
    FIELD_CHANGES,      /* of the active list, LIST alone: ["+B","-C"] */
    FIELD_COMMAND,      /* its canonical text */
    FIELD_OBJECT,       /* of the fields `inner`, which lie in the same struct */
    /* of the header alone */
    FIELD_VERSION, /* TRACE_SCHEMA, kept nowhere */
    FIELD_SEED,    /* a 64-bit number in a string */
    FIELD_NODES,   /* a number of nodes, as their names */
    FIELD_RING,    /* the nodes in their order */
    FIELD_RULES,   /* the names of broken rules */
    FIELD_MEMBERS, /* what logs call the nodes, ["etcd-1","etcd-2"] */
    FIELD_TIMES,   /* one for each node, [0,-2300,null]; null: TIME_NEVER */
    /* of the verdict alone */
    FIELD_TYPES, /* how many messages of each type, {"ask":12} */
};

struct field {
    const char *name; /* NULL: the end of a record's fields */
    enum field_type type;
    enum field_when when;
    size_t offset, bytes; /* of the member of the struct */
    int64_t min, max;
    const char *(*word)(unsigned value); /* NULL beyond the last one */
    const struct field *inner;
};

/* In the order in which they are written. */
extern const struct field header_fields[];
extern const struct field log_header_fields[]; /* in their place, where there is a field `logs` */
/* The first ones, t_us, seq and event, are the same for every kind.
 *   programs  the nodes are other people's programs */
enum { STAMP_FIELDS = 3 };
const struct field *event_fields(enum event_kind kind, bool programs);
const struct field *verdict_fields(bool programs);

static inline const void *field_of(const struct field *field, const void *record) {
    return (const char *)record + field->offset;
}
/* Of any width: numbers, words, nodes, bools. */
int64_t field_number(const struct field *field, const void *record);
/* What stands for null in a NUMBER_OR_NULL. */
int64_t field_null(const struct field *field);
void field_set_number(const struct field *field, void *record, int64_t value);

/* Times are far from the ends, so that nobody who adds a timer to one overflows. */
#define TRACE_TIME_MAX_US (INT64_MAX / 4)

/* ==== S6 for nodes that are other people's programs: is a node followed in vain?
 *
 * "I follow B in term 3" can be true before B itself has said so: B tells the others first, or a
 * third node has chosen it.  So the question stays open as long as something can make it true, and
 * nobody is wrong because news was lost, or came when B had gone on to a later term.  The judge of
 * runs (trace/judge_programs.c) and `check` (program/explore_world.c) find out the facts in their
 * own ways, and decide here.
 */

struct followed {
    bool led;      /* it has said that it leads there, or died before it could */
    bool may_hear; /* something is on its way that can still tell it, was lost, or came too late */
};

static inline bool followed_in_vain(const struct followed *self) {
    return !self->led && !self->may_hear;
}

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
const char *property_title(enum property property);
const char *property_breach(enum property property); /* at most 18 letters */
const char *property_help(enum property property);
bool property_is_liveness(enum property property); /* L1..L3 */
/* PROPERTY_COUNT when there is no such property. */
enum property property_by_name(const char *name);

/* Is the property judged at all in such a ring?  (Policy `none`: not S4, S5, L.  Other people's
 * programs: not S4, S5, S8, L2, L3; and N1 only there.  O1: only who asks for it.  Real systems are
 * asked a few times a second, too seldom for S1, S3 and S6; W1 is theirs.) */
bool property_applies(enum property property, const struct elect_config *elect);

/* ---- what could not be judged ------------------------------------------------------------ */

/* symbol, why */
#define UNJUDGED_REASONS(X)                                                                        \
    X(TERM, "no node tells a term")                                                                \
    X(LEASE, "no node tells a lease")                                                              \
    X(LEADER, "no node tells whom it follows")                                                     \
    X(RECOVER, "give --recover")                                                                   \
    X(LIVENESS, "give --liveness")                                                                 \
    X(STILL, "answers depend on `now_ms` or `seed`, which stand still here")                       \
    X(MANY, "some states have too many ways on to try all")                                        \
    X(SWEEP, "check has no clock for leases")                                                      \
    X(QUORUM, "quorum none")                                                                       \
    X(TIMERS, "the timers break an inequality")                                                    \
    X(FAULTS, "faults last to the end")                                                            \
    X(OVERLAP, "give --overlap")                                                                   \
    X(CLIENT, "give --client")                                                                     \
    X(ALONE, "this system's leaders need no majority")                                             \
    X(WINNERS, "no line tells both of a win and of its term")                                      \
    X(UNPROVEN, "two may have led at once, but the logs do not prove it")                          \
    X(LOGS, "logs do not tell enough")                                                             \
    X(UNSTARTED, "the cluster has not started")                                                    \
    X(UNREAD, "not read back: that takes one leader, a confirmed write and a `read` that works")

enum unjudged_reason {
    UNJUDGED_NOT, /* it was judged, or has no meaning here */
#define X(symbol, says) UNJUDGED_##symbol,
    UNJUDGED_REASONS(X)
#undef X
    UNJUDGED_COUNT
};

/* Why each property was not judged. */
struct unjudged {
    enum unjudged_reason why[PROPERTY_COUNT];
};

const char *unjudged_reason(enum unjudged_reason why); /* not of UNJUDGED_NOT */
/* Of those that had to be?  wanted: a bit each; PROPERTY_COUNT stands for all. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted);
/* "S1, S3 (no node tells a term), L1 (give --recover)"; nothing where all was judged. */
void unjudged_say(const struct unjudged *self, struct text *out);
/* Of two runs: what neither could judge. */
void unjudged_add(struct unjudged *self, const struct unjudged *other);

struct violation {
    enum property property;
    int64_t t_us;
    char detail[EVENT_TEXT_BYTES];
};
enum { VIOLATIONS_MAX = 8 }; /* of one event */

/* Append a violation; when the array is full the last one is replaced.  Its detail begins with the
 * property, then comes what is formatted as by text_addf().  Returns the text, to go on with. */
struct text violation_add(struct violation out[VIOLATIONS_MAX], int *count, enum property property,
                          int64_t t_us, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/* ==== Judges S7: every delivery was sent, in channel order,
 * not across a cut, not to a dead node; sent = delivered + dropped + in flight.
 *
 * Drops for reasons that arrived (drop_reason_arrived) are about tokens, not
 * messages, and are left out of the balance.
 */

struct flying {
    uint64_t id;
    uint32_t generation;
    uint8_t from, to;
    bool reordered;
    bool ended; /* only its place is left */
};
enum { FLYING_MAX = 8192 }; /* more in flight than all pipes and inboxes of ten nodes hold */

struct judge_channel {
    struct cuts cuts;
    struct node_set live;
    uint64_t last_id;                              /* ids rise in the order of sending */
    uint64_t last_delivered[NODES_MAX][NODES_MAX]; /* [from][to], reordered ones left out */
    uint64_t sent, delivered, dropped;
    uint32_t flying_count, ended_count;
    struct flying flying[FLYING_MAX]; /* [0, flying_count + ended_count), by id */
};

void judge_channel_init(struct judge_channel *self, const struct trace_header *header);
void judge_channel_event(struct judge_channel *self, const struct event *event,
                         struct violation out[VIOLATIONS_MAX], int *count);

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
    WEIGHT_BEAT,   /* … and in the story of an incident */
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
    X(STOPPING, "stopping", "·", BEAT, "@ is told to stop", "")                                    \
    X(STOPS, "stops", "✖", MARK, "@ stops", "")                                                    \
    X(PAUSES, "pauses", "‖", MARK, "@ does not run, as it says later", "@ pauses")                 \
    X(WOKE, "woke", "▸", BEAT, "@ says that it was held up", "@ was held up")                      \
    X(WARNS, "warns", "!", BEAT, "@ warns of #", "@ warns")                                        \
    X(LEADS, "leads", "★", MARK, "@ leads*", "@ leads")                                            \
    X(ELECTED, "elected", "★", MARK, "@ becomes the leader*", "@ takes over")                      \
    X(READY, "ready", "★", BEAT, "@ can act as the leader", "@ can act")                           \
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
    X(BACK, "back", "●", BEAT, "@ is heard of again", "@ is back")                                 \
    X(FOLLOWER, "follower", "●", DETAIL, "@ is a follower*", "")                                   \
    X(FOLLOWS, "follows", "●", BEAT, "@ follows $*", "@ follows $")                                \
    X(LOSES, "loses", "·", DETAIL, "@ has lost its leader[ $]", "")                                \
    X(PROBES, "probes", "◇", DETAIL, "@ asks whether it could win*", "")                           \
    X(CANDIDATE, "candidate", "◆", BEAT, "@ is a candidate*", "@ is a candidate")                  \
    X(HANDED, "handed", "·", BEAT, "@ is asked to take over", "")                                  \
    X(NAMES, "names", "·", DETAIL, "@ says that $ leads*", "")                                     \
    X(COPIES, "copies", "·", DETAIL, "@ copies from $", "")                                        \
    X(CHOOSES, "chooses", "◆", BEAT, "@ may choose the next leader*", "@ chooses")                 \
    X(DEMOTES, "demotes", "·", BEAT, "@ makes $ follow", "")                                       \
    X(RIVAL, "rival", "!", BEAT, "@ hears $ act as a leader", "@ has a rival")                     \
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
    X(TWO_SAY, "two-say", "☆", BEAT, "$ says for % that it leads, too: it has no majority",        \
      "$ has no majority")

enum happening {
#define X(symbol, name, sign, weight, words, few) HAPPENS_##symbol,
    HAPPENINGS(X)
#undef X
    HAPPENING_COUNT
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

enum standing_of_member {
#define X(symbol, name, word, sign) STANDS_##symbol,
    STANDINGS(X)
#undef X
    STANDS_COUNT
};

const char *happening_name(enum happening what);
const char *stands_name(enum standing_of_member standing);
const char *stands_word(enum standing_of_member standing);
const char *stands_sign(enum standing_of_member standing);
bool stands_is_inferred(enum standing_of_member standing);

/* Of any event of such a recording: a violation is a mark. */
enum logged_weight logged_weight(const struct event *event);
const char *logged_sign(const struct event *event);

/* ---- the fold: part of struct state ---------------------------------------------------------- */

/* How long something lasts; most_us TIME_NEVER: beyond an end of the logs. */
struct lasting {
    int64_t least_us, most_us;
    bool assumed; /* if the clocks agree */
};

struct logs_state {
    struct logged_member {
        enum standing_of_member standing, was; /* was: the last one that was not UNKNOWN */
        bool cut_off;                          /* probably */
        bool term_told;   /* it has logged its term since it took up its role, or this leader */
        int64_t since_us; /* it stands so */
        int64_t heard_us; /* it writes, or is heard by another, until then; TIME_PAST: never */
    } member[NODES_MAX];
    int64_t outage_us;       /* when the one began that lasts; TIME_NEVER: none does */
    struct lasting outage;   /* of that, in all */
    struct lasting longest;  /* of those that have begun; most_us 0: none has */
    uint32_t term;           /* of who became the leader last; TERM_NONE */
    bool accounted;          /* somebody has led, and the logs tell what became of it */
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
void lasting_say(struct lasting lasting, struct text *out);
/* To what a length of that size is rounded. */
int64_t lasting_grain_us(int64_t us);
struct lasting logged_lasting(const struct event *event);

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
 * The ledger of a run keeps it (trace/ledger.c) and folds each event once; whoever looks back, or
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
struct state_spent {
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
    uint64_t events;          /* folded so far */
    int64_t now_us;           /* of the last event */
    struct state_spent spent; /* until `since_us` in there; ask state_spent() */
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
bool state_lease_comes(const struct state *self, uint8_t node);
/* Whom the node acknowledges: itself if it leads, else the leader it follows while
 * its promise runs; NODE_NONE for nobody. */
uint8_t state_acknowledged(const struct state *self, uint8_t node, int64_t now_us);
/* Has the ring failed it, so that it asks the others directly when it stands next? */
bool state_stands_anew(const struct state *self, uint8_t node);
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
int64_t state_heard_us(const struct state *self, uint8_t leader);
/* Role leader with or without a lease, and alive. */
struct node_set state_self_styled(const struct state *self);
/* Role leader, alive, and the lease it had is over. */
struct node_set state_lapsed(const struct state *self, int64_t now_us);
/* Who runs, neither leads nor wants to, and never says whom it follows. */
struct node_set state_silent(const struct state *self, int64_t now_us);
struct node_set state_live(const struct state *self);  /* not down */
struct node_set state_awake(const struct state *self); /* not down, not stalled */
/* What was spent until now, which is not before the last event. */
struct state_spent state_spent(const struct state *self, int64_t now_us);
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
bool state_shows(const struct state *self, const struct command *command);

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
/* Cut from every other node, both ways? (what `isolate` does, and `i` undoes) */
bool state_isolated(const struct state *self, uint8_t node);

/* ==== Judges L1-L3: does it end well once faults stop?
 *
 * A phase begins with each disturbance (a command, a start, a stop, a change of
 * the active list) and is judged only when it is calm: no link fault, clocks
 * within rho, and some running nodes that make a quorum and all reach each other.
 *
 *   L1  Cuts that part the ring cleanly, or none: one leader, acknowledged by the whole
 *       group that holds a quorum, within L+P+max(E+4R, 2H+2R) of the disturbance
 *       (P+E+3R when it was the crash of an agreed leader, 3R when all acknowledged a leader that
 *       resigned); `active`: plus L per queued
 *       change of the list, plus P+H+R for a joining node.  After delays are taken
 *       back: counted from when the last late message is in.
 *       Any other cuts: the ring is half-connected.  Within the same (longer) bound
 *       somebody leads, no matter who, and leads on without a gap until the next
 *       disturbance; a node that the leader does not reach may stay unserved.  Some
 *       heartbeat is always lost there: with L < 2H + R, not judged.
 *   L2  all start together and nothing else happens: a lease within 2R + N*D.
 *   L3  in an undisturbed ring, reviving nodes and crashing followers neither
 *       depose the leader nor let its lease lapse.  A crash may swallow one
 *       heartbeat: with L < 2H + R, or after a second crash within L, not judged
 *       until the next renewal; nor after any other fault, whose remains a running
 *       lease may be.
 *
 * Not judged with timers that break an inequality.
 */

struct judge_liveness {
    bool judged;               /* policy and timers allow it */
    bool faulty;               /* messages are delayed, lost, doubled or shuffled, by statements */
    bool half_connected;       /* L1: this phase is judged as such a ring's */
    int64_t deadline_us;       /* L1; TIME_NEVER: not judged, or agreed in this phase */
    int64_t start_deadline_us; /* L2; TIME_NEVER: over */
    int64_t bound_us;          /* how deadline_us was reckoned, for the words */
    int64_t slowest_us;        /* longest extra delay that is or was set */
    int64_t late_us;           /* no message is late any more from here on */
    int64_t crash_us;          /* last stop, TIME_PAST for none */
    uint8_t agreed;            /* leader the group agreed on in this phase, or NODE_NONE */
    bool shaky;                /* L3: rests until the agreed leader renews its lease */
    uint8_t steady;            /* L3, L1: leader that must lead on, or NODE_NONE */
};

void judge_liveness_init(struct judge_liveness *self, const struct trace_header *header);
/* Cluster time has reached now_us.  state: the ring as it was until now; before an event ask this
 * first. */
void judge_liveness_time(struct judge_liveness *self, const struct state *state, int64_t now_us,
                         struct violation out[VIOLATIONS_MAX], int *count);
/* state: the ring after the event. */
void judge_liveness_event(struct judge_liveness *self, const struct state *state,
                          const struct event *event, struct violation out[VIOLATIONS_MAX],
                          int *count);

/* Do all of a quorum reach each other both ways, so that it owes a leader however links are cut? */
bool judge_liveness_has_quorum(const struct state *state);

/* ==== Judges S1-S6 and S8 from events.
 *
 * Small, fixed-size, without pointers: the explorer keeps one in every state.
 * What it knows of a term it keeps for the 64 terms below the highest seen; a
 * correct run never looks further back.
 */

/* A set of terms: `top` and a mask of the 64 terms up to it (bit 0 is top). */
struct term_set {
    uint32_t top;
    uint64_t mask; /* 0: empty */
};
static inline void term_set_add(struct term_set *self, uint32_t term) {
    if (self->mask == 0) {
        *self = (struct term_set){ .top = term, .mask = 1 };
    } else if (term > self->top) {
        self->mask = term - self->top >= 64 ? 1 : self->mask << (term - self->top) | 1;
        self->top = term;
    } else if (self->top - term < 64) {
        self->mask |= UINT64_C(1) << (self->top - term);
    }
}
static inline bool term_set_has(const struct term_set *self, uint32_t term) {
    return self->mask != 0 && term <= self->top && self->top - term < 64 &&
           (self->mask >> (self->top - term) & 1) != 0;
}
/* Too far below the highest to be remembered: it may have been there. */
static inline bool term_set_forgot(const struct term_set *self, uint32_t term) {
    return self->mask != 0 && term < self->top && self->top - term >= 64;
}

struct judged_node {
    uint32_t term;             /* the one it is in */
    uint8_t voted;             /* whom it signed for in term, NODE_NONE for none */
    uint8_t promised_to;       /* of its last promise, NODE_NONE for none */
    int64_t promise_us;        /* end of that promise */
    int64_t lease_us;          /* TIME_PAST: holds none */
    uint32_t lease_term;       /* the number its duties are to show; says nothing without a lease */
    struct node_set members;   /* the active list its lease was counted by */
    struct node_set overlaps;  /* S2 already reported against these */
    bool uncovered;            /* S5 already reported for this lease */
    struct term_set led;       /* terms it was granted */
    struct term_set announced; /* terms it sent its own LEADER token in */
    struct term_set worked;    /* numbers its duties showed */
    struct term_set signed_for[NODES_MAX]; /* [leader] */
};

struct judge_safety {
    uint8_t nodes;
    enum quorum_policy policy;
    struct node_set members; /* active list now */
    uint32_t version;
    uint32_t granted_term;     /* greatest granted so far */
    uint8_t granted_node;      /* to whom; NODE_NONE before the first */
    uint32_t fence;            /* highest fencing token accepted */
    uint8_t fence_node;        /* whose; NODE_NONE: none yet, or nobody else can show it again */
    struct node_set restating; /* clocks changed: SIGN and LEASE follow at once with new times */
    struct judged_node node[NODES_MAX];
};

void judge_safety_init(struct judge_safety *self, const struct trace_header *header);
/* As judge_event(); appends to out from *count on, never beyond VIOLATIONS_MAX. */
void judge_safety_event(struct judge_safety *self, const struct event *event,
                        struct violation out[VIOLATIONS_MAX], int *count);

/* How much of it is in use: its nodes come last, and the ring may be small.  What lies
 * behind may be left out of a copy. */
static inline size_t judge_safety_bytes(uint8_t nodes) {
    return offsetof(struct judge_safety, node) + nodes * sizeof(struct judged_node);
}

/* ==== Judges a recording that is made of log files.
 *
 * Nobody is accused by what is inferred.  So only these are judged:
 *   S1  where a leader needs a majority: two members have each logged that they won the same term
 *   S2  two could act at once, by their own lines, however their clocks differ
 */

struct judge_logs {
    struct logs_header logs;
    struct names names;
    struct term_set won[NODES_MAX];
    bool any_won;
    bool proven, suspected; /* that two could act at once */
};

void judge_logs_init(struct judge_logs *self, const struct trace_header *header);
void judge_logs_event(struct judge_logs *self, const struct event *event,
                      struct violation out[VIOLATIONS_MAX], int *count);
struct unjudged judge_logs_unjudged(const struct judge_logs *self);

/* ==== Judges nodes that are other people's programs, by what they tell.
 *
 * Each property is judged for those it can be judged for:
 *   N1  all programs: none ends by itself, none breaks the protocol
 *   S1  who tell `term`: one leader in a term
 *   S2  who tell `lease_ms`: two leases never run at once.  Who tells no term either has no way to
 *       know an old leader: two lead at once for no longer than `overlap`
 *   S3  who tell `term`: it never falls, in a new life neither
 *   S6  who tell `leader`: whom they follow leads there, or will as soon as it hears of it
 *       (trace.h).  It has a second for that, in which it runs, once the messages have
 *       arrived that were on their way to it; if one was lost, nobody can know
 *   L1  with `recover`: a leader within that time once faults have stopped
 * Members of a real system tell nothing, they are asked now and then: of them only N1, L1 and, with
 * `overlap`, S2 are judged. S7 is judge_channel.h's.  Times are cluster time in microseconds.
 * Fixed-size, without pointers.
 */

enum { QUESTIONS_MAX = 32 }; /* of S6, open at once; more are not asked */

/* A node has said that it follows another, which has not led there so far. */
struct question {
    uint8_t follower, leader;
    uint32_t term; /* TERM_NONE: without one */
    int64_t asked_us;
    uint64_t last_id; /* of the messages sent by then: later ones have no part in it */
    uint32_t coming;  /* … of which so many are still on their way to the leader */
    int64_t due_us;   /* it is wrong if the leader has not said so by then */
    bool missed;      /* what would have told the leader may be lost */
};

struct judged_program {
    bool hung, hung_sender;   /* waits for its disk; … in an answer that has sent something */
    uint32_t term;            /* the last it told; TERM_NONE: none */
    bool stored;              /* ever */
    bool restarted;           /* and has told no term since */
    struct term_set led;      /* terms it led in */
    bool ever_led;            /* in a term or without */
    int64_t sent_us;          /* its last message … */
    uint32_t sent_term;       /* … and the term in that */
    struct term_set unsaid;   /* terms it may have led in, but died before it could say so */
    bool ever_unsaid;         /* the same, in a term or without */
    bool unsaid_anywhere;     /* its last messages named no term */
    uint32_t coming;          /* messages on their way to it */
    int64_t missed_us;        /* when it last died, or a message to it was lost */
    int64_t leads_us;         /* since when it leads and runs; TIME_NEVER: it does not … */
    int64_t lease_us;         /* … and for how long, if it says nothing more */
    struct node_set overlaps; /* S2 already reported against these */
};

struct judge_programs {
    bool judged;  /* the nodes are programs */
    bool checked; /* the run is from `check`, which has judged itself what a full link means */
    int64_t overlap_us;                         /* S2, without terms */
    int64_t recover_us;                         /* L1; 0: not judged */
    bool tells;                                 /* some node has told how it stands, or stored */
    bool tells_term, tells_lease, tells_leader; /* some node has */
    int64_t faulted_us;                         /* last fault, start or end of a node */
    int64_t unled_us; /* since when nobody leads whom most nodes reach; TIME_NEVER */
    int64_t late_us;  /* L1 is reported for the time without a leader since then */
    uint64_t last_id; /* of all messages sent so far */
    int question_count;
    struct question question[QUESTIONS_MAX]; /* [0, question_count) */
    char misnamed[EVENT_WORD_BYTES]; /* a role that may mean `leader`, but does not say so */
    struct judged_program node[NODES_MAX];
};

void judge_programs_init(struct judge_programs *self, const struct trace_header *header);
/* state: the ring after the event. */
void judge_programs_event(struct judge_programs *self, const struct state *state,
                          const struct event *event, struct violation out[VIOLATIONS_MAX],
                          int *count);
void judge_programs_time(struct judge_programs *self, const struct state *state, int64_t now_us,
                         struct violation out[VIOLATIONS_MAX], int *count);

/* By when all is answered that was open at asked_us; TIME_PAST: nothing is.  A run that ends before
 * leaves it unanswered. */
int64_t judge_programs_open_us(const struct judge_programs *self, const struct state *state,
                               int64_t asked_us);

/* Adds what could not be judged up to now, and why. */
void judge_programs_unjudged(const struct judge_programs *self, const struct state *state,
                             int64_t now_us, struct unjudged *out);

/* ==== Judges a run, event by event.
 *
 * Some of the judges ask how the ring stands.  It is not theirs: whoever keeps it lends it.
 */

struct judge {
    struct judge_safety safety;
    struct judge_channel channel;
    struct judge_liveness liveness;
    struct judge_programs programs; /* instead of `safety`, which knows the built-in election */
    struct judge_logs logs;         /* instead of all others */
    int64_t max_outage_us;          /* O1; 0: not judged */
    int64_t too_long_us;            /* when the outage began that O1 was reported for; TIME_PAST */
    uint64_t may_lose; /* W1: so many writes are allowed to be gone, or have been reported */
};

void judge_init(struct judge *self, const struct trace_header *header);
/* Feed the next event, and fold it into `state`: deadlines are judged by how the ring stood until
 * then, the rest by how it stands now.  Returns how many properties were broken
 * (0..VIOLATIONS_MAX), written to out.  EXPECT and VIOLATION events tell of the run and are no part
 * of it: only time passes.
 * A property is reported each time it is broken anew, not again for the same fact. */
int judge_event(struct judge *self, struct state *state, const struct event *event,
                struct violation out[VIOLATIONS_MAX]);
/* Cluster time has reached now_us without a further event: deadlines. */
int judge_time(struct judge *self, const struct state *state, int64_t now_us,
               struct violation out[VIOLATIONS_MAX]);
/* Until when a run has to go on, without new commands, so that all is answered that was open at
 * asked_us: two have just begun to lead, or somebody follows a node that has not said that it
 * leads.  Ask again after each event: the answer may have come.  TIME_PAST: nothing is open. */
int64_t judge_open_us(const struct judge *self, const struct state *state, int64_t asked_us);

/* What could not be judged up to now, and why. */
struct unjudged judge_unjudged(const struct judge *self, const struct state *state, int64_t now_us);

/* ==== What comes of a run: each event is numbered, counted, folded and judged once.
 *
 * Events go in as they happen and come out at `to`, each violation right behind the event that
 * caused it.  How the ring stands is kept here, for everybody: at `to` it is still as it was
 * before the event.  Session, sweep, `check` and `verify` all keep this one; what differs between
 * them are the settings below.
 */

struct ledger {
    struct event_sink sink; /* for engines: puts into ledger_take() */
    struct event_sink *to;  /* borrowed; NULL: nobody listens */
    enum engine_kind engine;
    char leader_sends[EVENT_WORD_BYTES]; /* of programs that report no role; "": they do */

    /* settings, to be changed behind ledger_init(); bit i is enum property i */
    uint32_t judged;         /* all; violations of others are not told */
    uint32_t expected;       /* none; whose violation the scenario asks for */
    struct node_set may_end; /* nobody; whose program may end by itself: N1 does not fail the run */
    bool strict_liveness;    /* false; L1-L3 fail a run on threads, too */

    uint64_t seq;                 /* of the last event */
    struct trace_verdict verdict; /* up to date at any time */
    char warning[NOTE_BYTES];     /* see NOTE_WARNING */
    struct state state;           /* the ring after all events so far */
    struct judge judge;
};

void ledger_init(struct ledger *self, const struct trace_header *header, struct event_sink *to);

/* It happens now: its number is the next. */
void ledger_take(struct ledger *self, const struct event *event);
/* Cluster time has reached now_us without a further event. */
void ledger_time(struct ledger *self, int64_t now_us);
/* A violation found by somebody who knows more than the events tell. */
void ledger_violation(struct ledger *self, const struct violation *violation);
/* It was taken before, in this run or by another ledger: counted as it stands there, known to
 * the judges, and not handed on. */
void ledger_recall(struct ledger *self, const struct event *event);

/* Does this VIOLATION fail the run?  Not when it was expected, nor L1-L3 on threads, where they
 * depend on real time; for programs somebody has set a limit to that. */
bool ledger_fails(const struct ledger *self, const struct event *violation);

/* Programs have run, and nothing tells who of them leads: since --leader-sends is missing or wrong,
 * or a role only looks like `leader`.  Says so; of a real system, the last warning.  False: it is
 * not that. */
bool ledger_hint(const struct ledger *self, struct text *out);

/* ==== What a cut does to two clients, one on each side.
 *
 * An election has no data, so these clients are not part of the run: what they would be told is
 * derived from its events, by one rule.  When the ring is cut, each sends one write; a leader on
 * its side confirms it as soon as it can commit there (one with a lease: when that side's votes
 * renew it); if both were confirmed, the leader that is left after healing keeps the write of its
 * own side, and the other is gone.
 *
 * The shared resource of election/duty.c is something else: it sees only what leaders write to it.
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

enum beat_kind {
#define X(symbol, sign, is_cause) BEAT_##symbol,
    BEATS(X)
#undef X
    BEAT_COUNT
};

enum { STORY_BEATS_MAX = 24 };

struct beat {
    int64_t t_us, last_us; /* when it happened; when it last happened again */
    /* The events it tells of: numbers in the history, from 0, first <= last.  What time alone has
     * brought is told with the next event, which may still be to come. */
    uint64_t first, last;
    int64_t amount; /* FAULT: delay in us, parts per million; 1: a disk hangs; LOGGED: weight */
    enum beat_kind kind;
    uint32_t term;  /* of the lease or candidacy; KILL, STALL: that it led, or 0 */
    uint32_t times; /* 1, or how often it was repeated */
    struct node_set who;
    uint8_t node;        /* the first of them, or NODE_NONE; FREE: to whom they were bound; FOLLOW:
                            the leader */
    uint8_t votes, need; /* LEAD, STILL_LEAD: signatures; STUCK: of the largest side; and what a
                            quorum takes */
    uint8_t nodes;       /* of the ring */
    uint8_t voters;      /* those whose votes count under the policy */
    uint8_t command;     /* FAULT: enum command_kind; LOGGED: enum happening */
    uint8_t property;    /* VIOLATION */
    uint8_t x, y;        /* CUT between two, FAULT: of messages from x to y; NODE_NONE: of all */
    uint8_t side_count;  /* CUT: groups of nodes that still reach each other, directly or not */
    struct node_set side[NODES_MAX];
};

struct story {
    int64_t began_us; /* of the incident's cause */
    bool over;        /* somebody leads steadily again; the next disturbance begins a new one */
    int count;
    struct beat omen; /* while all is well: a heartbeat that was lost; times 0: none */
    struct beat beat[STORY_BEATS_MAX]; /* [0, count), oldest first; the cause is never dropped */
};

void story_init(struct story *self);
/* The next event, in the order of the trace.  before: the ring before it. */
void story_event(struct story *self, const struct state *before, const struct event *event);
/* What has come about by now without a further event: a lease ran out, somebody leads steadily.
 * For a screen, on a copy: the next event finds it out, too. */
void story_time(struct story *self, const struct state *state, int64_t now_us);

bool beat_is_cause(const struct beat *beat);
/* One column wide. */
const char *beat_sign(const struct beat *beat);
/* At most 18 columns: "C asks for votes". */
void beat_say_short(const struct beat *beat, struct text *out);
/* A sentence of at most 35 columns: "C asks for votes: it needs 3 of 5". */
void beat_say(const struct beat *beat, struct text *out);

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
struct view_told {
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
    struct view_told told[NODES_MAX];      /* of programs */
    struct view_type type[VIEW_TYPES_MAX]; /* of their messages */
    char error[EVENT_TEXT_BYTES];          /* the last of all, be it nobody's own */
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
