/* A line of text with a cursor. */
#include "tui/widgets/line_editor.h"

#include <string.h>

#include "core/base/redact.h"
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

/* Returns the line as it is shown, and recorded.  The password of a URL is hidden before its `@`
 * has been typed, unless it may be a port. */
static struct line_editor without_secrets(const struct line_editor *self) {
    struct line_editor shown = *self;
    const char *colon = strrchr(self->text, ':');
    const bool is_port = colon != NULL && colon[1 + strspn(colon + 1, "0123456789")] == '\0';

    redact_in_place(shown.text, (size_t)self->length);
    shown.text[self->length] = '@';
    redact_in_place(shown.text, (size_t)self->length + !is_port);
    return shown;
}

int line_editor_draw(const struct line_editor *self, char glyph, int error_at, struct rect rect,
                     struct cells *cells) {
    /* Reserve two columns for the margin and glyph, and two for the cursor and margin. */
    const int space = rect.cols - 4, first = self->cursor > space ? self->cursor - space : 0;
    const struct line_editor shown = without_secrets(self);
    draw_erase(cells, rect);
    cells_put(cells, rect, 0, 1, (unsigned char)glyph, STYLE_KEY);

    for (int i = first; i < self->length; i++) {
        cells_put(cells, rect, 0, 2 + i - first, (unsigned char)shown.text[i],
                  i >= error_at ? STYLE_ERROR : STYLE_PLAIN);
    }

    cells_set_reverse(cells, rect, 0, 2 + self->cursor - first, 1, true);
    return first;
}
