/* Scripts of keys: their language, and playing them. */
#include "tui/script.h"

#include <errno.h>

#include "tui/pages/pages.h"

enum { TEXT_BYTES_MAX = 400, TIMEOUT_S = 20, STEPS_PER_TURN = 512 };

enum { KEY, TYPE, PASTE, CLICK, WAIT, WAIT_NOT, SLEEP, PASS, SCREEN, RESIZE, TIMEOUT, QUIT, KINDS };

static const struct {
    const char *word, *syntax, *help;
} statements[KINDS] = {
    [KEY] = { "key", "key NAME...", "press keys: k, Enter, Esc, PgUp, F1, ^L, ..." },
    [TYPE] = { "type", "type TEXT", "press one key for each character; TEXT may be quoted" },
    [PASTE] = { "paste", "paste \"TEXT\"", "paste text, as a terminal does" },
    [CLICK] = { "click", "click \"TEXT\"", "click where the text is; or: click ROW COLUMN" },
    [WAIT] = { "wait", "wait \"TEXT\" [DUR]", "until a line of the screen contains the text" },
    [WAIT_NOT] = { "wait-not", "wait-not \"TEXT\" [DUR]", "until no line of it does" },
    [SLEEP] = { "sleep", "sleep DUR", "let this much real time pass" },
    [PASS] = { "pass", "pass DUR", "let this much of the cluster's time pass" },
    [SCREEN] = { "screen", "screen FILE",
                 "write the screen to a new file: a picture (.svg), colours (.ans), else text; - "
                 "is stdout" },
    [RESIZE] = { "resize", "resize WxH", "draw at this size; resize own: at the terminal's" },
    [TIMEOUT] = { "timeout", "timeout DUR", "of every wait from here on (20s)" },
    [QUIT] = { "quit", "quit", "leave; else the keyboard takes over at the end of the file" },
};

void script_help(struct manual *out) {
    manual_head(out, "FILE of --keys, one statement per line, # starts a comment");
    for (int i = 0; i < KINDS; i++) manual_row(out, statements[i].syntax, statements[i].help);
}

/* ---- parsing ---- */

static bool add_step(struct script *self, struct reader *in, struct script_step step, int code) {
    if (self->count == SCRIPT_STEPS_MAX) return reader_fail_with(in, "too many steps for one file");
    step.key.code = code;
    self->step[self->count++] = step;
    return true;
}

static bool read_keys(struct script *self, struct reader *in, struct script_step step) {
    do {
        const struct reader before = *in;
        const char *word = "";
        const size_t length = reader_any(in, &word);
        const int code = code_by_name(word, length);
        if (code == CODE_NONE) { /* ask for each name, so that the error lists them */
            *in = before;
            for (int i = 0; i < CODE_NAME_COUNT; i++) reader_word(in, code_names[i].name);
            return reader_fail(in);
        }
        if (!add_step(self, in, step, code)) return false;
    } while (reader_more(in));
    return true;
}

/* A quoted text or, if it may be `bare`, the rest of the line. */
static bool read_text(struct script *self, struct reader *in, bool bare, const char **text) {
    char *out = self->texts + self->used;
    if (self->used + TEXT_BYTES_MAX > SCRIPT_BYTES_MAX)
        return reader_fail_with(in, "too much text for one file");
    if (!reader_quoted(in, out, TEXT_BYTES_MAX) &&
        (in->failed || !bare || !reader_text(in, out, TEXT_BYTES_MAX)))
        return reader_fail(in);
    self->used += strlen(out) + 1;
    *text = out;
    return true;
}

static bool read_typed(struct script *self, struct reader *in, struct script_step step) {
    const struct reader before = *in;
    const char *text = "";
    if (!read_text(self, in, step.kind == TYPE, &text)) return false;
    if (step.kind == PASTE && !add_step(self, in, step, CODE_PASTE_BEGIN)) return false;
    for (; *text != '\0'; text++) {
        if (*text < ' ' || *text > '~') {
            *in = before;
            return reader_fail_with(in, "only ASCII characters can be typed");
        }
        if (!add_step(self, in, step, *text)) return false;
    }
    return step.kind != PASTE || add_step(self, in, step, CODE_PASTE_END);
}

static bool read_duration(struct reader *in, int64_t *us) {
    const struct reader before = *in;
    if (!reader_duration(in, us)) return reader_fail(in);
    if (*us > 0) return true;
    *in = before;
    return reader_fail_with(in, "expected a duration above 0");
}

/* "80x24", or "own" for 0 x 0. */
static bool read_size(struct reader *in, struct term_key *size) {
    const struct reader before = *in;
    const char *word = "";
    uint64_t cols = 0, rows = 0;
    if (reader_word(in, "own")) return true;
    const size_t length = reader_any(in, &word);
    const char *x = memchr(word, 'x', length);
    if (x != NULL && text_parse_uint(word, (size_t)(x - word), &cols) &&
        text_parse_uint(x + 1, (size_t)(word + length - x - 1), &rows) && cols > 0 && rows > 0 &&
        cols <= CELLS_COLS_MAX && rows <= CELLS_ROWS_MAX) {
        *size = (struct term_key){ .row = (int)rows, .col = (int)cols };
        return true;
    }
    *in = before;
    return reader_fail_with(in, "expected COLUMNSxROWS, 1x1 to 320x110, or own");
}

static bool read_statement(struct script *self, struct reader *in, uint32_t line) {
    struct script_step step = { 0, line, reader_column(in), .timeout_us = self->timeout_us };
    int64_t row = 0, col = 0;
    while (step.kind < KINDS && !reader_word(in, statements[step.kind].word)) step.kind++;
    switch (step.kind) {
    case KEY: return read_keys(self, in, step);
    case TYPE:
    case PASTE: return read_typed(self, in, step);
    case CLICK:
        if (reader_starts(in, "\""))
            return read_text(self, in, false, &step.text) && add_step(self, in, step, CODE_MOUSE);
        if (!reader_int(in, WANT_ROW, 1, CELLS_ROWS_MAX, &row) ||
            !reader_int(in, WANT_COLUMN, 1, CELLS_COLS_MAX, &col))
            return reader_fail(in);
        step.key = (struct term_key){ .row = (int)row - 1, .col = (int)col - 1 };
        return add_step(self, in, step, CODE_MOUSE);
    case WAIT:
    case WAIT_NOT:
        if (!read_text(self, in, false, &step.text)) return false;
        if (reader_more(in) && !read_duration(in, &step.timeout_us)) return false;
        return add_step(self, in, step, CODE_NONE);
    case SLEEP:
    case PASS: return read_duration(in, &step.us) && add_step(self, in, step, CODE_NONE);
    case SCREEN:
        return read_text(self, in, true, &step.text) && add_step(self, in, step, CODE_NONE);
    case RESIZE: return read_size(in, &step.key) && add_step(self, in, step, CODE_RESIZE);
    case TIMEOUT: return read_duration(in, &self->timeout_us);
    case QUIT: return add_step(self, in, step, CODE_NONE);
    default: return reader_fail(in);
    }
}

uint32_t script_parse(struct script *self, const char *bytes, size_t length,
                      struct statement_error *error) {
    memset(self, 0, offsetof(struct script, texts));
    self->timeout_us = TIMEOUT_S * US_PER_S;
    for (uint32_t line = 1; length > 0; line++) {
        struct reader in;
        const char *newline = memchr(bytes, '\n', length);
        const size_t taken = newline != NULL ? (size_t)(newline + 1 - bytes) : length;
        size_t end = taken - (newline != NULL);
        if (end > 0 && bytes[end - 1] == '\r') end--;
        reader_init(&in, bytes, end, NODES_MAX);
        if (reader_more(&in) && read_statement(self, &in, line)) reader_end(&in);
        if (in.failed) {
            *error = in.error;
            return line;
        }
        bytes += taken;
        length -= taken;
    }
    return 0;
}

int script_load(struct script *self, const char *path, bool has_terminal) {
    static char bytes[SCRIPT_BYTES_MAX];
    const bool from_stdin = text_equal(path, "-");
    size_t length;
    if (from_stdin && has_terminal)
        return setup_refuse(
            "--keys -: the dashboard has stdin for itself; name a file, or add --no-terminal");
    const int code = setup_read(path, bytes, sizeof bytes, &length);
    if (code != EXIT_HOLDS) {
        print(stderr, "ringleader: cannot read %s: %s\n", path, strerror(errno));
        return code;
    }
    if (from_stdin) path = "stdin";
    if (length == sizeof bytes) {
        print(stderr, "%s:1:1: the file is larger than %d bytes\n", path, SCRIPT_BYTES_MAX - 1);
        return EXIT_USAGE;
    }
    struct statement_error error;
    const uint32_t line = script_parse(self, bytes, length, &error);
    if (line != 0) {
        print(stderr, "%s:%u:%u: %s\n", path, line, error.column, error.message);
        return EXIT_USAGE;
    }
    self->path = path;
    for (const struct script_step *step = self->step; step < self->step + self->count; step++) {
        if (!has_terminal || step->kind != SCREEN || strcmp(step->text, "-") != 0) continue;
        print(stderr,
              "%s:%u:%u: the dashboard has stdout for itself; name a file, or add --no-terminal\n",
              path, step->line, step->column);
        return EXIT_USAGE;
    }
    return EXIT_HOLDS;
}

/* ---- playing ---- */

static bool find_on_screen(const struct cells *cells, const char *text, struct term_key *where) {
    char line[CELLS_ROW_BYTES];
    for (int row = 0; row < cells->rows; row++) {
        cells_row_text(cells, row, line, sizeof line);
        char *found = strstr(line, text);
        if (found == NULL) continue;
        *found = '\0';
        where->row = row;
        where->col = text_columns(line);
        return true;
    }
    return false;
}

/* Ends the dashboard; script_report() says why.  Returns false. */
static bool fail(struct dashboard *d, int code) {
    d->over = true;
    d->code = code;
    return false;
}

static bool write_screen(struct dashboard *d, const char *path) {
    if (text_equal(path, "-")) {
        picture_write(&d->cells, PICTURE_TEXT, d->theme, d->depth, stdout);
        (void)fflush(stdout);
        output_note(stdout);
        d->over = ferror(stdout) != 0; /* output_end() says why */
        return true;
    }
    enum picture_format format = PICTURE_TEXT;
    picture_format(path, &format);
    FILE *file = output_new(path, true, &d->script->failure);
    if (file == NULL) return fail(d, EXIT_ENVIRONMENT);
    picture_write(&d->cells, format, d->theme, d->depth, file);
    return output_close(file, path, &d->script->failure) == ERR_NONE || fail(d, EXIT_ENVIRONMENT);
}

/* Returns whether the step is done.  The times are those since it began.  Steps that look at the
 * screen first wait until it is up to date. */
static bool try_step(struct dashboard *d, const struct script_step *step, int64_t real_us,
                     int64_t cluster_us) {
    struct term_key key = step->key;
    switch (step->kind) {
    case CLICK:
    case WAIT:
    case WAIT_NOT:
        if (d->changed) return false;
        if (step->text == NULL ||
            find_on_screen(&d->cells, step->text, &key) != (step->kind == WAIT_NOT))
            break;
        if (real_us < step->timeout_us) return false;
        err_info_say(&d->script->failure, "\"%.300s\" did not %s within %s", step->text,
                     step->kind == WAIT_NOT ? "go away" : "appear",
                     short_duration(step->timeout_us).at);
        return fail(d, EXIT_VIOLATED);
    case SLEEP: return real_us >= step->us;
    case PASS:
        if (cluster_us >= step->us) return true;
        if ((real_us - step->timeout_us) / 20 < step->us) return false; /* it may just run slowly */
        err_info_say(&d->script->failure,
                     "the cluster's clock did not move on by %s (is it paused?)",
                     short_duration(step->us).at);
        return fail(d, EXIT_VIOLATED);
    case SCREEN: return !d->changed && write_screen(d, step->text);
    case RESIZE: display_resize(key.row, key.col); break;
    case QUIT: d->over = true; return false;
    default: break;
    }
    if (key.code != CODE_NONE) key_press(d, &key);
    return true;
}

void script_play(struct dashboard *d) {
    struct script *self = d->script;
    for (int i = 0; i < STEPS_PER_TURN && self != NULL && !d->over; i++) {
        const int64_t cluster_us = d->playhead.recorded ? d->playhead.t_us : d->present_us;
        if (self->at == self->count) {
            d->script = NULL;
            d->over = !display_has_terminal(); /* no key would ever come */
            return;
        }
        if (!self->begun) {
            self->real_us = d->real_us;
            self->cluster_us = cluster_us;
        }
        self->begun = !try_step(d, &self->step[self->at], d->real_us - self->real_us,
                                cluster_us - self->cluster_us);
        if (self->begun) return;
        self->at++;
    }
}

void script_report(const struct dashboard *d) {
    const struct script *self = d->script;
    if (self == NULL || self->failure.text[0] == '\0') return;
    const struct script_step *step = &self->step[self->at];
    print(stderr, "%s:%u:%u: %s%s\n", self->path, step->line, step->column, self->failure.text,
          step->kind == SCREEN ? "" : "; the screen shows:");
    if (step->kind != SCREEN) picture_write(&d->cells, PICTURE_TEXT, d->theme, d->depth, stderr);
}
