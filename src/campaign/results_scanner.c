/* Collects the lines of an object until its brackets are closed, and then validates it. */
#include "campaign/results_scanner.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/json.h"
#include "core/base/text.h"
#include "runtime/io/file_type.h"

static bool is_space(char c) {
    return isspace((unsigned char)c) != 0;
}

static bool begins_with(const char *at, const char *end, const char *prefix) {
    return (size_t)(end - at) >= strlen(prefix) && memcmp(at, prefix, strlen(prefix)) == 0;
}

/* Returns the end of the string that begins at `at`, or else of that one byte. */
static const char *skip_token(const char *at, const char *end) {
    if (*at++ != '"')
        return at;
    while (at < end && *at != '"')
        at += *at == '\\' && at + 1 < end ? 2 : 1;
    return at < end ? at + 1 : end;
}

/* Returns how many more brackets the text opens than it closes. */
static int64_t depth_change(const char *at, const char *end) {
    int64_t change = 0;
    for (; at < end; at = skip_token(at, end))
        change += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
    return change;
}

static void remove_blanks(struct buffer *object) {
    const char *end = object->data + object->end;
    char *to = object->data;
    for (const char *at = object->data, *next; at < end; at = next) {
        next = skip_token(at, end);
        if (!is_space(*at))
            to = (char *)memmove(to, at, (size_t)(next - at)) + (next - at);
    }
}

/* ---- errors ---- */

/* Sets *info to "FILE:LINE:COLUMN: message" for a place in the current object. */
static enum err error_at(const struct results_scanner *self, const char *place, const char *message,
                         struct err_info *info) {
    struct lines file = { .path = self->file->path, .line_no = self->line_no };
    size_t offset = self->line_offset;
    for (const char *at = self->object.data; at < place; at++) {
        file.line_no += *at == '\n';
        offset = *at == '\n' ? 0 : offset + 1;
    }

    return lines_error(&file, (int)offset + 1, message, info);
}

enum err results_scanner_error(const struct results_scanner *self, const char *message,
                               struct err_info *info) {
    return error_at(self, self->object.data, message, info);
}

static void add_unread(struct results_scanner *self, const struct err_info *info) {
    buffer_add(self->unread, info->text, strlen(info->text));
    buffer_add(self->unread, "\n", 1);
}

/* Describes the first invalid byte, which is at `place`. */
static void append_cause(const char *text, const char *place, const char *end, struct text *out) {
    const char *before = place;
    while (before > text && is_space(before[-1]))
        before--;

    const size_t bytes = text_char_length(place, (size_t)(end - place));
    if ((*place == '{' || *place == '[') && depth_change(text, place) == JSON_DEPTH_MAX)
        text_appendf(out, "it is nested deeper than the limit of %d levels", JSON_DEPTH_MAX);
    else if ((*place == '}' || *place == ']') && before > text && before[-1] == ',')
        text_appendf(out, "a comma must not come before `%c`", *place);
    else if (*place == '\n' || *place == '\r')
        text_append(out, "the line ends inside a string or value");
    else if (*place == '"' && before > text && strchr(",:{[", before[-1]) == NULL)
        text_append(out, "a comma or colon is missing");
    else if (bytes == 0)
        text_append(out, "the text is not UTF-8");
    else
        text_appendf(out, "unexpected `%.*s`", (int)bytes, place);
}

/* Returns true if the error at `place` is just where the writer stopped.  Other output may follow
 * results that were written on one line. */
static bool is_truncated(const char *text, const char *place, const char *end) {
    const char *next = place;
    while (next < end && is_space(*next))
        next++;
    return next == end || (begins_with(text, end, RESULTS_BEGIN) &&
                           (memchr(text, '\n', (size_t)(next - text)) != NULL ||
                            begins_with(next, end, "ringleader: ")));
}

/* ---- objects ---- */

/* Ends the current object, if any, and sets *object if it is valid results. */
static enum err end_object(struct results_scanner *self, const char **object,
                           struct err_info *info) {
    static const char key[] = "\"" RESULTS_KEY "\"";
    const char *text = self->object.data;
    size_t length = self->object.end, error_offset;
    while (length > 0 && is_space(text[length - 1]))
        length--;

    if (length > 0 && json_validate(text, length, &error_offset)) {
        remove_blanks(&self->object);
        *object = json_find(text, RESULTS_KEY) != NULL ? text : NULL;
    } else if (length > 0 && (memmem(text, length, key, strlen(key)) != NULL ||
                              strncmp(text, RESULTS_BEGIN, length) == 0)) {
        const char *place = text + error_offset, *end = text + length;
        if (!is_truncated(text, place, end)) {
            struct text message = text_local(200);
            text_append(&message, "invalid JSON: ");
            append_cause(text, place, end, &message);
            return error_at(self, place, message.data, info);
        }

        (void)error_at(self, place, "the results are truncated", info);
        add_unread(self, info);
    }

    self->object.end = 0;
    self->depth = 0;
    return ERR_NONE;
}

/* Returns the start of the last results that ringleader has written on this line, or NULL.  A log
 * prefix or truncated results may precede them. */
static const char *find_results(const char *line, const char *end) {
    const char *last = NULL;
    for (const char *at = line;
         (at = memmem(at, (size_t)(end - at), RESULTS_BEGIN, strlen(RESULTS_BEGIN))) != NULL; at++)
        last = at;
    return last;
}

/* Returns the `{` or the key with which the line begins, or NULL.  The key shows results that have
 * lost their first line. */
static const char *find_object(const char *at, const char *end) {
    if (begins_with(at, end, BYTE_ORDER_MARK))
        at += strlen(BYTE_ORDER_MARK);
    while (at < end && is_space(*at))
        at++;
    return begins_with(at, end, "{") || begins_with(at, end, "\"" RESULTS_KEY "\"") ? at : NULL;
}

/* Notes if [line, end), which is outside of all objects, is more than other output. */
static void check_skipped(struct results_scanner *self, const char *line, const char *end,
                          struct err_info *info) {
    const bool is_first_nul = !self->has_nul && memchr(line, '\0', (size_t)(end - line)) != NULL;
    if (!is_first_nul && find_results(line, end) == NULL)
        return;

    self->has_nul |= is_first_nul;
    (void)lines_error(self->file, 1,
                      is_first_nul ? "the text is damaged, or not UTF-8"
                                   : "the results are truncated, or lack their line break",
                      info);
    add_unread(self, info);
}

static enum err add_line(struct results_scanner *self, const char *line, const char *end,
                         const char **object, struct err_info *info) {
    const char *start = find_results(line, end);
    /* The object before these results is still open, so it is not valid. */
    const enum err err = start != NULL ? end_object(self, object, info) : ERR_NONE;
    if (err != ERR_NONE)
        return err;

    if (self->object.end == 0) {
        start = start != NULL ? start : find_object(line, end);
        check_skipped(self, line, start != NULL ? start : end, info);
        if (start == NULL)
            return ERR_NONE;

        self->line_no = self->file->line_no;
        self->line_offset = (size_t)(start - line);
        line = start;
    }

    buffer_add(&self->object, line, (size_t)(end - line));
    self->depth += depth_change(line, end);
    return self->depth > 0 ? ERR_NONE : end_object(self, object, info);
}

enum err results_scanner_next(struct results_scanner *self, const char **object,
                              struct err_info *info) {
    *object = NULL;
    for (;;) {
        const char *line;
        size_t bytes;
        enum err err = lines_next(self->file, &line, &bytes, info);
        if (err != ERR_NONE)
            return err;
        if (bytes == 0)
            return end_object(self, object, info);

        err = add_line(self, line, line + bytes, object, info);
        if (err != ERR_NONE || *object != NULL)
            return err;
    }
}

void results_scanner_free(struct results_scanner *self) {
    free(self->object.data);
    self->object = (struct buffer){};
}
