/* Goal: a packed state means the same as the state it came from.  Method: random
 * walks, once on one state that goes on for ever (absolute times, terms and hop
 * numbers), once packed and opened again at every step; both must always pack to
 * the same bytes, offer the same moves and be judged alike. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/normalize.h"
#include "explore_kit.h"

enum { WALKS = 60, STEPS = 250 };

static struct explore_state going_on, before, opened, after;
static struct move_log log_on, log_opened;
static struct judge_safety whole, pieces;
static struct pack pack_on, pack_opened;

static const struct kit kits[] = {
    { .nodes = 2, .policy = QUORUM_MAJORITY, .bound = { 3, 0, 2, 2, 2, 0, 0 } },
    { .nodes = 3, .policy = QUORUM_MAJORITY, .bound = { 4, 0, 0, 0, 0, 0, 0 } },
    { .nodes = 3, .policy = QUORUM_MAJORITY, .bound = { 3, 2, 3, 2, 3, 2, 2, 3 } },
    { .nodes = 3, .policy = QUORUM_ACTIVE, .bound = { 6, 1, 2, 1, 1, 1, 1, 4 } },
    { .nodes = 4, .policy = QUORUM_ACTIVE, .bound = { 8, 0, 0, 0, 0, 0, 0 } },
    { .nodes = 3, .policy = QUORUM_NONE, .bound = { 2, 1, 1, 1, 1, 2, 1, 1 } },
    { .nodes = 3, .policy = QUORUM_MAJORITY, .bound = { 2, 1, 1, 1, 1, 1, 0 }, .drift = true },
    { .nodes = 3, .policy = QUORUM_MAJORITY, .bound = { 2, 1, 1, 1, 1, 1, 0, 2 }, .hop = 1 },
    { .nodes = 3, .policy = QUORUM_MAJORITY, .bound = { 2, 1, 2, 1, 1, 1, 0 }, .full = true },
    { .nodes = 3, .policy = QUORUM_MAJORITY, .bound = { 2, 0, 1, 0, 0, 0, 0 }, .any = true },
    { .nodes = 5, .policy = QUORUM_MAJORITY, .bound = { 3, 1, 1, 1, 1, 1, 1, 2 } },
};

/* Faults are rarer than what goes by itself, or nothing ever gets done. */
static int pick_move(struct chooser *chooser, const struct move *moves, int count) {
    for (int tries = 0; tries < 20; tries++) {
        const int at = (int)choose(chooser, (uint32_t)count);
        if (!move_is_fault(moves[at]) || choose(chooser, 12) == 0) return at;
    }
    return 0;
}

static int judge_on(const struct explore_config *config) {
    struct violations found = { 0 };
    int kept = 0;
    for (int i = 0; i < log_on.count; i++) {
        judge_safety_event(&whole, &log_on.event[i], &found);
    }
    for (int i = 0; i < found.count; i++) {
        kept += property_applies(found.v[i].property, &config->elect);
    }
    return kept;
}

static void begin(const struct explore_config *config, uint64_t index) {
    const struct trace_header header = { .elect = config->elect };
    struct violation found[VIOLATIONS_MAX];
    judge_safety_init(&whole, &header);
    log_on.complete = true;
    start_make(config, index, &going_on, &log_on);
    explore_normalize(&going_on);
    assert_int_equal(judge_on(config), 0);
    judge_resume(&pieces, &going_on);
    assert_int_equal(judge_move(&pieces, &going_on, &log_on, found), 0);
}

/* One step of both; false when the walk is over. */
static bool step_both(const struct explore_config *config, struct chooser *chooser) {
    struct move moves[MOVES_MAX], moves_opened[MOVES_MAX];
    struct violation found[VIOLATIONS_MAX];
    assert_true(pack_state(&going_on, &pack_on));
    unpack_state(pack_on.at, pack_on.bytes, config, &opened);
    assert_true(pack_state(&opened, &pack_opened));
    assert_int_equal(pack_on.bytes, pack_opened.bytes);
    assert_memory_equal(pack_on.at, pack_opened.at, pack_on.bytes);

    const int count = explore_moves(&going_on, moves);
    assert_int_equal(explore_moves(&opened, moves_opened), count);
    assert_memory_equal(moves, moves_opened, (size_t)count * sizeof moves[0]);
    const struct move move = moves[pick_move(chooser, moves, count)];

    explore_copy(&before, &going_on);
    explore_apply(&going_on, move, &log_on);
    judge_resume(&pieces, &before);
    (void)judge_move(&pieces, &going_on, &log_on, found);
    explore_normalize(&going_on);
    for (uint8_t i = 0; i < config->elect.nodes; i++) {
        if (going_on.node[i].life == LIFE_DOWN) continue;
        elect_check(&going_on.node[i].elect, &config->elect);
    }

    explore_copy(&after, &opened);
    explore_apply(&after, move, &log_opened);
    judge_resume(&pieces, &opened);
    const int verdict = judge_move(&pieces, &after, &log_opened, found);
    explore_normalize(&after);
    assert_int_equal(explore_agreement(&after), explore_agreement(&going_on));
    assert_int_equal(explore_bound_ticks(&after), explore_bound_ticks(&going_on));

    const int verdict_on = judge_on(config);
    assert_int_equal(verdict > 0, verdict_on > 0);
    const bool on = pack_state(&going_on, &pack_on);
    assert_int_equal(pack_state(&after, &pack_opened), on);
    if (!on || verdict > 0) return false;
    assert_int_equal(pack_on.bytes, pack_opened.bytes);
    assert_memory_equal(pack_on.at, pack_opened.at, pack_on.bytes);
    return true;
}

static void walk_kit(struct kit kit, uint64_t seed, int *violations, int *steps) {
    const struct explore_config config = kit_config(kit);
    struct chooser chooser;
    chooser_init(&chooser, seed);
    begin(&config, chooser_next(&chooser) % start_count(&config));
    for (int i = 0; i < STEPS; i++, (*steps)++) {
        if (step_both(&config, &chooser)) continue;
        (*violations)++;
        return;
    }
}

static void a_packed_state_goes_on_like_the_stage_it_came_from(void **state) {
    for (size_t k = 0; k < sizeof kits / sizeof kits[0]; k++) {
        int violations = 0, steps = 0;
        for (uint64_t seed = 1; seed <= WALKS; seed++) {
            walk_kit(kits[k], seed, &violations, &steps);
        }
        /* with quorum none two leaders are nothing special */
        if (kits[k].policy != QUORUM_NONE) assert_int_equal(violations, 0);
    }
}

/* The verdict on broken protocols is the same, too; without violations this
 * would say nothing, so there must be some. */
static void broken_rules_are_judged_alike_packed_or_not(void **state) {
    static const char *const rules[] = { "vote-once",   "promise",
                                         "abstain",     "lease-within-promise",
                                         "home-quorum", "home-term",
                                         "term-order",  "stable-storage",
                                         "hold-off" };
    int caught = 0;
    for (size_t r = 0; r < sizeof rules / sizeof rules[0]; r++) {
        struct kit kit = { .nodes = 3,
                           .policy = QUORUM_MAJORITY,
                           .bound = { 5, 1, 3, 2, 3, 2, 0 },
                           .broken = rules[r] };
        if (strcmp(rules[r], "hold-off") == 0) kit.policy = QUORUM_ACTIVE;
        int violations = 0, steps = 0;
        for (uint64_t seed = 1; seed <= WALKS; seed++) walk_kit(kit, seed, &violations, &steps);
        caught += violations > 0;
    }
    assert_true(caught >= 5);
}

static void fingerprints_are_never_zero_and_differ(void **state) {
    assert_int_not_equal(pack_fingerprint((const uint8_t *)"", 0), 0);
    assert_int_not_equal(pack_fingerprint((const uint8_t *)"a", 1),
                         pack_fingerprint((const uint8_t *)"b", 1));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_packed_state_goes_on_like_the_stage_it_came_from),
        cmocka_unit_test(broken_rules_are_judged_alike_packed_or_not),
        cmocka_unit_test(fingerprints_are_never_zero_and_differ),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
