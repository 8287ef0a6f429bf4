/* Goal: the log has one line for what is news, and what went wrong first is kept.  Method: what a
 * simulated ring tells in the dashboard. */
#include "tui_rig.h"

#include "tui/pages/pages.h"

static const struct view_line *line(int back) {
    return view_log_at(present_view(&d), back);
}

static void heartbeats_are_no_news(void **state) {
    open_led_ring("");
    pass(100 * US_PER_MS);
    const int lines = view_log_count(present_view(&d));
    const uint64_t events = present_view(&d)->state->events;
    pass(10 * US_PER_S);
    assert_int_equal(view_log_count(present_view(&d)), lines);
    assert_true(present_view(&d)->state->events > events + 100);
    for (int back = 0; back < lines; back++) /* a signature says already who is followed */
        assert_int_not_equal(line(back)->event.kind, EVENT_FOLLOW);
    close_ring();
}

static void what_repeats_is_counted_in_one_line(void **state) {
    int stands = 0;
    open_led_ring("nodes 3\nquorum majority\n");
    type(":isolate C\n");
    pass(10 * US_PER_S);
    for (int back = 0; line(back)->event.kind != EVENT_COMMAND; back++) {
        if (line(back)->event.kind != EVENT_STAND) continue;
        stands++;
        assert_true(line(back)->times > 5);
        assert_true(line(back)->last_us > line(back)->event.t_us + US_PER_S);
    }
    assert_int_equal(stands, 1);
    close_ring();
}

static void the_active_list_is_news_only_where_it_counts(void **state) {
    static const char *const policies[] = { "quorum majority\n", "quorum active\n" };
    for (int active = 0; active < 2; active++) {
        bool told = false;
        open_led_ring(policies[active]);
        type(":kill C\n");
        for (int back = 0; back < view_log_count(present_view(&d)); back++)
            told = told || line(back)->event.kind == EVENT_LIST;
        assert_int_equal(told, active);
        close_ring();
    }
}

static void a_full_log_keeps_the_newest(void **state) {
    open_ring("");
    for (int i = 0; i < VIEW_NOTABLE_MAX; i++) type(":note x\n");
    type(":note y\n");
    assert_int_equal(view_log_count(present_view(&d)), VIEW_NOTABLE_MAX);
    assert_string_equal(line(0)->event.command.note, "y");
    assert_string_equal(line(VIEW_NOTABLE_MAX - 1)->event.command.note, "x");
    close_ring();
}

static void the_first_violation_is_kept_and_expected_ones_do_not_count(void **state) {
    struct event event = { .kind = EVENT_VIOLATION, .property = PROPERTY_S2, .expected = true };
    open_ring("");
    const struct view *view = present_view(&d);
    memcpy(event.text, "so it is", 9);
    event.t_us = 1000;
    history_add(&d.playhead.history, &event);
    assert_int_equal(view->violations, 0);
    event.t_us = 2000;
    event.expected = false;
    history_add(&d.playhead.history, &event);
    assert_int_equal(view->violations, 1);
    assert_int_equal(view->property[PROPERTY_S2].unexpected, 1);
    assert_int_equal(view->property[PROPERTY_S2].first_us, 1000);
    assert_string_equal(view->property[PROPERTY_S2].detail, "so it is");
    close_ring();
}

static void the_log_of_a_day_has_whole_times(void **state) {
    struct event event = { .kind = EVENT_STAND, .t_us = 86372 * US_PER_S };
    open_ring("");
    history_add(&d.playhead.history, &event);
    press('e');
    assert_true(shows("23:59:32 "));
    close_ring();
}

static void what_broke_is_named_in_order(void **state) {
    static const enum property broken[] = { PROPERTY_S5, PROPERTY_S2, PROPERTY_S1 };
    struct event event = { .kind = EVENT_VIOLATION };
    open_ring("");
    for (int i = 0; i < 3; i++) {
        event.property = (uint8_t)broken[i];
        event.t_us = (3100 + i) * US_PER_MS;
        history_add(&d.playhead.history, &event);
    }
    assert_true(shows("lease within promises broken at 3.1 s +2   UNSAFE ✗"));
    close_ring();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(heartbeats_are_no_news),
        cmocka_unit_test(what_repeats_is_counted_in_one_line),
        cmocka_unit_test(the_active_list_is_news_only_where_it_counts),
        cmocka_unit_test(a_full_log_keeps_the_newest),
        cmocka_unit_test(the_first_violation_is_kept_and_expected_ones_do_not_count),
        cmocka_unit_test(the_log_of_a_day_has_whole_times),
        cmocka_unit_test(what_broke_is_named_in_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
