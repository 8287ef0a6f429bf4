/* logs.h - from log files to the story of an outage. */
#ifndef LOGS_H
#define LOGS_H

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include "judge.h"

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

/* ==== What happened, as far as the logs of a cluster tell: who led when, how long
 * nobody could act, whether two led, how the clocks differ.
 *
 * Times are microseconds since 1970, UTC if the logs have a zone, on one clock: that of the member
 * `reference`.  What is not known exactly is a span within which it lies.
 */

enum { MEMBER_NAME_BYTES = 64 };

/* A fact, with members for its names and on the common clock. */
struct entry {
    struct span at;
    int64_t last_us; /* of its last repetition */
    const struct fact *fact;
    const struct log *log;
    uint32_t means; /* its rule's; who follows or names itself `leads` */
    uint32_t term;  /* its own, or for `leader` that of the candidacy before; FACT_NO_TERM */
    uint8_t member; /* who wrote it */
    uint8_t who;    /* whom it speaks of; NODE_NONE: nobody, or nobody known */
    bool watcher;   /* written by a watcher beside the member: no sign that the member lives */
    const struct entry *cause; /* of a message that came: where it left, if that is logged; NULL */
};

struct member {
    char name[MEMBER_NAME_BYTES];
    bool has_log;       /* else others speak of it */
    bool only_watches;  /* a watcher, beside which no member is known: it never leads */
    struct span logs;   /* from the first line to the last, a watcher's too */
    struct span *wrote; /* when the member itself has lines, oldest first */
    size_t wrote_count;
    /* How far its clock is ahead of the reference's, at the end: the best guess, and the bounds
     * (TIME_PAST, TIME_NEVER: none). */
    int64_t ahead_us;
    struct span ahead;
    int64_t jump_us, jumped_us; /* its clock has moved against the others by this much, the most of
                                   all times, and about when; 0: it has not */
};

/* Why somebody could act no longer: symbol, name in JSON, is it inferred? */
#define ENDINGS(X)                                                                                 \
    X(NONE, "open", false)         /* it leads when the logs end */                                \
    X(UNKNOWN, "unknown", true)    /* no log tells what became of it */                            \
    X(GAVE_WAY, "gave way", false) /* to a higher term, or to another leader */                    \
    X(RESIGNED, "resigned", false)                                                                 \
    X(STOPPED, "stopped", false)                                                                   \
    X(PAUSED, "paused", false)    /* it says itself that it did not run */                         \
    X(DIED, "died", true)         /* its log stops, and goes on with a start or not at all */      \
    X(FROZEN, "frozen", true)     /* its log stops, and goes on later */                           \
    X(CUT_OFF, "cut off", true)   /* it lives, but has lost the others or they have lost it */     \
    X(SILENT, "silent", true)     /* the others hear it no more: dead, frozen or cut off */        \
    X(REPLACED, "replaced", true) /* another leads, and nothing tells why */

enum ending {
#define X(symbol, name, inferred) ENDING_##symbol,
    ENDINGS(X)
#undef X
};
const char *ending_name(enum ending ending);
bool ending_is_inferred(enum ending ending);

/* A time in which one member could act as the leader, without a break. */
struct reign {
    uint8_t member;
    uint32_t term;     /* FACT_NO_TERM */
    struct span from;  /* it became the leader, or went on after a break */
    struct span ready; /* from then on it could act */
    struct span until; /* … and then no longer */
    struct span said;  /* until then it took itself for the leader, and ran; not before `until` */
    enum ending ending;
    bool before;  /* it led before the logs tell of it: `from` is where they begin to */
    bool hearsay; /* only the others say that it led */
    bool again;   /* it goes on after a break, unelected */
    /* Where leaders act alone: the others lost it then, yet it led on.  Else all 0. */
    struct span deserted;
    uint8_t other;              /* GAVE_WAY, RESIGNED, REPLACED: to whom, by whom; NODE_NONE */
    uint8_t clock;              /* whose clock `until` was read off */
    bool assumed;               /* … and others' were taken to agree with that */
    int64_t noticed_us;         /* that member noticed the end so much later at least */
    const struct entry *reason; /* the line that says why it gave way, resigned or stopped; NULL */
    const struct entry *began;  /* the line that shows it; of `again` perhaps NULL */
    const struct entry *ended; /* the line that shows `until`, or from which it is inferred; NULL */
    const struct entry *quit;  /* its own line that it leads no more; NULL */
};

/* How long something lasted. */
struct length {
    int64_t least_us, most_us;
    bool assumed; /* … if two clocks agree, which the logs cannot tell */
};

/* A time in which nobody could act. */
struct gap {
    struct span from, until;
    struct length length;
    const struct reign *before, *after; /* NULL: the logs begin in it, or end */
    bool one_side;                      /* only for those who could not reach `before` */
    bool unsure; /* somebody whose log is missing may have led: it lasts 0 at least */
};

/* A time in which two said that they lead. */
struct overlap {
    const struct reign *older, *newer;
    struct span from, until;
    struct length length;
    bool can_have_acted; /* both; else the older one had no majority */
    bool proven; /* both can have acted, by their own lines, whatever the clocks: nothing in it is
                    inferred */
};

/* Something that happened to a member, leader or not, which it has not logged. */
struct absence {
    uint8_t member;
    enum ending kind; /* PAUSED, DIED, FROZEN, CUT_OFF or SILENT */
    struct span from;
    int64_t until_us;         /* it is heard again, or starts; TIME_NEVER: not in these logs */
    const struct entry *sign; /* the line from which it is inferred */
};

/* All lists are oldest first. */
struct account {
    const struct facts *facts; /* borrowed */
    const struct log_system *system;
    const char *group;             /* which election of the logs this is; "": there is only one */
    const char *groups[4];         /* others, "" behind them … */
    int group_count;               /* … of so many others */
    const struct log_system *also; /* another system with leaders in these logs; NULL */
    struct member member[NODES_MAX];
    uint8_t members;   /* 1 or more; those with logs come first */
    uint8_t reference; /* whose clock counts */
    bool zoned, dated; /* of its logs */
    int32_t zone_s;
    struct span logs;    /* from the first line to the last */
    struct span timeout; /* T, in microseconds */
    enum { TIMEOUT_ASSUMED, TIMEOUT_MEASURED, TIMEOUT_LOGGED, TIMEOUT_GIVEN } timeout_from;
    bool timeout_matters;  /* some length rests on it */
    struct entry *entries; /* of this system and group */
    size_t entry_count;
    struct reign *reigns;
    size_t reign_count;
    struct gap *gaps;
    size_t gap_count;
    struct overlap *overlaps;
    size_t overlap_count;
    struct absence *absences;
    size_t absence_count;
};

/* What a person has said about the logs; NULL and 0: it is found out. */
struct account_options {
    const char *system; /* the name of its rules */
    const char *group;  /* a part of its name */
    int64_t timeout_us;
};

/* ERR_TRACE with a sentence in *info: no line says anything about an election, or the options name
 * what is not there.  ERR_NO_MEMORY.  account_close() is needed all the same.  The account is valid
 * until the facts change. */
enum err account_open(struct account *self, const struct facts *facts,
                      const struct account_options *options, struct err_info *info);
void account_close(struct account *self);

static inline int64_t span_middle(struct span span) {
    return span.from_us + (span.to_us - span.from_us) / 2;
}
/* When the first thing went wrong: the end of the first reign that has one; TIME_NEVER. */
int64_t account_incident_us(const struct account *self);
/* Does some length, or the order of two leaders, rest on clocks that are only taken to agree? */
bool account_assumes_clocks(const struct account *self);
/* How many lines of the logs its entries stand for. */
uint64_t account_lines(const struct account *self);
/* By how much its `ahead_us` may be wrong; TIME_NEVER: by any amount. */
int64_t member_within_us(const struct member *self);

/* ==== The reader: from the bytes of log files to `struct facts`.
 *
 * Add all rules first, then read logs by path or feed them in pieces.  A function that fails
 * explains why in *info.  After ERR_NO_MEMORY the reader can only be closed.
 */

struct log_reader;
struct log_input; /* a file or a command whose bytes are fed */

struct log_reader *log_reader_open(void);       /* NULL: no memory */
void log_reader_close(struct log_reader *self); /* NULL is allowed; frees inputs and facts, too */

/* Adds the rules of one system, replacing any with the same name.  The name is `path` without
 * folder and `.logs`; `text` is copied.  Only allowed before the first line is read or explained.
 * ERR_USAGE: "PATH:LINE:COLUMN: what is wrong". */
enum err log_reader_rules(struct log_reader *self, const char *path, const char *text,
                          size_t length, struct err_info *info);

/* Reads a file (compressed or not), all files below a folder, or standard input ("-").  Files
 * without any time stamp are skipped, as is anything in a folder that is not a log.
 * ERR_USAGE: it cannot be opened.  ERR_TRACE: it is not text.  ERR_READ. */
enum err log_reader_path(struct log_reader *self, const char *path, struct err_info *info);
/* The same for a descriptor, which stays open.  `path` is its name in messages.  `head` holds the
 * bytes that the caller has already read from it, if any. */
enum err log_reader_descriptor(struct log_reader *self, const char *path, int fd, const char *head,
                               size_t head_bytes, struct err_info *info);
/* Call after reading.  ERR_TRACE: none of the inputs was a log. */
enum err log_reader_check(const struct log_reader *self, struct err_info *info);

/* Adds a log that is still growing; the reader owns it.  `path` and `stem` are copied.  If `stem`
 * is NULL, it is derived from the path.  NULL: no memory. */
struct log_input *log_reader_input(struct log_reader *self, const char *path, const char *stem);
/* Its next bytes, uncompressed, in pieces of any size.  A line counts once it is complete. */
enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info);
/* Ends the input.  An unfinished last line counts too. */
enum err log_input_end(struct log_input *self, struct err_info *info);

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

/* ==== The account of an outage as a recording: a header, events and a verdict, just
 * as a trace file gives them.
 *
 * The events are numbered and in the order of time, with the judges' violations among them.  Time 0
 * is `header.logs.began_us` on the clock of the logs.
 */

struct log_recording {
    struct trace_header header;   /* `program` is left to the caller */
    struct trace_verdict verdict; /* of the events so far: whole behind the last one */
    struct log_telling *telling;  /* owned */
};

/* account: borrowed until the recording is closed.  ERR_NO_MEMORY; then nothing is left open. */
enum err log_recording_open(struct log_recording *self, const struct account *account);
/* The same of logs that are still written: a member whose log has no later line stays as it is. */
enum err log_recording_open_live(struct log_recording *self, const struct account *account);
/* False: there are no more.  Never fails. */
bool log_recording_next(struct log_recording *self, struct event *out);
/* Also of one that is all zero, or closed. */
void log_recording_close(struct log_recording *self);

/* ==== An account in words, for somebody who has been up all night.
 *
 * Times are those of the reference member's log.  What is inferred has "probably" or "about" before
 * it, and a length that is not known exactly is a range.
 */

enum { STORY_LINES_MAX = 10 };

/* Hears the lines one by one, without their line breaks; what is a stranger's is made visible. */
struct listener {
    void (*hear)(struct listener *self, const char *line);
};

/* The story, in STORY_LINES_MAX lines at most unless `all` reigns are wanted. */
void account_tell(const struct account *account, bool all, struct listener *to);
/* What these logs cannot tell and which further log would, and what was read. */
void account_tell_limits(const struct account *account, struct listener *to);

#endif
