/* The events of log files in the sheet that lists them.
 *
 * A line of the list is an event and the number of `times` that it repeated.  d->now_us is the
 * moment shown.  Drawing calls take a clip rectangle, then a row and a column within it; a rect
 * is { row, col, rows, cols }.  cells_text() returns the text's width, cells_mark() sets reverse
 * video, and draw_lines() wraps a text within margins of one column and returns the next free
 * row. */
#include "tui/pages/logs_event_list.h"

#include "base/text.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/pages/logs_draw.h"
#include "tui/pages/page_events.h"
#include "view/view.h"

/* Adds the event's description with the members' whole names, so that a filter can find them. */
void logs_add_line(const struct view *view, const struct event *event, struct text *out) {
    struct names names;
    names_fit(&names, &view->header, NAME_BYTES);
    logged_describe(&view->header, &names, event, false, out);
}

/* Draws one event a row with its time of day, the newest (index 0 of the list) at the bottom.
 * The line of index `cursor` is highlighted, and kept in the middle if possible. */
void logs_draw_list(const struct dashboard *d, const struct event_list *list, int cursor,
                    struct rect rect, struct cells *cells) {
    enum { WIDE_COLS = 60, SECONDS_COLS = 9 };
    const struct logs_header *logs = &d->view->header.logs;
    const int rows = list->count < rect.rows ? list->count : rect.rows;
    /* A narrow screen cuts the time off after the seconds. */
    const int time_cols = rect.cols >= WIDE_COLS ? LOGGED_TIME_COLS : SECONDS_COLS;
    /* The index of the line in the bottom row. */
    int lowest = cursor > rows / 2 ? cursor - rows / 2 : 0;
    if (lowest > list->count - rows)
        lowest = list->count - rows;

    for (int row = 0; row < rows; row++) {
        const int at = lowest + rows - 1 - row;
        const struct view_line *line = list->line[at];
        /* At the right end go the repetitions, and the date if it is not the day shown. */
        struct text right = text_local(64);
        if (line->times > 1)
            text_addf(&right, " ×%u", line->times);

        if (!logs_same_day(logs, line->event.t_us, d->now_us) && rect.cols >= WIDE_COLS) {
            text_add(&right, "  ");
            logs_add_date(logs, line->event.t_us, &right);
        }

        const struct rect time = { rect.row + row, rect.col, 1, time_cols };
        /* One blank follows the time, and one is the right margin. */
        const struct rect words = { time.row, rect.col + time_cols + 1, 1,
                                    rect.cols - time_cols - 2 - text_columns(right.data) };
        logs_draw_time(d, &line->event, time, cells);
        logs_draw_event(d, &line->event, false, words, cells);
        draw_text_right(cells, rect, row, rect.cols - 1, STYLE_DIM, right.data);
        if (at == cursor)
            cells_mark(cells, rect, row, 0, rect.cols, true);
    }
}
