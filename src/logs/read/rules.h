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
#include "logs/read/pattern.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* symbol, word, may repetitions be folded into one fact?, what a line of this meaning says */
#define MEANINGS(X)                                                                                \
    X(LEADER, "leader", false, "it has become the leader")                                         \
    X(LEADS, "leads", true, "it still leads")                                                      \
    X(READY, "ready", false, "as the leader it takes writes from now on")                          \
    X(DOWN, "steps-down", false, "it steps down because it has lost contact")                      \
    X(RESIGNS, "resigns", false, "it steps down for another reason")                               \
    X(FOLLOWER, "follower", true, "it does not lead")                                              \
    X(FOLLOWS, "follows", true, "it follows {who}, or a leader that it does not name")             \
    X(LOST, "lost", true, "it no longer follows {who}")                                            \
    X(PROBES, "pre-vote", true, "it starts a pre-vote, asking whether it could win an election")   \
    X(CANDIDATE, "candidate", false, "it starts an election")                                      \
    X(HANDED, "switchover", false, "the leader asks it to take over")                              \
    X(NAMES, "names", true, "it says that {who} leads, perhaps from hearsay")                      \
    X(COPIES, "replicates", false,                                                                 \
      "it replicates from {who}, whose writes can now find a majority")                            \
    X(ELECTED, "elected", false, "as a Sentinel it is elected to run the failover")                \
    X(DEMOTES, "demotes", false, "it finds that {who} is a second leader, and demotes it")         \
    X(RIVAL, "rival", true, "it hears {who} act as a leader")                                      \
    X(MISSED, "missed", true, "it has not heard from {who}, or its leader, for a while")           \
    X(GONE, "disconnected", true, "its connection to {who}, or to its leader, is closed")          \
    X(HEARS, "hears", true, "it hears {who}")                                                      \
    X(START, "start", false, "it starts")                                                          \
    X(STOPPING, "stopping", false,                                                                 \
      "it begins a graceful shutdown, and may keep working for a while")                           \
    X(STOP, "stop", false, "it shuts down")                                                        \
    X(WOKE, "paused", false, "it was paused for {long}")                                           \
    X(TROUBLE, "trouble", true, "it warns of something that may cause a failover")                 \
    X(WATCHER, "sentinel", true, "it is a process that monitors the nodes, and never leads")       \
    X(SAME, "same", true, "{who} and {as} are one node")                                           \
    X(TIMEOUT, "timeout", true, "the timeout T is {long}")                                         \
    X(TIMES, "times", true, "the timeout T is {count} times what `timeout` says")                  \
    X(FOREIGN, "foreign", true, "it is something else, which these rules would misread")           \
    X(NOTE, "note", true, "only what its fields say")

enum meaning {
#define X(symbol, word, folds, says) MEANS_##symbol,
    MEANINGS(X)
#undef X
    MEANING_COUNT
};

#define MEANS(symbol) (UINT32_C(1) << MEANS_##symbol)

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

struct log_rule {
    uint32_t means;                /* MEANS() of each of its meanings */
    char sends[LOG_WORD_BYTES];    /* `>ask`: a message of this name left for {who}; or "" */
    char receives[LOG_WORD_BYTES]; /* `<ask`: one came from {who}; or "" */
    struct delay delay;            /* with `timeout`: T as a multiple of {long}, "2T" */
    char words[LOG_WORDS_BYTES];   /* for the story, "its disk was slow"; or "" */
    const struct log_system *system;
    int line;            /* in its file, from 1 */
    const char *pattern; /* as written there */
};

/* `= leads WORD`: what it takes to act as the leader. */
enum log_leading {
    LEADS_BY_MAJORITY, /* `with a majority`, the default */
    LEADS_ALONE,       /* `alone`: it acts until it learns that it should not */
    LEADS_UNATTENDED, /* `unattended`: alone, and what it has set up works on if its process dies */
    LEADS_WATCHED, /* `with sentinels`: alone, and other processes choose it and tell the clients */
};

struct log_system {
    const char *path;            /* of its file */
    char name[LOG_WORD_BYTES];   /* of its file, without .logs */
    char title[LOG_WORDS_BYTES]; /* `# logs: etcd` */
    enum log_leading leading;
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
};

/* Does the rule only state names or settings, rather than an event? */
static inline bool rule_only_declares(const struct log_rule *rule) {
    const uint32_t declaring =
        MEANS(NOTE) | MEANS(SAME) | MEANS(TIMEOUT) | MEANS(TIMES) | MEANS(WATCHER);
    return (rule->means & ~declaring) == 0 && rule->sends[0] == '\0' && rule->receives[0] == '\0';
}

struct rule_file {
    struct log_system system;
    LIST(struct log_rule) rules;
    LIST(struct pattern) patterns; /* one for each rule */
    struct pool pool;
};

/* Parses `text` into a zeroed `self`; `path` and `text` are copied.  ERR_USAGE with
 * "PATH:LINE:COLUMN: what is wrong".  ERR_NO_MEMORY.  Free `self` after an error, too. */
enum err rules_read(struct rule_file *self, struct slice path, struct slice text,
                    struct err_info *info);

/* Frees `self`, which came from calloc(), and all that it owns. */
void rules_free(struct rule_file *self);

/* Has the system a rule with any of these meanings? */
bool rules_have_meaning(const struct log_system *system, uint32_t meanings);
