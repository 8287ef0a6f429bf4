/* Goes by the shape that error reports have in most languages, and not by the language. */
#include "runtime/program/stderr_tail.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"

enum { READ_BYTES = 1024 };     /* of each line */
enum { MESSAGE_LINES_MAX = 4 }; /* between an error and its trace */

/* ---- kinds of lines ---- */

static bool has_words(const char *line) {
    for (const unsigned char *at = (const unsigned char *)line; *at != '\0'; at++) {
        if (isalnum(*at) || *at > '~')
            return true;
    }

    return false;
}

bool last_words_names_error(const char *line) {
    static const char *const words[] = { "error", "exception", "panic", "panicked", "fatal" };
    for (size_t i = 0; i < COUNT_OF(words); i++) {
        const char *rest = line;
        for (int at; (at = text_find(rest, strlen(rest), words[i])) >= 0;) {
            rest += (size_t)at + strlen(words[i]);
            if (*rest == '\0' || *rest == ':' || *rest == ' ')
                return true;
        }
    }

    return false;
}

/* Is it what runtimes and parsers of options add after any error? */
static bool is_closing_remark(const char *line) {
    static const char *const openings[] = { "note: ",       "hint: ",    "detail: ",
                                            "usage: ",      "try '",     "try `",
                                            "exit status ", "node.js v", "for more " };
    const size_t length = strlen(line);
    for (size_t i = 0; i < COUNT_OF(openings); i++) {
        if (text_find(line, length, openings[i]) == 0)
            return true;
    }

    return line[0] == '(' && strchr(line, ')') == line + length - 1;
}

/* ---- taking lines ---- */

/* Adds a line, with an ellipsis if it is longer than bytes_max. */
static void add_shortened(const char *line, size_t bytes_max, struct text *out) {
    size_t length = strlen(line);
    if (length <= bytes_max || bytes_max < strlen("...")) {
        text_add(out, line);
        return;
    }

    for (length = bytes_max - strlen("..."); length > 0 && text_is_continuation(line[length]);)
        length--;
    text_add_n(out, line, length);
    text_add(out, "...");
}

/* Notes a frame such as `  File "/home/me/raft.py", line 12, in step`, unless it is in a library or
 * has no file, like <string>. */
static void note_place(struct last_words *self, const char *line) {
    char path[300], number[12];
    if (sscanf(line, " File \"%299[^\"]\", line %11[0-9]", path, number) != 2)
        return;
    if (path[0] == '<' || strstr(path, "/lib/python") != NULL)
        return;

    const char *slash = strrchr(path, '/');
    text_format(self->place, sizeof self->place, " (%.40s, line %s)",
                slash != NULL ? slash + 1 : path, number);
}

static void take_indented(struct last_words *self, const char *line) {
    note_place(self, line);
    self->ends_in_trace = true;
    if (!self->follows_statement || self->since_error == 0)
        return;

    /* The statement above either begins a report of its own ("Lost: the lease"), or is a frame. */
    if (strstr(self->statement.text, ": ") != NULL)
        self->error.text[0] = '\0';
    self->since_error--;
}

static void take_statement(struct last_words *self, bool is_error) {
    memcpy(self->last.place, self->place, sizeof self->place);
    self->place[0] = '\0';
    self->statement = self->last;
    self->ends_in_trace = false;

    if (is_error) {
        self->error = self->last;
        self->since_error = 0;
    } else if (self->since_error < MESSAGE_LINES_MAX) {
        self->since_error++;
    } else {
        self->error.text[0] = '\0';
    }
}

/* The line is not empty, and has no blanks at its end. */
static void take_line(struct last_words *self, const char *line) {
    const bool is_indented = isspace((unsigned char)line[0]);
    const bool is_heading = line[strlen(line) - 1] == ':', is_error = last_words_names_error(line);
    const bool is_statement =
        !is_indented && has_words(line) && !is_closing_remark(line) && (is_error || !is_heading);
    const bool continues = is_statement && self->error_goes_on && !is_error;

    struct text text = text_in(self->last.text, sizeof self->last.text);
    if (continues && strlen(self->error.text) < text.bytes / 2) {
        text_add(&text, self->error.text);
        text_add_char(&text, ' ');
    }
    add_shortened(line, text.bytes - text.length - 1, &text);

    if (is_indented)
        take_indented(self, line);
    if (is_statement)
        take_statement(self, is_error || continues);
    self->follows_statement = is_statement;
    self->error_goes_on = is_statement && is_heading;
}

void last_words_take(struct last_words *self, const char *lines, size_t length) {
    for (size_t done = 0; done < length;) {
        struct text line = text_local(READ_BYTES);
        const char *next = lines + done;
        size_t bytes;
        const char *begin = text_next_line(&next, lines + length, &bytes);
        done = (size_t)(next - lines);

        text_add_n(&line, begin, bytes);
        for (bytes = strlen(line.data); bytes > 0 && isspace((unsigned char)line.data[bytes - 1]);)
            line.data[--bytes] = '\0';

        /* A report of several errors draws a margin to the left of each. */
        const char *margin = line.data + strspn(line.data, " ");
        if (bytes > 0)
            take_line(self, text_starts(margin, "| ") ? margin + 2 : line.data);
    }
}

void last_words_describe(const struct last_words *self, struct text *out) {
    const struct said_line *line = self->statement.text[0] != '\0' ? &self->statement : &self->last;
    if (self->ends_in_trace && self->error.text[0] != '\0')
        line = &self->error;

    const size_t space = out->bytes - out->length - 1, place_bytes = strlen(line->place);
    add_shortened(line->text, space > place_bytes ? space - place_bytes : 0, out);
    text_add(out, line->place);
}
