/* Finds the log records in JSON documents.
 *
 * A record is an object with a message or a time.  Any other object, and any list, is an envelope,
 * and is searched for records, so that no service's format has to be known. */
#include "logs/read/documents.h"

#include <string.h>

#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/line.h"
#include "logs/read/rows.h"
#include "logs/read/slice.h"

/* ---- recognising documents ------------------------------------------------------------------- */

/* The text between the quote at `at` and the one that closes it, or the end of the line. */
static struct slice string_at(const char *at) {
    const char *end = at + 1;
    while (*end != '"' && *end != '\0' && *end != '\n')
        end += end[0] == '\\' && end[1] != '\0' ? 2 : 1;
    return slice_between(at + 1, end);
}

/* Does this line hold nested JSON, whose outermost level is no record? */
static bool is_envelope(struct slice line) {
    if (!text_starts(line.data, "{\"") && !text_starts(line.data, "[{\""))
        return false;

    bool is_nested = false;
    int depth = 1;
    for (const char *at = line.data + 1; at < line.data + line.length && depth > 0; at++) {
        depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
        is_nested |= depth > 1;
        if (*at != '"')
            continue;

        const struct slice string = string_at(at);
        at = string.data + string.length;
        if (depth == 1 && at[1] == ':' && line_is_record_key(string))
            return false;
    }

    return is_nested;
}

bool documents_fit(struct slice text) {
    size_t lines = 0, fitting = 0;
    for (struct slice line; rows_next_line(&text, &line); lines += line.length > 0) {
        const char *first = skip_blanks(line.data);
        const bool is_member = first > line.data && *first == '"';
        const bool is_bracket = line.length > 0 && strspn(line.data, " \t{}[],") == line.length;
        fitting += is_member || is_bracket || is_envelope(line);
    }

    return 2 * fitting >= lines && fitting > 0;
}

/* ---- finding the records --------------------------------------------------------------------- */

static bool is_record(const char *object) {
    for (struct json_member member; json_next(&object, &member);) {
        if (line_is_record_key(string_at(member.name)))
            return true;
    }

    return false;
}

/* Appends a JSON value without its line breaks and indentation. */
static void add_on_one_line(const char *value, struct rows *out) {
    struct slice rest = { value, json_length(value) };
    for (struct slice line; rows_next_line(&rest, &line);)
        rows_add(out, slice_between(skip_blanks(line.data), line.data + line.length));
}

/* If this list is an entry of Loki, [time, line], writes it as a record with these labels. */
static bool write_entry(const char *list, const char *labels, struct rows *out) {
    struct json_member time, line;
    if (!json_next(&list, &time) || !json_next(&list, &line) ||
        json_type_of(line.value) != JSON_STRING)
        return false;

    const char *const keys[] = { "{\"time\":", ",\"log\":", ",\"labels\":" };
    const char *const values[] = { time.value, line.value, labels };
    for (size_t i = 0; i < COUNT_OF(keys); i++) {
        text_add(&out->row, keys[i]);
        add_on_one_line(values[i], out);
    }

    text_add(&out->row, "}");
    rows_end(out, line.value);
    return true;
}

/* Writes the records in a value.  `labels` are those of the stream around it, or NULL.  A string in
 * a list is taken for a log line. */
static void write_records(const char *value, const char *labels, struct rows *out) {
    const enum json_type type = json_type_of(value);
    if (type != JSON_OBJECT && type != JSON_LIST)
        return;
    if (type == JSON_LIST && labels != NULL && write_entry(value, labels, out))
        return;
    if (type == JSON_OBJECT && is_record(value)) {
        add_on_one_line(value, out);
        rows_end(out, value);
        return;
    }

    if (type == JSON_OBJECT)
        labels = json_find(value, "stream");

    for (struct json_member member; json_next(&value, &member);) {
        if (type == JSON_LIST && json_type_of(member.value) == JSON_STRING) {
            json_string(member.value, &out->row);
            rows_end(out, member.value);
        } else {
            write_records(member.value, labels, out);
        }
    }
}

/* The length of the whole object with which the text begins, and of the blanks after it; or 0. */
static size_t object_length(struct slice text) {
    size_t length, wrong;
    const bool is_whole =
        json_check(text.data, text.length, &length) || json_check(text.data, length, &wrong);
    return is_whole ? length : 0;
}

void documents_restore(struct slice text, struct rows *out) {
    const char *end = text.data + text.length;
    while (text.length > 0) {
        const char *start = text.data + strspn(text.data, " \t[,");
        const size_t length = *start == '{' ? object_length(slice_between(start, end)) : 0;
        struct slice line;

        if (length > 0) {
            write_records(start, NULL, out);
            text = slice_between(start + length, end);
        } else if (rows_next_line(&text, &line) && strspn(line.data, " \t{}[],") < line.length) {
            rows_add(out, line);
            rows_end(out, line.data);
        }
    }
}
