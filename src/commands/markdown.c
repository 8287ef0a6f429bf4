/* Lays out the pages of the manual for a terminal, whose width is known only when they are read.
 *
 * This knows the Markdown that the manual uses: headings, paragraphs, lists, tables, fenced code,
 * comments, links, pictures and emphasis.  A block is one paragraph, list item, table or piece of
 * code.  Each put_...() function prints the block that begins at self->line, and moves on to the
 * first line after it. */
#include "commands/markdown.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "io/builtin.h"
#include "io/manual.h"
#include "io/print.h"

enum {
    LINE_BYTES = 2048,
    BLOCK_BYTES = 8192,
    TABLE_COLUMNS_MAX = 12,
    INDENT = 2,            /* of all but headings */
    GAP = 2,               /* between the columns of a table */
    PROSE_COLUMNS_MIN = 22 /* a table's column of sentences is not made narrower */
};

struct page_reader {
    struct manual *out;
    const char *next, *end; /* the text after `line` */
    char line[LINE_BYTES];  /* "" after the end */
    bool ended;
};

/* Moves on to the next line. */
static void advance(struct page_reader *self) {
    struct text line = text_in(self->line, sizeof self->line);
    self->ended = self->next >= self->end;
    if (self->ended)
        return;

    size_t length;
    const char *begin = text_next_line(&self->next, self->end, &length);
    text_add_n(&line, begin, length);
}

/* Returns the current line without its indent. */
static const char *content(const struct page_reader *self) {
    return self->line + strspn(self->line, " ");
}

/* ---- inside a line --------------------------------------------------------------------------- */

/* Adds the link "[label](target)" that begins at `at`, and returns what follows it.  Returns NULL
 * if there is no link. */
static const char *add_link(struct text *out, const char *at) {
    const char *middle = strchr(at, ']');
    if (middle == NULL || middle[1] != '(' || strchr(middle, ')') == NULL)
        return NULL;

    struct text label = text_local(LINE_BYTES), page = text_local(64);
    const char *target = middle + 2, *end = strchr(target, ')');
    text_add_n(&label, at + 1, (size_t)(middle - at - 1));
    text_add_n(&page, target, strcspn(target, ".)"));
    markdown_add_plain(out, label.data);

    if (manual_page_find(page.data) != NULL) {
        text_addf(out, " (`ringleader help %s`)", page.data);
    } else if (text_starts(target, "http")) {
        text_add(out, " (");
        text_add_n(out, target, (size_t)(end - target));
        text_add(out, ")");
    }

    return end + 1;
}

void markdown_add_plain(struct text *out, const char *line) {
    bool in_code = false, in_emphasis = false;

    for (const char *at = line; *at != '\0';) {
        const char *bracket = text_starts(at, "![") ? at + 1 : at;
        const char *after_link = !in_code && *bracket == '[' ? add_link(out, bracket) : NULL;
        if (after_link != NULL) {
            at = after_link;
            continue;
        }

        /* Stars begin emphasis before a word if more of them follow, and the next ones end it. */
        const size_t stars = in_code ? 0 : strspn(at, "*");
        if (stars > 0 && (in_emphasis || (at[stars] != ' ' && strchr(at + stars, '*') != NULL))) {
            in_emphasis = !in_emphasis;
            at += stars;
            continue;
        }

        if (*at == '`')
            in_code = !in_code;
        else if (*at == '\\' && (in_code ? at[1] == '|' : ispunct((unsigned char)at[1]) != 0))
            at++;
        text_add_char(out, *at++);
    }
}

/* ---- tables ---------------------------------------------------------------------------------- */

struct table_row {
    int count;
    char cell[TABLE_COLUMNS_MAX][LINE_BYTES]; /* plain text; "" beyond `count` */
};

/* Reads the current line as a row of a table and moves on, also past the line of dashes below the
 * head.  Returns false if the table has ended. */
static bool read_row(struct page_reader *self, struct table_row *row) {
    const char *at = content(self);
    if (*at != '|')
        return false;

    memset(row, 0, sizeof *row);
    while (*at == '|' && at[1] != '\0' && row->count < TABLE_COLUMNS_MAX) {
        const char *begin = at + 1 + strspn(at + 1, " ");
        at = begin;
        while (*at != '\0' && (*at != '|' || at[-1] == '\\'))
            at++;

        size_t length = (size_t)(at - begin);
        while (length > 0 && begin[length - 1] == ' ')
            length--;

        struct text marked = text_local(LINE_BYTES);
        struct text cell = text_in(row->cell[row->count++], LINE_BYTES);
        text_add_n(&marked, begin, length);
        markdown_add_plain(&cell, marked.data);
    }

    advance(self);
    if (strstr(self->line, "--") != NULL && self->line[strspn(self->line, "|-: ")] == '\0')
        advance(self);
    return true;
}

/* Returns the columns of the longest word of a text. */
static int longest_word(const char *text) {
    int longest = 0;
    while (*text != '\0') {
        struct text word = text_local(LINE_BYTES);
        text_add_n(&word, text, strcspn(text, " "));
        if (text_columns(word.data) > longest)
            longest = text_columns(word.data);
        text += word.length + strspn(text + word.length, " ");
    }

    return longest;
}

/* Chooses the widths of a table's columns, by narrowing the widest until all fit.  `reader` is a
 * copy that stands at the table's head.  Returns false if they cannot fit and stay readable. */
static bool choose_widths(struct page_reader reader, int count, int width[TABLE_COLUMNS_MAX]) {
    static struct table_row row; /* large */
    int least[TABLE_COLUMNS_MAX] = { 0 };

    for (bool is_head = true; read_row(&reader, &row); is_head = false) {
        for (int i = 0; i < count; i++) {
            /* A heading may have one word on each line, but the cells below it may not. */
            const int whole = text_columns(row.cell[i]), word = longest_word(row.cell[i]);
            const int readable = whole < PROSE_COLUMNS_MIN ? whole : PROSE_COLUMNS_MIN;
            const int needed = is_head || word > readable ? word : readable;
            if (whole > width[i])
                width[i] = whole;
            if (needed > least[i])
                least[i] = needed;
        }
    }

    int excess = INDENT + GAP * (count - 1) - reader.out->columns;
    for (int i = 0; i < count; i++)
        excess += width[i];

    for (; excess > 0; excess--) {
        int widest = -1;
        for (int i = 0; i < count; i++) {
            if (width[i] > least[i] && (widest < 0 || width[i] > width[widest]))
                widest = i;
        }

        if (widest < 0)
            return false;
        width[widest]--;
    }

    return true;
}

/* Prints a row in columns, on as many lines as its longest cell needs. */
static void put_cells(struct manual *out, const struct table_row *row, int count,
                      const int width[TABLE_COLUMNS_MAX]) {
    size_t done[TABLE_COLUMNS_MAX] = { 0 };

    for (bool more = true; more;) {
        int blanks = INDENT; /* owed before the next text, so that no line ends in blanks */
        more = false;

        for (int i = 0; i < count; i++) {
            struct text piece = text_local(LINE_BYTES);
            const char *rest = row->cell[i] + done[i];
            text_add_n(&piece, rest, manual_line_bytes(rest, width[i]));
            done[i] += piece.length + strspn(rest + piece.length, " ");
            more |= row->cell[i][done[i]] != '\0';

            if (piece.length > 0) {
                print(out->out, "%*s%s", blanks, "", piece.data);
                blanks = 0;
            }
            blanks += width[i] - text_columns(piece.data) + GAP;
        }

        fputc('\n', out->out);
    }
}

/* Prints a row of a table that is too wide: its first cell, and below it the others, each after
 * its heading. */
static void put_record(struct manual *out, const struct table_row *head,
                       const struct table_row *row) {
    manual_wrap(out, text_temp("%*s", INDENT, ""), row->cell[0]);

    for (int i = 1; i < row->count; i++) {
        struct text line = text_local(2 * LINE_BYTES);
        if (row->cell[i][0] == '\0')
            continue;

        if (row->count > 2 && head->cell[i][0] != '\0')
            text_addf(&line, "%s: ", head->cell[i]);
        text_add(&line, row->cell[i]);
        manual_wrap(out, text_temp("%*s", INDENT + 4, ""), line.data);
    }
}

/* Prints a table in columns if they fit, and otherwise row by row. */
static void put_table(struct page_reader *self) {
    static struct table_row head, row; /* large */
    const struct page_reader at_head = *self;
    int width[TABLE_COLUMNS_MAX] = { 0 };
    (void)read_row(self, &head);
    const bool fits = choose_widths(at_head, head.count, width);

    /* The head, unless it is empty, is underlined. */
    bool has_head = false;
    for (int i = 0; i < head.count; i++) {
        has_head |= head.cell[i][0] != '\0';
        memset(row.cell[i], 0, LINE_BYTES);
        memset(row.cell[i], '-', (size_t)width[i]);
    }

    if (fits && has_head) {
        put_cells(self->out, &head, head.count, width);
        put_cells(self->out, &row, head.count, width);
    }

    while (read_row(self, &row)) {
        if (fits)
            put_cells(self->out, &row, head.count, width);
        else
            put_record(self->out, &head, &row);
    }
}

/* ---- other blocks ---------------------------------------------------------------------------- */

/* Prints a heading.  The page's title and those of its sections are underlined. */
static void put_heading(struct page_reader *self) {
    const size_t level = strspn(self->line, "#");
    struct text title = text_local(LINE_BYTES);
    markdown_add_plain(&title, self->line + level + strspn(self->line + level, " "));
    manual_wrap(self->out, "", title.data);

    if (level <= 2) {
        for (int i = 0; i < text_columns(title.data) && i < self->out->columns; i++)
            fputc(level == 1 ? '=' : '-', self->out->out);
        fputc('\n', self->out->out);
    }

    advance(self);
}

/* Is the current line inside fenced code that has begun? */
static bool is_in_code(const struct page_reader *self) {
    return !self->ended && !text_starts(content(self), "```");
}

/* Returns the indent of fenced code, which is less than usual if that makes it fit.  `reader` is a
 * copy that stands at the opening fence. */
static int code_indent(struct page_reader reader) {
    int widest = 0;
    for (advance(&reader); is_in_code(&reader); advance(&reader)) {
        if (text_columns(reader.line) > widest)
            widest = text_columns(reader.line);
    }

    const int spare = reader.out->columns - widest;
    return spare >= 0 && spare < 2 * INDENT ? spare : 2 * INDENT;
}

/* Prints a line of output or of a file.  What does not fit goes on below, further indented. */
static void put_folded(struct manual *out, int indent, const char *line) {
    if (line[0] == '\0')
        fputc('\n', out->out);

    for (int blanks = indent; *line != '\0'; blanks = indent + 4) {
        /* A word that is longer than the line, such as JSON, is broken anywhere. */
        const size_t words = manual_line_bytes(line, out->columns - blanks);
        const size_t fitting = text_fit(line, out->columns - blanks);
        struct text piece = text_local(LINE_BYTES);
        text_add_n(&piece, line, words < fitting ? words : fitting);
        print(out->out, "%*s%s\n", blanks, "", piece.data);
        line += piece.length + strspn(line + piece.length, " ");
    }
}

/* Prints fenced code.  The fence names its language, and then the file if it is one, as in
 * "sh start.sh".  Shell code is wrapped so that it can still be pasted. */
static void put_code(struct page_reader *self) {
    const bool is_shell = text_starts(content(self), "```sh");
    const int indent = is_shell ? 2 * INDENT : code_indent(*self);
    const char *file = strchr(content(self), ' ');
    if (file != NULL)
        print(self->out->out, "%*s%s:\n", INDENT, "", file + 1);

    for (advance(self); is_in_code(self); advance(self)) {
        if (is_shell || text_starts(self->line, "$ "))
            manual_command(self->out, indent, self->line);
        else
            put_folded(self->out, indent, self->line);
    }

    advance(self);
}

/* Returns the length of the "- " or "12. " with which an item of a list begins, or 0. */
static size_t marker_bytes(const char *line) {
    const size_t digits = strspn(line, "0123456789");
    if (digits > 0 && digits <= 2 && text_starts(line + digits, ". "))
        return digits + 2;
    return text_starts(line, "- ") || text_starts(line, "* ") ? 2 : 0;
}

/* Does the current line go on with the paragraph before it? */
static bool continues_paragraph(const struct page_reader *self) {
    const char *line = content(self);
    return line[0] != '\0' && line[0] != '|' && self->line[0] != '#' && marker_bytes(line) == 0 &&
           !text_starts(line, "```") && !text_starts(line, "<!--");
}

/* Prints a paragraph or an item of a list. */
static void put_paragraph(struct page_reader *self) {
    struct text lead = text_local(LINE_BYTES);
    struct text marked = text_local(BLOCK_BYTES), plain = text_local(BLOCK_BYTES);
    const char *first = content(self) + marker_bytes(content(self));
    text_addf(&lead, "%*s", INDENT, "");
    text_add_n(&lead, self->line, (size_t)(first - self->line));
    text_add(&marked, first);

    for (advance(self); continues_paragraph(self); advance(self)) {
        text_add_char(&marked, ' ');
        text_add(&marked, content(self));
    }

    markdown_add_plain(&plain, marked.data);
    manual_wrap(self->out, lead.data, plain.data);
}

/* Moves on to the line after a comment. */
static void skip_comment(struct page_reader *self) {
    while (!self->ended && strstr(self->line, "-->") == NULL)
        advance(self);
    advance(self);
}

void markdown_print(struct manual *out, const char *markdown, size_t bytes) {
    struct page_reader self = { .out = out, .next = markdown, .end = markdown + bytes };
    bool after_blank = true;

    for (advance(&self); !self.ended;) {
        const char *line = content(&self);
        if (line[0] == '\0') {
            after_blank = true;
            advance(&self);
            continue;
        }

        /* Neither a comment nor a picture can be shown. */
        if (text_starts(line, "<!--")) {
            skip_comment(&self);
            continue;
        }
        if (text_starts(line, "![") || text_starts(line, "<img")) {
            advance(&self);
            continue;
        }

        if (after_blank && out->begun)
            fputc('\n', out->out);
        after_blank = false;
        out->begun = true;

        if (self.line[0] == '#')
            put_heading(&self);
        else if (text_starts(line, "```"))
            put_code(&self);
        else if (line[0] == '|')
            put_table(&self);
        else
            put_paragraph(&self);
    }
}
