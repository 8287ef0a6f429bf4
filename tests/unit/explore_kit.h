/* What the tests of explore share: a config in one line, and a random move. */
#ifndef TESTS_UNIT_EXPLORE_KIT_H
#define TESTS_UNIT_EXPLORE_KIT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "explore/election_model.h"

struct kit {
    uint8_t nodes;
    enum quorum_policy policy;
    uint8_t
        bound[BOUND_COUNT]; /* kills, stalls, losses, duplicates, late, partitions, cuts, resigns */
    bool drift, any, liveness;
    bool full; /* no reductions */
    bool slow; /* only for ALL=1 */
    uint8_t hop;
    const char *broken[2]; /* rules */
};
#define RING(count, quorum, ...)                                                                   \
    { .nodes = count, .policy = QUORUM_##quorum, .bound = __VA_ARGS__ }

static inline bool tries_all(void) {
    const char *all = getenv("ALL");
    return all != NULL && all[0] != '\0';
}

static inline struct explore_config kit_config(struct kit kit) {
    struct explore_config config = { .elect = { .nodes = kit.nodes, .policy = kit.policy },
                                     .terms = EXPLORE_TERMS_MAX,
                                     .channel = 2,
                                     .ticks = { .hop = kit.hop },
                                     .drift = kit.drift,
                                     .any = kit.any,
                                     .liveness = kit.liveness,
                                     .reductions = kit.full ? 1 << REDUCE_TERMS : REDUCE_ALL,
                                     .properties = UINT32_MAX };
    memcpy(config.bound, kit.bound, sizeof config.bound);
    for (int i = 0; i < 2 && kit.broken[i] != NULL; i++) {
        config.elect.broken = rule_break(config.elect.broken, rule_by_name(kit.broken[i]));
    }
    (void)explore_configure(&config, EXPLORE_UNIT_US);
    return config;
}

/* Faults are rare, or nothing would ever get done. */
static inline struct move kit_pick(struct chooser *chooser, const struct move *moves, int count) {
    for (int tries = 0; tries < 20; tries++) {
        const struct move move = moves[choose(chooser, (uint32_t)count)];
        if (move.kind < MOVE_FIRST_FAULT || choose(chooser, 12) == 0) return move;
    }
    return moves[0];
}

#endif
