/* Goal: the clock stops at the moment a condition becomes true.  Method: `:until` in the dashboard
 * of a simulated ring. */
#include "tui_rig.h"

/* When the expectation was met; -1: it was not. */
static int64_t met_us(const char *text) {
    const struct view *view = present_view(&d);
    for (int back = 0; back < VIEW_NOTABLE_MAX && (uint64_t)back < view->notable_count; back++) {
        const struct event *event = &view_log_at(view, back)->event;
        if (event->kind == EVENT_EXPECT && event->met && strcmp(event->text, text) == 0)
            return event->t_us;
    }
    return -1;
}

/* Plays the past from here to the breakpoint. */
static int64_t until_again(const char *condition, int64_t from_us) {
    go_to(&d, from_us);
    type(":until ");
    type(condition);
    type("\n ");
    for (int i = 0; i < 3000 && d.breakpoint.active; i++) pass(0);
    assert_false(d.breakpoint.active);
    return d.now_us;
}

static void expect_wait_and_a_breakpoint_come_true_at_the_same_moment(void **state) {
    static const char none[] = "quorum none\n", majority[] = "quorum majority\n";
    static const struct {
        const char *condition, *settings, *keys;
    } rows[] = {
        { "leader in others", majority, "K" },
        { "leader B", majority, "K" },
        { "no leader", majority, "K" },
        { "no leader for 300ms", majority, "K" },
        { "agreement in others for 1s", majority, "K" },
        { "stable for 3s", majority, "K" },
        { "role A down", majority, "K" },
        { "term 2", majority, "K" },
        { "term others >= 2", majority, "K" },
        { "lease < 100ms", majority, ":isolate leader\n" },
        { "violation", none, ":partition minority | majority\n" },
        { "violation S2", none, ":partition minority | majority\n" },
        { "write refused", none, ":partition minority | majority\n" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        static struct scenario scenario;
        struct scenario_error error;
        char file[100], expects[100];
        const bool lasts = strstr(rows[i].condition, " for ") != NULL;
        open_led_ring(rows[i].settings);
        const int64_t from_us = d.now_us;
        pass(100 * US_PER_MS);
        snprintf(file, sizeof file, "0s wait %s\n", rows[i].condition);
        assert_int_equal(scenario_parse(file, strlen(file), "", &scenario, &error, 1), 0);
        struct err_info out;
        assert_true(session_play(&session, &scenario, &out));
        snprintf(expects, sizeof expects, "expect %s within 60s", rows[i].condition);
        if (!lasts) {
            type(":");
            type(expects);
            type("\n");
        }
        type(":until ");
        type(rows[i].condition);
        type("\n");
        type(rows[i].keys);
        for (int k = 0; k < 6000 && !d.paused; k++) pass(0);
        const int64_t true_us = d.breakpoint.true_us;
        press(' ');
        pass(5 * US_PER_S);
        const int64_t expected_us = lasts ? true_us : met_us(expects);
        const int64_t awaited_us = session.player.index == 1 ? session.player.done_us : -1;
        if (d.breakpoint.active || expected_us != true_us || awaited_us != true_us)
            fail_msg("%s: until %lld, expect %lld, wait %lld", rows[i].condition,
                     (long long)true_us, (long long)expected_us, (long long)awaited_us);
        /* looked at in steps of a millisecond */
        assert_in_range(until_again(rows[i].condition, from_us), true_us, true_us + US_PER_MS);
        close_ring();
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(expect_wait_and_a_breakpoint_come_true_at_the_same_moment),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
