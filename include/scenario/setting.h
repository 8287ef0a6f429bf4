/* Settings: everything that is chosen before a run begins.
 *
 * A scenario's header, the command line and `compare --with` use the same names.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "election/quorum.h"
#include "election/rules.h"
#include "election/timers.h"
#include "trace/header.h"

/* symbol, member of struct settings, type, word, option letter or 0, argument, help */
#define SETTINGS(X)                                                                                \
    X(NODES, nodes, OTHER, "nodes", 'n', "N", "number of nodes")                                   \
    X(QUORUM, quorum, CHOICE, "quorum", 0, "POLICY",                                               \
      "whose votes a leader needs: active, majority or none")                                      \
    X(SEED, seed, OTHER, "seed", 0, "S",                                                           \
      "seed of the random numbers, decimal or 0x...; it is always printed")                        \
    X(HOP, timers.hop_us, TIMER, "hop", 0, "DUR", "delay of a message on one hop")                 \
    X(HEARTBEAT, timers.heartbeat_us, TIMER, "heartbeat", 0, "DUR", "time between heartbeats")     \
    X(LEASE, timers.lease_us, TIMER, "lease", 0, "DUR", "length of a leader's lease")              \
    X(VOTE_TIMEOUT, timers.vote_timeout_us, TIMER, "vote-timeout", 0, "DUR",                       \
      "how long a vote stays valid (P in scenarios)")                                              \
    X(PRE_VOTE_INTERVAL, timers.pre_vote_interval_us, TIMER, "pre-vote-interval", 0, "DUR",        \
      "time between two pre-votes of a node")                                                      \
    X(HOP_TIMEOUT, timers.hop_timeout_us, TIMER, "hop-timeout", 0, "DUR",                          \
      "how long to wait for a hop's acknowledgement")                                              \
    X(DRIFT, timers.drift_ppm, OTHER, "drift", 0, "PPM",                                           \
      "how far clock rates may be off, in parts per million")                                      \
    X(BREAK, broken, OTHER, "break", 0, "RULE",                                                    \
      "break a rule of the election on purpose (repeatable; ringleader list rules)")               \
    X(ENGINE, engine, CHOICE, "engine", 0, "ENGINE",                                               \
      "threads, which run in real time, or sim, the simulator")                                    \
    X(RING, ring, OTHER, "ring", 0, "ORDER",                                                       \
      "all nodes in ring order: A C B, or as one word A+C+B")                                      \
    X(NAME, name, WORD, "name", 0, "WORD", "the scenario's name")                                  \
    X(UNSAFE, unsafe, OTHER, "unsafe", 0, "",                                                      \
      "allow timers that are unsafe (ringleader list timers)")                                     \
    X(PROGRAM, programs.command, COMMAND, "program", 0, "COMMAND",                                 \
      "what each node runs instead of the built-in election; on the command line after --")        \
    X(NAMES, programs.names, WORD, "names", 0, "NAME",                                             \
      "what programs call the first node: n0 for Maelstrom's")                                     \
    X(LEADER_SENDS, programs.leader_sends, WORD, "leader-sends", 0, "TYPE",                        \
      "a message that only leaders send, for programs that report no role")                        \
    X(OVERLAP, programs.overlap_us, TIMER, "overlap", 0, "DUR",                                    \
      "how long two programs without terms may lead, or two copies work, at once")                 \
    X(RECOVER, programs.recover_us, TIMER, "recover", 0, "DUR",                                    \
      "fail unless a program leads this soon after the last fault")                                \
    X(VOTERS, programs.voters, OTHER, "voters", 0, "NODES",                                        \
      "which nodes of a program or real system vote: A,B,C (default: as they say, or all)")        \
    X(STABLE, programs.stable, OTHER, "stable", 0, "",                                             \
      "fail if a leader that reaches a majority does not stay; the built-in election always must") \
    X(MAX_OUTAGE, max_outage_us, TIMER, "max-outage", 0, "DUR",                                    \
      "fail if an outage lasts longer than this")                                                  \
    X(STATE, programs.state, COMMAND, "state", 0, "COMMAND",                                       \
      "a command that prints a node's role; PROGRAM then starts your own system")                  \
    X(CLIENT, programs.client, COMMAND, "client", 0, "COMMAND",                                    \
      "a command that writes to a real system and reads back, run beside each node; or none")      \
    X(OUTSIDE_CLIENT, programs.outside_client, CHOICE, "outside-client", 0, "yes|no",              \
      "run the client on a machine that is no member, too, and give its downtime")                 \
    X(LOOKUP, programs.lookup, CHOICE, "lookup", 0, "yes|no",                                      \
      "call the client with `lookup`, too, and count stale reads")                                 \
    X(TIMEOUTS, programs.timeouts, CHOICE, "timeouts", 0, "WHICH",                                 \
      "`short` timeouts, or the `default` ones of the real system")                                \
    X(FAILOVER, programs.failover_us, TIMER, "failover", 0, "DUR",                                 \
      "how long a real system may take to fail over (P in scenarios)")                             \
    X(PATIENCE, programs.patience_us, TIMER, "patience", 0, "DUR",                                 \
      "how long to wait for a real system to start, to have a single leader or to be read back")   \
    X(MOVABLE_CLOCKS, programs.movable_clocks, OTHER, "movable-clocks", 0, "",                     \
      "trace the nodes' processes, so that `clock` works in the dashboard")                        \
    X(MAX_LOST, programs.max_lost, OTHER, "max-lost", 0, "N",                                      \
      "fail if more acknowledged writes are lost than this")                                       \
    X(KINDS, programs.kinds, OTHER, "kinds", 0, "LIST",                                            \
      "nodes of a real system that are a witness, monitor, arbiter or proxy: D=witness")           \
    X(LEADERS, programs.leaders, CHOICE, "leaders", 0, "HOW",                                      \
      "`one`, or `many` for a real system with several primaries")                                 \
    X(MAX_STALE, max_stale_us, TIMER, "max-stale", 0, "DUR",                                       \
      "fail if a client has stale reads for longer than this")                                     \
    X(STORE, programs.store, COMMAND, "store", 0, "STORE",                                         \
      "where your service, which follows --, takes its lock: redis, etcd, postgres ...")           \
    X(STORE_NODES, programs.store_nodes, OTHER, "store-nodes", 0, "N",                             \
      "number of the store's nodes; -n counts the copies of the service")                          \
    X(WORKS, programs.works, PATTERN, "works", 0, "REGEX",                                         \
      "a line that the service prints for each piece of work; named groups tell locks apart")      \
    X(BEGINS, programs.begins, PATTERN, "begins", 0, "REGEX",                                      \
      "instead of --works: a line with which a long or silent job begins")                         \
    X(ENDS, programs.ends, PATTERN, "ends", 0, "REGEX",                                            \
      "a line with which that job ends, or which says that the lock is lost")                      \
    X(IDLE, programs.idle_us, TIMER, "idle", 0, "DUR",                                             \
      "a copy without a line of work for this long has stopped working")

enum setting {
#define X(symbol, ...) SETTING_##symbol,
    SETTINGS(X)
#undef X
    SETTING_COUNT
};

_Static_assert(SETTING_COUNT < 64, "a uint64_t has a bit for each setting");
#define SETTING_BIT(symbol) (UINT64_C(1) << SETTING_##symbol)

/* Those that only the built-in election has; that only real systems and services have; and of
 * these, those of services alone and those that they lack. */
#define SETTINGS_OF_ELECTION                                                                       \
    (SETTING_BIT(QUORUM) | SETTING_BIT(HEARTBEAT) | SETTING_BIT(LEASE) |                           \
     SETTING_BIT(VOTE_TIMEOUT) | SETTING_BIT(PRE_VOTE_INTERVAL) | SETTING_BIT(HOP_TIMEOUT) |       \
     SETTING_BIT(BREAK) | SETTING_BIT(UNSAFE) | SETTING_BIT(DRIFT))
#define SETTINGS_OF_SYSTEMS                                                                        \
    (SETTING_BIT(STATE) | SETTING_BIT(CLIENT) | SETTING_BIT(TIMEOUTS) | SETTING_BIT(FAILOVER) |    \
     SETTING_BIT(PATIENCE) | SETTING_BIT(MAX_LOST) | SETTING_BIT(MOVABLE_CLOCKS) |                 \
     SETTINGS_OF_SHAPE | SETTINGS_OF_CLIENTS | SETTINGS_OF_SERVICES)
#define SETTINGS_OF_SHAPE (SETTING_BIT(KINDS) | SETTING_BIT(LEADERS))
#define SETTINGS_OF_SERVICES                                                                       \
    (SETTING_BIT(STORE) | SETTING_BIT(STORE_NODES) | SETTING_BIT(WORKS) | SETTING_BIT(BEGINS) |    \
     SETTING_BIT(ENDS) | SETTING_BIT(IDLE))
#define SETTINGS_OF_CLIENTS                                                                        \
    (SETTING_BIT(OUTSIDE_CLIENT) | SETTING_BIT(LOOKUP) | SETTING_BIT(MAX_STALE))
#define SETTINGS_NOT_OF_SERVICES                                                                   \
    (SETTING_BIT(STATE) | SETTING_BIT(CLIENT) | SETTING_BIT(MAX_LOST) | SETTING_BIT(VOTERS) |      \
     SETTINGS_OF_SHAPE | SETTINGS_OF_CLIENTS)
/* Those that only the command line may give, and no file. */
#define SETTINGS_OF_COMMAND_LINE                                                                   \
    (SETTING_BIT(STATE) | SETTING_BIT(CLIENT) | SETTING_BIT(STORE) | SETTING_BIT(WORKS) |          \
     SETTING_BIT(BEGINS) | SETTING_BIT(ENDS))

#define VOTERS_NEED_PROGRAM                                                                        \
    "in the built-in election every node votes; `voters` needs a program or a real system: "       \
    "ringleader ... -- PROGRAM"

#define KINDS_NEED_SYSTEM "only a real system has nodes of other kinds (ringleader help systems)"

struct ring_order {
    uint8_t count; /* 0: not given, so A B C ... */
    uint8_t node[NODES_MAX];
    uint16_t column[NODES_MAX]; /* where each node is named */
};

struct settings {
    uint64_t given;               /* a bit per enum setting; the others have their defaults */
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
    uint16_t voter_column[NODES_MAX]; /* where a scenario names each of programs.voters */
    int64_t max_outage_us;            /* 0: no limit */
    int64_t max_stale_us;             /* the same */
};

/* Was this setting chosen, rather than left at its default? */
static inline bool settings_have(const struct settings *self, enum setting setting) {
    return (self->given >> setting & 1u) != 0;
}

/* Do the nodes run a program or a real system, rather than the built-in election? */
static inline bool settings_run_program(const struct settings *self) {
    return self->programs.command[0] != '\0';
}

/* Returns the setting's name in files and options, such as "hop-timeout". */
const char *setting_word(enum setting setting);
enum { SETTING_WORDS_MAX = RULE_COUNT + 1 };
/* Lists the values of a setting that is a choice of words.  Returns how many; 0 for the others.
 * They are in the order of their enum. */
int setting_words(enum setting setting, const char *words[SETTING_WORDS_MAX]);

/* Sets the defaults; no setting counts as given. */
void settings_init(struct settings *self);

/* Fills *out with all settings of a run, so that the defaults of a later version do not matter. */
void settings_of_run(const struct trace_header *header, struct settings *out);
/* Sets one from an option's value, in which `+` may stand for a blank.  Broken rules add up.  The
 * PROGRAM `none` is the built-in election.  Only the user may choose a shell command: a scenario
 * file may come from anywhere. */
bool settings_set(struct settings *self, enum setting setting, const char *value,
                  struct statement_error *error);
/* Starts from the defaults and reads `quorum=none,break=hop-skip+give-way` or `quorum none, lease
 * 2s`. `program=` takes the rest of the line, commas included. */
bool settings_parse(struct settings *self, const char *line, struct statement_error *error);
/* Overrides with all that `over` gives.  Broken rules add up, unless it has `break none`. */
void settings_override(struct settings *self, const struct settings *over);

/* Checks that `ring` names exactly the nodes that there are.  If not, it returns false and fills
 * in *error. */
bool settings_check(const struct settings *self, struct statement_error *error);

/* The same for `voters`, which must be among the nodes. */
bool settings_check_voters(const struct settings *self, struct statement_error *error);

/* Adds one setting, such as `nodes 5`, without a newline. */
void setting_print(const struct settings *self, enum setting setting, struct text *out);

/* Adds a line for each setting that is given, except shell commands. */
void settings_print(const struct settings *self, struct text *out);

/* Adds the options that repeat a run, but for its program: " --quorum majority --nodes 3". */
void settings_print_options(const struct settings *self, struct text *out);

/* Adds what ends a command line that repeats a run, after all operands: " -- ./raft", or nothing
 * for the built-in election. */
void settings_print_program(const struct settings *self, struct text *out);

/* Reads one setting from the rest of a line, whose number in its file is `line`.  On failure it
 * returns false, and the error is in the reader.  Only `break` may be given more than once. */
bool settings_read(struct settings *self, struct reader *in, uint32_t line);
