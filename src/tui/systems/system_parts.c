/* What pages show only of a real system: its clients' writes, its name, and its log. */
#include "tui/pages/scene.h"

const char *figure_writes(uint64_t confirmed, uint64_t gone) {
    static char out[80];
    return text_format(out, sizeof out, gone > 0 ? "%s confirmed, %s gone" : "%s confirmed",
                       short_count(confirmed).at, short_count(gone).at);
}

/* The last minute.  It grows to the right, then moves by whole cells so that no gap flickers. */
void scene_draw_writes_bar(const struct scene *self, uint8_t node, struct rect rect) {
    if (rect.cols <= 0) return;
    const int64_t cell_us = 60 * US_PER_S / rect.cols, last = self->now_us / cell_us;
    const int64_t first = last < rect.cols ? 0 : last - rect.cols + 1;
    for (int64_t i = first; i <= last; i++) {
        const int col = (int)(i - first);
        const enum write_fate fate =
            writes_fate(&self->state->writes, node, i * cell_us, (i + 1) * cell_us);
        if (fate == WRITES_KEPT) cells_put(self->cells, rect, 0, col, U'━', STYLE_GOOD);
        else if (fate == WRITES_GONE) cells_put(self->cells, rect, 0, col, U'✗', STYLE_BAD);
        else if (i * cell_us <= self->now_us - WRITES_LAG_US)
            cells_put(self->cells, rect, 0, col, U'·', STYLE_DIM);
    }
}

void scene_draw_writes(const struct scene *self, struct rect rect) {
    enum { NAME_COLS = 2, COUNT_COLS = 28 };
    const int bar_cols = rect.cols - NAME_COLS - (rect.cols >= 70 ? COUNT_COLS : 0);
    int row = 0;
    if (rect.rows > self->view->nodes) {
        int col = cells_text(self->cells, rect, 0, 0, STYLE_DIM, "writes of the last minute:");
        col += cells_text(self->cells, rect, 0, col, STYLE_GOOD, "  ━ confirmed");
        cells_text(self->cells, rect, row++, col + 2, STYLE_BAD, "✗ gone");
    }
    for (uint8_t node = 0; row < rect.rows; node++, row++) {
        const struct node_writes *writes = &self->state->writes.node[node];
        cells_text(self->cells, rect, row, 0, STYLE_TITLE, node_name(node));
        scene_draw_writes_bar(self, node,
                              (struct rect){ rect.row + row, rect.col + NAME_COLS, 1, bar_cols });
        draw_text_cut(self->cells, rect, row, NAME_COLS + bar_cols + 1, COUNT_COLS - 1,
                      writes->gone > 0 ? STYLE_BAD : STYLE_PLAIN,
                      figure_writes(writes->confirmed, writes->gone));
    }
}

void system_add_writes(const struct dashboard *d, struct strip *strip) {
    const struct writes *writes = &d->view->state->writes;
    const int64_t stopped_us = writes_stopped_us(writes, d->now_us);
    const bool lost = writes->gone > 0;
    if (stopped_us > 0)
        strip_add(strip, 17, STYLE_BAD, "no write confirmed for %ld s",
                  (long)(stopped_us / US_PER_S));
    strip_add(strip, lost ? 16 : 14, lost ? STYLE_BAD : STYLE_PLAIN, "%s",
              figure_writes(writes->confirmed, writes->gone));
}

/* "Redis 7.0.15, short time-outs"; a long name is shortened until all of it fits. */
void system_add_name(const struct dashboard *d, int weight, enum style style, struct strip *strip) {
    if (d->view->header.programs.system[0] == '\0') return;
    struct trace_header header = d->view->header;
    struct text text = strip_begin(strip, weight, style);
    for (size_t bytes = sizeof header.programs.system; bytes > 1; bytes--) {
        text_copy(header.programs.system, bytes, d->view->header.programs.system);
        text = text_in(text.at, text.bytes);
        header_add_system(&header, &text);
        if (!text.cut && text_columns(text.at) <= d->cols - 2) return;
    }
}

/* The message of a JSON line, or what follows the time of day and the marks behind it. */
void system_log_message(const char *line, struct text *out) {
    static const char key[] = "\"msg\":\"";
    const char *at = strstr(line, key);
    if (at != NULL) {
        text_add_n(out, at + strlen(key), strcspn(at + strlen(key), "\""));
        return;
    }
    for (at = line; *at != '\0'; at++) {
        if (strspn(at, "0123456789:") >= 8 && at[2] == ':' && at[5] == ':') break;
    }
    while (*at != '\0' && (strchr("0123456789[<*#-", *at) != NULL || text_starts(at, "UTC "))) {
        at += strcspn(at, " \t");
        at += strspn(at, " \t");
    }
    text_add(out, *at != '\0' ? at : line);
}
