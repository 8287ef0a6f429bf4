/* Draws the panel of a node: a border with its name and role, around the lines from panel_lines.c.
 *
 * A side is a group of nodes that the cut links leave connected.
 */
#include "tui/pages/panel_draw.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/node_faults.h"
#include "core/describe/view.h"
#include "core/describe/compact.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/appearance.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/touch.h"
#include "tui/pages/bars.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/pages.h"
#include "tui/pages/panel_lines.h"
#include "tui/pages/scene.h"
#include "tui/subject_tui.h"
#include "tui/terminal/display.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

enum {
    BAR_COLS_MIN = 4,
    KEY_COLS = 3,            /* width of "[4]" */
    LONG_HEAD_COLS = 24,     /* width of "╭ A ◇ pre-candidate [1]╮" */
    HEAD_BORDER_COLS = 10,   /* width of "╭ D ● standby[4]╮" without the role */
    EDGE_HEARTBEAT_COLS = 8, /* width of " ♥ 0.2 s " */
};

/* Draws a quote.  draw_wrapped_text() leaves margins, which `rect` has already.  The quotation
 * marks may use them if that saves a row.  Returns the number of rows. */
static int draw_quote(struct cells *cells, const struct panel_line *line, struct rect rect) {
    const int columns = text_columns(line->text);
    const int margin = columns <= rect.cols && columns + 2 > rect.cols ? 2 : 1;
    const struct rect wider = { rect.row, rect.col - margin, rect.rows, rect.cols + 2 * margin };
    return draw_wrapped_text(cells, wider, 0, line->style, text_temp("\"%s\"", line->text));
}

/* Draws the line with this index, if there is one, at the top of `rect`.  Returns the number of
 * rows that it takes. */
static int draw_line(const struct panel *panel, int index, struct rect rect) {
    if (index >= panel->line_count)
        return 0;

    struct cells *cells = panel->scene->cells;
    const struct panel_line *line = &panel->lines[index];
    /* A line takes no row if a lesson hides its bar's label, or all that it says. */
    const struct dashboard *d = panel->scene->d;
    const bool hides_text = lesson_hides(d, line->text);
    const char *value = lesson_hides(d, line->value.data) ? "" : line->value.data;
    if (hides_text && (line->bar_whole > 0 || value[0] == '\0'))
        return 0;
    if (line->is_quote)
        return draw_quote(cells, line, rect);

    /* A bar has one blank on each side.  A narrow panel has no bar; on a display that cannot be
     * made wider, it has no value instead. */
    const int bar_col = text_columns(line->text) + 1;
    int bar_cols = rect.cols - bar_col - text_columns(value) - 1;
    if (line->bar_whole > 0 && bar_cols < BAR_COLS_MIN && display_traits().has_fixed_width) {
        value = "";
        bar_cols = rect.cols - bar_col;
    } else if (line->bar_whole <= 0 || bar_cols < BAR_COLS_MIN) {
        bar_cols = 0;
    }

    draw_text_truncated(cells, rect, 0, 0, rect.cols, line->style, hides_text ? "" : line->text);
    draw_bar(cells, rect, 0, bar_col, bar_cols, line->bar_style, line->bar_part, line->bar_whole);
    if (bar_col + text_columns(value) <= rect.cols)
        draw_text_right(cells, rect, 0, rect.cols, line->value_style, value);
    return 1;
}

/* Returns the index of the line to show if only one fits.  That is panel->detail if the node has a
 * problem, or is up during a lesson.  Otherwise it is the line with the term and heartbeat. */
static int single_line_index(const struct panel *panel) {
    const bool has_problem =
        panel->report->error[0] != '\0' ||
        (panel->scene->runs_programs && node_faults_any(panel->scene->state, panel->node));
    const bool is_in_lesson =
        dashboard_shows_lesson(panel->scene->d) && panel->status != STATUS_DOWN;
    return has_problem || is_in_lesson ? panel->detail_index : 0;
}

/* ---- the border ---- */

/* Returns true if the node is one of several leaders that must not coexist. */
static bool is_in_conflict(const struct panel *panel) {
    const struct scene *scene = panel->scene;
    const struct node_set leaders = scene->tui->hides_election
                                        ? summary_split_brain_at(scene->state, scene->now_us)
                                        : scene->availability.leaders;
    return state_leaders_conflict(scene->state, leaders) && set_has(leaders, panel->node) &&
           state_is_ready(scene->state);
}

/* Draws the key that selects the node, such as "[4]", from column `col` of the first row.  A node
 * that exists only in the comparison cluster has none, and a touch screen needs none. */
static void draw_key(const struct panel *panel, struct rect rect, int col) {
    const struct scene *scene = panel->scene;
    const uint8_t partner = scene->main_node[panel->node];
    if (partner >= scene->d->view->node_count || touch_is_enabled())
        return;

    cells_put_text(scene->cells, rect, 0, col, STYLE_DIM, "[ ]");
    cells_put(scene->cells, rect, 0, col + 1, (uint32_t)key_for_node(partner), STYLE_KEY);
}

/* Draws the heading on the top edge of `outer`: "▸A ★ leader ", or "▸A n0 ★ leader " if the
 * programs have their own node names.  `border` is the style of the blanks between the words.
 * is_wide is true if the longest role fits.  Returns the column after the heading. */
static int draw_heading(const struct panel *panel, struct rect outer, enum style border,
                        bool is_wide) {
    const struct scene *scene = panel->scene;
    struct cells *cells = scene->cells;
    const struct appearance appearance =
        subject_node_appearance(scene->state, panel->node, scene->now_us).appearance;
    const enum style style = is_in_conflict(panel) ? STYLE_BAD : appearance.style;
    const bool selected = scene->d->selected_node == scene->main_node[panel->node];
    const char *role = status_short_name(panel->status);
    /* A running program shows its own role name, or follower until it has reported one. */
    if (panel->role != NULL)
        role = panel->role;
    else if (panel->status == STATUS_LEASE_EXPIRED)
        role = "no lease";
    else if (panel->status == STATUS_PAUSED)
        role = "paused";
    else if (scene->runs_programs && panel->is_running)
        role = panel->report->role[0] != '\0' ? panel->report->role
                                              : status_short_name(STATUS_FOLLOWER);
    else if (panel->status == STATUS_CANDIDATE)
        role = "candidate";
    else if (panel->status == STATUS_PRE_CANDIDATE)
        role = is_wide && !lesson_hides(scene->d, "pre-candidate") ? "pre-candidate" : "pre-vote";
    if (lesson_hides(scene->d, role))
        role = "";

    struct short_text name = { "" };
    if (scene->view->header.programs.names[0] != '\0')
        name = header_node_name(&scene->view->header, panel->node);

    /* Show a special node kind instead of the name, unless it repeats the role. */
    const enum kind kind = kinds_of_node(&scene->state->voters.kinds, panel->node);
    if (kind != KIND_MEMBER && !text_equal(role, kind_names[kind]) &&
        (int)(strlen(kind_names[kind]) + 1 + strlen(role)) + HEAD_BORDER_COLS <= outer.cols)
        name = short_format("%s", kind_names[kind]);

    /* A long role takes the place of its glyph. */
    const bool has_glyph = role[0] != '\0' && text_columns(role) + HEAD_BORDER_COLS <= outer.cols;
    const char *glyph = has_glyph ? appearance.glyph : "";
    const char *const parts[] = { node_name(panel->node), name.data, glyph, role };
    /* The leader's heading is a badge, which also marks it in a list, where it has no frame. */
    const bool is_badge = panel->status == STATUS_LEADER;
    const enum style blank = is_badge ? style : border;
    const enum style cursor = selected && !is_badge ? STYLE_KEY : style;
    const enum style styles[] = { cursor, is_badge ? style : STYLE_DIM, style, style };
    /* Column 0 is the corner, 1 the cursor's arrow and 2 the letter. */
    cells_put(cells, outer, 0, 1, selected ? U'▸' : ' ', selected ? cursor : blank);
    outer.cols -= touch_is_enabled() ? 1 : KEY_COLS + 1; /* keep the key and the right corner */

    int col = 2;
    for (size_t i = 0; i < COUNT_OF(parts); i++) {
        if (parts[i][0] == '\0')
            continue;
        col += cells_put_text(cells, outer, 0, col, styles[i], parts[i]);
        cells_put(cells, outer, 0, col++, ' ', blank);
    }

    if (is_badge)
        cells_set_reverse(cells, outer, 0, 1, col - 1, true);
    else if (selected)
        cells_set_reverse(cells, outer, 0, 2, 1, true);

    return col;
}

/* Returns the nodes of a side that can vote: running and in the membership. */
static struct node_set voters_of(const struct scene *self, int side) {
    return set_intersect(set_intersect(self->sides[side], state_running(self->state)),
                         state_voters(self->state));
}

/* Formats a side's label with its voters and their count.  `length` is 2 for " CDE · 3 of 5 votes
 * ", 1 for " CDE · 3 of 5 " and 0 for " CDE 3/5 ". */
static struct short_text side_label(const struct scene *self, int side, int length) {
    const struct node_set voters = voters_of(self, side);
    const bool all_vote = set_count(state_voters(self->state)) == self->state->cluster.node_count;
    const char *unit =
        (self->runs_programs && all_vote) || (!self->runs_programs && self->votes_needed == 0)
            ? "nodes "
            : "votes ";
    return short_format(length == 0 ? " %s %u/%u %s" : " %s · %u of %u %s",
                        short_letters(voters).data, set_count(voters),
                        set_count(state_voters(self->state)), length == 2 ? unit : "");
}

/* Draws the label on the panel's bottom edge: the partition preview, the panel's warning, or the
 * node's side if it is the first voter there.  Tries to leave `spare_cols` free.  Returns the
 * label's width, or 0. */
static int draw_side_label(const struct panel *panel, struct rect outer, int side,
                           enum style border, int spare_cols) {
    const struct scene *scene = panel->scene;
    if (page_on_top(scene->d) == &partition_page) {
        const char *group = text_temp(" group %s? ", short_letters(scene->sides[side]).data);
        draw_text_right(scene->cells, outer, outer.rows - 1, outer.cols - 2, border, group);
        return text_columns(group);
    }

    if (panel->warning.data[0] != '\0') {
        const char *warning = text_temp(" %s ", panel->warning.data);
        draw_text_right(scene->cells, outer, outer.rows - 1, outer.cols - 2, STYLE_WARN, warning);
        return text_columns(warning);
    }

    if (scene->tui->hides_election || scene->side_count == 1 ||
        set_first(voters_of(scene, side)) != panel->node)
        return 0;

    /* All sides get the same length. */
    const int cols = outer.cols - 4 - spare_cols;
    int length = 2;
    for (int i = 0; i < scene->side_count; i++) {
        while (length > 0 && text_columns(side_label(scene, i, length).data) > cols)
            length--;
    }

    const struct short_text label = side_label(scene, side, length);
    draw_text_right(scene->cells, outer, outer.rows - 1, outer.cols - 2, border, label.data);
    return text_columns(label.data);
}

/* Draws the term on the top edge, between the heading, which ends before head_col, and the key.  A
 * narrow panel has "t2" for "term 2". */
static void draw_term_on_edge(const struct panel *panel, struct rect outer, int head_col) {
    if (panel->scene->runs_programs && panel->state->term == TERM_NONE)
        return;

    /* The heading ends with a blank, which the term's first blank may cover. */
    const int end = outer.cols - 1 - KEY_COLS, cols = end - head_col + 1;
    struct short_text term = short_format(" term %s ", compact_term(panel->state->term).data);
    if (text_columns(term.data) > cols)
        term = short_format(" t%s ", compact_term(panel->state->term).data);
    if (text_columns(term.data) <= cols)
        draw_text_right(panel->scene->cells, outer, 0, end, STYLE_PLAIN, term.data);
}

/* Draws the age of the last heartbeat at the left of the bottom edge, if it fits beside the label
 * of the side, which has side_cols columns. */
static void draw_heartbeat_on_edge(const struct panel *panel, struct rect outer, int side_cols) {
    const struct scene *scene = panel->scene;
    if (scene->view->header.subject->sends_packets)
        return;

    struct short_text heartbeat =
        short_format(scene->runs_programs ? " %s ? " : " no %s ", panel_heartbeat_symbol(panel));
    enum style style = STYLE_DIM;
    if (panel->state->heartbeat_us != TIME_DISTANT_PAST) {
        const int64_t age_us = time_minus(scene->now_us, panel->state->heartbeat_us);
        heartbeat =
            short_format(" %s %s ", panel_heartbeat_symbol(panel), panel_format_time(age_us).data);
        style = panel_heartbeat_style(panel, age_us);
    }

    if (text_columns(heartbeat.data) + side_cols <= outer.cols - 3)
        cells_put_text(scene->cells, outer, outer.rows - 1, 1, style, heartbeat.data);
}

/* Draws the node's wall clock offset at the left of the bottom edge, if it fits beside a label of
 * side_cols columns.  Returns false if there is no offset. */
static bool draw_clock_on_edge(const struct panel *panel, struct rect outer, int side_cols) {
    const int64_t offset_us = panel->scene->state->clock_offset_us[panel->node];
    if (offset_us == 0)
        return false;

    const char *label = text_temp(" clock %s ", short_offset(offset_us).data);
    if (text_columns(label) + side_cols > outer.cols - 3)
        label += strlen(" clock");
    if (text_columns(label) + side_cols <= outer.cols - 3)
        cells_put_text(panel->scene->cells, outer, outer.rows - 1, 1, STYLE_WARN, label);
    return true;
}

/* Returns the border's style: gold for a leader, red for a down node, the side's colour in a
 * partition, and otherwise amber for a node without a leader. */
static enum style border_style(const struct panel *panel, int side) {
    const struct scene *scene = panel->scene;
    if (panel->status == STATUS_LEADER)
        return STYLE_LEADER_FRAME;
    if (panel->status == STATUS_DOWN)
        return STYLE_DOWN;
    if (scene->side_count > 1)
        return (enum style)(STYLE_SIDE_1 + side % 4); /* there are four colours */

    return subject_node_appearance(scene->state, panel->node, scene->now_us).is_leaderless
               ? STYLE_WARN
               : STYLE_LINK;
}

void panel_draw(const struct scene *self, uint8_t node) {
    const struct rect outer = scene_to_screen(self, self->layout.panel[scene_place(self, node)]);
    /* Inside the border, with one more blank on the left and on the right. */
    struct rect inner = { outer.row + 1, outer.col + 2, outer.rows - 2, outer.cols - 4 };
    const struct panel panel = panel_build(self, node, inner.cols);

    /* Every node is on exactly one side. */
    int side = 0;
    while (!set_has(self->sides[side], node))
        side++;

    const enum style border = border_style(&panel, side);
    cells_begin_clickable(self->cells, CLICK_NODE, self->main_node[node]);
    draw_erase(self->cells, outer);
    draw_border(self->cells, outer, panel.status == STATUS_LEADER ? BORDER_HEAVY_BOX : BORDER_BOX,
                border, "", "");

    for (int col = 1; panel.status == STATUS_DOWN && col < outer.cols - 1; col++) {
        cells_put(self->cells, outer, 0, col, U'╌', border);
        cells_put(self->cells, outer, outer.rows - 1, col, U'╌', border);
    }

    const int first_line = inner.rows > 1 ? 0 : single_line_index(&panel);
    const bool uses_edges = first_line > 0 && panel.state->started;

    draw_key(&panel, outer, outer.cols - 1 - KEY_COLS);
    const int head_col =
        draw_heading(&panel, outer, border, outer.cols >= LONG_HEAD_COLS && !uses_edges);
    const int side_cols =
        draw_side_label(&panel, outer, side, border, uses_edges ? EDGE_HEARTBEAT_COLS : 0);
    const bool shows_clock =
        !self->tui->hides_election && draw_clock_on_edge(&panel, outer, side_cols);
    if (uses_edges && !lesson_hides(self->d, "term"))
        draw_term_on_edge(&panel, outer, head_col);
    if (uses_edges && !shows_clock && !lesson_hides(self->d, "heartbeat"))
        draw_heartbeat_on_edge(&panel, outer, side_cols);

    for (int index = first_line; index < panel.line_count && inner.rows > 0; index++) {
        const int rows = draw_line(&panel, index, inner);
        inner.row += rows;
        inner.rows -= rows;
    }

    cells_end_clickable(self->cells);
}

/* ---- a node in one row ---- */

enum { HEAD_COLS = 17, GAP_COLS = 2 };

/* Splits off and returns the first `cols` columns of *rest, and skips a gap. */
static struct rect split_cols(struct rect *rest, int cols, int gap) {
    const struct rect taken = { rest->row, rest->col, rest->rows, cols };
    rest->col += cols + gap;
    rest->cols -= cols + gap;
    return taken;
}

static void draw_fitted_line(const struct panel *panel, int index, struct rect rect) {
    const struct panel fitted = panel_build(panel->scene, panel->node, rect.cols);
    draw_line(&fitted, index, rect);
}

static void draw_warning(const struct panel *panel, const char *warning, struct rect *rest) {
    if (warning[0] != '\0')
        split_cols(rest, cells_put_text(panel->scene->cells, *rest, 0, 0, STYLE_WARN, warning), 1);
}

static void draw_row_without_election(const struct panel *panel, struct rect rest) {
    enum { LINE_COLS = 22, HISTORY_COLS_MIN = 20 };
    split_cols(&rest, 1, GAP_COLS); /* subject-specific role names may be longer */
    if (!set_has(panel->scene->bars.nodes, panel->node)) {
        draw_fitted_line(panel, 0, rest);
        return;
    }

    if (rest.cols >= LINE_COLS + 1 + HISTORY_COLS_MIN)
        draw_fitted_line(panel, 0, split_cols(&rest, LINE_COLS, 1));
    bars_draw_one(panel->scene, panel->node, rest);
}

static void draw_row(const struct panel *panel, struct rect rest) {
    enum { TERM_COLS = 16, VOTE_COLS = 24, QUOTE_COLS = 25 };
    const struct scene *scene = panel->scene;
    const int64_t offset_us = scene->state->clock_offset_us[panel->node];

    /* Show two lines if the second gets as much space as the first. */
    const bool has_two = rest.cols >= TERM_COLS + GAP_COLS + TERM_COLS;
    if (has_two)
        draw_fitted_line(panel, 0, split_cols(&rest, TERM_COLS, GAP_COLS));
    if (offset_us != 0)
        draw_warning(panel, text_temp("clock %s", short_offset(offset_us).data), &rest);

    if (set_has(scene->bars.nodes, panel->node)) {
        draw_warning(panel, node_faults_describe(scene->state, panel->node, 0).data, &rest);
        bars_draw_one(scene, panel->node, rest);
        return;
    }

    /* The built-in election's vote leaves space for its quote; a program's line takes all. */
    const int cols = !scene->runs_programs && rest.cols > VOTE_COLS ? VOTE_COLS : rest.cols;
    draw_fitted_line(panel, has_two ? panel->detail_index : single_line_index(panel),
                     split_cols(&rest, cols, GAP_COLS));
    if (rest.cols >= QUOTE_COLS)
        draw_fitted_line(panel, panel->detail_index + 1, rest);
}

void panel_draw_row(const struct scene *self, uint8_t node, struct rect rect) {
    /* The key begins in the margin, and the heading follows it.  A row has no corners, so those of
     * the heading take no space. */
    const struct rect key = { rect.row, rect.col - 1, 1, KEY_COLS };
    const struct rect head = { rect.row, key.col + KEY_COLS - 1, 1, rect.cols + 2 };
    const struct rect rest = { rect.row, rect.col + HEAD_COLS, 1, rect.cols - HEAD_COLS };
    const struct panel panel = panel_build(self, node, rest.cols);

    cells_begin_clickable(self->cells, CLICK_NODE, self->main_node[node]);
    draw_key(&panel, key, 0);
    draw_heading(&panel, head, STYLE_PLAIN, false);
    if (self->tui->hides_election)
        draw_row_without_election(&panel, rest);
    else
        draw_row(&panel, rest);
    cells_end_clickable(self->cells);
}
