/* Logs: title, status line and sentence; and what all their pages draw with. */
#include "tui/draw/draw.h"
#include "tui/logs/logs.h"

enum { WORDS_BYTES = 400 };

/* ---- what pages draw with -------------------------------------------------------------------- */

struct names logs_names(const struct dashboard *d) {
    enum { LEAST = 8, MOST = 26 };
    const int cols = d->cols / 5;
    struct names names;
    names_fit(&names, &d->view->header, cols < LEAST ? LEAST : cols > MOST ? MOST : cols);
    return names;
}

enum style logs_style(const struct logged_member *member) {
    switch ((int)member->standing) {
    case MEMBER_FOLLOWER: return STYLE_FOLLOWER;
    case MEMBER_CANDIDATE:
    case MEMBER_ELECTED: return STYLE_ELECTED;
    case MEMBER_LEADER:
    case MEMBER_HEARSAY: return STYLE_LEADER;
    case MEMBER_POWERLESS:
    case MEMBER_SILENT: return STYLE_WARN;
    case MEMBER_STOPPED:
    case MEMBER_DEAD: return STYLE_DOWN;
    case MEMBER_PAUSED:
    case MEMBER_FROZEN: return STYLE_STALLED;
    default: return STYLE_DIM;
    }
}

enum style logs_tone_style(enum tone tone) {
    return tone == TONE_BAD ? STYLE_BAD : tone == TONE_WARN ? STYLE_WARN : STYLE_LEADER;
}

static enum style sign_style(const struct event *event) {
    if (event->kind != EVENT_LOG || event->logged.what == LOGGED_TWO_ACT) return STYLE_BAD;
    const char *sign = logged_sign(event);
    if (text_equal(sign, "★")) return STYLE_LEADER;
    if (text_equal(sign, "●")) return STYLE_FOLLOWER;
    if (text_equal(sign, "◆")) return STYLE_ELECTED;
    return logged_weight(event) == WEIGHT_MARK ? STYLE_WARN : STYLE_DIM;
}

void logs_draw_time(const struct dashboard *d, const struct event *event, struct rect rect,
                    struct cells *cells) {
    struct text time = text_local(LOGGED_TIME_COLS + 1);
    logged_add_time(&d->view->header.logs, event, &time);
    (void)cells_text(cells, rect, 0, 0, STYLE_DIM, time.at);
}

void logs_draw_event(const struct dashboard *d, const struct event *event, bool ahead,
                     struct rect rect, struct cells *cells) {
    const struct names names = logs_names(d);
    struct text words = text_local(WORDS_BYTES);
    logged_say(&d->view->header, &names, event, false, &words);
    if (text_columns(words.at) > rect.cols - 2) {
        words = text_in(words.at, words.bytes);
        logged_say(&d->view->header, &names, event, true, &words);
    }
    const bool dim = ahead || logged_weight(event) < WEIGHT_STORY;
    (void)cells_text(cells, rect, 0, 0, ahead ? STYLE_DIM : sign_style(event), logged_sign(event));
    draw_text_cut(cells, rect, 0, 2, rect.cols - 2, dim ? STYLE_DIM : STYLE_PLAIN, words.at);
}

size_t logs_last_event(const struct dashboard *d, size_t end, struct event *out) {
    const struct history *history = &d->playhead.history;
    do {
        end = history_find(history, HISTORY_TURNS, end, false, out);
    } while (end < history->count && out->kind != EVENT_LOG);
    return end;
}

/* ---- the title ------------------------------------------------------------------------------- */

/* The time of day is the last to give way. */
static void add_clock_items(const struct dashboard *d, struct strip *strip, enum style style) {
    const struct logs_header *logs = &d->view->header.logs;
    struct text words;
    strip->right = true;
    if (d->playhead.past) {
        words = strip_begin(strip, d->live ? 18 : 7, STYLE_WARN);
        text_addf(&words, "%s %s", d->live ? "PAST" : "REPLAY", d->playhead.playing ? "▸" : "‖");
        if (d->live) text_addf(&words, " %s now", "n");
    } else if (d->live) {
        strip_add(strip, 7, style, "LIVE");
    }
    if (speed_now(d) != 1000) {
        words = strip_begin(strip, 6, style);
        speed_say(d, &words);
    }
    words = strip_begin(strip, 19, style);
    logs_add_moment(logs, d->now_us, &words);
    if (text_columns(words.at) > d->cols - 2 || style == STYLE_DIM) {
        words = text_in(words.at, words.bytes);
        logs_add_time(logs, d->now_us, 1, &words);
    }
}

static void draw_title(const struct dashboard *d, struct rect rect, struct cells *cells) {
    struct strip strip = { .separator = "   " };
    struct text words;
    strip_add(&strip, 5, STYLE_STATUS, "ringleader");
    words = strip_begin(&strip, 8, STYLE_STATUS);
    const char *system = d->view->header.logs.system; /* --follow may not know it yet */
    text_addf(&words, "logs%s%s", system[0] != '\0' ? " of " : "", system);
    words = strip_begin(&strip, 4, STYLE_STATUS);
    text_addf(&words, "%u member%s", d->view->nodes, d->view->nodes == 1 ? "" : "s");
    add_clock_items(d, &strip, STYLE_STATUS);
    strip_draw_bar(&strip, cells, rect, STYLE_STATUS);
}

/* ---- the status line ------------------------------------------------------------------------- */

/* Logs can show that something broke, never that nothing did. */
static void add_broken_items(const struct view *view, struct strip *strip) {
    struct text words;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (view->property[i].first_us == TIME_PAST) continue;
        words = strip_begin(strip, 8, STYLE_BAD);
        if (i == PROPERTY_S1) text_addf(&words, "✗ one %s won twice at ", view->header.logs.term);
        else text_add(&words, "✗ two could act at ");
        logs_add_time(&view->header.logs, view->property[i].first_us, 0, &words);
    }
}

static void draw_status(const struct dashboard *d, const struct layout *layout,
                        struct cells *cells) {
    const struct logs_state *logs = &d->view->state->logs;
    const struct duration_range longest = logs->longest;
    const bool told = logs->outage_us != TIME_NEVER && set_is_empty(logs_actors(logs)) &&
                      logs->outage.most_us == longest.most_us;
    const struct names names = logs_names(d);
    struct strip strip = { .separator = " · " };
    struct situation situation;
    struct text words;
    logs_situation(d->view, &names, d->now_us, &situation);
    strip_add(&strip, 20, logs_tone_style(situation.tone), "%s", situation.says[0]);
    const bool two = set_count(logs_claimants(logs)) > 1 && !set_is_empty(logs_actors(logs));
    if (situation.says[1][0] != '\0') strip_add(&strip, 10, STYLE_PLAIN, "%s", situation.says[1]);
    if (two && situation.says[2][0] != '\0')
        strip_add(&strip, 11, STYLE_PLAIN, "%s", situation.says[2]);
    if (told && logs->outage.assumed) strip_add(&strip, 1, STYLE_PLAIN, "if clocks agree");
    if (!told && longest.most_us > 0) {
        words = strip_begin(&strip, 1, STYLE_PLAIN);
        text_add(&words, "longest outage ");
        duration_range_say(longest, &words);
        if (longest.assumed) text_add(&words, " if clocks agree");
    }
    strip.right = true;
    add_broken_items(d->view, &strip);
    if (layout->title.rows == 0) add_clock_items(d, &strip, STYLE_DIM);
    strip_draw(&strip, cells, layout->status);
}

/* The answer to a key; else what is wrong with logs that are followed; else what happened last. */
static void draw_message(const struct dashboard *d, struct rect rect, struct cells *cells) {
    static struct event event;
    const struct engine *engine = &d->session->engine;
    const struct names names = logs_names(d);
    struct text words = text_local(WORDS_BYTES), span = text_local(WORDS_BYTES / 4);
    if (d->answer[0] != '\0') {
        draw_text_cut(cells, rect, 0, 1, rect.cols - 2, d->answer_bad ? STYLE_ERROR : STYLE_TITLE,
                      d->answer);
        return;
    }
    if (d->live && !d->playhead.past && follow_say(engine->follow, d->selected, &words)) {
        draw_text_cut(cells, rect, 0, 1, rect.cols - 2, STYLE_WARN, words.at);
        return;
    }
    if (logs_last_event(d, shown_events(d), &event) == d->playhead.history.count) return;
    if (!logs_same_day(&d->view->header.logs, event.t_us, d->now_us)) {
        logs_add_date(&d->view->header.logs, event.t_us, &words);
        text_add_char(&words, ' ');
    }
    logged_add_time(&d->view->header.logs, &event, &span);
    text_addf(&words, "%s  ", span.at + (span.at[0] == ' '));
    logged_say(&d->view->header, &names, &event, false, &words);
    span = text_in(span.at, span.bytes);
    logged_add_span(&d->view->header.logs, &event, &span);
    if (event.logged.inferred)
        text_addf(&words, " (inferred%s%s)", span.length > 0 ? ": " : "", span.at);
    draw_text_cut(cells, rect, 0, 1, rect.cols - 2, STYLE_PLAIN, words.at);
}

void logs_status_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    if (layout->title.rows > 0) draw_title(d, layout->title, cells);
    draw_status(d, layout, cells);
    draw_message(d, layout->message, cells);
}
