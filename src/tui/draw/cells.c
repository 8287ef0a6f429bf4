#include "tui/draw/cells.h"

#include <string.h>

#include "base.h"

static int clamp(int value, int low, int high) {
    return value < low ? low : value > high ? high : value;
}

void cells_clear(struct cells *self, int rows, int cols) {
    self->rows = clamp(rows, 1, CELLS_ROWS_MAX);
    self->cols = clamp(cols, 1, CELLS_COLS_MAX);
    for (int col = 0; col < self->cols; col++) {
        self->cell[0][col] = (struct cell){ .rune = ' ', .style = STYLE_PLAIN };
    }
    for (int row = 0; row < self->rows; row++) {
        if (row > 0) {
            memcpy(self->cell[row], self->cell[0], (size_t)self->cols * sizeof self->cell[0][0]);
        }
        memset(self->under[row], 0, (size_t)self->cols * sizeof self->under[0][0]);
    }
    cells_end(self);
}

/* One column wide is all a cell can hold: what is hidden, combining characters and those of
 * double width (a note may contain any) become a question mark. */
static uint32_t one_column(uint32_t rune) {
    static const uint32_t refused[][2] = {
        { 0x0300, 0x036f }, { 0x0483, 0x0489 }, { 0x0591, 0x08ff },     { 0x0900, 0x109f },
        { 0x1100, 0x11ff }, { 0x1ab0, 0x1aff }, { 0x1dc0, 0x1dff },     { 0x20d0, 0x20ff },
        { 0x231a, 0x231b }, { 0x2329, 0x232a }, { 0x23e9, 0x23f3 },     { 0x25fd, 0x25fe },
        { 0x2614, 0x2615 }, { 0x2648, 0x2653 }, { 0x26a1, 0x26a1 },     { 0x2705, 0x2705 },
        { 0x274c, 0x274e }, { 0x2753, 0x2757 }, { 0x2e80, 0xa4cf },     { 0xa960, 0xa97f },
        { 0xac00, 0xfaff }, { 0xfe00, 0xfe6f }, { 0xff00, 0xffffffff },
    };
    if (rune >= 0x20 && rune < 0x7f) return rune; /* nearly all are */
    if (rune >= 0x2500 && rune < 0x25fd) return rune;
    if (text_is_hidden(rune)) return '?';
    for (unsigned i = 0; i < sizeof refused / sizeof refused[0]; i++) {
        if (rune >= refused[i][0] && rune <= refused[i][1]) return '?';
    }
    return rune;
}

void cells_put(struct cells *self, struct rect clip, int row, int col, uint32_t rune,
               enum style style) {
    if (row < 0 || col < 0 || row >= clip.rows || col >= clip.cols) return;
    const int r = clip.row + row, c = clip.col + col;
    if (r < 0 || c < 0 || r >= self->rows || c >= self->cols) return;
    self->cell[r][c] = (struct cell){ .rune = one_column(rune), .style = (uint8_t)style };
    self->under[r][c] = self->click;
}

struct click cells_click(const struct cells *self, int row, int col) {
    const bool inside = row >= 0 && col >= 0 && row < self->rows && col < self->cols;
    return inside ? self->under[row][col] : (struct click){ CLICK_NOTHING, 0 };
}

void cells_rect_click(struct cells *self, struct rect rect, enum click_on what, uint32_t number) {
    for (int row = rect.row; row < rect.row + rect.rows && row < self->rows; row++) {
        for (int col = rect.col; col < rect.col + rect.cols && col < self->cols; col++) {
            if (row >= 0 && col >= 0) self->under[row][col] = (struct click){ what, number };
        }
    }
}

/* A byte that begins no character counts as one '?'. */
int cells_text(struct cells *self, struct rect clip, int row, int col, enum style style,
               const char *utf8) {
    int width = 0;
    for (size_t bytes; *utf8 != '\0'; utf8 += bytes > 0 ? bytes : 1, width++) {
        bytes = text_character(utf8, SIZE_MAX);
        cells_put(self, clip, row, col + width, bytes > 0 ? text_code(utf8, bytes) : '?', style);
    }
    return width;
}

int cells_width(const char *utf8) {
    return cells_text(NULL, (struct rect){ 0 }, 0, 0, STYLE_PLAIN, utf8);
}

uint32_t cells_at(const struct cells *self, struct rect clip, int row, int col) {
    if (row < 0 || col < 0 || row >= clip.rows || col >= clip.cols) return 0;
    const int r = clip.row + row, c = clip.col + col;
    if (r < 0 || c < 0 || r >= self->rows || c >= self->cols) return 0;
    return self->cell[r][c].rune;
}

void cells_mark(struct cells *self, struct rect clip, int row, int col, int cols, bool reverse) {
    for (int i = 0; i < cols; i++) {
        const int r = clip.row + row, c = clip.col + col + i;
        if (row < 0 || row >= clip.rows || col + i < 0 || col + i >= clip.cols) continue;
        if (r < 0 || c < 0 || r >= self->rows || c >= self->cols) continue;
        self->cell[r][c].reverse = reverse;
    }
}

int cells_encode(uint32_t rune, char out[CELLS_RUNE_BYTES]) {
    if (rune < 0x80) {
        out[0] = (char)rune;
        return 1;
    }
    if (rune < 0x800) {
        out[0] = (char)(0xc0u | rune >> 6);
        out[1] = (char)(0x80u | (rune & 0x3fu));
        return 2;
    }
    out[0] = (char)(0xe0u | rune >> 12);
    out[1] = (char)(0x80u | (rune >> 6 & 0x3fu));
    out[2] = (char)(0x80u | (rune & 0x3fu));
    return 3;
}

int cells_row_text(const struct cells *self, int row, char *out, int bytes) {
    int length = 0, cols = 0;
    if (row >= 0 && row < self->rows) cols = self->cols;
    while (cols > 0 && self->cell[row][cols - 1].rune == ' ') cols--;
    for (int col = 0; col < cols && length + 4 <= bytes; col++) {
        length += cells_encode(self->cell[row][col].rune, out + length);
    }
    if (bytes > 0) out[length] = '\0';
    return length;
}
