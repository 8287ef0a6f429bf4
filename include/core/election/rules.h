/* Safeguards that `--break NAME` can disable.
 *
 * Columns: symbol, protocol rule number (-1: none), name, the change in behaviour, the resulting
 * symptom.  The protocol calls rule_is_broken() at the one place where each rule applies.
 */
#pragma once

#include <stdint.h>

#define RULES(X)                                                                                   \
    X(VOTE_ONCE, 3, "vote-once", "a node may vote twice in a term",                                \
      "violates election safety or vote and term")                                                 \
    X(STABLE_STORAGE, 0, "stable-storage", "a killed node forgets its term and its vote",          \
      "violates election safety")                                                                  \
    X(VOTE_TIMEOUT, 3, "vote-timeout", "a vote for another node expires immediately",              \
      "violates single leader")                                                                    \
    X(OWN_VOTE_TIMEOUT, 5, "own-vote-timeout", "a node's vote for itself expires immediately",     \
      "violates lease within votes or recovery")                                                   \
    X(WAIT_AFTER_REVIVE, 0, "wait-after-revive", "a revived node may vote immediately",            \
      "violates single leader")                                                                    \
    X(LEASE_FROM_SEND, 4, "lease-from-send", "the lease counts from the heartbeat's return",       \
      "violates single leader")                                                                    \
    X(LEASE_WITHIN_VOTES, 3, "lease-within-votes", "votes expire before the lease does",           \
      "violates single leader")                                                                    \
    X(TERM_ORDER, 3, "term-order", "a node also votes in a term older than its own",               \
      "violates vote and term")                                                                    \
    X(REPLY_TERM, 4, "reply-term", "a candidate counts votes of another term",                     \
      "violates quorum certificate")                                                               \
    X(REPLY_QUORUM, 4, "reply-quorum", "a candidate leads with too few votes",                     \
      "violates single leader")                                                                    \
    X(GRANTED_TERM, 4, "granted-term", "a candidate reuses a term granted to another node",        \
      "violates vote and term or fencing")                                                         \
    X(MEMBERSHIP_DELAY, -1, "membership-delay", "membership changes are not delayed",              \
      "violates single leader")                                                                    \
    X(EXTINCTION, 2, "extinction", "lower-priority pre-votes are forwarded", "causes a livelock")  \
    X(LEADER_STICKINESS, 2, "leader-stickiness", "pre-votes are granted while a vote is valid",    \
      "causes a livelock")                                                                         \
    X(CANDIDATE_TIMEOUT, 6, "candidate-timeout", "a candidate never gives up",                     \
      "causes a livelock")                                                                         \
    X(HIGHER_TERM, 3, "higher-term", "no node requests a higher term", "causes a livelock")        \
    X(HIGHER_TERM_WHEN_FREE, 3, "higher-term-when-free",                                           \
      "a higher term is requested while a vote is valid", "makes terms rise")                      \
    X(PRE_VOTE_QUORUM, 2, "pre-vote-quorum", "a pre-vote succeeds without a quorum",               \
      "makes terms rise")                                                                          \
    X(HOP_SKIP, 7, "hop-skip", "an unresponsive node is not skipped", "causes a livelock")         \
    X(DIRECT_MESSAGES, 1, "direct-messages", "messages only ever travel round the ring",           \
      "causes a livelock")                                                                         \
    X(GIVE_WAY, 2, "give-way", "no node yields to a higher-priority candidate",                    \
      "causes a livelock")                                                                         \
    X(RELEASE, 6, "release", "a node that steps down stays bound by its own vote",                 \
      "violates recovery")                                                                         \
    X(TERM_AT_ONCE, 4, "immediate-term", "a higher term waits for the next heartbeat",             \
      "violates recovery")                                                                         \
    X(RELEASE_TERM, 9, "release-term", "a resignation also ends votes of later terms",             \
      "violates lease within votes")                                                               \
    X(RESIGNED_GOES_LAST, 9, "resigned-goes-last",                                                 \
      "a resigned node blocks lower-priority candidates", "violates recovery")

enum rule {
#define X(symbol, number, name, change, symptom) RULE_##symbol,
    RULES(X)
#undef X
    RULE_COUNT
};
static_assert(RULE_COUNT <= 32, "a rule_set holds every rule");

/* A set of broken rules; bit i is enum rule i.  Empty in the real protocol. */
struct rule_set {
    uint32_t bits;
};

static inline bool rule_is_broken(struct rule_set broken, enum rule rule) {
    return (broken.bits >> rule & 1u) != 0;
}
static inline struct rule_set rule_set_with(struct rule_set broken, enum rule rule) {
    return (struct rule_set){ broken.bits | 1u << rule };
}

extern const struct rule_info {
    int number;
    const char *name, *change;
    const char *symptom; /* e.g. "violates single leader" */
} rule_table[RULE_COUNT];
/* Returns the rule with this name, or RULE_COUNT. */
enum rule rule_by_name(const char *name);
