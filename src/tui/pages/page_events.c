/* The list of events, newest at the bottom: a sheet, and on large screens part of the main page. */
#include <ctype.h>

#include "tui/logs/logs_pages.h"

enum {
    TIME_COLS = 8,
    TEXT_COL = 11,
    LINE_BYTES = 320,
    SHEET_COLS = 110,
    WRAP_COLS = 56, /* lines are wrapped in a list that is narrower than this ... */
    WRAP_ROWS = 12, /* ... and at least so high */
};

static struct {
    struct line filter;
    int back;      /* lines that are scrolled out below; for logs, the cursor */
    uint64_t seen; /* the view's count of lines at the last frame */
} state;

/* ---- which lines ----------------------------------------------------------------------------- */

static void add_line(const struct view *view, const struct view_line *line, struct text *out) {
    const struct event *event = &line->event;
    if (view->header.elect.logs) { /* with whole names, so that a filter finds them */
        struct names names;
        names_fit(&names, &view->header, NAME_BYTES);
        logged_say(&view->header, &names, event, false, out);
    } else if (event->kind != EVENT_SEND) {
        event_say_broken(event, view->header.elect.broken, out);
    } else if (view->header.elect.programs) {
        text_addf(out, "%s sends %s to ", node_name(event->from), event->word);
        if (set_count(line->to) == view->nodes - 1) text_add(out, "all others");
        else text_add_set(out, line->to, " ");
    } else {
        text_addf(out, "%s asks the others directly: %s", node_name(event->from),
                  event->message == MESSAGE_ELECTION ? "round the ring nobody was elected"
                                                     : "the ring has failed its last token");
    }
}

/* A filter matches any part of a line, in any case; but a single capital matches only where it
 * names a node, alone or in a set such as "ABC". */
static bool matches(const struct view *view, const struct view_line *line, const char *filter) {
    const int letters = view->header.elect.logs ? 26 : view->nodes;
    struct text text = text_local(LINE_BYTES);
    add_line(view, line, &text);
    if (filter[0] < 'A' || filter[0] >= 'A' + letters || filter[1] != '\0')
        return text_find(text.at, text.length, filter) >= 0;
    for (const char *at = text.at; (at = strchr(at, filter[0])) != NULL; at++) {
        const char *before = at > text.at ? at - 1 : " ";
        if ((!isalnum((unsigned char)*before) || (*before >= 'A' && *before <= 'J')) &&
            (!isalnum((unsigned char)at[1]) || (at[1] >= 'A' && at[1] <= 'J')))
            return true;
    }
    return false;
}

/* Valid until the next call. */
static const struct event_list *list_of(const struct view *view, const char *filter) {
    static struct event_list list;
    list.view = view;
    list.count = 0;
    for (int back = 0; back < view_log_count(view); back++) {
        const struct view_line *line = view_log_at(view, back);
        if (filter[0] == '\0' || matches(view, line, filter)) list.line[list.count++] = line;
    }
    return &list;
}

static bool is_in_picked_step(const struct view_line *line) {
    if (!story_cursor.picked || line->event.seq == 0) return false;
    const struct story_step *step = &story_cursor.story.step[story_cursor.at];
    return line->event.seq - 1 >= step->first && line->event.seq - 1 <= step->last;
}

/* ---- drawing --------------------------------------------------------------------------------- */

struct sign {
    const char *glyph;
    enum style style, text_style;
};

static struct sign sign_of(const struct event *event) {
    switch ((int)event->kind) {
    case EVENT_ROLE:
        if (event->role == ROLE_LEADER) return (struct sign){ "★", STYLE_LEADER, STYLE_LEADER };
        if (event->role == ROLE_ELECTED) return (struct sign){ "◆", STYLE_ELECTED, STYLE_PLAIN };
        return (struct sign){ "●", STYLE_FOLLOWER, STYLE_PLAIN };
    case EVENT_START:
    case EVENT_RELEASE:
    case EVENT_FOLLOW: return (struct sign){ "●", STYLE_FOLLOWER, STYLE_PLAIN };
    case EVENT_STOP: return (struct sign){ "✖", STYLE_DOWN, STYLE_PLAIN };
    case EVENT_HANG:
    case EVENT_STALL: return (struct sign){ "‖", STYLE_STALLED, STYLE_PLAIN };
    case EVENT_WAKE: return (struct sign){ "▸", STYLE_STALLED, STYLE_PLAIN };
    case EVENT_STAND: return (struct sign){ "◇", STYLE_STANDING, STYLE_PLAIN };
    case EVENT_LEASE: return (struct sign){ "★", STYLE_LEADER, STYLE_PLAIN };
    case EVENT_WRITE:
        if (event->accepted) break;
        return (struct sign){ "!", STYLE_WARN, STYLE_PLAIN };
    case EVENT_LOST:
    case EVENT_ERROR: return (struct sign){ "✗", STYLE_BAD, STYLE_BAD };
    case EVENT_SEND:
        if (event->word[0] != '\0') return (struct sign){ "•", STYLE_TOKEN_ELECTION, STYLE_PLAIN };
        if (event->message == MESSAGE_LEADER)
            return (struct sign){ "◉", STYLE_TOKEN_LEADER, STYLE_DIM };
        return (struct sign){ "◇", STYLE_TOKEN_ELECTION, STYLE_DIM };
    case EVENT_SKIP: return (struct sign){ "·", STYLE_WARN, STYLE_PLAIN };
    case EVENT_COMMAND: return (struct sign){ "»", STYLE_KEY, STYLE_TITLE };
    case EVENT_EXPECT:
        if (event->met) return (struct sign){ "+", STYLE_GOOD, STYLE_PLAIN };
        return (struct sign){ "!", STYLE_BAD, STYLE_BAD };
    case EVENT_VIOLATION:
        if (event->expected) return (struct sign){ "!", STYLE_WARN, STYLE_WARN };
        return (struct sign){ "!", STYLE_BAD, STYLE_BAD };
    case EVENT_LIST:
    case EVENT_CLOCK: return (struct sign){ "·", STYLE_DIM, STYLE_PLAIN };
    default: break;
    }
    return (struct sign){ "·", STYLE_DIM, STYLE_DIM };
}

/* "12.345", or "2:46:40" where that would be too long. */
static struct short_text time_of(int64_t t_us) {
    const int64_t ms = time_max(t_us, 0) / US_PER_MS;
    if (ms >= 10000000) return words_hours(t_us);
    return short_format("%d.%03d", (int)(ms / 1000), (int)(ms % 1000));
}

/* Returns the rows it takes.  With cells NULL it only counts them. */
static int draw_entry(const struct view *view, const struct view_line *line, struct rect rect,
                      int row, struct cells *cells) {
    const bool wraps = rect.cols < WRAP_COLS && rect.rows >= WRAP_ROWS;
    const struct sign sign = sign_of(&line->event);
    struct text text = text_local(LINE_BYTES), repeats = text_local(56);
    int rows = wraps ? 0 : 1, room = rect.cols - TEXT_COL - 1;
    if (wraps || cells != NULL) add_line(view, line, &text);
    if (wraps && line->times > 1) text_addf(&text, " ×%u", line->times);
    for (const char *at = text.at; wraps && *at != '\0'; rows++) draw_wrap(at, room, &at);
    if (cells == NULL) return rows;

    draw_text_right(cells, rect, row, TIME_COLS, STYLE_DIM, time_of(line->event.t_us).at);
    cells_text(cells, rect, row, TEXT_COL - 2, sign.style, sign.glyph);
    if (wraps) {
        const struct rect right = { rect.row, rect.col + TEXT_COL - 1, rect.rows, room + 2 };
        draw_lines(cells, right, row, sign.text_style, text.at);
        return rows;
    }
    if (line->times > 1) /* this part is never cut off */
        text_addf(&repeats, "  ×%u, last %s", line->times, time_of(line->last_us).at);
    room -= text_columns(repeats.at);
    if (room > text_columns(text.at)) room = text_columns(text.at);
    draw_text_cut(cells, rect, row, TEXT_COL, room, sign.text_style, text.at);
    cells_text(cells, rect, row, TEXT_COL + room, STYLE_DIM, repeats.at);
    return rows;
}

/* All but the `back` newest lines, from the bottom up; if there are few, they start at the top. */
static void draw_list(const struct dashboard *d, const struct event_list *list, int back,
                      struct rect rect, struct cells *cells) {
    int row = 0;
    for (int i = back; i < list->count && row < rect.rows; i++)
        row += draw_entry(list->view, list->line[i], rect, 0, NULL);
    if (row > rect.rows) row = rect.rows;
    for (int i = back; i < list->count && row > 0; i++) {
        row -= draw_entry(list->view, list->line[i], rect, 0, NULL);
        draw_entry(list->view, list->line[i], rect, row, cells);
        if (list->view == d->view && is_in_picked_step(list->line[i]))
            cells_mark(cells, rect, row, 0, TIME_COLS + 1, true);
    }
}

void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells) {
    draw_list(d, list_of(view, ""), 0, rect, cells);
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct event_list *list = list_of(d->view, state.filter.text);
    const struct rect outer = draw_narrowed(layout->body, SHEET_COLS);
    const struct rect inner = { 0, 0, outer.rows - 2, outer.cols - 2 };
    const bool logs = d->view->header.elect.logs, filtered = state.filter.length > 0;
    struct text position = text_local(TYPED_BYTES + 64);

    /* new lines must not move old ones that are being read */
    const uint64_t added = d->view->notable_count - state.seen;
    if (state.back > 0 && !filtered && added <= VIEW_NOTABLE_MAX) state.back += (int)added;
    state.seen = d->view->notable_count;
    /* it scrolls until the oldest line is at the top; the cursor of logs goes on to that line */
    int back_max = list->count - (logs && list->count > 0);
    for (int rows = 0; !logs && back_max > 0; back_max--) {
        rows += draw_entry(d->view, list->line[back_max - 1], inner, 0, NULL);
        if (rows > inner.rows) break;
    }
    if (state.back > back_max) state.back = back_max;

    if (filtered)
        text_addf(&position, "/%s  %d of %d", state.filter.text, list->count,
                  view_log_count(d->view));
    if (state.back > 0) text_addf(&position, "%s%d newer below", filtered ? "  " : "", state.back);
    const struct rect rect = draw_sheet(cells, outer, "events", position.at);
    if (logs) event_list_draw_logs(d, list, state.back, rect, cells);
    else draw_list(d, list, state.back, rect, cells);
    if (list->count == 0)
        draw_text_cut(cells, rect, 0, 3, rect.cols - 4, STYLE_DIM,
                      filtered ? "no line contains this; Esc shows all again"
                               : "nothing has happened yet");
    if (page_on_top(d) == &search_page && d->on_top[d->on_top_count - 2] == &events_page)
        line_draw(&state.filter, '/', TYPED_BYTES, layout->message, cells);
}

size_t events_picked(const struct dashboard *d) {
    const struct event_list *list = list_of(d->view, state.filter.text);
    return state.back < list->count ? (size_t)list->line[state.back]->event.seq - 1 : SIZE_MAX;
}

/* The lowest line. */
static void speak(const struct dashboard *d, struct text *out) {
    const struct event_list *list = list_of(d->view, state.filter.text);
    if (state.back >= list->count) return;
    text_addf(out, "%s: ", short_time(list->line[state.back]->event.t_us).at);
    add_line(d->view, list->line[state.back], out);
}

/* ---- keys ------------------------------------------------------------------------------------ */

/* It opens at the events of the picked step, if there is one. */
static bool open_events(struct dashboard *d) {
    const struct event_list *list = list_of(d->view, "");
    line_set(&state.filter, "");
    state.seen = d->view->notable_count;
    state.back = 0;
    for (int i = list->count; i-- > 0;) {
        if (is_in_picked_step(list->line[i])) state.back = i;
    }
    return true;
}

static void scroll(struct dashboard *d, int code) {
    state.back -= key_lines(d, code);
    if (state.back < 0) state.back = 0;
}

static void filter_changed(struct dashboard *d) {
    (void)d;
    state.back = 0;
}

static void filter(struct dashboard *d, int code) {
    (void)code;
    input_open(d, &search_page, &state.filter, filter_changed);
}

static const struct key keys[] = {
    { "/", filter, "filter", .help = "show only lines that contain a text" },
    { "y", key_page, "log line", .flags = KEY_LOGS },
    { "Up Down", scroll, "scroll", "scroll (also PgUp, PgDn, Home, End)",
      .also = KEYS_SCROLL_ALSO },
    { 0 },
};

const struct page events_page = {
    .title = "Events",
    .kind = PAGE_SHEET,
    .key = { "e", key_page, "events", "every event, one per line; those of the picked moment first",
             .rank = 6 },
    .keys = keys,
    .draw = draw,
    .open = open_events,
    .speak = speak,
};
