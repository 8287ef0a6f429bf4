/* Pasted text is never taken as keys: a stray paste must not kill nodes.  The terminal marks it
 * (bracketed paste). */
#include "tui/pages/pages.h"

/* Real time after which a paste is over, even if its end never came. */
enum { TIMEOUT_US = 400000 };

static struct paste {
    bool active;
    bool blank;      /* a line break is waiting to become a blank */
    int ignored;     /* characters */
    int64_t last_us; /* when the last one came */
} paste;

static bool is_text(int code) {
    return (code >= ' ' && code <= '~') || code == CODE_ENTER || code == CODE_TAB;
}

static void end(struct dashboard *d) {
    paste.active = false;
    if (paste.ignored == 0) return;
    answer_refuse(d, "pasted text is not taken as keys (%d characters); : takes a statement",
                  paste.ignored);
}

int64_t paste_due_us(void) {
    return paste.active ? paste.last_us + TIMEOUT_US : TIME_NEVER;
}

void paste_time(struct dashboard *d) {
    if (d->real_us >= paste_due_us()) end(d);
}

bool paste_takes(struct dashboard *d, int code) {
    paste_time(d);
    if (code == CODE_PASTE_BEGIN) paste = (struct paste){ .active = true, .last_us = d->real_us };
    else if (paste.active && code == CODE_PASTE_END) end(d);
    else if (!paste.active || !is_text(code)) return false;
    if (!is_text(code)) return true;

    /* Text goes into an open input as one line, which waits for a real Enter. */
    const bool breaks = code == CODE_ENTER || code == CODE_TAB;
    if (page_on_top(d)->kind != PAGE_INPUT) {
        paste.ignored++;
    } else if (!breaks) {
        if (paste.blank) input_type(d, ' ');
        input_type(d, code);
    }
    paste.blank = breaks;
    paste.last_us = d->real_us;
    return true;
}
