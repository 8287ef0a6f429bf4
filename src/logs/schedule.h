/* logs/schedule.h - an account as one list in the order of time: what its recording is to tell.
 *
 * What is only known to lie in a span gets one moment in it, and these are chosen so that two can
 * act at once on the stage only where the account says so.  Times are the account's.
 */
#ifndef LOGS_SCHEDULE_H
#define LOGS_SCHEDULE_H

#include "logs.h"

/* What it is in the account.  Of those at one moment they come in this order. */
enum item_kind {
    ITEM_FIRST,   /* the logs begin */
    ITEM_WROTE,   /* a span of member.wrote */
    ITEM_LINE,    /* an entry; those that begin or end a reign are told by its items */
    ITEM_UNTIL,   /* of a reign */
    ITEM_SAID,    /* of a reign, if that is later */
    ITEM_ABSENT,  /* an absence begins, or a leader is deserted */
    ITEM_GAP,     /* begins */
    ITEM_BACK,    /* an absence ends */
    ITEM_GAP_END, /* somebody can act again */
    ITEM_FROM,    /* of a reign */
    ITEM_READY,   /* of a reign, if that is later */
    ITEM_OVERLAP, /* begins */
    ITEM_LATE,    /* only a rank: a line behind one that begins a reign */
    ITEM_UNKNOWN, /* nothing more is known of a member */
    ITEM_LAST,    /* the logs end */
};

struct item {
    enum item_kind kind;
    enum logged_kind what;
    int64_t t_us;
    struct span at;
    enum item_kind rank;   /* of those at one moment the lower comes first … */
    size_t order;          /* … and then this decides */
    uint8_t member, other; /* NODE_NONE */
    bool inferred;
    bool is_line;              /* it tells of `entry` itself, not of what follows from that */
    const struct entry *entry; /* NULL */
    const struct reign *reign; /* UNTIL, SAID, FROM, READY */
    bool goes_on;              /* FROM: a READY follows; UNTIL: it says on that it leads */
    struct length length;      /* GAP, OVERLAP; most_us TIME_NEVER: the logs begin or end in it */
};

struct schedule {
    struct item *items; /* owned: free() */
    size_t count;
    int64_t began_us;    /* no item is earlier */
    int64_t incident_us; /* of the item at which the first thing goes wrong; TIME_NEVER */
};

/* live: the logs are still written.  False: no memory. */
bool schedule_make(struct schedule *out, const struct account *account, bool live);

#endif
