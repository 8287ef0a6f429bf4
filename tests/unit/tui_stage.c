/* Where panels, links and texts of the main screen stand, for every size and number of nodes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "tui/draw/stage.h"

static struct stage stage;

/* As the main page asks for it, on a terminal of this size. */
static void compute(uint8_t nodes, int cols, int rows) {
    stage_compute(nodes, cols - 2, rows - 5, &stage);
}

static bool overlap(struct rect a, struct rect b) {
    if (a.rows == 0 || b.rows == 0) return false;
    return a.row < b.row + b.rows && b.row < a.row + a.rows && a.col < b.col + b.cols &&
           b.col < a.col + a.cols;
}

static bool has(struct rect rect, struct stage_cell cell) {
    return cell.row >= rect.row && cell.row < rect.row + rect.rows && cell.col >= rect.col &&
           cell.col < rect.col + rect.cols;
}

static void panels_have_their_sizes(void **state) {
    static const struct {
        int cols, rows, from, to, panel_cols, panel_rows, gap;
    } rows[] = {
        { 80, 24, 2, 3, 24, 4, 11 },   { 80, 24, 4, 5, 24, 4, 3 },   { 80, 24, 6, 6, 20, 4, 11 },
        { 80, 24, 7, 8, 20, 4, 3 },    { 80, 24, 9, 10, 20, 3, 2 },  { 100, 30, 2, 3, 30, 6, 13 },
        { 100, 30, 4, 5, 30, 5, 5 },   { 100, 30, 6, 6, 24, 4, 17 }, { 100, 30, 7, 8, 24, 4, 6 },
        { 100, 30, 9, 10, 24, 4, 3 },  { 120, 40, 2, 3, 36, 6, 23 }, { 120, 40, 4, 5, 36, 6, 8 },
        { 120, 40, 6, 6, 28, 6, 23 },  { 120, 40, 7, 8, 28, 6, 8 },  { 120, 40, 9, 10, 28, 5, 5 },
        { 160, 50, 2, 3, 44, 6, 33 },  { 160, 50, 4, 5, 44, 6, 13 }, { 160, 50, 6, 6, 38, 6, 33 },
        { 160, 50, 7, 8, 38, 6, 13 },  { 160, 50, 9, 10, 38, 6, 7 }, { 200, 60, 2, 3, 44, 6, 43 },
        { 200, 60, 4, 5, 44, 6, 18 },  { 200, 60, 6, 6, 44, 6, 43 }, { 200, 60, 7, 8, 44, 6, 18 },
        { 200, 60, 9, 10, 44, 6, 10 },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        for (int nodes = rows[i].from; nodes <= rows[i].to; nodes++) {
            compute((uint8_t)nodes, rows[i].cols, rows[i].rows);
            assert_true(stage.fits);
            assert_int_equal(stage.panel[0].cols, rows[i].panel_cols);
            assert_int_equal(stage.panel[0].rows, rows[i].panel_rows);
            assert_int_equal(stage.gap, rows[i].gap);
        }
    }
}

static void the_smallest_terminals_with_a_stage(void **state) {
    static const struct {
        uint8_t nodes;
        int cols, rows;
    } least[] = { { 5, 58, 18 }, { 5, 46, 20 }, { 10, 78, 23 }, { 10, 58, 33 }, { 10, 46, 38 } };
    for (size_t i = 0; i < sizeof least / sizeof least[0]; i++) {
        compute(least[i].nodes, least[i].cols, least[i].rows);
        assert_true(stage.fits);
        compute(least[i].nodes, least[i].cols - 1, least[i].rows);
        assert_false(stage.fits);
        compute(least[i].nodes, least[i].cols, least[i].rows - 1);
        assert_false(stage.fits);
    }
}

/* Each function looks at one stage of every size. */
static void for_every_size(void (*look)(int cols, int rows)) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        for (int rows = 10; rows <= CELLS_ROWS_MAX; rows++) {
            for (int cols = 40; cols <= CELLS_COLS_MAX; cols += cols < 130 ? 1 : 19) {
                compute(nodes, cols, rows);
                if (stage.fits) look(cols - 2, rows - 5);
            }
        }
    }
}

static void look_at_places(int cols, int rows) {
    const struct rect texts[] = { stage.headline, stage.story, stage.events };
    struct rect all[NODES_MAX + 3];
    int count = 0;
    for (int i = 0; i < stage.nodes; i++) all[count++] = stage.panel[i];
    for (int i = 0; i < 3; i++) all[count++] = texts[i];
    for (int i = 0; i < count; i++) {
        if (all[i].rows == 0) continue;
        assert_true(all[i].row >= 0 && all[i].col >= 0 && all[i].rows > 0 && all[i].cols > 0);
        assert_true(all[i].row + all[i].rows <= rows && all[i].col + all[i].cols <= cols);
        for (int j = i + 1; j < count; j++) assert_false(overlap(all[i], all[j]));
    }
    assert_true(stage.headline.rows > 0);
}

static void nothing_covers_anything(void **state) {
    for_every_size(look_at_places);
}

static void look_at_links(int cols, int rows) {
    for (int place = 0; place < stage.nodes; place++) {
        assert_in_range(stage.cut[place], stage.first[place], stage.first[place + 1] - 1);
        for (int i = stage.first[place]; i < stage.first[place + 1]; i++) {
            const struct stage_cell at = stage.path[i], next = stage.path[i + 1];
            assert_true(at.row >= 0 && at.col >= 0 && at.row < rows && at.col < cols);
            assert_false(stage_is_panel(&stage, at.row, at.col));
            assert_false(has(stage.headline, at) || has(stage.story, at) || has(stage.events, at));
            if (i + 1 < stage.first[place + 1])
                assert_int_equal(abs(at.row - next.row) + abs(at.col - next.col), 1);
        }
    }
}

static void every_link_can_be_seen_and_cut(void **state) {
    for_every_size(look_at_links);
}

static void look_at_chords(int cols, int rows) {
    static struct stage_route chord, back;
    for (int from = 0; from < stage.nodes; from++) {
        for (int to = from + 2; to < stage.nodes - (from == 0); to++) {
            stage_across(&stage, from, to, &chord);
            stage_across(&stage, to, from, &back);
            assert_int_equal(chord.count, back.count);
            for (int i = 0; i < chord.count; i++) {
                const struct stage_cell at = chord.cell[i], same = back.cell[chord.count - 1 - i];
                assert_true(at.row >= 0 && at.col >= 0 && at.row < rows && at.col < cols);
                assert_false(stage_is_panel(&stage, at.row, at.col));
                assert_true(abs(at.row - same.row) <= 1 && abs(at.col - same.col) <= 1);
            }
        }
    }
}

static void what_goes_straight_passes_no_panel(void **state) {
    static const int rows[] = { 18, 24, 30, 33, 40, 60, 110 },
                     cols[] = { 46, 58, 80, 100, 130, 320 };
    for (uint8_t nodes = 4; nodes <= NODES_MAX; nodes++) {
        for (int i = 0; i < 7 * 6; i++) {
            compute(nodes, cols[i % 6], rows[i / 6]);
            if (stage.fits) look_at_chords(cols[i % 6] - 2, rows[i / 6] - 5);
        }
    }
}

static void the_first_stands_on_top_and_the_rest_clockwise(void **state) {
    compute(5, 80, 24);
    const struct rect *panel = stage.panel;
    assert_true(panel[0].row < panel[1].row && panel[1].row < panel[2].row);
    assert_true(panel[1].col > panel[0].col && panel[4].col < panel[0].col);
    assert_int_equal(panel[2].row, panel[3].row);
    assert_true(panel[3].row > panel[4].row);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(panels_have_their_sizes),
        cmocka_unit_test(the_smallest_terminals_with_a_stage),
        cmocka_unit_test(nothing_covers_anything),
        cmocka_unit_test(every_link_can_be_seen_and_cut),
        cmocka_unit_test(what_goes_straight_passes_no_panel),
        cmocka_unit_test(the_first_stands_on_top_and_the_rest_clockwise),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
