/* Drawing: a grid of cells, the parts that pages draw with, themes, and the grid as text, ANSI, SVG
 * or a recording.  Nothing here touches a terminal.
 *
 * Positions are 0-based and relative to a clip rectangle.  All drawing is clipped to that rectangle
 * and to the grid, so negative positions are fine.  Texts are UTF-8 and measured in columns, as by
 * text_columns(). */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/text.h"
#include "election/message.h"
#include "trace/event.h"
#include "trace/state.h"
#include "tui/themes.h"

/* ---- cells (cells.c) ---- */

enum { CELLS_ROWS_MAX = 110, CELLS_COLS_MAX = 320 };
enum { CELL_MARKS_MAX = 3, CELL_BYTES = 4 + 3 * CELL_MARKS_MAX /* of its text, as UTF-8 */ };
enum { CELLS_ROW_BYTES = CELLS_COLS_MAX * CELL_BYTES + 1 };

/* Styles name meanings, not colours.  Each has attributes (bold, dim, reverse, underline) for no
 * colours; attributes and a colour (on dark, on light) for 8 colours; attributes and a colour in
 * each of THEMES for 256.  Leaders are gold and followers green; the hues follow Okabe and Ito.
 * Contrast and colour-blind safety are measured in tests/unit/tui_draw.c. */
#define STYLES(X)                                                                                  \
    X(PLAIN, 0, 0, { NONE, NONE }, 0, { NONE, NONE, 231, NONE, NONE })                             \
    X(DIM, D, D, { NONE, NONE }, 0, { 245, 242, 250, 245, 242 })                                   \
    X(TITLE, B, B, { NONE, NONE }, B, { 252, 236, 231, 252, 236 })                                 \
    X(SELECTED, B, B, { NONE, NONE }, B, { 231, 16, 231, 231, 16 })                                \
    X(FOLLOWER, 0, 0, { 2, 2 }, 0, { 43, 29, 48, 78, 29 })                                         \
    X(STANDING, U, 0, { 5, 5 }, 0, { 175, 132, 218, 218, 163 })                                    \
    X(ELECTED, U, 0, { 6, 6 }, 0, { 75, 25, 75, 69, 19 })                                          \
    X(LEADER, B, B, { 3, 4 }, B, { 220, 130, 226, 228, 94 })                                       \
    X(DOWN, D, D, { NONE, NONE }, 0, { 243, 246, 250, 243, 246 })                                  \
    X(STALLED, U, U, { 7, 0 }, 0, { 180, 94, 223, 180, 94 })                                       \
    X(GOOD, 0, 0, { 2, 2 }, 0, { 43, 29, 48, 78, 29 })                                             \
    X(WARN, B, 0, { 3, 5 }, 0, { 215, 130, 208, 208, 52 })                                         \
    X(BAD, B | R, B, { 1, 1 }, B, { 203, 160, 208, 208, 52 })                                      \
    X(TOKEN_ELECTION, U, B, { 5, 5 }, B, { 175, 132, 218, 218, 163 })                              \
    X(TOKEN_LEADER, B, B, { 3, 4 }, B, { 220, 130, 226, 228, 94 })                                 \
    X(CUT, B, 0, { 1, 1 }, 0, { 209, 160, 208, 208, 52 })                                          \
    X(KEY, B, B, { 6, 4 }, B, { 75, 25, 75, 69, 19 })                                              \
    X(BAR, 0, 0, { 6, 6 }, 0, { 73, 67, 123, 73, 67 })                                             \
    X(BAR_EMPTY, D, D, { NONE, NONE }, 0, { 238, 251, 242, 238, 251 })                             \
    X(FRAME, D, D, { NONE, NONE }, 0, { 239, 249, 246, 239, 249 })                                 \
    X(ERROR, B, B, { 1, 1 }, B, { 203, 160, 208, 208, 52 })                                        \
    X(STATUS, R, R, { NONE, NONE }, 0, { 252, 238, 231, 252, 238 })                                \
    X(LINK, 0, 0, { NONE, NONE }, 0, { 243, 246, 250, 243, 246 })                                  \
    X(SIDE_1, 0, 0, { 3, 3 }, 0, { 137, 94, 222, 137, 94 })                                        \
    X(SIDE_2, 0, 0, { 4, 4 }, 0, { 68, 25, 117, 68, 25 })                                          \
    X(SIDE_3, 0, 0, { 5, 5 }, 0, { 97, 91, 183, 97, 91 })                                          \
    X(SIDE_4, 0, 0, { 2, 2 }, 0, { 65, 22, 114, 65, 22 })

enum style {
#define X(symbol, ...) STYLE_##symbol,
    STYLES(X)
#undef X
    STYLE_COUNT
};

/* The rune of the cell that the right half of a wide character covers. */
enum { RUNE_RIGHT_HALF = 1 };

struct cell {
    uint32_t rune;                 /* a printable Unicode character, or RUNE_RIGHT_HALF */
    uint16_t mark[CELL_MARKS_MAX]; /* its combining marks, then zeros */
    uint8_t style;                 /* enum style */
    bool reverse;
};

/* What a click on a cell refers to. */
enum click_on {
    CLICK_NOTHING,
    CLICK_NODE,
    CLICK_KEY,
    CLICK_ROW,   /* of a menu */
    CLICK_EVENT, /* of the history */
    CLICK_STEP,  /* of the story */
    CLICK_TIME,  /* a column of the timeline */
};

struct click {
    enum click_on on;
    uint32_t number; /* which node, key, row... */
};

/* The whole screen.  About 700 kB: keep it static. */
struct cells {
    int rows, cols;     /* at least 1 */
    struct click click; /* given to every cell that is drawn */
    struct cell cell[CELLS_ROWS_MAX][CELLS_COLS_MAX];
    struct click under[CELLS_ROWS_MAX][CELLS_COLS_MAX];
};

struct rect {
    int row, col, rows, cols;
};

static inline int clamp(int value, int low, int high) {
    if (value < low) return low;
    return value > high ? high : value;
}

/* Style and reverse as one number, below 2 * STYLE_COUNT. */
static inline int cell_look(const struct cell *cell) {
    return 2 * cell->style + cell->reverse;
}
/* Is it part of a text whose width terminals and fonts may disagree about?  True for wide and
 * combined characters and for all scripts but Latin. */
bool cell_is_foreign(const struct cell *cell);
/* Appends its character and marks; nothing for a right half. */
void cell_add_text(const struct cell *cell, struct text *out);

void cells_clear(struct cells *self, int rows, int cols);
/* Draws a character that is one column wide. */
void cells_put(struct cells *self, struct rect clip, int row, int col, uint32_t rune,
               enum style style);
/* Draws a text and returns its unclipped width.  Control characters are shown as \uXXXX.  A wide
 * character that is half clipped or half overwritten becomes a blank. */
int cells_text(struct cells *self, struct rect clip, int row, int col, enum style style,
               const char *text);
/* Switches reverse video on or off in `cols` cells. */
void cells_mark(struct cells *self, struct rect clip, int row, int col, int cols, bool reverse);
/* The character there; 0 outside. */
uint32_t cells_at(const struct cells *self, struct rect clip, int row, int col);
/* A row as text, without trailing blanks.  Returns its length in bytes. */
int cells_row_text(const struct cells *self, int row, char *out, int bytes);

/* A click on what is drawn between these two calls refers to `what`. */
static inline void cells_begin(struct cells *self, enum click_on what, uint32_t number) {
    self->click = (struct click){ what, number };
}
static inline void cells_end(struct cells *self) {
    self->click = (struct click){ CLICK_NOTHING, 0 };
}
/* The same for a whole rectangle, drawn or not. */
void cells_rect_click(struct cells *self, struct rect rect, enum click_on what, uint32_t number);
struct click cells_click(const struct cells *self, int row, int col);

/* ---- frames, bars and texts that fit (cells.c) ---- */

void draw_erase(struct cells *cells, struct rect rect);
/* A frame if `boxed`, else only its top line, which holds `title` and `right` (both may be "").
 * Returns the inside. */
struct rect draw_frame(struct cells *cells, struct rect rect, bool boxed, enum style style,
                       const char *title, const char *right);
/* A framed sheet on top of a page; its rows are erased across the whole screen first. */
struct rect draw_sheet(struct cells *cells, struct rect rect, const char *title, const char *right);
/* A bar of `cols` cells, filled to part/whole in steps of half a cell; empty if whole <= 0. */
void draw_bar(struct cells *cells, struct rect clip, int row, int col, int cols, enum style style,
              int64_t part, int64_t whole);
/* A text that ends before column `end`. */
void draw_text_right(struct cells *cells, struct rect clip, int row, int end, enum style style,
                     const char *text);
/* A text of at most `cols` columns; a longer one ends with an ellipsis. */
void draw_text_cut(struct cells *cells, struct rect clip, int row, int col, int cols,
                   enum style style, const char *text);
/* Wraps at a blank if there is one.  Returns the bytes of the first line; *rest is the next. */
int draw_wrap(const char *text, int cols, const char **rest);
/* The rows that a wrapped text takes; at least 1. */
int draw_wrapped_rows(const char *text, int cols);
/* A wrapped text from `row` on, with a margin of one column on each side.  The last row of `rect`
 * is cut if needed.  Returns the next free row. */
int draw_lines(struct cells *cells, struct rect rect, int row, enum style style, const char *text);
/* The middle `cols` columns of a rectangle, or all of it. */
struct rect draw_narrowed(struct rect rect, int cols);

/* Fills a rectangle with pieces of text that are never broken. */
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

/* ---- the rows around a page (layout.c) ---- */

enum { LAYOUT_COLS_MIN = 30, LAYOUT_BOXED_COLS = 100 };

/* It depends on the size and the number of nodes only, so nothing moves under the cursor. */
struct layout {
    bool too_small;
    int rows_needed, cols_needed;
    bool boxed;                                           /* pages have room for frames */
    struct rect title, status, timeline, message, footer; /* no rows: not shown */
    struct rect body;                                     /* where the page draws */
    struct rect lesson;                                   /* a lesson's text, below the body */
};

/* The lesson gets as many of `lesson_rows` as the nodes leave free. */
void layout_compute(int rows, int cols, uint8_t nodes, int lesson_rows, struct layout *out);

/* ---- a strip: one row of items, of which the least important are left out (layout.c) ---- */

enum { STRIP_ITEMS_MAX = 24, STRIP_TEXT_BYTES = 100 };

struct strip_item {
    char text[STRIP_TEXT_BYTES];
    enum style style;
    int weight; /* the lightest item is left out first; of equal ones the last */
    bool right;
    int col, cols; /* set when it is drawn; cols is 0 if it was left out */
};

struct strip {
    const char *separator;
    bool right; /* items that are added from now on go to the right end */
    int count;
    struct strip_item item[STRIP_ITEMS_MAX];
};

/* Adds an item and returns its text, to be written.  Empty items are left out. */
struct text strip_begin(struct strip *self, int weight, enum style style);
void strip_add(struct strip *self, int weight, enum style style, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
void strip_draw(struct strip *self, struct cells *cells, struct rect rect);
/* The same on a bar of this style, with the items of STYLE_WARN in reverse video. */
void strip_draw_bar(struct strip *self, struct cells *cells, struct rect rect, enum style style);

/* ---- themes (theme.c) ---- */

enum depth { DEPTH_MONO, DEPTH_8, DEPTH_256, DEPTH_COUNT };
enum { THEME_BOLD = 1, THEME_DIM = 2, THEME_REVERSE = 4, THEME_UNDERLINE = 8 };
enum { THEME_DEFAULT = -1 }; /* the terminal's own colour */

struct theme_look {
    int16_t fg, bg;     /* below 8 or 256, by depth; or THEME_DEFAULT */
    uint8_t attributes; /* THEME_BOLD | ... */
};

struct theme_look theme_look(enum theme theme, enum depth depth, enum style style);
/* 0xRRGGBB of a look's foreground and background, for pictures and the browser. */
uint32_t theme_ink(enum theme theme, struct theme_look look);
uint32_t theme_paper(enum theme theme, struct theme_look look);
/* The ASCII replacement of a glyph that pages draw; '?' for other characters beyond ASCII. */
char theme_ascii(uint32_t rune);

/* How a node's status, and a token of the built-in election, look on every page. */
extern const struct look {
    enum style style;
    const char *glyph;
    uint32_t line; /* in the space-time diagram */
} status_looks[STATUS_COUNT], token_looks[MESSAGE_COUNT];

/* How an event looks in the list of events and in the space-time diagram. */
enum { SIGN_WEIGHT_MAX = 9 };
struct sign {
    enum style style;
    const char *glyph;
    int weight;       /* on a node's lane the heaviest is on top; 0: it is not there */
    const char *word; /* beside the lane; may be NULL */
};
struct sign sign_of(const struct event *event);

/* ---- escape sequences in files (ansi.c) ---- */

/* The screen as coloured lines, for `cat`.  Here and in recordings, NO_COLOR (no-color.org) leaves
 * the colours out. */
void ansi_write(const struct cells *cells, enum theme theme, FILE *out);

/* ---- recordings: asciicast version 2, https://docs.asciinema.org/manual/asciicast/v2/ ---- */

/* About 400 kB: keep it static.  To begin, zero it and set `file`, which is borrowed. */
struct cast {
    FILE *file;
    int64_t start_us; /* real time of the first frame */

    /* The last frame; it has no rows before the first. */
    int rows, cols;
    enum theme theme;
    struct cell cell[CELLS_ROWS_MAX][CELLS_COLS_MAX];
};

/* Records what has changed.  `now_us` never decreases. */
void cast_frame(struct cast *self, const struct cells *cells, enum theme theme, int64_t now_us);

/* ---- pictures (picture.c) ---- */

/* Every format but PICTURE_SVG and PICTURE_ANSI is plain text. */
void picture_write(const struct cells *cells, enum picture_format format, enum theme theme,
                   FILE *out);
/* The format that a file name's .txt, .ans or .svg stands for; false for other names. */
bool picture_format(const char *path, enum picture_format *out);

/* A box-drawing character as lines.  Those of a font leave gaps between the rows. */
struct picture_stroke {
    uint32_t rune;
    int width;
    const char *path; /* SVG, from the top left corner of a cell of 9 x 19 */
};
/* NULL: the character is drawn as text. */
const struct picture_stroke *picture_stroke(uint32_t rune);
