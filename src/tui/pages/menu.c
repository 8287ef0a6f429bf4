/* A list to choose from, on top of a page. */
#include "tui/draw/parts.h"
#include "tui/pages/pages.h"

enum {
    MENU_COLS = 116,
    HELP_COLS_MIN = 24, /* beside the names; with less the names stand alone */
    LIST_ROWS_MIN = 2,
    LINE_ROWS_MIN = 6, /* inside; with less there is no line between list and text */
    DETAIL_ROWS_MAX = 4,
};

/* Where what is. */
struct places {
    struct rect outer;
    int list_rows, detail_rows; /* inside; detail: of the text under the cursor, in full */
    int line_rows;              /* between both */
    int name_cols, help_cols;   /* help_cols 0: no room beside the names */
};

static int wrapped_rows(const char *text, int cols) {
    int rows = 0;
    while (*text != '\0') {
        (void)draw_wrap(text, cols, &text);
        rows++;
    }
    return rows;
}

static void place_columns(const struct menu *menu, int cols, struct places *out) {
    for (int i = 0; i < menu->count; i++) {
        const int width = cells_width(menu->row[i].name);
        if (width > out->name_cols) out->name_cols = width;
    }
    out->help_cols = cols - out->name_cols - 4;
    if (out->help_cols >= HELP_COLS_MIN) return;
    out->help_cols = 0;
    out->name_cols = cols - 2;
}

/* Rows for the text under the cursor, the same for all rows; 0: all are seen whole. */
static int detail_rows(const struct menu *menu, const struct places *places, int cols) {
    int rows = 0;
    for (int i = 0; i < menu->count; i++) {
        const char *help = menu->row[i].help;
        if (menu->row[i].note || cells_width(help) <= places->help_cols) continue;
        const int needed = wrapped_rows(help, cols - 2);
        if (needed > rows) rows = needed;
    }
    return rows < DETAIL_ROWS_MAX ? rows : DETAIL_ROWS_MAX;
}

static struct places places_of(const struct menu *menu, const struct layout *layout) {
    struct rect room = layout->body;
    if (menu->fill != NULL) { /* a long one: all that is between the title and the answers */
        room.row = layout->status.row;
        room.rows = layout->message.row - room.row;
    }
    struct places out = { .outer = draw_narrowed(room, MENU_COLS) };
    place_columns(menu, out.outer.cols - 2, &out);
    out.detail_rows = detail_rows(menu, &out, out.outer.cols - 2);
    out.line_rows = out.detail_rows > 0 && out.outer.rows - 2 >= LINE_ROWS_MIN ? 1 : 0;
    const int wanted = menu->count + out.line_rows + out.detail_rows + 2;
    if (out.outer.rows > wanted && menu->fill == NULL) {
        out.outer.row += (out.outer.rows - wanted) / 2;
        out.outer.rows = wanted;
    }
    const int left = out.outer.rows - 2 - out.line_rows;
    if (out.detail_rows > left - LIST_ROWS_MIN) out.detail_rows = left - LIST_ROWS_MIN;
    if (out.detail_rows < 0) out.detail_rows = 0;
    out.list_rows = left - out.detail_rows;
    return out;
}

/* The row that is drawn first, so that the cursor is in sight, and a little of what follows. */
static int first_row(const struct menu *menu, int rows) {
    const int ahead = menu->at + rows / 4, last = ahead < menu->count ? ahead : menu->count - 1;
    return last < rows ? 0 : last - rows + 1;
}

static void draw_list(const struct menu *menu, const struct places *places, struct rect rect,
                      struct cells *cells) {
    const int first = first_row(menu, places->list_rows);
    for (int i = 0; i < places->list_rows && first + i < menu->count; i++) {
        const struct menu_row *row = &menu->row[first + i];
        const bool here = first + i == menu->at;
        cells_begin(cells, row->note ? CLICK_NOTHING : CLICK_ROW, (uint32_t)(first + i));
        enum style name = here ? STYLE_KEY : row->note ? STYLE_DIM : STYLE_PLAIN;
        if (row->heading) name = STYLE_TITLE;
        draw_text_cut(cells, rect, i, 1, places->name_cols, name, row->name);
        if (places->help_cols > 0) {
            draw_text_cut(cells, rect, i, 3 + places->name_cols, places->help_cols,
                          here ? STYLE_PLAIN : STYLE_DIM, row->help);
        }
        if (here) cells_mark(cells, rect, i, 0, rect.cols, true);
    }
    cells_end(cells);
}

/* The text under the cursor, from its beginning to its end. */
static void draw_detail(const struct menu *menu, const struct places *places, struct rect rect,
                        struct cells *cells) {
    const char *text = menu->row[menu->at].help;
    const int top = places->list_rows + places->line_rows, indent = places->line_rows > 0 ? 1 : 2;
    for (int col = 0; places->line_rows > 0 && col < rect.cols + 2; col++) {
        const bool left = col == 0, right = col == rect.cols + 1;
        cells_put(cells, places->outer, top, col,
                  left    ? 0x251c
                  : right ? 0x2524
                          : 0x2500,
                  STYLE_KEY);
    }
    for (int i = 0; i < places->detail_rows && *text != '\0'; i++) {
        char line[sizeof menu->row[0].help];
        const char *from = text;
        const int bytes = draw_wrap(text, rect.cols - 1 - indent, &text);
        const bool last = i + 1 == places->detail_rows;
        struct text words = text_in(line, sizeof line);
        text_add_n(&words, from, last ? strlen(from) : (size_t)bytes);
        draw_text_cut(cells, rect, top + i, indent, rect.cols - 1 - indent, STYLE_PLAIN, line);
    }
}

void menu_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct menu *menu = &d->menu;
    const struct places places = places_of(menu, layout);
    const bool searched = menu_is_searched(d);
    const int below = menu->count - first_row(menu, places.list_rows) - places.list_rows;
    struct text title = text_local(TYPED_BYTES + 32), more = text_local(32);
    text_addf(&title, "%s%s", searched ? "search /" : menu->title, searched ? d->search.text : "");
    if (below > 0) text_add(&more, "more ↓");
    const struct rect rect = draw_sheet(cells, places.outer, title.at, more.at);
    if (searched) cells_mark(cells, places.outer, 0, 11 + d->search.cursor, 1, true);
    draw_list(menu, &places, rect, cells);
    if (places.detail_rows > 0 && menu->at < menu->count) draw_detail(menu, &places, rect, cells);
}

/* ---- filling it ---------------------------------------------------------------------------- */

void menu_open(struct dashboard *d, const char *title,
               void (*on_choice)(struct dashboard *d, int row)) {
    d->menu.title = title;
    d->menu.choose = on_choice;
    d->menu.fill = NULL;
    d->menu.count = d->menu.at = 0;
    page_open(d, PAGE_MENU);
}

void menu_add(struct dashboard *d, const char *name, const char *help) {
    REQUIRE(d->menu.count < MENU_ROWS_MAX);
    struct menu_row *row = &d->menu.row[d->menu.count++];
    text_copy(row->name, sizeof row->name, name);
    text_copy(row->help, sizeof row->help, help);
    row->note = row->heading = false;
}

void menu_add_note(struct dashboard *d, const char *name, const char *help) {
    menu_add(d, name, help);
    d->menu.row[d->menu.count - 1].note = true;
}

void menu_add_heading(struct dashboard *d, const char *name) {
    menu_add_note(d, name, "");
    d->menu.row[d->menu.count - 1].heading = true;
}

bool menu_is_searched(const struct dashboard *d) {
    return page_on_top(d) == PAGE_SEARCH && d->on_top[d->on_top_count - 2] == PAGE_MENU;
}

void menu_refill(struct dashboard *d) {
    if (page_on_top(d) != PAGE_MENU && !menu_is_searched(d)) return;
    d->menu.count = 0;
    d->menu.fill(d);
}

/* ---- keys ------------------------------------------------------------------------------------ */

static bool is_choice(const struct menu *menu, int at) {
    return at >= 0 && at < menu->count && !menu->row[at].note;
}

/* From choice to choice, never beyond the ends. */
void key_menu_move(struct dashboard *d, int code) {
    struct menu *menu = &d->menu;
    const int rows = lines_of(d, code), step = rows < 0 ? -1 : 1;
    int at = menu->at + rows;
    if (page_on_top(d) != PAGE_MENU && !menu_is_searched(d)) { /* the help is searched */
        key_scroll(d, code);
        return;
    }
    if (at >= menu->count) at = menu->count - 1;
    if (at < 0) at = 0;
    int to = at;
    while (to >= 0 && to < menu->count && !is_choice(menu, to)) to += step;
    if (!is_choice(menu, to)) { /* behind the last choice: back to it */
        to = at;
        while (to >= 0 && to < menu->count && !is_choice(menu, to)) to -= step;
    }
    menu->at = is_choice(menu, to) ? to : 0;
}

void key_menu_choose(struct dashboard *d, int code) {
    (void)code;
    page_home(d);
    if (is_choice(&d->menu, d->menu.at)) d->menu.choose(d, d->menu.at);
}

void key_menu_search(struct dashboard *d, int code) {
    (void)code;
    line_set(&d->search, "");
    if (d->menu.fill != NULL) page_open(d, PAGE_SEARCH);
    else answer_refuse(d, "this menu is too short for a search");
}
