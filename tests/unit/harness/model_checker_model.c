/* Tests that the model of the built-in election behaves like the election itself, with packed and
 * unpacked states. */
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/pack.h"
#include "harness/model_checker/reduce.h"
#include "harness/model_checker/state_checker.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"
#include "core/network/elect_node.h"
#include "core/network/frame.h"
#include "core/network/node_clock.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"

#include "unit/model_checker_fixture.h"

/* The model checker must explore the same code that the simulator and the threads run.  A random
 * walk on an unreduced state is mirrored on a network, message by message, and all nodes must stay
 * equal. */
enum { WALKS = 40, STEPS = 300, MESSAGES_MAX = 10000 };

static struct explore_state explored;
static struct move_log move_log;
static struct network network;
static struct frame frames[MESSAGES_MAX]; /* by id */

static bool transmit(struct network *self, const struct frame *frame) {
    (void)self;
    assert_true(frame->id < MESSAGES_MAX);
    frames[frame->id] = *frame;
    return true;
}

static void command_node(enum command_kind kind, uint8_t node) {
    const struct command command = {
        .kind = kind, .nodes = set_of(node), .from = NODE_NONE, .to = NODE_NONE
    };
    network_command(&network, &command);
    if (kind == COMMAND_KILL)
        network_kill(&network, node);
    if (kind == COMMAND_REVIVE)
        network_start(&network, node);
}

static void mirror_fault(struct move move, uint8_t nodes) {
    struct command command = { .kind = COMMAND_HEAL, .from = NODE_NONE, .to = NODE_NONE };
    switch (move.kind) {
    case MOVE_KILL:
        command_node(COMMAND_KILL, move.operand);
        return;
    case MOVE_REVIVE:
        command_node(COMMAND_REVIVE, move.operand);
        return;
    case MOVE_PAUSE:
    case MOVE_PAUSE_BEFORE_WRITE:
        command_node(COMMAND_PAUSE, move.operand);
        return;
    case MOVE_RESUME:
        command_node(COMMAND_RESUME, move.operand);
        return;
    case MOVE_RESIGN:
        command_node(COMMAND_RESIGN, move.operand);
        return;
    case MOVE_PARTITION:
        command.kind = COMMAND_PARTITION;
        command.group_count = 2;
        command.group[0].bits = move.operand;
        command.group[1] = set_minus(set_all(nodes), command.group[0]);
        break;
    case MOVE_CUT:
        command.kind = COMMAND_CUT;
        command.from = move.operand;
        command.to = move.receiver;
        command.one_way = true;
        break;
    default:
        break;
    }
    network_command(&network, &command);
}

static void duplicate(uint64_t id) {
    struct frame copy = frames[id];
    copy.id = ++network.last_message_id;
    (void)transmit(&network, &copy);
}

/* Call this before the state makes the move, while its message ids are still valid. */
static void mirror(struct move move, uint8_t nodes, int64_t tick_us) {
    switch (move.kind) {
    case MOVE_DELIVER:
        network_receive(&network, &frames[explored.inflight[move.operand].id]);
        return;
    case MOVE_DUPLICATE:
        duplicate(explored.inflight[move.operand].id);
        return;
    case MOVE_LOSE:
    case MOVE_DELAY:
        return; /* it is delivered later, or never */
    case MOVE_TIMER:
        network_run_timers(&network, move.operand);
        return;
    case MOVE_UPDATE_MEMBERS:
        network_update_membership(&network);
        return;
    case MOVE_TICK:
    case MOVE_TICK_LATE:
        network.now_us += move.operand * tick_us;
        return;
    default:
        mirror_fault(move, nodes);
        return;
    }
}

static void assert_same_waiting(const struct elect *a, const struct elect *b) {
    assert_int_equal(a->pending_hop_count, b->pending_hop_count);
    for (int i = 0; i < a->pending_hop_count; i++) {
        const struct pending_hop *x = &a->pending_hops[i], *y = &b->pending_hops[i];
        assert_int_equal(x->to, y->to);
        assert_int_equal(x->deadline_us, y->deadline_us);
        assert_int_equal(x->message.kind, y->message.kind);
        assert_int_equal(x->message.origin, y->message.origin);
        assert_int_equal(x->message.votes.bits, y->message.votes.bits);
        assert_int_equal(x->message.term, y->message.term);
        assert_int_equal(x->message.needed_term, y->message.needed_term);
        assert_int_equal(x->message.sent_us, y->message.sent_us);
    }
}

static void assert_same_node(uint8_t node) {
    const struct elect *a = &explored.node[node].elect, *b = &network.node[node].elect;
    const bool up = explored.node[node].status != EXPLORE_NODE_DOWN;
    assert_int_equal(up, network.node[node].alive);
    assert_int_equal(a->hard_state.term, network.node[node].hard_state.term);
    assert_int_equal(a->hard_state.voted_for, network.node[node].hard_state.voted_for);
    if (!up)
        return;
    assert_int_equal(explored.node[node].status == EXPLORE_NODE_PAUSED, network.node[node].paused);
    assert_int_equal(a->role, b->role);
    assert_int_equal(a->is_following, b->is_following);
    assert_int_equal(a->resigned, b->resigned);
    assert_int_equal(a->vote_until_us, b->vote_until_us);
    assert_int_equal(a->lease_until_us, b->lease_until_us);
    assert_int_equal(a->lease_term, b->lease_term);
    assert_int_equal(a->last_pre_vote_us, b->last_pre_vote_us);
    assert_int_equal(a->candidate_since_us, b->candidate_since_us);
    assert_int_equal(a->next_heartbeat_us, b->next_heartbeat_us);
    assert_same_waiting(a, b);
}

static void assert_same_ring(const struct explore_config *config) {
    assert_int_equal(explored.now_us, network.now_us);
    for (uint8_t i = 0; i < config->cluster.node_count; i++)
        assert_same_node(i);
    if (config->cluster.policy != QUORUM_ACTIVE)
        return;
    assert_int_equal(explored.active_list.members.bits, network.membership.members.bits);
    assert_int_equal(explored.active_list.version, network.membership.version);
    assert_int_equal(explored.active_list.pending_count, network.membership.pending_count);
}

static void walk_both(struct setup setup, uint64_t seed) {
    struct explore_config config = config_for(setup);
    struct rng rng;
    struct move moves[MOVES_MAX];
    config.queue_capacity = QUEUE_CAPACITY_MAX; /* the network has no bound */
    rng_init(&rng, seed);
    explore_initial_state(&explored, &config, 0, &move_log);
    reduce_normalize(&explored);
    network_init(&network, &config.cluster);
    network.transport = transmit;
    /* The clocks of a network differ on purpose, but those of a model state start together. */
    for (uint8_t i = 0; i < setup.nodes; i++)
        network.node[i].clock = (struct node_clock){ .local_us = 0 };
    for (uint8_t i = 0; i < setup.nodes; i++)
        network_start(&network, i);
    assert_same_ring(&config);
    for (int i = 0; i < STEPS && !explored.has_overflowed; i++) {
        const struct move move = pick_move(&rng, moves, explore_enabled_moves(&explored, moves));
        /* A model state keeps the active list only if the policy uses it. */
        if (setup.policy != QUORUM_ACTIVE) {
            membership_init(&network.membership, setup.nodes, &config.cluster.timers,
                            config.cluster.broken_rules);
        }
        mirror(move, setup.nodes, config.tick_us);
        explore_apply(&explored, move, &move_log);
        reduce_normalize(&explored);
        /* The model drops obsolete votes of nodes that are down; the network does not. */
        assert_same_ring(&config);
    }
}

TEST(the_model_and_the_network_stay_equal) {
    static const struct setup setups[] = {
        RING(2, MAJORITY,
             "3 kills, 2 pauses, 2 losses, 2 duplicates, 2 late, 2 partitions, 2 cuts, 2 resigns"),
        RING(3, MAJORITY, "4 kills, 4 losses, 2 duplicates, 3 late, 4 resigns"),
        RING(3, ACTIVE,
             "6 kills, 2 pauses, 2 losses, 1 duplicate, 1 late, 2 partitions, 2 cuts, 4 resigns"),
        RING(4, NONE,
             "2 kills, 1 pause, 2 losses, 1 duplicate, 1 late, 2 partitions, 2 cuts, 2 resigns"),
        RING(5, MAJORITY,
             "3 kills, 1 pause, 1 loss, 1 duplicate, 1 late, 1 partition, 1 cut, 2 resigns"),
        RING(3, ACTIVE, "4 kills", .broken = { "membership-delay" }),
    };
    for (size_t k = 0; k < COUNT_OF(setups); k++) {
        struct setup setup = setups[k];
        setup.full = true;
        for (uint64_t seed = 1; seed <= WALKS; seed++)
            walk_both(setup, seed);
    }
}

/* The known-leader property is checked from the existing tokens, so no token may be forged. */
TEST(a_token_that_was_never_received_is_forged) {
    const struct message token = {
        .kind = MESSAGE_HEARTBEAT, .from = 0, .origin = 0, .term = 3, .sent_us = 24
    };
    struct effects effects = { .count = 1, .items = { { .kind = EFFECT_SEND, .to = 2 } } };
    struct message *sent = &effects.items[0].message;
    const struct pending_hop waited = { .message = token, .to = 2 };
    *sent = token;
    sent->from = 1;
    sent->votes = set_of(1);
    assert_false(explore_forges_heartbeat(&effects, 1, &token, NULL, 0));
    assert_false(explore_forges_heartbeat(&effects, 1, NULL, &waited, 1));
    assert_false(explore_forges_heartbeat(&effects, 0, NULL, NULL, 0)); /* its own token */
    assert_true(explore_forges_heartbeat(&effects, 1, NULL, NULL, 0));
    sent->term = 4;
    assert_true(explore_forges_heartbeat(&effects, 1, &token, &waited, 1));
    sent->term = 3;
    sent->sent_us = 36;
    assert_true(explore_forges_heartbeat(&effects, 1, &token, NULL, 0));
    sent->kind = MESSAGE_PRE_VOTE; /* carries no vote */
    assert_false(explore_forges_heartbeat(&effects, 1, NULL, NULL, 0));
}

/* Packing must not change the meaning of a state.  Each random walk runs on an original state, with
 * absolute times, terms and hop numbers, and on a copy that is packed and unpacked at every step.
 * Both must offer the same moves, pack to the same bytes and get the same verdict. */
enum { PACKED_WALKS = 60, PACKED_STEPS = 250 };

static struct explore_state original, copy;
static struct move_log original_log = { .logs_all = true }, copy_log;
static struct safety_checker full_checker; /* sees the whole walk */

static bool full_checker_finds_violation(void) {
    struct violations found = {};
    for (int i = 0; i < original_log.count; i++) {
        safety_checker_handle_event(&full_checker, &original_log.event[i], &found);
    }
    for (int i = 0; i < found.count; i++) {
        if (property_applies(found.items[i].property, &subject_builtin,
                             original.config->cluster.policy))
            return true;
    }
    return false;
}

/* Returns true if the move violates a property. */
static bool make_move(struct explore_state *self, struct move move, struct move_log *log) {
    struct safety_checker checker;
    struct violation violation;
    state_checker_restore(&checker, self);
    explore_apply(self, move, log);
    const bool violated = state_checker_check_move(&checker, self, log, &violation);
    reduce_normalize(self);
    return violated;
}

static size_t assert_same_bytes(void) {
    uint8_t one[PACK_BYTES_MAX], other[PACK_BYTES_MAX];
    const size_t bytes = pack_state(&original, one);
    assert_int_equal(pack_state(&copy, other), bytes);
    assert_memory_equal(one, other, bytes);
    return bytes;
}

/* Returns false if the walk ended with a violation or exceeded the bounds. */
static bool walk(struct setup setup, uint64_t seed) {
    const struct explore_config config = config_for(setup);
    struct safety_checker checker;
    struct violation violation;
    struct rng rng;
    rng_init(&rng, seed);
    safety_checker_init(&full_checker, &(struct trace_header){ .subject = &subject_builtin,
                                                               .cluster = config.cluster });
    explore_initial_state(&original, &config, rng_next(&rng) % explore_initial_state_count(&config),
                          &original_log);
    assert_false(full_checker_finds_violation());
    state_checker_restore(&checker, &original);
    assert_false(state_checker_check_move(&checker, &original, &original_log, &violation));
    reduce_normalize(&original);

    for (int step = 0; step < PACKED_STEPS; step++) {
        uint8_t packed[PACK_BYTES_MAX];
        unpack_state(packed, pack_state(&original, packed), &config, &copy);
        assert_same_bytes();

        struct move moves[MOVES_MAX], copy_moves[MOVES_MAX];
        const int count = explore_enabled_moves(&original, moves);
        assert_int_equal(explore_enabled_moves(&copy, copy_moves), count);
        assert_memory_equal(moves, copy_moves, (size_t)count * sizeof moves[0]);

        const struct move move = pick_move(&rng, moves, count);
        (void)make_move(&original, move, &original_log);
        const bool violated = make_move(&copy, move, &copy_log);
        assert_int_equal(violated, full_checker_finds_violation());
        assert_int_equal(state_checker_agreement(&copy), state_checker_agreement(&original));
        assert_int_equal(state_checker_recovery_ticks(&copy),
                         state_checker_recovery_ticks(&original));
        for (uint8_t i = 0; i < setup.nodes; i++) {
            if (original.node[i].status != EXPLORE_NODE_DOWN)
                elect_check_invariants(&original.node[i].elect, &config.cluster);
        }
        if (violated || assert_same_bytes() == 0)
            return false;
    }
    return true;
}

TEST(a_packed_state_behaves_like_the_original) {
    static const struct setup setups[] = {
        RING(2, MAJORITY, "3 kills, 2 losses, 2 duplicates, 2 late"),
        RING(3, MAJORITY, "4 kills"),
        RING(3, MAJORITY,
             "3 kills, 2 pauses, 3 losses, 2 duplicates, 3 late, 2 partitions, 2 cuts, 3 resigns"),
        RING(3, ACTIVE,
             "6 kills, 1 pause, 2 losses, 1 duplicate, 1 late, 1 partition, 1 cut, 4 resigns"),
        RING(4, ACTIVE, "8 kills"),
        RING(3, NONE,
             "2 kills, 1 pause, 1 loss, 1 duplicate, 1 late, 2 partitions, 1 cut, 1 resign"),
        RING(3, MAJORITY, "2 kills, 1 pause, 1 loss, 1 duplicate, 1 late, 1 partition",
             .drift = true),
        RING(3, MAJORITY, "2 kills, 1 pause, 1 loss, 1 duplicate, 1 late, 1 partition, 2 resigns",
             .hop = 1),
        RING(3, MAJORITY, "2 kills, 1 pause, 2 losses, 1 duplicate, 1 late, 1 partition",
             .full = true),
        RING(3, MAJORITY, "2 kills, 1 loss", .any = true),
        RING(5, MAJORITY,
             "3 kills, 1 pause, 1 loss, 1 duplicate, 1 late, 1 partition, 1 cut, 2 resigns"),
    };
    for (size_t k = 0; k < COUNT_OF(setups); k++) {
        for (uint64_t seed = 1; seed <= PACKED_WALKS; seed++) {
            assert_true(walk(setups[k], seed) || setups[k].policy == QUORUM_NONE);
        }
    }
}

/* The test requires some violations, since it would prove nothing without them. */
TEST(broken_rules_get_the_same_verdict_packed_or_not) {
    static const char *const rules[] = {
        "vote-once",  "vote-timeout", "wait-after-revive", "lease-within-votes", "reply-quorum",
        "reply-term", "term-order",   "stable-storage",    "membership-delay"
    };
    int caught = 0;
    for (size_t r = 0; r < COUNT_OF(rules); r++) {
        struct setup setup =
            RING(3, MAJORITY, "5 kills, 1 pause, 3 losses, 2 duplicates, 3 late, 2 partitions",
                 .broken = { rules[r] });
        if (strcmp(rules[r], "membership-delay") == 0)
            setup.policy = QUORUM_ACTIVE;
        bool holds = true;
        for (uint64_t seed = 1; seed <= PACKED_WALKS; seed++)
            holds &= walk(setup, seed);
        caught += !holds;
    }
    assert_true(caught >= 5);
}
