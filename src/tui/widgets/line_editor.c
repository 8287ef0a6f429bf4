/* A line of text with a cursor. */
#include "tui/widgets/line_editor.h"

#include <string.h>

#include "core/base/text.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/model/limits.h"

void line_editor_set(struct line_editor *self, const char *text) {
    text_copy(self->text, sizeof self->text, text);
    self->cursor = (int)strlen(self->text);
    self->length = self->cursor;
}

void line_editor_replace(struct line_editor *self, int from, const char *text, size_t length) {
    const int end = from + (int)length, behind = self->length - self->cursor;
    if (end + behind >= PROMPT_LINE_BYTES)
        return;

    memmove(self->text + end, self->text + self->cursor, (size_t)behind + 1);
    memcpy(self->text + from, text, length);
    self->cursor = end;
    self->length = end + behind;
}

int line_editor_draw(const struct line_editor *self, char glyph, int error_at, struct rect rect,
                     struct cells *cells) {
    /* Reserve two columns for the margin and glyph, and two for the cursor and margin. */
    const int space = rect.cols - 4, first = self->cursor > space ? self->cursor - space : 0;
    draw_erase(cells, rect);
    cells_put(cells, rect, 0, 1, (unsigned char)glyph, STYLE_KEY);

    for (int i = first; i < self->length; i++) {
        cells_put(cells, rect, 0, 2 + i - first, (unsigned char)self->text[i],
                  i >= error_at ? STYLE_ERROR : STYLE_PLAIN);
    }

    cells_set_reverse(cells, rect, 0, 2 + self->cursor - first, 1, true);
    return first;
}
