/* Shows the tail of the selected node's stderr or log. */
#include "tui/pages/page_output.h"

#include <stdio.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"
#include "runtime/session/engine.h"
#include "tui/draw/draw.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/subject_tui.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

enum {
    TAIL_BYTES = 32768,
    LINE_BYTES = 400,
    PATH_BYTES = 300,

    REREAD_US = 250000, /* real time between two reads of a node's last line */
};

static struct {
    char text[EVENT_TEXT_BYTES];
    int64_t read_us; /* real time; 0: never */
} last_lines[NODES_MAX];

static char title[32]; /* of the open sheet */

const char *output_last_line(const struct dashboard *d, uint8_t node) {
    const int64_t read_us = last_lines[node].read_us;
    const bool runs = d->is_live && d->view->header.subject->runs_command;
    if (dashboard_has_logs(d))
        return "";

    if (runs && (read_us == 0 || d->real_now_us - read_us >= REREAD_US)) {
        struct text last = text_init(last_lines[node].text, EVENT_TEXT_BYTES);
        struct text path = text_local(PATH_BYTES);
        engine_append_stderr(&d->session->engine, node, &last, &path);
        last_lines[node].read_us = d->real_now_us;
    }

    return last_lines[node].text;
}

/* Returns the last TAIL_BYTES of the file in `tail`, from the start of a line and
 * without trailing newlines; "" if it cannot be read. */
static const char *read_tail(const char *path, char tail[TAIL_BYTES + 1]) {
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return "";

    /* If the file is shorter than that, the seek fails and we read from its start. */
    const bool is_truncated = fseek(file, -(long)TAIL_BYTES, SEEK_END) == 0;
    size_t length = fread(tail, 1, TAIL_BYTES, file);
    fclose(file);
    redact_in_place(tail, length);
    /* A NUL would hide the rest, so show it like a byte that is not UTF-8. */
    for (char *nul = tail; (nul = memchr(nul, '\0', length - (size_t)(nul - tail))) != NULL;)
        *nul = '\xff';
    while (length > 0 && tail[length - 1] == '\n')
        length--;

    tail[length] = '\0';
    /* After a seek the first line is probably incomplete, and is dropped unless it is the only
     * one. */
    const char *newline = strchr(tail, '\n');
    return is_truncated && newline != NULL ? newline + 1 : tail;
}

bool output_add_tail(struct sheet *sheet, const char *path, enum style style, const char *status) {
    char bytes[TAIL_BYTES + 1], line[TAIL_BYTES];
    const char *const tail = read_tail(path, bytes);
    /* Stay at the end until the user scrolls up. */
    sheet->follows_end = true;
    if (sheet->cells == NULL)
        sheet->row++;
    else
        draw_wrapped_text(sheet->cells, sheet->inner, sheet->inner.rows - 1, style, status);

    /* The lines below must not reach into the row of the status. */
    sheet->inner.rows--;
    for (const char *at = tail; *at != '\0'; at += *at == '\n') {
        const int length = (int)strcspn(at, "\n");
        /* Drop the CR of a CRLF; formatting makes other control characters harmless. */
        text_format(line, sizeof line, "%.*s", length - (length > 0 && at[length - 1] == '\r'), at);
        sheet_add_line(sheet, STYLE_PLAIN, line);
        at += length;
    }

    return *tail != '\0';
}

static void fill(const struct dashboard *d, struct sheet *sheet) {
    struct text path = text_local(PATH_BYTES), last = text_local(LINE_BYTES);
    /* A recording has no engine, and leaves the path empty. */
    if (d->is_live)
        engine_append_stderr(&d->session->engine, d->selected_node, &last, &path);

    const char *name =
        subject_node_appearance(d->view->state, d->selected_node, d->now_us).log_name;
    sheet->title = text_format(title, sizeof title, "%s of %s", name != NULL ? name : "stderr",
                               node_name(d->selected_node));
    if (path.length == 0)
        output_add_tail(sheet, "", STYLE_DIM,
                        "output is available only while the nodes run, not in a recording");
    else if (!output_add_tail(sheet, path.data, STYLE_DIM, path.data))
        sheet_add_line(sheet, STYLE_DIM, "the node has written nothing yet");
}

static bool open_output(struct dashboard *d) {
    return d->view->header.subject->runs_command ||
           status_message_error(
               d, "only programs write to stderr; these nodes run the built-in election");
}

static const struct key_binding keys[] = {
    { "Tab S-Tab", key_select, .help = "another node (also 1-9)", "0-9" },
    {},
};

const struct page output_page = {
    .title = "Program output",
    .kind = PAGE_SHEET,
    .passes_fault_keys = true,
    .key = { "o", key_toggle_page, "output", "show the node's output", .rank = 6,
             .footer_condition = IF_STDERR, .availability = IF_PROCESSES },
    .keys = keys,
    .fill = fill,
    .open = open_output,
    .state = last_lines,
    .state_bytes = sizeof last_lines,
};
