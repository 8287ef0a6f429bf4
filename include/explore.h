/* explore.h - exhaustive search of a small ring. */
#ifndef EXPLORE_H
#define EXPLORE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "judge.h"
#include "ring.h"

/* ==== What an exploration explores: the protocol, its timers in ticks, and which
 * faults may happen how often.
 *
 * A state carries what is left of each fault; choosing one takes one away.  Reviving a killed
 * node, waking a stalled one and healing cuts cost nothing, and need never happen.
 */

/* symbol, name (option, JSON key), default, help */
#define BOUNDS(X)                                                                                  \
    X(KILLS, "kills", 1, "crashes; killed nodes may be revived at any time")                       \
    X(STALLS, "stalls", 0, "freezes, also between a leader's test of its lease and its write")     \
    X(LOSSES, "losses", 0, "messages lost, acknowledgements too")                                  \
    X(DUPLICATES, "duplicates", 0, "messages delivered twice")                                     \
    X(LATE, "late", 0, "messages held back for any time, overtaken by later ones")                 \
    X(PARTITIONS, "partitions", 0, "splits of the ring into two groups")                           \
    X(CUTS, "cuts", 0, "cuts of one direction of one link")                                        \
    X(RESIGNS, "resigns", 0, "leaders that hand over")

enum bound {
#define X(symbol, name, count, help) BOUND_##symbol,
    BOUNDS(X)
#undef X
    BOUND_COUNT
};

enum {
    BOUND_MAX = 15, /* a state has four bits for each */
    EXPLORE_NODES_MAX = 5,
    TERMS_MAX = 14, /* terms fit four bits */
    DELAY_TICKS_MAX = 3,
    CHANNEL_MAX = 15,
    EXPLORE_UNIT_US = 12, /* small, and divisible: times on fast and slow clocks come out even */
    EXPLORE_DRIFT_PPM = 200000, /* clock rates with `drift`, and the bound the timers then cover */
};

/* What need not be explored, and why: explore/reduce.h and explore/pack.c.  Symbol, name. */
#define REDUCTIONS(X)                                                                              \
    X(ACKS, "acks")                                                                                \
    X(DEAD_ACKS, "dead acks")                                                                      \
    X(DEAD_TOKENS, "dead tokens")                                                                  \
    X(SAFE_HOPS, "safe hops")                                                                      \
    X(JUMP, "time jump")                                                                           \
    X(TERMS, "relative terms")                                                                     \
    X(HOPS, "order of hops")                                                                       \
    X(ORDER, "order of steps")

enum reduction {
#define X(symbol, name) REDUCE_##symbol,
    REDUCTIONS(X)
#undef X
    REDUCTION_COUNT
};
enum { REDUCE_ALL = (1 << REDUCTION_COUNT) - 1 };

/* Constant during an exploration. */
struct explore_config {
    struct elect_config elect; /* timers in microseconds: multiples of unit_us */
    int64_t unit_us;           /* the smallest time that matters */
    int64_t tick_us;     /* a tick of cluster time: unit_us, or five of it with drifting clocks */
    uint8_t delay_ticks; /* a hop takes at most this long */
    uint8_t channel;     /* how many messages wait for a stalled node, 1..CHANNEL_MAX; further
                            ones are dropped as `full`, as by a real channel much later */
    uint8_t terms;       /* how far apart terms may get, 1..TERMS_MAX */
    uint8_t bound[BOUND_COUNT]; /* 0..BOUND_MAX */
    bool drift;                 /* each clock runs a fifth fast or slow, in every combination */
    bool any;                   /* start from arbitrary local states */
    uint8_t reductions;         /* bit per enum reduction */
    uint32_t properties;        /* bit per enum property: what is judged */
};

static inline bool explore_reduces(const struct explore_config *config, enum reduction reduction) {
    return (config->reductions >> reduction & 1) != 0;
}

/* Can a hop take longer than its sender waits?  Else it matters to nobody when it was tried. */
static inline bool explore_has_slow_hops(const struct explore_config *config) {
    return config->delay_ticks > 0 || config->bound[BOUND_LATE] > 0 ||
           config->bound[BOUND_STALLS] > 0;
}

/* The timers a user asks for, in ticks; 0: derive. */
struct explore_ticks {
    uint8_t hop, hop_timeout, heartbeat, lease, promise, stand;
};
/* Fills elect (ring in order of names), unit_us, tick_us and delay_ticks.  Reads drift and
 * elect.broken, which must be set.  unit_us: EXPLORE_UNIT_US, or more for a trace in readable times
 * (with drift a multiple of it).  False: a time is longer than 250 units. */
bool explore_config_timers(struct explore_config *self, uint8_t nodes, enum quorum_policy policy,
                           const struct explore_ticks *ticks, int64_t unit_us);

/* ==== A state of a whole small ring, and what can happen next.
 *
 * The state is complete: real struct elects, messages under way, clocks, the active list, the
 * fence, the faults that may still happen, and what the judges must remember.  explore/pack.c
 * turns it into a few dozen canonical bytes and back.
 *
 * Time is counted in ticks.  Within a tick everything that is due happens in any order: a message
 * arrives (with config.delay_ticks up to so many ticks later), a timer fires.  Time passes only
 * when nothing is left that must happen in this tick.  Only faults break this rule: a message that
 * is held back, a node that is stalled.
 */

enum {
    FLIGHTS_MAX = 48, /* messages under way; a move that needs more is not explored, and counted */
    GRANTS_MAX = 16,
};

enum life { LIFE_DOWN, LIFE_UP, LIFE_STALLED };

/* A message under way. */
struct flight {
    struct message message;
    uint8_t to;
    uint8_t rest; /* ticks it may still travel */
    bool late;    /* held back: may arrive at any time, out of order */
    uint32_t id;  /* for traces; not part of the state */
};

/* Leases granted so far, for the judges: the nodes do not remember them.  Only those that a later
 * lease could still clash with. */
struct grants {
    uint32_t highest_term; /* the active list remembers it as well: it is packed once, here */
    uint8_t highest_node;  /* NODE_NONE: nobody who matters any more */
    uint8_t count;
    struct {
        uint32_t term;
        uint8_t node;
    } v[GRANTS_MAX];
};

struct explore_node {
    enum life life;
    bool holds_write; /* stalled mid-duty: the write leaves when the node wakes */
    uint32_t write_term;
    struct node_set members; /* the active list its lease was counted by */
    struct node_set signers; /* who signed for it in its current term; ELECTED and LEADER only */
    struct node_clock clock; /* read at now_us of the state */
    struct elect elect;      /* LIFE_DOWN: only me, stable and hop mean anything */
};

struct explore_state {
    const struct explore_config *config; /* borrowed */
    int64_t now_us;
    uint32_t last_id;
    uint8_t flight_count;
    bool overflow; /* something found no room: this state must not be used */
    uint8_t left[BOUND_COUNT];
    struct node_set blocked[EXPLORE_NODES_MAX]; /* [from]: whom it does not reach */
    struct fence fence;
    struct active active;
    struct grants grants;
    struct flight flight[FLIGHTS_MAX];
    struct explore_node node[EXPLORE_NODES_MAX];
};

/* What can happen next: symbol, is it a fault?  L1 judges how a ring goes on without faults. */
#define MOVES(X)                                                                                   \
    X(DELIVER, false)         /* a message arrives */                                              \
    X(DELIVER_UNHEARD, true)  /* a token arrives, its acknowledgement is lost */                   \
    X(DELIVER_LATE_ACK, true) /* a token arrives, its acknowledgement is held back */              \
    X(TIMER, false)           /* something is due at a node */                                     \
    X(LIST, false)            /* the active list changes */                                        \
    X(TICK, false)            /* time passes */                                                    \
    X(TICK_LATE, true)        /* time passes although a message is held back */                    \
    X(LOSE, true)             /* a message is lost */                                              \
    X(DOUBLE, true)           /* a message is doubled */                                           \
    X(HOLD, true)             /* a message is held back */                                         \
    X(KILL, true)                                                                                  \
    X(REVIVE, true)                                                                                \
    X(STALL, true)                                                                                 \
    X(STALL_DUTY, true) /* a leader freezes between the test of its lease and its write */         \
    X(WAKE, true)                                                                                  \
    X(RESIGN, true)    /* a leader hands over */                                                   \
    X(PARTITION, true) /* the ring is split in two */                                              \
    X(CUT, true)       /* a link is cut one way */                                                 \
    X(HEAL, true)      /* all links are restored */

enum move_kind {
#define X(symbol, fault) MOVE_##symbol,
    MOVES(X)
#undef X
    MOVE_COUNT
};

struct move {
    uint8_t kind; /* enum move_kind */
    uint8_t a;    /* place of the message in flight[], node, ticks, or group as a bitmask */
    uint8_t b;    /* CUT: to whom */
};

/* The node's own clock. */
static inline int64_t explore_local_us(const struct explore_state *self, uint8_t node) {
    return self->node[node].clock.local_us;
}

/* ==== What one move makes of a state. */

enum { MOVE_EVENTS_MAX = 64 };

bool move_is_fault(struct move move);

/* What happened during a move, in order. */
struct move_log {
    bool complete; /* every event of a trace; else only those that are judged */
    bool forged;   /* see explore_forges() */
    int count;
    struct event event[MOVE_EVENTS_MAX];
};

/* All nodes start at once.  rates: bit i set = node i's clock is fast, else slow (drift only). */
void explore_boot(struct explore_state *self, const struct explore_config *config, uint8_t rates,
                  struct move_log *log);
/* Copies what is in use. */
void explore_copy(struct explore_state *to, const struct explore_state *from);
/* Make a move that explore_moves() offered.  Overwrites the log; explore_normalize() must follow.
 */
void explore_apply(struct explore_state *self, struct move move, struct move_log *log);

/* Does a step of the node forward a LEADER token that is neither the message it took (NULL: none)
 * nor one of those it waited with?  Then tokens that exist no longer show what their origin has
 * sent, which S6 is judged by. */
bool explore_forges(const struct effects *effects, uint8_t node, const struct message *taken,
                    const struct waiting *waited, int count);

/* ---- the states an exploration begins with ---------------------------------------------------
 *
 * Normally one: all start at once with empty storage.  With config.drift one for each way to give
 * every node a slow or a fast clock.  With config.any every combination of local states: terms 0
 * to START_TERMS, any vote, any rest of a promise, just stood or not, and also ELECTED, fresh or
 * about to give up.  Nobody holds a lease: that is no local state, others have promised it. */

enum { START_TERMS = 2 };

/* UINT64_MAX: that many or more.  A search takes fewer than 2^32. */
uint64_t start_count(const struct explore_config *config);
/* The start state number index < start_count(); its events go to the log. */
void start_make(const struct explore_config *config, uint64_t index, struct explore_state *out,
                struct move_log *log);

/* ==== What can happen next.
 *
 * Whether a message is lost, doubled or held back is chosen when it could arrive, that is at the
 * head of its channel: to choose earlier makes no difference.  What need not be tried: reduce.h. */

enum { MOVES_MAX = 255 };

/* Fill out with all that can happen, in a fixed order; how many. */
int explore_moves(const struct explore_state *self, struct move out[MOVES_MAX]);

/* ==== A state as a few dozen canonical bytes.
 *
 * Two states of one config with equal bytes go on in the same ways.  They may differ in the time of
 * day, hop numbers, message ids and the absolute value of terms:
 *   - times are relative to now, and cut off where they no longer matter;
 *   - terms are relative to the smallest that is left anywhere (unless a broken rule lets terms
 *     fall), so the bound on terms is one on how far apart they get;
 *   - a hop number becomes the hop's place in its sender's list;
 *   - a LEADER token that cannot grant anything any more loses its signatures and its age;
 *   - waiting hops stand in order of kind and origin (reduction `order of hops`);
 *   - when a node last stood becomes how long it still waits.
 */

enum { PACK_BYTES_MAX = 1024 };

struct pack {
    size_t bytes;
    uint8_t at[PACK_BYTES_MAX];
};

/* False: a term is too far ahead (config.terms), or the state has overflowed.
 * Requires a normalized state, and config.unit_us == EXPLORE_UNIT_US. */
bool pack_state(const struct explore_state *state, struct pack *out);
/* Requires bytes that pack_state() made with this config. */
void unpack_state(const uint8_t *at, size_t bytes, const struct explore_config *config,
                  struct explore_state *out);
/* XXH3, the low 64 bits of 128; never 0. */
uint64_t pack_fingerprint(const uint8_t *at, size_t bytes);

/* ==== The search: breadth first, level by level, on all cores.
 *
 * Every state of a level is expanded before the next level begins, so no violation lies nearer to
 * the start than the one that is found.  With more than one job, runs may differ in which of
 * several shortest paths they report, and in nothing else.
 *
 * Threads: starts its own and joins them before it returns.
 */

/* Which limit ended the search before everything was seen. */
#define SEARCH_LIMITS(X)                                                                           \
    X(NONE, "none")                                                                                \
    X(STATES, "states")                                                                            \
    X(MEMORY, "memory")                                                                            \
    X(INTERRUPT, "interrupted")

enum search_limit {
#define X(symbol, name) LIMIT_##symbol,
    SEARCH_LIMITS(X)
#undef X
    LIMIT_COUNT
};
const char *search_limit_name(enum search_limit limit);

/* As they stand while the search runs; may be read at any time. */
struct search_progress {
    _Atomic uint64_t states, transitions;
    _Atomic uint32_t depth;
};

struct search_options {
    int jobs; /* threads, at least 1 */
    uint64_t states_max;
    size_t memory_max;         /* bytes, everything included */
    uint64_t slots;            /* of the set of visited states to begin with; 0: a good number */
    bool exact;                /* keep full states, compare them */
    bool liveness;             /* judge L1 on the graph of fault-free moves */
    bool (*interrupted)(void); /* asked now and then by every thread; NULL: never */
    void (*tick)(const struct search_progress *progress); /* called now and then by the calling
                                                             thread; NULL: not */
    struct search_progress *progress;                     /* may be NULL */
};

enum { PATH_MAX_MOVES = 4096, SEARCH_JOBS_MAX = 64 };

/* From a start state to the violation. */
struct search_path {
    uint64_t start; /* number of the start state: start_make() */
    int length;
    int loop;                     /* L1: moves [loop, length) repeat for ever; -1: they do not */
    uint8_t move[PATH_MAX_MOVES]; /* which of explore_moves() */
};

struct search_result {
    uint64_t states, transitions, starts;
    /* moves not followed: a term would be too far ahead; there is no room for a message */
    uint64_t beyond_terms, beyond_flights;
    uint64_t collisions; /* exact: different states of one fingerprint; else 0 */
    uint64_t edges;      /* fault-free ones, with liveness */
    uint32_t depth;      /* moves from a start to the furthest state */
    size_t bytes;        /* the most memory in use */
    enum search_limit limit;
    bool violated;
    struct violation violation;
    struct search_path path;
    bool race; /* L1: terms rise without end; the path shows it as far as it was followed */
    bool judged_liveness;
    uint64_t owed;          /* states in which a leader is owed */
    uint64_t unowed;        /* in which nothing is owed, nor ever without another fault */
    uint64_t weakly_owed;   /* in which somebody must lead, but not all acknowledge it */
    uint64_t unsure;        /* owed, but a way on leads beyond the bounds */
    int recovery_ticks_max; /* from any state to agreement that stays; -1: not judged */
    int bound_ticks;        /* L1's bound for that state */
};

/* ERR_NONE also when a limit was hit or something was violated.
 * Errors: ERR_NO_MEMORY (not even to begin), ERR_NO_THREAD. */
enum err search_run(const struct explore_config *config, const struct search_options *options,
                    struct search_result *out, struct err_info *info);

/* ==== A path of the search, taken once more with every event.
 *
 * The search keeps states as canonical bytes.  Here the same moves are made on one state that goes
 * on from step to step, in readable times (unit_us of the config).  A state offers its moves in the
 * same order as its packed form does, so their numbers fit.
 */

struct path_step {
    int number;                         /* 0: the start; else 1..path->length */
    struct move move;                   /* meaningless for the start */
    const struct explore_state *before; /* the start: the same as after */
    const struct explore_state *after;
    const struct move_log *log;
};
struct path_sink {
    void (*step)(struct path_sink *self, const struct path_step *step);
};

enum { REORDERED_IDS_MAX = 4096 };

/* Room to work in; large, so the caller's. */
struct path_replay {
    struct explore_state before, after;
    struct move_log log;
    struct move moves[MOVES_MAX];
    uint64_t reordered[REORDERED_IDS_MAX / 64]; /* bit per id of a message that is overtaken */
    uint64_t last[EXPLORE_NODES_MAX][EXPLORE_NODES_MAX]; /* delivered, by channel */
    /* [from][kind][origin]: the last attempt to pass the token on */
    struct envelope attempt[EXPLORE_NODES_MAX][MESSAGE_COUNT][EXPLORE_NODES_MAX];
};

/* config: as that of the search, but for unit_us and tick_us.  sink: NULL for the end alone, in
 * self->after. */
void replay_path(struct path_replay *self, const struct explore_config *config,
                 const struct search_path *path, struct path_sink *sink);

/* ==== The set of states that were seen.
 *
 * A state is its 64-bit fingerprint, numbered in the order of finding; its entry also says from
 * where and by which move it was first reached.  The table is open addressing over (32 bits of the
 * fingerprint, number); entries lie in an array of their own that never moves.  16 bytes an entry
 * and 8 a slot, at most 8 of 10 slots used.  `exact` keeps the packed bytes, too, and compares
 * them.
 *
 * Threads: any number may call store_insert() at once, each with its own struct store_share;
 * store_grow() while no other call runs.
 */

#define STATE_NONE UINT32_MAX

enum {
    STORE_CHUNK = 1 << 17,      /* entries allocated at a time: a huge page */
    STORE_CHUNKS_MAX = 1 << 15, /* 2^32 states */
};

/* Bits of store_entry.flags. */
enum {
    STATE_START = 1,  /* parent is the number of a start state */
    STATE_OWED = 2,   /* a leader is owed and missing (AGREEMENT_MISSING or LEADER_MISSING) */
    STATE_AGREED = 4, /* a leader is owed and there */
    STATE_LEAVES = 8, /* a fault-free move leads beyond the bounds */
    STATE_WEAK = 16,  /* OWED, AGREED: somebody must lead, not all need to acknowledge it */
};

struct store_entry {
    uint64_t fingerprint; /* 0: unused number */
    uint32_t parent;
    uint8_t move; /* which of the parent's moves */
    uint8_t flags;
    uint8_t bound_ticks; /* L1's bound for it, at most 255 */
};
_Static_assert(sizeof(struct store_entry) == 16, "entries are what the memory goes into");

struct store {
    _Atomic uint64_t *slot; /* low half of the fingerprint << 32 | number + 1; 0: empty */
    uint64_t slots;
    _Atomic uint64_t used;       /* slots taken, but for what threads have not counted yet */
    _Atomic uint32_t next;       /* first number that no thread has taken */
    _Atomic size_t bytes;        /* allocated, all included */
    _Atomic uint64_t collisions; /* exact: different states of one fingerprint */
    struct store_entry *_Atomic chunk[STORE_CHUNKS_MAX];
    uint8_t *
        *_Atomic packed[STORE_CHUNKS_MAX]; /* exact: by number, 2 bytes of length, then bytes */
    bool exact;
};

/* One thread's numbers.  Zeroed: none. */
struct store_share {
    uint32_t next, end; /* taken, not yet used */
    uint32_t uncounted; /* insertions not yet added to store.used */
};

enum store_answer { STORE_NEW, STORE_SEEN, STORE_NO_MEMORY };

/* False: no memory; store_close() is still due.  slots: to begin with, at least 1024. */
bool store_open(struct store *self, uint64_t slots, bool exact);
void store_close(struct store *self);

/* Look for the state, insert it if it is new.  *number is its number either way.
 * at[0..bytes): its packed form, copied if exact.  Requires: store_has_room(). */
enum store_answer store_insert(struct store *self, struct store_share *share,
                               const struct store_entry *entry, const uint8_t *at, size_t bytes,
                               uint32_t *number);
/* Fetch the slot of a fingerprint into the cache; and some time later the entry that the slot
 * names, if that may be this state. */
void store_prefetch(const struct store *self, uint64_t fingerprint);
void store_prefetch_entry(const struct store *self, uint64_t fingerprint);
/* Is there room for `more` states, at most 8 of 10 slots used? */
bool store_has_room(const struct store *self, uint64_t more);
/* Half as many slots again.  False: no memory, nothing changed. */
bool store_grow(struct store *self);

struct store_entry *store_entry(const struct store *self, uint32_t number);
/* One more than the highest number in use. */
uint32_t store_numbers(const struct store *self);

#endif
