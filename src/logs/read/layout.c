/* Restores logs in which a line of text is not one log line.
 *
 * Each layout has a test, and a function that writes the log lines as rows.  A held text is
 * followed by LOG_SLACK_BYTES of zeros, so its lines can be looked at as strings. */
#include "logs/read/layout.h"

#include <stdlib.h>
#include <string.h>

#include "base/macros.h"
#include "base/text.h"
#include "logs/read/documents.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/prefix.h"
#include "logs/read/rows.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

enum { SIGNS_MIN = 2 }; /* one line alone shows no layout */

static const char *end_of(struct slice text) {
    return text.data + text.length;
}

/* The first stamp that begins within so many bytes of the text, or NULL. */
static const char *stamp_within(struct slice text, size_t bytes) {
    struct stamp stamp;
    return prefix_next_stamp(text.data, text.data + (bytes < text.length ? bytes : text.length),
                             &stamp)
        .data;
}

/* Do a few of the lines have this sign, and at least one in `among`? */
static bool is_frequent(struct slice text, bool (*has_sign)(struct slice line), size_t among) {
    size_t lines = 0, signs = 0;
    for (struct slice line; rows_next_line(&text, &line); lines++)
        signs += has_sign(line);
    return signs >= SIGNS_MIN && signs * among >= lines;
}

/* Begins a row with the name of its writer, if that is known, as `docker compose` does. */
static void add_host(struct slice host, struct rows *out) {
    rows_add(out, host);
    text_add(&out->row, host.length > 0 ? " | " : "");
}

static void copy_lines(struct slice text, struct rows *out) {
    for (struct slice line; rows_next_line(&text, &line);) {
        rows_add(out, line);
        rows_end(out, line.data);
    }
}

/* ---- lines that a terminal or a mail program has wrapped ------------------------------------- */

struct wrapping {
    size_t columns;       /* of the longest line that has several words */
    size_t margin;        /* the bytes of the quotation marks of the first line that has any */
    bool at_blanks;       /* words are kept whole */
    char record_start[6]; /* the first bytes of the log lines that are JSON, or "" */
    bool has_stamp_at[PREFIX_BYTES_MAX]; /* some log line has its stamp at this offset */
};

static size_t columns_of(struct slice line) {
    size_t columns = 0;
    for (size_t i = 0; i < line.length; i++)
        columns += !text_is_continuation(line.data[i]);
    return columns;
}

/* What a continued line adds: in a mail, that is without the marks of a quotation. */
static struct slice added_by(const struct wrapping *self, struct slice line) {
    const size_t marks = self->at_blanks ? strspn(line.data, "> ") : 0;
    return slice_between(line.data + (marks < self->margin ? marks : self->margin), end_of(line));
}

/* The stamp with which this may be the beginning of a log line, or NULL.  One that ends a string
 * of JSON, in a log that is not JSON, belongs to a message. */
static const char *leading_stamp(const struct wrapping *self, struct slice line) {
    struct stamp stamp;
    const char *start = stamp_within(line, PREFIX_BYTES_MAX);
    const char *end = start != NULL ? timestamp_read(start, &stamp) : NULL;
    const bool ends_string = end != NULL && text_starts(end, "\", \"");
    return ends_string && self->record_start[0] == '\0' ? NULL : start;
}

static bool begins_log_line(const struct wrapping *self, struct slice line) {
    const char *stamp = leading_stamp(self, line);
    const bool is_record =
        self->record_start[0] != '\0' && text_starts(added_by(self, line).data, self->record_start);
    return line.length == 0 || is_record ||
           (stamp != NULL && self->has_stamp_at[stamp - line.data]);
}

/* Had the line before no room for the beginning of this one?  A terminal may have dropped a blank
 * in the last column. */
static bool follows_full_line(const struct wrapping *self, struct slice before, struct slice line) {
    const size_t word = self->at_blanks ? strcspn(added_by(self, line).data, " \r\n") : 1;
    return before.length > 0 && columns_of(before) + word >= self->columns;
}

static bool continues(const struct wrapping *self, struct slice before, struct slice line) {
    return follows_full_line(self, before, line) && !begins_log_line(self, line);
}

/* Learns how log lines begin from the lines that cannot be the rest of another. */
static void learn_beginnings(struct wrapping *self, struct slice text) {
    for (struct slice before = { 0 }, line; rows_next_line(&text, &line); before = line) {
        if (follows_full_line(self, before, line))
            continue;

        const char *start = added_by(self, line).data,
                   *stamp = stamp_within(line, PREFIX_BYTES_MAX);
        if (text_starts(start, "{\""))
            memcpy(self->record_start, start, sizeof self->record_start - 1);
        else if (stamp != NULL)
            self->has_stamp_at[stamp - line.data] = true;
    }
}

/* Does this wrapping explain many of the lines without a stamp?  The stack traces under equal
 * messages would pass for that, so the continued lines must begin in different ways. */
static bool explains(const struct wrapping *self, struct slice text) {
    size_t stamped = 0, continued = 0, others = 0, kinds = 0;
    bool seen[UINT8_MAX + 1] = { false };
    for (struct slice before = { 0 }, line; rows_next_line(&text, &line); before = line) {
        if (continues(self, before, line)) {
            bool *kind = &seen[(uint8_t)*added_by(self, line).data];
            kinds += !*kind;
            *kind = true;
            continued++;
        } else if (begins_log_line(self, line)) {
            stamped += line.length > 0;
        } else {
            others++;
        }
    }

    return kinds > SIGNS_MIN && stamped > 0 && 4 * continued > others && 8 * continued >= stamped;
}

/* Are more of the nearly full lines quite full than not? */
static bool has_straight_margin(struct slice text, size_t columns) {
    enum { RAGGED_COLUMNS = 8 };
    size_t full = 0, nearly_full = 0;
    for (struct slice line; rows_next_line(&text, &line);) {
        full += columns_of(line) == columns;
        nearly_full += columns_of(line) + RAGGED_COLUMNS > columns;
    }

    return 2 * full > nearly_full;
}

/* Finds how the text is wrapped.  Returns false if it is not. */
static bool find_wrapping(struct slice text, struct wrapping *out) {
    enum { COLUMNS_MIN = 60, MAIL_COLUMNS_MAX = 80 };
    *out = (struct wrapping){ .at_blanks = true, .margin = SIZE_MAX };
    for (struct slice rest = text, line; rows_next_line(&rest, &line);) {
        if (out->margin == SIZE_MAX && *line.data == '>')
            out->margin = strspn(line.data, "> ");

        const struct slice words = added_by(out, line);
        if (line.length > out->columns && columns_of(line) > out->columns &&
            memchr(words.data, ' ', words.length) != NULL)
            out->columns = columns_of(line);
    }

    out->at_blanks = !has_straight_margin(text, out->columns);
    if (out->columns < COLUMNS_MIN || (out->at_blanks && out->columns > MAIL_COLUMNS_MAX))
        return false;

    learn_beginnings(out, text);
    return explains(out, text);
}

static bool is_wrapped(struct slice text) {
    struct wrapping wrapping;
    return find_wrapping(text, &wrapping);
}

static void unwrap(struct slice text, struct rows *out) {
    struct wrapping wrapping;
    (void)find_wrapping(text, &wrapping);

    for (struct slice line; rows_next_line(&text, &line);) {
        const char *start = line.data;
        rows_add(out, line);

        for (struct slice rest = text, next;
             rows_next_line(&rest, &next) && continues(&wrapping, line, next); line = next) {
            if (end_of(line)[-1] != ' ' &&
                (wrapping.at_blanks || columns_of(line) < wrapping.columns))
                text_add(&out->row, " ");
            rows_add(out, added_by(&wrapping, next));
            text = rest;
        }

        rows_end(out, start);
    }
}

/* ---- the source of a mail: quoted-printable, RFC 2045 ---------------------------------------- */

static bool has_soft_break(struct slice line) {
    enum { LINE_BYTES_MIN = 70, LINE_BYTES_MAX = 76 };
    return line.length >= LINE_BYTES_MIN && line.length <= LINE_BYTES_MAX &&
           end_of(line)[-1] == '=' && end_of(line)[-2] != '=';
}

static bool is_quoted_printable(struct slice text) {
    return is_frequent(text, has_soft_break, 5);
}

static void decode_quoted_printable(struct slice text, struct rows *out) {
    const char *start = text.data;
    for (struct slice line; rows_next_line(&text, &line);) {
        const bool goes_on = line.length > 0 && end_of(line)[-1] == '=';
        for (const char *at = line.data; at < end_of(line) - goes_on; at++) {
            const char digits[] = { at[1], at[2], '\0' };
            const bool is_escape = *at == '=' && strspn(digits, "0123456789ABCDEF") == 2;
            text_add_char(&out->row, is_escape ? (char)strtol(digits, NULL, 16) : *at);
            at += is_escape ? 2 : 0;
        }

        if (!goes_on || text.length == 0) {
            rows_end(out, start);
            start = text.data;
        }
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

static bool is_message_field(struct slice line) {
    return read_field(line, "MESSAGE=", &line);
}

static bool is_journal(struct slice text) {
    return is_frequent(text, is_message_field, 60);
}

struct journal_entry {
    struct slice stamp, epoch_us, host, tag, message;
};

static void write_journal_entry(const struct journal_entry *entry, struct rows *out) {
    enum { FRACTION_DIGITS = 6 };
    if (entry->message.length == 0)
        return;

    add_host(entry->host, out);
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

/* ---- the host below each event, as Splunk shows it ------------------------------------------- */

static bool is_host_field(struct slice line) {
    return read_field(line, "host = ", &line);
}

static bool has_hosts_below(struct slice text) {
    return is_frequent(text, is_host_field, 8);
}

static void move_hosts_up(struct slice text, struct rows *out) {
    const char *start = text.data;
    for (struct slice fields, host; rows_next_line(&text, &fields);) {
        if (!read_field(fields, "host = ", &host))
            continue;

        host.length = strcspn(host.data, " \t\r\n");
        for (struct slice event = slice_between(start, fields.data), line;
             rows_next_line(&event, &line);) {
            /* The viewer's own date and time stand on two lines above. */
            if (strspn(line.data, "0123456789/:. \tAPM") == line.length)
                continue;

            add_host(host, out);
            rows_add(out, line);
            rows_end(out, line.data);
        }

        start = text.data;
    }

    copy_lines(slice_between(start, text.data), out);
}

/* ---- nothing but the number of its node before each line ------------------------------------- */

/* Returns the length of a prefix such as "1:", "[2] " or "3 | ", and stores its digit; or returns
 * 0.  A single line cannot show whether that is the number of a node or of the line. */
static size_t number_prefix_bytes(struct slice line, char *digit) {
    static const char *const forms[][2] = { { "", ":" },  { "", " |" }, { "", "|" },
                                            { "", "\t" }, { "", ">" },  { "", ")" },
                                            { "[", "]" }, { "(", ")" }, { "#", "" } };
    for (size_t i = 0; i < COUNT_OF(forms); i++) {
        const char *at = line.data + strlen(forms[i][0]);
        if (!text_starts(line.data, forms[i][0]) || !is_digit(at[0]) || is_digit(at[1]) ||
            !text_starts(at + 1, forms[i][1]))
            continue;

        /* Redis's "1:M " and "[1] 2024/03/05" of NATS name a process, and "9:41:00" is a time. */
        const char *end = at + 1 + strlen(forms[i][1]);
        const char *number = skip_blanks(end), *after = skip_digits(number);
        if ((at[1] == ':' && is_upper(end[0]) && end[1] == ' ') ||
            (at[1] == ']' && *after == '/') ||
            (at[1] == ':' && after == end + 2 && *after == ':' && is_digit(after[1])))
            return 0;

        *digit = *at;
        return (size_t)(end - line.data) + (*end == ' ');
    }

    return 0;
}

/* Do nearly all lines have such a prefix, and does it repeat, as the numbers of lines would not? */
static bool has_node_numbers(struct slice text) {
    size_t lines = 0, numbered = 0, repeats = 0;
    char before = '\0', digit;
    for (struct slice line; rows_next_line(&text, &line); lines += line.length > 0) {
        if (number_prefix_bytes(line, &digit) == 0)
            continue;

        numbered++;
        repeats += digit <= before;
        before = digit;
    }

    return repeats > 0 && 4 * numbered >= 3 * lines;
}

/* A number that all lines share tells no nodes apart, and the name of the file may be better. */
static bool has_several_numbers(struct slice text) {
    char first = '\0', digit;
    for (struct slice line; rows_next_line(&text, &line);) {
        if (number_prefix_bytes(line, &digit) == 0)
            continue;
        if (first != '\0' && digit != first)
            return true;
        first = digit;
    }

    return false;
}

static void name_numbered_nodes(struct slice text, struct rows *out) {
    const bool names_nodes = has_several_numbers(text);
    for (struct slice line; rows_next_line(&text, &line);) {
        char digit;
        const size_t prefix_bytes = number_prefix_bytes(line, &digit);
        if (prefix_bytes > 0 && names_nodes)
            add_host(slice_of(text_temp("node-%c", digit)), out);
        rows_add(out, slice_between(line.data + prefix_bytes, end_of(line)));
        rows_end(out, line.data);
    }
}

/* ---- a whole log on one line, with `\n` for its line breaks ---------------------------------- */

enum { OWN_PREFIX_BYTES = 12 }; /* a program may write so much before its stamp */

/* Removes the text up to the next `\n` from `line`, and returns it. */
static struct slice next_escaped_line(struct slice *line) {
    const char *start = line->data, *end = end_of(*line),
               *escape = slice_find(*line, slice_of("\\n"));
    *line = slice_between(escape != NULL ? escape + strlen("\\n") : end, end);
    return slice_between(start, escape != NULL ? escape : end);
}

/* Are there far more stamps or records after such breaks than there are lines? */
static bool has_escaped_breaks(struct slice text) {
    size_t lines = 0, stamps = 0;
    for (struct slice line; rows_next_line(&text, &line); lines++) {
        for ((void)next_escaped_line(&line); line.length > 0;) {
            const struct slice part = next_escaped_line(&line);
            stamps += text_starts(part.data, "{\"") || stamp_within(part, OWN_PREFIX_BYTES) != NULL;
        }
    }

    return stamps > SIGNS_MIN * lines;
}

/* A word before a bar, as in Ansible's "db1 | CHANGED", names the writer of all that follows. */
static void split_at_escaped_breaks(struct slice text, struct rows *out) {
    for (struct slice line; rows_next_line(&text, &line);) {
        const char *start = line.data;
        struct slice host = { start, strcspn(start, " \n") };
        if (!text_starts(end_of(host), " | "))
            host.length = 0;

        while (line.length > 0) {
            const struct slice part = next_escaped_line(&line);
            if (part.data > start)
                add_host(host, out);
            rows_add(out, part);
            rows_end(out, start);
        }
    }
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
    static const struct {
        bool (*fits)(struct slice text);
        restorer *restore;
    } layouts[] = {
        { documents_fit, documents_restore },
        { is_journal, join_journal_fields },
        { has_hosts_below, move_hosts_up },
        { has_node_numbers, name_numbered_nodes },
        { has_escaped_breaks, split_at_escaped_breaks },
        { is_quoted_printable, decode_quoted_printable },
        { is_wrapped, unwrap },
    };

    for (size_t i = 0; i < COUNT_OF(layouts); i++) {
        if (layouts[i].fits(text))
            return layouts[i].restore;
    }

    return copy_lines;
}

static struct slice text_of(const held_text *held) {
    return (struct slice){ held->data, held->count };
}

bool layout_hold(held_text *self, struct slice bytes) {
    while (self->capacity < self->count + bytes.length + LOG_SLACK_BYTES) {
        if (!list_reserve(&self->data, &self->capacity, 1))
            return false;
    }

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
