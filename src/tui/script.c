#include "tui/script.h"

#include <errno.h>
#include <string.h>

enum { TIMEOUT_US = 20 * 1000000 };

static const struct {
    const char *word, *syntax, *help;
} statements[] = {
#define X(symbol, word, syntax, help) [SCRIPT_##symbol] = { word, syntax, help },
    SCRIPT_STATEMENTS(X)
#undef X
};

/* ---- one statement ------------------------------------------------------------------------ */

static struct script_step *add(struct script *self, struct reader *in, enum script_kind kind,
                               uint32_t line, uint32_t column) {
    if (self->count == SCRIPT_STEPS_MAX) {
        (void)reader_fail_with(in, "too many steps for one file");
        return NULL;
    }
    struct script_step *step = &self->step[self->count++];
    *step = (struct script_step){ .kind = kind, .line = line, .column = column };
    return step;
}

static bool read_keys(struct script *self, struct reader *in, uint32_t line) {
    const char *names[CODE_NAME_COUNT];
    for (int i = 0; i < CODE_NAME_COUNT; i++) names[i] = code_names[i].name;
    const char *word;
    do {
        const struct reader before = *in;
        const uint32_t column = reader_column(in);
        const size_t length = reader_any(in, &word);
        const int code = code_by_name(word, length);
        if (length == 0 || code == CODE_NONE) {
            *in = before;
            reader_choice(in, names, sizeof names / sizeof names[0]);
            return reader_fail(in); /* with the nearest name */
        }
        struct script_step *step = add(self, in, SCRIPT_KEY, line, column);
        if (step == NULL) return false;
        step->code = code;
    } while (reader_more(in));
    return true;
}

/* In quotation marks, or (bare) the rest of the line. */
static bool read_text(struct script *self, struct reader *in, struct script_step *step, bool bare) {
    const size_t left = SCRIPT_BYTES_MAX - self->used;
    const size_t room = left < SCRIPT_TEXT_MAX ? left : SCRIPT_TEXT_MAX;
    char *out = self->bytes + self->used;
    step->text = self->used;
    if (room == 0) return reader_fail_with(in, "too much text for one file");
    if (!reader_quoted(in, out, room) && (in->failed || !bare || !reader_text(in, out, room)))
        return reader_fail(in);
    self->used += (uint32_t)strlen(out) + 1;
    return true;
}

/* What a keyboard and the prompts know is ASCII. */
static bool read_typed(struct script *self, struct reader *in, struct script_step *step,
                       bool bare) {
    const struct reader before = *in;
    if (!read_text(self, in, step, bare)) return false;
    for (const char *at = self->bytes + step->text; *at != '\0'; at++) {
        if (*at >= ' ' && *at <= '~') continue;
        *in = before;
        return reader_fail_with(in, "only ASCII characters can be typed");
    }
    return true;
}

static bool read_duration(struct reader *in, struct script_step *step) {
    const struct reader before = *in;
    if (!reader_duration(in, &step->us)) return reader_fail(in);
    if (step->us > 0) return true;
    *in = before;
    return reader_fail_with(in, "expected a duration above 0");
}

/* "80x24" */
static bool read_size(struct reader *in, struct script_step *step) {
    const struct reader before = *in;
    const char *word;
    uint64_t cols = 0, rows = 0;
    if (reader_word(in, "own")) return true;
    const size_t length = reader_any(in, &word);
    const char *x = length > 0 ? memchr(word, 'x', length) : NULL;
    if (x != NULL && text_parse_uint(word, (size_t)(x - word), &cols) &&
        text_parse_uint(x + 1, (size_t)(word + length - x - 1), &rows) && cols > 0 && rows > 0 &&
        cols <= CELLS_COLS_MAX && rows <= CELLS_ROWS_MAX) {
        step->cols = (int)cols;
        step->rows = (int)rows;
        return true;
    }
    *in = before;
    return reader_fail_with(in, "expected COLUMNSxROWS, 1x1 to 320x110, or own");
}

static bool read_click(struct script *self, struct reader *in, struct script_step *step) {
    int64_t row = 0, col = 0;
    if (reader_starts(in, "\"")) return read_text(self, in, step, false);
    if (!reader_int(in, WANT_ROW, 1, CELLS_ROWS_MAX, &row) ||
        !reader_int(in, WANT_COLUMN, 1, CELLS_COLS_MAX, &col)) {
        return reader_fail(in);
    }
    step->rows = (int)row;
    step->cols = (int)col;
    return true;
}

static bool read_step(struct script *self, struct reader *in, struct script_step *step) {
    switch (step->kind) {
    case SCRIPT_TYPE: return read_typed(self, in, step, true);
    case SCRIPT_PASTE: return read_typed(self, in, step, false);
    case SCRIPT_SCREEN: return read_text(self, in, step, true);
    case SCRIPT_CLICK: return read_click(self, in, step);
    case SCRIPT_WAIT:
    case SCRIPT_WAIT_NOT:
        return read_text(self, in, step, false) && (!reader_more(in) || read_duration(in, step));
    case SCRIPT_SLEEP:
    case SCRIPT_PASS:
    case SCRIPT_TIMEOUT: return read_duration(in, step);
    case SCRIPT_RESIZE: return read_size(in, step);
    case SCRIPT_QUIT: return true;
    case SCRIPT_KEY:
    case SCRIPT_KIND_COUNT: break;
    }
    UNREACHABLE();
}

static bool read_line(struct script *self, struct reader *in, uint32_t line) {
    const char *words[SCRIPT_KIND_COUNT];
    const uint32_t column = reader_column(in);
    if (in->failed) return false;
    if (!reader_more(in)) return true;
    for (unsigned i = 0; i < SCRIPT_KIND_COUNT; i++) words[i] = statements[i].word;
    const int kind = reader_choice(in, words, SCRIPT_KIND_COUNT);
    if (kind < 0) return reader_fail(in);
    if (kind == SCRIPT_KEY) return read_keys(self, in, line);
    struct script_step *step = add(self, in, (enum script_kind)kind, line, column);
    return step != NULL && read_step(self, in, step) && reader_end(in);
}

bool script_parse(struct script *self, const char *bytes, size_t length,
                  struct script_error *error) {
    const char *at = bytes, *end = bytes + length;
    self->count = self->at = 0;
    self->begun = false;
    self->used = 1; /* offset 0 is the empty text */
    self->bytes[0] = '\0';
    self->timeout_us = TIMEOUT_US;
    for (uint32_t number = 1; at < end; number++) {
        struct reader in;
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        const char *stop = newline != NULL ? newline : end;
        const size_t bytes_here = (size_t)(stop - at);
        reader_init(&in, at, bytes_here > 0 && stop[-1] == '\r' ? bytes_here - 1 : bytes_here,
                    NODES_MAX);
        if (!read_line(self, &in, number)) {
            *error = (struct script_error){ .line = number, .column = in.error.column };
            text_copy(error->message, sizeof error->message, in.error.message);
            return false;
        }
        at = newline != NULL ? newline + 1 : end;
    }
    return true;
}

/* ---- the file ------------------------------------------------------------------------------ */

static const char *shown_path(const char *path) {
    return strcmp(path, "-") == 0 ? "stdin" : path;
}

static int refuse_dashes(const struct script *self, FILE *talk) {
    for (int i = 0; i < self->count; i++) {
        const struct script_step *step = &self->step[i];
        if (step->kind != SCRIPT_SCREEN || strcmp(self->bytes + step->text, "-") != 0) continue;
        print(talk,
              "%s:%u:%u: the dashboard has stdout for itself; name a file, or add "
              "--no-terminal\n",
              self->path, step->line, step->column);
        return EXIT_USAGE;
    }
    return EXIT_HOLDS;
}

int script_load(struct script *self, const char *path, bool has_terminal, FILE *talk) {
    static char bytes[SCRIPT_BYTES_MAX];
    struct script_error error;
    const bool from_stdin = strcmp(path, "-") == 0;
    if (from_stdin && has_terminal) {
        print(talk, "ringleader: --keys -: the dashboard has stdin for itself; name a file, or "
                    "add --no-terminal\n");
        return EXIT_USAGE;
    }
    FILE *file = from_stdin ? stdin : fopen(path, "re");
    if (file == NULL) {
        print(talk, "ringleader: cannot read %s: %s\n", path, strerror(errno));
        return errno == ENOENT || errno == ENOTDIR ? EXIT_USAGE : EXIT_ENVIRONMENT;
    }
    const size_t length = fread(bytes, 1, sizeof bytes, file);
    const bool broken = ferror(file) != 0, whole = feof(file) != 0;
    const int reason = errno;
    if (!from_stdin) (void)fclose(file);
    text_copy(self->path, sizeof self->path, shown_path(path));
    if (broken) {
        print(talk, "ringleader: cannot read %s: %s\n", path, strerror(reason));
        return reason == EISDIR ? EXIT_USAGE : EXIT_ENVIRONMENT;
    }
    if (!whole) {
        print(talk, "%s:1:1: the file is larger than %d bytes\n", self->path, SCRIPT_BYTES_MAX - 1);
        return EXIT_USAGE;
    }
    if (!script_parse(self, bytes, length, &error)) {
        print(talk, "%s:%u:%u: %s\n", self->path, error.line, error.column, error.message);
        return EXIT_USAGE;
    }
    return has_terminal ? refuse_dashes(self, talk) : EXIT_HOLDS;
}

void script_help(struct manual *out) {
    manual_head(out, "FILE of --keys, one statement per line, # starts a comment");
    for (int i = 0; i < SCRIPT_KIND_COUNT; i++) {
        manual_row(out, statements[i].syntax, statements[i].help);
    }
}
