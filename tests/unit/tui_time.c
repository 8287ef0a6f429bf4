/* Goal: the beginning of an election is not missed, however late a frame comes. */
#include "tui_rig.h"

static void a_late_frame_finds_the_election_at_its_beginning(void **state) {
    open_led_ring("");
    set_speed(&d, 0);
    type("K");
    while (d.pace.change_us == TIME_NEVER || d.present_us < d.pace.change_us - 50000) pass(0);
    const int64_t change_us = d.pace.change_us;
    assert_true(d.present_us < change_us);
    clock_pass(240000);
    d.real_us = clock_now_us();
    take_events(&d);
    assert_in_range(d.present_us, change_us, change_us + 24000);
    assert_int_equal(speed_now(&d), 100);
    close_ring();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_late_frame_finds_the_election_at_its_beginning),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
