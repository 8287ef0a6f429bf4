/* The end of what the selected node's program has written to stderr. */
#include <stdio.h>

#include "tui/pages/scene.h"

enum {
    TAIL_BYTES = 32768,
    LINE_BYTES = 400,
    PATH_BYTES = 300,
    OUTPUT_COLS = 110,
    REREAD_US = 250000, /* real time between two reads of a node's last line */
};

static struct {
    struct scroll scroll;
    struct {
        char text[EVENT_TEXT_BYTES];
        int64_t read_us; /* real time; 0: never */
    } last[NODES_MAX];
} state;

/* ---- the last line, for a node's panel ------------------------------------------------------- */

const char *output_last_line(const struct dashboard *d, uint8_t node) {
    const int64_t read_us = state.last[node].read_us;
    const bool runs = d->live && d->view->header.elect.programs;
    if (runs && (read_us == 0 || d->real_us - read_us >= REREAD_US)) {
        struct text last = text_in(state.last[node].text, sizeof state.last[node].text);
        struct text path = text_local(PATH_BYTES), line = text_local(LINE_BYTES);
        engine_stderr(&d->session->engine, node, &line, &path);
        if (d->view->header.elect.system) system_log_message(line.at, &last);
        else text_add(&last, line.at);
        state.last[node].read_us = d->real_us;
    }
    return state.last[node].text;
}

/* ---- the sheet ------------------------------------------------------------------------------- */

/* The end of the file, from the start of a line; "" if it cannot be read. */
static const char *read_tail(const char *path) {
    static char tail[TAIL_BYTES + 1];
    FILE *file = fopen(path, "re");
    if (file == NULL) return "";
    const bool cut = fseek(file, -(long)TAIL_BYTES, SEEK_END) == 0;
    if (!cut) rewind(file);
    size_t length = fread(tail, 1, TAIL_BYTES, file);
    fclose(file);
    while (length > 0 && tail[length - 1] == '\n') length--;
    tail[length] = '\0';
    const char *newline = strchr(tail, '\n');
    return cut && newline != NULL ? newline + 1 : tail;
}

static void add_lines(struct sheet *sheet, const char *text) {
    static char bytes[TAIL_BYTES];
    while (*text != '\0') {
        const size_t length = strcspn(text, "\n");
        struct text line = text_in(bytes, sizeof bytes);
        /* formatting makes control characters harmless */
        text_addf(&line, "%.*s", (int)length - (length > 0 && text[length - 1] == '\r'), text);
        sheet_add(sheet, STYLE_PLAIN, NULL, STYLE_PLAIN, line.at);
        text += length + (text[length] == '\n');
    }
}

void tail_draw(const struct tail *self, const struct layout *layout, struct cells *cells) {
    struct sheet sheet = { .outer = draw_narrowed(layout->body, OUTPUT_COLS), .margin = 1 };
    struct scroll *scroll = self->scroll;
    const char *text = read_tail(self->path);
    add_lines(&sheet, text);
    sheet.row++; /* for the status */
    if (scroll->top_max == SCROLL_NOT_DRAWN || scroll->top >= scroll->top_max)
        scroll->top = sheet.row;
    sheet_frame(&sheet, cells, scroll, self->title, NULL);
    draw_text_cut(cells, sheet.inner, sheet.inner.rows - 1, 1, sheet.inner.cols - 2,
                  self->failed ? STYLE_ERROR : STYLE_DIM, self->status);
    sheet.inner.rows--;
    add_lines(&sheet, text);
    if (*text == '\0' && self->if_empty != NULL)
        sheet_add(&sheet, STYLE_DIM, NULL, STYLE_DIM, self->if_empty);
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct text path = text_local(PATH_BYTES), last = text_local(LINE_BYTES);
    if (d->live) engine_stderr(&d->session->engine, d->selected, &last, &path);
    const struct tail tail = {
        .title = text_temp("%s of %s", d->view->header.elect.system ? "log" : "stderr",
                           node_name(d->selected)),
        .path = path.at,
        .status = path.length > 0 ? path.at : "it is kept only while the programs run",
        .if_empty = path.length > 0 ? "it has written nothing there" : NULL,
        .scroll = &state.scroll,
    };
    tail_draw(&tail, layout, cells);
}

static bool open_output(struct dashboard *d) {
    if (!d->view->header.elect.programs)
        answer_refuse(d, "only programs write to stderr; these nodes run the built-in election");
    return d->view->header.elect.programs;
}

static const struct key keys[] = {
    { "Tab S-Tab", key_select, .help = "another node (also 1-9)", "0-9" },
    { 0 },
};

const struct page output_page = {
    .title = "Program output",
    .kind = PAGE_SHEET,
    .key = { "o", key_page, "output", "what the selected node's program has written to its stderr",
             .rank = 6, .when = IF_PROGRAMS },
    .keys = keys,
    .draw = draw,
    .open = open_output,
    .scroll = &state.scroll,
    .state = &state,
    .state_bytes = sizeof state,
};
