/* Helpers for the model checker's tests: a one-line configuration of a ring and its faults, and
 * random moves. */
#pragma once

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/moves.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"

#include "unit/notation.h"

struct setup {
    uint8_t nodes;
    enum quorum_policy policy;
    const char *faults;         /* "2 kills, 1 late" */
    uint8_t bound[BOUND_COUNT]; /* counts of additional faults */
    bool drift, any, between_ticks, liveness;
    bool full; /* no reductions */
    bool slow; /* only for ALL=1 */
    uint8_t hop;
    const char *broken[2]; /* rules */
};
#define RING(count, quorum, ...)                                                                   \
    { .nodes = count, .policy = QUORUM_##quorum, .faults = __VA_ARGS__ }

static const char *const fault_words[BOUND_COUNT] = {
    [BOUND_KILLS] = "kill",  [BOUND_PAUSES] = "pause",
    [BOUND_LOSSES] = "loss", [BOUND_DUPLICATES] = "duplicate",
    [BOUND_LATE] = "late",   [BOUND_PARTITIONS] = "partition",
    [BOUND_CUTS] = "cut",    [BOUND_RESIGNS] = "resign",
};

static inline struct explore_config config_for(struct setup setup) {
    struct explore_config config = { .cluster = { .node_count = setup.nodes,
                                                  .policy = setup.policy },
                                     .max_term_spread = EXPLORE_TERMS_MAX,
                                     .queue_capacity = 2,
                                     .ticks = { .hop = setup.hop },
                                     .has_drift = setup.drift,
                                     .has_arbitrary_start = setup.any,
                                     .faults_only_between_ticks = setup.between_ticks,
                                     .checks_liveness = setup.liveness,
                                     .reductions = setup.full ? 1 << REDUCE_TERMS : REDUCE_ALL,
                                     .properties = UINT32_MAX };
    memcpy(config.bound, setup.bound, sizeof config.bound);
    for (char *line = text_temp("%s", setup.faults != NULL ? setup.faults : ""); *line != '\0';) {
        const uint8_t count = (uint8_t)next_number(&line);
        const char *word = next_word(&line);
        int kind = 0;
        while (!text_starts_with(word, fault_words[kind]))
            REQUIRE(++kind < BOUND_COUNT);
        config.bound[kind] = count;
    }
    for (int i = 0; i < 2 && setup.broken[i] != NULL; i++) {
        config.cluster.broken_rules =
            rule_set_with(config.cluster.broken_rules, rule_by_name(setup.broken[i]));
    }
    (void)explore_configure(&config, EXPLORE_UNIT_US);
    return config;
}

/* Picks a random move.  Faults are rare, so that the election makes progress. */
static inline struct move pick_move(struct rng *rng, const struct move *moves, int count) {
    for (int tries = 0; tries < 20; tries++) {
        const struct move move = moves[rng_below(rng, (uint32_t)count)];
        if (move.kind < MOVE_FIRST_FAULT || rng_below(rng, 12) == 0)
            return move;
    }
    return moves[0];
}
