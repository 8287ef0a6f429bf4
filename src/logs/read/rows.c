/* Rewrites a text into rows, and keeps count of its lines, so that quotations can be found. */
#include "logs/read/rows.h"

#include "core/base/text.h"
#include "logs/read/slice.h"

bool rows_next_line(struct slice *text, struct slice *line) {
    if (text->length == 0)
        return false;

    const char *at = text->data, *end = at + text->length;
    line->data = text_next_line(&at, end, &line->length);
    *text = slice_between(at, end);
    return true;
}

void rows_add(struct rows *self, struct slice text) {
    if (text.length > 0)
        text_add_n(&self->row, text.data, text.length);
}

void rows_end(struct rows *self, const char *start) {
    for (; self->counted < start; self->counted++)
        self->line_no += *self->counted == '\n';

    self->sink(self->context, (struct slice){ self->row.data, self->row.length }, self->line_no);
    self->row = text_in(self->row.data, self->row.bytes);
}
