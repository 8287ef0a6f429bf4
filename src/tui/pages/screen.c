/* Draws the whole screen: the open pages, and the rows around them. */
#include "tui/pages/screen.h"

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
#include "tui/pages/footer.h"
#include "tui/pages/lesson_pane.h"
#include "tui/pages/pages.h"
#include "tui/pages/status.h"
#include "tui/pages/timeline_row.h"
#include "tui/terminal/display.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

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
    /* dashboard_require_writable() rejects actions while the cluster is not visible. */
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
            footer_draw(d, layout.footer, cells);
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
