/* The verdict of a run in words: why it failed, or what held, and its four numbers.
 *
 * assets/manual/results.md describes it for users.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/judge/monitor.h"
#include "core/judge/unjudged.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"

enum { VERDICT_REASON_BYTES = 240 };

struct verdict {
    int exit; /* the monitor's exit code, or EXIT_INCONCLUSIVE */
    /* "134 of 551 acknowledged writes lost", "split brain of A and C", "3 expectations met, no
     * violation"; "" if an error or a signal has ended the run. */
    char reason[VERDICT_REASON_BYTES];
    const char *caveat; /* a sentence without which a PASS could mislead, or NULL; static */
    struct summary summary;
    struct unjudged unjudged;
};

/* Returns the verdict of the monitor's run, if it ends at now_us.  A run that has not reached all
 * its expectations does not pass.  `file` is the scenario's, to
 * name an expectation by; it may be NULL.  `required` has a bit for each property that must have
 * been checked, as for unjudged_any(); the subject may require more. */
struct verdict verdict_of(const struct monitor *monitor, int64_t now_us, const char *file,
                          uint64_t required);
/* Returns how many expectations the scenario has, whether or not the run has reached them. */
uint64_t verdict_expectations(const struct trace_verdict *counts);
/* Adds "4 of 8 expectations met", and ", 3 not reached" if the run ended early. */
void verdict_describe_expectations(const struct trace_verdict *counts, struct text *out);
/* Returns "PASS", "FAIL", "OPEN" for an inconclusive run, or else "ERROR". */
const char *verdict_word(int exit);
