/* Reason codes for a node's decisions and for dropped messages.  Events carry these codes, so that
 * explanations need not repeat the protocol's logic. */
#pragma once

/* Reasons for a pre-vote, role change, vote, lease, new leader or send.  Columns: symbol, rule
 * number (protocol.h), description. */
#define REASONS(X)                                                                                 \
    X(NONE, 0, "not reported") /* for acknowledgements */                                          \
    X(PRE_VOTE_WON, 2, "its pre-vote showed that a quorum would vote for it")                      \
    X(QUORUM_VOTED, 4, "a quorum voted for it in time")                                            \
    X(TERM_NEEDED, 4, "a node that is free to vote needs a higher term")                           \
    X(TERM_TAKEN, 4, "another node has led in its term, or in a later one")                        \
    X(VOTED_FOR_ANOTHER, 3, "it voted for another node")                                           \
    X(HIGHER_PRIORITY_LEADER, 3, "it met a better leader (quorum none)")                           \
    X(LEASE_EXPIRED, 6, "its lease expired before it was renewed")                                 \
    X(CANDIDATE_TIMEOUT, 6, "too few nodes voted for it in time")                                  \
    X(PRE_VOTE_DUE, 1, "it is free to vote, and it is its turn to start a pre-vote")               \
    X(RETRY, 1, "it is its turn, and a pre-vote has failed since it last voted")                   \
    X(HEARTBEAT, 5, "its heartbeat is due")                                                        \
    X(NOT_RETURNED, 8, "its last heartbeat did not bring the votes of a quorum")                   \
    X(HIGHER_PRIORITY, 2, "it is free to vote, and this is a better candidate")                    \
    X(VOTE_EXPIRING, 2, "its vote is about to expire, and this is a better candidate")             \
    X(VOTE_RENEWED, 3, "it voted for this node before, and the term is not lower")                 \
    X(NEW_VOTE, 3, "it is free to vote, and the term is higher")                                   \
    X(ANY_TERM, 3, "votes whatever the term: rule term-order is broken")                           \
    X(SECOND_VOTE, 3, "votes a second time in a term: rule vote-once is broken")                   \
    X(VOTE_STILL_VALID, 3, "it does not vote: its vote for another node is still valid")           \
    X(LOW_TERM, 3, "it does not vote: the term is not higher than its own")                        \
    X(HOP_TIMEOUT, 7, "the node before did not answer")                                            \
    X(CLOCK_RATE_CHANGED, 5, "the rate of its clock has changed")                                  \
    X(RESIGNED, 9, "it was asked to resign")                                                       \
    X(YIELDS_AFTER_RESIGNING, 9, "it has resigned, so any other candidate goes first")             \
    X(RELEASED, 9, "the node that it voted for has resigned")                                      \
    X(NO_VOTE_TO_RELEASE, 9, "it has no valid vote for that leader in that term")

enum reason {
#define X(symbol, rule, description) REASON_##symbol,
    REASONS(X)
#undef X
    REASON_COUNT
};

extern const struct reason_info {
    int rule;
    const char *description;
} reason_table[REASON_COUNT];

/* Returns true if the node steps down and releases its vote for itself (rules 6 and 9). */
static inline bool reason_is_step_down(enum reason reason) {
    return reason == REASON_LEASE_EXPIRED || reason == REASON_CANDIDATE_TIMEOUT ||
           reason == REASON_RESIGNED;
}
/* Returns true if the node denies its vote to a heartbeat (rule 3). */
static inline bool reason_rejects_vote(enum reason reason) {
    return reason == REASON_VOTE_STILL_VALID || reason == REASON_LOW_TERM;
}

/* Reasons for dropping a message.  Drops are normal: they are counted and traced, but are never
 * errors.  Columns: symbol, name, arrived, description.  `arrived` is false if the network dropped
 * the message and true if the protocol did.  From NOT_FOLLOWER on, the message had returned to its
 * origin. */
#define DROP_REASONS(X)                                                                            \
    X(PARTITION, "partition", false, "the link is cut")                                            \
    X(DOWN, "down", false, "the receiver is down")                                                 \
    X(LOSS, "loss", false, "it was lost on the link")                                              \
    X(FULL, "full", false, "the receiver's channel is full")                                       \
    X(SUPERSEDED, "superseded", true, "a newer message of the same kind and origin replaced it")   \
    X(UNANSWERED, "unanswered", true, "no remaining node on the ring acknowledged it")             \
    X(VOTE_STILL_VALID, "not-free", true, "the receiver's vote for another node is still valid")   \
    X(LOWER_PRIORITY, "worse", true, "the receiver has higher priority")                           \
    X(NOT_FOLLOWER, "not-follower", true,                                                          \
      "it returned when its origin was already a candidate or leader")                             \
    X(VOTED_MEANWHILE, "voted-meanwhile", true,                                                    \
      "it returned after its origin had voted for another node")                                   \
    X(YIELDED, "gave-way", true,                                                                   \
      "it returned after its origin had yielded to a higher-priority candidate")                   \
    X(NO_QUORUM, "no-quorum", true, "it returned without a quorum")                                \
    X(NOT_LEADING, "not-leading", true, "it returned after its origin had stepped down")           \
    X(OTHER_TERM, "other-term", true, "it returned when its origin was in another term")           \
    X(SPENT_TERM, "spent-term", true, "another node was granted its term, or a later one")         \
    X(TOO_LATE, "too-late", true, "it returned after the lease would have expired")                \
    X(OVERTAKEN, "overtaken", true, "a newer heartbeat already renewed the lease")

enum drop_reason {
#define X(symbol, name, arrived, description) DROP_##symbol,
    DROP_REASONS(X)
#undef X
    DROP_COUNT
};

extern const struct drop_reason_info {
    const char *name;
    bool arrived;
    const char *description;
} drop_table[DROP_COUNT];
