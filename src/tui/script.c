/* Parses and executes key scripts (--keys FILE), which press keys and wait for text on the screen.
 *
 *     # kill the leader and see the next one
 *     wait "A leads"
 *     key K
 *     wait "B leads" 5s
 *     screen after.txt
 */
#include "tui/script.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"
#include "runtime/io/text_file.h"
#include "runtime/session/diagnostics.h"
#include "tui/dispatch.h"
#include "tui/draw/cells.h"
#include "tui/draw/screenshot.h"
#include "tui/model/dashboard.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/display.h"
#include "tui/themes.h"

enum { TIMEOUT_S = 20, TEXT_BYTES_MAX = 400, STEPS_PER_ITERATION = 512 };

#define EXCLUSIVE_ADVICE "; specify a file, or add --no-terminal"

enum { KEY, TYPE, PASTE, CLICK, WAIT, WAIT_NOT, SLEEP, PASS, SCREEN, RESIZE, TIMEOUT, QUIT, KINDS };

/* assets/manual/scripts.md describes them. */
static const char *const statements[KINDS] = {
    [KEY] = "key",       [TYPE] = "type",         [PASTE] = "paste",     [CLICK] = "click",
    [WAIT] = "wait",     [WAIT_NOT] = "wait-not", [SLEEP] = "sleep",     [PASS] = "pass",
    [SCREEN] = "screen", [RESIZE] = "resize",     [TIMEOUT] = "timeout", [QUIT] = "quit",
};

/* The script is parsed twice: once to validate it, then line by line as it runs. */
static struct {
    const char *path;
    struct text_lines lines;
    int64_t timeout_us; /* for the waits that follow */
    struct reader in;
    struct err_info failure; /* "" unless a step has failed */
} script;

/* The statement that was read last. */
static struct script_step {
    int kind;
    uint32_t column;
    int row, col;           /* position of a click, or the size for `resize` */
    int64_t us, timeout_us; /* duration of `sleep` or `pass`; real-time limit of the step */
    char text[TEXT_BYTES_MAX];
    int keys, pressed; /* number of `codes`, and how many have been pressed */
    bool is_running;
    int64_t real_us, cluster_us; /* start times */
} step;
static int codes[SCRIPT_BYTES_MAX / 2]; /* a key's name and a blank are at least two bytes */

/* ---- parsing ---- */

static bool read_keys(struct reader *in) {
    do {
        const struct reader before = *in;
        const char *word = "";
        const size_t length = reader_any_word(in, &word);
        const int code = key_code_by_name(word, length);
        if (code == CODE_NONE) { /* try every name, so that the error lists them */
            *in = before;
            for (int i = 0; i < KEY_CODE_NAME_COUNT; i++)
                reader_word(in, key_code_names[i].name);
            return reader_fail(in);
        }

        codes[step.keys++] = code;
    } while (reader_has_word(in));
    return true;
}

/* Reads quoted text into step.text.  If `bare` is set, also accepts the unquoted rest of the
 * line. */
static bool read_text(struct reader *in, bool bare) {
    if (reader_quoted(in, step.text, sizeof step.text))
        return true;
    /* in->failed distinguishes malformed quoting from no quoting. */
    if (in->failed || !bare)
        return reader_fail(in);

    if (reader_has_word(in))
        reader_begin_text(in);
    return reader_rest_of_line(in, step.text, sizeof step.text) || reader_fail(in);
}

/* Reads the text of `type` or `paste`, and stores a key for each character in `codes`.  A paste
 * is framed by the codes that a terminal sends around one. */
static bool read_typed(struct reader *in) {
    const struct reader before = *in;
    if (!read_text(in, step.kind == TYPE))
        return false;
    if (step.kind == PASTE)
        codes[step.keys++] = CODE_PASTE_BEGIN;

    for (const char *at = step.text; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~') {
            *in = before;
            return reader_fail_with(in, "only ASCII characters can be typed");
        }
        codes[step.keys++] = (unsigned char)*at;
    }

    if (step.kind == PASTE)
        codes[step.keys++] = CODE_PASTE_END;
    return true;
}

static bool read_duration(struct reader *in, int64_t *us) {
    const struct reader before = *in;
    if (!reader_duration(in, us))
        return reader_fail(in);
    if (*us > 0)
        return true;

    *in = before;
    return reader_fail_with(in, "expected a duration above 0");
}

/* Reads a size such as "80x24" into `step`.  For "own", the terminal's size, it leaves 0 x 0
 * there. */
static bool read_size(struct reader *in) {
    const struct reader before = *in;
    const char *word = "";
    uint64_t cols = 0, rows = 0;
    if (reader_word(in, "own"))
        return true;

    const size_t length = reader_any_word(in, &word);
    const char *x = memchr(word, 'x', length);
    if (x != NULL && text_parse_uint(word, (size_t)(x - word), &cols) &&
        text_parse_uint(x + 1, (size_t)(word + length - x - 1), &rows) && cols > 0 && rows > 0 &&
        cols <= CELLS_COLS_MAX && rows <= CELLS_ROWS_MAX) {
        step.row = (int)rows;
        step.col = (int)cols;
        return true;
    }

    *in = before;
    return reader_fail_with(in, "expected COLUMNSxROWS, 1x1 to 320x110, or own");
}

/* Reads one statement into `step`.  Rows and columns are 1-based in the file and 0-based in
 * `step`. */
static bool read_statement(struct reader *in) {
    int64_t row = 0, col = 0;
    step = (struct script_step){ 0, reader_column(in), .timeout_us = script.timeout_us };
    while (step.kind < KINDS && !reader_word(in, statements[step.kind]))
        step.kind++;

    switch (step.kind) {
    case KEY:
        return read_keys(in);
    case TYPE:
    case PASTE:
        return read_typed(in);
    case CLICK:
        if (reader_starts_with_any(in, "\""))
            return read_text(in, false);
        if (!reader_int(in, "a row of the screen", 1, CELLS_ROWS_MAX, &row) ||
            !reader_int(in, "a column of the screen", 1, CELLS_COLS_MAX, &col))
            return reader_fail(in);
        step.row = (int)row - 1;
        step.col = (int)col - 1;
        return true;
    case WAIT:
    case WAIT_NOT:
        return read_text(in, false) &&
               (!reader_has_word(in) || read_duration(in, &step.timeout_us));
    case SLEEP:
    case PASS:
        return read_duration(in, &step.us);
    case SCREEN:
        return read_text(in, true);
    case RESIZE:
        return read_size(in);
    case TIMEOUT:
        return read_duration(in, &script.timeout_us);
    case QUIT:
        return true;
    default:
        return reader_fail(in);
    }
}

/* Reads the next statement into `step`, skipping empty lines.  Returns false at the end of the
 * script, or on an error, which sets script.in.failed. */
static bool read_step(void) {
    struct reader *in = &script.in;
    /* Scripts never name nodes, so any node count will do. */
    while (reader_next_line(in, &script.lines, NODES_MAX)) {
        if (in->failed)
            return false;
        if (reader_has_word(in))
            return read_statement(in) && reader_end(in);
    }

    return false;
}

static void rewind_script(const char *bytes, size_t length) {
    script.lines = text_lines_of(bytes, length);
    script.timeout_us = TIMEOUT_S * US_PER_S;
    script.in.failed = false;
}

uint32_t script_parse(const char *bytes, size_t length, bool has_terminal,
                      struct statement_error *error) {
    REQUIRE(length <= SCRIPT_BYTES_MAX);
    for (rewind_script(bytes, length); read_step();) {
        if (!has_terminal || step.kind != SCREEN || !text_equal(step.text, "-"))
            continue;
        *error =
            (struct statement_error){ .column = step.column,
                                      .message = "the dashboard uses stdout" EXCLUSIVE_ADVICE };
        return script.lines.number;
    }

    *error = script.in.error;
    if (script.in.failed)
        return script.lines.number;

    rewind_script(bytes, length);
    return 0;
}

int script_load(const char *path, bool has_terminal, char bytes[SCRIPT_BYTES_MAX + 1]) {
    const bool from_stdin = text_equal(path, "-");
    struct statement_error error;
    size_t length;
    if (from_stdin && has_terminal)
        return diagnostics_usage_error("--keys -: the dashboard uses stdin" EXCLUSIVE_ADVICE);

    struct err_info info;
    const enum err err = text_file_read(path, bytes, SCRIPT_BYTES_MAX + 1, &length, &info);
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    script.path = from_stdin ? "stdin" : path;
    const uint32_t line = script_parse(bytes, length, has_terminal, &error);
    if (line != 0)
        print(stderr, "%s:%u:%u: %s\n", script.path, line, error.column, error.message);
    return line != 0 ? EXIT_USAGE : EXIT_PASS;
}

/* ---- execution ---- */

/* Returns whether a row of the screen contains the text, and stores where it first begins. */
static bool find_on_screen(const struct cells *cells, const char *text, struct term_key *where) {
    char line[CELLS_ROW_BYTES];
    for (int row = 0; row < cells->rows; row++) {
        cells_row_text(cells, row, line, sizeof line);
        char *found = strstr(line, text);
        if (found == NULL)
            continue;

        *found = '\0';
        where->row = row;
        where->col = text_columns(line);
        return true;
    }

    return false;
}

/* Writes the screen to a new file in the format that its name asks for, or as text to stdout
 * ("-").  Returns false, with script.failure set, if the file cannot be written. */
static bool write_screen(struct dashboard *d, const char *path) {
    if (text_equal(path, "-")) {
        screenshot_write(d->cells, SCREENSHOT_TEXT, d->theme, stdout);
        (void)fflush(stdout);
        output_record_error(stdout);
        d->should_exit = ferror(stdout) != 0; /* output_end() reports the error */
        if (d->should_exit)
            d->exit_code = EXIT_INCONCLUSIVE;
        return true;
    }

    enum screenshot_format format = SCREENSHOT_TEXT;
    /* An unknown extension leaves the format as it is. */
    screenshot_format_from_path(path, &format);
    /* The script is untrusted: the file must be new, below the working directory, and not reached
     * through a link. */
    struct output_file file;
    if (output_create(&file, path, true, &script.failure) != ERR_NONE)
        return false;

    screenshot_write(d->cells, format, d->theme, file.stream);
    return output_file_close(&file, &script.failure) == ERR_NONE;
}

/* Tries the current step, and returns true if it, or one of its keys, is done.  real_us and
 * cluster_us are the times since it began.  A failing step sets script.failure.  Steps that read
 * the screen wait until it is up to date. */
static bool try_step(struct dashboard *d, int64_t real_us, int64_t cluster_us) {
    struct term_key key = { CODE_NONE, step.row, step.col };
    switch (step.kind) {
    case CLICK:
    case WAIT:
    case WAIT_NOT:
        if (d->needs_redraw)
            return false;
        if (step.kind == CLICK)
            key.code = CODE_MOUSE;
        /* A click by position has no text.  Any other step is done once its text is there, or
         * for wait-not once it is gone. */
        if (step.text[0] == '\0' ||
            find_on_screen(d->cells, step.text, &key) != (step.kind == WAIT_NOT))
            break;
        if (real_us < step.timeout_us)
            return false;
        err_info_set(&script.failure, "\"%s\" did not %s within %s", text_excerpt(step.text, 300),
                     step.kind == WAIT_NOT ? "disappear" : "appear",
                     short_duration(step.timeout_us).data);
        return false;
    case SLEEP:
        return real_us >= step.us;
    case PASS:
        if (cluster_us >= step.us)
            return true;
        if ((real_us - step.timeout_us) / 20 < step.us)
            return false; /* allow the cluster to run 20 times slower than real time */
        err_info_set(&script.failure, "the cluster's clock did not advance by %s (is it stopped?)",
                     short_duration(step.us).data);
        return false;
    case SCREEN:
        return !d->needs_redraw && write_screen(d, step.text);
    case RESIZE:
        /* The main loop draws at this size from now on; 0 means the terminal's size. */
        d->script_rows = step.row;
        d->script_cols = step.col;
        key.code = CODE_RESIZE;
        break;
    case QUIT:
        d->should_exit = true;
        return false;
    case TIMEOUT:
        return true;
    /* KEY, TYPE and PASTE press one of their codes in each call. */
    default:
        key.code = codes[step.pressed++];
    }

    if (key.code != CODE_NONE)
        dispatch_key(d, &key);
    return true;
}

void script_advance(struct dashboard *d) {
    /* The limit lets the main loop draw and handle signals during a long run of keys. */
    for (int i = 0; i < STEPS_PER_ITERATION && d->is_scripted && !d->should_exit; i++) {
        /* A recording has no present, so use the playback time. */
        const int64_t cluster_us = d->is_live ? d->present_us : d->playhead->t_us;
        if (!step.is_running && !read_step()) {
            d->is_scripted = false;
            /* Without a terminal, no more keys can arrive. */
            d->should_exit = !display_has_terminal();
            return;
        }

        if (!step.is_running) {
            step.is_running = true;
            step.real_us = d->real_now_us;
            step.cluster_us = cluster_us;
        }

        if (!try_step(d, d->real_now_us - step.real_us, cluster_us - step.cluster_us))
            break;

        /* A statement with several keys stays the current one until its last is pressed. */
        step.is_running = step.pressed < step.keys;
    }

    if (script.failure.text[0] == '\0')
        return;

    d->should_exit = true; /* script_print_failure() prints the error */
    /* A write error is a system error; a timed-out wait is a test failure. */
    d->exit_code = step.kind == SCREEN ? EXIT_ENVIRONMENT : EXIT_VIOLATED;
}

void script_print_failure(const struct dashboard *d) {
    if (script.failure.text[0] == '\0')
        return;
    print(stderr, "%s:%u:%u: %s%s\n", script.path, script.lines.number, step.column,
          script.failure.text, step.kind == SCREEN ? "" : "; the screen shows:");
    if (step.kind != SCREEN)
        screenshot_write(d->cells, SCREENSHOT_TEXT, d->theme, stderr);
}
