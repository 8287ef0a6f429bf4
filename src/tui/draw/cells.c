/* The grid of cells, and the frames, bars and texts that pages draw on it. */
#include <string.h>

#include "base/text.h"
#include "tui/draw/draw.h"

bool cell_is_foreign(const struct cell *cell) {
    const bool latin = cell->rune >= ' ' && cell->rune < 0x300;
    const bool symbol = cell->rune >= 0x2000 && cell->rune < 0x2800; /* all our glyphs */
    return cell->mark[0] != 0 || !(latin || symbol);
}

void cell_add_text(const struct cell *cell, struct text *out) {
    if (cell->rune == RUNE_RIGHT_HALF) return;
    text_add_code(out, cell->rune);
    for (int i = 0; i < CELL_MARKS_MAX && cell->mark[i] != 0; i++)
        text_add_code(out, cell->mark[i]);
}

/* ---- the grid ---- */

void cells_clear(struct cells *self, int rows, int cols) {
    self->rows = clamp(rows, 1, CELLS_ROWS_MAX);
    self->cols = clamp(cols, 1, CELLS_COLS_MAX);
    const size_t count = (size_t)self->cols;
    for (size_t col = 0; col < count; col++) self->cell[0][col] = (struct cell){ .rune = ' ' };
    for (int row = 0; row < self->rows; row++) {
        if (row > 0) memcpy(self->cell[row], self->cell[0], count * sizeof(struct cell));
        memset(self->under[row], 0, count * sizeof(struct click));
    }
    cells_end(self);
}

static inline bool is_inside(const struct cells *self, struct rect clip, int row, int col) {
    if (row < 0 || col < 0 || row >= clip.rows || col >= clip.cols) return false;
    row += clip.row;
    col += clip.col;
    return row >= 0 && col >= 0 && row < self->rows && col < self->cols;
}

/* Returns the cell, or NULL if it is clipped. */
static inline struct cell *put(struct cells *self, struct rect clip, int row, int col,
                               uint32_t rune, enum style style) {
    if (!is_inside(self, clip, row, col)) return NULL;
    row += clip.row;
    col += clip.col;
    struct cell *cell = &self->cell[row][col];
    /* Never leave half a wide character. */
    if (cell->rune == RUNE_RIGHT_HALF) cell[-1] = (struct cell){ ' ', .style = cell[-1].style };
    if (col + 1 < self->cols && cell[1].rune == RUNE_RIGHT_HALF) cell[1].rune = ' ';
    *cell = (struct cell){ rune, .style = (uint8_t)style };
    self->under[row][col] = self->click;
    return cell;
}

void cells_put(struct cells *self, struct rect clip, int row, int col, uint32_t rune,
               enum style style) {
    const bool common = (rune >= ' ' && rune <= '~') || (rune >= 0x2500 && rune < 0x2800);
    put(self, clip, row, col, common || !text_is_hidden(rune) ? rune : '?', style);
}

/* A mark without a base character is dropped, and so is one that a cell has no room for. */
static void add_mark(struct cell *base, uint32_t mark) {
    for (int i = 0; base != NULL && mark <= UINT16_MAX && i < CELL_MARKS_MAX; i++) {
        if (base->mark[i] != 0) continue;
        base->mark[i] = (uint16_t)mark;
        return;
    }
}

int cells_text(struct cells *self, struct rect clip, int row, int col, enum style style,
               const char *text) {
    const int first = col;
    struct cell *base = NULL;
    while (*text != '\0') {
        if (*text >= ' ' && *text <= '~') { /* nearly always */
            base = put(self, clip, row, col++, (uint32_t)*text++, style);
            continue;
        }
        struct text visible = text_local(VISIBLE_BYTES);
        text += text_add_visible(&visible, text);
        if (visible.at[0] == '\\') { /* an escape stands for it */
            for (const char *at = visible.at; *at != '\0'; at++)
                base = put(self, clip, row, col++, (uint32_t)*at, style);
            continue;
        }
        const uint32_t rune = text_code(visible.at, visible.length);
        const int width = text_columns(visible.at);
        if (width == 0) {
            add_mark(base, rune);
        } else if (width == 1) {
            base = put(self, clip, row, col, rune, style);
        } else {
            struct cell *right = put(self, clip, row, col + 1, ' ', style);
            base = put(self, clip, row, col, right != NULL ? rune : ' ', style);
            if (right == NULL) base = NULL;
            else if (base != NULL) right->rune = RUNE_RIGHT_HALF;
        }
        col += width;
    }
    return col - first;
}

void cells_mark(struct cells *self, struct rect clip, int row, int col, int cols, bool reverse) {
    for (int at = col; at < col + cols; at++) {
        if (is_inside(self, clip, row, at))
            self->cell[clip.row + row][clip.col + at].reverse = reverse;
    }
}

uint32_t cells_at(const struct cells *self, struct rect clip, int row, int col) {
    return is_inside(self, clip, row, col) ? self->cell[clip.row + row][clip.col + col].rune : 0;
}

int cells_row_text(const struct cells *self, int row, char *out, int bytes) {
    struct text text = text_in(out, (size_t)bytes);
    for (int col = 0; row >= 0 && row < self->rows && col < self->cols; col++)
        cell_add_text(&self->cell[row][col], &text);
    while (text.length > 0 && out[text.length - 1] == ' ') out[--text.length] = '\0';
    return (int)text.length;
}

void cells_rect_click(struct cells *self, struct rect rect, enum click_on what, uint32_t number) {
    for (int row = 0; row < rect.rows; row++) {
        for (int col = 0; col < rect.cols; col++) {
            if (is_inside(self, rect, row, col))
                self->under[rect.row + row][rect.col + col] = (struct click){ what, number };
        }
    }
}

struct click cells_click(const struct cells *self, int row, int col) {
    const bool inside = row >= 0 && col >= 0 && row < self->rows && col < self->cols;
    return inside ? self->under[row][col] : (struct click){ CLICK_NOTHING, 0 };
}

/* ---- frames and bars ---- */

void draw_erase(struct cells *cells, struct rect rect) {
    for (int row = 0; row < rect.rows; row++) {
        for (int col = 0; col < rect.cols; col++) put(cells, rect, row, col, ' ', STYLE_PLAIN);
    }
}

struct rect draw_frame(struct cells *cells, struct rect rect, bool boxed, enum style style,
                       const char *title, const char *right) {
    const int bottom = rect.rows - 1, last = rect.cols - 1;
    for (int col = 0; col <= last; col++) {
        put(cells, rect, 0, col, U'─', style);
        if (boxed) put(cells, rect, bottom, col, U'─', style);
    }
    if (boxed) {
        for (int row = 1; row < bottom; row++) {
            put(cells, rect, row, 0, U'│', style);
            put(cells, rect, row, last, U'│', style);
        }
        put(cells, rect, bottom, 0, U'╰', style);
        put(cells, rect, bottom, last, U'╯', style);
        put(cells, rect, 0, 0, U'╭', style);
        put(cells, rect, 0, last, U'╮', style);
    }
    const int used = 2 + cells_text(cells, rect, 0, 2, STYLE_TITLE,
                                    *title != '\0' ? text_temp(" %s ", title) : "");
    if (*right != '\0' && used + text_columns(right) + 4 <= rect.cols)
        draw_text_right(cells, rect, 0, last - 1, STYLE_DIM, text_temp(" %s ", right));
    if (!boxed) return (struct rect){ rect.row + 1, rect.col, rect.rows - 1, rect.cols };
    return (struct rect){ rect.row + 1, rect.col + 1, rect.rows - 2, rect.cols - 2 };
}

struct rect draw_sheet(struct cells *cells, struct rect rect, const char *title,
                       const char *right) {
    draw_erase(cells, (struct rect){ rect.row, 0, rect.rows, cells->cols });
    return draw_frame(cells, rect, true, STYLE_KEY, title, right);
}

void draw_bar(struct cells *cells, struct rect clip, int row, int col, int cols, enum style style,
              int64_t part, int64_t whole) {
    int64_t halves = 0;
    if (whole > 0 && part > 0) {
        const int64_t unit = whole / 100000 + 1; /* scale down first, or the product overflows */
        halves = (part > whole ? whole : part) / unit * 2 * cols / (whole / unit);
        if (halves == 0) halves = 1; /* a little must not look like nothing */
    }
    for (int i = 0; i < cols; i++, halves -= 2) {
        if (halves <= 0) put(cells, clip, row, col + i, U'╌', STYLE_BAR_EMPTY);
        else put(cells, clip, row, col + i, halves == 1 ? U'╸' : U'━', style);
    }
}

struct rect draw_narrowed(struct rect rect, int cols) {
    if (rect.cols <= cols) return rect;
    return (struct rect){ rect.row, rect.col + (rect.cols - cols) / 2, rect.rows, cols };
}

/* ---- texts that fit ---- */

void draw_text_right(struct cells *cells, struct rect clip, int row, int end, enum style style,
                     const char *text) {
    cells_text(cells, clip, row, end - text_columns(text), style, text);
}

void draw_text_cut(struct cells *cells, struct rect clip, int row, int col, int cols,
                   enum style style, const char *text) {
    const int room = clip.cols - col < cols ? clip.cols - col : cols;
    if (room <= 0) return;
    if (text[text_fit(text, room)] != '\0') {
        /* It is cut after a word, unless too little would be left. */
        const char *cut = text + text_fit(text, room - 1), *word = cut;
        while (word > text && word[-1] != ' ') word--;
        if (text_columns(text) - text_columns(word) > room * 2 / 3) cut = word;
        const int end = col + text_columns(text) - text_columns(cut);
        put(cells, clip, row, end, U'…', style);
        clip.cols = end;
    }
    cells_text(cells, clip, row, col, style, text);
}

int draw_wrap(const char *text, int cols, const char **rest) {
    size_t end = text_fit(text, cols);
    if (text[end] != '\0') {
        size_t blank = end;
        while (blank > 0 && text[blank] != ' ') blank--;
        if (blank > 0) end = blank;
        /* A character that is wider than a whole line gets a line anyway. */
        if (end == 0) end = (size_t)clamp((int)text_character(text, SIZE_MAX), 1, 4);
    }
    *rest = text + end + strspn(text + end, " ");
    return (int)end;
}

int draw_wrapped_rows(const char *text, int cols) {
    int rows = 0;
    for (; *text != '\0'; rows++) draw_wrap(text, cols, &text);
    return rows > 0 ? rows : 1;
}

int draw_lines(struct cells *cells, struct rect rect, int row, enum style style, const char *text) {
    const int cols = rect.cols > 2 ? rect.cols - 2 : 1;
    for (const char *rest; *text != '\0' && row < rect.rows; row++, text = rest) {
        char buffer[CELLS_ROW_BYTES];
        struct text line = text_in(buffer, sizeof buffer);
        text_add_n(&line, text, (size_t)draw_wrap(text, cols, &rest));
        draw_text_cut(cells, rect, row, 1, cols, style, row + 1 < rect.rows ? line.at : text);
    }
    return row;
}

void pen_write(struct pen *self, enum style style, const char *piece, int gap) {
    if (self->col + text_columns(piece) > self->rect.cols) pen_break(self);
    if (self->cells != NULL)
        draw_text_cut(self->cells, self->rect, self->row, self->col, self->rect.cols, style, piece);
    self->col += text_columns(piece) + gap;
}
