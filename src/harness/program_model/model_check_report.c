/* Bounds are told as the settings that give them, so a result shows what can be raised. */
#include "harness/program_model/model_check_report.h"

#include <inttypes.h>
#include <string.h>

#include "harness/program_model/program_check.h"
#include "harness/model_checker/config.h"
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

enum { WORDS_BYTES = 4000 };
enum { MANY_ANSWERS = 20000 }; /* a Raft of five nodes has fewer */

static const char *limit_name(const struct check *self) {
    static const char *const names[] = { [LIMIT_NONE] = "none",
                                         [LIMIT_STATES] = "states",
                                         [LIMIT_MEMORY] = "memory",
                                         [LIMIT_INTERRUPT] = "time" };
    return signals_pending() != 0 ? "interrupted" : names[self->stats.limit];
}

static int count_steps(const struct check *self) {
    return check_has_programs(self) ? (int)(self->program.steps - self->program.waits)
                                    : self->election.path.length;
}

/* ---- what was searched ---- */

static void add_faults(const struct explore_config *config, struct text *out) {
    text_addf(out, "%d nodes with kills=%d", config->elect.nodes, config->bound[BOUND_KILLS]);
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (i != BOUND_KILLS && config->bound[i] > 0)
            text_addf(out, ",%s=%d", bound_names[i], config->bound[i]);
    }
}

static void add_bounds(const struct check *self, struct text *out) {
    const struct explore_config *config = &self->request.config;
    add_faults(config, out);

    if (config->message_count > 0)
        text_addf(out, ",tells=%d", config->tells);
    if (self->program.has_terms || self->request.bounds_terms)
        text_addf(out, ",terms=%d", config->highest_term);
    if (check_has_programs(self) || config->bound[BOUND_PAUSES] > 0)
        text_addf(out, ",channel=%d", config->channel);
    if (self->program.method.timed && config->until_ms > 0)
        text_addf(out, ",fault-time=%s", short_duration(config->until_ms * US_PER_MS).data);
}

static void add_extent(const struct check *self, struct text *out) {
    const uint32_t runs = self->program.runs;
    if (runs > 0)
        text_addf(out, "%s random run%s and ", short_count(runs).data, plural(runs));

    text_addf(out, "%s %s state%s of ", self->outcome == CHECK_HOLDS ? "all" : "the first",
              short_count(self->stats.states).data, plural(self->stats.states));
    add_bounds(self, out);
}

/* ---- the reason ---- */

static void add_left_out(const struct check *self, struct text *out) {
    const uint64_t unsure = self->election.liveness.unsure;
    if (unsure > 0)
        text_addf(out, "recovery is not checked in %s states, from which a path leaves the bounds",
                  short_count(unsure).data);
    else
        text_addf(out, "%s moves led to a term too far ahead, and %s to too many messages",
                  short_count(self->stats.beyond_terms).data,
                  short_count(self->stats.overflows).data);
}

static void describe_reason(const struct check *self, struct text *out) {
    switch (self->outcome) {
    case CHECK_HOLDS:
        add_extent(self, out);
        break;
    case CHECK_STOPPED:
        text_add(out, "only ");
        add_extent(self, out);
        break;
    case CHECK_PARTIAL:
        add_left_out(self, out);
        break;
    case CHECK_DOUBTFUL:
        text_add(out, self->program.doubt == UNJUDGED_STILL ? "no node has led, but " : "");
        text_add(out, unjudged_reason(self->program.doubt));
        if (self->program.doubt == UNJUDGED_UNREPEATABLE)
            text_addf(out, ": %s the next time", self->program.gap.difference);
        break;
    case CHECK_REFUSED:
        text_addf(out, "%s", self->refusal.text);
        break;
    case CHECK_VIOLATED:
        text_addf(out, "%s", self->violation.detail);
        break;
    case CHECK_MEMORY_GAP:
        text_addf(out, "the `memory` of %s leaves out something that changes its answer to %s",
                  node_name(self->program.gap.node), self->program.gap.input);
        break;
    case CHECK_NEVER_LEADS:
        text_add(out, "no node ever leads, in any order of events");
        break;
    }
}

/* ---- remarks ---- */

static void add_finding(const struct check *self, struct text *out) {
    const int steps = count_steps(self);
    text_addf(out, "found by %s of ",
              self->is_from_walk ? "a random walk through the states" : "the model check");
    add_bounds(self, out);

    if (steps < self->steps_found) {
        text_addf(out, "\nshrunk from %d steps, to ", self->steps_found);
        add_faults(&self->election.path.config, out);
    }

    text_addf(out, "\ncounterexample of %d step%s, in an order that no scenario can force:\n",
              steps, plural(steps));
}

static void add_memory_gap(const struct memory_gap *gap, struct text *out) {
    text_addf(out, "with the memory %s\n", gap->memory);
    text_addf(out, "%s originally\n", gap->difference);

    if (gap->missing[0] != '\0')
        text_addf(out, "the memory seems to lack what it learned from %s\n", gap->missing);
    else
        text_add(out, "it depends on what its process did before, on its own clock, or on unseeded "
                      "random numbers\n");
}

static void add_limit(const struct check *self, struct text *out) {
    const uint32_t depth = self->stats.depth;
    text_addf(out, "stopped by a limit (%s)", limit_name(self));
    if (depth > 0)
        text_addf(out, "; every path of up to %" PRIu32 " step%s is safe", depth, plural(depth));
    text_add_char(out, '\n');

    if (self->program.answers > MANY_ANSWERS && !self->program.method.timed)
        text_add(out, "the nodes had very many memories: leave clocks and counters out of them\n");
}

static void describe_remarks(const struct check *self, struct text *out) {
    if (self->outcome == CHECK_VIOLATED) {
        add_finding(self, out);
    } else if (self->outcome == CHECK_MEMORY_GAP) {
        add_memory_gap(&self->program.gap, out);
    } else if (self->outcome == CHECK_STOPPED) {
        add_limit(self, out);
    } else if (self->program.doubt == UNJUDGED_UNREPEATABLE) {
        text_add(out, "such a program needs `run --engine threads`\n");
    } else if (self->program.doubt == UNJUDGED_BOUNDS || self->outcome == CHECK_PARTIAL) {
        text_add(out, "--set changes the bounds, which were ");
        add_bounds(self, out);
        text_add_char(out, '\n');
    }
}

/* ---- facts ---- */

static void write_election(const struct check *self, struct writer *out) {
    const struct explore_config *config = &self->request.config;
    const struct explore_liveness *liveness = &self->election.liveness;
    if (liveness->judged) {
        writer_put(out, "recovery_ticks_max", liveness->ticks_max);
        writer_put(out, "recovery_ticks_bound", liveness->bound_ticks);
    }

    writer_begin(out, "ticks", '{');
#define X(symbol, field, name, help)                                                               \
    writer_put(out, name, (double)config->elect.timers.field / (double)config->tick_us);
    TIMERS(X)
#undef X
    writer_end(out);
}

static void write_facts(const void *context, struct writer *out) {
    const struct check *self = context;
    writer_put(out, "nodes", self->request.config.elect.nodes);
    writer_put(out, "states", self->stats.states);
    writer_put(out, "transitions", self->stats.transitions);
    writer_put(out, "depth", self->stats.depth);
    writer_put(out, "complete", (bool)(self->outcome == CHECK_HOLDS));
    writer_put(out, "limit", limit_name(self));
    writer_put(out, "search_us", self->search_us);
    writer_put(out, "jobs", self->request.limits.jobs);
    writer_put(out, "bytes", self->stats.bytes);

    if (check_failed_property(self) != PROPERTY_COUNT)
        writer_put(out, "property", property_name(check_failed_property(self)));
    if (self->outcome == CHECK_VIOLATED) {
        writer_put(out, "steps", count_steps(self));
        writer_put(out, "random_walk", self->is_from_walk);
    }

    if (check_has_programs(self)) {
        writer_put(out, "symmetry", self->program.symmetric);
        writer_put(out, "message_sets", self->program.sets);
    } else {
        write_election(self, out);
    }
}

void check_words_fill(const struct check *check, struct results *results, struct entry *entry) {
    struct text reason = text_local(WORDS_BYTES), remarks = text_local(WORDS_BYTES);
    describe_reason(check, &reason);
    describe_remarks(check, &remarks);

    entry->reason = results_copy(results, reason.data);
    entry->remarks = results_copy(results, remarks.data);
    entry->story = results_copy(results, check->steps);
    entry->facts = "";
    results_json_add_facts(results, entry, write_facts, check);

    if (check->outcome == CHECK_VIOLATED && check->program.duplicates) {
        struct text advice = text_local(WORDS_BYTES);
        waiver_advise(SURVIVES(DUPLICATE), &advice);
        entry->advice = results_copy(results, advice.data);
    }
}

/* ---- what was not explored ---- */

/* May a leader be asked to resign, by --set resigns or by a message of --tell? */
static bool explores_resigning(const struct explore_config *config) {
    for (int i = 0; i < config->message_count && config->tells > 0; i++) {
        const char *type = json_find(strchr(config->messages[i], '{'), "type");
        if (type != NULL && json_string_is(type, "resign"))
            return true;
    }

    return config->bound[BOUND_RESIGNS] > 0;
}

void check_words_note_gaps(const struct check *check, struct results *results) {
    const struct explore_config *config = &check->request.config;
    const bool has_programs = check_has_programs(check), has_clock = check->program.method.timed;
    const struct {
        bool applies;
        const char *line;
    } gaps[] = {
        { has_programs, "other values of `seed`" },
        { has_programs && !check->program.sets, "messages that overtake each other" },
        { has_programs && !explores_resigning(config),
          "a leader that is asked to resign: give --set resigns=1" },
        { has_clock && config->bound[BOUND_LATE] == 0,
          "every order of late messages: give --set late=1" },
        { has_clock, "paused nodes, clocks that differ, and instants at which no timer is due" },
        { !has_programs && config->bound[BOUND_KILLS] > 0, "a kill in the middle of a step" },
        { check->election.liveness.one_way > 0,
          "that the leader serves every node while a link is cut one way" },
    };

    for (size_t i = 0; i < COUNT_OF(gaps); i++) {
        if (gaps[i].applies)
            results_add_lines(results, &results->notes, gaps[i].line);
    }
}
