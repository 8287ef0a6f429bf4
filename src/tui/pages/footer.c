/* The last line: the keys that are useful now, the most useful first. */
#include "tui/draw/strip.h"
#include "tui/pages/pages.h"

/* How to do it, how to get help and how to get out is always said. */
static bool is_kept(const struct key_row *row) {
    return row->function == key_apply || row->function == key_help || row->function == key_quit ||
           row->function == key_leave;
}

bool key_is_useful(const struct dashboard *d, const struct key_row *row, struct key_row *out) {
    if (!key_here(d, row, out) || (out->where >> page_on_top(d) & 1u) == 0) return false;
    return (!out->acts || why_not_act(d) == NULL) && out->useful(d);
}

static bool is_named(const struct key_row *row, const struct dashboard *d) {
    const bool few = d->projector && page_on_top(d) == PAGE_MAIN;
    return row->word[0] != '\0' && (!few || is_kept(row) || row->function == key_read_on);
}

/* The greater stays.  Of logs, the list of events matters more than jumps in time. */
static int rank_of(const struct key_row *row, const struct dashboard *d, int place) {
    enum { BEHIND_ALL = 100 };
    if (is_kept(row)) return 1;
    if (!d->view->header.elect.logs || page_on_top(d) != PAGE_MAIN) return -place;
    if ((row->function == key_now && !d->live) || row->function == key_beat)
        return -place - 2 * BEHIND_ALL;
    const bool jumps = row->function == key_mark_before || row->function == key_mark_after;
    return jumps ? -place - BEHIND_ALL : -place;
}

void footer_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct strip strip = { .separator = "  " };
    for (int i = 0; d->keys[i].function != NULL && strip.count < STRIP_ITEMS_MAX; i++) {
        struct key_row row;
        struct text word;
        if (!key_is_useful(d, &d->keys[i], &row) || !is_named(&row, d)) continue;
        strip_begin(&strip, rank_of(&row, d, i), STYLE_DIM, &word);
        text_add(&word, row.word);
        strip_key(&strip, d->keys[i].label, (uint32_t)i);
    }
    strip_fit(&strip, layout->footer.cols);
    strip_draw(&strip, cells, layout->footer);
}
