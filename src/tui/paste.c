#include "tui/paste.h"

#include "tui/pages/pages.h"

/* So many characters at once are no typing. */
enum { FLOOD_KEYS = 12 };

static bool is_text(int code) {
    return (code >= ' ' && code <= '~') || code == CODE_ENTER || code == CODE_TAB;
}

static bool is_typing(const struct dashboard *d) {
    return page_on_top(d)->kind == PAGE_INPUT;
}

static void begin(struct dashboard *d) {
    d->pasting = true;
    d->pasted_blank = false;
    d->pasted_ignored = 0;
    d->pasted_us = d->real_us;
}

static void end(struct dashboard *d) {
    d->pasting = false;
    if (d->pasted_ignored == 0) return;
    answer_refuse(d, "pasted text is not taken as keys (%d characters); : takes a statement",
                  d->pasted_ignored);
}

/* Into a line it goes as one line, line ends as blanks, and waits for a real Enter. */
static void take(struct dashboard *d, int code) {
    d->pasted_us = d->real_us;
    if (!is_typing(d)) {
        d->pasted_ignored++;
    } else if (code == CODE_ENTER || code == CODE_TAB) {
        d->pasted_blank = true;
    } else {
        if (d->pasted_blank) (void)input_type(d, ' ');
        d->pasted_blank = false;
        (void)input_type(d, code);
    }
}

bool paste_takes(struct dashboard *d, int code) {
    paste_time(d);
    if (code == CODE_PASTE_BEGIN) begin(d);
    else if (d->pasting && code == CODE_PASTE_END) end(d);
    else if (d->pasting && is_text(code)) take(d, code);
    else return false;
    return true;
}

bool paste_is_flood(struct dashboard *d, const struct term_key *keys, int count) {
    int characters = 0;
    if (d->pasting || is_typing(d) || count < 1 || keys[0].code == ':' || keys[0].code == '/')
        return false;
    for (int i = 0; i < count; i++) {
        if (keys[i].code == CODE_PASTE_BEGIN) break; /* it says so itself */
        characters += is_text(keys[i].code);
    }
    if (!is_text(keys[0].code) || characters <= FLOOD_KEYS) return false;
    begin(d);
    d->pasted_ignored = count;
    return true;
}

void paste_time(struct dashboard *d) {
    if (d->pasting && d->real_us - d->pasted_us >= PASTE_SILENCE_US) end(d);
}
