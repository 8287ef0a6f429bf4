/* The screen as a grid of cells, which pages draw into.  Nothing here touches a terminal.
 *
 * Positions are 0-based and relative to a clip rectangle.  All drawing is clipped to that rectangle
 * and to the grid, so negative positions are fine.  Texts are UTF-8 and measured in columns, as by
 * text_columns(). */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "tui/draw/style.h"
#include "tui/tui_options.h"

enum { CELLS_ROWS_MAX = SCREEN_ROWS_MAX, CELLS_COLS_MAX = SCREEN_COLS_MAX };
enum { CELL_MARKS_MAX = 3, CELL_BYTES = 4 + 3 * CELL_MARKS_MAX /* UTF-8 text of a cell */ };
enum { CELLS_ROW_BYTES = CELLS_COLS_MAX * CELL_BYTES + 1 };

/* Marks the cell covered by the right half of a wide character. */
enum { RUNE_RIGHT_HALF = 1 };

struct cell {
    uint32_t rune;                 /* a printable Unicode character, or RUNE_RIGHT_HALF */
    uint16_t mark[CELL_MARKS_MAX]; /* combining marks, zero-padded */
    uint8_t style;                 /* enum style */
    bool reverse;
};

/* The kind of object under a click. */
enum click_target {
    CLICK_NOTHING,
    CLICK_NODE,
    CLICK_KEY,
    CLICK_ROW,   /* a menu row */
    CLICK_EVENT, /* an event in the history */
    CLICK_STEP,  /* a line of the incident summary */
    CLICK_TIME,  /* a column of the timeline */
};

struct click {
    enum click_target target;
    uint32_t number; /* node, key code, row, etc., depending on `target` */
};

/* The whole screen.  Too large for the stack. */
struct cells {
    int rows, cols;             /* at least 1 */
    struct click current_click; /* assigned to every cell that is drawn */
    struct cell cell[CELLS_ROWS_MAX][CELLS_COLS_MAX];
    struct click click_at[CELLS_ROWS_MAX][CELLS_COLS_MAX];
};

struct rect {
    int row, col, rows, cols;
};

static inline int clamp(int value, int low, int high) {
    if (value < low)
        return low;
    return value > high ? high : value;
}

/* Returns style and reverse video combined into one number below 2 * STYLE_COUNT. */
static inline int cell_style_key(const struct cell *cell) {
    return 2 * cell->style + cell->reverse;
}
/* Returns true if terminals and fonts may disagree about the cell's width: wide characters,
 * combining marks and non-Latin scripts. */
bool cell_has_uncertain_width(const struct cell *cell);
/* Appends the cell's character and combining marks.  Appends nothing for RUNE_RIGHT_HALF. */
void cell_append_text(const struct cell *cell, struct text *out);

/* Resizes the grid and fills it with unclickable blanks. */
void cells_clear(struct cells *self, int rows, int cols);
/* Draws a character that is one column wide.  An unprintable character becomes '?'. */
void cells_put(struct cells *self, struct rect clip, int row, int col, uint32_t rune,
               enum style style);
/* Draws a text and returns its unclipped width.  Control characters are shown as \uXXXX.  A wide
 * character that is half clipped or half overwritten becomes a blank. */
int cells_put_text(struct cells *self, struct rect clip, int row, int col, enum style style,
                   const char *text);
/* Switches reverse video on or off in `cols` cells. */
void cells_set_reverse(struct cells *self, struct rect clip, int row, int col, int cols,
                       bool reverse);
/* Returns the character at a position, or 0 if it is clipped. */
uint32_t cells_get_rune(const struct cells *self, struct rect clip, int row, int col);
/* Copies a row as text, without trailing blanks.  Returns its length in bytes. */
int cells_row_text(const struct cells *self, int row, char *out, int bytes);

/* Sets the click target of everything drawn until cells_end_clickable(). */
static inline void cells_begin_clickable(struct cells *self, enum click_target target,
                                         uint32_t number) {
    self->current_click = (struct click){ target, number };
}
static inline void cells_end_clickable(struct cells *self) {
    self->current_click = (struct click){ CLICK_NOTHING, 0 };
}
void cells_set_rect_click(struct cells *self, struct rect rect, enum click_target target,
                          uint32_t number);
/* Returns the click target at a position, or CLICK_NOTHING outside the grid. */
struct click cells_get_click(const struct cells *self, int row, int col);
