/* The rules of the protocol by number, in words for people.
 *
 * What election/elect.c does, one row per rule: `ringleader list protocol` and
 * every answer to "why?" quote it.  Within one step rule 6 comes first, then the
 * input (rules 2, 3, 4, 9), then rule 5, then rule 1.
 */
#pragma once

/* symbol, name, when, what, the function in src/election/elect.c.  The symbols are in
 * the order of the rules' numbers. */
#define PROTOCOL_RULES(X)                                                                          \
    X(START, "boot and revival", "a node starts",                                                  \
      "read term and vote from stable storage; if it ever voted, vote for nobody else for P",      \
      "elect_start")                                                                               \
    X(START_PRE_VOTE, "stand for election",                                                        \
      "a follower is free to vote, and E has passed since it, or a better node, stood",            \
      "send its candidacy (PRE_VOTE) round the ring, or directly (rule 8) if a candidacy has "     \
      "failed since it last voted; node number i waits i*D longer, directly i*TH",                 \
      "rule_1_pre_vote")                                                                           \
    X(PRE_VOTE, "candidacy", "a candidacy arrives",                                                \
      "its own, passed on by a quorum, at a follower free to vote: ask for votes in the next "     \
      "term; a better one, if free to vote: pass it on, let it try first (rule 1); else drop it",  \
      "on_pre_vote")                                                                               \
    X(VOTE, "heartbeat of another", "a heartbeat of another arrives",                              \
      "vote for it if I did before and its term is not lower, or if I am free to vote and its "    \
      "term is higher; pass it on in any case",                                                    \
      "on_heartbeat")                                                                              \
    X(HEARTBEAT_RETURNED, "own heartbeat", "a heartbeat comes back",                               \
      "in my term, a quorum's votes, sent less than L ago: hold the lease until L after sending; " \
      "if a voter needs a higher term, or (active) another was granted mine, ask in that at once", \
      "on_own_heartbeat")                                                                          \
    X(HEARTBEAT, "heartbeat", "leading or asking for votes, every H",                              \
      "vote for itself, promise that for P, send a heartbeat (HEARTBEAT) round the ring, which "   \
      "asks "                                                                                      \
      "for votes; directly (rule 8) if the last did not bring a quorum",                           \
      "rule_5_heartbeat")                                                                          \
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
