/* Tests that a touch screen shows hints and lessons without the parts that name keys. */
#include "core/base/text.h"

#include "tui/model/touch.h"
#include "unit/test.h"

TEST(a_lesson_loses_only_the_parentheses_that_name_keys) {
    SCRIPT(touch_strip_key_parentheticals,
           "Kill the leader (press K), and watch. => Kill the leader, and watch.\n"
           "Go on  (Enter does it for you) => Go on\n"
           "A lease (here 3 s) of A (a node). => A lease (here 3 s) of A (a node).\n"
           "Press K; it is (not closed => Press K; it is (not closed\n");
}

TEST(only_a_keyboard_gets_the_hints_that_name_keys) {
    touch_set_enabled(true);
    assert_string_equal(if_keyboard("; r revives it"), "");
    assert_string_equal(touch_enter_name(), "\"continue\"");

    touch_set_enabled(false);
    assert_string_equal(if_keyboard("; r revives it"), "; r revives it");
    assert_string_equal(touch_enter_name(), "Enter");
}
