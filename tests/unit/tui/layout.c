/* deep: more random cases. */
/* Tests the positions of screen areas, panels and links, for every terminal size and ring size. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/draw/ring_layout.h"
#include "tui/pages/panel_lines.h"

#include "unit/test.h"

TEST(every_row_belongs_to_exactly_one_part) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        for (int rows = 1; rows <= CELLS_ROWS_MAX; rows++) {
            for (int reader = 0; reader <= 8; reader += 4) {
                struct layout l;
                layout_compute(rows, 80, nodes, reader, &l);
                if (l.is_too_small)
                    continue;
                const struct rect all[] = { l.title,    l.status,  l.body,  l.lesson,
                                            l.timeline, l.message, l.footer };
                int row = 0;
                for (size_t i = 0; i < COUNT_OF(all); i++) {
                    if (all[i].rows == 0)
                        continue;
                    assert_int_equal(all[i].row, row);
                    assert_int_equal(all[i].cols, 80);
                    row += all[i].rows;
                }
                assert_int_equal(row, rows);
                assert_true(l.body.rows >= nodes); /* at least one line per node */
            }
        }
    }
}

TEST(three_rows_more_than_nodes_and_thirty_columns_are_enough) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        struct layout l;
        layout_compute(nodes + 3, 30, nodes, 0, &l);
        assert_false(l.is_too_small);
        layout_compute(nodes + 2, 30, nodes, 0, &l);
        assert_true(l.is_too_small);
        layout_compute(nodes + 3, 29, nodes, 0, &l);
        assert_true(l.is_too_small);
        assert_int_equal(l.rows_needed, nodes + 3);
    }
}

static struct ring_layout ring_layout;

/* Computes the layout as the main page does, for a terminal of this size. */
static void compute(uint8_t nodes, int cols, int rows) {
    ring_layout_compute(nodes, PANEL_LINES_SHOWN, cols - 2, rows - 5, &ring_layout);
}

static bool overlap(struct rect a, struct rect b) {
    if (a.rows == 0 || b.rows == 0)
        return false;
    return a.row < b.row + b.rows && b.row < a.row + a.rows && a.col < b.col + b.cols &&
           b.col < a.col + a.cols;
}

static bool has(struct rect rect, struct ring_layout_cell cell) {
    return cell.row >= rect.row && cell.row < rect.row + rect.rows && cell.col >= rect.col &&
           cell.col < rect.col + rect.cols;
}

/* Takes "COLUMNS ROWS".  Prints the panel size and the gap for 2 to 10 nodes, wherever they
 * change. */
static void panels_on(const char *line, struct text *out) {
    const int cols = (int)consume_number(&line), rows = (int)consume_number(&line);
    struct short_text last = { "" };
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        compute(nodes, cols, rows);
        assert_true(ring_layout.fits);
        const struct rect top = ring_layout.panel[0];
        const int below = ring_layout.panel[ring_layout.panel[1].row > top.row ? 1 : 2].row;
        const struct short_text size =
            short_format("%dx%d+%d", top.cols, top.rows, below - top.row - top.rows);
        if (!text_equal(size.data, last.data))
            text_appendf(out, "%s%d: %s", nodes > NODES_MIN ? ", " : "", nodes, size.data);
        last = size;
    }
}

TEST(panels_grow_with_the_terminal_and_shrink_with_the_ring) {
    SCRIPT(panels_on, "80 24  => 2: 25x5+9, 4: 25x5+2, 6: 20x4+11, 7: 20x4+3, 9: 20x3+2\n"
                      "100 30 => 2: 30x6+13, 4: 30x5+5, 6: 24x4+17, 7: 24x4+6, 9: 24x4+3\n"
                      "120 40 => 2: 36x6+23, 4: 36x6+8, 6: 28x6+23, 7: 28x6+8, 9: 28x5+5\n"
                      "160 50 => 2: 44x6+33, 4: 44x6+13, 6: 38x6+33, 7: 38x6+13, 9: 38x6+7\n"
                      "200 60 => 2: 44x6+43, 4: 44x6+18, 6: 44x6+43, 7: 44x6+18, 9: 44x6+10\n");
}

TEST(these_are_the_smallest_terminals_that_show_panels) {
    static const struct {
        uint8_t nodes;
        int cols, rows;
    } least[] = { { 5, 58, 18 }, { 5, 46, 20 }, { 10, 78, 23 }, { 10, 58, 33 }, { 10, 46, 38 } };
    for (size_t i = 0; i < COUNT_OF(least); i++) {
        compute(least[i].nodes, least[i].cols, least[i].rows);
        assert_true(ring_layout.fits);
        compute(least[i].nodes, least[i].cols - 1, least[i].rows);
        assert_false(ring_layout.fits);
        compute(least[i].nodes, least[i].cols, least[i].rows - 1);
        assert_false(ring_layout.fits);
    }
}

static void assert_nothing_overlaps(int cols, int rows) {
    const struct rect texts[] = { ring_layout.headline, ring_layout.incident, ring_layout.events };
    struct rect all[NODES_MAX + 3];
    int count = 0;
    for (int i = 0; i < ring_layout.nodes; i++)
        all[count++] = ring_layout.panel[i];
    for (int i = 0; i < 3; i++)
        all[count++] = texts[i];
    for (int i = 0; i < count; i++) {
        if (all[i].rows == 0)
            continue;
        assert_true(all[i].row >= 0 && all[i].col >= 0 && all[i].rows > 0 && all[i].cols > 0);
        assert_true(all[i].row + all[i].rows <= rows && all[i].col + all[i].cols <= cols);
        for (int j = i + 1; j < count; j++)
            assert_false(overlap(all[i], all[j]));
    }
    assert_true(ring_layout.headline.rows > 0);
}

static void assert_links_are_free(int cols, int rows) {
    for (int place = 0; place < ring_layout.nodes; place++) {
        assert_uint_in_range(ring_layout.cut_index[place], ring_layout.link_start[place],
                             ring_layout.link_start[place + 1] - 1);
        for (int i = ring_layout.link_start[place]; i < ring_layout.link_start[place + 1]; i++) {
            const struct ring_layout_cell at = ring_layout.path[i], next = ring_layout.path[i + 1];
            assert_true(at.row >= 0 && at.col >= 0 && at.row < rows && at.col < cols);
            assert_false(ring_layout_is_in_panel(&ring_layout, at.row, at.col));
            assert_false(has(ring_layout.headline, at) || has(ring_layout.incident, at) ||
                         has(ring_layout.events, at));
            if (i + 1 < ring_layout.link_start[place + 1])
                assert_int_equal(abs(at.row - next.row) + abs(at.col - next.col), 1);
        }
    }
}

TEST(at_every_size_nothing_overlaps_and_every_link_can_be_seen_and_cut) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        for (int rows = 10; rows <= CELLS_ROWS_MAX; rows += rows < 45 ? 1 : case_count(13, 1)) {
            for (int cols = 40; cols <= CELLS_COLS_MAX; cols += cols < 130 ? 1 : 19) {
                compute(nodes, cols, rows);
                if (!ring_layout.fits)
                    continue;
                assert_nothing_overlaps(cols - 2, rows - 5);
                assert_links_are_free(cols - 2, rows - 5);
            }
        }
    }
}

static void assert_chords_are_free(int cols, int rows) {
    static struct ring_layout_route chord, back;
    for (int from = 0; from < ring_layout.nodes; from++) {
        for (int to = from + 2; to < ring_layout.nodes - (from == 0); to++) {
            ring_layout_route_direct(&ring_layout, from, to, &chord);
            ring_layout_route_direct(&ring_layout, to, from, &back);
            assert_int_equal(chord.cell_count, back.cell_count);
            for (int i = 0; i < chord.cell_count; i++) {
                const struct ring_layout_cell at = chord.cell[i],
                                              same = back.cell[chord.cell_count - 1 - i];
                assert_true(at.row >= 0 && at.col >= 0 && at.row < rows && at.col < cols);
                assert_false(ring_layout_is_in_panel(&ring_layout, at.row, at.col));
                assert_true(abs(at.row - same.row) <= 1 && abs(at.col - same.col) <= 1);
            }
        }
    }
}

TEST(a_direct_message_crosses_no_panel_and_takes_the_same_way_back) {
    static const int rows[] = { 18, 24, 30, 33, 40, 60, 110 },
                     cols[] = { 46, 58, 80, 100, 130, 320 };
    for (uint8_t nodes = 4; nodes <= NODES_MAX; nodes++) {
        for (int i = 0; i < 7 * 6; i++) {
            compute(nodes, cols[i % 6], rows[i / 6]);
            if (ring_layout.fits)
                assert_chords_are_free(cols[i % 6] - 2, rows[i / 6] - 5);
        }
    }
}

TEST(the_first_node_is_on_top_and_the_others_follow_clockwise) {
    compute(5, 80, 24);
    const struct rect *panel = ring_layout.panel;
    assert_true(panel[0].row < panel[1].row && panel[1].row < panel[2].row);
    assert_true(panel[1].col > panel[0].col && panel[4].col < panel[0].col);
    assert_int_equal(panel[2].row, panel[3].row);
    assert_true(panel[3].row > panel[4].row);
}
