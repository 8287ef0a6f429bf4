/* slow with a sanitizer: it simulates many runs. */
/* Tests whole elections on many rings in virtual time: their duration, their message count, and
 * subtle rules that random faults rarely exercise.  Cases that can be written as a scenario are in
 * tests/data/scenarios. */
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"
#include "core/network/node_clock.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/session/subject_builtin.h"

#include "unit/sim_fixture.h"

static struct rng chance;
static const struct timers *const timers = &sim.network.config.timers;

/* Creates a ring with the nodes in random order. */
static void random_ring(uint8_t nodes, enum quorum_policy policy, uint64_t seed) {
    struct cluster_config config = config_of(nodes, policy, (struct timers){});
    uint8_t order[NODES_MAX] = {};
    for (uint8_t i = 0; i < nodes; i++) {
        const uint32_t at = rng_below(&chance, i + 1u);
        order[i] = order[at];
        order[at] = i;
    }
    elect_set_ring(&config, order, nodes);
    prepare(config, seed);
    sim_start(&sim, &sink);
}

/* ---- messages ---- */

static int sent[MESSAGE_COUNT];

static void count_message(const struct event *event) {
    if (event->kind == EVENT_SEND)
        sent[event->message]++;
}

static void counting_ring(uint8_t nodes, enum quorum_policy policy, int hop_ms, bool reversed) {
    static const uint8_t backwards[NODES_MAX] = { 9, 8, 7, 6, 5, 4, 3, 2, 1, 0 };
    struct cluster_config config =
        config_of(nodes, policy, (struct timers){ .hop_us = MS(hop_ms) });
    if (reversed)
        elect_set_ring(&config, backwards + NODES_MAX - nodes, nodes);
    memset(sent, 0, sizeof sent);
    prepare(config, 1);
    on_event = count_message;
    sim_start(&sim, &sink);
}

static int candidacies(uint8_t nodes, enum quorum_policy policy, int hop_ms, bool reversed) {
    counting_ring(nodes, policy, hop_ms, reversed);
    run_for(2 * timers->round_us);
    assert_int_equal(agreed(), A);
    return sent[MESSAGE_PRE_VOTE];
}

TEST(a_common_start_costs_one_pre_vote_round_the_ring) {
    assert_int_equal(candidacies(10, QUORUM_ACTIVE, 1, false), 10);
    assert_int_equal(candidacies(10, QUORUM_MAJORITY, 1, false), 10);
}

/* Chang and Roberts, CACM 22(5), 1979: n(n+1)/2 messages at worst and 2n-1 at best, depending on
 * the order of the ids.  Hops are so slow that all nodes campaign before they receive any
 * message. */
TEST(the_textbook_ring_sends_the_textbook_number_of_messages) {
    for (uint8_t n = NODES_MIN; n <= NODES_MAX; n++) {
        assert_int_equal(candidacies(n, QUORUM_NONE, 20, false), n * (n + 1) / 2);
        assert_int_equal(candidacies(n, QUORUM_NONE, 20, true), 2 * n - 1);
    }
}

static int messages_in_a_minute(enum quorum_policy policy, const char *delay) {
    counting_ring(NODES_MAX, policy, 1, false);
    command(text_temp("delay %s", delay));
    run_for(MS(60000));
    return sent[MESSAGE_PRE_VOTE] + sent[MESSAGE_HEARTBEAT] + sent[MESSAGE_ACKNOWLEDGEMENT];
}

TEST(slow_links_do_not_multiply_messages) {
    for (enum quorum_policy policy = QUORUM_ACTIVE; policy <= QUORUM_MAJORITY; policy++) {
        const int healthy = messages_in_a_minute(policy, "0");
        FOR_EACH (delay, "5ms", "11ms", "12ms", "13ms", "20ms", "25ms", "30ms", "40ms", "50ms",
                  "75ms", "100ms", "150ms", "200ms", "300ms", "500ms", "1s", "2s", "5s") {
            const int slow = messages_in_a_minute(policy, delay);
            if (slow > 3 * healthy)
                fail_msg("delay %s: %d instead of %d", delay, slow, healthy);
        }
    }
}

/* Drops the message if it is in flight, unless it is on its last hop, where no node can be skipped
 * to. */
static bool lose(uint64_t id) {
    for (int i = 0; i < seen.in_flight_count; i++) {
        const struct state_message *flight = &seen.in_flight[i];
        if (flight->id != id || flight->to == flight->origin)
            continue;
        return sim_drop(&sim, id, flight->to, DROP_LOSS);
    }
    return false;
}

/* All nodes campaign concurrently, so that messages of several nodes wait for the same
 * neighbour. */
TEST(a_lost_message_costs_one_timeout) {
    for (uint8_t nodes = 3; nodes <= NODES_MAX; nodes++) {
        int lost = 0;
        for (uint64_t id = 1; id <= 2u * nodes * nodes; id++) {
            prepare(config_of(nodes, QUORUM_MAJORITY, (struct timers){ .hop_us = MS(5) }), 42);
            sim_start(&sim, &sink);
            while (leader() == NODE_NONE) {
                assert_true(sim_step(&sim, 2 * nodes * MS(5) + timers->hop_timeout_us, &sink));
                lost += lose(id);
            }
        }
        assert_true(lost > nodes);
    }
}

/* ---- handing over ---- */

static void check_one_lease(const struct event *event) {
    if (event->kind != EVENT_LEASE)
        return;
    for (uint8_t node = 0; node < sim.network.config.node_count; node++) {
        assert_true(node == event->node || !leads(node));
    }
}

/* Stops at a random time between two heartbeats. */
static void run_at_least(int ms) {
    run_for(MS(ms) + rng_below(&chance, (uint32_t)timers->heartbeat_us));
}

/* Makes the leader resign.  All nodes must follow a new leader within three rounds.  Returns the
 * new leader. */
static uint8_t hand_over(void) {
    const int64_t due_us = sim.network.now_us + 3 * sim.network.config.node_count * timers->hop_us;
    const uint8_t old = agreed();
    on_event = check_one_lease;
    command(text_temp("resign %s", node_name(old)));
    assert_int_equal(agreed(), NODE_NONE);
    while (agreed() == NODE_NONE) {
        assert_true(sim_step(&sim, due_us, &sink));
        /* The events must show when each follower will campaign. */
        for (uint8_t i = 0; i < sim.network.config.node_count; i++) {
            const struct network_node *node = &sim.network.node[i];
            if (!node->alive || node->elect.role != ROLE_FOLLOWER)
                continue;
            const int64_t at_us = elect_pre_vote_deadline_us(&node->elect, &sim.network.config);
            assert_int_equal(state_next_pre_vote_us(&seen, i),
                             node_clock_to_cluster(&node->clock, at_us));
            assert_int_equal(seen.node[i].resigned, node->elect.resigned);
        }
    }
    assert_int_not_equal(agreed(), old);
    return agreed();
}

TEST(the_next_best_node_takes_over_within_three_rounds_even_with_a_down_node_in_the_ring) {
    for (uint64_t seed = 1; seed <= 60; seed++) {
        rng_init(&chance, seed);
        for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
            for (enum quorum_policy policy = 0; policy < QUORUM_COUNT; policy++) {
                random_ring(nodes, policy, seed);
                run_at_least(1000);
                assert_int_equal(hand_over(), B);
                if (rng_below(&chance, 2) == 0)
                    run_at_least(0);
                assert_int_equal(hand_over(), A);
                if (nodes == 2)
                    continue;
                run_at_least(0);
                command(text_temp("kill %s", node_name((uint8_t)rng_below(&chance, nodes))));
                run_at_least(10000);
                (void)hand_over();
            }
        }
    }
}

/* ---- half-connected rings ---- */

/* Makes random one-way cuts that leave some quorum connected. */
static void cut_links(void) {
    const uint8_t nodes = sim.network.config.node_count;
    const struct node_set all = set_all(nodes);
    for (uint32_t left = 1 + rng_below(&chance, 3u * nodes); left > 0; left--) {
        const uint8_t from = (uint8_t)rng_below(&chance, nodes);
        const uint8_t to = (uint8_t)((from + 1 + rng_below(&chance, nodes - 1u)) % nodes);
        struct cuts requested = sim.network.cuts;
        requested.blocked[from] = set_with(requested.blocked[from], to);
        if (!quorum_is_connected(QUORUM_MAJORITY, nodes, all, all, requested.blocked))
            continue;
        command(text_temp("cut %s > %s", node_name(from), node_name(to)));
    }
}

/* Returns true if one node leads from the recovery bound on, for twice the length of that bound. */
static bool finds_a_steady_leader(void) {
    run_for(timers_recovery_us(timers));
    const int64_t end_us = sim.network.now_us + 2 * timers_recovery_us(timers);
    const uint8_t first = leader();
    while (leader() == first && sim_step(&sim, end_us, NULL))
        continue;
    return first != NODE_NONE && leader() == first;
}

static void cut_random_rings(enum quorum_policy policy, bool slow_before) {
    for (uint64_t seed = 0; seed < 400; seed++) {
        rng_init(&chance, seed);
        random_ring((uint8_t)(3 + rng_below(&chance, NODES_MAX - 2)), policy, seed);
        /* During the first election, or under a leader. */
        const int64_t scale_us =
            rng_below(&chance, 2) == 0 ? timers->round_us : 3 * timers->lease_us;
        run_for(scale_us * rng_below(&chance, 1000) / 1000);
        /* Nodes back off.  Messages that are still in flight afterwards are lost. */
        if (slow_before) {
            command(text_temp("delay %s", short_duration(timers->heartbeat_us).data));
            run_for(rng_below(&chance, 20) * timers->lease_us / 4);
            command("delay 0");
            command(
                text_temp("isolate %s", short_set(set_all(sim.network.config.node_count)).data));
            command("heal");
        }
        cut_links();
        if (!finds_a_steady_leader())
            fail_msg("seed %d, %s", (int)seed, quorum_table[policy].name);
    }
}

TEST(a_connected_quorum_has_a_steady_leader_whatever_else_is_cut) {
    cut_random_rings(QUORUM_ACTIVE, false);
    cut_random_rings(QUORUM_MAJORITY, false);
}

TEST(a_connected_quorum_has_a_steady_leader_after_a_period_of_slow_links) {
    cut_random_rings(QUORUM_ACTIVE, true);
    cut_random_rings(QUORUM_MAJORITY, true);
}

/* The node acknowledges every message, but can forward only to its predecessor. */
static bool survives_a_node_that_cannot_send(enum quorum_policy policy, uint8_t receive_only,
                                             struct rule_set broken) {
    ring_of(4, policy);
    sim.network.config.broken_rules = broken;
    run_for(MS(1000));
    command(text_temp("cut %s > %s", node_name(receive_only), node_name((receive_only + 1) % 4)));
    command(text_temp("cut %s > %s", node_name(receive_only), node_name((receive_only + 2) % 4)));
    return finds_a_steady_leader();
}

TEST(a_node_that_receives_but_cannot_send_stops_a_ring_only_without_direct_messages) {
    const struct rule_set intact = {};
    int stopped = 0;
    for (enum quorum_policy policy = QUORUM_ACTIVE; policy <= QUORUM_MAJORITY; policy++) {
        for (uint8_t receive_only = A; receive_only <= D; receive_only++) {
            assert_true(survives_a_node_that_cannot_send(policy, receive_only, intact));
            stopped += !survives_a_node_that_cannot_send(
                policy, receive_only, rule_set_with(intact, RULE_DIRECT_MESSAGES));
        }
    }
    assert_true(stopped > 0);
}

/* ---- terms ---- */

static void set_node(uint8_t node, enum role role, struct hard_state hard_state,
                     int64_t vote_until_us, int64_t heartbeat_us) {
    struct elect *elect = &sim.network.node[node].elect;
    const int64_t now_us = network_local_us(&sim.network, node);
    elect->role = role;
    elect->hard_state = hard_state;
    elect->vote_until_us = now_us + vote_until_us;
    elect->candidate_since_us = role == ROLE_FOLLOWER ? TIME_DISTANT_PAST : now_us;
    elect->next_heartbeat_us = role == ROLE_FOLLOWER ? TIME_DISTANT_PAST : now_us + heartbeat_us;
    sim_reschedule(&sim, node);
}

/* A and B are both elected, and each gets two of four votes, with C's and D's.  D votes late in L,
 * after both have raised their terms for it.  If they then waited for another L, the ring would
 * exceed the recovery bound. */
TEST(an_elected_node_gives_up_in_time_although_its_term_rises) {
    prepare(config_of(4, QUORUM_MAJORITY, (struct timers){ .lease_us = MS(2000) }), 42);
    sim_start(&sim, &sink);
    set_node(A, ROLE_CANDIDATE, (struct hard_state){ 5, A }, timers->vote_timeout_us, 0);
    set_node(B, ROLE_CANDIDATE, (struct hard_state){ 5, B }, timers->vote_timeout_us, MS(50));
    set_node(C, ROLE_FOLLOWER, (struct hard_state){ 5, A }, timers->vote_timeout_us, 0);
    set_node(D, ROLE_FOLLOWER, (struct hard_state){ 9, D }, MS(1725), 0);
    run_for(timers_recovery_us(timers));
    assert_int_not_equal(agreed(), NODE_NONE);
}

static struct safety_checker checker;

static void check_safety(const struct event *event) {
    struct violations found = {};
    safety_checker_handle_event(&checker, event, &found);
    if (found.count > 0)
        fail_msg("%s", found.items[0].detail);
}

/* The leader of the greatest term may lead again, but no term is left for the other nodes.  With
 * `active`, the list records that the term was granted but not to whom, so the old leader cannot
 * return either. */
TEST(in_the_greatest_term_no_node_votes_for_a_second_leader) {
    for (enum quorum_policy policy = QUORUM_ACTIVE; policy <= QUORUM_MAJORITY; policy++) {
        prepare(config_of(3, policy, (struct timers){}), 42);
        safety_checker_init(&checker, &(struct trace_header){ .subject = &subject_builtin,
                                                              .cluster = sim.network.config });
        on_event = check_safety;
        for (uint8_t node = A; node <= C; node++)
            sim.network.node[node].hard_state.term = UINT32_MAX - 1;
        sim_start(&sim, &sink);
        run_until(MS(10));
        assert_true(agreed() == A && seen.node[A].lease_term == UINT32_MAX);
        show("lease");
        EXPECT_TRACE("10 kill A\n"
                     "4000\n");
        command("revive A");
        run_for(MS(4000));
        assert_int_equal(agreed(), policy == QUORUM_ACTIVE ? NODE_NONE : A);
    }
}
