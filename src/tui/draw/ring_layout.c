/* Computes the geometry of the main page.  A tier is a row of panels. */
#include "tui/draw/ring_layout.h"

#include <stdlib.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"

enum {
    PANEL_COLS_MIN = 20,
    PANEL_COLS_MAX = 44,
    PANEL_ROWS_MIN = 3,
    TALL_PANEL_COLS = 28, /* narrower panels are limited to NARROW_PANEL_ROWS_MAX */
    NARROW_PANEL_ROWS_MAX = 4,
    QUOTE_PANEL_COLS = 25, /* wide enough for "Node A is the leader." in a third line */
    QUOTE_PANEL_ROWS = 5,
    LINK_COLS_MIN = 8, /* between two panels in one row */
    LINK_ROWS_MIN = 2, /* between two panels in one column */
    WIDE_NODES = 6,    /* with this many nodes the top row may have three panels */

    /* The slim shape is for phones.  Its ring runs near the edges to leave space for text. */
    SLIM_PANEL_COLS = 18,
    SLIM_INSET = 4,
    SLIM_GAP_MIN = 3,
    SLIM_TALL_GAP = 6, /* slim panels get their full height if this gap remains */

    SHORT_INCIDENT_COLS = 25,
    INCIDENT_COLS = 42, /* for whole sentences */
    INCIDENT_ROWS_MIN = 3,
    INCIDENT_ROWS = 6, /* for a whole failover */
    INCIDENT_ROWS_MAX = 10,
    EVENTS_COLS = 60, /* a centre of this size also shows the latest events */
    EVENTS_ROWS = 22,
};

/* ---- panels ---- */

struct ring_layout_shape {
    bool wide; /* three panels in the top row, not one */
    bool slim;
    int side;    /* panels on the right, and as many on the left */
    bool bottom; /* one more in the middle of the last row */
    int tiers;   /* rows of panels */
    int cols, rows, gap;
    int spare; /* extra rows in the last gap */
};

/* For up to five nodes, widens narrow panels and adds a third line if it fits.  The top and bottom
 * panels lie between the side columns, so they need no gap.  Returns true if the line was added. */
static bool make_space_for_quotes(uint8_t nodes, int cols, int rows,
                                  struct ring_layout_shape *shape) {
    const int gaps = rows - shape->tiers * QUOTE_PANEL_ROWS;
    const bool has_texts = cols - 2 * QUOTE_PANEL_COLS - 2 >= SHORT_INCIDENT_COLS;
    if (nodes >= WIDE_NODES || shape->cols >= TALL_PANEL_COLS || !has_texts)
        return false;

    shape->cols = shape->cols > QUOTE_PANEL_COLS ? shape->cols : QUOTE_PANEL_COLS;
    if (gaps < (shape->tiers == 2 ? HEADLINE_LINES + 1 + INCIDENT_ROWS_MIN : LINK_ROWS_MIN))
        return false;

    shape->rows = QUOTE_PANEL_ROWS;
    shape->gap = shape->side > 1 && gaps == LINK_ROWS_MIN ? 0 : gaps / (shape->tiers - 1);
    shape->spare = gaps - shape->gap * (shape->tiers - 1);
    return true;
}

/* Computes the ring's shape for cols x rows, with the tallest panels that leave enough gap between
 * tiers.  A panel takes 25% of the width if `wide`, else 31%, rounded to even.  Returns false if
 * the panels do not fit. */
static bool shape_fits(uint8_t nodes, int full_rows, int cols, int rows, bool wide,
                       struct ring_layout_shape *out) {
    *out = (struct ring_layout_shape){
        .wide = wide,
        .slim = !wide && cols < 2 * (PANEL_COLS_MIN + LINK_COLS_MIN),
        .bottom = nodes % 2 == 0,
        .side = (nodes - 1) / 2,
        .cols = clamp(cols * (wide ? 25 : 31) / 100 / 2 * 2, PANEL_COLS_MIN, PANEL_COLS_MAX),
    };
    /* In a wide shape the top and bottom panels share their tiers with side panels.  There are
     * always at least two tiers: a wide ring has six nodes, and a single node gets an empty tier.
     */
    out->tiers = wide ? out->side : 1 + out->side + (out->bottom || nodes == 1);
    if (out->slim)
        out->cols = SLIM_PANEL_COLS;
    /* The fullest tier must hold its panels and the links beside them. */
    if (cols < (wide ? 3 : 2) * out->cols + (out->slim ? 1 : 2) * LINK_COLS_MIN)
        return false;

    if (make_space_for_quotes(nodes, cols, rows, out))
        return true;

    out->rows = out->cols < TALL_PANEL_COLS ? NARROW_PANEL_ROWS_MAX : full_rows;
    if (out->slim && rows >= out->tiers * full_rows + (out->tiers - 1) * SLIM_TALL_GAP)
        out->rows = full_rows;

    /* Shrink the panels until the gap is nearly as tall as a panel, or SLIM_GAP_MIN if slim.
     * Accept the shortest links to keep the second line, which shows the lease. */
    for (; out->rows >= PANEL_ROWS_MIN; out->rows--) {
        out->gap = (rows - out->tiers * out->rows) / (out->tiers - 1);
        const int gap_min = out->rows > NARROW_PANEL_ROWS_MAX ? out->rows - 1 : LINK_ROWS_MIN;
        if (out->gap >= (out->slim ? SLIM_GAP_MIN : gap_min))
            return true;
    }

    return false;
}

static bool is_in(struct rect rect, int row, int col) {
    return row >= rect.row && row < rect.row + rect.rows && col >= rect.col &&
           col < rect.col + rect.cols;
}

bool ring_layout_is_in_panel(const struct ring_layout *self, int row, int col) {
    for (int i = 0; i < self->nodes; i++) {
        if (is_in(self->panel[i], row, col))
            return true;
    }
    return false;
}

/* ---- the ring ---- */

/* Walks clockwise round the rectangle `ring`, from within the first panel.  Stores the cells that
 * no panel covers in out->path, and the start of each link in out->link_start. */
static void place_path(struct rect ring, struct ring_layout *out) {
    static const int down[] = { 0, 1, 0, -1 }, right[] = { 1, 0, -1, 0 }; /* by edge */
    int row = ring.row, col = ring.col + ring.cols / 2, edge = EDGE_TOP, count = 0;
    out->link_start[0] = 0;

    for (int place = 0; place < out->nodes; row += down[edge], col += right[edge]) {
        /* The edges are numbered clockwise from EDGE_TOP, 0.  Turn where the next step would
         * leave the rectangle. */
        const bool is_corner = !is_in(ring, row + down[edge], col + right[edge]);
        if (is_corner)
            edge = (edge + 1) % 4;
        ENSURE(count < RING_LAYOUT_PATH_MAX);
        /* The first covered cell after some visible ones ends a link. */
        if (!ring_layout_is_in_panel(out, row, col))
            out->path[count++] = (struct ring_layout_cell){ row, col, edge, is_corner };
        else if (count > out->link_start[place])
            out->link_start[++place] = count;
    }
}

/* ---- between the panels ---- */

/* Returns `rows` rows of `in`, starting at `row` and narrowed to `cols`. */
static struct rect centred(struct rect in, int row, int rows, int cols) {
    return draw_centred_rect((struct rect){ in.row + row, in.col, rows, in.cols }, cols);
}

/* Places the headline and the incident summary in the centre of the ring, and the latest events
 * below them if there is space. */
static void place_block(struct rect middle, struct ring_layout *out) {
    /* `incident` and `headline` are heights; `block` is their sum plus one empty row.  When space
     * is short, the incident summary is dropped and the headline shrinks to one row. */
    const int space = middle.rows - HEADLINE_LINES - 1;
    const int incident = space < INCIDENT_ROWS_MIN ? 0 : clamp(space, 0, INCIDENT_ROWS_MAX);
    const int cols = middle.cols >= INCIDENT_COLS ? INCIDENT_COLS : SHORT_INCIDENT_COLS;
    const bool events = middle.cols >= EVENTS_COLS && middle.rows >= EVENTS_ROWS;
    const int headline = middle.rows < HEADLINE_LINES ? 1 : HEADLINE_LINES;
    const int block = headline + (incident > 0 ? 1 + incident : 0);
    const int top = events ? 0 : (middle.rows - block) / 2;
    out->headline = centred(middle, top, headline, middle.cols);
    if (incident > 0)
        out->incident = centred(middle, top + headline + 1, incident, cols);
    if (events)
        out->events = centred(middle, block + 1, middle.rows - block - 1, middle.cols);
}

/* Places the text in the gaps below the first and second tier, for when the centre is too
 * narrow. */
static void place_in_gaps(const struct ring_layout_shape *shape, int cols,
                          struct ring_layout *out) {
    /* The texts keep five or six columns away from the ring's sides. */
    struct rect gap = { out->panel[0].row + shape->rows, out->inset_cols + 5, shape->gap,
                        cols - 2 * out->inset_cols - (shape->slim ? 10 : 11) };
    /* A gap too short for the headline and its margins gets one line.  A slim ring with two tiers
     * has a single gap for both texts.  Otherwise the incident summary goes into the second gap, if
     * any. */
    if (gap.rows < HEADLINE_LINES + 2) {
        out->headline = centred(gap, (gap.rows - 1) / 2, 1, gap.cols);
    } else if (shape->slim && shape->tiers < 3) {
        place_block(centred(gap, 1, gap.rows - 2, gap.cols), out);
    } else {
        out->headline = centred(gap, (gap.rows - HEADLINE_LINES) / 2, HEADLINE_LINES, gap.cols);
        gap.row += shape->rows + gap.rows;
        if (shape->tiers >= 3)
            out->incident =
                centred(gap, 1, clamp(gap.rows - 2, 0, INCIDENT_ROWS_MAX), SHORT_INCIDENT_COLS);
    }
}

void ring_layout_compute(uint8_t nodes, int panel_lines, int cols, int rows,
                         struct ring_layout *out) {
    const int full_rows = panel_lines + 2; /* with its border */
    struct ring_layout_shape shape;
    REQUIRE(nodes >= 1 && nodes <= NODES_MAX);

    out->nodes = nodes;
    out->headline = (struct rect){};
    out->incident = (struct rect){};
    out->events = (struct rect){};
    out->fits = (nodes >= WIDE_NODES && shape_fits(nodes, full_rows, cols, rows, true, &shape)) ||
                shape_fits(nodes, full_rows, cols, rows, false, &shape);
    if (!out->fits)
        return;

    out->inset_cols = shape.slim ? SLIM_INSET : shape.cols / 2;

    /* `step` is the distance in rows from one tier to the next, and `drop` from the first to the
     * last. */
    const int step = shape.rows + shape.gap, drop = (shape.tiers - 1) * step + shape.spare;
    const int top = (rows - drop - shape.rows) / 2, centre = (cols - shape.cols) / 2;
    out->panel[0] = (struct rect){ top, centre, shape.rows, shape.cols };

    /* Place i is on the right side, and place nodes - i opposite it on the left. */
    for (int i = 1; i <= shape.side; i++) {
        const int tier = shape.wide ? i - 1 : i;
        const int row = top + (tier == shape.tiers - 1 ? drop : tier * step);
        out->panel[i] = (struct rect){ row, cols - shape.cols, shape.rows, shape.cols };
        out->panel[nodes - i] = (struct rect){ row, 0, shape.rows, shape.cols };
    }

    if (shape.bottom)
        out->panel[nodes / 2] = (struct rect){ top + drop, centre, shape.rows, shape.cols };

    /* The ring runs through the middle rows of the first and the last tier. */
    const int line = top + (shape.rows - 1) / 2;
    place_path((struct rect){ line, out->inset_cols, drop + 1, cols - 2 * out->inset_cols }, out);
    for (int place = 0; place < nodes; place++)
        out->cut_index[place] = (out->link_start[place] + out->link_start[place + 1]) / 2;

    /* The middle is the space between the panels, less a margin of one cell.  It ends above the
     * bottom panel, or without one above the ring's lower edge. */
    const int first = top + shape.rows + 1, end = (shape.bottom ? top : line) + drop - 1;
    struct rect middle = { first, shape.cols + 1, end - first, cols - 2 * shape.cols - 2 };

    /* Give up the vertical margins if the incident summary needs the rows. */
    const int missing =
        middle.rows > 0 ? clamp(HEADLINE_LINES + 1 + INCIDENT_ROWS - middle.rows, 0, 2) : 0;
    middle.row -= missing > 0;
    middle.rows += missing;

    if (middle.cols >= SHORT_INCIDENT_COLS && middle.rows > 0)
        place_block(middle, out);
    else
        place_in_gaps(&shape, cols, out);
}

/* ---- routes ---- */

void ring_layout_route_along(const struct ring_layout *self, int from, int to,
                             enum ring_layout_direction direction, unsigned cut_links,
                             struct ring_layout_route *out) {
    REQUIRE(from != to && from < self->nodes && to < self->nodes);

    const bool clockwise = direction == RING_LAYOUT_CLOCKWISE;
    out->cell_count = 0;
    out->link_count = 0;
    out->first_cut = -1;
    out->last_cut = -1;
    for (int place = from; place != to; out->link_count++) {
        /* Going backwards takes the link that ends at this place, and its cells in reverse. */
        const int link = clockwise ? place : (place + self->nodes - 1) % self->nodes;
        const int first = self->link_start[link], last = self->link_start[link + 1] - 1;

        for (int i = 0; i <= last - first; i++) {
            const int at = clockwise ? first + i : last - i;
            if (at == self->cut_index[link] && (cut_links >> link & 1) != 0)
                out->last_cut = out->cell_count;
            if (out->first_cut < 0)
                out->first_cut = out->last_cut;
            out->cell[out->cell_count++] = self->path[at];
        }

        place = clockwise ? (place + 1) % self->nodes : link;
    }
}

enum { ANCHORS = 8 };

/* Returns attachment point `i` of a panel: three above, three below, then left and right. */
static struct ring_layout_cell anchor(struct rect panel, int i) {
    const int fifth = panel.cols / 5, middle = (panel.rows - 1) / 2, below = panel.rows;
    const int left = fifth, centre = panel.cols / 2, right = panel.cols - 1 - fifth;
    const int rows[ANCHORS] = { -1, -1, -1, below, below, below, middle, middle };
    const int cols[ANCHORS] = { left, centre, right, left, centre, right, -1, panel.cols };
    return (struct ring_layout_cell){ .row = panel.row + rows[i], .col = panel.col + cols[i] };
}

/* Stores the cells of a straight line from a to b, one per animation step.  A row counts as two
 * steps, because cells are twice as tall as wide. */
static void trace_line(struct ring_layout_cell a, struct ring_layout_cell b,
                       struct ring_layout_route *out) {
    const int rows = b.row - a.row, cols = b.col - a.col;
    const int steps = abs(cols) > 2 * abs(rows) ? abs(cols) : 2 * abs(rows);
    /* Adding half of the divisor, away from zero, rounds to the nearest cell. */
    const int divisor = steps > 0 ? steps : 1, half = divisor / 2;

    for (out->cell_count = 0; out->cell_count <= steps; out->cell_count++) {
        out->cell[out->cell_count] = (struct ring_layout_cell){
            .row = a.row + (rows * out->cell_count + (rows < 0 ? -half : half)) / divisor,
            .col = a.col + (cols * out->cell_count + (cols < 0 ? -half : half)) / divisor,
            .edge = EDGE_NONE,
        };
    }
}

/* Returns the cost of a line: its length, plus penalties for cells behind text, on the ring's
 * sides, or hidden. */
static int cost_of(const struct ring_layout *self, const struct ring_layout_route *line) {
    enum { BEHIND_TEXT = 4, ON_RING = 20, HIDDEN = 1000 };
    /* `all` encloses the panels: panel 1 touches the right edge, and panel nodes / 2 is in the
     * last tier.  With two nodes, panel 1 is centred, and `all` ends at its right side. */
    const struct rect top = self->panel[0], right = self->panel[1];
    const struct rect bottom = self->panel[self->nodes / 2];
    const struct rect all = { top.row, 0, bottom.row + bottom.rows - top.row,
                              right.col + right.cols };

    /* Estimated areas of a typical headline and incident summary.  They only affect which line is
     * chosen. */
    const struct rect headline = { self->headline.row,
                                   self->headline.col + (self->headline.cols - 22) / 2,
                                   self->headline.rows, 22 };
    const struct rect incident = { self->incident.row, self->incident.col,
                                   clamp(self->incident.rows, 0, 5), 23 };
    int cost = line->cell_count;

    for (int i = 0; i < line->cell_count; i++) {
        const int row = line->cell[i].row, col = line->cell[i].col;
        if (!is_in(all, row, col) || ring_layout_is_in_panel(self, row, col))
            cost += HIDDEN;
        else if (is_in(headline, row, col) || is_in(incident, row, col))
            cost += BEHIND_TEXT;
        else if (col == self->inset_cols || col == all.cols - 1 - self->inset_cols)
            cost += ON_RING;
    }

    return cost;
}

void ring_layout_route_direct(const struct ring_layout *self, int from, int to,
                              struct ring_layout_route *out) {
    REQUIRE(from != to && from < self->nodes && to < self->nodes);

    const bool forward = from < to; /* both directions take the same line */
    struct ring_layout_cell best[2] = {};
    int best_cost = INT32_MAX;

    for (int i = 0; i < ANCHORS * ANCHORS; i++) {
        const struct ring_layout_cell a = anchor(self->panel[forward ? from : to], i / ANCHORS);
        const struct ring_layout_cell b = anchor(self->panel[forward ? to : from], i % ANCHORS);
        trace_line(a, b, out);
        const int cost = cost_of(self, out);
        if (cost >= best_cost)
            continue;

        best_cost = cost;
        /* best[0] is the anchor at `from`; `a` is the anchor at the lower place. */
        best[!forward] = a;
        best[forward] = b;
    }

    trace_line(best[0], best[1], out);
    /* A straight line uses no link of the ring, and so passes no cut. */
    out->link_count = 0;
    out->first_cut = -1;
    out->last_cut = -1;
}
