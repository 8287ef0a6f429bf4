/* Goal: no storms: a common start costs one ELECTION token a node, and slow links do not
 * multiply messages; the textbook's ring (policy `none`) keeps the textbook's numbers.
 * Method: ten nodes in virtual time, messages counted as they are sent. */
#include "unit/sim_scene.h"

struct counter {
    struct event_sink sink;
    uint64_t sent[MESSAGE_COUNT];
};

static struct sim sim;
static struct counter counter;

static void count(struct event_sink *sink, const struct event *event) {
    struct counter *self = (struct counter *)sink;
    if (event->kind == EVENT_SEND) self->sent[event->message]++;
}

static void start(uint8_t nodes, enum quorum_policy policy, int64_t hop_us, bool reversed) {
    const struct timers wanted = { .hop_us = hop_us, .drift_ppm = DRIFT_PPM_DEFAULT };
    struct elect_config config = scene_config(nodes, policy);
    uint8_t order[NODES_MAX];
    for (uint8_t i = 0; i < nodes; i++) order[i] = reversed ? (uint8_t)(nodes - 1 - i) : i;
    elect_ring(&config, order, nodes);
    config.timers = timers_derive(nodes, policy, &wanted);
    memset(&counter, 0, sizeof counter);
    counter.sink.put = count;
    sim_init(&sim, &config, 1, false);
    sim_start(&sim, &counter.sink);
}

static uint64_t elections_at_start(uint8_t nodes, enum quorum_policy policy, int64_t hop_us,
                                   bool reversed) {
    start(nodes, policy, hop_us, reversed);
    sim_run(&sim, 2 * sim.ring.config.timers.ring_us, &counter.sink);
    assert_int_equal(sim_agreed(&sim), 0);
    return counter.sent[MESSAGE_ELECTION];
}

static void a_common_start_costs_one_election_token_round_the_ring(void **state) {
    for (int policy = QUORUM_ACTIVE; policy <= QUORUM_MAJORITY; policy++) {
        assert_int_equal(elections_at_start(10, (enum quorum_policy)policy, US_PER_MS, false), 10);
    }
}

/* Chang and Roberts, CACM 22(5), 1979: at worst n(n+1)/2 and at best 2n-1, by how the ids
 * lie along the ring.  Hops are so slow that all stand before they hear of each other. */
static void the_textbooks_ring_sends_what_the_textbook_says(void **state) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        const uint64_t n = nodes;
        const int64_t hop_us = 20 * US_PER_MS;
        assert_int_equal(elections_at_start(nodes, QUORUM_NONE, hop_us, false), n * (n + 1) / 2);
        assert_int_equal(elections_at_start(nodes, QUORUM_NONE, hop_us, true), 2 * n - 1);
    }
}

/* Messages in a minute of a ring whose links are slower by that much. */
static uint64_t messages_a_minute(enum quorum_policy policy, int64_t delay_us) {
    const struct command delay = {
        .kind = COMMAND_DELAY, .x = NODE_NONE, .y = NODE_NONE, .delay_us = delay_us
    };
    start(NODES_MAX, policy, US_PER_MS, false);
    sim_command(&sim, &delay, &counter.sink);
    sim_run(&sim, 60 * US_PER_S, &counter.sink);
    uint64_t sum = 0;
    for (int kind = 0; kind < MESSAGE_COUNT; kind++) sum += counter.sent[kind];
    return sum;
}

static void slow_links_do_not_multiply_messages(void **state) {
    static const int delays_ms[] = { 5,  11,  12,  13,  20,  25,  30,   40,   50,
                                     75, 100, 150, 200, 300, 500, 1000, 2000, 5000 };
    for (int policy = QUORUM_ACTIVE; policy <= QUORUM_MAJORITY; policy++) {
        const uint64_t healthy = messages_a_minute((enum quorum_policy)policy, 0);
        for (size_t i = 0; i < sizeof delays_ms / sizeof delays_ms[0]; i++) {
            const uint64_t slow =
                messages_a_minute((enum quorum_policy)policy, delays_ms[i] * US_PER_MS);
            if (slow <= 3 * healthy) continue;
            fail_msg("delay %d ms, quorum %s: %d messages instead of %d", delays_ms[i],
                     quorum_table[policy].name, (int)slow, (int)healthy);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_common_start_costs_one_election_token_round_the_ring),
        cmocka_unit_test(the_textbooks_ring_sends_what_the_textbook_says),
        cmocka_unit_test(slow_links_do_not_multiply_messages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
