/* What `check` explores is what the simulator and the threads run.  A random walk is made on a
 * state without reductions, and a ring does the same, message by message.  All nodes must stay
 * equal. */
#include "explore_kit.h"

enum { WALKS = 40, STEPS = 300, MESSAGES_MAX = 10000 };

static struct explore_state explored;
static struct move_log move_log;
static struct ring ring;
static struct frame frames[MESSAGES_MAX]; /* by id */

static bool carry(struct ring *self, const struct frame *frame) {
    (void)self;
    assert_true(frame->id < MESSAGES_MAX);
    frames[frame->id] = *frame;
    return true;
}

static void command_node(enum command_kind kind, uint8_t node) {
    const struct command command = {
        .kind = kind, .who = set_of(node), .x = NODE_NONE, .y = NODE_NONE
    };
    ring_command(&ring, &command);
    if (kind == COMMAND_KILL) ring_kill(&ring, node);
    if (kind == COMMAND_REVIVE) ring_start(&ring, node);
}

static void mirror_fault(struct move move, uint8_t nodes) {
    struct command command = { .kind = COMMAND_HEAL, .x = NODE_NONE, .y = NODE_NONE };
    switch ((int)move.kind) {
    case MOVE_KILL: command_node(COMMAND_KILL, move.a); return;
    case MOVE_REVIVE: command_node(COMMAND_REVIVE, move.a); return;
    case MOVE_STALL:
    case MOVE_STALL_DUTY: command_node(COMMAND_STALL, move.a); return;
    case MOVE_WAKE: command_node(COMMAND_WAKE, move.a); return;
    case MOVE_RESIGN: command_node(COMMAND_RESIGN, move.a); return;
    case MOVE_PARTITION:
        command.kind = COMMAND_PARTITION;
        command.group_count = 2;
        command.group[0].bits = move.a;
        command.group[1] = set_minus(set_all(nodes), command.group[0]);
        break;
    case MOVE_CUT:
        command.kind = COMMAND_CUT;
        command.x = move.a;
        command.y = move.b;
        command.one_way = true;
        break;
    default: break;
    }
    ring_command(&ring, &command);
}

static void duplicate(uint64_t id) {
    struct frame copy = frames[id];
    copy.id = ++ring.last_id;
    (void)carry(&ring, &copy);
}

/* Before the state makes the move: then its message ids are still to be had. */
static void mirror(struct move move, uint8_t nodes, int64_t tick_us) {
    switch ((int)move.kind) {
    case MOVE_DELIVER: ring_receive(&ring, &frames[explored.flight[move.a].id]); return;
    case MOVE_DOUBLE: duplicate(explored.flight[move.a].id); return;
    case MOVE_LOSE:
    case MOVE_HOLD: return; /* it is delivered later, or never */
    case MOVE_TIMER: ring_time(&ring, move.a); return;
    case MOVE_LIST: ring_update_list(&ring); return;
    case MOVE_TICK:
    case MOVE_TICK_LATE: ring.now_us += move.a * tick_us; return;
    default: mirror_fault(move, nodes); return;
    }
}

static void assert_same_waiting(const struct elect *a, const struct elect *b) {
    assert_int_equal(a->waiting_count, b->waiting_count);
    for (int i = 0; i < a->waiting_count; i++) {
        const struct waiting *x = &a->waiting[i], *y = &b->waiting[i];
        assert_int_equal(x->to, y->to);
        assert_int_equal(x->deadline_us, y->deadline_us);
        assert_int_equal(x->message.kind, y->message.kind);
        assert_int_equal(x->message.origin, y->message.origin);
        assert_int_equal(x->message.signatures.bits, y->message.signatures.bits);
        assert_int_equal(x->message.term, y->message.term);
        assert_int_equal(x->message.need, y->message.need);
        assert_int_equal(x->message.sent_us, y->message.sent_us);
    }
}

static void assert_same_node(uint8_t node) {
    const struct elect *a = &explored.node[node].elect, *b = &ring.node[node].elect;
    const bool up = explored.node[node].life != LIFE_DOWN;
    assert_int_equal(up, ring.node[node].alive);
    assert_int_equal(a->stable.term, ring.node[node].stable.term);
    assert_int_equal(a->stable.voted, ring.node[node].stable.voted);
    if (!up) return;
    assert_int_equal(explored.node[node].life == LIFE_STALLED, ring.node[node].stalled);
    assert_int_equal(a->role, b->role);
    assert_int_equal(a->follows, b->follows);
    assert_int_equal(a->resigned, b->resigned);
    assert_int_equal(a->promise_us, b->promise_us);
    assert_int_equal(a->lease_us, b->lease_us);
    assert_int_equal(a->lease_term, b->lease_term);
    assert_int_equal(a->stood_us, b->stood_us);
    assert_int_equal(a->elected_at_us, b->elected_at_us);
    assert_int_equal(a->beat_us, b->beat_us);
    assert_same_waiting(a, b);
}

static void assert_same_ring(const struct explore_config *config) {
    assert_int_equal(explored.now_us, ring.now_us);
    for (uint8_t i = 0; i < config->elect.nodes; i++) assert_same_node(i);
    if (config->elect.policy != QUORUM_ACTIVE) return;
    assert_int_equal(explored.active.members.bits, ring.active.members.bits);
    assert_int_equal(explored.active.version, ring.active.version);
    assert_int_equal(explored.active.pending_count, ring.active.pending_count);
}

static void walk_both(struct kit kit, uint64_t seed) {
    struct explore_config config = kit_config(kit);
    struct chooser chooser;
    struct move moves[MOVES_MAX];
    config.channel = CHANNEL_MAX; /* the ring itself has no bound */
    chooser_init(&chooser, seed);
    explore_start(&explored, &config, 0, &move_log);
    reduce_normalize(&explored);
    ring_init(&ring, &config.elect);
    ring.transport = carry;
    /* the clocks of a ring stand apart on purpose; a state's start together */
    for (uint8_t i = 0; i < kit.nodes; i++)
        ring.node[i].clock = (struct node_clock){ .local_us = 0 };
    for (uint8_t i = 0; i < kit.nodes; i++) ring_start(&ring, i);
    assert_same_ring(&config);
    for (int i = 0; i < STEPS && !explored.overflow; i++) {
        const struct move move = kit_pick(&chooser, moves, explore_moves(&explored, moves));
        /* a state keeps the list only where it counts */
        if (kit.policy != QUORUM_ACTIVE) {
            active_init(&ring.active, kit.nodes, &config.elect.timers, config.elect.broken);
        }
        mirror(move, kit.nodes, config.tick_us);
        explore_apply(&explored, move, &move_log);
        reduce_normalize(&explored);
        /* the state forgets promises of the dead that are outlasted; the ring does not */
        assert_same_ring(&config);
    }
}

static void the_model_and_the_ring_stay_equal(void **state) {
    static const struct kit kits[] = {
        RING(2, MAJORITY, { 3, 2, 2, 2, 2, 2, 2, 2 }),
        RING(3, MAJORITY, { 4, 0, 4, 2, 3, 0, 0, 4 }),
        RING(3, ACTIVE, { 6, 2, 2, 1, 1, 2, 2, 4 }),
        RING(4, NONE, { 2, 1, 2, 1, 1, 2, 2, 2 }),
        RING(5, MAJORITY, { 3, 1, 1, 1, 1, 1, 1, 2 }),
        RING(3, ACTIVE, { 4 }, .broken = { "hold-off" }),
    };
    for (size_t k = 0; k < COUNT_OF(kits); k++) {
        struct kit kit = kits[k];
        kit.full = true;
        for (uint64_t seed = 1; seed <= WALKS; seed++) walk_both(kit, seed);
    }
}

/* S6 is judged from the tokens that exist; so none may come from nowhere. */
static void a_token_that_nobody_handed_on_is_forged(void **state) {
    const struct message token = {
        .kind = MESSAGE_LEADER, .from = 0, .origin = 0, .term = 3, .sent_us = 24
    };
    struct effects effects = { .count = 1, .v = { { .kind = EFFECT_SEND, .to = 2 } } };
    struct message *sent = &effects.v[0].message;
    const struct waiting waited = { .message = token, .to = 2 };
    *sent = token;
    sent->from = 1;
    sent->signatures = set_of(1);
    assert_false(explore_forges(&effects, 1, &token, NULL, 0));
    assert_false(explore_forges(&effects, 1, NULL, &waited, 1));
    assert_false(explore_forges(&effects, 0, NULL, NULL, 0)); /* its own */
    assert_true(explore_forges(&effects, 1, NULL, NULL, 0));
    sent->term = 4;
    assert_true(explore_forges(&effects, 1, &token, &waited, 1));
    sent->term = 3;
    sent->sent_us = 36;
    assert_true(explore_forges(&effects, 1, &token, NULL, 0));
    sent->kind = MESSAGE_ELECTION; /* carries no vote */
    assert_false(explore_forges(&effects, 1, NULL, NULL, 0));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_model_and_the_ring_stay_equal),
        cmocka_unit_test(a_token_that_nobody_handed_on_is_forged),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
