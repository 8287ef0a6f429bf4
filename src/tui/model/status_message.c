/* The line in which the dashboard answers the user. */
#include "tui/model/status_message.h"

#include <stdarg.h>

#include "core/base/text.h"
#include "runtime/session/history.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"

void answer_clear(struct dashboard *d) {
    d->answer[0] = '\0';
    d->answer_bad = false;
    d->answer_echo = false;
    d->answered_us = d->real_us;
    d->changed = true;
}

struct text answer_begin(struct dashboard *d) {
    answer_clear(d);
    return text_in(d->answer, sizeof d->answer);
}

void answer_with(struct dashboard *d, const char *format, ...) {
    struct text text = answer_begin(d);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

bool answer_refuse(struct dashboard *d, const char *format, ...) {
    struct text text = answer_begin(d);
    d->answer_bad = true;
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    return false;
}

bool answer_none_earlier(struct dashboard *d, const char *words) {
    return answer_refuse(d, "%s", playhead_none_before(d->playhead, words));
}

void answer_if_forgotten(struct dashboard *d, int64_t t_us) {
    if (d->playhead->past && t_us < history_from_us(&d->playhead->history))
        answer_with(d, "that moment is forgotten; this is the oldest that --set memory keeps");
}
