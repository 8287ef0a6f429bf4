/* commands/grade.h - `ringleader grade`: points for a program, by an exercise.
 *
 * Nothing is judged here.  Each property is a few command lines of `run`, `check` and `sweep`,
 * which are carried out by those commands' own code; the line that fails is the one that is shown.
 * grade.c decides which lines a property needs, grade_try.c carries one out, grade_report.c prints.
 */
#ifndef COMMANDS_GRADE_H
#define COMMANDS_GRADE_H

#include "run.h"

enum { GRADE_SEEN_BYTES = 600, GRADE_COMMAND_BYTES = 6000 };

/* What came of one command line. */
struct finding {
    bool holds;               /* nothing was found; else `seen` says what was */
    enum property broken;     /* of a run only N1; PROPERTY_COUNT: none, or it was refused */
    bool unexpected;          /* what failed first in a run is an expectation */
    struct unjudged unjudged; /* of a check */
    bool complete;            /* a check has seen every state within its bounds */
    int first_term;           /* in which somebody has led in a check */
    char seen[GRADE_SEEN_BYTES];
    char command[GRADE_COMMAND_BYTES]; /* for a shell */
};

/* symbol, word for JSON */
#define MARK_RESULTS(X)                                                                            \
    X(OPEN, "open") /* not looked at so far; never printed */                                      \
    X(HOLDS, "holds")                                                                              \
    X(FAILS, "fails")                                                                              \
    X(UNJUDGED, "not judged") /* no points: the program tells too little, or goes wrong before */  \
    X(BLOCKED, "blocked")     /* no points: it rests on another, which does not hold */

enum mark_result {
#define X(symbol, word) MARK_##symbol,
    MARK_RESULTS(X)
#undef X
};

/* One line of the report: a step's scenario, or a criterion. */
struct mark {
    const char *name, *title; /* static storage */
    int step;                 /* 0: of none */
    int points;               /* that it is worth; 0: it is not printed */
    enum mark_result result;
    const struct mark *cause; /* BLOCKED: the one that fails, or is not judged */
    const char *missing;      /* FAILS, UNJUDGED: a sentence; static storage */
    struct finding finding;   /* FAILS, UNJUDGED */
};

enum { MARK_OF_STEP = CRITERION_COUNT, MARK_COUNT = MARK_OF_STEP + 1 + STEPS_MAX };

/* Large: keep it static. */
struct grading {
    const struct options *line;      /* borrowed */
    const struct scenario *scenario; /* borrowed */
    struct mark mark[MARK_COUNT];    /* by enum criterion; then MARK_OF_STEP + step */
    int first_term;                  /* in which three nodes elect, once `check` has seen that */
    int exit;                        /* EXIT_HOLDS: it goes on; else it ends so, without points */
    bool too_slow;         /* EXIT_INCONCLUSIVE: time is over; else a node was silent … */
    struct finding silent; /* … here; zeroed: no command shows it */
};

/* Each carries out one command line with the graded program.  Where the clock, a signal or the
 * system has had a say, they set self->exit, and *out means nothing; from then on they do nothing.
 */
void grade_try_step(struct grading *self, int step, uint64_t seed, struct finding *out);
/* Is a leader elected, and another when it is killed?  Two leaders at once do not matter here. */
void grade_try_failover(struct grading *self, struct finding *out);
/* options: of that command, as words without quotes, each behind one blank */
void grade_try_check(struct grading *self, const char *options, struct finding *out);
void grade_try_sweep(struct grading *self, const char *options, struct finding *out);

/* On stdout, as text or as one line of JSON; without points unless self->exit is EXIT_HOLDS.
 * Returns the exit code. */
int grade_report(const struct grading *self);

#endif
