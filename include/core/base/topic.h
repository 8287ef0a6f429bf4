/* The topics of `list settings` and `list statements`.  Each setting and statement names its topic
 * in the row that defines it. */
#pragma once

/* X(symbol, name on the command line, heading), in the order of the lists. */
#define TOPICS(X)                                                                                  \
    X(GENERAL, "general", "General")                                                               \
    X(LIMITS, "limits", "Limits")                                                                  \
    X(FAULTS, "faults", "Faults, and how to end them")                                             \
    X(EXPECT, "expect", "Expectations")                                                            \
    X(CONDITIONS, "conditions", "CONDITION is one of")                                             \
    X(SELECTORS, "selectors", "WHO is a node, such as A, or one of")                               \
    X(ELECTION, "election", "For the built-in election")                                           \
    X(NODES, "nodes", "For your own program (ringleader help nodes)")                              \
    X(SYSTEMS, "systems", "For a real system (ringleader help systems)")                           \
    X(LOCKS, "locks", "For a service with a lock (ringleader help locks)")                         \
    X(APPLICATIONS, "applications", "For your application (ringleader help applications)")         \
    X(DASHBOARD, "dashboard", "For the dashboard")                                                 \
    X(SURVEY, "survey", "For `survey`")                                                            \
    X(TEST, "test", "For `test`")                                                                  \
    X(MODEL, "model", "For `test`, in the model checker")                                          \
    X(EXPLAIN, "explain", "For `explain`")                                                         \
    X(LESSONS, "lessons", "For lessons and the built-in scenarios")                                \
    X(RUNNER, "runner", "Issued by the runner, or written by `survey` and `test`")

enum topic {
#define X(symbol, ...) TOPIC_##symbol,
    TOPICS(X)
#undef X
    TOPIC_COUNT
};

/* Where a setting or statement is listed. */
struct listing {
    enum topic topic;
    bool is_common; /* also listed when no topic is given; that list must fit on two screens */
};

/* Initializers of a struct listing. */
#define COMMON(symbol) { TOPIC_##symbol, true }
#define TOPIC(symbol) { TOPIC_##symbol, false }
