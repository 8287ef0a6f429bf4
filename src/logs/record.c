#include "logs/record.h"

struct walk {
    const char *at;
    char *to; /* in the pairs */
    struct record_room *room;
    struct record *out;
};

/* ---- strings -------------------------------------------------------------------------------- */

/* Of eight bytes, the first of them lowest: the lowest bit that is set lies in the first quotation
 * mark, backslash or NUL.  0: there is none. */
static uint64_t special_bits(uint64_t bytes) {
    const uint64_t ones = UINT64_C(0x0101010101010101);
    const uint64_t quotes = bytes ^ ones * '"', slashes = bytes ^ ones * '\\';
    return ((quotes - ones) | (slashes - ones) | (bytes - ones)) & ~bytes & ones * 0x80;
}

/* Copies up to a quotation mark, a backslash or the end; returns how many bytes. */
static inline size_t copy_plain(const char *at, char *to) {
    for (size_t length = 0;; length += sizeof(uint64_t)) {
        uint64_t bytes;
        memcpy(&bytes, at + length, sizeof bytes);
        memcpy(to + length, &bytes, sizeof bytes);
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
        bytes = __builtin_bswap64(bytes);
#endif
        const uint64_t special = special_bits(bytes);
        if (special != 0) return length + (size_t)__builtin_ctzll(special) / 8;
    }
}

static bool is_code(const char *at) {
    return at[0] == '\\' && at[1] == 'u' && strspn(at + 2, "0123456789abcdefABCDEF") >= 4;
}

/* One escape, which never gets longer; a line break becomes a blank. */
static char *unescape(struct walk *self, char *to) {
    enum { CODE_BYTES = 6 };
    const char *at = self->at;
    if (!is_code(at)) {
        self->at += at[1] != '\0' ? 2 : 1;
        *to = is_lower(at[1]) || at[1] == '\0' ? ' ' : at[1];
        return to + 1;
    }
    const bool is_pair = (at[2] | 0x20) == 'd' && at[3] >= '8' && is_code(at + CODE_BYTES);
    const size_t length = is_pair ? 2 * CODE_BYTES : CODE_BYTES;
    char string[2 * CODE_BYTES + 3] = "\"";
    memcpy(string + 1, at, length);
    string[length + 1] = '"';
    struct text meant = text_in(to, length + 1);
    json_string(string, &meant);
    self->at += length;
    return to + meant.length;
}

/* Copies the string at hand; returns where the copy ends.  NULL: the line ends in it. */
static inline char *copy_string(struct walk *self, char *to) {
    for (self->at++;; to = unescape(self, to)) {
        const size_t length = copy_plain(self->at, to);
        self->at += length;
        to += length;
        if (*self->at == '\\') continue;
        *to = '\0';
        if (*self->at == '\0') return NULL;
        self->at++;
        return to;
    }
}

/* ---- values --------------------------------------------------------------------------------- */

static bool take(struct walk *self, char c) {
    if (*self->at != c) self->at = behind_blanks(self->at);
    if (*self->at != c) return false;
    self->at++;
    return true;
}

static bool ends_value(char c) {
    return c == ',' || c == '}' || c == ']' || c == '"' || c == '\0' || is_blank(c);
}

static bool read_members(struct walk *self, int depth);
static bool read_value(struct walk *self, struct piece key, int depth);

/* Its key is written anew for each item, as long as there is room beside that for a whole line. */
static bool read_list(struct walk *self, struct piece key, int depth) {
    char name[64];
    if (key.length > sizeof name) key.length = sizeof name;
    memcpy(name, key.at, key.length);
    if (take(self, ']')) return true;
    do {
        if (self->to + sizeof name + 2 > self->room->pairs + LOG_LINE_BYTES) return false;
        memcpy(self->to + 1, name, key.length);
        if (!read_value(self, (struct piece){ self->to + 1, key.length }, depth)) return false;
    } while (take(self, ','));
    return take(self, ']');
}

/* The key stands in the pairs already, one byte behind their end.  What is cut short is left out.
 */
static bool read_value(struct walk *self, struct piece key, int depth) {
    char *to = self->to + 1 + key.length;
    self->at = behind_blanks(self->at);
    if (*self->at == '{' || *self->at == '[') {
        if (depth == JSON_DEPTH_MAX) return false;
        return *self->at++ == '{' ? read_members(self, depth + 1) : read_list(self, key, depth + 1);
    }
    *self->to = ' ';
    *to++ = '=';
    if (*self->at == '"') {
        to = copy_string(self, to);
    } else {
        while (!ends_value(*self->at)) *to++ = *self->at++;
    }
    if (to == NULL || *self->at == '\0') return false;
    self->to = to;
    return true;
}

/* ---- the members that say what and when ----------------------------------------------------- */

/* Of one that is cut short the whole words count.  journald writes colours as a list of bytes. */
static bool read_message(struct walk *self) {
    char *message = self->room->message, *end = message;
    bool whole;
    if (take(self, '[')) {
        do {
            unsigned byte = 0;
            for (self->at = behind_blanks(self->at); is_digit(*self->at); self->at++)
                byte = byte * 10 + (unsigned)(*self->at - '0');
            if ((char)byte != '\0') *end++ = (char)byte;
        } while (take(self, ','));
        whole = take(self, ']');
    } else {
        end = copy_string(self, message);
        whole = end != NULL;
        if (!whole) end = strrchr(message, ' ');
    }
    self->out->message = piece_between(message, end != NULL ? end : message);
    return whole;
}

/* `value` is what read_value() has written: " ts=1709622489.25", " $date=2024-…". */
static bool read_time(struct walk *self, char *value) {
    *self->to = '\0';
    const char *equals = strchr(value, '=');
    struct stamp *stamp = &self->out->stamp;
    return equals != NULL &&
           (stamp_read(equals + 1, stamp) != NULL || stamp_read_count(equals + 1, stamp) != NULL);
}

#define IS(key, word)                                                                              \
    ((key).length == sizeof(word) - 1 && memcmp((key).at, word, (key).length) == 0)

static struct piece *journal_field(struct record *record, struct piece key) {
    if (IS(key, "_HOSTNAME")) return &record->host;
    if (IS(key, "SYSLOG_IDENTIFIER")) return &record->tag;
    return IS(key, "_PID") || IS(key, "SYSLOG_PID") ? &record->pid : NULL;
}

static bool read_top_value(struct walk *self, struct piece key) {
    struct record *out = self->out;
    const bool wraps = IS(key, "log") || IS(key, "MESSAGE");
    self->at = behind_blanks(self->at);
    if (out->message.at == NULL && (*self->at == '"' || (*self->at == '[' && IS(key, "MESSAGE"))) &&
        (wraps || IS(key, "msg") || IS(key, "message") || IS(key, "@message"))) {
        out->wraps = wraps;
        return read_message(self);
    }
    const bool is_time = !out->stamped && (IS(key, "ts") || IS(key, "t") || IS(key, "time") ||
                                           IS(key, "timestamp") || IS(key, "@timestamp") ||
                                           IS(key, "asctime") || IS(key, "__REALTIME_TIMESTAMP"));
    struct piece *field = *self->at == '"' ? journal_field(out, key) : NULL;
    char *value = self->to;
    if (!read_value(self, key, 1)) return false;
    if (field != NULL) *field = piece_between(key.at + key.length + 1, self->to);
    if (is_time && read_time(self, value)) {
        out->stamped = true;
        self->to = value;
    }
    return true;
}

static bool read_members(struct walk *self, int depth) {
    if (take(self, '}')) return true;
    do {
        self->at = behind_blanks(self->at);
        const char *end = *self->at == '"' ? copy_string(self, self->to + 1) : NULL;
        if (end == NULL || !take(self, ':')) return false;
        const struct piece key = piece_between(self->to + 1, end);
        if (!(depth == 1 ? read_top_value(self, key) : read_value(self, key, depth))) return false;
    } while (take(self, ','));
    return take(self, '}');
}

void record_read(const char *at, struct record_room *room, struct record *out) {
    struct walk walk = { at + 1, room->pairs, room, out };
    *out = (struct record){ 0 };
    if (read_members(&walk, 1)) out->end = walk.at;
    out->pairs = piece_between(room->pairs, walk.to);
}
