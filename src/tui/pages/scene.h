/* A scene is the data needed to draw one cluster on the main page.  panel_draw.c draws the nodes,
 * main_ring.c the links and messages, and page_main.c the rest.  Compare mode has two scenes. */
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/describe/view.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "runtime/session/comparison.h"
#include "tui/draw/cells.h"
#include "tui/draw/ring_layout.h"
#include "tui/model/dashboard.h"
#include "tui/pages/bars.h"
#include "tui/subject_tui.h"

#pragma once

struct scene {
    const struct dashboard *d;
    struct cells *cells;
    const struct view *view;
    const struct state *state;
    const struct subject_tui *tui;
    int64_t now_us;
    bool runs_programs;                  /* the nodes do not run the built-in election */
    struct rect rect;                    /* the ring's area on the screen */
    struct rect bars_rect, metrics_rect; /* screen areas below the ring; may be empty */
    struct ring_layout layout;
    struct bars bars;
    struct availability availability;
    enum node_status status[NODES_MAX];
    uint8_t votes_needed; /* votes needed to become leader, or 0 if there is no quorum */
    struct cuts cuts;     /* the cut links, including those previewed by the partition dialog */
    struct node_set sides[NODES_MAX]; /* the connected groups under `cuts` */
    uint8_t side_count;
    /* In compare mode, keys act on the main cluster.  main_node[i] is the node of the main cluster
     * that corresponds to this scene's node i. */
    uint8_t main_node[NODES_MAX];
};

/* Computes the scene of one cluster for `rect`.  May reserve rows at the bottom for the activity
 * bars and, unless in compare mode, the metrics. */
void scene_compute(struct scene *out, const struct dashboard *d, enum comparison_side cluster,
                   struct rect rect, struct cells *cells);

/* Returns a node's position in the ring, counted from node 0. */
static inline int scene_place(const struct scene *self, uint8_t node) {
    const struct view *view = self->view;
    return (view->ring_position[node] + view->node_count - view->ring_position[0]) %
           view->node_count;
}

/* Converts a rectangle from layout to screen coordinates. */
static inline struct rect scene_to_screen(const struct scene *self, struct rect rect) {
    return (struct rect){ self->rect.row + rect.row, self->rect.col + rect.col, rect.rows,
                          rect.cols };
}
