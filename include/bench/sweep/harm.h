/* The ways in which a real system or a service fails a sweep. */
#pragma once

/* The worst comes first.  Symbol, name in JSON, and words. */
#define HARMS(X)                                                                                   \
    X(LOST_WRITES, "lost-writes", "lost writes")                                                   \
    X(SPLIT_BRAIN, "split-brain", "split brain")                                                   \
    X(EXIT, "exit", "a node's exit")                                                               \
    X(NO_RECOVERY, "no-recovery", "no recovery")                                                   \
    X(NO_TAKEOVER, "no-takeover", "no takeover in the last step")                                  \
    X(LONG_OUTAGE, "long-outage", "too long an outage")                                            \
    X(STALE_READS, "stale-reads", "stale reads")

enum harm {
#define X(symbol, ...) HARM_##symbol,
    HARMS(X)
#undef X
        HARM_COUNT,
    HARM_NONE = HARM_COUNT
};
