/* The states an exploration begins with: numbered, each digit of the number a choice. */
#include "explore.h"

/* Takes one mixed-radix digit off the index. */
static uint64_t draw(uint64_t *index, uint64_t bound) {
    const uint64_t digit = *index % bound;
    *index /= bound;
    return digit;
}

static uint64_t promise_choices(const struct explore_config *config) {
    return (uint64_t)(config->elect.timers.promise_us / config->unit_us) + 1;
}

/* A FOLLOWER that has never voted, one that is bound to somebody, or ELECTED. */
static uint64_t bound_choices(const struct explore_config *config) {
    return START_TERMS * config->elect.nodes * promise_choices(config);
}
static uint64_t elected_choices(const struct explore_config *config) {
    return START_TERMS * promise_choices(config) * 2;
}
static uint64_t local_choices(const struct explore_config *config) {
    return 2 + 2 * bound_choices(config) + elected_choices(config);
}

uint64_t start_count(const struct explore_config *config) {
    uint64_t count = config->drift ? UINT64_C(1) << config->elect.nodes : 1;
    for (int i = 0; config->any && i < config->elect.nodes; i++) {
        const uint64_t choices = local_choices(config);
        if (count > UINT64_MAX / choices) return UINT64_MAX;
        count *= choices;
    }
    return count;
}

/* The time is 0. */
static void set_local(const struct explore_config *config, uint64_t choice, struct elect *elect) {
    if (choice < 2) {
        if (choice == 1) elect->stood_us = 0;
        return;
    }
    choice -= 2;
    if (choice < 2 * bound_choices(config)) {
        if (draw(&choice, 2) == 1) elect->stood_us = 0;
        elect->stable.term = (uint32_t)draw(&choice, START_TERMS) + 1;
        elect->stable.voted = (uint8_t)draw(&choice, config->elect.nodes);
        elect->promise_us = (int64_t)choice * config->unit_us;
        return;
    }
    choice -= 2 * bound_choices(config);
    const bool gives_up_next = draw(&choice, 2) == 1;
    elect->role = ROLE_ELECTED;
    elect->stable.term = (uint32_t)draw(&choice, START_TERMS) + 1;
    elect->stable.voted = elect->me;
    elect->promise_us = (int64_t)choice * config->unit_us;
    elect->elected_at_us = gives_up_next ? config->unit_us - config->elect.timers.lease_us : 0;
    elect->beat_us = 0;
}

void start_make(const struct explore_config *config, uint64_t index, struct explore_state *out,
                struct move_log *log) {
    REQUIRE(index < start_count(config));
    const uint8_t nodes = config->elect.nodes;
    uint8_t rates = 0;
    if (config->drift) rates = (uint8_t)draw(&index, UINT64_C(1) << nodes);
    explore_boot(out, config, rates, log);
    const int first = log->count - nodes; /* their START events */
    for (uint8_t i = 0; config->any && i < nodes; i++) {
        struct explore_node *node = &out->node[i];
        set_local(config, draw(&index, local_choices(config)), &node->elect);
        describe_start(&log->event[first + i], 0, &node->elect, &node->clock, false);
    }
}
