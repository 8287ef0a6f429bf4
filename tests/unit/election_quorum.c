/* Goal: when a set of signatures is a quorum, for every policy and size. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "election.h"

static void majority_takes_more_than_half_of_the_configured_nodes(void **state) {
    static const uint8_t needed[NODES_MAX + 1] = { 0, 0, 2, 2, 3, 3, 4, 4, 5, 5, 6 };
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        assert_int_equal(quorum_size(QUORUM_MAJORITY, nodes, SET_EMPTY), needed[nodes]);
        for (unsigned bits = 0; bits < 1u << nodes; bits++) {
            const struct node_set set = { (uint16_t)bits };
            /* the list does not matter */
            assert_int_equal(quorum_holds(QUORUM_MAJORITY, nodes, set_of(0), set),
                             set_count(set) >= needed[nodes]);
        }
    }
}

static void active_takes_more_than_half_of_the_list_and_counts_nobody_else(void **state) {
    for (unsigned list = 0; list < 1u << 5; list++) {
        const struct node_set members = { (uint16_t)list };
        for (unsigned bits = 0; bits < 1u << 5; bits++) {
            const struct node_set set = { (uint16_t)bits };
            int in_list = 0;
            for (uint8_t i = 0; i < 5; i++) in_list += set_has(members, i) && set_has(set, i);
            assert_int_equal(quorum_holds(QUORUM_ACTIVE, 5, members, set),
                             in_list * 2 > set_count(members));
        }
    }
}

static void without_a_quorum_one_awake_node_is_enough(void **state) {
    const struct node_set blocked[NODES_MAX] = { SET_EMPTY };
    assert_true(quorum_is_connected(QUORUM_NONE, 3, set_all(3), set_of(1), blocked));
    assert_false(quorum_is_connected(QUORUM_NONE, 3, set_all(3), SET_EMPTY, blocked));
}

static void named_cases_are_as_promised(void **state) {
    static const struct {
        const char *what;
        enum quorum_policy policy;
        uint8_t nodes;
        uint16_t members, signatures;
        bool holds;
    } rows[] = {
        { "of two nodes both", QUORUM_MAJORITY, 2, 0, 0x3, true },
        { "one of two is none", QUORUM_MAJORITY, 2, 0, 0x1, false },
        { "the survivor of two", QUORUM_ACTIVE, 2, 0x1, 0x1, true },
        { "both still listed: one is none", QUORUM_ACTIVE, 2, 0x3, 0x1, false },
        { "an even split of four", QUORUM_MAJORITY, 4, 0, 0x3, false },
        { "an even split of a list of four", QUORUM_ACTIVE, 5, 0xf, 0x13, false },
        { "an empty list has no quorum", QUORUM_ACTIVE, 3, 0, 0x7, false },
        { "none counts nothing", QUORUM_NONE, 3, 0, 0, true },
        { "the last of ten", QUORUM_ACTIVE, 10, 0x200, 0x200, true },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const bool holds =
            quorum_holds(rows[i].policy, rows[i].nodes, (struct node_set){ rows[i].members },
                         (struct node_set){ rows[i].signatures });
        if (holds != rows[i].holds) fail_msg("%s", rows[i].what);
    }
}

static void the_size_is_the_smallest_number_that_holds(void **state) {
    assert_int_equal(quorum_size(QUORUM_NONE, 7, set_all(7)), 1);
    for (uint8_t count = 0; count <= NODES_MAX; count++) {
        const struct node_set members = set_all(count);
        const uint8_t size = quorum_size(QUORUM_ACTIVE, NODES_MAX, members);
        assert_int_equal(size, count / 2 + 1);
        if (count == 0) continue;
        assert_true(quorum_holds(QUORUM_ACTIVE, NODES_MAX, members, set_all(size)));
        assert_false(quorum_holds(QUORUM_ACTIVE, NODES_MAX, members, set_all((uint8_t)(size - 1))));
    }
}

static void two_quorums_of_lists_one_change_apart_share_a_node(void **state) {
    for (unsigned list = 1; list < 1u << 5; list++) {
        for (uint8_t node = 0; node < 5; node++) {
            const struct node_set before = { (uint16_t)list };
            const struct node_set after = { (uint16_t)(list ^ 1u << node) };
            for (unsigned a = 0; a < 1u << 5; a++) {
                if (!quorum_holds(QUORUM_ACTIVE, 5, before, (struct node_set){ (uint16_t)a })) {
                    continue;
                }
                const struct node_set rest = { (uint16_t)(~a & 0x1f) };
                assert_false(quorum_holds(QUORUM_ACTIVE, 5, after, rest));
            }
        }
    }
}

static void policies_have_names_and_help(void **state) {
    for (unsigned i = 0; i < QUORUM_COUNT; i++) {
        assert_true(strlen(quorum_table[i].name) > 0);
        assert_true(strlen(quorum_table[i].help) > 0);
    }
}

static bool reach_each_other(struct node_set set, const struct node_set blocked[]) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(set, node) && !set_is_empty(set_and(set, blocked[node]))) return false;
    }
    return true;
}

/* Against every subset, one after the other. */
static void a_quorum_is_connected_when_all_in_it_reach_each_other(void **state) {
    struct chooser chance;
    int found = 0;
    chooser_init(&chance, 8);
    enum { RINGS = 1000 };
    for (int ring = 0; ring < RINGS; ring++) {
        struct node_set blocked[NODES_MAX] = { { 0 } };
        const uint8_t nodes = (uint8_t)(NODES_MIN + choose(&chance, NODES_MAX - 1));
        const struct node_set members = { (uint16_t)choose(&chance, 1u << nodes) };
        const struct node_set absent = set_of((uint8_t)choose(&chance, NODES_MAX));
        const struct node_set awake = set_minus(set_all(nodes), absent);
        const enum quorum_policy policy = ring % 2 == 0 ? QUORUM_ACTIVE : QUORUM_MAJORITY;
        for (uint32_t cuts = choose(&chance, 3u * nodes); cuts > 0; cuts--) {
            const uint8_t from = (uint8_t)choose(&chance, nodes);
            const uint8_t to = (uint8_t)choose(&chance, nodes);
            if (from != to) blocked[from] = set_with(blocked[from], to);
        }
        bool expected = false;
        for (unsigned bits = 1; bits < 1u << nodes; bits++) {
            const struct node_set set = { (uint16_t)bits };
            if (!set_is_empty(set_minus(set, awake)) || !reach_each_other(set, blocked)) continue;
            expected = expected || quorum_holds(policy, nodes, members, set);
        }
        assert_int_equal(quorum_is_connected(policy, nodes, members, awake, blocked), expected);
        found += expected;
    }
    assert_in_range(found, RINGS / 5, RINGS * 4 / 5);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(majority_takes_more_than_half_of_the_configured_nodes),
        cmocka_unit_test(active_takes_more_than_half_of_the_list_and_counts_nobody_else),
        cmocka_unit_test(without_a_quorum_one_awake_node_is_enough),
        cmocka_unit_test(named_cases_are_as_promised),
        cmocka_unit_test(the_size_is_the_smallest_number_that_holds),
        cmocka_unit_test(two_quorums_of_lists_one_change_apart_share_a_node),
        cmocka_unit_test(policies_have_names_and_help),
        cmocka_unit_test(a_quorum_is_connected_when_all_in_it_reach_each_other),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
