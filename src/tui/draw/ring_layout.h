/* The geometry of the main page: where panels, links and texts go.
 *
 * The panels sit on the ring, a rounded rectangle.  A node's place counts clockwise from the panel
 * on top.  Everything depends on the size and the number of nodes only, so nothing ever jumps.
 * Positions are relative to the stage. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "tui/draw/cells.h"

enum { STAGE_PATH_MAX = 2 * (CELLS_ROWS_MAX + CELLS_COLS_MAX) };
enum { HEADLINE_LINES = 3 };

enum stage_edge { EDGE_TOP, EDGE_RIGHT, EDGE_BOTTOM, EDGE_LEFT, EDGE_NONE /* off the ring */ };

struct stage_cell {
    int row, col;
    enum stage_edge edge;
    bool corner; /* the first cell of its edge, going clockwise */
};

struct stage {
    uint8_t nodes;
    bool fits;                           /* if not, nothing else is valid: show a list */
    int inset;                           /* columns left and right of the ring */
    struct rect panel[NODES_MAX];        /* by place */
    struct rect headline, story, events; /* between the panels; no rows without space */
    /* The visible cells of the ring, clockwise.  The link from place i to the next is
     * [first[i], first[i + 1]), and if it is cut, the scissors are at cut[i]. */
    struct stage_cell path[STAGE_PATH_MAX];
    int first[NODES_MAX + 1], cut[NODES_MAX];
};

/* Places everything on a stage of cols x rows, with panels of at most so many lines.
 * Requires NODES_MIN <= nodes <= NODES_MAX. */
void stage_compute(uint8_t nodes, int panel_lines, int cols, int rows, struct stage *out);
/* Returns whether this cell lies in the panel of any node. */
bool stage_is_panel(const struct stage *self, int row, int col);

/* The cells that a message passes, at a steady speed. */
struct stage_route {
    int count, links;        /* how many cells and links it passes */
    int first_cut, last_cut; /* indices of cells with scissors; -1: none */
    struct stage_cell cell[STAGE_PATH_MAX];
};

enum stage_direction { STAGE_ANTICLOCKWISE, STAGE_CLOCKWISE };

/* Along the ring between two different places.  Bit i of `cut_links` says that link i is cut. */
void stage_along(const struct stage *self, int from, int to, enum stage_direction direction,
                 unsigned cut_links, struct stage_route *out);
/* In a straight line that avoids the panels and, where it can, the texts. */
void stage_across(const struct stage *self, int from, int to, struct stage_route *out);
