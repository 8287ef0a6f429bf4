/* What goes where when room is short: the rows around a page, and the items within a row. */
#include "tui/draw/draw.h"

#include <string.h>

/* As the screen gets lower, first the timeline is left out, then the title. */
void layout_compute(int rows, int cols, uint8_t nodes, int reader_rows, struct layout *out) {
    *out = (struct layout){ .rows_needed = nodes + 3, .cols_needed = LAYOUT_COLS_MIN };
    out->too_small = rows < out->rows_needed || cols < out->cols_needed;
    if (out->too_small) return;
    int top = 0, bottom = rows - 2;
    if (rows >= nodes + 5) out->title = (struct rect){ top++, 0, 1, cols };
    out->status = (struct rect){ top++, 0, 1, cols };
    out->message = (struct rect){ rows - 2, 0, 1, cols };
    out->footer = (struct rect){ rows - 1, 0, 1, cols };
    if (rows >= nodes + 11) out->timeline = (struct rect){ --bottom, 0, 1, cols };
    const int room = bottom - top - nodes;
    const int reader = reader_rows < room ? reader_rows : room;
    out->reader = (struct rect){ bottom - reader, 0, reader, cols };
    out->body = (struct rect){ top, 0, bottom - reader - top, cols };
    out->boxed = cols >= LAYOUT_BOXED_COLS && rows >= 30;
}

/* ---- strips ---- */

void strip_begin(struct strip *self, int weight, enum style style, struct text *words) {
    REQUIRE(self->count < STRIP_ITEMS_MAX);
    struct strip_item *item = &self->item[self->count++];
    *item = (struct strip_item){ .weight = weight, .style = style };
    *words = text_in(item->text, sizeof item->text);
}

void strip_say(struct strip *self, int weight, enum style style, const char *text) {
    struct text words;
    strip_begin(self, weight, style, &words);
    text_add(&words, text);
}

void strip_right(struct strip *self) {
    self->item[self->count - 1].right = true;
}

void strip_key(struct strip *self, const char *label, uint32_t row) {
    self->item[self->count - 1].label = label;
    self->item[self->count - 1].click = (struct click){ CLICK_KEY, row };
}

void strip_fit(struct strip *self, int cols) {
    struct strip_item *const end = self->item + self->count;
    const int gap = text_columns(self->separator);
    int width = 2 - gap; /* a blank at each end, no separator before the first item */
    for (struct strip_item *item = self->item; item < end; item++) {
        item->cols = text_columns(item->text);
        if (item->cols == 0) continue;
        if (item->label != NULL) item->cols += text_columns(item->label) + 1;
        width += gap + item->cols;
    }
    while (width > cols) {
        struct strip_item *lightest = NULL;
        for (struct strip_item *item = self->item; item < end; item++) {
            if (item->cols > 0 && (lightest == NULL || item->weight <= lightest->weight))
                lightest = item;
        }
        if (lightest == NULL) break;
        width -= gap + lightest->cols;
        lightest->cols = 0;
    }
    int left = 1, right = cols - 1 + gap;
    for (struct strip_item *item = self->item; item < end; item++) {
        if (item->cols > 0 && item->right) right -= item->cols + gap;
    }
    for (struct strip_item *item = self->item; item < end; item++) {
        if (item->cols == 0) continue;
        int *next = item->right ? &right : &left;
        item->col = *next;
        *next += item->cols + gap;
    }
}

void strip_draw(const struct strip *self, struct cells *cells, struct rect rect) {
    /* A blank separator is not drawn: it would erase the background of a bar. */
    const bool separates = self->separator[strspn(self->separator, " ")] != '\0';
    for (const struct strip_item *item = self->item; item < self->item + self->count; item++) {
        int col = item->col;
        if (item->cols == 0) continue;
        if (separates && !item->right && col > 1)
            draw_text_right(cells, rect, 0, col, STYLE_FRAME, self->separator);
        cells->click = item->click;
        if (item->label != NULL) {
            for (const char *at = item->label; *at != '\0'; at++) {
                if (*at == ' ') cells->click.number += STRIP_NEXT_KEY;
                cells_put(cells, rect, 0, col++, (unsigned char)*at, STYLE_KEY);
            }
            cells->click = item->click;
            col++;
        }
        cells_text(cells, rect, 0, col, item->style, item->text);
        cells_end(cells);
    }
}
