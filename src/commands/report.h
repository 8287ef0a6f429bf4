/* commands/report.h - what run, verify, check, sweep and grade find, and how they print it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/error.h"
#include "base/node.h"
#include "commands/option_row.h"
#include "election/rules.h"
#include "io/writer.h"
#include "judge/monitor.h"
#include "judge/unjudged.h"
#include "run/options.h"
#include "run/sweep.h"
#include "scenario/scenario.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/writes.h"
#include "view/story.h"

/* ==== One line per event, live or recorded: `Node A: "I am the leader!"` */

/* Nothing, only failures, what matters, every event. */
enum narration { NARRATE_SILENT, NARRATE_QUIET, NARRATE_NORMAL, NARRATE_VERBOSE };

struct narrator {
    FILE *out; /* borrowed */
    enum narration level;
    const struct trace_header *header; /* borrowed */
    bool leads[NODES_MAX];             /* has said that it leads */
    bool is_candidate[NODES_MAX];      /* has said so since it last knew a leader */
    uint8_t follows[NODES_MAX];        /* the leader that it has named, or NODE_NONE */
    int64_t dated_us;                  /* of logs: a time on the day that was printed last */
};

/* Prints how the run is set up: engine, nodes, policy, seed, timers. */
void narrator_begin(struct narrator *self, FILE *out, enum narration level,
                    const struct trace_header *header);
/* Prints a line for each rule that is broken on purpose. */
void narrator_broken(FILE *out, struct rule_set broken);
/* Prints the event if the level asks for it, and flushes. */
void narrator_event(struct narrator *self, const struct event *event);

/* ==== The outcome of a scenario or a trace.  It begins as zeroes with a name and a header. */

enum { OUTCOME_FAILURES_MAX = 16, OUTCOME_LINE_BYTES = 400 };

struct outcome {
    const char *name, *source; /* borrowed: of the scenario or trace, and of its file */
    struct trace_header header;
    struct trace_verdict verdict;
    int64_t t_us;      /* cluster time at its end */
    bool cut_short;    /* a trace that ends before its verdict */
    int failure_count; /* all of them; only the first OUTCOME_FAILURES_MAX are kept */
    struct {
        char text[OUTCOME_LINE_BYTES];
        struct story incident; /* in which it happened; may be empty */
    } failure[OUTCOME_FAILURES_MAX];
    bool violated_first; /* the first failure is a violation, not an expectation */
    char misbehaviour[OUTCOME_LINE_BYTES]; /* the first violation of N1, or "" */
    char look[OUTCOME_LINE_BYTES];         /* a command that shows the first failure, or "" */
    char hint[OUTCOME_LINE_BYTES];         /* that --leader-sends is missing or wrong, or "" */
    struct availability availability;
    struct writes writes;   /* of a real system's clients */
    struct logs_state logs; /* for logs, instead of `availability` */
    struct unjudged unjudged;
};

static inline int outcome_failures_kept(const struct outcome *self) {
    return self->failure_count < OUTCOME_FAILURES_MAX ? self->failure_count : OUTCOME_FAILURES_MAX;
}
/* Adds a failure.  `incident` may be NULL. */
void outcome_fail(struct outcome *self, const char *text, const struct story *incident);
/* Reports an error on stderr, and adds it as a failure.  Does nothing with ERR_NONE. */
void outcome_error(struct outcome *self, enum err err, const struct err_info *info);
/* Takes the results of a run that has ended at now_us.  It is inconclusive if it holds, but
 * something that --judge names could not be judged. */
void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 const struct options *line);

/* ==== The report of `run` and `verify`: one outcome after the other. */

enum report_format { REPORT_TEXT, REPORT_JSON, REPORT_TAP, REPORT_JUNIT }; /* as in --format */

extern const struct option_row report_options[];

struct report {
    struct writer out;
    enum report_format format;
    int total; /* outcomes that will come */
    int passed, failed;
    struct unjudged unjudged; /* in any of them */
};

void report_begin(struct report *self, FILE *out, const struct options *line, int total);
void report_outcome(struct report *self, const struct outcome *outcome);
void report_end(struct report *self);
/* What became of the writes of a real system's clients, if there were any. */
void report_writes(struct writer *out, const struct outcome *outcome, bool on_terminal);

/* The pieces of JUnit's XML that `sweep` needs, too. */
#define JUNIT_HEAD                                                                                 \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"ringleader\" tests=\"%d\">\n"
#define JUNIT_CASE "  <testcase classname=\"ringleader\" name=\""
/* Prints the markup as it is, and then the text escaped. */
void junit_print(FILE *out, const char *markup, const char *text);

/* ==== What `grade` needs of other commands.  These print only errors and progress. */

/* The result of one command line. */
struct finding {
    bool holds;               /* nothing was found; else `seen` says what was */
    enum property broken;     /* of a run only N1; PROPERTY_COUNT: none, or the line was refused */
    bool unexpected;          /* of a run: the first failure is an expectation */
    struct unjudged unjudged; /* of a check */
    bool complete;            /* of a check: it has seen every state within its bounds */
    int first_term;           /* of a check: the lowest in which a node has led */
    char seen[600];
    char command[6000]; /* for a shell */
};

/* Plays one scenario as `run` would.  Returns the exit code. */
int run_silently(const struct options *line, const struct scenario *scenario, const char *source,
                 struct outcome *out);
/* Searches as `check` would.  *out keeps its command, and is unchanged after an error. */
enum err check_silently(const struct options *line, struct finding *out, struct err_info *info);
void sweep_read_request(struct sweep_request *self, const struct options *line);
