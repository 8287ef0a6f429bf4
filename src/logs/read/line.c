/* Splits one log line into its source, its timestamps and its message.  The line may be JSON, and
 * may be wrapped by syslog, journald, a container runtime, grep or tail.
 *
 * A wrapper is the text that a tool adds around a program's line, often with another timestamp.  A
 * record is a line in JSON.  Its fields other than message and time are flattened to " key=value
 * key=value".  Patterns are matched against the resulting `text`, in which a `|` replaces the
 * timestamp of a plain line.
 */
#include "logs/read/line.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/label.h"
#include "logs/read/paste.h"
#include "logs/read/record.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "logs/read/timestamp.h"
#include "logs/read/valkey.h"
#include "runtime/threads/memory.h"

enum {
    NAME_BYTES_MAX = 253,  /* the longest name in the DNS */
    LABEL_BYTES_MAX = 100, /* a label is a word before a timestamp, such as "[main]" or "INFO" */
    OUTER_LABELS = 3,      /* labels allowed before the first timestamp */
    INNER_LABELS = 1,      /* labels allowed before each later timestamp */
};

/* ---- loading a line -------------------------------------------------------------------------- */

/* Removes trailing blanks, masks passwords in place, and zeroes the padding. */
static inline struct slice sanitize(char *at, char *end) {
    while (end > at && (is_blank(end[-1]) || end[-1] == '\r' || end[-1] == '\n'))
        end--;
    memset(end, 0, LOG_PADDING_BYTES);
    redact_forms_in_place(at, (size_t)(end - at));
    return slice_between(at, end);
}

/* A spreadsheet doubles the quotes in a line, as in `node ""db1""`.  Undoes that from the first
 * such word on, and returns the new end. */
static char *undouble_quotes(char *line, char *end) {
    *end = '\0';
    char *to = *line != '{' && strchr(line, '"') != NULL ? strstr(line, " \"\"") : NULL;
    if (to == NULL || !is_word_char(to[3]))
        return end;

    for (const char *from = to; from < end;) {
        from += from[0] == '"' && from[1] == '"';
        *to++ = *from++;
    }

    return to;
}

struct slice line_load(struct line_buffers *buffers, struct slice bytes, bool may_be_special) {
    /* Search the source: reading the fresh copy would wait for the stores to complete. */
    bool needs_cleaning = may_be_special && paste_has_special_bytes(bytes);
    if (paste_may_have_margin(bytes)) {
        bytes = paste_trim_margin(bytes);
        needs_cleaning |= paste_starts_with_color(bytes);
    }

    char *at = buffers->line, *end = mempcpy(at, bytes.data, bytes.length);
    if (needs_cleaning) {
        bytes = paste_trim_margin(slice_between(at, paste_clean(at, end, &buffers->is_not_utf8)));
        at += bytes.data - at;
        end = at + bytes.length;
    }

    return sanitize(at, undouble_quotes(at, end));
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Returns the end of the host or file name that begins at `at`; `at` itself if there is none. */
static const char *skip_name(const char *at) {
    const char *first = at;
    while ((is_word_char(*at) || *at == '.' || *at == '-') && at - first < NAME_BYTES_MAX)
        at++;
    return at;
}

/* Returns the end of the names separated by slashes that begin at `at`. */
static const char *skip_path(const char *at) {
    const char *first = at;
    at = skip_name(at);
    while (*at == '/' && at - first < 4 * NAME_BYTES_MAX)
        at = skip_name(at + 1);
    return at;
}

static bool is_plain_word(struct slice word) {
    bool has_letter = false;
    for (size_t i = 0; i < word.length; i++) {
        if (is_digit(word.data[i]))
            return false;
        has_letter |= is_letter(word.data[i]);
    }

    return has_letter;
}

/* ---- prefixes added by tools ----------------------------------------------------------------- */

/* Returns true if `path` looks like the log file name that grep puts before a line.  The colon and
 * the rest of the line must follow `path` in memory. */
static bool looks_like_log_path(struct slice path) {
    const char *slash = memrchr(path.data, '/', path.length), *end = path.data + path.length;
    const char *at = slash != NULL ? slash + 1 : path.data;
    /* A path without an extension counts, unless it is a sentence, a URL or a date. */
    if (slash != NULL && !is_blank(end[1]) && end[1] != '/' && !is_digit(*path.data) &&
        memchr(at, '.', (size_t)(end - at)) == NULL)
        return true;

    /* Otherwise the name must be a system log's, or have a log's extension, as a.log.1 has. */
    for (bool first = true; at < end; first = false) {
        const char *word = at;
        while (at < end && *at != '.' && *at != '-')
            at++;
        if (first ? slice_in_list(slice_between(word, at), "syslog messages ")
                  : word[-1] == '.' && slice_in_list(slice_between(word, at), "log txt json out "))
            return true;

        at++;
    }

    return false;
}

/* `grep -C` puts `a.log-` before the lines around a match.  Returns that hyphen in the first word
 * of a line, or NULL.  The date of a rotated log, as in `a.log-20240305:`, is part of its name. */
static const char *context_hyphen(struct slice word) {
    const char *at = word.length > strlen(".log") ? slice_find(word, slice_of(".log")) : NULL;
    if (at == NULL)
        return NULL;

    at += strlen(".log");
    if (*at == '.')
        at = skip_digits(at + 1);
    if (!text_starts_with(at, "-20"))
        return *at == '-' ? at : NULL;

    const size_t length = strspn(at, "-0123456789");
    const bool is_date =
        skip_digits(at + 1) - at > 8 ||
        (length == 11 && at[5] == '-' && at[8] == '-' && strchr(":.", at[length]) != NULL);
    return is_date ? NULL : at;
}

/* Returns true if a date such as "2024-03-05T" starts at `at`.  LOG_PADDING_BYTES must be readable
 * after the line. */
static bool is_date(const char *at) {
    /* The digit positions in "0000-00-00T", lowest bit first. */
    enum { DATE_BYTES = 11, DIGIT_BITS = 0x36F };
    const byte_vector bytes = vector_at(at);
    const unsigned digits = vector_to_mask((byte_vector)((bytes >= '0') & (bytes <= '9')));
    return digits % (1u << DATE_BYTES) == DIGIT_BITS && at[4] != '\0' && at[7] == at[4] &&
           (at[10] == 'T' || at[10] == ' ');
}

/* Skips kubectl's `[pod/NAME/CONTAINER] `, docker compose's `NAME  | ` or grep's `FILE:`, and
 * stores the names in out->source and out->file_label.  Returns the end of the prefix. */
static const char *skip_prefix(const char *at, struct log_line *out) {
    if (*at == '[' && text_starts_with(at, "[pod/")) {
        const char *name = at + strlen("[pod/"), *end = skip_path(name);
        if (*end != ']')
            return at;
        out->source = slice_between(name, skip_name(name));
        out->file_label = slice_between(name, end);
        return end + 1 + (end[1] == ' ');
    }

    /* Most lines begin with a record or with a date such as "2024-03-05T", and have no prefix. */
    if (*at == '{' || is_date(at))
        return at;

    const char *end = skip_path(at), *bar = skip_blanks(end);
    if (end == at)
        return at;
    /* docker compose's prefix, unless the word is a number, or a level as in "INFO | text". */
    if (bar > end && bar[0] == '|' && (bar[1] == ' ' || bar[1] == '\0') && skip_digits(at) != end &&
        !label_is_level(slice_between(at, end))) {
        out->source = slice_between(at, end);
        return bar + 1 + (bar[1] == ' ');
    }

    const char *hyphen = is_digit(*at) ? NULL : context_hyphen(slice_between(at, end));
    if (hyphen != NULL) {
        out->file_label = slice_between(at, hyphen);
        return hyphen + 1;
    }

    /* grep's prefix, unless it is only a number, such as a line number or an hour. */
    if (*end != ':' || skip_digits(at) == end || !looks_like_log_path(slice_between(at, end)))
        return at;

    out->file_label = slice_between(at, end);
    return end + 1;
}

/* ---- finding a timestamp ---- */

/* Returns true if a timestamp can follow this start of a word: `[`, `time="`, `<34>`, `12:` or a
 * tag. */
static bool can_precede_timestamp(struct slice start) {
    const char last = start.data[start.length - 1];
    if (last == '"' || last == '\'')
        start.length--;
    /* After a lone quote or an opening bracket, or syslog's priority, `<34>`. */
    if (start.length == 0 || last == '[' || last == '(' || last == '>')
        return true;
    /* After a number and a colon, such as the line number from `grep -n`. */
    if (last == ':')
        return skip_digits(start.data) == start.data + start.length - 1;
    if (start.data[start.length - 1] == '=')
        return slice_in_list(start, "time= ts= t= timestamp= ");

    const char *end = start.data + start.length;
    const char *colon = skip_digits(start.data);
    return timestamp_starts_with_slash_date(end) &&
           skip_lower(*colon == ':' ? colon + 1 : start.data) == end;
}

struct found_timestamp {
    const char *start, *end;
};

/* Returns true if a timestamp starts within `word`, and stores its bounds in `out`.  Otherwise sets
 * out->end to the end of the word.  A bare time of day counts only at the start of the `first`
 * word, since elsewhere it is part of the message. */
static bool timestamp_in_word(const char *word, bool first, struct timestamp *timestamp,
                              struct found_timestamp *out) {
    const char *at = word;
    for (; *at != '\0' && !is_blank(*at) && at - word < LABEL_BYTES_MAX; at++) {
        if (*at == '{')
            break;
        /* A timestamp starts with a digit or a capital, as in "Mar  5". */
        if (!is_digit(*at) && !is_upper(*at))
            continue;
        if (at > word && !can_precede_timestamp(slice_between(word, at)))
            continue;

        out->start = at;
        out->end = timestamp_parse(at, timestamp);
        if (out->end != NULL &&
            (timestamp->form != TIMESTAMP_TIME_ONLY || (first && at - word <= 1)))
            return true;
    }

    out->end = at;
    return false;
}

/* Returns true if there is a colon between digits, as in all timestamps but the epoch's.  Most
 * lines of a stack trace have none. */
static inline bool has_time_of_day(const char *line) {
    for (const char *at = line; (at = strchr(at, ':')) != NULL; at++) {
        if (at > line && is_digit(at[-1]) && is_digit(at[1]))
            return true;
    }

    return false;
}

/* Returns true if a syslog line in another language begins at `at`.  A word that is no known month
 * counts only before a host and a tag.  Leaves *out unchanged otherwise. */
static bool find_localized(const char *at, struct timestamp *timestamp,
                           struct found_timestamp *out) {
    const char *end = is_letter(*at) || (unsigned char)*at >= 0x80
                          ? timestamp_parse_localized(at, timestamp)
                          : NULL;
    if (end == NULL)
        return false;

    const char *host_end = skip_name(skip_blanks(end)), *tag_end = skip_path(skip_blanks(host_end));
    if (timestamp->month == 0 && (*host_end != ' ' || (*tag_end != '[' && *tag_end != ':')))
        return false;

    *out = (struct found_timestamp){ at, end };
    return true;
}

/* Returns true if there is a timestamp at `at` or after a few labels.  More labels are allowed
 * before the `outermost` timestamp. */
static bool find_timestamp(const char *at, bool outermost, struct timestamp *timestamp,
                           struct found_timestamp *out) {
    out->start = at;
    /* Most lines begin with their year. */
    out->end = at[0] == '2' && at[1] == '0' ? timestamp_parse(at, timestamp) : NULL;
    if (out->end != NULL)
        return true;

    /* Seconds since 1970 count only with a fraction, since a whole number may be anything.  They
     * look like 1709622489.25 or 1.7096e+09. */
    if (*at == '1' && (at[1] == '.' || skip_digits(at) == at + 10)) {
        out->end = timestamp_parse_epoch(at, timestamp);
        if (out->end != NULL && is_blank(*out->end) && timestamp->resolution_us < US_PER_S)
            return true;
    }

    if (!is_digit(*at) && !has_time_of_day(at))
        return false;

    /* Fast path for a common label: a process id and role, "12:M ". */
    const char *colon = skip_digits(at);
    const bool has_process = *colon == ':' && is_upper(colon[1]) && colon[2] == ' ';
    if (has_process) {
        /* Valkey's `log-timestamp-format milliseconds`. */
        out->start = at = colon + strlen(":M ");
        out->end = skip_digits(at) == at + 13 ? timestamp_parse_epoch(at, timestamp) : NULL;
        if (out->end != NULL)
            return true;
    }

    for (int labels = has_process;; labels++) {
        const char *start = skip_blanks(at);
        if (*start == '\0' || *start == '{' || valkey_is_logfmt(start))
            return false;
        if (timestamp_in_word(start, labels == 0, timestamp, out) ||
            (outermost && labels == 0 && find_localized(start, timestamp, out)))
            return true;

        const struct slice word = slice_between(start, out->end);
        if (labels == (outermost ? OUTER_LABELS : INNER_LABELS))
            return false;

        /* Only labels may precede a timestamp, not ordinary words. */
        const char last = word.data[word.length - 1];
        const struct slice label = { word.data, word.length - (last == ':' && word.length > 1) };
        if (*label.data != '[' && last != ']' && is_plain_word(label) &&
            memchr(label.data, '=', label.length) == NULL && !label_is_level(label))
            return false;

        at = out->end;
    }
}

static const char *skip_dns_label(const char *at) {
    return is_lower(*at) ? at + strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789-") : at;
}

/* Returns true if `name` ends like a Kubernetes pod name: with an ordinal, or with a generated
 * suffix of five characters. */
static bool is_pod(struct slice name) {
    const char *hyphen = memrchr(name.data, '-', name.length), *end = name.data + name.length;
    if (hyphen == NULL || hyphen + 1 == end)
        return false;

    return skip_digits(hyphen + 1) == end ||
           (end - hyphen == 6 && strspn(hyphen + 1, "bcdfghjklmnpqrstvwxz2456789") == 5);
}

/* ---- wrappers: syslog, journald, container runtimes ------------------------------------------ */

struct parser {
    struct line_buffers *buffers;
    struct log_line *out;
    const char *writer_keys;
    struct slice before;         /* the text between the last two timestamps */
    const char *after_timestamp; /* the end of the last timestamp, or the start of the line */
    const char *at;              /* where to look for the next timestamp or record */
    const char *end;
    bool is_unwrapped; /* the text is now in the `wrapped` buffer */
};

static void set_source(struct parser *self, struct slice name) {
    if (self->out->source.length == 0)
        self->out->source = name;
}

/* Takes the host from a header with padded columns, such as Pacemaker's: ` HOST TAG  [PID] (`, `
 * [PID] HOST  TAG: ` or ` [PID] HOST TAG LEVEL`. */
static void parse_padded_host(struct parser *self) {
    const char *host = skip_blanks(self->at);
    const bool pid_first = *host == '[' && text_starts_with(skip_digits(host + 1), "] ");
    if (pid_first)
        host = skip_digits(host + 1) + 2;

    const struct slice name = slice_between(host, skip_name(host));
    const char *tag = skip_blanks(host + name.length), *end = skip_name(tag);
    const char *next = skip_blanks(end);
    const bool matches = pid_first
                             ? *end == ':' || label_is_level(slice_between(next, skip_name(next)))
                             : *next == '[' && text_starts_with(skip_digits(next + 1), "] (");
    if (matches && end > tag && (name.length == 1 || !label_is_level(name)))
        set_source(self, name);
}

/* Skips the syslog header after a timestamp, if present: ` HOST TAG[PID]: `, optionally with
 * `daemon.info` before the tag. */
static void skip_syslog_header(struct parser *self, struct timestamp *timestamp) {
    const char *host = self->at + 1, *host_end = skip_name(host);
    if (!is_blank(*self->at) || host_end == host)
        return;

    /* Anonymized logs may have hosts like "node#2". */
    if (*host_end == '#' && is_digit(host_end[1]))
        host_end = skip_name(host_end + 1);
    if (!is_blank(*host_end))
        return;

    const char *tag = host_end + 1, *end = skip_path(tag);
    /* After a syslog-style timestamp, a word with a dot is the facility and level, and the tag
     * follows. */
    if (*end == ' ' && timestamp->form == TIMESTAMP_SYSLOG &&
        memchr(tag, '.', (size_t)(end - tag)) != NULL) {
        tag = end + 1;
        end = skip_path(tag);
    }

    /* A resource agent of Pacemaker calls itself AGENT(RESOURCE). */
    if (end > tag && *end == '(' && text_starts_with(skip_name(end + 1), ")["))
        end = skip_name(end + 1) + 1;

    const bool has_pid = end > tag && *end == '[' && *skip_digits(end + 1) == ']';
    const char *tag_end = end;
    if (has_pid)
        end = skip_digits(end + 1) + 1;
    /* After other timestamps, only a PID distinguishes the header from a message.  A level in place
     * of the host means that it is not a header. */
    if (end == tag || *end != ':' || (!is_blank(end[1]) && end[1] != '\0') ||
        (!has_pid && timestamp->form != TIMESTAMP_SYSLOG) ||
        label_is_level(slice_between(host, host_end)))
        return;

    set_source(self, slice_between(host, host_end));
    self->out->tag = slice_between(tag, tag_end);
    self->out->pid = has_pid ? slice_between(tag_end + 1, end - 1) : (struct slice){};
    timestamp->form = TIMESTAMP_SYSLOG;
    self->at = end + 1;
}

/* Copies at most `max_bytes` of `text` to `to`, without a NUL.  Returns the end of the copy. */
static char *append(char *to, struct slice text, size_t max_bytes) {
    const size_t length = text.length < max_bytes ? text.length : max_bytes;
    if (length > 0)
        memcpy(to, text.data, length);
    return to + length;
}

/* Continues parsing in the line that `record` carries as its message.  That line gets a
 * syslog-style prefix, "HOST TAG[PID]: ", so that rules see the same text for both formats. */
static void unwrap(struct parser *self, const struct record *record) {
    char *start = self->buffers->wrapped, *to = start;
    to = append(to, record->host, NAME_BYTES_MAX);
    set_source(self, slice_between(start, to));
    if (record->tag.length > 0) {
        *to++ = ' ';
        const char *tag = to;
        to = append(to, record->tag, NAME_BYTES_MAX);
        self->out->tag = slice_between(tag, to);

        if (record->pid.length > 0) {
            *to++ = '[';
            const char *pid = to;
            to = append(to, record->pid, NAME_BYTES_MAX);
            self->out->pid = slice_between(pid, to);
            *to++ = ']';
        }
    }

    if (to > start)
        to = append(to, slice_of(": "), 2);
    char *end = append(to, record->message, LOG_LINE_BYTES - (size_t)(to - start));
    const struct slice line = sanitize(to, paste_clean(to, end, &self->buffers->is_not_utf8));
    self->before = (struct slice){};
    self->after_timestamp = start;
    self->at = to;
    self->end = line.data + line.length;
    self->is_unwrapped = true;
}

/* Consumes and returns the next field of an RFC 5424 (syslog) header; it is empty if it is "-". */
static struct slice next_header_field(const char **at) {
    const char *word = skip_blanks(*at);
    *at = word + strcspn(word, " ");
    return slice_equals_string(slice_between(word, *at), "-") ? (struct slice){}
                                                              : slice_between(word, *at);
}

/* If the timestamp just read belongs to `<34>1 TIMESTAMP HOST TAG PID ID [DATA] MESSAGE` (RFC
 * 5424), continues in the message and returns true. */
static bool unwrap_rfc5424(struct parser *self) {
    const struct slice before = self->before;
    /* `before` must be at least "<0>1 ".  A line is unwrapped only once, because there is only one
     * buffer. */
    if (self->is_unwrapped || before.length < 5 || *before.data != '<' ||
        !text_starts_with(skip_digits(before.data + 1), ">1 "))
        return false;

    const char *at = self->at;
    struct record record = {};
    record.host = next_header_field(&at);
    record.tag = next_header_field(&at);
    record.pid = next_header_field(&at);
    (void)next_header_field(&at); /* the ID */

    /* Skip the structured data, which is "-" or a number of [...]. */
    at = skip_blanks(at);
    if (*at == '-')
        at++;
    while (*at == '[' && strchr(at, ']') != NULL)
        at = strchr(at, ']') + 1;

    record.message = slice_between(skip_blanks(at), self->end);
    unwrap(self, &record);
    return true;
}

/* Looks for the next timestamp at the positions that known formats use. */
static bool find_next_timestamp(const struct parser *self, struct timestamp *timestamp,
                                struct found_timestamp *found) {
    const struct log_line *out = self->out;

    /* Fast rejection, unless the previous timestamp looks like a wrapper's (syslog style, or zone
     * and microseconds as from a container runtime).  Otherwise a further timestamp must have a
     * digit in its first two bytes or follow a tag. */
    if (out->timestamp_count > 0 && !self->is_unwrapped && self->at == self->after_timestamp &&
        timestamp[-1].form != TIMESTAMP_SYSLOG &&
        !(timestamp[-1].has_zone && timestamp[-1].resolution_us == 1)) {
        const char *next = skip_blanks(self->at);
        if (!is_digit(next[0]) && (next[0] == '\0' || !is_digit(next[1])) &&
            !timestamp_starts_with_slash_date(skip_lower(next)))
            return false;
    }

    return find_timestamp(self->at, out->timestamp_count == 0, timestamp, found);
}

/* Returns true for "12:M" and "[12]", which need not be tried as a label. */
static inline bool is_process_id(const char *at) {
    const char after = *skip_digits(at + (*at == '['));
    return after == ':' || after == ']';
}

/* Returns true if a label may come next: at the start, or after the time of day that a process
 * manager such as foreman puts before it. */
static inline bool may_have_label(const struct parser *self) {
    const struct log_line *out = self->out;
    return out->label.name.length == 0 &&
           (out->timestamp_count == 0 ||
            (out->timestamp_count == 1 && out->timestamps->form == TIMESTAMP_TIME_ONLY));
}

/* Reads the next timestamp and skips the header of its wrapper.  Returns false if there is none. */
static inline bool consume_timestamp(struct parser *self) {
    struct log_line *out = self->out;
    struct timestamp *timestamp = &out->timestamps[out->timestamp_count];
    struct found_timestamp found;
    if (out->timestamp_count == TIMESTAMPS_MAX || !find_next_timestamp(self, timestamp, &found))
        return false;

    if (found.start > self->at + 1 && may_have_label(self) && !is_process_id(self->at)) {
        const struct label label = label_parse(self->at, found.start);
        if (label.end != NULL && valkey_is_logfmt(label.end)) /* the timestamp is the record's */
            return false;
        out->label = label;
    }

    out->timestamp_count++;
    out->timestamp_text = slice_between(found.start, found.end);
    self->before = slice_between(self->after_timestamp, found.start);
    self->at = found.end;
    self->after_timestamp = found.end;
    const char *at = found.end;
    /* " stdout F" has 9 bytes; F marks a full line, and P a part of one. */
    if (at[0] == ' ' && at[1] == 's' &&
        (text_starts_with(at, " stdout ") || text_starts_with(at, " stderr ")) &&
        (at[8] == 'F' || at[8] == 'P') && !is_word_char(at[9])) {
        self->after_timestamp = at + 9; /* the kubelet's container log format */
        self->at = self->after_timestamp;
    } else if (!unwrap_rfc5424(self))
        skip_syslog_header(self, timestamp);
    if (timestamp->form == TIMESTAMP_SYSLOG && self->at == at)
        parse_padded_host(self);

    return true;
}

/* ---- records --------------------------------------------------------------------------------- */

/* Returns the record that starts at `at`, possibly after a line number from `grep -n`, or NULL. */
static inline const char *record_at(const char *at) {
    at = skip_blanks(at);
    if (is_digit(*at) && *skip_digits(at) == ':')
        at = skip_digits(at) + 1;
    return (*at == '{' && *skip_blanks(at + 1) == '"') || valkey_is_logfmt(at) ? at : NULL;
}

/* Skips stern's `[NAMESPACE] POD CONTAINER ` like skip_prefix().  This prefix has no delimiter, so
 * it is recognized only before a timestamp or a record. */
static const char *skip_pod_prefix(const char *at, struct log_line *out) {
    if (!is_lower(*at) || strchr(at, '-') == NULL)
        return at;

    struct slice pod = slice_between(at, skip_dns_label(at));
    if (at[pod.length] == ' ' && !is_pod(pod))
        pod = slice_between(at + pod.length + 1, skip_dns_label(at + pod.length + 1));
    if (pod.data[pod.length] != ' ' || !is_pod(pod))
        return at;

    const char *container = pod.data + pod.length + 1, *end = skip_dns_label(container);
    struct timestamp timestamp;
    struct found_timestamp found;
    if (end == container || *end != ' ' ||
        (record_at(end + 1) == NULL && !find_timestamp(end + 1, true, &timestamp, &found)))
        return at;

    out->source = pod;
    out->file_label = slice_between(pod.data, end);
    return end + 1;
}

/* Returns true if the record's message is a complete line of another program, with its own
 * timestamp. */
static bool contains_log_line(const struct record *record) {
    struct timestamp timestamp;
    struct found_timestamp found;
    return record->message.length > 0 && record->end != NULL &&
           (record_at(record->message.data) != NULL ||
            (find_timestamp(record->message.data, false, &timestamp, &found) &&
             timestamp.form != TIMESTAMP_TIME_ONLY));
}

/* Returns the writer that a log collector has named in the record's fields, if any. */
static struct slice collector_source(struct slice pairs) {
    static const char *const keys[] = { " pod_name=",       " pod=",           ".pod_name=",
                                        ".pod.name=",       " logStreamName=", " @logStream=",
                                        " container_name=", " hostname=",      " host=",
                                        " host.name=",      " instance=" };
    for (size_t i = 0; i < COUNT_OF(keys); i++) {
        const char *key = slice_find(pairs, slice_of(keys[i]));
        if (key == NULL)
            continue;

        const char *value = key + strlen(keys[i]), *end = pairs.data + pairs.length;
        const char *blank = memchr(value, ' ', (size_t)(end - value));
        return slice_between(value, blank != NULL ? blank : end);
    }

    return (struct slice){};
}

/* Detects a collector's record and takes the writer from its fields.  A program's own record may
 * also name a host, but it has a level too. */
static void detect_collector(struct record *record) {
    record->is_wrapper |= record->may_wrap && contains_log_line(record);
    const bool may_be_collected =
        record->is_wrapper ||
        (record->may_wrap && slice_find(record->pairs, slice_of("level")) == NULL &&
         slice_find(record->pairs, slice_of("severity")) == NULL);
    if (may_be_collected && record->host.length == 0) {
        record->host = collector_source(record->pairs);
        record->is_wrapper |= record->host.length > 0;
    }
}

/* If the record is Valkey's, makes the text that its default format has, and returns true. */
static bool write_as_valkey(struct parser *self, const struct record *record) {
    char *text = self->buffers->text;
    const size_t header_bytes = valkey_write_header(record, text);
    if (header_bytes == 0)
        return false;

    char *end = append(text + header_bytes, record->message, SIZE_MAX);
    memset(end, 0, LOG_PADDING_BYTES);
    self->out->text = slice_between(text, end);
    self->out->separator_offset = (size_t)(strchr(text, '|') - text);
    return true;
}

/* Makes the line's text from the JSON record at `start`: its message, then its other fields as
 * key=value.  Returns false if the record wraps another line, which is parsed next. */
static bool flatten_record(struct parser *self, const char *start) {
    struct log_line *out = self->out;
    struct record record;
    if (*start == '{')
        record_parse(start, self->writer_keys, &self->buffers->record, &record);
    else
        valkey_parse_logfmt(start, &self->buffers->record, &record);

    /* Another record may follow on the same line.  After a truncated one, it is recognised by
     * starting with the same key. */
    const bool truncated = record.end == NULL;
    const char *next = truncated ? NULL : record_at(record.end);
    const char *colon = truncated && *start == '{' ? strchr(start, ':') : NULL;
    if (colon != NULL)
        next = slice_find(slice_between(colon, self->end), slice_between(start, colon));

    if (truncated)
        out->damage = "is a truncated or malformed record";
    /* The caller parses `rest` next.  It must lie in the `line` buffer, since `wrapped` is
     * reused. */
    if (next != NULL && !self->is_unwrapped) {
        out->rest = slice_between(next, self->end);
        if (truncated) {
            /* Parse again without the next record, which was mistaken for part of this one. */
            char *cut = self->buffers->line + (next - self->buffers->line);
            *cut = '\0';
            record_parse(start, self->writer_keys, &self->buffers->record, &record);
            *cut = '{';
        }
    }

    if (record.has_timestamp && out->timestamp_count < TIMESTAMPS_MAX)
        out->timestamps[out->timestamp_count++] = record.timestamp;
    if ((record.may_wrap || *start != '{') && write_as_valkey(self, &record))
        return true;

    out->plain = (struct slice){};
    if (!self->is_unwrapped)
        detect_collector(&record);
    if (record.is_wrapper && !self->is_unwrapped) {
        unwrap(self, &record);
        return false;
    }

    if (record.host.length > 0)
        set_source(self, record.host);

    /* The text starts with whatever is between the last timestamp and the record, such as syslog's
     * host and tag.  If nothing precedes the pairs, their first blank is dropped. */
    const char *sender = skip_blanks(self->after_timestamp);
    if (record_at(sender) == start)
        sender = start; /* a line number is not part of the message */

    /* The `text` buffer holds four lines: enough for this, the message and two of pairs. */
    char *to = append(self->buffers->text, slice_between(sender < start ? sender : start, start),
                      LOG_LINE_BYTES / 2);
    to = append(to, record.message, SIZE_MAX);
    while (to > self->buffers->text && is_blank(to[-1]))
        to--;
    if (to == self->buffers->text && record.pairs.length > 0)
        record.pairs = (struct slice){ record.pairs.data + 1, record.pairs.length - 1 };

    to = append(to, record.pairs, SIZE_MAX);
    memset(to, 0, LOG_PADDING_BYTES);
    out->text = slice_between(self->buffers->text, to);
    return true;
}

/* ---- whole lines ---- */

/* Skips a label that hides a record, or a timestamp with a date and a message.  Returns false if
 * there is none. */
static bool skip_label(struct parser *self) {
    /* A record ends with a brace or a quote. */
    if (!may_have_label(self) || self->at >= self->end ||
        (self->end[-1] != '}' && self->end[-1] != '"' && !has_time_of_day(self->at)))
        return false;

    const struct label label = label_parse(self->at, NULL);
    struct timestamp timestamp;
    struct found_timestamp found;
    const bool hides_line = label.name.length > 0 &&
                            (record_at(label.end) != NULL ||
                             (find_timestamp(label.end, true, &timestamp, &found) &&
                              timestamp.form != TIMESTAMP_TIME_ONLY && self->end - found.end > 1));
    if (hides_line) {
        self->out->label = label;
        self->at = label.end;
    }

    return hides_line;
}

/* Strips the wrappers, outermost first.  Returns true if the innermost line is a record, in which
 * case its text is complete. */
static bool strip_wrappers(struct parser *self) {
    for (;;) {
        const char *record = record_at(self->at);
        if (record != NULL && flatten_record(self, record))
            return true;
        if (record == NULL && !consume_timestamp(self) && !skip_label(self))
            return false;
    }
}

void line_parse(struct line_buffers *buffers, const char *writer_keys, struct slice line,
                struct log_line *out) {
    out->file_label = (struct slice){};
    out->source = (struct slice){};
    out->label = (struct label){};
    out->tag = (struct slice){};
    out->pid = (struct slice){};
    out->rest = (struct slice){};
    out->timestamp_text = (struct slice){};
    out->timestamp_count = 0;
    out->damage = NULL;
    out->separator_offset = SIZE_MAX;
    out->plain = line;
    out->kind = LINE_MESSAGE;

    /* Lines added by tools: `--`, `-- Boot … --`, `==> a.log <==`. */
    const char *end = line.data + line.length;
    if (line.length == 0 ||
        (*line.data == '-' && text_starts_with(line.data, "--") &&
         (line.length == 2 || (line.data[2] == ' ' && text_equal(end - 3, " --"))))) {
        out->kind = LINE_TOOL_MARKER;
    } else if (*line.data == '=' && line.length >= 9 && text_starts_with(line.data, "==> ") &&
               text_equal(end - 4, " <==")) {
        out->kind = LINE_TAIL_HEADER;
        out->file_label = slice_between(line.data + 4, end - 4);
    }

    const char *start = skip_prefix(line.data, out);
    if (start == line.data)
        start = skip_pod_prefix(start, out);

    struct parser parser = { buffers,     out,       writer_keys, .after_timestamp = start,
                             .at = start, .end = end };
    if (out->kind == LINE_MESSAGE && strip_wrappers(&parser))
        return;

    /* Not a record.  The text is the part before the last timestamp, `|`, and the message. */
    char *to = append(buffers->text, parser.before, SIZE_MAX);
    if (out->timestamp_count > 0) {
        out->separator_offset = parser.before.length;
        *to++ = '|';
    }

    /* zap's console format ends the message with a tab and a record. */
    const struct slice message = slice_between(parser.after_timestamp, parser.end);
    const char *tab = message.length > 0 && parser.end[-1] == '}'
                          ? memrchr(message.data, '\t', message.length)
                          : NULL;
    struct record record;
    record.end = NULL;
    if (tab != NULL && tab[1] == '{' && record_at(tab) == tab + 1)
        record_parse(tab + 1, writer_keys, &buffers->record, &record);
    /* Flatten the record only if it is whole and reaches to the end of the line. */
    if (record.end != parser.end)
        to = append(to, message, SIZE_MAX);
    else
        to = append(append(to, slice_between(message.data, tab), SIZE_MAX), record.pairs, SIZE_MAX);

    memset(to, 0, LOG_PADDING_BYTES);
    out->text = slice_between(buffers->text, to);
}

const char *line_find_embedded(const struct log_line *self) {
    enum { MONTH_BYTES = 4, YEAR_BYTES = 5 };
    if (self->plain.length == 0)
        return NULL;

    /* Search for the first bytes of the line's own timestamp: "2024-" or "Mar ". */
    const char *start = skip_blanks(self->plain.data), *end = self->plain.data + self->plain.length;
    const struct slice prefix = { start, is_digit(*start) ? YEAR_BYTES : MONTH_BYTES };
    if (start >= end || slice_find(slice_between(start + 1, end), prefix) == NULL)
        return NULL;

    struct timestamp leading, other;
    const char *at = timestamp_parse(start, &leading);
    if (at == NULL || leading.form == TIMESTAMP_TIME_ONLY)
        return NULL;

    for (; (at = slice_find(slice_between(at, end), prefix)) != NULL; at++) {
        const bool is_tagged =
            at == self->timestamp_text.data && timestamp_starts_with_slash_date(at);
        if (is_word_char(at[-1]) && !is_tagged && timestamp_parse(at, &other) != NULL &&
            other.resolution_us == leading.resolution_us)
            return at;
    }

    return NULL;
}

/* Returns the severity in a line of PostgreSQL, as in "[12] LOG:  text", or NULL. */
static const char *find_postgres_severity(const char *message) {
    const char *end = strstr(message, ":  "), *start = end;
    while (start != NULL && start > message && is_upper(start[-1]))
        start--;
    return start != NULL && label_is_level(slice_between(start, end)) ? start : NULL;
}

struct slice line_find_postgres_zone(const struct log_line *self) {
    if (self->separator_offset == SIZE_MAX || self->text.data[self->separator_offset + 1] != ' ')
        return (struct slice){};

    const char *start = self->text.data + self->separator_offset + 2, *end = start;
    while (is_letter(*end))
        end++;
    const bool is_zone = is_upper(*start) && end - start >= 3 && end - start <= 5 &&
                         (*end == ' ' || *end == ':') && is_upper(end[-1]) &&
                         find_postgres_severity(end) != NULL;
    return is_zone ? slice_between(start, end) : (struct slice){};
}

/* Returns the start of the digits that end at `end`. */
static const char *digits_before(const char *text, const char *end) {
    while (end > text && is_digit(end[-1]))
        end--;
    return end;
}

struct log_process line_process(const struct log_line *self, struct pool *names) {
    /* The program's own id is just before the timestamp, after any label: "12:M " or "[12] ". */
    const char *text = self->text.data;
    const char *end = text + (self->separator_offset != SIZE_MAX ? self->separator_offset : 0);
    if (end - text >= 4 && is_blank(end[-1])) {
        const char role = end[-3] == ':' && is_upper(end[-2]) ? end[-2] : '\0';
        const char *digits = digits_before(text, end - (role != '\0' ? 3 : 2));
        const bool has_brackets = end[-2] == ']' && digits > text && digits[-1] == '[' &&
                                  (digits - 1 == text || !is_word_char(digits[-2]));
        /* A Sentinel, or a child that saves data, runs beside the server. */
        const bool is_server = role != 'X' && role != 'C';
        if (is_digit(*digits) && (role != '\0' || has_brackets))
            return (struct log_process){ "", is_server ? (uint32_t)strtoul(digits, NULL, 10) : 0,
                                         .role = role };
    }

    /* PostgreSQL's is after it, as "[12]" or "[12-1]".  Under syslog, the latter counts lines. */
    const char *severity = find_postgres_severity(end), *last = NULL;
    for (const char *at = end; severity != NULL && at < severity; at++) {
        const char *after = *at == '[' && is_digit(at[1]) ? skip_digits(at + 1) : "";
        if (*after == ']' || (*after == '-' && self->pid.length == 0))
            last = at + 1;
    }

    if (last != NULL)
        return (struct log_process){ pool_intern(names, slice_of("postgres")),
                                     (uint32_t)strtoul(last, NULL, 10), .has_helpers = true };

    return (struct log_process){
        .program = pool_intern(names, self->tag),
        .id = self->pid.length > 0 ? (uint32_t)strtoul(self->pid.data, NULL, 10) : 0,
    };
}

/* ---- excerpts -------------------------------------------------------------------------------- */

/* Writes the line's timestamp and a part of its text that includes `match`, with "…" for omissions.
 * Returns the end, which leaves space for a NUL within FACT_TEXT_BYTES. */
static char *write_partial_excerpt(const struct log_line *self, struct slice match, char *out) {
    static const char dots[] = "…";
    enum { TEXT_BYTES = FACT_TEXT_BYTES - 2 * sizeof dots, TIMESTAMP_BYTES_MAX = 40 };
    ptrdiff_t capacity_bytes = TEXT_BYTES;
    if (self->timestamp_text.length > 0 && self->timestamp_text.length <= TIMESTAMP_BYTES_MAX) {
        out = append(append(out, self->timestamp_text, SIZE_MAX), slice_of(" "), SIZE_MAX);
        capacity_bytes -= (ptrdiff_t)self->timestamp_text.length + 1;
    }

    const char *text = self->text.data, *end = text + self->text.length;
    /* Begin with the message, after the `|`; or with the match, if that would not fit otherwise. */
    const char *from =
        self->separator_offset != SIZE_MAX ? skip_blanks(text + self->separator_offset + 1) : text;
    if (match.data + match.length - from > capacity_bytes && match.data > from) {
        from = match.data;
        out = append(out, slice_of(dots), SIZE_MAX);
    } else if (end - from > capacity_bytes && end - from <= TEXT_BYTES &&
               end - match.data <= capacity_bytes) {
        /* To make space for the timestamp, drop the first words (often a thread name) rather than
         * the last. */
        for (from = end - capacity_bytes; from < match.data && !is_blank(from[-1]);)
            from++;
        out = append(out, slice_of(dots), SIZE_MAX);
    }

    /* Keep the end of an overlong match, which usually holds the error. */
    const char *match_end = match.data + match.length;
    if (match_end - from > capacity_bytes) {
        const char *head_end = from + capacity_bytes / 2 - sizeof dots,
                   *tail = match_end - capacity_bytes / 2;
        while (head_end > from && text_is_continuation(*head_end))
            head_end--;
        while (tail < match_end && text_is_continuation(*tail))
            tail++;

        out = append(out, slice_between(from, head_end), SIZE_MAX);
        out = append(out, slice_of(dots), SIZE_MAX);
        out = append(out, slice_between(tail, match_end), SIZE_MAX);
        return append(out, slice_of(match_end < end ? dots : ""), SIZE_MAX);
    }

    const char *to = end - from > capacity_bytes ? from + capacity_bytes : end;
    while (to > from && text_is_continuation(*to))
        to--;
    out = append(out, slice_between(from, to), SIZE_MAX);
    return append(out, slice_of(to < end ? dots : ""), SIZE_MAX);
}

void line_write_excerpt(const struct log_line *self, struct slice match, char *out) {
    const struct slice plain = self->plain;
    if (plain.length > 0 && plain.length < FACT_TEXT_BYTES) {
        *append(out, slice_between(skip_blanks(plain.data), plain.data + plain.length), SIZE_MAX) =
            '\0';
        return;
    }

    /* A known secret must be hidden before the line is cut. */
    char *text = memcpy(xcalloc(self->text.length + 1, 1), self->text.data, self->text.length);
    struct log_line redacted = *self;
    redact_in_place(text, self->text.length);
    redacted.text.data = text;
    match.data = text + (match.data - self->text.data);
    *write_partial_excerpt(&redacted, match, out) = '\0';
    free(text);
}
