/* logs/facts.h - rules, the facts that they find in logs, and what follows from these. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/node.h"
#include "logs/analyse/analysis.h"
#include "trace/logged.h"

struct log_reader;

/* ==== Rules: what the lines of a system's log mean, from assets/systems/NAME.logs.
 *
 * The language is described in assets/manual/logs.md.  A line is one of
 *
 *     # logs: TITLE
 *     = SETTING VALUE
 *     MEANING... [DELAY] ["WORDS"]  PATTERN        with two or more blanks before the pattern
 */

/* symbol, word, may repetitions be folded into one fact?, what a line of this meaning says */
#define MEANINGS(X)                                                                                \
    X(LEADER, "leader", false, "it has become the leader")                                         \
    X(LEADS, "leads", true, "it still leads")                                                      \
    X(READY, "ready", false, "as the leader it takes writes from now on")                          \
    X(DOWN, "down", false, "it steps down because it has lost contact")                            \
    X(RESIGNS, "resigns", false, "it steps down for another reason")                               \
    X(FOLLOWER, "follower", true, "it does not lead")                                              \
    X(FOLLOWS, "follows", true, "it follows {who}, or a leader that it does not name")             \
    X(LOST, "lost", true, "it no longer follows {who}")                                            \
    X(PROBES, "probes", true, "it asks whether it could win an election")                          \
    X(CANDIDATE, "candidate", false, "it starts an election")                                      \
    X(HANDED, "handed", false, "the leader asks it to take over")                                  \
    X(NAMES, "names", true, "it says that {who} leads, perhaps from hearsay")                      \
    X(COPIES, "copies", false, "it copies from {who}, whose writes can now find a majority")       \
    X(ELECTED, "elected", false, "as a watcher it is elected to choose the next leader")           \
    X(DEMOTES, "demotes", false, "it finds that {who} is a second leader, and demotes it")         \
    X(RIVAL, "rival", true, "it hears {who} act as a leader")                                      \
    X(MISSED, "missed", true, "it has not heard from {who}, or its leader, for a while")           \
    X(GONE, "gone", true, "its connection to {who}, or to its leader, is closed")                  \
    X(HEARS, "hears", true, "it hears {who}")                                                      \
    X(START, "start", false, "it starts")                                                          \
    X(STOPPING, "stopping", false, "it is asked to stop, and may keep working for a while")        \
    X(STOP, "stop", false, "it ends")                                                              \
    X(WOKE, "woke", false, "it has not run for {long}")                                            \
    X(TROUBLE, "trouble", true, "it warns of something that may cause a failover")                 \
    X(WATCHER, "watcher", true, "it is a process that watches the members, not a member")          \
    X(SAME, "same", true, "{who} and {as} are one member")                                         \
    X(TIMEOUT, "timeout", true, "the time-out T is {long}")                                        \
    X(TIMES, "times", true, "the time-out T is {count} times what `timeout` says")                 \
    X(FOREIGN, "foreign", true, "it is something else, which these rules would misread")           \
    X(NOTE, "note", true, "only what its fields say")

enum meaning {
#define X(symbol, word, folds, says) MEANS_##symbol,
    MEANINGS(X)
#undef X
    MEANING_COUNT
};
#define MEANS(symbol) (UINT32_C(1) << MEANS_##symbol)

/* One bound of a delay: thousandths of the time-out T plus a fixed time, as in "2T" or "T-2s". */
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

/* ==== Facts: the few lines that match a rule, and when each log was written to.  All other lines
 * are only counted.
 *
 * Times are microseconds since 1970 on the writer's clock: UTC if the stamp has a zone, else the
 * wall time counted as UTC.
 */

/* Both ends are inclusive. */
struct span {
    int64_t from_us, to_us;
};

#define FACT_NO_TERM UINT32_MAX
enum { FACT_TEXT_BYTES = 200 };

/* A line that matches a rule.  Strings are never NULL, but "" if the pattern has no such field.
 * Equal names are the same pointer.  They live as long as the facts. */
struct fact {
    struct span at; /* when it was written: within the precision of its stamp, narrowed by the
                       lines around it */
    const struct log_rule *rule;
    const char *me, *who, *as; /* {ip} {port} is `who`, "ip:port"; beside {who} it is `as` */
    const char *group, *key;
    uint32_t term;   /* {term}, {hex}; FACT_NO_TERM */
    uint32_t count;  /* {count}; 0 */
    int64_t long_us; /* {long}, {ms}, {s}; -1 */
    /* Equal lines repeated at a steady pace are folded into one fact. */
    uint32_t times;  /* 1 or more */
    int64_t last_us; /* of the last of them; at.from_us if there is one */
    uint64_t line_no;
    const char *text; /* a readable excerpt that includes the match */
};

/* What one process wrote into one file, between backward jumps of its clock. */
struct log {
    const char *path;   /* as it was given or found; "stdin"; of --follow the command */
    const char *stem;   /* the part of the path that distinguishes it from the others */
    const char *source; /* who wrote it, if the lines say so (syslog's host, `redis-1 | `); "" */
    bool resumes;       /* it continues the previous log in the list, after the stamps went back:
                           the clock jumped, or files were concatenated */
    bool echoes;        /* … and it repeats that log's last line, so they were concatenated */
    bool zoned, dated;  /* its stamps have a zone; a year (else guessed from the file) */
    int32_t zone_s;     /* east of UTC, if zoned */
    bool newest_first;  /* in the file; here everything is oldest first */
    struct fact *facts; /* of all systems, in the order in which they happened */
    size_t fact_count;
    /* When it has lines, oldest first; at least one span.  The gaps are half a second or longer.
     * In a long log, short gaps far from any fact are dropped. */
    struct span *spans;
    size_t span_count;
};

struct facts {
    struct log *logs; /* in the order of the operands; rotated parts oldest first */
    size_t log_count;
    uint64_t lines;             /* all that are not empty */
    uint64_t unstamped;         /* of these, without a time */
    uint64_t damaged;           /* of these, truncated, too long or not text */
    const char *const *skipped; /* files of a folder that are no logs */
    size_t skipped_count;
};

/* A reader without rules.  NULL: no memory. */
struct log_reader *log_reader_open(void);
/* Adds the rules of one system, replacing any with the same name.  The name is `path` without
 * folder and `.logs`; `text` is copied.  Only allowed before the first line is read or explained.
 * ERR_USAGE: "PATH:LINE:COLUMN: what is wrong". */
enum err log_reader_rules(struct log_reader *self, const char *path, const char *text,
                          size_t length, struct err_info *info);

/* Everything read so far, possibly no logs at all.  NULL: no memory.  The lists and the `text` of
 * facts are valid until the next call, even if more is fed.  Other strings, rules and systems live
 * as long as the reader. */
const struct facts *log_reader_facts(struct log_reader *self);

enum { LOG_FITS_MAX = 16 };

/* How one line is understood. */
struct log_explanation {
    bool stamped;      /* it has a time; else `at`, `zoned`, `dated` and `zone_s` say nothing */
    struct span at;    /* as in `struct fact` */
    bool zoned, dated; /* as in `struct log` */
    bool has_day;      /* else it is a time of day alone */
    int32_t zone_s;
    const char *source; /* as in `struct log` */
    const char *text;   /* what patterns are matched against; valid until the next line */
    struct fact facts[LOG_FITS_MAX]; /* one for each rule that counts */
    int fact_count;
};
/* Does not change the facts. */
enum err log_reader_explain(struct log_reader *self, const char *line, struct log_explanation *out,
                            struct err_info *info);

/* ==== The analysis of a cluster's logs: who led when, how long there was no leader, whether two
 * led at once, and how the clocks differ.
 *
 * Times are microseconds since 1970 (UTC if the logs have a zone) on the clock of the member
 * `reference`.  A time that is not known exactly is a span that contains it.
 */

enum { MEMBER_NAME_BYTES = 64, STORY_LINES_MAX = 10 };

/* A growable array; zeroed, it is empty.  Its owner frees `at`. */
#define LIST(type)                                                                                 \
    struct {                                                                                       \
        type *at;                                                                                  \
        size_t count, capacity;                                                                    \
    }
typedef LIST(struct span) span_list;

static inline int64_t span_middle(struct span span) {
    return span.from_us + (span.to_us - span.from_us) / 2;
}

/* A fact with its names resolved to members and its times on the common clock. */
struct entry {
    struct span at;
    int64_t last_us; /* of its last repetition */
    const struct fact *fact;
    const struct log *log;
    uint32_t means; /* as its rule says, except that a member that names itself `leads` */
    uint32_t term;  /* its own, or for `leader` that of the last candidacy; or FACT_NO_TERM */
    uint8_t member; /* who wrote it */
    uint8_t who;    /* whom it is about, or NODE_NONE */
    bool watcher;   /* written by the member's watcher, so no proof that the member runs */
    const struct entry *cause; /* for a received message the line that sent it, or NULL */
};

struct member {
    char name[MEMBER_NAME_BYTES];
    bool has_log;       /* otherwise it is only mentioned by others */
    bool only_watches;  /* a watcher without a known member: it never leads */
    struct span logs;   /* from its first line to its last, including its watcher's */
    span_list activity; /* when the member itself wrote lines, oldest first */
    /* How far its clock is ahead of the reference at the end of the logs: the best guess, and the
     * bounds (TIME_PAST, TIME_NEVER: unbounded). */
    int64_t ahead_us;
    struct span ahead;
    int64_t jump_us, jumped_us; /* the largest jump of its clock (0: none), and about when */
};

/* Why a leader could no longer act. */
enum ending {
    ENDING_NONE,     /* it still leads when the logs end */
    ENDING_UNKNOWN,  /* no log shows what became of it */
    ENDING_GAVE_WAY, /* to a higher term or to another leader */
    ENDING_RESIGNED,
    ENDING_STOPPED,
    ENDING_PAUSED,   /* it logged that it did not run */
    ENDING_DIED,     /* its log stops, and resumes with a start or not at all */
    ENDING_FROZEN,   /* its log stops and resumes later */
    ENDING_CUT_OFF,  /* it runs, but has lost contact with the others */
    ENDING_SILENT,   /* the others no longer hear it: dead, frozen or cut off */
    ENDING_REPLACED, /* another member leads, and nothing shows why */
};

extern const struct ending_row {
    const char *name; /* in JSON */
    bool inferred;
    enum logged_kind event;
    const char *words; /* in the report, after the member's name */
} ending_table[];

/* An unbroken period in which one member could act as the leader. */
struct tenure {
    uint8_t member;
    uint32_t term;       /* or FACT_NO_TERM */
    struct span from;    /* it became the leader, or resumed */
    struct span ready;   /* it could act from here … */
    struct span until;   /* … to here */
    struct span claimed; /* it ran and believed that it led until here; not before `until` */
    enum ending ending;
    bool led_before; /* its election is not in the logs; `from` is the earliest that they show */
    bool hearsay;    /* only other members say that it led */
    bool resumed;    /* it continues after an interruption, without an election */
    struct span isolated; /* when a leader that acts alone lost the others yet led on; or all 0 */
    uint8_t other;        /* GAVE_WAY, RESIGNED, REPLACED: its successor, or NODE_NONE */
    uint8_t clock;        /* the member on whose clock `until` was measured */
    bool assumed;         /* `until` assumes that other clocks agree with that one */
    int64_t noticed_us;   /* that member noticed the end at least this much later */
    /* The evidence; each may be NULL, `began` only if it resumed. */
    const struct entry *began, *ended; /* for `from` and `until` */
    const struct entry *reason;        /* why it gave way, resigned or stopped */
    const struct entry *quit;          /* its own line that shows that it no longer leads */
};

/* A period in which no leader could act. */
struct gap {
    struct span from, until;
    struct duration_range length;
    const struct tenure *before, *after; /* NULL: the logs begin or end within the gap */
    bool one_side;                       /* only for those who could not reach `before` */
    bool unsure;                         /* a member whose log is missing may have led */
};

/* A period in which two members claimed to lead. */
struct overlap {
    const struct tenure *older, *newer;
    struct span from, until;
    struct duration_range length;
    bool can_have_acted; /* both; otherwise the older one had no majority */
    bool proven;         /* both can have acted, by their own lines and whatever the clocks */
};

/* An inferred failure of a member, leader or not. */
struct absence {
    uint8_t member;
    enum ending kind; /* PAUSED, DIED, FROZEN, CUT_OFF or SILENT */
    struct span from;
    int64_t until_us; /* it is heard again or restarts; TIME_NEVER: not in these logs */
    const struct entry *evidence;
};

/* All lists are oldest first. */
struct analysis {
    const struct facts *facts; /* borrowed */
    const struct log_system *system;
    const struct log_system *also; /* another system with leaders in these logs, or NULL */
    const char *group;             /* the election that was analysed; "" if there is only one */
    const char *other_group;       /* the first of the others … */
    int other_groups;              /* … and their number */
    struct member member[NODES_MAX];
    uint8_t members;   /* 1 or more; those with logs come first */
    uint8_t reference; /* whose clock is the common one */
    bool zoned, dated; /* as in its `struct log` */
    int32_t zone_s;
    struct span logs;    /* from the first line to the last */
    struct span timeout; /* T, in microseconds */
    enum { TIMEOUT_ASSUMED, TIMEOUT_MEASURED, TIMEOUT_LOGGED, TIMEOUT_GIVEN } timeout_from;
    bool timeout_matters;       /* some duration depends on it */
    LIST(struct entry) entries; /* of this system and group */
    LIST(struct tenure) tenures;
    LIST(struct gap) gaps;
    LIST(struct overlap) overlaps;
    LIST(struct absence) absences;
};

/* The result is valid until the facts change.  ERR_TRACE with a message in *info: no line is about
 * an election, or the options match nothing.  ERR_NO_MEMORY.  Close it after an error, too. */
enum err analysis_open(struct analysis *self, const struct facts *facts,
                       const struct analysis_options *options, struct err_info *info);
void analysis_close(struct analysis *self);
/* Does a duration, or the order of two leaders, depend on clocks that are only assumed to agree? */
bool analysis_assumes_clocks(const struct analysis *self);
/* The number of log lines behind its entries. */
uint64_t analysis_lines(const struct analysis *self);
/* The largest possible error of `ahead_us`; TIME_NEVER: unbounded. */
int64_t member_within_us(const struct member *self);

/* Receives a report line by line, without line breaks; foreign text is made visible. */
struct line_sink {
    void (*put)(struct line_sink *self, const char *line);
};

/* The story of the outage, in at most STORY_LINES_MAX lines unless `all` tenures are wanted. */
void analysis_report(const struct analysis *analysis, bool all, struct line_sink *to);
/* What these logs cannot tell, which other log would, and how much was read. */
void analysis_report_limits(const struct analysis *analysis, struct line_sink *to);
