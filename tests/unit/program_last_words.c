/* Goal: of what a program wrote before it ended the line is found that says why. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "program/host.h"

static void check(const char *log, const char *last, const char *reason) {
    struct text text = text_local(300), end = text_local(300);
    stderr_last_line(log, strlen(log), &text);
    assert_string_equal(text.at, last);
    stderr_exit_reason(log, strlen(log), &end);
    assert_string_equal(end.at, reason);
}

static void the_last_line_counts(void **state) {
    check("", "", "");
    check("\n \n", "", "");
    check("one", "one", "one");
    check("one\ntwo \r\n\n", "two", "two");
    check("  one\n", "  one", "  one");
}

static void python_says_where(void **state) {
    check("A is up\n"
          "Traceback (most recent call last):\n"
          "  File \"/home/me/raft.py\", line 17, in <module>\n"
          "    message = json.loads(line)\n"
          "  File \"/usr/lib/python3.11/json/__init__.py\", line 346, in loads\n"
          "    return _default_decoder.decode(s)\n"
          "json.decoder.JSONDecodeError: Extra data: line 1 column 6 (char 5)\n",
          "json.decoder.JSONDecodeError: Extra data: line 1 column 6 (char 5)",
          "json.decoder.JSONDecodeError: Extra data: line 1 column 6 (char 5) (raft.py, line 17)");
    check("  File \"raft.py\", line 3\n    x = = 1\n        ^\nSyntaxError: invalid syntax\n",
          "SyntaxError: invalid syntax", "SyntaxError: invalid syntax (raft.py, line 3)");
}

static void others_write_more_behind_it(void **state) {
    check(
        "/home/me/raft.js:4\nthrow new Error('lost')\n\nError: lost\n    at step (raft.js:4:7)\n\n"
        "Node.js v20.1.0\n",
        "Node.js v20.1.0", "Error: lost");
    check("Exception in thread \"main\" java.lang.RuntimeException: lost\n\tat "
          "Raft.main(Raft.java:4)\n",
          "\tat Raft.main(Raft.java:4)",
          "Exception in thread \"main\" java.lang.RuntimeException: lost");
    check("panic: lost\n\ngoroutine 1 [running]:\nmain.main()\n\t/home/me/raft.go:4 +0x2c\nexit "
          "status 2\n",
          "exit status 2", "panic: lost");
    check("thread 'main' panicked at src/main.rs:2:5:\nlost\nnote: run with `RUST_BACKTRACE=1`\n",
          "note: run with `RUST_BACKTRACE=1`", "lost");
}

static void a_long_reason_leaves_room_for_the_place(void **state) {
    char log[400] = "  File \"raft.py\", line 3\n", expected[200];
    struct text text = text_in(expected, sizeof expected);
    const size_t head = strlen(log);
    memset(log + head, 'x', sizeof log - head - 1);
    for (int i = 0; i < 119; i++) text_add_char(&text, 'x');
    text_add(&text, "... (raft.py, line 3)");
    struct text end = text_local(300);
    stderr_exit_reason(log, strlen(log), &end);
    assert_string_equal(end.at, expected);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_last_line_counts),
        cmocka_unit_test(python_says_where),
        cmocka_unit_test(others_write_more_behind_it),
        cmocka_unit_test(a_long_reason_leaves_room_for_the_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
