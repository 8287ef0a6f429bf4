/* The outcome of one run or trace: its verdict, its figures and its failures, ready for a
 * report. */
#include "commands/outcome.h"

#include "base/error.h"
#include "base/text.h"
#include "commands/options.h"
#include "judge/monitor.h"
#include "judge/unjudged.h"
#include "run/setup.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/summary.h"
#include "trace/writes.h"
#include "view/story.h"

/* Counts a failure.  The first few are kept, with their text and the story of the incident in
 * which they happened, which may be NULL. */
void outcome_fail(struct outcome *self, const char *text, const struct story *incident) {
    const int i = self->failure_count++;
    if (i >= OUTCOME_FAILURES_MAX)
        return;
    text_copy(self->failure[i].text, OUTCOME_LINE_BYTES, text);
    if (incident != NULL)
        self->failure[i].incident = *incident;
}

/* Prints an error and records it as a failure, with its exit code.  A reader that has closed our
 * output is no failure. */
void outcome_error(struct outcome *self, enum err err, const struct err_info *info) {
    if (err == ERR_NONE || err == ERR_PIPE_CLOSED)
        return;
    /* setup_fail() prints the error and returns its exit code.  An earlier violation outranks
     * it. */
    self->verdict.exit = exit_code_worse(self->verdict.exit, setup_fail(err, info));
    outcome_fail(self, info->text[0] != '\0' ? info->text : err_text(err), NULL);
}

/* Takes the verdict and the figures from the monitor when a run ends at now_us.  A run that
 * holds becomes inconclusive if a required property could not be judged: one named by --require,
 * or W1 (no acknowledged write is lost) where clients write. */
void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 const struct options *options) {
    struct text hint = text_in(self->hint, sizeof self->hint);
    self->verdict = monitor->verdict;
    self->t_us = now_us;
    self->availability = state_availability(&monitor->state, now_us);
    self->summary = summary_of(&monitor->state, now_us);
    self->unjudged = monitor_unjudged(monitor, now_us);
    self->logs = monitor->state.logs;
    self->writes = monitor->state.writes;
    /* Why no program seems to lead, or a real system's last warning; else it stays empty. */
    (void)monitor_hint(monitor, &hint);

    /* A bit for each enum property, and the bit PROPERTY_COUNT for `--require all`.  Writes are
     * not ready if a real system never finished starting. */
    uint64_t required = options_word_bits(options, "require", 0);
    if (self->header.has_clients || !writes_ready(&self->writes))
        required |= 1u << PROPERTY_W1; /* the verdict depends on it */
    if (unjudged_any(&self->unjudged, required) && self->verdict.exit == EXIT_HOLDS)
        self->verdict.exit = EXIT_INCONCLUSIVE;
}
