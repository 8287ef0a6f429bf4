/* Goal: what was done is a scenario that says what must come of it, and faults are taken back one
 * by one.  Method: statements typed in the dashboard of a simulated ring. */
#include "tui_rig.h"

#include <stdlib.h>

#include "run.h"

/* The scenario as it would be saved now; static. */
static const char *written(void) {
    static char *text;
    size_t length = 0;
    free(text);
    FILE *out = open_memstream(&text, &length);
    recorder_write(d.recorder, present_view(&d)->state, &session.header, "mine", out);
    fclose(out);
    return text;
}

static const struct scenario *parsed(void) {
    static struct scenario scenario;
    struct scenario_error error;
    const char *text = written();
    if (scenario_parse(text, strlen(text), "", &scenario, &error, 1) != 0)
        fail_msg("%u:%u: %s\n%s", error.line, error.column, error.message, text);
    return &scenario;
}

static void is_written(const char *part) {
    (void)parsed();
    if (strstr(written(), part) == NULL) fail_msg("no \"%s\" in\n%s", part, written());
}

static void after(const char *statements, const char *end) {
    type(statements);
    is_written(end);
}

/* ---- the scenario ------------------------------------------------------------------------ */

static void it_ends_with_agreement_of_those_who_can(void **state) {
    open_ring("quorum majority\n");
    after("", "\n+0s expect agreement within");
    after("k", "\n+0s expect agreement within");
    after(":partition A B | C D E\n", "\n+0s expect agreement in C D E within");
    after(":stall C\n", "\n+0s expect no leader within");
    after("h:wake C\n", "\n+0s expect agreement within");
    after(":kill B C\n", "\n+0s expect no leader within"); /* 2 of 5 */
    close_ring();
    open_ring("quorum active\n"); /* counts those not killed */
    after(":kill A B C D\n", "\n+0s expect agreement within");
    after(":revive A B C\n:partition A | B | C\n", "\n+0s expect no leader within");
    close_ring();
    open_ring("nodes 2\nquorum none\n");
    after(":partition A | B\n", "\n# not promised as things are: +0s expect agreement in A within");
    pass(3 * US_PER_S); /* A leads by now; the next election might have made two leaders */
    is_written("\n+0s expect agreement in A within");
    close_ring();
}

static void what_came_of_it_is_expected_again(void **state) {
    open_led_ring("quorum majority\n");
    pass(US_PER_S);
    type(":partition A B | C D E\n");
    pass(6 * US_PER_S);
    is_written("\n+0s expect leader A within 7s\n");
    is_written(" partition A B | C D E\n+0s expect no leader within 7s\n"
               "+0s expect leader C within 7s\n");
    type(":heal\n");
    pass(3 * US_PER_S);
    type(":kill E\n"); /* disturbs nobody for as long as a lease lasts ... */
    pass(5 * US_PER_S);
    type(":kill B\n"); /* ... nor does this, but that was not waited for */
    pass(US_PER_S);
    type(":revive B\n");
    is_written(" kill E\n+0s expect stable for 2s\n");
    is_written(" revive B\n+0s expect agreement within");
    close_ring();
    open_led_ring("quorum none\n");
    type(":partition A B | C D E\n");
    pass(6 * US_PER_S);
    is_written("+0s expect violation S2 within ");
    is_written("+0s expect write refused within ");
    close_ring();
}

static int exit_of(const struct scenario *scenario, enum quorum_policy policy) {
    static struct session again;
    static struct event event;
    struct settings over;
    struct trace_header header;
    settings_init(&over);
    over.quorum = policy;
    over.given = 1u << SETTING_QUORUM;
    assert_true(setup_header(&over, scenario, NULL, &header, &(struct complaints){ 0 }));
    const struct session_options opening = { .header = &header, .scenario = scenario };
    assert_int_equal(session_open(&again, &opening), ERR_NONE);
    while (session_next(&again, true, &event) == ENGINE_EVENT) continue;
    session_close(&again);
    return again.monitor.verdict.exit;
}

/* Commands at random moments, some in the middle of an election. */
static void act_at_random(struct chooser *chance) {
    static const char *const commands[] = {
        ":kill leader\n", ":stall leader\n", ":isolate leader\n",        ":kill C\n",
        ":heal\n",        ":revive all\n",   ":partition A B | C D E\n", ":partition A C D | B E\n",
        ":wake all\n",    ":stall B D\n"
    };
    enum { COMMANDS = sizeof commands / sizeof commands[0] };
    for (uint32_t left = 1 + choose(chance, 4); left > 0; left--) {
        pass(choose(chance, 2) == 0 ? choose(chance, 2000) * US_PER_MS : 5 * US_PER_S);
        type(commands[choose(chance, COMMANDS)]);
        press(CODE_ESC); /* it may have been refused */
    }
    pass(choose(chance, 6000) * US_PER_MS);
}

static void what_is_saved_passes_when_it_is_played(void **state) {
    static const char *const policies[] = { "quorum active\n", "quorum majority\n",
                                            "quorum none\n" };
    struct chooser chance;
    chooser_init(&chance, 7);
    for (int i = 0; i < 45; i++) {
        open_led_ring(policies[i % 3]);
        const enum quorum_policy policy = session.header.elect.policy;
        act_at_random(&chance);
        if (exit_of(parsed(), policy) != EXIT_HOLDS) fail_msg("fails:\n%s", written());
        close_ring();
    }
}

static void what_is_saved_fails_where_another_rule_tells_another_story(void **state) {
    open_led_ring("quorum majority\n");
    type(":partition A B | C D E\n");
    pass(5 * US_PER_S);
    assert_int_equal(exit_of(parsed(), QUORUM_MAJORITY), EXIT_HOLDS);
    assert_int_equal(exit_of(parsed(), QUORUM_NONE), EXIT_VIOLATED);
    close_ring();
}

static void what_is_not_promised_is_only_a_comment(void **state) {
    open_ring("nodes 3\nquorum majority\n");
    after(":loss 90\n", "\n# not promised as things are: +0s expect agreement within");
    after(":loss 0\n", "\n+0s expect agreement within");
    after(":cut A > B\n", "\n# hard to say: +0s expect agreement"); /* C hears both */
    close_ring();
}

static void what_was_expected_stands_where_it_was_decided(void **state) {
    struct event event = { .kind = EVENT_EXPECT, .t_us = 3 * US_PER_S, .met = true };
    open_ring("nodes 3\n");
    memcpy(event.text, "expect leader B within 5s", 26);
    recorder_event(d.recorder, &event, present_view(&d));
    is_written("\n3s expect leader B within 5s\n+0s");
    event.met = false;
    recorder_event(d.recorder, &event, present_view(&d));
    is_written("\n# not met: 3s expect leader B within 5s\n+0s");
    event.met = true; /* is about what comes after, and that may have been changed since */
    memcpy(event.text, "expect stable for 2s", 21);
    recorder_event(d.recorder, &event, present_view(&d));
    is_written("\n# met: 3s expect stable for 2s\n+0s");
    close_ring();
}

static void a_full_record_says_that_more_was_done(void **state) {
    open_ring("nodes 3\n");
    const struct event event = { .kind = EVENT_COMMAND, .command = command_of(COMMAND_HEAL) };
    for (int i = 0; i < RECORDED_MAX + 1; i++) recorder_event(d.recorder, &event, present_view(&d));
    is_written("\n# more was done");
    assert_int_equal(parsed()->count, RECORDED_MAX + 1);
    close_ring();
}

/* ---- taking faults back ------------------------------------------------------------------- */

/* z takes back these, in this order, and then nothing is in force. */
static void takes_back(const char *statements, const char *const *faults) {
    open_ring("quorum majority\n");
    type(statements);
    for (; *faults != NULL; faults++) {
        press('z');
        d.answer[strcspn(d.answer, ";")] = '\0'; /* then: what follows from it */
        if (strncmp(d.answer, "undone: ", 8) != 0 || strcmp(d.answer + 8, *faults) != 0)
            fail_msg("%s: %s, not %s", statements, d.answer, *faults);
    }
    press('z');
    assert_string_equal(d.answer, "nothing to undo: no fault is in force");
    const struct state *ring = present_view(&d)->state;
    assert_true(set_equal(state_awake(ring), set_all(5)));
    assert_false(cuts_any(&ring->cuts));
    is_written("\n+0s expect agreement within"); /* no fault of messages or clocks is left */
    close_ring();
}

static void z_takes_back_the_last_fault_that_is_in_force(void **state) {
    takes_back("k2s3i", (const char *const[]){ "isolate C", "stall B", "kill A", NULL });
    takes_back("k2kr", (const char *const[]){ "kill A", NULL }); /* B was revived by hand */
    takes_back(
        ":partition A B | C D E\n:partition A | B C D E\n:cut C D\n",
        (const char *const[]){ "cut C D", "partition A | B C D E", "partition A B | C D E", NULL });
    takes_back(":loss 10 A > B\n:drift C 30000\n:delay 5ms\n",
               (const char *const[]){ "delay 5ms", "drift C 30000", "loss 10 A > B", NULL });
    takes_back(":loss 10 A > B\n:loss 20 B > C\n:loss 0 A > B\n",
               (const char *const[]){ "loss 20 B > C", NULL });
    takes_back(":loss 10\n:loss 20\n", (const char *const[]){ "loss 20", NULL });
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_ends_with_agreement_of_those_who_can),
        cmocka_unit_test(what_came_of_it_is_expected_again),
        cmocka_unit_test(what_is_saved_passes_when_it_is_played),
        cmocka_unit_test(what_is_saved_fails_where_another_rule_tells_another_story),
        cmocka_unit_test(what_is_not_promised_is_only_a_comment),
        cmocka_unit_test(what_was_expected_stands_where_it_was_decided),
        cmocka_unit_test(a_full_record_says_that_more_was_done),
        cmocka_unit_test(z_takes_back_the_last_fault_that_is_in_force),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
