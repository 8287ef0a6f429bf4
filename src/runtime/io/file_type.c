/* Detects the type of an input file.  A trace has one JSON object per line. */
#include "runtime/io/file_type.h"

#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "runtime/io/lines.h"

/* Recognizes a truncated trace line by its prefix, and a reformatted one by its keys. */
static bool is_trace_line(const char *line, size_t bytes) {
    static const char *const prefixes[] = { TRACE_BEGIN, "{\"type\":\"event\",\"t_us\"",
                                            "{\"type\":\"event\"}", "{\"type\":\"verdict\"" };
    struct json_member member;
    size_t error_offset;
    int event_keys = 0; /* an event has both "t_us" and "seq"; only a header has "timers_us" */
    for (size_t i = 0; i < COUNT_OF(prefixes); i++) {
        const size_t length = strlen(prefixes[i]) < bytes ? strlen(prefixes[i]) : bytes;
        if (length > strlen("{\"type\":\"") && memcmp(line, prefixes[i], length) == 0)
            return true;
    }

    if (!json_validate(line, bytes, &error_offset))
        return false;

    while (json_next(&line, &member)) {
        if (json_string_equals(member.name, "timers_us"))
            return true;
        event_keys +=
            json_string_equals(member.name, "t_us") || json_string_equals(member.name, "seq");
    }

    return event_keys > 1;
}

/* Reads ahead until self->unread holds a complete line that has more than a `{`.  Stops early at
 * the end of the file, or after line_bytes_max.  No line may have been consumed yet. */
static enum err read_first_line(struct lines *self, struct err_info *info) {
    enum err err = ERR_NONE;
    bool ended = false, has_text = false;
    for (size_t at = 0; err == ERR_NONE && !ended && at <= self->line_bytes_max;) {
        if (at == self->unread.end) {
            err = lines_read_more(self, &ended, info);
            continue;
        }

        const char c = self->unread.data[at++];
        if (has_text && c == '\n')
            break;

        has_text |= strchr("{ \t\r\n" BYTE_ORDER_MARK, c) == NULL;
    }

    return err;
}

/* Returns true if `text` is the start of JSON results.  A progress line also counts, since a pipe
 * may not have delivered the results yet. */
static bool has_results(const char *text, size_t bytes) {
    static const char progress[] = "ringleader: ";
    if (bytes == 0 || is_trace_line(text, bytes))
        return false;

    /* A JSON formatter may have put blanks or other members before the key. */
    static const char mark[] = "\"" RESULTS_KEY "\"";
    return (bytes >= strlen(progress) && memcmp(text, progress, strlen(progress)) == 0) ||
           memmem(text, bytes, mark, strlen(mark)) != NULL;
}

enum err file_type_peek(struct lines *file, const char *path, enum file_type *out,
                        struct err_info *info) {
    enum err err = lines_open(file, path, TRACE_LINE_READ_BYTES, info);
    if (err == ERR_NONE)
        err = read_first_line(file, info);
    *out = FILE_TYPE_EMPTY;
    if (err != ERR_NONE)
        return err;

    const char *at = file->unread.data, *end = at + file->unread.end;
    if (file->unread.end >= 3 && memcmp(at, BYTE_ORDER_MARK, 3) == 0)
        at += 3;

    /* The header of a tar or zip archive has a NUL, and its members may be of any type. */
    const char *nul = at < end && *at != '{' ? memchr(at, '\0', (size_t)(end - at)) : NULL;
    if (nul != NULL && nul > at && memchr(at, '\n', (size_t)(nul - at)) == NULL) {
        *out = FILE_TYPE_OTHER;
        return ERR_NONE;
    }

    if (has_results(at, (size_t)(end - at))) {
        *out = FILE_TYPE_RESULTS;
        return ERR_NONE;
    }

    struct text_lines lines = text_lines_of(at, (size_t)(end - at));
    for (int count = 0; count < 2 && *out != FILE_TYPE_TRACE && text_lines_next(&lines);) {
        /* An overlong line from a device or pipe may never end, so it is left to the trace reader,
         * which rejects it.  In a regular file, such a line may be a hole at the start of a log. */
        const bool endless = lines.length > file->line_bytes_max && file->file_bytes == 0;

        count += lines.length > 0;
        if (count > 0)
            *out = endless || is_trace_line(lines.line, lines.length) ? FILE_TYPE_TRACE
                                                                      : FILE_TYPE_OTHER;
    }

    return ERR_NONE;
}

enum file_type file_type_detect(const char *path) {
    struct stat status;
    struct lines file;
    enum file_type type = FILE_TYPE_OTHER;
    if (text_equal(path, "-") || (stat(path, &status) == 0 && !S_ISREG(status.st_mode)))
        return type;

    (void)file_type_peek(&file, path, &type, &(struct err_info){});
    lines_close(&file);
    return type;
}
