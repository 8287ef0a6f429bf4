/* Draws the bars that a subject has described. */
#include "tui/pages/bars.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/pages/scene.h"

static const char *glyph_of(const struct scene *scene, const struct bar_mark *mark) {
    return scene->d->is_ascii && mark->ascii != NULL ? mark->ascii : mark->glyph;
}

void bars_draw_one(const struct scene *scene, uint8_t node, struct rect rect) {
    const struct bars *bars = &scene->bars;
    if (rect.cols <= 0)
        return;
    if (bars->empty_reason[node] != NULL) {
        cells_put_text(scene->cells, rect, 0, 0, STYLE_DIM, bars->empty_reason[node]);
        return;
    }

    /* Cells are numbered from the start of the run.  The bar grows to the right, and then moves by
     * whole cells, so that no mark flickers. */
    const int64_t now_us = time_max(scene->now_us, scene->state->now_us);
    const int64_t cell_us = bars->span_us / rect.cols, last = now_us / cell_us;
    const int64_t first = time_max(last - rect.cols + 1, 0);
    for (int64_t i = first; i <= last; i++) {
        const int index =
            bars->choose_mark(scene->view, node, i * cell_us, (i + 1) * cell_us, now_us);
        const struct bar_mark *mark = &bars->marks[index];
        cells_put_text(scene->cells, rect, 0, (int)(i - first), mark->style, glyph_of(scene, mark));
    }
}

static void draw_legend(const struct scene *scene, struct rect rect) {
    enum { GAP_COLS = 2 };
    int col = cells_put_text(scene->cells, rect, 0, 0, STYLE_DIM, scene->bars.title) + GAP_COLS;

    for (int i = 0; i < BAR_MARKS_MAX; i++) {
        const struct bar_mark *mark = &scene->bars.marks[i];
        if (mark->legend == NULL)
            continue;

        const char *entry = text_temp("%s %s", glyph_of(scene, mark), mark->legend);
        if (col + text_columns(entry) <= rect.cols)
            col += cells_put_text(scene->cells, rect, 0, col, mark->style, entry) + GAP_COLS;
    }
}

int bars_count(const struct bars *self) {
    return set_count(self->nodes) + (self->extra_name != NULL);
}

void bars_draw(const struct scene *scene, struct rect rect) {
    enum { COUNT_COLS = 32, WITH_COUNTS_COLS_MIN = 70 };
    const struct bars *bars = &scene->bars;
    const int name_cols = 1 + (bars->extra_name != NULL ? text_columns(bars->extra_name) : 1);
    const bool has_counts = bars->total.text[0] != '\0' && rect.cols >= WITH_COUNTS_COLS_MIN;
    const int bar_cols = rect.cols - name_cols - (has_counts ? COUNT_COLS : 0);
    int row = 0;
    if (rect.rows > bars_count(bars)) {
        draw_legend(scene, rect);
        row++;
    }

    /* In list layout, the nodes' bars are drawn in their rows instead. */
    for (uint8_t node = scene->layout.fits ? 0 : BAR_EXTRA; node < BARS_MAX && row < rect.rows;
         node++) {
        if (node == BAR_EXTRA ? bars->extra_name == NULL : !set_has(bars->nodes, node))
            continue;

        cells_put_text(scene->cells, rect, row, 0, STYLE_TITLE,
                       node == BAR_EXTRA ? bars->extra_name : node_name(node));
        bars_draw_one(scene, node,
                      (struct rect){ rect.row + row, rect.col + name_cols, 1, bar_cols });
        if (has_counts)
            draw_text_truncated(scene->cells, rect, row, name_cols + bar_cols + 1, COUNT_COLS - 1,
                                bars->counters[node].style, bars->counters[node].text);
        row++;
    }
}
