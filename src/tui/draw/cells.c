/* Drawing primitives for the cell grid. */
#include "tui/draw/cells.h"

#include <string.h>

#include "core/base/redact.h"
#include "core/base/text.h"
#include "tui/draw/style.h"

bool cell_has_uncertain_width(const struct cell *cell) {
    /* The combining marks begin at U+0300.  U+2000 to U+27FF has punctuation, arrows, box
     * characters and shapes. */
    const bool latin = cell->rune >= ' ' && cell->rune < 0x300;
    /* Includes all the dashboard's glyphs. */
    const bool symbol = cell->rune >= 0x2000 && cell->rune < 0x2800;
    return cell->mark[0] != 0 || !(latin || symbol);
}

void cell_append_text(const struct cell *cell, struct text *out) {
    if (cell->rune == RUNE_RIGHT_HALF)
        return;
    text_append_codepoint(out, cell->rune);
    for (int i = 0; i < CELL_MARKS_MAX && cell->mark[i] != 0; i++)
        text_append_codepoint(out, cell->mark[i]);
}

/* ---- the grid ---- */

void cells_clear(struct cells *self, int rows, int cols) {
    self->rows = clamp(rows, 1, CELLS_ROWS_MAX);
    self->cols = clamp(cols, 1, CELLS_COLS_MAX);
    const size_t count = (size_t)self->cols;
    for (size_t col = 0; col < count; col++)
        self->cell[0][col] = (struct cell){ .rune = ' ' };

    for (int row = 0; row < self->rows; row++) {
        if (row > 0)
            memcpy(self->cell[row], self->cell[0], count * sizeof(struct cell));
        memset(self->click_at[row], 0, count * sizeof(struct click));
    }

    cells_end_clickable(self);
}

/* Returns true if a position relative to `clip` is inside both `clip` and the grid. */
static inline bool is_inside(const struct cells *self, struct rect clip, int row, int col) {
    if (row < 0 || col < 0 || row >= clip.rows || col >= clip.cols)
        return false;
    row += clip.row;
    col += clip.col;
    return row >= 0 && col >= 0 && row < self->rows && col < self->cols;
}

/* Stores a character and the current click target.  Returns the cell, or NULL if it is clipped. */
static inline struct cell *put(struct cells *self, struct rect clip, int row, int col,
                               uint32_t rune, enum style style) {
    if (!is_inside(self, clip, row, col))
        return NULL;

    row += clip.row;
    col += clip.col;
    struct cell *cell = &self->cell[row][col];

    /* Never leave half a wide character.  A right half is never in column 0, so cell[-1] exists. */
    if (cell->rune == RUNE_RIGHT_HALF)
        cell[-1] = (struct cell){ ' ', .style = cell[-1].style };
    if (col + 1 < self->cols && cell[1].rune == RUNE_RIGHT_HALF)
        cell[1].rune = ' ';

    *cell = (struct cell){ rune, .style = (uint8_t)style };
    self->click_at[row][col] = self->current_click;
    return cell;
}

void cells_put(struct cells *self, struct rect clip, int row, int col, uint32_t rune,
               enum style style) {
    /* Fast path: ASCII, box and symbol characters are always visible. */
    const bool common = (rune >= ' ' && rune <= '~') || (rune >= 0x2500 && rune < 0x2800);
    put(self, clip, row, col, common || !text_is_unprintable(rune) ? rune : '?', style);
}

/* Adds a combining mark to the character in `base`.  It is dropped if `base` is NULL, if it
 * needs more than 16 bits, or if the cell has no space left. */
static void add_mark(struct cell *base, uint32_t mark) {
    for (int i = 0; base != NULL && mark <= UINT16_MAX && i < CELL_MARKS_MAX; i++) {
        if (base->mark[i] != 0)
            continue;
        base->mark[i] = (uint16_t)mark;
        return;
    }
}

int cells_put_text(struct cells *self, struct rect clip, int row, int col, enum style style,
                   const char *text) {
    const int first = col;
    struct cell *base = NULL;
    struct redaction secrets = redaction_begin(text, strlen(text));
    struct byte_range secret;
    bool has_secret = redaction_next(&secrets, &secret);
    while (*text != '\0') {
        if (has_secret && text >= secret.begin) {
            for (; text < secret.end; text++)
                base = put(self, clip, row, col++, '*', style);
            has_secret = redaction_next(&secrets, &secret);
            continue;
        }

        if (*text >= ' ' && *text <= '~') { /* common case */
            base = put(self, clip, row, col++, (uint32_t)*text++, style);
            continue;
        }

        /* `base` is the cell that a following combining mark (of width 0) belongs to. */
        struct text visible = text_local(ESCAPED_CHAR_BYTES);
        text += text_append_escaped_char(&visible, text);
        if (visible.data[0] == '\\') { /* shown as an escape sequence */
            for (const char *at = visible.data; *at != '\0'; at++)
                base = put(self, clip, row, col++, (uint32_t)*at, style);
            continue;
        }

        const uint32_t rune = text_decode_char(visible.data, visible.length);
        const int width = text_columns(visible.data);
        if (width == 0) {
            add_mark(base, rune);
        } else if (width == 1) {
            base = put(self, clip, row, col, rune, style);
        } else {
            /* Draw the right cell first to see whether it is clipped.  Mark it as a right half
             * last, or put() would treat it as part of an older character. */
            struct cell *right = put(self, clip, row, col + 1, ' ', style);
            base = put(self, clip, row, col, right != NULL ? rune : ' ', style);
            if (right == NULL)
                base = NULL;
            else if (base != NULL)
                right->rune = RUNE_RIGHT_HALF;
        }

        col += width;
    }

    return col - first;
}

void cells_set_reverse(struct cells *self, struct rect clip, int row, int col, int cols,
                       bool reverse) {
    for (int at = col; at < col + cols; at++) {
        if (is_inside(self, clip, row, at))
            self->cell[clip.row + row][clip.col + at].reverse = reverse;
    }
}

uint32_t cells_get_rune(const struct cells *self, struct rect clip, int row, int col) {
    return is_inside(self, clip, row, col) ? self->cell[clip.row + row][clip.col + col].rune : 0;
}

int cells_row_text(const struct cells *self, int row, char *out, int bytes) {
    struct text text = text_init(out, (size_t)bytes);
    for (int col = 0; row >= 0 && row < self->rows && col < self->cols; col++)
        cell_append_text(&self->cell[row][col], &text);
    while (text.length > 0 && out[text.length - 1] == ' ')
        out[--text.length] = '\0';
    return (int)text.length;
}

void cells_set_rect_click(struct cells *self, struct rect rect, enum click_target target,
                          uint32_t number) {
    for (int row = 0; row < rect.rows; row++) {
        for (int col = 0; col < rect.cols; col++) {
            if (is_inside(self, rect, row, col))
                self->click_at[rect.row + row][rect.col + col] = (struct click){ target, number };
        }
    }
}

struct click cells_get_click(const struct cells *self, int row, int col) {
    const bool inside = row >= 0 && col >= 0 && row < self->rows && col < self->cols;
    return inside ? self->click_at[row][col] : (struct click){ CLICK_NOTHING, 0 };
}
