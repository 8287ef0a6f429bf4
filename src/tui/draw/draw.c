/* Draws borders, bars, and wrapped or truncated text. */
#include "tui/draw/draw.h"

#include <string.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"

void draw_erase(struct cells *cells, struct rect rect) {
    for (int row = 0; row < rect.rows; row++) {
        for (int col = 0; col < rect.cols; col++)
            cells_put(cells, rect, row, col, ' ', STYLE_PLAIN);
    }
}

struct rect draw_border(struct cells *cells, struct rect rect, enum border_shape shape,
                        enum style style, const char *title, const char *right_title) {
    enum { HORIZONTAL, VERTICAL, TOP_LEFT, TOP_RIGHT, BOTTOM_LEFT, BOTTOM_RIGHT };
    const uint32_t *const runes = shape == BORDER_HEAVY_BOX ? U"━┃┏┓┗┛" : U"─│╭╮╰╯";
    const bool boxed = shape != BORDER_TOP_LINE;
    const int bottom = rect.rows - 1, last = rect.cols - 1;
    for (int col = 0; col <= last; col++) {
        cells_put(cells, rect, 0, col, runes[HORIZONTAL], style);
        if (boxed)
            cells_put(cells, rect, bottom, col, runes[HORIZONTAL], style);
    }

    if (boxed) {
        for (int row = 1; row < bottom; row++) {
            cells_put(cells, rect, row, 0, runes[VERTICAL], style);
            cells_put(cells, rect, row, last, runes[VERTICAL], style);
        }

        cells_put(cells, rect, bottom, 0, runes[BOTTOM_LEFT], style);
        cells_put(cells, rect, bottom, last, runes[BOTTOM_RIGHT], style);
        cells_put(cells, rect, 0, 0, runes[TOP_LEFT], style);
        cells_put(cells, rect, 0, last, runes[TOP_RIGHT], style);
    }

    const int used = 2 + cells_put_text(cells, rect, 0, 2, STYLE_TITLE,
                                        *title != '\0' ? text_temp(" %s ", title) : "");
    /* right_title needs a space on each side and two more columns of the line. */
    if (*right_title != '\0' && used + text_columns(right_title) + 4 <= rect.cols)
        draw_text_right(cells, rect, 0, last - 1, STYLE_DIM, text_temp(" %s ", right_title));
    if (!boxed)
        return (struct rect){ rect.row + 1, rect.col, rect.rows - 1, rect.cols };

    return (struct rect){ rect.row + 1, rect.col + 1, rect.rows - 2, rect.cols - 2 };
}

struct rect draw_sheet(struct cells *cells, struct rect rect, const char *title,
                       const char *right_title) {
    draw_erase(cells, (struct rect){ rect.row, 0, rect.rows, cells->cols });
    return draw_border(cells, rect, BORDER_BOX, STYLE_KEY, title, right_title);
}

void draw_bar(struct cells *cells, struct rect clip, int row, int col, int cols, enum style style,
              int64_t part, int64_t whole) {
    int64_t halves = 0;
    if (whole > 0 && part > 0) {
        const int64_t unit = whole / 100000 + 1; /* scale down first, or the product overflows */
        halves = (part > whole ? whole : part) / unit * 2 * cols / (whole / unit);
        if (halves == 0)
            halves = 1; /* keep a small value visible */
    }

    for (int i = 0; i < cols; i++, halves -= 2) {
        if (halves <= 0)
            cells_put(cells, clip, row, col + i, U'╌', STYLE_BAR_EMPTY);
        else
            cells_put(cells, clip, row, col + i, halves == 1 ? U'╸' : U'━', style);
    }
}

struct rect draw_centred_rect(struct rect rect, int cols) {
    if (rect.cols <= cols)
        return rect;
    return (struct rect){ rect.row, rect.col + (rect.cols - cols) / 2, rect.rows, cols };
}

void draw_text_right(struct cells *cells, struct rect clip, int row, int end, enum style style,
                     const char *text) {
    cells_put_text(cells, clip, row, end - text_columns(text), style, text);
}

void draw_text_truncated(struct cells *cells, struct rect clip, int row, int col, int cols,
                         enum style style, const char *text) {
    const int space = clip.cols - col < cols ? clip.cols - col : cols;
    if (space <= 0)
        return;
    if (text[text_fitting_length(text, space)] != '\0') {
        /* Truncate at a word boundary, unless that fills two thirds of the space or less.  One
         * column is reserved for the ellipsis. */
        const char *cut = text + text_fitting_length(text, space - 1), *word = cut;
        while (word > text && word[-1] != ' ')
            word--;
        if (text_columns(text) - text_columns(word) > space * 2 / 3)
            cut = word;

        const int end = col + text_columns(text) - text_columns(cut);
        cells_put(cells, clip, row, end, U'…', style);
        /* The whole text is drawn below, but clipped before the ellipsis. */
        clip.cols = end;
    }

    cells_put_text(cells, clip, row, col, style, text);
}

int draw_find_line_break(const char *text, int cols, const char **rest) {
    size_t end = text_fitting_length(text, cols);
    if (text[end] != '\0') {
        size_t blank = end;
        while (blank > 0 && text[blank] != ' ')
            blank--;
        if (blank > 0)
            end = blank;

        /* A character that is wider than a whole line gets a line anyway. */
        if (end == 0)
            end = (size_t)clamp((int)text_char_length(text, SIZE_MAX), 1, 4);
    }

    *rest = text + end + strspn(text + end, " ");
    return (int)end;
}

int draw_wrapped_rows(const char *text, int cols) {
    int rows = 0;
    for (; *text != '\0'; rows++)
        draw_find_line_break(text, cols, &text);
    return rows > 0 ? rows : 1;
}

int draw_wrapped_text(struct cells *cells, struct rect rect, int row, enum style style,
                      const char *text) {
    const int cols = rect.cols > 2 ? rect.cols - 2 : 1;
    for (const char *rest; *text != '\0' && row < rect.rows; row++, text = rest) {
        char buffer[CELLS_ROW_BYTES];
        struct text line = text_init(buffer, sizeof buffer);
        text_append_n(&line, text, (size_t)draw_find_line_break(text, cols, &rest));
        /* Pass all remaining text for the last row, so that it ends with an ellipsis. */
        draw_text_truncated(cells, rect, row, 1, cols, style,
                            row + 1 < rect.rows ? line.data : text);
    }

    return row;
}

void pen_write(struct pen *self, enum style style, const char *piece, int gap) {
    if (self->col + text_columns(piece) > self->rect.cols)
        pen_new_line(self);
    if (self->cells != NULL)
        draw_text_truncated(self->cells, self->rect, self->row, self->col, self->rect.cols, style,
                            piece);
    self->col += text_columns(piece) + gap;
}
