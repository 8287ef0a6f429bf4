/* slow with a sanitizer: it simulates many runs. */
/* deep: ten times as many failovers. */
/* Tests that with the dashboard's timers, killing the leader causes a single election around the
 * ring, even if each hop takes up to 50% longer than nominal. */
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/scenario/setting.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "tui/model/next_run.h"
#include "tui/tui_options.h"

#include "unit/sim_fixture.h"

enum { KILLS_PER_RUN = 10 };

static const struct timers *const timers = &sim.network.config.timers;
static struct rng chance;
static bool jitter_per_message; /* otherwise a link keeps its delay until the next kill */
static int retries, candidates; /* since the last kill */

static struct cluster_config dashboard_config(uint8_t nodes, enum quorum_policy policy) {
    static struct tui_options options;
    static struct next_run run;
    settings_init(&options.settings);
    options.settings.nodes = nodes;
    options.settings.quorum = policy;
    options.settings.specified_mask |= SETTING_BIT(NODES) | SETTING_BIT(QUORUM);
    assert_int_equal(next_run_prepare_first(&run, &options), 0);
    return run.header.cluster;
}

static void randomize_delay(uint8_t from, uint8_t to) {
    sim.network.link[from][to].delay_us = rng_below(&chance, (uint32_t)timers->hop_us / 2 + 1);
}

static void randomize_all_delays(void) {
    for (uint8_t from = 0; from < sim.network.config.node_count; from++) {
        for (uint8_t to = 0; to < sim.network.config.node_count; to++)
            randomize_delay(from, to);
    }
}

static void observe(const struct event *event) {
    if (event->kind == EVENT_SEND && jitter_per_message)
        randomize_delay(event->from, event->to);
    retries += event->kind == EVENT_PRE_VOTE && event->reason == REASON_RETRY;
    retries += event->kind == EVENT_SEND && event->direct;
    candidates += event->kind == EVENT_ROLE && event->reason == REASON_PRE_VOTE_WON;
}

/* Kills the leader at a random time between two heartbeats, and waits until all follow a new one.
 * Returns whether that took a single candidate, no second pre-vote and no direct message. */
static bool failover_is_clean(void) {
    run_for(timers_recovery_us(timers) + rng_below(&chance, (uint32_t)timers->heartbeat_us));
    assert_int_not_equal(agreed(), NODE_NONE);
    command(text_temp("kill %s", node_name(agreed())));
    randomize_all_delays();
    retries = candidates = 0;

    const int64_t deadline_us = sim.network.now_us + 3 * timers_recovery_us(timers);
    while (agreed() == NODE_NONE)
        assert_true(sim_step(&sim, deadline_us, &sink));
    return retries == 0 && candidates == 1;
}

/* Revives a random node that is down, and waits until its vote counts. */
static void revive_one(void) {
    uint8_t node;
    do {
        node = (uint8_t)rng_below(&chance, sim.network.config.node_count);
    } while (sim.network.node[node].alive);
    command(text_temp("revive %s", node_name(node)));
    run_for(timers_join_delay_us(timers));
}

/* Kills one leader after another, and returns how many of the failovers were not clean.  Nodes are
 * revived at random, and whenever the next kill would leave no quorum. */
static int count_retried_failovers(const struct cluster_config *config, uint64_t seed) {
    const int down_max = (config->node_count - 1) / (config->policy == QUORUM_MAJORITY ? 2 : 1);
    int retried = 0, down = 0;
    rng_init(&chance, seed);
    prepare(*config, seed);
    on_event = observe;
    randomize_all_delays();
    sim_start(&sim, &sink);
    for (int i = 0; i < KILLS_PER_RUN; i++) {
        retried += !failover_is_clean();
        for (down++; down == down_max || (down > 0 && rng_below(&chance, 3) == 0); down--)
            revive_one();
    }
    return retried;
}

static void check_every_size(enum quorum_policy policy, bool per_message) {
    const int runs = case_count(10, 100);
    int worst = 0;
    jitter_per_message = per_message;
    /* One of two nodes is no majority. */
    for (uint8_t nodes = policy == QUORUM_MAJORITY ? 3 : 2; nodes <= NODES_MAX; nodes++) {
        const struct cluster_config config = dashboard_config(nodes, policy);
        int retried = 0;
        for (int seed = 1; seed <= runs; seed++)
            retried += count_retried_failovers(&config, (uint64_t)seed);
        print_message("# %s, %d nodes: %d of %d failovers stalled\n", quorum_table[policy].name,
                      nodes, retried, runs * KILLS_PER_RUN);
        worst = retried > worst ? retried : worst;
    }
    assert_true(100 * worst <= runs * KILLS_PER_RUN);
}

TEST(at_most_one_failover_in_a_hundred_retries_if_each_message_has_its_own_delay) {
    check_every_size(QUORUM_ACTIVE, true);
    check_every_size(QUORUM_MAJORITY, true);
}

TEST(at_most_one_failover_in_a_hundred_retries_if_the_delays_change_at_the_kill) {
    check_every_size(QUORUM_ACTIVE, false);
    check_every_size(QUORUM_MAJORITY, false);
}
