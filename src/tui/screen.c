#include "tui/screen.h"

#include <string.h>

#include "tui/logs/logs.h"
#include "tui/terminal/display.h"

/* What each page draws.  Dialogs of one line draw into the last two rows (footer.c). */
static page_function *const pages[PAGE_COUNT] = {
    [PAGE_MAIN] = main_draw,       [PAGE_SPACE_TIME] = space_time_draw,
    [PAGE_BELIEFS] = beliefs_draw, [PAGE_WHY] = why_draw,
    [PAGE_MENU] = menu_draw,       [PAGE_PARTITION] = partition_draw,
    [PAGE_CUT] = cut_draw,         [PAGE_PROMPT] = prompt_draw,
    [PAGE_FILTER] = filter_draw,   [PAGE_CONFIRM] = confirm_draw,
    [PAGE_HELP] = help_draw,       [PAGE_EVENTS] = events_draw,
    [PAGE_OUTPUT] = output_draw,
};

static page_function *const pages_of_logs[PAGE_COUNT] = {
    [PAGE_MAIN] = logs_main_draw,
    [PAGE_SPACE_TIME] = logs_lanes_draw,
    [PAGE_BELIEFS] = logs_members_draw,
};

static void draw_page(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    if (d->view->header.elect.logs) {
        logs_status_draw(d, layout, cells);
        pages_of_logs[d->page](d, layout, cells);
        return;
    }
    title_draw(d, layout, cells);
    status_draw(d, layout, cells);
    reader_draw(d, layout, cells);
    pages[d->page](d, layout, cells);
    notes_draw(d, layout, cells);
}

/* "needs at least 30x8" */
static void say_size(char line[48], const char *before, int cols, int rows, const char *after) {
    struct text words = text_in(line, 48);
    text_addf(&words, "%s%dx%d%s", before, cols, rows, after);
}

/* What remains to be said where nothing fits, in as many words as there is room for. */
static void draw_too_small(const struct dashboard *d, const struct layout *layout,
                           struct cells *cells) {
    char lines[3][48] = { "too small:", "", "q quits" };
    if (display_is_page()) lines[2][0] = '\0';
    const struct rect rect = { 0, 0, cells->rows, cells->cols };
    say_size(lines[1], "needs at least ", layout->cols_needed, layout->rows_needed, "");
    if (cells_width(lines[1]) <= rect.cols) {
        say_size(lines[0], display_is_page() ? "the page is " : "terminal is ", rect.cols,
                 rect.rows, ",");
    } else {
        say_size(lines[1], "needs ", layout->cols_needed, layout->rows_needed, "");
        if (cells_width(lines[1]) > rect.cols)
            say_size(lines[1], "", layout->cols_needed, layout->rows_needed, "");
        if (cells_width(lines[0]) > rect.cols) memcpy(lines[0], "needs", sizeof "needs");
    }
    const bool refused = d->answer_bad && d->answer[0] != '\0';
    const enum style last = refused ? STYLE_ERROR : STYLE_DIM;
    if (refused) {
        text_copy(lines[2], sizeof lines[2], d->answer);
    }
    const int first = rect.rows == 1 ? 1 : 0; /* what to do is more than what is wrong */
    const int top = rect.rows > 3 ? (rect.rows - 3) / 2 : 0;
    for (int i = first; i < 3; i++) {
        const int width = cells_width(lines[i]);
        const int col = width < rect.cols ? (rect.cols - width) / 2 : 0;
        (void)cells_text(cells, rect, top + i - first, col, i < 2 ? STYLE_PLAIN : last, lines[i]);
    }
}

/* Pages draw one set of glyphs; what a terminal cannot show is replaced at the end,
 * in one place, so that no page can forget it. */
static void to_ascii(struct cells *cells) {
    for (int row = 0; row < cells->rows; row++) {
        for (int col = 0; col < cells->cols; col++) {
            struct cell *cell = &cells->cell[row][col];
            cell->rune = (unsigned char)theme_ascii(cell->rune);
        }
    }
}

/* A projector loses what is grey: that becomes plain, and what is plain becomes bold. */
static void brighten(struct cells *cells) {
    for (int row = 0; row < cells->rows; row++) {
        for (int col = 0; col < cells->cols; col++) {
            uint8_t *style = &cells->cell[row][col].style;
            if (*style == STYLE_PLAIN) *style = STYLE_SELECTED;
            else if (*style == STYLE_DIM || *style == STYLE_LINK || *style == STYLE_FRAME)
                *style = STYLE_PLAIN;
        }
    }
}

void screen_draw(struct dashboard *d) {
    struct layout layout;
    struct cells *cells = &d->cells;
    REQUIRE(d->selected < d->view->nodes);
    cells_clear(cells, d->rows, d->cols);
    layout_of(d, &layout);
    output_look(d);
    if (layout.too_small) {
        draw_too_small(d, &layout, cells);
    } else {
        draw_page(d, &layout, cells);
        timeline_draw(d, &layout, cells);
        if (!display_is_page()) footer_draw(d, &layout, cells); /* a page has buttons */
        for (int i = 0; i < d->on_top_count; i++) {
            if (pages[d->on_top[i]] != NULL) pages[d->on_top[i]](d, &layout, cells);
        }
    }
    if (d->projector) brighten(cells);
    if (d->ascii) to_ascii(cells);
}
