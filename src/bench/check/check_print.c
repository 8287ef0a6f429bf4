/* The result of a check, as text or as JSON: the bounds, the size of the search, what holds, and
 * the caveats. */
#include "bench/check/check_print.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "bench/check/check.h"
#include "bench/check/program_check.h"
#include "bench/explore/config.h"
#include "bench/explore/search.h"
#include "bench/explore/search_election.h"
#include "core/base/json.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/judge/unjudged.h"
#include "core/trace/property.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"
#include "runtime/session/subject_builtin.h"

enum { MANY_ANSWERS = 20000 }; /* a Raft of five nodes has fewer */

/* Names the limit that has stopped the search.  An interrupt without a signal is the time limit. */
static const char *limit_name(const struct check *self) {
    /* In the order of enum search_limit. */
    static const char *const names[] = { "none", "states", "memory", "interrupted" };
    const bool timed = self->stats.limit == LIMIT_INTERRUPT && signals_pending() == 0;
    return timed ? "time" : names[self->stats.limit];
}

/* Does this bound on faults apply to programs?  The others are only for the built-in election. */
static bool is_program_bound(int bound) {
    return bound == BOUND_KILLS || bound == BOUND_LOSSES || bound == BOUND_DUPLICATES ||
           bound == BOUND_RESIGNS;
}

/* Writes the members of the JSON result that only the built-in election has: its timers in the
 * model's units, the rules broken on purpose, and what shrinking made of the counterexample. */
static void json_of_election(const struct check *self, struct writer *out) {
    const struct explore_config *config = &self->config;
    const struct explore_path *path = &self->election.path;
    writer_put(out, "unsure", self->election.liveness.unsure);
    writer_put(out, "bytes", self->stats.bytes);
    writer_begin(out, "units", '{');
    writer_put(out, "tick", config->tick_us / config->unit_us);
/* TIMERS() applies X to each timer.  A unit is the smallest time that matters to the model. */
#define X(symbol, field, name, help)                                                               \
    writer_put(out, name, config->elect.timers.field / config->unit_us);
    TIMERS(X)
#undef X
    writer_end(out);

    writer_rules(out, "broken", config->elect.broken);
    writer_unjudged(out, "not_checked", &self->unjudged);
    if (self->fails)
        writer_put(out, "steps", path->length);

    if (path->length == self->steps_found)
        return;
    writer_begin(out, "shrunk", '{');

    writer_put(out, "from_steps", self->steps_found);
    writer_put(out, "nodes", path->config.elect.nodes);
    for (int i = 0; i < BOUND_COUNT; i++)
        writer_put(out, bound_names[i], path->config.bound[i]);
    writer_end(out);
}

/* Writes the members of the JSON result that only programs have: the counts of their search, and
 * the gap in their `memory` or the violation. */
static void json_of_programs(const struct check *self, struct writer *out) {
    const struct program_check *check = &self->program;
    const struct memory_gap *gap = &check->gap;
    writer_put(out, "bytes", self->stats.bytes);
    writer_put(out, "answers", check->answers);
    writer_put(out, "beyond_terms", self->stats.beyond_terms);
    writer_put(out, "full", self->stats.overflows);
    writer_put(out, "led", check->led);
    if (check->method.timed)
        writer_put(out, "random_runs", check->runs);

    if (check->forgets) {
        writer_put(out, "detail", "`memory` leaves out something that changes an answer");
        writer_put(out, "node", node_name(gap->node));
        writer_put(out, "memory", gap->memory);
        writer_put(out, "told", gap->input);
        writer_begin(out, "answers", '[');
        for (int i = 0; i < 2; i++)
            writer_put(out, NULL, gap->answer[i]);

        writer_end(out);
        if (gap->missing[0] != '\0')
            writer_put(out, "missing", gap->missing);
    } else if (self->broken != PROPERTY_COUNT) {
        writer_put(out, "detail", self->detail);
        writer_put(out, "steps", check->steps - check->waits);
    }

    writer_unjudged(out, "not_checked", &self->unjudged);
}

/* Writes the whole result as one JSON object. */
static void report_json(const struct check *self, struct writer *out) {
    const struct explore_config *config = &self->config;
    const struct explore_liveness *liveness = &self->election.liveness;
    const bool programs = self->request.programs;
    writer_begin(out, NULL, '{');
    writer_put(out, "nodes", config->elect.nodes);
    if (programs)
        writer_put(out, "program", self->program.header.programs.command);
    else
        writer_put(out, "quorum", quorum_table[config->elect.policy].name);

    writer_put(out, "states", self->stats.states);
    writer_put(out, "transitions", self->stats.transitions);
    writer_put(out, "depth", self->stats.depth);
    writer_put(out, "complete", self->complete);
    writer_put(out, "violations", self->fails ? 1 : 0);
    writer_put(out, "property",
               self->broken != PROPERTY_COUNT ? property_name(self->broken) : NULL);

    /* The longest wait for a leader, and what L1 allows.  Only the built-in election has these
     * figures; the first is null if its liveness was not judged. */
    if (liveness->judged) {
        writer_put(out, "recovery_ticks_max", liveness->ticks_max);
        writer_put(out, "recovery_ticks_bound", liveness->bound_ticks);
    } else if (!programs) {
        writer_literal(out, "recovery_ticks_max", "null", NULL);
    }

    writer_put(out, "seconds", self->seconds);

    writer_begin(out, "bounds", '{');
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (!programs || is_program_bound(i))
            writer_put(out, bound_names[i], config->bound[i]);
    }

    if (config->message_count > 0)
        writer_put(out, "tells", config->tells);
    if (self->program.method.timed) {
        writer_put(out, "late", config->bound[BOUND_LATE]);
        writer_put(out, "for_us", config->until_ms * US_PER_MS);
    }

    /* --terms is the highest term for programs, which always have one, and for the built-in
     * election how far the nodes' terms may be apart. */
    if (programs || self->request.bounds_terms)
        writer_put(out, "terms", programs ? config->highest_term : config->term_spread);
    if (!programs)
        writer_put(out, "clocks", config->drift ? "drift" : "exact");
    if (!programs)
        writer_put(out, "start", config->any ? "any" : "boot");
    if (config->between_ticks)
        writer_put(out, "between_ticks", config->between_ticks);

    writer_put(out, "channel", config->channel);
    writer_end(out);
    writer_begin(out, "reduction", '[');

    /* The two reductions after the loop are those of programs. */
    for (int i = 0; i < REDUCTION_COUNT && !programs; i++) {
        if ((config->reductions >> i & 1) != 0)
            writer_put(out, NULL, reduction_names[i]);
    }

    if (self->program.symmetric)
        writer_put(out, NULL, "names");
    if (self->program.sets)
        writer_put(out, NULL, "message sets");
    writer_end(out);
    writer_put(out, "limit", limit_name(self));

    if (programs)
        json_of_programs(self, out);
    else
        json_of_election(self, out);
    /* A random walk found the violation, so there may be a shorter path to it. */
    if (self->walked)
        writer_put(out, "random_walk", self->walked);

    writer_put(out, "version", program_version);
    writer_end(out);
}

/* Prints what was checked: the nodes, the bounds on faults, and for the built-in election its
 * timers in ticks. */
static void print_setup(const struct check *self, FILE *out) {
    const struct explore_config *config = &self->config;
    print(out, "%d nodes, ", config->elect.nodes);
    if (self->request.programs) {
        print(out, "each `%s`", self->program.header.programs.command);
    } else {
        print(out, "quorum %s, from %s, clocks %s", quorum_table[config->elect.policy].name,
              config->any ? "arbitrary local states" : "the start",
              config->drift ? "20% fast or slow" : "exact");
    }

    for (int i = 0; i < BOUND_COUNT; i++) {
        /* For programs, kills, losses and duplicates are named even if none is allowed. */
        const bool always = self->request.programs && is_program_bound(i) && i != BOUND_RESIGNS;
        const bool applies = !self->request.programs || is_program_bound(i);
        if ((config->bound[i] > 0 && applies) || always)
            print(out, ", %s %d", bound_names[i], config->bound[i]);
    }

    if (config->message_count > 0)
        print(out, ", tells %d", config->tells);
    if (self->program.method.timed)
        print(out, ", late %d, with a clock", config->bound[BOUND_LATE]);
    /* A search that is stopped early has not derived its length yet. */
    if (self->program.method.timed && config->until_ms > 0)
        print(out, " for %s", short_time(config->until_ms * US_PER_MS).data);

    if (self->request.programs) {
        if (self->program.has_terms)
            print(out, ", terms to %d", config->highest_term);
        print(out, "\na link holds %d message%s, and none twice in a row; more are lost\n",
              config->channel, plural(config->channel));
        return;
    }

    if (self->request.bounds_terms)
        print(out, ", terms at most %d apart", config->term_spread);
    if (config->bound[BOUND_PAUSES] > 0)
        print(out, ", of a paused node's messages %d are kept, more are lost", config->channel);
    const struct timers *timers = &config->elect.timers;
    const double tick = (double)config->tick_us;
    print(out,
          "\nticks: hop %g, hop-timeout %g, heartbeat %g, lease %g, vote-timeout %g, "
          "pre-vote-interval %g, round %g\n",
          timers->hop_us / tick, timers->hop_timeout_us / tick, timers->heartbeat_us / tick,
          timers->lease_us / tick, timers->vote_timeout_us / tick,
          timers->pre_vote_interval_us / tick, timers->ring_us / tick);
    print_broken_rules(out, config->elect.broken);
}

/* Adds a property with its title to a list, as "S2 (single leader)". */
static void add_property(struct text *list, enum property property) {
    text_addf(list, "%s%s (%s)", list->length > 0 ? ", " : "", property_name(property),
              property_info(property)->title);
}

/* Prints the properties that were judged and hold, and for liveness the states that are exempt. */
static void print_what_holds(const struct check *self, struct writer *writer) {
    FILE *out = writer->out;
    const struct explore_liveness *liveness = &self->election.liveness;
    struct text names = text_local(400);

    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        const bool judged =
            self->request.programs
                ? (PROGRAM_CHECK_PROPERTIES >> property & 1) != 0
                : (property_info(property)->traits & FOR_CHECK) != 0 &&
                      property_applies(property, &subject_builtin, self->config.elect.policy);
        /* Liveness has its own lines below. */
        if (!judged || property_is_liveness(property) || !check_is_asked(self, property))
            continue;
        if (self->unjudged.why[property] == UNJUDGED_NOT)
            add_property(&names, property);
    }

    /* N1 includes that `memory` is complete, and an interrupt cuts the test of that short. */
    if (self->request.programs && self->stats.limit != LIMIT_INTERRUPT)
        add_property(&names, PROPERTY_N1);
    if (names.length > 0)
        print(out, "safety: no state%s violates %s\n", self->complete ? "" : " seen", names.data);

    /* This is L1 for programs; `liveness` is only filled in for the built-in election. */
    if (self->program.led && check_is_asked(self, PROPERTY_L1) &&
        self->unjudged.why[PROPERTY_L1] == UNJUDGED_NOT) {
        print(out,
              "L1 (recovery): a leader can be elected from every state%s, once the faults stop\n",
              self->complete ? "" : " seen");
    }

    if (!liveness->judged)
        return;

    print(
        out,
        "liveness: without further faults, a leader is elected and stays wherever one is required; "
        "%" PRIu64 " states have none yet\n"
        "          at most %d ticks; L1 (recovery) allows %d\n",
        liveness->leaderless, liveness->ticks_max, liveness->bound_ticks);
    if (liveness->one_way > 0)
        writer_show(writer, NULL, liveness->one_way,
                    "          in %s of all states a link is cut one way: there a node must lead,\n"
                    "          but a node that the ring skips may stay unserved\n");
    if (liveness->no_quorum > 0)
        writer_show(
            writer, NULL, liveness->no_quorum,
            "          no leader is required in %s states: no quorum is up and connected\n");
    if (liveness->unsure > 0)
        writer_show(writer, NULL, liveness->unsure,
                    "          not checked: %s states from which a path leads beyond the bounds\n");
}

/* May a leader be asked to resign, by --resigns or by a message of --tell? */
static bool explores_resigning(const struct explore_config *config) {
    for (int i = 0; i < config->message_count && config->tells > 0; i++) {
        const char *type = json_find(strchr(config->messages[i], '{'), "type");
        if (type != NULL && json_string_is(type, "resign"))
            return true;
    }

    return config->bound[BOUND_RESIGNS] > 0;
}

/* Prints what a search with a clock leaves out. */
static void print_clock_caveats(const struct check *self, FILE *out) {
    print(out,
          "              %slate messages (--late), times after %s (--for) or at which no timer is "
          "due,\n"
          "              paused nodes, clocks that differ\n",
          self->config.bound[BOUND_LATE] > 0 ? "more " : "",
          short_time(self->config.until_ms * US_PER_MS).data);
}

/* Prints what the random runs with a clock add to the search. */
static void print_random_runs(const struct check *self, FILE *out) {
    if (self->program.runs > 0)
        print(out, "no violation in %" PRIu32 " random run%s%s\n", self->program.runs,
              plural(self->program.runs),
              self->config.bounds_late ? "" : " in which any messages may be late");
}

/* Prints what the bounds do not say: the risk that two fingerprints collide, the reductions that
 * were used, and the behaviour that the model leaves out. */
static void print_caveats(const struct check *self, FILE *out) {
    const struct explore_config *config = &self->config;
    const double states = (double)self->stats.states + 1; /* the birthday bound: n^2 / 2 / 2^64 */
    if (self->stats.states > 0)
        print(
            out,
            "states are compared by 64-bit hashes; the chance that one was missed is below %.1g\n",
            states * states / 0x1p65);
    if (self->request.programs) {
        const bool symmetric = self->program.symmetric, sets = self->program.sets;
        /* Without message sets, links keep their order, and duplicate only within the bound. */
        const char *twice = config->bound[BOUND_DUPLICATES] == 0 ? "delivered twice or " : "";
        if (symmetric)
            fputs("reductions: symmetry (the nodes are interchangeable)\n", out);
        if (sets)
            fputs(symmetric ? "            " : "reductions: ", out);
        if (sets)
            fputs("message sets (with any loss, duplication and order, on links of any size)\n",
                  out);

        print(out, "not explored: %s", sets ? "" : text_temp("messages %sovertaken, ", twice));
        print(out, "randomness (%s)%s",
              self->program.method.seeded || self->program.method.after_runs
                  ? "`seed` has fixed values"
                  : "`seed` is always 0",
              config->whole_answers ? ", a crash in the middle of an answer" : "");
        if (self->program.has_terms)
            print(out, ", terms above %d (%" PRIu64 " moves led there)", config->highest_term,
                  self->stats.beyond_terms);

        fputs("\n", out);
        if (self->program.method.timed && config->until_ms > 0)
            print_clock_caveats(self, out);
        if (!explores_resigning(config))
            fputs("not explored: a leader that is asked to resign (give --resigns 1)\n", out);
        if (self->program.method.timed)
            print_random_runs(self, out);
        return;
    }

    fputs("reductions: ", out);
    for (int i = 0, listed = 0; i < REDUCTION_COUNT; i++) {
        if ((config->reductions >> i & 1) == 0)
            continue;
        print(out, "%s%s", listed++ > 0 ? ", " : "", reduction_names[i]);
    }

    fputs("\n", out);
    if (config->between_ticks)
        fputs("not explored: nodes and links that fail or recover in the middle of a tick\n", out);

    /* A step stores its vote before its message leaves.  A kill in between is like a whole step
     * whose messages are lost, which --losses explores.  But the acknowledgement leaves before
     * the vote is stored: killed there, a node has answered for a message that it never took. */
    if (config->bound[BOUND_KILLS] == 0)
        return;

    print(out, "not explored: a kill inside a step, after its acknowledgement%s\n",
          config->bound[BOUND_LOSSES] == 0 ? " or between storing a vote and passing it on" : "");
}

/* Prints the last line of a check that found no violation: whether the search was complete, and
 * what to try if it was not, or if no program ever leads. */
static void print_verdict(const struct check *self, struct writer *writer) {
    const struct search_stats *stats = &self->stats;
    FILE *out = writer->out;
    if (stats->limit != LIMIT_NONE) {
        /* The advice is about the limits on states and memory, not about time or a signal. */
        const bool advise = self->request.programs && stats->limit != LIMIT_INTERRUPT;
        print(out, "NOT complete: stopped by a limit (%s)", limit_name(self));
        if (self->request.programs && stats->depth == 0)
            fputs(" before the exhaustive search had finished its first step", out);
        else
            print(out, "; every path of up to %" PRIu32 " step%s was seen", stats->depth,
                  plural(stats->depth));
        if (advise)
            print(out, "; fewer nodes, --kills 0 or %s have fewer states",
                  self->program.method.timed ? "a shorter --for" : "--channel 1");
        /* Add "; not judged: ..." with the reasons, if there is any such property. */
        if (self->request.programs || self->config.liveness)
            writer_unjudged(writer, NULL, &self->unjudged);

        if (advise && self->program.answers > MANY_ANSWERS && !self->program.method.timed) {
            fputs("\nnodes had very many different memories: leave clocks and counters out of "
                  "`memory`",
                  out);
        }
    } else if (!self->complete) {
        /* The search ran to its end, but had to leave out some moves. */
        print(out,
              "NOT complete: %" PRIu64 " moves led to a term too far ahead, %" PRIu64
              " overflowed a message queue",
              stats->beyond_terms, stats->overflows);
    } else if (self->fails) {
        /* No property is broken, so the failure is that no program ever leads. */
        print(out, "FAILED: %s", self->detail);
    } else if (self->request.programs) {
        const int late = self->config.bound[BOUND_LATE];
        fputs("complete", out);
        if (self->program.method.timed && late == 0)
            fputs(" for punctual messages, NOT for late ones (--late)", out);
        else if (self->program.method.timed)
            print(out, " for %d late message%s, NOT for more (--late)", late, plural(late));

        fputs(": the model checker explored every order of messages and timeouts within these "
              "bounds",
              out);
        writer_unjudged(writer, NULL, &self->unjudged);
    } else {
        print(out, "complete%s: the model checker explored every state within these bounds%s",
              self->election.liveness.unsure > 0 ? " for safety, NOT for liveness" : "",
              self->request.bounds_terms ? "" : ", in terms of any height");

        if (stats->beyond_terms > 0) {
            print(out, "; %" PRIu64 " moves would have led terms further apart",
                  stats->beyond_terms);
        }

        writer_unjudged(writer, NULL, &self->unjudged);
    }

    fputs("\n", out);
}

/* Prints why a check of programs has no verdict, and what to try instead. */
static void print_doubt(const struct check *self, FILE *out) {
    const enum unjudged_reason why = self->program.doubt;
    print(out, "not checked: %s%s", why == UNJUDGED_STILL ? "no node has led, but " : "",
          self->detail);
    if (why == UNJUDGED_BOUNDS)
        print(out, "; raise %s--terms or --channel, or use `sweep`\n",
              self->program.method.timed ? "--for, " : "");
    else if (why == UNJUDGED_UNREPEATABLE)
        fputs("; such a program needs `run --engine threads`\n", out);
    else
        fputs("; use `sweep`\n", out);
}

/* Prints the size and speed of the search, or how many random runs there were instead. */
static void print_effort(const struct check *self, FILE *out) {
    const struct search_stats *stats = &self->stats;
    const uint32_t runs = self->program.runs;
    if (runs > 0 && stats->states == 0) {
        print(out, "%" PRIu32 " random run%s; %.2f s\n", runs, plural(runs), self->seconds);
        return;
    }

    print(out,
          "%" PRIu64 " states, %" PRIu64 " transitions, depth %" PRIu32 "; %.2f s, %.2f million "
          "transitions/s, %d job%s, %.0f bytes a state\n",
          stats->states, stats->transitions, stats->depth, self->seconds,
          self->seconds > 0 ? (double)stats->transitions / self->seconds / 1e6 : 0,
          self->request.limits.jobs, plural(self->request.limits.jobs),
          stats->states > 0 ? (double)stats->bytes / (double)stats->states : 0);
}

/* Prints the result as text.  A counterexample has been printed before, by check_run(). */
static void report_text(const struct check *self, struct writer *writer) {
    const struct memory_gap *gap = &self->program.gap;
    FILE *out = writer->out;
    print_setup(self, out);
    if (self->request.programs)
        print(out, "%" PRIu32 " answers; ", self->program.answers);

    print_effort(self, out);
    if (self->program.forgets) {
        print(
            out,
            "FAILED: %s\n  with the memory   %s\n  it answers        %s\n  but originally    %s\n",
            self->detail, gap->memory, gap->answer[0], gap->answer[1]);
        if (gap->missing[0] != '\0')
            print(out, "  the memory seems to lack what it learned from %s\n", gap->missing);
        else
            fputs("  it depends on what its process did before, on its own clock, or on unseeded "
                  "random numbers\n",
                  out);
    } else if (self->program.doubt != UNJUDGED_NOT) {
        print_doubt(self, out);
    } else if (self->broken == PROPERTY_COUNT) {
        print_what_holds(self, writer);
        print_caveats(self, out);
        print_verdict(self, writer);
    } else if (!self->request.programs) {
        /* A counterexample of the built-in election; one of programs needs no more words. */
        print_caveats(self, out);
    }
}

void check_print(const struct check *self, struct writer *out) {
    if (out->json)
        report_json(self, out);
    else
        report_text(self, out);
}
