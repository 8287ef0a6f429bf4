/* Goal: a reader finds text, tasks and keys in time; without one nothing waits. */
#include "scenario_play.h"

/* ---- without a reader -------------------------------------------------------------------- */

static void expect_said(const char *text) {
    const char *said = player_next_text(&player);
    if (text == NULL) assert_null(said);
    else assert_string_equal(said, text);
}

static void alone_it_reads_on_does_what_is_asked_and_never_fails_by_waiting(void **state) {
    start("say one\nsay two\nask kill C\nwait leader\nwait key b\nwait no leader in A B\nwait "
          "leader B\n");
    expect_submit(0, "kill C");
    expect_said("one");
    expect_said("two");
    expect_said(NULL);
    carried_out(0);
    simple(0, EVENT_STOP, 2);
    expect_wait(0, MS(2000) + 1);
    lead(MS(5), 0, 1, MS(100));
    expect_wait(MS(5), MS(100));
    expect_wait(MS(100), MS(2100) + 1);
    expect_done(MS(2100) + 1);
}

/* ---- with a reader ------------------------------------------------------------------------ */

static void read_along(const char *text) {
    start(text);
    player.reader = true;
    lead(0, 0, 1, MS(100000));
    next(0);
}

/* The page as "one|two; Enter" */
static void expect_page(int step, int steps, enum page_wants wants, const char *words) {
    struct player_page page;
    char buffer[600];
    struct text out = text_in(buffer, sizeof buffer);
    assert_true(player_page(&player, ring.now_us, &page));
    for (int i = 0; i < page.line_count; i++) {
        text_add(&out, page.line[i]);
        text_add(&out, i + 1 < page.line_count ? "|" : "; ");
    }
    text_add(&out, page.text);
    assert_string_equal(buffer, words);
    assert_int_equal(page.wants, wants);
    assert_int_equal(page.step, step);
    assert_int_equal(page.steps, steps);
}

/* Somebody gives a command; what comes of it is told by the test. */
static void give(int64_t t_us, const char *text) {
    assert_true(command_parse(text, 3, &submitted));
    carried_out(t_us);
    next(t_us);
}

static void a_page_is_turned_with_enter_and_time_counts_from_then(void **state) {
    read_along("say one\nsay\nsay two\n\nsay three\n+10ms note x\n");
    assert_int_equal(action.kind, PLAYER_WAIT);
    expect_page(1, 2, PAGE_KEY, "one||two; Enter");
    assert_false(player_key(&player, "b"));
    assert_true(player_key(&player, "Enter"));
    expect_wait(MS(5), TIME_NEVER);
    expect_page(2, 2, PAGE_KEY, "three; Enter");
    assert_true(player_key(&player, "Enter"));
    expect_wait(MS(20), MS(30));
    expect_page(2, 2, PAGE_NOTHING, "three; ");
    assert_false(player_key(&player, "Enter"));
    expect_submit(MS(30), "note x");
}

static void the_last_page_wants_to_be_read_too(void **state) {
    struct player_page page;
    read_along("say the end\n");
    expect_page(1, 1, PAGE_KEY, "the end; Enter");
    assert_true(player_key(&player, "Enter"));
    expect_done(0);
    assert_false(player_page(&player, 0, &page));
    assert_false(player_key(&player, "Enter"));
}

static void what_is_asked_stands_below_its_page_and_turns_it(void **state) {
    read_along("say Kill it.\nask kill leader\nwait leader B\nsay Well done.\n");
    expect_page(1, 2, PAGE_COMMAND, "Kill it.; kill leader");
    assert_false(player_key(&player, "K")); /* what the key does counts */
    give(MS(1), "kill C");
    simple(MS(1), EVENT_STOP, 2);
    next(MS(1));
    expect_page(1, 2, PAGE_COMMAND, "Kill it.; kill leader");
    give(MS(2), "kill A");
    expect_page(1, 2, PAGE_COMMAND, "Kill it.; kill leader"); /* it still runs */
    simple(MS(3), EVENT_STOP, 0);
    next(MS(3));
    expect_page(1, 2, PAGE_EVENT, "Kill it.; leader B (nobody leads)");
    lead(MS(9000), 1, 2, MS(9100)); /* a reader's `wait` takes as long as it takes */
    next(MS(9000));
    expect_page(1, 2, PAGE_KEY, "Kill it.; Enter"); /* to be seen, with what came of it */
    assert_true(player_key(&player, "Enter"));
    next(MS(9000));
    expect_page(2, 2, PAGE_KEY, "Well done.; Enter");
}

static void is_turned_by_a_key(int64_t now_us) {
    for (int i = 0; i < 3; i++) next(now_us);
    expect_page(1, 2, PAGE_KEY, "one; Enter");
    assert_true(player_key(&player, "Enter"));
    next(now_us);
    expect_page(2, 2, PAGE_KEY, "two; Enter");
}

/* Whatever took its time below a text is to be seen with it. */
static void no_page_is_turned_by_time(void **state) {
    read_along("say one\nwait leader B\n+0s expect leader B within 1s\nsay two\n");
    lead(MS(6), 1, 2, MS(100000));
    is_turned_by_a_key(MS(6));
    read_along("say one\n+0s expect stable for 5ms\nsay two\n");
    is_turned_by_a_key(MS(6));
    read_along("say one\nask note x\nsay two\n");
    give(MS(5), "note x");
    is_turned_by_a_key(MS(5));
    read_along("say one\n+5ms note x\nsay two\n");
    assert_true(player_key(&player, "Enter"));
    next(0);
    expect_submit(MS(5), "note x");
    carried_out(MS(5));
    is_turned_by_a_key(MS(5));
}

/* Nothing is done to the ring while somebody reads, but it may be watched. */
static void what_is_expected_stands_below_its_page_too(void **state) {
    read_along("say Watch.\n+0s expect leader B within 1s\n+0s kill B\n");
    expect_page(1, 1, PAGE_EVENT, "Watch.; leader B (A leads in term 1)");
    lead(MS(1), 1, 2, MS(100));
    expect_told(MS(1), true, 2, "expect leader B within 1s");
    expect_wait(MS(1), TIME_NEVER);
    expect_page(1, 1, PAGE_KEY, "Watch.; Enter");
    assert_true(player_key(&player, "Enter"));
    expect_submit(MS(2), "kill B");
}

static void a_page_is_not_gone_before_it_was_read(void **state) {
    read_along("say A leads.\nwait leader\nask revive A\nsay next\n");
    expect_page(1, 2, PAGE_KEY, "A leads.; Enter"); /* both are so already */
    assert_true(player_key(&player, "Enter"));
    next(0);
    expect_page(2, 2, PAGE_KEY, "next; Enter");
    read_along("say Wait for B.\nwait leader B\nsay next\n");
    assert_true(player_key(&player, "Enter")); /* read while it waits */
    lead(MS(1), 1, 2, MS(100));
    next(MS(1));
    expect_page(2, 2, PAGE_KEY, "next; Enter");
}

static void a_kill_and_a_revival_may_be_asked_for_and_done_in_one_breath(void **state) {
    read_along("ask kill B\nask revive B\n");
    expect_page(1, 2, PAGE_COMMAND, "kill B");
    give(0, "kill B");
    simple(0, EVENT_STOP, 1);
    give(0, "revive B");
    expect_page(2, 2, PAGE_COMMAND, "revive B");
    simple(0, EVENT_START, 1);
    expect_done(0);
    read_along("ask kill B\nask revive B\n"); /* and nobody looked in between */
    assert_true(command_parse("kill B", 3, &submitted));
    carried_out(0);
    simple(0, EVENT_STOP, 1);
    assert_true(command_parse("revive B", 3, &submitted));
    carried_out(0);
    simple(0, EVENT_START, 1);
    expect_done(0);
}

/* However it is brought about: by a key, by other words, by one thing after the other. */
static void what_counts_is_what_has_come_of_it(void **state) {
    static const struct {
        const char *asked;
        const char *not_yet, *enough;
    } cases[] = {
        { "isolate A", "cut A > B", "partition A | B C" },
        { "isolate leader", "isolate B", "isolate A" },
        { "partition A | B C", "isolate C", "partition B C | A" },
        { "partition A B | C", "partition A | B C", "partition C" },
        { "cut others > leader", "cut B > A", "cut C > A" },
        { "drift A -600000", "drift A -60000", "drift A B -600000" },
        { "delay 2P", "delay 100ms", "delay 200ms" },
        { "loss 20% A > B", "loss 20 B > A", "loss 20" },
        { "stall leader mid-duty", "stall C mid-duty", "stall A mid-duty" },
        { "note here", "note there", "note here" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char text[100];
        struct text out = text_in(text, sizeof text);
        text_add(&out, "ask ");
        text_add(&out, cases[i].asked);
        read_along(text);
        give(0, cases[i].not_yet);
        if (action.kind != PLAYER_WAIT) fail_msg("%s is not: %s", text, cases[i].not_yet);
        give(0, cases[i].enough);
        if (action.kind != PLAYER_DONE) fail_msg("%s is: %s", text, cases[i].enough);
    }
}

static void what_is_so_already_is_not_asked_for(void **state) {
    read_along("+1ms note wait\nask heal\nask isolate C\nask drift B 5\nask heal\n");
    give(0, "isolate C");
    give(0, "drift B 5");
    expect_submit(MS(1), "note wait");
    carried_out(MS(1));
    next(MS(1));
    expect_page(2, 5, PAGE_COMMAND, "heal");
    give(MS(1), "heal");
    expect_page(3, 5, PAGE_COMMAND, "isolate C");
    give(MS(1), "isolate C");
    expect_page(5, 5, PAGE_COMMAND, "heal"); /* the drift is in force still */
}

static void a_key_is_waited_for_by_its_name(void **state) {
    read_along("say Look.\nwait key b\nwait key\nend\n");
    expect_page(1, 1, PAGE_KEY, "Look.; b");
    assert_false(player_key(&player, "B"));
    assert_true(player_key(&player, "b"));
    next(0);
    expect_page(1, 1, PAGE_KEY, "Look.; Enter");
    assert_true(player_key(&player, "Enter"));
    expect_done(0);
}

static void enter_always_goes_on_and_leaves_the_rest_to_the_player(void **state) {
    read_along("say one\n\nsay two\nask kill B\nwait leader C\nwait key b\n+5ms note x\n");
    expect_page(1, 2, PAGE_KEY, "one; Enter");
    assert_true(player_key(&player, "Enter"));
    next(0);
    expect_page(2, 2, PAGE_COMMAND, "two; kill B");
    assert_true(player_key(&player, "Enter"));
    expect_submit(MS(1), "kill B");
    carried_out(MS(1));
    simple(MS(1), EVENT_STOP, 1);
    next(MS(2));
    expect_page(2, 2, PAGE_EVENT, "two; leader C (A leads in term 1)");
    assert_true(player_key(&player, "Enter"));
    next(MS(3));
    expect_page(2, 2, PAGE_KEY, "two; b");
    assert_true(player_key(&player, "Enter"));
    expect_wait(MS(4), MS(9));
    expect_page(2, 2, PAGE_NOTHING, "two; "); /* time is not the reader's */
    assert_false(player_key(&player, "Enter"));
    expect_submit(MS(9), "note x");
}

static void a_long_text_goes_on_on_the_next_page(void **state) {
    char text[400];
    struct player_page page;
    struct text out = text_in(text, sizeof text);
    for (int i = 0; i <= PAGE_LINES_MAX; i++) text_add(&out, "say x\n");
    read_along(text);
    assert_true(player_page(&player, 0, &page));
    assert_int_equal(page.line_count, PAGE_LINES_MAX);
    assert_true(player_key(&player, "Enter"));
    next(0);
    expect_page(2, 2, PAGE_KEY, "x; Enter");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(alone_it_reads_on_does_what_is_asked_and_never_fails_by_waiting),
        cmocka_unit_test(a_page_is_turned_with_enter_and_time_counts_from_then),
        cmocka_unit_test(the_last_page_wants_to_be_read_too),
        cmocka_unit_test(what_is_asked_stands_below_its_page_and_turns_it),
        cmocka_unit_test(no_page_is_turned_by_time),
        cmocka_unit_test(what_is_expected_stands_below_its_page_too),
        cmocka_unit_test(a_page_is_not_gone_before_it_was_read),
        cmocka_unit_test(a_kill_and_a_revival_may_be_asked_for_and_done_in_one_breath),
        cmocka_unit_test(what_counts_is_what_has_come_of_it),
        cmocka_unit_test(what_is_so_already_is_not_asked_for),
        cmocka_unit_test(a_key_is_waited_for_by_its_name),
        cmocka_unit_test(enter_always_goes_on_and_leaves_the_rest_to_the_player),
        cmocka_unit_test(a_long_text_goes_on_on_the_next_page),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
