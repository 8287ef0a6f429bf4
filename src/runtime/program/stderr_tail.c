/* Finds the error in a program's output, using heuristics that fit most languages. */
#include "runtime/program/stderr_tail.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"

enum { READ_BYTES = 1024 };     /* per line */
enum { MESSAGE_LINES_MAX = 4 }; /* between an error and its stack trace */

/* ---- kinds of lines ---- */

static bool has_text(const char *line) {
    for (const unsigned char *at = (const unsigned char *)line; *at != '\0'; at++) {
        if (isalnum(*at) || *at > '~')
            return true;
    }

    return false;
}

bool stderr_tail_is_error_line(const char *line) {
    static const char *const keywords[] = { "error", "exception", "panic", "panicked", "fatal" };
    for (size_t i = 0; i < COUNT_OF(keywords); i++) {
        const char *rest = line;
        for (int at; (at = text_find(rest, strlen(rest), keywords[i])) >= 0;) {
            rest += (size_t)at + strlen(keywords[i]);
            if (*rest == '\0' || *rest == ':' || *rest == ' ')
                return true;
        }
    }

    return false;
}

/* Returns true for boilerplate that runtimes and option parsers print after an error. */
static bool is_trailer(const char *line) {
    static const char *const prefixes[] = { "note: ",       "hint: ",    "detail: ",
                                            "usage: ",      "try '",     "try `",
                                            "exit status ", "node.js v", "for more " };
    const char *words = line + strspn(line, "=>*-# "); /* after a bullet, such as "==> " */
    for (size_t i = 0; i < COUNT_OF(prefixes); i++) {
        if (text_find(words, strlen(words), prefixes[i]) == 0)
            return true;
    }

    return line[0] == '(' && strchr(line, ')') == line + strlen(line) - 1;
}

/* Returns true if a line begins with a date, a time or a level such as
 * "[WARN]".  Some servers indent their whole log. */
static bool is_log_record(const char *line) {
    const bool has_bracket = line[0] == '[';
    line += has_bracket;
    const size_t digits = strspn(line, "0123456789");
    const size_t letters = strspn(line, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
    if (digits == 0)
        return has_bracket && letters >= 3; /* "[C]: in ?" is a stack frame of Lua */

    const char next = line[digits];
    return (digits == 2 ? next == ':' : digits == 4 && (next == '-' || next == '/')) &&
           isdigit((unsigned char)line[digits + 1]);
}

/* ---- processing lines ---- */

/* Records the location of a frame such as `  File "/home/me/raft.py", line 12, in step`, unless it
 * is in a library or has no file, like <string>. */
static void record_location(struct stderr_tail *self, const char *line) {
    char path[300], number[12];
    if (sscanf(line, " File \"%299[^\"]\", line %11[0-9]", path, number) != 2)
        return;
    if (path[0] == '<' || strstr(path, "/lib/python") != NULL)
        return;

    const char *slash = strrchr(path, '/');
    text_format(self->location, sizeof self->location, " (%s, line %s)",
                text_excerpt(slash != NULL ? slash + 1 : path, 40), number);
}

static void add_indented(struct stderr_tail *self, const char *line) {
    record_location(self, line);
    self->ends_in_stack_trace = true;
    if (!self->is_last_message || self->messages_since_error == 0)
        return;

    /* The preceding message either starts a new report ("Lost: the lease") or is a stack frame. */
    if (strstr(self->message.text, ": ") != NULL)
        self->error.text[0] = '\0';
    self->messages_since_error--;
}

static void add_message(struct stderr_tail *self, bool is_error) {
    memcpy(self->last.location, self->location, sizeof self->location);
    self->location[0] = '\0';
    self->message = self->last;
    self->ends_in_stack_trace = false;

    if (is_error) {
        self->error = self->last;
        self->messages_since_error = 0;
    } else if (self->messages_since_error < MESSAGE_LINES_MAX) {
        self->messages_since_error++;
    } else {
        self->error.text[0] = '\0';
    }
}

/* `line` must not be empty or have trailing blanks. */
static void add_line(struct stderr_tail *self, const char *line) {
    const bool is_indented = isspace((unsigned char)line[0]);
    const bool is_heading = line[strlen(line) - 1] == ':',
               is_error = stderr_tail_is_error_line(line);
    const bool is_message =
        !is_indented && has_text(line) && !is_trailer(line) && (is_error || !is_heading);
    const bool continues = is_message && self->is_error_continued && !is_error;

    struct text text = text_init(self->last.text, sizeof self->last.text);
    if (continues && strlen(self->error.text) < text.capacity / 2) {
        text_append(&text, self->error.text);
        text_append_char(&text, ' ');
    }
    text_append(&text, line);

    if (is_indented)
        add_indented(self, line);
    if (is_message)
        add_message(self, is_error || continues);
    self->is_last_message = is_message;
    self->is_error_continued = is_message && is_heading;
}

void stderr_tail_add(struct stderr_tail *self, const char *lines, size_t length) {
    for (size_t done = 0; done < length;) {
        struct text line = text_local(READ_BYTES);
        const char *next = lines + done;
        size_t bytes;
        const char *begin = text_next_line(&next, lines + length, &bytes);
        done = (size_t)(next - lines);

        text_append_n(&line, begin, bytes);
        for (bytes = strlen(line.data); bytes > 0 && isspace((unsigned char)line.data[bytes - 1]);)
            line.data[--bytes] = '\0';

        /* Strip the margin that a multi-error report draws to the left of each error. */
        const char *margin = line.data + strspn(line.data, " ");
        if (text_starts_with(margin, "| "))
            add_line(self, margin + 2);
        else if (bytes > 0)
            add_line(self, is_log_record(margin) ? margin : line.data);
    }
}

void stderr_tail_describe(const struct stderr_tail *self, struct text *out) {
    const struct output_line *line = self->message.text[0] != '\0' ? &self->message : &self->last;
    if (self->ends_in_stack_trace && self->error.text[0] != '\0')
        line = &self->error;

    /* Shorten the text rather than the location. */
    char text[sizeof line->text];
    const size_t space = out->capacity - out->length, location_bytes = strlen(line->location);
    const bool is_tight = space > location_bytes && space - location_bytes < sizeof text;
    text_copy(text, is_tight ? space - location_bytes : sizeof text, line->text);
    text_append(out, text);
    text_append(out, line->location);
}
