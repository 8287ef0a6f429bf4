/* scenario/exercise.h - what a scenario says about its grading: steps, and points.
 *
 *     step Votes             the timed lines up to the next `step` are graded by themselves
 *     points 10              for these lines
 *     points 5 one-leader    for a property, which then belongs to this step
 *
 * Only `grade` and `run --step` look at it; everybody else plays the lines one behind another.
 */
#ifndef SCENARIO_EXERCISE_H
#define SCENARIO_EXERCISE_H

#include "base/reader.h"

/* What every exercise asks of a program, each behind those that it rests on: symbol, word, title.
 */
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

const char *criterion_word(enum criterion criterion);
const char *criterion_title(enum criterion criterion);

enum { STEPS_MAX = 16, STEP_TITLE_BYTES = 72, POINTS_MAX = 1000 };

struct points {
    uint32_t line; /* of the file; 0: it does not say, and so it is one point */
    int count;
    int step; /* to which they belong; 0: to none */
};

struct exercise_step {
    char title[STEP_TITLE_BYTES];
    int first; /* index of its first timed line */
    struct points points;
};

/* Zeroed: no steps, and one point for everything. */
struct exercise {
    int step_count;
    struct exercise_step step[1 + STEPS_MAX]; /* [0]: what stands before the first `step` */
    struct points points[CRITERION_COUNT];
};

static inline int points_count(const struct points *self) {
    return self->line > 0 ? self->count : 1;
}

/* Takes a line that begins with `step` or `points`.  False: it is neither, or `in` has failed.
 *   timed  how many timed lines stand before it */
bool exercise_read(struct exercise *self, struct reader *in, uint32_t line, int timed);
/* Is the timed line of this index played in step number `step`?  What stands before the first step
 * is played in all. */
bool exercise_plays(const struct exercise *self, int step, int index);

#endif
