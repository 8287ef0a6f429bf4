/* Draws menus and handles their keys.  Only one menu is open at a time.  A searchable menu is
 * refilled as the search changes.  On a touch screen the rows are taller. */
#include "tui/pages/page_menu.h"

#include "core/base/require.h"
#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/touch.h"
#include "tui/pages/page_search.h"
#include "tui/pages/pages.h"
#include "tui/widgets/input_dialog.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"
#include "tui/widgets/page.h"

enum {
    MENU_COLS = 116,
    HELP_COLS_MIN = 24, /* with less space beside the names, only names are listed */
    NAME_COLS_MIN = 16, /* the column of names shrinks to this, if that shows more help */
    LIST_ROWS_MIN = 2,
    TOUCH_ROWS = 3,  /* the height of a menu's row on a touch screen */
    SEARCH_COL = 11, /* column of the typed text, after "search /" in the title */
};

static struct {
    struct menu rows;
    char title[MENU_COLS];
    menu_callback *on_choice;
    void (*fill)(struct menu *menu, const char *search);
    struct line_editor search;
} state;
static struct menu *const menu = &state.rows;

static void refill(struct dashboard *d) {
    (void)d;
    menu->count = 0;
    menu->cursor = 0;
    if (state.fill != NULL)
        state.fill(menu, state.search.text);
}

struct menu *menu_open(struct dashboard *d, const char *title, menu_callback *on_choice,
                       void (*fill)(struct menu *menu, const char *search)) {
    text_copy(state.title, sizeof state.title, title);
    state.on_choice = on_choice;
    state.fill = fill;
    line_editor_set(&state.search, "");
    refill(d);
    page_open(d, &menu_page);
    return menu;
}

struct menu_row *menu_add(struct menu *self, const char *name, const char *help) {
    REQUIRE(self->count < MENU_ROWS_MAX);
    struct menu_row *row = &self->rows[self->count++];
    text_copy(row->name, sizeof row->name, name);
    text_copy(row->help, sizeof row->help, help);
    row->kind = MENU_CHOICE;
    return row;
}

struct menu_layout {
    struct rect outer;
    int name_cols, help_cols; /* help_cols 0: no space beside the names */
    /* The detail area has a separator and the current row's full help. */
    int list_rows, detail_rows;
};

/* Returns by how many columns a long name pushes its help to the right. */
static int overhang(const struct menu_layout *layout, const struct menu_row *row) {
    return clamp(text_columns(row->name) - layout->name_cols, 0, layout->help_cols);
}

/* Computes the menu's position, columns, and list and detail heights.  A menu without a search is
 * only as tall as needed, and centred. */
static struct menu_layout lay_out(const struct layout *layout) {
    struct menu_layout out = { .outer = draw_centred_rect(layout->body, MENU_COLS) };
    /* The border takes one column on each side. */
    const int cols = out.outer.cols - 2;
    /* A long list: use all rows from the status line to the message line. */
    if (state.fill != NULL) {
        out.outer.row = layout->status.row;
        out.outer.rows = layout->message.row - layout->status.row;
    }

    int longest_help = 0;
    for (int i = 0; i < menu->count; i++) {
        if (text_columns(menu->rows[i].help) > longest_help)
            longest_help = text_columns(menu->rows[i].help);

        const int width = text_columns(menu->rows[i].name);
        if (width > out.name_cols)
            out.name_cols = width;
    }

    /* The 4 columns are a margin on each side, and 2 blanks between name and help. */
    out.help_cols = cols - out.name_cols - 4;
    if (out.help_cols < HELP_COLS_MIN) {
        out.help_cols = 0;
        out.name_cols = cols - 2;
    } else if (out.name_cols > NAME_COLS_MIN) {
        const int moved = clamp(longest_help - out.help_cols, 0, out.name_cols - NAME_COLS_MIN);
        out.name_cols -= moved;
        out.help_cols += moved;
    }

    /* The detail area must fit the longest help that the list truncates. */
    for (int i = 0; i < menu->count; i++) {
        const char *help = menu->rows[i].help;
        const int rows = text_columns(help) > out.help_cols - overhang(&out, &menu->rows[i])
                             ? 1 + draw_wrapped_rows(help, cols - 2)
                             : 0;
        if (menu->rows[i].kind == MENU_CHOICE && rows > out.detail_rows)
            out.detail_rows = rows;
    }

    /* The 2 rows are the border. */
    const int rows_needed = menu->count + out.detail_rows + 2;
    if (out.outer.rows > rows_needed && state.fill == NULL) {
        out.outer.row += (out.outer.rows - rows_needed) / 2;
        out.outer.rows = rows_needed;
    }

    /* Shrink the detail area to keep LIST_ROWS_MIN rows of the list. */
    const int rows = out.outer.rows - 2;
    out.list_rows =
        clamp(rows - out.detail_rows, rows < LIST_ROWS_MIN ? rows : LIST_ROWS_MIN, rows);
    out.detail_rows = rows - out.list_rows;
    return out;
}

/* Draws one row for a touch screen: its name and wrapped help, and a separator if there is
 * space. */
static void draw_touch_row(int index, struct rect rect, struct cells *cells) {
    const struct menu_row *row = &menu->rows[index];
    const bool is_choice = row->kind == MENU_CHOICE;
    const char *gap = row->name[0] != '\0' ? " " : "";
    const char *text = text_temp("%s%s%s", row->name, gap, row->help);

    /* Keep a heading close to the rows below it. */
    const int top = row->kind == MENU_HEADING ? 1 : 0;
    const enum style style = index == menu->cursor ? STYLE_SELECTED : STYLE_PLAIN;
    const int used = draw_wrapped_text(cells, rect, top, style, text);
    draw_text_truncated(cells, rect, top, 1, rect.cols - 2, is_choice ? STYLE_KEY : STYLE_TITLE,
                        row->name);

    const struct rect last = { rect.row + rect.rows - 1, rect.col, 1, rect.cols };
    if (used < rect.rows)
        draw_border(cells, last, BORDER_TOP_LINE, STYLE_FRAME, "", "");
    if (is_choice)
        cells_set_rect_click(cells, rect, CLICK_ROW, (uint32_t)index);
}

/* Draws the menu for a touch screen, from the status line to the message line.  The cursor stays in
 * the middle, so that every swipe moves the list. */
static void draw_for_touch(const struct layout *layout, const char *title, struct cells *cells) {
    struct rect outer = draw_centred_rect(layout->body, MENU_COLS);
    outer.row = layout->status.row;
    outer.rows = layout->message.row - layout->status.row;

    /* The border takes 2 rows. */
    const int shown = (outer.rows - 2) / TOUCH_ROWS;
    const int last_first = menu->count > shown ? menu->count - shown : 0;
    const int first = clamp(menu->cursor - shown / 2, 0, last_first);
    const struct rect rect = draw_sheet(cells, outer, title, first < last_first ? "more ↓" : "");

    for (int i = 0; i < shown && first + i < menu->count; i++) {
        const struct rect place = { rect.row + i * TOUCH_ROWS, rect.col, TOUCH_ROWS, rect.cols };
        draw_touch_row(first + i, place, cells);
    }
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static const enum style styles[] = { [MENU_CHOICE] = STYLE_PLAIN,
                                         [MENU_NOTE] = STYLE_DIM,
                                         [MENU_HEADING] = STYLE_TITLE };
    const struct menu_layout geometry = lay_out(layout);
    const bool typing = search_is_open_on(d, &menu_page);
    const char *title = typing ? text_temp("search /%s", state.search.text) : state.title;
    if (touch_is_enabled()) {
        draw_for_touch(layout, title, cells);
        return;
    }

    /* Keep the cursor and a quarter of the list's height below it visible.  `end` is one past the
     * last row that must be shown. */
    const int ahead = menu->cursor + geometry.list_rows / 4 + 1;
    const int end = ahead < menu->count ? ahead : menu->count;
    const int first = end > geometry.list_rows ? end - geometry.list_rows : 0;
    const struct rect rect = draw_sheet(cells, geometry.outer, title,
                                        first + geometry.list_rows < menu->count ? "more ↓" : "");
    if (typing)
        cells_set_reverse(cells, geometry.outer, 0, SEARCH_COL + state.search.cursor, 1, true);

    for (int i = 0; i < geometry.list_rows && first + i < menu->count; i++) {
        const struct menu_row *row = &menu->rows[first + i];
        const bool choice = row->kind == MENU_CHOICE, is_current = first + i == menu->cursor;
        cells_begin_clickable(cells, choice ? CLICK_ROW : CLICK_NOTHING, (uint32_t)(first + i));
        /* The name follows a margin of one column, and the help follows 2 blanks later. */
        const int pushed = overhang(&geometry, row);
        draw_text_truncated(cells, rect, i, 1, geometry.name_cols + pushed,
                            is_current ? STYLE_KEY : styles[row->kind], row->name);
        draw_text_truncated(cells, rect, i, 3 + geometry.name_cols + pushed,
                            geometry.help_cols - pushed, is_current ? STYLE_PLAIN : STYLE_DIM,
                            row->help);
        if (is_current)
            cells_set_reverse(cells, rect, i, 0, rect.cols, true);
    }

    cells_end_clickable(cells);

    /* In an empty menu the cursor is on no row. */
    if (geometry.detail_rows == 0 || menu->cursor >= menu->count)
        return;

    /* The detail's first row is a line that separates it from the list. */
    const struct rect detail = { rect.row + geometry.list_rows, rect.col, geometry.detail_rows,
                                 rect.cols };
    draw_wrapped_text(cells, draw_border(cells, detail, BORDER_TOP_LINE, STYLE_KEY, "", ""), 0,
                      STYLE_PLAIN, menu->rows[menu->cursor].help);
}

static void describe_for_screen_reader(const struct dashboard *d, struct text *out) {
    const struct menu_row *row = &menu->rows[menu->cursor];
    (void)d;
    if (menu->cursor < menu->count)
        text_appendf(out, "%s: %s", row->name, row->help);
}

/* Moves the cursor by the number of rows that the key scrolls.  It lands on the first choice at
 * least that far away, or else on the last choice in that direction. */
static void move_cursor(struct dashboard *d) {
    const int lines = key_scroll_lines(d), step = lines < 0 ? -1 : 1, from = menu->cursor;
    const int rows = touch_is_enabled() ? lines / TOUCH_ROWS : lines;
    for (int at = from + step; at >= 0 && at < menu->count; at += step) {
        if (menu->rows[at].kind != MENU_CHOICE)
            continue;
        menu->cursor = at;
        /* Multiplying by `step` makes both distances positive. */
        if ((at - from) * step >= rows * step)
            break;
    }
}

static void choose_row(struct dashboard *d) {
    if (menu->cursor >= menu->count || menu->rows[menu->cursor].kind != MENU_CHOICE)
        return;
    page_close_overlays(d);
    state.on_choice(d, menu);
}

static bool click(struct dashboard *d, struct click clicked) {
    if (clicked.target != CLICK_ROW)
        return false;
    menu->cursor = (int)clicked.number;
    choose_row(d);
    return true;
}

static bool is_searchable(const struct dashboard *d) {
    (void)d;
    return state.fill != NULL;
}

static void search(struct dashboard *d) {
    if (is_searchable(d))
        input_open(d, &search_page, &state.search, refill);
    else
        status_message_error(d, "this menu is too short for a search");
}

static const struct key_binding keys[] = {
    { "Enter", choose_row, "choose", "choose the row under the cursor", .aliases = "Space" },
    { "Up Down", move_cursor, "move", "move the cursor",
      .aliases = "Tab S-Tab " KEYS_SCROLL_ALIASES },
    { "/", search, "search", "examples: show only matching rows", .is_useful = is_searchable },
    {},
};

const struct page menu_page = {
    .title = "Menus",
    .kind = PAGE_SHEET,
    .keys = keys,
    .draw = draw,
    .handle_click = click,
    .describe_for_screen_reader = describe_for_screen_reader,
};
