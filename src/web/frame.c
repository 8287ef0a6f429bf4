#include "web/frame.h"

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"

static bool is_clickable(const struct cells *cells, int row, int col) {
    return cells->under[row][col].on != CLICK_NOTHING;
}

static bool is_foreign(const struct cells *cells, int row, int col) {
    if (col >= cells->cols) return false;
    const struct cell *cell = &cells->cell[row][col];
    return cell_is_foreign(cell) || (col + 1 < cells->cols && cell[1].rune == RUNE_RIGHT_HALF);
}

/* A sign that a font may lack stands alone, so that it cannot push its neighbours aside.  Foreign
 * words stay together, so that the browser can join and order their letters. */
static bool continues_piece(const struct cells *cells, int row, int first, int col) {
    const struct cell *a = &cells->cell[row][first], *b = &cells->cell[row][col];
    if (b->rune == RUNE_RIGHT_HALF) return true;
    if (cell_look(a) != cell_look(b) ||
        is_clickable(cells, row, first) != is_clickable(cells, row, col))
        return false;
    if (is_foreign(cells, row, first)) return is_foreign(cells, row, col + (b->rune == ' '));
    if (a->rune < 0x80) return b->rune < 0x80 && b->mark[0] == 0;
    return a->rune == b->rune && b->mark[0] == 0 && picture_stroke(a->rune) != NULL;
}

/* Returns the column after it. */
static int write_piece(struct writer *json, const struct cells *cells, int row, int first) {
    char buffer[CELLS_ROW_BYTES];
    struct text text = text_in(buffer, sizeof buffer);
    const struct cell *line = cells->cell[row];
    int col = first;
    do cell_add_text(&line[col++], &text);
    while (col < cells->cols && continues_piece(cells, row, first, col));
    writer_begin(json, NULL, '[');
    writer_put(json, NULL, buffer);
    writer_put(json, NULL, cell_look(&line[first]));
    writer_put(json, NULL, is_clickable(cells, row, first) ? 1 : 0);
    if (is_foreign(cells, row, first)) writer_put(json, NULL, col - first);
    writer_end(json);
    return col;
}

static void write_looks(struct writer *json, enum theme theme, enum depth depth) {
    writer_begin(json, "looks", '[');
    for (int i = 0; i < 2 * STYLE_COUNT; i++) {
        const struct theme_look look = theme_look(theme, depth, (enum style)(i / 2));
        writer_begin(json, NULL, '[');
        writer_put(json, NULL, theme_ink(theme, look));
        writer_put(json, NULL, theme_paper(theme, look));
        writer_put(json, NULL, look.attributes ^ (i % 2 != 0 ? THEME_REVERSE : 0));
        writer_end(json);
    }
    writer_end(json);
    writer_put(json, "keyLook", 2 * STYLE_KEY);
}

static void write_strokes(struct writer *json) {
    enum { LINES_FIRST = 0x2500, LINES_END = 0x25a0 }; /* Unicode's box drawing and blocks */
    writer_begin(json, "strokes", '{');
    for (uint32_t rune = LINES_FIRST; rune < LINES_END; rune++) {
        const struct picture_stroke *stroke = picture_stroke(rune);
        struct text name = text_local(CELL_BYTES + 1);
        if (stroke == NULL) continue;
        cell_add_text(&(struct cell){ .rune = rune }, &name);
        writer_begin(json, name.at, '[');
        writer_put(json, NULL, stroke->width);
        writer_put(json, NULL, stroke->path);
        writer_end(json);
    }
    writer_end(json);
}

void frame_write(struct dashboard *d, bool keyed, bool themed, FILE *out) {
    const struct cells *cells = &d->cells;
    const struct page *page = page_on_top(d);
    struct writer json = { .out = out, .json = true };
    struct layout layout;
    layout_of(d, &layout);
    writer_begin(&json, NULL, '{');
    writer_begin(&json, "lines", '[');
    for (int row = 0; row < cells->rows; row++) {
        writer_begin(&json, NULL, '[');
        for (int col = 0; col < cells->cols;) col = write_piece(&json, cells, row, col);
        writer_end(&json);
    }
    writer_end(&json);
    if (themed) {
        write_looks(&json, d->theme, d->depth);
        write_strokes(&json);
    }
    writer_put(&json, "timeline", layout.timeline.rows > 0 ? layout.timeline.row : -1);
    writer_bool(&json, "typing", page->kind == PAGE_INPUT, NULL);
    writer_put(&json, "wrong", page == &prompt_page ? prompt_error() : "");
    writer_bool(&json, "scrolls", key_find(d, CODE_WHEEL_UP) != NULL, NULL);
    writer_put(&json, "projector", d->projector);
    buttons_write(d, &json);
    spoken_write(d, keyed, &json);
    writer_end(&json);
}
