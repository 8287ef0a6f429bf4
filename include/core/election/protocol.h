/* User-facing descriptions of the numbered protocol rules in election/elect.c.  They are quoted by
 * `ringleader list rules` and by explanations. */
#pragma once

/* Columns: symbol, name, condition, action, implementing function.  Rows are in rule number
 * order. */
#define PROTOCOL_RULES(X)                                                                          \
    X(START, "starting", "A node starts, or is revived.",                                          \
      "The node reads its term and its last vote from stable storage. If it has ever voted, it "   \
      "votes for no other node until one vote timeout has passed.",                                \
      "elect_start")                                                                               \
    X(START_PRE_VOTE, "starting a pre-vote",                                                       \
      "A follower is free to vote, and the pre-vote interval has passed since its own last "       \
      "pre-vote or that of a higher-priority candidate.",                                          \
      "The node sends a pre-vote round the ring, to ask whether it could win. If a pre-vote has "  \
      "failed since it last voted, it asks the others directly (rule 8). Nodes later in the "      \
      "alphabet wait slightly longer, so that pre-votes are staggered.",                           \
      "rule_1_pre_vote")                                                                           \
    X(PRE_VOTE, "receiving a pre-vote", "A pre-vote arrives.",                                     \
      "A node that is free to vote forwards the pre-vote of a higher-priority candidate (one "     \
      "with an earlier name) and yields to it. On the ring, so does a follower whose vote "        \
      "expires within a round. If a node's own pre-vote returns with the support of a quorum "     \
      "while it is a follower and free to vote, it requests votes in the next term. It drops "     \
      "every other pre-vote.",                                                                     \
      "on_pre_vote")                                                                               \
    X(VOTE, "voting", "The heartbeat of another node arrives.",                                    \
      "The node renews its vote if it last voted for that node and the heartbeat's term is not "   \
      "lower than its own. It casts a new vote if it is free to vote and the term is higher. It "  \
      "forwards the heartbeat in any case.",                                                       \
      "on_heartbeat")                                                                              \
    X(HEARTBEAT_RETURNED, "counting the votes", "A node's own heartbeat returns.",                 \
      "If the heartbeat is from the node's current term and has the votes of a quorum, the node "  \
      "gets a lease. The lease counts from when the heartbeat was sent, so a heartbeat that "      \
      "returns too late is ignored. If a voter needs a higher term, or under quorum active "       \
      "another node has already led in this term, the node immediately requests votes in a "       \
      "higher term.",                                                                              \
      "on_own_heartbeat")                                                                          \
    X(HEARTBEAT, "sending a heartbeat",                                                            \
      "The heartbeat interval has passed at a leader or a candidate.",                             \
      "The node votes for itself, which binds it for one vote timeout, and sends a heartbeat "     \
      "round the ring to collect votes. If its last heartbeat did not get a quorum, it asks the "  \
      "others directly (rule 8).",                                                                 \
      "rule_5_heartbeat")                                                                          \
    X(STEP_DOWN, "stepping down",                                                                  \
      "A leader's lease expires, or a candidate has requested votes for as long as a lease "       \
      "lasts.",                                                                                    \
      "The node becomes a follower, and may immediately vote for another node. It starts no "      \
      "pre-vote until its vote for itself would have expired.",                                    \
      "rule_6_step_down")                                                                          \
    X(HOP, "forwarding a message", "A node sends a message along the ring.",                       \
      "The next node must acknowledge the message within the hop timeout, which grows when "       \
      "acknowledgements are late. Otherwise the sender skips that node and tries the one after "   \
      "it. The message is dropped if no remaining node, including its origin, acknowledges it.",   \
      "send_to_next")                                                                              \
    X(DIRECT, "asking directly", "A node's pre-vote or heartbeat has failed on the ring.",         \
      "The node broadcasts it to the other nodes; a pre-vote goes only to lower-priority nodes. "  \
      "Each node that agrees (rules 2 and 3), or that needs a higher term, replies directly. The " \
      "sender counts the replies. These messages are not acknowledged.",                           \
      "broadcast")                                                                                 \
    X(RESIGN, "resigning", "A leader is asked to resign.",                                         \
      "The leader steps down (rule 6) and sends its resignation round the ring. Votes for it in "  \
      "that term or an earlier one expire immediately. Until it votes or starts a pre-vote, it "   \
      "forwards the pre-vote of every other node.",                                                \
      "on_resign")

/* The order in which one step applies the rules. */
#define PROTOCOL_ORDER                                                                             \
    "In each step a node first applies rule 6. It then handles its input (rules 2, 3, 4, 7 and "   \
    "9), and finally applies rules 5 and 1."

enum protocol_rule {
#define X(symbol, name, condition, action, function) PROTOCOL_##symbol,
    PROTOCOL_RULES(X)
#undef X
    PROTOCOL_COUNT
};

extern const struct protocol_rule_info {
    const char *name, *condition, *action, *function;
} protocol_table[PROTOCOL_COUNT];
