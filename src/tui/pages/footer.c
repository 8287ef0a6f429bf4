/* Chooses and draws the keys of the footer. */
#include "tui/pages/footer.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/pages/pages.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

enum { MARGIN = 1, GAP = 2 };

/* The order in which keys get space in the footer. */
enum footer_priority { FOOTER_ESSENTIAL, FOOTER_PINNED, FOOTER_OTHER, FOOTER_PRIORITIES };

static enum footer_priority priority_of(const struct dashboard *d, const struct page *page,
                                        const struct key_binding *key) {
    if ((key->flags & KEY_ESSENTIAL) != 0 && page == &main_page &&
        dashboard_readonly_reason(d) == NULL)
        return FOOTER_ESSENTIAL;
    return (key->flags & KEY_PINNED) != 0 ? FOOTER_PINNED : FOOTER_OTHER;
}

/* Returns a key's item, with CODE_NONE if it is not to be shown.  An essential key that has no
 * effect now is dimmed. */
static struct footer_item item_of(const struct dashboard *d, const struct page *page,
                                  const struct key_binding *key) {
    enum { NODE_NAME_COLS_MIN = 50 }; /* on a narrower screen the name would displace a key */
    struct footer_item item = { key, CODE_NONE, STYLE_KEY, { "" } };
    if (key->footer_text == NULL)
        return item;

    item.code = keymap_footer_code(d, page, key);
    item.text = short_format("%s", key->footer_text);
    if ((key->flags & KEY_NAMES_NODE) != 0 && item.code != CODE_NONE &&
        d->cols >= NODE_NAME_COLS_MIN)
        item.text = short_format("%s %s", key->footer_text, node_name(d->selected_node));

    if (priority_of(d, page, key) == FOOTER_ESSENTIAL) {
        item.style = item.code != CODE_NONE ? STYLE_KEY : STYLE_DIM;
        item.code = key_code_by_name(key->label, strlen(key->label));
    }
    return item;
}

int footer_list_items(const struct dashboard *d, const struct page *page,
                      struct footer_item out[FOOTER_KEYS_MAX]) {
    const struct key_binding *keys[KEYS_MAX];
    struct footer_item items[KEYS_MAX];
    const int count = keymap_list_keys(d->page_set, page, keys);
    for (int i = 0; i < count; i++)
        items[i] = item_of(d, page, keys[i]);

    /* If there are too many keys, the last ones of the lowest priority are dropped first. */
    int cols = MARGIN - GAP, offered = 0;
    for (enum footer_priority priority = 0; priority < FOOTER_PRIORITIES; priority++) {
        for (int i = 0; i < count; i++) {
            if (priority_of(d, page, keys[i]) != priority || items[i].code == CODE_NONE)
                continue;

            /* The 1 is the space after the label. */
            cols += GAP + text_columns(keys[i]->label) + 1 + text_columns(items[i].text.data);
            if (++offered > FOOTER_KEYS_MAX || cols > d->cols)
                items[i].code = CODE_NONE;
        }
    }

    /* No other key takes the place of one that a lesson hides. */
    int shown = 0;
    for (int i = 0; i < count; i++) {
        if (items[i].code != CODE_NONE && !lesson_hides(d, items[i].text.data))
            out[shown++] = items[i];
    }
    return shown;
}

/* Draws a footer item from column `col`, and returns the next column.  A click presses the item's
 * key, or the clicked key of a label such as "Up Down". */
static int draw_key(const struct footer_item *item, struct rect rect, int col,
                    struct cells *cells) {
    const struct key_binding *key = item->key;
    struct rect place = { rect.row, rect.col + col, 1, 0 };
    cells_begin_clickable(cells, CLICK_KEY, (uint32_t)item->code);
    col += cells_put_text(cells, rect, 0, col, item->style, key->label) + 1;
    col += cells_put_text(cells, rect, 0, col, STYLE_DIM, item->text.data);
    cells_end_clickable(cells);

    /* `place` steps over the words of the label, each with the blank behind it. */
    for (const char *at = key->label; *at != '\0'; at += place.cols, place.col += place.cols) {
        const size_t length = strcspn(at, " ");
        const int named = key_code_by_name(at, length);
        place.cols = (int)length + (at[length] == ' ');
        if (named != CODE_NONE)
            cells_set_rect_click(cells, place, CLICK_KEY, (uint32_t)named);
    }

    return col;
}

void footer_draw(const struct dashboard *d, struct rect rect, struct cells *cells) {
    struct footer_item items[FOOTER_KEYS_MAX];
    const int count = footer_list_items(d, page_on_top(d), items);
    for (int i = 0, col = MARGIN; i < count; i++)
        col = draw_key(&items[i], rect, col, cells) + GAP;
}
