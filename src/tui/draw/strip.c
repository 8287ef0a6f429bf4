/* Lays out and draws a strip. */
#include "tui/draw/strip.h"

#include <stdarg.h>
#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"

struct text strip_begin_item(struct strip *self, int priority, enum style style) {
    REQUIRE(self->count < STRIP_ITEMS_MAX);
    struct strip_item *item = &self->item[self->count++];
    *item = (struct strip_item){ .priority = priority,
                                 .style = style,
                                 .is_right_aligned = self->is_right_aligned };
    return text_init(item->text, sizeof item->text);
}

void strip_add(struct strip *self, int priority, enum style style, const char *format, ...) {
    struct text text = strip_begin_item(self, priority, style);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
}

void strip_draw(struct strip *self, struct cells *cells, struct rect rect) {
    struct strip_item *const end = self->item + self->count;
    const int gap = text_columns(self->separator);
    int width = 2 - gap; /* a blank at each end, no separator before the first item */
    for (struct strip_item *item = self->item; item < end; item++) {
        item->cols = text_columns(item->text);
        if (item->cols > 0)
            width += gap + item->cols;
    }

    while (width > rect.cols) {
        struct strip_item *lowest = NULL;
        for (struct strip_item *item = self->item; item < end; item++) {
            if (item->cols > 0 && (lowest == NULL || item->priority <= lowest->priority))
                lowest = item;
        }

        if (lowest == NULL)
            break;

        width -= gap + lowest->cols;
        lowest->cols = 0;
    }

    /* A blank separator is not drawn: it would erase the background of a bar. */
    const bool separates = self->separator[strspn(self->separator, " ")] != '\0';
    int col = 1;

    for (struct strip_item *item = self->item; item < end; item++) {
        if (item->cols == 0)
            continue;
        /* The separator ends just before `col`.  The first item, in column 1, has none. */
        if (separates && !item->is_right_aligned && col > 1)
            draw_text_right(cells, rect, 0, col, STYLE_FRAME, self->separator);
        /* Right-aligned items shift by the unused columns. */
        item->col = item->is_right_aligned ? col + rect.cols - width : col;
        col += cells_put_text(cells, rect, 0, item->col, item->style, item->text) + gap;
    }
}

void strip_draw_bar(struct strip *self, struct cells *cells, struct rect rect, enum style style) {
    for (int col = 0; col < rect.cols; col++)
        cells_put(cells, rect, 0, col, ' ', style);
    strip_draw(self, cells, rect);

    for (const struct strip_item *item = self->item; item < self->item + self->count; item++) {
        if (item->style != STYLE_WARN || item->cols == 0)
            continue;
        cells_put(cells, rect, 0, item->col - 1, ' ', STYLE_WARN);
        cells_put(cells, rect, 0, item->col + item->cols, ' ', STYLE_WARN);
        cells_set_reverse(cells, rect, 0, item->col - 1, item->cols + 2, true);
    }
}
