/* The keys that select a node, open and close pages, and leave. */
#include "tui/keys/key_navigation.h"

#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/terminal/codes.h"
#include "tui/terminal/display.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

void key_select(struct dashboard *d) {
    key_to_node(d, &d->selected);
}

void key_page(struct dashboard *d) {
    /* Only the keys of pages call this, so the search always finds one.  F1 stands for ?, the
     * help. */
    const struct page *const *at = d->page_set->pages;
    int codes[KEY_CODES_MAX];
    const int code = d->key == CODE_F1 ? '?' : d->key;
    while ((*at)->key.label == NULL || key_codes(&(*at)->key, codes) == 0 || codes[0] != code)
        at++;

    if (*at == page_full(d))
        d->page_name = HOME_PAGE_NAME;
    else if (*at == page_on_top(d))
        page_close(d);
    else if ((*at)->open == NULL || (*at)->open(d))
        page_open(d, *at);
}

void key_close(struct dashboard *d) {
    if (d->on_top_count > 0)
        page_close(d);
    else
        d->page_name = HOME_PAGE_NAME;
}

void key_quit(struct dashboard *d) {
    if (display_can_quit())
        d->over = true;
    else
        answer_refuse(d, "%s; :restart starts over", display_traits().instead_of_quit);
}

void key_redraw(struct dashboard *d) {
    (void)d;
    display_redraw();
}
