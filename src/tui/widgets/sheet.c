/* Sheets of wrapped, scrolling text. */
#include "tui/widgets/sheet.h"

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/page.h"

void sheet_add(struct sheet *self, enum style label_style, const char *label, enum style style,
               const char *text) {
    const int col = self->margin + (label != NULL ? self->label_cols : 0);
    /* Three columns go to the border and to a margin on the right. */
    const int cols = self->outer.cols - col - 3 > 1 ? self->outer.cols - col - 3 : 1;
    if (self->cells != NULL && label != NULL)
        draw_text_truncated(self->cells, self->inner, self->row, self->margin, self->label_cols - 1,
                            label_style, label);

    do {
        const char *from = text;
        const size_t bytes = (size_t)draw_find_line_break(from, cols, &text);
        const int row = self->row++;
        if (self->cells == NULL || row < 0 || row >= self->inner.rows)
            continue;

        /* A column takes up to four bytes of UTF-8. */
        struct text line = text_local(4 * CELLS_COLS_MAX);
        text_append_n(&line, from, bytes);
        draw_text_truncated(self->cells, self->inner, row, col, cols, style, line.data);
        /* The offset of the match in bytes is used as a column, which is exact for ASCII. */
        const int at = self->highlight != NULL ? text_find(from, bytes, self->highlight) : -1;
        if (at >= 0)
            cells_set_reverse(self->cells, self->inner, row, col + at,
                              text_columns(self->highlight), true);
    } while (*text != '\0');
}

void sheet_draw(struct dashboard *d, const struct page *page, struct sheet *self) {
    struct sheet_state *state = page_sheet_state(d, page);
    page->fill(d, self);
    const int lines = self->row;
    if (self->shrinks_to_fit && self->outer.rows > lines + 2)
        self->outer.rows = lines + 2;

    const int rows = self->outer.rows - 2;
    const bool is_at_end =
        self->follows_end && (state->top_max == SHEET_NOT_DRAWN || state->top >= state->top_max);
    state->top_max = rows > 0 && lines > rows ? lines - rows : 0;
    if (is_at_end || state->top > state->top_max)
        state->top = state->top_max;
    if (self->note.data[0] == '\0' && state->top_max > 0)
        self->note = short_format("%d–%d of %d", state->top + 1, state->top + rows, lines);

    self->cells = d->cells;
    self->inner = draw_sheet(self->cells, self->outer, self->title, self->note.data);
    self->row = -state->top;
    page->fill(d, self);
}
