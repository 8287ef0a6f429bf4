#include "tui/line.h"

#include <string.h>

#include "tui/terminal/term.h"

void line_set(struct line *line, const char *string) {
    memset(line, 0, sizeof *line);
    struct text text = text_in(line->text, sizeof line->text);
    text_add(&text, string);
    line->length = line->cursor = (int)text.length;
}

/* Characters [from, to) go; the cursor is there. */
void line_cut(struct line *line, int from, int to) {
    memmove(line->text + from, line->text + to, (size_t)(line->length - to) + 1);
    line->length -= to - from;
    line->cursor = from;
}

bool line_insert(struct line *line, int code) {
    if (code < ' ' || code > '~' || line->length + 1 >= TYPED_BYTES) return false;
    memmove(line->text + line->cursor + 1, line->text + line->cursor,
            (size_t)(line->length - line->cursor) + 1);
    line->text[line->cursor++] = (char)code;
    line->length++;
    return true;
}

static int word_before(const struct line *line) {
    int at = line->cursor;
    while (at > 0 && line->text[at - 1] == ' ') at--;
    while (at > 0 && line->text[at - 1] != ' ') at--;
    return at;
}

void line_edit(struct line *line, int code) {
    switch (code) {
    case CODE_LEFT:
    case CONTROL('B'):
        if (line->cursor > 0) line->cursor--;
        return;
    case CODE_RIGHT:
    case CONTROL('F'):
        if (line->cursor < line->length) line->cursor++;
        return;
    case CODE_HOME:
    case CONTROL('A'): line->cursor = 0; return;
    case CODE_END:
    case CONTROL('E'): line->cursor = line->length; return;
    case CODE_BACKSPACE:
    case CONTROL('H'):
        if (line->cursor > 0) line_cut(line, line->cursor - 1, line->cursor);
        return;
    case CODE_DELETE:
    case CONTROL('D'):
        if (line->cursor < line->length) line_cut(line, line->cursor, line->cursor + 1);
        return;
    case CONTROL('W'): line_cut(line, word_before(line), line->cursor); return;
    case CONTROL('U'): line_set(line, ""); return;
    default: return;
    }
}
