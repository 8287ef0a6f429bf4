/* Parses and prints settings: the configuration of a run.
 *
 * A scenario's header, the command line and `run --with` use the same names.  A subject (system
 * under test) can define more settings.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/topic.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

/* X(symbol, listing, field of struct settings, type, name, short option or 0, argument, help) */
#define SETTINGS(X)                                                                                \
    X(NODES, COMMON(GENERAL), AT(nodes), OTHER, "nodes", 'n', "N", "2 to 10 nodes")                \
    X(QUORUM, COMMON(ELECTION), AT(quorum), CHOICE, "quorum", 0, "POLICY",                         \
      "active, majority or none")                                                                  \
    X(SEED, COMMON(GENERAL), AT(seed), OTHER, "seed", 0, "S", "seed of the random numbers")        \
    X(HOP, TOPIC(GENERAL), AT(timers.hop_us), TIMER, "hop", 0, "DUR",                              \
      "delay of a message on one hop, d")                                                          \
    X(HEARTBEAT, TOPIC(ELECTION), AT(timers.heartbeat_us), TIMER, "heartbeat", 0, "DUR",           \
      "time between heartbeats, H")                                                                \
    X(LEASE, COMMON(GENERAL), AT(timers.lease_us), TIMER, "lease", 0, "DUR",                       \
      "length of a leader's lease, L, or of your service's lock")                                  \
    X(VOTE_TIMEOUT, TOPIC(ELECTION), AT(timers.vote_timeout_us), TIMER, "vote-timeout", 0, "DUR",  \
      "how long a vote stays valid, P")                                                            \
    X(PRE_VOTE_INTERVAL, TOPIC(ELECTION), AT(timers.pre_vote_interval_us), TIMER,                  \
      "pre-vote-interval", 0, "DUR", "time between two pre-votes of a node, E")                    \
    X(HOP_TIMEOUT, TOPIC(ELECTION), AT(timers.hop_timeout_us), TIMER, "hop-timeout", 0, "DUR",     \
      "how long to wait for a hop's acknowledgement, TH")                                          \
    X(DRIFT, TOPIC(ELECTION), AT(timers.drift_ppm), OTHER, "drift", 0, "PPM",                      \
      "maximum clock drift in parts per million, rho")                                             \
    X(BREAK, COMMON(ELECTION), AT(broken_rules), OTHER, "break", 0, "RULE",                        \
      "break a rule of the election (ringleader list rules)")                                      \
    X(ENGINE, COMMON(GENERAL), AT(engine), CHOICE, "engine", 0, "ENGINE",                          \
      "threads, or sim, the simulator")                                                            \
    X(RING, TOPIC(GENERAL), AT(ring), OTHER, "ring", 0, "ORDER",                                   \
      "all nodes in ring order: A C B, or as one word A+C+B")                                      \
    X(NAME, TOPIC(GENERAL), AT(name), WORD, "name", 0, "WORD", "the scenario's name")              \
    X(UNSAFE, TOPIC(ELECTION), AT(unsafe), FLAG, "unsafe", 0, "",                                  \
      "allow timers that violate the safety inequalities")                                         \
    X(PROGRAM, TOPIC(GENERAL), AT(programs.command), COMMAND, "program", 0, "COMMAND",             \
      "what each node runs instead of the built-in election; on the command line after --")        \
    X(NAMES, TOPIC(GENERAL), AT(programs.names), WORD, "names", 0, "NAMES",                        \
      "node and host names as programs see them: the first (n0, node1) or all (a,b,c)")            \
    X(LEADER_SENDS, TOPIC(NODES), AT(programs.leader_sends), WORD, "leader-sends", 0, "TYPE",      \
      "a message that only leaders send, for programs that report no role")                        \
    X(OVERLAP, TOPIC(LIMITS), AT(programs.overlap_us), LIMIT, "overlap", 0, "DUR",                 \
      "maximum time with two leaders (no terms) or two workers")                                   \
    X(RECOVER, COMMON(LIMITS), AT(programs.recover_us), TIMER, "recover", 0, "DUR",                \
      "maximum time from a fault until there is a single leader")                                  \
    X(VOTERS, TOPIC(GENERAL), AT(programs.voters), LIST, "voters", 0, "NODES",                     \
      "which nodes of a program or real system vote: A,B,C (default: as they report, or all)")     \
    X(STABLE, TOPIC(LIMITS), AT(programs.checks_stability), FLAG, "stable", 0, "",                 \
      "fail if a leader that reaches a majority loses leadership")                                 \
    X(MAX_DOWNTIME, COMMON(LIMITS), AT(max_downtime_us), TIMER, "max-downtime", 0, "DUR",          \
      "fail if any single period of downtime is longer than this")

enum setting {
#define X(symbol, ...) SETTING_##symbol,
    SETTINGS(X)
#undef X
    SETTING_CUSTOM, /* first subject-defined setting; see scenario/subject_settings.h */
    SETTINGS_MAX = 64   /* so that a set fits in a uint64_t */
};

#define SETTING_BIT(symbol) (UINT64_C(1) << SETTING_##symbol)

/* Bit masks of the settings that only the built-in election has, that only node programs have, and
 * that subjects define. */
#define SETTINGS_BUILT_IN_ONLY                                                                     \
    (SETTING_BIT(QUORUM) | SETTING_BIT(HEARTBEAT) | SETTING_BIT(LEASE) |                           \
     SETTING_BIT(VOTE_TIMEOUT) | SETTING_BIT(PRE_VOTE_INTERVAL) | SETTING_BIT(HOP_TIMEOUT) |       \
     SETTING_BIT(BREAK) | SETTING_BIT(UNSAFE) | SETTING_BIT(DRIFT))
#define SETTINGS_PROGRAMS_ONLY (SETTING_BIT(NAMES) | SETTING_BIT(LEADER_SENDS))
#define SETTINGS_CUSTOM_MASK (~(SETTING_BIT(CUSTOM) - 1))

/* Rarely used common settings, which are available only through --set. */
#define SETTINGS_WITHOUT_OPTION                                                                    \
    ((SETTINGS_BUILT_IN_ONLY & ~(SETTING_BIT(QUORUM) | SETTING_BIT(BREAK) | SETTING_BIT(LEASE))) | \
     SETTING_BIT(HOP) | SETTING_BIT(RING) | SETTING_BIT(LEADER_SENDS) | SETTING_BIT(VOTERS))

/* Settings that do not apply to the built-in election.  There, nodes are named by letters and all
 * vote, leases must never overlap, and every run checks that a healthy leader is not replaced. */
#define SETTINGS_EXTERNAL_ONLY                                                                     \
    (SETTINGS_PROGRAMS_ONLY | SETTING_BIT(OVERLAP) | SETTING_BIT(VOTERS) | SETTING_BIT(STABLE))

/* The common settings that change what a scenario checks.  They must not be ignored silently. */
#define SETTINGS_AFFECTING_VERDICT                                                                 \
    (SETTING_BIT(BREAK) | SETTING_BIT(OVERLAP) | SETTING_BIT(VOTERS) | SETTING_BIT(STABLE))

struct ring_order {
    uint8_t count; /* 0 means the default order, A B C ... */
    uint8_t node[NODES_MAX];
    uint16_t column[NODES_MAX]; /* where each node is named, indexed by node */
};

struct settings {
    uint64_t specified_mask;     /* a bit per enum setting; the others have their defaults */
    uint32_t line[SETTINGS_MAX]; /* line number in the scenario, or 0 */
    uint8_t nodes;
    enum quorum_policy quorum;
    uint64_t seed;
    struct timers timers; /* 0 means derived from the other timers */
    struct rule_set broken_rules;
    bool break_none; /* `break none`: rules broken by earlier settings are restored */
    enum engine_kind engine;
    struct ring_order ring;
    char name[NAME_BYTES];
    bool unsafe;
    struct program_config programs;
    uint16_t voter_column[NODES_MAX]; /* where a scenario names each of programs.voters */
    int64_t max_downtime_us;          /* 0 means no limit */
};

enum setting_type {
    VALUE_FLAG,     /* bool; the setting has no argument */
    VALUE_TIMER,    /* int64_t microseconds, positive */
    VALUE_LIMIT,    /* like VALUE_TIMER, but 0 is allowed and stored as LIMIT_ZERO_US */
    VALUE_WORD,     /* char[] */
    VALUE_CHOICE,   /* char[], one of setting_info.choices */
    VALUE_COMMAND,  /* char[], a shell command; never read from a file */
    VALUE_COMMANDS, /* char[][PROGRAM_BYTES], repeatable shell commands; never read from a file */
    VALUE_PATTERN,  /* like VALUE_PATHS, for regular expressions */
    VALUE_PATHS,    /* char[], repeatable paths, one per line; never read from a file */
    VALUE_PORTS,    /* like VALUE_OTHER, but repeatable; never read from a file */
    VALUE_OTHER,    /* handled by setting_info.read and setting_info.print */
    VALUE_LIST,     /* like VALUE_OTHER; in an option, `+` and `,` separate the items */
};

struct setting_info {
    const char *name, *argument, *help;
    enum setting_type type;
    size_t offset, bytes; /* of the value; set with SETTING_MEMBER() or SETTING_PRIVATE_MEMBER() */
    struct listing listing;

    /* The remaining fields are optional, unless the type needs them. */
    bool is_option;             /* specified as --NAME rather than through --set */
    char option_letter;         /* of the short option */
    const char *const *choices; /* NULL-terminated */
    bool (*read)(struct reader *in, struct settings *out);
    /* Appends the value, with blanks between its words. */
    void (*print)(const struct settings *settings, struct text *out);
    /* VALUE_COMMAND: completes the error message "expected ..."; NULL for a program. */
    const char *expected;
    /* Error message for a file that must not contain the setting, either because of its type or
     * because the subject does not support it.  NULL selects a generic message. */
    const char *unsupported_message;
    const char *property; /* name of a property that only this setting enables */
};

#define SETTING_MEMBER(member)                                                                     \
    .offset = offsetof(struct settings, member), .bytes = sizeof((struct settings *)0)->member
/* Locates a field of `type`, which is the subject's private data in settings.programs. */
#define SETTING_PRIVATE_MEMBER(type, member)                                                       \
    .offset = offsetof(struct settings, programs.private_data) + offsetof(type, member),           \
    .bytes = sizeof((type *)0)->member

/* Returns the number of settings, including those of all subjects. */
unsigned settings_count(void);
/* Returns the description of `setting`, which must be below settings_count(). */
const struct setting_info *setting_info_of(enum setting setting);
/* Returns the SETTING_BIT()s of all settings that apply to this subject. */
uint64_t settings_supported_by(const struct subject *subject);
/* Returns the SETTING_BIT()s of the subject-defined settings that files must not contain. */
uint64_t settings_command_line_only(void);

/* Returns true if repeated values accumulate. */
bool setting_is_repeatable(enum setting setting);

static inline bool settings_have(const struct settings *self, enum setting setting) {
    return (self->specified_mask >> setting & 1u) != 0;
}

/* Returns true if a program or a system's name was specified after `--`. */
static inline bool settings_have_command(const struct settings *self) {
    return self->programs.command[0] != '\0';
}

/* Returns the setting's name in files and options, such as "hop-timeout". */
const char *setting_name(enum setting setting);
/* Returns the prefix of the setting's name on the command line: "--" or "--set ". */
const char *setting_prefix(enum setting setting);
enum { SETTING_CHOICES_MAX = RULE_COUNT + 1 };
/* Stores the allowed values of an enumerated setting, in enum order, and returns their number.
 * Returns 0 for other settings. */
int setting_choices(enum setting setting, const char *choices[SETTING_CHOICES_MAX]);

/* Sets the defaults, with no setting marked as specified. */
void settings_init(struct settings *self);

/* Fills *out with all settings of a run, including those left at their defaults, which a later
 * version may change. */
void settings_from_header(const struct trace_header *header, struct settings *out);
/* Sets a setting from an option's value, in which `+` may replace a blank.  Repeatable settings
 * accumulate.  The program `none` is the built-in election.  Unlike settings_read(), this accepts
 * shell commands, so `value` must be trusted. */
bool settings_set(struct settings *self, enum setting setting, const char *value,
                  struct statement_error *error);
/* Resets *self to the defaults, and parses a list such as `quorum=none,break=hop-skip+give-way` or
 * `quorum none, lease 2s`.  `program=` takes the rest of the line, commas included. */
bool settings_parse(struct settings *self, const char *line, struct statement_error *error);
/* Applies all settings specified in `overrides`.  Broken rules accumulate, unless `overrides` has
 * `break none`. */
void settings_override(struct settings *self, const struct settings *overrides);

/* Clears a setting.  Its default must be zero. */
void settings_unset(struct settings *self, enum setting setting);

/* Checks that `ring` names exactly the cluster's nodes.  Otherwise returns false and fills in
 * *error. */
bool settings_check_ring(const struct settings *self, struct statement_error *error);

/* Checks that `voters` names only existing nodes.  Otherwise returns false and fills in *error. */
bool settings_check_voters(const struct settings *self, struct statement_error *error);

/* Appends the value of a setting for a reader, such as `5` or `1.5ms`.  That of a flag is `yes`. */
void setting_describe_value(const struct settings *self, enum setting setting, struct text *out);

/* Appends one setting, such as `nodes 5`, without a newline. */
void setting_print(const struct settings *self, enum setting setting, struct text *out);

/* Appends a line for each specified setting, except shell commands. */
void settings_print(const struct settings *self, struct text *out);

/* Appends the options that repeat a run, without its program: " --quorum majority --set
 * hop=2ms". */
void settings_print_options(const struct settings *self, struct text *out);

/* Reads one setting from the rest of line number `line`.  On failure returns false, with the error
 * in the reader.  Only `break` may be repeated. */
bool settings_read(struct settings *self, struct reader *in, uint32_t line);
