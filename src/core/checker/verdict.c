/* Computes and formats the verdict of a run. */
#include "core/checker/verdict.h"

#include <inttypes.h>
#include <stddef.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/unchecked.h"
#include "core/trace/availability.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"

/* ---- the verdict ---- */

static uint64_t properties_with_reason(const struct unchecked *unchecked,
                                       enum unchecked_reason reason) {
    uint64_t bits = 0;
    for (enum property i = 0; i < PROPERTY_COUNT; i++)
        bits |= (uint64_t)(unchecked->reason[i] == reason) << i;
    return bits;
}

static enum run_cause find_cause(const struct verdict *self, const struct monitor *monitor) {
    const bool has_failed = self->exit == EXIT_VIOLATED;
    if (self->exit > EXIT_SIGNAL_BASE)
        return CAUSE_INTERRUPTED;

    /* Waiting longer would not undo a split brain. */
    if (has_failed && self->failure.is_violation &&
        self->failure.property == PROPERTY_SINGLE_LEADER)
        return CAUSE_VIOLATION;
    if (self->gave_up[0] != '\0' && (!monitor->has_error || self->exit == EXIT_PASS))
        return CAUSE_GAVE_UP;
    if (has_failed)
        return self->failure.is_violation ? CAUSE_VIOLATION : CAUSE_EXPECTATION;

    if (self->exit == EXIT_INCONCLUSIVE && monitor->is_failure_uncertain)
        return CAUSE_BUSY_MACHINE;
    if (self->exit == EXIT_INCONCLUSIVE && self->counts.commands_failed > 0)
        return CAUSE_UNEXECUTABLE;
    if (self->exit != EXIT_PASS)
        return CAUSE_ERROR;

    if (unchecked_any_required(&self->unchecked, self->required))
        return CAUSE_NOT_CHECKED;
    if (self->counts.expectations_unreached > 0)
        return CAUSE_ENDED_EARLY;

    const bool has_evidence =
        self->counts.expectations_met > 0 || self->summary.leadership != LEADERSHIP_NEVER;
    return has_evidence ? CAUSE_PASSED : CAUSE_NO_LEADER;
}

struct verdict verdict_of(const struct monitor *monitor, int64_t now_us, uint64_t required) {
    const struct state *state = &monitor->state;
    struct verdict self = {
        .exit = monitor->verdict.exit,
        .failure = monitor->main_failure,
        .counts = monitor->verdict,
        .summary = busy_checker_summary(monitor, now_us),
        .unchecked = monitor_unchecked(monitor, now_us),
        .subject = state->subject,
        .has_started = state_is_ready(state),
        .is_blocked = set_is_empty(monitor_viable_nodes(monitor)),
        .has_expected_violation = monitor->has_expected_violation,
        .max_downtime_us = monitor->header.max_downtime_us,
        .first_leader_due_us = state_first_leader_due_us(state, monitor->header.max_downtime_us),
        .error_us = monitor->error_us,
    };

    text_copy(self.gave_up, sizeof self.gave_up, monitor->gave_up_reason);
    self.has_store = summary_of_store(state, now_us, &self.store);
    self.summary.machine_busy |= monitor->is_failure_uncertain;
    for (int i = 0; i < SUMMARY_TIME_METRIC_COUNT; i++)
        self.summary.machine_busy |= self.store.is_busy[i];
    for (int i = 0; i < PROPERTY_COUNT; i++)
        self.has_violation |= state->violation_counts[i] > 0;

    self.required = required | properties_with_reason(&self.unchecked, UNCHECKED_NOT_STARTED);
    if (self.unchecked.custom != NULL && self.unchecked.custom->forbids_pass)
        self.required |= properties_with_reason(&self.unchecked, UNCHECKED_CUSTOM);

    self.cause = find_cause(&self, monitor);
    if (self.cause != CAUSE_PASSED && self.exit == EXIT_PASS)
        self.exit = EXIT_INCONCLUSIVE;
    return self;
}

/* ---- formatting ---- */

const char *verdict_label(int exit) {
    switch (exit) {
    case EXIT_PASS:
        return "PASS";
    case EXIT_VIOLATED:
        return "FAIL";
    case EXIT_INCONCLUSIVE:
        return "INCONCLUSIVE";
    default:
        return "ERROR";
    }
}

static const char *default_violation_text(enum property property) {
    static const char *const texts[PROPERTY_COUNT] = {
        [PROPERTY_ELECTION_SAFETY] = "two nodes led in the same term",
        [PROPERTY_SINGLE_LEADER] = "two nodes were leader at the same time",
        [PROPERTY_VOTE_AND_TERM] = "a node voted twice, or a term went backwards",
        [PROPERTY_QUORUM_CERTIFICATE] = "a node led without the votes of a quorum",
        [PROPERTY_LEASE_WITHIN_VOTES] = "a lease outlasted the votes for it",
        [PROPERTY_KNOWN_LEADER] = "a node followed a node that was not the leader",
        [PROPERTY_CHANNEL] = "a message violated the network's delivery guarantees",
        [PROPERTY_FENCING] = "fencing did not stop a stale write",
        [PROPERTY_RECOVERY] = "the cluster did not recover in time",
        [PROPERTY_FIRST_ELECTION] = "the first election took too long",
        [PROPERTY_STABILITY] = "a healthy leader was deposed",
        [PROPERTY_NODE_PROTOCOL] = "a node's program failed",
        [PROPERTY_DOWNTIME_LIMIT] = "an outage was longer than the limit",
    };
    return texts[property] != NULL ? texts[property] : property_info(property)->violation_label;
}

uint64_t verdict_expectation_count(const struct trace_verdict *counts) {
    return counts->expectations_met + counts->expectations_failed - counts->commands_failed +
           counts->expectations_unreached;
}

void verdict_describe_expectations(const struct trace_verdict *counts, struct text *out) {
    text_appendf(out, "%" PRIu64 " of %" PRIu64 " expectations met", counts->expectations_met,
                 verdict_expectation_count(counts));
    if (counts->expectations_unreached > 0)
        text_appendf(out, ", %" PRIu64 " not reached", counts->expectations_unreached);
}

/* ---- the reason ---- */

/* Describes the first failed expectation and counts the others. */
static void describe_expectation(const struct verdict *self, const char *file, struct text *out) {
    const uint64_t others = self->counts.expectations_failed - 1;
    const unsigned line = self->failure.line;
    if (line == 0)
        text_append(out, "an expectation");
    else if (file == NULL)
        text_appendf(out, "the expectation on line %u", line);
    else
        text_appendf(out, "the expectation at %s:%u", text_excerpt(file, 100), line);

    if (others > 0)
        text_appendf(out, " and %s more were not met", short_count(others).data);
    else
        text_append(out, " was not met");
}

static void describe_outage(const struct verdict *self, struct text *out) {
    const struct summary *summary = &self->summary;
    const int64_t limit_us = self->max_downtime_us;
    const struct short_text length = summary_time(summary->longest_outage.length_us);
    const struct short_text limit = summary_time(limit_us);
    if (summary->leadership == LEADERSHIP_NEVER)
        text_appendf(out, "no first leader was elected within %s",
                     summary_time(self->first_leader_due_us).data);
    else if (summary->longest_outage.length_us <= limit_us)
        text_append(out, "the cluster did not elect its first leader in time");
    else if (text_equal(length.data, limit.data))
        text_appendf(out, "an outage lasted longer than the limit of %s", limit.data);
    else
        text_appendf(out, "an outage of %s exceeded the limit of %s",
                     summary_longest_outage(summary).data, limit.data);
}

static void describe_failure(const struct verdict *self, const char *file, struct text *out) {
    const struct summary *summary = &self->summary;
    const struct ranked_failure *failure = &self->failure;
    const enum property property = (enum property)failure->property;
    const struct subject_checker *checker = subject_checker_of(self->subject);

    if (!failure->is_violation)
        describe_expectation(self, file, out);
    else if (property == PROPERTY_SINGLE_LEADER &&
             leaders_are_several(summary->split_brain_nodes) && !summary->is_split_instantaneous)
        text_appendf(out, "split brain of %s", short_names(summary->split_brain_nodes).data);
    else if (property == PROPERTY_NODE_PROTOCOL && failure->node != NODE_NONE &&
             self->cause == CAUSE_BUSY_MACHINE)
        text_appendf(out, "the program of node %s did not respond in time",
                     node_name(failure->node));
    else if (property == PROPERTY_NODE_PROTOCOL && failure->node != NODE_NONE)
        text_appendf(out, "the program of node %s %s", node_name(failure->node),
                     failure->has_exited ? "crashed or exited" : "violated the protocol");
    else if (property == PROPERTY_NODE_PROTOCOL && !self->has_started)
        text_appendf(out, "the nodes did not agree on a leader within %s",
                     summary_time(self->error_us).data);
    else if (property == PROPERTY_DOWNTIME_LIMIT)
        describe_outage(self, out);
    else if (checker->describe_violation == NULL ||
             !checker->describe_violation(property, summary, out))
        text_append(out, default_violation_text(property));
}

static void describe_success(const struct verdict *self, struct text *out) {
    const struct summary *summary = &self->summary;
    const uint64_t met = self->counts.expectations_met;
    if (met > 0)
        text_appendf(out, "%s expectation%s met, ", short_count(met).data, plural(met));

    if (summary->counts_writes) {
        summary_describe_writes(summary, out);
        if (summary->lost_writes > 0)
            text_append(out, ", as allowed");
        return;
    }

    if (!self->has_violation)
        text_append(out, "no violation");
    else
        text_append(out, self->has_expected_violation ? "no unexpected violation"
                                                      : "no safety violation");

    /* Without this note, a pass that ends in an outage would be surprising. */
    if (met == 0 && summary->is_ongoing[SUMMARY_DOWNTIME])
        text_append(out, ", but no expectations were given");
}

static void describe_unchecked(const struct unchecked *unchecked, uint64_t required,
                               struct text *out) {
    if (properties_with_reason(unchecked, UNCHECKED_NOT_STARTED) != 0) {
        text_append(out, "the cluster had not started when the run ended");
        return;
    }
    if (unchecked->custom != NULL && unchecked->custom->inconclusive_text != NULL) {
        text_append(out, unchecked->custom->inconclusive_text);
        return;
    }

    int count = 0;
    enum property first = 0;
    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        struct unchecked alone = { .custom = NULL };
        alone.reason[i] = unchecked->reason[i];
        if (unchecked_any_required(&alone, required) && count++ == 0)
            first = i;
    }

    if (count > 1)
        text_appendf(out, "%d required properties could not be checked", count);
    else
        text_appendf(out, "%s is required, but could not be checked", property_title(first));
}

static void describe_cause(const struct verdict *self, const char *file, struct text *out) {
    switch (self->cause) {
    case CAUSE_PASSED:
        describe_success(self, out);
        if (self->summary.app.is_measured) {
            text_append(out, "; ");
            summary_describe_app(&self->summary.app, out);
        }
        break;
    case CAUSE_VIOLATION:
    case CAUSE_EXPECTATION:
        describe_failure(self, file, out);
        if (self->gave_up[0] != '\0' && self->failure.property == PROPERTY_SINGLE_LEADER)
            text_appendf(out, "; %s", self->gave_up);
        break;
    case CAUSE_BUSY_MACHINE:
        describe_failure(self, file, out);
        text_append(out, ", but CPU contention may be the cause");
        break;
    case CAUSE_GAVE_UP:
        text_appendf(out, "%s", self->gave_up);
        break;
    case CAUSE_UNEXECUTABLE:
        text_append(out, "a fault matched no node");
        break;
    case CAUSE_NOT_CHECKED:
        describe_unchecked(&self->unchecked, self->required, out);
        break;
    case CAUSE_NO_LEADER:
        text_append(out, "no leader was ever elected, and no expectations were given");
        break;
    case CAUSE_ENDED_EARLY:
        text_append(out, "the run ended early");
        break;
    default:
        break;
    }
}

struct verdict_text verdict_reason(const struct verdict *self, const char *file) {
    struct verdict_text result;
    struct text reason = text_init(result.data, sizeof result.data);

    describe_cause(self, file, &reason);
    if (self->counts.expectations_unreached > 0 && reason.length > 0) {
        text_append(&reason, "; ");
        verdict_describe_expectations(&self->counts, &reason);
    }

    return result;
}

bool verdict_reason_includes_writes(const struct verdict *self) {
    if (self->cause == CAUSE_PASSED)
        return self->summary.counts_writes;

    return self->cause == CAUSE_VIOLATION && self->summary.lost_writes > 0 &&
           (property_info(self->failure.property)->traits & GUARDS_DATA) != 0;
}

const char *verdict_caveat(const struct verdict *self) {
    const struct unchecked *unchecked = &self->unchecked;
    const bool is_decided = self->exit == EXIT_PASS || self->exit == EXIT_VIOLATED;

    if (self->cause == CAUSE_GAVE_UP && !self->is_blocked)
        return "The run timed out while waiting. To wait longer, use --set wait-timeout=DUR.";
    if (is_decided && unchecked->custom != NULL && unchecked->custom->caveat != NULL)
        return unchecked->custom->caveat;
    if (self->cause == CAUSE_PASSED &&
        unchecked->reason[PROPERTY_RECOVERY] == UNCHECKED_NEEDS_RECOVER &&
        self->summary.leadership == LEADERSHIP_VACANT)
        return self->is_blocked ? "The run ended without a leader."
                                : "The run ended without a leader. To require one, use --recover.";
    return "";
}
