/* The search dialog.  The sheet below it draws the typed line and the matches. */
#include "tui/pages/page_search.h"

#include "tui/model/dashboard.h"
#include "tui/pages/pages.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/input_dialog.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

static struct sheet_state *searched;

static void scroll_to_top(struct dashboard *d) {
    (void)d;
    searched->top = 0;
}

void search_open(struct dashboard *d) {
    searched = page_sheet_state(d, page_on_top(d));
    input_open(d, &search_page, &searched->search, scroll_to_top);
}

bool search_is_open_on(const struct dashboard *d, const struct page *page) {
    /* The dialog is only ever opened on a sheet, so the stack then has at least two pages. */
    return page_on_top(d) == &search_page && d->overlays[d->overlay_count - 2] == page;
}

static bool is_on_menu(const struct dashboard *d) {
    return search_is_open_on(d, &menu_page);
}

/* Forwards the key to the sheet below by closing the dialog temporarily; it stays closed if the key
 * closes that sheet.  Enter is forwarded only to a menu; elsewhere it just ends the input. */
static void forward_key(struct dashboard *d) {
    const bool ends = d->last_key == CODE_ENTER && !is_on_menu(d);
    page_close(d);
    if (ends)
        return;

    const struct page *sheet = page_on_top(d);
    /* Never NULL: every searchable sheet handles Up and Down, and a menu also Enter. */
    keymap_find(d, d->last_key)->press(d);
    if (page_on_top(d) == sheet)
        page_open(d, &search_page);
}

static const struct key_binding keys[] = {
    { "Up Down", forward_key, "move", .is_useful = is_on_menu },
    { "Enter", forward_key, "apply", .help = "keep the filter; in a menu: choose the row" },
    {},
};

const struct page search_page = {
    .title = "Searching",
    .kind = PAGE_INPUT,
    .keys = keys,
};
