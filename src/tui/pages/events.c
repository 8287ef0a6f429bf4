/* What happened, one event a line, newest at the bottom: a sheet, and on large screens a part of
 * the main page. */
#include "tui/draw/parts.h"
#include "tui/logs/logs.h"

enum {
    TIME_COLS = 8,
    TEXT_COL = 11,
    LINE_BYTES = 320,
    SHEET_COLS = 110,
    WRAP_COLS = 56,
    WRAP_ROWS = 12
};

static bool is_word(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/* Sets of nodes are written together, "signed by ABC": capitals beside count as ends. */
static bool names_node(const char *line, char letter) {
    for (size_t i = 0; line[i] != '\0'; i++) {
        if (line[i] != letter) continue;
        const bool begins =
            i == 0 || !is_word(line[i - 1]) || (line[i - 1] >= 'A' && line[i - 1] <= 'J');
        const bool ends = !is_word(line[i + 1]) || (line[i + 1] >= 'A' && line[i + 1] <= 'J');
        if (begins && ends) return true;
    }
    return false;
}

bool log_matches(const char *line, const char *filter, uint8_t nodes) {
    const bool names = filter[0] >= 'A' && filter[0] < 'A' + nodes && filter[1] == '\0';
    return names ? names_node(line, filter[0]) : text_find(line, strlen(line), filter) >= 0;
}

static void say(const struct view *view, const struct view_line *line, char *buffer, size_t bytes) {
    struct text words = text_in(buffer, bytes);
    if (view->header.elect.logs) { /* a filter finds whole names */
        struct names names;
        names_fit(&names, &view->header, NAME_BYTES);
        logged_say(&view->header, &names, &line->event, false, &words);
        return;
    }
    if (line->event.kind == EVENT_SEND && view->header.elect.programs) {
        text_addf(&words, "%s sends %s to ", node_name(line->event.from), line->event.word);
        if (set_count(line->to) == view->nodes - 1) text_add(&words, "all others");
        else text_add_set(&words, line->to, " ");
        return;
    }
    if (line->event.kind != EVENT_SEND) {
        event_say_broken(&line->event, view->header.elect.broken, &words);
        return;
    }
    text_addf(&words, "%s asks the others directly: %s", node_name(line->event.from),
              line->event.message == MESSAGE_ELECTION
                  ? "round the ring nobody was elected"
                  : "the ring has failed its last token"); /* one line for all whom it asks */
}

/* Seconds with three places, as in reports: "12.345"; after hours, as they get too long, "2:46:40".
 */
static void add_clock(struct text *out, int64_t t_us) {
    const int64_t ms = (t_us > 0 ? t_us : 0) / US_PER_MS;
    if (ms >= 10000000) words_add_hours(out, t_us);
    else text_addf(out, "%d.%03d", (int)(ms / 1000), (int)(ms % 1000));
}

/* How often, and when last, after the words; never cut off with them.  The line itself has
 * the time and the place of the first. */
static int draw_times(struct cells *cells, struct rect rect, int row, int col,
                      const struct view_line *line) {
    struct text words = text_local(56);
    if (line->times <= 1) return 0;
    text_addf(&words, "  ×%u, last ", line->times);
    add_clock(&words, line->last_us);
    if (col >= 0) (void)cells_text(cells, rect, row, col, STYLE_DIM, words.at);
    return cells_width(words.at);
}

static bool passes(const struct view *view, const char *filter, int back) {
    char buffer[LINE_BYTES];
    if (filter[0] == '\0') return true;
    say(view, view_log_at(view, back), buffer, sizeof buffer);
    if (!view->header.elect.logs) return log_matches(buffer, filter, view->nodes);
    const bool capital = filter[0] >= 'A' && filter[0] <= 'Z' && filter[1] == '\0';
    return capital ? names_node(buffer, filter[0]) : log_matches(buffer, filter, 0);
}

static int count_passing(const struct view *view, const char *filter) {
    const int count = view_log_count(view);
    int passing = 0;
    if (filter[0] == '\0') return count;
    for (int back = 0; back < count; back++) passing += passes(view, filter, back) ? 1 : 0;
    return passing;
}

/* ---- one line --------------------------------------------------------------------- */

struct log_sign {
    const char *glyph;
    enum style style; /* of the glyph */
    enum style text_style;
};

static struct log_sign sign_of_role(const struct event *event) {
    switch (event->role) {
    case ROLE_LEADER: return (struct log_sign){ "★", STYLE_LEADER, STYLE_LEADER };
    case ROLE_ELECTED: return (struct log_sign){ "◆", STYLE_ELECTED, STYLE_PLAIN };
    case ROLE_FOLLOWER:
    case ROLE_COUNT: break;
    }
    return (struct log_sign){ "●", STYLE_FOLLOWER, STYLE_PLAIN };
}

static struct log_sign sign_of(const struct event *event) {
    const bool leader = event->message == MESSAGE_LEADER;
    switch ((int)event->kind) {
    case EVENT_START: return (struct log_sign){ "●", STYLE_FOLLOWER, STYLE_PLAIN };
    case EVENT_STOP: return (struct log_sign){ "✖", STYLE_DOWN, STYLE_PLAIN };
    case EVENT_HANG:
    case EVENT_STALL: return (struct log_sign){ "‖", STYLE_STALLED, STYLE_PLAIN };
    case EVENT_WAKE: return (struct log_sign){ "▸", STYLE_STALLED, STYLE_PLAIN };
    case EVENT_STAND: return (struct log_sign){ "◇", STYLE_STANDING, STYLE_PLAIN };
    case EVENT_ROLE: return sign_of_role(event);
    case EVENT_LEASE: return (struct log_sign){ "★", STYLE_LEADER, STYLE_PLAIN };
    case EVENT_RELEASE:
    case EVENT_FOLLOW: return (struct log_sign){ "●", STYLE_FOLLOWER, STYLE_PLAIN };
    case EVENT_WRITE:
        if (!event->accepted) return (struct log_sign){ "!", STYLE_WARN, STYLE_PLAIN };
        break;
    case EVENT_STORE: return (struct log_sign){ "·", STYLE_DIM, STYLE_DIM };
    case EVENT_LOST:
    case EVENT_ERROR: return (struct log_sign){ "✗", STYLE_BAD, STYLE_BAD };
    case EVENT_SEND:
        if (event->word[0] != '\0')
            return (struct log_sign){ "•", STYLE_TOKEN_ELECTION, STYLE_PLAIN };
        if (event->message == MESSAGE_HOPACK) break;
        return (struct log_sign){ leader ? "◉" : "◇",
                                  leader ? STYLE_TOKEN_LEADER : STYLE_TOKEN_ELECTION, STYLE_DIM };
    case EVENT_SKIP: return (struct log_sign){ "·", STYLE_WARN, STYLE_PLAIN };
    case EVENT_COMMAND: return (struct log_sign){ "»", STYLE_KEY, STYLE_TITLE };
    case EVENT_EXPECT:
        if (event->met) return (struct log_sign){ "+", STYLE_GOOD, STYLE_PLAIN };
        return (struct log_sign){ "!", STYLE_BAD, STYLE_BAD };
    case EVENT_VIOLATION:
        if (event->expected) return (struct log_sign){ "!", STYLE_WARN, STYLE_WARN };
        return (struct log_sign){ "!", STYLE_BAD, STYLE_BAD };
    case EVENT_LIST:
    case EVENT_CLOCK: return (struct log_sign){ "·", STYLE_DIM, STYLE_PLAIN };
    default: break;
    }
    return (struct log_sign){ "·", STYLE_DIM, STYLE_DIM };
}

static void draw_time(struct cells *cells, struct rect rect, int row, int64_t t_us) {
    struct text time = text_local(32);
    add_clock(&time, t_us);
    draw_text_right(cells, rect, row, TIME_COLS, STYLE_DIM, time.at);
}

static void draw_line(const struct view *view, const struct view_line *line, struct cells *cells,
                      struct rect rect, int row) {
    char buffer[LINE_BYTES];
    const struct log_sign mark = sign_of(&line->event);
    say(view, line, buffer, sizeof buffer);
    draw_time(cells, rect, row, line->event.t_us);
    (void)cells_text(cells, rect, row, TEXT_COL - 2, mark.style, mark.glyph);
    const int room = rect.cols - TEXT_COL - 1 - draw_times(cells, rect, row, -1, line);
    const int width = cells_width(buffer);
    draw_text_cut(cells, rect, row, TEXT_COL, room, mark.text_style, buffer);
    (void)draw_times(cells, rect, row, TEXT_COL + (width < room ? width : room), line);
}

/* Where little of a line would fit, it takes several rows.  cells: NULL only counts them. */
static int draw_entry(const struct view *view, const struct view_line *line, struct cells *cells,
                      struct rect rect, int row) {
    char buffer[LINE_BYTES];
    int rows = 0;
    if (rect.cols >= WRAP_COLS || rect.rows < WRAP_ROWS) {
        if (cells != NULL) draw_line(view, line, cells, rect, row);
        return 1;
    }
    say(view, line, buffer, sizeof buffer);
    struct text words = text_local(LINE_BYTES);
    text_addf(&words, line->times > 1 ? "%s ×%u" : "%s", buffer, line->times);
    for (const char *at = words.at; *at != '\0'; rows++)
        (void)draw_wrap(at, rect.cols - TEXT_COL - 1, &at);
    if (cells == NULL) return rows;
    const struct log_sign mark = sign_of(&line->event);
    draw_time(cells, rect, row, line->event.t_us);
    (void)cells_text(cells, rect, row, TEXT_COL - 2, mark.style, mark.glyph);
    rect.col += TEXT_COL - 1;
    rect.cols -= TEXT_COL - 1;
    (void)draw_lines(cells, rect, row, mark.text_style, words.at);
    return rows;
}

/* How many of the oldest lines that pass fit, but for the `skip` newest.  *rows: what they take,
 * with the first that does not. */
static int count_fitting(const struct view *view, const char *filter, struct rect rect, int skip,
                         int *rows) {
    int count = 0, left = count_passing(view, filter) - skip;
    *rows = 0;
    for (int back = view_log_count(view); back-- > 0 && left > 0 && *rows < rect.rows;) {
        if (!passes(view, filter, back)) continue;
        *rows += draw_entry(view, view_log_at(view, back), NULL, rect, 0);
        count += *rows <= rect.rows;
        left--;
    }
    return count;
}

/* Is it one of those that the beat under the cursor tells of? */
static bool is_behind_beat(const struct dashboard *d, const struct view_line *line) {
    if (!d->beats.picked || line->event.seq == 0) return false;
    const struct story_step *beat = &d->beats.story.step[d->beats.at];
    return line->event.seq - 1 >= beat->first && line->event.seq - 1 <= beat->last;
}

void log_draw(const struct dashboard *d, const struct view *view, const char *filter, int scroll,
              struct rect rect, struct cells *cells) {
    int row, skip = scroll;
    (void)count_fitting(view, filter, rect, scroll, &row);
    if (row > rect.rows) row = rect.rows;
    for (int back = 0; back < view_log_count(view) && row > 0; back++) {
        if (!passes(view, filter, back) || skip-- > 0) continue;
        const struct view_line *line = view_log_at(view, back);
        row -= draw_entry(view, line, NULL, rect, 0);
        (void)draw_entry(view, line, cells, rect, row);
        if (view == d->view && is_behind_beat(d, line))
            cells_mark(cells, rect, row, 0, TIME_COLS + 1, true);
    }
}

/* ---- of logs: there is a cursor, `log_scroll` lines back ---------------------------- */

/* The line that is so many before the newest of those that pass; NULL: there are fewer. */
static const struct view_line *passing_at(const struct dashboard *d, int skip) {
    for (int back = 0; back < view_log_count(d->view); back++) {
        if (passes(d->view, d->filter.text, back) && skip-- == 0) return view_log_at(d->view, back);
    }
    return NULL;
}

void events_say_lowest(const struct dashboard *d, struct text *out) {
    const struct view_line *line = passing_at(d, d->log_scroll);
    char buffer[LINE_BYTES];
    if (line == NULL) return;
    say(d->view, line, buffer, sizeof buffer);
    text_addf(out, "%s: %s", short_time(line->event.t_us).at, buffer);
}

size_t events_pointed_at(const struct dashboard *d) {
    const struct view_line *line = passing_at(d, d->log_scroll);
    return line != NULL ? (size_t)line->event.seq - 1 : SIZE_MAX;
}

static void draw_logged(const struct dashboard *d, const struct view_line *line, struct rect rect,
                        struct cells *cells) {
    enum { WIDE_COLS = 60, SECONDS_COLS = 9 };
    const struct logs_header *logs = &d->view->header.logs;
    struct text words = text_local(LINE_BYTES);
    struct rect part = rect;
    part.cols = rect.cols >= WIDE_COLS ? LOGGED_TIME_COLS : SECONDS_COLS;
    logs_draw_time(d, &line->event, part, cells);
    if (line->times > 1) text_addf(&words, " ×%u", line->times);
    if (!logs_same_day(logs, line->event.t_us, d->now_us) && rect.cols >= WIDE_COLS) {
        text_add(&words, "  ");
        logs_add_date(logs, line->event.t_us, &words);
    }
    draw_text_right(cells, rect, 0, rect.cols - 1, STYLE_DIM, words.at);
    part.col += part.cols + 1;
    part.cols = rect.cols - part.cols - 2 - cells_width(words.at);
    logs_draw_event(d, &line->event, false, part, cells);
}

static void draw_logs(const struct dashboard *d, int passing, struct rect rect,
                      struct cells *cells) {
    const int rows = passing < rect.rows ? passing : rect.rows;
    int skip = d->log_scroll > rows / 2 ? d->log_scroll - rows / 2 : 0;
    if (skip > passing - rows) skip = passing - rows;
    for (int back = 0, at = 0; back < view_log_count(d->view) && at < skip + rows; back++) {
        if (!passes(d->view, d->filter.text, back) || at++ < skip) continue;
        const struct rect line = { rect.row + skip + rows - at, rect.col, 1, rect.cols };
        draw_logged(d, view_log_at(d->view, back), line, cells);
        if (at - 1 == d->log_scroll) cells_mark(cells, line, 0, 0, line.cols, true);
    }
}

/* ---- the sheet ------------------------------------------------------------------------ */

static void add_position(const struct dashboard *d, int passing, int scroll, struct text *out) {
    if (d->filter.text[0] != '\0') {
        text_addf(out, "/%s  %d of %d", d->filter.text, passing, view_log_count(d->view));
    }
    if (scroll > 0) text_addf(out, "%s%d newer below", out->length > 0 ? "  " : "", scroll);
}

void events_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct text position = text_local(LINE_BYTES + 64);
    const struct rect outer = draw_narrowed(layout->body, SHEET_COLS);
    const struct rect inner = { 0, 0, outer.rows - 2, outer.cols - 2 };
    const int passing = count_passing(d->view, d->filter.text);
    const bool logs = d->view->header.elect.logs;
    int rows;
    const int most = logs && passing > 0
                         ? passing - 1
                         : passing - count_fitting(d->view, d->filter.text, inner, 0, &rows);
    if (d->log_scroll > most) d->log_scroll = most;
    add_position(d, passing, d->log_scroll, &position);
    const struct rect rect = draw_sheet(cells, outer, "events", position.at);
    if (logs) draw_logs(d, passing, rect, cells);
    else log_draw(d, d->view, d->filter.text, d->log_scroll, rect, cells);
    if (passing > 0) return;
    const char *why = d->filter.text[0] != '\0' ? "no line contains this; Esc shows all again"
                                                : "nothing has happened yet";
    draw_text_cut(cells, rect, 0, 3, rect.cols - 4, STYLE_DIM, why);
}

/* ---- keys ------------------------------------------------------------------------------- */

/* At those behind the beat under the cursor, if there is one. */
void key_events(struct dashboard *d, int code) {
    (void)code;
    d->log_scroll = 0;
    line_set(&d->filter, "");
    for (int back = 0; d->beats.picked && back < view_log_count(d->view); back++) {
        if (!is_behind_beat(d, view_log_at(d->view, back))) continue;
        d->log_scroll = back;
        break;
    }
    page_open(d, PAGE_EVENTS);
}

void key_log_scroll(struct dashboard *d, int code) {
    d->log_scroll -= lines_of(d, code);
    if (d->log_scroll < 0) d->log_scroll = 0;
}
