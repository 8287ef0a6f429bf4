/* The space-time page for log files.  Each member of the cluster has a vertical lane, and time
 * runs downwards.  Each event takes one row, however far apart they are; a row of its own (a
 * gap) says how long nothing happened.
 *
 * Events are known by their number in the history, and the history's count stands for "none".
 * An event's weight is its importance.  It is `caused` if the logs show the message behind it,
 * which is drawn as an arrow.  The functions in `keys` handle the key in d->key.
 *
 * The weights rise from WEIGHT_DETAIL over WEIGHT_STORY to WEIGHT_MARK.  An event's `node` is
 * its member, and `from` the sender of the message behind it.  history_has() is false for "none"
 * and for events that were dropped to save memory.  dashboard_shown_events() is the number of
 * events up to the moment shown.  d->picked_in_lanes is kept in the dashboard because rereading
 * the logs has to correct it.
 *
 * Drawing calls take a clip rectangle, then a row and a column within it; a rect is { row, col,
 * rows, cols }.  cells_text() returns the text's width, cells_mark() sets reverse video, and
 * draw_lines() wraps a text within margins of one column and returns the next free row.  A click
 * on what is drawn between cells_begin() and cells_end() refers to the thing named there.
 * text_in() starts an empty text in a buffer, so on a text's own buffer it clears it. */
#include "tui/pages/logs_lanes.h"

#include <sys/stat.h>

#include "base/text.h"
#include "run/history.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "trace/state.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/past.h"
#include "tui/pages/logs_draw.h"
#include "tui/pages/page_events.h"
#include "tui/pages/pages.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "why/words.h"

enum { PAUSE_US = 10000000, WORDS_BYTES = 320 };

static struct {
    int zoom;    /* -1, 0 or 1: see is_shown() */
    bool picked; /* the user has put the cursor on d->picked_in_lanes */
} shown;

/* Where the parts of a row are: the time, the lanes from first_col on, and the event's words. */
struct lanes {
    const struct dashboard *d;
    struct cells *cells;
    struct rect rect; /* of the rows of events */
    int time_cols, first_col, spacing, words_col;
};

/* ---- which events ---------------------------------------------------------------------------- */

/* Does the event get a row at the current zoom?  Zoom 0 shows the story's steps and the messages
 * with both ends known; 1 shows all lines, -1 only the most important. */
static bool is_shown(const struct event *event) {
    if (event->kind != EVENT_LOG)
        return false; /* a violation only repeats its cause */
    const bool arrow = event->logged.caused && shown.zoom == 0;
    return arrow || (int)logged_weight(event) >= WEIGHT_STORY - shown.zoom;
}

/* Finds the shown event after (`forward`) or before event `number`, and copies it to *out.
 * Returns its number, or the history's count if there is none. */
static size_t neighbour(const struct dashboard *d, size_t number, bool forward, struct event *out) {
    const struct history *history = &d->playhead->history;
    do {
        /* history_find() includes `number` only when it searches forward, hence the + 1 then.
         * HISTORY_TURNS are all events but the routine of messages. */
        number = history_find(history, HISTORY_TURNS, number + forward, forward, out);
    } while (number < history->count && !is_shown(out));
    return number;
}

/* Returns the number of the event under the cursor: the picked one, or else the last one up to
 * the moment shown, or else the very first. */
static size_t cursor_of(const struct dashboard *d) {
    static struct event event;
    const struct history *history = &d->playhead->history;
    if (shown.picked && history_has(history, d->picked_in_lanes))
        return d->picked_in_lanes;
    const size_t last = neighbour(d, dashboard_shown_events(d), false, &event);
    return last < history->count ? last : neighbour(d, history->first, true, &event);
}

/* Returns the number of the event under the cursor of the event list, or SIZE_MAX if that list
 * is empty.  An event's `seq` is its number plus one. */
static size_t picked_in_list(const struct dashboard *d) {
    /* For log files, that sheet's `top` is the index of the line under its cursor. */
    const struct sheet_state *at = page_sheet_state(d, &events_page);
    const struct event_list *list = events_matching(d->view, at->search.text);
    return at->top < list->count ? (size_t)list->line[at->top]->event.seq - 1 : SIZE_MAX;
}

/* Returns the number of the event that the user points at: in the event list, in this diagram or
 * in the story, and by default the last one so far.  Returns the history's count if there is
 * none. */
size_t logs_pointed_at(const struct dashboard *d) {
    static struct event event;
    const struct history *history = &d->playhead->history;
    size_t number = logs_last_event(d, dashboard_shown_events(d), &event);
    /* page_on_top() is the sheet or page that gets the keys, and page_full() the page below all
     * sheets.  A step's `first` is the number of its first event. */
    if (page_on_top(d) == &events_page)
        number = picked_in_list(d);
    else if (page_full(d) == &logs_lanes_page)
        number = cursor_of(d);
    else if (dashboard_is_home(d) && d->story_cursor.picked)
        number = d->story_cursor.story.step[d->story_cursor.at].first;

    return history_has(history, number) ? number : history->count;
}

/* Do two events at these times get a gap row between them?  They do after a long pause, and when
 * the date changes. */
static bool is_gap(const struct dashboard *d, int64_t from_us, int64_t to_us) {
    return to_us - from_us >= PAUSE_US || !logs_same_day(&d->view->header.logs, from_us, to_us);
}

/* Moves *number over shown events, forward or back, by at most `rows` rows; gaps count as rows.
 * Returns how many rows it moved. */
static int walk(const struct dashboard *d, size_t *number, bool forward, int rows) {
    static struct event event;
    int64_t t_us = history_get(&d->playhead->history, *number, &event)->t_us;
    for (int moved = 0;; t_us = event.t_us) {
        const size_t next = neighbour(d, *number, forward, &event);
        if (next == d->playhead->history.count)
            return moved;

        const int step = 1 + (forward ? is_gap(d, t_us, event.t_us) : is_gap(d, event.t_us, t_us));
        if (moved + step > rows)
            return moved;

        moved += step;
        *number = next;
    }
}

/* ---- rows ------------------------------------------------------------------------------------ */

static int col_of(const struct lanes *lanes, int node) {
    return lanes->first_col + node * lanes->spacing;
}

/* Draws one row of every lane in the look of its member's status.  A '?' marks what is only
 * inferred from the logs. */
static void draw_lanes(const struct lanes *lanes, const struct state *state, int row) {
    for (int node = 0; node < state->elect.nodes; node++) {
        const struct logged_member *member = &state->logs.member[node];
        const int col = col_of(lanes, node);
        (void)cells_text(lanes->cells, lanes->rect, row, col,
                         logs_member_looks[member->status].style,
                         logs_member_looks[member->status].lane);
        /* `cut_off`, that the member probably reaches no others, is always inferred. */
        if (member_status_info[member->status].inferred || member->cut_off)
            cells_put(lanes->cells, lanes->rect, row, col + 1, '?', STYLE_DIM);
    }
}

/* Draws the message that caused the event as an arrow from sender to receiver, behind the lanes
 * in between, and labels it if the lanes are far enough apart. */
static void draw_arrow(const struct lanes *lanes, const struct event *event, int row) {
    const int from = col_of(lanes, event->from), to = col_of(lanes, event->node);
    const int step = to > from ? 1 : -1;
    struct text word = text_local(EVENT_WORD_BYTES);

    for (int col = from + step; col != to; col += step) {
        if (cells_at(lanes->cells, lanes->rect, row, col) == ' ')
            cells_put(lanes->cells, lanes->rect, row, col, U'─', STYLE_PRE_VOTE);
    }

    cells_put(lanes->cells, lanes->rect, row, to - step, step > 0 ? U'▸' : U'◂', STYLE_PRE_VOTE);
    /* `topic` is the message's name.  It needs 4 columns more: the sender's lane, a dash on each
     * side, and the arrowhead.  It starts 2 columns from the sender's lane. */
    text_addf(&word, "%s", event->topic);
    const int cols = text_columns(word.data);
    if (cols + 4 > lanes->spacing)
        return;

    (void)cells_text(lanes->cells, lanes->rect, row, step > 0 ? from + 2 : from - 1 - cols,
                     STYLE_PRE_VOTE, word.data);
}

/* Draws the event's time.  *above is the last time that was drawn, and is updated.  A coarser
 * "10:43.6" below "10:43.687" would look earlier, so it is replaced by "~approximate". */
static void draw_time(const struct lanes *lanes, const struct event *event, int row,
                      struct text *above) {
    struct text time = text_local(LOGGED_TIME_COLS + 1);
    const struct rect rect = { lanes->rect.row + row, lanes->rect.col, 1, lanes->time_cols };
    logged_add_time(&lanes->d->view->header.logs, event, &time);
    /* The first character is a blank, or ~ for an uncertain time, and is not compared.  If the
     * columns cut both times to the same length, the difference does not show. */
    const bool coarser = time.length < above->length && (int)time.length < rect.cols &&
                         text_starts(above->data + 1, time.data + 1);
    (void)cells_text(lanes->cells, rect, 0, 0, STYLE_DIM, coarser ? "~approximate" : time.data);
    if (coarser)
        return;

    *above = text_in(above->data, above->bytes);
    text_add(above, time.data);
}

/* Draws the row of event `number`: its time, the lanes in the state `after` it, its glyph or
 * arrow, and its description.  *above is as for draw_time(). */
static void draw_event(const struct lanes *lanes, const struct state *after,
                       const struct event *event, size_t number, int row, struct text *above) {
    const struct rect rect = lanes->rect;
    const uint8_t nodes = after->elect.nodes;
    cells_begin(lanes->cells, CLICK_EVENT, (uint32_t)number);
    draw_time(lanes, event, row, above);
    draw_lanes(lanes, after, row);

    /* The glyph goes on the lane of the member whose status changes.  The event "two say that
     * they lead" concerns the other of the two. */
    const bool of_other = event->logged.what == LOGGED_TWO_SAY;
    const uint8_t node = of_other ? event->other_member : event->node;
    /* since_us is when a member got its status.  `node` is NODE_NONE if no member is concerned. */
    const bool changes =
        node < nodes && (of_other || after->logs.member[node].since_us == event->t_us);
    /* A watcher only observes the others, and gets no glyph on its lane. */
    if (changes && !event->logged.watcher && logged_weight(event) >= WEIGHT_STORY)
        (void)cells_text(lanes->cells, rect, row, col_of(lanes, node),
                         logs_member_looks[after->logs.member[node].status].style,
                         logged_glyph(event));
    /* An arrow needs two different members as its ends. */
    if (event->logged.caused && event->node < nodes && event->from < nodes &&
        event->from != event->node)
        draw_arrow(lanes, event, row);

    logs_draw_event(lanes->d, event, number >= dashboard_shown_events(lanes->d),
                    (struct rect){ rect.row + row, rect.col + lanes->words_col, 1,
                                   rect.cols - lanes->words_col },
                    lanes->cells);
    cells_end(lanes->cells);
}

/* Draws the events around event number `cursor`, with gap rows between them.  The cursor is a
 * third of the way down, unless the events end before the rows do. */
static void draw_rows(const struct lanes *lanes, size_t cursor) {
    static struct moment moment;
    static struct event event;
    const struct dashboard *d = lanes->d;
    const struct history *history = &d->playhead->history;
    const int rows = lanes->rect.rows;
    struct text above = text_local(LOGGED_TIME_COLS + 1);
    size_t number = cursor, last = cursor;

    /* Count the rows below the cursor, then go up by the remaining ones to the first event to
     * draw. */
    (void)walk(d, &number, false, rows - 1 - walk(d, &last, true, rows - 1 - rows / 3));
    history_get(history, number, &event);

    for (int row = 0; row < rows; row++) {
        /* The state after this event; `moment` lets history_view() go on from its last call. */
        const struct state *after = history_view(history, &moment, number + 1)->state;
        const int64_t t_us = event.t_us;
        draw_event(lanes, after, &event, number, row, &above);
        if (number == cursor)
            cells_mark(lanes->cells, lanes->rect, row, 0, lanes->time_cols, true);

        number = neighbour(d, number, true, &event);
        if (number == history->count)
            return;
        /* A gap uses up the next row, if there is one. */
        if (!is_gap(d, t_us, event.t_us) || ++row == rows)
            continue;

        draw_lanes(lanes, after, row);

        /* "3 d later, 2026-12-26" */
        const struct logs_header *logs = &lanes->d->view->header.logs;
        struct text words = text_local(WORDS_BYTES);
        const bool same_day = logs_same_day(logs, t_us, event.t_us);

        for (int col = 1; col < lanes->time_cols; col++) {
            cells_put(lanes->cells, lanes->rect, row, col, U'╌', STYLE_FRAME);
        }

        text_add(&words, words_duration(event.t_us - t_us).data);
        text_add(&words, same_day ? " later" : " later, ");
        if (!same_day)
            logs_add_date(logs, event.t_us, &words);
        /* The words skip the 2 columns that an event's glyph takes. */
        draw_text_cut(lanes->cells, lanes->rect, row, lanes->words_col + 2,
                      lanes->rect.cols - lanes->words_col - 2, STYLE_DIM, words.data);
    }
}

/* ---- all of it ------------------------------------------------------------------------------- */

/* Chooses the columns of the time, the lanes and the words.  Lanes are far enough apart for
 * names and for labelled arrows if possible, but together take at most two fifths of the width. */
static void place_lanes(struct lanes *lanes) {
    enum { WIDE_COLS = 100, SPACING_MIN = 2, SPACING_OF_ARROWS = 9, SECONDS_COLS = 9 };
    const int cols = lanes->rect.cols, nodes = lanes->d->view->nodes;
    const struct names names = logs_names(lanes->d);
    /* The longest name and a blank. */
    const int wanted = names_cols(&names) + 1;
    lanes->time_cols = cols >= WIDE_COLS ? LOGGED_TIME_COLS : SECONDS_COLS;
    lanes->first_col = lanes->time_cols + 1;

    const int most = (cols - lanes->first_col) * 2 / 5 / nodes;
    lanes->spacing = wanted > SPACING_OF_ARROWS ? wanted : SPACING_OF_ARROWS;
    if (lanes->spacing > most)
        lanes->spacing = most > SPACING_MIN ? most : SPACING_MIN;
    /* Two blanks follow the last lane, or only one if the lanes are as close as they can be. */
    lanes->words_col = col_of(lanes, nodes - 1) + (lanes->spacing > 2 ? 3 : 2);
}

/* Draws the page: the members' names, the rows of events and, if the screen is tall enough, a
 * legend and the log line of the event under the cursor. */
static void logs_lanes_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    enum { TALL_ROWS = 14, SOURCE_ROWS = 2 };
    static const char *const shows[] = { "who leads", "the story and its votes", "every line" };
    static struct event event;
    const size_t cursor = cursor_of(d);
    const bool any = history_has(&d->playhead->history, cursor);
    struct text heading = text_local(WORDS_BYTES);
    if (any)
        history_get(&d->playhead->history, cursor, &event);

    logs_add_date(&d->view->header.logs, any ? event.t_us : 0, &heading);
    text_addf(&heading, ", %s", shows[shown.zoom + 1]);
    /* It draws a box, or only its top line unless `boxed`, and returns the inside. */
    const struct rect rect =
        draw_frame(cells, layout->body, layout->boxed, STYLE_FRAME, "space-time", heading.data);
    /* The rows at the bottom, for the legend and the log line. */
    const int words_rows = rect.rows >= TALL_ROWS ? SOURCE_ROWS + 1 : 0;
    struct lanes lanes = { .d = d,
                           .cells = cells,
                           .rect = { rect.row + 1, rect.col, rect.rows - 1 - words_rows,
                                     rect.cols } };
    if (rect.rows < 1)
        return;

    place_lanes(&lanes);

    /* If the names do not fit, each member's key is shown instead. */
    struct names names;
    names_fit(&names, &d->view->header, lanes.spacing - 1);

    for (uint8_t node = 0; node < d->view->nodes; node++) {
        /* The keys 1 to 9 select the first nine members, and 0 the tenth. */
        const char digit[] = { (char)('0' + (node + 1) % 10), '\0' };
        cells_begin(cells, CLICK_NODE, node);
        (void)cells_text(cells, rect, 0, col_of(&lanes, node),
                         node == d->selected ? STYLE_KEY : STYLE_TITLE,
                         names_cols(&names) < lanes.spacing ? names.of[node] : digit);
    }

    cells_end(cells);
    if (any && lanes.rect.rows > 0)
        draw_rows(&lanes, cursor);
    if (words_rows == 0)
        return;

    const struct rect words = { rect.row + rect.rows - words_rows, rect.col, 1, rect.cols };
    draw_text_cut(cells, words, 0, 1, rect.cols - 2, STYLE_FRAME,
                  "█ leads  ░ claims to lead  ┃ candidate  · down  ┊ unknown  ? ~ inferred");

    /* The log line that the picked event comes from. */
    if (!any || event.kind != EVENT_LOG || event.logged.text[0] == '\0')
        return;

    struct text source = text_local(WORDS_BYTES);
    text_addf(&source, "%s%s:%u  %s", event.logged.inferred ? "inferred from " : "",
              event.logged.file, event.log_line, event.logged.text);
    (void)draw_lines(cells, (struct rect){ words.row + 1, rect.col, SOURCE_ROWS, rect.cols }, 0,
                     STYLE_TITLE, source.data);
}

/* ---- keys ------------------------------------------------------------------------------------ */

/* Moves the cursor by as many shown events as the key scrolls, and picks the event there. */
static void key_lanes_move(struct dashboard *d) {
    static struct event event;
    /* Negative for keys that move up. */
    const int lines = key_lines(d);
    const size_t from = cursor_of(d), count = d->playhead->history.count;
    size_t at = from;

    for (int i = 0; at < count && i < (lines < 0 ? -lines : lines); i++) {
        const size_t next = neighbour(d, at, lines > 0, &event);
        if (next == count)
            break;
        at = next;
    }

    if (at == from)
        answer_refuse(d, lines > 0 ? "there is no later event" : "there is no earlier event");
    shown.picked = at < count;
    d->picked_in_lanes = at;
}

/* Shows fewer events (key X) or more (the other keys). */
static void key_lanes_zoom(struct dashboard *d) {
    const int zoom = shown.zoom + (d->key == 'X' ? -1 : 1);
    if (zoom >= -1 && zoom <= 1)
        shown.zoom = zoom;
    else
        answer_refuse(d, zoom > 0 ? "every line is shown" : "only changes of the leader are shown");
}

/* Picks the event that was clicked.  Returns false if the click was on something else. */
static bool click(struct dashboard *d, struct click what) {
    if (what.on != CLICK_EVENT)
        return false;
    shown.picked = history_has(&d->playhead->history, what.number);
    d->picked_in_lanes = what.number;
    return true;
}

static bool is_picked(const struct dashboard *d) {
    return shown.picked && history_has(&d->playhead->history, d->picked_in_lanes);
}

static void key_follow(struct dashboard *d) {
    (void)d;
    shown.picked = false;
}

/* Shows the main page at the time of the picked event. */
static void key_go_there(struct dashboard *d) {
    static struct event event;
    if (!is_picked(d))
        return;
    page_open(d, &logs_main_page);
    past_go_to(d, history_get(&d->playhead->history, d->picked_in_lanes, &event)->t_us);
}

static const struct key keys[] = {
    { "Up Down", key_lanes_move, "pick", .help = "the event before or after" },
    { "Enter", key_go_there, "go there", "look at the nodes as they were at the picked event",
      .useful = is_picked },
    { "Z X", key_lanes_zoom, "more, less", "more lines of the logs, or fewer", .also = "x" },
    { "PgUp PgDn", key_lanes_move, "scroll", "earlier, later; Home: the beginning",
      .also = "WheelUp WheelDown Home" },
    { "End", key_follow, "follow", .help = "clear the selection, and follow new events" },
    { "Left Right", key_select, .help = "select another node" },
    { 0 },
};

const struct page logs_lanes_page = {
    .name = "space",
    .title = "Space-time diagram",
    .key = { .label = "t" },
    .keys = keys,
    .draw = logs_lanes_draw,
    .click = click,
    .state = &shown,
    .state_bytes = sizeof shown,
};
