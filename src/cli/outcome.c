/* The outcome of one run or trace: its verdict, its figures and its failures, ready for a
 * report. */
#include "cli/outcome.h"

#include <string.h>

#include "cli/options.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/monitor.h"
#include "core/judge/subject_judge.h"
#include "core/judge/verdict.h"
#include "core/trace/availability.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "runtime/session/setup.h"

void outcome_fail(struct outcome *self, const char *text) {
    const int i = self->failure_count++;
    if (i < OUTCOME_FAILURES_MAX)
        text_copy(self->failure[i].text, OUTCOME_LINE_BYTES, text);
}

void outcome_error(struct outcome *self, enum err err, const struct err_info *info) {
    if (err == ERR_NONE || err == ERR_PIPE_CLOSED)
        return;
    if (!self->has_results)
        self->summary = summary_unmeasured();

    /* An earlier violation outranks the error. */
    self->verdict.exit = exit_code_worse(self->verdict.exit, exit_code_report(err, info));
    /* Further lines, such as those that a node has printed, are only for stderr. */
    const char *why = info->text[0] != '\0' ? info->text : err_text(err);
    struct text line = text_local(sizeof info->text);
    text_add_n(&line, why, strcspn(why, "\n"));
    outcome_fail(self, line.data);

    /* The run was broken off, so what its events add up to is not the reason. */
    if (err == ERR_BUSY && self->verdict.exit == EXIT_INCONCLUSIVE) {
        self->is_starved = true;
        self->reason[0] = '\0';
        self->summary.machine_busy = true;
    }
}

void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 const struct options *options) {
    const struct verdict verdict =
        verdict_of(monitor, now_us, self->scenario_file, options_word_bits(options, "require", 0));
    struct text hint = text_in(self->hint, sizeof self->hint);
    self->verdict = monitor->verdict;
    self->has_results = true;
    self->gave_up = monitor->gave_up[0] != '\0';
    self->is_in_doubt = monitor->is_in_doubt;
    self->t_us = now_us;
    self->availability = state_availability(&monitor->state, now_us);
    memcpy(self->own, monitor->state.own, sizeof self->own);
    (void)monitor_hint(monitor, &hint);

    struct text idle_faults = text_in(self->idle_faults, sizeof self->idle_faults);
    const struct subject_judge *judges = subject_judge_of(monitor->state.subject);
    if (judges->describe_idle_faults != NULL)
        judges->describe_idle_faults(monitor, now_us, &idle_faults);

    self->verdict.exit = verdict.exit;
    self->summary = verdict.summary;
    self->unjudged = verdict.unjudged;
    self->caveat = verdict.caveat;
    memcpy(self->reason, verdict.reason, sizeof self->reason);
}

const char *outcome_word(const struct outcome *self) {
    const bool is_cut = self->cut_short && self->verdict.exit == EXIT_INCONCLUSIVE;
    return is_cut ? "CUT" : verdict_word(self->verdict.exit);
}

/* Adds what has ended a run that has no verdict: an error or a signal. */
static void describe_break(const struct outcome *self, struct text *out) {
    const int exit = self->verdict.exit;
    if (self->failure_count > 0)
        text_add(out, self->failure[0].text);
    else if (exit > EXIT_SIGNAL_BASE)
        text_addf(out, "ended by signal %d", exit - EXIT_SIGNAL_BASE);
    else
        text_add(out, "failed");

    if (self->has_results && self->verdict.expectations_unreached > 0) {
        text_add(out, "; ");
        verdict_describe_expectations(&self->verdict, out);
    }
}

struct reason_text outcome_reason(const struct outcome *self) {
    struct reason_text reason;
    struct text text = text_in(reason.data, sizeof reason.data);

    /* An error may have changed the exit code since outcome_end(). */
    const int exit = self->verdict.exit;
    const bool has_verdict =
        exit == EXIT_HOLDS || exit == EXIT_VIOLATED || exit == EXIT_INCONCLUSIVE;
    if (exit == EXIT_INCONCLUSIVE && self->cut_short)
        text_add(&text, "the trace is incomplete; no violation up to its end");
    else if (has_verdict && self->reason[0] != '\0')
        text_add(&text, self->reason);
    else
        describe_break(self, &text);

    return reason;
}
