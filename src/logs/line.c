#include "logs/line.h"

enum { NAME_BYTES_MAX = 253, LABEL_BYTES_MAX = 100, OUTER_LABELS = 3, INNER_LABELS = 1 };

/* ---- colours -------------------------------------------------------------------------------- */

static char *without_colours(char *at, const char *end) {
    char *to = at;
    while (at < end) {
        if (at[0] != '\x1b' || at + 1 == end || at[1] != '[') {
            *to++ = *at++;
            continue;
        }
        for (at += 2; at < end && *at >= '0' && *at <= '?';) at++;
        if (at < end && is_letter(*at)) at++;
    }
    return to;
}

static struct piece cleaned(char *at, char *end) {
    char *escape = memchr(at, '\x1b', (size_t)(end - at));
    if (escape != NULL) end = without_colours(escape, end);
    while (end > at && (is_blank(end[-1]) || end[-1] == '\r' || end[-1] == '\n')) end--;
    memset(end, 0, LOG_SLACK_BYTES);
    return piece_between(memcmp(at, "\xEF\xBB\xBF", 3) == 0 ? at + 3 : at, end);
}

struct piece line_load(struct line_room *room, struct piece bytes) {
    memcpy(room->line, bytes.at, bytes.length);
    return cleaned(room->line, room->line + bytes.length);
}

/* ---- names ---------------------------------------------------------------------------------- */

static const char *behind_name(const char *at) {
    const char *first = at;
    while ((is_wordy(*at) || *at == '.' || *at == '-') && at - first < NAME_BYTES_MAX) at++;
    return at;
}

static const char *behind_path(const char *at) {
    const char *first = at;
    while (*(at = behind_name(at)) == '/' && at - first < 4 * NAME_BYTES_MAX) at++;
    return at;
}

static bool has_digit(struct piece word) {
    for (size_t i = 0; i < word.length; i++) {
        if (is_digit(word.at[i])) return true;
    }
    return false;
}

static bool is_level(struct piece word) {
    char lower[8];
    if (word.length == 1) return strchr("IWEF", *word.at) != NULL;
    if (word.length > sizeof lower) return false;
    for (size_t i = 0; i < word.length; i++) lower[i] = (char)(word.at[i] | 0x20);
    return piece_among((struct piece){ lower, word.length },
                       "info warn warning error debug trace notice fatal critical crit err inf wrn "
                       "dbg log panic severe stdout stderr ");
}

/* ---- what tools put before a line ----------------------------------------------------------- */

static bool is_file(struct piece path) {
    const char *slash = memrchr(path.at, '/', path.length), *end = path.at + path.length;
    const char *at = slash != NULL ? slash + 1 : path.at;
    if (slash != NULL && !is_blank(end[1]) && end[1] != '/' && !is_digit(*path.at) &&
        memchr(at, '.', (size_t)(end - at)) == NULL)
        return true;
    for (bool first = true; at < end; first = false) {
        const char *word = at;
        while (at < end && *at != '.' && *at != '-') at++;
        if (first ? piece_among(piece_between(word, at), "syslog messages ")
                  : word[-1] == '.' && piece_among(piece_between(word, at), "log txt json out "))
            return true;
        at++;
    }
    return false;
}

static bool begins_with_date(const char *at) {
    return behind_digits(at) == at + 4 && at[4] != '\0' && behind_digits(at + 5) == at + 7 &&
           at[7] == at[4] && behind_digits(at + 8) == at + 10 && (at[10] == 'T' || at[10] == ' ');
}

/* `[pod/NAME/CONTAINER] ` of kubectl, `NAME  | ` of docker compose, `FILE:` of grep. */
static const char *behind_prefix(const char *at, struct log_line *out) {
    if (*at == '[' && text_starts(at, "[pod/")) {
        const char *name = at + strlen("[pod/"), *end = behind_path(name);
        if (*end != ']') return at;
        out->source = piece_between(name, behind_name(name));
        out->part = piece_between(name, end);
        return end + 1 + (end[1] == ' ');
    }
    if (*at == '{' || begins_with_date(at)) return at;
    const char *end = behind_path(at), *bar = behind_blanks(end);
    if (end == at) return at;
    if (bar > end && bar[0] == '|' && (bar[1] == ' ' || bar[1] == '\0') &&
        !is_level(piece_between(at, end))) {
        out->source = piece_between(at, end);
        return bar + 1 + (bar[1] == ' ');
    }
    if (*end != ':' || behind_digits(at) == end || !is_file(piece_between(at, end))) return at;
    out->part = piece_between(at, end);
    return end + 1;
}

static enum line_kind kind_of(struct piece line, struct log_line *out) {
    const char *end = line.at + line.length;
    if (*line.at == '-' && text_starts(line.at, "--") &&
        (line.length == 2 || (line.at[2] == ' ' && text_equal(end - 3, " --"))))
        return LINE_REMARK;
    if (*line.at != '=' || line.length < 9 || !text_starts(line.at, "==> ") ||
        !text_equal(end - 4, " <=="))
        return LINE_SAYS;
    out->part = piece_between(line.at + 4, end - 4);
    return LINE_HEADS;
}

/* ---- finding a stamp ------------------------------------------------------------------------ */

/* May a stamp begin behind this beginning of a word: `[`, `time="`, `<34>`, `12:`, `raft`? */
static bool leads_to_stamp(struct piece start) {
    const char last = start.at[start.length - 1];
    if (last == '"' || last == '\'') start.length--;
    if (start.length == 0 || last == '[' || last == '(' || last == '>') return true;
    if (last == ':') return behind_digits(start.at) == start.at + start.length - 1;
    if (start.at[start.length - 1] == '=') return piece_among(start, "time= ts= t= timestamp= ");
    return last == 't' && piece_is(start, "raft");
}

/* Is it a word that programs put before a stamp, rather than one of a sentence? */
static bool is_label(struct piece word) {
    const char last = word.at[word.length - 1];
    if (last == ':' && word.length > 1) word.length--;
    return *word.at == '[' || last == ']' || has_digit(word) ||
           memchr(word.at, '=', word.length) != NULL || is_level(word);
}

/* Of the first word of a line: the name of a machine, as in `web-1 2024/03/05 …`; or none. */
static struct piece name_in(struct piece word) {
    const bool bracketed = word.length > 2 && *word.at == '[' && word.at[word.length - 1] == ']';
    if (bracketed) word = (struct piece){ word.at + 1, word.length - 2 };
    else if (word.length > 1 && word.at[word.length - 1] == ':' && has_digit(word)) word.length--;
    if (behind_name(word.at) != word.at + word.length || is_level(word)) return (struct piece){ 0 };
    const bool is_address = is_digit(*word.at) && memchr(word.at, '.', word.length) != NULL &&
                            memchr(word.at, '.', word.length) != memrchr(word.at, '.', word.length);
    const bool is_name =
        is_letter(*word.at) &&
        (has_digit(word) || (!bracketed && (is_lower(*word.at) || word.length == 1)));
    return is_address || is_name ? word : (struct piece){ 0 };
}

struct finding {
    const char *start, *end;
    struct piece name;
};

/* Looks in one word; if the stamp is not in it, out->end is the word's. */
static bool stamp_in_word(const char *word, bool first, struct stamp *stamp, struct finding *out) {
    const char *at = word;
    for (; *at != '\0' && !is_blank(*at) && at - word < LABEL_BYTES_MAX; at++) {
        if (!is_digit(*at) && !is_upper(*at)) continue;
        if (at > word &&
            ((is_wordy(at[-1]) && at[-1] != 't') || !leads_to_stamp(piece_between(word, at))))
            continue;
        out->start = at;
        out->end = stamp_read(at, stamp);
        if (out->end != NULL && (stamp->form != STAMP_CLOCK || (first && at - word <= 1)))
            return true;
    }
    out->end = at;
    return false;
}

static bool find_stamp(const char *at, bool outermost, struct stamp *stamp, struct finding *out) {
    out->name = (struct piece){ 0 };
    out->start = at;
    if (*at == '1' && (at[1] == '.' || behind_digits(at) == at + 10)) {
        out->end = stamp_read_count(at, stamp);
        if (out->end != NULL && is_blank(*out->end) && stamp->grain_us < US_PER_S) return true;
    }
    for (int labels = 0;; labels++) {
        const char *start = behind_blanks(at);
        if (*start == '\0') return false;
        if (stamp_in_word(start, labels == 0, stamp, out)) return true;
        const struct piece word = piece_between(start, out->end);
        if (labels == (outermost ? OUTER_LABELS : INNER_LABELS)) return false;
        const bool may_be_name = outermost && labels == 0 && start == at;
        if (may_be_name) out->name = name_in(word);
        if (!(may_be_name && out->name.length > 0) && !is_label(word)) return false;
        at = out->end;
    }
}

/* ---- what stands between two stamps --------------------------------------------------------- */

/* A line while it is read. */
struct reading {
    struct line_room *room;
    struct log_line *out;
    struct piece before; /* what stands before the last stamp, and behind the one before that */
    const char *behind;  /* the last stamp; else the beginning */
    const char *at;      /* from here on another stamp or a record is looked for */
    const char *end;
    bool unwrapped; /* it is in room->wrapped */
};

static void name_source(struct log_line *out, struct piece name) {
    if (out->source.length == 0) out->source = name;
}

/* ` HOST TAG[PID]: `, perhaps with `daemon.info` before the tag. */
static void pass_syslog(struct reading *self, const struct stamp *stamp) {
    const char *host = self->at + 1, *host_end = behind_name(host);
    if (*self->at != ' ' || host_end == host || *host_end != ' ') return;
    const char *tag = host_end + 1, *end = behind_path(tag);
    if (*end == ' ' && stamp->form == STAMP_SYSLOG &&
        memchr(tag, '.', (size_t)(end - tag)) != NULL) {
        tag = end + 1;
        end = behind_path(tag);
    }
    const bool has_pid = end > tag && *end == '[' && *behind_digits(end + 1) == ']';
    if (has_pid) end = behind_digits(end + 1) + 1;
    if (end == tag || *end != ':' || (end[1] != ' ' && end[1] != '\0') ||
        (!has_pid && stamp->form != STAMP_SYSLOG) || is_level(piece_between(host, host_end)))
        return;
    name_source(self->out, piece_between(host, host_end));
    self->at = end + 1;
}

static char *put(char *to, struct piece text, size_t most) {
    const size_t length = text.length < most ? text.length : most;
    if (length > 0) memcpy(to, text.at, length);
    return to + length;
}

/* Goes on in the line that a record carries, with its sender before it as syslog writes that. */
static void unwrap(struct reading *self, const struct record *record) {
    char *start = self->room->wrapped, *to = start;
    to = put(to, record->host, NAME_BYTES_MAX);
    name_source(self->out, piece_between(start, to));
    if (record->tag.length > 0) {
        *to++ = ' ';
        to = put(to, record->tag, NAME_BYTES_MAX);
        if (record->pid.length > 0) {
            *to++ = '[';
            to = put(to, record->pid, NAME_BYTES_MAX);
            *to++ = ']';
        }
    }
    if (to > start) to = put(to, piece_of(": "), 2);
    const struct piece line =
        cleaned(to, put(to, record->message, LOG_LINE_BYTES - (size_t)(to - start)));
    self->before = (struct piece){ 0 };
    self->behind = start;
    self->at = to;
    self->end = line.at + line.length;
    self->unwrapped = true;
}

static struct piece take_word(const char **at) {
    const char *word = behind_blanks(*at);
    *at = word + strcspn(word, " ");
    return piece_is(piece_between(word, *at), "-") ? (struct piece){ 0 } : piece_between(word, *at);
}

/* RFC 5424: `<34>1 STAMP HOST TAG PID ID [DATA] MESSAGE` */
static bool pass_rfc5424(struct reading *self) {
    const struct piece before = self->before;
    if (self->unwrapped || before.length < 5 || *before.at != '<' ||
        !text_starts(behind_digits(before.at + 1), ">1 "))
        return false;
    const char *at = self->at;
    struct record record = { 0 };
    record.host = take_word(&at);
    record.tag = take_word(&at);
    record.pid = take_word(&at);
    (void)take_word(&at);
    at = behind_blanks(at);
    if (*at == '-') at++;
    while (*at == '[' && strchr(at, ']') != NULL) at = strchr(at, ']') + 1;
    record.message = piece_between(behind_blanks(at), self->end);
    unwrap(self, &record);
    return true;
}

/* Behind a stamp that is not known to be of a wrapper, a glance says whether to look for more. */
static bool may_wrap(const struct reading *self) {
    const struct stamp *last = &self->out->stamps[self->out->stamp_count - 1];
    if (self->unwrapped || self->at != self->behind || last->form == STAMP_SYSLOG ||
        (last->zoned && last->grain_us == 1))
        return true;
    const char *next = behind_blanks(self->at);
    return is_digit(next[0]) || (next[0] != '\0' && is_digit(next[1])) || text_starts(next, "raft");
}

static bool pass_stamp(struct reading *self) {
    struct log_line *out = self->out;
    struct stamp *stamp = &out->stamps[out->stamp_count];
    struct finding found;
    if (out->stamp_count == STAMPS_MAX || (out->stamp_count > 0 && !may_wrap(self)) ||
        !find_stamp(self->at, out->stamp_count == 0, stamp, &found))
        return false;
    out->stamp_count++;
    name_source(out, found.name);
    self->before = piece_between(self->behind, found.start);
    self->at = self->behind = found.end;
    const char *at = found.end;
    if (at[0] == ' ' && at[1] == 's' &&
        (text_starts(at, " stdout ") || text_starts(at, " stderr ")) &&
        (at[8] == 'F' || at[8] == 'P') && !is_wordy(at[9]))
        self->at = self->behind = at + 9; /* a container's log as the kubelet keeps it */
    else if (!pass_rfc5424(self)) pass_syslog(self, stamp);
    return true;
}

/* ---- records -------------------------------------------------------------------------------- */

/* The record that begins here, perhaps behind the number that `grep -n` gives it; NULL. */
static const char *record_at(const char *at) {
    at = behind_blanks(at);
    if (is_digit(*at) && *behind_digits(at) == ':') at = behind_digits(at) + 1;
    return *at == '{' && *behind_blanks(at + 1) == '"' ? at : NULL;
}

/* Behind a record may stand another: also behind half a one, and then it begins as that does. */
static void find_rest(struct reading *self, const char *start, struct record *record) {
    const char *next = record->end != NULL ? record_at(record->end) : NULL;
    self->out->damaged |= record->end == NULL;
    if (self->unwrapped) return;
    const char *colon = record->end == NULL ? strchr(start, ':') : NULL;
    if (colon != NULL)
        next = piece_find(piece_between(colon, self->end), piece_between(start, colon));
    if (next == NULL) return;
    self->out->rest = piece_between(next, self->end);
    if (record->end != NULL) return;
    char *cut = self->room->line + (next - self->room->line);
    *cut = '\0';
    record_read(start, &self->room->record, record);
    *cut = '{';
}

static void end_text(struct reading *self, char *end) {
    memset(end, 0, LOG_SLACK_BYTES);
    self->out->text = piece_between(self->room->text, end);
}

/* False: it only wraps a line, which is read next. */
static bool read_record(struct reading *self, const char *start) {
    struct log_line *out = self->out;
    struct record record;
    record_read(start, &self->room->record, &record);
    find_rest(self, start, &record);
    if (record.stamped && out->stamp_count < STAMPS_MAX)
        out->stamps[out->stamp_count++] = record.stamp;
    out->plain = (struct piece){ 0 };
    if (record.wraps && !self->unwrapped) {
        unwrap(self, &record);
        return false;
    }
    const char *sender = behind_blanks(self->behind);
    char *to = put(self->room->text, piece_between(sender < start ? sender : start, start),
                   LOG_LINE_BYTES / 2);
    to = put(to, record.message, SIZE_MAX);
    while (to > self->room->text && is_blank(to[-1])) to--;
    if (to == self->room->text && record.pairs.length > 0)
        record.pairs = (struct piece){ record.pairs.at + 1, record.pairs.length - 1 };
    end_text(self, put(to, record.pairs, SIZE_MAX));
    return true;
}

/* What stands behind the stamps.  zap's console format has a record behind it and a tab. */
static char *put_message(struct reading *self, char *to) {
    const struct piece message = piece_between(self->behind, self->end);
    const char *tab = message.length > 0 && self->end[-1] == '}'
                          ? memrchr(message.at, '\t', message.length)
                          : NULL;
    struct record record;
    record.end = NULL;
    if (tab != NULL && record_at(tab) == tab + 1)
        record_read(tab + 1, &self->room->record, &record);
    if (record.end != self->end) return put(to, message, SIZE_MAX);
    return put(put(to, piece_between(message.at, tab), SIZE_MAX), record.pairs, SIZE_MAX);
}

void line_read(struct line_room *room, struct piece line, struct log_line *out) {
    out->part = out->source = out->rest = (struct piece){ 0 };
    out->stamp_count = 0;
    out->damaged = false;
    out->bar = SIZE_MAX;
    out->plain = line;
    out->kind = kind_of(line, out);
    const char *start = behind_prefix(line.at, out);
    struct reading reading = { room, out, { 0 }, start, start, line.at + line.length, false };
    while (out->kind == LINE_SAYS) {
        const char *record = record_at(reading.at);
        if (record != NULL && read_record(&reading, record)) return;
        if (record == NULL && !pass_stamp(&reading)) break;
    }
    char *to = put(room->text, reading.before, SIZE_MAX);
    if (out->stamp_count > 0) {
        out->bar = reading.before.length;
        *to++ = '|';
    }
    end_text(&reading, put_message(&reading, to));
}

const char *line_seam(const struct log_line *self) {
    enum { MONTH_BYTES = 4, YEAR_BYTES = 5 };
    if (self->plain.length == 0) return NULL;
    const char *start = behind_blanks(self->plain.at);
    struct stamp own, other;
    const char *at = stamp_read(start, &own), *end = self->plain.at + self->plain.length;
    if (at == NULL || own.form == STAMP_CLOCK) return NULL;
    const struct piece alike = { start, is_digit(*start) ? YEAR_BYTES : MONTH_BYTES };
    for (; (at = piece_find(piece_between(at, end), alike)) != NULL; at++) {
        if (is_wordy(at[-1]) && !text_starts(at - 4, "raft") && stamp_read(at, &other) != NULL &&
            other.grain_us == own.grain_us)
            return at;
    }
    return NULL;
}

/* ---- for people ----------------------------------------------------------------------------- */

void line_excerpt(const struct log_line *self, struct piece fit, char *out) {
    static const char dots[] = "…";
    enum { ROOM = FACT_TEXT_BYTES - 2 * sizeof dots };
    if (self->plain.length > 0 && self->plain.length < FACT_TEXT_BYTES) {
        *put(out, piece_between(behind_blanks(self->plain.at), self->plain.at + self->plain.length),
             SIZE_MAX) = '\0';
        return;
    }
    const char *text = self->text.at, *end = text + self->text.length;
    const char *from = self->bar != SIZE_MAX ? behind_blanks(text + self->bar + 1) : text;
    if (fit.at + fit.length - from > ROOM && fit.at > from) {
        from = fit.at;
        out = put(out, piece_of(dots), SIZE_MAX);
    }
    const char *to = end - from > ROOM ? from + ROOM : end;
    while (to > from && (*to & 0xC0) == 0x80) to--;
    out = put(out, piece_between(from, to), SIZE_MAX);
    *put(out, piece_of(to < end ? dots : ""), SIZE_MAX) = '\0';
}
