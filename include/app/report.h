/* app/report.h - what `run` and `verify` say at the end: text, JSON, TAP 13, JUnit.
 *
 * One struct outcome a scenario (or trace); the same four writers for both.
 */
#ifndef APP_REPORT_H
#define APP_REPORT_H

#include <stdio.h>

#include "app/options.h"
#include "trace/event.h"
#include "trace/ledger.h"
#include "trace/story.h"

enum { OUTCOME_FAILURES_MAX = 16, OUTCOME_LINE_BYTES = 400, OUTCOME_INCIDENTS_MAX = 4 };

struct outcome {
    char name[128];   /* of the scenario or trace */
    char source[256]; /* its file, "-" for stdin */
    struct trace_header header;
    struct trace_verdict verdict;
    int64_t t_us;                          /* cluster time it took, or has taken so far */
    bool cut_short;                        /* a trace that ends before its verdict */
    char misbehaviour[OUTCOME_LINE_BYTES]; /* the first failure that is of N1; "": none is */
    bool violated_first; /* the first failure is a violation, not an expectation */
    int failure_count;   /* all of them; only the first OUTCOME_FAILURES_MAX have a text */
    char failure[OUTCOME_FAILURES_MAX][OUTCOME_LINE_BYTES];
    int incident_of[OUTCOME_FAILURES_MAX]; /* each failure's; -1: not kept */
    int64_t failed_us; /* when something had failed, in whole milliseconds; 0: never */
    int incident_count;
    struct story incident[OUTCOME_INCIDENTS_MAX]; /* those in which something failed, whole */
    char look[OUTCOME_LINE_BYTES]; /* opens the place of the first failure; "": nothing does */
    struct state_spent spent;      /* up to its end */
    struct writes writes;          /* of a real system's clients */
    struct logs_state logs;        /* of logs: what they tell of lengths, in the place of `spent` */
    struct unjudged unjudged;      /* what could not be judged */
    char hint[OUTCOME_LINE_BYTES]; /* --leader-sends is missing or wrong; "": neither */
    struct story story;            /* of what became of the ring last */
};

/* What is told of a run, from zeroes. */
void outcome_begin(struct outcome *self, const struct trace_header *header);
/* The next event: what is told of a failure are the beats of its incident.
 *   before  the ring before it */
void outcome_event(struct outcome *self, const struct state *before, const struct event *event);

/* The run is over, at now_us.
 *   wanted  properties, as unjudged_any() takes them: a run that holds is incomplete without
 * (--judge) */
void outcome_end(struct outcome *self, const struct ledger *ledger, int64_t now_us,
                 uint64_t wanted);

/* Something is wrong with the run. */
void outcome_fail(struct outcome *self, const char *text);
/* The last event is a failed expectation or an unexpected violation: its incident is told. */
void outcome_fail_there(struct outcome *self, const char *text);
/* Of several exit codes the one to exit with.  What was found wrong stays found wrong: 1
 * beats all, then the signals, then 4, 2, 3. */
int outcome_worse(int a, int b);

struct report {
    FILE *out;
    enum report_format format;
    int total; /* outcomes that will come */
    int given, failed;
    struct unjudged unjudged; /* in any of them */
    const char *sums;         /* for JUnit: what is told of all together; NULL: of each its own */
};

void report_begin(struct report *self, FILE *out, enum report_format format, int total);
void report_outcome(struct report *self, const struct outcome *outcome);
void report_end(struct report *self);

/* "; not judged: S2 (no node tells a lease)" behind a verdict; nothing where all was judged. */
void report_unjudged(FILE *out, const struct unjudged *unjudged);

#endif
