/* Draws the timeline: event marks, outages, split brains and the playhead. */
#include "tui/pages/timeline_row.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/compact.h"
#include "runtime/session/history.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"

enum { LABEL_COLS = 9 };

/* Geometry of the last frame, for clicks. */
static struct {
    struct rect rect;
    int64_t span_us;
} line;

/* Returns the start time of a column: span_us * col / cols, computed without overflow.  `col` may
 * be one past the last. */
static int64_t timeline_us(int col) {
    return line.span_us / line.rect.cols * col +
           line.span_us % line.rect.cols * col / line.rect.cols;
}

/* Returns the time span of the timeline for a run that has reached end_us.  The span grows in
 * steps, so that marks stay in place for a while. */
static int64_t span_for(const struct dashboard *d, int64_t end_us) {
    static const int steps_s[] = { 10, 20, 30, 60, 120, 180, 300, 600, 1200, 1800, 3600 };
    int64_t span_us = 0;
    /* A fully loaded recording does not grow.  The span is never 0. */
    if (!d->is_live && !d->is_loading)
        return time_max(end_us, 1);

    for (size_t i = 0; span_us < time_max(end_us, 1); i++)
        span_us = i < COUNT_OF(steps_s) ? steps_s[i] * US_PER_S : 2 * span_us;
    return span_us;
}

void timeline_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static const struct {
        uint32_t rune;
        enum style style;
    } marks[MARK_COUNT] = {
        [MARK_VIOLATION] = { '!', STYLE_BAD },
        [MARK_KILL] = { U'✖', STYLE_DOWN },
        [MARK_CUT] = { U'✂', STYLE_CUT },
        [MARK_LEADER] = { U'★', STYLE_LEADER },
        [MARK_LEASE_EXPIRED] = { U'☆', STYLE_LEADER },
        [MARK_PAUSE] = { U'‖', STYLE_PAUSED },
        [MARK_OTHER] = { U'·', STYLE_PLAIN },
    };
    if (layout->timeline.rows == 0)
        return;

    const int64_t first_us = history_earliest_us(&d->playhead->history);
    const int64_t now_us = d->now_us;
    const int64_t end_us = dashboard_newest_us(d);
    const struct rect rect = { layout->timeline.row, 1, 1, layout->timeline.cols - 1 - LABEL_COLS };
    int dropped_cols = 0, playhead = 0;
    line.rect = rect;
    line.span_us = span_for(d, end_us);

    struct marks so_far;
    playhead_copy_marks(d->playhead, end_us, &so_far);

    for (int col = 0; col < rect.cols; col++) {
        const int64_t from_us = timeline_us(col), to_us = timeline_us(col + 1);
        /* The last column includes its end, where the newest mark may be. */
        const enum mark mark =
            playhead_find_mark(&d->playhead->marks, from_us, to_us + (col == rect.cols - 1));
        const enum health health = playhead_find_health(&so_far, from_us, to_us);
        if (to_us <= first_us)
            cells_put(cells, rect, 0, dropped_cols++, U'─', STYLE_DIM);
        else if (mark != MARK_COUNT)
            cells_put(cells, rect, 0, col, marks[mark].rune, marks[mark].style);
        else if (health == HEALTH_SPLIT_BRAIN) /* in ASCII, a block would look like the line */
            cells_put(cells, rect, 0, col, d->is_ascii ? U'!' : U'█', STYLE_ERROR);
        else if (health == HEALTH_OUTAGE)
            cells_put(cells, rect, 0, col, U'░', STYLE_WARN);
        else if (from_us < now_us)
            cells_put(cells, rect, 0, col, U'━', STYLE_BAR);
        else
            cells_put(cells, rect, 0, col, from_us < end_us ? U'╌' : ' ', STYLE_BAR_EMPTY);
        if (from_us <= now_us)
            playhead = col;
    }

    /* Label the columns of dropped history if one stays visible on each side of the label. */
    if (dropped_cols > (int)sizeof " discarded ")
        cells_put_text(cells, rect, 0, 1, STYLE_DIM, " discarded ");

    if (d->playhead->is_past)
        cells_set_reverse(cells, rect, 0, playhead, 1, true);

    for (int col = 0; col < rect.cols && timeline_us(col) <= end_us; col++)
        cells_set_rect_click(cells, (struct rect){ rect.row, 1 + col, 1, 1 }, CLICK_TIME,
                             (uint32_t)col);

    /* Dragging to the left edge seeks to the start. */
    cells_set_rect_click(cells, (struct rect){ rect.row, 0, 1, 1 }, CLICK_TIME, 0);

    const uint32_t read_permille = d->session->engine.progress_permille;
    struct short_text label = compact_duration(line.span_us);
    if (d->is_loading)
        label = short_format(read_permille == 0 ? "reading" : "%u%% read", read_permille / 10);
    draw_text_right(cells, layout->timeline, 0, layout->timeline.cols - 1, STYLE_DIM, label.data);
}

void timeline_seek(struct dashboard *d, uint32_t column) {
    const int64_t to_us = timeline_us((int)column + 1);
    d->playhead->is_playing = false;
    playhead_seek_mark(d->playhead, timeline_us((int)column), to_us);
    status_message_warn_if_dropped(d, to_us - 1);
    dashboard_update_view(d);
}
