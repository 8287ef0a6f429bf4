/* election.h - the built-in leader election, as a pure state machine.
 *
 *   elect.c   one node: elect_step() and its rules; the leader's work
 *   quorum.c  when votes are enough; the active list
 *   timers.c  all timers, derived from a few, and their inequalities
 *   tables.c  names and texts
 */
#pragma once

#include "base.h"

/* ==== The rules that can be broken on purpose (`--break NAME`).
 *
 * One row per rule: symbol, number of the protocol's rule it belongs to (-1: none), name, what is
 * removed or changed, the property that then fails.  The code of the unbroken protocol asks
 * rule_broken() at the one place where the rule is applied, so deleting a rule and breaking it by
 * name are the same edit.
 */

#define RULES(X)                                                                                   \
    X(VOTE_ONCE, 3, "vote-once", "one vote per term", "S1/S3")                                     \
    X(STABLE_STORAGE, 0, "stable-storage", "(term, voted) is lost at a kill", "S1")                \
    X(PROMISE, 3, "promise", "a vote for another (rule 3) sets no promise", "S2")                  \
    X(SELF_PROMISE, 5, "self-promise", "a vote for itself (rule 5) sets no promise", "S5/L1")      \
    X(ABSTAIN, 0, "abstain", "no promise after a revival (rule 0)", "S2")                          \
    X(LEASE_FROM_SEND, 4, "lease-from-send", "the lease counts from the heartbeat's return", "S2") \
    X(LEASE_WITHIN_PROMISE, 3, "lease-within-promise", "the promise is shorter than the lease",    \
      "S2")                                                                                        \
    X(TERM_ORDER, 3, "term-order", "rule 3 votes whatever the term", "S3")                         \
    X(HOME_TERM, 4, "home-term", "rule 4 takes votes of another term", "S4")                       \
    X(HOME_QUORUM, 4, "home-quorum", "rule 4 takes too few votes", "S2")                           \
    X(GRANTED_TERM, 4, "granted-term", "rule 4 takes a term granted to another node", "S3/S8")     \
    X(HOLD_OFF, -1, "hold-off", "the active list changes at once", "S2")                           \
    X(EXTINCTION, 2, "extinction", "rule 2 forwards worse candidates", "livelock")                 \
    X(FREE_TO_PASS, 2, "free-to-pass", "rule 2 passes candidates on though promised", "livelock")  \
    X(ELECTED_TIMEOUT, 6, "elected-timeout", "a candidate never gives up", "livelock")             \
    X(NEED, 3, "need", "nobody asks for a higher term", "livelock")                                \
    X(NEED_WHEN_FREE, 3, "need-when-free", "a higher term is asked for though promised",           \
      "terms race")                                                                                \
    X(ELECTION_QUORUM, 2, "election-quorum", "rule 2 counts no quorum", "terms race")              \
    X(HOP_SKIP, 7, "hop-skip", "rule 7 does not skip a silent node", "livelock")                   \
    X(DIRECTLY, 1, "directly", "nobody asks directly", "livelock")                                 \
    X(GIVE_WAY, 2, "give-way", "nobody gives way to a better candidate", "livelock")               \
    X(RELEASE, 6, "release", "a node that gives up keeps its own promise", "L1")                   \
    X(TERM_AT_ONCE, 4, "term-at-once", "a higher term waits for the next heartbeat", "L1")         \
    X(RELEASE_TERM, 9, "release-term", "a release ends promises of later terms, too", "S5")        \
    X(STAND_LAST, 9, "stand-last", "a resigned node stops worse candidates", "L1")

enum rule {
#define X(symbol, number, name, change, caught) RULE_##symbol,
    RULES(X)
#undef X
    RULE_COUNT
};
_Static_assert(RULE_COUNT <= 32, "a rule_set holds every rule");

/* Which rules are broken; bit i is enum rule i.  Empty in the real protocol. */
struct rule_set {
    uint32_t bits;
};

static inline bool rule_broken(struct rule_set broken, enum rule rule) {
    return (broken.bits >> rule & 1u) != 0;
}
static inline struct rule_set rule_break(struct rule_set broken, enum rule rule) {
    return (struct rule_set){ broken.bits | 1u << rule };
}

extern const struct rule_row {
    int number;
    const char *name, *change;
    const char *caught; /* "S1/S3", "L1" (too late), "livelock" or "terms race" */
} rule_table[RULE_COUNT];
/* RULE_COUNT when there is no such rule. */
enum rule rule_by_name(const char *name);

/* ==== When is a set of signatures enough?
 *
 * Vocabulary: corosync votequorum(5).  What each policy promises: README.
 */

#define QUORUM_POLICIES(X)                                                                         \
    X(ACTIVE, "active", "more than half of the nodes that have not been killed")                   \
    X(MAJORITY, "majority", "more than half of the configured nodes")                              \
    X(NONE, "none", "nobody counts votes: the textbook ring")

enum quorum_policy {
#define X(symbol, name, help) QUORUM_##symbol,
    QUORUM_POLICIES(X)
#undef X
    QUORUM_COUNT
};

extern const struct quorum_row { const char *name, *help; } quorum_table[QUORUM_COUNT];

/* Is `signatures` a quorum?  `members` is the active list, read only with
 * QUORUM_ACTIVE; an empty list has no quorum. */
bool quorum_holds(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                  struct node_set signatures);
/* Do some of `awake` make a quorum and all reach each other, both ways?  blocked[from]: whom
 * that node does not reach.  Other cuts do not matter: such a ring must elect a leader (L1). */
bool quorum_is_connected(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                         struct node_set awake, const struct node_set blocked[]);
/* How many signatures a quorum takes: for "2 of 3 needed". 1 for QUORUM_NONE. */
uint8_t quorum_size(enum quorum_policy policy, uint8_t nodes, struct node_set members);

/* ==== Every timer of the protocol, derived, and its inequalities.
 *
 * All values are microseconds unless the name says otherwise.  d = hop,
 * TH = hop_timeout, H = heartbeat, L = lease, P = promise, E = stand,
 * R = ring = N*d + f*TH with f the number of unreachable nodes to survive.
 *
 * Source of the safety inequality: Gray & Cheriton, SOSP 1989, section 5 (clock
 * drift); Ongaro 2014, section 6.4.1.
 */

/* One row per timer a user can set: symbol, field, word in scenarios and
 * options, help.  0 in a struct timers passed to timers_derive means "derive". */
#define TIMERS(X)                                                                                  \
    X(HOP, hop_us, "hop", "delay of one hop, d")                                                   \
    X(HOP_TIMEOUT, hop_timeout_us, "hop-timeout",                                                  \
      "how long to wait for a hop's acknowledgement, TH")                                          \
    X(HEARTBEAT, heartbeat_us, "heartbeat", "time between heartbeats, H")                          \
    X(LEASE, lease_us, "lease", "a leader's lease from the sending of its heartbeat, L")           \
    X(PROMISE, promise_us, "promise", "how long a vote is promised, P")                            \
    X(STAND, stand_us, "stand", "time between two candidacies of a node, E")

struct timers {
#define X(symbol, field, word, help) int64_t field;
    TIMERS(X)
#undef X
    int64_t stagger_us; /* D: node i waits i*D longer before it stands */
    int64_t ring_us;    /* R, always derived */
    int64_t duty_us;    /* interval of the leader's duty, always derived */
    int64_t drift_ppm;  /* rho: how wrong a node's clock rate may be */
};

enum { DRIFT_PPM_DEFAULT = 10000, DRIFT_PPM_MAX = 500000 };

/* The longest timer timers_derive takes: all that follows from it still fits. */
#define TIMER_MAX_US (INT64_C(1000000000) * US_PER_S)

/* Symbol, the inequality as shown, what it is for. */
#define TIMER_INEQUALITIES(X)                                                                      \
    X(PROMISE_COVERS_LEASE, "P*(1-rho) >= L*(1+rho)", "safety: a lease ends before its promises")  \
    X(TIMEOUT_COVERS_HOP, "TH > 2*d", "a healthy node must not be skipped")                        \
    X(LEASE_COVERS_HEARTBEAT, "L > H + R", "a leader must renew before its lease runs out")        \
    X(STAND_COVERS_RING, "E > R", "a candidacy must be back before its node stands again")         \
    X(HEARTBEAT_COVERS_RING, "H >= R", "one heartbeat under way at a time")

enum timer_inequality {
#define X(symbol, formula, why) INEQUALITY_##symbol,
    TIMER_INEQUALITIES(X)
#undef X
    INEQUALITY_COUNT
};

/* Fill what is 0 in *wanted and compute the derived fields.
 * Requires NODES_MIN <= nodes <= NODES_MAX, timers from 0 to TIMER_MAX_US.  wanted->hop_us == 0
 * means 1 ms; wanted->drift_ppm is taken as it is. */
struct timers timers_derive(uint8_t nodes, enum quorum_policy policy, const struct timers *wanted);

bool timers_hold(const struct timers *self, enum timer_inequality inequality);
/* The first that does not; INEQUALITY_COUNT: all hold. */
enum timer_inequality timers_broken(const struct timers *self);
/* Does a lease outlast the loss of one heartbeat: L >= 2H + R?  The derived one does. */
bool timers_outlast_a_loss(const struct timers *self);
/* Its length with these timers.  Requires: at most a thousand times a timer. */
int64_t timers_duration_us(const struct timers *self, struct duration duration);
/* "P*(1-rho) >= L*(1+rho) does not hold: P = 265 ms, L = 265 ms, rho = 10000 ppm (safety: …)".
 * tick_us: 0, or how long a tick is where times are counted in ticks: "P = 3 ticks, …". */
void timers_explain(const struct timers *self, enum timer_inequality inequality, int64_t tick_us,
                    struct text *out);

/* L1: the longest time without an agreed leader once faults have stopped.
 *
 * After any history: L + P + max(E+4R, 2H+2R).  An ELECTED node may send heartbeats for another L,
 * and be bound for P after that.  Then either there is no leader and an election takes E+4R; or
 * another node leads in the term in which this one voted for itself.  In that case one heartbeat
 * reports that a higher term is needed and the next one has it (rules 3 and 4), each within H.
 *
 * Where links are cut one way, two candidates that do not hear each other may split the votes
 * once: L + P more.  That is measured, not derived. */
int64_t timers_recovery_us(const struct timers *self);
int64_t timers_half_connected_recovery_us(const struct timers *self);
int64_t timers_crash_recovery_us(const struct timers *self); /* leader crashed: P+E+3R */
/* An acknowledged leader resigned in a whole ring: 3R.  A RELEASE, an ELECTION and a LEADER token
 * go round, and no node waits for a promise to end. */
int64_t timers_hand_over_us(const struct timers *self);
/* A revived node joins the active list this much later: P+H+R. */
int64_t timers_join_us(const struct timers *self);
/* Two changes of the active list lie at least this far apart: L/(1-rho). */
int64_t timers_hold_off_us(const struct timers *self);

/* ==== The active list: who counts in the quorum policy `active`.
 *
 * Killing removes a node from the list, reviving adds it; a partition or a
 * stall changes nothing.  S1 and S2 hold because (a) a node leaves only once it
 * is dead, (b) the list changes by one node at a time, (c) two changes lie at
 * least L/(1-rho) apart (the first is made at once, later ones queue).  A
 * revived node joins only P+H+R after its revival.  Kept by the engine, on
 * cluster time; the nodes only read a struct roster.
 *
 * Quorums of lists that lie further apart need have no node in common, so votes
 * alone do not make terms rise from leader to leader.  The list remembers the
 * greatest term in which a lease was granted: up to it no other node gets one (rule 4).
 *
 *    member --killed--> leaving (dead, still counted) --turn--> absent
 *    leaving --revived--> member           (the removal is cancelled)
 *    absent --revived--> joining (alive, not yet counted) --turn--> member
 *    joining --killed--> absent            (the joining is cancelled)
 */

/* What a node may know of the list, read at one instant. */
struct roster {
    struct node_set members;
    struct node_set absent; /* known dead: neither member nor joining; may be skipped at once */
    uint32_t version;       /* 1 at the start, +1 with each change */
    uint32_t granted;       /* greatest term in which a lease was granted; 0: none yet */
};

struct active_change {
    uint8_t node;
    bool join;        /* else leave */
    int64_t ready_us; /* not before */
};

struct active {
    uint8_t nodes;
    uint8_t pending_count;
    struct node_set members;
    uint32_t version;
    uint32_t granted;   /* as in struct roster */
    int64_t changed_us; /* last change; TIME_PAST before the first */
    int64_t hold_off_us;
    int64_t join_us;
    struct active_change pending[NODES_MAX]; /* oldest first; each node at most once */
};

/* All nodes are members; version 1. */
void active_init(struct active *self, uint8_t nodes, const struct timers *timers,
                 struct rule_set broken);
/* The node is dead, and its thread is gone.  No-op for a node that is leaving or absent. */
void active_killed(struct active *self, uint8_t node, int64_t now_us);
/* The node has been started again. No-op for a member that is not leaving. */
void active_revived(struct active *self, uint8_t node, int64_t now_us);
/* Make the next change if one is ready and the hold-off is over; at most one.
 * True when the list changed: call again until false. */
bool active_advance(struct active *self, int64_t now_us);
/* A node was granted or renewed a lease in this term: to be called before the next
 * step of any node reads the roster. */
void active_granted(struct active *self, uint32_t term);
/* When active_advance will next have something to do; TIME_NEVER when nothing waits. */
int64_t active_next_us(const struct active *self);

struct roster active_roster(const struct active *self);
struct node_set active_joining(const struct active *self);
struct node_set active_leaving(const struct active *self);

/* ==== Messages between nodes. */

/* Symbol, name in traces, name for people. */
#define MESSAGE_KINDS(X)                                                                           \
    X(ELECTION, "ELECTION", "candidacy") /* chooses a candidate; carries no vote */                \
    X(LEADER, "LEADER", "heartbeat")     /* asks for votes; they make or renew a lease */          \
    X(HOPACK, "HOPACK", "acknowledgement")                                                         \
    X(RELEASE, "RELEASE", "resignation") /* promises given for that term are over */

enum message_kind {
#define X(symbol, name, words) MESSAGE_##symbol,
    MESSAGE_KINDS(X)
#undef X
    MESSAGE_COUNT
};

extern const struct message_row { const char *name, *words; } message_table[MESSAGE_COUNT];

struct message {
    enum message_kind kind;
    uint8_t from;               /* who sends this hop */
    uint8_t origin;             /* candidate or leader; of a HOPACK: the acknowledged token's */
    struct node_set signatures; /* S; empty for HOPACK */
    bool direct;                /* not round the ring: the receiver answers its origin */
    uint8_t why;                /* enum reason of this hop: for events; no node reads it */
    uint32_t term;              /* LEADER, RELEASE; else 0 */
    uint32_t need; /* LEADER only: the lowest term that would get a refused vote, or 0 */
    uint32_t hop;  /* from's counter, new for each attempt; HOPACK: the one it answers; direct: 0 */
    int64_t sent_us;  /* LEADER only: when its origin sent it, on that node's clock */
    int64_t tried_us; /* when this attempt was made, on from's clock; HOPACK: the one it answers */
};

/* ==== Why a node did what it did, and why a message had no effect.
 *
 * The protocol names its reason where it decides; the event carries it, so that explanations can
 * look it up instead of deciding again.
 */

/* Of STAND, ROLE, SIGN, LEASE, FOLLOW, and of the SEND of a token: symbol, number of the rule, its
 * name in traces (fixed: scripts and old traces rely on it), words for people. */
#define REASONS(X)                                                                                 \
    X(NONE, 0, "not told", "not told") /* of answers to a hop */                                   \
    X(TOKEN_HOME, 2, "its ELECTION token came home with a quorum while it was free",               \
      "a quorum is free to vote for it")                                                           \
    X(QUORUM_SIGNED, 4, "its LEADER token came home in time, signed by a quorum in its term",      \
      "a quorum voted for it in time")                                                             \
    X(TERM_NEEDED, 4, "a free node on the ring needs a higher term to sign",                       \
      "a node that is free to vote needs a higher term")                                           \
    X(TERM_SPENT, 4, "the active list has granted its term, or a later one, to another node",      \
      "another node has led in its term, or in a later one")                                       \
    X(SIGNED_ANOTHER, 3, "it signed the LEADER token of another node",                             \
      "it voted for another node")                                                                 \
    X(BETTER_LEADER, 3, "it met the LEADER token of a better node (quorum none)",                  \
      "it met a better leader (quorum none)")                                                      \
    X(LEASE_ENDED, 6, "its lease ran out before a renewal came home",                              \
      "its lease ended before it was renewed")                                                     \
    X(NEVER_LED, 6, "elected, but no quorum signed within the lease time",                         \
      "too few voted for it in time")                                                              \
    X(TURN, 1, "free, and its turn to stand", "free to vote, and its turn to stand")               \
    X(RETRY, 1, "free, its turn, and somebody has stood in vain since it last signed",             \
      "free to vote, its turn, and a candidacy has failed since it last voted")                    \
    X(HEARTBEAT, 5, "its heartbeat is due", "its heartbeat is due")                                \
    X(NOT_HOME, 8, "its last LEADER token did not come home with a quorum",                        \
      "its last heartbeat did not bring the votes of a quorum")                                    \
    X(BETTER, 2, "free, and a better candidate's token", "free to vote, and a better candidate")   \
    X(VOTED, 3, "voted for it before, and the token's term is not lower",                          \
      "voted for it before, and the term is not lower")                                            \
    X(FREE, 3, "free, and the token's term is higher", "free to vote, and the term is higher")     \
    X(ANY_TERM, 3, "signs whatever the term: rule term-order is broken",                           \
      "votes whatever the term: rule term-order is broken")                                        \
    X(SECOND_VOTE, 3, "signs a second time in a term: rule vote-once is broken",                   \
      "votes a second time in a term: rule vote-once is broken")                                   \
    X(BOUND, 3, "not signed: bound by a promise", "no vote: it is promised to another")            \
    X(LOW_TERM, 3, "not signed: free, but the token's term is not higher",                         \
      "no vote: free, but the term is not higher")                                                 \
    X(SILENCE, 7, "the node before did not answer", "the node before did not answer")              \
    X(CLOCK, 5, "told anew: the rate of its clock has changed",                                    \
      "restated: the rate of its clock has changed")                                               \
    X(RESIGNED, 9, "it was asked to resign", "it was asked to resign")                             \
    X(GOES_FIRST, 9, "free, and it has resigned: any candidate goes first",                        \
      "free to vote, and it has resigned: any candidate goes first")                               \
    X(RELEASED, 9, "whom it promised to follow has resigned",                                      \
      "the node that it voted for has resigned")                                                   \
    X(NOT_ITS_LEADER, 9, "it has promised that leader nothing for that term",                      \
      "it has promised that leader nothing for that term")

enum reason {
#define X(symbol, rule, name, words) WHY_##symbol,
    REASONS(X)
#undef X
    WHY_COUNT
};

extern const struct reason_row {
    int rule;
    const char *name, *words;
} reason_table[WHY_COUNT];

/* Rules 6 and 9: the node gives up leading, and its promise to itself with it. */
static inline bool reason_gives_up(enum reason why) {
    return why == WHY_LEASE_ENDED || why == WHY_NEVER_LED || why == WHY_RESIGNED;
}
/* Rule 3: the node does not vote for a LEADER token. */
static inline bool reason_refuses(enum reason why) {
    return why == WHY_BOUND || why == WHY_LOW_TERM;
}

/* Why a message had no effect, or less than it could.  Expected on real
 * networks: counted and traced, never an error.  The first group is the
 * channel's (the message never arrived); the second the protocol's (it arrived,
 * or its attempt was given up); from NOT_FOLLOWER on it was back at its origin.  Columns: symbol,
 * name, arrived?, words. */
#define DROP_REASONS(X)                                                                            \
    X(PARTITION, "partition", false, "the link is cut")                                            \
    X(DOWN, "down", false, "the receiver is dead")                                                 \
    X(LOSS, "loss", false, "the link lost it")                                                     \
    X(FULL, "full", false, "the receiver's channel is full")                                       \
    X(SUPERSEDED, "superseded", true, "a newer one of the same kind and origin replaced it")       \
    X(UNANSWERED, "unanswered", true, "nobody up to its origin answered")                          \
    X(NOT_FREE, "not-free", true, "the receiver has promised its vote to another")                 \
    X(WORSE, "worse", true, "the receiver is the better candidate")                                \
    X(NOT_FOLLOWER, "not-follower", true, "back, but its node asks for votes or leads already")    \
    X(HOME_BOUND, "home-bound", true, "back, but its node has promised its vote meanwhile")        \
    X(GAVE_WAY, "gave-way", true, "back, but its node has let a better candidate pass")            \
    X(NO_QUORUM, "no-quorum", true, "back without a quorum")                                       \
    X(NOT_LEADING, "not-leading", true, "back, but its node has given up")                         \
    X(OTHER_TERM, "other-term", true, "back, but its node is in another term")                     \
    X(SPENT_TERM, "spent-term", true, "another node was granted its term, or a later one")         \
    X(TOO_LATE, "too-late", true, "back too late: the lease would be over")                        \
    X(OVERTAKEN, "overtaken", true, "the lease has been renewed as far already")

enum drop_reason {
#define X(symbol, name, arrived, words) DROP_##symbol,
    DROP_REASONS(X)
#undef X
    DROP_COUNT
};

extern const struct drop_row {
    const char *name;
    bool arrived;
    const char *words;
} drop_table[DROP_COUNT];

/* ==== One node's election, as a pure state machine.
 *
 * Chang-Roberts picks a candidate, and a lease keeps it the only leader.  Messages go around the
 * ring as tokens.  An ELECTION token carries no vote; it only decides who should try.  A LEADER
 * token is vote request, heartbeat and lease renewal in one, and safety rests on it alone.  A node
 * signs it to vote for that leader in that term, and so promises to vote for no other for a time P.
 * After that it is free.  A token that returns to its origin without a quorum is ignored.
 *
 * Pure: no clock, no I/O, no allocation, no globals, no randomness, no pointers in
 * the state.  What the node may know arrives in a struct input; what it wants
 * done leaves in a struct effects.  Threads, simulator and explorer drive this
 * same function.
 *
 *                 rule 1: sends its ELECTION token (still FOLLOWER)
 *                     |  rule 2: it returns with a quorum
 *    FOLLOWER ------->+----------------------------> ELECTED (asks for votes)
 *       ^  ^                                            |  rule 4: its LEADER token returns
 *       |  +---- rule 6: no lease within L -------------+  in time, with a quorum
 *       |  +---- rule 3: votes for another -------------+
 *       |                                               v
 *       +------- rule 6: lease ran out -------------- LEADER --+
 *       +------- rule 3: votes for another ------------+ ^-----+ rule 4: renewed
 *       +------- rule 9: resigned ---------------------+
 *
 * Sources: Chang & Roberts, CACM 22(5), 1979 (extinction on a ring); Gray &
 * Cheriton, SOSP 1989 (leases); Ongaro, Consensus: Bridging Theory and
 * Practice, 2014, ch. 3, 6.4, 9 (terms, durable votes, lease from send time,
 * drift bound, step-down).
 */

enum role { ROLE_FOLLOWER, ROLE_ELECTED, ROLE_LEADER, ROLE_COUNT };
extern const char *const role_names[ROLE_COUNT];

/* The same for every node of a run, constant while it runs. */
struct elect_config {
    uint8_t nodes;           /* NODES_MIN..NODES_MAX */
    uint8_t next[NODES_MAX]; /* the ring: next[i] comes after i; one cycle over all nodes */
    enum quorum_policy policy;
    struct timers timers;
    struct rule_set broken;
    bool programs; /* the nodes are other people's programs: of all this only nodes, next and the
                      delay of a hop count, and the policy is QUORUM_NONE */
    bool system;   /* … and these are the members of a real system (assets/manual/systems.md) */
    bool clients;  /* … each with a client that writes */
    bool logs;     /* programs known only from their log files; there may be just one */
};

/* What survives a kill.  Written atomically, before a vote under it is sent. */
struct stable {
    uint32_t term;
    uint8_t voted; /* whom it voted for in `term`, or NODE_NONE */
};

/* A hop not yet acknowledged (rule 7). */
struct waiting {
    struct message message; /* as sent, with its hop number */
    uint8_t to;
    int64_t deadline_us;
};
enum { WAITING_MAX = 3 * NODES_MAX }; /* one per (kind, origin) */
/* The order in which overdue hops are given up: by kind and origin, never by their age.  A RELEASE
 * goes first, so that its receivers are free to vote for the candidate behind it. */
static inline bool waiting_precedes(const struct waiting *a, const struct waiting *b) {
    const bool releases = a->message.kind == MESSAGE_RELEASE;
    if (releases != (b->message.kind == MESSAGE_RELEASE)) return releases;
    if (a->message.kind != b->message.kind) return a->message.kind < b->message.kind;
    return a->message.origin < b->message.origin;
}

/* All times are on the node's own monotonic clock. */
struct elect {
    uint8_t me;
    enum role role;
    struct stable stable;
    bool follows;          /* acknowledges stable.voted (≠ me) as the leader of stable.term */
    int64_t promise_us;    /* until then it votes only for stable.voted */
    int64_t lease_us;      /* LEADER only, else TIME_PAST */
    uint32_t lease_term;   /* fencing token: term of the token that granted the lease; else 0 */
    int64_t stood_us;      /* its last candidacy, or one that it gave way to; TIME_PAST: none
                              since it last voted */
    bool resigned;         /* FOLLOWER only: lets worse candidates pass, until it votes or tries */
    int64_t elected_at_us; /* ELECTED or LEADER, else TIME_PAST */
    int64_t beat_us; /* ELECTED or LEADER: when the next LEADER token is due, else TIME_PAST */
    /* Who has signed its last token, itself included.  Empty once that has completed a round of the
     * ring, and for a follower that is not a candidate. */
    struct node_set answers;
    uint32_t hop;    /* last hop number used */
    uint8_t backoff; /* how often the wait for an acknowledgement has been doubled */
    uint8_t waiting_count;
    struct waiting waiting[WAITING_MAX]; /* [0, waiting_count), in any order; rest zero */
};

enum input_kind {
    INPUT_MESSAGE, /* one frame arrived for this node */
    INPUT_TIME,    /* time has passed; see elect_deadline() */
    INPUT_RESIGN,  /* the node is to hand over (rule 9); nothing happens unless it is LEADER */
};

struct input {
    enum input_kind kind;
    int64_t now_us;         /* the node's clock; never falls */
    struct roster roster;   /* the active list as it is at this very instant */
    struct message message; /* INPUT_MESSAGE only; message.from != me */
};

/* What a step wants done, in order; every row is performed before the next step. */
enum effect_kind {
    EFFECT_PERSIST, /* write stable, before any later SEND of this step */
    EFFECT_SEND,    /* message to node `to` */
    EFFECT_STAND,   /* facts for events, from here on: term, why */
    EFFECT_ROLE,    /* role, stable.term, why */
    EFFECT_SIGN,    /* stable.term, voted = whom it votes for, until_us = promise, why */
    EFFECT_LEASE,   /* term, until_us, signatures, why; call active_granted() */
    EFFECT_FOLLOW,  /* stable.term, stable.voted, why */
    EFFECT_RELEASE, /* stable.term, stable.voted = to whom its promise is over, why */
    EFFECT_SKIP,    /* node `to` did not answer in time */
    EFFECT_DROP,    /* message, reason */
};

struct effect {
    enum effect_kind kind;
    uint8_t to;
    enum role role;
    enum reason why;
    enum drop_reason reason;
    struct stable stable;
    uint32_t term;
    int64_t until_us; /* the node's own clock */
    struct node_set signatures;
    struct message message;
};

enum { EFFECTS_MAX = 32 };
struct effects {
    uint8_t count;
    struct effect v[EFFECTS_MAX];
};

/* Rule 0: boot or revive.  Overwrites *self.
 *   stable     what the storage holds; {0, NODE_NONE} on the first boot
 *   hop_start  first hop number minus one; differs between lives of a node, so
 *              that an acknowledgement for an earlier life matches nothing
 *   out        at most one PERSIST (only when `stable-storage` is broken) */
void elect_start(struct elect *self, const struct elect_config *config, uint8_t me,
                 struct stable stable, uint32_t hop_start, int64_t now_us, struct effects *out);

/* Apply one input: rule 6, then the input, then rule 5, then rule 1.
 *
 *   self    owned by the caller, once started by elect_start().
 *   input   borrowed for the call.
 *   out     overwritten.
 *
 * Total: every input is legal in every state; nothing to return.
 * Ensures: the term never falls (unless `term-order` is broken). */
void elect_step(struct elect *self, const struct elect_config *config, const struct input *input,
                struct effects *out);

/* What a step does for a HOPACK itself, without rules 6, 5 and 1: stops waiting for that hop. */
void elect_answered(struct elect *self, const struct timers *timers, const struct message *hopack,
                    int64_t now_us);

/* When INPUT_TIME will next have an effect; call elect_step then (a step too
 * early changes nothing; one INPUT_TIME step handles one missed hop, so ask
 * again after each).  May lie in the past. */
int64_t elect_deadline(const struct elect *self, const struct elect_config *config);

/* The same for rules 1, 5 and 6 alone: without the timeouts of hops. */
int64_t elect_role_deadline(const struct elect *self, const struct elect_config *config);
/* Rule 1: when a FOLLOWER next becomes a candidate, unless it votes before. */
int64_t elect_stand_deadline(const struct elect *self, const struct elect_config *config);
/* Rule 7: how long the node waits for an acknowledgement now: TH, or more on slow links. */
int64_t elect_hop_wait_us(const struct elect *self, const struct timers *timers);

/* "I am the leader" - the only test of it.  To be made at the instant of acting. */
static inline bool elect_leads(const struct elect *self, int64_t now_us) {
    return self->role == ROLE_LEADER && now_us < self->lease_us;
}
/* Not bound by a promise. */
static inline bool elect_free(const struct elect *self, int64_t now_us) {
    return now_us >= self->promise_us;
}

/* Does the node follow `leader`, or is it that leader itself? */
static inline bool elect_acknowledges(const struct elect *self, uint8_t leader, int64_t now_us) {
    return self->me == leader ||
           (self->follows && self->stable.voted == leader && !elect_free(self, now_us));
}

/* Asserts the facts that hold in every reachable state of an unbroken node. */
void elect_check(const struct elect *self, const struct elect_config *config);

/* A ring in the given order.  Requires: order holds each of [0, nodes) once. */
void elect_ring(struct elect_config *config, const uint8_t *order, uint8_t nodes);

/* ==== The leader's periodic work and the fence that protects it.
 *
 * The duty is done only while the lease runs, tested at the instant of acting.
 * It writes to a shared resource and shows its fencing token, the term of its
 * lease.  A leader that froze between test and write arrives late; the fence
 * refuses it because its successor has been there (property S8, which holds
 * even when clocks break every bound).  The fence knows numbers, not leaders: rule 4
 * ensures that no two leaders share one.
 */

struct duty {
    int64_t next_us; /* on the node's clock; TIME_PAST: as soon as it leads */
    uint32_t term;   /* of the duties counted; a new term starts at 1 */
    uint32_t count;
};

/* One write on its way to the resource. */
struct duty_write {
    uint8_t node;
    uint32_t term; /* fencing token */
    uint32_t count;
};

void duty_init(struct duty *self);
/* True when the node leads and a duty is due at now_us: *out is the write to
 * make, and the duty is counted. */
bool duty_step(struct duty *self, const struct elect_config *config, const struct elect *elect,
               int64_t now_us, struct duty_write *out);
/* When duty_step should be called next; TIME_NEVER unless the node leads. */
int64_t duty_deadline(const struct duty *self, const struct elect *elect, int64_t now_us);

/* The resource: accepts a write unless a greater fencing token was accepted before. */
struct fence {
    uint32_t highest;
};
bool fence_accepts(struct fence *self, uint32_t term);

/* ==== The rules of the protocol by number, in words for people.
 *
 * What election/elect.c does, one row per rule: `ringleader list protocol` and
 * every answer to "why?" quote it.  Within one step rule 6 comes first, then the
 * input (rules 2, 3, 4, 9), then rule 5, then rule 1.
 */

/* symbol, name, when, what, the function in src/election/elect.c.  The symbols are in
 * the order of the rules' numbers. */
#define PROTOCOL_RULES(X)                                                                          \
    X(START, "boot and revival", "a node starts",                                                  \
      "read term and vote from stable storage; if it ever voted, vote for nobody else for P",      \
      "elect_start")                                                                               \
    X(STAND, "stand for election",                                                                 \
      "a follower is free to vote, and E has passed since it, or a better node, stood",            \
      "send its candidacy (ELECTION) round the ring, or directly (rule 8) if a candidacy has "     \
      "failed since it last voted; node number i waits i*D longer, directly i*TH",                 \
      "rule_1_stand")                                                                              \
    X(ELECTION, "candidacy", "a candidacy arrives",                                                \
      "its own, passed on by a quorum, at a follower free to vote: ask for votes in the next "     \
      "term; a better one, if free to vote: pass it on, let it try first (rule 1); else drop it",  \
      "on_election")                                                                               \
    X(SIGN, "heartbeat of another", "a heartbeat of another arrives",                              \
      "vote for it if I did before and its term is not lower, or if I am free to vote and its "    \
      "term is higher; pass it on in any case",                                                    \
      "on_leader")                                                                                 \
    X(HOME, "own heartbeat", "a heartbeat comes back",                                             \
      "in my term, a quorum's votes, sent less than L ago: hold the lease until L after sending; " \
      "if a voter needs a higher term, or (active) another was granted mine, ask in that at once", \
      "on_leader_home")                                                                            \
    X(BEAT, "heartbeat", "leading or asking for votes, every H",                                   \
      "vote for itself, promise that for P, send a heartbeat (LEADER) round the ring, which asks " \
      "for votes; directly (rule 8) if the last did not bring a quorum",                           \
      "rule_5_beat")                                                                               \
    X(STEP_DOWN, "step down", "the lease is over, or L has passed since it first asked for votes", \
      "be a follower again, free to vote for others at once; stand no sooner than the promise to " \
      "itself would have ended",                                                                   \
      "rule_6_step_down")                                                                          \
    X(HOP, "hop by hop", "a message is passed on",                                                 \
      "to the next node, up to its origin, that acknowledges it (HOPACK) within TH (longer where " \
      "answers come late); else it ends",                                                          \
      "pass")                                                                                      \
    X(DIRECT, "directly", "the ring has failed a node's message",                                  \
      "ask the others, a candidate only those worse than itself, all at once; whoever agrees "     \
      "(rules 2 and 3) or needs a higher term answers directly, without HOPACK; answers add up",   \
      "ask_directly")                                                                              \
    X(HAND_OVER, "hand over", "a leader is asked to resign",                                       \
      "step down (rule 6) and send RELEASE round the ring; whoever promised it something for "     \
      "that term, or before, is free; until it votes or stands, the old leader lets all pass",     \
      "on_resign")

/* In which order one step goes through them. */
#define PROTOCOL_ORDER                                                                             \
    "Within one step: rule 6, then what arrived (rules 2, 3, 4, 7, 9), then rule 5, then rule 1."

enum protocol_rule {
#define X(symbol, name, when, what, function) PROTOCOL_##symbol,
    PROTOCOL_RULES(X)
#undef X
    PROTOCOL_COUNT
};

extern const struct protocol_row {
    const char *name, *when, *what, *function;
} protocol_table[PROTOCOL_COUNT];
