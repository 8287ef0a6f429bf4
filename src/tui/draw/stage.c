#include "tui/draw/stage.h"

#include <stddef.h>

enum {
    PANEL_COLS_MIN = 20,
    SLIM_PANEL_COLS = 18, /* where those leave no room for a link, as on a phone */
    SLIM_INSET = 4,       /* the ring then runs near the edges: the words need the rest */
    SLIM_GAP_MIN = 3,
    SLIM_TALL_GAP = 7, /* with so much left for the story, they have room for their words */

    PANEL_COLS_MAX = 44,
    PANEL_ROWS_MIN = 3,
    PANEL_ROWS_MAX = 6,
    NARROW_PANEL_ROWS_MAX = 4, /* of a panel below TALL_PANEL_COLS */
    TALL_PANEL_COLS = 28,
    LINK_COLS_MIN = 8, /* between two panels beside each other */
    WIDE_NODES = 6,    /* from here on the top row may have three panels */
    BLOCK_COLS = 25,   /* a headline and the short form of the story */
    STORY_COLS = 42,   /* its sentences */
    HEADLINE_ROWS = 3,
    STORY_ROWS_MAX = 10,
    STORY_ROWS_MIN = 3,
    EVENTS_COLS = 60, /* of the middle: from here on the latest events follow the story */
    EVENTS_ROWS = 26,
};

/* ---- panels ------------------------------------------------------------------------ */

struct shape {
    bool wide; /* three panels in the top row, not one */
    bool slim;
    int side;    /* panels at the right edge, and at the left */
    bool bottom; /* and one in the middle below */
    int rows;    /* of panels */
    int cols, height, gap;
};

static bool shape_fits(uint8_t nodes, int cols, int rows, bool wide, struct shape *out) {
    const int panel = cols * (wide ? 25 : 31) / 100 / 2 * 2;
    *out = (struct shape){
        .wide = wide,
        .bottom = nodes % 2 == 0,
        .side = nodes % 2 == 0 ? (nodes - 2) / 2 : (nodes - 1) / 2,
        .cols = clamp(panel, PANEL_COLS_MIN, PANEL_COLS_MAX),
    };
    out->rows = wide ? out->side : 1 + out->side + (out->bottom ? 1 : 0);
    out->slim = !wide && cols < 2 * (PANEL_COLS_MIN + LINK_COLS_MIN);
    if (out->slim) out->cols = SLIM_PANEL_COLS;
    if (cols < (wide ? 3 : 2) * out->cols + (out->slim ? 1 : 2) * LINK_COLS_MIN) return false;
    out->height = out->cols < TALL_PANEL_COLS ? NARROW_PANEL_ROWS_MAX : PANEL_ROWS_MAX;
    if (out->slim && rows >= out->rows * PANEL_ROWS_MAX + (out->rows - 1) * SLIM_TALL_GAP)
        out->height = PANEL_ROWS_MAX;
    for (; out->height >= PANEL_ROWS_MIN; out->height--) {
        const int left = rows - out->rows * out->height;
        const int least = out->slim ? SLIM_GAP_MIN : out->height - 1;
        out->gap = left < 0 ? 0 : left / (out->rows - 1);
        if (out->gap >= least) return true;
    }
    return false;
}

static void place_panels(const struct shape *shape, int cols, int rows, struct stage *out) {
    const int step = shape->height + shape->gap;
    const int top = (rows - shape->rows * shape->height - (shape->rows - 1) * shape->gap) / 2;
    const int middle = (cols - shape->cols) / 2, right = cols - shape->cols;
    const int first = shape->wide ? 0 : 1; /* panel row in which the sides begin */
    struct rect rect = { top, middle, shape->height, shape->cols };
    int place = 0;
    out->panel[place++] = rect;
    rect.col = right;
    for (int i = 0; i < shape->side; i++) {
        rect.row = top + (first + i) * step;
        out->panel[place++] = rect;
    }
    rect.col = middle;
    rect.row = top + (shape->rows - 1) * step;
    if (shape->bottom) out->panel[place++] = rect;
    rect.col = 0;
    for (int i = shape->side; i-- > 0;) {
        rect.row = top + (first + i) * step;
        out->panel[place++] = rect;
    }
    ENSURE(place == out->nodes);
}

/* ---- the ring ------------------------------------------------------------------------ */

static void add_cell(struct stage *out, int row, int col) {
    REQUIRE(out->path_count < STAGE_PATH_MAX);
    out->path[out->path_count++] = (struct stage_cell){ (int16_t)row, (int16_t)col };
}

static void place_path(const struct shape *shape, int cols, struct stage *out) {
    const int top = out->panel[0].row + (shape->height - 1) / 2;
    const int bottom = top + (shape->rows - 1) * (shape->height + shape->gap);
    const int left = out->inset, right = cols - 1 - out->inset, start = cols / 2;
    out->path_count = 0;
    for (int col = start; col < right; col++) add_cell(out, top, col);
    for (int row = top; row < bottom; row++) add_cell(out, row, right);
    for (int col = right; col > left; col--) add_cell(out, bottom, col);
    for (int row = bottom; row > top; row--) add_cell(out, row, left);
    for (int col = left; col < start; col++) add_cell(out, top, col);
    ENSURE(out->path_count > 0);
}

static bool is_behind(const struct stage *self, int place, int cell) {
    const struct stage_cell at = self->path[cell % self->path_count];
    const struct rect panel = self->panel[place];
    return at.row >= panel.row && at.row < panel.row + panel.rows && at.col >= panel.col &&
           at.col < panel.col + panel.cols;
}

/* From the first panel on, which the path begins behind: out of a panel, and up to the next. */
static void place_links(struct stage *out) {
    int cell = 0;
    for (int place = 0; place < out->nodes; place++) {
        const int next = (place + 1) % out->nodes;
        while (is_behind(out, place, cell)) cell++;
        out->first[place] = cell;
        while (!is_behind(out, next, cell)) cell++;
        out->length[place] = cell - out->first[place];
    }
}

/* ---- between the panels ------------------------------------------------------------------ */

static struct rect centred(struct rect in, int row, int rows, int cols) {
    const int width = cols < in.cols ? cols : in.cols;
    return (struct rect){ in.row + row, in.col + (in.cols - width) / 2, rows, width };
}

/* Headline, a free line, story, and where there is much room the latest events. */
static void place_block(struct rect middle, struct stage *out) {
    const int most = middle.rows - HEADLINE_ROWS - 1;
    const int story = most < STORY_ROWS_MIN ? 0 : most < STORY_ROWS_MAX ? most : STORY_ROWS_MAX;
    const int cols = middle.cols >= STORY_COLS ? STORY_COLS : BLOCK_COLS;
    const bool events = middle.cols >= EVENTS_COLS && middle.rows >= EVENTS_ROWS;
    const int headline = middle.rows < HEADLINE_ROWS ? 1 : HEADLINE_ROWS;
    const int block = headline + (story > 0 ? 1 + story : 0);
    const int top = events ? 0 : (middle.rows - block) / 2;
    out->headline = centred(middle, top, headline, middle.cols);
    if (story > 0) out->story = centred(middle, top + headline + 1, story, cols);
    if (events) out->events = centred(middle, block + 1, middle.rows - block - 1, middle.cols);
}

/* Where the sides leave too little between them, there is the gap below the first panel, and the
 * one after that. */
static void place_in_gaps(const struct shape *shape, int cols, struct stage *out) {
    const int left = out->inset + 5, right = cols - 1 - out->inset - (shape->slim ? 5 : 6);
    struct rect gap = { out->panel[0].row + shape->height, left, shape->gap, right - left + 1 };
    if (shape->gap < HEADLINE_ROWS + 2) {
        out->headline = centred(gap, (shape->gap - 1) / 2, 1, gap.cols);
        return;
    }
    if (shape->slim && shape->rows < 3) {
        place_block(centred(gap, 1, gap.rows - 2, gap.cols), out);
        return;
    }
    out->headline = centred(gap, (shape->gap - HEADLINE_ROWS) / 2, HEADLINE_ROWS, gap.cols);
    if (shape->rows < 3) return;
    gap.row += shape->height + shape->gap;
    const int rows = shape->gap - 2 < STORY_ROWS_MAX ? shape->gap - 2 : STORY_ROWS_MAX;
    out->story = centred(gap, 1, rows, BLOCK_COLS);
}

static void place_middle(const struct shape *shape, int cols, struct stage *out) {
    const int first = out->panel[0].row + shape->height + 1;
    const int line = out->panel[0].row + (shape->height - 1) / 2 +
                     (shape->rows - 1) * (shape->height + shape->gap);
    const int end = (shape->bottom ? line - (shape->height - 1) / 2 : line) - 1;
    const struct rect middle = { first, shape->cols + 1, end - first, cols - 2 * shape->cols - 2 };
    if (middle.cols >= BLOCK_COLS && middle.rows > 0) place_block(middle, out);
    else place_in_gaps(shape, cols, out);
}

void stage_compute(uint8_t nodes, int cols, int rows, struct stage *out) {
    struct shape shape;
    REQUIRE(nodes >= NODES_MIN && nodes <= NODES_MAX);
    out->nodes = nodes;
    out->headline = out->story = out->events = (struct rect){ 0, 0, 0, 0 };
    out->fits = (nodes >= WIDE_NODES && shape_fits(nodes, cols, rows, true, &shape)) ||
                shape_fits(nodes, cols, rows, false, &shape);
    if (!out->fits) return;
    out->gap = shape.gap;
    out->inset = shape.slim ? SLIM_INSET : shape.cols / 2;
    place_panels(&shape, cols, rows, out);
    place_path(&shape, cols, out);
    place_links(out);
    place_middle(&shape, cols, out);
}

/* ---- the line ------------------------------------------------------------------------------ */

static struct stage_cell cell_at(const struct stage *self, int cell) {
    return self->path[(cell + self->path_count) % self->path_count];
}

bool stage_upright(const struct stage *self, int cell) {
    const struct stage_cell before = cell_at(self, cell - 1), after = cell_at(self, cell + 1);
    return before.col == after.col;
}

uint32_t stage_rune(const struct stage *self, int cell, bool heavy) {
    /* by the sides that the line leaves through: ─ │ ╭ ╮ ╰ ╯, heavy ━ ┃ ┏ ┓ ┗ ┛ */
    static const uint16_t runes[][2] = {
        { 0x2500, 0x2501 }, { 0x2502, 0x2503 }, { 0x256d, 0x250f },
        { 0x256e, 0x2513 }, { 0x2570, 0x2517 }, { 0x256f, 0x251b }
    };
    const struct stage_cell here = cell_at(self, cell);
    const struct stage_cell before = cell_at(self, cell - 1), after = cell_at(self, cell + 1);
    const bool right = before.col > here.col || after.col > here.col;
    const bool left = before.col < here.col || after.col < here.col;
    const bool down = before.row > here.row || after.row > here.row;
    const bool up = before.row < here.row || after.row < here.row;
    const int shape = left && right ? 0 : up && down ? 1 : down ? (right ? 2 : 3) : right ? 4 : 5;
    return runes[shape][heavy ? 1 : 0];
}

static bool is_straight(const struct stage *self, int place, int cell) {
    const int margin = stage_upright(self, cell) ? 1 : 2;
    for (int off = -margin; off <= margin; off++) {
        const int at = cell + off - self->first[place];
        const struct stage_cell here = cell_at(self, cell), there = cell_at(self, cell + off);
        if (at < 0 || at >= self->length[place]) return false;
        if (here.row != there.row && here.col != there.col) return false;
    }
    return cell_at(self, cell - margin).row == cell_at(self, cell + margin).row ||
           cell_at(self, cell - margin).col == cell_at(self, cell + margin).col;
}

int stage_cut_cell(const struct stage *self, int place) {
    const int middle = self->first[place] + self->length[place] / 2;
    for (int off = 0; off <= self->length[place] / 2; off++) {
        if (is_straight(self, place, middle + off)) return (middle + off) % self->path_count;
        if (is_straight(self, place, middle - off)) return (middle - off) % self->path_count;
    }
    return middle % self->path_count;
}

void stage_way(const struct stage *self, int from, int to, bool clockwise, struct stage_way *out) {
    REQUIRE(from != to && from < self->nodes && to < self->nodes);
    out->count = 0;
    for (int at = from; at != to;) {
        const int link = clockwise ? at : (at + self->nodes - 1) % self->nodes;
        for (int i = 0; i < self->length[link]; i++) {
            const int off = clockwise ? i : self->length[link] - 1 - i;
            out->cell[out->count++] = (int16_t)((self->first[link] + off) % self->path_count);
        }
        at = clockwise ? (at + 1) % self->nodes : link;
    }
}

/* ---- straight from panel to panel ------------------------------------------------------------ */

enum { ANCHORS = 8 };

/* Where a line may leave a panel: beside each of its sides. */
static void anchors_of(struct rect panel, struct stage_cell out[ANCHORS]) {
    const int middle = panel.row + (panel.rows - 1) / 2, fifth = panel.cols / 5;
    const int cols[] = { panel.col + fifth, panel.col + panel.cols / 2,
                         panel.col + panel.cols - 1 - fifth };
    for (int i = 0; i < 3; i++) {
        out[i] = (struct stage_cell){ (int16_t)(panel.row - 1), (int16_t)cols[i] };
        out[3 + i] = (struct stage_cell){ (int16_t)(panel.row + panel.rows), (int16_t)cols[i] };
    }
    out[6] = (struct stage_cell){ (int16_t)middle, (int16_t)(panel.col - 1) };
    out[7] = (struct stage_cell){ (int16_t)middle, (int16_t)(panel.col + panel.cols) };
}

static int distance(int a, int b) {
    return a < b ? b - a : a - b;
}

/* Rows are twice as high as columns are wide. */
static int steps_of(struct stage_cell a, struct stage_cell b) {
    const int cols = distance(a.col, b.col), rows = 2 * distance(a.row, b.row);
    return (cols > rows ? cols : rows) + 1;
}

static struct stage_cell step_of(struct stage_cell a, struct stage_cell b, int at, int steps) {
    const int whole = steps > 1 ? steps - 1 : 1, half = whole / 2;
    const int rows = b.row - a.row, cols = b.col - a.col;
    return (struct stage_cell){
        (int16_t)(a.row + (rows * at + (rows < 0 ? -half : half)) / whole),
        (int16_t)(a.col + (cols * at + (cols < 0 ? -half : half)) / whole),
    };
}

static bool is_in(struct rect rect, int row, int col) {
    return row >= rect.row && row < rect.row + rect.rows && col >= rect.col &&
           col < rect.col + rect.cols;
}

bool stage_is_panel(const struct stage *self, int row, int col) {
    for (int i = 0; i < self->nodes; i++) {
        if (is_in(self->panel[i], row, col)) return true;
    }
    return false;
}

/* On the sides of the ring: what crosses them looks as if it went by them. */
static bool is_side(const struct stage *self, struct stage_cell at) {
    const struct rect right = self->panel[1];
    return at.col == self->inset || at.col == right.col + right.cols - 1 - self->inset;
}

/* Beyond the panels at the edges. */
static bool is_outside(const struct stage *self, struct stage_cell at) {
    const struct rect first = self->panel[0], right = self->panel[1];
    const struct rect last = self->panel[self->nodes / 2];
    return at.row < first.row || at.row >= last.row + last.rows || at.col < 0 ||
           at.col >= right.col + right.cols;
}

/* Where most headlines and the first beats of most stories are. */
static bool is_text(const struct stage *self, struct stage_cell at) {
    enum { HEADLINE = 22, BEATS = 5, BEAT = 23 };
    const struct rect headline = { self->headline.row,
                                   self->headline.col + (self->headline.cols - HEADLINE) / 2,
                                   self->headline.rows, HEADLINE };
    const int beats = self->story.rows < BEATS ? self->story.rows : BEATS;
    return is_in(headline, at.row, at.col) ||
           is_in((struct rect){ self->story.row, self->story.col, beats, BEAT }, at.row, at.col);
}

static int cost_of(const struct stage *self, struct stage_cell a, struct stage_cell b) {
    enum { HIDDEN = 4, CROSSES = 20, BEHIND_PANEL = 1000 };
    const int steps = steps_of(a, b);
    int cost = steps;
    for (int i = 0; i < steps; i++) {
        const struct stage_cell at = step_of(a, b, i, steps);
        if (is_outside(self, at) || stage_is_panel(self, at.row, at.col)) cost += BEHIND_PANEL;
        else if (is_text(self, at)) cost += HIDDEN;
        else if (is_side(self, at)) cost += CROSSES;
    }
    return cost;
}

void stage_chord(const struct stage *self, int from, int to, struct stage_chord *out) {
    struct stage_cell starts[ANCHORS], ends[ANCHORS], a = { 0, 0 }, b = { 0, 0 };
    REQUIRE(from != to && from < self->nodes && to < self->nodes);
    const int one = from < to ? from : to, other = from < to ? to : from; /* the same way back */
    int least = INT32_MAX;
    anchors_of(self->panel[one], starts);
    anchors_of(self->panel[other], ends);
    for (int i = 0; i < ANCHORS * ANCHORS; i++) {
        const struct stage_cell start = starts[i / ANCHORS], end = ends[i % ANCHORS];
        const int cost = cost_of(self, start, end);
        if (cost >= least) continue;
        least = cost;
        a = from < to ? start : end;
        b = from < to ? end : start;
    }
    out->count = steps_of(a, b);
    for (int i = 0; i < out->count; i++) out->cell[i] = step_of(a, b, i, out->count);
}
