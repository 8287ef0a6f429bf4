/* Tests that a broken `state` command is distinguished from a server that is not up yet. */
#include "systems/node/state_failure.h"

#include "core/base/text.h"

#include "unit/test.h"

/* Returns the state after a member has reported this failure `times` times. */
static struct state_failure after(int times, const char *how) {
    struct state_failure failure = { .count = 0 };
    for (int i = 0; i < times; i++) {
        assert_true(state_failure_handle_line(&failure, text_temp("state-fails %s", how)));
        assert_false(state_failure_handle_line(&failure, "state unknown"));
    }

    return failure;
}

static bool is_crash(int times, const char *how) {
    const struct state_failure failure = after(times, how);
    return state_failure_is_permanent(&failure);
}

TEST(only_a_persistent_error_that_is_not_about_the_server_is_a_crash) {
    assert_true(is_crash(20, "1 NameError: name 'runs' is not defined"));
    assert_true(is_crash(20, "127 sh: 1: connect-and-ask: not found"));
    assert_false(is_crash(3, "1 NameError: name 'runs' is not defined"));
    assert_false(is_crash(20, "1 ConnectionRefusedError: [Errno 111]"));
    assert_false(is_crash(20, "2 FATAL:  the database system is starting up"));
    assert_false(is_crash(20, "1"));
}

TEST(a_state_ends_the_failures) {
    struct state_failure failure = after(20, "1 KeyError: 'role'");
    assert_true(state_failure_is_repeated(&failure));
    assert_false(state_failure_handle_line(&failure, "state follower"));
    assert_false(state_failure_is_repeated(&failure));
}
