/* Tests that dashboard actions are saved as a scenario that expects the same outcome, that `z`
 * undoes faults one by one, and that a breakpoint stops where `expect` and `wait` become true. */
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/network/network.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/session.h"
#include "runtime/threads/cluster.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/model/playback.h"
#include "tui/terminal/keycodes.h"

#include "unit/tui_fixture.h"

/* Returns the scenario as it would be saved now, valid until the next call. */
static const char *written(void) {
    static char *text;
    size_t length = 0;
    free(text);
    FILE *out = open_memstream(&text, &length);
    command_log_write_scenario(d.command_log, dashboard_present(&d)->state, &session.header, "mine",
                               out);
    fclose(out);
    return text;
}

static const struct scenario *parsed(void) {
    static struct scenario scenario;
    struct statement_error error;
    const char *text = written();
    if (scenario_parse(text, strlen(text), "", &scenario, &error, 1) != 0)
        fail_msg("%u:%u: %s\n%s", error.line, error.column, error.message, text);
    return &scenario;
}

/* Submits a command or advances time.  Prints the last line of the scenario. */
static void act(const char *line, struct text *out) {
    int64_t us;
    if (consume_duration(&line, &us))
        advance(us);
    else
        type(text_temp(":%s\n", line));
    (void)parsed();
    const char *text = written(), *end = strrchr(text, '\n'), *last = end;
    while (last[-1] != '\n')
        last--;
    text_append_n(out, last, (size_t)(end - last));
}

/* ---- the scenario ---- */

TEST(the_scenario_ends_by_expecting_agreement_among_the_nodes_that_can_agree) {
    open_ring("quorum majority");
    SCRIPT(act, "0                     => +0s expect agreement within [...]\n"
                "kill A                => +0s expect agreement within [...]\n"
                "partition A B | C D E => +0s expect agreement in C D E within [...]\n"
                "pause C               => +0s expect no leader within [...]\n"
                "heal                  => +0s expect agreement within [...]\n"
                "resume C                => +0s expect agreement within [...]\n"
                "kill B C              => +0s expect no leader within [...]\n");
    open_ring("quorum active");
    SCRIPT(act, "kill A B C D          => +0s expect agreement within [...]\n"
                "revive A B C          => +0s expect agreement within [...]\n"
                "partition A | B | C   => +0s expect no leader within [...]\n");
}

TEST(an_outcome_that_is_not_guaranteed_is_only_a_comment) {
    open_ring("nodes 3\nquorum majority");
    SCRIPT(act, "loss 90   => # not guaranteed in this run: +0s expect agreement within [...]\n"
                "loss 0    => +0s expect agreement within [...]\n"
                "cut A > B => # uncertain: +0s expect agreement [...]\n");
    open_ring("nodes 2\nquorum none");
    type(":partition A | B\n");
    EXPECT_TEXT(written(), "[...]\n# not guaranteed in this run: +0s expect agreement in A [...]");
    advance(3 * US_PER_S); /* A now leads, so no nondeterministic election is pending */
    EXPECT_TEXT(written(), "[...]\n+0s expect agreement in A within [...]");
}

TEST(the_outcome_of_each_command_is_expected_again) {
    open_with_leader("quorum majority");
    FOR_EACH (step, "1s", "partition A B | C D E", "6s", "heal", "3s", "kill E", "5s", "kill B",
              "1s", "revive B")
        SCRIPT(act, text_temp("%s => [...]", step));
    EXPECT_TEXT(strstr(written(), "+0s"), "+0s expect leader A within 7s\n"
                                          "[...] partition A B | C D E\n"
                                          "+0s expect no leader within 7s\n"
                                          "+0s expect leader C within 7s\n"
                                          "[...] kill E\n"
                                          "+0s expect stable for 2s\n"
                                          "[...] revive B\n"
                                          "+0s expect agreement within [...]");
    open_with_leader("quorum none");
    type(":partition A B | C D E\n");
    advance(6 * US_PER_S);
    (void)parsed();
    EXPECT_TEXT(written(), "[...]\n# +0s expect violation single-leader within [...]");
    EXPECT_TEXT(written(), "[...]+0s expect write refused within [...]");
}

TEST(a_long_expectation_is_saved_whole) {
    struct event event = { .kind = EVENT_EXPECT, .met = true, .node = NODE_NONE };
    open_ring("nodes 10");
    text_format(event.statement, sizeof event.statement,
                "expect log A B C D E F G H I J \"%079d\" within 90s", 0);
    command_log_handle_event(d.command_log, &event, dashboard_present(&d));
    assert_non_null(strstr(written(), text_temp("\n0s %s\n", event.statement)));
}

static int exit_of(const struct scenario *scenario, enum quorum_policy policy) {
    static struct session again;
    static struct event event;
    struct settings over;
    struct trace_header header;
    settings_init(&over);
    over.quorum = policy;
    over.specified_mask = SETTING_BIT(QUORUM);
    assert_true(run_header_build(&over, scenario, NULL, &header, &(struct diagnostics){}));
    const struct session_options opening = { .header = &header, .scenario = scenario };
    assert_int_equal(session_open(&again, &opening), ERR_NONE);
    while (session_next(&again, ENGINE_BLOCK, &event) == ENGINE_EVENT)
        continue;
    session_close(&again);
    return again.monitor.verdict.exit;
}

/* Submits commands at random times, some during an election. */
static void act_at_random(struct rng *chance) {
    static const char *const commands[] = {
        ":kill leader\n", ":pause leader\n", ":isolate leader\n",        ":kill C\n",
        ":heal\n",        ":revive all\n",   ":partition A B | C D E\n", ":partition A C D | B E\n",
        ":resume all\n",  ":pause B D\n"
    };
    for (uint32_t left = 1 + rng_below(chance, 4); left > 0; left--) {
        advance(rng_below(chance, 2) == 0 ? rng_below(chance, 2000) * US_PER_MS : 5 * US_PER_S);
        type(commands[rng_below(chance, COUNT_OF(commands))]);
        press(CODE_ESC); /* the command may have been rejected */
    }
    advance(rng_below(chance, 6000) * US_PER_MS);
}

TEST(a_saved_scenario_passes_unless_the_run_had_a_violation) {
    static const char *const policies[] = { "quorum active\n", "quorum majority\n",
                                            "quorum none\n" };
    struct rng chance;
    rng_init(&chance, 7);
    for (int i = 0; i < 45; i++) {
        open_with_leader(policies[i % 3]);
        const enum quorum_policy policy = session.header.cluster.policy;
        act_at_random(&chance);
        const int code = exit_of(parsed(), policy);
        const bool has_damage = strstr(written(), "was violated") != NULL;
        if (code != (has_damage ? EXIT_VIOLATED : EXIT_PASS))
            fail_msg("wrong verdict:\n%s", written());
    }
}

TEST(a_saved_scenario_fails_under_a_quorum_rule_that_behaves_differently) {
    open_with_leader("quorum majority\n");
    type(":partition A B | C D E\n");
    advance(5 * US_PER_S);
    assert_int_equal(exit_of(parsed(), QUORUM_MAJORITY), EXIT_PASS);
    assert_int_equal(exit_of(parsed(), QUORUM_NONE), EXIT_VIOLATED);
}

static void decide(const char *line, struct text *out) {
    struct event event = { .kind = EVENT_EXPECT,
                           .t_us = 3 * US_PER_S,
                           .met = consume(&line, "met:") };
    text_copy(event.statement, sizeof event.statement, line);
    open_ring("nodes 3");
    command_log_handle_event(d.command_log, &event, dashboard_present(&d));
    (void)parsed();
    const char *at = strstr(written(), "3s expect");
    while (at[-1] != '\n')
        at--;
    text_append_n(out, at, strcspn(at, "\n"));
}

/* `stable` refers to the following period, which later commands may have changed. */
TEST(an_expectation_from_the_prompt_is_saved_where_it_was_decided) {
    SCRIPT(decide, "met: expect leader B within 5s => 3s expect leader B within 5s\n"
                   "expect leader B within 5s      => # not met: 3s expect leader B within 5s\n"
                   "met: expect stable for 2s      => # met: 3s expect stable for 2s\n");
}

TEST(a_full_log_notes_that_commands_are_missing) {
    open_ring("nodes 3\n");
    const struct event event = { .kind = EVENT_COMMAND,
                                 .command = command_for(COMMAND_HEAL, SET_EMPTY) };
    for (int i = 0; i < COMMAND_LOG_ROWS_MAX + 1; i++)
        command_log_handle_event(d.command_log, &event, dashboard_present(&d));
    EXPECT_TEXT(written(), "[...]\n# truncated: only the first[...]");
    assert_int_equal(parsed()->count, COMMAND_LOG_ROWS_MAX + 1);
}

/* ---- undo ---- */

/* Types these keys, with ; for Enter, and then z until nothing is left to undo. */
static void undo_all(const char *keys, struct text *out) {
    open_ring("quorum majority");
    for (; *keys != '\0'; keys++)
        press(*keys == ';' ? CODE_ENTER : *keys);
    for (press('z'); text_starts_with(d.status_message, "undone: ") && out->length < 200;
         press('z')) {
        const char *fault = d.status_message + strlen("undone: ");
        text_appendf(out, "%s%.*s", out->length > 0 ? ", " : "", (int)strcspn(fault, ";"), fault);
    }
    EXPECT_TEXT(d.status_message, "nothing to undo[...]");
    const struct state *ring = dashboard_present(&d)->state;
    assert_true(set_equal(state_running(ring), set_all(5)) && !cuts_any(&ring->cuts));
    SCRIPT(act, "0 => +0s expect agreement within [...]"); /* so links and clocks are healthy */
}

TEST(z_undoes_the_last_fault_that_is_still_in_effect) {
    SCRIPT(undo_all, "k2s3i                                       => isolate C, pause B, kill A\n"
                     "k2kr                                        => kill A\n"
                     ":unplug A B;:cut A C;:plug B;               => cut A C, unplug A B\n"
                     ":cut A C;:unplug A;                         => unplug A, cut A C\n"
                     ":loss 10;:loss 20;                          => loss 20\n"
                     ":loss 10 A > B;:loss 20 B > C;:loss 0 A > B; => loss 20 B > C\n"
                     ":loss 10 A > B;:drift C 3%;:delay 5ms;"
                     " => delay 5ms, drift C 3%, loss 10 A > B\n"
                     ":partition A B | C D E;:partition A | B C D E;:cut C D;"
                     " => cut C D, partition A | B C D E, partition A B | C D E\n");
}

/* ---- breakpoints ---- */

static void assert_expectation_met_at(int64_t t_us) {
    const struct view *view = dashboard_present(&d);
    int back = 0;
    while (view_log_at(view, back)->event.kind != EVENT_EXPECT)
        assert_true(++back < view_log_count(view));
    assert_true(view_log_at(view, back)->event.met);
    assert_int_equal(view_log_at(view, back)->event.t_us, t_us);
}

static void all_stop_together(const char *settings, const char *keys, const char *condition) {
    static struct scenario scenario;
    const char *file = text_temp("0s wait %s", condition);
    const bool can_be_expected = strstr(condition, " for ") == NULL;
    print_message("# %s\n", condition);
    open_with_leader(settings);
    const int64_t from_us = d.now_us;
    advance(100 * US_PER_MS);
    assert_false(scenario_parse(file, strlen(file), "", &scenario, &(struct statement_error){}, 1));
    assert_true(session_set_scenario(&session, &scenario, &(struct err_info){}));
    if (can_be_expected)
        type(text_temp(":expect %s within 60s\n", condition));
    type(text_temp(":until %s\n", condition));
    type(keys);

    for (int i = 0; i < 6000 && !d.is_paused; i++)
        advance(0);
    const int64_t true_us = d.breakpoint.hit_us;
    type(" ");
    advance(5 * US_PER_S);
    assert_true(!d.breakpoint.is_armed && session.runner.line_index == 1);
    assert_int_equal(session.runner.done_us, true_us);
    if (can_be_expected)
        assert_expectation_met_at(true_us);

    playback_seek(&d, from_us); /* playback advances in steps of one millisecond */
    type(text_temp(":until %s\n ", condition));
    for (int i = 0; i < 3000 && d.breakpoint.is_armed; i++)
        advance(0);
    assert_false(d.breakpoint.is_armed);
    assert_uint_in_range(d.now_us, true_us, true_us + US_PER_MS);
}

TEST(expect_wait_and_a_breakpoint_become_true_at_the_same_time_also_in_playback) {
    FOR_EACH (condition, "leader in others", "leader B", "no leader", "no leader for 300ms",
              "agreement in others for 1s", "stable for 3s", "role A down", "term 2",
              "term others >= 2")
        all_stop_together("quorum majority", "K", condition);
    all_stop_together("quorum majority", ":isolate leader\n", "lease < 100ms");
    FOR_EACH (condition, "violation", "violation single-leader", "write refused")
        all_stop_together("quorum none", ":partition minority | majority\n", condition);
}
