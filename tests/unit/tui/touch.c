/* Tests that a touch screen shows hints and lessons without the parts that name keys. */
#include "core/base/text.h"
#include "tui/widgets/touch.h"

#include "unit/test.h"

TEST(a_lesson_loses_only_the_parentheses_that_name_keys) {
    SCRIPT(touch_strip_key_parentheticals,
           "Kill the leader (press K), and watch. => Kill the leader, and watch.\n"
           "Go on  (Enter does it for you) => Go on\n"
           "A lease (here 3 s) of A (a node). => A lease (here 3 s) of A (a node).\n"
           "Press K; it is (not closed => Press K; it is (not closed\n");
}

TEST(a_hint_loses_the_clauses_that_name_keys) {
    SCRIPT(touch_strip_key_hints, "A is down: r revives it => A is down\n"
                                  "A is down; 4 r revives D; B leads => A is down; B leads\n"
                                  "Nobody leads. Press h to heal. => Nobody leads.\n"
                                  "B leads; a vote lasts 2.5 s => B leads; a vote lasts 2.5 s\n"
                                  "the start: . steps forward; , goes back => the start\n"
                                  "Space plays => Space plays\n");
}
