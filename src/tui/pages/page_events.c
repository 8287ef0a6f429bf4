/* The list of events, newest at the bottom: a sheet, and on large screens part of the main page. */
#include "tui/pages/page_events.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/event_text.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/appearance.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/dashboard.h"
#include "tui/model/limits.h"
#include "tui/model/touch.h"
#include "tui/pages/page_search.h"
#include "tui/pages/pages.h" /* events_page */
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/describe/compact.h"
#include "tui/subject_tui.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

enum { TIME_COLS = 8, TEXT_COL = 11, LINE_BYTES = 320 };

static uint64_t last_line_count; /* the view's line count at the last frame */

/* Adds the description of a line.  A message is described once for all its receivers.  The
 * built-in election's messages are listed only when a node bypasses the ring. */
static void append_line(const struct view *view, const struct view_line *line, struct text *out) {
    const struct event *event = &line->event;
    const char *leads = subject_phrase(view->header.subject, PHRASE_BECOMES_LEADER);
    if (leads != NULL && event->kind == EVENT_ROLE && event->role == ROLE_LEADER) {
        text_appendf(out, "%s %s", node_name(event->node), leads);
    } else if (event->kind != EVENT_SEND) {
        event_describe(event, &view->header.cluster, out);
    } else {
        event_describe_broadcast(event, line->to, view->state, out);
    }
}

/* Returns true if the line contains `filter`, ignoring case.  A single capital letter names a node
 * and is matched exactly. */
static bool matches(const struct view *view, const struct view_line *line, const char *filter) {
    struct text text = text_local(LINE_BYTES);
    append_line(view, line, &text);
    if (filter[0] >= 'A' && filter[0] <= 'Z' && filter[1] == '\0')
        return strchr(text.data, filter[0]) != NULL;
    return text_find(text.data, text.length, filter) >= 0;
}

struct event_list {
    const struct view *view;
    int count;
    const struct view_line *line[VIEW_LOG_MAX];
};

/* Collects the lines that match the filter ("" matches all), newest first. */
static struct event_list events_matching(const struct view *view, const char *filter) {
    struct event_list list = { .view = view };

    for (int back = 0; back < view_log_count(view); back++) {
        const struct view_line *line = view_log_at(view, back);
        if (filter[0] == '\0' || matches(view, line, filter))
            list.line[list.count++] = line;
    }

    return list;
}

static bool is_in_selected_step(const struct dashboard *d, const struct view_line *line) {
    if (!d->incident_cursor.is_selected || line->event.seq == 0)
        return false;
    const struct incident_step *step = &d->incident_cursor.incident.steps[d->incident_cursor.step];
    return line->event.seq - 1 >= step->first_event && line->event.seq - 1 <= step->last_event;
}

/* Draws a line from `row` on: time, glyph and wrapped description.  Returns the rows that it
 * takes; with `cells` NULL it only counts them. */
static int draw_entry(const struct view *view, const struct view_line *line, struct rect rect,
                      int row, struct cells *cells) {
    /* The time ends before TIME_COLS, and the glyph is 2 columns before the text.  `text_area`
     * starts one column early, for the margin of draw_wrapped_text(). */
    const struct rect text_area = { rect.row, rect.col + TEXT_COL - 1, rect.rows,
                                    rect.cols - TEXT_COL + 1 };
    const struct glyph glyph = subject_glyph(view->header.subject, &line->event);
    const bool colours_text = glyph.style == STYLE_BAD || glyph.style == STYLE_TITLE ||
                              glyph.style == STYLE_LEADER || glyph.style == STYLE_DIM;
    struct text text = text_local(LINE_BYTES);
    append_line(view, line, &text);
    if (line->repeat_count > 1)
        text_appendf(&text, "  ×%u, last %s", line->repeat_count,
                     compact_bare_timestamp(line->last_us).data);

    if (cells != NULL) {
        draw_text_right(cells, rect, row, TIME_COLS, STYLE_DIM,
                        compact_bare_timestamp(line->event.t_us).data);
        cells_put_text(cells, rect, row, TEXT_COL - 2, glyph.style, glyph.symbol);
        draw_wrapped_text(cells, text_area, row, colours_text ? glyph.style : STYLE_PLAIN,
                          text.data);
    }

    return draw_wrapped_rows(text.data, text_area.cols - 2);
}

/* Draws the list from the bottom up, without its `back` newest lines.  A short list starts at the
 * top.  Highlights the times of the selected step's events. */
static void draw_list(const struct dashboard *d, const struct event_list *list, int back,
                      struct rect rect, struct cells *cells) {
    /* Find the row below the newest line. */
    int row = 0;
    for (int i = back; i < list->count && row < rect.rows; i++)
        row += draw_entry(list->view, list->line[i], rect, 0, NULL);
    if (row > rect.rows)
        row = rect.rows;

    for (int i = back; i < list->count && row > 0; i++) {
        row -= draw_entry(list->view, list->line[i], rect, 0, NULL);
        draw_entry(list->view, list->line[i], rect, row, cells);
        /* The selected step belongs to the main cluster only. */
        if (list->view == d->view && is_in_selected_step(d, list->line[i]))
            cells_set_reverse(cells, rect, row, 0, TIME_COLS + 1, true);
    }
}

void events_draw(const struct dashboard *d, const struct view *view, struct rect rect,
                 struct cells *cells) {
    struct event_list list = { .view = view };
    for (int back = 0; back < view_log_count(view); back++) {
        const struct view_line *line = view_log_at(view, back);
        if (line->event.kind != EVENT_DROP)
            list.line[list.count++] = line;
    }

    draw_list(d, &list, 0, rect, cells);
}

/* Draws the sheet.  Unlike in other sheets, `top` is the number of lines scrolled off the
 * bottom. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct sheet_state *scroll_state = page_sheet_state(d, &events_page);
    const struct event_list list = events_matching(d->view, scroll_state->search.text);
    const struct rect outer = draw_centred_rect(layout->body, SHEET_COLS);
    /* Only the size is used. */
    const struct rect inner = { 0, 0, outer.rows - 2, outer.cols - 2 };
    const bool filtered = scroll_state->search.length > 0;
    struct text note = text_local(PROMPT_LINE_BYTES + 64);

    /* Keep the scroll position stable as lines arrive.  With a filter, the number of new matches is
     * unknown.  If the count dropped, as after seeking back, the unsigned difference is huge and is
     * ignored. */
    const uint64_t added = d->view->log_total - last_line_count;
    if (scroll_state->top > 0 && !filtered && added <= VIEW_LOG_MAX)
        scroll_state->top += (int)added;
    last_line_count = d->view->log_total;

    /* Limit scrolling to where the oldest line is at the top. */
    int top_max = list.count;
    for (int rows = 0; top_max > 0; top_max--) {
        rows += draw_entry(d->view, list.line[top_max - 1], inner, 0, NULL);
        if (rows > inner.rows)
            break;
    }

    const int top = clamp(scroll_state->top, 0, top_max);
    scroll_state->top = top;

    if (filtered)
        text_appendf(&note, "/%s  %d of %d", scroll_state->search.text, list.count,
                     view_log_count(d->view));
    if (top > 0)
        text_appendf(&note, "%s%d newer below", filtered ? "  " : "", top);
    const struct rect rect = draw_sheet(cells, outer, "events", note.data);
    draw_list(d, &list, top, rect, cells);
    if (list.count == 0)
        draw_text_truncated(
            cells, rect, 0, 3, rect.cols - 4, STYLE_DIM,
            filtered ? text_temp("no line contains this%s", if_keyboard("; Esc shows all again"))
                     : "nothing has happened yet");
    if (search_is_open_on(d, &events_page))
        line_editor_draw(&scroll_state->search, '/', LINE_NO_ERROR, layout->message, cells);
}

static void describe_for_screen_reader(const struct dashboard *d, struct text *out) {
    const struct sheet_state *scroll_state = page_sheet_state(d, &events_page);
    const struct event_list list = events_matching(d->view, scroll_state->search.text);
    if (scroll_state->top >= list.count)
        return;
    text_appendf(out, "%s: ", short_time(list.line[scroll_state->top]->event.t_us).data);
    append_line(d->view, list.line[scroll_state->top], out);
}

/* Scrolls the sheet to the newest event of the selected step, if any. */
static bool open_events(struct dashboard *d) {
    last_line_count = d->view->log_total;
    /* From the oldest to the newest line, so that the newest match wins. */
    for (int i = view_log_count(d->view); i-- > 0;) {
        if (is_in_selected_step(d, view_log_at(d->view, i)))
            page_sheet_state(d, &events_page)->top = i;
    }
    return true;
}

/* Scrolls by the lines of the key; the sign is reversed because `top` counts from the end. */
static void scroll(struct dashboard *d) {
    struct sheet_state *scroll_state = page_sheet_state(d, &events_page);
    /* draw() applies the real upper limit. */
    scroll_state->top = clamp(scroll_state->top - key_scroll_lines(d), 0, INT16_MAX);
}

static const struct key_binding keys[] = {
    { "/", search_open, "filter", .help = "show only matching lines" },
    { "Up Down", scroll, "scroll", "scroll (also PgUp, PgDn, Home, End)",
      .aliases = KEYS_SCROLL_ALIASES },
    {},
};

const struct page events_page = {
    .title = "Events",
    .kind = PAGE_SHEET,
    .passes_fault_keys = true,
    .key = { "e", key_toggle_page, "events", "list every event", .rank = 6 },
    .keys = keys,
    .draw = draw,
    .open = open_events,
    .describe_for_screen_reader = describe_for_screen_reader,
};
