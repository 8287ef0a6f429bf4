#include "program.h"

#include <string.h>

enum { REASON_BYTES = 120 }; /* the place behind it must fit, too */

struct line {
    const char *at;
    size_t length;
};

/* The one before *at, which begins at the end and is the function's own; without blanks at its end.
 * False: there is none. */
static bool line_before(const char *log, size_t *at, struct line *out) {
    if (*at == 0) return false;
    size_t end = *at, begin;
    if (log[end - 1] == '\n') end--;
    for (begin = end; begin > 0 && log[begin - 1] != '\n';) begin--;
    *at = begin;
    while (end > begin && (log[end - 1] == ' ' || log[end - 1] == '\r' || log[end - 1] == '\t'))
        end--;
    *out = (struct line){ log + begin, end - begin };
    return true;
}

static bool begins(const struct line *line, const char *with) {
    const size_t length = strlen(with);
    return line->length >= length && memcmp(line->at, with, length) == 0;
}

static bool begins_with_one(const struct line *line, const char *const *words, size_t count) {
    for (size_t i = 0; i < count; i++) {
        if (begins(line, words[i])) return true;
    }
    return false;
}

static bool find_last(const char *log, size_t length, struct line *out) {
    while (line_before(log, &length, out)) {
        if (out->length > 0) return true;
    }
    return false;
}

/* What ends with a reason, and has something behind it. */
static bool find_reason(const char *log, size_t length, struct line *out) {
    static const char *const reasons[] = { "panic: ", "fatal error: " };
    static const char *const others[] = { " ", "\t", "Node.js v", "note: ", "exit status " };
    struct line line;
    bool found = false;
    for (size_t at = length; line_before(log, &at, &line);) {
        if (begins_with_one(&line, reasons, sizeof reasons / sizeof reasons[0])) {
            *out = line;
            return true;
        }
        if (found || line.length == 0) continue;
        if (begins_with_one(&line, others, sizeof others / sizeof others[0])) continue;
        *out = line;
        found = true;
    }
    return found;
}

/* `  File "/home/me/raft.py", line 12, in step`: the last one that is no library's. */
static void add_place(const char *log, size_t length, struct text *out) {
    static const char head[] = "  File \"", middle[] = "\", line ";
    struct line line;
    while (line_before(log, &length, &line)) {
        if (!begins(&line, head) || text_find(line.at, line.length, "/lib/python") >= 0) continue;
        const int end = text_find(line.at, line.length, middle);
        if (end < 0 || line.at[strlen(head)] == '<') continue;
        size_t name = (size_t)end, digits = (size_t)end + strlen(middle);
        while (line.at[name - 1] != '/' && line.at[name - 1] != '"') name--;
        text_add(out, " (");
        text_add_n(out, line.at + name, (size_t)end - name);
        text_add(out, ", line ");
        while (digits < line.length && line.at[digits] >= '0' && line.at[digits] <= '9') {
            text_add_char(out, line.at[digits++]);
        }
        text_add_char(out, ')');
        return;
    }
}

void last_words(const char *log, size_t length, struct text *out) {
    struct line line;
    if (find_last(log, length, &line)) text_add_n(out, line.at, line.length);
}

void last_words_of_end(const char *log, size_t length, struct text *out) {
    struct line line;
    if (!find_reason(log, length, &line) && !find_last(log, length, &line)) return;
    struct text words = text_local(REASON_BYTES);
    text_add_n(&words, line.at, line.length);
    text_add(out, words.at);
    if (words.cut) text_add(out, "...");
    add_place(log, (size_t)(line.at - log), out);
}
