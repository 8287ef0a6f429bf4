/* The whole run as one line: marks, the playhead, what lies ahead. */
#include <stddef.h>

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"
#include "tui/time.h"

enum { LABEL_COLS = 9, LINE_COL = 1 };

static int64_t drawn_span_us; /* what the whole line stood for when it was last drawn */

/* Each mark; in the order of enum mark. */
static const struct {
    const char *glyph;
    enum style style;
} marks[MARK_COUNT] = {
    [MARK_VIOLATION] = { "!", STYLE_BAD }, [MARK_KILL] = { "✖", STYLE_WARN },
    [MARK_CUT] = { "✂", STYLE_CUT },       [MARK_LEADER] = { "★", STYLE_LEADER },
    [MARK_LAPSE] = { "☆", STYLE_LEADER },  [MARK_STALL] = { "‖", STYLE_STALLED },
    [MARK_OTHER] = { "·", STYLE_PLAIN },
};

/* Times on the line are those that are shown: of logs, long quiet is folded. */
static int64_t shown_us(const struct dashboard *d, int64_t t_us) {
    return folds_shown_us(&d->playhead.folds, t_us);
}

/* What the whole line stands for.  Of a live run in steps, so that
 * marks stay where they are for a while. */
static int64_t span_us(const struct dashboard *d) {
    static const int steps_s[] = { 10, 20, 30, 60, 120, 180, 300, 600, 1200, 1800, 3600 };
    const int64_t end_us = shown_us(d, newest_us(d));
    if (!d->live && !d->reading) return end_us > 0 ? end_us : 1;
    for (size_t i = 0; i < sizeof steps_s / sizeof steps_s[0]; i++) {
        if (end_us <= steps_s[i] * US_PER_S) return steps_s[i] * US_PER_S;
    }
    int64_t hours = 2;
    while (hours * 3600 * US_PER_S < end_us) hours *= 2;
    return hours * 3600 * US_PER_S;
}

static int line_cols(const struct layout *layout) {
    return layout->timeline.cols - LINE_COL - LABEL_COLS;
}

/* Where a column begins; one after the last: the end. */
static int64_t column_us(const struct layout *layout, int64_t span, int at) {
    const int cols = line_cols(layout);
    return span / cols * at + span % cols * at / cols;
}

/* A click on it goes there. */
static void draw_glyph(const struct layout *layout, int at, enum style style, const char *glyph,
                       struct cells *cells) {
    cells_begin(cells, CLICK_TIME, (uint32_t)at);
    (void)cells_text(cells, layout->timeline, 0, LINE_COL + at, style, glyph);
    cells_end(cells);
}

/* One that lies in this stretch of the line, if only in part; NULL. */
static const struct fold *fold_at(const struct dashboard *d, int64_t from_us, int64_t to_us) {
    const struct folds *folds = &d->playhead.folds;
    const struct fold *fold = folds_before(folds, folds_real_us(folds, to_us) - 1);
    return fold != NULL && fold->shown_us + FOLD_SHOWN_US > from_us ? fold : NULL;
}

/* "//3 d//": how long each is, where there is room. */
static void draw_folds(const struct dashboard *d, const struct layout *layout,
                       struct cells *cells) {
    const int64_t span = span_us(d);
    if (d->playhead.folds.count == 0 || line_cols(layout) <= 0) return;
    for (int at = 0, from = 0; at <= line_cols(layout); at++) {
        if (cells_at(cells, layout->timeline, 0, LINE_COL + at) == '/') continue;
        const struct fold *fold =
            fold_at(d, column_us(layout, span, from), column_us(layout, span, at));
        struct text words = text_local(24);
        if (at > from && fold != NULL) words_add_duration(&words, fold->to_us - fold->from_us);
        const int first = from + (at - from - (int)words.length) / 2;
        for (int i = 0; first > from && i < (int)words.length; i++) {
            const bool here = cells->cell[layout->timeline.row][LINE_COL + first + i].reverse;
            draw_glyph(layout, first + i, STYLE_DIM, (const char[]){ words.at[i], '\0' }, cells);
            cells_mark(cells, layout->timeline, 0, LINE_COL + first + i, 1, here);
        }
        from = at + 1;
    }
}

static void draw_column(const struct dashboard *d, const struct layout *layout, int at,
                        struct cells *cells) {
    const int64_t end_us = shown_us(d, newest_us(d)), span = span_us(d);
    const int64_t now_us = shown_us(d, d->now_us);
    const int64_t from_us = column_us(layout, span, at), to_us = column_us(layout, span, at + 1);
    const bool last = at == line_cols(layout) - 1;
    const bool here = now_us >= from_us && (now_us < to_us || last);
    const enum mark kind = marks_find(&d->playhead.marks, from_us, last ? to_us + 1 : to_us);
    const char *glyph = " ";
    enum style style = STYLE_BAR_EMPTY;
    if (to_us <= shown_us(d, history_from_us(&d->playhead.history))) { /* forgotten */
        glyph = "░";
        style = STYLE_DIM;
    } else if (kind != MARK_COUNT) {
        glyph = marks[kind].glyph;
        style = marks[kind].style;
    } else if (fold_at(d, from_us, to_us) != NULL) {
        glyph = "/";
        style = STYLE_DIM;
    } else if (from_us < now_us) {
        glyph = "━";
        style = STYLE_BAR;
    } else if (from_us < end_us) {
        glyph = "╌";
    }
    if (from_us <= end_us) draw_glyph(layout, at, style, glyph, cells);
    else (void)cells_text(cells, layout->timeline, 0, LINE_COL + at, style, glyph);
    if (here && d->playhead.past) cells_mark(cells, layout->timeline, 0, LINE_COL + at, 1, true);
}

/* "░ forgotten ░░░" over what is not kept any more. */
static void draw_forgotten(const struct dashboard *d, const struct layout *layout,
                           struct cells *cells) {
    static const char words[] = " forgotten ";
    const int64_t from_us = shown_us(d, history_from_us(&d->playhead.history));
    int cols = 0;
    while (cols < line_cols(layout) && column_us(layout, span_us(d), cols + 1) <= from_us) cols++;
    for (int i = 0; cols > (int)sizeof words && words[i] != '\0'; i++)
        draw_glyph(layout, i + 1, STYLE_DIM, (const char[]){ words[i], '\0' }, cells);
}

void timeline_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    if (layout->timeline.rows == 0) return;
    drawn_span_us = span_us(d);
    for (int at = 0; at < line_cols(layout); at++) draw_column(d, layout, at, cells);
    draw_folds(d, layout, cells);
    draw_forgotten(d, layout, cells);
    struct text label = text_local(24);
    if (d->reading && d->session->engine->read_permille == 0) {
        text_add(&label, "reading");
    } else if (d->reading) {
        text_addf(&label, "%u%% read", d->session->engine->read_permille / 10);
    } else {
        words_add_duration(&label, folds_real_us(&d->playhead.folds, span_us(d)));
    }
    draw_text_right(cells, layout->timeline, 0, layout->timeline.cols - 1, STYLE_DIM, label.at);
}

void timeline_go(struct dashboard *d, uint32_t column) {
    struct layout layout;
    layout_of(d, &layout);
    const int at = (int)column;
    const int64_t span = drawn_span_us;
    const int64_t from_us = column_us(&layout, span, at), to_us = column_us(&layout, span, at + 1);
    d->playhead.playing = false;
    playhead_to_mark(&d->playhead, from_us, to_us);
    say_forgotten(d, folds_real_us(&d->playhead.folds, to_us) - 1);
    show_moment(d);
}
