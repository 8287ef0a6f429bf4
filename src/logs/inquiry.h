/* logs/inquiry.h - the steps from facts to an account, for the sources of this room alone.
 *
 * account.c chooses the system and makes an entry of each of its facts; members.c finds out who is
 * who; causes.c and clocks.c put all on one clock; claims.c finds who said that it leads; reigns.c,
 * with silence.c and fate.c, until when it could act; gaps.c what lies between.
 */
#ifndef LOGS_INQUIRY_H
#define LOGS_INQUIRY_H

#include "logs.h"

/* Lines that say what their writer is. */
#define MEANS_ROLE                                                                                 \
    (MEANS(LEADER) | MEANS(LEADS) | MEANS(DOWN) | MEANS(RESIGNS) | MEANS(FOLLOWER) |               \
     MEANS(FOLLOWS) | MEANS(PROBES) | MEANS(CANDIDATE))
/* Lines whose {who} leads, or has led. */
#define MEANS_WHO_LEADS                                                                            \
    (MEANS(FOLLOWS) | MEANS(NAMES) | MEANS(LOST) | MEANS(DEMOTES) | MEANS(RIVAL))
/* Lines that only tell names and settings. */
#define MEANS_NOTHING (MEANS(NOTE) | MEANS(SAME) | MEANS(TIMEOUT) | MEANS(TIMES))
#define MEANS_STANDS (MEANS(PROBES) | MEANS(CANDIDATE))

/* What is known of one `struct log`. */
struct part {
    uint8_t member; /* NODE_NONE: it is of no interest */
    bool watcher;
    int64_t back_us;     /* its clock went back later: so much is taken from its times */
    size_t first, count; /* its entries, until they are sorted by time */
};

/* Two lines of which one has brought the other about. */
struct pair {
    const struct entry *cause, *effect;
    int64_t most_us; /* the effect's clock is at most so far ahead of the cause's */
    int64_t t_us;    /* for their order */
};

/* A time in which no clock has moved against the others. */
struct era {
    int64_t from_us;                       /* on the common clock */
    int64_t own_us[NODES_MAX];             /* the same on each member's */
    int64_t ahead_us[NODES_MAX];           /* what is taken from its times */
    int64_t most_us[NODES_MAX][NODES_MAX]; /* [a][b]: b's clock is at most so far ahead of a's */
};

/* A time in which a member took itself for the leader, or others did. */
struct claim {
    struct reign reign; /* all but how it ends */
    bool ready;         /* it has said so */
    bool elected;       /* else it went on, or began so: it takes nobody's place */
    int64_t unknown_us; /* no log tells of it after that; TIME_NEVER */
};

struct inquiry {
    struct account *account;
    struct part *parts; /* one for each log */
    struct pair *pairs; /* until the entries are sorted */
    size_t pair_count;
    struct member lines[NODES_MAX]; /* only `wrote`: that of its watcher, too, by its own clock */
    struct era *eras;
    size_t era_count;
    struct claim *claims; /* by their beginning */
    size_t claim_count;
    struct span measured; /* T, as silences of a known length show it */
    bool no_memory;
};

/* Room for one more at the end of a list, zeroed; NULL, and `no_memory` is set: there is none.
 *   list  the address of its pointer */
void *inquiry_add(struct inquiry *self, void *list, size_t *count, size_t bytes);
/* The first entry that does not begin before t_us. */
const struct entry *entries_from(const struct account *self, int64_t t_us);
static inline const struct entry *entries_end(const struct account *self) {
    return self->entries + self->entry_count;
}
static inline bool entry_means(const struct entry *entry, uint32_t meanings) {
    return (entry->means & meanings) != 0;
}
/* Written by the member itself, not by a watcher beside it. */
static inline bool entry_is_of(const struct entry *entry, uint8_t member) {
    return entry->member == member && !entry->watcher;
}
static inline int64_t earlier(int64_t a, int64_t b) {
    return a < b ? a : b;
}
static inline int64_t later(int64_t a, int64_t b) {
    return a > b ? a : b;
}
static inline int64_t distance(int64_t a, int64_t b) {
    return a > b ? a - b : b - a;
}
static inline int compare(int64_t a, int64_t b) {
    return a < b ? -1 : a > b;
}
static inline struct span span_around(struct span a, struct span b) {
    return (struct span){ earlier(a.from_us, b.from_us), later(a.to_us, b.to_us) };
}
#define SPAN_EMPTY ((struct span){ TIME_NEVER, TIME_PAST })
#define HOUR_US (3600 * US_PER_S)
/* The index of the first of its spans that ends after t_us. */
size_t member_span_after(const struct member *self, int64_t t_us);
/* The pause of its log between two lives: before a start, and the lines that come with that. */
struct span member_pause_before(const struct member *self, const struct entry *start);
/* When a member writes next after t_us, TIME_NEVER; when it has last before, TIME_PAST. */
int64_t member_next_us(const struct member *self, int64_t t_us);
int64_t member_last_us(const struct member *self, int64_t t_us);

/* Gives every part and entry its member, and every name.  ERR_TRACE: there are too many. */
enum err members_find(struct inquiry *inquiry, struct err_info *info);

void causes_find(struct inquiry *inquiry);
/* Pairs causes with effects, and moves the entries and the members' spans to the common clock. */
void clocks_align(struct inquiry *self);
/* A span that was read off one member's clock, as it may be on another's.  *assumed is set where
 * the logs cannot tell. */
struct span clocks_carry(const struct inquiry *self, struct span span, uint8_t from, uint8_t to,
                         bool *assumed);

void claims_find(struct inquiry *inquiry);
void reigns_find(struct inquiry *self);
void absence_add(struct inquiry *self, struct absence absence);
void gaps_find(struct inquiry *self);

/* ---- when a leader fell silent (silence.c) --------------------------------------------------- */

enum { COMPLAINT_SIGNS_MAX = 4 };

/* Lines which say that a leader and one other do not hear each other, with none since that they do.
 */
struct complaint {
    const struct entry *sign[COMPLAINT_SIGNS_MAX]; /* the first of each kind */
    int count;
    int64_t last_us;
};

/* What the others have heard of a leader, up to some line. */
struct hearing {
    uint8_t leader;
    uint8_t clock;                         /* on whose clock the answers are */
    int64_t since_us;                      /* it could act until then at least */
    struct complaint complaint[NODES_MAX]; /* that of the leader: by its watcher */
    struct node_set missed;                /* whom it, or its watcher, does not hear */
    bool unlogged;                         /* it has no log that would tell when it steps down */
    bool won_before;          /* its successor has won at some time before the line that shows it */
    bool replaced;            /* watchers have agreed to choose another */
    const struct entry *beat; /* its last `leads` */
};

/* When it began. */
struct silence {
    struct span at;
    const struct entry *sign; /* what tells most about that */
    int64_t noticed_us;       /* `clock` noticed it so much later at least */
    bool closed;              /* a connection was closed then */
    bool assumed;             /* some clocks are taken to agree */
};

/* The next entry. */
void hearing_take(struct hearing *self, const struct account *account, const struct entry *entry);
/* Does this line of another show that the member runs? */
bool entry_hears(const struct entry *entry, uint8_t member);
/* After so long a complaint that was not repeated may be about something that is over. */
int64_t complaint_lasts_us(const struct account *account);
int hearing_complaints(const struct hearing *self);
int hearing_witnesses(const struct hearing *self, const struct account *account); /* with logs */
/* Has it been without a majority for some time? */
bool hearing_is_deserted(const struct hearing *self, const struct account *account, int64_t now_us);
/* So many complaints leave a leader without a majority. */
int hearing_needs(const struct account *account);
/* By the complaints, and by lines that may be NULL.  Requires one of the three.
 *   own       the leader's `woke` or `down`
 *   won       what shows that another leads
 *   until_us  it has begun by then */
struct silence hearing_silence(const struct hearing *hearing, struct inquiry *inquiry,
                               const struct entry *own, const struct entry *won, int64_t until_us);
/* How long that may be, with T as it is known. */
struct span delay_span(const struct account *account, const struct delay *delay);
/* How often a leader says `leads`, as this entry shows or its system says. */
int64_t beat_pace_us(const struct account *account, const struct entry *beat);

/* ---- what the silence was (fate.c) ----------------------------------------------------------- */

struct fate {
    enum ending ending;       /* DIED, FROZEN, CUT_OFF, SILENT or REPLACED */
    struct span back;         /* it runs, or is heard, again; TIME_NEVER: not in these logs */
    const struct entry *line; /* … which this shows; NULL */
};

/* By what is logged after it began, which may also tell more about when that was.
 *   won    what shows that another leads, or that the silence is over; NULL
 *   start  the leader's next, if it has said nothing before; NULL */
struct fate fate_of(const struct account *account, const struct hearing *hearing,
                    struct silence *silence, const struct entry *won, const struct entry *start);
/* Has it a rule with one of these meanings? */
bool system_tells(const struct log_system *system, uint32_t meanings);
/* A leader that is cut off logs something within that; TIME_NEVER: it need not. */
int64_t complains_within_us(const struct account *account);

#endif
