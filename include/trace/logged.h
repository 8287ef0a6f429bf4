/* trace/logged.h - a recording that is made of log files (assets/manual/logs.md).
 *
 * It has one kind of event beside violations, EVENT_LOG: what a line says, or what is inferred from
 * one, and how its member stands after that.  Here are the tables of both, their fold and their
 * words.  Pure; times are those of the trace, in microseconds.
 */
#ifndef TRACE_LOGGED_H
#define TRACE_LOGGED_H

#include "trace/header.h"

/* How much an event matters. */
enum logged_weight {
    WEIGHT_NONE,   /* never listed: it only moves the state */
    WEIGHT_DETAIL, /* in lists */
    WEIGHT_BEAT,   /* … and in the story of an incident */
    WEIGHT_MARK,   /* … and on the timeline: time without any of these is quiet */
};

/* Symbol, name in JSON, sign (one column), weight, its words, and few of them ("": the same).
 * In these @ is the member, $ the other, # the message, % the length; what stands in [] is left
 * out if there is no other; * is ", term 3", if there is one. */
#define HAPPENINGS(X)                                                                              \
    X(BEGIN, "begin", "·", DETAIL, "the logs begin", "")                                           \
    X(END, "end", "·", DETAIL, "the logs end", "")                                                 \
    X(WRITES, "writes", "·", NONE, "@ writes to its log", "")                                      \
    X(WATCHES, "watches", "○", NONE, "@ only watches the others", "")                              \
    X(LOG_ENDS, "log-ends", "?", DETAIL, "no log tells of @ from here on", "")                     \
    X(STARTS, "starts", "●", MARK, "@ starts", "")                                                 \
    X(STOPPING, "stopping", "·", BEAT, "@ is told to stop", "")                                    \
    X(STOPS, "stops", "✖", MARK, "@ stops", "")                                                    \
    X(PAUSES, "pauses", "‖", MARK, "@ does not run, as it says later", "@ pauses")                 \
    X(WOKE, "woke", "▸", BEAT, "@ says that it was held up", "@ was held up")                      \
    X(WARNS, "warns", "!", BEAT, "@ warns of #", "@ warns")                                        \
    X(LEADS, "leads", "★", MARK, "@ leads*", "@ leads")                                            \
    X(ELECTED, "elected", "★", MARK, "@ becomes the leader*", "@ takes over")                      \
    X(READY, "ready", "★", BEAT, "@ can act as the leader", "@ can act")                           \
    X(LED, "led", "★", MARK, "@ leads already*", "@ leads already")                                \
    X(LEADS_ON, "leads-on", "★", MARK, "@ leads again*", "@ leads again")                          \
    X(HEARSAY, "hearsay", "★", MARK, "@ probably leads*: others say so", "@ probably leads")       \
    X(CLAIMS, "claims", "·", DETAIL, "@ says that it leads*", "")                                  \
    X(GIVES_WAY, "gives-way", "☆", MARK, "@ gives way[ to $]", "@ gives way")                      \
    X(STEPS_DOWN, "steps-down", "☆", MARK, "@ steps down", "")                                     \
    X(GIVES_UP, "gives-up", "☆", MARK, "@ steps down: it has lost contact", "@ steps down")        \
    X(DIES, "dies", "✖", MARK, "@ probably died", "")                                              \
    X(FREEZES, "freezes", "‖", MARK, "@ probably froze", "")                                       \
    X(CUT_OFF, "cut-off", "✂", MARK, "@ is probably cut off", "@ probably cut off")                \
    X(SILENT, "silent", "?", MARK, "@ is probably dead, frozen or cut off", "@ probably gone")     \
    X(REPLACED, "replaced", "☆", MARK, "@ probably leads no more[: $ does]", "@ probably out")     \
    X(VANISHES, "vanishes", "?", MARK, "no log tells what became of @", "no more of @")            \
    X(BACK, "back", "●", BEAT, "@ is heard of again", "@ is back")                                 \
    X(FOLLOWER, "follower", "●", DETAIL, "@ is a follower*", "")                                   \
    X(FOLLOWS, "follows", "●", BEAT, "@ follows $*", "@ follows $")                                \
    X(LOSES, "loses", "·", DETAIL, "@ has lost its leader[ $]", "")                                \
    X(PROBES, "probes", "◇", DETAIL, "@ asks whether it could win*", "")                           \
    X(CANDIDATE, "candidate", "◆", BEAT, "@ is a candidate*", "@ is a candidate")                  \
    X(HANDED, "handed", "·", BEAT, "@ is asked to take over", "")                                  \
    X(NAMES, "names", "·", DETAIL, "@ says that $ leads*", "")                                     \
    X(COPIES, "copies", "·", DETAIL, "@ copies from $", "")                                        \
    X(CHOOSES, "chooses", "◆", BEAT, "@ may choose the next leader*", "@ chooses")                 \
    X(DEMOTES, "demotes", "·", BEAT, "@ makes $ follow", "")                                       \
    X(RIVAL, "rival", "!", BEAT, "@ hears $ act as a leader", "@ has a rival")                     \
    X(MISSES, "misses", "·", DETAIL, "@ does not hear $", "")                                      \
    X(PARTED, "parted", "·", DETAIL, "@ has lost its connection[ to $]", "")                       \
    X(HEARS, "hears", "·", DETAIL, "@ hears $", "")                                                \
    X(SENDS, "sends", "•", DETAIL, "@ sends `#`[ to $]*", "")                                      \
    X(RECEIVES, "receives", "•", DETAIL, "@ gets `#`[ from $]*", "")                               \
    X(OUTAGE, "outage", "✗", MARK, "nobody can act for %", "outage: %")                            \
    X(UNLED, "unled", "✗", MARK, "the others have no leader for %", "outage: %")                   \
    X(OUTAGE_OVER, "outage-over", "·", NONE, "the outage is over", "")                             \
    X(TWO_ACT, "two-act", "!", MARK, "$ and @ lead for %: both can act", "two can act")            \
    X(TWO_MAY, "two-may", "!", MARK, "$ and @ may both lead, for %", "two may lead")               \
    X(TWO_SAY, "two-say", "☆", BEAT, "$ says for % that it leads, too: it has no majority",        \
      "$ has no majority")

enum happening {
#define X(symbol, name, sign, weight, words, few) HAPPENS_##symbol,
    HAPPENINGS(X)
#undef X
    HAPPENING_COUNT
};

/* How a member stands: symbol, name in JSON, word on a panel (? marks what is inferred), sign. */
#define STANDINGS(X)                                                                               \
    X(UNKNOWN, "unknown", "unknown", "?")                                                          \
    X(WATCHER, "watcher", "watcher", "○")                                                          \
    X(STARTED, "started", "started", "○") /* and has told no role since */                         \
    X(FOLLOWER, "follower", "follower", "●")                                                       \
    X(CANDIDATE, "candidate", "candidate", "◆")                                                    \
    X(ELECTED, "elected", "new leader", "☆") /* the leader, but it cannot act yet */               \
    X(LEADER, "leader", "leader", "★")                                                             \
    X(HEARSAY, "hearsay", "leader?", "★")        /* only others say so */                          \
    X(POWERLESS, "powerless", "ex-leader?", "☆") /* says that it leads, but can act no longer */   \
    X(STOPPED, "stopped", "stopped", "✖")                                                          \
    X(PAUSED, "paused", "paused", "‖")                                                             \
    X(DEAD, "dead", "dead?", "✖")                                                                  \
    X(FROZEN, "frozen", "frozen?", "‖")                                                            \
    X(SILENT, "silent", "gone?", "?")

enum standing_of_member {
#define X(symbol, name, word, sign) STANDS_##symbol,
    STANDINGS(X)
#undef X
    STANDS_COUNT
};

const char *happening_name(enum happening what);
const char *stands_name(enum standing_of_member standing);
const char *stands_word(enum standing_of_member standing);
const char *stands_sign(enum standing_of_member standing);
bool stands_is_inferred(enum standing_of_member standing);

/* Of any event of such a recording: a violation is a mark. */
enum logged_weight logged_weight(const struct event *event);
const char *logged_sign(const struct event *event);

/* ---- the fold: part of struct state ---------------------------------------------------------- */

/* How long something lasts; most_us TIME_NEVER: beyond an end of the logs. */
struct lasting {
    int64_t least_us, most_us;
    bool assumed; /* if the clocks agree */
};

struct logs_state {
    struct logged_member {
        enum standing_of_member standing, was; /* was: the last one that was not UNKNOWN */
        bool cut_off;                          /* probably */
        bool term_told;   /* it has logged its term since it took up its role, or this leader */
        int64_t since_us; /* it stands so */
        int64_t heard_us; /* it writes, or is heard by another, until then; TIME_PAST: never */
    } member[NODES_MAX];
    int64_t outage_us;       /* when the one began that lasts; TIME_NEVER: none does */
    struct lasting outage;   /* of that, in all */
    struct lasting longest;  /* of those that have begun; most_us 0: none has */
    uint32_t term;           /* of who became the leader last; TERM_NONE */
    bool accounted;          /* somebody has led, and the logs tell what became of it */
    struct node_set two_act; /* the last two of whom it is proven that both could act at once */
};

void logs_state_init(struct logs_state *self);
/* Requires an EVENT_LOG. */
void logs_state_event(struct logs_state *self, const struct event *event);
/* Who says that it leads, or is said to, whether it can act or not. */
struct node_set logs_claimants(const struct logs_state *self);
/* Who can act as the leader. */
struct node_set logs_actors(const struct logs_state *self);

/* ---- names ----------------------------------------------------------------------------------- */

/* What the members are called, made visible. */
struct names {
    char of[NODES_MAX][NAME_BYTES];
};
enum { NAME_COLS_MIN = 3 };
/* At most `cols` columns each (NAME_COLS_MIN or more), and no two alike: where one is too long,
 * first goes what all have in common. */
void names_fit(struct names *out, const struct trace_header *header, int cols);
/* Columns of the longest. */
int names_cols(const struct names *self);
/* "a", "a and b", "a, b and c" */
void names_add(struct text *out, const struct names *self, struct node_set set);

/* ---- words ----------------------------------------------------------------------------------- */

/* "5.4 to 7.3 s", "up to 40 ms", "at least 3 min 38 s": never more exact than it is known. */
void lasting_say(struct lasting lasting, struct text *out);
/* To what a length of that size is rounded. */
int64_t lasting_grain_us(int64_t us);
struct lasting logged_lasting(const struct event *event);

/* An EVENT_LOG, or the detail of a violation.  few: for little room. */
void logged_say(const struct trace_header *header, const struct names *names,
                const struct event *event, bool few, struct text *out);

/* A time of the trace as the logs have it, for base/calendar.h. */
int64_t logs_local_us(const struct logs_header *logs, int64_t t_us);
/* "2026-12-23", or "Dec 23" where the logs tell no year. */
void logs_add_date(const struct logs_header *logs, int64_t t_us, struct text *out);
/* "22:03:11.4" */
void logs_add_time(const struct logs_header *logs, int64_t t_us, int digits, struct text *out);
/* "UTC", "+01:00", "(no zone)" */
void logs_add_zone(const struct logs_header *logs, struct text *out);
/* All three, to a tenth of a second. */
void logs_add_moment(const struct logs_header *logs, int64_t t_us, struct text *out);
bool logs_same_day(const struct logs_header *logs, int64_t one_us, int64_t other_us);
/* The time of an event with the digits that are known, at most LOGGED_TIME_COLS columns; ~ stands
 * before one that is inferred or not known to the second, else a blank. */
enum { LOGGED_TIME_COLS = 13 };
void logged_add_time(const struct logs_header *logs, const struct event *event, struct text *out);
/* "between 22:02:25.1 and 22:02:27.0"; nothing where its time is known to the millisecond. */
void logged_add_span(const struct logs_header *logs, const struct event *event, struct text *out);

/* "22:03", "22:03:11.5", also behind a date: "2026-12-23T22:03:11", as the logs have it.  Without a
 * date it is the first such time in the logs, else the nearest: *out_us may be before 0.  False: it
 * is no time. */
bool logs_parse_time(const struct logs_header *logs, const char *string, int64_t *out_us);

#endif
