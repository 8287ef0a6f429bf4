/* Tests which line of a program's output is reported as the reason for its failure.  The stack
 * traces are real, but shortened. */
#include "unit/test.h"

#include "runtime/program/stderr_tail.h"

static void assert_reason(const char *output, const char *expected) {
    struct stderr_tail tail = { .messages_since_error = 0 };
    struct text found = text_local(100);
    stderr_tail_add(&tail, output, strlen(output));
    stderr_tail_describe(&tail, &found);
    EXPECT_TEXT(found.data, expected);
}

TEST(without_a_stack_trace_the_reason_is_the_last_message) {
    assert_reason("", "");
    assert_reason("\n \n", "");
    assert_reason("one\ntwo \r\n\n", "two");
    assert_reason("  one\n", "  one");
    assert_reason("run.sh: 3: serve: not found", "run.sh: 3: serve: not found");
    assert_reason("flag provided but not defined: -x\nUsage of ./node:\n  -port int\n",
                  "flag provided but not defined: -x");
    assert_reason("unknown flag -x\n==> Usage: serve [options]\n\n  Starts it.\n",
                  "unknown flag -x");
    assert_reason("sleep: invalid option -- 'x'\nTry 'sleep --help' for more information.\n",
                  "sleep: invalid option -- 'x'");
}

TEST(an_indented_log_record_is_no_stack_frame) {
    assert_reason("==> up\n    [ERROR] no leader\n", "[ERROR] no leader");
    assert_reason("==> up\n    2024/01/02 03:04:05 no leader\n", "2024/01/02 03:04:05 no leader");
    assert_reason("==> up\n  [03:04:05] no leader\n", "[03:04:05] no leader");
    assert_reason("lua: gone\n\t[C]: in ?\n  12: main\n", "lua: gone");
}

TEST(an_error_that_the_program_has_survived_is_not_the_reason) {
    assert_reason("Error: no peer\n    at dial (a.js:1:1)\nthe lease is gone\n",
                  "the lease is gone");
    assert_reason("Error: no peer\nLost: the lease\n    at renew (a.js:1:1)\n", "Lost: the lease");
    assert_reason("Error: no peer\n1\n2\n3\n4\n5\ngone\n    at renew (a.js:1:1)\n", "gone");
}

TEST(a_traceback_of_python_adds_the_place_in_the_users_file) {
    assert_reason(
        "Traceback (most recent call last):\n  File \"old.py\", line 2, in f\nKeyError: 1\n\n"
        "During handling of the above exception, another exception occurred:\n\n"
        "Traceback (most recent call last):\n"
        "  File \"/home/me/raft.py\", line 17, in <module>\n"
        "    message = json.loads(line)\n"
        "  File \"/usr/lib/python3.11/json/__init__.py\", line 346, in loads\n"
        "json.decoder.JSONDecodeError: Extra data\n",
        "json.decoder.JSONDecodeError: Extra data (raft.py, line 17)");
    assert_reason("up\n  | ExceptionGroup: tasks (1 sub-exception)\n  +-+---- 1 ----\n"
                  "    |   File \"raft.py\", line 3, in f\n    | OSError: in use\n    +---------\n",
                  "OSError: in use (raft.py, line 3)");

    char output[400];
    snprintf(output, sizeof output, "  File \"raft.py\", line 3\n%0300d", 0);
    assert_reason(output, "000[...]0... (raft.py, line 3)");
}

TEST(node_writes_fields_and_further_traces_after_the_error) {
    assert_reason(
        "a.js:4\nthrow new Error('lost')\n^\n\nError: lost\n    at step (a.js:4:7) {\n"
        "  code: 1,\n  [cause]: Error: inner\n      at a.js:1:45\n}\n\nNode.js v20.20.2\n",
        "Error: lost");
    assert_reason(
        "Error: Cannot find module 'nope'\nRequire stack:\n- /a.js\n    at require (a.js:1:1)\n",
        "Error: Cannot find module 'nope'");
    assert_reason("Error: listen EADDRINUSE\n    at listen (node:net:1:1)\n"
                  "Emitted 'error' event on Server instance at:\n    at emit (node:net:1:1) {\n}\n",
                  "Error: listen EADDRINUSE");
    assert_reason(
        "throw 'lost'\n^\nlost\n(Use `node --trace-uncaught ...` to show where the exception was "
        "thrown)\n",
        "lost");
}

TEST(java_go_and_rust_write_frames_after_the_error) {
    assert_reason(
        "Exception in thread \"main\" java.lang.RuntimeException: start\n\tat A.main(A.java:4)\n"
        "Caused by: java.net.BindException: in use\n\tat A.bind(A.java:9)\n\t... 3 more\n",
        "Caused by: java.net.BindException: in use");
    assert_reason(
        "panic: nil pointer\n[signal SIGSEGV: segmentation violation]\n\ngoroutine 1 [running]:\n"
        "main.onError(...)\n\t/a.go:4\nmain.main()\n\t/a.go:9 +0x2c\nexit status 2\n",
        "panic: nil pointer");
    assert_reason(
        "thread 'main' panicked at a.rs:2:5:\nlost\nstack backtrace:\n   0: a::main\nnote: more\n",
        "thread 'main' panicked at a.rs:2:5: lost");
}
