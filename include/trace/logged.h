/* Traces made from log files (assets/manual/logs.md).  They have only EVENT_LOG and violations. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/names.h"

/* Where an event is shown.  Each level includes those before it. */
enum logged_weight {
    WEIGHT_NONE,   /* nowhere: it only changes the state */
    WEIGHT_DETAIL, /* in lists */
    WEIGHT_STORY,  /* in the story of an incident */
    WEIGHT_MARK,   /* on the timeline */
};

/* symbol, JSON name, glyph, weight, sentence, short sentence ("": the same).  In a sentence @ is
 * the member, $ the other member, # the message, % the duration and * ", term 3"; a part in []
 * needs another member, and one in {} a duration. */
#define LOGGED_KINDS(X)                                                                            \
    X(BEGIN, "begin", "·", DETAIL, "the logs begin", "")                                           \
    X(END, "end", "·", DETAIL, "the logs end", "")                                                 \
    X(WRITES, "writes", "·", NONE, "@ writes to its log", "")                                      \
    X(WATCHES, "watches", "○", NONE, "@ is a Sentinel, which never leads", "")                     \
    X(LOG_ENDS, "log-ends", "?", DETAIL, "no log mentions @ from here on", "")                     \
    X(STARTS, "starts", "●", MARK, "@ starts", "")                                                 \
    X(STOPPING, "stopping", "·", STORY, "@ begins a graceful shutdown", "")                        \
    X(STOPS, "stops", "✖", MARK, "@ shuts down", "")                                               \
    X(PAUSES, "pauses", "‖", MARK, "@ is paused, as it logs later", "@ is paused")                 \
    X(WOKE, "woke", "▸", STORY, "@ logs that it was delayed{ by %}", "@ was delayed")              \
    X(WARNS, "warns", "!", STORY, "@ warns of #", "@ warns")                                       \
    X(LEADS, "leads", "★", MARK, "@ leads*", "@ leads")                                            \
    X(ELECTED, "elected", "★", MARK, "@ becomes the leader*", "@ takes over")                      \
    X(READY, "ready", "★", STORY, "@ can act as the leader", "@ can act")                          \
    X(LED, "led", "★", MARK, "@ leads already*", "@ leads already")                                \
    X(LEADS_ON, "leads-on", "★", MARK, "@ leads again*", "@ leads again")                          \
    X(HEARSAY, "hearsay", "★", MARK, "@ probably leads*: others say so", "@ probably leads")       \
    X(CLAIMS, "claims", "·", DETAIL, "@ says that it leads*", "")                                  \
    X(GIVES_WAY, "gives-way", "☆", MARK, "@ steps down[ because of $]", "@ steps down")            \
    X(STEPS_DOWN, "steps-down", "☆", MARK, "@ steps down", "")                                     \
    X(GIVES_UP, "gives-up", "☆", MARK, "@ steps down: it has lost contact", "@ steps down")        \
    X(DIES, "dies", "✖", MARK, "@ probably died", "")                                              \
    X(FREEZES, "freezes", "‖", MARK, "@ is probably paused", "")                                   \
    X(CUT_OFF, "cut-off", "✂", MARK, "@ is probably partitioned", "@ partitioned?")                \
    X(SILENT, "silent", "?", MARK, "@ is probably down, paused or partitioned", "@ falls silent")  \
    X(REPLACED, "replaced", "☆", MARK, "@ probably no longer leads[: $ does]", "@ replaced?")      \
    X(VANISHES, "vanishes", "?", MARK, "no log says what became of @", "@ is unknown")             \
    X(BACK, "back", "●", STORY, "@ appears again", "@ is back")                                    \
    X(FOLLOWER, "follower", "●", DETAIL, "@ is a follower*", "")                                   \
    X(FOLLOWS, "follows", "●", STORY, "@ follows $*", "@ follows $")                               \
    X(LOSES, "loses", "·", DETAIL, "@ has lost its leader[ $]", "")                                \
    X(PROBES, "probes", "◇", DETAIL, "@ starts a pre-vote*", "")                                   \
    X(CANDIDATE, "candidate", "◆", STORY, "@ is a candidate*", "@ is a candidate")                 \
    X(HANDED, "handed", "·", STORY, "@ is asked to take over", "")                                 \
    X(NAMES, "names", "·", DETAIL, "@ says that $ leads*", "")                                     \
    X(COPIES, "copies", "·", DETAIL, "@ replicates from $", "")                                    \
    X(CHOOSES, "chooses", "◆", STORY, "@ is elected to run the failover*", "@ runs the failover")  \
    X(DEMOTES, "demotes", "·", STORY, "@ demotes $", "")                                           \
    X(RIVAL, "rival", "!", STORY, "@ hears $ act as a leader", "@ has a rival")                    \
    X(MISSES, "misses", "·", DETAIL, "@ does not hear $", "")                                      \
    X(PARTED, "parted", "·", DETAIL, "@ has lost its connection[ to $]", "")                       \
    X(HEARS, "hears", "·", DETAIL, "@ hears $", "")                                                \
    X(SENDS, "sends", "•", DETAIL, "@ sends `#`[ to $]*", "")                                      \
    X(RECEIVES, "receives", "•", DETAIL, "@ gets `#`[ from $]*", "")                               \
    X(OUTAGE, "outage", "✗", MARK, "there is no leader for %", "outage: %")                        \
    X(UNLED, "unled", "✗", MARK, "the others have no leader for %", "outage: %")                   \
    X(OUTAGE_OVER, "outage-over", "·", NONE, "the outage is over", "")                             \
    X(TWO_ACT, "two-act", "!", MARK, "split brain: $ and @ both lead for %", "split brain")        \
    X(TWO_MAY, "two-may", "!", MARK, "possible split brain: $ and @ may both lead for %",          \
      "split brain?")                                                                              \
    X(TWO_SAY, "two-say", "☆", STORY, "$ still claims to lead for %, but has no majority",         \
      "$ has no majority")

enum logged_kind {
#define X(symbol, ...) LOGGED_##symbol,
    LOGGED_KINDS(X)
#undef X
    LOGGED_COUNT
};

extern const struct logged_info {
    const char *name, *glyph;
    enum logged_weight weight;
    const char *sentence, *brief;
} logged_info[LOGGED_COUNT];

/* symbol, JSON name, word on a panel (with ? if it is inferred), glyph */
#define MEMBER_STATUSES(X)                                                                         \
    X(UNKNOWN, "unknown", "unknown", "?")                                                          \
    X(WATCHER, "watcher", "Sentinel", "○")                                                         \
    X(STARTED, "started", "started", "○") /* and has logged no role since */                       \
    X(FOLLOWER, "follower", "follower", "●")                                                       \
    X(CANDIDATE, "candidate", "candidate", "◆")                                                    \
    X(ELECTED, "elected", "new leader", "☆") /* but cannot act yet */                              \
    X(LEADER, "leader", "leader", "★")                                                             \
    X(HEARSAY, "hearsay", "leader?", "★")        /* only others say so */                          \
    X(POWERLESS, "powerless", "ex-leader?", "☆") /* says that it leads, but can no longer act */   \
    X(STOPPED, "stopped", "shut down", "✖")                                                        \
    X(PAUSED, "paused", "paused", "‖")                                                             \
    X(DEAD, "dead", "down?", "✖")                                                                  \
    X(FROZEN, "frozen", "paused?", "‖")                                                            \
    X(SILENT, "silent", "silent?", "?")

enum member_status {
#define X(symbol, ...) MEMBER_##symbol,
    MEMBER_STATUSES(X)
#undef X
    MEMBER_COUNT
};

extern const struct member_status_info {
    const char *name, *word, *glyph;
    bool inferred;
} member_status_info[MEMBER_COUNT];

struct duration_range {
    int64_t least_us, most_us; /* most_us TIME_NEVER: beyond an end of the logs */
    bool assumed;              /* it holds only if the clocks agree */
};

/* Part of struct state. */
struct logs_state {
    struct logged_member {
        enum member_status status, was; /* was: the last status that was not UNKNOWN */
        bool cut_off;                   /* probably */
        bool term_logged; /* it has logged its term since its role or its leader changed */
        int64_t since_us; /* of its status */
        int64_t heard_us; /* its last sign of life in any log, or TIME_PAST */
    } member[NODES_MAX];
    int64_t outage_us;             /* when the current outage began, or TIME_NEVER */
    struct duration_range outage;  /* how long it lasts in all */
    struct duration_range longest; /* of the outages begun so far; most_us 0: none */
    uint32_t term;                 /* of the latest leader, or TERM_NONE */
    bool accounted;                /* there was a leader, and the logs show what became of it */
    struct node_set two_act;       /* two members that provably can both act */
};

/* The members that claim to lead or are said to, whether or not they can act. */
struct node_set logs_claimants(const struct logs_state *self);
/* The members that can act as the leader. */
struct node_set logs_actors(const struct logs_state *self);
/* Fills in the parts of a header that logs do not have.  Requires members >= 1. */
void header_of_logs(struct trace_header *self, uint8_t members);

/* These take any event of such a trace; a violation has WEIGHT_MARK. */
enum logged_weight logged_weight(const struct event *event);
/* Returns the event's symbol; a violation has "!". */
const char *logged_glyph(const struct event *event);
/* Writes the event's sentence, the short one if `brief`, calling the members by `names`. */
void logged_describe(const struct trace_header *header, const struct names *names,
                     const struct event *event, bool brief, struct text *out);
/* Its time with the digits that are known, after a space, or after ~ if it is uncertain. */
void logged_add_time(const struct logs_header *logs, const struct event *event, struct text *out);
enum { LOGGED_TIME_COLS = 13 };
/* "between 22:02:25.1 and 22:02:27.0"; nothing if its time is known to the millisecond. */
void logged_add_span(const struct logs_header *logs, const struct event *event, struct text *out);
/* Returns how long what an EVENT_LOG tells of lasts, such as an outage. */
static inline struct duration_range logged_duration(const struct event *event) {
    return (struct duration_range){ event->least_us, event->most_us, event->logged.assumed };
}

/* "5.4 to 7.3 s", "up to 40 ms", "at least 3 min 38 s": never more exact than it is known. */
void duration_range_describe(struct duration_range range, struct text *out);
/* Returns the unit to which a duration of this size is rounded. */
int64_t duration_grain_us(int64_t us);

/* Converts a time of the trace to microseconds since 1970 in the zone of the logs, for
 * calendar_*(). */
int64_t logs_local_us(const struct logs_header *logs, int64_t t_us);
/* Writes the date of a time of the trace, with the year if the logs have one. */
void logs_add_date(const struct logs_header *logs, int64_t t_us, struct text *out);
/* Writes the time of day, with `digits` decimals of the second. */
void logs_add_time(const struct logs_header *logs, int64_t t_us, int digits, struct text *out);
/* Writes the time zone of the logs, or "(no zone)". */
void logs_add_zone(const struct logs_header *logs, struct text *out);
/* Writes the date, the time of day and the zone. */
void logs_add_moment(const struct logs_header *logs, int64_t t_us, struct text *out);
/* Do two times of the trace fall on the same day, in the zone of the logs? */
bool logs_same_day(const struct logs_header *logs, int64_t one_us, int64_t other_us);
/* Reads "22:03", "22:03:11.5" or "2026-12-23T22:03:11".  Without a date it is the first such time
 * in the logs, or else the nearest, so *out_us can be negative. */
bool logs_parse_time(const struct logs_header *logs, const char *string, int64_t *out_us);

struct state;

/* Folds an EVENT_LOG into the state.  Only state_event() calls it. */
void logs_state_event(struct state *state, const struct event *event);
