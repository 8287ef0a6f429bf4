/* Goal: whatever keys are pressed and whatever the size, the screen is whole, and what is seen can
 * be clicked.  Method: the dashboard on a simulated ring; random keys from a seed. */
#include "tui_rig.h"

#include "tui/draw/stage.h"
#include "tui/pages/pages.h"

static const int sizes[][2] = { { 24, 80 }, { 40, 120 }, { 60, 200 } };
static struct cells before;
static struct chooser chance;

static int below(int bound) {
    return (int)choose(&chance, (uint32_t)bound);
}

/* A code of the page on top, but none that quits or writes a file. */
static int any_code(void) {
    const struct key *keys[KEYS_MAX];
    int codes[KEY_CODES_MAX];
    const int at = below(keys_of(&d, page_on_top(&d), keys));
    const struct key *key = keys[at];
    const int count = key_codes(key, codes);
    const bool harms =
        key->press == key_quit || key->press == key_save || key->press == key_picture;
    return harms || count == 0 ? 'x' : codes[below(count)];
}

/* Every cell can be drawn; in ASCII it is ASCII. */
static void assert_sound(void) {
    for (int row = 0; row < d.cells.rows; row++) {
        for (int col = 0; col < d.cells.cols; col++) {
            const struct cell *cell = &d.cells.cell[row][col];
            if (cell->rune >= ' ' && cell->rune <= (d.ascii ? '~' : 0xffff) &&
                cell->style < STYLE_COUNT) {
                continue;
            }
            fail_msg("%dx%d, %s: %x at %d,%d", d.cols, d.rows, page_on_top(&d)->title, cell->rune,
                     row, col);
        }
    }
}

static void any_statement(void) {
    static const char *const statements[] = {
        ":partition A | B C\n",
        ":loss 30\n",
        ":loss 0\n",
        ":delay 50ms\n",
        ":kill all\n",
        ":help e\n",
        ":revive all\n",
        ":until no leader\n",
        ":kill Q\n",
        "/A\n",
        ":drift A 50000\n",
        ":note \x7f%s%n\n",
    };
    type(statements[below(sizeof statements / sizeof statements[0])]);
}

static void any_keys_at_any_size_leave_a_whole_screen(void **state) {
    static const char *const rings[] = { "nodes 2\nquorum none\n", "nodes 5\n", "nodes 10\n" };
    unsigned seen = 0;
    chooser_init(&chance, 99);
    for (size_t ring = 0; ring < sizeof rings / sizeof rings[0]; ring++) {
        open_ring(rings[ring]);
        for (int i = 0; i < 3000; i++) {
            const bool huge = below(50) == 0;
            d.ascii = below(2) == 0;
            draw_at(1 + below(huge ? CELLS_ROWS_MAX : 60), 1 + below(huge ? CELLS_COLS_MAX : 200));
            assert_sound();
            for (int p = 0; pages[p] != NULL; p++)
                seen |= (unsigned)(pages[p] == page_on_top(&d)) << p;
            if (below(12) == 0) any_statement();
            else if (below(12) == 0) click(below(60), below(200));
            else press(any_code());
            if (below(4) == 0) pass(below(200) * US_PER_MS);
        }
        close_ring();
    }
    for (int p = 0; pages[p] != NULL; p++) /* only programs have output */
        assert_true((seen >> p & 1) != 0 || pages[p] == &output_page);
}

/* ---- what is drawn where ------------------------------------------------------------------- */

/* Where the panels stand on a screen of this size. */
static struct stage *stage_now(void) {
    static struct stage stage;
    struct layout layout;
    layout_of(&d, &layout);
    stage_compute(d.view->nodes, layout.body.cols - 2, layout.body.rows, &stage);
    for (int i = 0; i < stage.nodes; i++) {
        stage.panel[i].row += layout.body.row;
        stage.panel[i].col += layout.body.col + 1;
    }
    return &stage;
}

static void a_panel_is_its_node_to_a_click(void **state) {
    for (int nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        char setting[20];
        snprintf(setting, sizeof setting, "nodes %d\n", nodes);
        open_ring(setting);
        for (int i = 0; i < 3; i++) {
            draw_at(sizes[i][0], sizes[i][1]);
            const struct stage *stage = stage_now();
            for (int node = 0; node < nodes; node++) {
                const struct rect panel = stage->panel[node];
                assert_int_equal(d.cells.cell[panel.row][panel.col + 2].rune, 'A' + node);
                click(panel.row + panel.rows - 1, panel.col + panel.cols - 1);
                assert_int_equal(d.selected, node);
            }
        }
        close_ring();
    }
}

static bool is_whole(struct rect panel) {
    const struct cell *top = &d.cells.cell[panel.row][panel.col];
    const struct cell *last = &d.cells.cell[panel.row + panel.rows - 1][panel.col];
    for (int row = 1; row < panel.rows - 1; row++) {
        const struct cell *cell = &d.cells.cell[panel.row + row][panel.col];
        if (cell->rune != 0x2502 || cell[panel.cols - 1].rune != 0x2502) return false;
    }
    return top->rune == 0x256d && top[panel.cols - 1].rune == 0x256e && last->rune == 0x2570 &&
           last[panel.cols - 1].rune == 0x256f;
}

/* "♥ A ●●○": the votes have their sign and name before them, and no other label. */
static bool has_its_sign(const struct cell *votes) {
    while (votes[-1].rune == 0x25cf || votes[-1].rune == 0x25cb) votes--;
    const uint32_t sign = votes[-4].rune;
    return votes[-1].rune == ' ' && votes[-2].rune >= 'A' && votes[-2].rune <= 'J' &&
           votes[-3].rune == ' ' && (sign == 0x25c9 || sign == 0x2665 || sign == 0x2717);
}

/* Signs of tokens between the panels. */
static int count_tokens(void) {
    int count = 0;
    for (int row = 2; row < d.rows - 3; row++) {
        for (int col = 1; col < d.cols - 3; col++) {
            const struct cell *cell = &d.cells.cell[row][col];
            const bool sign = cell->rune == 0x25c7 || cell->rune == 0x25c9 ||
                              cell->rune == 0x2665 || cell->rune == 0x2717;
            const enum style style = (enum style)cell->style;
            if ((cell->rune == 0x25cf || cell->rune == 0x25cb) &&
                (style == STYLE_TOKEN_LEADER || style == STYLE_BAD)) {
                assert_true(has_its_sign(cell));
            }
            count += sign && d.cells.under[row][col].on == CLICK_NOTHING &&
                     (style == STYLE_TOKEN_ELECTION || style == STYLE_TOKEN_LEADER ||
                      style == STYLE_BAD);
        }
    }
    return count;
}

/* Through elections, cuts and stalls, on every size. */
static void tokens_travel_between_the_panels_and_never_over_one(void **state) {
    static const char *const accidents[] = {
        "",        ":kill A\n",  ":revive A\n", ":partition A B | C\n",
        ":heal\n", ":stall B\n", ":wake B\n",   ":cut C > D\n"
    };
    for (int nodes = 4; nodes <= NODES_MAX; nodes += 3) {
        char setting[20];
        int seen = 0;
        snprintf(setting, sizeof setting, "nodes %d\n", nodes);
        open_ring(setting);
        for (size_t i = 0; i < 8 * 60; i++) {
            if (i % 60 == 0) type(accidents[i / 60]);
            pass(30 * US_PER_MS);
            draw_at(sizes[i % 3][0], sizes[i % 3][1]);
            const struct stage *stage = stage_now();
            seen += count_tokens();
            for (int node = 0; node < nodes; node++) {
                if (d.view->state->node[node].live) assert_true(is_whole(stage->panel[node]));
            }
        }
        assert_true(seen > 100);
        close_ring();
    }
}

/* The panels show what the dialog would do; the messages know nothing of it. */
static void a_cut_that_is_only_planned_stops_no_token(void **state) {
    open_led_ring("");
    pass(US_PER_S);
    press('p');
    assert_true(shows("✂"));
    for (int i = 0; i < 60; i++) {
        pass(10 * US_PER_MS);
        assert_false(shows("✗"));
    }
    close_ring();
}

static bool is_highlight(uint32_t rune) {
    return rune == 0x25b8 || rune == ' ';
}

static void selecting_another_node_moves_nothing_but_the_highlight(void **state) {
    open_led_ring("nodes 10\n");
    for (int i = 0; i < 3; i++) {
        press('1');
        draw_at(sizes[i][0], sizes[i][1]);
        before = d.cells;
        press('0');
        draw_at(sizes[i][0], sizes[i][1]);
        assert_memory_not_equal(&before.cell, &d.cells.cell, sizeof before.cell);
        for (int row = 0; row < d.rows - 1; row++) { /* the footer may differ */
            for (int col = 0; col < d.cols; col++) {
                const uint32_t a = before.cell[row][col].rune, b = d.cells.cell[row][col].rune;
                assert_true(a == b || (is_highlight(a) && is_highlight(b)));
            }
        }
    }
    close_ring();
}

/* The words about it take rows from the diagram, never the one that it is in. */
static void what_is_picked_stays_in_sight(void **state) {
    int picked = 0;
    open_led_ring("");
    pass(300 * US_PER_MS);
    press('t');
    draw_at(40, 100);
    before = d.cells;
    for (int row = 0; row < before.rows; row++) {
        for (int col = 0; col < before.cols; col++) {
            const uint32_t rune = before.cell[row][col].rune;
            if (rune != 0x2713 && rune != 0x2605) continue; /* ✓ ★ */
            if (before.under[row][col].on != CLICK_EVENT) continue;
            press(CODE_END);
            draw_at(40, 100);
            click(row, col);
            for (int zoom = 0; zoom < 3; zoom++, press('Z')) {
                if (!shows("▸ "))
                    fail_msg("picked at %d,%d, zoom %d: out of sight", row, col, zoom);
            }
            press('X');
            press('X');
            press('X');
            picked++;
        }
    }
    assert_true(picked > 5);
    close_ring();
}

/* Between the frame and the click the line has another scale. */
static void a_click_on_the_timeline_means_what_was_drawn(void **state) {
    open_ring("");
    pass(9900 * US_PER_MS);
    draw_at(24, 80);
    pass(300 * US_PER_MS);
    click(21, 36);
    assert_in_range(d.now_us, 4900 * US_PER_MS, 5100 * US_PER_MS);
    close_ring();
}

static void a_newcomer_is_told_what_to_try_until_a_key_is_pressed(void **state) {
    open_led_ring("");
    d.first_start = true;
    draw_at(24, 80);
    assert_true(shows("K  kill the leader"));
    press('2');
    assert_false(shows("K  kill the leader"));
    close_ring();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_keys_at_any_size_leave_a_whole_screen),
        cmocka_unit_test(a_panel_is_its_node_to_a_click),
        cmocka_unit_test(tokens_travel_between_the_panels_and_never_over_one),
        cmocka_unit_test(a_cut_that_is_only_planned_stops_no_token),
        cmocka_unit_test(selecting_another_node_moves_nothing_but_the_highlight),
        cmocka_unit_test(what_is_picked_stays_in_sight),
        cmocka_unit_test(a_click_on_the_timeline_means_what_was_drawn),
        cmocka_unit_test(a_newcomer_is_told_what_to_try_until_a_key_is_pressed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
