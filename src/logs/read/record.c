/* A single-pass parser for JSON log lines.  base/json.c is not used because it validates first:
 * records may be truncated or invalid UTF-8, and there are millions of them. */
#include "logs/read/record.h"

#include <stddef.h>
#include <string.h>

#include "core/base/json.h"
#include "core/base/text.h"
#include "logs/read/line_limits.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

struct json_line_parser {
    const char *at;
    char *to; /* the end of the pairs written so far */
    struct record_buffers *buffers;
    struct record *out;
    const char *writer_keys; /* as for line_parse() */
};

/* ---- strings --------------------------------------------------------------------------------- */

/* Copies up to a quote, a backslash or the end, eight bytes at a time.  Returns the length. */
static inline size_t copy_plain(const char *at, char *to) {
    for (size_t length = 0;; length += sizeof(uint64_t)) {
        uint64_t bytes;
        memcpy(&bytes, at + length, sizeof bytes);
        memcpy(to + length, &bytes, sizeof bytes);
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
        bytes = __builtin_bswap64(bytes);
#endif
        /* The lowest set bit is in the first quote, backslash or NUL.  The XOR turns the target
         * byte into 0, subtracting 1 from 0 sets its top bit, and ~bytes excludes non-ASCII
         * bytes. */
        const uint64_t ones = UINT64_C(0x0101010101010101);
        const uint64_t quotes = bytes ^ ones * '"', slashes = bytes ^ ones * '\\';
        const uint64_t special =
            ((quotes - ones) | (slashes - ones) | (bytes - ones)) & ~bytes & ones * 0x80;
        if (special != 0)
            return length + (size_t)__builtin_ctzll(special) / 8;
    }
}

static bool is_unicode_escape(const char *at) {
    return at[0] == '\\' && at[1] == 'u' && strspn(at + 2, "0123456789abcdefABCDEF") >= 4;
}

/* Decodes the escape at self->at into `to`, and returns the end of what it wrote, which is never
 * longer than the escape.  Control characters such as a line break or a tab become a blank. */
static char *unescape(struct json_line_parser *self, char *to) {
    enum { CODE_BYTES = 6 };
    const char *at = self->at;
    if (!is_unicode_escape(at)) {
        /* A letter is one of b, f, n, r and t; any other character stands for itself. */
        self->at += at[1] != '\0' ? 2 : 1;
        *to = is_lower(at[1]) || at[1] == '\0' ? ' ' : at[1];
        return to + 1;
    }

    /* A code from D800 on begins a UTF-16 surrogate pair, whose halves are decoded together. */
    const bool is_pair =
        (at[2] | 0x20) == 'd' && at[3] >= '8' && is_unicode_escape(at + CODE_BYTES);
    const size_t length = is_pair ? 2 * CODE_BYTES : CODE_BYTES;
    /* json_decode_string() decodes a whole JSON string, so put quotes around the escape. */
    char string[2 * CODE_BYTES + 3] = "\"";
    memcpy(string + 1, at, length);
    string[length + 1] = '"';
    struct text decoded = text_init(to, length + 1);
    json_decode_string(string, &decoded);
    self->at += length;
    return to + decoded.length;
}

/* Consumes the JSON string whose opening quote is at self->at, and copies it unescaped to `to`.
 * Returns the end of the copy, or NULL if the line ends before the closing quote. */
static inline char *copy_string(struct json_line_parser *self, char *to) {
    for (const char *at = self->at + 1;; at = self->at) {
        const size_t length = copy_plain(at, to);
        const char stop = at[length];
        to += length;
        *to = '\0';
        if (stop == '"') {
            self->at = at + length + 1;
            return to;
        }

        self->at = at + length;
        if (stop == '\0')
            return NULL;

        to = unescape(self, to);
    }
}

/* ---- values ---------------------------------------------------------------------------------- */

static bool consume(struct json_line_parser *self, char c) {
    if (*self->at != c)
        self->at = skip_blanks(self->at);
    if (*self->at != c)
        return false;
    self->at++;
    return true;
}

static bool read_members(struct json_line_parser *self, int depth);
static bool read_value(struct json_line_parser *self, struct slice key, int depth);

/* Reads a JSON array, after its `[`, into the pairs.  Repeats the key for each item, as long as
 * that leaves space for a whole line.  Returns false if it is truncated or malformed. */
static bool read_array(struct json_line_parser *self, struct slice key, int depth) {
    /* Copy the key, truncated if necessary, because an item that is an object overwrites it. */
    char name[64];
    if (key.length > sizeof name)
        key.length = sizeof name;
    memcpy(name, key.data, key.length);
    if (consume(self, ']'))
        return true;

    do {
        /* `pairs` holds two lines.  The 2 bytes are the blank and the `=` of a pair. */
        if (self->to + sizeof name + 2 > self->buffers->pairs + LOG_LINE_BYTES)
            return false;
        memcpy(self->to + 1, name, key.length);
        if (!read_value(self, (struct slice){ self->to + 1, key.length }, depth))
            return false;
    } while (consume(self, ','));

    return consume(self, ']');
}

/* Reads a JSON value and appends " key=value" to the pairs.  Objects and arrays are flattened.  The
 * key is already in place, one byte past the end of the pairs.  Returns false and drops the value
 * if it is truncated or nested too deeply. */
static bool read_value(struct json_line_parser *self, struct slice key, int depth) {
    char *to = self->to + 1 + key.length;
    self->at = skip_blanks(self->at);
    if (*self->at == '{' || *self->at == '[') {
        if (depth == JSON_DEPTH_MAX)
            return false;
        return *self->at++ == '{' ? read_members(self, depth + 1)
                                  : read_array(self, key, depth + 1);
    }

    *self->to = ' ';
    *to++ = '=';
    if (*self->at == '"') {
        to = copy_string(self, to);
    } else {
        static const bool ends[256] = { [0] = true,   [','] = true, ['}'] = true, [']'] = true,
                                        ['"'] = true, [' '] = true, ['\t'] = true };
        while (!ends[(unsigned char)*self->at])
            *to++ = *self->at++;
    }

    /* A value at the very end of the line may be incomplete, since at least a `}` must follow. */
    if (to == NULL || *self->at == '\0')
        return false;

    self->to = to;
    return true;
}

/* ---- the message and the time ---------------------------------------------------------------- */

/* Reads the value that is the record's message: a string, or a list of bytes, as journald writes
 * coloured messages.  Returns false if it is truncated; a string then keeps only its whole
 * words. */
static bool read_message(struct json_line_parser *self) {
    char *message = self->buffers->message, *end = message;
    bool is_complete;
    if (consume(self, '[')) {
        do {
            unsigned byte = 0;
            for (self->at = skip_blanks(self->at); is_digit(*self->at); self->at++)
                byte = byte * 10 + (unsigned)(*self->at - '0');
            if ((char)byte != '\0')
                *end++ = (char)byte;
        } while (consume(self, ','));

        is_complete = consume(self, ']');
    } else {
        end = copy_string(self, message);
        is_complete = end != NULL;
        if (!is_complete)
            end = strrchr(message, ' ');
    }

    self->out->message = slice_between(message, end != NULL ? end : message);
    return is_complete;
}

/* Returns true if the JSON string holds only digits.  "line" may be Loki's message or a source line
 * number. */
static bool is_number(const char *string) {
    return *skip_digits(string + 1) == '"';
}

#define IS(key, word)                                                                              \
    ((key).length == sizeof(word) - 1 && memcmp((key).data, word, (key).length) == 0)

/* Returns true if the field holds another program's line, like Docker's "log" and journald's
 * "MESSAGE". */
static inline bool is_wrapping_key(struct slice key) {
    return IS(key, "log") || IS(key, "MESSAGE") || IS(key, "textPayload") || IS(key, "_raw");
}

static inline bool is_collector_key(struct slice key) {
    return IS(key, "message") || IS(key, "@message") || IS(key, "line");
}

static inline bool is_message_key(struct slice key) {
    return is_wrapping_key(key) || IS(key, "msg") || is_collector_key(key);
}

static inline bool is_time_key(struct slice key) {
    return IS(key, "ts") || IS(key, "t") || IS(key, "time") || IS(key, "timestamp") ||
           IS(key, "@timestamp") || IS(key, "asctime") || IS(key, "date") || IS(key, "_time") ||
           IS(key, "__REALTIME_TIMESTAMP");
}

/* Reads a value of the outermost object, where the message, the time and journald's fields are.
 * Returns false if it is truncated or malformed. */
static bool read_top_value(struct json_line_parser *self, struct slice key) {
    struct record *out = self->out;
    /* The first eligible field is the message. */
    self->at = skip_blanks(self->at);
    if (out->message.data == NULL &&
        (*self->at == '"' || (*self->at == '[' && IS(key, "MESSAGE"))) && is_message_key(key) &&
        !(IS(key, "line") && is_number(self->at))) {
        out->is_wrapper = is_wrapping_key(key);
        out->may_wrap = is_collector_key(key);
        return read_message(self);
    }

    const bool is_time = !out->has_timestamp && is_time_key(key);
    const bool is_string = *self->at == '"';
    char *pair = self->to;
    if (!read_value(self, key, 1))
        return false;
    if (is_string) {
        const struct slice value = slice_between(key.data + key.length + 1, self->to);
        if (IS(key, "_HOSTNAME") || slice_in_list(key, self->writer_keys))
            out->host = value;
        else if (IS(key, "SYSLOG_IDENTIFIER"))
            out->tag = value;
        else if (IS(key, "_PID") || IS(key, "SYSLOG_PID"))
            out->pid = value;
    }

    if (!is_time)
        return true;

    /* The pair is " ts=1709622489.25" or " $date=2024-…".  A valid time is removed from the pairs.
     */
    *self->to = '\0';
    const char *equals = strchr(pair, '=');
    out->has_timestamp =
        equals != NULL && (timestamp_parse(equals + 1, &out->timestamp) != NULL ||
                           timestamp_parse_epoch(equals + 1, &out->timestamp) != NULL);
    if (out->has_timestamp)
        self->to = pair;

    return true;
}

/* Reads the members of a JSON object, after its `{`; `depth` is 1 for the outermost.  Returns
 * false if it is truncated or malformed. */
static bool read_members(struct json_line_parser *self, int depth) {
    if (consume(self, '}'))
        return true;

    do {
        self->at = skip_blanks(self->at);
        const char *end = *self->at == '"' ? copy_string(self, self->to + 1) : NULL;
        if (end == NULL || !consume(self, ':'))
            return false;

        const struct slice key = slice_between(self->to + 1, end);
        if (!(depth == 1 ? read_top_value(self, key) : read_value(self, key, depth)))
            return false;
    } while (consume(self, ','));

    return consume(self, '}');
}

void record_parse(const char *at, const char *writer_keys, struct record_buffers *buffers,
                  struct record *out) {
    struct json_line_parser json_parser = { at + 1, buffers->pairs, buffers, out, writer_keys };
    *out = (struct record){};
    if (read_members(&json_parser, 1))
        out->end = json_parser.at;
    out->pairs = slice_between(buffers->pairs, json_parser.to);
}
