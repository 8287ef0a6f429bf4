/* tui/pages/diagram.h - where things are in the space-time diagram, and what draws into it.
 *
 * One column a node, time downwards.  The first node's column is repeated at the right end, so
 * that tokens go from left to right all round the ring.
 */
#ifndef TUI_PAGES_DIAGRAM_H
#define TUI_PAGES_DIAGRAM_H

#include "tui/dashboard.h"
#include "tui/view/stretch.h"

struct place {
    struct rect head;              /* names of the lanes; of no rows: no room for the page */
    struct rect rect;              /* the diagram */
    struct rect detail;            /* words; of no rows when there is no room */
    int first_col, spacing, lanes; /* lanes: nodes, and the first once more */
    int64_t row_us, top_us;
};

/* What draws into the diagram. */
struct pen {
    const struct place *place;
    const struct dashboard *d;
    struct cells *cells;
};

static inline void pen_put(const struct pen *pen, int row, int col, uint32_t rune,
                           enum style style) {
    cells_put(pen->cells, pen->place->rect, row, col, rune, style);
}

static inline int64_t floor_to(int64_t t_us, int64_t step_us) {
    const int64_t rest = t_us % step_us;
    return t_us - (rest < 0 ? rest + step_us : rest);
}

static inline int row_at(const struct place *place, int64_t t_us) {
    return (int)(floor_to(t_us - place->top_us, place->row_us) / place->row_us);
}

static inline int lane_col(const struct place *place, int lane) {
    return place->first_col + lane * place->spacing;
}

static inline bool is_lane(const struct place *place, int col) {
    const int at = col - place->first_col;
    return at >= 0 && at % place->spacing == 0 && at / place->spacing < place->lanes;
}

/* Lines from lane to lane that end in an arrow, a cross, or the token itself where it is now;
 * those of the journey are drawn last, as picked. */
void messages_draw(const struct pen *pen, const struct stretch *stretch,
                   const struct journey *journey);
/* In words: what is picked, or a legend. */
void picked_draw(const struct dashboard *d, const struct journey *journey, struct rect rect,
                 struct cells *cells);

#endif
