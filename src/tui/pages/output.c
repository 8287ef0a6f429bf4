/* What the selected node's program has written to its stderr: the last lines of its file, as long
 * as it runs; the last of them stands on its panel, too.  Or the output of `:exec`. */
#include <stdio.h>
#include <string.h>

#include "tui/draw/parts.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"

#include "tui/worlds.h"

enum {
    TAIL_BYTES = 32768,
    LINES_MAX = 2000,
    LINE_BYTES = 400,
    PATH_BYTES = 300,
    OUTPUT_COLS = 110,
    LOOK_US = 250000, /* real time between two looks at the files */
};

static bool ask(const struct dashboard *d, uint8_t node, struct text *last, struct text *path) {
    if (!d->live || !d->view->header.elect.programs) return false;
    session_words(d->session, node, last, path);
    return path->length > 0;
}

/* A panel has room for a few words: the message of a JSON line, or what follows the time of day
 * and the marks behind it. */
static void add_gist(const char *line, struct text *out) {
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

void output_look(struct dashboard *d) {
    if (!d->view->header.elect.programs || !d->live) return;
    if (d->words_us != 0 && d->real_us - d->words_us < LOOK_US) return;
    d->words_us = d->real_us;
    for (uint8_t node = 0; node < d->view->nodes; node++) {
        struct text last = text_in(d->words[node], sizeof d->words[node]);
        struct text path = text_local(PATH_BYTES);
        struct text line = text_local(LINE_BYTES);
        (void)ask(d, node, &line, &path);
        if (d->view->header.elect.system) add_gist(line.at, &last);
        else text_add(&last, line.at);
    }
}

/* ---- the sheet ------------------------------------------------------------------------------- */

/* The end of the file, from the beginning of a line; "" if there is nothing. */
static const char *read_tail(const char *path) {
    static char tail[TAIL_BYTES + 1];
    tail[0] = '\0';
    FILE *file = fopen(path, "re");
    if (file == NULL) return tail;
    const bool cut = fseek(file, -(long)TAIL_BYTES, SEEK_END) == 0;
    if (!cut) rewind(file);
    size_t length = fread(tail, 1, TAIL_BYTES, file);
    fclose(file);
    while (length > 0 && tail[length - 1] == '\n') length--;
    tail[length] = '\0';
    const char *at = tail;
    while (cut && *at != '\0' && *at != '\n') at++;
    return *at == '\n' ? at + 1 : at;
}

struct output {
    int count;
    struct {
        const char *at;
        int bytes;
    } line[LINES_MAX];
};

/* The newest lines, wrapped. */
static void wrap(const char *text, int cols, struct output *out) {
    out->count = 0;
    while (*text != '\0') {
        size_t length = 0;
        while (text[length] != '\0' && text[length] != '\n') length++;
        do {
            size_t bytes = 0;
            for (int col = 0; col < cols && bytes < length; col++) {
                const size_t character = text_character(text + bytes, length - bytes);
                bytes += character > 0 ? character : 1;
            }
            const int at = out->count++ % LINES_MAX;
            out->line[at].at = text;
            out->line[at].bytes = (int)bytes;
            text += bytes;
            length -= bytes;
        } while (length > 0);
        if (*text == '\n') text++;
    }
}

void output_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static struct output output;
    const struct rect outer = draw_narrowed(layout->body, OUTPUT_COLS);
    struct text title = text_local(48), path = text_local(PATH_BYTES),
                last = text_local(LINE_BYTES);
    struct text position = text_local(32);
    const bool exec = d->exec.errand != NULL, known = exec || ask(d, d->selected, &last, &path);
    if (exec) errand_output(d->exec.errand, &path);
    wrap(known ? read_tail(path.at) : "", outer.cols - 4, &output);
    const int count = output.count < LINES_MAX ? output.count : LINES_MAX;
    const bool at_end = d->scroll >= d->scroll_most;
    if (at_end) d->scroll = count; /* what is written meanwhile is seen */
    const int first = scroll_to(d, count, outer.rows - 3, &position);
    if (exec) {
        text_addf(&title, "exec %s", d->exec.title);
        path = text_in(path.at, path.bytes);
        text_addf(&path, d->exec.status < 0 ? "running; Esc stops it" : "exit status %d",
                  d->exec.status);
    } else {
        text_addf(&title, "%s of %s", d->view->header.elect.system ? "log" : "stderr",
                  node_name(d->selected));
    }
    struct rect rect = draw_sheet(cells, outer, title.at, position.at);
    draw_text_cut(cells, rect, rect.rows - 1, 1, rect.cols - 2,
                  exec && d->exec.status > 0 ? STYLE_ERROR : STYLE_DIM,
                  known ? path.at : "it is kept only while the programs run");
    rect.rows--;
    for (int row = 0; row < rect.rows && first + row < count; row++) {
        const int at = (output.count - count + first + row) % LINES_MAX;
        struct text line = text_local(LINE_BYTES), visible = text_local(LINE_BYTES);
        text_add_n(&line, output.line[at].at, (size_t)output.line[at].bytes);
        if (line.length > 0 && line.at[line.length - 1] == '\r') line.at[line.length - 1] = '\0';
        text_addf(&visible, "%s", line.at);
        draw_text_cut(cells, rect, row, 1, rect.cols - 2, STYLE_PLAIN, visible.at);
    }
    if (known && !exec && count == 0)
        draw_text_cut(cells, rect, 0, 1, rect.cols - 2, STYLE_DIM, "it has written nothing there");
}

void key_output(struct dashboard *d, int code) {
    (void)code;
    if (!d->view->header.elect.programs) {
        answer_refuse(d, "only programs write to stderr; these nodes run the built-in election");
        return;
    }
    exec_look(d);
    page_open(d, PAGE_OUTPUT);
    d->scroll = d->scroll_most = 0;
}

/* ---- a command inside a node ----------------------------------------------------------------- */

static const char *why_no_exec(const struct dashboard *d) {
    if (display_is_page()) return "a page has no real systems; " PAGE_ADVICE;

    if (!d->view->header.elect.system) return "only the nodes of a real system can be entered";
    if (worlds_second(d) != NULL) return "two clusters run: first :beside off";
    if (!d->live) return "this is a recording: nothing runs";
    return d->paused ? "all members are frozen: first let the clock run" : why_not_act(d);
}

void exec_open(struct dashboard *d, const char *rest) {
    const uint8_t node = (uint8_t)((rest[0] & ~32) - 'A');
    const char *why_not = why_no_exec(d), *command = rest + strcspn(rest, " ");
    const bool named = command == rest + 1 && node < d->view->nodes;
    struct err_info info;
    command += strspn(command, " ");
    if (text_starts(command, "-- ")) command += 3;
    if (why_not != NULL) {
        answer_refuse(d, "%s", why_not);
    } else if (!named || *command == '\0') {
        prompt_refuse(d, (int)(rest - d->prompt.line.text),
                      "expected a node and a command: exec B redis-cli role");
    } else {
        key_output(d, 0);
        text_copy(d->exec.title, sizeof d->exec.title, rest);
        d->exec.status = -1;
        d->exec.errand = errand_open(node, command, &info);
        if (d->exec.errand != NULL) return;
        page_close(d);
        answer_refuse(d, "%s", info.text);
    }
}

void exec_look(struct dashboard *d) {
    if (page_on_top(d) != PAGE_OUTPUT) {
        errand_close(d->exec.errand);
        d->exec.errand = NULL;
    } else if (d->exec.errand != NULL && d->exec.status < 0) {
        d->exec.status = errand_status(d->exec.errand);
        d->changed |= d->exec.status >= 0;
    }
}
