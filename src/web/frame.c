#include "web/frame.h"

#include "tui/draw/svg_lines.h"
#include "tui/pages/pages.h"

static bool is_clickable(const struct cells *cells, int row, int col) {
    return cells->under[row][col].on != CLICK_NOTHING;
}

/* What a font may lack stands alone, so that it cannot push its neighbours aside. */
static bool goes_on(const struct cells *cells, int row, int first, int col) {
    const struct cell *a = &cells->cell[row][first], *b = &cells->cell[row][col];
    if (!cells_same_look(a, b) || is_clickable(cells, row, first) != is_clickable(cells, row, col))
        return false;
    if (a->rune < 0x80) return b->rune < 0x80;
    return a->rune == b->rune && (col == first || svg_lines_has(a->rune));
}

/* Returns the column behind it. */
static int write_piece(struct writer *json, const struct cells *cells, int row, int first) {
    char text[CELLS_COLS_MAX * CELLS_RUNE_BYTES + 1];
    const struct cell *line = cells->cell[row];
    int length = 0, col = first;
    for (; col < cells->cols && goes_on(cells, row, first, col); col++)
        length += cells_encode(line[col].rune, &text[length]);
    text[length] = '\0';
    writer_begin(json, NULL, '[');
    writer_put(json, NULL, text);
    writer_put(json, NULL, 2 * line[first].style + line[first].reverse);
    writer_put(json, NULL, is_clickable(cells, row, first) ? 1 : 0);
    writer_end(json);
    return col;
}

static void write_looks(struct writer *json, enum theme theme, enum depth depth) {
    writer_begin(json, "looks", '[');
    for (int i = 0; i < 2 * STYLE_COUNT; i++) {
        const struct theme_look look = theme_look(theme, depth, (enum style)(i / 2));
        writer_begin(json, NULL, '[');
        writer_put(json, NULL, look.fg == THEME_DEFAULT ? theme_ink(theme) : theme_rgb(look.fg));
        writer_put(json, NULL, look.bg == THEME_DEFAULT ? theme_paper(theme) : theme_rgb(look.bg));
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
        char name[CELLS_RUNE_BYTES + 1] = "";
        int width;
        const char *path = svg_lines_path(rune, &width);
        if (path == NULL) continue;
        (void)cells_encode(rune, name);
        writer_begin(json, name, '[');
        writer_put(json, NULL, width);
        writer_put(json, NULL, path);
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
