/* Sets and clears the status message. */
#include "tui/model/status_message.h"

#include <stdarg.h>

#include "core/base/text.h"
#include "runtime/session/history.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"

void status_message_clear(struct dashboard *d) {
    d->status_message[0] = '\0';
    d->status_is_error = false;
    d->status_is_echo = false;
    d->status_shown_us = d->real_now_us;
    d->needs_redraw = true;
}

struct text status_message_begin(struct dashboard *d) {
    status_message_clear(d);
    return text_init(d->status_message, sizeof d->status_message);
}

void status_message_info(struct dashboard *d, const char *format, ...) {
    struct text text = status_message_begin(d);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
}

bool status_message_error(struct dashboard *d, const char *format, ...) {
    struct text text = status_message_begin(d);
    d->status_is_error = true;
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    return false;
}

bool status_message_error_no_earlier(struct dashboard *d, const char *message) {
    return status_message_error(d, "%s", playhead_no_earlier_message(d->playhead, message));
}

void status_message_warn_if_dropped(struct dashboard *d, int64_t t_us) {
    if (d->playhead->is_past && t_us < history_earliest_us(&d->playhead->history))
        status_message_info(
            d, "that time was discarded; showing the oldest event kept (--set memory)");
}
