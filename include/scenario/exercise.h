/* Exercises: the `step` and `points` lines of a scenario, for `grade` and `run --step`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* What every exercise is graded on, each after those it depends on: symbol, word, title. */
#define CRITERIA(X)                                                                                \
    X(FAILOVER, "failover", "when the leader dies, another takes over")                            \
    X(ONE_LEADER, "one-leader", "a term has one leader, in any order of messages")                 \
    X(MAJORITY, "majority", "the same among four and five nodes")                                  \
    X(FOLLOWERS, "followers", "whoever is followed leads")                                         \
    X(TERMS, "terms", "a running node's term never falls")                                         \
    X(STORED_TERM, "stored-term", "the term survives a crash")                                     \
    X(STORED_VOTE, "stored-vote", "the vote survives a crash")                                     \
    X(STORE_FIRST, "store-first", "a crash in the middle of an answer does no harm")               \
    X(RECOVERY, "recovery", "the election is never stuck for ever")                                \
    X(SWEEP, "sweep", "random faults break nothing")

enum criterion {
#define X(symbol, word, title) CRITERION_##symbol,
    CRITERIA(X)
#undef X
    CRITERION_COUNT
};

extern const char *const criterion_words[CRITERION_COUNT], *const criterion_titles[CRITERION_COUNT];

enum { STEPS_MAX = 16, STEP_TITLE_BYTES = 72, POINTS_MAX = 1000 };

struct points {
    uint32_t line; /* of the file; 0: not given, which is worth one point */
    int count;
    int step; /* that they belong to; 0: none */
};

struct exercise_step {
    char title[STEP_TITLE_BYTES];
    int first; /* index of its first timed line */
    struct points points;
};

struct exercise {
    int step_count;
    struct exercise_step step[1 + STEPS_MAX]; /* [0]: the lines before the first `step` */
    struct points points[CRITERION_COUNT];
};

/* Returns how many points these are worth: one, unless a `points` line says otherwise. */
static inline int points_count(const struct points *self) {
    return self->line > 0 ? self->count : 1;
}
/* Is timed line `index` part of this step?  The lines before the first step are part of all. */
bool exercise_plays(const struct exercise *self, int step, int index);
