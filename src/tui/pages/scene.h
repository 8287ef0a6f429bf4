/* One ring on the main page.  page_main.c draws what is between the panels, main_panels.c the
 * nodes, and main_ring.c the links and the messages on them.  Two worlds are two scenes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "trace/cuts.h"
#include "trace/state.h"
#include "tui/draw/draw.h"
#include "tui/draw/stage.h"
#include "tui/model/dashboard.h"
#include "view/view.h"

struct scene {
    const struct dashboard *d;
    struct cells *cells;
    const struct view *view;
    const struct state *state;
    int64_t now_us;
    bool programs;    /* the nodes do not run the built-in election */
    struct rect rect; /* of the stage on the screen */
    struct stage stage;
    struct availability availability;
    enum node_status status[NODES_MAX];
    uint8_t need;                    /* votes that make a leader; 0: none */
    struct cuts cuts;                /* as they are, or as the open dialog would make them */
    struct node_set side[NODES_MAX]; /* the groups that these cuts leave */
    uint8_t sides;
    uint8_t in_first[NODES_MAX]; /* each node's partner in the first world, on which keys act */
};

/* The stage may leave rows at the bottom of `rect` for the bars of a real system's writes. */
void scene_compute(struct scene *out, const struct dashboard *d, bool second, struct rect rect,
                   struct cells *cells);

/* A node's place on the stage. */
static inline int scene_place(const struct scene *self, uint8_t node) {
    const struct view *view = self->view;
    return (view->place[node] + view->nodes - view->place[0]) % view->nodes;
}

/* A rectangle of the stage, on the screen. */
static inline struct rect scene_rect(const struct scene *self, struct rect rect) {
    return (struct rect){ self->rect.row + rect.row, self->rect.col + rect.col, rect.rows,
                          rect.cols };
}

void scene_draw_links(const struct scene *self);
/* Call it after the texts are drawn, which messages avoid, and before the panels. */
void scene_draw_messages(const struct scene *self);
void scene_draw_panel(const struct scene *self, uint8_t node);
/* The same in one row, for screens that have no room for the stage. */
void scene_draw_row(const struct scene *self, uint8_t node, struct rect rect);
/* Which world this is and whether it is safe, in one row (status.c). */
void scene_draw_status(const struct scene *self, struct rect rect);
/* Adds the lines of the headline, each with a newline.  Returns the style of the first. */
enum style scene_say_leaders(const struct scene *self, struct text *out);

/* Who leads.  *lingers: several do, but only because an old leader has not heard of the new one. */
struct node_set leaders_shown(const struct state *state, int64_t now_us, bool *lingers);

struct short_text figure_time(int64_t us);          /* "0.2 s", "12 s": it changes calmly */
struct short_text figure_dots(int votes, int need); /* "●●○" */
/* "2 of 5 votes" */
struct short_text figure_votes(const struct state *state, struct node_set voters);
