/* trace.h - what happens in a run, as plain data.
 *
 * Commands go into a run and events come out.  A trace is a header, the events and a verdict, as
 * JSON Lines.  The state is folded from the events, so a live run and a recording look the same.
 * Everything here is pure and fixed-size.  Times are cluster time in microseconds, whatever a
 * node's clock says.
 */
#pragma once

#include "election.h"

/* ==== Commands: statements of a scenario, with `leader` and the like resolved to names.
 *
 * To add a fault, add a row to COMMANDS, and its effect to ring_command() in ring/ring.c or, if it
 * cuts links, to is_cut_after() in trace/cuts.c.  Nothing else lists the commands: parser, help,
 * completion, traces and every engine follow from the row.
 */

/* What follows a command's word. */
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

/* symbol, word, shape, does it cut links until `heal`?, syntax, help */
#define COMMANDS(X)                                                                                \
    X(KILL, "kill", SHAPE_WHO, false, "kill WHO... [mid-answer]",                                  \
      "crash; mid-answer: a program dies between two lines of its next answer")                    \
    X(REVIVE, "revive", SHAPE_WHO, false, "revive WHO...", "start again from stable storage")      \
    X(STALL, "stall", SHAPE_WHO, false, "stall WHO... [mid-duty]",                                 \
      "freeze a node; mid-duty: between its next check of the lease and its write")                \
    X(WAKE, "wake", SHAPE_WHO, false, "wake WHO...", "let a stalled node continue")                \
    X(RESIGN, "resign", SHAPE_WHO, false, "resign WHO...",                                         \
      "a leader gives up its lease and hands over; a program is asked to")                         \
    X(TELL, "tell", SHAPE_MESSAGE, false, "tell WHO... {\"type\": ...}",                           \
      "send a program a message from ringleader; what it does then is up to it")                   \
    X(PARTITION, "partition", SHAPE_GROUPS, true, "partition WHO... | WHO... [| ...]",             \
      "only nodes in the same group reach each other; nodes not named form one more group")        \
    X(ISOLATE, "isolate", SHAPE_WHO, true, "isolate WHO...", "cut a node from all others")         \
    X(HEAL, "heal", SHAPE_HEAL, false, "heal [WHO WHO]",                                           \
      "restore all links, or those between two")                                                   \
    X(CUT, "cut", SHAPE_CUT, true, "cut WHO WHO | cut WHO > WHO",                                  \
      "cut a link both ways, or one way")                                                          \
    X(DELAY, "delay", SHAPE_DURATION, false, "delay DUR [WHO > WHO]",                              \
      "extra delay of each message")                                                               \
    X(LOSS, "loss", SHAPE_PERCENT, false, "loss PERCENT [WHO > WHO]", "messages lost")             \
    X(DUPLICATE, "duplicate", SHAPE_PERCENT, false, "duplicate PERCENT [WHO > WHO]",               \
      "messages delivered twice")                                                                  \
    X(REORDER, "reorder", SHAPE_PERCENT, false, "reorder PERCENT [WHO > WHO]",                     \
      "messages held back so that later ones overtake them")                                       \
    X(DRIFT, "drift", SHAPE_DRIFT, false, "drift WHO PPM",                                         \
      "the node's clock runs this much too fast (negative: too slow)")                             \
    X(DISK, "disk", SHAPE_DISK, false, "disk WHO... slow DUR|fails|hangs|works",                   \
      "a program's `store` takes so long, and it does nothing else until then; or keeps nothing")  \
    X(SHUTDOWN, "shutdown", SHAPE_WHO, false, "shutdown WHO...",                                   \
      "stop a member of a real system cleanly, with SIGTERM")                                      \
    X(READ, "read", SHAPE_PLAIN, false, "read",                                                    \
      "the clients of a real system read back what was confirmed, as soon as one node leads")      \
    X(NOTE, "note", SHAPE_TEXT, false, "note TEXT", "a remark for the trace")

/* Other words for `disk WHO... hangs` and `disk WHO... works`: word, hangs, syntax, help */
#define DISK_VERBS(X)                                                                              \
    X("hang", true, "hang disk WHO...",                                                            \
      "whatever writes to the disk waits, also after kill and revive")                             \
    X("free", false, "free disk WHO...", "the disk works again, and what has waited is written")

enum command_kind {
#define X(symbol, ...) COMMAND_##symbol,
    COMMANDS(X)
#undef X
    COMMAND_COUNT
};

extern const struct command_info {
    const char *word, *syntax, *help;
    enum command_shape shape;
    bool cuts;
} command_info[COMMAND_COUNT];

#define NOTE_WARNING "warning: " /* the last note that begins so is repeated with the verdict */
enum { NOTE_BYTES = 176, DRIFT_STATEMENT_PPM_MAX = 900000 };

struct command {
    enum command_kind kind;
    struct node_set who; /* SHAPE_WHO, SHAPE_DRIFT, SHAPE_DISK, SHAPE_MESSAGE */
    bool midway;         /* STALL: mid-duty; KILL: mid-answer */
    uint8_t x, y;        /* the ends of a link; NODE_NONE: all links */
    bool one_way;        /* CUT */
    bool fails, hangs;   /* DISK */
    int64_t delay_us;    /* SHAPE_DURATION, and a slow DISK */
    uint32_t ppm;        /* SHAPE_PERCENT: 0..1,000,000 */
    int32_t drift_ppm;   /* DRIFT */
    uint8_t group_count; /* PARTITION: the groups as named, 1..NODES_MAX */
    struct node_set group[NODES_MAX];
    char note[NOTE_BYTES]; /* NOTE: the text; TELL: the message's body, JSON */
};

static inline const char *command_word(enum command_kind kind) {
    return command_info[kind].word;
}
/* Does it do something to nodes or links? */
static inline bool command_disturbs(enum command_kind kind) {
    return kind != COMMAND_NOTE && kind != COMMAND_READ;
}
bool command_affects_links(enum command_kind kind);  /* does it use x and y? */
enum command_kind command_by_word(const char *word); /* COMMAND_COUNT: unknown */
int64_t
command_amount(const struct command *command); /* the us or ppm of a link fault or a drift */
/* The help of its kind, or of its word in DISK_VERBS. */
const char *command_means(const struct command *command);
/* Warns of a `drift` beyond the bound that the timers allow for.  False: nothing to warn of. */
bool command_warn(const struct command *command, uint32_t bound_ppm, struct text *out);

/* What WHO can be besides names: symbol, word, help */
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

/* The parts of a statement that are resolved only when it runs; all zero: none. */
struct unresolved {
    uint8_t who[NODES_MAX]; /* bits of enum who, for each WHO of the statement in turn */
    struct duration delay;  /* DELAY, DISK: a duration counted in timers */
};

/* Reads the i-th WHO of a statement.  open NULL: only names are allowed.  False: there is none. */
bool who_read(struct reader *in, int i, struct unresolved *open, struct node_set *names);
void who_print(struct node_set names, uint8_t words, struct text *out); /* " A C leader" */
/* open NULL: nothing may be unresolved.  False: there is no command (nothing is consumed or
 * written), or it is wrong (`in` has failed). */
bool command_read(struct reader *in, struct command *out, struct unresolved *open);
/* Reads what command_print() writes, for a ring of `nodes`. */
bool command_parse(const char *string, uint8_t nodes, struct command *out);
/* The canonical text: names in order, single spaces. */
void command_print(const struct command *command, struct text *out);
void command_print_unresolved(const struct command *command, const struct unresolved *open,
                              struct text *out);

/* ==== Which links are cut.  Each direction of a link is cut on its own. */

struct cuts {
    uint8_t nodes;
    struct node_set blocked[NODES_MAX]; /* [from]: the nodes it does not reach */
    uint32_t generation[NODES_MAX]
                       [NODES_MAX]; /* [from][to]: each cut adds 1 and loses what is in flight */
};

static inline void cuts_init(struct cuts *self, uint8_t nodes) {
    *self = (struct cuts){ .nodes = nodes };
}
/* Applies PARTITION, ISOLATE, HEAL or CUT; false for any other command. */
bool cuts_command(struct cuts *self, const struct command *command);
/* A node always reaches itself. */
static inline bool cuts_reach(const struct cuts *self, uint8_t from, uint8_t to) {
    return !set_has(self->blocked[from], to);
}
/* x and the nodes that have a working link with it in both directions. */
struct node_set cuts_mutual(const struct cuts *self, uint8_t x);
/* x and the nodes of `among` that are connected to it by a path of such links. */
struct node_set cuts_group(const struct cuts *self, struct node_set among, uint8_t x);
/* Splits all nodes into such groups, that of node A first.  Returns their number. */
uint8_t cuts_sides(const struct cuts *self, struct node_set side[NODES_MAX]);
bool cuts_any(const struct cuts *self);
/* Do all links within each group work, and none between groups?  If not, the ring is
 * half-connected. */
bool cuts_are_clean(const struct cuts *self);

/* ==== Properties: what must always hold.
 *
 * To add one, add a row to PROPERTIES; judge/judge_common.c begins with an example of the check.
 */

/* The runs in which a property is judged. */
enum {
    FOR_QUORUM = 1,   /* the built-in election with a quorum */
    FOR_BUILTIN = 3,  /* the built-in election, also with `quorum none` */
    FOR_PROGRAMS = 4, /* other people's programs */
    FOR_SYSTEMS = 8,  /* real systems, which are polled too seldom for most properties */
    FOR_LOGS = 16,    /* traces made from log files */
    FOR_CHECK = 32,   /* `check` of the built-in election, which runs only judge_safety.c */
    NEEDS_TERMS = 64, /* of programs that report no term it is "not judged" */
};

/* symbol, name (S: safety, L: liveness), title, what a violation is called (at most 18 columns),
 * help, where it is judged */
#define PROPERTIES(X)                                                                              \
    X(S1, "S1", "election safety", "term has 2 leaders",                                           \
      "at most one node becomes leader in a term",                                                 \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_LOGS | FOR_CHECK | NEEDS_TERMS)                             \
    X(S2, "S2", "lease exclusivity", "two leases at once",                                         \
      "at no instant do two nodes hold an unexpired lease",                                        \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_SYSTEMS | FOR_LOGS | FOR_CHECK)                             \
    X(S3, "S3", "vote and term", "wrong vote or term",                                             \
      "a node votes for one leader per term; its term never falls; granted terms rise",            \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_CHECK | NEEDS_TERMS)                                        \
    X(S4, "S4", "certificate", "lease lacks votes",                                                \
      "every lease rests on the votes of a quorum, given in its term", FOR_QUORUM | FOR_CHECK)     \
    X(S5, "S5", "lease within promises", "lease is too long",                                      \
      "while a lease runs, a quorum's promises to it run", FOR_QUORUM | FOR_CHECK)                 \
    X(S6, "S6", "leader view", "wrong one followed",                                               \
      "a node only follows a leader that has sent it a heartbeat",                                 \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_CHECK)                                                      \
    X(S7, "S7", "channel", "impossible message",                                                   \
      "what arrives was sent, in order, and not across a cut or at a dead node",                   \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_SYSTEMS)                                                    \
    X(S8, "S8", "fencing", "stale write taken",                                                    \
      "a write shows its lease's term; accepted terms never fall, and each has one leader",        \
      FOR_BUILTIN | FOR_CHECK)                                                                     \
    X(L1, "L1", "recovery", "no leader in time",                                                   \
      "once faults stop, a connected quorum agrees on a leader in time",                           \
      FOR_QUORUM | FOR_PROGRAMS | FOR_SYSTEMS)                                                     \
    X(L2, "L2", "start", "start is too slow",                                                      \
      "all start at once: a leader after two rounds of the ring", FOR_QUORUM)                      \
    X(L3, "L3", "stability", "leader disturbed",                                                   \
      "a rejoining node or a dead follower does not disturb a leader", FOR_QUORUM)                 \
    X(N1, "N1", "program", "a program fails",                                                      \
      "a node's program keeps to the protocol and does not exit", FOR_PROGRAMS | FOR_SYSTEMS)      \
    X(O1, "O1", "outage limit", "outage is too long",                                              \
      "with `max-outage`: a leader can act again within that time", 0)                             \
    X(W1, "W1", "durability", "writes are gone",                                                   \
      "no write that a real system has confirmed is gone", FOR_SYSTEMS)

enum property {
#define X(symbol, ...) PROPERTY_##symbol,
    PROPERTIES(X)
#undef X
    PROPERTY_COUNT
};

extern const struct property_info {
    const char *name, *title, *breach, *help;
    unsigned runs; /* FOR_ bits */
} property_info[PROPERTY_COUNT];

static inline const char *property_name(enum property property) {
    return property_info[property].name;
}
static inline bool property_is_liveness(enum property property) {
    return property_info[property].name[0] == 'L';
}
enum property property_by_name(const char *name); /* PROPERTY_COUNT: unknown */
/* Never true for O1, which is judged only on request. */
bool property_applies(enum property property, const struct elect_config *elect);

/* ==== Terms of programs */

#define TERM_NONE UINT32_MAX /* the program reports none */
static inline bool term_is_newer(uint32_t term, uint32_t known) {
    return term != TERM_NONE && (known == TERM_NONE || term > known);
}

/* A term can be a number and a node, [3, "B"]; the later node breaks a tie.  It is packed so that a
 * newer term is a greater number. */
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
/* `before` and "term 3"; nothing for TERM_NONE. */
void term_say(const char *before, uint32_t term, struct text *out);

/* ==== Events.  Their JSON fields are listed in trace/jsonl.c. */

enum event_trait {
    OF_RING = 1,    /* it is about all nodes */
    OF_STEP = 2,    /* a node's response to a message or a timer */
    IS_ROUTINE = 4, /* it happens all the time */
};

/* symbol, JSON name, traits, help */
#define EVENTS(X)                                                                                  \
    X(START, "start", 0, "the node runs: boot or revival")                                         \
    X(STOP, "stop", 0, "the node was killed; its thread is gone")                                  \
    X(STALL, "stall", 0, "the node froze")                                                         \
    X(WAKE, "wake", 0, "the node wakes up")                                                        \
    X(STAND, "stand", OF_STEP, "the node stood for election (rule 1)")                             \
    X(ROLE, "role", OF_STEP, "the node's role or term changed")                                    \
    X(SIGN, "sign", OF_STEP | IS_ROUTINE, "the node voted, and promised its vote")                 \
    X(LEASE, "lease", OF_STEP | IS_ROUTINE, "the node was granted or renewed a lease (rule 4)")    \
    X(FOLLOW, "follow", OF_STEP, "the node acknowledges a leader")                                 \
    X(RELEASE, "release", OF_STEP,                                                                 \
      "the node's promise ended early: its leader has resigned (rule 9)")                          \
    X(DUTY, "duty", IS_ROUTINE, "the leader sent a write, while its lease ran")                    \
    X(WRITE, "write", 0, "the shared resource answered a leader's write")                          \
    X(SEND, "send", OF_STEP | IS_ROUTINE, "a message left")                                        \
    X(DELIVER, "deliver", IS_ROUTINE, "a message arrived")                                         \
    X(DROP, "drop", OF_STEP, "a message was lost, or had no effect")                               \
    X(SKIP, "skip", 0, "a node did not answer and was skipped (rule 7)")                           \
    X(LIST, "list", OF_RING, "the active list changed, or what waits to change it")                \
    X(COMMAND, "command", 0, "a statement was carried out")                                        \
    X(EXPECT, "expect", OF_RING, "an expectation was met or failed")                               \
    X(VIOLATION, "violation", OF_RING, "a property does not hold")                                 \
    X(CLOCK, "clock", OF_RING, "time in which the process did not run was left out")               \
    X(ALARM, "alarm", IS_ROUTINE, "a node's program is woken, as it had asked")                    \
    X(STORE, "store", OF_STEP, "a node's program wrote to its stable storage")                     \
    X(HANG, "hang", OF_STEP,                                                                       \
      "a node's program waits for a disk that hangs, until its next `store`")                      \
    X(ERROR, "error", 0, "a node's program ended by itself, or broke the protocol")                \
    X(READY, "ready", OF_RING, "a real system has started: scenarios and measurements begin")      \
    X(CONFIRM, "confirm", IS_ROUTINE, "a real system confirmed writes to its clients")             \
    X(LOST, "lost", 0, "confirmed writes are gone")                                                \
    X(READ, "read", OF_RING, "clients have read back what was confirmed")                          \
    X(LOG, "log", 0, "of log files: what a line says, or what is inferred from one")

enum event_kind {
#define X(symbol, ...) EVENT_##symbol,
    EVENTS(X)
#undef X
    EVENT_COUNT
};

extern const struct event_info {
    const char *name;
    unsigned traits;
    const char *help;
} event_info[EVENT_COUNT];

/* EVENT_BODY_BYTES: how much of a program's message a trace keeps. */
enum { EVENT_TEXT_BYTES = 240, EVENT_WORD_BYTES = 24, EVENT_BODY_BYTES = 200 };

/* What only an EVENT_LOG has. */
struct logged {
    char text[200]; /* the log line, or "" */
    char file[31];  /* the end of its path */
    uint8_t what;   /* enum logged_kind */
    uint8_t status; /* enum member_status of `node` after the event */
    bool cut_off;   /* `node` is probably cut off */
    bool inferred;  /* no line says so; it follows from this one */
    bool watcher;   /* the line was written by a watcher of `node` */
    bool own_term;  /* the line itself says that `node` has become the leader of `term` */
    bool caused;    /* the message `word` came from `from`, which logged sending it */
    bool shifted;   /* the line's own time differs, because its writer's clock does */
    bool assumed;   /* the duration holds only if the clocks agree */
};
_Static_assert(sizeof(struct logged) <= EVENT_TEXT_BYTES, "logs must not make every event longer");

/* Only the members listed for its kind have a meaning.  Zero the whole struct first: events are
 * compared as bytes.  What a program did not report is TERM_NONE, NODE_NONE or TIME_NEVER. */
struct event {
    int64_t t_us; /* never falls within a trace */
    uint64_t seq; /* from 1; set by the monitor */
    enum event_kind kind;
    uint8_t node;              /* whose event it is, or NODE_NONE */
    uint8_t leader;            /* SIGN FOLLOW RELEASE; START: whom it had voted for, or NODE_NONE */
    uint8_t from, to;          /* SEND DELIVER DROP; SKIP: to */
    uint8_t origin;            /* SEND DELIVER DROP: of the token, or of the acknowledged token */
    enum message_kind message; /* SEND DELIVER DROP */
    enum role role;            /* ROLE */
    enum reason why;           /* STAND ROLE SIGN LEASE FOLLOW RELEASE SEND */
    enum drop_reason reason;   /* DROP */
    uint8_t property;          /* VIOLATION: enum property */
    bool accepted;             /* WRITE */
    bool met;                  /* EXPECT */
    bool expected;             /* VIOLATION */
    bool reordered;            /* SEND: it may leave the order of its link */
    bool revived;              /* START: not the common start */
    bool direct;               /* SEND DELIVER DROP: not round the ring */
    bool ended;                /* ERROR: the program exited */
    bool silent;               /* ROLE: the program has never reported a leader */
    bool routine;              /* SEND DELIVER DROP of a real system: a heartbeat, or steady data */
    bool by_leader;   /* CONFIRM LOST: `node` took them as the leader, not as the client's node */
    uint32_t term;    /* START ROLE SIGN: the node's term from now on; LEASE to DROP: theirs */
    uint32_t need;    /* SEND */
    uint32_t hop;     /* SEND */
    uint32_t count;   /* DUTY WRITE: its number in the term; CONFIRM LOST: writes; SEND of a real
                         system: packets on the link since the last SEND */
    uint32_t bytes;   /* SEND of a real system: their size */
    uint32_t highest; /* WRITE: the highest fencing token accepted so far */
    uint32_t version; /* LIST; LEASE ROLE with `active`: the list it was counted by */
    uint32_t line;    /* EXPECT: in the scenario; VIOLATION: seq of its cause */
    union {
        struct {
            uint64_t id;      /* SEND DELIVER DROP */
            uint64_t copy_of; /* SEND: the id of the duplicated message, or 0 */
            int64_t until_us; /* START SIGN: promise end; LEASE: lease end; CLOCK: time left out;
                                 CONFIRM LOST: the last write; READ: checked up to then */
            int64_t sent_us;  /* SEND of LEADER: when it left home; CONFIRM LOST: the first write */
        };
        /* LOG.  It also uses `leader` (the other member it mentions), `line` (in its file), `to`
         * and `highest` (whom `node` now follows, in which term) and `count` (a timeout, in ms). */
        struct {
            int64_t earliest_us, latest_us; /* it happened between these */
            int64_t least_us, most_us;      /* how long it lasts; TIME_NEVER: beyond the logs */
        };
    };
    struct node_set signatures;                /* LEASE SEND; READ: whose clients read */
    struct node_set members, joining, leaving; /* LIST */
    union {
        struct command command; /* COMMAND */
        struct logged logged;   /* LOG */
        char
            text[EVENT_TEXT_BYTES]; /* EXPECT: the statement; VIOLATION ERROR: detail; STORE: the
                                       value; of programs: SEND: the body; ROLE LEASE FOLLOW: why */
    };
    char word[EVENT_WORD_BYTES]; /* of programs: the message's type or the role's name; else "" */
};

/* Receives events in the order in which they happen. */
struct event_sink {
    void (*put)(struct event_sink *self, const struct event *event);
};

static inline const char *event_name(enum event_kind kind) {
    return event_info[kind].name;
}
/* A program's role: `leader`, `candidate` (ROLE_ELECTED), or anything else for a follower. */
enum role role_by_name(const char *word);
/* "B votes for A in term 1 (promised for 270 ms)" */
void event_say(const struct event *event, struct text *out);
/* The same, without claiming the checks that a broken rule skips. */
void event_say_broken(const struct event *event, struct rule_set broken, struct text *out);

/* ==== Traces: a header, events and a verdict, one JSON object a line */

enum { NAME_BYTES = 64, PROGRAM_BYTES = 512, TYPES_MAX = 24, TRACE_LINE_BYTES = 4096 };
#define TRACE_TIME_MAX_US (INT64_MAX / 4) /* so that adding a timer cannot overflow */

enum engine_kind { ENGINE_THREADS, ENGINE_SIM, ENGINE_CHECK, ENGINE_COUNT };
const char *engine_name(enum engine_kind kind);

/* Nodes that are other people's programs (assets/manual/nodes.md); otherwise all zero. */
struct programs {
    char command[PROGRAM_BYTES];         /* for a shell */
    char names[8];                       /* what programs call the first node: "n0"; "" for "A" */
    char leader_sends[EVENT_WORD_BYTES]; /* a node that sends this type of message leads, or "" */
    int64_t overlap_us, recover_us;      /* the bounds of S2 (0: default) and L1 (0: not judged) */
    /* Only for a real system (assets/manual/systems.md). */
    char system[NAME_BYTES]; /* "Redis 7.0.15"; "" for the user's own service */
    char timeouts[8];        /* "short" or "shipped" */
    int64_t max_lost;        /* W1: how many confirmed writes may be lost */
    /* Not in the trace; "" and 0 mean the system's own. */
    char state[PROGRAM_BYTES], client[PROGRAM_BYTES]; /* for a shell */
    int64_t failover_us;                              /* P */
};

/* A trace made from log files; otherwise all zero. */
struct logs_header {
    char system[NAME_BYTES];          /* "etcd" */
    char term[EVENT_WORD_BYTES];      /* its word for a term */
    char name[NODES_MAX][NAME_BYTES]; /* of each member, safe to print */
    struct node_set unlogged;         /* members known only from the logs of others */
    uint8_t clock;                    /* all times are on this member's clock */
    int64_t ahead_us[NODES_MAX];      /* how far each clock is ahead of it at the end */
    int64_t within_us[NODES_MAX];     /* give or take; TIME_NEVER: at least, or unknown */
    bool majority;                    /* a leader needs a majority to act */
    bool zoned, dated;                /* the time stamps have a zone; a year */
    int64_t zone_us;                  /* east of UTC */
    int64_t began_us;                 /* time 0, since 1970 in UTC (assumed, without a zone) */
    int64_t last_us;                  /* when the last line was written */
    int64_t incident_us;              /* when the first thing went wrong, or TIME_NEVER */
};

struct trace_header {
    char program[NAME_BYTES];  /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES]; /* its name, or "" */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* the nodes in ring order */
    struct elect_config elect;
    struct programs programs;
    int64_t max_outage_us;          /* O1; 0: not judged */
    char log_folder[PROGRAM_BYTES]; /* keeps a real system's logs; absolute or ""; not in the trace
                                     */
    struct logs_header logs;
};

/* What the programs call a node: "A", or "n0". */
struct short_text header_name(const struct trace_header *self, uint8_t node);
/* "Redis 7.0.15, short time-outs"; nothing for the user's own service. */
void header_add_system(const struct trace_header *self, struct text *out);

struct trace_verdict {
    int exit;
    uint64_t events;
    uint64_t violations; /* unexpected ones */
    uint64_t expectations_met, expectations_failed;
    uint64_t elections;
    uint64_t messages[MESSAGE_COUNT]; /* sent, by kind */
    int type_count;
    struct message_type {
        char word[EVENT_WORD_BYTES];
        uint64_t count;
    } type[TYPES_MAX]; /* the same for programs; the last entry, "...", counts all further types */
};

/* Each writes a line without its newline, at most TRACE_LINE_BYTES long. */
void write_header_line(const struct trace_header *header, struct text *out);
void write_event_line(const struct event *event, const struct trace_header *header,
                      struct text *out);
void write_verdict_line(const struct trace_verdict *verdict, const struct trace_header *header,
                        struct text *out);

struct trace_line {
    enum trace_line_kind { LINE_HEADER, LINE_EVENT, LINE_VERDICT } kind;
    struct trace_header header;
    struct event event;
    struct trace_verdict verdict;
};

/* Reads a line without its newline; `elect` is that of the trace's header.  Unknown fields are
 * ignored.  On ERR_TRACE, `info` names the field and what was expected, and *column is where the
 * JSON is broken, or 1. */
enum err read_trace_line(const char *line, size_t length, const struct elect_config *elect,
                         struct trace_line *out, int *column, struct err_info *info);

/* The JSON name of field i of a kind of event, after t_us, seq and event; NULL after the last. */
const char *event_field_name(enum event_kind kind, int i);
/* The JSON name of the first field in which two events differ, or NULL.  `seq` and the text of a
 * command are not compared. */
const char *event_difference(const struct event *a, const struct event *b, bool programs);

/* ==== Traces made from log files (assets/manual/logs.md): only EVENT_LOG and violations */

/* Where an event is shown.  Each level includes those before it. */
enum logged_weight {
    WEIGHT_NONE,   /* nowhere: it only changes the state */
    WEIGHT_DETAIL, /* in lists */
    WEIGHT_STORY,  /* in the story of an incident */
    WEIGHT_MARK,   /* on the timeline */
};

/* symbol, JSON name, sign, weight, sentence, short sentence ("": the same).  In a sentence @ is the
 * member, $ the other member, # the message, % the duration and * ", term 3"; a part in [] needs
 * another member. */
#define LOGGED_KINDS(X)                                                                            \
    X(BEGIN, "begin", "·", DETAIL, "the logs begin", "")                                           \
    X(END, "end", "·", DETAIL, "the logs end", "")                                                 \
    X(WRITES, "writes", "·", NONE, "@ writes to its log", "")                                      \
    X(WATCHES, "watches", "○", NONE, "@ only watches the others", "")                              \
    X(LOG_ENDS, "log-ends", "?", DETAIL, "no log mentions @ from here on", "")                     \
    X(STARTS, "starts", "●", MARK, "@ starts", "")                                                 \
    X(STOPPING, "stopping", "·", STORY, "@ is asked to stop", "")                                  \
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
    X(REPLACED, "replaced", "☆", MARK, "@ probably no longer leads[: $ does]", "@ probably out")   \
    X(VANISHES, "vanishes", "?", MARK, "no log says what became of @", "no more of @")             \
    X(BACK, "back", "●", STORY, "@ appears again", "@ is back")                                    \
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
#define X(symbol, ...) LOGGED_##symbol,
    LOGGED_KINDS(X)
#undef X
    LOGGED_COUNT
};

extern const struct logged_info {
    const char *name, *sign;
    enum logged_weight weight;
    const char *sentence, *brief;
} logged_info[LOGGED_COUNT];

/* symbol, JSON name, word on a panel (with ? if it is inferred), sign */
#define MEMBER_STATUSES(X)                                                                         \
    X(UNKNOWN, "unknown", "unknown", "?")                                                          \
    X(WATCHER, "watcher", "watcher", "○")                                                          \
    X(STARTED, "started", "started", "○") /* and has logged no role since */                       \
    X(FOLLOWER, "follower", "follower", "●")                                                       \
    X(CANDIDATE, "candidate", "candidate", "◆")                                                    \
    X(ELECTED, "elected", "new leader", "☆") /* but cannot act yet */                              \
    X(LEADER, "leader", "leader", "★")                                                             \
    X(HEARSAY, "hearsay", "leader?", "★")        /* only others say so */                          \
    X(POWERLESS, "powerless", "ex-leader?", "☆") /* says that it leads, but can no longer act */   \
    X(STOPPED, "stopped", "stopped", "✖")                                                          \
    X(PAUSED, "paused", "paused", "‖")                                                             \
    X(DEAD, "dead", "dead?", "✖")                                                                  \
    X(FROZEN, "frozen", "frozen?", "‖")                                                            \
    X(SILENT, "silent", "gone?", "?")

enum member_status {
#define X(symbol, ...) MEMBER_##symbol,
    MEMBER_STATUSES(X)
#undef X
    MEMBER_COUNT
};

extern const struct member_status_info {
    const char *name, *word, *sign;
    bool inferred;
} member_status_info[MEMBER_COUNT];

struct duration_range {
    int64_t least_us, most_us; /* most_us TIME_NEVER: beyond an end of the logs */
    bool assumed;              /* it holds only if the clocks agree */
};

/* Part of struct state. */
struct logs_state {
    struct logged_member {
        enum member_status status, was; /* was: the last status that was not UNKNOWN */
        bool cut_off;                   /* probably */
        bool term_logged; /* it has logged its term since its role or its leader changed */
        int64_t since_us; /* of its status */
        int64_t heard_us; /* its last sign of life in any log, or TIME_PAST */
    } member[NODES_MAX];
    int64_t outage_us;             /* when the current outage began, or TIME_NEVER */
    struct duration_range outage;  /* how long it lasts in all */
    struct duration_range longest; /* of the outages begun so far; most_us 0: none */
    uint32_t term;                 /* of the latest leader, or TERM_NONE */
    bool accounted;                /* there was a leader, and the logs show what became of it */
    struct node_set two_act;       /* two members that provably can both act */
};

/* The members that claim to lead or are said to, whether or not they can act. */
struct node_set logs_claimants(const struct logs_state *self);
/* The members that can act as the leader. */
struct node_set logs_actors(const struct logs_state *self);
/* Fills in the parts of a header that logs do not have.  Requires members >= 1. */
void header_of_logs(struct trace_header *self, uint8_t members);

/* The members' names, safe to print. */
struct names {
    char of[NODES_MAX][NAME_BYTES];
};
enum { NAME_COLS_MIN = 3 };
/* Shortens them to `cols` columns and keeps them distinct.  What they share is dropped first. */
void names_fit(struct names *out, const struct trace_header *header, int cols);
int names_cols(const struct names *self); /* of the longest */
void names_add(struct text *out, const struct names *self, struct node_set set); /* "a, b and c" */

/* These take any event of such a trace; a violation has WEIGHT_MARK. */
enum logged_weight logged_weight(const struct event *event);
const char *logged_sign(const struct event *event);
void logged_say(const struct trace_header *header, const struct names *names,
                const struct event *event, bool brief, struct text *out);
/* Its time with the digits that are known, after a space, or after ~ if it is uncertain. */
void logged_add_time(const struct logs_header *logs, const struct event *event, struct text *out);
enum { LOGGED_TIME_COLS = 13 };
/* "between 22:02:25.1 and 22:02:27.0"; nothing if its time is known to the millisecond. */
void logged_add_span(const struct logs_header *logs, const struct event *event, struct text *out);
static inline struct duration_range logged_duration(const struct event *event) {
    return (struct duration_range){ event->least_us, event->most_us, event->logged.assumed };
}

/* "5.4 to 7.3 s", "up to 40 ms", "at least 3 min 38 s": never more exact than it is known. */
void duration_range_say(struct duration_range range, struct text *out);
int64_t duration_grain_us(int64_t us); /* what a duration of that size is rounded to */

/* Times of the trace as the logs write them. */
int64_t logs_local_us(const struct logs_header *logs, int64_t t_us); /* for calendar_*() */
void logs_add_date(const struct logs_header *logs, int64_t t_us, struct text *out);
void logs_add_time(const struct logs_header *logs, int64_t t_us, int digits, struct text *out);
void logs_add_zone(const struct logs_header *logs, struct text *out);
void logs_add_moment(const struct logs_header *logs, int64_t t_us,
                     struct text *out); /* all three */
bool logs_same_day(const struct logs_header *logs, int64_t one_us, int64_t other_us);
/* Reads "22:03", "22:03:11.5" or "2026-12-23T22:03:11".  Without a date it is the first such time
 * in the logs, or else the nearest, so *out_us can be negative. */
bool logs_parse_time(const struct logs_header *logs, const char *string, int64_t *out_us);

/* ==== The writes of a real system's clients: what an outage costs them */

#define WRITES_GAP_US (500 * US_PER_MS)  /* a shorter time between two writes is not a pause */
#define WRITES_LAG_US (1500 * US_PER_MS) /* a confirmed write has its event by then */
enum { WRITE_SPANS_MAX = 96 };           /* of older spans only the cost is kept */

/* A node confirmed writes without a pause; or (`gone`) those it confirmed then are lost. */
struct write_span {
    int64_t from_us, until_us;
    uint8_t node;
    bool by_leader; /* clients name it as the leader; otherwise it is just the client's node */
    bool gone;
};

struct write_cost {
    int64_t pause_us, pause_from_us; /* the longest time without a durable write */
    int64_t paused_us;               /* all such times together */
    int64_t two_us;                  /* how long two leaders confirmed writes */
    int64_t until_us;                /* counted up to here */
    int64_t kept_us;                 /* the last durable write before that */
};

/* Part of struct state. */
struct writes {
    int64_t ready_us;   /* costs count from then; 0 for other nodes; TIME_NEVER: still starting */
    int64_t last_us;    /* the last confirmation */
    int64_t checked_us; /* everything confirmed until then was read back, or TIME_PAST */
    int64_t asked_us;   /* the last `read` command, or TIME_NEVER */
    uint64_t confirmed, gone;
    struct node_writes {
        uint64_t confirmed, gone;
        struct write_span lost; /* from its first lost write to its last */
    } node[NODES_MAX];
    struct write_cost past; /* of the spans that are no longer kept */
    int span_count;
    struct write_span span[WRITE_SPANS_MAX];
};

static inline bool writes_ready(const struct writes *self) {
    return self->ready_us != TIME_NEVER;
}
/* Was there a `read` command, and has the last one been answered? */
static inline bool writes_read_back(const struct writes *self) {
    return self->checked_us >= self->asked_us;
}
/* For how long no write has been confirmed; 0 while they are, and during the start. */
int64_t writes_stopped_us(const struct writes *self, int64_t now_us);
/* What became of the writes that a node confirmed in [from, until); GONE if any is lost. */
enum write_fate { WRITES_NONE, WRITES_KEPT, WRITES_GONE };
enum write_fate writes_fate(const struct writes *self, uint8_t node, int64_t from_us,
                            int64_t until_us);
/* Requires until_us <= now.  If from_us is before past.until_us, the sums cover the whole run. */
struct write_cost writes_cost(const struct writes *self, int64_t from_us, int64_t until_us);
/* "6,665 confirmed, 1,616 of them gone, written to A from 16.0 s to 51.2 s" */
void writes_say(const struct writes *self, struct text *out);
struct short_text short_count(uint64_t count); /* "6,665" */
struct short_text short_seconds(int64_t us);   /* "16.0 s": clients measure no finer */

/* ==== The state of the ring: who runs, who leads, who follows whom, which links work.
 *
 * The monitor of a run keeps one; looking back folds another.  What changes with time alone (a
 * lease runs out) is not stored, so such questions take the time.  Copy it with `=`.  A program
 * that leads without reporting a lease holds one until it reports otherwise.
 */

enum node_status {
    STATUS_DOWN,    /* killed, or not started yet */
    STATUS_STALLED, /* whatever its role */
    STATUS_LEADER,
    STATUS_LAPSED,   /* its role is leader, but its lease is over */
    STATUS_ELECTED,  /* it asks for votes, or its lease comes with the next event */
    STATUS_STANDING, /* a follower whose candidacy is under way */
    STATUS_FOLLOWER,
    STATUS_COUNT
};
const char *status_word(enum node_status status); /* at most 8 letters */

/* A time that has not happened is TIME_PAST, a missing node NODE_NONE. */
struct state_node {
    bool live;    /* started and not killed since */
    bool started; /* ever */
    bool stalled; /* frozen, hung or both */
    bool frozen;  /* by `stall` */
    bool hung;    /* its `store` waits for a disk that hangs */
    bool led;     /* it has had a lease since it last lost its role */
    bool silent;  /* a program that never reports a leader */
    enum role role;
    uint32_t term;   /* a program that has reported none: TERM_NONE */
    uint8_t voted;   /* in `term` */
    uint8_t follows; /* the leader it last acknowledged; see state_acknowledged() */
    uint32_t follows_term;
    int64_t promise_us;         /* until then it votes only for `voted` */
    int64_t released_us;        /* when a RELEASE ended that promise early */
    int64_t beat_us;            /* the last heartbeat it got, or sent as the leader */
    int64_t lease_us;           /* the end of its lease */
    int64_t leased_us;          /* when that was granted or renewed */
    uint32_t lease_term;        /* its fencing token */
    struct node_set signatures; /* of that lease */
    int64_t stood_us;           /* when its current candidacy began */
    struct node_set asked;      /* who may still answer it; itself for a token round the ring */
    struct node_set answers;    /* who has signed its last direct token, itself included */
    uint8_t heard;              /* a program: the sender of the last message it got */
    int64_t tried_us;   /* when it last stood or gave way, since it last voted for another */
    bool gave_up;       /* it stepped down: tried_us makes it wait out its own promise */
    bool resigned;      /* and has not stood or voted since: it gives way to every node */
    int64_t left_us;    /* when its last LEADER token left home */
    int64_t changed_us; /* its last start, stop, stall, wake or change of role */
    int64_t drifted_us; /* the last change of its clock's rate */
    uint64_t accepted, refused; /* writes */
};

/* A message on its way. */
struct state_flight {
    uint64_t id;
    uint64_t number; /* of its SEND among all events, from 0 */
    uint8_t from, to, origin;
    enum message_kind message;
    bool routine, direct;
    uint32_t term;
    struct node_set signatures;
    int64_t sent_us, due_us;
    int64_t left_us;             /* LEADER: when it left home */
    char word[EVENT_WORD_BYTES]; /* a program's type of message, or "" */
};
/* The message of a SEND that has this number in its run; without due_us. */
struct state_flight flight_of(const struct event *event, uint64_t number);

enum outage_cause {
    OUTAGE_START,
    OUTAGE_STOP,
    OUTAGE_STALL,
    OUTAGE_DISK,
    OUTAGE_ROLE,
    OUTAGE_LEASE,
    OUTAGE_WRITES
};

/* A time in which no leader could act. */
struct outage {
    int64_t from_us, length_us;
    enum outage_cause cause;
    uint8_t node; /* to which it happened; not for START and WRITES */
};
void outage_say(const struct outage *self,
                struct text *out); /* " from 2.010 s on: A was stalled" */

/* A leader can act while its lease runs and it is awake. */
struct availability {
    int64_t leaderless_us;       /* in all, how long none could; includes the first election */
    int64_t split_us;            /* in all, how long two or more could */
    struct outage longest, last; /* length 0: there was none */
    struct node_set leaders;     /* those that can act now */
    int64_t since_us;            /* when that set last changed */
    int64_t until_us;            /* when the first of their leases ends, or TIME_NEVER */
    enum outage_cause cause;     /* of that change */
    uint8_t node;                /* whose event it was */
    /* The same for leaders that can also commit (state_can_commit()), to compare elections by. */
    int64_t unable_us, harm_us; /* none could; two or more could (with real clients: did) */
    struct node_set able;
    bool serves;     /* one of them reaches the nodes that confirm a write or renew its lease */
    int64_t able_us; /* counted up to here */
};

enum {
    STATE_FLIGHTS_MAX = 256, /* beyond that, the oldest are forgotten */
#define X(symbol, word, shape, ...) +((shape) == SHAPE_DURATION || (shape) == SHAPE_PERCENT)
    STATE_LINK_FAULTS = COMMANDS(X)
#undef X
};

struct state {
    struct elect_config elect;
    uint64_t events;                  /* folded so far */
    int64_t now_us;                   /* of the last event */
    struct availability availability; /* summed up to its since_us; see state_availability() */
    struct state_node node[NODES_MAX];
    struct cuts cuts;
    int64_t delay_us[NODES_MAX][NODES_MAX]; /* [from][to], set by `delay` */
    int64_t other_faults[STATE_LINK_FAULTS - 1][NODES_MAX][NODES_MAX]; /* by `loss` and its like */
    uint32_t link_faults; /* bit i: enum command_kind i has left a fault on some link */
    int32_t drift_ppm[NODES_MAX];
    struct node_set hung_disks;                /* a kill does not free a disk */
    struct node_set members, joining, leaving; /* the active list */
    uint32_t version;
    bool minority_elects; /* a program has won an election on a side without a majority */
    uint64_t elections;
    int64_t disturbed_us;            /* the last command, start, or loss of a leader */
    uint64_t accepted, refused;      /* writes at the shared resource */
    uint32_t fence;                  /* the highest fencing token accepted */
    uint64_t broken[PROPERTY_COUNT]; /* violations, including expected ones */
    struct writes writes;
    struct logs_state logs;
    /* For a state that only judges read.  It then has no flights, nor what messages tell of a
     * node: asked, answers, heard, beat_us, left_us, stood_us, tried_us and gave_up. */
    bool skips_messages;
    int flight_count;
    struct state_flight flight[STATE_FLIGHTS_MAX];
};

void state_init(struct state *self, const struct elect_config *elect);
/* The next event of the trace.  Nonsense from a foreign trace does no harm. */
void state_event(struct state *self, const struct event *event);

/* NULL: no message with this id is on its way. */
const struct state_flight *state_flight(const struct state *self, uint64_t id);

/* ---- one node ---- */

enum node_status state_status(const struct state *self, uint8_t node, int64_t now_us);
/* It is alive (stalled or not), its role is leader and its lease runs. */
static inline bool state_leads(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    return n->live && n->role == ROLE_LEADER && now_us < n->lease_us;
}
/* Its role is leader, and its lease comes with the next event. */
bool state_lease_pending(const struct state *self, uint8_t node);
/* Itself if it leads, or the leader it follows while its promise runs, or NODE_NONE. */
uint8_t state_acknowledged(const struct state *self, uint8_t node, int64_t now_us);
/* The awake nodes that a leader reaches directly and that know no later term, itself included. */
struct node_set state_backers(const struct state *self, uint8_t leader);
/* A program with a term of its own and no lease is assumed to need a majority of backers, as in
 * Raft, unless a minority has ever elected one.  Every other leader can commit on its own. */
bool state_can_commit(const struct state *self, uint8_t leader);
/* Has the ring failed it, so that it will ask the others directly when it stands? */
bool state_stands_directly(const struct state *self, uint8_t node);
/* When a follower will stand if nothing happens (rule 1); TIME_NEVER for programs. */
int64_t state_stands_us(const struct state *self, uint8_t node);
/* The nodes that have voted for it in its term, itself included. */
struct node_set state_signers(const struct state *self, uint8_t node);
/* The answers that this direct answer will be added to; empty if it counts on its own. */
struct node_set state_answers(const struct state *self, const struct state_flight *flight);

/* ---- all nodes ---- */

struct node_set state_live(const struct state *self);
struct node_set state_awake(const struct state *self);     /* live and not stalled */
struct node_set state_claimants(const struct state *self); /* live with the role leader */
struct node_set state_leaders(const struct state *self, int64_t now_us);
struct node_set state_lapsed(const struct state *self, int64_t now_us); /* their lease is over */
/* Awake programs that never report a leader, and neither lead nor are candidates. */
struct node_set state_silent(const struct state *self, int64_t now_us);
/* What `leader` means in a statement: the highest term, then the first name; or NODE_NONE. */
uint8_t state_leader(const struct state *self, int64_t now_us);
/* The leader that all awake nodes of the set acknowledge; NODE_NONE if there is none, or none is
 * awake.  Silent programs are taken to agree from state_announced_us() on. */
uint8_t state_agreed(const struct state *self, struct node_set among, int64_t now_us);
/* By then every node that can hear of this leader has. */
int64_t state_announced_us(const struct state *self, uint8_t leader);
/* Summed up to now_us, which must not be before the last event. */
struct availability state_availability(const struct state *self, int64_t now_us);
/* The longest time since from_us in which the clients of a real system could not write. */
struct outage state_write_outage(const struct state *self, int64_t from_us, int64_t now_us);
/* The next instant at which time alone changes an answer, or TIME_NEVER. */
int64_t state_next_change(const struct state *self, int64_t now_us);
/* Is the command's effect already in place?  False if the state cannot show it. */
bool state_reflects(const struct state *self, const struct command *command);

/* ---- quorums and links ---- */

struct node_set state_voters(const struct state *self); /* the active list, or all */
uint8_t state_votes(const struct state *self, struct node_set signatures); /* those that count */
uint8_t state_quorum_size(const struct state *self);
bool state_is_quorum(const struct state *self, struct node_set signatures);
static inline bool state_reaches(const struct state *self, uint8_t from, uint8_t to) {
    return cuts_reach(&self->cuts, from, to);
}
/* The node and the awake nodes connected to it by a path of links that work both ways. */
struct node_set state_component(const struct state *self, uint8_t node);
struct node_set state_connected(const struct state *self); /* the largest one that is awake */
bool state_reaches_quorum(const struct state *self, uint8_t node); /* is its component a quorum? */
/* Do all links within some quorum work, so that it owes a leader however the rest is cut? */
bool state_has_connected_quorum(const struct state *self);
