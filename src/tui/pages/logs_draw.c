/* Drawing that is shared by the pages for log files, in which the election of a real cluster is
 * reconstructed from its logs.  The nodes of such a cluster are called members.  The weight of a
 * logged event is its importance: WEIGHT_STORY is a step of the story, WEIGHT_MARK also a mark
 * on the timeline.
 *
 * Drawing calls take a clip rectangle, then a row and a column within it; a rect is { row, col,
 * rows, cols }.  cells_text() returns the text's width, cells_mark() sets reverse video, and
 * draw_lines() wraps a text within margins of one column and returns the next free row.
 * text_in() starts an empty text in a buffer, so on a text's own buffer it clears it. */
#include "tui/pages/logs_draw.h"

#include "base/text.h"
#include "run/history.h"
#include "trace/event.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"

enum { WORDS_BYTES = 400 };

/* Returns the members' names, shortened to about a fifth of the screen's width. */
struct names logs_names(const struct dashboard *d) {
    enum { LEAST = 8, MOST = 26 };

    struct names names;
    names_fit(&names, &d->view->header, clamp(d->cols / 5, LEAST, MOST));
    return names;
}

const struct member_look logs_member_looks[MEMBER_COUNT] = {
    [MEMBER_UNKNOWN] = { STYLE_DIM, "┊" },         [MEMBER_WATCHER] = { STYLE_DIM, "│" },
    [MEMBER_STARTED] = { STYLE_DIM, "│" },         [MEMBER_FOLLOWER] = { STYLE_FOLLOWER, "│" },
    [MEMBER_CANDIDATE] = { STYLE_CANDIDATE, "┃" }, [MEMBER_ELECTED] = { STYLE_CANDIDATE, "┃" },
    [MEMBER_LEADER] = { STYLE_LEADER, "█" },       [MEMBER_HEARSAY] = { STYLE_LEADER, "█" },
    [MEMBER_POWERLESS] = { STYLE_WARN, "░" },      [MEMBER_STOPPED] = { STYLE_DOWN, "·" },
    [MEMBER_PAUSED] = { STYLE_STALLED, "‖" },      [MEMBER_DEAD] = { STYLE_DOWN, "·" },
    [MEMBER_FROZEN] = { STYLE_STALLED, "‖" },      [MEMBER_SILENT] = { STYLE_WARN, "┊" },
};

/* Draws the event's time of day; `rect` cuts off the digits that do not fit. */
void logs_draw_time(const struct dashboard *d, const struct event *event, struct rect rect,
                    struct cells *cells) {
    struct text time = text_local(LOGGED_TIME_COLS + 1);
    logged_add_time(&d->view->header.logs, event, &time);
    (void)cells_text(cells, rect, 0, 0, STYLE_DIM, time.data);
}

/* Draws the event's glyph and description in one row, in the brief form if the full one is too
 * long.  `ahead` says that it lies after the moment shown, which dims it. */
void logs_draw_event(const struct dashboard *d, const struct event *event, bool ahead,
                     struct rect rect, struct cells *cells) {
    const struct names names = logs_names(d);
    struct text words = text_local(WORDS_BYTES);
    /* The glyph and a blank take the first 2 columns.  The fourth argument asks for the brief
     * form. */
    logged_describe(&d->view->header, &names, event, false, &words);
    if (text_columns(words.data) > rect.cols - 2) {
        words = text_in(words.data, words.bytes);
        logged_describe(&d->view->header, &names, event, true, &words);
    }

    const bool dim = ahead || logged_weight(event) < WEIGHT_STORY;
    const char *glyph = logged_glyph(event);
    /* The style is the glyph's.  An event that is no line of a log is a violation, and
     * LOGGED_TWO_ACT says that two members can act as leader.  ★ is a leader, ● a follower and ◆
     * a candidate. */
    enum style style = logged_weight(event) == WEIGHT_MARK ? STYLE_WARN : STYLE_DIM;
    if (ahead)
        style = STYLE_DIM;
    else if (event->kind != EVENT_LOG || event->logged.what == LOGGED_TWO_ACT)
        style = STYLE_BAD;
    else if (text_equal(glyph, "★"))
        style = STYLE_LEADER;
    else if (text_equal(glyph, "●"))
        style = STYLE_FOLLOWER;
    else if (text_equal(glyph, "◆"))
        style = STYLE_CANDIDATE;

    (void)cells_text(cells, rect, 0, 0, style, glyph);
    draw_text_cut(cells, rect, 0, 2, rect.cols - 2, dim ? STYLE_DIM : STYLE_PLAIN, words.data);
}

/* Finds the last event before number `end` that comes from a log line, and copies it to *out.
 * Returns its number, or the history's count if there is none. */
size_t logs_last_event(const struct dashboard *d, size_t end, struct event *out) {
    const struct history *history = &d->playhead->history;
    /* HISTORY_TURNS leaves out only messages and other routine, so violations are passed over
     * here.  Searching backward (false) finds the last event before `end`. */
    do {
        end = history_find(history, HISTORY_TURNS, end, false, out);
    } while (end < history->count && out->kind != EVENT_LOG);
    return end;
}
