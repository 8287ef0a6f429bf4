/* Draws the whole screen: the open pages, and the rows around them. */
#include "tui/pages/screen.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/subject.h"
#include "runtime/threads/sys.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/draw/theme.h"
#include "tui/model/dashboard.h"
#include "tui/pages/lesson_pane.h"
#include "tui/pages/pages.h"
#include "tui/pages/status.h"
#include "tui/pages/timeline.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/display.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

/* The order in which keys get space in the footer. */
enum footer_priority { FOOTER_ESSENTIAL, FOOTER_PINNED, FOOTER_OTHER, FOOTER_PRIORITIES };

struct footer_item {
    enum footer_priority priority;
    int code;         /* pressed by a click; CODE_NONE hides the key */
    enum style style; /* of the label */
    struct short_text text;
};

/* Returns a key's footer item.  An essential key that has no effect now is dimmed. */
static struct footer_item footer_item_of(const struct dashboard *d, const struct key_binding *key) {
    enum { NODE_NAME_COLS_MIN = 50 }; /* on a narrower screen the name would displace a key */
    struct footer_item item = { FOOTER_OTHER, CODE_NONE, STYLE_KEY, { "" } };
    if (key->footer_text == NULL)
        return item;

    item.code = keymap_footer_code(d, key);
    item.text = short_format("%s", key->footer_text);
    if ((key->flags & KEY_NAMES_NODE) != 0 && item.code != CODE_NONE &&
        d->cols >= NODE_NAME_COLS_MIN)
        item.text = short_format("%s %s", key->footer_text, node_name(d->selected_node));
    if ((key->flags & KEY_PINNED) != 0)
        item.priority = FOOTER_PINNED;

    if ((key->flags & KEY_ESSENTIAL) != 0 && page_on_top(d) == &main_page &&
        dashboard_readonly_reason(d) == NULL) {
        item.priority = FOOTER_ESSENTIAL;
        item.style = item.code != CODE_NONE ? STYLE_KEY : STYLE_DIM;
        item.code = key_code_by_name(key->label, strlen(key->label));
    }
    return item;
}

/* Draws a footer item from column `col`, and returns the next column.  A click presses the item's
 * key, or the clicked key of a label such as "Up Down". */
static int draw_key(const struct key_binding *key, const struct footer_item *item, struct rect rect,
                    int col, struct cells *cells) {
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

/* Draws the currently useful keys of the top page.  If they do not fit, the last ones of the lowest
 * priority are dropped first. */
static void draw_footer(const struct dashboard *d, struct rect rect, struct cells *cells) {
    enum { MARGIN = 1, GAP = 2 };
    const struct key_binding *keys[KEYS_MAX];
    struct footer_item items[KEYS_MAX];
    const int count = keymap_list_keys(d->page_set, page_on_top(d), keys);
    for (int i = 0; i < count; i++)
        items[i] = footer_item_of(d, keys[i]);

    int cols = MARGIN - GAP;
    for (enum footer_priority priority = 0; priority < FOOTER_PRIORITIES; priority++) {
        for (int i = 0; i < count; i++) {
            if (items[i].priority != priority || items[i].code == CODE_NONE)
                continue;

            /* The 1 is the space after the label. */
            cols += GAP + text_columns(keys[i]->label) + 1 + text_columns(items[i].text.data);
            if (cols > rect.cols)
                items[i].code = CODE_NONE;
        }
    }

    for (int i = 0, col = MARGIN; i < count; i++) {
        if (items[i].code != CODE_NONE)
            col = draw_key(keys[i], &items[i], rect, col, cells) + GAP;
    }
}

/* Converts the finished screen to ASCII, so that pages need not do it. */
static void convert_to_ascii(struct cells *cells) {
    for (int row = 0; row < cells->rows; row++) {
        for (int col = 0; col < cells->cols; col++) {
            struct cell *cell = &cells->cell[row][col];
            *cell = (struct cell){ (unsigned char)theme_ascii(cell->rune), .style = cell->style,
                                   .reverse = cell->reverse };
        }
    }
}

void screen_compute_layout(const struct dashboard *d, struct layout *out) {
    layout_compute(d->rows, d->cols, d->view->node_count, lesson_pane_rows(d), out);
    if (display_traits().has_buttons)
        out->message.rows += out->footer.rows;
}

void screen_draw(struct dashboard *d) {
    struct layout layout;
    struct cells *cells = d->cells;
    /* Pages index their arrays of nodes by the selected one. */
    REQUIRE(d->selected_node < d->view->node_count);

    cells_clear(cells, d->rows, d->cols);
    screen_compute_layout(d, &layout);
    /* dashboard_may_act() rejects actions while the cluster is not visible. */
    d->is_too_small = layout.is_too_small;

    if (layout.is_too_small) {
        const bool q_quits = display_can_quit() && page_on_top(d) == &main_page;
        const char *needs =
            text_temp("needs %dx%d, has %dx%d%s", LAYOUT_COLS_MIN, layout.rows_needed, d->cols,
                      d->rows, q_quits ? "; q quits" : "");
        /* An error message replaces the size hint. */
        const bool has_error = d->status_is_error && d->status_message[0] != '\0';
        draw_wrapped_text(cells, (struct rect){ 0, 0, d->rows, d->cols }, 0,
                          has_error ? STYLE_ERROR : STYLE_PLAIN,
                          has_error ? d->status_message : needs);
    } else {
        status_draw_title(d, &layout, cells);
        status_draw(d, &layout, cells);
        lesson_pane_draw(d, &layout, cells);

        page_current_full(d)->draw(d, &layout, cells);
        timeline_draw(d, &layout, cells);
        if (!display_traits().has_buttons)
            draw_footer(d, layout.footer, cells);
        for (int i = 0; i < d->overlay_count; i++) {
            const struct page *page = d->overlays[i];
            struct sheet default_sheet = { page->title, draw_centred_rect(layout.body, SHEET_COLS),
                                           .margin = 1, .label_cols = 12 };
            if (page->draw != NULL)
                page->draw(d, &layout, cells);
            else if (page->fill != NULL)
                sheet_draw(d, page, &default_sheet);
        }
    }

    if (d->is_ascii)
        convert_to_ascii(cells);
}
