#include "tui/terminal/display.h"

#include <errno.h>
#include <poll.h>

#include "tui/terminal/guard.h"
#include "tui/terminal/tty.h"

/* Longer steps would be a suspended process (threads/pacer.c), and frames would be lost. */
enum { STILL_STEP_MS = 66 };

static bool no_terminal;
static int fixed_rows, fixed_cols; /* 0: none */
static int own_rows, own_cols;     /* 0: what the terminal has */
static bool ascii;

enum err display_open(const struct display_options *options, struct err_info *info) {
    no_terminal = options->no_terminal;
    ascii = options->term.ascii;
    own_rows = options->rows;
    own_cols = options->cols;
    REQUIRE(!no_terminal || (own_rows > 0 && own_cols > 0));
    return no_terminal ? ERR_NONE : term_open(&options->term, info);
}

void display_close(void) {
    if (!no_terminal) term_close();
}

bool display_has_terminal(void) {
    return !no_terminal;
}

void display_theme(enum theme theme) {
    if (!no_terminal) term_theme(theme);
}

bool display_is_unicode(void) {
    return no_terminal ? !ascii : term_is_unicode();
}

void display_resize(int rows, int cols) {
    fixed_rows = rows;
    fixed_cols = cols;
}

void display_size(int *rows, int *cols) {
    const bool fixed = fixed_rows > 0;
    if (!no_terminal) term_size(rows, cols); /* asked every time: curses has to know */
    if (!fixed && own_rows == 0) return;
    *rows = fixed ? fixed_rows : own_rows;
    *cols = fixed ? fixed_cols : own_cols;
}

bool display_draw(const struct cells *cells) {
    return no_terminal || term_draw(cells);
}

void display_redraw(void) {
    if (!no_terminal) term_redraw();
}

bool display_is_page(void) {
    return false;
}

bool display_is_calm(void) {
    return false;
}

bool display_link(const char *line) {
    (void)line;
    return false;
}

int64_t display_now_us(void) {
    return clock_now_us();
}

/* No key will ever come; only signals do. */
static void wait_alone(int ms) {
    struct pollfd wait = { .fd = guard_fd(), .events = POLLIN };
    if (ms < 0 || ms > STILL_STEP_MS) ms = STILL_STEP_MS;
    const bool still = clock_is_still();
    if (poll(&wait, 1, still ? 0 : ms) < 0) ENSURE(errno == EINTR);
    if (still) clock_pass((int64_t)ms * 1000);
}

void display_wait(int ms, int *keys) {
    *keys = 0;
    if (no_terminal) {
        wait_alone(ms);
        return;
    }
    struct pollfd wait[3] = { { .fd = term_fd(), .events = POLLIN },
                              { .fd = guard_fd(), .events = POLLIN },
                              { .fd = tty_waits_fd(), .events = POLLOUT } };
    const int ready = poll(wait, 3, ms);
    if (ready < 0) ENSURE(errno == EINTR);
    else *keys = wait[0].revents;
    if (ready > 0 && wait[2].revents != 0) (void)tty_write();
}

enum term_answer display_read(int keys, struct term_key *out) {
    return no_terminal ? TERM_NOTHING : term_read(keys, out);
}

void display_suspend(void) {
    if (!no_terminal) tty_give_back();
}

void display_resume(void) {
    if (!no_terminal) term_resume();
}
