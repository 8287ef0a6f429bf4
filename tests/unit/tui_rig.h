/* tests/unit/tui_rig.h - the dashboard on a simulated ring, without a terminal: keys go in, the
 * screen is read.  What can be said with a script of keys belongs into tests/transcripts/keys. */
#ifndef TESTS_UNIT_TUI_RIG_H
#define TESTS_UNIT_TUI_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "tui/pages/pages.h"

static struct dashboard d;
static struct session session;

static inline void draw_at(int rows, int cols) {
    d.rows = rows;
    d.cols = cols;
    screen_draw(&d);
}

/* Does a line of the screen contain the text, drawn anew at the size it has? */
static inline bool shows(const char *text) {
    char line[CELLS_ROW_BYTES];
    screen_draw(&d);
    for (int row = 0; row < d.rows; row++) {
        (void)cells_row_text(&d.cells, row, line, sizeof line);
        if (strstr(line, text) != NULL) return true;
    }
    return false;
}

/* Lets so much of the cluster's time pass. */
static inline void pass(int64_t us) {
    enum { STEP_US = 10000 };
    for (int64_t done_us = 0; done_us <= us; done_us += STEP_US) {
        clock_pass(STEP_US);
        d.real_us = clock_now_us();
        take_events(&d);
        play_past(&d);
    }
}

/* A ring of these settings, in the lines of a scenario's header; nobody leads yet. */
static inline void open_ring(const char *settings) {
    static struct scenario scenario;
    struct scenario_error error;
    struct settings none;
    struct trace_header header;
    static const struct options line = { .command = "snapshot" };
    static struct next_run next;
    next = (struct next_run){ .given = &line, .options = line, .number = 1 };
    char text[200] = "engine sim\nseed 7\nhop 40ms\n";
    clock_still();
    settings_init(&none);
    strncat(text, settings, sizeof text - strlen(text) - 1);
    assert_int_equal(scenario_parse(text, strlen(text), "", &scenario, &error, 1), 0);
    assert_true(setup_header(&none, &scenario, NULL, &header, &(struct complaints){ 0 }));
    const struct session_options opening = { .header = &header,
                                             .clock = CLOCK_PACED,
                                             .interactive = true };
    assert_int_equal(session_open(&session, &opening), ERR_NONE);
    assert_true(dashboard_open(&d, &session, &next));
    actions_begin(&d);
    d.projector = d.rehearsal = false; /* they outlast a run, and random keys may have set them */
    draw_at(30, 100);
    pass(0);
}

static inline void open_led_ring(const char *settings) {
    open_ring(settings);
    while (state_leader(d.view->state, d.now_us) == NODE_NONE) pass(0);
}

static inline void close_ring(void) {
    dashboard_close(&d);
    (void)session_close(&session);
}

static inline void press(int code) {
    key_press(&d, &(struct term_key){ .code = code });
}

/* Characters; '\n' is Enter. */
static inline void type(const char *keys) {
    for (; *keys != '\0'; keys++) press(*keys == '\n' ? CODE_ENTER : *keys);
}

static inline void click(int row, int col) {
    key_press(&d, &(struct term_key){ .code = CODE_MOUSE, .row = row, .col = col });
}

#endif
