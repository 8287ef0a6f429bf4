/* Parses log rule files (src/adapters/logs/NAME.logs), which define what the log lines of a system
 * mean.
 *
 * The language is described in assets/manual/log-rules.md.  A line is one of
 *
 *     # logs: TITLE
 *     = SETTING VALUE
 *     MEANING... ["WORDS"]  PATTERN        with two or more blanks before the pattern
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* X(symbol, keyword, what a matching line shows about the node that wrote it) */
#define MEANINGS(X)                                                                                \
    X(LEADER, "leader", "it has become the leader")                                                \
    X(LEADS, "leads", "it still leads")                                                            \
    X(STEPS_DOWN, "steps-down", "it was the leader, and is forced to step down")                   \
    X(RESIGNS, "resigns", "it was the leader, and steps down for any reason")                      \
    X(FOLLOWER, "follower", "it does not lead from now on")                                        \
    X(FOLLOWS, "follows", "it follows {who}, or a leader that it does not name")                   \
    X(NAMES, "names", "it says that {who} leads, or that it has a leader")                         \
    X(RIVAL, "other-leader", "it sees {who} act as a leader")                                      \
    X(LOST, "lost", "it has lost its leader {who}")                                                \
    X(LEADERLESS, "leaderless", "it knows no leader, though others may have one")                  \
    X(PRE_VOTE, "pre-vote", "it has no leader, and prepares an election")                          \
    X(CANDIDATE, "candidate", "it starts an election")                                             \
    X(START, "start", "a process starts")                                                          \
    X(STOP, "stop", "it begins to shut down")                                                      \
    X(CRASHED, "crashed", "its server has stopped without being asked to")                         \
    X(SENTINEL, "sentinel", "it is a process that monitors the nodes, and never leads")            \
    X(SAME, "same", "{who} and {as} are one node")                                                 \
    X(FOREIGN, "foreign", "it is something else, which these rules would misread")                 \
    X(PRODUCT, "product", "it is this product, one of several that the rules support")             \
    X(REASON, "reason", "if it has just led, this is why it steps down; a run quotes that first")  \
    X(NOTE, "note", "only what its fields say")                                                    \
    X(CAUSE, "cause", "it shows a known problem") /* must be last: used only by blocks */

enum meaning {
#define X(symbol, word, says) MEANS_##symbol,
    MEANINGS(X)
#undef X
    MEANING_COUNT
};

#define MEANS(symbol) (UINT32_C(1) << MEANS_##symbol)

#define MEANS_LEADING (MEANS(LEADER) | MEANS(LEADS))
#define MEANS_STOPPED_LEADING (MEANS(STEPS_DOWN) | MEANS(RESIGNS))
#define MEANS_KNOWN_LEADER (MEANS(FOLLOWS) | MEANS(NAMES) | MEANS(RIVAL))
#define MEANS_NO_LEADER (MEANS(LOST) | MEANS(LEADERLESS) | MEANS(PRE_VOTE) | MEANS(CANDIDATE))
/* The line shows something that happens once, rather than a state. */
#define MEANS_EVENT                                                                                \
    (MEANS(LEADER) | MEANS_STOPPED_LEADING | MEANS(START) | MEANS(STOP) | MEANS(CRASHED))
/* The line shows whether its writer leads. */
#define MEANS_ROLE                                                                                 \
    (MEANS_LEADING | MEANS_STOPPED_LEADING | MEANS(FOLLOWER) | MEANS(FOLLOWS) | MEANS(LOST) |      \
     MEANS(PRE_VOTE) | MEANS(CANDIDATE))
/* The line belongs in a timeline: it shows a role, a leader, a start or a stop. */
#define MEANS_CHANGE                                                                               \
    (MEANS_ROLE | MEANS(NAMES) | MEANS(RIVAL) | MEANS(LEADERLESS) | MEANS(START) | MEANS(STOP) |   \
     MEANS(CRASHED))

enum { LOG_WORD_BYTES = 24, LOG_PHRASE_BYTES = 64 };
enum { RULES_BYTES_MAX = 1 << 18 }; /* of one file */

/* What the lines of a rule block (see cause_rules.h) explain. */
enum cause_kind {
    CAUSE_FAULT,    /* why a leader was lost */
    CAUSE_REQUEST,  /* a leader change that was requested */
    CAUSE_OBSTACLE, /* why no other node took over */
    CAUSE_SYMPTOM,  /* they explain nothing, but are worth reporting */
    CAUSE_KIND_COUNT
};

/* The keyword that starts a block of each kind. */
extern const char *const cause_kind_keywords[CAUSE_KIND_COUNT];

/* `routine ...`: when a healthy failover also produces a line, so that a run does not quote it. */
enum routine {
    ROUTINE_NEVER,
    ROUTINE_ON_FAULTY_NODE,  /* on a node that was down, paused or cut off */
    ROUTINE_UNLESS_REPEATED, /* on such a node, and a few times on any other */
    ROUTINE_UNLESS_LOST,     /* a node drops data, which need not have been acknowledged */
    ROUTINE_ALWAYS,
    ROUTINE_COUNT
};

/* A rule block that describes one known problem (see cause_rules.h).  Omitted strings are "". */
struct log_cause {
    const char *name;
    enum cause_kind kind;
    int line_no;            /* in its file, from 1 */
    bool means_unreachable; /* default for all rules of the block */
    enum routine routine;   /* likewise */
    const char *advice;     /* what to check or configure */
    const char *unless;   /* `unless NAME=VALUE`: the setting that the advice below it recommends */
    size_t general_bytes; /* length of the advice above `unless` */
    const char *repro_command; /* `reproduce`: the command that reproduces the problem */
};

struct log_rule {
    uint32_t meanings;                 /* MEANS() bits */
    char sent_message[LOG_WORD_BYTES]; /* `>ask`: name of a message sent to {who}, or "" */
    /* `<ask`: name of a message received from {who}, or "". */
    char received_message[LOG_WORD_BYTES];
    char detail[LOG_PHRASE_BYTES]; /* extra text for the report, such as "on request", or "" */
    const struct log_system *system;
    int line_no;         /* in its file, from 1 */
    const char *pattern; /* the source text */
    bool is_additional;  /* `also`: applies in addition to the first matching rule */
    /* `shared`: other programs write such lines too, so they do not identify the system. */
    bool is_shared;

    /* The remaining fields are set only in rules with the meaning CAUSE. */
    const struct log_cause *cause;
    const char *description; /* `message`: a template with placeholders such as {who} */
    int64_t min_duration_us; /* a line with a shorter duration does not match */
    bool means_unreachable;  /* only shows that a peer does not respond */
    enum routine routine;
    uint32_t min_count; /* the problem is reported only if at least this many lines match */
    uint32_t min_term;  /* a line with a lower {term} does not match, but may match a later rule */
};

/* `= leads WORD`: what a node needs to act as the leader. */
enum leadership_model {
    LEADS_BY_MAJORITY, /* `with a majority`, the default */
    LEADS_ALONE,       /* `alone`: a leader keeps acting until it learns that it was replaced */
    LEADS_TOGETHER,    /* `together in WORDS`: all nodes of one group accept writes */
};

/* `= runs vault for Vault`: a system that ringleader can run to reproduce what the logs show. */
struct log_repro_system {
    char system[LOG_PHRASE_BYTES];  /* the system's name and options */
    char product[LOG_PHRASE_BYTES]; /* applies only to this product; "" for any */
};

enum { LOG_REPRO_SYSTEMS_MAX = 2 };

struct log_system {
    const char *path;             /* of the rule file */
    const char *name;             /* the file name without .logs */
    char title[LOG_PHRASE_BYTES]; /* `# logs: etcd` */
    enum leadership_model leadership_model;
    char together_in[LOG_PHRASE_BYTES]; /* WORDS of `together in WORDS`, or "" */
    bool has_shards; /* `= shards`: each shard has its own leader and is not named in the logs */
    char term_word[LOG_WORD_BYTES]; /* `= term epoch`: the system's word for a term; default "term"
                                     */
    /* `= minor metadata`: elections with this word in their name are selected last. */
    char minor_group_word[LOG_WORD_BYTES];
    /* `= depends on etcd consul`: the problem rules of those systems also apply.  This is a name
     * list: each name is followed by a blank. */
    char relies_on[LOG_PHRASE_BYTES];
    /* `= embeds postgresql`: name list of systems that run as part of this one. */
    char embeds[LOG_PHRASE_BYTES];
    /* `= includes vault`: name list of systems whose problem rules apply to the nodes' logs. */
    char borrows[LOG_PHRASE_BYTES];
    struct log_repro_system repro_systems[LOG_REPRO_SYSTEMS_MAX];
    int repro_system_count;
    /* `= sentinel operator`: the system's word for a process that only monitors the nodes.  The
     * default is "sentinel". */
    char sentinel_word[LOG_WORD_BYTES];
    char aliases[LOG_PHRASE_BYTES];     /* `= reads valkey`: a name list of aliases for --system */
    char writer_keys[LOG_PHRASE_BYTES]; /* `= writer in node.name`: a name list of JSON keys */
    bool is_common; /* `= common`: not a system, but causes that can affect any system */
};

/* Returns true if the rule's description contains `field`, such as "{who}". */
static inline bool rule_description_has(const struct log_rule *rule, const char *field) {
    return rule->description != NULL && strstr(rule->description, field) != NULL;
}

/* Returns true if the rule only declares names or marks a line, and describes no event. */
static inline bool rule_only_declares_names(const struct log_rule *rule) {
    const uint32_t declaring = MEANS(NOTE) | MEANS(REASON) | MEANS(SAME) | MEANS(SENTINEL) |
                               MEANS(PRODUCT) | MEANS(FOREIGN);
    return (rule->meanings & ~declaring) == 0 && rule->sent_message[0] == '\0' &&
           rule->received_message[0] == '\0';
}

struct rule_file {
    struct log_system system;
    LIST(struct log_rule) rules;
    LIST(struct log_cause *) causes;
    struct log_rule rule_template; /* what the next `line` of the last block inherits */
    struct pool pool;
};

/* Parses `text` into a zeroed `self`.  `path` and `text` are copied.  On a syntax error, returns
 * ERR_USAGE with the message "PATH:LINE:COLUMN: reason".  Free
 * `self` even after an error. */
enum err rules_parse(struct rule_file *self, struct slice path, struct slice text,
                     struct err_info *info);

/* Frees `self`, which came from xcalloc(), and all that it owns.  NULL is allowed. */
void rules_free(struct rule_file *self);

/* Returns true if `system` is in a name list such as `relies_on`. */
bool log_system_is_listed(const struct log_system *system, const char *names);

/* Returns true if `name` is the name or an alias of `system`. */
bool log_system_has_name(const struct log_system *system, const char *name);
