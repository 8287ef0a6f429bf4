/* Finds the verdict of a run, and puts it into words. */
#include "core/checker/verdict.h"

#include <inttypes.h>
#include <stddef.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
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

/* Returns a bit for each property that was not judged for this reason. */
static uint64_t with_reason(const struct unjudged *unjudged, enum unjudged_reason why) {
    uint64_t bits = 0;
    for (enum property i = 0; i < PROPERTY_COUNT; i++)
        bits |= (uint64_t)(unjudged->why[i] == why) << i;
    return bits;
}

static enum run_cause find_cause(const struct verdict *self, const struct monitor *monitor) {
    const bool has_failed = self->exit == EXIT_VIOLATED;
    if (self->exit > EXIT_SIGNAL_BASE)
        return CAUSE_INTERRUPTED;

    /* More patience would not undo a split brain. */
    if (has_failed && self->failure.is_violation && self->failure.property == PROPERTY_S2)
        return CAUSE_VIOLATION;
    if (self->gave_up[0] != '\0' && (!monitor->has_error || self->exit == EXIT_HOLDS))
        return CAUSE_GAVE_UP;
    if (has_failed)
        return self->failure.is_violation ? CAUSE_VIOLATION : CAUSE_EXPECTATION;

    if (self->exit == EXIT_INCONCLUSIVE && monitor->is_in_doubt)
        return CAUSE_BUSY_MACHINE;
    if (self->exit == EXIT_INCONCLUSIVE && self->counts.commands_failed > 0)
        return CAUSE_UNPLAYABLE;
    if (self->exit != EXIT_HOLDS)
        return CAUSE_ERROR;

    if (unjudged_any(&self->unjudged, self->required))
        return CAUSE_NOT_CHECKED;
    if (self->counts.expectations_unreached > 0)
        return CAUSE_ENDED_EARLY;

    const bool has_evidence =
        self->counts.expectations_met > 0 || self->summary.leadership != LEADERSHIP_NEVER;
    return has_evidence ? CAUSE_HELD : CAUSE_NO_LEADER;
}

struct verdict verdict_of(const struct monitor *monitor, int64_t now_us, uint64_t required) {
    const struct state *state = &monitor->state;
    struct verdict self = {
        .exit = monitor->verdict.exit,
        .failure = monitor->main_failure,
        .counts = monitor->verdict,
        .summary = summary_of(state, now_us),
        .unjudged = monitor_unjudged(monitor, now_us),
        .subject = state->subject,
        .has_started = state_is_ready(state),
        .has_expected_violation = monitor->has_expected_violation,
        .max_downtime_us = monitor->header.max_downtime_us,
        .first_leader_due_us = state_first_leader_due_us(state, monitor->header.max_downtime_us),
        .error_us = monitor->error_us,
    };

    text_copy(self.gave_up, sizeof self.gave_up, monitor->gave_up);
    self.has_store = summary_of_store(state, now_us, &self.store);
    self.summary.machine_busy |= monitor->is_in_doubt;
    for (int i = 0; i < SUMMARY_TIMES; i++)
        self.summary.machine_busy |= self.store.is_busy[i];
    for (int i = 0; i < PROPERTY_COUNT; i++)
        self.has_violation |= state->broken[i] > 0;

    self.required = required | with_reason(&self.unjudged, UNJUDGED_UNSTARTED);
    if (self.unjudged.own != NULL && self.unjudged.own->forbids_pass)
        self.required |= with_reason(&self.unjudged, UNJUDGED_OWN);

    self.cause = find_cause(&self, monitor);
    if (self.cause != CAUSE_HELD && self.exit == EXIT_HOLDS)
        self.exit = EXIT_INCONCLUSIVE;
    return self;
}

/* ---- words ---- */

const char *verdict_word(int exit) {
    switch (exit) {
    case EXIT_HOLDS:
        return "PASS";
    case EXIT_VIOLATED:
        return "FAIL";
    case EXIT_INCONCLUSIVE:
        return "OPEN";
    default:
        return "ERROR";
    }
}

/* Returns what a violation of the property means. */
static const char *usual_breach(enum property property) {
    static const char *const breaches[PROPERTY_COUNT] = {
        [PROPERTY_S1] = "two nodes led in the same term",
        [PROPERTY_S2] = "two nodes were leader at the same time",
        [PROPERTY_S3] = "a node voted twice, or a term went backwards",
        [PROPERTY_S4] = "a node led without the votes of a quorum",
        [PROPERTY_S5] = "a lease outlasted the votes for it",
        [PROPERTY_S6] = "a node followed one that was not the leader",
        [PROPERTY_S7] = "a message did what the network does not allow",
        [PROPERTY_S8] = "fencing did not stop a stale write",
        [PROPERTY_L1] = "the cluster did not recover in time",
        [PROPERTY_L2] = "the first election took too long",
        [PROPERTY_L3] = "a healthy leader was disturbed",
        [PROPERTY_N1] = "a node's program failed",
        [PROPERTY_O1] = "an outage was longer than the limit",
    };
    /* A property without a sentence of its own has the label of its row. */
    return breaches[property] != NULL ? breaches[property] : property_info(property)->breach;
}

uint64_t verdict_expectations(const struct trace_verdict *counts) {
    return counts->expectations_met + counts->expectations_failed - counts->commands_failed +
           counts->expectations_unreached;
}

void verdict_describe_expectations(const struct trace_verdict *counts, struct text *out) {
    text_addf(out, "%" PRIu64 " of %" PRIu64 " expectations met", counts->expectations_met,
              verdict_expectations(counts));
    if (counts->expectations_unreached > 0)
        text_addf(out, ", %" PRIu64 " not reached", counts->expectations_unreached);
}

/* ---- the reason ---- */

/* Writes which expectation failed first, and how many others did. */
static void describe_expectation(const struct verdict *self, const char *file, struct text *out) {
    const uint64_t others = self->counts.expectations_failed - 1;
    const unsigned line = self->failure.line;
    if (line == 0)
        text_add(out, "an expectation");
    else if (file == NULL)
        text_addf(out, "the expectation in line %u", line);
    else
        text_addf(out, "the expectation at %.100s:%u", file, line);

    if (others > 0)
        text_addf(out, " and %s more were not met", short_count(others).data);
    else
        text_add(out, " was not met");
}

/* Writes by how much the limit of --max-downtime was exceeded. */
static void describe_outage(const struct verdict *self, struct text *out) {
    const struct summary *summary = &self->summary;
    const int64_t limit_us = self->max_downtime_us;
    const struct short_text length = summary_time(summary->longest.length_us);
    const struct short_text limit = summary_time(limit_us);
    if (summary->leadership == LEADERSHIP_NEVER)
        text_addf(out, "no first leader was elected within %s",
                  summary_time(self->first_leader_due_us).data);
    else if (summary->longest.length_us <= limit_us)
        text_add(out, "the cluster did not elect its first leader in time");
    else if (text_equal(length.data, limit.data))
        text_addf(out, "an outage lasted longer than the limit of %s", limit.data);
    else
        text_addf(out, "an outage of %s exceeded the limit of %s", length.data, limit.data);
}

/* Writes why the run failed. */
static void describe_failure(const struct verdict *self, const char *file, struct text *out) {
    const struct summary *summary = &self->summary;
    const struct main_failure *failure = &self->failure;
    const enum property property = (enum property)failure->property;
    const struct subject_judge *judges = subject_judge_of(self->subject);

    if (!failure->is_violation)
        describe_expectation(self, file, out);
    else if (property == PROPERTY_S2 && leaders_are_several(summary->split_nodes) &&
             !summary->is_split_timeless)
        text_addf(out, "split brain of %s", short_names(summary->split_nodes).data);
    else if (property == PROPERTY_N1 && failure->node != NODE_NONE &&
             self->cause == CAUSE_BUSY_MACHINE)
        text_addf(out, "the program of node %s did not answer in time", node_name(failure->node));
    else if (property == PROPERTY_N1 && failure->node != NODE_NONE)
        text_addf(out, "the program of node %s %s", node_name(failure->node),
                  failure->has_ended ? "crashed or exited" : "broke the protocol");
    else if (property == PROPERTY_N1 && !self->has_started)
        text_addf(out, "the nodes have not settled on one leader within %s",
                  summary_time(self->error_us).data);
    else if (property == PROPERTY_O1)
        describe_outage(self, out);
    else if (judges->describe_breach == NULL || !judges->describe_breach(property, summary, out))
        text_add(out, usual_breach(property));
}

/* Writes what held in a run that passes. */
static void describe_success(const struct verdict *self, struct text *out) {
    const struct summary *summary = &self->summary;
    const uint64_t met = self->counts.expectations_met;
    if (met > 0)
        text_addf(out, "%s expectation%s met, ", short_count(met).data, plural(met));

    if (summary->counts_writes) {
        summary_describe_writes(summary, out);
        if (summary->lost_writes > 0)
            text_add(out, ", as allowed");
        return;
    }

    if (!self->has_violation)
        text_add(out, "no violation");
    else
        text_add(out, self->has_expected_violation ? "no unexpected violation"
                                                   : "no violation of safety");

    /* A pass that ends in an outage would surprise without this. */
    if (met == 0 && summary->goes_on[SUMMARY_DOWNTIME])
        text_add(out, ", but no expectations were given");
}

/* Writes which of the required properties could not be checked. */
static void describe_doubt(const struct unjudged *unjudged, uint64_t required, struct text *out) {
    if (with_reason(unjudged, UNJUDGED_UNSTARTED) != 0) {
        text_add(out, "the cluster had not started when the run ended");
        return;
    }
    if (unjudged->own != NULL && unjudged->own->doubt != NULL) {
        text_add(out, unjudged->own->doubt);
        return;
    }

    int count = 0;
    enum property first = 0;
    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        struct unjudged alone = { .own = NULL };
        alone.why[i] = unjudged->why[i];
        if (unjudged_any(&alone, required) && count++ == 0)
            first = i;
    }

    if (count > 1)
        text_addf(out, "%d required properties could not be checked", count);
    else
        text_addf(out, "%s is required, but could not be checked", property_title(first));
}

static void describe_cause(const struct verdict *self, const char *file, struct text *out) {
    switch (self->cause) {
    case CAUSE_HELD:
        describe_success(self, out);
        if (self->summary.app.is_measured) {
            text_add(out, "; ");
            summary_describe_app(&self->summary.app, out);
        }
        break;
    case CAUSE_VIOLATION:
    case CAUSE_EXPECTATION:
        describe_failure(self, file, out);
        if (self->gave_up[0] != '\0' && self->failure.property == PROPERTY_S2)
            text_addf(out, "; %s", self->gave_up);
        break;
    case CAUSE_BUSY_MACHINE:
        describe_failure(self, file, out);
        text_add(out, ", but waiting for a core can explain that");
        break;
    case CAUSE_GAVE_UP:
        text_addf(out, "%s", self->gave_up);
        break;
    case CAUSE_UNPLAYABLE:
        text_add(out, "a fault found no node to strike");
        break;
    case CAUSE_NOT_CHECKED:
        describe_doubt(&self->unjudged, self->required, out);
        break;
    case CAUSE_NO_LEADER:
        text_add(out, "no node ever led, and no expectations were given");
        break;
    case CAUSE_ENDED_EARLY:
        text_add(out, "the run ended early");
        break;
    default:
        break;
    }
}

struct verdict_words verdict_reason(const struct verdict *self, const char *file) {
    struct verdict_words words;
    struct text reason = text_in(words.data, sizeof words.data);

    describe_cause(self, file, &reason);
    if (self->counts.expectations_unreached > 0 && reason.length > 0) {
        text_add(&reason, "; ");
        verdict_describe_expectations(&self->counts, &reason);
    }

    return words;
}

bool verdict_tells_writes(const struct verdict *self) {
    if (self->cause == CAUSE_HELD)
        return self->summary.counts_writes;

    return self->cause == CAUSE_VIOLATION && self->summary.lost_writes > 0 &&
           (property_info(self->failure.property)->traits & GUARDS_DATA) != 0;
}

const char *verdict_caveat(const struct verdict *self) {
    const struct unjudged *unjudged = &self->unjudged;
    const bool is_decided = self->exit == EXIT_HOLDS || self->exit == EXIT_VIOLATED;

    if (self->cause == CAUSE_GAVE_UP)
        return "The run gave up waiting. To wait longer, give --set patience=DUR.";
    if (is_decided && unjudged->own != NULL && unjudged->own->caveat != NULL)
        return unjudged->own->caveat;
    if (self->cause == CAUSE_HELD && unjudged->why[PROPERTY_L1] == UNJUDGED_RECOVER &&
        self->summary.leadership == LEADERSHIP_VACANT)
        return "The run ends without a leader. To require one, give --recover.";
    return "";
}
