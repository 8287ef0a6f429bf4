/* The main loop: handles events, keys and signals, and draws frames. */
#include "tui/loop.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/control.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "tui/dispatch.h"
#include "tui/draw/ansi.h"
#include "tui/draw/cells.h"
#include "tui/keys/suspend.h"
#include "tui/model/status_message.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/next_run.h"
#include "tui/model/playback.h"
#include "tui/model/pending.h"
#include "tui/model/playhead.h"
#include "tui/model/speed.h"
#include "tui/model/compare_mode.h"
#include "tui/model/touch.h"
#include "tui/pages/menu_examples.h"
#include "tui/pages/pages.h"
#include "tui/pages/screen.h"
#include "tui/script.h"
#include "tui/seek.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/display.h"
#include "tui/themes.h"
#include "tui/tui_options.h"
#include "tui/widgets/page.h"

/* Intervals in real time. */
enum {
    FRAME_US = 66000,             /* frame interval in slow motion */
    FRAME_FULL_SPEED_US = 100000, /* frame interval at full speed */
    FRAME_MIN_US = 33000,         /* limits redraws after keys to 30 per second */
    SCENARIO_US = 10000,          /* maximum lateness of a scenario's lines */
    FIRST_READ_US = 300000,       /* time spent loading a recording before it is shown */
    MESSAGE_US = 8000000,         /* lifetime of a status message */
    ERROR_MESSAGE_US = 4000000,   /* lifetime of an error message, which may soon be stale */
    ECHO_US = 1500000,            /* lifetime of a command echo, which is also in the log */
};
enum { KEYS_PER_ITERATION = 512 };

static struct {
    bool needs_repaint; /* the terminal was not ready for the last frame */
    int64_t opening_us; /* at_us of loop_run(); -1 once reached, or after a key press */
} loop;

/* ---- events ----------------------------------------------------------------------------- */

/* Seeks a trace to loop.opening_us, or to just before the first violation if that is 0.  If that
 * position is not loaded yet, leaves opening_us set for a retry. */
static void go_to_opening(struct dashboard *d) {
    if (loop.opening_us == 0) {
        if (!playhead_seek_before_violation(d->playhead))
            return;
        status_message_info(d, "this is just before the first failure%s",
                            if_keyboard(": . steps forward, Space plays"));
    } else if (loop.opening_us > 0) {
        playhead_seek(d->playhead, loop.opening_us);
        if (d->is_loading && d->playhead->last_us <= loop.opening_us)
            return;
    }

    loop.opening_us = -1;
}

/* ---- keys and signals ------------------------------------------------------------------- */

/* Handles pending keys.  Reads them all first, so that keys typed after `q` do not reach the shell.
 * A lost terminal counts as SIGHUP. */
static void handle_keys(struct dashboard *d) {
    struct term_key keys[KEYS_PER_ITERATION];
    int count = 0;
    for (; count < KEYS_PER_ITERATION; count++) {
        keys[count] = display_read_key();
        if (keys[count].code == CODE_TERMINAL_LOST)
            dashboard_exit_on_signal(d, SIGHUP);
        if (keys[count].code == CODE_NONE || d->should_exit)
            break;
        /* The user has taken over, so stop seeking to the opening position. */
        loop.opening_us = -1;
    }

    for (int i = 0; i < count && !d->should_exit; i++)
        dispatch_key(d, &keys[i]);
}

/* ---- frames ----------------------------------------------------------------------------- */

/* Sets the screen size.  The order of precedence is a key script's `resize`, --size, and the
 * display's size. */
static void update_size(struct dashboard *d) {
    display_get_size(&d->rows, &d->cols);

    if (d->next_run->command_line->rows > 0)
        d->rows = d->next_run->command_line->rows;
    if (d->next_run->command_line->cols > 0)
        d->cols = d->next_run->command_line->cols;

    if (d->script_rows > 0)
        d->rows = d->script_rows;
    if (d->script_cols > 0)
        d->cols = d->script_cols;
}

/* Draws and optionally records a frame, unless nothing has changed or the last frame was less than
 * FRAME_MIN_US ago. */
static void draw(struct dashboard *d) {
    if ((!d->needs_redraw && !loop.needs_repaint) ||
        d->real_now_us - d->last_draw_us < FRAME_MIN_US)
        return;

    update_size(d);
    /* Advance the comparison cluster.  Keep redrawing until it has caught up. */
    const bool caught_up = ingest_comparison_events(d);
    screen_draw(d);
    loop.needs_repaint = !display_draw(d->cells, d->theme);
    d->last_draw_us = clock_now_us();
    if (d->cast != NULL)
        ansi_record_frame(d->cast, d->cells, d->theme, d->last_draw_us);

    d->needs_redraw = !caught_up;
}

/* Returns the real time at which the status message expires, or TIME_NEVER if there is none. */
static int64_t message_expiry_us(const struct dashboard *d) {
    if (d->status_message[0] == '\0')
        return TIME_NEVER;
    if (d->status_is_echo)
        return d->status_shown_us + ECHO_US;
    return d->status_shown_us + (d->status_is_error ? ERROR_MESSAGE_US : MESSAGE_US);
}

/* Returns the poll timeout in milliseconds: 0 if there is work to do, and -1 if nothing is due, so
 * that an idle screen uses no CPU. */
static int wait_ms(const struct dashboard *d) {
    if (d->is_loading || d->is_seeking)
        return 0;

    /* Below 1000 permille is slow motion. */
    const int64_t frame_us = speed_current_permille(d) < 1000 ? FRAME_US : FRAME_FULL_SPEED_US;
    int64_t due_us = message_expiry_us(d);
    if (d->needs_redraw || loop.needs_repaint)
        due_us = time_min(due_us, d->last_draw_us + FRAME_MIN_US);
    if (d->is_live && !d->has_ended) { /* even when paused, since a step produces events */
        /* A running scenario's lines must be executed on time. */
        const bool has_scenario = !d->is_paused && (d->session->runner.line_count > 0 ||
                                                    control_is_busy(d->session->control));
        due_us = time_min(due_us, d->last_poll_us + (has_scenario ? SCENARIO_US : frame_us));
    }

    if (d->playhead->is_playing)
        due_us = time_min(due_us, d->last_playback_us + frame_us);
    /* A key script (--keys) advances once per iteration, so keep iterating. */
    if (d->is_scripted)
        due_us = time_min(due_us, d->real_now_us + FRAME_MIN_US);
    if (due_us == TIME_NEVER)
        return -1;

    return (int)((time_max(due_us - d->real_now_us, 0) + US_PER_MS - 1) / US_PER_MS);
}

static void iterate(struct dashboard *d) {
    const bool keys = display_wait(wait_ms(d), control_wake_fds(d->session->control));
    d->real_now_us = clock_now_us();
    touch_set_enabled(display_traits().is_touch);

    const struct display_signals signals = display_take_signals();
    if (signals.terminating_signal != 0)
        dashboard_exit_on_signal(d, signals.terminating_signal);
    else if (signals.stop)
        suspend_process(d);
    else if (signals.continued)
        display_resume();

    d->needs_redraw |= signals.resized || signals.continued;
    if (d->should_exit)
        return;

    if (d->is_loading) {
        ingest_events(d);
        go_to_opening(d);
        dashboard_update_view(d);
    } else if (d->is_seeking) {
        seek_continue(d);
    } else if (d->is_live) {
        ingest_events(d);
    }

    playback_advance(d);
    pending_update(d);
    if (keys)
        handle_keys(d);
    course_update_progress(d);

    if (d->real_now_us >= message_expiry_us(d))
        status_message_clear(d);
    if (!d->should_exit)
        draw(d);
    /* The key script waits until the seek has finished. */
    if (!d->is_seeking)
        script_advance(d);
}

/* ---- open, run, close ------------------------------------------------------------------- */

static void free_parts(struct dashboard *d) {
    free(d->cells);
    free(d->page_cursor);
    free(d->command_log);
    free(d->playhead);
    free(d->started.scenario);
}

void loop_open(struct dashboard *d, struct session *session, struct next_run *next) {
    const struct tui_options *options = &next->options;
    /* The members from script_rows on persist across runs. */
    memset(d, 0, offsetof(struct dashboard, script_rows));
    memset(&loop, 0, sizeof loop);
    d->session = session;
    d->next_run = next;

    /* Later runs keep the user's current theme. */
    if (next->number == 1) {
        d->theme = options->has_theme ? options->theme : THEME_NEUTRAL;
        d->is_theme_chosen = options->has_theme;
    }

    d->is_ascii = options->ascii;
    d->is_readonly = options->readonly;
    d->can_quit = display_can_quit();
    touch_set_enabled(display_traits().is_touch);
    d->is_scripted = options->key_script != NULL;
    d->is_live = !session->reads_trace;
    d->is_loading = !d->is_live;
    d->playback_speed_permille = options->has_speed ? options->speed_permille : 1000;
    d->speed_permille = d->playback_speed_permille;
    page_reset_all(d, &dashboard_pages);

    d->cells = xcalloc(1, sizeof *d->cells);
    d->page_cursor = xcalloc(1, sizeof *d->page_cursor);
    d->command_log = xcalloc(1, sizeof *d->command_log);
    d->playhead = xcalloc(1, sizeof *d->playhead);
    playhead_open(d->playhead, &session->header, !d->is_live);

    d->playhead->history.bytes_max =
        options->history_bytes_max > 0 ? options->history_bytes_max : HISTORY_BYTES_MAX;
    playhead_subscribe(d->playhead, session);
    speed_apply(d);
    dashboard_update_view(d);
}

void loop_close(struct dashboard *d) {
    page_close_overlays(d);
    compare_mode_close(d);

    /* Closing the session may still produce events, so detach what is freed here. */
    session_set_scenario(d->session, NULL, NULL);
    d->session->observer = NULL;

    playhead_close(d->playhead);
    free_parts(d);
}

/* Loads a trace for up to FIRST_READ_US, then seeks to at_us.  If at_us is 0, seeks to just before
 * the first violation, or plays from the start until one is loaded. */
static void open_trace(struct dashboard *d, int64_t at_us) {
    const int64_t until_us = clock_now_us() + FIRST_READ_US;
    while (d->is_loading && clock_now_us() < until_us)
        ingest_events(d);
    loop.opening_us = at_us;
    playhead_seek(d->playhead, 0);
    go_to_opening(d);
    d->playhead->is_playing = loop.opening_us == 0; /* until a violation is loaded */
    dashboard_update_view(d);
}

int loop_run(struct dashboard *d, int64_t at_us, const char *warning, struct asciicast *cast) {
    const bool first = d->next_run->number == 1;
    struct err_info info = {};
    if (!d->is_live)
        open_trace(d, at_us);
    /* The caller prints the session's error and takes the exit code from it. */
    if (d->session->err != ERR_NONE)
        return EXIT_PASS;
    if (signals_pending() != 0)
        return EXIT_SIGNAL_BASE + signals_pending();

    waiting_disable(); /* the status line reports long waits from here on */
    const enum err err = display_open(!d->next_run->command_line->no_terminal, &info);
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    /* May have arrived before the display installed its handlers. */
    dashboard_exit_on_signal(d, signals_pending());

    d->is_ascii |= !display_is_unicode();
    update_size(d);
    d->last_playback_us = clock_now_us();
    d->real_now_us = d->last_playback_us;
    d->status_shown_us = d->last_playback_us;
    /* Allow the first frame immediately. */
    d->last_draw_us = d->real_now_us - FRAME_MIN_US;
    d->cast = cast;
    d->needs_redraw = true;
    /* Suggest keys only in an interactive, writable run without a scenario. */
    d->shows_welcome = first && d->is_live && !d->is_readonly && !d->is_scripted &&
                       d->session->runner.line_count == 0;

    if (first && *warning != '\0') {
        status_message_error(d, "%s", warning);
        d->status_shown_us += MESSAGE_US; /* show a warning for longer */
    }

    if (d->next_run->has_comparison && !compare_mode_toggle(d))
        menu_open_comparison(d);
    seek_begin(d);
    draw(d);

    while (!d->should_exit)
        iterate(d);

    /* A signal may have made a write fail before the loop saw it. */
    dashboard_exit_on_signal(d, display_take_signals().terminating_signal);
    display_close();
    /* A script error can be printed only after the terminal is restored. */
    script_print_failure(d);
    return d->exit_code;
}
