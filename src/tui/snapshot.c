/* `snapshot`: one screen of the dashboard, drawn from a trace without a terminal. */
#include "tui/draw/draw.h"
#include "tui/pages/pages.h"
#include "tui.h"

/* Reads all of it, and goes to that moment; false: it cannot be read. */
static bool read_until(struct dashboard *d, int64_t at_us, FILE *talk) {
    struct session *session = d->session;
    d->playhead.history.bytes_max = SIZE_MAX;
    while (d->reading) take_events(d);
    if (session->err == ERR_NONE && d->playhead.folds.no_memory)
        session->err = err_say(&session->info, ERR_NO_MEMORY, "out of memory");
    if (session->err != ERR_NONE) return false;
    if (session->info.text[0] != '\0') print(talk, "ringleader: %s\n", session->info.text);
    const int64_t last_us = d->playhead.last_us;
    if (at_us == TIME_NEVER) at_us = last_us;
    playhead_to(&d->playhead, recording_until(&session->header, last_us, at_us, "snapshot", talk));
    show_moment(d);
    return true;
}

static void draw(struct dashboard *d, const struct options *options, FILE *out) {
    d->playhead.past = false; /* a picture of that moment, not of looking back at it */
    (void)answer_begin(d, false);
    d->rows = (int)options_second(options, "size", 24);
    d->cols = (int)options_number(options, "size", 80);
    d->ascii = options_has(options, "ascii");
    (void)page_open_named(d, view_names[options_number(options, "view", 0)]);
    screen_draw(d);
    picture_write(&d->cells, (enum picture_format)options_number(options, "format", PICTURE_TEXT),
                  d->theme, d->depth, out);
}

int snapshot_main(const struct options *options, FILE *out, FILE *talk) {
    static struct dashboard dashboard;
    static struct session session;
    const struct session_options opening = { .recording = options, .interactive = true };
    static struct next_run next;
    next = (struct next_run){ .given = options, .options = *options, .number = 1 };
    if (session_open(&session, &opening) != ERR_NONE) return setup_fail(session.err, &session.info);
    int64_t at_us = TIME_NEVER;
    struct err_info info = { "" };
    if (options_moment(options, "at", &session.header, &at_us, &info) != ERR_NONE) {
        (void)session_close(&session);
        return setup_fail(ERR_USAGE, &info);
    }
    if (!dashboard_open(&dashboard, &session, &next)) return setup_fail(ERR_NO_MEMORY, NULL);
    const bool shows = read_until(&dashboard, at_us, talk);
    if (shows) draw(&dashboard, options, out);
    dashboard_close(&dashboard);
    (void)session_close(&session);
    return shows ? EXIT_HOLDS : setup_fail(session.err, &session.info);
}
