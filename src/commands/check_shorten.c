/* A shorter counterexample than the one that was found.
 *
 * The search finds the nearest violation that its bounds allow; what it need not have used, it
 * does not leave out, and a path that shows a livelock is nowhere near the shortest.  So the search
 * is made again with each bound as low as it goes, then with fewer nodes; what takes more
 * steps than before is not taken. */
#include <stdlib.h>

#include "commands/check.h"

/* A search that took longer is not made again; one that takes longer is given up. */
enum { STATES_AGAIN_MAX = 1000000, RACE_TERMS = 2 };

/* Replaces *shortest when the same property fails with these options, too, in no more steps. */
static bool attempt(struct counterexample *shortest, const struct check_options *options) {
    static struct counterexample again;
    const struct elect_config *elect = &options->config.elect;
    struct err_info info;
    again.options = *options;
    if (options->search.interrupted != NULL && options->search.interrupted()) return true;
    if (!explore_config_timers(&again.options.config, elect->nodes, elect->policy, &options->ticks,
                               EXPLORE_UNIT_US) ||
        search_run(&again.options.config, &options->search, &again.result, &info) != ERR_NONE ||
        !again.result.violated ||
        again.result.violation.property != shortest->result.violation.property ||
        again.result.path.length > shortest->result.path.length) {
        return false;
    }
    *shortest = again;
    return true;
}

/* As low as it takes, from `least` on; *value is a member of *options. */
static void lower(struct counterexample *shortest, struct check_options *options, uint8_t *value,
                  uint8_t least) {
    *options = shortest->options;
    const uint8_t most = *value;
    for (*value = least; *value < most; ++*value) {
        if (attempt(shortest, options)) return;
    }
}

/* ---- a race of terms -------------------------------------------------------------------- */

struct race_watch {
    struct path_sink sink;
    uint8_t nodes;
    uint32_t calm_term; /* the highest after the last fault */
    int cut;            /* the first step by which terms have risen without one; 0: none yet */
};

static void watch_race(struct path_sink *sink, const struct path_step *step) {
    struct race_watch *self = (struct race_watch *)sink; /* its first member */
    uint32_t highest = 0;
    for (uint8_t i = 0; i < self->nodes; i++) {
        const uint32_t term = step->after->node[i].elect.stable.term;
        if (term > highest) highest = term;
    }
    if (step->number == 0 || move_is_fault(step->move)) {
        self->calm_term = highest;
    } else if (self->cut == 0 && highest >= self->calm_term + RACE_TERMS) {
        self->cut = step->number;
    }
}

/* The search followed it as far as terms go; how it goes is plain after some rounds. */
static void cut_race(struct counterexample *found) {
    const struct explore_config *config = &found->options.config;
    struct race_watch watch = { .sink = { watch_race }, .nodes = config->elect.nodes };
    struct path_replay *retelling = malloc(sizeof *retelling); /* large */
    if (retelling == NULL) return;
    replay_path(retelling, config, &found->result.path, &watch.sink);
    free(retelling);
    if (watch.cut > 0) found->result.path.length = watch.cut;
}

/* ---- the whole ---------------------------------------------------------------------------- */

void check_shorten(const struct check_options *options, const struct search_result *result,
                   struct counterexample *out) {
    static struct check_options less;
    const enum property property = result->violation.property;
    *out = (struct counterexample){ .options = *options, .result = *result };
    if (options_has(options->line, "no-shorten")) return;
    if (result->states <= STATES_AGAIN_MAX) {
        out->options.config.properties = UINT32_C(1) << property;
        out->options.search.liveness = property_is_liveness(property);
        out->options.search.states_max = STATES_AGAIN_MAX;
        out->options.search.jobs = 1; /* the same path every time */
        for (int i = 0; i < BOUND_COUNT; i++) lower(out, &less, &less.config.bound[i], 0);
        lower(out, &less, &less.config.elect.nodes, NODES_MIN);
    }
    if (out->result.race) cut_race(out);
    if (out->result.path.length != result->path.length) out->steps_found = result->path.length;
}
