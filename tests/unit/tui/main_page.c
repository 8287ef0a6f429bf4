/* Tests that the main page shows the state of each node, outages and the main keys. */
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/state.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"

#include "unit/tui_fixture.h"

/* Returns the first cell of `text` on the screen.  Fails the test if it is not shown. */
static const struct cell *cell_of(const char *text) {
    draw_at(d.rows, d.cols);
    for (int row = 0; row < d.rows; row++) {
        char line[CELLS_ROW_BYTES];
        cells_row_text(d.cells, row, line, sizeof line);
        char *found = strstr(line, text);
        if (found != NULL) {
            *found = '\0';
            return &d.cells->cell[row][text_columns(line)];
        }
    }
    fail_msg("%s is not on the screen:\n%s", text, screen());
    return NULL;
}

static enum style style_of(const char *text) {
    return (enum style)cell_of(text)->style;
}

static int count_on_screen(const char *text) {
    int count = 0;
    for (const char *at = screen(); (at = strstr(at, text)) != NULL; at++)
        count++;
    return count;
}

/* Returns the number of panels with a heavy frame.  Each must be gold, and a leader's. */
static int count_heavy_frames(void) {
    int count = 0;
    for (int row = 0; row < d.rows; row++) {
        for (int col = 0; col < d.cols; col++) {
            const struct cell *cell = &d.cells->cell[row][col];
            const struct click click = cells_get_click(d.cells, row, col);
            if (cell->rune != U'┏' || click.target != CLICK_NODE)
                continue;

            assert_int_equal(cell->style, STYLE_LEADER_FRAME);
            assert_int_equal(d.cells->cell[row + 1][col].rune, U'┃');
            assert_true(state_is_leader(d.view->state, (uint8_t)click.number, d.now_us));
            count++;
        }
    }
    return count;
}

TEST(only_the_leader_has_a_heavy_gold_frame_whatever_is_selected_or_cut) {
    FOR_EACH (nodes, "nodes 3", "nodes 5", "nodes 10") {
        open_with_leader(nodes);
        FOR_EACH (keys, "1", "2", "pp", "1", "h") {
            type(keys);
            advance(10 * US_PER_S);
            draw_at(24, 80);
            assert_int_equal(count_heavy_frames(), 1);
            draw_at(40, 120);
            assert_int_equal(count_heavy_frames(), 1);
        }
    }
}

TEST(in_a_split_brain_both_frames_are_gold_and_the_headings_are_red) {
    open_with_leader("quorum none");
    type("pp");
    advance(5 * US_PER_S);
    assert_int_equal(style_of("A ★ leader"), STYLE_BAD);
    assert_int_equal(style_of("C ★ leader"), STYLE_BAD);
    assert_int_equal(count_heavy_frames(), 2);
}

TEST(the_leader_is_distinct_in_ascii_and_in_a_list) {
    open_with_leader("");
    type("2");
    assert_int_equal(style_of("╭▸B"), STYLE_LINK);
    assert_true(cell_of("B ● follower")->reverse);
    draw_at(12, 60);
    assert_true(cell_of("★ leader")->reverse);
    assert_false(cell_of("● follower")->reverse);
    d.is_ascii = true;
    draw_at(24, 80);
    EXPECT_ON_SCREEN("# A * leader ####[...]+>B o follower ----");
}

TEST(the_digit_of_a_node_is_a_key_apart_from_its_name) {
    open_with_leader("nodes 10");
    draw_at(24, 80);
    EXPECT_ON_SCREEN("╭ J ● follower ─[0]╮");
    assert_int_equal(style_of("0]"), style_of("? help"));
}

TEST(the_centre_does_not_repeat_the_status_line_nor_a_panel_its_quote) {
    open_with_leader("");
    advance(US_PER_S);
    assert_int_equal(count_on_screen("★ A leads"), 2); /* the other is the story's last step */
    assert_int_equal(count_on_screen("\"Node A is the leader.\""), 4);
    assert_false(shows("vote: A"));
    draw_at(12, 60); /* too small for the quotes */
    EXPECT_ON_SCREEN("vote: A");

    draw_at(30, 100);
    type("K");
    advance(500 * US_PER_MS);
    assert_int_equal(count_on_screen("no leader"), 1);
    EXPECT_ON_SCREEN(" no leader for 0.5 s · [...]the votes for A expire");
}

TEST(a_cut_link_shows_only_its_scissors) {
    FOR_EACH (nodes, "nodes 3", "nodes 5", "nodes 10") {
        open_with_leader(nodes);
        type("pp");
        for (int i = 0; i < 200; i++) {
            advance(20 * US_PER_MS);
            draw_at(24, 80);
            for (char name = 'A'; name <= 'J'; name++)
                assert_false(shows(text_temp("✗ %c", name)));
        }
        assert_int_equal(count_on_screen("✂"), 4); /* two links, the story and the timeline */
    }
}

TEST(the_status_line_says_which_nodes_the_quorum_counts) {
    open_with_leader("");
    type("5k");
    advance(5 * US_PER_S);
    EXPECT_ON_SCREEN("· quorum 3 of 4 live nodes  ");
    open_with_leader("quorum majority");
    type("5k");
    advance(5 * US_PER_S);
    EXPECT_ON_SCREEN("· quorum 3 of 5 nodes · 4 live  ");
}

TEST(a_down_node_is_red_and_the_others_are_amber_until_one_leads) {
    open_with_leader("");
    advance(US_PER_S);
    assert_int_equal(style_of("C ● follower"), STYLE_FOLLOWER);
    type("K");
    advance(0);
    assert_int_equal(style_of("╭▸A ✖ down"), STYLE_DOWN);
    assert_int_equal(style_of("╭ C"), STYLE_WARN);
    assert_int_equal(style_of("C ○ follower"), STYLE_WARN);
    advance(4 * US_PER_S);
    assert_int_equal(style_of("╭ C ● follower"), STYLE_LINK);
}

TEST(only_the_side_without_the_leader_is_amber) {
    open_with_leader("");
    type("3i");
    advance(US_PER_S);
    assert_int_equal(style_of("○ follower"), STYLE_WARN);
    assert_int_equal(style_of("╭▸C ○ follower"), STYLE_SIDE_2);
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
