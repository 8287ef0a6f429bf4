/* A fixture that runs the dashboard on a simulated ring without a terminal: tests send keys and
 * read the screen.  Tests that a key script can express belong in tests/cli/dashboard. */
#pragma once

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/engine.h"
#include "runtime/session/run_header.h"
#include "runtime/session/session.h"
#include "runtime/threads/sys.h"
#include "tui/dispatch.h"
#include "tui/draw/cells.h"
#include "tui/loop.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/next_run.h"
#include "tui/model/playback.h"
#include "tui/pages/screen.h"
#include "tui/terminal/keycodes.h"
#include "tui/tui_options.h"

#include "tui/model/pending.h"
#include "unit/test.h"

static struct dashboard d;
static struct session session;
static bool ring_is_open;

static inline void close_ring(void) {
    if (!ring_is_open)
        return;
    loop_close(&d);
    (void)session_close(&session);
    ring_is_open = false;
}

AFTER_EACH_TEST {
    close_ring();
}

static inline void draw_at(int rows, int cols) {
    d.rows = rows;
    d.cols = cols;
    screen_draw(&d);
}

/* Redraws at the current size and returns all rows, valid until the next call. */
static inline const char *screen(void) {
    static char bytes[CELLS_ROWS_MAX * CELLS_ROW_BYTES];
    size_t length = 0;
    screen_draw(&d);
    for (int row = 0; row < d.rows; row++) {
        bytes[length++] = '\n';
        length += cells_row_text(d.cells, row, bytes + length, CELLS_ROW_BYTES - 1);
    }
    return bytes;
}

static inline bool shows(const char *text) {
    return strstr(screen(), text) != NULL;
}
#define EXPECT_ON_SCREEN(text) EXPECT_TEXT(screen(), "[...]" text "[...]")

/* Advances real time by at least `us`, frame by frame. */
static inline void advance(int64_t us) {
    enum { STEP_US = 10000 };
    for (int64_t done_us = 0; done_us <= us; done_us += STEP_US) {
        clock_advance(STEP_US);
        d.real_now_us = clock_now_us();
        ingest_events(&d);
        playback_advance(&d);
        pending_update(&d);
    }
}

/* Opens a new ring with these scenario settings.  No node leads yet. */
static inline void open_ring(const char *settings) {
    static struct scenario scenario;
    struct statement_error error;
    struct settings none;
    struct trace_header header;
    static const struct tui_options options = { .is_replay = true };
    static struct next_run next;
    close_ring();
    next = (struct next_run){ .command_line = &options, .options = options, .number = 1 };
    char text[200];
    snprintf(text, sizeof text, "engine sim\nseed 7\nhop 40ms\n%s", settings);
    clock_set_manual();
    settings_init(&none);
    assert_int_equal(scenario_parse(text, strlen(text), "", &scenario, &error, 1), 0);
    assert_true(run_header_build(&none, &scenario, NULL, &header, &(struct diagnostics){}));
    const struct session_options opening = { .header = &header,
                                             .clock = CLOCK_PACED,
                                             .interactive = true };
    assert_int_equal(session_open(&session, &opening), ERR_NONE);
    loop_open(&d, &session, &next);
    ring_is_open = true;
    draw_at(30, 100);
    advance(0);
}

static inline void open_with_leader(const char *settings) {
    open_ring(settings);
    while (state_leader(d.view->state, d.now_us) == NODE_NONE)
        advance(0);
}

static inline void press(int code) {
    dispatch_key(&d, &(struct term_key){ .code = code });
}

/* Types the characters; '\n' is Enter. */
static inline void type(const char *keys) {
    for (; *keys != '\0'; keys++)
        press(*keys == '\n' ? CODE_ENTER : *keys);
}

static inline void click(int row, int col) {
    dispatch_key(&d, &(struct term_key){ .code = CODE_MOUSE, .row = row, .col = col });
}
