/* Commands: statements of a scenario, with `leader` and the like resolved to names.
 *
 * To add a fault, add a row to COMMANDS, and its effect to ring_command() in ring/ring.c or, if it
 * cuts links, to is_cut_after() in trace/cuts.c.  Nothing else lists the commands: parser, help,
 * completion, traces and every engine follow from the row.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "trace/component.h"
#include "trace/packet_filter.h"

/* What follows a command's word. */
enum command_shape {
    SHAPE_WHO,      /* WHO… */
    SHAPE_GROUPS,   /* G | G [| G…] */
    SHAPE_HEAL,     /* nothing, or as SHAPE_CUT */
    SHAPE_CUT,      /* WHO WHO, or WHO > WHO */
    SHAPE_PAIR,     /* WHO WHO */
    SHAPE_DURATION, /* DUR [WHO > WHO] */
    SHAPE_PERCENT,  /* PERCENT [WHO > WHO] */
    SHAPE_DRIFT,    /* WHO PPM */
    SHAPE_CLOCK,    /* WHO… +DUR, -DUR or resync */
    SHAPE_DISK,     /* WHO… slow DUR, fails, full, hangs or works */
    SHAPE_MESSAGE,  /* WHO… {…} */
    SHAPE_ACTION,   /* NAME WHO… [to WHO], or NAME WHO on WHO… */
    SHAPE_FILTER,   /* WHO… [PACKETS] [inbound|outbound] [reject] [with WHO…] */
    SHAPE_SOUGHT,   /* WHO… "TEXT" [so-far|lately] */
    SHAPE_PLAIN,    /* nothing */
    SHAPE_TEXT,     /* the rest of the line */
};

/* symbol, word, shape, does it cut links until `heal`?, syntax, help */
#define COMMANDS(X)                                                                                \
    X(KILL, "kill", SHAPE_WHO, false, "kill WHO... [mid-answer]",                                  \
      "the node stops at once, as in a power loss; with mid-answer, a program is killed between "  \
      "two lines "                                                                                 \
      "of an answer: not always the next, never one of a single line, mostly one that stores")     \
    X(CRASH, "crash", SHAPE_WHO, false, "crash WHO...",                                            \
      "a real system's processes get SIGKILL, and the kernel closes their connections; for other " \
      "nodes it is `kill`")                                                                        \
    X(CRASH_MANAGER, "crash-manager", SHAPE_WHO, false, "crash-manager WHO...",                    \
      "only a real system's manager, such as Patroni, gets SIGKILL; `revive` starts it again")     \
    X(CRASH_SERVER, "crash-server", SHAPE_WHO, false, "crash-server WHO...",                       \
      "likewise only the database; its manager lives on")                                          \
    X(WIPE, "wipe", SHAPE_WHO, false, "wipe WHO...",                                               \
      "the node's next start finds an empty disk; a node that runs goes on until it is stopped")   \
    X(REVIVE, "revive", SHAPE_WHO, false, "revive WHO...",                                         \
      "the node starts again with what it had stored, unless that was wiped")                      \
    X(PAUSE, "pause", SHAPE_WHO, false, "pause WHO... [before-write]",                             \
      "the node does nothing until it resumes; with before-write, it pauses between its next "     \
      "check of the lease and its write")                                                          \
    X(PAUSE_MANAGER, "pause-manager", SHAPE_WHO, false, "pause-manager WHO...",                    \
      "only a real system's manager hangs")                                                        \
    X(PAUSE_SERVER, "pause-server", SHAPE_WHO, false, "pause-server WHO...",                       \
      "only its database hangs")                                                                   \
    X(RESUME, "resume", SHAPE_WHO, false, "resume WHO...", "a paused node continues")              \
    X(RESIGN, "resign", SHAPE_WHO, false, "resign WHO... [to WHO]",                                \
      "the leader gives up its role; a program is asked to, a real system does a switchover")      \
    X(CALL, "call", SHAPE_ACTION, false, "call ACTION WHO... [to WHO]",                            \
      "runs an action of a real system's file inside the node, and waits for its end")             \
    X(TELL, "tell", SHAPE_MESSAGE, false, "tell WHO... {\"type\": ...}",                           \
      "send a program a message from ringleader; what it does then is up to it")                   \
    X(PARTITION, "partition", SHAPE_GROUPS, true, "partition WHO... | WHO... [| ...]",             \
      "only nodes in the same group reach each other; nodes not named form one more group")        \
    X(ISOLATE, "isolate", SHAPE_WHO, true, "isolate WHO...",                                       \
      "the node is partitioned from all others")                                                   \
    X(UNPLUG, "unplug", SHAPE_WHO, true, "unplug WHO... [ifdown]",                                 \
      "a real system's network interface loses its carrier, or with ifdown its addresses, "        \
      "too; other nodes are just isolated")                                                        \
    X(PLUG, "plug", SHAPE_WHO, false, "plug WHO...", "ends `unplug`, but no partition or cut")     \
    X(HEAL, "heal", SHAPE_HEAL, false, "heal [WHO [>] WHO]",                                       \
      "all links work again, or those between two nodes")                                          \
    X(CUT, "cut", SHAPE_CUT, true, "cut WHO WHO | cut WHO > WHO",                                  \
      "one link fails, in both directions or in one")                                              \
    X(HOLD, "hold", SHAPE_CUT, true, "hold WHO WHO | hold WHO > WHO",                              \
      "a link between programs keeps its messages, also those on their way, and delivers them "    \
      "when it is healed; a link that is cut or held already stays as it is")                      \
    X(BLOCK, "block", SHAPE_FILTER, false, "block WHO... [PACKETS] [with WHO...]",                 \
      "a firewall drops packets until `heal`: all, or port N, vrrp, arp, icmp or multicast; "      \
      "inbound or outbound, and reject, may follow")                                               \
    X(UNBLOCK, "unblock", SHAPE_FILTER, false, "unblock WHO... [...]",                             \
      "ends the `block` that has the same words")                                                  \
    X(RESET, "reset", SHAPE_PAIR, false, "reset WHO WHO",                                          \
      "the TCP connections between two nodes of a real system are reset, at both ends")            \
    X(DELAY, "delay", SHAPE_DURATION, false, "delay DUR [WHO > WHO]",                              \
      "each message takes this much longer")                                                       \
    X(LOSS, "loss", SHAPE_PERCENT, false, "loss PERCENT [WHO > WHO]",                              \
      "this share of the messages is lost")                                                        \
    X(DUPLICATE, "duplicate", SHAPE_PERCENT, false, "duplicate PERCENT [WHO > WHO]",               \
      "this share arrives twice")                                                                  \
    X(REORDER, "reorder", SHAPE_PERCENT, false, "reorder PERCENT [WHO > WHO]",                     \
      "this share of the messages is held back, so that later ones overtake them")                 \
    X(DRIFT, "drift", SHAPE_DRIFT, false, "drift WHO PPM",                                         \
      "the node's clock runs this much too fast (negative: too slow)")                             \
    X(CLOCK, "clock", SHAPE_CLOCK, false, "clock WHO... +DUR|-DUR|resync",                         \
      "the node's wall clock jumps by so much (+90s, -1h, +2d), or back to the true time")         \
    X(DISK, "disk", SHAPE_DISK, false, "disk WHO... slow DUR|fails|full|hangs|works",              \
      "a node's disk is slow (a program waits this long for each `store`), fails, is full (with "  \
      "full \"TEXT\" only for such paths), hangs, or works again")                                 \
    X(SHUTDOWN, "shutdown", SHAPE_WHO, false, "shutdown WHO...",                                   \
      "graceful shutdown of a node of a real system, with SIGTERM")                                \
    X(STOP_MANAGER, "stop-manager", SHAPE_WHO, false, "stop-manager WHO...",                       \
      "graceful shutdown of only its manager, until `revive`")                                     \
    X(STOP_SERVER, "stop-server", SHAPE_WHO, false, "stop-server WHO...",                          \
      "likewise of only its database")                                                             \
    X(READ, "read", SHAPE_PLAIN, false, "read",                                                    \
      "the clients of a real system read back the acknowledged writes, as soon as one node leads") \
    X(SEARCH_LOG, "search-log", SHAPE_SOUGHT, false, "search-log WHO... \"TEXT\" [so-far|lately]", \
      "what `expect log` does: the trace gets the first line that has TEXT")                       \
    X(NOTE, "note", SHAPE_TEXT, false, "note TEXT", "add a remark to the trace")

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

/* What a note means to the run.  Its text is only for people.  A scenario can only make remarks. */
enum note_kind {
    NOTE_REMARK,
    NOTE_WARNING,   /* the last one is repeated with the verdict */
    NOTE_GAVE_UP,   /* the run stops waiting for a real system, and the text is its result */
    NOTE_SEPARATED, /* a run that has given up cuts the links between its leaders */
    NOTE_KIND_COUNT
};
extern const struct note_info {
    const char *name;  /* in a trace */
    const char *label; /* what people read before the text */
} note_info[NOTE_KIND_COUNT];

enum { NOTE_BYTES = 176, ACTION_NAME_BYTES = 24, DRIFT_STATEMENT_PPM_MAX = 900000 };
enum { SOUGHT_BYTES = 80 }; /* in quotes it may be twice as long, and must fit into an event */
#define CLOCK_OFFSET_MAX_US (20000 * US_PER_DAY) /* no clock goes back before 1970 */

/* Which lines of the logs `search-log` reads. */
enum search_span {
    SEARCH_ONWARD, /* from the last command on, until the text is found */
    SEARCH_SO_FAR, /* from the start until now */
    SEARCH_LATELY, /* from the last command until now */
};

/* The comment at each member begins with the kinds (COMMAND_...) or the shapes that have it. */
struct command {
    enum command_kind kind;
    struct node_set who;    /* all shapes that have WHO… first, and SHAPE_ACTION */
    struct node_set target; /* RESIGN, CALL: the one node that it is about; SHAPE_FILTER: peers */
    union {
        bool says_on;      /* CALL: it is written with its target first, as `call forget C on A` */
        bool before_write; /* PAUSE: between the next check of the lease and the write */
        bool mid_answer;   /* KILL: between two lines of a program's next answer */
        bool is_ifdown;    /* UNPLUG: the interface loses its addresses and routes */
        uint8_t search_span; /* SEARCH_LOG: enum search_span */
    };
    uint8_t from, to;    /* see command_affects_links(): the ends of a link; NODE_NONE: all links */
    bool one_way;        /* CUT, HOLD, HEAL: the link from `to` back to `from` is left alone */
    bool fails, hangs;   /* DISK */
    bool is_full;        /* DISK that `fails`: it does so only where space is needed */
    uint8_t note_kind;   /* NOTE: enum note_kind */
    int64_t delay_us;    /* SHAPE_DURATION, and a slow DISK */
    uint32_t ppm;        /* SHAPE_PERCENT: 0..1,000,000 */
    int32_t drift_ppm;   /* DRIFT */
    int64_t step_us;     /* CLOCK: how far it jumps, backwards if negative; 0: `resync` */
    uint8_t group_count; /* PARTITION: the groups as named, 1..NODES_MAX */
    struct node_set group[NODES_MAX];
    union {
        struct packet_filter filter;    /* SHAPE_FILTER */
        char note[NOTE_BYTES];          /* NOTE: its text */
        char body[NOTE_BYTES];          /* TELL: the body of the message, a JSON object */
        char action[ACTION_NAME_BYTES]; /* CALL: its name */
        char sought[SOUGHT_BYTES]; /* SEARCH_LOG: a part of a line.  DISK that `is_full`: a part of
the paths of its files, or "" for all */
    };
};

/* Does it take effect only later, in the middle of a write or of an answer? */
static inline bool command_is_midway(const struct command *command) {
    return (command->kind == COMMAND_PAUSE && command->before_write) ||
           (command->kind == COMMAND_KILL && command->mid_answer);
}
/* The word with which a scenario gives this command, such as "kill"; static storage. */
static inline const char *command_word(enum command_kind kind) {
    return command_info[kind].word;
}
/* Does it end the lives of its nodes without warning? */
static inline bool command_kills(enum command_kind kind) {
    return kind == COMMAND_KILL || kind == COMMAND_CRASH;
}
/* Does it kill only a node's manager or server? */
static inline bool command_kills_component(enum command_kind kind) {
    return kind == COMMAND_CRASH_MANAGER || kind == COMMAND_CRASH_SERVER;
}
/* Does it shut only one of these down? */
static inline bool command_stops_component(enum command_kind kind) {
    return kind == COMMAND_STOP_MANAGER || kind == COMMAND_STOP_SERVER;
}
/* Does it do either, so that `revive` is its repair? */
static inline bool command_ends_component(enum command_kind kind) {
    return command_kills_component(kind) || command_stops_component(kind);
}
/* Does it pause only one of these? */
static inline bool command_pauses_component(enum command_kind kind) {
    return kind == COMMAND_PAUSE_MANAGER || kind == COMMAND_PAUSE_SERVER;
}
/* Does it do any of that? */
static inline bool command_strikes_component(enum command_kind kind) {
    return command_ends_component(kind) || command_pauses_component(kind);
}
/* Returns the component that such a command strikes. */
static inline enum component command_component(enum command_kind kind) {
    return kind == COMMAND_CRASH_SERVER || kind == COMMAND_PAUSE_SERVER ||
                   kind == COMMAND_STOP_SERVER
               ? COMPONENT_SERVER
               : COMPONENT_MANAGER;
}
/* Does it change which links are cut?  See trace/cuts.h. */
static inline bool command_changes_cuts(enum command_kind kind) {
    return command_info[kind].cuts || kind == COMMAND_HEAL || kind == COMMAND_PLUG;
}
/* Does it add or remove a rule of a firewall?  See trace/packet_rules.h. */
static inline bool command_changes_rules(enum command_kind kind) {
    return kind == COMMAND_BLOCK || kind == COMMAND_UNBLOCK;
}
/* Is it a `disk ... full` that is only about some files? */
static inline bool command_fills_volume(const struct command *command) {
    return command->kind == COMMAND_DISK && command->is_full && command->sought[0] != '\0';
}
/* Is it a `heal` without names?  That also ends `unplug` and `block`. */
static inline bool command_heals_all(const struct command *command) {
    return command->kind == COMMAND_HEAL && command->from == NODE_NONE;
}
/* Does it do something to nodes or links? */
static inline bool command_disturbs(enum command_kind kind) {
    return kind != COMMAND_NOTE && kind != COMMAND_READ && kind != COMMAND_SEARCH_LOG;
}
/* Does this kind of command use `from` and `to`? */
bool command_affects_links(enum command_kind kind);
/* Does a command on a link act in both of its directions? */
bool command_is_two_way(const struct command *command);
/* Returns the kind of command that begins with this word, or COMMAND_COUNT. */
enum command_kind command_by_word(const char *word);
/* Returns the amount of a link fault, a drift or a clock's step: microseconds or ppm. */
int64_t command_amount(const struct command *command);
/* Returns how far a wall clock that was offset_us ahead of the true time is ahead after a `clock`
 * command.  Steps add up, to at most CLOCK_OFFSET_MAX_US in either direction. */
int64_t command_clock_offset_us(const struct command *command, int64_t offset_us);
/* Warns of a `drift` beyond the bound that the timers allow for.  False: nothing to warn of. */
bool command_warn(const struct command *command, uint32_t bound_ppm, struct text *out);

/* What WHO can be besides names: symbol, word, help */
#define WHO_WORDS(X)                                                                               \
    X(LEADER, "leader", "who leads now")                                                           \
    X(FOLLOWER, "follower", "the first node after the leader that runs and reaches it now")        \
    X(NEXT, "next", "the node after the leader")                                                   \
    X(OTHERS, "others", "all but the leader")                                                      \
    X(OLD_LEADER, "old-leader",                                                                    \
      "the one that `others` leaves out: who led at the last fault on a leader")                   \
    X(MINORITY, "minority", "the leader and those after it, the most that are fewer than half")    \
    X(MAJORITY, "majority", "the rest")                                                            \
    X(STORE, "store",                                                                              \
      "the nodes of the store that holds the lock; the words above never mean them")               \
    X(STORE_LEADER, "store leader", "the node that leads the store, or its only node")             \
    X(WITNESS, "witness",                                                                          \
      "the nodes that `kinds` makes a witness; the words above never mean them")                   \
    X(MONITOR, "monitor", "likewise, the monitors")                                                \
    X(ARBITER, "arbiter", "likewise, the arbiters")                                                \
    X(PROXY, "proxy", "likewise, the proxies")                                                     \
    X(ALL, "all", "every node")

enum who {
#define X(symbol, word, help) WHO_##symbol,
    WHO_WORDS(X)
#undef X
    WHO_COUNT
};
extern const char *const who_words[WHO_COUNT];

/* Sets of words, with a bit for each enum who. */
enum {
    WHO_STORE_WORDS = 1u << WHO_STORE | 1u << WHO_STORE_LEADER,
    /* They are in the order of enum kind. */
    WHO_KIND_WORDS = 1u << WHO_WITNESS | 1u << WHO_MONITOR | 1u << WHO_ARBITER | 1u << WHO_PROXY,
    /* Those that count from a leader; see scenario/anchor.h. */
    WHO_GROUP_WORDS = 1u << WHO_NEXT | 1u << WHO_OTHERS | 1u << WHO_MINORITY | 1u << WHO_MAJORITY,
    /* Those that mean nobody until there has been a leader. */
    WHO_LEADER_WORDS =
        WHO_GROUP_WORDS | 1u << WHO_LEADER | 1u << WHO_FOLLOWER | 1u << WHO_OLD_LEADER,
};

/* What is added to a message that `minority` stands for no node. */
#define WHO_NO_MINORITY ": a `minority` takes three voters; try `old-leader`"

/* The parts of a statement that are resolved only when it runs; all zero: none. */
struct unresolved {
    uint16_t who[NODES_MAX]; /* bits of enum who, for each WHO of the statement in turn */
    struct duration delay;   /* DELAY, DISK: a duration counted in timers */
};

/* The target of `resign` or `call` is the second WHO, wherever it is written.  So are the peers
 * of `block`. */
enum { WHO_INDEX_TARGET = 1 };
/* Returns the word that stands for a command's target, as a bit of enum who, or 0. */
static inline uint16_t who_of_target(const struct command *command, const struct unresolved *open) {
    const bool is_action = command->kind == COMMAND_RESIGN || command->kind == COMMAND_CALL;
    return is_action ? open->who[WHO_INDEX_TARGET] : 0;
}
/* Has it a target, by name or by such a word? */
static inline bool command_has_target(const struct command *command,
                                      const struct unresolved *open) {
    return !set_is_empty(command->target) || who_of_target(command, open) != 0;
}

/* Does any WHO have one of these words, which are bits of enum who? */
bool who_uses(const struct unresolved *open, unsigned words);
/* Reads one word for nodes that is not among `used`, and returns its bit, or 0 if there is none.
 * `needs_more`: the statement must go on after this WHO.  Then a `store leader` that would be its
 * last argument is read as `store` alone, as in `cut store leader`. */
uint16_t who_read_word(struct reader *in, unsigned used, bool needs_more);
/* Reads the i-th WHO of a statement: its names into *names, and its words into `open`.  Returns
 * false if it is empty.  If `open` is NULL, only names are allowed. */
bool who_read(struct reader *in, int i, struct unresolved *open, struct node_set *names);
/* Writes " A C leader".  `words` has a bit for each enum who. */
void who_print(struct node_set names, uint16_t words, struct text *out);
/* Reads a command.  Returns false if none begins here, and then consumes nothing; or if it is
 * wrong, and then the reader has failed.  If `open` is NULL, nothing may be unresolved. */
bool command_read(struct reader *in, struct command *out, struct unresolved *open);
/* Reads the name of an action: a small letter, and then such letters, digits, `-` and `_`. */
bool command_read_action(struct reader *in, char out[ACTION_NAME_BYTES]);
/* Reads what command_print() writes, for a ring of `nodes`. */
bool command_parse(const char *string, uint8_t nodes, struct command *out);
/* The canonical text: names in order, single spaces. */
void command_print(const struct command *command, struct text *out);
/* Like command_print(), with the parts in `open` as the user gave them. */
void command_print_unresolved(const struct command *command, const struct unresolved *open,
                              struct text *out);
/* Like command_print(), but for people: a note begins with the label of its kind. */
void command_describe(const struct command *command, struct text *out);

/* Returns a note with as much of the text as fits, up to any `#`, which would begin a comment. */
struct command command_note(enum note_kind kind, const char *text);
static inline bool command_is_note(const struct command *command, enum note_kind kind) {
    return command->kind == COMMAND_NOTE && command->note_kind == kind;
}
