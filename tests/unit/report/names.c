/* Tests how node names are shortened for a timeline. */
#include <string.h>

#include "report/names.h"
#include "unit/test.h"

static struct names whole;

#define NAMED(...) named((const char *const[]){ __VA_ARGS__, NULL })
static void named(const char *const *names) {
    uint8_t count = 0;
    for (; names[count] != NULL; count++)
        text_copy(whole.name[count], NAME_BYTES, names[count]);
    whole.count = count;
}

static const char *fitted(int cols) {
    static char buffer[NODES_MAX * (NAME_BYTES + 5)];
    struct text text = text_init(buffer, sizeof buffer);
    struct names names;
    names_shorten(&names, &whole, cols);
    for (int i = 0; i < names.count; i++)
        text_appendf(&text, "%s%s", i > 0 ? ", " : "", names.name[i]);
    return buffer;
}

TEST(names_are_shortened_by_what_they_have_in_common) {
    NAMED("rabbit@node-1.example", "rabbit@node-2.example");
    assert_string_equal(fitted(30), "rabbit@node-1.example, rabbit@node-2.example");
    assert_string_equal(fitted(13), "rabbit@node-1, rabbit@node-2");
    assert_string_equal(fitted(8), "…node-1, …node-2");
    NAMED("10.4.1.10:6380", "10.4.1.10:6381", "10.4.1.11:6380");
    assert_string_equal(fitted(8), "…10:6380, …10:6381, …11:6380");
    NAMED("8e9e05c52164694d", "91bc3c398fb3c146");
    assert_string_equal(fitted(8), "8e9e05c…, 91bc3c3…");
    NAMED("scheduler-6d4b75cb6d-x7k2p", "scheduler-6d4b75cb6d-x7k9q", "other");
    assert_string_equal(fitted(8), "…d-x7k2p, …d-x7k9q, other");
}

static void assert_apart_at_any_width(void) {
    for (int cols = NAME_COLS_MIN; cols <= NAME_BYTES; cols++) {
        struct names names;
        names_shorten(&names, &whole, cols);
        assert_uint_in_range(names_max_cols(&names), 1, cols);
        for (int one = 0; one < names.count; one++) {
            assert_null(strchr(names.name[one], '\033'));
            for (int other = 0; other < one; other++) {
                assert_string_not_equal(names.name[one], names.name[other]);
            }
        }
    }
}

TEST(names_stay_distinct_and_safe_to_print) {
    NAMED("same", "same", "", "?", "\033[2Jx", "\377\376", "ééééééééééééééééééééééééééééééé");
    assert_apart_at_any_width();
    NAMED("aaaaaaaaaaaaaaa1aaaaaaaaaaaaaaa", "aaaaaaaaaaaaaaa2aaaaaaaaaaaaaaa", "b");
    assert_apart_at_any_width();
    NAMED("n-1", "n-1.x", "n-10", "n-11", "n-2", "n-3", "n-4", "n-5", "n-6", "n-7");
    assert_apart_at_any_width();
    NAMED("only-one-with-a-long-name");
    assert_apart_at_any_width();
}
