/* The verdict of a run: why it failed, or what held, and its four numbers.
 *
 * assets/manual/results.md describes it for users.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/subject.h"

enum { VERDICT_REASON_BYTES = 240 };

/* Why a run has its exit code: symbol, and name in JSON. */
#define RUN_CAUSES(X)                                                                              \
    X(PASSED, "held")                                                                              \
    X(VIOLATION, "violation")                                                                      \
    X(EXPECTATION, "expectation")                                                                  \
    X(EXTRA_REQUIREMENT,                                                                           \
      "extra-demand")             /* nothing else has failed, so the nodes may be correct */       \
    X(UNEXECUTABLE, "unplayable") /* a fault has found no node, or a `wait` was in vain */         \
    X(GAVE_UP, "gave-up")                                                                          \
    X(NOT_CHECKED, "not-checked")                                                                  \
    X(BUSY_MACHINE, "busy-machine")                                                                \
    X(ENDED_EARLY, "ended-early")                                                                  \
    X(NO_LEADER, "no-leader") /* nobody ever led, and nothing was expected */                      \
    X(TRUNCATED_TRACE, "cut-trace")                                                                \
    X(NOT_STARTED, "not-started")                                                                  \
    X(ERROR, "error")                                                                              \
    X(INTERRUPTED, "interrupted") /* see run_must_stop() */

enum run_cause {
#define X(symbol, name) CAUSE_##symbol,
    RUN_CAUSES(X)
#undef X
};

struct verdict {
    int exit;             /* the monitor's exit code, or EXIT_INCONCLUSIVE */
    enum run_cause cause; /* as far as the monitor can tell */
    struct main_failure failure;
    struct trace_verdict counts;
    struct summary summary;
    bool has_store;
    struct summary store; /* see summary_of_store() */
    struct unchecked unchecked;

    /* What else verdict_reason() needs. */
    const struct subject *subject;
    uint64_t required;
    bool has_started;
    bool has_violation, has_expected_violation;
    int64_t max_downtime_us, first_leader_due_us, error_us;
    char gave_up[NOTE_BYTES]; /* see NOTE_GAVE_UP */
};

/* Returns the verdict of the monitor's run, if it ends at now_us.  A run that has not reached all
 * its expectations does not pass.  `required` has a bit for each property that must have been
 * checked, as for unchecked_any(); the subject may require more. */
struct verdict verdict_of(const struct monitor *monitor, int64_t now_us, uint64_t required);

struct verdict_text {
    char data[VERDICT_REASON_BYTES];
};

/* Returns "split brain of A and C" or "3 expectations met, no violation"; "" after an error or a
 * signal.  `file` is the scenario's, to name an expectation by; it may be NULL. */
struct verdict_text verdict_reason(const struct verdict *self, const char *file);
/* Does the reason say what summary_describe_writes() would? */
bool verdict_reason_includes_writes(const struct verdict *self);
/* Returns a static sentence without which the verdict could mislead, or "". */
const char *verdict_caveat(const struct verdict *self);

/* Returns how many expectations the scenario has, whether or not the run has reached them. */
uint64_t verdict_expectation_count(const struct trace_verdict *counts);
/* Adds "4 of 8 expectations met", and ", 3 not reached" if the run ended early. */
void verdict_describe_expectations(const struct trace_verdict *counts, struct text *out);
/* Returns "PASS", "FAIL", "OPEN" for an inconclusive run, or else "ERROR". */
const char *verdict_label(int exit);
