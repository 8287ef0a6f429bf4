/* Formats the result of a model check.  Bounds are printed as settings, so that users see what they
 * can raise. */
#include "harness/program_model/model_check_report.h"

#include <inttypes.h>
#include <string.h>

#include "harness/program_model/program_check.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "campaign/results_json.h"
#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/timers.h"
#include "core/checker/unchecked.h"
#include "core/scenario/waiver.h"
#include "core/trace/property.h"
#include "core/trace/survives.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/writer.h"

enum { DESCRIPTION_BYTES = 4000 };
enum { MANY_RESPONSES = 20000 }; /* more than a five-node Raft needs */

static const char *limit_name(const struct model_check *self) {
    static const char *const names[] = { [LIMIT_NONE] = "none",
                                         [LIMIT_STATES] = "states",
                                         [LIMIT_MEMORY] = "memory",
                                         [LIMIT_INTERRUPT] = "time" };
    return signals_pending() != 0 ? "interrupted" : names[self->stats.limit_reached];
}

static int count_steps(const struct model_check *self) {
    return model_check_has_programs(self)
               ? (int)(self->program.step_count - self->program.wait_step_count)
               : self->election.path.length;
}

/* ---- coverage ---- */

static void append_faults(const struct explore_config *config, struct text *out) {
    text_appendf(out, "%d nodes with kills=%d", config->cluster.node_count,
                 config->bound[BOUND_KILLS]);
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (i != BOUND_KILLS && config->bound[i] > 0)
            text_appendf(out, ",%s=%d", bound_names[i], config->bound[i]);
    }
}

static void append_bounds(const struct model_check *self, struct text *out) {
    const struct explore_config *config = &self->request.config;
    append_faults(config, out);

    if (config->message_count > 0)
        text_appendf(out, ",sends=%d", config->max_injections);
    if (self->program.has_terms || self->request.has_term_bound)
        text_appendf(out, ",terms=%d", config->highest_term);
    if (model_check_has_programs(self) || config->bound[BOUND_PAUSES] > 0)
        text_appendf(out, ",channel=%d", config->queue_capacity);
    if (self->program.method.is_timed && config->until_ms > 0)
        text_appendf(out, ",fault-time=%s", short_duration(config->until_ms * US_PER_MS).data);
}

static void append_coverage(const struct model_check *self, struct text *out) {
    const uint32_t runs = self->program.random_run_count;
    if (runs > 0)
        text_appendf(out, "%s random run%s and ", short_count(runs).data, plural(runs));

    text_appendf(out, "%s %s state%s of ",
                 self->outcome == MODEL_CHECK_PASSED ? "all" : "the first",
                 short_count(self->stats.states).data, plural(self->stats.states));
    append_bounds(self, out);
}

/* ---- reason ---- */

static void append_skipped(const struct model_check *self, struct text *out) {
    const uint64_t undecided = self->election.liveness.undecided_states;
    if (undecided > 0)
        text_appendf(out,
                     "recovery is not checked in %s states, from which a path leaves the bounds",
                     short_count(undecided).data);
    else
        text_appendf(out, "%s transitions exceeded the term bound, and %s the message bound",
                     short_count(self->stats.beyond_term_bound).data,
                     short_count(self->stats.overflows).data);
}

static void describe_reason(const struct model_check *self, struct text *out) {
    switch (self->outcome) {
    case MODEL_CHECK_PASSED:
        append_coverage(self, out);
        break;
    case MODEL_CHECK_STOPPED:
        text_append(out, "only ");
        append_coverage(self, out);
        break;
    case MODEL_CHECK_PARTIAL:
        append_skipped(self, out);
        break;
    case MODEL_CHECK_INCONCLUSIVE:
        text_append(out, self->program.inconclusive_reason == UNCHECKED_DEPENDS_ON_SEED
                             ? "no node became leader, but "
                             : "");
        text_append(out, unchecked_reason_text(self->program.inconclusive_reason));
        if (self->program.inconclusive_reason == UNCHECKED_NONDETERMINISTIC)
            text_appendf(out, ": %s the next time", self->program.gap.difference);
        break;
    case MODEL_CHECK_REJECTED:
        text_appendf(out, "%s", self->rejection.text);
        break;
    case MODEL_CHECK_VIOLATED:
        text_appendf(out, "%s", self->violation.detail);
        break;
    case MODEL_CHECK_MEMORY_GAP:
        text_appendf(out, "the `memory` of %s omits state that affects its response to %s",
                     node_name(self->program.gap.node), self->program.gap.input);
        break;
    case MODEL_CHECK_NO_LEADER:
        text_append(out, "no node becomes leader in any order of events");
        break;
    }
}

/* ---- notes ---- */

static void append_counterexample_heading(const struct model_check *self, struct text *out) {
    const int steps = count_steps(self);
    text_appendf(out, "found by %s of ",
                 self->is_from_simulation ? "a random walk through the states" : "the model check");
    append_bounds(self, out);

    if (steps < self->steps_before_shrinking) {
        text_appendf(out, "\nshrunk from %d steps, to ", self->steps_before_shrinking);
        append_faults(&self->election.path.config, out);
    }

    text_appendf(out, "\ncounterexample of %d step%s, in an order that no scenario can force:\n",
                 steps, plural(steps));
}

static void append_memory_gap(const struct memory_gap *gap, struct text *out) {
    text_appendf(out, "with the memory %s\n", gap->memory);
    text_appendf(out, "%s originally\n", gap->difference);

    if (gap->source_input[0] != '\0')
        text_appendf(out, "the memory seems to omit state derived from %s\n", gap->source_input);
    else
        text_append(out,
                    "the response depends on earlier inputs to the process, on its own clock, or "
                    "on unseeded random numbers\n");
}

static void append_limit(const struct model_check *self, struct text *out) {
    const uint32_t depth = self->stats.depth;
    text_appendf(out, "stopped by a limit (%s)", limit_name(self));
    if (depth > 0)
        text_appendf(out, "; every path of up to %" PRIu32 " step%s is safe", depth, plural(depth));
    text_append_char(out, '\n');

    if (self->program.response_count > MANY_RESPONSES && !self->program.method.is_timed)
        text_append(out, "the nodes had too many distinct `memory` values: remove clocks and "
                         "counters from them\n");
}

static void describe_notes(const struct model_check *self, struct text *out) {
    if (self->outcome == MODEL_CHECK_VIOLATED) {
        append_counterexample_heading(self, out);
    } else if (self->outcome == MODEL_CHECK_MEMORY_GAP) {
        append_memory_gap(&self->program.gap, out);
    } else if (self->outcome == MODEL_CHECK_STOPPED) {
        append_limit(self, out);
    } else if (self->program.inconclusive_reason == UNCHECKED_NONDETERMINISTIC) {
        text_append(out, "such a program needs `run --engine threads`\n");
    } else if (self->program.inconclusive_reason == UNCHECKED_BOUNDS ||
               self->outcome == MODEL_CHECK_PARTIAL) {
        text_append(out, "--set changes the bounds, which were ");
        append_bounds(self, out);
        text_append_char(out, '\n');
    }
}

/* ---- JSON output ---- */

static void write_election_json(const struct model_check *self, struct writer *out) {
    const struct explore_config *config = &self->request.config;
    const struct explore_liveness *liveness = &self->election.liveness;
    if (liveness->is_checked) {
        writer_put(out, "recovery_ticks_max", liveness->longest_recovery_ticks);
        writer_put(out, "recovery_ticks_bound", liveness->bound_ticks);
    }

    writer_begin(out, "ticks", '{');
#define X(symbol, field, name, help)                                                               \
    writer_put(out, name, (double)config->cluster.timers.field / (double)config->tick_us);
    TIMERS(X)
#undef X
    writer_end(out);
}

static void write_json_members(const void *context, struct writer *out) {
    const struct model_check *self = context;
    writer_put(out, "nodes", self->request.config.cluster.node_count);
    writer_put(out, "states", self->stats.states);
    writer_put(out, "transitions", self->stats.transitions);
    writer_put(out, "depth", self->stats.depth);
    writer_put(out, "complete", (bool)(self->outcome == MODEL_CHECK_PASSED));
    writer_put(out, "limit", limit_name(self));
    writer_put(out, "search_us", self->search_us);
    writer_put(out, "jobs", self->request.limits.jobs);
    writer_put(out, "bytes", self->stats.peak_memory_bytes);

    if (model_check_failed_property(self) != PROPERTY_COUNT)
        writer_put(out, "property", property_name(model_check_failed_property(self)));
    if (self->outcome == MODEL_CHECK_VIOLATED) {
        writer_put(out, "steps", count_steps(self));
        writer_put(out, "random_walk", self->is_from_simulation);
    }

    if (model_check_has_programs(self)) {
        writer_put(out, "symmetry", self->program.used_symmetry);
        writer_put(out, "message_sets", self->program.uses_sets);
    } else {
        write_election_json(self, out);
    }
}

void model_check_report_fill(const struct model_check *check, struct results *results,
                             struct entry *entry) {
    struct text reason = text_local(DESCRIPTION_BYTES), notes = text_local(DESCRIPTION_BYTES);
    describe_reason(check, &reason);
    describe_notes(check, &notes);

    entry->reason = results_copy_string(results, reason.data);
    entry->notes = results_copy_string(results, notes.data);
    entry->incident = results_copy_string(results, check->steps_text);
    entry->extra_json = "";
    results_json_add_members(results, entry, write_json_members, check);

    if (check->outcome == MODEL_CHECK_VIOLATED && check->program.has_duplicate) {
        struct text advice = text_local(DESCRIPTION_BYTES);
        waiver_append_advice(SURVIVES(DUPLICATE), &advice);
        entry->advice = results_copy_string(results, advice.data);
    }
}

/* ---- limitations of the model ---- */

/* Returns true if a leader can be asked to resign, through --set resigns or a --send message. */
static bool explores_resigning(const struct explore_config *config) {
    for (int i = 0; i < config->message_count && config->max_injections > 0; i++) {
        const char *type = json_find(strchr(config->messages[i], '{'), "type");
        if (type != NULL && json_string_equals(type, "resign"))
            return true;
    }

    return config->bound[BOUND_RESIGNS] > 0;
}

void model_check_report_limitations(const struct model_check *check, struct results *results) {
    const struct explore_config *config = &check->request.config;
    const bool has_programs = model_check_has_programs(check),
               has_clock = check->program.method.is_timed;
    const struct {
        bool applies;
        const char *line;
    } limitations[] = {
        { has_programs, "other values of `seed`" },
        { has_programs && !check->program.uses_sets, "message reordering" },
        { has_programs && !explores_resigning(config),
          "a leader that is asked to resign: use --set resigns=1" },
        { has_clock && config->bound[BOUND_LATE] == 0,
          "every order of late messages: use --set late=1" },
        { has_clock, "paused nodes, clocks that differ, and instants at which no timer is due" },
        { !has_programs && config->bound[BOUND_KILLS] > 0, "a kill in the middle of a step" },
        { check->election.liveness.one_way_states > 0,
          "that the leader serves every node while a link is cut one way" },
    };

    for (size_t i = 0; i < COUNT_OF(limitations); i++) {
        if (limitations[i].applies)
            results_add_lines(results, &results->notes, limitations[i].line);
    }
}
