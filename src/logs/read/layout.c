/* Restores logs in which a line of text is not one log line.
 *
 * Each layout has a test, and a function that writes the log lines as rows.  A held text is
 * followed by LOG_SLACK_BYTES of zeros, so its lines can be looked at as strings. */
#include "logs/read/layout.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"
#include "logs/read/documents.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/rows.h"
#include "logs/read/slice.h"

static const char *end_of(struct slice text) {
    return text.data + text.length;
}

static void copy_lines(struct slice text, struct rows *out) {
    for (struct slice line; rows_next_line(&text, &line);) {
        rows_add(out, line);
        rows_end(out, line.data);
    }
}

/* ---- a field on each line: journalctl -o verbose, and -o export ------------------------------ */

/* If the line has this key, as in "MESSAGE=", stores its value and returns true. */
static bool read_field(struct slice line, const char *key, struct slice *value) {
    const char *at = skip_blanks(line.data);
    if (!text_starts(at, key))
        return false;

    *value = slice_between(at + strlen(key), end_of(line));
    return true;
}

static bool is_journal(struct slice text) {
    enum { ENTRIES_MIN = 2, ENTRY_LINES_MAX = 60 };
    size_t lines = 0, entries = 0;
    for (struct slice line, message; rows_next_line(&text, &line); lines++)
        entries += read_field(line, "MESSAGE=", &message);

    return entries >= ENTRIES_MIN && entries * ENTRY_LINES_MAX >= lines;
}

struct journal_entry {
    struct slice stamp, epoch_us, host, tag, message;
};

static void write_journal_entry(const struct journal_entry *entry, struct rows *out) {
    enum { FRACTION_DIGITS = 6 };
    if (entry->message.length == 0)
        return;

    /* The row begins with the name of its writer, as one of `docker compose` does. */
    rows_add(out, entry->host);
    text_add(&out->row, entry->host.length > 0 ? " | " : "");

    rows_add(out, entry->stamp);
    if (entry->epoch_us.length > FRACTION_DIGITS) {
        const char *fraction = end_of(entry->epoch_us) - FRACTION_DIGITS;
        rows_add(out, slice_between(entry->epoch_us.data, fraction));
        text_addf(&out->row, ".%.*s", FRACTION_DIGITS, fraction);
    }

    text_add(&out->row, " ");
    rows_add(out, entry->tag);
    text_add(&out->row, entry->tag.length > 0 ? ": " : "");
    rows_add(out, entry->message);
    rows_end(out, entry->message.data);
}

/* An entry begins with a line that has its stamp and its cursor, or after an empty line. */
static void join_journal_fields(struct slice text, struct rows *out) {
    struct journal_entry entry = { 0 };
    for (struct slice line; rows_next_line(&text, &line);) {
        if (read_field(line, "MESSAGE=", &entry.message) ||
            read_field(line, "_HOSTNAME=", &entry.host) ||
            read_field(line, "SYSLOG_IDENTIFIER=", &entry.tag) ||
            read_field(line, "__REALTIME_TIMESTAMP=", &entry.epoch_us))
            continue;

        const char *cursor = slice_find(line, slice_of(" [s="));
        if (cursor != NULL || line.length == 0) {
            write_journal_entry(&entry, out);
            entry = (struct journal_entry){ .stamp = slice_between(
                                                line.data, cursor != NULL ? cursor : line.data) };
        }
    }

    write_journal_entry(&entry, out);
}

/* ---- UTF-16, as PowerShell writes it --------------------------------------------------------- */

bool layout_is_utf16(struct slice head) {
    return head.length >= 2 &&
           (memcmp(head.data, "\xFF\xFE", 2) == 0 || memcmp(head.data, "\xFE\xFF", 2) == 0);
}

/* Halves of surrogate pairs become U+FFFD, for no rule needs them.  Returns false if memory runs
 * out. */
static bool decode_utf16(struct slice text, held_text *out) {
    const uint8_t *bytes = (const uint8_t *)text.data;
    const size_t high = bytes[0] == 0xFF ? 1 : 0;
    for (size_t i = 2; i + 1 < text.length; i += 2) {
        const uint32_t code = (uint32_t)bytes[i + high] << 8 | bytes[i + 1 - high];
        struct text character = text_local(8);
        text_add_code(&character, code >= 0xD800 && code <= 0xDFFF ? 0xFFFD : code);
        if (!layout_hold(out, (struct slice){ character.data, character.length }))
            return false;
    }

    return true;
}

/* ---- choosing the layout --------------------------------------------------------------------- */

typedef void restorer(struct slice text, struct rows *out);

static restorer *find_restorer(struct slice text) {
    if (documents_fit(text))
        return documents_restore;
    return is_journal(text) ? join_journal_fields : copy_lines;
}

static struct slice text_of(const held_text *held) {
    return (struct slice){ held->data, held->count };
}

bool layout_hold(held_text *self, struct slice bytes) {
    if (!list_grow(self, bytes.length + LOG_SLACK_BYTES))
        return false;

    memcpy(self->data + self->count, bytes.data, bytes.length);
    self->count += bytes.length;
    memset(self->data + self->count, 0, LOG_SLACK_BYTES);
    return true;
}

bool layout_is_plain(const held_text *head) {
    return !layout_is_utf16(text_of(head)) && find_restorer(text_of(head)) == copy_lines;
}

bool layout_restore(const held_text *text, row_sink *sink, void *context) {
    /* A row may exceed the longest line a little, so that the reader notices that it is cut off. */
    enum { ROW_BYTES = LOG_LINE_BYTES + LOG_SLACK_BYTES };
    held_text decoded = { 0 };
    const bool is_utf16 = layout_is_utf16(text_of(text));
    char *row = malloc(ROW_BYTES);
    const bool good = row != NULL && (!is_utf16 || decode_utf16(text_of(text), &decoded));

    if (good) {
        const struct slice utf8 = text_of(is_utf16 ? &decoded : text);
        struct rows rows = { sink, context, text_in(row, ROW_BYTES), utf8.data, .line_no = 1 };
        find_restorer(utf8)(utf8, &rows);
    }

    free(decoded.data);
    free(row);
    return good;
}
