/* Rules: what the lines of a system's log mean, from src/adapters/logs/NAME.logs.
 *
 * The language is described in assets/manual/log-rules.md.  A line is one of
 *
 *     # logs: TITLE
 *     = SETTING VALUE
 *     MEANING... ["WORDS"]  PATTERN        with two or more blanks before the pattern */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* symbol, word, what a line of this meaning says of its writer */
#define MEANINGS(X)                                                                                \
    X(LEADER, "leader", "it has become the leader")                                                \
    X(LEADS, "leads", "it still leads")                                                            \
    X(STEPS_DOWN, "steps-down", "it has led until now, and is forced to stop")                     \
    X(RESIGNS, "resigns", "it has led until now, and stops for any reason")                        \
    X(FOLLOWER, "follower", "it does not lead from now on")                                        \
    X(FOLLOWS, "follows", "it follows {who}, or a leader that it does not name")                   \
    X(NAMES, "names", "it says that {who} leads, or that it has a leader")                         \
    X(RIVAL, "rival", "it hears {who} act as a leader")                                            \
    X(LOST, "lost", "it gives up its leader {who}")                                                \
    X(LEADERLESS, "leaderless", "it knows no leader, though others may have one")                  \
    X(PRE_VOTE, "pre-vote", "it misses a leader, and prepares an election")                        \
    X(CANDIDATE, "candidate", "it starts an election")                                             \
    X(START, "start", "a process starts")                                                          \
    X(STOP, "stop", "it begins to shut down")                                                      \
    X(CRASHED, "crashed", "its server has stopped without being asked to")                         \
    X(SENTINEL, "sentinel", "it is a process that monitors the nodes, and never leads")            \
    X(SAME, "same", "{who} and {as} are one node")                                                 \
    X(FOREIGN, "foreign", "it is something else, which these rules would misread")                 \
    X(PRODUCT, "product", "it is this one of the products that the rules read")                    \
    X(NOTE, "note", "only what its fields say")                                                    \
    X(CAUSE, "cause", "it shows a known problem") /* last: only blocks have it */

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
    (MEANS_ROLE | MEANS_KNOWN_LEADER | MEANS(LEADERLESS) | MEANS(START) | MEANS(STOP) |            \
     MEANS(CRASHED))

enum { LOG_WORD_BYTES = 24, LOG_PHRASE_BYTES = 64 };
enum { RULES_BYTES_MAX = 1 << 18 }; /* of one file */

/* What the lines of a block can explain. */
enum cause_kind {
    CAUSE_FAULT,    /* why a leader was lost */
    CAUSE_REQUEST,  /* the same, where somebody asked for it */
    CAUSE_OBSTACLE, /* why no other took over */
    CAUSE_SYMPTOM,  /* nothing, but they are worth telling */
    CAUSE_KIND_COUNT
};

/* The word that begins a block of each kind. */
extern const char *const cause_kind_keywords[CAUSE_KIND_COUNT];

/* A block that describes one cause: see cause_rules.h.  A text that is not given is "". */
struct log_cause {
    const char *name;
    enum cause_kind kind;
    int line;                  /* in its file, from 1 */
    bool means_unreachable;    /* all its rules do */
    const char *advice;        /* what to look at or set */
    const char *repro_command; /* the command that plays it */
};

struct log_rule {
    uint32_t meanings;             /* MEANS() of each of its meanings */
    char sends[LOG_WORD_BYTES];    /* `>ask`: a message of this name left for {who}; or "" */
    char receives[LOG_WORD_BYTES]; /* `<ask`: one came from {who}; or "" */
    char detail[LOG_PHRASE_BYTES]; /* what else the line says: "on request"; or "" */
    const struct log_system *system;
    int line;            /* in its file, from 1 */
    const char *pattern; /* as written there */
    bool is_additional;  /* `also`: it applies besides the first rule that matches */
    bool is_shared;      /* `shared`: other programs write such lines, so they name no system */

    /* Only with the meaning CAUSE. */
    const struct log_cause *cause;
    const char *description; /* its sentence, with fields */
    int64_t min_duration_us; /* a line with a shorter duration does not match */
    bool means_unreachable;  /* it says no more than that a peer does not answer */
    uint32_t min_count;      /* fewer lines are not told */
    uint32_t min_term;       /* a line with a lower {term} is left to the rules below */
};

/* `= leads WORD`: what it takes to act as the leader. */
enum leadership_model {
    LEADS_BY_MAJORITY, /* `with a majority`, the default */
    LEADS_ALONE,       /* `alone`: it acts until it learns that it should not */
    LEADS_TOGETHER,    /* `together in WORDS`: all nodes of one group take writes */
};

/* `= runs vault for Vault`: a real system that can play what the logs show. */
struct log_runner {
    char system[LOG_PHRASE_BYTES]; /* with its options */
    char product[LOG_WORD_BYTES];  /* it is only for this one; or "" */
};

enum { LOG_RUNNERS_MAX = 2 };

struct log_system {
    const char *path;             /* of its file */
    char name[LOG_WORD_BYTES];    /* of its file, without .logs */
    char title[LOG_PHRASE_BYTES]; /* `# logs: etcd` */
    enum leadership_model leadership_model;
    char together_in[LOG_PHRASE_BYTES]; /* those words, or "" */
    bool has_shards;            /* `= shards`: each has a leader of its own, and no line names it */
    char term[LOG_WORD_BYTES];  /* `= term epoch`: its word for a term; "term" */
    char minor[LOG_WORD_BYTES]; /* `= minor metadata`: groups with this word are told of last */
    char relies_on[LOG_PHRASE_BYTES]; /* `= relies on etcd consul`: their causes count; each name is
                                        followed by a blank */
    char embeds[LOG_PHRASE_BYTES];    /* `= embeds postgresql`: in the same form */
    char
        borrows[LOG_PHRASE_BYTES]; /* `= borrows vault`: its causes count in members' logs; or "" */
    struct log_runner runners[LOG_RUNNERS_MAX];
    int runner_count;
    char sentinel[LOG_WORD_BYTES];  /* `= sentinel operator`: its word for one; "sentinel" */
    char aliases[LOG_PHRASE_BYTES]; /* `= reads valkey`: other names for --system, in the same form
                                     */
    char writer_keys[LOG_PHRASE_BYTES]; /* `= writer in node.name`: in the same form */
    bool is_common;                     /* `= common`: no system, but causes that strike any */
};

/* Does the sentence of the rule have this field, such as "{who}"? */
static inline bool rule_description_has(const struct log_rule *rule, const char *field) {
    return rule->description != NULL && strstr(rule->description, field) != NULL;
}

/* Does the rule only state names, rather than an event? */
static inline bool rule_only_declares(const struct log_rule *rule) {
    const uint32_t declaring =
        MEANS(NOTE) | MEANS(SAME) | MEANS(SENTINEL) | MEANS(PRODUCT) | MEANS(FOREIGN);
    return (rule->meanings & ~declaring) == 0 && rule->sends[0] == '\0' &&
           rule->receives[0] == '\0';
}

struct rule_file {
    struct log_system system;
    LIST(struct log_rule) rules;
    LIST(struct log_cause *) causes;
    struct log_rule next_line; /* what the next `line` of the last block inherits */
    struct pool pool;
};

/* Parses `text` into a zeroed `self`; `path` and `text` are copied.  ERR_USAGE with
 * "PATH:LINE:COLUMN: what is wrong".  ERR_NO_MEMORY.  Free `self` after an error, too. */
enum err rules_read(struct rule_file *self, struct slice path, struct slice text,
                    struct err_info *info);

/* Frees `self`, which came from calloc(), and all that it owns.  NULL is allowed. */
void rules_free(struct rule_file *self);

/* Is the system in a list such as `relies_on`? */
bool rules_is_listed(const struct log_system *system, const char *names);

/* Do these rules read the logs of the system with this name? */
bool rules_has_name(const struct log_system *system, const char *name);
