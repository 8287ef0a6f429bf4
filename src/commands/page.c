#include "commands/page.h"

#include <string.h>

#include "io.h"

enum {
    MARGIN = 2, /* of all but headings */
    CODE_MARGIN = 4,
    GAP = 2, /* between the columns of a table */
    CELLS_MAX = 8,
    CELL_BYTES = 2000,
    PARAGRAPH_BYTES = 8000,
};

/* Signs in a text that is ready to be wrapped: two that have no width, and a blank in code, where a
 * line ends only if it must. */
enum { BOLD = '\1', NOT_BOLD = '\2', CODE_BLANK = '\3' };

struct page {
    FILE *out;
    int columns;
    bool bold;
    bool begun, gap;  /* something is printed; an empty line is due before the next */
    int margin, hang; /* of the paragraph, and how much more all its lines but the first have */
    struct text paragraph; /* its lines, joined */
};

/* ---- what Markdown's signs mean ------------------------------------------------------------ */

static const char *behind(const char *at, const char *end, char closing) {
    const char *found = memchr(at, closing, (size_t)(end - at));
    return found != NULL ? found + 1 : end;
}

static bool is_link(const char *at, const char *end) {
    const char *text_end = behind(at, end, ']');
    return text_end < end && *text_end == '(';
}

/* The marked text from..end, ready to be wrapped.  What is bold ends before a blank and begins
 * again behind it, so that lines can end there.
 *   strong  a heading: all of it is */
static void add_marked(const struct page *self, const char *from, const char *end, bool strong,
                       struct text *out) {
    const bool heading = strong && self->bold && from < end;
    bool code = false, stressed = false;
    if (heading) text_add_char(out, BOLD);
    for (const char *at = from; at < end; at++) {
        const char next = at + 1 < end ? at[1] : ' ';
        if (*at == '\\' && (next == '|' || (!code && strchr("*_`[]<>#\\", next) != NULL))) {
            text_add_char(out, *++at);
        } else if (*at == '`') {
            code = !code;
            text_add_char(out, !self->bold ? '`' : code || strong ? BOLD : NOT_BOLD);
        } else if (*at == ' ' && (code || strong)) {
            if (self->bold) text_add_char(out, NOT_BOLD);
            text_add_char(out, code ? CODE_BLANK : ' ');
            if (self->bold) text_add_char(out, BOLD);
        } else if (code) {
            text_add_char(out, *at);
        } else if (*at == '*' && next == '*') {
            strong = !strong;
            if (self->bold) text_add_char(out, strong ? BOLD : NOT_BOLD);
            at++;
        } else if (*at == '*' && (stressed || next != ' ')) {
            stressed = !stressed;
        } else if (*at == '!' && next == '[') {
            at = behind(behind(at, end, ']'), end, ')') - 1;
        } else if (*at == ']' && next == '(') {
            at = behind(at, end, ')') - 1;
        } else if (*at != '[' || !is_link(at, end)) {
            text_add_char(out, *at);
        }
    }
    if (heading) text_add_char(out, NOT_BOLD);
}

/* ---- lines ----------------------------------------------------------------------------------- */

static int columns_of(const char *from, const char *end) {
    int columns = 0;
    for (; from < end; from++) {
        const bool goes_on = (*from & 0xc0) == 0x80; /* a later byte of a character */
        columns += !goes_on && *from != BOLD && *from != NOT_BOLD;
    }
    return columns;
}

/* The longest beginning of *at that ends at a blank and fits.  A word that is too long stays whole,
 * but for its code.  *at goes on to the next word. */
static const char *next_line(const char **at, int width) {
    const char *from = *at, *end = from + strcspn(from, " ");
    while (*end != '\0') {
        const char *next = end + 1 + strcspn(end + 1, " ");
        if (columns_of(from, next) > width) break;
        end = next;
    }
    while (columns_of(from, end) > width) {
        const char *blank = end - 1;
        while (blank > from && *blank != CODE_BLANK) blank--;
        if (blank <= from) break;
        end = blank;
    }
    *at = end + strspn(end, " \3");
    return end;
}

static int longest_word(const char *text, const char *blanks) {
    int longest = 0;
    for (const char *end; *text != '\0'; text = end + strspn(end, blanks)) {
        end = text + strcspn(text, blanks);
        if (columns_of(text, end) > longest) longest = columns_of(text, end);
    }
    return longest;
}

static void put(const struct page *self, const char *from, const char *end) {
    while (from < end) {
        switch (*from) {
        case BOLD: print(self->out, "\x1b[1m"); break;
        case NOT_BOLD: print(self->out, "\x1b[22m"); break;
        case CODE_BLANK: print(self->out, " "); break;
        default: from += print_character(self->out, from) - 1;
        }
        from++;
    }
}

static void put_blanks(const struct page *self, int count) {
    print(self->out, "%*s", count, "");
}

static void begin_block(struct page *self) {
    if (self->begun && self->gap) print(self->out, "\n");
    self->begun = true;
    self->gap = false;
}

/* The paragraph is over. */
static void fill(struct page *self) {
    char buffer[PARAGRAPH_BYTES];
    struct text ready = text_in(buffer, sizeof buffer);
    const char *source = self->paragraph.at, *at = buffer;
    add_marked(self, source, source + self->paragraph.length, self->margin == 0, &ready);
    at += strspn(at, " ");
    if (*at != '\0') begin_block(self);
    for (int margin = self->margin; *at != '\0'; margin = self->margin + self->hang) {
        const char *from = at, *end = next_line(&at, self->columns - margin);
        put_blanks(self, margin);
        put(self, from, end);
        print(self->out, "\n");
    }
    self->paragraph = text_in(self->paragraph.at, self->paragraph.bytes);
}

/* ---- tables ---------------------------------------------------------------------------------- */

struct cells {
    int count;
    char text[CELLS_MAX][CELL_BYTES];
};

/* The cells of a line `| a | b |`, ready to be wrapped. */
static void read_cells(const struct page *self, const char *line, bool heads, struct cells *out) {
    const char *at = line + 1, *end = strchr(line, '\n');
    out->count = 0;
    while (at < end && out->count < CELLS_MAX) {
        const char *bar = at;
        while (bar < end && (*bar != '|' || bar[-1] == '\\')) bar++;
        const char *last = bar;
        while (at < last && *at == ' ') at++;
        while (at < last && last[-1] == ' ') last--;
        struct text cell = text_in(out->text[out->count++], CELL_BYTES);
        add_marked(self, at, last, heads, &cell);
        at = bar + 1;
    }
}

static bool is_rule(const char *line) {
    return line[strspn(line, "|-: ")] == '\n';
}

struct widths {
    int natural[CELLS_MAX];
    int word[CELLS_MAX], code_word[CELLS_MAX]; /* the longest; and where code is taken apart, too */
    int chosen[CELLS_MAX];
};

/* The widest columns give way until all fit, as far as `least` allows.  False: they do not fit. */
static bool narrow(struct widths *self, const int least[CELLS_MAX], int columns) {
    int total = MARGIN - GAP, widest = 0;
    memcpy(self->chosen, self->natural, sizeof self->chosen);
    for (int i = 0; i < CELLS_MAX; i++) total += self->chosen[i] > 0 ? self->chosen[i] + GAP : 0;
    while (total > columns && widest >= 0) {
        widest = -1;
        for (int i = 0; i < CELLS_MAX; i++) {
            if (self->chosen[i] <= least[i]) continue;
            if (widest < 0 || self->chosen[i] >= self->chosen[widest]) widest = i;
        }
        if (widest < 0) return false;
        self->chosen[widest]--;
        total--;
    }
    return true;
}

static void grow(int *self, int to) {
    if (*self < to) *self = to;
}

static void measure(const struct page *self, const char *from, const char *end,
                    struct widths *out) {
    struct cells cells;
    memset(out, 0, sizeof *out);
    for (const char *line = from; line < end; line = behind(line, end, '\n')) {
        if (is_rule(line)) continue;
        read_cells(self, line, line == from, &cells);
        for (int i = 0; i < cells.count; i++) {
            const char *text = cells.text[i];
            grow(&out->natural[i], columns_of(text, strchr(text, '\0')));
            grow(&out->word[i], longest_word(text, " "));
            grow(&out->code_word[i], longest_word(text, " \3"));
        }
    }
    if (!narrow(out, out->word, self->columns)) (void)narrow(out, out->code_word, self->columns);
}

/* Does any column but the last take several lines? */
static bool is_crowded(const struct widths *self) {
    int last = CELLS_MAX - 1;
    while (last > 0 && self->natural[last] == 0) last--;
    return memcmp(self->natural, self->chosen, (size_t)last * sizeof(int)) != 0;
}

static void put_row(const struct page *self, const struct cells *cells,
                    const int width[CELLS_MAX]) {
    const char *at[CELLS_MAX];
    bool more = true;
    for (int i = 0; i < cells->count; i++) at[i] = cells->text[i];
    while (more) {
        int due = MARGIN; /* blanks before the next that is not empty */
        more = false;
        for (int i = 0; i < cells->count; i++) {
            const char *from = at[i], *end = next_line(&at[i], width[i]);
            if (from < end) put_blanks(self, due);
            put(self, from, end);
            due = (from < end ? 0 : due) + width[i] - columns_of(from, end) + GAP;
            more |= *at[i] != '\0';
        }
        print(self->out, "\n");
    }
}

static void put_table(struct page *self, const char *from, const char *end) {
    struct widths widths;
    struct cells cells;
    bool apart = false;
    measure(self, from, end, &widths);
    begin_block(self);
    for (const char *line = from; line < end; line = behind(line, end, '\n')) {
        read_cells(self, line, line == from, &cells);
        if (is_rule(line) || line[strspn(line, "| ")] == '\n') continue; /* no heads */
        if (apart) print(self->out, "\n");
        put_row(self, &cells, widths.chosen);
        apart = is_crowded(&widths);
    }
}

/* ---- blocks ---------------------------------------------------------------------------------- */

/* How wide is what a point of a list begins with?  0: it is none. */
static int marker_columns(const char *line) {
    const size_t digits = strspn(line, "0123456789");
    if (digits > 0 && text_starts(line + digits, ". ")) return (int)digits + 2;
    return text_starts(line, "- ") || text_starts(line, "* ") ? 2 : 0;
}

/* "```sh", or "```ini NAME" for a file that the page goes on with. */
static const char *put_code(struct page *self, const char *line, const char *end) {
    const char *name = line + strcspn(line, "`\n"), *stop = behind(line, end, '\n') - 1;
    name += strcspn(name, " \n");
    begin_block(self);
    if (name < stop) {
        put_blanks(self, MARGIN);
        put(self, name + 1, stop);
        print(self->out, ":\n");
    }
    while ((line = behind(line, end, '\n')) < end && line[strspn(line, " ")] != '`') {
        stop = behind(line, end, '\n') - 1;
        if (line < stop) put_blanks(self, CODE_MARGIN);
        put(self, line, stop);
        print(self->out, "\n");
    }
    return line;
}

/* A heading, or a line of a paragraph; it ends before `end`. */
static void put_text(struct page *self, const char *line, const char *end) {
    const char *text = line + strspn(line, " ");
    const bool heading = *text == '#';
    if (self->paragraph.length == 0) {
        self->margin = heading ? 0 : MARGIN + (int)(text - line);
        self->hang = marker_columns(text);
    } else {
        text_add_char(&self->paragraph, ' ');
    }
    if (heading) text += strspn(text, "# ");
    text_add_n(&self->paragraph, text, (size_t)(end - text));
    if (heading) fill(self);
}

/* One line, or a whole table, comment or piece of code.  Returns where the next one begins. */
static const char *put_block(struct page *self, const char *line, const char *end) {
    const char *text = line + strspn(line, " "), *next = behind(line, end, '\n');
    const bool code = text_starts(text, "```"), comment = text_starts(text, "<!--");
    const bool goes_on = strchr("#|\n", *text) == NULL && marker_columns(text) == 0;
    if (!goes_on || code || comment) fill(self);
    if (*text == '\n') {
        self->gap = true;
    } else if (*text == '|') {
        while (next < end && *next == '|') next = behind(next, end, '\n');
        put_table(self, text, next);
    } else if (code) {
        next = behind(put_code(self, line, end), end, '\n');
    } else if (comment) {
        const char *closing = strstr(text, "-->");
        next = closing != NULL ? behind(closing, end, '\n') : end;
    } else {
        put_text(self, line, next - 1);
    }
    return next;
}

void page_print(FILE *out, const char *markdown, int columns, bool bold) {
    char paragraph[PARAGRAPH_BYTES];
    const char *end = strchr(markdown, '\0');
    struct page page = { .out = out, .columns = columns, .bold = bold };
    page.paragraph = text_in(paragraph, sizeof paragraph);
    while (markdown < end) markdown = put_block(&page, markdown, end);
    fill(&page);
}
