/* The page as the dashboard's display, in the place of tui/terminal. */
#include "tui/terminal/display.h"

#include <stdlib.h>
#include <string.h>

#include "app/clock.h"
#include "tui/terminal/guard.h"
#include "tui/terminal/tty.h"
#include "web/frame.h"
#include "web/page.h"

static bool ascii;

enum err display_open(const struct display_options *options, struct err_info *info) {
    (void)info;
    ascii = options->term.ascii;
    return ERR_NONE;
}

bool display_has_terminal(void) {
    return true;
}

bool display_is_page(void) {
    return true;
}

bool display_is_unicode(void) {
    return !ascii;
}

bool display_link(const char *line) {
    page_link(line, strlen(line));
    return true;
}

static int within(int count, int most) {
    return count < 1 ? 1 : count > most ? most : count;
}

void display_size(int *rows, int *cols) {
    page_size(rows, cols);
    *rows = within(*rows, CELLS_ROWS_MAX);
    *cols = within(*cols, CELLS_COLS_MAX);
}

bool display_draw(const struct cells *cells) {
    const void *d = (const char *)cells - offsetof(struct dashboard, cells);
    char *json = NULL;
    size_t length = 0;
    FILE *out = page_is_ready() ? open_memstream(&json, &length) : NULL;
    if (out == NULL) return false;
    frame_write(d, out);
    const bool whole = fclose(out) == 0;
    if (whole) page_frame(json, length);
    free(json);
    return whole;
}

int64_t display_now_us(void) {
    return clock_now_us();
}

void display_wait(int ms, int *keys) {
    page_wait(ms);
    *keys = 1;
}

enum term_answer display_read(int keys, struct term_key *out) {
    char name[16];
    (void)keys;
    if (!page_key(name, sizeof name, &out->row, &out->col)) return TERM_NOTHING;
    out->code = strcmp(name, "Click") == 0 ? CODE_MOUSE : code_by_name(name, strlen(name));
    return TERM_KEY;
}

/* ---- what only a terminal needs ------------------------------------------------------------ */

void display_close(void) {}
void display_redraw(void) {}
void display_suspend(void) {}
void display_resume(void) {}
void guard_close(void) {}
void guard_stop_process(void) {}
void tty_as_stdin(void) {}

void display_theme(enum theme theme) {
    (void)theme;
}

void display_resize(int rows, int cols) {
    (void)rows, (void)cols;
}

enum err guard_open(struct err_info *info) {
    (void)info;
    return ERR_NONE;
}

struct guard_news guard_take(void) {
    return (struct guard_news){ 0 };
}
