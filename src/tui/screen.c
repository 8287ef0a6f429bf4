/* The stack of open pages, and the whole screen drawn from it. */
#include <string.h>

#include "base/require.h"
#include "base/text.h"
#include "threads/sys.h"
#include "trace/subject.h"
#include "tui/draw/draw.h"
#include "tui/model/dashboard.h"
#include "tui/pages/logs_pages.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"
#include "tui/tui_main.h"

/* ---- which pages are open -------------------------------------------------------------------- */

const struct page *const pages[] = {
#define X(symbol) &symbol,
    PAGES(X)
#undef X
        NULL,
};

const char *view_name(int i) {
    for (const struct page *const *page = pages; *page != NULL; page++) {
        if ((*page)->name != NULL && i-- == 0) return (*page)->name;
    }
    return NULL;
}

const struct page *const *pages_of(const struct dashboard *d) {
    return d != NULL && d->session->header.subject == SUBJECT_LOGS ? logs_pages : pages;
}

enum { NOT_DRAWN = INT16_MAX }; /* top_max of a sheet that has just been opened */
static struct sheet_state sheets[ON_TOP_MAX + 1];

/* A page that is not open gets the one that it will have. */
struct sheet_state *sheet_state(const struct dashboard *d, const struct page *page) {
    int level = 0;
    while (level < d->on_top_count && d->on_top[level] != page) level++;
    return &sheets[level];
}

void pages_reset(struct dashboard *d) {
    memset(sheets, 0, sizeof sheets);
    for (const struct page *const *page = pages_of(d); *page != NULL; page++) {
        if ((*page)->state != NULL) memset((*page)->state, 0, (*page)->state_bytes);
    }
    d->page = pages_of(d)[0];
}

const struct page *page_on_top(const struct dashboard *d) {
    return d->on_top_count > 0 ? d->on_top[d->on_top_count - 1] : d->page;
}

void page_open(struct dashboard *d, const struct page *page) {
    if (page->kind == PAGE_FULL) {
        d->page = page;
        return;
    }
    REQUIRE(d->on_top_count < ON_TOP_MAX);
    d->on_top[d->on_top_count++] = page;
    sheet_state(d, page)->top_max = NOT_DRAWN;
}

void page_close(struct dashboard *d) {
    if (d->on_top_count == 0) return;
    const struct page *page = d->on_top[--d->on_top_count];
    sheets[d->on_top_count] = (struct sheet_state){ 0 };
    if (page->close != NULL) page->close();
}

void page_home(struct dashboard *d) {
    while (d->on_top_count > 0) page_close(d);
}

void key_page(struct dashboard *d) {
    const struct page *const *at = pages_of(d);
    int codes[KEY_CODES_MAX];
    const int code = d->key == CODE_F1 ? '?' : d->key;
    while ((*at)->key.label == NULL || key_codes(&(*at)->key, codes) == 0 || codes[0] != code) at++;
    if (*at == d->page) d->page = pages_of(d)[0];
    else if (*at == page_on_top(d)) page_close(d);
    else if ((*at)->open == NULL || (*at)->open(d)) page_open(d, *at);
}

bool page_open_named(struct dashboard *d, const char *name) {
    for (const struct page *const *at = pages_of(d); *at != NULL; at++) {
        const struct page *page = *at;
        if (page->name == NULL || strcmp(page->name, name) != 0) continue;
        if (page->kind != PAGE_FULL) page_home(d);
        if (page->kind == PAGE_FULL || page->open == NULL || page->open(d)) page_open(d, page);
        return true;
    }
    return false;
}

/* ---- sheets ---------------------------------------------------------------------------------- */

void sheet_add(struct sheet *self, enum style label_style, const char *label, enum style style,
               const char *text) {
    const int col = self->margin + (label != NULL ? self->label_cols : 0);
    const int cols = self->outer.cols - col - 3 > 1 ? self->outer.cols - col - 3 : 1;
    if (self->cells != NULL && label != NULL)
        draw_text_cut(self->cells, self->inner, self->row, self->margin, self->label_cols - 1,
                      label_style, label);
    do {
        const char *from = text;
        const size_t bytes = (size_t)draw_wrap(from, cols, &text);
        const int row = self->row++;
        if (self->cells == NULL || row < 0 || row >= self->inner.rows) continue;
        struct text line = text_local(4 * CELLS_COLS_MAX);
        text_add_n(&line, from, bytes);
        draw_text_cut(self->cells, self->inner, row, col, cols, style, line.at);
        const int at = self->highlight != NULL ? text_find(from, bytes, self->highlight) : -1;
        if (at >= 0)
            cells_mark(self->cells, self->inner, row, col + at, text_columns(self->highlight),
                       true);
    } while (*text != '\0');
}

void sheet_draw(struct dashboard *d, const struct page *page, struct sheet *self) {
    struct sheet_state *at = sheet_state(d, page);
    page->fill(d, self);
    const int lines = self->row;
    if (self->shrinks && self->outer.rows > lines + 2) self->outer.rows = lines + 2;
    const int rows = self->outer.rows - 2;
    const bool at_end = self->follows && (at->top_max == NOT_DRAWN || at->top >= at->top_max);
    at->top_max = rows > 0 && lines > rows ? lines - rows : 0;
    if (at_end || at->top > at->top_max) at->top = at->top_max;
    if (self->note.at[0] == '\0' && at->top_max > 0)
        self->note = short_format("%d–%d of %d", at->top + 1, at->top + rows, lines);
    self->cells = &d->cells;
    self->inner = draw_sheet(self->cells, self->outer, self->title, self->note.at);
    self->row = -at->top;
    page->fill(d, self);
}

/* ---- the screen ------------------------------------------------------------------------------ */

/* A click presses `code`; one on a word of the label presses the key of that name. */
static int draw_key(const struct key *key, int code, struct rect rect, int col,
                    struct cells *cells) {
    struct rect place = { rect.row, rect.col + col, 1, 0 };
    cells_begin(cells, CLICK_KEY, (uint32_t)code);
    col += cells_text(cells, rect, 0, col, STYLE_KEY, key->label) + 1;
    col += cells_text(cells, rect, 0, col, STYLE_DIM, key->word);
    cells_end(cells);
    for (const char *at = key->label; *at != '\0'; at += place.cols, place.col += place.cols) {
        const size_t length = strcspn(at, " ");
        const int named = code_by_name(at, length);
        place.cols = (int)length + (at[length] == ' ');
        if (named != CODE_NONE) cells_rect_click(cells, place, CLICK_KEY, (uint32_t)named);
    }
    return col;
}

/* The keys that are useful now.  The last ones give way first, but pinned ones after all others. */
static void draw_footer(const struct dashboard *d, struct rect rect, struct cells *cells) {
    enum { GAP = 2 };
    const struct key *keys[KEYS_MAX];
    int codes[KEYS_MAX], cols = 0;
    const int count = keys_of(d, page_on_top(d), keys);
    const bool few = d->projector && page_on_top(d) == pages_of(d)[0];
    for (int pinned = 1; pinned >= 0; pinned--) {
        bool full = cols > rect.cols;
        for (int i = 0; i < count; i++) {
            const struct key *key = keys[i];
            if (((key->flags & KEY_PINNED) != 0) != pinned) continue;
            const bool wanted = key->word != NULL && (pinned || !few || key->press == key_read_on);
            codes[i] = wanted && !full ? key_if_useful(d, key) : CODE_NONE;
            if (codes[i] == CODE_NONE) continue;
            cols += text_columns(key->label) + 1 + text_columns(key->word) + GAP;
            full = cols > rect.cols;
            if (full) codes[i] = CODE_NONE;
        }
    }
    for (int i = 0, col = 1; i < count; i++) {
        if (codes[i] != CODE_NONE) col = draw_key(keys[i], codes[i], rect, col, cells) + GAP;
    }
}

/* Done here for all pages, so that none can forget it: a projector loses grey, so every style
 * moves up by one; and with --ascii every cell ends up in 0x20..0x7e. */
static void adapt_to_display(const struct dashboard *d, struct cells *cells) {
    for (int row = 0; row < cells->rows; row++) {
        for (int col = 0; col < cells->cols; col++) {
            struct cell *cell = &cells->cell[row][col];
            const bool grey =
                cell->style == STYLE_DIM || cell->style == STYLE_LINK || cell->style == STYLE_FRAME;
            if (d->projector && cell->style == STYLE_PLAIN) cell->style = STYLE_SELECTED;
            if (d->projector && grey) cell->style = STYLE_PLAIN;
            if (d->ascii)
                *cell = (struct cell){ (unsigned char)theme_ascii(cell->rune), .style = cell->style,
                                       .reverse = cell->reverse };
        }
    }
}

void screen_draw(struct dashboard *d) {
    struct layout layout;
    struct cells *cells = &d->cells;
    REQUIRE(d->selected < d->view->nodes);
    cells_clear(cells, d->rows, d->cols);
    layout_of(d, &layout);
    if (layout.too_small) {
        const char *needs =
            text_temp("needs %dx%d, has %dx%d%s", layout.cols_needed, layout.rows_needed, d->cols,
                      d->rows, IN_BROWSER ? "" : "; q quits");
        const bool refused = d->answer_bad && d->answer[0] != '\0';
        draw_lines(cells, (struct rect){ 0, 0, d->rows, d->cols }, 0,
                   refused ? STYLE_ERROR : STYLE_PLAIN, refused ? d->answer : needs);
    } else {
        if (d->view->header.subject == SUBJECT_LOGS) {
            logs_status_draw(d, &layout, cells);
        } else {
            title_draw(d, &layout, cells);
            status_draw(d, &layout, cells);
            lesson_pane_draw(d, &layout, cells);
        }
        d->page->draw(d, &layout, cells);
        notes_draw(d, &layout, cells);
        timeline_draw(d, &layout, cells);
        if (!IN_BROWSER) draw_footer(d, layout.footer, cells); /* a browser has buttons */
        for (int i = 0; i < d->on_top_count; i++) {
            const struct page *page = d->on_top[i];
            struct sheet usual = { page->title, draw_narrowed(layout.body, SHEET_COLS), .margin = 1,
                                   .label_cols = 12 };
            if (page->draw != NULL) page->draw(d, &layout, cells);
            else if (page->fill != NULL) sheet_draw(d, page, &usual);
        }
    }
    if (d->projector || d->ascii) adapt_to_display(d, cells);
}
