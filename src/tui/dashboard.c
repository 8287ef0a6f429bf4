#include "tui/dashboard.h"

#include "tui/terminal/display.h"

/* ---- answers -------------------------------------------------------------------------- */

struct text answer_begin(struct dashboard *d, bool bad) {
    struct text text = text_in(d->answer, sizeof d->answer);
    d->answer_bad = bad;
    d->answer_echo = false;
    d->answered_us = d->real_us;
    d->changed = true;
    return text;
}

void answer_with(struct dashboard *d, const char *format, ...) {
    struct text text = answer_begin(d, false);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

void answer_refuse(struct dashboard *d, const char *format, ...) {
    struct text text = answer_begin(d, true);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

void prompt_refuse(struct dashboard *d, int column, const char *why) {
    if (page_on_top(d) != PAGE_PROMPT) page_open(d, PAGE_PROMPT); /* to be put right */
    text_copy(d->prompt.wrong, sizeof d->prompt.wrong, why);
    d->prompt.column = column;
    (void)answer_begin(d, false);
}

/* ---- pages ------------------------------------------------------------------------------- */

void page_open(struct dashboard *d, enum page page) {
    REQUIRE(d->on_top_count < (int)(sizeof d->on_top / sizeof d->on_top[0]));
    d->on_top[d->on_top_count++] = page;
    d->scroll = 0;
    d->scroll_most = INT16_MAX; /* until it is drawn */
}

void page_close(struct dashboard *d) {
    if (d->on_top_count > 0) d->on_top_count--;
}

void page_home(struct dashboard *d) {
    d->on_top_count = 0;
}

/* ---- acting on the ring ------------------------------------------------------------------- */

struct command command_of(enum command_kind kind) {
    return (struct command){ .kind = kind, .x = NODE_NONE, .y = NODE_NONE };
}

const char *why_no_branch(const struct dashboard *d) {
    if (d->session->header.elect.logs) return "logs can only be looked at: ? lists their keys";
    if (!d->live && !d->playhead.past) return "this is a picture"; /* see snapshot.c */
    if (d->session->header.elect.system) return "the past of a real system cannot be changed";
    if (d->session->header.engine == ENGINE_CHECK)
        return "cannot branch: the simulator cannot continue a trace from `check`";
    if (d->playhead.history.first > 0)
        return "no branch: the beginning is forgotten; --memory keeps more";
    return NULL;
}

const char *why_not_act(const struct dashboard *d) {
    if (d->readonly) return "--readonly: keys that act on the cluster do nothing";
    if (d->playhead.past || d->session->recorded) return why_no_branch(d);
    if (!d->ended) return NULL;
    return display_is_page() ? "the run is over: :restart begins anew"
                             : "the run is over: q leaves";
}

bool may_act(struct dashboard *d) {
    struct layout layout;
    if (d->deeds.again.goes_on) return true; /* it was allowed then */
    layout_of(d, &layout);
    /* acting blindly is not meant; few letters fit */
    const char *why_not = layout.too_small ? "not done: too small" : why_not_act(d);
    if (why_not != NULL) answer_refuse(d, "%s", why_not);
    return why_not == NULL;
}

/* ---- what is shown -------------------------------------------------------------------------- */

int64_t newest_us(const struct dashboard *d) {
    const int64_t newest = d->playhead.recorded ? d->playhead.last_us : d->present_us;
    return newest > d->now_us ? newest : d->now_us;
}

size_t shown_events(const struct dashboard *d) {
    const struct playhead *playhead = &d->playhead;
    return playhead->past || playhead->recorded ? playhead->folded : playhead->history.count;
}

void show_moment(struct dashboard *d) {
    d->view = d->playhead.past ? playhead_view(&d->playhead) : present_view(d);
    d->now_us = d->playhead.past ? d->playhead.t_us : d->present_us;
}

void layout_of(const struct dashboard *d, struct layout *out) {
    layout_compute(d->rows, d->cols, d->view->nodes, reader_rows(d), out);
    if (display_is_page()) out->message.rows += out->footer.rows; /* it has buttons instead */
    if (!d->projector) return;
    out->body.rows += out->timeline.rows;
    out->reader.row += out->timeline.rows;
    out->timeline.rows = 0;
}

/* ---- keys in words ---------------------------------------------------------------------- */

uint32_t key_number(const struct dashboard *d, key_function *function) {
    const struct key_row *row = d->keys;
    while (row->function != function) {
        REQUIRE(row->function != NULL);
        row++;
    }
    return (uint32_t)(row - d->keys);
}

const char *key_label(const struct dashboard *d, key_function *function) {
    return d->keys[key_number(d, function)].label;
}

const char *page_title(enum page page) {
    static const char *const titles[PAGE_COUNT] = {
#define X(symbol, title) title,
        PAGES(X)
#undef X
    };
    return titles[page];
}

bool key_is_told(const struct key_row *row, enum page page) {
    const unsigned before = (1u << page) - 1;
    return row->help[0] != '\0' && (row->where >> page & 1u) != 0 && (row->where & before) == 0;
}

int lines_of(const struct dashboard *d, int code) {
    enum { WHEEL_LINES = 3 };
    const int leaf = d->rows / 3 > 1 ? d->rows / 3 : 1;
    switch (code) {
    case CODE_HOME: return -INT16_MAX;
    case CODE_END: return INT16_MAX;
    case CODE_PAGE_UP: return -leaf;
    case CODE_PAGE_DOWN:
    case ' ': return leaf;
    case CODE_WHEEL_UP: return -WHEEL_LINES;
    case CODE_WHEEL_DOWN: return WHEEL_LINES;
    case CODE_UP:
    case CODE_BACKTAB:
    case 'k': return -1;
    default: return 1;
    }
}
