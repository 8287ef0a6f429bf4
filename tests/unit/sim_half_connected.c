/* Goal: L1 in half-connected rings: as long as a quorum is connected both ways one node
 * leads within the bound and leads on, whatever else is cut.
 * Method: random rings of three to ten nodes in virtual time, cut at a random moment up to
 * three times a node.  Looked at are the nodes themselves, not what they tell. */
#include "unit/sim_scene.h"

enum { RINGS = 400 };

static struct sim sim;

static void draw_config(struct chooser *chance, enum quorum_policy policy,
                        struct elect_config *out) {
    uint8_t order[NODES_MAX];
    const struct timers wanted = { .drift_ppm = DRIFT_PPM_DEFAULT };
    const uint8_t nodes = (uint8_t)(3 + choose(chance, NODES_MAX - 2));
    for (uint8_t i = 0; i < nodes; i++) { /* inside out */
        const uint8_t j = (uint8_t)choose(chance, i + 1u);
        order[i] = order[j];
        order[j] = i;
    }
    memset(out, 0, sizeof *out);
    out->policy = policy;
    elect_ring(out, order, nodes);
    out->timers = timers_derive(nodes, policy, &wanted);
}

/* One-way cuts that leave a connected quorum, wherever it is. */
static void cut_links(struct chooser *chance) {
    const uint8_t nodes = sim.ring.config.nodes;
    struct node_set *blocked = sim.ring.cuts.blocked;
    for (uint32_t left = 1 + choose(chance, 3u * nodes); left > 0; left--) {
        struct command cut = { .kind = COMMAND_CUT, .one_way = true };
        cut.x = (uint8_t)choose(chance, nodes);
        cut.y = (uint8_t)((cut.x + 1 + choose(chance, nodes - 1u)) % nodes);
        struct node_set wanted[NODES_MAX];
        memcpy(wanted, blocked, sizeof wanted);
        wanted[cut.x] = set_with(wanted[cut.x], cut.y);
        const struct node_set all = set_all(nodes);
        if (!quorum_is_connected(QUORUM_MAJORITY, nodes, all, all, wanted)) continue;
        sim_command(&sim, &cut, NULL);
    }
}

static void command(struct command wanted) {
    sim_command(&sim, &wanted, NULL);
}

/* Slow links make nodes patient.  What is still under way when they are fast again is lost. */
static void slow_down_for(int64_t while_us) {
    const int64_t delay_us = sim.ring.config.timers.heartbeat_us;
    const struct node_set all = set_all(sim.ring.config.nodes);
    const uint8_t any = NODE_NONE;
    command((struct command){ .kind = COMMAND_DELAY, .x = any, .y = any, .delay_us = delay_us });
    sim_run(&sim, sim.ring.now_us + while_us, NULL);
    command((struct command){ .kind = COMMAND_DELAY, .x = any, .y = any });
    command((struct command){ .kind = COMMAND_ISOLATE, .who = all, .x = any, .y = any });
    command((struct command){ .kind = COMMAND_HEAL, .x = any, .y = any });
}

static uint8_t leader(void) {
    for (uint8_t node = 0; node < sim.ring.config.nodes; node++) {
        if (sim_leads(&sim, node)) return node;
    }
    return NODE_NONE;
}

/* When the leader that there is three bounds later began to lead, from now on;
 * TIME_NEVER when there is none. */
static int64_t time_to_lead(int64_t bound_us) {
    const int64_t from_us = sim.ring.now_us;
    uint8_t last = leader();
    int64_t since_us = from_us;
    while (sim_step(&sim, from_us + 3 * bound_us, NULL)) {
        if (leader() == last) continue;
        last = leader();
        since_us = sim.ring.now_us;
    }
    return last == NODE_NONE ? TIME_NEVER : since_us - from_us;
}

static void a_connected_quorum_has_a_steady_leader(enum quorum_policy policy, bool slow_before) {
    struct chooser chance;
    struct elect_config config;
    int64_t slowest = 0;
    for (int ring = 0; ring < RINGS; ring++) {
        chooser_init(&chance, (uint64_t)ring);
        draw_config(&chance, policy, &config);
        const struct timers *t = &config.timers;
        const int64_t bound_us = timers_recovery_us(t);
        sim_init(&sim, &config, (uint64_t)ring, false);
        sim_start(&sim, NULL);
        /* During the first election, or under a leader. */
        const int64_t scale_us = choose(&chance, 2) == 0 ? t->ring_us : 3 * t->lease_us;
        sim_run(&sim, scale_us * choose(&chance, 1000) / 1000, NULL);
        if (slow_before) slow_down_for(choose(&chance, 20) * t->lease_us / 4);
        cut_links(&chance);
        const int64_t took_us = time_to_lead(bound_us);
        if (took_us > bound_us) fail_msg("ring %d, quorum %s", ring, quorum_table[policy].name);
        if (took_us * 100 / bound_us > slowest) slowest = took_us * 100 / bound_us;
    }
    print_message("# quorum %s: the slowest took %d %% of the bound\n", quorum_table[policy].name,
                  (int)slowest);
}

static void with_majority_a_connected_quorum_has_a_steady_leader(void **state) {
    a_connected_quorum_has_a_steady_leader(QUORUM_MAJORITY, false);
}

static void with_active_a_connected_quorum_has_a_steady_leader(void **state) {
    a_connected_quorum_has_a_steady_leader(QUORUM_ACTIVE, false);
}

static void patience_with_slow_links_does_not_keep_anybody_from_standing(void **state) {
    a_connected_quorum_has_a_steady_leader(QUORUM_MAJORITY, true);
    a_connected_quorum_has_a_steady_leader(QUORUM_ACTIVE, true);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(with_majority_a_connected_quorum_has_a_steady_leader),
        cmocka_unit_test(with_active_a_connected_quorum_has_a_steady_leader),
        cmocka_unit_test(patience_with_slow_links_does_not_keep_anybody_from_standing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
