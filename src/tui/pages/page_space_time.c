/* The space-time diagram.  Each node has a vertical lane, and time runs downwards.  Messages are
 * arrows between lanes, leases are bars, and other events are marks.  The first lane is repeated on
 * the right, so that messages round the ring all go left to right.
 *
 * The window is the visible time span.  It follows the displayed time unless the user has pinned it
 * by scrolling or selecting an event.
 */
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/describe/event_text.h"
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/history.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/appearance.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/status_message.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/playback.h"
#include "tui/model/touch.h"
#include "tui/pages/diagram.h"
#include "tui/pages/page_help.h"
#include "tui/pages/pages.h"
#include "tui/pages/screen.h"
#include "tui/subject_tui.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

enum {
    GUTTER = 10, /* "  12.340 " */
    SPACING_MIN = 3,
    SPACING_MAX = 24,
    DETAIL_COLS = 44,   /* width of the detail area right of the diagram */
    DETAIL_SPACING = 9, /* minimum lane spacing for putting the detail area there */
    TEXT_BYTES = 400,
};

static struct {
    bool is_pinned;      /* the window stays at top_us instead of following the displayed time */
    bool follows_newest; /* when following, do not stay at the last election */
    bool shows_acks, has_selection;
    int64_t top_us;
    int zoom;    /* steps in (> 0) or out from the default scale */
    size_t pick; /* index in the history */
} state;

/* The page's geometry and drawing target. */
struct canvas {
    const struct dashboard *d;
    struct cells *cells;
    struct rect head, rect, detail; /* lane names, diagram, detail area */
    int spacing;
    int scale;                /* index of the default in scales_us */
    bool is_at_last_election; /* the window stays at the last election */
    int64_t row_us, top_us;
};

static struct diagram diagram;

static const int64_t scales_us[] = { 100,   200,   500,   1000,   2000,  5000,
                                     10000, 20000, 50000, 100000, 200000 };
enum { SCALES = COUNT_OF(scales_us) };

/* Returns the index in scales_us of the default time per row.  One and a half rounds and one
 * heartbeat period should fit into `rows`, but a hop is at least two rows tall. */
static int default_scale(const struct view *view, int rows) {
    const struct timers *timers = &view->header.cluster.timers;
    /* 9 / 8: a little more than one period. */
    const int64_t span_us =
        time_max(timers->hop_us * view->node_count * 3 / 2, timers->heartbeat_us * 9 / 8);
    const int64_t ideal_us = rows > 0 ? span_us / rows : timers->hop_us;
    int at = 0;
    if (view->header.subject->runs_in_real_time)
        return SCALES - 2; /* its elections take seconds, not hops */
    while (at + 1 < SCALES && scales_us[at] < ideal_us)
        at++;
    while (at > 0 && scales_us[at] > timers->hop_us / 2)
        at--;

    return at;
}

/* Returns the time of the last row that keeps the election of the newest leader in view. */
static int64_t polled_election_us(const struct dashboard *d, int rows, int64_t row_us) {
    const struct state *cluster = d->view->state;
    int64_t us = 0;
    if (state_leader(cluster, d->now_us) == NODE_NONE)
        return d->now_us;

    for (uint8_t i = 0; i < cluster->cluster.node_count; i++) {
        /* The last change of role or state approximates the election time. */
        if (state_is_leader(cluster, i, d->now_us))
            us = time_max(us, cluster->node[i].changed_us);
    }

    return us + rows / 4 * row_us;
}

/* Returns the time of the last row while the window follows the displayed time.  If there is a
 * steady leader, its election stays in view.  If all nodes are waiting for votes to expire, the
 * last incident step stays in view. */
static int64_t last_row_us(const struct canvas *canvas) {
    const struct dashboard *d = canvas->d;
    const struct incident *incident = &d->view->incident;
    const struct state *cluster = d->view->state;
    const uint8_t leader = state_leader(cluster, d->now_us);
    int64_t us = d->now_us;
    if (state.follows_newest || incident->count == 0)
        return us;
    /* With a steady leader, end one row after its election.  With no leader and no message in
     * flight, centre the last incident step. */
    if (cluster->subject->is_polled)
        us = polled_election_us(d, canvas->rect.rows, canvas->row_us);
    else if (incident->is_over && leader != NODE_NONE)
        us = cluster->node[leader].changed_us + canvas->row_us;
    else if (leader == NODE_NONE && !view_has_message_in_flight(d->view, d->now_us))
        us = incident->steps[incident->count - 1].last_us + canvas->rect.rows / 2 * canvas->row_us;

    return time_min(us, d->now_us);
}

/* Computes the page's geometry and time window; `cells` stays NULL.  Also deselects an event that
 * has dropped out of the history. */
static struct canvas lay_out(const struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    struct canvas canvas = { .d = d };
    struct layout layout;
    if (!history_has(history, state.pick))
        state.has_selection = false;

    screen_compute_layout(d, &layout);
    /* `in` is the area inside the border.  Its first row holds the lane names. */
    const int box = layout.has_borders && layout.body.rows > 2;
    const struct rect in = { layout.body.row + 1, layout.body.col + box, layout.body.rows - 1 - box,
                             layout.body.cols - 2 * box };
    int cols = in.cols, rows = in.rows - 1;

    /* There is one lane more than nodes.  Two blanks separate diagram and detail. */
    if (cols - DETAIL_COLS - GUTTER >= DETAIL_SPACING * (d->view->node_count + 1)) {
        cols -= DETAIL_COLS;
        canvas.detail = (struct rect){ in.row, in.col + cols + 2, in.rows, DETAIL_COLS - 2 };
    } else {
        /* The detail goes below the diagram, in four rows, two or none. */
        const int detail_rows = rows >= 14 ? 4 : 2 * (rows >= 9);
        rows -= detail_rows;
        canvas.detail = (struct rect){ in.row + 1 + rows, in.col, detail_rows, cols };
    }

    canvas.head = (struct rect){ in.row, in.col, 1, cols };
    canvas.rect = (struct rect){ in.row + 1, in.col, clamp(rows, 0, DIAGRAM_ROWS_MAX), cols };
    /* The last 3 columns are kept for the repeated lane and what is drawn beside it. */
    canvas.spacing = clamp((cols - GUTTER - 3) / d->view->node_count, SPACING_MIN, SPACING_MAX);

    canvas.scale = default_scale(d->view, rows);
    canvas.row_us = scales_us[clamp(canvas.scale - state.zoom, 0, SCALES - 1)];
    const int64_t last_us = last_row_us(&canvas);
    canvas.is_at_last_election = last_us < d->now_us;
    canvas.top_us = state.is_pinned ? state.top_us : last_us - (rows - 1) * canvas.row_us;

    /* Start no earlier than the history, and round down to a whole row. */
    canvas.top_us =
        time_max(canvas.top_us, history_earliest_us(history)) / canvas.row_us * canvas.row_us;
    return canvas;
}

/* Returns the row of a time, which may lie outside the window. */
static int row_at(const struct canvas *canvas, int64_t t_us) {
    return (int)(t_us / canvas->row_us - canvas->top_us / canvas->row_us);
}

static int lane_col(const struct canvas *canvas, int lane) {
    return GUTTER + lane * canvas->spacing;
}

/* Returns true if `col` is a lane, including the repeated one. */
static bool is_lane(const struct canvas *canvas, int col) {
    return col >= GUTTER && (col - GUTTER) % canvas->spacing == 0 &&
           col <= lane_col(canvas, canvas->d->view->node_count);
}

static void put(const struct canvas *canvas, int row, int col, uint32_t rune, enum style style) {
    cells_put(canvas->cells, canvas->rect, row, col, rune, style);
}

/* ---- lanes ----------------------------------------------------------------------------------- */

/* Draws the time in seconds left of the first and of every second row, with a fourth decimal if
 * a row is shorter than a millisecond. */
static void draw_times(const struct canvas *canvas) {
    const bool fine = canvas->row_us < US_PER_MS;
    for (int row = 0; row < canvas->rect.rows; row++) {
        const int64_t t_us = canvas->top_us + row * canvas->row_us, seconds = t_us / US_PER_S;
        if (row > 0 && t_us % (2 * canvas->row_us) != 0)
            continue;

        struct text text = text_local(32);
        /* The gutter holds 8 characters, which limits the digits of the seconds. */
        if (seconds < (fine ? 1000 : 10000))
            text_append_int(&text, seconds);
        else
            text_appendf(&text, ":%02d", (int)(seconds % 60)); /* seconds within the minute */
        text_appendf(&text, fine ? ".%04d" : ".%03d", (int)(t_us % US_PER_S / (fine ? 100 : 1000)));
        /* The gutter's last 2 columns are for the cursor's arrow and a blank. */
        draw_text_right(canvas->cells, canvas->rect, row, GUTTER - 2, STYLE_DIM, text.data);
    }
}

/* Draws a lane: the node's name and present status above it, then in each row the line for its
 * status, with a dotted bar beside it while its vote is valid.  The repeated lane gets only
 * the name. */
static void draw_lane(const struct canvas *canvas, int lane) {
    const struct dashboard *d = canvas->d;
    const uint8_t node = d->view->header.ring[lane % d->view->node_count];
    const struct node_appearance shown = subject_node_appearance(d->view->state, node, d->now_us);
    const int col = lane_col(canvas, lane);
    /* The caller ends the clickable region. */
    cells_begin_clickable(canvas->cells, CLICK_NODE, node);

    if (lane == d->view->node_count) {
        cells_put_text(canvas->cells, canvas->head, 0, col, STYLE_DIM, node_name(node));
    } else {
        const bool selected = node == d->selected_node;
        /* 12 columns hold name, glyph, a word of up to 9 letters, and a blank. */
        const char *label = canvas->spacing >= 12 ? status_short_name(shown.status) : "";
        const struct appearance appearance = shown.appearance;
        if (shown.role != NULL)
            label = text_columns(shown.role) + 3 <= canvas->spacing ? shown.role : "";

        if (selected)
            cells_put_text(canvas->cells, canvas->head, 0, col - 1, STYLE_KEY, "▸");

        cells_put_text(canvas->cells, canvas->head, 0, col, selected ? STYLE_KEY : STYLE_TITLE,
                       node_name(node));
        cells_put_text(canvas->cells, canvas->head, 0, col + 1, appearance.style,
                       text_temp("%s%s", appearance.glyph, label));
    }

    for (int row = 0; row < canvas->rect.rows && row <= row_at(canvas, d->now_us); row++) {
        const struct lane_cell *cell = &diagram.cell[node][row];
        put(canvas, row, col, appearance_of_status[cell->status].line,
            appearance_of_status[cell->status].style);
        if (cell->has_active_vote)
            put(canvas, row, col + 1, U'┊', STYLE_BAR);
    }
}

/* ---- messages -------------------------------------------------------------------------------- */

/* How a message is drawn. */
struct stroke {
    const struct arrow *arrow;
    int from, to, step;           /* columns; step: 1 to the right, -1 to the left */
    int64_t until_us;             /* the time up to which it is drawn */
    struct appearance appearance; /* a dotted line has no corners */
};

static struct stroke stroke_of(const struct canvas *canvas, const struct arrow *arrow) {
    const struct view *view = canvas->d->view;
    const struct state_message *sent = &arrow->sent;
    int from = view->ring_position[sent->from], to = view->ring_position[sent->to];

    /* The first node has two lanes, 0 and `nodes`: use the nearer one.  On a tie, the choice
     * makes the message run to the right. */
    if (to == 0 && view->node_count - from <= from)
        to = view->node_count;
    else if (from == 0 && view->node_count - to < to)
        from = view->node_count;

    struct stroke stroke = { arrow, lane_col(canvas, from), lane_col(canvas, to),
                             .step = to >= from ? 1 : -1 };
    stroke.until_us = arrow->outcome == ARROW_IN_FLIGHT ? canvas->d->now_us : arrow->end_us;
    stroke.appearance = appearance_of_message[sent->message];
    /* Without a type it is a message of the built-in election. */
    if (sent->type[0] == '\0')
        return stroke;

    const bool routine =
        sent->routine || view_is_routine_message(view, sent->from, sent->type, TIME_NEVER);
    stroke.appearance = (struct appearance){ routine ? STYLE_DIM : STYLE_HEARTBEAT, "•", U'─' };
    return stroke;
}

/* Returns the column that the message has reached at t_us, moving evenly from lane to lane. */
static int col_at(const struct stroke *stroke, int64_t t_us) {
    const int64_t sent_us = stroke->arrow->sent.sent_us;
    const int64_t transit_us = time_max(stroke->arrow->end_us - sent_us, 1);
    return stroke->from + (int)((stroke->to - stroke->from) * (t_us - sent_us) / transit_us);
}

/* Returns the column where the line enters `row`: never on a lane in between, which would hide
 * the corner. */
static int corner_col(const struct canvas *canvas, const struct stroke *stroke, int row) {
    const int col = col_at(stroke, canvas->top_us + row * canvas->row_us);
    return is_lane(canvas, col) && col != stroke->from && col != stroke->to ? col - stroke->step
                                                                            : col;
}

/* Draws one cell of a message's line.  It crosses a plain lane, but passes behind a bar. */
static void put_line(const struct canvas *canvas, const struct stroke *stroke, int row, int col,
                     uint32_t rune) {
    /* Overwrite anything off the lanes, and dots on a lane.  A solid line crosses a plain lane; a
     * dotted line does not, and bars are never overwritten. */
    const uint32_t lane =
        is_lane(canvas, col) ? cells_get_rune(canvas->cells, canvas->rect, row, col) : ' ';
    if (lane == ' ' || lane == U'·')
        put(canvas, row, col, rune, stroke->appearance.style);
    else if (rune != U'·' && (lane == U'│' || lane == U'┼'))
        put(canvas, row, col, rune == U'═' ? U'╪' : U'┼', stroke->appearance.style);
}

/* Draws one row of the line, from the column where it enters to the one where it leaves, with a
 * corner where it comes from the row above or goes on below.  It never covers its own two lanes. */
static void draw_line_row(const struct canvas *canvas, const struct stroke *stroke, int row) {
    /* Each direction has a pair: the corner where the line enters a row, then that where it
     * leaves.  The first pair is for lines that run to the left. */
    const uint32_t *corners = canvas->d->is_ascii ? U"'.`." : U"╯╭╰╮";
    const uint32_t *corner = &corners[stroke->step > 0 ? 2 : 0];
    const bool first = row <= row_at(canvas, stroke->arrow->sent.sent_us);
    const bool last = row >= row_at(canvas, stroke->until_us);
    int enter = first ? stroke->from : corner_col(canvas, stroke, row);
    int leave = last ? col_at(stroke, stroke->until_us) : corner_col(canvas, stroke, row + 1);
    if (enter == stroke->from)
        enter += stroke->step;
    if (leave == stroke->to)
        leave -= stroke->step;

    /* The product makes the test work in both directions.  A dotted line has a dot in every
     * second column; a line that enters and leaves in the same column is vertical. */
    for (int col = enter; (leave - col) * stroke->step >= 0; col += stroke->step) {
        uint32_t rune = stroke->appearance.line;
        if (stroke->appearance.line == U'·') {
            if (col % 2 != 0)
                continue;
        } else if (!first && col == enter) {
            rune = !last && enter == leave ? U'│' : corner[0];
        } else if (!last && col == leave) {
            rune = corner[1];
        }

        put_line(canvas, stroke, row, col, rune);
    }
}

/* Draws the end of the line: an arrowhead, a mark if the message was lost or discarded, or its
 * glyph at the place it has reached. */
static void draw_head(const struct canvas *canvas, const struct stroke *stroke) {
    /* `end` is the column just before the receiver's lane.  A lost message never arrived; a
     * discarded one did, but had no effect.  A travelling one is kept off both lanes. */
    const int row = row_at(canvas, stroke->until_us), end = stroke->to - stroke->step;
    int col = col_at(stroke, stroke->until_us);
    switch (stroke->arrow->outcome) {
    case ARROW_LOST:
        put(canvas, row, end, U'✗', STYLE_BAD);
        break;
    case ARROW_DISCARDED:
        put(canvas, row, end, U'∅', STYLE_DIM);
        break;
    case ARROW_ARRIVED:
        if (stroke->appearance.line == U'·')
            put(canvas, row, end, U'·', stroke->appearance.style);
        else
            put(canvas, row, end, stroke->step > 0 ? U'▸' : U'◂', stroke->appearance.style);
        break;
    case ARROW_IN_FLIGHT:
        if (col == stroke->from)
            col += stroke->step;
        cells_put_text(canvas->cells, canvas->rect, row, col == stroke->to ? end : col,
                       stroke->appearance.style, stroke->appearance.glyph);
    }
}

/* Draws a label at the start of the line, if it fits: the letter of the message's origin, or the
 * type of a program's message. */
static void draw_label(const struct canvas *canvas, const struct stroke *stroke) {
    const struct state_message *sent = &stroke->arrow->sent;
    const int row = row_at(canvas, sent->sent_us);
    /* The label starts 2 columns from the sender's lane, so that a piece of line shows.  The
     * letter needs lanes 5 apart to stay clear of the arrowhead. */
    if (sent->type[0] == '\0') {
        if (sent->message != MESSAGE_ACKNOWLEDGEMENT && canvas->spacing >= 5)
            put(canvas, row, stroke->from + 2 * stroke->step, (uint32_t)node_letter(sent->origin),
                stroke->appearance.style);
        return;
    }

    const char *label = text_temp("%s", sent->type);
    const int cols = text_columns(label), col = stroke->from + (stroke->step > 0 ? 2 : -1 - cols);
    /* Packets share rows, so look for a letter or digit in the label's cells and one beyond each
     * end. */
    for (int i = -1; i <= cols && canvas->d->view->header.subject->sends_packets; i++) {
        const uint32_t rune = cells_get_rune(canvas->cells, canvas->rect, row, col + i);
        if (rune >= '0' && rune <= 'z')
            return; /* another label */
    }

    /* The 4 columns are the sender's lane, a piece of line on each side, and the arrowhead. */
    if (cols <= canvas->spacing - 4)
        cells_put_text(canvas->cells, canvas->rect, row, col, stroke->appearance.style, label);
}

/* Draws a message as a clickable line with head and label, doubled if it is selected.  Packets get
 * their labels later, in draw_arrows(). */
static void draw_arrow(const struct canvas *canvas, const struct arrow *arrow, bool is_selected) {
    const struct view *view = canvas->d->view;
    /* A message has no line if one of its ends has no lane, or if both are the same. */
    if (arrow->sent.from >= view->node_count || arrow->sent.to >= view->node_count)
        return;

    struct stroke stroke = stroke_of(canvas, arrow);
    if (stroke.from == stroke.to)
        return;
    if (is_selected)
        stroke.appearance.style = STYLE_SELECTED;
    if (is_selected && stroke.appearance.line != U'·')
        stroke.appearance.line = U'═';

    cells_begin_clickable(canvas->cells, CLICK_EVENT, (uint32_t)arrow->sent.send_index);
    const int first = row_at(canvas, arrow->sent.sent_us), last = row_at(canvas, stroke.until_us);
    for (int row = first > 0 ? first : 0; row <= last && row < canvas->rect.rows; row++)
        draw_line_row(canvas, &stroke, row);
    draw_head(canvas, &stroke);
    if (!view->header.subject->sends_packets)
        draw_label(canvas, &stroke);
}

/* Draws all messages, with the more important kinds on top.  `selected` is drawn last, and may be
 * NULL. */
static void draw_arrows(const struct canvas *canvas, const struct arrow *selected) {
    /* Program messages also have one of these kinds, in addition to their own type name. */
    static const enum message_kind order[] = { MESSAGE_ACKNOWLEDGEMENT, MESSAGE_RESIGNATION,
                                               MESSAGE_PRE_VOTE, MESSAGE_HEARTBEAT };
    const struct arrow *const end = diagram.arrows + diagram.arrow_count;

    for (size_t i = 0; i < COUNT_OF(order); i++) {
        for (const struct arrow *arrow = diagram.arrows; arrow < end; arrow++) {
            if (arrow->sent.message == order[i])
                draw_arrow(canvas, arrow, false);
        }
    }

    if (selected != NULL)
        draw_arrow(canvas, selected, true);

    /* Many packets share a row, so routine ones get their labels last. */
    for (int routine = 0; routine <= 1 && canvas->d->view->header.subject->sends_packets;
         routine++) {
        for (const struct arrow *arrow = diagram.arrows; arrow < end; arrow++) {
            if (arrow->sent.routine != (routine == 1))
                continue;

            /* The head is drawn again, as later lines may have covered it. */
            const struct stroke stroke = stroke_of(canvas, arrow);
            cells_begin_clickable(canvas->cells, CLICK_EVENT, (uint32_t)arrow->sent.send_index);
            if (arrow->outcome != ARROW_IN_FLIGHT)
                draw_head(canvas, &stroke);
            draw_label(canvas, &stroke);
        }
    }
}

/* Draws a labelled line across all lanes for a command, such as a fault, or for a violation or
 * failed expectation. */
static void draw_line_across_lanes(const struct canvas *canvas, const struct diagram_mark *mark) {
    const int row = row_at(canvas, mark->t_us), end = lane_col(canvas, canvas->d->view->node_count);
    const struct event event = dashboard_event(canvas->d, mark->event_index);
    const bool is_failure = event.kind != EVENT_COMMAND;
    const enum style style = is_failure ? STYLE_BAD : STYLE_CUT;
    struct text text = text_local(TEXT_BYTES);
    if (event.kind != EVENT_VIOLATION)
        event_describe(&event, &canvas->d->view->header.cluster, &text);
    else
        text_appendf(&text, "%s: %s", event.expected ? "expected violation" : "VIOLATION",
                     property_info(event.property)->violation_label);

    /* The line passes behind the lanes and everything already drawn. */
    for (int col = GUTTER - 1; col <= end; col++) {
        if (!is_lane(canvas, col) && cells_get_rune(canvas->cells, canvas->rect, row, col) == ' ')
            put(canvas, row, col, is_failure ? U'═' : U'╌', style);
    }

    draw_text_truncated(canvas->cells, canvas->rect, row, GUTTER + 1, end - GUTTER - 1, style,
                        text_temp(" %s ", text.data));
}

/* Draws the marks in passes of rising priority: labels (pass -1), lines across all lanes (pass 0),
 * then glyphs by weight. */
static void draw_marks(const struct canvas *canvas) {
    for (int pass = -1; pass <= GLYPH_WEIGHT_MAX; pass++) {
        for (int i = 0; i < diagram.mark_count; i++) {
            const struct diagram_mark *mark = &diagram.marks[i];
            cells_begin_clickable(canvas->cells, CLICK_EVENT, (uint32_t)mark->event_index);
            /* A mark without a node concerns the whole ring. */
            if (mark->node == NODE_NONE) {
                if (pass == 0)
                    draw_line_across_lanes(canvas, mark);
                continue;
            }

            const struct glyph glyph = mark->glyph;
            const int row = row_at(canvas, mark->t_us),
                      lane = canvas->d->view->ring_position[mark->node];
            /* A label starts beside its lane, and must leave a blank before the next. */
            if (pass < 0 && glyph.label != NULL && text_columns(glyph.label) <= canvas->spacing - 2)
                cells_put_text(canvas->cells, canvas->rect, row, lane_col(canvas, lane) + 1,
                               glyph.style, glyph.label);
            if (pass <= 0 || pass != glyph.weight)
                continue;

            for (int at = lane; at <= canvas->d->view->node_count;
                 at += canvas->d->view->node_count) /* lane 0 twice */
                cells_put_text(canvas->cells, canvas->rect, row, lane_col(canvas, at), glyph.style,
                               glyph.symbol);
        }
    }
}

/* ---- detail area: the legend or the selected event ---- */

static void draw_legend(const struct canvas *canvas) {
    const bool routine = state.shows_acks && canvas->d->view->header.subject->sends_packets;
    const char *at =
        help_find_section(canvas->d, routine ? "space-time with routine packets" : "space-time");
    struct pen pen = { canvas->cells, draw_centred_rect(canvas->detail, canvas->detail.cols - 2), 0,
                       0 };
    for (struct help_line line; help_next_line(&at, &line);)
        pen_write(&pen, line.style, line.label, 2);

    draw_wrapped_text(canvas->cells, canvas->detail, pen.row + 1, STYLE_DIM,
                      touch_is_enabled()
                          ? "Tap an event to pick it."
                          : "Up, Down or a click picks an event; Tab or 1-9: another node");
}

/* Describes the selected event in two sentences, such as "A > B heartbeat of A, term 1, votes of
 * AB" and "event 97 at 1.23 s, arrived after 40ms".  `arrow` is its message, or NULL. */
static void draw_event(const struct canvas *canvas, const struct event *event,
                       const struct arrow *arrow) {
    struct text description = text_local(TEXT_BYTES), timing = text_local(TEXT_BYTES);
    event_describe(event, &canvas->d->view->header.cluster, &description);
    if (event->kind == EVENT_SEND && event->body[0] != '\0')
        text_appendf(&description, ": %s", event->body);
    text_appendf(&timing, "event %" PRIu64 " at %s", event->seq, short_time(event->t_us).data);
    /* Only the `active` quorum, which removes down nodes, has membership versions. */
    if (event->membership_version > 0)
        text_appendf(&timing, ", membership version %u", event->membership_version);

    /* A message that was discarded has arrived too. */
    if (event->kind == EVENT_SEND && arrow != NULL && arrow->outcome != ARROW_IN_FLIGHT) {
        text_appendf(&timing, ", %s after %s", arrow->outcome == ARROW_LOST ? "lost" : "arrived",
                     short_duration(arrow->end_us - event->t_us).data);
        if (arrow->outcome != ARROW_ARRIVED)
            text_appendf(&timing, ": %s", drop_table[arrow->reason].description);
    }

    const int row =
        draw_wrapped_text(canvas->cells, canvas->detail, 0, STYLE_TITLE, description.data);
    draw_wrapped_text(canvas->cells, canvas->detail, row, STYLE_PLAIN, timing.data);
}

/* ---- the page -------------------------------------------------------------------------------- */

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const bool sends_packets = d->view->header.subject->sends_packets;
    struct canvas canvas = lay_out(d);
    struct text heading = text_local(TEXT_BYTES);
    canvas.cells = cells;
    diagram.top_us = canvas.top_us;
    diagram.row_us = canvas.row_us;
    diagram.now_us = d->now_us;
    diagram.rows = canvas.rect.rows;
    diagram.shows_acks = state.shows_acks;
    diagram_fill(&diagram, &d->playhead->history, dashboard_shown_event_count(d), d->page_cursor);

    const struct event event =
        state.has_selection ? dashboard_event(d, state.pick) : (struct event){};
    const struct arrow *message = state.has_selection ? diagram_find_arrow(&diagram, &event) : NULL;

    text_appendf(&heading, "%s a row", short_duration(canvas.row_us).data);
    if (state.shows_acks)
        text_append(&heading, sends_packets ? ", routine" : ", hop-acks");
    if (diagram.is_truncated)
        text_append(&heading, ", not all shown");
    if (state.is_pinned)
        text_append(&heading, ", scrolled: End follows the run");
    else if (canvas.is_at_last_election && (d->view->incident.is_over || sends_packets))
        text_appendf(&heading, ", the last %s: End follows",
                     subject_phrase(d->view->header.subject, PHRASE_ELECTION));
    else if (canvas.is_at_last_election)
        text_append(&heading, ", nothing since: End follows");
    else if (d->playhead->is_past)
        text_append(&heading, ", up to the time shown");

    draw_border(cells, layout->body, layout->has_borders ? BORDER_BOX : BORDER_TOP_LINE,
                STYLE_FRAME, "space-time", heading.data);
    if (canvas.rect.rows == 0)
        return;

    draw_times(&canvas);
    for (int lane = 0; lane <= d->view->node_count; lane++)
        draw_lane(&canvas, lane);
    draw_arrows(&canvas, message);
    draw_marks(&canvas);
    cells_end_clickable(cells);

    if (!state.has_selection) {
        draw_legend(&canvas);
        return;
    }

    const int row = row_at(&canvas, event.t_us);
    cells_set_reverse(cells, canvas.rect, row,
                      lane_col(&canvas, d->view->ring_position[d->selected_node]), 1, true);
    put(&canvas, row, GUTTER - 2, U'▸', STYLE_KEY);
    draw_event(&canvas, &event, message);
}

/* ---- keys ------------------------------------------------------------------------------------ */

static bool open_diagram(struct dashboard *d) {
    (void)d;
    state.follows_newest = false;
    return true;
}

/* Pins the window at top_us, but no later than with the displayed time in the last row.  With
 * `may_follow`, reaching that limit unpins it. */
static void pin_window(const struct canvas *canvas, int64_t top_us, bool may_follow) {
    const int64_t last_us = canvas->d->now_us - (canvas->rect.rows - 1) * canvas->row_us;
    state.follows_newest = true;
    state.is_pinned = !may_follow || top_us < last_us;
    state.top_us = time_min(top_us, last_us);
}

static void scroll(struct dashboard *d) {
    const struct canvas canvas = lay_out(d);
    /* Only scrolling down may follow again. */
    pin_window(&canvas,
               d->last_key == CODE_HOME ? 0 : canvas.top_us + key_scroll_lines(d) * canvas.row_us,
               key_scroll_lines(d) > 0);
}

static void follow(struct dashboard *d) {
    (void)d;
    state.is_pinned = false;
    state.has_selection = false;
    state.follows_newest = true;
}

static void toggle_acks(struct dashboard *d) {
    /* Programs that speak the node protocol have neither. */
    if (!d->view->header.subject->speaks_node_protocol)
        state.shows_acks = !state.shows_acks;
    else
        status_message_error(d,
                             "programs have no hop acknowledgements; all their messages are shown");
}

/* Zooms out (key X) or in by one step.  A pinned window is recentred on the selected event, or else
 * on its previous centre. */
static void zoom(struct dashboard *d) {
    struct canvas canvas = lay_out(d);
    /* Keep scale - zoom a valid index of scales_us. */
    const int new_zoom =
        clamp(state.zoom + (d->last_key == 'X' ? -1 : 1), canvas.scale - SCALES + 1, canvas.scale);
    int64_t middle_us = canvas.top_us + canvas.rect.rows * canvas.row_us / 2;
    if (new_zoom == state.zoom) {
        status_message_error(d, d->last_key == 'X' ? "the diagram cannot zoom out further"
                                                   : "the diagram cannot zoom in further");
        return;
    }

    state.zoom = new_zoom;
    if (state.has_selection)
        middle_us = dashboard_event(d, state.pick).t_us;
    canvas = lay_out(d);
    if (state.is_pinned)
        pin_window(&canvas, middle_us - canvas.rect.rows * canvas.row_us / 2, false);
}

/* Selects event `number` and pins the window.  Unless the event was `clicked`, scrolls to keep it
 * two rows from the edges. */
static void select_event(struct dashboard *d, size_t number, bool clicked) {
    const int64_t t_us = dashboard_event(d, number).t_us;
    const struct canvas canvas = lay_out(d);
    state.top_us = canvas.top_us;
    state.has_selection = true;
    state.is_pinned = true;
    state.pick = number;
    /* A window of 6 rows or fewer has no space for that margin. */
    const int64_t span_us = canvas.rect.rows * canvas.row_us,
                  margin_us = canvas.rect.rows > 6 ? 2 * canvas.row_us : 0;
    if (clicked)
        return;

    /* Move up if the event is above the upper margin, or down until it is in the last row above
     * the lower one. */
    state.top_us = time_min(state.top_us, t_us - margin_us);
    if (t_us >= state.top_us + span_us - margin_us)
        state.top_us = t_us - span_us + margin_us + canvas.row_us;
}

/* Selects the next (Down) or previous event on the selected node's lane, starting from the selected
 * event or the window's edge. */
static void select_next_event(struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    const struct canvas canvas = lay_out(d);
    const bool forward = d->last_key == CODE_DOWN;
    const size_t end = dashboard_shown_event_count(d);
    /* Start at the window's top, or at its bottom when going back.  diagram_find_adjacent_event()
     * skips event `at` itself, so step back once when going forward. */
    size_t at = history_count_until(history, canvas.top_us - 1 +
                                                 (forward ? 0 : canvas.rect.rows * canvas.row_us));
    if (forward && at > history->first_retained)
        at--;
    if (at > end)
        at = end;
    /* Ignore a selected event after the displayed time. */
    if (state.has_selection && state.pick < end)
        at = state.pick;
    if (diagram_find_adjacent_event(history, end, d->selected_node, state.shows_acks, forward, &at))
        select_event(d, at, false);
    else if (forward)
        status_message_error(d, "nothing later on this node's lane; End follows");
    else
        status_message_error_no_earlier(d, "nothing earlier on this node's lane");
}

static bool click(struct dashboard *d, struct click clicked) {
    if (clicked.target != CLICK_EVENT || !history_has(&d->playhead->history, clicked.number))
        return false;

    const struct event event = dashboard_event(d, clicked.number);
    const uint8_t node = event.kind == EVENT_SEND ? event.from : event.node;
    if (node < d->view->node_count)
        d->selected_node = node;
    select_event(d, clicked.number, true);
    return true;
}

/* Returns true if an event is selected.  lay_out() clears a stale selection first. */
static bool has_selected_event(const struct dashboard *d) {
    lay_out(d);
    return state.has_selection;
}

/* Shows the main page at the time of the selected event, or continues the lesson if there is
 * none. */
static void seek_to_event(struct dashboard *d) {
    if (!has_selected_event(d)) {
        course_handle_unclaimed_enter_key(d);
        return;
    }
    page_open(d, &main_page);
    playback_seek(d, dashboard_event(d, state.pick).t_us);
}

static const struct key_binding keys[] = {
    { "Up Down", select_next_event, "pick", .help = "previous or next event of the selected node" },
    { "Enter", seek_to_event, "go there", "show the cluster as it was at the selected event",
      .is_useful = has_selected_event },
    { "Z X", zoom, "zoom", "zoom in or out", .aliases = "x" },
    { "PgUp PgDn", scroll, "scroll", "earlier, later; Home: the beginning of the run",
      .aliases = "WheelUp WheelDown Home" },
    { "End", follow, "follow", .help = "clear the selection, and follow new events" },
    { "a", toggle_acks, "acks", "show or hide the acknowledgements of hops, or routine packets",
      .footer_condition = IF_BUILTIN },
    { "a", toggle_acks, "routine", .footer_condition = IF_PACKETS },
    {},
};

const struct page space_time_page = {
    .name = "space",
    .title = "Space-time diagram",
    .key = { "t", key_toggle_page, "diagram", "show the run as a diagram", .rank = 3 },
    .keys = keys,
    .draw = draw,
    .open = open_diagram,
    .handle_click = click,
    .state = &state,
    .state_bytes = sizeof state,
};
