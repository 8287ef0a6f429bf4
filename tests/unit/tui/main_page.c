/* Tests that the main page shows the state of each node, outages and the main keys. */
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"

#include "unit/tui_fixture.h"

/* Returns the style of the first cell of `text` on the screen, or STYLE_COUNT if it is not
 * shown. */
static enum style style_of(const char *text) {
    draw_at(d.rows, d.cols);
    for (int row = 0; row < d.rows; row++) {
        char line[CELLS_ROW_BYTES];
        cells_row_text(d.cells, row, line, sizeof line);
        char *found = strstr(line, text);
        if (found != NULL) {
            *found = '\0';
            return (enum style)d.cells->cell[row][text_columns(line)].style;
        }
    }
    return STYLE_COUNT;
}

TEST(a_down_node_is_red_and_the_others_are_amber_until_one_leads) {
    open_with_leader("");
    advance(US_PER_S);
    assert_int_equal(style_of("C ● follower"), STYLE_FOLLOWER);
    type("K");
    advance(0);
    assert_int_equal(style_of("╭▸1 A ✖ down"), STYLE_DOWN);
    assert_int_equal(style_of("╭ 3 C"), STYLE_WARN);
    assert_int_equal(style_of("C ○ follower"), STYLE_WARN);
    advance(4 * US_PER_S);
    assert_int_equal(style_of("╭ 3 C ● follower"), STYLE_LINK);
}

TEST(only_the_side_without_the_leader_is_amber) {
    open_with_leader("");
    type("3i");
    advance(US_PER_S);
    assert_int_equal(style_of("╭▸3 C ○ follower"), STYLE_WARN);
    assert_int_equal(style_of("B ● follower"), STYLE_FOLLOWER);
}

TEST(the_timeline_shows_an_outage_while_it_lasts_and_afterwards) {
    open_with_leader("");
    advance(US_PER_S);
    assert_false(shows("░"));
    type("K");
    advance(US_PER_S);
    assert_int_equal(style_of("░░░ "), STYLE_WARN);
    advance(12 * US_PER_S);
    type("r"); /* a mark this late merges the bins */
    EXPECT_ON_SCREEN("━✖░░[...]░░★━");
    assert_false(shows("█"));
}

TEST(the_timeline_shows_a_split_brain_also_in_ascii) {
    open_with_leader("quorum none");
    type("pp");
    advance(5 * US_PER_S);
    assert_int_equal(style_of("███"), STYLE_ERROR);
    d.is_ascii = true;
    EXPECT_ON_SCREEN("!!!");
}

TEST(the_footer_has_kill_revive_and_partition_at_every_width_and_in_every_state) {
    static const char *const states[] = { "", "K", "pps ", ":kill all\n", ",", "W" };
    for (size_t i = 0; i < COUNT_OF(states); i++) {
        open_with_leader("");
        type(states[i]);
        for (int cols = LAYOUT_COLS_MIN; cols <= 130; cols++) {
            draw_at(23, cols);
            EXPECT_TEXT(strrchr(screen(), '\n'), "[...] k kill [...]r revive  p partition[...]");
        }
    }

    d.is_readonly = true;
    assert_false(shows("k kill"));
}

TEST(the_status_bar_of_tmux_hides_neither_the_lease_bar_nor_the_quote) {
    for (int nodes = 2; nodes <= 8; nodes++) {
        open_with_leader(text_temp("nodes %d", nodes));
        draw_at(23, 80);
        EXPECT_ON_SCREEN("lease ━");
        if (nodes <= 5)
            EXPECT_ON_SCREEN("I am the leader!");
    }
}
