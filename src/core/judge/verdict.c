/* Puts the verdict of a run into words. */
#include "core/judge/verdict.h"

#include <inttypes.h>
#include <stddef.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/judge/monitor.h"
#include "core/judge/subject_judge.h"
#include "core/judge/unjudged.h"
#include "core/trace/availability.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"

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
static void describe_expectation(const struct monitor *monitor, const char *file,
                                 struct text *out) {
    const uint64_t others = monitor->verdict.expectations_failed - 1;
    const unsigned line = monitor->main_failure.line;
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

/* Writes by how much the limit of --max-outage was exceeded. */
static void describe_outage(const struct monitor *monitor, const struct summary *summary,
                            struct text *out) {
    const int64_t limit_us = monitor->header.max_outage_us;
    const struct short_text length = summary_time(summary->longest.length_us);
    const struct short_text limit = summary_time(limit_us);
    if (summary->leadership == LEADERSHIP_NEVER)
        text_addf(out, "no first leader was elected within %s",
                  summary_time(state_first_leader_due_us(&monitor->state, limit_us)).data);
    else if (summary->longest.length_us <= limit_us)
        text_add(out, "the cluster did not elect its first leader in time");
    else if (text_equal(length.data, limit.data))
        text_addf(out, "an outage lasted longer than the limit of %s", limit.data);
    else
        text_addf(out, "an outage of %s exceeded the limit of %s", length.data, limit.data);
}

/* Writes why the run failed. */
static void describe_failure(const struct monitor *monitor, const struct summary *summary,
                             const char *file, struct text *out) {
    const struct main_failure *failure = &monitor->main_failure;
    const enum property property = (enum property)failure->property;
    const struct subject_judge *judges = subject_judge_of(monitor->state.subject);

    if (!failure->is_violation)
        describe_expectation(monitor, file, out);
    else if (property == PROPERTY_S2 && leaders_are_several(summary->split_nodes) &&
             !summary->is_split_timeless)
        text_addf(out, "split brain of %s", short_names(summary->split_nodes).data);
    else if (property == PROPERTY_N1 && failure->node != NODE_NONE && monitor->is_in_doubt)
        text_addf(out, "the program of node %s did not answer in time", node_name(failure->node));
    else if (property == PROPERTY_N1 && failure->node != NODE_NONE)
        text_addf(out, "the program of node %s %s", node_name(failure->node),
                  failure->has_ended ? "crashed or exited" : "broke the protocol");
    else if (property == PROPERTY_N1 && !state_is_ready(&monitor->state))
        text_addf(out, "the cluster has not started within %s",
                  summary_time(monitor->error_us).data);
    else if (property == PROPERTY_O1)
        describe_outage(monitor, summary, out);
    else if (judges->describe_breach == NULL || !judges->describe_breach(property, summary, out))
        text_add(out, usual_breach(property));
}

/* Writes what held in a run that passes. */
static void describe_success(const struct monitor *monitor, const struct summary *summary,
                             struct text *out) {
    const uint64_t met = monitor->verdict.expectations_met;
    if (met > 0)
        text_addf(out, "%s expectation%s met, ", short_count(met).data, plural(met));

    if (summary->counts_writes) {
        summary_describe_writes(summary, out);
        if (summary->lost_writes > 0)
            text_add(out, ", as allowed");
        return;
    }

    bool is_excused = false;
    for (int i = 0; i < PROPERTY_COUNT; i++)
        is_excused |= monitor->state.broken[i] > 0;

    if (!is_excused)
        text_add(out, "no violation");
    else
        text_add(out, monitor->has_expected_violation ? "no unexpected violation"
                                                      : "no violation of safety");
}

/* Returns a bit for each property that was not judged for this reason. */
static uint64_t with_reason(const struct unjudged *unjudged, enum unjudged_reason why) {
    uint64_t bits = 0;
    for (enum property i = 0; i < PROPERTY_COUNT; i++)
        bits |= (uint64_t)(unjudged->why[i] == why) << i;
    return bits;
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
        text_addf(out, "%s (%s) is required, but could not be checked", property_name(first),
                  property_info(first)->title);
}

static const char *own_caveat(const struct unjudged *unjudged) {
    return unjudged->own != NULL ? unjudged->own->caveat : NULL;
}

/* Returns what a reader must know so as not to trust a PASS too far, or NULL. */
static const char *find_caveat(const struct verdict *self) {
    const enum unjudged_reason *why = self->unjudged.why;
    if (why[PROPERTY_S2] == UNJUDGED_OVERLAP && self->summary.split_brain_us > 0)
        return "Split brain does not fail this run. To limit it, give --overlap.";
    if (own_caveat(&self->unjudged) != NULL)
        return own_caveat(&self->unjudged);
    if (why[PROPERTY_L1] == UNJUDGED_RECOVER && self->summary.leadership == LEADERSHIP_VACANT)
        return "The run ends without a leader. To require one, give --recover.";
    return NULL;
}

struct verdict verdict_of(const struct monitor *monitor, int64_t now_us, const char *file,
                          uint64_t required) {
    const struct state *state = &monitor->state;
    struct verdict self = { .exit = monitor->verdict.exit,
                            .summary = summary_of(state, now_us),
                            .unjudged = monitor_unjudged(monitor, now_us) };
    struct text reason = text_in(self.reason, sizeof self.reason);
    const bool is_unfinished = monitor->verdict.expectations_unreached > 0;

    self.summary.machine_busy |= monitor->is_in_doubt;

    required |= with_reason(&self.unjudged, UNJUDGED_UNSTARTED);
    if (self.unjudged.own != NULL && self.unjudged.own->forbids_pass)
        required |= with_reason(&self.unjudged, UNJUDGED_OWN);

    /* A run that gave up has not played all of its scenario, so it cannot pass. */
    const bool gave_up = monitor->gave_up[0] != '\0';
    if (gave_up && self.exit == EXIT_HOLDS)
        self.exit = EXIT_INCONCLUSIVE;

    /* More patience would not undo a split brain. */
    const struct main_failure *failure = &monitor->main_failure;
    const bool has_split =
        self.exit == EXIT_VIOLATED && failure->is_violation && failure->property == PROPERTY_S2;

    if (gave_up && has_split) {
        describe_failure(monitor, &self.summary, file, &reason);
        text_addf(&reason, "; %s", monitor->gave_up);
    } else if (gave_up && !monitor->has_error && self.exit < EXIT_SIGNAL_BASE) {
        text_addf(&reason, "%s", monitor->gave_up);
        self.caveat = "The run gave up waiting. To wait longer, give --patience.";
    } else if (self.exit == EXIT_VIOLATED) {
        describe_failure(monitor, &self.summary, file, &reason);
        self.caveat = own_caveat(&self.unjudged);
    } else if (self.exit == EXIT_INCONCLUSIVE && monitor->is_in_doubt) {
        describe_failure(monitor, &self.summary, file, &reason);
        text_add(&reason, ", but the busy machine may be to blame");
    } else if (self.exit == EXIT_HOLDS && unjudged_any(&self.unjudged, required)) {
        self.exit = EXIT_INCONCLUSIVE;
        describe_doubt(&self.unjudged, required, &reason);
    } else if (self.exit == EXIT_HOLDS && is_unfinished) {
        self.exit = EXIT_INCONCLUSIVE;
        text_add(&reason, "the run ended early");
    } else if (self.exit == EXIT_HOLDS) {
        describe_success(monitor, &self.summary, &reason);
        self.caveat = find_caveat(&self);
    }

    if (is_unfinished && reason.length > 0) {
        text_add(&reason, "; ");
        verdict_describe_expectations(&monitor->verdict, &reason);
    }

    return self;
}
