/* The stack of open pages. */
#include "tui/widgets/page.h"

#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "tui/model/dashboard.h"

static struct sheet_state sheets[OVERLAYS_MAX + 1];

struct sheet_state *page_sheet_state(const struct dashboard *d, const struct page *page) {
    int level = 0;
    while (level < d->overlay_count && d->overlays[level] != page)
        level++;
    return &sheets[level];
}

void page_reset_all(struct dashboard *d, const struct page_set *set) {
    d->page_set = set;
    memset(sheets, 0, sizeof sheets);
    for (const struct page *const *page = d->page_set->pages; *page != NULL; page++) {
        if ((*page)->state != NULL)
            memset((*page)->state, 0, (*page)->state_bytes);
    }

    d->page_name = HOME_PAGE_NAME;
}

const struct page *page_current_full(const struct dashboard *d) {
    for (const struct page *const *page = d->page_set->pages; *page != NULL; page++) {
        if ((*page)->kind == PAGE_FULL && text_equal((*page)->name, d->page_name))
            return *page;
    }
    /* d->page_name is only ever set to the name of a full page of the set. */
    UNREACHABLE();
}

const struct page *page_on_top(const struct dashboard *d) {
    return d->overlay_count > 0 ? d->overlays[d->overlay_count - 1] : page_current_full(d);
}

void page_open(struct dashboard *d, const struct page *page) {
    if (page->kind == PAGE_FULL) {
        REQUIRE(page->name != NULL);
        d->page_name = page->name;
        return;
    }

    REQUIRE(d->overlay_count < OVERLAYS_MAX);
    d->overlays[d->overlay_count++] = page;
    page_sheet_state(d, page)->top_max = SHEET_NOT_DRAWN;
}

void page_close(struct dashboard *d) {
    if (d->overlay_count == 0)
        return;
    const struct page *page = d->overlays[--d->overlay_count];
    sheets[d->overlay_count] = (struct sheet_state){};
    if (page->close != NULL)
        page->close();
}

void page_close_overlays(struct dashboard *d) {
    while (d->overlay_count > 0)
        page_close(d);
}
