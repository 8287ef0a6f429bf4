/* Rules: what the lines of a system's log mean, from assets/systems/NAME.logs.
 *
 * The language is described in assets/manual/logs.md.  A line is one of
 *
 *     # logs: TITLE
 *     = SETTING VALUE
 *     MEANING... [DELAY] ["WORDS"]  PATTERN        with two or more blanks before the pattern */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* symbol, word, may repetitions be folded into one fact?, what a line of this meaning says */
#define MEANINGS(X)                                                                                \
    X(LEADER, "leader", false, "it has become the leader")                                         \
    X(LEADS, "leads", true, "it still leads")                                                      \
    X(READY, "ready", false, "as the leader it takes writes from now on")                          \
    X(DOWN, "steps-down", false, "it steps down because it has lost contact")                      \
    X(BELATED, "belated", false, "it has stepped down some time before this line")                 \
    X(RESIGNS, "resigns", false, "it steps down for another reason")                               \
    X(CRASHED, "crashed", false, "the server that it manages has stopped without being asked to")  \
    X(LEADERLESS, "leaderless", true, "it knows no leader, though others may have one")            \
    X(VACANT, "vacant", true, "nobody leads, by the word of the lock or of a quorum")              \
    X(SEEKS, "seeks", true, "it looks for its leader at {who}, which need not lead")               \
    X(FOLLOWER, "follower", true, "it does not lead")                                              \
    X(FOLLOWS, "follows", true, "it follows {who}, or a leader that it does not name")             \
    X(LOST, "lost", true, "it no longer follows {who}")                                            \
    X(PROBES, "pre-vote", true, "it starts a pre-vote, asking whether it could win an election")   \
    X(CANDIDATE, "candidate", false, "it starts an election")                                      \
    X(WINS, "wins", false, "it has won the vote, but a majority has yet to sync with it")          \
    X(HANDED, "switchover", false, "the leader asks it to take over")                              \
    X(NAMES, "names", true, "it says that {who} leads, perhaps from hearsay")                      \
    X(COPIES, "replicates", false,                                                                 \
      "it replicates from {who}, whose writes can now find a majority")                            \
    X(ELECTED, "elected", false, "as a Sentinel it is elected to run the failover")                \
    X(DEMOTES, "demotes", false, "it finds that {who} is a second leader, and demotes it")         \
    X(DENIES, "denies", false, "it sees that {who} does not lead")                                 \
    X(RIVAL, "rival", true, "it hears {who} act as a leader")                                      \
    X(MISSED, "missed", true, "it has not heard from {who}, or its leader, for a while")           \
    X(GONE, "disconnected", true, "its connection to {who}, or to its leader, is closed")          \
    X(LEFT, "left", true, "it is told that {who} has shut down")                                   \
    X(HEARS, "hears", true, "it hears {who}")                                                      \
    X(START, "start", false, "it starts")                                                          \
    X(STOPPING, "stopping", false,                                                                 \
      "it begins a graceful shutdown, and may keep working for a while")                           \
    X(STOP, "stop", false, "it shuts down")                                                        \
    X(PAUSED, "paused", false, "it was paused for {long}")                                         \
    X(TROUBLE, "trouble", true, "it warns of something that may cause a failover")                 \
    X(WATCHER, "sentinel", true, "it is a process that monitors the nodes, and never leads")       \
    X(SAME, "same", true, "{who} and {as} are one node")                                           \
    X(TIMEOUT, "timeout", true, "the timeout T is {long}")                                         \
    X(TIMES, "times", true, "the timeout T is {count} times what `timeout` says")                  \
    X(FOREIGN, "foreign", true, "it is something else, which these rules would misread")           \
    X(PRODUCT, "product", true, "it is this one of the products that the rules read")              \
    X(NOTE, "note", true, "only what its fields say")                                              \
    X(CAUSE, "cause", true, "it shows a cause or other trouble") /* last: only blocks have it */

enum meaning {
#define X(symbol, word, folds, says) MEANS_##symbol,
    MEANINGS(X)
#undef X
    MEANING_COUNT
};

#define MEANS(symbol) (UINT64_C(1) << MEANS_##symbol)

/* One bound of a delay: thousandths of the timeout T plus a fixed time, as in "2T" or "T-2s". */
struct delay_end {
    int32_t permille;
    int64_t plus_us;
};

/* How long before the line its event happened: "0.9T..2T", "1s..4s", "2T". */
struct delay {
    bool given;
    struct delay_end least, most;
};

enum { LOG_WORD_BYTES = 24, LOG_WORDS_BYTES = 64 };
enum { RULES_BYTES_MAX = 1 << 18 }; /* of one file */

/* What the lines of a block can explain. */
enum cause_kind {
    CAUSE_FAULT,    /* why a leader was lost */
    CAUSE_REQUEST,  /* the same, where somebody asked for it */
    CAUSE_OBSTACLE, /* why no other took over */
    CAUSE_SYMPTOM,  /* nothing, but they are worth telling */
    CAUSE_STEP,     /* nothing, and they are no trouble: they are told only of an excerpt */
    CAUSE_KIND_COUNT
};

/* The word that begins a block of each kind. */
extern const char *const cause_kind_words[CAUSE_KIND_COUNT];

/* A block that describes one cause: see cause_rules.h.  A text that is not given is "". */
struct log_cause {
    const char *name;
    enum cause_kind kind;
    int line;                  /* in its file, from 1 */
    const char *advice;        /* what to look at or set */
    const char *play;          /* the command that plays it */
    const char *inferred;      /* it also applies where this is inferred: "crash" … */
    const char *inferred_says; /* … with this sentence; otherwise NULL */
};

struct log_rule {
    uint64_t means;                /* MEANS() of each of its meanings */
    char sends[LOG_WORD_BYTES];    /* `>ask`: a message of this name left for {who}; or "" */
    char receives[LOG_WORD_BYTES]; /* `<ask`: one came from {who}; or "" */
    struct delay delay;            /* with `timeout`: T as a multiple of {long}, "2T" */
    char words[LOG_WORDS_BYTES];   /* for the story, "its disk was slow"; or "" */
    const struct log_system *system;
    int line;            /* in its file, from 1 */
    const char *pattern; /* as written there */
    bool is_additional;  /* `also`: it applies besides the first rule that matches */
    bool is_shared;      /* `shared`: other programs write such lines, so they name no system */

    /* Only with the meaning CAUSE. */
    const struct log_cause *cause;
    const char *says;     /* its sentence, with fields */
    int64_t least_us;     /* a line with a shorter duration does not match */
    uint32_t least_times; /* fewer lines are not told */
    uint32_t least_term;  /* a line with a lower {term} is left to the rules below */
};

/* `= leads WORD`: what it takes to act as the leader. */
enum log_leading {
    LEADS_BY_MAJORITY, /* `with a majority`, the default */
    LEADS_ALONE,       /* `alone`: it acts until it learns that it should not */
    LEADS_UNATTENDED, /* `unattended`: alone, and what it has set up works on if its process dies */
    LEADS_WATCHED, /* `with sentinels`: alone, and other processes choose it and tell the clients */
    LEADS_TOGETHER, /* `together`: every member of a Primary component takes writes */
};

/* `= runs vault for Vault`: a real system that can play what the logs show. */
struct log_runner {
    char system[LOG_WORDS_BYTES]; /* with its options */
    char product[LOG_WORD_BYTES]; /* it is only for this one; or "" */
};

enum { LOG_RUNNERS_MAX = 2 };

struct log_system {
    const char *path;            /* of its file */
    char name[LOG_WORD_BYTES];   /* of its file, without .logs */
    char title[LOG_WORDS_BYTES]; /* `# logs: etcd` */
    enum log_leading leading;
    bool has_shards; /* `= shards`: each has a leader of its own, and no line names it */
    /* `= timeout 1s..5s NAME`: what T is where no line says; and what the system calls it */
    int64_t timeout_least_us, timeout_most_us;
    char timeout_name[LOG_WORDS_BYTES];
    struct delay silence; /* `= silence T..2T`: from a fault to the first candidacy */
    int64_t heartbeat_us; /* `= heartbeat 10s`: a leader says `leads` at least that often; or 0 */
    int64_t news_us;      /* `= news 2s`: all who can hear learn a term within that; or 0 */
    char term[LOG_WORD_BYTES];  /* `= term epoch`: its word for a term; "term" */
    char minor[LOG_WORD_BYTES]; /* `= minor metadata`: groups with this word are told of last */
    const struct log_rule *rules;
    int rule_count;
    struct log_cause *const *causes;
    int cause_count;
    char relies_on[LOG_WORDS_BYTES]; /* `= relies on etcd consul`: their causes count; each name is
                                        followed by a blank */
    char embeds[LOG_WORDS_BYTES];    /* `= embeds postgresql`: in the same form */
    bool is_unfenced;                /* `= unfenced`: nothing stops a leader that was replaced */
    char borrows[LOG_WORDS_BYTES]; /* `= borrows vault`: its causes count in members' logs; or "" */
    bool quits_silently; /* `= quits silently`: a leader need not log that it steps down */
    struct log_runner runners[LOG_RUNNERS_MAX];
    int runner_count;
    char unwatched[LOG_WORD_BYTES];  /* the title if no line is a watcher's; or "" */
    bool is_common;                  /* `= common`: no system, but causes that strike any */
    const struct log_system *common; /* the rules that are so, or NULL */
};

/* Does the rule only state names or settings, rather than an event? */
static inline bool rule_only_declares(const struct log_rule *rule) {
    const uint64_t declaring = MEANS(NOTE) | MEANS(SAME) | MEANS(TIMEOUT) | MEANS(TIMES) |
                               MEANS(WATCHER) | MEANS(PRODUCT) | MEANS(FOREIGN);
    return (rule->means & ~declaring) == 0 && rule->sends[0] == '\0' && rule->receives[0] == '\0';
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

/* Is `part` a part of the members of this system, so that they write its lines, too? */
bool rules_embed(const struct log_system *system, const struct log_system *part);

/* Has the system a rule with any of these meanings? */
bool rules_have_meaning(const struct log_system *system, uint64_t meanings);
