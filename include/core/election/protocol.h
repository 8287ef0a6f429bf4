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
      "A follower is free to vote, and the pre-vote interval has passed since the last pre-vote "  \
      "by itself or by a better candidate.",                                                       \
      "The node sends a pre-vote round the ring, to ask whether it could win. If a pre-vote has "  \
      "failed since it last voted, it asks the others directly (rule 8). A node waits a little "   \
      "longer the later its name is in the alphabet, so that the nodes take turns.",               \
      "rule_1_pre_vote")                                                                           \
    X(PRE_VOTE, "receiving a pre-vote", "A pre-vote arrives.",                                     \
      "A node that is free to vote passes on the pre-vote of a better candidate, which is one "    \
      "with an earlier name, and lets it try first. On the ring, so does a follower whose vote "   \
      "expires within a round. If its own pre-vote returns with the "                              \
      "support of a quorum while it is a follower and free to vote, it requests votes in the "     \
      "next term. It drops every other pre-vote.",                                                 \
      "on_pre_vote")                                                                               \
    X(VOTE, "voting", "The heartbeat of another node arrives.",                                    \
      "The node renews its vote if it last voted for that node and the heartbeat's term is not "   \
      "lower than its own. It gives a new vote if it is free to vote and the term is higher. It "  \
      "passes the heartbeat on in any case.",                                                      \
      "on_heartbeat")                                                                              \
    X(HEARTBEAT_RETURNED, "counting the votes", "A node's own heartbeat returns.",                 \
      "If the heartbeat is of the node's current term and has the votes of a quorum, the node "    \
      "gets a lease. The lease counts from when the heartbeat was sent, so one that returns too "  \
      "late is ignored. If a voter needs a higher term, or under quorum active another node has "  \
      "already led in this one, the node at once requests votes in a higher term.",                \
      "on_own_heartbeat")                                                                          \
    X(HEARTBEAT, "sending a heartbeat",                                                            \
      "The heartbeat interval has passed at a leader or a candidate.",                             \
      "The node votes for itself, which binds it for one vote timeout, and sends a heartbeat "     \
      "round the ring to collect votes. If its last heartbeat did not bring a quorum, it asks "    \
      "the others directly (rule 8).",                                                             \
      "rule_5_heartbeat")                                                                          \
    X(STEP_DOWN, "stepping down",                                                                  \
      "A leader's lease expires, or a candidate has requested votes for as long as a lease "       \
      "lasts.",                                                                                    \
      "The node becomes a follower, and may vote for another node at once. It starts no pre-vote " \
      "until its vote for itself would have expired.",                                             \
      "rule_6_step_down")                                                                          \
    X(HOP, "passing a message on", "A node sends a message along the ring.",                       \
      "The next node must acknowledge the message within the hop timeout, which grows when "       \
      "answers come late. If it does not, the sender skips it and tries the node after it. The "   \
      "message is dropped if no node up to its origin answers.",                                   \
      "send_to_next")                                                                              \
    X(DIRECT, "asking directly", "A node's pre-vote or heartbeat has failed on the ring.",         \
      "The node sends it to the other nodes at once; a pre-vote goes only to worse candidates. "   \
      "Each node that agrees (rules 2 and 3), or that needs a higher term, answers directly. The " \
      "sender adds up the answers. These messages are not acknowledged.",                          \
      "broadcast")                                                                                 \
    X(RESIGN, "resigning", "A leader is asked to resign.",                                         \
      "The leader steps down (rule 6) and sends its resignation round the ring. Votes for it in "  \
      "that term or an earlier one expire at once. Until it votes or starts a pre-vote, it "       \
      "passes "                                                                                    \
      "on the pre-vote of every other node.",                                                      \
      "on_resign")

/* The order in which one step applies the rules. */
#define PROTOCOL_ORDER                                                                             \
    "In each step a node first applies rule 6. It then handles its input (rules 2, 3, 4, 7 "       \
    "and 9), and last it applies rule 5 and rule 1."

enum protocol_rule {
#define X(symbol, name, condition, action, function) PROTOCOL_##symbol,
    PROTOCOL_RULES(X)
#undef X
    PROTOCOL_COUNT
};

extern const struct protocol_rule_info {
    const char *name, *condition, *action, *function;
} protocol_table[PROTOCOL_COUNT];
