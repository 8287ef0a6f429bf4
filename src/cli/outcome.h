/* The outcome of a scenario or a trace.  It begins as zeroes with a name and a header. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/options.h"
#include "core/base/error.h"
#include "core/judge/monitor.h"
#include "core/judge/unjudged.h"
#include "core/judge/verdict.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/told_story.h"

enum { OUTCOME_FAILURES_MAX = 16, OUTCOME_LINE_BYTES = 400 };

struct outcome {
    const char *name, *source; /* borrowed: of the scenario or trace, and of its file */
    const char *scenario_file; /* borrowed: the file with the expectations, or NULL if unknown */
    struct trace_header header;
    struct trace_verdict verdict;
    bool has_results;  /* outcome_end() was called; else the run could not begin */
    int64_t t_us;      /* cluster time at its end */
    bool cut_short;    /* a trace that ends before its verdict */
    int failure_count; /* all of them; only the first OUTCOME_FAILURES_MAX are kept */
    struct {
        char text[OUTCOME_LINE_BYTES];
        bool is_loss; /* it says no more than that writes are lost */
    } failure[OUTCOME_FAILURES_MAX];
    int64_t failed_us;       /* the millisecond after the first failure; 0: none has failed */
    struct told_story story; /* of the failures; may be empty */
    bool is_in_doubt;        /* a busy machine can explain all failures */
    bool is_starved;         /* a busy machine has ended a simulated run */
    bool violated_first;     /* the first failure is a violation, not an expectation */
    bool is_late;            /* the first failure is a violation of L1 */
    bool is_unplayable;      /* the first failure is a fault that could not be given, or a `wait` */
    char misbehaviour[OUTCOME_LINE_BYTES]; /* the first violation of N1, or "" */
    char look[OUTCOME_LINE_BYTES];         /* a command that shows the first failure, or "" */
    char again[OUTCOME_LINE_BYTES];        /* a command that repeats the run, or "" */
    bool look_repeats;                     /* `look` repeats it, too */
    char reason[VERDICT_REASON_BYTES];     /* see outcome_reason() */
    bool gave_up;                          /* see NOTE_GAVE_UP */
    const char *caveat;                    /* as in struct verdict */
    char idle_faults[OUTCOME_LINE_BYTES];  /* a warning of faults that touched nothing, or "" */
    char hint[OUTCOME_LINE_BYTES];         /* why no program seems to lead, or "" */
    struct summary summary;                /* the four numbers */
    struct availability availability;
    OWN_ROOM(sizeof((struct state *)0)->own); /* that of the last state */
    struct unjudged unjudged;
    const char *series; /* borrowed: what became of all seeds of --seeds; or NULL */
};

struct reason_text {
    char data[OUTCOME_LINE_BYTES + VERDICT_REASON_BYTES];
};

/* How many entries of `failure` are filled; failure_count may be greater. */
static inline int outcome_failures_kept(const struct outcome *self) {
    return self->failure_count < OUTCOME_FAILURES_MAX ? self->failure_count : OUTCOME_FAILURES_MAX;
}
/* Returns the first word of the verdict: PASS, FAIL, OPEN, CUT (a trace is incomplete) or ERROR. */
const char *outcome_word(const struct outcome *self);
/* Returns in a few words why the run did not pass, or what held. */
struct reason_text outcome_reason(const struct outcome *self);
/* Counts a failure.  The texts of the first few are kept. */
void outcome_fail(struct outcome *self, const char *text);
/* Reports an error on stderr, and adds it as a failure.  Does nothing with ERR_NONE.  A reader that
 * has closed our output is no failure. */
void outcome_error(struct outcome *self, enum err err, const struct err_info *info);
/* Takes the results of a run that has ended at now_us.  It is inconclusive if it holds, but
 * something that --require names could not be judged. */
void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 const struct options *options);
