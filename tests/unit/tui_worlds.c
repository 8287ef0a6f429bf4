/* Goal: of two worlds that differ in nothing the second always stands as the first: now, in the
 * past, on a branch.  Where the second has no quorum, one cut shows the difference. */
#include "tui_rig.h"

/* Before each frame. */
static const struct view *second(void) {
    while (!worlds_follow(&d)) continue;
    assert_non_null(d.second);
    if (!d.playhead.past) assert_int_equal(d.second->session.now_us, d.now_us);
    return second_view(d.second, d.now_us);
}

static void assert_same(void) {
    const struct state *here = d.view->state, *there = second()->state;
    assert_int_equal(here->events, there->events);
    assert_int_equal(here->flight_count, there->flight_count);
    for (uint8_t i = 0; i < here->elect.nodes; i++) {
        const struct state_node *one = &here->node[i], *other = &there->node[i];
        assert_int_equal(state_status(here, i, d.now_us), state_status(there, i, d.now_us));
        assert_int_equal(one->term, other->term);
        assert_int_equal(one->voted, other->voted);
        assert_int_equal(one->promise_us, other->promise_us);
        assert_int_equal(one->lease_us, other->lease_us);
    }
}

static void pass_and_compare(int64_t us) {
    for (int64_t done_us = 0; done_us < us; done_us += 70 * US_PER_MS) {
        pass(60 * US_PER_MS);
        assert_same();
    }
}

static void the_same_world_stands_the_same_at_every_moment(void **state) {
    open_led_ring("");
    type("K:beside quorum active\n"); /* in the middle of a run */
    assert_same();
    pass_and_compare(3 * US_PER_S);
    type(":partition minority | majority\n:loss 5%\n");
    assert_same();
    type("r");
    pass_and_compare(3 * US_PER_S);
    type("zz");
    pass_and_compare(2 * US_PER_S);
    for (int64_t t_us = d.present_us; t_us > 0; t_us -= 97 * US_PER_MS + 1) {
        go_to(&d, t_us);
        assert_same();
    }
    close_ring();
}

static void a_branch_has_a_second_world_of_its_own(void **state) {
    open_led_ring("");
    type(":beside quorum active\n");
    pass(US_PER_S);
    type("K");
    pass(2 * US_PER_S);
    assert_same();
    go_to(&d, 500 * US_PER_MS);
    type(":kill C\n ");
    assert_int_equal(d.branches.count, 2);
    pass_and_compare(2 * US_PER_S);
    assert_true(second()->state->node[0].live);
    assert_false(second()->state->node[2].live);
    close_ring();
}

/* Its moments are others: the picked one would be gone to in the first world. */
static void only_the_story_of_the_first_world_is_clicked(void **state) {
    int steps[2] = { 0, 0 };
    open_led_ring("");
    type("W:partition minority | majority\n");
    pass(4 * US_PER_S);
    (void)second();
    draw_at(40, 120);
    for (int row = 0; row < 40; row++) {
        for (int col = 0; col < 120; col++) {
            steps[col / 60] += cells_click(&d.cells, row, col).on == CLICK_STEP;
        }
    }
    assert_int_equal(steps[0], 0);
    assert_true(steps[1] > 0);
    close_ring();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_same_world_stands_the_same_at_every_moment),
        cmocka_unit_test(a_branch_has_a_second_world_of_its_own),
        cmocka_unit_test(only_the_story_of_the_first_world_is_clicked),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
