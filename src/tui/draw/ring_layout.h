/* The geometry of the main page: the positions of panels, links and text.
 *
 * Each node has a panel.  The panels sit on a ring, drawn as a rounded rectangle.  A node's place
 * is its clockwise index from the top panel.  The layout depends only on the size and the number of
 * nodes, so it is stable.  Positions are relative to the layout's area.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "tui/draw/cells.h"

enum { RING_LAYOUT_PATH_MAX = 2 * (CELLS_ROWS_MAX + CELLS_COLS_MAX) };
enum { HEADLINE_LINES = 3 };

enum ring_layout_edge {
    EDGE_TOP,
    EDGE_RIGHT,
    EDGE_BOTTOM,
    EDGE_LEFT,
    EDGE_NONE /* off the ring */
};

struct ring_layout_cell {
    int row, col;
    enum ring_layout_edge edge;
    bool is_corner; /* the first cell of its edge, going clockwise */
};

struct ring_layout {
    uint8_t nodes;
    bool fits;      /* if false, the other fields are invalid and the caller must show a list */
    int inset_cols; /* columns left and right of the ring */
    struct rect panel[NODES_MAX]; /* by place */
    /* Text areas between the panels.  An area has 0 rows if there is no space for it. */
    struct rect headline, incident, events;
    /* The visible cells of the ring, clockwise.  The link from place i to the next place covers the
     * indices [link_start[i], link_start[i + 1]).  If that link is cut, the cut symbol is drawn at
     * path[cut_index[i]]. */
    struct ring_layout_cell path[RING_LAYOUT_PATH_MAX];
    int link_start[NODES_MAX + 1], cut_index[NODES_MAX];
};

/* Computes the layout for an area of cols x rows, with panels of at most `panel_lines` lines.
 * Requires 1 <= nodes <= NODES_MAX. */
void ring_layout_compute(uint8_t nodes, int panel_lines, int cols, int rows,
                         struct ring_layout *out);
bool ring_layout_is_in_panel(const struct ring_layout *self, int row, int col);

/* The cells that an animated message passes, at constant speed. */
struct ring_layout_route {
    int cell_count, link_count;
    int first_cut, last_cut; /* indices of the first and last cell with a cut symbol, or -1 */
    struct ring_layout_cell cell[RING_LAYOUT_PATH_MAX];
};

enum ring_layout_direction { RING_LAYOUT_ANTICLOCKWISE, RING_LAYOUT_CLOCKWISE };

/* Computes the route along the ring between two different places.  Bit i of `cut_links` is set if
 * link i is cut. */
void ring_layout_route_along(const struct ring_layout *self, int from, int to,
                             enum ring_layout_direction direction, unsigned cut_links,
                             struct ring_layout_route *out);
/* Computes a straight route that avoids the panels and, if possible, the text. */
void ring_layout_route_direct(const struct ring_layout *self, int from, int to,
                              struct ring_layout_route *out);
