/* The capabilities that a scenario can require of the system under test, with `requires
 * WORD...`. */
#pragma once

/* X(symbol, keyword) */
#define REQUIREMENTS(X)                                                                            \
    X(NODE_PROTOCOL, "node-protocol")                                                              \
    X(ONE_LEADER, "one-leader")                                                                    \
    X(QUORUM, "quorum")                                                                            \
    X(EQUAL_VOTERS, "equal-voters")                                                                \
    X(NO_PREEMPTION, "no-preemption")                                                              \
    X(CRASH_RECOVERY, "crash-recovery")                                                            \
    X(PARTITION_RECOVERY, "partition-recovery")                                                    \
    X(OUTAGE_RECOVERY, "outage-recovery")

enum requirement {
#define X(symbol, word) REQUIRES_##symbol,
    REQUIREMENTS(X)
#undef X
    REQUIREMENT_COUNT
};
