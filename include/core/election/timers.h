/* Every timer of the protocol, derived, and its inequalities.
 *
 * All values are microseconds unless the name says otherwise.  d = hop,
 * TH = hop_timeout, H = heartbeat, L = lease, P = vote_timeout, E = pre_vote_interval,
 * R = ring = N*d + f*TH with f the number of unreachable nodes to survive.
 *
 * Source of the safety inequality: Gray & Cheriton, SOSP 1989, section 5 (clock
 * drift); Ongaro 2014, section 6.4.1.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"

/* One row per timer a user can set: symbol, field, word in scenarios and
 * options, help.  0 in a struct timers passed to timers_derive means "derive". */
#define TIMERS(X)                                                                                  \
    X(HOP, hop_us, "hop", "delay of one hop, d")                                                   \
    X(HOP_TIMEOUT, hop_timeout_us, "hop-timeout",                                                  \
      "how long to wait for a hop's acknowledgement, TH")                                          \
    X(HEARTBEAT, heartbeat_us, "heartbeat", "time between heartbeats, H")                          \
    X(LEASE, lease_us, "lease", "a leader's lease from the sending of its heartbeat, L")           \
    X(VOTE_TIMEOUT, vote_timeout_us, "vote-timeout", "how long a vote stays valid, P")             \
    X(PRE_VOTE_INTERVAL, pre_vote_interval_us, "pre-vote-interval",                                \
      "time between two pre-votes of a node, E")

struct timers {
#define X(symbol, field, name, help) int64_t field;
    TIMERS(X)
#undef X
    int64_t stagger_us;      /* D: node i waits i*D longer before a pre-vote */
    int64_t ring_us;         /* R, always derived */
    int64_t leader_write_us; /* interval of the leader's writes, always derived */
    int64_t drift_ppm;       /* rho: how wrong a node's clock rate may be */
};

enum { DRIFT_PPM_DEFAULT = 10000, DRIFT_PPM_MAX = 500000 };

/* The longest timer timers_derive takes: all that follows from it still fits. */
#define TIMER_MAX_US (INT64_C(1000000000) * US_PER_S)

/* Symbol, the inequality as a formula, and in words. */
#define TIMER_INEQUALITIES(X)                                                                      \
    X(VOTE_COVERS_LEASE, "P*(1-rho) >= L*(1+rho)",                                                 \
      "the vote timeout must outlast the lease, even if clocks drift")                             \
    X(TIMEOUT_COVERS_HOP, "TH > 2*d", "the hop timeout must be longer than two hops")              \
    X(LEASE_COVERS_HEARTBEAT, "L > H + R",                                                         \
      "the lease must outlast a heartbeat interval and a round of the ring")                       \
    X(PRE_VOTE_COVERS_RING, "E > R",                                                               \
      "the pre-vote interval must be longer than a round of the ring")                             \
    X(HEARTBEAT_COVERS_RING, "H >= R",                                                             \
      "the heartbeat interval must be at least a round of the ring")

enum timer_inequality {
#define X(symbol, formula, description) INEQUALITY_##symbol,
    TIMER_INEQUALITIES(X)
#undef X
    INEQUALITY_COUNT
};

/* Fill what is 0 in *wanted and compute the derived fields.
 * Requires NODES_MIN <= nodes <= NODES_MAX, timers from 0 to TIMER_MAX_US.  wanted->hop_us == 0
 * means 1 ms; wanted->drift_ppm is taken as it is. */
struct timers timers_derive(uint8_t nodes, enum quorum_policy policy,
                            const struct timers *requested);

/* Do these timers satisfy the inequality? */
bool timers_satisfy(const struct timers *self, enum timer_inequality inequality);
/* The first inequality that does not hold; INEQUALITY_COUNT if all do. */
enum timer_inequality timers_first_violation(const struct timers *self);
/* Does a lease outlast the loss of one heartbeat: L >= 2H + R?  The derived one does. */
bool timers_tolerate_lost_heartbeat(const struct timers *self);
/* The length of a duration with these timers.  Requires: at most a thousand times a timer. */
int64_t timers_duration_us(const struct timers *self, struct duration duration);
/* Writes what the inequality demands, and the timers in it: "the hop timeout must be longer than
 * two hops: hop-timeout 2ms, hop 1ms".  tick_us: 0, or how long a tick is where times are counted
 * in ticks: "lease 3 ticks". */
void timers_explain(const struct timers *self, enum timer_inequality inequality, int64_t tick_us,
                    struct text *out);

/* L1: the longest time without an agreed leader once faults have stopped.
 *
 * After any history: L + P + max(E+4R, 2H+2R).  A candidate may send heartbeats for another L,
 * and be bound for P after that.  Then either there is no leader and an election takes E+4R; or
 * another node leads in the term in which this one voted for itself.  In that case one heartbeat
 * reports that a higher term is needed and the next one has it (rules 3 and 4), each within H.
 *
 * Where links are cut one way, two candidates that do not hear each other may split the votes
 * once: L + P more.  That is measured, not derived. */
int64_t timers_recovery_us(const struct timers *self);

/* The bound of timers_recovery_us() where links are cut one way: L + P more. */
int64_t timers_partial_partition_recovery_us(const struct timers *self);

/* The longest time without a leader after the leader has crashed: P+E+3R. */
int64_t timers_crash_recovery_us(const struct timers *self);
/* The longest time without a leader after an acknowledged one has resigned in a whole ring: 3R.
 * A release, a pre-vote and a heartbeat go round, and no node waits for a vote to end. */
int64_t timers_handover_us(const struct timers *self);
/* A revived node joins the membership this much later: P+H+R. */
int64_t timers_join_delay_us(const struct timers *self);
/* Two changes of the membership lie at least this far apart: L/(1-rho). */
int64_t timers_membership_delay_us(const struct timers *self);
