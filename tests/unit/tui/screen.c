/* Tests that the screen stays intact and clickable for any keys and any size.  Also tests the event
 * log and the comparison view. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "runtime/session/history.h"
#include "runtime/session/comparison.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/ring_layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/playback.h"
#include "tui/pages/pages.h"
#include "tui/pages/scene.h"
#include "tui/pages/screen.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

#include "unit/tui_fixture.h"

static const int sizes[][2] = { { 24, 80 }, { 40, 120 }, { 60, 200 } };
static struct cells before;
static struct rng chance;

static int below(int bound) {
    return (int)rng_below(&chance, (uint32_t)bound);
}

/* Returns a random key of the top page, except those that quit or write a file. */
static int any_code(void) {
    const struct key_binding *keys[KEYS_MAX];
    int codes[KEY_CODES_MAX];
    const int at = below(keymap_list_keys(d.page_set, page_on_top(&d), keys));
    const struct key_binding *key = keys[at];
    const int count = key_get_codes(key, codes);
    const bool quits_or_writes = key->press == key_quit || (key->flags & KEY_WRITES_FILE);
    return quits_or_writes || count == 0 ? 'x' : codes[below(count)];
}

/* Checks that every cell can be drawn, and is ASCII in ASCII mode. */
static void assert_drawable(void) {
    for (int row = 0; row < d.cells->rows; row++) {
        for (int col = 0; col < d.cells->cols; col++) {
            const struct cell *cell = &d.cells->cell[row][col];
            if (cell->rune >= ' ' && cell->rune <= (d.is_ascii ? '~' : 0xffff) &&
                cell->style < STYLE_COUNT) {
                continue;
            }
            fail_msg("%dx%d, %s: %x at %d,%d", d.cols, d.rows, page_on_top(&d)->title, cell->rune,
                     row, col);
        }
    }
}

static void any_statement(void) {
    static const char *const statements[] = { ":partition A | B C\n",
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
                                              ":note \x7f%s%n\n" };
    type(statements[below(COUNT_OF(statements))]);
}

TEST(any_keys_at_any_size_leave_the_screen_intact) {
    unsigned seen = 0;
    rng_init(&chance, 99);
    FOR_EACH (ring, "nodes 2\nquorum none", "nodes 5", "nodes 10") {
        open_ring(ring);
        for (int i = 0; i < 3000; i++) {
            const bool huge = below(50) == 0;
            d.is_ascii = below(2) == 0;
            draw_at(1 + below(huge ? CELLS_ROWS_MAX : 60), 1 + below(huge ? CELLS_COLS_MAX : 200));
            assert_drawable();
            for (int p = 0; dashboard_pages.pages[p] != NULL; p++)
                seen |= (unsigned)(dashboard_pages.pages[p] == page_on_top(&d)) << p;
            if (below(12) == 0)
                any_statement();
            else if (below(12) == 0)
                click(below(60), below(200));
            else
                press(any_code());
            if (below(4) == 0)
                advance(below(200) * US_PER_MS);
        }
    }
    for (int p = 0; dashboard_pages.pages[p] != NULL; p++) /* only programs have output */
        assert_true((seen >> p & 1) != 0 || dashboard_pages.pages[p] == &output_page);
}

/* ---- layout ---- */

/* Returns the panel layout for the current screen size. */
static struct ring_layout *ring_layout_now(void) {
    static struct ring_layout stage;
    static struct scene scene;
    struct layout layout;
    screen_compute_layout(&d, &layout);
    scene_compute(&scene, &d, COMPARISON_FIRST,
                  draw_centred_rect(layout.body, layout.body.cols - 2), d.cells);
    stage = scene.layout;
    for (int i = 0; i < stage.nodes; i++) {
        stage.panel[i].row += layout.body.row;
        stage.panel[i].col += layout.body.col + 1;
    }
    return &stage;
}

TEST(a_click_on_a_panel_selects_its_node) {
    for (int nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        open_ring(text_temp("nodes %d", nodes));
        for (int i = 0; i < 3; i++) {
            draw_at(sizes[i][0], sizes[i][1]);
            const struct ring_layout *stage = ring_layout_now();
            for (int node = 0; node < nodes; node++) {
                const struct rect panel = stage->panel[node];
                assert_int_equal(d.cells->cell[panel.row][panel.col + 2].rune, 'A' + node);
                click(panel.row + panel.rows - 1, panel.col + panel.cols - 1);
                assert_int_equal(d.selected_node, node);
            }
        }
    }
}

static bool is_whole(struct rect panel) {
    const struct cell *top = &d.cells->cell[panel.row][panel.col];
    const struct cell *last = &d.cells->cell[panel.row + panel.rows - 1][panel.col];
    const uint32_t *runes = top->rune == U'┏' ? U"┃┏┓┗┛" : U"│╭╮╰╯";
    for (int row = 1; row < panel.rows - 1; row++) {
        const struct cell *cell = &d.cells->cell[panel.row + row][panel.col];
        if (cell->rune != runes[0] || cell[panel.cols - 1].rune != runes[0])
            return false;
    }
    return top->rune == runes[1] && top[panel.cols - 1].rune == runes[2] &&
           last->rune == runes[3] && last[panel.cols - 1].rune == runes[4];
}

/* Returns true if the votes are preceded by their sign and name and no other label, as in "♥ A
 * ●●○". */
static bool has_its_sign(const struct cell *votes) {
    while (votes[-1].rune == U'●' || votes[-1].rune == U'○')
        votes--;
    const uint32_t sign = votes[-4].rune;
    return votes[-1].rune == ' ' && votes[-2].rune >= 'A' && votes[-2].rune <= 'J' &&
           votes[-3].rune == ' ' && (sign == U'◉' || sign == U'♥' || sign == U'✗');
}

/* Counts the token signs between the panels. */
static int count_tokens(void) {
    int count = 0;
    for (int row = 2; row < d.rows - 3; row++) {
        for (int col = 1; col < d.cols - 3; col++) {
            const struct cell *cell = &d.cells->cell[row][col];
            const bool sign = cell->rune == U'◇' || cell->rune == U'◉' || cell->rune == U'♥' ||
                              cell->rune == U'✗';
            const enum style style = (enum style)cell->style;
            if ((cell->rune == U'●' || cell->rune == U'○') &&
                (style == STYLE_HEARTBEAT || style == STYLE_BAD)) {
                assert_true(has_its_sign(cell));
            }
            count += sign && d.cells->click_at[row][col].target == CLICK_NOTHING &&
                     (style == STYLE_PRE_VOTE || style == STYLE_HEARTBEAT || style == STYLE_BAD);
        }
    }
    return count;
}

/* Covers elections, cuts and pauses, at every size. */
TEST(tokens_travel_between_the_panels_and_never_over_one) {
    static const char *const faults[] = {
        "",        ":kill A\n",  ":revive A\n", ":partition A B | C\n",
        ":heal\n", ":pause B\n", ":resume B\n", ":cut C > D\n"
    };
    for (int nodes = 4; nodes <= NODES_MAX; nodes += 3) {
        int seen = 0;
        open_ring(text_temp("nodes %d", nodes));
        for (size_t i = 0; i < 8 * 60; i++) {
            if (i % 60 == 0)
                type(faults[i / 60]);
            advance(30 * US_PER_MS);
            draw_at(sizes[i % 3][0], sizes[i % 3][1]);
            const struct ring_layout *stage = ring_layout_now();
            seen += count_tokens();
            for (int node = 0; node < nodes; node++) {
                if (d.view->state->node[node].live)
                    assert_true(is_whole(stage->panel[node]));
            }
        }
        assert_true(seen > 100);
    }
}

/* The panels preview the cut; the messages are not affected. */
TEST(a_cut_that_is_only_planned_stops_no_token) {
    open_with_leader("");
    advance(US_PER_S);
    press('p');
    EXPECT_ON_SCREEN("group AB?");
    assert_false(shows("✂"));
    for (int i = 0; i < 60; i++) {
        advance(10 * US_PER_MS);
        assert_false(shows("✗"));
    }
}

static bool is_highlight(uint32_t rune) {
    return rune == U'▸' || rune == ' ';
}

TEST(selecting_another_node_moves_nothing_but_the_highlight) {
    open_with_leader("nodes 10\n");
    for (int i = 0; i < 3; i++) {
        press('1');
        draw_at(sizes[i][0], sizes[i][1]);
        before = *d.cells;
        press('0');
        draw_at(sizes[i][0], sizes[i][1]);
        assert_memory_not_equal(&before.cell, &d.cells->cell, sizeof before.cell);
        for (int row = 0; row < d.rows - 1; row++) { /* the footer may differ */
            for (int col = 0; col < d.cols; col++) {
                const uint32_t a = before.cell[row][col].rune, b = d.cells->cell[row][col].rune;
                assert_true(a == b || (is_highlight(a) && is_highlight(b)));
            }
        }
    }
}

/* The event's description takes rows from the diagram, but never the event's own row. */
TEST(the_event_that_is_picked_stays_visible) {
    int picked = 0;
    open_with_leader("");
    advance(300 * US_PER_MS);
    press('t');
    draw_at(40, 100);
    before = *d.cells;
    for (int row = 0; row < before.rows; row++) {
        for (int col = 0; col < before.cols; col++) {
            const uint32_t rune = before.cell[row][col].rune;
            if (rune != U'✓' && rune != U'★')
                continue;
            if (before.click_at[row][col].target != CLICK_EVENT)
                continue;
            press(CODE_END);
            draw_at(40, 100);
            click(row, col);
            for (int zoom = 0; zoom < 3; zoom++, press('Z')) {
                if (!shows("▸ "))
                    fail_msg("picked at %d,%d, zoom %d: out of sight", row, col, zoom);
            }
            type("XXX");
            picked++;
        }
    }
    assert_true(picked > 5);
}

/* The scale changes between the frame and the click. */
TEST(a_click_on_the_timeline_uses_the_scale_that_was_drawn) {
    open_ring("");
    advance(9900 * US_PER_MS);
    draw_at(24, 80);
    advance(300 * US_PER_MS);
    click(21, 36);
    assert_uint_in_range(d.now_us, 4900 * US_PER_MS, 5100 * US_PER_MS);
}

TEST(a_newcomer_sees_what_to_try_from_the_start_until_a_key_is_pressed) {
    for (int nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        open_ring(text_temp("nodes %d", nodes));
        d.shows_welcome = true;
        draw_at(24, 80);
        EXPECT_ON_SCREEN("K   kill the leader[...]r   revive it[...]p   partition[...]k kills "
                         "it[...]?   help");
        press('2');
        assert_false(shows("K   kill the leader"));
    }
}

/* Returns the text of a panel, row by row, valid until the next call. */
static const char *text_of(struct rect panel) {
    static char bytes[4000];
    struct text out = text_init(bytes, sizeof bytes);
    for (int row = panel.row; row < panel.row + panel.rows; row++) {
        for (int col = panel.col; col < panel.col + panel.cols; col++) {
            const uint32_t rune = d.cells->cell[row][col].rune;
            if (rune == U'♥')
                text_append(&out, "heartbeat");
            else
                text_append_char(&out, rune < 0x80 ? (char)rune : ' ');
        }
    }
    return bytes;
}

TEST(every_panel_has_role_term_and_last_heartbeat) {
    static const int screens[][2] = {
        { 24, 80 }, { 25, 90 }, { 30, 100 }, { 40, 120 }, { 50, 200 }
    };
    for (int nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        open_with_leader(text_temp("nodes %d", nodes));
        advance(3 * US_PER_S); /* until its first heartbeat has gone round */
        type(nodes > 4 ? ":pause B\n:kill C\n" : "");
        for (size_t i = 0; i < COUNT_OF(screens); i++) {
            draw_at(screens[i][0], screens[i][1]);
            const struct ring_layout *stage = ring_layout_now();
            assert_true(stage->fits);
            for (int node = 0; node < nodes; node++) {
                const char *expected = node == 0 ? "leader" : "follower";
                if (nodes > 4 && (node == 1 || node == 2))
                    expected = node == 1 ? "paused" : "down";
                const char *age = text_equal(expected, "down") ? "" : "heartbeat";
                EXPECT_TEXT(text_of(stage->panel[node]),
                            text_temp("[...]%s[...]term 1 [...]%s [...] s[...]", expected, age));
            }
        }
    }
}

TEST(five_nodes_show_the_sentences_of_the_exercise_on_the_smallest_usual_terminal) {
    open_with_leader("");
    advance(US_PER_S);
    draw_at(24, 80);
    EXPECT_ON_SCREEN("\"I am the leader!\"[...]\"Node A is the leader.\"");
    draw_at(40, 120);
    EXPECT_ON_SCREEN("heartbeat 0.[...] s ago");
}

/* ---- the event log ---- */

/* Returns the kinds of the log's lines, oldest first.  A * marks a line that stands for several
 * events. */
static const char *logged(void) {
    static char bytes[8000];
    struct text out = text_init(bytes, sizeof bytes);
    const struct view *view = dashboard_present(&d);
    for (int back = view_log_count(view); back-- > 0;) {
        const struct view_line *line = view_log_at(view, back);
        const bool is_command = line->event.kind == EVENT_COMMAND;
        text_append(&out, " ");
        if (is_command)
            command_print(&line->event.command, &out);
        else
            text_append(&out, event_name(&line->event));
        if (line->repeat_count > 5 && line->last_us > line->event.t_us + US_PER_S)
            text_append(&out, "*");
    }
    return bytes;
}

TEST(heartbeats_add_no_lines_and_a_vote_is_not_repeated_as_following) {
    open_with_leader("");
    advance(100 * US_PER_MS);
    const char *before_heartbeats = text_temp("%s", logged());
    const uint64_t events = dashboard_present(&d)->state->event_count;
    advance(10 * US_PER_S);
    assert_true(dashboard_present(&d)->state->event_count > events + 100);
    EXPECT_TEXT(logged(), before_heartbeats);
    assert_null(strstr(logged(), "follow"));
}

TEST(repeated_events_are_counted_in_one_line) {
    open_with_leader("nodes 3\nquorum majority");
    type(":isolate C\n");
    advance(10 * US_PER_S);
    EXPECT_TEXT(strstr(logged(), "isolate"), "isolate C skip drop skip* pre_vote* skip drop");
}

TEST(the_active_list_is_logged_only_if_the_quorum_depends_on_it) {
    open_with_leader("quorum active");
    type(":kill C\n");
    EXPECT_TEXT(logged(), "[...] kill C [...]membership[...]");
    open_with_leader("quorum majority");
    type(":kill C\n");
    assert_null(strstr(logged(), "membership"));
}

TEST(a_full_log_keeps_the_newest_lines) {
    open_ring("");
    for (int i = 1; i <= VIEW_LOG_MAX + 1; i++)
        type(text_temp(":note %d\n", i));
    EXPECT_TEXT(logged(), text_temp(" note 2 note 3 [...] note %d", VIEW_LOG_MAX + 1));
}

static void violate(int ms, enum property property, bool expected) {
    history_add(&d.playhead->history, &(struct event){ .kind = EVENT_VIOLATION,
                                                       .t_us = ms * US_PER_MS,
                                                       .property = (uint8_t)property,
                                                       .expected = expected,
                                                       .detail = "so it is" });
}

TEST(the_first_violation_is_retained_and_expected_ones_do_not_count) {
    open_ring("");
    const struct view *view = dashboard_present(&d);
    violate(1, PROPERTY_SINGLE_LEADER, true);
    assert_int_equal(view->unexpected_violations, 0);
    violate(2, PROPERTY_SINGLE_LEADER, false);
    assert_true(view->unexpected_violations == 1 &&
                view->property[PROPERTY_SINGLE_LEADER].unexpected == 1);
    assert_int_equal(view->property[PROPERTY_SINGLE_LEADER].first_us, US_PER_MS);
    EXPECT_TEXT(view->property[PROPERTY_SINGLE_LEADER].detail, "so it is");
}

TEST(the_property_that_broke_first_is_named_and_the_others_are_counted) {
    open_ring("");
    violate(3100, PROPERTY_LEASE_WITHIN_VOTES, false);
    violate(3101, PROPERTY_SINGLE_LEADER, false);
    violate(3102, PROPERTY_ELECTION_SAFETY, false);
    draw_at(30, 110);
    EXPECT_ON_SCREEN("lease within votes violated at 3.1 s +2   UNSAFE ✗");
}

TEST(after_a_day_the_times_in_the_log_are_not_cut) {
    open_ring("");
    history_add(&d.playhead->history,
                &(struct event){ .kind = EVENT_PRE_VOTE, .t_us = 86372 * US_PER_S });
    press('e');
    EXPECT_ON_SCREEN("23:59:32 ");
}

/* ---- comparison view ---- */

/* Returns the comparison cluster's view, updated as before each frame. */
static const struct view *second(void) {
    while (!ingest_comparison_events(&d))
        continue;
    assert_non_null(d.comparison);
    if (!d.playhead->is_past)
        assert_int_equal(d.comparison->session.now_us, d.now_us);
    return comparison_view(d.comparison, d.now_us);
}

static void assert_same(void) {
    const struct state *here = d.view->state, *there = second()->state;
    assert_int_equal(here->event_count, there->event_count);
    assert_int_equal(here->in_flight_count, there->in_flight_count);
    for (uint8_t i = 0; i < here->cluster.node_count; i++) {
        const struct state_node *one = &here->node[i], *other = &there->node[i];
        assert_int_equal(state_status(here, i, d.now_us), state_status(there, i, d.now_us));
        assert_int_equal(one->term, other->term);
        assert_int_equal(one->voted_for, other->voted_for);
        assert_int_equal(one->vote_until_us, other->vote_until_us);
        assert_int_equal(one->lease_until_us, other->lease_until_us);
    }
}

static void pass_and_compare(int64_t us) {
    for (int64_t done_us = 0; done_us < us; done_us += 70 * US_PER_MS) {
        advance(60 * US_PER_MS);
        assert_same();
    }
}

TEST(two_clusters_with_the_same_settings_are_the_same_now_and_in_the_past) {
    open_with_leader("");
    type("K:compare quorum active\n"); /* in the middle of a run */
    assert_same();
    pass_and_compare(3 * US_PER_S);
    type(":partition minority | majority\n:loss 5%\n");
    assert_same();
    type("r");
    pass_and_compare(3 * US_PER_S);
    type("zz");
    pass_and_compare(2 * US_PER_S);
    for (int64_t t_us = d.present_us; t_us > 0; t_us -= 97 * US_PER_MS + 1) {
        playback_seek(&d, t_us);
        assert_same();
    }
}

TEST(a_fault_submitted_in_playback_affects_the_present_of_both_clusters) {
    open_with_leader("");
    type(":compare quorum active\n");
    advance(US_PER_S);
    type("K");
    advance(2 * US_PER_S);
    assert_same();
    playback_seek(&d, 500 * US_PER_MS);
    type(":kill C\n");
    assert_false(d.playhead->is_past);
    pass_and_compare(2 * US_PER_S);
    assert_false(second()->state->node[0].live);
    assert_false(second()->state->node[2].live);
}

/* A time in the second cluster's incident would be an unrelated time in the first cluster. */
TEST(only_the_incident_of_the_first_cluster_is_clickable) {
    int steps[2] = { 0, 0 };
    open_with_leader("");
    type("W:partition minority | majority\n");
    advance(4 * US_PER_S);
    (void)second();
    draw_at(40, 120);
    for (int row = 0; row < 40; row++) {
        for (int col = 0; col < 120; col++) {
            steps[col / 60] += cells_get_click(d.cells, row, col).target == CLICK_STEP;
        }
    }
    assert_true(steps[0] > 0);
    assert_int_equal(steps[1], 0);
}

TEST(a_healthy_start_shows_dropped_pre_votes_but_no_cross) {
    bool has_shown_drop = false;
    open_ring("");
    while (d.now_us < US_PER_S) {
        advance(0);
        has_shown_drop |= shows("∅ B");
        assert_false(shows("✗"));
    }
    assert_true(has_shown_drop);
}
