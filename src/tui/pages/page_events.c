/* The list of events, newest at the bottom: a sheet, and on large screens part of the main page. */
#include <ctype.h>

#include "tui/logs/logs_pages.h"

enum {
    TIME_COLS = 8,
    TEXT_COL = 11,
    LINE_BYTES = 320,
    WRAP_COLS = 56, /* lines are wrapped in a list that is narrower than this ... */
    WRAP_ROWS = 12, /* ... and at least so high */
};

static uint64_t seen; /* the view's count of lines at the last frame */

static void add_line(const struct view *view, const struct view_line *line, struct text *out) {
    const struct event *event = &line->event;
    if (view->header.elect.logs) {
        logs_add_line(view, event, out);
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

const struct event_list *events_matching(const struct view *view, const char *filter) {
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
    draw_list(d, events_matching(view, ""), 0, rect, cells);
}

/* This sheet counts its `top` from the end: the lines that are scrolled out below.  For logs it is
 * a cursor. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct sheet_state *at = sheet_state(d, &events_page);
    const struct event_list *list = events_matching(d->view, at->search.text);
    const struct rect outer = draw_narrowed(layout->body, SHEET_COLS);
    const struct rect inner = { 0, 0, outer.rows - 2, outer.cols - 2 };
    const bool logs = d->view->header.elect.logs, filtered = at->search.length > 0;
    struct text note = text_local(TYPED_BYTES + 64);

    /* new lines must not move old ones that are being read */
    const uint64_t added = d->view->notable_count - seen;
    if (at->top > 0 && !filtered && added <= VIEW_NOTABLE_MAX) at->top += (int)added;
    seen = d->view->notable_count;
    /* it scrolls until the oldest line is at the top; the cursor of logs goes on to that line */
    int top_max = list->count - (logs && list->count > 0);
    for (int rows = 0; !logs && top_max > 0; top_max--) {
        rows += draw_entry(d->view, list->line[top_max - 1], inner, 0, NULL);
        if (rows > inner.rows) break;
    }
    at->top = clamp(at->top, 0, top_max);

    if (filtered)
        text_addf(&note, "/%s  %d of %d", at->search.text, list->count, view_log_count(d->view));
    if (at->top > 0) text_addf(&note, "%s%d newer below", filtered ? "  " : "", at->top);
    const struct rect rect = draw_sheet(cells, outer, "events", note.at);
    if (logs) logs_draw_list(d, list, at->top, rect, cells);
    else draw_list(d, list, at->top, rect, cells);
    if (list->count == 0)
        draw_text_cut(cells, rect, 0, 3, rect.cols - 4, STYLE_DIM,
                      filtered ? "no line contains this; Esc shows all again"
                               : "nothing has happened yet");
    if (is_searched(d, &events_page))
        line_draw(&at->search, '/', TYPED_BYTES, layout->message, cells);
}

/* The lowest line. */
static void speak(const struct dashboard *d, struct text *out) {
    const struct sheet_state *at = sheet_state(d, &events_page);
    const struct event_list *list = events_matching(d->view, at->search.text);
    if (at->top >= list->count) return;
    text_addf(out, "%s: ", short_time(list->line[at->top]->event.t_us).at);
    add_line(d->view, list->line[at->top], out);
}

/* It opens at the events of the picked step, if there is one. */
static bool open_events(struct dashboard *d) {
    seen = d->view->notable_count;
    for (int i = view_log_count(d->view); i-- > 0;) {
        if (is_in_picked_step(view_log_at(d->view, i))) sheet_state(d, &events_page)->top = i;
    }
    return true;
}

static void scroll(struct dashboard *d) {
    struct sheet_state *at = sheet_state(d, &events_page);
    at->top = clamp(at->top - key_lines(d), 0, INT16_MAX);
}

static const struct key keys[] = {
    { "/", key_search, "filter", .help = "show only lines that contain a text" },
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
