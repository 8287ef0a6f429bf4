/* tui/pages/panel.h - the panel of one node on the main screen, and its lines. */
#ifndef TUI_PAGES_PANEL_H
#define TUI_PAGES_PANEL_H

#include "tui/pages/scene.h"

struct panel {
    const struct scene *scene;
    struct cells *cells;
    struct rect inside;
    uint8_t node;
    enum node_status status;
    const struct state_node *state;
};

/* It is neither down nor stalled. */
bool panel_runs(const struct panel *panel);
/* A word, a bar where there is room (whole 0: none), a figure. */
void panel_put(const struct panel *panel, int row, const char *label, enum style bar, int64_t part,
               int64_t whole, enum style style, const char *figure);
/* How long its lease runs. */
void panel_put_lease(const struct panel *panel, int row);

/* ---- of other people's programs: what they say, in the order of what matters --------------- */

/* What stands behind its sign: its role in its own word. */
const char *told_role(const struct panel *panel);
enum { TOLD_LINES = 4 };
void told_put(const struct panel *panel, int row, int line);

#endif
