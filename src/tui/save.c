/* Saving the run as a scenario and the screen as a picture, and the `snapshot` command.  Saving
 * never overwrites a file and never leaves half of one. */
#include <time.h>
#include <unistd.h>

#include "tui/pages/pages.h"

/* A script may write only below the working directory. */
static FILE *open_new(struct dashboard *d, const char *path) {
    struct err_info info;
    FILE *file = output_new(path, d->script != NULL, &info);
    if (file == NULL) answer_refuse(d, "%s", info.text);
    return file;
}

static bool close_new(struct dashboard *d, FILE *file, const char *path) {
    struct err_info info;
    if (output_close(file, path, &info) == ERR_NONE) return true;
    unlink(path);
    return answer_refuse(d, "%s", info.text);
}

/* Adds the extension if the path has none; "" becomes "ringleader-20261217-162400.ring". */
static void name_file(const char *path, const char *extension, char *out, size_t bytes) {
    const time_t now = time(NULL);
    struct tm local;
    char date[40];
    struct text text = text_in(out, bytes);
    const char *slash = strrchr(path, '/');
    const bool ends = strchr(slash == NULL ? path : slash, '.') != NULL;
    if (*path == '\0' && localtime_r(&now, &local) != NULL &&
        strftime(date, sizeof date, "ringleader-%Y%m%d-%H%M%S", &local) > 0) {
        text_add(&text, date);
    }
    text_add(&text, path);
    if (!ends) text_add(&text, extension);
}

bool save_scenario(struct dashboard *d, const char *path) {
    const struct trace_header *header = &d->session->header;
    char file[TYPED_BYTES + 40], name[NAME_BYTES];
    name_file(path, ".ring", file, sizeof file);

    /* The scenario's name is one word: that of the file without folder and extension. */
    const char *base = strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    size_t length = strcspn(base, " \t#");
    if (length > 5 && strncmp(base + length - 5, ".ring", 5) == 0) length -= 5;
    if (length == 0) text_copy(name, sizeof name, "recorded");
    else text_copy(name, length < sizeof name ? length + 1 : sizeof name, base);

    FILE *out = open_new(d, file);
    if (out == NULL) return false;
    recorder_write(d->recorder, present_view(d)->state, header, name, out);
    if (!close_new(d, out, file)) return false;
    struct text words = answer_begin(d, false);
    text_add(&words, "saved; play it again: ringleader run ");
    text_add_shell_word(&words, file);
    if (header->elect.programs) text_addf(&words, " -- %s", header->programs.command);
    return true;
}

void key_save(struct dashboard *d, int code) {
    (void)code;
    if (!link_to_page(d)) save_scenario(d, "");
}

bool save_screen(struct dashboard *d, const char *path) {
    char file[TYPED_BYTES + 40];
    enum picture_format format;
    name_file(path, ".svg", file, sizeof file);
    if (!picture_format(file, &format)) {
        return answer_refuse(d, "expected a file's name that ends in .txt, .ans or .svg");
    }
    screen_draw(d); /* without the line that asked for it */
    FILE *out = open_new(d, file);
    if (out == NULL) return false;
    picture_write(&d->cells, format, d->theme, d->depth, out);
    if (!close_new(d, out, file)) return false;
    answer_with(d, "saved the screen as %s", file);
    return true;
}

void key_picture(struct dashboard *d, int code) {
    (void)code;
    save_screen(d, "");
}

/* ---- `snapshot`: one screen of a trace, without a terminal ---- */

/* Reads the whole trace and goes to that time.  False: the session has the error. */
static bool read_until(struct dashboard *d, int64_t at_us, FILE *errors) {
    struct session *session = d->session;
    d->playhead.history.bytes_max = SIZE_MAX;
    while (d->reading) take_events(d);
    if (session->err == ERR_NONE && d->playhead.folds.no_memory)
        session->err = err_say(&session->info, ERR_NO_MEMORY, "out of memory");
    if (session->err != ERR_NONE) return false;
    if (session->info.text[0] != '\0') print(errors, "ringleader: %s\n", session->info.text);
    const int64_t last_us = d->playhead.last_us;
    if (at_us == TIME_NEVER) at_us = last_us;
    playhead_to(&d->playhead,
                recording_until(&session->header, last_us, at_us, "snapshot", errors));
    show_moment(d);
    return true;
}

static void write_snapshot(struct dashboard *d, const struct options *options, FILE *out) {
    d->playhead.past = false; /* show it as the present */
    answer_begin(d, false);
    d->rows = (int)options_second(options, "size", 24);
    d->cols = (int)options_number(options, "size", 80);
    d->ascii = options_has(options, "ascii");
    if (options_has(options, "view")) page_open_named(d, options_text(options, "view"));
    screen_draw(d);
    picture_write(&d->cells, (enum picture_format)options_number(options, "format", PICTURE_TEXT),
                  d->theme, d->depth, out);
}

int snapshot_main(const struct options *options, FILE *out, FILE *errors) {
    static struct dashboard dashboard;
    static struct session session;
    const struct session_options opening = { .recording = options, .interactive = true };
    static struct next_run next;
    next = (struct next_run){ .given = options, .options = *options, .number = 1 };
    if (session_open(&session, &opening) != ERR_NONE) return setup_fail(session.err, &session.info);
    int64_t at_us = TIME_NEVER;
    struct err_info info = { "" };
    if (options_moment(options, "at", &session.header, &at_us, &info) != ERR_NONE) {
        session_close(&session);
        return setup_fail(ERR_USAGE, &info);
    }
    if (!dashboard_open(&dashboard, &session, &next)) return setup_fail(ERR_NO_MEMORY, NULL);
    const bool shows = read_until(&dashboard, at_us, errors);
    if (shows) write_snapshot(&dashboard, options, out);
    dashboard_close(&dashboard);
    session_close(&session);
    return shows ? EXIT_HOLDS : setup_fail(session.err, &session.info);
}
