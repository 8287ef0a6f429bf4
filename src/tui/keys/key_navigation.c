/* Key handlers that select a node, open and close pages, and quit. */
#include "tui/keys/key_navigation.h"

#include <limits.h>
#include <stdlib.h>

#include "core/base/node.h"
#include "tui/draw/cells.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/touch.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/display.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

/* Selects the best aligned, then nearest, panel in the direction of the unit vector (down,
 * right). */
static void select_towards(struct dashboard *d, int down, int right) {
    const uint8_t from = d->selected_node;
    int best_cost = INT_MAX;

    for (uint8_t node = 0; node < d->view->node_count; node++) {
        const int rows = d->panel_at[node].row - d->panel_at[from].row;
        const int cols = d->panel_at[node].col - d->panel_at[from].col;
        const int ahead = rows * down + cols * right;
        /* The column of a centred panel is rounded down; the 1 lets the right side win a tie. */
        const int offset = abs(down != 0 ? cols - 1 : rows);
        const int cost = offset * CELLS_COLS_MAX + ahead;
        if (ahead > 0 && cost < best_cost) {
            best_cost = cost;
            d->selected_node = node;
        }
    }

    if (d->selected_node == from)
        status_message_error(d, "no node in that direction%s",
                             if_keyboard("; Tab selects the next one"));
}

void key_select(struct dashboard *d) {
    const int down = (d->last_key == CODE_DOWN) - (d->last_key == CODE_UP);
    const int right = (d->last_key == CODE_RIGHT) - (d->last_key == CODE_LEFT);
    if (dashboard_is_home(d) && (down != 0 || right != 0))
        select_towards(d, down, right);
    else
        key_select_node(d, &d->selected_node);
}

void key_toggle_page(struct dashboard *d) {
    /* Only page keys are bound to this handler, so the search always succeeds.  F1 is an alias of
     * ?. */
    const struct page *const *at = d->page_set->pages;
    int codes[KEY_CODES_MAX];
    const int code = d->last_key == CODE_F1 ? '?' : d->last_key;
    while ((*at)->key.label == NULL || key_get_codes(&(*at)->key, codes) == 0 || codes[0] != code)
        at++;

    if (*at == page_current_full(d))
        d->page_name = HOME_PAGE_NAME;
    else if (*at == page_on_top(d))
        page_close(d);
    else if ((*at)->open == NULL || (*at)->open(d))
        page_open(d, *at);
}

void key_close(struct dashboard *d) {
    if (d->overlay_count > 0)
        page_close(d);
    else
        d->page_name = HOME_PAGE_NAME;
}

void key_quit(struct dashboard *d) {
    if (display_can_quit())
        d->should_exit = true;
    else
        status_message_error(d, "%s; :restart starts over", display_traits().quit_hint);
}

void key_redraw(struct dashboard *d) {
    (void)d;
    display_invalidate();
}
