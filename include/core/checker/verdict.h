/* The verdict of a run: its outcome, the cause and the metrics.  See also
 * assets/manual/results.md. */
#pragma once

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

/* The cause of a run's exit code.  Columns: symbol, name in JSON. */
#define RUN_CAUSES(X)                                                                              \
    X(PASSED, "passed")                                                                            \
    X(VIOLATION, "violation")                                                                      \
    X(EXPECTATION, "expectation")                                                                  \
    /* Only a subject's extra requirement failed, so the nodes may be correct. */                  \
    X(EXTRA_REQUIREMENT, "extra-requirement")                                                      \
    X(UNEXECUTABLE, "unexecutable") /* a fault matched no node, or a `wait` failed */              \
    X(GAVE_UP, "gave-up")                                                                          \
    X(NOT_CHECKED, "not-checked")                                                                  \
    X(BUSY_MACHINE, "busy-machine")                                                                \
    X(ENDED_EARLY, "ended-early")                                                                  \
    X(NO_LEADER, "no-leader") /* no leader ever, and no expectations */                            \
    X(TRUNCATED_TRACE, "truncated-trace")                                                          \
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
    enum run_cause cause; /* as far as the monitor can determine */
    struct ranked_failure failure;
    struct trace_verdict counts;
    struct summary summary;
    bool has_store;
    struct summary store; /* metrics of the lock store; see summary_of_store() */
    struct unchecked unchecked;

    /* Further inputs of verdict_reason(). */
    const struct subject *subject;
    uint64_t required;
    bool has_started;
    bool is_blocked; /* the faults have left no viable node; see monitor_viable_nodes() */
    bool has_violation, has_expected_violation;
    int64_t max_downtime_us, first_leader_due_us, error_us;
    char gave_up[NOTE_BYTES]; /* see NOTE_GAVE_UP */
};

/* Returns the verdict of a run that ends at now_us.  A run that has not reached all its
 * expectations does not pass.  `required` has one bit per property that must have been checked, as
 * for unchecked_any_required(); the subject may require more. */
struct verdict verdict_of(const struct monitor *monitor, int64_t now_us, uint64_t required);

struct verdict_text {
    char data[VERDICT_REASON_BYTES];
};

/* Returns a reason such as "split brain of A and C" or "3 expectations met, no violation"; "" after
 * an error or a signal.  `file` is the scenario file, used to locate an expectation; it may be
 * NULL. */
struct verdict_text verdict_reason(const struct verdict *self, const char *file);
/* Returns true if the reason already includes the text of summary_describe_writes(). */
bool verdict_reason_includes_writes(const struct verdict *self);
/* Returns a static sentence that qualifies the verdict, or "". */
const char *verdict_caveat(const struct verdict *self);

/* Returns the number of expectations in the scenario, including those not reached. */
uint64_t verdict_expectation_count(const struct trace_verdict *counts);
/* Appends "4 of 8 expectations met", plus ", 3 not reached" if the run ended early. */
void verdict_describe_expectations(const struct trace_verdict *counts, struct text *out);
/* Returns "PASS", "FAIL", "INCONCLUSIVE" or "ERROR" for an exit code. */
const char *verdict_label(int exit);
