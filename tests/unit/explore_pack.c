/* A packed state means the same as the state it came from.  Random walks are made on one state that
 * lives on, with absolute times, terms and hop numbers, and on its copy that is packed and unpacked
 * at every step.  Both must offer the same moves, pack to the same bytes and be judged alike. */
#include "explore_kit.h"

enum { WALKS = 60, STEPS = 250 };

static struct explore_state living, copy;
static struct move_log living_log = { .complete = true }, copy_log;
static struct judge_safety whole; /* has seen the whole walk */

static bool whole_judge_objects(void) {
    struct violations found = { 0 };
    for (int i = 0; i < living_log.count; i++) {
        judge_safety_event(&whole, &living_log.event[i], &found);
    }
    for (int i = 0; i < found.count; i++) {
        if (property_applies(found.v[i].property, &living.config->elect)) return true;
    }
    return false;
}

/* True: the move violates something. */
static bool make_move(struct explore_state *self, struct move move, struct move_log *log) {
    struct judge_safety judge;
    struct violation violation;
    state_judge_resume(&judge, self);
    explore_apply(self, move, log);
    const bool violated = state_judge_move(&judge, self, log, &violation);
    reduce_normalize(self);
    return violated;
}

static size_t assert_same_bytes(void) {
    uint8_t one[PACK_BYTES_MAX], other[PACK_BYTES_MAX];
    const size_t bytes = pack_state(&living, one);
    assert_int_equal(pack_state(&copy, other), bytes);
    assert_memory_equal(one, other, bytes);
    return bytes;
}

/* False: it has ended with a violation, or beyond the bounds. */
static bool walk(struct kit kit, uint64_t seed) {
    const struct explore_config config = kit_config(kit);
    struct judge_safety judge;
    struct violation violation;
    struct chooser chooser;
    chooser_init(&chooser, seed);
    judge_safety_init(&whole, &(struct trace_header){ .elect = config.elect });
    explore_start(&living, &config, chooser_next(&chooser) % explore_starts(&config), &living_log);
    assert_false(whole_judge_objects());
    state_judge_resume(&judge, &living);
    assert_false(state_judge_move(&judge, &living, &living_log, &violation));
    reduce_normalize(&living);

    for (int step = 0; step < STEPS; step++) {
        uint8_t packed[PACK_BYTES_MAX];
        unpack_state(packed, pack_state(&living, packed), &config, &copy);
        assert_same_bytes();

        struct move moves[MOVES_MAX], copy_moves[MOVES_MAX];
        const int count = explore_moves(&living, moves);
        assert_int_equal(explore_moves(&copy, copy_moves), count);
        assert_memory_equal(moves, copy_moves, (size_t)count * sizeof moves[0]);

        const struct move move = kit_pick(&chooser, moves, count);
        (void)make_move(&living, move, &living_log);
        const bool violated = make_move(&copy, move, &copy_log);
        assert_int_equal(violated, whole_judge_objects());
        assert_int_equal(state_judge_agreement(&copy), state_judge_agreement(&living));
        assert_int_equal(state_judge_bound_ticks(&copy), state_judge_bound_ticks(&living));
        for (uint8_t i = 0; i < kit.nodes; i++) {
            if (living.node[i].life != LIFE_DOWN) elect_check(&living.node[i].elect, &config.elect);
        }
        if (violated || assert_same_bytes() == 0) return false;
    }
    return true;
}

static void a_packed_state_goes_on_like_the_one_it_came_from(void **state) {
    static const struct kit kits[] = {
        RING(2, MAJORITY, { 3, 0, 2, 2, 2 }),
        RING(3, MAJORITY, { 4 }),
        RING(3, MAJORITY, { 3, 2, 3, 2, 3, 2, 2, 3 }),
        RING(3, ACTIVE, { 6, 1, 2, 1, 1, 1, 1, 4 }),
        RING(4, ACTIVE, { 8 }),
        RING(3, NONE, { 2, 1, 1, 1, 1, 2, 1, 1 }),
        RING(3, MAJORITY, { 2, 1, 1, 1, 1, 1 }, .drift = true),
        RING(3, MAJORITY, { 2, 1, 1, 1, 1, 1, 0, 2 }, .hop = 1),
        RING(3, MAJORITY, { 2, 1, 2, 1, 1, 1 }, .full = true),
        RING(3, MAJORITY, { 2, 0, 1 }, .any = true),
        RING(5, MAJORITY, { 3, 1, 1, 1, 1, 1, 1, 2 }),
    };
    for (size_t k = 0; k < COUNT_OF(kits); k++) {
        for (uint64_t seed = 1; seed <= WALKS; seed++) {
            assert_true(walk(kits[k], seed) || kits[k].policy == QUORUM_NONE);
        }
    }
}

/* Without violations this would prove nothing, so there must be some. */
static void broken_rules_are_judged_alike_packed_or_not(void **state) {
    static const char *const rules[] = { "vote-once",   "promise",
                                         "abstain",     "lease-within-promise",
                                         "home-quorum", "home-term",
                                         "term-order",  "stable-storage",
                                         "hold-off" };
    int caught = 0;
    for (size_t r = 0; r < COUNT_OF(rules); r++) {
        struct kit kit = RING(3, MAJORITY, { 5, 1, 3, 2, 3, 2 }, .broken = { rules[r] });
        if (strcmp(rules[r], "hold-off") == 0) kit.policy = QUORUM_ACTIVE;
        bool holds = true;
        for (uint64_t seed = 1; seed <= WALKS; seed++) holds &= walk(kit, seed);
        caught += !holds;
    }
    assert_true(caught >= 5);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_packed_state_goes_on_like_the_one_it_came_from),
        cmocka_unit_test(broken_rules_are_judged_alike_packed_or_not),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
