/* A pen fills a rectangle with pieces of text that are never broken. */
#pragma once

#include "tui/draw/cells.h"
#include "tui/draw/style.h"

struct pen {
    struct cells *cells; /* NULL: only count rows */
    struct rect rect;
    int row, col;
};

/* Starts a new row if the piece does not fit into this one, and leaves `gap` columns behind it. */
void pen_write(struct pen *self, enum style style, const char *piece, int gap);
/* Starts a new row, unless this one is empty. */
static inline void pen_break(struct pen *self) {
    self->row += self->col > 0;
    self->col = 0;
}
