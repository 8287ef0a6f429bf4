/* logs/account.h - what happened, as far as the logs of a cluster tell: who led when, how long
 * nobody could act, whether two led, how the clocks differ.
 *
 * Times are microseconds since 1970, UTC if the logs have a zone, on one clock: that of the member
 * `reference`.  What is not known exactly is a span within which it lies.
 */
#ifndef LOGS_ACCOUNT_H
#define LOGS_ACCOUNT_H

#include "logs/facts.h"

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

#endif
