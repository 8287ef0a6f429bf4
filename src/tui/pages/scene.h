/* One ring on the main page.  page_main.c draws what is between the panels, panel_draw.c the
 * nodes, and main_ring.c the links and the messages on them.  Two worlds are two scenes. */
#include <stdbool.h>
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
    bool runs_programs;            /* the nodes do not run the built-in election */
    struct rect rect;              /* of the stage on the screen */
    struct rect bar_rows, metrics; /* on the screen, below the stage; they may have no rows */
    struct ring_layout layout;
    struct bars bars;
    struct availability availability;
    enum node_status status[NODES_MAX];
    uint8_t votes_needed;            /* votes that make a leader; 0: none */
    struct cuts cuts;                /* as they are, or as the open dialog would make them */
    struct node_set side[NODES_MAX]; /* the groups that these cuts leave */
    uint8_t side_count;
    uint8_t main_node[NODES_MAX]; /* each node's partner in the first world, on which keys act */
};

/* Computes the scene of one world, to be drawn into `rect` of `cells`.
 * The stage may leave rows at the bottom for the subject's bars, and for the four
 * numbers of a single cluster. */
void scene_compute(struct scene *out, const struct dashboard *d, enum comparison_side cluster,
                   struct rect rect, struct cells *cells);

/* Returns a node's place on the stage: its position in the ring, counted from node 0. */
static inline int scene_place(const struct scene *self, uint8_t node) {
    const struct view *view = self->view;
    return (view->ring_position[node] + view->nodes - view->ring_position[0]) % view->nodes;
}

/* Turns a rectangle of the stage into one of the screen. */
static inline struct rect scene_rect(const struct scene *self, struct rect rect) {
    return (struct rect){ self->rect.row + rect.row, self->rect.col + rect.col, rect.rows,
                          rect.cols };
}
