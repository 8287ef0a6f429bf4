/* Removes what Markdown, a terminal's frame or a table has put around a log line.  Each step
 * rewrites the line in place, and none makes it longer. */
#include "logs/read/frame.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"
#include "logs/read/words.h"

/* ---- markup ---------------------------------------------------------------------------------- */

/* Replaces typography and HTML by the plain characters that they stand for. */
static void make_plain(char *line) {
    static const struct {
        const char *fancy;
        char plain; /* 0: nothing */
    } signs[] = { { "\xC2\xA0", ' ' }, { "\xE2\x80\xAF", ' ' },
                  { "│", '|' },        { "┃", '|' },
                  { "║", '|' },        { "•", '*' },
                  { "“", '"' },        { "”", '"' },
                  { "&quot;", '"' },   { "&gt;", '>' },
                  { "&lt;", '<' },     { "<br>", ' ' },
                  { "<code>", 0 },     { "</code>", 0 },
                  { "<pre>", 0 },      { "</pre>", 0 },
                  { "&#39;", '\'' },   { "&#x27;", '\'' },
                  { "&amp;", '&' },    { "&nbsp;", ' ' },
                  { "**", 0 } };
    /* A longer run of stars is the program's own, not bold type. */
    const char *const firsts = strstr(line, "***") != NULL ? "\xC2\xE2&<" : "\xC2\xE2&<*";
    char *to = line;

    for (const char *from = line;;) {
        const size_t length = strcspn(from, firsts);
        memmove(to, from, length);
        to += length;
        from += length;
        if (*from == '\0')
            break;

        size_t i = 0;
        while (i < COUNT_OF(signs) && !text_starts(from, signs[i].fancy))
            i++;
        if (i == COUNT_OF(signs)) {
            *to++ = *from++;
            continue;
        }

        from += strlen(signs[i].fancy);
        if (signs[i].plain != 0)
            *to++ = signs[i].plain;
    }

    *to = '\0';
}

/* The length of the quote marks, bullets, backticks and bars that begin a line. */
static size_t margin_bytes(const char *line) {
    const char *margin = line;
    for (const char *at = skip_blanks(line); *at != '\0'; at = margin) {
        const bool is_bullet = strchr("-+*", *at) != NULL && is_blank(at[1]);
        if (!is_bullet && strchr(">`|", *at) == NULL)
            break;
        margin = skip_blanks(at + 1);
    }

    return (size_t)(margin - line);
}

/* ---- CSV ------------------------------------------------------------------------------------- */

/* Is the line a row of CSV?  Its first cell is then quoted, a stamp, or one word. */
static bool is_csv(const char *line) {
    struct stamp stamp;
    const char *end = timestamp_read(line, &stamp);
    /* PostgreSQL's own CSV has many empty cells, and names clients rather than the writer. */
    if (*line == '{' || strstr(line, ",,,") != NULL)
        return false;
    if (end != NULL)
        return *end == ',' && end[1] != ' ';
    if (*line == '"')
        return !text_starts(line + 1 + strcspn(line + 1, "\""), "\":");

    const char *quoted = strstr(line, ",\"");
    return quoted != NULL && line + strcspn(line, ", {[") == strchr(line, ',') &&
           line + strcspn(line, "\"{") == quoted + 1;
}

/* Separates the cells by tabs, and removes their quotes. */
static void csv_to_tabs(char *line) {
    bool quoted = false, begins_cell = true;
    char *to = line;

    for (const char *from = line; *from != '\0'; from++) {
        const bool is_fraction = from - line >= 3 && from[-3] == ':' && is_digit(from[1]);
        const bool separates = !quoted && *from == ',' && from[1] != ' ' && !is_fraction;
        if (separates)
            *to++ = '\t';
        else if (*from == '"' && begins_cell)
            quoted = true;
        else if (*from == '"' && quoted && from[1] == '"')
            *to++ = *from++;
        else if (*from == '"' && quoted && (from[1] == ',' || from[1] == '\0'))
            quoted = false;
        else
            *to++ = *from;

        begins_cell = separates;
    }

    *to = '\0';
}

/* If the first JSON object has its quotes doubled or escaped, undoes that and returns true. */
static bool unquote_json(char *line) {
    char *to = strchr(line, '{');
    if (to == NULL || (to[1] != '"' && to[1] != '\\') || to[2] != '"')
        return false;

    const char escape = to[1];
    for (const char *from = to; *from != '\0';) {
        from += *from == escape && (from[1] == '"' || from[1] == escape);
        *to++ = *from++;
    }

    *to = '\0';
    return true;
}

/* A cell of a spreadsheet or of CSV has its quotes doubled, as in `node ""db1""`.  Undoes that from
 * the first such word on. */
static void undouble_quotes(char *line) {
    char *to = strstr(line, " \"\"");
    if (to == NULL || !is_word_char(to[3]) || strstr(to + 3, "\"\"") == NULL)
        return;

    for (const char *from = to; *from != '\0';) {
        from += from[0] == '"' && from[1] == '"';
        *to++ = *from++;
    }

    *to = '\0';
}

/* ---- a line ---------------------------------------------------------------------------------- */

struct slice frame_remove(char *at, bool *is_row) {
    /* A record keeps its text as it is, unless its stamp was set in bold type. */
    if (*at != '{' || strstr(at, "\"**2") != NULL)
        make_plain(at);

    const size_t margin = margin_bytes(at);
    const bool has_bars = memchr(at, '|', margin) != NULL;
    const bool is_code = memchr(at, '`', margin) != NULL || strchr(at, '`') == strrchr(at, '`');
    at += margin;

    /* JSON in the middle of a cell is part of a message, and other cells may follow it. */
    const char *object = strchr(at, '{');
    const bool is_in_cell = object != NULL && object > at && text_starts(object - 1, " {\"\"");
    const bool has_commas = (is_in_cell && is_csv(at)) || (!unquote_json(at) && is_csv(at));
    if (has_commas)
        csv_to_tabs(at);
    else if (*at != '{')
        undouble_quotes(at);

    char *end = at + strlen(at);
    while (end > at && (is_blank(end[-1]) || (has_bars && end[-1] == '|') ||
                        (end[-1] == '`' && (is_code || text_starts(end - 1, "``") ||
                                            (end - at > 1 && end[-2] == '`')))))
        end--;

    *end = '\0';
    *is_row = has_bars || has_commas;
    return slice_between(at, end);
}

/* ---- cells ----------------------------------------------------------------------------------- */

/* Does this run of blanks and bars separate two cells?  A blank and a tab only align words. */
static bool separates_cells(struct slice gap) {
    return slice_is(gap, "\t") || (gap.length > 1 && !slice_is(gap, " \t"));
}

/* Is the cell one word such as "db-0"? */
static bool is_numbered_name(struct slice cell) {
    struct slice rest = cell;
    return word_next(&rest).length == cell.length && word_is_name(cell) && word_is_numbered(cell);
}

bool frame_is_code(struct slice cell) {
    const char *call = memchr(cell.data, '(', cell.length);
    return text_starts(cell.data, "\t  ") ||
           (call != NULL && call > cell.data && is_word_char(call[-1]));
}

struct slice frame_without_last_cells(struct slice row) {
    for (;;) {
        const char *word = row.data + row.length;
        while (word > row.data && !is_blank(word[-1]))
            word--;

        const char *gap = word;
        while (gap > row.data && (is_blank(gap[-1]) || gap[-1] == '|'))
            gap--;

        /* The message before a host may be empty, or end with a blank. */
        const bool is_host = word > row.data + 1 && word[-1] == '\t' &&
                             is_numbered_name(slice_between(word, row.data + row.length));
        /* After a colon or a bracket, blanks only align the rest of the message. */
        if (!is_host &&
            (gap == row.data || !separates_cells(slice_between(gap, word)) || *word == '{' ||
             (strchr(":]", gap[-1]) != NULL && gap + strspn(gap, " ") == word)))
            return row;

        row = slice_between(row.data, gap);
    }
}

struct slice frame_first_cells(const char *row, const char *programs) {
    const char *cell = row + strspn(row, " \t|");
    if (!separates_cells(slice_between(row, cell))) {
        /* Where copying has turned the tabs into single blanks, only a pod's name stands out. */
        const struct slice word = { cell, strcspn(cell, " [:@") };
        const bool is_pod = cell[word.length] == ' ' && word_is_name(word) &&
                            word_is_numbered(word) && word_has_program(word, programs);
        return slice_between(row, is_pod ? cell + word.length : row);
    }

    for (;;) {
        const char *gap = cell + strcspn(cell, " \t[:"), *next = gap + strspn(gap, " \t|");
        if (!separates_cells(slice_between(gap, next)))
            return slice_between(row, cell);
        cell = next;
    }
}

struct slice frame_naming_cells(const char *row) {
    const char *end = row;
    for (const char *at = row; *at == '\t';) {
        const struct slice cell = { at + 1, strcspn(at + 1, "\t") };
        struct slice rest = cell;
        const struct slice word = word_next(&rest);
        const bool is_labels = *cell.data == '{' && cell.data[cell.length - 1] == '}' &&
                               word.data == cell.data + 1 && *rest.data == '=';
        /* A program that separates its own fields by tabs, as zap does, begins with the level. */
        if (!is_labels && (word.length != cell.length || !word_is_name(word)))
            break;

        /* The last cell is the message, unless that was empty. */
        at = cell.data + cell.length;
        if (is_labels || (word_is_numbered(word) && (*at == '\t' || end == row)))
            end = at;
    }

    return slice_between(row, end);
}
