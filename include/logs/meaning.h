/* logs/meaning.h - what the lines of a system's log mean: a file assets/systems/NAME.logs, read.
 *
 * Its language is described in assets/manual/logs.md.  A line of it is one of
 *
 *     # logs: TITLE
 *     = SETTING VALUE
 *     MEANING... [DELAY] ["WORDS"]  PATTERN        two blanks or more stand before the pattern
 */
#ifndef LOGS_MEANING_H
#define LOGS_MEANING_H

#include "base/err.h"

/* symbol, word, may repetitions be folded into one fact?, what a line of this meaning says */
#define MEANINGS(X)                                                                                \
    X(LEADER, "leader", false, "it has become the leader")                                         \
    X(LEADS, "leads", true, "it still leads")                                                      \
    X(READY, "ready", false, "as the leader it takes writes from now on")                          \
    X(DOWN, "down", false, "it stops leading because it has lost contact")                         \
    X(RESIGNS, "resigns", false, "it stops leading for another reason")                            \
    X(FOLLOWER, "follower", true, "it does not lead")                                              \
    X(FOLLOWS, "follows", true, "it follows {who}, or a leader that it does not name")             \
    X(LOST, "lost", true, "it follows {who} no longer")                                            \
    X(PROBES, "probes", true, "it asks whether it could win an election")                          \
    X(CANDIDATE, "candidate", false, "it stands for election")                                     \
    X(HANDED, "handed", false, "the leader asks it to take over")                                  \
    X(NAMES, "names", true, "it says that {who} leads, perhaps from hearsay")                      \
    X(COPIES, "copies", false, "it copies from {who}, whose writes can now find a majority")       \
    X(ELECTED, "elected", false, "as a watcher it is elected to choose the next leader")           \
    X(DEMOTES, "demotes", false, "it finds that {who} is a leader too many, and makes it follow")  \
    X(RIVAL, "rival", true, "it hears {who} act as a leader")                                      \
    X(MISSED, "missed", true, "it has not heard {who}, or its leader, for a while")                \
    X(GONE, "gone", true, "its connection to {who}, or to its leader, is closed")                  \
    X(HEARS, "hears", true, "it hears {who}")                                                      \
    X(START, "start", false, "it starts")                                                          \
    X(STOPPING, "stopping", false, "it is told to end, and may work on for a while")               \
    X(STOP, "stop", false, "it ends")                                                              \
    X(WOKE, "woke", false, "it has not run for {long}")                                            \
    X(TROUBLE, "trouble", true, "it warns of something that may cause a failover")                 \
    X(WATCHER, "watcher", true, "it is a process that watches the members, not a member")          \
    X(SAME, "same", true, "{who} and {as} are one member")                                         \
    X(TIMEOUT, "timeout", true, "the time-out T is {long}")                                        \
    X(TIMES, "times", true, "the time-out T is {count} times what `timeout` says")                 \
    X(FOREIGN, "foreign", true, "it is something else, which these rules would misread")           \
    X(NOTE, "note", true, "nothing but what its fields say")

enum meaning {
#define X(symbol, word, folds, says) MEANS_##symbol,
    MEANINGS(X)
#undef X
    MEANING_COUNT
};
#define MEANS(symbol) (UINT32_C(1) << MEANS_##symbol)

/* One end of a delay: so many thousandths of the time-out T, plus a fixed time: "2T", "T-2s". */
struct delay_end {
    int32_t permille;
    int64_t plus_us;
};
/* How long before a line it happened, what the line tells of: "0.9T..2T", "1s..4s", "2T". */
struct delay {
    bool given;
    struct delay_end least, most;
};

enum { LOG_WORD_BYTES = 24, LOG_WORDS_BYTES = 64 };

struct log_rule {
    uint32_t means;                /* MEANS() of each of its meanings */
    char sends[LOG_WORD_BYTES];    /* `>ask`: a message of this name left for {who}; or "" */
    char receives[LOG_WORD_BYTES]; /* `<ask`: one came from {who}; or "" */
    struct delay delay;            /* with `timeout`: T is so many times {long}, "2T" */
    char words[LOG_WORDS_BYTES];   /* for the story, "its disk was slow"; or "" */
    const struct log_system *system;
    int line;            /* in its file, from 1 */
    const char *pattern; /* as it stands there */
};

/* `= leads WORD`: what it takes to act as the leader. */
enum log_leading {
    LEADS_BY_MAJORITY, /* `with a majority`, the default */
    LEADS_ALONE,       /* `alone`: it acts until it learns that it should not */
    LEADS_UNATTENDED, /* `unattended`: alone, and what it has set up works on if its process dies */
    LEADS_WATCHED,    /* `watched`: alone, and other processes choose it and tell the clients */
};

struct log_system {
    const char *path;            /* of its file */
    char name[LOG_WORD_BYTES];   /* of its file, without .logs */
    char title[LOG_WORDS_BYTES]; /* `# logs: etcd` */
    enum log_leading leading;
    /* `= timeout 1s..5s NAME`: what T is where no line says; and what the system calls it */
    int64_t timeout_least_us, timeout_most_us;
    char timeout_name[LOG_WORDS_BYTES];
    struct delay silence;       /* `= silence T..2T`: from a fault to the first candidacy */
    int64_t beat_us;            /* `= beat 10s`: a leader says `leads` at least that often; or 0 */
    int64_t news_us;            /* `= news 2s`: all who can hear learn a term within that; or 0 */
    char term[LOG_WORD_BYTES];  /* `= term epoch`: its word for a term; "term" */
    char minor[LOG_WORD_BYTES]; /* `= minor metadata`: groups with this word are told of last */
    const struct log_rule *rules;
    int rule_count;
};

#endif
