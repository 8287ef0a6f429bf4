/* Goal: sets of nodes, the table of errors, and assertions that stay on. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base.h"

static void nobody_is_in_no_set(void **state) {
    assert_false(set_has(set_all(NODES_MAX), NODE_NONE));
    assert_false(set_has((struct node_set){ UINT16_MAX }, NODES_MAX));
}

static void every_error_has_words_and_an_exit_code(void **state) {
    for (unsigned err = 0; err < ERR_COUNT; err++) {
        assert_true(strlen(err_text((enum err)err)) > 0);
    }
    assert_int_equal(err_exit_code(ERR_NONE), 0);
    assert_int_equal(err_exit_code(ERR_USAGE), 2);
    assert_int_equal(err_exit_code(ERR_TRACE), 2);
    assert_int_equal(err_exit_code(ERR_BUDGET), 3);
    assert_int_equal(err_exit_code(ERR_NO_FD), 4);
    assert_int_equal(err_exit_code(ERR_NO_THREAD), 4);
    assert_int_equal(err_exit_code(ERR_NO_MEMORY), 4);
    assert_int_equal(err_exit_code(ERR_NO_TERMINAL), 4);
    assert_int_equal(err_exit_code(ERR_READ), 4);
    assert_int_equal(err_exit_code(ERR_WRITE), 4);
    assert_int_equal(err_exit_code(ERR_PIPE_CLOSED), 0);
    assert_int_equal(EXIT_VIOLATED, 1);
}

/* ---- assertions: each in a process of its own, which must die ----------------------- */

static int told_fd;

static void tell(const char *words) {
    (void)!write(told_fd, words, strlen(words));
}

enum plant { PLANT_NOTHING, PLANT_REQUIRE, PLANT_ENSURE, PLANT_UNREACHABLE };

static void do_plant(enum plant plant) {
    REQUIRE(plant != PLANT_REQUIRE);
    ENSURE(plant != PLANT_ENSURE);
    if (plant == PLANT_UNREACHABLE) UNREACHABLE();
}

/* The text the failing assertion told; "" and *status 0 when none failed. */
static const char *planted(enum plant plant, int *status) {
    static char words[256];
    int pipe_fds[2];
    memset(words, 0, sizeof words);
    assert_int_equal(pipe(pipe_fds), 0);
    const pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        const struct sigaction die = { .sa_handler = SIG_DFL }; /* not cmocka's handlers */
        sigaction(SIGILL, &die, NULL);
        sigaction(SIGTRAP, &die, NULL);
        told_fd = pipe_fds[1];
        require_on_failure = tell;
        do_plant(plant);
        _exit(0);
    }
    close(pipe_fds[1]);
    assert_true(read(pipe_fds[0], words, sizeof words - 1) >= 0);
    close(pipe_fds[0]);
    assert_int_equal(waitpid(child, status, 0), child);
    return words;
}

static void a_failed_assertion_says_what_and_where_and_ends_the_program(void **state) {
    int status;
    assert_string_equal(planted(PLANT_NOTHING, &status), "");
    assert_true(WIFEXITED(status) && WEXITSTATUS(status) == 0);
    const char *words = planted(PLANT_REQUIRE, &status);
    assert_true(WIFSIGNALED(status));
    assert_non_null(strstr(words, "tests/unit/base_ids.c:"));
    assert_non_null(strstr(words, "require failed: plant != PLANT_REQUIRE"));
    assert_non_null(strstr(planted(PLANT_ENSURE, &status), "ensure failed: plant != PLANT_ENSURE"));
    assert_true(WIFSIGNALED(status));
    assert_non_null(strstr(planted(PLANT_UNREACHABLE, &status), "unreachable"));
    assert_true(WIFSIGNALED(status));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nobody_is_in_no_set),
        cmocka_unit_test(every_error_has_words_and_an_exit_code),
        cmocka_unit_test(a_failed_assertion_says_what_and_where_and_ends_the_program),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
