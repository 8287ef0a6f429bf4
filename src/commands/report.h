/* commands/report.h - a run in words: its events as they happen, and its verdict. */
#ifndef COMMANDS_REPORT_H
#define COMMANDS_REPORT_H

#include "commands.h"

/* Nothing at all (the report has the failures), failures, what matters, every event. */
enum narration { NARRATE_SILENT, NARRATE_QUIET, NARRATE_NORMAL, NARRATE_VERBOSE };

struct narrator {
    FILE *out; /* borrowed */
    enum narration level;
    struct rule_set broken;          /* rules of the run */
    bool leads[NODES_MAX];           /* has said that it leads */
    uint8_t follows[NODES_MAX];      /* whom it said it follows, or NODE_NONE */
    bool stands[NODES_MAX];          /* has said so since it last knew a leader */
    bool programs, system;           /* the nodes are other people's */
    const struct trace_header *logs; /* borrowed, if the recording is made of logs; else NULL */
    int64_t dated_us;                /* of logs: a time of the day that was named last */
};

void narrator_init(struct narrator *self, FILE *out, enum narration level);
/* How the run is set up: engine, nodes, policy, seed, timers. */
void narrator_header(struct narrator *self, const struct trace_header *header);
/* The rules that are broken, a line each. */
void narrator_broken(FILE *out, struct rule_set broken);
/* Print the lines the event is worth at this level; each is flushed. */
void narrator_event(struct narrator *self, const struct event *event);

/* A line that a scenario says to its reader. */
void narrator_say(struct narrator *self, const char *text);

enum report_format { REPORT_TEXT, REPORT_JSON, REPORT_TAP, REPORT_JUNIT };

/* ==== What `run` and `verify` say at the end: text, JSON, TAP 13, JUnit.
 *
 * One struct outcome a scenario (or trace); the same four writers for both.
 */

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
    struct availability spent;     /* up to its end */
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
void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 uint64_t wanted);

/* Something is wrong with the run. */
void outcome_fail(struct outcome *self, const char *text);
/* The last event is a failed expectation or an unexpected violation: its incident is told. */
void outcome_fail_there(struct outcome *self, const char *text);

enum report_format options_format(const struct options *line);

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

/* Plays one scenario as `run` would, and prints nothing but errors.  Returns the exit code. */
int run_silently(const struct options *options, const struct scenario *scenario, const char *source,
                 struct outcome *out);

#endif
