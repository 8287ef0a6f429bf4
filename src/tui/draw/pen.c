/* Fills a rectangle with pieces of text. */
#include "tui/draw/pen.h"

#include "core/base/text.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"

void pen_write(struct pen *self, enum style style, const char *piece, int gap) {
    if (self->col + text_columns(piece) > self->rect.cols)
        pen_break(self);
    if (self->cells != NULL)
        draw_text_cut(self->cells, self->rect, self->row, self->col, self->rect.cols, style, piece);
    self->col += text_columns(piece) + gap;
}
