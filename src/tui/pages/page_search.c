/* Editing a line of text, and the dialog that searches the sheet below it. */
#include <string.h>

#include "base/text.h"
#include "tui/draw/draw.h"
#include "tui/model/dashboard.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"

void line_set(struct line *self, const char *text) {
    text_copy(self->text, sizeof self->text, text);
    self->length = self->cursor = (int)strlen(self->text);
}

void line_replace(struct line *self, int from, const char *text, size_t length) {
    const int end = from + (int)length, behind = self->length - self->cursor;
    if (end + behind >= TYPED_BYTES) return;
    memmove(self->text + end, self->text + self->cursor, (size_t)behind + 1);
    memcpy(self->text + from, text, length);
    self->cursor = end;
    self->length = end + behind;
}

int line_draw(const struct line *self, char sign, int error_at, struct rect rect,
              struct cells *cells) {
    const int room = rect.cols - 4, first = self->cursor > room ? self->cursor - room : 0;
    draw_erase(cells, rect);
    cells_put(cells, rect, 0, 1, (unsigned char)sign, STYLE_KEY);
    for (int i = first; i < self->length; i++) {
        cells_put(cells, rect, 0, 2 + i - first, (unsigned char)self->text[i],
                  i >= error_at ? STYLE_ERROR : STYLE_PLAIN);
    }
    cells_mark(cells, rect, 0, 2 + self->cursor - first, 1, true);
    return first;
}

/* ---- typing ---------------------------------------------------------------------------------- */

/* Only one line is edited at a time. */
static struct line *line;
static void (*on_change)(struct dashboard *d);

void input_open(struct dashboard *d, const struct page *page, struct line *edited,
                void (*changed)(struct dashboard *d)) {
    line = edited;
    on_change = changed;
    line->cursor = line->length;
    page_open(d, page);
}

bool input_type(struct dashboard *d, int code) {
    if (page_on_top(d)->kind != PAGE_INPUT) return false;
    if (code < ' ' || code > '~') return true;
    line_replace(line, line->cursor, &(char){ (char)code }, 1);
    on_change(d);
    return true;
}

static void edit(struct dashboard *d) {
    const bool at_end = line->cursor == line->length;
    int from = line->cursor;
    switch (d->key) {
    case CODE_LEFT:
    case CONTROL('B'): line->cursor -= from > 0; break;
    case CODE_RIGHT:
    case CONTROL('F'): line->cursor += !at_end; break;
    case CODE_HOME:
    case CONTROL('A'): line->cursor = 0; break;
    case CODE_END:
    case CONTROL('E'): line->cursor = line->length; break;
    case CODE_DELETE:
    case CONTROL('D'):
        line->cursor += !at_end;
        line_replace(line, from, "", 0);
        break;
    case CONTROL('W'):
        while (from > 0 && line->text[from - 1] == ' ') from--;
        while (from > 0 && line->text[from - 1] != ' ') from--;
        line_replace(line, from, "", 0);
        break;
    case CONTROL('U'): line_set(line, ""); break;
    case CODE_ESC:
    case CONTROL('G'):
        line_set(line, "");
        page_close(d);
        break;
    default: /* Backspace; in an empty line it deletes the : or / and so closes the dialog */
        if (line->length == 0) page_close(d);
        line_replace(line, from - (from > 0), "", 0);
    }
    on_change(d);
}

const struct key input_keys[] = {
    { "Left Right", edit, .help = "move in the line (also Home, End, ^A, ^E)",
      "Home End ^B ^F ^A ^E" },
    { "Backspace", edit, .help = "delete a character (also Delete); ^W a word, ^U the line",
      "Delete ^H ^D ^W ^U" },
    { "Esc", edit, "cancel", .also = "^G", .rank = 9, KEY_PINNED },
    { 0 },
};

/* ---- searching: the sheet below draws the line and what it finds ----------------------------- */

static struct sheet_state *searched;

static void scroll_to_top(struct dashboard *d) {
    (void)d;
    searched->top = 0;
}

void key_search(struct dashboard *d) {
    searched = sheet_state(d, page_on_top(d));
    input_open(d, &search_page, &searched->search, scroll_to_top);
}

bool is_searched(const struct dashboard *d, const struct page *page) {
    return page_on_top(d) == &search_page && d->on_top[d->on_top_count - 2] == page;
}

static bool is_on_menu(const struct dashboard *d) {
    return is_searched(d, &menu_page);
}

/* The key goes to the sheet below.  But Enter goes only to a menu; elsewhere it ends the typing. */
static void pass_down(struct dashboard *d) {
    const bool ends = d->key == CODE_ENTER && !is_on_menu(d);
    page_close(d);
    if (ends) return;
    const struct page *sheet = page_on_top(d);
    key_find(d, d->key)->press(d);
    if (page_on_top(d) == sheet) page_open(d, &search_page);
}

static const struct key keys[] = {
    { "Up Down", pass_down, "move", .useful = is_on_menu },
    { "Enter", pass_down, "do it", .help = "keep the filter; in a menu: choose the row" },
    { 0 },
};

const struct page search_page = {
    .title = "Searching",
    .kind = PAGE_INPUT,
    .keys = keys,
};
