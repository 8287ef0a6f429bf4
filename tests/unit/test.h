/* Unit test helpers on top of cmocka.  Provides a main() that runs each TEST in order.
 *
 *     static void square(const char *line, struct text *out) {
 *         text_append_int(out, atoi(line) * atoi(line));
 *     }
 *
 *     TEST(a_square_is_never_negative) {
 *         SCRIPT(square, "3  => 9\n"
 *                        "-3 => 9\n");
 *     }
 */
#pragma once

#include <setjmp.h>
#include <stdarg.h> /* for cmocka.h */
#include <stddef.h> /* for cmocka.h */
#include <stdint.h> /* for cmocka.h */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "unit/all_subjects.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"

/* Must come after the headers that it needs. */
#include <cmocka.h>

/* cmocka 1 has only the name that cmocka 2 deprecates. */
#ifndef assert_uint_in_range
#define assert_uint_in_range assert_in_range
#endif

enum { TESTS_MAX = 100, SCRIPT_LINE_BYTES = 4000 };

static struct CMUnitTest all_tests[TESTS_MAX];
static size_t test_count;
static void (*after_each_test)(void);

static int tear_down_test(void **state) {
    if (after_each_test != NULL)
        after_each_test();
    return 0;
}

/* Defines and registers a test.  Its name states the expected behaviour. */
#define TEST(test_name)                                                                            \
    static void test_name(void **state);                                                           \
    __attribute__((constructor(1000 + __LINE__))) static void register_##test_name(void) {         \
        REQUIRE(test_count < TESTS_MAX);                                                           \
        all_tests[test_count++] =                                                                  \
            (struct CMUnitTest)cmocka_unit_test_teardown(test_name, tear_down_test);               \
    }                                                                                              \
    static void test_name(void **state)

/* Defines a block that runs after each test of the file, even after a failure. */
#define AFTER_EACH_TEST                                                                            \
    static void clean_up(void);                                                                    \
    __attribute__((constructor)) static void register_clean_up(void) {                             \
        after_each_test = clean_up;                                                                \
    }                                                                                              \
    static void clean_up(void)

/* Loops over the string arguments. */
#define FOR_EACH(string, ...)                                                                      \
    for (const char *const *string##_at = (const char *const[]){ __VA_ARGS__, NULL }, *string;     \
         (string = *string##_at) != NULL; string##_at++)

/* Returns true if the texts match.  In `expected`, [...] matches any text. */
static inline bool text_matches(const char *actual, const char *expected) {
    for (; !text_starts_with(expected, "[...]"); actual++, expected++) {
        if (*actual != *expected)
            return false;
        if (*actual == '\0')
            return true;
    }
    do {
        if (text_matches(actual, expected + strlen("[...]")))
            return true;
    } while (*actual++ != '\0');
    return false;
}

static inline bool compare_text(const char *input, const char *actual, const char *expected,
                                const char *file, int line) {
    if (text_matches(actual, expected))
        return true;
    fprintf(stderr, "%s:%d: %s\n  expected: %s\n    actual: %s\n", file, line, input, expected,
            actual);
    return false;
}
#define EXPECT_TEXT(actual, expected)                                                              \
    (compare_text(#actual, actual, expected, __FILE__, __LINE__) ? (void)0 : fail())

/* Runs a script whose lines are `INPUT => OUTPUT`, or only `INPUT` if no output is expected.
 * step() receives the input without trailing blanks, and must write exactly that output. */
static inline void run_script_lines(void (*step)(const char *input, struct text *out),
                                    const char *script, const char *file, int line) {
    bool good = true;
    for (int number = 1; *script != '\0'; number++) {
        struct text input = text_local(SCRIPT_LINE_BYTES), actual = text_local(SCRIPT_LINE_BYTES);
        text_append_n(&input, script, strcspn(script, "\n"));
        assert_false(input.truncated);
        script += input.length + (script[input.length] == '\n');

        char *arrow = strstr(input.data, " =>");
        const char *expected = arrow == NULL ? "" : arrow + (arrow[3] == ' ' ? 4 : 3);
        while (arrow != NULL && arrow > input.data && arrow[-1] == ' ')
            arrow--;
        if (arrow != NULL)
            *arrow = '\0';

        step(input.data, &actual);
        const char *where = text_temp("step %d: %s", number, input.data);
        good = compare_text(where, actual.data, expected, file, line) && good;
    }
    if (!good)
        _fail(file, line);
}
#define SCRIPT(step, script) run_script_lines(step, script, __FILE__, __LINE__)

/* Returns true under `make test ALL=1`. */
static inline bool runs_all_cases(void) {
    const char *all = getenv("ALL");
    return all != NULL && all[0] != '\0';
}

/* Returns the number of random cases to run: `all` with ALL=1, otherwise `part`. */
static inline int case_count(int part, int all) {
    return runs_all_cases() ? all : part;
}

/* Consumes `prefix` and the following blanks from *line.  Returns false if *line does not start
 * with these whole words. */
static inline bool consume(const char **line, const char *prefix) {
    const size_t length = strlen(prefix);
    if (!text_starts_with(*line, prefix) || strchr(" ", (*line)[length]) == NULL)
        return false;
    *line += length + strspn(*line + length, " ");
    return true;
}

/* Like consume(), for a duration such as 200ms, a number, and a node. */
static inline bool consume_duration(const char **line, int64_t *out_us) {
    const size_t length = strcspn(*line, " ");
    if (!text_parse_duration(*line, length, out_us))
        return false;
    *line += length + strspn(*line + length, " ");
    return true;
}

static inline int64_t consume_number(const char **line) {
    char *end;
    const int64_t number = strtoll(*line, &end, 10);
    assert_ptr_not_equal(end, *line);
    *line = end + strspn(end, " ");
    return number;
}

static inline uint8_t consume_node(const char **line) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (consume(line, node_name(node)))
            return node;
    }
    return NODE_NONE;
}

int main(void) {
    return _cmocka_run_group_tests("tests", all_tests, test_count, NULL, NULL);
}
