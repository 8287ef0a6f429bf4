/* Commands: scenario statements in which selectors such as `leader` are resolved to nodes.
 *
 * To add a fault, add a row to COMMANDS, and implement it in network_command() in network/network.c
 * or, if it cuts links, in severed_after() in trace/cuts.c.  The parser, help, completion, traces
 * and engines are all driven by the row.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/base/topic.h"
#include "core/trace/subject.h"

/* The argument syntax of a command.  WHO is a list of node names and selectors. */
enum command_shape {
    SHAPE_NODES,    /* WHO… */
    SHAPE_GROUPS,   /* G | G [| G…] */
    SHAPE_HEAL,     /* nothing, or as SHAPE_CUT */
    SHAPE_CUT,      /* WHO WHO, or WHO > WHO */
    SHAPE_PAIR,     /* WHO WHO */
    SHAPE_DURATION, /* DUR [WHO > WHO] */
    SHAPE_PERCENT,  /* PERCENT [WHO > WHO] */
    SHAPE_DRIFT,    /* WHO N% */
    SHAPE_CLOCK,    /* WHO… +DUR, -DUR or resync */
    SHAPE_DISK,     /* WHO… slow DUR, fails, full, hangs or works */
    SHAPE_MESSAGE,  /* WHO… {…} */
    SHAPE_PLAIN,    /* nothing */
    SHAPE_TEXT,     /* the rest of the line */
    SHAPE_CUSTOM,   /* defined by command_info.read and .print */
};

enum command_trait {
    CUTS_LINKS = 1 << 0,      /* until `heal` */
    IS_PASSIVE = 1 << 1,      /* does not affect nodes or links */
    IS_UNLISTED = 1 << 2,     /* omitted from error messages and completions */
    HAS_TARGET = 1 << 3,      /* command.target is at most one node */
    HAS_PEERS = 1 << 4,       /* command.target is any number of nodes */
    ENDS_FAULT = 1 << 5,      /* always ends a fault */
    NEEDS_LIVE_NODE = 1 << 6, /* has no effect on a node that is down */
    IS_IMPLICIT = 1 << 7,     /* issued automatically; reports and saved scenarios omit it */
    /* After `kill leader`, `leader` means the node that is down; see scenario/anchor.h. */
    FOLLOWS_STOP = 1 << 8,
};

/* Columns: symbol, listing, keyword, shape, traits, syntax, help. */
#define COMMANDS(X)                                                                                \
    X(KILL, COMMON(FAULTS), "kill", SHAPE_NODES, NEEDS_LIVE_NODE, "kill WHO...",                   \
      "the node stops immediately, as in a power loss")                                            \
    X(CRASH, COMMON(FAULTS), "crash", SHAPE_NODES, NEEDS_LIVE_NODE, "crash WHO...",                \
      "like `kill`, but a real system's processes get SIGKILL, so their connections are closed")   \
    X(WIPE, TOPIC(FAULTS), "wipe", SHAPE_NODES, FOLLOWS_STOP, "wipe WHO...",                       \
      "the node's disk is empty at its next start; a running node continues until it is stopped")  \
    X(REVIVE, COMMON(FAULTS), "revive", SHAPE_NODES, ENDS_FAULT, "revive WHO...",                  \
      "the node restarts with its stored state, unless that was wiped")                            \
    X(PAUSE, COMMON(FAULTS), "pause", SHAPE_NODES, NEEDS_LIVE_NODE, "pause WHO...",                \
      "the node does nothing until it resumes")                                                    \
    X(RESUME, COMMON(FAULTS), "resume", SHAPE_NODES, ENDS_FAULT, "resume WHO...",                  \
      "a paused node continues")                                                                   \
    X(RESIGN, COMMON(FAULTS), "resign", SHAPE_NODES, HAS_TARGET | NEEDS_LIVE_NODE,                 \
      "resign WHO... [to WHO]",                                                                    \
      "the leader steps down; a program is asked to, and a real system does a switchover")         \
    X(TELL, TOPIC(NODES), "tell", SHAPE_MESSAGE, NEEDS_LIVE_NODE, "tell WHO... {\"type\": ...}",   \
      "send a program a message from ringleader; the program decides how to handle it")            \
    X(PARTITION, COMMON(FAULTS), "partition", SHAPE_GROUPS, CUTS_LINKS,                            \
      "partition WHO... | WHO... [| ...]",                                                         \
      "only nodes in the same group reach each other; nodes not named form one more group")        \
    X(ISOLATE, COMMON(FAULTS), "isolate", SHAPE_NODES, CUTS_LINKS, "isolate WHO...",               \
      "the node is partitioned from all others")                                                   \
    X(UNPLUG, TOPIC(FAULTS), "unplug", SHAPE_NODES, CUTS_LINKS, "unplug WHO...",                   \
      "a real system's network interface loses its carrier; other nodes are just isolated")        \
    X(PLUG, TOPIC(FAULTS), "plug", SHAPE_NODES, ENDS_FAULT, "plug WHO...",                         \
      "ends `unplug`; partitions and cuts remain")                                                 \
    X(HEAL, COMMON(FAULTS), "heal", SHAPE_HEAL, ENDS_FAULT, "heal [WHO [>] WHO]",                  \
      "all links work again, or those between two nodes")                                          \
    X(CUT, TOPIC(FAULTS), "cut", SHAPE_CUT, CUTS_LINKS, "cut WHO WHO | cut WHO > WHO",             \
      "one link fails, in both directions or in one")                                              \
    X(HOLD, TOPIC(NODES), "hold", SHAPE_CUT, CUTS_LINKS, "hold WHO WHO | hold WHO > WHO",          \
      "a link between programs queues its messages, including those in flight, and delivers them " \
      "when it is healed; a link that is already cut or held is unchanged")                        \
    X(DELAY, COMMON(FAULTS), "delay", SHAPE_DURATION, 0, "delay DUR [WHO > WHO]",                  \
      "each message is delayed by DUR")                                                            \
    X(LOSS, COMMON(FAULTS), "loss", SHAPE_PERCENT, 0, "loss PERCENT [WHO > WHO]",                  \
      "this percentage of messages is lost")                                                       \
    X(DUPLICATE, TOPIC(FAULTS), "duplicate", SHAPE_PERCENT, 0, "duplicate PERCENT [WHO > WHO]",    \
      "this percentage of messages arrives twice")                                                 \
    X(REORDER, TOPIC(FAULTS), "reorder", SHAPE_PERCENT, 0, "reorder PERCENT [WHO > WHO]",          \
      "this percentage of messages is delayed, so that later ones overtake them")                  \
    X(DRIFT, TOPIC(FAULTS), "drift", SHAPE_DRIFT, 0, "drift WHO N%",                               \
      "the node's clock runs N% too fast (negative: too slow)")                                    \
    X(CLOCK, TOPIC(FAULTS), "clock", SHAPE_CLOCK, 0, "clock WHO... +DUR|-DUR|resync",              \
      "the node's wall clock is stepped by DUR (+90s, -1h, +2d), or reset to the true time")       \
    X(DISK, TOPIC(FAULTS), "disk", SHAPE_DISK, 0, "disk WHO... slow DUR|fails|full|hangs|works",   \
      "a node's disk is slow (each `store` of a program takes DUR), fails, is full (with full "    \
      "\"TEXT\", only for paths that contain TEXT), hangs, or works again")                        \
    X(SHUTDOWN, TOPIC(SYSTEMS), "shutdown", SHAPE_NODES, NEEDS_LIVE_NODE, "shutdown WHO...",       \
      "graceful shutdown of a node of a real system, with SIGTERM")                                \
    X(BACKUP, TOPIC(SYSTEMS), "backup", SHAPE_NODES, 0, "backup WHO...",                           \
      "copies the disks of a real system's nodes during a brief pause, like a volume snapshot")    \
    X(RESTORE, TOPIC(SYSTEMS), "restore", SHAPE_NODES, FOLLOWS_STOP, "restore WHO...",             \
      "like `wipe`, but the node's next start finds the disk of its latest `backup`")              \
    X(NOTE, TOPIC(GENERAL), "note", SHAPE_TEXT, IS_PASSIVE, "note TEXT", "add a note to the trace")

enum command_kind {
#define X(symbol, ...) COMMAND_##symbol,
    COMMANDS(X)
#undef X
    COMMAND_CUSTOM, /* subject-defined; see command.custom_info */
    COMMAND_COUNT
};

struct command;
struct unresolved_args;

extern const struct command_info {
    const char *keyword, *syntax, *help;
    enum command_shape shape;
    unsigned traits;
    struct listing listing;

    /* SHAPE_CUSTOM only: read and print the arguments. */
    bool (*read)(struct reader *in, struct command *out, struct unresolved_args *unresolved);
    void (*print)(const struct command *command, const struct unresolved_args *unresolved,
                  struct text *out);

    /* Subject-defined commands only; both may be NULL. */
    const char *unsupported_text; /* error message when used with another subject */
    /* Returns true if the command continues the repair of a preceding `revive`; see
     * scenario/anchor.h. */
    bool (*completes_revive)(const struct command *command);
} command_info[COMMAND_CUSTOM];

/* The meaning of a `note` command, whose text is never parsed.  Scenarios can only add
 * NOTE_PLAIN. */
enum note_kind {
    NOTE_PLAIN,
    NOTE_WARNING,   /* the last warning is repeated with the verdict */
    NOTE_GAVE_UP,   /* the run timed out waiting for its nodes; the text is the verdict's reason */
    NOTE_SEPARATED, /* after NOTE_GAVE_UP, the run cuts the links between its leaders */
    NOTE_TIME,      /* wall clock time, for aligning node logs with the trace */
    NOTE_UNDECIDED, /* a check was inconclusive, and the run continues */
    NOTE_KIND_COUNT
};
extern const struct note_info {
    const char *name;  /* in a trace */
    const char *label; /* displayed before the text */
} note_info[NOTE_KIND_COUNT];

enum { NOTE_BYTES = 176, DRIFT_STATEMENT_PPM_MAX = 900000 };
/* A quoted search string in a command.  It must fit into an event even if quoting doubles its
 * length. */
enum { SEARCH_TEXT_BYTES = 80 };
#define CLOCK_OFFSET_MAX_US (20000 * US_PER_DAY) /* no clock goes back before 1970 */

/* Member comments name the kinds or shapes that use the member. */
struct command {
    enum command_kind kind;
    struct node_set nodes;  /* all shapes that start with WHO… */
    struct node_set target; /* see HAS_TARGET and HAS_PEERS */
    union {
        bool is_target_first; /* written as "C on A" */
        bool before_write;    /* PAUSE: between the next check of the lease and the write */
        bool mid_response;    /* KILL: between two lines of a program's next response */
    };
    /* If command_affects_links(): the ends of the link, or NODE_NONE for all links. */
    uint8_t from, to;
    bool one_way;        /* CUT, HOLD, HEAL: the reverse direction is unaffected */
    bool fails, hangs;   /* DISK */
    bool is_full;        /* DISK with `fails`: only writes that need space fail */
    uint8_t note_kind;   /* NOTE: enum note_kind */
    int64_t delay_us;    /* SHAPE_DURATION, and a slow DISK */
    uint32_t ppm;        /* SHAPE_PERCENT: 0..1,000,000 */
    int32_t drift_ppm;   /* DRIFT */
    int64_t step_us;     /* CLOCK: signed step; 0 means `resync` */
    uint8_t group_count; /* PARTITION: the groups as named, 1..NODES_MAX */
    struct node_set group[NODES_MAX];
    union {
        char note[NOTE_BYTES];          /* NOTE: its text */
        char body[NOTE_BYTES];          /* TELL: the message, a JSON object */
        char volume[SEARCH_TEXT_BYTES]; /* DISK with `is_full`: a path substring, or "" for all */
        struct {
            const struct command_info *custom_info; /* CUSTOM: its row in the subject's table */
            PRIVATE_STORAGE(160);
        };
    };
};

/* Returns a command that targets `nodes`.  A link command targets all links. */
static inline struct command command_for(enum command_kind kind, struct node_set nodes) {
    return (struct command){ .kind = kind, .nodes = nodes, .from = NODE_NONE, .to = NODE_NONE };
}
/* Returns true for `pause before-write` and `kill mid-answer`, which take effect later. */
static inline bool command_is_deferred(const struct command *command) {
    return (command->kind == COMMAND_PAUSE && command->before_write) ||
           (command->kind == COMMAND_KILL && command->mid_response);
}
static inline const struct command_info *command_info_of(const struct command *command) {
    return command->kind == COMMAND_CUSTOM ? command->custom_info : &command_info[command->kind];
}
static inline bool command_has_trait(const struct command *command, enum command_trait trait) {
    return (command_info_of(command)->traits & trait) != 0;
}
static inline const char *command_keyword(const struct command *command) {
    return command_info_of(command)->keyword;
}
/* Returns true if the command stops its nodes abruptly. */
static inline bool command_kills(enum command_kind kind) {
    return kind == COMMAND_KILL || kind == COMMAND_CRASH;
}
/* Returns true if the command gives its nodes another disk for their next start. */
static inline bool command_replaces_disk(enum command_kind kind) {
    return kind == COMMAND_WIPE || kind == COMMAND_RESTORE;
}
/* Returns true if the command changes which links are cut; see trace/cuts.h. */
static inline bool command_changes_cuts(const struct command *command) {
    return command_has_trait(command, CUTS_LINKS) || command->kind == COMMAND_HEAL ||
           command->kind == COMMAND_PLUG;
}
/* Returns true for a `disk ... full` that is limited to some paths. */
static inline bool command_fills_volume(const struct command *command) {
    return command->kind == COMMAND_DISK && command->is_full && command->volume[0] != '\0';
}
/* Returns true for `heal` without arguments, which also ends `unplug` and clears
 * state.obstructed. */
static inline bool command_heals_all(const struct command *command) {
    return command->kind == COMMAND_HEAL && command->from == NODE_NONE;
}
static inline bool command_disturbs(const struct command *command) {
    return !command_has_trait(command, IS_PASSIVE);
}
/* Returns true if the command ends a fault, as `heal` and `delay 0` do. */
bool command_is_repair(const struct command *command);
static inline bool command_is_fault(const struct command *command) {
    return command_disturbs(command) && !command_is_repair(command);
}
/* Returns true if the command uses `from` and `to`. */
bool command_affects_links(const struct command *command);
/* Returns true if a link command affects both directions. */
bool command_is_two_way(const struct command *command);
/* Returns the command with this keyword, or NULL. */
const struct command_info *command_by_keyword(const char *word);
/* Returns the magnitude of a link fault, drift or clock step, in microseconds or ppm. */
int64_t command_amount(const struct command *command);
/* Returns a wall clock's offset after a `clock` command.  Steps accumulate, up to
 * CLOCK_OFFSET_MAX_US in either direction. */
int64_t command_clock_offset_us(const struct command *command, int64_t offset_us);
/* Writes a warning and returns true if the command is a `drift` beyond bound_ppm. */
bool command_warn_on_drift(const struct command *command, uint32_t bound_ppm, struct text *out);
/* Appends an error and returns true if the command restores a node that is not in `backed_up`. */
bool command_lacks_backup(const struct command *command, struct node_set backed_up,
                          struct text *out);

/* Selectors: keywords that stand for nodes.  Columns: symbol, keyword, help. */
#define SELECTORS(X)                                                                               \
    X(LEADER, COMMON(SELECTORS), "leader", "the current leader")                                   \
    X(FOLLOWER, COMMON(SELECTORS), "follower",                                                     \
      "the first node after the leader that is running and can reach it")                          \
    X(NEXT, TOPIC(SELECTORS), "next", "the node after the leader")                                 \
    X(OTHERS, COMMON(SELECTORS), "others", "all but the leader")                                   \
    X(OLD_LEADER, TOPIC(SELECTORS), "old-leader",                                                  \
      "the node that `others` excludes: the leader at the last fault that targeted a leader")      \
    X(MINORITY, TOPIC(SELECTORS), "minority",                                                      \
      "the leader and the nodes after it, as many as possible while fewer than half")              \
    X(MAJORITY, TOPIC(SELECTORS), "majority", "the rest")                                          \
    X(STORE, TOPIC(LOCKS), "store", "the nodes of the store; `others` and the like exclude them")  \
    X(STORE_LEADER, TOPIC(LOCKS), "store leader",                                                  \
      "the node that leads the store, or its only node")                                           \
    X(WITNESS, TOPIC(SYSTEMS), "witness",                                                          \
      "the nodes that `kinds` declares as witnesses; `others` and the like exclude them")          \
    X(MONITOR, TOPIC(SYSTEMS), "monitor", "likewise, the monitors")                                \
    X(ARBITER, TOPIC(SYSTEMS), "arbiter", "likewise, the arbiters")                                \
    X(PROXY, TOPIC(SYSTEMS), "proxy", "likewise, the proxies")                                     \
    X(ALL, COMMON(SELECTORS), "all", "every node")

enum selector {
#define X(symbol, ...) SELECTOR_##symbol,
    SELECTORS(X)
#undef X
    SELECTOR_COUNT
};

/* Selector sets, with one bit per enum selector. */
enum {
    SELECTORS_STORE = 1u << SELECTOR_STORE | 1u << SELECTOR_STORE_LEADER,
    /* Selectors for node kinds, in the order of enum kind (kinds.h). */
    SELECTORS_KIND = 1u << SELECTOR_WITNESS | 1u << SELECTOR_MONITOR | 1u << SELECTOR_ARBITER |
                     1u << SELECTOR_PROXY,
    /* Relative to a leader; see scenario/anchor.h. */
    SELECTORS_GROUP = 1u << SELECTOR_NEXT | 1u << SELECTOR_OTHERS | 1u << SELECTOR_MINORITY |
                      1u << SELECTOR_MAJORITY,
    /* These match no node until there has been a leader. */
    SELECTORS_NEED_LEADER = SELECTORS_GROUP | 1u << SELECTOR_LEADER | 1u << SELECTOR_FOLLOWER |
                            1u << SELECTOR_OLD_LEADER,
};

/* Appended to the error message when `minority` matches no node. */
#define NO_MINORITY_HINT ": a `minority` needs three voters; try `old-leader`"

/* The parts of a statement that are resolved at execution time; all zero if there are none. */
struct unresolved_args {
    uint16_t selectors[NODES_MAX]; /* a selector set for each node list of the statement */
    struct duration delay;         /* DELAY, DISK: a multiple of a timer */
};

/* Index of a command's target or peers in unresolved_args.selectors, wherever they are written. */
enum { NODE_LIST_TARGET = 1 };
/* Returns the selector bit of a command's target, or 0. */
static inline uint16_t command_target_selector(const struct command *command,
                                               const struct unresolved_args *unresolved) {
    return command_has_trait(command, HAS_TARGET) ? unresolved->selectors[NODE_LIST_TARGET] : 0;
}
/* Returns true if the command has a target, by name or by selector. */
static inline bool command_has_target(const struct command *command,
                                      const struct unresolved_args *unresolved) {
    return !set_is_empty(command->target) || command_target_selector(command, unresolved) != 0;
}

/* Returns true if any node list uses one of `selectors`. */
bool selectors_in_use(const struct unresolved_args *unresolved, unsigned selectors);
/* Reads a selector that is not in `used`, and returns its bit, or 0.  If `needs_more` is set,
 * another argument must follow, so a final `store leader` is read as `store` alone, as in `cut
 * store leader`. */
uint16_t selector_read(struct reader *in, unsigned used, bool needs_more);
/* Reads the i-th node list of a statement: its names into *names and its selectors into
 * `unresolved`.  Returns false if the list is empty.  If `unresolved` is NULL, only names are
 * allowed. */
bool node_list_read(struct reader *in, int i, struct unresolved_args *unresolved,
                    struct node_set *names);
/* Appends a node list: " A C leader". */
void node_list_print(struct node_set names, uint16_t selectors, struct text *out);
/* Reads a command.  If no command starts here, returns false and consumes nothing.  On a syntax
 * error, returns false and fails the reader.  If `unresolved` is NULL, selectors and timer units
 * are not allowed. */
bool command_read(struct reader *in, struct command *out, struct unresolved_args *unresolved);
/* Reads "WHO... [to WHO]", or "WHO on WHO..." if out->is_target_first is set.  A node may appear on
 * both sides, as in the trace of `resign leader to B` while B leads. */
bool command_read_nodes(struct reader *in, struct command *out, struct unresolved_args *unresolved);
/* Appends a command's nodes and target. */
void command_print_nodes(const struct command *command, const struct unresolved_args *unresolved,
                         struct text *out);
/* Parses the output of command_print(), for a cluster of `nodes` nodes. */
bool command_parse(const char *string, uint8_t nodes, struct command *out);
/* Appends the canonical form: sorted names, single spaces.  A note is appended as it is. */
void command_print(const struct command *command, struct text *out);
/* Like command_print(), but as a statement for command_read(), with its unresolved parts. */
void command_print_unresolved(const struct command *command,
                              const struct unresolved_args *unresolved, struct text *out);
/* Like command_print(), but for display: a note starts with the label of its kind. */
void command_describe(const struct command *command, struct text *out);

/* Returns a note command.  Unprintable characters of the text are escaped, and it ends with "..."
 * if it does not fit. */
struct command command_note(enum note_kind kind, const char *text);
static inline bool command_is_note(const struct command *command, enum note_kind kind) {
    return command->kind == COMMAND_NOTE && command->note_kind == kind;
}
