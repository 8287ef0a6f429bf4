/* Protocol timers: their defaults, the inequalities between them, and recovery bounds.
 *
 * Formulas use these symbols: d = hop delay, TH = hop timeout, H = heartbeat interval, L = lease, P
 * = vote timeout, E = pre-vote interval, rho = clock drift bound, N = node count.  R = N*d + f*TH
 * is one round of the ring with f unreachable nodes.
 *
 * Source of the safety inequality: Gray & Cheriton, SOSP 1989, section 5 (clock
 * drift); Ongaro 2014, section 6.4.1.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"

/* The configurable timers.  Columns: symbol, field, name in scenarios and options, help. */
#define TIMERS(X)                                                                                  \
    X(HOP, hop_us, "hop", "delay of one hop, d")                                                   \
    X(HOP_TIMEOUT, hop_timeout_us, "hop-timeout",                                                  \
      "how long to wait for a hop's acknowledgement, TH")                                          \
    X(HEARTBEAT, heartbeat_us, "heartbeat", "time between heartbeats, H")                          \
    X(LEASE, lease_us, "lease", "lease duration, from when the heartbeat was sent, L")             \
    X(VOTE_TIMEOUT, vote_timeout_us, "vote-timeout", "how long a vote stays valid, P")             \
    X(PRE_VOTE_INTERVAL, pre_vote_interval_us, "pre-vote-interval",                                \
      "time between two pre-votes of a node, E")

struct timers {
#define X(symbol, field, name, help) int64_t field;
    TIMERS(X)
#undef X
    int64_t stagger_us;      /* D: node i waits i*D longer before a pre-vote */
    int64_t round_us;        /* R, always derived */
    int64_t leader_write_us; /* interval of the leader's writes, always derived */
    int64_t drift_ppm;       /* rho: bound on a node's clock rate error */
};

enum { DRIFT_PPM_DEFAULT = 10000, DRIFT_PPM_MAX = 500000 };

/* The largest timer that timers_derive() accepts; derived values cannot overflow. */
#define TIMER_MAX_US (INT64_C(1000000000) * US_PER_S)

/* Columns: symbol, formula, description. */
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

/* Returns *requested with defaults for timers that are 0, and with the derived fields set.  The
 * default hop is 1 ms; drift_ppm has no default.  Requires 1 <= nodes <= NODES_MAX and
 * timers from 0 to TIMER_MAX_US. */
struct timers timers_derive(uint8_t nodes, enum quorum_policy policy,
                            const struct timers *requested);

bool timers_satisfy(const struct timers *self, enum timer_inequality inequality);
/* Returns the first violated inequality, or INEQUALITY_COUNT. */
enum timer_inequality timers_first_violation(const struct timers *self);
/* Returns true if a lease survives one lost heartbeat (L >= 2H + R), as the default lease does. */
bool timers_tolerate_lost_heartbeat(const struct timers *self);
/* Converts a duration to microseconds.  A multiple of a timer must not exceed 1000. */
int64_t timers_duration_us(const struct timers *self, struct duration duration);
/* Describes an inequality and its timers: "the hop timeout must be longer than two hops:
 * hop-timeout 2ms, hop 1ms".  If tick_us is not 0, prints times in ticks of that length: "lease 3
 * ticks". */
void timers_describe_inequality(const struct timers *self, enum timer_inequality inequality,
                                int64_t tick_us, struct text *out);

/* Returns the maximum time without an agreed leader once faults have stopped: L + P + max(E+4R,
 * 2H+2R).
 *
 * A candidate may send heartbeats for another L, and its vote lasts for P after that.  Then either
 * there is no leader and an election takes E+4R, or another node leads in the candidate's term.  In
 * that case one heartbeat learns that a higher term is needed and the next one uses it (rules 3 and
 * 4), each within H.
 */
int64_t timers_recovery_us(const struct timers *self);

/* Returns the recovery bound under one-way cuts, which is L + P longer: two candidates that cannot
 * reach each other may split the vote once.  This addition is measured, not derived. */
int64_t timers_partial_partition_recovery_us(const struct timers *self);

/* Returns the maximum time without a leader after the leader crashes: P+E+3R. */
int64_t timers_crash_recovery_us(const struct timers *self);
/* Returns the maximum time without a leader after an agreed leader resigns in an intact ring: 3R,
 * one round each for the resignation, a pre-vote and a heartbeat. */
int64_t timers_handover_us(const struct timers *self);
/* Returns the delay before a revived node joins the membership: P+H+R. */
int64_t timers_join_delay_us(const struct timers *self);
/* Returns the minimum time between two membership changes: L/(1-rho). */
int64_t timers_membership_delay_us(const struct timers *self);
