/* The sheet that shows the output of a command run inside a node; see struct node_exec. */
#include "tui/pages/page_exec.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/subject.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/pages/page_output.h"
#include "tui/subject_tui.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

static struct {
    const struct node_exec *kind;
    void *process; /* owned; valid while the sheet is open */
    int status;    /* negative while it runs */
    char title[48];
} state;

static void fill(const struct dashboard *d, struct sheet *sheet) {
    struct text path = text_local(300);
    (void)d;
    if (state.status < 0)
        state.status = state.kind->poll(state.process);
    state.kind->append_output_path(state.process, &path);
    sheet->title = state.title;
    output_add_tail(sheet, path.data, state.status > 0 ? STYLE_ERROR : STYLE_DIM,
                    state.status < 0 ? "running; Esc stops it"
                                     : text_temp("exit status %d", state.status));
}

static void stop(void) {
    state.kind->close(state.process);
}

static const struct page exec_page = {
    .title = "Program output",
    .kind = PAGE_SHEET,
    .key = { .label = "o", .press = key_close },
    .fill = fill,
    .close = stop,
};

bool exec_start(struct dashboard *d, const char *line) {
    const struct node_exec *kind = subject_tui_of(d->view->header.subject)->exec;
    /* Clearing the bit makes a letter upper case.  Any other character gives an out-of-range node,
     * which is rejected below. */
    const uint8_t node = (uint8_t)((line[0] & ~('a' - 'A')) - 'A');
    /* The more specific reasons below override the general one. */
    const char *command = line + strcspn(line, " "), *reason = dashboard_readonly_reason(d);
    const bool has_node = command == line + 1 && node < d->view->node_count;
    struct err_info info;
    command += strspn(command, " ");
    if (text_starts_with(command, "-- "))
        command += 3;

    if (d->comparison_cluster != NULL)
        reason = "two clusters are running: use :compare off first";
    else if (!d->is_live)
        reason = "this is a recording, so no node is running";
    else if (d->is_paused)
        reason = "the clock is stopped, and so are all nodes: press Space first";

    if (reason != NULL) {
        status_message_error(d, "%s", reason);
    } else if (!has_node || *command == '\0') {
        return status_message_error(d, "%s", kind->usage);
    } else {
        text_format(state.title, sizeof state.title, "%s %s", kind->word, line);
        state.status = -1;
        state.kind = kind;
        state.process = kind->start(node, command, &info);
        if (state.process != NULL)
            page_open(d, &exec_page);
        else
            status_message_error(d, "%s", info.text);
    }

    return true;
}
