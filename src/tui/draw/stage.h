/* tui/draw/stage.h - where the main screen's panels, links and texts stand.
 *
 * The panels of the nodes stand on the ring, a rounded rectangle, clockwise from the first, which
 * is always on top.  Pure: the result depends on the number of nodes and the size only, never on
 * what happens, so nothing jumps.  Rows and columns count from 0 within the stage.
 */
#ifndef TUI_DRAW_STAGE_H
#define TUI_DRAW_STAGE_H

#include "base.h"
#include "tui/draw/draw.h"

enum { STAGE_PATH_MAX = 2 * (CELLS_ROWS_MAX + CELLS_COLS_MAX) };

struct stage_cell {
    int16_t row, col;
};

struct stage {
    uint8_t nodes;
    bool fits;                    /* false: nothing else means anything, show a list */
    int gap;                      /* rows between two panels */
    int inset;                    /* columns between an edge and the side of the ring */
    struct rect panel[NODES_MAX]; /* by place on the ring */
    /* What lies between the panels; of no rows where there is no room.  They depend on the size
     * only: the headline has three rows or one, the story up to ten. */
    struct rect headline, story, events;
    int path_count; /* cells of the ring, clockwise, those behind panels too */
    struct stage_cell path[STAGE_PATH_MAX];
    /* The link from a place to the next: path cells [first, first + length), modulo path_count. */
    int first[NODES_MAX], length[NODES_MAX];
};

/* Requires: NODES_MIN <= nodes <= NODES_MAX. */
void stage_compute(uint8_t nodes, int cols, int rows, struct stage *out);

/* The line of the ring at this path cell. */
uint32_t stage_rune(const struct stage *self, int cell, bool heavy);
/* Does the ring run upright there? */
bool stage_upright(const struct stage *self, int cell);
/* The cell of a link where scissors stand: its middle, or as near to it as the line is straight on
 * either side. */
int stage_cut_cell(const struct stage *self, int place);

/* The way from one place to another: what can be seen of the ring between them. */
struct stage_way {
    int count;
    int16_t cell[STAGE_PATH_MAX]; /* of the path, in the order of travel */
};
/* Requires: from != to. */
void stage_way(const struct stage *self, int from, int to, bool clockwise, struct stage_way *out);

/* Straight from one place to another, past all panels and as little as can be behind headline and
 * story.  Of cells that lie further apart than others there are more: it is travelled at one speed.
 */
enum { STAGE_CHORD_MAX = 2 * CELLS_COLS_MAX };
struct stage_chord {
    int count;
    struct stage_cell cell[STAGE_CHORD_MAX]; /* in the order of travel; some twice */
};
/* Requires: from != to. */
void stage_chord(const struct stage *self, int from, int to, struct stage_chord *out);
/* Does a panel cover this cell? */
bool stage_is_panel(const struct stage *self, int row, int col);

#endif
