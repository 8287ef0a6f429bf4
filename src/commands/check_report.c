#include <inttypes.h>

#include "commands/check.h"
#include "commands/report.h"
#include "commands/report.h"

static const char *const bound_names[] = {
#define X(symbol, name, count, help) [BOUND_##symbol] = name,
    BOUNDS(X)
#undef X
};

/* With the full range of terms nothing was meant to be left out. */
static bool is_complete(const struct check_options *options, const struct search_result *r) {
    if (r->limit != LIMIT_NONE || r->beyond_flights > 0) return false;
    return options_has(options->line, "terms") || r->beyond_terms == 0;
}

/* What was left out as unable to matter; returns how many names that are. */
static int reductions(const struct explore_config *config, const char *out[REDUCTION_COUNT]) {
    static const char *const names[] = {
#define X(symbol, name) [REDUCE_##symbol] = name,
        REDUCTIONS(X)
#undef X
    };
    const struct rule_set broken = config->elect.broken;
    const bool absolute = rule_broken(broken, RULE_STABLE_STORAGE) ||
                          rule_broken(broken, RULE_TERM_ORDER) ||
                          rule_broken(broken, RULE_HOME_TERM);
    int count = 0;
    for (unsigned i = 0; i < REDUCTION_COUNT; i++) {
        if (!explore_reduces(config, (enum reduction)i)) continue;
        if (i != REDUCE_TERMS || !absolute) out[count++] = names[i];
    }
    return count;
}

/* What is asked for, but L2 and L3: these are about times in a run. */
static struct unjudged unjudged_of(const struct check_options *options,
                                   const struct search_result *r) {
    struct unjudged unjudged = { { UNJUDGED_NOT } };
    if (r->judged_liveness || (options->config.properties >> PROPERTY_L1 & 1) == 0) return unjudged;
    unjudged.why[PROPERTY_L1] =
        options->config.elect.policy == QUORUM_NONE ? UNJUDGED_QUORUM : UNJUDGED_LIVENESS;
    return unjudged;
}

/* ---- JSON ------------------------------------------------------------------------------- */

static void put_bounds(struct writer *out, const struct explore_config *config) {
    for (int i = 0; i < BOUND_COUNT; i++) writer_put(out, bound_names[i], config->bound[i]);
}

static void put_limits(struct writer *out, const struct check_options *options) {
    const struct explore_config *c = &options->config;
    const char *names[REDUCTION_COUNT];
    const int count = reductions(c, names);
    writer_begin(out, "bounds", '{');
    put_bounds(out, c);
    if (options_has(options->line, "terms")) writer_put(out, "terms", c->terms);
    writer_put(out, "clocks", c->drift ? "drift" : "exact");
    writer_put(out, "start", c->any ? "any" : "boot");
    writer_put(out, "channel", c->channel);
    writer_end(out);
    writer_begin(out, "reduction", '[');
    for (int i = 0; i < count; i++) writer_put(out, NULL, names[i]);
    writer_end(out);
}

/* The smallest times that matter: with drifting clocks a tick has several. */
static void put_units(struct writer *out, const struct explore_config *c) {
    writer_begin(out, "units", '{');
    writer_put(out, "tick", c->tick_us / c->unit_us);
#define X(symbol, field, name, help) writer_put(out, name, c->elect.timers.field / c->unit_us);
    TIMERS(X)
#undef X
    writer_end(out);
}

static void put_shortened(struct writer *out, const struct counterexample *found) {
    writer_begin(out, "shortened", '{');
    writer_put(out, "from_steps", found->steps_found);
    writer_put(out, "nodes", found->options.config.elect.nodes);
    put_bounds(out, &found->options.config);
    writer_end(out);
}

static void report_json(FILE *out, const struct check_options *options,
                        const struct search_result *r, const struct counterexample *found,
                        double seconds) {
    const struct explore_config *c = &options->config;
    const bool recovers = r->judged_liveness && r->recovery_ticks_max >= 0;
    struct writer json = { .out = out, .json = true }, *all = &json;
    writer_begin(all, NULL, '{');
    writer_put(all, "nodes", c->elect.nodes);
    writer_put(all, "quorum", quorum_table[c->elect.policy].name);
    writer_put(all, "states", r->states);
    writer_put(all, "transitions", r->transitions);
    writer_put(all, "depth", r->depth);
    writer_put(all, "complete", is_complete(options, r));
    writer_put(all, "violations", r->violated ? 1 : 0);
    writer_put(all, "property", r->violated ? property_name(r->violation.property) : NULL);
    if (recovers) writer_put(all, "recovery_ticks_max", r->recovery_ticks_max);
    else writer_string(all, "recovery_ticks_max", NULL, NULL);
    if (recovers) writer_put(all, "recovery_ticks_bound", r->bound_ticks);
    writer_put(all, "seconds", seconds);
    put_limits(all, options);
    writer_put(all, "limit", search_limit_name(r->limit));
    writer_put(all, "unsure", r->unsure);
    writer_put(all, "bytes", r->bytes);
    put_units(all, c);
    writer_rules(all, "broken", c->elect.broken);
    const struct unjudged unjudged = unjudged_of(options, r);
    writer_unjudged(all, "not_judged", &unjudged);
    if (found != NULL) writer_put(all, "steps", found->result.path.length);
    if (found != NULL && found->steps_found > 0) put_shortened(all, found);
    writer_put(all, "version", program_version);
    writer_end(all);
}

/* ---- text ------------------------------------------------------------------------------- */

static void text_setup(FILE *out, const struct check_options *options) {
    const struct explore_config *c = &options->config;
    const struct timers *t = &c->elect.timers;
    print(out, "%d nodes, quorum %s, from %s, clocks %s", c->elect.nodes,
          quorum_table[c->elect.policy].name, c->any ? "arbitrary local states" : "the start",
          c->drift ? "a fifth fast or slow" : "exact");
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (c->bound[i] > 0) print(out, ", %s %d", bound_names[i], c->bound[i]);
    }
    if (options_has(options->line, "terms")) print(out, ", terms at most %d apart", c->terms);
    if (c->bound[BOUND_STALLS] > 0) {
        print(out, ", of a stalled node's messages %d are kept, more are lost", c->channel);
    }
    const struct {
        const char *word;
        int64_t us;
    } times[] = { { "d", t->hop_us },   { "TH", t->hop_timeout_us }, { "H", t->heartbeat_us },
                  { "L", t->lease_us }, { "P", t->promise_us },      { "E", t->stand_us },
                  { "R", t->ring_us } };
    fputs("\nticks:", out);
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
        char ticks[24];
        snprintf(ticks, sizeof ticks, "%g", (double)times[i].us / (double)c->tick_us);
        print(out, "%s %s %s", i == 0 ? "" : ",", times[i].word, ticks);
    }
    fputs("\n", out);
    narrator_broken(out, c->elect.broken);
}

static void text_costs(FILE *out, const struct check_options *options,
                       const struct search_result *r, double seconds) {
    print(out,
          "%" PRIu64 " states, %" PRIu64 " transitions, depth %" PRIu32 "; %.2f s, %.2f million "
          "transitions/s, %d job%s, %.0f bytes a state\n",
          r->states, r->transitions, r->depth, seconds,
          seconds > 0 ? (double)r->transitions / seconds / 1e6 : 0, options->search.jobs,
          options->search.jobs == 1 ? "" : "s",
          r->states > 0 ? (double)r->bytes / (double)r->states : 0);
}

static void text_judged(FILE *out, const struct check_options *options,
                        const struct search_result *r) {
    fputs("safety: ", out);
    for (unsigned p = 0; p < PROPERTY_COUNT; p++) {
        const enum property property = (enum property)p;
        if (property == PROPERTY_S7 || property_is_liveness(property)) continue;
        if ((options->config.properties >> p & 1) == 0) continue;
        if (!property_applies(property, &options->config.elect)) continue;
        print(out, "%s ", property_name(property));
    }
    print(out, "hold in every state%s\n", is_complete(options, r) ? "" : " seen");
    if (!r->judged_liveness) return;
    print(out,
          "liveness: wherever there must be a leader, without further faults, to agreement that "
          "lasts; %" PRIu64 " states have none yet\n"
          "          at most %d ticks, L1 allows %d\n",
          r->owed, r->recovery_ticks_max, r->bound_ticks);
    if (r->weakly_owed > 0) {
        print(out,
              "          in %" PRIu64 " of all states a link is cut one way: there somebody must "
              "lead,\n          but a node that the ring skips may stay unserved\n",
              r->weakly_owed);
    }
    if (r->unowed > 0) {
        print(out,
              "          nothing is owed in %" PRIu64 " states: no quorum is up of nodes that "
              "reach each other\n",
              r->unowed);
    }
    if (r->unsure == 0) return;
    print(out,
          "          not judged: %" PRIu64 " states from which a way leads beyond the bounds\n",
          r->unsure);
}

void check_say_chance(FILE *out, uint64_t states) {
    char chance[24];
    snprintf(chance, sizeof chance, "%.1g",
             (double)states * (double)states / 2 / 18446744073709551616.0);
    print(out, "fingerprints of 64 bits: the chance that a state was missed is below %s\n", chance);
}

/* What the bounds do not say.  A step writes its term and vote before its token leaves: killed
 * in between, a node is as if the step was whole, its token (each of them) lost and the node
 * killed then, which --losses explores.  An acknowledgement leaves before the write: killed between
 * these, a node has answered for a token that it never took, and nothing explores that. */
static void text_left_out(FILE *out, const struct check_options *options,
                          const struct search_result *r) {
    const struct explore_config *c = &options->config;
    const char *names[REDUCTION_COUNT];
    const int count = reductions(c, names);
    if (options->search.exact) {
        print(out, "full states were compared: %" PRIu64 " fingerprints met\n", r->collisions);
    } else { /* birthday bound, 2^64 */
        check_say_chance(out, r->states);
    }
    fputs("left out as unable to matter: ", out);
    for (int i = 0; i < count; i++) print(out, "%s%s", i == 0 ? "" : ", ", names[i]);
    fputs("\n", out);
    if (c->bound[BOUND_KILLS] == 0) return;
    print(out, "not explored: a kill inside a step, after its acknowledgement%s\n",
          c->bound[BOUND_LOSSES] == 0 ? " or between storing a vote and passing it on" : "");
}

static void text_verdict(FILE *out, const struct check_options *options,
                         const struct search_result *r) {
    if (is_complete(options, r)) {
        print(out, "complete%s: every behaviour within these bounds was seen%s",
              r->unsure > 0 ? " for safety, NOT for liveness" : "",
              options_has(options->line, "terms") ? "" : ", in terms of any height");
        if (r->beyond_terms > 0) {
            print(out, "; %" PRIu64 " moves would have led terms further apart", r->beyond_terms);
        }
        const struct unjudged unjudged = unjudged_of(options, r);
        writer_unjudged(&(struct writer){ .out = out }, NULL, &unjudged);
        fputs("\n", out);
    } else if (r->limit != LIMIT_NONE) {
        print(out, "NOT complete: stopped by a limit (%s)\n", search_limit_name(r->limit));
    } else {
        print(out,
              "NOT complete: %" PRIu64 " moves led to a term too far ahead, %" PRIu64
              " found no room for a message\n",
              r->beyond_terms, r->beyond_flights);
    }
}

int check_report(FILE *out, const struct check_options *options, const struct search_result *r,
                 const struct counterexample *found, double seconds) {
    if (options_json(options->line)) {
        report_json(out, options, r, found, seconds);
    } else {
        text_setup(out, options);
        text_costs(out, options, r, seconds);
        if (!r->violated) text_judged(out, options, r);
        text_left_out(out, options, r);
        if (!r->violated) text_verdict(out, options, r);
    }
    const struct unjudged unjudged = unjudged_of(options, r);
    const bool wanting = unjudged_any(&unjudged, options_number(options->line, "judge", 0));
    if (r->violated) return EXIT_VIOLATED;
    return is_complete(options, r) && r->unsure == 0 && !wanting ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}
