/* Compares the heartbeat time of the state with a separate reading of the messages, after every
 * event of runs with random faults. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"

#include "unit/sim_fixture.h"

enum { SEEDS = 60, FAULTS = 25, ROUNDS_MAX = 2000, IDS_MAX = 1 << 16 };

static struct {
    bool is_leader[NODES_MAX];
    int64_t heartbeat_us[NODES_MAX];
    /* The heartbeats that each node has sent as the leader. */
    struct {
        int64_t sent_us;
        uint32_t term;
    } rounds[NODES_MAX][ROUNDS_MAX];
    int round_count[NODES_MAX];
    bool is_from_leader[IDS_MAX]; /* by message ID */
} reading;
static int heartbeats_heard, vote_requests_heard;

static bool was_sent_as_leader(const struct event *send) {
    for (int i = reading.round_count[send->origin] - 1; i >= 0; i--) {
        if (reading.rounds[send->origin][i].sent_us == send->sent_us &&
            reading.rounds[send->origin][i].term == send->term)
            return true;
    }
    return false;
}

static void compare_and_read(const struct event *event) {
    for (uint8_t i = 0; i < seen.cluster.node_count; i++)
        assert_int_equal(seen.node[i].heartbeat_us, reading.heartbeat_us[i]);

    const uint8_t node = event->node;
    if (event->kind == EVENT_STOP) {
        reading.is_leader[node] = false;
        reading.heartbeat_us[node] = TIME_DISTANT_PAST;
    } else if (event->kind == EVENT_ROLE) {
        reading.is_leader[node] = event->role == ROLE_LEADER;
    } else if (event->kind == EVENT_VOTE && event->reason == REASON_HEARTBEAT &&
               reading.is_leader[node]) {
        const int round = reading.round_count[node]++;
        assert_true(round < ROUNDS_MAX);
        reading.rounds[node][round].sent_us = reading.heartbeat_us[node] = event->t_us;
        reading.rounds[node][round].term = event->term;
    } else if (event->kind == EVENT_SEND && event->message == MESSAGE_HEARTBEAT) {
        assert_true(event->id < IDS_MAX);
        reading.is_from_leader[event->id] = was_sent_as_leader(event);
    } else if (event->kind == EVENT_DELIVER && event->message == MESSAGE_HEARTBEAT &&
               event->to != event->origin) {
        if (reading.is_from_leader[event->id])
            reading.heartbeat_us[event->to] = event->t_us;
        heartbeats_heard += reading.is_from_leader[event->id];
        vote_requests_heard += !reading.is_from_leader[event->id];
    }
}

static void inject_fault(struct rng *chance, uint8_t nodes) {
    static const char *const of_node[] = { "kill",   "revive", "revive",  "pause",
                                           "resume", "resume", "isolate", "resign" };
    static const char *const of_links[] = { "heal",        "heal",        "cut A > B", "loss 30",
                                            "loss 0",      "delay 40ms",  "delay 0",   "loss 0",
                                            "duplicate 9", "duplicate 0", "reorder 30" };
    const uint8_t node = leader() != NODE_NONE && rng_below(chance, 2) == 0
                             ? leader()
                             : (uint8_t)rng_below(chance, nodes);
    struct text line = text_local(40);
    if (rng_below(chance, 2) == 0)
        text_append(&line, of_links[rng_below(chance, COUNT_OF(of_links))]);
    else
        text_appendf(&line, "%s %s", of_node[rng_below(chance, COUNT_OF(of_node))],
                     node_name(node));
    command(line.data);
}

TEST(only_a_heartbeat_that_a_leader_sent_counts_as_one) {
    static const enum quorum_policy policies[] = { QUORUM_ACTIVE, QUORUM_MAJORITY, QUORUM_NONE };
    struct rng chance;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const uint8_t nodes = (uint8_t)(2 + seed % 5);
        rng_init(&chance, seed);
        memset(&reading, 0, sizeof reading);
        for (uint8_t i = 0; i < nodes; i++)
            reading.heartbeat_us[i] = TIME_DISTANT_PAST;

        prepare(config_of(nodes, policies[seed % 3], (struct timers){}), seed);
        on_event = compare_and_read;
        sim_start(&sim, &sink);
        for (int i = 0; i < FAULTS; i++) {
            run_for(rng_below(&chance, MS(600)));
            inject_fault(&chance, nodes);
        }
    }

    assert_true(heartbeats_heard > SEEDS && vote_requests_heard > SEEDS);
}
