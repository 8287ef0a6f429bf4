#include "web/frame.h"

#include "app/json.h"

/* Cells of one look, from *col on. */
static void write_piece(struct json *json, const struct cell *row, int cols, int *col) {
    char text[CELLS_COLS_MAX * CELLS_RUNE_BYTES + 1];
    const struct cell *first = &row[*col];
    int length = 0;
    for (; *col < cols && cells_same_look(first, &row[*col]); ++*col)
        length += cells_encode(row[*col].rune, &text[length]);
    text[length] = '\0';
    json_begin(json, NULL, '[');
    json_put(json, NULL, text);
    json_put(json, NULL, first->style);
    json_put(json, NULL, first->reverse);
    json_end(json, ']');
}

static void write_looks(struct json *json, enum theme theme, enum depth depth) {
    json_begin(json, "looks", '[');
    for (enum style style = 0; style < STYLE_COUNT; style++) {
        const struct theme_look look = theme_look(theme, depth, style);
        json_begin(json, NULL, '[');
        json_put(json, NULL, look.fg == THEME_DEFAULT ? theme_ink(theme) : theme_rgb(look.fg));
        json_put(json, NULL, look.bg == THEME_DEFAULT ? theme_paper(theme) : theme_rgb(look.bg));
        json_put(json, NULL, look.attributes);
        json_end(json, ']');
    }
    json_end(json, ']');
}

void frame_write(const struct dashboard *d, FILE *out) {
    const struct cells *cells = &d->cells;
    struct json json = { .out = out };
    json_begin(&json, NULL, '{');
    json_put(&json, "rows", cells->rows);
    json_put(&json, "cols", cells->cols);
    json_begin(&json, "lines", '[');
    for (int row = 0; row < cells->rows; row++) {
        json_begin(&json, NULL, '[');
        for (int col = 0; col < cells->cols;)
            write_piece(&json, cells->cell[row], cells->cols, &col);
        json_end(&json, ']');
    }
    json_end(&json, ']');
    write_looks(&json, d->theme, d->depth);
    json_end(&json, '}');
}
