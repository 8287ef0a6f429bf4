/* The end of what the selected node's program has written to stderr, or the output of `:exec`. */
#include <stdio.h>

#include "tui/pages/pages.h"
#include "tui/terminal/display.h"

enum {
    TAIL_BYTES = 32768,
    LINE_BYTES = 400,
    PATH_BYTES = 300,
    OUTPUT_COLS = 110,
    REREAD_US = 250000, /* real time between two reads of a node's last line */
};

static struct {
    struct scroll scroll;
    bool drawn;
    struct exec_job *exec; /* owned; NULL: the page shows stderr */
    int exec_status;       /* negative while it runs */
    char exec_line[TYPED_BYTES];
    struct {
        char text[EVENT_TEXT_BYTES];
        int64_t read_us; /* real time; 0: never */
    } last[NODES_MAX];
} state;

/* ---- the last line, for a node's panel ------------------------------------------------------- */

/* The message of a JSON line, or what follows the time of day and the marks behind it. */
static void add_message_of(const char *line, struct text *out) {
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

const char *output_last_line(const struct dashboard *d, uint8_t node) {
    const int64_t read_us = state.last[node].read_us;
    const bool runs = d->live && d->view->header.elect.programs;
    if (runs && (read_us == 0 || d->real_us - read_us >= REREAD_US)) {
        struct text last = text_in(state.last[node].text, sizeof state.last[node].text);
        struct text path = text_local(PATH_BYTES), line = text_local(LINE_BYTES);
        engine_stderr(&d->session->engine, node, &line, &path);
        if (d->view->header.elect.system) add_message_of(line.at, &last);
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

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct sheet sheet = { .outer = draw_narrowed(layout->body, OUTPUT_COLS), .margin = 1 };
    struct text title = text_local(48), path = text_local(PATH_BYTES);
    struct text status = text_local(PATH_BYTES), last = text_local(LINE_BYTES);
    if (!IN_BROWSER && state.exec != NULL) {
        if (state.exec_status < 0) state.exec_status = exec_job_status(state.exec);
        exec_job_output(state.exec, &path);
        text_addf(&title, "exec %s", state.exec_line);
        text_addf(&status, state.exec_status < 0 ? "running; Esc stops it" : "exit status %d",
                  state.exec_status);
    } else {
        if (d->live) engine_stderr(&d->session->engine, d->selected, &last, &path);
        text_addf(&title, "%s of %s", d->view->header.elect.system ? "log" : "stderr",
                  node_name(d->selected));
        text_add(&status, path.length > 0 ? path.at : "it is kept only while the programs run");
    }
    const char *text = read_tail(path.at);
    add_lines(&sheet, text);
    sheet.row++; /* for the status */
    if (!state.drawn || state.scroll.top >= state.scroll.top_max) state.scroll.top = sheet.row;
    state.drawn = true;
    sheet_frame(&sheet, cells, &state.scroll, title.at, NULL);
    draw_text_cut(cells, sheet.inner, sheet.inner.rows - 1, 1, sheet.inner.cols - 2,
                  state.exec != NULL && state.exec_status > 0 ? STYLE_ERROR : STYLE_DIM, status.at);
    sheet.inner.rows--;
    add_lines(&sheet, text);
    if (*text == '\0' && path.length > 0 && state.exec == NULL)
        sheet_add(&sheet, STYLE_DIM, NULL, STYLE_DIM, "it has written nothing there");
}

static bool open_output(struct dashboard *d) {
    if (!d->view->header.elect.programs)
        answer_refuse(d, "only programs write to stderr; these nodes run the built-in election");
    return d->view->header.elect.programs;
}

/* A command lasts no longer than its sheet. */
static void close_output(void) {
    if (!IN_BROWSER) exec_job_close(state.exec);
    state.exec = NULL;
    state.drawn = false;
}

bool output_exec(struct dashboard *d, const char *line) {
    const uint8_t node = (uint8_t)((line[0] & ~32) - 'A');
    const char *command = line + strcspn(line, " "), *why_not = why_not_act(d);
    const bool named = command == line + 1 && node < d->view->nodes;
    struct err_info info;
    command += strspn(command, " ");
    if (text_starts(command, "-- ")) command += 3;
    if (IN_BROWSER) why_not = "a page has no real systems; " PAGE_ADVICE;
    else if (!d->view->header.elect.system)
        why_not = "only the nodes of a real system can be entered";
    else if (worlds_second(d) != NULL) why_not = "two clusters run: first :beside off";
    else if (!d->live) why_not = "this is a recording: nothing runs";
    else if (d->paused) why_not = "all members are frozen: first let the clock run";

    if (why_not != NULL) {
        answer_refuse(d, "%s", why_not);
    } else if (!named || *command == '\0') {
        return answer_refuse(d, "expected a node and a command: exec B redis-cli role");
    } else {
        text_copy(state.exec_line, sizeof state.exec_line, line);
        state.exec_status = -1;
        state.exec = exec_job_open(node, command, &info);
        if (state.exec != NULL) page_open(d, &output_page);
        else answer_refuse(d, "%s", info.text);
    }
    return true;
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
    .close = close_output,
    .scroll = &state.scroll,
    .state = &state,
    .state_bytes = sizeof state,
};
