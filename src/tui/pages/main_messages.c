/* Main page: messages of nodes that are other people's programs, called by their type.
 *
 * They go straight from panel to panel: along the link of two neighbours, else across the middle,
 * and there behind the words.  What is said all the time is said quietly. */
#include "tui/pages/scene.h"

enum { MESSAGES_MAX = 32, TRAIL_CELLS = 4, LABEL_BYTES = 17, SCISSORS = 0x2702, DOT = 0x00b7 };

/* ---- the way ------------------------------------------------------------------------------- */

struct course {
    bool linked;    /* along the ring */
    int count, cut; /* cells; the one that scissors stand on, -1: none */
    struct stage_cell cell[STAGE_CHORD_MAX];
    uint32_t heavy[STAGE_CHORD_MAX]; /* of the link: the line behind a message */
};

static void along_link(const struct scene *self, int from, int to, bool clockwise,
                       struct course *out) {
    static struct stage_way way;
    const struct stage *stage = &self->stage;
    const int cut = stage_cut_cell(stage, clockwise ? from : to);
    stage_way(stage, from, to, clockwise, &way);
    out->count = way.count < STAGE_CHORD_MAX ? way.count : STAGE_CHORD_MAX;
    for (int i = 0; i < out->count; i++) {
        out->cell[i] = stage->path[way.cell[i]];
        out->heavy[i] = stage_rune(stage, way.cell[i], true);
        if (way.cell[i] == cut) out->cut = i;
    }
}

static void course_of(const struct scene *self, const struct state_flight *flight,
                      struct course *out) {
    static struct stage_chord chord;
    const int nodes = self->stage.nodes;
    const int from = scene_place(self, flight->from), to = scene_place(self, flight->to);
    const bool next = (from + 1) % nodes == to;
    out->linked = next || (to + 1) % nodes == from;
    out->cut = -1;
    if (out->linked) {
        along_link(self, from, to, next, out);
        return;
    }
    stage_chord(&self->stage, from, to, &chord);
    out->count = chord.count;
    for (int i = 0; i < chord.count; i++) out->cell[i] = chord.cell[i];
}

/* ---- where it is --------------------------------------------------------------------------- */

struct sent {
    struct state_flight flight;
    bool died, routine;
    int at, progress; /* cell of its course; of a thousand */
    struct course course;
};

/* How far it gets; DROP_COUNT: it is still under way. */
static int stop_of(const struct scene *self, const struct course *course,
                   const struct state_flight *flight, enum drop_reason reason) {
    const int end = course->count - 1;
    const bool reaches = state_reaches(self->view->state, flight->from, flight->to);
    if (reason == DROP_LOSS) return end / 2;
    if (reason != DROP_PARTITION && (reason != DROP_COUNT || reaches)) return end;
    return course->cut > 0 ? course->cut - 1 : end / 2;
}

/* False: it is not seen, or not any more. */
static bool place(const struct scene *self, const struct state_flight *flight,
                  enum drop_reason reason, struct sent *out) {
    const uint8_t nodes = self->view->nodes;
    const int64_t whole_us = flight->due_us - flight->sent_us;
    const int64_t gone_us = self->now_us - flight->sent_us;
    if (flight->from >= nodes || flight->to >= nodes || flight->from == flight->to) return false;
    if (gone_us < 0 || whole_us <= 0 || whole_us > INT64_MAX / STAGE_CHORD_MAX) return false;
    out->routine =
        flight->routine || view_is_routine(self->view, flight->from, flight->word, flight->sent_us);
    if (out->routine && self->hurries) return false;
    course_of(self, flight, &out->course);
    const int end = out->course.count - 1, stop = stop_of(self, &out->course, flight, reason);
    if (end < 0) return false;
    out->flight = *flight;
    out->at = gone_us < whole_us ? (int)(gone_us * end / whole_us) : end;
    out->progress = (int)(gone_us < whole_us ? gone_us * 1000 / whole_us : 1000);
    const bool held = self->view->state->node[flight->to].stalled && gone_us >= whole_us;
    out->died = out->at >= stop && (stop < end || reason != DROP_COUNT || held);
    if (!out->died) return true;
    if (out->routine && reason == DROP_DOWN) return false; /* its panel says so */
    const int64_t stopped_us = flight->sent_us + whole_us * stop / (end > 0 ? end : 1);
    out->at = stop;
    out->progress = 0; /* what still travels matters more */
    return self->now_us - stopped_us < self->glance_us;
}

/* ---- how it looks ---------------------------------------------------------------------------- */

/* In each row of the stage the columns that words take, with one free on either side. */
static int16_t words_from[CELLS_ROWS_MAX], words_to[CELLS_ROWS_MAX];

static bool is_line(uint32_t rune) {
    return (rune >= 0x2500 && rune < 0x2580) || rune == SCISSORS;
}

static void find_words(const struct scene *self, struct rect rect, const struct cells *cells) {
    for (int row = rect.row; row < rect.row + rect.rows && row < CELLS_ROWS_MAX; row++) {
        for (int col = rect.col; col < rect.col + rect.cols; col++) {
            const uint32_t rune = cells_at(cells, self->rect, row, col);
            if (rune == ' ' || rune == 0 || is_line(rune)) continue;
            if (words_to[row] == 0) words_from[row] = (int16_t)(col - 1);
            words_to[row] = (int16_t)(col + 2);
        }
    }
}

static bool is_free(const struct scene *self, int row, int col, const struct cells *cells) {
    const uint32_t rune = cells_at(cells, self->rect, row, col);
    if (rune != ' ' && rune != DOT && !is_line(rune)) return false;
    return !stage_is_panel(&self->stage, row, col) &&
           (col < words_from[row] || col >= words_to[row]);
}

static enum style style_of(const struct scene *self, const struct sent *spoken) {
    if (spoken->died) return spoken->routine ? STYLE_DIM : STYLE_BAD;
    return spoken->routine ? STYLE_DIM : scene_message_style(self, &spoken->flight);
}

/* A heavy line on a link; across the middle dots, back to where it comes from. */
static void draw_trail(const struct scene *self, const struct sent *spoken, struct cells *cells) {
    const struct course *course = &spoken->course;
    const enum style style = style_of(self, spoken);
    struct stage_cell last = course->cell[spoken->at];
    for (int i = spoken->at - 1; i >= 0 && !spoken->routine && !spoken->died; i--) {
        const struct stage_cell at = course->cell[i];
        if (course->linked) {
            if (spoken->at - i > TRAIL_CELLS) return;
            if (cells_at(cells, self->rect, at.row, at.col) == SCISSORS) return;
            cells_put(cells, self->rect, at.row, at.col, course->heavy[i], style);
            continue;
        }
        const int cols = at.col - last.col;
        if (at.row == last.row && cols > -3 && cols < 3) continue;
        last = at;
        const bool beside = at.col == words_from[at.row] - 1 || at.col == words_to[at.row];
        if (cells_at(cells, self->rect, at.row, at.col) == ' ' && !beside &&
            is_free(self, at.row, at.col, cells))
            cells_put(cells, self->rect, at.row, at.col, DOT, style);
    }
}

/* Another message's type: two that touch would be read as one. */
static bool is_label(const struct scene *self, int row, int col, const struct cells *cells) {
    return col >= 0 && col < self->rect.cols && !is_free(self, row, col, cells) &&
           !stage_is_panel(&self->stage, row, col) &&
           (col < words_from[row] || col >= words_to[row]);
}

static bool has_room(const struct scene *self, int row, int col, int cols,
                     const struct cells *cells) {
    if (col < 0 || col + cols > self->rect.cols) return false;
    if (is_label(self, row, col - 1, cells) || is_label(self, row, col + cols, cells)) return false;
    for (int i = 0; i < cols; i++) {
        if (!is_free(self, row, col + i, cells)) return false;
    }
    return true;
}

/* Its type as near to its place as there is room; else a sign, if that is not hidden. */
static void draw_label(const struct scene *self, const struct sent *spoken, struct cells *cells) {
    const struct stage_cell at = spoken->course.cell[spoken->at];
    const enum style style = style_of(self, spoken);
    struct text text = text_local(LABEL_BYTES);
    text_addf(&text, "%s%s", spoken->died ? "✗ " : "", spoken->flight.word);
    const int cols = cells_width(text.at), reach = 2 * (cols / 2 + 3);
    for (int i = 0; i <= 2 * reach + 1; i++) {
        const int margin = i <= reach ? 1 : 0, off = i <= reach ? i : i - reach - 1;
        const int col = at.col - cols / 2 + (off % 2 == 0 ? off / 2 : -(off + 1) / 2);
        if (!has_room(self, at.row, col - margin, cols + 2 * margin, cells)) continue;
        (void)cells_text(cells, self->rect, at.row, col, style, text.at);
        if (!spoken->died && !spoken->routine)
            scene_enlarge(self, (struct rect){ at.row, col, 1, cols }, style, cells);
        return;
    }
    if (has_room(self, at.row, at.col - 1, 3, cells)) /* beside a label it would seem part of it */
        (void)cells_text(cells, self->rect, at.row, at.col, style, spoken->died ? "✗" : "•");
}

/* ---- all of them ----------------------------------------------------------------------------- */

/* What is new comes first, then whoever is further on its way: it takes the room. */
static bool comes_before(const struct sent *a, const struct sent *b) {
    if (a->routine != b->routine) return b->routine;
    return a->progress > b->progress;
}

static void add(struct sent *all, int *count, const struct sent *spoken) {
    if (*count == MESSAGES_MAX) {
        if (!comes_before(spoken, &all[MESSAGES_MAX - 1])) return;
        --*count;
    }
    int at = (*count)++;
    for (; at > 0 && comes_before(spoken, &all[at - 1]); at--) all[at] = all[at - 1];
    all[at] = *spoken;
}

void messages_of_programs_draw(const struct scene *self, struct cells *cells) {
    static struct sent all[MESSAGES_MAX], spoken;
    const struct state *state = self->view->state;
    int count = 0;
    for (int i = view_end_count(self->view); i-- > 0;) {
        const struct view_end *end = view_end_at(self->view, i);
        if (place(self, &end->flight, end->reason, &spoken)) add(all, &count, &spoken);
    }
    for (int i = 0; i < state->flight_count; i++) {
        if (place(self, &state->flight[i], DROP_COUNT, &spoken)) add(all, &count, &spoken);
    }
    for (int row = 0; row < CELLS_ROWS_MAX; row++) words_from[row] = words_to[row] = 0;
    find_words(self, self->stage.headline, cells);
    find_words(self, self->stage.story, cells);
    find_words(self, self->stage.events, cells);
    for (int i = count; i-- > 0;) draw_trail(self, &all[i], cells);
    for (int i = 0; i < count; i++) draw_label(self, &all[i], cells);
}
