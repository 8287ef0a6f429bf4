#include "tui/model/dashboard.h"

#include <stdarg.h>

#include "base/node.h"
#include "base/text.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/header.h"
#include "trace/subject.h"
#include "tui/draw/draw.h"
#include "tui/model/playhead.h"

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

bool answer_refuse(struct dashboard *d, const char *format, ...) {
    struct text text = answer_begin(d, true);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    return false;
}

bool refuse_earlier(struct dashboard *d, const char *words) {
    return answer_refuse(d, "%s", playhead_none_before(d->playhead, words));
}

struct command command_of(enum command_kind kind) {
    return (struct command){ .kind = kind, .from = NODE_NONE, .to = NODE_NONE };
}

const char *why_no_branch(const struct dashboard *d) {
    if (!subject_info[d->session->header.subject].takes_faults)
        return "logs can only be looked at: ? lists their keys";
    if (!d->live && !d->playhead->past) return "this is a picture";
    if (!subject_info[d->session->header.subject].can_be_simulated)
        return "the past of a real system cannot be changed";
    if (d->session->header.engine == ENGINE_CHECK)
        return "cannot branch: the simulator cannot continue a trace from `check`";
    if (d->playhead->history.first > 0)
        return "no branch: the beginning is forgotten; --memory keeps more";
    return NULL;
}

const char *why_not_act(const struct dashboard *d) {
    if (d->readonly) return "--readonly: keys that act on the cluster do nothing";
    if (d->playhead->past || d->session->recorded) return why_no_branch(d);
    if (!d->ended) return NULL;
    return IN_BROWSER ? "the run is over: :restart starts again" : "the run is over: q leaves";
}

bool may_act(struct dashboard *d) {
    struct layout layout;
    if (d->seek.active) return true; /* it was allowed when the link was made */
    layout_of(d, &layout);
    /* refuse what the user could not see */
    const char *why_not = layout.too_small ? "not done: too small" : why_not_act(d);
    return why_not == NULL || answer_refuse(d, "%s", why_not);
}

int64_t newest_us(const struct dashboard *d) {
    const int64_t newest = d->playhead->recorded ? d->playhead->last_us : d->present_us;
    return newest > d->now_us ? newest : d->now_us;
}

size_t shown_events(const struct dashboard *d) {
    const struct playhead *playhead = d->playhead;
    return playhead->past || playhead->recorded ? playhead->folded : playhead->history.count;
}

void show_moment(struct dashboard *d) {
    d->view = d->playhead->past ? playhead_view(d->playhead) : present_view(d);
    d->now_us = d->playhead->past ? d->playhead->t_us : d->present_us;
}

void layout_of(const struct dashboard *d, struct layout *out) {
    layout_compute(d->rows, d->cols, d->view->nodes, lesson_rows(d), out);
    if (IN_BROWSER) out->message.rows += out->footer.rows; /* it has buttons instead */
    if (!d->projector) return;
    out->body.rows += out->timeline.rows;
    out->lesson.row += out->timeline.rows;
    out->timeline.rows = 0;
}
