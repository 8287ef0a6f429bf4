/* Goal: when a leader resigns another leads within three ring times, N*d each, and all follow it;
 * there are never two leases.  Method: virtual time; rings of 2 to 10 nodes in random order. */
#include "sim.h"
#include "unit/sim_scene.h"

enum { RINGS = 60 };

static struct sim sim;
static struct {
    struct event_sink sink;
    bool two_leases;
    struct state state; /* what events tell */
} watch;

static void look(struct event_sink *self, const struct event *event) {
    int leaders = 0;
    (void)self;
    state_event(&watch.state, event);
    if (event->kind != EVENT_LEASE) return;
    for (uint8_t i = 0; i < sim.ring.config.nodes; i++) leaders += sim_leads(&sim, i);
    if (leaders > 1) watch.two_leases = true;
}

static void start_ring(uint8_t nodes, enum quorum_policy policy, uint64_t seed) {
    struct elect_config config = { .policy = policy };
    const struct timers wish = { .drift_ppm = DRIFT_PPM_DEFAULT };
    struct chooser chance;
    uint8_t order[NODES_MAX];
    chooser_init(&chance, seed);
    for (uint8_t i = 0; i < nodes; i++) {
        const uint32_t at = choose(&chance, i + 1u);
        order[i] = order[at];
        order[at] = i;
    }
    elect_ring(&config, order, nodes);
    config.timers = timers_derive(nodes, policy, &wish);
    watch.sink.put = look;
    watch.two_leases = false;
    state_init(&watch.state, &config);
    sim_init(&sim, &config, seed, false);
    sim_start(&sim, &watch.sink);
}

/* At any moment between two heartbeats. */
static void pass_time(struct chooser *chance, int64_t least_us) {
    const uint32_t more_us = choose(chance, (uint32_t)sim.ring.config.timers.heartbeat_us);
    sim_run(&sim, sim.ring.now_us + least_us + more_us, &watch.sink);
}

static void command(enum command_kind kind, uint8_t node) {
    const struct command command = {
        .kind = kind, .who = set_of(node), .x = NODE_NONE, .y = NODE_NONE
    };
    sim_command(&sim, &command, &watch.sink);
}

/* Whoever follows the events knows of each node when it stands next. */
static void assert_told(void) {
    for (uint8_t i = 0; i < sim.ring.config.nodes; i++) {
        const struct ring_node *node = &sim.ring.node[i];
        if (!node->alive || node->elect.role != ROLE_FOLLOWER) continue;
        const int64_t at_us = elect_stand_deadline(&node->elect, &sim.ring.config);
        assert_int_equal(state_stands_us(&watch.state, i), node_clock_cluster(&node->clock, at_us));
        assert_int_equal(watch.state.node[i].resigned, node->elect.resigned);
    }
}

/* How long until all agree on another. */
static int64_t hand_over(uint8_t *leader) {
    const int64_t from_us = sim.ring.now_us, last_us = from_us + 10 * US_PER_S;
    const uint8_t before = sim_agreed(&sim);
    assert_int_not_equal(before, NODE_NONE);
    command(COMMAND_RESIGN, before);
    assert_int_equal(sim_agreed(&sim), NODE_NONE);
    do {
        assert_told();
    } while (sim_agreed(&sim) == NODE_NONE && sim_step(&sim, last_us, &watch.sink));
    *leader = sim_agreed(&sim);
    assert_int_not_equal(*leader, before);
    return sim.ring.now_us - from_us;
}

static void another_leads_within_three_ring_times(void **state) {
    for (uint64_t seed = 1; seed <= RINGS; seed++) {
        for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
            for (int policy = 0; policy < QUORUM_COUNT; policy++) {
                struct chooser chance;
                uint8_t leader;
                chooser_init(&chance, seed);
                start_ring(nodes, (enum quorum_policy)policy, seed);
                const int64_t three_us = 3 * nodes * sim.ring.config.timers.hop_us;
                pass_time(&chance, US_PER_S);
                assert_in_range(hand_over(&leader), 1, three_us);
                assert_int_equal(leader, 1); /* the next best */
                if (choose(&chance, 2) == 0) pass_time(&chance, 0);
                assert_in_range(hand_over(&leader), 1, three_us);
                assert_int_equal(leader, 0);
                assert_false(watch.two_leases);
            }
        }
    }
}

static void the_dead_hold_nobody_up(void **state) {
    for (uint64_t seed = 1; seed <= RINGS; seed++) {
        for (uint8_t nodes = 3; nodes <= NODES_MAX; nodes++) {
            for (int policy = 0; policy < QUORUM_COUNT; policy++) {
                struct chooser chance;
                uint8_t leader;
                chooser_init(&chance, seed);
                start_ring(nodes, (enum quorum_policy)policy, seed);
                pass_time(&chance, US_PER_S);
                command(COMMAND_KILL, (uint8_t)choose(&chance, nodes));
                pass_time(&chance, 10 * US_PER_S);
                assert_in_range(hand_over(&leader), 1, 3 * nodes * sim.ring.config.timers.hop_us);
                assert_false(watch.two_leases);
            }
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(another_leads_within_three_ring_times),
        cmocka_unit_test(the_dead_hold_nobody_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
